/* checks/judge/judge_error_bounds.c - the error bound of each property in a scaled run. */
#include "base/min_max.h"
#include "checks/judge/judge_backups.h"
#include "checks/judge/judge_disks.h"
#include "checks/judge/judge_mirrors.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/judge_replica.h"
#include "checks/judge/values.h"
#include "language/action.h"
#include "language/item.h"
#include "language/scale/scale.h"
#include "language/scale/scale_uncertainties.h"
#include "language/scenario_places.h"
#include "language/scenario_vms.h"

#include <fnmatch.h>
#include <stdlib.h>

/* For a longer outage, the error bound of a stall is the tighter one. */
#define LONG_OUTAGE_NS (20 * SIM_S)
#define MEDIAN_PPM     500000
/* Three standard errors of the median's rank in one sample. They shrink with the square root of
 * the number of samples. */
#define MEDIAN_RANK_ERROR_PPM (3 * MEDIAN_PPM)
/* The rule of three: if no sample has failed, the expected number of failed samples is below 3
 * with 95% confidence. */
#define UNSEEN_FAILURES_MAX 3
/* A failover within this many cycle durations of a cut may lose that cut in only one of the scaled
 * and the full-size run. More is safer, but gives more losses the bound of a whole interval. */
#define NEAR_CUT_CYCLES 4
/* A latency counts as saturated if more than one in this many samples met a saturated resource. */
#define SATURATED_ONE_IN 4

/* Maps property names to kinds of figure. The first matching pattern applies; if none matches,
 * the property's unit decides. */
static const struct {
    const char *pattern;
    enum scale_figure figure;
} figure_patterns[] = {
    {"memory", FIGURE_EXACT},
    {"disk-size", FIGURE_EXACT},
    {"io.longest-stall", FIGURE_STALL},
    {"io.latency.p50", FIGURE_MEDIAN},
    {"io.latency.*", FIGURE_NO_ESTIMATE},
    {"io.done", FIGURE_REQUESTS},
    {"ledger.records", FIGURE_REQUESTS},
    {"replica.first-copy.duration", FIGURE_COPY},
    {"replica.resync.duration", FIGURE_CYCLE},
    {"replica.latency.*", FIGURE_CYCLE},
    {"replica.*age*", FIGURE_COPY},
    {"replica.lost", FIGURE_COPY},
    {"snapshots.merge-time", FIGURE_COPY},
    {"repair.time", FIGURE_COPY},
    {"longest-takeover", FIGURE_STALL},
    {"storage.hold-time", FIGURE_STALL},
    {"*downtime", FIGURE_DOWNTIME},
    {"paused-for", FIGURE_DOWNTIME},
    {"longest-pause", FIGURE_DOWNTIME},
    {"longest-gap", FIGURE_DOWNTIME},
    {"rtt.*", FIGURE_DOWNTIME},
    {"latency.*", FIGURE_DOWNTIME},
    {"away*", FIGURE_DOWNTIME},
    {"*rounds", FIGURE_ROUNDS},
    {"*pages*", FIGURE_PAGES},
    {"bytes-*", FIGURE_MEMORY_BYTES},
    {"size", FIGURE_SPACE},
    {"free", FIGURE_SPACE},
    {"snapshots.space*", FIGURE_SPACE},
    {"pool-allocated", FIGURE_NO_ESTIMATE},
    {"*.storage", FIGURE_NO_ESTIMATE},
    {"*.cluster", FIGURE_NO_ESTIMATE},
    {"frames", FIGURE_NO_ESTIMATE},
    {"drops", FIGURE_NO_ESTIMATE},
    {"queue-max", FIGURE_NO_ESTIMATE},
    {"busiest-second", FIGURE_NO_ESTIMATE},
    {"retransmissions", FIGURE_NO_ESTIMATE},
    {"growth-waits", FIGURE_NO_ESTIMATE},
};
/* Counts for which a scaled run can only determine whether they are 0. */
static const char *const sampled_counts[] = {"io.failed", "hits", "*lost-records", "ledger.missing",
                                             "ledger.damaged"};

