/* cluster/disks/disk_orders.c - the beginning, the commit and the end of each order. */
#include "cluster/disks/disk_orders.h"

#include "cluster/base/format.h"
#include "cluster/storage/storage_service.h"
#include "rt/reason.h"

enum rt_error disk_order_refuse(struct disk_order *order, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    format_text_list(order->why, sizeof order->why, format, arguments);
    va_end(arguments);
    order->refused = true;
    return RT_DENIED;
}

/* Returns whether RT_DENIED means that this node is giving up the VM. No other node can reserve a
 * file of a shared volume. */
static bool is_denied_by_node(const struct vm_layout *vm, uint32_t location)
{
    const struct storage_volume *volume = vm->settings->locations[location].volume;
    return layout_is_closing(vm) || (volume != NULL && volume->kind == STORAGE_ON_VOLUME);
}

enum rt_error disks_blame(const struct vm_layout *vm, uint32_t location, enum rt_error err,
                          char why[DISKS_WHY_BYTES])
{
    static const char *const phrases[RT_ERROR_COUNT] = {
        [RT_NO_SPACE] = REASON(NO_SPACE, "is full"),
        /* NOLINTNEXTLINE(bugprone-suspicious-missing-comma): REASON joins literals */
        [RT_TIMED_OUT] = REASON(STORAGE_TIMEOUT, "did not answer in time"),
        [RT_MEDIUM] = REASON(IO_ERROR, "reported a medium error"),
        [RT_IN_USE] = REASON(BUSY, "is in use by a migration or a backup"),
        [RT_DENIED] = REASON(IN_USE, "is reserved by another node"),
    };
    if (err == RT_OK ||
        (err == RT_DENIED && location_explain(vm, location, why, DISKS_WHY_BYTES))) {
        return err;
    }
    const char *place = vm->settings->locations[location].place;
    if (err == RT_DENIED && is_denied_by_node(vm, location)) {
        format_text(why, DISKS_WHY_BYTES, REASON(VM_LOST, "the VM was stopped, or failed over"));
    } else if (phrases[err] != NULL) {
        format_text(why, DISKS_WHY_BYTES, "%s %s", place, phrases[err]);
    } else {
        format_text(why, DISKS_WHY_BYTES, "%s failed: %s", place, format_error_reason(err));
    }
    return err;
}

enum rt_error disk_order_check_place(struct disk_order *order, uint32_t location)
{
    enum rt_error err = location_check(order->vm, location, disks_deadline(order->vm));
    order->refused = err == RT_DENIED;
    return disks_blame(order->vm, location, err, order->why);
}

static uint32_t digest_of(struct rt *rt, const struct layout *layout)
{
    uint8_t bytes[LAYOUT_BYTES_MAX];
    return rt_crc32c(rt, 0, bytes, layout_encode(layout, bytes));
}

bool disks_digest(const struct storage_service *storage, const char *vm, uint32_t *out)
{
    const struct vm_layout *found = layout_find(storage, vm);
    *out = found != NULL ? digest_of(found->rt, found->current) : 0;
    return found != NULL;
}

enum rt_error disk_order_begin(struct disk_order *order, struct vms_service *vms)
{
    struct vm_layout *vm = order->vm;
    order->record = vms_find(vms, vm->settings->vm);
    const char *why = vms_begin(order->record, &order->operation);
    if (why != NULL) {
        RT_REACHED("a disk change finds the VM locked");
        return disk_order_refuse(order, "%s", why);
    }
    if (vm->database != NULL && vm->database->is_saved(vm->database_context)) {
        vms_end(&order->operation);
        return disk_order_refuse(
            order, REASON(WRONG_STATE, "the VM is saved; start it or turn it off first"));
    }
    if (order->point != NULL) {
        order->point->begins(order->point, COMMIT_LAYOUT, digest_of(vm->rt, vm->current));
    }
    order->incarnation = layout_incarnation(vm);
    order->next = layout_copy(vm->rt, vm->current);
    layout_pin(vm, true);
    if (order->next == NULL) {
        disk_order_end(order);
        return disk_order_refuse(order, "%s", format_error_reason(RT_NO_MEMORY));
    }
    return RT_OK;
}

enum rt_error disk_order_announce(struct disk_order *order)
{
    struct commit_point *point = order->point;
    order->point = NULL;
    const char *why = point != NULL
                          ? point->reach(point, digest_of(order->vm->rt, order->next), REST_NONE)
                          : NULL;
    if (why != NULL) {
        format_text(order->why, sizeof order->why, "%s", why);
    }
    return why != NULL ? RT_CANCELLED : RT_OK;
}

enum rt_error disk_order_commit(struct disk_order *order)
{
    RT_ASSERT(order->vm->rt, order->next != NULL && !order->refused);
    if (disk_order_announce(order) != RT_OK) {
        return RT_CANCELLED;
    }
    if (order->operation.vm != NULL) { /* else it is a part of a migration, whose VM runs */
        vms_change_disks(&order->operation);
    }
    enum rt_error err = layout_commit(order->vm, order->incarnation, order->next);
    if (err == RT_DENIED) {
        format_text(order->why, sizeof order->why, REASON(VM_LOST, "the VM failed over meanwhile"));
    } else if (err != RT_OK) {
        format_text(order->why, sizeof order->why, REASON(IO_ERROR, "the node's store failed: %s"),
                    format_error_reason(err));
    }
    return err;
}

void disk_order_end(struct disk_order *order)
{
    layout_pin(order->vm, false);
    vms_end(&order->operation);
    rt_free(order->vm->rt, order->next);
    order->next = NULL;
}
