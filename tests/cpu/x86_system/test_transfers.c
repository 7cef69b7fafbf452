/* Far jumps, calls and returns: each check with its error code, stacks of inner rings with their parameters, and SYSENTER. */
#include "tests/cpu/x86_system/machine.h"

#include <criterion/criterion.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

/* ---- jumps and calls without a gate ------------------------------------------------------------------------------------------- */

/* The segment at SCRATCH is 64 KiB long. */
static const struct {
    const char *name;
    uint32_t ring, selector, attributes, offset;
    struct outcome outcome;
} direct[] = {
    {"code", 0, SCRATCH, A_CODE, 0x1234, {NO_FAULT, 0}},
    {"null", 0, 1, A_CODE, 0, {X86_GP, 0}},
    {"beyond the GDT", 0, OUTSIDE, A_CODE, 0, {X86_GP, OUTSIDE}},
    {"data", 0, SCRATCH, A_DATA, 0, {X86_GP, SCRATCH}},
    {"LDT's descriptor", 0, SCRATCH, 0x82, 0, {X86_GP, SCRATCH}},
    {"interrupt gate", 0, SCRATCH, 0x8e, 0, {X86_GP, SCRATCH}},
    {"busy TSS", 0, SCRATCH, 0x8b, 0, {X86_GP, SCRATCH}},
    {"absent code", 0, SCRATCH, 0x1a, 0, {X86_NP, SCRATCH}},
    {"absent data", 0, SCRATCH, 0x12, 0, {X86_GP, SCRATCH}},
    {"last byte", 0, SCRATCH, A_CODE, 0xffff, {NO_FAULT, 0}},
    {"beyond the limit", 0, SCRATCH, A_CODE, 0x10000, {X86_GP, 0}},
    {"weak RPL", 0, SCRATCH | 1, A_CODE, 0, {X86_GP, SCRATCH}},
    {"strong RPL", 3, SCRATCH, A_CODE | A_DPL(3), 0, {NO_FAULT, 0}},
    {"inner ring", 3, SCRATCH | 3, A_CODE, 0, {X86_GP, SCRATCH}},
    {"outer ring", 0, SCRATCH, A_CODE | A_DPL(3), 0, {X86_GP, SCRATCH}},
    {"conforming code of an inner ring", 3, SCRATCH | 3, 0x9e, 0, {NO_FAULT, 0}},
    {"conforming code, weak RPL", 1, SCRATCH | 3, 0x9e, 0, {NO_FAULT, 0}},
    {"conforming code of an outer ring", 0, SCRATCH, 0x9e | A_DPL(3), 0, {X86_GP, SCRATCH}},
};

Test(x86_transfers, direct_ones_stay_in_their_ring)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < 2 * COUNT(direct); i++) {
        uint32_t row = i / 2;
        bool call = i % 2 != 0;
        struct x86_registers before;
        machine_protect(&m, direct[row].ring);
        machine_segment(&m, SCRATCH, 0, 0xffff, direct[row].attributes);
        x86_get_registers(m.cpu, &before);
        uint16_t selector = (uint16_t)direct[row].selector;
        bool done = call ? x86_call_far(m.cpu, selector, direct[row].offset, 4)
                         : x86_jump_far(m.cpu, selector, direct[row].offset, 4);
        machine_expect(&m, direct[row].name, done, &before, direct[row].outcome);
        if (!done) {
            continue;
        }
        cr_assert_eq(m.cpu->eip, direct[row].offset);
        cr_assert_eq(m.cpu->cpl, direct[row].ring);
        cr_assert_eq(m.cpu->segments[X86_CS].selector, (selector & ~3u) | direct[row].ring);
        cr_assert_eq(before.general[X86_ESP] - m.cpu->r[X86_ESP], call ? 8 : 0);
        if (call) {
            cr_assert_eq(machine_get32(&m, (uint32_t)m.cpu->r[X86_ESP]), CODE_AT);
            cr_assert_eq(machine_get32(&m, (uint32_t)m.cpu->r[X86_ESP] + 4),
                         before.segments[X86_CS].selector);
        }
    }
    machine_close(&m);
}

