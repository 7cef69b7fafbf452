/* checks/verdict/item_results.c - the result of each item of the timeline, by the rule that its
 * action names in language/timeline/action_list.h. */
#include "checks/checks_plug.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/fault_caveats.h"
#include "checks/verdict/run_results.h"
#include "language/expression/expected_harm.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_images.h"
#include "sim/basics.h"

#include <inttypes.h>

struct result_rule {
    enum verdict_kind kind;
    bool must_start; /* The verdict is not PASS if such an item never starts. */
    /* Appends the results of an item that has started. */
    void (*add)(struct verdict_list *list, const struct run_evidence *run, uint32_t item);
};

static const struct result_rule *rule_of(const struct scenario_item *item);

static enum verdict_kind kind_of(const struct scenario_item *item)
{
    return item_role_of(item) == ITEM_BREAKS ? VERDICT_FAULT : rule_of(item)->kind;
}

/* ---- items that have started ---- */

/* Returns the result that the item's outcome gives, and appends the reason for it. */
static struct verdict_result by_outcome(const struct run_evidence *run, uint32_t item,
                                        struct report_text *reason)
{
    struct verdict_result result = {.kind = kind_of(&run->scenario->timeline[item]), .seen = 1};
    const struct result end = judge_result(run->judge, item);
    if (judge_item(run->judge, item)->ended_at == SIM_NEVER) {
        result.state = VERDICT_NOT_JUDGED;
        result.seen = 0;
        report_add(reason, "it had not ended when the run did");
    } else if (end.outcome != OUTCOME_SUCCEEDED) {
        result.state = VERDICT_FAILED;
        report_add(reason, "%s", result_detail(end));
    }
    return result;
}

static void add_order(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    struct report_text reason = {0};
    const struct verdict_result result = by_outcome(run, item, &reason);
    verdict_add(list, result, run->scenario->timeline[item].name, reason.bytes);
}

/* Appends the result of a fault or an event. Such an item may last until the end of the run, so having
 * started is enough. */
static void add_started(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    const struct scenario_item *own = &run->scenario->timeline[item];
    if (judge_item(run->judge, item)->ended_at != SIM_NEVER) {
        add_order(list, run, item);
    } else {
        verdict_add(list, (struct verdict_result){.kind = kind_of(own), .seen = 1}, own->name, "");
    }
}

static void add_traffic(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    const struct judge_ping *ping = &judge_item(run->judge, item)->ping;
    if (ping->sent == 0) {
        add_started(list, run, item);
        return;
    }
    const bool is_answered = ping->received > 0;
    verdict_add(list,
                (struct verdict_result){.kind = VERDICT_TRAFFIC,
                                        .state = is_answered ? VERDICT_HELD : VERDICT_FAILED,
                                        .seen = ping->received},
                run->scenario->timeline[item].name, is_answered ? "" : "it got no answer");
}

static void add_suite(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    checks_plug()->add_suite(list, run, item);
}

static void add_workload(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    checks_plug()->add_workload(list, run, item);
}

static void add_command(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    const int64_t status = checks_plug()->exit_status(run->judge, item);
    struct report_text reason = {0};
    struct verdict_result result = by_outcome(run, item, &reason);
    if (result.state == VERDICT_HELD && status != 0) {
        result.state = VERDICT_FAILED;
        report_add(&reason, "it ended with status %" PRId64, status);
    }
    verdict_add(list, result, run->scenario->timeline[item].name, reason.bytes);
}

/* Appends the result of a checkup. A failed result is not required, because an oracle reports the same
 * failure. A refused checkup had nothing to check, and is not judged. */
static void add_checkup(struct verdict_list *list, const struct run_evidence *run, uint32_t item)
{
    struct report_text reason = {0};
    struct verdict_result result = by_outcome(run, item, &reason);
    if (judge_result(run->judge, item).outcome == OUTCOME_REFUSED) {
        result.state = VERDICT_NOT_JUDGED;
        result.seen = 0;
    }
    result.is_required = result.state != VERDICT_FAILED;
    verdict_add(list, result, run->scenario->timeline[item].name, reason.bytes);
}

static const struct result_rule rule_ORDER = {VERDICT_ORDER, false, add_order};
static const struct result_rule rule_FAULT = {VERDICT_FAULT, false, add_started};
static const struct result_rule rule_EVENT = {VERDICT_EVENT, false, add_started};
static const struct result_rule rule_TRAFFIC = {VERDICT_TRAFFIC, false, add_traffic};
static const struct result_rule rule_COMMAND = {VERDICT_COMMAND, false, add_command};
static const struct result_rule rule_SUITE = {VERDICT_COMMAND, true, add_suite};
static const struct result_rule rule_WORKLOAD = {VERDICT_WORKLOAD, true, add_workload};
static const struct result_rule rule_CHECKUP = {VERDICT_CHECKUP, true, add_checkup};

static const struct result_rule *rule_of(const struct scenario_item *item)
{
#define RULE(name, kind, result) [kind] = &rule_##result,
    static const struct result_rule *const rules[] = {ACTIONS(RULE, RULE)};
#undef RULE
    return scenario_is_judged(item) ? &rule_SUITE : rules[item->kind];
}

/* ---- items that never started ---- */

bool run_results_missed_trigger(const struct scenario *scenario, const struct judge *judge,
                                uint32_t item)
{
    const struct scenario_item *own = &scenario->timeline[item];
    const bool is_awaited = own->trigger == SCENARIO_CALL || own->trigger == SCENARIO_SEGMENT ||
                            (own->trigger == SCENARIO_OUTPUT && item_role_of(own) == ITEM_BREAKS);
    const bool is_optional = own->kind == SCENARIO_FAULT && own->outcome == STATED_ANY;
    return is_awaited && !is_optional && own->repetition == 1 &&
           judge_action_start(judge, item) == SIM_NEVER;
}

