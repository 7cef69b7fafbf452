/* testbed/actions/action_shut_down.c - `shut-down`: the orderly shutdown of a node or of a whole
 * cluster. */
#include "checks/judge/judge_item.h"
#include "cluster/groups/groups_settings.h"
#include "language/hosts/scenario_groups.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"
#include "records/run_records.h"
#include "report/summary/teller.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/orders/shutdown.h"

struct shut_down {
    const struct yaml_node *source;
    struct scenario_part machine;
    int64_t for_ns;
    int vms; /* An enum groups_shutdown, or a SCENARIO_SHUTDOWN_ value of scenario_groups.h. */
};

static const struct schema_key keys[] = {
    {.name = "machine",
     AT(shut_down, machine),
     .type = SCHEMA_PART,
     .parts = PART(SCENARIO_NODE) | PART(SCENARIO_CLUSTER),
     .required = true,
     .meaning = "A node, or a whole cluster."},
    {.name = "for",
     AT(shut_down, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .derived = "it stays off",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Makes it a reboot: the power is off for this long, and the action ends when the "
                "nodes have rejoined, except those that are no members. A fault that keeps a node "
                "without power outlasts it."},
    {.name = "vms",
     AT(shut_down, vms),
     .type = SCHEMA_CHOICE,
     .choices = schema_shutdown_choices,
     .default_text = "as-cluster",
     .safe = SCHEMA_ANY,
     .meaning = "What becomes of the VMs of a node. Those of a whole cluster wait, and others "
                "follow their `stop-action`."},
};

static const struct schema_map map = {
    .name = "timeline.shut-down",
    .bytes = sizeof(struct shut_down),
    KEYS(keys),
    .shorthand = "machine",
    .meaning = "A node stops or moves its clustered VMs, gives up its vote, and switches itself "
               "off. A whole cluster stops its VMs in the reverse of their start order.",
};

/* Rejects a `vms` option that is not possible for a standalone host or for a whole cluster. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct shut_down *order = action_arguments(item);
    if (order->machine.kind == SCENARIO_NODE &&
        scenario->nodes[order->machine.index].cluster == SIM_NONE &&
        order->vms != SCENARIO_SHUTDOWN_AS_CLUSTER) {
        diagnostics_error(diagnostics, loader_place(order->source, "vms"),
                          "'%s' is in no cluster; give its VMs a `stop-action` instead",
                          scenario_part_name(scenario, order->machine));
    }
    if (order->machine.kind == SCENARIO_NODE && order->vms == SHUTDOWN_SAVE &&
        scenario->nodes[order->machine.index].version == SCENARIO_VERSION_PROXMOX) {
        diagnostics_error(diagnostics, loader_place(order->source, "vms"),
                          "Proxmox VE has no quick migration; use `migrate`");
    }
    if (order->machine.kind == SCENARIO_CLUSTER && order->vms != SCENARIO_SHUTDOWN_AS_CLUSTER &&
        order->vms != SCENARIO_SHUTDOWN_CONDITIONAL && order->vms != SHUTDOWN_WAIT) {
        diagnostics_error(
            diagnostics, loader_place(order->source, "vms"),
            "when a whole cluster shuts down, its VMs have nowhere to go; leave `vms` out");
    }
}

static void start(struct timeline_item *item)
{
    const struct shut_down *order = timeline_arguments(item);
    shutdown_start(item, order->machine, order->vms, order->for_ns);
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct shut_down *order = action_arguments(item);
    report_add(text, "the %s of %s", order->for_ns != QUANTITY_ABSENT ? "reboot" : "shutdown",
               scenario_part_name(scenario, order->machine));
}

/* Reports the order's outcome, and each VM for which the shutdown had to wait. */
static void tell(const struct teller *teller, uint32_t item)
{
    const struct judge_item *facts = judge_item(teller->judge, item);
    order_tell(teller, item);
    for (uint32_t i = 0; i < facts->stay_count; i++) {
        struct report_text text = {0};
        subject(&text, teller->scenario, &teller->scenario->timeline[item]);
        report_add(&text, " had to wait for %s, which could not migrate",
                   teller->scenario->vms[facts->stays[i].vm].label.shown);
        report_end_gist(&text);
        report_add(&text, ": %s", facts->stays[i].why);
        teller_say(teller, &text);
    }
}

const struct action action_shut_down = {
    .word = ACTION_SHUT_DOWN,
    .traits =
        ACTION_USES_SETTINGS | ACTION_SHUTS_DOWN | ACTION_SWITCHES_POWER | ACTION_AWAITS_REJOIN,
    .meaning = "Shut down or reboot a node or a cluster in order.",
    .map = &map,
    .check = check,
    .common_properties = &order_properties,
    .start = start,
    .wake = shutdown_go_on,
    .go_on = shutdown_go_on,
    .tell = tell,
    .subject = subject,
    .effects = &effects_of_shut_down,
};
