/* language/timeline/added_items.h - tells the items that a search has added from the user's own.
 *
 * A search names its items `fuzz` and a digit or a hyphen, as in `fuzz1` or `fuzz-seed`. A user may choose
 * such a name too, so the search also puts a *mark* into the scenario's `accept`. The text of a plan is
 * thus judged like the plan itself.
 *
 *  A1. A scenario is a plan if it has both the mark and an item with such a name.
 *  A2. The loader marks a saved finding that has such an item (load/finding_origin.h). */
#ifndef ORRERY_LANGUAGE_TIMELINE_ADDED_ITEMS_H
#define ORRERY_LANGUAGE_TIMELINE_ADDED_ITEMS_H

#include "language/scenario.h"

#define ADDED_ITEMS_MARK "added-faults"

bool item_name_is_added(const char *name);
/* Return whether a scenario, or the tree of one, is a plan (A1). */
bool added_items_make_plan(const struct scenario *scenario);
bool added_items_make_plan_tree(const struct yaml_node *root);
/* Adds the mark to the tree of a scenario if one of its items has such a name. */
void added_items_mark(struct arena *arena, struct yaml_node *root);
/* Removes the mark if no item has such a name. */
void added_items_unmark(struct yaml_node *root);

#endif
