/* testbed/run/given_orders.c - the orders that were given, and what has been heard of them. */
#include "testbed/run/given_orders.h"

#include "cluster/base/format.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/run/lost_nodes.h"
#include "testbed/world/service_groups.h"

/* A reading writes no record, so each waits for the next wave. */
struct heard {
    struct heard *next;
    struct given_order *given;
    uint64_t record;
    struct move_news news;
};

struct given_orders {
    struct timeline *timeline;
    struct given_order *given; /* the latest first */
    struct heard *first, **last;
    uint64_t last_id;
    uint32_t first_kind; /* of the records of orders */
    uint32_t event;
};

static void end(struct given_order *given, enum order_outcome outcome, const char *why)
{
    struct world *world = given->item->timeline->world;
    if (!given->has_ended) {
        given->has_ended = true;
        given->result = timeline_result(world, outcome, "%s", why);
    }
}

static void hand_to(struct given_order *given, uint32_t node)
{
    const struct world *world = given->item->timeline->world;
    struct order_terms terms = given->terms;
    terms.patience_ns = delivery_note(&given->delivery, world, node);
    world_give_order(world, node, &given->order, &terms);
}

static const struct scenario_cluster *cluster_of(const struct given_order *given)
{
    const struct scenario *scenario = given->item->timeline->world->scenario;
    return &scenario->clusters[scenario->nodes[given->order.host].cluster];
}

static uint32_t bit_of(const struct given_order *given, uint32_t node)
{
    return given->order.in_cluster ? 1U << scenario_member_of(cluster_of(given), node) : 0;
}

/* H1. False if no member is left. */
static bool hand_on(struct given_order *given)
{
    const struct world *world = given->item->timeline->world;
    for (uint32_t i = 0; given->order.in_cluster && i < cluster_of(given)->nodes.count; i++) {
        uint32_t node = cluster_of(given)->nodes.items[i].index;
        if ((given->dropped_by & bit_of(given, node)) == 0 && world_groups_answers(world, node) &&
            world_has_quorum(world, node)) {
            hand_to(given, node);
            return true;
        }
    }
    return false;
}

/* ---- records ---- */

/* A member may drop an old copy of an order that another has been given since. */
static void hear(const struct heard *heard)
{

    struct given_order *given = heard->given;
    const struct move_news *news = &heard->news;
    if (news->kind == ORDERS_DROPPED) {
        given->dropped_by |= bit_of(given, news->node);
        given->may_be_proposed |= news->outcome == OUTCOME_IN_DOUBT;
        if (!given->is_taken && !given->has_ended && news->node == given->delivery.node &&
            !hand_on(given)) {
            end(given, given->may_be_proposed ? OUTCOME_IN_DOUBT : OUTCOME_FAILED, news->text);
        }
        return;
    }
    given->dropped_by &= ~bit_of(given, news->node);
    given->is_taken = true;
    if (news->kind == ORDERS_ENDS) {
        end(given, news->outcome, news->text);
    } else if (news->kind != ORDERS_TAKEN && given->hears != NULL) {
        given->hears(given->item, news);
    }
}

static void hear_all(void *context)
{
    struct given_orders *orders = context;
    struct timeline *timeline = orders->timeline;
    for (; orders->first != NULL; orders->first = orders->first->next) {
        (void)sim_because(timeline->world->sim, orders->first->record);
        hear(orders->first);
        timeline->news = orders->first->record;
    }
    orders->last = &orders->first;
    timeline_look_soon(timeline);
}

static uint32_t node_of(const struct world *world, uint32_t origin)
{
    uint32_t node = 0;
    while (node < world->scenario->node_count && world->nodes[node].origin != origin) {
        node++;
    }
    return node;
}

static struct move_news news_of(struct world *world, enum orders_record kind,
                                const struct record *record)
{
    struct move_news news = {.kind = kind,
                             .source = SIM_NONE,
                             .target = SIM_NONE,
                             .node = node_of(world, record->origin)};
    int64_t cause = CAUSE_NONE;
    if (kind == ORDERS_ENDS) {
        const struct order_ends_fields *said = record_fields(record);
        news.outcome = (enum order_outcome)said->result;
        cause = said->cause;
    } else if (kind == ORDERS_DROPPED) {
        const struct order_dropped_fields *said = record_fields(record);
        news.outcome = said->in_doubt != 0 ? OUTCOME_IN_DOUBT : OUTCOME_FAILED;
        cause = said->cause;
    } else if (kind == ORDERS_STAYS) {
        const struct order_stays_fields *said = record_fields(record);
        news.vm = (uint32_t)said->vm;
        cause = CAUSE_NO_TARGET;
    } else if (kind != ORDERS_TAKEN && kind != ORDERS_REBOOTS) {
        const struct order_move_fails_fields *said =
            record_fields(record); /* the others begin alike */
        news.vm = (uint32_t)said->vm;
        news.source = (uint32_t)said->source;
        news.target = (uint32_t)said->target;
        news.outcome = (enum order_outcome)said->outcome;
        cause = said->cause;
    }
    news.text = timeline_reason(world, cause, record->text != NULL ? record->text : "");
    return news;
}

