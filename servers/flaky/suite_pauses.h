/* servers/flaky/suite_pauses.h - the strategy for a user's own tests: it pauses threads while a judged `exec`
 * runs, and adds no other fault.
 *
 *  U1. Each plan draws its longest pause anew, because tests fail at very different lengths.
 *  U2. Most plans begin near a turn (G5 of guest_calls.h); the others with the command, or at any time.
 *  U3. With `only_pauses`, only that of circumstances.h takes part besides. A test that fails even without
 *      pauses is then reported, but neither shrunk nor a reason to end the search.
 *  U4. Most faults end soon, or else their pauses add up to a harness's timeout, which hides the race. */
#ifndef ORRERY_SEARCH_SUITE_PAUSES_H
#define ORRERY_SEARCH_SUITE_PAUSES_H

#include "servers/plans/servers.h"

#define SUITE_PAUSES_ITEM "fuzz-pauses" /* The name of the fault. */
#define SUITE_LEAD_NS     SIM_MS /* A plan begins so long before the event that it aims at. */

struct failure;
struct judge;

/* Sets the window's `suite` from the run without faults. */
void suite_pauses_measure(struct servers_window *window, const struct judge *judge);
/* Returns whether the failure is that of one test of a judged command. */
bool suite_pauses_is_test(const struct failure *failure);

#endif
