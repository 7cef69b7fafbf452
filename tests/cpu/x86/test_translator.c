/* Compares the translator with the interpreter, on random programs whose instructions mostly
 * succeed (tests/cpu/x86/any_code.h). */
#include "cpu/x86/translator/jit_instructions.h"
#include "cpu/x86/translator/translator.h"
#include "sim/basics.h"
#include "tests/cpu/x86/any_code.h"
#include "tests/cpu/x86/long_machine.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <sys/prctl.h>

#define PROGRAM_BYTES 0x1080u /* A program extends into a second page. */

struct program {
    uint64_t drawn;
    uint32_t length;
    uint8_t bytes[ANY_CODE_HEADER + PROGRAM_BYTES + 1024];
};

static uint64_t bits(struct program *p)
{
    return chance_identifier((struct chance){1}, p->drawn++);
}

static uint32_t draw(struct program *p, uint32_t bound)
{
    return (uint32_t)(bits(p) % bound);
}

static uint64_t draw_integer(struct program *p)
{
    uint64_t power = UINT64_C(1) << ((8u << draw(p, 4)) - 1), any = bits(p);
    const uint64_t kinds[] = {any,       any >> any % 64, power,      power - 1,
                              0 - power, any % 70,        any % 3 - 1};
    return kinds[draw(p, sizeof kinds / sizeof *kinds)];
}

/* Returns a random data address. It is often near a page boundary, and sometimes in a page that
 * evicts the TLB entry of the code or the stack. */
static uint64_t draw_pointer(struct program *p)
{
    uint64_t offset = draw(p, 4) == 0 ? 0xff0 + draw(p, 32) : 16 * draw(p, 0x200);
    return (draw(p, 40) == 0 ? LONG_WINDOW + ANY_CODE_AT + 0x4000 * draw(p, 2) : ANY_CODE_DATA) +
           offset;
}

static void put(struct program *p, uint64_t value, uint32_t bytes)
{
    memcpy(p->bytes + p->length, &value, bytes);
    p->length += bytes;
}

/* Appends a MOV of the 64-bit value to register `number`. */
static void put_load(struct program *p, uint32_t number, uint64_t value)
{
    put(p, 0xb848 + number / 8 + (number % 8 << 8), 2);
    put(p, value, 8);
}

/* Draws a random instruction that the translator supports, except for jumps and instructions
 * that set more than one byte of RSP. */
static void draw_instruction(struct program *p, uint8_t text[24], struct jit_instruction *i)
{
    static const uint8_t prefixes[] = {0x66, 0x66, 0xf2, 0xf3, 0xf0, 0x64, 0x65, 0, 0, 0, 0, 0};
    static const uint8_t groups[] = {0x83, 0xc0, 0xc1, 0xd1, 0xd3, 0xf7, 0xf7, 0xff};
    uint64_t features = x86_model_find(any_code_model(p->bytes))->features;
    bool has_vex =
        (features & X86_HAS_AVX) != 0 && jit_host_has(X86_HAS_AVX | X86_HAS_BMI) && draw(p, 2) == 0;

    for (struct x86_instruction parsed;;) {
        uint32_t map = draw(p, 6) % 4, length = 0;
        text[length] = prefixes[draw(p, sizeof prefixes)];
        length += text[length] != 0;
        text[length] = (uint8_t)(0x40 + draw(p, 16));
        length += draw(p, 3) != 0;
        memcpy(text + length, (uint8_t[]){0x0f, map == 2 ? 0x38 : 0x3a}, 2);
        length += map < 2 ? map : 2;
        text[length++] =
            map == 0 && draw(p, 4) == 0 ? groups[draw(p, sizeof groups)] : (uint8_t)bits(p);

        if (has_vex) { /* Map 0 stands for the BMI opcodes. */
            uint32_t opcode =
                map == 0 ? 0x2f0 + 0x100 * draw(p, 2) + draw(p, 8) : map << 8 | draw(p, 256);
            text[0] = 0xc4;
            text[1] = (uint8_t)(draw(p, 8) << 5 | opcode >> 8);
            text[2] = (uint8_t)bits(p);
            text[2] |= draw(p, 2) == 0 ? 0x78 : 0;
            text[3] = (uint8_t)opcode;
            length = 4;
        }

        memcpy(text + length, &(uint64_t){bits(p)}, 8);
        memcpy(text + length + 8, &(uint64_t){bits(p)}, 8);
        text[length] |= draw(p, 2) == 0 ? 0xc0 : 0;
        if (draw(p, 6) == 0) { /* Use RSP as the base. */
            memcpy(text + length, (uint8_t[]){(text[length] & 0x38) | 0x44, 0x24}, 2);
        }
        if (draw(p, 16) == 0) { /* Use no base register. */
            memcpy(text + length,
                   (uint8_t[]){(text[length] & 0x38) | 4, (text[length + 1] & 0xf8) | 5}, 2);
        }

        if (x86_parse(text, 24, X86_MODE_64 | X86_MODE_CODE32, features, &parsed) != X86_PARSED) {
            continue;
        }

        jit_describe(&parsed, 0, i);
        i->op.base = parsed.is_relative ? X86_NEXT_EIP : i->op.base;
        bool has_base =
            (i->op.base == X86_ZERO || i->op.base != i->op.index) &&
            (i->op.base != X86_ESP || (jit_is_on_stack(i) && i->op.displacement + 128 < 256));
        if (i->emit != NULL && (i->row->flags & X86_ROW_JUMP) == 0 &&
            ((i->effects & JIT_SETS_RSP) == 0 || i->bytes == 1) &&
            (has_base || !jit_has_memory(i))) {
            return;
        }
    }
}

