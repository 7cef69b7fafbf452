/* checks/oracles/promises/postconditions_volumes.c - the part of the oracle `orders` that judges how shared
 * volumes change their coordinators. All but H3 hold only while no fault is recent.
 *
 *  H1. When a drain succeeds, its node has no volume mounted that it had when the drain began.
 *  H2. A node that leaves alone and in order has no volume mounted that another member could take.
 *  H3. From one coordinator to the next, at least the volume's `mount-time` passes.
 *  H4. After a clean unmount of a node that stays, so does its `unmount-time`. */
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/settling.h"
#include "cluster/members/members_records.h"
#include "cluster/volumes/csv_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/action.h"
#include "records/action_end.h"
#include "records/run_records.h"

struct volume {
    int64_t epoch;
    uint32_t node; /* The coordinator of that epoch. */
    bool is_mounted, was_clean;
    sim_time changed_at;   /* When that coordinator mounted or unmounted the volume. */
    member_set reached_by; /* A bit for each member that has last reported a path of its own. */
};

struct state {
    struct volume *volumes;
    sim_time *started_at; /* By item. */
    bool *is_up;          /* By node: it is a member, and not in quarantine. */
    uint32_t departures;  /* The shutdowns, patches and evictions in progress. */
};

static bool is_undisturbed(const struct oracle_run *oracle, sim_time now)
{
    const struct settling *settling = settling_of(oracle);
    return settling->faults + settling->stopped == 0 &&
           settling->disturbed_at < now - IMPACT_GRACE_NS;
}

/* Returns the cluster of the node that wrote the record. */
static const struct scenario_cluster *cluster_of(const struct oracle_run *oracle,
                                                 const struct record *record)
{
    const uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    return &oracle->scenario->clusters[oracle->scenario->nodes[node].cluster];
}

static struct volume *volume_of(const struct oracle_run *oracle, const struct record *record,
                                int64_t number)
{
    const struct state *state = oracle->state;
    return &state->volumes[cluster_of(oracle, record)->first_volume + number];
}

/* ---- mounts (H3, H4) ---- */

static void take_mounted(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct state *state = oracle->state;
    const struct volume_mounted_fields *fields = record_fields(record);
    const struct scenario_volume *keys = &cluster_of(oracle, record)->volumes[fields->number];
    struct volume *volume = volume_of(oracle, record, fields->number);
    const uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    if (fields->epoch <= volume->epoch) {
        return;
    }
    const bool is_orderly = volume->was_clean && volume->node != node && state->departures == 0 &&
                            fields->epoch == volume->epoch + 1 &&
                            fields->fence < keys->unmount_ns + SIM_S &&
                            is_undisturbed(oracle, record->time);
    const sim_time took_ns = is_orderly ? record->time - volume->changed_at : fields->mount;
    const sim_time least_ns = is_orderly ? scenario_volume_change_ns(keys) : keys->mount_ns;
    if (volume->epoch > 0 && least_ns > 0) {
        oracle_check(oracle, record->time, took_ns * CLOCK_FACTOR_MAX >= least_ns,
                     "%s mounted %s sooner than `unmount-time` and `mount-time` allow",
                     oracle_node_name(oracle, node), keys->name);
    }
    *volume = (struct volume){.epoch = fields->epoch,
                              .node = node,
                              .is_mounted = true,
                              .changed_at = record->time,
                              .reached_by = volume->reached_by};
}

static void take_unmounted(void *context, const struct record *record)
{
    const struct volume_unmounted_fields *fields = record_fields(record);
    struct volume *volume = volume_of(context, record, fields->number);
    if (fields->epoch == volume->epoch) {
        volume->is_mounted = false;
        volume->was_clean = fields->clean != 0;
        volume->changed_at = record->time;
    }
}

/* ---- drains (H1) ---- */

static bool is_departure(const struct scenario_item *item)
{
    return item->kind == SCENARIO_SHUT_DOWN || item->kind == SCENARIO_PATCH ||
           item->kind == SCENARIO_EVICT;
}

