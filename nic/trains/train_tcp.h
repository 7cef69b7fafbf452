/* nic/trains/train_tcp.h - what the loops at the two ends of a train share.
 *
 * The loops do for a run of segments what train_deliver_one would do for each segment. They
 * handle only the common case, and leave the rest to train_deliver_one (nic/trains.h, R5). */
#ifndef ORRERY_NIC_TRAIN_TCP_H
#define ORRERY_NIC_TRAIN_TCP_H

#include "nic/trains/trains_private.h"
#include "sim/basics.h"

/* A ring is enlarged when it has fewer free entries than this. */
#define FREE_SEGMENTS_MIN 64u

/* ---- sending ---- */

/* The state for appending up to `room` segments of equal length to a train. Like struct
 * link_burst, it is kept in a local variable of a loop. */
struct output {
    struct train *train;
    struct link_burst burst;
    struct train_segment *place;
    uint32_t room;
};

/* Prepares to append segments with `length` bytes of payload, and enlarges the ring if
 * necessary. */
TRAIN_INLINE struct output output_open(struct train *train, uint16_t length, sim_time now)
{
    if (SIM_UNLIKELY(train->mask - (train->end - train->first) < FREE_SEGMENTS_MIN)) {
        train_grow(train);
    }
    uint32_t unused = train->mask - (train->end - train->first);
    return (struct output){
        .train = train,
        .burst = link_burst_begin(train->port->out, train_bytes(train, length), now),
        .place = train_at(train, train->end),
        .room = (uint32_t)min_u64(unused, train->mask + 1 - (train->end & train->mask)),
    };
}

/* Commits the appended segments to the train and its link. Returns their number. */
TRAIN_INLINE uint32_t output_close(const struct output *output, uint16_t length)
{
    struct train *train = output->train;
    uint32_t count = (uint32_t)(output->place - train_at(train, train->end));
    link_burst_end(&output->burst, count);
    train_set_end(train, train->end + count);
    train_note_arriving(train);
    train->carried += (uint64_t)count * length;
    if (!train->port->switched) {
        train->forwarded = train->end;
    }
    return count;
}

/* Like output_open, but for new segments that never were frames: it also prepares their TCP and
 * IP header fields in train->next. */
TRAIN_INLINE struct output output_begin(struct train *train, uint16_t length, uint16_t window)
{
    const struct tcp_connection *c = train->sender;
    if (train->first == train->end) {
        /* Restart an empty ring at index 0, because wrapping around would split runs. */
        train->first = train->forwarded = train->end = 0;
        for (uint32_t i = 0; i < train->line_count; i++) {
            train->passages[i].entered = 0;
        }
    }
    train->next = (struct train_segment){
        .shape = {{(uint32_t)c->rcv_nxt, window, length}},
        .end = (uint32_t)c->snd_nxt,
        .ts_value = c->layer->now_ms + c->ts_offset,
        .ts_echo = c->ts_recent,
        .flags = TCP_ACK,
        .ip_id = (uint16_t)(c->layer->stack->next_id - train->end),
    };
    return output_open(train, length, c->layer->clock_global);
}

/* Finishes output_begin: commits the segments, updates the TCP and IP counters, and returns the
 * number of segments. `last` is when the last segment was sent. */
TRAIN_INLINE uint32_t output_end(const struct output *output, sim_time last)
{
    struct train *train = output->train;
    uint32_t count = output_close(output, train->next.shape.length);
    if (count > 0) {
        train->passed[0] = last;
        train->sender->layer->stack->next_id = (uint16_t)(train->next.ip_id + train->end);
        tcp_segments_sent(train->sender, count);
    }
    return count;
}

/* Returns the last sequence number at which a full segment may begin in this output. */
TRAIN_INLINE uint64_t output_limit(const struct output *output)
{
    const struct tcp_connection *c = output->train->sender;
    return min_u64(output->train->whole_until, c->snd_nxt + (uint64_t)output->room * c->mss) -
           c->mss;
}

