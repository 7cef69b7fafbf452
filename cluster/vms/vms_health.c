/* cluster/vms/vms_health.c - guests that hang, and VMs whose storage is lost (V8) or full. */
#include "cluster/vms/vms_parts.h"

#include "cluster/storage/storage_service.h"
#include "rt/basics.h"

rt_time vms_silence_ns(struct vms_vm *vm)
{
    struct rt *rt = vm->service->rt;
    struct rt_vm_info info = {0};
    if (vms_instance(vm) != NULL) {
        rt_vm_info(rt, vm->instance, &info);
    }
    if (!info.hangs) {
        vm->silent_since = 0;
        return 0;
    }
    vm->silent_since = vm->silent_since != 0 ? vm->silent_since : rt_now(rt);
    return rt_now(rt) - vm->silent_since;
}

void vms_set_storage_lost(struct vms_vm *vm, bool lost)
{
    bool is_back = vm->storage_lost && !lost;
    vm->storage_lost = lost;
    if (is_back) {
        vms_tell(vm, VMS_STORAGE_BACK);
    }
}

bool vms_storage_is_lost(const struct vms_vm *vm)
{
    return vm->storage_lost;
}

void vms_give_up(struct vms_vm *vm, bool for_good)
{
    RT_ASSERT(vm->service->rt, vm->storage_lost); /* V8 */
    if (vm->authority->places) {
        vms_tell(vm, for_good ? VMS_GIVEN_UP_FOR_GOOD : VMS_GIVEN_UP);
    } else {
        vms_turn_off(vm);
        vms_tell(vm, VMS_SWITCHED_OFF);
    }
}

/* Of several requests that wait, the first pauses the VM. Any other does so again if the VM is
 * resumed while there is room for only some of them. */
enum rt_error vms_await_room(void *service, const struct storage_volume *volume,
                             enum rt_error (*retry)(void *request), void *request)
{
    struct vms_vm *vm = vms_find(service, volume->vm);
    if (vm == NULL || !vm->settings->pauses_when_full) {
        return RT_NO_SPACE;
    }
    struct rt *rt = vm->service->rt;
    struct rt_vm *instance = vms_instance(vm);
    enum rt_error err = RT_NO_SPACE;
    rt_time paused_at = RT_FOREVER;
    while (err == RT_NO_SPACE && instance != NULL && vms_instance(vm) == instance) {
        if (paused_at == RT_FOREVER && vms_pauses(vm) == 0 &&
            vms_pause(vm, instance, VMS_FOR_VOLUME) == RT_OK) {
            RT_REACHED("a VM is paused because a disk outside a shared volume is full");
            paused_at = rt_now(rt);
            vms_record(vm, VMS_RECORD_LACKS_ROOM, 0);
        }
        err = rt_sleep_until(rt, rt_now(rt) + RT_S);
        err = err != RT_OK ? err : retry(request);
    }
    if (paused_at != RT_FOREVER) {
        vms_leave_paused(vm, instance, VMS_FOR_VOLUME);
    }
    if (paused_at != RT_FOREVER && err == RT_OK) {
        vms_record(vm, VMS_RECORD_HAS_ROOM, rt_now(rt) - paused_at);
    }
    return err;
}
