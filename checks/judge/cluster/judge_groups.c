/* checks/judge/cluster/judge_groups.c - the outages of VMs, and the state of their groups. */
#include "checks/judge/cluster/judge_groups.h"

#include "checks/judge/cluster/downtime_queries.h"
#include "checks/judge/cluster/host_pauses.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/network/judge_gaps.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "cluster/members/members_records.h"
#include "cluster/snapshots/snapshots_records.h"
#include "cluster/vms/vms_records.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "records/downtime.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "rt/reason.h"
#include "sim/basics.h"
#include "vm/pc/pc.h"
#include "vm/pc_records.h"
#include "vm/vm_records.h"

extern const struct facts facts_groups;

/* What has become of the two nodes of a paused VM that is changing its owner. */
struct handover {
    sim_time freed_at;      /* When the paused instance was destroyed, or SIM_NEVER. */
    uint32_t failed_target; /* The new owner if it failed before it ran the VM, or SIM_NONE. */
    enum outage_cause failure;
};

static const struct handover no_handover = {.freed_at = SIM_NEVER, .failed_target = SIM_NONE};

struct vm_facts {
    struct state *state;
    uint32_t index;
    struct downtime downtime;
    uint32_t owner; /* The node that owns the VM in its home cluster, or SIM_NONE. */
    bool left_off, failed;
    /* The home cluster wants the VM off, even if it has since run at the replica. */
    bool off_at_home;
    int64_t loaded; /* The last instance that started from another instance's memory. */
    bool stopping;  /* The cluster is shutting the VM down, for `reason`. */
    enum group_reason reason;
    bool has_booted; /* It booted during the current outage, and stopped in the same instant. */
    struct outage *outage;    /* The current outage, or NULL. */
    struct outage *ended;     /* The outage that ended last, or NULL. */
    struct handover handover; /* Of the current outage. */
    uint64_t restarts, failovers, moves;
    uint32_t overfilled;        /* 1 + the node of judge_overfilled_node, or 0. */
    struct second_copy *second; /* The second copy that is running now, or NULL. */
};

struct state {
    bool is_asked; /* An expectation reads the downtimes, restarts or moves of a VM. */
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct vm_facts *vms;
    struct host_pause *pauses;          /* by node */
    bool *service_is_dead, *is_evicted; /* by node */
    struct outage *outages, **outages_end;
    struct second_copy *seconds, **seconds_end;
};

static struct scenario_part part_of(const struct vm_facts *vm)
{
    return (struct scenario_part){SCENARIO_VM, vm->index};
}

/* Returns the node on which the VM runs or last ran, or SIM_NONE if it has never run. */
static uint32_t node_of(const struct vm_facts *vm)
{
    return vm->downtime.last.number != 0 ? vm->downtime.last.node : SIM_NONE;
}

/* Returns the node that has the number `member` in the cluster of the record's writer. */
static uint32_t node_of_member(struct state *state, const struct record *record, int64_t member)
{
    uint32_t writer = judge_part_of(state->judge, record->origin).index;
    return state->scenario->clusters[state->scenario->nodes[writer].cluster]
        .nodes.items[member]
        .index;
}

/* ---- two copies ---- */

static void begin_second_copy(struct vm_facts *vm, sim_time now)
{
    struct state *state = vm->state;
    vm->second = arena_alloc(state->arena, sizeof *vm->second);
    *vm->second = (struct second_copy){.vm = vm->index,
                                       .first_node = vm->downtime.first.node,
                                       .node = node_of(vm),
                                       .began = now,
                                       .ended = SIM_NEVER};
    *state->seconds_end = vm->second;
    state->seconds_end = &vm->second->next;
}

/* Ends the period in which two instances ran. If the first instance survives, the second is not
 * counted as a restart or failover. */
static void end_second_copy(struct vm_facts *vm, bool first_goes_on, sim_time now)
{
    vm->second->ended = now;
    vm->second->first_went_on = first_goes_on;
    if (first_goes_on) {
        vm->stopping = false;
        vm->restarts -= vm->second->booted;
        vm->failovers -= vm->second->booted;
        judge_changed(vm->state->judge, part_of(vm));
    }
    vm->second = NULL;
}

/* ---- outages ---- */

