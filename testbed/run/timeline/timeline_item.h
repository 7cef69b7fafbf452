/* testbed/run/timeline/timeline_item.h - an item of the timeline while it runs: what actions work with.
 *
 * The end of a fault undoes only that fault's effect. For example, a machine that is switched
 * off during a crash stays off when the crash ends. A `freeze` has no effect on a machine that
 * is off, and ends when the machine loses power. */
#ifndef ORRERY_TESTBED_TIMELINE_ITEM_H
#define ORRERY_TESTBED_TIMELINE_ITEM_H

#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "records/results.h"
#include "testbed/run/faults/fault_driver.h"
#include "testbed/run/orders/delivery.h"
#include "testbed/run/timeline/timeline.h"
#include "testbed/world/services/stand_in.h"

struct timeline_item {
    struct timeline *timeline;
    uint32_t number;
    uint32_t event;  /* The event that fires the item, and afterwards calls the action's `wake`. */
    int64_t risings; /* how often its condition became true */
    bool fired, ended, cancelled;
    bool called_off; /* The item is a repetition that will no longer fire. */
    bool is_owned;   /* The item is a migration whose target has become the VM's owner. */
    enum truth was;
    sim_time fired_at;
    sim_time waited_ns; /* How long the item waited for a change of settings before it fired. */
    uint64_t cause;     /* The id of the item's RUN_ACTION_STARTS record. */
    /* The id of the record that made its condition true; 0 if the clock fired it. */
    uint64_t trigger;
    uint16_t client_port;  /* The client's port in the segment at which the item started. */
    sim_time *counts_from; /* When its listener for calls or segments begins, if it has one. */
    /* Used by testbed/actions/order.h; the end of the delivery arms `event`. */
    struct delivery delivery;
    bool is_followed; /* The order stays open after its task returns (order.h). */
    void *state;      /* Private state of the item's action. */
    struct timeline_item *next_fired;
};

struct timeline {
    struct world *world;
    /* The injection point of the sweep, or NULL if the scenario has no sweep. */
    struct sweep_point *point;
    struct judge *judge;
    struct fault_driver *faults;
    struct deliveries *deliveries;
    struct given_orders *given_orders;
    struct timeline_calls *calls; /* NULL while nothing watches the calls of node software. */
    struct health_check *health;  /* NULL if no guest has `healthy`. */
    sim_time overtime_ns;         /* By so much the run outlasts its `at-most`, for that check. */
    struct progress *progress;    /* NULL if the run ends at a fixed time. */
    struct calm_end *calm_end;    /* NULL until `after-last: calm` begins to wait. */
    struct timeline_item *items;
    /* A list, sorted by number, of all items in progress and some that have ended. */
    struct timeline_item *fired;
    struct readings *readings; /* The record handlers of the items. */
    uint32_t start_event, end_event, look_event;
    bool has_begun, end_armed, is_disarmed;
    bool awaits_items;     /* `after-last` does not begin before items have been added. */
    bool has_looked_ahead; /* an item has asked which others are yet to come */
    bool spares_faults;    /* Injected faults do nothing (testbed/run/control_run.h). */
    bool spares_first;     /* See that key of `reseed`. */
    enum truth end_was;
    uint64_t news; /* The id of the last record about a migration's end or a machine's state. */
    const char *ended;
};

static inline const struct scenario_item *timeline_scenario_item(const struct timeline_item *item)
{
    return &item->timeline->world->scenario->timeline[item->number];
}

static inline const void *timeline_arguments(const struct timeline_item *item)
{
    return action_arguments(timeline_scenario_item(item));
}

static inline bool timeline_spares(const struct timeline_item *item)
{
    return item->timeline->spares_faults && item_is_injected(timeline_scenario_item(item));
}

/* Returns the action that carries out the item. A real run may substitute its own. */
static inline const struct action *timeline_row(const struct timeline_item *item)
{
    const struct world_stand_in *stand_in = item->timeline->world->stand_in;
    return stand_in != NULL ? stand_in->action_of(stand_in->context, timeline_scenario_item(item))
                            : action_of(timeline_scenario_item(item));
}

/* Returns whether the item is due at a known time, or is in progress and will end on its own. */
bool timeline_is_pending(const struct timeline_item *item);
/* Records the item's start, and starts its action. */
void timeline_fire(struct timeline_item *item);
/* Records the item's start without starting its action. */
void timeline_say_start(struct timeline_item *item);
/* Records the item's end and result; only the first call counts. Do not call it from a record
 * handler, which may only arm events. */
void timeline_say_end(struct timeline_item *item, struct result result);
/* Ends the item successfully, with `word` as its sentence. */
void timeline_say_done(struct timeline_item *item, const char *word);
/* Ends the item with a result built from the arguments of timeline_result. */
#define timeline_end_as(item, ...)                                                                 \
    timeline_say_end(item, timeline_result((item)->timeline->world, __VA_ARGS__))
/* Returns a result that stays valid as long as the world. Its sentence is the outcome, followed
 * by the reason unless that is empty. `reason` is a format string of cluster/base/format.h. */
__attribute__((format(printf, 3, 4))) struct result timeline_result(struct world *world,
                                                                    enum order_outcome outcome,
                                                                    const char *reason, ...);
/* Combines a record's cause and sentence into a REASON string that stays valid as long as the
 * world. */
const char *timeline_reason(struct world *world, int64_t cause, const char *sentence);
/* Cancels the repetitions of the item `first` that have not fired yet. */
void timeline_call_off(struct timeline *timeline, uint32_t first);
/* Calls `go_on` of all items in progress. */
void timeline_go_on(struct timeline *timeline);
/* Schedules timeline_go_on, and a check whether the run is over, for the next wave. */
void timeline_look_soon(struct timeline *timeline);

#endif
