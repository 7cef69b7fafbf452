#include "language/storage/scenario_places.h"
#include "testbed/world/storage/world_mirrors.h"
#include "testbed/world/world_private.h"

#include "language/images/image_reader.h"
#include "language/rules/storage_rules.h"
#include "language/storage/disk_files.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/storage/used_data.h"
#include "language/vms/scenario_images.h"
#include "san/disk/disk_tearing.h"
#include "sim/assert.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/storage/world_lun_owners.h"
#include "testbed/world/storage/world_replicas.h"
#include "testbed/world/witnesses/disk_witness.h"
#include "testbed/world/world_costs.h"

#include <stdlib.h>
#include <string.h>

/* ---- what guests do ------------------------------------------------------------------------------------------------------ */

static void fill_load(struct guest_disk_load *out, const struct scenario_vm *vm,
                      const struct scenario_io *io)
{
    int64_t disk = scenario_disk_largest(&vm->disks[io->disk - 1]);
    int64_t span = io->span_bytes == QUANTITY_ABSENT ? disk - io->start_bytes : io->span_bytes;
    int64_t step = io->align_bytes == QUANTITY_ABSENT ? io->size_bytes : io->align_bytes;
    int64_t places = span > io->size_bytes ? (span - io->size_bytes) / step + 1 : 1;
    bool paced = io->requests_per_hour != QUANTITY_ABSENT;
    *out = (struct guest_disk_load){
        .disk = (uint32_t)io->disk - 1,
        .full_per_hour = (uint64_t)io->full_per_hour,
        .places = {.first_page = (uint64_t)(io->start_bytes / step),
                   .page_count = (uint64_t)places,
                   .touches_per_hour = paced ? (uint64_t)io->requests_per_hour : 1,
                   .phases = io->phases.decided,
                   .order = world_order(io->order),
                   .page_class = world_page_class(io->page_class)},
        .to_the_end = io->span_bytes == QUANTITY_ABSENT,
        .request_sectors = (uint32_t)(io->size_bytes / DISK_SECTOR_BYTES),
        .step_sectors = (uint32_t)(step / DISK_SECTOR_BYTES),
        .depth = (uint32_t)io->depth,
        .paced = paced,
        .burst = io->burst == QUANTITY_ABSENT ? 1 : (uint32_t)io->burst,
        .write_ppb = (uint64_t)io->writes_ppb,
        .fua_ppb = io->fua_ppb == QUANTITY_ABSENT ? 0 : (uint64_t)io->fua_ppb,
        .flush_every = (uint32_t)io->flush_every,
    };
}

static void fill_ledger(struct guest_ledger_spec *out, const struct scenario_ledger *ledger)
{
    *out = (struct guest_ledger_spec){
        .disk = (uint32_t)ledger->disk - 1,
        .first_page = (uint64_t)ledger->start_bytes / PAGE_BYTES,
        .page_count = (uint64_t)ledger->records,
        .batch = (uint32_t)ledger->batch,
        .every_ns = ledger->every_ns,
    };
}

/* Loads and ledgers of all VMs lie one after the other in two arrays, which the first VM makes. */
static void take_arrays(struct world *world)
{
    uint32_t loads = 0, ledgers = 0;
    for (uint32_t i = 0; i < world->scenario->vm_count; i++) {
        loads += world->scenario->vms[i].guest.io_count;
        ledgers += world->scenario->vms[i].guest.ledger_count;
    }
    world->guest_disks = world_take(world->scenario->vm_count, sizeof *world->guest_disks);
    world->disk_loads = world_take(loads, sizeof *world->disk_loads);
    world->ledgers = world_take(ledgers, sizeof *world->ledgers);
}

/* The nodes that reach it, by origin. */
static uint32_t find_hosts(const struct world *world, uint32_t site_vm,
                           const struct scenario_vm_disk *disk, uint32_t *out)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        if (scenario_reaches(world->scenario, i, disk->on) &&
            scenario_site_vm_on(world->scenario, site_vm, i) == site_vm) {
            out[count++] = world->nodes[i].origin;
        }
    }
    return count;
}

