/* checks/oracles/promises/oracle_orders.c - every order ends, and a success has really happened.
 *
 * An order is overdue if it is still in progress at the end of the run, long after the last
 * fault and the last progress. A reported success must be backed by evidence in the records
 * between the order's start and its end. postconditions_orders.c judges what must hold afterwards,
 * and true_causes.c and stated_outcomes.c judge the orders that do not succeed.
 *
 * Together with the files postconditions_*.c, which state their own rules, the oracle requires
 * this:
 *
 *  - A refused order evicts or pauses no node, takes or deletes no snapshot, and lets no VM go back
 *    or fail over.
 *  - After a successful migration, the VM has been on the target.
 *  - After a successful `restart`, `fail-over` to a replica, `shut-down` or `patch`, the VM has
 *    stopped or booted, or the node has been off.
 *  - After `apply-snapshot`, `import` or `restore`, the disks have gone back to the named snapshot.
 *  - After `put-file`, `delete-file` or `rename-file`, a later order finds the file unless it was
 *    removed. Files in the folder of a VM with snapshots, a replica or changing disks are not
 *    judged, and neither is a volume from an image.
 *  - A `drain` moves VMs only where `to` lets them go. A node that the drain reports as empty runs
 *    no VM, except a VM outside of clusters that was still arriving, or that Windows leaves.
 *  - An unplanned `fail-over` is refused while the VM runs at the other of two sites, unless there
 *    has been a fault.
 *  - After `replicate`, the replica has a replication point from after the order. After faults,
 *    cycles go on within two and a half intervals, or the status says that the replica waits for an
 *    administrator.
 *  - Without faults, and in the first half of its first `restart-period`, a VM restarts in place at
 *    most `restarts` times during one stay on a node. */
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "cluster/disks/disks_records.h"
#include "cluster/groups/groups_records.h"
#include "cluster/members/members_records.h"
#include "cluster/migration/migration_records.h"
#include "cluster/orders/orders_records.h"
#include "cluster/replica/replica_records.h"
#include "cluster/vms/vms_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/fault_rules.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/procedure.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "nic/net_records.h"
#include "records/action_end.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

#include <string.h>

/* How long the result of a change to a VM is awaited if its node was lost and could not store
 * the result. A planned failover waits equally long for the other site to take over. */
#define LOST_RESULT_WAIT_NS (300 * SIM_S)
/* The time allowed from a failed call to the store until the commit point. */
#define COMMIT_DELAY_MAX_NS SIM_MS

/* Flags for what happened to an order's subject while the order was in progress. */
enum evidence {
    WAS_ON = 1 << 0, /* The VM was running when the order started. */
    BOOTED = 1 << 1,
    ARRIVED = 1 << 2, /* The VM had an instance on the target. */
    REVERTED = 1 << 3,
    WAS_CUT = 1 << 4, /* A cut was made in the VM's replication log. */
    REPLICATED = 1 << 5,
    LOST_POWER = 1 << 6,
    STOPPED = 1 << 7,
    COMMITTED = 1 << 8, /* The order reached its commit point during a fault. */
    /* An unplanned failover, which may yet be cancelled, overtook this planned one. */
    OVERTAKEN = 1 << 9,
    WAITED = 1 << 10,       /* The cluster has reported why the VM cannot start. */
    SKIPPED_NODE = 1 << 11, /* A patch has reported that it leaves a node out. */
    PATCHED_NODE = 1 << 12, /* A patch has reported a node as done. */
};

struct order {
    struct order *next; /* The next older order in progress. */
    uint32_t item, vm;
    uint32_t evidence;
    /* The site VM that was running at the order's start (set only if no other order was in
     * progress), and the site VM that has booted since. */
    const struct scenario_vm *running_site, *booted_site;
    sim_time started_at;
    int64_t cut; /* The first cut since the order's start. */
};

