/* testbed/actions/cluster_order.c - what several orders of a cluster have in common. */
#include "testbed/actions/cluster_order.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_replicas.h"

/* The time that a hand-over may take in addition to the VM's boot time. */
#define START_NS (600 * SIM_S)

sim_time cluster_order_limit(const struct scenario_cluster *cluster)
{
    return ORDER_SILENCE_NS + (3 * (cluster_lease_ns(cluster) + cluster->node_isolation_ns));
}

void cluster_order_hand_over(struct timeline_item *item, enum stored_order_kind kind, uint32_t vm,
                             uint32_t to)
{
    struct world *world = item->timeline->world;
    const struct scenario_vm *there = world_vm_at_primary(world, vm);
    struct group_info info;
    if (there->cluster == SIM_NONE ||
        (to != SIM_NONE && world->scenario->nodes[to].cluster != there->cluster)) {
        timeline_end_as(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "the VM is in no cluster%s now"),
                        kind == ORDER_MOVE_VM ? "" : " with that node");
        return;
    }
    uint32_t owner = world_group_owner(world, world_groups_contact(world, there->node), vm, &info);
    if (owner != SIM_NONE && !machine_is_on(world->nodes[owner].machine)) {
        timeline_end_as(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s is off"),
                        world->nodes[owner].name);
        return;
    }
    given_order_start_item(
        item, owner,
        (struct stored_order){.kind = kind,
                              .host = (uint16_t)owner,
                              .vm = (uint16_t)vm,
                              .limit_ns = START_NS + world->scenario->vms[vm].failover.boot_ns,
                              .hand_over = {.to = to != SIM_NONE ? (uint16_t)to : HOST_NONE}});
}
