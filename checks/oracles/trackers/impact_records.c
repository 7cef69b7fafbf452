/* checks/oracles/trackers/impact_records.c - turns the records of a run into disruptions. */
#include "checks/oracles/trackers/impact_private.h"

#include "checks/oracles/trackers/clusters.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare.h"
#include "cluster/groups/groups_records.h"
#include "cluster/orders/orders_records.h"
#include "cluster/replica/replica_records.h"
#include "cluster/shares/shares_records.h"
#include "cluster/vms/vms_records.h"
#include "cluster/volumes/csv_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/policy_rules.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/item.h"
#include "nic/net_records.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "rt/reason.h"
#include "sim/basics.h"
#include "vm/guest/io_records.h"
#include "vm/vm_records.h"

static void take_fault_start(void *context, const struct record *record)
{
    impact_track_fault(context, record, true);
}

static void take_fault_stop(void *context, const struct record *record)
{
    impact_track_fault(context, record, false);
}

static void take_action_start(void *context, const struct record *record)
{
    impact_track_order(context, record, true);
}

static void take_action_end(void *context, const struct record *record)
{
    impact_track_order(context, record, false);
}

/* Records that the node has stopped. A second stop within one lease affects the whole cluster,
 * because the node may have won the election that its first stop began (T2). */
static void note_stop(struct impact_change change, uint32_t node)
{
    const struct scenario *scenario = change.oracle->scenario;
    sim_time *stopped_at = &tracker_state(change.oracle)->nodes[node].stopped_at;
    uint32_t index = scenario->nodes[node].cluster;
    if (index != SIM_NONE && *stopped_at > 0) {
        if (change.now - *stopped_at < cluster_lease_ns(&scenario->clusters[index])) {
            impact_affect_part(&change, (struct scenario_part){SCENARIO_CLUSTER, index});
        }
    }
    *stopped_at = change.now;
}

/* Begins or ends a disruption when a machine stops or resumes. settling_tracker has not received this
 * record yet, so it still has the previous state. If a fault or an order caused the change, the
 * severity already accounts for it. */
static void take_machine(void *context, const struct record *record)
{
    const struct impact_state *state = tracker_state(context);
    bool is_in_severity = is_recently_disrupted(state->world, record->time);
    struct scenario_part machine = oracle_part(context, record->origin);
    bool stops = power_state_of(record) == POWER_STATE_FROZEN ||
                 (power_state_of(record) == POWER_STATE_OFF && machine.kind != SCENARIO_VM);
    enum disruption_delta delta = delta_between(settling_is_stopped(context, machine), stops);
    if (delta != DISRUPTION_INSTANT) {
        impact_affect_machine((struct impact_change){context, record->time, delta, is_in_severity},
                              machine, false);
    }
    if (delta == DISRUPTION_BEGINS && machine.kind == SCENARIO_NODE) {
        note_stop((struct impact_change){context, record->time, DISRUPTION_INSTANT, is_in_severity},
                  machine.index);
    }
}

/* Counts a frame that an unbound NIC or a full queue has lost as a disruption of its origin. */
static void take_frame_lost(void *context, const struct record *record)
{
    struct impact_change change = {context, record->time, DISRUPTION_INSTANT, false};
    if (settling_is_disturbing_loss(record)) {
        if (oracle_part(context, record->origin).kind != SCENARIO_LINE) {
            impact_apply(&tracker_state(change.oracle)->dropped_frames, change);
        }
        impact_affect_part(&change, oracle_part(context, record->origin));
    }
}

/* Counts a timeout at a node with long round trips as a disruption of its links (T9). */
static void take_timeout(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct scenario_part node = oracle_part(oracle, record->origin);
    if (settling_has_long_round_trips(oracle, record) && !settling_of(oracle)->is_over) {
        tracker_state(oracle)->nodes[node.index].timed_out_at = record->time;
        impact_affect_machine(
            (struct impact_change){oracle, record->time, DISRUPTION_INSTANT, false}, node, true);
    }
}

/* Handles a record that names a VM which is paused for lack of its lease or storage. If the node
 * has long round trips, the VM stays affected until it runs again (T9). */
static void take_forced_pause(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct scenario_part part = scenario_find(oracle->scenario, record->text);
    if (part.kind == SCENARIO_VM && settling_has_long_round_trips(oracle, record)) {
        struct vm_impact *vm = &tracker_state(oracle)->vms[part.index];
        if (!vm->is_paused_by_latency) {
            vm->direct.count++;
            vm->is_paused_by_latency = true;
        }
    }
}

/* Sets the instance that a user's own service has changed, or 0 for none, and begins or ends the
 * VM's disruption to match (T8). */
