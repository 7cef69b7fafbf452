/* checks/checkup/steps.h - where the orders of a checkup are in the timeline.
 * Private to this folder.
 *
 * The orders are separate timeline items ("steps"), so that they are delivered, recorded and
 * judged like any other order. A *group* is the VMs of one cluster; one more group, numbered
 * last, holds all VMs outside of clusters. */
#ifndef ORRERY_CHECKS_STEPS_H
#define ORRERY_CHECKS_STEPS_H

#include "language/timeline/scenario_timeline.h"
#include "language/timeline/timeline_expand.h"
#include "language/vms/scenario_vms.h"

/* A test order may meet a connection that a fault has broken, so it gets a second attempt. */
#define TEST_ORDER_ATTEMPTS 2U

enum vm_step { STEP_START, STEP_START_AGAIN, STEP_PAUSE, STEP_RESUME };

/* Returns the timeline index of one of the checkup's power orders for the VM. */
uint32_t steps_of_vm(const struct scenario *scenario, uint32_t checkup, uint32_t vm,
                     enum vm_step step);
/* Returns the timeline index of the first of the group's TIMELINE_STEPS_OF_GROUP orders. The
 * orders are migrations, unless no VM of the group can move. */
uint32_t steps_of_group(const struct scenario *scenario, uint32_t checkup, uint32_t group);

/* Returns the number of the group that the VM belongs to. */
static inline uint32_t steps_group_of(const struct scenario *scenario, const struct scenario_vm *vm)
{
    return vm->cluster != SIM_NONE ? vm->cluster : scenario->cluster_count;
}

#endif
