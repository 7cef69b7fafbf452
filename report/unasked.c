#include "report/unasked.h"

#include "checks/judge/judge_groups.h"
#include "checks/judge/judge_replica.h"
#include "language/action.h"
#include "language/expression/expectation_reads.h"
#include "language/item.h"
#include "language/scenario_expect.h"
#include "language/scenario_vms.h"
#include "report/order_totals.h"
#include "report/report_private.h"
#include "sim/assert.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* The kinds of harm to a VM. */
enum {
    LOST_WRITES = 1 << 0,
    LOST_RECORDS = 1 << 1,
    DAMAGED_RECORDS = 1 << 2,
    STILL_DOWN = 1 << 3,
    DOWN = 1 << 4,
    PAUSED = 1 << 5,
    QUICK_RESTART = 1 << 6,
    FAILED_REQUESTS = 1 << 7,
    STALL = 1 << 8,
    AWAY = STILL_DOWN | DOWN | PAUSED,
};

static const struct kind {
    uint32_t harms;
    const char *words;
    /* `substitute` is used if `property` has no value for some VM. */
    const char *property, *substitute;
    const char *requirement; /* The comparison to suggest, or NULL for a time limit. */
} kinds[UNASKED_KINDS] = {
    {LOST_WRITES, "lost writes", "replica.lost", NULL, NULL},
    {LOST_RECORDS, "missing records", "ledger.missing", NULL, "== 0"},
    {DAMAGED_RECORDS, "damaged records", "ledger.damaged", NULL, "== 0"},
    {AWAY, "downtime", "away", "longest-pause", NULL},
    {QUICK_RESTART, "restart", "restarts", NULL, "== 0"},
    {FAILED_REQUESTS, "failed disk requests", "io.failed", NULL, "== 0"},
    {STALL, "disk stalls", "io.longest-stall", NULL, NULL},
};

static const struct {
    /* A glob for an action on the VM, or NULL if the property is the VM's own. */
    const char *action;
    const char *property;
    uint32_t harms;
} questions[] = {
    {NULL, "replica.lost*", LOST_WRITES | LOST_RECORDS},
    {NULL, "ledger.missing", LOST_WRITES | LOST_RECORDS},
    {NULL, "ledger.damaged", DAMAGED_RECORDS},
    {NULL, "away*", AWAY | QUICK_RESTART},
    {NULL, "longest-pause", AWAY},
    {NULL, "paused-for", AWAY},
    {NULL, "downtime", PAUSED},
    {NULL, "state", STILL_DOWN},
    {NULL, "group", STILL_DOWN},
    {NULL, "restarts", QUICK_RESTART},
    {NULL, "failovers", QUICK_RESTART},
    {NULL, "io.pauses", PAUSED},
    {NULL, "io.failed", FAILED_REQUESTS},
    {NULL, "io.longest-stall", STALL},
    {NULL, "io.latency.max", STALL},
    {"fail-over", "lost*", LOST_WRITES | LOST_RECORDS},
    {"fail-over", "downtime", AWAY | QUICK_RESTART},
    {"*-migrate", "downtime", PAUSED},
    {"*", "longest-pause", PAUSED},
    {"*", "longest-gap", AWAY},
    {"ping", "lost*", AWAY},
    {"request", "failed", AWAY},
    {"request", "latency.max", AWAY},
};

struct survey {
    const struct run_result *result;
    uint32_t *harms;  /* For each VM, the harms that no expectation has covered so far. */
    bool *is_unasked; /* For each item, whether it is a failed order that is not covered so far. */
    bool *is_located; /* For each VM, whether an expectation reads where it is. */
    bool is_watched;  /* The current expectation is checked during the run, not only at its end. */
};

/* Returns a numeric property of a VM, or -1 if it has no value. */
static int64_t value_of(const struct survey *s, uint32_t vm, const char *property)
{
    const struct expression_value value =
        report_value(s->result, (struct scenario_part){SCENARIO_VM, vm}, property);
    return value.known ? value.number : -1;
}

/* ---- what VMs suffered ---- */

/* Returns the harm flag for an outage, or 0 if it was shorter than a second and needed no restart.
 * An outage that never ended is STILL_DOWN, unless it is such a short pause. */
static uint32_t harm_of(const struct run_result *result, const struct outage *outage)
{
    if (outage->ended == SIM_NEVER && outage->cause != OUTAGE_PAUSE) {
        return STILL_DOWN;
    }
    if (outage_length(result->judge, outage) < SIM_S) {
        return outage->restarted ? QUICK_RESTART : 0;
    }
    if (outage->ended == SIM_NEVER) {
        return STILL_DOWN;
    }
    return outage->cause == OUTAGE_PAUSE && !outage->restarted ? PAUSED : DOWN;
}

