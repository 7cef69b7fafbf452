#include "checks/verdict/caveats/uncovered.h"

#include "checks/checks_plug.h"
#include "checks/judge/cluster/downtime_queries.h"
#include "checks/judge/expectations/judge_within.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_settings.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/outlook.h"
#include "checks/verdict/caveats/software_vms.h"
#include "checks/verdict/orders.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/recovery_plan.h"
#include "language/timeline/scenario_expect.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

/* The harms that a metric measures, by the lack and the gauge of its row. */
static const uint32_t harms_by_gauge[LACK_DATA + 1][GAUGE_COUNT] = {
    [LACK_RUNNING] = {[GAUGE_STATE] = VM_STILL_DOWN,
                      [GAUGE_TIME] = VM_AWAY | VM_QUICK_RESTART,
                      [GAUGE_BOOTS] = VM_QUICK_RESTART},
    [LACK_DISKS] = {[GAUGE_TIME] = VM_STALL, [GAUGE_LOSS] = VM_FAILED_REQUESTS},
    [LACK_REACHABILITY] = {[GAUGE_TIME] = VM_AWAY | VM_GAPS, [GAUGE_LOSS] = VM_AWAY | VM_GAPS},
    [LACK_WORK] = {[GAUGE_TIME] = VM_STARVED, [GAUGE_LOSS] = VM_STARVED},
    [LACK_SERVICES] = {[GAUGE_TIME] = VM_AWAY | VM_GAPS},
    [LACK_DATA] = {[GAUGE_LOSS] = VM_LOST_WRITES | VM_LOST_RECORDS},
};

/* The metrics that tell of another harm than their row does. */
static const struct {
    const char *properties;
    uint32_t harms;
} other_harms[] = {
    {"ledger.damaged", VM_DAMAGED_RECORDS},
    {"@(node|owner|moves)", VM_MISPLACED},
    {"@(io.pauses|post-copy.longest-wait)", VM_WAS_PAUSED},
    {"post-copy.@(wait-time|duration)", VM_WAS_PAUSED | VM_STARVED},
    {"processor-time", VM_STARVED},
    {"@(stalls|longest-stall|stalled-for)", VM_GAPS}, /* The buffer of a video hides an outage. */
    {"@(stopped|iscsi.*)", 0}, /* These are about the guest's own software. */
};

/* Returns a numeric property of a VM, or -1 if it has no value. */
static int64_t value_of(const struct uncovered *s, uint32_t vm, const char *property)
{
    const struct expression_value value =
        value_named(s->run->judge, (struct scenario_part){SCENARIO_VM, vm}, property);
    return value.known ? value.number : -1;
}

/* ---- which lacks are harm (U1) ---- */

/* A long wait for a page is the downtime of its migration, as a pause is. */
static uint32_t harm_of_downtime(const struct lack_interval *down)
{
    const bool is_pause =
        lack_is_pause(down) || (down->cause.reason == BY_MISSING_PAGE && !down->has_restarted);
    if (!down->has_ended && down->cause.reason != BY_PAUSE) {
        return VM_STILL_DOWN;
    }
    if (down->amount < LACK_NOTABLE_NS) {
        return down->has_restarted ? VM_QUICK_RESTART : 0;
    }
    if (!down->has_ended) {
        return VM_STILL_DOWN;
    }
    return is_pause ? VM_WAS_PAUSED : VM_WAS_DOWN;
}

uint32_t uncovered_harm_of(const struct lack_interval *lack)
{
    static const uint32_t harms[LACK_REASONS] = {
        [BY_STALL] = VM_STALL,
        [BY_FAILED_REQUESTS] = VM_FAILED_REQUESTS,
        [BY_LOST_WRITES] = VM_LOST_WRITES,
        [BY_MISSING_RECORDS] = VM_LOST_RECORDS,
        [BY_DAMAGED_RECORDS] = VM_DAMAGED_RECORDS,
    };
    if (lack->subject.kind != SUBJECT_VM) {
        return 0;
    }

    switch (lack->lack) {
    case LACK_RUNNING:
        return harm_of_downtime(lack);
    case LACK_REACHABILITY:
        return VM_GAPS;
    case LACK_WORK:
        return VM_STARVED;
    default:
        return harms[lack->cause.reason];
    }
}

