/* checks/checkup/requirements.c - the requirements of a checkup and their time limits. */
#include "checks/checkup/requirements.h"

#include "base/share.h"
#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_volumes.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare_waits.h"
#include "cluster/replica/replica.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/fault_rules.h"
#include "language/rules/ha_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "sim/basics.h"
#include "sim/pages/page.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* How long to wait for a requirement that has a skip reason, since it may still come to hold.
 * The short time applies if the reason is certain (skip_reasons.h), and the long one otherwise. */
#define SHORT_GRACE_NS (10 * SIM_S)
#define LONG_GRACE_NS  (90 * SIM_S)
/* A disk counts as in use if its guest makes a request at least this often. */
#define REQUEST_GAP_NS   (30 * SIM_S)
#define SCALED_LOAD_GAPS 2     /* How many gaps between its requests a slowed load is awaited. */
#define UNPACED_PER_HOUR 36000 /* A lower bound on the request rate of an unpaced load. */
/* How many storage timeouts and replication intervals a time limit allows for. Higher values make
 * a false alarm less likely, and report a hang later. */
#define STORAGE_TIMEOUTS  2
#define REPLICA_INTERVALS 3
/* The sum of the orders' time limits stops growing here, so that it cannot overflow. */
#define ORDERS_LIMIT_NS (SIM_NEVER / 4)

/* Returns the time that a failover of the VM may take: detection, isolation, remounting its
 * storage, and booting. */
static sim_time failover_time(const struct scenario *scenario, const struct scenario_vm *vm)
{
    sim_time total_ns = vm->failover.boot_ns + max_i64(vm->failover.isolation_ns, 0) +
                        max_i64(vm->failover.heartbeat_timeout_ns, 0);
    if (vm->cluster != SIM_NONE) {
        total_ns += ha_rules_recovery_wait(&scenario->clusters[vm->cluster]);
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_place place = scenario_place_of(scenario, &vm->disks[i]);
        total_ns += place.mount_ns + place.unmount_ns;
    }
    return total_ns;
}

sim_time requirements_time_limit(const struct scenario *scenario)
{
    sim_time cluster_ns = 0, failover_ns = 0, request_ns = 0, silence_ns = 0;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        sim_time placement_ns = cluster->placement.reboot_wait_ns +
                                cluster->placement.start_wait_ns +
                                cluster->placement.start_delay_ns;
        sim_time pause_ns =
            scenario->share_count > 0 ? max_i64(cluster->share_pause_limit_ns, 0) : 0;
        cluster_ns = max_i64(cluster_ns, spare_removal_time(cluster) + placement_ns + pause_ns);
        silence_ns = max_i64(silence_ns, cluster->pool.ceph.longest_silence_ns);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        failover_ns = max_i64(failover_ns, failover_time(scenario, &scenario->vms[i]));
    }
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        request_ns = max_i64(request_ns, max_i64(scenario_path_wait(&scenario->sans[i]),
                                                 scenario->sans[i].takeover_ns));
    }
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        request_ns = max_i64(request_ns, scenario->shares[i]->timeout_ns);
    }
    return REQUIREMENTS_BASE_LIMIT_NS + cluster_ns + silence_ns + failover_ns +
           (STORAGE_TIMEOUTS * request_ns) + spare_slack(scenario);
}

sim_time requirements_grace_period(const struct scenario *scenario, bool awaits_failover)
{
    sim_time removal_ns = 0, start_ns = 0;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        removal_ns = max_i64(removal_ns, spare_removal_time(&scenario->clusters[i]));
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        start_ns = max_i64(start_ns, failover_time(scenario, &scenario->vms[i]));
    }
    return awaits_failover ? LONG_GRACE_NS + removal_ns + start_ns : SHORT_GRACE_NS;
}