void world_fill_disks(struct world *world, uint32_t index)
{
    const struct scenario_vm *vm = &world->scenario->vms[index];
    struct vm_spec *spec = &world->vm_specs[index];
    if (index == 0) {
        take_arrays(world);
    }
    struct guest_disk_load *loads = &world->disk_loads[world->disk_load_count];
    struct guest_ledger_spec *ledgers = &world->ledgers[world->ledger_count];
    world->disk_load_count += vm->guest.io_count;
    world->ledger_count += vm->guest.ledger_count;
    world->guest_disks[index] = (struct guest_disk_spec){
        .vm = index,
        .staggered = spec->guest.staggered,
        .alarm = world->alarm,
        .loads = loads,
        .load_count = vm->guest.io_count,
        .ledgers = ledgers,
        .ledger_count = vm->guest.ledger_count,
    };
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        fill_load(&loads[i], vm, &vm->guest.io[i]);
    }
    for (uint32_t i = 0; i < vm->guest.ledger_count; i++) {
        fill_ledger(&ledgers[i], &vm->guest.ledgers[i]);
    }
    spec->guest.disks =
        vm->guest.io_count + vm->guest.ledger_count > 0 ? &world->guest_disks[index] : NULL;
    world_fill_disk_specs(world, index);
}

void world_fill_disk_specs(struct world *world, uint32_t site_vm)
{
    const struct scenario_vm *vm = scenario_site_vm(world->scenario, site_vm);
    struct vm_spec *spec = &world->vm_specs[site_vm];
    struct vm_disk_spec *disks = arena_alloc(&world->arena, vm->disk_count * sizeof *disks);
    spec->disks = disks;
    spec->disk_count = vm->disk_count;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_vm_disk *disk = &vm->disks[i];
        uint32_t *hosts = arena_alloc(&world->arena, world->scenario->node_count * sizeof *hosts);
        disks[i] = (struct vm_disk_spec){
            .sectors = (uint64_t)disk->size_bytes / DISK_SECTOR_BYTES,
            .sectors_max = (uint64_t)disk->grown_bytes / DISK_SECTOR_BYTES,
            .source = disk->name,
            .has_host_cache = vm->folder.name != NULL || scenario_as_grows(disk->as),
            .hosts = hosts,
            .host_count = find_hosts(world, site_vm, disk, hosts),
        };
    }
    world_fill_buses(vm, spec, disks);
}

/* ---- disks as hardware ------------------------------------------------------------------------------------------------------ */

/* Of the network on which a vendor measures: one switch, with the default delays. */
#define SHEET_ROUND_TRIP_NS (22 * SIM_US)
/* A divided cache still has to take a few requests. */
#define LAZY_CACHE_BYTES_MIN (UINT64_C(128) << 10)

static const struct disk_model *model_of(const struct scenario_disk *disk, int64_t divisor,
                                         struct disk_model *own)
{
    static const enum disk_loss losses[] = {
        [SCENARIO_KEEPS_NONE] = DISK_KEEPS_NONE,
        [SCENARIO_KEEPS_PREFIX] = DISK_KEEPS_PREFIX,
        [SCENARIO_KEEPS_SUBSET] = DISK_KEEPS_SUBSET,
        [SCENARIO_KEEPS_ALL] = DISK_KEEPS_ALL,
    };
    *own = disk_models[disk->model];
    if (disk->lazy_cache && divisor > 1) { /* it has to fill as soon as at full size */
        uint64_t part = own->cache_bytes / (uint64_t)divisor / PAGE_BYTES * PAGE_BYTES;
        own->cache_bytes = part > LAZY_CACHE_BYTES_MIN ? part : LAZY_CACHE_BYTES_MIN;
    }
    own->lazy_cache = disk->lazy_cache;
    if (disk->keeps != SCENARIO_KEEPS_AS_MODEL) {
        own->loss = losses[disk->keeps];
    }
    if (scenario_disk_has_sheet(disk)) {
        /* An array's latency is measured at a host. A write also waits for its R2T. */
        bool is_remote = disk->machine.kind == SCENARIO_SAN && disk->latency_ns > 0;
        const struct disk_sheet sheet = {
            .read_way_ns = is_remote ? SHEET_ROUND_TRIP_NS : 0,
            .write_way_ns = is_remote ? 2 * SHEET_ROUND_TRIP_NS : 0,
            .iops = disk->iops > 0 ? (uint64_t)disk->iops : 0,
            .latency_ns = disk->latency_ns > 0 ? disk->latency_ns : 0,
            .rate = disk->throughput_bps > 0 ? (uint64_t)disk->throughput_bps / 8 : 0,
        };
        disk_model_apply_sheet(own, sheet);
    }
    return own;
}

