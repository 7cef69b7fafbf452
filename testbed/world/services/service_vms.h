/* testbed/world/services/service_vms.h - the owner of the VMs on each node (cluster/vms/vms.h). */
#ifndef ORRERY_TESTBED_SERVICE_VMS_H
#define ORRERY_TESTBED_SERVICE_VMS_H

#include "cluster/vms/vms.h"
#include "testbed/world/world.h"

/* Returns a node's record of a scenario VM, or NULL while the node is off. */
struct vms_vm *world_vm_record(const struct world *world, uint32_t node, uint32_t vm);

/* ---- world_guests.c: the two changes to a VM that bypass node software ---- */

/* Makes the VM run from the start of the run. If its node has to reclaim memory first, or guests
 * that boot there may give some back, the node is ordered to start the VM instead. */
void world_begin_with_vm(struct world *world, uint32_t vm);
void world_crash_guest(struct vm_instance *instance);

#endif
