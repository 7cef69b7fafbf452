#include "checks/verdict/orders.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"

bool order_has_begun(const struct judge *judge, uint32_t item)
{
    const struct scenario_item *own = &judge_scenario(judge)->timeline[item];
    return judge_action_start(judge, item) != SIM_NEVER && item_is_order(own) && !own->of_drain &&
           !own->of_checkup && !own->of_plan && item_role_of(own) != ITEM_BREAKS;
}

bool order_is_timed(const struct scenario_item *item)
{
    return scenario_action_moves_one(item->kind) || scenario_action_moves_many(item->kind) ||
           action_of(item)->subject != NULL;
}

bool order_has_failed(const struct judge *judge, uint32_t item)
{
    const struct scenario_item *own = &judge_scenario(judge)->timeline[item];
    const struct judge_item *facts = judge_item(judge, item);
    if (!order_has_begun(judge, item)) {
        return false;
    }
    if (facts->ended_at == SIM_NEVER) {
        return order_is_timed(own);
    }
    return facts->outcome != OUTCOME_SUCCEEDED && facts->outcome != OUTCOME_CANCELLED;
}

void order_add_name(struct report_text *text, const struct scenario *scenario, uint32_t item)
{
    const struct scenario_item *own = &scenario->timeline[item];
    if (scenario_action_moves_one(own->kind)) {
        report_add(text, "the migration of %s", scenario->vms[own->action.migrate.vm].label.shown);
    } else if (scenario_action_moves_many(own->kind)) {
        report_add(text, "the %s %s", own->kind == SCENARIO_RETURN ? "return to" : "drain of",
                   scenario->nodes[own->action.drain.node].label.shown);
    } else if (own->title != NULL || action_of(own)->subject != NULL) {
        item_add_subject(text, scenario, own);
    } else {
        report_add(text, "%s (%s)", own->name, action_of(own)->word);
    }
}

void order_add_failure(struct report_text *text, const struct judge *judge, uint32_t item)
{
    const struct judge_item *facts = judge_item(judge, item);
    const char *ending = facts->outcome == OUTCOME_REFUSED ? "was refused" : "failed";
    order_add_name(text, judge_scenario(judge), item);
    report_add(text, " %s", facts->ended_at == SIM_NEVER ? "did not end" : ending);
}

bool order_is_maintenance(const struct scenario_item *item)
{
    return item->kind == SCENARIO_PATCH || scenario_action_moves_many(item->kind) ||
           action_has(item, ACTION_SHUTS_DOWN);
}

bool orders_have_window(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    uint32_t all = 0, patches = 0, drains = 0, returns = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (order_is_maintenance(item) && order_has_begun(judge, i)) {
            all += order_is_timed(item);
            patches += item->kind == SCENARIO_PATCH;
            drains += item->kind == SCENARIO_DRAIN;
            returns += item->kind == SCENARIO_RETURN;
        }
    }

    if (scenario->window_start != NULL) {
        return all > 0;
    }
    return patches > 0 || (scenario->cluster_count > 0 && drains > 1 && returns > 0);
}
