/* Task switches: what is saved and loaded, busy bits, links, NT, the T flag, and faults before and after the point of no return. */
#include "tests/cpu/x86_system/machine.h"

#include <criterion/criterion.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

#define BUSY 2u

static void fill_task16(struct machine *m)
{
    static const uint16_t words[] = {
        0,    0,    0,      0,    0,    0,    0,      0x4321, 2 | X86_CF, 0xa0,   0xa1,
        0xa2, 0xa3, 0x7000, 0xa5, 0xa6, 0xa7, DATA16, CODE16, DATA16,     DATA16, 0};
    machine_put(m, TSS16_AT, words, sizeof words);
}

static void begin(struct machine *m, uint32_t ring)
{
    machine_protect(m, ring);
    machine_task(m);
    fill_task16(m);
    for (uint32_t i = 0; i < 0x68; i += 4) {
        if (i >= 28) {
            machine_put32(m, TSS_AT + i, 0x5a5a5a5a);
        }
    }
    m->cpu->eip_start = m->cpu->eip;
    m->cpu->eip += 7;
}

/* ---- what a switch does ------------------------------------------------------------------------------------------------------------- */

static void check_saved(struct machine *m, const struct x86_registers *before, uint32_t flags)
{
    cr_assert_eq(machine_get32(m, TSS_AT + 32), before->eip);
    cr_assert_eq(machine_get32(m, TSS_AT + 36), flags);
    for (uint32_t i = 0; i < 8; i++) {
        cr_assert_eq(machine_get32(m, TSS_AT + 40 + 4 * i), before->general[i]);
    }
    for (uint32_t i = 0; i < 6; i++) {
        cr_assert_eq(machine_get16(m, TSS_AT + 72 + 4 * i), before->segments[i].selector);
    }
    cr_assert_eq(machine_get32(m, TSS_AT + 28), 0x5a5a5a5a, "CR3 is static");
    cr_assert_eq(machine_get32(m, TSS_AT + 96), 0x5a5a5a5a, "so is the LDT's selector");
}

static void check_loaded(struct machine *m, uint32_t flags)
{
    cr_assert_eq(m->cpu->eip, CODE_AT + 0x100);
    cr_assert_eq(x86_flags(m->cpu), flags);
    cr_assert_eq(m->cpu->r[X86_EDI], 0xabcd0007);
    cr_assert_eq(m->cpu->r[X86_ESP], OTHER_AT);
    cr_assert_eq(m->cpu->segments[X86_TR].selector, OTHER_TSS);
    cr_assert_eq(m->cpu->segments[X86_TR].attributes, 0x8b);
    cr_assert(m->cpu->cr0 & X86_CR0_TS);
}

Test(x86_tasks, jump_leaves_its_task_idle)
{
    struct machine m;
    struct x86_registers before;
    machine_open(&m, "intel/pentium3");
    begin(&m, 0);
    x86_get_registers(m.cpu, &before);
    cr_assert(x86_jump_far(m.cpu, OTHER_TSS, 0x12345678, 4));
    check_saved(&m, &before, before.eflags);
    check_loaded(&m, 2 | X86_CF);
    cr_assert_eq(machine_attributes(&m, TSS), 0x89);
    cr_assert_eq(machine_attributes(&m, OTHER_TSS), 0x8b);
    cr_assert_eq(machine_get16(&m, OTHER_TSS_AT), 0);
    machine_close(&m);
}

