/* checks/verdict/caveats/run_caveats.c - gathers the caveats of a run, and applies their classes. */
#include "checks/verdict/caveats/run_caveats.h"

#include "checks/checks_plug.h"
#include "checks/judge/cluster/judge_proxmox.h"
#include "checks/judge/expectations/open_values.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveats/caveat_sources.h"
#include "checks/verdict/caveats/differences.h"
#include "checks/verdict/caveats/disturbance.h"
#include "checks/verdict/caveats/exposure.h"
#include "checks/verdict/caveats/missing_inputs.h"
#include "checks/verdict/caveats/untested_limits.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/part_labels.h"
#include "language/part_names.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/added_items.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_expect.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

struct survey {
    struct verdict_list *list;
    const struct run_evidence *run;
    const struct scenario *scenario;
    struct uncovered uncovered;
};

static struct caveat_cases cases_of(const struct survey *survey, enum caveat_kind kind)
{
    return (struct caveat_cases){.list = survey->list, .scenario = survey->scenario, .kind = kind};
}

/* ---- commands and traffic ---- */

/* Takes an item whose result has not held. Its own `outcome` may allow a command to fail. */
static void take_item(const struct survey *survey, struct caveat_cases *cases, uint32_t index,
                      struct verdict_result result)
{
    const struct scenario_item *item = &survey->scenario->timeline[index];
    struct report_text clause = {0};
    verdict_describe(&clause, &result);
    if (cases->kind != CAVEAT_FAILED_COMMAND) {
        caveat_cases_take(cases, item->given, clause.bytes);
    } else if (item->outcome < STATED_FAILED) {
        caveat_add(survey->list, disturbance_kind_of(&survey->uncovered, index, cases->kind),
                   item->given, clause.bytes);
    }
}

/* Adds the items of this kind that have started and whose results have not held, unless one of
 * their `properties` is covered. */
static void add_items(const struct survey *survey, enum caveat_kind kind,
                      enum verdict_kind result_kind, const char *properties)
{
    struct caveat_cases cases = cases_of(survey, kind);
    for (uint32_t i = 0; i < survey->list->count; i++) {
        const struct verdict_result *each = &survey->list->items[i];
        const struct scenario_name *item = each->kind == result_kind && each->state != VERDICT_HELD
                                               ? part_names_find(survey->scenario, each->name)
                                               : NULL;
        if (item != NULL && item->part.kind == SCENARIO_ACTION &&
            judge_action_start(survey->run->judge, item->part.index) != SIM_NEVER &&
            !covers_have(&survey->uncovered.covers, item->part, properties)) {
            take_item(survey, &cases, item->part.index, *each);
        }
    }
    caveat_cases_add(&cases);
}

/* What the record of service says about the target of some traffic. */
struct target {
    /* The target was down or cut off, which already explains why its clients waited. */
    bool was_interrupted;
    bool is_still_away;
};

static struct target target_of(const struct survey *survey, struct scenario_part to)
{
    struct target target = {0};
    if (to.kind != SCENARIO_VM) {
        return target;
    }

    const struct lack_record own =
        lack_record_of(&survey->uncovered.record, (struct lack_subject){SUBJECT_VM, to.index});
    for (uint32_t i = 0; i < own.count; i++) {
        const struct lack_interval *each = &own.items[i];
        if (each->lack == LACK_RUNNING || each->cause.reason == BY_CUT_WAY) {
            target.was_interrupted |= each->lack != LACK_RUNNING || each->has_restarted ||
                                      each->amount >= LACK_NOTABLE_NS;
            target.is_still_away |= !each->has_ended;
        }
    }
    return target;
}

/* Returns whether a ping or a request went without an answer for a second or more. A single lost ping
 * is no such wait, and neither is the pause between two quick requests. */
static bool has_waited(const struct scenario_item *item, const struct judge_item *facts)
{
    if (facts->ping.received == 0 || facts->ping.longest_gap < LACK_NOTABLE_NS) {
        return false;
    }
    if (item->kind == SCENARIO_PING) {
        return facts->ping.lost_run_longest > 1;
    }
    return item->kind == SCENARIO_REQUEST &&
           (facts->ping.lost > 0 || facts->ping.pending || facts->latency.max >= LACK_NOTABLE_NS);
}

/* Returns whether a client has waited for a reason other than an outage of its target VM. A link can be
 * lossy, for example, or a VM can have another address after a failover. */
