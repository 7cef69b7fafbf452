#include "cpu/board/rtc.h"

#include <string.h>

#include "cpu/little_endian.h"

/* Registers. */
enum {
    SECONDS,
    SECONDS_ALARM,
    MINUTES,
    MINUTES_ALARM,
    HOURS,
    HOURS_ALARM,
    WEEKDAY,
    DAY,
    MONTH,
    YEAR,
    CONTROL_A,
    CONTROL_B,
    CONTROL_C,
    CONTROL_D,
    LOW_KIB = 0x15, /* words */
    EXTENDED_KIB = 0x17,
    HIGH_KIB = 0x30, /* the same */
    CENTURY = 0x32,
    HIGH_BLOCKS = 0x34
};

#define UPDATING  0x80 /* A: the time is about to change */
#define IN_RESET  0x60 /* A: both bits hold the divider */
#define SETTING   0x80 /* B: software writes the time */
#define BINARY    0x04
#define HOURS_24  0x02
#define PERIODIC  0x40 /* B enables, C says that it came */
#define ALARM     0x20
#define UPDATED   0x10
#define REQUESTED 0x80 /* C: any of them is enabled */

#define DAY_S 86400
#define MIB   (UINT64_C(1) << 20)
/* "Update in progress" rises 244 us before the change, which takes 1984 us. */
#define UPDATE_TICKS 73u

void rtc_reset(struct rtc *rtc, int64_t wall_clock_s)
{
    *rtc = (struct rtc){.offset_s = wall_clock_s};
    rtc->bytes[CONTROL_A] = 0x26; /* 32,768 Hz; 1,024 periods a second */
    rtc->bytes[CONTROL_B] = HOURS_24;
}

static void put_word(struct rtc *rtc, uint32_t index, uint64_t value, uint64_t most)
{
    value = value < most ? value : most;
    rtc->bytes[index] = (uint8_t)value;
    rtc->bytes[index + 1] = (uint8_t)(value >> 8);
}

void rtc_set_memory(struct rtc *rtc, uint64_t bytes)
{
    uint64_t high = bytes > MIB ? bytes - MIB : 0;
    put_word(rtc, LOW_KIB, 640, 640);
    put_word(rtc, EXTENDED_KIB, high >> 10, 0xffff);
    put_word(rtc, HIGH_KIB, high >> 10, 0xffff);
    put_word(rtc, HIGH_BLOCKS, high > 15 * MIB ? (high - 15 * MIB) >> 16 : 0, 0xffff);
}

/* ---- calendar ------------------------------------------------------------------------------------------------------------------ */

