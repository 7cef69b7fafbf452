/* testbed/actions/order.c - gives orders to nodes, and ends them. */
#include "testbed/actions/order.h"

#include "cluster/base/format.h"
#include "testbed/judge/judge_item.h"
#include "testbed/judge/values.h"
#include "testbed/report/teller.h"
#include "testbed/run/delivery.h"
#include "testbed/world/node_services.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static const char *const outcomes[] = {"succeeded", "failed", "refused", NULL};

struct order {
    enum rt_error (*work)(struct timeline_item *item, struct world_machine *node);
    uint64_t incarnation; /* of the node when it got the order */
    struct result result; /* without a sentence until the end */
    bool is_followed;
};

static struct order *order_of(struct timeline_item *item)
{
    if (item->state == NULL) {
        item->state = arena_alloc(&item->timeline->world->arena, sizeof(struct order));
    }
    return item->state;
}

/* ---- the end --------------------------------------------------------------------------------- */

static void end_as(struct timeline_item *item, enum order_outcome outcome, const char *reason)
{
    struct world *world = item->timeline->world;
    struct order *order = order_of(item);
    if (order->result.sentence != NULL || item->ended) {
        return;
    }
    order->result = timeline_result(world, outcome, "%s", reason);
    item->trigger = sim_cause(world->sim);
    sim_event_arm(world->sim, item->event, sim_now(world->sim));
}

void order_end(struct timeline_item *item, enum order_outcome outcome, const char *reason, ...)
{
    char text[RECORD_TEXT_MAX + 1];
    va_list arguments;
    va_start(arguments, reason);
    format_text_list(text, sizeof text, reason, arguments);
    va_end(arguments);
    end_as(item, outcome, text);
}

void order_succeed(struct timeline_item *item)
{
    order_end(item, OUTCOME_SUCCEEDED, "%s", "");
}

void order_wake(struct timeline_item *item)
{
    if (order_of(item)->result.sentence == NULL) {

        return;
    }
    (void)sim_because(item->timeline->world->sim, item->trigger);
    timeline_say_end(item, order_of(item)->result);
}

bool order_lost_node(struct timeline_item *item)
{
    if (item->target == SIM_NONE) {
        return false;
    }
    const struct machine *machine = item->timeline->world->nodes[item->target].machine;
    return !machine_is_on(machine) || machine_incarnation(machine) != order_of(item)->incarnation;
}

/* The last records of a real process may arrive after its end, so there any order stays open. */
void order_set_stage(struct timeline_item *item, enum item_stage stage, const char *remark)
{
    if (item->timeline->world->stand_in == NULL) {
        item->stage = stage;
        item->remark = remark;
    }
}

bool order_pass_stage(struct timeline_item *item, enum item_stage stage, const char *remark)
{
    if (!item->ended) {
        order_set_stage(item, stage, remark);
    }
    return !item->ended;
}

void order_go_on(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    const struct order *order = order_of(item);
    if (!order_lost_node(item) || order->result.sentence != NULL) {
        return;
    }
    if (item->stage == STAGE_COMMITS || item->stage == STAGE_UNSETTLED) {
        item->stage = STAGE_UNSETTLED; /* lost_nodes.h ends the wait */
        return;
    }
    const char *node = world->nodes[item->target].name;
    if (item->stage != STAGE_OPEN) {
        order_end(item, OUTCOME_FAILED, REASON(NODE_LOST, "%s lost power%s"), node,
                  item->remark != NULL ? item->remark : "");
    } else {
        order_end(item, OUTCOME_IN_DOUBT,
                  REASON(NODE_LOST, "%s lost power, and may have committed the order"), node);
    }
}

/* ---- changes of a VM ------------------------------------------------------------------------- */

static bool is_wanted(void *context)
{
    const struct timeline_item *item = context;
    return !item->ended || item->stage != STAGE_PREPARES;
}

void order_begin_change(struct timeline_item *item, struct vm_change *change)
{
    *change = (struct vm_change){.request = order_request(item),
                                 .vm = (uint16_t)timeline_vm_of(timeline_scenario_item(item)),
                                 .is_wanted = is_wanted,
                                 .context = item};
    orders_begin_change(
        world_service(&item->timeline->world->nodes[item->target], &node_service_orders), change);
}

