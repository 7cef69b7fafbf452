/* checks/oracles/cluster/oracle_leases.c - a lease that the leader declares expired has really ended.
 *
 * Regular renewals are not recorded, so the end of a lease is taken from the record in which the
 * node loses quorum. That record may come before or after the leader's record of the expiry. */
#include "checks/oracles/trackers/clusters.h"

#include "checks/oracles/trackers/settling.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/scenario_timeline.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "sim/basics.h"

#define PPB_PER_PPM 1000

/* The lease of one node. The oracle's state is an array of these, indexed by node. */
struct lease_history {
    /* The node's last incarnation that held a lease, and the last declared expired. */
    int64_t held_incarnation, expired_incarnation;
    sim_time held_until; /* The lease was held at least until then. */
    sim_time expired_at, thawed_at;
    bool holds_lease, is_frozen;
    bool may_be_stuck; /* A fault has delayed the node's calls. */
    struct cluster_origin origin;
    uint32_t expired_by; /* The leader node that declared the lease expired. */
    /* Until when the node's clock was slower or faster than `clock-error` allows; 0 if never. */
    sim_time slow_until, fast_until;
};

static struct lease_history *history_of(const struct oracle_run *oracle, uint32_t node)
{
    return (struct lease_history *)oracle->state + node;
}

/* Returns the updated end of a period of excessive drift, which is SIM_NEVER while the drift
 * lasts. */
static sim_time drift_end(sim_time previous_end, bool is_drifting, sim_time now)
{
    if (is_drifting) {
        return SIM_NEVER;
    }
    return previous_end == SIM_NEVER ? now : previous_end;
}

/* Tracks until when a cluster node's clock ran slower or faster than the cluster's clock error
 * allows. */
static void note_drift(const struct oracle_run *oracle, uint32_t node, int64_t drift_ppb,
                       sim_time now)
{
    uint32_t cluster = node != SIM_NONE ? oracle->scenario->nodes[node].cluster : SIM_NONE;
    if (cluster != SIM_NONE) {
        struct lease_history *history = history_of(oracle, node);
        int64_t error_ppb = oracle->scenario->clusters[cluster].clock_error_ppb;
        history->slow_until = drift_end(history->slow_until, drift_ppb < -error_ppb, now);
        history->fast_until = drift_end(history->fast_until, drift_ppb > error_ppb, now);
    }
}

/* Returns whether the holder's clock was too slow, or the leader's too fast, during the expired
 * lease. Looking back two lease times suffices, since no clock runs at less than half speed. */
static bool has_drifted(const struct oracle_run *oracle, const struct scenario_cluster *cluster,
                        const struct lease_history *history)
{
    const struct lease_history *leader = history_of(oracle, history->expired_by);
    sim_time lease_ns = cluster_detection_ns(cluster) + cluster->isolation_ns;
    return max_i64(history->slow_until, leader->fast_until) >
           max_i64(history->expired_at - (CLOCK_FACTOR_MAX * lease_ns), 0);
}

/* Checks that the node's lease ended no later than it was declared expired. */
static void judge_expiry(struct oracle_run *oracle, const struct cluster_origin *from,
                         uint32_t node, sim_time now)
{
    const struct lease_history *history = history_of(oracle, node);
    if (history->held_incarnation == history->expired_incarnation &&
        !oracle_passes(oracle, history->held_until <= history->expired_at) &&
        !oracle_skip_if(oracle, SKIP_CLOCK_DRIFT, has_drifted(oracle, from->cluster, history))) {
        oracle_check(oracle, now, false,
                     "%s: %s still held its lease when the leader declared it expired",
                     from->cluster->name, oracle_node_name(oracle, node));
    }
}

/* Returns an upper bound on the true length of a duration that a slow clock may have measured.
 * It adds twice `clock-error`, rounded up. One ppm is one nanosecond in each millisecond. */
static sim_time longest_true_duration(const struct scenario_cluster *cluster, sim_time measured_ns)
{
    int64_t measured_ms = (measured_ns / SIM_MS) + 1;
    int64_t error_ppm = (2 * cluster->clock_error_ppb / PPB_PER_PPM) + 1;
    return measured_ns + (measured_ms * error_ppm);
}