struct state {
    struct order *orders;
    sim_time progress_at, link_changed_at;
    /* A cluster has quarantined a node, so an order may wait for it in vain. */
    bool has_quarantined;
    bool has_prevented_quorum;   /* `prevent-quorum` was ordered, so any order may wait in vain. */
    const struct order *overdue; /* The order that is overdue at the end of the run, or NULL. */
    sim_time due_at;
};

static const struct scenario_item *item_of(const struct oracle_run *oracle,
                                           const struct order *order)
{
    return &oracle->scenario->timeline[order->item];
}

static bool is_failover(const struct scenario_item *item, const char *how)
{
    return item->kind == SCENARIO_FAIL_OVER && item_chooses(item, "how", how);
}

static bool is_replica_order(const struct scenario_item *item, const char *verb)
{
    return item->kind == SCENARIO_REPLICATE && item_chooses(item, "do", verb);
}

/* ---- evidence ---- */

static struct order *newest_order(const struct oracle_run *oracle)
{
    return ((const struct state *)oracle->state)->orders;
}

/* Returns the VM's settings at the instance's site, or NULL if the instance has no node. */
static const struct scenario_vm *site_of(const struct oracle_run *oracle,
                                         const struct instance *instance)
{
    return instance->node != SIM_NONE
               ? scenario_vm_on(oracle->scenario, instance->vm, instance->node)
               : NULL;
}

/* Sets BOOTED and the site in the VM's orders if an instance runs for the first time, without
 * loaded state. */
static void take_runs(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    for (struct order *order = newest_order(context); order != NULL && instance != NULL;
         order = order->next) {
        if (order->vm == instance->vm && !instance->ran && !instance->is_loaded) {
            order->evidence |= BOOTED;
            order->booted_site = site_of(context, instance);
        }
    }
}

static void take_gone(void *context, const struct record *record)
{
    uint32_t vm = oracle_index(context, record->origin, SCENARIO_VM);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        if (order->vm == vm) {
            order->evidence |= STOPPED;
        }
    }
}

static void take_waits(void *context, const struct record *record)
{
    const struct group_waits_fields *fields = record_fields(record);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        if (order->vm == fields->vm) {
            order->evidence |= WAITED;
        }
    }
}

/* Sets ARRIVED in the VM's orders whose target is the node of the new instance. */
static void take_created(void *context, const struct record *record)
{
    const struct vm_created_fields *fields = record_fields(record);
    uint32_t vm = oracle_index(context, record->origin, SCENARIO_VM);
    uint32_t node = oracle_index(context, (uint32_t)fields->host, SCENARIO_NODE);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        if (order->vm == vm && instances_target(context, order->item) == node) {
            order->evidence |= ARRIVED;
        }
    }
}

/* Sets REVERTED in the VM's orders that name this snapshot or none. */
static void take_reverted(void *context, const struct record *record)
{
    uint32_t vm = oracle_index(context, record->origin, SCENARIO_VM);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        const char *name = item_optional_text(item_of(context, order), "name");
        bool name_matches = name[0] == '\0' || strcmp(name, record->text) == 0;
        if (order->vm == vm && name_matches) {
            order->evidence |= REVERTED;
        }
    }
}

/* Remembers, for each of the VM's orders, the first cut that was made after it started. */
static void take_cut(void *context, const struct record *record)
{
    const struct replica_cut_fields *fields = record_fields(record);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        if (order->vm == fields->vm && (order->evidence & WAS_CUT) == 0) {
            order->evidence |= WAS_CUT;
            order->cut = fields->cut;
        }
    }
}

/* Sets REPLICATED in each of the VM's orders once the replica has received a cut that was made
 * after the order started. */
static void take_received(void *context, const struct record *record)
{
    const struct replica_received_fields *fields = record_fields(record);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        bool is_recent = (order->evidence & WAS_CUT) != 0 && fields->cut >= order->cut;
        if (order->vm == fields->vm && is_recent) {
            order->evidence |= REPLICATED;
        }
    }
}

