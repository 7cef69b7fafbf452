/* search/validate/check_ceph.c - which losses block the disks on Ceph, and whether it can recover. */
#include "search/validate/check_ceph.h"

#include "base/shell_word.h"
#include "checks/spare/spare.h"
#include "cluster/pool/ceph.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_networks.h"
#include "language/part_labels.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

#define NEARFULL_PERCENT 85 /* Ceph's default nearfull_ratio */
#define BACKFILLFULL_PERCENT 90 /* Ceph's default backfillfull_ratio */

/* Returns the command that lets the volume's pool keep at least three copies, and demand two. */
static const char *sizes_command(struct validator *v, const struct pool_mirror *mirror)
{
    const struct scenario_volume *volume =
        v->scenario->volumes[v->scenario->clusters[v->cluster].first_volume + mirror->volume];
    const bool has_name = volume->label.known_as != NULL || volume->label.text != NULL;
    char word[SHELL_WORD_BYTES];
    return WORDS(v, "pveceph pool set %s --size %u --min_size 2",
                 shell_word(has_name ? label_real_name(&volume->label) : volume->given, word),
                 max_u32(mirror->copies, 3));
}

/* Checks how many hosts a volume can lose before it has fewer copies than its `min-size`. */
static void check_sizes(struct validator *v, const struct pool_mirror *mirror, uint32_t hosts)
{
    if (mirror->min_size == mirror->copies) {
        add_finding(
            v, CHECK_FAIL, mirror->name,
            ADVICE(v,
                   "would block whenever a host with OSDs is down: `min-size` demands all copies",
                   .steps = "would block whenever a host with OSDs is down: its min_size demands "
                            "all copies"),
            ADVICE(v, "Keep one copy more than `min-size`.",
                   .steps = WORDS(v, "Keep more copies than the pool's min_size: %s",
                                  sizes_command(v, mirror))));
    } else if (mirror->min_size + 1 == mirror->copies) {
        add_finding(v, CHECK_WARNING, mirror->name,
                    "would block if a host crashes while another reboots",
                    "Keep reboots short, or use four copies and five monitors.");
    }
    if (mirror->min_size == 1) {
        add_finding(v, CHECK_WARNING, mirror->name,
                    "may acknowledge a write that only one OSD has, and lose it with that OSD",
                    ADVICE(v, "Use `mirror: 3` and `min-size: 2`.",
                           .steps = WORDS(v, "Keep at least three copies, and demand two: %s",
                                          sizes_command(v, mirror))))
            ->kind = FINDING_ONE_COPY;
    }
    if (hosts == mirror->copies) {
        add_finding(v, CHECK_WARNING, mirror->name,
                    "cannot recover while a host is down: each other host already has a copy",
                    "Put OSDs into one more host.");
    }
}

static void check_monitors(struct validator *v, member_set monitors)
{
    const member_set without_one = monitors & (monitors - 1);
    if (!ceph_is_quorum(monitors, without_one)) {
        add_finding(
            v, CHECK_FAIL, member_names(v, monitors),
            "must not fail: Ceph's monitors would have no quorum",
            ADVICE(
                v, "Give Ceph at least three `monitors`.",
                .steps =
                    "Give Ceph at least three monitors: run pveceph mon create on further nodes."));
    }
}

/* Warns if Ceph's network is the only one with the cluster's heartbeats. */
static void check_network(struct validator *v, const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < v->scenario->network_count; i++) {
        if (i != cluster->pool.ceph.network && spare_carries_heartbeats(cluster, i)) {
            return;
        }
    }
    add_finding(v, CHECK_WARNING, v->scenario->networks[cluster->pool.ceph.network].name,
                "carries Ceph and all heartbeats of the cluster, which a recovery may delay",
                "Give the cluster a network that Ceph does not use.");
}

/* Warns if the other hosts with OSDs are too few to report a failed one (ceph.h R9). */
static void check_reporters(struct validator *v, const struct scenario_cluster *cluster,
                            member_set hosts)
{
    if (cluster->pool.ceph.silence_ns > cluster->pool.ceph.grace_ns) {
        add_finding(
            v, CHECK_WARNING, member_names(v, hosts),
            "must not crash: too few hosts would report that, so the disks would wait for 15 min",
            ADVICE(v, "Put OSDs into one more host, or lower `down-reporters`.",
                   .steps =
                       "Put OSDs into one more host, or lower Ceph's mon_osd_min_down_reporters."));
    }
}

/* The OSDs that one volume may use. */
struct osds {
    member_set hosts; /* a set of members */
    int64_t slots_of_host[MEMBERS_MAX];
    int64_t slots, used_slots;
};

