/* checks/oracles/trackers/losses.h - tells oracles whether redundancy should carry a VM through the
 * failures so far. For example, a VM that has lost one of two paths to its array may stall only until
 * the other path has taken over.
 *
 * The tracker applies only while every disruption of the run has been the plain loss of a part
 * (spare.h), or a reboot by a patch. Parts that have come back still count as lost, because they
 * may not have caught up. */
#ifndef ORRERY_CHECKS_LOSSES_H
#define ORRERY_CHECKS_LOSSES_H

#include "checks/oracles/oracle.h"

/* Returns how long the VM may have to wait on this node until other parts have taken over.
 * Returns 0 if the VM needs a lost part, if its timeouts are too short for that wait, if nothing
 * is lost, or if the tracker no longer applies. */
sim_time losses_takeover_time(const struct oracle_run *oracle, uint32_t vm, uint32_t node);

#endif