/* ---- call gates ------------------------------------------------------------------------------------------------------------------ */

/* SCRATCH is the gate, SCRATCH2 the code behind it. `jump`: what a jump comes to where that differs. */
static const struct {
    const char *name;
    uint32_t ring, gate, rpl, target, code;
    struct outcome call, jump;
    uint32_t new_ring;
} gates[] = {
    {"same ring", 0, 0x8c, 0, SCRATCH2, A_CODE, {NO_FAULT, 0}, {NO_FAULT, 0}, 0},
    {"to ring 0", 3, 0xec, 3, SCRATCH2, A_CODE, {NO_FAULT, 0}, {X86_GP, SCRATCH2}, 0},
    {"to ring 1", 3, 0xec, 3, SCRATCH2, A_CODE | A_DPL(1), {NO_FAULT, 0}, {X86_GP, SCRATCH2}, 1},
    {"conforming", 3, 0xec, 3, SCRATCH2, 0x9e, {NO_FAULT, 0}, {NO_FAULT, 0}, 3},
    {"of 16 bits", 3, 0xe4, 3, SCRATCH2, A_CODE, {NO_FAULT, 0}, {X86_GP, SCRATCH2}, 0},
    {"gate of ring 0", 3, 0x8c, 3, SCRATCH2, A_CODE, {X86_GP, SCRATCH}, {X86_GP, SCRATCH}, 0},
    {"weak RPL", 0, 0x8c, 1, SCRATCH2, A_CODE, {X86_GP, SCRATCH}, {X86_GP, SCRATCH}, 0},
    {"absent gate", 3, 0x6c, 3, SCRATCH2, A_CODE, {X86_NP, SCRATCH}, {X86_NP, SCRATCH}, 0},
    {"to null", 3, 0xec, 3, 3, A_CODE, {X86_GP, 0}, {X86_GP, 0}, 0},
    {"beyond the GDT", 3, 0xec, 3, OUTSIDE, A_CODE, {X86_GP, OUTSIDE}, {X86_GP, OUTSIDE}, 0},
    {"to data", 3, 0xec, 3, SCRATCH2, A_DATA, {X86_GP, SCRATCH2}, {X86_GP, SCRATCH2}, 0},
    {"to a gate", 3, 0xec, 3, SCRATCH2, 0x8c, {X86_GP, SCRATCH2}, {X86_GP, SCRATCH2}, 0},
    {"outwards",
     0,
     0xec,
     0,
     SCRATCH2,
     A_CODE | A_DPL(3),
     {X86_GP, SCRATCH2},
     {X86_GP, SCRATCH2},
     0},
    {"absent code", 3, 0xec, 3, SCRATCH2, 0x1a, {X86_NP, SCRATCH2}, {X86_GP, SCRATCH2}, 0},
};

Test(x86_transfers, gates_lead_inwards)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < 2 * COUNT(gates); i++) {
        uint32_t row = i / 2;
        bool call = i % 2 == 0;
        struct x86_registers before;
        machine_protect(&m, gates[row].ring);
        machine_gate(&m, SCRATCH, gates[row].gate, gates[row].target, 0x5678, 0);
        machine_segment(&m, SCRATCH2, 0, 0xffff, gates[row].code);
        x86_get_registers(m.cpu, &before);
        uint16_t selector = (uint16_t)(SCRATCH | gates[row].rpl);
        bool done = call ? x86_call_far(m.cpu, selector, 0xdeadbeef, 4)
                         : x86_jump_far(m.cpu, selector, 0xdeadbeef, 4);
        machine_expect(&m, gates[row].name, done, &before,
                       call ? gates[row].call : gates[row].jump);
        if (done) {
            cr_assert_eq(m.cpu->eip, 0x5678);
            cr_assert_eq(m.cpu->cpl, gates[row].new_ring, "%s", gates[row].name);
            cr_assert_eq(m.cpu->segments[X86_CS].selector, SCRATCH2 | gates[row].new_ring);
        }
    }
    machine_close(&m);
}

