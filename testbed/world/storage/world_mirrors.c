/* testbed/world/storage/world_mirrors.c - copies mirrors to and from their drives, and replaces drives. */
#include "testbed/world/storage/world_mirrors.h"

#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "san/disk/disk_health.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/stand_in.h"

#include <string.h>

static struct world_pool *new_pool(struct world *world, const struct scenario_cluster *cluster)
{
    const struct pool_layout *first = cluster->pool.layout;
    const size_t mirrors_bytes = first->mirror_count * sizeof *first->mirrors;
    struct world_pool *pool = arena_alloc(&world->arena, sizeof *pool);
    *pool = (struct world_pool){
        .world = world,
        .cluster = cluster,
        .layout = *first,
        .taken = (uint8_t **)arena_alloc(&world->arena, first->drive_count * sizeof(uint8_t *)),
        .said = arena_alloc(&world->arena, first->drive_count * sizeof *pool->said)};
    pool->layout.mirrors =
        memcpy(arena_alloc(&world->arena, mirrors_bytes), first->mirrors, mirrors_bytes);
    for (uint32_t i = 0; i < first->drive_count; i++) {
        const uint32_t used = first->drives[i].used_slots;
        pool->taken[i] = memset(arena_alloc(&world->arena, (pool_slot_limit(first, i) / 8) + 1),
                                UINT8_MAX, used / 8);
        pool->taken[i][used / 8] = (uint8_t)((1U << used % 8) - 1);
    }
    return pool;
}

static enum pool_drive_state *first_states(struct world *world, const struct pool_layout *layout)
{
    enum pool_drive_state *states =
        arena_alloc(&world->arena, layout->drive_count * sizeof *states);
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        states[i] =
            layout->drives[i].joins == POOL_FROM_START ? POOL_DRIVE_CURRENT : POOL_DRIVE_NOT_ADDED;
    }
    return states;
}

static void add_pool(struct world *world, const struct scenario_cluster *cluster)
{
    struct world_pool *pool = new_pool(world, cluster);
    const struct pool_layout *layout = &pool->layout;
    struct disk **drives =
        (struct disk **)arena_alloc(&world->arena, layout->drive_count * sizeof(struct disk *));
    uint8_t **touched =
        (uint8_t **)arena_alloc(&world->arena, layout->drive_count * sizeof(uint8_t *));
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        touched[i] = arena_alloc(&world->arena, (pool_slot_limit(layout, i) / 8) + 1);
        drives[i] = world->disks[scenario_find(world->scenario, layout->drives[i].name).index].disk;
    }
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        const size_t later = layout->mirrors[i].stripe == 0 ? layout->mirrors[i].last_stripe : 0;
        *world_pool_mirror(pool, i) = (struct world_mirror){
            .world = world,
            .layout = layout,
            .shape = &layout->mirrors[i],
            .later_stripes = arena_alloc(&world->arena, later * sizeof(struct world_mirror)),
            .drives = drives,
            .touched = touched,
            .pool = pool,
            .current = pool_first_drives(layout),
            .named = pool_first_drives(layout),
            .states = first_states(world, layout),
            .admitted =
                arena_alloc(&world->arena, layout->drive_count * sizeof(struct attachment))};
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

struct world_pool *world_pool_of(const struct world *world, uint32_t cluster)
{
    const struct scenario_cluster *own = &world->scenario->clusters[cluster];
    return world->mirrors != NULL && own->pool.layout != NULL
               ? world->mirrors[own->first_volume + own->pool.layout->mirrors[0].volume].pool
               : NULL;
}

