/* search/fuzz/plans/safe_values.h - lists the values that a search may give to a key of the scenario.
 * The field `safe` of the key's row declares them (language/schema.h, K5). For example, "1|4" stands
 * for two values, and SCHEMA_ANY for every choice but the default. */
#ifndef ORRERY_SEARCH_SAFE_VALUES_H
#define ORRERY_SEARCH_SAFE_VALUES_H

#include "language/schema.h"

/* Returns whether the key's `safe` is this special value, such as SCHEMA_ANY. */
bool safe_values_are(const struct schema_key *key, const char *special);
/* Returns how many values can be drawn for the key, which may be none. SCHEMA_ANY leaves out the
 * default, which all other plans have. Names of parts come from `scenario`. */
uint32_t safe_value_count(const struct schema_key *key, const struct scenario *scenario);
/* Returns the value with this index as YAML. The text may go on with further keys that belong with the
 * value. */
const char *safe_value(struct arena *arena, const struct schema_key *key,
                       const struct scenario *scenario, uint32_t index);

#endif
