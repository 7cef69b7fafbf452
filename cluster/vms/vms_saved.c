/* cluster/vms/vms_saved.c - saves a VM when its host shuts down (V9), or briefly for a backup.
 *
 *     shutdown:   pause ► flush the disks ► save ► destroy ► mark in its entry
 *     next boot:  read the mark ► remove it ► only then any operation, and a start restores
 *
 * So a mark lasts from one boot into the next, and nothing happens to the VM while it is there. A
 * state that cannot be used costs the memory only: the VM boots, as after a crash. If the host
 * has no memory for it, the start fails and the state stays. */
#include "cluster/vms/vms_parts.h"

#include "cluster/base/tasks.h"
#include "cluster/storage/layout.h"
#include "cluster/storage/storage_moves.h"
#include "cluster/vms/vms_memory.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define SAVED_ID     UINT64_MAX /* no migration and no cluster uses it */
#define BACKUP_ID    (UINT64_MAX - 1)
#define CHANGE_NS    RT_S
#define SHUT_DOWN_NS (30 * RT_S)
#define PATIENCE_NS  (30 * RT_S)

static rt_time in(const struct vms_vm *vm, rt_time ns)
{
    return rt_now(vm->service->rt) + ns;
}

/* ---- the mark ---- */

/* The task that removes the saved mark from the store. It discards the memory if the site has
 * become a replica meanwhile, since the disks then differ. */
RT_BLOCKS static void remove_mark(struct rt *rt, void *context)
{
    struct vms_vm *vm = context;
    while (vms_store_entry(vm) != RT_OK) {
        if (rt_sleep_until(rt, in(vm, RT_S)) != RT_OK) {
            return;
        }
    }
    vm->is_marked = false;
    if (vm->veto != NULL && vm->veto->may_start(vm->veto_context) != NULL) {
        vms_void_memory(vm);
    }
    vms_end(&vm->marking);
}

void vms_recall_saved(struct vms_vm *vm)
{
    vm->marking = (struct vms_operation){.kind = VMS_POWER_OFF,
                                         .doing = REASON(BUSY, "its host is starting")};
    vms_continue(vm, &vm->marking);
    vm->is_marked = true;
    vms_follow_mark(vm, true);
    /* Without the task, the VM stays off in this boot. */
    if (spawn_detached(vm->service->rt, "vm-mark", remove_mark, vm)) {
        vm->lone->entry.is_saved = false;
        vms_entry_changed(vm);
    }
}

/* ---- the host shuts down ---- */

RT_BLOCKS static bool settle(const struct vms_vm *vm)
{
    struct storage_service *storage = vm->service->storage;
    return storage == NULL ||
           storage_settle(storage, vm->settings->name, in(vm, VMS_DISK_NS)) == RT_OK;
}

RT_BLOCKS static bool write_state(struct vms_vm *vm, struct rt_vm *instance)
{
    const struct saved_vm_options options = {.id = SAVED_ID, .skips_zeroes = true};
    struct saved_vm saved;
    return (!vms_saves_to_lun(vm) ||
            storage_hold(vm->service->storage, vm->settings->name, in(vm, VMS_DISK_NS)) == RT_OK) &&
           vms_secure_disks(vm, instance) == RT_OK && vms_instance(vm) == instance &&
           vms_save(vm, instance, &options, &saved) == RT_OK && vms_instance(vm) == instance;
}

/* Saves the VM and destroys its instance. On failure, returns false and leaves the VM as it was. */
RT_BLOCKS static bool save(struct vms_vm *vm, struct rt_vm *instance)
{
    struct rt *rt = vm->service->rt;
    rt_time began = rt_now(rt);
    if ((vms_pauses(vm) & ~(uint32_t)VMS_FOR_ADMINISTRATOR) != 0 || !vms_find_area(vm)) {
        return false;
    }
    bool is_saved = vms_pause(vm, instance, VMS_FOR_SNAPSHOT) == RT_OK && write_state(vm, instance);
    if (is_saved) {
        RT_REACHED("a host that shuts down saves a VM");
        vms_record(vm, VMS_RECORD_SAVED, rt_now(rt) - began);
        vms_destroy(vm, instance);
        vms_follow_mark(vm, true);
    } else if (vms_instance(vm) == instance) {
        vms_regain_disks(vm, instance);
        (void)vms_resume(vm, instance, VMS_FOR_SNAPSHOT);
    }
    return is_saved;
}

/* Applies the VM's stop action and closes its disks. That closes the log of a replicated VM,
 * which then needs no resynchronisation. */
