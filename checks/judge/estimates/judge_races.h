/* checks/judge/estimates/judge_races.h - finds events of a scaled run that are so close in time that
 * the exact run could have them in the other order.
 *
 * For example, a migration ends at an estimated 59 s, and its source is shut down at 60 s. A small
 * error then changes the outcome, so the estimate cannot be trusted (judge_class.h).
 *
 * `slack_percent` says how far an instant may move, in percent of its error bound. The run must be
 * over. */
#ifndef ORRERY_CHECKS_JUDGE_RACES_H
#define ORRERY_CHECKS_JUDGE_RACES_H

#include "checks/judge/judge.h"

/* Returns whether the item is an order of the timeline, other than a setting made at the start. */
bool judge_is_timed_order(const struct scenario_item *item);
/* Returns whether an order had not ended when the run did, or might not have. */
bool judge_end_races(const struct judge *judge, int64_t slack_percent);
/* Returns whether two orders overlap or might do so, or one might reach its own time limit. */
bool judge_orders_race(const struct judge *judge, int64_t slack_percent);
/* Returns whether the hand-over of a VM might last until its migration gives up on the disks. */
bool judge_pause_races(const struct judge *judge, int64_t slack_percent);

#endif
