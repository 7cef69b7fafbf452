/* checks/oracles/hosts/oracle_streams.c - TCP delivers what was sent. */
#include "checks/oracles/oracle.h"
#include "checks/oracles/trackers/damage.h"
#include "language/timeline/scenario_timeline.h"
#include "nic/net.h"
#include "nic/net_records.h"
#include "vm/vm_records.h"

#include <inttypes.h>

static void take_stream(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct net_stream_checked_fields *fields = record_fields(record);
    if (damage_in_flow(oracle, (uint64_t)fields->flow)) {
        return; /* A fault has damaged this flow (O3). */
    }
    struct scenario_part part = oracle_part(oracle, record->origin);
    oracle_check(oracle, record->time, fields->ok != 0,
                 "a TCP stream to %s did not arrive as it was sent; right until byte %" PRId64,
                 part.kind != SCENARIO_NO_PART ? scenario_part_name(oracle->scenario, part) : "?",
                 fields->bytes);
}

/* Checks that no piece of a bulk transfer arrived damaged. */
static void take_bulk(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct bulk_done_fields *fields = record_fields(record);
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    /* Not judged if a fault has damaged any flow (O3). */
    if (item != SIM_NONE && !damage_in_any_flow(oracle)) {
        oracle_check(oracle, record->time, fields->damaged == 0,
                     "%s: pieces that landed and are not what was sent: %" PRId64,
                     oracle->scenario->timeline[item].name, fields->damaged);
    }
}

static const struct reading readings[] = {
    READS(net_record_kinds[NET_STREAM_CHECKED], take_stream),
    READS(vm_record_kinds[TRAFFIC_BULK_DONE], take_bulk),
    {0},
};

const struct oracle_row streams_oracle = {
    .name = "streams",
    .meaning = "every TCP stream arrived intact, in order, once",
    .readings = readings,
};
