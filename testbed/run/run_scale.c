#include "testbed/run/run_scale.h"

#include "sim/basics.h"

#include <string.h>

/* The fields whose unit does not say whether they are multiplied. */
static const struct {
    const char *kind;
    const char *field; /* NULL stands for all fields of the kind. */
    bool is_multiplied;
} exceptions[] = {
    /* Counts that grow with the data. */
    {"disk.totals", "reads", true},
    {"disk.totals", "writes", true},
    {"ledger.durable", "records", true},
    {"ledger.read", "records", true},
    {"ledger.read", "durable", true},
    {"ledger.read", "missing", true},
    {"ledger.read", "damaged", true},
    {"link.totals", "frames", true},
    {"replica.loss", "records", true},
    {"sample.disk", "reads", true},
    {"sample.disk", "writes", true},
    {"sample.vm", "stores", true},
    {"vm.totals", "stores", true},
    {"vm.totals", "write_faults", true},
    {"vm.totals", "splits", true},
    {"vm.work", "loads", true},
    {"volume.carried", "requests", true},
    {"volume.carried", "time", true}, /* a sum over those requests */
    /* Sizes that scaling does not divide. */
    {"part.network", "mtu", false},
    /* Checks report how much they really compared. */
    {"io.witnessed", NULL, false},
    {"replica.checked", NULL, false},
    {"snapshot.checked", NULL, false},
    {"vm.compared", NULL, false},
};

/* Returns whether a quick estimate multiplies this field of a record by the scale. */
static bool is_multiplied(const struct record_kind *kind, const struct record_field *field)
{
    for (size_t i = 0; i < ARRAY_LENGTH(exceptions); i++) {
        if (strcmp(exceptions[i].kind, kind->name) == 0 &&
            (exceptions[i].field == NULL || strcmp(exceptions[i].field, field->name) == 0)) {
            return exceptions[i].is_multiplied;
        }
    }
    return field->unit == RECORD_BYTES || field->unit == RECORD_PAGES || field->unit == RECORD_BPS;
}

void run_scale_records(struct recorder *recorder, int64_t scale)
{
    for (uint32_t kind_index = 0; kind_index < recorder_kind_count(recorder); kind_index++) {
        const struct record_kind *kind = recorder_kind(recorder, kind_index);
        for (uint32_t i = 0; i < RECORD_VALUES_MAX && kind->fields[i].unit != RECORD_END; i++) {
            if (is_multiplied(kind, &kind->fields[i])) {
                recorder_magnify(recorder, kind_index, i, scale);
            }
        }
    }
}
