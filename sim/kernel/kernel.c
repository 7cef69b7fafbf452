/* sim/kernel/kernel.c - one clock, one order.
 *
 * An event's record says what it is and when it is to run; the queue holds entries, which are hints of where to look:
 *
 *   record {time, sequence, generation, entry_time ...}  ◄── index, generation ──  queue entry {time}
 *
 *  E1. A record has at most one entry that matters, that of its generation, at entry_time (SIM_NEVER: none).
 *      An entry of another generation is stale.
 *  E2. A record queued for a later instant than now has such an entry with entry_time <= time. When the entry surfaces, it
 *      is the event's turn (equal), or it moves on to `time` (less), or goes away (the event is idle).
 *  E3. A record queued for now stands in the present or in the next wave, with its sequence in the wave's key. The key is
 *      void once the record has another sequence or is idle (K5). */
#include "sim/kernel/kernel.h"

#include "sim/assert.h"
#include "sim/kernel/event_wave.h"
#include "sim/kernel/holds.h"
#include "sim/kernel/large_pages.h"
#include "sim/kernel/origin_table.h"
#include "sim/kernel/radix_queue.h"
#include "sim/kernel/tally.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#define SIM_RECORDS_MIN       256u
#define SIM_HEAP_STEPS        (UINT64_C(1) << 20) /* between two calls of large_pages_take_heap */
#define SIM_COMPACT_SLACK     64u /* useless entries that are not worth a walk through the queue */
#define SIM_FETCH_AHEAD       12u /* in a long wave, the records of so many events ahead are fetched */
#define SIM_CHECK_EVENTS_MASK 1023u

enum sim_record_state {
    SIM_RECORD_FREE,
    SIM_RECORD_PERMANENT,
    SIM_RECORD_CALL,
    SIM_RECORD_DEFERRED
};

struct sim_record {
    _Alignas(RADIX_RECORD_BYTES)
        sim_callback *callback; /* The size is the same with 32-bit pointers. */
    void *context;
    sim_time time; /* SIM_NEVER: idle */
    sim_time entry_time;
    uint64_t sequence; /* of the last arming */
    uint32_t origin;
    uint32_t generation;
    uint32_t state;
    uint32_t next_free;
    union {
        sim_time armed_at;
        struct sim_position *due; /* while it is deferred */
    };
};
_Static_assert(sizeof(struct sim_record) == RADIX_RECORD_BYTES, "a record is one cache line");

struct sim {
    struct sim_clock clock; /* first: kernel.h reads it there */
    uint64_t sequence;
    struct sim_record *records;
    uint32_t record_capacity;
    uint32_t record_count; /* records ever used */
    uint32_t free_record;
    uint32_t running_origin;
    sim_time running_armed_at;
    uint64_t running_sequence;
    struct sim_position last_run; /* outside of sim_run: of the event that left the cause */
    sim_time until;               /* of sim_run */
    sim_time backdated_until;     /* no backdated event is due later */
    uint64_t heap_step;           /* when the heap was last looked at */
    size_t queued;
    struct radix_queue queue;
    struct event_wave present; /* the wave that is running, where it is more than one event */
    struct event_wave next;    /* armed for now: the next wave */
    uint32_t present_next;     /* the first of `present` that has not run */
    bool after_event;          /* the follower has asked for it */
    bool instant_over;         /* sim_run has returned, and no wave of this instant is left */
    bool wave_ran;             /* some wave has run at this instant */
    bool running;
    bool sealed;
    bool ties_shuffle;
    volatile sig_atomic_t stop;
    uint64_t seed;
    struct origin_table origins;
    struct sim_follower follower;
    void (*tally)(void *context, struct sim_purpose purpose);
    void *tally_context;
    struct holds *holds;
};

struct sim_purpose sim_purpose;

/* ---- life ---------------------------------------------------------------------------------------------------------- */

