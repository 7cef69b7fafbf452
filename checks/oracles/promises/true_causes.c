/* checks/oracles/promises/true_causes.c - the part of the oracle `orders` that checks the cause
 * which an order gives for its refusal or failure.
 *
 * It judges the orders that no fault and no other order has overlapped. The world is *calm* if its
 * faults and the cluster's own moves have been over for IMPACT_GRACE_NS. It is *steady* if, since
 * STEADY_NS before the order, there has also been no other order, every node of a cluster has had
 * quorum, and the order's VM has run.
 *
 *  R1. An order finds no damage that no fault has done.
 *  R2. In a calm world no transient cause is true.
 *  R3. In a steady world no node is down or without quorum, and nothing overtakes or cancels an
 *      order or takes its VM.
 *  R4. A scenario that states outcomes thereby says that its equipment is set up to work. While it
 *      is steady, nothing in it is out of reach, offline or stalled, and no state, holder or limit
 *      keeps a plain order from being carried out.
 *
 * The transient causes of R2 are a timeout, an error and a busy VM. For a busy VM, other orders
 * must have been over for as long as the faults. An order may always blame its own `time-limit`, or
 * a `disk-wait` under 5 s. Under R4, an order also has to name some cause. Its plain orders are a
 * migration of memory alone, a pause, `restart`, `export`, `backup`, `redirect` and `prefer`. */
#include "checks/oracles/trackers/clusters.h"
#include "checks/oracles/trackers/damage.h"
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare.h"
#include "cluster/groups/groups_records.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "nic/net_records.h"
#include "records/action_end.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

#include <string.h>

/* With a shorter `disk-wait`, a storage timeout is accepted even without a fault. */
#define USUAL_DISK_WAIT_NS (5 * SIM_S)
#define STEADY_NS          (5 * SIM_S)

/* An order, and the world at its start. */
struct order {
    const struct scenario_item *item;
    uint32_t vm;
    uint32_t node; /* Where the VM had been running for STEADY_NS, or SIM_NONE. */
    sim_time started_at;
    /* When any order had last begun or ended, and when the VM was last affected. */
    sim_time previous_order_at, affected_at;
};

struct state {
    struct order latest; /* The order that began last. */
    sim_time automatic_move_at, link_changed_at;
    sim_time *runs_since;    /* For each VM, when it last began to run. */
    sim_time *quorum_since;  /* For each node; SIM_NEVER while a node of a cluster has no quorum. */
    bool has_external_files; /* Files come from outside, or an order has changed them. */
    /* A quarantine or an order may have taken a node or a path out of service. */
    bool may_lack_parts;
    bool states_outcomes;  /* R4 */
    struct order spurious; /* The first order whose cause was not true. */
    const char *spurious_text;
    sim_time spurious_at;
};

/* Returns whether a migration hit a storage timeout with a lowered `disk-wait`. Storage that is
 * merely slow or busy can cause that. */
static bool hit_lowered_disk_wait(const struct scenario_item *item, uint32_t cause)
{
    return cause == CAUSE_STORAGE_TIMEOUT && item->kind == SCENARIO_MIGRATE &&
           item->action.migrate.policy.disk_wait_ns < USUAL_DISK_WAIT_NS;
}

/* Returns whether a backup has lost its target as its own `fails-after` asks. */
static bool was_told_to_fail(const struct scenario_item *item, uint32_t cause)
{
    return cause == CAUSE_STORAGE_OFFLINE && item->kind == SCENARIO_BACKUP &&
           item_quantity(item, "fails-after") != QUANTITY_ABSENT;
}

static bool is_calm(const struct oracle_run *oracle, const struct order *order)
{
    const struct state *state = oracle->state;
    const sim_time since = order->started_at - IMPACT_GRACE_NS;
    if (order->vm != SIM_NONE && (impact_is_storage_full(oracle, order->vm) ||
                                  impact_is_under_user_service(oracle, order->vm))) {
        return false;
    }
    return max_i64(settling_of(oracle)->disturbed_at, order->affected_at) < since &&
           max_i64(state->automatic_move_at, state->link_changed_at) < since &&
           impact_active_disruptions(oracle) == 0;
}

