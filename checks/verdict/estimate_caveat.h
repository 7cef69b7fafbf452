/* checks/verdict/estimate_caveat.h - the caveat of a verdict that rests on a doubtful estimate.
 *
 * With a number for `scale`, an estimate decides an expectation even if no trusted figure settles it
 * (checks/judge/estimates/judge_doubt.h). With `auto` such an expectation is unknown instead. */
#ifndef ORRERY_CHECKS_ESTIMATE_CAVEAT_H
#define ORRERY_CHECKS_ESTIMATE_CAVEAT_H

#include "checks/judge/judge.h"
#include "checks/verdict/verdict.h"

/* Appends the caveat if an expectation of the finished run has held in this way. */
void estimate_caveat_add(struct verdict_list *list, const struct judge *judge);

#endif
