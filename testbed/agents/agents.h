/* testbed/agents/agents.h - the run's end of the channels of its guests.
 *
 *     timeline ── jobs, holds ──► agents ◄── calls (scenarios/guests/agent/wire.h) ── guest
 *                                   └──► records (testbed/language/guest_records.h)
 *
 *  A1. Nothing that a guest says is trusted. What is wrong costs it that message.
 *  A2. Each VM has the limits below for a whole run. Beyond that of lines, its output is dropped. Beyond
 *      the others it has flooded its channel, which then closes, and the oracle `assertions` fails.
 *  A3. Orders wait until the guest takes them, wherever it runs by then. A boot loses the jobs that
 *      had been taken.
 *  A4. The channel leads to records and to jobs, and to nothing of the real host. */
#ifndef ORRERY_TESTBED_AGENTS_H
#define ORRERY_TESTBED_AGENTS_H

#include "scenarios/guests/agent/wire.h"
#include "sim/recording/recorder.h"
#include "testbed/histories/history.h"
#include "testbed/language/guest_records.h"
#include "testbed/language/scenario.h"

#define AGENTS_LINES_MAX      200000U
#define AGENTS_MESSAGES_MAX   2000000U
#define AGENTS_BYTES_MAX      (UINT64_C(512) << 20)
#define AGENTS_ASSERTIONS_MAX 10000U      /* different ones */
#define AGENTS_OUTPUT_MAX     (16U << 20) /* that is kept of a job */
#define AGENTS_LINE_BYTES     240U        /* a longer line becomes several */

struct agents;
struct pc_channel;
struct vm_spec;
struct vm_world;

/* NULL if no guest has a channel. Borrows all; `vms` need not be ready yet. */
struct agents *agents_new(const struct scenario *scenario, struct recorder *recorder,
                          struct vm_world *vms);
/* The channel of a VM as `spec` has it: at one of its sites, or as a test copy. */
const struct pc_channel *agents_connect(struct agents *agents, uint32_t vm,
                                        const struct vm_spec *spec);
void agents_free(struct agents *agents);

/* What faults do to a service from now on: a set of enum agent_hold. */
void agents_hold(struct agents *agents, uint32_t vm, uint32_t service, uint32_t holds);
/* For a debugger: all services stand still for good, whichever faults end. */
void agents_pause(struct agents *agents, uint32_t vm);
/* A2 */
bool agents_is_closed(const struct agents *agents, uint32_t vm);

/* ---- faults of a guest with an image; they outlast its boots ---- */

void agents_step_clock(struct agents *agents, uint32_t vm, int64_t by_ns);
void agents_set_drift(struct agents *agents, uint32_t vm, int32_t drift_ppb);

struct agents_disk_faults {
    uint64_t failing_ppb[3]; /* of reads, writes and flushes */
    uint64_t causes[3];      /* the records of those faults */
    bool is_full;
};
void agents_set_disk_faults(struct agents *agents, uint32_t vm, struct agents_disk_faults faults);
/* Flips a bit in a file. Which one, it says as the output of `origin`. */
void agents_damage(struct agents *agents, uint32_t vm, uint32_t origin, const char *pattern);

/* ---- jobs ---- */

struct agent_line {
    char bytes[AGENTS_LINE_BYTES];
    uint32_t length;
};

/* The caller's storage. It sets the first members, and zeroes the rest. */
struct agent_job {
    uint32_t vm, origin; /* of the records of its output */
    const char *user;    /* may be NULL */
    char *command;       /* owned */
    bool logs_output;    /* besides its errors */
    /* If set, it gets all that the job writes, which is then neither kept, recorded nor counted (A2). */
    void (*hears)(struct agent_job *job, bool is_error, const char *bytes, size_t length);
    /* It is over. Called within a guest's slice, so it may only write records and arm events. */
    void (*ended)(struct agent_job *job);
    void *context;
    /* Results. */
    enum { JOB_WAITS, JOB_RUNS, JOB_EXITED, JOB_LOST } state;
    uint32_t status;
    char *output; /* with a final zero; NULL if there is none */
    size_t output_length;
    bool is_cut; /* it wrote more */
    /* Private. */
    struct agent_job *next;
    uint32_t number;
    struct agent_line lines[2];
};

void agents_run(struct agents *agents, struct agent_job *job);
/* Kills it if it runs, without a call of `ended`. */
void agents_cancel(struct agents *agents, struct agent_job *job);
/* Frees what a job holds, which may be all zero. Nobody hears of it. */
void agents_forget(struct agents *agents, struct agent_job *job);

/* A command for a VM, with `{name}`, `{address}` and the placeholders in `more` filled in: names
 * and values in turn, up to a NULL. The caller frees it. */
char *agents_command(const struct agents *agents, uint32_t vm, const char *text,
                     const char *const *more);

/* ---- operations ---- */

/* The operations that a VM reports belong to this origin from now on; SIM_NONE: to nobody. False, and
 * nothing changes, if they belong to another. */
bool agents_collect(struct agents *agents, uint32_t vm, uint32_t origin);
/* Records an event; before it the values of a list, which it sorts. */
void agents_say_operation(struct agents *agents, uint32_t origin,
                          const struct operation_event *event, int64_t *listed, size_t count);
uint64_t agents_say(struct agents *agents, enum guest_record kind, uint32_t origin,
                    const int64_t *values, const char *text);

#endif
