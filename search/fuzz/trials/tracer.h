/* search/fuzz/trials/tracer.h - a tracer that lists a few injection points of each
 * kind in one run. It changes nothing in the run.
 *
 * For each kind of call on each machine, the tracer keeps the first two calls, a random call and
 * the last call. It samples separately for each kind of order in progress, because, for example,
 * a guest's write takes a different path while its disk is being moved.
 *
 * testbed/calls/call_census.h (C1) says which calls are of one kind. */
#ifndef ORRERY_SEARCH_TRACER_H
#define ORRERY_SEARCH_TRACER_H

#include "search/fuzz/plans/draft.h"
#include "testbed/run/run.h"

struct tracer;

/* Starts tracing the calls from `from` to `until`, both included. The run must have counted its
 * calls from time 0. */
struct tracer *tracer_new(struct run *run, sim_time from, sim_time until);
/* After the run, writes each sampled struct injection_point to `out`, frees the tracer, and returns the
 * number of points. */
size_t tracer_finish(struct tracer *tracer, FILE *out);

#endif
