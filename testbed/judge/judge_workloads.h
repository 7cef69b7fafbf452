/* testbed/judge/judge_workloads.h - the histories of workloads, and what their checks say.
 *
 *  K1. A history is checked when its workload ends, or else when the run does.
 *  K2. One that lacks an event, because its client wrote it wrongly or an answer was no number, has no verdict. */
#ifndef ORRERY_TESTBED_JUDGE_WORKLOADS_H
#define ORRERY_TESTBED_JUDGE_WORKLOADS_H

#include "testbed/histories/register_check.h"
#include "testbed/histories/set_check.h"
#include "testbed/judge/judge.h"

struct judge_workload {
    struct op_history history;
    uint32_t invoked, acknowledged,
        reads;           /* of all but lists; adds and writes, and reads, that succeeded */
    uint32_t unanswered; /* that completed in another way */
    uint32_t holes;      /* K2 */
    bool is_checked;
    struct set_check set;
    struct register_check registers;
};

/* NULL unless it is a workload that has started. */
const struct judge_workload *judge_workload(const struct judge *judge, uint32_t item);
/* The event that a record of GUEST_OPERATION stands for. It borrows the text. */
struct operation_event judge_operation_event(const struct record *record);

extern const struct property_set judge_workload_properties;

#endif
