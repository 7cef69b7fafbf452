/* testbed/run/orders/delivery.c - sends orders, takes their answers, and watches the nodes that have them. */
#include "testbed/run/orders/delivery.h"

#include "cluster/members/members_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/item.h"
#include "sim/basics.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/service_members.h"

#include <stdio.h>
#include <string.h>

struct deliveries {
    struct world *world;
    /* The monitored orders, including some that have ended but are not yet removed. */
    struct delivery *first, **last;
    struct delivery *waiting; /* The orders that wait for a thaw, earliest first (D6). */
    uint64_t last_id;
    uint32_t event;
};

struct parcel {
    order_taker *take;
    struct order_ticket ticket;
    size_t bytes;
    uint64_t data[];
};

static sim_time now_of(const struct delivery *delivery)
{
    return sim_now(delivery->world->sim);
}

/* Returns the number of the node's current boot, or 0 while it is off. */
static uint64_t incarnation_of(const struct world *world, uint32_t node)
{
    const struct machine *machine = world->nodes[node].machine;
    return machine_is_on(machine) ? machine_incarnation(machine) : 0;
}

/* Returns whether the order's node has had power ever since it received the order. */
static bool is_held(const struct delivery *delivery)
{
    return delivery->incarnation != 0 &&
           delivery->incarnation == incarnation_of(delivery->world, delivery->node);
}

static bool is_over(const struct delivery *delivery)
{
    return delivery->has_ended ||
           (delivery->item != NULL && delivery->item->ended && !delivery->outlasts_item);
}

/* ---- answers ---- */

struct answer {
    struct order_ticket ticket;
    enum order_stage stage;
    const char *remark;
    enum order_outcome outcome;
    uint32_t cause;
    char sentence[RECORD_TEXT_MAX + 1];
};

/* Ends the order with this result, and calls its `ends` hook. */
static void finish(struct delivery *delivery, struct result result)
{
    SIM_ASSERT(!delivery->has_ended); /* An order ends only once (D1). */
    SIM_ASSERT((result.outcome == OUTCOME_SUCCEEDED) == (result.cause == CAUSE_NONE));
    delivery->has_ended = true;
    delivery->result = result;
    if (delivery->hooks.ends != NULL) {
        delivery->hooks.ends(delivery);
    }
}

#define FINISH_AS(delivery, ...) finish(delivery, timeline_result((delivery)->world, __VA_ARGS__))

/* Returns whether an answer with this ticket counts: the order is still open and has not been
 * resent (D1). */
static bool counts(struct order_ticket ticket)
{
    SIM_ASSERT(ticket.id == ticket.delivery->ticket.id);
    SIM_ASSERT(ticket.attempt <= ticket.delivery->ticket.attempt);
    return !ticket.delivery->has_ended && ticket.attempt == ticket.delivery->ticket.attempt;
}

/* Stores the stage and remark that a node reports for an order, unless the order has ended or been
 * resent. */
static void hear_stage(struct world *world, const void *data)
{
    const struct answer *answer = data;
    SIM_ASSERT(answer->stage != STAGE_HALF_DONE || answer->remark != NULL);
    if (counts(answer->ticket)) {
        answer->ticket.delivery->stage = answer->stage;
        answer->ticket.delivery->remark = answer->remark;
        if (answer->stage == STAGE_UNSETTLED || answer->stage == STAGE_DURABLE) {
            timeline_look_soon(world->timeline); /* The order may now wait for another node. */
        }
    }
}

void delivery_set_stage(struct world *world, struct order_ticket ticket, enum order_stage stage,
                        const char *remark)
{
    const struct answer answer = {.ticket = ticket, .stage = stage, .remark = remark};
    world_show(world, WORLD_IN_PASSING, hear_stage, &answer, sizeof answer);
}

static bool permit_stage(struct world *world, const void *data)
{
    const struct delivery *delivery = ((const struct answer *)data)->ticket.delivery;
    hear_stage(world, data);
    return !delivery->has_ended || delivery->stage != STAGE_PREPARES;
}

