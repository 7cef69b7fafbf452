/* checks/oracles/trackers/tolerable.c - adds up the effects of faults, and compares them with the
 * timeouts of a VM. */
#include "checks/oracles/trackers/tolerable.h"

#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/fault_rules.h"
#include "language/rules/proxmox_rules.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/call_table.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/fault_table.h"
#include "sim/basics.h"

/* The delay of a fault that never ends. No fault counts for more. */
#define DELAY_MAX_NS (3600 * SIM_S)
/* A VM that waits longer than this for its disks may be turned off. */
#define DISK_WAIT_MAX_NS (300 * SIM_S)
/* The delay that is assumed for a fault that takes no time. */
#define INSTANT_FAULT_DELAY_NS (100 * SIM_MS)
/* The extra delay of a half-open connection, whose peer is not notified. */
#define HALF_OPEN_DELAY_NS (5 * SIM_S)
/* The time that a node needs to find another path to its storage. */
#define PATH_FAILOVER_NS (10 * SIM_S)

/* A delay is tolerable up to a timeout divided by one of these (E2 to E4). A larger divisor leaves
 * more time for retries, but fewer runs are checked. */
#define DISK_TIMEOUT_DIVISOR      6
#define SHARE_TIMEOUT_DIVISOR     2
#define HEARTBEAT_TIMEOUT_DIVISOR 4
/* A path timeout is long unless it fits into `disk-timeout` this many times. */
#define PATH_ATTEMPTS_MIN 3

static bool belongs_to_array(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_DISK) {
        part = scenario->disks[part.index]->machine;
    }
    return part.kind == SCENARIO_SAN || part.kind == SCENARIO_CONTROLLER ||
           part.kind == SCENARIO_LUN;
}

static bool concerns_only_arrays(const struct scenario *scenario,
                                 const struct scenario_fault *fault)
{
    if (fault->target == SCENARIO_FAULT_CONNECTION) {
        return belongs_to_array(scenario, fault->connection.to);
    }
    const struct scenario_parts targets = fault_targets(fault);
    for (uint32_t i = 0; i < targets.count; i++) {
        if (!belongs_to_array(scenario, targets.items[i])) {
            return false;
        }
    }
    return targets.count > 0 && fault->cut.count == 0;
}

/* Returns whether the call fails with a network error. */
static bool is_network_call(enum call_name call)
{
    return call_table[call].error == RT_REFUSED || call_table[call].error == RT_RESET ||
           call_table[call].error == RT_UNREACHABLE;
}

/* Returns the worst effect that the fault kind `kind` of this item may have on a VM. That is
 * the effect in its row, unless the item only interrupts a network or an array. */
static enum fault_effect worst_effect(const struct scenario *scenario,
                                      const struct scenario_item *item, enum fault_kind kind)
{
    const struct scenario_fault *fault = &item->action.fault;
    if ((kind == FAULT_CRASH || kind == FAULT_REBOOT) &&
        (fault->target == SCENARIO_FAULT_SWITCH || concerns_only_arrays(scenario, fault))) {
        return EFFECT_DELAYS;
    }
    if (kind == FAULT_CALL_FAILS && fault->machine.kind != SCENARIO_VM &&
        is_network_call((enum call_name)item->call.name)) {
        return EFFECT_DELAYS;
    }
    return fault_table[kind].effect;
}

/* Returns how long the fault can delay a message or a request. Added latency counts too, because
 * it still affects messages after the fault has ended. */
static sim_time longest_delay(const struct scenario_fault *fault)
{
    sim_time delay = fault->for_ns;
    if (delay == QUANTITY_ABSENT) {
        delay = fault_is_instant(fault) ? INSTANT_FAULT_DELAY_NS : DELAY_MAX_NS;
    }
    delay += 2 * fault_latency(fault);
    if (fault->value[FAULT_TCP_HALF_OPEN] != QUANTITY_ABSENT) {
        delay += HALF_OPEN_DELAY_NS;
    }
    return min_i64(delay, DELAY_MAX_NS);
}

void severity_add_worst_case(struct severity *severity)
{
    severity->may_fail_requests = severity->may_lose_memory = true;
}

void severity_add_fault(struct severity *severity, const struct scenario *scenario,
                        const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++) {
        enum fault_effect effect = fault->value[kind] != QUANTITY_ABSENT
                                       ? worst_effect(scenario, item, kind)
                                       : EFFECT_DELAYS;
        severity->may_fail_requests |= effect >= EFFECT_FAILS_REQUESTS;
        severity->may_lose_memory |= effect >= EFFECT_LOSES_MEMORY;
    }
    severity->delays_ns += longest_delay(fault);
    if (!concerns_only_arrays(scenario, fault)) {
        severity->node_delays_ns += longest_delay(fault);
    }
}

