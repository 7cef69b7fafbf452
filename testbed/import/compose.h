/* testbed/import/compose.h - makes a scenario of a Compose file: a VM for each service, each on a host of its own.
 *
 *  C1. Each key of the file is used, or named in a comment that begins with COMPOSE_LEFT_OUT.
 *  C2. A scenario that is returned has been loaded without an error. */
#ifndef ORRERY_TESTBED_COMPOSE_H
#define ORRERY_TESTBED_COMPOSE_H

#include "testbed/import/import.h"
#include "words/arena.h"

#define COMPOSE_LEFT_OUT "# left out: "

struct compose_result {
    const char *scenario, *error; /* one of them; the arena's */
    uint32_t vm_count, left_out;
};

/* Whether its name ends as that of a YAML file, or a line of it begins with `services:`. */
bool compose_recognizes(const struct import_file *file);
/* `folder` is that of the file, as the scenario will name it: empty, or with a final slash. */
struct compose_result compose_import(struct arena *arena, const struct import_file *file,
                                     const char *folder);

#endif