Test(x86_tasks, call_nests_and_iret_returns)
{
    struct machine m;
    struct x86_registers before, after;
    machine_open(&m, "intel/pentium3");
    begin(&m, 0);
    x86_get_registers(m.cpu, &before);
    machine_gate(&m, SCRATCH, 0x85, OTHER_TSS, 0, 0);
    cr_assert(x86_call_far(m.cpu, SCRATCH, 0, 4));
    check_saved(&m, &before, before.eflags);
    check_loaded(&m, 2 | X86_CF | X86_NT);
    cr_assert_eq(machine_attributes(&m, TSS), 0x8b);
    cr_assert_eq(machine_attributes(&m, OTHER_TSS), 0x8b);
    cr_assert_eq(machine_get16(&m, OTHER_TSS_AT), TSS);

    m.cpu->eip = 0x7777;
    machine_put32(&m, TSS_AT + 28, 0);
    machine_put32(&m, TSS_AT + 96, 0);
    machine_put32(&m, TSS_AT + 100, 0x680000);
    cr_assert(x86_iret(m.cpu, 4));
    x86_get_registers(m.cpu, &after);
    cr_assert_eq(after.eip, before.eip);
    cr_assert_eq(after.eflags, before.eflags);
    cr_assert_eq(after.general[X86_ESP], before.general[X86_ESP]);
    cr_assert_eq(machine_attributes(&m, TSS), 0x8b);
    cr_assert_eq(machine_attributes(&m, OTHER_TSS), 0x89);
    cr_assert_eq(machine_get32(&m, OTHER_TSS_AT + 32), 0x7777, "the task goes on there next time");
    cr_assert_eq(machine_get32(&m, OTHER_TSS_AT + 36), 2 | X86_CF, "NT is taken from its flags");
    machine_close(&m);
}

Test(x86_tasks, exceptions_leave_their_code_on_the_new_stack)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    begin(&m, 3);
    machine_vector(&m, X86_GP, 0x85, OTHER_TSS, 0);
    cr_assert(!x86_fault_code(m.cpu, X86_GP, 0x1234));
    x86_deliver(m.cpu, X86_EXCEPTION, X86_GP);
    cr_assert_eq(m.cpu->r[X86_ESP], OTHER_AT - 4);
    cr_assert_eq(machine_get32(&m, OTHER_AT - 4), 0x1234);
    cr_assert_eq(m.cpu->cpl, 0);
    cr_assert(machine_get32(&m, TSS_AT + 36) & X86_RF);
    machine_close(&m);
}

Test(x86_tasks, tasks_of_16_bits_have_halves)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    begin(&m, 0);
    cr_assert(x86_call_far(m.cpu, TSS16, 0, 4));
    cr_assert_eq(m.cpu->eip, 0x4321);
    cr_assert_eq(m.cpu->r[X86_EBX], 0xffff00a3);
    cr_assert_eq(m.cpu->r[X86_ESP], 0xffff7000);
    cr_assert_eq(x86_flags(m.cpu), 2 | X86_CF | X86_NT);
    cr_assert_eq(m.cpu->segments[X86_DS].selector, DATA16);
    cr_assert_eq(m.cpu->segments[X86_FS].selector, 0);
    cr_assert_eq(m.cpu->segments[X86_TR].attributes, 0x83);
    m.cpu->r[X86_EBX] = 0x12345678;
    cr_assert(x86_jump_far(m.cpu, OTHER_TSS, 0, 4));
    cr_assert_eq(machine_get32(&m, TSS16_AT + 24), 0x70005678);
    cr_assert_eq(machine_attributes(&m, TSS16), 0x81);
    machine_close(&m);
}

Test(x86_tasks, vm86_tasks_have_paragraphs)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    begin(&m, 0);
    machine_put32(&m, OTHER_TSS_AT + 32, 0x10);
    machine_put32(&m, OTHER_TSS_AT + 36, 2 | X86_VM);
    machine_put32(&m, OTHER_TSS_AT + 76, 0x4200);
    machine_put32(&m, OTHER_TSS_AT + 80, 0);
    cr_assert(x86_jump_far(m.cpu, OTHER_TSS, 0, 4));
    cr_assert_eq(m.cpu->cpl, 3);
    cr_assert_eq(m.cpu->segments[X86_CS].base, 0x42000);
    cr_assert_eq(m.cpu->segments[X86_SS].attributes, 0xf3);
    machine_close(&m);
}

Test(x86_tasks, trap_flag_stops_the_new_task_at_its_first_instruction)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    begin(&m, 0);
    machine_put16(&m, OTHER_TSS_AT + 100, 1);
    cr_assert(x86_write_debug(m.cpu, 7, 0x3ff));
    cr_assert(!x86_jump_far(m.cpu, OTHER_TSS, 0, 4));
    cr_assert_eq(m.cpu->fault.vector, X86_DB);
    cr_assert_eq(m.cpu->fault.dr6, X86_DR6_BT);
    check_loaded(&m, 2 | X86_CF);
    cr_assert_eq(m.cpu->eip_start, m.cpu->eip);
    cr_assert_eq(m.cpu->dr[7], 0x6aa, "local breakpoints end with their task");
    machine_close(&m);
}

