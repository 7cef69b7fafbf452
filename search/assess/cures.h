/* search/assess/cures.h - runs remedies, and compares the harms with and without them.
 *
 *  C1. A remedy cures if no harm of its finding is left in the events that were run. A VM that stayed
 *      down and now restarts is cured. It helps in part if some harm is gone, or a tenth shorter.
 *  C2. A harm that only the remedy brings is a side effect. If that harm stops or interrupts a VM for
 *      a cause that no finding has, the remedy is rejected, and the next candidate is tried.
 *  C3. Each remedy is tried alone, on the cluster as it is.
 *  C4. A proof runs all events with the remedy, and the finding's worst faults at full size, both with
 *      and without it. A patch night keeps its scale. */
#ifndef ORRERY_SEARCH_ASSESS_CURES_H
#define ORRERY_SEARCH_ASSESS_CURES_H

#include "search/assess/assessment.h"

/* Runs the remedies of the weak points, and gives each the harms that vanish with its remedy. So VMs
 * that find no memory because a host is paused belong to that host's finding. */
void cures_claim_harms(struct assessment *a);
/* Tries the candidates of this finding, or of all if it is NULL, and chooses the best. */
void cures_try(struct assessment *a, const struct assess_finding *only);
/* Proves the remedy of this finding, or of all if it is NULL. */
void cures_prove(struct assessment *a, struct assess_finding *only);

/* Returns the harm of the variant's events of this family that continues `harm` of the base, or NULL. */
const struct assess_harm *cures_find_again(const struct variant *variant, struct family family,
                                           const struct assess_harm *harm);
/* Returns whether a time is more than a tenth shorter than another. */
bool cures_is_shorter(sim_time ns, sim_time than_ns);

#endif