/* Appends a clause that names the first part that is down, if there is any. */
static void append_losses(struct report_text *text, const struct spare *spare)
{
    if (spare->count > 0) {
        const struct scenario_part part = spare->losses[0].part;
        bool is_controller_link =
            part.kind == SCENARIO_LINK &&
            spare->scenario->links[part.index].machine.kind == SCENARIO_CONTROLLER;
        report_add(text, " while the %s%s %.60s %s down", is_controller_link ? "controller's " : "",
                   scenario_part_kind_name(part.kind), scenario_part_name(spare->scenario, part),
                   spare->count > 1 ? "and others are" : "is");
    }
}

/* Returns whether the checkup should keep waiting for an unmet requirement. */
static bool has_time_left(const struct requirements *r, enum skip_reason reason, sim_time extra_ns)
{
    if (extra_ns == SIM_NEVER) {
        return false;
    }
    if (reason == SKIP_NONE) {
        return r->waited_ns < r->limit_ns + extra_ns;
    }
    if (skip_reason_table[reason].is_certain) {
        return r->waited_ns < r->grace_ns;
    }
    return r->waited_ns < max_i64(r->grace_ns, LONG_GRACE_NS);
}

void requirements_note_unmet(struct requirements *r, enum skip_reason reason, sim_time extra_ns,
                             const char *format, ...)
{
    if (has_time_left(r, reason, extra_ns)) {
        r->pending_count++;
    } else if (reason != SKIP_NONE) {
        r->result->skip_reasons |= 1U << reason;
    } else if (r->result->failure.length == 0) {
        char text[RECORD_TEXT_MAX / 2]; /* Leaves room in the record for the losses. */
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(text, sizeof text, format, arguments);
        va_end(arguments);
        report_add(&r->result->failure, "%s", text);
        append_losses(&r->result->failure, &r->situation->spare);
    }
}

/* Counts a requirement if it is met, and returns `is_met`. */
static bool count_if_met(struct requirements *r, bool is_met)
{
    if (is_met) {
        r->result->met_count++;
    }
    return is_met;
}

/* ---- orders ---- */

/* Returns whether a VM outside of clusters was paused by a migration and has not resumed, while
 * a part is down. Without a cluster, nothing decides on behalf of an unreachable node. */
static bool awaits_peer(const struct situation *s, uint32_t vm)
{
    for (uint32_t i = 0; i < s->scenario->item_count && s->spare.count > 0; i++) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        const struct judge_migration *move = &judge_item(s->judge, i)->migration;
        if (scenario_action_moves_one(item->kind) && item->action.migrate.vm == vm &&
            s->vms[vm].at_site->cluster == SIM_NONE && move->paused_known && !move->running_known) {
            return true;
        }
    }
    return false;
}

/* Returns whether a VM that has to start before this one does not run. */
static bool awaits_dependency(const struct situation *s, uint32_t vm)
{
    const struct scenario_parts *dependencies = &s->scenario->vms[vm].failover.start_after;
    for (uint32_t i = 0; i < dependencies->count; i++) {
        if (!s->vms[dependencies->items[i].index].runs) {
            return true;
        }
    }
    return false;
}

/* Returns whether the VM's node has booted while a part was down that cuts it off from all domain
 * controllers. Such a node keeps its VMs and starts none. */
static bool awaits_domain(const struct situation *s, uint32_t vm)
{
    const uint32_t cluster = s->vms[vm].at_site->cluster, node = s->vms[vm].node;
    if (cluster == SIM_NONE || !situation_is_member(s, node)) {
        return false;
    }
    struct spare at_boot = s->spare;
    struct spare_loss *losses = checked_calloc(s->spare.count + 1, sizeof *losses);
    at_boot.losses = losses;
    at_boot.count = 0;
    for (uint32_t i = 0; i < s->spare.count; i++) {
        if (s->losses[i].at <= s->health->booted_at[node]) {
            losses[at_boot.count++] = s->losses[i];
        }
    }
    const struct scenario_parts *all = &s->scenario->clusters[cluster].placement.domain_controllers;
    bool is_cut_off = all->count > 0;
    for (uint32_t i = 0; i < all->count; i++) {
        is_cut_off = is_cut_off && all->items[i].kind != SCENARIO_VM &&
                     !spare_connects(&at_boot, node_part(node), all->items[i]);
    }
    free(losses);
    return is_cut_off;
}

