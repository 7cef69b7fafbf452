/* nic/trains/train_plan.c - computes when a port's event must run next (nic/trains.h, R3).
 *
 * Every time computed here is a lower bound, since other traffic can only cause delay. If a
 * bound proves too early, the port plans again from its state at that time. */
#include "nic/trains/trains_private.h"

#include "nic/ip/routes.h"
#include "sim/basics.h"

/* If a group averages fewer arrivals per advance than this, plain frames are cheaper. */
#define ARRIVALS_PER_ADVANCE 2u
#define ADVANCES_JUDGED      128u
/* A group may keep this surplus of arrivals for later advances. Otherwise each burst of other
 * frames on its links would stop it. */
#define ARRIVALS_KEPT_MAX 4096u
/* With this many senders waiting for turns, planning once per turn is cheaper than computing a
 * bound for each sender. */
#define CROWD_SENDERS 4u

/* ---- arrivals ---- */

/* Returns the header and framing bytes of a segment on the link, without padding. */
static inline uint64_t overhead_bytes(const struct train *train, const struct link *link)
{
    return link_framed(link, train_bytes(train, ETH_BYTES_MIN)) - ETH_BYTES_MIN;
}

/* Returns the earliest time at which segment `index` reaches the receiver. */
static sim_time arrival_of(const struct train *train, uint32_t index)
{
    const struct train_segment *segment = train_at(train, index);
    if (index - train->first < train->forwarded - train->first) {
        return segment->arrival;
    }
    if (SIM_UNLIKELY(train->line_count > 0)) {
        uint32_t hop = 0;
        while (index - train->first < train_entered(train, hop + 1) - train->first) {
            hop++;
        }
        return train_arrival_over_lines(train, hop, segment->arrival, index + 1, 0);
    }
    const struct link *link = train->route.links[1];
    const struct train_segment *next = train_at(train, train->forwarded);
    uint64_t overhead = overhead_bytes(train, link);
    uint64_t bytes =
        segment->end - next->end + next->shape.length + (index - train->forwarded + 1) * overhead;
    sim_time alone = segment->arrival + sending_ns(link, segment->shape.length + overhead, 0);
    sim_time in_line = next->arrival > link->pace.busy_until
                           ? next->arrival + sending_ns(link, bytes, 0)
                           : link->pace.busy_until + sending_ns(link, bytes, link->carry);
    return max_i64(alone, in_line) + link->delay_ns;
}

/* Returns the earliest time at which the train can start sending another segment. */
static sim_time next_start(const struct train *train)
{
    return max_i64(train_port_next_start(train->port),
                   egress_lane_capped_until(&train->route.lane));
}

/* Returns the earliest arrival of the last of `bytes` unsent bytes, if sending begins at `start`
 * or later. */
static sim_time arrival_of_unsent(const struct train *train, sim_time start, uint64_t bytes)
{
    const struct link *out = train->port->out;
    sim_time at = max_i64(start, next_start(train)) +
                  sending_ns(out, bytes + overhead_bytes(train, out), 0) + out->delay_ns;
    if (SIM_UNLIKELY(train->line_count > 0)) {
        return train_arrival_over_lines(train, 0, at, train->end, bytes + train->header_bytes);
    }
    return train->port->switched ? at + train->route.links[1]->delay_ns : at;
}

sim_time train_arrival_of_next(const struct train *train)
{
    return arrival_of_unsent(train, 0, 0);
}

/* Returns the earliest arrival of the last of `segments` unsent full segments. The result is
 * exact while the train keeps its links busy. */
static sim_time arrival_of_full(const struct train *train, uint64_t segments)
{
    const struct train_port *port = train->port;
    uint32_t bytes = train_bytes(train, train->sender->mss);
    sim_time start = next_start(train);
    uint64_t carry = start == port->out->pace.busy_until ? port->out->carry : 0;
    sim_time at = start + port->out->delay_ns +
                  sending_ns(port->out, segments * link_framed(port->out, bytes), carry);
    const struct link *second = train->route.links[1];
    return port->switched
               ? at + sending_ns(second, link_framed(second, bytes), 0) + second->delay_ns
               : at;
}

