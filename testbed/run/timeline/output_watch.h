/* testbed/run/timeline/output_watch.h - passes on the lines of guests that a pattern selects. */
#ifndef ORRERY_TESTBED_OUTPUT_WATCH_H
#define ORRERY_TESTBED_OUTPUT_WATCH_H

#include "language/timeline/output_pattern.h"
#include "sim/recording/recorder.h"

struct world;

/* Calls `listener` with the record of each matching line, for as long as the world exists. */
void output_watch(struct world *world, const struct output_pattern *pattern,
                  recorder_listener *listener, void *context);

#endif