/* Returns whether a VM of the same LUN group is on another node. */
static bool is_lun_group_split(const struct situation *s, uint32_t vm)
{
    for (uint32_t i = 0; i < s->scenario->vm_count; i++) {
        if (s->lun_groups[i] == s->lun_groups[vm] && s->vms[i].node != s->vms[vm].node) {
            return true;
        }
    }
    return false;
}

/* Returns the skip reason for the requirements on the VM, or SKIP_NONE. */
static enum skip_reason vm_skip_reason(const struct situation *s, uint32_t vm)
{
    enum skip_reason reason = situation_obstacle(s, vm);
    if (reason != SKIP_NONE || s->vms[vm].runs) {
        return first_reason(reason, s->vms[vm].skip_reason);
    }
    if (s->vms[vm].at_site->cluster == SIM_NONE && is_lun_group_split(s, vm)) {
        return SKIP_NO_STORAGE;
    }
    if (awaits_dependency(s, vm) || awaits_domain(s, vm)) {
        return SKIP_HELD_BACK;
    }
    return awaits_peer(s, vm) ? SKIP_NO_PEER : s->vms[vm].skip_reason;
}

/* Returns the skip reason for an order that has not ended, or SKIP_NONE. */
static enum skip_reason order_skip_reason(const struct situation *s, uint32_t index)
{
    const struct scenario_item *item = &s->scenario->timeline[index];
    if (item->kind == SCENARIO_SHUT_DOWN && judge_item(s->judge, index)->stay_count > 0) {
        return SKIP_HELD_BACK; /* Proxmox VE waits without a limit for a VM that cannot migrate. */
    }

    uint32_t vm = item_named_vm(item);
    if (vm == SIM_NONE) {
        enum skip_reason reason = SKIP_NONE;
        for (uint32_t i = 0; i < s->scenario->cluster_count; i++) {
            reason = first_reason(reason, s->clusters[i].skip_reason);
        }
        return reason;
    }
    if (item->kind == SCENARIO_DELETE_SNAPSHOT && !s->scenario->vms[vm].snapshots.live_merge) {
        return SKIP_HELD_BACK; /* The merge waits until the VM stops. */
    }
    if (scenario_action_moves_one(item->kind)) {
        return s->vms[vm].skip_reason;
    }
    return first_reason(situation_replica_obstacle(s, vm), vm_skip_reason(s, vm));
}

static bool is_started_order(const struct situation *s, uint32_t item)
{
    return judge_item(s->judge, item)->started_at != SIM_NEVER &&
           item_is_order(&s->scenario->timeline[item]);
}

/* Returns the sum of the time limits of all orders in progress, which may wait for each other. */
static sim_time time_for_pending_orders(const struct situation *s)
{
    sim_time total_ns = 0;
    for (uint32_t i = 0; i < s->scenario->item_count && total_ns < ORDERS_LIMIT_NS; i++) {
        if (is_started_order(s, i) && judge_item(s->judge, i)->ended_at == SIM_NEVER) {
            total_ns += settling_order_time_limit(s->scenario, &s->scenario->timeline[i]);
        }
    }
    return total_ns;
}

void requirements_check_orders(struct requirements *r)
{
    const struct situation *s = r->situation;
    sim_time extra_ns = time_for_pending_orders(s);
    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        bool has_ended = judge_item(s->judge, i)->ended_at != SIM_NEVER;
        if (is_started_order(s, i) && !count_if_met(r, has_ended)) {
            enum skip_reason reason = first_reason(order_skip_reason(s, i), s->skip_reason);
            requirements_note_unmet(r, reason, extra_ns, "the %s '%s' does not end",
                                    action_of(item)->word, item->name);
        }
    }
}

/* ---- clusters ---- */

/* Returns whether a VM with a disk on the volume has run out of storage space. */
static bool has_been_full(const struct situation *s, uint32_t volume)
{
    const struct scenario_part place = {SCENARIO_VOLUME, volume};
    for (uint32_t vm = 0; vm < s->scenario->vm_count; vm++) {
        const struct scenario_vm_disk *disk;
        for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
            if (s->health->vms[vm].lacked_room && scenario_same_part(disk->on, place)) {
                return true;
            }
        }
    }
    return false;
}