bool delivery_pass_stage(struct world *world, struct order_ticket ticket, enum order_stage stage,
                         const char *remark)
{
    const struct answer answer = {.ticket = ticket, .stage = stage, .remark = remark};
    SIM_ASSERT(stage != STAGE_PREPARES);
    return world_consult(world, permit_stage, &answer, sizeof answer);
}

static void hear_end(struct world *world, const void *data)
{
    const struct answer *answer = data;
    if (counts(answer->ticket)) {
        finish(answer->ticket.delivery,
               (struct result){answer->outcome, answer->cause,
                               arena_print(&world->arena, "%s", answer->sentence)});
    }
}

void delivery_end(struct world *world, struct order_ticket ticket, struct result result)
{
    struct answer answer = {.ticket = ticket, .outcome = result.outcome, .cause = result.cause};
    (void)snprintf(answer.sentence, sizeof answer.sentence, "%s", result.sentence);
    world_show(world, WORLD_IN_PASSING, hear_end, &answer, sizeof answer);
}

/* ---- sending ---- */

void delivery_init(struct delivery *delivery, struct world *world, struct timeline_item *item)
{
    *delivery = (struct delivery){.world = world,
                                  .item = item,
                                  .ticket = {.delivery = delivery},
                                  .node = SIM_NONE,
                                  .near = SIM_NONE,
                                  .timeout_ns = ORDER_TIMEOUT_NS,
                                  .silent_since = SIM_NEVER};
}

enum order_need delivery_need_of_vm(const struct world *world, uint32_t node, uint32_t vm)
{
    return world_is_group(world, node, vm) ? NEEDS_QUORUM : NEEDS_NODE;
}

/* Assigns the order its id and deadline, and begins to monitor it if it has an item. */
static void enlist(struct delivery *delivery)
{
    struct deliveries *all = delivery->world->timeline->deliveries;
    uint64_t now = (uint64_t)now_of(delivery);
    SIM_ASSERT(delivery->ticket.delivery == delivery); /* The struct must not have been copied. */
    SIM_ASSERT(delivery->ticket.id == 0);
    delivery->ticket.id = all->last_id = now > all->last_id ? now : all->last_id + 1;
    delivery->deadline = now_of(delivery) + delivery->timeout_ns;
    if (delivery->item != NULL) {
        *all->last = delivery;
        all->last = &delivery->next;
        timeline_look_soon(delivery->world->timeline);
    }
}

void delivery_follow(struct delivery *delivery, uint32_t node)
{
    SIM_ASSERT(node < delivery->world->scenario->node_count);
    if (delivery->ticket.id == 0) {
        enlist(delivery);
    }
    delivery->node = node;
    delivery->incarnation = incarnation_of(delivery->world, node);
}

void delivery_follow_controller(struct delivery *delivery, struct world_machine *controller)
{
    SIM_ASSERT(machine_runs(controller->machine));
    enlist(delivery);
    delivery->controller = controller;
    delivery->incarnation = machine_incarnation(controller->machine);
}

/* Returns whether the member that holds the order has quorum. If so, the order may have been
 * proposed, and its timeout restarts (D5). */
static bool note_quorum(struct delivery *delivery)
{
    if (!is_held(delivery) || !world_has_quorum(delivery->world, delivery->node)) {
        return false;
    }
    delivery->may_be_proposed = true;
    delivery->deadline = now_of(delivery) + delivery->timeout_ns;
    delivery->silent_since = SIM_NEVER;
    return true;
}

/* Calls the handler of an order that has arrived at the node. `data` is its `struct parcel`. */
static void unpack(struct world_machine *node, void *data)
{
    struct parcel *parcel = data;
    /* A hung node takes no orders (D6). */
    SIM_ASSERT(machine_is_on(node->machine) && !node->frozen);
    parcel->take(node, parcel->ticket, parcel->data);
}

static void send_parcel(const struct delivery *delivery, uint64_t cause)
{
    uint64_t before = sim_because(delivery->world->sim, cause);
    world_tell(delivery->world, delivery->node, unpack, delivery->parcel, delivery->parcel->bytes);
    (void)sim_because(delivery->world->sim, before);
}