static void take_record(void *context, const struct record *record)
{
    struct given_orders *orders = context;
    enum orders_record kind = (enum orders_record)(record->kind - orders->first_kind);
    struct world *world = orders->timeline->world;
    struct given_order *given = orders->given;
    while (given != NULL && given->order.id != (uint64_t)record->values[0]) {
        given = given->next;
    }
    if (given == NULL) {
        return; /* this is the process of a node */
    }

    struct heard *heard = arena_alloc(&world->arena, sizeof *heard);
    *heard =
        (struct heard){.given = given, .record = record->id, .news = news_of(world, kind, record)};
    *orders->last = heard;
    orders->last = &heard->next;
    if (!sim_event_queued(world->sim, orders->event)) {
        sim_event_arm(world->sim, orders->event, sim_now(world->sim));
    }
}

struct given_orders *given_orders_new(struct timeline *timeline)
{
    struct world *world = timeline->world;
    struct given_orders *orders = arena_alloc(&world->arena, sizeof *orders);
    *orders = (struct given_orders){
        .timeline = timeline,
        .last = &orders->first,
        .first_kind = recorder_kind_find(world->recorder, orders_record_kinds[0].name),
        .event = sim_event_new(world->sim, world->control_origin, hear_all, orders)};
    for (uint32_t kind = 0; kind <= ORDERS_PATCH_STEP; kind++) {
        recorder_listen(world->recorder, orders->first_kind + kind, take_record, orders);
    }
    return orders;
}

void given_orders_close(struct given_orders *orders)
{
    orders->given = NULL;
    sim_event_free(orders->timeline->world->sim, orders->event);
}

/* ---- giving ---- */

/* A host that has just booted takes its return itself, which so waits until it has rejoined. */
static uint32_t first_node(struct given_order *given)
{
    const struct world *world = given->item->timeline->world;
    if (!given->order.in_cluster) {
        return machine_is_on(world->nodes[given->node].machine) ? given->node : SIM_NONE;
    }
    if (given->order.kind == ORDER_RETURN && world_groups_answers(world, given->node)) {
        return given->node;
    }
    return world_groups_contact(world, given->node);
}

void given_order_start(struct timeline_item *item, struct given_order *given)
{
    struct given_orders *orders = item->timeline->given_orders;
    struct world *world = item->timeline->world;
    const struct machine *host = world->nodes[given->order.host].machine;
    given->item = item;
    given->next = orders->given;
    orders->given = given;
    given->delivery =
        delivery_begin(world, &orders->last_id,
                       given->terms.patience_ns > 0 ? given->terms.patience_ns : ORDER_PATIENCE_NS);
    given->order.id = given->delivery.id;
    given->host_incarnation = machine_is_on(host) ? machine_incarnation(host) : 0;
    given->unheard_since = SIM_NEVER;
    uint32_t node = first_node(given);
    if (node != SIM_NONE) {
        hand_to(given, node);
    } else if (given->order.kind == ORDER_DRAIN && given->order.in_cluster) {
        end(given, OUTCOME_FAILED, REASON(NODE_DOWN, "no node can take the order"));
    }
}

/* ---- following ---- */

static void end_by(struct given_order *given, uint32_t node, enum order_outcome outcome,
                   const char *what)
{
    struct world *world = given->item->timeline->world;
    char why[RECORD_TEXT_MAX + 1];
    end(given, outcome, format_text(why, sizeof why, "%s %s", world->nodes[node].name, what));
}

/* For how long it has been so. */
static sim_time count_silence(struct given_order *given, bool is_silent)
{
    sim_time now = sim_now(given->item->timeline->world->sim);
    given->unheard_since = !is_silent                          ? SIM_NEVER
                           : given->unheard_since != SIM_NEVER ? given->unheard_since
                                                               : now;
    return is_silent ? now - given->unheard_since : 0;
}

static void follow_node(struct given_order *given)
{
    const struct world *world = given->item->timeline->world;
    if (!delivery_is_held(&given->delivery, world)) {
        bool may_be_stored = given->order.kind == ORDER_SETTINGS;
        end_by(given, given->node, may_be_stored ? OUTCOME_IN_DOUBT : OUTCOME_FAILED,
               REASON(NODE_LOST, "lost power"));
        return;
    }
    bool hangs = world->nodes[given->node].frozen;
    bool is_member = given->order.leaves_cluster;
    /* A member without quorum gives up a shutdown by itself, unless it is handing a VM over. */
    sim_time limit = !hangs ? ORDER_PATIENCE_NS + ORDER_SILENCE_NS
                     : is_member && lost_nodes_has(world, given->node) ? ORDER_SILENCE_NS
                                                                       : ORDER_PATIENCE_NS;
    if (count_silence(given, hangs || (is_member && !world_has_quorum(world, given->node))) >=
        limit) {
        end_by(given, given->node, OUTCOME_IN_DOUBT,
               hangs ? REASON(NODE_DOWN, "hung, and may still carry the order out")
                     : REASON(NO_QUORUM, "lost quorum"));
    }
}