static bool leap(int64_t year)
{
    return (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
}

static int64_t month_days(int64_t year, uint32_t month)
{
    static const uint8_t days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    return days[month - 1] + (month == 2 && leap(year) ? 1 : 0);
}

bool rtc_parse_date(const char *text, int64_t *out_s)
{
    static const char form[] = "0000-00-00";
    uint32_t fields[3] = {0}, field = 0;
    for (size_t i = 0; i < sizeof form; i++) {
        if (form[i] == '0' && text[i] >= '0' && text[i] <= '9') {
            fields[field] = fields[field] * 10 + (uint32_t)(text[i] - '0');
        } else if (text[i] == form[i]) {
            field++;
        } else {
            return false;
        }
    }
    uint32_t year = fields[0], month = fields[1], day = fields[2];
    if (year < 1970 || year > 2099 || month < 1 || month > 12 || day < 1 ||
        day > month_days(year, month)) {
        return false;
    }
    int64_t days = day - 1;
    for (uint32_t i = 1970 * 12; i < year * 12 + month - 1; i++) {
        days += month_days(i / 12, i % 12 + 1);
    }
    *out_s = days * 86400;
    return true;
}

static uint8_t encode(const struct rtc *rtc, int64_t value)
{
    bool binary = (rtc->bytes[CONTROL_B] & BINARY) != 0;
    return (uint8_t)(binary ? value : value / 10 * 16 + value % 10);
}

static int64_t decode(const struct rtc *rtc, uint8_t value)
{
    return (rtc->bytes[CONTROL_B] & BINARY) != 0 ? value : (value >> 4) * 10 + (value & 15);
}

/* Hours of a 12-hour clock go 12, 1, ... 11, and bit 7 says afternoon. */
static uint8_t encode_hour(const struct rtc *rtc, int64_t hour)
{
    if ((rtc->bytes[CONTROL_B] & HOURS_24) != 0) {
        return encode(rtc, hour);
    }
    uint8_t shown = encode(rtc, (hour + 11) % 12 + 1);
    return (uint8_t)(shown | (hour >= 12 ? 0x80 : 0));
}

static int64_t decode_hour(const struct rtc *rtc, uint8_t value)
{
    if ((rtc->bytes[CONTROL_B] & HOURS_24) != 0) {
        return decode(rtc, value);
    }
    return decode(rtc, value & 0x7f) % 12 + ((value & 0x80) != 0 ? 12 : 0);
}

/* Writes an instant into the ten registers of the time. */
static void put_time(struct rtc *rtc, int64_t seconds)
{
    int64_t days = seconds / DAY_S, of_day = seconds % DAY_S, year = 1970;
    rtc->bytes[WEEKDAY] = encode(rtc, (days + 4) % 7 + 1); /* Sunday is 1 */
    while (days >= 365 + (leap(year) ? 1 : 0)) {
        days -= 365 + (leap(year) ? 1 : 0);
        year++;
    }
    uint32_t month = 1;
    while (days >= month_days(year, month)) {
        days -= month_days(year, month++);
    }
    rtc->bytes[SECONDS] = encode(rtc, of_day % 60);
    rtc->bytes[MINUTES] = encode(rtc, of_day / 60 % 60);
    rtc->bytes[HOURS] = encode_hour(rtc, of_day / 3600);
    rtc->bytes[DAY] = encode(rtc, days + 1);
    rtc->bytes[MONTH] = encode(rtc, month);
    rtc->bytes[YEAR] = encode(rtc, year % 100);
    rtc->bytes[CENTURY] = encode(rtc, year / 100 % 100);
}

/* The instant in them; software may have written anything. */
static int64_t get_time(const struct rtc *rtc)
{
    int64_t year = decode(rtc, rtc->bytes[CENTURY]) * 100 + decode(rtc, rtc->bytes[YEAR]);
    year = year < 1970 ? 1970 : year > 9999 ? 9999 : year;
    int64_t month = decode(rtc, rtc->bytes[MONTH]), days = decode(rtc, rtc->bytes[DAY]) - 1;
    for (int64_t i = 1970; i < year; i++) {
        days += 365 + (leap(i) ? 1 : 0);
    }
    for (uint32_t i = 1; i < month && i <= 12; i++) {
        days += month_days(year, i);
    }
    int64_t seconds = days * DAY_S + decode_hour(rtc, rtc->bytes[HOURS]) * 3600 +
                      decode(rtc, rtc->bytes[MINUTES]) * 60 + decode(rtc, rtc->bytes[SECONDS]);
    return seconds < 0 ? 0 : seconds;
}

/* ---- interrupts ------------------------------------------------------------------------------------------------------------------ */

static bool in_reset(const struct rtc *rtc)
{
    return (rtc->bytes[CONTROL_A] & IN_RESET) == IN_RESET;
}

/* The time stands still, in its registers. */
static bool setting(const struct rtc *rtc)
{
    return (rtc->bytes[CONTROL_B] & SETTING) != 0 || in_reset(rtc);
}

/* Ticks between two periodic interrupts; 0: none. Rates 1 and 2 are those of 8 and 9. */
static uint64_t period(const struct rtc *rtc)
{
    uint32_t rate = rtc->bytes[CONTROL_A] & 15;
    return rate == 0 || in_reset(rtc) ? 0 : UINT64_C(1) << ((rate < 3 ? rate + 7 : rate) - 1);
}

/* The first tick after `seen` in which the divider is at a multiple of `step`. */
static uint64_t next_multiple(const struct rtc *rtc, uint64_t step)
{
    return ((rtc->seen + rtc->phase) / step + 1) * step - rtc->phase;
}

bool rtc_raised(const struct rtc *rtc)
{
    return (rtc->flags & rtc->bytes[CONTROL_B] & (PERIODIC | ALARM | UPDATED)) != 0;
}

uint64_t rtc_next(const struct rtc *rtc)
{
    uint8_t enabled = rtc->bytes[CONTROL_B];
    uint64_t next = RTC_NEVER;
    if ((enabled & PERIODIC) != 0 && period(rtc) != 0) {
        next = next_multiple(rtc, period(rtc));
    }
    if ((enabled & (ALARM | UPDATED)) != 0 && !setting(rtc)) {
        uint64_t second = next_multiple(rtc, RTC_HZ);
        next = second < next ? second : next;
    }
    return next;
}

/* An alarm byte of C0h and more fits anything. */
static bool alarm_at(const struct rtc *rtc, int64_t seconds)
{
    const uint8_t *b = rtc->bytes;
    int64_t of_day = seconds % DAY_S;
    return (b[SECONDS_ALARM] >= 0xc0 || decode(rtc, b[SECONDS_ALARM]) == of_day % 60) &&
           (b[MINUTES_ALARM] >= 0xc0 || decode(rtc, b[MINUTES_ALARM]) == of_day / 60 % 60) &&
           (b[HOURS_ALARM] >= 0xc0 || decode_hour(rtc, b[HOURS_ALARM]) == of_day / 3600);
}

void rtc_advance(struct rtc *rtc, uint64_t tick)
{
    if (tick <= rtc->seen) {
        return;
    }
    if (period(rtc) != 0 && next_multiple(rtc, period(rtc)) <= tick) {
        rtc->flags |= PERIODIC;
    }
    uint64_t second = next_multiple(rtc, RTC_HZ);
    if (second <= tick && !setting(rtc)) {
        rtc->flags |= UPDATED;
        /* A day of seconds holds every alarm there is. */
        uint64_t last = (tick + rtc->phase) / RTC_HZ, first = (second + rtc->phase) / RTC_HZ;
        for (uint64_t i = 0; i <= last - first && i < DAY_S; i++) {
            if (alarm_at(rtc, rtc->offset_s + (int64_t)(last - i))) {
                rtc->flags |= ALARM;
                break;
            }
        }
    }
    rtc->seen = tick;
}

/* ---- ports ----------------------------------------------------------------------------------------------------------------------- */

static bool is_time(uint8_t index)
{
    return index == SECONDS || index == MINUTES || index == HOURS ||
           (index >= WEEKDAY && index <= YEAR) || index == CENTURY;
}

static int64_t seconds_at(const struct rtc *rtc, uint64_t tick)
{
    return rtc->offset_s + (int64_t)((tick + rtc->phase) / RTC_HZ);
}

uint8_t rtc_read(struct rtc *rtc, uint16_t port, uint64_t tick)
{
    rtc_advance(rtc, tick);
    if ((port & 1) == 0) {
        return rtc->index;
    }
    uint8_t value = rtc->bytes[rtc->index];
    if (rtc->index == CONTROL_A) {
        bool updating = !setting(rtc) && (tick + rtc->phase) % RTC_HZ >= RTC_HZ - UPDATE_TICKS;
        value = (uint8_t)((value & ~UPDATING) | (updating ? UPDATING : 0));
    } else if (rtc->index == CONTROL_C) {
        value = (uint8_t)(rtc->flags | (rtc_raised(rtc) ? REQUESTED : 0));
        rtc->flags = 0;
    } else if (rtc->index == CONTROL_D) {
        value = 0x80; /* the battery is full */
    } else if (is_time(rtc->index) && !setting(rtc)) {
        put_time(rtc, seconds_at(rtc, tick));
        value = rtc->bytes[rtc->index];
    }
    return value;
}

void rtc_write(struct rtc *rtc, uint16_t port, uint8_t value, uint64_t tick)
{
    rtc_advance(rtc, tick);
    if ((port & 1) == 0) {
        rtc->index = value & 0x7f; /* bit 7 masks NMIs, of which this board has none */
        return;
    }
    bool was_setting = setting(rtc), was_in_reset = in_reset(rtc);
    bool resets = rtc->index == CONTROL_A && (value & IN_RESET) == IN_RESET;
    if (!was_setting && (is_time(rtc->index) || rtc->index == CONTROL_B || resets)) {
        put_time(rtc, seconds_at(rtc, tick));
    }
    if (rtc->index != CONTROL_C && rtc->index != CONTROL_D) {
        rtc->bytes[rtc->index] = value;
    }
    if (rtc->index == CONTROL_B && (value & SETTING) != 0) {
        rtc->bytes[CONTROL_B] &= (uint8_t)~UPDATED; /* as the data sheet says of SET */
    }
    if (was_in_reset && !in_reset(rtc)) { /* "Register A": half a second to the first update */
        rtc->phase = (uint16_t)((RTC_HZ + RTC_HZ / 2 - tick % RTC_HZ) % RTC_HZ);
    }
    bool done = was_setting && !setting(rtc);
    if (done || (is_time(rtc->index) && !was_setting)) {
        rtc->offset_s += get_time(rtc) - seconds_at(rtc, tick);
    }
}

/* ---- state ----------------------------------------------------------------------------------------------------------------------- */

void rtc_save(const struct rtc *rtc, struct state_writer *writer)
{
    state_put_u8(writer, rtc->index);
    state_put_u8(writer, rtc->flags);
    state_put_u64(writer, (uint64_t)rtc->offset_s);
    state_put_u64(writer, rtc->seen);
    /* Registers C and D store nothing, so the phase takes their place. */
    uint8_t bytes[sizeof rtc->bytes];
    memcpy(bytes, rtc->bytes, sizeof bytes);
    put_le16(bytes + CONTROL_C, rtc->phase);
    state_put_bytes(writer, bytes, sizeof bytes);
}

void rtc_load(struct rtc *rtc, struct state_reader *reader)
{
    rtc->index = state_get_u8(reader) & 0x7f;
    rtc->flags = state_get_u8(reader);
    rtc->offset_s = (int64_t)state_get_u64(reader);
    rtc->seen = state_get_u64(reader);
    uint32_t length = 0;
    const uint8_t *bytes = state_get_bytes(reader, &length);
    if (bytes != NULL && length == sizeof rtc->bytes) {
        memcpy(rtc->bytes, bytes, length);
        rtc->phase = get_le16(bytes + CONTROL_C) % RTC_HZ;
    }
}
