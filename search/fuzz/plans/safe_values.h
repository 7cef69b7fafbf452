/* search/fuzz/plans/safe_values.h - lists the values that a row of the schema declares as safe
 * (language/schema.h, K5). */
#ifndef ORRERY_SEARCH_SAFE_VALUES_H
#define ORRERY_SEARCH_SAFE_VALUES_H

#include "language/schema.h"

/* Returns whether the key's `safe` is this special value, such as SCHEMA_ANY. */
bool safe_values_are(const struct schema_key *key, const char *special);
/* Returns how many values can be drawn for the key, which may be none. SCHEMA_ANY leaves out the
 * default, which all other plans have. Names of parts come from `scenario`. */
uint32_t safe_value_count(const struct schema_key *key, const struct scenario *scenario);
/* Returns one of them as YAML, which further keys may follow. */
const char *safe_value(struct arena *arena, const struct schema_key *key,
                       const struct scenario *scenario, uint32_t index);

#endif
