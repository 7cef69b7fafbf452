/* checks/verdict/caveats/limit_premises.c - finds limits that hold only because the scenario left
 * something out, or by luck (Q3 of limit_questions.h).
 *
 *  - Without a load or data, as in the backup of empty disks, the true figure is unknown, and the limit
 *    is untested.
 *  - Without a wait, such as a VM's `boot-time`, without a working set, or with a failure just after a
 *    replication cycle, the figure can be too low. This file computes its worst case.
 *
 * The worst case has a boot of one minute for a VM and of four for a node, the waits of the newest
 * Windows Server for a cluster without `version`, a wait for one backup of each moved VM if the scenario
 * has no time of day, the upper end of the range of a migration without a working set, and the moment
 * just before a replica's next cycle. limit_data.c has the worst case of disks without `used`. */
#include "checks/judge/cluster/downtime_queries.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/estimates/migration_range.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_settings.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveats/empty_work.h"
#include "checks/verdict/caveats/exposure.h"
#include "checks/verdict/caveats/limit_questions.h"
#include "checks/verdict/caveats/missing_inputs.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/backup_jobs.h"
#include "language/time_of_day.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"
#include "sim/basics.h"

#include <stdlib.h>

/* The boot that is tried for a VM without a `boot-time`. The importers guess the same time. */
#define USUAL_BOOT_NS SIM_MINUTE
/* The boot that is tried for a node that was reset, and has no `boot-time`. */
#define USUAL_NODE_BOOT_NS (4 * SIM_MINUTE)
/* How long Windows Server 2019 and later need to notice a silent node, and how long they then wait for
 * it (language/hosts/version_table.c). No other product waits longer. */
#define PRODUCT_DETECTION_NS (21 * SIM_S)
#define PRODUCT_ISOLATION_NS (4 * SIM_MINUTE)

/* ---- loads and data that the file left out ---- */

bool limit_has_no_disk_load(const struct limit *limit)
{
    const struct scenario_guest *guest = &limit->scenario->vms[limit->vm].guest;
    return guest->machine == SCENARIO_MODEL && guest->ledger_count == 0 && guest->io_count == 0;
}

static bool writes_to_replica(const struct scenario_vm *vm)
{
    bool writes = vm->guest.machine != SCENARIO_MODEL;
    for (uint32_t i = 0; i < vm->guest.ledger_count; i++) {
        writes |= vm->disks[vm->guest.ledgers[i].disk - 1].replicate;
    }
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        writes |= vm->guest.io[i].writes_ppb > 0 && vm->disks[vm->guest.io[i].disk - 1].replicate;
    }
    return writes;
}

/* Returns whether the guest made less than half the requests that its `rate` asks for. A request has
 * no latency while it waits for the `depth` of its load. */
static bool has_missed_rate(const struct limit *limit)
{
    const struct scenario_guest *guest = &limit->scenario->vms[limit->vm].guest;
    int64_t asked = 0;
    for (uint32_t i = 0; i < guest->io_count; i++) {
        const struct scenario_io *io = &guest->io[i];
        if (io->requests_per_hour != QUANTITY_ABSENT && io->phases.count == 0) {
            asked += io->requests_per_hour / 3600 * (judge_now(limit->judge) / SIM_S);
        }
    }
    return value_named(limit->judge, limit->cover.part, "io.done").number < asked / 2;
}

static bool has_no_demand(const struct limit *limit)
{
    for (uint32_t i = 0; i < limit->scenario->item_count; i++) {
        if (limit->scenario->timeline[i].kind == SCENARIO_DEMAND) {
            return false;
        }
    }
    const struct scenario_guest *guest = &limit->scenario->vms[limit->vm].guest;
    return guest->machine == SCENARIO_MODEL && guest->demand.source == NULL &&
           guest->all_writer_count == 0 && guest->read_count == 0 && guest->trace.source == NULL;
}

