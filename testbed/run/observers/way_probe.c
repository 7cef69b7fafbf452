#include "testbed/run/observers/way_probe.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "nic/ip/router.h"
#include "nic/link/team.h"
#include "nic/link/vlans.h"

#define ECHO_BYTES 56u
#define ECHO_TTL   64u

enum { ECHO_REPLY = 0, ECHO_REQUEST = 8 }; /* RFC 792 */
enum { ARP_REQUEST = 1, ARP_REPLY = 2 };   /* RFC 826 */

struct station {
    struct mac mac;
    struct ip4 address;
};

/* A way, as the VM's network sees it. */
struct path {
    struct world *world;
    const struct way *way;
    const struct world_link *link;           /* The node's first link on the network. */
    const struct ether_switch *ether_switch; /* NULL on a cable. */
    struct station vm;
    struct ip4 peer_address;
    bool is_routed;
    /* The VM's neighbour is the peer itself, or else the router. Its stack is NULL without a peer. */
    struct station neighbour;
    const struct ip_stack *neighbour_stack;
    uint32_t neighbour_interface, neighbour_port;
};

/* Returns the position of a network among a machine's NICs, or SIM_NONE. */
static uint32_t position_of(const struct world_machine *machine, uint32_t network)
{
    for (uint32_t i = 0; i < machine->link_count; i++) {
        if (machine->networks[i] == network) {
            return i;
        }
    }
    return SIM_NONE;
}

bool way_exists(struct world *world, const struct way *way)
{
    const struct scenario *scenario = world->scenario;
    const uint32_t network = way->nic->network;
    if (position_of(&world->nodes[way->node], network) == SIM_NONE) {
        return false;
    }
    if (way->peer.kind == SCENARIO_NO_PART) {
        return true;
    }
    const struct world_machine *peer = world_machine(world, way->peer);
    const uint32_t nic = position_of(peer, network);
    if (nic != SIM_NONE) {
        return world->net.vlans == NULL ||
               !vlans_separate(world->net.vlans, nic_mac(peer->links[nic]->nic), way->nic->mac);
    }
    return world->routers != NULL &&
           scenario_meeting(scenario, scenario_part_nics(scenario, way->peer),
                            &scenario_vm_on(scenario, way->vm, way->node)->nics) == network;
}

static struct path path_of(struct world *world, const struct way *way)
{
    const struct scenario *scenario = world->scenario;
    const uint32_t network = way->nic->network;
    const struct world_machine *node = &world->nodes[way->node];
    struct path path = {.world = world,
                        .way = way,
                        .link = node->links[position_of(node, network)],
                        .ether_switch = world->networks[network].ether_switch,
                        .vm = {way->nic->mac, way->nic->address},
                        .neighbour_port = SIM_NONE};
    if (way->peer.kind == SCENARIO_NO_PART) {
        return path;
    }

    const struct world_machine *peer = world_machine(world, way->peer);
    uint32_t nic = position_of(peer, network);
    path.is_routed = nic == SIM_NONE;
    if (path.is_routed) {
        nic = position_of(
            peer, scenario_nic_towards(scenario, scenario_part_nics(scenario, way->peer), network));
        path.neighbour_stack = routers_stack(world->routers, scenario->networks[network].router);
    } else {
        path.neighbour_stack = peer->stack;
        path.neighbour_interface = nic;
        path.neighbour_port = peer->links[nic]->switch_port;
    }

    const struct ip_interface_options *interface =
        ip_stack_interface(path.neighbour_stack, path.neighbour_interface);
    path.neighbour = (struct station){interface->mac, interface->address};
    path.peer_address = peer->addresses[nic];
    return path;
}

/* ---- frames ---- */

static struct frame echo_of(const struct path *path, bool is_to_vm)
{
    struct frame frame = {.source = is_to_vm ? path->neighbour.mac : path->vm.mac,
                          .destination = is_to_vm ? path->vm.mac : path->neighbour.mac,
                          .ether_type = ETHER_IPV4,
                          .protocol = IP_ICMP,
                          .ttl = ECHO_TTL,
                          .ip_source = is_to_vm ? path->peer_address : path->vm.address,
                          .ip_destination = is_to_vm ? path->vm.address : path->peer_address,
                          .icmp = {.type = is_to_vm ? ECHO_REQUEST : ECHO_REPLY}};
    frame_push(path->world->net.frames, &frame, (struct slice){page_zero(), 0, ECHO_BYTES});
    frame_seal(path->world->net.frames, &frame);
    return frame;
}

