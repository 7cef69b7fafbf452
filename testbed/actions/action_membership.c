/* testbed/actions/action_membership.c - `evict`, `join`, `force-quorum` and `prevent-quorum`: orders that change who
 * belongs to a cluster. */
#include "cluster/members/members.h"
#include "language/hosts/scenario_clusters.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "testbed/actions/cluster_order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_members.h"

struct membership_order {
    const struct yaml_node *source;
    uint32_t node;
};

static const struct schema_key keys[] = {
    {.name = "node",
     AT(membership_order, node),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "One of the `nodes` of a cluster. Its name may stand in place of the map."},
};

static uint32_t node_of(const struct scenario_item *item)
{
    const struct membership_order *order = action_arguments(item);
    return order->node;
}

/* Rejects an order for a node that is in no cluster. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct membership_order *order = action_arguments(item);
    if (order->node != SIM_NONE && scenario->nodes[order->node].cluster == SIM_NONE) {
        diagnostics_error(diagnostics, loader_place(order->source, "node"),
                          "'%s' is in no cluster; add it to the `nodes` of one, and to "
                          "`joins-later` if it is not a member from the start",
                          scenario->nodes[order->node].name);
    }
}

static const struct scenario_cluster *cluster_of(const struct timeline_item *item)
{
    const struct scenario *scenario = item->timeline->world->scenario;
    return &scenario->clusters[scenario->nodes[node_of(timeline_scenario_item(item))].cluster];
}

/* Returns the member number, within its cluster, of the node that the item names. */
static uint32_t member_of(const struct timeline_item *item)
{
    return scenario_member_of(cluster_of(item), node_of(timeline_scenario_item(item)));
}

/* Sends the order to a member other than the node that the item names, or refuses it if none has
 * quorum. The member whose lease lasts longest is asked first, because it is on the side of the
 * majority. */
static void give_to_other_member(struct timeline_item *item, enum stored_order_kind kind)
{
    const struct scenario_cluster *cluster = cluster_of(item);
    struct world *world = item->timeline->world;
    uint32_t best = SIM_NONE;
    rt_time longest = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        uint32_t node = cluster->nodes.items[i].index;
        struct world_lease lease = world_lease_of(world, node);
        if (i != member_of(item) && !world->nodes[node].frozen && lease.quorum &&
            lease.left_ns > longest) {
            best = node;
            longest = lease.left_ns;
        }
    }
    if (best == SIM_NONE) {
        timeline_say_end(item, timeline_result(world, OUTCOME_REFUSED,
                                               REASON(NO_QUORUM, "no other node of %s has quorum"),
                                               cluster->name));
    } else {
        given_order_start_item(
            item, best,
            (struct stored_order){.kind = kind,
                                  .host = (uint16_t)node_of(timeline_scenario_item(item)),
                                  .limit_ns = cluster_order_limit(cluster)});
    }
}

/* ---- evict ---- */

static void start_evict(struct timeline_item *item)
{
    give_to_other_member(item, ORDER_EVICT);
}

static void name_evict(struct report_text *text, const struct scenario *scenario,
                       const struct scenario_item *item)
{
    report_add(text, "the eviction of %s", scenario->nodes[node_of(item)].name);
}

static const struct schema_map evict_map = {
    .name = "timeline.evict",
    .bytes = sizeof(struct membership_order),
    KEYS(keys),
    .shorthand = "node",
    .meaning = "Removes a node from its cluster until `join` adds it again. The node loses its "
               "vote and is fenced. VMs that still run on it fail over, so drain it first.",
};

const struct action action_evict = {
    CLUSTER_ORDER_ACTION,
    .word = "evict",
    .traits = ACTION_EVICTS | ACTION_HARM_LASTS,
    .meaning = "Remove a node from its cluster.",
    .map = &evict_map,
    .check = check,
    .start = start_evict,
    .subject = name_evict,
    .effects = &effects_of_membership,
};

/* ---- join ---- */

static void start_join(struct timeline_item *item)
{
    give_to_other_member(item, ORDER_JOIN);
}

static void name_join(struct report_text *text, const struct scenario *scenario,
                      const struct scenario_item *item)
{
    const struct scenario_node *node = &scenario->nodes[node_of(item)];
    report_add(text, "adding %s to %s", node->name, scenario->clusters[node->cluster].name);
}

static const struct schema_map join_map = {
    .name = "timeline.join",
    .bytes = sizeof(struct membership_order),
    KEYS(keys),
    .shorthand = "node",
    .meaning = "Adds a node that was evicted, is quarantined or is listed in `joins-later`. It "
               "ends when the node is up. A node that merely failed joins by itself.",
};

const struct action action_join = {
    CLUSTER_ORDER_ACTION,
    .word = "join",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Add a node to its cluster.",
    .map = &join_map,
    .check = check,
    .start = start_join,
    .subject = name_join,
    .effects = &effects_of_membership,
};

