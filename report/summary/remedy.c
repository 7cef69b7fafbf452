#include "report/summary/remedy.h"

#include "checks/judge/expectations/open_values.h"
#include "checks/judge/fault_effects.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/values.h"
#include "checks/service/run_service.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/uncovered.h"
#include "checks/verdict/fault_caveats.h"
#include "checks/verdict/missing_value.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/scenario_expect.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "report/report_plug.h"
#include "report/report_private.h"
#include "sim/basics.h"

#include <string.h>

/* What to change for each kind of result, if nothing more precise is known. A kind comes before
 * those that depend on it. */
static const struct {
    enum verdict_kind kind;
    const char *advice;
} kinds[] = {
    {VERDICT_SERVICE, "check its command and its `ready`, or give the run a later `end`"},
    {VERDICT_RESOURCE, "check how its guests report it"},
    {VERDICT_WORKLOAD, "check its commands, and that it has time to end"},
    {VERDICT_TEMPLATE, "check its commands, and that it has time to end"},
    {VERDICT_CHECKUP, "end all faults, and leave time after them"},
    {VERDICT_RUN, "add a condition under `expect`"},
};

/* Returns the first result of this kind that keeps the run from passing, or NULL. */
static const struct verdict_result *obstacle_of(const struct run_result *result,
                                                enum verdict_kind kind)
{
    for (uint32_t i = 0; i < result->results.count; i++) {
        const struct verdict_result *each = &result->results.items[i];
        if (each->kind == kind && verdict_is_obstacle(each)) {
            return each;
        }
    }
    return NULL;
}

/* ---- a server that stays off ---- */

static void advise_on_outage(struct report_text *text, const struct run_result *result,
                             const struct lack_interval *down)
{
    const struct scenario *scenario = result->scenario;
    const struct scenario_vm *vm = &scenario->vms[down->subject.index];
    const struct scenario_item *cause = &scenario->timeline[down->cause.item];
    const bool is_endless =
        cause->kind == SCENARIO_FAULT && cause->action.fault.for_ns == QUANTITY_ABSENT &&
        (down->cause.reason != BY_HOST_OFF ||
         !value_is_word(result->judge, (struct scenario_part){SCENARIO_NODE, down->node}, "state",
                        "running"));

    if (down->cause.reason == BY_HOST_OFF && vm->cluster == SIM_NONE && !vm->starts_with_node) {
        report_add(text,
                   "%s did not start again after %s lost power; give it `starts-with-node: true`%s",
                   vm->label.shown, scenario->nodes[down->node].label.shown,
                   is_endless ? ", and give the fault a `for`" : "");
    } else if (is_endless) {
        report_add(text, "%s did not run again after the fault %s; give that fault a `for`",
                   vm->label.shown, cause->name);
    }
}

/* Advises on the first VM whose services had been ready, and which an item has left down. */
static void advise_on_servers(struct remedy *remedy, const struct run_result *result)
{
    if (obstacle_of(result, VERDICT_WORKLOAD) == NULL &&
        obstacle_of(result, VERDICT_TEMPLATE) == NULL &&
        obstacle_of(result, VERDICT_CHECKUP) == NULL) {
        return;
    }

    struct lack_record record = run_service_record(result->judge);
    for (uint32_t i = 0; i < record.count && remedy->text.length == 0; i++) {
        const struct lack_interval *lack = &record.items[i];
        if (lack->subject.kind == SUBJECT_VM && lack->lack == LACK_RUNNING && !lack->has_ended &&
            lack->cause.item != SIM_NONE && result->scenario->has_servers &&
            report_plug()->was_ever_ready(result->judge, lack->subject.index)) {
            advise_on_outage(&remedy->text, result, lack);
        }
    }
    lack_record_close(&record);
}

/* ---- an item that never started ---- */

/* Appends the advice of a later end, unless the trigger cannot become true any more. */
static void add_later_end(struct report_text *text, const struct judge *judge,
                          const struct expression *trigger)
{
    if (!missing_value_is_settled(judge, trigger)) {
        report_add(text, ", or give the run a later `end`");
    }
}

static void add_trigger_advice(struct report_text *text, const struct judge *judge,
                               const struct scenario_item *item)
{
    if (item->trigger == SCENARIO_AT) {
        report_add(text, "; give it an earlier `at`, or the run a later `end`");
    } else if (item->trigger == SCENARIO_WHEN && item->when != NULL) {
        report_add(text, "; change `when: %s`", item->when->text);
        add_later_end(text, judge, item->when);
    } else {
        report_add(text, "; change its trigger, or give the run a later `end`");
    }
}

