/* testbed/calls/call_tap.h - stands between a machine's software and its tables of rt/rt.h.
 *
 *  T1. A tap changes nothing in a run until its listener gives a call another fate. A machine without
 *      one pays nothing for the possibility.
 *  T2. The listener hears each call of call_table.h that a task makes, before it has any effect.
 *      No train reads in a task's place, so the calls are the same with and without trains.
 *  T3. A call hangs inside the side, so that another task may close its stream meanwhile, and so
 *      that a request is one that its disk or store has. Its deadline and a cancellation end the hang. */
#ifndef ORRERY_TESTBED_CALL_TAP_H
#define ORRERY_TESTBED_CALL_TAP_H

#include "sim/runtime/rt_side.h"
#include "testbed/language/call_table.h"
#include "words/arena.h"

/* What does not apply is zero. */
struct call {
    enum call_name name;
    const char *function;   /* a constant */
    const char *operation;  /* of a disk; a constant */
    const char *key;        /* of the store; borrowed */
    struct rt_address peer; /* with the port of the service, whichever end has it */
};

struct call_fate {
    enum rt_error error;
    sim_time hangs_ns; /* only for a call that can hang */
};

/* Both are called on the task that makes the call or the record. */
struct call_listener {
    struct call_fate (*called)(void *context, const struct call *call);
    void (*recorded)(void *context, const struct rt_record_kind *kind, const char *text);
    void *context;
};

/* To a side that has all its tables. The arena outlives it. */
void call_tap_attach(struct rt_side *side, struct arena *arena, struct call_listener listener);
/* For good. Calls that are under way end as they would have. */
void call_tap_detach(struct rt_side *side);

#endif
