/* language/rules/job_rules.h - the rules for a replica in a Proxmox VE cluster. */
#ifndef ORRERY_LANGUAGE_RULES_JOB_RULES_H
#define ORRERY_LANGUAGE_RULES_JOB_RULES_H

#include "language/scenario.h"

/* Checks the job of the VM, whose disks have been placed, and puts its standby in its cluster. */
void job_rules_apply(struct scenario *scenario, uint32_t index, struct diagnostics *diagnostics);
/* Reports the VMs with a job whose disks the timeline would change, or take snapshots of. */
void job_rules_check_orders(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
