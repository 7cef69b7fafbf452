/* testbed/world/service_groups.h - how an administrator reaches the groups of a cluster. */
#ifndef ORRERY_TESTBED_SERVICE_GROUPS_H
#define ORRERY_TESTBED_SERVICE_GROUPS_H

#include "cluster/groups/groups_orders.h"
#include "testbed/world/world.h"

/* For code that runs on the node. NULL while it is off, or if it is in no cluster. */
struct groups *world_groups(const struct world *world, uint32_t node);
/* Whether it runs, and so does this service. */
bool world_groups_answers(const struct world *world, uint32_t node);
/* Whether it runs, and holds a lease of its cluster. */
bool world_has_quorum(const struct world *world, uint32_t node);
/* The node that takes orders for a node's cluster: that node if it has quorum, else the first that
 * has, else one that runs. SIM_NONE if none does, or if the node is in no cluster. */
uint32_t world_groups_contact(const struct world *world, uint32_t node);
/* Whether the node's cluster has the VM as a group. */
bool world_is_group(const struct world *world, uint32_t node, uint32_t vm);
/* Its place among the groups; SIM_NONE if it is none. */
uint32_t world_group_index(const struct world *world, uint32_t node, uint32_t vm);
/* The node that owns the VM, as `asked` sees it; SIM_NONE if there is none. */
uint32_t world_group_owner(const struct world *world, uint32_t asked, uint32_t vm,
                           struct group_info *info);
/* Whether the node has quorum, and may use the VM's disks. */
bool world_owns_group(const struct world *world, uint32_t node, uint32_t vm);
/* At time 0, after the VMs have booted. */
void world_groups_adopt(struct world *world);

#endif
