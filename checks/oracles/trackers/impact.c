/* checks/oracles/trackers/impact.c - combines the disruptions of all parts that a VM depends
 * on. */
#include "checks/oracles/trackers/impact.h"

#include "checks/oracles/trackers/impact_private.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/losses.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare.h"
#include "checks/spare/spare_waits.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "sim/basics.h"

/* Returns the time of the last disruption of the node or its links. */
static sim_time last_node_disruption(const struct node_impact *node)
{
    return max_i64(last_disrupted(node->direct), last_disrupted(node->links));
}

/* Returns the time of the last disruption of any line in the bit set `lines`. */
static sim_time last_line_disruption(const struct scenario *scenario,
                                     const struct impact_state *state, uint64_t lines)
{
    sim_time last = SETTLING_LONG_AGO;
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        if ((lines >> i & 1U) != 0) {
            last = max_i64(last, last_disrupted(state->lines[i]));
        }
    }
    return last;
}

/* Returns whether the cluster must tolerate a disruption at one of its voters (T2). */
static bool tolerates_loss_of_voter(const struct scenario_cluster *cluster)
{
    uint32_t witness_votes = cluster->witness.kind != SCENARIO_NO_PART ? 1 : 0;
    bool all_nodes_vote = cluster->no_vote.count + cluster->joins_later.count == 0;
    return cluster->nodes.count + witness_votes >= TOLERANT_VOTES_MIN && all_nodes_vote &&
           cluster->quorum != SCENARIO_QUORUM_DISK_ONLY && spare_outlasts_election(cluster);
}

/* Returns when the cluster's voters last had more disruptions than the cluster must tolerate
 * (T2). */
static sim_time last_quorum_disruption(const struct scenario *scenario,
                                       const struct impact_state *state,
                                       const struct scenario_cluster *cluster)
{
    struct scenario_part witness = cluster->witness;
    sim_time newest = witness.kind == SCENARIO_CLIENT
                          ? last_disrupted(state->clients[witness.index])
                          : SETTLING_LONG_AGO;
    uint64_t to_witness = spare_lines_to(scenario, cluster->nodes.items[0].index,
                                         scenario_witness_server(scenario, witness));
    newest = max_i64(newest, last_line_disruption(scenario, state, to_witness));
    sim_time second_newest = SETTLING_LONG_AGO;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct node_impact *node = &state->nodes[cluster->nodes.items[i].index];
        sim_time direct = last_disrupted(node->direct), links = last_disrupted(node->links);
        sim_time last = max_i64(direct, links);
        second_newest =
            max_i64(second_newest, node->had_decisive_vote ? last : min_i64(last, newest));
        if (cluster->nodes.count == 2) {
            second_newest = max_i64(second_newest, min_i64(direct, links));
        }
        newest = max_i64(newest, last);
    }
    return tolerates_loss_of_voter(cluster) ? second_newest : newest;
}

/* Returns the time of the last disruption of any member or its links. This matters for a pool,
 * where each node may hold a copy or be the coordinator. */
static sim_time last_member_disruption(const struct impact_state *state,
                                       const struct scenario_cluster *cluster)
{
    sim_time last = SETTLING_LONG_AGO;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct node_impact *node = &state->nodes[cluster->nodes.items[i].index];
        last = max_i64(last, last_node_disruption(node));
    }
    return last;
}

/* Returns the time of the last disruption of anything that the VM depends on when it runs on `node`
 * (T1, T2). With `ignores_redundant`, the loss of parts that the VM can do without is ignored
 * (T7). */
static sim_time last_dependency_disruption(const struct oracle_run *oracle,
                                           const struct impact_state *state, uint32_t index,
                                           uint32_t node, bool ignores_redundant)
{
    const struct scenario *scenario = oracle->scenario;
    const struct scenario_vm *vm = scenario_vm_on(scenario, index, node);
    const struct scenario_vm_disk *disk;
    sim_time last = SETTLING_LONG_AGO, quorum = SETTLING_LONG_AGO;
    const uint32_t needed = spare_cluster_needed(scenario, vm, node);
    bool needs_network = needed != SIM_NONE;

    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        const struct scenario_place place = scenario_place_of(scenario, disk);
        if (scenario_place_array(place) != SIM_NONE) {
            last = max_i64(last, last_disrupted(state->arrays[place.server.index]));
        }
        if (scenario_place_is_mirror(place)) {
            last = max_i64(last,
                           last_member_disruption(state, &scenario->clusters[place.server.index]));
        }
        needs_network |= place.is_remote;
    }

    if (needed != SIM_NONE) {
        const struct scenario_cluster *cluster = &scenario->clusters[needed];
        quorum = max_i64(last_quorum_disruption(scenario, state, cluster),
                         settling_of(oracle)->kept_offline_at);
        if (scenario_is_place(cluster->witness)) {
            uint32_t array = scenario_place(scenario, cluster->witness).server.index;
            last = max_i64(last, last_disrupted(state->arrays[array]));
        }
    }

    if (needs_network) {
        last = max_i64(last, last_disrupted(state->networks));
    }
    /* The VM can do without the lost parts (T7). */
    if (ignores_redundant && last > last_disrupted(state->dropped_frames) &&
        losses_takeover_time(oracle, index, node) > 0) {
        last = last_disrupted(state->dropped_frames);
    }

    if (needs_network) {
        last = max_i64(last, last_disrupted(state->nodes[node].links));
    }
    sim_time lines = last_line_disruption(scenario, state, UINT64_MAX);
    if (lines > last && spare_uses_lines(scenario, vm, node)) {
        last = lines;
    }
    return max_i64(max_i64(last, quorum), last_disrupted(state->nodes[node].direct));
}