static bool may_hold_snapshots(const struct scenario *scenario, const struct scenario_vm *vm,
                               uint32_t disk)
{
    bool holds = vm->folder.name != NULL && scenario_place_of(scenario, &vm->folder).disk == disk;
    for (uint32_t i = 0; scenario_folder_moves(vm) && i < vm->layout->location_count; i++) {
        const struct scenario_location *location = &vm->layout->locations[i];
        holds = holds || (location->part == vm->disk_count &&
                          scenario_place_of(scenario, location->disk).disk == disk);
    }
    return holds;
}

/* A mirror leaves nothing in a cache, but a write that was not answered may be torn within a page. */
static bool may_tear_mirror(const struct scenario *scenario, uint32_t disk,
                            const struct scenario_vm_disk *on)
{
    return scenario->disks[disk]->is_pooled &&
           scenario->disks[disk]->atomic_bytes == DISK_SECTOR_BYTES &&
           scenario_place_is_mirror(scenario_place_of(scenario, on));
}

/* Witnesses are told: what was not flushed may be gone from the medium. */
static void on_lost_power(void *context)
{
    const struct world_disk *disk = context;
    const struct world *world = disk->world;
    for (uint32_t vm = 0; vm < scenario_site_vm_count(world->scenario); vm++) {
        const struct scenario_vm_disk *on;
        for (uint32_t at = 0, i;
             (on = scenario_next_location(scenario_site_vm(world->scenario, vm), &at, &i));) {
            if (scenario_place_of(world->scenario, on).disk == disk->index ||
                may_tear_mirror(world->scenario, disk->index, on) ||
                may_hold_snapshots(world->scenario, scenario_site_vm(world->scenario, vm),
                                   disk->index)) {
                block_witness_lose_cache(vm_world_witness(&world->vms, &world->vm_specs[vm], i),
                                         world->scenario->disks[disk->index]->atomic_bytes ==
                                             DISK_SECTOR_BYTES);
            }
        }
    }
}

static void say_disk_totals(struct world *world, const struct disk *disk)
{
    struct disk_statistics s = disk_statistics(disk);
    const int64_t values[] = {(int64_t)s.reads,      (int64_t)s.writes,        (int64_t)s.flushes,
                              (int64_t)s.read_bytes, (int64_t)s.written_bytes, s.busy_ns,
                              (int64_t)s.deepest,    (int64_t)s.failed};
    world_say(world, RUN_DISK_TOTALS, disk_origin(disk), 0, values, "");
}

void world_record_disks(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->disk_count; i++) {
        say_disk_totals(world, world->disks[i].disk);
        world_record_lodgers(world, i);
    }
    if (world->mirrors != NULL) {
        world_record_lodgers(world, SIM_NONE);
    }
}

static void add_disk(struct world *world, uint32_t index)
{
    const struct scenario_disk *disk = world->scenario->disks[index];
    struct world_machine *m = world_machine(world, disk->machine);
    struct disk_model own;
    int64_t space = disk->space_bytes == QUANTITY_ABSENT ? 0 : disk->space_bytes;
    const struct disk_options options = {
        .model = model_of(disk, world->scenario->divisor, &own),
        .sectors = (uint64_t)disk->size_bytes / DISK_SECTOR_BYTES,
        .space_sectors = (uint64_t)space / DISK_SECTOR_BYTES,
        .atomic_bytes = (uint32_t)disk->atomic_bytes,
        .record_base = world->disk_record_base,
        .lost_power = on_lost_power,
        .context = &world->disks[index],
    };
    world->disks[index].world = world;
    world->disks[index].index = index;
    world->disks[index].disk = disk_new(world->recorder, world->pages, m->machine,
                                        world_origin_of(world, disk->name), &options);
    if (scenario_boots_images(world->scenario)) {
        disk_spare_superblocks(world->disks[index].disk);
    }
    if (disk->machine.kind == SCENARIO_NODE) {
        rt_disks_add(m->side,
                     &(struct rt_disk_place){.name = disk->name, .disk = world->disks[index].disk});
    }
}

