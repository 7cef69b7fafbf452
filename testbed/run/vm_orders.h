/* testbed/run/vm_orders.h - takes an administrator's order about a VM to the node that has it.
 *
 * Whether and when it is carried out is that node's business alone (cluster/vms/vms.h). The order
 * and its answers are plain data, so they go the same way if the node is another process. */
#ifndef ORRERY_TESTBED_VM_ORDERS_H
#define ORRERY_TESTBED_VM_ORDERS_H

#include "testbed/run/delivery.h"
#include "testbed/run/fault_driver.h"
#include "testbed/world/service_vms.h"

struct vm_order {
    enum vms_verb verb;
    rt_time flush_ns;
    uint32_t vm;
    uint64_t cause;
    /* Optional: the node has ended it. That may be in a task, or before vm_order_give returns. */
    void (*ends)(void *context, const struct vm_order *order);
    bool (*may_stop)(void *context); /* as in vms_order; only for a node of this process */
    void *context;
    /* Set here. */
    struct fault_driver *driver;
    uint32_t node; /* SIM_NONE: none could take it */
    struct delivery delivery;
    bool is_for_cluster; /* any member takes it */
    bool was_on;
    bool is_given;  /* it has been sent */
    bool has_acted; /* its node has carried it out */
    /* Of a power-off during a hand-over: the order of the other host, or that this has none. */
    const struct vm_order *other;
    bool misses_other;
    bool owes_source; /* it is the target's; the source gets it once that has acted */
    bool has_ended;
    enum rt_error err;
    const char *why;
};

/* Gives a copy of it, which lasts until the end of the run. */
struct vm_order *vm_order_give(struct fault_driver *driver, struct vm_order order);
/* The same order; or the copy that another member has just got in its place (delivery.h D1),
 * or the source of a hand-over after it. */
struct vm_order *vm_order_follow(struct vm_order *order);
/* False while it is under way. */
bool vm_order_result(const struct vm_order *order, struct result *out);
/* No order: the guest crashes. A start that has not got as far as an instance is called off. */
void vm_crash(struct fault_driver *driver, uint32_t vm, uint64_t cause);
/* Whether such a crash would hit anything. */
bool vm_is_on(struct world *world, uint32_t vm);

/* Whether its lone host is at work on a start. */
bool vm_is_starting(const struct world *world, uint32_t vm);

#endif