static enum caveat_kind caveat_of_disks(const struct lack_interval *lack)
{
    if (lack->subject.kind == SUBJECT_VOLUME) {
        return lack->has_ended ? CAVEAT_KINDS : CAVEAT_STILL_DOWN;
    }
    if (lack->cause.reason == BY_FAILED_REQUESTS) {
        return CAVEAT_DISK_ERRORS;
    }
    if (lack->cause.reason == BY_STALL) {
        return CAVEAT_DISK_STALL;
    }
    if (!lack->has_ended) {
        return CAVEAT_LOST_STORAGE;
    }
    return lack->amount >= LACK_NOTABLE_NS ? CAVEAT_OFFLINE_STORAGE : CAVEAT_KINDS;
}

static enum caveat_kind caveat_of_data(const struct lack_interval *lack)
{
    if (lack->cause.reason == BY_SECOND_SITE) {
        return CAVEAT_SPLIT_BRAIN;
    }
    if (lack->cause.reason == BY_SECOND_INSTANCE || uncovered_harm_of(lack) != 0) {
        return CAVEAT_DATA_LOSS;
    }
    return lack->has_ended ? CAVEAT_KINDS : CAVEAT_UNPROTECTED;
}

enum caveat_kind uncovered_caveat_of(const struct lack_interval *lack)
{
    switch (lack->lack) {
    case LACK_RUNNING:
        if (lack->subject.kind == SUBJECT_VM && uncovered_harm_of(lack) != VM_STILL_DOWN) {
            return uncovered_harm_of(lack) != 0 ? CAVEAT_OUTAGE : CAVEAT_KINDS;
        }
        return lack->has_ended ? CAVEAT_KINDS : CAVEAT_STILL_DOWN;
    case LACK_DISKS:
        return caveat_of_disks(lack);
    case LACK_REACHABILITY:
        return lack->amount >= LACK_NOTABLE_NS || lack->cause.reason == BY_NO_ROUTE
                   ? CAVEAT_UNREACHABLE
                   : CAVEAT_KINDS;
    case LACK_WORK:
        return lack_is_starvation(lack) ? CAVEAT_STARVED : CAVEAT_KINDS;
    case LACK_SERVICES:
        if (!lack->has_ended) {
            return CAVEAT_STILL_DOWN;
        }
        return lack->amount >= LACK_NOTABLE_NS ? CAVEAT_OUTAGE : CAVEAT_KINDS;
    case LACK_DATA:
        return caveat_of_data(lack);
    case LACK_NONE:
        break;
    }
    return CAVEAT_KINDS;
}

/* ---- what expectations ask ---- */

bool uncovered_has_read(const struct judge *judge, const struct cover *cover,
                        const struct lack_interval *lack)
{
    const struct downtime_query query = {downtime_kind_of(cover->part, cover->property),
                                         cover->part, lack->from, lack->until};
    if (query.kind == NO_DOWNTIMES || lack->lack != LACK_RUNNING ||
        lack->subject.kind != SUBJECT_VM) {
        return false;
    }
    const sim_time read_ns = downtimes_of_vm(judge, query, lack->subject.index).longest;
    return read_ns != SIM_NEVER && lack->amount - read_ns < LACK_NOTABLE_NS;
}

/* Returns the flags of the harms that the cover's property measures. The result is 0 for a figure of
 * downtime, which covers single intervals (U9). */
static uint32_t harms_measured(const struct cover *cover)
{
    if (downtime_kind_of(cover->part, cover->property) != NO_DOWNTIMES) {
        return 0;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(other_harms); i++) {
        if (cover_is_about(cover, other_harms[i].properties)) {
            return other_harms[i].harms;
        }
    }
    return harms_by_gauge[cover->property->lack][cover->property->gauge];
}

