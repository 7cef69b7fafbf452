/* viz/history/failovers.c - derives failovers from the stays of VMs and the states of members. */
#include "viz/history/failovers.h"

#include "sim/basics.h"
#include "viz/history/history_clusters.h"
#include "viz/history/history_replicas.h"
#include "viz/history/move_rounds.h"
#include "viz/history/view_facts.h"

#define EPISODE_PASSES 8 /* A longer chain of overlapping failovers is split into several groups. */

const char *const failover_step_words[FAILOVER_STEPS] = {
    [FAILOVER_HEARTBEATS] = "heartbeats missed",
    [FAILOVER_ISOLATED] = "isolated",
    [FAILOVER_LEASE] = "lease",
    [FAILOVER_FENCING] = "fencing",
    [FAILOVER_NO_QUORUM] = "no quorum",
    [FAILOVER_NO_POWER] = "cluster has no power",
    [FAILOVER_NODE_DOWN] = "node down",
    [FAILOVER_PLANNED] = "shut down in order",
    [FAILOVER_OFF] = "off",
    [FAILOVER_WAITS] = "waits to start",
    [FAILOVER_BOOTS] = "boots",
};

/* ---- failovers of nodes ---- */

/* Returns when a node fell silent. `missed` is the index of the state in which the cluster first
 * misses the node. */
static sim_time silent_since(const struct history *history, const struct history_member *member,
                             uint32_t missed)
{
    const struct history_machine *machine = &history->machines[member->machine];
    sim_time since = member->states[missed].at;
    uint32_t last = facts_last(machine->power, machine->power_count, sizeof *machine->power, since);
    if (last != SIM_NONE && machine->power[last].power != HISTORY_ON) {
        return machine->power[last].at;
    }
    for (uint32_t i = missed; i-- > 0 && member->states[i].phase == HISTORY_UP &&
                              member->states[i].lease_until != SIM_NEVER;) {
        since = member->states[i].at;
    }
    return since;
}

/* Finds a member's next failover, or returns false. The failover ends when the node is fenced or
 * is back; a planned failover ends only when the node is back. */
static bool next_of_member(const struct history *history, const struct history_member *member,
                           struct failover *failover)
{
    const struct history_member_state *states = member->states;
    uint32_t first = failover->next.state + 1;
    while (first < member->state_count &&
           (states[first - 1].phase != HISTORY_UP || states[first].phase == HISTORY_UP)) {
        first++;
    }
    if (first >= member->state_count) {
        return false;
    }
    uint32_t end = first;
    while (end < member->state_count && states[end].phase != HISTORY_UP &&
           (states[first].left || states[end].phase < HISTORY_FENCED)) {
        end++;
    }
    failover->from = silent_since(history, member, first);
    failover->until = end < member->state_count ? states[end].at : history->end;
    failover->vm = failover->target = SIM_NONE;
    failover->source = member->machine;
    failover->planned = states[first].left;
    failover->next.state = end;
    return true;
}

/* ---- failovers of VMs ---- */

/* Returns whether an outage was only a pause: the VM kept its memory, here or on another node,
 * and no node was disrupted. */
static bool is_pause(const struct history *history, uint32_t vm,
                     const struct history_outage *outage)
{
    const struct history_vm *own = &history->vms[vm];
    const struct history_member *member = history->machines[outage->source].member;
    sim_time middle = outage->stopped + (outage->until - outage->stopped) / 2;
    uint32_t stay = history_stay_at(own, outage->until - 1);
    if (stay != SIM_NONE && own->stays[stay].kind == HISTORY_PAUSED &&
        (member == NULL || cluster_member_at(history, member, middle).quorum)) {
        return true;
    }
    for (uint32_t i = 0; i < history->move_count; i++) {
        const struct history_move *move = &history->moves[i];
        if (move->vm == vm && move->paused == outage->from && move->completed) {
            return true;
        }
    }
    return false;
}

/* Returns whether the VM lacked pages of a post-copy at an instant. */
static bool lacks_pages(const struct history *history, uint32_t vm, sim_time at)
{
    const uint32_t move = history_move_of(history, vm, at);
    if (move == SIM_NONE) {
        return false;
    }
    const struct history_missing state = move_missing_at(&history->moves[move], at);
    return state.pages > 0 && state.at == at;
}

/* Returns whether the outage began with an orderly stop of the VM or shutdown of its node. For an
 * unclustered VM on a running node, that is assumed unless a fault began at the same instant,
 * or the VM lacked pages. */
