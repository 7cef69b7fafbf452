/* Interrupts and exceptions: gates with their checks, frames, double and triple faults, IRET. */
#include "tests/cpu/x86_system/machine.h"

#include <criterion/criterion.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

/* machine_protect lets every exception end here, so that the handler that runs tells the vector. */
static uint32_t handler_of(uint32_t vector)
{
    return CODE_AT + 0x1000 + vector * 16;
}

/* ---- gates ------------------------------------------------------------------------------------------------------------------------ */

/* Vector 0x30 has the gate, SCRATCH is the code behind it. What cannot be delivered becomes `vector` with `code`; else the handler runs in `ring`. */
#define SERVED 0x30u
static const struct {
    const char *name;
    enum x86_event event;
    uint32_t ring, gate, target, code_segment;
    uint32_t vector, code, new_ring;
} gates[] = {
    {"interrupt gate", X86_INT_N, 3, 0xee, SCRATCH, A_CODE, SERVED, 0, 0},
    {"trap gate", X86_INT_N, 3, 0xef, SCRATCH, A_CODE, SERVED, 0, 0},
    {"gate of ring 0 for INT n", X86_INT_N, 3, 0x8e, SCRATCH, A_CODE, X86_GP, 0x182, 0},
    {"gate of ring 0 for INT3", X86_INT_3_OR_INTO, 3, 0x8e, SCRATCH, A_CODE, X86_GP, 0x182, 0},
    {"gate of ring 0 for ICEBP", X86_INT_1, 3, 0x8e, SCRATCH, A_CODE, SERVED, 0, 0},
    {"gate of ring 0 for a device", X86_EXTERNAL, 3, 0x8e, SCRATCH, A_CODE, SERVED, 0, 0},
    {"absent gate", X86_INT_N, 0, 0x0e, SCRATCH, A_CODE, X86_NP, 0x182, 0},
    {"absent gate, a device", X86_EXTERNAL, 0, 0x0e, SCRATCH, A_CODE, X86_NP, 0x183, 0},
    {"call gate", X86_INT_N, 0, 0x8c, SCRATCH, A_CODE, X86_GP, 0x182, 0},
    {"call gate, a device", X86_EXTERNAL, 0, 0x8c, SCRATCH, A_CODE, X86_GP, 0x183, 0},
    {"to null", X86_INT_N, 0, 0x8e, 0, A_CODE, X86_GP, 0, 0},
    {"to null, a device", X86_EXTERNAL, 0, 0x8e, 0, A_CODE, X86_GP, 1, 0},
    {"beyond the GDT", X86_INT_N, 0, 0x8e, OUTSIDE, A_CODE, X86_GP, OUTSIDE, 0},
    {"to data", X86_EXTERNAL, 0, 0x8e, SCRATCH, A_DATA, X86_GP, SCRATCH | 1, 0},
    {"outwards", X86_INT_N, 0, 0x8e, SCRATCH, 0xfa, X86_GP, SCRATCH, 0},
    {"absent code", X86_INT_N, 0, 0x8e, SCRATCH, 0x1a, X86_NP, SCRATCH, 0},
    {"ring 3 to ring 3", X86_INT_N, 3, 0xee, SCRATCH, 0xfa, SERVED, 0, 3},
    {"ring 3 to ring 1", X86_INT_N, 3, 0xee, SCRATCH, 0xba, SERVED, 0, 1},
    {"conforming", X86_INT_N, 3, 0xee, SCRATCH, 0x9e, SERVED, 0, 3},
    {"task gate to no TSS", X86_INT_N, 0, 0x85, SCRATCH, A_CODE, X86_GP, SCRATCH, 0},
    {"task gate to a busy TSS", X86_EXTERNAL, 0, 0x85, TSS, A_CODE, X86_GP, TSS | 1, 0},
    {"task gate into an LDT", X86_INT_N, 0, 0x85, SCRATCH | 4, A_CODE, X86_GP, SCRATCH | 4, 0},
};

