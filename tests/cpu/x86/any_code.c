#include "tests/cpu/x86/any_code.h"

#include "cpu/x86/translator/jit_run.h"
#include "cpu/x86/translator/translator.h"
#include "sim/assert.h"
#include "sim/crc32c.h"
#include "tests/cpu/x86/long_machine.h"

#include <string.h>

#define CYCLES           40000u
#define INTERRUPT_CYCLES 4000u

/* These addresses are both physical and linear. Memory below USED is compared between runs. */
#define GDT        0x8000u
#define TSS        0x8100u
#define IDT        0x9000u
#define HANDLER    0xa000u
#define OWN_STACK  0xc000u
#define CODE       ANY_CODE_AT
#define CODE_BYTES 0x1100u
#define DATA       ANY_CODE_DATA
#define USED       0x18000u

/* The bits of the header's first byte. */
enum { RING_3 = 1, AMD = 2, CODE_32 = 12, TRAPS = 0x70, ALIGNS = 0x80 };

struct outcome {
    const struct x86 *cpu;
    uint32_t digest;     /* A checksum of the registers at each interrupt and output. */
    uint32_t cut_digest; /* A checksum of the registers at the end of each slice. */
    struct any_code_counts counts;
    uint8_t memory[USED];
};

/* Writes the descriptor tables, page mappings and exception handler that a program needs. The
 * handler resumes at a different byte of the code each time. */
static void write_kernel(struct machine *m)
{
    static const uint64_t gdt[] = {0,
                                   0x00af9b000000ffff,
                                   0x00cf93000000ffff,
                                   0x00cffb000000ffff,
                                   0x00cff3000000ffff,
                                   0x00affb000000ffff,
                                   0x00cf9b000000ffff,
                                   0x0000ec0000080000 | HANDLER,
                                   0};
    /* clang-format off */
    static const uint8_t handler[] = {
        0x48, 0x83, 0xc4, 8,                            /* add $8, %rsp: drops an error code */
        0x83, 0x44, 0x24, 48, 37,                       /* addl $37, 48(%rsp) */
        0xff, 0x74, 0x24, 48, 0x8f, 0x04, 0x24,         /* push 48(%rsp); pop (%rsp) */
        0x48, 0x81, 0x24, 0x24, 0xff, 0x0f, 0, 0,       /* andq $0xfff, (%rsp) */
        0x80, 0x4c, 0x24, 2, CODE >> 16, 0x48, 0xcf};   /* orb $1, 2(%rsp); iretq */
    /* clang-format on */
    const uint32_t with_code = 1u << X86_DF_FAULT | 0x1fu << X86_TS | 1u << X86_AC_FAULT;

    machine_write(m, GDT, gdt, sizeof gdt);
    machine_write(m, HANDLER, handler, sizeof handler);
    long_machine_poke(m, TSS + 4, OWN_STACK);
    long_machine_poke(m, TSS + 36, OWN_STACK - 16);

    for (uint32_t vector = 0; vector < 32; vector++) {
        uint32_t entry = HANDLER + ((with_code >> vector & 1) != 0 ? 0 : 4);
        long_machine_poke(m, IDT + 16 * vector, 0x8e0100080000 | entry);
    }
    long_machine_poke(m, IDT + 16 * 32, 0x8e0100080000 | (HANDLER + sizeof handler - 2));

    for (uint32_t at = CODE; at < USED; at += MMU_PAGE_BYTES) {
        long_machine_map(m, at / MMU_PAGE_BYTES, DATA | 7);
    }
    long_machine_poke(m, LONG_TABLES + 8 * (ANY_CODE_HIGH >> 39),
                      (LONG_TABLES + MMU_PAGE_BYTES) | 7);

    /* The window's first pages map data, the code again, read-only data, an address without
     * memory, and an entry with a reserved bit. */
    const uint64_t window[] = {DATA | 7, CODE | 7, DATA | 5 | UINT64_C(1) << 63, 0xfee00007,
                               DATA | 7 | UINT64_C(1) << 50};
    for (uint32_t i = 0; i < sizeof window / sizeof *window; i++) {
        long_machine_map(m, i, window[i]);
    }
}