/* One page. The VM's witness is told, as of a write that was durable before anybody looked. */
static void fill_page(struct world *world, uint32_t vm, uint64_t at, const uint8_t *bytes)
{
    const struct scenario_vm_disk *disk = &world->scenario->vms[vm].disks[0];
    struct block_witness *witness = vm_world_witness(&world->vms, &world->vm_specs[vm], 0);
    struct disk_request request = {.op = DISK_WRITE,
                                   .fua = true,
                                   .sector = at / DISK_SECTOR_BYTES,
                                   .sectors = PAGE_BYTES / DISK_SECTOR_BYTES};
    uint64_t page;
    rope_init(&request.data);
    rope_push_bytes(&request.data, world->pages, bytes, PAGE_BYTES);
    uint64_t ticket = block_witness_begin(witness, &request);
    (void)block_witness_end(witness, ticket, &request, &page);
    const struct scenario_place place = scenario_place_of(world->scenario, disk);
    if (!place.holds_files) { /* a file comes with its volume */
        disk_fill(world->disks[place.disk].disk,
                  ((uint64_t)disk->start_bytes + at) / DISK_SECTOR_BYTES, &request.data);
    }
    rope_close(&request.data, world->pages);
}

/* A PC's first disk has what it boots from the beginning. Empty pages stay what they are. */
static void fill_boot_disk(struct world *world, uint32_t vm, const struct boot_file *image)
{
    struct image_reader content;
    uint8_t bytes[PAGE_BYTES];
    bool is_open = image_reader_open(&content, (struct sparse_file){image->bytes, image->length});
    SIM_ASSERT(is_open); /* boot_files_get has tried it */
    for (uint64_t at; image_reader_next(&content, &at, bytes);) {
        fill_page(world, vm, at, bytes);
    }
    image_reader_close(&content);
}

/* The data themselves come with world_fill_volumes. A replica gets them in some way of its own, and
 * is judged by its cuts. */
static void expect_used(struct world *world, uint32_t vm)
{
    uint32_t original = scenario_vm_original(world->scenario, vm);
    for (uint32_t i = 0; i < scenario_site_vm(world->scenario, vm)->disk_count; i++) {
        struct block_fill fill = used_data_of(world->scenario, original, i);
        if (fill.count > 0 && vm != original) {
            fill = (struct block_fill){.unknown = true};
        }
        if (fill.count > 0 || fill.unknown) {
            block_witness_reset(vm_world_witness(&world->vms, &world->vm_specs[vm], i), fill);
        }
    }
}

/* A replica may begin with a first copy, and nothing is known of it until it has a cut. */
static void expect_any_copy(struct world *world, uint32_t standby)
{
    const struct scenario_vm *vm = scenario_site_vm(world->scenario, standby);
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (vm->disks[i].replicate) {
            block_witness_begin_unknown(
                vm_world_witness(&world->vms, &world->vm_specs[standby], i));
        }
    }
}

static int by_name(const void *a, const void *b)
{
    const struct storage_volume *x = a, *y = b;
    return strcmp(x->name, y->name);
}

/* Where a node's storage service has the place, which is remote and within its reach. */
static uint32_t source_of(struct world *world, uint32_t node, struct scenario_place place)
{
    struct storage_settings *storage = &world->nodes[node].storage;
    uint32_t number = 0;
    while (strcmp(storage_source_name(storage, number), place.medium) != 0) {
        number++;
    }
    return number;
}

/* The places without a LUN that hold files, and that the node reaches. */
static void add_holders(struct world *world, uint32_t node)
{
    const struct scenario *scenario = world->scenario;
    struct storage_settings *storage = &world->nodes[node].storage;
    uint32_t count = 0;
    for (enum scenario_part_kind kind = 0; kind < SCENARIO_PART_KINDS; kind++) {
        count += scenario_is_place((struct scenario_part){kind, 0})
                     ? scenario_part_count(scenario, kind)
                     : 0;
    }
    struct storage_holder *holders = arena_alloc(&world->arena, count * sizeof *holders);
    for (struct scenario_part part = {0}; part.kind < SCENARIO_PART_KINDS; part.kind++) {
        for (part.index = 0;
             scenario_is_place(part) && part.index < scenario_part_count(scenario, part.kind);
             part.index++) {
            const struct scenario_place place = scenario_place(scenario, part);
            if (place.holds_files && place.lun == SIM_NONE &&
                scenario_reaches(scenario, node, part)) {
                holders[storage->holder_count++] = (struct storage_holder){
                    place.medium, scenario->nodes[node].cluster != SIM_NONE};
            }
        }
    }
    storage->holders = holders;
}

