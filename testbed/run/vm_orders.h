/* testbed/run/vm_orders.h - orders for the power of a VM: which hosts get them, and what they answer.
 *
 * Whether and when one is carried out is the host's business alone (cluster/vms/vms.h). */
#ifndef ORRERY_TESTBED_VM_ORDERS_H
#define ORRERY_TESTBED_VM_ORDERS_H

#include "testbed/run/delivery.h"
#include "testbed/world/service_vms.h"

/* Start with the first six fields. */
struct vm_order {
    enum vms_verb verb;
    bool resets; /* with VMS_ORDER_ON: the guest is first stopped, as by vm_crash */
    rt_time flush_ns;
    uint32_t vm;
    uint64_t cause;
    /* Its `go_on` is called when a host has answered. NULL: the order undoes a fault. */
    struct timeline_item *item;

    struct delivery at_home;
    struct delivery at_target; /* of a power-off during a hand-over */
    bool was_on;               /* at its lone host */
    bool is_handed_over;       /* either host may get the VM, and start it by its own entry */
    bool owes_source;          /* that gets the order once the target has acted */
};

/* Gives a copy of it, which lasts until the end of the run. */
struct vm_order *vm_order_give(struct world *world, struct vm_order wanted);
/* Goes on with it. False while it is under way. */
bool vm_order_result(struct vm_order *order, struct result *out);

/* No order: the guest crashes. A start that has not got as far as an instance is called off. */
void vm_crash(struct world *world, uint32_t vm, uint64_t cause);
/* Whether such a crash would hit anything. */
bool vm_is_on(struct world *world, uint32_t vm);

#endif
