#include "base/quantity.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/diagnostics.h"
#include "base/numeral.h"
#include "base/unit_spelling.h"
#include "sim/assert.h"

#define BLANKS  " \t\n"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

struct unit {
    const char *name;
    enum quantity_kind kind;
    uint64_t scale;     /* in the unit that values are held in */
    bool never_printed; /* understood, but another one of its kind is printed */
};

#define KIBI (UINT64_C(1) << 10)
#define MEBI (UINT64_C(1) << 20)
#define GIBI (UINT64_C(1) << 30)
#define TEBI (UINT64_C(1) << 40)
#define KILO UINT64_C(1000)
#define MEGA UINT64_C(1000000)
#define GIGA UINT64_C(1000000000)
#define TERA UINT64_C(1000000000000)

/* Within a kind, the earlier is preferred where two texts are equally short. */
static const struct unit units[] = {
    {"h", QUANTITY_TIME, 3600 * GIGA, false},
    {"min", QUANTITY_TIME, 60 * GIGA, false},
    {"s", QUANTITY_TIME, GIGA, false},
    {"ms", QUANTITY_TIME, MEGA, false},
    {"us", QUANTITY_TIME, KILO, false},
    {"ns", QUANTITY_TIME, 1, false},
    {"TiB", QUANTITY_SIZE, TEBI, false},
    {"GiB", QUANTITY_SIZE, GIBI, false},
    {"MiB", QUANTITY_SIZE, MEBI, false},
    {"KiB", QUANTITY_SIZE, KIBI, false},
    {"TB", QUANTITY_SIZE, TERA, false},
    {"GB", QUANTITY_SIZE, GIGA, false},
    {"MB", QUANTITY_SIZE, MEGA, false},
    {"kB", QUANTITY_SIZE, KILO, false},
    {"B", QUANTITY_SIZE, 1, false},
    {"Gbit/s", QUANTITY_RATE, GIGA, false},
    {"Mbit/s", QUANTITY_RATE, MEGA, false},
    {"kbit/s", QUANTITY_RATE, KILO, false},
    {"bit/s", QUANTITY_RATE, 1, false},
    {"GiB/s", QUANTITY_RATE, 8 * GIBI, true},
    {"MiB/s", QUANTITY_RATE, 8 * MEBI, true},
    {"KiB/s", QUANTITY_RATE, 8 * KIBI, true},
    {"GB/s", QUANTITY_RATE, 8 * GIGA, true},
    {"MB/s", QUANTITY_RATE, 8 * MEGA, true},
    {"kB/s", QUANTITY_RATE, 8 * KILO, true},
    {"B/s", QUANTITY_RATE, 8, true},
    {"/s", QUANTITY_FREQUENCY, 3600, false},
    {"/min", QUANTITY_FREQUENCY, 60, false},
    {"/h", QUANTITY_FREQUENCY, 1, false},
    {"GHz", QUANTITY_CLOCK, GIGA, false},
    {"MHz", QUANTITY_CLOCK, MEGA, false},
    {"kHz", QUANTITY_CLOCK, KILO, false},
    {"Hz", QUANTITY_CLOCK, 1, false},
    {"%", QUANTITY_SHARE, 10 * MEGA, false},
    {"ppm", QUANTITY_DRIFT, KILO, false},
    {"ppb", QUANTITY_DRIFT, 1, false},
    {"", QUANTITY_FACTOR, GIGA, false},
    {"", QUANTITY_COUNT, 1, false},
    {"d", QUANTITY_TIME, 86400 * GIGA, true},
    {"Tbit/s", QUANTITY_RATE, TERA, true},
    {"k/s", QUANTITY_FREQUENCY, 3600 * KILO, true},
    {"M/s", QUANTITY_FREQUENCY, 3600 * MEGA, true},
};
#define UNIT_COUNT (sizeof(units) / sizeof(units[0]))

