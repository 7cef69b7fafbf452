/* checks/judge/judge_observations.h - lists the facts that the simulator has noticed about guests by
 * watching them, for example that a guest sent frames that no switch carries. Caveats are made from
 * this list. */
#ifndef ORRERY_CHECKS_JUDGE_OBSERVATIONS_H
#define ORRERY_CHECKS_JUDGE_OBSERVATIONS_H

#include "checks/judge/judge.h"
#include "records/guest_observations.h"

struct judge_observation {
    struct judge_observation *next;
    enum guest_observation what;
    uint32_t vm;
    const char *name;
    sim_time last_at; /* The time of its latest record. */
};

/* Returns the observations in the order of their first records. */
const struct judge_observation *judge_observations(const struct judge *judge);

#endif
