/* nic/trains/train_advance.c - brings a port up to date (nic/trains.h, R2).
 *
 * Each port runs its own arrivals and timers in the kernel's order. A port can advance up to the
 * time for which all its incoming segments are known. It has lookahead because whatever its
 * peers send next must wait for their links and then cross them. If that is not far enough, the
 * ports of the group advance in turns, as in a conservative parallel simulation. */
#include "nic/trains/trains_private.h"
#include "sim/basics.h"
#include "sim/kernel/tally.h"

/* A turn of the scheduler is at most a sixteenth of a MiB. */
#define HALF_TURNS_PER_MIB 32u
/* Trains whose runs are shorter than this are merged. */
#define SHORT_RUN 6u

static inline sim_time next_at_switch(const struct train *train)
{
    return SIM_UNLIKELY(train->line_count > 0) ? train_next_arrival(train, train->line_count)
                                               : train_at(train, train->forwarded)->arrival;
}

/* Returns whether the segments from `index` to `end` are interrupted at `other` after fewer than
 * SHORT_RUN of them, although there are more. */
static inline bool is_interrupted(const struct train *train, uint32_t index, uint32_t end,
                                  sim_time other)
{
    return end - index > SHORT_RUN && train_at(train, index + SHORT_RUN - 1)->arrival > other;
}

/* ---- at the switch ---- */

/* Moves consecutive segments of equal length that reach the switch before `until` onto the link
 * to the receiver. */
static __attribute__((noinline)) void forward_run(struct train *train, sim_time until)
{
    if (train->line_count > 0) {
        train_cross(train, train->line_count, until);
        return;
    }

    struct train_segment *first = train_at(train, train->forwarded), *segment = first;
    struct train_arrivals arrivals = {.length = segment->shape.length};
    struct link_burst burst = link_burst_begin(
        train->route.links[1], train_bytes(train, arrivals.length), segment->arrival);

    if (arrivals.length > 0 &&
        train_are_alike(train, first, train_run_end(train, train->forwarded, train->end) - 1)) {
        struct train_sums sums = {0};
        do {
            arrivals.at = segment->arrival;
            train_sums_add(&sums, arrivals.at);
            segment++->arrival = link_burst_send(&burst, arrivals.at);
        } while (segment->arrival < until);
        arrivals.terms = train_sums_terms(sums, first, (uint64_t)(segment - first));
    } else {
        do {
            arrivals.at = segment->arrival;
            arrivals.terms += train_term(segment);
            segment++->arrival = link_burst_send(&burst, arrivals.at);
        } while (segment->arrival < until && segment->shape.length == arrivals.length);
    }

    arrivals.count = (uint32_t)(segment - first);
    link_burst_end(&burst, arrivals.count);
    train->forwarded += arrivals.count;
    train_count(train, 0, arrivals);
}

/* Like forward_run for two trains without lines whose segments alternate. `a` has the next
 * segment. Returns false if it has moved nothing. */
static __attribute__((noinline)) bool forward_pair(struct train *a, struct train *b, sim_time until)
{
    struct train_segment *of_a = train_at(a, a->forwarded), *of_b = train_at(b, b->forwarded);
    const uint32_t length = of_a->shape.length;

    for (const struct train *in = a->back->port->arriving; in != NULL; in = in->arriving_next) {
        until = in != a && in != b ? min_i64(until, next_at_switch(in)) : until;
    }
    if (of_b->arrival >= until || train_bytes(a, length) != train_bytes(b, length)) {
        return false;
    }

    const bool a_wins_ties = a->feeder->out_rank < b->feeder->out_rank;
    struct link_burst burst =
        link_burst_begin(a->route.links[1], train_bytes(a, length), of_a->arrival);
    struct train_arrivals arrivals[2] = {{.length = length}, {.length = length}};

    for (;;) {
        const bool is_b = of_a->arrival - a_wins_ties >= of_b->arrival;
        struct train_segment *segment = is_b ? of_b : of_a;
        if (segment->arrival >= until || segment->shape.length != length) {
            break;
        }
        arrivals[is_b].count++;
        arrivals[is_b].at = segment->arrival;
        arrivals[is_b].terms += train_term(segment);
        segment->arrival = link_burst_send(&burst, segment->arrival);
        if (is_b) {
            of_b = train_at(b, ++b->forwarded);
        } else {
            of_a = train_at(a, ++a->forwarded);
        }
    }

    link_burst_end(&burst, arrivals[0].count + arrivals[1].count);
    train_count(a, 0, arrivals[0]);
    if (arrivals[1].count > 0) {
        train_count(b, 0, arrivals[1]);
    }
    return true;
}