static const struct {
    const char *name, *units, *example, *finest;
} kinds[QUANTITY_KINDS] = {
    [QUANTITY_TIME] = {"a time", "ns, us, ms, s, min or h", "500ms", "nanosecond"},
    [QUANTITY_SIZE] = {"a size", "B, KiB, MiB, GiB, TiB, kB, MB, GB or TB", "64MiB", "byte"},
    [QUANTITY_RATE] =
        {"a rate", "bit/s, kbit/s, Mbit/s, Gbit/s, B/s, kB/s, MB/s, GB/s, KiB/s, MiB/s or GiB/s",
         "1Gbit/s", "bit a second"},
    [QUANTITY_FREQUENCY] = {"a frequency", "/s, /min or /h", "5000/s", "occurrence an hour"},
    [QUANTITY_CLOCK] = {"a clock rate", "Hz, kHz, MHz or GHz", "100MHz", "hertz"},
    [QUANTITY_SHARE] = {"a share", "%", "2.5%", "billionth"},
    [QUANTITY_DRIFT] = {"a drift", "ppm or ppb", "-20ppm", "billionth"},
    [QUANTITY_FACTOR] = {"a factor", "", "1.5", "billionth"},
    [QUANTITY_COUNT] = {"a whole number", "", "10", "one"},
};

const char *quantity_kind_name(enum quantity_kind kind)
{
    SIM_ASSERT(kind < QUANTITY_KINDS);
    return kinds[kind].name;
}

const char *quantity_kind_units(enum quantity_kind kind)
{
    SIM_ASSERT(kind < QUANTITY_KINDS);
    return kinds[kind].units;
}

static bool fail(char error[QUANTITY_ERROR_BYTES], const char *message)
{
    snprintf(error, QUANTITY_ERROR_BYTES, "%s", message);
    return false;
}

/* Both readings of a number with a doubtful mark: "1.5" and "1500". */
struct readings {
    char fraction[QUANTITY_TEXT_BYTES], thousands[QUANTITY_TEXT_BYTES];
};

static struct readings readings_of(const struct numeral *number)
{
    struct readings readings;
    int64_t thousands = (int64_t)number->mantissa;
    for (uint32_t i = number->decimals; i < 3; i++) {
        thousands *= 10;
    }
    quantity_print(QUANTITY_FACTOR, thousands * (int64_t)MEGA, readings.fraction);
    quantity_print(QUANTITY_COUNT, thousands, readings.thousands);
    return readings;
}

static bool number_scan(const char *text, struct numeral *out, char error[QUANTITY_ERROR_BYTES])
{
    const char *wrong = numeral_scan(text, out);
    if (wrong != NULL) {
        return fail(error, wrong);
    }
    if (out->doubtful_mark == ',') {
        struct readings readings = readings_of(out);
        snprintf(
            error, QUANTITY_ERROR_BYTES,
            "is ambiguous: its number is %s in some countries and %s in others; write one of these",
            readings.thousands, readings.fraction);
        return false;
    }
    if (text[out->length] == ':') {
        return fail(error, "is ambiguous: a colon may follow hours or minutes; write the units, as "
                           "in 1h30min or 1min30s");
    }
    return true;
}

bool quantity_is_doubtful(enum quantity_kind kind, const char *text,
                          char warning[QUANTITY_ERROR_BYTES])
{
    struct numeral number;
    if (!numeral_starts(text) || numeral_scan(text, &number) != NULL || number.doubtful_mark == 0) {
        return false;
    }
    /* Thousands of per cent are implausible, and three significant decimals are usual in 9.115s. */
    if (kind == QUANTITY_SHARE ||
        (number.decimals == 3 &&
         (kind == QUANTITY_FACTOR || strcmp(text + number.length, "s") == 0))) {
        return false;
    }
    struct readings readings = readings_of(&number);
    snprintf(warning, QUANTITY_ERROR_BYTES,
             "is read with a decimal point, as %s; if you mean %s, leave the point out",
             readings.fraction, readings.thousands);
    return true;
}

static bool number_scale(const struct numeral *number, const struct unit *unit, int64_t *out,
                         char error[QUANTITY_ERROR_BYTES])
{
    numeral_wide power = 1;
    for (uint32_t i = 0; i < number->decimals; i++) {
        power *= 10;
    }
    if (number->mantissa != 0 && unit->scale > ~(numeral_wide)0 / number->mantissa) {
        return fail(error, "is too large");
    }
    numeral_wide product = number->mantissa * unit->scale;
    if (product / power > (numeral_wide)INT64_MAX) {
        return fail(error, "is too large");
    }
    if (product % power != 0 && unit->kind == QUANTITY_COUNT) {
        return fail(error, "is not a whole number");
    }
    bool has_prefix =
        (unit->kind == QUANTITY_SIZE || unit->kind == QUANTITY_RATE) && unit->scale >= KILO;
    if (product % power != 0 && !has_prefix) {
        snprintf(error, QUANTITY_ERROR_BYTES, "is finer than one %s, the smallest step of %s",
                 kinds[unit->kind].finest, kinds[unit->kind].name);
        return false;
    }
    int64_t value = (int64_t)(product / power);
    *out = number->negative ? -value : value;
    SIM_ASSERT(*out != QUANTITY_ABSENT);
    return true;
}

