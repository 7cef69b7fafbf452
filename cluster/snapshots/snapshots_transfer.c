/* cluster/snapshots/snapshots_transfer.c - exports a VM to another folder, and imports it from one. */
#include "cluster/snapshots/snapshots_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/layout.h"
#include "rt/basics.h"
#include "rt/reason.h"

struct transfer {
    struct keeper *keeper;
    struct snapshot_order *order;
    struct tree_copy copy;
    rt_time due; /* When the last piece will have been transferred at the rate limit. */
    struct tree other;
    struct tree_disk disks[];
};

/* Sleeps after `bytes` were copied, to keep to the order's rate. Returns CANCELLED if the tree is
 * being closed or this node no longer holds the VM's storage. */
RT_BLOCKS static enum rt_error pace(void *context, uint64_t bytes)
{
    struct transfer *transfer = context;
    struct keeper *keeper = transfer->keeper;
    struct snapshot_order *order = transfer->order;
    const enum rt_error err = order->fetch != NULL ? order->fetch(order, bytes) : RT_OK;
    if (err != RT_OK) {
        return err;
    }
    rt_time now = rt_now(keeper->rt);
    if (keeper->closers > 0 || !keeper_has_disks(keeper)) {
        return RT_CANCELLED;
    }
    transfer->due += (rt_time)(bytes * 8 * RT_S / transfer->order->bits_per_second);
    transfer->due = transfer->due > now ? transfer->due : now;
    return transfer->due > now ? rt_sleep_until(keeper->rt, transfer->due) : RT_OK;
}

RT_BLOCKS static enum rt_error discard_base(void *context, uint32_t disk)
{
    struct keeper *keeper = ((struct transfer *)context)->keeper;
    if (keeper->closers > 0 || !keeper_has_disks(keeper)) {
        return RT_CANCELLED;
    }
    return storage_discard_base(keeper->service->storage, keeper->vm->disks[disk].volume,
                                tree_deadline(keeper->tree));
}

RT_BLOCKS static enum rt_error copy_and_commit(struct transfer *transfer)
{
    struct keeper *keeper = transfer->keeper;
    struct snapshot_order *order = transfer->order;
    struct tree_copy *copy = &transfer->copy;
    bool imports = order->verb == SNAPSHOT_IMPORT;

    keeper_step(keeper, SNAPSHOT_STEP_COPY);
    enum rt_error err = tree_copy(copy);
    if (err == RT_OK && imports) {
        err = snapshot_announce(order, keeper_digest(keeper) - DIGEST_OF_IMPORT,
                                order->starts ? REST_BOOT : REST_NONE);
    }
    if (err != RT_OK) {
        return err;
    }

    if (imports && order->reached != NULL) {
        order->reached(order->context);
    }
    keeper_step(keeper, "complete");
    copy->to->manifest.incomplete = false;
    err = imports ? keeper_commit(keeper, order) : tree_save(copy->to);

    if (err == RT_OK) {
        const struct snapshot_copied_fields fields = {
            .vm = keeper->vm->number,
            .bytes = (int64_t)copy->bytes,
            .import = imports,
        };
        rt_record(keeper->rt, &snapshot_record_kinds[SNAPSHOT_COPIED], record_values(&fields), "");
    }
    if (err == RT_OK && copy->memories_dropped > 0) {
        format_text(
            order->note, sizeof order->note,
            "its snapshots came without their memory, which holds the original's name, devices and "
            "addresses");
    }
    return err;
}

