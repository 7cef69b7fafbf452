/* nic/trains/trains_private.h - what the files of trains (nic/trains.h) share. */
#ifndef ORRERY_NIC_TRAINS_PRIVATE_H
#define ORRERY_NIC_TRAINS_PRIVATE_H

#include "nic/ip/ip_stack_private.h"
#include "nic/link/ether_switch.h"
#include "nic/link/link_private.h"
#include "nic/tcp/tcp_private.h"
#include "nic/trains/train_reader.h"
#include "sim/basics.h"

#define TRAIN_LINES_MAX 6u
#define TRAIN_LINKS_MAX (2 + TRAIN_LINES_MAX)
#define TRAIN_INLINE    static inline __attribute__((always_inline))
/* The longest time between two reviews of a port. It must be shorter than the period of the
 * scheduler's meter, because a turn that runs late may arm the meter's event. */
#define TRAIN_LAG_NS_MAX (50 * SIM_MS)

/* The free receive window that trains require. With less, the sender might have to probe the
 * window. */
#define TRAIN_WINDOW_SEGMENTS_MIN UINT64_C(4)

/* One segment in flight. It stores only the fields that differ between the segments of a train. */
struct train_segment {
    sim_time arrival; /* When the segment reaches the end of its current link. */
    union link_shape shape;
    uint32_t end; /* The sequence number after the payload. */
    uint32_t ts_value, ts_echo;
    uint16_t flags;
    /* The IP identification minus the segment's index, so that it is constant in a run. */
    uint16_t ip_id;
};

struct train_route {
    struct frame model; /* the headers of a full segment, untagged */
    struct egress_lane lane;
    struct ip4 neighbour; /* The next hop: the receiver or the gateway. */
    /* The links of the path: either one direct cable, or the links of the two hosts with any
     * lines between them. */
    struct link *links[TRAIN_LINKS_MAX];
    uint32_t link_count;
    struct {
        struct mac source, destination;
    } macs[TRAIN_LINKS_MAX]; /* The MACs of the frames on each link. */
    /* switches[i] is the switch that is passed after i links, or NULL. */
    struct ether_switch *switches[TRAIN_LINKS_MAX + 1];
    struct tcp_connection *receiver;
};

/* The part of a train that is known to fit into a line's queue (train_lines.c). */
struct train_ration {
    uint32_t next;   /* The train's segments before this index are covered. */
    uint64_t frames; /* The number of unsent full frames that are also covered. */
    sim_time until;  /* The earliest time at which an uncovered segment enters the line. */
    uint64_t frames_whole,
        frames_all; /* The frames needed to send the stream up to whole_until, and up to its end. */
    uint32_t growth_every; /* The result of tcp_congestion_every_min. */
};

/* The state of one train at one line of its route. */
struct train_passage {
    struct train *train;
    uint32_t hop;               /* The index of the link before the line. */
    uint32_t entered;           /* The index of the first segment that has not reached the line. */
    struct train_passage *next; /* The next passage through the same line. */
    struct train_ration ration;
};

struct train {
    /* The ring of segments in flight, from `first` to `end`. Segments from `forwarded` on have
     * not reached the receiver's switch; on a direct cable `forwarded` equals `end`. */
    struct train_segment *segments;
    uint32_t mask, first, forwarded, end;
    uint32_t header_bytes;
    struct train_segment next; /* The template for the segments that are being sent. */
    /* The sender's clock minus the kernel's clock. It is valid only if `drifts` is false. */
    sim_time clock_offset;
    bool drifts;

    struct tcp_connection *sender;
    struct train_reader *reader; /* The stand-in for the receiver's reading task, or NULL. */
    struct train *back;          /* The train of the opposite direction. */
    struct train_port *port;     /* The sender's port. */
    /* The port whose `out` leads to the receiver's switch: `port`, or the last line. */
    struct train_port *feeder;
    uint32_t line_count;
    bool lines_await; /* A line must plan again if the sender writes more data. */
    bool is_arriving; /* The train is in the `arriving` list of its receiver's port. */
    struct train *port_next, *arriving_next, *feeder_next;
    struct train *layer_next;  /* a TCP layer lists one train for each of its ports */
    struct sim_position timer; /* When the sender's deferred timer event is due. */

    /* The sequence numbers of the train's first byte, and after the last byte that reached the
     * link. */
    uint64_t began, carried;
    /* The position in the send buffer up to which data has been delivered. */
    struct rope_cursor delivered;
    /* No segment that ends by `whole_until` is truncated by FRAME_SLICES_MAX. The search for the
     * next truncated segment resumes at `search_slice`, which begins at `search_sequence`. */
    uint64_t whole_until, search_sequence;
    uint32_t search_slice;
    uint64_t written; /* the end of the stream at the last review */
    bool awaited;     /* the receiver waits for bytes that have not been written */

