/* nic/trains/train_send.c - how TCP sends into a train. */
#include "nic/trains/train_tcp.h"

#include "sim/basics.h"

/* Has the effect of calling tcp_mark for each full segment from SND.NXT to `end`. */
static inline void mark_segments(struct tcp_connection *c, uint64_t end)
{
    for (uint64_t at = c->snd_nxt; at < end && c->mark_next <= end && c->mark_count < TCP_MARKS;) {
        uint32_t before = c->mark_next > at ? (uint32_t)(c->mark_next - at - 1) : 0;
        at += before - before % c->mss + c->mss;
        tcp_mark(c, at);
    }
}

/* Sends the full segments of one scheduler turn. It is a variant of output_data for a number of
 * segments that is known in advance. */
TRAIN_INLINE void output_turn(struct output *output, struct tcp_connection *c, sim_time now,
                              uint64_t last_full)
{
    const struct train_segment model = output->train->next;
    const uint32_t mss = c->mss, count = (uint32_t)(last_full - c->snd_nxt) / mss + 1;
    uint64_t sequence = c->snd_nxt, end = sequence + (uint64_t)count * mss;
    link_burst_wake(&output->burst, now);
#pragma GCC unroll 4
    for (size_t i = 0; i < count; i++) {
        sequence += mss;
        *output->place = model;
        output->place->end = (uint32_t)sequence;
        output->place++->arrival = link_burst_add(&output->burst);
    }
    mark_segments(c, end);
    c->snd_nxt = end;
    c->snd_max = end;
    c->last_sent = c->layer->now;
    link_burst_measure(&output->burst, now);
}

/* A segment is truncated only if it would have this many slices between its first and its last
 * slice. */
#define INNER_SLICES (FRAME_SLICES_MAX - 1)

_Static_assert(FRAME_MTU_MAX <= INNER_SLICES * PAGE_BYTES, "whole pages are never cut short");

enum row { ROW_FILLS, ROW_IS_SHORT, ROW_IS_OPEN /* the send buffer ends with it */ };

/* Checks whether INNER_SLICES consecutive slices fill a segment, counting each page of a
 * multi-page slice as a slice. The sequence begins with the last `pages` pages of the slice at
 * `at`, which hold `bytes`. */
static enum row judge_row(const struct tcp_connection *c, uint32_t at, uint32_t pages,
                          uint32_t bytes)
{
    const struct rope *rope = &c->send;
    while (bytes < c->mss) {
        if (++at == rope->head + rope->count) {
            return ROW_IS_OPEN;
        }
        const struct slice *slice = rope_at(rope, at);
        bytes += (uint32_t)min_u64(slice->length, (uint64_t)(INNER_SLICES - pages) * PAGE_BYTES);
        pages += slice_pages(*slice);
        if (pages > INNER_SLICES && bytes < c->mss) {
            return ROW_IS_SHORT;
        }
    }
    return ROW_FILLS;
}

/* The search stops at the next sequence of slices too small to fill a segment, or just before
 * the end of the send buffer. The segment that reaches the end may need PSH, or bytes that are
 * still staged. */
void train_find_whole(struct train *train)
{
    const struct tcp_connection *c = train->sender;
    const struct rope *rope = &c->send;
    if ((int32_t)(train->search_slice - rope->head) <= 0) {
        train->search_slice = rope->head;
        train->search_sequence = c->snd_una;
    }
    train->whole_until = c->snd_una + rope->bytes - 1;
    while (rope->head + rope->count - train->search_slice > 1) {
        const struct slice *slice = rope_at(rope, train->search_slice);
        const uint64_t end = train->search_sequence + slice->length;
        /* A multi-page slice ends at a page boundary, and only its last pages can begin a
         * sequence that is too short. */
        bool fills = min_u64(slice->length, PAGE_BYTES) >= c->mss;
        uint64_t pages = fills ? 0 : min_u64(slice_pages(*slice), (c->mss - 1u) / PAGE_BYTES + 1);
        for (; pages > 0; pages--) {
            uint32_t bytes = (uint32_t)min_u64(slice->length, pages * PAGE_BYTES);
            enum row row = end - bytes > c->snd_nxt
                               ? judge_row(c, train->search_slice, (uint32_t)pages, bytes)
                               : ROW_FILLS;
            if (row != ROW_FILLS) {
                train->whole_until = row == ROW_IS_SHORT ? end - bytes : train->whole_until;
                return;
            }
        }
        train->search_slice++;
        train->search_sequence = end;
    }
}

