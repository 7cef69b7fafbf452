/* cpu/boot/boot.h - puts a kernel or image into a board's memory, and its processor where the boot protocol says.
 *
 *   Linux       a bzImage, entered by the 32-bit boot protocol (Documentation/arch/x86/boot.rst); an ELF vmlinux, entered at its own address with the same
 *               boot parameters, which saves its decompression; one for x86-64 in 64-bit mode. Both get a seed for their random numbers
 *               An image of protocol 2.00 to 2.09 (MEMDISK, iPXE) is entered in real mode, by the firmware
 *   Multiboot   version 1 (the Multiboot Specification 0.6.96), ELF or with its own addresses. Arguments follow the word "kernel". An image that
 *               returns to real mode can call the firmware
 *   ROM         an image of up to 256 KiB at the end of the first megabyte, read-only; the processor starts at its reset vector. The board shows it under
 *               4 GiB, too
 *
 * A board with ACPI also gets its tables, as from firmware.
 *
 * Nothing is trusted: each address and length of an image is checked before anything is written. */
#ifndef ORRERY_CPU_BOOT_H
#define ORRERY_CPU_BOOT_H

#include "cpu/board/board.h"
#include "sim/pages/content_hash.h"

#define BOOT_WHY_BYTES       160u
#define BOOT_INITRDS_MAX     8u
#define BOOT_READ_ONLY_DISKS BOARD_DISKS_MAX

struct boot_file {
    const uint8_t *bytes; /* borrowed during the call */
    uint64_t length;
};
/* The bytes that are kept under `key`; `make` writes them if there are none. They last as long as the process. */
typedef void boot_maker(const void *context, struct state_writer *out);
typedef struct boot_file boot_store(struct content_hash key, boot_maker *make, const void *context);

struct boot_options {
    enum boot_kind { BOOT_LINUX, BOOT_MULTIBOOT, BOOT_ROM } kind;
    struct boot_file image;
    struct boot_file
        initrd; /* Linux's initial RAM disk, or the module of a Multiboot image; length 0: none */
    /* Further modules, or archives that Linux finds behind the first in one RAM disk. */
    const struct boot_file *further_initrds;
    uint32_t further_initrd_count;
    const char *command_line; /* NULL: empty */
    uint32_t rom_at;          /* 0: so that it ends at 1 MiB */
    /* Names for addresses (cpu/boot/symbols.h), which loading does not look at; length 0: those of the image. */
    struct boot_file symbols;
    /* What lies on the first disk from the beginning; whoever has the disks puts it there. Length 0: nothing. */
    struct boot_file disk;
    /* Disks that every host has, behind the VM's own. Length 0: no such disk. */
    struct boot_file read_only[BOOT_READ_ONLY_DISKS];
    char digest[17];           /* of the image that all this comes from, or empty */
    struct content_hash parts; /* of the names of all parts of all those images */
    uint64_t identity; /* of cpu/chipset/smbios.h, for a kernel without firmware; 0: no SMBIOS */
    boot_store *saved; /* of vm/pc/saved_boot.h; NULL: each boot runs in full */
};
/* False: `why` is a whole clause for the user ("the kernel is 64-bit", "initrd needs 40 MiB of memory and there are 32"), and memory has not changed. */
SIM_CHECKED bool boot_load(struct board *board, const struct boot_options *options,
                           char why[BOOT_WHY_BYTES]);
/* On a board that goes on with the state of one that has booted (board_load): what was read-only there is it here. */
void boot_protect(struct board *board, const struct boot_options *options);
/* Writes the SMBIOS table, as boot_load does. */
void boot_write_smbios(struct board *board, const struct boot_options *options);
/* Whether the image says that it is for x86-64. */
bool boot_needs_64_bits(const struct boot_options *options);
/* One of cpu/boot/guest_programs.h, which has to exist. */
struct boot_file boot_program(const char *name);
/* The firmware of a PC that boots from its first disk (guests/bios/bios.h): an image for BOOT_ROM. */
struct boot_file boot_firmware(void);
/* Whether the processor stands in that firmware, which halts only when it finds nothing to boot. */
bool boot_is_in_firmware(struct board *board, const struct boot_options *options);

#endif
