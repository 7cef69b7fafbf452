/* checks/oracles/storage/oracle_reserved.c - no reservation is lost by accident, as the witnesses of LUNs
 * saw it (san/disk/lun_witness.h). */
#include "checks/oracles/oracle.h"
#include "language/storage/scenario_storage.h"
#include "records/run_records.h"

static void take_unreserved(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t lun = oracle_index(oracle, record->origin, SCENARIO_LUN);
    oracle_check(oracle, record->time, false,
                 "%s lost its reservation through %s, so any node can write to it",
                 oracle->scenario->luns[lun]->name, record->text);
}

static void take_totals(void *context, const struct record *record)
{
    const struct lun_witnessed_fields *fields = record_fields(record);
    if (fields->writes > 0) {
        oracle_check(context, record->time, true, "%s", "");
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_LUN_UNRESERVED], take_unreserved),
    READS(run_record_kinds[RUN_LUN_WITNESSED], take_totals),
    {0},
};

const struct oracle_row reserved_oracle = {
    .name = "reserved",
    .meaning = "a LUN that was reserved stays reserved, unless its only owner releases it outside "
               "of a cluster, or the array forgets",
    .readings = readings,
};
