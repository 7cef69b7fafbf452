/* checks/verdict/caveats/untested_limits.c - the table of the occasions that quantities need. */
#include "checks/verdict/caveats/untested_limits.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/network/judge_gaps.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveats/empty_work.h"
#include "checks/verdict/caveats/exposure.h"
#include "language/expression/expectation_reads.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <fnmatch.h>

static bool is_zero(const struct run_evidence *run, struct scenario_part part, const char *property)
{
    const struct expression_value value = value_named(run->judge, part, property);
    return value.known && value.number == 0;
}

/* ---- occasions that no single property counts ---- */

/* Returns whether a replica is on schedule. One that is not has other caveats. */
static bool is_on_schedule(const struct run_evidence *run, struct scenario_part vm)
{
    const struct judge_replica *replica = judge_replica(run->judge, vm.index);
    const struct judge_status status = judge_replica_status(replica, 0, judge_now(run->judge));
    return replica->failover == NULL && replica->legs[0].missed == 0 &&
           status.state == REPLICA_STATE_REPLICATING;
}

/* Returns the guest of a VM, or of the VM that an order is about. */
static const struct scenario_guest *guest_of(const struct run_evidence *run,
                                             struct scenario_part part)
{
    const struct scenario *scenario = run->scenario;
    const uint32_t vm =
        part.kind == SCENARIO_VM ? part.index : item_target_vm(&scenario->timeline[part.index]);
    return vm != SIM_NONE ? &scenario->vms[vm].guest : NULL;
}

static bool has_no_ledger(const struct run_evidence *run, struct scenario_part part)
{
    const struct scenario_guest *guest = guest_of(run, part);
    return guest != NULL && guest->ledger_count == 0;
}

static bool has_no_disk_load(const struct run_evidence *run, struct scenario_part part)
{
    const struct scenario_guest *guest = guest_of(run, part);
    return guest != NULL && guest->machine == SCENARIO_MODEL && guest->ledger_count == 0 &&
           guest->io_count == 0;
}

static bool has_no_data(const struct run_evidence *run, struct scenario_part part)
{
    return empty_work_has_no_data(run->judge, part);
}

static bool reads_nothing(const struct run_evidence *run, struct scenario_part vm)
{
    return empty_work_reads_nothing(run->judge, vm);
}

static bool has_no_failover(const struct run_evidence *run, struct scenario_part vm)
{
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        if (item_target_vm(&run->scenario->timeline[i]) == vm.index &&
            value_named(run->judge, (struct scenario_part){SCENARIO_ACTION, i}, "lost").known) {
            return false;
        }
    }
    return judge_replica(run->judge, vm.index)->failover == NULL;
}

static bool has_succeeded(const struct run_evidence *run, struct scenario_part order)
{
    const struct judge_item *facts = judge_item(run->judge, order.index);
    return facts->ended_at != SIM_NEVER && facts->outcome == OUTCOME_SUCCEEDED;
}

/* When traffic ran, beside the orders and faults that can concern it. */
struct overlap {
    bool has_met;      /* Traffic of its kind ran during one of them. */
    bool has_followed; /* Traffic of its kind began after one had ended. */
    bool has_preceded; /* Traffic of its kind ended before one began. */
};

/* Returns whether the item is a fault, or an order that is not about a VM other than the traffic's. */
static bool can_disturb(const struct scenario_item *item, const struct scenario_item *traffic)
{
    if (!item_is_order(item)) {
        return item_role_of(item) == ITEM_BREAKS;
    }
    const struct scenario_part vm = {SCENARIO_VM, item_target_vm(item)};
    return vm.index == SIM_NONE || traffic->kind == SCENARIO_VIDEO ||
           item_part(traffic, "to").kind != SCENARIO_VM ||
           scenario_same_part(item_part(traffic, "to"), vm) ||
           scenario_same_part(item_part(traffic, "from"), vm);
}

/* The time from the first start to the last end of the traffic of one kind. */
struct span {
    sim_time from, until;
};

static struct span span_of(const struct run_evidence *run, const struct scenario_item *own)
{
    const struct scenario *scenario = run->scenario;
    struct span span = {SIM_NEVER, 0};
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario->timeline[i].kind == own->kind) {
            span.from = min_i64(span.from, judge_item(run->judge, i)->started_at);
            span.until = max_i64(span.until, judge_item(run->judge, i)->ended_at);
        }
    }
    return span;
}

