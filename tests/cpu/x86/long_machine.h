/* tests/cpu/x86/long_machine.h - a machine in 64-bit mode. Its first 2 MiB are mapped to themselves, for all rings. */
#ifndef ORRERY_TESTS_X86_LONG_MACHINE_H
#define ORRERY_TESTS_X86_LONG_MACHINE_H

#include "cpu/x86/x86_private.h"
#include "tests/cpu/x86/machine.h"

/* LONG_TABLES is the physical address of the page tables. LONG_WINDOW is the linear address of a
 * window for a second mapping of memory, and is unmapped at first. */
#define LONG_TABLES 0x1000u
#define LONG_WINDOW UINT64_C(0x200000000000)

/* Opens a machine in 64-bit mode, in ring 0 or 3. There is no IDT, so an exception shuts the
 * processor down. */
void long_machine_open(struct machine *machine, const char *model, uint16_t ring);
/* Sets the page table entry for a page of the window. */
void long_machine_map(struct machine *machine, uint32_t page_of_window, uint64_t entry);
void long_machine_poke(struct machine *machine, uint32_t gpa, uint64_t value);

#endif
