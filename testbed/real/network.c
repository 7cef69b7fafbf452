/* testbed/real/network.c - writes the commands for ip, tc and nft. */
#include "testbed/real/network.h"

#include "language/hosts/scenario_networks.h"
#include "language/rules/fault_rules.h"
#include "testbed/run/faults/fault_private.h"
#include "testbed/run/timeline/timeline_item.h"

#include <inttypes.h>
#include <stdio.h>

#define WHY_BYTES       512u
#define LOSS_STEPS      1000000
#define BURSTS_A_SECOND 2000 /* A token bucket holds what the link sends in 0.5 ms. */
/* Ports get interface indices from here on, so that the two ends of a veth differ. Linux then
 * propagates a change of carrier at once; otherwise that takes up to a second. */
#define FIRST_PORT_INDEX 1000u

struct wire {
    uint32_t machine;
    bool is_up;
    uint64_t rates[FAULT_DIRECTIONS], queues[FAULT_DIRECTIONS];
};

struct network {
    struct keeper *keeper;
    const struct world *world;
    struct wire *wires; /* The state of each link as it is currently configured in Linux. */
    bool is_on[PLAN_MACHINES_MAX];
    bool has_rules;
};

static struct link *direction_of(const struct network *network, uint32_t link, uint32_t direction)
{
    return direction == 0 ? network->world->links[link].from : network->world->links[link].to;
}

static const struct scenario_network *network_of(const struct network *network, uint32_t link)
{
    const struct scenario *scenario = network->world->scenario;
    return &scenario->networks[scenario->links[link].network];
}

/* ---- rates ---- */

/* Writes the tc command for one direction of a link, if its rate or queue has changed. */
static void write_bucket(struct network *network, uint32_t link, uint32_t direction)
{
    struct wire *wire = &network->wires[link];
    uint64_t cause = 0, rate = link_rate(direction_of(network, link, direction));
    uint64_t queue = link_queue_limit(direction_of(network, link, direction), &cause);
    uint64_t frames = 2 * ((uint64_t)network_of(network, link)->mtu_bytes + ETH_HEADER_BYTES);
    uint64_t burst = rate / 8 / BURSTS_A_SECOND > frames ? rate / 8 / BURSTS_A_SECOND : frames;
    if (wire->rates[direction] == rate && wire->queues[direction] == queue) {
        return;
    }
    wire->rates[direction] = rate;
    wire->queues[direction] = queue;
    keeper_write(network->keeper,
                 direction == 0 ? "qdisc replace dev " NETWORK_NIC
                                : "qdisc replace dev " NETWORK_PORT,
                 direction == 0 ? network->world->scenario->links[link].nic : link);
    keeper_write(network->keeper,
                 " root tbf rate %" PRIu64 "bit burst %" PRIu64 " limit %" PRIu64 "\n", rate, burst,
                 queue + burst < INT32_MAX ? queue + burst : INT32_MAX);
}

/* Updates the token buckets in one namespace. A machine's namespace shapes the traffic that the
 * machine sends, and the switches' namespace shapes the traffic to the machines. */
static bool set_buckets(struct network *network, uint32_t machine, char *why, size_t capacity)
{
    for (uint32_t link = 0; link < network->world->scenario->link_count; link++) {
        if (machine == KEEPER_SWITCHES || machine == network->wires[link].machine) {
            write_bucket(network, link, machine == KEEPER_SWITCHES);
        }
    }
    return keeper_run(network->keeper, machine, TOOL_TC, why, capacity);
}

static bool set_all_buckets(struct network *network, char *why, size_t capacity)
{
    bool good = set_buckets(network, KEEPER_SWITCHES, why, capacity);
    for (uint32_t i = 0; i < network->keeper->plan->machine_count && good; i++) {
        good = set_buckets(network, i, why, capacity);
    }
    return good;
}

/* ---- building ---- */

static void write_switches(struct network *network)
{
    const struct scenario *scenario = network->world->scenario;
    struct keeper *keeper = network->keeper;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        keeper_write(keeper, "link add switch%u up type bridge mcast_snooping 0\n", i);
    }
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        long long mtu = network_of(network, i)->mtu_bytes;
        keeper_write(keeper, "link add " NETWORK_PORT " up index %u mtu %lld master switch%u", i,
                     FIRST_PORT_INDEX + i, mtu, scenario->links[i].network);
        keeper_write(keeper,
                     " type veth peer name " NETWORK_NIC " mtu %lld netns /proc/self/fd/%d\n",
                     scenario->links[i].nic, mtu,
                     keeper->plan->board->namespaces[network->wires[i].machine]);
    }
}