/* Parameters come over in their order, between the old stack pointer and the return address; RETF takes them from both stacks. */
static void call_with_parameters(bool wide)
{
    struct machine m;
    uint32_t size = wide ? 4 : 2, mask = wide ? UINT32_MAX : 0xffff;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 3);
    machine_gate(&m, SCRATCH, wide ? 0xec : 0xe4, CODE0, 0x5678, 3);
    uint32_t esp = (uint32_t)m.cpu->r[X86_ESP];
    for (uint32_t i = 0; i < 3; i++) {
        machine_put32(&m, esp + i * size, 0x11110000 * (i + 1) + 0xa0 + i);
    }
    cr_assert(x86_call_far(m.cpu, SCRATCH | 3, 0, wide ? 4 : 2));
    uint32_t inner = (uint32_t)m.cpu->r[X86_ESP];
    cr_assert_eq(inner, STACK0_AT - 7 * size);
    cr_assert_eq(m.cpu->segments[X86_SS].selector, DATA0);
    const uint32_t wanted[7] = {CODE_AT,
                                CODE3 | 3,
                                machine_get32(&m, esp) & mask,
                                machine_get32(&m, esp + size) & mask,
                                machine_get32(&m, esp + 2 * size) & mask,
                                esp & mask,
                                DATA3 | 3};
    for (uint32_t i = 0; i < 7; i++) {
        cr_assert_eq(machine_get32(&m, inner + i * size) & mask, wanted[i], "value %u", i);
    }
    if (wide) {
        cr_assert(x86_return_far(m.cpu, wide ? 4 : 2, 12));
        cr_assert_eq(m.cpu->r[X86_ESP], esp + 12);
        cr_assert_eq(m.cpu->eip, CODE_AT);
        cr_assert_eq(m.cpu->cpl, 3);
        cr_assert_eq(m.cpu->segments[X86_SS].selector, DATA3 | 3);
    }
    machine_close(&m);
}

Test(x86_transfers, parameters_are_copied_by_gates_of_32_bits)
{
    call_with_parameters(true);
}

Test(x86_transfers, parameters_are_copied_by_gates_of_16_bits)
{
    call_with_parameters(false);
}

/* The inner stack: what the TSS says of ring 0, at SCRATCH2. */
static const struct {
    const char *name;
    uint32_t selector, attributes, limit, esp;
    struct outcome outcome;
} stacks[] = {
    {"fits", SCRATCH2, A_DATA, 0xffff, 0x8000, {NO_FAULT, 0}},
    {"null", 3, A_DATA, 0xffff, 0x8000, {X86_TS, 0}},
    {"beyond the GDT", OUTSIDE, A_DATA, 0xffff, 0x8000, {X86_TS, OUTSIDE}},
    {"RPL", SCRATCH2 | 1, A_DATA, 0xffff, 0x8000, {X86_TS, SCRATCH2}},
    {"DPL", SCRATCH2, A_DATA | A_DPL(1), 0xffff, 0x8000, {X86_TS, SCRATCH2}},
    {"read-only", SCRATCH2, 0x90, 0xffff, 0x8000, {X86_TS, SCRATCH2}},
    {"code", SCRATCH2, A_CODE, 0xffff, 0x8000, {X86_TS, SCRATCH2}},
    {"absent", SCRATCH2, 0x12, 0xffff, 0x8000, {X86_SS_FAULT, SCRATCH2}},
    {"no room", SCRATCH2, A_DATA, 0xffff, 8, {X86_SS_FAULT, SCRATCH2}},
    {"just enough", SCRATCH2, A_DATA, 0xffff, 16, {NO_FAULT, 0}},
    {"beyond its limit", SCRATCH2, A_DATA, 0x7ff0, 0x8000, {X86_SS_FAULT, SCRATCH2}},
    {"expand-down", SCRATCH2, 0x96, 0x7000, 0x7011, {NO_FAULT, 0}},
    {"expand-down, no room", SCRATCH2, 0x96, 0x7000, 0x7010, {X86_SS_FAULT, SCRATCH2}},
};

