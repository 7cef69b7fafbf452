/* testbed/world/world_egress.c - builds the schedulers in front of links, their policies, and teams. */
#include "language/hosts/scenario_networks.h"
#include "language/rules/timeline_rules.h"
#include "nic/link/team.h"
#include "testbed/world/storage/world_replicas.h"
#include "testbed/world/world_private.h"

#include <stdlib.h>

static uint64_t or_zero(int64_t value)
{
    return value > 0 ? (uint64_t)value : 0;
}

static struct qos_rule rule_of(const struct scenario_share *share)
{
    return (struct qos_rule){.share = {.weight = (uint32_t)or_zero(share->weight),
                                       .priority = (uint32_t)or_zero(share->priority),
                                       .minimum_bps = or_zero(share->minimum_bps),
                                       .maximum_bps = or_zero(share->maximum_bps)},
                             .vlan = (uint16_t)or_zero(share->vlan)};
}

static int compare_vms(const void *first, const void *second)
{
    uint64_t a = ((const struct qos_vm *)first)->mac.v, b = ((const struct qos_vm *)second)->mac.v;
    return (a > b) - (a < b);
}

/* Adds the QoS rules of the VMs on a network to the policy. Replicas and test copies use the
 * settings of their VM. */
static void list_vms(struct world *world, uint32_t network, struct qos_policy *policy)
{
    uint32_t count = world_spec_count(world->scenario);
    struct qos_vm *vms = arena_alloc(&world->arena, (size_t)count * VM_NICS_MAX * sizeof *vms);
    for (uint32_t i = 0; i < count; i++) {
        const struct vm_spec *spec = &world->vm_specs[i];
        size_t vm = (size_t)((spec->original != NULL ? spec->original : spec) - world->vm_specs);
        for (uint32_t n = 0; n < spec->nic_count && vm < world->scenario->vm_count; n++) {
            if (spec->nics[n].network == network) {
                vms[policy->vm_count++] =
                    (struct qos_vm){spec->nics[n].mac, rule_of(&world->scenario->vms[vm].qos)};
            }
        }
    }
    if (policy->vm_count > 0) {
        qsort(vms, policy->vm_count, sizeof *vms, compare_vms);
    }
    policy->vms = vms;
}

/* Returns the QoS policy of a network, or NULL if the scenario sets none. */
static const struct qos_policy *policy_of(struct world *world, uint32_t network)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_qos *qos = &scenario->networks[network].qos;
    bool given = qos->source != NULL;
    for (uint32_t i = 0; i < scenario->vm_count && !given; i++) {
        given = scenario->vms[i].qos.source != NULL &&
                nics_include(&scenario->vms[i].networks, network);
    }
    if (!given) {
        return NULL;
    }
    struct qos_policy *policy = arena_alloc(&world->arena, sizeof *policy);
    *policy = (struct qos_policy){
        .classes = {[QOS_MANAGEMENT] = rule_of(&qos->management),
                    [QOS_MIGRATION] = rule_of(&qos->migration),
                    [QOS_STORAGE] = rule_of(&qos->storage),
                    [QOS_CLUSTER] = rule_of(&qos->cluster),
                    [QOS_REPLICA] = rule_of(&qos->replica),
                    [QOS_VMS] = rule_of(&qos->vms)},
        .other = rule_of(&qos->other),
        .by_connection = qos->like == SCENARIO_QOS_LINUX,
    };
    list_vms(world, network, policy);
    return policy;
}

static bool has_priorities(const struct qos_policy *policy)
{
    bool any = policy->other.share.priority > 0;
    for (uint32_t i = 0; i < QOS_CLASSES; i++) {
        any = any || policy->classes[i].share.priority > 0;
    }
    for (uint32_t i = 0; i < policy->vm_count; i++) {
        any = any || policy->vms[i].rule.share.priority > 0;
    }
    return any;
}

/* Adds an egress scheduler at the machine's end of link `index`, and one at the switch's end if the
 * switch applies the QoS policy. `policy` may be NULL. */
