/* sim/kernel/holds.c - keeps the holds of each key in a small set, and follows waits to their holds. */
#include "sim/kernel/holds.h"

#include "sim/basics.h"

#include <stdlib.h>

#define SETS         1024u
#define SET_ENTRIES  12u
#define WAIT_BUCKETS 512u
#define ENDS_MAX 64u
/* A guest's request can pass a queue, a coordinator, a primary and a drive, and a lock at each. */
#define DEPTH_MAX 6u
/* Holds of one cause that are closer together than this share an entry. */
#define EPISODE_GAP_NS (5 * SIM_S)
/* A connection or a login that is tried again notices the end of a fault within this time. */
#define RECOVERY_NS (15 * SIM_S)
#define FNV_PRIME      UINT64_C(0x100000001b3)

/* An episode in which one cause held one key, perhaps with gaps. */
struct entry {
    uint64_t key;   /* 0 if the entry is free. */
    uint64_t ahead; /* In place of a cause: the key behind which this one queues. */
    struct hold hold;
    sim_time unbroken_from; /* The hold has had no gap since then. */
    sim_time earlier_ns;    /* For so long it held before that. */
};

struct holds {
    const struct sim *sim;
    struct entry *entries;                 /* NULL until the first hold. */
    struct hold_wait *waits[WAIT_BUCKETS]; /* By what they serve, the latest first. */
    /* A ring of the causes whose faults have ended. */
    struct end {
        uint64_t cause;
        sim_time at;
    } ends[ENDS_MAX];
    uint32_t end_count;
};

struct holds *holds_new(const struct sim *sim)
{
    struct holds *holds = checked_calloc(1, sizeof *holds);
    holds->sim = sim;
    return holds;
}

void holds_close(struct holds *holds)
{
    free(holds->entries);
    free(holds);
}

/* ---- keys ---- */

enum key_kind : uint64_t { OF_ADDRESS = 1, OF_PAIR, OF_CONNECTION, OF_THING };

static uint64_t key_of(enum key_kind kind, uint64_t first, uint64_t second)
{
    uint64_t mixed = (first + (kind << 56)) * UINT64_C(0x9e3779b97f4a7c15);
    mixed = (mixed ^ (mixed >> 32) ^ second) * UINT64_C(0xd6e8feb86659fd93);
    return (mixed ^ (mixed >> 32)) | UINT64_C(1) << 63;
}

uint64_t hold_key_of_address(uint32_t ip4)
{
    return key_of(OF_ADDRESS, ip4, 0);
}

uint64_t hold_key_of_pair(uint32_t ip4, uint32_t other_ip4)
{
    return ip4 < other_ip4 ? key_of(OF_PAIR, ip4, other_ip4) : key_of(OF_PAIR, other_ip4, ip4);
}

uint64_t hold_key_of_connection(uint32_t ip4, uint16_t port, uint32_t other_ip4,
                                uint16_t other_port)
{
    const uint64_t one = (uint64_t)ip4 << 16 | port;
    const uint64_t other = (uint64_t)other_ip4 << 16 | other_port;
    return one < other ? key_of(OF_CONNECTION, one, other) : key_of(OF_CONNECTION, other, one);
}

static uint64_t hash_of(const char *name)
{
    uint64_t hash = 0;
    for (; name != NULL && *name != '\0'; name++) {
        hash = (hash ^ (uint8_t)*name) * FNV_PRIME;
    }
    return hash;
}

uint64_t hold_key_of_thing(const char *node, const char *name, uint32_t aspect)
{
    return key_of(OF_THING, (hash_of(node) * FNV_PRIME) + aspect, hash_of(name));
}

void hold_keys_add(struct hold_keys *keys, uint64_t key)
{
    if (keys->count < HOLD_KEYS_MAX) {
        keys->each[keys->count++] = key;
    }
}

/* ---- marks ---- */

static struct entry *set_of(const struct holds *holds, uint64_t key)
{
    return &holds->entries[(key % SETS) * SET_ENTRIES];
}

