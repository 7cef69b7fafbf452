/* testbed/oracles/promises/standing_files.h - which files the orders of a run have left on its volumes.
 *
 *  F1. A file that was put, or renamed to its name, is there: no later order is refused for its lack.
 *  F2. One that was deleted, or renamed to another name, is gone: no later order removes it again.
 *  F3. Nothing is known of a name while two orders concern it, nor ever after one has failed. */
#ifndef ORRERY_TESTBED_STANDING_FILES_H
#define ORRERY_TESTBED_STANDING_FILES_H

#include "testbed/language/scenario_timeline.h"
#include "testbed/oracles/oracle.h"

/* Start with {0}. */
struct standing_files {
    struct file_name *names;
    bool is_forgotten; /* no order says anything any more */
};

/* Both take any order, and ignore those that are not about a file. */
void standing_files_start(struct standing_files *files, const struct oracle_run *oracle,
                          const struct scenario_item *order);
void standing_files_end(struct standing_files *files, struct oracle_run *oracle,
                        const struct scenario_item *order, const struct record *end);

#endif