/* Begins or ends a period in which the VM, if it is down, is not meant to start. */
static void set_held(struct vm_facts *vm, bool is_held, sim_time at)
{
    struct outage_hold *last = vm->outage != NULL ? vm->outage->hold : NULL;
    if (last != NULL && last->until == SIM_NEVER) {
        last->until = is_held ? SIM_NEVER : at;
    } else if (vm->outage != NULL && is_held) {
        vm->outage->hold = arena_alloc(vm->state->arena, sizeof *last);
        *vm->outage->hold = (struct outage_hold){last, at, SIM_NEVER};
    }
}

/* Begins an outage unless one is in progress. An outage keeps its first cause, except that
 * OUTAGE_PAUSE is replaced by a later cause. */
static void begin_outage(struct vm_facts *vm, enum outage_cause cause)
{
    struct state *state = vm->state;
    if (vm->outage == NULL) {
        vm->outage = arena_alloc(state->arena, sizeof *vm->outage);
        *vm->outage = (struct outage){.earlier = vm->ended,
                                      .vm = vm->index,
                                      .from = node_of(vm),
                                      .to = SIM_NONE,
                                      .began = vm->downtime.down_since,
                                      .stopped = vm->downtime.down_since,
                                      .ended = SIM_NEVER};
        *state->outages_end = vm->outage;
        state->outages_end = &vm->outage->next;
        vm->has_booted = false;
        vm->handover = no_handover;
        set_held(vm, vm->left_off, vm->outage->began);
        judge_time_passes(state->judge, part_of(vm));
    }
    if (vm->outage->cause == OUTAGE_PAUSE) {
        vm->outage->cause = cause;
        vm->outage->reason = vm->reason;
        vm->outage->service_died = cause == OUTAGE_LEASE && state->service_is_dead[node_of(vm)];
        vm->outage->was_evicted = cause == OUTAGE_LEASE && state->is_evicted[node_of(vm)];
    }
}

static void end_outage(struct vm_facts *vm, sim_time now)
{
    struct outage *outage = vm->outage;
    set_held(vm, false, now);
    outage->restarted |= vm->has_booted;
    outage->ended = now;
    outage->to = node_of(vm);
    vm->ended = outage;
    vm->outage = NULL;
    judge_changed(vm->state->judge, part_of(vm));
}

/* Takes back the end of the last outage. */
static void reopen_outage(struct vm_facts *vm)
{
    vm->outage = vm->ended;
    vm->handover = no_handover;
    vm->outage->ended = SIM_NEVER;
    vm->outage->to = SIM_NONE;
    judge_time_passes(vm->state->judge, part_of(vm));
}

/* Lets the last outage go on, because the VM has arrived paused. From now on it is down only for
 * that, whatever has happened to the node that it left. */
static void continue_outage(struct vm_facts *vm)
{
    reopen_outage(vm);
    vm->outage->cause = OUTAGE_PAUSE;
    vm->outage->service_died = vm->outage->was_evicted = false;
    vm->outage->from = node_of(vm);
}

/* Lets the last outage go on, because the VM has stopped in the instant in which it began to run. */
static void renew_outage(struct vm_facts *vm, enum outage_cause cause)
{
    reopen_outage(vm);
    vm->has_booted = vm->outage->restarted;
    vm->outage->restarted = false;
    vm->outage->was_renewed = true;
    begin_outage(vm, cause);
}

/* Begins or ends an outage or a second copy, as `change` indicates. */
static void follow(struct vm_facts *vm, enum downtime_change change, enum outage_cause cause,
                   sim_time now)
{
    if (change == DOWNTIME_DOWN) {
        begin_outage(vm, cause);
    } else if (change == DOWNTIME_UP) {
        end_outage(vm, now);
    } else if (change == DOWNTIME_STILL_DOWN) {
        continue_outage(vm);
    } else if (change == DOWNTIME_DOWN_AGAIN) {
        renew_outage(vm, cause);
    } else if (change == DOWNTIME_DOUBLED) {
        begin_second_copy(vm, now);
    } else if (change != DOWNTIME_SAME) {
        end_second_copy(vm, change == DOWNTIME_FIRST_GOES_ON, now);
    }
}

/* Returns whether the VM is paused, and belongs to a node on which it has not run yet. */
static bool is_handed_over(const struct vm_facts *vm)
{
    return vm->outage != NULL && vm->outage->cause == OUTAGE_PAUSE && vm->owner != SIM_NONE &&
           vm->owner != node_of(vm) &&
           vm->state->scenario->nodes[vm->owner].cluster ==
               vm->state->scenario->nodes[node_of(vm)].cluster;
}