/* Appends a random instruction, preceded by register loads that usually make its operands valid. */
static void put_instruction(struct program *p)
{
    uint8_t text[24];
    struct jit_instruction i;
    draw_instruction(p, text, &i);
    if (i.emit == jit_divide || (i.emit == jit_bit && i.op.a % X86_REGISTERS != X86_ESP)) {
        put_load(p, i.emit == jit_bit ? i.op.a % X86_REGISTERS : X86_EDX,
                 draw(p, i.emit == jit_bit ? 100 : 2) - UINT64_C(1));
    }
    uint64_t index = i.op.index != X86_ZERO ? draw_integer(p) : 0, pointer = draw_pointer(p);
    pointer -= (i.is_aligned && draw(p, 20) != 0 ? pointer % i.rm_bytes : 0) +
               (jit_segment(&i) == X86_GS   ? LONG_WINDOW
                : jit_segment(&i) == X86_FS ? ANY_CODE_FS
                                            : 0);
    if (i.op.base == X86_NEXT_EIP) {
        pointer -= ANY_CODE_AT + p->length - ANY_CODE_HEADER + i.next_eip;
        memcpy(text + i.next_eip - i.immediate_bytes - 4, &pointer, 4);
    } else if (jit_has_memory(&i) && i.op.base == X86_ZERO) {
        put_load(p, i.op.index % X86_REGISTERS, index % 2 * 16);
        memcpy(text + i.next_eip - i.immediate_bytes - 4, &pointer, 4);
    } else if (jit_has_memory(&i) && i.op.base != X86_ESP) {
        put_load(p, i.op.index != X86_ZERO ? i.op.index : i.op.base, index);
        put_load(p, i.op.base, pointer - (index << (i.op.scale & 3)) - x86_displacement(&i.op));
    }
    memcpy(p->bytes + p->length, text, i.next_eip);
    p->length += (uint32_t)i.next_eip;
}

/* Appends one of a few fixed sequences, most of which manipulate the stack, return addresses or
 * the code itself. */
