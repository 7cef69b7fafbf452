/* testbed/actions/action_volume_modes.c - `redirect` and `maintenance`: modes of a shared volume. */
#include "testbed/actions/volume_order.h"
#include "testbed/language/loader.h"
#include "testbed/run/delivery.h"
#include "testbed/world/service_groups.h"

extern const struct action action_redirect;

struct mode {
    const struct yaml_node *source;
    uint32_t volume;
    bool enable;
    int64_t for_ns;
};

static const struct schema_key keys[] = {
    VOLUME_KEY(mode),
    {.name = "enable",
     AT(mode, enable),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .meaning = "`false` turns the mode off."},
    {.name = "for",
     AT(mode, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "the mode stays on",
     .meaning = "After this time the mode is turned off, and the action ends."},
};
static const struct schema_map redirect_map = {
    .name = "timeline.redirect",
    .bytes = sizeof(struct mode),
    KEYS(keys),
    .shorthand = "volume",
    .meaning =
        "Redirected access: all other nodes send their I/O through the volume's coordinator.",
};
static const struct schema_map maintenance_map = {
    .name = "timeline.maintenance",
    .bytes = sizeof(struct mode),
    KEYS(keys),
    .shorthand = "volume",
    .meaning = "Maintenance mode: the coordinator keeps the volume mounted, but no VM reaches it. "
               "The volume's key `maintenance` says what becomes of its VMs.",
};

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct mode *mode = action_arguments(item);
    (void)scenario;
    if (!mode->enable && mode->for_ns != QUANTITY_ABSENT) {
        diagnostics_error(
            diagnostics, loader_place(mode->source, "for"),
            "'for' says how long the mode stays on; leave it out with 'enable: false'");
    }
}

static enum csv_mode mode_of(const struct scenario_item *item)
{
    return action_of(item) == &action_redirect ? CSV_MODE_REDIRECTED : CSV_MODE_MAINTENANCE;
}

static sim_time end_of(const struct timeline_item *item)
{
    const struct mode *mode = timeline_arguments(item);
    return item->fired_at + mode->for_ns;
}

static sim_time time_left(const struct timeline_item *item)
{
    return end_of(item) - sim_now(item->timeline->world->sim);
}

/* Whether another order wants the same mode for longer. Turning it off is then left to that one. */
static bool is_outlasted(const struct timeline_item *item)
{
    const struct mode *mode = timeline_arguments(item);
    for (uint32_t i = 0; i < item->timeline->world->scenario->item_count; i++) {
        const struct timeline_item *other = &item->timeline->items[i];
        if (!other->fired ||
            timeline_scenario_item(other)->kind != timeline_scenario_item(item)->kind) {
            continue;
        }
        const struct mode *its = timeline_arguments(other);
        bool lasts = its->for_ns == QUANTITY_ABSENT
                         ? its->enable && other->fired_at >= item->fired_at
                         : !other->ended && end_of(other) > end_of(item);
        if (lasts && its->volume == mode->volume) {
            return true;
        }
    }
    return false;
}

/* A node that was cut off may come to an attempt long after it began, so each asks again. */
RT_BLOCKS static enum rt_error turn(const struct timeline_item *item, struct volume_call call,
                                    bool on)
{
    const struct mode *mode = timeline_arguments(item);
    bool is_timed = mode->for_ns != QUANTITY_ABSENT;
    enum rt_error err = RT_WRONG_STATE;
    while (err == RT_WRONG_STATE) {
        if (is_timed && (on ? time_left(item) <= 0 : is_outlasted(item))) {
            return RT_OK;
        }
        err = csv_set_mode(call.service, call.number, mode_of(timeline_scenario_item(item)), on,
                           is_timed ? RT_FOREVER : call.deadline);
    }
    return err;
}

RT_BLOCKS static enum rt_error work(struct timeline_item *item, struct world_machine *node)
{
    const struct mode *mode = timeline_arguments(item);
    struct rt *rt = node->rt;
    struct volume_call call = volume_call_on(node, mode->volume);
    enum rt_error err = turn(item, call, mode->enable);
    if (mode->for_ns == QUANTITY_ABSENT) {
        return volume_order_result(item, err);
    }
    if (err == RT_OK && time_left(item) > 0) {
        err = rt_sleep_until(rt, rt_now(rt) + time_left(item));
    }
    err = err != RT_OK ? err : turn(item, call, false);
    order_set_stage(item, STAGE_OPEN, NULL);
    return err;
}

/* One that has failed for lack of quorum still turns its mode off when it can. */
static bool has_to_turn_off(const struct timeline_item *item)
{
    const struct mode *mode = timeline_arguments(item);
    return mode->for_ns != QUANTITY_ABSENT && (!item->ended || item->stage == STAGE_HALF_DONE);
}

/* Wakes a timed order each second after its time is up. Whatever order.c wants of the event comes first. */
static void watch(struct timeline_item *item)
{
    struct sim *sim = item->timeline->world->sim;
    if (has_to_turn_off(item) && !sim_event_queued(sim, item->event)) {
        sim_event_arm(sim, item->event,
                      (time_left(item) > 0 ? end_of(item) : sim_now(sim)) + SIM_S);
    }
}

static void start(struct timeline_item *item)
{
    const struct mode *mode = timeline_arguments(item);
    if (mode->for_ns != QUANTITY_ABSENT && !item->ended) {
        item->stage = STAGE_HANDED_ON;
    }
    order_insist(item, volume_order_node(item, mode->volume), work);
    watch(item);
}

/* The mode outlives the node that took the order, so another one has to turn it off. */
static void go_on(struct timeline_item *item)
{
    const struct mode *mode = timeline_arguments(item);
    if (order_lost_node(item) && volume_order_node(item, mode->volume) != SIM_NONE) {
        start(item);
    }
}

/* A node that hangs, is cut off or was evicted keeps its power, but cannot turn the mode off. */
static void wake(struct timeline_item *item)
{
    const struct mode *mode = timeline_arguments(item);
    const struct world *world = item->timeline->world;
    order_wake(item);
    if (has_to_turn_off(item) && time_left(item) < 0 &&
        (order_lost_node(item) || !world_has_quorum(world, item->target))) {
        uint32_t node = volume_order_node(item, mode->volume);
        if (node != SIM_NONE && world_has_quorum(world, node)) {
            start(item);
        } else if (!item->ended && time_left(item) <= -ORDER_PATIENCE_NS) {
            order_set_stage(item, STAGE_HALF_DONE, NULL);
            order_end(item, OUTCOME_IN_DOUBT,
                      REASON(NO_QUORUM, "the cluster has no quorum to turn the mode off"));
        }
    }
    watch(item);
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct mode *mode = action_arguments(item);
    if (mode->for_ns == QUANTITY_ABSENT) {
        report_add(text, "turning %s ", mode->enable ? "on" : "off");
    }
    report_add(text, "%s %s",
               mode_of(item) == CSV_MODE_REDIRECTED ? "redirected access to" : "maintenance of",
               scenario->volumes[mode->volume]->name);
}

#define MODE_ACTION                                                                                \
    .check = check, .common_properties = &order_properties, .start = start, .wake = wake,          \
    .go_on = go_on, .tell = order_tell, .subject = subject

const struct action action_redirect = {
    .word = "redirect",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Turn redirected access to a shared volume on or off.",
    .map = &redirect_map,
    MODE_ACTION,
};

const struct action action_maintenance = {
    .word = "maintenance",
    .traits = ACTION_HARM_LASTS,
    .meaning = "Turn the maintenance mode of a shared volume on or off.",
    .map = &maintenance_map,
    MODE_ACTION,
};
