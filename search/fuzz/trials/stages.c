#include "search/fuzz/trials/stages.h"

#include "checks/judge/judge_item.h"
#include "checks/judge/servers/judge_services.h"
#include "checks/judge/servers/judge_workloads.h"
#include "cpu/x86/translator/translator.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "search/campaign/jobs.h"
#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/trials/settle.h"
#include "testbed/run/state_cache.h"
#include "testbed/run/timeline/timeline_branch.h"
#include "testbed/world/world.h"

#include <signal.h>
#include <string.h>

/* The injected items of a plan, in the order of its timeline. */
struct injected {
    uint32_t count;
    struct injected_item {
        uint32_t index; /* In the timeline. */
        bool is_input, is_undo;
    } items[STAGES_ITEMS_MAX];
};

/* Lists the sketch's injected items, or none if they are too many. */
static struct injected list_injected(const struct sketch *sketch, const struct scenario *scenario)
{
    struct injected injected = {0};
    for (const struct yaml_node *node = sketch_injected(sketch); node != NULL; node = node->next) {
        if (injected.count == STAGES_ITEMS_MAX) {
            return (struct injected){0};
        }
        injected.items[injected.count++] = (struct injected_item){
            .index = scenario_find(scenario, yaml_tree_get(node, "as")->text).index,
            .is_input = inputs_is_item(node),
            .is_undo = sketch_is_undo(node)};
    }
    return injected;
}

/* ---- the end of a stage (G1) ---- */

static bool has_started(const struct judge *judge, uint32_t item)
{
    return judge_action_start(judge, item) != SIM_NEVER;
}

/* Returns how many injected items, other than inputs, have or have not started. */
static uint32_t count_injected(const struct judge *judge, const struct injected *injected,
                               bool started)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < injected->count; i++) {
        const struct injected_item *item = &injected->items[i];
        if (!item->is_input && has_started(judge, item->index) == started) {
            count++;
        }
    }
    return count;
}

/* Returns whether an injected item is still to undo an order that has started. A restart is a fault,
 * and undoes no order. */
static bool awaits_undo(const struct judge *judge, const struct injected *injected)
{
    for (uint32_t i = 1; i < injected->count; i++) {
        const struct injected_item *item = &injected->items[i];
        if (item->is_undo && !has_started(judge, item->index) &&
            has_started(judge, item[-1].index) &&
            judge_scenario(judge)->timeline[item->index].kind != SCENARIO_FAULT) {
            return true;
        }
    }
    return false;
}

/* Returns whether all items are over, except workloads and the injected items that have not started. */
static bool are_items_over(const struct judge *judge, const struct injected *injected)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const char *how = NULL;
        const bool is_later = i >= injected->items[0].index && !has_started(judge, i);
        if (!is_later && judge_workload(judge, i) == NULL &&
            judge_action_end(judge, i, &how) == SIM_NEVER) {
            return false;
        }
    }
    return true;
}

/* Returns whether each running workload has had a change acknowledged since `since`. */
static bool have_workloads_worked(const struct judge *judge, sim_time since)
{
    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        const struct judge_workload *workload = judge_workload(judge, i);
        if (workload != NULL && !workload->checkup.is_over &&
            op_history_tally(&workload->history, since, SIM_NEVER, NULL).changes_ok == 0) {
            return false;
        }
    }
    return true;
}

static bool has_stage_ended(const struct run *run, const struct injected *injected, sim_time now)
{
    const struct judge *judge = run_judge(run);
    const sim_time since = settle_last_disruption(judge);
    return since <= now - SETTLE_WORK_NS && are_items_over(judge, injected) &&
           !awaits_undo(judge, injected) && have_workloads_worked(judge, since) &&
           settle_is_healthy(run);
}

/* Returns whether the scenario has a workload or a `healthy`, without which a fork checks nothing. */
static bool has_checks(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario_workload_of(&scenario->timeline[i]) != NULL) {
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].guest.healthy.run != NULL) {
            return true;
        }
    }
    return false;
}

/* ---- the fork (G2) ---- */

struct stage_result {
    bool has_failed;
    struct curing_restart excused;
};

struct stage_job {
    struct run *run;
    struct stage_result result;
};

/* Returns the first checkup or `healthy` that has not held, and was excused (G4). */
static struct curing_restart find_excused(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(judge, i);
        if (workload != NULL && workload->checkup.is_over &&
            workload->checkup.outcome == GUEST_CHECKUP_NOT_JUDGED) {
            return curing_restart_of_check("checkup", scenario->timeline[i].given);
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].guest.healthy.run != NULL &&
            judge_inside(judge, i)->healthy.outcome == GUEST_HEALTH_NOT_JUDGED) {
            return curing_restart_of_check("`healthy`", scenario->vms[i].name);
        }
    }
    return (struct curing_restart){0};
}

