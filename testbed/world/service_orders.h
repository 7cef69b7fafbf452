/* testbed/world/service_orders.h - the service that stores an administrator's orders.
 *
 * cluster/orders numbers hosts and VMs as the scenario does its nodes and VMs. */
#ifndef ORRERY_TESTBED_SERVICE_ORDERS_H
#define ORRERY_TESTBED_SERVICE_ORDERS_H

#include "cluster/orders/orders.h"
#include "testbed/world/world.h"

/* As orders_has; false if the node is off. */
bool world_has_order(const struct world *world, uint32_t node, uint64_t id);

/* ---- world_migrations.c ---- */

/* On the source: what the migration of an item of the timeline is, between these nodes. Returns NULL,
 * or how the item ends instead. */
const char *world_describe_migration(struct world *world, uint32_t item, uint32_t source,
                                     uint32_t target, struct migration_order *out);

#endif
