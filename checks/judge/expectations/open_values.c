/* checks/judge/expectations/open_values.c - applies the rules of language/finality.h to a finished run. */
#include "checks/judge/expectations/open_values.h"

#include "checks/checks_plug.h"
#include "checks/judge/cluster/downtime_queries.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "checks/judge/expectations/covers.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_snapshots.h"
#include "checks/judge/storage/judge_volumes.h"
#include "checks/judge/values.h"
#include "language/expression/expectation_reads.h"
#include "language/expression/expected_harm.h"
#include "language/hosts/scenario_clusters.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

/* These stand for "without limit", and leave room for the arithmetic of a condition. */
#define ENDLESS_COUNT    (INT64_C(1) << 32)
#define ENDLESS_QUANTITY (INT64_C(1) << 56)

static const char still_down[] = "was still down";
static const char still_paused[] = "had a pause that had not ended";

static const char *when(bool is_open, const char *why)
{
    return is_open ? why : NULL;
}

/* ---- VMs ---- */

static bool never_ran(const struct judge *judge, uint32_t vm)
{
    return judge->scenario->vms[vm].running && judge->vms[vm].node == SIM_NONE;
}

/* Returns whether an administrator has switched the VM off by an order that went as planned, or its
 * program has ended without a crash. */
static bool is_switched_off(const struct judge *judge, uint32_t vm)
{
    const struct outage *outage = judge_lasting_outage(judge, vm);
    const struct judge_pc *pc = &judge->pcs[vm];
    return outage != NULL && judge_outage_mishap(judge, outage) == SIM_NONE &&
           (outage_is_switched_off(judge, outage) ||
            (outage->cause == OUTAGE_GUEST && pc->stopped_at == outage->began &&
             pc->state_count == 0));
}

/* Returns whether the VM is down although nobody has switched it off. */
static bool is_out(const struct judge *judge, uint32_t vm)
{
    const struct outage *outage = judge_lasting_outage(judge, vm);
    if (outage == NULL) {
        return never_ran(judge, vm);
    }
    if (outage->cause == OUTAGE_PAUSE) {
        return judge->vms[vm].state != JUDGE_VM_OFF &&
               outage_length(judge, outage) >= OPEN_OUTAGE_NS;
    }
    return !is_switched_off(judge, vm);
}

static const char *why_stalled(const struct judge *judge, struct scenario_part vm)
{
    if (judge_disks_stalled(judge, vm.index) != 0) {
        return "still waited for a disk";
    }
    return when(is_out(judge, vm.index) && !scenario_expects_harm(judge->scenario, vm), still_down);
}

/* Returns whether all faults are over, and all hosts and arrays run. */
static bool has_healed(const struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    bool is_whole = true;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        is_whole &= scenario->timeline[i].kind != SCENARIO_FAULT ||
                    judge->items[i].started_at == SIM_NEVER ||
                    judge->items[i].ended_at != SIM_NEVER;
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        is_whole &= judge->nodes[i] == JUDGE_RUNNING;
    }
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        is_whole &= judge->sans[i] == JUDGE_RUNNING;
    }
    return is_whole;
}

/* Returns whether a ledger cannot be read. The simulator reads for a VM that is down, but that
 * counts only if nothing would keep the VM itself from its disk. */
static bool is_ledger_unread(const struct judge *judge, uint32_t vm)
{
    const struct scenario_guest *guest = &judge->scenario->vms[vm].guest;
    uint64_t needed = 0;
    for (uint32_t i = 0; i < guest->ledger_count; i++) {
        needed |= judge_disk_bit(guest->ledgers[i].disk);
    }
    if (needed != 0 && judge_has_half_replaced_disks(judge, vm)) {
        return true;
    }
    if (needed == 0 || !is_out(judge, vm)) {
        return (judge_disks_stalled(judge, vm) & needed) != 0;
    }

    const struct judge_disks *disks = judge_disks(judge, vm);
    return disks->whole_at != judge->now || (needed & ~disks->whole_disks) != 0 ||
           !has_healed(judge);
}

static bool is_overdue(const struct judge *judge, uint32_t vm, const struct property_row *property)
{
    const struct judge_replica *replica = judge_replica(judge, vm);
    const uint32_t leg = strstr(property->name, ".extended.") != NULL;
    return judge->now > judge_replica_overdue_at(replica, leg);
}

