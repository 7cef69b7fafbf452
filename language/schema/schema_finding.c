/* language/schema/schema_finding.c - rows of the schema: what a saved finding states. */
#include "language/schema/schema_finding.h"

#include "language/schema_maps.h"

static const struct schema_key keys[] = {
    {.name = "scenario",
     AT(scenario_finding, scenario),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .meaning = "The scenario that was searched. Orrery looks for it from the finding's folder "
                "upwards, and the finding's paths begin in its folder."},
    {.name = "failure",
     AT(scenario_finding, failure),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .meaning = "The signature of the failure."},
    {.name = "neighbours",
     AT(scenario_finding, neighbours),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = FINDING_NEIGHBOURS_MAX,
     .default_text = "0",
     .meaning = "How many neighbours were judged on the faulty software."},
    {.name = "failed",
     AT(scenario_finding, failed),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = FINDING_NEIGHBOURS_MAX,
     .default_text = "0",
     .meaning = "How many of those had the failure."},
    {.name = "run",
     AT(scenario_finding, run),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .meaning = "The hash of the run that failed. The `digest` of each image names the software of "
                "that run."},
    {.name = "fixed-neighbours",
     AT(scenario_finding, fixed_neighbours),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = FINDING_NEIGHBOURS_MAX,
     .default_text = "0",
     .meaning =
         "How many neighbours had passed when the fix was recorded, or 0 if no fix is recorded."},
    {.name = "fixed-run",
     AT(scenario_finding, fixed_run),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .meaning = "The hash of the run that passed then."},
};

const struct schema_map schema_finding = {
    .name = "finding",
    .bytes = sizeof(struct scenario_finding),
    KEYS(keys),
    .source_marks = true,
    .undrawn = UNDRAWN_HARNESS,
    .meaning = "What `orrery test` needs to tell a fix from an edit that only hides the failure. "
               "`orrery fuzz` writes it (docs/guides/testing/regressions.md).",
};