/* Turns two header bytes into a register value near a boundary, such as the edge of a page or of
 * the canonical addresses. */
static uint64_t value_of(const uint8_t *bytes)
{
    static const uint64_t places[] = {0,
                                      DATA + 0x1000,
                                      DATA + 0x2000,
                                      DATA + 0x3000,
                                      CODE + 0x1000,
                                      GDT,
                                      LONG_TABLES + 0x5000,
                                      LONG_WINDOW + 0x1000,
                                      LONG_WINDOW + 0x2000,
                                      LONG_WINDOW + 0x4000,
                                      0xc0000100,
                                      0xc0000080,
                                      UINT64_C(1) << 31,
                                      UINT64_C(1) << 32,
                                      UINT64_C(1) << 47,
                                      UINT64_C(1) << 63};
    return places[bytes[0] % 16] + (uint64_t)((int8_t)bytes[1] / (1 << bytes[0] / 32));
}

static void set_registers(struct x86 *cpu, const uint8_t *header)
{
    struct x86_registers r;
    bool is_user = (header[0] & RING_3) != 0, is_32 = (header[0] & CODE_32) == CODE_32;
    x86_get_registers(cpu, &r);
    r.gdt = (struct x86_table_register){GDT, 0xff};
    r.idt = (struct x86_table_register){IDT, 33 * 16 - 1};
    r.segments[X86_TR] = (struct x86_segment){TSS, 103, 0x50, 0x8b};
    r.segments[X86_CS].selector = is_user ? (is_32 ? 0x1b : 0x2b) : (is_32 ? 0x30 : 8);
    r.segments[X86_CS].attributes ^= is_32 ? X86_SEGMENT_BIG | X86_SEGMENT_LONG : 0;
    r.segments[X86_SS].selector = is_user ? 0x23 : 0x10;
    r.segments[X86_DS] = r.segments[X86_ES] = r.segments[X86_SS];
    r.segments[X86_GS].base = LONG_WINDOW;
    r.segments[X86_FS].base = ANY_CODE_FS;
    r.cr0 |= X86_CR0_AM | (header[3] % 32 == 1 ? X86_CR0_TS : header[3] % 32 == 2 ? X86_CR0_EM : 0);
    r.cr4 &= header[3] % 32 == 3   ? ~X86_CR4_OSFXSR
             : header[3] % 32 == 4 ? ~X86_CR4_OSXSAVE
                                   : UINT32_MAX;
    r.eflags = ((header[0] & TRAPS) == TRAPS ? X86_TF : 0) | (header[0] & ALIGNS ? X86_AC : 0);
    r.eflags |= header[3] % 4 != 0 ? X86_IOPL : 0;
    for (size_t i = 0; i < X86_REGISTERS; i++) {
        r.general[i] = value_of(header + 4 + 2 * i);
    }
    r.eip = CODE;
    x86_set_registers(cpu, &r);
}

static uint32_t digest_of(const struct x86 *cpu, uint32_t digest)
{
    const uint64_t rest[] = {cpu->eip, x86_flags(cpu), x86_cycles(cpu), cpu->cr2, cpu->mxcsr};
    uint8_t x87[512] = {0};
    x87_fxsave(&cpu->x87, x87);
    digest = crc32c(digest, x87, 160); /* The rest of the area belongs to SSE. */
    digest = crc32c(digest, &cpu->x87.code_offset, sizeof cpu->x87.code_offset);
    digest = crc32c(digest, cpu->r, X86_REGISTERS * sizeof *cpu->r);
    digest = crc32c(digest, cpu->ymm_upper, sizeof cpu->ymm_upper);
    return crc32c(crc32c(digest, cpu->xmm, sizeof cpu->xmm), rest, sizeof rest);
}

