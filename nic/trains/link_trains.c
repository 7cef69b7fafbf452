/* nic/trains/link_trains.c - runs a link while trains use it, and converts it back to frames. */
#include "nic/link/link_private.h"

#include "sim/basics.h"

#include <stdlib.h>

#define RUNS_AT_START 16u
/* Up to this rate every frame takes at least a nanosecond, so no two frames arrive at once. */
#define RATE_BPS_MAX UINT64_C(400000000000)

/* Returns the frame's wire_bytes, minus the padding on a PPP link, which sends none. */
static uint32_t sent_bytes(const struct link *link, const struct frame *frame)
{
    uint32_t padding =
        frame_untagged_bytes(frame) - frame_header_bytes(frame) - frame->payload_bytes;
    return frame->wire_bytes - (link->ppp ? padding : 0);
}

bool link_is_plain(const struct link *link)
{
    /* Frames that were timed with an earlier delay or rate may still be in flight. */
    for (const struct frame *frame = link->first; frame != NULL; frame = frame->next) {
        if (frame->arrival != frame->end + link->delay_ns || frame->start < link->rate_since) {
            return false;
        }
    }
    return !link->down && !link->faulty && link->rate_bps <= RATE_BPS_MAX / (link->ppp ? 2 : 1);
}

/* ---- the queue as runs ---- */

/* Returns the bytes of the run's frames that have not started by `now`. The n-th frame from the
 * end starts n frame times before the run's end, rounded down. */
static inline uint64_t unstarted_bytes(const struct link *link, const struct link_run *run,
                                       sim_time now)
{
    sim_time from = now < run->since ? run->since : now + 1;
    if (from >= run->end) {
        return 0;
    }
    link_wide work = (link_wide)(uint64_t)(run->end - from) * link->rate_bps + run->carry;
    return (work >> 64 == 0 ? (uint64_t)work / run->work : (uint64_t)(work / run->work)) *
           run->wire_bytes;
}

/* Returns the link's open run, as if it ended at `end` and `carry`. */
static inline struct link_run open_run(const struct link *link, sim_time end, uint64_t carry)
{
    return (struct link_run){.since = link->open_since,
                             .end = end,
                             .carry = carry,
                             .work = link->cached_bytes * 8 * NS_PER_S,
                             .wire_bytes = link_padded(link->open_bytes)};
}

/* Removes the frames that have started by `now` from the closed runs and from `queued_bytes`. */
static inline void pass_closed(struct link *link, sim_time now)
{
    for (; link->runs_first != link->runs_end; link->runs_first++) {
        struct link_run *run = &link->runs[link->runs_first & link->runs_mask];
        uint64_t left = unstarted_bytes(link, run, now);
        link->queued_bytes -= run->queued_bytes - left;
        run->queued_bytes = left;
        if (left > 0) {
            return;
        }
    }
}

static void grow_runs(struct link *link)
{
    uint32_t capacity = link->runs == NULL ? RUNS_AT_START : 2 * (link->runs_mask + 1);
    struct link_run *runs = checked_calloc(capacity, sizeof *runs);
    for (uint32_t i = link->runs_first; link->runs != NULL && i != link->runs_end; i++) {
        runs[i & (capacity - 1)] = link->runs[i & link->runs_mask];
    }
    free(link->runs);
    link->runs = runs;
    link->runs_mask = capacity - 1;
}

/* Appends a run to the ring of closed runs, unless all its frames have started. */
static void close_run(struct link *link, struct link_run run, sim_time now)
{
    run.queued_bytes = unstarted_bytes(link, &run, now);
    if (run.queued_bytes == 0) {
        return;
    }
    if (link->runs == NULL || link->runs_end - link->runs_first > link->runs_mask) {
        grow_runs(link);
    }
    link->runs[link->runs_end++ & link->runs_mask] = run;
    if (link->queued_bytes == 0 || link->largest_bytes < run.wire_bytes) {
        link->largest_bytes = (uint32_t)run.wire_bytes;
    }
    link->queued_bytes += run.queued_bytes;
}

void link_open_run(struct link *link, uint32_t bytes, sim_time now)
{
    close_run(link, open_run(link, link->pace.busy_until, link->carry), now);
    link_divide(link, link_framed(link, bytes));
    link->open_bytes = bytes;
    link->open_fraction = link_fraction(link, link->cached_carry);
    link->open_since = link->pace.busy_until;
    link->peak_backlog_ns = 0;
}

void link_find_peak(struct link *link, sim_time now, sim_time busy_until, uint64_t carry)
{
    struct link_run run = open_run(link, busy_until, carry);
    uint64_t *peak = &link->statistics.queue_bytes_peak;
    pass_closed(link, now);
    uint64_t bytes = link->queued_bytes + unstarted_bytes(link, &run, now);
    SIM_ASSERT(link->queue_bytes_max == 0 || bytes <= link->queue_bytes_max); /* nic/trains.h, R4 */
    *peak = bytes > *peak ? bytes : *peak;
    /* This many frames of the open run would have to be queued to set a new peak. */
    uint64_t frames = (*peak - link->queued_bytes) / run.wire_bytes + 1;
    /* Smaller frames carry fewer bytes per unit of link time, so they cannot make a backlog of a
     * given duration hold more bytes. */
    if (link->queued_bytes >= 3 * run.wire_bytes && link->largest_bytes <= run.wire_bytes &&
        !link->ppp) {
        frames = *peak / run.wire_bytes - 1;
    }
    link->peak_backlog_ns =
        (sim_time)(frames * link->cached_ns + link_work_ns(link, frames * link->cached_carry));
}

