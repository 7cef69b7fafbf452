/* nic/trains/train_tcp.c - hands the segments of a train to TCP: singly, or as a run of data. */
#include "nic/trains/train_tcp.h"

#include "sim/basics.h"

#define SUM_STRIDE 4 /* segments whose times are summed in one step */

TRAIN_INLINE void move_payload(struct train *train, uint64_t length)
{
    struct tcp_connection *c = train->route.receiver;
    rope_push_from(&c->receive, c->layer->net->pages, &train->sender->send, &train->delivered,
                   length);
}

/* Returns whether the data received so far does not wake the reader, so that it may be delivered
 * late (R3). */
static inline bool reader_sleeps(const struct tcp_connection *c)
{
    return c->rcv_nxt < c->wake_sequence || c->user->readable == NULL;
}

/* Notifies the reader's stand-in of new data, in place of the user's `readable` callback. */
static void tell_reader(struct train_reader *reader, struct tcp_connection *c)
{
    c->news &= (uint8_t)~TCP_NEWS_READABLE;
    if (reader->state == TRAIN_READER_WAITING && c->rcv_nxt >= reader->wanted) {
        train_reader_wake(reader, c->layer->clock_global);
    }
    if (!reader_sleeps(c)) {
        train_reader_recall(reader);
    }
}

void train_deliver_one(struct train *train)
{
    struct tcp_connection *c = train->route.receiver;
    const struct train_segment segment = *train_at(train, train->first);
    struct train_arrivals arrivals = {1, segment.shape.length, segment.arrival,
                                      train_term(&segment)};
    bool late = train->port->trains->late;
    SIM_ASSERT(segment.end - segment.shape.length == (uint32_t)c->rcv_nxt);
    if (c->layer->trains->layer_next != NULL) {
        trains_touch_layer(c->layer);
    }
    set_clock(train, segment.arrival);
    tcp_event_begin(c);
    count_received(train, arrivals);
    tcp_take_header(c, segment.shape.acknowledgment, segment.shape.window, segment.ts_value);
    if (segment.shape.length > 0) {
        move_payload(train, segment.shape.length);
        tcp_delivered(c, segment.shape.length);
        SIM_ASSERT(!late || reader_sleeps(c));
        if (train->reader != NULL) {
            tell_reader(train->reader, c);
        }
    }
    note_heard(c);
    SIM_ASSERT(!late || (c->news & TCP_NEWS_WRITABLE) == 0);
    tcp_event_end(c);
}

/* ---- a run of data ---- */

/* Returns whether the QoS policy would pass the acknowledgments for segments of this length
 * without delay. */
static bool acks_pass_scheduler(const struct train *acks, uint32_t length)
{
    const struct link *in = acks->port->in;
    uint64_t pair_bytes = UINT64_C(2) * link_framed(in, train_bytes_at(acks->back, 1, length));
    return acks->route.lane.queue != NULL && acks->port->out->rate_bps >= in->rate_bps &&
           egress_lane_is_clear(&acks->route.lane, link_padded(train_bytes(acks, 0)),
                                sending_ns(in, pair_bytes, 0));
}

/* Charges the scheduler for `count` acknowledgments, one for every second segment. */
static void charge_acks(const struct train *acks, const struct train_segment *answered,
                        uint32_t count)
{
    for (size_t i = 0; i < count;) {
        acks->port->trains->clock->now = answered[2 * i].arrival;
        i += egress_lane_passed(&acks->route.lane, link_padded(train_bytes(acks, 0)),
                                count - (uint32_t)i);
    }
}

/* Returns whether the receiver's only reaction to segments like this one is to acknowledge every
 * second segment. */
static inline bool only_acknowledges(const struct tcp_connection *c,
                                     const struct train_segment *segment)
{
    uint64_t eighth = c->receive_buffer / 8;
    bool no_window_update =
        !(c->took || c->takes_pages) ||
        (tcp_window_edge(c) < c->rcv_adv + eighth && c->rcv_adv > c->rcv_nxt + 2 * eighth &&
         eighth >= 2u * c->mss + 2u * c->rcv_mss + PAGE_BYTES);
    return c->snd_nxt == c->snd_end && segment->shape.acknowledgment == (uint32_t)c->snd_una &&
           segment->shape.length == c->rcv_mss && c->ack_after == c->rcv_mss &&
           c->quick_acks == 0 && no_window_update &&
           c->timer.deadline <= c->layer->now + c->profile->delayed_ack_ns &&
           (egress_is_bypassed(c->pace->egress, &c->sender) ||
            acks_pass_scheduler(c->train, c->rcv_mss));
}

/* Returns the run of at most `most` segments at the head of the train that have the same shape
 * and arrive before `until`. */
