/* nic/link/fair_queue.c - start-time fair queueing with minimums, maximums and strict priorities. */
#include "nic/link/fair_queue.h"

#include "sim/assert.h"
#include "sim/basics.h"

/* Tags count bytes times this, divided by the weight. 64 bits last for 4 PiB on one link. */
#define TAG_SCALE 4096u

void fair_queue_init(struct fair_queue *queue, struct fair_queue *parent, struct fair_share share)
{
    SIM_ASSERT(share.weight <= FAIR_WEIGHT_MAX);
    SIM_ASSERT(share.priority < FAIR_PRIORITIES);
    *queue = (struct fair_queue){.share = share, .parent = parent};
    queue->share.weight = share.weight > 0 ? share.weight : 1;
    wait_list_init(&queue->active_children);
}

void fair_queue_set_active(struct fair_queue *leaf, bool active)
{
    for (struct fair_queue *queue = leaf; queue->active != active; queue = queue->parent) {
        struct fair_queue *parent = queue->parent;
        queue->active = active;
        if (parent == NULL) {
            return;
        }
        if (active) {
            wait_list_append(&parent->active_children, &queue->siblings, queue);
            parent->children_minimum_bps += queue->share.minimum_bps;
        } else {
            wait_list_remove(&queue->siblings);
            parent->children_minimum_bps -= queue->share.minimum_bps;
        }
        active = wait_list_next(&parent->active_children) != NULL;
    }
}

static uint64_t minimum_of(const struct fair_queue *queue)
{
    uint64_t own = queue->share.minimum_bps;
    return own > queue->children_minimum_bps ? own : queue->children_minimum_bps;
}

/* Returns whether the queue has received less than its minimum rate (Q2). */
static bool is_behind(const struct fair_queue *queue, sim_time now)
{
    return minimum_of(queue) > 0 && queue->minimum_due <= now;
}

/* Returns whether `a` is served before `b`. Queues below their minimum rate come first, by due
 * time; the others go by priority, and then by start tag. */
static bool goes_before(const struct fair_queue *a, const struct fair_queue *b, sim_time now)
{
    bool behind = is_behind(a, now);
    if (behind != is_behind(b, now)) {
        return behind;
    }
    if (behind) {
        return a->minimum_due < b->minimum_due;
    }
    if (a->share.priority != b->share.priority) {
        return a->share.priority > b->share.priority;
    }
    return a->start_tag < b->start_tag;
}

struct fair_queue *fair_queue_pick(struct fair_queue *root, sim_time now, sim_time *retry)
{
    struct fair_queue *best = NULL, *best_leaf = NULL;
    for (struct fair_queue *child = wait_list_next(&root->active_children); child != NULL;
         child = wait_list_next(&child->siblings)) {
        if (child->maximum_due > now) {
            *retry = child->maximum_due < *retry ? child->maximum_due : *retry;
        } else if (best == NULL || goes_before(child, best, now)) {
            struct fair_queue *leaf = wait_list_next(&child->active_children) == NULL
                                          ? child
                                          : fair_queue_pick(child, now, retry);
            if (leaf != NULL) {
                best = child;
                best_leaf = leaf;
            }
        }
    }
    return best_leaf;
}

static sim_time time_for(uint64_t bytes, uint64_t rate_bps)
{
    return (sim_time)((bytes * 8 * (uint64_t)SIM_S + rate_bps - 1) / rate_bps);
}

/* Advances the queue's start tag and its parent's virtual time for `times` transmissions of `bytes`
 * each, in inverse proportion to the queue's weight. */
static void charge_weight(struct fair_queue *queue, uint64_t bytes, uint32_t times)
{
    uint64_t *virtual_time = &queue->parent->virtual_times[queue->share.priority];
    uint64_t tags = bytes * TAG_SCALE;
    /* Many processors divide 32 bits several times as fast as 64. */
    tags = tags <= UINT32_MAX ? (uint32_t)tags / queue->share.weight : tags / queue->share.weight;
    if (*virtual_time < queue->start_tag) {
        *virtual_time = queue->start_tag;
    }
    *virtual_time += (times - 1) * tags;
    queue->start_tag = *virtual_time + tags;
}

void fair_queue_charge(struct fair_queue *leaf, uint64_t bytes, sim_time now, sim_time slack_ns)
{
    SIM_ASSERT(bytes <= INT32_MAX);
    for (struct fair_queue *queue = leaf; queue->parent != NULL; queue = queue->parent) {
        /* Every turn counts towards the minimum, so the minimum only tops up what the weight gives. */
        if (!is_behind(queue, now)) {
            charge_weight(queue, bytes, 1);
        }
        if (minimum_of(queue) > 0) {
            sim_time cost = time_for(bytes, minimum_of(queue));
            sim_time due = max_i64(queue->minimum_due, now - slack_ns) + cost;
            /* Limit the debt, so that a queue that had the link to itself keeps its guarantee. */
            sim_time latest = now + 2 * cost + slack_ns;
            queue->minimum_due = due < latest ? due : latest;
        }
        if (queue->share.maximum_bps > 0) {
            queue->maximum_due = max_i64(queue->maximum_due, now - slack_ns) +
                                 time_for(bytes, queue->share.maximum_bps);
        }
    }
}

bool fair_queue_is_untimed(const struct fair_queue *leaf)
{
    for (const struct fair_queue *queue = leaf; queue->parent != NULL; queue = queue->parent) {
        if (minimum_of(queue) > 0 || queue->share.maximum_bps > 0) {
            return false;
        }
    }
    return true;
}

bool fair_queue_charge_untimed(struct fair_queue *leaf, uint64_t bytes, uint32_t times)
{
    if (!fair_queue_is_untimed(leaf)) {
        return false;
    }
    for (struct fair_queue *queue = leaf; queue->parent != NULL; queue = queue->parent) {
        charge_weight(queue, bytes, times);
    }
    return true;
}

bool fair_queue_allows(const struct fair_queue *leaf, uint64_t bytes, sim_time now, sim_time gap_ns)
{
    for (const struct fair_queue *queue = leaf; queue->parent != NULL; queue = queue->parent) {
        if (queue->share.maximum_bps > 0 &&
            (queue->maximum_due > now || time_for(bytes, queue->share.maximum_bps) > gap_ns)) {
            return false;
        }
    }
    return true;
}

const struct fair_queue *fair_queue_capped_by(const struct fair_queue *leaf, sim_time now)
{
    const struct fair_queue *cap = NULL;
    for (const struct fair_queue *queue = leaf; queue->parent != NULL; queue = queue->parent) {
        if (queue->maximum_due > (cap != NULL ? cap->maximum_due : now)) {
            cap = queue;
        }
    }
    return cap;
}