    sim_time passed[TRAIN_LINKS_MAX + 1]; /* when a segment last passed each of route.switches */
    struct train_passage passages[TRAIN_LINES_MAX];
    struct train_route route;
};

enum train_plan { TRAIN_PLAN_HOLDS, TRAIN_PLAN_USERS, TRAIN_PLAN_ALL };

struct train_port {
    struct trains *trains;
    uint64_t step;       /* The kernel step in which the port was last brought up to date. */
    sim_time reached;    /* Everything before this time has been processed. */
    struct train *first; /* The list of trains that leave this port. */
    /* Two lists of trains that end at this port. `arriving` has at least every train with a
     * segment in flight or an active reader, and `feeders` has one train for each feeding port.
     * They avoid scanning the many idle trains of a shared port. */
    struct train *arriving, *feeders;
    sim_time timers_from; /* no timer of its senders is due earlier */
    uint64_t ns_per_mib;  /* A lower bound on the time to send a MiB on `out`. */
    /* Non-NULL only for a line, whose link is both `out` and `in`. */
    struct train_passage *passages;
    struct link *out, *in;
    bool switched; /* False for a direct cable, where `in` is the `out` of the other end. */
    uint32_t out_rank, in_rank;
    struct egress *egress;
    /* The scheduler's event is deferred while only trains wait for it. */
    struct sim_position turn;
    bool turn_deferred;

    uint32_t event;
    sim_time event_ran_at;
    sim_time review_at; /* When the checks of R3 other than waking readers and writers are due. */
    bool has_readers, has_writers; /* False only if no reader, or no writer, is waiting. */
    bool crowded; /* The port plans only one scheduler turn of its feeders ahead. */
    enum train_plan stale;
    struct train_port *stale_next;
    struct train_group *group;
    struct train_port *group_next;
};

struct train_group {
    struct train_group *next;
    struct train_port *first;
    /* The end of the current second. No port passes it before all have reached it, because links
     * keep statistics per second. */
    sim_time second_end;
    bool route_lost;
    uint64_t arrivals; /* The number of segment arrivals and reader steps processed. */
    /* How often a port was advanced since the last judgement, and how many arrivals earlier
     * judgements have used up. This decides whether trains are cheaper than frames. */
    uint64_t advances, arrivals_judged;
};

struct trains {
    struct net *net;
    struct sim_clock *clock;
    bool late; /* A port is catching up, with the kernel's clock set back. */
    struct train_group *groups;
    struct train_port *stale;
    struct tcp_connection *applicant;
    uint64_t arrivals; /* The total arrivals of the groups that have been freed. */
};

static inline struct train_segment *train_at(const struct train *train, uint32_t index)
{
    return &train->segments[index & train->mask];
}
/* Returns the size of a segment as the link functions expect it. Padding is included only if the
 * segment has a VLAN tag, because the tag is added after padding. */
static inline uint32_t train_bytes(const struct train *train, uint32_t length)
{
    uint32_t bytes = train->header_bytes + length;
    return SIM_UNLIKELY(train->route.lane.tag != 0) ? link_padded(bytes) + VLAN_TAG_BYTES : bytes;
}
/* Returns the size of a segment on link `hop`. It differs from train_bytes because the first
 * router removes the VLAN tag. */
static inline uint32_t train_bytes_at(const struct train *train, uint32_t hop, uint32_t length)
{
    return hop > 0 && train->line_count > 0 ? train->header_bytes + length
                                            : train_bytes(train, length);
}
/* Returns the index of the first segment that has not yet entered link `hop`. */
static inline uint32_t train_entered(const struct train *train, uint32_t hop)
{
    return hop == 0                        ? train->end
           : hop <= train->line_count      ? train->passages[hop - 1].entered
           : hop < train->route.link_count ? train->forwarded
                                           : train->first;
}
/* Returns when the first segment on link `hop` reaches the link's end, or SIM_NEVER if there is
 * none. */
static inline sim_time train_next_arrival(const struct train *train, uint32_t hop)
{
    uint32_t index = train_entered(train, hop + 1);
    return index != train_entered(train, hop) ? train_at(train, index)->arrival : SIM_NEVER;
}
/* Returns the next arrival at the receiver, or SIM_NEVER if its link has no segment. */
static inline sim_time train_next_at_receiver(const struct train *train)
{
    return train->first != train->forwarded ? train_at(train, train->first)->arrival : SIM_NEVER;
}
/* Sets the end of the ring, and puts a sentinel there that never arrives. A second sentinel
 * follows the ring's memory, so a loop over the segments that arrive before some time needs no
 * other bound. */