/* Joins a hold to the episode of its cause. */
static void extend(struct entry *entry, struct hold hold)
{
    if (hold.from > entry->hold.until) {
        entry->earlier_ns += entry->hold.until - entry->unbroken_from;
        entry->unbroken_from = hold.from;
    } else if (hold.from < entry->unbroken_from && hold.until >= entry->unbroken_from) {
        entry->hold.from = min_i64(entry->hold.from, hold.from);
        entry->unbroken_from = hold.from;
        entry->earlier_ns = min_i64(entry->earlier_ns, hold.from - entry->hold.from);
    }
    entry->hold.until = max_i64(entry->hold.until, hold.until);
}

static void add(struct holds *holds, uint64_t key, uint64_t ahead, struct hold hold)
{
    if (holds->entries == NULL) {
        holds->entries = checked_calloc((size_t)SETS * SET_ENTRIES, sizeof *holds->entries);
    }

    struct entry *const set = set_of(holds, key);
    struct entry *oldest = set;
    for (struct entry *each = set; each < set + SET_ENTRIES; each++) {
        if (each->key == key && each->ahead == ahead && each->hold.cause == hold.cause &&
            each->hold.force == hold.force && hold.from - EPISODE_GAP_NS <= each->hold.until) {
            extend(each, hold);
            return;
        }
        if (oldest->key != 0 && (each->key == 0 || each->hold.until < oldest->hold.until)) {
            oldest = each;
        }
    }
    *oldest = (struct entry){.key = key, .ahead = ahead, .hold = hold, .unbroken_from = hold.from};
}

void holds_add(struct holds *holds, uint64_t key, struct hold hold)
{
    if (hold.cause != 0) {
        add(holds, key, 0, hold);
    }
}

void holds_begin(struct holds *holds, uint64_t key, uint64_t cause, enum hold_force force)
{
    holds_add(holds, key, (struct hold){cause, force, sim_now(holds->sim), SIM_NEVER});
}

void holds_queue(struct holds *holds, uint64_t key, uint64_t ahead)
{
    if (key != ahead) {
        add(holds, key, ahead, (struct hold){0, HOLD_FULLY, sim_now(holds->sim), SIM_NEVER});
    }
}

/* Returns when the fault behind a cause ended, or SIM_NEVER if that is not known. */
static sim_time end_of(const struct holds *holds, uint64_t cause)
{
    for (uint32_t i = 0; i < min_u32(holds->end_count, ENDS_MAX); i++) {
        if (holds->ends[i].cause == cause) {
            return holds->ends[i].at;
        }
    }
    return SIM_NEVER;
}

void holds_end(struct holds *holds, uint64_t key, uint64_t cause)
{
    if (cause != 0 && end_of(holds, cause) == SIM_NEVER) {
        holds->ends[holds->end_count++ % ENDS_MAX] = (struct end){cause, sim_now(holds->sim)};
    }
    for (uint32_t i = 0; holds->entries != NULL && i < SET_ENTRIES; i++) {
        struct entry *each = &set_of(holds, key)[i];
        if (each->key == key && (cause == 0 || each->hold.cause == cause)) {
            each->hold.until =
                min_i64(each->hold.until, max_i64(sim_now(holds->sim), each->unbroken_from));
        }
    }
}

/* ---- shares ---- */

struct span {
    sim_time from, until;
};

static sim_time overlap_ns(struct span span, sim_time from, sim_time until)
{
    return max_i64(min_i64(span.until, until) - max_i64(span.from, from), 0);
}

/* Returns the entry's time within the span. Before its last gap, that is an average. */
static sim_time held_within(const struct entry *entry, struct span span)
{
    const sim_time broken_ns = entry->unbroken_from - entry->hold.from;
    const sim_time thousandths = entry->earlier_ns / ((broken_ns / 1000) + 1);
    return overlap_ns(span, entry->unbroken_from, entry->hold.until) +
           (overlap_ns(span, entry->hold.from, entry->unbroken_from) / 1000 * thousandths);
}