bool order_end_change(struct timeline_item *item, struct vm_change *change)
{
    orders_end_change(change);
    if (change->point.is_unknown) {
        order_of(item)->is_followed = true;
        order_set_stage(item, STAGE_UNSETTLED, NULL);
        timeline_look_soon(item->timeline);
    }
    return !change->point.is_unknown;
}

void order_take_commit(void *context, const struct record *record)
{
    const struct order_commits_fields *said = record_fields(record);
    if (said->request == order_request(context)) {
        order_set_stage(context, STAGE_COMMITS, NULL);
    }
}

/* A node may also settle an order whose commit has succeeded, and that is still being followed. */
void order_take_result(void *context, const struct record *record)
{
    const struct order_settled_fields *said = record_fields(record);
    const struct timeline_item *item = context;
    if (said->request == order_request(item) && item->stage != STAGE_HALF_DONE) {
        order_end(context, said->failed != 0 ? OUTCOME_FAILED : OUTCOME_SUCCEEDED, "%s",
                  timeline_reason(item->timeline->world, said->cause, record->text));
    }
}

const struct reading order_change_readings[] = {ORDER_CHANGE_READINGS, {0}};

/* ---- the start ------------------------------------------------------------------------------- */

uint32_t order_request(const struct timeline_item *item)
{
    return item->number + 1;
}

/* The node, or NULL if it refuses (R2). */
static struct world_machine *bind_to(struct timeline_item *item, uint32_t index)
{
    if (index == SIM_NONE) {
        order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "no node can take the order"));
        return NULL;
    }
    struct world_machine *node = &item->timeline->world->nodes[index];
    if (!machine_is_on(node->machine)) {
        order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s is off"), node->name);
        return NULL;
    }
    item->target = index;
    order_of(item)->incarnation = machine_incarnation(node->machine);
    return node;
}

/* The same, and NULL if it is another process (R4). */
static struct world_machine *give(struct timeline_item *item, uint32_t index,
                                  world_order_work *work)
{
    struct world_machine *node = bind_to(item, index);
    if (node != NULL && node->rt == NULL) {
        node->world->stand_in->pass_order(item, index, work);
        return NULL;
    }
    return node;
}

void order_pass(struct timeline_item *item, uint32_t node)
{
    const struct world_machine *here = give(item, node, NULL);
    SIM_ASSERT(here == NULL);
}

void *order_service(struct timeline_item *item, uint32_t node, const struct node_service *service)
{
    const struct world_machine *machine = give(item, node, NULL);
    void *running = machine != NULL ? world_service(machine, service) : NULL;
    if (machine != NULL && running == NULL) {
        order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s does not run the %s service"),
                  machine->name, service->name);
    }
    return running;
}

struct following {
    uint32_t item, node;
};

static void follow_too(struct world *world, const void *data)
{
    const struct following *following = data;
    struct timeline_item *item = &world->stand_in->timeline->items[following->item];
    order_of(item)->is_followed = bind_to(item, following->node) != NULL;
}

/* Of a real run, only the supervisor hears all nodes. */
void order_follow(struct timeline_item *item, uint32_t node)
{
    struct world *world = item->timeline->world;
    const struct following following = {item->number, node};
    if (world->stand_in != NULL && !order_is_followed(item)) {
        world_show(world, WORLD_IN_PASSING, follow_too, &following, sizeof following);
    }
    order_of(item)->is_followed = bind_to(item, node) != NULL;
}

bool order_is_followed(struct timeline_item *item)
{
    return order_of(item)->is_followed;
}

static void run_work(struct rt *rt, void *argument)
{
    struct timeline_item *item = argument;
    (void)rt;
    enum rt_error err = order_of(item)->work(item, &item->timeline->world->nodes[item->target]);
    if (err != RT_OK) {
        order_end(item, OUTCOME_FAILED, "%s", format_error_reason(err));
    } else if (!order_is_followed(item)) {
        order_succeed(item);
    }
}

void order_run(struct timeline_item *item, uint32_t node,
               enum rt_error (*work)(struct timeline_item *item, struct world_machine *node))
{
    struct world_machine *machine = give(item, node, work);
    struct rt_task *task = NULL;
    if (machine == NULL) {
        return;
    }
    order_of(item)->work = work;
    enum rt_error err = rt_spawn(machine->rt, "order", run_work, item, &task);

    if (err != RT_OK) {
        order_end(item, OUTCOME_FAILED, "%s", format_error_reason(err));
        return;
    }
    rt_detach(machine->rt, task);
}