static inline void train_set_end(struct train *train, uint32_t end)
{
    train->end = end;
    train_at(train, end)->arrival = SIM_NEVER;
}
/* Adds the train to the `arriving` list of its receiver's port, unless it is already there. */
static inline void train_note_arriving(struct train *train)
{
    if (!train->is_arriving) {
        struct train_port *port = train->back->port;
        train->is_arriving = true;
        train->arriving_next = port->arriving;
        port->arriving = train;
    }
}
/* Returns a pointer past the segments [from, to), or to the end of the ring's memory if they
 * wrap around. */
static inline const struct train_segment *train_run_end(const struct train *train, uint32_t from,
                                                        uint32_t to)
{
    uint32_t end = (from & train->mask) + (to - from);
    return &train->segments[end <= train->mask ? end : train->mask + 1];
}
/* Returns the time before which arrivals on a link of this rank precede `position` in the event
 * order. */
static inline sim_time train_arrivals_until(const struct sim_position *position, uint32_t rank)
{
    return position->time + (rank < position->order);
}
/* Returns the earliest time at which the port can start sending another segment. */
static inline sim_time train_port_next_start(const struct train_port *port)
{
    return max_i64(port->out->pace.busy_until, port->reached);
}

/* The cap that keeps the product in sending_ns within 64 bits. Capping is safe, since it only
 * makes a lower bound earlier. */
#define TRAIN_SENDING_BYTES_MAX (UINT64_C(1) << 30)

static inline sim_time sending_ns(const struct link *link, uint64_t bytes, uint64_t carry)
{
    bytes = bytes < TRAIN_SENDING_BYTES_MAX ? bytes : TRAIN_SENDING_BYTES_MAX;
    return (sim_time)link_work_ns(link, bytes * 8 * NS_PER_S + carry);
}

/* A summary of `count` segments of equal length that have reached the end of a link. `at` is the
 * last arrival, and `terms` is their sum for the run hash. */
struct train_arrivals {
    uint32_t count, length;
    sim_time at;
    uint64_t terms;
};
/* Returns the segment's term for the run hash. */
static inline uint64_t train_term(const struct train_segment *segment)
{
    return link_bulk_term(segment->arrival, segment->shape, segment->end);
}

/* Returns whether the segments from `first` to `last` are full, and differ only in their times
 * and sequence numbers. Acknowledgments and window edges never decrease, so comparing the two
 * ends suffices. */
static inline bool train_are_alike(const struct train *train, const struct train_segment *first,
                                   const struct train_segment *last)
{
    return first->shape.word == last->shape.word && first->shape.length == train->sender->mss &&
           last->end == first->end + (uint64_t)(last - first) * first->shape.length;
}
/* The sum of arrival times and the sum of its partial sums. The hash terms of segments that
 * satisfy train_are_alike can be computed from these two. */
struct train_sums {
    uint64_t times, of_times;
};
static inline void train_sums_add(struct train_sums *sums, sim_time arrival)
{
    sums->times += (uint64_t)arrival;
    sums->of_times += sums->times;
}
static inline uint64_t train_sums_terms(struct train_sums sums, const struct train_segment *first,
                                        uint64_t count)
{
    uint64_t length = first->shape.length;
    return link_bulk_term((sim_time)sums.times, first->shape, first->end) +
           (count * sums.times - sums.of_times) * length;
}

/* Adds arrivals at the end of link `hop` to the link's statistics, the event count and the run
 * hash. */
TRAIN_INLINE void train_count(struct train *train, uint32_t hop, struct train_arrivals arrivals)
{
    struct link *link = train->route.links[hop];
    uint64_t count = arrivals.count;
    if (SIM_UNLIKELY(arrivals.at >= link->second_end)) {
        link_begin_second(link, arrivals.at);
    }
    link->arrivals += count;
    link->statistics.frames_delivered += count;
    link->statistics.bytes_of[train->route.model.traffic] +=
        count * link_padded(train_bytes_at(train, hop, arrivals.length));
    train->passed[hop + 1] = arrivals.at;
    train->port->group->arrivals += count;
    train->port->trains->clock->events_run += count;
    (void)link_hash_bulk(link, arrivals.count, arrivals.terms);
}

/* ---- the steps of a reader's stand-in. `received` is RCV.NXT at the time of the step. ---- */

static inline uint32_t train_reader_piece_bytes(const struct train_reader *reader)
{
    return reader->piece_pages * PAGE_BYTES;
}

/* Wakes the stand-in at `at`. Like the task, it runs in the event wave after the arrival. */
static inline void train_reader_wake(struct train_reader *reader, sim_time at)
{
    reader->state = TRAIN_READER_WOKEN;
    reader->due.time = at;
    reader->due.armed_at = at;
    reader->due.order |= UINT64_C(1) << 32;
}

