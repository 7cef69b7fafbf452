/* search/fuzz/plans/server_pair_faults.c - adds the faults of pairs (server_pairs.h) to a plan. */
#include "search/fuzz/plans/planner.h"

#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/server_pairs.h"
#include "sim/basics.h"

#include <sys/param.h>

/* The least length of a fault that need not outlast the lease. */
#define BRIEF_NS (SIM_S / 2)
/* A fault that comes just after an event has at most this delay, besides the time of a recovery. */
#define JUST_AFTER_NS (SIM_S / 2)
/* The servers work for this long between two episodes. It also covers the boot of a small guest. */
#define WORK_NS (3 * SIM_S / 2)

struct episode {
    struct planner *p;
    const struct pair_plan *plan;
    uint32_t vms[PAIR_MEMBERS];
    uint32_t details;     /* All faults have the same, so that they strike the same container. */
    sim_time from, until; /* The time of the latest event or fault. */
    sim_time over_at;     /* When all faults so far are over, with the restarts that they need. */
};

/* Draws for how long a member has a fault. Its absence outlasts the lease if only that makes it
 * noticed, or if another member's fault in the pair `next` is to meet the takeover. */
static sim_time draw_length(struct episode *e, const struct server_fault_kind *kind,
                            const struct server_pair *next)
{
    const bool concerns_others = next != NULL && next->fault_member != next->event_member;
    if (next != NULL && next->timing == PAIR_WITHIN) {
        return 2 * e->plan->outage_ns;
    }
    if (server_fault_kind_has(kind, KIND_IS_SILENCE) ||
        (server_fault_kind_has(kind, KIND_STOPS_SERVICES) && concerns_others)) {
        return e->plan->outage_ns;
    }
    return BRIEF_NS +
           draw_time(e->p, server_fault_kind_has(kind, KIND_STOPS_SERVICES) ? BRIEF_NS : 2 * SIM_S);
}

/* Extends the episode to the plan's last fault, which is expected to begin at `at`. */
static void note_last_fault(struct episode *e, sim_time at)
{
    const struct injection *last = &e->p->plan.injections[e->p->plan.count - 1];
    const sim_time wait_ns = last->step_delay > 0 ? last->step_delay : last->duration;
    e->from = at;
    e->until = at + last->duration;
    e->over_at =
        max_i64(e->over_at, e->until + (catalog_has_steps(&catalog[last->row]) ? wait_ns : 0));
}

/* Returns the member's VM if it can suffer the kind, or else the next that can, or SIM_NONE. */
static uint32_t vm_for(const struct episode *e, const struct server_fault_kind *kind,
                       enum pair_member member)
{
    const struct scenario *scenario = e->p->scenario;
    for (uint32_t i = 0; i < scenario->vm_count && e->vms[member] != SIM_NONE; i++) {
        const uint32_t vm = (e->vms[member] + i) % scenario->vm_count;
        if (server_fault_kind_fits(kind, scenario, vm)) {
            return vm;
        }
    }
    return SIM_NONE;
}

/* Tries to add a fault with the start and the duration of `fault`, and returns whether it did. */
static bool strike(struct episode *e, const struct server_fault_kind *kind, enum pair_member member,
                   struct injection fault)
{
    const uint32_t before = e->p->plan.count, vm = vm_for(e, kind, member);
    if (vm == SIM_NONE) {
        return false;
    }

    fault.row = catalog_named(member == PAIR_ALL ? kind->row_for_all : kind->row);
    fault.target = server_fault_target(e->p->scenario, fault.row, vm);
    fault.details = e->details;
    fault.takes_all = true;
    fault.step_delay = catalog_restarts_later(&catalog[fault.row]) ? WORK_NS : 0;
    planner_try_injection(e->p, fault);

    if (e->p->plan.count > before) {
        note_last_fault(e, fault.start.at);
    }
    return e->p->plan.count > before;
}

static bool add_event(struct episode *e, const struct server_pair *pair, sim_time at)
{
    if (pair->event != NULL) {
        /* Some calls of the study are those of a member that has missed a takeover. */
        const bool repeats_study = pair->timing == PAIR_AT_CALL && e->plan->successor != SIM_NONE;
        const sim_time length =
            repeats_study ? e->plan->outage_ns : draw_length(e, pair->event, pair);
        return strike(e, pair->event, pair->event_member,
                      (struct injection){.start.at = at, .duration = length});
    }

    if (!planner_add_command(e->p, pair->command, e->vms[pair->event_member], at)) {
        return false;
    }
    const struct injection *command = &e->p->plan.injections[e->p->plan.count - 1];
    e->from = at;
    e->until = at + roundup(e->plan->commands[pair->command].over_ns + 1, SIM_MS);
    e->over_at = max_i64(e->over_at, e->until + injection_duration(command));
    return true;
}

