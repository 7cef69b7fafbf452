/* report/cluster/late_lease.h - names the delay that has cost a node its lease. */
#ifndef ORRERY_REPORT_LATE_LEASE_H
#define ORRERY_REPORT_LATE_LEASE_H

#include "base/report_text.h"
#include "checks/judge/cluster/judge_groups.h"

/* Returns whether the VM was stopped because the lease of its node ran out for lack of answers. */
bool late_lease_is_lapse(const struct outage *outage);
/* Adds " when a delay held up the lease (node1/lan took 2s longer)" if the outage began with the end
 * of a lease, and the item `cause`, which may be SIM_NONE, is a delay. */
void late_lease_add_cause(struct report_text *text, const struct scenario *scenario,
                          const struct outage *outage, uint32_t cause);

#endif