bool uncovered_is_probe(const struct scenario_item *item)
{
    return item->kind == SCENARIO_PING || item->kind == SCENARIO_REQUEST;
}

bool uncovered_probe_has_noticed(const struct judge_item *probe)
{
    return probe->ping.lost > 0 || probe->ping.received + 1 < probe->ping.sent ||
           probe->latency.max >= LACK_NOTABLE_NS / 2;
}

bool uncovered_moves_any_vm(const struct scenario_item *item)
{
    return item->kind == SCENARIO_PATCH || scenario_action_moves_many(item->kind);
}

uint32_t uncovered_vm_of(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_ACTION) {
        const struct scenario_item *item = &scenario->timeline[part.index];
        if (!uncovered_is_probe(item)) {
            const bool is_client = item->kind == SCENARIO_WORKLOAD || item->kind == SCENARIO_EXEC;
            return item_is_order(item) && !is_client ? item_target_vm(item) : SIM_NONE;
        }
        part = item_part(item, "to");
    }
    return part.kind == SCENARIO_VM ? part.index : SIM_NONE;
}

/* Returns whether the condition of a cover was watched during the outage. A `within` stops watching
 * when it is met. If it never had to wait, it has missed an outage that outlasts its period. */
static bool has_watched_during(const struct uncovered *s, const struct cover *cover,
                               const struct lack_interval *outage)
{
    const struct scenario_expect *expect = &s->run->scenario->expect[cover->expectation];
    struct judge_expectation result;
    judge_expectation(s->run->judge, cover->expectation, &result);
    if (judge_within_never_waited(s->run->judge, cover->expectation) &&
        outage->until > result.decided_at + expect->within_ns) {
        return false;
    }
    return expect->kind != SCENARIO_EXPECT_WITHIN ||
           (outage->from <= result.decided_at &&
            outage->until >= result.decided_at - expect->within_ns);
}

/* Returns whether a cover has watched the VM's state during the outage. */
static bool has_watched(const struct uncovered *s, const struct cover *cover,
                        const struct lack_interval *outage)
{
    return cover->is_watched &&
           scenario_same_part(cover->part, run_service_part(outage->subject)) &&
           harms_measured(cover) == VM_STILL_DOWN && has_watched_during(s, cover, outage);
}

/* Returns whether the cover's expectation has failed (U10). */
static bool has_failed(const struct uncovered *s, const struct cover *cover)
{
    struct judge_expectation result;
    judge_expectation(s->run->judge, cover->expectation, &result);
    return result.held == TRUTH_FALSE;
}

/* Returns whether a cover of the part expects a harm, or has failed over it. */
static bool is_told(const struct uncovered *s, struct scenario_part part, const char *properties)
{
    for (uint32_t i = 0; i < s->covers.count; i++) {
        const struct cover *cover = &s->covers.items[i];
        if (scenario_same_part(cover->part, part) && cover_is_about(cover, properties) &&
            (cover->expects || has_failed(s, cover))) {
            return true;
        }
    }
    return false;
}

/* Returns the harms of a VM that a cover of one of its own properties is about. */
static uint32_t harms_covered(const struct uncovered *s, const struct cover *cover)
{
    const uint32_t harms = harms_measured(cover);
    if (harms == VM_STILL_DOWN) {
        const bool is_covered =
            cover->expects || cover->property->type == PROPERTY_QUANTITY || has_failed(s, cover);
        return is_covered ? VM_STILL_DOWN : 0;
    }

    /* Whoever expects a restart, or the node of a failover, expects the outage before it. That node
     * says nothing about a migration. */
    if (cover_is_about(cover, "@(node|owner)") &&
        (value_of(s, cover->part.index, "failovers") > 0 ||
         value_of(s, cover->part.index, "replica.lost") >= 0)) {
        return VM_WAS_DOWN | VM_QUICK_RESTART;
    }
    if (harms != VM_QUICK_RESTART) {
        return harms;
    }

    /* A count of one kind of boots that is 0 says nothing about a restart of another kind. */
    if (judge_value(s->run->judge, cover->part, cover->property).number == 0) {
        return 0;
    }
    return cover->expects ? VM_QUICK_RESTART | VM_WAS_DOWN : VM_QUICK_RESTART;
}

