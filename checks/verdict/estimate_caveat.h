/* checks/verdict/estimate_caveat.h - warns that an expectation has held only by an imprecise estimate.
 *
 * For example, a run with `scale: 64` estimates 9 min against a limit of 10 min, with margins of 2 min
 * (checks/judge/estimates/judge_doubt.h). The expectation holds, and gets this caveat. With `scale:
 * auto` the estimate would leave the expectation unknown instead. */
#ifndef ORRERY_CHECKS_ESTIMATE_CAVEAT_H
#define ORRERY_CHECKS_ESTIMATE_CAVEAT_H

#include "checks/judge/judge.h"
#include "checks/verdict/verdict.h"

/* Appends the caveat if an expectation of the finished run has held in this way. */
void estimate_caveat_add(struct verdict_list *list, const struct judge *judge);

#endif
