#include "checks/judge/expectations/unrest.h"
#include "checks/judge/judge_item.h"
#include "cluster/base/format.h"
#include "sim/kernel/holds.h"
#include "testbed/run/timeline/timeline_item.h"

#include "checks/judge/facts.h"
#include "checks/judge/readings.h"
#include "cluster/migration/migration_records.h"
#include "language/schema.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "sim/assert.h"
#include "sim/planted.h"
#include "testbed/run/orders/given_orders.h"
#include "testbed/run/run_plug.h"
#include "testbed/run/timeline/output_watch.h"
#include "testbed/run/timeline/progress.h"
#include "testbed/run/timeline/timeline_branch.h"
#include "testbed/run/timeline/timeline_calls.h"
#include "testbed/run/timeline/timeline_segments.h"
#include "testbed/world/inventory.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_opening.h"
#include "vm/vm_records.h"

#include <string.h>

static bool is_under_way(const struct timeline_item *item)
{
    return item->fired && !item->ended;
}

/* ---- how it ends ------------------------------------------------------------------------------------------------------------- */

static const char end_text[] = "the scenario's end was reached";

static void stop_run(struct timeline *timeline, const char *why)
{
    timeline->ended = why;
    sim_stop(timeline->world->sim);
}

/* Arms the end of the run. The wait for it is no lack of progress. */
static void set_end(struct timeline *timeline, sim_time at)
{
    sim_event_arm(timeline->world->sim, timeline->end_event, at);
    if (timeline->progress != NULL) {
        progress_await(timeline->progress, at);
    }
}

#define CALM_LOOK_NS SIM_S

/* The wait of `after-last: calm`. */
struct calm_end {
    struct unrest_wait wait;
    bool has_awaited_timers;
    bool is_over; /* A copy that looks past the end must not wait again. */
};

static void begin_calm_end(struct timeline *timeline)
{
    const sim_time now = sim_now(timeline->world->sim);
    if (timeline->calm_end == NULL) {
        timeline->calm_end = arena_alloc(&timeline->world->arena, sizeof *timeline->calm_end);
    }
    *timeline->calm_end = (struct calm_end){.wait = {now, now}};
    timeline->end_armed = true;
    set_end(timeline, now + CALM_LOOK_NS);
}

/* Returns whether the world is calm or has had its time, and neither an unnoticed fault nor a timer of
 * a cluster is about to disturb it. Timers are awaited only once, so that the wait is finite. */
static bool has_calmed_down(struct calm_end *end, const struct judge *judge, sim_time now)
{
    struct report_text ignored = {0};
    if (!unrest_wait_is_over(&end->wait, judge, now, UNREST_PENDING, &ignored)) {
        return false;
    }

    sim_time due = unrest_noticed_by_hosts(judge);
    if (due <= now && !end->has_awaited_timers) {
        due = unrest_timers_end(judge);
        end->has_awaited_timers = true;
    }
    if (due > now) {
        end->wait = (struct unrest_wait){due, due};
    }
    return due <= now;
}

/* Returns whether the run has to go on for `after-last: calm`, and then arranges the next look. */
static bool awaits_calm(struct timeline *timeline)
{
    struct calm_end *end = timeline->calm_end;
    const sim_time now = sim_now(timeline->world->sim);
    if (end == NULL || end->is_over) {
        return false;
    }

    if (!timeline_is_at_rest(timeline)) { /* A condition has made another item due. */
        timeline->end_armed = false;
    } else if (has_calmed_down(end, timeline->judge, now)) {
        end->is_over = true;
    } else {
        set_end(timeline, now + CALM_LOOK_NS);
    }
    return !end->is_over;
}

static void on_end(void *context)
{
    struct timeline *timeline = context;
    if (awaits_calm(timeline)) {
        return;
    }
    if (timeline->health == NULL || !run_plug()->health_goes_on(timeline->health)) {
        stop_run(timeline, end_text);
    }
}

