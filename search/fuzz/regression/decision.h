/* search/fuzz/regression/decision.h - how many passing neighbours show that a finding is fixed.
 *
 *  D1. The rate at which neighbours failed is taken at its lower bound of 90 % confidence (Clopper and
 *      Pearson). That is halved, since an edit can make a bug rarer.
 *  D2. A fix is shown by so many passes in a row that this rate would have given a failure with 99 %.
 *  D3. All arithmetic is in integers, and rounds towards more neighbours. */
#ifndef ORRERY_SEARCH_DECISION_H
#define ORRERY_SEARCH_DECISION_H

#include "sim/types.h"

/* Returns the passes of D2 if `failed` of `judged` neighbours have failed, or 0 if no number is enough. */
uint32_t decision_passes_needed(uint32_t failed, uint32_t judged);

#endif