/* Attributes the outage to a failed target, once the source can no longer resume the VM. */
static void blame_failed_target(struct vm_facts *vm)
{
    if (vm->outage->cause == OUTAGE_PAUSE && vm->handover.failed_target != SIM_NONE &&
        vm->handover.freed_at != SIM_NEVER) {
        vm->outage->cause = vm->handover.failure;
        vm->outage->from = vm->handover.failed_target;
        judge_changed(vm->state->judge, part_of(vm));
    }
}

/* Notes the failure of a node, if the VM is being handed over to that node. */
static void note_failed_target(struct vm_facts *vm, uint32_t node, enum outage_cause failure)
{
    if (is_handed_over(vm) && vm->owner == node && vm->handover.failed_target == SIM_NONE) {
        vm->handover.failed_target = node;
        vm->handover.failure = failure;
        blame_failed_target(vm);
    }
}

/* Returns the cause that a failure of the VM's last node gives to the outage. A source that has
 * already freed the VM causes nothing. */
static enum outage_cause cause_by_last_node(const struct vm_facts *vm, enum outage_cause failure,
                                            sim_time now)
{
    return is_handed_over(vm) && vm->handover.freed_at < now ? OUTAGE_PAUSE : failure;
}

/* Moves the start of the VM's outage back to the start of a cut, now that its node has lost its
 * lease. */
static void lose_lease(struct vm_facts *vm)
{
    struct judge *judge = vm->state->judge;
    if (downtime_lease_lost(&vm->downtime, judge_reachability(judge, vm->index))) {
        vm->outage->began = vm->downtime.down_since;
        judge_changed(judge, part_of(vm));
        judge_time_passes(judge, part_of(vm));
    }
}

/* Updates the VM's outage when an instance begins to run. If it is not the instance that ran last,
 * counts the restart, failover or move. */
static void take_runs(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct vm_runs_fields *said = record_fields(record);
    const struct scenario_node *nodes = vm->state->scenario->nodes;
    const struct downtime_instance before = vm->downtime.last;
    const struct downtime_instance runs = {
        said->instance, judge_part_of(vm->state->judge, (uint32_t)said->host).index};
    if (judge_replica_is_outdated(vm->state->judge, record)) {
        return;
    }

    bool is_another = before.number != 0 && runs.number != before.number;
    bool is_peer = is_another && nodes[runs.node].cluster != SIM_NONE &&
                   nodes[runs.node].cluster == nodes[before.node].cluster;
    bool boots = runs.number != vm->loaded;
    if (is_another) {
        const bool is_restart_move =
            vm->state->scenario->vms[vm->index].migration == SCENARIO_MIGRATES_BY_RESTART &&
            runs.node != before.node && vm->outage != NULL && vm->outage->cause == OUTAGE_PAUSE;
        vm->restarts += boots;
        vm->failovers += boots && !is_restart_move && runs.node != before.node;
        vm->moves += (!boots || is_restart_move) && runs.node != before.node;
        if (vm->outage != NULL) {
            vm->outage->restarted = boots;
            vm->outage->is_restart_move = is_restart_move;
        }
    }

    /* Otherwise the instance resumes only to shut down. */
    if (runs.number != before.number || !vm->stopping) {
        vm->stopping = vm->left_off = vm->failed = false;
    }

    enum downtime_change change = downtime_runs(&vm->downtime, record->time, runs, is_peer);
    follow(vm, change, OUTAGE_PAUSE, record->time);
    if (change == DOWNTIME_DOUBLED) {
        vm->second->booted = boots;
    }
}

static void take_compared(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct vm_compared_fields *said = record_fields(record);
    vm->loaded = said->instance;
}

static void take_paused(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct vm_paused_fields *said = record_fields(record);
    follow(vm, downtime_paused(&vm->downtime, record->time, said->instance), OUTAGE_PAUSE,
           record->time);
}

/* Updates the VM's outage or second copy when an instance is destroyed, and determines the cause of
 * the outage. */
static void take_gone(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct vm_gone_fields *said = record_fields(record);
    enum outage_cause cause = vm->outage == NULL ? OUTAGE_GUEST : OUTAGE_PAUSE;
    if (vm->stopping) {
        cause = vm->reason == REASON_QUORUM_LOST ? OUTAGE_LEASE : OUTAGE_STOPPED;
    }
    follow(vm, downtime_stops(&vm->downtime, record->time, said->instance), cause, record->time);
    if (vm->outage != NULL && said->instance == vm->downtime.last.number) {
        vm->handover.freed_at = record->time;
        blame_failed_target(vm);
    }
}

