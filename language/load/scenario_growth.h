/* language/load/scenario_growth.h - adds items to the timeline of a scenario that is already running,
 * for example an order that the user gives in a session.
 *
 * The file is loaded again with the items appended, so the loader checks and completes them like
 * any other item. The running scenario then takes the items from that load, which is called
 * their lender. A load is either whole, or an excerpt, which omits the earlier added items that
 * do not affect the new ones.
 *
 *  G1. The timeline and all tables that are indexed by item have their full size from the start
 *      (scenario_item_capacity), so a pointer to an item stays valid.
 *  G2. An item can be added only if it would not have changed the run so far: it is not yet due,
 *      shapes no part of the world, and matches no pattern that the judge watches.
 *  G3. The data that an added item points to do not move while the item is in progress.
 *  G4. After an excerpt, `written` and the expectations that are judged at the end are out of
 *      date until the next whole load. A whole load need not add an item. */
#ifndef ORRERY_LANGUAGE_SCENARIO_GROWTH_H
#define ORRERY_LANGUAGE_SCENARIO_GROWTH_H

#include "language/scenario.h"

/* Reserves room for `items` more items. Call it before anything is built from the scenario.
 * Unused room costs only address space. */
void scenario_make_room(struct scenario *scenario, uint32_t items);

enum scenario_growth {
    GROWTH_SIMULATED,
    /* A real run keeps no hash, so an item may `create` something that already exists, such as a
     * folder for snapshots. */
    GROWTH_REAL,
    /* The last growth of a run. No lender will be freed, so an item may wait for a future
     * condition or call. */
    GROWTH_LAST,
};
/* Returns whether there is room for the new items of `load`, and G2 holds for them. The new
 * items start at `first`. The load is whole if `first` equals scenario->item_count. */
bool scenario_can_grow(const struct scenario *scenario, const struct scenario *load, uint32_t first,
                       enum scenario_growth growth);
/* Appends the items of `load` from `first` on, and takes ownership of `load`. A whole load frees
 * the earlier loads that G3 no longer needs. */
void scenario_grow(struct scenario *scenario, struct scenario *load, uint32_t first,
                   bool (*is_under_way)(const void *context, uint32_t item), const void *context);

#endif
