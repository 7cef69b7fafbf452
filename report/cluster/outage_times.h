/* report/cluster/outage_times.h - divides the downtime of a VM that restarted into its phases, such as
 * detecting the failure and booting. */
#ifndef ORRERY_REPORT_OUTAGE_TIMES_H
#define ORRERY_REPORT_OUTAGE_TIMES_H

#include "checks/judge/cluster/judge_groups.h"
#include "report/report.h"

/* The times add up to the downtime. A cluster without power or quorum can neither detect a failure
 * nor act on it, so that time belongs to none of the parts before the boot. Neither does the
 * remaining time in which the VM was kept off (struct outage_hold). */
struct outage_times {
    sim_time no_quorum, kept_off;
    sim_time parts[OUTAGE_PARTS];
};

struct outage_times outage_times_of(const struct run_result *result, const struct outage *outage);

#endif
