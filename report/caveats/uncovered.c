#include "report/caveats/uncovered.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/expectations/judge_within.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/verdict/caveat.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_expect.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "report/summary/order_totals.h"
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
    /* Every VM has these two until an expectation covers them. */
    GAPS = 1 << 9,
    MISPLACED = 1 << 10,
    AWAY = STILL_DOWN | DOWN | PAUSED,
};

static const struct kind {
    uint32_t harms;
    enum caveat_kind caveat;
    const char *words;
    /* `substitute` is used if `property` has no value for some VM. */
    const char *property, *substitute;
    const char *requirement; /* The comparison to suggest, or NULL for a time limit. */
} kinds[SUGGESTIONS_MAX] = {
    {LOST_WRITES, CAVEAT_DATA_LOSS, "lost writes", "replica.lost", NULL, NULL},
    {LOST_RECORDS, CAVEAT_DATA_LOSS, "missing records", "ledger.missing", NULL, "== 0"},
    {DAMAGED_RECORDS, CAVEAT_DATA_LOSS, "damaged records", "ledger.damaged", NULL, "== 0"},
    {AWAY, CAVEAT_OUTAGE, "downtime", "away", "longest-pause", NULL},
    {QUICK_RESTART, CAVEAT_OUTAGE, "restart", "restarts", NULL, "== 0"},
    {FAILED_REQUESTS, CAVEAT_DISK_ERRORS, "failed disk requests", "io.failed", NULL, "== 0"},
    {STALL, CAVEAT_DISK_STALL, "disk stalls", "io.longest-stall", NULL, NULL},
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
    {NULL, "paused-for", STILL_DOWN},
    {NULL, "node", MISPLACED},
    {NULL, "owner", MISPLACED},
    {NULL, "moves", MISPLACED},
    {NULL, "downtime", PAUSED},
    {NULL, "state", STILL_DOWN},
    {NULL, "exit-value", STILL_DOWN},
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
    {"*", "longest-gap", AWAY | GAPS},
    {"video", "*stall*", GAPS},
    {"ping", "lost*", AWAY | GAPS},
    {"request", "failed", AWAY | GAPS},
    {"request", "latency.max", AWAY | GAPS},
};

/* Returns a numeric property of a VM, or -1 if it has no value. */
static int64_t value_of(const struct uncovered *s, uint32_t vm, const char *property)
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

