#include "base/calendar.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#define DAY_SECONDS  86400
#define TM_BASE_YEAR 1900
#define WEEK_DAYS    7

struct field {
    long least, most;
};

static const struct field weekdays = {0, 6}, years = {2010, 2073}, months = {1, 12}, days = {1, 31},
                          hours = {0, 23}, minutes = {0, 59};
static const char *const weekday_names[WEEK_DAYS] = {"Monday", "Tuesday",  "Wednesday", "Thursday",
                                                     "Friday", "Saturday", "Sunday"};

/* ---- dates ---- */

/* Returns the date and time in UTC, with Monday as the weekday 0. */
static struct tm split(int64_t day, int64_t minute)
{
    const time_t seconds = (day * DAY_SECONDS) + (minute * 60);
    struct tm parts = {0};
    (void)gmtime_r(&seconds, &parts);
    parts.tm_wday = (parts.tm_wday + WEEK_DAYS - 1) % WEEK_DAYS;
    return parts;
}

int64_t calendar_parse_date(const char *text)
{
    struct tm parts = {0};
    const char *end = strptime(text, "%Y-%m-%d", &parts);
    const int written_day = parts.tm_mday;
    if (end == NULL || *end != '\0') {
        return CALENDAR_NO_DAY;
    }

    /* timegm turns 30 February into a day of March. */
    const time_t seconds = timegm(&parts);
    return seconds >= 0 && parts.tm_mday == written_day ? seconds / DAY_SECONDS : CALENDAR_NO_DAY;
}

const char *calendar_weekday(int64_t day)
{
    return weekday_names[split(day, 0).tm_wday];
}

/* ---- schedules ---- */

static bool skip(const char **text, const char *word, size_t length)
{
    const bool is_there = strncasecmp(*text, word, length) == 0;
    *text += is_there ? length : 0;
    return is_there;
}

/* Reads a number or a weekday, or returns -1. */
static long read_value(const char **text, const struct field *field)
{
    for (long i = 0; field == &weekdays && i < WEEK_DAYS; i++) {
        if (skip(text, weekday_names[i], strlen(weekday_names[i])) ||
            skip(text, weekday_names[i], 3)) {
            return i;
        }
    }
    if (field == &weekdays || !isdigit((unsigned char)**text)) {
        return -1;
    }

    char *end = NULL;
    const long value = strtol(*text, &end, 10);
    *text = end;
    return value <= field->most + 1 ? value : -1;
}

/* Reads a list such as "8..17,22" or "5/20" as a set. Returns 0 after an error. */
static uint64_t read_set(const char **text, const struct field *field)
{
    uint64_t set = 0;
    do {
        const bool is_all = skip(text, "*", 1);
        const long first = is_all ? field->least : read_value(text, field);
        long last = is_all || **text == '/' ? field->most : first;
        last = skip(text, "..", 2) ? read_value(text, field) : last;
        const long step = skip(text, "/", 1) ? read_value(text, field) : 1;
        if (first < field->least || last < field->least || last > field->most || step < 1 ||
            (last < first && field != &weekdays)) {
            return 0;
        }

        /* A range of weekdays may go on into the next week. */
        const long count = field->most - field->least + 1;
        for (long value = first; value <= last + (last < first ? count : 0); value += step) {
            set |= UINT64_C(1) << (value - field->least) % count;
        }
    } while (skip(text, ",", 1));
    return set;
}

/* Returns the set that stands before a separator, and skips both. */
static uint64_t read_before(const char **text, const struct field *field, const char *separator)
{
    const uint64_t set = read_set(text, field);
    return skip(text, separator, 1) ? set : 0;
}

/* Skips blanks, and returns how often the next word has a character. */
static uint32_t count_in_word(const char **text, char wanted)
{
    uint32_t count = 0;
    *text += strspn(*text, " ");
    for (const char *at = *text; *at != '\0' && *at != ' '; at++) {
        count += *at == wanted;
    }
    return count;
}

static const char *expand_word(const char *text)
{
    static const char *const words[][2] = {{"minutely", "*"},         {"hourly", "0"},
                                           {"daily", "0:0"},          {"weekly", "mon"},
                                           {"monthly", "*-1"},        {"yearly", "1-1"},
                                           {"annually", "1-1"},       {"quarterly", "1/3-1"},
                                           {"semiannually", "1,7-1"}, {"semi-annually", "1,7-1"}};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (strcasecmp(text, words[i][0]) == 0) {
            return words[i][1];
        }
    }
    return text;
}

bool calendar_parse_schedule(const char *text, struct calendar_schedule *out)
{
    *out = (struct calendar_schedule){UINT64_MAX, UINT64_MAX, UINT64_MAX, UINT64_MAX, 1, 1};
    text = expand_word(text + strspn(text, " "));
    bool is_good = *text != '\0';
    if (isalpha((unsigned char)*text)) {
        out->weekdays = read_set(&text, &weekdays);
    }

    const uint32_t dashes = count_in_word(&text, '-');
    if (dashes > 0) {
        out->years = dashes > 1 ? read_before(&text, &years, "-") : UINT64_MAX;
        out->months = read_before(&text, &months, "-");
        out->days = read_set(&text, &days);
    }

    const uint32_t colons = count_in_word(&text, ':');
    if (*text != '\0') {
        out->hours = colons > 0 ? read_before(&text, &hours, ":") : UINT64_MAX;
        out->minutes = read_set(&text, &minutes);
        is_good = !skip(&text, ":", 1) || read_set(&text, &minutes) != 0;
    }
    return is_good && *text == '\0' && out->weekdays != 0 && out->years != 0 && out->months != 0 &&
           out->days != 0 && out->hours != 0 && out->minutes != 0;
}

static bool has(uint64_t set, const struct field *field, long value)
{
    return set == UINT64_MAX || (value >= field->least && value <= field->most &&
                                 (set >> (value - field->least) & 1) != 0);
}

bool calendar_is_due(const struct calendar_schedule *schedule, int64_t day, int64_t minute)
{
    const struct tm at = split(day, minute);
    const bool has_day = has(schedule->weekdays, &weekdays, at.tm_wday) &&
                         has(schedule->years, &years, TM_BASE_YEAR + at.tm_year) &&
                         has(schedule->months, &months, at.tm_mon + 1) &&
                         has(schedule->days, &days, at.tm_mday);
    return (has_day || day == CALENDAR_NO_DAY) && has(schedule->hours, &hours, at.tm_hour) &&
           has(schedule->minutes, &minutes, at.tm_min);
}
