/* checks/service/vm_totals.h - sums up each kind of harm over all VMs and the whole run, as in "3 VMs
 * were down for up to 40 s".
 *
 * Caveats, headlines and tiles come from these sums over the record of service. */
#ifndef ORRERY_CHECKS_VM_TOTALS_H
#define ORRERY_CHECKS_VM_TOTALS_H

#include "base/report_text.h"

struct lack_interval;
struct lack_record;
struct scenario;

/* Each kind has a clause of its own. The order means nothing; records/harm.h ranks harm. */
enum vm_total_kind {
    TOTAL_NONE,
    TOTAL_LOST_WRITES,
    TOTAL_LOST_RECORDS, /* Ledger records were missing or damaged. */
    TOTAL_STILL_DOWN,   /* VMs are down at the end, or should have run and never did. */
    TOTAL_DOWN,         /* VMs were down and came back. */
    TOTAL_PAUSED,       /* VMs were paused for at least a second, and resumed. */
    TOTAL_FAILED_REQUESTS,
    TOTAL_STALLS,
    TOTAL_CRITICAL_REPLICAS,
    TOTAL_WARNED_REPLICAS,
    TOTAL_KINDS
};

struct vm_total {
    enum vm_total_kind kind;
    uint32_t count; /* The number of VMs with this harm. */
    uint32_t worst; /* The VM that had most of it. */
    uint32_t last;  /* The VM that was counted last. */
    int64_t most, sum;
};

/* Returns the total to which an interval belongs, or TOTAL_NONE. */
enum vm_total_kind vm_total_kind_of(const struct lack_interval *lack);
/* Returns a total over the intervals of a sorted record. */
struct vm_total vm_total_of(const struct lack_record *record, enum vm_total_kind kind);
/* Appends a clause such as "9 VMs were still down at the end". The count must not be 0. */
void vm_total_add(struct report_text *text, const struct scenario *scenario,
                  const struct vm_total *total);

#endif
