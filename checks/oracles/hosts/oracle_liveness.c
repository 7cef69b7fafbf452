/* checks/oracles/hosts/oracle_liveness.c - a VM that migrates between standalone hosts runs
 * again in time.
 *
 * The time limit starts at the pause for stop-copy, and restarts at GIVEN. It applies until the
 * VM runs, is lost with a host, or is switched off. A hand-over in a cluster also depends on
 * quorum, and is judged by `recovery`.
 *
 *  V1. The VM needs its source until OWNED, its target from GIVEN on, and a path between them
 *      until OWNED. Time counts from the last disturbance of these or of the VM's storage
 *      (impact.h).
 *  V2. The limit is 10 s, plus the time that the VM's pages, LUNs and migration policy need,
 *      and the boot of a container. After a disturbance, initiators get an extra minute.
 *  V3. Only a power loss or an administrator may destroy the VM's last instance. As an
 *      exception, a target that cannot read a saved VM leaves it to the source, which may give
 *      up while the disturbance lasts.
 *  V4. A VM that was already paused before stop-copy stays paused if its source takes it back. */
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare.h"
#include "checks/spare/spare_waits.h"
#include "cluster/migration/migration_records.h"
#include "cluster/replica/replica_records.h"
#include "cluster/vms/vms_records.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "nic/net_records.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

/* The fixed part of the time limit, and the extra time for initiators to log in again (V2). */
#define BASE_LIMIT_NS (10 * SIM_S)
#define LOGIN_NS      (60 * SIM_S)

enum phase { SETTLED, PAUSED, GIVEN, OWNED };

static const struct {
    const char *event, *since;
} phase_texts[] = {
    [PAUSED] = {"was paused for its last pages", "nothing stood in its way"},
    [GIVEN] = {"was given", "both nodes and a path between them were up"},
    [OWNED] = {"was taken over by its target", "that or after the target was up again"},
};

struct migration {
    const struct scenario_migrate *order;
    uint32_t item;
    sim_time predicted_ns;
    sim_time save_began_at; /* It is 0 unless the migration saves the VM. */
    bool is_owned;       /* The target has reported OWNED, which can precede the source's GIVEN. */
    bool was_paused;     /* The VM did not run when stop-copy began (V4). */
    bool stops_for_copy; /* It is a container, which stops before its disks are copied. */
};

struct hand_over {
    enum phase phase;
    const struct migration *migration;
    const struct migration *stopping; /* The migration whose stop-copy has begun, or NULL. */
    uint32_t source, target, gone_from;
    sim_time began_at, since, limit_ns, gone_at;
    bool has_remote_disks;
    bool is_off; /* The VM was switched off and has not run since. */
};

struct state {
    struct hand_over *vms;
    struct migration *migrations; /* by item */
    /* By node: when a link last came up, or SIM_NEVER if the last change was to down. */
    sim_time *links_up_at;
    uint32_t pending_count; /* The number of hand-overs that are not SETTLED. */
    bool is_over;
};

static struct hand_over *hand_over_of(const struct oracle_run *oracle, uint32_t vm)
{
    return &((const struct state *)oracle->state)->vms[vm];
}

static void set_phase(const struct oracle_run *oracle, struct hand_over *hand_over,
                      enum phase phase)
{
    struct state *state = oracle->state;
    if (hand_over->phase != SETTLED) {
        state->pending_count--;
    }
    if (phase != SETTLED) {
        state->pending_count++;
    }
    hand_over->phase = phase;
}

/* ---- disturbances and time limits (V1) ---- */

/* Caps the disturbance time `last` at the time of the last fault, unless a fault still hinders
 * hosts. Thus a full queue, or an active fault that delays no host, is no disturbance. */
static sim_time cap_at_last_fault(const struct oracle_run *oracle, sim_time last)
{
    sim_time faulted_at = settling_of(oracle)->faulted_at;
    if (last == SIM_NEVER && !settling_can_hosts_work(oracle)) {
        return SIM_NEVER;
    }
    return min_i64(last, faulted_at);
}