bool train_send_data(struct train *train, uint64_t last_full)
{
    struct tcp_connection *c = train->sender;
    struct egress *egress = train->port->egress;
    bool in_turn = c->pace->scheduled;

    if (c->snd_nxt + c->mss > train->whole_until) {
        train_find_whole(train);
    }
    if (c->snd_nxt + c->mss > train->whole_until ||
        !(in_turn ? egress_turn_is_direct(egress, &c->sender)
                  : egress_is_bypassed(egress, &c->sender))) {
        return false;
    }

    sim_time now = c->layer->clock_global;
    uint32_t cost = train_bytes(train, c->mss) + ETH_OVERHEAD_BYTES;
    if (in_turn) {
        last_full =
            min_u64(last_full, c->snd_nxt + (uint64_t)(c->sender.credit_bytes - 1) / cost * c->mss);
    }

    struct output output = output_begin(train, c->mss, tcp_advertise(c));
    last_full = min_u64(last_full, output_limit(&output));
    if (in_turn) {
        output_turn(&output, c, now, last_full);
    } else {
        output_data(&output, c, now, last_full, now + c->pace->patience_ns);
    }
    uint64_t count = output_end(&output, now);

    if (in_turn) {
        egress_sent_in_turn(egress, count * cost);
    }
    if (c->deadlines[TCP_DEADLINE_RETRANSMIT] == SIM_NEVER) {
        tcp_flight_begins(c);
    }
    return true;
}

bool train_send_ack(struct train *train)
{
    struct tcp_connection *c = train->sender;
    if (c->rcv_nxt == c->rcv_acked || !egress_is_bypassed(train->port->egress, &c->sender)) {
        return false;
    }
    struct output output = output_begin(train, 0, tcp_advertise(c));
    *output.place = train->next;
    output.place++->arrival = link_burst_send(&output.burst, c->layer->clock_global);
    (void)output_end(&output, c->layer->clock_global);
    return true;
}

bool train_send_frame(struct train *train, struct frame *frame)
{
    struct tcp_connection *c = train->sender;
    const struct frame *model = &train->route.model;
    if ((frame->tcp.flags & ~TCP_PSH) != TCP_ACK || c->recovery != TCP_RECOVERY_NONE) {
        train_group_stop(train->port->group);
        return false;
    }
    if (frame->payload_bytes == 0 && c->rcv_nxt == c->rcv_acked) {
        return false; /* A window update stays a frame, since header prediction does not take it. */
    }
    tcp_segments_sent(c, 1);
    ip_number(c->layer->stack, &c->layer->stack->interfaces[c->path.interface], frame);
    frame->destination = model->destination;
    frame->source = model->source;
    frame->of_train = true;
    frame_seal(c->layer->net->frames, frame);
    train->passed[0] = c->layer->clock_global;
    egress_send(train->port->egress, frame);
    return true;
}

/* Appends one of the train's own frames to the train as a segment, and frees the frame. */
static void take_own_frame(struct train *train, struct frame *frame)
{
    struct net *net = train->port->trains->net;
    struct output output = output_open(train, frame->payload_bytes, sim_now(net->sim));
    SIM_ASSERT(frame->tcp.sequence == (uint32_t)train->carried);
    *output.place++ =
        train_segment_of(train, frame, link_burst_send(&output.burst, sim_now(net->sim)));
    (void)output_close(&output, frame->payload_bytes);
    net_free_frame(net, frame);
}

bool trains_take_frame(struct link *link, struct frame *frame)
{
    struct train_port *port = link->pace.port;
    train_port_disturb(port);
    if (link->queue_bytes_max != 0 &&
        link_queued_runs(link) + frame->wire_bytes > link->queue_bytes_max) {
        train_group_stop(port->group);
        return false;
    }
    if (frame->of_train && link == port->out) {
        struct train *train = port->first;
        while (!train_route_carries(&train->route, frame)) {
            train = train->port_next;
        }
        take_own_frame(train, frame);
    } else {
        SIM_ASSERT(!port->trains->late);
        link_send_between(link, frame);
    }
    return true;
}
