#include "base/calendar.h"

#include "sim/basics.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <time.h>

#define DAY_SECONDS  86400
#define TM_BASE_YEAR 1900
#define WEEK_DAYS    7
#define HOUR_MINUTES 60
#define BLANKS       " \t"
#define ZONE         "UTC"

struct field {
    long least, most;
};

static const struct field weekdays = {0, 6}, years = {0, CALENDAR_YEAR_MAX}, months = {1, 12},
                          days = {1, 31}, hours = {0, 23}, minutes = {0, 59};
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
    if (is_there) {
        *text += length;
    }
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

static bool has(const struct calendar_set *set, long value)
{
    return set->is_all || (value >= 0 && value <= CALENDAR_YEAR_MAX &&
                           (set->bits[value / 8] >> value % 8 & 1) != 0);
}

/* Adds an item such as "8..17" or "5/20" to a set. Returns false after an error. */
static bool read_item(const char **text, const struct field *field, struct calendar_set *set)
{
    const bool is_star = skip(text, "*", 1);
    const long first = is_star ? field->least : read_value(text, field);
    long last = is_star || **text == '/' ? field->most : first;
    long step = 1;
    if (skip(text, "..", 2)) {
        last = read_value(text, field);
    }
    if (skip(text, "/", 1)) {
        step = read_value(text, field);
    }
    if (first < field->least || last < field->least || last > field->most || step < 0 ||
        (step == 0 && is_star) || (last < first && field != &weekdays)) {
        return false;
    }

    /* A range of weekdays may go on into the next week. With the step 0, nothing follows the first value. */
    const long count = field->most + 1;
    if (last < first) {
        last += count;
    }
    for (long i = first; i <= last; i += step > 0 ? step : count) {
        set->bits[i % count / 8] |= (uint8_t)(1U << i % count % 8);
    }
    return true;
}

/* Replaces a set with a list such as "8..17,22", and skips the `separator` that has to follow. Returns
 * false after an error. */
static bool read_set(const char **text, const struct field *field, const char *separator,
                     struct calendar_set *set)
{
    *set = (struct calendar_set){0};
    do {
        if (!read_item(text, field, set)) {
            return false;
        }
    } while (skip(text, ",", 1));

    long missing = field->least;
    while (missing <= field->most && has(set, missing)) {
        missing++;
    }
    set->is_all = missing > field->most;
    return skip(text, separator, strlen(separator));
}

/* Skips blanks, and returns how often the next word has a character. */
static uint32_t count_in_word(const char **text, char wanted)
{
    uint32_t count = 0;
    *text += strspn(*text, BLANKS);
    for (size_t i = strcspn(*text, BLANKS); i-- > 0;) {
        count += (*text)[i] == wanted;
    }
    return count;
}

static bool read_date(const char **text, struct calendar_schedule *out)
{
    const uint32_t dashes = count_in_word(text, '-');
    if (dashes > 1 && !read_set(text, &years, "-", &out->years)) {
        return false;
    }
    return dashes == 0 ||
           (read_set(text, &months, "-", &out->months) && read_set(text, &days, "", &out->days));
}

static bool read_time(const char **text, struct calendar_schedule *out)
{
    const uint32_t colons = count_in_word(text, ':');
    if (**text != '*' && !isdigit((unsigned char)**text)) {
        return true;
    }

    struct calendar_set seconds;
    out->hours.is_all = true;
    if (colons > 0 && !read_set(text, &hours, ":", &out->hours)) {
        return false;
    }
    return read_set(text, &minutes, "", &out->minutes) &&
           (!skip(text, ":", 1) || read_set(text, &minutes, "", &seconds));
}

/* Returns the schedule for which the first `length` characters stand, or NULL if they are no such word. */
static const char *expand_word(const char *text, size_t length)
{
    static const char *const words[][2] = {{"minutely", "*"},         {"hourly", "0"},
                                           {"daily", "0:0"},          {"weekly", "mon"},
                                           {"monthly", "*-1"},        {"yearly", "1-1"},
                                           {"annually", "1-1"},       {"quarterly", "1/3-1"},
                                           {"semiannually", "1,7-1"}, {"semi-annually", "1,7-1"}};
    for (size_t i = 0; i < ARRAY_LENGTH(words); i++) {
        if (strlen(words[i][0]) == length && strncasecmp(text, words[i][0], length) == 0) {
            return words[i][1];
        }
    }
    return NULL;
}

static size_t without_final_blanks(const char *text, size_t length)
{
    while (length > 0 && strchr(BLANKS, text[length - 1]) != NULL) {
        length--;
    }
    return length;
}

bool calendar_parse_schedule(const char *text, struct calendar_schedule *out)
{
    const struct calendar_set all = {.is_all = true}, zero = {.bits = {1}};
    *out = (struct calendar_schedule){.weekdays = all,
                                      .years = all,
                                      .months = all,
                                      .days = all,
                                      .hours = zero,
                                      .minutes = zero,
                                      .length = without_final_blanks(text, strlen(text))};
    out->is_utc = out->length >= strlen(ZONE) &&
                  strncasecmp(text + out->length - strlen(ZONE), ZONE, strlen(ZONE)) == 0;
    if (out->is_utc) {
        out->length = without_final_blanks(text, out->length - strlen(ZONE));
    }
    if (out->length == 0) {
        return false;
    }

    const char *end = text + out->length;
    text += strspn(text, BLANKS);
    const char *expanded = expand_word(text, (size_t)(end - text));
    if (expanded != NULL) {
        text = expanded;
        end = text + strlen(text);
    }
    if (isalpha((unsigned char)*text) && !read_set(&text, &weekdays, "", &out->weekdays)) {
        return false;
    }
    return read_date(&text, out) && read_time(&text, out) && text >= end;
}

bool calendar_is_due(const struct calendar_schedule *schedule, int64_t day, int64_t minute)
{
    const struct tm at = split(day, minute);
    const bool has_day = has(&schedule->weekdays, at.tm_wday) &&
                         has(&schedule->years, TM_BASE_YEAR + at.tm_year) &&
                         has(&schedule->months, at.tm_mon + 1) && has(&schedule->days, at.tm_mday);
    return (has_day || day == CALENDAR_NO_DAY) && has(&schedule->hours, at.tm_hour) &&
           has(&schedule->minutes, at.tm_min);
}

struct calendar_gaps calendar_measure_gaps(const struct calendar_schedule *schedule)
{
    if (!schedule->years.is_all || !schedule->months.is_all || !schedule->days.is_all) {
        return (struct calendar_gaps){CALENDAR_WEEK_MINUTES, CALENDAR_WEEK_MINUTES, true};
    }

    /* The second week shows the gap across the end of the first. */
    struct calendar_gaps gaps = {.shortest = CALENDAR_WEEK_MINUTES};
    int32_t last = -1;
    for (int32_t minute = 0; minute < 2 * CALENDAR_WEEK_MINUTES; minute++) {
        if (!has(&schedule->minutes, minute % HOUR_MINUTES) ||
            !has(&schedule->hours, minute % CALENDAR_DAY_MINUTES / HOUR_MINUTES) ||
            !has(&schedule->weekdays, minute / CALENDAR_DAY_MINUTES % WEEK_DAYS)) {
            continue;
        }
        if (last >= 0) {
            gaps.shortest = MIN(gaps.shortest, minute - last);
            gaps.longest = MAX(gaps.longest, minute - last);
        }
        last = minute;
    }
    return gaps;
}
