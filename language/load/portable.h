/* language/load/portable.h - a loaded scenario as one file that can be stored elsewhere.
 *
 * The file incorporates the files that the scenario extends, `--set`, and the values of the
 * cell. It keeps the author's ranges and shorthands. The queries of the URLs that `orrery image` fetches
 * are hidden (language/files/hidden_query.h). */
#ifndef ORRERY_LANGUAGE_PORTABLE_H
#define ORRERY_LANGUAGE_PORTABLE_H

#include "language/scenario.h"

/* Returns a copy of the scenario's tree, which borrows texts from the scenario. Paths are
 * rewritten to work from `folder`, or are absolute if `folder` is NULL. */
struct yaml_node *portable_tree(struct arena *arena, const struct scenario *scenario,
                                const char *folder);
/* Works like portable_tree, but hides no query. It is for a file that may replace the user's scenario. */
struct yaml_node *portable_tree_with_queries(struct arena *arena, const struct scenario *scenario,
                                             const char *folder);
/* Works like portable_tree, but makes paths absolute and puts `prefix` before them. */
struct yaml_node *portable_tree_below(struct arena *arena, const struct scenario *scenario,
                                      const char *prefix);
/* Prints a portable tree as text, with each dollar sign escaped. */
const char *portable_text(struct arena *arena, const struct yaml_node *root);

#endif
