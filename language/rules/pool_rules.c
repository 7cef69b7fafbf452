/* language/rules/pool_rules.c - checks pools and mirrors, and lays them out. */
#include "language/rules/pool_rules.h"

#include "base/follow_on_errors.h"
#include "base/report_text.h"
#include "cluster/members/members.h"
#include "cluster/pool/ceph.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/storage/scenario_storage.h"
#include "rt/narrow.h"
#include "sim/basics.h"

#include <string.h>

#define CEPH_MONITORS    3U
#define CEPH_MIN_SIZE    2
#define CEPH_DOWN_OUT_NS (600 * SIM_S)
#define CEPH_PAUSE_NS    (8760 * QUANTITY_HOUR_NS) /* A guest's request waits without a limit. */

static uint32_t member_with(const struct scenario_cluster *cluster,
                            const struct scenario_disk *disk)
{
    return disk->machine.kind == SCENARIO_NODE ? scenario_member_of(cluster, disk->machine.index)
                                               : SIM_NONE;
}

/* Returns whether `disks` contains the disk with this index. */
static bool lists(const struct scenario_parts *disks, uint32_t disk)
{
    for (uint32_t i = 0; i < disks->count; i++) {
        if (disks->items[i].index == disk) {
            return true;
        }
    }
    return false;
}

/* Returns the name of a member's fault domain, or NULL if the member is in none. */
static const char *domain_name(const struct scenario *scenario,
                               const struct scenario_cluster *cluster, uint32_t member)
{
    const struct scenario_part node = cluster->nodes.items[member];
    const uint32_t site = scenario_site_holding(scenario, node);
    switch (cluster->pool.fault_domain) {
    case SCENARIO_DOMAIN_RACK:
        return scenario->nodes[node.index].rack;
    case SCENARIO_DOMAIN_SITE:
        return site != SIM_NONE ? scenario->sites[site].name : NULL;
    default:
        return scenario->nodes[node.index].name;
    }
}

/* Returns the number of a member's fault domain, which is the number of the first member in that
 * domain. */
static uint32_t domain_of(const struct scenario *scenario, const struct scenario_cluster *cluster,
                          uint32_t member)
{
    const char *own = domain_name(scenario, cluster, member);
    for (uint32_t i = 0; i < member && own != NULL; i++) {
        const char *other = domain_name(scenario, cluster, i);
        if (other != NULL && strcmp(own, other) == 0) {
            return i;
        }
    }
    return member;
}

/* Checks that each node with pooled drives has a rack or site as its fault domain, and that the
 * pool's initial drives are not all in one domain. */
static void check_domains(const struct scenario *scenario, const struct scenario_cluster *cluster,
                          struct diagnostics *diagnostics)
{
    const struct scenario_pool *pool = &cluster->pool;
    const struct source_place place = loader_place(pool->source, "fault-domain");
    const bool by_rack = pool->fault_domain == SCENARIO_DOMAIN_RACK;
    member_set domains = 0;
    for (uint32_t i = 0; i < pool->disks.count; i++) {
        const uint32_t disk = pool->disks.items[i].index,
                       member = member_with(cluster, scenario->disks[disk]);
        if (domain_name(scenario, cluster, member) == NULL) {
            diagnostics_error(diagnostics, place,
                              "fault-domain: '%s' has drives in the pool, so %s",
                              scenario_part_name(scenario, cluster->nodes.items[member]),
                              by_rack ? "give it a `rack`" : "put it into one of the `sites`");
            return;
        }
        domains |= (member_set)!lists(&pool->added_later, disk)
                   << domain_of(scenario, cluster, member) % MEMBERS_MAX;
    }
    if (member_set_size(domains) == 1) {
        diagnostics_error(diagnostics, place,
                          "fault-domain: all drives that the pool begins with are in one %s",
                          by_rack ? "rack" : "site");
    }
}

/* Checks the pool's drives and marks them as pooled. Returns how many nodes have a drive in the
 * pool from the start. */
