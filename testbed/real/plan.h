/* testbed/real/plan.h - what all processes of a real run have in common.
 *
 * It is made before the keeper is forked, and the keeper forks each machine from that state.
 *
 *  P1. So the world, the scenario and this plan lie at the same addresses in every process.
 *  P2. Only what plan_share returns is the same memory in all of them. */
#ifndef ORRERY_TESTBED_REAL_PLAN_H
#define ORRERY_TESTBED_REAL_PLAN_H

#include "testbed/real/real.h"
#include "testbed/world/stand_in.h"

#include <semaphore.h>
#include <stdatomic.h>

#define PLAN_MACHINES_MAX   64u
#define PLAN_PATH_BYTES     512u
#define PLAN_QUESTION_BYTES (16u << 20)

enum boot_option {
    BOOT_IS_FIRST = 1 << 0, /* the run begins, and its VMs with it */
    BOOT_PREVENTS_QUORUM = 1 << 1,
    BOOT_HOLDS_VMS = 1 << 2,
};

struct plan_machine {
    struct scenario_part part;
    struct world_machine *machine;
    int orders[2], knocks[2]; /* pipes from the supervisor: calls.h */
};

/* Shared. */
struct plan_board {
    sim_time epoch; /* the host's monotonic clock at time 0 of the run */
    _Atomic uint32_t instances;
    int namespaces[PLAN_MACHINES_MAX];    /* the keeper's descriptors */
    sem_t serving[PLAN_MACHINES_MAX];     /* a new process has had its first turn */
    _Atomic bool runs[PLAN_MACHINES_MAX]; /* it has a process, and that is not stopped */
    /* The question that the supervisor waits for. */
    world_node_call *look;
    uint64_t question[PLAN_QUESTION_BYTES / sizeof(uint64_t)];
    sem_t answered[PLAN_MACHINES_MAX];
};

struct plan {
    struct world *world;
    const struct real_options *options;
    struct plan_machine machines[PLAN_MACHINES_MAX]; /* by world_machine_number */
    uint32_t machine_count;
    bool has_taps; /* guests are on the kernel's networks */
    int news[2];   /* a pipe to the supervisor: news.h */
    struct plan_board *board;
    struct departure **departures; /* by VM: departures.c */
    struct growth *growth;         /* growth.c */
    struct writes *writes;         /* by machine, or NULL: writes.c */
    struct mapping *mappings;
};

/* The scenario has at most PLAN_MACHINES_MAX machines. False, with errno, if descriptors run out. */
SIM_CHECKED bool plan_open(struct plan *plan, struct world *world,
                           const struct real_options *options);
void plan_close(struct plan *plan);
/* Zeroed memory that all processes share, until plan_close. Only what is written takes room. */
void *plan_share(struct plan *plan, size_t bytes);

/* Time 0 is now. */
void plan_begin(struct plan *plan);
/* The time of the run, by the host's clock. */
sim_time plan_now(const struct plan *plan);

/* Whether a whole page of bytes is a pattern or zero, and which. */
bool plan_is_pattern(const struct page_pool *pool, const uint8_t *bytes, struct page *out);
/* The page with these bytes; a pattern or zero where they are one. The caller owns the reference. */
struct page plan_page_of(struct page_pool *pool, const uint8_t *bytes, uint32_t length);

#endif