static bool has_own_trouble(const struct survey *survey, uint32_t item)
{
    const struct scenario_part traffic = {SCENARIO_ACTION, item};
    const struct target target =
        target_of(survey, item_part(&survey->scenario->timeline[item], "to"));
    if (!target.was_interrupted) {
        return true;
    }
    return !target.is_still_away && judge_item(survey->run->judge, item)->ended_at == SIM_NEVER &&
           open_value_is_growing(
               survey->run->judge, traffic,
               property_find(property_class(survey->scenario, traffic), "longest-gap"));
}

static void add_waiting_clients(const struct survey *survey)
{
    struct caveat_cases cases = cases_of(survey, CAVEAT_UNANSWERED_TRAFFIC);
    for (uint32_t i = 0; i < survey->scenario->item_count; i++) {
        const struct scenario_item *item = &survey->scenario->timeline[i];
        const struct judge_item *facts = judge_item(survey->run->judge, i);
        const struct scenario_part traffic = {SCENARIO_ACTION, i};
        if (has_waited(item, facts) && has_own_trouble(survey, i) &&
            !covers_measure(&survey->uncovered.covers, traffic,
                            MEASURE_OUTAGE(GAUGE_TIME) | MEASURE_OUTAGE(GAUGE_LOSS)) &&
            !covers_have(&survey->uncovered.covers, traffic, "latency.p9*")) {
            struct report_text clause = {0};
            char figure[REPORT_FIGURE_BYTES];
            report_add(&clause, "%s waited %s for %s",
                       part_shown(survey->scenario, item_part(item, "from")),
                       report_time(facts->ping.longest_gap, figure),
                       part_shown(survey->scenario, item_part(item, "to")));
            caveat_cases_take(&cases, item->given, clause.bytes);
        }
    }
    caveat_cases_add(&cases);
}

/* ---- faults that missed ---- */

/* Adds a caveat if the faults or orders have missed the parts that the expectations are about. */
static void add_miss(const struct survey *survey)
{
    struct report_text clause = {0};
    const char *item = exposure_describe_miss(&clause, &survey->uncovered);
    if (clause.length == 0 && survey->uncovered.run->scenario->has_servers) {
        item = checks_plug()->describe_miss(&clause, &survey->uncovered);
    }
    if (clause.length > 0) {
        caveat_add_joined(survey->list, CAVEAT_UNEXPOSED, item, clause.bytes);
    }
}

/* ---- quorum, and the end ---- */

/* Returns whether a node of the cluster runs at the end. If none does, the outages of the VMs already
 * show the harm, and the quorum needs no caveat. */
static bool has_running_node(const struct survey *survey, const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (value_is_word(survey->run->judge, cluster->nodes.items[i], "state", "running")) {
            return true;
        }
    }
    return false;
}

/* Returns whether an expectation expects or limits a loss of quorum. A check for quorum only at the end
 * does not count, because it misses an earlier loss. */
static bool is_quorum_covered(const struct survey *survey, struct scenario_part cluster)
{
    for (uint32_t i = 0; i < survey->uncovered.covers.count; i++) {
        const struct cover *cover = &survey->uncovered.covers.items[i];
        if (scenario_same_part(cover->part, cluster) && cover_is_about(cover, "quorum") &&
            (cover->expects || cover->is_watched)) {
            return true;
        }
    }
    return covers_have(&survey->uncovered.covers, cluster, "without-quorum");
}

/* Returns for how long faults have stopped all nodes of the cluster at once. That such a cluster had no
 * quorum only repeats the fault. */
static sim_time time_without_nodes(const struct survey *survey,
                                   const struct scenario_cluster *cluster)
{
    sim_time total_ns = 0;
    for (uint32_t i = 0; i < survey->scenario->item_count; i++) {
        const struct judge_item *facts = judge_item(survey->run->judge, i);
        if (survey->scenario->timeline[i].kind != SCENARIO_FAULT || facts->ended_at == SIM_NEVER) {
            continue;
        }

        const struct scenario_fault *fault = &survey->scenario->timeline[i].action.fault;
        const struct scenario_parts targets = fault_targets(fault);
        bool stops_all = fault->value[FAULT_CRASH] > 0 || fault->value[FAULT_FREEZE] > 0;
        for (uint32_t node = 0; node < cluster->nodes.count; node++) {
            stops_all &= fault_has_part(&targets, cluster->nodes.items[node]);
        }
        if (stops_all) {
            total_ns += facts->ended_at - facts->started_at;
        }
    }
    return total_ns;
}

