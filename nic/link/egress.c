/* nic/link/egress.c - the queues in front of a link, and the turns in which they send. */
#include "nic/link/egress.h"

#include "nic/link/egress_meter.h"
#include "nic/link/link_private.h"
#include "nic/link/undivided.h"
#include "nic/net_records.h"
#include "nic/trains.h"
#include "sim/basics.h"
#include "sim/chance.h"
#include "sim/kernel/tally.h"

#include <stdlib.h>

/* A turn is as large as a segmentation offload packet, unless sending it would take longer than
 * a quarter of the link's `patience_ns`, or longer than a millisecond at the queue's maximum
 * rate. */
#define TURN_BYTES_MAX   65536u
#define FULL_FRAME_BYTES 1538u
#define SLACK_TURNS      8
/* How long one sender must have been alone on a busy link before scheduling ends. */
#define ALONE_NS (10 * SIM_MS)
#define BUCKETS  64u
/* The limit on queues, since a guest can invent source addresses. Further addresses share one
 * queue. */
#define QUEUES_MAX 4096u
#define NO_SOURCE  ((struct mac){UINT64_MAX})

struct egress_queue {
    struct fair_queue fair; /* Must be first, so that a leaf can be cast to its egress_queue. */
    struct egress *egress;
    struct egress_queue *chain;
    uint64_t key;
    struct frame *first, *last;
    uint64_t frame_bytes;
    /* The bytes of queued frames that must be sent before the next sender's turn. */
    uint64_t ahead_bytes;
    struct wait_list first_senders, senders;
    uint32_t sender_count;
    uint64_t turns; /* The number of turns given to members of `senders`. */
};

/* Cached parameters of a turn, derived from the link's rate and `patience_ns`. */
struct turn_size {
    uint64_t rate_bps;
    sim_time patience_ns;
    uint64_t bytes;
    sim_time room_ns;  /* The link is given more frames while its backlog is at most this long. */
    sim_time slack_ns; /* The slack passed to fair_queue_charge. */
};

struct egress {
    struct egress_bypass bypass;
    struct net *net;
    struct wire_pace *pace;
    struct mac host;
    const struct qos_policy *policy;
    enum qos_site site;
    bool tags;
    egress_chooser *choose;
    void *team;

    struct turn_size turn_size; /* A cache; read it through turn_size(). */
    /* The turn that is running. */
    struct egress_sender *sender;
    struct egress_queue *sender_queue;
    uint64_t sender_bytes;
    bool dispatching;

    uint32_t event;
    sim_time event_at;
    uint32_t frames_waiting, senders_waiting;
    uint32_t train_frames_waiting;
    uint64_t frame_bytes;
    /* Contention detection (E1): the flow that last found the link busy, the time until which it
     * counts as waiting, and the last time that it had a competitor. */
    uint64_t last_flow;
    sim_time last_flow_until, contended_at;
    /* A leaky bucket of the frames that overtook `last_flow`, kept as the time at which it is
     * empty. */
    sim_time passed_until;

    struct fair_queue groups[QOS_GROUPS]; /* QOS_NO_GROUP is the root */
    struct egress_queue *buckets[BUCKETS];
    uint32_t queue_count;
    struct chance overflow;
    uint64_t overflows;
    struct egress_meter meter;
};

/* ---- queues --------------------------------------------------------------------------------- */

static bool at_switch(const struct egress *egress)
{
    return egress->site == QOS_AT_PRIORITY_SWITCH || egress->site == QOS_AT_WEIGHTED_SWITCH;
}

static struct qos_flow flow_of(const struct egress *egress, const struct frame *frame)
{
    return at_switch(egress) ? qos_flow_on_wire(egress->policy, frame)
                             : qos_flow_at_host(frame, frame->source, egress->host);
}

static uint64_t frame_cost(const struct frame *frame)
{
    return frame->wire_bytes + ETH_OVERHEAD_BYTES;
}

static sim_time sending_ns(const struct egress *egress, uint64_t bytes)
{
    return (sim_time)link_work_ns(egress->bypass.link, bytes * 8 * NS_PER_S);
}

/* Returns the hash chain pointer to the queue with `key`. It holds NULL if there is no such
 * queue. */
