/* checks/judge/expectations/judge_onset.h - finds when an expectation that is judged at the end became
 * false.
 *
 * For example, `web.state == running` fails at the end of the run, but its onset is when web
 * stopped for the last time. Recordings store that instant. Watching for it schedules no event,
 * so it does not change the run. */
#ifndef ORRERY_CHECKS_JUDGE_ONSET_H
#define ORRERY_CHECKS_JUDGE_ONSET_H

#include "checks/judge/judge.h"

/* Starts tracking the onsets. Call it after judge_expect and before the run. */
void judge_watch_onsets(struct judge *judge);
/* Returns when a failed expectation last became false. Returns 0 if it did not fail, or if no
 * single instant made it false. Call it after judge_finish. */
sim_time judge_onset(const struct judge *judge, uint32_t expectation);

#endif
