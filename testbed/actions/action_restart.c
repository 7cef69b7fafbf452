/* testbed/actions/action_restart.c - `restart`: a guest flushes its disks and boots again. */
#include "testbed/actions/order.h"
#include "testbed/language/loader.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/language/schema_maps.h"
#include "testbed/run/vm_orders.h"
#include "testbed/world/service_vms.h"

struct restart {
    const struct yaml_node *source;
    uint32_t vm;
    int64_t timeout_ns;
};

static const struct schema_key keys[] = {
    {.name = "vm",
     AT(restart, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VM. Its guest is a model, or a PC on a `hyper-v` board."},
    {.name = "timeout",
     AT(restart, timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .default_text = "1min",
     .meaning = "How long the guest may take to flush its disks. After that the restart fails, and "
                "the guest keeps running."},
};
static const struct schema_map map = {
    .name = "timeline.restart",
    .bytes = sizeof(struct restart),
    KEYS(keys),
    .shorthand = "vm",
    .meaning = "A guest finishes its writes, flushes its disks and boots again on the same node. A "
               "`reboot` with `power` does not wait for the guest.",
};

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct restart *restart = action_arguments(item);
    if (restart->vm != SIM_NONE && scenario->vms[restart->vm].guest.machine == SCENARIO_PC &&
        scenario->vms[restart->vm].guest.board != SCENARIO_HYPER_V_BOARD) {
        diagnostics_error(
            diagnostics, loader_place(restart->source, "vm"),
            "'%s' is a PC, which cannot be asked to shut down; use 'power' with 'do: reboot'",
            scenario->vms[restart->vm].name);
    }
}

static void on_ended(void *context, const struct vm_order *order)
{
    struct timeline_item *item = context;
    struct vms_vm *record = world_vm_record(item->timeline->world, order->node, order->vm);
    if (order->err == RT_OK && record != NULL && vms_instance(record) == NULL) {
        order_end(item, OUTCOME_SUCCEEDED,
                  "the guest stopped, but its node lost the VM and left the boot to the cluster");
    } else if (order->err == RT_OK) {
        order_succeed(item);
    } else {
        order_end(item, order->err == RT_REFUSED ? OUTCOME_REFUSED : OUTCOME_FAILED, "%s",
                  order->why);
    }
}

static bool may_stop(void *item)
{
    return order_pass_stage(item, STAGE_HALF_DONE, " after the guest had stopped");
}

static void start(struct timeline_item *item)
{
    const struct restart *restart = timeline_arguments(item);
    const struct machine *guest =
        world_clock(item->timeline->world, (struct scenario_part){SCENARIO_VM, restart->vm});
    const struct vm_order wanted = {.verb = VMS_ORDER_RESTART,
                                    .flush_ns = restart->timeout_ns,
                                    .vm = restart->vm,
                                    .cause = item->cause,
                                    .may_stop = may_stop,
                                    .ends = on_ended,
                                    .context = item};
    bool hangs = guest != NULL && machine_is_frozen(guest); /* nobody can log on to it */
    order_set_stage(item, STAGE_PREPARES, NULL);
    uint32_t node = hangs ? SIM_NONE : vm_order_give(item->timeline->faults, wanted)->node;
    if (node == SIM_NONE) {
        order_end(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "the VM is not running"));
    } else {
        order_follow(item, node);
    }
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct restart *restart = action_arguments(item);
    report_add(text, "the restart of %s", scenario->vms[restart->vm].name);
}

const struct action action_restart = {
    .word = "restart",
    .meaning = "Restart a guest cleanly.",
    .map = &map,
    .check = check,
    .start = start,
    .subject = subject,
    ORDER_ACTION,
};
