/* testbed/actions/action_cancel.c - `cancel`: a migration is given up. */
#include "testbed/actions/order.h"
#include "testbed/language/schema_maps.h"
#include "testbed/run/timeline_item.h"

static bool can_cancel(enum scenario_action_kind kind)
{
    return scenario_action_moves_one(kind) || action_table[kind]->can_be_cancelled;
}

static const struct schema_key cancel_keys[] = {
    {.name = "migration",
     AT(scenario_cancel, migration),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_ACTION),
     .actions = can_cancel,
     .required = true,
     .meaning = "The name of its timeline item."},
};

static const struct schema_map cancel_map = {
    .name = "timeline.cancel",
    .bytes = sizeof(struct scenario_cancel),
    KEYS(cancel_keys),
    .shorthand = "migration",
    .meaning =
        "Cancels a backup, or a migration or storage move that has not passed its commit point.",
};

static void cancel_migration(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    uint32_t first = timeline_scenario_item(item)->action.cancel.migration;
    uint32_t repetitions = world->scenario->timeline[first].repetitions;
    bool asked = false, given = false;
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        struct migration_service *service = world->nodes[i].migration;
        for (uint32_t j = 0; service != NULL && j < repetitions; j++) {
            enum rt_error err = migration_service_cancel(service, first + j + 1);
            asked = asked || err == RT_OK;
            given = given || err == RT_WRONG_STATE;
        }
    }
    for (uint32_t i = first; i < first + repetitions; i++) {
        struct timeline_item *other = &item->timeline->items[i];
        other->cancelled = action_of(timeline_scenario_item(other))->can_be_cancelled &&
                           other->fired && !other->ended;
        asked = asked || other->cancelled;
    }
    timeline_call_off(item->timeline, first);
    timeline_say_end(
        item, result_of(asked ? OUTCOME_SUCCEEDED : OUTCOME_REFUSED,
                        asked   ? "asked"
                        : given ? REASON(WRONG_STATE, "too late: the VM has been given")
                                : REASON(NOT_FOUND, "too late: there is no such migration")));
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    report_add(text, "the end of %s", scenario->timeline[item->action.cancel.migration].given);
}

const struct action action_cancel = {
    .word = "cancel",
    .common_properties = &order_result_properties,
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Cancel a migration, a storage move or a backup.",
    .map = &cancel_map,
    .start = cancel_migration,
    .tell = order_tell_asked,
    .subject = subject,
};
