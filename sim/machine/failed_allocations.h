/* sim/machine/failed_allocations.h - what machine_fail_allocations has done to a machine. */
#ifndef ORRERY_SIM_FAILED_ALLOCATIONS_H
#define ORRERY_SIM_FAILED_ALLOCATIONS_H

#include <stdint.h>

struct machine;

/* Returns how many allocations it has made fail, in all incarnations. */
uint64_t machine_failed_allocations(const struct machine *machine);

#endif
