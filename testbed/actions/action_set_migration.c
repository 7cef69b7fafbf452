/* testbed/actions/action_set_migration.c - `set-migration`: changes how a node moves memory. */
#include "language/hosts/cpu_table.h"
#include "language/schema_maps.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/world/services/service_migration.h"

struct change {
    const struct yaml_node *source;
    struct scenario_part node;
    enum scenario_transport transport;
    int64_t compress_workers;
};

static const struct schema_key change_keys[] = {
    {.name = "node",
     AT(change, node),
     .type = SCHEMA_PART,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "The node, which has to run."},
    {.name = "transport",
     AT(change, transport),
     .type = SCHEMA_CHOICE,
     .choices = transport_choices,
     .required = true,
     .safe = SCHEMA_ANY,
     .meaning = "Its new `migration.transport`."},
    {.name = "compress",
     AT(change, compress_workers),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 16,
     .default_text = "0",
     .safe = "2",
     .meaning = "Its new `migration.compress`."},
};

static const struct schema_map change_map = {
    .name = "timeline.set-migration",
    .bytes = sizeof(struct change),
    KEYS(change_keys),
    .meaning =
        "Sets the performance option of a node, as `Set-VMHost` does. It holds for the migrations "
        "that are ordered later, also after a reboot.",
};

/* Sets the node's migration transport and compression workers, and its CPU cost per page if that is
 * unset. Refuses the order if the node is not running. */
static void start(struct timeline_item *item)
{
    const struct change *change = timeline_arguments(item);
    struct world_machine *node = world_machine(item->timeline->world, change->node);
    if (!machine_runs(node->machine)) {
        order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s %s"), node->name,
                  node->frozen ? "hangs" : "is off");
        return;
    }
    struct scenario_migration_rules rules = *world_migration_rules(node);
    rules.transport = change->transport;
    rules.compress_workers = change->compress_workers;
    if (rules.page_cost_ns == QUANTITY_ABSENT) {
        /* The default processor gets the default cost, because a resolved scenario does not show
         * whether that processor was named explicitly. */
        enum scenario_cpu cpu = node->node->cpu;
        rules.page_cost_ns =
            (cpu == SCENARIO_CPU_NEHALEM ? CPU_TABLE_PAGE_COST_NS : cpu_table_page_cost(cpu)) *
            node->world->scenario->divisor;
    }
    world_set_migration_rules(node, &rules);
    order_succeed(item);
}

static void name_change(struct report_text *text, const struct scenario *scenario,
                        const struct scenario_item *item)
{
    const struct change *change = action_arguments(item);
    report_add(text, "the change of %s's migrations to `%s`%s",
               scenario->nodes[change->node.index].label.shown,
               schema_choice_word(transport_choices, (int)change->transport),
               change->compress_workers > 0 ? " with compression" : "");
}

const struct action action_set_migration = {
    .word = "set-migration",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Choose TCP, compression or SMB for a node's live migrations.",
    .map = &change_map,
    .is_only_simulated = true,
    .configures = true,
    .start = start,
    .subject = name_change,
    ORDER_ACTION,
    .effects = NO_EFFECTS("The testbed keeps this setting, not node software."),
};