/* Appends the order to the list of those that wait for a hung node to resume. It does not block. */
static void await_thaw(struct delivery *delivery)
{
    struct delivery **link = &delivery->world->timeline->deliveries->waiting;
    /* An order for a cluster goes to another member instead (D4). */
    SIM_ASSERT(!delivery->waits && delivery->stage != STAGE_FOR_CLUSTER);
    while (*link != NULL) {
        link = &(*link)->next_waiting;
    }
    *link = delivery;
    delivery->waits = true;
}

void deliveries_send_waiting(struct deliveries *all)
{
    struct delivery **link = &all->waiting;
    for (struct delivery *each = *link; each != NULL; each = *link) {
        if (all->world->nodes[each->node].frozen) {
            link = &each->next_waiting;
            continue;
        }
        *link = each->next_waiting;
        if (is_held(each) && !is_over(each)) {
            each->waits = false;
            send_parcel(each, each->item != NULL ? each->item->cause : sim_cause(all->world->sim));
        }
    }
}

void delivery_resend(struct delivery *delivery, uint32_t node)
{
    struct parcel *parcel = delivery->parcel;
    SIM_ASSERT(!delivery->has_ended);
    /* Only an order for a cluster is resent (D4). */
    SIM_ASSERT(delivery->ticket.attempt == 0 || delivery->stage == STAGE_FOR_CLUSTER);
    delivery_follow(delivery, node);
    delivery->silent_since = SIM_NEVER;
    if (delivery->stage == STAGE_FOR_CLUSTER) {
        (void)note_quorum(delivery);
    }
    delivery->ticket.attempt++;
    /* The node gets only 90% of the remaining time, because its clock may be slow. */
    delivery->ticket.timeout_ns = ((delivery->deadline - now_of(delivery)) / 10 * 9) + 1;
    parcel->ticket = delivery->ticket;
    if (delivery->world->nodes[node].frozen) {
        await_thaw(delivery);
    } else if (is_held(delivery)) {
        send_parcel(delivery, sim_cause(delivery->world->sim));
    }
}

void delivery_send(struct delivery *delivery, uint32_t node, order_taker *take, const void *data,
                   size_t bytes)
{
    SIM_ASSERT((delivery->stage == STAGE_FOR_CLUSTER ? delivery->near : node) != SIM_NONE);
    enlist(delivery);
    delivery->parcel = arena_alloc(&delivery->world->arena, sizeof *delivery->parcel + bytes);
    *delivery->parcel = (struct parcel){.take = take, .bytes = sizeof *delivery->parcel + bytes};
    memcpy(delivery->parcel->data, data, bytes);
    if (delivery->needs_near) {
        delivery->near_incarnation = incarnation_of(delivery->world, delivery->near);
    }
    if (node != SIM_NONE) {
        delivery_resend(delivery, node);
    }
}

/* ---- lost nodes (D2): each check returns the time until the next, or SIM_NEVER ---- */

/* Returns for how long `is_silent` has been true without interruption. */
static sim_time count_silence(struct delivery *delivery, bool is_silent)
{
    if (!is_silent || delivery->silent_since == SIM_NEVER) {
        delivery->silent_since = is_silent ? now_of(delivery) : SIM_NEVER;
    }
    return is_silent ? now_of(delivery) - delivery->silent_since : 0;
}

static bool is_removed(const struct world *world, uint32_t node)
{
    struct member_info member;
    return world->scenario->nodes[node].cluster != SIM_NONE &&
           world_member_info(world, node, &member) && member.state >= MEMBER_OUT;
}

static bool is_evicted(const struct world *world, uint32_t node)
{
    struct member_info member;
    return world_member_info(world, node, &member) && member.is_evicted;
}

bool delivery_is_written_off(const struct world *world, uint32_t node)
{
    return world->nodes[node].frozen && is_removed(world, node);
}

/* Returns whether the order should be resent to the member `contact` (D4). */
static bool is_better_member(struct delivery *delivery, uint32_t contact)
{
    const struct world *world = delivery->world;
    bool has_quorum = world_has_quorum(world, contact);
    if (!is_held(delivery) || count_silence(delivery, has_quorum) >= ORDER_SILENCE_NS) {
        return true;
    }
    return has_quorum &&
           (delivery_is_written_off(world, delivery->node) || is_evicted(world, delivery->node) ||
            delivery->deadline - now_of(delivery) <= ORDER_SILENCE_NS);
}

