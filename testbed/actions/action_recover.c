/* testbed/actions/action_recover.c - `recover`: a recovery plan fails VMs over to their replicas, group
 * by group. recovery_run.c carries it out. */
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_recovery.h"
#include "checks/judge/values.h"
#include "language/loader.h"
#include "language/part_names.h"
#include "language/schema_maps.h"
#include "language/storage/replica_jobs.h"
#include "language/timeline/recovery_plan.h"
#include "language/vms/scenario_vms.h"
#include "report/storage/report_recovery.h"
#include "sim/basics.h"
#include "testbed/actions/order_effects.h"
#include "testbed/actions/recovery_run.h"
#include "testbed/actions/replica_order.h"

/* The time that a test allows each group beyond the boot of its slowest VM. */
#define TEST_SLACK_NS (10 * SIM_S)

#define UNDRAWN_PLAN "It only gives the orders `power` and `fail-over`, which the search draws."

static const struct schema_key group_keys[] = {
    {.name = "vms",
     AT(recovery_group, vms),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "Its VMs, by name; `*` stands for any letters."},
    {.name = "title",
     AT(recovery_group, title),
     .type = SCHEMA_TEXT,
     .derived = "its number",
     .meaning = "What the report calls it."},
    {.name = "then",
     AT(recovery_group, then_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .default_text = "0s",
     .meaning = "The time until the next group begins, for a script or a step by hand."},
};

static const struct schema_map group_map = {
    .name = "timeline.recover.groups",
    .undrawn = UNDRAWN_PLAN,
    .bytes = sizeof(struct recovery_group),
    KEYS(group_keys),
    .shorthand = "vms",
    .meaning = "VMs that start together.",
};

static const struct schema_choice hows[] = {
    {"planned", RECOVERY_PLANNED,
     "shuts the groups down, the last one first, and then fails them over: nothing is lost"},
    {"unplanned", RECOVERY_UNPLANNED,
     "turns off the VMs that are paused or have lost their disks, and starts the replicas from "
     "what they have"},
    {"test", RECOVERY_TEST, "starts test copies, and leaves the first site running"},
    {0}};

static const struct schema_choice waits[] = {
    {"booted", RECOVERY_WAITS_FOR_BOOTS, "when each VM of the group has booted or failed"},
    {"fixed", RECOVERY_WAITS_FIXED, "when the group begins, however long its VMs take"},
    {0}};

static const struct schema_choice reactions[] = {
    {"go-on", RECOVERY_GOES_ON, "the later groups start all the same"},
    {"stop", RECOVERY_STOPS, "no further group starts"},
    {0}};

static const struct schema_key keys[] = {
    {.name = "how",
     AT(recovery_plan, how),
     .type = SCHEMA_CHOICE,
     .choices = hows,
     .required = true,
     .meaning = "The kind of failover."},
    {.name = "groups",
     LIST_AT(recovery_plan, written, written_count),
     .type = SCHEMA_MAP_LIST,
     .map = &group_map,
     .derived = "all replicated VMs that run, by `start-after` and `priority`",
     .meaning = "The groups, in the order in which they start."},
    {.name = "wait",
     AT(recovery_plan, wait),
     .type = SCHEMA_CHOICE,
     .choices = waits,
     .default_text = "booted",
     .meaning = "When the time `then` of a group begins."},
    {.name = "on-failure",
     AT(recovery_plan, on_failure),
     .type = SCHEMA_CHOICE,
     .choices = reactions,
     .default_text = "go-on",
     .meaning = "What follows if a VM does not start. The plan's outcome is `failed` either way."},
    {.name = "timeout",
     AT(recovery_plan, timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = YEAR,
     .default_text = "1h",
     .meaning = "A VM that does not run so long after its group began counts as failed."},
    {.name = "for",
     AT(recovery_plan, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = YEAR,
     .derived = "10min",
     .meaning = "How long the copies of a test run on after the last group has booted."},
};

static const struct schema_map map = {
    .name = "timeline.recover",
    .undrawn = UNDRAWN_PLAN,
    .bytes = sizeof(struct recovery_plan),
    KEYS(keys),
    .shorthand = "how",
    .meaning = "A recovery plan: VMs fail over to their replicas, one group after the other.\n\n"
               "Without `groups`, an unplanned recovery leaves the VMs alone that still run and "
               "have their disks, unless that is true of all. Under Proxmox VE it waits for HA to "
               "start each guest from its copy, and a planned one moves the guest there.",
};

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    recovery_plan_decide(scenario, (void *)&item->action, diagnostics);
}

/* ---- steps ---- */

/* Returns how long the test copies of a group run: until `for` after the last group has booted. */
static sim_time test_ns(const struct scenario *scenario, const struct recovery_plan *plan,
                        uint32_t group)
{
    sim_time turn_at = 0, booted_at = 0;
    for (; group < plan->group_count; group++) {
        const struct scenario_parts *vms = &plan->groups[group].vms;
        for (uint32_t i = 0; i < vms->count; i++) {
            const sim_time boot_ns = scenario->vms[vms->items[i].index].failover.boot_ns;
            booted_at = max_i64(booted_at, turn_at + boot_ns + TEST_SLACK_NS);
        }
        if (plan->wait == RECOVERY_WAITS_FOR_BOOTS) {
            turn_at = booted_at;
        }
        turn_at = min_i64(turn_at + plan->groups[group].then_ns, YEAR);
    }
    return booted_at + plan->for_ns;
}

static struct fail_over failover_of(const struct scenario *scenario,
                                    const struct recovery_plan *plan, uint32_t vm)
{
    static const enum fail_over_how kinds[] = {[RECOVERY_PLANNED] = HOW_PLANNED,
                                               [RECOVERY_UNPLANNED] = HOW_UNPLANNED,
                                               [RECOVERY_TEST] = HOW_TEST};
    struct fail_over order = {.source = plan->source,
                              .vm = vm,
                              .how = kinds[plan->how],
                              .point = QUANTITY_ABSENT,
                              .for_ns = QUANTITY_ABSENT,
                              .reverse = true};
    if (scenario_has_job(scenario, vm)) {
        order.how = HOW_UNSET;
        order.goes_to_copy = true;
    } else if (plan->how == RECOVERY_TEST) {
        order.for_ns = test_ns(scenario, plan, recovery_group_of(plan, vm));
    }
    return order;
}

static void add_steps(struct scenario *scenario, uint32_t item, struct diagnostics *diagnostics)
{
    const struct scenario_item *own = &scenario->timeline[item];
    const struct recovery_plan *plan = recovery_plan_of(scenario, item);
    const uint32_t first = recovery_first_step(scenario, item);
    const uint32_t count = recovery_step_count(scenario);
    const struct scenario_item blank = {.source = own->source,
                                        .named = true,
                                        .nth = 1,
                                        .repetition = 1,
                                        .repetitions = 1,
                                        .of_plan = true};

    struct scenario_item *steps = &scenario->timeline[first];
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (!recovery_has_replica(scenario, vm)) {
            continue;
        }
        struct scenario_item *stop = &steps[RECOVERY_STEP_STOP];
        *stop = blank;
        stop->name =
            arena_print(&scenario->arena, "%s-stops-%s", own->name, scenario->vms[vm].name);
        stop->kind = SCENARIO_POWER;
        stop->action.power = (struct scenario_power){
            .source = plan->source,
            .machine = {SCENARIO_VM, vm},
            .verb = SCENARIO_POWER_OFF,
            .flush_ns = plan->how == RECOVERY_PLANNED ? plan->timeout_ns : 0};

        struct scenario_item *start = &steps[RECOVERY_STEP_FAIL_OVER];
        *start = blank;
        start->name =
            arena_print(&scenario->arena, "%s-starts-%s", own->name, scenario->vms[vm].name);
        start->kind = SCENARIO_FAIL_OVER;
        *(struct fail_over *)(void *)&start->action = failover_of(scenario, plan, vm);
        steps += RECOVERY_STEPS;
    }

    struct scenario_name *names = arena_alloc(&scenario->arena, count * sizeof *names);
    for (uint32_t i = 0; i < count; i++) {
        struct scenario_item *step = &scenario->timeline[first + i];
        step->given = step->name;
        names[i] = (struct scenario_name){
            step->name, {SCENARIO_ACTION, first + i}, loader_place(own->source, "as")};
    }
    part_names_add(scenario, names, count, diagnostics);
}

/* ---- properties ---- */

enum { DOWNTIME, LOST, RECOVERED, FAILED };

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct recovery *recovery = judge_recovery(judge, part.index);
    if (recovery == NULL) {
        return value_unknown();
    }
    const uint32_t *counts = recovery->counts;
    const bool has_ended = judge_item(judge, part.index)->ended_at != SIM_NEVER;
    if (property->id == RECOVERED) {
        return value_count(counts[RECOVERY_BACK]);
    }
    if (property->id == FAILED) {
        return value_count(counts[RECOVERY_FAILED] + counts[RECOVERY_TIMED_OUT] +
                           (has_ended ? counts[RECOVERY_NOT_BEGUN] : 0));
    }

    /* A figure of only some VMs would let a limit hold although others are gone. */
    if (!judge_recovery_is_whole(recovery) || counts[RECOVERY_BACK] == 0) {
        return value_unknown();
    }
    if (property->id == DOWNTIME) {
        return value_between(recovery->down_since, recovery->back_at);
    }
    return value_between(0,
                         judge_recovered_loss(judge, judge_recovery_worst_loss(judge, recovery)));
}

