/* testbed/actions/action_memory.c - `set-memory` changes a VM's limits, `demand` its guest's need. */
#include "cluster/base/memory_limits.h"
#include "testbed/actions/order.h"
#include "testbed/language/loader.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/language/schema_maps.h"
#include "testbed/report/teller.h"
#include "testbed/run/given_orders.h"
#include "testbed/world/service_groups.h"
#include "testbed/world/service_memory.h"
#include "testbed/world/world_layouts.h"
#include "testbed/world/world_replicas.h"

/* ---- set-memory ---- */

static void check_set(struct scenario *scenario, struct scenario_item *item,
                      struct diagnostics *diagnostics)
{
    const struct scenario_dynamic_memory *change = action_arguments(item);
    if (change->vm == SIM_NONE) {
        return;
    }
    const struct scenario_vm *vm = &scenario->vms[change->vm];
    if (vm->dynamic.source == NULL) {
        diagnostics_error(diagnostics, loader_place(change->source, "vm"),
                          "'%s' has static memory; give it 'dynamic-memory'", vm->name);
    } else {
        memory_rules_check_limits(vm, change, diagnostics);
    }
}

/* The VM's lone host, or a node of its cluster. */
static uint32_t keeper_of(const struct timeline_item *item)
{
    const struct scenario_dynamic_memory *change = timeline_arguments(item);
    const struct world *world = item->timeline->world;
    const struct scenario_vm *there = world_vm_at_primary(world, change->vm);
    return there->cluster != SIM_NONE ? there->node : world_owner_of_vm(world, change->vm);
}

static void start_set(struct timeline_item *item)
{
    const struct scenario_dynamic_memory *change = timeline_arguments(item);
    struct world *world = item->timeline->world;
    uint32_t node = keeper_of(item);
    struct stored_order order = {.kind = ORDER_SETTINGS,
                                 .host = (uint16_t)node,
                                 .vm = (uint16_t)change->vm,
                                 .settings = {.limits = MEMORY_LIMITS_KEPT}};
    world_set_memory_limits(&order.settings.limits, change);
    if (node == SIM_NONE || world_is_group(world, node, change->vm)) {
        given_order_start_item(item, node, order);
    } else if (!machine_is_on(world->nodes[node].machine)) {
        timeline_end_as(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s is off"),
                        world->nodes[node].name);
    } else {
        struct given_order *given = item->state = arena_alloc(&world->arena, sizeof *given);
        *given = (struct given_order){.order = order, .node = node};
        given_order_start(item, given);
        given_order_follow_item(item);
    }
}

/* Nobody waits for these, so a site that is down keeps its limits. */
static void tell_replicas(struct timeline_item *item, struct stored_order order)
{
    struct world *world = item->timeline->world;
    uint32_t own = scenario_site_of(world->scenario, order.vm, order.host);
    for (uint32_t i = 0; i < world->scenario->vms[order.vm].replica.site_count; i++) {
        uint32_t node = world->replicas[order.vm].sites[i].node;
        if (i != own) {
            struct given_order *given = arena_alloc(&world->arena, sizeof *given);
            order.host = (uint16_t)node;
            order.in_cluster = world_is_group(world, node, order.vm);
            *given = (struct given_order){.order = order, .node = node};
            given_order_start(item, given);
        }
    }
}

/* A host that has handed the VM over meanwhile refuses, and the next one is asked. */
static void follow_set(struct timeline_item *item)
{
    struct given_order *given = item->state;
    if (given == NULL || item->ended || !given_order_is_over(given)) {
        return;
    }
    if (given->delivery.result.outcome == OUTCOME_REFUSED &&
        given->delivery.result.cause == CAUSE_OVERTAKEN && keeper_of(item) != given->node) {
        start_set(item);
        return;
    }
    if (!given_order_has_failed(given)) {
        tell_replicas(item, given->order);
    }
    timeline_say_end(item, given->delivery.result);
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct scenario_dynamic_memory *change = action_arguments(item);
    report_add(text, "the change to the memory settings of %s", scenario->vms[change->vm].name);
}