/* Runs the stand-in's due step: takes the next piece if it has arrived, or else starts waiting. */
static inline void train_reader_step(struct train_reader *reader, uint64_t received)
{
    const struct train *train = reader->train;
    struct sim_position *due = &reader->due;
    train->port->trains->clock->events_run++;
    train->port->group->arrivals++;
    reader->paid_ns += due->time - due->armed_at;
    due->armed_at = due->time;
    due->order = (uint32_t)due->order;
    if (received < reader->wanted) {
        reader->state = TRAIN_READER_WAITING;
        reader->wait_received = received;
        due->time = SIM_NEVER;
        return;
    }
    train->route.receiver->taken_ahead += train_reader_piece_bytes(reader);
    reader->wanted += train_reader_piece_bytes(reader);
    reader->pieces++;
    reader->state = TRAIN_READER_PAYING;
    due->time += reader->piece_ns;
}

/* Runs all steps of the train's reader that are due before `limit`. No segment of the train may
 * arrive before `limit`. */
static inline void train_reader_reach(const struct train *train, const struct sim_position *limit)
{
    while (train->reader != NULL && sim_position_before(&train->reader->due, limit)) {
        train_reader_step(train->reader, train->route.receiver->rcv_nxt);
    }
}

/* ---- trains.c ---- */
void train_grow(struct train *train);
void train_group_stop(struct train_group *group);

/* ---- train_route.c ---- */
/* Finds the route of the sender's segments. Returns true only if every device on it would simply
 * forward them for the next two seconds. */
bool train_route_find(const struct tcp_connection *sender, struct train_route *route);
/* Returns whether the frame belongs to the route's connection and direction. */
bool train_route_carries(const struct train_route *route, const struct frame *frame);
/* Updates the time at which each switch on the route last saw the sender's MAC. */
void train_refresh_switches(const struct train *train);

/* ---- train_frames.c ---- */
/* Returns whether the frames in flight on the route can become segments: they must be ordinary,
 * and carry exactly what the receiver has not yet received. */
bool train_can_take_frames(const struct tcp_connection *sender, const struct train_route *route);
void train_take_frames(struct train *train);
void train_give_frames_back(struct train *train);
/* Returns the frame as a segment that can be appended at train->end. */
struct train_segment train_segment_of(const struct train *train, const struct frame *frame,
                                      sim_time arrival);

/* ---- train_advance.c ---- */
void train_group_touch(struct train_group *group);
void train_port_on_event(void *context);

/* ---- train_plan.c ---- */
void train_port_mark(struct train_port *port, enum train_plan stale);
/* Returns the earliest time at which the sender receives an acknowledgment of all data before
 * `sequence`. */
sim_time train_arrival_of_ack(const struct train *train, uint64_t sequence);
/* Returns the earliest arrival of the next segment that the train sends. */
sim_time train_arrival_of_next(const struct train *train);
/* Schedules the port's event (R3). Returns false if the group must stop. */
bool train_port_plan(struct train_port *port, enum train_plan stale);

/* ---- train_lines.c ---- */
/* Moves segments of one length that reach the end of link `hop` before `until` to the next link. */
void train_cross(struct train *train, uint32_t hop, sim_time until);
/* Returns the time up to which the line's input is known: every segment that reaches the line by
 * then has already been sent. */
sim_time train_line_known_through(const struct train_port *line);
/* Moves all segments that reach the line before `limit` onto it, in order of arrival. */
void train_line_run(const struct train_port *line, const struct sim_position *limit);
/* Returns the earliest arrival at the receiver of a segment that reaches the end of link `hop`
 * at `at`. The segment has the index `end` - 1, or ends `unsent_bytes` after that segment. */
sim_time train_arrival_over_lines(const struct train *train, uint32_t hop, sim_time at,
                                  uint32_t end, uint64_t unsent_bytes);
/* Returns the time, at most `horizon`, until which the senders' windows keep the line's queue
 * from overflowing. */
sim_time train_line_has_room_until(struct train_port *line, sim_time now, sim_time horizon);

/* ---- train_merge.c ---- */
/* Like train_deliver, but also delivers the segments of other trains that arrive between those of
 * `first`, which has the port's next arrival. Returns false if it has delivered nothing. */
bool train_deliver_merged(struct train *first, sim_time until);

/* ---- train_send.c ---- */
/* Advances train->whole_until as far as the send buffer allows. */
void train_find_whole(struct train *train);

/* ---- train_tcp.c ---- */
/* Delivers the first segment to TCP, with the clock at its arrival time. When the port is not
 * catching up, this may stop the group. */
void train_deliver_one(struct train *train);
/* Delivers one or more segments that arrive before `until`, while the port is catching up.
 * Between `until` and `beyond_timer`, only the receiver's timer can interrupt the arrivals. */
void train_deliver(struct train *train, sim_time until, sim_time beyond_timer);

#endif
