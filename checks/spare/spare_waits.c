/* checks/spare/spare_waits.c - adds up the timeouts between a guest and its storage, and the time
 * for copies. */
#include "checks/spare/spare_waits.h"

#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/proxmox_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "sim/basics.h"
#include "sim/pages/page.h"

#include <limits.h>

/* The time after which a node gives up on an unanswered command, and a pool gives up on a drive. */
#define COMMAND_TIMEOUT_NS (30 * SIM_S)
/* The time allowed for a new login, a takeover, and the requests that have queued up. */
#define TAKEOVER_NS (10 * SIM_S)
/* An upper bound on the round trips of a recovery or an order. */
#define ROUND_TRIPS_MAX 100
/* A round trip crosses the links of both machines to their switch, once in each direction. */
#define LINKS_PER_ROUND_TRIP 4

/* These margins trade false alarms against the time that it takes to report a hang. */
#define PATH_TIMEOUTS     2                 /* The path timeouts that one loss may cost. */
#define SLOW_DISK_BPS     INT64_C(80000000) /* No copy has to be faster than this. */
#define WRITE_TIME_FACTOR 2                 /* The allowed multiple of a write's computed time. */

/* The cap on the time for a write, so that several such times can be added without overflow. */
#define WRITE_TIME_MAX_NS (SIM_NEVER / 8)
#define BITS_PER_KIB      8192

struct spare_waits spare_waits_of(const struct scenario *scenario, const struct scenario_vm *vm)
{
    struct spare_waits waits = {TAKEOVER_NS, SIM_NEVER};
    if (vm->cluster != SIM_NONE) {
        const struct scenario_cluster *cluster = &scenario->clusters[vm->cluster];
        waits.detection += spare_removal_time(cluster) - cluster->isolation_ns;
    }
    return waits;
}

/* Returns the sum of a wait and the pause that follows it, or SIM_NEVER if the pause has no
 * limit. */
static sim_time add_pause_limit(sim_time wait_ns, sim_time pause_limit_ns)
{
    return pause_limit_ns != QUANTITY_ABSENT ? wait_ns + pause_limit_ns : SIM_NEVER;
}

/* Returns how long the VM can wait for the storage place before it gets an error or is stopped,
 * or SIM_NEVER. Outside Proxmox VE, volumes and SMB shares pause a VM instead of failing its
 * requests. */
static sim_time storage_timeout(const struct scenario *scenario, const struct scenario_vm *vm,
                                uint32_t node, struct scenario_part place)
{
    const bool fails = proxmox_rules_fail_requests(scenario, node, place);
    if (place.kind == SCENARIO_VOLUME && !fails) {
        const struct scenario_volume *volume = scenario->volumes[place.index];
        return add_pause_limit(volume->pause_after_ns, volume->pause_limit_ns);
    }
    if (place.kind != SCENARIO_SHARE) {
        const struct scenario_node *host = &scenario->nodes[node];
        const bool is_removed =
            place.kind == SCENARIO_LUN && host->lun_removal_ns > 0 &&
            scenario_is_multipath(&scenario->sans[scenario->luns[place.index]->san]);
        return is_removed ? min_i64(host->disk_timeout_ns, host->lun_removal_ns)
                          : host->disk_timeout_ns;
    }
    const struct scenario_file_share *share = scenario->shares[place.index];
    if (fails || share->protocol != SCENARIO_SMB) {
        return fails || share->mount == SCENARIO_MOUNT_SOFT ? share->timeout_ns : SIM_NEVER;
    }
    sim_time limit_ns =
        vm->cluster != SIM_NONE ? scenario->clusters[vm->cluster].share_pause_limit_ns : 0;
    return share->is_continuous ? add_pause_limit(share->timeout_ns, limit_ns) : 0;
}

void spare_waits_add(struct spare_waits *waits, const struct scenario *scenario,
                     const struct scenario_vm *vm, uint32_t node,
                     const struct scenario_vm_disk *disk)
{
    const struct scenario_place place = scenario_place_of(scenario, disk);
    sim_time wait_ns = place.is_remote ? COMMAND_TIMEOUT_NS : 0;
    if (disk->on.kind != SCENARIO_SHARE && scenario_place_array(place) != SIM_NONE) {
        wait_ns = (PATH_TIMEOUTS * scenario_path_wait(&scenario->sans[place.server.index])) +
                  place.mount_ns;
    }
    if (scenario_place_array(place) != SIM_NONE &&
        scenario->sans[place.server.index].takeover_ns > 0) {
        wait_ns += scenario->sans[place.server.index].takeover_ns;
    }
    if (scenario_place_is_mirror(place) &&
        scenario_pool_is_ceph(&scenario->clusters[place.cluster].pool)) {
        wait_ns = max_i64(wait_ns, scenario->clusters[place.cluster].pool.ceph.longest_silence_ns);
    }
    wait_ns += spare_waits_of(scenario, vm).detection;
    sim_time timeout_ns =
        place.is_remote ? storage_timeout(scenario, vm, node, disk->on) : SIM_NEVER;
    waits->detection = max_i64(waits->detection, wait_ns);
    waits->shortest_timeout = min_i64(waits->shortest_timeout, timeout_ns);
}