TRAIN_INLINE struct train_arrivals find_run(const struct train *train, sim_time until,
                                            uint32_t most)
{
    const struct train_segment *first = train_at(train, train->first), *segment = first;
    const struct train_segment *stop =
        first + min_u64(min_u64(most, train->forwarded - train->first),
                        train->mask + 1 - (train->first & train->mask));
    uint64_t terms = 0;
    if (stop - first >= SUM_STRIDE && train_are_alike(train, first, stop - 1)) {
        struct train_sums sums = {0};
        for (; stop - segment >= SUM_STRIDE && segment[SUM_STRIDE - 1].arrival < until;
             segment += SUM_STRIDE) {
#pragma GCC unroll 4
            for (size_t i = 0; i < SUM_STRIDE; i++) {
                train_sums_add(&sums, segment[i].arrival);
            }
        }
        terms = train_sums_terms(sums, first, (uint64_t)(segment - first));
    }
    while (segment == first || (segment < stop && segment->arrival < until &&
                                segment->shape.word == first->shape.word)) {
        terms += train_term(segment++);
    }
    return (struct train_arrivals){(uint32_t)(segment - first), first->shape.length,
                                   segment[-1].arrival, terms};
}

TRAIN_INLINE void output_ack(struct output *output, const struct train_segment *model,
                             const struct train_segment *answered, uint64_t sequence,
                             uint16_t window)
{
    struct train_segment *ack = output->place++;
    *ack = *model;
    ack->shape.acknowledgment = (uint32_t)sequence;
    ack->shape.window = window;
    ack->arrival = link_burst_send(&output->burst, answered->arrival);
}

/* Appends `count` acknowledgments for every second segment from `answered` on. All must find the
 * link idle, and the edge of the window must stay. The first one acknowledges `sequence`. */
TRAIN_INLINE void output_spaced_acks(struct output *output, const struct train_segment *answered,
                                     size_t count, uint64_t sequence)
{
    const struct tcp_connection *c = output->train->sender;
    const struct train_segment model = output->train->next;
    const uint32_t step = 2u * answered->shape.length, edge = (uint32_t)c->rcv_adv,
                   scale = c->rcv_scale;
    const sim_time way_ns =
        link_burst_send_spaced(&output->burst, (uint32_t)count, answered[2 * (count - 1)].arrival);
    struct train_segment *ack = output->place;
    output->place += count;
    for (uint32_t next = (uint32_t)sequence; ack < output->place;
         ack++, answered += 2, next += step) {
        *ack = model;
        ack->arrival = answered->arrival + way_ns;
        ack->shape.acknowledgment = next;
        ack->shape.window = (uint16_t)((edge - next) >> scale);
    }
}

/* Acknowledges every second segment of a run, from index `i` on. The reader is assumed to
 * consume the number of received bytes ANDed with `taken_mask`: whole pages, or nothing. */
TRAIN_INLINE void acknowledge(struct output *output, const struct train_segment *run, size_t i,
                              size_t count, uint64_t taken_mask)
{
    struct tcp_connection *c = output->train->sender;
    uint64_t length = run->shape.length, taken = c->rcv_nxt - c->receive.bytes + c->taken_ahead,
             edge = taken + c->receive_buffer;
    uint64_t next = c->rcv_nxt + (i + 1) * length;
    if (i >= count) {
        return;
    }
    /* If the reader consumes nothing, the edge of a window that is far from closed (R3) moves
     * only once. */
    if (taken_mask == 0 && tcp_advertise_at(c, next, edge) < UINT16_MAX &&
        output->burst.busy_until < run[i].arrival && acks_are_spaced(output->train, length)) {
        output_spaced_acks(output, &run[i], (count - i + 1) / 2, next);
        return;
    }
    const struct train_segment model = output->train->next;
    for (; i < count; i += 2, next += 2 * length) {
        output_ack(output, &model, &run[i], next,
                   tcp_advertise_at(c, next, edge + ((next - taken) & taken_mask)));
    }
}

/* Makes each acknowledgment echo the timestamp of the first of its two segments. */
static void echo_stamps(struct train_segment *ack, const struct train_segment *run, size_t i,
                        size_t count)
{
    for (; i < count; i += 2, ack++) {
        ack->ts_echo = i > 0 ? run[i - 1].ts_value : ack->ts_echo;
    }
}

/* Returns how many of `count` segments arrive before `until`. The first `known` segments are
 * known to do so. */
TRAIN_INLINE uint32_t count_before(const struct train_segment *run, uint32_t known, uint32_t count,
                                   sim_time until)
{
    const struct train_segment *segment = &run[known];
    if (run[count - 1].arrival < until) {
        return count;
    }
    while (segment->arrival < until) {
        segment++;
    }
    return (uint32_t)(segment - run);
}