static bool is_duration_of(const struct limit *limit, uint32_t kind)
{
    return limit->item != NULL && limit->item->kind == kind &&
           cover_is_about(&limit->cover, "duration");
}

struct limit_doubt limit_lacks_load(const struct limit *limit)
{
    const struct cover *cover = &limit->cover;
    const bool depends_on_writes = is_duration_of(limit, SCENARIO_DELETE_SNAPSHOT) ||
                                   (cover_is_about(cover, "snapshots.space*") && limit->value == 0);
    struct limit_doubt doubt = {0};
    if (limit_depends_on_data(limit) && empty_work_has_no_data(limit->judge, cover->part)) {
        doubt.reason = "the disks have no `used` data";
        doubt.is_in_each_run = true;
    } else if (depends_on_writes && limit_has_no_disk_load(limit)) {
        doubt.reason = "the guest writes to no disk";
        doubt.is_in_each_run = true;
    } else if (cover_is_about(cover, "io.@(latency.*|done|read)") &&
               empty_work_reads_nothing(limit->judge, cover->part)) {
        doubt.reason = "most requests found no data, and did not reach the storage";
    } else if (cover_is_about(cover, "io.latency.*") && has_missed_rate(limit) &&
               !exposure_has_changes(limit->scenario)) {
        doubt.reason = "the guest reached less than half the `rate` of its `io`";
    } else if (cover_is_about(cover, "replica.?(extended.)@(age*|log*|missed|sent)") &&
               limit->vm != SIM_NONE && !writes_to_replica(&limit->scenario->vms[limit->vm]) &&
               !exposure_has_changes(limit->scenario)) {
        doubt.reason = "the guest writes to no replicated disk";
    } else if (cover_is_about(cover, "memory.short-for") && limit->value == 0 &&
               has_no_demand(limit)) {
        doubt.reason = "the guest has no `demand`";
    }
    return doubt;
}

/* ---- boots and waits that took no time ---- */

static bool is_lost_pings(const struct limit *limit)
{
    return limit->item != NULL && limit->item->kind == SCENARIO_PING &&
           limit->cover.property->gauge == GAUGE_LOSS;
}

static bool is_time_of_order(const struct limit *limit)
{
    return limit->item != NULL && item_is_order(limit->item) &&
           cover_is_about(&limit->cover, "@(duration|total-time)");
}

/* Returns whether the figure includes this outage. An order that names no VM, such as a drain, waits
 * only for the VMs that it moves. */
static bool includes_outage(const struct limit *limit, const struct lack_interval *outage)
{
    const struct property_row *property = limit->cover.property;
    if (downtime_kind_of(limit->cover.part, property) != NO_DOWNTIMES) {
        return uncovered_has_read(limit->judge, &limit->cover, outage);
    }
    if (limit->item == NULL) {
        return true; /* A watched state sees each outage. */
    }
    if (limit->vm == SIM_NONE && outage->cause.reason != BY_PAUSE) {
        return false;
    }
    const struct judge_item *facts = judge_item(limit->judge, limit->cover.part.index);
    return outage->until >= facts->started_at && outage->until <= facts->ended_at;
}

/* Returns how much longer an outage that ended by a boot could have been, and names the input. */
typedef sim_time outage_growth(const struct limit *limit, const struct lack_interval *outage,
                               struct missing_inputs *blamed);

static bool is_about_outages(const struct limit *limit)
{
    const struct property_row *property = limit->cover.property;
    const bool is_downtime = property->lack == LACK_RUNNING && property->unit == QUANTITY_TIME &&
                             (property->gauge != GAUGE_STATE || limit->cover.is_watched);
    const bool is_gap = property_measures(property, MEASURE(LACK_REACHABILITY, GAUGE_TIME));
    return limit_awaits_recovery(limit) ||
           (limit_has_figure(limit) &&
            (is_lost_pings(limit) || is_downtime || is_gap || is_time_of_order(limit)));
}