struct sim *sim_new(const struct sim_options *options)
{
    SIM_ASSERT(options != NULL);
    struct sim *sim = calloc(1, sizeof(*sim));
    SIM_ASSERT(sim != NULL);
    sim->seed = options->seed;
    sim->ties_shuffle = options->ties_shuffle;
    sim->free_record = SIM_NONE;
    sim->running_origin = SIM_NONE;
    sim->holds = holds_new(sim);
    radix_queue_init(&sim->queue);
    return sim;
}

struct holds *holds_of(const struct sim *sim)
{
    return sim->holds;
}

void sim_close(struct sim *sim)
{
    SIM_ASSERT(!sim->running);
    radix_queue_close(&sim->queue);
    event_wave_close(&sim->present);
    event_wave_close(&sim->next);
    origin_table_close(&sim->origins);
    holds_close(sim->holds);
    free(sim->records);
    free(sim);
}

/* ---- origins ------------------------------------------------------------------------------------------------------- */

uint32_t sim_origin_add(struct sim *sim, const char *path)
{
    SIM_ASSERT(!sim->sealed);
    return origin_table_add(&sim->origins, path);
}

void sim_origins_seal(struct sim *sim)
{
    SIM_ASSERT(!sim->sealed);
    origin_table_seal(&sim->origins, sim->seed, sim->ties_shuffle);
    sim->sealed = true;
}

void sim_origins_unseal(struct sim *sim)
{
    SIM_ASSERT(sim->sealed);
    SIM_ASSERT(!sim->running);
    SIM_ASSERT(sim->next.count == 0); /* its keys hold ranks */
    sim->sealed = false;
}

uint32_t sim_origin_room(const struct sim *sim)
{
    SIM_ASSERT(sim->sealed);
    return origin_table_room(&sim->origins);
}

uint32_t sim_origin_count(const struct sim *sim)
{
    return sim->origins.count;
}

const char *sim_origin_path(const struct sim *sim, uint32_t origin)
{
    SIM_ASSERT(origin < sim->origins.count);
    return sim->origins.paths[origin];
}

uint32_t sim_origin_find(const struct sim *sim, const char *path)
{
    SIM_ASSERT(sim->sealed);
    return origin_table_find(&sim->origins, path);
}

/* ---- events -------------------------------------------------------------------------------------------------------- */

/* Doubles the pool. Indices stay, addresses move: nobody holds the address of a record across a call that may get here. */
static void sim_records_grow(struct sim *sim)
{
    SIM_ASSERT(sim->record_capacity < SIM_NONE / 2);
    uint32_t capacity = sim->record_capacity == 0 ? SIM_RECORDS_MIN : sim->record_capacity * 2;
    size_t bytes = (size_t)capacity * sizeof(struct sim_record);
    bool huge = bytes >= LARGE_PAGE_BYTES;
    struct sim_record *records =
        aligned_alloc(huge ? LARGE_PAGE_BYTES : sizeof(struct sim_record), bytes);
    SIM_ASSERT(records != NULL);
#ifdef MADV_HUGEPAGE
    if (huge) {
        (void)madvise(records, bytes, MADV_HUGEPAGE); /* Only speed depends on it. */
    }
#endif
    if (sim->record_count > 0) {
        memcpy(records, sim->records, sim->record_count * sizeof(*records));
    }
    free(sim->records);
    sim->records = records;
    sim->queue.records = (const char *)records;
    sim->record_capacity = capacity;
}

static uint32_t sim_record_take(struct sim *sim, uint32_t origin, sim_callback *callback,
                                void *context, enum sim_record_state state)
{
    SIM_ASSERT(origin < sim->origins.count);
    SIM_ASSERT(callback != NULL);
    uint32_t index = sim->free_record;
    uint32_t generation = 0;
    if (SIM_LIKELY(index != SIM_NONE)) {
        SIM_ASSERT(sim->records[index].state == SIM_RECORD_FREE);
        sim->free_record = sim->records[index].next_free;
        generation = sim->records[index].generation;
    } else {
        if (sim->record_count == sim->record_capacity) {
            sim_records_grow(sim);
        }
        index = sim->record_count++;
    }
    sim->records[index] = (struct sim_record){
        .callback = callback,
        .context = context,
        .time = SIM_NEVER,
        .entry_time = SIM_NEVER,
        .origin = origin,
        .generation = generation,
        .state = state,
        .next_free = SIM_NONE,
    };
    return index;
}

