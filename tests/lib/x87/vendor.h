/* tests/lib/x87/vendor.h - who made the host's processor, and where its x87 may differ from Intel's. */
#ifndef ORRERY_TESTS_X87_VENDOR_H
#define ORRERY_TESTS_X87_VENDOR_H

#include <stdbool.h>
#include <stdint.h>

static inline bool host_is_intel(void)
{
#if defined(__x86_64__) || defined(__i386__)
    return __builtin_cpu_is("intel") != 0;
#else
    return false;
#endif
}

/* Returns whether this host's result may differ from Intel's when the instruction runs from
 * `state`, a 32-bit FSAVE image. Always returns false on an Intel host. */
bool unit_differs_by_vendor(uint8_t opcode, uint8_t modrm, const uint8_t *state);

#endif
