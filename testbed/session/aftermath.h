/* testbed/session/aftermath.h - lets a session run until its orders have had their effects.
 *
 *  A1. Every order is waited for, unless it is endless or waits for a condition. So is an item of
 *      the file that a condition has started.
 *  A2. Then the world has to be calm for a while: no VM is down or moving, no node is about to be
 *      given up, no volume is paused, and no copy or merge goes on.
 *  A3. What stays broken for longer than any expectation measures is the result of the run.
 *  A4. A session without orders has no aftermath, and no time passes. */
#ifndef ORRERY_TESTBED_AFTERMATH_H
#define ORRERY_TESTBED_AFTERMATH_H

#include "testbed/session/session.h"

/* Runs to `at_most` at the latest. With SESSION_MET it is over; otherwise `open` says what is not,
 * and stays empty if only the calm was cut short. */
enum session_stop aftermath_run(struct session *session, sim_time at_most,
                                struct report_text *open);

#endif
