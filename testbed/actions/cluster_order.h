/* testbed/actions/cluster_order.h - an action that is one order in a cluster's database.
 *
 * To define such an action, put CLUSTER_ORDER_ACTION into its row, with `subject` and a `start`
 * that calls given_order_start_item or ends the item. The action has the properties and the
 * report sentence of order.h, but calls none of that header's functions. */
#ifndef ORRERY_TESTBED_ACTIONS_CLUSTER_ORDER_H
#define ORRERY_TESTBED_ACTIONS_CLUSTER_ORDER_H

#include "testbed/actions/order.h"
#include "testbed/run/orders/given_orders.h"

#define CLUSTER_ORDER_ACTION                                                                       \
    .common_properties = &order_properties, .go_on = given_order_follow_item, .tell = order_tell

struct scenario_cluster;

/* Returns the time limit for an order that may have to wait until members are fenced. */
sim_time cluster_order_limit(const struct scenario_cluster *cluster);
/* Orders the VM's cluster to fail the VM over or to move it. `to` is the target node, or
 * SIM_NONE to let the cluster choose. */
void cluster_order_hand_over(struct timeline_item *item, enum stored_order_kind kind, uint32_t vm,
                             uint32_t to);

#endif
