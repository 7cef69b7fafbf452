#include "checks/judge/estimates/judge_error_bounds.h"

#include "checks/judge/judge_private.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "language/scale/scale.h"
#include "language/scale/scale_disks.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

/* A VM's downtime is taken for that of one of its failovers if the two differ by less than this. */
#define SAME_OUTAGE_NS SIM_S
/* Three standard errors of the median's rank in one sample. They shrink with the square root of
 * the number of samples. */
#define MEDIAN_RANK_ERROR_PPM (3 * PROPERTY_MEDIAN_PPM)
/* A latency counts as saturated if more than one in this many samples met a saturated resource. */
#define SATURATED_ONE_IN 4
/* The migrations of a drain share links, and TCP divides those unevenly. */
#define SHARING_PERCENT 15
/* A node rejoins at a heartbeat, which may be one sooner or later. */
#define REJOIN_ERROR_NS (SIM_S / 2)
/* A disk counts as at most this busy. */
#define BUSY_PERCENT_MAX 80
/* A stall may wait for the disk work of so many hand-overs. */
#define STALL_HAND_OVERS 8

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
static bool may_include_copy(const struct judge *judge, sim_time ns)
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
        if (property->figure == FIGURE_MIGRATION && may_wait_for_backup(judge, part.index)) {
            return true;
        }
        return scale_item_copies(judge->scenario, item) &&
               (item->kind != SCENARIO_MIGRATE || !property_is(property, "downtime"));
    }
    return may_include_copy(judge, ns);
}

/* Returns how long work of `ns` takes on the VM's storage, beside all that the run has done there. */
static sim_time beside_load_ns(const struct judge *judge, uint32_t vm, sim_time ns)
{
    const struct scale_request request = scale_request(judge->scenario, vm);
    if (request.disk == SIM_NONE) {
        return ns;
    }
    const struct judge_disk *disk = judge_disk(judge, request.disk);
    const sim_time busy_ns = (int64_t)(disk->reads + disk->writes) * request.service_ns;
    const int64_t busy_percent = min_i64(busy_ns / (1 + (judge->now / 100)), BUSY_PERCENT_MAX);
    return ns * (100 + busy_percent) / (100 - busy_percent);
}

/* Returns the error of one hand-over of the part, if that is a VM, and otherwise of any VM. Pre-copy
 * may end a round sooner or later, and requests that no sample shows may have to finish. */
static sim_time hand_over_error_ns(const struct judge *judge, struct scenario_part part)
{
    const struct scenario *scenario = judge->scenario;
    uint32_t vm = part.kind == SCENARIO_VM ? part.index : SIM_NONE;
    if (part.kind == SCENARIO_ACTION) {
        vm = item_target_vm(&scenario->timeline[part.index]);
    }
    const uint32_t end = vm != SIM_NONE ? vm + 1 : scenario->vm_count;
    sim_time work_ns = 0;
    for (uint32_t i = vm != SIM_NONE ? vm : 0; i < end; i++) {
        work_ns = max_i64(work_ns, beside_load_ns(judge, i, scale_disk_work_ns(scenario, i)));
    }
    return (judge->margins.threshold_ns / 2) + work_ns;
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
    if (judge_is_saturated(judge, vm, property) || rank_error_ppm > PROPERTY_MEDIAN_PPM) {
        return EXPRESSION_NO_ESTIMATE;
    }
    for (int64_t side = -1; side <= 1; side += 2) {
        struct property_row rank = *property;
        rank.percentile_ppm = (uint32_t)(PROPERTY_MEDIAN_PPM + (side * (rank_error_ppm - 1)));
        const int64_t deviation = llabs(judge_value(judge, vm, &rank).number - value);
        error = max_i64(error, deviation);
    }
    /* The median request may queue behind one more or fewer. A read of an empty block takes no time,
     * and a divided disk has other empty blocks. */
    const struct scale_request request = scale_request(judge->scenario, vm.index);
    return error + (disks->instant_reads > 0 ? request.whole_ns : request.service_ns);
}

/* Returns the interval of a ping. */
static sim_time ping_interval_ns(const struct judge *judge, struct scenario_part ping)
{
    return judge->scenario->timeline[ping.index].action.ping.every_ns;
}

/* Returns by how much a shift of a pause can change the number of pings that it covers. */
static int64_t ping_count_error(const struct judge *judge, struct scenario_part ping, int64_t count)
{
    const sim_time every_ns = ping_interval_ns(judge, ping);
    const sim_time error_ns =
        hand_over_error_ns(judge, ping) +
        scale_error_bound_at(judge->margins.by_figure[FIGURE_DOWNTIME], count * every_ns);
    return 1 + (error_ns / every_ns);
}

