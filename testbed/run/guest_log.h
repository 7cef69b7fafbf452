/* testbed/run/guest_log.h - what guests, their services and commands wrote, as lines with the simulated time. */
#ifndef ORRERY_TESTBED_GUEST_LOG_H
#define ORRERY_TESTBED_GUEST_LOG_H

#include "testbed/world/world.h"

#include <stdio.h>

/* Writes them from now on, while `*out` is not NULL: those of one VM's services, or for SIM_NONE
 * all, with the consoles and the faults. */
void guest_log_open(struct world *world, uint32_t vm, FILE *const *out);

#endif
