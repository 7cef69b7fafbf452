/* checks/oracles/storage/oracle_one_coordinator.c - a volume is mounted only after its previous
 * coordinator has stopped with no request in doubt, or after the array has removed that
 * coordinator's reservation key (csv.h C1). */
#include "checks/oracles/oracle.h"
#include "cluster/members/members.h"
#include "cluster/storage/lun_keys.h"
#include "cluster/volumes/csv_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_places.h"
#include "records/run_records.h"

/* The latest mount of a volume. The oracle's state is an array of these, indexed by LUN. */
struct mount {
    int64_t epoch;
    uint32_t node;
    uint64_t key; /* The coordinator's reservation key, or 0 once none of its writes can land. */
    /* For each member, its highest key that the array has removed. */
    uint64_t removed_keys[MEMBERS_MAX];
};

/* Returns the mount state of the record's volume, or NULL for a mirror, which the oracle
 * `mirrors` judges. */
static struct mount *mount_of(const struct oracle_run *oracle, const struct record *record)
{
    struct mount *mounts = oracle->state;
    uint32_t lun =
        scenario_place(oracle->scenario, scenario_find(oracle->scenario, record->text)).lun;
    return lun != SIM_NONE ? &mounts[lun] : NULL;
}

/* Checks that the previous coordinator can no longer write to the volume, and remembers the new
 * one. */
static void take_mounted(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct volume_mounted_fields *fields = record_fields(record);
    struct mount *last = mount_of(oracle, record);
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    uint64_t key = (uint64_t)fields->key;
    if (last == NULL || key <= last->removed_keys[fence_key_member(key)]) {
        return; /* the node hung, and was fenced before it could record its mount */
    }
    oracle_check(oracle, record->time, last->key == 0,
                 "%s mounted %s while %s, its coordinator of epoch %lld, could still write to it",
                 oracle_node_name(oracle, node), record->text, oracle_node_name(oracle, last->node),
                 (long long)last->epoch);
    last->epoch = fields->epoch;
    last->node = node;
    last->key = key;
}

static void take_unmounted(void *context, const struct record *record)
{
    const struct volume_unmounted_fields *fields = record_fields(record);
    struct mount *last = mount_of(context, record);
    if (last != NULL && fields->epoch == last->epoch && fields->in_doubt == 0) {
        last->key = 0;
    }
}

static void take_key_ended(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct lun_key_ended_fields *fields = record_fields(record);
    struct mount *mounts = oracle->state;
    struct mount *last = &mounts[oracle_index(oracle, record->origin, SCENARIO_LUN)];
    uint64_t key = (uint64_t)fields->key;
    if (key == 0 || key == last->key) {
        last->key = 0;
    }
    if (fence_key_member(key) < MEMBERS_MAX && key > last->removed_keys[fence_key_member(key)]) {
        last->removed_keys[fence_key_member(key)] = key;
    }
}

static const struct reading readings[] = {
    READS(csv_record_kinds[CSV_RECORD_MOUNTED], take_mounted),
    READS(csv_record_kinds[CSV_RECORD_UNMOUNTED], take_unmounted),
    READS(run_record_kinds[RUN_LUN_KEY_ENDED], take_key_ended),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena, oracle->scenario->lun_count * sizeof(struct mount));
}

const struct oracle_row one_coordinator_oracle = {
    .name = "one-coordinator",
    .meaning = "a node mounts a shared volume only when nothing of the previous coordinator can "
               "reach it any more",
    .readings = readings,
    .open = open_state,
};
