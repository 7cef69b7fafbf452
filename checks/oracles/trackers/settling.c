/* checks/oracles/trackers/settling.c - counts the active faults, stopped machines and running
 * orders. */
#include "checks/oracles/trackers/settling.h"

#include "checks/oracles/trackers/settling_private.h"
#include "checks/spare/spare.h"
#include "cluster/members/members_records.h"
#include "cluster/pool/pool_records.h"
#include "cluster/volumes/csv_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/fault_rules.h"
#include "language/rules/proxmox_rules.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "nic/link/nic.h"
#include "nic/net_records.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "san/disk/disk_records.h"
#include "sim/basics.h"

#include <limits.h>

/* One round trip of this length exhausts the default lease and the timeout for connecting to a share
 * (docs/internals/rt.md). */
#define LONG_ROUND_TRIP_NS   (2 * SIM_S)
#define LINKS_PER_ROUND_TRIP 4   /* Each direction crosses the links of both machines. */
#define SHORT_FRAME_BITS     512 /* The shortest Ethernet frame has 64 bytes. */

const struct settling *settling_of(const struct oracle_run *oracle)
{
    return oracle_state_of(oracle, &settling_tracker);
}

bool settling_has_healed(const struct settling *settling)
{
    return settling->faults == 0 && settling->stopped == 0 &&
           settling->kept_offline_at != SIM_NEVER;
}

/* Returns whether the fault targets a machine other than a VM. */
static bool targets_host(const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        if (fault->machines.items[i].kind != SCENARIO_VM) {
            return true;
        }
    }
    return false;
}

/* Returns whether the fault can block a host's work. Faults of VMs, faults of time and memory
 * pressure cannot. */
static bool can_block_hosts(const struct scenario_fault *fault)
{
    if (fault->target != SCENARIO_FAULT_MACHINE) {
        return true;
    }
    if (!targets_host(fault)) {
        return false;
    }
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        if (fault->value[kind] != QUANTITY_ABSENT && kind != FAULT_MEMORY_PRESSURE &&
            !fault_kind_is(kind, FAULT_OF_TIME)) {
            return true;
        }
    }
    return false;
}

bool settling_can_hosts_work(const struct oracle_run *oracle)
{
    const struct settling_state *state = oracle_state_of(oracle, &settling_tracker);
    if (state->settling.kept_offline_at == SIM_NEVER) {
        return false;
    }
    for (const struct stopped_machine *each = state->stopped; each != NULL; each = each->next) {
        if (each->machine.kind != SCENARIO_VM) {
            return false;
        }
    }
    if (state->settling.faults == 0) {
        return true;
    }
    for (uint32_t i = 0; i < oracle->scenario->item_count; i++) {
        const struct scenario_item *item = &oracle->scenario->timeline[i];
        if (state->is_active[i] && item->kind == SCENARIO_FAULT &&
            can_block_hosts(&item->action.fault)) {
            return false;
        }
    }
    return true;
}

bool settling_is_stopped(const struct oracle_run *oracle, struct scenario_part machine)
{
    const struct settling_state *state = oracle_state_of(oracle, &settling_tracker);
    const struct stopped_machine *each = state->stopped;
    while (each != NULL && !scenario_same_part(each->machine, machine)) {
        each = each->next;
    }
    return each != NULL;
}

bool settling_is_lasting_fault(const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    if (item->kind != SCENARIO_FAULT || fault_is_instant(fault)) {
        return false;
    }
    if (fault->target != SCENARIO_FAULT_MACHINE || fault->cut.count > 0) {
        return true;
    }
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        if (fault->value[kind] != QUANTITY_ABSENT && !fault_kind_is(kind, FAULT_OF_POWER)) {
            return true;
        }
    }
    return false;
}

struct loss_list {
    struct spare_loss *losses;
    uint32_t count;
};

/* Appends the part to the loss_list in `context`. A full list wraps around and keeps counting, so
 * that the caller can detect the overflow. */
static void append_loss(void *context, struct scenario_part part)
{
    struct loss_list *loss_list = context;
    loss_list->losses[loss_list->count++ % SETTLING_LOSSES_MAX] = (struct spare_loss){.part = part};
}

