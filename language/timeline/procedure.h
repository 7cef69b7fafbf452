/* language/timeline/procedure.h - whose procedure a drain or a patch follows: the key `procedure`,
 * whose default follows from the cluster's `version`.
 *
 * Spec: Microsoft, "Cluster-Aware Updating advanced options and updating run profiles" and
 * "Cluster-Aware Updating: Frequently Asked Questions". */
#ifndef ORRERY_LANGUAGE_PROCEDURE_H
#define ORRERY_LANGUAGE_PROCEDURE_H

#include "language/timeline/scenario_timeline.h"

/* The values of the key. An item that leaves it out has that of its cluster. */
enum procedure { PROCEDURE_OF_CLUSTER, PROCEDURE_ORRERY, PROCEDURE_WINDOWS };

#define PROCEDURE_WINDOWS_RETRIES 3U /* The default of MaxRetriesPerNode. */

/* Returns whether the item is a drain or a patch that follows Windows. A drain that takes local
 * disks along does not, because it is meant for VMs that are no roles. */
bool procedure_is_of_windows(const struct scenario *scenario, const struct scenario_item *item);
/* Returns how many nodes of a patch may fail before it stops. */
uint32_t procedure_failed_max(const struct scenario *scenario, const struct scenario_item *patch);
/* Returns how often a patch repeats a drain that has failed. */
uint32_t procedure_retries(const struct scenario *scenario, const struct scenario_item *patch);
/* Returns whether a VM is a role of the node's cluster when it is on that node. */
bool procedure_is_role(const struct scenario *scenario, uint32_t vm, uint32_t node);

#endif
