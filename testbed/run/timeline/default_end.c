/* testbed/run/timeline/default_end.c - looks past the end of a run in copies of the process. */
#include "testbed/run/timeline/default_end.h"

#include "base/process_copy.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/expectations/unrest.h"
#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/service/run_service.h"
#include "checks/verdict/caveats/outlook.h"
#include "checks/verdict/caveats/uncovered.h"
#include "language/expression/expectation_reads.h"
#include "language/expression/expected_harm.h"
#include "language/timeline/added_items.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "testbed/run/run.h"
#include "testbed/run/timeline/progress.h"
#include "testbed/run/timeline/timeline.h"
#include "testbed/run/timeline/timeline_branch.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/world.h"

#include <stdlib.h>

#define LOOK_NS SIM_S
/* Past a written end, a copy may run this many events, and a tenth of those of the run. */
#define SPARE_EVENTS 300000U

/* What a copy has found at its end. */
struct ending {
    bool is_complete;
    bool has_unrest; /* The copy has seen a reaction, or a VM that waits for a disk. */
    sim_time at;
    sim_time timers_end;                     /* The end of the last timer that runs (D6). */
    uint32_t stopped_vm;                     /* The result of find_stopped_vm. */
    bool awaits_return;                      /* The result of uncovered_awaits_return. */
    struct judge_expectation expectations[]; /* The flags of outlook_forecast follow them. */
};

static size_t ending_bytes(const struct scenario *scenario)
{
    return sizeof(struct ending) + (scenario->expect_count * sizeof(struct judge_expectation)) +
           (outlook_flag_count(scenario) * sizeof(bool));
}

static bool *forecast_of(const struct scenario *scenario, struct ending *ending)
{
    return (bool *)&ending->expectations[scenario->expect_count];
}

