/* testbed/actions/action_force_resume.c - `force-resume`: runs a VM whose hand-over hangs. */
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/timeline/timeline_item.h"

static const struct schema_key force_resume_keys[] = {
    {.name = "vm",
     AT(scenario_force_resume, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VM."},
    {.name = "node",
     AT(scenario_force_resume, node),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "The target node of the migration."},
};

static const struct schema_map force_resume_map = {
    .name = "timeline.force-resume",
    .bytes = sizeof(struct scenario_force_resume),
    KEYS(force_resume_keys),
    .meaning =
        "Forces the target to run a VM whose hand-over is stuck because the source has failed.",
};

/* Forces the node to run the prepared VM, and answers the order. */
static void take(struct timeline_item *item, struct world_machine *node, const void *data)
{
    const struct world *world = node->world;
    const struct scenario_force_resume *force = timeline_arguments(item);
    struct migration_service *service = node->migration;
    (void)data;
    enum rt_error err =
        service != NULL
            ? migration_service_force_resume(service, world->scenario->vms[force->vm].name)
            : RT_NOT_FOUND;
    order_answer(item, err == RT_OK
                           ? result_of(OUTCOME_SUCCEEDED, "asked")
                           : result_of(OUTCOME_REFUSED,
                                       REASON(NOT_FOUND,
                                              "there is no prepared VM of that name on the node")));
}

static void force_resume(struct timeline_item *item)
{
    order_call(item, timeline_scenario_item(item)->action.force_resume.node, take, NULL, 0);
    order_wake(item);
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct scenario_force_resume *force = &item->action.force_resume;
    report_add(text, "to run %s on %s by force", scenario->vms[force->vm].name,
               scenario->nodes[force->node].name);
}

const struct action action_force_resume = {
    .word = "force-resume",
    .common_properties = &order_result_properties,
    .meaning = "Run a VM whose hand-over hangs.",
    .map = &force_resume_map,
    .start = force_resume,
    .wake = order_wake,
    .tell = order_tell_asked,
    .subject = subject,
    .effects = &effects_of_force_resume,
};
