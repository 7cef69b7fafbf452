/* cluster/volumes/csv_watch.c - pauses all VMs of a volume that is lost or nearly full.
 *
 * csv_hold.c pauses a VM when one of its requests waits. This task does not wait for a request:
 * a real guest is never idle for long. It also gives up a VM whose volume stays lost (vms.h V8),
 * and has the VMs of a volume shut down before its maintenance. It polls once a second while
 * there is trouble or free space to check, and otherwise sleeps. */
#include "cluster/storage/storage_service.h"
#include "cluster/volumes/csv_coordinator.h"
#include "rt/basics.h"

struct watched {
    struct vms_vm *vm;
    const char *name;
    /* The VM's volumes that the current poll found in each condition, or NULL. */
    struct csv_volume *lost, *full, *vacated;
    /* The VM's VMS_FOR_STORAGE pause, and the volume that caused it. */
    struct csv_pause pause;
    struct csv_volume *paused_on;
};

struct watch {
    struct csv_service *service;
    struct watched *vms; /* The VMs that have ever had a disk on a volume in trouble. */
    uint32_t count;
    bool saw_trouble; /* The last poll found trouble, so the next has VMs to handle. */
};

bool csv_needs_watch(const struct csv_settings *settings)
{
    bool needed = settings->pauses_when_isolated;
    for (uint32_t i = 0; i < settings->volume_count; i++) {
        needed = needed || settings->volumes[i].pause_limit_ns != RT_FOREVER ||
                 settings->volumes[i].pause_below_bytes > 0 ||
                 settings->volumes[i].maintenance_stops;
    }
    return needed;
}

/* ---- volumes ---- */

static bool is_lost(const struct csv_volume *volume)
{
    return volume->service->is_isolated ||
           (volume->access.state == CSV_OFFLINE && volume->settings->pause_limit_ns != RT_FOREVER);
}

static bool is_nearly_full(const struct csv_volume *volume)
{
    return (volume->role.modes & CSV_MODE_NEARLY_FULL) != 0;
}

static bool has_trouble(const struct csv_service *service)
{
    bool any = false;
    for (uint32_t i = 0; i < service->volume_count; i++) {
        const struct csv_volume *volume = &service->volumes[i];
        any = any || is_lost(volume) || is_nearly_full(volume) || csv_is_being_vacated(volume);
    }
    return any;
}

static bool judges_room(const struct csv_volume *volume)
{
    return volume->mounted != NULL && volume->settings->pause_below_bytes > 0 &&
           !volume->service->is_isolated;
}

/* Publishes whether the volume is nearly full, which only the coordinator knows. After a failure
 * the next poll tries again. */
RT_BLOCKS static void publish_room(struct csv_volume *volume)
{
    struct ext4_info info;
    ext4_info(volume->mounted->fs, &info);
    if ((info.free_bytes < volume->settings->pause_below_bytes) != is_nearly_full(volume)) {
        struct csv_role next = volume->role;
        next.modes ^= CSV_MODE_NEARLY_FULL;
        (void)!csv_role_commit(volume, &next, rt_now(volume->rt) + RT_S);
    }
}

/* ---- VMs ---- */

/* Returns the entry of the named VM, adding one if necessary, or NULL if there is no such VM. */
static struct watched *watched_of(struct watch *watch, const char *name)
{
    struct vms_vm *vm = vms_find(watch->service->vms, name);
    uint32_t i = 0;
    while (i < watch->count && watch->vms[i].vm != vm) {
        i++;
    }
    if (vm != NULL && i == watch->count) {
        watch->vms[watch->count++] = (struct watched){.vm = vm, .name = name};
    }
    return vm != NULL ? &watch->vms[i] : NULL;
}

/* Notes for each VM a volume of its disks that is lost, being vacated or nearly full. The last
 * counts only for disks that can grow. */
