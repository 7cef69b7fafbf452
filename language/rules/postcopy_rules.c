#include "language/rules/postcopy_rules.h"

#include "language/hosts/versions.h"
#include "language/loader.h"
#include "language/rules/policy_rules.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"

/* Reports an error at `place` if the node has no post-copy, and returns whether it did. */
static bool refuses(const struct scenario *scenario, uint32_t node, struct source_place place,
                    struct diagnostics *diagnostics)
{
    if (node == SIM_NONE || !version_is_hyper_v(scenario->nodes[node].version)) {
        return false;
    }
    diagnostics_error(diagnostics, place,
                      "'%s' runs %s, and Hyper-V has no post-copy migration; leave out post-copy, "
                      "or the `version`",
                      scenario->nodes[node].name, version_name(scenario->nodes[node].version));
    return true;
}

/* Does the same for the nodes of an item that asks for post-copy. */
static bool refuses_item(const struct scenario *scenario, const struct scenario_item *item,
                         struct diagnostics *diagnostics)
{
    const bool is_order =
        item->kind == SCENARIO_POST_COPY && item_index(item, "migration") != SIM_NONE;
    const struct scenario_item *move =
        is_order ? &scenario->timeline[item_index(item, "migration")] : item;
    if (scenario_action_moves_many(move->kind)) {
        return scenario_policy_has_post_copy(&move->action.drain.policy) &&
               refuses(scenario, move->action.drain.node, item->source->place, diagnostics);
    }

    const struct scenario_migrate *migrate = &move->action.migrate;
    if (move->kind != SCENARIO_MIGRATE || migrate->vm == SIM_NONE ||
        !(is_order || (!move->of_drain && scenario_policy_has_post_copy(&migrate->policy)))) {
        return false;
    }
    return refuses(scenario, scenario->vms[migrate->vm].node, item->source->place, diagnostics) ||
           refuses(scenario, migrate->to, item->source->place, diagnostics);
}

void postcopy_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        const struct scenario_policy *policy = policy_rules_of_node(scenario, node);
        const struct yaml_node *source =
            policy->source != NULL ? policy->source : scenario->policy.source;
        if (scenario_policy_has_post_copy(policy) &&
            refuses(scenario, node, source->place, diagnostics)) {
            return;
        }
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (refuses_item(scenario, &scenario->timeline[i], diagnostics)) {
            return;
        }
    }
}
