/* search/fuzz/regression/decision.h - computes how many neighbours of a finding (neighbours.h) have to
 * pass before its bug counts as fixed.
 *
 * The rarer the failure was, the more are needed. If all of 10 neighbours failed, 10 passes are enough.
 * If only one of 10 failed, it takes several hundred.
 *
 *  D1. The rate at which neighbours failed is taken at its lower bound of 90 % confidence (Clopper and
 *      Pearson). That bound is halved, because an edit can make a bug rarer without fixing it.
 *  D2. So many neighbours have to pass in a row that a bug with this rate would have shown with a
 *      probability of 99 %.
 *  D3. All arithmetic is in integers, and rounds towards more neighbours. */
#ifndef ORRERY_SEARCH_DECISION_H
#define ORRERY_SEARCH_DECISION_H

#include "sim/types.h"

/* Returns the passes of D2 if `failed` of `judged` neighbours have failed, or 0 if no number is enough. */
uint32_t decision_passes_needed(uint32_t failed, uint32_t judged);

#endif
