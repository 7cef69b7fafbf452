/* cpu/boot/boot_plan.h - what a loader is about to put into memory: collected and checked first, then written at once (cpu/boot/boot.h).
 *
 *  1. Each part of an image is added with its place. What does not fit says so, and the caller gives up: memory is as it was.
 *  2. boot_plan_write cannot fail.
 *  3. What the loader itself needs goes where the image is not: it asks boot_plan_reserve after the image has been added. */
#ifndef ORRERY_CPU_BOOT_PLAN_H
#define ORRERY_CPU_BOOT_PLAN_H

#include "cpu/boot/boot.h"

#define BOOT_PIECES      40u
#define BOOT_RESERVED    4u
#define BOOT_LOW_BYTES   0x9fc00u /* of the first 640 KiB, what the BIOS leaves */
#define BOOT_HIGH        0x100000u
#define BOOT_FIRMWARE_AT 0xe0000u /* where it runs: BIOS_AT of guests/bios/bios.h */

struct boot_plan {
    uint64_t ram_bytes;  /* below the devices */
    uint64_t high_bytes; /* from 4 GiB on */
    uint32_t piece_count;
    struct boot_piece {
        uint64_t at, length, memory_length; /* zeros follow the bytes */
        const uint8_t *bytes;
    } pieces[BOOT_PIECES];
    uint32_t reserved_count;
    struct boot_room {
        uint64_t at, length;
    } reserved[BOOT_RESERVED];
    uint32_t gdt_at;
    uint32_t tables_at; /* 0: the image is not entered in 64-bit mode */
    char *why;
};

void boot_plan_init(struct boot_plan *plan, struct board *board, char *why);
/* `what` begins the sentence if it does not fit: "the kernel". Bytes are borrowed until boot_plan_write. */
SIM_CHECKED bool boot_plan_add(struct boot_plan *plan, const char *what, uint64_t at,
                               const uint8_t *bytes, uint64_t length, uint64_t memory_length);
/* Finds free memory: at `*at` if nothing is there, else at the lowest free page below 640 KiB, else behind all. */
SIM_CHECKED bool boot_plan_reserve(struct boot_plan *plan, uint64_t length, uint32_t *at);
/* Whether nothing has been added or reserved there. */
bool boot_plan_is_free(const struct boot_plan *plan, uint64_t at, uint64_t length);
/* Behind the last piece so far, at a page. */
uint64_t boot_plan_end(const struct boot_plan *plan);
void boot_plan_write(const struct boot_plan *plan, struct board *board);
/* Writes to memory that has to exist. */
void boot_write(struct board *board, uint64_t at, const void *bytes, uint64_t length);
/* Says why, and returns false. */
SIM_CHECKED bool boot_refuse(char *why, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* The memory map that software is told: base, length, and whether it is usable. */
struct boot_range {
    uint64_t base, bytes;
    bool usable;
};
#define BOOT_RANGES         5u
#define BOOT_RANGE_EXTENDED 3u /* from 1 MiB on */
/* Returns how many there are. */
uint32_t boot_plan_map(const struct boot_plan *plan, struct boot_range ranges[BOOT_RANGES]);

/* Adds the segments of an ELF file for i386 or x86-64 at their physical addresses; its entry, physical too. */
SIM_CHECKED bool boot_elf_add(struct boot_plan *plan, const struct boot_file *file,
                              uint32_t *entry);
bool boot_is_elf(const struct boot_file *file);

/* Finds room for the GDT that boot_enter needs. */
SIM_CHECKED bool boot_plan_reserve_gdt(struct boot_plan *plan);
/* Finds room for page tables that map the first 4 GiB to themselves. boot_enter then enters 64-bit mode with them. */
SIM_CHECKED bool boot_plan_reserve_tables(struct boot_plan *plan);
/* Writes the plan, over the data that a BIOS would have left. Then the processor is in flat 32-bit protected mode at `eip`, interrupts and paging off; the
 * general registers are the caller's. CS and data segments have the selectors that Linux asks for, 0x10 and 0x18, with a GDT to match. */
void boot_enter(const struct boot_plan *plan, struct board *board, uint32_t eip,
                const uint32_t general[8]);

/* The initrds of the options, which are the modules of a Multiboot image. Returns how many there are. */
uint32_t boot_initrds(const struct boot_options *options, struct boot_file out[BOOT_INITRDS_MAX]);

/* Whether it is one of cpu/boot/guest_programs.h. */
bool boot_is_program(const struct boot_file *file);
bool boot_is_multiboot(const struct boot_file *file);
/* A kernel of a boot protocol before 2.10. boot_linux leaves it in memory for the firmware. */
bool boot_linux_needs_firmware(const struct boot_file *file);

bool boot_linux_is_64(const struct boot_file *file);

/* The kinds of images, each a loader. */
SIM_CHECKED bool boot_linux(struct board *board, const struct boot_options *options, char *why);
SIM_CHECKED bool boot_multiboot(struct board *board, const struct boot_options *options, char *why);

#endif
