/* testbed/agents/guest_calls.h - the system calls, disk requests and threads of guests with an image.
 *
 *  G1. Listening changes nothing in a run, and costs nothing before somebody listens.
 *  G2. A call is heard once, before it has had any effect. System calls of a boot and of the agent are not.
 *  G3. A thread that is held makes its call when the events of this instant are over, and the agent has
 *      carried out their orders. So a kill or a pause comes before the call.
 *  G4. At most one thread of a guest is preempted at a time, so that the others can overtake it. */
#ifndef ORRERY_TESTBED_GUEST_CALLS_H
#define ORRERY_TESTBED_GUEST_CALLS_H

#include "sim/types.h"
#include "testbed/language/guest_call_table.h"

#define GUEST_OBJECT_BYTES 256U
#define GUEST_ANY_CALL     (-1)

struct agents;
struct scenario_call;

struct guest_call {
    int name; /* GUEST_CALL_NAME */
    enum guest_effect effect;
    uint32_t process;                /* 0 for a disk request */
    const char *service;             /* or "" */
    char object[GUEST_OBJECT_BYTES]; /* a path, "socket", "pipe" or "" */
};

/* The caller's storage, for as long as the run goes on. It may lower `until` at any time. */
struct guest_listener {
    int name; /* or GUEST_ANY_CALL */
    sim_time from, until;
    /* Within a slice, so it may only write records and arm events. True holds the thread. */
    bool (*hears)(void *context, const struct guest_call *call);
    void *context;
    struct guest_listener *next;
};

void guest_calls_listen(struct agents *agents, uint32_t vm, struct guest_listener *listener);
/* In all but its machine and its time. */
bool guest_call_matches(const struct scenario_call *pattern, const struct guest_call *call);
/* Reads the symbols of its kernel now, if it runs, so that no fork of this process has to. */
void guest_calls_prepare(struct agents *agents, uint32_t vm);

struct guest_preemption {
    sim_time most_ns; /* 0: none */
    uint32_t service; /* SIM_NONE: all programs */
    uint64_t cause;
};
void guest_threads_preempt(struct agents *agents, uint32_t vm, struct guest_preemption preemption);

#endif
