/* testbed/run/orders/shutdown.c - sends the orders, cuts the power, and waits for the nodes to rejoin. */
#include "testbed/run/orders/shutdown.h"

#include "base/report_text.h"
#include "checks/judge/judge_item.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/fault_rules.h"
#include "language/rules/ha_rules.h"
#include "language/timeline/action.h"
#include "language/vms/scenario_vms.h"
#include "testbed/run/orders/given_orders.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/service_members.h"

#define LOOK_NS (100 * SIM_MS)

struct shutdown {
    enum { STOPPING, OFF, REJOINING } phase;
    enum groups_shutdown how;
    int64_t for_ns;
    sim_time until; /* the end of the phase */
    struct result result;
    uint32_t count;
    struct given_order *orders;         /* One order for each node that was on. */
    uint64_t incarnations[MEMBERS_MAX]; /* The boot number of each such node at the start. */
    bool are_members[MEMBERS_MAX];      /* The last result of is_member for each such node. */
};

/* Returns what happens to the VMs in this shutdown, with `as-cluster` and the conditional choice
 * resolved. */
static enum groups_shutdown decide(const struct scenario *scenario, struct scenario_part part,
                                   int vms, bool comes_back)
{
    if (part.kind == SCENARIO_CLUSTER) {
        return SHUTDOWN_CLUSTER;
    }
    if (scenario->nodes[part.index].cluster == SIM_NONE) {
        return SHUTDOWN_WAIT; /* The value is not used outside a cluster. */
    }
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->nodes[part.index].cluster];
    const bool has_ha = ha_rules_govern(scenario, part.index);
    if (vms == SCENARIO_SHUTDOWN_AS_CLUSTER) {
        vms = has_ha ? cluster->ha.shutdown_policy : cluster->on_shutdown;
    }
    if (vms == SCENARIO_SHUTDOWN_CONDITIONAL) {
        const enum groups_shutdown for_good = has_ha ? SHUTDOWN_FAIL_OVER : SHUTDOWN_MIGRATE;
        return comes_back ? SHUTDOWN_WAIT : for_good;
    }
    return (enum groups_shutdown)vms;
}

/* Returns whether the node is a member of a cluster, that is, neither evicted nor still to be
 * added. */
static bool is_member(const struct timeline *timeline, uint32_t node)
{
    const struct scenario *scenario = timeline->world->scenario;
    uint32_t cluster = scenario->nodes[node].cluster;
    if (cluster == SIM_NONE) {
        return false;
    }
    struct member_info member;
    if (!world_member_info(timeline->world, node, &member)) {
        return true;
    }
    bool joins_later = fault_has_part(&scenario->clusters[cluster].joins_later,
                                      (struct scenario_part){SCENARIO_NODE, node});
    return !member.is_evicted && !(member.state == MEMBER_ABSENT && joins_later);
}

/* Records each VM that holds up the shutdown, once. */
static void hear(struct timeline_item *item, const struct move_news *news)
{
    struct world *world = item->timeline->world;
    if (news->kind != ORDERS_STAYS || item->ended) {
        return;
    }
    const struct judge_item *facts = judge_item(item->timeline->judge, item->number);
    for (uint32_t i = 0; i < facts->stay_count; i++) {
        if (facts->stays[i].vm == news->vm) {
            return;
        }
    }

    const struct scenario_vm *vm = &world->scenario->vms[news->vm];
    struct report_text text = {0};
    report_add(&text, "%s holds up the shutdown; %s", vm->name, reason_sentence(news->text));
    world_say(
        world, RUN_DRAIN_STAYS, world->action_origins[item->number], 0,
        RECORD_VALUES(drain_stays, .drain = (int64_t)item->number + 1, .memory = vm->startup_bytes),
        text.bytes);
}

void shutdown_start(struct timeline_item *item, struct scenario_part part, int vms, int64_t for_ns)
{
    struct world *world = item->timeline->world;
    struct shutdown *shutdown = arena_alloc(&world->arena, sizeof *shutdown);
    const struct scenario_parts one = {.items = &part, .count = 1};
    const struct scenario_parts *nodes =
        part.kind == SCENARIO_CLUSTER ? &world->scenario->clusters[part.index].nodes : &one;
    *shutdown = (struct shutdown){
        .how = decide(world->scenario, part, vms, for_ns != QUANTITY_ABSENT),
        .for_ns = for_ns,
        .result = result_of(OUTCOME_SUCCEEDED, "succeeded"),
        .orders = arena_alloc(&world->arena, nodes->count * sizeof *shutdown->orders)};
    item->state = shutdown;

    for (uint32_t i = 0; i < nodes->count; i++) {
        uint32_t node = nodes->items[i].index;
        if (!machine_is_on(world->nodes[node].machine)) {
            continue;
        }

        shutdown->incarnations[shutdown->count] = machine_incarnation(world->nodes[node].machine);
        bool belongs = shutdown->are_members[shutdown->count] = is_member(item->timeline, node);
        struct given_order *given = &shutdown->orders[shutdown->count++];
        *given = (struct given_order){.order = {.kind = ORDER_SHUT_DOWN,
                                                .host = (uint16_t)node,
                                                .leaves_cluster = belongs,
                                                .how = shutdown->how},
                                      .node = node,
                                      .hears = hear};
        if (machine_runs(world->nodes[node].machine)) {
            given_order_start(item, given);
        }
    }

    if (shutdown->count == 0) {
        timeline_end_as(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "it is off"));
    } else {
        shutdown_go_on(item);
    }
}