static bool has_overdue_replica(const struct judge *judge)
{
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        const struct judge_replica *replica = judge_replica(judge, vm);
        if (replica != NULL && replica->failover == NULL &&
            judge_now(judge) > judge_replica_overdue_at(replica, 0)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the cluster is reacting, or a replica has an overdue cycle. */
static bool has_unrest(const struct judge *judge)
{
    struct report_text ignored = {0};
    return has_overdue_replica(judge) || unrest_find(judge, UNREST_REACTIONS, &ignored);
}

/* Returns how long a run may go on if it waits at least until `from`. */
static sim_time latest_end_after(struct run *run, sim_time from)
{
    const struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    const sim_time wait_ns = unrest_settled_time(scenario) + unrest_timeout(scenario);
    return min_i64(max_i64(run_now(run), from) + wait_ns, timeline_at_most(run_timeline(run)));
}

/* Returns whether a run with the default end has work that it should await (D7). */
static bool has_awaited_work(const struct judge *judge)
{
    return scenario_end_is_default(&judge_scenario(judge)->end) && unrest_has_read_work(judge);
}

/* Returns the end `latest`, or a later one if a VM is still on its way back or work goes on. */
static sim_time end_after_returns(struct run *run, sim_time latest)
{
    const struct judge *judge = run_judge(run);
    sim_time back_at = unrest_returns_end(judge);
    if (has_awaited_work(judge)) {
        back_at = max_i64(back_at, progress_work_end(run_timeline(run)->progress));
    }
    back_at += unrest_settled_time(judge_scenario(judge));
    return max_i64(latest, min_i64(back_at, timeline_at_most(run_timeline(run))));
}

static sim_time latest_end(struct run *run)
{
    return latest_end_after(run, unrest_noticed_by(run_judge(run)));
}

/* ---- in a copy ---- */

/* Runs until the world has settled, but at least until `from`. */
static void settle(struct run *run, sim_time from, struct ending *ending)
{
    const struct judge *judge = run_judge(run);
    const sim_time settled_ns = unrest_settled_time(judge_scenario(judge));
    sim_time latest = latest_end_after(run, from);
    sim_time end = max_i64(from, run_now(run) + settled_ns);

    uint64_t events_max = UINT64_MAX;
    timeline_resume(run_timeline(run), latest);
    if (!scenario_end_is_default(&judge_scenario(judge)->end)) { /* D5 */
        (void)timeline_branch(run_timeline(run), &(struct timeline_branch){.calls_off_all = true});
        events_max = run_events(run) + (run_events(run) / 10) + SPARE_EVENTS;
    }

    while (run_events(run) < events_max && run_go(run, run_now(run) + LOOK_NS) == RUN_GOES_ON) {
        if (has_unrest(judge) || has_awaited_work(judge)) {
            ending->has_unrest = true;
            end = max_i64(end, run_now(run) + settled_ns);
            if (run_now(run) + LOOK_NS >= latest && end_after_returns(run, latest) > latest) {
                latest = end_after_returns(run, latest);
                run_move_end(run, latest);
            }
        } else if (run_now(run) + LOOK_NS >= end) {
            run_move_end(run, min_i64(end, latest));
        }
    }
}

/* Returns the first VM that has gone down after `since` without a limit on its outages, or SIM_NONE. */
static uint32_t find_stopped_vm(const struct judge *judge, sim_time since)
{
    const struct scenario *scenario = judge_scenario(judge);
    struct lack_record record = run_service_record(judge);
    const struct lack_interval *first = NULL;
    for (uint32_t i = 0; i < record.count; i++) {
        const struct lack_interval *down = &record.items[i];
        if (down->subject.kind == SUBJECT_VM && down->lack == LACK_RUNNING && down->from > since &&
            down->amount >= LACK_NOTABLE_NS && down->cause.reason != BY_SWITCHING_OFF &&
            down->cause.reason != BY_FAILED_ORDER && (first == NULL || down->from < first->from) &&
            !any_expectation_reads_outages(scenario, run_service_part(down->subject))) {
            first = down;
        }
    }

    const uint32_t vm = first != NULL ? first->subject.index : SIM_NONE;
    lack_record_close(&record);
    return vm;
}

/* The arguments of try_ending. */
struct look {
    struct run *run;
    sim_time from;
};

static void judge_copy(void *context, void *result)
{
    const struct look *look = context;
    struct ending *ending = result;
    struct run *run = look->run;
    const struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    const sim_time first_end = run_now(run);
    run_leave_outputs(run);
    if (look->from != SIM_NEVER) {
        settle(run, look->from, ending);
    }

    run_judge_end(run);
    ending->at = run_now(run);
    ending->timers_end = unrest_timers_end(judge);
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        ending->timers_end = max_i64(ending->timers_end, unrest_marked_out_by(judge, i));
    }
    ending->stopped_vm = find_stopped_vm(judge, first_end);
    ending->has_unrest |= has_unrest(judge) || has_awaited_work(judge);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        ending->has_unrest |= judge_disks_stalled(judge, vm) != 0;
    }
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        judge_expectation(judge, i, &ending->expectations[i]);
    }

    const struct run_evidence evidence = {.scenario = scenario, .judge = judge};
    struct uncovered uncovered = uncovered_open(&evidence);
    ending->awaits_return = uncovered_awaits_return(&uncovered);
    uncovered_close(&uncovered);
    outlook_forecast(judge, forecast_of(scenario, ending));
    ending->is_complete = true;
}

/* ---- in the run ---- */

/* Returns how the run would end once it has settled after `from`, or at once for SIM_NEVER. The
 * caller frees the result. */
static struct ending *try_ending(struct run *run, sim_time from)
{
    return process_copy_try(judge_copy, &(struct look){run, from},
                            ending_bytes(judge_scenario(run_judge(run))));
}

/* Returns whether a fault has started, or an order has left something unsettled. */
static bool is_disturbed(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (item_role_of(&scenario->timeline[i]) == ITEM_BREAKS &&
            judge_action_start(judge, i) != SIM_NEVER) {
            return true;
        }
    }
    return unrest_restores_end(judge) > judge_now(judge) ||
           (scenario->cluster_count > 0 && has_unrest(judge));
}