Test(x86_tasks, address_space_comes_with_the_task)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    begin(&m, 0);
    machine_paging(&m);
    machine_put32(&m, 0x40000, TABLE_AT | 7);
    machine_put32(&m, OTHER_TSS_AT + 28, 0x40000);
    cr_assert(x86_jump_far(m.cpu, OTHER_TSS, 0, 4));
    cr_assert_eq(m.cpu->cr3, 0x40000);
    machine_close(&m);
}

/* ---- faults of the old task -------------------------------------------------------------------------------------------------------------- */

/* SCRATCH is a TSS, at the place of the other one. */
static const struct {
    const char *name;
    enum x86_task_switch how;
    uint32_t selector, attributes, limit;
    struct outcome outcome;
} refused[] = {
    {"jump", X86_TASK_JUMP, SCRATCH, 0x89, 0x67, {NO_FAULT, 0}},
    {"jump to a busy one", X86_TASK_JUMP, SCRATCH, 0x8b, 0x67, {X86_GP, SCRATCH}},
    {"short", X86_TASK_CALL, SCRATCH, 0x89, 0x66, {X86_TS, SCRATCH}},
    {"short, of 16 bits", X86_TASK_CALL, SCRATCH, 0x81, 0x2a, {X86_TS, SCRATCH}},
    {"absent", X86_TASK_CALL, SCRATCH, 0x09, 0x67, {X86_NP, SCRATCH}},
    {"in an LDT", X86_TASK_CALL, SCRATCH | 4, 0x89, 0x67, {X86_GP, SCRATCH | 4}},
    {"short, by a device", X86_TASK_EVENT, SCRATCH, 0x89, 0x66, {X86_TS, SCRATCH | 1}},
    {"return", X86_TASK_RETURN, SCRATCH, 0x8b, 0x67, {NO_FAULT, 0}},
    {"return to an idle one", X86_TASK_RETURN, SCRATCH, 0x89, 0x67, {X86_TS, SCRATCH}},
    {"return to an absent one", X86_TASK_RETURN, SCRATCH, 0x0b, 0x67, {X86_NP, SCRATCH}},
    {"return into an LDT", X86_TASK_RETURN, SCRATCH | 4, 0x8b, 0x67, {X86_TS, SCRATCH | 4}},
    {"return beyond the GDT", X86_TASK_RETURN, OUTSIDE, 0x8b, 0x67, {X86_TS, OUTSIDE}},
};

Test(x86_tasks, what_can_be_refused_is_refused_in_the_old_task)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(refused); i++) {
        struct x86_registers before;
        begin(&m, 0);
        machine_segment(&m, SCRATCH, OTHER_TSS_AT, refused[i].limit, refused[i].attributes);
        x86_get_registers(m.cpu, &before);
        bool done = x86_switch_task(m.cpu, (uint16_t)refused[i].selector, refused[i].how, false, 0);
        machine_expect(&m, refused[i].name, done, &before, refused[i].outcome);
        if (!done) {
            cr_assert_eq(machine_attributes(&m, TSS), 0x8b);
            cr_assert_eq(machine_attributes(&m, SCRATCH), refused[i].attributes);
            cr_assert_eq(machine_get32(&m, TSS_AT + 32), 0x5a5a5a5a);
        }
    }
    machine_close(&m);
}

Test(x86_tasks, page_faults_come_before_anything_is_saved)
{
    static const uint32_t pages[] = {0x50000, 0x51000};
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(pages); i++) {
        struct x86_registers before;
        begin(&m, 0);
        machine_paging(&m);
        machine_segment(&m, SCRATCH, 0x50fc0, 0x67, 0x89); /* the new TSS crosses a page */
        machine_page(&m, pages[i], 0);
        x86_get_registers(m.cpu, &before);
        machine_expect(&m, "page", x86_jump_far(m.cpu, SCRATCH, 0, 4), &before,
                       (struct outcome){X86_PAGE, 0});
        cr_assert_eq(machine_get32(&m, TSS_AT + 32), 0x5a5a5a5a);
        cr_assert_eq(machine_attributes(&m, TSS), 0x8b);
        machine_page(&m, pages[i], 7);
    }
    machine_close(&m);
}

