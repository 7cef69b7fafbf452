/* testbed/judge/judge_groups.c - outages of VMs, and the moves that a cluster makes by itself. */
#include "testbed/judge/judge_groups.h"

#include "cluster/members/members_records.h"
#include "cluster/migration/migration_records.h"
#include "cluster/snapshots/snapshots_records.h"
#include "cluster/vms/vms_records.h"
#include "nic/net.h"
#include "testbed/judge/facts.h"
#include "testbed/judge/judge_private.h"
#include "testbed/judge/judge_replica.h"
#include "testbed/judge/values.h"
#include "testbed/language/run_records.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_qos.h"
#include "testbed/language/scenario_replica.h"
#include "testbed/language/scenario_vms.h"
#include "vm/pc/pc.h"
#include "vm/vm_records.h"

#include <string.h>

extern const struct facts facts_groups;

struct vm_facts {
    struct state *state;
    uint32_t index, node;
    uint32_t owner; /* in its own cluster, or SIM_NONE */
    bool left_off, failed;
    bool off_at_home; /* its own cluster wants it off, whatever has run at the replica since */
    int64_t instance; /* that ran last; 0: none yet */
    int64_t loaded;   /* the last instance that began with the memory of another */
    bool stopping;    /* the cluster is shutting it down, for `reason` */
    enum group_reason reason;
    struct outage *outage;   /* that lasts now */
    struct own_move *move;   /* the last */
    sim_time longest, total; /* of outages that have ended */
    sim_time runs_since;
    uint64_t restarts, failovers, moves;
    struct second_copy *second; /* that runs now, and is `instance` */
    int64_t first;              /* the instance that runs beside it */
};

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct vm_facts *vms;
    bool *paused, *service_is_dead, *is_evicted; /* by node */
    sim_time *down_since;                        /* by link; 0: it is up */
    struct outage *outages, **outages_end;
    struct own_move *moves, **moves_end;
    struct second_copy *seconds, **seconds_end;
};

static struct scenario_part part_of(const struct vm_facts *vm)
{
    return (struct scenario_part){SCENARIO_VM, vm->index};
}

/* A member of the cluster of the node that wrote the record. */
static uint32_t node_of_member(struct state *state, const struct record *record, int64_t member)
{
    uint32_t writer = judge_part_of(state->judge, record->origin).index;
    return state->scenario->clusters[state->scenario->nodes[writer].cluster]
        .nodes.items[member]
        .index;
}

/* ---- two copies ---- */

static void begin_second_copy(struct vm_facts *vm, uint32_t node, sim_time now)
{
    struct state *state = vm->state;
    vm->second = arena_alloc(state->arena, sizeof *vm->second);
    *vm->second = (struct second_copy){
        .vm = vm->index, .first_node = vm->node, .node = node, .began = now, .ended = SIM_NEVER};
    vm->first = vm->instance;
    *state->seconds_end = vm->second;
    state->seconds_end = &vm->second->next;
}

/* If the first goes on, the VM was neither down nor restarted. */
static void end_second_copy(struct vm_facts *vm, bool first_goes_on, sim_time now)
{
    vm->second->ended = now;
    vm->second->first_went_on = first_goes_on;
    if (first_goes_on) {
        vm->instance = vm->first;
        vm->node = vm->second->first_node;
        vm->stopping = false;
        vm->restarts -= vm->second->booted;
        vm->failovers -= vm->second->booted;
        judge_changed(vm->state->judge, part_of(vm));
    }
    vm->second = NULL;
}

static void note_stop(struct vm_facts *vm, const struct record *record)
{
    if (vm->second != NULL && record->values[0] == vm->first) {
        end_second_copy(vm, false, record->time);
    }
}

/* ---- outages ---- */

static bool host_hangs(const struct vm_facts *vm)
{
    return vm->node != SIM_NONE && vm->state->judge->nodes[vm->node] == JUDGE_FROZEN;
}