static void arm_end(struct timeline *timeline, sim_time after)
{
    if (!timeline->end_armed) {
        timeline->end_armed = true;
        set_end(timeline, sim_now(timeline->world->sim) + after);
    }
}

/* Actions that end by themselves; the others do not keep a run alive. */
static bool ends_by_itself(const struct scenario_item *item)
{
    return action_of(item)->is_endless == NULL || !action_of(item)->is_endless(item);
}

/* The fault of a sweep that waits for its point. */
static bool is_swept(const struct timeline *timeline, uint32_t item)
{
    const struct scenario *scenario = timeline->world->scenario;
    return timeline->point != NULL && item == scenario->sweep.item &&
           !sweep_point_picks_frames(scenario, item);
}

/* Everything has fired, and what ends by itself has ended: the last stretch begins. */
/* Returns whether the item is a fault whose call need not come, or waits for such a fault. */
static bool may_never_start(const struct timeline *timeline, uint32_t index)
{
    const struct scenario_item *own = &timeline->world->scenario->timeline[index];
    if (timeline->items[index].fired || timeline_is_pending(&timeline->items[index])) {
        return false;
    }
    if (own->trigger == SCENARIO_WHEN && own->when->reference_count == 1) {
        const struct scenario_part awaited = own->when->references[0].part;
        return awaited.kind == SCENARIO_ACTION && awaited.index < index &&
               may_never_start(timeline, awaited.index);
    }
    return own->kind == SCENARIO_FAULT && own->outcome == STATED_ANY;
}

static void look_for_end(void *context)
{
    struct timeline *timeline = context;
    const struct scenario *scenario = timeline->world->scenario;
    if (scenario->end.kind != SCENARIO_END_AFTER_LAST || timeline->awaits_items) {
        return;
    }
    if (scenario_end_awaits_calm(&scenario->end)) {
        if (!timeline->end_armed && timeline_is_at_rest(timeline)) {
            begin_calm_end(timeline);
        }
        return;
    }

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct timeline_item *item = &timeline->items[i];
        const char *how = NULL;
        if (item->called_off || (!item->fired && is_swept(timeline, i)) ||
            may_never_start(timeline, i)) {
            continue; /* a point that never comes keeps nobody waiting */
        }
        if (!item->fired && scenario->timeline[i].trigger != SCENARIO_TRIGGER_UNSET) {
            return;
        }
        if (!item->fired) {
            continue; /* a VM that a drain did not move */
        }
        bool over = item->ended || judge_action_end(timeline->judge, i, &how) != SIM_NEVER;
        if (!over && ends_by_itself(&scenario->timeline[i])) {
            return;
        }
    }
    arm_end(timeline, scenario_end_tail_ns(&scenario->end));
}

void timeline_look_soon(struct timeline *timeline)
{
    if (!sim_event_queued(timeline->world->sim, timeline->look_event)) {
        sim_event_arm(timeline->world->sim, timeline->look_event, sim_now(timeline->world->sim));
    }
}

/* A record of the kinds that end a migration: look in an event of the next wave. */
static void on_record(void *context, const struct record *record)
{
    struct timeline *timeline = context;
    timeline->news = record->id;
    timeline_look_soon(timeline);
}

static void on_end_condition(void *context, enum truth truth)
{
    struct timeline *timeline = context;
    if (truth == TRUTH_TRUE && timeline->end_was != TRUTH_TRUE) {
        arm_end(timeline, timeline->world->scenario->end.then_ns);
    }
    timeline->end_was = truth;
}

struct result timeline_result(struct world *world, enum order_outcome outcome, const char *reason,
                              ...)
{
    char why[RECORD_TEXT_MAX + 1];
    va_list arguments;
    va_start(arguments, reason);
    const char *detail = reason_sentence(format_text_list(why, sizeof why, reason, arguments));
    va_end(arguments);
    return result_with(outcome, reason_cause(why),
                       arena_print(&world->arena, "%s%s%s", result_lead(outcome),
                                   detail[0] != '\0' ? ": " : "", detail));
}

