/* testbed/fuzz/trials/shrink.h - makes a failing plan as simple as it can be while it fails the same way.
 *
 *  K1. An edit is kept if the run has the same signature (trial.h). Edits are tried in parallel,
 *      but the first in order wins, so the result does not depend on the number of jobs.
 *  K2. An oracle holds in every world, so anything may be removed. An expectation was written for
 *      its world, and would fail trivially in one that lacks a migration or ends too soon. So its
 *      faults are shrunk in the original world, the recovery time and the redundancy stay, and
 *      each smaller world must pass without the faults.
 *  K3. Where guests boot images, each change of the world would cost their boots. So only faults are
 *      removed, and their times get a few tries. Those runs fork shortly before the first fault. */
#ifndef ORRERY_TESTBED_SHRINK_H
#define ORRERY_TESTBED_SHRINK_H

#include "testbed/fuzz/trials/trial.h"

#define SHRINK_RUNS_MAX 1000U

/* The texts are in the sketch's arena. */
struct shrink_result {
    struct trial_verdict verdict; /* of the sketch as it is now */
    bool complete;                /* neither a signal nor SHRINK_RUNS_MAX stopped it */
    const char *needs;            /* comment lines: what happens without each injected item */
    const char *passing;          /* the nearest scenario that passes, or NULL */
    const char *difference;       /* between that and the sketch, in words */
};

/* Shrinks the sketch, a plan in this world whose run had this verdict, in place. Blocks. */
struct shrink_result shrink(struct trial_runner *runner, struct sketch *sketch,
                            const struct worlds *worlds, struct world_picks picks,
                            const struct trial_verdict *verdict, const struct plan_rules *rules);

#endif
