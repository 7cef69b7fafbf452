/* checks/verdict/caveats/limit_occasions.c - finds limits that hold only because their subject never
 * happened, or not while it was measured (Q1 of limit_questions.h).
 *
 * For example, a limit on a volume's `repair.time` tests nothing in a run without a repair. Neither
 * does a limit on a ping that ended before the fault began. */
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveats/limit_questions.h"
#include "language/expression/expectation_reads.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_expect.h"
#include "language/vms/scenario_resources.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* ---- work that was not done ---- */

/* Returns whether a replica is on schedule. A replica that is late has other caveats. */
static bool is_on_schedule(const struct limit *limit)
{
    if (limit->cover.part.kind == SCENARIO_RESOURCE) {
        return false; /* Without a cycle, its replica is not judged at all. */
    }
    const struct judge_replica *replica = judge_replica(limit->judge, limit->vm);
    const struct judge_status status = judge_replica_status(replica, 0, judge_now(limit->judge));
    return replica->failover == NULL && replica->legs[0].missed == 0 &&
           status.state == REPLICA_STATE_REPLICATING;
}

static bool is_zero(const struct limit *limit)
{
    return limit->value == 0;
}

/* Returns whether an amount of work is 0, although the limit allows more. */
static bool is_undone(const struct limit *limit)
{
    return limit->value == 0 && !limit->cover.is_at_limit;
}

static bool is_successful_drain(const struct limit *limit)
{
    const struct judge_item *facts = judge_item(limit->judge, limit->cover.part.index);
    return scenario_action_moves_many(limit->item->kind) && facts->ended_at != SIM_NEVER &&
           facts->outcome == OUTCOME_SUCCEEDED;
}

/* Returns whether a resource's loss is compared with that of its workload, as in `writes.lost ==
 * db.replica.lost-records`. That tests the workload even without a failover. */
static bool is_compared_with_workload(const struct limit *limit)
{
    const struct scenario_part workload = {
        SCENARIO_ACTION, limit->scenario->resources[limit->cover.part.index].replica.workload};
    return limit->cover.expectation < limit->scenario->expect_count &&
           expectation_reads(&limit->scenario->expect[limit->cover.expectation], workload, "lost");
}

static bool has_no_failover(const struct limit *limit)
{
    if (limit->cover.part.kind == SCENARIO_RESOURCE) {
        return !value_named(limit->judge, limit->cover.part, "replica.lost").known &&
               !is_compared_with_workload(limit);
    }
    for (uint32_t i = 0; i < limit->scenario->item_count; i++) {
        if (item_target_vm(&limit->scenario->timeline[i]) == limit->vm &&
            value_named(limit->judge, (struct scenario_part){SCENARIO_ACTION, i}, "lost").known) {
            return false;
        }
    }
    return limit->value == 0 && judge_replica(limit->judge, limit->vm)->failover == NULL;
}

/* Returns whether a link has carried only a few frames, while another link was busy. */
static bool was_bypassed(const struct limit *limit)
{
    int64_t most = 0;
    for (uint32_t i = 0; i < limit->scenario->link_count; i++) {
        const struct scenario_part link = {SCENARIO_LINK, i};
        most = max_i64(most, value_named(limit->judge, link, "frames").number);
    }
    const struct expression_value frames = value_named(limit->judge, limit->cover.part, "frames");
    return frames.known && frames.number < min_i64(most / 100, 100);
}

/* Returns whether the guest of a live migration had its only busier phases before or after it. */
static bool has_missed_phase(const struct limit *limit)
{
    if (limit->item == NULL || limit->item->kind != SCENARIO_MIGRATE) {
        return false;
    }

    const struct scenario_guest *guest = &limit->scenario->vms[limit->vm].guest;
    const struct judge_item *facts = judge_item(limit->judge, limit->cover.part.index);
    bool has_phase = false;
    for (uint32_t writer = 0; writer < guest->all_writer_count; writer++) {
        const struct scenario_load *load = &guest->all_writers[writer];
        for (uint32_t i = 0; i < load->phases.decided.count; i++) {
            const struct timed_phase *phase = &load->phases.decided.items[i];
            if (phase->period_ns > 0 || (phase->start_ns < facts->ended_at &&
                                         facts->started_at - phase->start_ns < phase->length_ns)) {
                return false;
            }
            has_phase |=
                phase->value > load->touch_per_hour && phase->start_ns < judge_now(limit->judge);
        }
    }
    return has_phase;
}

