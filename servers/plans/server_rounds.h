/* servers/plans/server_rounds.h - lets the strategies (strategy.h) fill each round of schedule.h, in a
 * world with servers. One table gives their order and their shares.
 *
 *  R1. A search begins with the *opening*. Each of its rounds belongs to the first strategy that still has
 *      plans for it. Its last runs have no faults. They trace the fresh start, and measure and trace the
 *      settled start (servers.h, V9). A search without an opening has them at the end of its first round.
 *  R2. In each later round, every strategy adds its share. Each systematic strategy has a block of its own, and
 *      the others share one. A block is ordered by start and fork time. Rounds start small, so that a short
 *      search has plans of many strategies, and learns early.
 *  R3. Postponed plans leave their rounds, and form one of their own when each kind of fault has had a plan.
 *      A plan's *key* is its place in the list before that, so postponing changes the draws of no plan. */
#ifndef ORRERY_SEARCH_SERVER_ROUNDS_H
#define ORRERY_SEARCH_SERVER_ROUNDS_H

#include "search/fuzz/plans/strategy.h"

struct server_rounds;

/* Allocates the state in `arena`. All arguments are borrowed. */
struct server_rounds *server_rounds_new(struct arena *arena, const struct plan_rules *rules,
                                        const struct worlds *worlds);
/* Returns the drafts, not yet numbered, of the round that begins with plan `first`. They are
 * valid until the next call. */
const struct draft *server_rounds_next(struct server_rounds *rounds, uint64_t first,
                                       uint32_t *count);
/* These call the functions of the same names of all strategies. */
void server_rounds_learn(struct server_rounds *rounds, const struct draft *run,
                         const struct lesson *lesson);
void server_rounds_count(const struct server_rounds *rounds, const struct draft *draft,
                         const struct lesson *lesson, struct coverage *coverage);

#endif