Test(x86_transfers, inner_stacks_are_checked)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(stacks); i++) {
        struct x86_registers before;
        machine_protect(&m, 3);
        machine_gate(&m, SCRATCH, 0xec, CODE0, 0x5678, 0);
        machine_segment(&m, SCRATCH2, 0x40000, stacks[i].limit,
                        stacks[i].attributes | X86_SEGMENT_BIG);
        machine_put32(&m, TSS_AT + 4, stacks[i].esp);
        machine_put32(&m, TSS_AT + 8, stacks[i].selector);
        x86_get_registers(m.cpu, &before);
        bool done = x86_call_far(m.cpu, SCRATCH | 3, 0, 4);
        machine_expect(&m, stacks[i].name, done, &before, stacks[i].outcome);
    }
    machine_close(&m);
}

Test(x86_transfers, tss_must_be_long_enough_for_the_stack_it_is_asked_for)
{
    struct machine m;
    struct x86_registers before;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 3);
    machine_gate(&m, SCRATCH, 0xec, CODE0, 0x5678, 0);
    m.cpu->segments[X86_TR].limit = 8;
    x86_get_registers(m.cpu, &before);
    machine_expect(&m, "short", x86_call_far(m.cpu, SCRATCH | 3, 0, 4), &before,
                   (struct outcome){X86_TS, TSS});
    m.cpu->segments[X86_TR].limit = 9;
    cr_assert(x86_call_far(m.cpu, SCRATCH | 3, 0, 4));
    machine_close(&m);
}

/* A page fault in the middle of the frame: nothing may have been pushed. */
Test(x86_transfers, frames_are_pushed_whole_or_not_at_all)
{
    struct machine m;
    struct x86_registers before;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 3);
    machine_paging(&m);
    machine_gate(&m, SCRATCH, 0xec, CODE0, 0x5678, 0);
    machine_put32(&m, TSS_AT + 4, 0x25008);
    machine_put32(&m, 0x25004, 0x5a5a5a5a);
    machine_page(&m, 0x24000, 0);
    x86_get_registers(m.cpu, &before);
    machine_expect(&m, "page", x86_call_far(m.cpu, SCRATCH | 3, 0, 4), &before,
                   (struct outcome){X86_PAGE, 2});
    cr_assert_eq(machine_get32(&m, 0x25004), 0x5a5a5a5a);
    machine_page(&m, 0x24000, 3);
    cr_assert(x86_call_far(m.cpu, SCRATCH | 3, 0, 4));
    cr_assert_eq(machine_get32(&m, 0x25004), DATA3 | 3);
    machine_close(&m);
}

/* ---- returns ------------------------------------------------------------------------------------------------------------------- */