/* Sets each VM's harm flags from its unintended outages and its stalls. Flags for lost or damaged
 * data and failed requests are set for every VM, as candidates. */
static void find_harms(const struct survey *s)
{
    for (const struct outage *o = judge_outages(s->result->judge); o != NULL; o = o->next) {
        s->harms[o->vm] |= report_is_intended(s->result, o) ? 0 : harm_of(s->result, o);
    }
    for (uint32_t vm = 0; vm < s->result->scenario->vm_count; vm++) {
        const struct judge_replica *replica = judge_replica(s->result->judge, vm);
        const bool lost_writes = replica != NULL && judge_failover_lost_writes(replica->failover);
        s->harms[vm] |= report_never_ran(s->result, vm) ? STILL_DOWN : 0;
        /* These count only if their properties are above 0. */
        s->harms[vm] |=
            (lost_writes ? LOST_WRITES : LOST_RECORDS) | DAMAGED_RECORDS | FAILED_REQUESTS;
        s->harms[vm] |= value_of(s, vm, "io.longest-stall") >= SIM_S ? STALL : 0;
    }
}

/* ---- what expectations ask ---- */

/* Returns the flags of the harms that a property measures, or 0. `action` is NULL for a property of
 * the VM itself. */
static uint32_t harms_measured(const char *action, const char *property)
{
    for (size_t i = 0; i < sizeof questions / sizeof *questions; i++) {
        const char *wanted = questions[i].action;
        if ((wanted == NULL || action == NULL ? wanted == action
                                              : fnmatch(wanted, action, 0) == 0) &&
            fnmatch(questions[i].property, property, 0) == 0) {
            return questions[i].harms;
        }
    }
    return 0;
}

/* Marks the harms that a property of a part measures as covered. A state that is watched during
 * the run also covers how long the VM was away. */
static void take_question(void *context, struct scenario_part part,
                          const struct property_row *property)
{
    const struct survey *s = context;
    const struct scenario *scenario = s->result->scenario;
    const struct scenario_item *item =
        part.kind == SCENARIO_ACTION ? &scenario->timeline[part.index] : NULL;
    uint32_t harms = harms_measured(item != NULL ? action_of(item)->word : NULL, property->name);
    harms = harms == STILL_DOWN && s->is_watched ? AWAY : harms;
    if (item != NULL && harms != 0) {
        /* A drain or a patch names no VM, and is about every VM that it moves. */
        bool is_probing = item->kind == SCENARIO_PING || item->kind == SCENARIO_REQUEST;
        part = is_probing ? item_part(item, "to")
                          : (struct scenario_part){SCENARIO_VM, item_optional_index(item, "vm")};
    }
    if (part.kind == SCENARIO_VM && part.index != SIM_NONE) {
        const bool must_stay = harms == STILL_DOWN && (s->harms[part.index] & DOWN) != 0; /* U4 */
        s->harms[part.index] &= must_stay ? UINT32_MAX : ~harms;
    } else if (part.kind == SCENARIO_VM) {
        for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
            s->harms[vm] &= value_of(s, vm, "io.pauses") > 0 ? UINT32_MAX : ~harms;
        }
    }
}

static bool is_one_of(const struct property_row *property, const char *names)
{
    return fnmatch(names, property->name, FNM_EXTMATCH) == 0;
}

/* Marks the order whose result a property gives as covered (U3). */
static void take_question_of_order(void *context, struct scenario_part part,
                                   const struct property_row *property)
{
    const struct survey *s = context;
    if (part.kind == SCENARIO_VM && is_one_of(property, "@(node|owner|moves)")) {
        s->is_located[part.index] = true;
    }
    if (part.kind == SCENARIO_ACTION &&
        is_one_of(property, "@(outcome|cause|failed|moved|patched|skipped|status|exit*)")) {
        const struct scenario_item *item = &s->result->scenario->timeline[part.index];
        s->is_unasked[item->of_drain ? item->drain : part.index] = false;
    }
}

/* ---- totals ---- */

static void count_orders(const struct survey *s, struct unasked *out)
{
    for (uint32_t i = 0; i < s->result->scenario->item_count; i++) {
        const struct scenario_item *item = &s->result->scenario->timeline[i];
        if (scenario_action_moves_one(item->kind) && s->is_located[item->action.migrate.vm]) {
            s->is_unasked[i] = false;
        }
        if (s->is_unasked[i] && out->order_count++ == 0) {
            out->first_order = i;
        }
    }
}