static void add_quorum(const struct survey *survey)
{
    for (uint32_t i = 0; i < survey->scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &survey->scenario->clusters[i];
        const struct scenario_part part = {SCENARIO_CLUSTER, i};
        const struct expression_value lacked =
            value_named(survey->run->judge, part, "without-quorum");
        if (lacked.known &&
            lacked.number - time_without_nodes(survey, cluster) >= LACK_NOTABLE_NS &&
            has_running_node(survey, cluster) &&
            (!survey->uncovered.is_swept ||
             value_named(survey->run->judge, part, "quorum").number == 0) &&
            !is_quorum_covered(survey, part)) {
            struct report_text clause = {0};
            char figure[REPORT_FIGURE_BYTES];
            report_add(&clause, "%s had no quorum for %s", cluster->label.shown,
                       report_time(lacked.number, figure));
            caveat_add_joined(survey->list, CAVEAT_QUORUM_LOSS, cluster->name, clause.bytes);
        }
    }
}

/* Returns whether the expectations show that the run was meant to reach `at-most` before the condition
 * of its `end`. */
static bool is_limit_expected(const struct survey *survey)
{
    const struct expression *awaited = survey->scenario->end.when;
    for (uint32_t i = 0; i < survey->uncovered.covers.count; i++) {
        const struct cover *cover = &survey->uncovered.covers.items[i];
        const bool is_unfinished =
            cover->part.kind == SCENARIO_ACTION && cover_is_about(cover, "@(end|step)") &&
            judge_item(survey->run->judge, cover->part.index)->ended_at == SIM_NEVER;
        if (cover->expects &&
            (is_unfinished || expression_reads(awaited, cover->part, cover->property->name))) {
            return true;
        }
    }
    return false;
}

static void add_end(const struct survey *survey)
{
    if (survey->run->ending == RUN_ENDS_AT_LIMIT && !is_limit_expected(survey)) {
        struct report_text clause = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&clause,
                   scenario_end_follows_progress(&survey->scenario->end)
                       ? "the run made no more progress, and was stopped at %s before the "
                         "condition of its `end`"
                       : "`at-most` stopped the run at %s, before the condition of its `end`",
                   report_moment(judge_now(survey->run->judge), figure));
        caveat_add_joined(survey->list, CAVEAT_CUT_SHORT, "", clause.bytes);
    }
}

static void add_overfills(struct verdict_list *list, const struct run_evidence *run)
{
    const struct scenario *scenario = run->scenario;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        const struct memory_peak *peak = judge_overfill(run->judge, i);
        if (peak != NULL &&
            !run_results_expects(run, (struct scenario_part){SCENARIO_NODE, i}, "overfilled")) {
            struct report_text clause = {0};
            report_add(&clause, "%s is overfilled: with %s it needs %d%% of its memory",
                       node->label.shown, scenario->vms[peak->vm].label.shown,
                       (int)(((peak->bytes * 100) + node->memory_bytes - 1) / node->memory_bytes));
            caveat_add(list, CAVEAT_OVERFILLED, node->name, clause.bytes);
        }
    }
}

/* Adds the caveat of a finding that passes, unless this is the run of its recorded fix. */
static void add_finding(const struct survey *survey, uint64_t run_hash)
{
    const struct scenario_finding *finding = &survey->scenario->finding;
    if (finding->source == NULL || (finding->fixed_neighbours > 0 && finding->fixed_run != NULL &&
                                    strtoull(finding->fixed_run, NULL, 16) == run_hash)) {
        return;
    }
    caveat_add(survey->list, CAVEAT_CHANGED_SOFTWARE, "",
               finding->failure != NULL
                   ? "the software or the file has changed since this finding failed, and one run "
                     "shows no fix (`orrery test` searches near it)"
                   : "the software or the file has changed since this finding failed, and one run "
                     "shows no fix (use `orrery test --rate` on the faulty version)");
}

static void add_caveats_of_pass(struct verdict_list *list, const struct run_evidence *run,
                                uint64_t run_hash)
{
    struct survey survey = {list, run, run->scenario, uncovered_open(run)};
    lack_caveats_add(list, &survey.uncovered);
    add_quorum(&survey);
    weak_limits_add(list, &survey.uncovered);
    order_caveats_add(list, &survey.uncovered);
    missing_inputs_add(list, &survey.uncovered);
    untested_limits_add(list, &survey.uncovered);
    if (run->scenario->has_servers) {
        checks_plug()->add_caveats(list, &survey.uncovered);
    }

    if (!survey.uncovered.is_swept) {
        add_items(&survey, CAVEAT_FAILED_COMMAND, VERDICT_COMMAND, "status");
        add_items(&survey, CAVEAT_UNANSWERED_TRAFFIC, VERDICT_TRAFFIC, "!(start|end|sent)");
        add_waiting_clients(&survey);
        add_end(&survey);
        add_miss(&survey);
    }
    differences_add_caveats(list, &survey.uncovered);
    add_finding(&survey, run_hash);
    uncovered_close(&survey.uncovered);
}

