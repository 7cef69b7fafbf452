/* testbed/oracles/cluster/oracle_one_view.c - a cluster becomes whole again when its faults are over.
 *
 * Whole means that all members have quorum, hear each other and know the same leader. The run is
 * calm while no fault lasts, all machines run, no VM migrates and no action starts. Other traffic
 * may drown heartbeats, too, so it is enough that the cluster is whole once after it has settled.
 * A node under `prevent-quorum` has to join a cluster that runs, but not to form one. */
#include "testbed/oracles/trackers/clusters.h"

#include "cluster/migration/migration_records.h"
#include "nic/link/nic.h"
#include "nic/net_records.h"
#include "testbed/language/rules/fault_rules.h"
#include "testbed/language/run_records.h"
#include "words/power_state.h"

#include <string.h>

/* For iSCSI sessions to recover, which fencing and a disk witness need. */
#define STORAGE_RECOVERY_NS (30 * SIM_S)
/* Neighbours keep a claimed address until their ARP entry ages. */
#define WRONG_ADDRESS_NS (60 * SIM_S)

struct picture {
    uint32_t expected, with_quorum, only_joining; /* sets of members */
    uint32_t views[RAFT_NODES_MAX], unbound[RAFT_NODES_MAX];
    int64_t leaders[RAFT_NODES_MAX], versions[RAFT_NODES_MAX];
    sim_time whole_at; /* the last time that it was; 0: never */
};

struct state {
    struct picture *clusters;
    bool *stopped[SCENARIO_PART_KINDS];
    int64_t *migrations; /* by their source node */
    int64_t troubles;
    sim_time calm_since;
};

/* A member that is not in step with the others; SIM_NONE if the cluster is whole. */
static uint32_t straggler(const struct picture *picture)
{
    for (uint32_t left = picture->expected; left != 0; left &= left - 1) {
        uint32_t i = (uint32_t)__builtin_ctz(left);
        if (!set_has(picture->with_quorum, i) || (picture->expected & ~picture->views[i]) != 0 ||
            picture->leaders[i] != picture->leaders[__builtin_ctz(picture->expected)]) {
            return i;
        }
    }
    return SIM_NONE;
}

static void look(struct picture *picture, sim_time now)
{
    if (picture->expected != 0 && straggler(picture) == SIM_NONE) {
        picture->whole_at = now;
    }
}

static void disturb_until(struct state *state, sim_time time)
{
    state->calm_since = time > state->calm_since ? time : state->calm_since;
}

/* Judges the calm time that ends now, if there is one. */
static void end_calm(struct oracle_run *oracle, sim_time now)
{
    static const uint32_t all_bound[RAFT_NODES_MAX];
    struct state *state = oracle->state;
    for (uint32_t i = 0; i < oracle->scenario->cluster_count && state->troubles == 0; i++) {
        const struct scenario_cluster *cluster = &oracle->scenario->clusters[i];
        struct picture *picture = &state->clusters[i];
        sim_time silence_ns =
            cluster->heartbeat.interval_ns * (cluster->heartbeat.lease_threshold + 1);
        sim_time bound_ns = 3 * (silence_ns + cluster->node_isolation_ns) +
                            (oracle->scenario->lun_count > 0 ? STORAGE_RECOVERY_NS : 0);
        look(picture, now);
        if (now - state->calm_since < bound_ns || picture->whole_at == 0 ||
            (picture->with_quorum == 0 && (picture->only_joining & picture->expected) != 0) ||
            !clusters_clocks_hold(oracle, i) ||
            memcmp(picture->unbound, all_bound, sizeof all_bound) != 0) {
            continue;
        }
        uint32_t member = straggler(picture);
        oracle_check(
            oracle, now, member == SIM_NONE || picture->whole_at > state->calm_since + silence_ns,
            "%s: %s has not joined the other nodes again, although all faults are long over",
            cluster->name,
            member == SIM_NONE ? "" : oracle_node_name(oracle, cluster->nodes.items[member].index));
    }
    disturb_until(state, now);
}

/* The picture that the record is about to change, or NULL. */
static struct picture *picture_of(struct oracle_run *oracle, const struct record *record,
                                  uint32_t *member)
{
    struct state *state = oracle->state;
    struct cluster_origin from;
    if (!clusters_origin(oracle, record, &from)) {
        return NULL;
    }
    *member = from.member;
    look(&state->clusters[from.index], record->time);
    return &state->clusters[from.index];
}

static void put(uint32_t *set, uint32_t element, bool present)
{
    *set = present ? *set | set_of(element) : *set & ~set_of(element);
}

static void take_action(void *context, const struct record *record)
{
    end_calm(context, record->time);
}

static void count_fault(struct oracle_run *oracle, const struct record *record, int64_t change)
{
    const struct fault_starts_fields *said = record_fields(record);
    struct state *state = oracle->state;
    int64_t kind = said->kind;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    end_calm(oracle, record->time);
    if (item == SIM_NONE) {
        return;
    }
    /* A machine's own records tell when it runs again; a switch has none. */
    const struct scenario_fault *fault = &oracle->scenario->timeline[item].action.fault;
    bool of_power = fault_kind_is((uint32_t)kind, FAULT_OF_POWER);
    if (of_power ? fault->machines.count == 0 : (fault_table[kind].ways & FAULT_LASTS) != 0) {
        state->troubles += change;
    }
    if (change < 0) {
        disturb_until(state, record->time + fault_latency(fault));
    }
    if (change < 0 && kind == FAULT_CLAIMS) {
        disturb_until(state, record->time + WRONG_ADDRESS_NS);
    }
}

