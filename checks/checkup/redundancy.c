/* checks/checkup/redundancy.c - requires that mirrors rebuild, and that paths are used again (K8). */
#include "checks/checkup/requirements.h"

#include "checks/checkup/ordered.h"
#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/spare/lasting_faults.h"
#include "checks/spare/spare_waits.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "sim/basics.h"

/* ---- mirrors ---- */

bool redundancy_are_mirrors_online(const struct situation *s,
                                   const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct judge_mirror *mirror = judge_mirror(s->judge, cluster->first_volume + i);
        if (cluster->volumes[i].lun == SIM_NONE &&
            (mirror->epoch == 0 || mirror->health >= POOL_NO_COPY)) {
            return false;
        }
    }
    return true;
}

/* What a pool has left for a rebuild. Each set has a bit for each member or fault domain. */
struct reserve {
    member_set members_with_room, domains_with_room;
    member_set members_to_rebuild;
    uint64_t bytes_to_rebuild;
    bool awaits_retirement;
    bool awaits_drive; /* A drive with data is out of use, and is expected back. */
};

/* Returns whether a drive that is out of use is retired: it has failed, or its node is evicted. */
static bool is_given_up(const struct situation *s, uint32_t cluster, uint32_t member, uint32_t disk)
{
    const enum pool_drive_state state = judge_drive_state(s->judge, disk);
    if (scenario_pool_is_ceph(&s->scenario->clusters[cluster].pool)) {
        return state == POOL_DRIVE_RETIRED; /* Ceph may keep an OSD in (cluster/pool/ceph.h R5). */
    }
    const bool rests =
        ordered_allows(s->ordered, (struct subject){ASPECT_DRIVE_MAINTENANCE, disk, 0}, 1);
    const bool is_member = (s->clusters[cluster].members >> member & 1U) != 0;
    return s->scenario->clusters[cluster].pool.retire_after_ns != QUANTITY_ABSENT &&
           (state == POOL_DRIVE_RETIRED || (state == POOL_DRIVE_FAILED && is_member && !rests) ||
            judge_cluster(s->judge, cluster)->members[member].phase == PHASE_EVICTED);
}

/* Returns the reserve among all drives of the pool that are not `barred`. */
static struct reserve reserve_of(const struct situation *s, uint32_t cluster,
                                 const struct drive_set *barred)
{
    const struct pool_layout *layout = s->scenario->clusters[cluster].pool.layout;
    const uint64_t slab_bytes =
        layout->slab_sectors * POOL_SECTOR_BYTES * (uint64_t)s->scenario->divisor;
    const member_set members = spare_pool_members(&s->spare, &s->scenario->clusters[cluster],
                                                  s->clusters[cluster].members);
    struct reserve reserve = {0};
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        if (drive_set_has(barred, i)) {
            continue;
        }
        const struct pool_drive *drive = &layout->drives[i];
        const struct scenario_part disk = scenario_find(s->scenario, drive->name);
        const uint64_t allocated = judge_drive_allocated(s->judge, disk.index);
        const enum pool_drive_state state = judge_drive_state(s->judge, disk.index);
        if ((members >> drive->member & 1U) != 0 && spare_is_up(&s->spare, disk)) {
            bool has_room = state != POOL_DRIVE_NOT_ADDED && allocated < drive->slots * slab_bytes;
            reserve.members_with_room |= (member_set)has_room << drive->member;
            reserve.domains_with_room |= (member_set)has_room << drive->domain;
        } else if (allocated > 0 && is_given_up(s, cluster, drive->member, disk.index)) {
            reserve.members_to_rebuild |= member_set_of(drive->member);
            reserve.bytes_to_rebuild += allocated / (uint64_t)s->scenario->divisor;
            reserve.awaits_retirement |= state != POOL_DRIVE_RETIRED;
        } else if (allocated > 0) {
            reserve.awaits_drive = true;
        }
    }
    return reserve;
}

/* Returns whether any lost copy of a volume's mirror has a place to go, wherever its other copies are.
 * That is so if its own node has room, or more fault domains than the other copies can take. */
static bool has_room(const struct situation *s, uint32_t cluster, uint32_t volume)
{
    const struct pool_mirror *mirror = s->scenario->clusters[cluster].pool.layout->mirrors;
    while (mirror->volume != volume) {
        mirror++;
    }
    const struct reserve reserve = reserve_of(s, cluster, &mirror->barred);
    return (reserve.members_to_rebuild & ~reserve.members_with_room) == 0 ||
           member_set_size(reserve.domains_with_room) >= mirror->copies;
}