static void put_idiom(struct program *p)
{
    static const char *const idioms[] = {
        "\x48\x83\xec\x28",                 /* sub $40, %rsp */
        "\x48\x83\xc4\x28",                 /* add $40, %rsp */
        "\x55\x48\x89\xe5\x9c\xc9",         /* push %rbp; mov %rsp, %rbp; pushf; leave */
        "\x54\x5c",                         /* push %rsp; pop %rsp */
        "\xeb\x01\xc3\xe8\xfa\xff\xff\xff", /* a call of a ret */
        /* the same, returning one byte later */
        "\xeb\x05\x48\xff\x04\x24\xc3\xe8\xf6\xff\xff\xff\xf5",
        "\xeb\x01\xc3\x4c\x8d\x15\xf8\xff\xff\xff\x41\xff\xd2", /* a call of a ret through %r10 */
        "\xeb\x04\x58\x50\xff\xe0\xe8\xf7\xff\xff\xff",         /* a call that returns by a jump */
        "\xb0\x01\xfe\x05\xf9\xff\xff\xff",     /* mov $1, %al; and an inc of that 1 */
        "\x54\x5f\x6a\x09\x59\xf3\xaa",         /* rep stosb onto the stack */
        "\x0f\x31",                             /* rdtsc */
        "\x50\x48\x83\xe4\x80\x51",             /* between two pushes: and $-128, %rsp */
        "\x50\x83\xc4\x08\x51",                 /* add $8, %esp */
        "\x50\x48\x8d\x64\x24\x70\x51",         /* lea 112(%rsp), %rsp */
        "\x48\x8d\x44\x24\x80\x50\x48\x94\x51", /* xchg %rax, %rsp */
        "\x48\x0f\xba\xfc\x28",                 /* btc $40, %rsp: to ANY_CODE_HIGH, or back */
        /* the same btc on a return address */
        "\xeb\x07\x48\x0f\xba\x3c\x24\x28\xc3\xe8\xf4\xff\xff\xff",
    };
    const char *idiom = idioms[draw(p, sizeof idioms / sizeof *idioms)];
    /* The self-modifying idiom is used rarely, because each change of code causes its page to be
     * translated again. */
    for (bool is_taken = idiom != idioms[8] || draw(p, 20) == 0; is_taken && *idiom != 0; idiom++) {
        put(p, (uint8_t)*idiom, 1);
    }
}

/* Appends the sequence that clears the x87, after code that leaves the unit in one of several states. */
static void put_x87_clearing(struct program *p)
{
    static const char *const preludes[] = {
        "\xdb\xe3",                         /* fninit */
        "\xd9\xe8",                         /* fld1, so that the stack overflows */
        "\xd9\xeb\xdd\xc0",                 /* fldpi; ffree: an empty register that is not zero */
        "\xd9\xe8\xd9\xe0\xdd\xc0\xd9\xe5", /* fld1; fchs; ffree; fxam, which sets C1 */
        /* fchs of an empty register; ffree; push $64; fldcw (%rsp): an exception is pending */
        "\xd9\xe0\xdd\xc0\x6a\x40\xd9\x2c\x24",
    };
    for (const char *code = preludes[draw(p, ARRAY_LENGTH(preludes))]; *code != 0; code++) {
        put(p, (uint8_t)*code, 1);
    }
    for (uint32_t n = 0; n < 16; n++) {
        put(p, n < 8 ? 0xeed9 : 0xd8dd, 2);
    }
    put(p, 0xe3dbe9e6, 4); /* OUT makes the rig compare the unit, and FNINIT resets it. */
}

static void write_program(struct program *p)
{
    put(p, bits(p) & ~UINT64_C(0xfc), 4); /* Any ring and vendor, in plain 64-bit mode. */
    p->length = ANY_CODE_HEADER;
    for (uint32_t n = 0; p->length < ANY_CODE_HEADER + PROGRAM_BYTES - 64; n++) {
        uint32_t kind = draw(p, 16), number = n == 0 ? X86_ESP : draw(p, X86_REGISTERS);
        if (kind < 2 || n == 0) {
            put_load(p, number,
                     number == X86_ESP ? ANY_CODE_DATA + 0xf00 + draw(p, 0x200) : draw_integer(p));
        } else if (kind < 5) {
            put(p, 0xe9e6, 2); /* OUT makes the rig compare registers and flags. */
        } else if (kind == 5 && draw(p, 8) == 0) {
            put_x87_clearing(p);
        } else if (kind == 5) {
            put_idiom(p);
        } else if (kind == 6) { /* Jcc */
            put(p, 0x70 + number, 2);
            uint32_t behind = p->length;
            put_instruction(p);
            p->bytes[behind - 1] = (uint8_t)(p->length - behind);
        } else {
            put_instruction(p);
        }
    }
    put(p, 0xe9, 1);
    put(p, ANY_CODE_HEADER - (p->length + 4), 4);
}

static struct any_code_counts run_program(uint64_t seed)
{
    struct program p = {.drawn = seed << 32};
    jit_host_hide(0);
    write_program(&p);
    /* One program in four runs with some host features hidden, as on an older host. */
    jit_host_hide(seed % 4 == 3 ? bits(&p) & (X86_HAS_AVX | X86_HAS_BMI | X86_HAS_AES | X86_HAS_SHA)
                                : 0);
    return any_code_run(p.bytes, p.length);
}

