/* testbed/language/load/portable.h - a loaded scenario as one file that can be stored elsewhere.
 *
 * It has what the file extends, `--set`, and the values of its cell in it, and keeps the author's
 * ranges and shorthands. */
#ifndef ORRERY_TESTBED_PORTABLE_H
#define ORRERY_TESTBED_PORTABLE_H

#include "testbed/language/scenario.h"

/* A copy of its tree, which borrows texts from the scenario. Paths lead to their files from
 * `folder`; they are absolute where that is NULL. */
struct yaml_node *portable_tree(struct arena *arena, const struct scenario *scenario,
                                const char *folder);
/* The same with absolute paths, which have `prefix` before them. */
struct yaml_node *portable_tree_below(struct arena *arena, const struct scenario *scenario,
                                      const char *prefix);
/* Such a tree as text, in which no dollar calls a variable. */
const char *portable_text(struct arena *arena, const struct yaml_node *root);

#endif
