/* cluster/vms/vms_memory.c - a VM's area for saved memory, and the state VMS_SAVED. */
#include "cluster/vms/vms_memory.h"

#include "cluster/storage/storage_moves.h"
#include "cluster/vms/vms_parts.h"
#include "rt/basics.h"

#define SAVES_MAX 3U

/* ---- the area ---- */

struct area {
    struct scsi_medium medium;
    struct rt_disk *disk;     /* The VM's dedicated disk, or NULL on a LUN or a spare disk. */
    struct scsi_medium whole; /* The whole spare disk that contains the area. */
    uint64_t first_sector;
};

bool vms_saves_to_lun(const struct vms_vm *vm)
{
    struct scsi_medium medium;
    return vm->service->storage != NULL &&
           storage_saved_area(vm->service->storage, vm->settings->name, &medium);
}

/* Returns whether the VM occupies an area on the spare disk. It does from when a shutdown begins
 * to fill the area until the VM has run again. */
static bool uses_spare(const struct vms_vm *vm, uint32_t disk)
{
    return vm->lone != NULL && vm->lone->entry.area_disk == disk &&
           (vm->state == VMS_SAVED || vm->state == VMS_ARRIVING || vm->lone->is_saving);
}

/* Returns the first sector of the first gap that fits the VM's area. The gap may extend beyond
 * the disk. */
static uint64_t first_gap(const struct vms_vm *vm, uint32_t disk)
{
    const struct vms_service *service = vm->service;
    uint64_t start = 0;
    for (uint64_t tried = UINT64_MAX; tried != start;) {
        tried = start;
        for (const struct vms_vm *other = service->vms; other < service->vms + service->count;
             other++) {
            if (other != vm && uses_spare(other, disk)) {
                uint64_t first = other->lone->entry.area_sector,
                         end = first + other->settings->saved_sectors;
                start = first < start + vm->settings->saved_sectors && start < end ? end : start;
            }
        }
    }
    return start;
}

/* Gets the medium of a spare disk, opening it on first use. Another task may open it during the
 * call. */
RT_BLOCKS static bool open_spare(const struct vms_service *service, uint32_t index,
                                 struct scsi_medium *out)
{
    struct rt_disk *disk = NULL;
    if (service->spares[index] == NULL &&
        rt_disk_open(service->rt, service->settings->spare_disks[index], &disk) == RT_OK) {
        service->spares[index] = disk;
    }
    if (service->spares[index] != NULL) {
        *out = scsi_medium_of_disk(service->rt, service->spares[index], true);
    }
    return service->spares[index] != NULL;
}

bool vms_find_area(struct vms_vm *vm)
{
    const struct vms_settings *settings = vm->service->settings;
    struct rt *rt = vm->service->rt;
    struct vm_entry *entry = &vm->lone->entry;
    RT_ASSERT(rt, !entry->is_saved && !vm->lone->is_saving); /* E5 */
    entry->area_disk = 0;
    vm->lone->is_saving = vms_saves_to_lun(vm) || vm->saved_disk != NULL;
    for (uint32_t i = 0; i < settings->spare_count && !vm->lone->is_saving; i++) {
        struct scsi_medium whole;
        if (!open_spare(vm->service, i, &whole)) {
            continue;
        }
        entry->area_sector = first_gap(vm, i + 1);
        vm->lone->is_saving =
            entry->area_sector + vm->settings->saved_sectors <= whole.info.sectors;
        entry->area_disk = vm->lone->is_saving ? i + 1 : 0;
    }
    return vm->lone->is_saving;
}

RT_BLOCKS static enum rt_error run_in_part(struct rt *rt, void *context,
                                           struct rt_disk_request *request, rt_time deadline)
{
    const struct area *area = context;
    if (request->sector + request->sectors > area->medium.info.sectors) {
        return RT_INVALID;
    }
    uint64_t shift = request->sectors > 0 ? area->first_sector : 0;
    request->sector += shift;
    enum rt_error err = area->whole.run(rt, area->whole.context, request, deadline);
    request->sector -= shift;
    return err;
}

/* Opens the VM's area for saved memory. After RT_OK the caller must call close_area. */
RT_BLOCKS static enum rt_error open_area(const struct vms_vm *vm, struct area *area)
{
    struct rt *rt = vm->service->rt;
    struct storage_service *storage = vm->service->storage;
    area->disk = NULL;
    if (storage != NULL && storage_saved_area(storage, vm->settings->name, &area->medium)) {
        return RT_OK;
    }
    const struct vms_settings *settings = vm->service->settings;
    uint32_t spare = vm->lone != NULL ? vm->lone->entry.area_disk : 0;
    if (spare > 0 && spare <= settings->spare_count &&
        open_spare(vm->service, spare - 1, &area->whole)) {
        area->first_sector = vm->lone->entry.area_sector;
        area->medium = area->whole;
        area->medium.run = run_in_part;
        area->medium.context = area;
        area->medium.info.sectors = vm->settings->saved_sectors;
        return RT_OK;
    }
    if (vm->saved_disk == NULL || rt_disk_open(rt, vm->saved_disk, &area->disk) != RT_OK) {
        return RT_NOT_FOUND;
    }
    area->medium = scsi_medium_of_disk(rt, area->disk, true);
    return RT_OK;
}

