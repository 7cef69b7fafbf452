/* testbed/world/storage/world_backups.c - puts chains of backups together, and compares them with the truth. */
#include "testbed/world/storage/world_backups.h"

#include "language/hosts/scenario_clusters.h"
#include "language/rules/snapshot_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/services/service_snapshots.h"
#include "testbed/world/storage/vm_images.h"
#include "testbed/world/storage/world_volumes.h"

#define CHUNK_BYTES (BACKUP_CHUNK_SECTORS * DISK_SECTOR_BYTES)
#define CHUNK_PAGES (CHUNK_BYTES / PAGE_BYTES)
/* The golden ratio in 32 bits. Its multiples spread evenly, so each file has its share of them. */
#define GOLDEN_STEP UINT32_C(2654435769)

/* Consecutive chunks of a repository's disk. */
struct backup_space {
    struct backup_space *next;
    uint64_t first, count;
};

struct repository {
    uint64_t end;               /* The first chunk that was never used. */
    struct backup_space *freed; /* The free chunks before it. */
};

struct world_backups {
    struct world_backup *all;
    struct memory_disk *first_contents; /* One for each volume. */
    struct repository *repositories;    /* One for each disk. */
    struct memory_disk **first_images;  /* For each VM, its disks at the start, or NULL. */
    uint32_t id_count;
    sim_time added_at;
};

static void drop(struct memory_disk *disk)
{
    if (disk->bytes > 0) {
        memory_disk_close(disk);
    }
    *disk = (struct memory_disk){0};
}

/* Notes the first content of the VMs for which a backup from before the run may be assumed. */
static struct memory_disk **read_first_images(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    struct memory_disk **all = (struct memory_disk **)arena_alloc(
        &world->arena, scenario->vm_count * sizeof(struct memory_disk *));
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].folder.name != NULL &&
            snapshot_rules_backup_need(scenario, i) == VM_HAS_EARLIER_BACKUP) {
            all[i] = vm_images_read(world, i);
        }
    }
    return all;
}

void world_open_backups(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    struct world_backups *backups = arena_alloc(&world->arena, sizeof *backups);
    backups->first_contents = arena_alloc(&world->arena, scenario_file_system_count(scenario) *
                                                             sizeof *backups->first_contents);
    backups->repositories =
        arena_alloc(&world->arena, scenario->disk_count * sizeof *backups->repositories);
    for (uint32_t i = 0; i < scenario_file_system_count(scenario); i++) {
        const struct scenario_part volume = scenario_file_system_at(scenario, i);
        if (scenario_file_system(scenario, volume).tracks_changes) {
            world_copy_place(world, volume, &backups->first_contents[i]);
        }
    }
    backups->first_images = read_first_images(world);
    world->backups = backups;
}

void world_free_backups(struct world *world)
{
    if (world->backups == NULL) {
        return;
    }
    for (struct world_backup *each = world->backups->all; each != NULL; each = each->next) {
        world_backup_end(each, false);
    }
    for (uint32_t i = 0; i < scenario_file_system_count(world->scenario); i++) {
        drop(&world->backups->first_contents[i]);
    }
    for (uint32_t i = 0; i < world->scenario->vm_count; i++) {
        vm_images_close(world->backups->first_images[i], world->scenario->vms[i].disk_count);
    }
}

uint32_t world_backup_new_id(struct world *world)
{
    /* It is above the number of any item, and the same however many items a fork will add. */
    return (UINT32_C(1) << 30) + world->backups->id_count++;
}

struct world_backup *world_backup_begin(struct world *world, uint32_t id,
                                        struct scenario_part volume, uint32_t disk)
{
    struct world_backup *backup = arena_alloc(&world->arena, sizeof *backup);
    *backup = (struct world_backup){world->backups->all, world, id, volume, .disk = disk};
    world->backups->all = backup;
    if (disk != SIM_NONE) {
        memory_disk_init(&backup->sent, world->pages,
                         (uint64_t)world->scenario->disks[disk]->size_bytes);
    }
    return backup;
}

