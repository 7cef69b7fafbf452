/* search/fuzz/trials/guest_tracer.h - a tracer that lists the injection points inside
 * the servers of one run. It changes nothing in the run.
 *
 * Only calls with an effect are injection points. A point's kind consists of the call, its
 * service, the pattern of its object (path_pattern.h), and its context. The context is the process's previous
 * such call or, for a disk request, the guest's last sync and the number of requests since. The
 * tracer keeps a few random points of each kind in each guest, and adds those of
 * segment_tracer.h. */
#ifndef ORRERY_SEARCH_GUEST_TRACER_H
#define ORRERY_SEARCH_GUEST_TRACER_H

#include "search/fuzz/plans/draft.h"
#include "testbed/run/run.h"

struct guest_tracer;

/* Prepares the servers for intercepting their calls, so that each fork of the run need not do so
 * before it traces, injects a fault or preempts. */
void guest_tracer_prepare(struct run *run);

/* Starts tracing the calls that the run's servers make between `from` and `until`. */
struct guest_tracer *guest_tracer_new(struct run *run, sim_time from, sim_time until);
/* Stops tracing. Call it when the run departs from its scenario text, because no other run would
 * make the same calls from then on. `tracer` may be NULL. */
void guest_tracer_stop(struct guest_tracer *tracer);
/* After the run, writes each sampled struct injection_point to `out`, frees the tracer, and returns the
 * number of points. */
size_t guest_tracer_finish(struct guest_tracer *tracer, FILE *out);

#endif
