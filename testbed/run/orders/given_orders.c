/* testbed/run/orders/given_orders.c - tracks the orders that were sent, and processes the records about
 * them. */
#include "testbed/run/orders/given_orders.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "sim/basics.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"

#include <stdlib.h>

/* A queued record about an order. A record handler must not write records, so each is processed
 * in the next wave. */
struct heard {
    struct heard *next;
    struct given_order *given;
    uint64_t record;
    struct move_news news;
};

struct given_orders {
    struct timeline *timeline;
    struct given_order *given; /* All orders that were sent, latest first. */
    struct heard *first, **last;
    uint32_t first_kind; /* The recorder's number for the first of orders_record_kinds. */
    uint32_t event;
};

static void end(struct given_order *given, enum order_outcome outcome, const char *why)
{
    struct world *world = given->delivery.world;
    delivery_end(world, given->delivery.ticket, timeline_result(world, outcome, "%s", why));
}

static const struct scenario_cluster *cluster_of(const struct given_order *given)
{
    const struct scenario *scenario = given->delivery.world->scenario;
    return &scenario->clusters[scenario->nodes[given->order.host].cluster];
}

/* Returns the node's bit in `dropped_by`, or 0 if the order is not for a cluster. */
static member_set bit_of(const struct given_order *given, uint32_t node)
{
    return given->order.in_cluster ? member_set_of(scenario_member_of(cluster_of(given), node)) : 0;
}

/* Resends the order to the next member with quorum that has not dropped it (H1). Returns false
 * if there is none. */
static bool hand_on(struct given_order *given)
{
    const struct world *world = given->delivery.world;
    for (uint32_t i = 0; given->order.in_cluster && i < cluster_of(given)->nodes.count; i++) {
        uint32_t node = cluster_of(given)->nodes.items[i].index;
        if ((given->dropped_by & bit_of(given, node)) == 0 && world_groups_answers(world, node) &&
            world_has_quorum(world, node)) {
            delivery_resend(&given->delivery, node);
            return true;
        }
    }
    return false;
}

/* ---- records ---- */

/* Handles a member's drop of the order: resends the order, or ends it if no member is left (H1).
 * The drop of an old copy is only noted, if another member has received the order since. */
static void hear_drop(struct given_order *given, const struct move_news *news)
{
    const struct delivery *delivery = &given->delivery;
    given->dropped_by |= bit_of(given, news->node);
    if (delivery->stage == STAGE_IN_CLUSTER || delivery->has_ended ||
        news->node != delivery->node) {
        return;
    }
    given->drops += news->outcome != OUTCOME_IN_DOUBT;
    if (!hand_on(given)) {
        bool is_in_doubt = news->outcome == OUTCOME_IN_DOUBT ||
                           (delivery->may_be_proposed && given->drops < delivery->ticket.attempt);
        end(given, is_in_doubt ? OUTCOME_IN_DOUBT : OUTCOME_FAILED, news->text);
    }
}

/* Processes one queued record about an order: handles its drop or its end, or passes its progress
 * to the `hears` callback. */
static void hear(const struct heard *heard)
{
    struct given_order *given = heard->given;
    const struct move_news *news = &heard->news;
    SIM_ASSERT(given->delivery.pending_records > 0);
    given->delivery.pending_records--;
    if (news->kind == ORDERS_DROPPED) {
        hear_drop(given, news);
        return;
    }
    given->dropped_by &= ~bit_of(given, news->node);
    if (given->order.in_cluster) {
        given->delivery.stage = STAGE_IN_CLUSTER;
    }
    if (news->kind == ORDERS_ENDS) {
        end(given, news->outcome, news->text);
    } else if (news->kind != ORDERS_TAKEN && given->hears != NULL) {
        given->hears(given->delivery.item, news);
    }
}

/* Processes all queued records about orders, oldest first, and schedules a check of the
 * timeline. */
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

/* Decodes a record of the orders service. `source` and `target` are SIM_NONE if this kind of record
 * has none. */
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
        /* The remaining kinds begin with the same fields. */
        const struct order_move_fails_fields *said = record_fields(record);
        news.vm = (uint32_t)said->vm;
        news.source = (uint32_t)said->source;
        news.target = (uint32_t)said->target;
        news.outcome = (enum order_outcome)said->outcome;
        cause = said->cause;
    }

    news.text = timeline_reason(world, cause, record->text != NULL ? record->text : "");
    return news;
}

/* Queues a record about a sent order, to be processed in a separate event at the same instant.
 * Records about unknown orders are ignored. */
