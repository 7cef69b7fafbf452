/* sim/kernel/tally.h - counts the events of a run by purpose. Counting changes nothing in the
 * run. */
#ifndef ORRERY_SIM_TALLY_H
#define ORRERY_SIM_TALLY_H

#include "sim/types.h"

struct sim;

/* The purpose of the running event, as declared by its callback. The fields are NULL until then. */
struct sim_purpose {
    const char *kind; /* A string literal. */
    const char *name; /* The task's name, or NULL. */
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

/* Installs `count`, which is called after each event that came through the queue. NULL turns
 * counting off. */
void sim_set_tally(struct sim *sim, void (*count)(void *context, struct sim_purpose purpose),
                   void *context);

#endif
