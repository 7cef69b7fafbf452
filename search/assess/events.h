/* search/assess/events.h - the events that an assessment runs.
 *
 *  E1. They are a minute without a fault, the patch night of each cluster, the failures of
 *      checks/spare/single_failures.h in which a part dies, a short outage of a host's networks, and
 *      the loss of each array and site. Each lasts until the cluster is calm.
 *  E2. A failure that another covers is not run. No host covers another.
 *  E3. Faults strike in the morning, when a replica has longest to wait for its daily window. A fault
 *      that makes VMs start from replicas strikes a second before their longest interval ends.
 *      After the loss of a site or of a host without a cluster, an administrator fails them over.
 *  E4. No backup job runs, but in the pair that asks about it. */
#ifndef ORRERY_SEARCH_ASSESS_EVENTS_H
#define ORRERY_SEARCH_ASSESS_EVENTS_H

#include "search/assess/assessment.h"

#define CUT_OFF_S      45           /* words.c names it too. */
#define FIRST_FAULT_NS (30 * SIM_S) /* No fault strikes earlier. */

/* Fills the variant's list, which ends with the assessment's pairs. */
void events_list(const struct assessment *a, struct variant *variant);

/* The pairs. `first` is the first member of the half that dies. `minute` is the time of day at which a backup job is due. */
struct assess_event event_half_of_hosts(const struct assessment *a, uint32_t cluster,
                                        uint32_t first);
struct assess_event event_narrow_drain(const struct assessment *a, uint32_t drained, uint32_t out);
struct assess_event event_busy_patch(const struct assessment *a, uint32_t first_node,
                                     int64_t minute);

/* Returns the replica of a VM at a site other than its own, or NULL. */
const struct scenario_vm *events_remote_replica(const struct scenario *scenario, uint32_t vm);
uint32_t events_site_of_node(const struct scenario *scenario, uint32_t node);

#endif