/* Begins or ends the outage of a hung guest when its heartbeat is lost or returns. */
static void take_heartbeat(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct pc_heartbeat_fields *said = record_fields(record);
    sim_time since = said->lost != 0 ? record->time - said->silent : SIM_NEVER;
    enum downtime_change change =
        downtime_heartbeat(&vm->downtime, record->time, said->instance, since);
    follow(vm, change, OUTAGE_GUEST_HUNG, record->time);
    if (change == DOWNTIME_DOWN) {
        vm->outage->part_ended[OUTAGE_DETECTION] = record->time;
    }
}

static void take_stalled(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct vm_stalled_fields *said = record_fields(record);
    const sim_time since = said->stalled != 0 ? record->time - said->waited : SIM_NEVER;
    follow(vm, downtime_stalled(&vm->downtime, record->time, said->instance, since),
           OUTAGE_POST_COPY, record->time);
}

static void take_snapshot_step(void *context, const struct record *record)
{
    const struct snapshot_step_fields *said = record_fields(record);
    struct outage *outage = ((struct state *)context)->vms[said->vm].outage;
    if (outage == NULL || outage->cause != OUTAGE_GUEST) {
        return;
    }
    if (record_says(record, SNAPSHOT_STEP_REVERT)) {
        outage->cause = OUTAGE_SNAPSHOT;
    } else if ((record_says(record, SNAPSHOT_STEP_TURN_OFF) ||
                record_says(record, SNAPSHOT_STEP_COPY)) &&
               record->time == outage->began) {
        outage->cause = OUTAGE_IMPORT;
    }
}

/* Updates the outages of the affected VMs when the power state of a VM or node changes. */
static void take_machine(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part part = judge_part_of(state->judge, record->origin);
    enum power_state power = power_state_of(record);
    bool is_off = power == POWER_STATE_OFF;
    if (part.kind == SCENARIO_VM) {
        struct vm_facts *vm = &state->vms[part.index];
        follow(vm, downtime_own_power(&vm->downtime, record->time, power),
               is_off ? OUTAGE_GUEST : OUTAGE_PAUSE, record->time);
    }
    if (part.kind != SCENARIO_NODE) {
        return;
    }
    state->service_is_dead[part.index] &= !is_off;
    const enum outage_cause failure = is_off ? OUTAGE_HOST_OFF : OUTAGE_HOST_FROZEN;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        struct vm_facts *vm = &state->vms[i];
        if (node_of(vm) == part.index) {
            follow(vm, downtime_host_power(&vm->downtime, record->time, power),
                   cause_by_last_node(vm, failure, record->time), record->time);
        } else if (is_off) {
            note_failed_target(vm, part.index, failure);
        }
    }
}

static void take_service(void *context, const struct record *record)
{
    struct state *state = context;
    const struct cluster_service_fields *said = record_fields(record);
    state->service_is_dead[judge_part_of(state->judge, record->origin).index] = said->runs == 0;
}

/* Updates the outages of the VMs on a node whose watchdog has fired. */
static void take_watchdog(void *context, const struct record *record)
{
    struct state *state = context;
    const uint32_t node = judge_part_of(state->judge, record->origin).index;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        struct vm_facts *vm = &state->vms[i];
        if (node_of(vm) == node) {
            follow(vm, downtime_watchdog(&vm->downtime, record->time),
                   cause_by_last_node(vm, OUTAGE_WATCHDOG, record->time), record->time);
            lose_lease(vm);
        } else {
            note_failed_target(vm, node, OUTAGE_WATCHDOG);
        }
    }
}

/* Handles a member's change of phase: ends the matching phases of the outages of that node's
 * VMs. */
