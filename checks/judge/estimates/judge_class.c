#include "checks/judge/estimates/judge_class.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/estimates/judge_error_bounds.h"
#include "checks/judge/estimates/judge_limits.h"
#include "checks/judge/estimates/judge_races.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "cluster/groups/groups_settings.h"
#include "cluster/migration/migration_policy.h"
#include "cluster/migration/migration_records.h"
#include "cluster/pool/pool_layout.h"
#include "cluster/replica/replica.h"
#include "cluster/replica/replica_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_tcp.h"
#include "language/scale/scale.h"
#include "language/storage/disk_files.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/time_of_day.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/procedure.h"
#include "language/vms/scenario_vms.h"
#include "nic/net_records.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

#include <string.h>

#define RACE_SLACK_PERCENT 300 /* C1 */

extern const struct facts facts_class;

struct state {
    struct judge *judge;
    const char *irregularity; /* The first that a record has shown, or NULL. */
    bool had_busy_cores, had_moves;
    /* A setting has blocked a patch, or has kept a VM off after its reboot. Neither depends on a size. */
    bool was_decided_by_setting;
    bool had_replica_copies; /* A first copy or a resynchronisation has begun on a network. */
    sim_time *timeout_waits; /* For each VM, the result of judge_timeout_wait_ns. */
    bool *has_overflowed;    /* For each network: a full queue has dropped a frame. */
    struct judge_class found;
};

/* ---- what records show ---- */

/* Keeps the first reason why the run is not plain. */
static void note_irregularity_if(struct state *state, bool has_happened, const char *irregularity)
{
    if (has_happened && state->irregularity == NULL) {
        state->irregularity = irregularity;
    }
}

static void take_step(void *context, const struct record *record)
{
    note_irregularity_if(context, record_says(record, MIGRATION_STEP_SAVE), "a VM was saved");
}

static void take_rule(void *context, const struct record *record)
{
    const bool has_converged =
        record_says(record, migration_decision_text(MIGRATION_STOP_THRESHOLD)) ||
        record_says(record, migration_decision_text(MIGRATION_STOP_CLEAN)) ||
        record_says(record, migration_decision_text(MIGRATION_STOP_FEW));
    note_irregularity_if(context, !has_converged, "a migration did not converge");
}

static void take_throttled(void *context, const struct record *record)
{
    (void)record;
    note_irregularity_if(context, true, "a migration did not converge");
}

static void take_ended(void *context, const struct record *record)
{
    const struct migration_ended_fields *said = record_fields(record);
    note_irregularity_if(context, !said->completed, "a migration failed");
}

static void take_replica_step(void *context, const struct record *record)
{
    struct state *state = context;
    state->had_replica_copies |= record_says(record, REPLICA_STEP_COPY);
}

/* Returns whether a first copy on a carried disk has begun. */
static bool has_exported_copy(const struct judge *judge)
{
    for (uint32_t i = 0; i < judge->scenario->vm_count; i++) {
        const struct scenario_replica *replica = &judge->scenario->vms[i].replica;
        if (replica->site_count > 0 && replica->first_copy.by == REPLICA_BY_MEDIA &&
            replica->first_copy.at_ns <= judge->now) {
            return true;
        }
    }
    return false;
}

static bool share_a_network(const struct scenario_node *a, const struct scenario_node *b)
{
    for (uint32_t i = 0; i < a->nics.count; i++) {
        for (uint32_t k = 0; k < b->nics.count; k++) {
            if (a->nics.items[i] == b->nics.items[k]) {
                return true;
            }
        }
    }
    return false;
}

static void take_runs(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario *scenario = state->judge->scenario;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    const struct judge_vm *vm =
        part.kind == SCENARIO_VM ? judge_vm(state->judge, part.index) : NULL;
    if (scale_of(scenario) == 1 || vm == NULL || vm->node == SIM_NONE) {
        return;
    }
    state->had_busy_cores |= judge_cores_are_busy(state->judge, vm->node);
    state->had_moves |= vm->arrived_at == record->time;
    note_irregularity_if(state, judge_memory_is_full(state->judge, vm->node),
                         "a host's memory was full");
    note_irregularity_if(
        state,
        vm->arrived_at == record->time &&
            !share_a_network(&scenario->nodes[vm->node], &scenario->nodes[vm->left_node]),
        "a VM moved across a line");
}

