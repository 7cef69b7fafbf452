/* nic/trains/train_acks.c - delivers a run of acknowledgments, and sends the data that they
 * allow. */
#include "nic/trains/train_tcp.h"

#include "sim/basics.h"

#define TIMER_SEGMENTS_MAX 4

/* Returns whether an acknowledgment would have no effect other than moving the windows. */
static inline bool only_sends(const struct tcp_connection *c)
{
    return c->backoff == 0 && !c->took &&
           c->timer.deadline <= c->layer->now + c->profile->rto_min_ns && !c->train->drifts;
}

/* Processes an acknowledgment like tcp_take_header, but omits the work that is done once at the
 * end of the run. Returns the sequence number up to which the windows allow sending. */
TRAIN_INLINE uint64_t take_ack(struct tcp_connection *c, const struct train_segment *segment,
                               sim_time clock_offset)
{
    uint64_t una = c->snd_una;
    uint32_t acked = segment->shape.acknowledgment - (uint32_t)una;
    c->layer->now = segment->arrival + clock_offset;
    take_window(c, segment);
    c->snd_una = una + acked;
    if (SIM_UNLIKELY(una + acked >= c->mark_sequence)) {
        tcp_take_marks(c, una + acked);
    }
    if (SIM_UNLIKELY(tcp_cwnd_is_used(c, c->snd_max - una))) {
        tcp_congestion_acked(c, acked);
    }
    return una + acked + min_u64(c->cwnd, c->snd_wnd);
}

/* Returns whether the segment is an acknowledgment without data. The last acknowledgment of a
 * transfer is excluded, because it stops the retransmission timer. */
TRAIN_INLINE bool is_plain_ack(const struct tcp_connection *c, const struct train_segment *segment)
{
    return segment->shape.length == 0 && segment->shape.acknowledgment != (uint32_t)c->snd_max;
}

/* A cursor over the acknowledgments from `next` to `stop` that arrive before `until`. */
struct ack_run {
    const struct train_segment *next, *stop;
    sim_time until;
    uint64_t terms;
    bool done; /* The last acknowledgment processed needs no call of tcp_output. */
};

TRAIN_INLINE bool goes_on(const struct tcp_connection *c, const struct ack_run *acks,
                          sim_time until)
{
    return acks->next < acks->stop && acks->next->arrival < until && is_plain_ack(c, acks->next);
}

TRAIN_INLINE bool is_before(const struct train_segment *ack, uint32_t sequence)
{
    return (int32_t)(ack->shape.acknowledgment - sequence) < 0;
}

/* Returns the lowest acknowledgment number that can release the unsent data, if that data is
 * only a short segment that waits for more data or for an earlier short segment (Nagle).
 * Otherwise returns SND.UNA. */
static inline uint64_t rest_held_until(const struct tcp_connection *c)
{
    if (c->snd_end - c->snd_nxt >= c->mss || c->cwnd_limited) {
        return c->snd_una;
    }
    return c->corked                                   ? c->snd_nxt
           : !c->no_delay && c->snd_small > c->snd_una ? c->snd_small
                                                       : c->snd_una;
}

/* Processes acknowledgments that trigger no sending, because the sender has no data, waits for
 * its turn, or waits until `last` is acknowledged. */
static __attribute__((noinline)) void take_acks_waiting(struct tcp_connection *c,
                                                        struct ack_run *acks, uint32_t last)
{
    const struct train_segment *ack = acks->next, *stop = acks->stop;
    const sim_time clock_offset = c->train->clock_offset, until = acks->until;
    const uint64_t needed = c->snd_nxt == c->snd_end ? 0 : c->snd_nxt + c->mss;
    const uint32_t field_max = c->snd_wnd_max >> c->snd_scale, field_min = field_max / 2;
    uint64_t terms = train_term(ack);
    bool open = take_ack(c, ack++, clock_offset) >= needed;

    /* Nothing is sent during the run, so windows that do not limit the sender now will not limit
     * it later. */
    if (open && c->snd_una + (field_min << c->snd_scale) >= needed &&
        !tcp_cwnd_is_used(c, c->snd_max - c->snd_una)) {
        uint64_t una = c->snd_una;
        for (; ack < stop && ack->arrival < until && ack->shape.length == 0 &&
               is_before(ack, last) && ack->shape.window - field_min <= field_max - field_min;
             ack++) {
            terms += train_term(ack);
            una += ack->shape.acknowledgment - (uint32_t)una;
            if (una >= c->mark_sequence) {
                c->layer->now = ack->arrival + clock_offset;
                tcp_take_marks(c, una);
            }
        }
        c->snd_una = una;
        take_window(c, &ack[-1]);
    }

    for (;
         open && ack < stop && ack->arrival < until && is_plain_ack(c, ack) && is_before(ack, last);
         ack++) {
        terms += train_term(ack);
        open = take_ack(c, ack, clock_offset) >= needed;
    }

    acks->next = ack;
    acks->terms = terms;
    acks->done = open && c->snd_una != c->snd_max;
}

/* Runs the sender's timer inline if it was armed for a device deadline that has since been
 * postponed (Z4), and would only send a few segments before finding the link busy again. Returns
 * whether the timer was run. */
