/* testbed/fuzz/trials/ending.h - the checkups with which every plan ends.
 *
 *     checkup ── a part fails ── checkup ──┬── it comes back ── checkup
 *                                          └── much later another fails ── checkup
 *
 *  N1. They run in a copy of the plan's process, so the plan's expectations do not see them.
 *  N2. If the copy does not pass, the plan runs again with them written into its timeline, and without
 *      expectations. Only that run can be a finding, so a failure is always one of its text.
 *  N3. Every second plan goes on after the first checkup, without a part that all its VMs can spare.
 *      These plans go round the kinds of single failures, and within each kind round its parts.
 *  N4. Some of the other plans go on with a trouble that only a timer of the cluster ends: a guest hangs
 *      for good; all nodes lose power and one of them stays off; a node comes back just after another has
 *      failed; or a node whose clock has become slow is cut off. */
#ifndef ORRERY_TESTBED_ENDING_H
#define ORRERY_TESTBED_ENDING_H

#include "testbed/fuzz/plans/sketch.h"

#define ENDING_LOSSES_MAX  2U
#define ENDING_FAULT_BYTES 256U

struct run;

/* Plain bytes, so that it goes through pipes. */
struct ending {
    enum { ENDING_NONE, ENDING_OVER, ENDING_UNFINISHED, ENDING_TO_BE_WRITTEN } state;
    uint32_t excuses; /* a set of those that its checkups needed */
    sim_time at, until;
    sim_time gap_ns;                                    /* before the second loss */
    char faults[ENDING_LOSSES_MAX][ENDING_FAULT_BYTES]; /* their keys; "": there is no such loss */
    bool comes_back;
    bool is_timed; /* N4: no checkup lies between the faults, and they may harm any VM */
};

/* N1, for a run that stands just before its end. `scenario` is the run's, and has room. Blocks. */
struct ending ending_try(struct run *run, struct scenario *scenario, struct sketch *sketch,
                         uint64_t plan, double cpu_limit);
/* N2. Its items count as injected. */
void ending_write(const struct ending *ending, struct sketch *sketch);
/* How many items of the timeline it takes at most. */
uint32_t ending_room(const struct scenario *scenario);

#endif