/* Requires that each member that can reach the LUN of volume `index` has direct access to the
 * volume. */
static void require_direct_access(struct requirements *r, const struct scenario_cluster *cluster,
                                  uint32_t index)
{
    const struct situation *s = r->situation;
    const struct scenario_volume *volume = s->scenario->volumes[index];
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        uint32_t node = cluster->nodes.items[i].index;
        const struct judge_access *access = &judge_volume(s->judge, index)->access[i];
        const struct scenario_part lun = {SCENARIO_LUN, volume->lun};
        bool is_required = situation_is_member(s, node) && access->reason != CSV_ADMINISTRATOR &&
                           access->reason != CSV_FILE_SYSTEM && !volume->blank &&
                           spare_can_access(&s->spare, node, lun, 0);
        if (is_required && !count_if_met(r, access->state == CSV_DIRECT)) {
            bool is_full = access->reason == CSV_VOLUME_FULL || access->reason == CSV_LUN_FULL ||
                           has_been_full(s, index);
            enum skip_reason reason =
                is_full ? SKIP_STORAGE_FULL : s->clusters[volume->cluster].skip_reason;
            requirements_note_unmet(r, reason, 0, "%s has no direct access to %s",
                                    s->scenario->nodes[node].name, volume->name);
        }
    }
}

/* Requires that the mirrored volume `index` becomes healthy, provided that no node lacks a
 * drive. */
static void require_healthy_mirror(struct requirements *r, const struct scenario_cluster *cluster,
                                   uint32_t index)
{
    const struct situation *s = r->situation;
    const struct scenario_volume *volume = s->scenario->volumes[index];
    const struct situation_cluster *status = &s->clusters[volume->cluster];
    const struct judge_mirror *mirror = judge_mirror(s->judge, index);
    if (spare_nodes_without_drive(&s->spare, cluster, status->members) == 0 &&
        !count_if_met(r, mirror->epoch > 0 && mirror->health == POOL_HEALTHY)) {
        int64_t repair_kib = (int64_t)(mirror->job_bytes >> 10);
        sim_time repair_ns = spare_time_to_write(s->scenario, repair_kib, cluster->pool.repair_bps);
        requirements_note_unmet(r, status->skip_reason, repair_ns,
                                "the mirror %s does not become healthy", volume->name);
    }
}

/* Requires that a member leaves a quarantine that is due to end soon. The quarantine's duration
 * counts from the failure that preceded it. */
static void require_end_of_quarantine(struct requirements *r, uint32_t index, uint32_t member)
{
    const struct situation *s = r->situation;
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    const struct judge_member *observed = &judge_cluster(s->judge, index)->members[member];
    sim_time ends_at =
        max_i64(observed->removed_at, observed->isolated_at) + cluster->quarantine.duration_ns;
    if ((observed->phase == PHASE_QUARANTINED || observed->up_in_quarantine) &&
        ends_at < s->now + LONG_GRACE_NS) {
        requirements_note_unmet(r, s->clusters[index].skip_reason, cluster->quarantine.duration_ns,
                                "%s stays in quarantine",
                                scenario_part_name(s->scenario, cluster->nodes.items[member]));
    }
}

/* Checks the requirements on a cluster's quarantines, quorum, witness and volumes. */
static void check_cluster(struct requirements *r, uint32_t index)
{
    const struct situation *s = r->situation;
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    const struct judge_cluster *observed = judge_cluster(s->judge, index);
    const struct situation_cluster *status = &s->clusters[index];
    if (!status->works) {
        r->result->skip_reasons |= 1U << SKIP_NO_QUORUM;
        return;
    }

    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        require_end_of_quarantine(r, index, i);
        if ((status->members >> i & 1U) != 0 && observed->members[i].quorum) {
            redundancy_check_broken_paths(r, index, i);
        }
        if ((status->members >> i & 1U) != 0 && !count_if_met(r, observed->members[i].quorum)) {
            requirements_note_unmet(r, status->skip_reason, 0, "%s has no quorum",
                                    scenario_part_name(s->scenario, cluster->nodes.items[i]));
        }
    }

    if (s->spare.count == 0 && observed->witness_known &&
        !count_if_met(r, observed->witness_online)) {
        requirements_note_unmet(r, status->skip_reason, 0, "the witness of %s is offline",
                                cluster->name);
    }

    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        if (cluster->volumes[i].lun != SIM_NONE) {
            require_direct_access(r, cluster, cluster->first_volume + i);
        } else {
            require_healthy_mirror(r, cluster, cluster->first_volume + i);
        }
    }
}