static const struct unit *unit_find(const char *name, size_t length)
{
    for (size_t i = 0; i < UNIT_COUNT && length > 0; i++) {
        if (units[i].name[0] == name[0] && strlen(units[i].name) == length &&
            memcmp(units[i].name, name, length) == 0) {
            return &units[i];
        }
    }
    return NULL;
}

static const struct unit *unit_bare(enum quantity_kind kind)
{
    for (size_t i = 0; i < UNIT_COUNT; i++) {
        if (units[i].kind == kind && units[i].name[0] == '\0') {
            return &units[i];
        }
    }
    return NULL;
}

/* The meanings of a spelling. With QUANTITY_KINDS, those of the first kind that has any. */
static struct unit_meanings meanings_of(enum quantity_kind *kind, const char *written)
{
    struct unit_meanings meanings = {0};
    const struct unit *exact = unit_find(written, strlen(written));
    if (exact != NULL && (*kind == QUANTITY_KINDS || *kind == exact->kind)) {
        *kind = exact->kind;
        snprintf(meanings.names[meanings.count++], UNIT_SPELLING_BYTES, "%s", exact->name);
        return meanings;
    }
    for (enum quantity_kind k = 0; k < QUANTITY_KINDS && meanings.count == 0; k++) {
        if (*kind == QUANTITY_KINDS || *kind == k) {
            meanings = unit_spelling_meanings(k, written);
            *kind = meanings.count > 0 ? k : *kind;
        }
    }
    return meanings;
}

/* What to say of a unit that is none, or none of this kind. */
static bool fail_unit(enum quantity_kind kind, const char *unit, char error[QUANTITY_ERROR_BYTES])
{
    const struct unit *other = unit_find(unit, strlen(unit));
    if (other != NULL) {
        snprintf(error, QUANTITY_ERROR_BYTES, "is %s; expected %s, as in %s",
                 kinds[other->kind].name, kinds[kind].name, kinds[kind].example);
        return false;
    }
    if (kinds[kind].units[0] == '\0') {
        snprintf(error, QUANTITY_ERROR_BYTES, "is not %s, as in %s", kinds[kind].name,
                 kinds[kind].example);
        return false;
    }
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    char hint[DIAGNOSTICS_QUOTE_BYTES];
    char word[16];
    snprintf(word, sizeof(word), "%s", unit);
    struct nearest_word nearest;
    nearest_word_init(&nearest, word);
    for (size_t i = 0; i < UNIT_COUNT; i++) {
        if (units[i].kind == kind) {
            nearest_word_offer(&nearest, units[i].name);
        }
    }
    if (nearest.best != NULL) {
        snprintf(error, QUANTITY_ERROR_BYTES, "has the unknown unit %s%s",
                 diagnostics_quote(word, quoted), nearest_word_hint(&nearest, hint));
    } else {
        snprintf(error, QUANTITY_ERROR_BYTES, "has the unknown unit %s; units of %s: %s",
                 diagnostics_quote(word, quoted), kinds[kind].name, kinds[kind].units);
    }
    return false;
}

/* In an expression any unit may follow a number. */
static bool fail_unknown_unit(const char *unit, size_t length, char error[QUANTITY_ERROR_BYTES])
{
    char word[16], quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    struct nearest_word nearest;
    snprintf(word, sizeof(word), "%.*s", (int)(length < sizeof(word) ? length : sizeof(word) - 1),
             unit);
    nearest_word_init(&nearest, word);
    for (size_t i = 0; i < UNIT_COUNT; i++) {
        nearest_word_offer(&nearest, units[i].name);
    }
    diagnostics_quote(word, quoted);
    if (nearest.best != NULL) {
        snprintf(error, QUANTITY_ERROR_BYTES, "has the unknown unit %s%s", quoted,
                 nearest_word_hint(&nearest, hint));
    } else {
        snprintf(error, QUANTITY_ERROR_BYTES,
                 "has the unknown unit %s; there are ns us ms s min h, B KiB MiB GiB TiB, bit/s to "
                 "Gbit/s, /s /min /h, %%",
                 quoted);
    }
    return false;
}