/* Returns the last disturbance of the hosts that the hand-over needs in its current phase. */
static sim_time hosts_disturbed_at(const struct oracle_run *oracle,
                                   const struct hand_over *hand_over)
{
    uint32_t vm = hand_over->migration->order->vm;
    uint32_t first = hand_over->phase == OWNED ? hand_over->target : hand_over->source;
    uint32_t second = hand_over->phase == PAUSED ? hand_over->source : hand_over->target;
    return cap_at_last_fault(oracle, max_i64(impact_last_on_node(oracle, vm, first),
                                             impact_last_on_node(oracle, vm, second)));
}

/* Returns the last disturbance of the path between source and target, or SIM_NEVER if it still
 * blocks the hand-over. Parts that are simply down do not block the source before GIVEN, and may
 * leave another path. */
static sim_time path_disturbed_at(const struct oracle_run *oracle,
                                  const struct hand_over *hand_over)
{
    const struct scenario_indices *over = &hand_over->migration->order->over;
    sim_time last = cap_at_last_fault(
        oracle, impact_last_between(oracle, hand_over->source, hand_over->target));
    struct spare_loss losses[SETTLING_LOSSES_MAX];
    struct spare spare = {.scenario = oracle->scenario, .losses = losses};
    const sim_time *up_at = ((const struct state *)oracle->state)->links_up_at;
    if (last != SIM_NEVER && hand_over->phase == GIVEN) {
        /* A test may cut a link without a fault. */
        return max_i64(last, max_i64(up_at[hand_over->source], up_at[hand_over->target]));
    }
    if (last != SIM_NEVER || !settling_list_losses(oracle, losses, &spare.count)) {
        return last;
    }
    bool can_end = hand_over->phase == PAUSED;
    for (uint32_t i = 0; i < over->count; i++) {
        can_end |= spare_connects_over(
            &spare, (struct scenario_part){SCENARIO_NODE, hand_over->source},
            (struct scenario_part){SCENARIO_NODE, hand_over->target}, over->items[i]);
    }
    return can_end ? settling_of(oracle)->faulted_at : SIM_NEVER;
}

/* Returns whether a recent disturbance may keep the hosts from reaching the VM's remote disks. */
static bool may_lack_storage(const struct oracle_run *oracle, const struct hand_over *hand_over)
{
    return hand_over->has_remote_disks &&
           hosts_disturbed_at(oracle, hand_over) > hand_over->began_at - LOGIN_NS;
}

/* Checks a hand-over against its time limit and V3, up to `now`. Call it before any state
 * changes. */
static void check_hand_over(struct oracle_run *oracle, struct hand_over *hand_over, sim_time now)
{
    if (hand_over->phase == SETTLED || ((const struct state *)oracle->state)->is_over) {
        return;
    }
    const char *name = oracle_vm_name(oracle, hand_over->migration->order->vm);
    sim_time limit_ns = hand_over->limit_ns + (may_lack_storage(oracle, hand_over) ? LOGIN_NS : 0);
    sim_time since = max_i64(hand_over->since, hosts_disturbed_at(oracle, hand_over));
    if (hand_over->phase != OWNED) {
        since = max_i64(since, path_disturbed_at(oracle, hand_over));
    }
    char limit_text[QUANTITY_TEXT_BYTES];
    if (now > hand_over->gone_at) {
        oracle_check(oracle, hand_over->gone_at, false,
                     "%s %s, and its last instance was destroyed on %s", name,
                     phase_texts[hand_over->phase].event,
                     oracle_node_name(oracle, hand_over->gone_from));
        set_phase(oracle, hand_over, SETTLED);
    } else if (now - since > limit_ns) {
        oracle_check(oracle, since + limit_ns, false, "%s %s, and ran nowhere %s after %s", name,
                     phase_texts[hand_over->phase].event,
                     quantity_print_rounded(QUANTITY_TIME, limit_ns, limit_text),
                     phase_texts[hand_over->phase].since);
        set_phase(oracle, hand_over, SETTLED);
    }
}