/* Sets each VM's harm flags. An outage counts only if it was not intended. */
static void find_harms(const struct uncovered *s)
{
    for (const struct outage *o = judge_outages(s->result->judge); o != NULL; o = o->next) {
        s->harms[o->vm] |= report_is_intended(s->result, o) ? 0 : harm_of(s->result, o);
    }
    for (uint32_t vm = 0; vm < s->result->scenario->vm_count; vm++) {
        const struct judge_replica *replica = judge_replica(s->result->judge, vm);
        const bool lost_writes = replica != NULL && judge_failover_lost_writes(replica->failover);
        s->harms[vm] |= report_never_ran(s->result, vm) ? STILL_DOWN : 0;
        s->harms[vm] |= GAPS | MISPLACED | (lost_writes ? LOST_WRITES : 0);
        s->harms[vm] |= !lost_writes && value_of(s, vm, "ledger.missing") > 0 ? LOST_RECORDS : 0;
        s->harms[vm] |= value_of(s, vm, "ledger.damaged") > 0 ? DAMAGED_RECORDS : 0;
        s->harms[vm] |= value_of(s, vm, "io.failed") > 0 ? FAILED_REQUESTS : 0;
        /* A stall for which the VM was paused counts as that pause. */
        const bool was_paused = (s->harms[vm] & AWAY) != 0 && value_of(s, vm, "io.pauses") > 0;
        s->harms[vm] |= !was_paused && value_of(s, vm, "io.longest-stall") >= SIM_S ? STALL : 0;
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

/* Returns whether a cover has watched the VM's state during the outage. A `within` stops watching
 * when it is met. If it never had to wait, it has missed an outage that outlasts its period. */
static bool has_watched(const struct uncovered *s, const struct cover *cover,
                        const struct outage *outage)
{
    if (!cover->is_watched ||
        !scenario_same_part(cover->part, (struct scenario_part){SCENARIO_VM, outage->vm}) ||
        harms_measured(NULL, cover->property->name) != STILL_DOWN) {
        return false;
    }

    const struct scenario_expect *expect = &s->result->scenario->expect[cover->expectation];
    struct judge_expectation result;
    judge_expectation(s->result->judge, cover->expectation, &result);
    if (judge_within_never_waited(s->result->judge, cover->expectation) &&
        outage->ended > result.decided_at + expect->within_ns) {
        return false;
    }
    return expect->kind != SCENARIO_EXPECT_WITHIN ||
           (outage->began <= result.decided_at &&
            outage->ended >= result.decided_at - expect->within_ns);
}

/* Returns the harms of the VM's outages during which nothing watched its state. */
static uint32_t harms_unwatched(const struct uncovered *s, uint32_t vm)
{
    uint32_t harms = 0;
    for (const struct outage *o = judge_outages(s->result->judge); o != NULL; o = o->next) {
        uint32_t harm =
            o->vm == vm && !report_is_intended(s->result, o) ? harm_of(s->result, o) : 0;
        for (uint32_t i = 0; i < s->covers.count && harm != 0; i++) {
            harm = has_watched(s, &s->covers.items[i], o) ? 0 : harm;
        }
        harms |= harm;
    }
    return harms;
}

/* Returns the harms of a VM that a cover of one of its own properties is about. */
static uint32_t harms_covered(const struct uncovered *s, const struct cover *cover)
{
    const uint32_t harms = harms_measured(NULL, cover->property->name);
    if (harms == STILL_DOWN) {
        /* A state that is watched also covers the outages that have ended. */
        const bool covers_end = cover->expects || cover->property->type == PROPERTY_QUANTITY;
        return (covers_end ? STILL_DOWN : 0U) |
               (cover->is_watched
                    ? (DOWN | PAUSED | QUICK_RESTART) & ~harms_unwatched(s, cover->part.index)
                    : 0U);
    }

    /* Whoever expects a restart, or the node of a failover, expects the outage before it. That node
     * says nothing about a migration. */
    if (cover->part.kind == SCENARIO_VM && cover_is_about(cover, "@(node|owner)") &&
        (value_of(s, cover->part.index, "failovers") > 0 ||
         value_of(s, cover->part.index, "replica.lost") >= 0)) {
        return DOWN | QUICK_RESTART;
    }
    return harms == QUICK_RESTART && cover->expects ? harms | DOWN : harms;
}

/* Returns the harms that a ping or a request can have noticed. One that always had its answers has
 * missed every gap, and one that has stopped knows nothing of the end. */
static uint32_t harms_noticed(const struct uncovered *s, uint32_t item)
{
    const struct judge_item *probe = judge_item(s->result->judge, item);
    if (probe->ping.lost == 0 && probe->ping.received + 1 >= probe->ping.sent &&
        probe->latency.max < SIM_S / 2) {
        return 0;
    }
    return probe->ended_at != SIM_NEVER ? DOWN | PAUSED | GAPS : UINT32_MAX;
}

/* Clears the flags of the harms that a cover is about. */
static void cover_harms(const struct uncovered *s, const struct cover *cover)
{
    const struct scenario *scenario = s->result->scenario;
    struct scenario_part part = cover->part;
    const struct scenario_item *item =
        part.kind == SCENARIO_ACTION ? &scenario->timeline[part.index] : NULL;
    uint32_t harms = item != NULL ? harms_measured(action_of(item)->word, cover->property->name)
                                  : harms_covered(s, cover);
    if (item != NULL && harms != 0) {
        /* A drain or a patch names no VM, and is about every VM that it moves. */
        bool is_probing = item->kind == SCENARIO_PING || item->kind == SCENARIO_REQUEST;
        harms &= is_probing ? harms_noticed(s, part.index) : UINT32_MAX;
        part = is_probing ? item_part(item, "to")
                          : (struct scenario_part){SCENARIO_VM, item_optional_index(item, "vm")};
    }

    if (part.kind == SCENARIO_VM && part.index != SIM_NONE) {
        s->harms[part.index] &= ~harms;
    } else if (part.kind == SCENARIO_VM) {
        for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
            s->harms[vm] &= value_of(s, vm, "io.pauses") > 0 ? UINT32_MAX : ~harms;
        }
    }
}

/* Clears the flag of the order whose result a cover is about (U3). */
static void cover_order(const struct uncovered *s, const struct cover *cover)
{
    if (cover->part.kind != SCENARIO_ACTION) {
        return;
    }
    const struct scenario_item *item = &s->result->scenario->timeline[cover->part.index];
    const bool is_unfinished =
        judge_item(s->result->judge, cover->part.index)->ended_at == SIM_NEVER;
    /* To demand that no step failed says nothing of a failure for another reason. */
    const bool counts_failures =
        cover_is_about(cover, "@(failed|skipped)") &&
        judge_value(s->result->judge, cover->part, cover->property).number > 0;
    /* An upper limit with room, such as `patched <= 3`, holds for a success too. */
    const bool asks_for_part =
        (cover->expects || cover->is_at_limit) &&
        cover_is_about(cover, item->kind == SCENARIO_PATCH ? "patched" : "moved");
    if (counts_failures || asks_for_part || cover_is_about(cover, "@(outcome|cause|status)") ||
        (is_unfinished && !cover->is_watched && cover_is_about(cover, "step")) ||
        (is_unfinished && cover_is_about(cover, "end"))) {
        s->is_failed_order[item->of_drain ? item->drain : cover->part.index] = false;
    }
}

/* Returns whether an expectation on the VM's place says that a migration fails. It cannot, if the
 * migration was refused and the VM is at its target all the same. */
static bool is_stay_expected(const struct uncovered *s, uint32_t item)
{
    const struct scenario_migrate *move = &s->result->scenario->timeline[item].action.migrate;
    return (s->harms[move->vm] & MISPLACED) == 0 &&
           (judge_item(s->result->judge, item)->outcome != OUTCOME_REFUSED ||
            judge_vm(s->result->judge, move->vm)->node != move->to);
}

struct uncovered uncovered_open(const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    const struct uncovered s = {.result = result,
                                .covers = covers_open(scenario, result->judge),
                                .harms = calloc((size_t)scenario->vm_count + 1, sizeof *s.harms),
                                .is_failed_order =
                                    calloc((size_t)scenario->item_count + 1, sizeof(bool))};
    SIM_ASSERT(s.harms != NULL);
    SIM_ASSERT(s.is_failed_order != NULL);

    find_harms(&s);
    for (uint32_t i = 0; i < s.covers.count; i++) {
        cover_harms(&s, &s.covers.items[i]);
    }
    for (const struct outage *o = judge_outages(result->judge); o != NULL; o = o->next) {
        if ((s.harms[o->vm] & DOWN) != 0 && !report_is_intended(result, o)) { /* U4 */
            s.harms[o->vm] |= harm_of(result, o) & STILL_DOWN;
        }
    }

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        s.is_failed_order[i] = order_has_failed(result, i) && item->outcome < STATED_FAILED &&
                               (!scenario_action_moves_one(item->kind) || !is_stay_expected(&s, i));
    }
    for (uint32_t i = 0; i < s.covers.count; i++) {
        cover_order(&s, &s.covers.items[i]);
    }
    return s;
}

