/* testbed/real/process.h - the process of one machine.
 *
 *     node software ── rt ──┬── rt/posix_*: tasks, sockets, files, pages
 *                           └── hypervisor.c ── side ── vm/: guests, on the world's kernel (clock.h)
 *
 * The process has a copy of the whole world as it was before time 0, but powers on only its own
 * machine. */
#ifndef ORRERY_TESTBED_REAL_PROCESS_H
#define ORRERY_TESTBED_REAL_PROCESS_H

#include "testbed/real/news.h"

struct process {
    const struct plan *plan;
    struct world *world;
    uint32_t number; /* The machine's index in the plan. */
    struct world_machine *machine;
    struct rt *rt; /* The POSIX runtime on which the machine's software runs. */
    /* The simulator's runtime, used for the hypervisor; NULL on a client without software. */
    struct rt *side;
    struct world_stand_in stand_in;
    sim_time began; /* The time of the run at which the machine was powered on. */
    /* The number of VM creations in progress, which may wait for memory (hypervisor.c). */
    uint32_t creations;
    /* The state of clock.c. */
    struct rt_condition stirred;
    bool is_in_kernel; /* The world's events are running, so nothing may block. */
};

/* Runs the machine in this process until the process is killed. The keeper has already moved the
 * process into the machine's namespace. */
_Noreturn void process_run(const struct plan *plan, uint32_t machine, int options);
/* Returns the state of the current process. It is global because the calls of rt.h have no other
 * context. */
struct process *process_self(void);

/* Sends the machine's totals at the end of the run, and afterwards only answers questions. It is
 * a world_node_call. */
_Noreturn void process_finish(struct world_machine *machine, void *nothing);

/* Sends a message to the supervisor (news.h). */
void process_tell(const struct process *process, enum news_kind kind, const void *bytes,
                  size_t length);
/* Starts a detached task. */
void process_spawn(const struct process *process, const char *name,
                   void (*body)(struct rt *rt, void *context), void *context);

#endif
