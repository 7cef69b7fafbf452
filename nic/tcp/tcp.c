#include "nic/tcp/tcp_private.h"

#include <stdlib.h>

/* Apart, so that the smallest calls need no stack frame where there is no train. */
static __attribute__((noinline)) const struct tcp_connection *touched(
    const struct tcp_connection *c)
{
    tcp_touch(c);
    return c;
}

/* ---- listening --------------------------------------------------------------------------------------------------------- */

struct tcp_listener *tcp_listener_find(const struct tcp_layer *layer, uint64_t addresses,
                                       uint16_t port)
{
    for (uint32_t i = 0; i < layer->listener_count; i++) {
        struct tcp_listener *listener = &layer->listeners[i];
        uint32_t local = listener->options.local.v;
        if (listener->port == port && (local == 0 || local == (uint32_t)addresses)) {
            return listener;
        }
    }
    return NULL;
}

/* Whether a port is listened on at an address (0: at all), or the other way round. */
static bool is_taken(const struct tcp_layer *layer, struct ip4 local, uint16_t port)
{
    for (uint32_t i = 0; i < layer->listener_count; i++) {
        if (layer->listeners[i].port == port &&
            (local.v == 0 || tcp_listener_find(layer, local.v, port) != NULL)) {
            return true;
        }
    }
    return false;
}

struct tcp_listener *tcp_listener_reserve(struct tcp_layer *layer, uint16_t port)
{
    if (layer->listener_count == layer->listener_capacity) {
        layer->listener_capacity = layer->listener_capacity == 0 ? 8 : layer->listener_capacity * 2;
        layer->listeners =
            realloc(layer->listeners, layer->listener_capacity * sizeof *layer->listeners);
        SIM_ASSERT(layer->listeners != NULL);
    }
    layer->listeners[layer->listener_count] = (struct tcp_listener){.port = port};
    return &layer->listeners[layer->listener_count++];
}

enum ip_error tcp_listen(struct tcp_layer *layer, uint16_t port, uint32_t backlog,
                         const struct tcp_options *options, tcp_accept *accept, void *context)
{
    SIM_ASSERT(port != 0);
    SIM_ASSERT(accept != NULL);
    struct ip4 local = options != NULL ? options->local : (struct ip4){0};
    struct tcp_listener *listener = local.v == 0 ? tcp_listener_find(layer, 0, port) : NULL;
    if (listener == NULL || listener->accept != NULL) {
        if (is_taken(layer, local, port)) {
            return IP_PORT_IN_USE;
        }
        listener = tcp_listener_reserve(layer, port);
    }
    listener->backlog = backlog > 0 ? backlog : 1;
    listener->options = options != NULL ? *options : (struct tcp_options){.congestion = -1};
    listener->accept = accept;
    listener->context = context;
    return IP_OK;
}

void tcp_unlisten(struct tcp_layer *layer, struct ip4 local, uint16_t port)
{
    struct tcp_listener *listener = tcp_listener_find(layer, local.v, port);
    if (listener == NULL) {
        return;
    }
    for (uint32_t i = 0; listener->pending > 0 && i < layer->chunk_count * TCP_CHUNK; i++) {
        struct tcp_connection *c = tcp_at(layer, i);
        if (c->used && c->pending && (uint16_t)c->ports == port &&
            tcp_listener_find(layer, c->addresses, port) == listener) {
            tcp_abort(c);
        }
    }
    listener = tcp_listener_find(layer, local.v, port);
    SIM_ASSERT(listener->pending == 0);
    *listener = layer->listeners[--layer->listener_count];
}

/* ---- connecting -------------------------------------------------------------------------------------------------------- */

/* The next dynamic port that makes a connection of its own with the peer; 0 if all are taken. */
static uint16_t next_port(struct tcp_layer *layer, uint64_t addresses, uint16_t peer_port)
{
    for (uint32_t tried = TCP_PORT_FIRST; tried <= UINT16_MAX; tried++) {
        uint16_t port = layer->port_next;
        layer->port_next = (uint16_t)(port == UINT16_MAX ? TCP_PORT_FIRST : port + 1u);
        uint32_t ports = (uint32_t)peer_port << 16 | port;
        if (tcp_find(layer, addresses, ports) == NULL &&
            tcp_listener_find(layer, addresses, port) == NULL) {
            return port;
        }
    }
    return 0;
}

