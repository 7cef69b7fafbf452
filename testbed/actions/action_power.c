/* testbed/actions/action_power.c - `power`: a machine is switched, crashed or stopped. */
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/judge_item.h"
#include "language/hosts/scenario_groups.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "report/summary/teller.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/orders/shutdown.h"
#include "testbed/run/orders/vm_orders.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_layouts.h"

#include <string.h>

static const struct schema_choice power_choices[] = {
    {"power-on", SCENARIO_POWER_ON, "a machine that is off starts"},
    {"power-off", SCENARIO_POWER_OFF,
     "a node shuts down, as by `shut-down`; a VM stops at once, and its guest is not told"},
    {"crash", SCENARIO_CRASH, "power loss: tasks, memory and volatile device state are lost"},
    {"reboot", SCENARIO_REBOOT, "crash and power-on at once"},
    {"freeze", SCENARIO_FREEZE, "it hangs: tasks and timers stop, its clock goes on"},
    {"thaw", SCENARIO_THAW, "the end of a freeze"},
    {"pause", SCENARIO_PAUSE, "pauses a VM and its clock"},
    {"resume", SCENARIO_RESUME, "the end of a pause"},
    {0}};

static const struct schema_key power_keys[] = {
    {.name = "machine",
     AT(scenario_power, machine),
     .type = SCHEMA_PART,
     .parts = ANY_POWERED,
     .required = true,
     .meaning = "A node, a client, a VM, an array or one of its controllers."},
    {.name = "do",
     AT(scenario_power, verb),
     .type = SCHEMA_CHOICE,
     .choices = power_choices,
     .required = true,
     .safe = SCHEMA_WRITTEN,
     .undrawn = "The faults `reboot` and `freeze` stand for `reboot`, `freeze` and `thaw`.",
     .meaning = "What happens to it."},
};

static const struct schema_map power_map = {
    .name = "timeline.power",
    .bytes = sizeof(struct scenario_power),
    KEYS(power_keys),
    .meaning = "Changes the power state of a machine. An order for a VM takes effect even while "
               "its node hangs, but the VM stays down until the thaw.",
};

/* Rejects `pause` and `resume` for anything but a VM. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct scenario_power *power = &item->action.power;
    bool of_vm = power->verb == SCENARIO_PAUSE || power->verb == SCENARIO_RESUME;
    if (of_vm && power->machine.kind != SCENARIO_VM && power->machine.kind != SCENARIO_NO_PART) {
        diagnostics_error(
            diagnostics, loader_place(power->source, "do"),
            "only a VM can be paused and resumed, and '%s' is a %s; freeze and thaw stop a host",
            scenario_part_name(scenario, power->machine),
            scenario_part_kind_name(power->machine.kind));
    }
}

/* Returns whether a power-on found only the paused copy on the source of a migration. The source
 * regards its own copy as the VM, even if the target's copy has crashed. */
static bool has_met_old_copy(const struct timeline_item *item, const struct vm_order *order)
{
    const struct judge_vm *vm = judge_vm(item->timeline->judge, order->vm);
    return order->verb == VMS_ORDER_ON && order->was_on && vm->asked_off &&
           vm->state == JUDGE_VM_PAUSED;
}

/* Ends the item once its order has a result. The item's state is a vm_order for a VM, or the
 * shutdown state for a node. */
static void go_on(struct timeline_item *item)
{
    const struct scenario_power *power = timeline_arguments(item);
    if (power->machine.kind != SCENARIO_VM) {
        shutdown_go_on(item);
        return;
    }
    if (item->state == NULL || item->ended) {
        return;
    }
    struct result result;
    if (!vm_order_result(item->state, &result)) {
        return;
    }
    if (result.outcome == OUTCOME_SUCCEEDED && has_met_old_copy(item, item->state)) {
        timeline_end_as(item, OUTCOME_FAILED, REASON(BUSY, "the VM is being handed over"));
    } else {
        timeline_say_end(item, result);
    }
}

/* Returns whether the node needs an orderly shutdown before its power goes off: it is a cluster
 * node with quorum, or a running standalone host whose VMs have stop actions. */
static bool shuts_down_in_order(const struct world *world, uint32_t node)
{
    const struct scenario *scenario = world->scenario;
    bool has_actions = false;
    if (scenario->nodes[node].cluster != SIM_NONE) {
        return world_has_quorum(world, node);
    }
    for (uint32_t vm = 0; vm < scenario->vm_count && !has_actions; vm++) {
        has_actions = scenario->vms[vm].stop_action != VMS_STOP_TURN_OFF &&
                      world_home_of_vm(world, vm) == node;
    }
    return has_actions && machine_runs(world->nodes[node].machine);
}

