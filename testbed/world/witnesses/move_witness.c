/* testbed/world/witnesses/move_witness.c - the ground truth of storage moves. When a node claims that two
 * locations are equal, both are read directly from their media and compared page by page. */
#include "cluster/disks/disks_records.h"
#include "language/images/stored_disk.h"
#include "language/storage/scenario_places.h"
#include "testbed/world/services/stand_in.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/storage/world_volumes.h"
#include "vm/guest/io_records.h"

enum content { CONTENT_READ, CONTENT_UNREADABLE, CONTENT_UNKNOWN };

struct comparison {
    struct world *world;
    uint32_t vm;
    struct storage_compared_fields result;
    uint32_t event; /* The event that writes the record; SIM_NONE once it has run. */
    struct comparison *earlier;
};

/* Reads the parent of a differencing disk into `out`, and returns whether that succeeded. A
 * parent does not grow with its child, so it only has to cover the disk's initial size. */
static bool read_parent(struct volume_image *image, const struct scenario_vm_disk *disk,
                        struct memory_disk *out, bool *needs_parent)
{
    struct memory_disk first;
    if (stored_disk_from_file(image, disk->parent, out, needs_parent)) {
        return true;
    }
    memory_disk_init(&first, out->pages.pool, (uint64_t)disk->size_bytes);
    bool reaches = stored_disk_from_file(image, disk->parent, &first, needs_parent);
    memory_disk_close(&first);
    return reaches; /* The first read has already put all the parent's data into `out`. */
}

/* Reads a disk that is a file on a volume. Returns CONTENT_UNKNOWN for a differencing disk that
 * depends on an ancestor other than the parent named in the scenario. */
static enum content read_file(const struct world *world, const struct scenario_vm_disk *disk,
                              struct memory_disk *out)
{
    uint64_t bytes = out->bytes;
    struct memory_disk volume;
    struct volume_image image;
    bool is_child = false, has_unknown_parent = disk->parent == NULL;
    world_copy_place(world, disk->on, &volume);
    bool read = volume_image_open(&image, &volume) &&
                (disk->parent == NULL || read_parent(&image, disk, out, &has_unknown_parent)) &&
                stored_disk_from_file(&image, disk->path, out, &is_child);
    /* The disk has moved back, and no longer has a parent. */
    if (read && !is_child && disk->parent != NULL) {
        memory_disk_close(out);
        memory_disk_init(out, world->pages, bytes);
        read = stored_disk_from_file(&image, disk->path, out, &is_child);
    }
    volume_image_close(&image);
    memory_disk_close(&volume);
    if (!read) {
        return CONTENT_UNREADABLE;
    }
    return is_child && has_unknown_parent ? CONTENT_UNKNOWN : CONTENT_READ;
}

/* Reads the content of a disk, in any format, into `out`. `grown_bytes` is its current size, or
 * 0 for a disk that never grows. */
static enum content read_disk(const struct world *world, const struct scenario_vm_disk *disk,
                              uint64_t grown_bytes, struct memory_disk *out)
{
    uint64_t bytes = grown_bytes > 0 ? grown_bytes : (uint64_t)disk->size_bytes;
    const struct scenario_place place = scenario_place_of(world->scenario, disk);
    struct memory_disk area;
    if (disk->as < SCENARIO_AS_VHD) {
        world_copy_area(world, place.disk, disk->start_bytes, (int64_t)bytes, out);
        return CONTENT_READ;
    }
    memory_disk_init(out, world->pages, bytes);
    if (place.holds_files) {
        return read_file(world, disk, out);
    }
    world_copy_area(world, place.disk, disk->start_bytes, disk->takes_bytes, &area);
    bool read = stored_disk_from_area(&area, out);
    memory_disk_close(&area);
    return read ? CONTENT_READ : CONTENT_UNREADABLE;
}

bool world_copy_vm_disk(const struct world *world, const struct scenario_vm_disk *disk,
                        struct memory_disk *out)
{
    return read_disk(world, disk, 0, out) == CONTENT_READ;
}

/* Writes the IO_MOVE_COMPARED record for the `struct comparison` in `context`. */
static void say(void *context)
{
    struct comparison *comparison = context;
    struct world *world = comparison->world;
    comparison->event = SIM_NONE;
    recorder_record(world->recorder, world->vms.io_record_base + IO_MOVE_COMPARED,
                    world->vm_specs[comparison->vm].origin, 0, record_values(&comparison->result),
                    "");
}

/* Compares the two locations of a DISKS_EQUAL record. The result is recorded in an event,
 * because a listener may read the model but must not write records. */
static void compare(struct world *world, const void *data)
{
    const struct record *record = data;
    const struct storage_equal_fields *said = record_fields(record);
    uint32_t vm = (uint32_t)said->vm;
    const struct scenario_location *locations = world->scenario->vms[vm].layout->locations;
    struct memory_disk from, to;
    uint32_t node = 0;
    while (world->nodes[node].origin != record->origin) {
        node++;
    }

    struct layout_view view;
    if (!world_see_layout(world, node, vm, &view)) {
        return; /* The node's process has been killed meanwhile. */
    }

    uint64_t bytes = view.parts[locations[said->from].part].bytes;
    enum content old = read_disk(world, locations[said->from].disk, bytes, &from);
    enum content copy = read_disk(world, locations[said->to].disk, bytes, &to);
    if (old != CONTENT_UNKNOWN) {
        uint64_t pages = from.bytes / PAGE_BYTES + 1;
        uint64_t first = extent_map_difference(&from.pages, &to.pages, pages);
        struct comparison *comparison = arena_alloc(&world->arena, sizeof *comparison);
        *comparison = (struct comparison){world,
                                          vm,
                                          {.disk = locations[said->from].part,
                                           .readable = old == CONTENT_READ && copy == CONTENT_READ,
                                           .equal = first == pages,
                                           .page = (int64_t)first},
                                          SIM_NONE,
                                          world->comparisons};
        world->comparisons = comparison;
        comparison->event = sim_call_at(world->sim, world->vm_specs[vm].origin, sim_now(world->sim),
                                        say, comparison);
    }

    memory_disk_close(&from);
    memory_disk_close(&to);
}

static void on_equal(void *context, const struct record *record)
{
    world_show(context, WORLD_WITH_DISKS, compare, record, sizeof *record);
}

void world_record_moves(struct world *world)
{
    for (struct comparison *each = world->comparisons; each != NULL; each = each->earlier) {
        if (each->event != SIM_NONE) {
            sim_event_cancel(world->sim, each->event);
            say(each);
        }
    }
}

void world_witness_moves(struct world *world)
{
    recorder_listen(world->recorder,
                    recorder_kind_find(world->recorder, disks_record_kinds[DISKS_EQUAL].name),
                    on_equal, world);
}
