/* checks/judge/estimates/judge_doubt.h - decides whether a scaled run is precise enough to settle an
 * expectation.
 *
 * For example, an estimate of 9 min with margins of 2 min settles a limit of 15 min, but is too close
 * to a limit of 10 min. judge_trust.h says which figures are trusted, and gives their margins. */
#ifndef ORRERY_CHECKS_JUDGE_DOUBT_H
#define ORRERY_CHECKS_JUDGE_DOUBT_H

#include "checks/judge/judge.h"
#include "language/timeline/scenario_expect.h"

/* Why an estimate does not settle an expectation. */
enum judge_doubt {
    DOUBT_NONE,
    DOUBT_TOO_CLOSE, /* Within the margins of trusted figures it could go either way. */
    DOUBT_NOT_TRUSTED,
    DOUBT_LOST_DATA,
    DOUBT_SATURATED, /* It depends on the latency of saturated storage. */
};
/* Returns the doubt about an expectation. `held` is the estimate's verdict, true or false. */
enum judge_doubt judge_doubt(const struct judge *judge, const struct scenario_expect *expect,
                             enum truth held);
/* Returns whether the same figures would settle all expectations with the margins of `scale`. */
bool judge_would_settle_at(const struct judge *judge, int64_t scale);

#endif