static uint32_t take_drives(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            struct diagnostics *diagnostics)
{
    const struct scenario_pool *pool = &cluster->pool;
    const struct source_place place = loader_place(pool->source, "disks");
    member_set members = 0;
    if (pool->disks.count > POOL_DRIVES_MAX) {
        diagnostics_error(diagnostics, place, "disks: these are %u drives; a pool has at most %u",
                          pool->disks.count, POOL_DRIVES_MAX);
    }

    for (uint32_t i = 0; i < pool->disks.count; i++) {
        struct scenario_disk *disk = scenario->disks[pool->disks.items[i].index];
        uint32_t member = member_with(cluster, disk);
        if (member == SIM_NONE) {
            diagnostics_unconnected(
                diagnostics, place,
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
        members |= (member_set)!lists(&pool->added_later, pool->disks.items[i].index)
                   << member % MEMBERS_MAX;
    }

    for (uint32_t i = 0; i < pool->added_later.count; i++) {
        if (!lists(&pool->disks, pool->added_later.items[i].index)) {
            diagnostics_error(diagnostics, loader_place(pool->source, "added-later"),
                              "added-later: name '%s' under `disks`, too",
                              scenario_part_name(scenario, pool->added_later.items[i]));
            break;
        }
    }
    return member_set_size(members);
}

/* Checks that a mirror has a pool, a `size`, and no more copies than the `nodes` that have pooled
 * drives. Also raises `mirror_bytes` to that size, and rounds it down to whole pages. */
static void check_mirror(const struct scenario_cluster *cluster, struct scenario_volume *volume,
                         uint32_t nodes, struct diagnostics *diagnostics)
{
    const struct source_place place = loader_place(volume->source, "mirror");
    if (cluster->pool.source == NULL) {
        diagnostics_error(diagnostics, place,
                          "mirror: '%s' has no `pool`; give it one, as in {disks: node*/disk*}",
                          cluster->name);
    } else if (volume->copies > nodes) {
        diagnostics_unconnected(
            diagnostics, place,
            "mirror: %d copies need as many nodes with drives in the pool, and '%s' has %u",
            (int)volume->copies, cluster->name, nodes);
    }
    if (yaml_tree_get(volume->source, "size") == NULL) {
        diagnostics_error(diagnostics, place, "mirror: '%s' needs a `size`", volume->name);
    }
    /* An `extend-volume` may have asked for more. */
    volume->mirror_bytes = max_i64(volume->mirror_bytes, volume->size_bytes);
    volume->mirror_bytes -= volume->mirror_bytes % RT_PAGE_BYTES;
}

/* ---- Ceph ---- */

/* Returns a bit for each member with one of the `disks` that is in the pool from the start. */
static member_set hosts_with(const struct scenario *scenario,
                             const struct scenario_cluster *cluster,
                             const struct scenario_parts *disks)
{
    member_set hosts = 0;
    for (uint32_t i = 0; i < disks->count; i++) {
        const uint32_t member = member_with(cluster, scenario->disks[disks->items[i].index]);
        if (member < MEMBERS_MAX && !lists(&cluster->pool.added_later, disks->items[i].index)) {
            hosts |= member_set_of(member);
        }
    }
    return hosts;
}

/* Derives how long hosts stay silent (ceph.h R9). Ceph works only with a quorum of monitors, so at
 * least those of them that have OSDs report. */
static void derive_silences(struct scenario_ceph *ceph, member_set osd_hosts)
{
    const int64_t others = (int64_t)member_set_size(osd_hosts) - 1;
    const int64_t quorum = (member_set_size(ceph->monitor_set) / 2) + 1;
    const int64_t fewest = quorum - member_set_size(ceph->monitor_set & ~osd_hosts);
    ceph->silence_ns = ceph_time_until_down(ceph->grace_ns, ceph->reporters, others);
    ceph->longest_silence_ns =
        ceph_time_until_down(ceph->grace_ns, ceph->reporters, min_i64(fewest, others));
}

/* Checks the network and the monitors of a pool that is Ceph, and fills in Ceph's defaults. */
static void complete_ceph(const struct scenario *scenario, struct scenario_cluster *cluster,
                          struct diagnostics *diagnostics)
{
    struct scenario_ceph *ceph = &cluster->pool.ceph;
    for (uint32_t i = 0; i < cluster->nodes.count && ceph->network != SIM_NONE; i++) {
        const struct scenario_node *node = &scenario->nodes[cluster->nodes.items[i].index];
        if (scenario_nic_towards(scenario, &node->nics, ceph->network) != ceph->network) {
            diagnostics_unconnected(diagnostics, loader_place(ceph->source, "network"),
                                    "network: '%s' needs a NIC on '%s' to reach Ceph", node->name,
                                    scenario->networks[ceph->network].name);
            break;
        }
    }

    for (uint32_t i = 0; i < ceph->monitors.count; i++) {
        const uint32_t member = scenario_member_of(cluster, ceph->monitors.items[i].index);
        if (member == SIM_NONE) {
            diagnostics_unconnected(diagnostics, loader_place(ceph->source, "monitors"),
                                    "monitors: '%s' is not a node of '%s'",
                                    scenario_part_name(scenario, ceph->monitors.items[i]),
                                    cluster->name);
            break;
        }
        ceph->monitor_set |= member_set_of(member);
    }
    if (ceph->monitors.count == 0) {
        const uint32_t nodes = cluster->nodes.count;
        ceph->monitor_set = member_set_below((nodes < CEPH_MONITORS ? nodes : CEPH_MONITORS));
    }

    derive_silences(ceph, hosts_with(scenario, cluster, &cluster->pool.disks));

    if (yaml_tree_get(cluster->pool.source, "retire-after") == NULL) {
        cluster->pool.retire_after_ns = CEPH_DOWN_OUT_NS;
    }
}

/* Checks a volume's `min-size`, and gives a mirror on Ceph its defaults. */
static void complete_min_size(const struct scenario_cluster *cluster,
                              struct scenario_volume *volume, struct diagnostics *diagnostics)
{
    const bool is_given = volume->min_size > 0;
    if (!scenario_pool_is_ceph(&cluster->pool) || volume->copies == QUANTITY_ABSENT) {
        if (is_given) {
            diagnostics_error(diagnostics, loader_place(volume->source, "min-size"),
                              "min-size: it is for a `mirror` in a pool that has `ceph`");
        }
        return;
    }

    if (is_given && volume->min_size > volume->copies) {
        diagnostics_error(diagnostics, loader_place(volume->source, "min-size"),
                          "min-size: '%s' has only %d copies", volume->name, (int)volume->copies);
    }
    if (!is_given) {
        volume->min_size = CEPH_MIN_SIZE;
    }
    if (yaml_tree_get(volume->source, "pause-after") == NULL) {
        volume->pause_after_ns = CEPH_PAUSE_NS;
    }
}

/* Checks that a volume's `disks` are OSDs of its pool, in enough hosts for its copies. */
static void check_own_disks(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            const struct scenario_volume *volume, struct diagnostics *diagnostics)
{
    if (volume->disks.count == 0) {
        return;
    }
    const struct source_place place = loader_place(volume->source, "disks");
    if (!scenario_pool_is_ceph(&cluster->pool) || volume->copies == QUANTITY_ABSENT) {
        diagnostics_error(diagnostics, place,
                          "disks: it is for a `mirror` in a pool that has `ceph`");
        return;
    }

    for (uint32_t i = 0; i < volume->disks.count; i++) {
        if (!lists(&cluster->pool.disks, volume->disks.items[i].index)) {
            diagnostics_error(diagnostics, place, "disks: '%s' is not in the pool of '%s'",
                              scenario_part_name(scenario, volume->disks.items[i]), cluster->name);
            return;
        }
    }
    const uint32_t hosts = member_set_size(hosts_with(scenario, cluster, &volume->disks));
    if (hosts < volume->copies) {
        diagnostics_error(diagnostics, place,
                          "disks: %d copies need as many nodes, and these drives are in %u",
                          (int)volume->copies, hosts);
    }
}

/* ---- the layout ---- */

/* Lists the cluster's pooled drives in the layout. With `awaits_nodes`, the drives of nodes that
 * join later enter the pool only with their node. */
static void add_drives(struct scenario *scenario, const struct scenario_cluster *cluster,
                       struct pool_layout *layout, bool awaits_nodes)
{
    const struct scenario_parts *disks = &cluster->pool.disks;
    layout->drives = arena_alloc(&scenario->arena, disks->count * sizeof *layout->drives);
    /* scenario->disks is sorted by node, so the drives will be too. */
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const struct scenario_disk *disk = scenario->disks[i];
        if (disk->is_pooled && member_with(cluster, disk) != SIM_NONE) {
            struct pool_drive *drive = &layout->drives[layout->drive_count++];
            *drive = (struct pool_drive){.name = disk->name,
                                         .member = member_with(cluster, disk),
                                         .sectors = (uint64_t)disk->size_bytes / POOL_SECTOR_BYTES};
            drive->domain = domain_of(scenario, cluster, drive->member);
            if (lists(&cluster->pool.added_later, i)) {
                drive->joins = POOL_BY_ORDER;
            } else if (awaits_nodes &&
                       scenario_lists_node(&cluster->joins_later, disk->machine.index)) {
                drive->joins = POOL_WITH_NODE;
            }
        }
    }
}

/* Returns the drives of the layout that a volume's `disks` leave out. */
static struct drive_set barred_drives(const struct scenario *scenario,
                                      const struct pool_layout *layout,
                                      const struct scenario_volume *volume)
{
    struct drive_set barred = {{0}};
    for (uint32_t i = 0; i < layout->drive_count && volume->disks.count > 0; i++) {
        drive_set_put(
            &barred, i,
            !lists(&volume->disks, scenario_find(scenario, layout->drives[i].name).index));
    }
    return barred;
}

/* Returns a bit for each member that has drives for the mirror from the start. */
static member_set first_hosts(const struct pool_layout *layout, const struct pool_mirror *mirror)
{
    member_set hosts = 0;
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        if (layout->drives[i].joins == POOL_FROM_START && !drive_set_has(&mirror->barred, i)) {
            hosts |= member_set_of(layout->drives[i].member);
        }
    }
    return hosts;
}

