/* guests/checker/checker.h - what the two workloads of the program `checker` share.
 *
 *  C1. The content of each page follows from one number, the step. The step lies in a register,
 *      because a copy in memory would go back in time together with the pages that were lost. */
#ifndef ORRERY_GUESTS_CHECKER_H
#define ORRERY_GUESTS_CHECKER_H

#include "guests/guest.h"

/* Reads and sets the step (C1). It lies in CR2, which the compiler never saves on the stack, and
 * which the processor leaves alone while paging is off. */
static inline uint32_t checker_step(void)
{
    uint32_t step;
    __asm__ volatile("movl %%cr2, %0" : "=r"(step) : : "memory");
    return step;
}

static inline void checker_set_step(uint32_t step)
{
    __asm__ volatile("movl %0, %%cr2" : : "r"(step) : "memory");
}

/* Prints "page P: expected HEX, found HEX", and ends the guest with status 1. */
static inline _Noreturn void checker_fail(uint32_t page, uint32_t expected, uint32_t found)
{
    guest_text("page ");
    guest_number(page);
    guest_text(": expected ");
    guest_hex(expected);
    guest_text(", found ");
    guest_hex(found);
    guest_text("\n");
    guest_exit(1);
}

/* Runs the workload of mixed.c for so many sweeps, or for ever if `sweeps` is 0. `filled_count` of
 * its cold pages hold data at a time. */
void checker_run_mixed(uint32_t filled_count, uint32_t sweeps);

#endif
