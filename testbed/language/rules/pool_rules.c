/* testbed/language/rules/pool_rules.c - checks pools and mirrors, and lays them out. */
#include "testbed/language/rules/pool_rules.h"

#include "cluster/members/members.h"
#include "cluster/pool/pool_layout.h"
#include "testbed/language/loader.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_storage.h"

static uint32_t member_with(const struct scenario_cluster *cluster,
                            const struct scenario_disk *disk)
{
    return disk->machine.kind == SCENARIO_NODE ? scenario_member_of(cluster, disk->machine.index)
                                               : SIM_NONE;
}

/* Returns how many nodes have a drive in the pool. */
static uint32_t take_drives(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            struct diagnostics *diagnostics)
{
    const struct scenario_pool *pool = &cluster->pool;
    const struct source_place place = loader_place(pool->source, "disks");
    uint32_t members = 0;
    if (pool->disks.count > POOL_DRIVES_MAX) {
        diagnostics_error(diagnostics, place, "disks: these are %u drives; a pool has at most %u",
                          pool->disks.count, POOL_DRIVES_MAX);
    }
    for (uint32_t i = 0; i < pool->disks.count; i++) {
        struct scenario_disk *disk = scenario->disks[pool->disks.items[i].index];
        uint32_t member = member_with(cluster, disk);
        if (member == SIM_NONE) {
            diagnostics_error(diagnostics, place,
                              "disks: '%s' is in no node of '%s'; a drive belongs to one pool, "
                              "that of its node's cluster",
                              disk->name, cluster->name);
            break;
        }
        if (disk->space_bytes != QUANTITY_ABSENT && disk->space_bytes < disk->size_bytes) {
            diagnostics_error(diagnostics, loader_place(disk->source, "space"),
                              "space: '%s' is in a pool, whose drives are not thin", disk->name);
            break;
        }
        disk->is_pooled = true;
        disk->taken_bytes = disk->size_bytes;
        members |= 1U << member % MEMBERS_MAX;
    }
    return (uint32_t)__builtin_popcount(members);
}

static void check_mirror(const struct scenario_cluster *cluster, struct scenario_volume *volume,
                         uint32_t nodes, struct diagnostics *diagnostics)
{
    const struct source_place place = loader_place(volume->source, "mirror");
    if (cluster->pool.source == NULL) {
        diagnostics_error(diagnostics, place,
                          "mirror: '%s' has no `pool`; give it one, as in {disks: node*/disk*}",
                          cluster->name);
    } else if (volume->copies > nodes) {
        diagnostics_error(
            diagnostics, place,
            "mirror: %d copies need as many nodes with drives in the pool, and '%s' has %u",
            (int)volume->copies, cluster->name, nodes);
    }
    if (yaml_tree_get(volume->source, "size") == NULL) {
        diagnostics_error(diagnostics, place, "mirror: '%s' needs a `size`", volume->name);
    }
    /* An `extend-volume` may have asked for more. */
    volume->mirror_bytes =
        volume->size_bytes > volume->mirror_bytes ? volume->size_bytes : volume->mirror_bytes;
    volume->mirror_bytes -= volume->mirror_bytes % RT_PAGE_BYTES;
}

/* ---- the layout ---- */

static void add_drives(struct scenario *scenario, const struct scenario_cluster *cluster,
                       struct pool_layout *layout)
{
    const struct scenario_parts *disks = &cluster->pool.disks;
    layout->drives = arena_alloc(&scenario->arena, disks->count * sizeof *layout->drives);
    /* These are in the order of their nodes. */
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const struct scenario_disk *disk = scenario->disks[i];
        if (disk->is_pooled && member_with(cluster, disk) != SIM_NONE) {
            layout->drives[layout->drive_count++] =
                (struct pool_drive){.name = disk->name,
                                    .member = member_with(cluster, disk),
                                    .sectors = (uint64_t)disk->size_bytes / POOL_SECTOR_BYTES};
        }
    }
}