/* Returns whether the limit has timed this outage. A `within` times the one that ended when it was met. */
static bool has_timed(const struct limit *limit, const struct lack_interval *outage)
{
    if (!limit_awaits_recovery(limit)) {
        return includes_outage(limit, outage);
    }
    struct judge_expectation judged;
    judge_expectation(limit->judge, limit->cover.expectation, &judged);
    return llabs(outage->until - judged.decided_at) <= LACK_NOTABLE_NS;
}

/* Returns by how much the figure would grow if each of its outages that ended by a boot did. */
static int64_t with_longer_outages(const struct limit *limit, outage_growth *growth_of,
                                   struct missing_inputs *blamed)
{
    if (!is_about_outages(limit)) {
        return 0;
    }

    const bool is_about_all =
        limit->vm == SIM_NONE && limit->item != NULL && uncovered_moves_any_vm(limit->item);
    const struct lack_record lacks = is_about_all ? limit->uncovered->record : limit_lacks(limit);
    sim_time sum_ns = 0;
    sim_time most_ns = 0;
    sim_time longest_ns = 0;
    for (uint32_t i = 0; i < lacks.count; i++) {
        const struct lack_interval *each = &lacks.items[i];
        const sim_time added_ns =
            each->has_restarted && has_timed(limit, each) ? growth_of(limit, each, blamed) : 0;
        sum_ns += added_ns;
        most_ns = max_i64(most_ns, added_ns);
        longest_ns = max_i64(longest_ns, added_ns > 0 ? each->amount + added_ns : 0);
    }

    const bool is_total = cover_is_about(&limit->cover, "@(away-total|lost)");
    const sim_time added_ns = is_total ? sum_ns : most_ns;
    if (is_lost_pings(limit)) {
        return added_ns / limit->item->action.ping.every_ns;
    }
    return is_total || is_time_of_order(limit) ? added_ns : max_i64(longest_ns - limit->value, 0);
}

static sim_time boot_of_vm(const struct limit *limit, const struct lack_interval *outage,
                           struct missing_inputs *blamed)
{
    const struct scenario_vm *vm = &limit->scenario->vms[outage->subject.index];
    if (!run_service_lacks_boot_time(vm)) {
        return 0;
    }

    struct report_text clause = {0};
    report_add(&clause, "%s booted in no time, because it has no `boot-time`", vm->label.shown);
    missing_inputs_take(
        blamed,
        (struct missing_input){.key = INPUT_BOOT_TIME, .part = run_service_part(outage->subject)},
        clause.bytes);
    return USUAL_BOOT_NS;
}

/* After a crash, the scenario says when the node is back. After a reset only its `boot-time` does. */
static sim_time boot_of_node(const struct limit *limit, const struct lack_interval *outage,
                             struct missing_inputs *blamed)
{
    if (outage->cause.reason != BY_WATCHDOG || outage->outage->to != outage->node) {
        return 0;
    }
    const struct scenario_node *node = &limit->scenario->nodes[outage->node];
    if (node->boot_ns > 0 || yaml_tree_get(node->source, "boot-time") != NULL) {
        return 0;
    }

    struct report_text clause = {0};
    report_add(&clause, "%s was back at once after its reset, because it has no `boot-time`",
               node->label.shown);
    missing_inputs_take(
        blamed,
        (struct missing_input){.key = INPUT_BOOT_TIME, .part = {SCENARIO_NODE, outage->node}},
        clause.bytes);
    return USUAL_NODE_BOOT_NS;
}