static bool is_resyncing(const struct judge *judge, uint32_t vm)
{
    const enum replica_state state =
        judge_replica_status(judge_replica(judge, vm), 0, judge->now).state;
    return state == REPLICA_STATE_RESYNCING || state == REPLICA_STATE_RESYNC_PAUSED;
}

/* Returns whether a merge is under way. One that waits until its VM is off is not. */
static bool is_merging(const struct judge *judge, uint32_t vm)
{
    const struct judge_snapshots *snapshots = judge_snapshots(judge, vm);
    return snapshots->merging && !(snapshots->is_put_off && judge->vms[vm].state != JUDGE_VM_OFF);
}

/* ---- clients ---- */

/* Returns whether a client got no answers when it, or the run, ended. */
static bool is_silent(const struct judge *judge, uint32_t index)
{
    const struct scenario_item *item = &judge->scenario->timeline[index];
    const struct judge_item *facts = &judge->items[index];
    if (item->kind != SCENARIO_PING && item->kind != SCENARIO_REQUEST) {
        return facts->video.ends_stalled ||
               (judge->scenario->has_servers && checks_plug()->is_workload_silent(judge, index));
    }

    const struct scenario_part to = item_part(item, "to");
    if (facts->ended_at == SIM_NEVER && to.kind == SCENARIO_VM && is_out(judge, to.index)) {
        return true;
    }

    const bool was_answered = facts->ping.received > 0;
    const sim_time heard_at = was_answered ? facts->ping.last_reply : facts->started_at;
    const sim_time silence_ns = min_i64(facts->ended_at, judge->now) - heard_at;
    if (item->kind == SCENARIO_PING) {
        /* A lossy link may take the last ping or two of any run, so three have to be missing. */
        return facts->ping.asked_at - heard_at >= 2 * item->action.ping.every_ns &&
               silence_ns > 2 * facts->latency.max &&
               (silence_ns >= OPEN_OUTAGE_NS || !has_healed(judge));
    }
    const sim_time pace_ns = max_i64(item->action.request.every_ns, item->action.request.think_ns);
    return silence_ns - pace_ns >=
           max_i64(OPEN_OUTAGE_NS, was_answered ? 2 * facts->latency.min : 0);
}

/* Returns whether a client goes on without answers from a machine that nobody has switched off. */
static bool is_losing(const struct judge *judge, uint32_t index)
{
    const struct scenario_part to = item_part(&judge->scenario->timeline[index], "to");
    return judge->items[index].ended_at == SIM_NEVER && is_silent(judge, index) &&
           (to.kind != SCENARIO_VM || !is_switched_off(judge, to.index));
}

/* ---- orders, and the migrations that guests report for a resource ---- */

static sim_time end_of(const struct judge *judge, struct scenario_part order)
{
    return order.kind == SCENARIO_ACTION ? judge->items[order.index].ended_at
                                         : checks_plug()->resource(judge, order.index).ended_at;
}

static struct result result_of_order(const struct judge *judge, struct scenario_part order)
{
    if (order.kind != SCENARIO_ACTION) {
        return result_with(checks_plug()->resource(judge, order.index).outcome, CAUSE_NONE, "");
    }

    /* A command with an exit status and a drain that left VMs behind have ended in order. */
    const struct result result = judge_result(judge, order.index);
    const struct property_row *outcome =
        property_find(property_class(judge->scenario, order), "outcome");
    const char *word = outcome != NULL ? judge_value(judge, order, outcome).word : NULL;
    const bool has_failed =
        (word != NULL && strcmp(word, outcome_words[OUTCOME_FAILED]) == 0) ||
        (judge->scenario->has_servers && checks_plug()->exit_status(judge, order.index) != 0);
    return has_failed ? result_with(OUTCOME_FAILED, result.cause, "") : result;
}

static bool has_failed(const struct judge *judge, struct scenario_part order)
{
    return end_of(judge, order) != SIM_NEVER &&
           result_of_order(judge, order).outcome != OUTCOME_SUCCEEDED;
}

/* Returns whether a fault can explain a failure of this class at that instant. */
static bool may_have_caused(const struct judge *judge, uint32_t fault, enum cause_class class,
                            sim_time at)
{
    const struct scenario_item *item = &judge->scenario->timeline[fault];
    const struct judge_item *facts = &judge->items[fault];
    if (facts->started_at > at) {
        return false;
    }
    if (class == CLASS_ROOM) {
        return facts->ended_at >= at && item->kind == SCENARIO_FAULT &&
               (item->action.fault.target == SCENARIO_FAULT_MACHINE ||
                item->action.fault.target == SCENARIO_FAULT_DISK);
    }
    return class == CLASS_FAULT || class == CLASS_DAMAGE || class == CLASS_NONE ||
           (class == CLASS_LIMIT && facts->ended_at >= at);
}