static struct egress_queue **slot_of(struct egress *egress, uint64_t key)
{
    struct egress_queue **slot = &egress->buckets[key % BUCKETS];
    while (*slot != NULL && (*slot)->key != key) {
        slot = &(*slot)->chain;
    }
    return slot;
}

/* Returns the flow's queue, creating it if necessary. */
static struct egress_queue *queue_of(struct egress *egress, const struct qos_flow *flow)
{
    struct qos_place place = qos_place(egress->policy, egress->site, flow);
    struct egress_queue **slot = slot_of(egress, place.key);
    if (*slot == NULL && egress->queue_count >= QUEUES_MAX && flow->traffic == QOS_VMS) {
        place.key = NO_SOURCE.v;
        slot = slot_of(egress, place.key);
    }
    if (*slot == NULL) {
        struct egress_queue *queue = checked_calloc(1, sizeof *queue);
        fair_queue_init(&queue->fair, &egress->groups[place.group], place.share);
        queue->egress = egress;
        queue->key = place.key;
        wait_list_init(&queue->first_senders);
        wait_list_init(&queue->senders);
        egress->queue_count++;
        *slot = queue;
    }
    return *slot;
}

/* Returns the scheduler of the team member that carries the flow, or `egress` if there is no
 * team. */
static struct egress *member_for(struct egress *egress, const struct qos_flow *flow)
{
    if (egress->choose != NULL) {
        egress = egress->choose(egress->team, flow);
        trains_touch_wire(egress->pace);
    }
    return egress;
}

/* Marks the queue as active or idle, according to whether frames or senders wait in it. */
static void note_backlog(struct egress_queue *queue)
{
    fair_queue_set_active(&queue->fair, queue->first != NULL || queue->sender_count > 0);
}

/* Schedules dispatch for `at` or for when the link is free, whichever is later, unless dispatch
 * is running or due earlier. */
static void arm(struct egress *egress, sim_time at)
{
    at = at > egress->pace->busy_until ? at : egress->pace->busy_until;
    if (at < egress->event_at && !egress->dispatching) {
        egress->event_at = at;
        sim_event_arm(egress->net->sim, egress->event, at);
    }
}

static void begin_waiting(struct egress_queue *queue, enum qos_class traffic)
{
    struct egress *egress = queue->egress;
    trains_disturb_wire(egress->pace);
    egress_meter_wait(&egress->meter, traffic, true);
    fair_queue_set_active(&queue->fair, true);
    arm(egress, sim_now(egress->net->sim));
}

/* Returns whether the frame would overflow the queue. The limit is raised by a random amount of
 * up to two frames, for the reason given in nic/link/link.h, L5. */
static bool is_full(struct egress_queue *queue, const struct frame *frame, uint64_t *cause)
{
    struct egress *egress = queue->egress;
    uint64_t limit = link_queue_limit(egress->bypass.link, cause);
    uint64_t bytes = queue->frame_bytes + frame_cost(frame);
    return limit != 0 && bytes > limit &&
           bytes >
               limit + chance_below(egress->overflow, egress->overflows++, 2 * frame_cost(frame));
}

static void push_frame(struct egress_queue *queue, struct frame *frame, enum qos_class traffic)
{
    frame->next = NULL;
    *(queue->first != NULL ? &queue->last->next : &queue->first) = frame;
    queue->last = frame;
    queue->frame_bytes += frame_cost(frame);
    queue->egress->frame_bytes += frame_cost(frame);
    queue->egress->frames_waiting++;
    queue->egress->train_frames_waiting += frame->of_train;
    begin_waiting(queue, traffic);
}

static struct frame *pop_frame(struct egress_queue *queue, enum qos_class *traffic)
{
    struct egress *egress = queue->egress;
    struct frame *frame = queue->first;
    uint64_t cost = frame_cost(frame);
    SIM_ASSERT(queue->frame_bytes >= cost);
    queue->first = frame->next;
    queue->frame_bytes -= cost;
    queue->ahead_bytes -= cost < queue->ahead_bytes ? cost : queue->ahead_bytes;
    egress->frame_bytes -= cost;
    egress->frames_waiting--;
    egress->train_frames_waiting -= frame->of_train;
    *traffic = flow_of(egress, frame).traffic;
    egress_meter_wait(&egress->meter, *traffic, false);
    return frame;
}