/* What of the timeline has started. */
struct started {
    bool fault;
    bool work; /* A fault, an order, a command or a workload. */
};

static struct started find_started(const struct run_evidence *run)
{
    const struct scenario *scenario = run->scenario;
    struct started started = {0};
    for (uint32_t i = scenario->state_item_count; i < scenario->item_count;
         i = scenario_next_listed(scenario, i)) {
        if (judge_action_start(run->judge, i) != SIM_NEVER) {
            const enum verdict_kind kind = kind_of(&scenario->timeline[i]);
            started.fault |= kind == VERDICT_FAULT;
            started.work |= kind != VERDICT_TRAFFIC && kind != VERDICT_EVENT;
        }
    }
    return started;
}

/* Returns whether an item that never started must keep the run from passing. An item may be one of
 * several alternatives, or a reaction that was not needed. So a fault usually counts only if no fault
 * has started, and an order only if no fault, order, command or workload has. */
static bool is_missed(const struct run_evidence *run, uint32_t item, struct started started)
{
    const struct scenario_item *own = &run->scenario->timeline[item];
    const enum verdict_kind kind = kind_of(own);
    if (rule_of(own)->must_start || run_results_missed_trigger(run->scenario, run->judge, item)) {
        return true;
    }
    const struct scenario_sweep *sweep = &run->scenario->sweep;
    const bool is_sweep_without_fault = sweep->source != NULL && sweep->point == QUANTITY_ABSENT;
    /* The user has asked about an earlier instant. A saved session ends in this way too. */
    const bool is_cut_off =
        run->ending == RUN_ENDS_AT_UNTIL ||
        (own->trigger == SCENARIO_AT && run->scenario->end.kind == SCENARIO_END_AT);
    if (is_cut_off || is_sweep_without_fault || kind == VERDICT_TRAFFIC || kind == VERDICT_EVENT) {
        return false;
    }
    return kind == VERDICT_FAULT ? !started.fault : !started.work;
}

/* Returns whether an order or a command was meant to start. One that waits for a harm was not
 * needed, and the fault of a sweep may keep any condition from coming true. */
static bool was_planned(const struct run_evidence *run, uint32_t item)
{
    const struct scenario_item *own = &run->scenario->timeline[item];
    if ((kind_of(own) != VERDICT_ORDER && kind_of(own) != VERDICT_COMMAND) ||
        run_results_expects(run, (struct scenario_part){SCENARIO_ACTION, item}, "start")) {
        return false;
    }
    return own->trigger == SCENARIO_AT ||
           (own->trigger == SCENARIO_WHEN && run->scenario->sweep.source == NULL &&
            !expression_needs_harm(own->when));
}

static void add_unstarted(struct verdict_list *list, const struct run_evidence *run, uint32_t item,
                          struct started started)
{
    static const char *const reasons[] = {
        [SCENARIO_TRIGGER_UNSET] = "it never started",
        [SCENARIO_AT] = "the run ended before it was due",
        [SCENARIO_WHEN] = "the run ended before its condition had started it",
        [SCENARIO_CALL] = "the call that starts it never came",
        [SCENARIO_OUTPUT] = "the line that starts it never came",
        [SCENARIO_SEGMENT] = "the segment that starts it never came",
    };
    const struct scenario_item *own = &run->scenario->timeline[item];
    const bool is_required = is_missed(run, item, started);
    verdict_add(list,
                (struct verdict_result){
                    .kind = kind_of(own), .state = VERDICT_NOT_JUDGED, .is_required = is_required},
                own->name, reasons[own->trigger]);
    if (kind_of(own) == VERDICT_FAULT && !is_required) {
        fault_caveats_add_unstarted(list, run, item,
                                    own->trigger == SCENARIO_WHEN
                                        ? "the run ended while it waited for its condition"
                                        : reasons[own->trigger]);
    } else if (!is_required && was_planned(run, item)) {
        struct report_text clause = {0};
        report_add(&clause, "the run ended before %s (%s) had started", own->given,
                   action_of(own)->word);
        caveat_add(list, CAVEAT_UNSTARTED_ORDER, own->given, clause.bytes);
    }
}

/* Appends a caveat for the first repetition that `times` has asked for, and the end has cut off. */
static void add_dropped_repetition(struct verdict_list *list, const struct run_evidence *run,
                                   uint32_t item)
{
    const struct scenario_item *own = &run->scenario->timeline[item];
    const bool is_fault = kind_of(own) == VERDICT_FAULT;
    if (own->times == QUANTITY_ABSENT || own->every_ns == QUANTITY_ABSENT ||
        judge_action_start(run->judge, item - 1) == SIM_NEVER ||
        !(is_fault || was_planned(run, item))) {
        return;
    }

    struct report_text clause = {0};
    report_add(&clause, "the run ended after %u of the %u times of %s (%s)", own->repetition - 1,
               own->repetitions, own->given, action_of(own)->word);
    caveat_add(list, is_fault ? CAVEAT_UNSTARTED_FAULT : CAVEAT_UNSTARTED_ORDER, own->given,
               clause.bytes);
}

void item_results_gather(struct verdict_list *list, const struct run_evidence *run)
{
    const struct scenario *scenario = run->scenario;
    const struct started started = find_started(run);
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (judge_action_start(run->judge, i) != SIM_NEVER) {
            rule_of(item)->add(list, run, i);
            if (kind_of(item) == VERDICT_FAULT) {
                fault_caveats_add_idle(list, run, i);
            }
        } else if (item->repetition == 1 || item->kind == SCENARIO_CHECKUP) {
            add_unstarted(list, run, i, started);
        } else {
            add_dropped_repetition(list, run, i);
        }
    }
}
