/* base/numeral.c - digits, thousands separators, decimal marks and exponents. */
#include "base/numeral.h"

#include <stdlib.h>
#include <string.h>

#include "sim/assert.h"

#define WHOLE_DIGITS_MAX    20 /* more cannot fit int64_t */
#define FRACTION_DIGITS_MAX 18

static size_t digits_at(const char *text)
{
    return strspn(text, "0123456789");
}

static const char *skip_sign(const char *text)
{
    return text + (*text == '-' || *text == '+');
}

static bool is_decimal_mark(char c)
{
    return c == '.' || c == ',';
}

bool numeral_starts(const char *text)
{
    text = skip_sign(text);
    return digits_at(text + (*text == '.')) > 0;
}

/* Returns the end of a number's integer part, including its groups of thousands. Sets
 * out->doubtful_mark if the mark is ambiguous. */
static const char *whole_end(const char *text, struct numeral *out)
{
    size_t leading = digits_at(text);
    const char *first_mark = text + leading, *end = first_mark;
    char mark = *first_mark;
    if (leading == 0 || leading > 3 || text[0] == '0' || mark == '\0' ||
        strchr(".,_' ", mark) == NULL) {
        return end;
    }
    while (*end == mark && digits_at(end + 1) == 3) {
        end += 4;
    }
    bool fraction_follows = is_decimal_mark(*end) && digits_at(end + 1) > 0;
    if (fraction_follows && *end == mark) {
        return first_mark;
    }
    if (is_decimal_mark(mark) && end == first_mark + 4 && !fraction_follows) {
        out->doubtful_mark = mark;
        return first_mark;
    }
    return end;
}

/* Appends the digits between `at` and `end` to the mantissa, and returns their number. */
static long append_digits(struct numeral *out, const char *at, const char *end)
{
    long count = 0;
    for (; at < end; at++) {
        if (*at >= '0' && *at <= '9') {
            out->mantissa = out->mantissa * 10 + (unsigned)(*at - '0');
            count++;
        }
    }
    return count;
}

const char *numeral_scan(const char *text, struct numeral *out)
{
    SIM_ASSERT(numeral_starts(text));
    *out = (struct numeral){.negative = *text == '-'};
    const char *start = skip_sign(text), *at = whole_end(start, out);
    long whole = append_digits(out, start, at), decimals = 0, exponent = 0;

    if (is_decimal_mark(*at) && digits_at(at + 1) > 0) {
        const char *end = at + 1 + digits_at(at + 1), *significant = end;
        while (significant[-1] == '0') {
            significant--;
        }
        decimals = append_digits(out, at, significant);
        out->fraction = true;
        at = end;
    }

    if ((*at == 'e' || *at == 'E') && digits_at(skip_sign(at + 1)) > 0) {
        char *end = NULL;
        exponent = strtol(at + 1, &end, 10);
        out->doubtful_mark = 0; /* nobody marks thousands before an exponent */
        at = end;
    }
    out->length = (size_t)(at - text);

    if (start[0] == '0' && whole > 1) {
        return "has a leading zero, which some readers take for octal; leave it out";
    }
    if (*at != '\0' && strchr(".,_'", *at) != NULL && digits_at(at + 1) > 0) {
        return "has separators that do not mark groups of three digits; leave them out";
    }
    if (exponent > WHOLE_DIGITS_MAX - whole) {
        return "is too large";
    }
    if (exponent < decimals - FRACTION_DIGITS_MAX) {
        return "has too many decimals";
    }

    for (decimals -= exponent; decimals < 0; decimals++) {
        out->mantissa *= 10;
    }
    out->decimals = (uint32_t)decimals;
    out->fraction = out->fraction || decimals > 0;
    return NULL;
}
