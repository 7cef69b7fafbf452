/* testbed/actions/migration_order.h - a migration as an order (order.h).
 *
 * Once the source has accepted a migration, the migration's own records end the item. The order
 * is abandoned only if the source does not respond or, outside a cluster, if the target of an
 * open hand-over does not respond. */
#ifndef ORRERY_TESTBED_ACTIONS_MIGRATION_ORDER_H
#define ORRERY_TESTBED_ACTIONS_MIGRATION_ORDER_H

#include "testbed/actions/order.h"

/* Sends the item's migration to the node that has the VM, or refuses it if no node does. */
void migration_order_start(struct timeline_item *item);
/* Tracks a migration that `source` begins as part of another order, such as a drain. */
void migration_order_follow(struct timeline_item *item, uint32_t source);

#endif