/* ---- VMs ---- */

/* Returns how many bursts of requests the load makes per hour in its slowest phase. With
 * `writes_only`, only writes count. */
static int64_t lowest_rate_per_hour(const struct scenario_io *io, bool writes_only)
{
    int64_t requests = io->requests_per_hour;
    for (uint32_t i = 0; i < io->phases.count; i++) {
        requests = min_i64(requests, io->phases.items[i].value);
    }
    int64_t bursts =
        requests == QUANTITY_ABSENT ? UNPACED_PER_HOUR : requests / max_i64(io->burst, 1);
    return writes_only ? share_of(bursts, io->writes_ppb, QUANTITY_WHOLE_PPB) : bursts;
}

/* Returns whether the guest uses the disk so steadily that an answer can be required. With
 * `writes_only`, only writes count. */
static bool is_disk_in_use(const struct scenario_vm *vm, uint32_t disk, bool writes_only)
{
    int64_t size_bytes = vm->disks[disk].size_bytes;
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        const struct scenario_io *io = &vm->guest.io[i];
        int64_t end_bytes = io->start_bytes + max_i64(io->span_bytes, io->size_bytes);
        if (io->disk == disk + 1 && end_bytes <= size_bytes &&
            lowest_rate_per_hour(io, writes_only) >= QUANTITY_HOUR_NS / REQUEST_GAP_NS) {
            return true;
        }
    }
    for (uint32_t i = 0; i < vm->guest.ledger_count; i++) {
        const struct scenario_ledger *ledger = &vm->guest.ledgers[i];
        int64_t end_bytes = ledger->start_bytes + (ledger->records * PAGE_BYTES);
        if (ledger->disk == disk + 1 && end_bytes <= size_bytes &&
            ledger->every_ns <= REQUEST_GAP_NS) {
            return true;
        }
    }
    return false;
}

/* Returns the time after which an answer from a disk proves that the VM has recovered. */
static sim_time answers_count_from(const struct situation *s, uint32_t vm)
{
    return max_i64(situation_noticed_at(s), s->health->vms[vm].runs_since);
}

sim_time requirements_last_disk_answer(const struct situation *s, uint32_t vm, uint32_t disk)
{
    const struct scenario_vm *config = &s->scenario->vms[vm];
    const struct judge_vm_health *health = &s->health->vms[vm];
    const sim_time *answers = is_disk_in_use(config, disk, true) ? health->writes : health->loads;
    sim_time answered_at = 0;
    for (uint32_t i = 0; i < config->guest.io_count; i++) {
        if (config->guest.io[i].disk == disk + 1) {
            answered_at = max_i64(answered_at, answers[i]);
        }
    }
    for (uint32_t i = 0; i < config->guest.ledger_count; i++) {
        if (config->guest.ledgers[i].disk == disk + 1) {
            answered_at = max_i64(answered_at, health->ledgers[i]);
        }
    }
    bool is_active = is_disk_in_use(config, disk, false) || answered_at > answers_count_from(s, vm);
    return is_active && judge_disk_is_attached(s->judge, vm, disk) ? answered_at : SIM_NEVER;
}