/* The record is idle. Its entry, if it has one, becomes stale. */
static inline void sim_record_put(struct sim *sim, uint32_t index)
{
    struct sim_record *record = &sim->records[index];
    record->generation += record->entry_time != SIM_NEVER;
    record->entry_time = SIM_NEVER;
    record->state = SIM_RECORD_FREE;
    record->next_free = sim->free_record;
    sim->free_record = index;
}

static inline struct sim_record *sim_record_get(const struct sim *sim, uint32_t event)
{
    SIM_ASSERT(event < sim->record_count);
    struct sim_record *record = &sim->records[event];
    SIM_ASSERT(record->state != SIM_RECORD_FREE);
    return record;
}

uint32_t sim_event_new(struct sim *sim, uint32_t origin, sim_callback *callback, void *context)
{
    return sim_record_take(sim, origin, callback, context, SIM_RECORD_PERMANENT);
}

void sim_event_free(struct sim *sim, uint32_t event)
{
    const struct sim_record *record = sim_record_get(sim, event);
    SIM_ASSERT(record->state != SIM_RECORD_DEFERRED);
    bool permanent = record->state == SIM_RECORD_PERMANENT;
    sim_event_cancel(sim, event);
    if (permanent) {
        sim_record_put(sim, event);
    }
}

static bool sim_entry_needed(void *context, const struct radix_entry *entry)
{
    struct sim *sim = context;
    struct sim_record *record = &sim->records[entry->index];
    if (record->generation != entry->generation) {
        return false;
    }
    if (record->time >= entry->time && record->time != SIM_NEVER) {
        return true;
    }
    record->entry_time = SIM_NEVER;
    return false;
}

/* Drops the entries that nobody waits for, once they outnumber the others. */
static inline void sim_queue_compact(struct sim *sim)
{
    if (SIM_UNLIKELY(sim->queue.count > 2 * sim->queued + SIM_COMPACT_SLACK)) {
        radix_queue_filter(&sim->queue, sim_entry_needed, sim);
        SIM_ASSERT(sim->queue.count <= sim->queued);
    }
}

static uint64_t sim_order(const struct sim *sim, uint32_t wave, uint32_t origin)
{
    return (uint64_t)wave << 32 | sim->origins.ranks[origin];
}

static inline void sim_entry_push(struct sim *sim, struct sim_record *record, uint32_t event,
                                  sim_time at)
{
    record->entry_time = at;
    struct radix_entry entry = {.time = at, .index = event, .generation = record->generation};
    radix_queue_push(&sim->queue, entry);
}

/* Out of line, so that arming an idle event saves no registers. */
static __attribute__((noinline)) void sim_entry_replace(struct sim *sim, struct sim_record *record,
                                                        uint32_t event, sim_time at)
{
    record->generation++;
    sim_queue_compact(sim);
    sim_entry_push(sim, record, event, at);
}

void sim_event_arm(struct sim *sim, uint32_t event, sim_time at)
{
    SIM_ASSERT(sim->sealed);
    SIM_ASSERT(at >= sim->clock.now);
    SIM_ASSERT(at != SIM_NEVER);
    struct sim_record *record = sim_record_get(sim, event);
    if (SIM_UNLIKELY(record->state == SIM_RECORD_DEFERRED)) {
        uint32_t wave = at == sim->clock.now ? sim->clock.wave + 1 : 0;
        *record->due = (struct sim_position){at, sim_order(sim, wave, record->origin),
                                             sim->clock.now, sim->sequence++};
        return;
    }
    record->armed_at = sim->clock.now;
    sim->queued += record->time == SIM_NEVER;
    record->time = at;
    record->sequence = sim->sequence++;
    if (at == sim->clock.now) {
        event_wave_add(&sim->next, (struct event_key){.rank = sim->origins.ranks[record->origin],
                                                      .index = event,
                                                      .sequence = record->sequence});
        return;
    }
    if (at >= record->entry_time) {
        return;
    }
    if (record->entry_time != SIM_NEVER) {
        sim_entry_replace(sim, record, event, at);
    } else {
        sim_entry_push(sim, record, event, at);
    }
}

