/* cluster/orders/orders_records.h - the records that nodes write about orders. A record may be
 * written more than once.
 *
 * The field `order` is stored_order.id. Results, outcomes and causes are those of rt/reason.h. */
#ifndef ORRERY_CLUSTER_ORDERS_ORDERS_RECORDS_H
#define ORRERY_CLUSTER_ORDERS_ORDERS_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* clang-format off */
#define ORDERS_RECORD_LIST(KIND, FIELD)                                                            \
    KIND(ORDERS_TAKEN, order_taken, "order.taken", FIELD(order, NUMBER),                           \
         "An order is in the cluster database, or in the node's store.")                           \
    KIND(ORDERS_DROPPED, order_dropped, "order.dropped",                                           \
         FIELD(order, NUMBER) FIELD(in_doubt, FLAG) FIELD(cause, NUMBER),                          \
         "The node no longer tries to take an order. If it is in doubt, an earlier proposal "      \
         "may still be committed.", .text = "why")                                                 \
    KIND(ORDERS_MOVES, order_moves, "order.moves",                                                 \
         FIELD(order, NUMBER) FIELD(vm, NUMBER) FIELD(source, NUMBER) FIELD(target, NUMBER),       \
         "The node begins a migration that an order has planned.", .text = "VM")                   \
    KIND(ORDERS_MOVE_FAILS, order_move_fails, "order.move-fails",                                  \
         FIELD(order, NUMBER) FIELD(vm, NUMBER) FIELD(source, NUMBER) FIELD(target, NUMBER)        \
         FIELD(outcome, NUMBER) FIELD(cause, NUMBER),                                              \
         "Such a migration cannot begin, or its source was lost or stood still.", .text = "why")   \
    KIND(ORDERS_STAYS, order_stays, "order.stays",                                                 \
         FIELD(order, NUMBER) FIELD(vm, NUMBER) FIELD(obstacles, NUMBER),                          \
         "The cluster finds no target for a VM of an order. The set is as in `group.refused`, "    \
         "and empty if the node that made the plan was lost.", .text = "why")                      \
    KIND(ORDERS_ENDS, order_ends, "order.ends",                                                    \
         FIELD(order, NUMBER) FIELD(result, NUMBER) FIELD(cause, NUMBER),                          \
         "An order has ended. Its migrations have results of their own.", .text = "why")           \
    KIND(ORDERS_REBOOTS, order_reboots, "order.reboots", FIELD(order, NUMBER),                     \
         "The node has shut down for a patch, and reboots now.")                                   \
    KIND(ORDERS_PATCH_STEP, patch_step, "patch.step",                                              \
         FIELD(order, NUMBER) FIELD(request, NUMBER) FIELD(host, NUMBER) FIELD(step, NUMBER),      \
         "A patch begins a step with a node, or is done with it.", .text = "the node, or why")     \
    KIND(ORDERS_COMMITS, order_commits, "order.commits", FIELD(request, NUMBER),                   \
         "An order for the disks or snapshots of a VM, or for its failover to a replica, may "     \
         "take effect from now on.", .text = "VM")                                                 \
    KIND(ORDERS_SETTLED, order_settled, "order.settled",                                           \
         FIELD(request, NUMBER) FIELD(failed, FLAG) FIELD(cause, NUMBER),                          \
         "The node that has the VM now has found out what became of such an order.", .text = "why")
/* clang-format on */

enum orders_record { RECORD_CONSTANTS(ORDERS_RECORD_LIST) ORDERS_RECORDS };
RECORD_STRUCTS(ORDERS_RECORD_LIST)
extern const struct rt_record_kind orders_record_kinds[ORDERS_RECORDS];

/* What a patch does with a host. */
enum patch_step {
    PATCH_WAITS,
    PATCH_DRAINS,
    PATCH_REBOOTS,
    PATCH_REFILLS,
    PATCH_DONE,
    PATCH_FAILED,
    PATCH_SKIPPED,
};

#endif
