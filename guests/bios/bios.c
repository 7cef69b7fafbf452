/* guests/bios/bios.c - power-on, the boot sector, and services that tell of the machine. */
#include "guests/bios/bios.h"

#define LOW_KIB        639u    /* the last of the 640 KiB belongs to the firmware by custom */
#define EQUIPMENT      0x0422u /* a floating-point unit, a screen of 80 columns, two serial ports */
#define BOOT_SECTOR_AT 0x7c00u
#define SIGNATURE      0xaa55u
#define HANDOVER       0xf0u
#define HANDOVER_MAGIC 0x53726448u /* "HdrS" */

struct bios_caller caller;

void far_get(void *to, uint16_t segment, uint16_t offset, uint32_t bytes)
{
    uint8_t *at = to;
    __asm__ volatile("movw %0, %%fs" : : "r"(segment));
    for (uint32_t i = 0; i < bytes; i++) {
        __asm__ volatile("movb %%fs:(%1), %0" : "=q"(at[i]) : "r"((offset + i) & 0xffff));
    }
}

void far_put(uint16_t segment, uint16_t offset, const void *from, uint32_t bytes)
{
    const uint8_t *at = from;
    __asm__ volatile("movw %0, %%fs" : : "r"(segment));
    for (uint32_t i = 0; i < bytes; i++) {
        __asm__ volatile("movb %0, %%fs:(%1)"
                         :
                         : "q"(at[i]), "r"((offset + i) & 0xffff)
                         : "memory");
    }
}

/* ---- the clock's chip, which also knows how much memory there is ------------------------------------------------------------------- */

enum { SECONDS = 0x00, MINUTES = 0x02, HOURS = 0x04, DAY = 0x07, MONTH, YEAR, CONTROL_A };
enum { HIGH_KIB = 0x30, CENTURY = 0x32, HIGH_BLOCKS = 0x34 };
#define UPDATING 0x80u

static uint8_t cmos(uint8_t index)
{
    out8(0x70, index);
    return in8(0x71);
}

static uint16_t cmos_word(uint8_t index)
{
    return (uint16_t)(cmos(index) | cmos((uint8_t)(index + 1)) << 8);
}

/* KiB from 1 MiB to 16 MiB, and blocks of 64 KiB above. */
static uint16_t kib_below_16_mib(void)
{
    uint16_t kib = cmos_word(HIGH_KIB);
    return kib < 0x3c00 ? kib : 0x3c00;
}

static uint32_t high_bytes(void)
{
    return ((uint32_t)kib_below_16_mib() << 10) + ((uint32_t)cmos_word(HIGH_BLOCKS) << 16);
}

static uint32_t from_bcd(uint8_t value)
{
    return (value >> 4) * 10u + (value & 15);
}

/* 1,193,182 / 65,536 ticks a second. */
static uint32_t ticks_now(void)
{
    while ((cmos(CONTROL_A) & UPDATING) != 0) {
    }
    uint32_t seconds = from_bcd(cmos(HOURS)) * 3600 + from_bcd(cmos(MINUTES)) * 60;
    seconds += from_bcd(cmos(SECONDS));
    return seconds * 18 + seconds * 2065 / 10000;
}

/* INT 1Ah. */
static void tell_time(void)
{
    uint32_t ticks;
    uint8_t midnight = 0;
    bios_flag(BIOS_CARRY, false);
    switch (caller.ax.h) {
    case 0x00:
        far_get(&ticks, BIOS_DATA, 0x6c, 4);
        far_get(&caller.ax.l, BIOS_DATA, 0x70, 1);
        far_put(BIOS_DATA, 0x70, &midnight, 1);
        caller.cx.x = (uint16_t)(ticks >> 16);
        caller.dx.x = (uint16_t)ticks;
        break;
    case 0x01:
        ticks = (uint32_t)caller.cx.x << 16 | caller.dx.x;
        far_put(BIOS_DATA, 0x6c, &ticks, 4);
        break;
    case 0x02:
        caller.cx.x = (uint16_t)(cmos(HOURS) << 8 | cmos(MINUTES));
        caller.dx.x = (uint16_t)(cmos(SECONDS) << 8);
        break;
    case 0x04:
        caller.cx.x = (uint16_t)(cmos(CENTURY) << 8 | cmos(YEAR));
        caller.dx.x = (uint16_t)(cmos(MONTH) << 8 | cmos(DAY));
        break;
    case 0xb1:
        pci_service();
        break;
    default:
        bios_flag(BIOS_CARRY, true);
    }
}

/* ---- INT 15h: memory, A20, the machine --------------------------------------------------------------------------------------------------- */

#define SMAP 0x534d4150u

