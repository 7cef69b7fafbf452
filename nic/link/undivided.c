#include "nic/link/undivided.h"

#include "nic/link/link_private.h"
#include "nic/trains.h"
#include "sim/basics.h"
#include "sim/kernel/tally.h"

#include <stdlib.h>

#define WHOLE 1000U
/* The interval between rate adjustments. It is long because each change of rate stops the link's
 * trains. */
#define REPAY_EVERY_NS (250 * SIM_MS)
#define REPAY_NS       (2 * REPAY_EVERY_NS)
#define TAKEN_STEP     10U
#define TURN_BYTES     65536U
#define FULL_BYTES     1400U
#define CONTENDS_NS    (10 * SIM_MS)
#define SHARE_MAX      990U
#define LOOK_EVERY_NS  (100 * SIM_MS)

/* ---- sharing the link (U2, U3) ---- */

/* Periodically adjusts the rate of the divided traffic, to deduct the link time in `owed_ns`
 * (U3). */
static void repay(void *context)
{
    struct undivided *lane = context;
    struct sim *sim = lane->link->net->sim;
    lane->owed_ns = max_i64(lane->owed_ns - (REPAY_EVERY_NS / WHOLE * lane->taken), 0);
    const sim_time wanted = lane->owed_ns / (REPAY_NS / WHOLE) / TAKEN_STEP * TAKEN_STEP;
    const uint32_t taken = wanted < lane->share ? (uint32_t)wanted : lane->share;
    if (taken != lane->taken) {
        lane->taken = taken;
        link_apply_rate(lane->link, lane->rate_bps - (lane->rate_bps * taken / WHOLE));
    }
    if (taken > 0) {
        sim_event_arm(sim, lane->repay_event, sim_now(sim) + REPAY_EVERY_NS);
    }
}

/* Returns the share of the link, in thousandths, that a class gets when it competes with divided
 * traffic. The divided traffic is assumed to be a migration, since migrations are what saturates
 * links. */
static uint32_t share_of(const struct undivided *lane, enum qos_class traffic)
{
    if (lane->policy == NULL) {
        return WHOLE / 2;
    }
    const struct fair_share *own = &lane->policy->classes[traffic].share;
    const struct fair_share *rival = &lane->policy->classes[QOS_MIGRATION].share;
    const sim_time other = max_i64(lane->policy->other.share.weight, 1);
    const sim_time weight = own->weight > 0 ? own->weight : other;
    sim_time share = WHOLE * weight / (weight + (rival->weight > 0 ? rival->weight : other));
    if (own->weight + rival->weight == 0 && own->priority != rival->priority) {
        share = own->priority > rival->priority ? WHOLE : 0;
    }
    share = max_i64(share, (sim_time)(own->minimum_bps * WHOLE / lane->rate_bps));
    return share > SHARE_MAX ? SHARE_MAX : (uint32_t)max_i64(share, WHOLE - SHARE_MAX);
}

/* Measures the link's utilization by divided traffic, at most once per LOOK_EVERY_NS. */
static void look_at_rivals(struct undivided *lane, sim_time now)
{
    const struct link *link = lane->link;
    if (now - lane->looked_at < LOOK_EVERY_NS) {
        return;
    }
    trains_touch_wire(&link->pace);
    const sim_time busy_ns = link->statistics.busy_ns - max_i64(link->pace.busy_until - now, 0);
    const sim_time used =
        max_i64(busy_ns - lane->looked_busy_ns, 0) / ((now - lane->looked_at) / WHOLE);
    lane->rivalry = (uint32_t)(used < WHOLE ? used : WHOLE);
    lane->looked_at = now;
    lane->looked_busy_ns = busy_ns;
}

/* Estimates how long a frame waits behind divided traffic at a sender whose link is busy. On a
 * scheduled link it waits for the rest of a turn, and otherwise for the backlog that TCP keeps
 * on the link (nic/link/egress.h, E1). */
static sim_time wait_behind_rivals(const struct undivided *lane, uint64_t real_bps)
{
    const struct wire_pace *pace = &lane->link->pace;
    const sim_time turn_ns = (sim_time)(8 * NS_PER_S * TURN_BYTES / real_bps);
    sim_time wait_ns = 3 * WIRE_PATIENCE_NS / 4;
    if (pace->configured || pace->scheduled ||
        sim_now(lane->link->net->sim) < lane->contends_until) {
        wait_ns = (turn_ns < WIRE_PATIENCE_NS / 4 ? turn_ns : WIRE_PATIENCE_NS / 4) / 2;
    }
    return pace->egress != NULL && lane->rivalry > WHOLE / 2 ? wait_ns * lane->rivalry / WHOLE : 0;
}

/* Reserves link time for a frame of a weighted request (U2). Returns the time at which sending
 * ends. */