/* Returns whether the delays may leave a LUN without a path until the node removes it (E2). */
static bool may_remove_lun(const struct severity *severity, const struct scenario *scenario,
                           const struct scenario_node *node)
{
    bool is_multipath = false;
    for (uint32_t i = 0; i < scenario->array_count; i++) {
        is_multipath |= scenario_is_multipath(&scenario->sans[i]);
    }
    return is_multipath && node->lun_removal_ns > 0 &&
           severity->delays_ns > node->lun_removal_ns / DISK_TIMEOUT_DIVISOR;
}

/* Returns whether the delays may make disk requests time out (E2). With a long path timeout any
 * delay may do so, because too little time is left to try another path. */
static bool exceeds_disk_timeout(const struct severity *severity, const struct scenario *scenario)
{
    sim_time timeout = DELAY_MAX_NS;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        timeout = min_i64(timeout, scenario->nodes[i].disk_timeout_ns);
        if (may_remove_lun(severity, scenario, &scenario->nodes[i])) {
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->san_count && severity->delays_ns > 0; i++) {
        if (scenario->sans[i].path_timeout_ns > timeout / PATH_ATTEMPTS_MIN) {
            return true;
        }
    }
    return severity->delays_ns > timeout / DISK_TIMEOUT_DIVISOR;
}

/* Returns whether the delays may fail the VM's requests on a soft mount, or restart the VM on an
 * SMB share (E4). */
static bool exceeds_share_timeout(const struct severity *severity, const struct scenario *scenario,
                                  const struct scenario_vm *vm)
{
    bool restarts_vm =
        vm->cluster != SIM_NONE && scenario->clusters[vm->cluster].share_pause_limit_ns == 0;
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        if (disk->on.kind != SCENARIO_SHARE || severity->delays_ns == 0) {
            continue;
        }
        const struct scenario_file_share *share = scenario->shares[disk->on.index];
        bool is_late =
            severity->delays_ns + PATH_FAILOVER_NS > share->timeout_ns / SHARE_TIMEOUT_DIVISOR;
        bool may_lose_handles =
            !share->is_continuous && severity->delays_ns > severity->node_delays_ns;
        bool is_soft = share->mount == SCENARIO_MOUNT_SOFT ||
                       proxmox_rules_fail_requests(scenario, vm->node, disk->on);
        bool is_restarted =
            share->protocol == SCENARIO_SMB && restarts_vm && (is_late || may_lose_handles);
        bool is_harmed = is_restarted || (is_soft && is_late);
        if (is_harmed) {
            return true;
        }
    }
    return false;
}

/* Returns whether the delays may exceed the `pause-limit` of one of the cluster's volumes (E5).
 * This includes the time that a node needs after the fault to regain a path and a coordinator. */
static bool exceeds_pause_limit(const struct severity *severity, const struct scenario *scenario,
                                uint32_t cluster)
{
    for (uint32_t i = 0; i < scenario->volume_count && severity->delays_ns > 0; i++) {
        const struct scenario_volume *volume = scenario->volumes[i];
        if (volume->cluster == cluster && volume->pause_limit_ns != QUANTITY_ABSENT &&
            severity->delays_ns + PATH_FAILOVER_NS + scenario_volume_change_ns(volume) >
                volume->pause_after_ns + volume->pause_limit_ns) {
            return true;
        }
    }
    return false;
}

bool severity_justifies_harm(const struct severity *severity, const struct scenario *scenario,
                             const struct scenario_vm *vm, enum fault_harm harm)
{
    bool may_fail_requests = severity->may_fail_requests ||
                             exceeds_disk_timeout(severity, scenario) ||
                             exceeds_share_timeout(severity, scenario, vm);
    const uint32_t needed = spare_cluster_needed(scenario, vm, vm->node);
    if (vm->cluster == SIM_NONE) {
        bool may_lose_memory = severity->may_lose_memory || severity->delays_ns > DISK_WAIT_MAX_NS;
        bool is_justified = severity->reboots_nodes ||
                            (harm == HARM_TO_REQUESTS ? may_fail_requests : may_lose_memory);
        if (is_justified || needed == SIM_NONE) {
            return is_justified;
        }
    }
    const struct scenario_cluster *cluster = &scenario->clusters[needed];
    sim_time noticed_ns =
        scenario_is_place(cluster->witness) ? severity->delays_ns : severity->node_delays_ns;
    /* The time from the first missed heartbeat to the one that reaches the threshold. */
    sim_time silence_limit_ns = cluster->heartbeat.interval_ns * (cluster->heartbeat.threshold - 1);
    return may_fail_requests || exceeds_pause_limit(severity, scenario, needed) ||
           (severity->reboots_nodes && severity->delays_ns > 0) ||
           noticed_ns > silence_limit_ns / HEARTBEAT_TIMEOUT_DIVISOR;
}
