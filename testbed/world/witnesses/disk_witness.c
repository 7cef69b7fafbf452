/* testbed/world/witnesses/disk_witness.c - reads stored disks, and compares them with block witnesses. */
#include "testbed/world/witnesses/disk_witness.h"

#include "cluster/disks/disks_records.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "records/fault_kinds.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/witnesses/snapshots_private.h"
#include "testbed/world/witnesses/stored_vm.h"
#include "vm/guest/io_records.h"

#include <stdio.h>

#define CHUNK_PAGES 64u /* The pages of a chunk, so that their bitmap fits in one word. */
#define CHUNKS_MAX  (DISK_WITNESS_WHOLE_BYTES / PAGE_BYTES / CHUNK_PAGES)

/* ---- reading ---- */

static uint64_t pages_of(const struct disk_reader *reader)
{
    return reader->medium.info.sectors / DISK_PAGE_SECTORS;
}

/* Reads pages into the reader's request, and returns whether that succeeded. The caller releases
 * the slices. */
static bool read_pages(struct disk_reader *reader, uint64_t first, uint64_t count)
{
    reader->request.op = RT_DISK_READ;
    reader->request.sector = first * DISK_PAGE_SECTORS;
    reader->request.sectors = count * DISK_PAGE_SECTORS;
    return reader->medium.run != NULL && reader->medium.run(reader->rt, reader->medium.context,
                                                            &reader->request, RT_FOREVER) == RT_OK;
}

struct page disk_reader_page(void *context, uint64_t number)
{
    struct disk_reader *reader = context;
    struct rt_slices *slices = &reader->request.slices;
    struct rt_page made = {0};
    page_unref(reader->pool, reader->page);
    bool is_read = number >= pages_of(reader) ||
                   (read_pages(reader, number, 1) &&
                    rt_page_make(reader->rt, slices->items, slices->count, &made) == RT_OK);
    rt_release(reader->rt, slices);
    reader->page = is_read ? rt_pages_of(made) : page_pattern(PAGE_RANDOM, PAGE_PATTERN_NUMBER_MAX);
    return reader->page;
}

/* Returns a bitmap of the chunk's pages that may differ from their initial content. Either all
 * these pages were initially zero, or none. */
static uint64_t changes_in_chunk(struct disk_reader *reader, const struct block_fill *fill,
                                 uint64_t first, uint64_t count)
{
    struct rt_slices *slices = &reader->request.slices;
    uint64_t changes = read_pages(reader, first, count) ? 0 : UINT64_MAX, at = 0;
    for (uint32_t i = 0; i < slices->count; at += slices->items[i++].length) {
        const struct rt_slice *slice = &slices->items[i];
        uint64_t page = at / PAGE_BYTES, last = (at + slice->length - 1) / PAGE_BYTES;
        const struct page found = rt_pages_of(slice->page),
                          was = block_fill_page(fill, first + page);
        bool is_as_before = slice->bytes == NULL &&
                            (was.v == 0 ? page_is_zero(reader->pool, found)
                                        : found.v == was.v && slice->offset == at % PAGE_BYTES);
        for (; !is_as_before && page <= last; page++) {
            changes |= UINT64_C(1) << page;
        }
    }
    rt_release(reader->rt, slices);
    return changes;
}

/* Returns the end of the unallocated pages, which read as zeroes, from `first` on. Returns
 * `first` if there are none. */
static uint64_t end_of_hole(struct disk_reader *reader, uint64_t first, uint64_t end)
{
    struct rt_disk_request status = {.op = RT_DISK_BLOCK_STATUS,
                                     .sector = first * DISK_PAGE_SECTORS,
                                     .sectors = (end - first) * DISK_PAGE_SECTORS};
    bool is_hole =
        reader->medium.run != NULL &&
        reader->medium.run(reader->rt, reader->medium.context, &status, RT_FOREVER) == RT_OK &&
        !status.allocated;
    return first + (is_hole ? status.allocated_sectors / DISK_PAGE_SECTORS : 0);
}

/* Calls `visit` for the possibly changed pages of a range, sampling at most CHUNKS_MAX chunks.
 * Either all pages of the range were initially zero, or none. */
