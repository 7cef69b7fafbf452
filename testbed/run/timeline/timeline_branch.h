/* testbed/run/timeline/timeline_branch.h - changes the remaining timeline in a copy of a run, to answer
 * questions such as "would the run still fail if all faults ended now?". No scenario reproduces such a
 * run. */
#ifndef ORRERY_TESTBED_TIMELINE_BRANCH_H
#define ORRERY_TESTBED_TIMELINE_BRANCH_H

#include "testbed/run/timeline/timeline.h"

struct run;

struct timeline_branch {
    bool calls_off_all;    /* Cancel all items that have not started. */
    bool calls_off_faults; /* Cancel only the faults that have not started. */
    bool heals;            /* End the active faults now. */
    /* Scheduled faults start after this percentage of their remaining delay; 0 leaves their
     * times unchanged. */
    uint32_t wait_percent;
    uint32_t first_item; /* The items that the timeline lists before this one stay as they are. */
};

struct timeline *run_timeline(struct run *run);
/* Applies `branch` to the timeline, between two calls of run_go. Returns false if nothing
 * changed. */
bool timeline_branch(struct timeline *timeline, const struct timeline_branch *branch);

#endif