/* Returns whether some VMs are down, and the file expects that of each (D2). */
static bool has_only_expected_outages(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    bool has_one = false;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct outage *outage = judge_lasting_outage(judge, vm);
        if (outage == NULL || outage_is_switched_off(judge, outage)) {
            continue;
        }
        if (!scenario_expects_harm(scenario, (struct scenario_part){SCENARIO_VM, vm})) {
            return false;
        }
        has_one = true;
    }
    return has_one;
}

struct reads {
    bool work;    /* A sum of routine work. */
    bool figures; /* Any quantity. */
};

static void note_read(void *context, struct scenario_part part, const struct property_row *property)
{
    struct reads *reads = context;
    (void)part;
    reads->work |= property->finality == FINAL_WORK;
    reads->figures |= property->type == PROPERTY_QUANTITY;
}

/* Returns an expectation for which the late end has to replace the early one, or NULL (D1 to D3). */
static const struct scenario_expect *find_change(const struct scenario *scenario,
                                                 const struct ending *early,
                                                 const struct ending *late)
{
    const struct scenario_expect *changed = NULL;
    bool fails = false;
    bool spoils_work = false;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct judge_expectation *before = &early->expectations[i];
        const struct judge_expectation *after = &late->expectations[i];
        if (before->held == after->held) {
            continue;
        }

        struct reads reads = {0};
        expectation_each_read(&scenario->expect[i], note_read, &reads);
        const bool is_open = before->is_open || after->is_open;
        if (expectation_needs_harm(&scenario->expect[i])) {
            if (before->held == TRUTH_TRUE) {
                return NULL;
            }
        } else if (reads.work && !is_open) {
            spoils_work |= before->held == TRUTH_TRUE;
        } else if (is_open || early->has_unrest || late->has_unrest || !reads.figures) {
            if (changed == NULL) {
                changed = &scenario->expect[i];
            }
            fails |= after->held != TRUTH_TRUE;
        }
    }
    return fails || !spoils_work ? changed : NULL;
}

/* Returns how the run would end once it has settled, and its timers have run out (D6). */
static struct ending *try_late_ending(struct run *run, const struct ending *early)
{
    const struct scenario *scenario = judge_scenario(run_judge(run));
    struct ending *late = try_ending(run, unrest_noticed_by(run_judge(run)));
    if (!late->is_complete || late->timers_end < late->at ||
        find_change(scenario, early, late) != NULL) {
        return late;
    }

    const sim_time from = late->timers_end + unrest_settled_time(scenario);
    free(late);
    return try_ending(run, from);
}

static bool has_pc(const struct scenario *scenario)
{
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].guest.machine == SCENARIO_PC) {
            return true;
        }
    }
    return false;
}

/* Returns whether the copies look for harm, besides judging the expectations (D8). */
static bool looks_for_harm(const struct scenario *scenario)
{
    return !has_pc(scenario) && !added_items_make_plan(scenario);
}

static bool may_change_later(struct run *run)
{
    const struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    return (scenario->expect_count > 0 || looks_for_harm(scenario)) &&
           latest_end(run) > run_now(run) && !has_only_expected_outages(judge);
}

/* Returns whether an expectation that holds at the early end no longer does at the late one. */
static bool spoils_expectation(const struct scenario *scenario, const struct ending *early,
                               const struct ending *late)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        if (early->expectations[i].held == TRUTH_TRUE && late->expectations[i].held != TRUTH_TRUE) {
            return true;
        }
    }
    return false;
}

/* Returns whether the late end has to replace the default one (D1, D8). */
static bool needs_late_end(const struct scenario *scenario, const struct ending *early,
                           const struct ending *late)
{
    const bool has_harm =
        early->awaits_return || late->awaits_return || late->stopped_vm != SIM_NONE;
    return find_change(scenario, early, late) != NULL ||
           (has_harm && looks_for_harm(scenario) && !spoils_expectation(scenario, early, late));
}