/* Sends full segments that begin by `last_full`, until the link is busy beyond `busy_max`. */
TRAIN_INLINE void output_data(struct output *output, struct tcp_connection *c, sim_time now,
                              uint64_t last_full, sim_time busy_max)
{
    uint64_t sequence = c->snd_nxt;
    link_burst_wake(&output->burst, now);
    do {
        struct train_segment *segment = output->place++;
        sequence += c->mss;
        *segment = output->train->next;
        segment->end = (uint32_t)sequence;
        segment->arrival = link_burst_add(&output->burst);
        if (SIM_UNLIKELY(sequence >= c->mark_next)) {
            tcp_mark(c, sequence);
        }
    } while (output->burst.busy_until <= busy_max && sequence <= last_full);
    c->snd_nxt = sequence;
    c->snd_max = sequence;
    c->last_sent = c->layer->now;
    link_burst_measure(&output->burst, now);
}

/* ---- receiving ---- */

/* Sets the kernel's clock and the receiver's TCP clock to the global time `now`. */
TRAIN_INLINE void set_clock(const struct train *train, sim_time now)
{
    struct tcp_layer *layer = train->route.receiver->layer;
    train->port->trains->clock->now = now;
    tcp_clock_set(layer, now,
                  SIM_UNLIKELY(train->back->drifts) ? machine_now(layer->machine)
                                                    : now + train->back->clock_offset);
}

/* Removes delivered segments from the train and counts them. */
TRAIN_INLINE void count_received(struct train *train, struct train_arrivals arrivals)
{
    struct tcp_connection *c = train->route.receiver;
    train->first += arrivals.count;
    train_count(train, train->route.link_count - 1, arrivals);
    c->segments_received += arrivals.count;
}

/* Updates the keep-alive state for a received segment. As with a frame, call it only after
 * processing the segment, because the processing arms the timer from the previous segment's
 * time. */
TRAIN_INLINE void note_heard(struct tcp_connection *c)
{
    c->last_received = c->layer->now;
    c->keep_alive_probes = 0;
}

TRAIN_INLINE void take_window(struct tcp_connection *c, const struct train_segment *segment)
{
    uint32_t window = (uint32_t)segment->shape.window << c->snd_scale;
    c->snd_wnd = window;
    if (SIM_UNLIKELY(window > c->snd_wnd_max)) {
        c->snd_wnd_max = window;
    }
}

/* Returns the global time at which the connection's TCP timestamp next changes. */
static inline sim_time next_tick(const struct tcp_connection *c)
{
    uint64_t now = (uint64_t)c->layer->now;
    sim_time tick = (sim_time)(now - now % SIM_MS + SIM_MS);
    return SIM_UNLIKELY(c->train->drifts) ? machine_global_time(c->layer->machine, tick)
                                          : tick - c->train->clock_offset;
}

/* A segment with this much payload takes several times as long on a link as an acknowledgment. */
#define SPACING_BYTES_MIN 512u

/* Returns whether each of the train's acknowledgments has left its link before another segment
 * with `length` bytes of payload can have arrived. */
static inline bool acks_are_spaced(const struct train *acks, uint64_t length)
{
    return length >= SPACING_BYTES_MIN && acks->port->out->rate_bps >= acks->port->in->rate_bps;
}

/* Advances the clock and the train's reader to its next arrival. Returns whether that begins a run
 * of data which the receiver only acknowledges. */
bool train_begins_run_of_data(struct train *train);
/* Delivers such a run. All segments that arrive before `until` must have the same shape, and the
 * receiver's timestamp must not change before then. */
void train_receive_data(struct train *train, sim_time until);

/* Does the work of train_deliver for a run of acknowledgments. Returns false and does nothing if
 * the first segment is not an acknowledgment of the common case. */
bool train_receive_acks(struct train *train, sim_time until, sim_time beyond_timer);

#endif
