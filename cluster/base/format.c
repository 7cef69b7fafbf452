/* cluster/base/format.c - a small snprintf. */
#include "cluster/base/format.h"

#include <string.h>

struct output {
    char *at, *last;
};

static void put(struct output *out, char character)
{
    if (out->at < out->last) {
        *out->at++ = character;
    }
}

static void put_number(struct output *out, unsigned long long value, unsigned base, int width)
{
    char digits[20];
    int count = 0;
    do {
        digits[count++] = "0123456789abcdef"[value % base];
        value /= base;
    } while (value > 0);
    for (; width > count; width--) {
        put(out, '0');
    }
    while (count > 0) {
        put(out, digits[--count]);
    }
}

static void put_signed(struct output *out, long long value, int width)
{
    if (value < 0) {
        put(out, '-');
        put_number(out, 0 - (unsigned long long)value, 10, width - 1);
    } else {
        put_number(out, (unsigned long long)value, 10, width);
    }
}

/* Turns the text in `out` into a reason by prefixing the mark of `cause`. Returns `out`. */
static char *mark(char *out, size_t capacity, uint32_t cause)
{
    char bytes[REASON_MARK_BYTES];
    struct output lead = {bytes, bytes + sizeof bytes};
    if (cause == CAUSE_NONE || cause >= CAUSES || capacity <= sizeof bytes) {
        return out;
    }
    put(&lead, REASON_LEAD[0]);
    put_number(&lead, cause, 10, 0);
    put(&lead, ':');
    size_t shift = (size_t)(lead.at - bytes);
    size_t length = strlen(out) < capacity - shift ? strlen(out) : capacity - shift - 1;
    memmove(out + shift, out, length);
    out[shift + length] = '\0';
    return memcpy(out, bytes, shift);
}

char *format_text_list(char *out, size_t capacity, const char *format, va_list arguments)
{
    struct output output = {out, out + capacity - 1};
    uint32_t cause = reason_cause(format);

    for (format = reason_sentence(format); *format != '\0'; format++) {
        if (*format != '%') {
            put(&output, *format);
            continue;
        }
        int width = 0, longs = 0;
        for (format++; *format >= '0' && *format <= '9'; format++) {
            width = 10 * width + (*format - '0');
        }
        for (; *format == 'l'; format++) {
            longs++;
        }

        if (*format == 's') {
            const char *text = va_arg(arguments, const char *);
            cause = reason_cause(text) != CAUSE_NONE ? reason_cause(text) : cause;
            for (text = reason_sentence(text); *text != '\0'; text++) {
                put(&output, *text);
            }
        } else if (*format == 'd') {
            put_signed(&output,
                       longs == 0   ? va_arg(arguments, int)
                       : longs == 1 ? va_arg(arguments, long)
                                    : va_arg(arguments, long long),
                       width);
        } else if (*format == 'u' || *format == 'x') {
            put_number(&output,
                       longs == 0   ? va_arg(arguments, unsigned)
                       : longs == 1 ? va_arg(arguments, unsigned long)
                                    : va_arg(arguments, unsigned long long),
                       *format == 'u' ? 10 : 16, width);
        } else if (*format == '%') {
            put(&output, '%');
        } else {
            break; /* The type of its argument is unknown, so no later one can be read. */
        }
    }

    *output.at = '\0';
    return mark(out, capacity, cause);
}

char *format_text(char *out, size_t capacity, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    format_text_list(out, capacity, format, arguments);
    va_end(arguments);
    return out;
}

char *format_reason(char *out, size_t capacity, uint32_t cause, const char *sentence)
{
    return mark(format_text(out, capacity, "%s", reason_sentence(sentence)), capacity, cause);
}

#define CAUSE_OF_OK          CAUSE_NONE
#define CAUSE_OF_TIMED_OUT   CAUSE_TIMEOUT
#define CAUSE_OF_CANCELLED   CAUSE_INTERRUPTED
#define CAUSE_OF_CLOSED      CAUSE_CONNECTION_LOST
#define CAUSE_OF_RESET       CAUSE_CONNECTION_LOST
#define CAUSE_OF_REFUSED     CAUSE_CONNECTION_LOST
#define CAUSE_OF_UNREACHABLE CAUSE_UNREACHABLE
#define CAUSE_OF_NO_MEMORY   CAUSE_NO_MEMORY
#define CAUSE_OF_NO_SPACE    CAUSE_NO_SPACE
#define CAUSE_OF_IN_USE      CAUSE_IN_USE
#define CAUSE_OF_NOT_FOUND   CAUSE_NOT_FOUND
#define CAUSE_OF_INVALID     CAUSE_BAD_DATA
#define CAUSE_OF_WRONG_STATE CAUSE_WRONG_STATE
#define CAUSE_OF_MISCOMPARE  CAUSE_BAD_DATA
#define CAUSE_OF_MEDIUM      CAUSE_IO_ERROR
#define CAUSE_OF_DENIED      CAUSE_IN_USE

const char *format_error_reason(enum rt_error error)
{
#define TEXT(name, text) REASON(OF_##name, text),
    /* NOLINTNEXTLINE(bugprone-suspicious-missing-comma): REASON joins literals */
    static const char *const reasons[RT_ERROR_COUNT] = {RT_ERRORS(TEXT)};
#undef TEXT
    return reasons[error];
}

const char *format_error(enum rt_error error)
{
    return reason_sentence(format_error_reason(error));
}