static void take_start(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item != NULL) {
        state->started_at[item - oracle->scenario->timeline] = record->time;
        state->departures += is_departure(item);
    }
}

static void take_end(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item == NULL) {
        return;
    }
    state->departures -= is_departure(item) && state->departures > 0;
    if (item->kind != SCENARIO_DRAIN || !action_end_is_success(record) ||
        !state->is_up[item->action.drain.node] || !is_undisturbed(oracle, record->time)) {
        return;
    }
    for (uint32_t i = 0; i < oracle->scenario->volume_count; i++) {
        const struct volume *volume = &state->volumes[i];
        if (volume->is_mounted && volume->node == item->action.drain.node &&
            volume->changed_at < state->started_at[item - oracle->scenario->timeline]) {
            oracle_check(oracle, record->time, false,
                         "the drain '%s' reported success, but %s still coordinates %s", item->name,
                         oracle_node_name(oracle, volume->node),
                         oracle->scenario->volumes[i]->name);
        }
    }
}

/* ---- shutdowns and evictions (H2) ---- */

static void take_access(void *context, const struct record *record)
{
    const struct volume_access_fields *fields = record_fields(record);
    struct volume *volume = volume_of(context, record, fields->number);
    const uint32_t node = oracle_index(context, record->origin, SCENARIO_NODE);
    const member_set bit = member_set_of(scenario_member_of(cluster_of(context, record), node));
    const bool reaches = fields->state == CSV_DIRECT ||
                         (fields->state == CSV_REDIRECTED && fields->reason != CSV_NO_PATH);
    volume->reached_by = reaches ? volume->reached_by | bit : volume->reached_by & ~bit;
}

/* Checks that a node which has just left has kept no volume that another member could take. */
static void judge_departure(struct oracle_run *oracle, const struct scenario_cluster *cluster,
                            uint32_t node, sim_time now)
{
    const struct state *state = oracle->state;
    member_set members = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        members |= (member_set)state->is_up[cluster->nodes.items[i].index] << i;
    }
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct volume *volume = &state->volumes[cluster->first_volume + i];
        if (volume->is_mounted && volume->node == node && (volume->reached_by & members) != 0) {
            oracle_check(oracle, now, false, "%s left its cluster without handing over %s",
                         oracle_node_name(oracle, node), cluster->volumes[i].name);
        }
    }
}

static void take_member(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct state *state = oracle->state;
    const struct cluster_member_fields *fields = record_fields(record);
    const struct scenario_cluster *cluster = cluster_of(oracle, record);
    const uint32_t node = cluster->nodes.items[fields->member].index;
    const bool leaves = state->is_up[node] && fields->state != PHASE_UP &&
                        (fields->reason == OUT_LEFT || fields->reason == OUT_EVICTED);
    state->is_up[node] = fields->state == PHASE_UP && fields->reason != OUT_UNRELIABLE;
    if (leaves && state->departures == 1 && is_undisturbed(oracle, record->time)) {
        judge_departure(oracle, cluster, node, record->time);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->volumes = arena_alloc(oracle->arena, scenario->volume_count * sizeof *state->volumes);
    state->started_at =
        arena_alloc(oracle->arena, scenario_item_capacity(scenario) * sizeof *state->started_at);
    state->is_up = arena_alloc(oracle->arena, scenario->node_count * sizeof *state->is_up);
    return state;
}

static const struct reading readings[] = {
    READS(csv_record_kinds[CSV_RECORD_MOUNTED], take_mounted),
    READS(csv_record_kinds[CSV_RECORD_UNMOUNTED], take_unmounted),
    READS(csv_record_kinds[CSV_RECORD_ACCESS], take_access),
    READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_end),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    {0},
};

const struct oracle_row postconditions_volumes_tracker = {
    .part_of = &orders_oracle, .readings = readings, .open = open_state};
