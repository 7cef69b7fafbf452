/* testbed/world/world_mirrors.c - copies mirrors to and from their drives, and replaces drives. */
#include "testbed/world/world_mirrors.h"

#include "san/disk/disk_health.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_storage.h"
#include "testbed/world/node_services.h"

#include <string.h>

static void add_pool(struct world *world, const struct scenario_cluster *cluster)
{
    const struct pool_layout *layout = cluster->pool.layout;
    struct disk **drives =
        (struct disk **)arena_alloc(&world->arena, layout->drive_count * sizeof(struct disk *));
    uint8_t **touched =
        (uint8_t **)arena_alloc(&world->arena, layout->drive_count * sizeof(uint8_t *));
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        touched[i] = arena_alloc(&world->arena, (layout->drives[i].used_slots / 8) + 1);
        drives[i] = world->disks[scenario_find(world->scenario, layout->drives[i].name).index].disk;
    }
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        world->mirrors[cluster->first_volume + layout->mirrors[i].volume] = (struct world_mirror){
            .world = world,
            .layout = layout,
            .shape = &layout->mirrors[i],
            .drives = drives,
            .touched = touched,
            .current = drive_set_all(layout->drive_count),
            .named = drive_set_all(layout->drive_count),
            .admitted = arena_alloc(&world->arena, layout->drive_count * sizeof(uint64_t))};
    }
}

void world_add_mirrors(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    if (!scenario_has_mirrors(scenario)) {
        return;
    }
    world->mirrors = arena_alloc(&world->arena, scenario->volume_count * sizeof *world->mirrors);
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario->clusters[i].pool.layout != NULL) {
            add_pool(world, &scenario->clusters[i]);
        }
    }
}

struct world_mirror *world_mirror_of(const struct world *world, struct scenario_part place)
{
    bool is_mirror = world->mirrors != NULL && place.kind == SCENARIO_VOLUME &&
                     world->mirrors[place.index].layout != NULL;
    return is_mirror ? &world->mirrors[place.index] : NULL;
}

/* ---- content ---- */

static bool is_good(const struct world_mirror *mirror, uint32_t drive)
{
    return drive_set_has(&mirror->current, drive) && !drive_set_has(&mirror->replaced, drive);
}

/* The last, if none is. */
static uint32_t first_good(const struct world_mirror *mirror, const struct pool_copy *copies)
{
    uint32_t first = 0;
    while (first + 1 < mirror->shape->copies && !is_good(mirror, copies[first].drive)) {
        first++;
    }
    return first;
}

void world_mirror_spots(const struct world_mirror *mirror, uint64_t page,
                        struct world_spot out[POOL_COPIES_MAX])
{
    const uint64_t sector = page * POOL_PAGE_SECTORS;
    const struct pool_copy *copies = pool_copies_at(mirror->layout, mirror->shape, sector);
    const uint32_t count = mirror->shape->copies;
    const uint32_t first = first_good(mirror, copies);
    for (uint32_t i = 0; i < POOL_COPIES_MAX; i++) {
        const struct pool_copy copy = copies[(first + i) % count];
        out[i] = (struct world_spot){
            mirror->drives[copy.drive],
            pool_drive_sector(mirror->layout, copy, sector) / POOL_PAGE_SECTORS,
            (pool_slab_end(mirror->layout, mirror->shape, sector) - sector) / POOL_PAGE_SECTORS};
    }
}

static void write_labels(const struct world_mirror *mirror)
{
    uint8_t bytes[POOL_SECTOR_BYTES];
    for (uint32_t drive = 0; drive < mirror->layout->drive_count; drive++) {
        struct rope data;
        pool_label_encode(
            (struct pool_label){(uint32_t)(mirror->shape - mirror->layout->mirrors), drive, 0},
            bytes);
        rope_init(&data);
        rope_push_bytes(&data, mirror->world->pages, bytes, sizeof bytes);
        disk_fill(mirror->drives[drive], mirror->shape->label_sector, &data);
        rope_close(&data, mirror->world->pages);
    }
}

