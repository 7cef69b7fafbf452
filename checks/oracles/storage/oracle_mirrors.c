/* checks/oracles/storage/oracle_mirrors.c - mirrors keep the rules of cluster/pool/pool.h, as their
 * witness saw it on the drives (testbed/world/witnesses/mirror_witness.c).
 *
 * The witness keeps its own table of the slots. It inspects the drives when a write begins or is
 * answered, before a read, when a mark is cleared, when a drive becomes current, when a copy moves,
 * and at the end of the run. It skips slabs that no drive was asked to write.
 *
 * An answered write has to be on each drive that counts as current, either for the coordinator or
 * in any member's database. An old coordinator may finish only the requests that it began in time. */
#include "checks/oracles/trackers/damage.h"
#include "cluster/pool/pool_records.h"
#include "language/hosts/scenario_clusters.h"
#include "records/run_records.h"

/* Fails the oracle if a mirror's witness has found a violation, unless a fault has damaged the
 * volume. */
static void take_checked(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct mirror_checked_fields *fields = record_fields(record);
    const struct scenario_place place =
        scenario_place(oracle->scenario, oracle_part(oracle, record->origin));
    if (!damage_on_place(oracle, oracle_part(oracle, record->origin))) {
        oracle_check(oracle, record->time, fields->wrong == 0, "%s: %s", place.name, record->text);
    }
}

/* Checks that a mirror is online only with at least half of its pool's drives
 * (cluster/pool/pool.h, P6). Ceph has no such rule. */
static void take_health(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct mirror_health_fields *fields = record_fields(record);
    const uint32_t drives = (uint32_t)fields->of;
    if (fields->health < POOL_NO_COPY && 2 * fields->drives < drives &&
        !scenario_volume_is_on_ceph(
            oracle->scenario->volumes[scenario_find(oracle->scenario, record->text).index])) {
        oracle_check(oracle, record->time, false, "%s is used with %d of the %u drives of its pool",
                     record->text, (int)fields->drives, drives);
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_MIRROR_CHECKED], take_checked),
    READS(pool_record_kinds[POOL_RECORD_HEALTH], take_health),
    {0},
};

const struct oracle_row mirrors_oracle = {
    .name = "mirrors",
    .meaning =
        "the copies of a mirror are equal outside of its marked regions, all current ones have "
        "each answered write, no other is read, and a pool is used only with half of its drives, "
        "or in Ceph with `min-size` copies and most monitors",
    .readings = readings,
};
