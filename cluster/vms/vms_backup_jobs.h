/* cluster/vms/vms_backup_jobs.h - the locks that the backup jobs of Proxmox VE put on guests.
 *
 *  J1. A node carries out one job at a time. It lists its running guests when the job begins, and
 *      locks one after the other. It skips those that have left or are leaving.
 *  J2. Jobs and locks end with the node's power.
 *  J3. The migration of a locked guest is refused. The HA manager repeats its own migrations in each
 *      round, and so waits for the lock; an administrator's is not repeated.
 *
 * Sources: exec_backup in VZDump.pm of pve-manager, `prepare` in QemuMigrate.pm of qemu-server, and
 * next_state_migrate_relocate in Manager.pm of pve-ha-manager. */
#ifndef ORRERY_CLUSTER_VMS_VMS_BACKUP_JOBS_H
#define ORRERY_CLUSTER_VMS_VMS_BACKUP_JOBS_H

#include "cluster/vms/vms.h"
#include "rt/reason.h"

#define VMS_LOCKED REASON(BUSY, "a backup job has locked the VM")

/* One start of a job. */
struct backup_start {
    struct backup_start *next; /* The list is in the order of `at`. */
    rt_time at, vm_ns;
    const char *const *vms; /* Their names, up to a NULL. */
};

struct backup_timetable {
    struct vms_service *service;
    const struct backup_start *first; /* A start in the past is taken up where it would be now. */
    rt_time origin;                   /* The value of rt_now from which each `at` counts. */
};

/* Begins to follow the timetable, which is borrowed for as long as the node runs. */
void vms_start_backup_jobs(struct backup_timetable *timetable);
/* Returns for how much longer the VM is locked, and records that a migration has met the lock.
 * Returns 0 if `vm` is NULL or is not locked. */
rt_time vms_meet_lock(const struct vms_vm *vm);

#endif
