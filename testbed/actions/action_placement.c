/* testbed/actions/action_placement.c - `pause-node`, `resume-node`, `move-vm` and `prefer`:
 * orders for which the cluster decides where its VMs go. */
#include "testbed/actions/action_placement.h"

#include "base/follow_on_errors.h"
#include "cluster/base/memory_limits.h"
#include "language/hosts/scenario_clusters.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"
#include "testbed/actions/cluster_order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/world/services/service_groups.h"

#include <string.h>

struct placement_order {
    const struct yaml_node *source;
    uint32_t node, vm;
    struct scenario_indices owners;
};

/* ---- pause-node, resume-node ---- */

static const struct schema_key node_keys[] = {
    {.name = "node",
     AT(placement_order, node),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "A node of a cluster. Its name may stand in place of the map."},
};

static void check_node(struct scenario *scenario, struct scenario_item *item,
                       struct diagnostics *diagnostics)
{
    const struct placement_order *order = action_arguments(item);
    if (order->node != SIM_NONE && scenario->nodes[order->node].cluster == SIM_NONE) {
        diagnostics_error(diagnostics, loader_place(order->source, "node"),
                          "'%s' is in no cluster; add it to the `nodes` of one",
                          scenario->nodes[order->node].name);
    }
}

static void start_node(struct timeline_item *item)
{
    const struct placement_order *order = timeline_arguments(item);
    bool pauses = timeline_scenario_item(item)->kind == SCENARIO_PAUSE_NODE;
    given_order_start_item(item, order->node,
                           (struct stored_order){.kind = pauses ? ORDER_PAUSE : ORDER_RESUME,
                                                 .host = (uint16_t)order->node});
}

#define NODE_ACTION                                                                                \
    CLUSTER_ORDER_ACTION, .check = check_node, .start = start_node, .subject = name_node

static void name_node(struct report_text *text, const struct scenario *scenario,
                      const struct scenario_item *item)
{
    const struct placement_order *order = action_arguments(item);
    report_add(text, "%s %s", item->kind == SCENARIO_PAUSE_NODE ? "pausing" : "resuming",
               scenario->nodes[order->node].label.shown);
}

static const struct schema_map pause_map = {
    .name = "timeline.pause-node",
    .bytes = sizeof(struct placement_order),
    KEYS(node_keys),
    .shorthand = "node",
    .meaning = "The cluster gives the node no more VMs, also after a reboot. Those that it has "
               "stay; `drain` moves them too.",
};

const struct action action_pause_node = {
    NODE_ACTION,
    .word = "pause-node",
    .traits = ACTION_KEEPS_VMS_RUNNING | ACTION_PAUSES_NODE,
    .meaning = "Keep further VMs off a node of a cluster.",
    .map = &pause_map,
    .effects = &effects_of_pause,
};

static const struct schema_map resume_map = {
    .name = "timeline.resume-node",
    .bytes = sizeof(struct placement_order),
    KEYS(node_keys),
    .shorthand = "node",
    .meaning = "Ends the pause of a `pause-node` or a `drain`. No VM moves; `return` brings them "
               "back too.",
};

const struct action action_resume_node = {
    NODE_ACTION,
    .word = "resume-node",
    .traits = ACTION_KEEPS_VMS_RUNNING | ACTION_RESUMES_NODE,
    .meaning = "Let a paused node take VMs again.",
    .map = &resume_map,
    .effects = &effects_of_resume,
};

void action_placement_make_resume(struct scenario_item *item, uint32_t node)
{
    const struct placement_order order = {.source = item->source, .node = node};
    item->kind = SCENARIO_RESUME_NODE;
    memcpy(&item->action, &order, sizeof order);
}

/* ---- move-vm, prefer ---- */

static const struct schema_key vm_keys[] = {
    {.name = "vm",
     AT(placement_order, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "A VM of a cluster."},
    {.name = "owners",
     AT(placement_order, owners),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NODE),
     .derived = "none",
     .meaning = "The nodes to try first, in this order."},
};

/* Rejects an order whose VM is in no cluster, or whose `owners` are not all nodes of that
 * cluster. */