/* Sets OVERTAKEN in the VM's planned failovers when an unplanned failover happens. */
static void take_failover(void *context, const struct record *record)
{
    const struct replica_life_fields *fields = record_fields(record);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        bool is_planned =
            order->vm == fields->vm && is_failover(item_of(context, order), "planned");
        if (is_planned && fields->how == REPLICA_HOW_UNPLANNED) {
            order->evidence |= OVERTAKEN;
        }
    }
}

static void take_machine(void *context, const struct record *record)
{
    bool is_node_off = oracle_part(context, record->origin).kind == SCENARIO_NODE &&
                       power_state_of(record) == POWER_STATE_OFF;
    for (struct order *order = newest_order(context); order != NULL && is_node_off;
         order = order->next) {
        order->evidence |= LOST_POWER;
    }
}

/* Sets COMMITTED in the VM's orders if a commit point is reached during or shortly after a
 * fault. */
static void take_commit(void *context, const struct record *record)
{
    uint32_t vm = scenario_find(((const struct oracle_run *)context)->scenario, record->text).index;
    const struct settling *settling = settling_of(context);
    bool is_disturbed =
        settling->faults > 0 || record->time - settling->disturbed_at <= COMMIT_DELAY_MAX_NS;
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        if (order->vm == vm && is_disturbed) {
            order->evidence |= COMMITTED;
        }
    }
}

static void take_patch_step(void *context, const struct record *record)
{
    const struct patch_step_fields *fields = record_fields(record);
    for (struct order *order = newest_order(context); order != NULL; order = order->next) {
        if (order->item + 1 == fields->request) {
            if (fields->step == PATCH_SKIPPED) {
                order->evidence |= SKIPPED_NODE;
            }
            if (fields->step == PATCH_DONE) {
                order->evidence |= PATCHED_NODE;
            }
        }
    }
}

/* ---- successes ---- */

/* Returns the evidence that the order's success requires, or 0 if it requires none. */
static enum evidence required_evidence(const struct scenario_item *item, const struct order *order)
{
    bool was_on = (order->evidence & WAS_ON) != 0;
    if (item->kind == SCENARIO_RESTART) {
        return STOPPED; /* A cluster boots the VM only after the order has ended. */
    }
    if (is_failover(item, "planned") || is_failover(item, "unplanned")) {
        return BOOTED;
    }
    if (scenario_action_moves_one(item->kind) && was_on) {
        return ARRIVED;
    }
    if (action_has(item, ACTION_REVERTS_DISKS)) {
        return REVERTED;
    }
    if (is_replica_order(item, "now") && item_chooses(item, "side", "primary")) {
        return REPLICATED;
    }
    if ((order->evidence & (SKIPPED_NODE | PATCHED_NODE)) == SKIPPED_NODE) {
        return 0; /* None of the patch's nodes belongs to the cluster any more. */
    }
    return action_has(item, ACTION_SHUTS_DOWN) ? LOST_POWER : 0;
}

static const char *missing_evidence_text(enum evidence evidence)
{
    switch (evidence) {
    case BOOTED:
        return "the VM did not boot";
    case STOPPED:
        return "the VM did not stop";
    case ARRIVED:
        return "the VM never was on the target";
    case REVERTED:
        return "the VM's disks did not go back to that state";
    case REPLICATED:
        return "the replica lacks what was written before";
    default:
        return "no node was switched off";
    }
}

