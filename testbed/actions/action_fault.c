/* testbed/actions/action_fault.c - `fault`: starts and stops a fault. The kinds of faults have a
 * table of their own (fault_table.h). */
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/network/judge_wires.h"
#include "checks/judge/values.h"
#include "language/part_labels.h"
#include "language/rules/fault_rules.h"
#include "language/rules/guest_fault_rules.h"
#include "language/rules/trigger_rules.h"
#include "language/schema_maps.h"
#include "records/fault_words.h"
#include "report/report_plug.h"
#include "report/report_private.h"
#include "report/summary/report_faults.h"
#include "report/summary/teller.h"
#include "sim/assert.h"
#include "testbed/run/timeline/timeline_item.h"

/* ---- the language ---------------------------------------------------------------------------- */

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    fault_rules_apply(scenario, &item->action.fault, diagnostics);
    fault_trigger_check_call(item, diagnostics);
    guest_fault_rules_check(scenario, item, diagnostics);
}

/* ---- the run --------------------------------------------------------------------------------- */

static bool is_endless(const struct scenario_item *item)
{
    return item->action.fault.for_ns == QUANTITY_ABSENT;
}

/* Injects the fault, and schedules its end if it has a duration. */
static void start(struct timeline_item *item)
{
    const struct scenario_fault *fault = timeline_arguments(item);
    struct sim *sim = item->timeline->world->sim;
    if (!timeline_spares(item)) {
        fault_driver_start(item->timeline->faults, item->number);
    }
    if (fault->for_ns != QUANTITY_ABSENT) {
        sim_event_arm(sim, item->event, sim_now(sim) + fault->for_ns);
    }
}

/* Stops the fault and ends the item when its `for` has elapsed. */
static void expire(struct timeline_item *item)
{
    uint64_t stopped = fault_driver_stop(item->timeline->faults, item->number);
    (void)sim_because(item->timeline->world->sim, stopped);
    timeline_say_done(item, "over");
}

static void stop(struct timeline_item *item)
{
    struct sim *sim = item->timeline->world->sim;
    sim_event_cancel(sim, item->event);
    sim_because_also(sim, fault_driver_stop(item->timeline->faults, item->number));
}

/* ---- properties and report ------------------------------------------------------------------- */

static struct expression_value fault_value(const struct judge *judge, struct scenario_part part,
                                           const struct property_row *property)
{
    const struct judge_item *item = judge_item(judge, part.index);
    SIM_ASSERT(property_is(property, "hits"));
    bool is_counted =
        judge_sees_wires(judge) ||
        judge_scenario(judge)->timeline[part.index].action.fault.target == SCENARIO_FAULT_MACHINE;
    return item->started_at != SIM_NEVER && is_counted ? value_count(item->hits) : value_unknown();
}

static const struct property_row rows[] = {
    {.name = "hits",
     IN_UNIT(QUANTITY_COUNT, FINAL_WORK),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_EVENTS, ESTIMATE_OTHER),
     .meaning = "Frames affected; for a machine or switch, the number of times it was hit; for a "
                "VM's `call-fails`, the calls. Rate, "
                "delay, jitter and table faults are counted when they end."},
    {0},
};
static const struct property_set properties = {.rows = rows, .value = fault_value};

/* Reports the fault. Unlike other actions, a fault is also reported if it did not begin. */
static void tell_fault(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const struct scenario_item *i = &teller->scenario->timeline[item];
    const char *how = NULL;
    sim_time began = judge_action_start(teller->judge, item);
    sim_time ended = judge_action_end(teller->judge, item, &how);
    uint64_t hits = teller_number(teller, item, "hits");
    bool swept = teller->scenario->sweep.source != NULL && item == teller->scenario->sweep.item;
    if (swept && teller->scenario->sweep.point == QUANTITY_ABSENT) {
        return; /* No injection point was chosen, so no fault was injected. */
    }

    if (i->of_state) {
        return; /* The line "At the start" has it. */
    }

    if (began == SIM_NEVER) {
        report_add_subject(&text, i->name);
        const char *why = "";
        if (swept) {
            why = ": the run never reached that point";
        } else if (i->trigger == SCENARIO_WHEN) {
            why = ": its condition never became true";
        }
        report_add(&text, " did not begin%s", why);
        teller_say(teller, &text);
        return;
    }

    const struct judge_item *seen = judge_item(teller->judge, item);
    const bool has_one_kind = seen->fault_first == seen->fault_last;

    struct report_text missed = {0};
    report_add_missed_targets(&missed, teller->result, item);
    const bool has_acted = report_add_fault_outcome(&text, teller->result, item);
    if (swept) {
        report_add(&text, " at point %lld, %s", (long long)teller->scenario->sweep.point,
                   teller->scenario->sweep.at);
    }
    bool of_frame = swept && sweep_point_picks_frames(teller->scenario, item);
    if (!of_frame) { /* A fault on a frame waits from the start, so its start time says nothing. */
        report_add(&text, "%s at %s", swept ? "," : "", report_when(teller->result, began, figure));
    }
    bool is_cut_short = seen->released > 0 && has_one_kind && i->action.fault.machines.count == 1;
    if (has_acted || missed.length == 0) {
        fault_words_add_duration(&text, began, is_cut_short ? seen->released_at : ended,
                                 !swept && i->action.fault.for_ns == QUANTITY_ABSENT &&
                                     report_fault_lasts(teller->scenario, &i->action.fault));
    }
    report_end_gist(&text);

    if (i->trigger == SCENARIO_CALL || i->trigger == SCENARIO_SEGMENT) {
        report_add(&text, i->delay_ns > 0 ? ", after " : ", at ");
        report_add_call(&text, teller->scenario, item);
    }
    if (i->named && !swept && has_acted) {
        report_add(&text, " (%s)", i->name);
    }
    if (seen->released > 0 && !is_cut_short) {
        report_add(&text, "; the freeze of %s ended early",
                   report_plural(seen->released, "machine", "machines", figure));
        report_add(&text, ", %s %s", seen->released > 1 ? "from" : "at",
                   report_when(teller->result, seen->released_at, figure));
    }

    if (has_acted) {
        report_add_hits(&text, teller->result, item, hits);
    }
    report_add(&text, "%s", missed.bytes);
    if (teller->scenario->has_servers) {
        report_plug()->add_last_lines(&text, teller->judge, item);
    }
    teller_say(teller, &text);
}

const struct action action_fault = {
    .word = "fault",
    .meaning = "Inject a fault.",
    .map = &schema_fault,
    .check = check,
    .properties = &properties,
    .is_endless = is_endless,
    .start = start,
    .wake = expire,
    .stop = stop,
    .tell = tell_fault,
};
