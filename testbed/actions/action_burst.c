/* testbed/actions/action_burst.c - `burst`: a workload begins its operations more often for a while. */
#include "language/loader.h"
#include "language/scenario_images.h"
#include "language/schema_maps.h"
#include "testbed/actions/order_effects.h"
#include "testbed/actions/workload_run.h"

struct burst {
    const struct yaml_node *source;
    uint32_t workload;
    int64_t operations, every_ns;
};

static const struct schema_key keys[] = {
    {.name = "workload",
     AT(burst, workload),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_ACTION),
     .required = true,
     .meaning = "The name of its timeline item."},
    {.name = "operations",
     AT(burst, operations),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 100000,
     .default_text = "16",
     .meaning = "How many the burst has."},
    {.name = "every",
     AT(burst, every_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_US,
     .max = YEAR,
     .default_text = "20ms",
     .meaning = "From the start of one to the next."},
};

static const struct schema_map map = {
    .name = "timeline.burst",
    .undrawn = UNDRAWN_SERVERS,
    .bytes = sizeof(struct burst),
    KEYS(keys),
    .shorthand = "workload",
    .meaning =
        "The next operations of a workload follow each other closely, if it still begins any.",
};

/* Rejects a burst whose target is not a workload, or is one with its own `run` command. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct burst *burst = action_arguments(item);
    if (burst->workload == SIM_NONE) {
        return;
    }
    const struct scenario_workload *workload =
        scenario_workload_of(&scenario->timeline[burst->workload]);
    if (workload == NULL || workload->run != NULL) {
        diagnostics_error(diagnostics, loader_place(burst->source, "workload"),
                          "a burst needs a workload with 'add' or 'write'");
    }
}

static void start(struct timeline_item *item)
{
    const struct burst *burst = timeline_arguments(item);
    workload_burst(&item->timeline->items[burst->workload], burst->operations, burst->every_ns);
    timeline_say_done(item, "done");
}

const struct action action_burst = {
    .word = "burst",
    .meaning = "Speed up a workload for some operations.",
    .map = &map,
    .is_only_simulated = true,
    .check = check,
    .start = start,
    .effects = NO_EFFECTS("It acts inside a guest."),
};
