/* testbed/world/world_lines.c - builds routers and the lines between them, and confines stations to VLANs. */
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_replica.h"
#include "nic/ip/router.h"
#include "nic/link/vlans.h"
#include "testbed/world/storage/world_replicas.h"
#include "testbed/world/world_private.h"

/* ---- routers ---- */

uint32_t world_machine_number(const struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    return machine.index + (machine.kind != SCENARIO_NODE ? scenario->node_count : 0) +
           (machine.kind == SCENARIO_CONTROLLER ? scenario->client_count : 0);
}

/* Returns the number of the machine behind which its router and its switch have last seen an address,
 * or SIM_NONE. This finds the addresses that guests add, such as virtual ones. */
static uint32_t machine_seen_with(const struct world *world, struct ip4 address)
{
    const struct scenario *scenario = world->scenario;
    const uint32_t subnet = routes_subnet_of(scenario->routes, address);
    if (subnet == SIM_NONE) {
        return SIM_NONE;
    }

    const struct mac mac = ip_stack_neighbour(routers_stack(world->routers, subnet), 0, address);
    for (uint32_t i = 0; i < scenario->link_count && mac.v != 0; i++) {
        const struct scenario_link *link = &scenario->links[i];
        if (scenario->networks[link->network].router == subnet && link->member == 0 &&
            ether_switch_lookup(world->networks[link->network].ether_switch, mac) ==
                world->links[i].switch_port) {
            return world_machine_number(world, link->machine);
        }
    }
    return SIM_NONE;
}

/* Returns the number of the machine with this address, or SIM_NONE. A VM's address maps to the
 * node that it is on now. */
static uint32_t machine_of(void *context, struct ip4 address)
{
    struct world *world = context;
    const struct scenario *scenario = world->scenario;
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        const struct scenario_link *link = &scenario->links[i];
        if (world_machine(world, link->machine)->addresses[link->nic].v == address.v) {
            return world_machine_number(world, link->machine);
        }
    }
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        for (uint32_t nic = 0; nic < world->vm_specs[i].nic_count; nic++) {
            if (world->vm_specs[i].nics[nic].address.v == address.v) {
                return world_node_of_vm(world, scenario_vm_original(scenario, i));
            }
        }
    }
    return machine_seen_with(world, address);
}

static uint32_t origin_of(struct world *world, const char *name, const char *suffix)
{
    return world_origin_of(world, arena_print(&world->arena, "%s%s", name, suffix));
}

static void add_router(struct world *world, uint32_t number)
{
    uint32_t index = 0;
    while (world->scenario->networks[index].router != number) {
        index++;
    }
    const struct routes_subnet *subnet = &world->scenario->routes->subnets[number];
    routers_add(world->routers, origin_of(world, world->scenario->networks[index].name, "/router"),
                (struct mac){scenario_mac(index, subnet->gateway.v & ~subnet->mask)},
                world->networks[index].ether_switch);
}

static void add_line(struct world *world, uint32_t index)
{
    const struct scenario_line *line = &world->scenario->lines[index];
    const uint32_t *ends = world->scenario->routes->lines[index].ends;
    const struct link_options options = {.rate_bps = (uint64_t)line->rate_bps,
                                         .delay_ns = line->delay_ns,
                                         .queue_bytes_max = (uint64_t)line->queue_bytes};
    struct link *from[2];
    for (uint32_t end = 0; end < 2; end++) {
        from[end] = link_new(&world->net, origin_of(world, line->name, end == 0 ? ">" : "<"),
                             &options, routers_line_side(world->routers, ends[1 - end]));
    }
    world->links[world->scenario->link_count + index] =
        (struct world_link){.from = from[0], .to = from[1], .owns_to = true};
    routers_add_line(world->routers, world_origin_of(world, line->name), from, line->detect_ns);
}

void world_add_lines(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    if (scenario->line_count == 0) {
        return;
    }
    const struct routers_options options = {
        .routes = scenario->routes,
        .machine_of = machine_of,
        .context = world,
        .machine_count = scenario->node_count + scenario->client_count + scenario->controller_count,
    };
    world->routers = routers_new(&world->net, &options);
    for (uint32_t i = 0; i < scenario->routes->subnet_count; i++) {
        add_router(world, i);
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        add_line(world, i);
    }
}

/* ---- VLANs ---- */

static uint16_t vlan_of_vm(const struct scenario_vm *vm, const struct scenario_network *network)
{
    int64_t vlan = vm->qos.vlan > 0 ? vm->qos.vlan : network->qos.vms.vlan;
    return vlan > 0 ? (uint16_t)vlan : 0;
}

void world_add_vlans(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    struct vlans *vlans = arena_alloc(&world->arena, sizeof *vlans);
    size_t most = (size_t)scenario_site_vm_count(scenario) * VM_NICS_MAX + scenario->link_count + 1;
    vlans->stations = arena_alloc(&world->arena, most * sizeof *vlans->stations);
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = &scenario->vms[scenario_vm_original(scenario, i)];
        for (uint32_t n = 0; n < world->vm_specs[i].nic_count; n++) {
            const struct vm_nic_spec *nic = &world->vm_specs[i].nics[n];
            vlans->stations[vlans->count++] =
                (struct vlan_station){nic->mac, vlan_of_vm(vm, &scenario->networks[nic->network])};
        }
    }
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        struct scenario_part machine = scenario->links[i].machine;
        if (machine.kind == SCENARIO_CLIENT && scenario->clients[machine.index].vlan > 0) {
            vlans->stations[vlans->count++] = (struct vlan_station){
                nic_mac(world->links[i].nic), (uint16_t)scenario->clients[machine.index].vlan};
        }
    }
    vlans_sort(vlans);
    for (uint32_t i = 1; i < vlans->count; i++) {
        if (vlans->stations[i].vlan != vlans->stations[0].vlan) {
            world->net.vlans = vlans;
        }
    }
}