/* Merges the trains that come to the port, in the order in which they reach the switch. */
TRAIN_INLINE void forward(const struct train_port *port, const struct sim_position *limit)
{
    if (port->first->port_next == NULL) {
        struct train *only = port->first->back;
        sim_time until = train_arrivals_until(limit, only->feeder->out_rank);
        while (next_at_switch(only) < until) {
            forward_run(only, until);
        }
        return;
    }

    for (;;) {
        struct train *best = NULL, *next = NULL;
        struct sim_position first = {.time = limit->time, .order = limit->order}, second = first;

        /* Find the train whose next segment reaches the switch first, and the one after it. */
        for (struct train *in = port->arriving; in != NULL; in = in->arriving_next) {
            struct sim_position at = {.time = next_at_switch(in)};
            if (at.time > second.time) {
                continue;
            }
            at.order = in->feeder->out_rank;
            if (sim_position_before(&at, &first)) {
                second = first;
                first = at;
                next = best;
                best = in;
            } else if (sim_position_before(&at, &second)) {
                second = at;
                next = in;
            }
        }

        if (best == NULL) {
            return;
        }
        bool alternates = next != NULL && best->line_count + next->line_count == 0 &&
                          is_interrupted(best, best->forwarded, best->end, second.time);
        if (!alternates || !forward_pair(best, next, limit->time)) {
            forward_run(best, train_arrivals_until(&second, best->feeder->out_rank));
        }
    }
}

/* ---- at the host ---- */

void train_timer_armed(const struct train *train)
{
    train->port->timers_from = min_i64(train->port->timers_from, train->timer.time);
}

/* Returns the port's train whose timer is due first, and sets `timers_from` to that time. */
static struct train *find_timer(struct train_port *port)
{
    struct train *timed = port->first;
    for (struct train *out = timed->port_next; out != NULL; out = out->port_next) {
        timed = sim_position_before(&out->timer, &timed->timer) ? out : timed;
    }
    port->timers_from = timed->timer.time;
    return timed;
}

/* Returns whether a train's reader can be ignored both when advancing the port and when planning
 * its event. */
static inline bool reader_is_idle(const struct train_port *port, const struct train_reader *reader)
{
    return reader == NULL ||
           (reader->due.time == SIM_NEVER && !(port->crowded && reader->has_core));
}

/* Returns the train with the earliest arrival at the port, or NULL. Sets `first` to that time
 * and `second` to the earliest arrival of any other train. Also removes idle trains from the
 * `arriving` list. */
TRAIN_INLINE struct train *find_arrival(struct train_port *port, sim_time *first, sim_time *second)
{
    struct train *best = NULL;
    *first = *second = SIM_NEVER;
    for (struct train **place = &port->arriving, *in; (in = *place) != NULL;) {
        if (in->first == in->end && reader_is_idle(port, in->reader)) {
            in->is_arriving = false;
            *place = in->arriving_next;
            continue;
        }
        sim_time at = train_next_at_receiver(in);
        *second = min_i64(*second, max_i64(*first, at));
        if (at < *first) {
            *first = at;
            best = in;
        }
        place = &in->arriving_next;
    }
    return best;
}