/* Adds to the share of a cause, up to the length of the span. If the list is full, the smallest goes. */
static void credit(struct hold_shares *shares, struct hold_share share, struct span span)
{
    struct hold_share *least = shares->each;
    for (struct hold_share *each = shares->each; each < shares->each + shares->count; each++) {
        if (each->cause == share.cause) {
            each->from = min_i64(each->from, share.from);
            each->held_ns = min_i64(each->held_ns + share.held_ns, span.until - each->from);
            each->force = share.force > each->force ? share.force : each->force;
            return;
        }
        least = each->held_ns < least->held_ns ? each : least;
    }
    if (shares->count < HOLD_SHARES_MAX) {
        shares->each[shares->count++] = share;
    } else if (share.held_ns > least->held_ns) {
        *least = share;
    }
}

static void credit_key(const struct holds *holds, uint64_t key, struct span span, uint32_t depth,
                       struct hold_shares *shares);

/* Returns what has held a wait within the span (H2, H3). */
/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX limits it. */
static struct hold_shares shares_of_wait(const struct holds *holds, const struct hold_wait *wait,
                                         struct span span, uint32_t depth)
{
    struct hold_shares all = {0};
    span.from = max_i64(span.from, wait->since);
    if (span.from > span.until) {
        return all;
    }
    if (wait->missed.cause != 0) {
        credit(&all,
               (struct hold_share){wait->missed.cause, wait->missed.force, span.from,
                                   span.until - span.from},
               span);
    }
    for (uint32_t i = 0; i < wait->awaited.count; i++) {
        credit_key(holds, wait->awaited.each[i], span, depth, &all);
    }
    if (all.count == 0 && wait->waker != 0 && wait->waker != wait->serves) {
        credit_key(holds, wait->waker, span, depth, &all);
    }

    sim_time fully_ns = 0;
    for (uint32_t i = 0; i < all.count; i++) {
        fully_ns += all.each[i].force >= HOLD_LEFT_OVER ? all.each[i].held_ns : 0;
    }
    struct hold_shares kept = {0};
    for (uint32_t i = 0; i < all.count; i++) {
        if (all.each[i].force >= HOLD_LEFT_OVER || 2 * fully_ns < span.until - span.from) {
            kept.each[kept.count++] = all.each[i];
        }
    }
    return kept;
}

