/* sim/kernel/kernel.h - one clock, one order: the event queue and the run loop.
 *
 *   event_new ──► idle ──event_arm──► queued ──(its instant)──► idle, callback runs
 *                  ▲                    │
 *                  └────event_cancel────┘        event_free from either
 *
 * An event is a permanent record {callback, context, origin}, armed as often as wanted; a call is an event that frees itself when it
 * has run. The order of all callbacks of a run is that of the keys (time, wave, origin, sequence):
 *
 *  K1. Keys only rise. What is armed for the present instant goes into the next wave of that instant; what is armed for a
 *      later one goes into wave 0 there. Arming for the past is an assertion.
 *  K2. Within a wave events run by (rank of origin, sequence). Ranks are the order of the sorted path names, fixed by
 *      sim_origins_seal; sequence counts every arming of the run.
 *  K3. Re-arming a queued event moves it, as if cancelled and armed: it takes a new sequence.
 *  K4. Nothing but keys decides the order: no pointer, no index of a record, no allocation history.
 *  K5. A cancelled or freed event never runs, even if it stands in the present wave.
 *  K6. More than SIM_WAVES_MAX waves in an instant is a livelock and fails an assertion that names the origin.
 *
 * The queue (sim/kernel/radix_queue.h) is a monotone radix heap: events lie in slots by the highest 5-bit digit in which their time differs
 * from the present one, so arming is O(1) and every event moves to a lower level at most 12 times, in practice once or twice. Postponing
 * an event leaves its entry where it is and moves it when it surfaces, which makes a retransmission timer that is put off by every
 * acknowledgement cost one store. Entries of cancelled events are dropped when they surface, or all at once when they
 * outnumber the live ones. (Ahuja, Mehlhorn, Orlin, Tarjan: Faster Algorithms for the Shortest Path Problem, JACM 1990.) */
#ifndef ORRERY_SIM_KERNEL_H
#define ORRERY_SIM_KERNEL_H

#include "sim/types.h"

#define SIM_WAVES_MAX 100000

struct sim;

typedef void sim_callback(void *context);

struct sim_options {
    uint64_t seed;
    bool ties_shuffle; /* permute the ranks of origins by a keyed draw (chance site "sim.ties") */
};

/* A new kernel at time 0 with no origins. Owned by the caller, closed by sim_close, which frees all events. */
struct sim *sim_new(const struct sim_options *options);
void sim_close(struct sim *sim);

/* ---- origins ------------------------------------------------------------------------------------------------------
 * An origin is a part that the scenario names. Its path ("node1/migration") must be unique and is copied. All origins are
 * added, then sealed; only then may events be armed. */
uint32_t sim_origin_add(struct sim *sim, const char *path);
void sim_origins_seal(struct sim *sim);
/* Between two instants, up to sim_origin_room more may be added and sealed. All then have the order that they would have had from the
 * start, and those of the first seal keep their ranks. */
void sim_origins_unseal(struct sim *sim);
uint32_t sim_origin_room(const struct sim *sim);
uint32_t sim_origin_count(const struct sim *sim);
const char *sim_origin_path(const struct sim *sim, uint32_t origin);
/* The origin of a path, or SIM_NONE; after the seal. */
uint32_t sim_origin_find(const struct sim *sim, const char *path);

/* ---- events ------------------------------------------------------------------------------------------------------- */

/* A new idle event; the index stays valid until event_free. Amortised O(1); allocates when the pool grows. */
uint32_t sim_event_new(struct sim *sim, uint32_t origin, sim_callback *callback, void *context);
void sim_event_free(struct sim *sim, uint32_t event);
/* Queues an idle event, or moves a queued one (K3), to `at`, now <= at < SIM_NEVER. Never allocates for a postponed event. */
void sim_event_arm(struct sim *sim, uint32_t event, sim_time at);
/* Takes a queued event out of the queue; an idle one is left as it is. A call that is cancelled is gone. */
void sim_event_cancel(struct sim *sim, uint32_t event);
bool sim_event_queued(const struct sim *sim, uint32_t event);
/* The instant a queued event will run at, SIM_NEVER for an idle one. */
sim_time sim_event_time(const struct sim *sim, uint32_t event);
/* Runs `callback` once at `at`. The index can be cancelled or re-armed until then; it is free when the callback begins. */
uint32_t sim_call_at(struct sim *sim, uint32_t origin, sim_time at, sim_callback *callback,
                     void *context);

/* ---- running ------------------------------------------------------------------------------------------------------ */
enum sim_stop {
    SIM_STOP_IDLE,  /* nothing is queued; now is the instant of the last event */
    SIM_STOP_UNTIL, /* the next event is after until; now is `until` */
    SIM_STOP_ASKED, /* sim_stop was called: all waves up to the callback's are complete, that wave to its end */
};

/* Runs events with time <= until; until >= now. Not from a callback. */
enum sim_stop sim_run(struct sim *sim, sim_time until);
/* For a callback whose last act would be to arm its own event for `at`. If that event would be the
 * next to run, this begins it, and the callback goes on as that event. */
bool sim_run_on(struct sim *sim, sim_time at);
/* Makes sim_run return after the present wave. Callable from callbacks only. */
void sim_stop(struct sim *sim);
/* Asynchronous stop: the one call that a signal handler may make. sim_run returns SIM_STOP_ASKED soon. */
void sim_interrupt(struct sim *sim);

