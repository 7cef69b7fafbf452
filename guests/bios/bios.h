/* guests/bios/bios.h - the firmware of PCs that boot from a disk.
 *
 *     power-on ──► entry.s copies the ROM to RAM at E0000 and goes on there ──► bios_begin ──► INT 19h: the first sector to 0000:7C00
 *     INT n ─────► entry.s keeps the caller's registers in `caller`, ─► bios_service ─► console.c, disk.c, bios.c ─► back to the caller
 *
 *  Code, data and stack share one segment of 64 KiB, so that C knows nothing of segments; what callers name lies elsewhere, and is reached through FS.
 *
 *  F1. Services run with interrupts off and one at a time. Whoever has to wait for a key leaves, and is called again after the next interrupt.
 *  F2. Nothing is left in a device between two services: an operating system finds disks as after power-on.
 *
 * What is there, is what boot loaders use: INT 10h, 11h, 12h, 13h, 14h, 15h, 16h, 18h, 19h, 1Ah. The screen and the keyboard are the first serial port.
 *
 * Spec: IBM PC/AT Technical Reference, "ROM BIOS"; BIOS Enhanced Disk Drive Specification 3.0; ACPI 6.4, 15.1 "INT 15H, E820H". */
#ifndef ORRERY_GUESTS_BIOS_H
#define ORRERY_GUESTS_BIOS_H

#include <stdbool.h>
#include <stdint.h>

#define BIOS_AT       0xe0000u /* of its segment */
#define BIOS_DATA     0x40u    /* the segment of what it tells software without being asked */
#define BIOS_CARRY    0x0001u
#define BIOS_ZERO     0x0040u
#define BIOS_FIRST_DL 0x80u /* the first disk */

union bios_register {
    uint32_t e;
    uint16_t x;
    struct {
        uint8_t l, h;
    };
};
/* Known to entry.s. What is changed here is what the caller gets. */
struct bios_caller {
    union bios_register di, si, bp, unused, bx, dx, cx, ax;
    uint32_t esp;
    uint16_t ss, ds, es, fs;
    uint16_t ip, cs, flags;
    uint16_t interrupt;
};
extern struct bios_caller caller;

static inline void bios_flag(uint16_t flag, bool set)
{
    caller.flags = (uint16_t)(set ? caller.flags | flag : caller.flags & ~flag);
}

/* ---- ports, and memory of other segments ---- */
static inline void out8(uint16_t port, uint8_t value)
{
    __asm__ volatile("outb %0, %1" : : "a"(value), "Nd"(port));
}
static inline void out16(uint16_t port, uint16_t value)
{
    __asm__ volatile("outw %0, %1" : : "a"(value), "Nd"(port));
}
static inline void out32(uint16_t port, uint32_t value)
{
    __asm__ volatile("outl %0, %1" : : "a"(value), "Nd"(port));
}
static inline uint8_t in8(uint16_t port)
{
    uint8_t value;
    __asm__ volatile("inb %1, %0" : "=a"(value) : "Nd"(port));
    return value;
}
static inline uint32_t in32(uint16_t port)
{
    uint32_t value;
    __asm__ volatile("inl %1, %0" : "=a"(value) : "Nd"(port));
    return value;
}
void far_get(void *to, uint16_t segment, uint16_t offset, uint32_t bytes);
void far_put(uint16_t segment, uint16_t offset, const void *from, uint32_t bytes);

/* ---- console.c ---- */
void console_open(void);
void console_say(const char *text);
void console_screen(void); /* INT 10h */
/* INT 16h. True: there is no key yet. */
bool console_keyboard(void);

void console_serial(void); /* INT 14h */

/* ---- pci.c ---- */
/* `device`: bus, slot and function in 8, 5 and 3 bits. */
uint32_t pci_read(uint32_t device, uint32_t offset);
void pci_service(void); /* INT 1Ah, AH = B1h */

/* ---- disk.c ---- */
void disk_open(void);
uint32_t disk_count(void);
/* Into memory at a physical address, or from there. False: it failed. */
bool disk_move(uint32_t disk, bool write, uint64_t sector, uint32_t sectors, uint32_t address);
void disk_service(void); /* INT 13h */

/* ---- entry.s: until FS is loaded again, it reaches all 4 GiB ---- */
void bios_flatten_fs(void);

/* ---- called by entry.s ---- */
void bios_begin(void);
/* The part of bios_begin that the services need. After the boot of a Multiboot image it runs alone, at the first call. */
void bios_open(void);
/* True: to be called again after the next interrupt (F1). */
bool bios_service(void);

#endif
