/* search/assess/since.h - compares the findings with those of an earlier assessment.
 *
 *  S1. Findings match by their keys. One is worse if it has a graver effect, a VM that it did not
 *      have, or a figure that is a tenth larger, and better in the opposite cases.
 *  S2. A VM that was removed or switched off mends nothing. One that had a lasting harm, and now
 *      returns by itself, makes nothing worse.
 *  S3. An accepted finding stays accepted until it gets worse than it was when it was accepted. */
#ifndef ORRERY_SEARCH_ASSESS_SINCE_H
#define ORRERY_SEARCH_ASSESS_SINCE_H

#include "search/assess/assessment.h"

/* Marks the changes against the list `findings` of an earlier document, and carries over the
 * acceptances of the options' `earlier`. */
void since_mark_changes(struct assessment *a, const json_t *findings);
/* Returns what a later assessment compares: the finding's VMs, effect and figures. */
json_t *since_measure(const struct assessment *a, const struct assess_finding *finding);

#endif