static void take_member(void *context, const struct record *record)
{
    struct state *state = context;
    const struct cluster_member_fields *said = record_fields(record);
    uint32_t node = node_of_member(state, record, said->member);
    int64_t phase = said->state;
    enum outage_part part = OUTAGE_FENCING;
    if (phase == PHASE_OUT) {
        part = OUTAGE_DETECTION;
    } else if (phase == PHASE_EXPIRED) {
        part = OUTAGE_EXPIRY;
    }
    state->is_evicted[node] = phase >= PHASE_OUT && said->reason == OUT_EVICTED;
    for (uint32_t i = 0; phase >= PHASE_OUT && i < state->scenario->vm_count; i++) {
        struct outage *outage = state->vms[i].outage;
        if (node_of(&state->vms[i]) == node) {
            lose_lease(&state->vms[i]);
        }
        if (outage == NULL || outage->from != node || outage->cause == OUTAGE_STOPPED ||
            outage->part_ended[OUTAGE_PLACEMENT] != 0) {
            continue;
        }
        for (uint32_t passed = 0; passed <= part; passed++) {
            if (outage->part_ended[passed] == 0) {
                outage->part_ended[passed] = record->time;
            }
        }
    }
}

static bool is_from_its_node(const struct vm_facts *vm, const struct record *record)
{
    return judge_part_of(vm->state->judge, record->origin).index == node_of(vm);
}

/* Notes that the VM's node is stopping it, and why. For a hung guest or lost storage, this ends the
 * detection phase of the outage. */
static void take_stops(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct group_stops_fields *said = record_fields(record);
    if (is_from_its_node(vm, record)) {
        vm->stopping = true;
        vm->reason = (enum group_reason)said->reason;
        if (vm->reason == REASON_QUORUM_LOST) {
            lose_lease(vm);
        }
        if (vm->outage != NULL &&
            (vm->reason == REASON_GUEST_HUNG || vm->reason == REASON_STORAGE_LOST)) {
            vm->outage->part_ended[OUTAGE_DETECTION] = record->time;
        }
    }
}

static void take_host_stops(void *context, const struct record *record)
{
    struct state *state = context;
    struct vm_facts *vm = &state->vms[scenario_find(state->scenario, record->text).index];
    vm->stopping = true;
    vm->reason = REASON_HOST_SHUT_DOWN;
}

/* Attributes the VM's pause to the expired lease of its node. */
static void take_lease(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (vm->outage != NULL && is_from_its_node(vm, record)) {
        begin_outage(vm, OUTAGE_LEASE);
        lose_lease(vm);
    }
}

static void take_renewal(void *context, const struct record *record)
{
    struct state *state = context;
    const struct cluster_lease_fields *said = record_fields(record);
    const uint32_t node = judge_part_of(state->judge, record->origin).index;
    const sim_time until = said->renewed != 0 ? 0 : record->time + said->left;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        struct vm_facts *vm = &state->vms[i];
        if (node_of(vm) == node && downtime_lease_changes(&vm->downtime, record->time, until)) {
            lose_lease(vm);
        }
    }
}

/* Returns whether the record comes from the VM's home cluster. The cluster that holds the VM's
 * replica also has a group for it. */
static bool is_from_its_cluster(const struct vm_facts *vm, const struct record *record)
{
    const struct scenario *scenario = vm->state->scenario;
    uint32_t writer = judge_part_of(vm->state->judge, record->origin).index;
    return scenario->nodes[writer].cluster == scenario->vms[vm->index].cluster;
}

/* Notes the VM's owner and whether the VM is to stay off, and ends the placement phase of any
 * outage. */
static void take_owned(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct group_owned_fields *said = record_fields(record);
    struct outage *outage = vm->outage;
    if (is_from_its_cluster(vm, record)) {
        vm->owner = judge_part_of(vm->state->judge, record->origin).index;
        vm->left_off = vm->off_at_home = said->online == 0;
        vm->failed = vm->failed && vm->left_off;
        judge_changed(vm->state->judge, part_of(vm));
    }
    if (outage == NULL) {
        return;
    }
    outage->part_ended[OUTAGE_PLACEMENT] = record->time;
    set_held(vm, said->online == 0, record->time);
    if (said->online != 0) {
        outage->was_retried |= outage->failed && said->reason == REASON_VM_FAILED;
        outage->left_off = outage->failed = false;
    }
}

static void take_boots(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (vm->outage != NULL) {
        vm->outage->part_ended[OUTAGE_START] = record->time;
        set_held(vm, false, record->time);
    }
}

static void take_waits(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (vm->outage != NULL) {
        const struct group_waits_fields *said = record_fields(record);
        vm->outage->wait_cause = (uint32_t)said->cause;
        vm->outage->waited = arena_print(vm->state->arena, "%s", record->text);
        const bool awaits_reboot = said->cause == CAUSE_UNREACHABLE &&
                                   vm->outage->cause == OUTAGE_STOPPED &&
                                   vm->outage->reason == REASON_HOST_SHUT_DOWN &&
                                   vm->outage->part_ended[OUTAGE_PLACEMENT] == 0;
        set_held(vm, awaits_reboot, record->time);
    }
}

