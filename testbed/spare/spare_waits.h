/* testbed/spare/spare_waits.h - how long the loss of a redundant part may hold a VM up, how long
 * its settings let it wait, and how long its copies may take. */
#ifndef ORRERY_TESTBED_SPARE_WAITS_H
#define ORRERY_TESTBED_SPARE_WAITS_H

#include "testbed/language/scenario_vms.h"

struct spare_waits {
    sim_time detection; /* until the loss of a part is noticed, and another has taken over */
    sim_time shortest;  /* after which the settings make an error or a stop of a wait */
};

/* Without its disks. */
struct spare_waits spare_waits_of(const struct scenario *scenario, const struct scenario_vm *vm);
void spare_waits_add(struct spare_waits *waits, const struct scenario *scenario,
                     const struct scenario_vm *vm, uint32_t node,
                     const struct scenario_vm_disk *disk);

/* What the timers of migrations and the delays of networks add to any limit. */
sim_time spare_slack(const struct scenario *scenario);
/* Ample time to copy a VM's memory and disks, or those of all VMs, at `rate_bps` at most. */
sim_time spare_time_to_copy(const struct scenario *scenario, uint32_t vm, int64_t rate_bps);
/* The same for so much data. */
sim_time spare_time_to_write(const struct scenario *scenario, int64_t kibibytes, int64_t rate_bps);

#endif