/* A wait that the scenario has written would be the same in a product. */
static sim_time waits_of_product(const struct limit *limit, const struct lack_interval *outage,
                                 struct missing_inputs *blamed)
{
    const struct scenario_vm *vm = &limit->scenario->vms[outage->subject.index];
    const enum outage_cause cause = outage->outage->cause;
    const bool follows_silence =
        cause == OUTAGE_HOST_OFF || cause == OUTAGE_HOST_FROZEN || cause == OUTAGE_LEASE;
    if (vm->cluster == SIM_NONE || !follows_silence || outage->outage->to == outage->node ||
        limit->scenario->nodes[outage->outage->to].cluster != vm->cluster) {
        return 0;
    }
    const struct scenario_cluster *cluster = &limit->scenario->clusters[vm->cluster];
    if (cluster->version != SCENARIO_VERSION_NONE ||
        yaml_tree_get(cluster->source, "version") != NULL) {
        return 0;
    }

    sim_time added_ns = 0;
    if (yaml_tree_get(cluster->source, "heartbeat") == NULL) {
        added_ns += max_i64(PRODUCT_DETECTION_NS - cluster_detection_ns(cluster), 0);
    }
    if (yaml_tree_get(cluster->source, "isolation") == NULL &&
        yaml_tree_get(vm->failover.source, "isolation") == NULL) {
        added_ns += PRODUCT_ISOLATION_NS;
    }

    struct report_text clause = {0};
    report_add(&clause, "%s has no `version`, so it failed %s over sooner than a product would",
               cluster->label.shown, vm->label.shown);
    missing_inputs_take(
        added_ns > 0 ? blamed : NULL,
        (struct missing_input){.key = INPUT_VERSION, .part = {SCENARIO_CLUSTER, vm->cluster}},
        clause.bytes);
    return added_ns;
}

int64_t limit_with_boots(const struct limit *limit, struct missing_inputs *blamed)
{
    return with_longer_outages(limit, boot_of_vm, blamed);
}

int64_t limit_with_node_boots(const struct limit *limit, struct missing_inputs *blamed)
{
    return with_longer_outages(limit, boot_of_node, blamed);
}

int64_t limit_with_product(const struct limit *limit, struct missing_inputs *blamed)
{
    return with_longer_outages(limit, waits_of_product, blamed);
}

/* ---- backup jobs that cannot start ---- */

/* Returns whether the order has moved the VM, by the pauses in the record. */
static bool has_moved(const struct limit *order, uint32_t vm)
{
    const struct lack_record own =
        lack_record_of(&order->uncovered->record, (struct lack_subject){SUBJECT_VM, vm});
    for (uint32_t i = 0; i < own.count; i++) {
        if (own.items[i].cause.reason == BY_PAUSE && includes_outage(order, &own.items[i])) {
            return order->vm == vm || uncovered_moves_any_vm(order->item);
        }
    }
    return false;
}

/* An order would take longer if each VM that it moved had first been locked by its backup jobs. */
int64_t limit_with_backup_jobs(const struct limit *limit, struct missing_inputs *blamed)
{
    const struct scenario *scenario = limit->scenario;
    sim_time added_ns = 0;
    if (time_of_day_is_set(scenario) || !is_time_of_order(limit)) {
        return 0;
    }

    for (uint32_t cluster = 0; cluster < scenario->cluster_count; cluster++) {
        for (uint32_t i = 0; i < scenario->clusters[cluster].backup_job_count; i++) {
            const struct scenario_backup_job *job = &scenario->clusters[cluster].backup_jobs[i];
            for (uint32_t k = 0; k < job->vms.count; k++) {
                if (has_moved(limit, job->vms.items[k])) {
                    added_ns += job->vm_ns;
                }
            }
        }
    }
    missing_inputs_take(
        added_ns > 0 ? blamed : NULL,
        (struct missing_input){.key = INPUT_WINDOW_START, .part = {SCENARIO_NO_PART, 0}},
        "no backup job ran, because the scenario has no `window-start`");
    return added_ns;
}

/* ---- working sets that the file left open ---- */

