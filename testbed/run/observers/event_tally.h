/* testbed/run/observers/event_tally.h - the table of `orrery run --events`, which shows what makes a run
 * expensive. */
#ifndef ORRERY_TESTBED_EVENT_TALLY_H
#define ORRERY_TESTBED_EVENT_TALLY_H

#include "sim/kernel/kernel.h"

#include <stdio.h>

struct event_tally;

/* Starts counting the events of `sim` by cause. The caller frees the tally after the run. */
struct event_tally *event_tally_new(struct sim *sim);
void event_tally_free(struct event_tally *tally);
/* Prints the table, with the most frequent causes first. `events` is the run's own count, which
 * includes events that were computed without being run. */
void event_tally_print(const struct event_tally *tally, uint64_t events, FILE *out);

#endif
