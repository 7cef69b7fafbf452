/* report/caveats/uncovered.h - finds the harm to VMs and the failed orders that no expectation covers, and
 * suggests conditions that would.
 *
 *  U1. Each suggested condition is false in this run. In a scaled run, the error bounds may
 *      leave it undecided.
 *  U2. An expectation covers a harm to a VM if it limits or expects a property that measures the
 *      harm (checks/judge/expectations/covers.h).
 *  U3. It covers a failed order if it does so for the way in which the order or one of its steps
 *      ended, or for the place of a migration's VM. So does the item's own `outcome`.
 *  U4. An outage that never ended stays uncovered while an earlier one of the same VM does.
 *      Otherwise the report would give the earlier one as the VM's longest. */
#ifndef ORRERY_REPORT_UNCOVERED_H
#define ORRERY_REPORT_UNCOVERED_H

#include "checks/judge/expectations/covers.h"
#include "report/report.h"
#include "report/summary/vm_totals.h"

#define SUGGESTIONS_MAX 7U

struct uncovered {
    const struct run_result *result;
    struct covers covers;
    uint32_t *harms;       /* For each VM, the flags of uncovered.c. */
    bool *is_failed_order; /* For each item. */
};

struct uncovered uncovered_open(const struct run_result *result);
void uncovered_close(struct uncovered *uncovered);
/* Returns whether the VM's part of this total is uncovered, if it has any. */
bool uncovered_has(const struct uncovered *uncovered, uint32_t vm, enum vm_total_kind kind);
/* Returns whether nothing covers the times in which the VM ran and could not be reached. */
bool uncovered_has_gaps(const struct uncovered *uncovered, uint32_t vm);
/* Returns whether a property of the part has this word at the end of the run. */
bool uncovered_ends_as(const struct uncovered *uncovered, struct scenario_part part,
                       const char *property, const char *word);

struct suggestions {
    uint32_t count;
    struct report_text sentence;
    struct report_text conditions[SUGGESTIONS_MAX]; /* The worst harm comes first. */
};

/* Adds conditions for the harm that the scenario does not accept to a zeroed struct (U1). */
void uncovered_suggest(const struct uncovered *uncovered, struct suggestions *out);

#endif