/* The first cause counts, except that of a mere pause. A VM that has never run has no outage. */
static void begin_outage(struct vm_facts *vm, enum outage_cause cause, sim_time now)
{
    struct state *state = vm->state;
    if (vm->node == SIM_NONE) {
        return;
    }
    if (vm->second != NULL) {
        end_second_copy(vm, true, now);
        return;
    }
    if (vm->outage == NULL) {
        vm->outage = arena_alloc(state->arena, sizeof *vm->outage);
        *vm->outage = (struct outage){
            .vm = vm->index, .from = vm->node, .to = SIM_NONE, .began = now, .ended = SIM_NEVER};
        *state->outages_end = vm->outage;
        state->outages_end = &vm->outage->next;
        judge_time_passes(state->judge, part_of(vm));
    }
    if (vm->outage->cause == OUTAGE_PAUSE) {
        vm->outage->cause = cause;
        vm->outage->reason = vm->reason;
        vm->outage->service_died = cause == OUTAGE_LEASE && state->service_is_dead[vm->node];
        vm->outage->was_evicted = cause == OUTAGE_LEASE && state->is_evicted[vm->node];
    }
}

/* Whatever is done to a VM on a host that hangs, it stays down until the thaw. */
static void end_outage(struct vm_facts *vm, sim_time now)
{
    struct outage *outage = vm->outage;
    if (outage == NULL || host_hangs(vm)) {
        return;
    }
    sim_time length = now - outage->began;
    outage->ended = now;
    outage->to = vm->node;
    vm->longest = length > vm->longest ? length : vm->longest;
    vm->total += length;
    vm->outage = NULL;
    if (vm->move != NULL && vm->move->how == NULL) {
        vm->move->downtime = length;
    }
    judge_changed(vm->state->judge, part_of(vm));
}

static void take_runs(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    uint32_t node = judge_part_of(vm->state->judge, (uint32_t)record->values[1]).index;
    if (judge_replica_is_outdated(vm->state->judge, record)) {
        return;
    }
    if (vm->instance != 0 && record->values[0] != vm->instance) {
        const struct scenario_node *nodes = vm->state->scenario->nodes;
        bool boots = record->values[0] != vm->loaded;
        if (vm->outage == NULL && vm->second == NULL && node != vm->node &&
            nodes[node].cluster != SIM_NONE && nodes[node].cluster == nodes[vm->node].cluster) {
            begin_second_copy(vm, node, record->time);
            vm->second->booted = boots;
        }
        vm->restarts += boots;
        vm->failovers += boots && node != vm->node;
        vm->moves += !boots && node != vm->node;
        if (vm->outage != NULL) {
            vm->outage->restarted = boots;
        }
    }
    vm->instance = record->values[0];
    vm->node = node;
    vm->stopping = vm->left_off = vm->failed = false;
    vm->runs_since = record->time;
    end_outage(vm, record->time);
}

static void take_compared(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    vm->loaded = record->values[0];
}

static void take_paused(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    note_stop(vm, record);
    if (record->values[0] == vm->instance) {
        begin_outage(vm, OUTAGE_PAUSE, record->time);
    }
}

static void take_gone(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    note_stop(vm, record);
    if (record->values[0] == vm->instance && (vm->stopping || vm->outage == NULL)) {
        enum outage_cause stop = vm->reason == REASON_QUORUM_LOST ? OUTAGE_LEASE : OUTAGE_STOPPED;
        begin_outage(vm, vm->stopping ? stop : OUTAGE_GUEST, record->time);
    }
}

/* The VM is down from the first heartbeat that it did not answer, or from its last pause. */
static void take_heartbeat(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    sim_time since = record->time - record->values[2];
    if (vm->node == SIM_NONE || record->values[0] != vm->instance || vm->second != NULL) {
        return;
    }
    if (record->values[1] == 0) {
        end_outage(vm, record->time);
    } else if (vm->outage == NULL) {
        begin_outage(vm, OUTAGE_GUEST_HUNG, since > vm->runs_since ? since : vm->runs_since);
        vm->outage->part_ended[OUTAGE_DETECTION] = record->time;
    }
}

