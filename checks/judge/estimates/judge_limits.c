#include "checks/judge/estimates/judge_limits.h"

#include "base/share.h"
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/network/judge_carried.h"
#include "checks/judge/storage/judge_disks.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/scale/scale.h"
#include "language/scale/scale_disks.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"

/* At full size a VM takes whole large pages and has page tables, which a scale leaves out. */
#define VM_OVERHEAD_BYTES (4 * MIB)
/* Two migrations with four threads for compression can use so many cores. */
#define MIGRATION_CORES 8
#define BUSY_PERCENT    75
/* A migration fills a network that holds up to this much in a round trip. */
#define WINDOW_BYTES MIB

bool judge_memory_is_full(const struct judge *judge, uint32_t node)
{
    const struct scenario *scenario = judge->scenario;
    const int64_t rounding_bytes = (scale_of(scenario) * PAGE_BYTES) + VM_OVERHEAD_BYTES;
    int64_t free_bytes = scenario_node_room(&scenario->nodes[node]);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (judge->vms[i].node == node && judge->vms[i].state != JUDGE_VM_OFF) {
            const struct judge_gauge assigned =
                judge_memory(judge, (struct scenario_part){SCENARIO_VM, i})->assigned;
            free_bytes -= rounding_bytes;
            free_bytes -= assigned.known ? assigned.now : scenario->vms[i].startup_bytes;
        }
    }
    return free_bytes < 0;
}

bool judge_cores_are_busy(const struct judge *judge, uint32_t node)
{
    const struct scenario *scenario = judge->scenario;
    int64_t load_ppb = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (judge->vms[i].node == node && judge->vms[i].state != JUDGE_VM_OFF) {
            load_ppb += scenario->vms[i].vcpus * scenario->vms[i].guest.load_ppb;
        }
    }
    const int64_t idle_ppb = (scenario->nodes[node].cores * QUANTITY_WHOLE_PPB) - load_ppb;
    return idle_ppb < load_ppb && idle_ppb < MIGRATION_CORES * QUANTITY_WHOLE_PPB;
}

bool judge_disk_was_busy(const struct judge *judge)
{
    for (uint32_t i = 0; i < judge->scenario->disk_count; i++) {
        const struct judge_disk *disk = judge_disk(judge, i);
        const struct scale_disk_work work = {.requests = (int64_t)(disk->reads + disk->writes),
                                             .bytes =
                                                 (int64_t)(disk->read_bytes + disk->written_bytes)};
        if (scale_disk_busy_ns(judge->scenario, i, work) >
            share_of(judge->now, BUSY_PERCENT, 100)) {
            return true;
        }
    }
    return false;
}

bool judge_may_carry_migrations(const struct judge *judge, uint32_t network)
{
    const bool knows_traffic =
        judge->scenario->cluster_count > 0 || judge->scenario->line_count > 0;
    const struct scenario_part part = {SCENARIO_NETWORK, network};
    return !knows_traffic || judge_carried(judge, part, CARRIED_MIGRATION) > 0;
}

bool judge_window_may_limit(const struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_network *network = &scenario->networks[i];
        const sim_time round_trip_ns = 4 * network->delay_ns; /* It passes two links each way. */
        if (round_trip_ns > 8 * WINDOW_BYTES * SIM_S / network->rate_bps &&
            judge_may_carry_migrations(judge, i)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        if (judge_carried(judge, (struct scenario_part){SCENARIO_LINE, i}, CARRIED_MIGRATION) > 0) {
            return true;
        }
    }
    return false;
}
