/* cpu/board/rtc.h - the clock of a PC (MC146818) and its 114 bytes of memory.
 *
 *  The clock shows a wall clock that began with the board, in cycles of 2^-15 s ("ticks"), plus what software has set. Periodic, alarm and update
 *  interrupts come on line 8.
 *
 * Spec: Motorola MC146818 data sheet; the century in byte 32h, and how much memory there is, are a PC's custom. */
#ifndef ORRERY_CPU_RTC_H
#define ORRERY_CPU_RTC_H

#include "sim/pages/state.h"

#define RTC_HZ    32768u
#define RTC_NEVER UINT64_MAX

struct rtc {
    uint8_t index;
    uint8_t
        bytes[128];   /* alarms, control registers, memory; the time itself while it is being set */
    uint8_t flags;    /* register C */
    uint16_t phase;   /* of the divider at tick 0 */
    int64_t offset_s; /* seconds since 1970 at tick 0 */
    uint64_t seen;    /* flags are right up to this tick */
};

void rtc_reset(struct rtc *rtc, int64_t wall_clock_s);
/* Firmware reads in its memory how much the machine has: KiB in bytes 15h, 17h and 30h, blocks of 64 KiB above 16 MiB in 34h. */
/* "2026-01-01", of the years 1970 to 2099, as seconds since 1970. */
SIM_CHECKED bool rtc_parse_date(const char *text, int64_t *out_s);
/* That of a PC with 64-bit mode, unless it is given one: its software has certificates. */
#define RTC_DATE_OF_64_BITS "2026-01-01"
void rtc_set_memory(struct rtc *rtc, uint64_t bytes);
bool rtc_raised(const struct rtc *rtc);
/* The next tick in which an enabled interrupt comes; RTC_NEVER: none. */
uint64_t rtc_next(const struct rtc *rtc);
/* Time has come to `tick`: flags are raised. Also within read and write. */
void rtc_advance(struct rtc *rtc, uint64_t tick);
/* Ports 70h and 71h. */
uint8_t rtc_read(struct rtc *rtc, uint16_t port, uint64_t tick);
void rtc_write(struct rtc *rtc, uint16_t port, uint8_t value, uint64_t tick);

void rtc_save(const struct rtc *rtc, struct state_writer *writer);
void rtc_load(struct rtc *rtc, struct state_reader *reader);

#endif