void world_fill_mirror(const struct world_mirror *mirror, const struct memory_disk *content)
{
    const uint64_t end = memory_disk_page_count(content);
    struct world_spot spots[POOL_COPIES_MAX];
    write_labels(mirror);
    for (uint64_t page = 0; page < end;) {
        if (!extent_map_has(&content->pages, page)) {
            page = extent_map_change(&content->pages, page, end);
            continue;
        }
        world_mirror_spots(mirror, page, spots);
        const uint64_t count = spots->pages < end - page ? spots->pages : end - page;
        struct extent_map part;
        extent_map_init(&part, mirror->world->pages);
        extent_map_copy(&part, 0, &content->pages, page, count);
        for (uint32_t i = 0; i < mirror->shape->copies; i++) {
            disk_fill_pages(spots[i].disk, spots[i].page, &part, count);
        }
        extent_map_close(&part);
        page += count;
    }
}

void world_copy_mirror(const struct world_mirror *mirror, struct memory_disk *out)
{
    const struct pool_layout *layout = mirror->layout;
    uint64_t next_used[POOL_DRIVES_MAX] = {0}; /* later slabs lie further on */
    memory_disk_init(out, mirror->world->pages, mirror->shape->sectors * POOL_SECTOR_BYTES);
    for (uint64_t sector = 0; sector < mirror->shape->sectors; sector += layout->slab_sectors) {
        const struct pool_copy *copies = pool_copies_at(layout, mirror->shape, sector);
        const struct pool_copy copy = copies[first_good(mirror, copies)];
        const uint64_t first = pool_drive_sector(layout, copy, sector) / POOL_PAGE_SECTORS;
        const uint64_t pages =
            (pool_slab_end(layout, mirror->shape, sector) - sector) / POOL_PAGE_SECTORS;
        if (next_used[copy.drive] < first) {
            next_used[copy.drive] = disk_next_used_page(mirror->drives[copy.drive], first);
        }
        if (next_used[copy.drive] < first + pages) {
            struct extent_map part;
            extent_map_init(&part, mirror->world->pages);
            disk_copy_pages(mirror->drives[copy.drive], first, pages, &part);
            extent_map_copy(&out->pages, sector / POOL_PAGE_SECTORS, &part, 0, pages);
            extent_map_close(&part);
        }
    }
}

/* ---- replacing a drive ---- */

/* SIM_NONE if the volume is no mirror in the pool of that disk. */
static uint32_t drive_of(const struct world_mirror *mirror, const struct disk *disk)
{
    for (uint32_t drive = 0; mirror->layout != NULL && drive < mirror->layout->drive_count;
         drive++) {
        if (mirror->drives[drive] == disk) {
            return drive;
        }
    }
    return SIM_NONE;
}

/* A repaired drive counts only when the database names it: the next coordinator knows no more. */
static bool can_be_relied_on(const struct world_mirror *mirror, uint32_t drive)
{
    return is_good(mirror, drive) && drive_set_has(&mirror->named, drive) &&
           !drive_set_has(&mirror->doubted, drive) && !drive_set_has(&mirror->missed, drive) &&
           disk_is_readable(mirror->drives[drive]);
}

const char *world_mirror_depending_on(const struct world *world, uint32_t disk)
{
    for (uint32_t i = 0; world->mirrors != NULL && i < world->scenario->volume_count; i++) {
        const struct world_mirror *mirror = &world->mirrors[i];
        const uint32_t pulled = drive_of(mirror, world->disks[disk].disk);
        struct drive_set others = {{0}};
        if (pulled == SIM_NONE || !is_good(mirror, pulled)) {
            continue;
        }
        for (uint32_t drive = 0; drive < mirror->layout->drive_count; drive++) {
            drive_set_put(&others, drive, drive != pulled && can_be_relied_on(mirror, drive));
        }
        if (!pool_covers(mirror->layout, mirror->shape, &others)) {
            return mirror->shape->name;
        }
    }
    return NULL;
}

void world_replace_drive(struct world *world, uint32_t disk)
{
    const struct scenario *scenario = world->scenario;
    uint32_t number = SIM_NONE;
    for (uint32_t i = 0; world->mirrors != NULL && i < scenario->volume_count; i++) {
        uint32_t drive = drive_of(&world->mirrors[i], world->disks[disk].disk);
        if (drive != SIM_NONE) {
            drive_set_put(&world->mirrors[i].replaced, drive, true);
            world->mirrors[i].admitted[drive] = 0;
            memset(world->mirrors[i].touched[drive], UINT8_MAX,
                   (world->mirrors[i].layout->drives[drive].used_slots / 8) + 1);
            number = drive;
        }
    }
    struct pool_service *pool =
        world_service(world_machine(world, scenario->disks[disk]->machine), &node_service_pool);
    if (pool != NULL) {
        pool_drive_replaced(pool, number);
    }
    disk_replace(world->disks[disk].disk);
}