static bool was_planned(const struct history *history, uint32_t vm,
                        const struct history_outage *outage)
{
    const struct history_group *group = cluster_group_on(history, vm, outage->source);
    const struct history_machine *node = &history->machines[outage->source];
    if (history_power_at(node, outage->stopped) != HISTORY_ON) {
        return history_is_shut_down(node, outage->stopped);
    }
    if (group == NULL) {
        bool is_faulted = lacks_pages(history, vm, outage->stopped);
        for (uint32_t i = 0; i < history->fault_count; i++) {
            is_faulted = is_faulted || history->faults[i].from == outage->stopped;
        }
        return !is_faulted;
    }
    bool planned = false;
    for (uint32_t i = facts_first(group->states, group->state_count, sizeof *group->states,
                                  outage->ran_from);
         i < group->state_count && group->states[i].at <= outage->stopped; i++) {
        planned = planned || group->states[i].stops_in_order;
    }
    return planned;
}

bool failover_next_of(const struct history *history, uint32_t vm, struct failover *failover)
{
    struct history_outage *outage = &failover->next.outage;
    while (outage_next(history, vm, outage)) {
        if (!is_pause(history, vm, outage) && !history_is_test_copy(history, vm)) {
            failover->from = outage->from;
            failover->until = outage->until;
            failover->vm = vm;
            failover->source = outage->source;
            failover->target = outage->target;
            failover->planned = was_planned(history, vm, outage);
            return true;
        }
    }
    return false;
}

bool failover_next(const struct history *history, struct failover *failover)
{
    for (; failover->next.machine < history->machine_count; failover->next.machine++) {
        const struct history_member *member = history->machines[failover->next.machine].member;
        if (member != NULL && next_of_member(history, member, failover)) {
            return true;
        }
        failover->next.state = 0;
    }
    for (; failover->next.vm < history->vm_count; failover->next.vm++) {
        if (failover_next_of(history, failover->next.vm, failover)) {
            return true;
        }
        failover->next.outage = (struct history_outage){0};
    }
    return false;
}

bool failover_is_planned_at(const struct history *history, uint32_t vm, sim_time at)
{
    bool planned = false;
    for (struct failover one = {0}; failover_next_of(history, vm, &one) && one.from <= at;) {
        planned = one.planned && (at < one.until || one.target == SIM_NONE);
    }
    return planned;
}

bool failover_has_left_site(const struct history *history, const struct failover *failover,
                            sim_time at)
{
    uint32_t primary =
        failover->vm != SIM_NONE ? history_primary_at(history, failover->vm, at) : SIM_NONE;
    return primary != SIM_NONE && !cluster_are_peers(history, primary, failover->source);
}

/* ---- steps ---- */

static bool has_power(const struct history *history, const struct history_cluster *cluster,
                      sim_time at)
{
    bool has = false;
    for (member_set set = cluster->present; set != 0 && !has; set &= set - 1) {
        uint32_t machine = cluster->members[member_set_first(set)].machine;
        has = history_power_at(&history->machines[machine], at) != HISTORY_OFF;
    }
    return has;
}

/* Returns whether the VM is starting up on a node at `at`, in a HISTORY_ARRIVES stay that began no
 * earlier than `since`. */
static bool boots(const struct history_vm *vm, sim_time since, sim_time at)
{
    for (uint32_t i = facts_first(vm->stays, vm->stay_count, sizeof *vm->stays, since);
         i < vm->stay_count && vm->stays[i].from <= at; i++) {
        if (vm->stays[i].kind == HISTORY_ARRIVES && at < vm->stays[i].until) {
            return true;
        }
    }
    return false;
}

/* Returns the step that a failover from this member is in at `at`, judging by the cluster's quorum
 * and the member's phase. */
static enum failover_step member_step(const struct history *history,
                                      const struct history_member *member, sim_time at)
{
    struct history_member_state state = cluster_member_at(history, member, at);
    if (!cluster_status_at(history, member->cluster, at).quorum) {
        return has_power(history, member->cluster, at) ? FAILOVER_NO_QUORUM : FAILOVER_NO_POWER;
    }
    switch (state.phase) {
    case HISTORY_UP:
        return state.quorum && state.lease_until == SIM_NEVER ? FAILOVER_WAITS
                                                              : FAILOVER_HEARTBEATS;
    case HISTORY_ISOLATED:
        return FAILOVER_ISOLATED;
    case HISTORY_OUT:
        return FAILOVER_LEASE;
    case HISTORY_EXPIRED:
        return FAILOVER_FENCING;
    default:
        return FAILOVER_WAITS;
    }
}

