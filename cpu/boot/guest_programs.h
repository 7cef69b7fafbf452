/* cpu/boot/guest_programs.h - the programs of guests/, put into the library when it is built: Multiboot images (cpu/boot/boot.h), ready to load.
 *
 *   work      a fixed amount of work with a known digest       dirtier   dirties pages at a given rate, by page tables of its own
 *   checker   finds any stale page                             watcher   tells of jumps of its clocks
 *   responder answers pings, UDP echo and requests             parallel  keeps several processors busy, and checks what they share
 *   asserter  asserts on the channel
 *   xen-checker  checker, for an HVM domain of Xen
 *
 *   agent     the first process of guests with an image, and `voidstar` and `spare` their libraries; all for Linux
 *   speed     twelve kinds of work to measure a processor by; a ROM
 *   bios      the firmware of PCs that boot from a disk; a ROM, too (boot_firmware in cpu/boot/boot.h)
 *
 * Each file says what arguments it takes and what it prints. */
#ifndef ORRERY_CPU_GUEST_PROGRAMS_H
#define ORRERY_CPU_GUEST_PROGRAMS_H

#include <stddef.h>

struct guest_program {
    const char *name;
    const unsigned char *bytes;
    size_t length;
};

/* Sorted by name; ends with an entry whose name is NULL. */
extern const struct guest_program guest_programs[];

#endif
