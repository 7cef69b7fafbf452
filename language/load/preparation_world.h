/* language/load/preparation_world.h - the part of a scenario that its preparation depends on.
 *
 * It is taken from the resolved scenario, so a file, its recordings and the plans of its search all
 * give the same. What is not part of it cannot change the saved disks, because the preparation
 * never sees it. */
#ifndef ORRERY_LANGUAGE_PREPARATION_WORLD_H
#define ORRERY_LANGUAGE_PREPARATION_WORLD_H

#include "language/scenario.h"

/* Returns the machines, networks, storage, images and `prepare` of the scenario as a tree. Its guests
 * have no services, and only the hosts run. Dollar signs are escaped as in a file. Returns NULL if
 * the scenario is too large for a tree. */
struct yaml_node *preparation_world(struct arena *arena, const struct scenario *scenario);
/* Returns the text for scenario_prepare.description, which has no paths, or NULL likewise. */
const char *preparation_description(struct arena *arena, const struct scenario *scenario);

#endif
