/* nic/link/link_private.h - the inside of a link, for link.c and for trains (nic/trains.h).
 *
 * The segments of a train take their time on the link and their place in its queue as frames do,
 * but they are not in its list of frames, and it has no event for them. */
#ifndef ORRERY_NIC_LINK_PRIVATE_H
#define ORRERY_NIC_LINK_PRIVATE_H

#include "nic/link/link.h"

/* Work is counted in bits times 1e9, so that work / rate is nanoseconds. */
#define NS_PER_S UINT64_C(1000000000)

__extension__ typedef unsigned __int128 link_wide;

/* Frames of one size that start at `since` or later, back to back up to `end` and `carry`. */
struct link_run {
    sim_time since, end;
    uint64_t carry, work;
    uint64_t wire_bytes;
    uint64_t queued_bytes; /* its part of the link's */
};

struct link {
    /* What every frame touches. */
    struct net *net;
    struct frame *first, *last;
    struct frame *unstarted; /* first frame that had not started when last looked; NULL: all had */
    uint64_t queued_bytes;   /* of frames from `unstarted` on */
    struct wire_pace
        pace; /* busy until the end of the last frame, or when what came after it was cut off */
    sim_time delay_ns;
    uint64_t carry; /* work that did not fill a nanosecond, < rate_bps */
    uint64_t rate_bps;
    uint64_t cached_bytes; /* link bytes whose division stands in cached_ns and cached_carry */
    uint64_t cached_ns, cached_carry;
    uint64_t queue_bytes_max;
    uint64_t path_hash;
    struct undivided *undivided; /* NULL at full size */
    struct frame_sink sink;
    uint32_t event, origin;
    bool down;
    bool ppp;
    bool faulty; /* a fault, a frame held by one or a tap is there: the slow way at arrival */
    uint64_t digests_sent, digests_delivered, digests_lost; /* sums modulo 2^64 (L6) */
    struct link_statistics
        statistics; /* bytes_delivered is summed when somebody asks; the peak: since it was taken */
    sim_time second_end;         /* of the second that is counted ... */
    uint64_t second_bytes_began; /* ... and what had been delivered before it */

    /* While trains use it, the queue is runs in place of `unstarted`: a ring of closed ones, which
     * `queued_bytes` counts, and an open one that ends where the link is busy until. */
    struct link_run *runs;
    uint32_t runs_mask, runs_first, runs_end;
    uint32_t open_bytes;    /* of its frames, before padding */
    uint32_t largest_bytes; /* no frame in its queue is larger */
    link_wide reciprocal;   /* of the rate, in units of 2^-128 */
    uint64_t open_fraction; /* cached_carry as struct link_burst has it */
    sim_time open_since;
    sim_time peak_backlog_ns; /* up to this backlog the queue reaches no new peak */

    /* Faults and watching. */
    sim_time rate_since; /* frames that started earlier had another rate */
    uint64_t down_cause, queue_cause;
    uint64_t queue_peak_before; /* it was taken the last time */
    struct chance entry;        /* how long frames take to come in (L5) */
    uint64_t arrivals;          /* opportunities of the faults, whether or not one is there */
    uint32_t held_event;
    link_tap *tap;
    void *tap_context;
    link_tap *sender_tap;
    void *sender_tap_context;
    struct frame *last_shown; /* of the FIFO, to the sender's tap; NULL: none of it */
    struct link_faults faults;
};

static inline void link_divide(struct link *link, uint64_t bytes)
{
    uint64_t work = bytes * 8 * NS_PER_S;
    link->cached_bytes = bytes;
    link->cached_ns = work / link->rate_bps;
    link->cached_carry = work % link->rate_bps;
}

/* The link whose entrance `sink` is, or NULL. */
struct link *link_behind(struct frame_sink sink);
void link_begin_second(struct link *link, sim_time now);
/* For nic/link/undivided.c: one of its frames is at the end of the wire; a rate that is not recorded. */
void link_arrive(struct link *link, struct frame *frame);
void link_apply_rate(struct link *link, uint64_t rate_bps);

/* Three fields of a segment, which are compared and hashed as one word. */
union link_shape {
    struct {
        uint32_t acknowledgment;
        uint16_t window, length;
    };
    uint64_t word;
};

/* What the arrival of a bulk frame adds to the run hash, before link_hash_bulk. `end` is the
 * sequence number behind its payload. */
static inline uint64_t link_bulk_term(sim_time arrival, union link_shape shape, uint32_t end)
{
    return (uint64_t)arrival * (shape.word + end);
}
static inline uint64_t link_hash_bulk(const struct link *link, uint32_t count, uint64_t terms)
{
    return recorder_bulk(link->net->recorder, count, terms * (link->path_hash | 1));
}

/* ---- a link that trains use (link_trains.c) ---- */

/* Whether nothing can happen to a frame but that it waits, is sent and arrives. */
bool link_is_plain(const struct link *link);
void link_begin_trains(struct link *link, struct train_port *port);
/* Frees the frames that `take` turns into segments. They keep their places in the queue. */
void link_hand_over(struct link *link, bool (*take)(void *context, const struct frame *frame),
                    void *context);