/* On the stack: EIP, CS, ESP, SS. SCRATCH is the code, SCRATCH2 the stack. */
static const struct {
    const char *name;
    uint32_t ring, cs, code, eip, ss, stack;
    struct outcome outcome;
} returns[] = {
    {"same ring", 0, SCRATCH, A_CODE, 0x10, 0, 0, {NO_FAULT, 0}},
    {"outer ring", 0, SCRATCH | 3, 0xfa, 0x10, SCRATCH2 | 3, 0xf2, {NO_FAULT, 0}},
    {"inner ring", 3, SCRATCH, A_CODE, 0x10, 0, 0, {X86_GP, SCRATCH}},
    {"null CS", 0, 3, A_CODE, 0x10, 0, 0, {X86_GP, 0}},
    {"CS beyond the GDT", 0, OUTSIDE, A_CODE, 0x10, 0, 0, {X86_GP, OUTSIDE}},
    {"data", 0, SCRATCH, A_DATA, 0x10, 0, 0, {X86_GP, SCRATCH}},
    {"DPL is not RPL", 0, SCRATCH | 3, A_CODE, 0x10, SCRATCH2 | 3, 0xf2, {X86_GP, SCRATCH}},
    {"conforming, DPL below RPL", 0, SCRATCH | 3, 0x9e, 0x10, SCRATCH2 | 3, 0xf2, {NO_FAULT, 0}},
    {"conforming, DPL above RPL", 0, SCRATCH, 0xfe, 0x10, 0, 0, {X86_GP, SCRATCH}},
    {"absent code", 0, SCRATCH, 0x1a, 0x10, 0, 0, {X86_NP, SCRATCH}},
    {"beyond the limit", 0, SCRATCH, A_CODE, 0x10000, 0, 0, {X86_GP, 0}},
    {"null SS", 0, SCRATCH | 3, 0xfa, 0x10, 3, 0xf2, {X86_GP, 0}},
    {"SS beyond the GDT", 0, SCRATCH | 3, 0xfa, 0x10, OUTSIDE | 3, 0xf2, {X86_GP, OUTSIDE}},
    {"SS of another RPL", 0, SCRATCH | 3, 0xfa, 0x10, SCRATCH2, 0xf2, {X86_GP, SCRATCH2}},
    {"SS of another DPL", 0, SCRATCH | 3, 0xfa, 0x10, SCRATCH2 | 3, 0x92, {X86_GP, SCRATCH2}},
    {"read-only SS", 0, SCRATCH | 3, 0xfa, 0x10, SCRATCH2 | 3, 0xf0, {X86_GP, SCRATCH2}},
    {"absent SS", 0, SCRATCH | 3, 0xfa, 0x10, SCRATCH2 | 3, 0x72, {X86_SS_FAULT, SCRATCH2}},
    {"absent SS, EIP beyond",
     0,
     SCRATCH | 3,
     0xfa,
     0x10000,
     SCRATCH2 | 3,
     0x72,
     {X86_SS_FAULT, SCRATCH2}},
};

Test(x86_transfers, returns_go_outwards)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(returns); i++) {
        struct x86_registers before;
        machine_protect(&m, returns[i].ring);
        machine_segment(&m, SCRATCH, 0, 0xffff, returns[i].code);
        machine_segment(&m, SCRATCH2, 0, 0xfffff, returns[i].stack | A_FLAT);
        uint32_t esp = (uint32_t)m.cpu->r[X86_ESP];
        machine_put32(&m, esp, returns[i].eip);
        machine_put32(&m, esp + 4, returns[i].cs);
        machine_put32(&m, esp + 8, 0x7654);
        machine_put32(&m, esp + 12, returns[i].ss);
        x86_get_registers(m.cpu, &before);
        bool done = x86_return_far(m.cpu, 4, 0);
        machine_expect(&m, returns[i].name, done, &before, returns[i].outcome);
        if (done) {
            bool outer = (returns[i].cs & 3) > returns[i].ring;
            cr_assert_eq(m.cpu->r[X86_ESP], outer ? 0x7654 : esp + 8);
            cr_assert_eq(m.cpu->cpl, returns[i].cs & 3);
            /* DS is ring 0's: an outer ring may not keep it. */
            cr_assert_eq(m.cpu->segments[X86_DS].selector, outer ? 0 : DATA0);
        }
    }
    machine_close(&m);
}

Test(x86_transfers, return_to_a_16_bit_stack_leaves_the_upper_half_of_esp)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    machine_segment(&m, SCRATCH2, 0, 0xffff, 0xf2);
    uint32_t esp = (uint32_t)m.cpu->r[X86_ESP];
    machine_put32(&m, esp, 0x1000);
    machine_put32(&m, esp + 4, CODE3 | 3);
    machine_put32(&m, esp + 8, 0xabcd7654);
    machine_put32(&m, esp + 12, SCRATCH2 | 3);
    cr_assert(x86_return_far(m.cpu, 4, 0));
    cr_assert_eq(m.cpu->r[X86_ESP], (esp & 0xffff0000) | 0x7654);
    machine_close(&m);
}