static bool name_matches(const struct property_row *property, const char *pattern)
{
    return fnmatch(pattern, property->name, 0) == 0;
}

static bool is_sampled_count(const struct property_row *property)
{
    for (size_t i = 0; i < sizeof sampled_counts / sizeof *sampled_counts; i++) {
        if (name_matches(property, sampled_counts[i])) {
            return true;
        }
    }
    return false;
}

/* Returns the class of figures whose error bound applies to the property, chosen by its name or
 * else by its type and unit. */
static enum scale_figure figure_of(const struct property_row *property)
{
    for (size_t i = 0; i < sizeof figure_patterns / sizeof *figure_patterns; i++) {
        if (name_matches(property, figure_patterns[i].pattern)) {
            return figure_patterns[i].figure;
        }
    }
    if (property->type == PROPERTY_INSTANT || property->unit == QUANTITY_TIME) {
        return FIGURE_MIGRATION;
    }
    if (property->unit == QUANTITY_SIZE) {
        return FIGURE_DISK_BYTES;
    }
    return property->unit == QUANTITY_COUNT ? FIGURE_EXACT : FIGURE_RATE;
}

static bool has_repair_begun(const struct judge *judge)
{
    for (uint32_t i = 0; i < judge->scenario->volume_count; i++) {
        const struct judge_mirror *mirror = judge_mirror(judge, i);
        if (mirror->repaired_bytes > 0 || mirror->left_bytes > 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether a duration of `ns` may include a storage copy or a mirror repair. */
bool judge_may_include_copy(const struct judge *judge, sim_time ns)
{
    return (judge->margins.copies || has_repair_begun(judge)) && ns > SCALE_COPY_NS_MIN;
}

/* Returns whether the item is a drain or a patch during a backup, for which it may have to wait. */
static bool may_wait_for_backup(const struct judge *judge, uint32_t item)
{
    const struct scenario_item *items = judge->scenario->timeline;
    const char *how = NULL;
    if (items[item].kind != SCENARIO_DRAIN && items[item].kind != SCENARIO_PATCH) {
        return false;
    }
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        if (items[i].kind == SCENARIO_BACKUP &&
            judge_action_start(judge, i) < judge_action_end(judge, item, &how) &&
            judge_action_start(judge, item) < judge_action_end(judge, i, &how)) {
            return true;
        }
    }
    return false;
}

/* Returns whether a property whose value is `ns` may include a storage copy. The duration of an
 * action depends only on its own copies and those that it waits for. */
static bool includes_copy(const struct judge *judge, struct scenario_part part,
                          const struct property_row *property, int64_t ns)
{
    if (part.kind == SCENARIO_ACTION && property->type != PROPERTY_INSTANT) {
        const struct scenario_item *item = &judge->scenario->timeline[part.index];
        if (figure_of(property) == FIGURE_MIGRATION && may_wait_for_backup(judge, part.index)) {
            return true;
        }
        return scale_item_copies(judge->scenario, item) &&
               (item->kind != SCENARIO_MIGRATE || !property_is(property, "downtime"));
    }
    return judge_may_include_copy(judge, ns);
}

/* Returns the integer square root, but at least 1. */
static int64_t integer_sqrt(uint64_t count)
{
    uint64_t root = 1;
    while ((root + 1) * (root + 1) <= count) {
        root++;
    }
    return (int64_t)root;
}

/* Returns the error bound of a VM's median I/O latency, or EXPRESSION_NO_ESTIMATE. The rank of
 * the true median is taken to be within three standard errors of the rank of the sample median. */
static int64_t median_error(const struct judge *judge, struct scenario_part vm,
                            const struct property_row *property, int64_t value)
{
    const struct judge_disks *disks = judge_disks(judge, vm.index);
    const int64_t rank_error_ppm = MEDIAN_RANK_ERROR_PPM / integer_sqrt(disks->latency.count);
    int64_t error = 0;
    if (judge_is_saturated(judge, vm, property) || rank_error_ppm > MEDIAN_PPM) {
        return EXPRESSION_NO_ESTIMATE;
    }
    for (int64_t side = -1; side <= 1; side += 2) {
        struct property_row rank = *property;
        rank.percentile_ppm = (uint32_t)(MEDIAN_PPM + (side * (rank_error_ppm - 1)));
        const int64_t deviation = llabs(judge_value(judge, vm, &rank).number - value);
        error = max_i64(error, deviation);
    }
    return error;
}

/* Returns whether the part is a VM whose last failover was planned. Such a VM is off during the
 * last replication cycle. */
static bool had_planned_failover(const struct judge *judge, struct scenario_part part)
{
    const struct judge_replica *replica =
        part.kind == SCENARIO_VM ? judge_replica(judge, part.index) : NULL;
    return replica != NULL && replica->failover != NULL &&
           replica->failover->how == REPLICA_HOW_PLANNED;
}

/* Returns the index of the VM that the part is, or that the part names as an action. Otherwise
 * returns SIM_NONE. */
static uint32_t vm_of(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_ACTION) {
        return item_optional_index(&scenario->timeline[part.index], "vm");
    }
    return part.kind == SCENARIO_VM ? part.index : SIM_NONE;
}

/* Returns whether the property measures the loss of a failover that may have lost writes
 * although it lost no sampled write. */
static bool is_hidden_loss(const struct judge *judge, struct scenario_part part,
                           const struct property_row *property)
{
    const uint32_t vm = vm_of(judge->scenario, part);
    const struct judge_replica *replica = vm != SIM_NONE ? judge_replica(judge, vm) : NULL;
    if (replica == NULL || replica->failover == NULL || !replica->failover->may_hide_loss) {
        return false;
    }
    if (property_is(property, "replica.lost")) {
        return replica->failover->lost_bytes == 0;
    }
    return (name_matches(property, "*lost-records") || property_is(property, "ledger.missing")) &&
           replica->lost_records == 0 && judge->scenario->vms[vm].guest.ledger_count > 0;
}

/* Returns whether the property depends on which drives of a pool hold the data. */
static bool depends_on_slabs(struct scenario_part part, const struct property_row *property)
{
    return name_matches(property, "repair*") ||
           ((part.kind == SCENARIO_LINK || part.kind == SCENARIO_NETWORK) &&
            property_is(property, "bytes"));
}

/* Returns the error that results from having few samples, or EXPRESSION_NO_ESTIMATE. It is added
 * to the error bound of the property's figure. */
static int64_t sampling_error(const struct judge *judge, struct scenario_part part,
                              const struct property_row *property, int64_t value)
{
    if (is_hidden_loss(judge, part, property)) {
        return value > 0 ? value : EXPRESSION_NO_ESTIMATE;
    }
    if (is_sampled_count(property)) {
        if (value > 0) {
            return value - 1; /* The exact count is at least 1. */
        }
        return judge->margins.has_request_faults ? UNSEEN_FAILURES_MAX * scale_of(judge->scenario)
                                                 : 0;
    }
    if (part.kind != SCENARIO_VM) {
        return judge->margins.has_large_slabs && depends_on_slabs(part, property)
                   ? EXPRESSION_NO_ESTIMATE
                   : 0;
    }
    const struct judge_disks *disks = judge_disks(judge, part.index);
    if (property_is(property, "io.read") || property_is(property, "io.written")) {
        /* The split into reads and writes is random, so its error shrinks with more samples. */
        const int64_t total_bytes = (int64_t)(disks->read_bytes + disks->written_bytes);
        return 2 * total_bytes / integer_sqrt(disks->latency.count);
    }
    if (property_is(property, "ledger.records")) { /* Records are written in batches. */
        const struct scenario_guest *guest = &judge->scenario->vms[part.index].guest;
        int64_t records = 0;
        for (uint32_t i = 0; i < guest->ledger_count; i++) {
            records += guest->ledgers[i].batch * scale_of(judge->scenario);
        }
        return 2 * records; /* One batch is written at the start, at any scale. */
    }
    if (property_is(property, "io.done") && disks->saturated > 0) {
        /* The error is doubled with mirrors, whose reads and writes differ widely. */
        const int64_t factor = scenario_has_mirrors(judge->scenario) ? 2 : 1;
        return factor * value / integer_sqrt(disks->latency.count);
    }
    return figure_of(property) == FIGURE_MEDIAN ? median_error(judge, part, property, value) : 0;
}

/* Returns whether a pause of the VM would affect the property. */
static bool is_affected_by_pauses(const struct property_row *property)
{
    return name_matches(property, "io.*") || property_is(property, "state") ||
           (figure_of(property) == FIGURE_DOWNTIME && !property_is(property, "downtime"));
}

static bool measures_merge(const struct scenario *scenario, struct scenario_part part,
                           const struct property_row *property)
{
    if (part.kind != SCENARIO_ACTION) {
        return property_is(property, "snapshots.merge-time");
    }
    return scenario->timeline[part.index].kind == SCENARIO_DELETE_SNAPSHOT &&
           (property_is(property, "duration") || property_is(property, "end"));
}

/* Returns whether the property depends on which node wins the volumes of an array that all nodes
 * had lost. */
static bool is_decided_by_race(const struct scenario *scenario, const struct property_row *property)
{
    return (name_matches(property, "coordinat*") || name_matches(property, "*takeover*")) &&
           scale_may_lose_an_array(scenario);
}

static int64_t vm_property_value(const struct judge *judge, struct scenario_part vm,
                                 const char *name)
{
    return judge_value(judge, vm, property_find(PROPERTY_CLASS(SCENARIO_VM), name)).number;
}

/* Returns the error that the VM's uncertainties add to a measured stall, or
 * EXPRESSION_NO_ESTIMATE. */
static int64_t stall_error_ns(const struct judge *judge, struct scenario_part vm,
                              sim_time measured_ns)
{
    const struct scale_vm_uncertainty uncertainty = scale_vm_uncertainty(judge->scenario, vm.index);
    const sim_time stall_bound_ns = judge->margins.by_figure[FIGURE_STALL].absolute;
    sim_time missed_ns = measured_ns < stall_bound_ns ? uncertainty.missed_ns : 0;
    if (vm_property_value(judge, vm, "away") > stall_bound_ns) {
        missed_ns = max_i64(missed_ns, scale_longest_freeze_ns(judge->scenario));
    }
    if (uncertainty.stall_ns == SIM_NEVER || missed_ns == SIM_NEVER) {
        return EXPRESSION_NO_ESTIMATE;
    }
    return max_i64(uncertainty.stall_ns, missed_ns - measured_ns) +
           min_i64(measured_ns, uncertainty.unnoticed_ns);
}

/* Returns whether the property is a result of an order that may end differently at full size. */
static bool is_uncertain_outcome(const struct scenario *scenario, struct scenario_part part,
                                 const struct property_row *property)
{
    return part.kind == SCENARIO_ACTION && !property_is(property, "start") &&
           scale_order_is_uncertain(scenario, &scenario->timeline[part.index]);
}

/* Returns whether the property is a duration to which UNCERTAINTY_SCAN applies. */
static bool measures_uncertain_scan(const struct judge *judge, uint32_t vm,
                                    const struct property_row *property)
{
    return (judge->margins.uncertainties & UNCERTAINTY_SCAN) != 0 &&
           name_matches(property, "replica.*.duration") &&
           (scale_vm_uncertainty(judge->scenario, vm).causes & UNCERTAINTY_SCAN) != 0;
}

/* Returns whether the property depends on when the place of a VM's growing disk fills up. */
static bool depends_on_free_space(const struct judge *judge, struct scenario_part part,
                                  const struct property_row *property)
{
    return (judge->margins.uncertainties & UNCERTAINTY_SPACE) != 0 && part.kind == SCENARIO_VM &&
           is_affected_by_pauses(property) &&
           scale_vm_may_run_out_of_space(judge->scenario, part.index);
}

/* Returns the error that the scenario's uncertainties add, or EXPRESSION_NO_ESTIMATE. */
static int64_t uncertainty_error(const struct judge *judge, struct scenario_part part,
                                 const struct property_row *property, int64_t value)
{
    const uint32_t vm = vm_of(judge->scenario, part);
    if (is_decided_by_race(judge->scenario, property) ||
        is_uncertain_outcome(judge->scenario, part, property)) {
        return EXPRESSION_NO_ESTIMATE;
    }
    if (value > 0 && measures_uncertain_scan(judge, vm, property)) {
        return EXPRESSION_NO_ESTIMATE;
    }
    if (vm != SIM_NONE && value > 0 && measures_merge(judge->scenario, part, property)) {
        const sim_time ns = scale_merge_error_ns(judge->scenario, vm, value);
        return ns != SIM_NEVER ? ns : EXPRESSION_NO_ESTIMATE;
    }
    if ((judge->margins.uncertainties & UNCERTAINTY_REPAIR) != 0 &&
        name_matches(property, "repair*")) {
        return EXPRESSION_NO_ESTIMATE;
    }
    if (part.kind == SCENARIO_ACTION &&
        judge->scenario->timeline[part.index].kind == SCENARIO_BACKUP &&
        (property_is(property, "copied") || property_is(property, "duration"))) {
        /* A block that metadata or a test request has changed counts N times, like a sample's. */
        return value / 100 * judge_backup_written_percent(judge, part.index);
    }
    if (depends_on_free_space(judge, part, property)) {
        return EXPRESSION_NO_ESTIMATE;
    }
    if (part.kind == SCENARIO_VM && figure_of(property) == FIGURE_STALL) {
        return stall_error_ns(judge, part, value);
    }
    if (judge->margins.migrates && value > 0 && figure_of(property) == FIGURE_DOWNTIME) {
        return scale_flush_error_ns(judge->scenario, vm);
    }
    if (judge->margins.uncertainties != 0 && part.kind == SCENARIO_VM &&
        property_is(property, "io.failed") &&
        scale_vm_uncertainty(judge->scenario, part.index).may_time_out) {
        return EXPRESSION_NO_ESTIMATE;
    }
    return 0;
}

static bool is_replica_action(const struct scenario *scenario, struct scenario_part part)
{
    return part.kind == SCENARIO_ACTION &&
           (action_of(&scenario->timeline[part.index])->traits & ACTION_OF_REPLICA) != 0;
}

/* Returns the figure whose error bound applies to a duration or downtime. It depends on what the
 * time was spent waiting for. */
static enum scale_figure figure_of_time(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property, sim_time ns)
{
    const bool is_outage = part.kind == SCENARIO_VM && is_affected_by_pauses(property);
    if (is_outage && had_planned_failover(judge, part)) {
        return FIGURE_CYCLE;
    }
    if (includes_copy(judge, part, property, ns)) {
        return is_replica_action(judge->scenario, part) ? FIGURE_CYCLE : FIGURE_COPY;
    }
    if (is_outage && vm_property_value(judge, part, "io.pauses") > 0) {
        return FIGURE_OUTAGE;
    }
    /* A long outage is determined by timers, which start when a request or a heartbeat meets the
     * fault. */
    if (is_outage && !judge->margins.migrates && ns > LONG_OUTAGE_NS) {
        return FIGURE_STALL;
    }
    return figure_of(property);
}

/* Returns whether the VM has had exactly one failover, and that was to its first replica site. */
static bool has_failed_over_once(const struct judge_replica *replica)
{
    return replica->failover != NULL && replica->failover->earlier == NULL &&
           replica->failover->to == 1;
}

/* Returns the error bound for the time span that a failover lost. A failover loses everything
 * after the last cut that arrived, and cuts are made on schedule, so the error is either a whole
 * interval or very small. Returns 0 for other properties, and if the replica may lag further. */
static sim_time loss_bound_ns(const struct judge *judge, struct scenario_part part,
                              const struct property_row *property)
{
    const bool is_loss = property_is(property, "replica.lost") || property_is(property, "lost");
    const uint32_t vm = is_loss ? vm_of(judge->scenario, part) : SIM_NONE;
    const struct judge_replica *replica = vm != SIM_NONE ? judge_replica(judge, vm) : NULL;
    if (replica == NULL || !has_failed_over_once(replica) || !replica->failover->may_hide_loss ||
        replica->legs[0].cycles == 0) {
        return 0;
    }
    const sim_time every_ns = replica->sites[1].every_ns;
    const sim_time lost_ns = replica->failover->lost;
    const sim_time cycle_ns = replica->legs[0].latency_max;
    const sim_time stall_bound_ns = judge->margins.by_figure[FIGURE_STALL].absolute;
    if (2 * cycle_ns > every_ns) {
        return 0; /* With cycles of over half an interval, the replica may lag further. */
    }
    const bool is_far_from_cuts =
        lost_ns > (NEAR_CUT_CYCLES * cycle_ns) + stall_bound_ns && lost_ns <= every_ns;
    return is_far_from_cuts ? stall_bound_ns : every_ns;
}

/* Returns the figure's error bound, widened for a total in a run whose end depends on a copy. */
static struct scale_error_bound figure_bound(const struct judge *judge, struct scenario_part part,
                                             enum scale_figure figure)
{
    struct scale_error_bound bound = judge->margins.by_figure[figure];
    const bool is_sum =
        part.kind != SCENARIO_ACTION &&
        (figure == FIGURE_REQUESTS || figure == FIGURE_PAGES || figure == FIGURE_DISK_BYTES);
    if (is_sum && judge->scenario->end.kind != SCENARIO_END_AT &&
        judge_may_include_copy(judge, judge->now)) {
        /* The sum grows until the copy ends, so add the relative error of the copy's duration. */
        bound.percent += scale_error_bound_at(judge->margins.by_figure[FIGURE_COPY], judge->now) /
                         (judge->now / 100);
    }
    return bound;
}

static bool can_estimate(const struct judge *judge, enum scale_figure figure)
{
    if (judge->margins.has_unbounded_transfers) {
        return figure == FIGURE_EXACT || figure == FIGURE_STALL || figure == FIGURE_OUTAGE;
    }
    return figure != FIGURE_NO_ESTIMATE;
}

struct expression_value judge_estimate(void *context, const struct expression_reference *reference)
{
    const struct judge *judge = context;
    const struct property_row *property = reference->property;
    struct expression_value value = judge_resolve(context, reference);
    if (scale_of(judge->scenario) == 1 || !value.known) {
        return value;
    }
    value.margin = uncertainty_error(judge, reference->part, property, value.number);
    if (value.margin == EXPRESSION_NO_ESTIMATE ||
        (property->type != PROPERTY_QUANTITY && property->type != PROPERTY_INSTANT)) {
        return value;
    }
    if (value.number > 0 && property_is(property, "io.failed")) {
        /* At scale N each failure stands for up to N failures, so use the middle of that range. */
        value.number = (value.number * scale_of(judge->scenario) / 2) + 1;
    }
    enum scale_figure figure = figure_of(property);
    const bool is_transfer = figure == FIGURE_MIGRATION || figure == FIGURE_DOWNTIME;
    if (is_transfer && value.number == 0) {
        return value; /* The migration or downtime has not happened. */
    }
    if (is_transfer) {
        figure = figure_of_time(judge, reference->part, property, value.number);
    } else if (figure == FIGURE_STALL && value.number > judge->margins.by_figure[figure].absolute) {
        figure = FIGURE_OUTAGE;
    }
    const sim_time loss_error_ns = loss_bound_ns(judge, reference->part, property);
    const struct scale_error_bound bound = loss_error_ns > 0
                                               ? (struct scale_error_bound){0, loss_error_ns}
                                               : figure_bound(judge, reference->part, figure);
    const int64_t error = sampling_error(judge, reference->part, property, value.number);
    if (!can_estimate(judge, figure) || error == EXPRESSION_NO_ESTIMATE) {
        value.margin = EXPRESSION_NO_ESTIMATE;
    } else {
        value.margin += scale_error_bound_at(bound, llabs(value.number)) + error;
    }
    return value;
}

bool judge_is_saturated(const struct judge *judge, struct scenario_part part,
                        const struct property_row *property)
{
    if (part.kind != SCENARIO_VM || !name_matches(property, "io.latency.*")) {
        return false;
    }
    const struct judge_disks *disks = judge_disks(judge, part.index);
    return SATURATED_ONE_IN * disks->saturated > disks->latency.count;
}
