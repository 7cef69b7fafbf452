/* testbed/run/drain_plan.h - the orders that an administrator writes for a drain or a return.
 *
 * A cluster gets one order with the VMs that are its own, and places them (cluster/orders/orders.h).
 * Hosts know nothing of each other, so each host that has other VMs gets an order with their targets:
 *
 *  D1. VMs are listed by priority, then by their memory, largest first, then by name. Each goes to the
 *      node with the most free memory of those that are on, have its networks and a processor that can
 *      run it; of equals to the first in name. What is planned counts as taken.
 *  D2. A VM that fits nowhere stays, with the reason for each node.
 *  D3. A return lists the VMs that its drain has moved, unless they are down with their
 *      node. It has one target.
 *  D4. VMs on a LUN that belongs to one node go to the same target.
 *  D5. Several orders divide `parallel` among them, and of a return what its target takes at once.
 *      Those for which nothing is left are given when others have ended. */
#ifndef ORRERY_TESTBED_DRAIN_PLAN_H
#define ORRERY_TESTBED_DRAIN_PLAN_H

#include "testbed/run/given_orders.h"

/* It lies in the world's arena. */
struct drain_plan {
    struct given_order *orders; /* the cluster's first */
    uint32_t count;
    uint32_t at_once; /* D5 */
    bool *stays;      /* by VM */
    uint32_t cause;   /* of the first that stays */
};

/* D1, but for the names. */
bool drain_plan_goes_before(const struct scenario_vm *a, const struct scenario_vm *b);
/* Says what stays (D2). */
struct drain_plan *drain_plan_make(struct timeline_item *item);
/* Records that the VM stays, once. `why` is a reason, or says why no node takes it. */
void drain_plan_say_stays(struct timeline_item *item, struct drain_plan *plan, uint32_t vm,
                          const char *why);

#endif
