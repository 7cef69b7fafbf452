/* cli/run/new_from.h - `orrery new --from`: a scenario from the inventory of a real cluster. */
#ifndef ORRERY_CLI_NEW_FROM_H
#define ORRERY_CLI_NEW_FROM_H

#include "sim/types.h"

#define NEW_FROM_FILES_MAX 256u

struct new_from {
    const char *paths[NEW_FROM_FILES_MAX + 1]; /* these three end with NULL */
    const char *env_files[NEW_FROM_FILES_MAX + 1],
        *profiles[NEW_FROM_FILES_MAX + 1]; /* a folder stands for the CSV files in it */
    uint32_t count;
    const char *cluster; /* NULL: all */
};

/* Without `output`, the scenario is named after the first path. Returns the exit status. */
int new_from_write(const struct new_from *from, const char *output, bool force);

#endif
