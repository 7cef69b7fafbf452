/* search/campaign/junit.h - the pieces of JUnit XML that `orrery test` and `orrery fuzz` share. */
#ifndef ORRERY_SEARCH_JUNIT_H
#define ORRERY_SEARCH_JUNIT_H

#include <stdint.h>
#include <stdio.h>
#include <time.h>

#define JUNIT_OPEN        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
#define JUNIT_CLOSE_SUITE "    <system-out/>\n    <system-err/>\n  </testsuite>\n"
#define JUNIT_CLOSE       "</testsuites>\n"

struct verdict_list;

struct junit_counts {
    uint32_t tests, failures, errors, skipped;
    double seconds;
};

void junit_open_suite(FILE *out, uint32_t id, const char *name, time_t began,
                      const struct junit_counts *counts);
/* The three steps that end a suite whose cases have caveats. They stand in its <system-out>,
 * because the schema of Ant allows none in a case. */
#define JUNIT_OPEN_OUTPUT "    <system-out>"
void junit_caveats(FILE *out, const char *case_name, const struct verdict_list *results);
#define JUNIT_CLOSE_OUTPUT_AND_SUITE "</system-out>\n    <system-err/>\n  </testsuite>\n"

/* Starts a <testcase> tag and leaves it open: the caller continues with ">" or "/>". */
void junit_open_case(FILE *out, const char *file, const char *name, double seconds);
/* Ends the tag that junit_open_case left open, and marks the test case as skipped. */
void junit_close_skipped(FILE *out, const char *message);
/* Writes an attribute with its value escaped. The value may contain any bytes. */
void junit_attribute(FILE *out, const char *name, const char *value);
/* Writes text escaped for XML. The text may contain any bytes. */
void junit_text(FILE *out, const char *text);

#endif
