/* cluster/shares/share_hold.c - decides how long a request waits, and pauses its VM meanwhile (S6).
 *
 * A request that pauses a VM lifts its pause before it ends. */
#include "cluster/shares/shares_parts.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"

#include <string.h>

#define BACK_OFF_NS (RT_S / 100)

void mount_record(const struct mount *mount, enum shares_record kind, int64_t value,
                  const char *text)
{
    rt_record(mount->rt, &shares_record_kinds[kind], &value, text);
}

RT_BLOCKS static void pause_vm(struct hold *hold, struct vms_vm *vm)
{
    struct rt_vm *instance = vms_instance(vm);
    if (hold->paused == NULL) {
        rt_misses(hold->mount->rt, hold->lacks_room ? rt_nothing() : rt_disks_of(hold->disk->vm),
                  rt_now(hold->mount->rt) - hold->since);
    }
    if (hold->paused == NULL && (vms_pauses(vm) & VMS_FOR_STORAGE) == 0 &&
        vms_pause(vm, instance, VMS_FOR_VOLUME) == RT_OK) {
        hold->paused = instance;
        hold->paused_at = rt_now(hold->mount->rt);
        mount_record(hold->mount, SHARE_VM_PAUSED, hold->lacks_room, hold->disk->vm);
    }
}

static void give_up(struct mount *mount, struct vms_vm *vm)
{
    RT_REACHED("a VM is given up with its share");
    mount->has_lost_vms = true;
    vms_set_storage_lost(vm, true);
    vms_give_up(vm, false);
}

/* Pauses or gives up the VM of a waiting guest request, as the share's settings require. Guest
 * requests are the only ones without a deadline. */
RT_BLOCKS static void treat_vm(struct hold *hold, rt_time waited_ns)
{
    struct mount *mount = hold->mount;
    const struct share_settings *settings = mount->settings;
    struct vms_vm *vm = vms_find(mount->service->vms, hold->disk->vm);
    /* The request may have queued behind those of a VM that has already exceeded the pause
     * limit. */
    bool is_hopeless =
        mount->overdue_at > mount->client->heard_at && hold->since >= mount->overdue_at;
    bool is_away = settings->protocol == SHARE_BY_SMB && waited_ns >= settings->timeout_ns &&
                   !hold->lacks_room;
    bool is_lost = hold->file != NULL && hold->file->is_lost;
    if (vm == NULL || !(is_away || is_lost || hold->lacks_room)) {
        return;
    }
    pause_vm(hold, vm);
    bool is_overdue =
        is_away && (is_hopeless || waited_ns - settings->timeout_ns >= settings->pause_limit_ns);
    if (!vm_is_lone(mount->service, hold->disk->vm) && (is_overdue || is_lost)) {
        if (is_overdue && mount->overdue_at <= mount->client->heard_at) {
            mount->overdue_at = rt_now(mount->rt);
        }
        give_up(mount, vm);
    }
}

/* Returns RT_OK if the request should keep waiting, or else the error to fail it with. May pause
 * or give up the VM. */
static enum rt_error is_wanted(struct share_wait *wait)
{
    struct hold *hold = (struct hold *)wait;
    const struct shares_service *service = hold->mount->service;
    const struct share_settings *settings = hold->mount->settings;
    const rt_time waited_ns = rt_now(service->rt) - hold->since;
    struct rt_vm *instance = NULL;
    if (hold->incarnation != 0 && incarnation_is_over(service, hold->incarnation)) {
        return RT_DENIED;
    }
    if (hold->disk == NULL) {
        return RT_OK;
    }
    if (storage_is_closing(service->storage, hold->disk) ||
        (wait->deadline == RT_FOREVER &&
         rt_vm_find(service->rt, hold->disk->vm, &instance) != RT_OK)) {
        return RT_CANCELLED;
    }
    if (settings->is_soft && !hold->lacks_room && waited_ns >= settings->timeout_ns) {
        RT_REACHED("a request to a soft mount fails");
        return RT_TIMED_OUT;
    }
    if (wait->deadline == RT_FOREVER) {
        treat_vm(hold, waited_ns);
        return RT_OK;
    }
    return hold->file != NULL && hold->file->is_lost ? RT_UNREACHABLE : RT_OK;
}

struct hold hold_begin(struct mount *mount, const struct storage_volume *disk,
                       struct remote_file *file, rt_time deadline)
{
    return (struct hold){.wait = {deadline, is_wanted},
                         .mount = mount,
                         .disk = disk,
                         .file = file,
                         .incarnation = file != NULL ? file->incarnation
                                                     : vm_incarnation(mount->service, disk->vm),
                         .since = rt_now(mount->rt)};
}

enum rt_error hold_back_off(struct hold *hold)
{
    struct rt *rt = hold->mount->rt;
    rt_time pause_ns = BACK_OFF_NS + (rt_now(rt) - hold->since) / 4;
    rt_time until = rt_now(rt) + (pause_ns < RT_S ? pause_ns : RT_S);
    if (!hold->lacks_room) {
        share_client_miss(hold->mount->client, hold->since);
    }
    enum rt_error err =
        rt_sleep_until(rt, until < hold->wait.deadline ? until : hold->wait.deadline);
    return err != RT_OK                        ? err
           : rt_now(rt) >= hold->wait.deadline ? RT_TIMED_OUT
                                               : is_wanted(&hold->wait);
}

void hold_end(struct hold *hold)
{
    struct vms_vm *vm = hold->paused ? vms_find(hold->mount->service->vms, hold->disk->vm) : NULL;
    if (vm != NULL && vms_instance(vm) == hold->paused) {
        (void)vms_resume(vm, hold->paused, VMS_FOR_VOLUME);
        mount_record(hold->mount, SHARE_VM_RESUMED, rt_now(hold->mount->rt) - hold->paused_at,
                     hold->disk->vm);
    }
    hold->paused = NULL;
}

static bool has_lost_file(const struct mount *mount, const char *vm)
{
    const struct remote_file *file = mount->files;
    while (file != NULL && !(file->is_lost && file->users > 0 && strcmp(file->vm, vm) == 0)) {
        file = file->next;
    }
    return file != NULL;
}

void mount_tend_vms(struct mount *mount)
{
    const struct shares_service *service = mount->service;
    const struct storage_volume *disk = NULL;
    if (!mount->has_lost_vms || !share_client_is_connected(mount->client)) {
        return;
    }
    mount->has_lost_vms = false;
    for (uint32_t at = 0; (disk = storage_next_disk(service->storage, &at)) != NULL;) {
        struct vms_vm *vm = vms_find(service->vms, disk->vm);
        if (vm == NULL || disk->kind != STORAGE_ON_SHARE ||
            strcmp(storage_medium_name(service->storage, disk), mount->settings->medium) != 0) {
            continue;
        }
        if (vms_instance(vm) != NULL && has_lost_file(mount, disk->vm)) {
            give_up(mount, vm);
        } else if ((vms_pauses(vm) & VMS_FOR_VOLUME) != 0) {
            mount->has_lost_vms = true; /* The VM has yet to be turned off. */
        } else {
            vms_set_storage_lost(vm, false);
        }
    }
}
