/* checks/oracles/trackers/clusters.c - tracks the assumptions of clusters: honest witnesses, no
 * forced quorum. */
#include "checks/oracles/trackers/clusters.h"

#include "checks/judge/cluster/host_pauses.h"
#include "checks/oracles/trackers/damage.h"
#include "cluster/groups/groups_records.h"
#include "language/storage/scenario_storage.h"

struct cluster_state {
    /* For each member: the generation of the last entry that it applied. A forced quorum begins a
     * new generation. */
    uint64_t generations[RAFT_NODES_MAX];
    struct host_pause *pauses; /* The pause state of each member. */
};

bool clusters_origin(const struct oracle_run *oracle, const struct record *record,
                     struct cluster_origin *out)
{
    out->node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    out->index = out->node == SIM_NONE ? SIM_NONE : oracle->scenario->nodes[out->node].cluster;
    if (out->index == SIM_NONE) {
        return false;
    }
    out->cluster = &oracle->scenario->clusters[out->index];
    out->member = scenario_member_of(out->cluster, out->node);
    const struct scenario_part witness = out->cluster->witness;
    return witness.kind != SCENARIO_LUN ||
           !damage_is_drive_corrupt(oracle, oracle->scenario->luns[witness.index]->disk);
}

bool clusters_are_forced_apart(const struct oracle_run *oracle, uint32_t node, uint32_t other)
{
    const struct cluster_state *clusters = oracle_state_of(oracle, &clusters_tracker);
    uint32_t index = oracle->scenario->nodes[node].cluster;
    if (index == SIM_NONE || index != oracle->scenario->nodes[other].cluster) {
        return false;
    }
    const struct scenario_cluster *cluster = &oracle->scenario->clusters[index];
    const uint64_t *generations = clusters[index].generations;
    return generations[scenario_member_of(cluster, node)] !=
           generations[scenario_member_of(cluster, other)];
}

/* Returns the node's pause state, or NULL for a node outside of a cluster. */
static struct host_pause *find_pause(const struct oracle_run *oracle, uint32_t node)
{
    const struct cluster_state *clusters = oracle_state_of(oracle, &clusters_tracker);
    uint32_t index = node == SIM_NONE ? SIM_NONE : oracle->scenario->nodes[node].cluster;
    if (index == SIM_NONE) {
        return NULL;
    }
    return &clusters[index].pauses[scenario_member_of(&oracle->scenario->clusters[index], node)];
}

bool clusters_is_paused(const struct oracle_run *oracle, uint32_t node)
{
    const struct host_pause *host = find_pause(oracle, node);
    return host != NULL && host->is_paused;
}

static void take_host_paused(void *context, const struct record *record)
{
    struct oracle_run *tracker = context;
    const struct group_host_paused_fields *fields = record_fields(record);
    struct scenario_part node = scenario_find(tracker->scenario, record->text);
    struct host_pause *host =
        find_pause(tracker, node.kind == SCENARIO_NODE ? node.index : SIM_NONE);
    const struct host_pause *reporter =
        find_pause(tracker, oracle_index(tracker, record->origin, SCENARIO_NODE));
    if (host != NULL && reporter != NULL) {
        host_pause_hear(host, reporter, fields->paused != 0);
    }
}

/* Records how far a member has applied the log, and in which generation. */
static void take_applied(void *context, const struct record *record)
{
    struct oracle_run *tracker = context;
    const struct cluster_applied_fields *fields = record_fields(record);
    struct cluster_state *clusters = tracker->state;
    struct cluster_origin origin;
    if (clusters_origin(tracker, record, &origin)) {
        clusters[origin.index].generations[origin.member] =
            raft_generation((uint64_t)fields->index);
    }
    if (origin.index != SIM_NONE) {
        clusters[origin.index].pauses[origin.member].applied = (uint64_t)fields->index;
    }
}

static void *open_state(struct oracle_run *tracker)
{
    const struct scenario *scenario = tracker->scenario;
    struct cluster_state *clusters =
        arena_alloc(tracker->arena, scenario->cluster_count * sizeof *clusters);
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        clusters[i].pauses = arena_alloc(tracker->arena, scenario->clusters[i].nodes.count *
                                                             sizeof *clusters[i].pauses);
        for (uint32_t k = 0; k < scenario->clusters[i].nodes.count; k++) {
            const uint32_t node = scenario->clusters[i].nodes.items[k].index;
            clusters[i].pauses[k].is_paused = scenario->nodes[node].state == SCENARIO_NODE_PAUSED;
        }
    }
    return clusters;
}

static const struct reading readings[] = {
    READS(members_record_kinds[CLUSTER_APPLIED], take_applied),
    READS(groups_record_kinds[GROUPS_HOST_PAUSED], take_host_paused),
    {0},
};

const struct oracle_row clusters_tracker = {.readings = readings, .open = open_state};