sim_time impact_last_affected(const struct oracle_run *oracle, uint32_t index)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    const struct vm_impact *vm = &state->vms[index];
    bool is_subject = vm->orders.count > 0 || instances_of(oracle, index)->count > 1;
    sim_time exposed_until = is_subject || vm->series == state->series
                                 ? last_disrupted(state->world)
                                 : vm->carried_over_at;
    sim_time exposure_ends_at = max_i64(vm->exposed_at + IMPACT_GRACE_NS, vm->carried_over_at);
    /* The exposure of a running cluster VM ends early (T4). */
    if (exposed_until > exposure_ends_at && !is_subject && instances_any_running(oracle, index) &&
        scenario_vm_on(oracle->scenario, index, vm->node)->cluster != SIM_NONE) {
        exposed_until = exposure_ends_at;
    }
    sim_time dependencies = last_dependency_disruption(oracle, state, index, vm->node, true);
    return max_i64(max_i64(last_disrupted(vm->direct), dependencies), exposed_until);
}

sim_time impact_last_harmful(const struct oracle_run *oracle, uint32_t index, enum fault_harm harm)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    const struct scenario *scenario = oracle->scenario;
    const struct vm_impact *vm = &state->vms[index];
    sim_time last = impact_last_affected(oracle, index);
    sim_time harmful = max_i64(last_disrupted(vm->direct), state->previous_series_at);
    bool is_harm_justified = severity_justifies_harm(
        &state->severity, scenario, scenario_vm_on(scenario, index, vm->node), harm);
    return is_harm_justified ? last : min_i64(last, harmful);
}

sim_time impact_last_targeted(const struct oracle_run *oracle, uint32_t index)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    const struct vm_impact *vm = &state->vms[index];
    const struct node_impact *node = &state->nodes[vm->node];
    return max_i64(max_i64(last_disrupted(vm->direct), last_disrupted(vm->orders)),
                   last_node_disruption(node));
}

sim_time impact_last_on_node(const struct oracle_run *oracle, uint32_t vm, uint32_t node)
{
    return last_dependency_disruption(oracle, oracle_state_of(oracle, &impact_tracker), vm, node,
                                      false);
}

sim_time impact_last_between(const struct oracle_run *oracle, uint32_t node, uint32_t peer)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    uint64_t lines =
        spare_lines_to(oracle->scenario, node, (struct scenario_part){SCENARIO_NODE, peer});
    sim_time last = max_i64(last_disrupted(state->networks),
                            last_line_disruption(oracle->scenario, state, lines));
    last = max_i64(last, last_disrupted(state->nodes[node].links));
    return max_i64(last, last_node_disruption(&state->nodes[peer]));
}

enum skip_reason impact_skip_reason(const struct oracle_run *oracle, uint32_t index, sim_time since)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    const struct vm_impact *vm = &state->vms[index];
    if (vm->user_changed_instance != 0) {
        return SKIP_OWN_SOFTWARE;
    }
    if (vm->is_storage_full) {
        return SKIP_STORAGE_FULL;
    }
    bool has_timed_out = state->nodes[vm->node].timed_out_at > max_i64(since - IMPACT_GRACE_NS, 0);
    return vm->is_paused_by_latency || has_timed_out ? SKIP_LONG_ROUND_TRIP : SKIP_AFFECTED;
}

bool impact_is_under_user_service(const struct oracle_run *oracle, uint32_t vm)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    return state->vms[vm].user_changed_instance != 0;
}

sim_time impact_stall_limit(const struct oracle_run *oracle, uint32_t vm)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    return spare_coordinator_time(oracle->scenario) + spare_round_trips_time(oracle->scenario) +
           max_i64(settling_timeout(oracle->scenario),
                   losses_takeover_time(oracle, vm, state->vms[vm].node));
}

bool impact_is_storage_full(const struct oracle_run *oracle, uint32_t vm)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    return state->vms[vm].is_storage_full;
}

uint32_t impact_active_disruptions(const struct oracle_run *oracle)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    return state->world.count;
}

sim_time impact_last_order(const struct oracle_run *oracle, uint32_t vm)
{
    const struct impact_state *state = oracle_state_of(oracle, &impact_tracker);
    return last_disrupted(state->vms[vm].orders);
}
