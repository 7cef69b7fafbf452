/* language/load/alternatives.h - lets a file replace a key of the file that it extends by another key
 * that excludes the first. A plain merge would keep both keys, which is an error. */
#ifndef ORRERY_LANGUAGE_ALTERNATIVES_H
#define ORRERY_LANGUAGE_ALTERNATIVES_H

#include "language/yaml/yaml_tree.h"

/* Removes from the scenario `base` each key to which `over` gives an alternative, and the keys that
 * make sense only beside it. So `end: {at: 1h}` replaces `end: {when: ..., then: 1s}`. */
void alternatives_make_room(struct yaml_node *base, const struct yaml_node *over);

#endif
