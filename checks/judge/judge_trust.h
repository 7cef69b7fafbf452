/* checks/judge/judge_trust.h - the kind of each figure of a scaled run, and whether the evidence of
 * language/scale/scale_trust.h lets it decide an expectation. */
#ifndef ORRERY_CHECKS_JUDGE_TRUST_H
#define ORRERY_CHECKS_JUDGE_TRUST_H

#include "checks/judge/judge.h"
#include "language/scale/scale_trust.h"
#include "language/scenario_expect.h"

struct judge_figure {
    struct expression_value value; /* Its `margin` is the error bound. */
    enum scale_kind kind;
    bool is_trusted;
};

/* Returns the present estimate of a property. The run must be scaled. */
struct judge_figure judge_figure(const struct judge *judge, struct scenario_part part,
                                 const struct property_row *property);
/* Returns whether a fault has begun so far. */
bool judge_has_had_faults(const struct judge *judge);

/* Why an estimate does not settle an expectation. */
enum judge_doubt {
    DOUBT_NONE,
    DOUBT_TOO_CLOSE, /* Within the error bounds of trusted figures it could go either way. */
    DOUBT_NOT_TRUSTED,
    DOUBT_LOST_DATA,
    DOUBT_SATURATED, /* It depends on the latency of saturated storage. */
};
/* Returns the doubt about an expectation that the finished, scaled run has found true or false. */
enum judge_doubt judge_doubt(const struct judge *judge, const struct scenario_expect *expect);

#endif
