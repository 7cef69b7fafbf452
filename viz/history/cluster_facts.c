/* viz/history/cluster_facts.c - the state of a cluster, a member or a group at an instant. */
#include "viz/history/history_clusters.h"

#include "viz/history/history_replicas.h"
#include "viz/history/view_facts.h"

struct history_member_state cluster_member_at(const struct history *history,
                                              const struct history_member *member, sim_time at)
{
    uint32_t last = facts_last(member->states, member->state_count, sizeof *member->states, at);
    if (last == SIM_NONE) {
        return (struct history_member_state){0};
    }
    struct history_member_state state = member->states[last];
    const struct history_machine *machine = &history->machines[member->machine];
    uint32_t power = facts_last(machine->power, machine->power_count, sizeof *machine->power, at);
    if (power != SIM_NONE && machine->power[power].power != HISTORY_ON) {
        state.quorum = false;
        state.leads_term = 0;
        state.view = 0;
        if (state.lease_until == SIM_NEVER) {
            state.lease_until = machine->power[power].at + member->cluster->lease_ns;
        }
    }
    return state;
}

sim_time cluster_lease_left(const struct history_member_state *state, sim_time at)
{
    bool runs_down = state->lease_until != SIM_NEVER && state->lease_until > at &&
                     state->phase < HISTORY_EXPIRED;
    return runs_down ? state->lease_until - at : 0;
}

struct cluster_status cluster_status_at(const struct history *history,
                                        const struct history_cluster *cluster, sim_time at)
{
    struct cluster_status status = {0};
    uint32_t last = facts_last(cluster->votes, cluster->vote_count, sizeof *cluster->votes, at);
    member_set heard = 0, running = 0, without_contact = 0;
    int64_t term = 0;
    if (last != SIM_NONE) {
        status.votes = cluster->votes[last];
    }
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        struct history_member_state state = cluster_member_at(history, &cluster->members[i], at);
        status.quorum = status.quorum || state.quorum;
        running |= state.view & member_set_of(i);
        const bool misses_renewal = cluster_lease_left(&state, at) > 0;
        if (misses_renewal) {
            without_contact |= member_set_of(i);
        }
        if (state.leads_term > term) {
            status.is_leader_in_doubt = misses_renewal;
            term = state.leads_term;
            status.leader = &cluster->members[i];
            heard = state.view;
        }
    }
    if (!status.is_leader_in_doubt) {
        heard &= ~without_contact;
    }

    status.votes_all = member_set_size(status.votes.voters) + status.votes.witness_votes;
    status.votes_heard = member_set_size(status.votes.voters & heard & running);
    if (status.leader != NULL && status.votes.witness_online) {
        status.votes_heard += status.votes.witness_votes;
    }
    return status;
}

bool cluster_are_peers(const struct history *history, uint32_t a, uint32_t b)
{
    if (a == SIM_NONE || b == SIM_NONE) {
        return false;
    }
    const struct history_member *one = history->machines[a].member;
    const struct history_member *other = history->machines[b].member;
    return a == b || (one != NULL && other != NULL && one->cluster == other->cluster);
}

struct history_group *cluster_group_on(const struct history *history, uint32_t vm, uint32_t machine)
{
    struct history_group *group = vm < history->vm_count ? history->vms[vm].group : NULL;
    while (group != NULL && !cluster_are_peers(history, group->defined_by, machine)) {
        group = group->next;
    }
    return group;
}

const struct history_group *cluster_group_of(const struct history *history, uint32_t vm,
                                             sim_time at)
{
    if (vm == SIM_NONE) {
        return NULL;
    }
    uint32_t primary = history_primary_at(history, vm, at);
    return primary != SIM_NONE ? cluster_group_on(history, vm, primary) : history->vms[vm].group;
}

const struct history_cluster *cluster_of_vm(const struct history *history, uint32_t vm, sim_time at)
{
    const struct history_group *group = cluster_group_of(history, vm, at);
    const struct history_member *member =
        group != NULL ? history->machines[group->defined_by].member : NULL;
    return member != NULL ? member->cluster : NULL;
}

struct history_group_state cluster_group_at(const struct history *history, uint32_t number,
                                            sim_time at)
{
    const struct history_group_state nothing = {.boots_on = SIM_NONE};
    const struct history_vm *vm = &history->vms[number];
    const struct history_group *group = cluster_group_of(history, number, at);
    if (group == NULL) {
        return nothing;
    }
    uint32_t last = facts_last(group->states, group->state_count, sizeof *group->states, at);
    if (last == SIM_NONE) {
        return nothing;
    }
    struct history_group_state state = group->states[last];
    bool has_instance = false;
    for (uint32_t i = 0; i < vm->stay_count && vm->stays[i].from <= at; i++) {
        const struct history_stay *stay = &vm->stays[i];
        if (stay->kind == HISTORY_RUNS && stay->from >= state.at) {
            return nothing;
        }
        has_instance = has_instance || (stay->machine == state.boots_on && at < stay->until);
    }
    if (!has_instance) {
        state.boots_on = SIM_NONE;
    }
    return state;
}

/* Returns whether the member leaves gracefully within a second of state number `state`. Such a
 * node gives up its quorum shortly before the others learn why. */
static bool leaves(const struct history_member *member, uint32_t state)
{
    bool left = false;
    for (uint32_t i = state;
         i < member->state_count && member->states[i].at - member->states[state].at < SIM_S; i++) {
        left |= member->states[i].left;
    }
    return left;
}

/* Returns when the member first lost its quorum or membership without leaving gracefully, or
 * SIM_NEVER. */
static sim_time first_loss(const struct history_member *member)
{
    for (uint32_t i = 1; i < member->state_count; i++) {
        const struct history_member_state *before = &member->states[i - 1], *now = before + 1;
        bool loses = (before->quorum && !now->quorum) ||
                     (before->phase == HISTORY_UP && now->phase != HISTORY_UP);
        if (loses && !leaves(member, i)) {
            return now->at;
        }
    }
    return SIM_NEVER;
}

sim_time cluster_first_trouble(const struct history *history)
{
    sim_time first = SIM_NEVER;
    for (uint32_t i = 0; i < history->cluster_count; i++) {
        for (uint32_t j = 0; j < MEMBERS_MAX; j++) {
            const struct history_member *member = &history->clusters[i].members[j];
            sim_time at = first_loss(member);
            if (at < first) {
                sim_time before = at - history->clusters[i].lease_ns / 3;
                struct history_member_state state = cluster_member_at(history, member, before);
                first = before > 0 && cluster_lease_left(&state, before) > 0 ? before : at;
            }
        }
    }
    return first;
}