static void find_troubles(struct watch *watch)
{
    struct csv_service *service = watch->service;
    const struct storage_volume *disk = NULL;
    for (uint32_t at = 0; (disk = storage_next_disk(service->storage, &at)) != NULL;) {
        struct csv_volume *volume = csv_volume_under(service, disk);
        bool can_grow = disk->vhd != 0 && disk->vhd != VHD_FIXED;
        if (volume == NULL || !(is_lost(volume) || csv_is_being_vacated(volume) ||
                                (can_grow && is_nearly_full(volume)))) {
            continue;
        }
        struct watched *watched = watched_of(watch, disk->vm);
        if (watched != NULL) {
            *(is_lost(volume)                ? &watched->lost
              : csv_is_being_vacated(volume) ? &watched->vacated
                                             : &watched->full) = volume;
        }
    }
}

static bool is_to_be_given_up(const struct csv_volume *volume)
{
    const struct csv_volume_settings *settings = volume->settings;
    rt_time lost_ns = rt_now(volume->rt) - volume->access.paused_at;
    return volume->access.state == CSV_OFFLINE &&
           lost_ns - settings->pause_after_ns >= settings->pause_limit_ns;
}

/* Pauses a VM for a lost or full volume. A VM that a migration has paused is skipped, since the
 * reason would not migrate with it. */
RT_BLOCKS static void pause_vm(struct watched *watched, struct csv_volume *volume)
{
    enum csv_reason lost = volume->service->is_isolated ? CSV_NO_QUORUM : volume->access.reason;
    enum csv_reason reason = volume == watched->lost ? lost : CSV_VOLUME_FULL;
    struct rt_vm *instance = vms_instance(watched->vm);
    if (reason == CSV_NO_QUORUM) {
        /* The node pauses the VM whatever else the volume lacks. */
        rt_misses(volume->rt, rt_lease_of(rt_id(volume->rt)), 0);
    } else if (volume == watched->lost) {
        csv_miss_volume(volume);
    } else {
        rt_misses(volume->rt, rt_nothing(), 0);
    }
    if ((vms_pauses(watched->vm) & (VMS_FOR_VOLUME | VMS_FOR_MIGRATION)) == 0 &&
        vms_pause(watched->vm, instance, VMS_FOR_STORAGE) == RT_OK) {
        watched->pause = (struct csv_pause){instance, VMS_FOR_STORAGE, reason, rt_now(volume->rt)};
        watched->paused_on = volume;
        csv_record(volume, CSV_RECORD_VM_PAUSED, watched->name,
                   RECORD_VALUES(volume_vm_paused, .reason = reason));
    }
}

/* Asks for a running VM to be shut down for maintenance. The next poll repeats a request that
 * has failed. */
RT_BLOCKS static void vacate(struct watched *watched)
{
    struct rt *rt = watched->vacated->rt;
    if (vms_state(watched->vm) == VMS_RUNNING && vms_owns(watched->vm)) {
        RT_REACHED("a VM is shut down for the maintenance of its volume");
        (void)!vms_set_power(watched->vm, VMS_SHUT_DOWN, rt_now(rt) + RT_S);
    }
}

/* Updates whether the volume is vacated for maintenance. A paused VM cannot be shut down, and
 * does not delay that. */
static void note_vacancy(const struct watch *watch, struct csv_volume *volume)
{
    bool is_vacated = csv_is_being_vacated(volume);
    for (uint32_t i = 0; i < watch->count && is_vacated && !volume->is_vacated; i++) {
        enum vms_state state = vms_state(watch->vms[i].vm);
        is_vacated =
            watch->vms[i].vacated == NULL || (state != VMS_RUNNING && state != VMS_STOPPING);
    }
    if (is_vacated != volume->is_vacated) {
        volume->is_vacated = is_vacated;
        csv_changed(volume);
    }
}