/* ---- force-quorum ---- */

/* Forces quorum on the node and returns the result. For the expected errors, it also ends the item
 * with a reason. */
static enum rt_error force(struct timeline_item *item, struct world_machine *node)
{
    struct members *members = world_service(node, &node_service_members);
    rt_time deadline = rt_now(node->rt) + cluster_order_limit(cluster_of(item));
    enum rt_error err = members == NULL ? RT_NO_MEMORY : members_force_quorum(members, deadline);
    if (err == RT_WRONG_STATE) {
        order_end(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "%s has quorum"), node->name);
    } else if (err == RT_DENIED) {
        order_end(item, OUTCOME_REFUSED,
                  REASON(WRONG_STATE, "%s is not a member, or quorum was forced 127 times"),
                  node->name);
    } else if (err == RT_UNREACHABLE) {
        order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "the cluster service of %s is dead"),
                  node->name);
    } else if (err == RT_TIMED_OUT) {
        order_end(item, OUTCOME_FAILED, REASON(NOT_FENCED, "%s could not fence the other nodes"),
                  node->name);
    }
    return err;
}

/* Checks the node, and rejects `force-quorum` on a cluster with a storage pool: the database
 * might go back to a time at which a stale drive was current. */
static void check_force(struct scenario *scenario, struct scenario_item *item,
                        struct diagnostics *diagnostics)
{
    const struct membership_order *order = action_arguments(item);
    uint32_t cluster = order->node != SIM_NONE ? scenario->nodes[order->node].cluster : SIM_NONE;
    check(scenario, item, diagnostics);
    if (cluster != SIM_NONE && scenario->clusters[cluster].pool.layout != NULL) {
        diagnostics_error(
            diagnostics, loader_place(order->source, "node"),
            "quorum cannot be forced on '%s': its mirrors could go back to stale copies",
            scenario->clusters[cluster].name);
    }
}

static void start_force(struct timeline_item *item)
{
    order_run(item, node_of(timeline_scenario_item(item)), force);
}

static void name_force(struct report_text *text, const struct scenario *scenario,
                       const struct scenario_item *item)
{
    report_add(text, "forcing quorum on %s", scenario->nodes[node_of(item)].name);
}

static const struct schema_map force_map = {
    .name = "timeline.force-quorum",
    .bytes = sizeof(struct membership_order),
    KEYS(keys),
    .shorthand = "node",
    .meaning = "Starts the cluster from this node's copy of the database, without a majority. All "
               "other nodes are fenced first, and changes that only they had are lost. The forced "
               "state ends when a majority has joined.",
};

const struct action action_force_quorum = {
    ORDER_ACTION,
    .word = "force-quorum",
    .traits = ACTION_HARM_LASTS | ACTION_ACTS_AS_FAULT,
    .meaning = "Start a cluster without a majority.",
    .map = &force_map,
    .check = check_force,
    .start = start_force,
    .subject = name_force,
    .effects = NO_EFFECTS("It may undo any order of its cluster, which is skipped as overridden."),
};

/* ---- prevent-quorum ---- */

/* Performs `prevent-quorum` on a running node, and ends the item. Refuses the order if the node has
 * quorum. */
static void prevent(struct timeline_item *item, struct world_machine *node, const void *data)
{
    struct members *members = world_service(node, &node_service_members);
    (void)data;
    if (members == NULL || members_prevent_quorum(members)) {
        order_succeed(item);
    } else {
        order_end(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "%s has quorum"), node->name);
    }
}

/* Sends `prevent-quorum` to the node's cluster service. If that is not running, it sets the option
 * for the node's next boot instead. */
static void start_prevent(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    uint32_t node = node_of(timeline_scenario_item(item));
    if (world_runs_service(world, node, &node_service_members)) {
        order_call(item, node, prevent, NULL, 0);
    } else {
        world->nodes[node].prevents_quorum = true;
        order_succeed(item);
    }
}

static void name_prevent(struct report_text *text, const struct scenario *scenario,
                         const struct scenario_item *item)
{
    report_add(text, "preventing quorum on %s", scenario->nodes[node_of(item)].name);
}

static const struct schema_map prevent_map = {
    .name = "timeline.prevent-quorum",
    .bytes = sizeof(struct membership_order),
    KEYS(keys),
    .shorthand = "node",
    .meaning = "A node without quorum neither forms a cluster nor votes for one, until it has "
               "joined a cluster that others run, is forced, or reboots. For a node that is off, "
               "this applies to its next start.",
};

const struct action action_prevent_quorum = {
    ORDER_ACTION,
    .word = "prevent-quorum",
    .traits = ACTION_HARM_LASTS,
    .meaning = "Start a node that only joins a running cluster.",
    .map = &prevent_map,
    .check = check,
    .start = start_prevent,
    .subject = name_prevent,
    .effects =
        NO_EFFECTS("It ends at a reboot or a join, and its cluster is skipped as overridden."),
};