/* Checks that a drain that reports an empty node has left none of the node's VMs running there. */
static void judge_drained(struct oracle_run *oracle, const struct order *order, sim_time now)
{
    const struct scenario_item *item = item_of(oracle, order);
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        if (procedure_is_of_windows(oracle->scenario, item) &&
            !procedure_is_role(oracle->scenario, vm, item->action.drain.node)) {
            continue;
        }
        const struct vm_instances *instances = instances_of(oracle, vm);
        for (uint32_t i = 0; i < instances->count; i++) {
            const struct instance *each = &instances->items[i];
            if (each->node == item->action.drain.node && each->running &&
                each->created_at < order->started_at) {
                oracle_check(oracle, now, false,
                             "the drain '%s' reported an empty node, but %s still runs on %s",
                             item->name, oracle_vm_name(oracle, vm),
                             oracle_node_name(oracle, each->node));
            }
        }
    }
}

/* Checks that a drain has sent a VM only to a node that its order allows. */
static void judge_target(struct oracle_run *oracle, const struct order *order, sim_time now)
{
    const struct scenario_item *drain = &oracle->scenario->timeline[item_of(oracle, order)->drain];
    const struct scenario_indices *allowed = &drain->action.drain.to;
    uint32_t target = instances_target(oracle, order->item), i = 0;
    while (i < allowed->count && allowed->items[i] != target) {
        i++;
    }
    if (drain->kind == SCENARIO_DRAIN && target != SIM_NONE && i == allowed->count) {
        oracle_check(oracle, now, false, "the drain '%s' sent %s to %s, which it had ruled out",
                     drain->name, oracle_vm_name(oracle, order->vm),
                     oracle_node_name(oracle, target));
    }
}

/* Checks that an unplanned failover did not succeed while the VM was running at a reachable
 * site. */
static void judge_unplanned(struct oracle_run *oracle, const struct order *order, sim_time now)
{
    const struct state *state = oracle->state;
    const struct settling *settling = settling_of(oracle);
    if (order->running_site != NULL && order->booted_site != NULL &&
        order->booted_site != order->running_site &&
        oracle->scenario->vms[order->vm].replica.site_count == 2 &&
        max_i64(settling->disturbed_at, state->link_changed_at) == SETTLING_LONG_AGO) {
        oracle_check(
            oracle, now, false,
            "the fail-over '%s' started %s, although it ran at a site that nothing had cut off",
            item_of(oracle, order)->name, oracle_vm_name(oracle, order->vm));
    }
}

/* Begins to collect evidence for an order. */
static void take_start(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    if (item == SIM_NONE || !item_is_order(&oracle->scenario->timeline[item])) {
        return;
    }
    struct order *order = arena_alloc(oracle->arena, sizeof *order);
    *order = (struct order){state->orders, item, item_named_vm(&oracle->scenario->timeline[item]),
                            .started_at = record->time};
    order->evidence =
        order->vm != SIM_NONE && instances_any_running(oracle, order->vm) ? WAS_ON : 0;
    if (state->orders == NULL && order->evidence == WAS_ON &&
        instances_of(oracle, order->vm)->count == 1) {
        order->running_site = site_of(oracle, instances_of(oracle, order->vm)->items);
    }
    /* This order may stop the VM of an older one, even of one that began in the same instant. */
    for (struct order *older = state->orders; older != NULL; older = older->next) {
        older->running_site = NULL;
    }
    state->orders = order;
    state->has_prevented_quorum |= item_of(oracle, order)->kind == SCENARIO_PREVENT_QUORUM;
}

/* Removes an order from those in progress, and checks its result against the evidence. */
static void take_end(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct order **link = &((struct state *)oracle->state)->orders;
    uint32_t index = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    while (*link != NULL && (*link)->item != index) {
        link = &(*link)->next;
    }
    const struct order *order = *link;
    if (order == NULL) {
        return;
    }
    *link = order->next;
    const struct scenario_item *item = item_of(oracle, order);
    enum evidence required = action_end_is_success(record) ? required_evidence(item, order) : 0;
    oracle_check(oracle, record->time, (order->evidence & required) == required,
                 "the %s '%s' reported success, but %s", action_of(item)->word, item->name,
                 missing_evidence_text(required));
    if (item->kind == SCENARIO_DRAIN && action_end_is_success(record) &&
        settling_of(oracle)->orders == 1) {
        judge_drained(oracle, order, record->time);
    }
    if (item->of_drain) {
        judge_target(oracle, order, record->time);
    }
    if (required == BOOTED && is_failover(item, "unplanned")) {
        judge_unplanned(oracle, order, record->time);
    }
}

