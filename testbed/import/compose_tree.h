/* testbed/import/compose_tree.h - a Compose file as JSON, with its anchors and merges resolved.
 * Every single value is a string, or null. */
#ifndef ORRERY_TESTBED_COMPOSE_TREE_H
#define ORRERY_TESTBED_COMPOSE_TREE_H

#include "testbed/import/compose.h"

#include <jansson.h>

/* NULL, and `error` with the place, if it is no YAML, or is too large. */
json_t *compose_tree_read(struct arena *arena, const struct import_file *file, const char **error);

#endif