/* Returns how long to wait for a disk that is idle only because the scale has slowed its load. */
static sim_time wait_for_scaled_load(const struct scenario *scenario, const struct scenario_vm *vm,
                                     uint32_t disk)
{
    int64_t per_hour = 0;
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        if (vm->guest.io[i].disk == disk + 1) {
            per_hour = max_i64(per_hour, lowest_rate_per_hour(&vm->guest.io[i], false));
        }
    }
    const int64_t least_per_hour = QUANTITY_HOUR_NS / REQUEST_GAP_NS;
    bool is_slowed = per_hour < least_per_hour && per_hour * scenario->divisor >= least_per_hour;
    return is_slowed ? SCALED_LOAD_GAPS * (QUANTITY_HOUR_NS / per_hour) : 0;
}

/* Requires that each disk in use has answered since the last fault or order. */
static void check_disks(struct requirements *r, uint32_t vm)
{
    const struct situation *s = r->situation;
    const struct scenario_vm *config = s->vms[vm].at_site;
    sim_time since = answers_count_from(s, vm);
    for (uint32_t i = 0; i < config->disk_count; i++) {
        sim_time answered_at = requirements_last_disk_answer(s, vm, i);
        if (!scenario_disk_is_placed(&config->disks[i]) ||
            !judge_disk_is_attached(s->judge, vm, i)) {
            continue;
        }
        if (answered_at == SIM_NEVER &&
            r->waited_ns < min_i64(r->limit_ns, wait_for_scaled_load(s->scenario, config, i))) {
            r->pending_count++;
        } else if (answered_at == SIM_NEVER) {
            r->result->skip_reasons |= 1U << SKIP_IDLE_DISK;
        } else if (!count_if_met(r, answered_at > since)) {
            requirements_note_unmet(r, vm_skip_reason(s, vm), 0, "%s gets no answer from disk %u",
                                    s->scenario->vms[vm].name, i + 1);
        }
    }
}

/* Returns by how much the clock faults so far, and its own drift, may have set a node's clock off. */
static sim_time clock_error(const struct situation *s, uint32_t node)
{
    static const enum fault_kind steps[] = {FAULT_CLOCK_STEP, FAULT_CLOCK_OFFSET,
                                            FAULT_CLOCK_STROBE};
    const int64_t seconds = (s->now / SIM_S) + 1; /* A drift of 1 ppb is 1 ns in each. */
    sim_time error_ns = llabs(s->scenario->nodes[node].clock.drift_ppb) * seconds;
    for (uint32_t i = 0; i < s->scenario->item_count && error_ns < SIM_DAY; i++) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        if (item->kind != SCENARIO_FAULT || judge_action_start(s->judge, i) == SIM_NEVER ||
            !fault_has_part(&item->action.fault.machines, node_part(node))) {
            continue;
        }
        const int64_t *values = item->action.fault.value;
        for (size_t k = 0; k < ARRAY_LENGTH(steps); k++) {
            if (values[steps[k]] != QUANTITY_ABSENT) {
                error_ns += llabs(values[steps[k]]);
            }
        }
        if (values[FAULT_CLOCK_DRIFT] != QUANTITY_ABSENT) {
            error_ns += llabs(values[FAULT_CLOCK_DRIFT]) * seconds;
        }
    }
    return error_ns;
}

/* Returns whether the resynchronization window has been open on the node's clock ever since the
 * last fault or order. */
static bool is_window_open(const struct situation *s, const struct scenario_resync *window,
                           uint32_t node)
{
    const sim_time error_ns = clock_error(s, node);
    const sim_time from = s->scenario->start_time_ns + s->disturbed_at +
                          s->scenario->nodes[node].clock.offset_ns - error_ns;
    const sim_time elapsed_ns = (((from - window->from_ns) % SIM_DAY) + SIM_DAY) % SIM_DAY;
    return window->for_ns >= SIM_DAY ||
           elapsed_ns + (s->now - s->disturbed_at) + (2 * error_ns) < window->for_ns;
}

/* Returns whether an order or a setting explains why the VM's replication is in a state that
 * sends nothing. */
