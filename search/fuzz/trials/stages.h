/* search/fuzz/trials/stages.h - checks the servers between the stages of a plan.
 *
 * A later fault can repair what an earlier fault has broken. For example, a source that restarts sends
 * its replica all values again, so the checkup at the end no longer sees that the replica had lost some.
 *
 *     fault ── the servers work ──┬── restart, or the next fault ── ... ── checkup
 *                                 └── a fork: checkup and `healthy`
 *
 *  G1. A *stage* ends when all items that have started are over, and the servers have worked for a
 *      second, while further injected items are still to come. None of those may undo an order.
 *  G2. A fork of the run then calls off those items, and goes on to the checkups and `healthy`. The
 *      plan's own run is not affected.
 *  G3. If the fork fails and the plan does not, the plan runs again without those items. Only that run
 *      can become a finding, so a finding's text always reproduces the failure.
 *  G4. A check that is excused in the fork, because a disk has not healed, is named in a caveat. */
#ifndef ORRERY_SEARCH_STAGES_H
#define ORRERY_SEARCH_STAGES_H

#include "search/fuzz/plans/plan.h"
#include "search/fuzz/trials/curing_restart.h"

#define STAGES_ITEMS_MAX 256U /* A plan with more injected items is checked only at its end. */

struct run;

/* What the forks have shown. The struct has no pointers, so it can be sent through a pipe. */
struct stages {
    uint32_t checked; /* The number of stages that had a fork. */
    bool has_failed;
    /* For each injected item, whether it was still to come at the end of the stage that failed. */
    bool is_later[STAGES_ITEMS_MAX];
    struct curing_restart excused; /* The first check of G4. */
};

/* Advances the run of the sketch's plan until no further stage can end, and checks each stage on the
 * way. `*poll_at` is the instant of the next poll, and advances with the run. The call blocks. */
struct stages stages_check(struct run *run, const struct sketch *sketch, sim_time *poll_at,
                           double cpu_limit);
/* Removes the items after the stage that has failed from the sketch and from its plan (G3). */
void stages_remove_later(const struct stages *stages, struct sketch *sketch, struct plan *plan);

#endif