static struct overlap overlap_of(const struct run_evidence *run, struct scenario_part traffic)
{
    const struct scenario *scenario = run->scenario;
    const struct scenario_item *own = &scenario->timeline[traffic.index];
    const struct span span = span_of(run, own);
    struct overlap overlap = {0};
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_item *change = judge_item(run->judge, i);
        if (change->started_at != SIM_NEVER && can_disturb(&scenario->timeline[i], own)) {
            overlap.has_preceded |= span.until < change->started_at;
            overlap.has_followed |=
                span.from > change->ended_at && change->ended_at > change->started_at;
            overlap.has_met |= span.until >= change->started_at && span.from <= change->ended_at;
        }
    }
    return overlap;
}

/* Returns whether all traffic of this kind ended before the order or fault. If some of it comes
 * later, the early part is a baseline. */
static bool has_ended_early(const struct run_evidence *run, struct scenario_part traffic)
{
    const struct overlap overlap = overlap_of(run, traffic);
    return overlap.has_preceded && !overlap.has_met &&
           (!overlap.has_followed || run->scenario->timeline[traffic.index].trigger == SCENARIO_AT);
}

/* Returns whether traffic with a fixed start came after all orders and faults. Traffic that waits
 * for a condition is meant to look at the time after it. */
static bool has_begun_late(const struct run_evidence *run, struct scenario_part traffic)
{
    const struct overlap overlap = overlap_of(run, traffic);
    return overlap.has_followed && !overlap.has_met &&
           run->scenario->timeline[traffic.index].trigger == SCENARIO_AT;
}

/* Returns whether the VM of the traffic stood still only after all traffic of this kind had ended. */
static bool has_missed_pause(const struct run_evidence *run, struct scenario_part traffic)
{
    const struct scenario_item *own = &run->scenario->timeline[traffic.index];
    const struct span span = span_of(run, own);
    for (const struct outage *o = judge_outages(run->judge); o != NULL; o = o->next) {
        if (scenario_same_part(item_part(own, "to"), (struct scenario_part){SCENARIO_VM, o->vm})) {
            return o->began > span.until;
        }
    }
    return false;
}

/* Returns whether the last traffic of this kind ended while its VM was down or cut off. */
static bool has_ended_in_gap(const struct run_evidence *run, struct scenario_part traffic)
{
    const struct scenario_item *own = &run->scenario->timeline[traffic.index];
    const struct judge_item *facts = judge_item(run->judge, traffic.index);
    const struct scenario_part to = item_part(own, "to");
    if (to.kind != SCENARIO_VM || facts->ended_at == SIM_NEVER ||
        facts->ended_at < span_of(run, own).until) {
        return false;
    }

    bool is_in_gap = false;
    for (const struct outage *o = judge_outages(run->judge); o != NULL; o = o->next) {
        is_in_gap |= o->vm == to.index && o->began <= facts->ended_at && o->ended > facts->ended_at;
    }

    /* A cut way concerns only the traffic whose last request got no answer. */
    const struct reachability *ways = judge_reachability(run->judge, to.index);
    for (uint32_t way = 0; way < ways->way_count && facts->ping.pending; way++) {
        const struct reachability_periods *cuts = &ways->ways[way].cuts;
        for (uint32_t i = 0; i < cuts->count; i++) {
            is_in_gap |=
                cuts->items[i].from <= facts->ended_at && cuts->items[i].until > facts->ended_at;
        }
    }
    return is_in_gap;
}

/* Returns whether more pings wait for their `timeout` than can be under way. With a short timeout,
 * the last few add little to a count that is above 0 already. */
static bool has_overdue_pings(const struct run_evidence *run, struct scenario_part ping)
{
    const struct scenario_ping *own = &run->scenario->timeline[ping.index].action.ping;
    const struct judge_item *facts = judge_item(run->judge, ping.index);
    const uint64_t under_way = facts->ping.pending + (uint64_t)(facts->latency.max / own->every_ns);
    return facts->ping.sent > facts->ping.received + facts->ping.lost + under_way &&
           (facts->ping.lost == 0 || own->timeout_ns > SIM_S);
}

