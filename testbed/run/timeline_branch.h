/* testbed/run/timeline_branch.h - gives a copy of a run another future. No scenario repeats such a run. */
#ifndef ORRERY_TESTBED_TIMELINE_BRANCH_H
#define ORRERY_TESTBED_TIMELINE_BRANCH_H

#include "testbed/run/timeline.h"

struct run;

struct timeline_branch {
    bool calls_off_all;    /* items that have not started */
    bool calls_off_faults; /* the same of faults alone */
    bool heals;            /* faults that act end now */
    /* Faults that are due come after this share of the time that is left until then; 0: when they would. */
    uint32_t wait_percent;
};

struct timeline *run_timeline(struct run *run);
/* Between two calls of run_go. False if it has changed nothing. */
bool timeline_branch(struct timeline *timeline, const struct timeline_branch *branch);

#endif
