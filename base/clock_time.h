/* base/clock_time.h - times of day, as nanoseconds since midnight. */
#ifndef ORRERY_BASE_CLOCK_TIME_H
#define ORRERY_BASE_CLOCK_TIME_H

#include "base/report_text.h"

/* Reads "22:00" or "6:30". Returns -1 for any other form. */
sim_time clock_time_parse(const char *text);
/* Writes "22:00" or "22:00:05", rounded down. A time of the next day is "00:10 +1d". */
const char *clock_time_text(sim_time at, bool has_seconds, char out[REPORT_FIGURE_BYTES]);

#endif