uint64_t sim_seed(const struct sim *sim);
uint64_t sim_events_run(const struct sim *sim);
/* Number of the present wave, from 0 at each instant; waves whose events were all cancelled are not counted. */
uint32_t sim_wave(const struct sim *sim);
/* Origin of the running callback, SIM_NONE outside of sim_run. */
uint32_t sim_running_origin(const struct sim *sim);
/* Events queued now; 0 at the end of a run that leaked none. */
size_t sim_events_queued(const struct sim *sim);
/* Asserts all invariants of the queue (O(n)). */
void sim_check(const struct sim *sim);

/* ---- running behind the clock ----
 * One part of the model, the follower (nic/trains.h), may run events late, as long as nobody could
 * tell. It keeps their order by their positions, and sets the clock back while it runs them. */

/* A place in the order of K1 and K2. An event that is armed late has a late sequence number, so
 * the instant of arming is compared first. */
struct sim_position {
    sim_time time;
    uint64_t order; /* wave << 32 | rank of the origin */
    sim_time armed_at;
    uint64_t sequence;
};
static inline bool sim_position_before(const struct sim_position *a, const struct sim_position *b)
{
    if (a->time != b->time) {
        return a->time < b->time;
    }
    if (a->order != b->order) {
        return a->order < b->order;
    }
    return a->armed_at != b->armed_at ? a->armed_at < b->armed_at : a->sequence < b->sequence;
}
/* That of the running event; outside of sim_run, one behind all that have run. */
void sim_position(const struct sim *sim, struct sim_position *out);
uint32_t sim_origin_rank(const struct sim *sim, uint32_t origin);

struct machine;
struct sim_follower {
    sim_callback *catch_up;    /* runs all that lies before sim_position */
    sim_callback *after_event; /* see sim_call_after_event */
    void (*machine_changes)(void *context, const struct machine *machine);
    void *context;
};
void sim_set_follower(struct sim *sim, const struct sim_follower *follower);
/* Has after_event called once when the running callback has returned. */
void sim_call_after_event(struct sim *sim);
/* Tells the follower that a machine is about to stop, crash or change its clock. */
void sim_machine_changes(struct sim *sim, const struct machine *machine);

/* Takes an event out of the queue. Arming and cancelling it then only set `due`, whose time is
 * SIM_NEVER while it is idle. sim_event_requeue puts it back, at its position. */
void sim_event_defer(struct sim *sim, uint32_t event, struct sim_position *due);
void sim_event_requeue(struct sim *sim, uint32_t event);
/* Sets the clock back to a deferred event, and runs it. The caller restores the clock. */
void sim_event_run_late(struct sim *sim, uint32_t event);
/* Arms an event for a position that is yet to come, as if that had been done at its `armed_at`. */
void sim_event_arm_backdated(struct sim *sim, uint32_t event, const struct sim_position *due);
/* Arms an event for wave 0 of `at`. That may be the running wave, if its origin is yet to come. */
void sim_event_arm_first_wave(struct sim *sim, uint32_t event, sim_time at);

/* For any part that works out events of its own instead of running them. They record nothing and
 * have no cause. `last` is the position of the latest, which is before sim_position. */
void sim_count_events(struct sim *sim, uint64_t count, const struct sim_position *last);

/* The present instant, and what led to it. First in the structure, so that reading the clock is one load. */
struct sim_clock {
    sim_time now;
    uint64_t cause;
    uint32_t wave;
    bool lagging;            /* set by the follower while it may be behind */
    uint64_t step;           /* changes whenever sim_position does */
    uint64_t events_run;     /* the follower adds those it stands in for, and takes off its own */
    struct weights *weights; /* sim/kernel/weights.h */
};
/* For the follower. */
static inline struct sim_clock *sim_clock(struct sim *sim)
{
    return (struct sim_clock *)(void *)sim;
}
void sim_call_catch_up(struct sim *sim); /* for sim_catch_up only */
/* Has the follower run all that it owes. */
static inline void sim_catch_up(struct sim *sim)
{
    if (SIM_UNLIKELY(sim_clock(sim)->lagging)) {
        sim_call_catch_up(sim);
    }
}
static inline sim_time sim_now(const struct sim *sim)
{
    return ((const struct sim_clock *)(const void *)sim)->now;
}

/* ---- causes -------------------------------------------------------------------------------------------------------
 * The id of the record (sim/recording/record.h) that what runs now follows from; 0: none that anybody knows. A callback begins with 0. Whoever knows
 * better says so: a frame that carries its sender's cause, a task that goes on, an action of the timeline. What is recorded without
 * a cause of its own has this one. Nothing in the model may read it but to hand it on. */
static inline uint64_t sim_cause(const struct sim *sim)
{
    return ((const struct sim_clock *)(const void *)sim)->cause;
}
/* From here on, to the end of the callback, it is this. Returns what it was, for those who give it back. */
static inline uint64_t sim_because(struct sim *sim, uint64_t cause)
{
    struct sim_clock *clock = (struct sim_clock *)(void *)sim;
    uint64_t before = clock->cause;
    clock->cause = cause;
    return before;
}
/* The same, where it is the later of the two: of several things that were needed, the last one counts. */
static inline void sim_because_also(struct sim *sim, uint64_t cause)
{
    if (cause > sim_cause(sim)) {
        (void)sim_because(sim, cause);
    }
}

#endif
