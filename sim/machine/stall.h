/* sim/machine/stall.h - stops a machine that waits for its own memory. */
#ifndef ORRERY_SIM_STALL_H
#define ORRERY_SIM_STALL_H

#include "sim/machine/machine.h"

/* Begins or ends a stall of a machine that is on. A stall acts like a freeze, but is independent
 * of the freezes that faults begin and end. A crash ends it. */
void machine_set_stalled(struct machine *machine, bool is_stalled);

#endif
