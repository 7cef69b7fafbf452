#include "checks/judge/estimates/judge_races.h"

#include "base/share.h"
#include "checks/judge/cluster/downtime_queries.h"
#include "checks/judge/estimates/judge_error_bounds.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_policy.h"
#include "language/rules/policy_rules.h"
#include "language/scale/scale_disks.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_expect.h"
#include "sim/basics.h"

bool judge_is_timed_order(const struct scenario_item *item)
{
    const bool is_setting =
        action_of(item)->configures && item->trigger == SCENARIO_AT && item->at_ns == 0;
    return item_is_order(item) && !item->of_drain && !item->of_checkup && !item->of_plan &&
           !is_setting;
}

/* Returns how far the `start` or `end` of an item may move. */
static sim_time slack_ns(const struct judge *judge, uint32_t item, const char *instant,
                         int64_t percent)
{
    const struct scenario_part part = {SCENARIO_ACTION, item};
    const struct property_row *row = property_find(property_class(judge->scenario, part), instant);
    return share_of(judge_bounded(judge, part, row).value.above, percent, 100);
}

/* Returns whether the condition at `node` cannot hold before the item has ended. */
static bool needs_end(const struct expression *condition, const struct expression_node *node,
                      uint32_t item)
{
    if (node->op == EXPRESSION_AND) {
        return needs_end(condition, node->left, item) || needs_end(condition, node->right, item);
    }
    if (node->op == EXPRESSION_EACH) {
        return needs_end(condition, node->left, item);
    }
    if (node->op != EXPRESSION_REFERENCE) {
        return false;
    }
    const struct expression_reference *reference = &condition->references[node->reference];
    const struct expression_quantifier *all =
        reference->rows != NULL ? &condition->quantifiers[reference->quantifier] : NULL;
    for (uint32_t i = 0; i < (all != NULL ? all->part_count : 1); i++) {
        const struct scenario_part part = all != NULL ? all->parts[i] : reference->part;
        if (part.kind == SCENARIO_ACTION && part.index == item) {
            return property_is(reference->property, "end");
        }
    }
    return false;
}

static bool waits_for(const struct expression *condition, uint32_t item)
{
    return condition != NULL && needs_end(condition, condition->root, item);
}

/* Returns whether the condition reads a quantity, which may cross its limit at quite another time
 * in the exact run. */
static bool reads_quantity(const struct expression *condition)
{
    for (uint32_t i = 0; condition != NULL && i < condition->reference_count; i++) {
        if (condition->references[i].property->type == PROPERTY_QUANTITY) {
            return true;
        }
    }
    return false;
}

bool judge_end_races(const struct judge *judge, int64_t slack_percent)
{
    const struct scenario *scenario = judge->scenario;
    const struct scenario_end *end = &scenario->end;
    uint32_t last = SIM_NONE;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        const bool is_after_end = end->kind == SCENARIO_END_AT && item->trigger == SCENARIO_AT &&
                                  item->at_ns > end->at_ns;
        if (judge_is_timed_order(item) && !is_after_end &&
            (last == SIM_NONE || judge->items[i].ended_at >= judge->items[last].ended_at)) {
            last = i;
        }
    }
    if (judge->cut_short || reads_quantity(end->when)) {
        return true;
    }
    if (last == SIM_NONE || judge->items[last].ended_at == SIM_NEVER) {
        return last != SIM_NONE;
    }
    const bool end_waits = end->kind == SCENARIO_END_AFTER_LAST || waits_for(end->when, last);
    const sim_time latest =
        judge->items[last].ended_at + slack_ns(judge, last, "end", slack_percent);
    return latest >= (end_waits ? scenario_end_limit_or(end, SIM_NEVER) : judge->now);
}

/* Returns the order that started last before this one, or SIM_NONE. Among orders that start in the
 * same instant, the timeline decides. */
static uint32_t previous_order(const struct judge *judge, uint32_t order)
{
    const struct scenario *scenario = judge->scenario;
    const sim_time start = judge->items[order].started_at;
    uint32_t previous = SIM_NONE;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const sim_time at = judge->items[i].started_at;
        if (judge_is_timed_order(&scenario->timeline[i]) &&
            (at < start || (at == start && i < order)) &&
            (previous == SIM_NONE || at >= judge->items[previous].started_at)) {
            previous = i;
        }
    }
    return previous;
}

static bool races_with_previous(const struct judge *judge, uint32_t order, int64_t slack_percent)
{
    const struct scenario_item *item = &judge->scenario->timeline[order];
    const uint32_t previous = previous_order(judge, order);
    if (previous == SIM_NONE || waits_for(item->when, previous)) {
        return false;
    }
    const sim_time gap_ns = judge->items[order].started_at - judge->items[previous].ended_at;
    return gap_ns < 0 || gap_ns <= slack_ns(judge, previous, "end", slack_percent) +
                                       slack_ns(judge, order, "start", slack_percent);
}

static bool races_with_limit(const struct judge *judge, uint32_t order, int64_t slack_percent)
{
    const struct scenario_item *item = &judge->scenario->timeline[order];
    const sim_time limit_ns = max_i64(item_optional_quantity(item, "time-limit"),
                                      item_optional_quantity(item, "stop-after"));
    const sim_time took_ns = judge->items[order].ended_at - judge->items[order].started_at;
    return limit_ns > 0 && took_ns >= limit_ns - slack_ns(judge, order, "end", slack_percent);
}

bool judge_orders_race(const struct judge *judge, int64_t slack_percent)
{
    const struct scenario *scenario = judge->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (judge_is_timed_order(item) && judge->items[i].started_at != SIM_NEVER &&
            (reads_quantity(item->when) || races_with_previous(judge, i, slack_percent) ||
             races_with_limit(judge, i, slack_percent))) {
            return true;
        }
    }
    return false;
}

bool judge_pause_races(const struct judge *judge, int64_t slack_percent)
{
    for (uint32_t i = 0; i < judge->scenario->vm_count; i++) {
        const sim_time pause_ns =
            downtimes_of(judge, MIGRATION_PAUSES, (struct scenario_part){SCENARIO_VM, i}).longest;
        const sim_time error_ns =
            share_of(scale_disk_work_ns(judge->scenario, i), slack_percent, 100);
        if (pause_ns != SIM_NEVER &&
            pause_ns + error_ns >= policy_rules_of_vm(judge->scenario, i)->disk_wait_ns) {
            return true;
        }
    }
    return false;
}