/* Adds a volume to the layout: as one mirror, or in Ceph as a stripe for each host. */
static void add_stripes(struct scenario *scenario, const struct scenario_cluster *cluster,
                        struct pool_layout *layout, const struct pool_mirror *whole)
{
    const uint64_t slabs = pool_slab_count(layout, whole);
    member_set homes = scenario_pool_is_ceph(&cluster->pool) ? first_hosts(layout, whole) : 0;
    const int64_t room = min_i64((int64_t)slabs, POOL_MIRRORS_MAX / cluster->volume_count);
    const uint32_t count = (uint32_t)max_i64(1, min_i64(member_set_size(homes), room));

    for (uint32_t i = 0; i < count; i++, homes &= homes - 1) {
        struct pool_mirror *mirror = &layout->mirrors[layout->mirror_count++];
        const uint64_t own = (slabs + count - 1 - i) / count;
        *mirror = *whole;
        mirror->stripe = i;
        mirror->last_stripe = count - 1;
        mirror->home = homes != 0 ? member_set_first(homes) : 0;
        mirror->sectors = (slabs - 1) % count == i
                              ? whole->sectors - ((slabs - own) * layout->slab_sectors)
                              : own * layout->slab_sectors;
        mirror->table =
            arena_alloc(&scenario->arena, to_size(own * mirror->copies * sizeof *mirror->table));
    }
}