static void follow_delivery(struct given_order *given)
{
    const struct world *world = given->item->timeline->world;
    uint32_t node = delivery_next(&given->delivery, world, given->node);
    if (node != SIM_NONE) {
        given->may_be_proposed |= given->delivery.is_in_doubt;
        hand_to(given, node);
    }
    given->has_ended = delivery_has_failed(&given->delivery, given->item->timeline->world,
                                           given->order.host, &given->result);
}

/* H4. Otherwise the cluster ends an order that stands still. */
static bool is_unattended(const struct given_order *given)
{
    const struct timeline *timeline = given->item->timeline;
    const struct stored_order *order = &given->order;
    for (uint32_t i = 0; i < order->move_count && order->kind != ORDER_PATCH; i++) {
        uint32_t item = order->first_request + order->moves[i].vm - 1;
        if (timeline->items[item].fired && !judge_migration(timeline->judge, item)->ended) {
            return false;
        }
    }
    for (uint32_t i = 0; i < cluster_of(given)->nodes.count; i++) {
        uint32_t node = cluster_of(given)->nodes.items[i].index;
        if (world_has_quorum(timeline->world, node) &&
            !world_has_order(timeline->world, node, order->id)) {
            return true;
        }
    }
    return false;
}

static void follow_cluster(struct given_order *given)
{
    const struct world *world = given->item->timeline->world;
    const struct machine *host = world->nodes[given->order.host].machine;
    if (sim_now(world->sim) < given->item->fired_at + given->order.mode.for_ns) {
        return; /* nothing is due while a timed mode lasts */
    }
    uint32_t contact = world_groups_contact(world, given->order.host);
    bool lacks_quorum = contact == SIM_NONE || !world_has_quorum(world, contact);
    bool lacks_memory = given->order.kind == ORDER_DRAIN &&
                        (given->dropped_by & bit_of(given, given->order.host)) != 0;
    if (given->order.kind == ORDER_DRAIN && given->host_incarnation != 0 &&
        (!machine_is_on(host) || machine_incarnation(host) != given->host_incarnation)) {
        end_by(given, given->order.host, OUTCOME_FAILED, REASON(NODE_LOST, "lost power"));
    } else if (count_silence(given, lacks_quorum || lacks_memory || is_unattended(given)) >=
               ORDER_PATIENCE_NS + (lacks_quorum || lacks_memory ? 0 : ORDER_SILENCE_NS)) {
        end(given, OUTCOME_IN_DOUBT,
            lacks_quorum ? REASON(NO_QUORUM,
                                  "the cluster lost its quorum, and may still carry the order out")
            : lacks_memory
                ? REASON(NO_MEMORY,
                         "the node has no memory for the order, and may still carry it out")
                : REASON(STALLED, "a member has lost the order, or has no memory for it"));
    }
}

/* What its node said in this instant comes before the loss of that node. Another look follows. */
static bool has_unheard_news(const struct given_order *given)
{
    const struct heard *heard = given->item->timeline->given_orders->first;
    while (heard != NULL && heard->given != given) {
        heard = heard->next;
    }
    return heard != NULL;
}

bool given_order_is_over(struct given_order *given)
{
    struct sim *sim = given->item->timeline->world->sim;
    bool is_on_its_way = given->order.in_cluster && !given->is_taken;
    if (!given->has_ended && !has_unheard_news(given)) {
        (is_on_its_way             ? follow_delivery
         : given->order.in_cluster ? follow_cluster
                                   : follow_node)(given);
    }
    if (!given->has_ended && (is_on_its_way || !sim_event_queued(sim, given->item->event))) {
        sim_event_arm(sim, given->item->event,
                      sim_now(sim) + (is_on_its_way ? DELIVERY_LOOK_NS : SIM_S));
    }
    return given->has_ended;
}

/* ---- items that are one order ---- */

void given_order_start_item(struct timeline_item *item, uint32_t node, struct stored_order order)
{
    struct world *world = item->timeline->world;
    if (node == SIM_NONE || world_groups_contact(world, node) == SIM_NONE) {
        timeline_end_as(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "no node can take the order"));
        return;
    }
    struct given_order *given = item->state = arena_alloc(&world->arena, sizeof *given);
    order.in_cluster = true;
    *given = (struct given_order){
        .order = order, .terms = {.patience_ns = ORDER_SILENCE_NS}, .node = node};
    given_order_start(item, given);
    given_order_follow_item(item);
}

void given_order_follow_item(struct timeline_item *item)
{
    struct given_order *given = item->state;
    if (given != NULL && !item->ended && given_order_is_over(given)) {
        timeline_say_end(item, given->result);
    }
}