static void set_user_changed_instance(struct vm_impact *vm, int64_t instance, sim_time now)
{
    enum disruption_delta delta = delta_between(vm->user_changed_instance != 0, instance != 0);
    impact_apply(&vm->direct, (struct impact_change){.now = now, .delta = delta});
    vm->user_changed_instance = instance;
}

static void take_vm_handled(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance != NULL) {
        set_user_changed_instance(&tracker_state(oracle)->vms[instance->vm], instance->number,
                                  record->time);
    }
}

/* Ends the disruptions that last until an instance runs (T8, T9). If the VM has moved, its last
 * disruption at the old node still counts at the new node. */
static void take_vm_runs(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct impact_state *state = oracle->state;
    const struct instance *instance = instance_of(oracle, record);
    if (instance == NULL || instance->node == SIM_NONE) {
        return;
    }
    struct vm_impact *vm = &state->vms[instance->vm];
    if (vm->is_paused_by_latency) {
        vm->is_paused_by_latency = false;
        impact_apply(&vm->direct,
                     (struct impact_change){.now = record->time, .delta = DISRUPTION_ENDS});
    }
    if (vm->user_changed_instance != 0 && vm->user_changed_instance != instance->number) {
        set_user_changed_instance(vm, 0, record->time);
    }
    if (instance->node != vm->node) {
        vm->carried_over_at = min_i64(impact_last_affected(oracle, instance->vm), record->time);
        vm->left_node = vm->node;
        vm->left_at = record->time;
        vm->node = instance->node;
    }
}

/* Exposes a VM when one of its several instances is destroyed, as at the end of a move (T4).
 * instances_tracker has not received this record yet, so it still counts that instance. */
static void take_vm_gone(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance != NULL && instances_of(oracle, instance->vm)->count > 1) {
        impact_expose(oracle->state, instance->vm, record->time);
    }
}

/* Affects the VM at `now`, or permanently if `is_permanent`. Does nothing for SIM_NONE. */
static void affect_vm(struct oracle_run *oracle, uint32_t vm, sim_time now, bool is_permanent)
{
    struct impact_state *state = oracle->state;
    if (vm == SIM_NONE) {
        return;
    }
    if (is_permanent) {
        state->vms[vm].direct.count++;
    }
    state->vms[vm].direct.changed_at = now;
}

static bool is_past_limit(const struct scenario_policy *policy, sim_time lasted_ns)
{
    return policy->recovery_limit_ns > 0 && lasted_ns >= policy->recovery_limit_ns;
}

/* Returns whether a policy that may have moved the VM would have given up its post-copy by now. */
static bool may_have_given_up(const struct oracle_run *oracle, uint32_t index, sim_time now)
{
    const struct scenario *scenario = oracle->scenario;
    const struct vm_impact *vm = &tracker_state(oracle)->vms[index];
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_MIGRATE && item->action.migrate.vm == index &&
            is_past_limit(&item->action.migrate.policy, now - vm->left_at)) {
            return true;
        }
    }
    return is_past_limit(policy_rules_of_node(scenario, vm->left_node), now - vm->left_at);
}

/* Affects a VM that is lost in post-copy, if the source or the way there accounts for that (T10). */
static void take_missing_pages(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct vm_missing_pages_fields *fields = record_fields(record);
    const uint32_t index = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (fields->lost == 0 || index == SIM_NONE || settling_of(oracle)->is_over) {
        return;
    }

    const struct impact_state *state = oracle->state;
    const struct vm_impact *vm = &state->vms[index];
    if (impact_last_between(oracle, vm->node, vm->left_node) >= record->time - IMPACT_GRACE_NS &&
        (severity_justifies_harm(&state->severity, oracle->scenario,
                                 scenario_vm_on(oracle->scenario, index, vm->node),
                                 HARM_TO_MEMORY) ||
         may_have_given_up(oracle, index, record->time))) {
        affect_vm(oracle, index, record->time, false);
    }
}

/* Records that the VM has found its storage full, which affects it permanently (T5). */
static void note_storage_full(struct oracle_run *oracle, uint32_t vm, sim_time now)
{
    affect_vm(oracle, vm, now, true);
    if (vm != SIM_NONE) {
        tracker_state(oracle)->vms[vm].is_storage_full = true;
    }
}

/* Affects a VM whose disk request was refused for lack of space. Other refusals affect only a PC
 * guest, because only its software issues invalid requests. */
static void take_io_refused(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct io_refused_fields *fields = record_fields(record);
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (fields->lacks_room != 0) {
        note_storage_full(oracle, vm, record->time);
    } else if (vm != SIM_NONE && oracle->scenario->vms[vm].guest.machine == SCENARIO_PC) {
        affect_vm(oracle, vm, record->time, false);
    }
}