/* Requires that the mirrors of a pool that has lost drives become healthy while there is room.
 * A rebuild that may outlast the time limit only has to be under way. */
static void require_rebuild(struct requirements *r, uint32_t index)
{
    const struct situation *s = r->situation;
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    if (spare_nodes_without_drive(&s->spare, cluster, s->clusters[index].members) == 0 ||
        !redundancy_are_mirrors_online(s, cluster)) {
        return; /* K1 covers a pool with all its drives. */
    }

    const struct reserve reserve = reserve_of(s, index, &(struct drive_set){{0}});
    const sim_time retire_ns = max_i64(cluster->pool.retire_after_ns, 0);
    if (reserve.awaits_drive || (reserve.awaits_retirement && retire_ns > r->limit_ns)) {
        return;
    }

    const sim_time copy_ns = spare_time_to_write(
        s->scenario, (int64_t)(reserve.bytes_to_rebuild >> 10), cluster->pool.repair_bps);
    bool is_under_way = false;
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct judge_mirror *mirror = judge_mirror(s->judge, cluster->first_volume + i);
        is_under_way |= mirror->left_bytes > 0 && mirror->job_seen > s->disturbed_at;
    }

    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        const struct judge_mirror *mirror = judge_mirror(s->judge, cluster->first_volume + i);
        if (volume->lun != SIM_NONE || !has_room(s, index, i)) {
            continue;
        }
        if (mirror->health == POOL_HEALTHY || (copy_ns > r->limit_ns && is_under_way)) {
            r->result->met_count++;
            continue;
        }
        sim_time repair_ns = spare_time_to_write(s->scenario, (int64_t)(mirror->job_bytes >> 10),
                                                 cluster->pool.repair_bps);
        requirements_note_unmet(r, s->clusters[index].skip_reason, retire_ns + copy_ns + repair_ns,
                                "the mirror %s is not rebuilt, although its pool has room",
                                volume->name);
    }
}

/* ---- paths ---- */

static bool is_unused(const struct situation *s, struct checkup_path path)
{
    return s->survey->is_path_unused(s->survey->context, path);
}

static void note_unused(struct requirements *r, struct checkup_path path, enum skip_reason reason)
{
    const struct scenario *scenario = r->situation->scenario;
    requirements_note_unmet(r, reason, 0, "%s does not use a path to %s on %s again",
                            scenario->nodes[path.node].name, scenario_part_name(scenario, path.to),
                            scenario->networks[path.network].name);
}

/* Returns whether the path certainly cannot carry requests and answers: one of its ends has lost
 * its only link there. A partition that counts as such a loss may leave some paths working. */
static bool is_broken(const struct situation *s, struct checkup_path path)
{
    const struct scenario_part ends[] = {node_part(path.node), path.to};
    for (size_t i = 0; i < ARRAY_LENGTH(ends) && s->degradation_count == 0; i++) {
        const uint32_t link = scenario_link_find(s->scenario, ends[i], path.network);
        if (link != SIM_NONE && lasting_is_single_link(s->scenario, link) &&
            !spare_is_up(&s->spare, (struct scenario_part){SCENARIO_LINK, link})) {
            return true;
        }
    }
    return false;
}

void redundancy_check_broken_paths(struct requirements *r, uint32_t index, uint32_t member)
{
    const struct situation *s = r->situation;
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    const sim_time detection_ns = spare_removal_time(cluster) - cluster->isolation_ns;
    for (uint32_t i = 0; i < cluster->network_count && s->spare.count > 0; i++) {
        for (uint32_t k = 0; k < cluster->nodes.count; k++) {
            const struct checkup_path path = {.node = cluster->nodes.items[member].index,
                                              .to = cluster->nodes.items[k],
                                              .network = cluster->networks[i].network};
            if (k != member && (s->clusters[index].members >> k & 1U) != 0 && is_broken(s, path) &&
                s->survey->is_member_path_used(s->survey->context, path)) {
                requirements_note_unmet(r, s->clusters[index].skip_reason,
                                        s->now > s->disturbed_at + detection_ns ? SIM_NEVER : 0,
                                        "%s keeps using its path to %s on %s",
                                        s->scenario->nodes[path.node].name,
                                        scenario_part_name(s->scenario, path.to),
                                        s->scenario->networks[path.network].name);
            }
        }
    }
}

/* Requires that a member hears each other member, and sends it requests, on each network that
 * connects them. */
