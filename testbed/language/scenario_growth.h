/* testbed/language/scenario_growth.h - a scenario that gets more items while it runs.
 *
 * The file is loaded again with the items appended, so the loader checks and decides them as it
 * does any. The running scenario then takes them from that load. A load is whole, or it is an
 * excerpt: one that leaves out added items which have no bearing on the new ones.
 *
 *  G1. The timeline and all tables by item have their full size from the start
 *      (scenario_item_capacity), so a pointer to an item stays valid.
 *  G2. Only an item that would have left the past as it is can be added: one that is not yet due,
 *      shapes no part of the world, and is matched by no pattern that the judge watches.
 *  G3. What an added item points to stays where it is while the item is under way.
 *  G4. After an excerpt, `written` and the expectations that are judged at the end are out of date,
 *      until the next whole load. That one need not have a new item. */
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
/* The new items of `load` are those from `first` on; it is whole if that is the count of the items of
 * `scenario`. Whether there is room, and G2 holds for them. */
bool scenario_can_grow(const struct scenario *scenario, const struct scenario *load, uint32_t first,
                       enum scenario_growth growth);
/* Takes those items, and owns `load` from now on. A whole one frees those that G3 no longer needs. */
void scenario_grow(struct scenario *scenario, struct scenario *load, uint32_t first,
                   bool (*is_under_way)(const void *context, uint32_t item), const void *context);

#endif