void uncovered_close(struct uncovered *uncovered)
{
    covers_close(&uncovered->covers);
    free(uncovered->harms);
    free(uncovered->is_failed_order);
}

bool uncovered_has(const struct uncovered *uncovered, uint32_t vm, enum vm_total_kind kind)
{
    static const uint32_t harms[TOTAL_KINDS] = {[TOTAL_LOST_WRITES] = LOST_WRITES,
                                                [TOTAL_LOST_RECORDS] =
                                                    LOST_RECORDS | DAMAGED_RECORDS,
                                                [TOTAL_STILL_DOWN] = STILL_DOWN,
                                                [TOTAL_DOWN] = DOWN | QUICK_RESTART,
                                                [TOTAL_PAUSED] = PAUSED,
                                                [TOTAL_FAILED_REQUESTS] = FAILED_REQUESTS,
                                                [TOTAL_STALLS] = STALL};
    return (uncovered->harms[vm] & harms[kind]) != 0;
}

bool uncovered_has_gaps(const struct uncovered *uncovered, uint32_t vm)
{
    return (uncovered->harms[vm] & GAPS) != 0;
}

bool uncovered_ends_as(const struct uncovered *uncovered, struct scenario_part part,
                       const char *property, const char *word)
{
    const struct expression_value value = report_value(uncovered->result, part, property);
    return value.known && strcmp(value.word, word) == 0;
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

static const char *property_of(const struct uncovered *s, const struct kind *kind)
{
    for (uint32_t vm = 0; kind->substitute != NULL && vm < s->result->scenario->vm_count; vm++) {
        if (value_of(s, vm, kind->property) < 0) {
            return kind->substitute;
        }
    }
    return kind->property;
}

/* Adds a suggested condition for one kind of harm, if any VM has that harm uncovered. */
static void offer(const struct uncovered *s, const struct kind *kind, struct suggestions *out)
{
    const struct scenario *scenario = s->result->scenario;
    const struct scenario_vm *worst = NULL;
    const char *property = property_of(s, kind);
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0;
    int64_t most = 0;

    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const uint32_t harms = s->harms[vm] & kind->harms;
        const enum caveat_kind caveat =
            (harms & STILL_DOWN) != 0 ? CAVEAT_STILL_DOWN : kind->caveat;
        const bool is_open =
            harms != 0 && !caveat_is_accepted(scenario, caveat, scenario->vms[vm].name);
        const int64_t value = is_open ? value_of(s, vm, property) : 0;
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

void uncovered_suggest(const struct uncovered *uncovered, struct suggestions *out)
{
    for (const struct kind *kind = kinds; kind < kinds + SUGGESTIONS_MAX; kind++) {
        offer(uncovered, kind, out);
    }
    if (out->count > 0) {
        report_add(&out->sentence, "; to ask, add under `expect`:");
    }
}