static void changes_in_range(struct disk_reader *reader, const struct block_fill *fill,
                             uint64_t first, uint64_t end,
                             void (*visit)(void *context, uint64_t page), void *context)
{
    uint64_t chunks = (end - first + CHUNK_PAGES - 1) / CHUNK_PAGES, hole_end = 0;
    bool was_zeroes = block_fill_page(fill, first).v == 0;
    for (uint64_t i = 0; i < chunks && i < CHUNKS_MAX; i++) {
        uint64_t chunk = chunks > CHUNKS_MAX ? i * (chunks - 1) / (CHUNKS_MAX - 1) : i;
        uint64_t at = first + chunk * CHUNK_PAGES, chunk_end = min_u64(at + CHUNK_PAGES, end);
        if (was_zeroes && hole_end <= at) {
            hole_end = end_of_hole(reader, at, min_u64(at + CHUNKS_MAX * CHUNK_PAGES, end));
        }
        at = max_u64(at, hole_end);
        uint64_t count = chunk_end > at ? chunk_end - at : 0;
        uint64_t changes = count > 0 ? changes_in_chunk(reader, fill, at, count) : 0;
        for (uint64_t k = 0; k < count && changes >> k != 0; k++) {
            if ((changes >> k & 1) != 0) {
                visit(context, at + k);
            }
        }
    }
}

void disk_reader_changes(struct disk_reader *reader, struct block_fill fill,
                         void (*visit)(void *context, uint64_t page), void *context)
{
    const uint64_t borders[] = {0, fill.first, fill.first + fill.count, UINT64_MAX};
    for (size_t range = 1; range < ARRAY_LENGTH(borders) && !fill.unknown; range++) {
        uint64_t first = borders[range - 1], end = min_u64(borders[range], pages_of(reader));
        if (first < end) {
            changes_in_range(reader, &fill, first, end, visit, context);
        }
    }
}

void disk_reader_close(struct disk_reader *reader)
{
    page_unref(reader->pool, reader->page);
    rt_release_all(reader->rt, &reader->request.slices);
}

/* ---- comparing ---- */

struct comparing {
    struct disk_reader *reader;
    const struct block_witness *judge;
    struct disk_findings *findings;
};

/* Counts a page's verdict in `findings`, and remembers the first wrong page. BLOCK_UNKNOWN is not
 * counted. */
static void note(struct disk_findings *findings, uint64_t page, enum block_verdict verdict)
{
    findings->pages += verdict != BLOCK_UNKNOWN;
    findings->lost += verdict == BLOCK_LOST;
    if (verdict > BLOCK_UNKNOWN && findings->wrong++ == 0) {
        findings->first_page = page;
        findings->first_verdict = verdict;
    }
}

static void compare_unwatched(void *context, uint64_t page)
{
    const struct comparing *c = context;
    if (!block_witness_watches(c->judge, page)) {
        note(c->findings, page,
             block_witness_judge(c->judge, page, disk_reader_page(c->reader, page)));
    }
}

/* Checks the pages that either witness watches, and adds the results to `findings`. If none is
 * wrong, it also looks for changes to unwritten pages, unless `skips_unwritten` is set or the
 * witness is full. */
static void compare(struct disk_reader *reader, struct disk_comparison with,
                    struct disk_findings *findings)
{
    struct comparing comparing = {reader, with.judge, findings};
    for (uint32_t i = 0; i < block_witness_count(with.judge); i++) {
        uint64_t page = block_witness_page(with.judge, i);
        note(findings, page, block_witness_judge_at(with.judge, i, disk_reader_page(reader, page)));
    }
    for (uint32_t i = 0; with.later != NULL && i < block_witness_count(with.later); i++) {
        compare_unwatched(&comparing, block_witness_page(with.later, i));
    }
    if (findings->wrong == 0 && !with.skips_unwritten &&
        block_witness_count(with.judge) < BLOCK_WITNESS_PAGES) {
        /* Restored below, so that the count does not depend on page handles. */
        int64_t pages = findings->pages;
        disk_reader_changes(reader, block_witness_fill(with.judge), compare_unwatched, &comparing);
        findings->pages = pages + findings->wrong;
    }
}