const char *timeline_reason(struct world *world, int64_t cause, const char *sentence)
{
    size_t bytes = REASON_MARK_BYTES + strlen(sentence) + 1;
    return format_reason(arena_alloc(&world->arena, bytes), bytes, (uint32_t)cause, sentence);
}

/* Returns the key under which node software finds the orders of this item's kind (rt_misses_by_order). */
static uint64_t order_key(const struct timeline_item *item)
{
    return hold_key_of_thing(NULL, timeline_row(item)->word, RT_ASPECT_ORDER);
}

void timeline_say_end(struct timeline_item *item, struct result result)
{
    struct world *world = item->timeline->world;
    const int64_t values[] = {item->number + 1, result.outcome, result.cause};
    SIM_ASSERT((result.outcome == OUTCOME_SUCCEEDED) == (result.cause == CAUSE_NONE));
    if (item->ended) {
        return;
    }
    item->ended = true;
    /* A volume stays in maintenance after the order has ended. */
    if (item->cause != 0 && timeline_scenario_item(item)->kind != SCENARIO_MAINTENANCE) {
        holds_end(holds_of(world->sim), order_key(item), item->cause);
    }
    world_say(world, RUN_ACTION_ENDS, world->action_origins[item->number], 0, values,
              SIM_PLANTED(other_sentences) ? REASON_DECOY : result.sentence);
    timeline_look_soon(item->timeline);
}

void timeline_say_done(struct timeline_item *item, const char *word)
{
    timeline_say_end(item, result_of(OUTCOME_SUCCEEDED, word));
}

/* Repetitions that have not fired will not. What fires once is left alone: it has not begun, and there is nothing to end. */
void timeline_call_off(struct timeline *timeline, uint32_t first)
{
    uint32_t repetitions = timeline->world->scenario->timeline[first].repetitions;
    for (uint32_t i = first; repetitions > 1 && i < first + repetitions; i++) {
        struct timeline_item *item = &timeline->items[i];
        if (!item->fired) {
            item->called_off = true;
            sim_event_cancel(timeline->world->sim, item->event);
        }
    }
}

/* Migrations end by their own records, or with their source's: here the action does, too. */
static void end_judged(struct timeline *timeline)
{
    for (struct timeline_item **link = &timeline->fired; *link != NULL;) {
        struct timeline_item *item = *link;
        const char *how = NULL;
        if (!item->ended && judge_action_end(timeline->judge, item->number, &how) != SIM_NEVER) {
            timeline_say_end(item, judge_result(timeline->judge, item->number));
        }
        if (item->ended) {
            *link = item->next_fired;
        } else {
            link = &item->next_fired;
        }
    }
}

bool timeline_cut_short(struct timeline *timeline)
{
    bool is_cut = false;
    for (struct timeline_item *item = timeline->fired; item != NULL; item = item->next_fired) {
        if (is_under_way(item) && timeline_row(item)->cut_short != NULL) {
            is_cut |= timeline_row(item)->cut_short(item);
        }
    }
    return is_cut;
}

void timeline_go_on(struct timeline *timeline)
{
    struct sim *sim = timeline->world->sim;
    uint64_t before = sim_cause(sim);
    for (struct timeline_item *item = timeline->fired; item != NULL; item = item->next_fired) {
        if (is_under_way(item) && timeline_row(item)->go_on != NULL) {
            sim_because_also(sim, item->cause);
            timeline_row(item)->go_on(item);
            (void)sim_because(sim, before);
        }
    }
}

static void look(void *context)
{
    struct timeline *timeline = context;
    (void)sim_because(timeline->world->sim, timeline->news);
    end_judged(timeline);
    deliveries_look(timeline->deliveries);
    timeline_go_on(timeline);
    look_for_end(timeline);
}

/* ---- firing ---------------------------------------------------------------------------------------------------------------------- */

#define SETTINGS_LOOK_NS SIM_MS
#define SETTINGS_WAIT_NS (10 * SIM_S)

