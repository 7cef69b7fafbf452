/* testbed/real/plan.h - what all processes of a real run have in common.
 *
 * The struct plan is made before the keeper is forked, and the keeper forks each machine from
 * that state.
 *
 *  P1. The world, the scenario and the plan are therefore at the same addresses in every
 *      process.
 *  P2. Only memory from plan_share is shared between the processes. */
#ifndef ORRERY_TESTBED_REAL_PLAN_H
#define ORRERY_TESTBED_REAL_PLAN_H

#include "testbed/real/real.h"
#include "testbed/world/services/stand_in.h"

#include <semaphore.h>
#include <stdatomic.h>

#define PLAN_MACHINES_MAX   64u
#define PLAN_PATH_BYTES     512u
#define PLAN_QUESTION_BYTES (16u << 20)

enum boot_option {
    BOOT_IS_FIRST = 1 << 0, /* The boot at the start of the run, which also starts the VMs. */
    BOOT_PREVENTS_QUORUM = 1 << 1,
    BOOT_HOLDS_VMS = 1 << 2,
};

struct plan_machine {
    struct scenario_part part;
    struct world_machine *machine;
    int orders[2], knocks[2]; /* The pipes from the supervisor; see calls.h. */
};

/* The state that all processes share in memory. */
struct plan_board {
    sim_time epoch; /* the host's monotonic clock at time 0 of the run */
    _Atomic uint32_t instances;
    /* The keeper's descriptor of each machine's network namespace. */
    int namespaces[PLAN_MACHINES_MAX];
    /* Posted when a machine's new process has had its first turn. */
    sem_t serving[PLAN_MACHINES_MAX];
    _Atomic bool runs[PLAN_MACHINES_MAX]; /* The machine has a process that is not stopped. */
    /* The question whose answer the supervisor is waiting for (calls_ask). */
    world_node_call *look;
    uint64_t question[PLAN_QUESTION_BYTES / sizeof(uint64_t)];
    sem_t answered[PLAN_MACHINES_MAX];
};

struct plan {
    struct world *world;
    const struct real_options *options;
    struct plan_machine machines[PLAN_MACHINES_MAX]; /* Indexed by world_machine_number. */
    uint32_t machine_count;
    bool has_taps; /* The guests are connected to the Linux networks. */
    int news[2];   /* The pipe to the supervisor; see news.h. */
    struct plan_board *board;
    struct departure **departures; /* The digests of each VM; see departures.c. */
    struct growth *growth;         /* The published scenario; see growth.c. */
    struct writes *writes;         /* The state of writes.c for each machine, or NULL. */
    struct mapping *mappings;
};

/* Creates the plan's pipes and shared memory. The scenario must have at most PLAN_MACHINES_MAX
 * machines. Returns false and sets errno if descriptors run out. */
SIM_CHECKED bool plan_open(struct plan *plan, struct world *world,
                           const struct real_options *options);
void plan_close(struct plan *plan);
/* Returns zeroed memory that all processes share until plan_close. Only pages that are written
 * use physical memory. */
void *plan_share(struct plan *plan, size_t bytes);

/* Makes the present moment time 0 of the run. */
void plan_begin(struct plan *plan);
/* Returns the time since plan_begin, by the host's clock. */
sim_time plan_now(const struct plan *plan);

/* Returns a page with these bytes: a pattern page or the zero page if they match one, and
 * otherwise a literal page. The caller owns the reference. */
struct page plan_page_of(struct page_pool *pool, const uint8_t *bytes, uint32_t length);

#endif
