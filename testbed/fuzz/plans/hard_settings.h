/* testbed/fuzz/plans/hard_settings.h - settings under which bugs show, for worlds that lack them.
 *
 *  H1. They follow from the plan's seed, so a bred plan has those of its parent.
 *  H2. No key that the scenario sets is changed, except the rate and span of requests, and the memory of tiny VMs.
 *  H3. A plan with any of them has no expectations: those were written for other equipment. */
#ifndef ORRERY_TESTBED_HARD_SETTINGS_H
#define ORRERY_TESTBED_HARD_SETTINGS_H

#include "testbed/fuzz/plans/sketch.h"

/* A VM that no injected item names. */
#define HARD_SETTINGS_BYSTANDER "bystander"

/* Of so many seeds in a row, one leaves the scenario as it is. */
#define HARD_SETTINGS_ROUND 3U

bool hard_settings_apply(uint32_t seed);
/* Changes the sketch if they apply. It loads before and afterwards. */
void hard_settings_draw(struct sketch *sketch, uint32_t seed);
/* Adds keys to each map at `path` that has the key `needs`, unless the loader refuses that. */
bool hard_settings_try(struct sketch *sketch, const char *path, const char *needs,
                       const char *settings);

#endif
