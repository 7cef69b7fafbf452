/* checks/oracles/storage/oracle_maps.c - the block maps that nodes hold for files stay valid
 * (csv.h C2).
 *
 * The maps of a fenced node are ignored, because the node cannot use them. That includes a map
 * from a reply that was still in flight when the node was fenced. */
#include "checks/oracles/oracle.h"
#include "cluster/members/members_records.h"
#include "cluster/volumes/csv_records.h"
#include "language/hosts/scenario_clusters.h"
#include "records/power_state.h"
#include "records/run_records.h"

#define ANY_HANDLE 0

struct extent {
    struct extent *next;
    uint32_t node;
    int64_t handle, inode, sector, end;
    const char *path;
};

struct volume_maps {
    struct extent *first;
};

struct membership {
    /* The version of the newest membership record. A leader that hung may repeat an older
     * record. */
    int64_t version;
    bool is_fenced;
};

struct state {
    struct volume_maps *volumes;
    struct membership *nodes;
};

static const struct scenario_cluster *cluster_of(const struct oracle_run *oracle,
                                                 const struct record *record)
{
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    return &oracle->scenario->clusters[oracle->scenario->nodes[node].cluster];
}

static struct volume_maps *maps_of(const struct oracle_run *oracle, const struct record *record)
{
    const struct volume_mapped_fields *fields = record_fields(record);
    const struct state *state = oracle->state;
    return &state->volumes[cluster_of(oracle, record)->first_volume + fields->number];
}

/* Returns whether the extents belong to different files and overlap. */
static bool extents_conflict(const struct extent *a, const struct extent *b)
{
    return a->inode != b->inode && a->sector < b->end && b->sector < a->end;
}

/* Remembers an extent that a node has mapped, and checks that it conflicts with no other mapped
 * extent. Ignores fenced nodes. */
static void take_mapped(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct volume_mapped_fields *fields = record_fields(record);
    const struct state *state = oracle->state;
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    if (state->nodes[node].is_fenced) {
        return;
    }
    struct volume_maps *maps = maps_of(oracle, record);
    struct extent *added = arena_alloc(oracle->arena, sizeof *added);
    *added = (struct extent){.next = maps->first,
                             .node = node,
                             .handle = fields->handle,
                             .inode = fields->inode,
                             .sector = fields->sector,
                             .end = fields->sector + fields->sectors,
                             .path = arena_print(oracle->arena, "%s", record->text)};
    const struct extent *other = maps->first;
    while (other != NULL && !extents_conflict(other, added)) {
        other = other->next;
    }
    oracle_check(
        oracle, record->time, other == NULL, "%s got blocks for %s that are in a map of %s",
        oracle_node_name(oracle, added->node), added->path, other != NULL ? other->path : "");
    maps->first = added;
}

/* Checks that no node holds a map of a file whose blocks were freed. Ignores changes that a fenced
 * node reports. */
static void take_changed(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct volume_changed_fields *fields = record_fields(record);
    const struct state *state = oracle->state;
    if (fields->freed == 0 ||
        state->nodes[oracle_index(oracle, record->origin, SCENARIO_NODE)].is_fenced) {
        return;
    }
    const struct extent *held = maps_of(oracle, record)->first;
    while (held != NULL && held->inode != fields->freed) {
        held = held->next;
    }
    oracle_check(oracle, record->time, held == NULL,
                 "blocks of %s were freed while %s had a map of them", record->text,
                 held != NULL ? oracle_node_name(oracle, held->node) : "");
}

/* Removes the node's extents with this handle, or all its extents for ANY_HANDLE. */
static void remove_extents(const struct oracle_run *oracle, uint32_t node, int64_t handle)
{
    const struct state *state = oracle->state;
    for (uint32_t i = 0; i < oracle->scenario->volume_count; i++) {
        for (struct extent **link = &state->volumes[i].first; *link != NULL;) {
            if ((*link)->node == node && (handle == ANY_HANDLE || (*link)->handle == handle)) {
                *link = (*link)->next;
            } else {
                link = &(*link)->next;
            }
        }
    }
}

static void take_unmapped(void *context, const struct record *record)
{
    const struct volume_unmapped_fields *fields = record_fields(record);
    remove_extents(context, oracle_index(context, record->origin, SCENARIO_NODE), fields->handle);
}

/* Tracks whether a node is fenced, and forgets its maps if it is. */
static void take_member(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct cluster_member_fields *fields = record_fields(record);
    const struct state *state = oracle->state;
    uint32_t node = cluster_of(oracle, record)->nodes.items[fields->member].index;
    if (fields->version < state->nodes[node].version) {
        return;
    }
    state->nodes[node] = (struct membership){fields->version, fields->state >= PHASE_FENCED};
    if (state->nodes[node].is_fenced) {
        remove_extents(oracle, node, ANY_HANDLE);
    }
}

static void take_machine(void *context, const struct record *record)
{
    if (power_state_of(record) == POWER_STATE_OFF) {
        remove_extents(context, oracle_index(context, record->origin, SCENARIO_NODE), ANY_HANDLE);
    }
}

static const struct reading readings[] = {
    READS(csv_record_kinds[CSV_RECORD_MAPPED], take_mapped),
    READS(csv_record_kinds[CSV_RECORD_UNMAPPED], take_unmapped),
    READS(csv_record_kinds[CSV_RECORD_CHANGED], take_changed),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->volumes = arena_alloc(oracle->arena, scenario->volume_count * sizeof *state->volumes);
    state->nodes = arena_alloc(oracle->arena, scenario->node_count * sizeof *state->nodes);
    return state;
}

const struct oracle_row maps_oracle = {
    .name = "maps",
    .meaning = "blocks of a shared volume that a node may use for one file are neither freed nor "
               "handed out for another",
    .readings = readings,
    .open = open_state,
};
