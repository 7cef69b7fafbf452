/* language/schema/schema_segments.c - rows of the schema: the trigger `segment`. */
#include "language/schema_maps.h"
#include "nic/tcp/tcp_tracker.h"

static const struct schema_key segment_keys[] = {
    {.name = "from",
     AT(scenario_segment, from),
     .type = SCHEMA_PART,
     .parts = ANY_MACHINE | PART(SCENARIO_CONTROLLER),
     .required = true,
     .meaning = "The machine that sends the segment."},
    {.name = "to",
     AT(scenario_segment, to),
     .type = SCHEMA_PART,
     .parts = ANY_MACHINE | PART(SCENARIO_CONTROLLER),
     .required = true,
     .meaning = "The machine that receives it."},
    {.name = "port",
     AT(scenario_segment, port),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = UINT16_MAX,
     .required = true,
     .meaning = "The listening port of its connection, at either machine."},
    {.name = "connection",
     AT(scenario_segment, connection),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = TCP_TRACKED_MAX,
     .derived = "any",
     .meaning = "Which of the parallel connections. A new one gets the lowest number that no open "
                "one has."},
    {.name = "phase",
     AT(scenario_segment, phases),
     .type = SCHEMA_CHOICE,
     .choices = scenario_phase_choices,
     .default_text = "data",
     .meaning = "The segment's place in its connection."},
    {.name = "since",
     AT(scenario_segment, since_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .default_text = "0s",
     .meaning = "Earlier segments do not count."},
    {.name = "once",
     AT(scenario_segment, once),
     .type = SCHEMA_CONDITION,
     .derived = "the start of the run",
     .meaning = "Segments count only once this condition has held, and `since` counts from then."},
};

const struct schema_map schema_segment = {
    .name = "timeline.segment",
    .bytes = sizeof(struct scenario_segment),
    KEYS(segment_keys),
    .source_marks = true,
    .meaning = "TCP segments to or from a VM that is a PC. Without a `delay`, the item starts "
               "before the segment is delivered. If the n-th never comes, the verdict is at best "
               "UNKNOWN.",
};
