/* testbed/compose/compose.h - makes a scenario of a Compose project: a VM for each container, each on a host of its own.
 *
 *     files ──► compose_tree ──► compose_forms ──► compose_project ──► compose_writer.h ──► scenario
 *               compose_variables                  merges
 *
 *  C1. Each key of the project is used, or named in a comment that begins with COMPOSE_LEFT_OUT.
 *  C2. A scenario that is returned has been loaded without an error.
 *
 * The reference is what `docker-compose config` prints: tests/scripts/software-compose.sh. */
#ifndef ORRERY_TESTBED_COMPOSE_H
#define ORRERY_TESTBED_COMPOSE_H

#include "words/arena.h"

#define COMPOSE_LEFT_OUT "# left out: "

/* Lists end with NULL. */
struct compose_request {
    const char *const
        *files; /* each overrides those before it; a single one gets its override file */
    const char *const *env_files, *const *profiles;
    char *const *environment;
    const char *output; /* the scenario's path */
};

struct compose_result {
    const char *scenario, *error; /* one of them; the arena's */
    uint32_t vm_count, left_out;
};

/* Whether its name ends as that of a YAML file, or a line of it begins with `services:`. */
bool compose_recognizes(const char *name, const char *bytes);
struct compose_result compose_import(struct arena *arena, const struct compose_request *request);

#endif
