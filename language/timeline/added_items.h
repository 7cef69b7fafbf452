/* language/timeline/added_items.h - tells the items that a search has added from the user's own.
 *
 * Only its name marks such an item: `fuzz` followed by a digit or a hyphen, as in `fuzz1` or
 * `fuzz-seed`. So the text of a plan is judged like the plan itself. */
#ifndef ORRERY_LANGUAGE_TIMELINE_ADDED_ITEMS_H
#define ORRERY_LANGUAGE_TIMELINE_ADDED_ITEMS_H

#include <string.h>

#define ADDED_ITEM_PREFIX "fuzz"

static inline bool item_name_is_added(const char *name)
{
    return strncmp(name, ADDED_ITEM_PREFIX, strlen(ADDED_ITEM_PREFIX)) == 0 &&
           strspn(name + strlen(ADDED_ITEM_PREFIX), "-0123456789") > 0;
}

#endif
