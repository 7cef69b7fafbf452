/* checks/oracles/storage/oracle_answers.c - each SCSI command ends once, as the witnesses of LUNs saw
 * it (san/disk/lun_witness.h). */
#include "checks/oracles/trackers/damage.h"
#include "language/storage/scenario_storage.h"
#include "records/run_records.h"

/* Fails the oracle when a LUN's witness reports a violation other than one of fencing, unless a
 * fault has damaged the LUN. */
static void take_wrong(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct lun_wrong_fields *fields = record_fields(record);
    uint32_t lun = oracle_index(oracle, record->origin, SCENARIO_LUN);
    /* A command whose header was damaged may wait for data that its initiator never sends. */
    if (lun != SIM_NONE && fields->fenced == 0 &&
        !damage_on_place(oracle, oracle_part(oracle, record->origin))) {
        oracle_check(oracle, record->time, false, "%s: %s", oracle->scenario->luns[lun]->name,
                     record->text);
    }
}

static void take_totals(void *context, const struct record *record)
{
    const struct lun_witnessed_fields *fields = record_fields(record);
    if (fields->commands + fields->aborted > 0) {
        oracle_check(context, record->time, true, "%s", "");
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_LUN_WRONG], take_wrong),
    READS(run_record_kinds[RUN_LUN_WITNESSED], take_totals),
    {0},
};

const struct oracle_row answers_oracle = {
    .name = "answers",
    .meaning = "an array completes each command exactly once, unless it was aborted",
    .readings = readings,
};