/* Notes a time-out of TCP for each VM that stands paused on its node. */
static void take_timeout(void *context, const struct record *record)
{
    struct state *state = context;
    const struct judge *judge = state->judge;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (scale_of(judge->scenario) == 1 || part.kind != SCENARIO_NODE) {
        return;
    }
    for (uint32_t i = 0; i < judge->scenario->vm_count; i++) {
        const struct judge_vm *vm = judge_vm(judge, i);
        if (vm->node == part.index && vm->state == JUDGE_VM_PAUSED &&
            vm->still_since != SIM_NEVER) {
            state->timeout_waits[i] =
                max_i64(state->timeout_waits[i], record->time - vm->still_since);
        }
    }
}

sim_time judge_timeout_wait_ns(const struct judge *judge, struct scenario_part part)
{
    const struct state *state = judge_facts(judge, &facts_class);
    if (part.kind == SCENARIO_VM) {
        return state->timeout_waits[part.index];
    }
    sim_time longest = 0;
    for (uint32_t i = 0; i < judge->scenario->vm_count; i++) {
        longest = max_i64(longest, state->timeout_waits[i]);
    }
    return longest;
}

static void take_frame_lost(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario *scenario = state->judge->scenario;
    if (scale_of(scenario) == 1 || !record_says(record, NET_LOST_IN_QUEUE)) {
        return;
    }
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (part.kind == SCENARIO_LINK) {
        state->has_overflowed[scenario->links[part.index].network] = true;
    } else if (part.kind == SCENARIO_NETWORK) {
        state->has_overflowed[part.index] = true;
    }
}

sim_time judge_timeout_risk_ns(const struct judge *judge)
{
    const struct state *state = judge_facts(judge, &facts_class);
    const struct scenario *scenario = judge->scenario;
    bool has_losses = false;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        has_losses |= state->has_overflowed[i] && judge_may_carry_migrations(judge, i);
    }

    sim_time timeout_ns = 0;
    for (uint32_t i = 0; i < scenario->node_count && has_losses; i++) {
        timeout_ns = max_i64(timeout_ns, scenario_tcp_rto_min_ns(&scenario->nodes[i].tcp));
    }
    return timeout_ns + (2 * timeout_ns);
}

/* ---- what the finished run shows ---- */

bool judge_has_had_faults(const struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    for (uint32_t i = scenario->state_item_count; i < scenario->item_count;
         i = scenario_next_listed(scenario, i)) {
        if (item_role_of(&scenario->timeline[i]) == ITEM_BREAKS &&
            judge_action_start(judge, i) != SIM_NEVER) {
            return true;
        }
    }
    return false;
}

/* Returns whether the item is a patch that has failed only for VMs that no other node may take,
 * however much memory that has. */
static bool is_blocked_by_setting(const struct judge *judge, uint32_t item)
{
    const struct scenario_item *own = &judge->scenario->timeline[item];
    if (own->kind != SCENARIO_PATCH || judge_result(judge, item).cause != CAUSE_NO_TARGET ||
        item_quantity(own, "stop-after") != QUANTITY_ABSENT) {
        return false;
    }
    for (const struct patched_node *n = judge_patched_nodes(judge); n != NULL; n = n->next) {
        if (n->item != item || n->step != PATCH_FAILED) {
            continue;
        }
        bool is_tied = false;
        for (const struct patch_stay *stay = n->stays; stay != NULL; stay = stay->next) {
            is_tied |= stay->obstacles != 0 && (stay->obstacles >> OBSTACLE_MEMORY & 1U) == 0;
        }
        if (!is_tied) {
            return false;
        }
    }
    return true;
}

static void note_orders(struct state *state)
{
    const struct judge *judge = state->judge;
    const struct scenario *scenario = judge->scenario;
    note_irregularity_if(state, judge_orders_race(judge, RACE_SLACK_PERCENT), "orders race");
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (judge_is_timed_order(item) && judge->items[i].started_at != SIM_NEVER) {
            const bool is_blocked = is_blocked_by_setting(judge, i);
            state->was_decided_by_setting |= is_blocked;
            note_irregularity_if(state, judge->items[i].outcome != OUTCOME_SUCCEEDED && !is_blocked,
                                 "an order did not succeed");
            note_irregularity_if(state,
                                 item->kind != SCENARIO_PATCH && scale_item_copies(scenario, item),
                                 "an order copies data");
        }
    }
}

/* Returns the largest region of the mirrors that were not always healthy, or 0 if there are none. */
static int64_t repaired_region_bytes(const struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    int64_t bytes = 0;
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (judge_mirror(judge, i)->last_ailment != NULL) {
            const uint32_t cluster =
                scenario_volume_place(scenario, scenario->volumes[i]).server.index;
            bytes = max_i64(bytes, scenario->clusters[cluster].pool.region_bytes);
        }
    }
    return bytes;
}