static void check_hand_overs(struct oracle_run *oracle, sim_time now)
{
    const struct state *state = oracle->state;
    for (uint32_t i = 0; i < oracle->scenario->vm_count && state->pending_count > 0; i++) {
        check_hand_over(oracle, &state->vms[i], now);
    }
}

static void take_change(void *context, const struct record *record)
{
    check_hand_overs(context, record->time);
}

static void take_link_state(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct net_link_state_fields *fields = record_fields(record);
    uint32_t link = oracle_index(oracle, record->origin, SCENARIO_LINK);
    take_change(oracle, record);
    if (link != SIM_NONE && oracle->scenario->links[link].machine.kind == SCENARIO_NODE) {
        ((struct state *)oracle->state)->links_up_at[oracle->scenario->links[link].machine.index] =
            fields->up != 0 ? record->time : SIM_NEVER;
    }
}

/* Starts a phase in which the VM is required to run again, and computes its time limit (V2). */
static void begin_phase(struct oracle_run *oracle, const struct migration *migration,
                        uint32_t source, enum phase phase, sim_time now)
{
    const struct scenario *scenario = oracle->scenario;
    const struct scenario_policy *policy = &migration->order->policy;
    const struct scenario_vm *vm = scenario_vm_on(scenario, migration->order->vm, source);
    struct hand_over *hand_over = hand_over_of(oracle, migration->order->vm);

    check_hand_over(oracle, hand_over, now);
    set_phase(oracle, hand_over, phase);
    *hand_over = (struct hand_over){.phase = phase,
                                    .migration = migration,
                                    .stopping = hand_over->stopping,
                                    .source = source,
                                    .target = instances_target(oracle, migration->item),
                                    .began_at = now,
                                    .since = now,
                                    .gone_at = SIM_NEVER};

    if (phase == PAUSED) {
        hand_over->limit_ns =
            max_i64(BASE_LIMIT_NS, 2 * max_i64(policy->silence_timeout_ns, policy->disk_wait_ns)) +
            (2 * migration->predicted_ns) + scenario->nodes[source].migration.switch_over_ns;
    } else {
        hand_over->limit_ns =
            BASE_LIMIT_NS + spare_slack(scenario) +
            (vm->migration == SCENARIO_MIGRATES_BY_RESTART ? vm->failover.boot_ns : 0) +
            (migration->save_began_at > 0 ? 2 * (now - migration->save_began_at) : 0);
    }

    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        const struct scenario_place place = scenario_place_of(scenario, disk);
        hand_over->has_remote_disks |= place.is_remote;
        if (phase == GIVEN && place.has_one_owner) {
            hand_over->limit_ns += place.mount_ns + place.unmount_ns;
        }
    }
}

/* Returns whether the target may be unable to read a saved VM, and so may leave it to the source
 * (V3). */
static bool is_left_to_source(const struct oracle_run *oracle, const struct hand_over *hand_over)
{
    return hand_over->phase == GIVEN && hand_over->migration->save_began_at > 0 &&
           may_lack_storage(oracle, hand_over);
}

/* ---- instances ---- */

/* Checks the time limit of any pending hand-over when its VM runs again, and ends the hand-over. */
static void take_runs(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    if (instance != NULL) {
        struct hand_over *hand_over = hand_over_of(context, instance->vm);
        check_hand_over(context, hand_over, record->time);
        (void)oracle_passes(context, hand_over->phase != SETTLED);
        set_phase(context, hand_over, SETTLED);
        *hand_over = (struct hand_over){0};
    }
}

static void take_paused(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    if (instance != NULL && hand_over_of(context, instance->vm)->stopping != NULL) {
        begin_phase(context, hand_over_of(context, instance->vm)->stopping, instance->node, PAUSED,
                    record->time);
    }
}

/* Notes that the last instance that could resume the VM was destroyed, so that a later check of the
 * hand-over fails. Ends the hand-over instead if the instance's node is stopped. */
