/* language/load/resolved.h - a scenario with everything in it that was left out.
 *
 *  V1. What is printed loads, and to an equal scenario (property test over all shipped scenarios).
 *  V2. Parts stand in their own order (S1), keys in that of the schema; ranges and aliases are gone, choices are decided.
 *  V3. A recording stores this text; `orrery run RECORDING` loads it again.
 *  V4. The stored text hides the queries of URLs (language/files/hidden_query.h). */
#ifndef ORRERY_TESTBED_RESOLVED_H
#define ORRERY_TESTBED_RESOLVED_H

#include <stdio.h>

#include "language/scenario.h"

struct schema_key;
struct schema_map;

/* Whether the struct that `map` has filled is printed with that key. */
bool resolved_has(const struct schema_map *map, const struct schema_key *key, const void *object);
/* Returns whether the key is a map whose defaults take effect even if the scenario omits it, such as `balance`. */
bool resolved_is_implied(const struct scenario *scenario, const struct schema_map *map,
                         const struct schema_key *key, const void *object);
/* Prints the scenario for a reader. Unlike the stored text, it has the implied maps that a version of Windows fills. */
void resolved_print(const struct scenario *scenario, FILE *out);
/* The keys of one VM. */
void resolved_print_vm(const struct scenario *scenario, uint32_t vm, uint32_t indent, FILE *out);
/* The whole in memory; the caller frees. `length` may be NULL. */
char *resolved_text(const struct scenario *scenario, size_t *length);

#endif