/* An administrator who changes a VM's settings and uses them at the same instant waits in between. */
static bool awaits_settings(const struct timeline_item *item)
{
    const struct scenario_item *own = timeline_scenario_item(item);
    sim_time due = sim_now(item->timeline->world->sim) - item->waited_ns;
    bool starts_vm = own->kind == SCENARIO_POWER && own->action.power.verb == SCENARIO_POWER_ON &&
                     item_target_vm(own) != SIM_NONE;
    if (item->waited_ns >= SETTINGS_WAIT_NS ||
        !(starts_vm || action_has(own, ACTION_USES_SETTINGS))) {
        return false;
    }
    const struct timeline_item *other = item->timeline->fired;
    while (other != NULL && (other->ended || other->fired_at != due ||
                             !action_has(timeline_scenario_item(other), ACTION_CHANGES_SETTINGS))) {
        other = other->next_fired;
    }
    return other != NULL;
}

static void on_item(void *context)
{
    struct timeline_item *item = context;
    struct sim *sim = item->timeline->world->sim;
    const sim_time held_until =
        item->timeline->world->scenario->has_servers ? run_plug()->held_until(item) : 0;
    if (item->fired) {
        timeline_row(item)->wake(item);
    } else if (sim_now(sim) < held_until) {
        /* The items that a quiet period holds back start in the order of the timeline. */
        sim_event_arm(sim, item->event, held_until + item->number);
    } else if (awaits_settings(item)) {
        item->waited_ns += SETTINGS_LOOK_NS;
        sim_event_arm(sim, item->event, sim_now(sim) + SETTINGS_LOOK_NS);
    } else {
        timeline_fire(item);
    }
}

static void note_fired(struct timeline_item *item)
{
    struct timeline_item **link = &item->timeline->fired;
    while (*link != NULL && (*link)->number < item->number) {
        link = &(*link)->next_fired;
    }
    if (*link != item) {
        item->next_fired = *link;
        *link = item;
    }
    item->fired = true;
}

void timeline_say_start(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    world_opening_yield(world, timeline_scenario_item(item));
    note_fired(item);
    item->fired_at = sim_now(world->sim);
    if (item->timeline->calm_end != NULL && !item->timeline->calm_end->is_over) {
        /* The wait for calm begins anew when this item has ended. */
        item->timeline->end_armed = false;
        sim_event_cancel(world->sim, item->timeline->end_event);
    }
    SIM_ASSERT(!SIM_PLANTED(assertion)); /* a test looks at what a failed one prints */
    const int64_t values[] = {item->number + 1};
    item->cause = world_say(world, RUN_ACTION_STARTS, world->action_origins[item->number],
                            item->trigger, values, timeline_row(item)->word);
    if (item_is_order(timeline_scenario_item(item))) {
        holds_begin(holds_of(world->sim), order_key(item), item->cause, HOLD_BY_ORDER);
    }
}

void timeline_fire(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    timeline_say_start(item);
    uint64_t before = sim_because(world->sim, item->cause);
    timeline_row(item)->start(item);
    (void)sim_because(world->sim, before);
    timeline_look_soon(item->timeline);
}

/* Counts an occurrence of the item's trigger, and has the item start after the nth. */
static void count_trigger(struct timeline_item *item, uint64_t cause)
{
    const struct scenario_item *s = timeline_scenario_item(item);
    if (++item->risings == s->nth && !item->fired && !item->called_off && !item->ended) {
        struct sim *sim = item->timeline->world->sim;
        item->trigger = cause;
        sim_event_arm(sim, item->event, sim_now(sim) + s->delay_ns);
    }
}

static void on_line(void *context, const struct record *record)
{
    count_trigger(context, record->id);
}

/* A condition's rising edge; being true at the start counts as one. */
static void on_condition(void *context, enum truth truth)
{
    struct timeline_item *item = context;
    bool rises = truth == TRUTH_TRUE && item->was != TRUTH_TRUE;
    item->was = truth;
    if (rises) {
        count_trigger(item, judge_cause(item->timeline->judge));
    }
}

