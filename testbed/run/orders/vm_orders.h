/* testbed/run/orders/vm_orders.h - orders for the power of a VM: which hosts get them, and what they answer.
 *
 * The host alone decides whether and when an order is carried out (cluster/vms/vms.h). */
#ifndef ORRERY_TESTBED_VM_ORDERS_H
#define ORRERY_TESTBED_VM_ORDERS_H

#include "testbed/run/orders/delivery.h"
#include "testbed/world/services/service_vms.h"

/* An order for the power state of a VM. The caller sets the first six fields. */
struct vm_order {
    enum vms_verb verb;
    bool resets; /* with VMS_ORDER_ON: the guest is first stopped, as by vm_crash */
    rt_time flush_ns;
    uint32_t vm;
    uint64_t cause;
    /* The item whose `go_on` is called when a host has answered, or NULL if the order undoes a
     * fault. */
    struct timeline_item *item;

    struct delivery at_home;
    /* The delivery to the migration target, for a power-off during a hand-over. */
    struct delivery at_target;
    bool was_on; /* The VM was already on at its standalone host. */
    /* A hand-over is open: either host may get the VM, and start it from its own entry. */
    bool is_handed_over;
    bool owes_source; /* The source must receive the order once the target has acted. */
};

/* Sends a copy of `wanted` to the responsible hosts. Returns the copy, which stays valid until
 * the end of the run. */
struct vm_order *vm_order_give(struct world *world, struct vm_order wanted);
/* Advances the order. Returns false while it is in progress, and true with the result in `out`
 * when it has ended. */
bool vm_order_result(struct vm_order *order, struct result *out);

/* Crashes the guest directly, without an order. A start that has not yet created an instance is
 * cancelled. */
void vm_crash(struct world *world, uint32_t vm, uint64_t cause);
/* Returns whether the VM has an instance or is starting, so that vm_crash would affect it. */
bool vm_is_on(struct world *world, uint32_t vm);

#endif
