/* testbed/actions/traffic.c - the two ends of traffic, and the network between them. */
#include "testbed/actions/traffic.h"

#include "base/follow_on_errors.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/rules/timeline_rules.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "testbed/world/storage/world_replicas.h"

/* One end of the traffic. Its IP stack and clock are looked up at each use, because those of a
 * VM move with the VM. */
struct timeline_end {
    struct world *world;
    struct scenario_part part;
};

static void on_traffic_ended(void *context)
{
    timeline_say_done(context, "done");
}

static struct ip_stack *stack_of_end(void *context)
{
    struct timeline_end *end = context;
    return world_stack(end->world, end->part);
}

static struct machine *clock_of_end(void *context)
{
    struct timeline_end *end = context;
    return world_clock(end->world, end->part);
}

/* Returns the part's networks. For a VM they include the networks of its replicas. */
static const struct scenario_indices *networks_of(const struct scenario *scenario,
                                                  struct scenario_part part)
{
    return part.kind == SCENARIO_VM ? &scenario->vms[part.index].networks
                                    : scenario_part_nics(scenario, part);
}

void traffic_decide_over(const struct scenario *scenario, const struct yaml_node *source,
                         struct scenario_part from, struct scenario_part to, uint32_t *over,
                         struct diagnostics *diagnostics)
{
    if (from.kind == SCENARIO_NO_PART || to.kind == SCENARIO_NO_PART) {
        return;
    }

    const char *from_name = scenario_part_name(scenario, from),
               *to_name = scenario_part_name(scenario, to);
    if (from.kind == to.kind && from.index == to.index) {
        diagnostics_error(diagnostics, loader_place(source, "to"), "both ends are '%s'", to_name);
        return;
    }

    const struct scenario_indices *from_nics = scenario_part_nics(scenario, from);
    const struct scenario_indices *to_nics = networks_of(scenario, to);
    if (*over != SIM_NONE) {
        const char *network = scenario->networks[*over].name;
        bool from_reaches = scenario_nic_towards(scenario, from_nics, *over) != SIM_NONE;
        if (!from_reaches || scenario_nic_towards(scenario, to_nics, *over) == SIM_NONE) {
            diagnostics_unconnected(diagnostics, loader_place(source, "over"),
                                    "'%s' has no NIC on '%s'", from_reaches ? to_name : from_name,
                                    network);
        }
        return;
    }
    if (yaml_tree_get(source, "over") != NULL) {
        return; /* The key names an unknown network, which has been reported. */
    }

    /* Prefer the networks of a VM's first site to those of its replicas' sites. */
    *over = scenario_meeting(scenario, from_nics, scenario_part_nics(scenario, to));
    if (*over == SIM_NONE) {
        *over = scenario_meeting(scenario, from_nics, to_nics);
    }
    if (*over == SIM_NONE && nics_are_known(from_nics) && nics_are_known(to_nics)) {
        diagnostics_unconnected(diagnostics, loader_place(source, "to"), "'%s' and '%s' %s",
                                from_name, to_name, scenario_apart_words(scenario));
    }
}

struct traffic_end traffic_end_of(struct timeline_item *item, struct scenario_part part)
{
    struct timeline_end *end = arena_alloc(&item->timeline->world->arena, sizeof *end);
    *end = (struct timeline_end){item->timeline->world, part};
    return (struct traffic_end){stack_of_end, clock_of_end, end};
}

/* Returns the part's networks at present. Those of a VM change when it fails over to a replica. */
static const struct scenario_indices *present_networks_of(const struct world *world,
                                                          struct scenario_part part)
{
    return part.kind == SCENARIO_VM ? &world_vm_at_primary(world, part.index)->nics
                                    : scenario_part_nics(world->scenario, part);
}

/* Returns the network of the address to which traffic goes that begins now. */
static uint32_t network_of_target(const struct world *world, const struct yaml_node *source,
                                  struct traffic_way way)
{
    const struct scenario *scenario = world->scenario;
    if (yaml_tree_get(source, "over") == NULL) {
        const uint32_t present = scenario_meeting(scenario, present_networks_of(world, way.from),
                                                  present_networks_of(world, way.to));
        if (present != SIM_NONE) {
            return present;
        }
    }
    return scenario_nic_towards(scenario, networks_of(scenario, way.to), way.over);
}

struct traffic_common traffic_common_of(struct timeline_item *item, const struct yaml_node *source,
                                        struct traffic_way way)
{
    struct world *world = item->timeline->world;
    return (struct traffic_common){
        .net = &world->net,
        .record_base = world->vms.record_base,
        .origin = world->action_origins[item->number],
        .cause = item->cause,
        .from = traffic_end_of(item, way.from),
        .to = world_address(world, way.to, network_of_target(world, source, way)),
        .ended = on_traffic_ended,
        .context = item,
    };
}

