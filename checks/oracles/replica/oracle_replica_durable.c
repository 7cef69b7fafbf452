/* checks/oracles/replica/oracle_replica_durable.c - what a replica has acknowledged survives its crash. */
#include "checks/oracles/replica/replica_checks.h"
#include "checks/oracles/trackers/damage.h"
#include "cluster/replica/replica_records.h"
#include "language/storage/scenario_replica.h"
#include "sim/basics.h"

/* The last cuts that one site has received and merged for one VM. */
struct cuts {
    int64_t received, merged;
    bool is_acknowledged; /* The site has acknowledged `received`, and no order has undone that. */
};

static struct cuts *cuts_of(const struct oracle_run *oracle, const struct record *record)
{
    const struct replica_received_fields *fields = record_fields(record);
    return (struct cuts *)oracle->state + fields->vm * REPLICA_SITES_MAX + fields->site;
}

/* Marks the replica's cut as acknowledged when it is received. A rollback, failover, takeover or
 * import clears the mark. */
static void take_step(void *context, const struct record *record)
{
    static const char *const undoing_steps[] = {REPLICA_STEP_ROLL_BACK, REPLICA_STEP_FAIL_OVER,
                                                REPLICA_STEP_TAKE_OVER, REPLICA_STEP_IMPORT};
    struct cuts *cuts = cuts_of(context, record);
    if (record_says(record, REPLICA_STEP_RECEIVED)) {
        cuts->is_acknowledged = true;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(undoing_steps); i++) {
        if (record_says(record, undoing_steps[i])) {
            cuts->is_acknowledged = false;
        }
    }
}

static void take_merged(void *context, const struct record *record)
{
    const struct replica_merged_fields *fields = record_fields(record);
    cuts_of(context, record)->merged = fields->cut;
}

/* Checks that a replica does not give up an acknowledged cut. A replica that finds its copy of a
 * cut damaged falls back to the previous cut, or to none. The sender then repairs the replica,
 * so no later check would notice the loss. */
static void take_received(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct replica_received_fields *fields = record_fields(record);
    struct cuts *cuts = cuts_of(oracle, record);
    bool falls_back =
        fields->cut != cuts->received && (fields->cut == 0 || fields->cut == cuts->merged);
    if (cuts->is_acknowledged && falls_back && !damage_affects_vm(oracle, (uint32_t)fields->vm)) {
        oracle_check(
            oracle, record->time, false,
            "the replica of %s at %s gives up a cut that it had acknowledged",
            oracle_vm_name(oracle, (uint32_t)fields->vm),
            scenario_site_name(oracle->scenario, (uint32_t)fields->vm, (uint32_t)fields->site));
    }
    cuts->received = fields->cut;
}

/* Checks that a restarted replica still has its last acknowledged cut. It may have a later cut
 * that was durable but not yet acknowledged. */
static void take_opened(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct replica_opened_fields *fields = record_fields(record);
    int64_t received = cuts_of(oracle, record)->received;
    if (fields->replica != 0 && received != 0 && !damage_affects_vm(oracle, (uint32_t)fields->vm)) {
        oracle_check(
            oracle, record->time, fields->cut >= received,
            "after a restart, the replica of %s at %s lacks changes that it had acknowledged",
            oracle_vm_name(oracle, (uint32_t)fields->vm),
            scenario_site_name(oracle->scenario, (uint32_t)fields->vm, (uint32_t)fields->site));
    }
}

static void take_checked(void *context, const struct record *record)
{
    replica_check_medium(context, record, REPLICA_AFTER_RESTART);
}

static const struct reading readings[] = {
    READS(replica_record_kinds[REPLICA_RECEIVED], take_received),
    READS(replica_record_kinds[REPLICA_MERGED], take_merged),
    READS(replica_record_kinds[REPLICA_STEP], take_step),
    READS(replica_record_kinds[REPLICA_OPENED], take_opened),
    READS(replica_truth_kinds[REPLICA_CHECKED], take_checked),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena,
                       sizeof(struct cuts) * oracle->scenario->vm_count * REPLICA_SITES_MAX);
}

const struct oracle_row replica_durable_oracle = {
    .name = "replica-durable",
    .meaning = "what a replica has acknowledged survives any crash, and no cut is applied in part",
    .part_of = &disk_oracle,
    .readings = readings,
    .open = open_state,
};
