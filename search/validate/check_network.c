/* search/validate/check_network.c - pings between all nodes, with small and with full frames. */
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "search/validate/trial.h"
#include "sim/basics.h"

#define PING_COUNT         20u /* More pings find rarer losses, and take longer. */
#define PING_TIMEOUT_NS    (5 * SIM_S)
#define SLOW_ROUND_TRIP_NS (500 * SIM_MS)
#define PING_ID            0x7661u
#define PING_HEADER_BYTES  28u /* The IP and ICMP headers. */
#define SMALL_PACKET_BYTES 36u

struct ping_test {
    struct world_machine *from;
    struct ip4 to;
    uint32_t packet_bytes;
    uint32_t replies_max; /* The test stops after this many replies. */
    uint16_t sequence;
    struct rt_condition answered;
    uint32_t replies;
    /* The round trip of the last reply; the first may include an ARP lookup. */
    sim_time round_trip_ns;
};

static void on_reply(void *context, struct ip4 source, uint16_t identifier, uint16_t sequence,
                     uint32_t payload_bytes)
{
    struct ping_test *ping_test = context;
    (void)identifier;
    if (source.v == ping_test->to.v && sequence == ping_test->sequence &&
        payload_bytes + PING_HEADER_BYTES == ping_test->packet_bytes) {
        rt_signal(ping_test->from->rt, &ping_test->answered);
    }
}

RT_BLOCKS static enum rt_error send_pings(struct rt *rt, void *context)
{
    struct ping_test *ping_test = context;
    struct ip_stack *stack = ping_test->from->stack;
    icmp_listen(stack, PING_ID, on_reply, ping_test);
    for (; ping_test->sequence < PING_COUNT && ping_test->replies < ping_test->replies_max;
         ping_test->sequence++) {
        rt_time sent = rt_now(rt);
        if (icmp_ping(stack, ping_test->to, PING_ID, ping_test->sequence,
                      ping_test->packet_bytes - PING_HEADER_BYTES) == IP_OK &&
            rt_wait(rt, &ping_test->answered, sent + PING_TIMEOUT_NS) == RT_OK) {
            ping_test->replies++;
            ping_test->round_trip_ns = rt_now(rt) - sent;
        }
    }
    icmp_unlisten(stack, PING_ID);
    return RT_OK;
}

/* Sends up to PING_COUNT pings from a member to the NIC `to`, stopping after `replies_max` replies,
 * and returns the result. */
static struct ping_test ping(struct trial *trial, uint32_t member, const struct scenario_link *to,
                             uint32_t packet_bytes, uint32_t replies_max)
{
    struct ping_test ping_test = {.from = trial_node(trial, member),
                                  .to = world_address(trial->world, to->machine, to->network),
                                  .packet_bytes = packet_bytes,
                                  .replies_max = replies_max};
    (void)trial_call(trial, member, send_pings, &ping_test);
    return ping_test;
}

/* Returns the member's link on the network, or NULL if the node has no NIC there or the NIC is
 * not bound for the host's use. */
static const struct scenario_link *host_link(const struct trial *trial, uint32_t member,
                                             uint32_t network)
{
    uint32_t link = scenario_link_find(trial->scenario, trial->v->nodes.items[member], network);
    return link != SIM_NONE && nic_is_bound(trial->world->links[link].nic, NIC_USE_HOST)
               ? &trial->scenario->links[link]
               : NULL;
}

/* ---- attributing problems to nodes ---- */

/* For each member: the set of peers with which it has a given problem. */
struct pairs {
    member_set peers_of[MEMBERS_MAX];
};

static void pairs_add(struct pairs *pairs, uint32_t a, uint32_t b)
{
    pairs->peers_of[a] |= member_set_of(b);
    pairs->peers_of[b] |= member_set_of(a);
}

/* Reports the pairs that have a problem, grouped by member. One bad NIC affects many pairs, so
 * the member that is in the most pairs is reported first. */
static void report_pairs(struct validator *v, struct pairs pairs, enum check_result result,
                         const char *symptom, const char *network, const char *remedy)
{
    for (;;) {
        uint32_t worst = 0;
        for (uint32_t i = 1; i < v->nodes.count; i++) {
            if (member_set_size(pairs.peers_of[i]) > member_set_size(pairs.peers_of[worst])) {
                worst = i;
            }
        }
        member_set peers = pairs.peers_of[worst];
        member_set alike = 0;
        if (peers == 0) {
            return;
        }

        /* Nodes that have the problem with each other, and with nobody else, are blamed
         * together. */
        for (uint32_t i = 0; i < v->nodes.count; i++) {
            if ((pairs.peers_of[i] | member_set_of(i)) == (peers | member_set_of(worst))) {
                alike |= member_set_of(i);
            }
        }
        bool is_mutual = alike == (peers | member_set_of(worst));
        member_set blamed = is_mutual ? alike : member_set_of(worst);

        const char *problem = WORDS(v, "%s %s on %s", symptom,
                                    is_mutual ? "each other" : member_names(v, peers), network);
        for (uint32_t i = 0; i < v->nodes.count; i++) {
            pairs.peers_of[i] &= member_set_has(blamed, i) ? 0 : ~blamed;
            if (member_set_has(blamed, i)) {
                add_finding(v, result, member_name(v, i), problem, remedy);
            }
        }
    }
}

/* ---- reachability ---- */

/* Pings between all pairs of nodes on the network, and reports unreachable, lossy and slow
 * pairs. Returns the longest round trip. */
