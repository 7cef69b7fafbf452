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
};

struct scale_doubts {
    uint32_t causes;   /* a set of enum scale_doubt */
    sim_time stall_ns; /* that they may add or take away; SIM_NEVER: any */
    bool may_fail;     /* requests may time out in one run and not in the other */
};

/* Each takes a scenario at full size. */
struct scale_doubts scale_doubts_of_vm(const struct scenario *scenario, uint32_t vm);
/* Whether the guests may write more to a place in this run than it holds. */
bool scale_may_fill(const struct scenario *scenario, struct scenario_part place);
/* DOUBT_SPACE, which the one above leaves out. */
bool scale_doubts_space(const struct scenario *scenario, uint32_t vm);
/* The causes of all its VMs and orders. */
uint32_t scale_doubts(const struct scenario *scenario);
/* Whether an order may end in another way than at full size. */
bool scale_doubts_order(const struct scenario *scenario, const struct scenario_item *item);
/* Whether it is a merge that often waits for the writes of its guest, which samples rarely make it. */
bool scale_doubts_merge(const struct scenario *scenario, const struct scenario_item *item);

#endif
