/* testbed/fuzz/plans/schedule.h - which plan has which number.
 *
 * Plans come in rounds. A round has groups of random plans, scouts in new worlds, and a group of
 * strikes for each scout of the round before. Some strikes and random plans scout in their turn, and
 * so the recovery from one fault is struck by the next.
 *
 *  S1. A plan depends only on its number and on the scouts before it. So every shard runs all scouts,
 *      and the plans are the same however they are divided among shards, nights and jobs.
 *  S2. Each scout's group gets the blows that have been tried least at each kind of point, those at
 *      rare calls and at writes first. Blows at other kinds in the same function count a little.
 *  S3. After SCHEDULE_EPOCH plans all is forgotten and tried anew, in other worlds. That bounds the
 *      scouts which a resumed campaign has to run again.
 *  S4. Plans with hard settings have no expectations. If the scenario has some, each random plan of
 *      the very first round comes with two more that leave the world as it is.
 *  S5. S2 never gets to many kinds: they are dull, or only one scout has had them. So later rounds
 *      also strike every kind that is still untried, and the last of an epoch has no scouts. */
#ifndef ORRERY_TESTBED_SCHEDULE_H
#define ORRERY_TESTBED_SCHEDULE_H

#include "testbed/fuzz/plans/plan.h"

#define SCHEDULE_EPOCH 8192U

struct schedule;

/* Its first round is the one with which the epoch of plan `first` begins. Borrows both. */
struct schedule *schedule_new(const struct plan_rules *rules, const struct worlds *worlds,
                              uint64_t first);
/* The drafts of the next round, whose numbers follow each other. Valid until the next call. */
const struct draft *const *schedule_round(struct schedule *schedule, uint32_t *count);
/* The points of a scout of this round, as structs that need not be aligned; in the order of the numbers. */
void schedule_hear(struct schedule *schedule, const struct draft *scout, const char *points,
                   size_t count);
void schedule_free(struct schedule *schedule);

#endif