enum ip_error tcp_connect(struct tcp_layer *layer, struct ip4 peer, uint16_t port,
                          const struct tcp_options *options, const struct tcp_user *user,
                          void *context, struct tcp_connection **out)
{
    static const struct tcp_options standard = {.congestion = -1};
    SIM_ASSERT(user != NULL);
    *out = NULL;
    if (!machine_runs(layer->machine)) {
        return IP_DOWN;
    }
    uint32_t interface = ip_stack_route(layer->stack, peer);
    if (interface == SIM_NONE) {
        return IP_NO_ROUTE;
    }
    tcp_clock(layer);
    struct ip4 local = ip_stack_interface(layer->stack, interface)->address;
    uint64_t addresses = (uint64_t)peer.v << 32 | local.v;
    uint16_t local_port = next_port(layer, addresses, port);
    if (local_port == 0) {
        return IP_PORT_IN_USE;
    }
    struct tcp_connection *c = tcp_connection_new(
        layer, addresses, (uint32_t)port << 16 | local_port, options != NULL ? options : &standard);
    SIM_ASSERT(c != NULL);
    c->user = user;
    c->context = context;
    c->cause = sim_cause(layer->net->sim);
    tcp_call_begin(c);
    tcp_set_state(c, TCP_SYN_SENT);
    tcp_send_syn(c);
    tcp_rearm(c);
    tcp_call_end(c);
    *out = c;
    return IP_OK;
}

/* ---- sending ----------------------------------------------------------------------------------------------------------- */

static inline uint64_t send_space(const struct tcp_connection *c)
{
    bool open = c->state == TCP_ESTABLISHED || c->state == TCP_CLOSE_WAIT ||
                c->state == TCP_SYN_SENT || c->state == TCP_SYN_RECEIVED;
    uint64_t queued = c->send.bytes + c->staged;
    return open && !c->fin_queued && queued < c->send_buffer ? c->send_buffer - queued : 0;
}

uint64_t tcp_send_space(const struct tcp_connection *c)
{
    return c->train == NULL ? send_space(c) : send_space(touched(c));
}

static inline __attribute__((always_inline)) void witness_sent(struct tcp_connection *c,
                                                               const struct slice *slices,
                                                               uint32_t count)
{
    struct net *net = c->layer->net;
    uint64_t before = c->sent_witness.sum;
    stream_witness_sent(net->streams, &c->sent_witness, net->pages, slices, count);
    if (tcp_is_bulk(c)) {
        (void)recorder_bulk(net->recorder, 0, c->sent_witness.sum - before); /* nic/frame.h, F5 */
    }
}

void tcp_send(struct tcp_connection *c, struct slice slice)
{
    struct net *net = c->layer->net;
    SIM_ASSERT(slice.length > 0);
    tcp_call_begin(c);
    SIM_ASSERT(slice.length <= send_space(c));
    stream_witness_because(net->streams, &c->sent_witness, c->sent_witness.offset,
                           sim_cause(net->sim));
    witness_sent(c, &slice, 1);
    tcp_send_slice(c, slice);
    bool starved = 2 * (c->send.bytes + c->staged) > c->send_buffer;
    if (c->train != NULL) {
        train_written(c->train, starved && !c->starved);
    }
    c->starved = starved;
    tcp_write_end(c);
}

/* Whether more data can only queue up: output follows later, or a full segment waits already. */
static bool is_backlogged(const struct tcp_connection *c)
{
    return c->depth > 0 || (c->slow == 0 && c->snd_end - c->snd_nxt >= c->mss);
}

/* How many bytes of the slices can be queued before output, with the same segments as if it followed
 * each page: the windows have room for them and one more, and no segment ends with one, which would
 * set PSH. */
static uint64_t bytes_unhindered(const struct tcp_connection *c, const struct slice *next,
                                 const struct slice *last)
{
    uint64_t edge = c->snd_una + (c->cwnd < c->snd_wnd ? c->cwnd : c->snd_wnd), passed = c->snd_end;
    if (c->train == NULL || !c->corked) {
        return 0;
    }
    const uint32_t mss = c->mss, per_page = PAGE_BYTES % mss;
    uint32_t begun = (uint32_t)(passed - c->snd_nxt) % mss; /* The bytes of the last segment. */
    for (; next <= last; next++) {
        const uint32_t length = next->length < PAGE_BYTES ? next->length : PAGE_BYTES;
        const uint32_t step = length == PAGE_BYTES ? per_page : length % mss;
        for (const uint64_t end = passed + next->length; passed < end; passed += length) {
            begun += step;
            begun -= begun >= mss ? mss : 0;
            if (passed + length + PAGE_BYTES + mss > edge || begun == 0) {
                return passed - c->snd_end;
            }
        }
    }
    return passed - c->snd_end;
}