/* Returns whether the VM was shut down with its node, and started there again. */
static bool waited_for_reboot(const struct outage *outage)
{
    return outage->from == outage->to &&
           (outage->cause == OUTAGE_HOST_OFF ||
            (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_HOST_SHUT_DOWN));
}

/* Returns whether a patch has rebooted the node of a VM that is no role, and has no start action. */
static bool is_left_off(const struct judge *judge, const struct outage *outage)
{
    const struct scenario_vm *vm = &judge->scenario->vms[outage->vm];
    if (outage->ended != SIM_NEVER || vm->cluster != SIM_NONE || vm->starts_with_node) {
        return false;
    }
    for (const struct patched_node *n = judge_patched_nodes(judge); n != NULL; n = n->next) {
        if (judge_patch_has_stopped(n, outage)) {
            return procedure_is_of_windows(judge->scenario, &judge->scenario->timeline[n->item]);
        }
    }
    return false;
}

static void note_vms(struct state *state)
{
    const struct judge *judge = state->judge;
    const bool has_repairs =
        repaired_region_bytes(judge) > 0; /* A repair saturates drives by design. */
    note_irregularity_if(state, judge_pause_races(judge, RACE_SLACK_PERCENT),
                         "a hand-over may time out");
    for (uint32_t i = 0; i < judge->scenario->vm_count; i++) {
        note_irregularity_if(state, !has_repairs && judge_met_saturation(judge, i),
                             "storage was saturated");
        note_irregularity_if(state, judge_disks(judge, i)->failed > 0, "a disk request failed");
    }
    for (const struct outage *outage = judge_outages(judge); outage != NULL;
         outage = outage->next) {
        if (is_left_off(judge, outage)) {
            state->was_decided_by_setting = true;
            continue;
        }
        note_irregularity_if(
            state,
            outage->ended == SIM_NEVER ||
                (outage->restarted && !waited_for_reboot(outage) && !outage->is_restart_move),
            "a VM was stopped");
    }
}

static bool has_fixed_vhdx(const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (!scenario_as_grows(vm->disks[i].as) &&
            disk_file_shape(&vm->disks[i]).format == VHD_FORMAT_VHDX) {
            return true;
        }
    }
    return false;
}

/* Returns whether all copies of replicas are like those of the class `first-copy`: first copies of
 * Hyper-V Replica over a network, to one other site.
 *
 * The copy of a fixed VHDX asks its storage about each block, also an empty one, and a hand-over waits
 * for the answers. A divided disk has an N-th of the blocks, so an estimate misses that wait. */
static bool has_only_usual_copies(const struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    bool is_usual = true;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_replica *replica = &scenario->vms[i].replica;
        if (replica->site_count == 0) {
            continue;
        }
        is_usual &= replica->site_count == 2 && judge_replica(judge, i)->legs[0].resyncs == 0;
        if (replica->first_copy.by != REPLICA_SEED_DONE) {
            is_usual &= replica->first_copy.by == REPLICA_BY_NETWORK &&
                        !scenario_has_job(scenario, i) && !has_fixed_vhdx(&scenario->vms[i]);
        }
    }
    for (uint32_t i = scenario->vm_count; i < scenario_site_vm_count(scenario); i++) {
        is_usual &= !has_fixed_vhdx(scenario_site_vm(scenario, i));
    }
    return is_usual;
}

static struct judge_class classify(struct state *state)
{
    if (judge_has_had_faults(state->judge)) {
        return (struct judge_class){.name = CLASS_FAULTY, .why = "it had a fault"};
    }
    if (judge_end_races(state->judge, RACE_SLACK_PERCENT)) {
        return (struct judge_class){.name = CLASS_UNFINISHED,
                                    .why = "it may end before its orders do"};
    }
    note_irregularity_if(state, repaired_region_bytes(state->judge) > POOL_REGION_BYTES_MAX,
                         "a pool has large regions");
    note_orders(state);
    note_vms(state);
    if (state->irregularity != NULL) {
        return (struct judge_class){.name = CLASS_IRREGULAR, .why = state->irregularity};
    }
    if (repaired_region_bytes(state->judge) > 0) {
        return (struct judge_class){.name = CLASS_REPAIR, .why = "mirrors missed writes"};
    }
    if (state->had_replica_copies && has_only_usual_copies(state->judge)) {
        return (struct judge_class){.name = CLASS_FIRST_COPY, .why = "replicas were filled"};
    }
    return (struct judge_class){.name = CLASS_PLAIN};
}

