/* testbed/actions/dead_host.h - an administrator takes a VM from a lone host that is off
 * (cluster/vms/vm_entry.h E6).
 *
 *  A1. From the start of the order on, that host boots without starting its VMs.
 *  A2. If the order has succeeded or is in doubt, the host is told in each boot to disown the VM, until it
 *      has stored that. Then, or after any other result, it starts its VMs. */
#ifndef ORRERY_TESTBED_ACTIONS_DEAD_HOST_H
#define ORRERY_TESTBED_ACTIONS_DEAD_HOST_H

#include "testbed/actions/order.h"

/* An order as in order.h. The second is its `wake`, and goes on after its end. */
void dead_host_take_vm(struct timeline_item *item, uint32_t vm, uint32_t to);
void dead_host_wake(struct timeline_item *item);

#endif
