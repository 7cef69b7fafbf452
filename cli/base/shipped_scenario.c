#include "cli/base/shipped_scenario.h"

#include "base/arena.h"
#include "language/vms/shipped_traces.h"

#include <fnmatch.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

/* Returns the installed path for an argument that matches `pattern`. Returns the argument itself
 * if it does not match, if nothing is installed under that name, or if ./scenarios exists. */
static char *installed(const char *pattern, char *argument)
{
    static struct arena paths;
    char path[PATH_MAX];
    if (fnmatch(pattern, argument, 0) != 0 || access("scenarios", F_OK) == 0 ||
        !shipped_file_path(argument, path, sizeof path)) {
        return argument;
    }
    return arena_copy(&paths, path, strlen(path));
}

char *shipped_scenario(char *argument)
{
    return installed("scenarios/*.yaml", argument);
}

char *shipped_scenario_or_folder(char *argument, const char **replaced)
{
    bool may_lead_up = strstr(argument, "/..") != NULL;
    char *path =
        may_lead_up ? shipped_scenario(argument) : installed("scenarios/*[!./]*", argument);
    if (path != argument && *replaced == NULL) {
        *replaced = argument;
    }
    return path;
}

char *shipped_example(char *argument)
{
    return installed("scenarios/*/*", argument);
}
