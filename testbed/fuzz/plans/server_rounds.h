/* testbed/fuzz/plans/server_rounds.h - the plans of each round of schedule.h, in a world with servers.
 *
 *  R1. A round has random plans, and as many strikes at the points that scouts have found. Rounds start
 *      small, so that a short campaign sees all of the window. Plans are in the order of their forks.
 *  R2. A plan is dear, so points are kept from round to round. A strike goes to the blow and the kind that
 *      have been tried least; blows at the same call and object count too.
 *  R3. The first scout has no faults. A few plans of the next rounds scout too, and one strike in four goes
 *      to a kind that only they have seen: one of a recovery. */
#ifndef ORRERY_TESTBED_SERVER_ROUNDS_H
#define ORRERY_TESTBED_SERVER_ROUNDS_H

#include "testbed/fuzz/plans/plan.h"

#define SERVER_ROUND_MAX 257U

struct server_rounds;

/* It lives in the arena, and borrows all. */
struct server_rounds *server_rounds_new(struct arena *arena, const struct plan_rules *rules,
                                        const struct worlds *worlds);
/* Drafts without numbers, for the round that begins with plan `first`. Valid until the next call. */
const struct draft *server_rounds_next(struct server_rounds *rounds, uint64_t first,
                                       uint32_t *count);
void server_rounds_hear(struct server_rounds *rounds, const struct draft *scout,
                        const struct point *point);

#endif