static void take_offline(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct group_offline_fields *said = record_fields(record);
    if (is_from_its_cluster(vm, record)) {
        vm->left_off = vm->off_at_home = true;
        vm->failed = said->failed != 0;
        set_held(vm, true, record->time);
        judge_changed(vm->state->judge, part_of(vm));
    }
    if (vm->outage != NULL) {
        vm->outage->left_off = true;
        vm->outage->failed = said->failed != 0;
    }
}

static void take_overfills(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct group_overfills_fields *said = record_fields(record);
    if (vm->overfilled == 0) {
        vm->overfilled = 1 + node_of_member(vm->state, record, said->to);
    }
}

static void take_applied(void *context, const struct record *record)
{
    struct state *state = context;
    const struct cluster_applied_fields *said = record_fields(record);
    struct scenario_part node = judge_part_of(state->judge, record->origin);
    if (node.kind == SCENARIO_NODE) {
        state->pauses[node.index].applied = (uint64_t)said->index;
    }
}

static void take_host_paused(void *context, const struct record *record)
{
    struct state *state = context;
    const struct group_host_paused_fields *said = record_fields(record);
    uint32_t node = node_of_member(state, record, said->member);
    uint32_t teller = judge_part_of(state->judge, record->origin).index;
    host_pause_hear(&state->pauses[node], &state->pauses[teller], said->paused != 0);
    judge_changed(state->judge, (struct scenario_part){SCENARIO_NODE, node});
}

/* ---- queries and properties ---- */

static const struct state *state_of(const struct judge *judge)
{
    return judge_facts(judge, &facts_groups);
}

void judge_groups_failover_undone(struct judge *judge, uint32_t vm)
{
    struct vm_facts *own = &state_of(judge)->vms[vm];
    const sim_time now = judge_now(judge);
    follow(own, downtime_failover_undone(&own->downtime, now), OUTAGE_PAUSE, now);
}

const struct outage *judge_last_outage(const struct judge *judge, uint32_t vm)
{
    const struct vm_facts *own = &state_of(judge)->vms[vm];
    return own->outage != NULL ? own->outage : own->ended;
}

const struct outage *judge_lasting_outage(const struct judge *judge, uint32_t vm)
{
    return state_of(judge)->vms[vm].outage;
}

bool outage_is_switched_off(const struct judge *judge, const struct outage *outage)
{
    if (outage->cause == OUTAGE_GUEST || outage->cause == OUTAGE_PAUSE) {
        return !outage->failed && judge_vm(judge, outage->vm)->state == JUDGE_VM_OFF;
    }
    return outage->cause == OUTAGE_SNAPSHOT || outage->cause == OUTAGE_IMPORT ||
           (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_ADMINISTRATOR);
}

uint32_t judge_group_owner(const struct judge *judge, uint32_t vm)
{
    const struct state *state = judge_facts(judge, &facts_groups);
    return state->vms[vm].owner;
}

const struct outage *judge_outages(const struct judge *judge)
{
    return state_of(judge)->outages;
}

const struct second_copy *judge_second_copies(const struct judge *judge)
{
    return state_of(judge)->seconds;
}

uint32_t judge_overfilled_node(const struct judge *judge, uint32_t vm)
{
    const uint32_t overfilled = state_of(judge)->vms[vm].overfilled;
    return overfilled != 0 ? overfilled - 1 : SIM_NONE;
}

bool judge_node_is_paused(const struct judge *judge, uint32_t node)
{
    const struct state *state = judge_facts(judge, &facts_groups);
    return state->pauses[node].is_paused;
}

sim_time outage_length(const struct judge *judge, const struct outage *outage)
{
    return (outage->ended != SIM_NEVER ? outage->ended : judge_now(judge)) - outage->began;
}

/* Returns when a phase ended, or 0. If the cluster never declared the node out, the detection lasted
 * at least until the VM stopped. */
static sim_time end_of_part(const struct outage *outage, enum outage_part part)
{
    if (part == OUTAGE_DETECTION && outage->part_ended[part] == 0) {
        return outage->stopped;
    }
    return part == OUTAGE_BOOT ? outage->ended : outage->part_ended[part];
}

