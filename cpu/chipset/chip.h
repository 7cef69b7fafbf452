/* cpu/chipset/chip.h - a device that boards with ACPI have beside those of a legacy PC.
 *
 * Each chip is one file that defines a `struct chip_kind`, and one row in
 * cpu/board/board_chipset.c. Its state is `bytes` of plain data, initially zero. */
#ifndef ORRERY_CPU_CHIP_H
#define ORRERY_CPU_CHIP_H

#include "cpu/chipset/apic.h"

enum chip_sleep { CHIP_OFF, CHIP_SUSPENDED };

/* A chip's interface to the board. The board owns it. */
struct chip_wires {
    void *board;
    uint32_t processors;
    uint64_t ram_bytes;
    /* Returns the current tick of a clock that runs at `hz`. */
    uint64_t (*tick)(void *board, uint32_t hz);
    /* Sets an ISA line (0 to 15), or a higher pin of the I/O APIC. */
    void (*set_line)(void *board, uint32_t line, bool level);
    void (*set_sci)(void *board, bool level);
    /* Sends an interrupt message. Returns false if no processor accepted it. */
    bool (*send)(void *board, const struct apic_message *message);
    void (*sleep)(void *board, enum chip_sleep how);
};

/* A range of I/O ports or of memory addresses. */
struct chip_range {
    bool is_memory;
    uint32_t first, count;
};
#define CHIP_RANGES 3u

struct chip_access {
    const struct chip_wires *wires;
    uint32_t range, offset; /* The whole access is inside the range. */
    uint32_t bytes;         /* 1, 2 or 4 */
};

struct chip_kind {
    size_t bytes;
    struct chip_range ranges[CHIP_RANGES];
    void (*power_on)(void *chip, const struct chip_wires *wires); /* may be NULL */
    /* Reads a register. The board drops the bits beyond the width of the access. */
    uint32_t (*read)(void *chip, const struct chip_access *access);
    void (*write)(void *chip, const struct chip_access *access, uint32_t value);
    void (*save)(const void *chip, struct state_writer *writer);
    void (*load)(void *chip, struct state_reader *reader);
};

extern const struct chip_kind fw_cfg_kind, test_device_kind;

#endif
