/* checks/oracles/cluster/oracle_one_view.c - a cluster becomes whole again when its faults are over.
 *
 * A cluster is whole if all members have quorum, receive each other's heartbeats and agree on
 * the leader. The run is settled while no fault is active, all machines run, no VM migrates and
 * no action starts. Other traffic can also crowd out heartbeats, so it is enough that the
 * cluster is whole at one moment after the run has settled. A node under `prevent-quorum` must
 * join a running cluster, but need not form one. */
#include "checks/oracles/trackers/clusters.h"

#include "checks/oracles/trackers/settling.h"
#include "cluster/migration/migration_records.h"
#include "language/hosts/scenario_clusters.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "sim/basics.h"

#include <string.h>

/* The extra time for iSCSI sessions to recover, which fencing and a disk witness depend on. */
#define STORAGE_RECOVERY_NS (30 * SIM_S)
/* The time that a cluster has to become whole, in multiples of its detection and isolation
 * time. A higher value tolerates slower recovery, but fewer periods are long enough to judge. */
#define REJOIN_TIMEOUTS 3

struct membership {
    member_set expected, with_quorum, only_joining;
    member_set views[MEMBERS_MAX];
    uint64_t unbound[MEMBERS_MAX]; /* sets of networks */
    int64_t leaders[MEMBERS_MAX], versions[MEMBERS_MAX];
    sim_time whole_at; /* When the cluster was last whole; 0 if never. */
    /* The latest deadline that earlier settings gave, since their leases may outlast a change. */
    sim_time earlier_deadline;
};

struct state {
    struct membership *clusters;
    int64_t *migrations; /* The number of migrations in progress, by source node. */
    int64_t migration_total;
    sim_time settled_since;
};

/* Returns a member that lacks quorum, misses another member or follows a different leader.
 * Returns SIM_NONE if the cluster is whole. */
static uint32_t find_unjoined_member(const struct membership *membership)
{
    for (member_set remaining = membership->expected; remaining != 0; remaining &= remaining - 1) {
        uint32_t i = member_set_first(remaining);
        if (!member_set_has(membership->with_quorum, i) ||
            (membership->expected & ~membership->views[i]) != 0 ||
            membership->leaders[i] != membership->leaders[member_set_first(membership->expected)]) {
            return i;
        }
    }
    return SIM_NONE;
}

/* Sets `whole_at` to `now` if the cluster is whole. */
static void note_if_whole(struct membership *membership, sim_time now)
{
    if (membership->expected != 0 && find_unjoined_member(membership) == SIM_NONE) {
        membership->whole_at = now;
    }
}

/* Returns whether the cluster is required to become whole. It is not if it never was whole, if
 * `prevent-quorum` may keep it from forming, or if a member does not use one of its networks. */
static bool must_become_whole(const struct membership *membership)
{
    static const uint64_t all_bound[MEMBERS_MAX];
    bool is_prevented =
        membership->with_quorum == 0 && (membership->only_joining & membership->expected) != 0;
    return membership->whole_at != 0 && !is_prevented &&
           memcmp(membership->unbound, all_bound, sizeof all_bound) == 0;
}

/* Returns the time that a cluster has to become whole with its present settings. */
static sim_time time_limit(const struct scenario *scenario, const struct scenario_cluster *cluster)
{
    return (REJOIN_TIMEOUTS * (cluster_detection_ns(cluster) + cluster->node_isolation_ns)) +
           (scenario->lun_count > 0 ? STORAGE_RECOVERY_NS : 0);
}

/* Ends the current settled period, if any. If it lasted long enough, checks that each cluster
 * has become whole. */
static void end_settled_period(struct oracle_run *oracle, sim_time now)
{
    struct state *state = oracle->state;
    bool is_settled = state->migration_total == 0 && settling_has_healed(settling_of(oracle));
    state->settled_since = max_i64(state->settled_since, settling_of(oracle)->faulted_at);
    for (uint32_t i = 0; i < oracle->scenario->cluster_count && is_settled; i++) {
        const struct scenario_cluster *cluster = &oracle->scenario->clusters[i];
        struct membership *membership = &state->clusters[i];
        sim_time detection_ns = cluster_detection_ns(cluster);
        sim_time limit_ns = time_limit(oracle->scenario, cluster);
        note_if_whole(membership, now);
        if (now - state->settled_since < limit_ns || now < membership->earlier_deadline ||
            !must_become_whole(membership)) {
            continue;
        }
        uint32_t member = find_unjoined_member(membership);
        oracle_check(
            oracle, now,
            member == SIM_NONE || membership->whole_at > state->settled_since + detection_ns,
            "%s: %s has not joined the other nodes again, although all faults are long over",
            cluster->name,
            member == SIM_NONE ? "" : oracle_node_name(oracle, cluster->nodes.items[member].index));
    }
    state->settled_since = now;
}

/* Returns the state of the cluster from which the record comes, or NULL, and sets `member` to
 * the writer. It updates `whole_at` first, since the record is about to change the state. */
static struct membership *membership_of(struct oracle_run *oracle, const struct record *record,
                                        uint32_t *member)
{
    struct state *state = oracle->state;
    struct cluster_origin from;
    if (!clusters_origin(oracle, record, &from)) {
        return NULL;
    }
    *member = from.member;
    note_if_whole(&state->clusters[from.index], record->time);
    return &state->clusters[from.index];
}

