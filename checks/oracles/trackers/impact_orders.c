/* checks/oracles/trackers/impact_orders.c - decides which VMs and parts an order disrupts (T3 to
 * T5). */
#include "checks/oracles/trackers/impact_private.h"

#include "checks/spare/spare.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "records/action_end.h"

/* Applies the start or end of an order to the VM that it names and, for a failover, to the VM's
 * LUN group (T3, T4). */
static void apply_order_to_vm(struct impact_change change, const struct scenario_item *item,
                              uint32_t vm)
{
    const struct scenario *scenario = change.oracle->scenario;
    struct impact_state *state = change.oracle->state;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (i != vm && !(item->kind == SCENARIO_FAIL_OVER && spare_share_a_lun(scenario, vm, i))) {
            continue;
        }
        impact_apply(&state->vms[i].orders, change);
        impact_expose(state, i, change.now);
        if (!action_has(item, ACTION_KEEPS_VMS_RUNNING)) {
            impact_apply(&state->vms[i].direct, change);
        }
    }
}

/* Keeps the VM affected after a failed import, and releases it after a successful one (T5). An
 * interrupted import leaves disks that fail all requests. */
static void end_import(struct vm_impact *vm, const struct record *end)
{
    bool is_half_replaced =
        action_end_is_refusal(end) ? vm->is_half_replaced : !action_end_is_success(end);
    if (is_half_replaced && !vm->is_half_replaced) {
        vm->direct.count++;
    } else if (!is_half_replaced && vm->is_half_replaced) {
        vm->direct.count--;
    }
    vm->is_half_replaced = is_half_replaced;
}

/* If `part` is a volume, makes each VM that uses it a subject of the order (T4). */
static void apply_order_to_volume(void *context, struct scenario_part part)
{
    const struct impact_change *change = context;
    struct impact_state *state = change->oracle->state;
    const struct scenario *scenario = change->oracle->scenario;
    for (uint32_t i = 0; part.kind == SCENARIO_VOLUME && i < scenario->vm_count; i++) {
        if (spare_uses_place(scenario, i, part)) {
            impact_apply(&state->vms[i].orders, *change);
            impact_expose(state, i, change->now);
        }
    }
}

/* Ends the disruption of an evicted node that has joined its cluster again. */
static void end_eviction(void *context, struct scenario_part node)
{
    struct impact_change change = *(const struct impact_change *)context;
    struct node_impact *impact = &tracker_state(change.oracle)->nodes[node.index];
    change.delta =
        impact->direct.count > 0 && impact->is_evicted ? DISRUPTION_ENDS : DISRUPTION_INSTANT;
    impact->is_evicted = false;
    impact_affect_part(&change, node);
}

static void mark_evicted(void *context, struct scenario_part node)
{
    const struct impact_change *change = context;
    const struct impact_state *state = change->oracle->state;
    state->nodes[node.index].is_evicted = true;
}

/* Returns whether the parts that the order names stay disrupted after its end (T5). */
static bool leaves_parts_out_of_service(const struct scenario_item *item, const struct record *end)
{
    bool is_temporary = !action_has(item, ACTION_HARM_LASTS) || item_durations_ns(item) > 0;
    return !is_temporary && !action_end_is_refusal(end);
}

void impact_track_order(const struct oracle_run *oracle, const struct record *record, bool starts)
{
    uint32_t index = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    const struct scenario_item *item =
        index != SIM_NONE ? &oracle->scenario->timeline[index] : NULL;
    if (item == NULL || !item_is_order(item) || !impact_update_active(oracle, index, starts)) {
        return;
    }

    struct impact_change change = {
        .oracle = oracle,
        .now = record->time,
        .delta = starts ? DISRUPTION_BEGINS : DISRUPTION_ENDS,
        .is_in_severity = item->kind == SCENARIO_PATCH,
    };
    if (item->kind == SCENARIO_PATCH) {
        impact_join_series(oracle, record->time)->reboots_nodes = true;
    }

    uint32_t vm = item_named_vm(item);
    if (vm != SIM_NONE) {
        apply_order_to_vm(change, item, vm);
        if (!starts && action_has(item, ACTION_REPLACES_FILES)) {
            end_import(&tracker_state(oracle)->vms[vm], record);
        }
    } else if (!starts && item->kind == SCENARIO_JOIN && action_end_is_success(record)) {
        item_each_part(item, end_eviction, &change);
    } else if (action_has(item, ACTION_KEEPS_VMS_RUNNING)) {
        item_each_part(item, apply_order_to_volume, &change);
    } else if (starts || !leaves_parts_out_of_service(item, record)) {
        item_each_part(item, impact_affect_part, &change);
    } else if (item->kind == SCENARIO_EVICT) {
        item_each_part(item, mark_evicted, &change);
    }

    if (item->kind == SCENARIO_FORCE_QUORUM && (starts || action_end_is_refusal(record))) {
        impact_apply_to_world(&tracker_state(oracle)->networks, change);
    }
}