static void take_gone(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    if (instance == NULL) {
        return;
    }
    struct hand_over *hand_over = hand_over_of(context, instance->vm);
    check_hand_over(context, hand_over, record->time);
    uint32_t owner = hand_over->phase == OWNED ? hand_over->target : hand_over->source;
    bool was_last = hand_over->phase == GIVEN ? instances_of(context, instance->vm)->count == 1
                                              : instance->node == owner;
    if (was_last &&
        settling_is_stopped(context, (struct scenario_part){SCENARIO_NODE, instance->node})) {
        set_phase(context, hand_over, SETTLED);
    } else if (was_last && !is_left_to_source(context, hand_over)) {
        hand_over->gone_at = record->time;
        hand_over->gone_from = instance->node;
    }
}

static void switch_off(const struct oracle_run *oracle, uint32_t vm)
{
    hand_over_of(oracle, vm)->is_off = true;
    set_phase(oracle, hand_over_of(oracle, vm), SETTLED);
}

static void take_machine(void *context, const struct record *record)
{
    uint32_t vm = oracle_index(context, record->origin, SCENARIO_VM);
    if (vm != SIM_NONE && power_state_of(record) == POWER_STATE_OFF) {
        switch_off(context, vm);
    }
    take_change(context, record);
}

/* Treats a container as switched off when its target shuts down, and so aborts its boot. */
static void take_host_stops(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const uint32_t vm = scenario_find(oracle->scenario, record->text).index;
    if (hand_over_of(oracle, vm)->phase == OWNED) {
        check_hand_over(context, hand_over_of(oracle, vm), record->time);
        switch_off(oracle, vm);
    }
}

/* Treats the VM as switched off when a failover, or its cancellation, turns it off at a site. */
static void take_replica_step(void *context, const struct record *record)
{
    const struct replica_step_fields *fields = record_fields(record);
    if (record_says(record, REPLICA_STEP_TURN_OFF)) {
        switch_off(context, (uint32_t)fields->vm);
    }
}

/* ---- migrations ---- */

/* Returns the state of the record's migration, or NULL unless the timeline ordered it for a VM
 * outside a cluster. */
static struct migration *migration_of(const struct oracle_run *oracle, const struct record *record)
{
    const struct migration_step_fields *fields = record_fields(record);
    uint32_t item = oracle_migration(oracle, fields->request);
    if (item == SIM_NONE) {
        return NULL;
    }
    struct migration *migration = &((const struct state *)oracle->state)->migrations[item];
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    migration->order = &oracle->scenario->timeline[item].action.migrate;
    migration->item = item;
    bool is_standalone =
        scenario_vm_on(oracle->scenario, migration->order->vm, node)->cluster == SIM_NONE;
    return is_standalone && instances_target(oracle, item) != SIM_NONE ? migration : NULL;
}

static void take_step(void *context, const struct record *record)
{
    struct migration *migration = migration_of(context, record);
    struct oracle_run *oracle = context;
    if (migration == NULL) {
        return;
    }

    const uint32_t vm = migration->order->vm;
    if (record_says(record, MIGRATION_STEP_STORAGE)) {
        migration->stops_for_copy =
            oracle->scenario->vms[vm].migration == SCENARIO_MIGRATES_BY_RESTART;
    } else if (record_says(record, MIGRATION_STEP_STOP_COPY)) {
        hand_over_of(oracle, vm)->stopping = migration->stops_for_copy ? NULL : migration;
        migration->was_paused = !instances_any_running(oracle, vm);
    } else if (record_says(record, MIGRATION_STEP_DISKS) && migration->stops_for_copy &&
               !migration->was_paused) { /* The limit leaves out the time of the copy. */
        begin_phase(oracle, migration, oracle_index(oracle, record->origin, SCENARIO_NODE), PAUSED,
                    record->time);
    } else if (record_says(record, MIGRATION_STEP_SAVE)) {
        migration->save_began_at = record->time;
    }
}

static void take_round(void *context, const struct record *record)
{
    const struct migration_round_fields *fields = record_fields(record);
    struct migration *migration = migration_of(context, record);
    if (migration != NULL) {
        /* A round that ends before any bandwidth is known predicts nothing. */
        migration->predicted_ns =
            fields->pause_if_stopped != SIM_NEVER ? fields->pause_if_stopped : 0;
    }
}

