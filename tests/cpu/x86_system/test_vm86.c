/* VM86 mode: the way in and out, sensitive instructions by IOPL, and the virtual mode extensions. */
#include "tests/cpu/x86_system/machine.h"

#include <criterion/criterion.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

Test(x86_vm86, interrupts_leave_it_and_iret_enters_it)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_vm86(&m, 3);
    machine_vector(&m, 0x30, 0xee, CODE0, 0x5678);
    m.cpu->eip = 0x12;
    uint32_t flags = x86_flags(m.cpu);
    x86_deliver(m.cpu, X86_INT_N, 0x30);
    const uint32_t wanted[] = {0x12, 0x800, flags, 0x1000, 0x1800, 0x1000, 0x1000, 0x1000, 0x1000};
    uint32_t esp = (uint32_t)m.cpu->r[X86_ESP];
    cr_assert_eq(esp, STACK0_AT - sizeof wanted);
    for (uint32_t i = 0; i < COUNT(wanted); i++) {
        cr_assert_eq(machine_get32(&m, esp + 4 * i), wanted[i], "value %u", i);
    }
    cr_assert_eq(m.cpu->cpl, 0);
    cr_assert_eq(x86_flags(m.cpu) & X86_VM, 0);
    cr_assert_eq(m.cpu->segments[X86_DS].selector, 0);
    cr_assert_eq(m.cpu->segments[X86_GS].attributes & X86_SEGMENT_PRESENT, 0);

    machine_put32(&m, esp + 20, 0x1111);
    machine_put32(&m, esp + 32, 0x4444);
    cr_assert(x86_iret(m.cpu, 4));
    cr_assert_eq(m.cpu->cpl, 3);
    cr_assert_eq(x86_flags(m.cpu), flags);
    cr_assert_eq(m.cpu->segments[X86_ES].base, 0x11110);
    cr_assert_eq(m.cpu->segments[X86_GS].base, 0x44440);
    cr_assert_eq(m.cpu->segments[X86_SS].base, 0x18000);
    cr_assert_eq(m.cpu->segments[X86_CS].base, 0x8000);
    cr_assert_eq(m.cpu->r[X86_ESP], 0x1000);
    cr_assert_eq(m.cpu->eip, 0x12);
    machine_close(&m);
}

Test(x86_vm86, only_ring_0_takes_over)
{
    static const struct {
        uint32_t selector;
    } rows[] = {{CODE3}, {CODE1}, {CONFORMING}};
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(rows); i++) {
        machine_vm86(&m, 3);
        machine_vector(&m, 0x30, 0xee, rows[i].selector, 0x5678);
        x86_deliver(m.cpu, X86_INT_N, 0x30);
        cr_assert_eq(m.cpu->eip, CODE_AT + 0x1000 + X86_GP * 16);
        cr_assert_eq(machine_get32(&m, (uint32_t)m.cpu->r[X86_ESP]), rows[i].selector);
    }
    machine_close(&m);
}

/* ---- sensitive instructions -------------------------------------------------------------------------------------------------------------- */

enum instruction { PUSHF, PUSHFD, POPF, POPFD, CLI, STI, IRET, IRETD, HLT, IN };

static bool execute(struct machine *m, enum instruction instruction, uint32_t flags)
{
    uint32_t value;
    machine_put32(m, 0x19000, 0x08000000);
    machine_put32(m, 0x19004, flags);
    switch (instruction) {
    case PUSHF:
    case PUSHFD:
        return x86_pushf(m->cpu, instruction == PUSHFD, &value);
    case POPF:
    case POPFD:
        return x86_popf(m->cpu, instruction == POPFD, flags);
    case CLI:
        return x86_cli(m->cpu);
    case STI:
        return x86_sti(m->cpu);
    case IRET:
        return x86_iret(m->cpu, 2);
    case IRETD:
        machine_put32(m, 0x19000, 0);
        machine_put32(m, 0x19004, 0x800);
        machine_put32(m, 0x19008, flags);
        return x86_iret(m->cpu, 4);
    case HLT:
        return x86_halt(m->cpu);
    default:
        return x86_port_allowed(m->cpu, 0x64, 1);
    }
}

/* Allowed: without VME by IOPL 0 and 3, with VME by IOPL 0. SDM Vol. 3, "Sensitive Instructions". */
static const struct {
    const char *name;
    enum instruction instruction;
    uint32_t flags;
    bool iopl0, iopl3, vme;
} sensitive[] = {
    {"PUSHF", PUSHF, 0, false, true, true},
    {"PUSHFD", PUSHFD, 0, false, true, false},
    {"POPF", POPF, 0, false, true, true},
    {"POPF with IF", POPF, X86_IF, false, true, true},
    {"POPF with TF", POPF, X86_TF, false, true, false},
    {"POPFD", POPFD, 0, false, true, false},
    {"CLI", CLI, 0, false, true, true},
    {"STI", STI, 0, false, true, true},
    {"IRET", IRET, 0, false, true, true},
    {"IRET with TF", IRET, X86_TF, false, true, false},
    {"IRETD", IRETD, 0, false, true, false},
    {"HLT", HLT, 0, false, false, false},
    {"IN", IN, 0, false, false, false},
};

