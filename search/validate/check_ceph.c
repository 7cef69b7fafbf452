/* search/validate/check_ceph.c - which losses block the disks on Ceph, and whether it can recover. */
#include "search/validate/check_ceph.h"

#include "checks/spare/spare.h"
#include "cluster/pool/ceph.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_networks.h"

#define NEARFULL_PERCENT 85 /* Ceph's default nearfull_ratio */

/* Checks how many hosts a volume can lose before it has fewer copies than its `min-size`. */
static void check_sizes(struct validator *v, const struct pool_mirror *mirror, uint32_t hosts)
{
    if (mirror->min_size == mirror->copies) {
        add_finding(v, CHECK_FAIL, mirror->name,
                    "would block whenever a host with OSDs is down: `min-size` demands all copies",
                    "Keep one copy more than `min-size`.");
    } else if (mirror->min_size + 1 == mirror->copies) {
        add_finding(v, CHECK_WARNING, mirror->name,
                    "would block if a host crashes while another reboots",
                    "Keep reboots short, or use four copies and five monitors.");
    }
    if (mirror->min_size == 1) {
        add_finding(v, CHECK_WARNING, mirror->name,
                    "may acknowledge a write that only one OSD has, and lose it with that OSD",
                    "Use `mirror: 3` and `min-size: 2`.");
    }
    if (hosts == mirror->copies) {
        add_finding(v, CHECK_WARNING, mirror->name,
                    "cannot recover while a host is down: each other host already has a copy",
                    "Put OSDs into one more host.");
    }
}

static void check_monitors(struct validator *v, uint32_t monitors)
{
    const uint32_t without_one = monitors & (monitors - 1);
    if (!ceph_is_quorum(monitors, without_one)) {
        add_finding(v, CHECK_FAIL, member_names(v, monitors),
                    "must not fail: Ceph's monitors would have no quorum",
                    "Give Ceph at least three `monitors`.");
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
                            uint32_t hosts)
{
    if (cluster->pool.ceph.silence_ns > cluster->pool.ceph.grace_ns) {
        add_finding(
            v, CHECK_WARNING, member_names(v, hosts),
            "must not crash: too few hosts would report that, so the disks would wait for 15 min",
            "Put OSDs into one more host, or lower `down-reporters`.");
    }
}

/* The OSDs that one volume may use. */
struct osds {
    uint32_t hosts; /* a set of members */
    int64_t slots_of_host[MEMBERS_MAX];
    int64_t slots, used_slots;
};

static struct osds osds_of(const struct pool_layout *layout, const struct pool_mirror *mirror)
{
    struct osds osds = {0};
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        const struct pool_drive *drive = &layout->drives[i];
        if (drive->joins == POOL_FROM_START && !drive_set_has(&mirror->barred, i)) {
            osds.hosts |= 1U << drive->member;
            osds.slots_of_host[drive->member] += drive->slots;
            osds.slots += drive->slots;
            osds.used_slots += drive->used_slots;
        }
    }
    return osds;
}

/* Returns the hosts without which a recovery would leave the other OSDs nearly full. */
static uint32_t hosts_needed_for_space(const struct osds *osds)
{
    uint32_t needed = 0;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        if (100 * osds->used_slots > NEARFULL_PERCENT * (osds->slots - osds->slots_of_host[i])) {
            needed |= 1U << i;
        }
    }
    return needed & osds->hosts;
}

void check_ceph(struct validator *v)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    const struct pool_layout *layout = cluster->pool.layout;
    uint32_t hosts = 0;
    uint32_t needed_hosts = 0;
    for (uint32_t i = 0; i < layout->mirror_count; i += layout->mirrors[i].last_stripe + 1) {
        const struct pool_mirror *mirror = &layout->mirrors[i];
        const struct osds osds = osds_of(layout, mirror);
        check_sizes(v, mirror, ceph_set_size(osds.hosts));
        hosts |= osds.hosts;
        if (ceph_set_size(osds.hosts) > mirror->copies) {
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