static void check_vm(struct scenario *scenario, struct scenario_item *item,
                     struct diagnostics *diagnostics)
{
    const struct placement_order *order = action_arguments(item);
    if (order->vm == SIM_NONE) {
        return;
    }
    const struct scenario_vm *vm = &scenario->vms[order->vm];
    if (vm->cluster == SIM_NONE) {
        diagnostics_error(diagnostics, loader_place(order->source, "vm"),
                          "'%s' is in no cluster; give it a `cluster`", vm->name);
        return;
    }
    for (uint32_t i = 0; i < order->owners.count; i++) {
        uint32_t node = order->owners.items[i];
        if (node != SIM_NONE && scenario->nodes[node].cluster != vm->cluster) {
            diagnostics_unconnected(diagnostics, loader_place(order->source, "owners"),
                                    "'%s' is not a node of '%s', the cluster of '%s'",
                                    scenario->nodes[node].name,
                                    scenario->clusters[vm->cluster].name, vm->name);
        }
    }
}

static void start_move(struct timeline_item *item)
{
    const struct placement_order *order = timeline_arguments(item);
    cluster_order_hand_over(item, ORDER_MOVE_VM, order->vm, SIM_NONE);
}

static void name_move(struct report_text *text, const struct scenario *scenario,
                      const struct scenario_item *item)
{
    const struct placement_order *order = action_arguments(item);
    report_add(text, "the move of %s", scenario->vms[order->vm].label.shown);
}

static const struct schema_map move_map = {
    .name = "timeline.move-vm",
    .bytes = sizeof(struct placement_order),
    .keys = vm_keys,
    .key_count = 1,
    .shorthand = "vm",
    .meaning = "The cluster live-migrates a VM to the node that it finds best. A VM that is off "
               "only gets a new owner.",
};

const struct action action_move_vm = {
    CLUSTER_ORDER_ACTION,
    .word = "move-vm",
    .traits = ACTION_USES_SETTINGS | ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Migrate a VM to where its cluster finds best.",
    .map = &move_map,
    .check = check_vm,
    .start = start_move,
    .subject = name_move,
    .effects = &effects_of_move_vm,
};

/* Orders the cluster to set the VM's preferred owners. */
static void start_prefer(struct timeline_item *item)
{
    const struct placement_order *order = timeline_arguments(item);
    const struct scenario *scenario = item->timeline->world->scenario;
    const struct scenario_vm *vm = &scenario->vms[order->vm];
    struct vm_settings_change change = {.sets_preferred = true, .limits = MEMORY_LIMITS_KEPT};
    SIM_ASSERT(order->owners.count <= MEMBERS_MAX);
    for (uint32_t i = 0; i < order->owners.count; i++) {
        change.preferred.members[change.preferred.count++] =
            (uint8_t)scenario_member_of(&scenario->clusters[vm->cluster], order->owners.items[i]);
    }
    given_order_start_item(item, vm->node,
                           (struct stored_order){.kind = ORDER_SETTINGS,
                                                 .host = (uint16_t)vm->node,
                                                 .vm = (uint16_t)order->vm,
                                                 .settings = change});
}

static void name_prefer(struct report_text *text, const struct scenario *scenario,
                        const struct scenario_item *item)
{
    const struct placement_order *order = action_arguments(item);
    report_add(text, "setting the preferred owners of %s", scenario->vms[order->vm].label.shown);
}

static const struct schema_map prefer_map = {
    .name = "timeline.prefer",
    .bytes = sizeof(struct placement_order),
    KEYS(vm_keys),
    .meaning = "Replaces the `preferred-owners` of a VM in the database of its own cluster. "
               "The cluster of its replica is not affected.",
};

const struct action action_prefer = {
    CLUSTER_ORDER_ACTION,
    .word = "prefer",
    .traits = ACTION_CHANGES_SETTINGS | ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Change the preferred owners of a VM.",
    .map = &prefer_map,
    .check = check_vm,
    .start = start_prefer,
    .subject = name_prefer,
    .effects = &effects_of_prefer,
};
