/* checks/spare/spare_waits.h - how long the loss of a redundant part may stall a VM, how long
 * the VM's settings let it wait, and how long copying its data may take. */
#ifndef ORRERY_CHECKS_SPARE_WAITS_H
#define ORRERY_CHECKS_SPARE_WAITS_H

#include "language/vms/scenario_vms.h"

struct spare_waits {
    sim_time detection; /* The time until a loss is detected and another part has taken over. */
    /* The shortest timeout that turns a wait into an error or a stop. */
    sim_time shortest_timeout;
};

/* Returns the VM's waits without regard to its disks, which spare_waits_add accounts for. */
struct spare_waits spare_waits_of(const struct scenario *scenario, const struct scenario_vm *vm);
/* Updates `waits` with the detection time and the timeout of one disk of the VM on this node. */
void spare_waits_add(struct spare_waits *waits, const struct scenario *scenario,
                     const struct scenario_vm *vm, uint32_t node,
                     const struct scenario_vm_disk *disk);

/* Returns the longest time that the scenario sets for a change of a volume's coordinator. */
sim_time spare_coordinator_time(const struct scenario *scenario);
/* Returns the whole seconds that the round trips of a recovery or an order may take. */
sim_time spare_round_trips_time(const struct scenario *scenario);
/* Returns the time that migration timers, network delays and a change of coordinator add to any
 * time limit. */
sim_time spare_slack(const struct scenario *scenario);
/* Returns a generous time for copying the VM's memory and disks at no more than `rate_bps`. If
 * `vm` is SIM_NONE, the time covers all VMs. */
sim_time spare_time_to_copy(const struct scenario *scenario, uint32_t vm, int64_t rate_bps);
/* Returns a generous time for writing this much data at the world's slowest rate, or at
 * `rate_bps` if that is positive and slower. */
sim_time spare_time_to_write(const struct scenario *scenario, int64_t size_kib, int64_t rate_bps);

#endif
