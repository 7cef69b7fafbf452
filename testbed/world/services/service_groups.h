/* testbed/world/services/service_groups.h - how an administrator reaches the groups of a cluster. */
#ifndef ORRERY_TESTBED_SERVICE_GROUPS_H
#define ORRERY_TESTBED_SERVICE_GROUPS_H

#include "cluster/groups/groups_orders.h"
#include "testbed/world/world.h"

/* Returns the node's groups service, or NULL if the node is off or in no cluster. Only code that
 * runs on the node may use it. */
struct groups *world_groups(const struct world *world, uint32_t node);
/* Returns whether the node and its groups service are running. */
bool world_groups_answers(const struct world *world, uint32_t node);
/* Returns whether the node is running and holds a lease of its cluster. */
bool world_has_quorum(const struct world *world, uint32_t node);
/* Returns whether `node`, which may be SIM_NONE, is in a Proxmox VE cluster and runs without
 * quorum. It then starts and migrates no VM. */
bool world_is_read_only(const struct world *world, uint32_t node);
#define WORLD_READ_ONLY REASON(NO_QUORUM, "its node has no quorum, so /etc/pve is read-only")
/* Returns the node that takes orders for the cluster of `node`: `node` itself if it has quorum,
 * else the first node with quorum, else any running node. Returns SIM_NONE if none runs, or if
 * `node` is in no cluster. */
uint32_t world_groups_contact(const struct world *world, uint32_t node);
/* Returns whether the node's cluster has the VM as a group. */
bool world_is_group(const struct world *world, uint32_t node, uint32_t vm);
/* Returns the VM's index among the groups of the node's cluster, or SIM_NONE if it is not one of
 * them. */
uint32_t world_group_index(const struct world *world, uint32_t node, uint32_t vm);
/* Returns the node that owns the VM according to the node `asked`, or SIM_NONE if there is none. */
uint32_t world_group_owner(const struct world *world, uint32_t asked, uint32_t vm,
                           struct group_info *info);
/* Returns whether the node has quorum and may use the VM's disks. */
bool world_owns_group(const struct world *world, uint32_t node, uint32_t vm);
/* Makes the clusters adopt the VMs that run from the start. Call it at time 0, after the VMs
 * have booted. */
void world_groups_adopt(struct world *world);

#endif