static struct osds osds_of(const struct pool_layout *layout, const struct pool_mirror *mirror)
{
    struct osds osds = {0};
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        const struct pool_drive *drive = &layout->drives[i];
        if (drive->joins == POOL_FROM_START && !drive_set_has(&mirror->barred, i)) {
            osds.hosts |= member_set_of(drive->member);
            osds.slots_of_host[drive->member] += drive->slots;
            osds.slots += drive->slots;
            osds.used_slots += drive->used_slots;
        }
    }
    return osds;
}

/* Returns the hosts without which a recovery would leave the other OSDs nearly full. */
static member_set hosts_needed_for_space(const struct osds *osds)
{
    member_set needed = 0;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        if (100 * osds->used_slots > NEARFULL_PERCENT * (osds->slots - osds->slots_of_host[i])) {
            needed |= member_set_of(i);
        }
    }
    return needed & osds->hosts;
}

/* Returns the bytes of all copies of the VMs' data on the OSDs that this mirror may use. */
static int64_t stored_bytes(const struct validator *v, const struct pool_layout *layout,
                            const struct pool_mirror *mirror)
{
    const struct scenario *scenario = v->replicated != NULL ? v->replicated : v->scenario;
    const uint32_t first_volume = scenario->clusters[v->cluster].first_volume;
    int64_t bytes = 0;
    for (uint32_t i = 0; i < layout->mirror_count; i += layout->mirrors[i].last_stripe + 1) {
        const struct pool_mirror *other = &layout->mirrors[i];
        const struct scenario_part volume = {SCENARIO_VOLUME, first_volume + other->volume};
        const bool has_same_osds =
            memcmp(&other->barred, &mirror->barred, sizeof other->barred) == 0;
        for (uint32_t k = 0; k < scenario->vm_count && has_same_osds; k++) {
            const struct scenario_vm *vm = &scenario->vms[k];
            for (uint32_t n = 0; n < vm->disk_count; n++) {
                if (scenario_same_part(vm->disks[n].on, volume)) {
                    bytes += other->copies * max_i64(vm->disks[n].used_bytes, 0);
                }
            }
        }
    }
    return bytes;
}

/* Warns of each OSD whose data would not fit on the others that may take it. If each host has a copy,
 * those are only the OSDs of its own host. Without any, the pool just waits for a new drive. */
static void check_backfills(struct validator *v, const struct pool_layout *layout,
                            const struct pool_mirror *mirror, const struct osds *osds)
{
    const bool stays_on_host = member_set_size(osds->hosts) == mirror->copies;
    const int64_t bytes = stored_bytes(v, layout, mirror) / (stays_on_host ? mirror->copies : 1);
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        const struct pool_drive *drive = &layout->drives[i];
        const int64_t slots =
            (stays_on_host ? osds->slots_of_host[drive->member] : osds->slots) - drive->slots;
        const int64_t room_bytes = slots * (int64_t)layout->slab_sectors * POOL_SECTOR_BYTES;
        if (drive->joins == POOL_FROM_START && !drive_set_has(&mirror->barred, i) && slots > 0 &&
            bytes > room_bytes / 100 * BACKFILLFULL_PERCENT) {
            add_finding(v, CHECK_WARNING, drive->name,
                        WORDS(v,
                              "could not be rebuilt: the other OSDs that may hold %s would be "
                              "over %d %% full",
                              mirror->name, BACKFILLFULL_PERCENT),
                        "Add an OSD of that class to each host, or free space in the pool.")
                ->kind = FINDING_NO_REBUILD;
        }
    }
}

void check_ceph(struct validator *v)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    const struct pool_layout *layout = cluster->pool.layout;
    member_set hosts = 0;
    member_set needed_hosts = 0;
    for (uint32_t i = 0; i < layout->mirror_count; i += layout->mirrors[i].last_stripe + 1) {
        const struct pool_mirror *mirror = &layout->mirrors[i];
        const struct osds osds = osds_of(layout, mirror);
        check_sizes(v, mirror, member_set_size(osds.hosts));
        check_backfills(v, layout, mirror, &osds);
        hosts |= osds.hosts;
        if (member_set_size(osds.hosts) > mirror->copies) {
            needed_hosts |= hosts_needed_for_space(&osds);
        }
    }

    check_monitors(v, cluster->pool.ceph.monitor_set);
    if (hosts != 0) {
        check_reporters(v, cluster, hosts);
    }
    check_network(v, cluster);
    if (needed_hosts != 0) {
        add_finding(v, CHECK_WARNING, member_names(v, needed_hosts),
                    "must not stay down: a recovery would leave the other OSDs nearly full",
                    "Add OSDs, or make the volumes smaller.");
    }
}
