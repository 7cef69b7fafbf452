/* viz/history/failovers.h - what kept a VM from running, or a node out of its cluster, step by step.
 *
 *     crash ─► heartbeats missed ─► isolated ─► lease ─► fencing ─► waits ─► boots ─► runs
 *
 * A VM that was stopped in order has a failover too, a planned one. A pause from which it goes on
 * with its memory, as in a migration, is none.
 *
 *  F1. The parts of a failover follow each other without a gap, from its start to its end. */
#ifndef ORRERY_VIZ_FAILOVERS_H
#define ORRERY_VIZ_FAILOVERS_H

#include "viz/history/outages.h"

enum failover_step {
    FAILOVER_HEARTBEATS, /* the node is silent, and the cluster has not acted yet */
    FAILOVER_ISOLATED,
    FAILOVER_LEASE,
    FAILOVER_FENCING,
    FAILOVER_NO_QUORUM,
    FAILOVER_NO_POWER,  /* on any node of the cluster */
    FAILOVER_NODE_DOWN, /* and no cluster takes care of the VM */
    FAILOVER_PLANNED,
    FAILOVER_WAITS, /* for a node, its disks, or a VM that has to run first */
    FAILOVER_BOOTS,
    FAILOVER_STEPS
};
extern const char *const failover_step_words[FAILOVER_STEPS];

struct failover {
    sim_time from, until;    /* the end of the history, if it has not ended */
    uint32_t vm;             /* SIM_NONE: it is that of the node itself */
    uint32_t source, target; /* machines; no target where the VM has not run again */
    bool planned;
    struct { /* where the search goes on */
        uint32_t machine, state, vm;
        struct history_outage outage;
    } next;
};
/* Finds those of the nodes, then those of the VMs. `failover` is zeroed before the first call. */
bool failover_next(const struct history *history, struct failover *failover);
/* The same for one VM. */
bool failover_next_of(const struct history *history, uint32_t vm, struct failover *failover);
/* Whether the VM is stopped at this instant because somebody wanted it so. */
bool failover_is_planned_at(const struct history *history, uint32_t vm, sim_time at);
/* Whether another site has become the primary of its VM by then. */
bool failover_has_left_site(const struct history *history, const struct failover *failover,
                            sim_time at);

struct failover_part {
    sim_time from, until;
    enum failover_step step;
};
/* `part` is zeroed before the first call. */
bool failover_next_part(const struct history *history, const struct failover *failover,
                        struct failover_part *part);

/* Failovers that overlap in time. */
struct failover_episode {
    sim_time from, until; /* both 0: the run has none */
    uint32_t vm;          /* that was down longest, or SIM_NONE */
    bool planned;         /* all of them */
};
/* The one that began last until `at`, else the first. */
struct failover_episode failover_episode_at(const struct history *history, sim_time at);

#endif
