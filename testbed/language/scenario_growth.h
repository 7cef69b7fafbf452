/* testbed/language/scenario_growth.h - a scenario that gets more items while it runs.
 *
 * The file is loaded again with the items appended, so the loader checks and decides them as it
 * does any. The running scenario then takes them from that longer one.
 *
 *  G1. The timeline and all tables by item have their full size from the start
 *      (scenario_item_capacity), so a pointer to an item stays valid.
 *  G2. Only an item that would have left the past as it is can be added: one that is not yet due,
 *      shapes no part of the world, and is matched by no pattern that the judge watches.
 *  G3. What an added item points to stays where it is while the item is under way. */
#ifndef ORRERY_TESTBED_SCENARIO_GROWTH_H
#define ORRERY_TESTBED_SCENARIO_GROWTH_H

#include "testbed/language/scenario.h"

/* Before anything is built from the scenario. Room that is not used costs only addresses. */
void scenario_make_room(struct scenario *scenario, uint32_t items);

enum scenario_growth {
    GROWTH_SIMULATED,
    /* No hash is kept, so an item may `create` what is there already, such as a folder for snapshots. */
    GROWTH_REAL,
    /* No lender will be freed, so an item may wait for a condition or a call that is yet to come. */
    GROWTH_LAST,
};
/* Whether there is room, and G2 holds for all that `longer` has appended. */
bool scenario_can_grow(const struct scenario *scenario, const struct scenario *longer,
                       enum scenario_growth growth);
/* Takes those items, and owns `longer` from now on. Frees the earlier ones that G3 no longer needs. */
void scenario_grow(struct scenario *scenario, struct scenario *longer,
                   bool (*is_under_way)(const void *context, uint32_t item), const void *context);

#endif