static void take_volume_pause(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct volume_vm_paused_fields *fields = record_fields(record);
    struct scenario_part vm = scenario_find(oracle->scenario, record->text);
    if (vm.kind == SCENARIO_VM &&
        (fields->reason == CSV_VOLUME_FULL || fields->reason == CSV_LUN_FULL)) {
        note_storage_full(oracle, vm.index, record->time);
    }
}

static void take_lack_of_room(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    note_storage_full(oracle, scenario_find(oracle->scenario, record->text).index, record->time);
}

static void take_group_waits(void *context, const struct record *record)
{
    const struct group_waits_fields *fields = record_fields(record);
    if (fields->cause == CAUSE_NO_SPACE) {
        note_storage_full(context, (uint32_t)fields->vm, record->time);
    }
}

static void take_share_pause(void *context, const struct record *record)
{
    const struct share_vm_paused_fields *fields = record_fields(record);
    if (fields->full != 0) {
        take_lack_of_room(context, record);
    }
}

/* Permanently affects a VM whose replication runs out of space on the VM's own node. A
 * replicated VM may write only while its journal can record the write. */
static void take_replica_error(void *context, const struct record *record)
{
    const struct replica_error_fields *fields = record_fields(record);
    if (fields->cause == CAUSE_NO_SPACE) {
        struct oracle_run *oracle = context;
        const struct impact_state *state = oracle->state;
        uint32_t vm = (uint32_t)fields->vm;
        if (oracle_index(oracle, record->origin, SCENARIO_NODE) == state->vms[vm].node) {
            affect_vm(oracle, vm, record->time, true);
        }
    }
}

/* Records the node that has mounted a volume as its coordinator. */
static void take_mounted(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct impact_state *state = oracle->state;
    const struct volume_mounted_fields *fields = record_fields(record);
    struct cluster_origin origin;
    if (clusters_origin(oracle, record, &origin)) {
        state->coordinators[origin.cluster->first_volume + (uint32_t)fields->number] =
            &state->nodes[oracle_index(oracle, record->origin, SCENARIO_NODE)];
    }
}

/* Returns whether the VM uses a volume that has a `pause-limit` and whose coordinator has had
 * a recent disruption (T2). */
static bool may_lack_coordinator(const struct oracle_run *oracle, uint32_t index, sim_time now)
{
    const struct scenario *scenario = oracle->scenario;
    const struct impact_state *state = oracle->state;
    const struct scenario_vm *vm = scenario_vm_on(scenario, index, state->vms[index].node);
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        const struct node_impact *node =
            disk->on.kind == SCENARIO_VOLUME ? state->coordinators[disk->on.index] : NULL;
        if (node != NULL && scenario->volumes[disk->on.index]->pause_limit_ns != QUANTITY_ABSENT &&
            is_node_recently_disrupted(node, now)) {
            return true;
        }
    }
    return false;
}

/* Returns whether another VM of this VM's LUN group has had a recent disruption of its own (T3). */
static bool is_lun_group_affected(const struct oracle_run *oracle, uint32_t vm, sim_time now)
{
    const struct impact_state *state = oracle->state;
    for (uint32_t i = 0; i < oracle->scenario->vm_count; i++) {
        if (i != vm && is_recently_disrupted(state->vms[i].direct, now) &&
            spare_share_a_lun(oracle->scenario, vm, i)) {
            return true;
        }
    }
    return false;
}

/* Affects or exposes a VM that its cluster stops, if another VM, the coordinator of a volume or
 * long round trips account for the stop. */
static void take_group_stops(void *context, const struct record *record)
{
    const struct group_stops_fields *fields = record_fields(record);
    struct oracle_run *oracle = context;
    uint32_t vm = (uint32_t)fields->vm;
    if (fields->reason == REASON_STORAGE_LOST) {
        take_timeout(context, record);
    }
    if (fields->reason == REASON_HOST_SHUT_DOWN && tracker_state(oracle)->vms[vm].is_unmovable) {
        tracker_state(oracle)->vms[vm].is_unmovable = false;
        affect_vm(oracle, vm, record->time, false);
    }
    /* The VM is preempted because of its priority, or its LUN moves with another VM that has
     * failed. */
    if (fields->reason == REASON_PREEMPTED ||
        (fields->reason == REASON_VM_FAILED && is_lun_group_affected(oracle, vm, record->time))) {
        affect_vm(oracle, vm, record->time, false);
    } else if (fields->reason == REASON_STORAGE_LOST &&
               may_lack_coordinator(oracle, vm, record->time)) {
        impact_expose(oracle->state, vm, record->time);
    }
}

