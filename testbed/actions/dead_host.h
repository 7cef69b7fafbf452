/* testbed/actions/dead_host.h - an administrator takes a VM from a lone host that is off
 * (cluster/vms/vm_entry.h E6).
 *
 *  A1. Unless the order is refused, that host has lost the VM, whatever the result. It boots without starting
 *      its VMs and is told to disown this one, until it has stored that.
 *  A2. So after a failure the VM may have no host, and the order can be repeated for any. */
#ifndef ORRERY_TESTBED_ACTIONS_DEAD_HOST_H
#define ORRERY_TESTBED_ACTIONS_DEAD_HOST_H

#include "testbed/actions/order.h"

/* An order as in order.h. The second is its `wake`, and goes on after its end. */
void dead_host_take_vm(struct timeline_item *item, uint32_t vm, uint32_t to);
void dead_host_wake(struct timeline_item *item);

#endif