/* Returns whether the file says how much of a drain or a patch is enough, as `moved >= 19` does. */
static bool asks_for_part(const struct judge *judge, struct scenario_part order)
{
    struct covers covers = covers_open(judge->scenario, judge);
    const bool asks = covers_expect(&covers, order, "@(moved|patched)");
    covers_close(&covers);
    return asks;
}

/* Returns whether the file expects the order's failure, or has brought it about (O3). */
static bool is_failure_meant(const struct judge *judge, struct scenario_part order)
{
    const struct scenario *scenario = judge->scenario;
    const struct result result = result_of_order(judge, order);
    if (result.cause == CAUSE_CANCELLED || scenario_expects_harm(scenario, order) ||
        asks_for_part(judge, order)) {
        return true;
    }

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (item_role_of(&scenario->timeline[i]) == ITEM_BREAKS &&
            may_have_caused(judge, i, cause_rows[result.cause].class, end_of(judge, order))) {
            return true;
        }
    }
    return false;
}

/* ---- the rules ---- */

/* Returns why a known value is open, or NULL if it is final. */
static const char *why_open(const struct judge *judge, struct scenario_part part,
                            const struct property_row *property)
{
    const uint32_t index = part.index;
    switch (property->finality) {
    case FINAL_STATE:
    case FINAL_WORK:
    case FINAL_EVENTS:
        return NULL;
    case OPEN_GROWING:
        return when(property->set->since(judge, part, property) != SIM_NEVER, "had not recovered");
    case OPEN_DOWN:
        return when(judge_lasting_outage(judge, index) != NULL || never_ran(judge, index),
                    still_down);
    case OPEN_PAUSED:
        return when(judge->vms[index].still_since != SIM_NEVER || is_out(judge, index), still_down);
    case OPEN_PAUSED_UNASKED:
        return when((judge->vms[index].still_since != SIM_NEVER || is_out(judge, index)) &&
                        !scenario_expects_harm(judge->scenario, part),
                    still_down);
    case OPEN_MOVE_PAUSED:
        if (part.kind == SCENARIO_ACTION && end_of(judge, part) == SIM_NEVER) {
            return "had not ended";
        }
        return when(downtimes_of(judge, MIGRATION_PAUSES, part).lasts, still_paused);
    case OPEN_STALLED:
        return why_stalled(judge, part);
    case OPEN_UNREAD:
        return when(is_ledger_unread(judge, index), "could not read its records");
    case OPEN_SILENT:
        return when(is_silent(judge, index), "still got no answer");
    case OPEN_LOSING:
        return when(is_losing(judge, index), "still got no answer");
    case OPEN_VACANT:
        return part.kind == SCENARIO_VOLUME
                   ? when(judge_volume(judge, index)->coordinator == SIM_NONE, "had no coordinator")
                   : when(!checks_plug()->resource(judge, index).is_held, "had no holder");
    case OPEN_OVERDUE:
        return when(part.kind == SCENARIO_RESOURCE
                        ? checks_plug()->resource(judge, index).has_overdue_copy
                        : is_overdue(judge, index, property),
                    "had an overdue cycle");
    case OPEN_RESYNCING:
        return when(is_resyncing(judge, index), "was still being compared");
    case OPEN_SPLIT:
        return when(judge_replica_is_split(judge_replica(judge, index)), "still ran at two sites");
    case OPEN_MERGING:
        return when(is_merging(judge, index), "was still merging");
    case OPEN_UNREPAIRED:
        return when(judge_mirror(judge, index)->copies < judge->scenario->volumes[index]->copies,
                    "still lacked a copy");
    case OPEN_LACKING_PAGES:
        return when(judge_postcopy(judge, index) != NULL &&
                        judge_postcopy(judge, index)->missing_pages > 0 &&
                        !(judge_postcopy(judge, index)->is_lost && is_failure_meant(judge, part)),
                    "still lacked pages");
    case OPEN_UNFINISHED:
        return when(end_of(judge, part) == SIM_NEVER, "had not ended");
    case OPEN_UNSUCCESSFUL:
        return when(has_failed(judge, part) && !is_failure_meant(judge, part), "did not succeed");
    }
    return NULL;
}

