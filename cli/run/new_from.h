/* cli/run/new_from.h - `orrery import` and `orrery new --from`: a scenario from the inventory of a
 * real cluster, or from a Compose project. */
#ifndef ORRERY_CLI_NEW_FROM_H
#define ORRERY_CLI_NEW_FROM_H

#include "tools/import/import.h"

#include <argp.h>

#define NEW_FROM_FILES_MAX 256u

struct new_from {
    /* `paths`, `env_files` and `profiles` each end with NULL. */
    const char *paths[NEW_FROM_FILES_MAX + 1];
    const char *env_files[NEW_FROM_FILES_MAX + 1],
        /* In `paths`, a folder stands for the CSV files in it. */
        *profiles[NEW_FROM_FILES_MAX + 1];
    uint32_t count;
    const char *cluster; /* The cluster to import, or NULL for all clusters. */
    /* Writes the files of an inventory, and returns the exit status. If it is NULL, the scenario is
     * one file, as `orrery new --from` writes it. */
    int (*write_inventory)(const struct import_result *result, const char *output, bool force);
};

/* An argp child parser for the options that both commands have. Its input is a struct new_from. */
extern const struct argp new_from_parser;
/* Adds an argument to the paths. Ends the program, as argp_error does, if there are too many. */
void new_from_add_path(struct new_from *from, struct argp_state *state, char *path);
/* Imports the files, writes the scenario, and returns the exit status. Without `output`, the
 * scenario is named after the first path. */
[[nodiscard]] int new_from_write(const struct new_from *from, const char *output, bool force);
/* Imports an inventory in memory. Returns its scenario, which the caller frees, or NULL after a
 * message. */
[[nodiscard]] char *new_from_import(const struct new_from *from);

#endif