struct expression_value traffic_value(const struct judge *judge, struct scenario_part part,
                                      const struct property_row *property)
{
    const struct judge_item *item = judge_item(judge, part.index);
    if (item->started_at == SIM_NEVER) {
        return value_unknown();
    }
    if (property_is(property, "sent")) {
        return value_count(item->ping.sent);
    }
    if (property_is(property, "received") || property_is(property, "answered")) {
        return value_count(item->ping.received);
    }
    if (property_is(property, "lost") || property_is(property, "failed")) {
        return value_count(item->ping.lost);
    }
    if (property_is(property, "lost-in-a-row")) {
        return value_count(item->ping.lost_run_longest);
    }
    if (property_is(property, "reconnects")) {
        return value_count(item->reconnects);
    }
    if (property_is(property, "longest-gap")) {
        return item->ping.longest_gap > 0 ? value_number(item->ping.longest_gap) : value_unknown();
    }
    return value_of_latency(&item->latency, property);
}

void traffic_add_gap(const struct teller *teller, const struct judge_ping *ping,
                     struct report_text *text)
{
    char figure[REPORT_FIGURE_BYTES], from[REPORT_FIGURE_BYTES];
    report_end_gist(text);
    if (ping->longest_gap > 0) {
        report_add(text, "; longest gap %s", report_time(ping->longest_gap, figure));
        if (ping->lost > 0) {
            report_add(text, ", from %s", report_when(teller->result, ping->gap_from, from));
        }
    }
}

/* Returns the machine whose links an end used throughout the wait: the end itself, or the node of a
 * VM that has not moved since the wait began. */
static struct scenario_part machine_of(const struct judge *judge, struct scenario_part end,
                                       struct period wait)
{
    if (end.kind != SCENARIO_VM) {
        return end;
    }
    const struct judge_vm *vm = judge_vm(judge, end.index);
    const bool stayed = vm->arrived_at == SIM_NEVER || vm->arrived_at <= wait.from;
    return stayed ? (struct scenario_part){SCENARIO_NODE, vm->node} : end;
}

/* Appends that an end had no link, if a fault that the records of `part` lead to has left it none.
 * Returns whether it has. */
static bool add_cut_off(const struct teller *teller, struct report_text *text,
                        struct report_text *gist, struct traffic_way way, struct period wait,
                        struct scenario_part part)
{
    const struct scenario_part ends[] = {way.from, way.to};
    const struct strikes strikes =
        judge_strikes(teller->judge, STRIKE_TRAFFIC, part, wait.from, SIM_NEVER);
    for (size_t i = 0; i < ARRAY_LENGTH(ends); i++) {
        const struct scenario_part machine = machine_of(teller->judge, ends[i], wait);
        for (uint32_t k = 0; k < strikes.count; k++) {
            const struct fault_log log = fault_log_of_judge(teller->judge, strikes.items[k].item);
            struct report_text why = {0};
            if ((k == 0 || strikes.items[k - 1].item != log.root) &&
                fault_log_add_cut_off(&why, &log, machine, way.over, wait)) {
                const char *name = teller_part(teller, machine);
                report_add(text, "; %s%s was cut off: %s", name,
                           name == teller_part(teller, way.from) ? " itself" : "", why.bytes);
                report_add(gist, " while %s was cut off", name);
                return true;
            }
        }
    }
    return false;
}

void traffic_say(const struct teller *teller, struct report_text *text, struct traffic_way way,
                 struct period wait)
{
    const char *from = teller_part(teller, way.from);
    const char *item = teller->sentences->item;
    const sim_time gap = judge_ping(teller->judge, teller->sentences->item_index)->longest_gap;
    struct report_text gist = {0};
    char figure[REPORT_FIGURE_BYTES];

    if (wait.until - wait.from < SIM_S) {
        teller_say(teller, text);
        teller_explain_by_gist(teller, item, "@(sent|received|lost|failed|answered|stall*)");
        if (gap > 0) {
            report_add(&gist, "%s had no answer from %s for %s", from, teller_part(teller, way.to),
                       report_time(gap, figure));
            teller_explain_by(teller, item, "longest-gap", &gist);
        }
        return;
    }

    report_add(&gist, "%s waited %s for %s", from, report_time(wait.until - wait.from, figure),
               teller_part(teller, way.to));
    const struct scenario_part parts[] = {
        {SCENARIO_ACTION, teller->sentences->item_index}, way.from, way.to};
    for (size_t i = 0; i < ARRAY_LENGTH(parts); i++) {
        if (add_cut_off(teller, text, &gist, way, wait, parts[i])) {
            break;
        }
    }

    teller_say_as(teller, text,
                  (struct sentence_traits){.harm = HARM_WAIT, .size = wait.until - wait.from});
    sentences_set_gist(teller->sentences, gist.bytes, NULL);
}
