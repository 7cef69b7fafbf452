/* bench/qemu/guest.c - the guest that a real QEMU migrates: a model guest with one writer.
 *
 * Arguments: from= and data= (MiB that are not zero), start= and hot= (MiB that it rewrites),
 * touch= (pages a second), sequential= (0 or 1). Prints "ticks N" ten times a second.
 *
 * It writes at each tick that it sees. A throttled processor misses ticks, and so writes less.
 * With rests=1 a tick begins only when the writes of the last are done, so no wait is made up for. */
#include "guests/guest.h"

#define TICKS_A_SECOND 1000u
#define MIB            (1u << 20)
#define LARGE_BYTES    (2u * MIB)
#define LARGE_PAGE     0x83u /* present, writable, 2 MiB */
#define ENTRIES        512u
/* The board has so much RAM below 4 GiB, and the rest above. */
#define LOW_MIB     3072u
#define HIGH_MIB    4096u
#define WINDOW_SLOT (LOW_MIB / 2)

static _Alignas(GUEST_PAGE_BYTES) uint64_t directories[4 * ENTRIES];
static _Alignas(32) uint64_t pointers[4];

/* PAE paging, with every address mapped to itself. */
static void start_paging(void)
{
    for (uint32_t i = 0; i < 4 * ENTRIES; i++) {
        directories[i] = (uint64_t)i * LARGE_BYTES | LARGE_PAGE;
    }
    for (size_t i = 0; i < 4; i++) {
        pointers[i] = (uintptr_t)&directories[i * ENTRIES] | 1;
    }
    __asm__ volatile("movl %%cr4, %%eax; orl $0x20, %%eax; movl %%eax, %%cr4\n\t" /* PAE */
                     "movl %k0, %%cr3\n\t"
                     "movl %%cr0, %%eax; orl $0x80000000, %%eax; movl %%eax, %%cr0" /* PG */
                     :
                     : "r"(pointers)
                     : "eax", "memory");
}

static void store(uintptr_t address, uint32_t value)
{
    __asm__ volatile("movl %1, (%0)" : : "r"(address), "r"(value) : "memory");
}

/* QEMU sends a page whole if one word of it is not zero. */
static void fill(uint32_t from_mib, uint32_t end_mib)
{
    uintptr_t window = (uintptr_t)WINDOW_SLOT * (uintptr_t)LARGE_BYTES;
    for (uint32_t mib = from_mib < 2 ? 2 : from_mib; mib < end_mib; mib += 2) {
        uint64_t address = (uint64_t)(mib < LOW_MIB ? mib : mib - LOW_MIB + HIGH_MIB) * MIB;
        directories[WINDOW_SLOT] = address | LARGE_PAGE;
        __asm__ volatile("invlpg (%0)" : : "r"(window) : "memory");
        for (uint32_t offset = 0; offset < LARGE_BYTES; offset += GUEST_PAGE_BYTES) {
            store(window + offset, 1);
        }
    }
}

void guest_main(void)
{
    uint32_t from = guest_argument("from", 0), start = guest_argument("start", 2) * MIB;
    uint32_t pages = guest_argument("hot", 1) * (MIB / GUEST_PAGE_BYTES);
    uint32_t touch = guest_argument("touch", 0);
    bool sequential = guest_argument("sequential", 0) != 0;
    bool rests = guest_argument("rests", 0) != 0;
    start_paging();
    fill(from, from + guest_argument("data", 0));
    guest_timer(TICKS_A_SECOND);
    uint32_t written = 0, chance = 1, due = 0;
    for (uint32_t tick = 1;; tick++) {
        if (rests) {
            guest_timer(TICKS_A_SECOND);
        }
        guest_sleep(rests ? guest_ticks() + 1 : tick);
        for (due += touch; due >= TICKS_A_SECOND; due -= TICKS_A_SECOND) {
            uint32_t page = (sequential ? written : guest_scatter(&chance)) % pages;
            store(start + page * GUEST_PAGE_BYTES, ++written);
        }
        if (tick % (TICKS_A_SECOND / 10) == 0) {
            guest_line("ticks", tick);
        }
    }
}