/* ---- real mode ------------------------------------------------------------------------------------------------------------------- */

Test(x86_transfers, real_mode_calls_paragraphs)
{
    struct machine m;
    struct x86_registers before;
    machine_open(&m, "intel/pentium3");
    cr_assert(x86_jump_far(m.cpu, 0x1000, 0xffff0123, 2));
    cr_assert_eq(m.cpu->segments[X86_CS].base, 0x10000);
    cr_assert_eq(m.cpu->eip, 0x123);
    m.cpu->r[X86_ESP] = 0x8000;
    cr_assert(x86_call_far(m.cpu, 0x2000, 0x456, 2));
    cr_assert_eq(machine_get32(&m, 0x7ffc), 0x10000123);
    cr_assert(x86_return_far(m.cpu, 2, 6));
    cr_assert_eq(m.cpu->r[X86_ESP], 0x8006);
    cr_assert_eq(m.cpu->eip, 0x123);
    x86_get_registers(m.cpu, &before);
    machine_expect(&m, "beyond 64 KiB", x86_jump_far(m.cpu, 0x1000, 0x10000, 4), &before,
                   (struct outcome){X86_GP, 0});
    /* The stack wraps between two values, never within one. */
    m.cpu->r[X86_ESP] = 2;
    cr_assert(x86_call_far(m.cpu, 0x2000, 0x456, 2));
    cr_assert_eq(m.cpu->r[X86_ESP], 0xfffe);
    m.cpu->r[X86_ESP] = 1;
    x86_get_registers(m.cpu, &before);
    machine_expect(&m, "odd stack", x86_call_far(m.cpu, 0x2000, 0x456, 2), &before,
                   (struct outcome){X86_SS_FAULT, 0});
    machine_close(&m);
}

/* ---- SYSENTER -------------------------------------------------------------------------------------------------------------------- */

Test(x86_transfers, sysenter_and_sysexit_load_flat_segments)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 3);
    cr_assert(!x86_sysenter(m.cpu));
    cr_assert_eq(m.cpu->fault.vector, X86_GP);
    m.cpu->sysenter_cs = 0x100;
    m.cpu->sysenter_esp = 0x7000;
    m.cpu->sysenter_eip = 0xc0001234;
    x86_set_flags(m.cpu, X86_IF, X86_IF);
    cr_assert(x86_sysenter(m.cpu));
    cr_assert_eq(m.cpu->segments[X86_CS].selector, 0x100);
    cr_assert_eq(m.cpu->segments[X86_SS].selector, 0x108);
    cr_assert_eq(m.cpu->eip, 0xc0001234);
    cr_assert_eq(m.cpu->r[X86_ESP], 0x7000);
    cr_assert_eq(m.cpu->cpl, 0);
    cr_assert_eq(x86_flags(m.cpu) & X86_IF, 0);
    m.cpu->r[X86_ECX] = 0x8000;
    m.cpu->r[X86_EDX] = 0x08040000;
    cr_assert(x86_sysexit(m.cpu, false));
    cr_assert_eq(m.cpu->segments[X86_CS].selector, 0x113);
    cr_assert_eq(m.cpu->segments[X86_SS].selector, 0x11b);
    cr_assert_eq(m.cpu->eip, 0x08040000);
    cr_assert_eq(m.cpu->r[X86_ESP], 0x8000);
    cr_assert_eq(m.cpu->cpl, 3);
    cr_assert(!x86_sysexit(m.cpu, false));
    cr_assert_eq(m.cpu->fault.vector, X86_GP);
    machine_close(&m);
    machine_open(&m, "intel/pentium-pro");
    cr_assert(!x86_sysenter(m.cpu));
    cr_assert_eq(m.cpu->fault.vector, X86_UD);
    machine_close(&m);
}
