#include "cli/base/shipped_scenario.h"

#include "testbed/language/shipped_traces.h"
#include "words/arena.h"

#include <fnmatch.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

char *shipped_scenario(char *argument)
{
    static struct arena paths;
    char path[PATH_MAX];
    if (fnmatch("scenarios/*.yaml", argument, 0) != 0 || access("scenarios", F_OK) == 0 ||
        !shipped_file_path(argument, path, sizeof path)) {
        return argument;
    }
    return arena_copy(&paths, path, strlen(path));
}