RT_BLOCKS static void stop(struct vms_vm *vm, struct rt_vm *instance)
{
    enum vms_stop_action action = vm->settings->stop_action;
    RT_ASSERT(vm->service->rt, vm->operations == &vm->marking); /* V3 */
    vms_record(vm, VMS_RECORD_STOPS, action);
    if (action != VMS_STOP_SAVE || !save(vm, instance)) {
        (void)!vms_shut_down(vm, instance, in(vm, SHUT_DOWN_NS));
        vms_destroy(vm, instance);
        (void)settle(vm); /* If this fails, unflushed writes are lost as in a crash. */
    }
    if (vm->service->storage != NULL) {
        storage_abandon(vm->service->storage, vm->settings->name);
    }
}

/* Begins a final operation that lasts until the power is gone, and aborts or awaits all others.
 * Returns false if they do not end in time. */
RT_BLOCKS static bool take_last_turn(struct vms_vm *vm)
{
    rt_time deadline = in(vm, PATIENCE_NS);
    vm->marking = (struct vms_operation){.kind = VMS_POWER_OFF,
                                         .doing = REASON(BUSY, "its host is shutting down"),
                                         .patience_ns = PATIENCE_NS};
    if (vms_begin(vm, &vm->marking) != NULL) {
        return false;
    }
    for (enum vms_kind kind = 0; kind < VMS_KINDS; kind++) {
        vms_refuse(&vm->marking, kind, vm->marking.doing);
    }
    while (vm->operations != &vm->marking && in(vm, 0) < deadline &&
           vms_wait(vm->service, deadline)) {
    }
    return vm->operations == &vm->marking;
}

/* Runs the task that applies a VM's stop action when its host shuts down, and notes a saved state
 * in the VM's entry. A VM that is too busy for that is shut down. */
RT_BLOCKS static void stop_with_host(struct rt *rt, void *context)
{
    struct vms_vm *vm = context;
    (void)rt;
    /* `marking` is in use if the mark of the last boot is still there, or this is a second
     * shutdown. */
    bool is_first = vm->marking.vm == NULL;
    bool has_turn = is_first && take_last_turn(vm);
    if (has_turn && vms_instance(vm) != NULL) {
        stop(vm, vm->instance);
    } else if (is_first && vms_state(vm) == VMS_RUNNING) {
        RT_REACHED("a host shuts down a VM that is too busy to be saved");
        vms_record(vm, VMS_RECORD_STOPS, VMS_STOP_SHUT_DOWN);
        (void)!vms_shut_down(vm, vm->instance, in(vm, SHUT_DOWN_NS));
    }
    if (has_turn && vm->state == VMS_SAVED && !RT_PLANTED(saved_vm_not_marked)) {
        vm->is_marked = true;
        vm->lone->entry.is_saved = true;
        vms_entry_changed(vm);
        (void)!vms_store_entry(vm); /* If this fails, the VM boots next time. */
    }
    vm->service->stopping--;
    vms_notify(vm->service);
}

static bool has_stop_action(struct vms_vm *vm)
{
    return vm->settings->stop_action != VMS_STOP_TURN_OFF && !vm->authority->places &&
           vms_state(vm) != VMS_OFF;
}

bool vms_has_stop_actions(struct vms_service *service)
{
    struct vms_vm *vm = service->vms;
    while (vm < service->vms + service->count && !has_stop_action(vm)) {
        vm++;
    }
    return vm < service->vms + service->count;
}

void vms_stop_host(struct vms_service *service)
{
    service->is_stopping = true;
    for (struct vms_vm *vm = service->vms; vm < service->vms + service->count; vm++) {
        if (has_stop_action(vm)) {
            service->stopping += spawn_detached(service->rt, "vm-stop", stop_with_host, vm);
        }
    }
    /* Each step of a stop has a deadline. */
    while (service->stopping > 0 && vms_wait(service, RT_FOREVER)) {
    }
}

/* ---- the next start ---- */

/* Creates an instance from the VM's saved state, and acquires its disks; `*instance` stays set if
 * only the latter fails. Returns INVALID if the state cannot be reached or found. */
RT_BLOCKS static enum rt_error read_state(struct vms_vm *vm, struct rt_vm **instance,
                                          const char **why)
{
    struct saved_vm saved;
    enum rt_error err =
        vms_saves_to_lun(vm)
            ? storage_arrive(vm->service->storage, vm->settings->name, in(vm, VMS_DISK_NS))
            : RT_OK;
    if (err != RT_OK || vms_find_saved(vm, SAVED_ID, &saved) != RT_OK) {
        return RT_INVALID;
    }
    err = vms_load(vm, &saved, instance, why);
    return err != RT_OK ? err
                        : rt_vm_disks_acquire(vm->service->rt, *instance, in(vm, VMS_DISK_NS));
}

/* Waits briefly for operations that may change the disks, and returns whether the VM is still
 * saved. A refused change ends within that time. Any other may take long and will void the
 * memory, so the VM boots without waiting for it. */