/* Clears `stopping`, so that a later pause is not attributed to this migration. */
static void take_ended(void *context, const struct record *record)
{
    const struct migration *migration = migration_of(context, record);
    if (migration != NULL && hand_over_of(context, migration->order->vm)->stopping == migration) {
        hand_over_of(context, migration->order->vm)->stopping = NULL;
    }
}

/* Returns whether the record ends a hand-over in a way that does not require the VM to run. */
static bool ends_requirement(const struct oracle_run *oracle, const struct hand_over *hand_over,
                             const struct record *record)
{
    if (record_says(record, HANDOVER_OWNED_BEFORE_RESTART) ||
        record_says(record, HANDOVER_WRITTEN_OFF)) {
        return true;
    }
    if (record_says(record, HANDOVER_TAKEN_BACK)) {
        return hand_over->migration != NULL && hand_over->migration->was_paused;
    }
    return record_says(record, HANDOVER_LOST_WITH_ITS_HOST) &&
           is_left_to_source(oracle, hand_over) &&
           hosts_disturbed_at(oracle, hand_over) == SIM_NEVER;
}

/* Checks a hand-over up to now, and advances its phase when the source gives the VM up, the target
 * owns it, or it is no longer required to run. */
static void take_handover(void *context, const struct record *record)
{
    struct migration *migration = migration_of(context, record);
    if (migration == NULL) {
        return;
    }
    struct hand_over *hand_over = hand_over_of(context, migration->order->vm);
    check_hand_over(context, hand_over, record->time);
    bool is_given = hand_over->phase == GIVEN && hand_over->migration == migration;
    if (record_says(record, HANDOVER_OWNED)) {
        take_ended(context, record);
        migration->is_owned = true;
        if (is_given) {
            hand_over->since = record->time;
            set_phase(context, hand_over, OWNED);
        }
    } else if (ends_requirement(context, hand_over, record)) {
        take_ended(context, record);
        if (is_given) {
            set_phase(context, hand_over, SETTLED);
        }
    } else if (record_says(record, HANDOVER_GIVEN) && !hand_over->is_off && !migration->is_owned) {
        begin_phase(context, migration, oracle_index(context, record->origin, SCENARIO_NODE), GIVEN,
                    record->time);
    }
}

/* Makes the final check. The totals are recorded when the run is over, before the world is taken
 * down. */
static void take_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    take_change(oracle, record);
    ((struct state *)oracle->state)->is_over = true;
}

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->vms = arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof *state->vms);
    state->links_up_at =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof(sim_time));
    state->migrations = arena_alloc(oracle->arena, scenario_item_capacity(oracle->scenario) *
                                                       sizeof *state->migrations);
    return state;
}

static bool waits(const struct oracle_run *oracle, sim_time now)
{
    (void)now;
    return ((const struct state *)oracle->state)->pending_count > 0;
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(vm_record_kinds[VM_PAUSED], take_paused),
    READS(vm_record_kinds[VM_GONE], take_gone),
    READS(migration_record_kinds[MIGRATION_STEP], take_step),
    READS(migration_record_kinds[MIGRATION_ROUND], take_round),
    READS(migration_record_kinds[MIGRATION_HANDOVER], take_handover),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(vms_record_kinds[VMS_RECORD_STOPS], take_host_stops),
    READS(replica_record_kinds[REPLICA_STEP], take_replica_step),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_change),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_change),
    READS(net_record_kinds[NET_FRAME_LOST], take_change),
    READS(net_record_kinds[NET_LINK_STATE], take_link_state),
    READS(run_record_kinds[RUN_LINK_TOTALS], take_totals),
    {0},
};

const struct oracle_row liveness_oracle = {
    .name = "liveness",
    .meaning = "a VM runs again within 10 s once both hosts of its hand-over and a path between "
               "them are up",
    .readings = readings,
    .open = open_state,
    .finish = check_hand_overs,
    .waits = waits,
};
