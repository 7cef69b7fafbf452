/* sim/machine/fiber_frame.h - the registers of a fiber, for a debugger. */
#ifndef ORRERY_SIM_FIBER_FRAME_H
#define ORRERY_SIM_FIBER_FRAME_H

#include "sim/machine/fiber.h"

/* Returns where a suspended fiber has saved R15, R14, R13, R12, RBX, RBP and its return address.
 * Returns NULL if the fiber is running or has not started, and on hosts other than x86-64. */
const uint64_t *fiber_frame(const struct fiber *fiber);

#endif
