/* testbed/run/timeline/timeline.h - drives a world: does what the scenario says, when it says, and knows when the run is over.
 *
 *  T1. An item with `at` fires at that instant; one with `when` fires `delay` after its condition became true for the nth time, in an event of
 *      its own: no earlier than the next wave. timeline_calls.h has those with `call`.
 *  T2. An action has started when it fired, and has ended when its record says so (RUN_ACTION_ENDS, or a migration's own).
 *  T3. The run ends as scenario_end says; timeline_ended tells why. */
#ifndef ORRERY_TESTBED_TIMELINE_H
#define ORRERY_TESTBED_TIMELINE_H

#include "checks/judge/judge.h"
#include "testbed/run/faults/sweep_point.h"
#include "testbed/world/world.h"

struct timeline;

/* Arms everything; the world is powered on at time 0 by the first event. All are borrowed. `watch` is asked at the points of a sweep; NULL:
 * nobody is. */
struct timeline *timeline_new(struct world *world, struct judge *judge,
                              const struct sweep_watch *watch);
/* Whether all that has happened is the same with this end, and with further items that are not yet due. */
bool timeline_can_end_as(const struct timeline *timeline, const struct scenario_end *end);
/* Whether an item that the scenario has room for would not have started by now. */
bool timeline_can_add(const struct timeline *timeline, const struct scenario_item *item);
/* Keeps the end `after-last` from beginning until items are added. Call it before the first event. */
void timeline_await_items(struct timeline *timeline);
/* The scenario has grown by such items, from `first` on. */
void timeline_add_items(struct timeline *timeline, uint32_t first);
/* From now on no item fires by itself, and the run neither begins nor ends. */
void timeline_disarm(struct timeline *timeline);
/* As run_knows_end. */
bool timeline_knows_end(const struct timeline *timeline);
/* A known end is at another instant, after now. */
void timeline_move_end(struct timeline *timeline, sim_time at);
/* Returns whether the run has stopped at its own end, and may go on from there. */
bool timeline_can_resume(const struct timeline *timeline);
/* Lets such a run go on until `end`. */
void timeline_resume(struct timeline *timeline, sim_time end);
/* Stops and frees what is still running (pings, requests, bulk transfers, faults). Before world_take_down. */
void timeline_free(struct timeline *timeline);
/* The latest instant at which the run may end: the scenario's `at-most`, or SIM_NEVER - 1. */
sim_time timeline_at_most(const struct timeline *timeline);
/* Returns the instant at which a limit stops the run: its `at-most`, or else the one of progress.h. */
sim_time timeline_limit(const struct timeline *timeline);
/* Moves the limit of a run without `at-most` that has reached it, if the run's work goes on. Returns
 * whether it has moved. */
bool timeline_move_limit(struct timeline *timeline);
/* Lets a run that has reached its limit go on for the guests' `healthy`. Returns false if it does not. */
bool timeline_begin_overtime(struct timeline *timeline);
/* The run is over: records what actions still have to say. */
void timeline_finish(struct timeline *timeline);
/* No item is due, and none is under way that ends by itself. */
bool timeline_is_at_rest(const struct timeline *timeline);
/* As run_cut_short. */
bool timeline_cut_short(struct timeline *timeline);
/* Why the run was stopped, NULL if it was not. */
const char *timeline_ended(const struct timeline *timeline);

#endif
