/* report/summary/order_totals.c - sums up the orders of a run. */
#include "report/summary/order_totals.h"

#include "checks/judge/judge_item.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "report/summary/item_words.h"
#include "sim/basics.h"

#include <stdlib.h>

uint32_t order_count_unmoved(const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    bool *is_unmoved = checked_calloc((size_t)scenario->vm_count + 1, sizeof *is_unmoved);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(result->judge, i);
        const struct judge_migration *m = &facts->migration;
        if (scenario_action_moves_one(item->kind) && m->ended && !m->completed && !m->made_good) {
            is_unmoved[item->action.migrate.vm] = true;
        }
        for (uint32_t k = 0; k < facts->stay_count; k++) {
            is_unmoved[facts->stays[k].vm] = true;
        }
    }
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        count += is_unmoved[vm];
    }
    free(is_unmoved);
    return count;
}

/* ---- families ---- */

/* Returns the action that stands for the item's family. */
static enum scenario_action_kind family_of(const struct scenario_item *item)
{
    if (order_is_maintenance(item)) {
        return SCENARIO_PATCH;
    }
    return scenario_action_moves_one(item->kind) ? SCENARIO_MIGRATE : item->kind;
}

static struct order_total total_of_family(const struct run_result *result,
                                          enum scenario_action_kind family)
{
    const struct scenario_item *items = result->scenario->timeline;
    struct order_total total = {.from = SIM_NEVER};
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        if (family_of(&items[i]) != family || !order_is_timed(&items[i]) ||
            !order_has_begun(result->judge, i)) {
            continue;
        }
        const struct judge_item *facts = judge_item(result->judge, i);
        const sim_time end = min_i64(facts->ended_at, result->simulated_ns);
        if (total.count == 0) {
            total.first = i;
        }
        total.count++;
        total.succeeded += facts->ended_at != SIM_NEVER && facts->outcome == OUTCOME_SUCCEEDED;
        total.is_mixed |= items[i].kind != items[total.first].kind;
        total.from = min_i64(total.from, facts->started_at);
        total.until = max_i64(total.until, end);
        total.longest_ns = max_i64(total.longest_ns, end - facts->started_at);
        total.summed_ns += min_i64(end - facts->started_at, INT64_MAX - total.summed_ns);
    }
    return total;
}

struct order_total order_total_of(const struct run_result *result, uint32_t item)
{
    return total_of_family(result, family_of(&result->scenario->timeline[item]));
}

struct order_total order_total_of_maintenance(const struct run_result *result)
{
    return total_of_family(result, SCENARIO_PATCH);
}

/* Returns whether the orders form one job, so that the time from the first to the last means
 * something. Maintenance does, and so do orders that fill at least half of that time. */
static bool is_one_job(const struct scenario *scenario, const struct order_total *total)
{
    return family_of(&scenario->timeline[total->first]) == SCENARIO_PATCH ||
           total->summed_ns >= (total->until - total->from) / 2;
}

struct order_total order_total_longest(const struct run_result *result)
{
    struct order_total longest = {0};
    for (uint32_t kind = 1; kind < action_count; kind++) {
        const struct order_total total = total_of_family(result, (enum scenario_action_kind)kind);
        if (total.count > 1 && is_one_job(result->scenario, &total) &&
            total.until - total.from > longest.until - longest.from) {
            longest = total;
        }
    }
    return longest;
}

bool order_total_includes(const struct run_result *result, const struct order_total *total,
                          uint32_t item)
{
    const struct scenario_item *items = result->scenario->timeline;
    return total->count > 0 && family_of(&items[item]) == family_of(&items[total->first]);
}

void order_total_add_name(struct report_text *text, const struct scenario *scenario,
                          const struct order_total *total)
{
    const struct scenario_item *first = &scenario->timeline[total->first];
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "%s ", report_count(total->count, figure));
    if (family_of(first) == SCENARIO_MIGRATE) {
        report_add(text, "migrations");
    } else if (total->is_mixed) {
        report_add(text, "steps of maintenance");
    } else if (first->kind == SCENARIO_PATCH || first->kind == SCENARIO_DRAIN) {
        report_add(text, "%s", first->kind == SCENARIO_PATCH ? "patches" : "drains");
    } else {
        report_add(text, "`%s` orders", action_of(first)->word);
    }
}

void order_total_add(struct report_text *text, const struct scenario *scenario,
                     const struct order_total *total)
{
    char figure[REPORT_FIGURE_BYTES];
    if (total->succeeded < total->count) {
        report_add(text, "%s of ", report_count(total->succeeded, figure));
    }
    order_total_add_name(text, scenario, total);
    if (total->succeeded < total->count) {
        report_add(text, " succeeded");
    } else if (is_one_job(scenario, total)) {
        report_add(text, " took %s from first to last",
                   report_time(total->until - total->from, figure));
    } else {
        report_add(text, " took up to %s each", report_time(total->longest_ns, figure));
    }
}
