/* sim/machine/fiber_frame.h - the registers of a fiber, for a debugger. */
#ifndef ORRERY_SIM_FIBER_FRAME_H
#define ORRERY_SIM_FIBER_FRAME_H

#include "sim/machine/fiber.h"

/* Where a suspended fiber keeps R15, R14, R13, R12, RBX, RBP and its return address. NULL if it runs or has not begun,
 * and on other processors than x86-64. */
const uint64_t *fiber_frame(const struct fiber *fiber);

#endif
