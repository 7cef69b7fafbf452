/* testbed/run/orders/shutdown.h - orders nodes to shut down, and switches their power off and on.
 *
 * This module serves the actions `shut-down` and `power`. Each node stops its VMs and leaves its
 * cluster on its own (cluster/orders/orders.h). The module owns item->state and item->event, and
 * ends the item like an order: when the power is off or, with `for_ns`, when all nodes are on
 * again and the members have rejoined. A node that a fault keeps without power comes back when
 * the fault ends. */
#ifndef ORRERY_TESTBED_SHUTDOWN_H
#define ORRERY_TESTBED_SHUTDOWN_H

#include "testbed/run/timeline/timeline_item.h"

/* Starts the shutdown of `part`, a cluster or a node. `for_ns` is how long the power stays off,
 * or QUANTITY_ABSENT if the nodes do not come back. */
/* `vms` is one of schema_shutdown_choices. */
void shutdown_start(struct timeline_item *item, struct scenario_part part, int vms, int64_t for_ns);
/* Advances the shutdown. Use it as the action's `go_on` and `wake`. */
void shutdown_go_on(struct timeline_item *item);

#endif