/* Tolerating unflushed writes needs a copy of the witness, so that copy is made only if the
 * strict comparison fails. */
void disk_witness_compare(struct disk_reader *reader, struct disk_comparison comparison,
                          struct disk_findings *findings)
{
    const struct disk_findings before = *findings;
    compare(reader, comparison, findings);
    if (findings->wrong > before.wrong && comparison.may_lack_unflushed) {
        struct block_witness *lenient = block_witness_copy(comparison.judge);
        block_witness_lose_power(lenient);
        comparison.judge = lenient;
        *findings = before;
        compare(reader, comparison, findings);
        block_witness_free(lenient);
    }
}

/* ---- the present disks of VMs ---- */

/* Opens a disk of the active layer of a VM with snapshots as `out`, as stored_disks_open does
 * for other VMs. Returns the tree that the caller closes, or NULL if the disk cannot be checked. */
static struct tree *open_active(struct world *world, uint32_t site_vm, uint32_t number,
                                enum stored_view how, struct scsi_medium *out)
{
    struct tree *tree = stored_vm_open(world, site_vm, how);
    struct open_layer *active = NULL;
    if (tree != NULL && tree->loaded &&
        (!snapshot_witness_follows(world, site_vm, &tree->manifest) ||
         tree_open(tree, tree->manifest.active, RT_FOREVER, &active) == RT_NO_SPACE)) {
        stored_vm_close(tree);
        return NULL;
    }
    if (active != NULL) {
        *out = vhd_medium(active->disks[number].vhd);
    } else {
        out->info.sectors = UINT64_MAX; /* Every page then counts as unreadable. */
    }
    return tree;
}

/* Compares one stored disk of a VM with its block witness. */
static struct disk_findings look_at(struct stored_disks *disks, uint32_t site_vm, uint32_t number,
                                    struct disk_comparison comparison)
{
    struct world *world = disks->world;
    struct disk_findings found = {0};
    struct disk_reader reader = {.pool = world->pages};
    const struct block_witness *judge =
        vm_world_witness(&world->vms, &world->vm_specs[site_vm], number);
    if (block_witness_count(judge) == 0 && block_witness_fill(judge).count == 0) {
        return found; /* Nothing was written, so the disk's file may not exist. */
    }
    struct tree *tree = NULL;
    if (scenario_site_vm(world->scenario, site_vm)->folder.name != NULL) {
        tree = open_active(world, site_vm, number, disks->how, &reader.medium);
        reader.rt = tree != NULL ? tree->rt : NULL;
    } else {
        reader.rt = stored_disks_open(disks, site_vm, number, &reader.medium);
    }
    if (reader.rt != NULL) {
        comparison.judge = judge;
        disk_witness_compare(&reader, comparison, &found);
        disk_reader_close(&reader);
    }
    if (tree != NULL) {
        stored_vm_close(tree);
    }
    return found;
}

/* Records the first wrong page of the VM's disk `number`, if there is one. `when` begins the
 * record's text. */
static void say_wrong(struct world *world, uint32_t site_vm, uint32_t number,
                      struct disk_findings found, const char *when)
{
    char text[RECORD_TEXT_MAX + 1];
    if (found.wrong > 0) {
        snprintf(text, sizeof text, "%s: %s", when, block_verdict_text(found.first_verdict));
        RECORD(world->recorder, world->vms.io_record_base + IO_MEDIUM_WRONG,
               world->vm_specs[site_vm].origin, 0, text, number, (int64_t)found.first_page,
               found.first_verdict == BLOCK_LOST, found.first_verdict == BLOCK_FOREIGN);
    }
}

/* Returns whether to skip this check. Mounting a volume costs far more than comparing, so half
 * of the checks of files on volumes are skipped. */
static bool is_too_dear(const struct world *world, const struct vm_spec *spec, uint32_t disk)
{
    const struct scenario_vm *vm =
        scenario_site_vm(world->scenario, (uint32_t)(spec - world->vm_specs));
    uint64_t written = block_witness_written(vm_world_witness(&world->vms, spec, disk));
    return scenario_place_of(world->scenario, &vm->disks[disk]).holds_files &&
           written * UINT64_C(0x9e3779b97f4a7c15) >> 63 != 0;
}