sim_time spare_coordinator_time(const struct scenario *scenario)
{
    sim_time change_ns = 0;
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        change_ns = max_i64(change_ns, scenario_volume_change_ns(scenario->volumes[i]));
    }
    return change_ns;
}

sim_time spare_round_trips_time(const struct scenario *scenario)
{
    sim_time delay_ns = 0;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        delay_ns = max_i64(delay_ns, scenario->networks[i].delay_ns);
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        delay_ns = max_i64(delay_ns, scenario->lines[i].delay_ns);
    }
    int64_t round_trips_s = delay_ns * LINKS_PER_ROUND_TRIP * ROUND_TRIPS_MAX / SIM_S;
    return round_trips_s * SIM_S;
}

sim_time spare_slack(const struct scenario *scenario)
{
    sim_time migration_ns = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_migration_rules *rules = &scenario->nodes[i].migration;
        migration_ns = max_i64(migration_ns, rules->setup_ns + rules->spacing_ns +
                                                 rules->switch_over_ns + rules->clean_up_ns);
    }
    return migration_ns + spare_coordinator_time(scenario) + spare_round_trips_time(scenario);
}

/* Returns the lower of two rates. `other_bps` is ignored unless it is positive. */
static int64_t lower_rate(int64_t bps, int64_t other_bps)
{
    return other_bps > 0 && other_bps < bps ? other_bps : bps;
}

/* Returns the write rate that the arrays' burst sizes allow at this link delay. An array may
 * request only one burst per round trip. */
static int64_t burst_bps(const struct scenario *scenario, sim_time delay_ns)
{
    int64_t bps = INT64_MAX;
    for (uint32_t i = 0; i < scenario->san_count && delay_ns > 0; i++) {
        int64_t bytes = scenario->sans[i].max_burst_bytes;
        if (bytes != QUANTITY_ABSENT) {
            bps = lower_rate(bps, bytes * CHAR_BIT * SIM_S / LINKS_PER_ROUND_TRIP / delay_ns);
        }
    }
    return bps;
}

/* Returns the lowest rate limit that a QoS policy or a host imposes on any copy. */
static int64_t lowest_cap_bps(const struct scenario *scenario)
{
    int64_t bps = INT64_MAX;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_qos *qos = &scenario->networks[i].qos;
        bps = lower_rate(lower_rate(bps, qos->migration.maximum_bps), qos->storage.maximum_bps);
        bps = lower_rate(lower_rate(bps, qos->replica.maximum_bps), qos->other.maximum_bps);
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_migration_rules *rules = &scenario->nodes[i].migration;
        bps = lower_rate(lower_rate(bps, rules->bandwidth_bps), rules->compress_bps);
        if (rules->page_cost_ns > 0) {
            bps = lower_rate(bps, CHAR_BIT * SIM_S * PAGE_BYTES / rules->page_cost_ns);
        }
    }
    return bps;
}

/* Returns an upper bound on the seconds that it takes to transfer this much data at the rate. */
static int64_t transfer_seconds(int64_t size_kib, int64_t rate_bps)
{
    if (rate_bps < BITS_PER_KIB) {
        int64_t seconds_per_kib = (BITS_PER_KIB / rate_bps) + 1;
        return (size_kib * seconds_per_kib) + 1;
    }
    int64_t kib_per_second = rate_bps / BITS_PER_KIB;
    return (size_kib / kib_per_second) + 1;
}

sim_time spare_time_to_write(const struct scenario *scenario, int64_t size_kib, int64_t rate_bps)
{
    int64_t bps = lower_rate(lower_rate(SLOW_DISK_BPS / scenario->divisor, rate_bps),
                             lowest_cap_bps(scenario));
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        bps = lower_rate(bps, scenario->networks[i].rate_bps);
        bps = lower_rate(bps, burst_bps(scenario, scenario->networks[i].delay_ns));
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        bps = lower_rate(bps, scenario->lines[i].rate_bps);
    }
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        bps = lower_rate(bps, scenario->disks[i]->throughput_bps / scenario->divisor);
    }
    int64_t seconds = transfer_seconds(WRITE_TIME_FACTOR * size_kib, bps);
    return seconds < WRITE_TIME_MAX_NS / SIM_S ? seconds * SIM_S : WRITE_TIME_MAX_NS;
}

sim_time spare_time_to_copy(const struct scenario *scenario, uint32_t vm, int64_t rate_bps)
{
    int64_t size_kib = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (vm != SIM_NONE && vm != i) {
            continue;
        }
        const struct scenario_vm *copied = &scenario->vms[i];
        size_kib += copied->memory_bytes >> 10;
        for (uint32_t k = 0; k < copied->disk_count; k++) {
            size_kib += scenario_disk_largest(&copied->disks[k]) >> 10;
        }
    }
    return spare_time_to_write(scenario, size_kib, rate_bps);
}
