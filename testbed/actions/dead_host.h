/* testbed/actions/dead_host.h - moves a VM away from a standalone host that is off, as `force-luns`
 * orders (cluster/vms/vm_entry.h E6). The new host *adopts* the VM. The old host must *disown* the VM
 * when it boots again, or both hosts would run it.
 *
 *  A1. Unless the order is refused, the old host loses the VM, whatever the result. That host
 *      boots without starting its VMs, and is repeatedly ordered to disown the VM until it has
 *      stored the change.
 *  A2. After a failure the VM may therefore have no host. The order can then be repeated with
 *      any host as its target. */
#ifndef ORRERY_TESTBED_ACTIONS_DEAD_HOST_H
#define ORRERY_TESTBED_ACTIONS_DEAD_HOST_H

#include "testbed/actions/order.h"

/* Starts an order (order.h) by which the node `to` adopts the VM. */
void dead_host_take_vm(struct timeline_item *item, uint32_t vm, uint32_t to);
/* Serves as the action's `wake`: ends the item when the order has ended, and keeps running
 * afterwards until the old host has disowned the VM (A1). */
void dead_host_wake(struct timeline_item *item);

#endif
