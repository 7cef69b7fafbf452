/* tools/compose/compose.h - makes a scenario of a Compose project: a VM for each container, each on a host of its own.
 * Containers that share a volume become the isolated containers of one VM.
 *
 *     files ──► compose_tree ──► compose_forms ──► compose_project ──► compose_writer.h ──► scenario
 *               compose_variables                  merges
 *
 *  C1. Each key of the project is used, or named in the scenario's `assumptions`.
 *  C2. A scenario that is returned has been loaded without an error.
 *  C3. An error names a place in the project, and never one in the scenario that is not written.
 *
 * The reference is what `docker-compose config` prints: tests/scripts/software-compose.sh. */
#ifndef ORRERY_TOOLS_COMPOSE_H
#define ORRERY_TOOLS_COMPOSE_H

#include "base/arena.h"

/* The inputs of an import. All lists end with NULL. */
struct compose_request {
    /* Each file overrides the files before it. For a single file, its override file is read too. */
    const char *const *files;
    const char *const *env_files, *const *profiles;
    char *const *environment;
    const char *output; /* the scenario's path */
};

struct compose_result {
    const char *scenario, *error; /* Exactly one of the two is set. The arena owns it. */
    uint32_t vm_count, left_out;
    /* A line for each thing that is left out and that the project probably needs, and for each
     * choice that the user should know. */
    const char *warnings;
};

/* Returns whether a file looks like a Compose file: its name has a YAML extension, or one of its
 * lines begins with `services:`. */
bool compose_recognizes(const char *name, const char *bytes);
struct compose_result compose_import(struct arena *arena, const struct compose_request *request);

#endif