bool settling_list_losses(const struct oracle_run *oracle, struct spare_loss *out, uint32_t *count)
{
    const struct settling_state *state = oracle_state_of(oracle, &settling_tracker);
    struct loss_list loss_list = {out, 0};
    bool are_losses = true;
    for (uint32_t i = 0; i < oracle->scenario->item_count && are_losses; i++) {
        const struct scenario_item *item = &oracle->scenario->timeline[i];
        if (state->is_active[i] && item->kind == SCENARIO_FAULT &&
            can_block_hosts(&item->action.fault)) {
            are_losses = spare_is_loss(&item->action.fault);
            spare_each_lost_part(&item->action.fault, append_loss, &loss_list);
        }
    }
    *count = loss_list.count;
    return are_losses && loss_list.count <= SETTLING_LOSSES_MAX;
}

/* Returns whether a VM has a disk whose requests fail if they queue for long. On other remote places
 * they wait. */
static bool has_disks_that_time_out(const struct scenario *scenario)
{
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct scenario_vm_disk *disk;
        for (uint32_t at = 0;
             (disk = scenario_next_location(&scenario->vms[vm], &at, NULL)) != NULL;) {
            if (disk->on.kind == SCENARIO_LUN ||
                proxmox_rules_fail_requests(scenario, scenario->vms[vm].node, disk->on) ||
                (disk->on.kind == SCENARIO_SHARE &&
                 scenario->shares[disk->on.index]->mount == SCENARIO_MOUNT_SOFT)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns whether the scenario has settings that give up on the node at shorter round trips than
 * LONG_ROUND_TRIP_NS. The first lease and the first mount take many round trips, so it is enough that
 * VMs are turned off without them. */
static bool has_short_timeouts(const struct scenario *scenario, const struct scenario_node *node)
{
    bool are_short = has_disks_that_time_out(scenario);
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        are_short = are_short || scenario_path_wait(&scenario->sans[i]) / 2 < LONG_ROUND_TRIP_NS;
    }
    if (node->cluster == SIM_NONE) {
        return are_short;
    }
    const struct scenario_cluster *cluster = &scenario->clusters[node->cluster];
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        are_short = are_short || cluster->volumes[i].pause_limit_ns != QUANTITY_ABSENT;
    }
    return are_short || cluster->without_quorum != WITHOUT_QUORUM_PAUSE ||
           cluster_lease_ns(cluster) - cluster->heartbeat.interval_ns < 2 * LONG_ROUND_TRIP_NS;
}

/* Returns how many heartbeats cross the line in one direction in each round. */
static uint32_t count_heartbeats(const struct scenario *scenario, uint32_t line)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_parts *nodes = &scenario->clusters[i].nodes;
        for (uint32_t a = 0; a < nodes->count; a++) {
            for (uint32_t b = 0; b < a; b++) {
                const uint64_t lines =
                    spare_lines_to(scenario, nodes->items[a].index, nodes->items[b]);
                if ((lines >> line & 1U) != 0) {
                    count++;
                }
            }
        }
    }
    return count;
}

/* Returns whether a short frame needs `long_ns` to cross some line and come back, if it is the last
 * of a round of heartbeats. */
static bool has_slow_line(const struct scenario *scenario, sim_time long_ns)
{
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        const int64_t frames = max_i64(count_heartbeats(scenario, i), 1);
        const sim_time sending_ns =
            frames * SHORT_FRAME_BITS * SIM_S / (scenario->lines[i].rate_bps * scenario->divisor);
        if (2 * (scenario->lines[i].delay_ns + sending_ns) >= long_ns) {
            return true;
        }
    }
    return false;
}

/* Returns whether a round trip may take `long_ns` because of the network's delay, a line
 * behind its router, or its cap on migration traffic. */
static bool is_slow_network(const struct scenario *scenario, const struct scenario_network *network,
                            sim_time long_ns)
{
    if (LINKS_PER_ROUND_TRIP * network->delay_ns >= long_ns) {
        return true;
    }
    if (network->router != SIM_NONE && has_slow_line(scenario, long_ns)) {
        return true;
    }
    const int64_t capped_bps = network->qos.migration.maximum_bps;
    if (capped_bps <= 0) {
        return false;
    }
    const sim_time sending_ns =
        CHAR_BIT * network->mtu_bytes * SIM_S / capped_bps / scenario->divisor;
    return sending_ns >= long_ns;
}

