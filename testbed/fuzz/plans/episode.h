/* testbed/fuzz/plans/episode.h - the part of a timeline that the plans of one world are about.
 *
 *     0                 begin           end            the scenario's end
 *     ├── as written ─────┼── faults ────┤ left out ──────────┤
 *     ├── as written ────────────────────┼── drawn orders, and faults ──┤      with an encore
 *
 * A plan forks at its first fault, and would pay for all orders behind it. So most worlds end early,
 * each at another time. Half of those get an encore: orders that their author has not thought of.
 *
 *  E1. An episode follows from the world's seed. Seeds that follow each other spread evenly.
 *  E2. Only a world with hard settings is cut short, because it has no expectations. */
#ifndef ORRERY_TESTBED_EPISODE_H
#define ORRERY_TESTBED_EPISODE_H

#include "testbed/fuzz/plans/sketch.h"

struct plan_rules;

struct episode {
    sim_time begin, end; /* faults start in this time */
    sim_time cut;        /* items from then on are left out; SIM_NEVER: none */
    bool has_encore;     /* from `begin` on */
};

struct episode episode_of(const struct plan_rules *rules, uint32_t seed);
/* Cuts the timeline, and lets some guests be busy during an order. The sketch loads afterwards. */
void episode_write(struct sketch *sketch, struct episode episode, uint32_t seed);

#endif
