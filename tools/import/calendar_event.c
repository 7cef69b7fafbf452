/* tools/import/calendar_event.c - reads a calendar event into the minutes of a week. */
#include "tools/import/calendar_event.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { WEEK_DAYS = 7, DAY_HOURS = 24, HOUR_MINUTES = 60, DECIMAL = 10, SHORT_NAME = 3 };

/* Each set has a bit for each value. */
struct event {
    uint64_t days, hours, minutes;
    bool has_dates;
};

/* Steps over `word` if the text begins with it. */
static bool skip(const char **at, const char *word)
{
    const bool is_there = strncasecmp(*at, word, strlen(word)) == 0;
    *at += is_there ? strlen(word) : 0;
    return is_there;
}

/* Reads a number below `count`, or the name of a day if `count` is WEEK_DAYS. */
static bool read_value(const char **at, long count, long *out)
{
    static const char *const days[] = {"monday", "tuesday",  "wednesday", "thursday",
                                       "friday", "saturday", "sunday"};
    if (count == WEEK_DAYS) {
        for (*out = 0; *out < WEEK_DAYS; ++*out) {
            if (strncasecmp(*at, days[*out], SHORT_NAME) == 0) {
                *at += SHORT_NAME;
                (void)skip(at, days[*out] + SHORT_NAME);
                return true;
            }
        }
        return false;
    }

    char *end = NULL;
    const bool is_number = isdigit((unsigned char)**at) != 0;
    *out = strtol(*at, &end, DECIMAL);
    *at = end;
    return is_number && *out < count;
}

/* Reads a value, a range or a star, perhaps with a step, and adds it to the set. */
static bool read_item(const char **at, long count, uint64_t *set)
{
    long first = 0;
    long last = count - 1;
    long step = 1;
    if (!skip(at, "*")) {
        if (!read_value(at, count, &first)) {
            return false;
        }
        last = **at == '/' ? last : first;
        if (skip(at, "..") && !read_value(at, count, &last)) {
            return false;
        }
    }
    if (skip(at, "/") && !read_value(at, CALENDAR_WEEK_MINUTES, &step)) {
        return false;
    }

    last += last < first && count == WEEK_DAYS ? WEEK_DAYS : 0;
    for (long value = first; value <= last; value += step > 0 ? step : count) {
        *set |= UINT64_C(1) << (value % count);
    }
    return first <= last;
}

/* Reads a list of items, and the blanks behind it. */
static bool read_set(const char **at, long count, uint64_t *set)
{
    bool is_good = true;
    *set = 0;
    do {
        is_good = read_item(at, count, set);
    } while (is_good && skip(at, ","));
    *at += strspn(*at, " \t");
    return is_good;
}

static bool read_time(const char **at, struct event *event)
{
    uint64_t seconds = 0;
    event->hours = UINT64_MAX;
    if (strchr(*at, ':') != NULL && !(read_set(at, DAY_HOURS, &event->hours) && skip(at, ":"))) {
        return false;
    }
    return read_set(at, HOUR_MINUTES, &event->minutes) &&
           (!skip(at, ":") || read_set(at, HOUR_MINUTES, &seconds));
}

static bool read_event(const char *at, struct event *event)
{
    *event = (struct event){.days = UINT64_MAX, .hours = 1, .minutes = 1};
    if (*at == '\0' || (isalpha((unsigned char)*at) && !read_set(&at, WEEK_DAYS, &event->days))) {
        return false;
    }

    const size_t date = strspn(at, "0123456789*,./-");
    if (memchr(at, '-', date) != NULL) {
        event->has_dates = strspn(at, "*-") < date;
        at += date + strspn(at + date, " \t");
    }
    if ((*at == '*' || isdigit((unsigned char)*at)) && !read_time(&at, event)) {
        return false;
    }
    (void)skip(&at, "UTC");
    return *at == '\0';
}

/* Returns the event for which a word such as "hourly" stands, or else the text itself. */
static const char *spell_out(const char *text)
{
    static const char *const words[][2] = {{"minutely", "*"},         {"hourly", "0"},
                                           {"daily", "0:0"},          {"weekly", "mon"},
                                           {"monthly", "*-1"},        {"quarterly", "1/3-1"},
                                           {"semiannually", "1,7-1"}, {"semi-annually", "1,7-1"},
                                           {"yearly", "1-1"},         {"annually", "1-1"}};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (strcmp(text, words[i][0]) == 0) {
            return words[i][1];
        }
    }
    return text;
}

static bool comes_at(const struct event *event, int32_t minute)
{
    const int32_t hour = minute / HOUR_MINUTES;
    return (event->minutes >> (minute % HOUR_MINUTES) & event->hours >> (hour % DAY_HOURS) &
            event->days >> (hour / DAY_HOURS % WEEK_DAYS) & 1) != 0;
}

bool calendar_event_gaps(const char *text, struct calendar_gaps *out)
{
    struct event event;
    if (!read_event(spell_out(text), &event)) {
        return false;
    }
    if (event.has_dates) {
        *out = (struct calendar_gaps){CALENDAR_WEEK_MINUTES, CALENDAR_WEEK_MINUTES, true};
        return true;
    }

    /* The second week shows the gap across the end of the first. */
    int32_t last = -1;
    *out = (struct calendar_gaps){.shortest = CALENDAR_WEEK_MINUTES};
    for (int32_t minute = 0; last < CALENDAR_WEEK_MINUTES; minute++) {
        if (!comes_at(&event, minute)) {
            continue;
        }
        if (last >= 0) {
            out->shortest = minute - last < out->shortest ? minute - last : out->shortest;
            out->longest = minute - last > out->longest ? minute - last : out->longest;
        }
        last = minute;
    }
    return true;
}