/* Returns the oldest wait that serves the key and names what it awaits, or NULL. */
static const struct hold_wait *oldest_wait(const struct holds *holds, uint64_t key)
{
    const struct hold_wait *oldest = NULL;
    for (const struct hold_wait *each = holds->waits[key % WAIT_BUCKETS]; each != NULL;
         each = each->next) {
        if (each->serves == key && (each->awaited.count > 0 || each->missed.cause != 0)) {
            oldest = each;
        }
    }
    return oldest;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX limits it. */
static void credit_key(const struct holds *holds, uint64_t key, struct span span, uint32_t depth,
                       struct hold_shares *shares)
{
    if (holds->entries == NULL || depth == DEPTH_MAX) {
        return;
    }

    const struct entry *const set = set_of(holds, key);
    for (const struct entry *each = set; each < set + SET_ENTRIES; each++) {
        if (each->key != key || each->hold.until < span.from || each->hold.from > span.until) {
            continue;
        }
        const struct span common = {max_i64(span.from, each->hold.from),
                                    min_i64(span.until, each->hold.until)};
        if (each->ahead == 0) {
            credit(shares,
                   (struct hold_share){each->hold.cause, each->hold.force, common.from,
                                       held_within(each, span)},
                   span);
        } else if (depth == 0) {
            credit_key(holds, each->ahead, common, depth + 1, shares);
        }
    }

    const struct hold_wait *wait = oldest_wait(holds, key);
    if (wait != NULL) {
        const struct hold_shares inner = shares_of_wait(holds, wait, span, depth + 1);
        for (uint32_t i = 0; i < inner.count; i++) {
            credit(shares, inner.each[i], span);
        }
    }
}

/* Of two equal shares, the earlier cause comes first: it held without the other. */
static bool comes_before(struct hold_share share, struct hold_share other)
{
    return share.held_ns != other.held_ns ? share.held_ns > other.held_ns
                                          : share.cause < other.cause;
}

struct hold_shares holds_shares(const struct holds *holds, const struct hold_keys *keys,
                                sim_time from, sim_time until)
{
    struct hold_shares shares = {0};
    for (uint32_t i = 0; i < keys->count; i++) {
        credit_key(holds, keys->each[i], (struct span){from, until}, 0, &shares);
    }

    for (uint32_t i = 1; i < shares.count; i++) {
        for (uint32_t k = i; k > 0 && comes_before(shares.each[k], shares.each[k - 1]); k--) {
            const struct hold_share larger = shares.each[k];
            shares.each[k] = shares.each[k - 1];
            shares.each[k - 1] = larger;
        }
    }
    return shares;
}

/* ---- waits ---- */

void hold_wait_begin(struct holds *holds, struct hold_wait *wait)
{
    wait->since = sim_now(holds->sim);
    wait->waker = 0;
    wait->link = &holds->waits[wait->serves % WAIT_BUCKETS];
    wait->next = *wait->link;
    if (wait->next != NULL) {
        wait->next->link = &wait->next;
    }
    *wait->link = wait;
}

void hold_wait_end(struct holds *holds, struct hold_wait *wait)
{
    *wait->link = wait->next;
    if (wait->next != NULL) {
        wait->next->link = wait->link;
    }
    wait->link = NULL;

    const struct span span = {wait->since, sim_now(holds->sim)};
    if (holds->entries == NULL || span.until - span.from < HOLD_LEAST_NS) {
        return;
    }
    const struct hold_shares shares = shares_of_wait(holds, wait, span, 1);
    for (const struct hold_share *each = shares.each; each < shares.each + shares.count; each++) {
        add(holds, wait->serves, 0,
            (struct hold){each->cause, each->force, each->from, each->from + each->held_ns});
    }
}

/* ---- culprits ---- */

struct hold holds_culprit(const struct holds *holds, const struct hold_keys *keys, sim_time since)
{
    const sim_time now = sim_now(holds->sim);
    since = min_i64(since, now - HOLD_LEAST_NS);
    const struct hold_shares all = holds_shares(holds, keys, since, now);
    const struct hold_shares present =
        all.count > 1 ? holds_shares(holds, keys, now - HOLD_LEAST_NS, now) : all;

    struct hold culprit = {0};
    bool is_in_force = false;
    for (const struct hold_share *each = all.each; each < all.each + all.count; each++) {
        const bool is_strong = each->force == HOLD_PARTLY && 4 * each->held_ns >= now - since;
        struct hold hold = {each->cause, is_strong ? HOLD_FULLY : each->force, each->from, now};
        if (hold.force == HOLD_FULLY && end_of(holds, hold.cause) < now - RECOVERY_NS) {
            hold.force = HOLD_LEFT_OVER;
        }
        bool lasts = false;
        for (uint32_t i = 0; i < present.count; i++) {
            lasts |= present.each[i].cause == each->cause && each->force == HOLD_FULLY;
        }
        /* The shares are sorted, so of two holds in force the longer one stays. */
        const bool is_later = !is_in_force && (lasts || hold.cause > culprit.cause);
        if (culprit.cause == 0 || hold.force > culprit.force ||
            (hold.force == culprit.force && is_later)) {
            culprit = hold;
            is_in_force = lasts;
        }
    }
    return culprit;
}

uint64_t holds_cause(const struct holds *holds, uint64_t key, sim_time since)
{
    return holds_culprit(holds, &(struct hold_keys){1, {key}}, since).cause;
}

struct hold hold_of_both(struct hold one, struct hold other)
{
    if (one.cause == 0 || other.cause == 0 || one.force == other.force) {
        return one.cause > other.cause ? one : other;
    }
    return one.force > other.force ? one : other;
}
