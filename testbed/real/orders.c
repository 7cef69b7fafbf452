/* testbed/real/orders.c - the table of actions that a real run can do, and who does each. */
#include "testbed/real/orders.h"

#include "testbed/actions/order.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/real/calls.h"
#include "testbed/world/service_groups.h"
#include "testbed/world/world_layouts.h"
#include "testbed/world/world_replicas.h"

#include <string.h>

/* ---- choosing a node ---- */

static uint32_t host_of_vm(const struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    uint32_t vm = timeline_vm_of(timeline_scenario_item(item)), host = world_node_of_vm(world, vm);
    return host != SIM_NONE ? host : world_home_of_vm(world, vm);
}

static uint32_t named_node(const struct timeline_item *item)
{
    return timeline_argument(timeline_scenario_item(item), "node");
}

/* Repetitions that have not begun are the supervisor's to call off. */
static uint32_t node_of_cancelled(const struct timeline_item *item)
{
    struct timeline *timeline = item->timeline;
    uint32_t first = timeline_scenario_item(item)->action.cancel.migration;
    uint32_t end = first + timeline->world->scenario->timeline[first].repetitions;
    timeline_call_off(timeline, first);
    for (const struct timeline_item *i = &timeline->items[first]; i < &timeline->items[end]; i++) {
        if (i->fired && !i->ended && i->target != SIM_NONE) {
            return i->target;
        }
    }
    return host_of_vm(&timeline->items[first]);
}

/* ---- the table ---- */

static const struct way {
    const char *word;
    /* Of an action that calls the software of a node directly: which node. */
    uint32_t (*choose)(const struct timeline_item *item);
} ways[] = {
    {"fault", host_of_vm},
    {"power", host_of_vm},
    {"live-migrate", host_of_vm},
    {"quick-migrate", host_of_vm},
    {"cancel", node_of_cancelled},
    {"restart", host_of_vm},
    {"force-resume", named_node},
    {"prevent-quorum", named_node},
    {"stop", NULL},
    {"ping", NULL},
    {"console", NULL},
    {"drain", NULL},
    {"return", NULL},
    {"patch", NULL},
    {"pause-node", NULL},
    {"resume-node", NULL},
    {"move-vm", NULL},
    {"prefer", NULL},
    {"fail-over", NULL},
    {"shut-down", NULL},
    {"evict", NULL},
    {"join", NULL},
    {"force-quorum", NULL},
    {"force-luns", NULL},
    {"move-volume", NULL},
    {"redirect", NULL},
    {"maintenance", NULL},
    {"put-file", NULL},
    {"delete-file", NULL},
    {"rename-file", NULL},
    {"extend-volume", NULL},
    {"replicate", NULL},
    {"snapshot", NULL},
    {"apply-snapshot", NULL},
    {"delete-snapshot", NULL},
    {"add-disk", NULL},
    {"remove-disk", NULL},
    {"set-controllers", NULL},
    {"move-storage", NULL},
    {"resize-disk", NULL},
    {"set-memory", NULL},
    {"demand", NULL},
};

static const struct way *way_of(const struct scenario_item *item)
{
    for (size_t i = 0; i < sizeof ways / sizeof ways[0]; i++) {
        if (strcmp(ways[i].word, action_of(item)->word) == 0) {
            return &ways[i];
        }
    }
    return NULL;
}

bool orders_know(const struct scenario_item *item)
{
    return way_of(item) != NULL;
}

/* Faults and power of anything but a VM are the supervisor's own, and so are orders for the power
 * of a VM (testbed/run/vm_orders.h). */
static bool needs_choice(const struct scenario_item *item)
{
    enum scenario_power_verb verb =
        item->kind == SCENARIO_POWER ? item->action.power.verb : SCENARIO_CRASH;
    if (verb == SCENARIO_POWER_ON || verb == SCENARIO_POWER_OFF || verb == SCENARIO_PAUSE ||
        verb == SCENARIO_RESUME) {
        return false;
    }
    bool is_of_machine = item->kind == SCENARIO_FAULT || item->kind == SCENARIO_POWER;
    return way_of(item)->choose != NULL && (!is_of_machine || timeline_vm_of(item) != SIM_NONE);
}

/* ---- in the process that gets an item ---- */

struct passed {
    uint32_t item, destination; /* as in timeline_item */
    sim_time fired_at;
    world_order_work *work; /* NULL: its `start` */
    /* The replica of its VM, as an administrator sees it; `vm` SIM_NONE: there is none. */
    uint32_t vm, primary, former;
    struct world_site sites[REPLICA_SITES_MAX];
};

