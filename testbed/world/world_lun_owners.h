/* testbed/world/world_lun_owners.h - tells the storage services which VMs and nodes there are, and
 * who owns each LUN at first. */
#ifndef ORRERY_TESTBED_WORLD_LUN_OWNERS_H
#define ORRERY_TESTBED_WORLD_LUN_OWNERS_H

#include "testbed/world/world.h"

/* After the LUNs of all nodes have been filled in. */
void world_add_lun_owners(struct world *world);

#endif