static bool has_unhealed_disk(const struct judge *judge)
{
    for (uint32_t i = 0; i < judge_scenario(judge)->vm_count; i++) {
        if (judge_inside(judge, i)->disrupted_services != 0) {
            return true;
        }
    }
    return false;
}

/* In the fork, ends the run after its checks, and writes a struct stage_result. */
static int check_in_fork(void *context, uint32_t index, FILE *out)
{
    struct run *run = ((struct stage_job *)context)->run;
    struct stage_result result = {0};
    (void)index;
    x86_translator_after_fork();
    run_leave_outputs(run);
    (void)timeline_branch(run_timeline(run), &(struct timeline_branch){.calls_off_all = true});
    (void)run_cut_short(run);

    for (sim_time now = run_now(run); run_go(run, now) == RUN_GOES_ON; now += SETTLE_POLL_NS) {
        if (run_is_at_rest(run) && run_knows_end(run)) {
            run_move_end(run, now + 1);
            (void)run_go(run, SIM_NEVER);
            break;
        }
    }

    run_judge_end(run);
    result.has_failed = settle_has_failure(run);
    if (has_unhealed_disk(run_judge(run))) {
        result.excused = find_excused(run_judge(run));
    }
    return fwrite(&result, sizeof result, 1, out) == 1 ? 0 : 1;
}

/* In the parent, reads the fork's result. A fork that has crashed or hung counts as failed, so that the
 * run of G3 reports the reason. */
static bool read_fork_result(void *context, uint32_t index, const struct job_end *end)
{
    struct stage_result *result = &((struct stage_job *)context)->result;
    (void)index;
    if (end->length == sizeof *result) {
        memcpy(result, end->output, sizeof *result);
    } else {
        result->has_failed = true;
    }
    return true;
}

static void check_stage(struct stages *stages, struct run *run, const struct injected *injected,
                        double cpu_limit)
{
    struct stage_job job = {.run = run};
    state_cache_catch_up(run);
    const int signal_number = jobs_run(&(struct jobs_options){.count = 1,
                                                              .parallel = 1,
                                                              .cpu_limit = cpu_limit,
                                                              .work = check_in_fork,
                                                              .done = read_fork_result,
                                                              .context = &job});
    if (signal_number !=
        0) { /* The search is ending this plan, and jobs_run has taken its signal. */
        (void)raise(signal_number);
    }

    stages->checked++;
    stages->has_failed = job.result.has_failed;
    if (stages->excused.subject[0] == '\0') {
        stages->excused = job.result.excused;
    }
    for (uint32_t i = 0; i < injected->count; i++) {
        stages->is_later[i] = !has_started(run_judge(run), injected->items[i].index);
    }
}

struct stages stages_check(struct run *run, const struct sketch *sketch, sim_time *poll_at,
                           double cpu_limit)
{
    const struct judge *judge = run_judge(run);
    const struct injected injected = list_injected(sketch, judge_scenario(judge));
    struct stages stages = {0};
    uint32_t started_at_check = 0;
    if (!has_checks(judge_scenario(judge))) {
        return stages;
    }

    for (; !stages.has_failed && run_go(run, *poll_at) == RUN_GOES_ON; *poll_at += SETTLE_POLL_NS) {
        if (count_injected(judge, &injected, false) == 0 || run_is_at_rest(run)) {
            break;
        }
        const uint32_t started = count_injected(judge, &injected, true);
        if (started > started_at_check && has_stage_ended(run, &injected, *poll_at)) {
            started_at_check = started;
            check_stage(&stages, run, &injected, cpu_limit);
        }
    }
    return stages;
}

/* ---- the plan up to a stage (G3) ---- */

/* Removes a fault from the plan's list. A pair whose fault is gone no longer counts as covered. */
static void forget_fault(struct plan *plan, uint32_t fault)
{
    plan->count--;
    memmove(&plan->injections[fault], &plan->injections[fault + 1],
            (plan->count - fault) * sizeof *plan->injections);
    for (uint32_t i = 0; i < PLAN_PAIRS_MAX; i++) {
        if (plan->pair_faults[i] >= fault) {
            plan->pair_faults[i] = 0;
        }
    }
}

void stages_remove_later(const struct stages *stages, struct sketch *sketch, struct plan *plan)
{
    const struct yaml_node *later[STAGES_ITEMS_MAX];
    uint32_t later_count = 0, position = 0, fault = 0;
    for (const struct yaml_node *node = sketch_injected(sketch); node != NULL; node = node->next) {
        const bool is_fault = !sketch_is_undo(node) && !inputs_is_item(node);
        if (!stages->is_later[position++]) {
            fault += is_fault;
            continue;
        }

        later[later_count++] = node;
        if (is_fault) {
            forget_fault(plan, fault);
        } else if (inputs_is_item(node)) {
            plan->input_items--;
        }
    }

    /* An item takes its undo items with it, so those go first. */
    while (later_count > 0) {
        sketch_remove(sketch, later[--later_count]);
    }
}