/* Compares a disk of a running VM when its witness asks for a check (K3). */
static void on_look(void *context, const struct vm_spec *spec, uint32_t disk, enum vm_look occasion)
{
    static const char *const when[] = {
        [VM_LOOK_AFTER_WRITE] = "on its storage",
        [VM_LOOK_AFTER_FLUSH] = "after a flush, in what a loss of power would leave",
        [VM_LOOK_AT_RESUME] = "as it goes on from saved memory",
    };
    struct world *world = context;
    uint32_t site_vm = (uint32_t)(spec - world->vm_specs);
    if (site_vm >= scenario_site_vm_count(world->scenario)) {
        return; /* a test copy has no disks of its own */
    }
    if (occasion != VM_LOOK_AT_RESUME && is_too_dear(world, spec, disk)) {
        return;
    }
    bool is_flushed = occasion == VM_LOOK_AFTER_FLUSH;
    const struct disk_comparison comparison = {
        .may_lack_unflushed =
            is_flushed || (occasion == VM_LOOK_AFTER_WRITE && spec->disks[disk].has_host_cache),
        .skips_unwritten = true};
    struct stored_disks disks = {.world = world, .how = is_flushed ? STORED_DURABLE : STORED_SEEN};
    say_wrong(world, site_vm, disk, look_at(&disks, site_vm, disk, comparison), when[occasion]);
    stored_disks_close(&disks);
}

/* Marks all witnesses as suspicious when a fault starts that makes writes, flushes or calls
 * fail. A swallowed error does harm only if the power fails before the next flush; checking the
 * durable data finds it without that coincidence. */
static void on_fault(void *context, const struct record *record)
{
    struct world *world = context;
    const struct fault_starts_fields *said = record_fields(record);
    bool fails = said->kind == FAULT_WRITE_ERRORS || said->kind == FAULT_FLUSH_ERRORS ||
                 said->kind == FAULT_CALL_FAILS;
    for (uint32_t vm = 0; fails && vm < scenario_site_vm_count(world->scenario); vm++) {
        for (uint32_t i = 0; i < world->vm_specs[vm].disk_count; i++) {
            block_witness_suspect(vm_world_witness(&world->vms, &world->vm_specs[vm], i));
        }
    }
}

/* The findings for a disk that has just been changed. A listener must not write records, so they
 * are kept for an event. */
struct change {
    struct world *world;
    uint32_t node, site_vm, disk;
    struct disk_findings found;
    const char *when;
};

/* Returns the node, VM and disk that a record of a SCSI disk's change is about, with empty
 * findings. */
static struct change change_of(struct world *world, const struct record *record)
{
    const struct scsi_changing_fields *said = record_fields(record);
    uint32_t node = 0;
    while (world->nodes[node].origin != record->origin) {
        node++;
    }
    return (struct change){world, node,
                           scenario_site_vm_on(world->scenario, (uint32_t)said->vm, node),
                           .disk = (uint32_t)said->disk};
}

static void say_change(void *context)
{
    const struct change *change = context;
    say_wrong(change->world, change->site_vm, change->disk, change->found, change->when);
}

/* Schedules an event at the current instant that records the change's wrong pages, if it has
 * any. */
static void say_later(struct change change)
{
    struct world *world = change.world;
    if (change.found.wrong > 0) {
        struct change *kept = arena_alloc(&world->arena, sizeof *kept);
        *kept = change;
        (void)sim_call_at(world->sim, world->vm_specs[change.site_vm].origin, sim_now(world->sim),
                          say_change, kept);
    }
}

/* Checks that all writes to a removed disk are durable (K4). */
static void on_plugged(void *context, const struct record *record)
{
    const struct scsi_changed_fields *said = record_fields(record);
    if (said->attached != 0) {
        return;
    }
    struct change change = change_of(context, record);
    struct stored_disks disks = {.world = context, .how = STORED_DURABLE};
    change.found = look_at(&disks, change.site_vm, change.disk,
                           (struct disk_comparison){.skips_unwritten = true});
    change.when = "after its removal, in what a loss of power would leave";
    stored_disks_close(&disks);
    say_later(change);
}