/* ---- times that have no value yet (O4) ---- */

/* Returns when the time began that a property of an unfinished item will give, or SIM_NEVER. */
static sim_time start_of_time(const struct judge *judge, uint32_t index,
                              const struct property_row *property)
{
    const struct judge_migration *move = &judge->items[index].migration;
    if (property_is(property, "duration") || property_is(property, "total-time")) {
        return judge->items[index].started_at;
    }
    if (property_is(property, "end")) {
        return 0;
    }
    if ((property_is(property, "save-time") && move->step == JUDGE_SAVE) ||
        (property_is(property, "restore-time") && move->step == JUDGE_RESTORE)) {
        return move->step_at[move->step];
    }
    if (property_is(property, "hand-over-time")) {
        return move->step_at[JUDGE_DISKS];
    }

    const struct scenario_item *item = &judge->scenario->timeline[index];
    const bool awaits_vm = item->kind == SCENARIO_FAIL_OVER && property_is(property, "downtime") &&
                           !item_chooses(item, "how", "test");
    const struct outage *outage =
        awaits_vm ? judge_lasting_outage(judge, item_target_vm(item)) : NULL;
    return outage != NULL ? outage->began : SIM_NEVER;
}

/* Returns the lower bound of a time that has no value because it still runs, or else SIM_NEVER. */
static sim_time time_so_far(const struct judge *judge, struct scenario_part part,
                            const struct property_row *property)
{
    if (judge_value(judge, part, property).known) {
        return SIM_NEVER;
    }
    if (downtime_kind_of(part, property) == MIGRATION_PAUSES) {
        return downtimes_of(judge, MIGRATION_PAUSES, part).longest;
    }

    sim_time start = SIM_NEVER;
    if (part.kind == SCENARIO_ACTION && judge->items[part.index].started_at != SIM_NEVER &&
        end_of(judge, part) == SIM_NEVER) {
        start = start_of_time(judge, part.index, property);
    } else if (part.kind == SCENARIO_VM && property_is(property, "replica.first-copy.duration")) {
        const struct judge_replica *replica = judge_replica(judge, part.index);
        const struct judge_state_change *last =
            replica != NULL ? replica->legs[0].last_change : NULL;
        start = last != NULL && last->state == REPLICA_STATE_COPYING ? last->at : SIM_NEVER;
    } else if (part.kind == SCENARIO_RESOURCE) {
        const struct resource_state resource = checks_plug()->resource(judge, part.index);
        if (resource.has_migrated && property_is(property, "migration.total-time")) {
            start = resource.began_at;
        } else if (resource.has_migrated && property_is(property, "migration.downtime") &&
                   !resource.is_held) {
            start = resource.paused_at;
        }
    }
    return start != SIM_NEVER ? judge->now - start : SIM_NEVER;
}

/* ---- conditions ---- */

struct expression_value open_value_as_lower_bound(struct expression_value value,
                                                  const struct property_row *property)
{
    value.above = property->unit == QUANTITY_COUNT ? ENDLESS_COUNT : ENDLESS_QUANTITY;
    return value;
}

static struct expression_value resolve_open(void *judge,
                                            const struct expression_reference *reference)
{
    const struct expression_value value = judge_resolve(judge, reference);
    return value.known && why_open(judge, reference->part, reference->property) != NULL
               ? open_value_as_lower_bound(value, reference->property)
               : value;
}

struct survey {
    const struct judge *judge;
    struct open_value first;
    bool reads_failure;
    void (*visit)(void *context, struct scenario_part order);
    void *context;
};

static void note_open(void *context, struct scenario_part part, const struct property_row *property)
{
    struct survey *survey = context;
    if (survey->first.why == NULL && judge_value(survey->judge, part, property).known) {
        survey->first = (struct open_value){part, property, why_open(survey->judge, part, property),
                                            judge_value(survey->judge, part, property).number};
        survey->reads_failure |=
            (part.kind == SCENARIO_ACTION || property->finality == OPEN_UNSUCCESSFUL) &&
            has_failed(survey->judge, part);
        survey->reads_failure |= part.kind == SCENARIO_VM && property->finality != FINAL_STATE &&
                                 is_out(survey->judge, part.index);
    }
}