/* Returns the error of the bytes that a VM has read, or has written. The split into reads and
 * writes is random, so its error shrinks with more samples. */
static int64_t direction_error(const struct judge *judge, uint32_t vm)
{
    const struct judge_disks *disks = judge_disks(judge, vm);
    const int64_t total_bytes = (int64_t)(disks->read_bytes + disks->written_bytes);
    return 2 * total_bytes / integer_sqrt(disks->latency.count);
}

/* Returns the error of the number of records in a VM's ledgers, which are written in batches. */
static int64_t batch_error(const struct judge *judge, uint32_t vm)
{
    const struct scenario_guest *guest = &judge->scenario->vms[vm].guest;
    int64_t records = 0;
    for (uint32_t i = 0; i < guest->ledger_count; i++) {
        records += guest->ledgers[i].batch * scale_of(judge->scenario);
    }
    return 2 * records; /* One batch is written at the start, at any scale. */
}

/* Returns the error of a VM's number of requests, which only saturated storage causes. */
static int64_t request_count_error(const struct judge *judge, uint32_t vm, int64_t count)
{
    const struct judge_disks *disks = judge_disks(judge, vm);
    /* The error is doubled with mirrors, whose reads and writes differ widely. */
    const int64_t factor = scenario_has_mirrors(judge->scenario) ? 2 : 1;
    return disks->saturated > 0 ? factor * count / integer_sqrt(disks->latency.count) : 0;
}

/* Returns the error that results from having few samples, or EXPRESSION_NO_ESTIMATE. It is added
 * to the error bound of the property's figure. */
static int64_t sampling_error(const struct judge *judge, struct scenario_part part,
                              const struct property_row *property, int64_t value)
{
    switch (property->sampling) {
    case SAMPLING_EVENTS:
        return max_i64(value - 1, 0); /* The exact count is at least 1. */
    case SAMPLING_DIRECTION:
        return direction_error(judge, part.index);
    case SAMPLING_BATCHES:
        return batch_error(judge, part.index);
    case SAMPLING_REQUESTS:
        return request_count_error(judge, part.index, value);
    case SAMPLING_LATENCY:
        return property->figure == FIGURE_MEDIAN ? median_error(judge, part, property, value) : 0;
    case SAMPLING_PING_COUNT:
        return ping_count_error(judge, part, value);
    case SAMPLING_PING_GAP:
        return ping_interval_ns(judge, part);
    case SAMPLING_UNSTATED:
    case SAMPLING_NONE:
        break;
    }
    return 0;
}

static int64_t vm_property_value(const struct judge *judge, struct scenario_part vm,
                                 const char *name)
{
    return judge_value(judge, vm, property_find(PROPERTY_CLASS(SCENARIO_VM), name)).number;
}

static bool is_replica_action(const struct scenario *scenario, struct scenario_part part)
{
    return part.kind == SCENARIO_ACTION &&
           (action_of(&scenario->timeline[part.index])->traits & ACTION_OF_REPLICA) != 0;
}

/* A time, and what it was spent on. */
struct spent_time {
    enum scale_figure figure;
    sim_time waiting_ns; /* The part that is only waiting, which no scale changes. */
    int64_t reboots;
};

/* Splits the downtime of a failover to a replica. The VM waits for the order, and then boots. */
static struct spent_time failover_downtime(const struct scenario_vm *vm,
                                           const struct judge_failover *failover)
{
    const sim_time before_order_ns = failover->downtime - (failover->started - failover->began);
    return (struct spent_time){.figure = failover->how == REPLICA_HOW_UNPLANNED ? FIGURE_FAILOVER
                                                                                : FIGURE_CYCLE,
                               .waiting_ns = max_i64(before_order_ns, 0) + vm->failover.boot_ns};
}

/* Splits a time `ns` for which a VM did not run. */
static struct spent_time vm_downtime(const struct judge *judge, struct scenario_part vm,
                                     const struct property_row *property, sim_time ns)
{
    const bool includes_boots = property->finality == OPEN_DOWN;
    const struct judge_replica *replica = includes_boots ? judge_replica(judge, vm.index) : NULL;
    if (replica != NULL && replica->failover != NULL) {
        const struct judge_failover *failover = replica->failover;
        while (failover != NULL && (failover->downtime == SIM_NEVER ||
                                    llabs(failover->downtime - ns) >= SAME_OUTAGE_NS)) {
            failover = failover->earlier;
        }
        return failover != NULL ? failover_downtime(&judge->scenario->vms[vm.index], failover)
                                : (struct spent_time){.figure = FIGURE_NO_ESTIMATE};
    }
    if (includes_boots && (vm_property_value(judge, vm, "restarts") > 0 ||
                           judge_vm(judge, vm.index)->state != JUDGE_VM_RUNNING)) {
        return (struct spent_time){.figure = FIGURE_RESTART};
    }
    if (vm_property_value(judge, vm, "io.pauses") > 0) {
        return (struct spent_time){.figure = FIGURE_OUTAGE};
    }
    return (struct spent_time){.figure =
                                   may_include_copy(judge, ns) ? FIGURE_COPY : FIGURE_DOWNTIME};
}