/* Writes the `ip` commands that bring a machine's NIC up with its MAC and IP addresses. A NIC that
 * guests use also gets a bridge and a TAP device. */
static void write_interface(struct network *network, const struct world_machine *m, uint32_t nic)
{
    struct keeper *keeper = network->keeper;
    const struct scenario_network *own = &network->world->scenario->networks[m->networks[nic]];
    bool has_guests = keeper->plan->has_taps && m->links[nic]->virtual_switch != NULL;
    const char *name = has_guests ? "host" : "nic";
    uint64_t mac = nic_mac(m->links[nic]->nic).v;
    uint32_t ip4 = m->addresses[nic].v;
    if (has_guests) {
        keeper_write(keeper, "link add host%u type bridge mcast_snooping 0\n", nic);
        keeper_write(keeper, "tuntap add " NETWORK_TAP " mode tap\n", nic);
        keeper_write(keeper, "link set " NETWORK_TAP " mtu %lld master host%u up\n", nic,
                     (long long)own->mtu_bytes, nic);
        keeper_write(keeper, "link set " NETWORK_NIC " master host%u up\n", nic, nic);
    }
    keeper_write(keeper, "link set %s%u up address ", name, nic);
    for (int shift = 40; shift >= 0; shift -= 8) {
        keeper_write(keeper, "%02x%c", (unsigned)(mac >> shift & 255), shift > 0 ? ':' : '\n');
    }
    keeper_write(keeper, "address add %u.%u.%u.%u/%u dev %s%u\n", ip4 >> 24, ip4 >> 16 & 255,
                 ip4 >> 8 & 255, ip4 & 255, own->subnet.prefix, name, nic);
}

struct network *network_new(struct keeper *keeper, char *why, size_t capacity)
{
    const struct plan *plan = keeper->plan;
    struct world *world = plan->world;
    struct network *network = arena_alloc(&world->arena, sizeof *network);
    network->keeper = keeper;
    network->world = world;
    network->wires = arena_alloc(&world->arena, world->scenario->link_count * sizeof(struct wire));
    for (uint32_t i = 0; i < world->scenario->link_count; i++) {
        network->wires[i].machine = world_machine_number(world, world->scenario->links[i].machine);
        network->wires[i].is_up = true;
        network->is_on[network->wires[i].machine] = true;
    }
    write_switches(network);
    bool good = keeper_run(keeper, KEEPER_SWITCHES, TOOL_IP, why, capacity);
    for (uint32_t i = 0; i < plan->machine_count && good; i++) {
        keeper_write(keeper, "link set lo up\n");
        for (uint32_t nic = 0; nic < plan->machines[i].machine->link_count; nic++) {
            write_interface(network, plan->machines[i].machine, nic);
        }
        good = keeper_run(keeper, i, TOOL_IP, why, capacity);
    }
    return good && set_all_buckets(network, why, capacity) ? network : NULL;
}

/* ---- faults ---- */

static bool is_down(const struct network *network, uint32_t link, uint32_t direction)
{
    return link_is_down(direction_of(network, link, direction));
}

/* Updates the state of all switch ports. A port is up if its machine is on and its link works in at
 * least one direction. */
static void set_ports(struct network *network)
{
    for (uint32_t i = 0; i < network->world->scenario->link_count; i++) {
        struct wire *wire = &network->wires[i];
        bool up =
            network->is_on[wire->machine] && !(is_down(network, i, 0) && is_down(network, i, 1));
        if (wire->is_up != up) {
            wire->is_up = up;
            keeper_set_port(network->keeper, i, up);
        }
    }
}

void network_set_power(struct network *network, uint32_t machine, bool on)
{
    network->is_on[machine] = on;
    set_ports(network);
}

bool network_filters(const struct scenario_fault *fault)
{
    return fault->target == SCENARIO_FAULT_PAIR || fault->target == SCENARIO_FAULT_SWITCH ||
           fault_has(fault, FAULT_LOSS) ||
           (fault->target == SCENARIO_FAULT_LINK && fault->direction != SCENARIO_BOTH);
}

/* Writes an nftables rule that drops a share of the frames from link `from` to link `to`.
 * SIM_NONE stands for any link. */
