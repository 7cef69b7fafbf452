/* cpu/x86/x86_long_mode.h - detects a guest that fails because its processor lacks 64-bit mode. */
#ifndef ORRERY_CPU_X86_LONG_MODE_H
#define ORRERY_CPU_X86_LONG_MODE_H

#include "cpu/x86/x86.h"

/* Returns whether the guest has just checked for 64-bit mode, through CPUID or EFER. This is not
 * part of the saved state. */
bool x86_just_asked_for_long_mode(const struct x86 *cpu);

#endif