RT_BLOCKS static bool outlasts_changes(struct vms_vm *vm)
{
    rt_time deadline = in(vm, CHANGE_NS);
    while (vm->state == VMS_SAVED && vms_disks_may_change(vm) && in(vm, 0) < deadline &&
           vms_wait(vm->service, deadline)) {
    }
    if (vms_disks_may_change(vm)) {
        vms_void_memory(vm);
    }
    return vm->state == VMS_SAVED;
}

enum rt_error vms_restore(struct vms_vm *vm, const struct vms_operation *start, const char **why)
{
    struct rt *rt = vm->service->rt;
    RT_ASSERT(rt, vm->state == VMS_SAVED && !vm->is_marked && start->begun); /* V9 */
    rt_time began = rt_now(rt);
    struct rt_vm *instance = NULL;
    enum rt_error err = outlasts_changes(vm) ? read_state(vm, &instance, why) : RT_INVALID;
    if (err == RT_NO_MEMORY && vm->state == VMS_SAVED) {
        RT_REACHED("a saved VM stays saved because its host lacks memory");
        return RT_NO_MEMORY;
    }
    bool is_wanted = start->ended == NULL && err != RT_CANCELLED &&
                     (instance == NULL || vms_state(vm) == VMS_ARRIVING);
    if (!is_wanted || err != RT_OK || vms_run(vm, instance) != RT_OK) {
        /* The state is still good if only the host's next shutdown has ended the start. */
        bool stays_saved = err == RT_OK && vms_state(vm) == VMS_ARRIVING && start->ended != NULL &&
                           vm->service->is_stopping && !start->met_power_off;
        RT_SOMETIMES(stays_saved, "a host shuts down while it restores a saved VM");
        vms_destroy(vm, instance);
        vms_follow_mark(vm, stays_saved);
        /* `ended` may have been set while vms_run blocked. */
        return is_wanted && start->ended == NULL ? RT_INVALID : RT_CANCELLED;
    }
    RT_REACHED("a VM goes on from the state that its host has saved");
    layout_apply(vm->service->storage, vm->settings->name);
    rt_vm_announce(rt, instance, &vm->settings->announcement);
    vms_record(vm, VMS_RECORD_RESTORED, rt_now(rt) - began);
    vms_tell(vm, VMS_SWITCHED_ON);
    return RT_OK;
}

/* ---- a backup ---- */

bool vms_has_backup_service(const struct vms_vm *vm)
{
    return !vm->settings->lacks_backup_service;
}

struct rt_vm *vms_begin_backup(struct vms_vm *vm, struct vms_operation *operation)
{
    struct scsi_medium area;
    *operation = (struct vms_operation){.kind = VMS_SNAPSHOT,
                                        .doing = REASON(BUSY, "the VM is saved for a backup"),
                                        .patience_ns = RT_S};
    if (vms_state(vm) != VMS_RUNNING ||
        !storage_saved_area(vm->service->storage, vm->settings->name, &area) ||
        vms_begin(vm, operation) != NULL) {
        return NULL;
    }
    struct rt_vm *instance = vms_instance(vm);
    if (vms_pause(vm, instance, VMS_FOR_SNAPSHOT) != RT_OK) {
        vms_end(operation);
        return NULL;
    }
    RT_REACHED("a backup saves a VM that it cannot quiesce");
    return instance;
}

/* A view of the area that works only while this instance is here, because the VM's next owner
 * may need the area. */
struct own_area {
    struct scsi_medium below;
    struct vms_vm *vm;
    struct rt_vm *instance;
};

RT_BLOCKS static enum rt_error run_while_here(struct rt *rt, void *context,
                                              struct rt_disk_request *request, rt_time deadline)
{
    const struct own_area *area = context;
    return vms_instance(area->vm) == area->instance && vms_owns(area->vm)
               ? area->below.run(rt, area->below.context, request, deadline)
               : RT_DENIED;
}

bool vms_end_backup(struct vms_operation *operation, struct rt_vm *instance)
{
    struct vms_vm *vm = operation->vm;
    struct rt *rt = vm->service->rt;
    struct own_area own = {.vm = vm, .instance = instance};
    struct saved_vm_capture capture = {0};
    const struct saved_vm_options options = {
        .id = BACKUP_ID, .skips_zeroes = true, .capture = &capture};
    struct saved_vm saved;
    if (vms_instance(vm) == instance && saved_vm_capture(rt, instance, &capture) == RT_OK &&
        storage_saved_area(vm->service->storage, vm->settings->name, &own.below)) {
        struct scsi_medium area = own.below;
        area.run = run_while_here;
        area.context = &own;
        if (saved_vm_write(rt, &area, NULL, &options, &saved) == RT_OK) {
            (void)!saved_vm_read(rt, &area, &saved, NULL);
        }
    }
    saved_vm_release(rt, &capture);
    (void)vms_resume(vm, instance, VMS_FOR_SNAPSHOT); /* other reasons may remain */
    vms_end(operation);
    return vms_instance(vm) == instance;
}
