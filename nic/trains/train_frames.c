/* nic/trains/train_frames.c - converts frames in flight to segments when a train starts, and
 * back when it stops. */
#include "nic/trains/trains_private.h"

/* ---- starting ---- */

/* The receiver's state once the frames examined so far have arrived. */
struct heard {
    uint32_t sequence, acknowledgment, ts_value;
    struct rope_cursor cursor; /* The position of `sequence` in the send buffer. */
};

/* Returns the current state of the receiver `to`. */
static struct heard heard_now(const struct tcp_connection *from, const struct tcp_connection *to)
{
    uint32_t arrived = (uint32_t)(to->rcv_nxt - from->snd_una);
    return (struct heard){(uint32_t)to->rcv_nxt, (uint32_t)to->snd_una, to->ts_recent,
                          rope_seek(&from->send, arrived)};
}

/* Returns whether the frame carries data or acknowledges new data. Window updates and duplicate
 * acknowledgments remain frames, since header prediction does not handle them. */
static bool tells_news(const struct frame *frame, uint32_t acknowledged)
{
    return frame->payload_bytes > 0 || (int32_t)(frame->tcp.acknowledgment - acknowledged) > 0;
}

/* Returns whether the frame's payload matches the send buffer at `cursor`; a fault may have
 * changed it. Moves the cursor past the payload. */
static bool has_payload(const struct frame *frame, const struct rope *send,
                        struct rope_cursor *cursor)
{
    struct slice slices[FRAME_SLICES_MAX];
    uint32_t length = 0;
    uint32_t count =
        rope_read(send, cursor, frame->payload_bytes, slices, FRAME_SLICES_MAX, &length);
    bool same = count == frame->slice_count && length == frame->payload_bytes;
    for (uint32_t i = 0; same && i < count; i++) {
        same = page_same_handle(slices[i].page, frame->slices[i].page) &&
               slices[i].offset == frame->slices[i].offset &&
               slices[i].length == frame->slices[i].length;
    }
    return same;
}

/* Returns whether the frame is the next in sequence and would pass header prediction, provided
 * that it carries data or a new acknowledgment. Advances `heard` past the frame. */
static bool follows(const struct frame *frame, const struct tcp_connection *sender,
                    struct heard *heard)
{
    const struct tcp_header *tcp = &frame->tcp;
    if (tcp->sequence != heard->sequence || (tcp->flags & ~TCP_PSH) != TCP_ACK || !frame->bulk ||
        frame->corrupt || frame->cause != 0 || tcp->sack_count > 0 ||
        (int32_t)(tcp->acknowledgment - heard->acknowledgment) < 0 ||
        (sender->timestamps && (int32_t)(tcp->ts_value - heard->ts_value) < 0) ||
        (uint64_t)tcp->window << sender->rcv_scale < TRAIN_WINDOW_SEGMENTS_MIN * sender->mss) {
        return false;
    }
    heard->sequence += frame->payload_bytes;
    heard->acknowledgment = tcp->acknowledgment;
    heard->ts_value = tcp->ts_value;
    return frame->payload_bytes == 0 || has_payload(frame, &sender->send, &heard->cursor);
}

bool train_can_take_frames(const struct tcp_connection *sender, const struct train_route *route)
{
    if ((uint32_t)(route->receiver->rcv_nxt - sender->snd_una) > sender->send.bytes) {
        return false;
    }
    struct heard heard = heard_now(sender, route->receiver);
    for (uint32_t hop = route->link_count; hop-- > 0;) {
        for (const struct frame *frame = route->links[hop]->first; frame != NULL;
             frame = frame->next) {
            if (train_route_carries(route, frame) &&
                !(mac_same(frame->destination, route->macs[hop].destination) &&
                  follows(frame, sender, &heard))) {
                return false;
            }
        }
    }
    return heard.sequence == (uint32_t)sender->snd_nxt &&
           heard.acknowledgment == (uint32_t)sender->rcv_acked;
}