/* Checks an order that is not yet in the cluster database: resends it to a better member (D4),
 * or ends it at its timeout (D5). */
static sim_time look_for_member(struct delivery *delivery)
{
    const struct scenario *scenario = delivery->world->scenario;
    const char *cluster = scenario->clusters[scenario->nodes[delivery->near].cluster].name;
    if (note_quorum(delivery)) {
        return DELIVERY_LOOK_NS;
    }
    if (now_of(delivery) < delivery->deadline) {
        uint32_t contact = world_groups_contact(delivery->world, delivery->near);
        if (contact != SIM_NONE && is_better_member(delivery, contact)) {
            delivery_resend(delivery, contact);
        }
    } else if (delivery->may_be_proposed) {
        FINISH_AS(delivery, OUTCOME_IN_DOUBT,
                  REASON(NO_QUORUM, "%s lost its quorum, and may still carry the order out"),
                  cluster);
    } else {
        FINISH_AS(delivery, OUTCOME_FAILED, REASON(NO_QUORUM, "%s has no quorum"), cluster);
    }
    return DELIVERY_LOOK_NS;
}

/* Checks an order that is in the cluster database. It ends the order only if the cluster cannot
 * work on it, because a working cluster ends its orders itself, including stalled ones. */
static sim_time look_at_cluster(struct delivery *delivery)
{
    const struct world *world = delivery->world;
    if (now_of(delivery) < delivery->quiet_until) {
        return delivery->quiet_until - now_of(delivery);
    }
    uint32_t contact = world_groups_contact(world, delivery->near);
    sim_time limit = ORDER_TIMEOUT_NS;
    const char *obstacle =
        REASON(NO_QUORUM, "the cluster lost its quorum, and may still carry the order out");
    if (contact != SIM_NONE && world_has_quorum(world, contact)) {
        obstacle =
            delivery->hooks.obstacle != NULL ? delivery->hooks.obstacle(delivery, &limit) : NULL;
    }
    if (delivery->near_incarnation != 0 &&
        delivery->near_incarnation != incarnation_of(world, delivery->near)) {
        FINISH_AS(delivery, OUTCOME_FAILED, REASON(NODE_LOST, "%s %s"),
                  world->nodes[delivery->near].name,
                  world_how_node_went_off(world, delivery->near));
    } else if (count_silence(delivery, obstacle != NULL) >= limit) {
        FINISH_AS(delivery, OUTCOME_IN_DOUBT, "%s", obstacle);
    }
    return SIM_S;
}

static void take_power_loss(struct delivery *delivery)
{
    const char *node = delivery->world->nodes[delivery->node].name;
    const char *how = world_how_node_went_off(delivery->world, delivery->node);
    if (delivery->waits) {
        FINISH_AS(delivery, OUTCOME_FAILED, REASON(NODE_LOST, "%s %s"), node, how);
    } else if (delivery->stage == STAGE_COMMITS) {
        delivery->stage = STAGE_UNSETTLED;
    } else if (delivery->stage == STAGE_OPEN) {
        FINISH_AS(delivery, OUTCOME_IN_DOUBT,
                  REASON(NODE_LOST, "%s %s, and may have committed the order"), node, how);
    } else if (delivery->stage != STAGE_UNSETTLED && delivery->stage != STAGE_DURABLE) {
        FINISH_AS(delivery, OUTCOME_FAILED, REASON(NODE_LOST, "%s %s%s"), node, how,
                  delivery->remark != NULL ? delivery->remark : "");
    }
}

/* Returns what keeps the node from answering, or NULL if nothing does (D3). */
static const char *silence_of(const struct delivery *delivery, uint32_t node)
{
    const struct world *world = delivery->world;
    if (!machine_runs(world->nodes[node].machine)) {
        if (world->nodes[node].frozen) {
            return REASON(NODE_DOWN, "hung");
        }
        if (world->nodes[node].went_off != NULL) {
            return REASON(NODE_LOST, "went off");
        }
        return REASON(NODE_LOST, "lost power");
    }
    return delivery->need >= NEEDS_QUORUM && !world_has_quorum(world, node)
               ? REASON(NO_QUORUM, "lost quorum")
               : NULL;
}

