#include "nic/tcp/tcp_tracker.h"

#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define FIRST_CAPACITY  8U
#define FORGED_TTL      64U
#define NO_WINDOW_SCALE 0xffU

/* ---- segments ---- */

static bool has_flag(const struct frame *frame, enum tcp_flag flag)
{
    return (frame->tcp.flags & flag) != 0;
}

static bool is_bare_syn(const struct frame *frame)
{
    return (frame->tcp.flags & (TCP_SYN | TCP_ACK | TCP_RST)) == TCP_SYN;
}

/* Returns whether sequence number `a` comes after `b`, modulo 2^32. */
static bool is_after(uint32_t a, uint32_t b)
{
    return (int32_t)(a - b) > 0;
}

static uint32_t later_of(uint32_t a, uint32_t b)
{
    return is_after(a, b) ? a : b;
}

/* Returns the sequence number behind the segment. A SYN and a FIN take one number each. */
static uint32_t sequence_end(const struct frame *frame)
{
    return frame->tcp.sequence + frame->payload_bytes + (has_flag(frame, TCP_SYN) ? 1 : 0) +
           (has_flag(frame, TCP_FIN) ? 1 : 0);
}

static enum tcp_side other_side(enum tcp_side side)
{
    return side == TCP_GUEST ? TCP_PEER : TCP_GUEST;
}

static struct tcp_tracked_end source_of(const struct frame *frame)
{
    return (struct tcp_tracked_end){
        .mac = frame->source, .address = frame->ip_source, .port = frame->tcp.source_port};
}

static struct tcp_tracked_end destination_of(const struct frame *frame)
{
    return (struct tcp_tracked_end){.mac = frame->destination,
                                    .address = frame->ip_destination,
                                    .port = frame->tcp.destination_port};
}

bool tcp_tracker_is_segment(const struct frame *frame)
{
    return frame->ether_type == ETHER_IPV4 && frame->protocol == IP_TCP &&
           frame->fragment_offset == 0 && !frame->corrupt;
}

/* ---- the table ---- */

static bool has_ends_of(const struct tcp_tracked *connection, const struct tcp_passage *passage)
{
    const struct frame *frame = passage->frame;
    const struct tcp_tracked_end *from = &connection->ends[passage->sender];
    const struct tcp_tracked_end *to = &connection->ends[other_side(passage->sender)];
    return from->port == frame->tcp.source_port && to->port == frame->tcp.destination_port &&
           from->address.v == frame->ip_source.v && to->address.v == frame->ip_destination.v;
}

/* Returns the segment's connection, or NULL. A linear search is enough, because the guest's own
 * work on a segment costs far more. */
static struct tcp_tracked *find(const struct tcp_tracker *tracker,
                                const struct tcp_passage *passage)
{
    for (uint32_t i = tracker->count; i-- > 0;) {
        if (has_ends_of(&tracker->connections[i], passage)) {
            return &tracker->connections[i];
        }
    }
    return NULL;
}

static void forget(struct tcp_tracker *tracker, struct tcp_tracked *connection)
{
    const struct tcp_tracked *last = &tracker->connections[--tracker->count];
    memmove(connection, connection + 1, (size_t)(last - connection) * sizeof *connection);
}

/* Makes room for one more connection (T4). */
static void make_room(struct tcp_tracker *tracker)
{
    if (tracker->count == TCP_TRACKED_MAX) {
        struct tcp_tracked *idlest = tracker->connections;
        for (uint32_t i = 1; i < tracker->count; i++) {
            if (tracker->connections[i].active_at < idlest->active_at) {
                idlest = &tracker->connections[i];
            }
        }
        forget(tracker, idlest);
    } else if (tracker->count == tracker->capacity) {
        tracker->capacity = tracker->capacity > 0 ? 2 * tracker->capacity : FIRST_CAPACITY;
        struct tcp_tracked *grown =
            checked_realloc(tracker->connections, tracker->capacity * sizeof *grown);
        tracker->connections = grown;
    }
}

void tcp_tracker_clear(struct tcp_tracker *tracker)
{
    free(tracker->connections);
    *tracker = (struct tcp_tracker){0};
}

/* Returns whether two connections differ only in the client's port. */
static bool are_parallel(const struct tcp_tracked *a, const struct tcp_tracked *b)
{
    return a->server == b->server && a->ends[a->server].port == b->ends[b->server].port &&
           a->ends[TCP_GUEST].address.v == b->ends[TCP_GUEST].address.v &&
           a->ends[TCP_PEER].address.v == b->ends[TCP_PEER].address.v;
}

static bool is_closing(const struct tcp_tracked *connection)
{
    return connection->is_reset || connection->ends[TCP_GUEST].has_sent_fin ||
           connection->ends[TCP_PEER].has_sent_fin;
}

static bool is_established(const struct tcp_tracked *connection)
{
    return connection->ends[TCP_GUEST].has_sent_ack && connection->ends[TCP_PEER].has_sent_ack &&
           !is_closing(connection);
}