/* Copies the tree to or from the order's folder. `frozen` is the layer to export. */
RT_BLOCKS static enum rt_error run_transfer(struct keeper *keeper, struct snapshot_order *order,
                                            uint32_t frozen)
{
    struct tree *own = keeper->tree;
    struct transfer *transfer =
        rt_alloc(keeper->rt, sizeof *transfer + own->disk_count * sizeof *transfer->disks);
    if (transfer == NULL) {
        return RT_NO_MEMORY;
    }

    struct tree *other = &transfer->other;
    tree_init(other, keeper->rt, order->folder, transfer->disks, own->disk_count);
    other->identity = own->manifest.identity;
    other->hardware = own->manifest.hardware;
    for (uint32_t i = 0; i < own->disk_count; i++) {
        transfer->disks[i].base.info = own->disks[i].base.info;
        transfer->disks[i].sectors_min = keeper->vm->disks[i].sectors;
        transfer->disks[i].format = own->disks[i].format;
    }
    enum rt_error err = tree_load(other, tree_deadline(other));

    transfer->keeper = keeper;
    transfer->order = order;
    transfer->due = rt_now(keeper->rt);
    transfer->copy =
        order->verb == SNAPSHOT_IMPORT
            ? (struct tree_copy){.from = other, .to = own, .present = other->manifest.active}
            : (struct tree_copy){.from = own, .to = other, .present = frozen};
    transfer->copy.progress = pace;
    transfer->copy.discard_base = discard_base;
    transfer->copy.context = transfer;

    err = err != RT_OK ? err : copy_and_commit(transfer);
    if (err == RT_INVALID) {
        format_text(order->note, sizeof order->note, "%s", other->why);
    }

    tree_close(other, 0);
    rt_free(keeper->rt, transfer);
    return err;
}

/* The guest runs on in a new layer, which is merged back afterwards. */
enum rt_error keeper_export(struct keeper *keeper, struct snapshot_order *order)
{
    uint32_t present = keeper->tree->manifest.active;
    if (keeper->vm->exports_only_off && !vms_is_off(keeper->record)) {
        return snapshot_refuse(
            order,
            REASON(INCOMPATIBLE, "the VM is on, and has no `live-export`; switch it off first"));
    }
    enum rt_error err = keeper_freeze(keeper, order, NULL);
    return err != RT_OK ? err : run_transfer(keeper, order, present);
}

enum rt_error keeper_import(struct keeper *keeper, struct snapshot_order *order)
{
    const struct vm_layout *layout = layout_find(keeper->service->storage, keeper->vm->name);
    for (uint32_t i = 0; i < keeper->vm->disk_count; i++) {
        if (layout_lacks(layout, keeper->vm->disks[i].volume)) {
            return snapshot_refuse(
                order, REASON(WRONG_STATE, "disk %u is not attached, and %s cannot use it"), i + 1,
                rt_id(keeper->rt));
        }
    }

    enum rt_error err = keeper_close_gate(keeper);
    if (vms_instance(keeper->record) != NULL && !order->turns_off) {
        err = snapshot_refuse(
            order, REASON(WRONG_STATE,
                          "the VM is on, and an import replaces its disks; switch it off first"));
    }
    if (err == RT_OK && order->may_replace != NULL && !order->may_replace(order->context)) {
        err = snapshot_refuse(order, REASON(CANCELLED, "the order was given up"));
    }
    err = err != RT_OK ? err : keeper_prepare_revert(keeper, order, "an import replaced its disks");

    bool is_whole = false;
    if (err == RT_OK) {
        bool was_on = vms_instance(keeper->record) != NULL;
        vms_destroy(keeper->record, vms_instance(keeper->record));
        keeper->merging = 0;
        if (was_on) {
            keeper_step(keeper, SNAPSHOT_STEP_TURN_OFF);
        }

        /* Record the VM as off. A cluster would boot a VM that has merely lost its instance,
         * even on half-imported disks. */
        const char *why = order->turns_off ? keeper_set_power(keeper, VMS_TURN_OFF) : NULL;
        if (why != NULL) { /* This is no refusal, because the VM may have been turned off. */
            RT_REACHED("a restore cannot store that its VM is off");
            format_text(order->note, sizeof order->note, "%s; its disks are unchanged", why);
        }

        err = why != NULL ? RT_WRONG_STATE : run_transfer(keeper, order, 0);
        is_whole = err == RT_OK || (was_on && why == NULL && !keeper->tree->manifest.incomplete);
    }

    keeper_open_gate(keeper);
    enum rt_error started = keeper_restart(keeper, order, 0, is_whole && order->starts);
    return err != RT_OK ? err : started;
}
