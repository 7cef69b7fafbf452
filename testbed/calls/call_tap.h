/* testbed/calls/call_tap.h - intercepts the calls from a machine's software to its function
 * tables of rt/rt.h.
 *
 *  T1. A tap changes nothing in a run until its listener makes a call fail or hang. A machine
 *      without a tap has no overhead.
 *  T2. The listener receives each call of call_table.h that a task makes, before the call has
 *      any effect. No packet train reads on behalf of a task, so the calls are the same with and
 *      without trains.
 *  T3. A call hangs inside the rt_side rather than in the tap, so that another task may close
 *      its stream meanwhile, and so that the disk or store already holds the hanging request.
 *      The call's deadline or a cancellation ends the hang. */
#ifndef ORRERY_TESTBED_CALL_TAP_H
#define ORRERY_TESTBED_CALL_TAP_H

#include "base/arena.h"
#include "language/timeline/call_table.h"
#include "sim/runtime/rt_side.h"

/* The description of one call. Members that do not apply are zero. */
struct call {
    enum call_name name;
    const char *function;  /* The name of the calling function; a string constant. */
    const char *operation; /* The disk operation; a string constant. */
    const char *key;       /* The key in the store; borrowed. */
    /* The peer's address, with the service's port, whichever end listens on it. */
    struct rt_address peer;
};

struct call_fate {
    enum rt_error error;
    sim_time hangs_ns; /* How long the call hangs; only for a call that can hang. */
};

/* The callbacks of a tap. Both run on the task that makes the call or writes the record. */
struct call_listener {
    struct call_fate (*called)(void *context, const struct call *call);
    void (*recorded)(void *context, const struct rt_record_kind *kind, const char *text);
    void *context;
};

/* Attaches a tap to a side whose function tables are all set. The arena must outlive the side. */
void call_tap_attach(struct rt_side *side, struct arena *arena, struct call_listener listener);
/* Detaches the tap permanently. Calls in progress end as they would have with it. */
void call_tap_detach(struct rt_side *side);

#endif
