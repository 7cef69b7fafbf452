/* testbed/actions/action_bindings.c - `bind`, `unbind` and `remove-virtual-network`: what the NICs
 * of nodes are used for. */
#include "language/hosts/scenario_networks.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/world/bindings.h"

#define LINKS_NAMED 3u

struct binding {
    const struct yaml_node *source;
    struct scenario_parts links;
    enum nic_use use;
    bool only_unused;
};

static const struct schema_choice uses[] = {
    {"host", NIC_USE_HOST, "the node's own TCP/IP, which the next three need"},
    {"cluster", NIC_USE_CLUSTER, "heartbeats, the cluster database and redirected I/O"},
    {"migration", NIC_USE_MIGRATION, "live and quick migration"},
    {"iscsi", NIC_USE_ISCSI, "the paths to storage arrays"},
    {"vms", NIC_USE_VMS, "the traffic of VMs, through the node's virtual network"},
    {0},
};

#define LINK_KEY                                                                                   \
    {                                                                                              \
        .name = "link", AT(binding, links), .type = SCHEMA_PART_LIST,                              \
        .parts = PART(SCENARIO_LINK), .required = true,                                            \
        .meaning = "NICs of nodes, as in `node1/lan` or `node*/lan`."                              \
    }

static const struct schema_key binding_keys[] = {
    LINK_KEY,
    {.name = "use",
     AT(binding, use),
     .type = SCHEMA_CHOICE,
     .choices = uses,
     .required = true,
     .safe = SCHEMA_ANY,
     .meaning = "The kind of traffic."},
};

static const struct schema_key removal_keys[] = {
    LINK_KEY,
    {.name = "only-unused",
     AT(binding, only_unused),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .meaning = "Keeps those that a VM on the node uses, or a VM that may fail over to it."},
};

/* Removes the members of a NIC team that follow the team's first link in the list. A wildcard
 * matches all members, but the first link stands for the team. */
static void leave_out_members(const struct scenario *scenario, struct scenario_parts *links)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < links->count; i++) {
        uint32_t link = links->items[i].index;
        if (kept == 0 || links->items[kept - 1].index != link - scenario->links[link].member) {
            links->items[kept++] = links->items[i];
        }
    }
    links->count = kept;
}

/* Rejects links that are not NICs of nodes, or are single members of a team. It first removes the
 * members of listed teams from the item's list. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    struct binding *binding = (void *)&item->action;
    leave_out_members(scenario, &binding->links);
    for (uint32_t i = 0; i < binding->links.count; i++) {
        const struct scenario_link *link = &scenario->links[binding->links.items[i].index];
        if (link->machine.kind != SCENARIO_NODE) {
            diagnostics_error(diagnostics, loader_place(binding->source, "link"),
                              "'%s' is not a NIC of a node; only nodes have bindings and virtual "
                              "networks",
                              link->name);
        } else if (link->member > 0) {
            diagnostics_error(diagnostics, loader_place(binding->source, "link"),
                              "'%s' is a member of a team; name the team, '%s'", link->name,
                              (link - link->member)->name);
        }
    }
}

/* ---- the run ---- */

/* Returns whether the nodes of all the item's links are running. If not, it refuses the whole
 * order, so that the order is never carried out in part. */
static bool all_nodes_run(struct timeline_item *item)
{
    const struct binding *binding = timeline_arguments(item);
    struct world *world = item->timeline->world;
    for (uint32_t i = 0; i < binding->links.count; i++) {
        const struct world_machine *node =
            world_machine(world, world->scenario->links[binding->links.items[i].index].machine);
        if (!machine_runs(node->machine)) {
            order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s %s"), node->name,
                      node->frozen ? "hangs" : "is off");
            return false;
        }
    }
    return true;
}

/* Binds or unbinds the item's use on all its NICs, and ends the item. Refuses the whole order if
 * one of their nodes is not running. */
static void set_binding(struct timeline_item *item, bool bound)
{
    const struct binding *binding = timeline_arguments(item);
    if (all_nodes_run(item)) {
        for (uint32_t i = 0; i < binding->links.count; i++) {
            world_bind(item->timeline->world, binding->links.items[i].index, binding->use, bound,
                       item->cause);
        }
        order_succeed(item);
    }
}