/* ---- overdue orders ---- */

static void take_progress(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    state->progress_at = max_i64(state->progress_at, record->time);
}

/* Counts the backup for which a migration waits as progress until its end. */
static void take_lock(void *context, const struct record *record)
{
    const struct owner_locked_fields *fields = record_fields(record);
    struct state *state = ((const struct oracle_run *)context)->state;
    state->progress_at = max_i64(state->progress_at, record->time + fields->left);
}

/* Notes a change of a link's state. The link records every change, whether or not a fault caused
 * it. */
static void take_link_state(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    if (record->time > 0) {
        ((struct state *)oracle->state)->link_changed_at = record->time;
    }
}

static void take_member(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct cluster_member_fields *fields = record_fields(record);
    struct state *state = oracle->state;
    state->has_quarantined |= fields->state == PHASE_QUARANTINED;
}

/* Returns how long the order may take. */
static sim_time time_limit(const struct oracle_run *oracle, const struct order *order)
{
    const struct scenario_item *item = item_of(oracle, order);
    /* Only a node that has the VM can tell whether an interrupted order has taken effect. */
    const bool has_no_node = order->vm != SIM_NONE && (order->evidence & WAITED) != 0 &&
                             instances_of(oracle, order->vm)->count == 0;
    bool may_have_lost_result =
        ((order->evidence & COMMITTED) != 0 || has_no_node) && (order->evidence & LOST_POWER) != 0;
    bool was_overtaken = (order->evidence & OVERTAKEN) != 0;
    sim_time extra_ns = may_have_lost_result || was_overtaken ? LOST_RESULT_WAIT_NS : 0;
    const struct state *state = oracle->state;
    if (state->has_prevented_quorum ||
        (state->has_quarantined && action_has(item, ACTION_AWAITS_REJOIN))) {
        extra_ns += ACTION_REJOIN_NS;
    }
    return extra_ns + settling_order_time_limit(oracle->scenario, item);
}

/* Returns whether the order deletes a snapshot and has to wait for its merge. Without
 * `live-merge` it waits until the VM is off. If the VM finds no node, the deletion continues
 * where the VM starts next. */
static bool waits_to_merge(const struct oracle_run *oracle, const struct order *order)
{
    if (item_of(oracle, order)->kind != SCENARIO_DELETE_SNAPSHOT || order->vm == SIM_NONE) {
        return false;
    }
    return instances_of(oracle, order->vm)->count > 0
               ? !oracle->scenario->vms[order->vm].snapshots.live_merge
               : (order->evidence & WAITED) != 0;
}

/* Returns whether the order's VM is stopped and lacks storage space, which the end of a fault
 * does not provide. */
static bool waits_for_space(const struct oracle_run *oracle, const struct order *order)
{
    return order->vm != SIM_NONE && impact_is_storage_full(oracle, order->vm) &&
           !instances_any_running(oracle, order->vm);
}

/* Returns whether the order is a workload or a command that needs a guest which does not run. The end
 * of a fault does not start a VM, and other oracles judge whether a host or a cluster has to. */
static bool waits_for_guest(const struct oracle_run *oracle, const struct order *order)
{
    const struct scenario_workload *workload = scenario_workload_of(item_of(oracle, order));
    const struct scenario_exec *exec = scenario_exec_of(item_of(oracle, order));
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count && (workload != NULL || exec != NULL);
         vm++) {
        const bool is_needed =
            exec != NULL ? fault_has_part(&exec->vms, (struct scenario_part){SCENARIO_VM, vm})
                         : oracle->scenario->vms[vm].guest.image != NULL;
        if (is_needed && !instances_any_running(oracle, vm)) {
            return true;
        }
    }
    return false;
}