/* Returns whether the VM was denied work before a restart, which set the guest's counters to 0. */
static bool has_forgotten_lost_work(const struct limit *limit)
{
    const struct lack_record own = limit_lacks(limit);
    sim_time first_end = SIM_NEVER;
    for (uint32_t i = 0; i < own.count; i++) {
        if (own.items[i].lack == LACK_WORK && own.items[i].amount >= LACK_NOTABLE_NS) {
            first_end = min_i64(first_end, own.items[i].until);
        } else if (own.items[i].has_restarted && first_end <= own.items[i].until) {
            return true;
        }
    }
    return false;
}

/* The kinds of work that a run may have left undone. A limit on one of `properties` is untested, for
 * `reason`, if `applies` returns true and the part's property `counter` is 0. A row without a counter
 * needs only `applies`. */
static const struct work {
    const char *properties, *counter;
    bool (*applies)(const struct limit *limit);
    const char *reason;
} works[] = {
    {"replica.@(age*|log*|missed)", "replica.cycles", is_on_schedule,
     "the run ended before the first cycle"},
    {"replica.@(sent|errors)", "replica.sent", is_on_schedule,
     "the run ended before the first cycle"},
    {"replica.extended.age*", "replica.extended.cycles", is_on_schedule,
     "the run ended before the first cycle to the third site"},
    {"replica.first-copy.*", "replica.first-copy.duration", is_undone,
     "the first copy was done before the run"},
    {"replica.lost-records", NULL, has_no_failover, "there was no failover"},
    {"ledger.@(missing|damaged)", "ledger.records", is_zero, "no record was confirmed"},
    {"snapshots.@(merged|merge-time)", "snapshots.merge-time", is_undone, "nothing was merged"},
    {"@(exported|imported)", NULL, is_undone, "nothing was copied"},
    {"stolen-time", "processor-time", is_zero, "the guest used no processor"},
    {"stolen-time", NULL, has_forgotten_lost_work,
     "the VM lost time before a restart, which reset the figure"},
    {"longest-takeover", "takeovers", is_undone, "there was no takeover"},
    {"@(repair.time|repaired)", "repair.time", is_undone, "there was no repair"},
    {"@(drops|queue-max|busiest-second)", "frames", is_zero, "it carried no frame"},
    {"@(drops|queue-max|busiest-second)", NULL, was_bypassed, "the traffic took other links"},
    {"@(longest-pause|duration|failed)", "moved", is_successful_drain, "it had no VM to move"},
    {"@(downtime|total-time|duration|rounds)", NULL, has_missed_phase,
     "it did not meet the busier phase of its guest"},
};

static bool has_counted_nothing(const struct limit *limit, const char *property)
{
    const struct scenario_part part = limit->cover.part;
    const struct property_row *row = property_find(property_class(limit->scenario, part), property);
    if (row == NULL) {
        return false;
    }
    const struct expression_value count = judge_value(limit->judge, part, row);
    return count.known && count.number == 0;
}

/* Returns the work that the limit is about and that was not done, or NULL. */
static const struct work *find_undone_work(const struct limit *limit)
{
    for (const struct work *each = works; each < works + ARRAY_LENGTH(works); each++) {
        if (cover_is_about(&limit->cover, each->properties) &&
            (each->counter == NULL || has_counted_nothing(limit, each->counter)) &&
            each->applies(limit)) {
            return each;
        }
    }
    return NULL;
}

bool limit_is_meant_idle(const struct limit *limit)
{
    struct limit with_room = *limit;
    with_room.cover.is_at_limit = false;
    const struct work *work = find_undone_work(&with_room);
    if (work == NULL || !work->applies(limit)) {
        return work != NULL;
    }

    const struct covers *covers = &limit->uncovered->covers;
    for (uint32_t i = 0; i < covers->count && work->counter != NULL; i++) {
        const struct cover *each = &covers->items[i];
        if (each->is_at_limit && scenario_same_part(each->part, limit->cover.part) &&
            cover_is_about(each, work->counter)) {
            return true;
        }
    }
    return false;
}

/* ---- traffic that ran at another time ---- */

struct traffic_span limit_traffic_span(const struct limit *limit)
{
    struct traffic_span span = {.from = SIM_NEVER, .until = 0};
    for (uint32_t i = 0; i < limit->scenario->item_count; i++) {
        if (limit->scenario->timeline[i].kind == limit->item->kind) {
            span.from = min_i64(span.from, judge_item(limit->judge, i)->started_at);
            span.until = max_i64(span.until, judge_item(limit->judge, i)->ended_at);
        }
    }
    return span;
}

