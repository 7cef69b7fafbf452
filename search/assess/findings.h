/* search/assess/findings.h - groups harms by their cause, and ranks the findings.
 *
 * There is no score and no probability. Findings that need a person come first, and then three keys
 * decide:
 *
 *  F1. The effect: a VM does not work or blocks a patch; data is lost or unprotected; VMs return by
 *      themselves; the harm needs a pair of events, or no event shows it.
 *  F2. The event: none or patch night; the failure of one part; the loss of an array or a site.
 *  F3. The number of VMs. */
#ifndef ORRERY_SEARCH_ASSESS_FINDINGS_H
#define ORRERY_SEARCH_ASSESS_FINDINGS_H

#include "search/assess/assessment.h"

/* Adds a finding. Without a key, it gets that of its cause and part. */
struct assess_finding *findings_add(struct assessment *a, struct blame blame, const char *key);
/* Returns the finding with this cause and part, or NULL. */
struct assess_finding *findings_of_cause(const struct assessment *a, struct blame blame);
/* Gives each harm of the base that has no finding the one of its cause. */
void findings_group(struct assessment *a);
/* Sets a finding's VMs, events and words from the harms that it has by now. */
void findings_describe(struct assessment *a, struct assess_finding *finding);
/* Sorts and numbers the findings. */
void findings_rank(struct assessment *a);
/* Returns the finding with this number or key, or NULL. */
struct assess_finding *findings_find(const struct assessment *a, const char *name);

#endif
