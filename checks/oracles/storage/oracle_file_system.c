/* checks/oracles/storage/oracle_file_system.c - the file systems of shared volumes are sound at the end of
 * the run (testbed/world/storage/world_volumes.h). */
#include "checks/oracles/trackers/damage.h"
#include "language/storage/scenario_places.h"
#include "records/run_records.h"

/* Fails the oracle if a volume's file system was found inconsistent, unless a fault has damaged the
 * volume. */
static void take_checked(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct volume_checked_fields *fields = record_fields(record);
    const struct scenario_place place =
        scenario_place(oracle->scenario, oracle_part(oracle, record->origin));
    if (!damage_on_place(oracle, oracle_part(oracle, record->origin))) {
        oracle_check(oracle, record->time, fields->sound != 0, "%s: %s", place.name, record->text);
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_VOLUME_CHECKED], take_checked),
    {0},
};

const struct oracle_row file_system_oracle = {
    .name = "file-system",
    .meaning = "the journal of a shared volume or share replays, its metadata is intact, a block "
               "belongs to one file, and a file of `put-file` holds only zeroes",
    .readings = readings,
};