/* Returns the oldest order in progress that is required to end, or NULL. */
static const struct order *oldest_required_to_end(const struct oracle_run *oracle)
{
    const struct order *oldest = NULL;
    for (const struct order *order = newest_order(oracle); order != NULL; order = order->next) {
        if (!waits_to_merge(oracle, order) && !waits_for_space(oracle, order) &&
            !waits_for_guest(oracle, order)) {
            oldest = order;
        }
    }
    return oldest;
}

/* Returns when the orders in progress become overdue, or SIM_NEVER. One order may wait for
 * another, so their time limits add up. */
static sim_time due_at(const struct oracle_run *oracle)
{
    const struct state *state = oracle->state;
    const struct settling *settling = settling_of(oracle);
    if (oldest_required_to_end(oracle) == NULL || !settling_has_healed(settling)) {
        return SIM_NEVER;
    }
    sim_time due =
        max_i64(max_i64(settling->disturbed_at, settling->ordered_at), state->progress_at) +
        settling_timeout(oracle->scenario);
    for (const struct order *order = state->orders; order != NULL && due < SIM_NEVER / 2;
         order = order->next) {
        due += time_limit(oracle, order);
    }
    return due;
}

static bool waits(const struct oracle_run *oracle, sim_time now)
{
    return settling_is_pending(due_at(oracle), now);
}

/* Notes which order is overdue at the end of the run, if any. */
static void take_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    if (!settling_of(oracle)->is_over && due_at(oracle) < record->time) {
        state->due_at = due_at(oracle);
        state->overdue = oldest_required_to_end(oracle);
    }
}

/* Reports an overdue order, unless overload explains it. */
static void finish(struct oracle_run *oracle, sim_time now)
{
    const struct state *state = oracle->state;
    if (state->overdue != NULL &&
        !settling_load_explains_delay(oracle, state->overdue->vm, state->overdue->started_at,
                                      state->due_at, now)) {
        const struct scenario_item *item = item_of(oracle, state->overdue);
        oracle_check(oracle, state->due_at, false,
                     "the %s '%s' does not end, although no fault is left", action_of(item)->word,
                     item->name);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->link_changed_at = SETTLING_LONG_AGO;
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_end),
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(vm_record_kinds[VM_GONE], take_gone),
    READS(vm_record_kinds[VM_CREATED], take_created),
    READS(vm_record_kinds[VM_DISKS_WENT_BACK], take_reverted),
    READS(replica_record_kinds[REPLICA_LIFE], take_failover),
    READS(replica_record_kinds[REPLICA_CUT], take_cut),
    READS(replica_record_kinds[REPLICA_RECEIVED], take_received),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS_INTO(migration_record_kinds[MIGRATION_ROUND], oracle_skip_reported, take_progress),
    READS(disks_record_kinds[DISKS_ROUND], take_progress),
    READS(vms_record_kinds[VMS_RECORD_LOCKED], take_lock),
    /* A shutdown under Proxmox VE waits without a limit, and says in each round for which VM. */
    READS(orders_record_kinds[ORDERS_STAYS], take_progress),
    READS(net_record_kinds[NET_LINK_STATE], take_link_state),
    READS(orders_record_kinds[ORDERS_COMMITS], take_commit),
    READS(orders_record_kinds[ORDERS_PATCH_STEP], take_patch_step),
    READS(groups_record_kinds[GROUPS_WAITS], take_waits),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_totals),
    {0},
};

const struct oracle_row orders_oracle = {
    .name = "orders",
    .meaning =
        "every order ends soon after the faults do, and what it reported is true and stays so",
    .readings = readings,
    .open = open_state,
    .finish = finish,
    .waits = waits,
};
