/* cluster/disks/destination.c - prepares, fills and cleans up the locations of a move. */
#include "cluster/disks/destination.h"

#include "cluster/disks/disks_records.h"
#include "cluster/storage/storage_service.h"

/* after this timeout a stale copy stays until the next move there */
#define ERASE_NS INT64_C(5000000000)

bool move_copies_any(const struct move *move)
{
    for (uint32_t part = 0; part < move->to->part_count; part++) {
        if (move_copies(move, part)) {
            return true;
        }
    }
    return false;
}

/* Claims a location, revokes its permits, and erases and flushes it. */
RT_BLOCKS static enum rt_error make_empty(const struct move *move, uint32_t location,
                                          uint64_t incarnation)
{
    struct vm_layout *vm = move->vm;
    struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    enum rt_error err = location_claim(vm, location, move->source, disks_deadline(vm));
    if (err == RT_OK) {
        err = location_revoke_permits(vm, location, disks_deadline(vm));
    }
    if (err == RT_OK) {
        err = location_erase(vm, location, incarnation, disks_deadline(vm));
    }
    return err != RT_OK ? err : location_run(vm, location, &flush, disks_deadline(vm));
}

enum rt_error destination_prepare(const struct move *move, uint64_t incarnation,
                                  char why[DISKS_WHY_BYTES])
{
    enum rt_error err = RT_OK;
    for (uint32_t part = 0; part < move->to->part_count && err == RT_OK; part++) {
        uint32_t location = move->to->locations[part];
        if (move_copies(move, part)) {
            location_set_size(move->vm, location, layout_size(move->to, part));
            err = disks_blame(move->vm, location, make_empty(move, location, incarnation), why);
        }
    }
    return err;
}

enum rt_error destination_write(const struct move *move, const struct move_extent *extent,
                                char why[DISKS_WHY_BYTES])
{
    struct rt_slice slices[MOVE_EXTENT_PAGES];
    struct rt_disk_request request = {.op = RT_DISK_WRITE,
                                      .fua = true,
                                      .sector = extent->first_page * MOVE_PAGE_SECTORS,
                                      .sectors = (uint64_t)extent->count * MOVE_PAGE_SECTORS,
                                      .slices = {slices, extent->count, MOVE_EXTENT_PAGES}};
    uint32_t location = move->to->locations[extent->part];
    RT_ASSERT(move->vm->rt, move_copies(move, extent->part));
    for (uint32_t i = 0; i < extent->count; i++) {
        slices[i] = (struct rt_slice){.page = extent->pages[i], .length = RT_PAGE_BYTES};
    }
    enum rt_error err = location_run(move->vm, location, &request, disks_deadline(move->vm));
    return disks_blame(move->vm, location, err, why);
}

enum rt_error destination_settle(const struct move *move, char why[DISKS_WHY_BYTES])
{
    struct vm_layout *vm = move->vm;
    enum rt_error err = RT_OK;
    for (uint32_t part = 0; part < move->to->part_count && err == RT_OK; part++) {
        uint32_t location = move->to->locations[part];
        if (move_copies(move, part)) {
            err = disks_blame(vm, location, location_settle(vm, location, disks_deadline(vm)), why);
        }
    }
    return err;
}

static bool may_erase(const struct move *move, uint32_t location)
{
    const struct storage_volume *volume =
        location != LAYOUT_NOWHERE ? move->vm->settings->locations[location].volume : NULL;
    return !move->between_nodes || (volume != NULL && !storage_traits(volume->kind).is_remote);
}

void move_clean_up(const struct move *move, const struct layout *side, uint64_t incarnation)
{
    struct vm_layout *vm = move->vm;
    for (uint32_t part = 0; part < side->part_count; part++) {
        uint32_t location = side->locations[part];
        if (move->from->locations[part] != move->to->locations[part] &&
            location != vm->current->locations[part] && may_erase(move, location)) {
            (void)!location_erase(vm, location, incarnation, rt_now(vm->rt) + ERASE_NS);
        }
    }
    for (uint32_t part = 0; part < side->part_count; part++) {
        if (move->from->locations[part] != move->to->locations[part]) {
            location_release(vm, side->locations[part], disks_deadline(vm));
        }
    }
}

void move_record_equal(const struct move *move)
{
    for (uint32_t part = 0; part < move->to->part_count; part++) {
        const struct storage_equal_fields fields = {
            .vm = move->vm->settings->number,
            .from = move->from->locations[part],
            .to = move->to->locations[part],
        };
        if (move_copies(move, part)) {
            rt_record(move->vm->rt, &disks_record_kinds[DISKS_EQUAL], record_values(&fields), "");
        }
    }
}
