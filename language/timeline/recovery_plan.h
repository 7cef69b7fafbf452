/* language/timeline/recovery_plan.h - the order `recover`: its arguments, its groups and its steps.
 *
 *  R1. A plan acts only through *steps*, which are items of the timeline that it fires. Each VM with a
 *      `replica` has two: one stops it at its first site, and one is its `fail-over`. The steps of all
 *      repetitions follow the last repetition, and have `of_plan`.
 *  R2. Without `groups`, a plan has each replicated VM that runs at the start of the scenario. VMs of
 *      a higher priority come first, and a VM comes after those of its `start-after`. A VM that another
 *      needs counts as having that one's priority. */
#ifndef ORRERY_LANGUAGE_TIMELINE_RECOVERY_PLAN_H
#define ORRERY_LANGUAGE_TIMELINE_RECOVERY_PLAN_H

#include "language/timeline/scenario_timeline.h"

struct diagnostics;
struct scenario;

enum recovery_how { RECOVERY_HOW_UNSET, RECOVERY_PLANNED, RECOVERY_UNPLANNED, RECOVERY_TEST };
enum recovery_wait { RECOVERY_WAITS_FOR_BOOTS, RECOVERY_WAITS_FIXED };
enum recovery_on_failure { RECOVERY_GOES_ON, RECOVERY_STOPS };

struct recovery_group {
    const struct yaml_node *source; /* NULL if the group was derived (R2). */
    struct scenario_parts vms;
    const char *title; /* NULL if it has none. */
    int64_t then_ns;
};

struct recovery_plan {
    const struct yaml_node *source;
    enum recovery_how how;
    struct recovery_group *written; /* The key `groups`. */
    uint32_t written_count;
    enum recovery_wait wait;
    enum recovery_on_failure on_failure;
    int64_t timeout_ns, for_ns;
    /* Derived: the written groups, or else those of R2. No VM is in two. */
    const struct recovery_group *groups;
    uint32_t group_count;
};

enum recovery_step { RECOVERY_STEP_STOP, RECOVERY_STEP_FAIL_OVER, RECOVERY_STEPS };

/* Returns the arguments of an item of the kind SCENARIO_RECOVER. */
const struct recovery_plan *recovery_plan_of(const struct scenario *scenario, uint32_t item);
/* Reports the errors of a plan, and derives its groups. */
void recovery_plan_decide(struct scenario *scenario, struct recovery_plan *plan,
                          struct diagnostics *diagnostics);
/* Returns the index of the VM's group, or SIM_NONE if the plan omits the VM. */
uint32_t recovery_group_of(const struct recovery_plan *plan, uint32_t vm);

/* Returns whether the file gives the VM a `replica`. It may be called before the rules. */
bool recovery_has_replica(const struct scenario *scenario, uint32_t vm);
/* Returns how many steps each repetition of a plan has (R1). */
uint32_t recovery_step_count(const struct scenario *scenario);
/* Returns the timeline index of the item's first step. The steps are in the order of the VMs. */
uint32_t recovery_first_step(const struct scenario *scenario, uint32_t item);

#endif
