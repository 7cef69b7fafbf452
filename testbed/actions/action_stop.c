/* testbed/actions/action_stop.c - `stop`: ends another action. The report mentions the stop
 * together with that action. */
#include "language/schema_maps.h"
#include "testbed/run/timeline/timeline_item.h"

static bool can_stop(enum scenario_action_kind kind)
{
    return action_table[kind]->stop != NULL;
}

static const struct schema_key stop_keys[] = {
    {.name = "what",
     AT(scenario_stop, what),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_ACTION),
     .actions = can_stop,
     .required = true,
     .meaning = "The name of its timeline item."},
};

static const struct schema_map stop_map = {
    .name = "timeline.stop",
    .undrawn = "It ends an item of the author's, and the search gives its own items a duration.",
    .bytes = sizeof(struct scenario_stop),
    KEYS(stop_keys),
    .shorthand = "what",
    .meaning = "Stops a ping, request, bulk transfer or video, or ends a fault.",
};

/* Stops an item if it has started, and leaves the simulator's current cause unchanged. */
static void stop_item(struct timeline_item *item)
{
    struct sim *sim = item->timeline->world->sim;
    uint64_t before = sim_cause(sim);
    if (item->fired) {
        timeline_row(item)->stop(item);
        timeline_say_done(item, "stopped");
    }
    (void)sim_because(sim, before);
}

/* Stops all repetitions of the item `first`, and cancels those that have not fired. */
static void stop_items(struct timeline *timeline, uint32_t first)
{
    uint32_t repetitions = timeline->world->scenario->timeline[first].repetitions;
    for (uint32_t i = first; i < first + repetitions; i++) {
        stop_item(&timeline->items[i]);
    }
    timeline_call_off(timeline, first);
}

static void start(struct timeline_item *item)
{
    stop_items(item->timeline, timeline_scenario_item(item)->action.stop.what);
    timeline_say_done(item, "done");
}

const struct action action_stop = {
    .word = "stop",
    .meaning = "End a ping, a request, a bulk transfer, a video or a fault.",
    .map = &stop_map,
    .start = start,
};