/* Starts the power action. Switching a node off becomes an orderly shutdown if it has quorum, or is
 * a running standalone host whose VMs have stop actions. */
static void start(struct timeline_item *item)
{
    const struct scenario_power *power = timeline_arguments(item);
    if (power->verb == SCENARIO_POWER_OFF && power->machine.kind == SCENARIO_NODE &&
        shuts_down_in_order(item->timeline->world, power->machine.index)) {
        shutdown_start(item, power->machine, SCENARIO_SHUTDOWN_AS_CLUSTER, QUANTITY_ABSENT);
        return;
    }
    struct world *world = item->timeline->world;
    if (power->verb == SCENARIO_POWER_ON && power->machine.kind == SCENARIO_VM &&
        world->scenario->vms[power->machine.index].cluster == SIM_NONE &&
        world_is_read_only(world, world_home_of_vm(world, power->machine.index))) {
        timeline_end_as(item, OUTCOME_REFUSED, WORLD_READ_ONLY);
        return;
    }
    const struct vm_order order = {.flush_ns = power->flush_ns, .cause = item->cause, .item = item};
    item->state =
        timeline_spares(item) ? NULL : fault_driver_power(item->timeline->faults, power, order);
    if (item->state != NULL) {
        go_on(item);
    } else {
        timeline_say_done(item, "done");
    }
    SIM_CHECK(world_check(item->timeline->world));
}

/* Appends why the cluster has not started a VM since the item switched it on, if that is so. */
static void add_hindrance(struct report_text *text, const struct teller *teller, uint32_t item)
{
    const struct scenario_power *power = &teller->scenario->timeline[item].action.power;
    if (power->verb != SCENARIO_POWER_ON || power->machine.kind != SCENARIO_VM) {
        return;
    }
    const struct judge_vm_health *vm = &judge_health(teller->judge)->vms[power->machine.index];
    const sim_time ordered_at = judge_action_start(teller->judge, item);
    if (vm->hindrance[0] != '\0' && vm->hindered_at >= ordered_at && vm->runs_since < ordered_at) {
        report_add(text, "; it did not start: %s", vm->hindrance);
    }
}

static void tell_power(const struct teller *teller, uint32_t item)
{
    static const char *const verbs[] = {
        [SCENARIO_POWER_ON] = "was switched on",
        [SCENARIO_POWER_OFF] = "was switched off",
        [SCENARIO_CRASH] = "lost power",
        [SCENARIO_REBOOT] = "was restarted",
        [SCENARIO_FREEZE] = "froze",
        [SCENARIO_THAW] = "thawed",
        [SCENARIO_PAUSE] = "was paused",
        [SCENARIO_RESUME] = "was resumed",
    };

    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const struct scenario_power *power = &teller->scenario->timeline[item].action.power;
    const struct result result = judge_result(teller->judge, item);
    const struct judge_item *facts = judge_item(teller->judge, item);
    bool has_ended = facts->ended_at != SIM_NEVER;

    const char *title = teller->scenario->timeline[item].title;
    report_add_subject(&text, title != NULL ? title : teller_part(teller, power->machine));
    report_add(&text, " %s at %s", title != NULL ? "was ordered" : verbs[power->verb],
               report_when(teller->result, judge_action_start(teller->judge, item), figure));
    if (result.outcome == OUTCOME_IN_DOUBT) {
        report_add(&text, ", but the result is unknown");
        report_end_gist(&text);
        report_add(&text, ": %s", result_detail(result));
    } else if (result.outcome == OUTCOME_FAILED) {
        report_add(&text, " without effect");
        report_end_gist(&text);
        report_add(&text, ": %s", result_detail(result));
    } else if (!has_ended && power->machine.kind == SCENARIO_VM) {
        report_add(&text, ", but the order was still waiting when the run ended");
    } else if (power->machine.kind == SCENARIO_VM && facts->ended_at - facts->started_at >= SIM_S) {
        report_end_gist(&text);
        report_add(&text, "; the order took %s",
                   report_time(facts->ended_at - facts->started_at, figure));
    }

    add_hindrance(&text, teller, item);
    teller_say(teller, &text);
}

const struct action action_power = {
    .word = "power",
    .common_properties = &order_result_properties,
    .traits = ACTION_ACTS_AS_FAULT | ACTION_SWITCHES_POWER | ACTION_AWAITS_REJOIN,
    .meaning = "Change a machine's power state.",
    .map = &power_map,
    .check = check,
    .start = start,
    .wake = go_on,
    .go_on = go_on,
    .tell = tell_power,
    .effects = &effects_of_power,
};