/* EBX numbers the ranges; 0 after the last one. */
static bool tell_range(void)
{
    const struct {
        uint64_t base, bytes;
        uint32_t kind; /* 1: memory; 2: taken */
    } __attribute__((packed)) ranges[] = {
        {0, LOW_KIB << 10, 1},
        {LOW_KIB << 10, 0x400, 2},
        {BIOS_AT, 0x20000, 2},
        {0x100000, high_bytes(), 1},
    };
    uint32_t count = high_bytes() > 0 ? 4 : 3, number = caller.bx.e;
    if (caller.dx.e != SMAP || number >= count || caller.cx.e < sizeof ranges[0]) {
        return false;
    }
    far_put(caller.es, caller.di.x, &ranges[number], sizeof ranges[0]);
    caller.ax.e = SMAP;
    caller.cx.e = sizeof ranges[0];
    caller.bx.e = number + 1 < count ? number + 1 : 0;
    return true;
}

static bool tell_size(void)
{
    uint16_t blocks = cmos_word(HIGH_BLOCKS);
    caller.ax.x = caller.cx.x = kib_below_16_mib();
    caller.bx.x = caller.dx.x = blocks;
    return true;
}

/* Address line 20 is always open. */
static bool set_a20(void)
{
    uint8_t asked = caller.ax.l;
    if (asked == 0 || asked > 3) {
        return false;
    }
    caller.ax.x = asked == 2 ? 1 : 0;
    if (asked == 3) {
        caller.bx.x = 3; /* the keyboard controller and port 92h could switch it */
    }
    return true;
}

static bool describe_machine(void)
{
    /* Length, an AT, revision; a second interrupt controller and a clock. */
    static const uint8_t description[] = {8, 0, 0xfc, 0, 1, 0x60, 0, 0, 0, 0};
    caller.es = BIOS_AT >> 4;
    caller.bx.x = (uint16_t)(uintptr_t)description;
    caller.ax.h = 0;
    return true;
}

/* CX words, between the bases of the third and fourth descriptors at ES:SI. */
static bool move_block(void)
{
    uint32_t words[4];
    far_get(words, caller.es, (uint16_t)(caller.si.x + 16), sizeof words);
    uint32_t from = words[0] >> 16 | (words[1] & 0xff) << 16 | (words[1] & 0xff000000);
    uint32_t to = words[2] >> 16 | (words[3] & 0xff) << 16 | (words[3] & 0xff000000);
    bios_flatten_fs();
    for (uint32_t i = 0; i < 2u * caller.cx.x; i += 2) {
        __asm__ volatile("movw %%fs:(%0), %%ax; movw %%ax, %%fs:(%1)"
                         :
                         : "r"(from + i), "r"(to + i)
                         : "eax", "memory");
    }
    caller.ax.h = 0;
    return true;
}

/* APM 1.2 for real mode, as far as it takes to switch the machine off. */
static bool manage_power(void)
{
    switch (caller.ax.l) {
    case 0x00: /* is it there? "PM", and no interface for protected mode */
        caller.ax.x = 0x0102;
        caller.bx.x = 0x504d;
        caller.cx.x = 0;
        return true;
    case 0x0e: /* which version? */
        caller.ax.x = 0x0102;
        return true;
    case 0x01: /* connect, disconnect, enable, engage */
    case 0x04:
    case 0x08:
    case 0x0d:
    case 0x0f:
        return true;
    case 0x07: /* set the state; 3 is off */
        if (caller.cx.x == 3) {
            out16(0x604, 0x2000);
        }
        return false;
    default:
        return false;
    }
}

static bool system_service(void)
{
    if (caller.ax.x == 0xe820) {
        return tell_range();
    }
    if (caller.ax.x == 0xe801) {
        return tell_size();
    }
    switch (caller.ax.h) {
    case 0x24:
        return set_a20();
    case 0x53:
        return manage_power();
    case 0x87:
        return move_block();
    case 0x88:
        caller.ax.x = cmos_word(HIGH_KIB);
        return true;
    case 0xc0:
        return describe_machine();
    default:
        return false;
    }
}

/* ---- booting --------------------------------------------------------------------------------------------------------------------------------- */

static _Noreturn void give_up(const char *why)
{
    console_say("Cannot boot: ");
    console_say(why);
    console_say("\r\n");
    for (;;) {
        __asm__ volatile("cli; hlt");
    }
}

/* Enters, once, a kernel that cpu/boot/boot_linux.c has left in memory. False: there is none. */
static bool enter_kernel(void)
{
    struct {
        uint32_t magic;
        uint16_t segment, stack;
    } left;
    far_get(&left, BIOS_DATA, HANDOVER, sizeof left);
    if (left.magic != HANDOVER_MAGIC) {
        return false;
    }
    left.magic = 0;
    far_put(BIOS_DATA, HANDOVER, &left, sizeof left);
    caller = (struct bios_caller){
        .esp = left.stack, .cs = (uint16_t)(left.segment + 0x20), .flags = 0x0002};
    caller.ss = caller.ds = caller.es = caller.fs = left.segment;
    return true;
}

