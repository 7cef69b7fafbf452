/* checks/oracles/promises/postconditions_replicas.c - the part of the oracle `orders` that checks
 * that replication continues as it was ordered.
 *
 *  P1. Once all faults have healed, the changes of a running VM reach its replica again, unless
 *      its replication status says that it waits for an administrator.
 *  P2. If an unplanned failover has left a VM running on two nodes, one instance stops once the
 *      nodes can communicate.
 *  P3. After replication is paused at the primary, no cycle completes until there is another
 *      order for the VM's replica or disks. */
#include "checks/oracles/trackers/damage.h"
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare_waits.h"
#include "cluster/replica/replica.h"
#include "cluster/replica/replica_records.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/replica_jobs.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "records/action_end.h"
#include "records/run_records.h"
#include "rt/reason.h"
#include "sim/basics.h"

#include <stdio.h>
#include <string.h>

/* The time limit of P1 and P2, in halves of the replication interval. A higher value tolerates
 * slower cycles, but needs longer runs to find a failure. */
#define LIMIT_HALF_INTERVALS 5

struct sender {
    /* The latest pause order, if no other order overlapped it (P3). Only for site 0. */
    const struct scenario_item *pause;
    bool is_paused;
    bool is_known;
    bool lacks_space; /* An error since the last cycle has reported a lack of space. */
    enum replica_state state;
    sim_time sending_since, cycled_at;
    char status_text[RECORD_TEXT_MAX + 1];
};

static bool is_sending(enum replica_state state)
{
    return state == REPLICA_STATE_REPLICATING || state == REPLICA_STATE_ERROR;
}

static struct sender *sender_of(const struct oracle_run *oracle, int64_t vm, int64_t site)
{
    return (struct sender *)oracle->state + vm * SCENARIO_SITES_MAX + site;
}

/* Notes a site's replication state and since when it has been sending. Ignores extended
 * replication. */
static void take_status(void *context, const struct record *record)
{
    const struct replica_status_fields *fields = record_fields(record);
    struct sender *sender = sender_of(context, fields->vm, fields->site);
    if (fields->extended == 0) {
        if (!sender->is_known || !is_sending(sender->state)) {
            sender->sending_since = record->time;
        }
        sender->is_known = true;
        sender->state = (enum replica_state)fields->state;
        (void)snprintf(sender->status_text, sizeof sender->status_text, "%s", record->text);
    }
}

/* Stops requiring that replication is paused when an order on the VM's replica, or one that reverts
 * its disks, starts. Remembers an order to pause the primary if no other order is running. */
static void take_start(void *context, const struct record *record)
{
    const struct scenario_item *item = oracle_item(context, record);
    if (item != NULL && action_has(item, ACTION_OF_REPLICA | ACTION_REVERTS_DISKS) &&
        item_named_vm(item) != SIM_NONE) {
        struct sender *sender = sender_of(context, item_named_vm(item), 0);
        bool pauses = item->kind == SCENARIO_REPLICATE && item_chooses(item, "do", "pause") &&
                      item_chooses(item, "side", "primary");
        sender->pause = pauses && settling_of(context)->orders == 0 ? item : NULL;
        sender->is_paused = false;
    }
}

static void take_end(void *context, const struct record *record)
{
    const struct scenario_item *item = oracle_item(context, record);
    if (item != NULL && item->kind == SCENARIO_REPLICATE && action_end_is_success(record)) {
        struct sender *sender = sender_of(context, item_named_vm(item), 0);
        sender->is_paused = sender->pause == item && sender->state == REPLICA_STATE_PAUSED;
    }
}

/* Notes a completed cycle, and checks that replication was not paused (P3). */
static void take_cycle(void *context, const struct record *record)
{
    const struct replica_cycle_fields *fields = record_fields(record);
    if (fields->extended == 0) {
        struct sender *sender = sender_of(context, fields->vm, fields->site);
        sender->cycled_at = record->time;
        sender->lacks_space = false;
        if (sender->is_paused && !damage_affects_vm(context, (uint32_t)fields->vm)) {
            oracle_check(context, record->time, false,
                         "%s is replicated, although '%s' has paused that",
                         oracle_vm_name(context, (uint32_t)fields->vm), sender->pause->name);
        }
    }
}

static void take_error(void *context, const struct record *record)
{
    const struct replica_error_fields *fields = record_fields(record);
    sender_of(context, fields->vm, fields->site)->lacks_space |= fields->cause == CAUSE_NO_SPACE;
}

/* Returns the time limit for P1 and P2: 2.5 times the VM's replication interval, but at least
 * settling_timeout. With `at_any_site`, the longer of the two sites' intervals counts. A job may also have to wait for its retry. */
static sim_time time_limit(const struct scenario *scenario, uint32_t vm, bool at_any_site)
{
    const struct scenario_replica *replica = &scenario->vms[vm].replica;
    sim_time interval_ns =
        max_i64(replica->second.every_ns, at_any_site ? replica->third.every_ns : 0);
    const sim_time retry_ns = scenario_has_job(scenario, vm) ? REPLICA_JOB_RETRY_NS_MAX : 0;
    return retry_ns + max_i64(interval_ns / 2 * LIMIT_HALF_INTERVALS, settling_timeout(scenario));
}

/* Returns whether the sender has an error that may persist until an administrator acts. That is
 * so if replication has never worked, if a site lacks space, or if the sites' disks can differ. */
static bool may_need_administrator(const struct oracle_run *oracle, uint32_t vm,
                                   const struct sender *sender)
{
    return sender->state == REPLICA_STATE_ERROR && (sender->cycled_at == 0 || sender->lacks_space ||
                                                    oracle->scenario->vms[vm].layout != NULL);
}

