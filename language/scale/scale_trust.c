#include "language/scale/scale_trust.h"

#include "language/scale/scale.h"
#include "language/scale/scale_error_bounds.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_table.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdio.h>
#include <string.h>

#define CLASS_WORLDS_MIN 500U
#define KIND_WORLDS_MIN  200U

const char *scale_class_name(enum scale_class run_class)
{
    static const char *const names[SCALE_CLASS_COUNT] = {
        [CLASS_UNFINISHED] = "unfinished", [CLASS_PLAIN] = "plain",
        [CLASS_FIRST_COPY] = "first-copy", [CLASS_REPAIR] = "repair",
        [CLASS_IRREGULAR] = "irregular",   [CLASS_FAULTY] = "faulty",
    };
    return names[run_class];
}

const char *scale_kind_name(enum scale_kind kind)
{
    static const char *const names[SCALE_KIND_COUNT] = {
        [ESTIMATE_OTHER] = "other",
        [ESTIMATE_LOST_DATA] = "lost-data",
        [ESTIMATE_OUTCOME] = "outcome",
        [ESTIMATE_MOVES] = "moves",
        [ESTIMATE_VM_STATE] = "vm-state",
        [ESTIMATE_NO_RESTART] = "no-restart",
        [ESTIMATE_RESTARTS] = "restarts",
        [ESTIMATE_PLACEMENT] = "placement",
        [ESTIMATE_KEPT_APART] = "kept-apart",
        [ESTIMATE_HEALTH] = "health",
        [ESTIMATE_REPLICA_NORMAL] = "replica-normal",
        [ESTIMATE_MIGRATION_TIME] = "migration-time",
        [ESTIMATE_MIGRATION_BYTES] = "migration-bytes",
        [ESTIMATE_DRAIN_TIME] = "drain-time",
        [ESTIMATE_COPY_TIME] = "copy-time",
        [ESTIMATE_CYCLE_TIME] = "cycle-time",
        [ESTIMATE_ORDER_TIME] = "order-time",
        [ESTIMATE_INSTANT] = "instant",
        [ESTIMATE_NO_DOWNTIME] = "no-downtime",
        [ESTIMATE_PAUSE] = "pause",
        [ESTIMATE_RESTART_DOWNTIME] = "restart-downtime",
        [ESTIMATE_FAILOVER_DOWNTIME] = "failover-downtime",
        [ESTIMATE_PING_GAP] = "ping-gap",
        [ESTIMATE_REPLICA_AGE] = "replica-age",
        [ESTIMATE_REPLICA_BACKLOG] = "replica-backlog",
        [ESTIMATE_SHORT_STALL] = "short-stall",
        [ESTIMATE_LONG_STALL] = "long-stall",
        [ESTIMATE_REQUESTS] = "requests",
        [ESTIMATE_NO_FAILED_REQUESTS] = "no-failed-requests",
        [ESTIMATE_MEDIAN_LATENCY] = "median-latency",
    };
    return names[kind];
}

static bool has_no_miss(const struct scale_evidence *evidence, enum scale_kind kind)
{
    return evidence->worlds >= CLASS_WORLDS_MIN &&
           evidence->kinds[kind].worlds >= KIND_WORLDS_MIN && evidence->kinds[kind].misses == 0;
}

bool scale_is_trusted(const struct scale_evidence *evidence, enum scale_kind kind)
{
    const bool stands_alone = kind == ESTIMATE_NO_RESTART || kind == ESTIMATE_NO_FAILED_REQUESTS;
    return kind != ESTIMATE_MEDIAN_LATENCY && has_no_miss(evidence, kind) &&
           (stands_alone || has_no_miss(evidence, ESTIMATE_OUTCOME));
}

static int64_t margin_percent(int64_t largest_percent)
{
    return max_i64(((3 * largest_percent) + 1) / 2, 100);
}

struct scale_spread scale_margins(const struct scale_evidence *evidence, enum scale_kind kind)
{
    const struct scale_spread largest = evidence->kinds[kind].largest;
    return (struct scale_spread){.below_percent = margin_percent(largest.below_percent),
                                 .above_percent = margin_percent(largest.above_percent)};
}

static bool is_listed(const struct scale_evidence *evidence, const char *word)
{
    char spaced[64];
    (void)snprintf(spaced, sizeof spaced, " %s ", word);
    return evidence->words != NULL && strstr(evidence->words, spaced) != NULL;
}

/* Returns the item's action or kind of fault if the evidence does not list it, and otherwise NULL. */
static const char *unlisted_word(const struct scale_evidence *evidence,
                                 const struct scenario_item *item)
{
    for (uint32_t kind = 0; item->kind == SCENARIO_FAULT && kind < FAULT_KINDS; kind++) {
        if (item->action.fault.value[kind] != QUANTITY_ABSENT &&
            !is_listed(evidence, fault_table_key(kind)->name)) {
            return fault_table_key(kind)->name;
        }
    }
    return is_listed(evidence, action_of(item)->word) ? NULL : action_of(item)->word;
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

const char *scale_evidence_lacks(const struct scale_evidence *evidence,
                                 const struct scenario *scenario)
{
    for (uint32_t i = scenario->state_item_count; i < scenario->item_count;
         i = scenario_next_listed(scenario, i)) {
        const char *word = unlisted_word(evidence, &scenario->timeline[i]);
        if (word != NULL) {
            return word;
        }
    }
    if (scenario->sweep.source != NULL) {
        return "a sweep";
    }
    if (has_zipf_writers(scenario)) {
        return "a writer with `order: zipf`";
    }
    if (scale_policies(scenario).may_post_copy) {
        return "a policy with post-copy";
    }
    if (scale_policies(scenario).may_abort) {
        return "a policy that aborts migrations";
    }
    return scale_may_fill_a_place(scenario) ? "guests that may fill their storage" : NULL;
}
