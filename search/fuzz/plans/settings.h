/* search/fuzz/plans/settings.h - varies the configuration of a scenario at random, so that a search
 * reaches bugs that the defaults hide. For example, some worlds get volumes that are too small for
 * their files. These *stress settings* are keys of the schema (drawn_keys.h) and further parts
 * (added_parts.h).
 *
 *  H1. The settings are determined by the plan's seed, so a mutated plan has the same settings
 *      as its parent.
 *  H2. No key that the scenario sets is changed, except the rate and span of requests, and the
 *      memory of tiny VMs. A scenario can allow more (hard_guests.h).
 *  H3. A plan with stress settings drops the scenario's expectations, which were written for
 *      different equipment. */
#ifndef ORRERY_SEARCH_SETTINGS_H
#define ORRERY_SEARCH_SETTINGS_H

#include "search/fuzz/plans/sketch.h"

/* One in this many consecutive seeds gets no stress settings. */
#define SETTINGS_SEED_CYCLE 3U

/* Returns whether the world with this seed gets stress settings. */
bool settings_enabled(uint32_t seed);
/* Adds the stress settings of this seed, if it has any. The sketch must be valid, and remains
 * valid. */
void settings_draw(struct sketch *sketch, uint32_t seed);

#endif
