/* language/time_of_day.h - what time it is in a run.
 *
 * `window-start` is the time of day of the first patch, drain or shutdown that has an `at`. For example,
 * if a patch at 1 min stands for 22:00, the run starts at 21:59. If there is no such order, or one of them
 * has a time of day as its `at`, the run itself starts at `window-start`.
 *
 *  T1. A scenario has one clock, which the report, the hosts, the guests' daily phases, backup jobs and
 *      scripts share. It starts at `start_time_ns`. `time-of-day` or `window-start` sets it, and without
 *      both it starts at midnight.
 *  T2. The time of day is a local time. It moves the daily windows of the hosts, and not their wall
 *      clocks, which give timestamps.
 *  T3. An `at` that is a time of day needs a clock that is set, so that 1:30 is never taken for a
 *      duration. The loader replaces it by a duration in the scenario's tree, and pins the clock. */
#ifndef ORRERY_LANGUAGE_TIME_OF_DAY_H
#define ORRERY_LANGUAGE_TIME_OF_DAY_H

#include "language/scenario.h"

/* The value of the key `time-of-day` that stands for `window-start`, which is also its default. */
#define TIME_OF_DAY_OF_WINDOW (-1)

/* Checks `window-start` and `window-date`, and sets `start_time_ns`. It needs only the written items. */
void time_of_day_decide(struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns whether the scenario says what time it is (T1). */
bool time_of_day_is_set(const struct scenario *scenario);
/* Returns the first instant of the run at which its clock shows `clock_ns`. */
sim_time time_of_day_first_instant(const struct scenario *scenario, sim_time clock_ns);
/* Writes the start of a clock that follows from `window-start` into `root`, a tree of the scenario. Orders
 * can then be added to that tree, or taken from it, without shifting the clock. */
void time_of_day_pin(struct arena *arena, struct yaml_node *root, const struct scenario *scenario);
/* Returns the instant of the run that `window-start` stands for. */
sim_time time_of_day_window_begin(const struct scenario *scenario);
/* Returns the day of the run's start as base/calendar.h counts it, or CALENDAR_NO_DAY if the
 * scenario has no `window-date`. */
int64_t time_of_day_first_day(const struct scenario *scenario);

#endif