/* Acknowledges a run as `acknowledge` does, and runs the steps of the reader's stand-in between
 * the segments. */
TRAIN_INLINE void acknowledge_and_read(struct output *output, const struct train_segment *run,
                                       uint32_t i, uint32_t count, struct train_reader *reader)
{
    const struct tcp_connection *c = output->train->sender;
    uint32_t length = run->shape.length, arrived = 0, rank = output->train->port->in_rank;
    for (;;) {
        if (reader->state == TRAIN_READER_WAITING) {
            arrived = ((uint32_t)(reader->wanted - c->rcv_nxt) + length - 1) / length;
            if (arrived <= count) {
                train_reader_wake(reader, run[arrived - 1].arrival);
            }
        } else {
            arrived = count_before(run, arrived, count, train_arrivals_until(&reader->due, rank));
        }
        uint64_t received = c->rcv_nxt + (uint64_t)arrived * length;
        uint32_t stop = arrived < count ? arrived : count;
        if (i < stop && (stop == count || received >= reader->wanted)) {
            acknowledge(output, run, i, stop, 0);
            i += (stop - i + 1) & ~1u;
        }
        if (stop == count) {
            return;
        }
        train_reader_step(reader, received);
    }
}

static __attribute__((noinline)) void receive_data(struct train *train, sim_time until)
{
    struct tcp_connection *c = train->route.receiver;
    const struct train_segment *run = train_at(train, train->first);
    struct output output = output_begin(train->back, 0, 0);
    struct train_arrivals arrivals = find_run(train, until, 2 * output.room - 1);
    uint32_t first_acked = c->rcv_nxt == c->rcv_acked, last = arrivals.count - 1;
    uint32_t owed = (last ^ first_acked) & 1; /* 1 if the last segment stays unacknowledged. */
    uint64_t bytes = (uint64_t)arrivals.count * arrivals.length;
    SIM_ASSERT(run->end - arrivals.length == (uint32_t)c->rcv_nxt);

    if (c->takes_pages) {
        acknowledge(&output, run, first_acked, arrivals.count, ~(uint64_t)(PAGE_BYTES - 1));
    } else if (train->reader != NULL) {
        acknowledge_and_read(&output, run, first_acked, arrivals.count, train->reader);
    } else {
        acknowledge(&output, run, first_acked, arrivals.count, 0);
    }
    if (c->timestamps && run[last].ts_value != c->ts_recent) {
        echo_stamps(train_at(train->back, train->back->end), run, first_acked, arrivals.count);
    }

    c->rcv_nxt += bytes;
    c->snd_wl1 = c->rcv_nxt - arrivals.length;
    uint32_t acks = output_end(&output, run[last > 0 ? last - owed : 0].arrival);
    if (train->back->route.lane.queue != NULL) {
        charge_acks(train->back, run + first_acked, acks);
    }

    set_clock(train, arrivals.at);
    if (c->timestamps && last + owed > 0) {
        c->ts_recent = run[last + owed - 1].ts_value;
    }
    if (owed != 0) {
        c->rcv_acked = c->snd_wl1;
        c->deadlines[TCP_DEADLINE_DELAYED_ACK] = c->layer->now + c->profile->delayed_ack_ns;
    }

    take_window(c, run);
    count_received(train, arrivals);
    note_heard(c);
    move_payload(train, bytes);
    SIM_ASSERT(reader_sleeps(c));

    if (c->takes_pages) {
        c->depth++;
        c->user->readable(c->context, c);
        c->depth--;
    }
    c->took = false;
}

/* Advances the clock and the train's reader to the train's next arrival. */
TRAIN_INLINE void reach_arrival(const struct train *train)
{
    const struct sim_position arrival = {.time = train_at(train, train->first)->arrival,
                                         .order = train->back->port->in_rank};
    set_clock(train, arrival.time);
    train_reader_reach(train, &arrival);
}

bool train_begins_run_of_data(struct train *train)
{
    const struct train_segment *segment = train_at(train, train->first);
    reach_arrival(train);
    return segment->shape.length > 0 && only_acknowledges(train->route.receiver, segment);
}

void train_receive_data(struct train *train, sim_time until)
{
    while (train_next_at_receiver(train) < until) {
        reach_arrival(train);
        receive_data(train, until);
    }
}

void train_deliver(struct train *train, sim_time until, sim_time beyond_timer)
{
    if (train_begins_run_of_data(train)) {
        receive_data(train, min_i64(until, next_tick(train->route.receiver)));
    } else if (!train_receive_acks(train, until, beyond_timer)) {
        train_deliver_one(train);
    }
}
