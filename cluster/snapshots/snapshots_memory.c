/* cluster/snapshots/snapshots_memory.c - saves a snapshot's memory, and resumes or boots the VM. */
#include "cluster/snapshots/snapshots_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/layout.h"
#include "rt/reason.h"

/* Runs a request, with FUA for writes to a remote file. A flush would not reveal whether an
 * array has lost its cache since a write. */
static enum rt_error write_through(struct rt *rt, void *context, struct rt_disk_request *request,
                                   rt_time deadline)
{
    struct folder_file *file = context;
    request->fua |= request->op == RT_DISK_WRITE && file->is_remote;
    return file->kind->run(rt, file, request, deadline);
}

enum rt_error keeper_save_memory(struct keeper *keeper, const struct layer *layer,
                                 struct saved_vm_capture *memory)
{
    const struct saved_vm_options options = {
        .id = layer->state, .skips_zeroes = true, .capture = memory};
    char name[TREE_NAME_BYTES];
    struct folder_file *file = NULL;
    struct saved_vm saved;
    keeper_step(keeper, "save memory");
    enum rt_error err = folder_create(keeper->tree->folder, tree_memory_name(layer->state, name),
                                      layer->memory_bytes, tree_deadline(keeper->tree), &file);
    if (err != RT_OK) {
        return err;
    }
    struct scsi_medium area = folder_file_view(file).medium;
    area.run = write_through;
    err = saved_vm_write(keeper->rt, &area, NULL, &options, &saved);
    file->kind->close(file);
    return err;
}

/* Builds an instance from the memory file of `state`, ready to resume. On failure, returns NULL
 * and sets `*why`. */
RT_BLOCKS static struct rt_vm *load_instance(struct keeper *keeper, uint32_t state,
                                             const char **why)
{
    struct folder *folder = keeper->tree->folder;
    char name[TREE_NAME_BYTES];
    struct folder_file *file = NULL;
    struct rt_vm *vm = NULL;
    struct saved_vm saved;
    const char *refusal = NULL;

    enum rt_error err = folder->kind->open(folder, tree_memory_name(state, name), false,
                                           tree_deadline(keeper->tree), &file);
    if (err == RT_OK) {
        const struct scsi_medium area = folder_file_view(file).medium;
        err = saved_vm_find(keeper->rt, &area, &saved);
        err = err != RT_OK
                  ? err
                  : saved_vm_build(keeper->rt, &area, &saved, keeper->record, &vm, &refusal);
        if (err == RT_OK) {
            keeper_step(keeper, SNAPSHOT_STEP_LOAD_MEMORY);
            err = saved_vm_read(keeper->rt, &area, &saved, vm);
        }
        file->kind->close(file);
    }

    *why = vm == NULL && refusal != NULL ? refusal
           : err == RT_NOT_FOUND || err == RT_INVALID
               ? REASON(DAMAGED, "its file is missing, damaged or unfit for this processor, or the "
                                 "VM was turned off")
               : keeper_explain(keeper, err);
    if (err != RT_OK && vm != NULL) {
        vms_destroy(keeper->record, vm);
    }
    return err == RT_OK ? vm : NULL;
}

/* Resumes the VM from the memory of `state`, and returns whether it runs. Sets `*boots` if the
 * VM has to boot instead, even if it was off. */
RT_BLOCKS static bool resume(struct keeper *keeper, uint32_t state, bool *boots, const char **why)
{
    const struct vm_layout *layout = layout_find(keeper->service->storage, keeper->vm->name);
    struct rt_vm *vm = load_instance(keeper, state, why);
    if (vm == NULL) {
        return false;
    }
    keeper_step(keeper, SNAPSHOT_STEP_RESUME);
    keeper_show(keeper, SNAPSHOT_SEES_RESUMING, state);
    if (!vms_replace(keeper->record, vm)) {
        *why = REASON(VM_LOST, "the VM was turned off, or its node lost quorum");
        vms_destroy(keeper->record, vm);
        return false;
    }
    /* Disks can be plugged only once the instance runs. Without this, it would keep disks that
     * the VM no longer has. */
    if (layout != NULL && !layout_plug(layout, layout->current)) {
        *why = "the VM had another number of SCSI controllers then, so it boots";
        *boots = true;
        vms_destroy(keeper->record, vm);
        return false;
    }
    return true;
}

const char *keeper_set_power(struct keeper *keeper, enum vms_power power)
{
    /* The waits end when the cluster has committed the request, or this node learns that it lost
     * the VM. */
    const char *why = vms_set_power(keeper->record, power, RT_FOREVER);
    enum rt_error err = why == NULL ? vms_await_commit(keeper->record, RT_FOREVER) : RT_OK;
    if (err == RT_WRONG_STATE) {
        return REASON(OVERTAKEN, "another order for its power came later");
    }
    return err != RT_OK ? REASON(VM_LOST, "it failed over meanwhile") : why;
}

/* Starts the VM. If that fails, puts the reason in the order's note and returns WRONG_STATE. */
RT_BLOCKS static enum rt_error boot(struct keeper *keeper, struct snapshot_order *order)
{
    keeper_step(keeper, SNAPSHOT_STEP_BOOT);
    const char *why = keeper_set_power(keeper, VMS_START);
    if (why != NULL) {
        format_text(order->note, sizeof order->note,
                    REASON(STALLED, "the disks are ready, but the VM did not boot: %s"), why);
    }
    return why != NULL ? RT_WRONG_STATE : RT_OK;
}

enum rt_error keeper_restart(struct keeper *keeper, struct snapshot_order *order, uint32_t state,
                             bool boots)
{
    const char *why = "";
    bool runs = state != 0 && resume(keeper, state, &boots, &why);
    enum rt_error err = !runs && boots ? boot(keeper, order) : RT_OK;
    if (state != 0 && !runs) {
        RT_REACHED("the memory of a snapshot cannot be resumed");
        format_text(
            order->note, sizeof order->note,
            REASON(STORAGE_OFFLINE,
                   "the disks are those of the snapshot, but its memory could not be resumed: %s"),
            why);
        return RT_INVALID;
    }
    return err;
}