/* The unit that a spelling means, or NULL and the reason. QUANTITY_KINDS allows any kind. */
static const struct unit *unit_read(enum quantity_kind kind, const char *written,
                                    char error[QUANTITY_ERROR_BYTES])
{
    const struct unit *unit = NULL;
    struct unit_meanings meanings = meanings_of(&kind, written);
    const char *name = meanings.names[0];
    if (meanings.count == 2) {
        snprintf(error, QUANTITY_ERROR_BYTES,
                 "is ambiguous: '%s' may mean '%s' or '%s'; write one of these", written, name,
                 meanings.names[1]);
        return NULL;
    }
    if (meanings.count == 1) {
        unit = name[0] == '\0' ? unit_bare(kind) : unit_find(name, strlen(name));
    }
    if (unit == NULL && kind == QUANTITY_KINDS) {
        fail_unknown_unit(written, strlen(written), error);
    } else if (unit == NULL) {
        fail_unit(kind, written, error);
    }
    return unit;
}

/* Copies the word at `text`, cut off if it is too long for a unit, and returns its whole length. */
static size_t word_at(const char *text, const char *characters, char out[UNIT_SPELLING_BYTES])
{
    size_t length = 0;
    for (;;) {
        length += strspn(text + length, characters);
        if (strncmp(text + length, "\u00b5", 2) != 0 && strncmp(text + length, "\u03bc", 2) != 0) {
            break;
        }
        length += 2; /* micro */
    }
    snprintf(out, UNIT_SPELLING_BYTES, "%.*s", (int)length, text);
    return length;
}

/* A time in two or more falling units: "1h30m", or "6 min 11 s" as reports print it. Returns its
 * length, or 0 if the text does not start with one. Beside another unit, "m" is a minute. */
static size_t scan_compound_time(const char *text, int64_t *out)
{
    char word[UNIT_SPELLING_BYTES], ignored[QUANTITY_ERROR_BYTES];
    const char *end = text, *at = text + (*text == '-');
    uint64_t last_scale = UINT64_MAX;
    uint32_t parts = 0;
    int64_t sum = 0;
    for (; *at >= '0' && *at <= '9'; at = end + strspn(end, BLANKS), parts++) {
        struct numeral number;
        int64_t part = 0;
        at += parts > 0 && at[0] == '0' && at[1] >= '0' && at[1] <= '9'; /* 1h05m */
        if (numeral_scan(at, &number) != NULL || number.doubtful_mark == ',') {
            return 0;
        }
        at += number.length + strspn(at + number.length, BLANKS);
        end = at + word_at(at, LETTERS, word);
        enum quantity_kind kind = QUANTITY_TIME;
        struct unit_meanings meanings = meanings_of(&kind, word);
        const struct unit *unit = unit_find(meanings.names[0], strlen(meanings.names[0]));
        if (unit == NULL || unit->scale >= last_scale ||
            !number_scale(&number, unit, &part, ignored) ||
            __builtin_add_overflow(sum, part, &sum)) {
            return 0;
        }
        last_scale = unit->scale;
    }
    if (parts < 2) {
        return 0;
    }
    *out = *text == '-' ? -sum : sum;
    return (size_t)(end - text);
}

bool quantity_parse(enum quantity_kind kind, const char *text, int64_t *out,
                    char error[QUANTITY_ERROR_BYTES])
{
    SIM_ASSERT(kind < QUANTITY_KINDS);
    struct numeral number;
    char word[UNIT_SPELLING_BYTES];
    int64_t sum = 0;
    text += strspn(text, BLANKS);
    if (!numeral_starts(text)) {
        snprintf(error, QUANTITY_ERROR_BYTES, "is not %s, as in %s", kinds[kind].name,
                 kinds[kind].example);
        return false;
    }
    const char *end = text + strlen(text);
    while (strchr(BLANKS, end[-1]) != NULL) {
        end--;
    }
    if (kind == QUANTITY_TIME && text + scan_compound_time(text, &sum) == end) {
        *out = sum;
        return true;
    }
    if (!number_scan(text, &number, error)) {
        return false;
    }
    const char *rest = text + number.length + strspn(text + number.length, BLANKS);
    const struct unit *unit = unit_bare(kind);
    if (rest < end) {
        snprintf(word, sizeof(word), "%.*s", (int)(end - rest), rest);
        unit = unit_read(kind, word, error);
    } else if (unit == NULL) {
        snprintf(error, QUANTITY_ERROR_BYTES, "needs a unit: %s", kinds[kind].units);
    }
    return unit != NULL && number_scale(&number, unit, out, error);
}

