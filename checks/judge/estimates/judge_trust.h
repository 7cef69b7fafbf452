/* checks/judge/estimates/judge_trust.h - decides whether a figure of a scaled run can be trusted, and
 * gives the figure its margins.
 *
 * A scaled run only estimates the figures of the full-size run. Each figure has a kind, such as the
 * duration of a drain. language/scale/scale_trust.h holds the measured errors of each kind. A trusted
 * figure gets its margins from those measurements. */
#ifndef ORRERY_CHECKS_JUDGE_TRUST_H
#define ORRERY_CHECKS_JUDGE_TRUST_H

#include "checks/judge/judge.h"
#include "language/scale/scale_trust.h"

struct judge_figure {
    /* The estimate with its margins. An untrusted figure keeps its error bound as margins. */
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
