/* testbed/run/shutdown.h - orders nodes to shut down, and is their power switch.
 *
 * Each node stops its VMs and leaves its cluster by itself (cluster/orders/orders.h).
 * For the actions `shut-down` and `power`. It owns item->state and item->event, and ends the item
 * as an order does: when the power is off or, after `for_ns`, when all nodes are on and the
 * members have rejoined. A node that a fault keeps without power comes back when that ends. */
#ifndef ORRERY_TESTBED_SHUTDOWN_H
#define ORRERY_TESTBED_SHUTDOWN_H

#include "testbed/run/timeline_item.h"

/* `part` is a cluster or a node. `for_ns` is QUANTITY_ABSENT if they stay off. */
/* `vms` is one of schema_shutdown_choices. */
void shutdown_start(struct timeline_item *item, struct scenario_part part, int vms, int64_t for_ns);
/* For `go_on` and `wake`. */
void shutdown_go_on(struct timeline_item *item);

#endif
