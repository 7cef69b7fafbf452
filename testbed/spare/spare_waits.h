/* testbed/spare/spare_waits.h - how long the loss of a redundant part may hold a VM up, and how long
 * its settings let it wait. */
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

#endif
