/* testbed/debug/instant.h - brings a run to the instant at which somebody wants to look. The run has
 * the hash that it has without that. */
#ifndef ORRERY_TESTBED_INSTANT_H
#define ORRERY_TESTBED_INSTANT_H

#include "testbed/run/run.h"
#include "words/report_text.h"

struct instant {
    sim_time at;                        /* SIM_NEVER: the end of the run */
    const struct expression *condition; /* or NULL; it comes first */
    /* Called every so often on the way. May be NULL. */
    void (*passes)(void *context);
    void *context;
};

struct arrival {
    bool is_there, is_over;
};
struct arrival instant_reach(struct run *run, const struct instant *instant);

/* Runs for a while, to `until` at most. False if the run is over then. */
bool instant_go_on(struct run *run, sim_time until);

/* For one that has not come. */
void instant_add_missed(struct report_text *why, const struct run *run);

#endif
