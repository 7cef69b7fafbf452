/* Compares fast operations and sequences with the plain functions. Random loops run on two
 * processors, which must agree in registers, flags, time, counts and memory wherever they are
 * stopped. The second processor's CS ends below 4 GiB, so it uses no fast operation. */
#include "cpu/x86/x86_private.h"
#include "tests/cpu/x86/program.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) ((uint32_t)(sizeof(array) / sizeof *(array)))

#define DATA_AT    0x20000u
#define DATA_BYTES 0x4000u
#define LOOP_BYTES 120u
#define SLICES     6u

/* Instructions in hexadecimal, with these letters for random parts:
 *
 *     m  ModRM                  /N  ModRM with reg N       r  adds a register to the last byte
 *     R  ModRM of registers     i   8-bit constant         o  adds an ALU operation to it
 *     M  ModRM of memory        w   32-bit constant        c  adds a condition to it
 *     p  address of data        t   address of the end     j  Jcc over an INC
 *
 * Only EAX to EBX take results, so that EBP, ESI and EDI remain pointers. */
static const char *const frequent[] = {"8Bm", "89m", "8BM", "89M", "01R", "83/0i", "50r", "58r"};
static const char *const others[] = {
    "00om",
    "01om",
    "02om",
    "03om",
    "6601om",
    "04oi",
    "05ow",
    "81/1w",
    "83/2i",
    "83/3i",
    "81/4w",
    "81/5w",
    "83/6i",
    "80/0i",
    "29R",
    "33R",
    "88m",
    "8Am",
    "668Bm",
    "C6/0i",
    "C7/0w",
    "B8rw",
    "B4ri",
    "A1p",
    "A2p",
    "A3p",
    "8DM",
    "90",
    "0F1F/0",
    "0FB6m",
    "0FB7m",
    "0FBEm",
    "0FBFm",
    "C1/0i",
    "C1/1i",
    "C1/4i",
    "C1/5i",
    "C1/7i",
    "D1/0",
    "D1/1",
    "D1/4",
    "D1/5",
    "D1/7",
    "D3/4",
    "D3/5",
    "D3/7",
    "0FAFm",
    "69mw",
    "F7/2",
    "F7/3",
    "F7/4",
    "40r",
    "48r",
    "FF/0",
    "FF/1",
    "99",
    "0FC8r",
    "0FA3R",
    "0F40cm",
    "0F90c/0",
    "j",
    "39Rj",
    "39mj",
    "3Bmj",
    "38mj",
    "3Dwj",
    "81/7wj",
    "80/7ij",
    "85mj",
    "84mj",
    "85C0j",
    "F6/0ij",
    "83/0i3Dwj",
    "83/0i39R750140",
    "83/5i750140",
    "68w",
    "FF/6",
    "9C",
    "5589E5C9",
    "EB0140",
    "E802000000EB01C3",
    "50E802000000EB03C20400",
    "B8tFFE0",
    "B8tFFD0",
    "68tFF2424",
    "68tFF1424",
    /* These check that a block ending in a string instruction does not overrun. */
    "AC",
    "AA",
    "E300AC",
    "E300AE",
    "E300AA",
    "FDE300ACFC",
    "83E10FE300F2AE",
};

struct writer {
    uint64_t random;
    uint8_t code[2 * LOOP_BYTES];
    uint32_t origin, length;
};

static uint32_t draw(struct writer *w, uint32_t bound)
{
    w->random = w->random * UINT64_C(6364136223846793005) + 1;
    return (uint32_t)((w->random >> 32) * bound >> 32);
}

static uint32_t draw_value(struct writer *w)
{
    static const uint32_t edges[] = {0, 1, 2, 0x7f, 0x80, 0x7fffffff, 0x80000000, UINT32_MAX};
    return draw(w, 3) == 0 ? draw(w, UINT32_MAX) : edges[draw(w, COUNT(edges))];
}

/* Returns a random data address near a page boundary, usually aligned. */
static uint32_t draw_pointer(struct writer *w)
{
    uint32_t pointer = DATA_AT + 0x1ff0 + draw(w, 32);
    return draw(w, 4) == 0 ? pointer : pointer & ~3u;
}

static void emit(struct writer *w, uint32_t value, uint32_t bytes)
{
    memcpy(w->code + w->length, &value, bytes);
    w->length += bytes;
}

static void emit_modrm(struct writer *w, uint32_t reg, char letter)
{
    if (letter == 'R' || (letter != 'M' && draw(w, 3) != 0)) {
        emit(w, 0xc0 | reg << 3 | draw(w, 4), 1);
    } else if (draw(w, 3) != 0) {
        emit(w, 0x40 | reg << 3 | (X86_EBP + draw(w, 3)), 1);
        emit(w, draw(w, 16) * 4 - 32, 1);
    } else {
        uint32_t scale = draw(w, 4);
        emit(w, 0x84 | reg << 3, 1);
        emit(w, scale << 6 | X86_EBP << 3 | X86_ESI, 1);
        emit(w, 0 - (draw_pointer(w) << scale), 4);
    }
}