/* INT 19h "returns" to the first sector of the first disk. */
static void boot(void)
{
    uint16_t signature;
    if (enter_kernel()) {
        return;
    }
    if (disk_count() == 0) {
        give_up("there is no disk");
    }
    if (!disk_move(0, false, 0, 1, BOOT_SECTOR_AT)) {
        give_up("the first disk cannot be read");
    }
    far_get(&signature, 0, BOOT_SECTOR_AT + 510, 2);
    if (signature != SIGNATURE) {
        give_up("the first sector of the first disk does not end with 55 AA");
    }
    caller = (struct bios_caller){
        .esp = BOOT_SECTOR_AT, .ip = BOOT_SECTOR_AT, .flags = 0x0202, .dx = {BIOS_FIRST_DL}};
}

bool bios_service(void)
{
    switch (caller.interrupt) {
    case 0x10:
        console_screen();
        break;
    case 0x11:
        far_get(&caller.ax.x, BIOS_DATA, 0x10, 2); /* resident programs change both words */
        break;
    case 0x12:
        far_get(&caller.ax.x, BIOS_DATA, 0x13, 2);
        break;
    case 0x13:
        disk_service();
        break;
    case 0x14:
        console_serial();
        break;
    case 0x15: {
        bool done = system_service();
        bios_flag(BIOS_CARRY, !done);
        caller.ax.h = done ? caller.ax.h : 0x86;
        break;
    }
    case 0x16:
        return console_keyboard();
    case 0x18:
        give_up("the boot sector found nothing to boot");
    case 0x19:
        boot();
        break;
    default:
        tell_time();
    }
    return false;
}

/* ---- power-on ---------------------------------------------------------------------------------------------------------------------------------- */

extern const struct {
    uint16_t interrupt, offset;
} bios_entries[];
extern const uint8_t bios_nothing[], bios_device[], bios_second_device[];

static void set_vector(uint32_t interrupt, uint32_t offset)
{
    uint32_t vector = offset | BIOS_AT << 12;
    far_put(0, (uint16_t)(interrupt * 4), &vector, 4);
}

static void set_vectors(void)
{
    for (uint32_t i = 0; i < 256; i++) {
        bool first = i >= 0x08 && i < 0x10, second = i >= 0x70 && i < 0x78;
        set_vector(i, (uint32_t)(uintptr_t)(first    ? bios_device
                                            : second ? bios_second_device
                                                     : bios_nothing));
    }
    for (uint32_t i = 0; bios_entries[i].interrupt != 0; i++) {
        set_vector(bios_entries[i].interrupt, bios_entries[i].offset);
    }
}

/* Interrupts 08h to 0Fh and 70h to 77h, of which only the timer's comes; it ticks 18.2 times a second. */
static void set_chips(void)
{
    static const uint8_t first[] = {0x08, 0x04, 0x01}, second[] = {0x70, 0x02, 0x01};
    out8(0x20, 0x11);
    out8(0xa0, 0x11);
    for (uint32_t i = 0; i < 3; i++) {
        out8(0x21, first[i]);
        out8(0xa1, second[i]);
    }
    out8(0x21, 0xfa);
    out8(0xa1, 0xff);
    out8(0x43, 0x36);
    out8(0x40, 0);
    out8(0x40, 0);
}

/* What software reads without asking. */
static void set_data(void)
{
    static const uint16_t serial_ports[] = {0x3f8, 0x2f8};
    static const uint16_t from_0e[] = {(LOW_KIB << 6), EQUIPMENT};
    static const uint16_t low_kib = LOW_KIB;
    static const uint8_t screen[] = {3, 80}, last_row = 24;
    uint8_t disks = (uint8_t)disk_count();
    uint32_t ticks = ticks_now();
    far_put(BIOS_DATA, 0x00, serial_ports, sizeof serial_ports);
    far_put(BIOS_DATA, 0x0e, from_0e, sizeof from_0e);
    far_put(BIOS_DATA, 0x13, &low_kib, sizeof low_kib);
    far_put(BIOS_DATA, 0x49, screen, sizeof screen);
    far_put(BIOS_DATA, 0x63, &(uint16_t){0x3d4}, 2); /* the screen's controller */
    far_put(BIOS_DATA, 0x6c, &ticks, sizeof ticks);
    far_put(BIOS_DATA, 0x75, &disks, 1);
    far_put(BIOS_DATA, 0x84, &last_row, 1);
}

void bios_open(void)
{
    console_open();
    disk_open();
    set_data();
}

void bios_begin(void)
{
    set_vectors();
    set_chips();
    bios_open();
}