/* Returns whether the limit's figure includes the time or the pause of this migration. */
static bool includes_migration(const struct limit *limit, uint32_t index)
{
    const struct scenario_item *move = &limit->scenario->timeline[index];
    if (limit->item == NULL) {
        return move->action.migrate.vm == limit->vm;
    }
    if (!uncovered_is_probe(limit->item)) {
        return move == limit->item || (move->of_drain && move->drain == limit->cover.part.index);
    }
    const struct judge_item *probe = judge_item(limit->judge, limit->cover.part.index);
    const sim_time paused_at = judge_migration(limit->judge, index)->paused_at;
    return move->action.migrate.vm == limit->vm && paused_at >= probe->started_at &&
           paused_at <= probe->ended_at;
}

/* Returns the figure as it would be if one migration were at the upper end of its range. */
static int64_t at_end_of_range(const struct limit *limit, const struct judge_migration *move,
                               const struct migration_range *range)
{
    if (is_time_of_order(limit)) {
        return range->may_never_end
                   ? MISSING_INPUT_ENDLESS
                   : limit->value + range->time.most - (move->ended_at - move->started);
    }

    const sim_time added_ns = range->downtime.most - (move->resumed_at - move->paused_at);
    if (is_lost_pings(limit)) {
        return limit->value + (added_ns / limit->item->action.ping.every_ns);
    }
    return cover_is_about(&limit->cover, "away-total") ? limit->value + added_ns
                                                       : range->downtime.most;
}

/* Names the keys that leave the range of a migration open. */
static void blame_range(const struct limit *limit, uint32_t vm, const struct migration_range *range,
                        struct missing_inputs *blamed)
{
    char figure[REPORT_FIGURE_BYTES];
    struct report_text effect = {0};
    if (!is_time_of_order(limit)) {
        report_add(&effect, "downtime may reach %s", report_time(range->downtime.most, figure));
    } else if (range->may_never_end) {
        report_add(&effect, "migration may never end");
    } else {
        report_add(&effect, "migration may take %s", report_time(range->time.most, figure));
    }

    for (enum input_key key = INPUT_WORKING_SET; key <= INPUT_SPREAD; key++) {
        if (key == INPUT_WORKING_SET ? range->is_set_open : range->is_spread_open) {
            struct report_text clause = {0};
            report_add(&clause, "%s has no `dirty.%s`, so its %s",
                       limit->scenario->vms[vm].label.shown, input_key_words[key], effect.bytes);
            missing_inputs_take(blamed,
                                (struct missing_input){.key = key, .part = {SCENARIO_VM, vm}},
                                clause.bytes);
        }
    }
}

/* The figure is tried with the worst working set that fits a guest's dirty rate. */
int64_t limit_with_working_sets(const struct limit *limit, struct missing_inputs *blamed)
{
    const struct property_row *property = limit->cover.property;
    const bool is_pause = downtime_kind_of(limit->cover.part, property) != NO_DOWNTIMES ||
                          (property_measures(property, MEASURE(LACK_REACHABILITY, GAUGE_TIME)) &&
                           limit->item != NULL) ||
                          (cover_is_about(&limit->cover, "paused-for") && limit->cover.is_watched);
    if (!limit_has_figure(limit) ||
        (!is_pause && !is_lost_pings(limit) && !is_time_of_order(limit))) {
        return 0;
    }

    int64_t growth = 0;
    const struct judge_items moves = judge_items_of(limit->judge, SCENARIO_MIGRATE);
    for (uint32_t i = 0; i < moves.count; i++) {
        const uint32_t item = moves.items[i];
        const struct judge_migration *move = judge_migration(limit->judge, item);
        if (!includes_migration(limit, item) || !move->completed ||
            !migration_has_range(limit->judge, item)) {
            continue;
        }

        const struct migration_range range = migration_range_of(limit->judge, item);
        const int64_t own = at_end_of_range(limit, move, &range) - limit->value;
        if (own > 0) {
            blame_range(limit, limit->scenario->timeline[item].action.migrate.vm, &range, blamed);
        }
        growth = max_i64(growth, own);
    }
    return growth;
}

/* ---- lucky moments ---- */