struct world_mirror *world_pool_mirror(const struct world_pool *pool, uint32_t number)
{
    const struct pool_mirror *shape = &pool->layout.mirrors[number];
    return world_stripe(&pool->world->mirrors[pool->cluster->first_volume + shape->volume],
                        shape->stripe);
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

/* Returns the index of the first copy on a current drive that was not replaced, or of the last
 * copy if there is none. */
static uint32_t first_good(const struct world_mirror *mirror, const struct pool_copy *copies)
{
    uint32_t first = 0;
    while (first + 1 < mirror->shape->copies && !is_good(mirror, copies[first].drive)) {
        first++;
    }
    return first;
}

/* Works like world_mirror_spots for a sector of one stripe. */
static void find_spots(const struct world_mirror *mirror, uint64_t sector,
                       struct world_spot out[POOL_COPIES_MAX])
{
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

void world_mirror_spots(const struct world_mirror *mirror, uint64_t page,
                        struct world_spot out[POOL_COPIES_MAX])
{
    const struct pool_striped at =
        pool_find_stripe(mirror->layout, mirror->shape, page * POOL_PAGE_SECTORS);
    find_spots(world_stripe(mirror, at.stripe), at.sector, out);
}

uint64_t world_count_mirror_data(void *context, uint32_t mirror, uint64_t first, uint64_t end)
{
    struct world_spot spots[POOL_COPIES_MAX];
    find_spots(world_pool_mirror(context, mirror), first / POOL_PAGE_SECTORS * POOL_PAGE_SECTORS,
               spots);
    return disk_count_used_pages(spots->disk, spots->page, (end - first) / POOL_PAGE_SECTORS) *
           POOL_PAGE_SECTORS;
}

/* Writes the mirror's initial label directly to each drive that is in the pool from the start. */
static void write_labels(const struct world_mirror *mirror)
{
    uint8_t bytes[POOL_SECTOR_BYTES];
    for (uint32_t drive = 0; drive < mirror->layout->drive_count; drive++) {
        struct rope data;
        if (mirror->layout->drives[drive].joins != POOL_FROM_START) {
            continue;
        }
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
    for (uint32_t i = 0; i <= mirror->shape->last_stripe; i++) {
        write_labels(world_stripe(mirror, i));
    }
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
    /* A cache per drive, valid until copies move: later slabs are at higher offsets. */
    uint64_t next_used[POOL_DRIVES_MAX] = {0};
    const uint64_t sectors = pool_volume_sectors(mirror->shape);
    bool have_moved = false;
    for (uint32_t i = 0; i <= mirror->shape->last_stripe; i++) {
        have_moved |= world_stripe(mirror, i)->has_own_table;
    }

    memory_disk_init(out, mirror->world->pages, sectors * POOL_SECTOR_BYTES);
    for (uint64_t sector = 0; sector < sectors; sector += layout->slab_sectors) {
        const struct pool_striped at = pool_find_stripe(layout, mirror->shape, sector);
        const struct world_mirror *stripe = world_stripe(mirror, at.stripe);
        const struct pool_copy *copies = pool_copies_at(layout, stripe->shape, at.sector);
        const struct pool_copy copy = copies[first_good(stripe, copies)];
        const uint64_t first = pool_drive_sector(layout, copy, at.sector) / POOL_PAGE_SECTORS;
        const uint64_t pages =
            (pool_slab_end(layout, stripe->shape, at.sector) - at.sector) / POOL_PAGE_SECTORS;
        if (next_used[copy.drive] < first || have_moved) {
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

/* Returns the pool that has the disk, and sets `*drive` to its number there. Returns NULL if no
 * mirror uses that pool. */
static struct world_pool *find_drive(const struct world *world, uint32_t disk, uint32_t *drive)
{
    for (uint32_t i = 0; i < world->scenario->cluster_count; i++) {
        struct world_pool *pool = world_pool_of(world, i);
        for (uint32_t k = 0; pool != NULL && k < pool->layout.drive_count; k++) {
            if (world_pool_mirror(pool, 0)->drives[k] == world->disks[disk].disk) {
                *drive = k;
                return pool;
            }
        }
    }
    return NULL;
}

struct spare_question {
    uint32_t mirror, drive;
    struct drive_set suspect;
    enum pool_answer answer;
};

static void ask_pool(struct world_machine *node, void *data)
{
    const struct pool_service *pool = world_service(node, &node_service_pool);
    struct spare_question *question = data;
    if (pool != NULL) {
        question->answer =
            pool_can_spare(pool, question->mirror, question->drive, &question->suspect);
    }
}

/* Asks a mirror's coordinator whether it can do without the drive. The question lists the failed
 * and the new drives, because an administrator at the rack sees them even before the pool does. */
static enum pool_answer ask_coordinator(const struct world_mirror *mirror, uint32_t drive)
{
    const struct world *world = mirror->world;
    const struct scenario_parts *nodes = &mirror->pool->cluster->nodes;
    struct spare_question question = {.mirror = (uint32_t)(mirror->shape - mirror->layout->mirrors),
                                      .drive = drive,
                                      .suspect = mirror->replaced};
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        if (!disk_is_readable(mirror->drives[i])) {
            drive_set_put(&question.suspect, i, true);
        }
    }
    for (uint32_t i = 0; i < nodes->count && question.answer == POOL_CANNOT_TELL; i++) {
        if (scenario_pool_is_ceph(&mirror->pool->cluster->pool)
                ? (mirror->pool->with_quorum >> i & 1) != 0
                : world_has_quorum(world, nodes->items[i].index)) {
            (void)world_ask(world, nodes->items[i].index, ask_pool, &question, sizeof question);
        }
    }
    return question.answer;
}

enum pool_answer world_ask_to_spare(const struct world *world, uint32_t disk, const char **volume)
{
    enum pool_answer all = POOL_SPARES_DRIVE;
    uint32_t drive = SIM_NONE;
    const struct world_pool *pool = find_drive(world, disk, &drive);
    for (uint32_t i = 0; pool != NULL && i < pool->layout.mirror_count && all != POOL_NEEDS_DRIVE;
         i++) {
        const struct world_mirror *mirror = world_pool_mirror(pool, i);
        enum pool_answer answer = drive_set_has(&mirror->replaced, drive)
                                      ? POOL_SPARES_DRIVE
                                      : ask_coordinator(mirror, drive);
        if (answer != POOL_SPARES_DRIVE) {
            all = answer;
            *volume = mirror->shape->name;
        }
    }
    return all;
}

void world_replace_drive(struct world *world, uint32_t disk, bool is_granted)
{
    const struct scenario *scenario = world->scenario;
    uint32_t number = SIM_NONE;
    const struct world_pool *owner = find_drive(world, disk, &number);
    for (uint32_t i = 0; owner != NULL && i < owner->layout.mirror_count; i++) {
        struct world_mirror *mirror = world_pool_mirror(owner, i);
        if (is_granted) {
            mirror_witness_pull(mirror, number);
        }
        drive_set_put(&mirror->replaced, number, true);
        mirror->admitted[number] = (struct attachment){0};
        memset(mirror->touched[number], UINT8_MAX,
               (pool_slot_limit(mirror->layout, number) / 8) + 1);
    }
    struct pool_service *pool =
        world_service(world_machine(world, scenario->disks[disk]->machine), &node_service_pool);
    if (pool != NULL) {
        pool_drive_replaced(pool, number);
    }
    disk_replace(world->disks[disk].disk);
}