/* ---- life ---------------------------------------------------------------------------------------------------------------------------- */

/* Lets the item's calls or segments count, when its `once` holds for the first time. */
static void on_once(void *context, enum truth truth)
{
    const struct timeline_item *item = context;
    const struct scenario_item *own = timeline_scenario_item(item);
    const sim_time wait = own->trigger == SCENARIO_CALL ? own->call.from_ns : own->segment.since_ns;
    if (truth == TRUTH_TRUE && *item->counts_from == SIM_NEVER) {
        *item->counts_from = sim_now(item->timeline->world->sim) + (wait > 0 ? wait : 0);
    }
}

static const struct expression *once_of(const struct scenario_item *item)
{
    return item->call.once != NULL ? item->call.once : item->segment.once;
}

static void watch_conditions(struct timeline *timeline, uint32_t first)
{
    const struct scenario *scenario = timeline->world->scenario;
    for (uint32_t i = first; i < scenario->item_count; i++) {
        if (scenario->timeline[i].trigger == SCENARIO_WHEN) {
            judge_watch(timeline->judge, scenario->timeline[i].when, on_condition,
                        &timeline->items[i]);
        } else if (once_of(&scenario->timeline[i]) != NULL) {
            *timeline->items[i].counts_from = SIM_NEVER;
            judge_watch(timeline->judge, once_of(&scenario->timeline[i]), on_once,
                        &timeline->items[i]);
        }
    }
}

static void on_start(void *context)
{
    struct timeline *timeline = context;
    const struct scenario *scenario = timeline->world->scenario;
    timeline->has_begun = true;
    world_power_on(timeline->world);
    watch_conditions(timeline, 0);
    if (scenario->end.kind == SCENARIO_END_WHEN) {
        judge_watch(timeline->judge, scenario->end.when, on_end_condition, timeline);
    }
    look_for_end(timeline);
}

/* A target that restarts says "owned" again, also of a VM that has moved on. */
static void on_handover(void *context, const struct record *record)
{
    struct timeline *timeline = context;
    const struct scenario *scenario = timeline->world->scenario;
    uint64_t number = (uint64_t)record->values[0] - 1;
    if (number >= scenario->item_count ||
        !scenario_action_moves_one(scenario->timeline[number].kind)) {
        return;
    }
    struct timeline_item *item = &timeline->items[number];
    const struct judge_migration *move = judge_migration(timeline->judge, item->number);
    uint32_t vm = scenario->timeline[number].action.migrate.vm;
    uint32_t node = judge_part_of(timeline->judge, record->origin).index;
    world_note_hand_over(timeline->world, vm, node, move->to_node, record);
    if (!record_says(record, HANDOVER_OWNED) &&
        !record_says(record, HANDOVER_OWNED_BEFORE_RESTART)) {
        return;
    }
    if (!item->is_owned && timeline->world->known[vm].home == move->from_node &&
        !world_is_group(timeline->world, move->from_node, vm)) {
        world_note_home(timeline->world, vm, node);
    }
    item->is_owned = true;
}

static void on_vm_runs(void *context, const struct record *record)
{
    const struct timeline *timeline = context;
    const struct vm_runs_fields *said = record_fields(record);
    struct scenario_part vm = judge_part_of(timeline->judge, record->origin);
    if (vm.kind == SCENARIO_VM) {
        world_note_home(timeline->world, vm.index,
                        judge_part_of(timeline->judge, (uint32_t)said->host).index);
    }
}

/* Tasks and readings end orders, and may write no record for that. */
static void on_order_ends(struct delivery *delivery)
{
    struct sim *sim = delivery->world->sim;
    if (!delivery->item->ended) {
        delivery->item->trigger = sim_cause(sim);
        sim_event_arm(sim, delivery->item->event, sim_now(sim));
    }
}

static bool is_listening(const void *context)
{
    return is_under_way(context);
}