struct train_segment train_segment_of(const struct train *train, const struct frame *frame,
                                      sim_time arrival)
{
    const struct tcp_header *tcp = &frame->tcp;
    return (struct train_segment){
        .arrival = arrival,
        .shape = {{tcp->acknowledgment, tcp->window, frame->payload_bytes}},
        .end = tcp->sequence + frame->payload_bytes,
        .ts_value = tcp->ts_value,
        .ts_echo = tcp->ts_echo,
        .flags = tcp->flags,
        .ip_id = (uint16_t)(frame->ip_id - train->end),
    };
}

/* Appends the frame to the train as a segment, if it qualifies. Returns whether it did. */
static bool take_frame(void *context, const struct frame *frame)
{
    struct train *train = context;
    uint32_t acknowledged = train->first == train->end
                                ? (uint32_t)train->route.receiver->snd_una
                                : train_at(train, train->end - 1)->shape.acknowledgment;
    if (!train_route_carries(&train->route, frame) || !tells_news(frame, acknowledged)) {
        return false;
    }
    if (train->end - train->first == train->mask) {
        train_grow(train);
    }
    *train_at(train, train->end) = train_segment_of(train, frame, frame->arrival);
    train_set_end(train, train->end + 1);
    return true;
}

void train_take_frames(struct train *train)
{
    const struct train_route *route = &train->route;
    struct heard heard = heard_now(train->sender, route->receiver);
    train->delivered = heard.cursor;
    train->began = tcp_unwrap(train->carried, heard.sequence);
    for (uint32_t hop = route->link_count; hop-- > 0;) {
        link_hand_over(route->links[hop], take_frame, train);
        if (hop == route->link_count - 1) {
            train->forwarded = train->end;
        } else if (hop > 0) {
            train->passages[hop - 1].entered = train->end;
        }
    }
    train_note_arriving(train);
}

/* ---- stopping ---- */

/* Removes the segments on link `hop` from the train and returns them as a list of frames. They
 * must be the train's first segments. */
static struct frame *make_frames(struct train *train, uint32_t hop)
{
    const uint32_t end = train_entered(train, hop), routers = train->line_count > 0 ? hop : 0;
    struct net *net = train->port->trains->net;
    struct frame *first = NULL, **place = &first;
    for (; train->first != end; train->first++) {
        const struct train_segment *segment = train_at(train, train->first);
        struct frame *frame = frame_copy(net->frames, &train->route.model);
        uint32_t length = 0;
        frame->slice_count =
            (uint8_t)rope_read(&train->sender->send, &train->delivered, segment->shape.length,
                               frame->slices, FRAME_SLICES_MAX, &length);
        SIM_ASSERT(length == segment->shape.length);
        for (uint32_t i = 0; i < frame->slice_count; i++) {
            page_ref(net->pages, frame->slices[i].page);
        }

        frame->source = train->route.macs[hop].source;
        frame->destination = train->route.macs[hop].destination;
        frame->ttl = (uint8_t)(IP_TTL - routers);
        frame->arrival = segment->arrival;
        frame->payload_bytes = segment->shape.length;
        frame->ip_id = (uint16_t)(segment->ip_id + train->first);
        frame->tcp.sequence = segment->end - segment->shape.length;
        frame->tcp.acknowledgment = segment->shape.acknowledgment;
        frame->tcp.window = segment->shape.window;
        frame->tcp.flags = (uint8_t)segment->flags;
        frame->tcp.ts_value = segment->ts_value;
        frame->tcp.ts_echo = segment->ts_echo;

        frame_seal(net->frames, frame);
        frame_set_tag(frame, routers == 0 ? train->route.lane.tag : 0);
        *place = frame;
        place = &frame->next;
    }
    return first;
}

void train_give_frames_back(struct train *train)
{
    for (uint32_t hop = train->route.link_count; hop-- > 0;) {
        link_take_back(train->route.links[hop], make_frames(train, hop));
    }
}
