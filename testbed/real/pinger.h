/* testbed/real/pinger.h - the action `ping`, done by the system's own ping(8). */
#ifndef ORRERY_TESTBED_REAL_PINGER_H
#define ORRERY_TESTBED_REAL_PINGER_H

#include "language/timeline/action.h"
#include "testbed/real/news.h"

/* Returns the item's action, with `ping` replaced by one that forwards to the machine's process.
 * It is the supervisor's world_stand_in.action_of. */
const struct action *pinger_action_in_supervisor(void *context, const struct scenario_item *item);
/* Returns the item's action, with `ping` replaced by an empty one. It is a machine's
 * world_stand_in.action_of. */
const struct action *pinger_action_in_machine(void *context, const struct scenario_item *item);
/* Handles a machine's record in the supervisor. Returns false if the record is the start or the
 * end of a ping, which needs no further handling. */
bool pinger_take(struct world *world, const struct news_record *record);

#endif