/* Whether a word behind a number and a space is its unit. In "10 and", "10 /s.sent" and
 * "10 /min(...)" it is not. */
static bool is_spaced_unit(const char *word, const char *behind)
{
    enum quantity_kind kind = QUANTITY_KINDS;
    bool goes_on = strspn(behind, ".-*?") > 0 || behind[strspn(behind, BLANKS)] == '(';
    return !(word[0] == '/' && goes_on) && meanings_of(&kind, word).count > 0;
}

bool quantity_scan(const char *text, size_t *length, enum quantity_kind *kind, int64_t *out,
                   char error[QUANTITY_ERROR_BYTES])
{
    struct numeral number;
    char word[UNIT_SPELLING_BYTES];
    *length = scan_compound_time(text, out);
    if (*length > 0) {
        *kind = QUANTITY_TIME;
        return true;
    }
    bool is_number = number_scan(text, &number, error);
    *length = number.length;
    if (!is_number) {
        return false;
    }
    size_t gap = strspn(text + number.length, BLANKS);
    const char *rest = text + number.length + gap;
    size_t word_length = word_at(rest, LETTERS "_/%:0123456789", word);
    const struct unit *unit = unit_bare(number.fraction ? QUANTITY_FACTOR : QUANTITY_COUNT);
    if (word_length > 0 && (gap == 0 || is_spaced_unit(word, rest + word_length))) {
        *length += gap + word_length;
        unit = unit_read(QUANTITY_KINDS, word, error);
    }
    if (unit == NULL) {
        return false;
    }
    *kind = unit->kind;
    return number_scale(&number, unit, out, error);
}

/* ---- printing ------------------------------------------------------------------------------------------------------ */

/* `magnitude` in `unit`, exactly, if nine decimals suffice. */
static bool print_in(const struct unit *unit, bool negative, uint64_t magnitude,
                     char out[QUANTITY_TEXT_BYTES])
{
    numeral_wide rest = magnitude % unit->scale;
    char fraction[12] = "";
    uint32_t digits = 0;
    while (rest != 0 && digits < 9) {
        rest *= 10;
        fraction[digits++] = (char)('0' + (int)(rest / unit->scale));
        rest %= unit->scale;
    }
    if (rest != 0) {
        return false;
    }
    snprintf(out, QUANTITY_TEXT_BYTES, "%s%" PRIu64 "%s%s%s", negative ? "-" : "",
             magnitude / unit->scale, digits > 0 ? "." : "", fraction, unit->name);
    return true;
}

/* Short is good, and whole numbers are easier than fractions, above all those below 1: 100ms, not 0.1s. */
static size_t reading_effort(const char *text)
{
    const char *digits = text + (*text == '-');
    return strlen(text) + (strchr(text, '.') != NULL ? 2 : 0) + (digits[0] == '0' ? 3 : 0);
}

const char *quantity_print(enum quantity_kind kind, int64_t value, char out[QUANTITY_TEXT_BYTES])
{
    SIM_ASSERT(kind < QUANTITY_KINDS);
    SIM_ASSERT(value != QUANTITY_ABSENT);
    uint64_t magnitude = value < 0 ? (uint64_t)-value : (uint64_t)value;
    out[0] = '\0';
    if (value == 0) {
        static const char *const zero[QUANTITY_KINDS] = {"0s",   "0B", "0bit/s", "0/s", "0%",
                                                         "0ppm", "0",  "0",      "0Hz"};
        snprintf(out, QUANTITY_TEXT_BYTES, "%s", zero[kind]);
        return out;
    }
    for (size_t i = 0; i < UNIT_COUNT; i++) {
        char candidate[QUANTITY_TEXT_BYTES];
        if (units[i].kind == kind && !units[i].never_printed &&
            print_in(&units[i], value < 0, magnitude, candidate) &&
            (out[0] == '\0' || reading_effort(candidate) < reading_effort(out))) {
            memcpy(out, candidate, sizeof(candidate));
        }
    }
    SIM_ASSERT(out[0] != '\0');
    return out;
}

