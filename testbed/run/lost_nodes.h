/* testbed/run/lost_nodes.h - ends the items whose node can no longer say how they ended.
 *
 * A node that loses power fails its orders at once, which each action sees for itself. Here are the
 * nodes that hang, and for an order about a volume or a VM of a cluster also those without quorum:
 *
 *     the node is        the order fails after     may it still take effect?
 *     removed            ORDER_SILENCE_NS          not if it is about a VM: the node is fenced
 *     not removed        ORDER_PATIENCE_NS         yes, and its result says so
 *
 * An order that stops at its commit point (timeline_item.h) never takes effect after it has failed. One
 * that has passed it waits ORDER_PATIENCE_NS for whoever has the VM next, and is in doubt after that.
 * A migration fails as soon as a source that hangs is removed, for its VM fails over then.
 * A removal means nothing to an order about a VM that is not the cluster's. The open hand-over of such
 * a VM waits for both of its nodes, also while one is off. */
#ifndef ORRERY_TESTBED_RUN_LOST_NODES_H
#define ORRERY_TESTBED_RUN_LOST_NODES_H

#include "testbed/run/timeline_item.h"

/* Whether the node hangs, and its cluster has removed it. */
bool lost_nodes_has(const struct world *world, uint32_t node);
/* Ends what is due. Returns when to look again, or SIM_NEVER if no item waits for such a node.
 * It has to be called again when a node freezes or loses its quorum. */
sim_time lost_nodes_end_items(struct timeline *timeline);

#endif
