/* testbed/run/timeline_item.h - an item of the timeline while it runs: what actions work with. */
#ifndef ORRERY_TESTBED_TIMELINE_ITEM_H
#define ORRERY_TESTBED_TIMELINE_ITEM_H

#include "testbed/language/action.h"
#include "testbed/run/delivery.h"
#include "testbed/run/fault_driver.h"
#include "testbed/run/timeline.h"
#include "testbed/world/stand_in.h"
#include "words/results.h"

struct timeline_item {
    struct timeline *timeline;
    uint32_t number;
    uint32_t event;  /* its firing, then the action's `wake` */
    int64_t risings; /* how often its condition became true */
    bool fired, ended, cancelled;
    bool called_off; /* a repetition that will not fire any more */
    bool is_owned;   /* a migration whose target has become the owner */
    enum truth was;
    sim_time fired_at;
    sim_time waited_ns;       /* for a change of settings, before it fired */
    uint64_t cause;           /* id of its RUN_ACTION_STARTS */
    uint64_t trigger;         /* of what made its condition true; 0: the clock */
    struct delivery delivery; /* of testbed/actions/order.h; its end arms `event` */
    bool is_followed;         /* likewise */
    void *state;              /* the action's own */
    struct timeline_item *next_fired;
};

struct timeline {
    struct world *world;
    struct sweep_point *point; /* NULL: the scenario sweeps nothing */
    struct judge *judge;
    struct fault_driver *faults;
    struct deliveries *deliveries;
    struct given_orders *given_orders;
    struct timeline_calls *calls; /* NULL: nobody watches the calls of node software */
    struct timeline_item *items;
    struct timeline_item *fired; /* by number: all that are under way, and some that have ended */
    struct readings *readings;   /* of the items */
    uint32_t start_event, end_event, look_event;
    bool has_begun, end_armed, is_disarmed;
    bool has_looked_ahead; /* an item has asked which others are yet to come */
    enum truth end_was;
    uint64_t news; /* the last record that a migration ended, or of a machine */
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

/* What carries the item out. */
static inline const struct action *timeline_row(const struct timeline_item *item)
{
    const struct world_stand_in *stand_in = item->timeline->world->stand_in;
    return stand_in != NULL ? stand_in->action_of(stand_in->context, timeline_scenario_item(item))
                            : action_of(timeline_scenario_item(item));
}

/* The part that the key `name` of an item names; SIM_NONE if its action has no such key. */
uint32_t timeline_argument(const struct scenario_item *item, const char *name);
/* The VM that an item is about, or SIM_NONE. */
uint32_t timeline_vm_of(const struct scenario_item *item);

/* It is due at a known time, or it is under way and ends by itself. */
bool timeline_is_pending(const struct timeline_item *item);
/* The item's time has come. */
void timeline_fire(struct timeline_item *item);
/* The first half of that: records it, and starts nothing. */
void timeline_say_start(struct timeline_item *item);
/* Records that it has ended, and how; once. Not from a reading, which may only arm events. */
void timeline_say_end(struct timeline_item *item, struct result result);
/* The same for a success, which is told by this word. */
void timeline_say_done(struct timeline_item *item, const char *word);
/* The same with the arguments of timeline_result. */
#define timeline_end_as(item, ...)                                                                 \
    timeline_say_end(item, timeline_result((item)->timeline->world, __VA_ARGS__))
/* A result that lasts as long as the world. Its sentence is the outcome, and then the reason unless
 * that is empty. The format is that of cluster/base/format.h. */
__attribute__((format(printf, 3, 4))) struct result timeline_result(struct world *world,
                                                                    enum order_outcome outcome,
                                                                    const char *reason, ...);
/* The reason of a record that has a cause, for as long. */
const char *timeline_reason(struct world *world, int64_t cause, const char *sentence);
/* Keeps the repetitions of an item that have not fired from firing. */
void timeline_call_off(struct timeline *timeline, uint32_t first);
/* Calls `go_on` of all items that are under way. */
void timeline_go_on(struct timeline *timeline);
/* Does that in the next wave, and looks whether the run is over. */
void timeline_look_soon(struct timeline *timeline);

#endif