/* Returns how long the order's node may be silent before the order is given up. */
static sim_time limit_of(const struct delivery *delivery, bool hangs, bool is_fenced)
{
    if (delivery->need == NEEDS_TO_LEAVE && !hangs) {
        return ORDER_TIMEOUT_NS + ORDER_SILENCE_NS;
    }
    /* After the commit point, the node's removal does not determine the result. */
    if (!is_fenced || delivery->stage == STAGE_COMMITS || delivery->stage == STAGE_UNSETTLED) {
        return ORDER_TIMEOUT_NS;
    }
    bool is_journaled =
        delivery->waits ? delivery->hooks.give_up != NULL : delivery->stage == STAGE_DURABLE;
    /* The hung node's VM fails over, so there is no need to wait. */
    return is_journaled && hangs ? 0 : ORDER_SILENCE_NS;
}

/* Ends an order whose node has been silent for too long. Fencing stops what a node does to VMs,
 * so such orders fail; the node may resume other orders after it rejoins, so they are in doubt. */
static void give_up(struct delivery *delivery, const struct world_machine *node, const char *why,
                    bool is_fenced)
{
    enum order_stage stage = delivery->stage;
    SIM_ASSERT(why != NULL || stage == STAGE_UNSETTLED);

    if (delivery->waits) {
        FINISH_AS(delivery, OUTCOME_FAILED, "%s %s, and %s", node->name, why,
                  is_fenced ? "its cluster removed it" : "the order was given up");
    } else if (stage == STAGE_COMMITS || stage == STAGE_UNSETTLED) {
        FINISH_AS(
            delivery, OUTCOME_IN_DOUBT,
            REASON(INTERRUPTED,
                   "it was interrupted at its commit, and no node has had the VM's disks since"));
    } else if (stage == STAGE_DURABLE && delivery->hooks.give_up != NULL) {
        delivery->hooks.give_up(delivery, why, is_fenced);
    } else if (stage == STAGE_DURABLE) {
        FINISH_AS(delivery, OUTCOME_IN_DOUBT,
                  REASON(NODE_DOWN,
                         "%s has %s for %d min; the order may still take effect if it comes back"),
                  node->name, node->frozen ? "hung" : "been down",
                  (int)(ORDER_TIMEOUT_NS / SIM_MINUTE));
    } else if (stage == STAGE_HALF_DONE) {
        FINISH_AS(delivery, OUTCOME_FAILED, "%s %s%s", node->name, why, delivery->remark);
    } else if (is_fenced && item_target_vm(timeline_scenario_item(delivery->item)) != SIM_NONE) {
        FINISH_AS(delivery, OUTCOME_FAILED, "%s %s, and its cluster removed it", node->name, why);
    } else if (stage == STAGE_PREPARES) {
        FINISH_AS(delivery, OUTCOME_FAILED, "%s %s, and the order was given up", node->name, why);
    } else {
        FINISH_AS(delivery, OUTCOME_IN_DOUBT, "%s %s, and may still carry the order out",
                  node->name, why);
    }
}

/* Checks an order that a single node holds, and gives it up if the node has been silent for too
 * long. */
static sim_time look_at_node(struct delivery *delivery)
{
    const struct world *world = delivery->world;
    if (!is_held(delivery)) {
        take_power_loss(delivery);
    }
    uint32_t node = delivery->stage == STAGE_DURABLE && delivery->hooks.awaited != NULL
                        ? delivery->hooks.awaited(delivery)
                        : delivery->node;
    const char *why = node != SIM_NONE && !delivery->has_ended ? silence_of(delivery, node) : NULL;
    bool is_silent = why != NULL || delivery->stage == STAGE_UNSETTLED;
    sim_time silent_ns = count_silence(delivery, is_silent);
    if (!is_silent) {
        return delivery->need == NEEDS_TO_LEAVE ? SIM_S : SIM_NEVER;
    }
    bool is_fenced = delivery->need != NEEDS_NODE && is_removed(world, node);
    sim_time left_ns = limit_of(delivery, world->nodes[node].frozen, is_fenced) - silent_ns;
    if (left_ns <= 0) {
        give_up(delivery, &world->nodes[node], why, is_fenced);
    }
    return left_ns > 0 && left_ns < DELIVERY_LOOK_NS ? left_ns : DELIVERY_LOOK_NS;
}

