/* Compares floating point on the host with that in software (cpu/x86/translator/jit_float.h). */
#include "cpu/x86/translator/jit_float.h"
#include "cpu/x86/translator/translator.h"
#include "cpu/x86/vector/x86_vector.h"
#include "tests/cpu/x86/long_machine.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#if defined(__x86_64__)

#define MODEL       "amd/zen-v3"
#define CODE        0x10000u
#define DATA        0x14000u
#define MXCSR_FLAGS 0x3fu

enum { SOFTWARE, HOST, ENGINES };
static struct machine machines[ENGINES];

static void open_machines(void)
{
    if (!x86_translator_is_available()) {
        cr_skip_test("there is no translator on this machine");
    }
    x86_translator_choose(X86_TRANSLATE_NOTHING);
    long_machine_open(&machines[SOFTWARE], MODEL, 0);
    x86_translator_choose(X86_TRANSLATE_SCRAMBLED);
    long_machine_open(&machines[HOST], MODEL, 0);
}

static void close_machines(void)
{
    machine_close(&machines[SOFTWARE]);
    machine_close(&machines[HOST]);
}

static uint64_t bits(void)
{
    static uint64_t drawn;
    return chance_identifier((struct chance){1}, drawn++);
}

static uint32_t draw(uint32_t bound)
{
    return (uint32_t)(bits() % bound);
}

/* Returns a number whose exponent and fraction are mostly near a limit of its own format, of a
 * narrower one, or of an integer. */
static uint64_t draw_number(uint32_t bytes)
{
    uint32_t places = bytes == 8 ? 52 : bytes == 4 ? 23 : 10;
    uint64_t top = (UINT64_C(1) << (8 * bytes - 1 - places)) - 1, one = top / 2;
    uint64_t any = bits(), all = (UINT64_C(1) << places) - 1, near = one - 1 + draw(3);
    const uint64_t exponents[] = {0,         0,          1,          top,      top,       top - 1,
                                  near,      near,       near,       near / 2, near + 31, near + 63,
                                  near - 15, near - 127, near + 127, any >> 53};
    const uint64_t fractions[] = {0, 0, 1, all, any, any, any << draw(places)};

    uint64_t number = (exponents[draw(sizeof exponents / sizeof *exponents)] & top) << places;
    number |= fractions[draw(sizeof fractions / sizeof *fractions)] & all;
    return number | (uint64_t)draw(2) << (8 * bytes - 1);
}

static bool describe(const uint8_t *code, uint32_t bytes, struct jit_instruction *i)
{
    struct x86_instruction parsed;
    if (!jit_parse(code, bytes, machines[HOST].cpu->features, &parsed) ||
        parsed.row->execute != x86_vector) {
        return false;
    }
    jit_describe(&parsed, 0, i);
    return true;
}

/* Gives both machines a program: the code, an STMXCSR, a load of what that stored, and HLT. */
static void load(const void *code, uint32_t bytes)
{
    static const uint8_t end[] = {0x0f, 0xae, 0x5b, 0x40, 0x8b, 0x7b, 0x40, 0xf4};
    for (struct machine *m = machines; m < machines + ENGINES; m++) {
        machine_write(m, CODE, code, bytes);
        machine_write(m, CODE + bytes, end, sizeof end);
    }
}

/* YMM0 to YMM2, RAX to RDX, and the memory at RBX. */
struct operands {
    union x86_vector_value lower[3], upper[3], memory[2];
    uint64_t general[3], mxcsr, stored_mxcsr, flags, eip;
};

/* Runs the program up to its end or an exception. */
static struct operands run(struct machine *m, struct operands o)
{
    struct x86 *cpu = m->cpu;
    memcpy(cpu->xmm, o.lower, sizeof o.lower);
    memcpy(cpu->ymm_upper, o.upper, sizeof o.upper);
    memcpy(cpu->r, o.general, sizeof o.general);
    machine_write(m, DATA, o.memory, sizeof o.memory);
    x86_set_arithmetic_flags(cpu, (uint32_t)o.flags);
    cpu->mxcsr = (uint32_t)o.mxcsr;
    cpu->r[X86_EBX] = DATA;
    cpu->eip = CODE;
    cpu->halted = cpu->shutdown = false;

    (void)x86_run(cpu, x86_cycles(cpu) + 5000);

    memcpy(o.lower, cpu->xmm, sizeof o.lower);
    memcpy(o.upper, cpu->ymm_upper, sizeof o.upper);
    memcpy(o.general, cpu->r, sizeof o.general);
    machine_read(m, DATA, o.memory, sizeof o.memory);
    o.flags = x86_arithmetic_flags(cpu);
    o.mxcsr = cpu->mxcsr;
    o.stored_mxcsr = cpu->r[X86_EDI];
    o.eip = cpu->eip;
    return o;
}

/* Returns operands with any rounding, DAZ and FTZ. A few have flags set, or exceptions unmasked. */
static struct operands draw_operands(uint32_t lane)
{
    struct operands o = {.flags = bits() & X86_ARITHMETIC};
    o.mxcsr = bits() & X86_MXCSR_BITS;
    o.mxcsr |= draw(8) != 0 ? X86_MXCSR_RESET : 0;
    o.mxcsr &= draw(8) != 0 ? ~MXCSR_FLAGS : UINT32_MAX;

    for (uint32_t n = 0; n < 3; n++) {
        o.general[n] = bits();
        o.general[n] >>= 8 * draw(8);
        for (uint32_t k = 0; k < 16 / lane; k++) {
            x86_set_lane(&o.lower[n], lane, k, draw_number(lane));
            x86_set_lane(&o.upper[n], lane, k, draw_number(lane));
            x86_set_lane(&o.memory[n % 2], lane, k, draw_number(lane));
        }
    }
    return o;
}

