/* report/summary/vm_totals.h - each kind of harm to VMs, summed over the whole run.
 *
 * Headlines and tiles come from these totals, because a sentence tells of one incident only. */
#ifndef ORRERY_REPORT_VM_TOTALS_H
#define ORRERY_REPORT_VM_TOTALS_H

#include "base/report_text.h"

struct run_result; /* report/report.h */

/* The worst kind comes first. */
enum vm_total_kind {
    TOTAL_NONE,
    TOTAL_LOST_WRITES,
    TOTAL_LOST_RECORDS, /* Ledger records were missing or damaged. */
    TOTAL_STILL_DOWN,   /* VMs are down at the end, or should have run and never did. */
    TOTAL_DOWN,         /* VMs were down and came back. */
    TOTAL_PAUSED,       /* VMs were paused for at least a second, and resumed. */
    TOTAL_FAILED_REQUESTS,
    TOTAL_STALLS,
    TOTAL_SLOW_REQUESTS,
    TOTAL_CRITICAL_REPLICAS,
    TOTAL_WARNED_REPLICAS,
    TOTAL_KINDS
};

struct vm_total {
    enum vm_total_kind kind;
    uint32_t count; /* The number of VMs with this harm. */
    uint32_t worst; /* The VM that had most of it. */
    int64_t most, sum;
};

/* Returns a total over all VMs. If `counted` is not NULL, it has a flag for each VM, and only
 * those VMs and their unintended outages count. */
struct vm_total vm_total_of(const struct run_result *result, enum vm_total_kind kind,
                            const bool *counted);
/* Appends a clause such as "9 VMs were still down at the end". The count must not be 0. */
void vm_total_add(struct report_text *text, const struct run_result *result,
                  const struct vm_total *total);

#endif