/* A disk of a VM as a volume of the node's storage service. False where the node does not reach it. */
bool world_fill_volume(struct world *world, uint32_t node, const struct scenario_vm *vm,
                       const struct scenario_vm_disk *disk, struct storage_volume *out)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_place place = scenario_place_of(scenario, disk);
    uint64_t first = (uint64_t)disk->start_bytes / DISK_SECTOR_BYTES;
    uint64_t sectors = (uint64_t)disk->takes_bytes / DISK_SECTOR_BYTES;
    *out = (struct storage_volume){.name = disk->name,
                                   .vm = vm->name,
                                   .kind = place.kind,
                                   .path = disk->path,
                                   .sectors = sectors,
                                   .vhd = disk_file_shape(disk).kind,
                                   .vhd_format = disk_file_shape(disk).format,
                                   .vhd_bytes = (uint64_t)disk->size_bytes};
    if (!scenario_reaches(scenario, node, disk->on)) {
        return false;
    }
    if (place.is_remote) {
        out->source = source_of(world, node, place);
        out->first_sector = first - ((uint64_t)place.start_bytes / DISK_SECTOR_BYTES);
        return true;
    }
    rt_disks_add(world->nodes[node].side,
                 &(struct rt_disk_place){.name = disk->name,
                                         .disk = world->disks[place.disk].disk,
                                         .first_sector = first,
                                         .sectors = sectors});
    out->disk = disk->name;
    return true;
}

/* All disks that VMs have within the node's reach: any VM on a LUN may come to it. */
static void add_volumes(struct world *world, uint32_t node)
{
    const struct scenario *scenario = world->scenario;
    struct storage_settings *storage = &world->nodes[node].storage;
    uint32_t count = 0, changing = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        changing += scenario->vms[i].layout != NULL;
        count += scenario->vms[i].disk_count * 2 + 4; /* copies, saved, journal, media, folder */
    }
    struct storage_volume *volumes = arena_alloc(&world->arena, count * sizeof *volumes);
    struct layout_settings *layouts = arena_alloc(&world->arena, changing * sizeof *layouts);
    storage->layouts = layouts;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = scenario_vm_on(scenario, i, node);
        if (vm->layout != NULL) {
            world_fill_layout(world, node, i, &layouts[storage->layout_count++],
                              &volumes[storage->volume_count]);
            storage->volume_count += vm->layout->part_count;
        }
        for (uint32_t j = 0; vm->layout == NULL && j < vm->disk_count; j++) {
            storage->volume_count +=
                world_fill_volume(world, node, vm, &vm->disks[j], &volumes[storage->volume_count]);
        }
        if (vm->replica.site_count > 0) {
            storage->volume_count +=
                vm->layout == NULL &&
                world_fill_volume(world, node, vm, &vm->journal, &volumes[storage->volume_count]);
            storage->volume_count +=
                world_replica_volumes(world, i, &volumes[storage->volume_count]);
        }
        if (vm->folder.name != NULL && !scenario_folder_moves(vm)) {
            storage->volume_count +=
                world_fill_volume(world, node, vm, &vm->folder, &volumes[storage->volume_count]);
        }
        if (vm->layout == NULL && scenario_place_of(scenario, &vm->saved).is_remote) {
            storage->volume_count +=
                world_fill_volume(world, node, vm, &vm->saved, &volumes[storage->volume_count]);
        }
    }
    if (storage->volume_count > 1) {
        qsort(volumes, storage->volume_count, sizeof *volumes, by_name);
    }
    storage->volumes = volumes;
}

void world_add_storage(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    if (scenario->disk_count == 0) {
        return;
    }
    vm_world_add_disks(&world->vms);
    world->disks = world_take(scenario->disk_count, sizeof *world->disks);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        rt_disks_attach(world->nodes[i].side);
    }
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        add_disk(world, i);
    }
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        expect_used(world, i);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].guest.boot.kind == SCENARIO_BOOT_DISK &&
            scenario->vms[i].from.folder == NULL) {
            fill_boot_disk(world, i, &world->boots[i].disk);
        }
    }
    for (uint32_t i = scenario->vm_count; i < scenario_site_vm_count(scenario); i++) {
        expect_any_copy(world, i);
    }
    world_add_sans(world);
    world_add_mirrors(world);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        add_holders(world, i);
        add_volumes(world, i);
    }
    world_add_lun_owners(world);
}

void world_free_disks(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const struct scenario_part *of = &scenario->disks[i]->machine;
        if (of->kind == machine.kind && of->index == machine.index &&
            world->disks[i].disk != NULL) {
            disk_free(world->disks[i].disk);
            world->disks[i].disk = NULL;
        }
    }
}