const struct action action_set_memory = {
    .word = "set-memory",
    .traits = ACTION_CHANGES_SETTINGS | ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Change a VM's dynamic memory settings.",
    .map = &schema_set_memory,
    .check = check_set,
    .start = start_set,
    .subject = subject,
    .common_properties = &order_properties,
    .go_on = follow_set,
    .tell = order_tell,
};

/* ---- demand ---- */

struct demand {
    const struct yaml_node *source;
    uint32_t vm;
    int64_t size_bytes, for_ns;
};

static const struct schema_key demand_keys[] = {
    {.name = "vm",
     AT(demand, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "A VM with a model guest, and with `dynamic-memory` or a `demand`."},
    {.name = "size",
     AT(demand, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 64 * KIB,
     .max = 16 * TIB,
     .required = true,
     .meaning = "The memory that its guest needs."},
    {.name = "for",
     AT(demand, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "until the run ends",
     .meaning = "How long it needs that much."},
};

static const struct schema_map demand_map = {
    .name = "timeline.demand",
    .bytes = sizeof(struct demand),
    KEYS(demand_keys),
    .meaning = "Overrides the memory demand of a guest, also across restarts. Where several "
               "overlap, the one that began last applies.",
};

static void check_demand(struct scenario *scenario, struct scenario_item *item,
                         struct diagnostics *diagnostics)
{
    const struct demand *demand = action_arguments(item);
    if (demand->vm == SIM_NONE) {
        return;
    }
    const struct scenario_vm *vm = &scenario->vms[demand->vm];
    if (vm->guest.machine == SCENARIO_PC) {
        diagnostics_error(diagnostics, loader_place(demand->source, "vm"),
                          "'%s' is a PC, whose software decides what it needs", vm->name);
    } else if (vm->dynamic.source == NULL && vm->guest.demand.source == NULL) {
        diagnostics_error(diagnostics, loader_place(demand->source, "vm"),
                          "'%s' has neither 'dynamic-memory' nor a guest with a 'demand'",
                          vm->name);
    }
}

/* Applies the latest `demand` for the VM that is still in force. */
static void apply_latest(struct timeline *timeline, uint32_t vm)
{
    struct memory_settings *settings = timeline->world->vm_specs[vm].memory;
    uint64_t latest = 0;
    settings->ordered_bytes = 0;
    for (uint32_t i = 0; i < timeline->world->scenario->item_count; i++) {
        const struct timeline_item *item = &timeline->items[i];
        const struct demand *demand = timeline_arguments(item);
        if (item->fired && action_of(timeline_scenario_item(item))->map == &demand_map &&
            demand->vm == vm && (!item->ended || demand->for_ns == QUANTITY_ABSENT) &&
            item->cause >= latest) {
            latest = item->cause;
            settings->ordered_bytes = demand->size_bytes;
        }
    }
    world_memory_changed(timeline->world, vm);
}

static void end_demand(struct timeline_item *item)
{
    const struct demand *demand = timeline_arguments(item);
    timeline_say_done(item, "done");
    apply_latest(item->timeline, demand->vm);
}

static void start_demand(struct timeline_item *item)
{
    const struct demand *demand = timeline_arguments(item);
    struct sim *sim = item->timeline->world->sim;
    if (demand->for_ns == QUANTITY_ABSENT) {
        end_demand(item);
        return;
    }
    apply_latest(item->timeline, demand->vm);
    sim_event_arm(sim, item->event, sim_now(sim) + demand->for_ns);
}

static void tell_demand(const struct teller *teller, uint32_t item)
{
    const struct demand *demand = action_arguments(&teller->scenario->timeline[item]);
    struct report_text text = {0};
    char size[REPORT_FIGURE_BYTES], time[REPORT_FIGURE_BYTES];
    report_add(&text, "%s demanded %s from %s", teller->scenario->vms[demand->vm].label.shown,
               report_size((uint64_t)demand->size_bytes, size),
               report_moment(judge_action_start(teller->judge, item), time));
    if (demand->for_ns != QUANTITY_ABSENT) {
        report_add(&text, " for %s", report_time(demand->for_ns, time));
    }
    teller_say(teller, &text);
}

const struct action action_demand = {
    .word = "demand",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Change how much memory a guest needs.",
    .map = &demand_map,
    .check = check_demand,
    .start = start_demand,
    .wake = end_demand,
    .tell = tell_demand,
};