/* Returns whether the figure of an order or of traffic includes the lack of a VM (U8). */
static bool item_has_measured(const struct uncovered *s, const struct cover *cover,
                              const struct lack_interval *lack)
{
    const struct scenario_item *item = &s->run->scenario->timeline[cover->part.index];
    const struct judge_item *facts = judge_item(s->run->judge, cover->part.index);
    const uint32_t vm = lack->subject.index;
    const uint32_t harm = uncovered_harm_of(lack);
    const bool is_total = lack->cause.reason == BY_MISSING_RECORDS;
    const bool is_in_time = lack->from <= facts->ended_at && lack->until >= facts->started_at;
    if ((!is_in_time && !is_total) || (harms_measured(cover) & harm) == 0) {
        return false;
    }

    if (uncovered_is_probe(item)) {
        /* A probe that has stopped knows nothing of the end. */
        return uncovered_vm_of(s->run->scenario, cover->part) == vm &&
               uncovered_probe_has_noticed(facts) &&
               (harm != VM_STILL_DOWN || facts->ended_at == SIM_NEVER);
    }
    if (item->kind == SCENARIO_RECOVER) {
        return recovery_group_of(action_arguments(item), vm) != SIM_NONE;
    }
    return item_optional_index(item, "vm") == vm;
}

/* Returns whether a cover allows the VM's replica to be unhealthy at the end. A limit does so only
 * for a replica that works again. */
static bool allows_ailing_replica(const struct uncovered *s, struct scenario_part vm)
{
    static const char properties[] =
        "replica.?(extended.)@(health|state|age*|missed|errors|resyncs)";
    return covers_expect(&s->covers, vm, properties) ||
           (covers_have(&s->covers, vm, properties) &&
            value_is_word(s->run->judge, vm, "replica.state", "replicating") &&
            !value_is_word(s->run->judge, vm, "replica.health", "critical"));
}

/* Returns whether an expectation speaks of the storage that a VM was without. */
static bool is_lost_storage_covered(const struct uncovered *s, const struct lack_interval *lack)
{
    const struct scenario_part vm = run_service_part(lack->subject);
    const struct scenario_part place = scenario_find(s->run->scenario, lack->part);
    return is_told(s, place, "@(state|health)") || is_told(s, vm, "io.@(way|failed)") ||
           (!lack->has_ended && is_told(s, vm, "io.@(longest-stall|pauses)"));
}

/* Returns whether a lack has a cover that is none of `enum vm_harm`. */
static bool has_own_cover(const struct uncovered *s, const struct lack_interval *lack)
{
    const struct covers *covers = &s->covers;
    const struct scenario_part subject = run_service_part(lack->subject);
    if (lack_is_lost_storage(lack)) {
        return is_lost_storage_covered(s, lack);
    }

    switch (lack->cause.reason) {
    case BY_MAINTENANCE:
        return covers_expect(covers, scenario_find(s->run->scenario, lack->part), "state");
    case BY_NO_HOLDER:
        return covers_have(covers, subject, "holders") ||
               covers_measure(covers, subject,
                              MEASURE_OUTAGE(GAUGE_STATE) | MEASURE_OUTAGE(GAUGE_TIME));
    case BY_OFFLINE_VOLUME:
        return covers_have(covers, subject, "@(state|health)");
    case BY_UNFINISHED_BOOT:
    case BY_UNREADY_SERVICE:
    case BY_PAUSED_SERVICE:
        return is_told(s, subject, "ready") || covers_have(covers, subject, "services.*");
    case BY_SECOND_INSTANCE:
        return covers_have(covers, subject, "@(ledger.*|replica.lost*)");
    case BY_SECOND_SITE:
        return covers_have(covers, subject, "replica.split-for");
    case BY_CRITICAL_REPLICA:
    case BY_WARNED_REPLICA:
        return allows_ailing_replica(s, subject);
    case BY_MISSING_COPY:
        return covers_expect(covers, subject, "@(health|current-copies)");
    case BY_RETIRED_DRIVE:
        return covers_expect(covers, subject, "pool-allocated");
    default:
        return false;
    }
}

