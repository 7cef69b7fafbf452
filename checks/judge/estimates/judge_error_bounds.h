/* checks/judge/estimates/judge_error_bounds.h - the error bound of each property in a scaled run. */
#ifndef ORRERY_CHECKS_JUDGE_ERROR_BOUNDS_H
#define ORRERY_CHECKS_JUDGE_ERROR_BOUNDS_H

#include "checks/judge/judge.h"
#include "language/scale/scale_error_bounds.h"

struct judge_bounded {
    struct expression_value value; /* Both of its margins are the error bound. */
    enum scale_figure figure;      /* The class of figures whose error bound it has. */
};

/* Returns the present estimate of a property. The run must be scaled. */
struct judge_bounded judge_bounded(const struct judge *judge, struct scenario_part part,
                                   const struct property_row *property);
/* Returns what the margin of a property has besides its error bounds, if it is the duration or the end
 * of a return from several nodes, and otherwise 0. Those migrations lose frames at the port of their
 * target, and their uneven shares decide when a waiting one begins. */
sim_time judge_sharing_error_ns(const struct judge *judge, struct scenario_part part,
                                const struct property_row *property);
/* Returns whether more than a quarter of the VM's sampled requests met a saturated resource. */
bool judge_met_saturation(const struct judge *judge, uint32_t vm);
/* Returns whether the property is a latency of such a VM. */
bool judge_is_saturated(const struct judge *judge, struct scenario_part part,
                        const struct property_row *property);

#endif
