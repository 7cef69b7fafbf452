/* testbed/validate/failures.h - the parts of the check `failures.single`.
 *
 * check_failures.c chooses the failures, failure_trial.c tries one, and failure_table.c tells the results.
 *
 *  F1. The world is started once. Each failure is tried in a copy of the process, so none sees another.
 *  F2. A wait is that of the slowest request. The stall of a disk may be far shorter, because the
 *      writes that trials add can get through while the guest's own hang on a dead path.
 *  F3. A part comes back only when the requests that it has held up have ended. */
#ifndef ORRERY_TESTBED_VALIDATE_FAILURES_H
#define ORRERY_TESTBED_VALIDATE_FAILURES_H

#include "testbed/spare/single_failures.h"
#include "testbed/validate/trial.h"

/* From the least to the worst. */
enum effect { EFFECT_NONE, EFFECT_WAIT, EFFECT_ERRORS, EFFECT_RESTART, EFFECT_LASTING };

/* Plain data, which crosses from the copy to its parent. */
struct failure_harm {
    char wrong[RECORD_TEXT_MAX + 1]; /* what a checkup has missed, or empty */
    bool has_short_timeout;
    struct noticed {
        enum effect effect;
        sim_time longest;
    } vms[];
};

struct failure_case {
    const struct single_failure *failure;
    bool lacks_spare;                    /* testbed/spare does not promise that all VMs go on */
    uint64_t weight;                     /* of like parts, the heaviest is tried */
    const struct failure_case *tried_as; /* itself, the one that stands for it, or NULL */
    const struct failure_harm *harm;     /* once it has been tried */
};

struct failures {
    struct validator *v;
    struct failure_case *cases;
    uint32_t count;
    /* It looks only for single points of failure: without the guests' load, and without repairs. */
    bool is_brief;
    bool
        tries_each; /* else some stand for others, and a part that leaves VMs down is not repaired */
    struct trial trial;
    bool *worked;         /* by VM, before any failure */
    sim_time *usual_wait; /* likewise */
    bool *is_waiting;     /* by VM, at the last look */
};

/* ---- failure_trial.c ---- */

/* After false there is no trial to end, and the check says why. */
bool failure_trial_start(struct failures *all);
size_t failure_harm_bytes(const struct failures *all);
/* It uses the trial up. */
const struct failure_harm *failure_trial_try(struct failures *all, const struct failure_case *one);

/* ---- failure_table.c ---- */

bool failure_leaves_down(const struct failures *all, const struct failure_case *one);
/* Adds the table, the single points of failure and the worst of the rest to the validation. */
void failure_table_add(const struct failures *all);

#endif