/* Returns whether a cover has measured an outage of a server that has ended. A limit on the gaps or
 * failures of a workload or a resource does, and so does a watch on the VM's `ready`. */
static bool has_measured_server(const struct uncovered *s, const struct cover *cover,
                                const struct lack_interval *lack)
{
    const bool is_outage = lack->lack == LACK_RUNNING || lack->lack == LACK_SERVICES;
    if (!is_outage || !lack->has_ended || lack->subject.kind != SUBJECT_VM ||
        !software_is_part(s->run->scenario, cover->part)) {
        return false;
    }
    if (cover->part.kind == SCENARIO_VM) {
        return cover->part.index == lack->subject.index && cover->is_watched &&
               cover_is_about(cover, "ready") && has_watched_during(s, cover, lack);
    }

    if (!property_measures(cover->property,
                           MEASURE_OUTAGE(GAUGE_TIME) | MEASURE_OUTAGE(GAUGE_LOSS)) ||
        !software_uses_vm(s->run->judge, cover->part, lack->subject.index)) {
        return false;
    }
    if (cover->part.kind == SCENARIO_RESOURCE) {
        return true;
    }
    const struct judge_item *workload = judge_item(s->run->judge, cover->part.index);
    return workload->started_at < lack->until && lack->from < workload->ended_at;
}

/* Returns whether an expectation covers the lack (U2). A state that is watched covers the outages
 * that have ended. */
static bool is_covered(const struct uncovered *s, const uint32_t *covered,
                       const struct lack_interval *lack)
{
    const uint32_t harm = uncovered_harm_of(lack);
    if (harm != 0 && (covered[lack->subject.index] & harm) != 0) {
        return true;
    }
    const bool is_past_outage = lack->lack == LACK_RUNNING && lack->has_ended;
    for (uint32_t i = 0; i < s->covers.count; i++) {
        const struct cover *cover = &s->covers.items[i];
        if (uncovered_has_read(s->run->judge, cover, lack) ||
            (is_past_outage && has_watched(s, cover, lack)) ||
            has_measured_server(s, cover, lack) ||
            (harm != 0 && cover->part.kind == SCENARIO_ACTION &&
             item_has_measured(s, cover, lack))) {
            return true;
        }
    }
    return has_own_cover(s, lack);
}

/* ---- lacks that need no cover (U5 to U7) ---- */

/* Returns whether `other`, a lack of the same subject, stands for `lack` (U6). */
static bool stands_for(const struct uncovered *s, const struct lack_interval *other,
                       const struct lack_interval *lack)
{
    const bool both_last = !other->has_ended && !lack->has_ended;
    const bool is_outage = other->lack == LACK_RUNNING && uncovered_harm_of(other) != 0;
    if (lack_is_lost_storage(lack)) {
        const bool is_met = other->cause.reason == BY_STALL && lack_overlap(other, lack) > 0;
        if (other->cause.reason == BY_FAILED_REQUESTS) {
            return true;
        }
        return lack->has_ended ? is_met : both_last && (is_met || other->lack == LACK_RUNNING);
    }

    switch (lack->cause.reason) {
    case BY_STALL: /* The VM was paused for the stall. */
        return is_outage && lack_overlap(other, lack) > 0 &&
               value_of(s, lack->subject.index, "io.pauses") > 0;
    case BY_POST_COPY: /* Most of the waiting was one wait, which is downtime. */
        return is_outage && lack_overlap(other, lack) > lack->amount / 2;
    case BY_UNFINISHED_BOOT:
    case BY_UNREADY_SERVICE:
    case BY_PAUSED_SERVICE:
        return is_outage && both_last;
    case BY_CRITICAL_REPLICA:
    case BY_WARNED_REPLICA: /* The replica was on time until its VM went down with its host. */
        return both_last && other->cause.reason == BY_HOST_OFF &&
               other->from - (lack->until - lack->amount) <=
                   judge_scenario_at(s->run->judge, other->from)
                       ->vms[lack->subject.index]
                       .replica.second.every_ns;
    case BY_MISSING_RECORDS:
        return other->cause.reason == BY_LOST_WRITES &&
               lack->amount <= value_of(s, lack->subject.index, "replica.lost-records");
    case BY_MISSING_COPY:
        return other->cause.reason == BY_OFFLINE_VOLUME && both_last;
    default:
        return false;
    }
}