static void take_snapshot_step(void *context, const struct record *record)
{
    struct outage *outage = ((struct state *)context)->vms[record->values[0]].outage;
    if (outage == NULL || outage->cause != OUTAGE_GUEST) {
        return;
    }
    if (strcmp(record->text, "revert") == 0) {
        outage->cause = OUTAGE_SNAPSHOT;
    } else if ((strcmp(record->text, "turn off") == 0 || strcmp(record->text, "copy") == 0) &&
               record->time == outage->began) {
        outage->cause = OUTAGE_IMPORT;
    }
}

/* A VM stands still with its host, and goes on at the thaw unless it was paused meanwhile. */
static void take_machine(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part part = judge_part_of(state->judge, record->origin);
    bool is_host = part.kind == SCENARIO_NODE;
    if (is_host && strcmp(record->text, "off") == 0) {
        state->service_is_dead[part.index] = false;
    }
    for (uint32_t i = 0; (is_host || part.kind == SCENARIO_VM) && i < state->scenario->vm_count;
         i++) {
        struct vm_facts *vm = &state->vms[i];
        if ((is_host ? vm->node : i) != part.index) {
            continue;
        }
        if (strcmp(record->text, "off") == 0) {
            begin_outage(vm, is_host ? OUTAGE_HOST_OFF : OUTAGE_GUEST, record->time);
        } else if (strcmp(record->text, "frozen") == 0) {
            begin_outage(vm, is_host ? OUTAGE_HOST_FROZEN : OUTAGE_PAUSE, record->time);
        } else if (judge_vm(state->judge, i)->state == JUDGE_VM_RUNNING) {
            end_outage(vm, record->time);
        }
    }
}

static void take_service(void *context, const struct record *record)
{
    struct state *state = context;
    state->service_is_dead[judge_part_of(state->judge, record->origin).index] =
        record->values[0] == 0;
}

static void take_watchdog(void *context, const struct record *record)
{
    struct state *state = context;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        if (state->vms[i].node == judge_part_of(state->judge, record->origin).index) {
            begin_outage(&state->vms[i], OUTAGE_WATCHDOG, record->time);
        }
    }
}

