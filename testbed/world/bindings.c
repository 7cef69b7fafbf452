/* testbed/world/bindings.c - binds uses to NICs, and removes and restores virtual switches. */
#include "testbed/world/bindings.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/services/node_services.h"

/* The first two ports of a virtual switch, in the order in which world_build.c adds them. */
enum { UPLINK_PORT, HOST_PORT };

static struct world_machine *node_of(const struct world *world, uint32_t link)
{
    SIM_ASSERT(world->scenario->links[link].machine.kind == SCENARIO_NODE);
    return &world->nodes[world->scenario->links[link].machine.index];
}

/* ---- virtual networks ---- */

bool world_has_virtual_network(const struct world *world, uint32_t link)
{
    return node_of(world, link)->switches[world->scenario->links[link].network] != NULL;
}

bool world_needs_virtual_network(struct world *world, uint32_t link)
{
    const struct scenario *scenario = world->scenario;
    uint32_t node = scenario->links[link].machine.index;
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        bool is_member = vm->cluster != SIM_NONE && vm->cluster == scenario->nodes[node].cluster;
        uint32_t original = scenario_vm_original(scenario, i);
        bool is_site = vm->replica.site_count > 0 && vm->node == node;
        if (nics_include(&scenario->vms[original].networks, scenario->links[link].network) &&
            (is_site || world_node_of_vm(world, original) == node ||
             (is_member && group_rules_obstacle(scenario, i, node) == OBSTACLE_NONE))) {
            return true;
        }
    }
    return false;
}

/* Restores or removes the virtual switch on a node's link. Without it, the NIC is connected
 * directly to the host's IP stack. */
static void set_virtual_network(struct world *world, uint32_t link, bool present, uint64_t cause)
{
    const struct scenario_link *part = &world->scenario->links[link];
    struct ether_switch *virtual_switch = world->links[link].virtual_switch;
    struct world_machine *node = node_of(world, link);
    struct nic *nic = world->links[link].nic;
    if (virtual_switch == NULL || world_has_virtual_network(world, link) == present) {
        return;
    }
    node->switches[part->network] = present ? virtual_switch : NULL;
    ether_switch_set_power(virtual_switch, present, cause);
    nic_set_promiscuous(nic, present);
    nic_connect_in(nic, present ? ether_switch_port(virtual_switch, UPLINK_PORT)
                                : ip_stack_sink(node->stack, part->nic));
    ip_stack_set_out(node->stack, part->nic,
                     present ? ether_switch_port(virtual_switch, HOST_PORT)
                             : nic_machine_side(nic));
}

void world_remove_virtual_network(struct world *world, uint32_t link, uint64_t cause)
{
    set_virtual_network(world, link, false, cause);
}

/* ---- uses ---- */

/* Tells the cluster service whether it may use the NIC's network, if the link's binding overrides
 * the network's role. `members` may be NULL. */
static void tell_cluster(const struct world_machine *node, uint32_t nic, struct members *members)
{
    const char *network = node->world->scenario->networks[node->networks[nic]].name;
    const struct world_link *link = node->links[nic];
    if (members != NULL && link->overrides_role) {
        /* RT_NOT_FOUND is harmless: the cluster then has MEMBERS_NETWORKS_MAX other networks,
         * and never uses this one. */
        (void)!members_use_network(members, network, nic_is_bound(link->nic, NIC_USE_CLUSTER));
    }
}

void world_restore_bindings(const struct world_machine *node, struct members *members)
{
    for (uint32_t i = 0; i < node->link_count; i++) {
        tell_cluster(node, i, members);
    }
}

void world_bind(struct world *world, uint32_t link, enum nic_use use, bool bound, uint64_t cause)
{
    const struct world_machine *node = node_of(world, link);
    nic_bind(world->links[link].nic, use, bound, cause);
    if (use == NIC_USE_CLUSTER) {
        world->links[link].overrides_role = true;
        tell_cluster(node, world->scenario->links[link].nic,
                     world_service(node, &node_service_members));
    } else if (use == NIC_USE_VMS && bound) {
        set_virtual_network(world, link, true, cause);
    }
}

/* Returns whether the node's cluster lists the link's network, and either gives it a role or has
 * that role overridden on this link. */
static bool cluster_uses(const struct world *world, uint32_t link)
{
    uint32_t index = node_of(world, link)->node->cluster;
    for (uint32_t i = 0; index != SIM_NONE && i < world->scenario->clusters[index].network_count;
         i++) {
        const struct scenario_cluster_network *use = &world->scenario->clusters[index].networks[i];
        if (use->network == world->scenario->links[link].network) {
            return use->role != SCENARIO_ROLE_NONE || world->links[link].overrides_role;
        }
    }
    return false;
}

static bool has_portal(const struct scenario *scenario, uint32_t network)
{
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        if (nics_include(&scenario->sans[i].portals, network)) {
            return true;
        }
    }
    return false;
}

bool world_serves(const struct world *world, uint32_t link, enum nic_use use)
{
    const struct nic *nic = world->links[link].nic;
    if (!nic_is_bound(nic, use) || (use != NIC_USE_VMS && !nic_is_bound(nic, NIC_USE_HOST))) {
        return false;
    }
    switch (use) {
    case NIC_USE_CLUSTER:
        return cluster_uses(world, link);
    case NIC_USE_ISCSI:
        return has_portal(world->scenario, world->scenario->links[link].network);
    case NIC_USE_VMS:
        return world_has_virtual_network(world, link);
    default:
        return true;
    }
}
