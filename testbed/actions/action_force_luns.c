/* testbed/actions/action_force_luns.c - `force-luns`: takes a VM's LUNs from an owner that has
 * died. */
#include "cluster/storage/storage_vms.h"
#include "language/hosts/scenario_machines.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "testbed/actions/dead_host.h"
#include "testbed/actions/order_effects.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/storage/world_layouts.h"

struct force_luns {
    const struct yaml_node *source;
    uint32_t vm, to;
};

static const struct schema_key force_luns_keys[] = {
    {.name = "vm",
     AT(force_luns, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "A VM outside of a cluster, whose LUN another node owns."},
    {.name = "to",
     AT(force_luns, to),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .derived = "the VM stays on its node",
     .meaning = "Its new node, if its own is off. It is off there until `power-on`."},
};
static const struct schema_map force_luns_map = {
    .name = "timeline.force-luns",
    .bytes = sizeof(struct force_luns),
    KEYS(force_luns_keys),
    .shorthand = "vm",
    .meaning = "The node of a VM asks the owners of its LUNs for them, and takes those whose owner "
               "stays silent. If that owner only hangs, its VMs lose their disks.",
};

/* Returns whether the node can take over the disk: it must reach the disk's LUN, and the LUN
 * must have a single owner, because only a reservation fences a dead host. */
static bool can_be_taken(const struct scenario *scenario, const struct scenario_vm_disk *disk,
                         uint32_t node)
{
    return scenario_place_of(scenario, disk).has_one_owner &&
           scenario_reaches(scenario, node, disk->on);
}

/* Returns why the node `order->to` cannot take over the VM, or NULL if it can. */
static const char *obstacle_to_move(const struct scenario *scenario, const struct force_luns *order)
{
    const struct scenario_vm *vm = &scenario->vms[order->vm];
    /* Snapshots are stored beside the disks and need no check. */
    bool is_fenced = vm->disk_count > 0;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        is_fenced = is_fenced && can_be_taken(scenario, &vm->disks[i], order->to);
    }
    if (vm->cluster != SIM_NONE || vm->replica.site_count > 0) {
        return "it has a cluster or a replica; use `fail-over`";
    }
    if (vm->layout != NULL) {
        return "the timeline changes its disks, and only its own node stores that";
    }
    return is_fenced ? NULL
                     : "its disks have to be on LUNs that are not shared, and that "
                       "this node reaches";
}

/* Rejects the order if it names a node in `to` that cannot take the VM. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct force_luns *order = action_arguments(item);
    const char *obstacle =
        order->vm != SIM_NONE && order->to != SIM_NONE ? obstacle_to_move(scenario, order) : NULL;
    if (obstacle != NULL) {
        diagnostics_error(diagnostics, loader_place(order->source, "to"),
                          "'%s' cannot take '%s': %s", scenario->nodes[order->to].name,
                          scenario->vms[order->vm].name, obstacle);
    }
}

/* Makes the node take the VM's LUNs by force, or refuses the order if it already has them. Always
 * returns RT_OK, and ends the item itself on failure. */
static enum rt_error force(struct timeline_item *item, struct world_machine *node)
{
    const struct force_luns *order = timeline_arguments(item);
    const char *name = node->world->scenario->vms[order->vm].name;
    struct storage_service *storage = world_service(node, &node_service_storage);
    if (storage_has_luns(storage, name)) {
        order_end(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "no other node keeps a LUN from it"));
        return RT_OK;
    }
    const char *why = storage_force_luns(storage, name);
    if (why != NULL) {
        order_end(item, OUTCOME_FAILED, "%s", why);
    }
    return RT_OK;
}

static void start_force(struct timeline_item *item)
{
    const struct force_luns *order = timeline_arguments(item);
    if (order->to != SIM_NONE) {
        dead_host_take_vm(item, order->vm, order->to);
    } else {
        order_run(item, world_home_of_vm(item->timeline->world, order->vm), force);
    }
}

/* Appends the phrase by which the report names a `force-luns` order. */
static void name_force(struct report_text *text, const struct scenario *scenario,
                       const struct scenario_item *item)
{
    const struct force_luns *order = action_arguments(item);
    if (order->to != SIM_NONE) {
        report_add(text, "taking %s and its LUNs to %s by force", scenario->vms[order->vm].name,
                   scenario->nodes[order->to].name);
        return;
    }
    report_add(text, "taking the LUNs of %s by force", scenario->vms[order->vm].name);
}

static uint32_t relocated_vm(const struct scenario_item *item)
{
    const struct force_luns *order = action_arguments(item);
    return order->to != SIM_NONE ? order->vm : SIM_NONE;
}

const struct action action_force_luns = {
    .word = "force-luns",
    .traits = ACTION_HARM_LASTS,
    .meaning = "Take the LUNs of a VM from a node that has died.",
    .map = &force_luns_map,
    .start = start_force,
    .subject = name_force,
    .check = check,
    .relocated_vm = relocated_vm,
    .wake = dead_host_wake,
    .common_properties = &order_properties,
    .tell = order_tell,
    .effects = &effects_of_force_luns,
};
