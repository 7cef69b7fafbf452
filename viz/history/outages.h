/* viz/history/outages.h - the times in which a VM was down, by the rules of words/downtime.h. */
#ifndef ORRERY_VIZ_OUTAGES_H
#define ORRERY_VIZ_OUTAGES_H

#include "viz/history/history.h"

struct history_outage {
    sim_time from, until; /* the end of the history, if the VM did not run again */
    sim_time stopped;     /* later than `from` if it ran on while nobody reached it */
    sim_time ran_from;    /* since when it had run */
    uint32_t source;      /* and on which machine */
    uint32_t target;      /* SIM_NONE: it did not run again */
    uint32_t next;        /* where the search goes on */
};

/* Finds the next one. `outage` is zeroed before the first call. */
bool outage_next(const struct history *history, uint32_t vm, struct history_outage *outage);
/* For how much of that time it stood still. */
sim_time outage_stopped_within(const struct history *history, uint32_t vm, sim_time from,
                               sim_time until);

#endif