void sim_event_cancel(struct sim *sim, uint32_t event)
{
    struct sim_record *record = sim_record_get(sim, event);
    if (record->time == SIM_NEVER) {
        if (record->state == SIM_RECORD_DEFERRED) {
            record->due->time = SIM_NEVER;
        }
        return;
    }
    record->time = SIM_NEVER;
    SIM_ASSERT(sim->queued > 0);
    sim->queued--;
    /* A call that will not run is over: nobody else would give its record back. */
    if (record->state == SIM_RECORD_CALL) {
        sim_record_put(sim, event);
    }
    sim_queue_compact(sim);
}

bool sim_event_queued(const struct sim *sim, uint32_t event)
{
    return sim_event_time(sim, event) != SIM_NEVER;
}

sim_time sim_event_time(const struct sim *sim, uint32_t event)
{
    const struct sim_record *record = sim_record_get(sim, event);
    return record->state == SIM_RECORD_DEFERRED ? record->due->time : record->time;
}

uint32_t sim_call_at(struct sim *sim, uint32_t origin, sim_time at, sim_callback *callback,
                     void *context)
{
    uint32_t event = sim_record_take(sim, origin, callback, context, SIM_RECORD_CALL);
    sim_event_arm(sim, event, at);
    return event;
}

/* ---- running behind the clock ---- */

void sim_position(const struct sim *sim, struct sim_position *out)
{
    *out = (struct sim_position){sim->clock.now, UINT64_MAX, sim->running_armed_at,
                                 sim->running_sequence};
    if (sim->running_origin != SIM_NONE) {
        out->order = sim_order(sim, sim->clock.wave, sim->running_origin);
    } else if (!sim->instant_over) {
        out->order = (uint64_t)sim->clock.wave << 32 | UINT32_MAX;
    }
}

uint32_t sim_origin_rank(const struct sim *sim, uint32_t origin)
{
    SIM_ASSERT(sim->sealed && origin < sim->origins.count);
    return sim->origins.ranks[origin];
}

void sim_count_events(struct sim *sim, uint64_t count, const struct sim_position *last)
{
    sim->clock.events_run += count;
    if (!sim->running && sim_position_before(&sim->last_run, last)) {
        sim->clock.cause = 0;
    }
}

void sim_set_follower(struct sim *sim, const struct sim_follower *follower)
{
    sim->follower = *follower;
    sim->after_event = false;
}

void sim_call_catch_up(struct sim *sim)
{
    sim->follower.catch_up(sim->follower.context);
}

void sim_call_after_event(struct sim *sim)
{
    sim->after_event = true;
}

static inline void sim_after_event(struct sim *sim)
{
    if (SIM_UNLIKELY(sim->after_event)) {
        sim->follower.after_event(sim->follower.context);
        sim->after_event = false;
    }
}

void sim_machine_changes(struct sim *sim, const struct machine *machine)
{
    if (sim->clock.lagging) {
        sim->follower.machine_changes(sim->follower.context, machine);
    }
}

/* Takes an event out of the next wave, if it is there. A deferred event comes back with its old
 * sequence number, so a key that stayed would count again. */
static bool sim_leave_next(struct sim *sim, uint64_t sequence)
{
    uint32_t kept = 0, count = sim->next.count;
    for (uint32_t i = 0; i < count; i++) {
        if (sim->next.keys[i].sequence != sequence) {
            sim->next.keys[kept++] = sim->next.keys[i];
        }
    }
    sim->next.count = kept;
    return kept < count;
}

