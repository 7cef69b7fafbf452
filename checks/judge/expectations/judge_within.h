/* checks/judge/expectations/judge_within.h - tells, after the run, whether an expectation with `within`
 * was put to a test. For example, "web runs within 30 s after the crash" proves little if web never
 * stopped. judge_within.c has the rules. */
#ifndef ORRERY_CHECKS_JUDGE_WITHIN_H
#define ORRERY_CHECKS_JUDGE_WITHIN_H

#include "checks/judge/judge.h"

/* Returns whether the expectation is a `within` that held without waiting for its condition. */
bool judge_within_never_waited(const struct judge *judge, uint32_t expectation);
/* Returns the fault or the order whose start began the period of a `within`, or SIM_NONE. */
uint32_t judge_within_trigger(const struct judge *judge, uint32_t expectation);

#endif
