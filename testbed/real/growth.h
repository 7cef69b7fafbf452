/* testbed/real/growth.h - adds the orders of an interactive session to the scenario of every
 * process.
 *
 * The supervisor stores the text of the latest scenario in shared memory. A machine loads that
 * text before it takes a call or writes a record, because either may refer to a new item. */
#ifndef ORRERY_TESTBED_REAL_GROWTH_H
#define ORRERY_TESTBED_REAL_GROWTH_H

#include "testbed/real/process.h"

/* Allocates the shared memory for the text. Call it before the keeper is forked. */
void growth_share(struct plan *plan);
/* Publishes the scenario `longer`, before the supervisor adopts its new items. Returns false if
 * its text does not fit. */
SIM_CHECKED bool growth_publish(const struct plan *plan, struct scenario *longer);
/* Loads the published scenario if it has new items, and adds them to this process's world. */
void growth_follow(struct process *process);

#endif