struct world_backup *world_backup_of(const struct world *world, uint32_t id)
{
    struct world_backup *each = world->backups->all;
    while (each != NULL && each->id != id) {
        each = each->next;
    }
    return each;
}

struct world_backup *world_backup_find_failed(const struct world *world, uint32_t disk)
{
    struct world_backup *each = world->backups->all;
    while (each != NULL && !(each->has_failed && each->disk == disk && each->space != NULL)) {
        each = each->next;
    }
    return each;
}

static bool is_same_chain(const struct world_backup *a, const struct world_backup *b)
{
    return scenario_same_part(a->volume, b->volume) && a->vm_disk == b->vm_disk &&
           a->disk == b->disk;
}

/* Returns the backup of the same chain that has succeeded last, or NULL. */
static struct world_backup *latest_of_chain(const struct world_backup *backup)
{
    struct world_backup *each = backup->world->backups->all;
    while (each != NULL && !(each->is_latest && is_same_chain(each, backup))) {
        each = each->next;
    }
    return each;
}

/* Returns what the volume held at the start of the run, or NULL if that is unknown. */
static const struct memory_disk *first_content_of(const struct world_backup *backup)
{
    const struct world *world = backup->world;
    const struct scenario_part volume = backup->volume;
    if (volume.kind != SCENARIO_VM) {
        return &world->backups
                    ->first_contents[scenario_file_system_number(world->scenario, volume)];
    }
    const struct memory_disk *disks = volume.index < world->scenario->vm_count
                                          ? world->backups->first_images[volume.index]
                                          : NULL;
    return disks != NULL ? &disks[backup->vm_disk] : NULL;
}

/* Takes the volume's first content as the base. It takes space in the repository once. */
static void assume_base(struct world_backup *backup)
{
    struct world_backups *backups = backup->world->backups;
    bool takes_space = backup->disk != SIM_NONE;
    for (const struct world_backup *each = backups->all; each != NULL; each = each->next) {
        takes_space &= !(each->assumes_base && is_same_chain(each, backup));
    }
    memory_disk_copy(&backup->image, first_content_of(backup));
    backup->base = BACKUP_FIRST_MARK;
    backup->assumes_base = true;
    if (takes_space) {
        backups->repositories[backup->disk].end +=
            memory_disk_used_bytes(&backup->image) / CHUNK_BYTES;
    }
}

const struct backup_mark *world_backup_find_base(struct world_backup *backup, int64_t changed_ppb)
{
    const struct world_backup *latest = latest_of_chain(backup);
    if (latest != NULL) {
        memory_disk_copy(&backup->image, &latest->image);
        backup->base = latest->mark;
    } else if (changed_ppb != QUANTITY_ABSENT && first_content_of(backup) != NULL) {
        assume_base(backup);
    } else {
        return NULL;
    }
    backup->changed_ppb = changed_ppb != QUANTITY_ABSENT ? changed_ppb : 0;
    /* The outdated chunks are really taken away, so that the comparison notices if one
     * is not copied. */
    for (uint64_t chunk = 0; backup->changed_ppb > 0 && chunk * CHUNK_BYTES < backup->image.bytes;
         chunk++) {
        if (world_backup_lacks(backup, chunk)) {
            world_backup_clear(backup, chunk);
        }
    }
    return &backup->base;
}

bool world_backup_lacks(const struct world_backup *backup, uint64_t chunk)
{
    const uint32_t position = (uint32_t)(chunk + 1) * GOLDEN_STEP;
    return (position * QUANTITY_WHOLE_PPB) >> 32 < backup->changed_ppb;
}