/* Returns the earliest time at which the receiver has all data before `sequence`, or 0 if it
 * already has. */
static sim_time arrival_of_data(const struct train *train, uint64_t sequence)
{
    if (sequence > train->carried) {
        const struct tcp_connection *c = train->sender;
        uint64_t bytes = sequence - train->carried;
        bool full = c->snd_nxt == train->carried && sequence + c->mss <= train->whole_until &&
                    c->snd_wnd_max / 2 >= c->mss && train->line_count == 0;
        return full ? arrival_of_full(train, (bytes + c->mss - 1) / c->mss)
                    : arrival_of_unsent(train, 0, bytes);
    }
    const struct train_segment *first = train_at(train, train->first);
    int32_t ahead = (int32_t)((uint32_t)sequence - (first->end - first->shape.length));
    if (train->first == train->end || ahead <= 0) {
        return 0;
    }
    uint32_t index = train->first + (uint32_t)(ahead - 1) / train->sender->mss;
    while ((int32_t)(train_at(train, index)->end - (uint32_t)sequence) < 0) {
        index++;
    }
    return arrival_of(train, index);
}

sim_time train_arrival_of_ack(const struct train *train, uint64_t sequence)
{
    const struct train *back = train->back;
    uint32_t low = back->first, high = back->end;
    while (low != high) {
        uint32_t middle = low + (high - low) / 2;
        if ((int32_t)(train_at(back, middle)->shape.acknowledgment - (uint32_t)sequence) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low != back->end ? arrival_of(back, low)
                            : arrival_of_unsent(back, arrival_of_data(train, sequence), 0);
}

/* Returns a cheap lower bound for the arrival of the data up to `sequence`, or 0 if that data
 * has been sent. Most trains on a shared link are waiting for their turn, and this bound is
 * enough to show that they cannot be first. */
static inline sim_time arrival_at_best(const struct train *train, uint64_t sequence)
{
    const struct train_port *port = train->port;
    sim_time unsent_ns = (sim_time)((uint32_t)(sequence - train->carried) * port->ns_per_mib >> 20);
    return sequence > train->carried ? train_port_next_start(port) + unsent_ns + port->out->delay_ns
                                     : 0;
}

/* Returns whether at least CROWD_SENDERS senders wait at the port, and its link is busy beyond
 * `reached`. */
static bool sends_crowd(const struct train_port *port)
{
    return port->passages == NULL && port->out->pace.busy_until > port->reached &&
           egress_waiting(port->egress) >= CROWD_SENDERS;
}

/* Returns the earlier of `at` and the time at which the receiver's RCV.NXT can reach `wanted`.
 * If RCV.NXT has already reached it, the next byte counts instead. */
TRAIN_INLINE sim_time lower_to_wanted(sim_time at, struct train *train, uint64_t wanted)
{
    const struct tcp_connection *from = train->sender, *to = train->route.receiver;
    wanted = wanted > to->rcv_nxt ? wanted : to->rcv_nxt + 1;
    uint64_t sequence = tcp_unwrap(train->carried, (uint32_t)to->rcv_nxt) + (wanted - to->rcv_nxt);
    if (arrival_at_best(train, sequence) >= at) {
        return at;
    }
    if (sequence > from->snd_end && from->snd_end - train->carried < from->mss) {
        train->awaited = true;
        return at;
    }
    return min_i64(at, arrival_of_data(train, sequence));
}

/* ---- waking readers and writers ---- */

TRAIN_INLINE sim_time lower_to_reader(sim_time at, struct train *train)
{
    const struct tcp_connection *c = train->route.receiver;
    return c->wake_sequence != UINT64_MAX && c->user->readable != NULL
               ? lower_to_wanted(at, train, c->wake_sequence)
               : at;
}

TRAIN_INLINE sim_time lower_to_writer(sim_time at, const struct train *train, bool in_crowd)
{
    const struct tcp_connection *c = train->sender;
    if (!c->starved && (c->snd_una >= c->snd_end || c->user->drained == NULL)) {
        return at;
    }
    uint64_t sequence = c->snd_end - (c->starved ? c->send_buffer / 2 : 0);
    sim_time woken = arrival_at_best(train, sequence);
    if (woken < at && !(in_crowd && woken > 0)) {
        woken = train_arrival_of_ack(train, sequence);
    }
    return min_i64(at, woken);
}

/* If sends_crowd holds for all feeders of the port, returns the earliest arrival of a segment
 * that they have not sent yet. Otherwise returns 0. */
static sim_time arrival_of_next_turn(const struct train_port *port)
{
    sim_time at = SIM_NEVER;
    for (const struct train *one = port->feeders; one != NULL; one = one->feeder_next) {
        const struct train_port *feeder = one->feeder;
        if (!sends_crowd(feeder)) {
            return 0;
        }
        sim_time last = feeder->out->pace.busy_until + feeder->out->delay_ns;
        for (const struct train *in = port->arriving; in != NULL; in = in->arriving_next) {
            if (in->feeder == feeder && in->first != in->end) {
                last = max_i64(last, arrival_of(in, in->end - 1));
            }
        }
        at = min_i64(at, last + 1);
    }
    return at;
}

/* Returns the earlier of `at` and the first time at which a reader or writer at the port can be
 * woken. */
static sim_time lower_to_users(struct train_port *port, sim_time at, sim_time now)
{
    sim_time next_turn = arrival_of_next_turn(port);
    port->crowded = next_turn > now;
    if (port->crowded) {
        at = min_i64(at, next_turn);
        for (struct train *in = port->arriving; in != NULL; in = in->arriving_next) {
            if (in->reader != NULL) {
                train_reader_prepare(in->reader, in->first != in->end);
            }
            at = lower_to_reader(at, in);
        }
    } else if (port->has_readers) {
        port->has_readers = false;
        for (const struct train *out = port->first; out != NULL; out = out->port_next) {
            if (out->back->reader != NULL) {
                train_reader_prepare(out->back->reader, true);
            }
            port->has_readers |= out->sender->wake_sequence != UINT64_MAX;
            at = lower_to_reader(at, out->back);
        }
    }
    if (port->has_writers) {
        bool in_crowd = sends_crowd(port);
        for (const struct train *out = port->first; out != NULL; out = out->port_next) {
            at = lower_to_writer(at, out, in_crowd);
        }
    }
    return at;
}

/* ---- the review: each check returns when it is due again, or 0 if trains must stop ---- */

/* Checks that the receive window at the train's sending end is not about to close. */
static sim_time review_window(struct train *train, sim_time at)
{
    const struct tcp_connection *c = train->sender, *peer = train->route.receiver;
    uint64_t least = TRAIN_WINDOW_SEGMENTS_MIN * (c->mss > peer->mss ? c->mss : peer->mss) +
                     (UINT64_C(1) << c->rcv_scale);
    uint64_t edge = tcp_window_edge(c);
    if (c->rcv_nxt + least + PAGE_BYTES >= edge) {
        return 0;
    }
    return c->takes_pages ? SIM_NEVER : lower_to_wanted(at, train->back, edge - least);
}

/* Checks that no TCP timeout is about to expire. A timeout armed from now on takes at least
 * rto_min, but the machine's clock may run fast. */
static sim_time review_timers(const struct tcp_connection *c, sim_time now)
{
    sim_time probe =
        max_i64(c->deadlines[TCP_DEADLINE_KEEP_ALIVE], c->last_received + c->keep_alive);
    sim_time local = min_i64(
        probe, min_i64(c->deadlines[TCP_DEADLINE_RETRANSMIT], c->deadlines[TCP_DEADLINE_NEWS]));
    sim_time at = now + c->profile->rto_min_ns / 2;
    if (c->train->drifts || local <= at + c->train->clock_offset) {
        at = min_i64(at, machine_global_time(c->layer->machine, local) - 1);
    }
    return at > now ? at : 0;
}

/* Checks that the link's queue cannot overflow. The queue holds `backlog_ns` now, may receive
 * `burst_bytes` at once, and is fed at no more than `feed_bps`. */
static sim_time review_queue(const struct link *link, sim_time backlog_ns, uint64_t burst_bytes,
                             uint64_t feed_bps)
{
    /* With PPP a small frame takes more room in the queue than time on the link. */
    uint64_t limit = link->ppp ? link->queue_bytes_max * 2 / 3 : link->queue_bytes_max;
    if (link->queue_bytes_max == 0) {
        return SIM_NEVER;
    }
    sim_time room_ns =
        limit > burst_bytes ? sending_ns(link, limit - burst_bytes, 0) - backlog_ns : 0;
    if (room_ns <= sending_ns(link, burst_bytes, 0)) {
        return 0;
    }
    sim_time growth =
        feed_bps - 1 < link->rate_bps ? 0 : (sim_time)((feed_bps - 1) / link->rate_bps);
    return growth == 0 ? SIM_NEVER : sim_now(link->net->sim) + room_ns / growth;
}

/* Returns the minimum ratio of the bytes that the train's sending end receives to the bytes of
 * the acknowledgments that it sends for them. */
static uint64_t bytes_per_ack_byte(const struct train *train)
{
    const struct tcp_connection *c = train->sender;
    uint32_t step = tcp_window_step(c), answered = c->ack_after < step ? c->ack_after : step;
    /* An acknowledgment for the data and one for the window may answer the same bytes. */
    uint64_t ratio = answered / (2 * (link_padded(train_bytes(train, 0)) + ETH_OVERHEAD_BYTES));
    return ratio > 0 ? ratio : 1;
}

/* Checks that the scheduler's queue cannot overflow with acknowledgments that a QoS policy holds
 * back. */
static sim_time review_held(const struct train_port *port, uint64_t burst_bytes, sim_time now)
{
    uint64_t limit = port->out->queue_bytes_max, ratio = UINT32_MAX;
    if (!port->out->pace.configured || limit == 0) {
        return SIM_NEVER;
    }
    uint64_t bytes = egress_held_bytes_max(port->egress) + burst_bytes;
    if (bytes + burst_bytes >= limit) {
        return 0;
    }
    for (const struct train *train = port->first; train != NULL; train = train->port_next) {
        uint64_t own = bytes_per_ack_byte(train);
        ratio = own < ratio ? own : ratio;
    }
    return now + sending_ns(port->in, (limit - bytes) / 2, 0) * (sim_time)ratio + 1;
}

/* Returns whether the port's trains have nothing more to do at this instant. */
static bool is_through(const struct train_port *port, sim_time now)
{
    for (const struct train *train = port->first; train != NULL; train = train->port_next) {
        if (train->timer.time == now) {
            return false;
        }
    }
    return port->event_ran_at == now;
}

/* Defers the scheduler's event, or puts it back in the kernel's queue. A turn that may go to
 * traffic other than a train must run on time. While maximum rates hold back all waiting
 * traffic, a train may still get turns before that turn. */
static sim_time review_scheduler(struct train_port *port, uint32_t trains_waiting, sim_time now)
{
    struct sim *sim = port->trains->net->sim;
    bool defer = egress_waiting(port->egress) == trains_waiting;
    sim_time at = SIM_NEVER, turn = defer ? 0 : sim_event_time(sim, egress_event(port->egress));
    if (turn > max_i64(now, port->out->pace.busy_until)) {
        defer = turn - 1 > now;
        at = defer ? turn - 1 : is_through(port, now) ? SIM_NEVER : 0;
    }
    if (defer && !port->turn_deferred) {
        sim_event_defer(sim, egress_event(port->egress), &port->turn);
    } else if (!defer && port->turn_deferred) {
        sim_event_requeue(sim, egress_event(port->egress));
        port->turn.time = SIM_NEVER;
    }
    port->turn_deferred = defer;
    return at;
}

/* Marks the lines of both directions of the train for replanning. */
static void mark_lines(const struct train *train)
{
    for (uint32_t hop = 1; hop <= train->line_count; hop++) {
        train_port_mark(train->route.links[hop]->pace.port, TRAIN_PLAN_ALL);
        train_port_mark(train->back->route.links[hop]->pace.port, TRAIN_PLAN_ALL);
    }
}

/* Checks that a line's queue cannot overflow. The result is the later of two bounds: one from
 * the rates of the feeding links, and one from the senders' windows. */
static sim_time review_line(struct train_port *line, sim_time now)
{
    const struct link *link = line->out;
    uint64_t burst_bytes = 0, feed_bps = 0;
    for (const struct train_passage *passage = line->passages; passage != NULL;
         passage = passage->next) {
        burst_bytes += 2 * (uint64_t)passage->train->route.model.wire_bytes;
        feed_bps += passage->train->route.links[passage->hop]->rate_bps;
    }
    sim_time at =
        review_queue(link, max_i64(link->pace.busy_until - now, 0), burst_bytes, feed_bps);
    if (at < now + TRAIN_LAG_NS_MAX) {
        train_group_touch(line->group);
        at = max_i64(at, train_line_has_room_until(line, now, now + TRAIN_LAG_NS_MAX));
    }
    return at > now + sending_ns(link, ROUTES_LINE_MTU, 0) / 4 ? min_i64(at, now + TRAIN_LAG_NS_MAX)
                                                               : 0;
}

static uint64_t largest_frame_bytes(const struct train_port *port)
{
    uint32_t bytes = 0;
    for (const struct train *train = port->first; train != NULL; train = train->port_next) {
        uint32_t out = train->route.model.wire_bytes, in = train->back->route.model.wire_bytes;
        bytes = bytes > out ? bytes : out;
        bytes = bytes > in ? bytes : in;
    }
    return bytes;
}

/* Runs all checks for a host's port. */
static sim_time review(struct train_port *port, sim_time now)
{
    const struct link *out = port->out, *in = port->in;
    sim_time at = now + TRAIN_LAG_NS_MAX;
    /* Allow two frames for each link that feeds a queue: one that has almost arrived, and one
     * that is leaving. */
    const uint64_t frame_bytes = largest_frame_bytes(port);
    uint64_t burst_bytes = 2 * frame_bytes, feed_burst_bytes = 2 * frame_bytes, feed_bps = 0;
    uint32_t waiting = 0;

    port->has_readers = true;
    port->has_writers = false;
    for (struct train *train = port->first; train != NULL; train = train->port_next) {
        if (train->awaited && train->sender->snd_end != train->written) {
            train->awaited = false;
            train_port_mark(train->back->port, TRAIN_PLAN_ALL);
        }
        if (train->lines_await && train->sender->snd_end != train->written) {
            train->lines_await = false;
            mark_lines(train);
        }
        struct train_reader *reader = train->back->reader;
        if (reader != NULL && now + TRAIN_LAG_NS_MAX >= reader->recall_by) {
            train_reader_recall(reader);
        }

        train->written = train->sender->snd_end;
        at = min_i64(at, review_window(train, at));
        port->has_writers |= train->sender->starved || train->sender->user->drained != NULL;
        at = min_i64(at, review_timers(train->sender, now));
        /* Each sender may also add a short remainder of data in several segments, and an
         * acknowledgment. */
        burst_bytes += train->route.model.wire_bytes + FRAME_SLICES_MAX * train_bytes(train, 0);
        waiting += train->sender->sender.queue != NULL;
    }

    for (const struct train *one = port->feeders; one != NULL; one = one->feeder_next) {
        feed_bps += one->feeder->out->rate_bps;
        feed_burst_bytes += 2 * frame_bytes;
    }

    at = min_i64(at, review_scheduler(port, waiting, now));
    at = min_i64(at, review_held(port, burst_bytes, now));
    if (port->switched) {
        at = min_i64(at, review_queue(in, max_i64(in->pace.busy_until - now, 0), feed_burst_bytes,
                                      feed_bps));
    }

    /* Data keeps the backlog within `patience_ns`, and acknowledgments are no larger than the
     * data that they answer. */
    return min_i64(at, review_queue(out, max_i64(out->pace.busy_until - now, out->pace.patience_ns),
                                    burst_bytes, in->rate_bps));
}

/* ---- the plan ---- */

/* Returns false if the group has recently had too few arrivals per advance to be cheaper than
 * frames. */
static bool pays(struct train_group *group)
{
    /* A scaled run is judged over more advances, because the heartbeats of one instant outnumber
     * the frames that a divided link carries in that time. */
    const bool is_scaled = group->first->trains->clock->weights != NULL;
    if (group->advances < (is_scaled ? 32 * ADVANCES_JUDGED : ADVANCES_JUDGED)) {
        return true;
    }
    group->arrivals_judged += ARRIVALS_PER_ADVANCE * group->advances;
    group->advances = 0;
    if (group->arrivals > group->arrivals_judged + ARRIVALS_KEPT_MAX) {
        group->arrivals_judged = group->arrivals - ARRIVALS_KEPT_MAX;
    }
    return group->arrivals >= group->arrivals_judged;
}

bool train_port_plan(struct train_port *port, enum train_plan stale)
{
    struct sim *sim = port->trains->net->sim;
    sim_time now = sim_now(sim);
    train_port_touch(port);
    if (stale == TRAIN_PLAN_ALL) {
        port->review_at = port->group->route_lost  ? 0
                          : port->passages != NULL ? review_line(port, now)
                                                   : review(port, now);
    }
    sim_time at = port->review_at;
    if (at == 0 || !pays(port->group)) {
        return false;
    }
    if (port->passages == NULL) {
        at = lower_to_users(port, at, now);
    }
    /* The event can be due now only for an arrival that is still to come at this instant. */
    SIM_ASSERT(at > now || (at == now && port->event_ran_at < now));
    sim_event_arm_first_wave(sim, port->event, at);
    return true;
}

void train_port_mark(struct train_port *port, enum train_plan stale)
{
    if (port->stale == TRAIN_PLAN_HOLDS) {
        port->stale_next = port->trains->stale;
        port->trains->stale = port;
        sim_call_after_event(port->trains->net->sim);
    }
    port->stale = stale > port->stale ? stale : port->stale;
}

void train_port_disturb(struct train_port *port)
{
    if (!port->trains->late) {
        train_port_touch(port);
        train_port_mark(port, TRAIN_PLAN_ALL);
    }
}

void train_frame_arrives(const struct train *train)
{
    train_port_disturb(train->port);
    mark_lines(train);
}

void train_wake_sooner(struct train *train)
{
    SIM_ASSERT(!train->port->trains->late);
    train->port->has_readers = true;
    train_port_mark(train->port, TRAIN_PLAN_USERS);
}

void train_written(struct train *train, bool starves)
{
    if (train->awaited || train->lines_await || train->sender->user->drained != NULL) {
        train_port_disturb(train->port);
    } else if (starves) {
        train->port->has_writers = true;
        train_port_mark(train->port, TRAIN_PLAN_USERS);
    }
}
