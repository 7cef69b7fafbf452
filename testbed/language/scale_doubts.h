/* testbed/language/scale_doubts.h - the stalls that a scaled run cannot tell.
 *
 * Probes find each outage that all requests to a disk would meet. These two depend on more. */
#ifndef ORRERY_TESTBED_SCALE_DOUBTS_H
#define ORRERY_TESTBED_SCALE_DOUBTS_H

#include "testbed/language/scenario.h"

enum scale_doubt {
    /* One of several paths dies. Who waits for it depends on the order of all requests before. */
    DOUBT_PATH = 1,
    /* NFS clears a range by writing it. That of a divided file is shorter, and meets no time-out. */
    DOUBT_NFS = 2,
};

struct scale_doubts {
    uint32_t causes;   /* a set of enum scale_doubt */
    sim_time stall_ns; /* that they may add or take away; SIM_NEVER: any */
    bool may_fail;     /* requests may time out in one run and not in the other */
};

/* Each takes a scenario at full size. */
struct scale_doubts scale_doubts_of_vm(const struct scenario *scenario, uint32_t vm);
/* The causes of all its VMs and orders. */
uint32_t scale_doubts(const struct scenario *scenario);
/* Whether an order may end in another way than at full size. */
bool scale_doubts_order(const struct scenario *scenario, const struct scenario_item *item);

#endif