static bool is_replica_held_back(const struct situation *s, uint32_t index,
                                 enum replica_state state)
{
    const struct scenario_vm *config = &s->scenario->vms[index];
    const struct situation_vm *vm = &s->vms[index];
    bool may_be_halted = vm->was_paused_as_replica || (config->layout != NULL && vm->was_ordered);
    switch (state) {
    case REPLICA_STATE_RESYNC_REQUIRED:
        return may_be_halted || config->replica.resync.start == SCENARIO_RESYNC_MANUAL ||
               !is_window_open(s, &config->replica.resync, vm->node);
    case REPLICA_STATE_WAITING:
        return may_be_halted || config->replica.first_copy.source != NULL;
    case REPLICA_STATE_ERROR:
        return may_be_halted;
    case REPLICA_STATE_PAUSED:
    case REPLICA_STATE_RESYNC_PAUSED:
        return true; /* K7 has compared the pause with the orders. */
    default:
        return vm->was_ordered && state > REPLICA_STATE_RESYNC_PAUSED;
    }
}

/* Returns the time that the VM's next cut may take to reach its replica, including a full copy
 * where one may be under way. */
static sim_time time_to_replicate(const struct situation *s, uint32_t vm,
                                  const struct judge_leg *leg, enum replica_state state)
{
    const struct scenario_replica *replica = &s->scenario->vms[vm].replica;
    bool needs_resync = state == REPLICA_STATE_RESYNC_REQUIRED;
    int64_t pending_kib =
        needs_resync ? 0 : (int64_t)(leg->pending_max >> 10) / s->scenario->divisor;
    sim_time total_ns = (REPLICA_INTERVALS * replica->second.every_ns) +
                        spare_time_to_write(s->scenario, pending_kib, replica->rate_bps);
    int64_t transfers = s->scenario->nodes[s->vms[vm].node].replica.max_transfers;
    bool may_queue = transfers > 0 && s->scenario->standby_count > transfers;
    bool is_idle = state == REPLICA_STATE_REPLICATING || (needs_resync && !may_queue);
    if (!is_idle || leg->first_copy > 0 || leg->resync > 0) {
        total_ns += max_i64(replica->first_copy.takes_ns, 0) +
                    spare_time_to_copy(s->scenario, vm, replica->rate_bps) +
                    spare_time_to_copy(s->scenario, vm, replica->first_copy.rate_bps);
    }
    return total_ns + (scenario_has_job(s->scenario, vm) ? REPLICA_JOB_RETRY_NS_MAX : 0);
}

/* Returns the skip reason for a replica that has no recent cut, or SKIP_NONE. */
static enum skip_reason replica_skip_reason(const struct situation *s, uint32_t vm,
                                            enum replica_state state)
{
    if (is_replica_held_back(s, vm, state)) {
        return SKIP_HELD_BACK;
    }
    enum skip_reason reason =
        first_reason(situation_replica_obstacle(s, vm), vm_skip_reason(s, vm));
    return first_reason(reason, s->skip_reason);
}

/* Requires that the VM's replica has a cut that was taken since the last fault or order. */
static void check_replica(struct requirements *r, uint32_t vm, const struct judge_replica *observed)
{
    const struct situation *s = r->situation;
    sim_time cut_at = judge_replica_latest(observed, 0);
    if (count_if_met(r, cut_at != SIM_NEVER && cut_at >= s->disturbed_at)) {
        return;
    }
    enum replica_state state = judge_replica_status(observed, 0, s->now).state;
    requirements_note_unmet(r, replica_skip_reason(s, vm, state),
                            time_to_replicate(s, vm, &observed->legs[0], state),
                            "no changes of %s reach its replica", s->scenario->vms[vm].name);
}

/* Returns the phrase that says how a VM fails the requirement of check_vm. */
static const char *vm_failure_text(const struct judge_vm *observed, bool is_cut_off)
{
    if (observed->state == JUDGE_VM_PAUSED) {
        return "stays paused";
    }
    if (observed->state != JUDGE_VM_RUNNING) {
        return "does not run";
    }
    return is_cut_off ? "stays on a node that is cut off" : "runs twice";
}

/* Requires that the VM runs exactly once, on a node that is not cut off, and then checks its
 * disks and its replica. */