/* Returns whether the item is a fault, or an order that is not about a VM other than the traffic's. */
static bool can_disturb(const struct scenario_item *item, const struct limit *traffic)
{
    if (!item_is_order(item)) {
        return item_role_of(item) == ITEM_BREAKS;
    }
    const struct scenario_part vm = {SCENARIO_VM, item_target_vm(item)};
    return vm.index == SIM_NONE || traffic->vm == SIM_NONE || traffic->vm == vm.index ||
           scenario_same_part(item_part(traffic->item, "from"), vm);
}

/* Returns whether the traffic is a slow ping, and the fault or order lay between two of its pings. */
static bool lies_between_pings(const struct limit *traffic, const struct judge_item *change)
{
    if (traffic->item->kind != SCENARIO_PING) {
        return false;
    }
    const sim_time first = judge_item(traffic->judge, traffic->cover.part.index)->started_at;
    const sim_time every_ns = traffic->item->action.ping.every_ns;
    return every_ns > SIM_S && change->started_at >= first &&
           change->started_at < change->ended_at &&
           (change->started_at - first) / every_ns == (change->ended_at - first) / every_ns;
}

/* How many faults and orders could disturb some traffic, by when they happened. */
struct timing {
    uint32_t all, before, during, after, between_pings;
};

static struct timing timing_of(const struct limit *traffic)
{
    const struct traffic_span span = limit_traffic_span(traffic);
    struct timing changes = {0};
    for (uint32_t i = 0; i < traffic->scenario->item_count; i++) {
        const struct judge_item *each = judge_item(traffic->judge, i);
        if (each->started_at != SIM_NEVER &&
            can_disturb(&traffic->scenario->timeline[i], traffic)) {
            changes.all++;
            changes.before += each->ended_at < span.from && each->ended_at > each->started_at;
            changes.during += each->started_at <= span.until && each->ended_at >= span.from;
            changes.after += each->started_at > span.until;
            changes.between_pings += lies_between_pings(traffic, each);
        }
    }
    return changes;
}

/* Compares the time of some traffic with the faults and orders. Traffic that waits for a condition
 * is meant to look at the time after that condition. */
static struct limit_doubt doubt_about_timing(const struct limit *traffic)
{
    const struct timing changes = timing_of(traffic);
    const bool has_fixed_start = traffic->item->trigger == SCENARIO_AT;
    const enum gauge gauge = traffic->cover.property->gauge;
    if (changes.during == 0 && changes.after > 0 && (changes.before == 0 || has_fixed_start)) {
        return (struct limit_doubt){.reason = "it ended before the order or fault",
                                    .is_premature = true,
                                    .is_in_each_run = true};
    }
    if (changes.during == 0 && changes.before > 0 && has_fixed_start && gauge != GAUGE_LATENCY) {
        return (struct limit_doubt){.reason = "it began only after the order or fault had ended"};
    }
    if (changes.all > 0 && changes.between_pings == changes.all && gauge == GAUGE_LOSS &&
        traffic->value == 0) {
        return (struct limit_doubt){.reason = "no ping was sent during the order or fault"};
    }
    return (struct limit_doubt){0};
}

/* ---- the answer ---- */

/* Returns whether a pattern limits the downtime of a VM that never ran. A VM that a limit names has
 * the caveat `unstarted-vm` instead. */
static bool matches_unstarted_vm(const struct limit *limit)
{
    return limit->cover.part.kind == SCENARIO_VM && !limit->cover.is_named &&
           property_measures(limit->cover.property, MEASURE(LACK_RUNNING, GAUGE_TIME)) &&
           !limit->scenario->vms[limit->vm].running &&
           judge_vm(limit->judge, limit->vm)->node == SIM_NONE;
}

struct limit_doubt limit_lacks_occasion(const struct limit *limit)
{
    if (limit->item != NULL && limit->cover.property->lack == LACK_REACHABILITY) {
        return doubt_about_timing(limit);
    }
    if (matches_unstarted_vm(limit)) {
        return (struct limit_doubt){.reason = "no VM of the pattern ever ran"};
    }

    const struct work *work = find_undone_work(limit);
    if (work == NULL) {
        return (struct limit_doubt){0};
    }
    return (struct limit_doubt){.reason = work->reason,
                                .is_premature = work->applies == is_on_schedule};
}