static void arm_items(struct timeline *timeline, uint32_t first)
{
    struct world *world = timeline->world;
    const struct scenario *scenario = world->scenario;
    for (uint32_t i = first; i < scenario->item_count; i++) {
        struct timeline_item *item = &timeline->items[i];
        item->timeline = timeline;
        item->number = i;
        item->was = TRUTH_UNKNOWN;
        delivery_init(&item->delivery, world, item);
        item->delivery.hooks.ends = on_order_ends;
        readings_add(timeline->readings, timeline_row(item)->readings, item, is_listening);
        item->event = sim_event_new(world->sim, world->action_origins[i], on_item, item);
        timeline_calls_add(item);
        timeline_segments_add(item);
        if (scenario->timeline[i].trigger == SCENARIO_OUTPUT) {
            output_watch(world, &scenario->timeline[i].output, on_line, item);
        }
        if (scenario->timeline[i].trigger == SCENARIO_AT && !is_swept(timeline, i) &&
            !timeline->is_disarmed) {
            sim_event_arm(world->sim, item->event, scenario->timeline[i].at_ns);
        }
    }
}

struct timeline *timeline_new(struct world *world, struct judge *judge,
                              const struct sweep_watch *watch)
{
    /* The recorder calls its listeners for as long as the world exists. */
    struct timeline *timeline = arena_alloc(&world->arena, sizeof *timeline);
    timeline->readings = readings_new(&world->arena, world->recorder);
    timeline->world = world;
    world->timeline = timeline;
    timeline->judge = judge;
    timeline->end_was = TRUTH_UNKNOWN;
    timeline->faults = fault_driver_new(world);
    timeline->items = arena_alloc(&world->arena, scenario_item_capacity(world->scenario) *
                                                     sizeof *timeline->items);
    timeline->start_event = sim_event_new(world->sim, world->control_origin, on_start, timeline);
    timeline->end_event = sim_event_new(world->sim, world->control_origin, on_end, timeline);
    timeline->look_event = sim_event_new(world->sim, world->control_origin, look, timeline);
    timeline->deliveries = deliveries_new(world);
    timeline->health = world->scenario->has_servers ? run_plug()->open_health(timeline) : NULL;
    /* "(timeline)" sorts before every name, so the world is powered on before anything else of instant 0. */
    sim_event_arm(world->sim, timeline->start_event, 0);
    if (world->scenario->sweep.source != NULL) {
        timeline->point =
            sweep_point_new(world, watch, on_item, &timeline->items[world->scenario->sweep.item]);
        world->sweep_point = timeline->point;
    }
    arm_items(timeline, 0);
    if (world->scenario->end.kind == SCENARIO_END_AT) {
        timeline->end_armed = true;
        sim_event_arm(world->sim, timeline->end_event, world->scenario->end.at_ns);
    } else {
        timeline->progress = progress_new(timeline);
    }
    recorder_listen(
        world->recorder,
        recorder_kind_find(world->recorder, migration_record_kinds[MIGRATION_ENDED].name),
        on_record, timeline);
    recorder_listen(
        world->recorder,
        recorder_kind_find(world->recorder, migration_record_kinds[MIGRATION_HANDOVER].name),
        on_handover, timeline);
    recorder_listen(world->recorder, world->record_base + RUN_MACHINE, on_record, timeline);
    recorder_listen(world->recorder, world->vms.record_base + VM_RUNS, on_vm_runs, timeline);
    timeline->given_orders = given_orders_new(timeline);
    readings_listen(timeline->readings);
    return timeline;
}

/* Returns whether the condition is `COUNTER >= N`, for a counter that never falls. */
static bool awaits_count(const struct expression *when)
{
    const struct expression_node *root = when->root;
    if (root->op != EXPRESSION_GREATER_OR_EQUAL || root->left->op != EXPRESSION_REFERENCE ||
        root->right->op != EXPRESSION_CONSTANT) {
        return false;
    }
    const char *name = when->references[0].property_text;
    return strcmp(name, "acknowledged") == 0 || strcmp(name, "operations") == 0 ||
           strcmp(name, "moves") == 0;
}