/* ---- faults of the new task -------------------------------------------------------------------------------------------------------------- */

/* One field of the new TSS is wrong. SDM Vol. 3, table "Exception Conditions Checked During a Task Switch", rows from the LDT on. */
static const struct {
    const char *name;
    uint32_t field, selector, attributes; /* of SCRATCH */
    struct outcome outcome;
} broken[] = {
    {"LDT in an LDT", 96, SCRATCH | 4, 0x82, {X86_TS, SCRATCH | 4}},
    {"no LDT", 96, SCRATCH, A_DATA, {X86_TS, SCRATCH}},
    {"absent LDT", 96, SCRATCH, 0x02, {X86_TS, SCRATCH}},
    {"null CS", 76, 0, A_CODE, {X86_TS, 0}},
    {"data as CS", 76, SCRATCH, A_DATA, {X86_TS, SCRATCH}},
    {"CS of another ring", 76, SCRATCH, 0xfa, {X86_TS, SCRATCH}},
    {"absent CS", 76, SCRATCH, 0x1a, {X86_NP, SCRATCH}},
    {"null SS", 80, 0, A_DATA, {X86_TS, 0}},
    {"read-only SS", 80, SCRATCH, 0x90, {X86_TS, SCRATCH}},
    {"SS of another ring", 80, SCRATCH | 3, 0xf2, {X86_TS, SCRATCH}},
    {"absent SS", 80, SCRATCH, 0x12, {X86_SS_FAULT, SCRATCH}},
    {"null DS", 84, 0, A_DATA, {NO_FAULT, 0}},
    {"execute-only DS", 84, SCRATCH, 0x98, {X86_TS, SCRATCH}},
    {"absent ES", 72, SCRATCH, 0x12, {X86_NP, SCRATCH}},
    {"GS beyond the GDT", 92, OUTSIDE, 0, {X86_TS, OUTSIDE}},
    {"EIP beyond the limit", 76, SCRATCH, A_CODE, {X86_GP, 0}},
};

Test(x86_tasks, bad_fields_are_the_new_task_s_faults)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(broken); i++) {
        begin(&m, 0);
        machine_segment(&m, SCRATCH, 0, 0xff, broken[i].attributes);
        machine_put32(&m, OTHER_TSS_AT + broken[i].field, broken[i].selector);
        bool done = x86_jump_far(m.cpu, OTHER_TSS, 0, 4);
        cr_assert_eq(done, broken[i].outcome.vector == NO_FAULT, "%s", broken[i].name);
        if (!done) {
            cr_assert_eq(m.cpu->fault.vector, broken[i].outcome.vector, "%s: vector %u",
                         broken[i].name, m.cpu->fault.vector);
            cr_assert_eq(m.cpu->fault.code, broken[i].outcome.code, "%s: code %#x", broken[i].name,
                         m.cpu->fault.code);
        }
        check_loaded(&m, 2 | X86_CF);
        cr_assert_eq(m.cpu->eip_start, m.cpu->eip);
        cr_assert_eq(machine_attributes(&m, OTHER_TSS) & BUSY, BUSY);
    }
    machine_close(&m);
}

Test(x86_tasks, conforming_code_may_have_a_weaker_ring)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    begin(&m, 0);
    machine_put32(&m, OTHER_TSS_AT + 76, CONFORMING | 3);
    for (uint32_t field = 72; field <= 92; field += 4) {
        if (field != 76) {
            machine_put32(&m, OTHER_TSS_AT + field, DATA3 | 3);
        }
    }
    cr_assert(x86_call_far(m.cpu, OTHER_TSS, 0, 4));
    cr_assert_eq(m.cpu->cpl, 3);
    cr_assert_eq(m.cpu->segments[X86_CS].selector, CONFORMING | 3);
    machine_close(&m);
}
