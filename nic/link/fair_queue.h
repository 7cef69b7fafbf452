/* nic/link/fair_queue.h - decides which of a tree of queues sends next. It holds no frames.
 *
 * Among the children of one parent that have something to send:
 *
 *  Q1. No child gets more than its maximum, apart from a burst of `slack_ns` after a pause.
 *  Q2. A child that has received less than its minimum goes first. A parent's minimum is at
 *      least the sum of the minimums of its active children.
 *  Q3. Then the highest priority goes first.
 *  Q4. Children of equal priority share by weight: each gets weight * x, but at least its
 *      minimum and at most its maximum, where x is as large as the link allows. Idle time earns
 *      no credit.
 *
 * Q4 is start-time fair queueing, which needs the size of a turn only afterwards. Q1 and Q2 are
 * token buckets, each kept as the time at which it is empty. */
#ifndef ORRERY_NIC_FAIR_QUEUE_H
#define ORRERY_NIC_FAIR_QUEUE_H

#include "nic/wait_list.h"
#include "sim/kernel/kernel.h"

#define FAIR_PRIORITIES 8u
#define FAIR_WEIGHT_MAX 1000u

struct fair_share {
    uint32_t weight; /* 0 counts as 1 */
    uint32_t priority;
    uint64_t minimum_bps, maximum_bps; /* 0 means no minimum or no maximum. */
};

struct fair_queue {
    struct fair_share share;
    struct fair_queue *parent;
    struct wait_list siblings;
    bool active;
    uint64_t start_tag;
    sim_time minimum_due, maximum_due;

    struct wait_list active_children;
    uint64_t children_minimum_bps;
    uint64_t virtual_times[FAIR_PRIORITIES];
};

/* Initializes a queue as a child of `parent`. For the root, `parent` is NULL and `share` is
 * unused. */
void fair_queue_init(struct fair_queue *queue, struct fair_queue *parent, struct fair_share share);
/* Sets whether a leaf has something to send, and updates its ancestors. */
void fair_queue_set_active(struct fair_queue *leaf, bool active);
/* Returns the leaf that sends next. If no leaf may send, returns NULL and lowers `retry` to the
 * earliest time at which a maximum stops holding a queue back. */
struct fair_queue *fair_queue_pick(struct fair_queue *root, sim_time now, sim_time *retry);
/* Charges a leaf and its ancestors for `bytes` sent. `slack_ns` is how late a turn may come
 * without the queue losing bandwidth; it should be the duration of a few turns. */
void fair_queue_charge(struct fair_queue *leaf, uint64_t bytes, sim_time now, sim_time slack_ns);
/* Charges a leaf for `times` (> 0) sends of `bytes` each. Returns false and does nothing if a
 * minimum or maximum makes the send times matter. */
bool fair_queue_charge_untimed(struct fair_queue *leaf, uint64_t bytes, uint32_t times);
/* Returns whether neither the leaf nor an ancestor has a minimum or a maximum rate. */
bool fair_queue_is_untimed(const struct fair_queue *leaf);
/* Returns whether all maximums allow a leaf to send `bytes` at `now`, and then at intervals of
 * at least `gap_ns`. */
bool fair_queue_allows(const struct fair_queue *leaf, uint64_t bytes, sim_time now,
                       sim_time gap_ns);
/* Returns the queue (the leaf or an ancestor) whose maximum holds the leaf back for longest, or
 * NULL if the leaf may send now. */
const struct fair_queue *fair_queue_capped_by(const struct fair_queue *leaf, sim_time now);

#endif