Test(x86_events, gates_are_checked_in_order)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(gates); i++) {
        const char *name = gates[i].name;
        machine_protect(&m, gates[i].ring);
        machine_vector(&m, 0x30, gates[i].gate, gates[i].target, handler_of(SERVED));
        machine_segment(&m, SCRATCH, 0, 0xfffff, gates[i].code_segment | A_FLAT);
        m.cpu->eip_start = CODE_AT;
        m.cpu->eip = CODE_AT + 2;
        x86_deliver(m.cpu, gates[i].event, 0x30);
        cr_assert(!m.cpu->shutdown, "%s", name);
        cr_assert_eq(m.cpu->eip, handler_of(gates[i].vector), "%s: vector %lu", name,
                     (m.cpu->eip - handler_of(0)) / 16);
        cr_assert_eq(m.cpu->cpl, gates[i].new_ring, "%s", name);
        uint32_t esp = (uint32_t)m.cpu->r[X86_ESP];
        if (gates[i].vector != SERVED) {
            cr_assert_eq(machine_get32(&m, esp), gates[i].code, "%s: code %#x", name,
                         machine_get32(&m, esp));
            esp += 4;
        }
        /* A software interrupt that could not be delivered was not executed. */
        bool undone = gates[i].vector != SERVED && gates[i].event != X86_EXTERNAL;
        cr_assert_eq(machine_get32(&m, esp), CODE_AT + (undone ? 0 : 2), "%s", name);
    }
    machine_close(&m);
}

Test(x86_events, idt_limit_is_heeded)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    m.cpu->idt.limit = 0x40 * 8 - 2;
    x86_deliver(m.cpu, X86_INT_N, 0x3f);
    cr_assert_eq(m.cpu->eip, handler_of(X86_GP));
    cr_assert_eq(machine_get32(&m, (uint32_t)m.cpu->r[X86_ESP]), 0x3f * 8 + 2);
    machine_close(&m);
}

/* ---- frames ----------------------------------------------------------------------------------------------------------------------- */

Test(x86_events, frame_of_an_outer_ring_and_back)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 3);
    x86_set_flags(m.cpu, X86_IF | X86_TF | X86_CF | X86_NT, X86_FLAGS_ALL);
    uint32_t flags = x86_flags(m.cpu), esp = (uint32_t)m.cpu->r[X86_ESP];
    cr_assert(!x86_fault_code(m.cpu, X86_GP, 0x1234));
    x86_deliver(m.cpu, X86_EXCEPTION, X86_GP);
    const uint32_t wanted[] = {0x1234, CODE_AT, CODE3 | 3, flags | X86_RF, esp, DATA3 | 3};
    cr_assert_eq(m.cpu->r[X86_ESP], STACK0_AT - sizeof wanted);
    for (uint32_t i = 0; i < COUNT(wanted); i++) {
        cr_assert_eq(machine_get32(&m, (uint32_t)m.cpu->r[X86_ESP] + 4 * i), wanted[i], "value %u",
                     i);
    }
    cr_assert_eq(x86_flags(m.cpu) & (X86_IF | X86_TF | X86_NT | X86_RF), 0);
    cr_assert_eq(m.cpu->statistics.exceptions[X86_GP], 1);
    m.cpu->r[X86_ESP] += 4;
    cr_assert(x86_iret(m.cpu, 4));
    cr_assert_eq(x86_flags(m.cpu), flags | X86_RF);
    cr_assert_eq(m.cpu->r[X86_ESP], esp);
    cr_assert_eq(m.cpu->eip, CODE_AT);
    cr_assert_eq(m.cpu->cpl, 3);
    machine_close(&m);
}

Test(x86_events, gates_of_16_bits_push_words)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    machine_vector(&m, 0x30, 0x87, CODE0, 0xffff1234);
    uint32_t esp = (uint32_t)m.cpu->r[X86_ESP];
    x86_set_flags(m.cpu, X86_IF, X86_IF);
    x86_deliver(m.cpu, X86_INT_N, 0x30);
    cr_assert_eq(m.cpu->r[X86_ESP], esp - 6);
    cr_assert_eq(m.cpu->eip, 0x1234);
    cr_assert(x86_flags(m.cpu) & X86_IF, "a trap gate leaves IF");
    cr_assert_eq(machine_get16(&m, esp - 6), CODE_AT);
    cr_assert(x86_iret(m.cpu, 2));
    cr_assert_eq(m.cpu->eip, CODE_AT);
    cr_assert_eq(m.cpu->r[X86_ESP], esp);
    machine_close(&m);
}