/* ---- properties and report ------------------------------------------------------------------- */

/* The property does not tell a failure in doubt from another. */
static enum order_outcome outcome_of(const struct judge_item *item)
{
    return item->outcome > OUTCOME_REFUSED ? OUTCOME_FAILED : item->outcome;
}

static struct expression_value order_value(const struct judge *judge, struct scenario_part part,
                                           const struct property_row *property)
{
    const struct judge_item *item = judge_item(judge, part.index);
    if (item->ended_at == SIM_NEVER) {
        return value_unknown();
    }
    if (property_is(property, "cause")) {
        return value_word(cause_words[item->cause]);
    }
    return property_is(property, "outcome") ? value_word(outcomes[outcome_of(item)])
                                            : value_between(item->started_at, item->ended_at);
}

#define OUTCOME_ROW .name = "outcome", IN_WORDS(outcomes), .meaning = "How it ended."
#define CAUSE_ROW   .name = "cause", IN_WORDS(cause_words), .meaning = "Why it did not succeed."

static const struct property_row rows[] = {
    {OUTCOME_ROW},
    {.name = "duration", IN_UNIT(QUANTITY_TIME), .meaning = "The time from its start to its end."},
    {CAUSE_ROW},
    {0},
};
static const struct property_row result_rows[] = {{OUTCOME_ROW}, {CAUSE_ROW}, {0}};
static const struct property_row cause_row[] = {{CAUSE_ROW}, {0}};

/* `*.outcome` stands for orders that take time, and for migrations. */
static bool is_in_globs(const struct scenario *scenario, struct scenario_part part,
                        const struct property_row *property)
{
    (void)scenario, (void)part;
    return property_is(property, "cause");
}

const struct property_set order_properties = {.rows = rows, .value = order_value};
const struct property_set order_result_properties = {
    .rows = result_rows, .value = order_value, .applies = is_in_globs};
const struct property_set order_cause_properties = {.rows = cause_row, .value = order_value};

static void add_subject(struct report_text *text, const struct scenario *scenario, uint32_t item)
{
    action_of(&scenario->timeline[item])->subject(text, scenario, &scenario->timeline[item]);
}

void order_tell(const struct teller *teller, uint32_t item)
{
    const struct judge_item *facts = judge_item(teller->judge, item);
    const char *reason = strchr(facts->how, ':');
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    add_subject(&text, teller->scenario, item);
    report_add(&text, ", ordered at %s, ", report_moment(facts->started_at, figure));
    if (facts->ended_at == SIM_NEVER) {
        report_add(&text, "had not finished when the run ended");
    } else if (outcome_of(facts) == OUTCOME_REFUSED) {
        report_add(&text, "was refused");
    } else if (outcome_of(facts) == OUTCOME_SUCCEEDED && facts->ended_at == facts->started_at) {
        report_add(&text, "took effect at once");
    } else if (facts->outcome == OUTCOME_IN_DOUBT) {
        report_add(&text, "failed in doubt after %s",
                   report_time(facts->ended_at - facts->started_at, figure));
    } else {
        report_add(&text, "%s %s", outcome_of(facts) == OUTCOME_FAILED ? "failed after" : "took",
                   report_time(facts->ended_at - facts->started_at, figure));
    }
    report_add(&text, "%s", reason != NULL ? reason : "");
    if (facts->ended_at == SIM_NEVER || outcome_of(facts) != OUTCOME_SUCCEEDED || reason != NULL) {
        teller_say(teller, &text);
        return;
    }
    const struct scenario_item *own = &teller->scenario->timeline[item];
    teller_say_as(teller, &text,
                  (struct sentence_traits){facts->ended_at == 0 ? HARM_ROUTINE : HARM_NONE,
                                           facts->ended_at - facts->started_at,
                                           scenario_action_word(own->kind), own->name});
}

void order_tell_asked(const struct teller *teller, uint32_t item)
{
    const struct judge_item *facts = judge_item(teller->judge, item);
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    add_subject(&text, teller->scenario, item);
    report_add(&text, " was asked for at %s", report_moment(facts->started_at, figure));
    if (facts->outcome != OUTCOME_SUCCEEDED) {
        report_add(&text, ": ");
        report_add_reason(&text, facts->how);
    }
    teller_say(teller, &text);
}
