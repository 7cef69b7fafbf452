/* checks/verdict/caveats/untested_limits.h - warns of limits in expectations that have held without a
 * real test, or only by luck. It asks the questions of limit_questions.h about each limit, and about
 * the figure by which `best` ranks runs.
 *
 * For example, `db.ledger.missing == 0` is untested if db has no ledger, and `rescue.lost < 1min` is
 * optimistic if the site failed just after a cycle of a replica with a longer interval.
 *
 *  L1. A limit is untested if one of the questions has a doubt about it.
 *  L2. A limit on a pattern is untested only if it is so for each part.
 *  L3. A file may say that some work is not done, as with `db.replica.cycles == 0` or
 *      `db.snapshots.merged == 0B`. Its limits on that work are then as intended.
 *  L4. A limit that was tested is optimistic if another moment would break it.
 *  L5. The fault of a sweep may well miss at some points. So only the run without the fault is asked
 *      for doubts, and only for those that hold in each run. L4 applies to all runs. */
#ifndef ORRERY_CHECKS_VERDICT_CAVEATS_UNTESTED_LIMITS_H
#define ORRERY_CHECKS_VERDICT_CAVEATS_UNTESTED_LIMITS_H

#include "checks/verdict/caveats/uncovered.h"

/* Adds the caveats `untested-limit` and `optimistic-limit`. */
void untested_limits_add(struct verdict_list *list, const struct uncovered *uncovered);

/* What the questions say about a figure by which runs are compared. */
struct figure_review {
    bool is_premature;     /* It is low only because its measurement ended too soon. */
    bool has_lasting_lack; /* The run ended with something out of service that nothing covers. */
    int64_t without_luck;  /* Its value at the worst moment in the cycles of replicas. */
};

struct figure_review untested_limits_review(const struct run_evidence *run,
                                            const struct expression *figure);

#endif