static bool is_named_otherwise(const struct uncovered *s, const struct lack_record *own,
                               const struct lack_interval *lack)
{
    if (lack_is_lost_storage(lack) && lack->cause.reason == BY_OFFLINE_VOLUME && !lack->has_ended) {
        return true; /* The volume has that lack itself. */
    }
    const bool is_wait = lack->cause.reason == BY_STALL || lack->cause.reason == BY_LOSSY_LINK ||
                         (lack_is_lost_storage(lack) && lack->has_ended);
    if (is_wait && lack_time_while_up(own, lack) < LACK_NOTABLE_NS) {
        return true;
    }

    for (uint32_t i = 0; lack->lack != LACK_RUNNING && i < own->count; i++) {
        if (stands_for(s, &own->items[i], lack)) {
            return true;
        }
    }
    return false;
}

static bool is_meant(const struct uncovered *s, const struct lack_interval *lack)
{
    const uint32_t index = lack->subject.index;
    switch (lack->cause.reason) {
    case BY_SWITCHING_OFF:
        return true;
    case BY_WARNED_REPLICA: /* The ordered failover has ended the replication. */
        return value_of(s, index, "replica.lost") >= 0;
    case BY_UNREADY_SERVICE: /* Its `may-fail` says whether a service may exit and start again. */
        return lack->cause.is_just_the_fault ||
               checks_plug()->has_returned_quickly(s->run->judge, lack, lack->from);
    case BY_CUT_WAY: /* Software without clients talks to other guests, and not to the nodes. */
        return lack->cause.is_just_the_fault ||
               (lack->part == NULL && s->run->scenario->vms[index].guest.image != NULL);
    default:
        return lack->cause.is_just_the_fault;
    }
}

/* Returns whether a VM runs on without its storage. The stall or the failed requests that a report
 * tells of are mere remarks, and so cannot stand for that harm. */
static bool runs_without_storage(const struct lack_record *own, const struct lack_interval *lack)
{
    if (!lack_is_lost_storage(lack) || lack->has_ended || lack->cause.reason == BY_OFFLINE_VOLUME) {
        return false;
    }
    for (uint32_t i = 0; i < own->count; i++) {
        if (own->items[i].lack == LACK_RUNNING && !own->items[i].has_ended) {
            return false;
        }
    }
    return true;
}

static bool needs_cover(const struct uncovered *s, const struct lack_record *own,
                        const struct lack_interval *lack)
{
    const bool has_passed = lack->has_ended && lack->lack != LACK_DATA;
    return uncovered_caveat_of(lack) != CAVEAT_KINDS && !(s->is_swept && has_passed) &&
           !is_meant(s, lack) &&
           (runs_without_storage(own, lack) || !is_named_otherwise(s, own, lack));
}

bool uncovered_is_harm(const struct uncovered *uncovered, const struct lack_record *own,
                       const struct lack_interval *lack)
{
    struct lack_interval unexcused = *lack;
    unexcused.cause.is_just_the_fault = false;
    return uncovered_caveat_of(lack) != CAVEAT_KINDS && !is_meant(uncovered, &unexcused) &&
           !is_named_otherwise(uncovered, own, lack);
}

/* Returns whether the lack is a gap around an outage that needs a cover and has none. The caveat of
 * that outage stands for the gap too, unless only the gap lasts until the end. */
