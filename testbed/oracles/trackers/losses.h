/* testbed/oracles/trackers/losses.h - the tracker of the VMs that can spare all that has failed so far.
 *
 * It holds while every trouble of the run has been the plain loss of a part (spare.h), or its reboot by a patch. Parts that have
 * come back still count as lost, because they may not have caught up. */
#ifndef ORRERY_TESTBED_LOSSES_H
#define ORRERY_TESTBED_LOSSES_H

#include "testbed/oracles/oracle.h"

/* How long the VM may have to wait on this node until other parts have taken over. 0 if it needs one
 * that is lost, or if its settings do not let it wait for so long. */
sim_time losses_spare(const struct oracle_run *oracle, uint32_t vm, uint32_t node);

#endif