static void advise_on_items(struct remedy *remedy, const struct run_result *result)
{
    if (obstacle_of(result, VERDICT_SERVICE) != NULL) {
        return; /* Items usually wait for the services. */
    }

    for (uint32_t i = 0; i < result->results.count; i++) {
        const struct verdict_result *each = &result->results.items[i];
        for (uint32_t k = 0; verdict_is_obstacle(each) && k < result->scenario->item_count; k++) {
            const struct scenario_item *item = &result->scenario->timeline[k];
            const bool is_its_item = strcmp(item->name, each->name) == 0 ||
                                     (item->repetition == 1 && item->given != NULL &&
                                      strcmp(item->given, each->name) == 0);
            if (is_its_item && judge_action_start(result->judge, k) == SIM_NEVER) {
                verdict_describe(&remedy->text, each);
                add_trigger_advice(&remedy->text, result->judge, item);
                remedy->told = each;
                return;
            }
        }
    }
}

/* ---- a fault that never ends ---- */

/* Returns whether the item is a fault without a `for` that still acts. */
static bool is_endless_fault(const struct run_result *result, uint32_t index)
{
    const struct scenario_item *item = &result->scenario->timeline[index];
    return item->kind == SCENARIO_FAULT && item->action.fault.for_ns == QUANTITY_ABSENT &&
           judge_action_start(result->judge, index) != SIM_NEVER &&
           fault_acted_until(result->judge, index) == SIM_NEVER;
}

/* Returns the last fault that has affected something and still acts, or SIM_NONE. */
static uint32_t find_endless_fault(const struct run_result *result)
{
    for (uint32_t i = result->scenario->item_count; i-- > 0;) {
        if (is_endless_fault(result, i) && fault_has_met(result->judge, i)) {
            return i;
        }
    }
    return SIM_NONE;
}

static void advise_on_endless_fault(struct remedy *remedy, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    const uint32_t fault = find_endless_fault(result);
    for (uint32_t i = 0; fault != SIM_NONE && i < scenario->item_count; i++) {
        if (scenario->has_servers &&
            report_plug()->has_lost_its_servers(result->judge, i,
                                                judge_action_start(result->judge, fault))) {
            report_add(&remedy->text,
                       "no read of %s succeeded during the fault %s, which never ended; give that "
                       "fault a `for`",
                       scenario->timeline[i].name, scenario->timeline[fault].name);
            return;
        }
    }
}

/* ---- other results ---- */

static void advise_by_kind(struct remedy *remedy, const struct run_result *result)
{
    for (size_t i = 0; i < ARRAY_LENGTH(kinds) && remedy->told == NULL; i++) {
        remedy->told = obstacle_of(result, kinds[i].kind);
        if (remedy->told != NULL) {
            verdict_describe(&remedy->text, remedy->told);
            report_add(&remedy->text, "; %s", kinds[i].advice);
        }
    }
}

/* ---- values that are open at the end ---- */

/* Advises on a lack that lasts, if no later end would end it. */
static void advise_on_lasting_lack(struct report_text *text, const struct run_result *result,
                                   const struct lack_interval *lack)
{
    const struct scenario_vm *vm = &result->scenario->vms[lack->subject.index];
    const struct scenario_part part = run_service_part(lack->subject);
    const bool is_down = lack->lack == LACK_RUNNING;
    if (is_down &&
        (lack->cause.reason == BY_SWITCHING_OFF || lack->cause.reason == BY_FAILED_ORDER ||
         value_is_word(result->judge, part, "group", "offline"))) {
        report_add(text, "start %s again, or expect `%s.state` instead", vm->label.shown, vm->name);
    } else if (lack->cause.item == SIM_NONE || vm->cluster != SIM_NONE) {
        return; /* A cluster may still move the VM away from the fault. */
    } else if (is_down) {
        advise_on_outage(text, result, lack);
    } else if (lack->lack != LACK_DATA && is_endless_fault(result, lack->cause.item)) {
        report_add(text, "give the fault %s a `for`",
                   result->scenario->timeline[lack->cause.item].name);
    }
}

