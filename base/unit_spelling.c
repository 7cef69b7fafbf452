/* base/unit_spelling.c - spellings of units in data sheets, other tools and plain English. */
#include "base/unit_spelling.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/assert.h"
#include "sim/basics.h"

/* The other spellings of each unit. A spelling that is in two rows is ambiguous. Micro may be
 * the micro sign or the Greek letter. */
static const struct {
    enum quantity_kind kind;
    const char *name, *spellings;
} words[] = {
    {QUANTITY_TIME, "d", "d|day|days"},
    {QUANTITY_TIME, "h", "h|hr|hrs|hour|hours"},
    {QUANTITY_TIME, "min", "m|min|mins|minute|minutes"},
    {QUANTITY_TIME, "s", "s|sec|secs|second|seconds"},
    {QUANTITY_TIME, "ms", "m|ms|msec|msecs|millis|millisecond|milliseconds"},
    {QUANTITY_TIME, "us",
     "us|\u00b5s|\u03bcs|usec|usecs|\u00b5sec|\u03bcsec|microsecond|microseconds"},
    {QUANTITY_TIME, "ns", "ns|nsec|nsecs|nanosecond|nanoseconds"},
    {QUANTITY_RATE, "Gbit/s", "GbE|GigE"},
    {QUANTITY_FREQUENCY, "/s", "/s|/ s|/sec|/second|per s|per sec|per second|Hz|IOPS|pps|rps|fps"},
    {QUANTITY_FREQUENCY, "k/s", "k/s|k/sec|kHz|k IOPS|kIOPS|kpps"},
    {QUANTITY_FREQUENCY, "/min", "/min|/ min|/minute|per min|per minute"},
    {QUANTITY_FREQUENCY, "/h", "/h|/ h|/hr|/hour|per hour"},
    {QUANTITY_CLOCK, "GHz", "GHz"},
    {QUANTITY_CLOCK, "MHz", "MHz"},
    {QUANTITY_CLOCK, "kHz", "kHz"},
    {QUANTITY_CLOCK, "Hz", "Hz"},
    {QUANTITY_SHARE, "%", "percent|per cent|pct"},
    {QUANTITY_DRIFT, "ppm", "ppm"},
    {QUANTITY_DRIFT, "ppb", "ppb"},
    {QUANTITY_FACTOR, "", "x|\u00d7"},
};

static const struct prefix {
    const char *decimal, *binary;
    const char *decimal_spellings, *binary_spellings;
} prefixes[] = {
    {"k", "Ki", "k|kilo", "Ki|kibi"},
    {"M", "Mi", "M|mega", "Mi|mebi"},
    {"G", "Gi", "G|giga", "Gi|gibi"},
    {"T", "Ti", "T|tera", "Ti|tebi"},
};

/* Advances `*text` past the longest of the '|'-separated spellings that it starts with, ignoring
 * case. Returns whether any matched. */
static bool take(const char **text, const char *spellings)
{
    size_t longest = 0;
    while (*spellings != '\0') {
        size_t length = strcspn(spellings, "|");
        if (length > longest && strncasecmp(*text, spellings, length) == 0) {
            longest = length;
        }
        spellings += length + (spellings[length] == '|');
    }
    *text += longest;
    return longest > 0;
}

static bool is_one_of(const char *text, const char *spellings)
{
    return take(&text, spellings) && *text == '\0';
}

static void add(struct unit_meanings *out, const char *prefix, const char *unit)
{
    SIM_ASSERT(out->count < 2);
    snprintf(out->names[out->count++], UNIT_SPELLING_BYTES, "%s%s", prefix, unit);
}

/* Advances `*text` past a unit prefix, and returns the prefix. For a binary prefix, or none,
 * both names in the result are the same. */
static struct prefix take_prefix(const char **text)
{
    for (size_t i = 0; i < ARRAY_LENGTH(prefixes); i++) {
        const char *decimal = *text, *binary = *text;
        bool is_decimal = take(&decimal, prefixes[i].decimal_spellings);
        /* "Gibit" is Gi and bit, not gibi and t. */
        take(&binary, strcasestr(*text, "ibit") == *text + 1 ? prefixes[i].binary
                                                             : prefixes[i].binary_spellings);
        if (binary > decimal) {
            *text = binary;
            return (struct prefix){.decimal = prefixes[i].binary, .binary = prefixes[i].binary};
        }
        if (is_decimal) {
            *text = decimal;
            return prefixes[i];
        }
    }
    return (struct prefix){.decimal = "", .binary = ""};
}

/* Adds the units that a spelling of a size can mean. "G" and "KB" get two meanings, because they
 * are powers of 1,024 in some programs and of 1,000 in others. */
static void spell_size(const char *written, struct unit_meanings *out)
{
    const char *rest = written;
    struct prefix prefix = take_prefix(&rest);
    bool is_bare = *rest == '\0' && rest != written;
    if (!is_bare && !is_one_of(rest, "B|byte|bytes")) {
        return;
    }
    bool looks_like_bits = isupper((unsigned char)written[0]) && strcmp(rest, "b") == 0;
    if (strcmp(prefix.decimal, prefix.binary) != 0 &&
        (is_bare || looks_like_bits || prefix.decimal[0] == 'k')) {
        add(out, prefix.binary, "B");
    }
    add(out, prefix.decimal, "B");
}

/* Adds the units that a spelling of a rate can mean. A lone b is a bit and B a byte, unless the
 * rest shows that the writer ignores case. */
static void spell_rate(const char *written, struct unit_meanings *out)
{
    const char *rest = written;
    struct prefix prefix = take_prefix(&rest);
    bool bits = take(&rest, "bit|bits"), bytes = !bits && take(&rest, "byte|bytes");
    if (!bits && !bytes && *rest == '\0') {
        bits = bytes = rest != written;
    } else if (!bits && !bytes && (*rest == 'b' || *rest == 'B') && rest[1] != '\0') {
        bool all_lower = strchr("mgt", written[0]) != NULL && rest[1] == '/';
        bool all_upper = strcmp(rest + 1, "PS") == 0 || strcmp(rest + 1, "/S") == 0;
        bits = *rest == 'b' || all_upper;
        bytes = *rest == 'B' || all_lower;
        rest++;
    }
    /* "10Gbit" can only be a rate, but "10Gbyte" is a size. */
    if (*rest == '\0' ? !bits : !is_one_of(rest, "ps|/s|/sec|/second| / s| per second")) {
        return;
    }
    if (bits) {
        add(out, prefix.decimal, "bit/s");
    } else if (bytes && written[0] == 'K' && prefix.decimal[0] == 'k') {
        add(out, prefix.binary, "B/s");
    }
    if (bytes) {
        add(out, prefix.decimal, "B/s");
    }
}

struct unit_meanings unit_spelling_meanings(enum quantity_kind kind, const char *written)
{
    struct unit_meanings meanings = {0};
    for (size_t i = 0; i < ARRAY_LENGTH(words); i++) {
        if (words[i].kind == kind && is_one_of(written, words[i].spellings)) {
            add(&meanings, "", words[i].name);
        }
    }
    if (kind == QUANTITY_SIZE) {
        spell_size(written, &meanings);
    } else if (kind == QUANTITY_RATE && meanings.count == 0) {
        spell_rate(written, &meanings);
    }
    return meanings;
}