/* Switches the nodes off. A node that has rebooted meanwhile stays on, because it knows nothing
 * of the shutdown. */
static void cut_power(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    const struct shutdown *shutdown = item->state;
    for (uint32_t i = 0; i < shutdown->count; i++) {
        uint32_t node = shutdown->orders[i].node;
        if (machine_incarnation(world->nodes[node].machine) == shutdown->incarnations[i]) {
            world_switch_node_off(world, node, "was shut down", item->cause);
        }
    }
}

static void restore_power(struct timeline_item *item)
{
    const struct shutdown *shutdown = item->state;
    for (uint32_t i = 0; i < shutdown->count; i++) {
        fault_driver_switch_on(item->timeline->faults, shutdown->orders[i].node, item->cause);
    }
}

static void cut_power_when_stopped(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    struct shutdown *shutdown = item->state;
    bool are_over = true;

    for (uint32_t i = 0; i < shutdown->count; i++) {
        struct given_order *given = &shutdown->orders[i];
        const struct machine *machine = world->nodes[given->node].machine;
        if (given->delivery.item == NULL && machine_runs(machine) &&
            machine_incarnation(machine) == shutdown->incarnations[i]) {
            given_order_start(item, given); /* The node was hung when the shutdown began. */
        }
        are_over = (given->delivery.item == NULL || given_order_is_over(given)) && are_over;
    }
    if (!are_over) {
        return;
    }

    for (uint32_t i = 0; i < shutdown->count; i++) {
        const struct given_order *given = &shutdown->orders[i];
        if (given->delivery.item == NULL || given_order_has_failed(given)) {
            const struct machine *machine = world->nodes[given->node].machine;
            const bool is_on =
                machine_is_on(machine) && machine_incarnation(machine) == shutdown->incarnations[i];
            shutdown->result = timeline_result(
                world, OUTCOME_FAILED, REASON(NODE_LOST, "%s %s before it could %s in order"),
                world->nodes[given->node].name,
                is_on ? "was switched off" : world_how_node_went_off(world, given->node),
                given->order.leaves_cluster ? "leave the cluster" : "stop its VMs");
        }
    }

    cut_power(item);
    if (shutdown->for_ns == QUANTITY_ABSENT) {
        timeline_say_end(item, shutdown->result);
        return;
    }

    shutdown->phase = OFF;
    shutdown->until = sim_now(world->sim) + shutdown->for_ns;
    sim_event_arm(world->sim, item->event, shutdown->until);
}

/* Returns whether a node is back: with quorum if it is a member, and otherwise powered on.
 * Membership is updated only from a node with quorum, because a node that has just booted does
 * not know the members. */
static bool is_back(const struct timeline *timeline, struct shutdown *shutdown, uint32_t index)
{
    const struct world *world = timeline->world;
    uint32_t node = shutdown->orders[index].node;
    uint32_t contact = world_groups_contact(world, node);
    if (contact != SIM_NONE && world_has_quorum(world, contact)) {
        shutdown->are_members[index] = is_member(timeline, node);
    }
    return shutdown->are_members[index] ? world_has_quorum(world, node)
                                        : machine_is_on(world->nodes[node].machine);
}

static void end_when_rejoined(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    struct shutdown *shutdown = item->state;
    uint32_t back = 0;
    while (back < shutdown->count && is_back(item->timeline, shutdown, back)) {
        back++;
    }
    if (back == shutdown->count) {
        timeline_say_end(item, shutdown->result);
    } else if (sim_now(world->sim) >= shutdown->until) {
        uint32_t node = shutdown->orders[back].node;
        timeline_say_end(item,
                         timeline_result(world, OUTCOME_FAILED, REASON(NODE_DOWN, "%s %s"),
                                         world->nodes[node].name,
                                         shutdown->are_members[back] ? "did not rejoin the cluster"
                                                                     : "stayed without power"));
    } else {
        sim_event_arm(world->sim, item->event, sim_now(world->sim) + LOOK_NS);
    }
}

void shutdown_go_on(struct timeline_item *item)
{
    struct shutdown *shutdown = item->state;
    sim_time now = sim_now(item->timeline->world->sim);
    if (shutdown == NULL || item->ended) {
        return;
    }
    if (shutdown->phase == STOPPING) {
        cut_power_when_stopped(item);
    } else if (shutdown->phase == OFF && now >= shutdown->until) {
        restore_power(item);
        shutdown->phase = REJOINING;
        shutdown->until = now + ACTION_REJOIN_NS;
    }
    if (shutdown->phase == REJOINING) {
        end_when_rejoined(item);
    }
}