static void start_bind(struct timeline_item *item)
{
    set_binding(item, true);
}

static void start_unbind(struct timeline_item *item)
{
    set_binding(item, false);
}

/* Removes the virtual networks of the item's NICs, and ends the item. With `only_unused`, it keeps
 * those that are needed. */
static void start_removal(struct timeline_item *item)
{
    const struct binding *binding = timeline_arguments(item);
    struct world *world = item->timeline->world;
    struct report_text removed = {0};
    if (!all_nodes_run(item)) {
        return;
    }
    for (uint32_t i = 0; i < binding->links.count; i++) {
        uint32_t link = binding->links.items[i].index;
        if (world_has_virtual_network(world, link) &&
            !(binding->only_unused && world_needs_virtual_network(world, link))) {
            world_remove_virtual_network(world, link, item->cause);
            report_add(&removed, "%s%s", removed.length > 0 ? ", " : "",
                       world->scenario->links[link].name);
        }
    }
    order_end(item, OUTCOME_SUCCEEDED, "it removed %s",
              removed.length > 0 ? removed.bytes : "none");
}

/* ---- the report ---- */

/* Appends the phrase by which the report names a `bind` or `unbind` order. */
static void name_binding(struct report_text *text, const struct scenario *scenario,
                         const struct scenario_item *item)
{
    const struct binding *binding = action_arguments(item);
    report_add(text, "%sing `%s` on ", action_of(item)->word,
               schema_choice_word(uses, (int)binding->use));
    for (uint32_t i = 0; i < binding->links.count && i < LINKS_NAMED; i++) {
        report_add(text, "%s%s", i > 0 ? ", " : "",
                   scenario_part_name(scenario, binding->links.items[i]));
    }
    if (binding->links.count > LINKS_NAMED) {
        report_add(text, " and %u more", binding->links.count - LINKS_NAMED);
    }
}

static void name_removal(struct report_text *text, const struct scenario *scenario,
                         const struct scenario_item *item)
{
    const struct binding *binding = action_arguments(item);
    (void)scenario;
    report_add(text, "the removal of %svirtual networks", binding->only_unused ? "unused " : "");
}

static const struct schema_map bind_map = {
    .name = "timeline.bind",
    .bytes = sizeof(struct binding),
    KEYS(binding_keys),
    .meaning = "Undoes an `unbind`. Binding `cluster` overrides the network's role `none`, and "
               "binding `vms` brings back a virtual network that was removed.",
};

static const struct schema_map unbind_map = {
    .name = "timeline.unbind",
    .bytes = sizeof(struct binding),
    KEYS(binding_keys),
    .meaning = "The NICs stop carrying one kind of traffic, also after a reboot. Open connections "
               "time out. At the start every use is bound.",
};

static const struct schema_map removal_map = {
    .name = "timeline.remove-virtual-network",
    .undrawn = "No order undoes it, and every injected fault has to end.",
    .bytes = sizeof(struct binding),
    KEYS(removal_keys),
    .shorthand = "link",
    .meaning = "Removes the virtual switch from each NIC. Its VMs are disconnected, and no VM that "
               "needs it can start on the node or migrate there. The node keeps its own address.",
};

const struct action action_bind = {
    .word = "bind",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Let a NIC carry a kind of traffic.",
    .map = &bind_map,
    .is_only_simulated = true,
    .check = check,
    .configures = true,
    .start = start_bind,
    .subject = name_binding,
    ORDER_ACTION,
    .effects = &effects_of_binding,
};

const struct action action_unbind = {
    .word = "unbind",
    .traits = ACTION_ACTS_AS_FAULT,
    .meaning = "Keep a kind of traffic off a NIC.",
    .map = &unbind_map,
    .is_only_simulated = true,
    .check = check,
    .configures = true,
    .start = start_unbind,
    .subject = name_binding,
    ORDER_ACTION,
    .effects = &effects_of_binding,
};

const struct action action_remove_virtual_network = {
    .word = "remove-virtual-network",
    .meaning = "Remove virtual switches from nodes.",
    .map = &removal_map,
    .is_only_simulated = true,
    .check = check,
    .configures = true,
    .start = start_removal,
    .subject = name_removal,
    ORDER_ACTION,
    .effects = NO_EFFECTS("It changes the simulated switch, not what node software keeps."),
};