bool settling_has_long_round_trips(const struct oracle_run *oracle, const struct record *record)
{
    const struct scenario *scenario = oracle->scenario;
    const struct scenario_part machine = oracle_part(oracle, record->origin);
    if (machine.kind != SCENARIO_NODE) {
        return false;
    }
    const struct scenario_node *node = &scenario->nodes[machine.index];
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_network *network = &scenario->networks[i];
        if (is_slow_network(scenario, network, LONG_ROUND_TRIP_NS / 2) &&
            scenario_nic_towards(scenario, &node->nics, i) != SIM_NONE &&
            (is_slow_network(scenario, network, LONG_ROUND_TRIP_NS) ||
             has_short_timeouts(scenario, node))) {
            return true;
        }
    }
    return false;
}

bool settling_is_disturbing_loss(const struct record *frame_lost)
{
    return record_says(frame_lost, NIC_UNBOUND_TEXT) || record_says(frame_lost, NET_LOST_IN_QUEUE);
}

/* ---- records ---- */

static void disturb_until(struct settling_state *state, sim_time until)
{
    state->settling.disturbed_at = max_i64(state->settling.disturbed_at, until);
    state->settling.faulted_at = max_i64(state->settling.faulted_at, until);
}

/* Marks the item as active or inactive, and updates `*count` if that is a change. */
static void set_active(struct settling_state *state, uint32_t item, bool is_active, uint32_t *count)
{
    if (state->is_active[item] != is_active) {
        state->is_active[item] = is_active;
        *count = is_active ? *count + 1 : *count - 1;
    }
}

/* Disturbs the world when a fault starts or stops, and counts the lasting faults. */
static void track_fault(struct oracle_run *oracle, const struct record *record, bool starts)
{
    struct settling_state *state = oracle->state;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    disturb_until(state, record->time);
    if (item != SIM_NONE && settling_is_lasting_fault(&oracle->scenario->timeline[item])) {
        set_active(state, item, starts, &state->settling.faults);
        disturb_until(
            state, record->time +
                       (starts ? 0 : settling_time_after_fault(&oracle->scenario->timeline[item])));
    }
}

static void take_fault_start(void *context, const struct record *record)
{
    track_fault(context, record, true);
}

static void take_fault_stop(void *context, const struct record *record)
{
    track_fault(context, record, false);
}

static void track_order(struct oracle_run *oracle, const struct record *record, bool starts)
{
    struct settling_state *state = oracle->state;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    if (item != SIM_NONE && item_is_order(&oracle->scenario->timeline[item])) {
        state->settling.ordered_at = record->time;
        state->may_have_failed_over |= oracle->scenario->timeline[item].kind == SCENARIO_FAIL_OVER;
        set_active(state, item, starts, &state->settling.orders);
    }
}

static void take_action_start(void *context, const struct record *record)
{
    track_order(context, record, true);
}

static void take_action_end(void *context, const struct record *record)
{
    track_order(context, record, false);
}

/* Updates the list of stopped machines. Stopping and resuming both disturb the world (C1). */
static void take_machine(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct settling_state *state = oracle->state;
    struct scenario_part machine = oracle_part(oracle, record->origin);
    bool stops = power_state_of(record) == POWER_STATE_FROZEN ||
                 (power_state_of(record) == POWER_STATE_OFF && machine.kind != SCENARIO_VM);
    struct stopped_machine **link = &state->stopped;
    while (*link != NULL && !scenario_same_part((*link)->machine, machine)) {
        link = &(*link)->next;
    }
    if (stops || *link != NULL) {
        disturb_until(state, record->time);
    }
    if (stops && *link == NULL) {
        *link = arena_alloc(oracle->arena, sizeof **link);
        (*link)->machine = machine;
        state->settling.stopped++;
    } else if (!stops && *link != NULL) {
        *link = (*link)->next;
        state->settling.stopped--;
    }
}

static uint32_t origin_cluster(const struct oracle_run *oracle, const struct record *record)
{
    return oracle->scenario->nodes[oracle_index(oracle, record->origin, SCENARIO_NODE)].cluster;
}

/* Updates `kept_offline_at`, and disturbs the world, when the cluster begins or ceases to keep a
 * volume offline (C2). */
