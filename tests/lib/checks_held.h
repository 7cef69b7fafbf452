/* tests/lib/checks_held.h - the verdict of a run's own checks, for tests of node software. Such a test
 * may leave a VM down or an order unfinished on purpose, and says so in its own code. */
#ifndef ORRERY_TESTS_CHECKS_HELD_H
#define ORRERY_TESTS_CHECKS_HELD_H

#include "report/report.h"

/* Returns whether nothing but a caveat keeps the run from passing. */
static inline bool checks_held(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->results.count; i++) {
        const struct verdict_result *each = &result->results.items[i];
        if (each->kind != VERDICT_CAVEAT && verdict_is_obstacle(each)) {
            return false;
        }
    }
    return true;
}

#endif
