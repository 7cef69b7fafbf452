/* checks/oracles/promises/postconditions_files.h - which files the orders of a run have left on its volumes.
 *
 *  F1. After a file was put at a path or renamed to it, no later order is refused because the
 *      file is missing.
 *  F2. After a file was deleted or renamed to another path, no later order succeeds in removing
 *      it again.
 *  F3. A path's state is unknown while two orders for it overlap, and permanently once an order
 *      for it has failed.
 *  F4. A file that node software may create or remove for a VM is not judged. */
#ifndef ORRERY_CHECKS_POSTCONDITIONS_FILES_H
#define ORRERY_CHECKS_POSTCONDITIONS_FILES_H

#include "checks/oracles/oracle.h"
#include "language/timeline/scenario_timeline.h"

/* The known states of the files that orders have named. Initialize it with {0}. */
struct postconditions_files {
    struct tracked_file *tracked;
    /* The orders `force-quorum` that were not refused. With any, nothing is checked. */
    uint32_t forced_quorums;
};

/* Notes the start of an order. Orders that are not about a file are ignored. */
void postconditions_files_start(struct postconditions_files *files, const struct oracle_run *oracle,
                                const struct scenario_item *order);
/* Checks an order's result against the known state of its file, and updates that state. Orders
 * that are not about a file are ignored. */
void postconditions_files_end(struct postconditions_files *files, struct oracle_run *oracle,
                              const struct scenario_item *order, const struct record *end);

#endif