static void write_rule(struct network *network, uint32_t from, uint32_t to, int64_t share_ppb)
{
    struct keeper *keeper = network->keeper;
    keeper_write(keeper, "add table bridge faults\n"
                         "add chain bridge faults pairs { type filter hook forward priority 0; }\n"
                         "add rule bridge faults pairs");
    if (from != SIM_NONE) {
        keeper_write(keeper, " iifname " NETWORK_PORT, from);
    }
    if (to != SIM_NONE) {
        keeper_write(keeper, " oifname " NETWORK_PORT, to);
    }
    if (share_ppb < QUANTITY_WHOLE_PPB) {
        keeper_write(keeper, " numgen random mod %d < %lld", LOSS_STEPS,
                     (long long)(share_ppb / (QUANTITY_WHOLE_PPB / LOSS_STEPS)));
    }
    keeper_write(keeper, " drop\n");
    network->has_rules = true;
}

/* Tests nftables with a rule that matches nothing. The next change of a fault removes that rule. */
bool network_can_filter(struct network *network, char *why, size_t capacity)
{
    if (!tool_is_there(TOOL_NFT, why, capacity)) {
        return false;
    }
    write_rule(network, network->world->scenario->link_count, SIM_NONE, QUANTITY_WHOLE_PPB / 2);
    return keeper_run(network->keeper, KEEPER_SWITCHES, TOOL_NFT, why, capacity);
}

/* Writes the nft rules that drop frames between the two groups of machines of a partition or loss
 * fault. */
static void write_pair(struct network *network, const struct scenario_fault *fault)
{
    const struct scenario *scenario = network->world->scenario;
    int64_t share =
        fault_has(fault, FAULT_PARTITION) ? QUANTITY_WHOLE_PPB : fault->value[FAULT_LOSS];
    for (uint32_t a = 0; a < scenario->link_count; a++) {
        const struct scenario_link *from = &scenario->links[a];
        if (!fault_has_part(&fault->between, from->machine) ||
            (fault->over != SIM_NONE && fault->over != from->network)) {
            continue;
        }
        for (uint32_t b = 0; b < scenario->link_count; b++) {
            const struct scenario_link *to = &scenario->links[b];
            if (to->network == from->network && fault_has_part(&fault->others, to->machine)) {
                write_rule(network, a, b, share);
                if (!fault->one_way) {
                    write_rule(network, b, a, share);
                }
            }
        }
    }
}

/* Writes the nft rules that drop a share of the frames on the fault's links, in the fault's
 * directions. */
static void write_loss(struct network *network, const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->links.count; i++) {
        uint32_t link = fault->links.items[i].index;
        if (fault->direction != SCENARIO_TO) {
            write_rule(network, link, SIM_NONE, fault->value[FAULT_LOSS]);
        }
        if (fault->direction != SCENARIO_FROM) {
            write_rule(network, SIM_NONE, link, fault->value[FAULT_LOSS]);
        }
    }
}

/* Writes the rules for a switch without power, which drops everything while its links stay up. */
static void write_dead_switch(struct network *network, const struct scenario_fault *fault)
{
    const struct scenario *scenario = network->world->scenario;
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        if (scenario->links[i].network == fault->network) {
            write_rule(network, i, SIM_NONE, QUANTITY_WHOLE_PPB);
        }
    }
}

/* Writes the complete rule set for the active faults. nft replaces the old rules with the new
 * ones in one transaction. */
static void write_rules(struct network *network, const struct fault_driver *faults)
{
    if (network->has_rules) {
        keeper_write(network->keeper, "flush ruleset\n");
        network->has_rules = false;
    }
    for (uint32_t i = 0; i < network->world->scenario->link_count; i++) {
        if (is_down(network, i, 0) != is_down(network, i, 1)) {
            bool sends = is_down(network, i, 1);
            write_rule(network, sends ? SIM_NONE : i, sends ? i : SIM_NONE, QUANTITY_WHOLE_PPB);
        }
    }
    for (const struct active *active = faults->first; active != NULL; active = active->next) {
        const struct scenario_fault *fault = fault_of(faults, active->item);
        if (fault->target == SCENARIO_FAULT_PAIR) {
            write_pair(network, fault);
        } else if (fault->target == SCENARIO_FAULT_SWITCH) {
            write_dead_switch(network, fault);
        } else if (fault_has(fault, FAULT_LOSS)) {
            write_loss(network, fault);
        }
    }
}

void network_follow(struct network *network, const struct timeline *timeline)
{
    char why[WHY_BYTES];
    set_ports(network);
    write_rules(network, timeline->faults);
    if (!keeper_run(network->keeper, KEEPER_SWITCHES, TOOL_NFT, why, sizeof why) ||
        !set_all_buckets(network, why, sizeof why)) {
        (void)fprintf(stderr, "orrery: %s\n", why);
        SIM_ASSERT(false && "the kernel has the faults that the report will tell of");
    }
}