static struct egress_sender *next_sender(const struct egress_queue *queue)
{
    struct egress_sender *sender = wait_list_next(&queue->first_senders);
    return sender != NULL ? sender : wait_list_next(&queue->senders);
}

static void remove_sender(struct egress_sender *sender)
{
    struct egress_queue *queue = sender->queue;
    SIM_ASSERT(queue->sender_count > 0);
    wait_list_remove(&sender->neighbours);
    sender->queue = NULL;
    queue->sender_count--;
    queue->egress->senders_waiting--;
    egress_meter_wait(&queue->egress->meter, sender->flow.traffic, false);
}

/* ---- starting and ending scheduling (E1) ---- */

/* Starts scheduling the link, so that no frame bypasses the scheduler. */
static void step_in(struct egress *egress)
{
    egress->pace->scheduled = true;
    egress->bypass.source = NO_SOURCE;
    egress->contended_at = sim_now(egress->net->sim);
}

/* Ends scheduling if E1 allows it. Returns whether it did. */
static bool stand_aside(struct egress *egress, sim_time now)
{
    sim_time busy_until = egress->pace->busy_until;
    if (egress->pace->configured || egress->frames_waiting > 0 || egress->senders_waiting > 1 ||
        (busy_until >= now && now - egress->contended_at < ALONE_NS)) {
        return false;
    }
    egress->pace->scheduled = false;
    egress->last_flow_until = 0;
    return true;
}

static void pause_meter(struct egress *egress, sim_time now)
{
    sim_time busy_until = egress->pace->busy_until;
    egress_meter_pause(&egress->meter, busy_until < now ? busy_until : now);
}

bool egress_contends(struct egress *egress, const struct egress_sender *sender)
{
    if (sender->flow.hash != egress->last_flow &&
        sim_now(egress->net->sim) < egress->last_flow_until) {
        step_in(egress);
        return true;
    }
    egress->last_flow = sender->flow.hash;
    egress->last_flow_until = egress->pace->busy_until;
    /* Frames of other virtual ports now reach the scheduler. */
    egress->bypass.source = sender->source;
    return false;
}

/* Accounts for a frame that overtakes the waiting connection. Starts scheduling if such frames
 * take more than a quarter of the link. */
static void note_passing(struct egress *egress, uint64_t bytes, sim_time now)
{
    if (egress->passed_until - now > ALONE_NS) {
        step_in(egress);
        return;
    }
    egress->passed_until =
        (egress->passed_until > now ? egress->passed_until : now) + 4 * sending_ns(egress, bytes);
}

void egress_note_short(struct egress *egress, const struct egress_sender *sender, uint32_t bytes)
{
    sim_time now = sim_now(egress->net->sim);
    if (sender->flow.hash != egress->last_flow && now < egress->last_flow_until &&
        mac_same(sender->source, egress->bypass.source)) {
        note_passing(egress, bytes + ETH_BYTES_MIN + ETH_OVERHEAD_BYTES, now);
    }
}

/* ---- turns ---------------------------------------------------------------------------------- */

static __attribute__((noinline)) void size_turns(struct egress *egress)
{
    struct turn_size *size = &egress->turn_size;
    size->rate_bps = egress->bypass.link->rate_bps;
    size->patience_ns = egress->pace->patience_ns;
    uint64_t bytes = size->rate_bps / 8000 * (uint64_t)size->patience_ns / (4 * SIM_MS);
    size->bytes = at_switch(egress) ? 0 : bytes < TURN_BYTES_MAX ? bytes : TURN_BYTES_MAX;
    size->room_ns = sending_ns(egress, size->bytes / 2);
    size->slack_ns = SLACK_TURNS * sending_ns(egress, size->bytes + FULL_FRAME_BYTES);
}

static inline const struct turn_size *turn_size(struct egress *egress)
{
    if (SIM_UNLIKELY(egress->turn_size.rate_bps != egress->bypass.link->rate_bps ||
                     egress->turn_size.patience_ns != egress->pace->patience_ns)) {
        size_turns(egress);
    }
    return &egress->turn_size;
}

