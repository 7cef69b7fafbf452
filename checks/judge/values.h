/* checks/judge/values.h - makes the values of properties. An instant or a time that is
 * SIM_NEVER gives an unknown value. */
#ifndef ORRERY_CHECKS_VALUES_H
#define ORRERY_CHECKS_VALUES_H

#include "checks/judge/judge.h"

bool property_is(const struct property_row *property, const char *name);
struct expression_value value_unknown(void);
struct expression_value value_number(int64_t value);
struct expression_value value_count(uint64_t value);
struct expression_value value_word(const char *value);
struct expression_value value_instant(sim_time at);
struct expression_value value_between(sim_time from, sim_time to);
/* Returns the rate in bits per second, or an unknown value if `took` is not positive. */
struct expression_value value_rate(uint64_t bytes, sim_time took);
/* Returns the percentile, minimum, maximum or mean that the property names, or an unknown value
 * if there are no samples. */
struct expression_value value_of_latency(const struct judge_latency *latency,
                                         const struct property_row *property);

/* Returns the present value of a property by its name. It is unknown if the part has no such property. */
struct expression_value value_named(const struct judge *judge, struct scenario_part part,
                                    const char *property);
/* Returns whether that value is this word. */
bool value_is_word(const struct judge *judge, struct scenario_part part, const char *property,
                   const char *word);

#endif