/* Closes the area, and passes `err` through. */
static enum rt_error close_area(const struct vms_vm *vm, const struct area *area, enum rt_error err)
{
    if (area->disk != NULL) {
        rt_disk_close(vm->service->rt, area->disk);
    }
    return err;
}

/* ---- saving ---- */

enum rt_error vms_secure_disks(struct vms_vm *vm, struct rt_vm *instance)
{
    struct rt *rt = vm->service->rt;
    struct storage_service *storage = vm->service->storage;
    enum rt_error err = saved_vm_secure_disks(rt, storage, instance, rt_now(rt) + VMS_DISK_NS);
    return err != RT_OK || storage == NULL
               ? err
               : storage_settle(storage, vm->settings->name, rt_now(rt) + VMS_DISK_NS);
}

void vms_regain_disks(struct vms_vm *vm, struct rt_vm *instance)
{
    struct rt *rt = vm->service->rt;
    while (rt_vm_disks_acquire(rt, instance, rt_now(rt) + VMS_DISK_NS) != RT_OK &&
           rt_sleep_until(rt, rt_now(rt) + RT_S) == RT_OK && vm->instance == instance) {
    }
}

static uint32_t logins_of(const struct area *area)
{
    return area->disk == NULL && area->medium.run != run_in_part
               ? storage_saved_logins(&area->medium)
               : 0;
}

/* An array that has restarted meanwhile has lost its cache, so the VM is saved again. */
enum rt_error vms_save(struct vms_vm *vm, struct rt_vm *instance,
                       const struct saved_vm_options *options, struct saved_vm *out)
{
    struct area area;
    enum rt_error err = open_area(vm, &area);
    bool is_whole = false;
    for (uint32_t i = 0; i < SAVES_MAX && err == RT_OK && !is_whole; i++) {
        uint32_t logins = logins_of(&area);
        err = saved_vm_write(vm->service->rt, &area.medium, instance, options, out);
        is_whole = logins == logins_of(&area);
    }
    return close_area(vm, &area, err == RT_OK && !is_whole ? RT_RESET : err);
}

enum rt_error vms_stamp_saved(struct vms_vm *vm, struct saved_vm *saved, enum saved_vm_stage stage)
{
    struct area area;
    enum rt_error err = open_area(vm, &area);
    err = err != RT_OK ? err : saved_vm_mark(vm->service->rt, &area.medium, saved, stage);
    return close_area(vm, &area, err);
}

/* ---- the state ---- */

void vms_follow_mark(struct vms_vm *vm, bool is_marked)
{
    if (vm->state == (is_marked ? VMS_OFF : VMS_SAVED)) {
        vms_move(vm, is_marked ? VMS_SAVED : VMS_OFF);
    }
}

void vms_void_memory(struct vms_vm *vm)
{
    if (vm->state == VMS_SAVED) {
        RT_REACHED("a change of its disks voids the saved memory of a VM");
        vms_move(vm, VMS_OFF);
    }
}

/* ---- restoring ---- */

void vms_set_restorable(struct vms_vm *vm, bool is_restorable)
{
    vm->is_restorable = is_restorable;
    if (vms_has(vm, VMS_POWER_OFF)) {
        vms_notify(vm->service);
    }
}

enum rt_error vms_find_saved(struct vms_vm *vm, uint64_t id, struct saved_vm *out)
{
    struct area area;
    enum rt_error err = open_area(vm, &area);
    err = err != RT_OK ? err : saved_vm_find(vm->service->rt, &area.medium, out);
    return close_area(vm, &area, err == RT_OK && out->id != id ? RT_NOT_FOUND : err);
}

enum rt_error vms_fill_arrival(struct vms_vm *vm, const struct saved_vm *saved,
                               struct rt_vm *instance)
{
    struct area area;
    enum rt_error err = open_area(vm, &area);
    err = err != RT_OK ? err : saved_vm_read(vm->service->rt, &area.medium, saved, instance);
    return close_area(vm, &area, err);
}

/* Each blocking step may void the memory, so the last check is that nothing has (V9). */
enum rt_error vms_load(struct vms_vm *vm, const struct saved_vm *saved, struct rt_vm **out,
                       const char **why)
{
    struct rt *rt = vm->service->rt;
    struct rt_vm *instance = NULL;
    struct area area = {0};
    uint32_t life = vm->life;
    enum rt_error err = vm->state == VMS_SAVED ? open_area(vm, &area) : RT_CANCELLED;
    err = err != RT_OK ? err : saved_vm_build(rt, &area.medium, saved, vm, &instance, why);
    err = err != RT_OK ? err : saved_vm_read(rt, &area.medium, saved, instance);
    err = close_area(vm, &area, err);
    vms_look(vm);
    err = vm->life != life ? RT_CANCELLED : err;
    if (err == RT_OK) {
        *out = instance;
        return RT_OK;
    }
    vms_destroy(vm, instance);
    vms_follow_mark(vm, err != RT_CANCELLED);
    return err;
}
