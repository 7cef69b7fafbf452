/* testbed/language/scale_doubts.h - the stalls that a scaled run cannot tell.
 *
 * Probes find each outage that all requests to a disk would meet. These depend on more. */
#ifndef ORRERY_TESTBED_SCALE_DOUBTS_H
#define ORRERY_TESTBED_SCALE_DOUBTS_H

#include "testbed/language/scenario.h"

enum scale_doubt {
    /* One of several paths dies. Who waits for it depends on the order of all requests before. */
    DOUBT_PATH = 1,
    /* NFS clears a range by writing it. That of a divided file is shorter. */
    DOUBT_NFS = 2,
    /* A part of a pool hangs. When a VM first meets it depends on where its slabs lie. */
    DOUBT_POOL = 4,
    /* Guests may fill a place, and each block of their files stands for many. */
    DOUBT_SPACE = 8,
    /* A file cannot grow without a coordinator, and samples use up its spare room N times later. */
    DOUBT_GROWTH = 16,
    /* A fault parts nodes while I/O may be redirected. A request then waits for a new connection, or
     * for a retransmission long after the fault. */
    DOUBT_REDIRECTED = 32,
    /* A VM with few writes reads the empty part of a growing disk, which needs no storage. */
    DOUBT_HOLES = 64,
    /* A replica asks SMB for each fragment of a disk. N times that wait would time its line out. */
    DOUBT_SCAN = 128,
};

struct scale_doubts {
    uint32_t causes;       /* a set of enum scale_doubt */
    sim_time stall_ns;     /* that they may add or take away; SIM_NEVER: any */
    sim_time missed_ns;    /* a stall that probes either measure or miss altogether */
    sim_time unnoticed_ns; /* so much of a stall that they measure may not be there */
    bool may_fail;         /* requests may time out in one run and not in the other */
};

/* Each takes a scenario at full size. */
struct scale_doubts scale_doubts_of_vm(const struct scenario *scenario, uint32_t vm);
/* Whether a fault takes a machine, a link or a connection away. */
bool scale_may_break_connections(const struct scenario *scenario);
/* Whether one takes an array from all nodes, which then race for its volumes. */
bool scale_may_lose_an_array(const struct scenario *scenario);
/* A request that is under way when its host freezes stalls for up to so long. Samples rarely are. */
sim_time scale_longest_freeze(const struct scenario *scenario);
/* Whether the guests may write more to a place in this run than it holds. */
bool scale_may_fill(const struct scenario *scenario, struct scenario_part place);
/* What a migration's pause may spend on the tables and logs of its disks, which samples leave nearly clean.
 * SIM_NONE: that of any VM. */
sim_time scale_doubts_flush(const struct scenario *scenario, uint32_t vm);
/* DOUBT_SPACE, which scale_doubts_of_vm leaves out. */
bool scale_doubts_space(const struct scenario *scenario, uint32_t vm);
/* The causes of all its VMs and orders. */
uint32_t scale_doubts(const struct scenario *scenario);
/* Whether an order may end in another way than at full size. */
bool scale_doubts_order(const struct scenario *scenario, const struct scenario_item *item);
/* What a guest's requests may add to a merge, which samples rarely meet. SIM_NEVER: any time. */
sim_time scale_doubts_merge(const struct scenario *scenario, uint32_t vm, sim_time took_ns);

#endif
