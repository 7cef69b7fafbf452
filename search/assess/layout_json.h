/* search/assess/layout_json.h - the parts of a scenario, as far as a drawing of it needs them. */
#ifndef ORRERY_SEARCH_ASSESS_LAYOUT_JSON_H
#define ORRERY_SEARCH_ASSESS_LAYOUT_JSON_H

#include "language/scenario.h"

#include <jansson.h>

/* Returns a new object with the lists `sites`, `clusters`, `hosts`, `vms`, `networks`, `lines`, `arrays`,
 * `volumes` and `witnesses`. Each entry has a `name` and a `label`, and refers to others by name. */
json_t *layout_json(const struct scenario *scenario);

#endif