static bool surrounds_open_outage(const struct uncovered *s, const uint32_t *covered,
                                  const struct lack_record *own, const struct lack_interval *lack)
{
    for (uint32_t i = 0; lack->cause.reason == BY_CUT_WAY && i < own->count; i++) {
        const struct lack_interval *down = &own->items[i];
        if (down->lack == LACK_RUNNING && uncovered_harm_of(down) != VM_WAS_PAUSED &&
            down->from <= lack->until && down->until >= lack->from &&
            (lack->has_ended || !down->has_ended) && needs_cover(s, own, down) &&
            !is_covered(s, covered, down)) {
            return true;
        }
    }
    return false;
}

/* Copies the lacks of one subject that need a cover, and have none, to the open ones. */
static void find_open(struct uncovered *s, const uint32_t *covered, const struct lack_record *own)
{
    bool has_open_outage = false;
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *lack = &own->items[i];
        const uint32_t harm = uncovered_harm_of(lack);
        if (needs_cover(s, own, lack) && !surrounds_open_outage(s, covered, own, lack) &&
            (!is_covered(s, covered, lack) ||
             (harm == VM_STILL_DOWN && has_open_outage))) { /* U4 */
            lack_record_add(&s->open, *lack);
            has_open_outage |= harm == VM_WAS_DOWN;
        }
    }
}

/* ---- which open lacks are harm (U11) ---- */

/* Returns whether a failover has lost no more writes than one interval of the replica holds. */
static bool is_within_interval(const struct judge *judge, const struct lack_interval *loss)
{
    const struct judge_failover *failover = judge_replica(judge, loss->subject.index)->failover;
    while (failover->began != loss->from) {
        failover = failover->earlier;
    }

    /* The third site gets the changes from the second, and so lags by both intervals. */
    const struct scenario_replica *replica =
        &judge_scenario_at(judge, failover->cut + failover->lost_since_cut)
             ->vms[loss->subject.index]
             .replica;
    const sim_time interval_ns =
        replica->second.every_ns + (failover->to > 1 ? replica->third.every_ns : 0);
    return failover->how != REPLICA_HOW_PLANNED && failover->lacking_count == 0 &&
           failover->lost <= interval_ns;
}

static const char *subject_name(const struct uncovered *s, const struct lack_interval *lack)
{
    return scenario_part_name(s->run->scenario, run_service_part(lack->subject));
}

/* Returns whether a service is down, and the oracle `services` has failed over that (U10). */
static bool is_told_by_oracle(const struct run_evidence *run, const struct lack_interval *lack)
{
    if (lack->lack != LACK_SERVICES || run->oracles == NULL) {
        return false;
    }
    struct oracle_verdict verdict;
    oracles_verdict(run->oracles, ORACLE_SERVICES, &verdict);
    return verdict.held == TRUTH_FALSE;
}

static enum caveat_kind kind_of_open(const struct uncovered *s, const uint32_t *covered,
                                     const struct lack_interval *lack)
{
    const struct judge *judge = s->run->judge;
    const enum caveat_kind kind = uncovered_caveat_of(lack);
    if (caveat_rows[kind].class != CAVEAT_HARM ||
        caveat_is_accepted(s->run->scenario, kind, subject_name(s, lack))) {
        return kind;
    }

    if (lack->cause.reason == BY_LOST_WRITES) {
        return is_within_interval(judge, lack) ? CAVEAT_REPLICA_LOSS : kind;
    }
    if (!outlook_is_lasting(lack)) {
        return kind;
    }
    if (is_covered(s, covered, lack) || is_told_by_oracle(s->run, lack) ||
        !outlook_should_return(judge, lack)) {
        return CAVEAT_OUTAGE;
    }
    return outlook_may_end(judge, lack) ? CAVEAT_EARLY_END : kind;
}

