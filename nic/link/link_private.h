/* nic/link/link_private.h - the internals of a link, for link.c and for trains (nic/trains.h).
 *
 * The segments of a train use link time and queue space as frames do, but they are not in the
 * link's list of frames, and the link has no event for them. */
#ifndef ORRERY_NIC_LINK_PRIVATE_H
#define ORRERY_NIC_LINK_PRIVATE_H

#include "nic/link/link.h"

#include <stdckdint.h>

/* Work is counted in bits times 1e9, so that work / rate is nanoseconds. */
#define NS_PER_S UINT64_C(1000000000)

__extension__ typedef unsigned __int128 link_wide;

/* A run of equal-sized frames that are sent back to back. They start at `since` or later, and
 * finish at `end` plus the remainder `carry`. */
struct link_run {
    sim_time since, end;
    uint64_t carry, work;
    uint64_t wire_bytes;
    uint64_t queued_bytes; /* This run's share of the link's queued_bytes. */
};

struct link {
    /* The fields that are used for every frame. */
    struct net *net;
    struct frame *first, *last;
    struct frame *unstarted; /* The first frame not yet being sent at the last check, or NULL. */
    uint64_t queued_bytes;   /* The bytes of the frames from `unstarted` on. */
    /* Its busy_until is the end of the last frame, or the time when later frames were cut off. */
    struct wire_pace pace;
    sim_time delay_ns;
    uint64_t carry; /* Leftover work of less than a nanosecond; below rate_bps. */
    uint64_t rate_bps;
    uint64_t rate_inverse; /* UINT64_MAX / rate_bps, for link_work_ns. */
    /* The frame size whose sending time is cached in cached_ns and cached_carry. */
    uint64_t cached_bytes;
    uint64_t cached_ns, cached_carry;
    uint64_t queue_bytes_max;
    uint64_t path_hash;
    struct undivided *undivided; /* NULL unless the run is scaled. */
    struct frame_sink sink;
    uint32_t event, origin;
    bool down;
    bool ppp;
    /* Arrivals take the slow path, because of a fault, a frame held by a fault, or a tap. */
    bool faulty;
    uint64_t digests_sent, digests_delivered, digests_lost; /* sums modulo 2^64 (L6) */
    /* bytes_delivered is computed on request. The queue peak covers the time since it was last
     * taken. */
    struct link_statistics statistics;
    sim_time second_end;         /* The end of the second whose throughput is being counted. */
    uint64_t second_bytes_began; /* The bytes delivered before that second began. */

    /* While trains use the link, runs describe its queue in place of `unstarted`. This ring
     * holds the closed runs, which `queued_bytes` counts. One more run is open and ends at
     * pace.busy_until. */
    struct link_run *runs;
    uint32_t runs_mask, runs_first, runs_end;
    uint32_t open_bytes;    /* The frame size of the open run, before padding. */
    uint32_t largest_bytes; /* An upper bound on the size of the queued frames. */
    link_wide reciprocal;   /* 1 / rate_bps, in units of 2^-128. */
    uint64_t open_fraction; /* cached_carry as a fraction, in the units of struct link_burst. */
    sim_time open_since;
    sim_time peak_backlog_ns; /* A backlog up to this long cannot set a new queue peak. */

    /* Faults and taps. */
    sim_time rate_since; /* When the rate last changed. */
    uint64_t down_cause, queue_cause;
    uint64_t rate_cause, delay_cause; /* Each is 0 unless a fault holds frames up markedly. */
    uint64_t sound_rate_bps;          /* Without a fault; 0 until the first change. */
    sim_time added_delay_ns;
    uint64_t queue_peak_before; /* The queue peak up to the time when it was last taken. */
    struct chance entry; /* The random draw for how long frames take to enter the queue (L5). */
    uint64_t arrivals;   /* The number of fault opportunities, counted even without a fault. */
    uint32_t held_event;
    link_tap *tap;
    void *tap_context;
    link_tap *sender_tap;
    void *sender_tap_context;
    struct frame *last_shown; /* The last frame of the FIFO that sender_tap has seen, or NULL. */
    struct link_faults faults;
};

/* Returns work / rate_bps without a division. The product with the inverse is at most 1 too
 * small. */
static inline uint64_t link_work_ns(const struct link *link, uint64_t work)
{
    uint64_t ns = (uint64_t)((link_wide)work * link->rate_inverse >> 64);
    return ns + (work - ns * link->rate_bps >= link->rate_bps);
}

/* Computes and caches the time that sending `bytes` takes. */
static inline void link_divide(struct link *link, uint64_t bytes)
{
    uint64_t work = bytes * 8 * NS_PER_S;
    link->cached_bytes = bytes;
    link->cached_ns = link_work_ns(link, work);
    link->cached_carry = work - link->cached_ns * link->rate_bps;
}

/* Returns the link whose entrance is `sink`, or NULL. */
struct link *link_behind(struct frame_sink sink);
void link_begin_second(struct link *link, sim_time now);
/* Handles a frame that has reached the end of the wire. It is exported for nic/link/undivided.c. */
void link_arrive(struct link *link, struct frame *frame);
/* Changes the link's rate without writing a record. It is exported for nic/link/undivided.c. */
void link_apply_rate(struct link *link, uint64_t rate_bps);

/* Three fields of a segment, which are compared and hashed as one word. */
union link_shape {
    struct {
        uint32_t acknowledgment;
        uint16_t window, length;
    };
    uint64_t word;
};

/* Returns the term that the arrival of a bulk frame contributes to the run hash through
 * link_hash_bulk. `end` is the sequence number after the frame's payload. */