/* Queues `most` bytes at most, in whole pages or slices. It stops at a small slice, which may have to
 * be gathered, and before the last page of all: that takes the usual way, which brings the connection's
 * state up to date. Returns the first slice of which something is left. */
static struct slice *queue_large(struct tcp_connection *c, struct slice *first, struct slice *last,
                                 uint64_t most)
{
    struct slice *next = first;
    uint64_t bytes = 0;
    for (; next < last && next->length > TCP_STAGED_MAX && bytes + next->length <= most; next++) {
        bytes += next->length;
    }
    const struct slice rest = *next;
    uint64_t part = most - bytes < rest.length ? most - bytes : rest.length - 1;
    next->length = (uint32_t)(part - part % PAGE_BYTES);
    uint32_t count = (uint32_t)(next - first) + (next->length > 0);
    if (count > 0) {
        tcp_flush_staging(c);
        witness_sent(c, first, count);
        rope_push_many(&c->send, c->layer->net->pages, first, count);
        c->snd_end += bytes + next->length;
        c->last_small = false;
    }
    *next = (struct slice){rest.page, rest.offset + next->length, rest.length - next->length};
    return next;
}

void tcp_send_many(struct tcp_connection *c, struct slice *slices, uint32_t count)
{
    for (struct slice *next = slices, *end = slices + count; next < end;) {
        SIM_ASSERT(next->offset + next->length <= PAGE_BYTES ||
                   (next->offset | next->length) % PAGE_BYTES == 0);
        tcp_send(c, slice_cut_page(next));
        next += next->length == 0;
        if (next < end && (next + 1 < end || next->length > PAGE_BYTES)) {
            next = queue_large(c, next, end - 1,
                               is_backlogged(c) ? UINT64_MAX : bytes_unhindered(c, next, end - 1));
        }
    }
}

void tcp_cork(struct tcp_connection *c)
{
    tcp_touch(c);
    c->corked = true;
}

void tcp_uncork(struct tcp_connection *c)
{
    tcp_call_begin(c);
    c->corked = false;
    tcp_write_end(c);
}

void tcp_shutdown(struct tcp_connection *c)
{
    if (c->fin_queued || c->state == TCP_CLOSED) {
        return;
    }
    tcp_call_begin(c);
    c->cause = sim_cause(c->layer->net->sim);
    c->fin_queued = true;
    stream_witness_sent_all(c->layer->net->streams, &c->sent_witness);
    if (c->state == TCP_ESTABLISHED) {
        tcp_set_state(c, TCP_FIN_WAIT_1);
    } else if (c->state == TCP_CLOSE_WAIT) {
        tcp_set_state(c, TCP_LAST_ACK);
    }
    tcp_call_end(c);
}

/* ---- ending ------------------------------------------------------------------------------------------------------------ */

void tcp_abort(struct tcp_connection *c)
{
    tcp_call_begin(c);
    c->cause = sim_cause(c->layer->net->sim);
    c->user = NULL;
    c->released = true;
    bool silent = c->state == TCP_CLOSED || c->state == TCP_SYN_SENT || c->state == TCP_TIME_WAIT;
    if (!silent) {
        tcp_send_rst(c);
    }
    tcp_end_connection(c, TCP_END_ABORTED);
    tcp_call_end(c);
}

void tcp_release(struct tcp_connection *c)
{
    SIM_ASSERT(!c->released);
    if (c->receive.bytes > 0 || c->state == TCP_SYN_SENT || c->state == TCP_CLOSED) {
        /* RFC 1122, 4.2.2.13: the peer must learn that not all of its bytes were read. */
        tcp_abort(c);
        return;
    }
    tcp_call_begin(c);
    c->user = NULL;
    c->released = true;
    tcp_slow_set(c, TCP_SLOW_STATE, true);
    if (c->state == TCP_FIN_WAIT_2) {
        tcp_deadline_set(c, TCP_DEADLINE_LINGER, c->layer->now + c->profile->time_wait_ns);
    }
    tcp_shutdown(c);
    tcp_call_end(c);
}

