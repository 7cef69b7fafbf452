/* testbed/report/contradiction.h - the few operations of a workload that contradict each other,
 * beside the faults and other actions of their time, and what the services did and wrote. */
#ifndef ORRERY_TESTBED_CONTRADICTION_H
#define ORRERY_TESTBED_CONTRADICTION_H

#include "testbed/judge/judge_workloads.h"
#include "testbed/report/report.h"
#include "words/report_text.h"

#define CONTRADICTION_ACTIONS_MAX 8U
#define CONTRADICTION_TEXT_BYTES  200U
#define CONTRADICTION_CHANGES_MAX 8U  /* boots, starts and ends of services */
#define CONTRADICTION_LINES_MAX   14U /* of their output */

struct contradiction {
    uint32_t count;    /* 0: there is none */
    uint32_t left_out; /* lines about services */
    struct contradiction_span {
        enum { SPAN_CHANGES, SPAN_LOOKS, SPAN_FAULT, SPAN_ACTION, SPAN_SERVICE, SPAN_OUTPUT } kind;
        sim_time from, until; /* SIM_NEVER: it has no end, or may take effect at any later time */
        char text[CONTRADICTION_TEXT_BYTES];
    } spans[REGISTER_WITNESS_SHOWN + CONTRADICTION_ACTIONS_MAX + CONTRADICTION_CHANGES_MAX +
            CONTRADICTION_LINES_MAX]; /* by their starts */
    sim_time from, until;             /* of the operations */
};

/* `item` is a workload; or the number of items, for a failure of the oracle `services` or `assertions`. */
void contradiction_of(const struct run_result *result, uint32_t item, struct contradiction *out);
/* "write 5 on etcd1", "read 3 from etcd2" */
void contradiction_add_operation(struct report_text *text, const struct op_history *history,
                                 const struct operation *operation);

struct display;
/* Begins the display anew. */
void contradiction_draw(const struct contradiction *contradiction, struct display *display);

#endif