/* Returns how many bytes the queue may send in one turn, at least 1. A maximum rate of the queue or
 * an ancestor limits this to what it allows in a millisecond. */
static uint64_t turn_bytes(const struct egress_queue *queue)
{
    uint64_t bytes = turn_size(queue->egress)->bytes;
    for (const struct fair_queue *fair = &queue->fair; fair != NULL; fair = fair->parent) {
        if (fair->share.maximum_bps > 0 && fair->share.maximum_bps / 8000 < bytes) {
            bytes = fair->share.maximum_bps / 8000;
        }
    }
    return bytes > 0 ? bytes : 1;
}

/* Returns whether the link's backlog is short enough to add frames. The backlog is kept short
 * because frames on the link can no longer be overtaken. */
static inline bool link_has_room(struct egress *egress, sim_time now)
{
    return egress->pace->busy_until - now <= turn_size(egress)->room_ns;
}

/* Accounts for sent bytes in the fair queue, and tells the meter if a maximum rate now holds the
 * queue back. */
static void charge(struct egress_queue *queue, enum qos_class traffic, uint64_t bytes)
{
    struct egress *egress = queue->egress;
    sim_time now = sim_now(egress->net->sim);
    fair_queue_charge(&queue->fair, bytes, now, turn_size(egress)->slack_ns);
    const struct fair_queue *cap = fair_queue_capped_by(&queue->fair, now);
    if (cap != NULL) {
        egress_meter_capped(&egress->meter, traffic, cap);
    }
}

/* Lets the sender send in its turn. Returns the bytes that went to the link. */
static uint64_t call_sender(struct egress_queue *queue, struct egress_sender *sender)
{
    struct egress *egress = queue->egress;
    remove_sender(sender);
    if (sender->credit_bytes <= 0) {
        sender->credit_bytes = (int64_t)turn_bytes(queue);
        queue->turns += !sender->goes_first;
        sender->last_turn = queue->turns;
    }
    egress->sender = sender;
    egress->sender_queue = queue;
    egress->sender_bytes = 0;
    sender->in_turn = true;
    sender->send(sender->context);
    sender->in_turn = false;
    egress->sender = NULL;
    queue->ahead_bytes = queue->frame_bytes;
    return egress->sender_bytes;
}

/* Gives the queue one turn: sends its frames first, and then calls its next sender. */
static void take_turn(struct egress_queue *queue)
{
    struct egress *egress = queue->egress;
    enum qos_class traffic = QOS_MANAGEMENT;
    uint64_t bytes = 0, bytes_max = turn_bytes(queue);
    while (queue->first != NULL && bytes < bytes_max) {
        struct frame *frame = pop_frame(queue, &traffic);
        bytes += frame_cost(frame);
        egress_meter_sent(&egress->meter, traffic, frame_cost(frame));
        link_send(egress->bypass.link, frame);
    }
    struct egress_sender *sender = next_sender(queue);
    if (sender != NULL && queue->ahead_bytes == 0) {
        traffic = sender->flow.traffic;
        uint64_t sent = call_sender(queue, sender);
        egress_meter_sent(&egress->meter, traffic, sent);
        bytes += sent;
    }
    charge(queue, traffic, bytes);
    note_backlog(queue);
}

static struct egress_queue *pick(struct egress *egress, sim_time now, sim_time *retry)
{
    return (struct egress_queue *)fair_queue_pick(&egress->groups[QOS_NO_GROUP], now, retry);
}

/* Handles the scheduler's event: gives out turns while the link has room. */
static void dispatch(void *context)
{
    sim_event_is("frames that queue for their share of a link");
    struct egress *egress = context;
    const struct fair_queue *root = &egress->groups[QOS_NO_GROUP];
    sim_time now = sim_now(egress->net->sim);
    sim_time next = now;

    trains_disturb_wire(egress->pace);
    egress->event_at = SIM_NEVER;

    if (root->active && stand_aside(egress, now)) {
        struct egress_sender *last = next_sender(pick(egress, now, &next));
        egress_withdraw(last);
        pause_meter(egress, now);
        last->send(last->context);
        return;
    }

    egress->dispatching = true;
    while (root->active && link_has_room(egress, now)) {
        sim_time retry = SIM_NEVER;
        struct egress_queue *queue = pick(egress, now, &retry);
        if (queue == NULL) {
            next = retry;
            break;
        }
        take_turn(queue);
    }
    egress->dispatching = false;

    if (root->active) {
        arm(egress, next);
    }
}