/* ---- receiving --------------------------------------------------------------------------------------------------------- */

/* A window of less than a segment is neither offered nor used, so up to two segments of the buffer
 * may stay empty. Large buffers allow for jumbo frames on any network. */
uint64_t tcp_readable_max(const struct tcp_connection *connection)
{
    const uint32_t large_bytes = 50u << 10, jumbo_bytes = 9u << 10;
    uint32_t buffer = connection->receive_buffer;
    uint32_t unsure = 2 * (buffer >= large_bytes ? jumbo_bytes : connection->mss);
    return buffer - (unsure < buffer / 2 ? unsure : buffer / 2);
}

uint64_t tcp_readable(const struct tcp_connection *c)
{
    return c->train == NULL ? c->receive.bytes : touched(c)->receive.bytes;
}

bool tcp_peer_finished(const struct tcp_connection *c)
{
    return c->fin_received && c->receive.bytes == 0;
}

struct slice tcp_take(struct tcp_connection *c, uint64_t length_max)
{
    tcp_touch(c);
    struct net *net = c->layer->net;
    SIM_ASSERT(length_max > 0);
    SIM_ASSERT(c->receive.bytes > 0);
    struct slice slice = rope_take(&c->receive, net->pages, length_max);
    tcp_witness_taken(c, &slice, 1);
    c->took = true;
    bool finished = SIM_UNLIKELY(c->fin_received) && c->receive.bytes == 0;
    if (c->depth > 0 && !finished) {
        return slice; /* the event looks at the window when it ends */
    }
    if (finished || tcp_window_update_due(c)) {
        tcp_call_begin(c);
        if (finished) {
            tcp_witness_end_of_stream(c);
            tcp_finish_if_read(c);
        }
        tcp_call_end(c);
    }
    return slice;
}

uint32_t tcp_take_many(struct tcp_connection *c, uint64_t length, struct slice *out,
                       uint32_t pages_max)
{
    tcp_touch(c);
    SIM_ASSERT(length > 0 && pages_max > 0);
    if (c->fin_received || (c->depth == 0 && tcp_window_update_due_after(c, length))) {
        out[0] = tcp_take(c, length); /* One of these slices makes TCP act. */
        return 1;
    }
    uint32_t count = rope_take_many(&c->receive, c->layer->net->pages, length, out, pages_max);
    tcp_witness_taken(c, out, count);
    c->took = true;
    return count;
}

void tcp_expect(struct tcp_connection *c, uint64_t length)
{
    tcp_touch(c);
    uint64_t before = c->wake_sequence;
    c->wake_sequence =
        length == TCP_EXPECT_NOTHING ? UINT64_MAX : c->rcv_nxt - c->receive.bytes + length;
    if (c->train != NULL && c->wake_sequence < before) {
        train_wake_sooner(c->train);
    }
}

void tcp_expect_pages(struct tcp_connection *c, uint64_t length)
{
    tcp_expect(c, length);
    c->takes_pages = true;
}

/* ---- looking ----------------------------------------------------------------------------------------------------------- */

void tcp_statistics(const struct tcp_connection *c, struct tcp_statistics *out)
{
    tcp_touch(c);
    uint64_t una = c->snd_una < c->snd_start ? c->snd_start : c->snd_una;
    uint64_t sent = c->snd_max < c->snd_end ? c->snd_max : c->snd_end;
    *out = (struct tcp_statistics){
        .sent_bytes = sent > c->snd_start ? sent - c->snd_start : 0,
        .acknowledged_bytes = (una < c->snd_end ? una : c->snd_end) - c->snd_start,
        .received_bytes =
            c->rcv_nxt > c->rcv_start ? c->rcv_nxt - c->rcv_start - c->fin_received : 0,
        .segments_sent = c->segments_sent,
        .segments_received = c->segments_received,
        .retransmitted_segments = c->retransmitted,
        .timeouts = c->timeouts,
        .recoveries = c->recoveries,
        .probes = c->probes,
        .cwnd_bytes = c->cwnd,
        .ssthresh_bytes = c->ssthresh,
        .flight_bytes = c->snd_max - c->snd_una,
        .srtt_ns = c->srtt,
        .rto_ns = c->rto,
    };
}