void sim_event_defer(struct sim *sim, uint32_t event, struct sim_position *due)
{
    struct sim_record *record = sim_record_get(sim, event);
    SIM_ASSERT(record->state == SIM_RECORD_PERMANENT);
    uint32_t wave = record->time == sim->clock.now ? sim->clock.wave : 0;
    if (record->time == sim->clock.now && sim_leave_next(sim, record->sequence)) {
        wave++;
    }
    *due = (struct sim_position){record->time, sim_order(sim, wave, record->origin),
                                 record->armed_at, record->sequence};
    sim_event_cancel(sim, event);
    record->state = SIM_RECORD_DEFERRED;
    record->due = due;
}

/* A backdated event has too high a sequence number for its place among those of its origin. */
static void sim_order_backdated(struct sim *sim)
{
    struct event_key *keys = sim->present.keys;
    for (uint32_t i = sim->present_next + 1; i < sim->present.count; i++) {
        struct event_key key = keys[i];
        uint32_t at = i;
        for (; at > sim->present_next && keys[at - 1].rank == key.rank &&
               sim->records[keys[at - 1].index].armed_at > sim->records[key.index].armed_at;
             at--) {
            keys[at] = keys[at - 1];
        }
        keys[at] = key;
    }
}

/* Moves the event that was armed last, for now, from the next wave into the running one. */
static void sim_join_present(struct sim *sim)
{
    struct event_key key = sim->next.keys[--sim->next.count];
    event_wave_add(&sim->present, key);
    struct event_key *keys = sim->present.keys;
    uint32_t at = sim->present.count - 1;
    for (; at > sim->present_next &&
           (keys[at - 1].rank != key.rank ? keys[at - 1].rank > key.rank
                                          : keys[at - 1].sequence > key.sequence);
         at--) {
        keys[at] = keys[at - 1];
    }
    keys[at] = key;
}

void sim_event_requeue(struct sim *sim, uint32_t event)
{
    struct sim_record *record = sim_record_get(sim, event);
    SIM_ASSERT(record->state == SIM_RECORD_DEFERRED);
    struct sim_position due = *record->due;
    record->state = SIM_RECORD_PERMANENT;
    if (due.time == SIM_NEVER) {
        return;
    }
    uint64_t sequence = sim->sequence;
    sim->sequence = due.sequence;
    sim_event_arm(sim, event, due.time);
    sim->sequence = sequence;
    record->armed_at = due.armed_at;
    if (due.time == sim->clock.now && due.order >> 32 == sim->clock.wave) {
        sim_join_present(sim);
    }
}

void sim_event_arm_backdated(struct sim *sim, uint32_t event, const struct sim_position *due)
{
    sim_event_arm(sim, event, due->time);
    sim->records[event].armed_at = due->armed_at;
    if (due->armed_at < sim->clock.now && due->time > sim->backdated_until) {
        sim->backdated_until = due->time;
    }
    if (due->time == sim->clock.now && due->order >> 32 == sim->clock.wave) {
        sim_join_present(sim);
        sim_order_backdated(sim);
    }
}

void sim_event_run_late(struct sim *sim, uint32_t event)
{
    const struct sim_record *record = sim_record_get(sim, event);
    SIM_ASSERT(record->state == SIM_RECORD_DEFERRED);
    sim->clock.now = record->due->time;
    sim->clock.wave = (uint32_t)(record->due->order >> 32);
    sim->clock.events_run++;
    record->due->time = SIM_NEVER;
    struct sim_purpose purpose = sim_purpose; /* of the event that catches up */
    record->callback(record->context);
    sim_purpose = purpose;
}

void sim_event_arm_first_wave(struct sim *sim, uint32_t event, sim_time at)
{
    sim_event_arm(sim, event, at);
    if (SIM_UNLIKELY(at == sim->clock.now)) {
        SIM_ASSERT(sim->clock.wave == 0 && sim->running_origin != SIM_NONE);
        sim_join_present(sim);
    }
}

/* ---- running ------------------------------------------------------------------------------------------------------- */

