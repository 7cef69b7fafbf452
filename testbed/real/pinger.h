/* testbed/real/pinger.h - the action `ping`, done by the system's own ping(8). */
#ifndef ORRERY_TESTBED_REAL_PINGER_H
#define ORRERY_TESTBED_REAL_PINGER_H

#include "testbed/language/action.h"
#include "testbed/real/news.h"

/* world_stand_in.action_of: for the supervisor, and for the process of a machine. */
const struct action *pinger_action_in_supervisor(void *context, const struct scenario_item *item);
const struct action *pinger_action_in_machine(void *context, const struct scenario_item *item);
/* In the supervisor. False if the record is the start or the end of a ping, and has been dealt with. */
bool pinger_take(struct world *world, const struct news_record *record);

#endif
