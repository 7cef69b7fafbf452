/* report/migration/report_drains.h - the sentences about drains and returns. */
#ifndef ORRERY_REPORT_REPORT_DRAINS_H
#define ORRERY_REPORT_REPORT_DRAINS_H

#include "report/summary/teller.h"

/* The successful drains and returns of cluster nodes. Many of them share one sentence. */
struct drain_series {
    uint32_t count, first; /* `first` is an item. */
    uint32_t moved;
    uint32_t longest_vm; /* SIM_NONE if no VM was paused. */
    sim_time longest_pause;
};
struct drain_series drain_series_of(const struct run_result *result);

void report_tell_drain(const struct teller *teller, uint32_t item);
/* Reports the VMs that drains and patches have given to other nodes while they were off. */
void report_tell_idle_moves(const struct teller *teller);

#endif