struct open_value open_value_of(const struct judge *judge, const struct expression *condition)
{
    struct survey survey = {.judge = judge};
    if (judge_evaluate_by(judge, condition, resolve_open) != judge_evaluate(judge, condition)) {
        expression_each_read(condition, note_open, &survey);
    }
    return survey.first;
}

static struct expression_value resolve_times(void *judge,
                                             const struct expression_reference *reference)
{
    const sim_time least = time_so_far(judge, reference->part, reference->property);
    if (least == SIM_NEVER) {
        return resolve_open(judge, reference);
    }
    return (struct expression_value){.known = true, .number = least, .above = ENDLESS_QUANTITY};
}

static struct expression_value resolve_durations(void *judge,
                                                 const struct expression_reference *reference)
{
    return reference->property->type == PROPERTY_INSTANT ? judge_resolve(judge, reference)
                                                         : resolve_times(judge, reference);
}

/* Returns whether a condition asks if an instant has happened, as `never: move.end` does. A lower
 * bound for the instant would make that true. */
static bool asks_for_event(const struct expression_node *node)
{
    const bool has_conditions = node->op == EXPRESSION_OR || node->op == EXPRESSION_AND ||
                                node->op == EXPRESSION_NOT || node->op == EXPRESSION_EACH ||
                                node->op == EXPRESSION_ANY || node->op == EXPRESSION_COUNT;
    const struct expression_node *const operands[] = {node->left, node->right};
    for (size_t i = 0; i < ARRAY_LENGTH(operands); i++) {
        if (operands[i] != NULL && ((has_conditions && operands[i]->type == EXPRESSION_INSTANT) ||
                                    asks_for_event(operands[i]))) {
            return true;
        }
    }
    return false;
}

static void note_longest_time(void *context, struct scenario_part part,
                              const struct property_row *property)
{
    struct survey *survey = context;
    const sim_time least = time_so_far(survey->judge, part, property);
    if (least != SIM_NEVER && least > survey->first.least) {
        survey->first = (struct open_value){part, property, "had not ended", least};
        if (property->lack == LACK_RUNNING) {
            survey->first.why = still_paused;
        } else if (part.kind == SCENARIO_VM) {
            survey->first.why = "was still being copied";
        }
    }
}

struct open_value open_value_that_decides(const struct judge *judge,
                                          const struct expression *condition, enum truth wanted)
{
    struct survey survey = {.judge = judge, .first.least = -1};
    const bool has_event =
        condition->root->type == EXPRESSION_INSTANT || asks_for_event(condition->root);
    if (judge_evaluate_by(judge, condition, has_event ? resolve_durations : resolve_times) ==
        wanted) {
        expression_each_read(condition, note_longest_time, &survey);
    }
    return survey.first;
}

bool open_value_is_growing(const struct judge *judge, struct scenario_part part,
                           const struct property_row *property)
{
    return property->finality != OPEN_UNSUCCESSFUL && judge_value(judge, part, property).known &&
           why_open(judge, part, property) != NULL;
}

bool open_values_allow_ranking(const struct judge *judge, const struct expression *figure)
{
    struct survey survey = {.judge = judge};
    expression_each_read(figure, note_open, &survey);
    return survey.first.why == NULL && !survey.reads_failure;
}

static bool is_time_of_failure(const struct judge *judge, struct scenario_part part,
                               const struct property_row *property)
{
    return property->finality == OPEN_UNSUCCESSFUL && judge_value(judge, part, property).known &&
           has_failed(judge, part);
}

static struct expression_value resolve_successes(void *judge,
                                                 const struct expression_reference *reference)
{
    const struct expression_value value = judge_resolve(judge, reference);
    return is_time_of_failure(judge, reference->part, reference->property)
               ? open_value_as_lower_bound(value, reference->property)
               : value;
}

static void visit_failure(void *context, struct scenario_part part,
                          const struct property_row *property)
{
    const struct survey *survey = context;
    if (is_time_of_failure(survey->judge, part, property)) {
        survey->visit(survey->context, part);
    }
}

void open_values_each_failure(const struct judge *judge, const struct expression *condition,
                              void (*visit)(void *context, struct scenario_part order),
                              void *context)
{
    struct survey survey = {.judge = judge, .visit = visit, .context = context};
    if (judge_evaluate_by(judge, condition, resolve_successes) == TRUTH_UNKNOWN) {
        expression_each_read(condition, visit_failure, &survey);
    }
}