/* Checks that the file of a resized disk durably has its new size (K5). */
static void on_resized(void *context, const struct record *record)
{
    const struct storage_resized_fields *said = record_fields(record);
    struct change change = change_of(context, record);
    struct stored_disks disks = {.world = context, .how = STORED_DURABLE};
    struct scsi_medium file;
    struct layout_view layout;
    bool is_in_reach = world_see_layout(context, change.node, change.site_vm, &layout) &&
                       !layout.parts[change.disk].is_lacking;
    if (is_in_reach && stored_disks_open(&disks, change.site_vm, change.disk, &file) != NULL &&
        file.run != NULL && file.info.sectors < (uint64_t)said->bytes / DISK_SECTOR_BYTES) {
        note(&change.found, file.info.sectors / DISK_PAGE_SECTORS, BLOCK_LOST);
    }
    change.when = "after a resize, for its file ends before it";
    stored_disks_close(&disks);
    say_later(change);
}

void world_witness_disks(struct world *world)
{
    recorder_listen(world->recorder,
                    recorder_kind_find(world->recorder, disks_record_kinds[DISKS_CHANGED].name),
                    on_plugged, world);
    recorder_listen(world->recorder,
                    recorder_kind_find(world->recorder, disks_record_kinds[DISKS_RESIZED].name),
                    on_resized, world);
    recorder_listen(world->recorder, world->record_base + RUN_FAULT_STARTS, on_fault, world);
    world->vms.look = on_look;
    world->vms.look_context = world;
}

/* Compares a disk, including its unwritten pages. A VM with a folder is skipped, because
 * snapshot_witness.c checks its disks, both at the end and in a backup. */
static struct disk_findings look_at_whole(struct stored_disks *disks, uint32_t site_vm,
                                          uint32_t number, bool may_lack_unflushed)
{
    struct world *world = disks->world;
    may_lack_unflushed |= world->vm_specs[site_vm].disks[number].has_host_cache;
    return scenario_site_vm(world->scenario, site_vm)->folder.name == NULL
               ? look_at(disks, site_vm, number,
                         (struct disk_comparison){.may_lack_unflushed = may_lack_unflushed})
               : (struct disk_findings){0};
}

static void record_disk(struct stored_disks *disks, uint32_t site_vm, uint32_t number)
{
    struct world *world = disks->world;
    const struct vm_spec *spec = &world->vm_specs[site_vm];
    const struct disk_findings found = look_at_whole(disks, site_vm, number, false);
    int64_t judged = (int64_t)block_witness_judged(vm_world_witness(&world->vms, spec, number));
    RECORD(world->recorder, world->vms.io_record_base + IO_WITNESSED, spec->origin, 0, "", number,
           judged, found.pages, found.wrong, found.lost);
}

void world_record_lodgers(struct world *world, uint32_t disk)
{
    struct stored_disks disks = {.world = world, .how = STORED_SEEN};
    for (uint32_t site_vm = 0; site_vm < scenario_site_vm_count(world->scenario); site_vm++) {
        const struct scenario_vm *vm = scenario_site_vm(world->scenario, site_vm);
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            if (scenario_place_of(world->scenario, &vm->disks[i]).disk == disk) {
                record_disk(&disks, site_vm, i);
            }
        }
    }
    stored_disks_close(&disks);
}

void world_witness_backup(struct world *world, struct scenario_part place)
{
    /* Hosts take no part in the snapshot of a share. They may have yet to repeat the unflushed writes
     * that its server has lost. */
    const bool is_share = place.kind == SCENARIO_SHARE;
    struct stored_disks disks = {.world = world, .how = STORED_SEEN};
    for (uint32_t site_vm = 0; site_vm < scenario_site_vm_count(world->scenario); site_vm++) {
        const struct scenario_vm *vm = scenario_site_vm(world->scenario, site_vm);
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            if (scenario_same_part(world_disk_location(world, vm, i)->on, place)) {
                say_wrong(world, site_vm, i, look_at_whole(&disks, site_vm, i, is_share),
                          "in a backup");
            }
        }
    }
    stored_disks_close(&disks);
}
