/* tests/cpu/x86/host_64.h - runs 64-bit instructions on the host's processor until their first
 * exception.
 *
 * The window has the same address here as in the guest:   nothing | code | nothing | data, data | nothing */
#ifndef ORRERY_TESTS_X86_HOST_64_H
#define ORRERY_TESTS_X86_HOST_64_H

#include "tests/cpu/x86/long_machine.h"

#define WINDOW_CODE  (LONG_WINDOW + MMU_PAGE_BYTES)
#define WINDOW_DATA  (LONG_WINDOW + 3 * MMU_PAGE_BYTES)
#define WINDOW_BYTES (6 * MMU_PAGE_BYTES)

struct case_64 {
    uint64_t general[X86_REGISTERS], eip;
    uint32_t flags, vector;
    uint64_t cr2;
    struct { /* The layout of an FXSAVE area. */
        uint16_t control, status;
        uint8_t tags, pointers[19];
        uint32_t mxcsr, mask;
        union x86_vector_value x87[8], xmm[X86_REGISTERS];
        uint8_t rest[96];
    } units;
    /* The upper halves of the YMM registers, if the host has AVX. */
    union x86_vector_value upper[X86_REGISTERS];
    uint8_t code[MMU_PAGE_BYTES], data[2 * MMU_PAGE_BYTES];
};

/* Maps the window and installs the signal handlers. Returns false if that fails or if the host
 * lacks x86-64-v2. */
bool host_64_open(void);
/* Returns whether the host is one of AMD's with all that "amd/epyc" adds for programs. */
bool host_64_is_epyc(void);
/* Runs the case until its first exception, and stores the resulting state in `c`. */
void host_64_run(struct case_64 *c);

#endif