/* Notes that a node has gained or lost its lease, and checks that it did not hold the lease after
 * it was declared expired. */
static void take_quorum(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct cluster_quorum_fields *fields = record_fields(record);
    struct cluster_origin from;
    if (!clusters_origin(oracle, record, &from)) {
        return;
    }
    struct lease_history *history = history_of(oracle, from.node);
    sim_time late = longest_true_duration(from.cluster, fields->late);
    history->origin = from;
    history->holds_lease = fields->has != 0;
    history->held_incarnation = fields->incarnation;
    history->held_until = record->time - late;
    judge_expiry(oracle, &from, from.node, record->time);
}

/* Notes and checks the first report that an incarnation's lease has expired. */
static void take_member(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct cluster_member_fields *fields = record_fields(record);
    struct cluster_origin from;
    if (!clusters_origin(oracle, record, &from) || fields->state != PHASE_EXPIRED) {
        return;
    }
    uint32_t node = from.cluster->nodes.items[fields->member].index;
    struct lease_history *history = history_of(oracle, node);
    if (fields->incarnation > history->expired_incarnation) {
        history->expired_incarnation = fields->incarnation;
        history->expired_at = record->time;
        history->expired_by = from.node;
        judge_expiry(oracle, &from, node, record->time);
    }
}

/* Checks a node that has not reported the loss of its lease. A running node notices the loss
 * within a heartbeat unless a call blocks it, so it held the lease until at least a heartbeat
 * ago. */
static void judge_holder(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    struct lease_history *history = history_of(oracle, node);
    if (history->holds_lease && !history->is_frozen && !history->may_be_stuck &&
        now > history->thawed_at + history->origin.cluster->heartbeat.interval_ns) {
        history->held_until = now - history->origin.cluster->heartbeat.interval_ns;
        judge_expiry(oracle, &history->origin, node, now);
    }
}

/* Checks a node's lease up to a change of its power state, and then notes the change. A node that
 * is off holds no lease. */
static void take_machine(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    if (node != SIM_NONE) {
        struct lease_history *history = history_of(oracle, node);
        judge_holder(oracle, node, record->time);
        if (power_state_of(record) == POWER_STATE_OFF) {
            history->holds_lease = false;
        }
        history->is_frozen = power_state_of(record) == POWER_STATE_FROZEN;
        history->thawed_at = record->time;
    }
}

/* Marks the nodes whose calls a fault delays. */
static void take_fault(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct fault_starts_fields *fields = record_fields(record);
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    if (item == SIM_NONE ||
        (fields->kind != FAULT_CALL_HANGS && fields->kind != FAULT_STORE_LATENCY)) {
        return;
    }
    const struct scenario_parts *machines = &oracle->scenario->timeline[item].action.fault.machines;
    for (uint32_t i = 0; i < machines->count; i++) {
        if (machines->items[i].kind == SCENARIO_NODE) {
            history_of(oracle, machines->items[i].index)->may_be_stuck = true;
        }
    }
}

static void take_clock(void *context, const struct record *record)
{
    const struct clock_changed_fields *fields = record_fields(record);
    note_drift(context, oracle_index(context, record->origin, SCENARIO_NODE), fields->drift_ppb,
               record->time);
}

static void finish(struct oracle_run *oracle, sim_time now)
{
    for (uint32_t node = 0; node < oracle->scenario->node_count; node++) {
        judge_holder(oracle, node, now);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    oracle->state =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof(struct lease_history));
    for (uint32_t i = 0; i < oracle->scenario->node_count; i++) {
        note_drift(oracle, i, oracle->scenario->nodes[i].clock.drift_ppb, 0);
    }
    return oracle->state;
}

static const struct reading readings[] = {
    READS(members_record_kinds[CLUSTER_QUORUM], take_quorum),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault),
    READS(run_record_kinds[RUN_CLOCK], take_clock),
    {0},
};

const struct oracle_row leases_oracle = {
    .name = "leases",
    .meaning = "while clocks stay within `clock-error`, no node has quorum after its lease was "
               "declared expired",
    .readings = readings,
    .open = open_state,
    .finish = finish,
};