/* Adds the byte and the current registers to the outcome's digest. */
static void look(void *context, uint8_t byte)
{
    struct outcome *out = context;
    out->digest = digest_of(out->cpu, out->digest + byte);
}

/* Runs the processor for CYCLES in slices, and raises an interrupt every INTERRUPT_CYCLES. */
static void run(struct x86 *cpu, uint64_t slice, struct outcome *out)
{
    enum x86_stop stop = X86_LIMIT;
    for (uint64_t end = INTERRUPT_CYCLES; end <= CYCLES; end += INTERRUPT_CYCLES) {
        while (stop == X86_LIMIT && x86_cycles(cpu) < end) {
            uint64_t until = x86_cycles(cpu) + slice;
            stop = x86_run(cpu, until < end ? until : end);
            out->cut_digest = digest_of(cpu, out->cut_digest);
        }
        look(out, 0);
        x86_set_interrupt(cpu, true);
    }
}

const char *any_code_model(const uint8_t *data)
{
    return (data[0] & AMD) != 0 ? "amd/zen-v3" : "intel/haswell-64";
}

/* Runs the program on a new machine with the given engine and slice length. */
static void execute(const uint8_t *data, size_t size, enum x86_translation translation,
                    uint64_t slice, struct outcome *out)
{
    struct machine m;
    struct x86_statistics statistics;
    uint8_t code[CODE_BYTES];
    x86_translator_choose(translation);
    machine_choose_tlb(data[2] / 2 % 4 != 0);
    long_machine_open(&m, any_code_model(data), (data[0] & RING_3) != 0 ? 3 : 0);
    write_kernel(&m);
    for (size_t i = 0; i < sizeof code; i++) {
        code[i] = data[ANY_CODE_HEADER + i % (size - ANY_CODE_HEADER)];
    }
    machine_write(&m, CODE, code, sizeof code);
    machine_write(&m, DATA + 0x800, code, sizeof code);
    set_registers(m.cpu, data);
    memcpy(m.cpu->xmm, code, sizeof m.cpu->xmm);
    memcpy(m.cpu->ymm_upper, code + sizeof m.cpu->xmm, sizeof m.cpu->ymm_upper);
    *out = (struct outcome){.cpu = m.cpu};
    m.on_text = look;
    m.context = out;
    m.cpu->costs.port_exit_cycles = 1;
    run(m.cpu, slice, out);
    guest_mmu_check(m.mmu);
    x86_statistics(m.cpu, &statistics);
    out->counts.instructions = statistics.instructions;
    out->counts.translated_runs = m.cpu->translates ? ((struct jit_processor *)m.cpu)->runs : 0;
    machine_read(&m, 0, out->memory, USED);
    machine_close(&m);
}

struct any_code_counts any_code_run(const uint8_t *data, size_t size)
{
    static struct outcome first, other;
    SIM_ASSERT(size > ANY_CODE_HEADER);
    static const enum x86_translation engines[] = {X86_TRANSLATE_NOTHING, X86_TRANSLATE_HOT,
                                                   X86_TRANSLATE_SCRAMBLED};
    const uint64_t slices[] = {CYCLES, 1u + data[1] % (data[2] % 2 == 0 ? 61u : 256u)};
    uint64_t least_runs = UINT64_MAX;
    for (uint32_t n = 0, interpreted = 0; n < 6; n++) {
        struct outcome *each = n == 0 ? &first : &other;
        execute(data, size, engines[n % 3], slices[n / 3], each);
        interpreted = n % 3 == 0 ? each->cut_digest : interpreted;
        SIM_ASSERT(each->cut_digest == interpreted);
        SIM_ASSERT(each->digest == first.digest);
        SIM_ASSERT(each->counts.instructions == first.counts.instructions);
        SIM_ASSERT(memcmp(each->memory, first.memory, USED) == 0);
        if (n % 3 != 0 && each->counts.translated_runs < least_runs) {
            least_runs = each->counts.translated_runs;
        }
    }
    return (struct any_code_counts){first.counts.instructions, least_runs};
}
