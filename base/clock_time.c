#include "base/clock_time.h"

#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define DIGITS  "0123456789"
#define DECIMAL 10

sim_time clock_time_parse(const char *text)
{
    const size_t colon = strspn(text, DIGITS);
    if (colon < 1 || colon > 2 || text[colon] != ':' || strspn(text + colon + 1, DIGITS) != 2 ||
        text[colon + 3] != '\0') {
        return -1;
    }
    const sim_time hours_ns = strtol(text, NULL, DECIMAL) * SIM_HOUR;
    const sim_time minutes_ns = strtol(text + colon + 1, NULL, DECIMAL) * SIM_MINUTE;
    return hours_ns < SIM_DAY && minutes_ns < SIM_HOUR ? hours_ns + minutes_ns : -1;
}

const char *clock_time_text(sim_time at, bool has_seconds, char out[REPORT_FIGURE_BYTES])
{
    struct report_text text = {0};
    report_add(&text, "%02d:%02d", (int)(at % SIM_DAY / SIM_HOUR),
               (int)(at % SIM_HOUR / SIM_MINUTE));
    if (has_seconds) {
        report_add(&text, ":%02d", (int)(at % SIM_MINUTE / SIM_S));
    }
    if (at >= SIM_DAY) {
        report_add(&text, " +%dd", (int)(at / SIM_DAY));
    }
    return memcpy(out, text.bytes, REPORT_FIGURE_BYTES);
}