/* Units for people: no decimal sizes, and times of minutes and hours are said otherwise. */
static const struct unit *unit_for_people(enum quantity_kind kind, uint64_t magnitude)
{
    const struct unit *smallest = NULL;
    for (size_t i = 0; i < UNIT_COUNT; i++) {
        const struct unit *unit = &units[i];
        bool decimal_size = kind == QUANTITY_SIZE && unit->scale % KILO == 0;
        bool long_time = kind == QUANTITY_TIME && unit->scale > GIGA;
        if (unit->kind != kind || unit->never_printed || decimal_size || long_time) {
            continue;
        }
        smallest = unit;
        if (magnitude >= unit->scale) {
            return unit;
        }
    }
    return smallest;
}

/* "6 min 11 s", "35 h 24 min": as a clock has it, from here on. */
#define CLOCK_TIME_NS (120 * (uint64_t)GIGA)

static const char *print_clock_time(const char *sign, uint64_t ns, char out[QUANTITY_TEXT_BYTES])
{
    uint64_t seconds = ns / GIGA + (ns % GIGA >= GIGA / 2);
    uint64_t large = seconds / 60, small = seconds % 60;
    bool hours = large >= 60;
    if (hours) {
        uint64_t minutes = (seconds + 30) / 60;
        large = minutes / 60;
        small = minutes % 60;
    }
    int length =
        snprintf(out, QUANTITY_TEXT_BYTES, "%s%" PRIu64 "%s", sign, large, hours ? " h" : " min");
    if (small > 0) {
        snprintf(out + length, QUANTITY_TEXT_BYTES - (size_t)length, " %" PRIu64 "%s", small,
                 hours ? " min" : " s");
    }
    return out;
}

const char *quantity_print_rounded(enum quantity_kind kind, int64_t value,
                                   char out[QUANTITY_TEXT_BYTES])
{
    SIM_ASSERT(value != QUANTITY_ABSENT);
    uint64_t magnitude = value < 0 ? (uint64_t)-value : (uint64_t)value;
    /* A rate that was scaled and multiplied back lies just below its round figure. */
    for (uint64_t round = KILO; kind == QUANTITY_RATE && round <= UINT64_MAX / 10; round *= 10) {
        magnitude = magnitude < round && magnitude >= round - round / 2000 ? round : magnitude;
    }
    const struct unit *unit = unit_for_people(kind, magnitude);
    SIM_ASSERT(unit != NULL);
    const char *sign = value < 0 ? "-" : "";
    if (kind == QUANTITY_TIME && magnitude >= CLOCK_TIME_NS) {
        return print_clock_time(sign, magnitude, out);
    }
    const char *gap = unit->name[0] == '\0' || unit->name[0] == '/' ? "" : " ";
    uint64_t whole = magnitude / unit->scale;
    uint32_t decimals = whole >= 100 || unit->scale == 1 ? 0 : whole >= 10 ? 1 : 2;
    uint64_t power = decimals == 0 ? 1 : decimals == 1 ? 10 : 100;
    /* A ratio has no smaller unit. Below 0.1 it gets more decimals, to keep three digits. */
    if (unit->name[0] == '\0' && magnitude > 0 && magnitude < unit->scale / 10) {
        for (; magnitude * power < 100 * unit->scale && power < unit->scale; power *= 10) {
            decimals++;
        }
    }
    numeral_wide scaled =
        ((numeral_wide)magnitude * power * 2 + unit->scale) / (2 * (numeral_wide)unit->scale);
    uint64_t rounded = (uint64_t)scaled;
    if (decimals == 0) {
        snprintf(out, QUANTITY_TEXT_BYTES, "%s%" PRIu64 "%s%s", sign, rounded, gap, unit->name);
    } else {
        snprintf(out, QUANTITY_TEXT_BYTES, "%s%" PRIu64 ".%0*" PRIu64 "%s%s", sign, rounded / power,
                 (int)decimals, rounded % power, gap, unit->name);
    }
    return out;
}

uint64_t quantity_occurrences(int64_t per_hour, sim_time elapsed_ns)
{
    SIM_ASSERT(per_hour >= 0);
    SIM_ASSERT(elapsed_ns >= 0);
    numeral_wide product = (numeral_wide)(uint64_t)per_hour * (uint64_t)elapsed_ns;
    numeral_wide result = product / (uint64_t)QUANTITY_HOUR_NS;
    return result > UINT64_MAX ? UINT64_MAX : (uint64_t)result;
}
