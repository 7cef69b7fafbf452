/* testbed/run/event_tally.h - the table of `orrery run --events`: what makes a run dear. */
#ifndef ORRERY_TESTBED_EVENT_TALLY_H
#define ORRERY_TESTBED_EVENT_TALLY_H

#include "sim/kernel/kernel.h"

#include <stdio.h>

struct event_tally;

/* Counts the events of `sim` from now on. Freed after the run. */
struct event_tally *event_tally_new(struct sim *sim);
void event_tally_free(struct event_tally *tally);
/* The commonest causes first. `events` is the run's own count, which includes those that were worked out. */
void event_tally_print(const struct event_tally *tally, uint64_t events, FILE *out);

#endif
