/* report/summary/vm_totals.c - sums up the harm to VMs. */
#include "report/summary/vm_totals.h"

#include "base/min_max.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_replica.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

#define UNHARMED (-1)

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
    [TOTAL_SLOW_REQUESTS] = {"had a disk request that took ", "had disk requests that took up to ",
                             LONGEST_TIME, "", NULL, NULL},
    [TOTAL_CRITICAL_REPLICAS] = {"has a replica", "have replicas", NO_FIGURE, " in critical health",
                                 NULL, NULL},
    [TOTAL_WARNED_REPLICAS] = {"has a replica that needs", "have replicas that need", NO_FIGURE,
                               " attention", NULL, NULL},
};

/* Returns the total to which an outage belongs. */
static enum vm_total_kind kind_of(const struct run_result *result, const struct outage *outage)
{
    const bool is_pause = outage->cause == OUTAGE_PAUSE && !outage->restarted;
    if (is_pause && outage_length(result->judge, outage) < SIM_S) {
        return TOTAL_NONE;
    }
    if (outage->ended == SIM_NEVER) {
        return TOTAL_STILL_DOWN;
    }
    return is_pause ? TOTAL_PAUSED : TOTAL_DOWN;
}

/* Returns a numeric property of a VM if it is at least `least`, and else UNHARMED. */
static int64_t value_from(const struct run_result *result, uint32_t vm, const char *property,
                          int64_t least)
{
    const struct expression_value value =
        report_value(result, (struct scenario_part){SCENARIO_VM, vm}, property);
    return value.known && value.number >= least ? value.number : UNHARMED;
}

static int64_t lost_writes_ns(const struct judge *judge, uint32_t vm)
{
    const struct judge_replica *replica = judge_replica(judge, vm);
    int64_t most = UNHARMED;
    for (const struct judge_failover *each = replica != NULL ? replica->failover : NULL;
         each != NULL; each = each->earlier) {
        most = judge_failover_lost_writes(each) ? max_i64(most, each->lost) : most;
    }
    return most;
}

static bool has_health(const struct run_result *result, uint32_t vm, const char *health)
{
    const struct expression_value value =
        report_value(result, (struct scenario_part){SCENARIO_VM, vm}, "replica.health");
    return value.known && strcmp(value.word, health) == 0;
}

/* Returns how much of a harm a VM had, apart from its outages, or UNHARMED. */
static int64_t amount_of(const struct run_result *result, enum vm_total_kind kind, uint32_t vm)
{
    const struct judge_disks *disks = judge_disks(result->judge, vm);
    switch (kind) {
    case TOTAL_LOST_WRITES:
        return lost_writes_ns(result->judge, vm);
    case TOTAL_LOST_RECORDS:
        return disks->missing + disks->damaged > 0 ? (int64_t)(disks->missing + disks->damaged)
                                                   : UNHARMED;
    case TOTAL_STILL_DOWN:
        return report_never_ran(result, vm) ? result->simulated_ns : UNHARMED;
    case TOTAL_FAILED_REQUESTS:
        return value_from(result, vm, "io.failed", 1);
    case TOTAL_STALLS:
        return value_from(result, vm, "io.longest-stall", SIM_S);
    case TOTAL_SLOW_REQUESTS:
        return value_from(result, vm, "io.latency.max", SIM_S);
    case TOTAL_CRITICAL_REPLICAS:
        return has_health(result, vm, "critical") ? 1 : UNHARMED;
    case TOTAL_WARNED_REPLICAS:
        return has_health(result, vm, "warning") ? 1 : UNHARMED;
    default:
        return UNHARMED;
    }
}

struct vm_total vm_total_of(const struct run_result *result, enum vm_total_kind kind,
                            const bool *counted)
{
    const uint32_t count = result->scenario->vm_count;
    struct vm_total total = {.kind = kind, .most = UNHARMED};
    int64_t *amounts = calloc((size_t)count + 1, sizeof *amounts);
    SIM_ASSERT(amounts != NULL);
    SIM_ASSERT(kind != TOTAL_NONE);
    for (uint32_t vm = 0; vm < count; vm++) {
        amounts[vm] = amount_of(result, kind, vm);
    }
    for (const struct outage *o = judge_outages(result->judge); o != NULL; o = o->next) {
        if (kind_of(result, o) == kind && (counted == NULL || !report_is_intended(result, o))) {
            amounts[o->vm] = max_i64(amounts[o->vm], outage_length(result->judge, o));
        }
    }
    for (uint32_t vm = 0; vm < count; vm++) {
        if (amounts[vm] != UNHARMED && (counted == NULL || counted[vm])) {
            total.count++;
            total.sum += clauses[kind].figure == SUM ? amounts[vm] : 0;
            total.worst = amounts[vm] > total.most ? vm : total.worst;
            total.most = max_i64(total.most, amounts[vm]);
        }
    }
    free(amounts);
    return total;
}

void vm_total_add(struct report_text *text, const struct run_result *result,
                  const struct vm_total *total)
{
    char figure[REPORT_FIGURE_BYTES];
    SIM_ASSERT(total->count > 0);
    if (total->count == 1 && total->kind == TOTAL_DOWN && total->most == 0) {
        report_add(text, "%s restarted", result->scenario->vms[total->worst].label.shown);
        return;
    }

    if (total->count == 1) {
        report_add(text, "%s %s", result->scenario->vms[total->worst].label.shown,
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