/* The bits of an encoding's number. The lowest two are its prefix, and the rest is its opcode. */
enum { IS_256 = 4, HAS_VVVV = 8, HAS_VEX = 16, IN_MEMORY = 32, HAS_W = 64, OPCODE = 128 };

/* Writes an encoding with random registers and a random immediate. Returns false if the number
 * names none. */
static bool encode(uint32_t number, uint8_t *at)
{
    uint32_t opcode = number / OPCODE;
    if ((number & HAS_VEX) != 0) {
        *at++ = 0xc4;
        *at++ = (uint8_t)(0xe0 | opcode >> 8);
        *at++ = (uint8_t)((number & HAS_W) << 1 | ((number & 15) ^ 0x78));
    } else {
        *at++ = (const uint8_t[]){0x3e, 0x66, 0xf3, 0xf2}[number & 3];
        *at++ = (number & HAS_W) != 0 ? 0x48 : 0x40;
        *at++ = 0x0f;
        *at = opcode < 0x300 ? 0x38 : 0x3a;
        at += opcode >= 0x200;
    }

    *at++ = (uint8_t)opcode;
    *at = (uint8_t)((number & IN_MEMORY) != 0 ? X86_EBX : 0xc0 + draw(3));
    *at++ |= (uint8_t)(draw(3) << 3);
    *at = (uint8_t)draw(opcode != 0x1c2 ? 16 : (number & HAS_VEX) != 0 ? 32 : 8);
    return (number & HAS_VEX) != 0 || (number & (IS_256 | HAS_VVVV)) == 0;
}

Test(x86_host_float, each_encoding_gives_the_results_and_flags_of_software)
{
    uint32_t cases = getenv("ORRERY_TEST_LONG") != NULL ? 1000 : 100, encodings = 0, raised = 0;
    open_machines();

    for (uint32_t number = 0x100 * OPCODE; number < 0x400 * OPCODE; number++) {
        uint8_t code[X86_INSTRUCTION_BYTES] = {0};
        struct jit_instruction i;
        if (!encode(number, code) || !describe(code, sizeof code, &i) || !jit_is_float(&i)) {
            continue;
        }
        const struct x86_vector_row *row = x86_vector_row(&i.op);
        load(code, (uint32_t)i.next_eip);
        encodings++;

        for (uint32_t n = 0; n < cases; n++) {
            struct operands given = draw_operands(row->compute == x86_vector_to_16 ? 4 : row->lane);
            struct operands software = run(&machines[SOFTWARE], given);
            struct operands host = run(&machines[HOST], given);
            if (memcmp((const void *)&software, (const void *)&host, sizeof host) != 0) {
                cr_assert_fail("opcode %x, form %x: MXCSR %x becomes %x, but %x on the host",
                               number / OPCODE, number % OPCODE, (unsigned)given.mxcsr,
                               (unsigned)software.mxcsr, (unsigned)host.mxcsr);
            }
            raised |= (uint32_t)(host.mxcsr ^ given.mxcsr);
        }
        cr_assert_eq(__builtin_ia32_stmxcsr() & ~MXCSR_FLAGS, X86_MXCSR_RESET,
                     "the guest's mode stays (F2)");
    }

    cr_assert_gt(encodings, 1500);
    cr_assert_eq(raised, MXCSR_FLAGS);
    close_machines();
}

/* The host's own flag shows who has divided 0 by 0. */
Test(x86_host_float, the_host_computes_unless_an_exception_is_unmasked)
{
    open_machines();
    load("\xf2\x0f\x5e\xc1", 4); /* DIVSD */

    for (uint32_t unmasked = 0; unmasked <= IEEE_OVERFLOW; unmasked += IEEE_OVERFLOW) {
        struct operands given = {.mxcsr = X86_MXCSR_RESET ^ unmasked << IEEE_MASKS_SHIFT};
        __builtin_ia32_ldmxcsr(X86_MXCSR_RESET);
        uint64_t stored = run(&machines[HOST], given).stored_mxcsr;
        bool host_has_divided = (__builtin_ia32_stmxcsr() & IEEE_INVALID) != 0;
        cr_assert_eq(stored, given.mxcsr | IEEE_INVALID);
        cr_assert_eq(host_has_divided, unmasked == 0);
    }
    close_machines();
}

/* A host that errs is simulated by giving it a similar instruction. */
Test(x86_host_float, the_probe_refuses_a_host_with_other_answers)
{
    static const struct {
        const char *error, *code;
        uint32_t opcode;
    } hosts[] = {
        {"a flag for a quiet NaN", "\x66\x0f\x2e\xc1", 0x66012f}, /* COMISD for UCOMISD */
        {"the rounding", "\xf2\x0f\x2d\xc1", 0xf2012c},           /* CVTTSD2SI for CVTSD2SI */
        {"the upper lane", "\xf2\x0f\x58\xc1", 0x660158},         /* ADDPD for ADDSD */
        {"the result", "\xf3\x0f\x5d\xc1", 0xf3015f},             /* MAXSS for MINSS */
    };
    static struct jit_cache *cache;
    open_machines();
    cache = jit_cache_new();
    cr_assert_not_null(cache);

    for (size_t k = 0; k < sizeof hosts / sizeof *hosts; k++) {
        struct jit_instruction i;
        cr_assert(describe((const uint8_t *)hosts[k].code, 4, &i));
        cr_expect(jit_float_probe(cache->free, &i), "this host errs in %s", hosts[k].error);
        i.opcode = hosts[k].opcode;
        cr_expect_not(jit_float_probe(cache->free, &i), "%s is not checked", hosts[k].error);
    }
    close_machines();
}
#endif
