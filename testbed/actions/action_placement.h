/* testbed/actions/action_placement.h - placement orders that other actions give. */
#ifndef ORRERY_TESTBED_ACTION_PLACEMENT_H
#define ORRERY_TESTBED_ACTION_PLACEMENT_H

#include "language/timeline/scenario_timeline.h"

/* Turns `item` into a `resume-node` of a node that is in a cluster. */
void action_placement_make_resume(struct scenario_item *item, uint32_t node);

#endif