/* Runs the port's arrivals, timers and scheduler up to `limit`. */
TRAIN_INLINE void receive(struct train_port *port, const struct sim_position *limit)
{
    for (;;) {
        const struct sim_position *due =
            sim_position_before(&port->turn, limit) ? &port->turn : limit;
        sim_time beyond_timers = train_arrivals_until(due, port->in_rank), first, second;
        struct train *best = find_arrival(port, &first, &second);
        const struct train *timed = port->timers_from <= due->time ? find_timer(port) : NULL;
        if (timed != NULL && sim_position_before(&timed->timer, due)) {
            due = &timed->timer;
        } else {
            timed = NULL;
        }

        sim_time until = train_arrivals_until(due, port->in_rank);
        if (second < until && is_interrupted(best, best->first, best->forwarded, second) &&
            train_deliver_merged(best, until)) {
            continue;
        }
        if (first < until) {
            until = min_i64(until, second);
            train_deliver(best, until, port->first->port_next == NULL ? beyond_timers : until);
            continue;
        }

        for (const struct train *in = port->arriving; in != NULL; in = in->arriving_next) {
            train_reader_reach(in, due);
        }
        if (due == limit) {
            return;
        }

        sim_event_run_late(port->trains->net->sim,
                           timed != NULL ? timed->sender->timer.event : egress_event(port->egress));
        port->trains->clock->wave = 0;
    }
}

/* Delivers the arrivals up to `limit` at a port with a single train, as a fast path of receive.
 * Returns false if a timer or the scheduler is due by then. */
TRAIN_INLINE bool receive_undisturbed(const struct train_port *port,
                                      const struct sim_position *limit)
{
    const struct train *out = port->first;
    sim_time until = train_arrivals_until(limit, port->in_rank);
    while (out->timer.time > limit->time && port->turn.time > limit->time) {
        if (train_next_at_receiver(out->back) >= until) {
            train_reader_reach(out->back, limit);
            return true;
        }
        train_deliver(out->back, until, until);
    }
    return false;
}

/* ---- ports and groups ---- */

/* Returns the time up to which the port's input is known: every segment that leaves the
 * preceding link by then has already been sent. */
static inline sim_time known_through(const struct train_port *port)
{
    sim_time known =
        SIM_UNLIKELY(port->passages != NULL) ? train_line_known_through(port) : SIM_NEVER;
    for (const struct train *in = port->feeders; in != NULL; in = in->feeder_next) {
        const struct train_port *peer = in->feeder;
        known = min_i64(known, train_port_next_start(peer) + peer->out->delay_ns);
    }
    return known;
}

TRAIN_INLINE void port_run(struct train_port *port, const struct sim_position *limit)
{
    if (SIM_UNLIKELY(port->passages != NULL)) {
        train_line_run(port, limit);
    } else if (port->first->port_next != NULL || !receive_undisturbed(port, limit)) {
        receive(port, limit);
    }
    port->reached = max_i64(port->reached, limit->time);
}

/* Advances the port towards `target` as far as its input is known. Returns true if it reached
 * `target`. */
static bool port_advance(struct train_port *port, const struct sim_position *target)
{
    struct sim_position known = {.time = known_through(port) + 1};
    bool through = known.time > target->time;
    if (port->switched) {
        forward(port, through ? target : &known);
        /* Segments that reach the switch later will arrive after all those already forwarded. */
        known.time = max_i64(known.time, port->in->pace.busy_until + 1) + port->in->delay_ns;
    }
    port_run(port, known.time > target->time ? target : &known);
    return through;
}

/* Advances a port so that other ports can proceed. They depend only on what it sends, and every
 * stop splits a run of acknowledgments. A port that sends in scheduler turns therefore advances
 * one turn at a time, unless its links have enough delay to hold several turns. */
static inline void port_give_way(struct train_port *port, const struct sim_position *target)
{
    if (port->turn.time == SIM_NEVER ||
        (uint64_t)port->in->delay_ns > port->ns_per_mib / HALF_TURNS_PER_MIB) {
        (void)port_advance(port, target);
        return;
    }
    sim_time known = known_through(port) + (port->switched ? port->in->delay_ns : 0);
    const struct sim_position after_turn = {.time = port->turn.time + 1};
    if (min_i64(known, target->time) >= port->out->pace.busy_until) {
        (void)port_advance(port, after_turn.time < target->time ? &after_turn : target);
    }
}

/* Advances all ports of the group to its next arrival, timer or turn, since nothing happens
 * before that, but not beyond `until`. */
