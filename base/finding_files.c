/* base/finding_files.c - looks for the files that `orrery fuzz` and `orrery test` keep. */
#include "base/finding_files.h"

#include "sim/basics.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Writes to `out` the path of the first of `names` that exists in `folder`, or "" if none does. */
static void find_first(const char *folder, const char *const *names, size_t count,
                       char out[PATH_MAX])
{
    for (size_t i = 0; i < count; i++) {
        if (snprintf(out, PATH_MAX, "%s/%s", folder, names[i]) < PATH_MAX &&
            access(out, F_OK) == 0) {
            return;
        }
    }
    out[0] = '\0';
}

static void read_failure(const char *folder, char out[FINDING_FAILURE_BYTES])
{
    static const char *const scenarios[] = {"minimal.yaml", "plan.yaml"};
    char path[PATH_MAX], line[FINDING_FAILURE_BYTES];
    out[0] = '\0';
    find_first(folder, scenarios, ARRAY_LENGTH(scenarios), path);
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        return;
    }
    const char *lead =
        fgets(line, sizeof line, file) != NULL ? strstr(line, FINDING_FAILURE_LEAD) : NULL;
    if (lead != NULL) {
        const char *message = lead + strlen(FINDING_FAILURE_LEAD);
        snprintf(out, FINDING_FAILURE_BYTES, "%.*s", (int)strcspn(message, "\r\n"), message);
    }
    fclose(file);
}

bool finding_files_find(const char *path, bool or_scenarios, struct finding_files *out)
{
    static const char *const failing[] = {"run.orr", "minimal.yaml", "plan.yaml"};
    static const char *const passing[] = {"passing.orr", "passing.yaml"};
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISDIR(status.st_mode)) {
        return false;
    }
    find_first(path, failing, or_scenarios ? ARRAY_LENGTH(failing) : 1, out->failing);
    find_first(path, passing, or_scenarios ? ARRAY_LENGTH(passing) : 1, out->passing);
    read_failure(path, out->failure);
    return true;
}
