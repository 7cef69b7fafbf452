/* report/unasked.h - finds harm to VMs that no expectation checks, and suggests
 * conditions that would.
 *
 *  U1. Each suggested condition is false in this run. In a scaled run, the error bounds may
 *      leave it undecided.
 *  U2. An expectation covers a harm to a VM if it reads a property that measures the harm,
 *      whatever its limit.
 *  U3. It covers a failed order if it reads how the order or one of its steps ended, or where
 *      the VM of a migration is.
 *  U4. An outage that never ended stays uncovered while an earlier one of the same VM does.
 *      Otherwise the report would give the earlier one as the VM's longest. */
#ifndef ORRERY_REPORT_UNASKED_H
#define ORRERY_REPORT_UNASKED_H

#include "base/report_text.h"
#include "report/report.h"
#include "report/vm_totals.h"

#define UNASKED_KINDS 7U

struct unasked {
    uint32_t count; /* The number of conditions; 0 unless the run has passed. */
    struct report_text sentence;
    struct report_text conditions[UNASKED_KINDS]; /* the worst harm first */
    struct vm_total totals[TOTAL_KINDS];          /* Of the harm that no expectation covers. */
    uint32_t order_count, first_order; /* The failed orders that no expectation covers. */
};

/* `is_unasked` has a cleared flag for each item, which is set for those failed orders. */
void unasked_find(const struct run_result *result, struct unasked *out, bool *is_unasked);

#endif