uint64_t link_queued_runs(struct link *link)
{
    struct link_run run = open_run(link, link->pace.busy_until, link->carry);
    sim_time now = sim_now(link->net->sim);
    pass_closed(link, now);
    return link->queued_bytes + unstarted_bytes(link, &run, now);
}

uint64_t link_queued_at(const struct link *link, struct link_drain *drain, sim_time at)
{
    struct link_run open = open_run(link, link->pace.busy_until, link->carry);
    uint64_t bytes = unstarted_bytes(link, &open, at);
    for (; drain->run != link->runs_end; drain->run++) {
        const struct link_run *run = &link->runs[drain->run & link->runs_mask];
        uint64_t left = unstarted_bytes(link, run, at);
        if (left > 0) {
            return bytes + link->queued_bytes - drain->passed_bytes - run->queued_bytes + left;
        }
        drain->passed_bytes += run->queued_bytes;
    }
    return bytes;
}

/* ---- frames and trains ---- */

/* Schedules the link's event for the arrival of its first frame, or cancels it if there is no
 * frame. */
static void await_first(struct link *link)
{
    struct sim *sim = link->net->sim;
    if (link->first == NULL) {
        sim_event_cancel(sim, link->event);
    } else if (sim_event_time(sim, link->event) != link->first->arrival) {
        sim_event_arm_first_wave(sim, link->event, link->first->arrival);
    }
}

void link_begin_trains(struct link *link, struct train_port *port)
{
    SIM_ASSERT(link->pace.port == NULL);
    link->pace.port = port;
    link->reciprocal = ~(link_wide)0 / link->rate_bps;
    link->open_bytes = 0;
    link->open_since = link->pace.busy_until;
    link->queued_bytes = 0;
    for (; link->unstarted != NULL; link->unstarted = link->unstarted->next) {
        /* Only a frame's start time matters here, so each frame becomes a run of one nanosecond. */
        const struct frame *frame = link->unstarted;
        struct link_run run = {.since = frame->start,
                               .end = frame->start + 1,
                               .work = link->rate_bps,
                               .wire_bytes = frame->wire_bytes};
        close_run(link, run, sim_now(link->net->sim));
    }
}

void link_hand_over(struct link *link, bool (*take)(void *context, const struct frame *frame),
                    void *context)
{
    for (struct frame **place = &link->first, *frame; (frame = *place) != NULL;) {
        if (take(context, frame)) {
            *place = frame->next;
            link->digests_sent -= frame->digest;
            net_free_frame(link->net, frame);
        } else {
            link->last = frame;
            place = &frame->next;
        }
    }
    await_first(link);
}

void link_send_between(struct link *link, struct frame *frame)
{
    sim_time now = sim_now(link->net->sim);
    struct link_burst burst = link_burst_begin(link, sent_bytes(link, frame), now);
    frame->start = burst.busy_until > now ? burst.busy_until : now;
    frame->arrival = link_burst_send(&burst, now);
    frame->end = burst.busy_until;
    frame->next = NULL;
    link_burst_end(&burst, 1);
    link->digests_sent += frame->digest;
    if (link->first == NULL) {
        link->first = frame;
        sim_event_arm(link->net->sim, link->event, frame->arrival);
    } else {
        link->last->next = frame;
    }
    link->last = frame;
}

void link_take_back(struct link *link, struct frame *frames)
{
    struct frame **place = &link->first;
    while (frames != NULL) {
        struct frame *frame = frames;
        frames = frame->next;
        while (*place != NULL && (*place)->arrival < frame->arrival) {
            place = &(*place)->next;
        }
        /* Assume that the carry made the frame one nanosecond longer. The start time matters
         * only if the frame had to wait, and in that case link_end_trains corrects a wrong
         * assumption. */
        uint64_t work = 8 * NS_PER_S * link_framed(link, sent_bytes(link, frame));
        frame->end = frame->arrival - link->delay_ns;
        frame->start = frame->end - (sim_time)link_work_ns(link, work) - 1;
        frame->next = *place;
        *place = frame;
        link->digests_sent += frame->digest;
    }
}

void link_end_trains(struct link *link)
{
    struct sim *sim = link->net->sim;
    uint64_t queued_bytes = 0;
    link->last = NULL;
    for (struct frame *frame = link->first; frame != NULL; frame = frame->next) {
        if (link->last != NULL && frame->start < link->last->end) {
            frame->start = link->last->end;
        }
        if (frame->start > sim_now(sim)) {
            link->unstarted = queued_bytes == 0 ? frame : link->unstarted;
            queued_bytes += frame->wire_bytes;
        }
        link->last = frame;
    }
    uint64_t in_runs = link_queued_runs(link);
    SIM_ASSERT(queued_bytes == in_runs);
    link->queued_bytes = queued_bytes;
    free(link->runs);
    link->runs = NULL;
    link->runs_first = link->runs_end;
    link->pace.port = NULL;
    await_first(link);
}