/* Adds the part of an item's duration that the timeline sets. */
static void add_own_waiting(const struct judge *judge, struct scenario_part part,
                            struct spent_time *spent)
{
    const struct scenario_item *item = &judge->scenario->timeline[part.index];
    const uint32_t vm = item_optional_index(item, "vm");
    const bool boots = item->kind == SCENARIO_FAIL_OVER || item->kind == SCENARIO_RESTART;
    spent->waiting_ns += max_i64(item_optional_quantity(item, "for"), 0);
    if (boots && vm != SIM_NONE) {
        spent->waiting_ns += judge->scenario->vms[vm].failover.boot_ns;
    }
    spent->reboots += item->kind == SCENARIO_SHUT_DOWN;
    if (item->kind == SCENARIO_PATCH) {
        const struct property_row *row =
            property_find(property_class(judge->scenario, part), "patched");
        const int64_t patched = judge_value(judge, part, row).number;
        spent->waiting_ns += patched * max_i64(item_optional_quantity(item, "reboot"), 0);
        spent->reboots += patched;
    }
}

/* Returns the item for whose end alone this one waits, or SIM_NONE. */
static uint32_t awaited_item(const struct scenario_item *item)
{
    if (item->when == NULL || item->when->root->op != EXPRESSION_REFERENCE) {
        return SIM_NONE;
    }
    const struct expression_reference *awaited = &item->when->references[0];
    return awaited->part.kind == SCENARIO_ACTION && property_is(awaited->property, "end")
               ? awaited->part.index
               : SIM_NONE;
}

/* Adds the part of the time before an item's start that the timeline sets, through the chain of
 * items that it has waited for. */
static void add_earlier_waiting(const struct judge *judge, uint32_t index, struct spent_time *spent)
{
    for (uint32_t steps = 0; index != SIM_NONE && steps < judge->scenario->item_count; steps++) {
        const struct scenario_item *item = &judge->scenario->timeline[index];
        spent->waiting_ns +=
            max_i64(item->trigger == SCENARIO_AT ? item->at_ns : item->delay_ns, 0);
        index = awaited_item(item);
        if (index != SIM_NONE) {
            add_own_waiting(judge, (struct scenario_part){SCENARIO_ACTION, index}, spent);
        }
    }
}

/* Splits a duration or downtime `ns`. */
static struct spent_time spent_time(const struct judge *judge, struct scenario_part part,
                                    const struct property_row *property, sim_time ns)
{
    struct spent_time spent = {.figure = property->figure};
    if (part.kind == SCENARIO_VM && spent.figure == FIGURE_DOWNTIME) {
        return vm_downtime(judge, part, property, ns);
    }
    if (part.kind == SCENARIO_ACTION) {
        const struct scenario_item *item = &judge->scenario->timeline[part.index];
        if (item->kind == SCENARIO_FAIL_OVER && spent.figure == FIGURE_DOWNTIME) {
            const struct judge_failover *failover = judge_failover(judge, part.index);
            return failover != NULL && failover->how != REPLICA_HOW_NONE
                       ? failover_downtime(&judge->scenario->vms[item_index(item, "vm")], failover)
                       : (struct spent_time){.figure = FIGURE_RESTART};
        }
        if (property->type == PROPERTY_INSTANT) {
            add_earlier_waiting(judge, part.index, &spent);
        }
        if (property_is(property, "duration") || property_is(property, "end")) {
            add_own_waiting(judge, part, &spent);
        }
    }
    if (includes_copy(judge, part, property, ns)) {
        spent.figure = is_replica_action(judge->scenario, part) ? FIGURE_CYCLE : FIGURE_COPY;
    }
    return spent;
}

/* Returns the figure's error bound. It is wider for a time that includes a hand-over, and for a
 * total in a run whose end depends on a copy. */
