/* testbed/report/contradiction.h - the few operations of a workload that contradict each other,
 * beside the faults and other actions of their time. */
#ifndef ORRERY_TESTBED_CONTRADICTION_H
#define ORRERY_TESTBED_CONTRADICTION_H

#include "testbed/judge/judge_workloads.h"
#include "testbed/report/report.h"
#include "words/report_text.h"

#define CONTRADICTION_ACTIONS_MAX 8U
#define CONTRADICTION_TEXT_BYTES  128U

struct contradiction {
    uint32_t count; /* 0: there is none */
    struct contradiction_span {
        enum { SPAN_CHANGES, SPAN_LOOKS, SPAN_FAULT, SPAN_ACTION } kind;
        sim_time from, until; /* SIM_NEVER: it has no end, or may take effect at any later time */
        char text[CONTRADICTION_TEXT_BYTES];
    } spans[REGISTER_WITNESS_SHOWN + CONTRADICTION_ACTIONS_MAX]; /* by their starts */
    sim_time from, until;                                        /* of the operations */
};

void contradiction_of(const struct run_result *result, uint32_t item, struct contradiction *out);
/* "write 5 on etcd1", "read 3 from etcd2" */
void contradiction_add_operation(struct report_text *text, const struct operation *operation);

struct display;
/* Begins the display anew. */
void contradiction_draw(const struct contradiction *contradiction, struct display *display);

#endif