/* Adds a fault at the first call of the pair's kind that the event causes. */
static bool add_fault_at_call(struct episode *e, const struct server_pair *pair)
{
    struct injection_point point = *pair->point;
    const sim_time expected_at = (pair->event != NULL ? e->until : e->from) + point.at;
    const uint32_t before = e->p->plan.count;
    if (pair->fault_member == PAIR_LEADER) {
        point.machine = e->p->plan.injections[before - 1].target;
    }
    if (point.machine >= e->p->scenario->vm_count) {
        return false; /* With ranges, this world may lack a VM of the study. */
    }

    point.at = pair->event != NULL && pair->fault_member == PAIR_LEADER ? e->until : e->from;
    point.nth = 1;
    planner_try_optional_call_fault(e->p, &point, pair->call_fault, BRIEF_NS);
    if (e->p->plan.count > before) {
        note_last_fault(e, roundup(expected_at, SIM_MS));
    }
    return e->p->plan.count > before;
}

/* Adds the pair's fault to the latest event. `next` is the pair whose event it is in turn, or NULL. */
static bool add_fault(struct episode *e, const struct server_pair *pair,
                      const struct server_pair *next)
{
    if (pair->timing == PAIR_AT_CALL) {
        return add_fault_at_call(e, pair);
    }

    const sim_time half = (e->until - e->from) / (2 * SIM_MS) * SIM_MS;
    const sim_time recovery_ns =
        server_fault_kind_has(pair->event, KIND_STOPS_SERVICES) ? e->plan->recovery.over_ns : 0;
    struct injection fault = {.duration = draw_length(e, pair->fault, next)};
    if (pair->timing == PAIR_AFTER) {
        fault.start.at = e->until + SIM_MS + draw_time(e->p, recovery_ns + JUST_AFTER_NS);
    } else if (pair->timing == PAIR_ACROSS) {
        fault.start.at = e->until - SIM_US - draw_time(e->p, half);
        fault.duration += roundup(e->until - fault.start.at + recovery_ns, SIM_MS);
    } else {
        fault.start.at = e->from + half - draw_time(e->p, half / 2);
        fault.duration = min_i64(fault.duration, half - SIM_MS);
    }
    return strike(e, pair->fault, pair->fault_member, fault);
}

/* Returns when an episode with this first pair can begin. If it takes another node down than an earlier
 * fault has, it waits until the budget counts that one as back. */
static sim_time start_of_episode(const struct episode *e, const struct pair_step *step)
{
    const struct planner *p = e->p;
    const struct pair_step *end = e->plan->steps + e->plan->count;
    if (p->plan.count == 0) {
        return p->from;
    }

    const sim_time at = e->over_at + roundup(e->plan->recovery.working_ns, SIM_MS) + WORK_NS;
    const struct server_pair *last =
        step + 1 < end && step[1].is_chained ? step[1].pair : step->pair;
    const struct server_fault_kind *kinds[] = {step->pair->event, step->pair->fault, last->fault};
    const enum pair_member members[] = {step->pair->event_member, step->pair->fault_member,
                                        last->fault_member};
    for (size_t i = 0; i < ARRAY_LENGTH(members); i++) {
        const uint32_t vm = e->vms[members[i]];
        if (kinds[i] != NULL && vm != SIM_NONE && members[i] != PAIR_ALL &&
            catalog_has(&catalog[catalog_named(kinds[i]->row)], CATALOG_TAKES_DOWN) &&
            !planner_may_take_down(p, p->scenario->vms[vm].node, at)) {
            return max_i64(at, e->over_at + REJOIN_NS);
        }
    }
    return at;
}

static void add_episodes(struct episode *e)
{
    const struct pair_step *steps = e->plan->steps;
    bool has_event = false;
    for (uint32_t i = 0; i < e->plan->count; i++) {
        const bool is_followed = i + 1 < e->plan->count && steps[i + 1].is_chained;
        if (!steps[i].is_chained) {
            /* Pairs at calls have to strike the container of the study. */
            e->details = steps[i].pair->timing == PAIR_AT_CALL ? e->plan->recovery.details
                                                               : draw_details(e->p);
            has_event = add_event(e, steps[i].pair, start_of_episode(e, &steps[i]));
        }

        has_event =
            has_event && add_fault(e, steps[i].pair, is_followed ? steps[i + 1].pair : NULL);
        e->p->plan.pair_faults[i] = has_event ? e->p->plan.count - 1 : 0;
    }
}

void planner_add_pairs(struct planner *p, const struct draft *draft)
{
    const uint32_t leader = planner_choose_leader(p, draft);
    if (leader != SIM_NONE) {
        const uint32_t successor = draft->pairs->successor;
        const bool is_usable = successor < p->scenario->vm_count && successor != leader;
        const uint32_t follower = is_usable && !one_in(p, 3)
                                      ? successor
                                      : planner_draw_replica(p, p->scenario->vms[leader].node);
        add_episodes(&(struct episode){p, draft->pairs, .vms = {leader, follower, leader}});
    }

    if (p->plan.count == 0) {
        planner_add_random_faults(p, draft);
    }
}