static struct scale_error_bound figure_bound(const struct judge *judge, struct scenario_part part,
                                             enum scale_figure figure)
{
    struct scale_error_bound bound = judge->margins.by_figure[figure];
    if (figure == FIGURE_DOWNTIME || figure == FIGURE_MIGRATION) {
        bound.absolute += hand_over_error_ns(judge, part);
    }
    if ((figure == FIGURE_STALL || figure == FIGURE_OUTAGE) && part.kind == SCENARIO_VM) {
        bound.absolute += STALL_HAND_OVERS * scale_disk_work_ns(judge->scenario, part.index);
    }
    if ((figure == FIGURE_MIGRATION || figure == FIGURE_MEMORY_BYTES) &&
        part.kind == SCENARIO_ACTION && judge->scenario->timeline[part.index].of_drain) {
        bound.percent += SHARING_PERCENT;
    }
    if (figure == FIGURE_COPY && part.kind == SCENARIO_VM) {
        bound.absolute = beside_load_ns(judge, part.index, bound.absolute);
    }
    const bool is_sum =
        part.kind != SCENARIO_ACTION &&
        (figure == FIGURE_REQUESTS || figure == FIGURE_PAGES || figure == FIGURE_DISK_BYTES);
    if (is_sum && judge->scenario->end.kind != SCENARIO_END_AT &&
        may_include_copy(judge, judge->now)) {
        /* The sum grows until the copy ends, so add the relative error of the copy's duration. */
        bound.percent += scale_error_bound_at(judge->margins.by_figure[FIGURE_COPY], judge->now) /
                         (judge->now / 100);
    }
    return bound;
}

struct judge_bounded judge_bounded(const struct judge *judge, struct scenario_part part,
                                   const struct property_row *property)
{
    struct expression_value value = judge_value(judge, part, property);
    if (!value.known ||
        (property->type != PROPERTY_QUANTITY && property->type != PROPERTY_INSTANT)) {
        return (struct judge_bounded){value, FIGURE_EXACT};
    }

    if (value.number > 0 && property_is(property, "io.failed")) {
        /* At scale N each failure stands for up to N failures, so use the middle of that range. */
        value.number = (value.number * scale_of(judge->scenario) / 2) + 1;
    }

    struct spent_time spent = {.figure = property->figure};
    if (spent.figure == FIGURE_MIGRATION || spent.figure == FIGURE_DOWNTIME) {
        if (value.number == 0) { /* The migration or downtime has not happened. */
            return (struct judge_bounded){value, FIGURE_EXACT};
        }
        spent = spent_time(judge, part, property, value.number);
    } else if (spent.figure == FIGURE_STALL && value.number > SCALE_STALL_BOUND_NS) {
        spent.figure = FIGURE_OUTAGE;
    }

    const int64_t error = sampling_error(judge, part, property, value.number);
    if (spent.figure == FIGURE_NO_ESTIMATE || error == EXPRESSION_NO_ESTIMATE) {
        value.above = EXPRESSION_NO_ESTIMATE;
    } else {
        const int64_t working = max_i64(llabs(value.number) - spent.waiting_ns, 0);
        value.above = scale_error_bound_at(figure_bound(judge, part, spent.figure), working) +
                      error + (spent.reboots * REJOIN_ERROR_NS);
    }
    if (spent.figure == FIGURE_RESTART) { /* A short one keeps the tighter bound of any downtime. */
        value.above =
            min_i64(value.above,
                    scale_error_bound_at(judge->margins.by_figure[FIGURE_DOWNTIME], value.number));
    }
    value.below = value.above;
    return (struct judge_bounded){value, spent.figure};
}

/* Returns whether the migrations of an order came from more than one node. */
static bool has_several_sources(const struct judge *judge, uint32_t order)
{
    uint32_t source = SIM_NONE;
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        const struct scenario_item *item = &judge->scenario->timeline[i];
        const struct judge_migration *move = &judge->items[i].migration;
        if (item->of_drain && item->drain == order && move->completed) {
            if (source != SIM_NONE && source != move->from_node) {
                return true;
            }
            source = move->from_node;
        }
    }
    return false;
}

sim_time judge_sharing_error_ns(const struct judge *judge, struct scenario_part part,
                                const struct property_row *property)
{
    if (part.kind != SCENARIO_ACTION ||
        judge->scenario->timeline[part.index].kind != SCENARIO_RETURN ||
        !(property_is(property, "duration") || property_is(property, "end"))) {
        return 0;
    }

    const struct judge_item *order = &judge->items[part.index];
    return order->ended_at != SIM_NEVER && has_several_sources(judge, part.index)
               ? (order->ended_at - order->started_at) / 100 * SHARING_PERCENT
               : 0;
}

bool judge_met_saturation(const struct judge *judge, uint32_t vm)
{
    const struct judge_disks *disks = judge_disks(judge, vm);
    return SATURATED_ONE_IN * disks->saturated > disks->latency.count;
}

bool judge_is_saturated(const struct judge *judge, struct scenario_part part,
                        const struct property_row *property)
{
    return property->sampling == SAMPLING_LATENCY && judge_met_saturation(judge, part.index);
}
