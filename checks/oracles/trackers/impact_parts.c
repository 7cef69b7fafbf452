/* checks/oracles/trackers/impact_parts.c - counts the disruptions of each part, and groups them
 * into series. */
#include "checks/oracles/trackers/impact_private.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "sim/basics.h"

void impact_apply(struct disruptions *disruptions, struct impact_change change)
{
    disruptions->count = (uint32_t)((int)disruptions->count + change.delta);
    disruptions->changed_at = max_i64(disruptions->changed_at, change.now);
}

struct severity *impact_join_series(const struct oracle_run *oracle, sim_time now)
{
    struct impact_state *state = oracle->state;
    if (!is_recently_disrupted(state->world, now)) {
        for (uint32_t i = 0; i < oracle->scenario->vm_count; i++) {
            if (state->vms[i].series == state->series) {
                state->vms[i].carried_over_at = state->world.changed_at;
            }
        }
        state->series++;
        state->severity = (struct severity){0};
        state->previous_series_at = state->world.changed_at;
        state->world.changed_at = now;
    }
    return &state->severity;
}

void impact_apply_to_world(struct disruptions *disruptions, struct impact_change change)
{
    struct impact_state *state = change.oracle->state;
    struct severity *severity = impact_join_series(change.oracle, change.now);
    if (!change.is_in_severity) {
        severity_add_worst_case(severity);
    }
    impact_apply(&state->world, change);
    impact_apply(disruptions, change);
}

/* Returns whether a dynamic quorum without a witness may depend on this node, because disruptions
 * have left fewer than two other nodes healthy (T2). */
static bool may_have_decisive_vote(struct impact_change change, uint32_t node)
{
    const struct scenario *scenario = change.oracle->scenario;
    const struct impact_state *state = change.oracle->state;
    uint32_t cluster = scenario->nodes[node].cluster;
    if (cluster == SIM_NONE) {
        return false;
    }
    uint32_t others = 0, healthy = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (i == node || scenario->nodes[i].cluster != cluster) {
            continue;
        }
        others++;
        if (!is_node_recently_disrupted(&state->nodes[i], change.now)) {
            healthy++;
        }
    }
    return healthy < others && healthy < TOLERANT_VOTES_MIN - 1 &&
           scenario->clusters[cluster].witness.kind == SCENARIO_NO_PART &&
           scenario->clusters[cluster].quorum != SCENARIO_QUORUM_STATIC;
}

void impact_affect_machine(struct impact_change change, struct scenario_part part, bool only_links)
{
    const struct scenario *scenario = change.oracle->scenario;
    struct impact_state *state = change.oracle->state;
    if (part.kind == SCENARIO_NODE) {
        struct node_impact *node = &state->nodes[part.index];
        if (!is_node_recently_disrupted(node, change.now)) {
            node->had_decisive_vote = false;
        }
        if (change.delta == DISRUPTION_BEGINS && may_have_decisive_vote(change, part.index)) {
            node->had_decisive_vote = true;
        }
        impact_apply_to_world(only_links ? &node->links : &node->direct, change);
    } else if (part.kind == SCENARIO_CLIENT) {
        impact_apply_to_world(&state->clients[part.index], change);
    } else if (part.kind == SCENARIO_SAN) {
        impact_apply_to_world(&state->arrays[part.index], change);
    } else if (part.kind == SCENARIO_CONTROLLER) {
        impact_apply_to_world(&state->arrays[scenario->controllers[part.index].san], change);
    } else if (part.kind == SCENARIO_VM) {
        impact_apply(&state->vms[part.index].direct, change);
    }
}

void impact_affect_part(void *context, struct scenario_part part)
{
    struct impact_change change = *(const struct impact_change *)context;
    const struct scenario *scenario = change.oracle->scenario;
    struct impact_state *state = change.oracle->state;
    if (part.kind == SCENARIO_VOLUME) {
        part = scenario_place(scenario, part).server;
    }

    switch (part.kind) {
    case SCENARIO_LUN:
        impact_apply_to_world(&state->arrays[scenario->luns[part.index]->san], change);
        break;
    case SCENARIO_DISK:
        impact_affect_machine(change, scenario->disks[part.index]->machine, false);
        break;
    case SCENARIO_LINK:
        impact_affect_machine(change, scenario->links[part.index].machine, true);
        break;
    case SCENARIO_CLUSTER:
        for (uint32_t i = 0; i < scenario->clusters[part.index].nodes.count; i++) {
            impact_affect_machine(change, scenario->clusters[part.index].nodes.items[i], false);
        }
        break;
    case SCENARIO_LINE:
        impact_apply_to_world(&state->lines[part.index], change);
        break;
    case SCENARIO_NETWORK:
    case SCENARIO_ONE_SWITCH:
    case SCENARIO_SITE:
        impact_apply_to_world(&state->networks, change);
        break;
    default:
        impact_affect_machine(change, part, false);
        break;
    }
}

bool impact_update_active(const struct oracle_run *oracle, uint32_t item, bool starts)
{
    const struct impact_state *state = oracle->state;
    if (item == SIM_NONE || state->is_active[item] == starts) {
        return false;
    }
    state->is_active[item] = starts;
    return true;
}

void impact_expose(struct impact_state *state, uint32_t vm, sim_time now)
{
    if (is_recently_disrupted(state->world, now)) {
        state->vms[vm].series = state->series;
        state->vms[vm].exposed_at = now;
    }
}
