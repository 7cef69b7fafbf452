/* viz/story/scores.h - how much each step has to do with a failure.
 *
 * The recorded causes are followed back from the first wrong moment. They are not enough, because
 * silence writes no record: a missed heartbeat does not name the crash of the node that should have
 * sent it. So a step also scores by the machines and VMs that it shares with the failure and its
 * causes. */
#ifndef ORRERY_VIZ_STORY_SCORES_H
#define ORRERY_VIZ_STORY_SCORES_H

#include "viz/story/steps.h"

/* A step with a lower score is left out of the story, even if there is room. */
#define SCORE_WORTH_TELLING 40

/* Returns an array with a score for each step, which the caller frees. `failure` may be NULL, or
 * may belong to another run. */
int32_t *scores_new(const struct steps *steps, const struct history_mark *failure,
                    sim_time wrong_at);

#endif