/* Returns whether a calm world is steady. */
static bool is_steady(const struct oracle_run *oracle, const struct order *order)
{
    const struct state *state = oracle->state;
    sim_time changed_at = order->previous_order_at;
    for (uint32_t i = 0; i < oracle->scenario->node_count; i++) {
        changed_at = max_i64(changed_at, state->quorum_since[i]);
    }
    if (order->vm != SIM_NONE &&
        (order->node == SIM_NONE || !instances_any_running(oracle, order->vm) ||
         scenario_vm_on(oracle->scenario, order->vm, order->node)->replica.site != 0)) {
        return false;
    }
    return changed_at < order->started_at - STEADY_NS && !state->may_lack_parts;
}

/* Returns whether a migration takes only its VM's memory to another node that accepts VMs. */
static bool is_plain_migration(const struct oracle_run *oracle, const struct order *order)
{
    const struct scenario *scenario = oracle->scenario;
    const uint32_t to = order->item->action.migrate.to;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (i != order->vm && spare_share_a_lun(scenario, order->vm, i)) {
            return false;
        }
    }
    return to != SIM_NONE && to != order->node && !clusters_is_paused(oracle, to) &&
           scenario->vms[order->vm].layout == NULL &&
           scenario_vm_on(scenario, order->vm, to)->replica.site == 0;
}

/* Returns whether the order needs nothing but a steady world (R4). */
static bool is_plain(const struct oracle_run *oracle, const struct order *order)
{
    switch (order->item->kind) {
    case SCENARIO_MIGRATE:
    case SCENARIO_QUICK_MIGRATE:
        return is_plain_migration(oracle, order);
    case SCENARIO_POWER:
        return order->item->action.power.verb == SCENARIO_PAUSE;
    case SCENARIO_RESTART:
    case SCENARIO_EXPORT:
    case SCENARIO_BACKUP:
    case SCENARIO_REDIRECT:
    case SCENARIO_PREFER:
        return true;
    default:
        return false;
    }
}

/* Returns whether a steady world rules the cause out (R3, R4). */
static bool needs_change(const struct oracle_run *oracle, const struct order *order, uint32_t cause)
{
    const bool is_set_up = ((const struct state *)oracle->state)->states_outcomes;
    switch (cause) {
    case CAUSE_NODE_DOWN:
    case CAUSE_NO_QUORUM:
    case CAUSE_OVERTAKEN:
    case CAUSE_CANCELLED:
    case CAUSE_VM_LOST:
        /* A PC may switch itself off. */
        return order->vm == SIM_NONE ||
               oracle->scenario->vms[order->vm].guest.machine != SCENARIO_PC;
    case CAUSE_UNSPECIFIED:
    case CAUSE_UNREACHABLE:
    case CAUSE_STORAGE_OFFLINE:
    case CAUSE_STALLED:
        return is_set_up;
    case CAUSE_WRONG_STATE:
    case CAUSE_NOT_FOUND:
    case CAUSE_IN_USE:
    case CAUSE_LIMIT:
        return is_set_up && is_plain(oracle, order);
    default:
        return false;
    }
}

/* Returns whether the cause breaks one of R2 to R4. The start of the run counts as an order. */
static bool is_spurious(const struct oracle_run *oracle, const struct order *order, uint32_t cause)
{
    if (!is_calm(oracle, order) || hit_lowered_disk_wait(order->item, cause) ||
        was_told_to_fail(order->item, cause)) {
        return false;
    }
    if (cause_rows[cause].is_transient) {
        return cause_rows[cause].class == CLASS_FAULT ||
               max_i64(order->previous_order_at, 0) < order->started_at - IMPACT_GRACE_NS;
    }
    return is_steady(oracle, order) && needs_change(oracle, order, cause);
}

static void take_start(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item == NULL || !item_is_order(item)) {
        return;
    }
    const uint32_t vm = item_named_vm(item);
    const bool has_run = vm != SIM_NONE && instances_of(oracle, vm)->count == 1 &&
                         instances_any_running(oracle, vm) &&
                         state->runs_since[vm] < record->time - STEADY_NS;
    state->latest = (struct order){
        .item = item,
        .vm = vm,
        .node = has_run ? instances_of(oracle, vm)->items[0].node : SIM_NONE,
        .started_at = record->time,
        .previous_order_at = settling_of(oracle)->ordered_at,
        .affected_at = vm != SIM_NONE ? impact_last_affected(oracle, vm) : SETTLING_LONG_AGO,
    };
    state->has_external_files |=
        action_has(item, ACTION_CHANGES_FILES) ||
        (item->kind == SCENARIO_REPLICATE && item_chooses(item, "do", "damage"));
    state->may_lack_parts |= item->kind == SCENARIO_UNBIND ||
                             item->kind == SCENARIO_REMOVE_VIRTUAL_NETWORK ||
                             item->kind == SCENARIO_REPLACE_DISK;
}