enum tcp_state tcp_state(const struct tcp_connection *c)
{
    return (enum tcp_state)c->state;
}

uint64_t tcp_flow(const struct tcp_connection *c)
{
    return c->flow;
}

void tcp_addresses(const struct tcp_connection *c, struct ip4 *local, uint16_t *local_port,
                   struct ip4 *peer, uint16_t *peer_port)
{
    local->v = (uint32_t)c->addresses;
    *local_port = (uint16_t)c->ports;
    peer->v = (uint32_t)(c->addresses >> 32);
    *peer_port = (uint16_t)(c->ports >> 16);
}

uint64_t tcp_last_timeout(const struct tcp_connection *c)
{
    return c->last_timeout;
}

void *tcp_context(const struct tcp_connection *c)
{
    return c->context;
}

void tcp_set_user(struct tcp_connection *c, const struct tcp_user *user, void *context)
{
    trains_stop_for(c);
    c->wake_sequence = 0;
    c->takes_pages = false;
    c->user = user;
    c->context = context;
}

/* ---- invariants -------------------------------------------------------------------------------------------------------- */

static void check_sender(const struct tcp_connection *c)
{
    SIM_ASSERT(c->snd_una <= c->snd_nxt);
    SIM_ASSERT(c->snd_nxt <= c->snd_max || (c->slow & TCP_SLOW_PROBING) != 0);
    SIM_ASSERT(c->snd_max <= c->snd_end + 1);
    uint64_t front = c->snd_una > c->snd_start ? c->snd_una : c->snd_start;
    SIM_ASSERT(front >= c->snd_end || c->send.bytes + c->staged == c->snd_end - front);
    SIM_ASSERT(c->send.bytes + c->staged <= (uint64_t)c->send_buffer + PAGE_BYTES);
    SIM_ASSERT(c->cwnd >= c->mss);
    SIM_ASSERT(c->fin_queued || !c->fin_sent);
    SIM_ASSERT(c->staged <= TCP_STAGING);
    /* Something is in flight, so something will happen: T1. */
    SIM_ASSERT(c->snd_una == c->snd_max || c->deadlines[TCP_DEADLINE_RETRANSMIT] != SIM_NEVER);
    tcp_ranges_check(&c->sacked);
    SIM_ASSERT(c->sacked.count == 0 || c->sacked.items[0].left > c->snd_una);
    SIM_ASSERT(c->sacked.count == 0 || (c->slow & TCP_SLOW_RECOVERY) != 0);
    SIM_ASSERT(c->recovery == TCP_RECOVERY_NONE || (c->slow & TCP_SLOW_RECOVERY) != 0);
    tcp_ranges_check(&c->rack.lost);
    SIM_ASSERT(tcp_rack_plausible(c));
}

static void check_receiver(const struct tcp_connection *c)
{
    SIM_ASSERT(c->rcv_acked <= c->rcv_nxt);
    SIM_ASSERT(c->rcv_nxt <= c->rcv_adv + 1); /* T3, and FIN */
    SIM_ASSERT(c->receive.bytes <= c->receive_buffer);
    SIM_ASSERT((c->held_first == NULL) == (c->held_count == 0));
    SIM_ASSERT(c->held_count <= TCP_HELD_MAX);
    tcp_ranges_check(&c->islands);
    SIM_ASSERT((c->islands.count == 0) == (c->held_count == 0));
    SIM_ASSERT(c->islands.count == 0 || c->islands.items[0].left > c->rcv_nxt);
    SIM_ASSERT(c->held_count == 0 || (c->slow & TCP_SLOW_REASSEMBLY) != 0);
}

void tcp_check(const struct tcp_connection *c)
{
    sim_time earliest = SIM_NEVER;
    for (uint32_t i = 0; i < TCP_DEADLINES; i++) {
        earliest = c->deadlines[i] < earliest ? c->deadlines[i] : earliest;
    }
    SIM_ASSERT(c->dead || c->timer.deadline <= earliest); /* Z4 */
    SIM_ASSERT(c->state != TCP_CLOSED || !c->in_table);
    if (c->state >= TCP_ESTABLISHED && !c->dead) {
        check_sender(c);
        check_receiver(c);
    }
}
