/* testbed/checkup/steps.h - where the orders of a checkup are in the timeline. Private to this folder.
 *
 * They are items of their own, so that they are delivered, recorded and judged as any order is. A
 * *group* is a cluster, or behind those all VMs outside of clusters. */
#ifndef ORRERY_TESTBED_STEPS_H
#define ORRERY_TESTBED_STEPS_H

#include "testbed/language/scenario_timeline.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/language/timeline_expand.h"

enum vm_step { STEP_START, STEP_START_AGAIN, STEP_PAUSE, STEP_RESUME };

uint32_t steps_of_vm(const struct scenario *scenario, uint32_t checkup, uint32_t vm,
                     enum vm_step step);
/* The first of TIMELINE_STEPS_OF_GROUP. They are migrations, unless none of its VMs can move. */
uint32_t steps_of_group(const struct scenario *scenario, uint32_t checkup, uint32_t group);

static inline uint32_t steps_group_of(const struct scenario *scenario, const struct scenario_vm *vm)
{
    return vm->cluster != SIM_NONE ? vm->cluster : scenario->cluster_count;
}

#endif