static sim_time look_at_controller(struct delivery *delivery)
{
    const struct world_machine *controller = delivery->controller;
    if (!machine_is_on(controller->machine) ||
        machine_incarnation(controller->machine) != delivery->incarnation) {
        FINISH_AS(delivery, OUTCOME_FAILED, REASON(STORAGE_OFFLINE, "%s lost power"),
                  controller->name);
    } else if (count_silence(delivery, controller->frozen) >= ORDER_SILENCE_NS) {
        FINISH_AS(delivery, OUTCOME_FAILED,
                  REASON(STORAGE_OFFLINE, "%s hung, and the order was given up"), controller->name);
    }
    return controller->frozen ? DELIVERY_LOOK_NS : SIM_NEVER;
}

/* Checks the progress of an open order, which may end it. Returns the time until the next check, or
 * SIM_NEVER if none has to be scheduled. */
static sim_time look_at(struct delivery *delivery)
{
    if (delivery->pending_records > 0) {
        return SIM_NEVER; /* Another check follows when the records are processed. */
    }
    if (delivery->controller != NULL) {
        return look_at_controller(delivery);
    }
    if (delivery->stage == STAGE_FOR_CLUSTER) {
        return look_for_member(delivery);
    }
    return delivery->stage == STAGE_IN_CLUSTER ? look_at_cluster(delivery) : look_at_node(delivery);
}

void deliveries_look(struct deliveries *all)
{
    struct sim *sim = all->world->sim;
    uint64_t before = sim_cause(sim);
    sim_time soonest = SIM_NEVER;
    deliveries_send_waiting(all);
    struct delivery **link = &all->first;
    for (struct delivery *each = *link; each != NULL; each = *link) {
        if (is_over(each)) {
            *link = each->next;
            if (each->next == NULL) {
                all->last = link;
            }
            continue;
        }
        sim_because_also(sim, each->item->cause);
        sim_time wait_ns = look_at(each);
        (void)sim_because(sim, before);
        SIM_ASSERT(wait_ns > 0);
        soonest = min_i64(soonest, wait_ns);
        link = &each->next;
    }
    SIM_ASSERT(all->last == link);
    if (soonest != SIM_NEVER) {
        sim_event_arm(sim, all->event, sim_now(sim) + soonest);
    } else {
        sim_event_cancel(sim, all->event);
    }
}

/* ---- creation and events ---- */

static void on_due(void *all)
{
    deliveries_look(all);
}

/* Schedules a check when a node loses quorum while an order needs quorum. */
static void on_quorum(void *context, const struct record *record)
{
    const struct deliveries *all = context;
    const struct cluster_quorum_fields *said = record_fields(record);
    const struct delivery *each = all->first;
    while (each != NULL && (each->need != NEEDS_QUORUM || each->stage == STAGE_FOR_CLUSTER)) {
        each = each->next;
    }
    if (said->has == 0 && each != NULL) {
        sim_event_arm(all->world->sim, all->event, sim_now(all->world->sim));
    }
}

struct deliveries *deliveries_new(struct world *world)
{
    struct deliveries *all = arena_alloc(&world->arena, sizeof *all);
    *all =
        (struct deliveries){.world = world,
                            .last = &all->first,
                            .event = sim_event_new(world->sim, world->control_origin, on_due, all)};
    recorder_listen(world->recorder,
                    recorder_kind_find(world->recorder, members_record_kinds[CLUSTER_QUORUM].name),
                    on_quorum, all);
    return all;
}

void deliveries_close(struct deliveries *all)
{
    all->first = all->waiting = NULL;
    sim_event_free(all->world->sim, all->event);
}