static bool add_mirrors(struct scenario *scenario, const struct scenario_cluster *cluster,
                        struct pool_layout *layout, struct diagnostics *diagnostics)
{
    uint64_t slabs = 0;
    layout->mirrors =
        arena_alloc(&scenario->arena, cluster->volume_count * sizeof *layout->mirrors);
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        if (volume->copies == QUANTITY_ABSENT) {
            continue;
        }
        struct pool_mirror *mirror = &layout->mirrors[layout->mirror_count++];
        *mirror =
            (struct pool_mirror){.name = volume->name,
                                 .volume = i,
                                 .copies = (uint32_t)volume->copies,
                                 .sectors = (uint64_t)volume->mirror_bytes / POOL_SECTOR_BYTES};
        slabs += pool_slab_count(layout, mirror);
        if (slabs > POOL_SLABS_MAX || pool_region_count(layout, mirror) > POOL_REGIONS_MAX) {
            const char *key = slabs > POOL_SLABS_MAX ? "slab" : "region";
            diagnostics_error(
                diagnostics, loader_place(cluster->pool.source, key),
                "%s: with '%s' there are more than %llu of them; make them larger", key,
                volume->name,
                (unsigned long long)(slabs > POOL_SLABS_MAX ? POOL_SLABS_MAX : POOL_REGIONS_MAX));
            return false;
        }
        mirror->table = arena_alloc(&scenario->arena, pool_slab_count(layout, mirror) *
                                                          mirror->copies * sizeof *mirror->table);
    }
    return true;
}

static void lay_out(struct scenario *scenario, struct scenario_cluster *cluster,
                    struct diagnostics *diagnostics)
{
    struct pool_layout *layout = arena_alloc(&scenario->arena, sizeof *layout);
    struct scenario_pool *pool = &cluster->pool;
    char wanted[QUANTITY_TEXT_BYTES], room[QUANTITY_TEXT_BYTES];
    uint64_t fitted = 0;
    if (scenario->divisor > 1 && pool->slab_bytes < pool->region_bytes) {
        pool->region_bytes = pool->slab_bytes; /* only the slab has been divided */
    }
    if (pool->slab_bytes < pool->region_bytes) {
        diagnostics_error(diagnostics, loader_place(pool->source, "slab"),
                          "slab: it is smaller than a `region`, which has %s",
                          quantity_print(QUANTITY_SIZE, pool->region_bytes, room));
        return;
    }
    layout->region_sectors = (uint64_t)pool->region_bytes / POOL_SECTOR_BYTES;
    layout->slab_sectors =
        (uint64_t)(pool->slab_bytes / pool->region_bytes) * layout->region_sectors;
    add_drives(scenario, cluster, layout);
    if (!add_mirrors(scenario, cluster, layout, diagnostics)) {
        return;
    }
    const struct pool_mirror *unfit = pool_lay_out(layout, &fitted);
    if (unfit != NULL) {
        const struct scenario_volume *volume = &cluster->volumes[unfit->volume];
        diagnostics_error(
            diagnostics, loader_place(volume->source, "size"),
            "'%s' has %s in %u copies, and the pool has room for only %s of that%s", volume->name,
            quantity_print(QUANTITY_SIZE, volume->mirror_bytes, wanted), unfit->copies,
            quantity_print(QUANTITY_SIZE,
                           (int64_t)(fitted * layout->slab_sectors * POOL_SECTOR_BYTES), room),
            fitted == 0 ? "; small drives need a smaller `slab`" : "");
        return;
    }
    cluster->pool.layout = layout->mirror_count > 0 ? layout : NULL;
}

/* False after an error of the schema. */
static bool are_values_known(const struct scenario *scenario,
                             const struct scenario_cluster *cluster)
{
    const struct scenario_pool *pool = &cluster->pool;
    bool known = pool->source != NULL && pool->slab_bytes > 0 && pool->region_bytes > 0 &&
                 cluster->nodes.count <= MEMBERS_MAX;
    for (uint32_t i = 0; i < pool->disks.count; i++) {
        known = known && scenario->disks[pool->disks.items[i].index]->size_bytes > 0;
    }
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        known = known && (cluster->volumes[i].copies == QUANTITY_ABSENT ||
                          cluster->volumes[i].size_bytes > 0);
    }
    return known;
}

void pool_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const uint64_t reports = diagnostics_reports(diagnostics);
        struct scenario_cluster *cluster = &scenario->clusters[i];
        uint32_t nodes = take_drives(scenario, cluster, diagnostics);
        bool are_drives_known =
            diagnostics_reports(diagnostics) == reports && cluster->pool.disks.count > 0;
        for (uint32_t k = 0; k < cluster->volume_count; k++) {
            if (cluster->volumes[k].copies != QUANTITY_ABSENT) {
                check_mirror(cluster, &cluster->volumes[k],
                             are_drives_known ? nodes : POOL_COPIES_MAX, diagnostics);
            }
        }
        if (are_drives_known && diagnostics_reports(diagnostics) == reports &&
            are_values_known(scenario, cluster)) {
            lay_out(scenario, cluster, diagnostics);
        }
    }
}