/* The first entry of the queue is not its event's turn: it is stale, or the event was cancelled or put off. */
static void sim_entry_pass(struct sim *sim)
{
    struct radix_entry entry = radix_queue_first(&sim->queue);
    struct sim_record *record = &sim->records[entry.index];
    radix_queue_drop_first(&sim->queue);
    if (record->generation != entry.generation) {
        return;
    }
    SIM_ASSERT(record->entry_time == entry.time);
    SIM_ASSERT(record->time > entry.time);
    record->entry_time = record->time;
    if (record->time != SIM_NEVER) {
        entry.time = record->time;
        radix_queue_push(&sim->queue, entry);
    }
}

/* Brings the next event's entry to the front of the queue. False if there is none up to `until`. */
static inline bool sim_next_find(struct sim *sim, sim_time until)
{
    struct radix_queue *queue = &sim->queue;
    for (;;) {
        if (!radix_queue_front(queue, until)) {
            return false;
        }
        struct radix_entry entry = radix_queue_first(queue);
        if (entry.time > until) {
            return false;
        }
        const struct sim_record *record = &sim->records[entry.index];
        if (SIM_LIKELY(record->generation == entry.generation && record->time == entry.time)) {
            return true;
        }
        sim_entry_pass(sim);
    }
}

static SIM_INLINE void sim_event_fire(struct sim *sim, uint32_t event)
{
    struct sim_record *record = &sim->records[event];
    sim_callback *callback = record->callback;
    void *context = record->context;
    SIM_ASSERT(record->time == sim->clock.now);
    record->time = SIM_NEVER;
    sim->queued--;
    sim->clock.events_run++;
    sim->running_origin = record->origin;
    sim->running_armed_at = record->armed_at;
    sim->running_sequence = record->sequence;
    sim->clock.step++;
    sim->clock.cause = 0;
    if (record->state == SIM_RECORD_CALL) {
        sim_record_put(sim, event);
    }
    callback(context);
    if (SIM_UNLIKELY(sim->tally != NULL)) {
        sim->tally(sim->tally_context, sim_purpose);
        sim_purpose = (struct sim_purpose){0};
    }
    sim_after_event(sim);
}

/* An event cancelled, freed or armed anew since it took its place in a wave has nothing to do with it any more (E3). */
static inline bool sim_key_valid(const struct sim *sim, struct event_key key)
{
    const struct sim_record *record = &sim->records[key.index];
    return record->sequence == key.sequence && record->time == sim->clock.now;
}

/* Inline, for a return after a task has run would be mispredicted. */
static SIM_INLINE void sim_wave_run(struct sim *sim)
{
    if (sim->present.count > 1) {
        event_wave_sort(&sim->present);
    }
    if (SIM_UNLIKELY(sim->clock.now <= sim->backdated_until)) {
        sim_order_backdated(sim);
    }
    for (uint32_t i = 0; i < sim->present.count; i++) {
        struct event_key key = sim->present.keys[i];
        sim->present_next = i + 1;
        if (i + SIM_FETCH_AHEAD < sim->present.count) {
            __builtin_prefetch(&sim->records[sim->present.keys[i + SIM_FETCH_AHEAD].index], 1);
        }
        if (sim_key_valid(sim, key)) {
            sim_event_fire(sim, key.index);
        }
    }
    sim->present.count = 0;
    sim->present_next = 0;
}

/* Makes the next wave of this instant the present one. One whose events were all cancelled is none. */
static void sim_wave_next(struct sim *sim)
{
    SIM_ASSERT(sim->present.count == 0);
    uint32_t void_count = 0;
    while (void_count < sim->next.count && !sim_key_valid(sim, sim->next.keys[void_count])) {
        void_count++;
    }
    if (void_count == sim->next.count) {
        sim->next.count = 0;
        return;
    }
    sim->clock.wave = sim->wave_ran ? sim->clock.wave + 1 : 0;
    sim->wave_ran = true;
    SIM_ASSERT(sim->clock.wave < SIM_WAVES_MAX &&
               "livelock: the origin below arms events for the present instant, for ever");
    struct event_wave next = sim->next;
    sim->next = sim->present;
    sim->present = next;
}