static sim_time check_reachability_on(struct trial *trial, uint32_t network)
{
    struct validator *v = trial->v;
    const char *name = v->scenario->networks[network].name;
    struct pairs unreachable = {0}, lossy = {0}, slow = {0};
    sim_time longest_ns = 0;

    for (uint32_t a = 0; a < v->nodes.count; a++) {
        for (uint32_t b = 0; b < a && host_link(trial, a, network) != NULL; b++) {
            const struct scenario_indices *nics =
                scenario_part_nics(trial->scenario, v->nodes.items[b]);
            const struct scenario_link *to =
                host_link(trial, b, scenario_nic_towards(trial->scenario, nics, network));
            if (to == NULL) {
                continue;
            }
            struct ping_test ping_test = ping(trial, a, to, SMALL_PACKET_BYTES, PING_COUNT);
            if (ping_test.replies < PING_COUNT) {
                pairs_add(ping_test.replies == 0 ? &unreachable : &lossy, a, b);
            }
            if (ping_test.round_trip_ns > SLOW_ROUND_TRIP_NS) {
                pairs_add(&slow, a, b);
            }
            longest_ns = max_i64(ping_test.round_trip_ns, longest_ns);
        }
    }

    report_pairs(v, unreachable, CHECK_FAIL, "could not reach", name,
                 "Check the power, the cable and the switch port.");
    report_pairs(v, lossy, CHECK_WARNING, "lost pings to", name,
                 "Replace the cable or the NIC. Lost heartbeats can get a healthy node removed.");
    report_pairs(
        v, slow, CHECK_WARNING, "had round trips of more than 500 ms to", name,
        ADVICE(v, "Lower the network's `delay`, or raise the cluster's `heartbeat` interval.",
               .steps =
                   "Use a network with less delay, or let the cluster wait longer for heartbeats.",
               .hyper_v = "Use a network with less delay, or raise the cluster's SameSubnetDelay "
                          "and CrossSubnetDelay.",
               .proxmox = "Give corosync a network with less delay."));
    return longest_ns;
}

void check_reachability(struct validator *v)
{
    struct trial trial;
    sim_time longest_ns = 0;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_STORAGE})) {
        return;
    }
    for (uint32_t network = 0; network < v->scenario->network_count; network++) {
        sim_time round_trip = check_reachability_on(&trial, network);
        longest_ns = max_i64(round_trip, longest_ns);
    }
    v->check->summary =
        WORDS(v, "pinged all pairs; round trips up to %s", time_words(v, longest_ns));
    if (longest_ns == 0) {
        v->check->summary = "no two nodes reached each other";
        check_skip(v, v->check->summary);
    }
    trial_end(&trial);
}

/* ---- MTU ---- */

/* Returns the size of the largest ping that is answered, up to `mtu`. Also returns `mtu` if no
 * ping is answered, because other checks report that case. */
static uint32_t path_mtu(struct trial *trial, uint32_t member, const struct scenario_link *to,
                         uint32_t mtu)
{
    uint32_t passing_bytes = SMALL_PACKET_BYTES, failing_bytes = mtu;
    if (ping(trial, member, to, mtu, 1).replies > 0 ||
        ping(trial, member, to, passing_bytes, 1).replies == 0) {
        return mtu;
    }
    while (failing_bytes - passing_bytes > 1) {
        uint32_t size = (passing_bytes + failing_bytes) / 2;
        if (ping(trial, member, to, size, 1).replies > 0) {
            passing_bytes = size;
        } else {
            failing_bytes = size;
        }
    }
    return passing_bytes;
}

static const char *mtu_remedy(struct validator *v, uint32_t largest)
{
    return WORDS(v,
                 "Packets of up to %u bytes get through. Set the same MTU on every NIC and "
                 "switch port, or lower %s.",
                 largest, ADVICE(v, "the network's `mtu`", .steps = "it on all hosts"));
}

/* Checks that packets of the network's full MTU pass between the nodes, and from the nodes to
 * storage portals. */
static void check_mtu_on(struct trial *trial, uint32_t network)
{
    struct validator *v = trial->v;
    uint32_t mtu = (uint32_t)v->scenario->networks[network].mtu_bytes, smallest = mtu;
    const char *symptom = WORDS(v, "could not exchange packets of %u bytes with", mtu);
    struct pairs low_mtu = {0};

    for (uint32_t i = 0; i < v->scenario->link_count; i++) {
        const struct scenario_link *to = &v->scenario->links[i];
        bool is_portal = to->machine.kind == SCENARIO_CONTROLLER;
        uint32_t peer =
            to->machine.kind == SCENARIO_NODE
                ? scenario_member_of(&v->written->clusters[v->cluster], to->machine.index)
                : SIM_NONE;
        if (to->network != network || to->member > 0 || (!is_portal && peer == SIM_NONE)) {
            continue;
        }

        for (uint32_t from = 0; from < v->nodes.count && from < peer; from++) {
            uint32_t largest =
                host_link(trial, from, network) != NULL ? path_mtu(trial, from, to, mtu) : mtu;
            if (largest < mtu && is_portal) {
                add_finding(v, CHECK_FAIL, member_name(v, from),
                            WORDS(v, "%s %s", symptom, to->name), mtu_remedy(v, largest));
            } else if (largest < mtu) {
                pairs_add(&low_mtu, from, peer);
                smallest = min_u32(smallest, largest);
            }
        }
    }

    report_pairs(v, low_mtu, CHECK_FAIL, symptom, v->scenario->networks[network].name,
                 mtu_remedy(v, smallest));
}

void check_mtu(struct validator *v)
{
    struct trial trial;
    if (trial_start(&trial, v, (struct trial_plan){.last_step = STEP_STORAGE})) {
        for (uint32_t network = 0; network < v->scenario->network_count; network++) {
            check_mtu_on(&trial, network);
        }
        trial_end(&trial);
    }
}