static void skip_idle_time(struct train_group *group, sim_time until)
{
    for (struct train_port *port = group->first; port != NULL; port = port->group_next) {
        until = min_i64(until, port->turn.time);
        if (port->timers_from < until) {
            until = min_i64(until, find_timer(port)->timer.time);
        }
        for (const struct train *train = port->arriving; train != NULL;
             train = train->arriving_next) {
            for (uint32_t hop = 0; hop < train->line_count; hop++) {
                until = min_i64(until, train_next_arrival(train, hop));
            }
            until = min_i64(until, min_i64(next_at_switch(train), train_next_at_receiver(train)));
        }
    }
    for (struct train_port *port = group->first; port != NULL; port = port->group_next) {
        port->reached = max_i64(port->reached, until);
    }
}

/* Advances the port to `target`, and the other ports of its group as far as necessary. */
TRAIN_INLINE void port_reach(struct train_port *port, const struct sim_position *target)
{
    struct train_group *group = port->group;
    while (known_through(port) < target->time) {
        uint64_t before = group->arrivals;
        for (struct train_port *other = group->first; other != NULL; other = other->group_next) {
            if (other != port && other->step != port->trains->clock->step) {
                port_give_way(other, target);
            }
        }
        if (port_advance(port, target)) {
            return;
        }
        if (group->arrivals == before) {
            skip_idle_time(group, target->time);
        }
    }
    if (port->switched) {
        forward(port, target);
    }
    port_run(port, target);
}

static __attribute__((noinline)) void end_second(struct train_group *group)
{
    struct sim_clock *clock = group->first->trains->clock;
    const struct sim_position end = {.time = group->second_end};
    for (struct train_port *port = group->first; port != NULL; port = port->group_next) {
        port_reach(port, &end);
    }
    clock->now = end.time;
    group->second_end += SIM_S;
    for (const struct train_port *port = group->first; port != NULL; port = port->group_next) {
        for (const struct train *train = port->first; train != NULL; train = train->port_next) {
            struct train_route route;
            train_refresh_switches(train->back);
            group->route_lost = group->route_lost || !train_route_find(train->sender, &route);
        }
    }
}

static __attribute__((noinline)) void port_catch_up(struct train_port *port)
{
    struct trains *trains = port->trains;
    struct sim_clock *clock = trains->clock;
    struct sim_position now;
    uint64_t cause = clock->cause;
    uint32_t wave = clock->wave;
    sim_position(trains->net->sim, &now);
    trains->late = true;
    clock->wave = 0;
    while (SIM_UNLIKELY(now.time >= port->group->second_end)) {
        end_second(port->group);
    }
    port_reach(port, &now);
    port->step = clock->step;
    port->group->advances++;
    trains->late = false;
    clock->now = now.time;
    clock->wave = wave;
    clock->cause = cause;
}

void train_port_touch(struct train_port *port)
{
    if (port->step != port->trains->clock->step && !port->trains->late) {
        port_catch_up(port);
    }
}

void train_group_touch(struct train_group *group)
{
    for (struct train_port *port = group->first; port != NULL; port = port->group_next) {
        train_port_touch(port);
    }
}

void trains_touch_layer(const struct tcp_layer *layer)
{
    for (const struct train *train = layer != NULL ? layer->trains : NULL; train != NULL;
         train = train->layer_next) {
        train_port_touch(train->port);
    }
}

/* The event has the origin of the port's incoming link, so it runs at exactly the place in the
 * event order where an arrival would. */
void train_port_on_event(void *context)
{
    sim_event_is("trains of frames");
    struct train_port *port = context;
    sim_time now = port->trains->clock->now;
    port->trains->clock->events_run--;
    port->event_ran_at = now;
    port_catch_up(port);
    train_port_mark(port, now >= port->review_at ? TRAIN_PLAN_ALL : TRAIN_PLAN_USERS);
    for (struct train *in = port->arriving; in != NULL; in = in->arriving_next) {
        if (train_next_at_receiver(in) == now) {
            train_deliver_one(in);
            return;
        }
    }
}
