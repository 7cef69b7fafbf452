/* testbed/judge/judge_workloads.h - the histories of workloads, and what their checks say.
 *
 *  K1. A history is checked when its workload ends, or else when the run does.
 *  K2. One that lacks an event, because its client wrote it wrongly or an answer was no number, has no verdict.
 *  K3. If all reads after the last fault failed, it can fail but not pass. */
#ifndef ORRERY_TESTBED_JUDGE_WORKLOADS_H
#define ORRERY_TESTBED_JUDGE_WORKLOADS_H

#include "testbed/histories/register_check.h"
#include "testbed/histories/set_check.h"
#include "testbed/histories/txn_check.h"
#include "testbed/judge/judge.h"
#include "testbed/language/guest_records.h"

struct judge_workload {
    struct op_history history;
    uint32_t invoked, acknowledged,
        reads;           /* of all but lists; adds and writes, and reads, that succeeded */
    uint32_t unanswered; /* that completed in another way */
    uint32_t holes;      /* K2 */
    bool is_checked;
    struct set_check set;
    struct register_check registers;
    struct txn_check transactions;
    bool is_unread; /* K3 */
    struct {
        bool is_over;
        enum guest_checkup outcome;
        uint32_t list; /* for set_check */
        char server[RECORD_TEXT_MAX + 1], remark[RECORD_TEXT_MAX + 1];
    } checkup;
};

/* NULL unless it is a workload that has started. */
const struct judge_workload *judge_workload(const struct judge *judge, uint32_t item);
/* The event that a record of GUEST_OPERATION stands for. It borrows the text. */
struct operation_event judge_operation_event(const struct record *record);

/* The same for GUEST_STEP. */
struct operation_step judge_operation_step(const struct record *record);

extern const struct property_set judge_workload_properties;

#endif
