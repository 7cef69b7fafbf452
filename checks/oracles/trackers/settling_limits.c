/* checks/oracles/trackers/settling_limits.c - computes from the scenario how long orders, recovery
 * and the effects of faults may take. */
#include "checks/oracles/trackers/settling.h"

#include "checks/spare/spare_waits.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"

/* The time that node software has to settle. A longer time needs longer runs to detect a hang. */
#define TIMEOUT_NS (45 * SIM_S)
/* With an array, initiators need time to log in again, and old requests to time out. */
#define ARRAY_TIMEOUT_NS (150 * SIM_S)
#define BYTES_PER_KIB    1024
#define DEVICE_STATE_KIB 16384 /* The room for device state in a snapshot's memory file. */
#define METADATA_KIB     4096  /* The metadata of an empty volume. */
/* The time until an initiator aborts a command whose reply is lost. */
#define LOST_REPLY_NS (30 * SIM_S)
/* How long neighbours keep a false ARP entry before they ask again. */
#define ARP_EXPIRY_NS (65 * SIM_S)

sim_time settling_time_after_fault(const struct scenario_item *fault)
{
    const int64_t *values = fault->action.fault.value;
    return fault_latency(&fault->action.fault) +
           (values[FAULT_CLAIMS] != QUANTITY_ABSENT ? ARP_EXPIRY_NS : 0) +
           (values[FAULT_LOST_REPLIES] != QUANTITY_ABSENT ? LOST_REPLY_NS : 0);
}

sim_time settling_timeout(const struct scenario *scenario)
{
    return scenario->san_count > 0 ? ARRAY_TIMEOUT_NS : TIMEOUT_NS;
}

/* Returns an upper bound on the memory and device state that all snapshots of the timeline save. */
static int64_t snapshot_memory_kib(const struct scenario *scenario)
{
    int64_t memory_kib = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_SNAPSHOT && item_named_vm(item) != SIM_NONE) {
            memory_kib += DEVICE_STATE_KIB +
                          (scenario->vms[item_named_vm(item)].memory_bytes / BYTES_PER_KIB);
        }
    }
    return memory_kib;
}

/* Returns the memory of all VMs together. */
static int64_t total_memory_kib(const struct scenario *scenario)
{
    int64_t memory_kib = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        memory_kib += scenario->vms[i].memory_bytes / BYTES_PER_KIB;
    }
    return memory_kib;
}

/* Returns whether the order pauses or resumes a node, and has no mirrors or disks to copy. */
static bool copies_only_memory(const struct scenario *scenario, const struct scenario_item *item)
{
    if (!action_has(item, ACTION_PAUSES_NODE | ACTION_RESUMES_NODE) ||
        scenario_has_mirrors(scenario)) {
        return false;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].layout != NULL && scenario_action_moves_many(item->kind)) {
            return false;
        }
    }
    return true;
}

sim_time settling_order_time_limit(const struct scenario *scenario,
                                   const struct scenario_item *item)
{
    uint32_t index = item_named_vm(item);
    int64_t rate_bps = item_lowest_rate_bps(item);
    sim_time overhead_ns = spare_slack(scenario);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (index == SIM_NONE || index == i) {
            overhead_ns += vm->failover.boot_ns;
        }
        if (index == i && action_has(item, ACTION_OF_REPLICA) && vm->replica.rate_bps > 0) {
            rate_bps = vm->replica.rate_bps;
        }
    }
    if (item->kind == SCENARIO_BACKUP) {
        overhead_ns += spare_time_to_write(scenario, METADATA_KIB, rate_bps);
    }
    if (action_has(item, ACTION_COPIES_VM)) {
        overhead_ns += spare_time_to_write(scenario, snapshot_memory_kib(scenario), rate_bps);
    }
    sim_time copy_ns = copies_only_memory(scenario, item)
                           ? spare_time_to_write(scenario, total_memory_kib(scenario), rate_bps)
                           : spare_time_to_copy(scenario, index, rate_bps);
    return overhead_ns + item_durations_ns(item) + copy_ns;
}
