/* checks/judge/values.c - makes the values of properties. */
#include "checks/judge/values.h"

#include "base/report_text.h"
#include "checks/judge/facts.h"
#include "sim/assert.h"

#include <string.h>

bool property_is(const struct property_row *property, const char *name)
{
    return strcmp(property->name, name) == 0;
}

struct expression_value value_unknown(void)
{
    return (struct expression_value){.known = false};
}

struct expression_value value_number(int64_t value)
{
    return (struct expression_value){.known = true, .number = value};
}

struct expression_value value_count(uint64_t value)
{
    return value_number((int64_t)value);
}

struct expression_value value_word(const char *value)
{
    return (struct expression_value){.known = true, .word = value};
}

struct expression_value value_instant(sim_time at)
{
    return at == SIM_NEVER ? value_unknown() : value_number(at);
}

struct expression_value value_between(sim_time from, sim_time to)
{
    return from == SIM_NEVER || to == SIM_NEVER ? value_unknown() : value_number(to - from);
}

struct expression_value value_rate(uint64_t bytes, sim_time took)
{
    if (took <= 0) {
        return value_unknown();
    }
    uint64_t bps = report_bps(bytes, took);
    return value_number(bps > INT64_MAX ? INT64_MAX : (int64_t)bps);
}

struct expression_value value_of_latency(const struct judge_latency *latency,
                                         const struct property_row *property)
{
    const char *which = strrchr(property->name, '.');
    SIM_ASSERT(which != NULL);
    if (latency->count == 0) {
        return value_unknown();
    }
    if (property->percentile_ppm != 0) {
        return value_number(histogram_percentile(&latency->times, property->percentile_ppm));
    }
    if (strcmp(which, ".min") == 0) {
        return value_number(latency->min);
    }
    if (strcmp(which, ".max") == 0) {
        return value_number(latency->max);
    }
    SIM_ASSERT(strcmp(which, ".mean") == 0);
    return value_number(latency->sum / (sim_time)latency->count);
}

struct expression_value value_named(const struct judge *judge, struct scenario_part part,
                                    const char *property)
{
    const struct property_row *row =
        property_find(property_class(judge_scenario(judge), part), property);
    return row != NULL ? judge_value(judge, part, row) : value_unknown();
}

bool value_is_word(const struct judge *judge, struct scenario_part part, const char *property,
                   const char *word)
{
    const struct expression_value value = value_named(judge, part, property);
    return value.known && strcmp(value.word, word) == 0;
}
