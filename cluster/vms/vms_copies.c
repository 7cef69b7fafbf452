/* cluster/vms/vms_copies.c - passes the steps of a move to the VM's copier, if it has one. */
#include "cluster/vms/vms_copies.h"

#include "cluster/vms/vms_parts.h"

void vms_set_copier(struct vms_vm *vm, const struct vms_copier *copier)
{
    RT_ASSERT(vm->service->rt, vm->veto != NULL && vm->copier == NULL);
    vm->copier = copier;
}

enum rt_error vms_copy_send(struct vms_vm *vm, enum vms_copy_stage stage, rt_time deadline)
{
    return vm->copier != NULL ? vm->copier->send(vm->veto_context, stage, deadline) : RT_OK;
}

enum rt_error vms_copy_take(struct vms_vm *vm, rt_time deadline)
{
    return vm->copier != NULL ? vm->copier->take(vm->veto_context, deadline) : RT_OK;
}
