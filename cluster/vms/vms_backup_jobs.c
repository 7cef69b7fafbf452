#include "cluster/vms/vms_backup_jobs.h"

#include "cluster/base/tasks.h"
#include "cluster/vms/vms_parts.h"
#include "rt/basics.h"

/* The time between two locks, in which a waiting migration begins. */
#define GAP_NS RT_MS

/* Carries out a job from `at` on, and returns when the next one may begin (J1). */
RT_BLOCKS static rt_time run_job(struct vms_service *service, const struct backup_start *job,
                                 rt_time at)
{
    for (const char *const *name = job->vms; *name != NULL; name++) {
        struct vms_vm *vm = vms_find(service, *name);
        vm->is_in_backup_job = vms_instance(vm) != NULL;
    }

    for (const char *const *name = job->vms; *name != NULL; name++) {
        struct vms_vm *vm = vms_find(service, *name);
        if (!vm->is_in_backup_job || vms_instance(vm) == NULL || vms_has(vm, VMS_MIGRATION)) {
            continue;
        }
        vm->locked_until = at + job->vm_ns;
        at = vm->locked_until + GAP_NS;
        if (at > rt_now(service->rt)) {
            (void)!rt_sleep_until(service->rt, at);
        }
    }
    return at;
}

RT_BLOCKS static void follow_timetable(struct rt *rt, void *context)
{
    const struct backup_timetable *timetable = context;
    rt_time at = INT64_MIN;
    for (const struct backup_start *job = timetable->first; job != NULL; job = job->next) {
        at = timetable->origin + job->at > at ? timetable->origin + job->at : at;
        (void)!rt_sleep_until(rt, at > rt_now(rt) ? at : rt_now(rt) + 1);
        at = run_job(timetable->service, job, at);
    }
}

void vms_start_backup_jobs(struct backup_timetable *timetable)
{
    /* A node without memory makes no backups. */
    (void)!spawn_detached(timetable->service->rt, "backup-jobs", follow_timetable, timetable);
}

rt_time vms_meet_lock(const struct vms_vm *vm)
{
    if (vm == NULL || vm->locked_until <= 0 || vm->locked_until <= rt_now(vm->service->rt)) {
        return 0;
    }
    const rt_time left_ns = vm->locked_until - rt_now(vm->service->rt);
    vms_record(vm, VMS_RECORD_LOCKED, left_ns);
    return left_ns;
}