/* Lists the cluster's mirrors in the layout and allocates their slab tables. Returns false after
 * reporting too many slabs or regions. */
static bool add_mirrors(struct scenario *scenario, const struct scenario_cluster *cluster,
                        struct pool_layout *layout, struct diagnostics *diagnostics)
{
    const size_t stripes = scenario_pool_is_ceph(&cluster->pool) ? MEMBERS_MAX : 1;
    uint64_t slabs = 0;
    layout->mirrors =
        arena_alloc(&scenario->arena, cluster->volume_count * stripes * sizeof *layout->mirrors);
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        if (volume->copies == QUANTITY_ABSENT) {
            continue;
        }

        const struct pool_mirror whole = {
            .name = volume->name,
            .volume = i,
            .copies = (uint32_t)volume->copies,
            .min_size = scenario_volume_is_on_ceph(volume) ? (uint32_t)volume->min_size : 0,
            .barred = barred_drives(scenario, layout, volume),
            .sectors = (uint64_t)volume->mirror_bytes / POOL_SECTOR_BYTES};

        slabs += pool_slab_count(layout, &whole);
        if (slabs > POOL_SLABS_MAX || pool_region_count(layout, &whole) > POOL_REGIONS_MAX) {
            const char *key = slabs > POOL_SLABS_MAX ? "slab" : "region";
            diagnostics_error(
                diagnostics, loader_place(cluster->pool.source, key),
                "%s: with '%s' there are more than %llu of them; make them larger", key,
                volume->name,
                (unsigned long long)(slabs > POOL_SLABS_MAX ? POOL_SLABS_MAX : POOL_REGIONS_MAX));
            return false;
        }
        add_stripes(scenario, cluster, layout, &whole);
    }
    return true;
}

/* Reports that a mirror does not fit into its pool, which has room for only `room_bytes` of it. */
static void report_unfit(const struct scenario *scenario, const struct scenario_cluster *cluster,
                         const struct pool_mirror *unfit, uint64_t room_bytes,
                         struct diagnostics *diagnostics)
{
    const struct scenario_volume *volume = &cluster->volumes[unfit->volume];
    const char *advice = cluster->pool.fault_domain == SCENARIO_DOMAIN_NODE
                             ? "; small drives need a smaller `slab`"
                             : "; each fault domain needs a node for each copy that it gets";
    char wanted[REPORT_FIGURE_BYTES], room[REPORT_FIGURE_BYTES];
    diagnostics_error(
        diagnostics, loader_place(volume->source, "size"),
        "'%s' has %s in %u copies, and the pool has room for only %s of that%s", volume->name,
        report_size((uint64_t)(volume->mirror_bytes * scenario->divisor), wanted), unfit->copies,
        report_size(room_bytes * (uint64_t)scenario->divisor, room), room_bytes == 0 ? advice : "");
}