/* Notes whether a patch in progress may shut down a VM that has no target (T6). */
static void take_stays(void *context, const struct record *record)
{
    const struct order_stays_fields *fields = record_fields(record);
    const struct oracle_run *oracle = context;
    const struct scenario *scenario = oracle->scenario;
    const uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    struct impact_state *state = oracle->state;
    for (uint32_t i = 0; i < scenario->item_count && node != SIM_NONE; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        state->vms[fields->vm].is_unmovable |=
            item->kind == SCENARIO_PATCH && state->is_active[i] &&
            item_index(item, "cluster") == scenario->nodes[node].cluster &&
            item_chooses(item, "unmovable", "shut-down");
    }
}

/* Permanently affects a VM that an unplanned failover has split (T5). */
static void take_replica_life(void *context, const struct record *record)
{
    const struct replica_life_fields *fields = record_fields(record);
    if (fields->how == REPLICA_HOW_UNPLANNED && fields->request > 0) {
        affect_vm(context, (uint32_t)fields->vm, record->time, true);
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault_start),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault_stop),
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(net_record_kinds[NET_FRAME_LOST], take_frame_lost),
    READS(net_record_kinds[NET_TCP_TIMEOUT], take_timeout),
    READS(members_record_kinds[CLUSTER_LEASE], take_timeout),
    READS(groups_record_kinds[GROUPS_LEASE_EXPIRED], take_forced_pause),
    READS(csv_record_kinds[CSV_RECORD_VM_PAUSED], take_forced_pause),
    READS(shares_record_kinds[SHARE_VM_PAUSED], take_forced_pause),
    READS(vm_record_kinds[VM_HANDLED], take_vm_handled),
    READS(vm_record_kinds[VM_RUNS], take_vm_runs),
    READS(vm_record_kinds[VM_MISSING_PAGES], take_missing_pages),
    READS(vm_record_kinds[VM_GONE], take_vm_gone),
    READS(io_record_kinds[IO_REFUSED], take_io_refused),
    READS(csv_record_kinds[CSV_RECORD_MOUNTED], take_mounted),
    READS(csv_record_kinds[CSV_RECORD_VM_PAUSED], take_volume_pause),
    READS(shares_record_kinds[SHARE_VM_PAUSED], take_share_pause),
    READS(vms_record_kinds[VMS_RECORD_LACKS_ROOM], take_lack_of_room),
    READS(groups_record_kinds[GROUPS_STOPS], take_group_stops),
    READS(orders_record_kinds[ORDERS_STAYS], take_stays),
    READS(groups_record_kinds[GROUPS_WAITS], take_group_waits),
    READS(replica_record_kinds[REPLICA_LIFE], take_replica_life),
    READS(replica_record_kinds[REPLICA_ERROR], take_replica_error),
    {0},
};

/* Allocates `count` entries for parts that have had no disruption yet. */
static struct disruptions *new_disruptions(struct arena *arena, uint32_t count)
{
    struct disruptions *entries = arena_alloc(arena, count * sizeof *entries);
    for (uint32_t i = 0; i < count; i++) {
        entries[i].changed_at = SETTLING_LONG_AGO;
    }
    return entries;
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    const struct disruptions none = {0, SETTLING_LONG_AGO};
    struct impact_state *state = arena_alloc(oracle->arena, sizeof *state);
    *state = (struct impact_state){
        .world = none,
        .previous_series_at = SETTLING_LONG_AGO,
        .networks = none,
        .dropped_frames = none,
        .nodes = arena_alloc(oracle->arena, scenario->node_count * sizeof *state->nodes),
        .vms = arena_alloc(oracle->arena, scenario->vm_count * sizeof *state->vms),
        .arrays = new_disruptions(oracle->arena, scenario->san_count),
        .lines = new_disruptions(oracle->arena, scenario->line_count),
        .clients = new_disruptions(oracle->arena, scenario->client_count),
        .coordinators =
            arena_alloc(oracle->arena, scenario->volume_count * sizeof(struct node_impact *)),
        .is_active = arena_alloc(oracle->arena, scenario_item_capacity(scenario)),
    };
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        state->nodes[i] = (struct node_impact){.direct = none, .links = none};
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        state->vms[i] = (struct vm_impact){.direct = none,
                                           .orders = none,
                                           .carried_over_at = SETTLING_LONG_AGO,
                                           .node = scenario->vms[i].node};
    }
    return state;
}

const struct oracle_row impact_tracker = {.readings = readings, .open = open_state};