static sim_time book(struct undivided *lane, const struct frame *frame, struct booking booking)
{
    struct sim *sim = lane->link->net->sim;
    struct weights *weights = weights_of(sim);
    const enum qos_class traffic = frame->traffic == FRAME_OF_STORAGE ? QOS_STORAGE : QOS_MIGRATION;
    const uint64_t maximum_bps =
        lane->policy != NULL ? lane->policy->classes[traffic].share.maximum_bps : 0;

    if (maximum_bps > 0) {
        struct booking capped = booking;
        capped.service_ns = (sim_time)((uint64_t)booking.service_ns * lane->rate_bps / maximum_bps);
        booking.at = calendar_book(weights, &lane->maximum, capped) - capped.service_ns;
    }

    if (frame->payload_bytes >= FULL_BYTES) {
        lane->contends_until = sim_now(sim) + (CONTENDS_NS * weights_scale(weights));
    }

    look_at_rivals(lane, sim_now(sim));
    if (lane->rivalry >= TAKEN_STEP) {
        const uint32_t left = WHOLE - (lane->rivalry * (WHOLE - lane->taken) / WHOLE);
        lane->share = share_of(lane, traffic);
        booking.at += wait_behind_rivals(lane, lane->rate_bps * weights_scale(weights));
        if (lane->rivalry > WHOLE / 2) {
            ticket_note_saturated(weights, booking.ticket);
        }
        lane->owed_ns += booking.service_ns * weights_scale(weights);
        booking.service_ns = booking.service_ns * WHOLE / max_i64(left, lane->share);
        lane->share = (uint32_t)max_i64(lane->share, left < SHARE_MAX ? left : SHARE_MAX);
        if (!sim_event_queued(sim, lane->repay_event)) {
            sim_event_arm(sim, lane->repay_event, sim_now(sim));
        }
    }

    return calendar_book(weights, &lane->wire, booking);
}

/* ---- frames (U1) ---- */

void undivided_send(struct undivided *lane, struct frame *frame)
{
    struct link *link = lane->link;
    struct sim *sim = link->net->sim;
    struct weights *weights = weights_of(sim);
    const uint64_t real_bps = lane->rate_bps * weights_scale(weights);
    const uint64_t work = 8 * NS_PER_S * link_framed(link, frame->wire_bytes);
    const sim_time takes_ns = (sim_time)((work + (real_bps / 2)) / real_bps);
    const bool is_weighted =
        frame->undivided && frame->payload_bytes > 0 && ticket_is_open(weights, frame->tcp.ticket);
    frame->start = max_i64(sim_now(sim), lane->busy_until);
    frame->end = frame->start + takes_ns;
    if (is_weighted) {
        const struct booking booking = {frame->tcp.ticket, sim_now(sim), takes_ns};
        frame->end = max_i64(frame->end, book(lane, frame, booking));
        lane->booked_ns += takes_ns * weights_scale(weights);
        ticket_cover(weights, booking.ticket, frame->end + link->delay_ns);
    }
    lane->busy_until = frame->end;
    frame->arrival = frame->end + link->delay_ns;
    frame->next = NULL;
    if (lane->first == NULL) {
        lane->first = frame;
        sim_event_arm(sim, lane->arrival_event, frame->arrival);
    } else {
        frame->arrival = max_i64(frame->arrival, lane->last->arrival);
        lane->last->next = frame;
    }
    lane->last = frame;
}

/* Delivers the first frame in flight to the far end of the link, and schedules the arrival of the
 * next. */
static void arrive(void *context)
{
    struct undivided *lane = context;
    struct frame *frame = lane->first;
    sim_event_is(frame->undivided ? "frames of storage" : "frames of clusters");
    lane->first = frame->next;
    if (lane->first != NULL) {
        sim_event_arm(lane->link->net->sim, lane->arrival_event, lane->first->arrival);
    }
    link_arrive(lane->link, frame);
}

uint64_t undivided_count(struct undivided *lane, const struct frame *frame)
{
    const struct weights *weights = weights_of(lane->link->net->sim);
    const bool is_single = frame->undivided ? frame->traffic == FRAME_OF_STORAGE &&
                                                  !ticket_is_open(weights, frame->tcp.ticket)
                                            : frame_is_undivided(frame);
    return is_single ? weights_count_once(weights, &lane->uncounted_bytes[frame->traffic],
                                          frame->wire_bytes)
                     : frame->wire_bytes;
}

struct frame *undivided_cut(struct undivided *lane, sim_time sent_by)
{
    struct frame **rest = &lane->first;
    while (*rest != NULL && (*rest)->end <= sent_by) {
        lane->last = *rest;
        rest = &(*rest)->next;
    }
    struct frame *cut = *rest;
    *rest = NULL;
    lane->busy_until = 0;
    if (lane->first == NULL) {
        sim_event_cancel(lane->link->net->sim, lane->arrival_event);
    }
    return cut;
}

struct undivided *undivided_new(struct link *link)
{
    struct undivided *lane = checked_calloc(1, sizeof *lane);
    lane->link = link;
    lane->rate_bps = link->rate_bps;
    lane->arrival_event = sim_event_new(link->net->sim, link->origin, arrive, lane);
    lane->repay_event = sim_event_new(link->net->sim, link->origin, repay, lane);
    return lane;
}

void undivided_free(struct undivided *lane)
{
    struct net *net = lane->link->net;
    while (lane->first != NULL) {
        struct frame *frame = lane->first;
        lane->first = frame->next;
        net_free_frame(net, frame);
    }
    sim_event_free(net->sim, lane->arrival_event);
    sim_event_free(net->sim, lane->repay_event);
    free(lane);
}
