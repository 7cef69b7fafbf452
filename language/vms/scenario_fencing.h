/* language/vms/scenario_fencing.h - questions about the resets of guests and about fence agents. */
#ifndef ORRERY_LANGUAGE_SCENARIO_FENCING_H
#define ORRERY_LANGUAGE_SCENARIO_FENCING_H

#include "language/vms/scenario_vms.h"

/* Returns whether the guest's resets are recorded, which any key about resets or fencing causes. */
bool scenario_counts_resets(const struct scenario_guest *guest);
/* Returns whether the VM boots again by itself after a reset. It is false for a VM of a cluster,
 * which the cluster restarts. */
bool scenario_reboots_after_reset(const struct scenario_vm *vm);
/* Returns the time from a reset, or from a fence agent's `reboot` or `on`, until the boot. */
sim_time scenario_reboot_ns(const struct scenario_guest *guest);

/* Returns whether `vm` has a fence agent with the VM `target` among its targets. */
bool scenario_may_fence(const struct scenario *scenario, const struct scenario_vm *vm,
                        uint32_t target);
/* Returns whether the VM is a target of any fence agent. */
bool scenario_can_be_fenced(const struct scenario *scenario, uint32_t target);

#endif
