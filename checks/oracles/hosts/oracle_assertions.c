/* checks/oracles/hosts/oracle_assertions.c - the assertions of programs in guests hold. */
#include "base/report_text.h"
#include "checks/oracles/oracle.h"
#include "checks/oracles/violations.h"
#include "records/guest_records.h"

static const char *guest_name(const struct oracle_run *oracle, const struct record *record)
{
    return sim_origin_path(recorder_sim(oracle->recorder), record->origin);
}

static void take_assertion(void *context, const struct record *record)
{
    const struct guest_assertion_fields *fields = record_fields(record);
    struct oracle_run *oracle = context;
    const bool is_claim = fields->kind == GUEST_ALWAYS || fields->kind == GUEST_UNREACHABLE;
    if (fields->hit && is_claim && !oracle_passes(oracle, !guest_assertion_fails(fields))) {
        struct report_text what = {0};
        report_add(&what, "in %s, '%s' was %s", guest_name(oracle, record), record->text,
                   fields->kind == GUEST_ALWAYS ? "false" : "reached");
        oracle_violate(oracle, record->time, record->text, what.bytes);
    }
}

/* Fails the oracle if a guest flooded its channel, because the guest's later assertions are then
 * unknown. */
static void take_refused(void *context, const struct record *record)
{
    const struct guest_refused_fields *fields = record_fields(record);
    struct oracle_run *oracle = context;
    if (fields->flooded) {
        struct report_text what = {0};
        report_add(&what, "%s flooded its channel with %s", guest_name(oracle, record),
                   record->text);
        oracle_violate(oracle, record->time, "", what.bytes);
    }
}

static const struct reading readings[] = {
    READS(guest_record_kinds[GUEST_ASSERTION], take_assertion),
    READS(guest_record_kinds[GUEST_REFUSED], take_refused),
    {0},
};

const struct oracle_row assertions_oracle = {
    .name = "assertions",
    .meaning = "no `always` of a guest's programs was false, and no `unreachable` was reached",
    .readings = readings,
};
