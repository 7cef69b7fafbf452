/* language/scenario_resources.h - what programs in guests hold and release, such as the role of
 * the primary. The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_RESOURCES_H
#define ORRERY_LANGUAGE_SCENARIO_RESOURCES_H

#include "language/schema.h"

struct scenario_resource {
    const struct yaml_node *source;
    const char *name;
    int64_t holders_max;
};

extern const struct schema_map schema_resource;

#endif
