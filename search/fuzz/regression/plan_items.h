/* search/fuzz/regression/plan_items.h - finds in a saved finding the timeline items that the search has
 * added, and the keys that say when each starts.
 *
 * In a finding, its name tells such an item from the user's own (language/timeline/added_items.h). */
#ifndef ORRERY_SEARCH_PLAN_ITEMS_H
#define ORRERY_SEARCH_PLAN_ITEMS_H

#include "search/fuzz/plans/sketch.h"

/* The nodes that say when an item starts. */
struct plan_trigger {
    struct yaml_node *map;       /* The item, or its `call` or `segment`. */
    struct yaml_node *condition; /* `when` or `once`, or NULL. */
    struct yaml_node *time;      /* `at`, `delay`, `from` or `since`, or NULL. */
    sim_time time_ns;
};

/* Returns the added item after `previous`, or with NULL the first. Returns NULL after the last. */
struct yaml_node *plan_items_next(const struct yaml_node *root, const struct yaml_node *previous);
const char *plan_item_name(const struct yaml_node *item);
struct plan_trigger plan_item_trigger(struct yaml_node *item);
/* Sets `sketch->injected` to the number of added items, without those that undo a fault. Injected items
 * have to be the last of the timeline, so it sets 0 if the user has put an item after them. */
void plan_items_mark(struct sketch *sketch);

#endif
