/* sim/kernel/tally.h - what the events of a run are for. Counting changes nothing in the run. */
#ifndef ORRERY_SIM_TALLY_H
#define ORRERY_SIM_TALLY_H

#include "sim/types.h"

struct sim;

/* What the running event does, as its callback says; NULL if it has not said. */
struct sim_purpose {
    const char *kind; /* a literal */
    const char *name; /* of the task, or NULL */
};
extern struct sim_purpose sim_purpose;

static inline void sim_event_is(const char *kind)
{
    sim_purpose.kind = kind;
}
static inline void sim_event_is_of(const char *kind, const char *name)
{
    sim_purpose = (struct sim_purpose){kind, name};
}

/* `count` is called after each event that has come through the queue. NULL: nobody counts. */
void sim_set_tally(struct sim *sim, void (*count)(void *context, struct sim_purpose purpose),
                   void *context);

#endif