/* Advises on a value that is open for a VM or its clients. */
static void advise_on_open_vm(struct report_text *text, const struct run_result *result,
                              uint32_t vm)
{
    const size_t length = text->length;
    struct lack_record record = run_service_record(result->judge);
    const struct lack_record own = lack_record_of(&record, (struct lack_subject){SUBJECT_VM, vm});
    for (uint32_t i = 0; i < own.count && text->length == length; i++) {
        if (!own.items[i].has_ended) {
            advise_on_lasting_lack(text, result, &own.items[i]);
        }
    }
    lack_record_close(&record);

    if (text->length == length) {
        report_add(text, "give the run a later `end` if the VM can recover");
    }
}

/* Returns a phrase with the key that has ended a client, or an empty text if it has no such key. */
static const char *how_to_prolong(const struct scenario_item *client)
{
    if (client->kind == SCENARIO_PING) {
        return ", with a higher `count` or a later `stop`";
    }
    return client->kind == SCENARIO_REQUEST ? "" : ", with a longer `for`";
}

static void advise_on_open_value(struct report_text *text, const struct run_result *result,
                                 struct open_value open)
{
    if (open.why == NULL) { /* The period of a `within` is open. */
        report_add(text, "give the run a later `end`");
        return;
    }

    const struct scenario *scenario = result->scenario;
    const char *name = scenario_part_name(scenario, open.part);
    const struct scenario_item *item =
        open.part.kind == SCENARIO_ACTION ? &scenario->timeline[open.part.index] : NULL;
    const enum finality rule = open.property->finality;
    const bool is_of_client = item != NULL && (rule == OPEN_SILENT || rule == OPEN_LOSING);
    const bool has_ended =
        item != NULL && judge_item(result->judge, open.part.index)->ended_at != SIM_NEVER;
    const uint32_t vm =
        item == NULL || is_of_client ? uncovered_vm_of(scenario, open.part) : SIM_NONE;

    if (rule == OPEN_UNSUCCESSFUL || (rule == OPEN_LACKING_PAGES && has_ended)) {
        const char *outcome = item != NULL && item->kind == SCENARIO_EXEC ? "status" : "outcome";
        report_add(text, "expect `%s.%s` instead", name,
                   item != NULL ? outcome : "migration.outcome");
    } else if (is_of_client && has_ended) {
        report_add(text, "let %s go on until it gets answers again%s", name, how_to_prolong(item));
    } else if (rule == OPEN_RESYNCING &&
               value_is_word(result->judge, open.part, "replica.state", "resync-paused")) {
        report_add(text, "resume the replication of %s", name);
    } else if (vm != SIM_NONE && rule != OPEN_MERGING && rule != OPEN_RESYNCING) {
        advise_on_open_vm(text, result, vm);
    } else if (rule == OPEN_UNREPAIRED &&
               value_named(result->judge, open.part, "repair.left").number == 0) {
        report_add(text,
                   "replace the lost drive, or give the run a later `end` if a repair can begin");
    } else {
        report_add(text, "give the run a later `end`");
    }
}

static void advise_on_expectations(struct remedy *remedy, const struct run_result *result)
{
    struct report_text *text = &remedy->text;
    for (uint32_t i = 0; i < result->scenario->expect_count && text->length == 0; i++) {
        const struct scenario_expect *expect = &result->scenario->expect[i];
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        if (expectation.held != TRUTH_UNKNOWN) {
            continue;
        }

        report_add(text, "`%s` is undecided: ", expect->text);
        report_add_actual(text, result, i, &expectation);
        if (expectation.is_close) {
            report_add(text, "; run it with `--scale 1`");
        } else if (expect->kind == SCENARIO_EXPECT_WITHIN && !expectation.is_open) {
            report_add(text, "; check its `after`");
            add_later_end(text, result->judge, expect->after);
        } else if (expectation.is_open && expect->holds != NULL) {
            report_add(text, "; ");
            advise_on_open_value(text, result, open_value_of(result->judge, expect->holds));
        } else if (expectation.is_open || expect->holds == NULL) {
            report_add(text, "; give the run a later `end`");
        } else {
            report_add(text, "; %s", missing_value_of(result->judge, expect->holds).advice.bytes);
        }
    }
}

struct remedy remedy_of(const struct run_result *result)
{
    static void (*const advisers[])(struct remedy *, const struct run_result *) = {
        advise_on_servers, advise_on_items, advise_on_endless_fault, advise_by_kind,
        advise_on_expectations};
    struct remedy remedy = {0};
    if (result->verdict != RUN_UNKNOWN || result->interrupted || caveats_decide(&result->results)) {
        return remedy;
    }

    for (size_t i = 0; i < ARRAY_LENGTH(advisers) && remedy.text.length == 0; i++) {
        advisers[i](&remedy, result);
    }
    return remedy;
}