static const struct property_row rows[] = {
    {.name = "downtime",
     IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     MEASURES(LACK_RUNNING, GAUGE_TIME),
     UNTRUSTED(FIGURE_DOWNTIME),
     .id = DOWNTIME,
     .meaning = "From the moment that its first VM stopped or lost its disks until the last one "
                "ran. Of a test: from its start. It has no value unless all VMs have started."},
    {.name = "lost",
     IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     MEASURES(LACK_DATA, GAUGE_LOSS),
     UNTRUSTED(FIGURE_COPY),
     .id = LOST,
     .meaning = "The longest span of time whose writes one of its VMs has lost. Of a test: would "
                "have lost. It has no value unless all VMs have started."},
    {.name = "recovered",
     IN_UNIT(QUANTITY_COUNT, FINAL_STATE),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .id = RECOVERED,
     .meaning = "The VMs that have started."},
    {.name = "failed",
     IN_UNIT(QUANTITY_COUNT, FINAL_STATE),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .id = FAILED,
     .meaning = "The VMs that have failed or timed out, or whose turn never came."},
    {0},
};
static const struct property_set properties = {.rows = rows, .value = value_of};

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    static const char *const kinds[] = {
        [RECOVERY_PLANNED] = "planned ", [RECOVERY_UNPLANNED] = "", [RECOVERY_TEST] = "test "};
    const struct recovery_plan *plan = action_arguments(item);
    (void)scenario;
    report_add(text, "the %srecovery", kinds[plan->how]);
}

const struct action action_recover = {
    .word = "recover",
    .traits = ACTION_USES_SETTINGS,
    .meaning = "Fail VMs over to their replicas, group by group.",
    .map = &map,
    .check = check,
    .add_steps = add_steps,
    .properties = &properties,
    .common_properties = &order_properties,
    .start = recovery_run_start,
    .readings = recovery_run_readings,
    .wake = recovery_run_go_on,
    .go_on = recovery_run_go_on,
    .effects = NO_EFFECTS("Its steps are orders, which have their own effects."),
    .headline = report_tell_recovery,
    .subject = subject,
    .is_only_simulated = true,
};
