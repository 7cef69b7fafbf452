/* testbed/actions/action_restart.c - `restart`: a guest flushes its disks and boots again. */
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/orders/vm_orders.h"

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
     .safe = "1s",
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

/* Rejects the restart of a PC, unless it has the Hyper-V board. */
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

static void go_on(struct timeline_item *item)
{
    struct result result;
    if (vm_order_result(item->state, &result)) {
        (void)sim_because(item->timeline->world->sim, item->trigger);
        timeline_say_end(item, result);
    }
}

static void start(struct timeline_item *item)
{
    const struct restart *restart = timeline_arguments(item);
    const struct vm_order wanted = {.verb = VMS_ORDER_RESTART,
                                    .flush_ns = restart->timeout_ns,
                                    .vm = restart->vm,
                                    .cause = item->cause,
                                    .item = item};
    item->state = vm_order_give(item->timeline->world, wanted);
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
    .go_on = go_on,
    .common_properties = &order_properties,
    .tell = order_tell,
    .effects = &effects_of_restart,
};
