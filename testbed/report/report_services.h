/* testbed/report/report_services.h - what the sentences about guests' commands share. */
#ifndef ORRERY_TESTBED_REPORT_SERVICES_H
#define ORRERY_TESTBED_REPORT_SERVICES_H

#include "testbed/judge/judge_services.h"
#include "testbed/report/teller.h"

/* "; its output ends with '...'", or nothing. */
void report_add_last_lines(struct report_text *text, const struct judge_lines *lines);

#endif