static void take_record(void *context, const struct record *record)
{
    struct given_orders *orders = context;
    enum orders_record kind = (enum orders_record)(record->kind - orders->first_kind);
    struct world *world = orders->timeline->world;
    struct given_order *given = orders->given;
    while (given != NULL && given->delivery.ticket.id != (uint64_t)record->values[0]) {
        given = given->next;
    }
    if (given == NULL) {
        return; /* The process of a node has sent no orders. */
    }

    struct heard *heard = arena_alloc(&world->arena, sizeof *heard);
    *heard =
        (struct heard){.given = given, .record = record->id, .news = news_of(world, kind, record)};
    given->delivery.pending_records++;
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

/* ---- sending ---- */

/* Returns the node that receives the order first, or SIM_NONE. A return goes to its own host, so
 * that on a host that has just booted it waits until the host has rejoined. */
static uint32_t first_node(struct given_order *given)
{
    const struct world *world = given->delivery.world;
    if (!given->order.in_cluster) {
        return given->node;
    }
    if (given->order.kind == ORDER_RETURN && world_groups_answers(world, given->node)) {
        return given->node;
    }
    return world_groups_contact(world, given->node);
}

/* Returns whether the order has no migration in progress while a member with quorum does not
 * have the order (H3). */
static bool is_unattended(const struct given_order *given)
{
    const struct timeline *timeline = given->delivery.item->timeline;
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
            !world_has_order(timeline->world, node, given->delivery.ticket.id)) {
            return true;
        }
    }
    return false;
}

/* Returns why a cluster with quorum makes no progress on the order, or NULL. It extends `*limit_ns`
 * by ORDER_SILENCE_NS, unless the node to be drained has dropped the order. */
static const char *find_obstacle(const struct delivery *delivery, sim_time *limit_ns)
{
    const struct given_order *given = delivery->context;
    SIM_ASSERT(given->order.in_cluster);
    if (given->order.kind == ORDER_DRAIN &&
        (given->dropped_by & bit_of(given, given->order.host)) != 0) {
        return REASON(NO_MEMORY,
                      "the node has no memory for the order, and may still carry it out");
    }
    *limit_ns += ORDER_SILENCE_NS;
    return is_unattended(given)
               ? REASON(STALLED, "a member has lost the order, or has no memory for it")
               : NULL;
}

static void on_end(struct delivery *delivery)
{
    timeline_look_soon(delivery->item->timeline);
}

/* Initializes the order's delivery with its hooks, first stage and timeout, without sending it. */
static void prepare(struct timeline_item *item, struct given_order *given)
{
    const struct stored_order *order = &given->order;
    struct delivery *delivery = &given->delivery;
    SIM_ASSERT(delivery->item == NULL);
    delivery_init(delivery, item->timeline->world, item);
    delivery->hooks = (struct delivery_hooks){.ends = on_end, .obstacle = find_obstacle};
    delivery->context = given;
    delivery->outlasts_item = item->ended;
    if (order->in_cluster) {
        delivery->stage = STAGE_FOR_CLUSTER;
        delivery->near = given->node;
        /* A drain fails if its member loses power (H2). */
        delivery->needs_near = order->kind == ORDER_DRAIN;
        delivery->quiet_until = item->fired_at + order->mode.for_ns;
    } else {
        delivery->stage = order->kind == ORDER_SETTINGS ? STAGE_OPEN : STAGE_VOLATILE;
        delivery->need = order->leaves_cluster ? NEEDS_TO_LEAVE : NEEDS_NODE;
    }
    if (given->terms.patience_ns > 0) {
        delivery->timeout_ns = given->terms.patience_ns;
    }
}

struct request {
    struct stored_order order;
    struct order_terms terms;
    struct order_move moves[];
};

static void take_request(struct world_machine *node, struct order_ticket ticket, void *data)
{
    struct request *request = data;
    request->order.id = ticket.id;
    request->order.moves = request->moves;
    request->terms.patience_ns = ticket.timeout_ns;
    orders_give(world_service(node, &node_service_orders), &request->order, &request->terms);
}

void given_order_start(struct timeline_item *item, struct given_order *given)
{
    struct given_orders *orders = item->timeline->given_orders;
    prepare(item, given);
    uint32_t node = first_node(given);
    if (node == SIM_NONE && given->order.kind == ORDER_DRAIN) {
        end(given, OUTCOME_FAILED, REASON(NODE_DOWN, "no node can take the order"));
        return;
    }
    size_t bytes = sizeof(struct request) + (given->order.move_count * sizeof(struct order_move));
    struct request *request = checked_malloc(bytes);
    *request = (struct request){.order = given->order, .terms = given->terms};
    for (uint32_t i = 0; i < given->order.move_count; i++) {
        request->moves[i] = given->order.moves[i];
    }
    given->next = orders->given;
    orders->given = given;
    delivery_send(&given->delivery, node, take_request, request, bytes);
    free(request);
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
        timeline_say_end(item, given->delivery.result);
    }
}
