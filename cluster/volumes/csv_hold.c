/* cluster/volumes/csv_hold.c - holds requests that cannot be carried out yet, and pauses their VMs (C6).
 *
 * A request that pauses a VM lifts its pause before it ends. A move waits for the VM's requests,
 * so a VM is never resumed here after it has gone to another node. */
#include "cluster/storage/storage_service.h"
#include "cluster/volumes/csv_parts.h"
#include "rt/basics.h"

/* Returns RT_OK while the request's result is needed, DENIED if the node was fenced, and
 * CANCELLED if the VM is gone or its disk is closing. */
static enum rt_error check_wanted(const struct csv_hold *hold)
{
    const struct csv_service *service = hold->volume->service;
    const struct csv_file *file = hold->file;
    struct rt_vm *vm = NULL;
    if (file == NULL) {
        return hold->incarnation == 0 || hold->incarnation == service->incarnation ? RT_OK
                                                                                   : RT_DENIED;
    }
    if (file->incarnation != service->incarnation) {
        return RT_DENIED;
    }
    bool is_gone =
        hold->deadline == RT_FOREVER && rt_vm_find(service->rt, file->disk->vm, &vm) != RT_OK;
    return is_gone || storage_is_closing(service->storage, file->disk) ? RT_CANCELLED : RT_OK;
}

/* Returns whether the volume cannot serve the request for a reason that is no failure of a path. */
static bool is_closed(const struct csv_hold *hold, enum csv_reason reason)
{
    return reason == CSV_VOLUME_FULL || reason == CSV_LUN_FULL ||
           hold->volume->access.state == CSV_MAINTENANCE;
}

static bool is_time_to_fail(const struct csv_hold *hold, enum csv_reason reason)
{
    const rt_time limit_ns = hold->volume->settings->fail_after_ns;
    return limit_ns > 0 && hold->file != NULL && hold->deadline == RT_FOREVER &&
           hold->pause.instance == NULL && !is_closed(hold, reason) &&
           rt_now(hold->volume->rt) - hold->since >= limit_ns;
}

static bool is_time_to_pause(const struct csv_hold *hold, enum csv_reason reason)
{
    const struct csv_volume *volume = hold->volume;
    if (hold->file == NULL || hold->deadline != RT_FOREVER || hold->pause.instance != NULL) {
        return false;
    }
    return is_closed(hold, reason) ||
           (volume->settings->fail_after_ns == 0 &&
            rt_now(volume->rt) - hold->since >= volume->settings->pause_after_ns);
}

RT_BLOCKS static void pause_vm(struct csv_hold *hold, enum csv_reason reason)
{
    struct rt *rt = hold->volume->rt;
    const char *name = hold->file->disk->vm;
    struct vms_vm *vm = vms_find(hold->volume->service->vms, name);
    struct rt_vm *instance = vms_instance(vm);
    if ((vms_pauses(vm) & VMS_FOR_STORAGE) != 0) {
        return; /* csv_watch.c has paused the VM already. */
    }
    if (vms_pause(vm, instance, VMS_FOR_VOLUME) == RT_OK) {
        RT_ASSERT(rt, hold->pause.instance == NULL &&
                          hold->deadline == RT_FOREVER); /* C6: once, and only for a guest */
        hold->pause = (struct csv_pause){instance, VMS_FOR_VOLUME, reason, rt_now(rt)};
        csv_record(hold->volume, CSV_RECORD_VM_PAUSED, name,
                   RECORD_VALUES(volume_vm_paused, .reason = reason));
    }
}

enum rt_error csv_hold_wait(struct csv_hold *hold, struct rt_condition *condition,
                            enum csv_reason reason)
{
    struct rt *rt = hold->volume->rt;
    if (!hold->waited) {
        hold->waited = true;
        hold->since = rt_now(rt);
    }
    const bool is_full = reason == CSV_VOLUME_FULL || reason == CSV_LUN_FULL;
    if (condition == &hold->volume->changed && !is_full) {
        csv_miss_volume(hold->volume);
    }
    enum rt_error err = rt_wait(rt, condition, csv_within(rt, RT_S, hold->deadline));
    if (err == RT_CANCELLED || (err == RT_OK && condition != &hold->volume->changed)) {
        return err;
    }
    const bool is_late = rt_now(rt) >= hold->deadline || is_time_to_fail(hold, reason);
    err = is_late ? RT_TIMED_OUT : check_wanted(hold);
    if (err == RT_OK && is_time_to_pause(hold, reason)) {
        rt_misses(rt, is_full ? rt_nothing() : rt_disks_of(hold->file->disk->vm), RT_S);
        pause_vm(hold, reason);
    }
    return err;
}

void csv_end_pause(struct csv_volume *volume, const char *name, struct csv_pause pause)
{
    struct vms_vm *vm = vms_find(volume->service->vms, name);
    bool was_full = pause.reason == CSV_VOLUME_FULL || pause.reason == CSV_LUN_FULL;
    const rt_time paused_ns = rt_now(volume->rt) - pause.at;
    if (vms_instance(vm) != pause.instance) {
        csv_record(volume, CSV_RECORD_VM_NOT_RESUMED, name,
                   RECORD_VALUES(volume_vm_not_resumed, .time = paused_ns));
        return;
    }
    if (was_full && volume->settings->resumes_by_hand) {
        vms_leave_paused(vm, pause.instance, pause.kind);
        csv_record(volume, CSV_RECORD_VM_LEFT_PAUSED, name,
                   RECORD_VALUES(volume_vm_left_paused, 0));
        return;
    }
    (void)vms_resume(vm, pause.instance, pause.kind);
    csv_record(volume, CSV_RECORD_VM_RESUMED, name,
               RECORD_VALUES(volume_vm_resumed, .time = paused_ns));
}

void csv_hold_end(struct csv_hold *hold)
{
    if (hold->pause.instance == NULL) {
        return;
    }
    /* A request waits before it pauses its VM (C6). */
    RT_ASSERT(hold->volume->rt, hold->waited && hold->since <= hold->pause.at);
    csv_end_pause(hold->volume, hold->file->disk->vm, hold->pause);
    hold->pause.instance = NULL;
}