static enum failover_step step_at(const struct history *history, const struct failover *failover,
                                  sim_time at)
{
    const struct history_machine *node = &history->machines[failover->source];
    const struct history_vm *vm = failover->vm != SIM_NONE ? &history->vms[failover->vm] : NULL;
    if (vm != NULL && boots(vm, failover->from, at)) {
        return FAILOVER_BOOTS;
    }
    if (failover->planned) {
        const bool is_alone = vm != NULL &&
                              cluster_group_on(history, failover->vm, failover->source) == NULL &&
                              history_power_at(node, failover->from) == HISTORY_ON;
        return is_alone ? FAILOVER_OFF : FAILOVER_PLANNED;
    }
    if (failover_has_left_site(history, failover, at)) {
        return FAILOVER_WAITS;
    }
    if (node->member != NULL &&
        (vm == NULL || cluster_group_on(history, failover->vm, failover->source) != NULL)) {
        const enum failover_step step = member_step(history, node->member, at);
        /* A VM that still runs is cut off, although its node has not missed a renewal yet. */
        const bool still_runs = vm != NULL && at < failover->next.outage.stopped;
        return step == FAILOVER_WAITS && still_runs ? FAILOVER_HEARTBEATS : step;
    }
    return history_power_at(node, at) != HISTORY_ON ? FAILOVER_NODE_DOWN : FAILOVER_WAITS;
}

/* Lowers `*next` to the time of the first item after `at`. Each item must begin with its time. */
static void offer(sim_time *next, const void *items, uint32_t count, size_t bytes, sim_time at)
{
    uint32_t first = facts_first(items, count, bytes, at + 1);
    if (first < count) {
        const sim_time *instant = (const void *)((const char *)items + first * bytes);
        *next = min_i64(*next, *instant);
    }
}

static void offer_machine(sim_time *next, const struct history_machine *machine, sim_time at)
{
    const struct history_member *member = machine->member;
    offer(next, machine->power, machine->power_count, sizeof *machine->power, at);
    if (member != NULL) {
        offer(next, member->states, member->state_count, sizeof *member->states, at);
    }
}

/* Returns the first instant after `at` at which the failover's step can change. */
static sim_time next_change(const struct history *history, const struct failover *failover,
                            sim_time at)
{
    const struct history_machine *node = &history->machines[failover->source];
    sim_time next = failover->until;
    offer_machine(&next, node, at);
    for (uint32_t i = 0; node->member != NULL && i < MEMBERS_MAX; i++) {
        const struct history_member *peer = &node->member->cluster->members[i];
        if (peer->cluster != NULL) {
            offer_machine(&next, &history->machines[peer->machine], at);
        }
    }
    if (failover->vm != SIM_NONE) {
        const struct history_vm *vm = &history->vms[failover->vm];
        const struct history_replica *replica = history_replica_of(history, failover->vm);
        if (replica != NULL) {
            offer(&next, replica->moments, replica->moment_count, sizeof *replica->moments, at);
        }
        offer(&next, vm->stays, vm->stay_count, sizeof *vm->stays, at);
        uint32_t last = facts_last(vm->stays, vm->stay_count, sizeof *vm->stays, at);
        if (last != SIM_NONE && vm->stays[last].until > at && vm->stays[last].until < next) {
            next = vm->stays[last].until;
        }
    }
    return next;
}

bool failover_next_part(const struct history *history, const struct failover *failover,
                        struct failover_part *part)
{
    part->from = part->until > failover->from ? part->until : failover->from;
    if (part->from >= failover->until) {
        return false;
    }
    part->step = step_at(history, failover, part->from);
    part->until = part->from;
    do {
        part->until = next_change(history, failover, part->until);
    } while (part->until < failover->until &&
             step_at(history, failover, part->until) == part->step);
    return true;
}

/* ---- groups of overlapping failovers ---- */

/* Extends a group to cover all failovers that overlap it. Returns true if the group has grown. */
static bool widen(const struct history *history, struct failover_episode *episode)
{
    const struct failover_episode before = *episode;
    sim_time longest = 0;
    for (struct failover one = {0}; failover_next(history, &one);) {
        if (one.from > episode->until || one.until < episode->from) {
            continue;
        }
        episode->from = min_i64(episode->from, one.from);
        episode->until = max_i64(episode->until, one.until);
        episode->planned = episode->planned && one.planned;
        if (one.vm != SIM_NONE && one.until - one.from > longest) {
            longest = one.until - one.from;
            episode->vm = one.vm;
        }
    }
    return episode->from != before.from || episode->until != before.until;
}

struct failover_episode failover_episode_at(const struct history *history, sim_time at)
{
    sim_time last = -1, first = SIM_NEVER;
    for (struct failover one = {0}; failover_next(history, &one);) {
        if (one.from <= at && one.from > last) {
            last = one.from;
        }
        first = min_i64(first, one.from);
    }
    if (first == SIM_NEVER) {
        return (struct failover_episode){.vm = SIM_NONE};
    }
    sim_time seed = last >= 0 ? last : first;
    struct failover_episode episode = {seed, seed, SIM_NONE, true};
    int passes = 1;
    while (widen(history, &episode) && passes < EPISODE_PASSES) {
        passes++;
    }
    return episode;
}
