/* testbed/language/scale.h - a scenario with all memory, data and rates divided by its `scale`.
 *
 *     scenario ──scenario_divided──► small scenario ──► world, oracles, actions
 *        │                                                 │ records
 *        └──► judge, report, recording ◄──── times N ──────┘ (testbed/run/run_scale.h)
 *
 * Time is not scaled: a thirty-second of the bytes at a thirty-second of the rate takes as long.
 *
 *  X1. Sizes, rates and frequencies are divided, and all other quantities are kept. So a new key of
 *      the schema scales by its unit; scale.c lists the exceptions.
 *  X2. Sizes are rounded down, so that parts which fitted into a whole still do.
 *  X3. A cost for each byte or page is multiplied, here or by the world (world_costs.c).
 *  X4. Both scenarios have the same parts and items under the same indices. */
#ifndef ORRERY_TESTBED_SCALE_H
#define ORRERY_TESTBED_SCALE_H

#include "testbed/language/schema.h"

#include <stdio.h>

#define SCALE_MAX 4096

struct report_text;
struct scenario_vm;

/* The N of `scale: N`; 1 for a scenario that is run at full size. */
static inline int64_t scale_of(const struct scenario *scenario)
{
    return scenario->scale > 1 ? scenario->scale : 1;
}

/* For the loader: what a value becomes. It keeps those that scale_decided changes. */
int64_t scale_value(const struct schema_map *map, const struct schema_key *key, int64_t value,
                    int64_t divisor);
/* After the rules: divides what they decided, and what depends on several keys. */
void scale_decided(struct scenario *small);
/* How many requests at full size one request of the divided load stands for. */
int64_t scale_request_weight(const struct scenario *scenario, const struct scenario_vm *vm,
                             uint32_t load, int64_t divisor);

/* True, with the reason, if the scenario has something that cannot be divided. */
bool scale_is_refused(const struct scenario *scenario, struct report_text *why);
/* Says that figures are scaled, and which cannot be trusted: of that scenario, or with NULL of any. */
void scale_add_notice(struct report_text *text, int64_t scale, const struct scenario *scenario);
/* The same as a paragraph of a report, behind the word "scaled". Nothing at full size. */
void scale_print_notice(FILE *out, int64_t scale, const struct scenario *scenario);
/* The shortest stall of a guest that is news: a second, or what the scale alone can cause. */
sim_time scale_least_stall(const struct scenario *scenario);

/* Asserts that each exception names a key of the schema. */
void scale_check(void);

#endif
