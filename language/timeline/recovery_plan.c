/* language/timeline/recovery_plan.c - checks the groups of a recovery plan, or derives them. */
#include "language/timeline/recovery_plan.h"

#include "language/loader.h"
#include "language/storage/replica_jobs.h"
#include "language/timeline/action.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

#define TEST_NS (10 * SIM_MINUTE)

static_assert(sizeof(struct recovery_plan) <= sizeof(((struct scenario_item *)0)->action),
              "an item has room for a plan");

const struct recovery_plan *recovery_plan_of(const struct scenario *scenario, uint32_t item)
{
    return action_arguments(&scenario->timeline[item]);
}

uint32_t recovery_group_of(const struct recovery_plan *plan, uint32_t vm)
{
    for (uint32_t group = 0; group < plan->group_count; group++) {
        const struct scenario_parts *vms = &plan->groups[group].vms;
        for (uint32_t i = 0; i < vms->count; i++) {
            if (vms->items[i].index == vm) {
                return group;
            }
        }
    }
    return SIM_NONE;
}

/* ---- steps ---- */

bool recovery_has_replica(const struct scenario *scenario, uint32_t vm)
{
    return scenario->vms[vm].replica.second.source != NULL;
}

uint32_t recovery_step_count(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        count += recovery_has_replica(scenario, vm) ? RECOVERY_STEPS : 0;
    }
    return count;
}

uint32_t recovery_first_step(const struct scenario *scenario, uint32_t item)
{
    const struct scenario_item *own = &scenario->timeline[item];
    const uint32_t earlier = own->repetition - 1;
    return item - earlier + own->repetitions + (earlier * recovery_step_count(scenario));
}

/* ---- written groups ---- */

static void check_groups(struct scenario *scenario, const struct recovery_plan *plan,
                         struct diagnostics *diagnostics)
{
    bool *is_listed = arena_alloc(&scenario->arena, scenario->vm_count * sizeof *is_listed);
    for (uint32_t i = 0; i < plan->written_count; i++) {
        const struct recovery_group *group = &plan->written[i];
        const struct source_place place =
            loader_place(group->source != NULL ? group->source : plan->source, "vms");
        for (uint32_t k = 0; k < group->vms.count; k++) {
            const uint32_t vm = group->vms.items[k].index;
            if (group->vms.items[k].kind != SCENARIO_VM) {
                continue; /* The loader has reported the name. */
            }

            const char *name = scenario->vms[vm].name;
            if (is_listed[vm]) {
                diagnostics_error(diagnostics, place,
                                  "'%s' is in the plan already; a VM belongs to one group", name);
            } else if (!recovery_has_replica(scenario, vm)) {
                diagnostics_error(diagnostics, place,
                                  "'%s' has no replica; give it `replica: {to: NODE}`, or leave it "
                                  "out of the plan",
                                  name);
            } else if (plan->how == RECOVERY_TEST && scenario_has_job(scenario, vm)) {
                diagnostics_error(diagnostics, place,
                                  "'%s' has a replication job, and Proxmox VE has no test failover",
                                  name);
            }
            is_listed[vm] = true;
        }
    }
}

/* ---- derived groups (R2) ---- */

struct rank {
    uint32_t vm;
    int priority;
    uint32_t depth; /* The longest chain of VMs of that priority which start before it. */
};

/* Applies each `start-after` once, and returns whether a rank has changed. */
static bool follow_needs(const struct scenario *scenario, struct rank *ranks)
{
    bool has_changed = false;
    for (struct rank *own = ranks; own < ranks + scenario->vm_count; own++) {
        const struct scenario_parts *needs = &scenario->vms[own->vm].failover.start_after;
        for (uint32_t i = 0; i < needs->count; i++) {
            if (needs->items[i].kind != SCENARIO_VM) {
                continue;
            }
            struct rank *needed = &ranks[needs->items[i].index];
            if (needed->priority < own->priority) {
                needed->priority = own->priority;
                needed->depth = 0;
                has_changed = true;
            }
            if (needed->priority == own->priority && own->depth <= needed->depth) {
                own->depth = needed->depth + 1;
                has_changed = true;
            }
        }
    }
    return has_changed;
}

static int compare_ranks(const void *a, const void *b)
{
    const struct rank *x = a, *y = b;
    if (x->priority != y->priority) {
        return x->priority > y->priority ? -1 : 1;
    }
    if (x->depth != y->depth) {
        return x->depth < y->depth ? -1 : 1;
    }
    return x->vm < y->vm ? -1 : 1;
}

static void derive_groups(struct scenario *scenario, struct recovery_plan *plan)
{
    const uint32_t count = scenario->vm_count;
    struct rank *ranks = arena_alloc(&scenario->arena, count * sizeof *ranks);
    struct scenario_part *vms = arena_alloc(&scenario->arena, count * sizeof *vms);
    struct recovery_group *groups = arena_alloc(&scenario->arena, count * sizeof *groups);

    for (uint32_t vm = 0; vm < count; vm++) {
        ranks[vm] = (struct rank){.vm = vm, .priority = scenario->vms[vm].failover.priority};
    }
    /* A circle would never settle. The rules of the VMs report it. */
    bool has_changed = true;
    for (uint32_t round = 0; has_changed && round <= 2 * count; round++) {
        has_changed = follow_needs(scenario, ranks);
    }
    if (count > 0) {
        qsort(ranks, count, sizeof *ranks, compare_ranks);
    }

    const struct rank *last = NULL;
    plan->groups = groups;
    plan->group_count = 0;
    for (const struct rank *rank = ranks; rank < ranks + count; rank++) {
        if (!recovery_has_replica(scenario, rank->vm) || !scenario->vms[rank->vm].running ||
            (plan->how == RECOVERY_TEST && scenario_has_job(scenario, rank->vm))) {
            continue;
        }
        if (last == NULL || last->priority != rank->priority || last->depth != rank->depth) {
            groups[plan->group_count++].vms.items = vms;
        }
        *vms++ = (struct scenario_part){SCENARIO_VM, rank->vm};
        groups[plan->group_count - 1].vms.count++;
        last = rank;
    }
}

void recovery_plan_decide(struct scenario *scenario, struct recovery_plan *plan,
                          struct diagnostics *diagnostics)
{
    if (plan->source == NULL) {
        return; /* The loader has reported that `how` is missing. */
    }
    if (plan->how == RECOVERY_TEST && plan->for_ns == QUANTITY_ABSENT) {
        plan->for_ns = TEST_NS;
    } else if (plan->how != RECOVERY_TEST && plan->for_ns != QUANTITY_ABSENT) {
        diagnostics_error(diagnostics, loader_place(plan->source, "for"),
                          "'for' goes with `how: test`");
    }

    if (plan->written_count > 0) {
        check_groups(scenario, plan, diagnostics);
        plan->groups = plan->written;
        plan->group_count = plan->written_count;
        return;
    }
    derive_groups(scenario, plan);
    if (plan->group_count == 0) {
        diagnostics_error(diagnostics, plan->source->place,
                          "there is nothing to recover: no running VM has a `replica`%s",
                          plan->how == RECOVERY_TEST ? " that can be tested" : "");
    }
}