static void start_here(struct world_machine *machine, void *data)
{
    const struct passed *passed = data;
    struct world *world = machine->world;
    struct timeline_item *item = &world->stand_in->timeline->items[passed->item];
    if (passed->vm != SIM_NONE) {
        struct world_replica *replica = &world->replicas[passed->vm];
        replica->primary = passed->primary;
        replica->former = passed->former;
        memcpy(replica->sites, passed->sites, sizeof replica->sites);
    }
    item->destination = passed->destination;
    timeline_say_start(item);
    item->fired_at = passed->fired_at;
    if (passed->work != NULL) {
        order_run(item, process_self()->number, passed->work);
    } else {
        timeline_row(item)->start(item);
    }
    timeline_look_soon(item->timeline);
}

static void stop_here(struct world_machine *machine, void *data)
{
    const struct passed *passed = data;
    struct timeline_item *item = &machine->world->stand_in->timeline->items[passed->item];
    if (item->fired && !item->ended) {
        timeline_row(item)->stop(item);
    }
}

/* ---- in the supervisor ---- */

static void send_item(const struct timeline_item *item, uint32_t machine, world_node_call *call,
                      world_order_work *work)
{
    const struct world *world = item->timeline->world;
    uint32_t vm = timeline_vm_of(timeline_scenario_item(item));
    struct passed passed = {.item = item->number,
                            .destination = item->destination,
                            .fired_at = item->fired_at,
                            .work = work,
                            .vm = SIM_NONE};
    if (vm != SIM_NONE && world->scenario->vms[vm].replica.site_count > 0) {
        passed.vm = vm;
        passed.primary = world->replicas[vm].primary;
        passed.former = world->replicas[vm].former;
        memcpy(passed.sites, world->replicas[vm].sites, sizeof passed.sites);
    }
    world->stand_in->tell(world->stand_in->context, machine, call, &passed, sizeof passed);
}

static void pass_order(struct timeline_item *item, uint32_t node, world_order_work *work)
{
    send_item(item, node, start_here, work);
}

/* A node that is off remembers `prevent-quorum` in shared memory. */
static void start_there(struct timeline_item *item)
{
    const struct scenario_item *own = timeline_scenario_item(item);
    uint32_t node = way_of(own)->choose(item);
    if (way_of(own)->choose == named_node &&
        !machine_is_on(item->timeline->world->nodes[node].machine)) {
        action_of(own)->start(item);
    } else {
        order_pass(item, node);
    }
}

static void go_on_there(struct timeline_item *item)
{
    bool is_task = action_of(timeline_scenario_item(item))->common_properties == &order_properties;
    if (is_task) {
        order_go_on(item);
    } else if (order_lost_node(item)) {
        order_end(item, OUTCOME_FAILED, REASON(NODE_LOST, "%s lost power"),
                  item->timeline->world->nodes[item->target].name);
    }
}

static void stop_there(struct timeline_item *item)
{
    if (item->target != SIM_NONE && !item->ended) {
        send_item(item, item->target, stop_here, NULL);
    }
}

static uint32_t pinger_of(const struct timeline_item *item)
{
    return world_machine_number(item->timeline->world,
                                timeline_scenario_item(item)->action.ping.from);
}

static void start_ping(struct timeline_item *item)
{
    send_item(item, pinger_of(item), start_here, NULL);
}

static void stop_ping(struct timeline_item *item)
{
    send_item(item, pinger_of(item), stop_here, NULL);
}

static const struct action *action_here(void *context, const struct scenario_item *item)
{
    static const struct action ping = {.word = "ping", .start = start_ping, .stop = stop_ping};
    static struct action delegated[SCENARIO_ACTIONS_MAX];
    (void)context;
    if (item->kind == SCENARIO_PING || !needs_choice(item)) {
        return item->kind == SCENARIO_PING ? &ping : action_of(item);
    }
    delegated[item->kind] = (struct action){.word = action_of(item)->word,
                                            .start = start_there,
                                            .stop = stop_there,
                                            .wake = order_wake,
                                            .go_on = go_on_there};
    return &delegated[item->kind];
}

void orders_delegate(struct world_stand_in *stand_in)
{
    stand_in->action_of = action_here;
    stand_in->pass_order = pass_order;
}

/* ---- hearing ---- */

bool orders_take(struct timeline *timeline, const struct news_record *record)
{
    uint32_t kind = record->kind - timeline->world->record_base;
    if (kind == RUN_ACTION_ENDS) {
        const struct action_ends_fields *said = record_fields(record);
        timeline_say_end(
            &timeline->items[said->number - 1],
            result_with((enum order_outcome)said->outcome, (uint32_t)said->cause, record->text));
    }
    return kind != RUN_ACTION_STARTS && kind != RUN_ACTION_ENDS;
}