static void update_kept_offline(const struct oracle_run *oracle, sim_time now)
{
    struct settling_state *state = oracle->state;
    bool is_kept_offline = false;
    for (uint32_t i = 0; i < oracle->scenario->volume_count; i++) {
        is_kept_offline |= state->has_failed[i];
        is_kept_offline |=
            state->is_offline[i] && state->quarantined[oracle->scenario->volumes[i]->cluster] != 0;
    }
    if (is_kept_offline != (state->settling.kept_offline_at == SIM_NEVER)) {
        state->settling.kept_offline_at = is_kept_offline ? SIM_NEVER : now;
        disturb_until(state, now);
    }
}

/* Records whether a member is in quarantine. */
static void take_member(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct cluster_member_fields *fields = record_fields(record);
    const struct settling_state *state = oracle->state;
    uint64_t *members = &state->quarantined[origin_cluster(oracle, record)];
    uint64_t bit = UINT64_C(1) << fields->member;
    *members = fields->state == PHASE_QUARANTINED ? *members | bit : *members & ~bit;
    update_kept_offline(oracle, record->time);
}

/* Records whether a mirror is offline. */
static void take_health(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct mirror_health_fields *fields = record_fields(record);
    const struct settling_state *state = oracle->state;
    uint32_t first = oracle->scenario->clusters[origin_cluster(oracle, record)].first_volume;
    state->is_offline[first + fields->number] = fields->health >= POOL_NO_COPY;
    update_kept_offline(oracle, record->time);
}

/* Records whether a volume has failed, and waits for the cluster's next attempt. */
static void take_access(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct volume_access_fields *fields = record_fields(record);
    const struct settling_state *state = oracle->state;
    if (fields->reason == CSV_FAILED || fields->state == CSV_DIRECT ||
        fields->state == CSV_REDIRECTED) {
        uint32_t first = oracle->scenario->clusters[origin_cluster(oracle, record)].first_volume;
        state->has_failed[first + fields->number] = fields->reason == CSV_FAILED;
        update_kept_offline(oracle, record->time);
    }
}

static void take_frame_lost(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct settling *settling = oracle->state;
    if (record_says(record, NET_LOST_IN_QUEUE)) {
        settling->disturbed_at = max_i64(settling->disturbed_at, record->time);
    } else if (settling_is_disturbing_loss(record)) {
        disturb_until(oracle->state, record->time);
    }
}

static void take_timeout(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    if (settling_has_long_round_trips(oracle, record)) {
        disturb_until(oracle->state, record->time);
    }
}

/* Marks the run as over, because nodes write their totals at its end. */
static void take_node_totals(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct settling_state *state = oracle->state;
    (void)record;
    state->settling.is_over = true;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault_start),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault_stop),
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(pool_record_kinds[POOL_RECORD_HEALTH], take_health),
    READS(csv_record_kinds[CSV_RECORD_ACCESS], take_access),
    READS(net_record_kinds[NET_FRAME_LOST], take_frame_lost),
    READS(net_record_kinds[NET_TCP_TIMEOUT], take_timeout),
    READS(members_record_kinds[CLUSTER_LEASE], take_timeout),
    READS(run_record_kinds[RUN_LINK_TOTALS], settling_take_link_totals),
    READS(run_record_kinds[RUN_DISK_TOTALS], settling_take_disk_totals),
    READS(disk_record_kinds[DISK_WAS_BUSY], settling_take_disk_busy),
    READS(net_record_kinds[NET_LINK_WAS_BUSY], settling_take_link_busy),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_node_totals),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    struct settling_state *state = arena_alloc(oracle->arena, sizeof *state);
    state->settling.disturbed_at = state->settling.ordered_at = state->settling.kept_offline_at =
        SETTLING_LONG_AGO;
    state->settling.faulted_at = SETTLING_LONG_AGO;
    state->quarantined =
        arena_alloc(oracle->arena, oracle->scenario->cluster_count * sizeof(uint64_t));
    state->is_offline = arena_alloc(oracle->arena, oracle->scenario->volume_count * sizeof(bool));
    state->has_failed = arena_alloc(oracle->arena, oracle->scenario->volume_count * sizeof(bool));
    state->disks = arena_alloc(oracle->arena, load_count(oracle->scenario) * sizeof *state->disks);
    state->wires = state->disks + oracle->scenario->disk_count;
    state->is_active = arena_alloc(oracle->arena, scenario_item_capacity(oracle->scenario));
    return state;
}

const struct oracle_row settling_tracker = {.readings = readings, .open = open_state};
