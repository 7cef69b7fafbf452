/* servers/flaky/circumstances.h - the strategy of `orrery flaky` that changes what differs between two runs on
 * a real machine, and is the same in all simulated ones: the date, the time of day, and the addresses of programs.
 *
 *     sets the clocks ── turns ASLR on ── adds a fraction of a second ── the judged command starts
 *
 *  C1. All is set in every guest before the command starts, so no test sees its clock jump. A scenario whose
 *      command starts sooner than CIRCUMSTANCES_LEAD_NS after its servers gets no such plans.
 *  C2. A clock only goes forward, by up to four years, so that no file is from the future. Plans prefer the
 *      last day of a month or a year, and the last moments of a minute, an hour or a day.
 *  C3. A plan pauses no thread, so its finding has one cause. */
#ifndef ORRERY_SERVERS_CIRCUMSTANCES_H
#define ORRERY_SERVERS_CIRCUMSTANCES_H

#include "search/fuzz/plans/sketch.h"
#include "sim/basics.h"

#define CIRCUMSTANCES_LEAD_NS (8 * SIM_MS)
#define DAY_SECONDS           (SIM_DAY / SIM_S)

/* The names of a plan's items. Each plan has the first. */
#define CIRCUMSTANCES_PREFIX    "fuzz-set-"
#define CIRCUMSTANCES_CLOCK     CIRCUMSTANCES_PREFIX "clock"
#define CIRCUMSTANCES_FRACTION  CIRCUMSTANCES_PREFIX "fraction"
#define CIRCUMSTANCES_ADDRESSES CIRCUMSTANCES_PREFIX "addresses"

/* The command of the last item. The mode "2" is Linux's default, and "0" that of a guest. */
#define CIRCUMSTANCES_SET_ADDRESSES(mode) "echo " mode " >/proc/sys/kernel/randomize_va_space"

/* Here, a time counts the seconds since 1970. `item` is that of CIRCUMSTANCES_CLOCK. */

/* Returns the command that sets a guest's clock. */
const char *circumstances_set_time(struct arena *arena, int64_t time_s);
/* Returns the time that the item sets. */
int64_t circumstances_time_of(const struct yaml_node *item);
/* Returns the time that the clocks would show without the item. */
int64_t circumstances_usual_time(struct sketch *sketch, const struct yaml_node *item);
/* Returns words such as "the date 2028-02-29 (Tuesday) and the time 23:30 (UTC)". */
const char *circumstances_describe(struct arena *arena, int64_t time_s, bool has_date,
                                   bool has_time);

#endif
