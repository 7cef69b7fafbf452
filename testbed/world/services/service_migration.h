/* testbed/world/services/service_migration.h - the migration settings of a node, which an administrator can change. */
#ifndef ORRERY_TESTBED_SERVICE_MIGRATION_H
#define ORRERY_TESTBED_SERVICE_MIGRATION_H

#include "language/hosts/scenario_machines.h"
#include "testbed/world/world.h"

const struct scenario_migration_rules *world_migration_rules(const struct world_machine *node);
/* Replaces the node's migration rules, which survive a reboot. The transport settings take
 * effect at once. */
void world_set_migration_rules(struct world_machine *node,
                               const struct scenario_migration_rules *rules);

#endif
