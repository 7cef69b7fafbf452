/* base/calendar.h - dates, and the schedules of Proxmox VE's jobs.
 *
 * A schedule is "[WEEKDAYS] [[YEARS-]MONTHS-DAYS] [[HOURS:]MINUTES[:SECONDS]]", or a word such as
 * "daily". Its seconds are checked and then ignored.
 *
 * Spec: Proxmox VE Administration Guide, "Schedule Format". */
#ifndef ORRERY_BASE_CALENDAR_H
#define ORRERY_BASE_CALENDAR_H

#include <stdbool.h>
#include <stdint.h>

#define CALENDAR_NO_DAY      (-1)
#define CALENDAR_DAY_MINUTES 1440

/* Each set has a bit for each value, from the least that the field can have. */
struct calendar_schedule {
    uint64_t weekdays, years, months, days, hours, minutes;
};

/* Reads "2027-03-09" as the days since 1970. Returns CALENDAR_NO_DAY for any other form. */
int64_t calendar_parse_date(const char *text);
/* Returns a name such as "Tuesday". */
const char *calendar_weekday(int64_t day);

/* Returns false if the text is no schedule. */
bool calendar_parse_schedule(const char *text, struct calendar_schedule *out);
/* Returns whether the schedule has a minute, which counts from the start of `day` and may lie on
 * another day. With CALENDAR_NO_DAY only the time of day decides. */
bool calendar_is_due(const struct calendar_schedule *schedule, int64_t day, int64_t minute);

#endif