/* Returns the failover that a limit is about, or NULL. */
static const struct judge_failover *failover_of(const struct limit *limit,
                                                const struct judge_replica *replica)
{
    return limit->item != NULL ? judge_failover(limit->judge, limit->cover.part.index)
                               : replica->failover;
}

/* Returns the replica's interval when the figure was taken: at the last lost write, or else at the
 * end. */
static sim_time interval_of(const struct limit *limit, const struct judge_replica *replica)
{
    const struct judge_failover *failover =
        cover_is_about(&limit->cover, "replica.age") ? NULL : failover_of(limit, replica);
    const sim_time at = failover != NULL ? failover->cut + failover->lost_since_cut : SIM_NEVER;
    return judge_scenario_at(limit->judge, at)->vms[limit->vm].replica.second.every_ns;
}

/* Returns how far into the cycle of its replica a figure was taken, or SIM_NEVER if the figure does
 * not depend on that. A planned failover first sends all writes. */
static sim_time time_in_cycle(const struct limit *limit, const struct judge_replica *replica)
{
    if (cover_is_about(&limit->cover, "replica.age")) {
        return limit->cover.is_watched ? SIM_NEVER : limit->value;
    }
    if (!property_measures(limit->cover.property, MEASURE(LACK_DATA, GAUGE_LOSS)) ||
        cover_is_about(&limit->cover, "ledger.damaged") ||
        !writes_to_replica(&limit->scenario->vms[limit->vm])) {
        return SIM_NEVER;
    }

    const struct judge_failover *failover = failover_of(limit, replica);
    const bool takes_last_cycle = failover != NULL && (failover->how == REPLICA_HOW_UNPLANNED ||
                                                       failover->how == REPLICA_HOW_TEST);
    return takes_last_cycle ? failover->lost : SIM_NEVER;
}

/* Returns whether the timeline orders a cycle of the VM's replica, and so chooses the moment. */
static bool has_ordered_cycle(const struct limit *limit)
{
    for (uint32_t i = 0; i < limit->scenario->item_count; i++) {
        const struct scenario_item *item = &limit->scenario->timeline[i];
        if (item->kind == SCENARIO_REPLICATE && item_target_vm(item) == limit->vm &&
            item_chooses(item, "do", "now")) {
            return true;
        }
    }
    return false;
}

struct worst_case limit_without_luck(const struct limit *limit)
{
    struct worst_case worst = {.value = limit->value};
    const struct judge_replica *replica =
        limit->vm != SIM_NONE ? judge_replica(limit->judge, limit->vm) : NULL;
    if (replica == NULL) {
        return worst;
    }
    const struct scenario_vm *vm = &limit->scenario->vms[limit->vm];
    const sim_time elapsed_ns = time_in_cycle(limit, replica);
    const sim_time every_ns = elapsed_ns != SIM_NEVER ? interval_of(limit, replica) : 0;
    if (elapsed_ns >= every_ns || has_ordered_cycle(limit)) {
        return worst;
    }

    if (limit->cover.property->unit == QUANTITY_TIME) {
        worst.value = every_ns - 1; /* The next cycle begins one instant later. */
    } else {
        /* Records and bytes are taken to be written at an even pace. */
        const int64_t percent = every_ns / (max_i64(elapsed_ns, SIM_S) / 100);
        worst.value = max_i64(limit->value * percent / 100, limit->value + 1);
    }
    char figure[REPORT_FIGURE_BYTES];
    report_add(&worst.reason, "at another moment the replica of %s is up to %s old",
               vm->label.shown, report_time(every_ns, figure));
    return worst;
}

struct worst_case limit_worst_case(const struct limit *limit)
{
    if (limit->cover.property->lack == LACK_DATA) {
        return limit_without_luck(limit);
    }

    /* No limit leaves room for a growth without a bound. */
    const int64_t growth = missing_inputs_growth(limit);
    return (struct worst_case){.value =
                                   limit->value + (growth < MISSING_INPUT_ENDLESS ? growth : 0)};
}
