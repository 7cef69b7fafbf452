/* testbed/actions/action_memory.c - `set-memory` changes a VM's memory limits, and `demand`
 * changes its guest's memory demand. */
#include "cluster/base/memory_limits.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"
#include "report/summary/teller.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/orders/given_orders.h"
#include "testbed/world/inventory.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/service_memory.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/storage/world_replicas.h"

#include <string.h>

#define RETRY_NS (5 * SIM_S)

/* ---- set-memory ---- */

/* Rejects a `set-memory` for a VM with static memory, or with invalid limits. */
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

/* Returns a node that stores the VM's settings: its standalone host, or a node of its cluster. */
static uint32_t keeper_of(const struct timeline_item *item)
{
    const struct scenario_dynamic_memory *change = timeline_arguments(item);
    const struct world *world = item->timeline->world;
    const struct scenario_vm *there = world_vm_at_primary(world, change->vm);
    return there->cluster != SIM_NONE ? there->node : world_owner_of_vm(world, change->vm);
}

/* Sends `set-memory` to the VM's cluster or standalone host. Refuses the order if that host is
 * off. */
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

/* The progress of copying a VM's memory limits to one site. Replication carries no settings, so
 * after `set-memory` succeeds the simulated administrator sends the limits to each other site as
 * soon as the site has power, and retries until they are stored. The item's state is then an
 * array with one entry per site. */
struct site_limits {
    struct given_order *given; /* The last attempt, or NULL before the first. */
    sim_time retry_at;
    bool is_done;
};

static bool has_stored(const struct given_order *given, const struct rt_memory_limits *limits)
{
    const struct rt_memory_limits *sent = &given->order.settings.limits;
    return !given_order_has_failed(given) && memcmp(sent, limits, sizeof *limits) == 0;
}

/* Sends the VM's limits to one site, unless the site has stored them, an attempt is in progress,
 * the site is down, or the retry is not yet due. */
static void tell_site(struct timeline_item *item, uint32_t vm, uint32_t node,
                      struct site_limits *site)
{
    struct world *world = item->timeline->world;
    const struct rt_memory_limits *limits = &world->known[vm].limits;
    bool in_cluster = world_is_group(world, node, vm);
    if (site->is_done || (site->given != NULL && !given_order_is_over(site->given))) {
        return;
    }
    site->is_done = site->given != NULL && has_stored(site->given, limits);
    if (in_cluster ? world_groups_contact(world, node) == SIM_NONE
                   : !machine_is_on(world->nodes[node].machine)) {
        site->retry_at = 0;
    } else if (!site->is_done && sim_now(world->sim) >= site->retry_at) {
        site->retry_at = sim_now(world->sim) + RETRY_NS;
        site->given = arena_alloc(&world->arena, sizeof *site->given);
        *site->given = (struct given_order){.order = {.kind = ORDER_SETTINGS,
                                                      .in_cluster = in_cluster,
                                                      .host = (uint16_t)node,
                                                      .vm = (uint16_t)vm,
                                                      .settings = {.limits = *limits}},
                                            .node = node};
        given_order_start(item, site->given);
    }
}

/* Sends the limits to the sites that lack them, and polls again in a second while any site does. */
static void tell_sites(struct timeline_item *item)
{
    const struct scenario_dynamic_memory *change = timeline_arguments(item);
    struct world *world = item->timeline->world;
    struct site_limits *sites = item->state;
    for (uint32_t i = 0; i < world->scenario->vms[change->vm].replica.site_count; i++) {
        tell_site(item, change->vm, world->replicas[change->vm].sites[i].node, &sites[i]);
        if (!sites[i].is_done) {
            sim_event_arm(world->sim, item->event, sim_now(world->sim) + SIM_S);
        }
    }
}

/* Wakes the item when a node is powered on or has started. */
static void on_node(void *context, enum machine_news news)
{
    const struct timeline_item *item = context;
    struct sim *sim = item->timeline->world->sim;
    if (news == MACHINE_POWERED_ON || news == MACHINE_STARTED) {
        sim_event_arm(sim, item->event, sim_now(sim));
    }
}

/* Records the VM's new limits, and begins to copy them to its other sites. */
static void note_success(struct timeline_item *item, const struct stored_order *order)
{
    struct world *world = item->timeline->world;
    uint32_t count = world->scenario->vms[order->vm].replica.site_count;
    (void)memory_limits_change(&world->known[order->vm].limits, &order->settings.limits, false);
    if (count == 0) {
        return;
    }
    struct site_limits *sites = item->state = arena_alloc(&world->arena, count * sizeof *sites);
    sites[scenario_site_of(world->scenario, order->vm, order->host)].is_done = true;
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        machine_watch(world->nodes[i].machine, on_node, item);
    }
    tell_sites(item);
}

/* Ends the item when its order has ended. If the host refused because it has handed the VM over
 * meanwhile, the order is sent to the new host instead. */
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
    timeline_say_end(item, given->delivery.result);
    if (!given_order_has_failed(given)) {
        note_success(item, &given->order);
    }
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
    .wake = tell_sites,
    .tell = order_tell,
    .effects = &effects_of_set_memory,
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
     .safe = "64KiB|16MiB|4GiB|1TiB",
     .meaning = "The memory that its guest needs."},
    {.name = "for",
     AT(demand, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "until the run ends",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long it needs that much."},
};

static const struct schema_map demand_map = {
    .name = "timeline.demand",
    .bytes = sizeof(struct demand),
    KEYS(demand_keys),
    .meaning = "Overrides the memory demand of a guest, also across restarts. Where several "
               "overlap, the one that began last applies.",
};

/* Rejects a `demand` for a PC, or for a VM that has neither dynamic memory nor a guest with a
 * `demand`. */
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

/* Applies the guest's new memory demand and schedules its end. Without a duration, the item ends at
 * once and the demand stays in force. */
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
    report_add_subject(&text, teller->scenario->vms[demand->vm].label.shown);
    report_add(&text, " demanded %s from %s", report_size((uint64_t)demand->size_bytes, size),
               report_when(teller->result, judge_action_start(teller->judge, item), time));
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
    .effects = NO_EFFECTS("It changes the guest, and the oracle `assigned` judges the response."),
};