static void count_harms(const struct survey *s, struct unasked *out)
{
    static const uint32_t harms[] = {[TOTAL_LOST_WRITES] = LOST_WRITES,
                                     [TOTAL_LOST_RECORDS] = LOST_RECORDS | DAMAGED_RECORDS,
                                     [TOTAL_STILL_DOWN] = STILL_DOWN,
                                     [TOTAL_DOWN] = DOWN | QUICK_RESTART,
                                     [TOTAL_PAUSED] = PAUSED,
                                     [TOTAL_FAILED_REQUESTS] = FAILED_REQUESTS,
                                     [TOTAL_STALLS] = STALL};
    const uint32_t count = s->result->scenario->vm_count;
    bool *counted = calloc((size_t)count + 1, sizeof *counted);
    SIM_ASSERT(counted != NULL);
    for (enum vm_total_kind kind = TOTAL_LOST_WRITES; kind <= TOTAL_STALLS; kind++) {
        for (uint32_t vm = 0; vm < count; vm++) {
            uint32_t own = s->harms[vm];
            if (kind == TOTAL_LOST_RECORDS) {
                own &= (value_of(s, vm, "ledger.missing") > 0 ? LOST_RECORDS : 0U) |
                       (value_of(s, vm, "ledger.damaged") > 0 ? DAMAGED_RECORDS : 0U);
            }
            counted[vm] = (own & harms[kind]) != 0;
        }
        out->totals[kind] = vm_total_of(s->result, kind, counted);
    }
    free(counted);
}

/* ---- in words ---- */

/* Returns a comparison with a round limit that the time `ns` violates. */
static const char *limit_below(sim_time ns)
{
    if (ns >= 10 * SIM_S) {
        return ns >= 60 * SIM_S ? "< 30s" : "< 5s";
    }
    return ns >= SIM_S ? "< 1s" : "== 0s";
}

static const char *property_of(const struct survey *s, const struct kind *kind)
{
    for (uint32_t vm = 0; kind->substitute != NULL && vm < s->result->scenario->vm_count; vm++) {
        if (value_of(s, vm, kind->property) < 0) {
            return kind->substitute;
        }
    }
    return kind->property;
}

/* Adds a suggested condition for one kind of harm, if any VM has that harm uncovered. */
static void offer(const struct survey *s, const struct kind *kind, struct unasked *out)
{
    const struct scenario *scenario = s->result->scenario;
    const struct scenario_vm *worst = NULL;
    const char *property = property_of(s, kind);
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0;
    int64_t most = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const int64_t value = (s->harms[vm] & kind->harms) != 0 ? value_of(s, vm, property) : 0;
        count += value > 0;
        if (value > most) {
            most = value;
            worst = &scenario->vms[vm];
        }
    }
    if (worst == NULL) {
        return;
    }
    report_add(&out->sentence, "%s the %s of %s",
               out->count == 0 ? "no expectation asks about" : " or", kind->words,
               count == 1 ? worst->label.shown : report_plural(count, "VM", "VMs", figure));
    struct report_text *condition = &out->conditions[out->count++];
    const char *requirement = kind->requirement != NULL ? kind->requirement : limit_below(most);
    /* A pattern for lost writes could never hold: VMs that do not fail over have no value. */
    if (count == 1 || kind->harms == LOST_WRITES) {
        report_add(condition, "%s.%s %s", worst->name, property, requirement);
    } else {
        report_add(condition, "each(vms/*.%s %s)", property, requirement);
    }
}

void unasked_find(const struct run_result *result, struct unasked *out, bool *is_unasked)
{
    const struct scenario *scenario = result->scenario;
    memset(out, 0, sizeof *out);
    if (result->verdict != RUN_PASS) {
        return;
    }
    struct survey s = {.result = result,
                       .harms = calloc((size_t)scenario->vm_count + 1, sizeof *s.harms),
                       .is_unasked = is_unasked,
                       .is_located = calloc((size_t)scenario->vm_count + 1, sizeof(bool))};
    SIM_ASSERT(s.harms != NULL);
    SIM_ASSERT(s.is_located != NULL);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        is_unasked[i] = order_has_failed(result, i);
    }
    find_harms(&s);
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct scenario_expect *expect = &scenario->expect[i];
        s.is_watched = expect->kind != SCENARIO_EXPECT_THAT;
        expectation_each_read(expect, take_question, &s);
        expectation_each_read(expect, take_question_of_order, &s);
    }
    count_harms(&s, out);
    count_orders(&s, out);
    for (const struct kind *kind = kinds; kind < kinds + UNASKED_KINDS; kind++) {
        offer(&s, kind, out);
    }
    if (out->count > 0) {
        report_add(&out->sentence, "; to ask, add under `expect`:");
    }
    free(s.harms);
    free(s.is_located);
}