/* ---- the classes ---- */

/* Returns whether the gap only says that something had not happened yet when the run ended. */
static bool is_about_end(enum caveat_kind kind)
{
    return kind == CAVEAT_UNSTARTED_ORDER || kind == CAVEAT_UNSTARTED_FAULT ||
           kind == CAVEAT_TIME_OF_FAILURE || kind == CAVEAT_CUT_SHORT;
}

/* Returns whether the caveat is about an order or a command that has not ended. */
static bool is_unfinished(const struct run_evidence *run, const struct verdict_result *caveat)
{
    const enum caveat_kind kind = caveat_kind_of(caveat->name);
    if (kind != CAVEAT_FAILED_ORDER && kind != CAVEAT_FAILED_COMMAND) {
        return false;
    }
    const struct scenario_part item = scenario_find(run->scenario, caveat_subject(caveat));
    return item.kind == SCENARIO_ACTION &&
           judge_item(run->judge, item.index)->ended_at == SIM_NEVER;
}

/* Returns whether the caveat is about an item that the scenario allows to end as it did (G4). */
static bool is_allowed(const struct run_evidence *run, const struct verdict_result *caveat)
{
    const enum caveat_kind kind = caveat_kind_of(caveat->name);
    const struct scenario_part item = scenario_find(run->scenario, caveat_subject(caveat));
    if (item.kind != SCENARIO_ACTION || caveat_rows[kind].class != CAVEAT_GAP) {
        return false;
    }

    const int stated = (int)run->scenario->timeline[item.index].outcome;
    bool expects_failure = stated >= STATED_FAILED;
    static const char *const tell_of_failure[] = {"outcome", "cause", "failed", "moved"};
    for (size_t i = 0; i < ARRAY_LENGTH(tell_of_failure); i++) {
        expects_failure |= run_results_expects(run, item, tell_of_failure[i]);
    }
    return (stated == STATED_ANY && kind != CAVEAT_UNSTARTED_ORDER) ||
           (kind == CAVEAT_TIME_OF_FAILURE && expects_failure);
}

/* Returns whether a harm or a gap counts as a mere remark in a run that is no plan (G2, G3). */
static bool is_excused(const struct run_evidence *run, const struct verdict_result *caveat)
{
    const struct scenario_sweep *sweep = &run->scenario->sweep;
    const enum caveat_kind kind = caveat_kind_of(caveat->name);
    if (is_allowed(run, caveat)) {
        return true;
    }
    if (run->ending == RUN_ENDS_AT_UNTIL) {
        return is_about_end(kind) || kind == CAVEAT_EARLY_END || is_unfinished(run, caveat);
    }
    if (sweep->source == NULL) {
        return false;
    }

    /* The items that wait for the fault of a sweep start only in the runs that have it. */
    const bool has_fault = judge_action_start(run->judge, sweep->item) != SIM_NEVER;
    return has_fault ? is_about_end(kind) : kind == CAVEAT_UNSTARTED_FAULT;
}

void run_caveats_weigh(struct verdict_list *list, const struct run_evidence *run)
{
    const bool is_plan = added_items_make_plan(run->scenario);
    caveats_weigh(list, run->scenario, false);
    for (uint32_t i = 0; i < list->count; i++) {
        struct verdict_result *each = &list->items[i];
        if (each->kind != VERDICT_CAVEAT) {
            continue;
        }

        const enum caveat_kind kind = caveat_kind_of(each->name);
        if (is_plan ? kind == CAVEAT_WRONG_ANSWERS : !is_excused(run, each)) {
            caveat_enforce(each, caveat_rows[kind].class);
        }
    }
}

void run_caveats_add(struct verdict_list *list, const struct run_evidence *run, uint64_t run_hash)
{
    /* No caveat is required yet, so this is the verdict of the other results. */
    const bool passes = verdict_of(list) == RUN_PASS;
    const bool is_whole =
        run->ending != RUN_ENDS_BY_SIGNAL && run->ending != RUN_ENDS_AFTER_FAILURE;
    add_overfills(list, run);
    if (passes) {
        add_caveats_of_pass(list, run, run_hash);
    } else if (is_whole && !added_items_make_plan(run->scenario)) {
        struct uncovered uncovered = uncovered_open(run);
        lack_caveats_add_harms(list, &uncovered);
        uncovered_close(&uncovered);
    }
}
