#include "cli/script/scratch.h"

#include "base/terminal.h"

#include <errno.h>
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OPEN_FOLDERS_MAX 16

const char *scratch_new(struct arena *arena)
{
    const char *given = getenv("TMPDIR");
    if (given == NULL || given[0] == '\0') {
        given = "/tmp";
    }
    char parent[PATH_MAX];
    char *folder =
        realpath(given, parent) != NULL ? arena_print(arena, "%s/orrery-XXXXXX", parent) : NULL;
    if (folder == NULL || mkdtemp(folder) == NULL) {
        terminal_complain("cannot make a folder in %s: %s", given, strerror(errno));
        return NULL;
    }
    return folder;
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void)status;
    (void)kind;
    (void)walk;
    (void)remove(path);
    return 0;
}

void scratch_remove(const char *folder)
{
    nftw(folder, remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}