static void add_schedulers(struct world *world, uint32_t index, const struct qos_policy *policy)
{
    const struct scenario_link *part = &world->scenario->links[index];
    enum scenario_switch_qos at_switch = world->scenario->networks[part->network].qos.at_switch;
    struct world_link *link = &world->links[index];
    struct egress_options options = {
        .link = link->from,
        .host = nic_mac(link->nic),
        .policy = policy,
        .site = part->machine.kind == SCENARIO_NODE ? QOS_AT_HOST : QOS_AT_STATION,
    };
    link->egress = egress_new(&world->net, &options);
    nic_connect_link(link->nic, link->from);
    if (policy == NULL || !link->owns_to || at_switch == SCENARIO_SWITCH_FIFO ||
        (at_switch == SCENARIO_SWITCH_PRIORITIES && !has_priorities(policy))) {
        return;
    }
    options.link = link->to;
    options.site =
        at_switch == SCENARIO_SWITCH_WEIGHTS ? QOS_AT_WEIGHTED_SWITCH : QOS_AT_PRIORITY_SWITCH;
    link->switch_egress = egress_new(&world->net, &options);
    ether_switch_set_out(world->networks[part->network].ether_switch, link->switch_port,
                         egress_entrance(link->to));
}

struct teamed_nic {
    struct world_machine *node;
    uint32_t nic;
    const char *network;
};

/* Reports a team's carrier to node software, which sees a single NIC that has a carrier as long
 * as any member has. */
static void show_carrier(void *context, struct link *link)
{
    const struct teamed_nic *teamed = context;
    rt_streams_describe_nic(teamed->node->side, teamed->nic, teamed->network, link);
}

/* Combines the consecutive links that begin at index `first` into a NIC team, and connects it to
 * the switch. */
static void add_team(struct world *world, uint32_t first)
{
    static const enum team_balance balances[] = {
        [SCENARIO_TEAM_FAILOVER] = TEAM_FAILOVER,
        [SCENARIO_TEAM_PORTS] = TEAM_BY_PORT,
        [SCENARIO_TEAM_ADDRESSES] = TEAM_BY_ADDRESSES,
        [SCENARIO_TEAM_CONNECTIONS] = TEAM_BY_CONNECTION,
    };

    const struct scenario_link *part = &world->scenario->links[first];
    const struct scenario_network *network = &world->scenario->networks[part->network];
    const struct scenario_team *given = &network->team;
    struct world_link *links = &world->links[first];
    struct teamed_nic *teamed = arena_alloc(&world->arena, sizeof *teamed);
    *teamed = (struct teamed_nic){world_machine(world, part->machine), part->nic, network->name};

    bool as_host = given->switch_balance == SCENARIO_TEAM_AS_HOST;
    const struct team_options options = {
        .host = nic_mac(links->nic),
        .balance = balances[given->balance],
        .switch_balance = balances[as_host ? given->balance : given->switch_balance],
        .detect_ns = given->detect_ns,
        .carrier = show_carrier,
        .context = teamed,
    };

    struct team *team = team_new(&world->net, &options);
    for (uint32_t i = 0; i < scenario_team_size(given); i++) {
        links[i].team = team;
        team_add(team, links[i].from, links[i].to);
    }
    ether_switch_set_out(world->networks[part->network].ether_switch, links->switch_port,
                         team_switch_side(team));
}

void world_add_egress(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    for (uint32_t network = 0; network < scenario->network_count; network++) {
        const struct qos_policy *policy = policy_of(world, network);
        for (uint32_t i = 0; i < scenario->link_count; i++) {
            if (scenario->links[i].network == network) {
                add_schedulers(world, i, policy);
            }
        }
    }
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        if (scenario->links[i].member == 1) {
            add_team(world, i - 1);
        }
    }
}

void world_finish_egress(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->link_count; i++) {
        egress_record_shares(world->links[i].egress);
    }
}

void world_free_egress(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->link_count; i++) {
        struct world_link *link = &world->links[i];
        egress_free(link->egress);
        if (link->switch_egress != NULL) {
            egress_free(link->switch_egress);
        }
        if (link->team != NULL && world->scenario->links[i].member == 0) {
            team_free(link->team);
        }
    }
}
