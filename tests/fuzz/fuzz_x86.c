/* Fuzzes the processor: any bytes as code, in real, VM86 and protected mode, with 16, 32 and 64 bits, with and without paging, for a few thousand cycles.
 *
 * Whatever it executes: no crash, no assertion, a state that hardware could be in (cpu/x86/x86.h P5); and the same end in one run as in slices (P1). */
#include "cpu/x86/x86_private.h"
#include "sim/assert.h"
#include "tests/cpu/x86/machine.c" /* fuzzers are one file each */

#define CYCLES     1500u
#define CODE       0x10000u
#define DIRECTORY  0x8000u
#define TABLE      0x9000u
#define HEADER     28u
#define MEMORY_MIB 1u
#define CODE_BYTES 4096u

/* Bits of the first byte. */
enum {
    PROTECTED = 1,
    WIDE = 2,
    PAGING = 4,
    VM86 = 8,
    USER = 16,
    TRAP = 32,
    SMALL = 64,
    FLAGS = 128
};

#define LONG_MODE 0x80u /* in the second byte; compatibility mode with SMALL */

struct outcome {
    struct x86_registers registers;
    uint64_t cycles, instructions;
    uint32_t digest;
};

static void set_segments(struct x86_registers *r, uint8_t kind)
{
    uint16_t ring = (kind & USER) != 0 ? 3 : 0, size = (kind & WIDE) != 0 ? 0xc000 : 0;
    uint16_t dpl = (uint16_t)(ring << 5);
    for (uint32_t i = X86_ES; i <= X86_GS; i++) {
        bool real = (kind & PROTECTED) == 0 || (kind & VM86) != 0;
        uint32_t limit = real || (kind & SMALL) != 0 ? 0xffff : UINT32_MAX;
        uint32_t base = real || (kind & SMALL) != 0 ? CODE : 0;
        uint16_t type = i == X86_CS ? 0x9b : 0x93;
        r->segments[i] = (struct x86_segment){
            .base = base,
            .limit = limit,
            .selector = real ? (uint16_t)(base >> 4) : (uint16_t)((i == X86_CS ? 8 : 16) | ring),
            .attributes = real ? (kind & VM86 ? 0xf3 : 0x93) : (uint16_t)(type | dpl | size),
        };
    }
}

static void set_registers(struct x86 *cpu, const uint8_t *header)
{
    struct x86_registers r;
    uint8_t kind = header[0];
    x86_get_registers(cpu, &r);
    if ((kind & VM86) != 0) {
        kind |= PROTECTED | USER;
    }
    set_segments(&r, kind);
    r.cr0 = (kind & PROTECTED ? X86_CR0_PE : 0) | X86_CR0_ET | X86_CR0_NE |
            ((kind & (PAGING | PROTECTED)) == (PAGING | PROTECTED) ? X86_CR0_PG | X86_CR0_WP : 0);
    r.cr3 = DIRECTORY;
    r.cr4 = header[1] & 0x1f; /* VME, PVI, TSD, DE, PSE */
    r.eflags = (kind & TRAP ? X86_TF : 0) | (kind & VM86 ? X86_VM : 0) |
               (kind & FLAGS ? X86_IF | X86_IOPL | X86_AC : 0);
    for (uint32_t i = 0; i < 8; i++) {
        memcpy(&r.general[i], header + 2 + i * 3, 3);
    }
    if ((header[1] & LONG_MODE) != 0) {
        set_segments(&r, (uint8_t)((kind | PROTECTED | WIDE) & ~VM86));
        r.segments[X86_CS].attributes ^= kind & SMALL ? 0 : X86_SEGMENT_BIG | X86_SEGMENT_LONG;
        r.cr0 |= X86_CR0_PE | X86_CR0_PG;
        r.cr3 = DIRECTORY - 2 * MMU_PAGE_BYTES;
        r.cr4 |= X86_CR4_PAE | X86_CR4_OSFXSR;
        r.efer = X86_EFER_LME | X86_EFER_NXE | X86_EFER_SCE;
        r.eflags &= ~X86_VM;
    }
    bool based = r.segments[X86_CS].base != 0;
    r.eip = based ? 0 : CODE;
    x86_set_registers(cpu, &r);
}

static struct outcome execute(const uint8_t *data, size_t size, uint64_t slice)
{
    struct machine m;
    struct outcome outcome = {0};
    bool is_long = (data[1] & LONG_MODE) != 0;
    machine_open(&m, MEMORY_MIB, is_long ? "intel/haswell-64" : "intel/haswell");
    uint32_t code = size - HEADER < CODE_BYTES ? (uint32_t)(size - HEADER) : CODE_BYTES;
    for (uint32_t at = DIRECTORY - (is_long ? 2 * MMU_PAGE_BYTES : 0); at < TABLE;
         at += MMU_PAGE_BYTES) {
        uint32_t next = (at + MMU_PAGE_BYTES) | 7;
        machine_write(&m, at, &next, sizeof next);
    }
    for (uint32_t i = 0; i < 256; i++) {
        /* Rights that the input chooses, and some pages that are elsewhere. */
        uint32_t entry = (i ^ (data[i % size] & 0x80 ? 1 : 0)) << 12 | (data[(i * 7) % size] & 7) |
                         (i >= 0x10 && i < 0x12 ? 7 : 0);
        machine_write(&m, TABLE + i * (is_long ? 8 : 4), &entry, sizeof entry);
    }
    machine_write(&m, 0, data, code); /* vectors, descriptors */
    machine_write(&m, CODE, data + HEADER, code);
    set_registers(m.cpu, data);
    enum x86_stop stop = X86_LIMIT;
    while (stop == X86_LIMIT && x86_cycles(m.cpu) < CYCLES) {
        uint64_t until = x86_cycles(m.cpu) + slice;
        stop = x86_run(m.cpu, until < CYCLES ? until : CYCLES);
    }
    x86_check(m.cpu);
    guest_mmu_check(m.mmu);
    struct x86_statistics statistics;
    x86_statistics(m.cpu, &statistics);
    x86_get_registers(m.cpu, &outcome.registers);
    outcome.cycles = x86_cycles(m.cpu);
    outcome.instructions = statistics.instructions;
    for (uint32_t at = 0; at < MEMORY_MIB << 20; at += MMU_PAGE_BYTES) {
        uint32_t words[MMU_PAGE_BYTES / 4];
        machine_read(&m, at, words, sizeof words);
        for (uint32_t i = 0; i < MMU_PAGE_BYTES / 4; i++) {
            outcome.digest = (outcome.digest ^ words[i]) * 16777619u;
        }
    }
    machine_close(&m);
    return outcome;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size <= HEADER) {
        return 0;
    }
    struct outcome whole = execute(data, size, CYCLES);
    struct outcome cut = execute(data, size, 1 + data[1] % 61);
    SIM_ASSERT(whole.cycles == cut.cycles);
    SIM_ASSERT(whole.instructions == cut.instructions);
    SIM_ASSERT(whole.digest == cut.digest);
    SIM_ASSERT(memcmp(&whole.registers, &cut.registers, sizeof whole.registers) == 0);
    return 0;
}