static void require_member_paths(struct requirements *r, uint32_t index, uint32_t member)
{
    const struct situation *s = r->situation;
    const struct scenario_parts *nodes = &s->scenario->clusters[index].nodes;
    const struct judge_member *observed = &judge_cluster(s->judge, index)->members[member];
    const struct scenario_part self = nodes->items[member];
    for (uint32_t i = 0; i < MEMBERS_NETWORKS_MAX; i++) {
        for (uint32_t k = 0; observed->networks[i] != NULL && k < nodes->count; k++) {
            const struct checkup_path path = {
                self.index, nodes->items[k],
                .network = scenario_find(s->scenario, observed->networks[i]).index};
            if (k != member && (s->clusters[index].members >> k & 1U) != 0 &&
                ((observed->missed[i] >> k & 1U) != 0 || is_unused(s, path)) &&
                spare_connects_over(&s->spare, self, path.to, path.network) &&
                situation_is_bound(s, self.index, path.network, "cluster") &&
                situation_is_bound(s, path.to.index, path.network, "cluster")) {
                note_unused(r, path, s->clusters[index].skip_reason);
            }
        }
    }
}

static bool reaches_controller(const struct situation *s, struct checkup_path path, uint32_t index)
{
    return spare_connects_over(&s->spare, node_part(path.node),
                               (struct scenario_part){SCENARIO_CONTROLLER, index}, path.network);
}

/* Requires that a node that has opened the LUN uses each path to it that works. */
static void require_lun_paths(struct requirements *r, uint32_t node, uint32_t index)
{
    const struct situation *s = r->situation;
    const struct scenario_lun *lun = s->scenario->luns[index];
    const struct scenario_san *san = &s->scenario->sans[lun->san];
    struct checkup_path path = {node, .to = {SCENARIO_LUN, index}};
    for (uint32_t i = 0; i < san->controllers; i++) {
        for (uint32_t k = 0; k < san->portals.count; k++) {
            if (scenario_path_to_portal(s->scenario, node, lun->san, k) == SIM_NONE) {
                continue;
            }
            path.network = san->portals.items[k];
            if (is_unused(s, path) && reaches_controller(s, path, san->first_controller + i) &&
                spare_is_up(&s->spare, (struct scenario_part){SCENARIO_DISK, lun->disk}) &&
                situation_is_bound(s, node, path.network, "iscsi")) {
                note_unused(r, path, s->skip_reason);
            }
            path.number++;
        }
    }
}

/* Requires that a node with open files on an SMB share has a channel on each network that works,
 * whichever of the running controllers serves the share. */
static void require_share_paths(struct requirements *r, uint32_t node, uint32_t index)
{
    const struct situation *s = r->situation;
    const uint32_t server = s->scenario->shares[index]->server;
    const struct scenario_san *san = &s->scenario->sans[server];
    struct checkup_path path = {node, .to = {SCENARIO_SHARE, index}};
    for (uint32_t k = 0; k < san->portals.count; k++) {
        if (scenario_path_to_portal(s->scenario, node, server, k) == SIM_NONE) {
            continue;
        }
        path.network = san->portals.items[k];
        bool is_due = is_unused(s, path) && situation_is_bound(s, node, path.network, "host") &&
                      spare_connects(&s->spare, node_part(node),
                                     (struct scenario_part){SCENARIO_SAN, server});
        for (uint32_t i = san->first_controller; i < san->first_controller + san->controllers;
             i++) {
            is_due =
                is_due && (reaches_controller(s, path, i) ||
                           !spare_is_up(&s->spare, (struct scenario_part){SCENARIO_CONTROLLER, i}));
        }
        if (is_due) {
            note_unused(r, path, s->skip_reason);
        }
        path.number++;
    }
}

void redundancy_check(struct requirements *r)
{
    const struct situation *s = r->situation;
    for (uint32_t i = 0; i < s->scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &s->scenario->clusters[i];
        for (uint32_t k = 0; k < cluster->nodes.count && s->clusters[i].works; k++) {
            if ((s->clusters[i].members >> k & 1U) != 0) {
                require_member_paths(r, i, k);
            }
        }
        if (cluster->pool.layout != NULL && s->clusters[i].works) {
            require_rebuild(r, i);
        }
    }
    for (uint32_t node = 0; node < s->scenario->node_count; node++) {
        const bool is_up = spare_is_up(&s->spare, node_part(node));
        for (uint32_t i = 0; is_up && i < s->scenario->lun_count; i++) {
            require_lun_paths(r, node, i);
        }
        for (uint32_t i = 0; is_up && i < s->scenario->share_count; i++) {
            require_share_paths(r, node, i);
        }
    }
}