static struct frame arp_of(const struct path *path, bool is_to_vm, uint16_t operation)
{
    const struct station from = is_to_vm ? path->neighbour : path->vm;
    const struct station to = is_to_vm ? path->vm : path->neighbour;
    struct frame frame = {.source = from.mac,
                          .destination = operation == ARP_REQUEST ? MAC_BROADCAST : to.mac,
                          .ether_type = ETHER_ARP,
                          .arp = {.operation = operation,
                                  .sender_mac = from.mac,
                                  .target_mac = operation == ARP_REQUEST ? (struct mac){0} : to.mac,
                                  .sender_ip = from.address,
                                  .target_ip = to.address}};
    frame_seal(path->world->net.frames, &frame);
    return frame;
}

/* ---- the parts on the way ---- */

/* Returns whether the frame is blocked between the VM and its neighbour. */
static bool network_blocks(const struct path *path, const struct frame *frame, bool is_to_vm)
{
    const struct world_link *link = path->link;
    const struct link *wire;
    if (link->team != NULL) {
        wire = team_link_for(link->team, frame, is_to_vm);
    } else if (is_to_vm) {
        wire = link->to;
    } else {
        wire = link->from;
    }
    const uint32_t in = is_to_vm ? path->neighbour_port : link->switch_port;
    const uint32_t out = is_to_vm ? link->switch_port : path->neighbour_port;
    return nic_blocks(link->nic, frame, is_to_vm) || link_blocks(wire, frame) ||
           (path->ether_switch != NULL && ether_switch_blocks(path->ether_switch, in, out));
}

static bool blocks_echo(const struct path *path, bool is_to_vm)
{
    const struct frame frame = echo_of(path, is_to_vm);
    if (network_blocks(path, &frame, is_to_vm)) {
        return true;
    }
    if (!path->is_routed) {
        return false;
    }
    const uint32_t peer = world_machine_number(path->world, path->way->peer);
    const uint32_t node =
        world_machine_number(path->world, (struct scenario_part){SCENARIO_NODE, path->way->node});
    return routers_block(path->world->routers, &frame, is_to_vm ? peer : node,
                         is_to_vm ? node : peer);
}

/* Returns whether the VM cannot resolve its neighbour, or else its neighbour cannot resolve it. */
static bool blocks_arp(const struct path *path, bool vm_asks)
{
    const struct frame request = arp_of(path, !vm_asks, ARP_REQUEST);
    const struct frame reply = arp_of(path, vm_asks, ARP_REPLY);
    return network_blocks(path, &request, !vm_asks) || network_blocks(path, &reply, vm_asks);
}

static bool vm_knows_neighbour(const struct path *path)
{
    const struct ip_stack *stack =
        world_stack(path->world, (struct scenario_part){SCENARIO_VM, path->way->vm});
    return stack != NULL &&
           ip_stack_neighbour(stack, ip_stack_route(stack, path->neighbour.address),
                              path->neighbour.address)
                   .v != 0;
}

sim_time way_cut_until(struct world *world, const struct way *way)
{
    const struct path path = path_of(world, way);
    const struct mac known =
        path.neighbour_stack != NULL
            ? ip_stack_neighbour(path.neighbour_stack, path.neighbour_interface, path.vm.address)
            : (struct mac){0};
    if (blocks_echo(&path, true) || blocks_echo(&path, false)) {
        return SIM_NEVER;
    }
    if (known.v == 0 ? blocks_arp(&path, false)
                     : !mac_same(known, path.vm.mac) ||
                           (blocks_arp(&path, true) && !vm_knows_neighbour(&path))) {
        return SIM_NEVER;
    }
    if (path.ether_switch == NULL || (known.v == 0 && !ether_switch_is_stale(path.ether_switch))) {
        return 0;
    }
    return ether_switch_misleads_until(path.ether_switch, path.vm.mac, path.link->switch_port);
}
