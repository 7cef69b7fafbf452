/* The translator against the interpreter, on random programs whose instructions mostly succeed (tests/cpu/x86/any_code.h). */
#include "cpu/x86/translator/jit_instructions.h"
#include "cpu/x86/translator/translator.h"
#include "tests/cpu/x86/any_code.h"
#include "tests/cpu/x86/long_machine.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <sys/prctl.h>

#define PROGRAM_BYTES 0x1080u /* it reaches into a second page */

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

/* Often at the end of a page, and sometimes in one that takes the TLB entry of the code or the stack. */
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

static void put_load(struct program *p, uint32_t number, uint64_t value)
{
    put(p, 0xb848 + number / 8 + (number % 8 << 8), 2);
    put(p, value, 8);
}

/* Any that the translator has a row for, but for jumps and what sets RSP. */
static void draw_instruction(struct program *p, uint8_t text[24], struct jit_instruction *i)
{
    static const uint8_t prefixes[] = {0x66, 0x66, 0xf2, 0xf3, 0xf0, 0x65, 0, 0, 0, 0};
    static const uint8_t groups[] = {0x83, 0xc0, 0xc1, 0xd1, 0xd3, 0xf7, 0xf7, 0xff};
    uint64_t features = x86_model_find("intel/haswell-64")->features;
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
        memcpy(text + length, &(uint64_t){bits(p)}, 8);
        memcpy(text + length + 8, &(uint64_t){bits(p)}, 8);
        text[length] |= draw(p, 2) == 0 ? 0xc0 : 0;
        if (draw(p, 6) == 0) { /* at RSP */
            memcpy(text + length, (uint8_t[]){(text[length] & 0x38) | 0x44, 0x24}, 2);
        }
        if (x86_parse(text, 24, X86_MODE_64 | X86_MODE_CODE32, features, &parsed) != X86_PARSED) {
            continue;
        }
        jit_describe(&parsed, 0, i);
        i->op.base = parsed.is_relative ? X86_NEXT_EIP : i->op.base;
        bool has_base =
            i->op.base != X86_ZERO && i->op.base != i->op.index &&
            (i->op.base != X86_ESP || (jit_is_on_stack(i) && i->op.displacement + 128 < 256));
        if (i->emit != NULL && (i->row->flags & X86_ROW_JUMP) == 0 &&
            (i->effects & JIT_SETS_RSP) == 0 && (has_base || !jit_has_memory(i))) {
            return;
        }
    }
}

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
    pointer -= (i.is_aligned && draw(p, 20) != 0 ? pointer % 16 : 0) +
               (jit_segment(&i) == X86_GS ? LONG_WINDOW : 0);
    if (i.op.base == X86_NEXT_EIP) {
        pointer -= ANY_CODE_AT + p->length - ANY_CODE_HEADER + i.next_eip;
        memcpy(text + i.next_eip - i.immediate_bytes - 4, &pointer, 4);
    } else if (jit_has_memory(&i) && i.op.base != X86_ESP) {
        put_load(p, i.op.index != X86_ZERO ? i.op.index : i.op.base, index);
        put_load(p, i.op.base, pointer - (index << (i.op.scale & 3)) - x86_displacement(&i.op));
    }
    memcpy(p->bytes + p->length, text, i.next_eip);
    p->length += (uint32_t)i.next_eip;
}

static void put_idiom(struct program *p)
{
    static const char *const idioms[] = {
        "\x48\x83\xec\x28",                 /* sub $40, %rsp */
        "\x48\x83\xc4\x28",                 /* add $40, %rsp */
        "\x55\x48\x89\xe5\x9c\xc9",         /* push %rbp; mov %rsp, %rbp; pushf; leave */
        "\x54\x5c",                         /* push %rsp; pop %rsp */
        "\xeb\x01\xc3\xe8\xfa\xff\xff\xff", /* a call of a ret */
        "\xeb\x05\x48\xff\x04\x24\xc3\xe8\xf6\xff\xff\xff\xf5", /* the same comes back a byte later */
        "\xeb\x01\xc3\x4c\x8d\x15\xf8\xff\xff\xff\x41\xff\xd2", /* the same by %r10 */
        "\xeb\x04\x58\x50\xff\xe0\xe8\xf7\xff\xff\xff", /* a call that comes back by a jump */
        "\xb0\x01\xfe\x05\xf9\xff\xff\xff",             /* mov $1, %al; and an inc of that 1 */
        "\x54\x5f\x6a\x09\x59\xf3\xaa",                 /* rep stosb onto the stack */
        "\x0f\x31",                                     /* rdtsc */
    };
    const char *idiom = idioms[draw(p, sizeof idioms / sizeof *idioms)];
    /* Each change of code has its page translated again. */
    for (bool is_taken = idiom != idioms[8] || draw(p, 20) == 0; is_taken && *idiom != 0; idiom++) {
        put(p, (uint8_t)*idiom, 1);
    }
}

static void write_program(struct program *p)
{
    put(p, bits(p) & ~UINT64_C(0xfc), 4); /* either ring and maker, in plain 64-bit mode */
    p->length = ANY_CODE_HEADER;
    for (uint32_t n = 0; p->length < ANY_CODE_HEADER + PROGRAM_BYTES - 64; n++) {
        uint32_t kind = draw(p, 16), number = n == 0 ? X86_ESP : draw(p, X86_REGISTERS);
        if (kind < 2 || n == 0) {
            put_load(p, number,
                     number == X86_ESP ? ANY_CODE_DATA + 0xf00 + draw(p, 0x200) : draw_integer(p));
        } else if (kind < 5) {
            put(p, 0xe9e6, 2); /* OUT has the rig look at registers and flags */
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
    write_program(&p);
    return any_code_run(p.bytes, p.length);
}

Test(x86_translator, does_what_the_interpreter_does)
{
    uint64_t count = getenv("ORRERY_TEST_LONG") != NULL ? 1500 : 60, instructions = 0, runs = 0;
    if (!x86_translator_is_available()) {
        cr_skip_test("there is no translator on this machine");
    }
    for (uint64_t seed = 0; seed < count; seed++) {
        struct any_code_counts counts = run_program(seed);
        instructions += counts.instructions;
        runs += counts.translated_runs;
    }
    cr_assert_gt(instructions / count, 8000, "the programs end too soon to show anything");
    cr_assert_gt(runs / count, 10, "hardly anything was translated");
}

Test(x86_translator, leaves_all_to_the_interpreter_where_executable_memory_is_refused)
{
    enum { SET_MDWE = 65, REFUSE_EXEC_GAIN = 1 }; /* of Linux 6.3 */
    if (prctl(SET_MDWE, REFUSE_EXEC_GAIN, 0L, 0L, 0L) != 0) {
        cr_skip_test("this kernel cannot refuse it");
    }
    struct any_code_counts counts = run_program(1);
    cr_assert(counts.instructions > 0 && counts.translated_runs == 0);
}
