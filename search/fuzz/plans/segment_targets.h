/* search/fuzz/plans/segment_targets.h - chooses the targeted faults at TCP segments for the rounds
 * of server_rounds.h.
 *
 *  S1. Each fault goes to the pair of fault kind and kind of point that has been tried least,
 *      weighted by what such a fault tends to reveal. No fault kind is tried twice at one segment.
 *  S2. A kind belongs to a recovery if only runs with a fault have seen it. So does each segment of
 *      a connection that a server opens after a fault at a segment, because a protocol that
 *      resumes often does so on its old port.
 *  S3. Where servers sync files or write to disks, those points keep most of the targeted faults.
 *  S4. A reset makes servers connect again, but often only in one phase of their protocol. So one
 *      reset is traced for each port, direction and phase, whatever else its round traces. */
#ifndef ORRERY_SEARCH_SEGMENT_TARGETS_H
#define ORRERY_SEARCH_SEGMENT_TARGETS_H

#include "search/fuzz/plans/plan.h"

struct segment_targets;

/* Allocates the state in `arena`. */
struct segment_targets *segment_targets_new(struct arena *arena, uint64_t seed);
/* Records an injection point that the tracing run has found. Of a call, only its effect is noted
 * (S3). */
void segment_targets_add_point(struct segment_targets *targets, const struct draft *tracing_run,
                               const struct injection_point *point);
/* Begins a round with `count` targeted faults of all sorts. `may_trace` lets some of those at
 * segments be tracing runs. */
void segment_targets_begin_round(struct segment_targets *targets, uint64_t count, bool may_trace);
/* Writes the round's next draft to `out`. Returns false once segments have had their share of the
 * round, or all has been tried. */
bool segment_targets_next(struct segment_targets *targets, struct draft *out);

#endif