/* Returns a layout that has only the pool's sizes. A `region` that is too large for one request
 * becomes a group of smaller regions. */
static struct pool_layout empty_layout(const struct scenario_pool *pool)
{
    const bool has_groups = pool->region_bytes > POOL_REGION_BYTES_MAX || pool->is_region_divided;
    const int64_t region_bytes = has_groups ? POOL_GROUPED_REGION_BYTES : pool->region_bytes;
    const int64_t unit_bytes = pool->region_bytes / region_bytes * region_bytes;
    return (struct pool_layout){
        .region_sectors = (uint64_t)region_bytes / POOL_SECTOR_BYTES,
        .group_sectors = has_groups ? (uint64_t)unit_bytes / POOL_SECTOR_BYTES : 0,
        .slab_sectors = (uint64_t)(pool->slab_bytes / unit_bytes * unit_bytes) / POOL_SECTOR_BYTES};
}

/* The ways to lay out a pool, the best first. Nodes that join later get copies from the start only if the
 * other nodes cannot hold all copies. Likewise, Ceph does without its weights, and then without a copy on the
 * home of each stripe, only for lack of room. */
static const struct attempt {
    bool awaits_nodes, by_weight, fills_homes;
} attempts[] = {{true, true, true},  {true, false, true},  {true, false, false},
                {false, true, true}, {false, false, true}, {false, false, false}};

/* Assigns the slabs of the cluster's mirrors to drives, and stores the result in `pool.layout`.
 * That stays NULL after an error, or if there are no mirrors. */
static void lay_out(struct scenario *scenario, struct scenario_cluster *cluster,
                    struct diagnostics *diagnostics)
{
    struct pool_layout *layout = arena_alloc(&scenario->arena, sizeof *layout);
    struct scenario_pool *pool = &cluster->pool;
    char room[QUANTITY_TEXT_BYTES];
    uint64_t fitted = 0;

    if (pool->slab_bytes < pool->region_bytes && yaml_tree_get(pool->source, "slab") == NULL) {
        diagnostics_error(diagnostics, loader_place(pool->source, "region"),
                          "region: it is larger than a `slab`, which has %s",
                          quantity_print(QUANTITY_SIZE, pool->slab_bytes, room));
        return;
    }
    if (pool->slab_bytes < pool->region_bytes) {
        diagnostics_error(diagnostics, loader_place(pool->source, "slab"),
                          "slab: it is smaller than a `region`, which has %s",
                          quantity_print(QUANTITY_SIZE, pool->region_bytes, room));
        return;
    }

    const struct pool_mirror *unfit = NULL;
    for (size_t i = 0; i < ARRAY_LENGTH(attempts); i++) {
        if ((attempts[i].awaits_nodes && cluster->joins_later.count == 0) ||
            (attempts[i].fills_homes && !scenario_pool_is_ceph(pool))) {
            continue;
        }
        *layout = empty_layout(pool);
        layout->by_weight = attempts[i].by_weight;
        layout->fills_homes = attempts[i].fills_homes;
        add_drives(scenario, cluster, layout, attempts[i].awaits_nodes);
        if (!add_mirrors(scenario, cluster, layout, diagnostics)) {
            return;
        }
        unfit = pool_lay_out(layout, &fitted);
        if (unfit == NULL) {
            break;
        }
    }

    if (unfit != NULL) {
        report_unfit(scenario, cluster, unfit, fitted * layout->slab_sectors * POOL_SECTOR_BYTES,
                     diagnostics);
        return;
    }
    cluster->pool.layout = layout->mirror_count > 0 ? layout : NULL;
}

/* Returns whether all sizes that the layout needs are valid. They may not be after a schema
 * error. */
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
        if (are_drives_known && cluster->pool.fault_domain != SCENARIO_DOMAIN_NODE) {
            check_domains(scenario, cluster, diagnostics);
        }
        if (scenario_pool_is_ceph(&cluster->pool)) {
            complete_ceph(scenario, cluster, diagnostics);
        }
        for (uint32_t k = 0; k < cluster->volume_count; k++) {
            complete_min_size(cluster, &cluster->volumes[k], diagnostics);
            check_own_disks(scenario, cluster, &cluster->volumes[k], diagnostics);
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
