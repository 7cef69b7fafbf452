/* checks/service/vm_totals.c - sums up the harm to VMs. */
#include "checks/service/vm_totals.h"

#include "language/scenario.h"
#include "language/vms/scenario_vms.h"
#include "records/service.h"
#include "sim/assert.h"
#include "sim/basics.h"

/* The clause of a total is its subject, a predicate, a figure or none, and an ending. */
static const struct {
    const char *of_one, *of_many;
    enum { NO_FIGURE, LONGEST_TIME, SUM } figure;
    const char *ending;
    const char *thing, *things; /* What a sum counts. */
} clauses[TOTAL_KINDS] = {
    [TOTAL_LOST_WRITES] = {"lost ", "lost up to ", LONGEST_TIME, " of writes", NULL, NULL},
    [TOTAL_LOST_RECORDS] = {"found ", "found ", SUM, " missing or damaged", "ledger record",
                            "ledger records"},
    [TOTAL_STILL_DOWN] = {"was", "were", NO_FIGURE, " still down at the end", NULL, NULL},
    [TOTAL_DOWN] = {"was down for ", "were down for up to ", LONGEST_TIME, "", NULL, NULL},
    [TOTAL_PAUSED] = {"was paused for ", "were paused for up to ", LONGEST_TIME, "", NULL, NULL},
    [TOTAL_FAILED_REQUESTS] = {"had ", "had ", SUM, "", "failed disk request",
                               "failed disk requests"},
    [TOTAL_STALLS] = {"had no disk for ", "had no disk for up to ", LONGEST_TIME, "", NULL, NULL},
    [TOTAL_CRITICAL_REPLICAS] = {"has a replica", "have replicas", NO_FIGURE, " in critical health",
                                 NULL, NULL},
    [TOTAL_WARNED_REPLICAS] = {"has a replica that needs", "have replicas that need", NO_FIGURE,
                               " attention", NULL, NULL},
};

static enum vm_total_kind kind_of_downtime(const struct lack_interval *down)
{
    if (lack_is_pause(down) && down->amount < LACK_NOTABLE_NS) {
        return TOTAL_NONE;
    }
    if (!down->has_ended) {
        return TOTAL_STILL_DOWN;
    }
    return lack_is_pause(down) ? TOTAL_PAUSED : TOTAL_DOWN;
}

enum vm_total_kind vm_total_kind_of(const struct lack_interval *lack)
{
    static const enum vm_total_kind totals[LACK_REASONS] = {
        [BY_STALL] = TOTAL_STALLS,
        [BY_FAILED_REQUESTS] = TOTAL_FAILED_REQUESTS,
        [BY_LOST_WRITES] = TOTAL_LOST_WRITES,
        [BY_MISSING_RECORDS] = TOTAL_LOST_RECORDS,
        [BY_DAMAGED_RECORDS] = TOTAL_LOST_RECORDS,
        [BY_CRITICAL_REPLICA] = TOTAL_CRITICAL_REPLICAS,
        [BY_WARNED_REPLICA] = TOTAL_WARNED_REPLICAS,
    };
    if (lack->subject.kind != SUBJECT_VM) {
        return TOTAL_NONE;
    }
    return lack->lack == LACK_RUNNING ? kind_of_downtime(lack) : totals[lack->cause.reason];
}

/* Counts an amount of one VM. All amounts of a VM have to follow each other. */
static void count(struct vm_total *total, uint32_t vm, int64_t amount)
{
    total->count += total->count == 0 || vm != total->last;
    total->last = vm;
    if (clauses[total->kind].figure == SUM) {
        total->sum += amount;
    }
    if (amount > total->most) {
        total->worst = vm;
    }
    total->most = max_i64(total->most, amount);
}

struct vm_total vm_total_of(const struct lack_record *record, enum vm_total_kind kind)
{
    struct vm_total total = {.kind = kind, .most = -1};
    SIM_ASSERT(kind != TOTAL_NONE);
    for (uint32_t i = 0; i < record->count; i++) {
        if (vm_total_kind_of(&record->items[i]) == kind) {
            count(&total, record->items[i].subject.index, record->items[i].amount);
        }
    }
    return total;
}

void vm_total_add(struct report_text *text, const struct scenario *scenario,
                  const struct vm_total *total)
{
    char figure[REPORT_FIGURE_BYTES];
    SIM_ASSERT(total->count > 0);
    if (total->count == 1 && total->kind == TOTAL_DOWN && total->most == 0) {
        report_add(text, "%s restarted", scenario->vms[total->worst].label.shown);
        return;
    }

    if (total->count == 1) {
        report_add(text, "%s %s", scenario->vms[total->worst].label.shown,
                   clauses[total->kind].of_one);
    } else {
        report_add(text, "%s %s", report_plural(total->count, "VM", "VMs", figure),
                   clauses[total->kind].of_many);
    }
    if (clauses[total->kind].figure == LONGEST_TIME) {
        report_add(text, "%s", report_time(total->most, figure));
    } else if (clauses[total->kind].figure == SUM) {
        report_add(text, "%s",
                   report_plural((uint64_t)total->sum, clauses[total->kind].thing,
                                 clauses[total->kind].things, figure));
    }
    report_add(text, "%s", clauses[total->kind].ending);
}
