/* checks/oracles/trackers/impact_faults.c - decides which parts a fault disrupts (T1, T2). */
#include "checks/oracles/trackers/impact_private.h"

#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/fault_parts.h"

#include <string.h>

static void affect_links(void *change, struct scenario_part machine)
{
    impact_affect_machine(*(const struct impact_change *)change, machine, true);
}

static void affect_fault_parts(struct impact_change change, const struct scenario_fault *fault)
{
    /* A fault of a switch counts for all networks, and so needs no entry for each of its links. */
    if (fault->target != SCENARIO_FAULT_SWITCH) {
        fault_each_part(fault, FAULT_ROLE_CUT, impact_affect_part, &change);
    }
    fault_each_part(fault, FAULT_ROLE_TARGET, impact_affect_part, &change);
    fault_each_part(fault, FAULT_ROLE_PATH_END | FAULT_ROLE_CLAIMED, affect_links, &change);
}

/* Returns whether the fault may make calls or allocations of the node's cluster service fail or
 * hang. */
static bool targets_cluster_service(const struct scenario_item *item, struct scenario_part node)
{
    const struct scenario_fault *fault = &item->action.fault;
    bool is_at_call = fault->value[FAULT_CALL_FAILS] != QUANTITY_ABSENT ||
                      fault->value[FAULT_CALL_HANGS] != QUANTITY_ABSENT;
    if (!fault_has_part(&fault->machines, node)) {
        return false;
    }
    if (!is_at_call) {
        return fault->value[FAULT_FAILED_ALLOCATIONS] != QUANTITY_ABSENT;
    }
    const char *task = item->call.task;
    return task == NULL || strcmp(task, "cluster") == 0 || strcmp(task, "cluster-receive") == 0;
}

/* Returns whether the link is a target of the item's fault. */
static bool targets_link(const struct scenario_item *item, uint32_t link)
{
    return fault_has_part(&item->action.fault.links, (struct scenario_part){SCENARIO_LINK, link});
}

/* Returns whether `link` is a target of the fault of `item` or of an active fault. Faults that
 * also target `working_link` do not count. */
static bool is_link_faulted(const struct oracle_run *oracle, const struct scenario_item *item,
                            uint32_t link, uint32_t working_link)
{
    const struct impact_state *state = oracle->state;
    for (uint32_t i = 0; i < oracle->scenario->item_count; i++) {
        const struct scenario_item *each = &oracle->scenario->timeline[i];
        bool is_in_effect =
            each == item || (state->is_active[i] && settling_is_lasting_fault(each));
        if (is_in_effect && targets_link(each, link) && !targets_link(each, working_link)) {
            return true;
        }
    }
    return false;
}

/* Returns whether is_link_faulted holds for every link that carries the node's heartbeats to its
 * partner. */
static bool are_heartbeat_links_faulted(const struct oracle_run *oracle,
                                        const struct scenario_item *item, struct scenario_part node,
                                        struct scenario_part partner, uint32_t working_link)
{
    const struct scenario *scenario = oracle->scenario;
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->nodes[node.index].cluster];
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        uint32_t network = scenario->links[i].network;
        bool has_heartbeats = scenario_same_part(scenario->links[i].machine, node) &&
                              spare_carries_heartbeats(cluster, network) &&
                              scenario_link_find(scenario, partner, network) != SIM_NONE;
        if (has_heartbeats && !is_link_faulted(oracle, item, i, working_link)) {
            return false;
        }
    }
    return true;
}

/* Returns whether the node may be cut off from its partner and still reach the witness. That is
 * so if some of the active faults and that of `item` together affect all of the node's heartbeat
 * links to the partner, but not some other link. `item` may be NULL. */
static bool is_partitioned(const struct oracle_run *oracle, const struct scenario_item *item,
                           struct scenario_part node, struct scenario_part partner)
{
    const struct scenario *scenario = oracle->scenario;
    for (uint32_t link = 0; link < scenario->link_count; link++) {
        if (scenario_same_part(scenario->links[link].machine, node) &&
            are_heartbeat_links_faulted(oracle, item, node, partner, link)) {
            return true;
        }
    }
    return false;
}

/* Affects the partner's links if the fault blocks the node's heartbeats, because that amounts to a
 * partition between the two (T2). */
static void affect_partner(struct impact_change change, const struct scenario_item *item,
                           struct scenario_part node, struct scenario_part partner)
{
    if (targets_cluster_service(item, node) ||
        scenario_same_part(item->action.fault.claims, node)) {
        impact_affect_machine(change, partner, true);
    }
    if (item->action.fault.links.count == 0) {
        return;
    }
    struct node_impact *impact = &tracker_state(change.oracle)->nodes[node.index];
    bool was_partitioned = impact->is_partitioned;
    impact->is_partitioned = is_partitioned(change.oracle, NULL, node, partner);
    change.delta = delta_between(was_partitioned, impact->is_partitioned);
    if (impact->is_partitioned != was_partitioned ||
        is_partitioned(change.oracle, item, node, partner)) {
        impact_affect_machine(change, partner, true);
    }
}

/* Calls affect_partner for both nodes of each two-node cluster. */
static void affect_partners(struct impact_change change, const struct scenario_item *item)
{
    const struct scenario *scenario = change.oracle->scenario;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_parts *nodes = &scenario->clusters[i].nodes;
        if (nodes->count == 2) {
            affect_partner(change, item, nodes->items[0], nodes->items[1]);
            affect_partner(change, item, nodes->items[1], nodes->items[0]);
        }
    }
}

/* Affects a whole cluster if the fault affects a member's link before the first heartbeats (T2),
 * unless the cluster only pauses VMs without quorum. */
static void affect_unformed_clusters(struct impact_change change,
                                     const struct scenario_fault *fault)
{
    const struct scenario *scenario = change.oracle->scenario;
    change.delta = DISRUPTION_INSTANT;
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        struct scenario_part machine = scenario->links[i].machine;
        uint32_t index =
            machine.kind == SCENARIO_NODE ? scenario->nodes[machine.index].cluster : SIM_NONE;
        if (index != SIM_NONE && change.now < scenario->clusters[index].heartbeat.interval_ns &&
            scenario->clusters[index].without_quorum != WITHOUT_QUORUM_PAUSE &&
            fault_has_part(&fault->links, (struct scenario_part){SCENARIO_LINK, i})) {
            impact_affect_part(&change, (struct scenario_part){SCENARIO_CLUSTER, index});
        }
    }
}

/* Returns whether the fault targets machines, and all of them are VMs. */
static bool targets_only_vms(const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        if (fault->machines.items[i].kind != SCENARIO_VM) {
            return false;
        }
    }
    return fault->machines.count > 0;
}

void impact_track_fault(const struct oracle_run *oracle, const struct record *record, bool starts)
{
    uint32_t index = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    if (!impact_update_active(oracle, index, starts)) {
        return;
    }
    const struct scenario_item *item = &oracle->scenario->timeline[index];
    enum disruption_delta delta = starts ? DISRUPTION_BEGINS : DISRUPTION_ENDS;
    const struct impact_change change = {
        .oracle = oracle,
        .now = record->time + (starts ? 0 : settling_time_after_fault(item)),
        .delta = settling_is_lasting_fault(item) ? delta : DISRUPTION_INSTANT,
        .is_in_severity = true,
    };
    affect_fault_parts(change, &item->action.fault);
    affect_partners(change, item);
    affect_unformed_clusters(change, &item->action.fault);
    if (starts && !targets_only_vms(&item->action.fault)) {
        severity_add_fault(impact_join_series(oracle, record->time), oracle->scenario, item);
    }
}