/* ---- senders -------------------------------------------------------------------------------- */

void egress_wait(struct egress *egress, struct egress_sender *sender)
{
    SIM_ASSERT(egress->pace->scheduled);
    if (!mac_same(sender->source, egress->host)) {
        sender->flow.traffic = QOS_VMS;
        sender->flow.vm = sender->source;
    }
    egress = member_for(egress, &sender->flow);
    if (sender->flow.hash != egress->last_flow) {
        egress->last_flow = sender->flow.hash;
        egress->contended_at = sim_now(egress->net->sim);
    }
    struct egress_queue *queue = queue_of(egress, &sender->flow);
    bool missed_a_round = queue->turns - sender->last_turn > queue->sender_count;
    if (missed_a_round) {
        sender->credit_bytes = 0;
    }
    sender->goes_first = missed_a_round || sender->credit_bytes > 0;
    sender->queue = queue;
    struct wait_list *list = sender->goes_first ? &queue->first_senders : &queue->senders;
    wait_list_append(list, &sender->neighbours, sender);
    queue->sender_count++;
    egress->senders_waiting++;
    begin_waiting(queue, sender->flow.traffic);
}

void egress_withdraw(struct egress_sender *sender)
{
    struct egress_queue *queue = sender->queue;
    if (queue != NULL) {
        trains_disturb_wire(queue->egress->pace);
        remove_sender(sender);
        note_backlog(queue);
    }
}

/* ---- frames --------------------------------------------------------------------------------- */

/* Returns whether the frame has the source MAC of the sender whose turn is running. */
static bool is_of_turn(const struct egress *egress, const struct frame *frame)
{
    return egress->sender != NULL && mac_same(frame->source, egress->sender->source);
}

static void send_in_turn(struct egress *egress, struct frame *frame)
{
    egress->sender->credit_bytes -= (int64_t)frame_cost(frame);
    if (SIM_UNLIKELY(egress->sender_queue->first != NULL)) {
        /* Keeps the order (E4). */
        push_frame(egress->sender_queue, frame, flow_of(egress, frame).traffic);
        return;
    }
    egress->sender_bytes += frame_cost(frame);
    link_send(egress->bypass.link, frame);
}

/* Returns whether the link's backlog is far beyond `patience_ns`. Senders that respect that
 * limit never cause this, but the network stack of a PC guest can. */
static bool is_flooded(const struct egress *egress, sim_time now)
{
    const uint64_t two_jumbo_frames_bytes = 18000;
    sim_time beyond_ns = egress->pace->busy_until - now - 2 * egress->pace->patience_ns;
    return beyond_ns > 0 && beyond_ns > sending_ns(egress, two_jumbo_frames_bytes);
}

/* Starts or ends scheduling as needed (E1). Returns whether the frame goes straight to the link. */
static bool bypasses(struct egress *egress, const struct frame *frame, sim_time now)
{
    if (!egress->pace->scheduled) {
        if (is_flooded(egress, now)) {
            step_in(egress);
        } else if (now < egress->last_flow_until) {
            note_passing(egress, frame_cost(frame), now);
        } else {
            egress->bypass.source = frame->source;
        }
    } else if (!egress->groups[QOS_NO_GROUP].active && stand_aside(egress, now)) {
        pause_meter(egress, now);
    }
    return !egress->pace->scheduled;
}

static void send_out_of_turn(struct egress *egress, struct frame *frame,
                             const struct qos_flow *flow)
{
    sim_time now = sim_now(egress->net->sim);
    struct egress_queue *queue = queue_of(egress, flow);
    uint64_t cause = 0;
    if (!egress->groups[QOS_NO_GROUP].active && link_has_room(egress, now) &&
        fair_queue_capped_by(&queue->fair, now) == NULL) {
        egress_meter_sent(&egress->meter, flow->traffic, frame_cost(frame));
        charge(queue, flow->traffic, frame_cost(frame));
        link_send(egress->bypass.link, frame);
    } else if (is_full(queue, frame, &cause)) {
        if (frame->of_train && frame->payload_bytes > 0) {
            trains_stop_on_wire(egress->pace); /* A train cannot have a gap (nic/trains.h R4). */
        }
        link_refuse(egress->bypass.link, frame, cause, NET_LOST_IN_QUEUE);
    } else {
        push_frame(queue, frame, flow->traffic);
    }
}

