/* cpu/boot/symbols.h - what lies at an address of a guest's code: "schedule+0x1f".
 *
 * Names come from the symbol table of an ELF file for i386 or x86-64, or from a System.map, a line for each symbol: address, kind, name. Nothing is trusted, and
 * nothing kept: a look-up reads the file once through, for it happens when a guest has died.
 *
 * Spec: System V ABI, "Object Files" (section headers, symbol table). */
#ifndef ORRERY_CPU_SYMBOLS_H
#define ORRERY_CPU_SYMBOLS_H

#include "cpu/boot/boot.h"

#define SYMBOLS_NAME_BYTES 64u

/* The function that holds the address, with the distance from its beginning. False: the file has no name for it, or no names. */
SIM_CHECKED bool symbols_find(const struct boot_file *file, uint64_t address,
                              char out[SYMBOLS_NAME_BYTES]);
/* Where distributions put the map of a kernel: vmlinuz-6.1 has System.map-6.1 beside it. False: the kernel is called otherwise. */
SIM_CHECKED bool symbols_beside(const char *kernel, char *out, size_t capacity);
/* If not, the file is a System.map, which symbols_find expects in UTF-8 with LF. */
bool symbols_are_elf(const struct boot_file *file);

#endif