static inline uint64_t link_bulk_term(sim_time arrival, union link_shape shape, uint32_t end)
{
    return (uint64_t)arrival * (shape.word + end);
}
/* Adds `count` bulk arrivals to the run hash. `terms` is the sum of their link_bulk_term values. */
static inline uint64_t link_hash_bulk(const struct link *link, uint32_t count, uint64_t terms)
{
    return recorder_bulk(link->net->recorder, count, terms * (link->path_hash | 1));
}

/* ---- a link that trains use (link_trains.c) ---- */

/* Returns whether the link only queues, sends and delivers frames, with nothing else acting on
 * them. */
bool link_is_plain(const struct link *link);
void link_begin_trains(struct link *link, struct train_port *port);
/* Offers the link's frames to `take`, and frees those that it turns into segments. The segments
 * keep their places in the queue. */
void link_hand_over(struct link *link, bool (*take)(void *context, const struct frame *frame),
                    void *context);
/* Puts segments back on the link as a list of frames with arrival times. Call link_end_trains
 * afterwards. */
void link_take_back(struct link *link, struct frame *frames);
void link_end_trains(struct link *link);
/* Sends an ordinary frame between the segments of trains. The queue must have room for it. */
void link_send_between(struct link *link, struct frame *frame);
uint64_t link_queued_runs(struct link *link);
/* A cursor that predicts how the current queue drains. Initialize it as {link->runs_first}. */
struct link_drain {
    uint32_t run;
    uint64_t passed_bytes; /* The bytes of the runs before `run`. */
};
/* Returns how many bytes of the current queue are left at time `at`, which must not decrease
 * between calls with the same cursor. */
uint64_t link_queued_at(const struct link *link, struct link_drain *drain, sim_time at);
/* Starts a new open run for frames of `bytes`. Only the link_burst functions call this and
 * link_find_peak. */
void link_open_run(struct link *link, uint32_t bytes, sim_time now);
void link_find_peak(struct link *link, sim_time now, sim_time busy_until, uint64_t carry);

/* Returns the wire_bytes of a frame that has `bytes` before padding. */
static inline uint32_t link_padded(uint32_t bytes)
{
    return bytes < ETH_BYTES_MIN ? ETH_BYTES_MIN : bytes;
}
/* Returns the size that L2 counts for a frame that has `bytes` before padding. */
static inline uint32_t link_framed(const struct link *link, uint32_t bytes)
{
    return link->ppp ? bytes - ETH_HEADER_BYTES + PPP_HEADER_BYTES
                     : link_padded(bytes) + ETH_OVERHEAD_BYTES;
}

/* The state for sending many segments of one size. A loop keeps it in a local variable, to avoid
 * loading and storing the link's fields for each segment.
 *
 * The carry is kept as a fraction of a nanosecond in units of 2^-64, so that a segment costs one
 * 128-bit addition. Each addition errs by at most two units upwards. An exact fraction is a
 * multiple of 1 / rate, which is over 2^25 units, so times and the carry stay exact for 2^24
 * segments, which is more than a window holds. */
struct link_burst {
    struct link *link;
    sim_time busy_until, idle_ns;
    uint64_t fraction;
    sim_time segment_ns, delay_ns;
    uint64_t segment_fraction;
    sim_time calm_ns; /* A segment that waits at most this long cannot set a new queue peak. */
};

/* Converts a carry to a fraction of a nanosecond in units of 2^-64, rounded upwards. */
static inline uint64_t link_fraction(const struct link *link, uint64_t carry)
{
    return (uint64_t)(carry * link->reciprocal >> 64) + 2;
}
static inline uint64_t link_burst_carry(const struct link_burst *burst)
{
    return (uint64_t)((link_wide)burst->fraction * burst->link->rate_bps >> 64);
}
/* Returns the longest time that a segment can wait without setting a new queue peak. */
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

/* Advances an idle link to `now`. To send several segments at one instant, call this, then
 * link_burst_add for each, and then link_burst_measure. */
static inline void link_burst_wake(struct link_burst *burst, sim_time now)
{
    if (burst->busy_until < now) {
        burst->idle_ns += now - burst->busy_until;
        burst->busy_until = now;
        burst->fraction = 0;
    }
}
/* Sends one segment and returns its arrival time (L2). */
static inline sim_time link_burst_add(struct link_burst *burst)
{
    bool fills = ckd_add(&burst->fraction, burst->fraction, burst->segment_fraction);
    burst->busy_until += burst->segment_ns + fills;
    return burst->busy_until + burst->delay_ns;
}
/* Updates the link's queue peak if the backlog may have exceeded it. */
static inline __attribute__((always_inline)) void link_burst_measure(struct link_burst *burst,
                                                                     sim_time now)
{
    /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): a burst with a queue has a link. */
    if (SIM_UNLIKELY(burst->busy_until - now > burst->link->peak_backlog_ns)) {
        link_find_peak(burst->link, now, burst->busy_until, link_burst_carry(burst));
        burst->calm_ns = link_calm_ns(burst->link);
    }
}

/* Combines link_burst_wake, link_burst_add and link_burst_measure for a single segment. Returns
 * its arrival time. */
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

/* Has the effect of link_burst_send for `count` segments that all find the link idle, the last one
 * at `last`. Returns the time from the sending of each to its arrival. */
static inline sim_time link_burst_send_spaced(struct link_burst *burst, uint32_t count,
                                              sim_time last)
{
    burst->idle_ns += last - burst->busy_until - (count - 1) * burst->segment_ns;
    burst->busy_until = last + burst->segment_ns;
    burst->fraction = burst->segment_fraction;
    return burst->segment_ns + burst->delay_ns;
}

/* Writes the burst's state and the statistics of its `count` segments back to the link. */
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