static __attribute__((noinline)) void classify_and_send(struct egress *egress, struct frame *frame)
{
    if (bypasses(egress, frame, sim_now(egress->net->sim))) {
        link_send(egress->bypass.link, frame);
        return;
    }
    struct qos_flow flow = flow_of(egress, frame);
    if (egress->tags) {
        qos_tag(egress->policy, frame);
    }
    egress = member_for(egress, &flow);
    if (is_of_turn(egress, frame)) {
        send_in_turn(egress, frame);
    } else {
        send_out_of_turn(egress, frame, &flow);
    }
}

static __attribute__((noinline)) void send_undivided(struct egress *egress, struct frame *frame)
{
    if (egress->tags) {
        qos_tag(egress->policy, frame);
    }
    if (egress->choose != NULL) {
        const struct qos_flow flow = flow_of(egress, frame);
        egress = egress->choose(egress->team, &flow);
    }
    link_send(egress->bypass.link, frame);
}

void egress_schedule(struct egress *egress, struct frame *frame)
{
    if (SIM_UNLIKELY(egress->bypass.link->undivided != NULL) && frame_is_undivided(frame)) {
        send_undivided(egress, frame);
    } else if (is_of_turn(egress, frame) && !egress->pace->configured) {
        send_in_turn(egress, frame);
    } else {
        classify_and_send(egress, frame);
    }
}

static void receive(void *context, struct frame *frame)
{
    egress_send(context, frame);
}

struct frame_sink egress_entrance(struct link *link)
{
    struct egress *egress = link_pace(link)->egress;
    return egress != NULL ? (struct frame_sink){receive, egress} : link_entrance(link);
}

void egress_lose_frames(struct egress *egress, uint64_t cause, const char *reason)
{
    for (uint32_t i = 0; i < BUCKETS; i++) {
        for (struct egress_queue *queue = egress->buckets[i]; queue != NULL; queue = queue->chain) {
            while (queue->first != NULL) {
                enum qos_class traffic;
                link_refuse(egress->bypass.link, pop_frame(queue, &traffic), cause, reason);
            }
            note_backlog(queue);
        }
    }
    SIM_ASSERT(egress->frames_waiting == 0);
}

/* ---- trains ---- */

bool egress_find_lane(struct egress *egress, const struct egress_sender *sender,
                      const struct frame *frame, struct egress_lane *lane)
{
    struct qos_flow flow = flow_of(egress, frame);
    struct frame tagged = *frame;
    if (egress->tags) {
        qos_tag(egress->policy, &tagged);
    }
    egress = member_for(egress, &flow);
    *lane = (struct egress_lane){
        .link = egress->bypass.link, .traffic = flow.traffic, .tag = tagged.vlan_tag};
    if (!egress->pace->configured) {
        return true;
    }
    lane->queue = *slot_of(egress, qos_place(egress->policy, egress->site, &flow).key);
    return lane->queue != NULL && (sender->queue == NULL || sender->queue == lane->queue);
}

bool egress_lane_is_clear(const struct egress_lane *lane, uint32_t bytes, sim_time gap_ns)
{
    struct egress *egress = lane->queue->egress;
    sim_time now = sim_now(egress->net->sim);
    return !egress->groups[QOS_NO_GROUP].active && link_has_room(egress, now) &&
           fair_queue_allows(&lane->queue->fair, bytes + ETH_OVERHEAD_BYTES, now, gap_ns);
}

bool egress_lane_is_untimed(const struct egress_lane *lane)
{
    const struct egress_queue *queue = lane->queue;
    return queue == NULL ||
           (fair_queue_is_untimed(&queue->fair) && queue->egress->meter.counts_since != SIM_NEVER);
}

