/* report/cluster/window_doubts.c - decides which denials each caveat concerns. */
#include "report/cluster/window_doubts.h"

#include "checks/verdict/assumption_caveats.h"
#include "checks/verdict/caveat.h"
#include "language/scenario_assumptions.h"

#define ALL_DENIALS (DENIES_DOWNTIME | DENIES_BLOCKERS | DENIES_RISK)

/* The other effects change only how long things take. */
static const uint32_t denials_of_effects[ASSUMPTION_EFFECTS] = {
    [AFFECTS_RESTARTS] = DENIES_DOWNTIME,
    [AFFECTS_EVERYTHING] = ALL_DENIALS,
    [AFFECTS_PLACEMENT] = ALL_DENIALS,
    [AFFECTS_REDUNDANCY] = ALL_DENIALS,
    [AFFECTS_MOVES] = DENIES_DOWNTIME | DENIES_BLOCKERS,
    [AFFECTS_FAILOVER] = DENIES_RISK,
    [AFFECTS_PATHS] = ALL_DENIALS,
    [AFFECTS_STORAGE] = DENIES_DOWNTIME | DENIES_BLOCKERS,
};

/* Returns the set of denials that a caveat concerns. */
static uint32_t denials_of(const struct scenario *scenario, const struct verdict_result *caveat)
{
    const struct scenario_assumption *assumption = assumption_of_caveat(scenario, caveat);
    if (assumption != NULL) {
        return denials_of_effects[assumption->effect];
    }

    /* Harm that the run has seen is in the tables, and hides no other. */
    return caveat_kind_of(caveat->name) < CAVEAT_LEFT_OUT ? 0 : ALL_DENIALS;
}

uint32_t window_doubt_count(const struct run_result *result, enum denial denial)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < result->results.count; i++) {
        const struct verdict_result *each = &result->results.items[i];
        count += each->kind == VERDICT_CAVEAT && (denials_of(result->scenario, each) & denial) != 0;
    }
    return count;
}