enum caveat_kind uncovered_kind_in_record(const struct uncovered *uncovered,
                                          const struct lack_interval *lack)
{
    const struct lack_record open = lack_record_of(&uncovered->open, lack->subject);
    for (uint32_t i = 0; i < open.count; i++) {
        if (open.items[i].cause.reason == lack->cause.reason && open.items[i].from == lack->from) {
            return uncovered_kind_of(uncovered, &open.items[i]);
        }
    }
    return uncovered_caveat_of(lack);
}

bool uncovered_awaits_return(const struct uncovered *uncovered)
{
    for (uint32_t i = 0; i < uncovered->open.count; i++) {
        const struct lack_interval *lack = &uncovered->open.items[i];
        const enum caveat_kind kind = uncovered->kinds[i];
        if (outlook_is_lasting(lack) && caveat_rows[kind].class != CAVEAT_REMARK &&
            !caveat_is_accepted(uncovered->run->scenario, kind, subject_name(uncovered, lack))) {
            return true;
        }
    }
    return false;
}

/* ---- orders ---- */

/* Clears the flag of the order whose result a cover is about (U3). */
static void cover_order(const struct uncovered *s, const struct cover *cover)
{
    if (cover->part.kind != SCENARIO_ACTION) {
        return;
    }
    const struct scenario_item *item = &s->run->scenario->timeline[cover->part.index];
    const bool is_unfinished = judge_item(s->run->judge, cover->part.index)->ended_at == SIM_NEVER;
    /* To demand that no step failed says nothing of a failure for another reason. */
    const bool counts_failures =
        cover_is_about(cover, "@(failed|skipped)") &&
        judge_value(s->run->judge, cover->part, cover->property).number > 0;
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
static bool is_stay_expected(const struct uncovered *s, const uint32_t *covered, uint32_t item)
{
    const struct scenario_migrate *move = &s->run->scenario->timeline[item].action.migrate;
    return (covered[move->vm] & VM_MISPLACED) != 0 &&
           (judge_item(s->run->judge, item)->outcome != OUTCOME_REFUSED ||
            judge_vm(s->run->judge, move->vm)->node != move->to);
}

struct uncovered uncovered_open(const struct run_evidence *run)
{
    const struct scenario *scenario = run->scenario;
    struct uncovered s = {
        .run = run,
        .covers = covers_open(scenario, run->judge),
        .record = run_service_record(run->judge),
        .is_failed_order = calloc((size_t)scenario->item_count + 1, sizeof(bool)),
        .is_swept = scenario->sweep.source != NULL &&
                    judge_action_start(run->judge, scenario->sweep.item) != SIM_NEVER,
    };
    uint32_t *covered = checked_calloc((size_t)scenario->vm_count + 1, sizeof *covered);
    SIM_ASSERT(s.is_failed_order != NULL);

    for (uint32_t i = 0; i < s.covers.count; i++) {
        const struct cover *cover = &s.covers.items[i];
        if (cover->part.kind == SCENARIO_VM) {
            covered[cover->part.index] |= harms_covered(&s, cover);
        }
    }
    for (uint32_t first = 0; first < s.record.count;) {
        const struct lack_record own = lack_record_of(&s.record, s.record.items[first].subject);
        find_open(&s, covered, &own);
        first += own.count;
    }
    s.kinds = checked_calloc((size_t)s.open.count + 1, sizeof *s.kinds);
    for (uint32_t i = 0; i < s.open.count; i++) {
        s.kinds[i] = kind_of_open(&s, covered, &s.open.items[i]);
    }

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        s.is_failed_order[i] =
            order_has_failed(run->judge, i) && item->outcome < STATED_FAILED &&
            (!scenario_action_moves_one(item->kind) || !is_stay_expected(&s, covered, i));
    }
    for (uint32_t i = 0; i < s.covers.count; i++) {
        cover_order(&s, &s.covers.items[i]);
    }
    free(covered);
    return s;
}

void uncovered_close(struct uncovered *uncovered)
{
    covers_close(&uncovered->covers);
    lack_record_close(&uncovered->record);
    lack_record_close(&uncovered->open);
    free(uncovered->kinds);
    free(uncovered->is_failed_order);
}
