/* checks/judge/estimates/judge_trust.h - the kind of each figure of a scaled run, and the margins that the
 * evidence of language/scale/scale_trust.h gives it. */
#ifndef ORRERY_CHECKS_JUDGE_TRUST_H
#define ORRERY_CHECKS_JUDGE_TRUST_H

#include "checks/judge/judge.h"
#include "language/scale/scale_trust.h"

struct judge_figure {
    /* The estimate with its margins. Those of a figure that is not trusted are its error bound. */
    struct expression_value value;
    int64_t bound;
    enum scale_kind kind;
    bool is_trusted;
};

/* Returns the present estimate of a property. The run must be scaled. */
struct judge_figure judge_figure(const struct judge *judge, struct scenario_part part,
                                 const struct property_row *property);
/* Returns whether figures of this kind are trusted in this run. */
bool judge_trusts(const struct judge *judge, enum scale_kind kind);

#endif