/* Returns whether pings came so seldom that none was sent during an order or a fault. */
static bool is_too_sparse(const struct run_evidence *run, struct scenario_part ping)
{
    const struct scenario_item *own = &run->scenario->timeline[ping.index];
    const sim_time first = judge_item(run->judge, ping.index)->started_at;
    const sim_time every = own->action.ping.every_ns;
    bool has_change = false;
    for (uint32_t i = 0; i < run->scenario->item_count && every > SIM_S; i++) {
        const struct judge_item *change = judge_item(run->judge, i);
        if (change->started_at != SIM_NEVER && can_disturb(&run->scenario->timeline[i], own)) {
            if (change->started_at < first || change->started_at == change->ended_at ||
                (change->started_at - first) / every < (change->ended_at - first) / every) {
                return false;
            }
            has_change = true;
        }
    }
    return has_change;
}

/* Returns whether the guest of a migration had its only busier phases before or after it. */
static bool has_missed_phase(const struct run_evidence *run, struct scenario_part move)
{
    const struct scenario_guest *guest = guest_of(run, move);
    const struct judge_item *facts = judge_item(run->judge, move.index);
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
                phase->value > load->touch_per_hour && phase->start_ns < judge_now(run->judge);
        }
    }
    return has_phase;
}

/* Without writes, only a fault or an order can delay a replica. */
static bool has_nothing_to_send(const struct run_evidence *run, struct scenario_part part)
{
    const struct scenario_vm *vm = &run->scenario->vms[part.index];
    bool writes = vm->guest.machine != SCENARIO_MODEL;
    for (uint32_t i = 0; i < vm->guest.ledger_count; i++) {
        writes |= vm->disks[vm->guest.ledgers[i].disk - 1].replicate;
    }
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        writes |= vm->guest.io[i].writes_ppb > 0 && vm->disks[vm->guest.io[i].disk - 1].replicate;
    }
    return !writes && !exposure_has_changes(run->scenario);
}

/* Returns whether an undisturbed guest made less than half the requests that its `rate` asks for.
 * A request has no latency while it waits for the `depth` of its load. */
static bool has_missed_rate(const struct run_evidence *run, struct scenario_part vm)
{
    const struct scenario_guest *guest = guest_of(run, vm);
    int64_t asked = 0;
    for (uint32_t i = 0; i < guest->io_count; i++) {
        const struct scenario_io *io = &guest->io[i];
        if (io->requests_per_hour != QUANTITY_ABSENT && io->phases.count == 0) {
            asked += io->requests_per_hour / 3600 * (judge_now(run->judge) / SIM_S);
        }
    }
    return !exposure_has_changes(run->scenario) &&
           value_named(run->judge, vm, "io.done").number < asked / 2;
}

/* Returns whether a link has carried only a few frames, while another one was busy. */
static bool was_bypassed(const struct run_evidence *run, struct scenario_part link)
{
    int64_t most = 0;
    for (uint32_t i = 0; i < run->scenario->link_count; i++) {
        most = max_i64(
            most,
            value_named(run->judge, (struct scenario_part){SCENARIO_LINK, i}, "frames").number);
    }
    const struct expression_value frames = value_named(run->judge, link, "frames");
    return frames.known && frames.number < min_i64(most / 100, 100);
}

static bool has_no_demand(const struct run_evidence *run, struct scenario_part vm)
{
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        if (run->scenario->timeline[i].kind == SCENARIO_DEMAND) {
            return false;
        }
    }
    const struct scenario_guest *guest = guest_of(run, vm);
    return guest->machine == SCENARIO_MODEL && guest->demand.source == NULL &&
           guest->all_writer_count == 0 && guest->read_count == 0 && guest->trace.source == NULL;
}

static bool has_stood_still(const struct run_evidence *run, struct scenario_part vm)
{
    return value_named(run->judge, vm, "longest-pause").number > 0;
}

static bool has_never_run(const struct run_evidence *run, struct scenario_part vm)
{
    return !run->scenario->vms[vm.index].running &&
           judge_vm(run->judge, vm.index)->node == SIM_NONE;
}

/* ---- the table ---- */

enum measure {
    OF_HARM,  /* It is 0 without the occasion. */
    OF_WORK,  /* It is 0 too, and a demand for exactly 0 denies the occasion (L3). */
    OF_ORDER, /* It has any value, because an item takes time even without work. */
    SO_FAR,   /* It has any value, and a longer measurement would have met the occasion. */
    OF_NOW,   /* It is as OF_WORK, for a limit that is checked only at the end. */
    OF_ALL,   /* It is as OF_HARM, for a limit on a pattern. */
};

