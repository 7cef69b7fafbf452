/* search/fuzz/trials/shrink.h - makes a failing plan as simple as it can be while it fails the same way.
 *
 *  K1. An edit is kept if one of the run's failures has the same signature, whatever else fails.
 *      Edits are tried in parallel, but the first in order wins, so the result does not depend on
 *      the number of jobs.
 *  K2. An oracle holds in every world, so after an oracle failure anything may be removed. An
 *      expectation was written for its own world, and would fail trivially in a world that lacks
 *      a migration or ends too soon. After a failed expectation, the faults are therefore shrunk
 *      in the original world, the recovery time and the redundancy are kept, and each smaller
 *      world must pass without the faults.
 *  K3. If guests boot images, each change to the world would require new boots. So shrinking
 *      only removes faults, and makes a few attempts to round their times. These runs fork
 *      shortly before the first fault.
 *  K4. With a test template, the plan first lists all its commands, and a limited number of runs
 *      then remove some. These runs fork before the first of them. */
#ifndef ORRERY_SEARCH_SHRINK_H
#define ORRERY_SEARCH_SHRINK_H

#include "search/fuzz/trials/trial.h"

#define SHRINK_RUNS_MAX 1000U /* Bounds the time that one finding takes from the search. */

/* The result of shrinking. Its strings are in the sketch's arena. */
struct shrink_result {
    struct trial_verdict verdict; /* The verdict of the shrunk sketch. */
    bool complete;                /* Neither a signal nor SHRINK_RUNS_MAX stopped the shrinking. */
    /* YAML comment lines that say what happens without each injected item. */
    const char *removal_notes;
    const char *passing;    /* The nearest scenario that passes, or NULL. */
    const char *difference; /* How `passing` differs from the sketch, in words. */
};

/* Shrinks the sketch in place. The sketch is a plan in the world `picks`, and its run failed
 * with `verdict`. The call blocks. */
struct shrink_result shrink(struct trial_runner *runner, struct sketch *sketch,
                            const struct worlds *worlds, struct world_picks picks,
                            const struct trial_verdict *verdict, const struct plan_rules *rules);

#endif
