/* testbed/world/services/service_memory.h - dynamic memory in the world. */
#ifndef ORRERY_TESTBED_SERVICE_MEMORY_H
#define ORRERY_TESTBED_SERVICE_MEMORY_H

#include "language/vms/scenario_memory.h"
#include "mmu/host_memory.h"
#include "testbed/world/world.h"
#include "vm/hypervisor/balloon.h"

/* Returns the options for a node's RAM, with extra address space for the unbacked frames of all
 * VMs. */
struct host_memory_options world_host_memory(const struct scenario *scenario,
                                             const struct scenario_node *node);
/* Gives the specs of the scenario's VMs their memory settings, if the run tracks memory. */
void world_fill_memory(struct world *world);
/* Copies the limits that are not QUANTITY_ABSENT from `limits` to `settings`. */
void world_set_memory_limits(struct rt_memory_limits *settings,
                             const struct scenario_dynamic_memory *limits);
/* Notifies the VM's current instance that its memory settings have changed. */
void world_memory_changed(struct world *world, uint32_t vm);

#endif
