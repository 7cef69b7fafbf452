/* language/timeline/scenario_end.h - questions about the end of a scenario. */
#ifndef ORRERY_LANGUAGE_SCENARIO_END_H
#define ORRERY_LANGUAGE_SCENARIO_END_H

#include "base/quantity.h"
#include "language/timeline/scenario_expect.h"

#define SCENARIO_DEFAULT_TAIL_NS (10 * SIM_S)

/* Returns whether the file has none of `at`, `when` and `after-last`. Such a run may go on for a
 * pending reaction. */
static inline bool scenario_end_is_default(const struct scenario_end *end)
{
    return end->kind == SCENARIO_END_AFTER_LAST && end->after_last_ns == QUANTITY_ABSENT;
}

/* Returns how long a run goes on after what its end waits for. */
static inline sim_time scenario_end_tail_ns(const struct scenario_end *end)
{
    if (end->kind == SCENARIO_END_AFTER_LAST) {
        return scenario_end_is_default(end) ? SCENARIO_DEFAULT_TAIL_NS : end->after_last_ns;
    }
    return end->kind == SCENARIO_END_WHEN && end->then_ns > 0 ? end->then_ns : 0;
}

#endif