/* Pauses, resumes, shuts down or gives up one VM according to what the poll found. */
RT_BLOCKS static void treat(struct watched *watched)
{
    struct csv_volume *trouble = watched->lost != NULL ? watched->lost : watched->full;
    vms_set_storage_lost(watched->vm, watched->lost != NULL || watched->vacated != NULL);
    if (watched->vacated != NULL) {
        vacate(watched);
    }
    /* A volume that is back, but full, begins a pause of its own: `after-full` holds for that. */
    bool is_over =
        watched->pause.reason == CSV_VOLUME_FULL ? trouble == NULL : watched->lost == NULL;
    if (watched->pause.instance != NULL &&
        (is_over || (vms_pauses(watched->vm) & VMS_FOR_STORAGE) == 0)) {
        csv_end_pause(watched->paused_on, watched->name, watched->pause);
        watched->pause.instance = NULL;
    }
    if (trouble == NULL || vms_instance(watched->vm) == NULL) {
        return;
    }
    if (watched->lost != NULL && is_to_be_given_up(watched->lost)) {
        RT_REACHED("a VM is given up with its volume");
        /* An idle VM has no request that would carry the cause to its group. */
        csv_miss_volume(watched->lost);
        rt_lacks(watched->lost->rt, rt_disks_of(watched->name));
        rt_regains(watched->lost->rt, rt_disks_of(watched->name));
        vms_give_up(watched->vm, watched->lost->settings->gives_up_for_good);
    } else if (watched->pause.instance == NULL) {
        pause_vm(watched, trouble);
    }
}

/* Polls the volumes once: publishes which are nearly full, and pauses, resumes, shuts down or gives
 * up their VMs as needed. */
RT_BLOCKS static void look(struct watch *watch)
{
    struct csv_service *service = watch->service;
    for (uint32_t i = 0; i < service->volume_count; i++) {
        if (judges_room(&service->volumes[i])) {
            publish_room(&service->volumes[i]);
        }
    }
    watch->saw_trouble = has_trouble(service);
    if (watch->saw_trouble) {
        find_troubles(watch);
    }
    for (uint32_t i = 0; i < service->volume_count; i++) {
        note_vacancy(watch, &service->volumes[i]);
    }
    for (uint32_t i = 0; i < watch->count; i++) {
        treat(&watch->vms[i]);
        watch->vms[i].lost = watch->vms[i].full = watch->vms[i].vacated = NULL;
    }
}

/* ---- the task ---- */

static bool may_rest(const struct watch *watch)
{
    bool rests = !watch->saw_trouble && !has_trouble(watch->service);
    for (uint32_t i = 0; i < watch->service->volume_count; i++) {
        rests = rests && !judges_room(&watch->service->volumes[i]);
    }
    return rests;
}

void csv_watch_wake(struct csv_service *service, bool is_urgent)
{
    service->looks_at_once |= is_urgent;
    rt_signal(service->rt, &service->look_again);
}

/* Waits until the next poll is due. Returns false if the task is cancelled. */
RT_BLOCKS static bool await_look(struct watch *watch)
{
    struct csv_service *service = watch->service;
    rt_time since = rt_now(service->rt);
    enum rt_error err = RT_OK;
    while (err == RT_OK && !service->looks_at_once) {
        rt_time now = rt_now(service->rt);
        rt_time beat = now + RT_S - (now - since) % RT_S;
        err = rt_wait(service->rt, &service->look_again, may_rest(watch) ? RT_FOREVER : beat);
    }
    service->looks_at_once = false;
    return err != RT_CANCELLED;
}

void csv_watch_task(struct rt *rt, void *context)
{
    struct watch watch = {.service = context};
    size_t disks = 1;
    for (uint32_t at = 0; storage_next_disk(watch.service->storage, &at) != NULL;) {
        disks++;
    }
    watch.vms = alloc_eventually(rt, disks * sizeof *watch.vms);
    while (watch.vms != NULL && await_look(&watch)) {
        look(&watch);
    }
}