static void take_fault_starts(void *context, const struct record *record)
{
    count_fault(context, record, 1);
}

static void take_fault_stops(void *context, const struct record *record)
{
    count_fault(context, record, -1);
}

static void count_migrations(struct oracle_run *oracle, const struct record *record, int64_t change)
{
    struct state *state = oracle->state;
    int64_t *count = &state->migrations[oracle_index(oracle, record->origin, SCENARIO_NODE)];
    change = change < -*count ? -*count : change;
    end_calm(oracle, record->time);
    *count += change;
    state->troubles += change;
}

static void take_migration_ordered(void *context, const struct record *record)
{
    count_migrations(context, record, 1);
}

static void take_migration_ended(void *context, const struct record *record)
{
    count_migrations(context, record, -1);
}

/* A node that has rebooted has forgotten its migrations. */
static void take_started(void *context, const struct record *record)
{
    count_migrations(context, record, -INT32_MAX);
}

/* A NIC that an administrator has unbound is as bad as a fault, for as long as it loses frames. */
static void take_frame_lost(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    if (record_says(record, NIC_UNBOUND_TEXT)) {
        disturb_until(state, record->time);
    }
}

static void take_machine(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    struct scenario_part part = oracle_part(oracle, record->origin);
    if (state->stopped[part.kind] == NULL) {
        return;
    }
    bool off = power_state_of(record) == POWER_STATE_OFF;
    bool stopped = off || power_state_of(record) == POWER_STATE_FROZEN;
    end_calm(oracle, record->time);
    state->troubles += stopped - state->stopped[part.kind][part.index];
    state->stopped[part.kind][part.index] = stopped;
    uint32_t member = 0;
    struct picture *picture = picture_of(oracle, record, &member);
    if (picture != NULL && off) {
        put(&picture->with_quorum, member, false);
        put(&picture->only_joining, member, false);
    }
}

static void take_service(void *context, const struct record *record)
{
    const struct cluster_service_fields *said = record_fields(record);
    uint32_t member = 0;
    struct picture *picture = picture_of(context, record, &member);
    if (picture != NULL) {
        put(&picture->only_joining, member, said->only_joins != 0);
    }
}

static void take_quorum(void *context, const struct record *record)
{
    const struct cluster_quorum_fields *said = record_fields(record);
    uint32_t member = 0;
    struct picture *picture = picture_of(context, record, &member);
    if (picture != NULL) {
        put(&picture->with_quorum, member, said->has != 0);
    }
}

static void take_view(void *context, const struct record *record)
{
    const struct cluster_view_fields *said = record_fields(record);
    uint32_t member = 0;
    struct picture *picture = picture_of(context, record, &member);
    if (picture != NULL) {
        picture->views[member] = (uint32_t)said->members;
    }
}

static void take_leader(void *context, const struct record *record)
{
    const struct cluster_leader_fields *said = record_fields(record);
    uint32_t member = 0;
    struct picture *picture = picture_of(context, record, &member);
    if (picture != NULL) {
        picture->leaders[member] = said->member;
    }
}

static void take_network(void *context, const struct record *record)
{
    const struct cluster_network_fields *said = record_fields(record);
    uint32_t member = 0;
    struct picture *picture = picture_of(context, record, &member);
    if (picture != NULL) {
        put(&picture->unbound[member], (uint32_t)said->network, said->role != 0 && said->used == 0);
    }
}

static void take_member(void *context, const struct record *record)
{
    const struct cluster_member_fields *said = record_fields(record);
    uint32_t member = 0;
    struct picture *picture = picture_of(context, record, &member);
    if (picture != NULL && said->version > picture->versions[said->member]) {
        int64_t phase = said->state;
        picture->versions[said->member] = said->version;
        put(&picture->expected, (uint32_t)said->member,
            phase < PHASE_QUARANTINED && said->reason != OUT_EVICTED);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    static const enum scenario_part_kind machines[] = {SCENARIO_NODE, SCENARIO_CLIENT, SCENARIO_SAN,
                                                       SCENARIO_CONTROLLER};
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->clusters =
        arena_alloc(oracle->arena, oracle->scenario->cluster_count * sizeof *state->clusters);
    state->migrations =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof *state->migrations);
    for (size_t i = 0; i < sizeof machines / sizeof machines[0]; i++) {
        state->stopped[machines[i]] = arena_alloc(
            oracle->arena, scenario_part_count(oracle->scenario, machines[i]) * sizeof(bool));
    }
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault_starts),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault_stops),
    READS(net_record_kinds[NET_FRAME_LOST], take_frame_lost),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(migration_record_kinds[MIGRATION_ORDERED], take_migration_ordered),
    READS(migration_record_kinds[MIGRATION_ENDED], take_migration_ended),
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
    .finish = end_calm,
};
