/* cluster/disks/hot_plug.c - adds and removes SCSI disks and their controllers.
 *
 *     add:     open the disk ──► commit ──► show it to the guest
 *     remove:  take it from the guest ──► wait for its requests ──► flush ──► commit ──► close
 *
 * So the guest never has a disk that it would not have after a crash. */
#include "cluster/disks/disk_orders.h"

#include "cluster/base/format.h"
#include "cluster/disks/disks_records.h"
#include "rt/reason.h"

static void record(const struct disk_order *order, enum disks_record kind, uint32_t disk)
{
    const struct scsi_changed_fields fields = {
        .vm = order->vm->settings->number,
        .disk = disk,
        .attached = order->next->slots[disk] != RT_SCSI_DETACHED,
    };
    rt_record(order->vm->rt, &disks_record_kinds[kind], record_values(&fields),
              order->vm->settings->volumes[disk]);
}

/* ---- adding ---- */

/* Assigns the disk the first free slot of `controller` in the next layout, or refuses the order. */
static enum rt_error choose_slot(struct disk_order *order, uint32_t disk, uint32_t controller)
{
    struct layout *next = order->next;
    bool taken[RT_SCSI_CONTROLLERS * RT_SCSI_SLOTS] = {false};
    uint32_t slot_count = next->controllers * RT_SCSI_SLOTS;
    for (uint32_t part = 0; part < next->part_count; part++) {
        if (next->slots[part] < slot_count) {
            taken[next->slots[part]] = true;
        }
    }

    for (uint32_t slot = 0; slot < slot_count; slot++) {
        if (!taken[slot] && (controller == DISKS_ANY || controller == slot / RT_SCSI_SLOTS)) {
            next->slots[disk] = (uint16_t)slot;
            return RT_OK;
        }
    }

    /* No slot is free where the disk may go. What remains is to say why. */
    if (controller < next->controllers) {
        return disk_order_refuse(order, REASON(LIMIT, "SCSI controller %u already has %u disks"),
                                 controller + 1, RT_SCSI_SLOTS);
    }
    if (next->controllers == RT_SCSI_CONTROLLERS) {
        return disk_order_refuse(
            order, REASON(LIMIT, "the VM already has %u SCSI disks, which is the limit"),
            slot_count);
    }
    return disk_order_refuse(
        order,
        REASON(INCOMPATIBLE, "the VM has no %s; controllers can be added only while it is off"),
        controller != DISKS_ANY ? "such SCSI controller"
        : slot_count > 0        ? "free SCSI slot"
                                : "SCSI controller");
}

/* Claims a disk's location, and opens it by sending a flush. On failure, `order->why` has the
 * reason. */
RT_BLOCKS static enum rt_error open_disk(struct disk_order *order, uint32_t location)
{
    struct vm_layout *vm = order->vm;
    struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    enum rt_error err = location_claim(vm, location, NULL, disks_deadline(vm));
    if (err == RT_OK) {
        err = location_run(vm, location, &flush, disks_deadline(vm));
    }
    return disks_blame(vm, location, err, order->why);
}

enum rt_error disk_order_add(struct disk_order *order, uint32_t disk, uint32_t controller)
{
    struct vm_layout *vm = order->vm;
    uint32_t location = order->next->locations[disk];
    if (order->next->slots[disk] != RT_SCSI_DETACHED) {
        return disk_order_refuse(order, REASON(WRONG_STATE, "the disk is already attached"));
    }
    if (vm->settings->locations[location].volume == NULL) {
        return disk_order_refuse(order,
                                 REASON(INCOMPATIBLE, "the disk is on %s, which %s does not reach"),
                                 vm->settings->locations[location].place, rt_id(vm->rt));
    }
    enum rt_error err = choose_slot(order, disk, controller);
    err = err != RT_OK ? err : disk_order_check_place(order, location);
    if (err == RT_OK) {
        err = open_disk(order, location);
    }
    if (err == RT_OK) {
        record(order, DISKS_CHANGING, disk);
        err = disk_order_commit(order);
    }
    if (err == RT_OK) {
        layout_plug(vm, vm->current);
        record(order, DISKS_CHANGED, disk);
    }
    location_release(vm, location, disks_deadline(vm));
    return err;
}