Test(x86_translator, does_what_the_interpreter_does)
{
    uint64_t count = getenv("ORRERY_TEST_LONG") != NULL ? 1000 : 80, instructions = 0, runs = 0;
    if (!x86_translator_is_available()) {
        cr_skip_test("there is no translator on this machine");
    }
    for (uint64_t seed = 0; seed < count; seed++) {
        struct any_code_counts counts = run_program(seed);
        instructions += counts.instructions;
        runs += counts.translated_runs;
    }
    cr_assert_gt(instructions / count, 8000, "the programs end too soon to show anything");
    cr_assert_gt(runs / count, 5, "hardly anything was translated");
}

/* A corner case: a ring 0 program with the code `start` at ANY_CODE_AT and the code `end` at
 * offset `end_at`, usually near the end of that page. */
struct corner {
    const char *name, *start, *end;
    uint32_t end_at;
};

/* Runs the case for eight slices, and hashes the cycle count, RCX and RIP after each slice into
 * `out`. */
static void run_corner(const struct corner *corner, enum x86_translation engine, uint64_t slice,
                       uint64_t out[3])
{
    struct machine m;
    x86_translator_choose(engine);
    long_machine_open(&m, "intel/haswell-64", 0);
    machine_write(&m, ANY_CODE_AT, corner->start, (uint32_t)strlen(corner->start));
    machine_write(&m, ANY_CODE_AT + corner->end_at, corner->end, (uint32_t)strlen(corner->end));
    m.cpu->eip = m.cpu->r[X86_EBP] = ANY_CODE_AT;
    m.cpu->r[X86_EBX] = ANY_CODE_AT + corner->end_at;
    m.cpu->r[X86_ESP] = m.cpu->r[X86_EDI] = ANY_CODE_DATA + 64;
    m.cpu->r[X86_ECX] = 64;
    x86_set_flags(m.cpu, X86_ZF, X86_ZF);
    for (uint32_t n = 0; n < 8; n++) {
        (void)x86_run(m.cpu, x86_cycles(m.cpu) + slice);
        out[0] = 31 * out[0] + x86_cycles(m.cpu);
        out[1] = 31 * out[1] + m.cpu->r[X86_ECX];
        out[2] = 31 * out[2] + m.cpu->eip;
        if (n == 5) { /* A device changes the first byte of the second page. */
            machine_write(&m, ANY_CODE_AT + MMU_PAGE_BYTES, "\xc9", 1);
        }
    }
    machine_close(&m);
}

Test(x86_translator, agrees_in_corners_wherever_a_run_ends)
{
    static const struct corner corners[] = {
        {"a string instruction whose fetch ends the run", "\xff\xe3", "\xf3\xaa\xf4", 0x1000},
        {"one that overwrites itself", "\x53\x5f\xb0\x90\xff\xe3", "\xf3\xaa\xf4", 0x800},
        {"an INC across pages that becomes a DEC", "\xff\xe3", "\xff\xc1\xff\xe5", 0xfff},
        {"a UD2 that a store makes a BSWAP", "\xff\xe3",
         "\x74\x02\x0f\x0b\xc6\x43\x03\xc9\x85\xdb\xeb\xf4", 0x800},
        {"a NOP that becomes a LEAVE", "\xff\xe3", "\x90\xff\xc1\xeb\xfb", 0x1000},
    };
    for (size_t i = 0; i < sizeof corners / sizeof *corners; i++) {
        for (uint64_t slice = 150; slice < 320; slice++) {
            uint64_t interpreted[3] = {0}, translated[3] = {0};
            run_corner(&corners[i], X86_TRANSLATE_NOTHING, slice, interpreted);
            run_corner(&corners[i], X86_TRANSLATE_HOT, slice, translated);
            cr_assert_arr_eq(interpreted, translated, sizeof translated, "%s, in slices of %u",
                             corners[i].name, (unsigned)slice);
        }
    }
}

Test(x86_translator, leaves_all_to_the_interpreter_where_executable_memory_is_refused)
{
    enum { SET_MDWE = 65, REFUSE_EXEC_GAIN = 1 }; /* These constants exist since Linux 6.3. */
    if (prctl(SET_MDWE, REFUSE_EXEC_GAIN, 0L, 0L, 0L) != 0) {
        cr_skip_test("this kernel cannot refuse it");
    }
    struct any_code_counts counts = run_program(1);
    cr_assert(counts.instructions > 0 && counts.translated_runs == 0);
}
