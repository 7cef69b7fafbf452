/* cluster/vms/vms_adoption.c - a VM changes its lone host without a hand-over (vm_entry.h E6). */
#include "cluster/vms/vms_parts.h"

#include "rt/basics.h"

#define IDLE_NS (120 * RT_S) /* How long to wait for an abandoned hand-over to end. */

/* Waits until the VM has no operations and its home is known. Returns false after IDLE_NS, or if
 * the wait fails. */
RT_BLOCKS static bool await_idle(struct vms_vm *vm)
{
    struct vms_service *service = vm->service;
    rt_time deadline = rt_now(service->rt) + IDLE_NS;
    while (vm->operations != NULL || vms_home(vm) == VMS_HOME_UNKNOWN) {
        if (rt_now(service->rt) >= deadline || !vms_wait(service, deadline)) {
            return false;
        }
    }
    return true;
}

/* Records the VM as living here or as disowned. It is turned off, because memory that was saved
 * here is older than the disks (V9). */
static void set_home(struct vms_vm *vm, bool is_here)
{
    RT_ASSERT(vm->service->rt, vm->operations == NULL && !vm->is_restorable);
    vms_turn_off(vm);
    vm->lone->owes_start = false;
    vm->lone->entry.home = is_here ? ENTRY_HERE : ENTRY_ELSEWHERE;
    vm->lone->entry.power = is_here ? ENTRY_OFF : ENTRY_DISOWNED;
    vms_entry_changed(vm);
}

enum rt_error vms_adopt(struct vms_vm *vm, const struct rt_memory_limits *limits, const char **why)
{
    struct vms_service *service = vm->service;
    RT_ASSERT(service->rt, vm->lone != NULL && vm->veto == NULL);
    if (service->storage == NULL) {
        *why = REASON(STORAGE_OFFLINE, "the node does not run the storage service");
        return RT_REFUSED;
    }
    if (!await_idle(vm) || !vms_is_off(vm)) {
        *why = REASON(BUSY, "the node is at work on the VM");
        return RT_REFUSED;
    }

    set_home(vm, false); /* This keeps other orders from taking the LUNs meanwhile. */
    *why = storage_force_luns(service->storage, vm->settings->name);
    if (reason_cause(*why) == CAUSE_IN_USE) { /* An old host that boots defends its LUNs once. */
        *why = storage_force_luns(service->storage, vm->settings->name);
    }

    if (vm->operations != NULL || !vms_is_off(vm)) {
        *why = REASON(OVERTAKEN, "another order has reached the VM meanwhile");
        return RT_WRONG_STATE;
    }
    if (*why != NULL) {
        storage_tell(service->storage, vm->settings->name, STORAGE_LETS_GO);
        return RT_DENIED;
    }

    RT_ASSERT(service->rt, storage_has_luns(service->storage, vm->settings->name)); /* E6 */
    vm->lone->entry.limits = vm->settings->limits;
    (void)memory_limits_change(&vm->lone->entry.limits, limits, false); /* The VM is off. */
    set_home(vm, true);
    vms_acquire(vm);
    *why = VMS_NOT_STORED;
    return vms_confirm_entry(vm) == RT_OK ? RT_OK : RT_TIMED_OUT;
}

void vms_begin_to_disown(struct vms_vm *vm)
{
    RT_ASSERT(vm->service->rt, vm->lone != NULL && vm->veto == NULL);
    vm->lone->is_disowned = true;
    for (struct vms_operation *each = vm->operations; each != NULL; each = each->next) {
        vms_interrupt(each, VMS_DISOWNED);
    }
    vms_turn_off(vm);
}

bool vms_disown(struct vms_vm *vm)
{
    RT_ASSERT(vm->service->rt, vm->lone != NULL);
    if (!await_idle(vm)) {
        return false;
    }
    set_home(vm, false);
    if (storage_disown(vm->service->storage, vm->settings->name) != RT_OK ||
        vms_store_entry(vm) != RT_OK) {
        return false;
    }
    vm->lone->is_disowned = false;
    return true;
}

bool vms_is_being_disowned(const struct vms_vm *vm)
{
    return vm->lone != NULL && vm->lone->is_disowned;
}
