/* report/caveats/report_validated.h - whether the moves of a run lie inside what was compared with measurements.
 *
 * The scenarios of scenarios/validation/ reproduce measurements. One table says from where to where they reach; a run whose
 * moves leave it somewhere is told where, and how far the measurements went.
 *
 *  M1. "inside" means that each quantity by itself lies within what was measured, not that their combination was.
 *  M2. The published cases that the table names are inside (tests/scripts/validation.sh). */
#ifndef ORRERY_TESTBED_REPORT_VALIDATED_H
#define ORRERY_TESTBED_REPORT_VALIDATED_H

#include "base/report_text.h"
#include "report/report.h"

/* One way in which a run goes beyond: "RAM of a VM", "16.0 GiB", "61.0 MiB to 1.00 GiB". */
struct report_beyond {
    const char *what;
    char value[REPORT_FIGURE_BYTES], measured[2 * REPORT_FIGURE_BYTES];
};
#define REPORT_BEYOND_MAX 18u

struct report_validated {
    enum { REPORT_INSIDE, REPORT_OUTSIDE, REPORT_NOTHING_MOVED } verdict;
    struct report_beyond beyond[REPORT_BEYOND_MAX];
    uint32_t beyond_count;
    bool lacks_downtime; /* the measurement of its policy has none */
};

void report_validate(const struct run_result *result, struct report_validated *out);
/* "inside", "outside", "nothing moved" */
const char *report_validated_word(const struct report_validated *validated);
/* The line of the report, without the word before it. */
void report_validated_text(const struct report_validated *validated, struct report_text *out);
/* The table, for docs/concepts/accuracy.md. */
void report_validated_print(FILE *out);

#endif