uint32_t tcp_tracker_place(const struct tcp_tracker *tracker, const struct tcp_tracked *connection)
{
    uint32_t place = 0;
    for (const struct tcp_tracked *each = tracker->connections; each <= connection; each++) {
        if (are_parallel(each, connection) && is_established(each)) {
            place++;
        }
    }
    return is_established(connection) ? place : 0;
}

/* ---- new connections ---- */

static uint32_t lowest_free_number(const struct tcp_tracker *tracker,
                                   const struct tcp_tracked *fresh)
{
    bool is_taken[TCP_TRACKED_MAX + 2] = {false};
    for (uint32_t i = 0; i < tracker->count; i++) {
        const struct tcp_tracked *each = &tracker->connections[i];
        if (are_parallel(each, fresh) && !is_closing(each) &&
            each->ends[each->client].port != fresh->ends[fresh->client].port) {
            is_taken[each->number] = true;
        }
    }
    uint32_t number = 1;
    while (is_taken[number]) {
        number++;
    }
    return number;
}

static void start_sequence(struct tcp_tracked_end *end, uint32_t sequence)
{
    end->has_sent = true;
    end->initial = end->in_order = end->highest = end->acknowledged = sequence;
}

/* Returns whether the segment begins a connection, which replaces `known` unless that is NULL. */
static bool begins_connection(const struct tcp_tracked *known, const struct tcp_passage *passage)
{
    const struct frame *frame = passage->frame;
    if (is_bare_syn(frame)) {
        return known == NULL || known->is_reset ||
               known->ends[passage->sender].initial != frame->tcp.sequence;
    }
    return known == NULL && passage->sender == TCP_GUEST && frame->payload_bytes > 0;
}

/* Returns the connection that the segment begins (T1, T2). */
static struct tcp_tracked new_connection(const struct tcp_tracker *tracker,
                                         const struct tcp_passage *passage)
{
    const struct frame *frame = passage->frame;
    const enum tcp_side sender = passage->sender, receiver = other_side(sender);
    bool is_from_client =
        is_bare_syn(frame) || frame->tcp.source_port > frame->tcp.destination_port;
    struct tcp_tracked fresh = {.client = is_from_client ? sender : receiver,
                                .server = is_from_client ? receiver : sender,
                                .opened_at = passage->at};
    fresh.ends[sender] = source_of(frame);
    fresh.ends[receiver] = destination_of(frame);
    if (!is_bare_syn(frame)) {
        start_sequence(&fresh.ends[receiver], frame->tcp.acknowledgment);
        fresh.ends[receiver].has_sent_ack = true;
    }
    fresh.number = lowest_free_number(tracker, &fresh);
    return fresh;
}

/* ---- following ---- */

static enum tcp_phase phase_of(const struct tcp_tracked *connection,
                               const struct tcp_passage *passage)
{
    const struct frame *frame = passage->frame;
    const struct tcp_tracked_end *from = &connection->ends[passage->sender];
    if (connection->is_reset || has_flag(frame, TCP_RST)) {
        return TCP_PHASE_NONE;
    }
    if (sequence_end(frame) == frame->tcp.sequence) {
        bool is_first_ack = passage->sender == connection->client && !from->has_sent_ack;
        return is_first_ack ? TCP_PHASE_HANDSHAKE_ACK : TCP_PHASE_NONE;
    }
    if (from->has_sent && !is_after(sequence_end(frame), from->in_order)) {
        return TCP_PHASE_NONE;
    }
    if (has_flag(frame, TCP_SYN)) {
        return has_flag(frame, TCP_ACK) ? TCP_PHASE_SYN_ACK : TCP_PHASE_SYN;
    }
    if (frame->payload_bytes == 0) {
        return TCP_PHASE_FIN;
    }
    if (!from->has_sent_data) {
        return TCP_PHASE_FIRST_DATA;
    }
    return connection->last_data_sender != passage->sender ? TCP_PHASE_TURN : TCP_PHASE_DATA;
}

bool tcp_tracker_classify(const struct tcp_tracker *tracker, const struct tcp_passage *passage,
                          struct tcp_tracked *connection, enum tcp_phase *phase)
{
    const struct tcp_tracked *known = find(tracker, passage);
    if (begins_connection(known, passage)) {
        *connection = new_connection(tracker, passage);
    } else if (known != NULL) {
        *connection = *known;
    } else {
        return false;
    }
    *phase = phase_of(connection, passage);
    return true;
}

/* Advances the sequence numbers of both ends by a segment that is no RST. */
static void advance(struct tcp_tracked *connection, const struct tcp_passage *passage)
{
    const struct frame *frame = passage->frame;
    struct tcp_tracked_end *from = &connection->ends[passage->sender];
    struct tcp_tracked_end *to = &connection->ends[other_side(passage->sender)];
    if (!from->has_sent && !has_flag(frame, TCP_SYN) && !to->has_sent_ack) {
        return; /* This answer to a SYN has the numbers of an older connection. */
    }
    if (!from->has_sent || (has_flag(frame, TCP_SYN) && !to->has_sent_ack)) {
        start_sequence(from, frame->tcp.sequence);
    }
    if (frame->payload_bytes > 0 && is_after(sequence_end(frame), from->in_order)) {
        from->has_sent_data = true;
        connection->last_data_sender = passage->sender;
    }
    if (!is_after(frame->tcp.sequence, from->in_order)) {
        from->in_order = later_of(from->in_order, sequence_end(frame));
    }
    from->highest = later_of(from->highest, sequence_end(frame));
    from->has_sent_fin |= has_flag(frame, TCP_FIN);
    if (has_flag(frame, TCP_ACK)) {
        from->has_sent_ack = true;
        to->acknowledged = later_of(to->acknowledged, frame->tcp.acknowledgment);
        to->in_order = later_of(to->in_order, to->acknowledged);
    }
    connection->nic = passage->nic;
    connection->ends[TCP_GUEST].mac =
        passage->sender == TCP_GUEST ? frame->source : frame->destination;
    connection->active_at = passage->at;
}