uint32_t egress_lane_passed(const struct egress_lane *lane, uint32_t bytes, uint32_t count)
{
    uint64_t cost = bytes + ETH_OVERHEAD_BYTES;
    if (!fair_queue_charge_untimed(&lane->queue->fair, cost, count)) {
        charge(lane->queue, lane->traffic, cost);
        count = 1;
    }
    egress_meter_sent(&lane->queue->egress->meter, lane->traffic, count * cost);
    return count;
}

sim_time egress_lane_capped_until(const struct egress_lane *lane)
{
    const struct fair_queue *cap =
        lane->queue != NULL ? fair_queue_capped_by(&lane->queue->fair, 0) : NULL;
    return cap != NULL ? cap->maximum_due : 0;
}

uint64_t egress_held_bytes_max(struct egress *egress)
{
    return egress->frame_bytes + turn_size(egress)->bytes;
}

uint32_t egress_event(const struct egress *egress)
{
    return egress->event;
}

bool egress_holds_frames(const struct egress *egress)
{
    return egress->frames_waiting > 0;
}

uint32_t egress_waiting(const struct egress *egress)
{
    return egress->senders_waiting + egress->frames_waiting - egress->train_frames_waiting;
}

bool egress_turn_is_direct(const struct egress *egress, const struct egress_sender *sender)
{
    return egress->sender == sender && egress->sender_queue->first == NULL;
}

void egress_sent_in_turn(struct egress *egress, uint64_t bytes)
{
    egress->sender->credit_bytes -= (int64_t)bytes;
    egress->sender_bytes += bytes;
}

bool egress_is_alone(const struct egress *egress, const struct egress_sender *sender)
{
    return egress->last_flow == sender->flow.hash;
}

void egress_found_busy(struct egress *egress, sim_time until)
{
    egress->last_flow_until = until;
}

/* ---- creation and destruction ---- */

struct egress *egress_new(struct net *net, const struct egress_options *options)
{
    static const struct qos_policy equal_shares;
    uint32_t origin = link_origin(options->link);
    struct egress *egress = checked_malloc(sizeof *egress);
    *egress = (struct egress){
        .bypass = {options->host, options->link},
        .net = net,
        .pace = link_share_pace(options->link),
        .host = options->host,
        .policy = options->policy != NULL ? options->policy : &equal_shares,
        .site = options->site,
        .event = sim_event_new(net->sim, origin, dispatch, egress),
        .event_at = SIM_NEVER,
        .overflow =
            chance_key(sim_seed(net->sim), "egress.overflow", sim_origin_path(net->sim, origin)),
    };

    struct fair_queue *root = &egress->groups[QOS_NO_GROUP];
    fair_queue_init(root, NULL, (struct fair_share){0});
    for (enum qos_group group = QOS_GROUP_VMS; group < QOS_GROUPS; group++) {
        fair_queue_init(&egress->groups[group], root,
                        qos_group_share(egress->policy, egress->site, group));
    }

    egress_meter_init(&egress->meter, net, options->link);
    egress->pace->egress = egress;
    if (options->link->undivided != NULL && options->site == QOS_AT_HOST) {
        options->link->undivided->policy = options->policy;
    }
    if (options->policy != NULL) {
        egress->tags = !at_switch(egress);
        egress->pace->configured = true;
        step_in(egress);
    }
    return egress;
}

void egress_join_team(struct egress *egress, egress_chooser *choose, void *context)
{
    egress->choose = choose;
    egress->team = context;
    egress->pace->configured = true;
    step_in(egress);
}

void egress_record_shares(struct egress *egress)
{
    egress_meter_flush(&egress->meter);
}

void egress_free(struct egress *egress)
{
    SIM_ASSERT(egress->senders_waiting == 0);
    for (uint32_t i = 0; i < BUCKETS; i++) {
        while (egress->buckets[i] != NULL) {
            struct egress_queue *queue = egress->buckets[i];
            while (queue->first != NULL) {
                enum qos_class traffic;
                net_free_frame(egress->net, pop_frame(queue, &traffic));
            }
            egress->buckets[i] = queue->chain;
            free(queue);
        }
    }
    egress_meter_close(&egress->meter);
    sim_event_free(egress->net->sim, egress->event);
    free(egress);
}