static void take_end(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct order *order = &state->latest;
    const struct settling *settling = settling_of(oracle);
    if (order->item == NULL || oracle_item(oracle, record) != order->item ||
        action_end_is_success(record)) {
        return;
    }
    const struct result result = action_end_result(record);
    bool was_alone = settling_has_healed(settling) && settling->orders == 1 &&
                     max_i64(settling->disturbed_at, settling->ordered_at) <= order->started_at;
    if (!was_alone || state->has_external_files || damage_affects_vm(oracle, order->vm) ||
        damage_in_any_flow(oracle)) {
        return;
    }
    if (state->spurious.item == NULL && is_spurious(oracle, order, result.cause)) {
        state->spurious = *order;
        state->spurious_text = arena_copy(oracle->arena, record->text, strlen(record->text));
        state->spurious_at = record->time;
    }
    if (result.outcome != OUTCOME_REFUSED && result.cause == CAUSE_DAMAGED) {
        oracle_check(oracle, record->time, false,
                     "the %s '%s' found damage that no fault has done: %s",
                     action_of(order->item)->word, order->item->name, record->text);
    }
}

static struct state *state_of(void *context)
{
    return ((const struct oracle_run *)context)->state;
}

static void take_runs(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    if (instance != NULL) {
        state_of(context)->runs_since[instance->vm] = record->time;
    }
}

static void take_automatic_move(void *context, const struct record *record)
{
    state_of(context)->automatic_move_at = record->time;
}

/* Notes a change of a link's state, whether or not a fault has caused it. */
static void take_link_state(void *context, const struct record *record)
{
    if (record->time > 0) {
        state_of(context)->link_changed_at = record->time;
    }
}

static void take_started(void *context, const struct record *record)
{
    state_of(context)->quorum_since[oracle_index(context, record->origin, SCENARIO_NODE)] =
        SIM_NEVER;
}

static void take_quorum(void *context, const struct record *record)
{
    const struct cluster_quorum_fields *fields = record_fields(record);
    state_of(context)->quorum_since[oracle_index(context, record->origin, SCENARIO_NODE)] =
        fields->has != 0 ? record->time : SIM_NEVER;
}

static void take_member(void *context, const struct record *record)
{
    const struct cluster_member_fields *fields = record_fields(record);
    state_of(context)->may_lack_parts |= fields->state == PHASE_QUARANTINED;
}

/* Reports a spurious cause, unless overload explains it. */
static void finish(struct oracle_run *oracle, sim_time now)
{
    const struct state *state = oracle->state;
    const struct order *order = &state->spurious;
    (void)now;
    if (order->item != NULL &&
        !settling_load_explains_delay(oracle, order->vm, order->started_at, state->spurious_at,
                                      state->spurious_at + 1)) {
        oracle_check(oracle, state->spurious_at, false,
                     "the %s '%s' met trouble, although there was none: %s",
                     action_of(order->item)->word, order->item->name, state->spurious_text);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->automatic_move_at = state->link_changed_at = SETTLING_LONG_AGO;
    state->runs_since = arena_alloc(oracle->arena, scenario->vm_count * sizeof(sim_time));
    state->quorum_since = arena_alloc(oracle->arena, scenario->node_count * sizeof(sim_time));
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        state->quorum_since[i] = scenario->nodes[i].cluster != SIM_NONE ? SIM_NEVER : 0;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        state->has_external_files |= scenario->vms[i].from.source != NULL;
    }
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        state->has_external_files |= scenario->volumes[i]->image != NULL;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        state->states_outcomes |= scenario->timeline[i].outcome != STATED_NOTHING &&
                                  scenario->timeline[i].kind != SCENARIO_FAULT;
    }
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_end),
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(net_record_kinds[NET_LINK_STATE], take_link_state),
    READS(groups_record_kinds[GROUPS_MOVES], take_automatic_move),
    READS(members_record_kinds[CLUSTER_STARTED], take_started),
    READS(members_record_kinds[CLUSTER_QUORUM], take_quorum),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    {0},
};

const struct oracle_row true_causes_tracker = {
    .part_of = &orders_oracle, .readings = readings, .open = open_state, .finish = finish};
