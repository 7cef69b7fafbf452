/* testbed/actions/migration_order.h - a migration as an order (order.h).
 *
 * One that its source has taken ends by its own records. It is given up only if that source is silent, or
 * outside a cluster the target of an open hand-over. */
#ifndef ORRERY_TESTBED_ACTIONS_MIGRATION_ORDER_H
#define ORRERY_TESTBED_ACTIONS_MIGRATION_ORDER_H

#include "testbed/actions/order.h"

void migration_order_start(struct timeline_item *item);
/* For one that its source begins as a part of another order. */
void migration_order_follow(struct timeline_item *item, uint32_t source);

#endif
