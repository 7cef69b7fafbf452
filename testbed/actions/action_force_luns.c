/* testbed/actions/action_force_luns.c - `force-luns`: a VM that was left behind gets its LUNs from a dead owner. */
#include "cluster/storage/storage_vms.h"
#include "testbed/actions/order.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/language/schema_maps.h"
#include "testbed/world/node_services.h"
#include "testbed/world/world_layouts.h"

struct force_luns {
    const struct yaml_node *source;
    uint32_t vm;
};

static const struct schema_key force_luns_keys[] = {
    {.name = "vm",
     AT(force_luns, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "A VM outside of a cluster, whose LUN another node owns."},
};
static const struct schema_map force_luns_map = {
    .name = "timeline.force-luns",
    .bytes = sizeof(struct force_luns),
    KEYS(force_luns_keys),
    .shorthand = "vm",
    .meaning = "The node of a VM asks the owners of its LUNs for them, and takes those whose owner "
               "stays silent. If that owner only hangs, its VMs lose their disks.",
};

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
    order_run(item, world_home_of_vm(item->timeline->world, order->vm), force);
}

static void name_force(struct report_text *text, const struct scenario *scenario,
                       const struct scenario_item *item)
{
    const struct force_luns *order = action_arguments(item);
    report_add(text, "taking the LUNs of %s by force", scenario->vms[order->vm].name);
}

const struct action action_force_luns = {
    .word = "force-luns",
    .traits = ACTION_HARM_LASTS,
    .meaning = "Take the LUNs of a VM from a node that has died.",
    .map = &force_luns_map,
    .start = start_force,
    .subject = name_force,
    ORDER_ACTION,
};
