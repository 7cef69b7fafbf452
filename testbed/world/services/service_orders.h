/* testbed/world/services/service_orders.h - the service that stores an administrator's orders.
 *
 * cluster/orders uses the scenario's node and VM indices as its host and VM numbers. */
#ifndef ORRERY_TESTBED_SERVICE_ORDERS_H
#define ORRERY_TESTBED_SERVICE_ORDERS_H

#include "cluster/orders/orders.h"
#include "testbed/world/world.h"

/* Returns whether the node has the order, as orders_has defines it. Returns false if the node is
 * off. */
bool world_has_order(const struct world *world, uint32_t node, uint64_t id);
/* Returns whether the node is on all networks of the VM. */
bool world_has_networks_of_vm(const struct scenario *scenario, uint32_t node, uint32_t vm);

/* ---- world_migrations.c ---- */

/* Fills in the migration order for a timeline item between these nodes; it runs on the source.
 * Returns NULL, or the reason why the migration is refused. */
const char *world_describe_migration(struct world *world, uint32_t item, uint32_t source,
                                     uint32_t target, struct migration_order *out);

#endif