/* Takes back segments as a list of frames with their times of arrival. link_end_trains follows. */
void link_take_back(struct link *link, struct frame *frames);
void link_end_trains(struct link *link);
/* link_send for a frame that the queue has room for. */
void link_send_between(struct link *link, struct frame *frame);
uint64_t link_queued_runs(struct link *link);
/* Follows the present queue into the future. Starts as {link->runs_first}. */
struct link_drain {
    uint32_t run;
    uint64_t passed_bytes; /* of the runs before that one */
};
/* What is left of it `at` a time no earlier than in the last call. */
uint64_t link_queued_at(const struct link *link, struct link_drain *drain, sim_time at);
/* For struct link_burst only. */
void link_open_run(struct link *link, uint32_t bytes, sim_time now);
void link_find_peak(struct link *link, sim_time now, sim_time busy_until, uint64_t carry);

/* Sizes of a frame that has `bytes` before padding: as wire_bytes, and as L2 counts it. */
static inline uint32_t link_padded(uint32_t bytes)
{
    return bytes < ETH_BYTES_MIN ? ETH_BYTES_MIN : bytes;
}
static inline uint32_t link_framed(const struct link *link, uint32_t bytes)
{
    return link->ppp ? bytes - ETH_HEADER_BYTES + PPP_HEADER_BYTES
                     : link_padded(bytes) + ETH_OVERHEAD_BYTES;
}

/* Sends segments of one size. It is a local variable of a loop, and holds what the loop would
 * otherwise load from the link and store to it for each of them.
 *
 * It keeps the carry as a fraction of a nanosecond in units of 2^-64, so that a segment is one
 * addition of 128 bits. Each adds at most two units too many. A true fraction is a multiple of 1 / rate,
 * which is over 2^25 units, so times and the carry stay exact for 2^24 segments: more than a window holds. */
struct link_burst {
    struct link *link;
    sim_time busy_until, idle_ns;
    uint64_t fraction;
    sim_time segment_ns, delay_ns;
    uint64_t segment_fraction;
    sim_time calm_ns; /* a segment that waits no longer makes no new peak */
};

static inline uint64_t link_fraction(const struct link *link, uint64_t carry)
{
    return (uint64_t)(carry * link->reciprocal >> 64) + 2;
}
static inline uint64_t link_burst_carry(const struct link_burst *burst)
{
    return (uint64_t)((link_wide)burst->fraction * burst->link->rate_bps >> 64);
}
static inline sim_time link_calm_ns(const struct link *link)
{
    sim_time ns = link->peak_backlog_ns - (sim_time)link->cached_ns - 1;
    return ns > 0 ? ns : 0;
}

static inline __attribute__((always_inline)) struct link_burst link_burst_begin(struct link *link,
                                                                                uint32_t bytes,
                                                                                sim_time now)
{
    if (SIM_UNLIKELY(link->open_bytes != bytes)) {
        link_open_run(link, bytes, now);
    }
    return (struct link_burst){.link = link,
                               .busy_until = link->pace.busy_until,
                               .fraction = link_fraction(link, link->carry),
                               .segment_ns = (sim_time)link->cached_ns,
                               .delay_ns = link->delay_ns,
                               .segment_fraction = link->open_fraction,
                               .calm_ns = link_calm_ns(link)};
}

/* The segments of one instant stand between link_burst_wake and link_burst_measure. */
static inline void link_burst_wake(struct link_burst *burst, sim_time now)
{
    if (burst->busy_until < now) {
        burst->idle_ns += now - burst->busy_until;
        burst->busy_until = now;
        burst->fraction = 0;
    }
}
/* Returns when the segment arrives (L2). */
static inline sim_time link_burst_add(struct link_burst *burst)
{
    bool fills = __builtin_add_overflow(burst->fraction, burst->segment_fraction, &burst->fraction);
    burst->busy_until += burst->segment_ns + fills;
    return burst->busy_until + burst->delay_ns;
}
static inline __attribute__((always_inline)) void link_burst_measure(struct link_burst *burst,
                                                                     sim_time now)
{
    if (SIM_UNLIKELY(burst->busy_until - now > burst->link->peak_backlog_ns)) {
        link_find_peak(burst->link, now, burst->busy_until, link_burst_carry(burst));
        burst->calm_ns = link_calm_ns(burst->link);
    }
}

/* All three for a single segment. */
static inline __attribute__((always_inline)) sim_time link_burst_send(struct link_burst *burst,
                                                                      sim_time now)
{
    sim_time wait_ns = burst->busy_until - now;
    if (wait_ns < 0) {
        burst->idle_ns -= wait_ns;
        burst->busy_until = now + burst->segment_ns;
        burst->fraction = burst->segment_fraction;
    } else {
        (void)link_burst_add(burst);
        if (SIM_UNLIKELY(wait_ns > burst->calm_ns)) {
            link_burst_measure(burst, now);
        }
    }
    return burst->busy_until + burst->delay_ns;
}

static inline __attribute__((always_inline)) void link_burst_end(const struct link_burst *burst,
                                                                 uint32_t count)
{
    struct link *link = burst->link;
    link->statistics.frames_sent += count;
    link->statistics.bytes_sent += (uint64_t)count * link_padded(link->open_bytes);
    link->statistics.busy_ns += burst->busy_until - link->pace.busy_until - burst->idle_ns;
    link->pace.busy_until = burst->busy_until;
    link->carry = link_burst_carry(burst);
}

#endif