static void assign_element(uint64_t *set, uint32_t element, bool is_present)
{
    *set = is_present ? *set | member_set_of(element) : *set & ~member_set_of(element);
}

/* Ends the settled period, and notes the deadlines before the action can change any setting. */
static void take_action(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct state *state = oracle->state;
    end_settled_period(oracle, record->time);
    for (uint32_t i = 0; i < oracle->scenario->cluster_count; i++) {
        const sim_time limit_ns = time_limit(oracle->scenario, &oracle->scenario->clusters[i]);
        struct membership *membership = &state->clusters[i];
        membership->earlier_deadline =
            max_i64(membership->earlier_deadline, record->time + limit_ns);
    }
}

/* Ends the settled period, and adds `change` to the migration count of the record's node. The
 * count does not fall below 0. */
static void count_migrations(struct oracle_run *oracle, const struct record *record, int64_t change)
{
    struct state *state = oracle->state;
    int64_t *count = &state->migrations[oracle_index(oracle, record->origin, SCENARIO_NODE)];
    change = max_i64(change, -*count);
    end_settled_period(oracle, record->time);
    *count += change;
    state->migration_total += change;
}

static void take_migration_ordered(void *context, const struct record *record)
{
    count_migrations(context, record, 1);
}

static void take_migration_ended(void *context, const struct record *record)
{
    count_migrations(context, record, -1);
}

/* Resets the migration count of a node that has rebooted, since the node has lost its
 * migrations. */
static void take_started(void *context, const struct record *record)
{
    count_migrations(context, record, -INT32_MAX);
}

/* Ends the settled period when the power state of a machine other than a VM changes. A member that
 * is switched off neither has quorum nor is joining. */
static void take_machine(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    if (oracle_part(oracle, record->origin).kind != SCENARIO_VM) {
        end_settled_period(oracle, record->time);
    }
    uint32_t member = 0;
    struct membership *membership = membership_of(oracle, record, &member);
    if (membership != NULL && power_state_of(record) == POWER_STATE_OFF) {
        assign_element(&membership->with_quorum, member, false);
        assign_element(&membership->only_joining, member, false);
    }
}

static void take_service(void *context, const struct record *record)
{
    const struct cluster_service_fields *fields = record_fields(record);
    uint32_t member = 0;
    struct membership *membership = membership_of(context, record, &member);
    if (membership != NULL) {
        assign_element(&membership->only_joining, member, fields->only_joins != 0);
    }
}

static void take_quorum(void *context, const struct record *record)
{
    const struct cluster_quorum_fields *fields = record_fields(record);
    uint32_t member = 0;
    struct membership *membership = membership_of(context, record, &member);
    if (membership != NULL) {
        assign_element(&membership->with_quorum, member, fields->has != 0);
    }
}

static void take_view(void *context, const struct record *record)
{
    const struct cluster_view_fields *fields = record_fields(record);
    uint32_t member = 0;
    struct membership *membership = membership_of(context, record, &member);
    if (membership != NULL) {
        membership->views[member] = (member_set)fields->members;
    }
}

static void take_leader(void *context, const struct record *record)
{
    const struct cluster_leader_fields *fields = record_fields(record);
    uint32_t member = 0;
    struct membership *membership = membership_of(context, record, &member);
    if (membership != NULL) {
        membership->leaders[member] = fields->member;
    }
}

/* Tracks the networks that have a role in the cluster but that a member does not use. */
static void take_network(void *context, const struct record *record)
{
    const struct cluster_network_fields *fields = record_fields(record);
    uint32_t member = 0;
    struct membership *membership = membership_of(context, record, &member);
    if (membership != NULL) {
        assign_element(&membership->unbound[member], (uint32_t)fields->network,
                       fields->role != 0 && fields->used == 0);
    }
}

/* Updates whether a member is expected to rejoin the cluster, unless the record is outdated. */
static void take_member(void *context, const struct record *record)
{
    const struct cluster_member_fields *fields = record_fields(record);
    uint32_t member = 0;
    struct membership *membership = membership_of(context, record, &member);
    if (membership != NULL && fields->version > membership->versions[fields->member]) {
        int64_t phase = fields->state;
        membership->versions[fields->member] = fields->version;
        assign_element(&membership->expected, (uint32_t)fields->member,
                       phase < PHASE_QUARANTINED && fields->reason != OUT_EVICTED);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->clusters =
        arena_alloc(oracle->arena, oracle->scenario->cluster_count * sizeof *state->clusters);
    state->migrations =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof *state->migrations);
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_action),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(migration_record_kinds[MIGRATION_ORDERED], take_migration_ordered),
    READS_INTO(migration_record_kinds[MIGRATION_ENDED], oracle_skip_reported, take_migration_ended),
    READS(members_record_kinds[CLUSTER_STARTED], take_started),
    READS(members_record_kinds[CLUSTER_QUORUM], take_quorum),
    READS(members_record_kinds[CLUSTER_SERVICE], take_service),
    READS(members_record_kinds[CLUSTER_VIEW], take_view),
    READS(members_record_kinds[CLUSTER_LEADER], take_leader),
    READS(members_record_kinds[CLUSTER_NETWORK], take_network),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    {0},
};

const struct oracle_row one_view_oracle = {
    .name = "one-view",
    .meaning = "soon after all faults are over, the members of a cluster hear each other, have "
               "quorum and follow one leader",
    .readings = readings,
    .open = open_state,
    .finish = end_settled_period,
};