Test(x86_vm86, sensitive_instructions_ask_iopl_or_vme)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < 3 * COUNT(sensitive); i++) {
        uint32_t row = i / 3, way = i % 3;
        bool allowed = way == 0   ? sensitive[row].iopl0
                       : way == 1 ? sensitive[row].iopl3
                                  : sensitive[row].vme;
        struct x86_registers before;
        machine_vm86(&m, way == 1 ? 3 : 0);
        m.cpu->cr4 = way == 2 ? X86_CR4_VME : 0;
        x86_get_registers(m.cpu, &before);
        machine_expect(&m, sensitive[row].name,
                       execute(&m, sensitive[row].instruction, sensitive[row].flags), &before,
                       allowed ? (struct outcome){NO_FAULT, 0} : (struct outcome){X86_GP, 0});
        cr_assert_eq(m.cpu->eflags & X86_IOPL, way == 1 ? X86_IOPL : 0);
    }
    machine_close(&m);
}

Test(x86_vm86, virtual_interrupt_flag_stands_for_if)
{
    struct machine m;
    uint32_t value;
    machine_open(&m, "intel/pentium3");
    machine_vm86(&m, 0);
    m.cpu->cr4 = X86_CR4_VME;
    cr_assert(x86_sti(m.cpu));
    cr_assert_eq(x86_flags(m.cpu) & (X86_IF | X86_VIF), X86_VIF);
    cr_assert(x86_pushf(m.cpu, false, &value));
    cr_assert_eq(value, X86_IF | X86_IOPL | 2);
    cr_assert(x86_popf(m.cpu, false, 0));
    cr_assert_eq(x86_flags(m.cpu) & X86_VIF, 0);
    /* An interrupt waits: who opens the flag comes to the monitor first. */
    x86_set_flags(m.cpu, X86_VIP, X86_VIP);
    cr_assert(!x86_sti(m.cpu));
    cr_assert(!x86_popf(m.cpu, false, X86_IF));
    cr_assert(x86_popf(m.cpu, false, 0));
    machine_close(&m);
}

/* ---- INT n: six ways ------------------------------------------------------------------------------------------------------------------------ */

/* SDM Vol. 3, table "Software Interrupt Handling Methods While in Virtual-8086 Mode". */
static const struct {
    const char *name;
    bool vme;
    uint32_t iopl, bit;
    enum { MONITOR, PROTECTION, PROGRAM } goes_to;
    uint32_t pushed; /* flags on the program's stack; VIF was set, IF was not */
} methods[] = {
    {"method 1", false, 3, 0, MONITOR, 0},
    {"method 2", false, 0, 0, PROTECTION, 0},
    {"method 3", true, 0, 1, PROTECTION, 0},
    {"method 4", true, 3, 1, MONITOR, 0},
    {"method 5", true, 3, 0, PROGRAM, X86_IOPL | 2},
    {"method 6", true, 0, 0, PROGRAM, X86_IOPL | X86_IF | 2},
};

Test(x86_vm86, software_interrupts_are_redirected)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_put32(&m, 0x21 * 4, 0x12340056);
    for (uint32_t i = 0; i < COUNT(methods); i++) {
        machine_vm86(&m, methods[i].iopl);
        machine_vector(&m, 0x21, 0xee, CODE0, 0x5678);
        m.cpu->cr4 = methods[i].vme ? X86_CR4_VME : 0;
        m.cpu->segments[X86_TR].limit = 0xff;
        machine_put16(&m, TSS_AT + 102, 0x90); /* so the bitmap begins at 0x70 */
        machine_put32(&m, TSS_AT + 0x74, methods[i].bit << 1);
        x86_set_flags(m.cpu, X86_VIF, X86_VIF);
        m.cpu->eip = 2;
        m.cpu->eip_start = 0;
        x86_deliver(m.cpu, X86_INT_N, 0x21);
        if (methods[i].goes_to != PROGRAM) {
            uint32_t eip = methods[i].goes_to == MONITOR ? 0x5678 : CODE_AT + 0x1000 + X86_GP * 16;
            cr_assert_eq(m.cpu->eip, eip, "%s", methods[i].name);
            continue;
        }
        cr_assert_eq(m.cpu->eip, 0x56, "%s", methods[i].name);
        cr_assert_eq(m.cpu->segments[X86_CS].base, 0x12340);
        cr_assert_eq(m.cpu->r[X86_ESP], 0xffa);
        cr_assert_eq(machine_get32(&m, 0x18ffa), 0x08000002);
        cr_assert_eq(machine_get16(&m, 0x18ffe), methods[i].pushed, "%s: %#x", methods[i].name,
                     machine_get16(&m, 0x18ffe));
        cr_assert_eq((x86_flags(m.cpu) & X86_VIF) != 0, methods[i].iopl == 3, "%s",
                     methods[i].name);
    }
    machine_close(&m);
}