sim_time outage_part(const struct outage *outage, enum outage_part part)
{
    sim_time from = outage->began;
    sim_time until = end_of_part(outage, part);
    for (enum outage_part earlier = 0; earlier < part; earlier++) {
        from = max_i64(from, end_of_part(outage, earlier));
    }
    return until > from ? until - from : 0;
}

enum { AWAY, AWAY_TOTAL, RESTARTS, FAILOVERS, MOVES, OWNER, GROUP, PAUSED };

static const char *const group_states[] = {"online", "pending", "offline", "failed", NULL};

#define VM PROPERTY_CLASS(SCENARIO_VM)

static const struct property_row rows[] = {
    {VM, "away", IN_UNIT(QUANTITY_TIME, OPEN_DOWN), MEASURES(LACK_RUNNING, GAUGE_TIME),
     SCALED(FIGURE_DOWNTIME, SAMPLING_NONE, ESTIMATE_PAUSE), .peak = "away", .grows = true,
     .id = AWAY,
     .meaning = "Its longest downtime from any cause, including one that still lasts. Without a "
                "cluster or a replica, `away`, `away-total`, `restarts`, `failovers` and `moves` "
                "may be left out unless an expectation reads one of them."},
    {VM, "away-total", IN_UNIT(QUANTITY_TIME, OPEN_DOWN), MEASURES(LACK_RUNNING, GAUGE_TIME),
     UNTRUSTED(FIGURE_DOWNTIME), .grows = true, .id = AWAY_TOTAL,
     .meaning = "The sum of its downtimes."},
    {VM, "restarts", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), MEASURES(LACK_RUNNING, GAUGE_BOOTS),
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_RESTARTS), .peak = "restarts", .id = RESTARTS,
     .meaning = "How often it booted again, on any node."},
    {VM, "failovers", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), MEASURES(LACK_RUNNING, GAUGE_BOOTS),
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_RESTARTS), .peak = "failovers", .id = FAILOVERS,
     .meaning =
         "How many of its restarts were on another node, but for the migrations of a container."},
    {VM, "moves", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = MOVES,
     .meaning =
         "How often it went on at another node with its memory, or migrated as a container."},
    {VM, "owner", .type = PROPERTY_NODE, NO_LACK, UNTRUSTED(FIGURE_EXACT), .id = OWNER,
     .meaning = "The node to which its cluster has given it, whether or not it runs."},
    {VM, "group", IN_WORDS(group_states), MEASURES(LACK_RUNNING, GAUGE_STATE),
     UNTRUSTED(FIGURE_EXACT), HEALTHY_WORD("online"), .id = GROUP,
     .meaning = "Its state in its cluster: `pending` while it should run and does not."},
    {PROPERTY_CLASS(SCENARIO_NODE), "paused", .type = PROPERTY_FLAG, NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = PAUSED,
     .meaning = "Whether its cluster gives it no VMs, after a `drain` or `pause-node`."},
    {0},
};

static const char *group_state(const struct vm_facts *vm)
{
    bool is_off = judge_vm(vm->state->judge, vm->index)->state == JUDGE_VM_OFF;
    if (vm->left_off || (is_off && vm->off_at_home)) {
        return vm->failed ? "failed" : "offline";
    }
    bool is_down = is_off || node_of(vm) == SIM_NONE ||
                   (vm->outage != NULL && vm->outage->cause != OUTAGE_PAUSE);
    return is_down ? "pending" : "online";
}

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct state *state = state_of(judge);
    const struct scenario *scenario = state->scenario;
    bool has_version =
        part.kind == SCENARIO_VM &&
        scenario->nodes[scenario->vms[part.index].node].version != SCENARIO_VERSION_NONE;
    bool is_asked = part.kind == SCENARIO_VM && state->is_asked;
    if (scenario->cluster_count + scenario->standby_count == 0 && !has_version && !is_asked) {
        return value_unknown();
    }
    if (property->id == PAUSED) {
        return value_number(state->pauses[part.index].is_paused);
    }

    const struct vm_facts *vm = &state->vms[part.index];
    switch (property->id) {
    case AWAY:
        return value_number(judge_last_outage(judge, part.index) != NULL
                                ? downtimes_of(judge, ALL_OUTAGES, part).longest
                                : 0);
    case AWAY_TOTAL:
        return value_number(downtimes_of(judge, ALL_OUTAGES, part).total);
    case OWNER:
        return vm->owner == SIM_NONE ? value_unknown()
                                     : value_word(state->scenario->nodes[vm->owner].name);
    case GROUP:
        return vm->owner == SIM_NONE ? value_unknown() : value_word(group_state(vm));
    case RESTARTS:
        return value_count(vm->restarts);
    case FAILOVERS:
        return value_count(vm->failovers);
    default:
        return value_count(vm->moves);
    }
}

