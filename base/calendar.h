/* base/calendar.h - dates, and the schedules of Proxmox VE's jobs.
 *
 * A schedule is "[WEEKDAYS] [[YEARS-]MONTHS-DAYS] [[HOURS:]MINUTES[:SECONDS]]", or a word such as
 * "daily". It may end with "UTC". Its seconds are checked and then ignored.
 *
 * Spec: Proxmox VE Administration Guide, "Schedule Format". */
#ifndef ORRERY_BASE_CALENDAR_H
#define ORRERY_BASE_CALENDAR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CALENDAR_NO_DAY       (-1)
#define CALENDAR_DAY_MINUTES  1440
#define CALENDAR_WEEK_MINUTES 10080
#define CALENDAR_YEAR_MAX     2199

/* The values of a field, as one bit for each. */
struct calendar_set {
    uint8_t bits[(CALENDAR_YEAR_MAX / 8) + 1];
    bool is_all;
};

struct calendar_schedule {
    struct calendar_set weekdays, years, months, days, hours, minutes;
    bool is_utc;   /* Its times are not local ones. */
    size_t length; /* The length of its text without "UTC" and final blanks. */
};

struct calendar_gaps {
    /* The minutes between two events. Both are a week if the schedule has dates. */
    int32_t shortest, longest;
    bool has_dates; /* The schedule is limited to some days of the month, months or years. */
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
/* Measures the gaps between the events of a schedule. */
struct calendar_gaps calendar_measure_gaps(const struct calendar_schedule *schedule);

#endif
