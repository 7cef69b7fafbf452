/* search/fuzz/plans/server_rounds.h - the plans of each round of schedule.h, in a world with servers.
 *
 *  R1. A round has random plans, and equally many targeted faults at the injection
 *      points that tracing runs have found. Rounds start small, so that a short
 *      campaign covers the whole window. Plans are ordered by their starts and fork times.
 *  R2. Plans are expensive, so injection points are kept from round to round. Each targeted
 *      fault uses the least-tried pair of fault kind and point kind; faults tried at
 *      the same call and object count too.
 *  R3. The first tracing run has no faults. A few plans of later rounds are traced too, and
 *      one targeted fault in four goes to a kind of point that only these plans have seen, which
 *      belongs to a recovery.
 *  R4. If the servers run on several nodes, at least a third of each round parts their network, before R9.
 *  R5. The first round has fresh starts, and ends with a run without faults that measures and traces
 *      the settled start (servers.h, V9). After that, half of the random plans have each start, and a
 *      targeted fault has that of the run which found its point.
 *  R6. If the timeline pauses before the window, each round has one early power cut (servers.h, V11).
 *      With ranges it has none, because the pause is known only for the first world.
 *  R7. The stages of server_shapes.h and then the first tracing run come before all these rounds, so the
 *      first round already has targeted faults. The second cuts the power of all servers again, with a
 *      settled start, since a bug of the first start may have hidden another.
 *  R8. In one plan of each round, all servers lose power while the leader's disk is slow.
 *  R9. Plans of pairs (server_pairs.h) take the places of two in three random plans and partitions, and
 *      of one in three once each pair has been chosen.
 * R10. The walk (server_walk.h) has a turn before each round, and its opening precedes the shapes. Pairs
 *      wait until each role has had each kind of fault alone. */
#ifndef ORRERY_SEARCH_SERVER_ROUNDS_H
#define ORRERY_SEARCH_SERVER_ROUNDS_H

#include "search/fuzz/plans/server_pairs.h"

struct server_rounds;
struct server_walk;

/* Allocates the state in `arena`. All arguments are borrowed. */
struct server_rounds *server_rounds_new(struct arena *arena, const struct plan_rules *rules,
                                        const struct worlds *worlds);
/* Returns the drafts, not yet numbered, of the round that begins with plan `first`. They are
 * valid until the next call. */
const struct draft *server_rounds_next(struct server_rounds *rounds, uint64_t first,
                                       uint32_t *count);
/* Records the window of the settled start. Call it before adding the points of that run. */
void server_rounds_set_settled_window(struct server_rounds *rounds,
                                      const struct servers_window *window);
/* Records the result of a draft with `watches_takeover`. */
void server_rounds_add_takeover(struct server_rounds *rounds, const struct draft *draft,
                                struct server_takeover takeover, bool has_passed);
/* Returns the pairs that the rounds cover. */
struct server_pairs *server_rounds_pairs(const struct server_rounds *rounds);
/* Returns the walk that takes turns with the rounds. */
const struct server_walk *server_rounds_walk(const struct server_rounds *rounds);
/* Records one injection point that the tracing run has found. */
void server_rounds_add_point(struct server_rounds *rounds, const struct draft *tracing_run,
                             const struct injection_point *point);

#endif