static void check_vm(struct requirements *r, uint32_t index)
{
    const struct situation *s = r->situation;
    const struct situation_vm *vm = &s->vms[index];
    const struct judge_vm *observed = judge_vm(s->judge, index);
    const char *name = s->scenario->vms[index].name;
    bool is_cut_off = vm->at_site->cluster != SIM_NONE && !situation_is_member(s, vm->node);
    if (!count_if_met(r, vm->runs && !observed->runs_twice && !is_cut_off)) {
        /* Saved memory has to be read first. */
        sim_time extra_ns =
            observed->instances > 0
                ? spare_time_to_write(s->scenario, vm->at_site->memory_bytes >> 10, 0)
                : 0;
        requirements_note_unmet(r, vm_skip_reason(s, index), extra_ns, "%s %s", name,
                                vm_failure_text(observed, is_cut_off));
        return;
    }
    check_disks(r, index);
    if (judge_replica(s->judge, index) != NULL) {
        check_replica(r, index, judge_replica(s->judge, index));
    }
}

void requirements_check_state(struct requirements *r)
{
    const struct situation *s = r->situation;
    for (uint32_t i = 0; i < s->scenario->cluster_count; i++) {
        check_cluster(r, i);
    }
    for (uint32_t i = 0; i < s->scenario->vm_count; i++) {
        /* A PC may switch itself off. */
        bool may_stop = s->scenario->vms[i].guest.machine == SCENARIO_PC &&
                        judge_vm(s->judge, i)->state == JUDGE_VM_OFF;
        if (s->vms[i].runs || (s->vms[i].should_run && !may_stop)) {
            check_vm(r, i);
        }
    }
}

/* ---- bystanders ---- */

/* Returns the timeouts and the failure detection time that apply to the VM with its current node
 * and disks. */
static struct spare_waits vm_waits(const struct situation *s, uint32_t vm)
{
    struct spare_waits waits = spare_waits_of(s->scenario, s->vms[vm].at_site);
    const struct scenario_vm_disk *disk;
    for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
        spare_waits_add(&waits, s->scenario, s->vms[vm].at_site, s->vms[vm].node, disk);
    }
    return waits;
}

void requirements_check_bystander(struct requirements *r, uint32_t vm)
{
    const struct situation *s = r->situation;
    const struct judge_vm_health *health = &s->health->vms[vm];
    const struct spare_waits waits = vm_waits(s, vm);
    const uint32_t cluster = s->vms[vm].at_site->cluster;
    sim_time waited_ns = health->longest_stall;
    bool has_stopped = false, has_short_timeout = waits.shortest_timeout < waits.detection;
    char figure[REPORT_FIGURE_BYTES];

    for (const struct outage *outage = judge_outages(s->judge); outage != NULL;
         outage = outage->next) {
        if (outage->vm != vm || outage->began < s->health->fault_at) {
            continue;
        }
        if (outage->cause == OUTAGE_STOPPED &&
            (outage->reason == REASON_PREEMPTED || outage->reason == REASON_FAILBACK)) {
            return; /* The VM's settings ask for this stop. */
        }
        if (outage->cause == OUTAGE_LEASE && cluster != SIM_NONE &&
            !spare_outlasts_election(&s->scenario->clusters[cluster])) {
            has_short_timeout = true;
        }
        if (outage->restarted || outage->ended == SIM_NEVER) {
            has_stopped = true;
        }
        waited_ns = max_i64(waited_ns, outage_length(s->judge, outage));
    }

    const char *name = s->scenario->vms[vm].name;
    if (!count_if_met(r, !has_stopped && !health->saw_error)) {
        requirements_note_unmet(r, has_short_timeout ? SKIP_SHORT_TIMEOUT : s->vms[vm].skip_reason,
                                SIM_NEVER, "the bystander %s %s", name,
                                has_stopped ? "is stopped" : "gets a disk error");
    } else if (!count_if_met(r,
                             waited_ns <= waits.detection + spare_round_trips_time(s->scenario))) {
        requirements_note_unmet(r, s->vms[vm].skip_reason, SIM_NEVER,
                                "the bystander %s has to wait for %s", name,
                                report_time(waited_ns, figure));
    }
}