void world_backup_snapshot(struct world_backup *backup, const struct backup_snapshot *taken)
{
    if (backup->volume.kind != SCENARIO_VM) {
        world_copy_place(backup->world, backup->volume, &backup->truth);
    }
    if (!taken->is_incremental) {
        drop(&backup->image);
        memory_disk_init(&backup->image, backup->world->pages, backup->truth.bytes);
    }
    backup->image.bytes = backup->truth.bytes; /* The volume may have grown. */
    backup->mark = taken->mark;
}

void world_backup_clear(struct world_backup *backup, uint64_t chunk)
{
    extent_map_set(&backup->image.pages,
                   (struct extent){.first = chunk * CHUNK_PAGES, .count = CHUNK_PAGES});
}

/* Gives the backup a free chunk of its repository. Returns false if there is none. */
static bool take_chunk(struct world_backup *backup, uint64_t *out)
{
    struct repository *repository = &backup->world->backups->repositories[backup->disk];
    struct backup_space *freed = repository->freed;
    SIM_ASSERT(!backup->is_deleted);
    if (freed != NULL) {
        *out = freed->first++;
        freed->count--;
        repository->freed = freed->count > 0 ? freed : freed->next;
    } else if ((repository->end + 1) * CHUNK_BYTES <= backup->sent.bytes) {
        *out = repository->end++;
    } else {
        return false;
    }
    if (backup->space == NULL || backup->space->first + backup->space->count != *out) {
        struct backup_space *space = arena_alloc(&backup->world->arena, sizeof *space);
        *space = (struct backup_space){.next = backup->space, .first = *out};
        backup->space = space;
    }
    backup->space->count++;
    return true;
}

uint64_t world_backup_delete(struct world_backup *backup)
{
    struct repository *repository = &backup->world->backups->repositories[backup->disk];
    uint64_t chunks = 0;
    SIM_ASSERT(!backup->is_latest);
    backup->is_deleted = true;
    while (backup->space != NULL) {
        struct backup_space *space = backup->space;
        backup->space = space->next;
        space->next = repository->freed;
        repository->freed = space;
        chunks += space->count;
    }
    return chunks * CHUNK_BYTES;
}

enum rt_error world_backup_add(struct world_backup *backup, struct rt_disk_request *write)
{
    const enum rt_error err = world_write_backup(backup->world, &backup->image, write);
    backup->world->backups->added_at = sim_now(backup->world->sim);
    if (err != RT_OK || backup->disk == SIM_NONE) {
        return err;
    }
    uint64_t chunk = 0;
    if (!take_chunk(backup, &chunk)) {
        return RT_NO_SPACE;
    }
    write->sector = chunk * BACKUP_CHUNK_SECTORS;
    return world_write_backup(backup->world, &backup->sent, write);
}

sim_time world_backups_added_at(const struct world *world)
{
    return world->backups != NULL ? world->backups->added_at : 0;
}

bool world_backup_is_equal(const struct world_backup *backup)
{
    const uint64_t end = memory_disk_page_count(&backup->truth);
    return extent_map_difference(&backup->image.pages, &backup->truth.pages, end) == end;
}

bool world_backup_is_durable(const struct world_backup *backup)
{
    const struct world *world = backup->world;
    const uint64_t end = memory_disk_page_count(&backup->sent);
    for (uint64_t at = 0; at < end;) {
        const struct extent extent = extent_map_at(&backup->sent.pages, at, end);
        for (uint64_t i = 0; extent.shape != EXTENT_HOLE && i < extent.count; i++) {
            if (!page_equal(world->pages, extent_page(&extent, i),
                            disk_page_durable(world->disks[backup->disk].disk, at + i))) {
                return false;
            }
        }
        at += extent.count;
    }
    return true;
}

void world_backup_end(struct world_backup *backup, bool has_succeeded)
{
    struct world_backup *obsolete = has_succeeded ? latest_of_chain(backup) : backup;
    if (obsolete != NULL) {
        obsolete->is_latest = false;
        drop(&obsolete->image);
    }
    backup->is_latest = has_succeeded;
    drop(&backup->truth);
    drop(&backup->sent);
}