/* Returns whether the condition has never been true. That is known if it is about items that have
 * not started, or awaits a count that is not reached. */
static bool is_ahead(const struct timeline *timeline, const struct expression *when)
{
    bool ahead = when->quantifier_count == 0;
    for (uint32_t i = 0; i < when->reference_count && ahead; i++) {
        struct scenario_part part = when->references[i].part;
        ahead = part.kind == SCENARIO_ACTION && !timeline->items[part.index].fired;
    }
    return ahead || (awaits_count(when) && judge_evaluate(timeline->judge, when) == TRUTH_FALSE);
}

bool timeline_can_end_as(const struct timeline *timeline, const struct scenario_end *end)
{
    return end->kind == timeline->world->scenario->end.kind && !timeline->has_looked_ahead &&
           (end->kind == SCENARIO_END_AT || !timeline->end_armed);
}

bool timeline_can_add(const struct timeline *timeline, const struct scenario_item *item)
{
    SIM_ASSERT(timeline->has_begun);
    if (once_of(item) != NULL) {
        return is_ahead(timeline, once_of(item));
    }
    if (item->trigger == SCENARIO_SEGMENT) {
        return item->segment.since_ns > sim_now(timeline->world->sim);
    }
    if (item->trigger == SCENARIO_CALL) {
        return timeline_calls_is_ahead(timeline, item);
    }
    if (item->trigger == SCENARIO_OUTPUT) {
        return false; /* The earlier lines were not counted. */
    }
    return item->trigger == SCENARIO_WHEN
               ? is_ahead(timeline, item->when)
               : item->trigger != SCENARIO_AT || item->at_ns > sim_now(timeline->world->sim);
}

void timeline_await_items(struct timeline *timeline)
{
    SIM_ASSERT(!timeline->has_begun);
    timeline->awaits_items = true;
}

void timeline_add_items(struct timeline *timeline, uint32_t first)
{
    timeline->awaits_items = false;
    arm_items(timeline, first);
    if (timeline->has_begun) {
        watch_conditions(timeline, first);
    }
    readings_listen(timeline->readings);
}

void timeline_disarm(struct timeline *timeline)
{
    struct sim *sim = timeline->world->sim;
    timeline->is_disarmed = timeline->end_armed = true;
    sim_event_cancel(sim, timeline->start_event);
    sim_event_cancel(sim, timeline->end_event);
    for (uint32_t i = 0; i < timeline->world->scenario->item_count; i++) {
        sim_event_cancel(sim, timeline->items[i].event);
    }
}

static bool branch_item(struct timeline_item *item, const struct timeline_branch *branch)
{
    struct sim *sim = item->timeline->world->sim;
    const struct scenario_item *written = timeline_scenario_item(item);
    bool is_fault = written->kind == SCENARIO_FAULT,
         waits = !item->fired && !item->called_off && written->trigger != SCENARIO_TRIGGER_UNSET;
    sim_time now = sim_now(sim), due = sim_event_time(sim, item->event);
    if (waits && (branch->calls_off_all || (is_fault && branch->calls_off_faults))) {
        item->called_off = true;
        sim_event_cancel(sim, item->event);
    } else if (waits && is_fault && branch->wait_percent != 0 && due != SIM_NEVER) {
        sim_event_arm(sim, item->event, now + 1 + ((due - now) / 100 * branch->wait_percent));
    } else if (is_fault && branch->heals && is_under_way(item)) {
        sim_event_arm(sim, item->event, now + 1);
    } else {
        return false;
    }
    return true;
}

bool timeline_branch(struct timeline *timeline, const struct timeline_branch *branch)
{
    bool has_changed = false;
    for (uint32_t i = branch->first_item; i < timeline->world->scenario->item_count; i++) {
        has_changed |= branch_item(&timeline->items[i], branch);
    }
    timeline_look_soon(timeline);
    return has_changed;
}

void timeline_move_end(struct timeline *timeline, sim_time at)
{
    SIM_ASSERT(timeline_knows_end(timeline));
    set_end(timeline, at);
}