static void describe_stop(struct report_text *hidden, const struct scenario *scenario,
                          const struct ending *late)
{
    if (late->is_complete && late->stopped_vm != SIM_NONE) {
        report_add(hidden, "%s is down", scenario->vms[late->stopped_vm].label.shown);
    }
}

/* Returns whether a VM may still be in its `boot-time`. */
static bool has_booting_vm(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->failover.boot_ns > 0 && judge_lasting_outage(judge, i) != NULL) {
            return true;
        }
    }
    return false;
}

sim_time default_end_later(struct run *run, struct report_text *hidden)
{
    const struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    const bool has_work = has_awaited_work(judge);
    if (!(has_work || is_disturbed(judge)) || !may_change_later(run)) {
        return SIM_NEVER;
    }

    /* Only a finished run shows which values are open. */
    struct ending *early = try_ending(run, SIM_NEVER);
    bool is_pending = has_work || (early->awaits_return && looks_for_harm(scenario)) ||
                      scenario->cluster_count > 0 || unrest_noticed_by(judge) > run_now(run) ||
                      has_overdue_replica(judge) || has_booting_vm(judge) ||
                      unrest_restores_end(judge) > run_now(run);
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        is_pending |= early->expectations[i].is_open;
    }

    sim_time later = early->is_complete ? SIM_NEVER : latest_end(run);
    if (early->is_complete && is_pending) {
        struct ending *late = try_late_ending(run, early);
        if (!late->is_complete) {
            later = latest_end(run);
        } else if (late->at > early->at && needs_late_end(scenario, early, late)) {
            later = late->at;
        } else {
            describe_stop(hidden, scenario, late);
        }
        if (late->is_complete) {
            outlook_note(run_judge(run), forecast_of(scenario, late));
        }
        free(late);
    }
    free(early);
    return later;
}

/* Returns whether a VM has left its first node, and has a rule by which its cluster may move it back. */
static bool may_fail_back(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if ((vm->ha.node_rule != NULL || vm->failover.failback_ns > 0) &&
            judge_vm(judge, i)->state == JUDGE_VM_RUNNING && judge_vm(judge, i)->node != vm->node) {
            return true;
        }
    }
    return false;
}

static bool may_react(const struct judge *judge)
{
    return may_fail_back(judge) ||
           (is_disturbed(judge) &&
            (max_i64(unrest_noticed_by(judge), unrest_timers_end(judge)) > judge_now(judge) ||
             has_unrest(judge)));
}

static bool has_lasting_lack(const struct judge *judge)
{
    struct lack_record record = run_service_record(judge);
    bool has_one = false;
    for (uint32_t i = 0; i < record.count; i++) {
        has_one |= outlook_is_lasting(&record.items[i]) &&
                   record.items[i].cause.reason != BY_SWITCHING_OFF;
    }
    lack_record_close(&record);
    return has_one;
}

void written_end_examine(struct run *run, struct report_text *hidden)
{
    const struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    if (scenario->sweep.source != NULL || has_pc(scenario) || !may_change_later(run) ||
        (!may_react(judge) && !has_lasting_lack(judge))) {
        return;
    }

    struct ending *early = try_ending(run, SIM_NEVER);
    bool passes = early->is_complete;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        passes &= early->expectations[i].held == TRUTH_TRUE;
    }

    if ((passes && may_react(judge)) || early->awaits_return) {
        struct ending *late = try_late_ending(run, early);
        const struct scenario_expect *changed =
            late->is_complete ? find_change(scenario, early, late) : NULL;
        if (changed != NULL) {
            report_add(hidden, "`%s` no longer holds", changed->text);
        } else if (scenario->expect_count > 0 || late->awaits_return) {
            describe_stop(hidden, scenario, late);
        }
        if (late->is_complete) {
            outlook_note(run_judge(run), forecast_of(scenario, late));
        }
        free(late);
    }
    free(early);
}