/* Returns what has happened in the run, but not in the worlds from which its margins come; or NULL. */
static const char *beyond_evidence(const struct state *state, const struct scale_evidence *evidence)
{
    const struct judge *judge = state->judge;
    /* The margin of instants may be wider than C1. */
    const struct scale_spread margins = scale_margins(evidence, ESTIMATE_INSTANT);
    const int64_t percent = max_i64(margins.below_percent, margins.above_percent);
    if (judge_end_races(judge, percent) || judge_orders_race(judge, percent)) {
        return "events so close in time";
    }
    if (state->had_moves && state->had_busy_cores) {
        return "hosts with so few idle cores";
    }
    if (state->had_moves && judge_window_may_limit(judge)) {
        return "migrations with so long a round trip";
    }
    /* Too few worlds of the other classes have such a copy for V1 of scale_trust.h. */
    if (state->found.name != CLASS_FIRST_COPY &&
        (state->had_replica_copies || has_exported_copy(judge))) {
        return "enough first copies and resynchronisations of this kind";
    }
    return judge_disk_was_busy(judge) ? "disks that are so busy" : NULL;
}

static bool has_unordered_moves(const struct judge *judge)
{
    for (const struct own_move *move = judge_own_moves(judge); move != NULL; move = move->next) {
        if (move->request != 0 && move->reason != REASON_ADMINISTRATOR &&
            move->reason != REASON_DRAIN && !judge_patch_has_move(judge, move)) {
            return true;
        }
    }
    return false;
}

static bool may_stop_vms(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (judge_is_timed_order(item) && !action_has(item, ACTION_KEEPS_VMS_RUNNING)) {
            return true;
        }
    }
    return false;
}

/* Returns whether a container has moved, or backup jobs run. Neither depends on a size, so an order
 * ends as it would without them. But no world of the evidence has them, and a migration that is a
 * moment early can miss a lock of minutes. */
static bool has_unmeasured_waits(const struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    bool has_any = false;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        has_any |= scenario->clusters[i].backup_job_count > 0 && time_of_day_is_set(scenario);
    }
    for (const struct outage *o = judge_outages(judge); o != NULL; o = o->next) {
        has_any |= o->is_restart_move;
    }
    return has_any;
}

static void finish(void *context, sim_time now)
{
    (void)now;
    struct state *state = context;
    if (scale_of(state->judge->scenario) == 1) {
        return;
    }
    judge_renew_margins(state->judge); /* A session has moved its end. */
    state->found = classify(state);
    state->found.may_stop_vms = may_stop_vms(state->judge->scenario);
    state->found.misses_repairs = repaired_region_bytes(state->judge) > POOL_REGION_BYTES_MAX;
    state->found.trusts_only_outcomes =
        has_unmeasured_waits(state->judge) || state->was_decided_by_setting;
    state->found.has_unordered_moves = has_unordered_moves(state->judge);
    const struct scale_evidence *evidence = &scale_evidence[state->found.name];
    state->found.lacking = scale_evidence_lacks(evidence, state->judge->scenario);
    if (state->found.lacking == NULL && scale_is_trusted(evidence, ESTIMATE_OUTCOME)) {
        state->found.lacking = beyond_evidence(state, evidence);
    }
}

const struct judge_class *judge_class(const struct judge *judge)
{
    const struct state *state = judge_facts(judge, &facts_class);
    return &state->found;
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge,
                            .found = {.name = CLASS_UNFINISHED, .why = "it has not ended"}};
    state->timeout_waits = arena_alloc(arena, (scenario->vm_count + 1) * sizeof(sim_time));
    state->has_overflowed = arena_alloc(arena, (scenario->network_count + 1) * sizeof(bool));
    return state;
}

static const struct reading readings[] = {
    READS(migration_record_kinds[MIGRATION_STEP], take_step),
    READS(migration_record_kinds[MIGRATION_RULE], take_rule),
    READS(migration_record_kinds[MIGRATION_THROTTLED], take_throttled),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    READS(replica_record_kinds[REPLICA_STEP], take_replica_step),
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(net_record_kinds[NET_FRAME_LOST], take_frame_lost),
    READS(net_record_kinds[NET_TCP_TIMEOUT], take_timeout),
    {0},
};
static const struct property_row rows[] = {{0}};

const struct facts facts_class = {
    .open = open_state, .readings = readings, .finish = finish, .properties = {.rows = rows}};
