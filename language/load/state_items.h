/* language/load/state_items.h - turns the hardware that is broken at the start into faults.
 *
 * A node that is down, a link of `down-links` and a failed QDevice each become a lasting fault at 0s,
 * which has `of_state` set. So the world and all that judges it treat them like any other fault.
 *
 *  I1. These items come first in the timeline, so that an item that is appended to a file changes the
 *      number of no other. They take no number from the names of the file's items.
 *  I2. They are no part of the resolved text, which has their keys instead.
 *  I3. They are no events of the run: a report names the state once, and they never count as the
 *      fault that a scenario has tested. */
#ifndef ORRERY_LANGUAGE_STATE_ITEMS_H
#define ORRERY_LANGUAGE_STATE_ITEMS_H

#include "language/scenario.h"

/* Returns `timeline`, which may be NULL, with those faults before its items, and sets
 * `state_item_count`. The scenario's nodes and clusters have been filled. */
const struct yaml_node *state_items_prepend(struct scenario *scenario,
                                            const struct yaml_node *timeline);

#endif
