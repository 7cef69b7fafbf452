/* language/vms/scenario_phases.h - the `phases` of a value that changes over time.
 *
 * To give a key phases, embed a struct scenario_phases, describe its items with a schema map of
 * SCHEMA_PHASE_TIMES and one key for `value`, and call phase_rules_apply (rules/workload_rules.h). */
#ifndef ORRERY_LANGUAGE_SCENARIO_PHASES_H
#define ORRERY_LANGUAGE_SCENARIO_PHASES_H

#include "sim/basics.h"
#include "vm/guest/phases.h"

struct yaml_node;

struct scenario_phase {
    const struct yaml_node *source;
    int64_t at_ns, daily_ns, for_ns, every_ns; /* each may be QUANTITY_ABSENT */
    int64_t value;
};

struct scenario_phases {
    struct scenario_phase *items;
    uint32_t count;
    struct phases decided;
};

#define SCHEMA_PHASE_TIME(word, member, least, most, reading, absent, words)                       \
    {                                                                                              \
        .name = (word), AT(scenario_phase, member), .type = SCHEMA_QUANTITY,                       \
        .unit = QUANTITY_TIME, .min = (least), .max = (most), .clock = (reading),                  \
        .derived = (absent), .meaning = (words)                                                    \
    }
#define SCHEMA_PHASE_TIMES                                                                         \
    SCHEMA_PHASE_TIME("at", at_ns, 0, YEAR, SCHEMA_INSTANT, "the start of the run",                \
                      "When the phase begins."),                                                   \
        SCHEMA_PHASE_TIME("for", for_ns, SIM_MS, YEAR, SCHEMA_NO_CLOCK, "until the run ends",      \
                          "How long it lasts."),                                                   \
        SCHEMA_PHASE_TIME("every", every_ns, SIM_MS, YEAR, SCHEMA_NO_CLOCK, "once",                \
                          "Repeats it with this period."),                                         \
        SCHEMA_PHASE_TIME("daily", daily_ns, 0, SIM_DAY, SCHEMA_TIME_OF_DAY, "none",               \
                          "Time of day at which it begins each day. Replaces `at` and `every`.")

#endif