/* The occasion is lacking if the property `counter` is 0 and `applies` holds. Either may be NULL. */
static const struct occasion {
    const char *actions, *properties; /* Extended globs. `actions` is "" for other parts. */
    enum measure measure;
    const char *counter;
    bool (*applies)(const struct run_evidence *run, struct scenario_part part);
    const char *reason;
} occasions[] = {
    {"", "replica.@(age*|log*|missed)", SO_FAR, "replica.cycles", is_on_schedule,
     "the run ended before the first cycle"},
    {"", "replica.@(sent|errors)", SO_FAR, "replica.sent", is_on_schedule,
     "the run ended before the first cycle"},
    {"", "replica.extended.age*", SO_FAR, "replica.extended.cycles", is_on_schedule,
     "the run ended before the first cycle to the third site"},
    {"", "replica.first-copy.*", OF_WORK, "replica.first-copy.duration", NULL,
     "the first copy was done before the run"},
    {"?(fail-over)", "?(replica.)lost-records", OF_HARM, NULL, has_no_ledger,
     "the guest has no ledger"},
    {"", "replica.lost-records", OF_HARM, NULL, has_no_failover, "there was no failover"},
    {"?(fail-over)", "?(replica.)lost?(-bytes)", OF_HARM, NULL, has_no_disk_load,
     "the guest writes to no disk"},
    {"", "ledger.@(missing|damaged)", OF_HARM, "ledger.records", NULL, "no record was confirmed"},
    {"", "io.@(failed|longest-stall|latency.*)", OF_HARM, NULL, has_no_disk_load,
     "the guest uses no disk"},
    {"", "snapshots.@(merged|merge-time)", OF_WORK, "snapshots.merge-time", NULL,
     "nothing was merged"},
    {"", "@(exported|imported)", OF_WORK, NULL, NULL, "nothing was copied"},
    {"", "stolen-time", OF_HARM, "processor-time", NULL, "the guest used no processor"},
    {"", "longest-takeover", OF_WORK, "takeovers", NULL, "there was no takeover"},
    {"", "@(repair.time|repaired)", OF_WORK, "repair.time", NULL, "there was no repair"},
    {"", "@(drops|queue-max|busiest-second)", OF_HARM, "frames", NULL, "it carried no frame"},
    {"@(drain|return)", "@(longest-pause|duration|failed)", OF_ORDER, "moved", has_succeeded,
     "it had no VM to move"},
    {"@(ping|request|video)", "@(lost*|failed|reconnects|longest-*|stall*|rtt.*|latency.*)", SO_FAR,
     NULL, has_ended_early, "it ended before the order or fault"},
    {"@(ping|request|video)", "@(lost*|failed|reconnects|longest-*|stall*)", OF_ORDER, NULL,
     has_begun_late, "it began only after the order or fault had ended"},
    {"@(ping|request)", "@(lost*|failed|reconnects|longest-*)", SO_FAR, NULL, has_missed_pause,
     "it ended before its VM stood still"},
    {"@(ping|request)", "@(lost*|failed|longest-*)", SO_FAR, NULL, has_ended_in_gap,
     "it ended before its VM answered again"},
    {"ping", "lost*", SO_FAR, NULL, has_overdue_pings,
     "it ended before the `timeout` of pings that had no answer"},
    {"@(backup|move-storage|export|restore)", "duration", OF_ORDER, NULL, has_no_data,
     "the disks have no `used` data"},
    {"", "replica.@(first-copy|resync).@(duration|sent)", OF_ORDER, NULL, has_no_data,
     "the disks have no `used` data"},
    {"", "io.@(latency.*|done|read)", OF_ORDER, NULL, reads_nothing,
     "most requests found no data, and did not reach the storage"},
    {"", "replica.?(extended.)@(age*|log*|missed|sent)", OF_ORDER, NULL, has_nothing_to_send,
     "the guest writes to no replicated disk"},
    {"", "memory.short-for", OF_HARM, NULL, has_no_demand, "the guest has no `demand`"},
    {"", "paused-for", OF_NOW, NULL, has_stood_still,
     "it is read only at the end, unlike `longest-pause`"},
    {"", "io.latency.*", OF_ORDER, NULL, has_missed_rate,
     "the guest reached less than half the `rate` of its `io`"},
    {"", "@(away*|longest-pause)", OF_ALL, NULL, has_never_run, "no VM of the pattern ever ran"},
    {"ping", "lost*", OF_HARM, NULL, is_too_sparse, "no ping was sent during the order or fault"},
    {"live-migrate", "@(downtime|total-time|duration|rounds)", OF_ORDER, NULL, has_missed_phase,
     "it did not meet the busier phase of its guest"},
    {"", "@(repair.time|repaired)", OF_ORDER, NULL, has_no_data, "the disks have no `used` data"},
    {"", "snapshots.space*", OF_HARM, NULL, has_no_disk_load, "the guest writes to no disk"},
    {"delete-snapshot", "duration", OF_ORDER, NULL, has_no_disk_load,
     "the guest writes to no disk"},
    {"", "@(drops|queue-max|busiest-second)", OF_ORDER, NULL, was_bypassed,
     "the traffic took other links"},
    {0},
};