/* Begins the instant whose first event is at the front of the queue. An event that is alone runs at
 * once, and others may join it; several become the present wave. */
static SIM_INLINE void sim_instant_begin(struct sim *sim)
{
    struct radix_entry entry = radix_queue_first(&sim->queue);
    SIM_ASSERT(entry.time > sim->clock.now);
    sim->clock.now = entry.time;
    sim->clock.wave = 0;
    sim->wave_ran = true;
    if (SIM_LIKELY(!radix_queue_first_tied(&sim->queue))) {
        radix_queue_drop_first(&sim->queue);
        sim->records[entry.index].entry_time = SIM_NEVER;
        sim_event_fire(sim, entry.index);
        return;
    }
    do {
        entry = radix_queue_first(&sim->queue);
        if (sim->queue.near_first + SIM_FETCH_AHEAD < sim->queue.near_count) {
            uint32_t ahead = sim->queue.near[sim->queue.near_first + SIM_FETCH_AHEAD].index;
            __builtin_prefetch(&sim->records[ahead], 1);
        }
        radix_queue_drop_first(&sim->queue);
        struct sim_record *record = &sim->records[entry.index];
        record->entry_time = SIM_NEVER;
        event_wave_add(&sim->present, (struct event_key){.rank = sim->origins.ranks[record->origin],
                                                         .index = entry.index,
                                                         .sequence = record->sequence});
    } while (sim_next_find(sim, sim->clock.now));
}

static void sim_describe(void *context, char *out, size_t capacity)
{
    const struct sim *sim = context;
    uint64_t now = (uint64_t)sim->clock.now;
    const char *origin = sim->running_origin < sim->origins.count
                             ? sim->origins.paths[sim->running_origin]
                             : "(none)";
    snprintf(out, capacity,
             "at %" PRIu64 ".%09" PRIu64 " s (wave %" PRIu32 "), event %" PRIu64
             ", origin %s, seed %" PRIu64,
             now / (uint64_t)SIM_S, now % (uint64_t)SIM_S, sim->clock.wave, sim->clock.events_run,
             origin, sim->seed);
}

/* Debug builds look at the whole queue, after every wave while it is short. */
static inline void sim_check_debug(const struct sim *sim)
{
#ifdef ORRERY_DEBUG
    if (sim->record_count <= SIM_RECORDS_MIN ||
        (sim->clock.events_run & SIM_CHECK_EVENTS_MASK) == 0) {
        sim_check(sim);
    }
#else
    (void)sim;
#endif
}

static enum sim_stop sim_run_loop(struct sim *sim, sim_time until)
{
    for (;;) {
        if (SIM_UNLIKELY(sim->stop)) {
            sim->stop = 0;
            return SIM_STOP_ASKED;
        }
        if (SIM_UNLIKELY(sim->clock.step - sim->heap_step >= SIM_HEAP_STEPS)) {
            sim->heap_step = sim->clock.step;
            large_pages_take_heap();
        }
        sim_check_debug(sim);
        if (sim->next.count > 0) {
            sim_wave_next(sim);
        } else if (sim->queued == 0) {
            return SIM_STOP_IDLE;
        } else if (sim_next_find(sim, until)) {
            sim_instant_begin(sim);
        } else {
            return SIM_STOP_UNTIL;
        }
        if (sim->present.count > 0) {
            sim_wave_run(sim);
        }
    }
}

enum sim_stop sim_run(struct sim *sim, sim_time until)
{
    SIM_ASSERT(!sim->running);
    SIM_ASSERT(sim->sealed);
    SIM_ASSERT(until >= sim->clock.now);
    sim->running = true;
    sim->until = until;
    sim_assert_describer(sim_describe, sim);
    sim_after_event(sim);
    enum sim_stop why = sim_run_loop(sim, until);
    if (sim->running_origin != SIM_NONE) {
        sim_position(sim, &sim->last_run);
    }
    if (why == SIM_STOP_UNTIL) {
        /* Nothing of `until` itself has run if it is a later instant than that of the last event. */
        sim->wave_ran = sim->wave_ran && sim->clock.now == until;
        sim->clock.now = until;
    }
    sim->running_origin = SIM_NONE;
    sim->instant_over = why != SIM_STOP_ASKED;
    sim->clock.step++;
    sim_catch_up(sim);
    sim_assert_describer(NULL, NULL);
    sim->running = false;
    return why;
}