static bool has_closed(const struct tcp_tracked_end *end)
{
    return end->has_sent_fin && end->acknowledged == end->highest;
}

/* Returns whether the guest is without the connection after this RST. */
static bool reset_takes_effect(const struct tcp_tracked *connection,
                               const struct tcp_passage *passage)
{
    const struct tcp_tracked_end *peer = &connection->ends[TCP_PEER];
    uint32_t sequence = passage->frame->tcp.sequence;
    return passage->sender == TCP_GUEST || !peer->has_sent || sequence == peer->in_order;
}

bool tcp_tracker_follow(struct tcp_tracker *tracker, const struct tcp_passage *passage)
{
    struct tcp_tracked *connection = find(tracker, passage);
    if (begins_connection(connection, passage)) {
        const struct tcp_tracked fresh = new_connection(tracker, passage);
        if (connection != NULL) {
            forget(tracker, connection);
        }
        make_room(tracker);
        connection = &tracker->connections[tracker->count++];
        *connection = fresh;
    }
    if (connection == NULL) {
        return false;
    }
    if (has_flag(passage->frame, TCP_RST)) {
        if (reset_takes_effect(connection, passage)) {
            forget(tracker, connection);
        }
        return false;
    }
    if (connection->is_reset) {
        return passage->sender == TCP_GUEST;
    }
    advance(connection, passage);
    if (has_closed(&connection->ends[TCP_GUEST]) && has_closed(&connection->ends[TCP_PEER])) {
        forget(tracker, connection);
    }
    return false;
}

/* ---- forging ---- */

/* Returns a RST. With TCP_ACK in `flags`, `number` is its acknowledgment, and otherwise its
 * sequence number. */
static struct frame *forge(struct frame_pool *pool, const struct tcp_tracked_end *from,
                           const struct tcp_tracked_end *to, uint8_t flags, uint32_t number)
{
    struct frame *frame = frame_new(pool);
    bool has_ack = (flags & TCP_ACK) != 0;
    frame->source = from->mac;
    frame->destination = to->mac;
    frame->ether_type = ETHER_IPV4;
    frame->protocol = IP_TCP;
    frame->ttl = FORGED_TTL;
    frame->ip_id = 0;
    frame->dont_fragment = true;
    frame->ip_source = from->address;
    frame->ip_destination = to->address;
    frame->tcp = (struct tcp_header){.source_port = from->port,
                                     .destination_port = to->port,
                                     .sequence = has_ack ? 0 : number,
                                     .acknowledgment = has_ack ? number : 0,
                                     .flags = flags,
                                     .window_scale = NO_WINDOW_SCALE};
    frame->tcp.header_bytes = frame_tcp_header_bytes(&frame->tcp);
    frame_seal(pool, frame);
    return frame;
}

uint32_t tcp_tracker_forge_resets(struct tcp_tracked *connection, bool is_blind,
                                  struct frame_pool *pool, struct frame *out[TCP_RESETS_MAX])
{
    const struct tcp_tracked_end *guest = &connection->ends[TCP_GUEST];
    const struct tcp_tracked_end *peer = &connection->ends[TCP_PEER];
    if (connection->is_reset) {
        return 0;
    }
    connection->is_reset = !is_blind;
    /* RFC 9293, 3.10.7.3: in SYN-SENT, a RST counts if it acknowledges the SYN. */
    if (!peer->has_sent) {
        out[0] = forge(pool, peer, guest, TCP_RST | TCP_ACK, guest->highest + (is_blind ? 1 : 0));
        return 1;
    }
    /* Linux also accepts a RST at the end of its last SACK block, so a blind one lies beyond it. */
    out[0] = forge(pool, peer, guest, TCP_RST, is_blind ? peer->highest + 1 : peer->in_order);
    if (is_blind || peer->acknowledged == peer->in_order) {
        return 1;
    }
    out[1] = forge(pool, peer, guest, TCP_RST, peer->acknowledged);
    return 2;
}

struct frame *tcp_tracker_forge_answer(struct frame_pool *pool, const struct frame *frame)
{
    const struct tcp_tracked_end from = destination_of(frame), to = source_of(frame);
    return has_flag(frame, TCP_ACK)
               ? forge(pool, &from, &to, TCP_RST, frame->tcp.acknowledgment)
               : forge(pool, &from, &to, TCP_RST | TCP_ACK, sequence_end(frame));
}