static sim_time since_of(const struct judge *judge, struct scenario_part part,
                         const struct property_row *property)
{
    const struct vm_facts *vm = &state_of(judge)->vms[part.index];
    if (vm->outage == NULL) {
        return SIM_NEVER;
    }
    return property->id == AWAY_TOTAL
               ? judge_now(judge) - downtimes_of(judge, ALL_OUTAGES, part).total
               : vm->outage->began;
}

/* ---- registration with the judge ---- */

static void *find_vm(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t index = judge_touch(state->judge, record, SCENARIO_VM);
    return index != SIM_NONE ? &state->vms[index] : NULL;
}

static void *find_group(void *context, const struct record *record)
{
    struct state *state = context;
    const struct group_stops_fields *said = record_fields(record);
    return &state->vms[said->vm];
}

static const struct reading readings[] = {
    READS(snapshot_record_kinds[SNAPSHOT_STEP], take_snapshot_step),
    READS_INTO(vm_record_kinds[VM_RUNS], find_vm, take_runs),
    READS_INTO(vm_record_kinds[VM_COMPARED], find_vm, take_compared),
    READS_INTO(vm_record_kinds[VM_PAUSED], find_vm, take_paused),
    READS_INTO(vm_record_kinds[VM_GONE], find_vm, take_gone),
    READS_INTO(pc_record_kinds[PC_STOPPED], find_vm, take_gone),
    READS_INTO(pc_record_kinds[PC_HEARTBEAT], find_vm, take_heartbeat),
    READS_INTO(vm_record_kinds[VM_STALLED], find_vm, take_stalled),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_WATCHDOG], take_watchdog),
    READS(members_record_kinds[CLUSTER_LEASE], take_renewal),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(members_record_kinds[CLUSTER_SERVICE], take_service),
    READS(vms_record_kinds[VMS_RECORD_STOPS], take_host_stops),
    READS_INTO(groups_record_kinds[GROUPS_STOPS], find_group, take_stops),
    READS_INTO(groups_record_kinds[GROUPS_LEASE_EXPIRED], find_group, take_lease),
    READS_INTO(groups_record_kinds[GROUPS_OWNED], find_group, take_owned),
    READS_INTO(groups_record_kinds[GROUPS_BOOTS], find_group, take_boots),
    READS_INTO(groups_record_kinds[GROUPS_OVERFILLS], find_group, take_overfills),
    READS_INTO(groups_record_kinds[GROUPS_WAITS], find_group, take_waits),
    READS_INTO(groups_record_kinds[GROUPS_OFFLINE], find_group, take_offline),
    READS(members_record_kinds[CLUSTER_APPLIED], take_applied),
    READS(groups_record_kinds[GROUPS_HOST_PAUSED], take_host_paused),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge,
                            .scenario = scenario,
                            .arena = arena,
                            .outages_end = &state->outages,
                            .seconds_end = &state->seconds};
    state->vms = arena_alloc(arena, scenario->vm_count * sizeof *state->vms);
    state->service_is_dead = arena_alloc(arena, scenario->node_count * sizeof(bool));
    state->is_evicted = arena_alloc(arena, scenario->node_count * sizeof(bool));
    state->pauses = arena_alloc(arena, scenario->node_count * sizeof *state->pauses);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        state->pauses[i].is_paused = scenario->nodes[i].state == SCENARIO_NODE_PAUSED &&
                                     scenario->nodes[i].cluster != SIM_NONE;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        state->vms[i] = (struct vm_facts){.state = state, .index = i, .owner = SIM_NONE};
    }
    for (const struct property_row *row = rows; row->id <= MOVES; row++) {
        state->is_asked |= any_expectation_reads(scenario, ANY_PART, row->name);
    }
    return state;
}

static void finish(void *context, sim_time now)
{
    struct state *state = context;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        if (downtime_lease_changes(&state->vms[i].downtime, now, 0)) {
            lose_lease(&state->vms[i]);
        }
    }
}

const struct facts facts_groups = {
    .open = open_state,
    .finish = finish,
    .readings = readings,
    .properties = {.rows = rows, .value = value_of, .since = since_of},
};
