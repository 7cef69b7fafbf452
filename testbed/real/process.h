/* testbed/real/process.h - the process of one machine.
 *
 *     node software ── rt ──┬── rt/posix_*: tasks, sockets, files, pages
 *                           └── hypervisor.c ── side ── vm/: guests, on the world's kernel (clock.h)
 *
 * It has the whole world, as it was before time 0, and gives power to its own machine alone. */
#ifndef ORRERY_TESTBED_REAL_PROCESS_H
#define ORRERY_TESTBED_REAL_PROCESS_H

#include "testbed/real/news.h"

struct process {
    const struct plan *plan;
    struct world *world;
    uint32_t number; /* in the plan */
    struct world_machine *machine;
    struct rt *rt;   /* what its software runs on */
    struct rt *side; /* the simulator's, for the hypervisor; NULL on a client without software */
    struct world_stand_in stand_in;
    sim_time began;     /* the time of the run at which it got power */
    uint32_t creations; /* of instances, which may wait for memory: hypervisor.c */
    /* clock.c */
    struct rt_condition stirred;
    bool is_in_kernel; /* the world's events run, so nothing may block */
};

/* Becomes that machine, until it is killed. The keeper has put it into its namespace. */
_Noreturn void process_run(const struct plan *plan, uint32_t machine, int options);
/* The one that this is: the calls of rt.h have no other context. */
struct process *process_self(void);

/* A world_node_call: the run is over. The process gives its totals, and stands still. */
_Noreturn void process_finish(struct world_machine *machine, void *nothing);

void process_tell(const struct process *process, enum news_kind kind, const void *bytes,
                  size_t length);
/* Starts a task that nobody joins. */
void process_spawn(const struct process *process, const char *name,
                   void (*body)(struct rt *rt, void *context), void *context);

#endif