static void take_member(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t node = node_of_member(state, record, record->values[0]);
    int64_t phase = record->values[1];
    enum outage_part part = phase == PHASE_OUT       ? OUTAGE_DETECTION
                            : phase == PHASE_EXPIRED ? OUTAGE_EXPIRY
                                                     : OUTAGE_FENCING;
    state->is_evicted[node] = phase >= PHASE_OUT && record->values[2] == OUT_EVICTED;
    for (uint32_t i = 0; phase >= PHASE_OUT && i < state->scenario->vm_count; i++) {
        struct outage *outage = state->vms[i].outage;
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
    return judge_part_of(vm->state->judge, record->origin).index == vm->node;
}

static void take_stops(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (is_from_its_node(vm, record)) {
        vm->stopping = true;
        vm->reason = (enum group_reason)record->values[1];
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

static void take_link(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part link = judge_part_of(state->judge, record->origin);
    if (link.kind == SCENARIO_LINK &&
        (record->values[0] != 0 || state->down_since[link.index] == 0)) {
        state->down_since[link.index] = record->values[0] != 0 ? 0 : record->time;
    }
}

/* Since when its node has had no link on any of its networks; SIM_NEVER if it has one. */
static sim_time cut_off_since(const struct vm_facts *vm)
{
    const struct scenario *scenario = vm->state->scenario;
    const struct scenario_indices *nics = &scenario_vm_on(scenario, vm->index, vm->node)->nics;
    sim_time since = nics->count > 0 ? vm->runs_since : SIM_NEVER;
    for (uint32_t i = 0; i < nics->count; i++) {
        uint32_t link = scenario_link_find(
            scenario, (struct scenario_part){SCENARIO_NODE, vm->node}, nics->items[i]);
        uint32_t members = scenario_team_size(&scenario->networks[nics->items[i]].team);
        for (uint32_t member = 0; member < members; member++) {
            sim_time down = link != SIM_NONE ? vm->state->down_since[link + member] : 0;
            if (down == 0) {
                return SIM_NEVER;
            }
            since = down > since ? down : since;
        }
    }
    return since;
}

/* A VM that ran on until its lease expired was missed from the moment that nobody reached it. */
static void take_lease(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (vm->outage != NULL && is_from_its_node(vm, record)) {
        begin_outage(vm, OUTAGE_LEASE, record->time);
        if (cut_off_since(vm) < vm->outage->began) {
            vm->outage->began = cut_off_since(vm);
            judge_changed(vm->state->judge, part_of(vm));
            judge_time_passes(vm->state->judge, part_of(vm));
        }
    }
}

/* The cluster that keeps a VM's replica has a group for it, too. */
static bool is_from_its_cluster(const struct vm_facts *vm, const struct record *record)
{
    const struct scenario *scenario = vm->state->scenario;
    uint32_t writer = judge_part_of(vm->state->judge, record->origin).index;
    return scenario->nodes[writer].cluster == scenario->vms[vm->index].cluster;
}

static void take_owned(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    struct outage *outage = vm->outage;
    if (is_from_its_cluster(vm, record)) {
        vm->owner = judge_part_of(vm->state->judge, record->origin).index;
        vm->left_off = vm->off_at_home = record->values[4] == 0;
        vm->failed = vm->failed && vm->left_off;
        judge_changed(vm->state->judge, part_of(vm));
    }
    if (outage == NULL) {
        return;
    }
    outage->part_ended[OUTAGE_PLACEMENT] = record->time;
    if (record->values[4] != 0) {
        outage->was_retried |= outage->failed && record->values[3] == REASON_VM_FAILED;
        outage->left_off = outage->failed = false;
    }
}

static void take_boots(void *context, const struct record *record)
{
    struct outage *outage = context;
    outage->part_ended[OUTAGE_START] = record->time;
}

static void take_waits(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (vm->outage != NULL) {
        vm->outage->waited = arena_print(vm->state->arena, "%s", record->text);
    }
}

static void take_offline(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (is_from_its_cluster(vm, record)) {
        vm->left_off = vm->off_at_home = true;
        vm->failed = record->values[1] != 0;
        judge_changed(vm->state->judge, part_of(vm));
    }
    if (vm->outage != NULL) {
        vm->outage->left_off = true;
        vm->outage->failed = record->values[1] != 0;
    }
}

static void take_host_paused(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t node = node_of_member(state, record, record->values[0]);
    state->paused[node] = record->values[1] != 0;
    judge_changed(state->judge, (struct scenario_part){SCENARIO_NODE, node});
}

/* ---- moves ---- */

static void add_move(struct vm_facts *vm, const struct record *record, enum group_reason reason)
{
    struct state *state = vm->state;
    vm->move = arena_alloc(state->arena, sizeof *vm->move);
    *vm->move = (struct own_move){.vm = vm->index,
                                  .from = judge_part_of(state->judge, record->origin).index,
                                  .to = node_of_member(state, record, record->values[1]),
                                  .reason = reason,
                                  .began = record->time,
                                  .ended = SIM_NEVER};
    *state->moves_end = vm->move;
    state->moves_end = &vm->move->next;
}

static void take_balance(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    add_move(vm, record, REASON_BALANCE);
    memcpy(vm->move->before, &record->values[2], sizeof vm->move->before);
    memcpy(vm->move->after, &record->values[4], sizeof vm->move->after);
    vm->move->by_memory = record->values[6] != 0;
}

static void take_balanced(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (vm->move != NULL && vm->move->reason == REASON_BALANCE && vm->move->completed) {
        memcpy(vm->move->after, &record->values[2], sizeof vm->move->after);
        vm->move->measured = true;
    }
}

static void take_moves(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    if (record->values[2] != REASON_BALANCE || vm->move == NULL) {
        add_move(vm, record, (enum group_reason)record->values[2]);
    }
    vm->move->request = record->values[3];
}

static void take_ended(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t node = judge_part_of(state->judge, record->origin).index;
    for (struct own_move *move = state->moves; move != NULL; move = move->next) {
        if (move->request == record->values[0] && move->from == node && move->how == NULL) {
            move->completed = record->values[1] != 0;
            move->how = arena_print(state->arena, "%s", record->text);
            move->ended = record->time;
            if (move->downtime > 0) {
                judge_note_downtime(state->judge, move->vm, move->downtime);
            }
        }
    }
}

/* ---- looking ---- */

static const struct state *state_of(const struct judge *judge)
{
    return judge_facts(judge, &facts_groups);
}

const struct outage *judge_outages(const struct judge *judge)
{
    return state_of(judge)->outages;
}

const struct second_copy *judge_second_copies(const struct judge *judge)
{
    return state_of(judge)->seconds;
}

const struct own_move *judge_own_moves(const struct judge *judge)
{
    return state_of(judge)->moves;
}

sim_time outage_length(const struct judge *judge, const struct outage *outage)
{
    return (outage->ended != SIM_NEVER ? outage->ended : judge_now(judge)) - outage->began;
}

sim_time outage_part(const struct outage *outage, enum outage_part part)
{
    sim_time from = outage->began;
    sim_time until = part == OUTAGE_BOOT ? outage->ended : outage->part_ended[part];
    for (uint32_t i = 0; i < part; i++) {
        from = outage->part_ended[i] > from ? outage->part_ended[i] : from;
    }
    return until > from ? until - from : 0;
}

enum { AWAY, AWAY_TOTAL, RESTARTS, FAILOVERS, MOVES, OWNER, GROUP, PAUSED };

static const char *const group_states[] = {"online", "pending", "offline", "failed", NULL};

#define VM PROPERTY_CLASS(SCENARIO_VM)

static const struct property_row rows[] = {
    {VM, "away", IN_UNIT(QUANTITY_TIME), .grows = true, .id = AWAY,
     .meaning = "Its longest downtime from any cause, including one that still lasts. Like the "
                "next four, it is known in scenarios with a cluster or a replica."},
    {VM, "away-total", IN_UNIT(QUANTITY_TIME), .grows = true, .id = AWAY_TOTAL,
     .meaning = "The sum of its downtimes."},
    {VM, "restarts", IN_UNIT(QUANTITY_COUNT), .id = RESTARTS,
     .meaning = "How often it booted again, on any node."},
    {VM, "failovers", IN_UNIT(QUANTITY_COUNT), .id = FAILOVERS,
     .meaning = "How many of its restarts were on another node."},
    {VM, "moves", IN_UNIT(QUANTITY_COUNT), .id = MOVES,
     .meaning = "How often it went on at another node with its memory."},
    {VM, "owner", .type = PROPERTY_NODE, .id = OWNER,
     .meaning = "The node to which its cluster has given it, whether or not it runs."},
    {VM, "group", IN_WORDS(group_states), .id = GROUP,
     .meaning = "Its state in its cluster: `pending` while it should run and does not."},
    {PROPERTY_CLASS(SCENARIO_NODE), "paused", .type = PROPERTY_FLAG, .id = PAUSED,
     .meaning = "Whether its cluster gives it no VMs, after a `drain` or `pause-node`."},
    {0},
};

static const char *group_state(const struct vm_facts *vm)
{
    bool is_off = judge_vm(vm->state->judge, vm->index)->state == JUDGE_VM_OFF;
    if (vm->left_off || (is_off && vm->off_at_home)) {
        return vm->failed ? "failed" : "offline";
    }
    bool is_down =
        is_off || vm->instance == 0 || (vm->outage != NULL && vm->outage->cause != OUTAGE_PAUSE);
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
    if (scenario->cluster_count + scenario->standby_count == 0 && !has_version) {
        return value_unknown();
    }
    if (property->id == PAUSED) {
        return value_number(state->paused[part.index]);
    }
    const struct vm_facts *vm = &state->vms[part.index];
    sim_time open = vm->outage != NULL ? outage_length(judge, vm->outage) : 0;
    switch (property->id) {
    case AWAY:
        return value_number(open > vm->longest ? open : vm->longest);
    case AWAY_TOTAL:
        return value_number(vm->total + open);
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
    return vm->outage->began - (property->id == AWAY_TOTAL ? vm->total : 0);
}

/* ---- the row ---- */

static void *find_vm(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t index = judge_touch(state->judge, record, SCENARIO_VM);
    return index != SIM_NONE ? &state->vms[index] : NULL;
}

static void *find_group(void *context, const struct record *record)
{
    struct state *state = context;
    return &state->vms[record->values[0]];
}

static void *find_outage(void *context, const struct record *record)
{
    const struct vm_facts *vm = find_group(context, record);
    return vm->outage;
}

static const struct reading readings[] = {
    READS(snapshot_record_kinds[SNAPSHOT_STEP], take_snapshot_step),
    READS_INTO(vm_record_kinds[VM_RUNS], find_vm, take_runs),
    READS_INTO(vm_record_kinds[VM_COMPARED], find_vm, take_compared),
    READS_INTO(vm_record_kinds[VM_PAUSED], find_vm, take_paused),
    READS_INTO(vm_record_kinds[VM_GONE], find_vm, take_gone),
    READS_INTO(pc_record_kinds[PC_STOPPED], find_vm, take_gone),
    READS_INTO(pc_record_kinds[PC_HEARTBEAT], find_vm, take_heartbeat),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_WATCHDOG], take_watchdog),
    READS(net_record_kinds[NET_LINK_STATE], take_link),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(members_record_kinds[CLUSTER_SERVICE], take_service),
    READS(vms_record_kinds[VMS_RECORD_STOPS], take_host_stops),
    READS_INTO(groups_record_kinds[GROUPS_STOPS], find_group, take_stops),
    READS_INTO(groups_record_kinds[GROUPS_LEASE_EXPIRED], find_group, take_lease),
    READS_INTO(groups_record_kinds[GROUPS_OWNED], find_group, take_owned),
    READS_INTO(groups_record_kinds[GROUPS_BOOTS], find_outage, take_boots),
    READS_INTO(groups_record_kinds[GROUPS_WAITS], find_group, take_waits),
    READS_INTO(groups_record_kinds[GROUPS_OFFLINE], find_group, take_offline),
    READS(groups_record_kinds[GROUPS_HOST_PAUSED], take_host_paused),
    READS_INTO(groups_record_kinds[GROUPS_BALANCE], find_group, take_balance),
    READS_INTO(groups_record_kinds[GROUPS_BALANCED], find_group, take_balanced),
    READS_INTO(groups_record_kinds[GROUPS_MOVES], find_group, take_moves),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge,
                            .scenario = scenario,
                            .arena = arena,
                            .outages_end = &state->outages,
                            .moves_end = &state->moves,
                            .seconds_end = &state->seconds};
    state->vms = arena_alloc(arena, scenario->vm_count * sizeof *state->vms);
    state->down_since = arena_alloc(arena, scenario->link_count * sizeof *state->down_since);
    state->service_is_dead = arena_alloc(arena, scenario->node_count * sizeof(bool));
    state->is_evicted = arena_alloc(arena, scenario->node_count * sizeof(bool));
    state->paused = arena_alloc(arena, scenario->node_count * sizeof *state->paused);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        state->vms[i] =
            (struct vm_facts){.state = state, .index = i, .node = SIM_NONE, .owner = SIM_NONE};
    }
    return state;
}

const struct facts facts_groups = {
    .open = open_state,
    .readings = readings,
    .properties = {.rows = rows, .value = value_of, .since = since_of},
};
