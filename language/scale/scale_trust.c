#include "language/scale/scale_trust.h"

#include "language/action.h"
#include "language/fault_table.h"
#include "language/scale/scale.h"
#include "language/scenario_vms.h"

#include <string.h>

#define COMPARED_MIN   500U
#define OUTSIDE_ONE_IN 500U

const char *scale_kind_name(enum scale_kind kind)
{
    static const char *const names[SCALE_KIND_COUNT] = {
        [ESTIMATE_OTHER] = "other",
        [ESTIMATE_LOST_DATA] = "lost-data",
        [ESTIMATE_OUTCOME] = "outcome",
        [ESTIMATE_VM_STATE] = "vm-state",
        [ESTIMATE_NO_RESTART] = "no-restart",
        [ESTIMATE_RESTARTS] = "restarts",
        [ESTIMATE_PLACEMENT] = "placement",
        [ESTIMATE_HEALTH] = "health",
        [ESTIMATE_MIGRATION_TIME] = "migration-time",
        [ESTIMATE_MIGRATION_BYTES] = "migration-bytes",
        [ESTIMATE_DRAIN_TIME] = "drain-time",
        [ESTIMATE_COPY_TIME] = "copy-time",
        [ESTIMATE_CYCLE_TIME] = "cycle-time",
        [ESTIMATE_NO_DOWNTIME] = "no-downtime",
        [ESTIMATE_PAUSE] = "pause",
        [ESTIMATE_RESTART_DOWNTIME] = "restart-downtime",
        [ESTIMATE_FAILOVER_DOWNTIME] = "failover-downtime",
        [ESTIMATE_PING_GAP] = "ping-gap",
        [ESTIMATE_REPLICA_AGE] = "replica-age",
        [ESTIMATE_SHORT_STALL] = "short-stall",
        [ESTIMATE_LONG_STALL] = "long-stall",
        [ESTIMATE_REQUESTS] = "requests",
        [ESTIMATE_NO_FAILED_REQUESTS] = "no-failed-requests",
        [ESTIMATE_MEDIAN_LATENCY] = "median-latency",
    };
    return names[kind];
}

bool scale_tally_is_trusted(struct scale_tally tally)
{
    return tally.compared >= COMPARED_MIN && tally.outside <= tally.compared / OUTSIDE_ONE_IN;
}

static bool is_listed(const char *const *words, const char *word)
{
    while (*words != NULL && strcmp(*words, word) != 0) {
        words++;
    }
    return *words != NULL;
}

static bool covers_item(const struct scenario_item *item)
{
    for (uint32_t kind = 0; item->kind == SCENARIO_FAULT && kind < FAULT_KINDS; kind++) {
        if (item->action.fault.value[kind] != QUANTITY_ABSENT &&
            !is_listed(scale_evidence_faults, fault_table_key(kind)->name)) {
            return false;
        }
    }
    return is_listed(scale_evidence_actions, action_of(item)->word);
}

static bool has_zipf_writers(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        for (uint32_t k = 0; k < guest->writer_count; k++) {
            if (guest->writers[k].order == SCENARIO_ZIPF) {
                return true;
            }
        }
    }
    return false;
}

bool scale_evidence_covers(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if (!covers_item(&scenario->timeline[i])) {
            return false;
        }
    }
    return scenario->sweep.source == NULL && !has_zipf_writers(scenario) &&
           !scale_may_fill_a_place(scenario);
}