bool sim_run_on(struct sim *sim, sim_time at)
{
    if (sim->next.count != 0 || sim->present_next != sim->present.count || sim->after_event ||
        at <= sim->clock.now || at > sim->until || at >= radix_queue_clear_until(&sim->queue) ||
        sim->stop) {
        return false;
    }
    sim->clock.wave = 0;
    sim->running_armed_at = sim->clock.now;
    sim->running_sequence = sim->sequence++;
    sim->clock.now = at;
    sim->clock.cause = 0;
    sim->clock.step++;
    sim->clock.events_run++;
    return true;
}

void sim_stop(struct sim *sim)
{
    SIM_ASSERT(sim->running);
    sim->stop = 1;
}

void sim_interrupt(struct sim *sim)
{
    sim->stop = 1;
}

/* ---- looking ------------------------------------------------------------------------------------------------------- */

void sim_set_tally(struct sim *sim, void (*count)(void *context, struct sim_purpose purpose),
                   void *context)
{
    sim->tally = count;
    sim->tally_context = context;
    sim_purpose = (struct sim_purpose){0};
}

uint64_t sim_seed(const struct sim *sim)
{
    return sim->seed;
}

uint64_t sim_events_run(const struct sim *sim)
{
    return sim->clock.events_run;
}

uint32_t sim_wave(const struct sim *sim)
{
    return sim->clock.wave;
}

uint32_t sim_running_origin(const struct sim *sim)
{
    return sim->running_origin;
}

size_t sim_events_queued(const struct sim *sim)
{
    return sim->queued;
}

static void sim_check_entry(void *context, const struct radix_entry *entry)
{
    const struct sim *sim = context;
    SIM_ASSERT(entry->index < sim->record_count);
    const struct sim_record *record = &sim->records[entry->index];
    SIM_ASSERT(entry->time > sim->clock.now);
    if (record->generation == entry->generation) {
        SIM_ASSERT(record->state != SIM_RECORD_FREE);
        SIM_ASSERT(record->entry_time == entry->time);
    }
}

void sim_check(const struct sim *sim)
{
    radix_queue_check(&sim->queue, sim_check_entry, (void *)(uintptr_t)sim);
    SIM_ASSERT(sim->queue.base <= (uint64_t)sim->clock.now); /* Q1 */
    size_t queued = 0;
    size_t queued_now = 0;
    uint32_t free_count = 0;
    for (uint32_t i = 0; i < sim->record_count; i++) {
        const struct sim_record *record = &sim->records[i];
        if (record->state == SIM_RECORD_FREE) {
            SIM_ASSERT(record->time == SIM_NEVER);
            SIM_ASSERT(record->entry_time == SIM_NEVER);
            free_count++;
            continue;
        }
        SIM_ASSERT(record->time >= sim->clock.now);
        SIM_ASSERT(record->sequence <= sim->sequence);
        if (record->time == SIM_NEVER) {
            continue;
        }
        queued++;
        queued_now += record->time == sim->clock.now;
        SIM_ASSERT(record->time == sim->clock.now || record->entry_time <= record->time);
    }
    SIM_ASSERT(queued == sim->queued);
    size_t standing = 0;
    for (uint32_t i = 0; i < sim->next.count; i++) {
        standing += sim_key_valid(sim, sim->next.keys[i]);
    }
    /* Between waves; inside of one, the rest of the present wave is queued for now as well. */
    SIM_ASSERT(standing == queued_now || sim->present.count > 0);
    for (uint32_t i = sim->free_record; i != SIM_NONE; i = sim->records[i].next_free) {
        SIM_ASSERT(free_count > 0);
        free_count--;
    }
    SIM_ASSERT(free_count == 0);
}