/* Returns the time since which the sender is required to complete a cycle (P1), or SIM_NEVER. */
static sim_time required_since(const struct oracle_run *oracle, const struct instance *instance,
                               const struct sender *sender)
{
    const struct settling *settling = settling_of(oracle);
    bool reports_sending = sender->is_known && is_sending(sender->state) &&
                           !may_need_administrator(oracle, instance->vm, sender);
    if (!reports_sending || !settling_has_healed(settling) || settling->orders > 0 ||
        impact_active_disruptions(oracle) > 0 ||
        impact_last_affected(oracle, instance->vm) == SIM_NEVER ||
        damage_affects_vm(oracle, instance->vm)) {
        return SIM_NEVER;
    }
    return max_i64(max_i64(settling->disturbed_at, settling->ordered_at),
                   max_i64(sender->sending_since, instance->created_at));
}

static bool has_route(const struct scenario *scenario, uint32_t node, uint32_t other)
{
    const struct scenario_indices *node_nics = &scenario->nodes[node].nics,
                                  *other_nics = &scenario->nodes[other].nics;
    for (uint32_t i = 0; i < node_nics->count; i++) {
        for (uint32_t k = 0; k < other_nics->count; k++) {
            if (scenario_route(scenario, node_nics->items[i], other_nics->items[k]).exists) {
                return true;
            }
        }
    }
    return false;
}

static bool can_communicate(const struct oracle_run *oracle, uint32_t node, uint32_t other)
{
    return has_route(oracle->scenario, node, other) && settling_of(oracle)->faults == 0 &&
           !settling_is_stopped(oracle, (struct scenario_part){SCENARIO_NODE, node}) &&
           !settling_is_stopped(oracle, (struct scenario_part){SCENARIO_NODE, other});
}

/* What P1 or P2 currently requires of a replicated VM. */
struct replica_requirement {
    const struct instance *running[2];
    const struct sender *sender; /* NULL if the VM runs twice (P2). */
    bool has_cycled;             /* A cycle has completed since the requirement began. */
    sim_time due;                /* The deadline, or SIM_NEVER if nothing is required. */
};

static struct replica_requirement current_requirement(const struct oracle_run *oracle, uint32_t vm)
{
    const struct scenario *scenario = oracle->scenario;
    const struct vm_instances *instances = instances_of(oracle, vm);
    struct replica_requirement requirement = {.due = SIM_NEVER};
    for (uint32_t i = 0; scenario->vms[vm].replica.site_count > 0 && i < instances->count; i++) {
        if (instances->items[i].running) {
            uint32_t slot = requirement.running[0] == NULL ? 0 : 1;
            requirement.running[slot] = &instances->items[i];
        }
    }
    const struct instance *a = requirement.running[0], *b = requirement.running[1];
    if (b != NULL && can_communicate(oracle, a->node, b->node) &&
        instance_incarnation(oracle, a) != instance_incarnation(oracle, b)) {
        requirement.due =
            max_i64(settling_of(oracle)->disturbed_at, max_i64(a->created_at, b->created_at)) +
            time_limit(scenario, vm, true);
    } else if (a != NULL && b == NULL) {
        uint32_t site = scenario_site_of(scenario, vm, a->node);
        requirement.sender = sender_of(oracle, vm, site);
        sim_time since = required_since(oracle, a, requirement.sender);
        requirement.has_cycled = requirement.sender->cycled_at > since;
        if (since != SIM_NEVER) {
            requirement.due = max_i64(since, requirement.sender->cycled_at) +
                              time_limit(scenario, vm, site > 0) +
                              spare_time_to_copy(scenario, vm, scenario->vms[vm].replica.rate_bps);
        }
    }
    return requirement;
}

/* Returns whether any replicated VM has an unmet requirement whose deadline has not passed. */
static bool waits(const struct oracle_run *oracle, sim_time now)
{
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        const struct replica_requirement requirement = current_requirement(oracle, vm);
        if (!requirement.has_cycled && settling_is_pending(requirement.due, now)) {
            return true;
        }
    }
    return false;
}

/* Checks P1 and P2 at the end of the run. The link totals have been recorded by then, so it is
 * known whether a link was saturated. */
static void take_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count && !settling_of(oracle)->is_over; vm++) {
        const struct replica_requirement requirement = current_requirement(oracle, vm);
        if (requirement.due >= record->time) {
            (void)oracle_passes(oracle, requirement.has_cycled);
        } else if (requirement.sender == NULL) {
            oracle_check(oracle, requirement.due, false,
                         "after its failover %s keeps running on both %s and %s",
                         oracle_vm_name(oracle, vm),
                         oracle_node_name(oracle, requirement.running[0]->node),
                         oracle_node_name(oracle, requirement.running[1]->node));
        } else if (!settling_load_explains_delay(oracle, vm, requirement.sender->cycled_at,
                                                 requirement.due, record->time)) {
            oracle_check(oracle, requirement.due, false,
                         "no changes of %s reach its replica, although no fault is left%s%s",
                         oracle_vm_name(oracle, vm),
                         requirement.sender->status_text[0] != 0 ? ": " : "",
                         requirement.sender->status_text);
        }
    }
}

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena,
                       sizeof(struct sender) * oracle->scenario->vm_count * SCENARIO_SITES_MAX);
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_end),
    READS(replica_record_kinds[REPLICA_STATUS], take_status),
    READS(replica_record_kinds[REPLICA_CYCLE], take_cycle),
    READS(replica_record_kinds[REPLICA_ERROR], take_error),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_totals),
    {0},
};

const struct oracle_row postconditions_replicas_tracker = {
    .part_of = &orders_oracle, .readings = readings, .open = open_state, .waits = waits};