Test(x86_events, real_mode_uses_its_table)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_put32(&m, 0x21 * 4, 0x20000123);
    m.cpu->r[X86_ESP] = 0x8000;
    x86_set_flags(m.cpu, X86_IF | X86_TF, X86_IF | X86_TF);
    x86_deliver(m.cpu, X86_INT_N, 0x21);
    cr_assert_eq(m.cpu->segments[X86_CS].base, 0x20000);
    cr_assert_eq(m.cpu->eip, 0x123);
    cr_assert_eq(m.cpu->r[X86_ESP], 0x7ffa);
    cr_assert_eq(machine_get32(&m, 0x7ffa), 0xf000fff0);
    cr_assert_eq(machine_get16(&m, 0x7ffe), X86_IF | X86_TF | 2);
    cr_assert_eq(x86_flags(m.cpu) & (X86_IF | X86_TF), 0);
    cr_assert(x86_iret(m.cpu, 2));
    cr_assert_eq(m.cpu->eip, 0xfff0);
    cr_assert_eq(x86_flags(m.cpu), X86_IF | X86_TF | 2);
    machine_close(&m);
}

/* ---- faults within faults ----------------------------------------------------------------------------------------------------------- */

/* The first one's handler cannot be reached: a gate that is absent (#NP) or in a page that is. SDM Vol. 3, table "Conditions for Generating a Double
 * Fault". */
static const struct {
    const char *name;
    uint32_t first;
    bool page;
    uint32_t served;
} doubles[] = {
    {"#UD then #NP", X86_UD, false, X86_NP},       {"#DE then #NP", X86_DE, false, X86_DF_FAULT},
    {"#GP then #NP", X86_GP, false, X86_DF_FAULT}, {"#PF then #NP", X86_PAGE, false, X86_DF_FAULT},
    {"#DB then #NP", X86_DB, false, X86_NP},       {"#UD then #PF", X86_UD, true, X86_PAGE},
    {"#TS then #PF", X86_TS, true, X86_PAGE},      {"#PF then #PF", X86_PAGE, true, X86_DF_FAULT},
};

Test(x86_events, second_faults_are_served_or_doubled)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(doubles); i++) {
        machine_protect(&m, 0);
        machine_paging(&m);
        machine_vector(&m, doubles[i].first, doubles[i].page ? 0x8e : 0x0e, CODE0, 0);
        if (doubles[i].page) { /* the code's descriptor lies in a page that is not there */
            machine_vector(&m, doubles[i].first, 0x8e, 4 | 8, 0);
            m.cpu->segments[X86_LDTR] = (struct x86_segment){0x50000, 0xff, LDT, 0x82};
            machine_page(&m, 0x50000, 0);
        }
        m.cpu->fault = (struct x86_fault){.vector = (uint8_t)doubles[i].first, .cr2 = 0x1234};
        x86_deliver(m.cpu, X86_EXCEPTION, (uint8_t)doubles[i].first);
        cr_assert(!m.cpu->shutdown);
        cr_assert_eq(m.cpu->eip, handler_of(doubles[i].served), "%s: vector %lu", doubles[i].name,
                     (m.cpu->eip - handler_of(0)) / 16);
        if (doubles[i].served == X86_DF_FAULT) {
            cr_assert_eq(machine_get32(&m, (uint32_t)m.cpu->r[X86_ESP]), 0);
        }
        if (doubles[i].page) {
            cr_assert_eq(m.cpu->cr2, 0x50008);
        }
    }
    machine_close(&m);
}

