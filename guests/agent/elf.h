/* guests/agent/elf.h - tells from a program's file how it is linked.
 *
 * Spec: System V ABI, "Program Loading and Dynamic Linking". */
#ifndef ORRERY_GUESTS_AGENT_ELF_H
#define ORRERY_GUESTS_AGENT_ELF_H

#include <stdbool.h>

/* Returns whether the program is linked with glibc for x86-64, whose dynamic linker would preload a
 * library into it and initialize that first, and whether the program would not mind. */
bool elf_accepts_preload(const char *path);

#endif