/* ---- removing ---- */

/* Waits until the guest's outstanding requests to the disk have ended. */
RT_BLOCKS static enum rt_error drain(struct disk_order *order, uint32_t disk)
{
    struct vm_layout *vm = order->vm;
    struct rt_vm *instance = NULL;
    if (rt_vm_find(vm->rt, vm->settings->vm, &instance) != RT_OK ||
        RT_PLANTED(removed_with_requests)) {
        return RT_OK;
    }
    enum rt_error err = rt_vm_disk_drain(vm->rt, instance, disk, disks_deadline(vm));
    if (err != RT_OK) {
        format_text(order->why, sizeof order->why,
                    REASON(STALLED, "its requests did not finish in time"));
    }
    return err;
}

RT_BLOCKS static enum rt_error flush_disk(struct disk_order *order, uint32_t disk)
{
    struct vm_layout *vm = order->vm;
    uint32_t location = vm->current->locations[disk];
    struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    enum rt_error err = storage_flush_overlay(vm->service, vm->settings->vm, disks_deadline(vm));
    err = err != RT_OK ? err : location_run(vm, location, &flush, disks_deadline(vm));
    if (err == RT_OK) {
        err = location_settle(vm, location, disks_deadline(vm));
    }
    return disks_blame(vm, location, err, order->why);
}

enum rt_error disk_order_remove(struct disk_order *order, uint32_t disk)
{
    struct vm_layout *vm = order->vm;
    RT_ASSERT(vm->rt, order->next->slots[disk] != LAYOUT_NO_SLOT);
    if (order->next->slots[disk] == RT_SCSI_DETACHED) {
        return disk_order_refuse(order, REASON(WRONG_STATE, "the disk is not attached"));
    }
    order->next->slots[disk] = RT_SCSI_DETACHED;
    record(order, DISKS_CHANGING, disk);
    vm->shown = order->next;
    layout_plug(vm, order->next);
    enum rt_error err = drain(order, disk);
    if (err == RT_OK) {
        err = flush_disk(order, disk);
    }
    if (err == RT_OK) {
        err = disk_order_commit(order);
    }
    vm->shown = NULL;
    if (err != RT_OK) {
        RT_REACHED("a disk is put back because its removal failed");
        layout_plug(vm, vm->current);
        return err;
    }
    record(order, DISKS_CHANGED, disk);
    location_release(vm, order->next->locations[disk], disks_deadline(vm));
    return RT_OK;
}

/* ---- controllers ---- */

enum rt_error disk_order_set_controllers(struct disk_order *order, uint32_t count)
{
    struct vm_layout *vm = order->vm;
    struct rt_vm *instance = NULL;
    RT_ASSERT(vm->rt, count <= RT_SCSI_CONTROLLERS);
    if (rt_vm_find(vm->rt, vm->settings->vm, &instance) == RT_OK) {
        return disk_order_refuse(
            order, REASON(WRONG_STATE, "SCSI controllers can be changed only while the VM is off"));
    }
    for (uint32_t disk = 0; disk < vm->settings->disk_count; disk++) {
        uint32_t slot = order->next->slots[disk];
        if (slot < LAYOUT_NO_SLOT && slot / RT_SCSI_SLOTS >= count) {
            return disk_order_refuse(
                order, REASON(WRONG_STATE, "disk %u is still attached to controller %u"), disk + 1,
                slot / RT_SCSI_SLOTS + 1);
        }
    }
    order->next->controllers = count;
    vm->shown = order->next;
    enum rt_error err = disk_order_commit(order);
    vm->shown = NULL;
    return err;
}