Test(x86_events, third_fault_is_a_shutdown)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    machine_vector(&m, X86_GP, 0x0e, CODE0, 0);
    machine_vector(&m, X86_DF_FAULT, 0x0e, CODE0, 0);
    cr_assert(!x86_fault_code(m.cpu, X86_GP, 0));
    x86_deliver(m.cpu, X86_EXCEPTION, X86_GP);
    cr_assert(m.cpu->shutdown);
    x86_reset(m.cpu);
    cr_assert(!m.cpu->shutdown);
    m.cpu->idt.limit = 3; /* real mode with no table */
    x86_deliver(m.cpu, X86_EXTERNAL, 0x21);
    cr_assert(m.cpu->shutdown);
    machine_close(&m);
}

/* ---- NMI, halting ------------------------------------------------------------------------------------------------------------------- */

Test(x86_events, nmi_waits_for_iret)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    m.cpu->halted = true;
    x86_deliver(m.cpu, X86_EXTERNAL, X86_NMI);
    cr_assert(m.cpu->nmi_blocked);
    cr_assert(!m.cpu->halted);
    x86_deliver(m.cpu, X86_EXCEPTION, X86_UD);
    cr_assert(x86_iret(m.cpu, 4));
    cr_assert(!m.cpu->nmi_blocked);
    x86_deliver(m.cpu, X86_INT_N, X86_NMI);
    cr_assert(!m.cpu->nmi_blocked);
    machine_close(&m);
}

/* ---- flags that IRET sets ------------------------------------------------------------------------------------------------------------ */

static const struct {
    const char *name;
    uint32_t ring, iopl;
    bool wide;
    uint32_t changed; /* of all flags, from clear to set */
} irets[] = {
    {"ring 0", 0, 0, true, X86_FLAGS_ALL & ~X86_VM},
    {"ring 0, 16 bits", 0, 0, false, X86_FLAGS_16 | X86_IF | X86_IOPL},
    {"ring 3", 3, 0, true, X86_FLAGS_32},
    {"ring 3 with IOPL 3", 3, 3, true, X86_FLAGS_32 | X86_IF},
    {"ring 3, 16 bits", 3, 0, false, X86_FLAGS_16},
};

Test(x86_events, iret_sets_what_its_ring_may)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(irets); i++) {
        machine_protect(&m, irets[i].ring);
        uint32_t esp = (uint32_t)m.cpu->r[X86_ESP], size = irets[i].wide ? 4 : 2;
        uint32_t flags = irets[i].wide ? ~X86_VM : UINT32_MAX;
        x86_set_flags(m.cpu, irets[i].iopl << 12, X86_FLAGS_ALL);
        uint32_t before = x86_flags(m.cpu);
        machine_put32(&m, esp, 0x1234);
        machine_put32(&m, esp + size, irets[i].ring == 0 ? CODE0 : CODE3 | 3);
        machine_put32(&m, esp + 2 * size, flags);
        cr_assert(x86_iret(m.cpu, irets[i].wide ? 4 : 2));
        cr_assert_eq(x86_flags(m.cpu), before | irets[i].changed, "%s: %#x", irets[i].name,
                     x86_flags(m.cpu));
    }
    machine_close(&m);
}

/* ---- debug traps ----------------------------------------------------------------------------------------------------------------------- */

Test(x86_events, debug_exceptions_set_dr6_and_disarm_general_detect)
{
    struct machine m;
    uint64_t value;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    cr_assert(x86_write_debug(m.cpu, 6, X86_DR6_BS | 2));
    cr_assert(x86_write_debug(m.cpu, 7, X86_DR7_GD));
    cr_assert(!x86_read_debug(m.cpu, 0, &value));
    cr_assert_eq(m.cpu->fault.vector, X86_DB);
    x86_deliver(m.cpu, X86_EXCEPTION, X86_DB);
    cr_assert_eq(m.cpu->dr[6], 0xffff0ff0 | X86_DR6_BS | X86_DR6_BD);
    cr_assert_eq(m.cpu->dr[7], 0x400);
    cr_assert(machine_get32(&m, (uint32_t)m.cpu->r[X86_ESP] + 8) & X86_RF,
              "a fault returns with RF");
    machine_close(&m);
}
