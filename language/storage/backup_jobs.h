/* language/storage/backup_jobs.h - the scheduled backups of a Proxmox VE cluster.
 *
 * schema_ha.c has the keys, and proxmox_rules.c checks them. */
#ifndef ORRERY_LANGUAGE_BACKUP_JOBS_H
#define ORRERY_LANGUAGE_BACKUP_JOBS_H

#include "base/calendar.h"
#include "language/scenario.h"

struct scenario_backup_job {
    const struct yaml_node *source;
    const char *schedule_text;
    struct calendar_schedule schedule; /* Derived. */
    struct scenario_indices vms;
    uint32_t node; /* The only node that runs the job, or SIM_NONE. */
    int64_t vm_ns;
};

struct schema_map;
extern const struct schema_map schema_backup_job;

#endif
