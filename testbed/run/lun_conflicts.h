/* testbed/run/lun_conflicts.h - whether an administrator's inventory has a LUN in use on another node.
 *
 * No data depend on it, and nodes defend the LUNs that they use (cluster/storage/lun_ownership.h L6).
 * But only the inventory names the VM, and knows of one that has not used its disks yet. */
#ifndef ORRERY_TESTBED_LUN_CONFLICTS_H
#define ORRERY_TESTBED_LUN_CONFLICTS_H

#include "testbed/world/world.h"

/* Why that location of the VM is no place for the node, or NULL. */
const char *lun_conflict(struct world *world, uint32_t vm, uint32_t location, uint32_t node);
/* The same for all locations of a plan of world_plan_move. */
const char *lun_conflict_of_plan(struct world *world, uint32_t vm, const uint16_t *plan,
                                 uint32_t node);

#endif
