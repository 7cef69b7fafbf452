/* testbed/world/storage/world_lun_owners.h - configures the storage services with the lists of VMs and
 * nodes, and with the first owner of each LUN. */
#ifndef ORRERY_TESTBED_WORLD_LUN_OWNERS_H
#define ORRERY_TESTBED_WORLD_LUN_OWNERS_H

#include "testbed/world/world.h"

/* Adds these settings to every node. Call it after the LUNs of all nodes have been filled in. */
void world_add_lun_owners(struct world *world);

#endif