bool timeline_can_resume(const struct timeline *timeline)
{
    return timeline->ended == end_text && timeline->health == NULL;
}

void timeline_resume(struct timeline *timeline, sim_time end)
{
    SIM_ASSERT(timeline_can_resume(timeline));
    timeline->ended = NULL;
    timeline_move_end(timeline, end);
    if (timeline->point != NULL) { /* The points of a sweep lie before the first end. */
        sweep_point_stop(timeline->point);
    }
}

bool timeline_knows_end(const struct timeline *timeline)
{
    return timeline->world->scenario->end.kind == SCENARIO_END_AT || timeline->end_armed;
}

void timeline_free(struct timeline *timeline)
{
    struct sim *sim = timeline->world->sim;
    for (uint32_t i = 0; i < timeline->world->scenario->item_count; i++) {
        struct timeline_item *item = &timeline->items[i];
        item->ended = true; /* it hears no more records */
        if (item->state != NULL && timeline_row(item)->close != NULL) {
            timeline_row(item)->close(item);
        }
        sim_event_free(sim, item->event);
    }
    sim_event_free(sim, timeline->start_event);
    sim_event_free(sim, timeline->end_event);
    sim_event_free(sim, timeline->look_event);
    if (timeline->health != NULL) {
        run_plug()->close_health(timeline->health);
    }
    deliveries_close(timeline->deliveries);
    given_orders_close(timeline->given_orders);
    fault_driver_free(timeline->faults);
    if (timeline->point != NULL) {
        sweep_point_stop(timeline->point);
    }
}

void timeline_finish(struct timeline *timeline)
{
    fault_driver_finish(timeline->faults);
    for (uint32_t i = 0; i < timeline->world->scenario->item_count; i++) {
        struct timeline_item *item = &timeline->items[i];
        if (item->state != NULL && timeline_row(item)->finish != NULL) {
            timeline_row(item)->finish(item);
        }
    }
}

sim_time timeline_at_most(const struct timeline *timeline)
{
    int64_t at_most = timeline->world->scenario->end.at_most_ns;
    return at_most == QUANTITY_ABSENT ? SIM_NEVER - 1 : at_most + timeline->overtime_ns;
}

static bool follows_progress(const struct timeline *timeline)
{
    return scenario_end_follows_progress(&timeline->world->scenario->end);
}

sim_time timeline_limit(const struct timeline *timeline)
{
    return follows_progress(timeline) ? progress_limit(timeline->progress) + timeline->overtime_ns
                                      : timeline_at_most(timeline);
}

bool timeline_move_limit(struct timeline *timeline)
{
    return follows_progress(timeline) && timeline->overtime_ns == 0 && timeline->ended == NULL &&
           sim_now(timeline->world->sim) >= progress_limit(timeline->progress) &&
           progress_move_limit(timeline->progress);
}

bool timeline_begin_overtime(struct timeline *timeline)
{
    struct sim *sim = timeline->world->sim;
    if (timeline->health == NULL || timeline->overtime_ns > 0 || timeline->is_disarmed) {
        return false;
    }
    timeline->overtime_ns = run_plug()->health_overtime(timeline->health);
    timeline->end_armed = true;
    timeline->calm_end = NULL;
    sim_event_arm(sim, timeline->end_event, sim_now(sim) + 1);
    return true;
}

bool timeline_is_pending(const struct timeline_item *item)
{
    return item->fired ? !item->ended && ends_by_itself(timeline_scenario_item(item))
                       : sim_event_queued(item->timeline->world->sim, item->event);
}

bool timeline_is_at_rest(const struct timeline *timeline)
{
    const struct world *world = timeline->world;
    for (uint32_t i = 0; i < world->scenario->item_count; i++) {
        if (timeline_is_pending(&timeline->items[i])) {
            return false;
        }
    }
    return true;
}

const char *timeline_ended(const struct timeline *timeline)
{
    return timeline->ended;
}