static void emit_pattern(struct writer *w, const char *pattern)
{
    for (const char *at = pattern; *at != 0; at++) {
        switch (*at) {
        case 'm':
        case 'M':
        case 'R':
            emit_modrm(w, draw(w, 4), *at);
            break;
        case '/':
            emit_modrm(w, (uint32_t)(*++at - '0'), 'm');
            break;
        case 'i':
        case 'w':
            emit(w, draw_value(w), *at == 'i' ? 1 : 4);
            break;
        case 'p':
            emit(w, draw_pointer(w), 4);
            break;
        case 't':
            emit(w, w->origin + w->length + 4 + (uint32_t)strlen(at + 1) / 2, 4);
            break;
        case 'r':
        case 'c':
            w->code[w->length - 1] |= (uint8_t)draw(w, *at == 'r' ? 4 : 16);
            break;
        case 'o':
            w->code[w->length - 1] |= (uint8_t)(draw(w, 8) << 3);
            break;
        case 'j':
            emit(w, 0x430170 | draw(w, 16), 3);
            break;
        default:
            emit(w, (uint32_t)strtoul((char[]){at[0], at[1], 0}, NULL, 16), 1);
            at++;
        }
    }
}

/* Generates a random endless loop. One loop in four spans two pages. */
static void write_loop(struct writer *w)
{
    w->origin = PROGRAM_AT + draw(w, 8) * MMU_PAGE_BYTES;
    w->origin -= draw(w, 4 * LOOP_BYTES);
    w->length = 0;
    while (w->length < LOOP_BYTES) {
        if (draw(w, 8) == 0) {
            emit(w, 0x64 + draw(w, 2), 1);
        }
        emit_pattern(w, draw(w, 2) == 0 ? frequent[draw(w, COUNT(frequent))]
                                        : others[draw(w, COUNT(others))]);
    }
    emit(w, 0xe9, 1);
    emit(w, 0 - (w->length + 4), 4);
}

static void start(struct machine *m, struct writer w, bool fast)
{
    struct x86_registers registers;
    x86_reset(m->cpu);
    machine_write(m, w.origin, w.code, w.length);
    machine_enter_flat(m, w.origin, draw_pointer(&w) - MMU_PAGE_BYTES);
    x86_get_registers(m->cpu, &registers);
    for (uint32_t i = 0; i < 8; i++) {
        if (i != X86_ESP) {
            registers.general[i] = i < X86_ESP ? draw_value(&w) : draw_pointer(&w);
        }
    }
    registers.segments[X86_CS].limit = fast ? UINT32_MAX : INT32_MAX;
    registers.segments[X86_FS].base = 0x40;
    registers.segments[X86_GS].base = MMU_PAGE_BYTES;
    /* Some accesses by GS fault, which shuts the processor down. */
    registers.segments[X86_GS].limit = draw(&w, 8) == 0 ? draw_pointer(&w) : UINT32_MAX;
    registers.segments[X86_GS].attributes = draw(&w, 8) == 0 ? 0xc091 : 0xc093;
    registers.idt.limit = 0;
    x86_set_registers(m->cpu, &registers);
    cr_assert_eq((m->cpu->mode & X86_MODE_FLAT) != 0, fast);
}

/* Returns the name of the first thing in which the machines differ, or NULL if they agree. */
static const char *difference(struct machine machines[2])
{
    static uint8_t data[2][DATA_BYTES];
    struct x86_statistics counts[2];
    for (uint32_t i = 0; i < 2; i++) {
        machine_read(&machines[i], DATA_AT, data[i], DATA_BYTES);
        x86_statistics(machines[i].cpu, &counts[i]);
    }
    const struct x86 *a = machines[0].cpu, *b = machines[1].cpu;
    return a->eip != b->eip                                        ? "EIP"
           : memcmp(a->r, b->r, X86_REGISTERS * sizeof *a->r) != 0 ? "registers"
           : x86_flags(a) != x86_flags(b)                          ? "flags"
           : x86_cycles(a) != x86_cycles(b)                        ? "time"
           : counts[0].instructions != counts[1].instructions      ? "instruction count"
           : memcmp(data[0], data[1], DATA_BYTES) != 0             ? "memory"
                                                                   : NULL;
}

static void compare_loop(struct machine machines[2], struct writer *w, uint32_t number)
{
    write_loop(w);
    start(&machines[0], *w, true);
    start(&machines[1], *w, false);
    for (uint32_t slice = 0; slice < SLICES; slice++) {
        uint64_t until = x86_cycles(machines[0].cpu) + 1 + draw(w, 400);
        (void)x86_run(machines[0].cpu, until);
        (void)x86_run(machines[1].cpu, until);
        const char *what = difference(machines);
        cr_assert_null(what, "loop %u, slice %u: different %s at EIP %lx", number, slice, what,
                       machines[0].cpu->eip);
    }
}

Test(x86_fast, random_loops_run_as_with_plain_functions)
{
    uint32_t rounds = getenv("ORRERY_TEST_LONG") != NULL ? 600 : 60;
    struct writer w = {.random = 1};
    for (uint32_t round = 0; round < rounds; round++) {
        /* Each round uses new machines, because pages whose code changes often get only short
         * blocks. */
        struct machine machines[2];
        machine_open(&machines[0], 2, NULL);
        machine_open(&machines[1], 2, NULL);
        for (uint32_t i = 0; i < 50; i++) {
            compare_loop(machines, &w, round * 50 + i);
        }
        machine_close(&machines[0]);
        machine_close(&machines[1]);
    }
}
