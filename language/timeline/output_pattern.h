/* language/timeline/output_pattern.h - selects lines of the output of guests, at which an item starts or a
 * sweep injects its fault. */
#ifndef ORRERY_LANGUAGE_OUTPUT_PATTERN_H
#define ORRERY_LANGUAGE_OUTPUT_PATTERN_H

#include "language/scenario_parts.h"

struct diagnostics;
struct scenario;

struct output_pattern {
    const struct yaml_node *source; /* NULL if the scenario gives no pattern here. */
    struct scenario_parts vms;
    const char *service, *has; /* NULL matches anything. */
};

extern const struct schema_map schema_output_pattern;

/* Reports a pattern that no line can match. */
void output_pattern_check(const struct scenario *scenario, const struct output_pattern *pattern,
                          struct diagnostics *diagnostics);
/* Returns whether the pattern selects a line of one of its VMs. `service` is "" for a line that
 * no service wrote. */
bool output_pattern_matches(const struct output_pattern *pattern, const char *service,
                            const char *line);

#endif