TRAIN_INLINE bool pass_timer(struct output *output, sim_time last_ack, uint64_t last_full)
{
    struct train *train = output->train;
    struct tcp_connection *c = train->sender;
    sim_time now = train->timer.time, patience = c->pace->patience_ns;
    sim_time deadline = output->burst.busy_until + train->clock_offset - patience / 2;
    if (deadline <= c->timer.deadline ||
        now - last_ack >= TIMER_SEGMENTS_MAX * (sim_time)output->burst.link->cached_ns ||
        c->snd_nxt + (uint64_t)TIMER_SEGMENTS_MAX * c->mss > last_full ||
        c->layer->now + c->profile->rto_min_ns < deadline) {
        return false;
    }
    for (uint32_t i = 0; i < TCP_DEADLINES; i++) {
        if (i != TCP_DEADLINE_DEVICE && c->deadlines[i] < deadline) {
            return false;
        }
    }
    train->port->trains->clock->now = now;
    train->port->trains->clock->events_run++;
    c->layer->now = now + train->clock_offset;
    tcp_timer_arm(c, deadline);
    if (output->burst.busy_until <= now + patience) {
        output_data(output, c, now, last_full, now + patience);
    }
    return true;
}

/* Processes acknowledgments for a sender that has the link to itself, and sends after each of
 * them as output_new would. */
static __attribute__((noinline)) void take_acks_sending(struct tcp_connection *c,
                                                        struct ack_run *run, sim_time beyond_timer)
{
    struct ack_run acks = *run;
    sim_time clock_offset = c->train->clock_offset, patience = c->pace->patience_ns, found_busy = 0;
    /* If this is false, finding the link busy would arm the timer or start the scheduler. */
    bool may_be_busy =
        egress_is_alone(c->pace->egress, &c->sender) &&
        c->timer.deadline <= max_i64(c->pace->busy_until, acks.next->arrival + patience) +
                                 clock_offset - patience / 2;

    struct output output = output_begin(c->train, c->mss, tcp_advertise(c));
    uint64_t last_whole = output_limit(&output);
    acks.done = true;

    do {
        const struct train_segment *segment = acks.next++;
        if (SIM_UNLIKELY(segment->ts_value != output.train->next.ts_echo) && c->timestamps) {
            output.train->next.ts_echo = segment->ts_value;
        }
        acks.terms += train_term(segment);
        uint64_t last_full = min_u64(take_ack(c, segment, clock_offset) - c->mss, last_whole);
        sim_time now = segment->arrival;
        if (c->snd_nxt <= last_full && output.burst.busy_until <= now + patience) {
            output_data(&output, c, now, last_full, now + patience);
        }

        if (SIM_LIKELY(c->snd_nxt <= last_full && may_be_busy)) {
            c->cwnd_limited = false;
            if (SIM_UNLIKELY(acks.next->arrival >= acks.until) &&
                goes_on(c, &acks, min_i64(beyond_timer, output.burst.busy_until - patience / 2)) &&
                pass_timer(&output, now, last_full)) {
                acks.until = min_i64(
                    beyond_timer, train_arrivals_until(&c->train->timer, c->train->port->in_rank));
            }
            found_busy = output.burst.busy_until;
        } else if (c->snd_nxt > last_full && c->snd_nxt <= last_whole) {
            c->cwnd_limited = c->snd_una + c->cwnd < c->snd_nxt + c->mss;
            acks.done = false;
        } else {
            acks.done = false;
            break;
        }
    } while (goes_on(c, &acks, acks.until));

    (void)output_end(&output, c->last_sent - clock_offset);
    if (found_busy != 0) {
        egress_found_busy(c->pace->egress, found_busy);
        c->deadlines[TCP_DEADLINE_DEVICE] = found_busy + clock_offset - patience / 2;
    }
    *run = acks;
}

bool train_receive_acks(struct train *train, sim_time until, sim_time beyond_timer)
{
    struct tcp_connection *c = train->route.receiver;
    uint64_t una = c->snd_una;
    bool all_acknowledged = c->rcv_nxt == c->rcv_acked;
    const struct train_segment *run = train_at(train, train->first);
    struct ack_run acks = {
        .next = run, .stop = train_run_end(train, train->first, train->forwarded), .until = until};
    if (!is_plain_ack(c, run) || !only_sends(c)) {
        return false;
    }

    if (c->snd_nxt == c->snd_end ||
        (c->sender.queue != NULL && c->snd_nxt + c->mss <= c->snd_end)) {
        take_acks_waiting(c, &acks, (uint32_t)c->snd_end);
    } else if (is_before(run, (uint32_t)rest_held_until(c))) {
        take_acks_waiting(c, &acks, (uint32_t)rest_held_until(c));
    } else if (all_acknowledged && c->snd_nxt + c->mss <= train->back->whole_until &&
               tcp_window_edge(c) < c->rcv_adv + tcp_window_step(c) &&
               egress_is_bypassed(c->pace->egress, &c->sender)) {
        acks.until = min_i64(until, next_tick(c));
        take_acks_sending(c, &acks, min_i64(beyond_timer, next_tick(c)));
    } else {
        return false;
    }

    struct train_arrivals arrivals = {(uint32_t)(acks.next - run), 0, acks.next[-1].arrival,
                                      acks.terms};
    set_clock(train, arrivals.at);
    if (c->timestamps && all_acknowledged) {
        c->ts_recent = run[arrivals.count - 1].ts_value;
    }

    count_received(train, arrivals);
    rope_drop(&c->send, c->layer->net->pages, c->snd_una - una);
    SIM_ASSERT(!c->starved || 2 * (c->snd_end - c->snd_una) > c->send_buffer);
    c->snd_wl1 = c->rcv_nxt;
    c->retries = 0;
    if (arrivals.count > 1) {
        c->last_received = run[arrivals.count - 2].arrival + c->train->clock_offset;
    }

    tcp_rearm(c);
    note_heard(c);
    if (!acks.done) {
        tcp_output(c);
    }
    return true;
}