/* Returns whether the file lacks the occasion, wherever the fault of a sweep strikes. */
static bool is_lacking_in_each_run(const struct occasion *occasion)
{
    return occasion->applies == has_no_ledger || occasion->applies == has_no_disk_load ||
           occasion->applies == has_ended_early || occasion->applies == has_no_data;
}

/* Returns the occasion that this property of the part has lacked, or NULL (L1). */
static const struct occasion *find_lack(const struct run_evidence *run, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct expression_value value = judge_value(run->judge, part, property);
    if (!value.known || property->type != PROPERTY_QUANTITY) {
        return NULL;
    }

    const char *action =
        part.kind == SCENARIO_ACTION ? action_of(&run->scenario->timeline[part.index])->word : "";
    for (const struct occasion *each = occasions; each->reason != NULL; each++) {
        if ((each->measure == SO_FAR || each->measure == OF_ORDER || value.number == 0) &&
            fnmatch(each->actions, action, FNM_EXTMATCH) == 0 &&
            fnmatch(each->properties, property->name, FNM_EXTMATCH) == 0 &&
            (each->counter == NULL || is_zero(run, part, each->counter)) &&
            (each->applies == NULL || each->applies(run, part))) {
            return each;
        }
    }
    return NULL;
}

/* ---- limits ---- */

static bool share_pattern(const struct cover *first, const struct cover *second)
{
    return !first->is_named && !second->is_named && first->expectation == second->expectation &&
           first->property == second->property;
}

/* Returns whether an expectation says that the occasion does not come (L3). */
static bool is_denied(const struct covers *covers, const struct cover *limit,
                      const struct occasion *occasion)
{
    for (uint32_t i = 0; i < covers->count && occasion->counter != NULL; i++) {
        const struct cover *each = &covers->items[i];
        if (each->is_at_limit && scenario_same_part(each->part, limit->part) &&
            cover_is_about(each, occasion->counter)) {
            return true;
        }
    }
    if (occasion->measure == OF_NOW) {
        return limit->is_at_limit || limit->is_watched;
    }
    /* A VM that is named has the caveat `unstarted-vm`. */
    return occasion->measure == OF_ALL ? limit->is_named
                                       : occasion->measure == OF_WORK && limit->is_at_limit;
}

const char *untested_limit_reason(const struct uncovered *uncovered, const struct cover *cover)
{
    /* Of the lower limits, only those on the work of disks are easier to meet without an occasion. */
    if ((cover->expects && !cover_is_about(cover, "io.@(done|read)")) ||
        (cover > uncovered->covers.items && share_pattern(cover - 1, cover))) {
        return NULL;
    }
    const struct occasion *lack = find_lack(uncovered->run, cover->part, cover->property);
    if (lack == NULL || is_denied(&uncovered->covers, cover, lack) ||
        (uncovered->run->scenario->sweep.source != NULL && !is_lacking_in_each_run(lack))) {
        return NULL;
    }

    const struct cover *end = uncovered->covers.items + uncovered->covers.count;
    for (const struct cover *next = cover + 1; next < end && share_pattern(cover, next); next++) {
        if (find_lack(uncovered->run, next->part, next->property) == NULL) { /* L2 */
            return NULL;
        }
    }

    struct judge_expectation judged;
    judge_expectation(uncovered->run->judge, cover->expectation, &judged);
    return judged.held == TRUTH_TRUE ? lack->reason : NULL;
}

/* ---- figures ---- */

struct figure_survey {
    const struct run_evidence *run;
    bool is_premature;
};

static void note_read(void *context, struct scenario_part part, const struct property_row *property)
{
    struct figure_survey *survey = context;
    const struct occasion *lack = find_lack(survey->run, part, property);
    survey->is_premature |= lack != NULL && lack->measure == SO_FAR;
}

bool untested_figure_is_premature(const struct run_evidence *run, const struct expression *figure)
{
    struct figure_survey survey = {.run = run};
    expression_each_read(figure, note_read, &survey);
    return survey.is_premature;
}
