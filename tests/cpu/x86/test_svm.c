/* Tests SVM against AMD's manual: intercepts, illegal control blocks, events and nested paging. Exit codes are written as numbers,
 * so that they check enum svm_code too. */
#include "tests/cpu/x86/hypervisor.h"

#include <criterion/criterion.h>

#define GUEST(name, text) PROGRAM(name, ".code64\n" text)
#define OPEN(h, name)     hypervisor_open(h, (struct program)PROGRAM_OF(name))
#define COUNT(rows)       (sizeof(rows) / sizeof *(rows))
#define BIT(number)       (UINT64_C(1) << (number))
#define DATA              0x20000u

#define INTERCEPTS(ROW)                                                                            \
    ROW(does_read_cr0, "mov %cr0, %rbx", 0x00)                                                     \
    ROW(does_smsw, "smsw %ebx", 0x00)                                                              \
    ROW(does_read_cr3, "mov %cr3, %rbx", 0x03)                                                     \
    ROW(does_read_cr8, "mov %cr8, %rbx", 0x08)                                                     \
    ROW(does_clts, "clts", 0x10)                                                                   \
    ROW(does_write_cr2, "mov %rax, %cr2", 0x12)                                                    \
    ROW(does_write_cr3, "mov %rax, %cr3", 0x13)                                                    \
    ROW(does_write_cr4, "mov %rax, %cr4", 0x14)                                                    \
    ROW(does_write_cr8, "mov %rax, %cr8", 0x18)                                                    \
    ROW(does_read_dr6, "mov %dr6, %rbx", 0x26)                                                     \
    ROW(does_write_dr0, "mov %rax, %dr0", 0x30)                                                    \
    ROW(does_int3, "int3", 0x43)                                                                   \
    ROW(does_lmsw, "lmsw %ax", 0x65)                                                               \
    ROW(does_sidt, "sidt (%rsp)", 0x66)                                                            \
    ROW(does_sgdt, "sgdt (%rsp)", 0x67)                                                            \
    ROW(does_sldt, "sldt %bx", 0x68)                                                               \
    ROW(does_str, "str %bx", 0x69)                                                                 \
    ROW(does_lidt, "lidt (%rsp)", 0x6a)                                                            \
    ROW(does_lgdt, "lgdt (%rsp)", 0x6b)                                                            \
    ROW(does_lldt, "lldt %ax", 0x6c)                                                               \
    ROW(does_ltr, "ltr %ax", 0x6d)                                                                 \
    ROW(does_rdtsc, "rdtsc", 0x6e)                                                                 \
    ROW(does_rdpmc, "rdpmc", 0x6f)                                                                 \
    ROW(does_pushf, "pushf", 0x70)                                                                 \
    ROW(does_popf, "popf", 0x71)                                                                   \
    ROW(does_cpuid, "cpuid", 0x72)                                                                 \
    ROW(does_rsm, "rsm", 0x73)                                                                     \
    ROW(does_iret, "iretq", 0x74)                                                                  \
    ROW(does_int_n, "int $0x21", 0x75)                                                             \
    ROW(does_invd, "invd", 0x76)                                                                   \
    ROW(does_pause, "pause", 0x77)                                                                 \
    ROW(does_invlpg, "invlpg (%rsp)", 0x79)                                                        \
    ROW(does_invlpga, "invlpga", 0x7a)                                                             \
    ROW(does_vmmcall, "vmmcall", 0x81)                                                             \
    ROW(does_vmload, "vmload", 0x82)                                                               \
    ROW(does_vmsave, "vmsave", 0x83)                                                               \
    ROW(does_stgi, "stgi", 0x84)                                                                   \
    ROW(does_clgi, "clgi", 0x85)                                                                   \
    ROW(does_skinit, "skinit", 0x86)                                                               \
    ROW(does_rdtscp, "rdtscp", 0x87)                                                               \
    ROW(does_icebp, ".byte 0xf1", 0x88)                                                            \
    ROW(does_wbinvd, "wbinvd", 0x89)                                                               \
    ROW(does_xsetbv, "xsetbv", 0x8d)
#define AS_PROGRAM(name, text, code) GUEST(name, text);
#define AS_ROW(name, text, code)     {text, PROGRAM_OF(name), code},
INTERCEPTS(AS_PROGRAM)

Test(svm, an_instruction_exits_exactly_if_it_is_intercepted)
{
    const struct {
        const char *text;
        struct program program;
        uint32_t code;
    } rows[] = {INTERCEPTS(AS_ROW)};
    for (size_t i = 0; i < COUNT(rows); i++) {
        const uint64_t bytes = (uint64_t)(rows[i].program.end - rows[i].program.start) - 1;
        struct hypervisor h;
        hypervisor_open(&h, rows[i].program);
        const struct vmcb before = h.vmcb;
        hypervisor_intercept(&h, rows[i].code);

        /* It runs often enough to be translated. */
        for (uint32_t run = 0; run < 40; run++) {
            cr_assert_eq(hypervisor_run(&h), rows[i].code, "%s", rows[i].text);
            cr_assert_eq(h.vmcb.control.next_rip, PROGRAM_AT + bytes, "%s", rows[i].text);
            cr_assert_arr_eq(&h.vmcb.state, &before.state, sizeof before.state, "%s", rows[i].text);
        }
        h.vmcb = before;
        cr_expect_neq(hypervisor_run(&h), rows[i].code, "%s", rows[i].text);
        machine_close(&h.machine);
    }
}

GUEST(port_beside, "out %al, $0x7f");
GUEST(port_overlaps, "out %ax, $0x7f");
GUEST(port_string, "mov $0x80, %edx; rep insb");
GUEST(msr_read, "mov $0xc0000081, %ecx; rdmsr");
GUEST(msr_written, "mov $0xc0000081, %ecx; wrmsr");
GUEST(msr_unlisted, "mov $0x40000000, %ecx; rdmsr");
GUEST(cr0_switches_task, "mov %cr0, %rax; or $8, %al; mov %rax, %cr0");
GUEST(cr0_unprotects, "mov %cr0, %rax; btr $16, %rax; mov %rax, %cr0");
GUEST(page_fault, "movb $1, 0x400000");
GUEST(pauses_twice, "pause; pause");
GUEST(pauses_thrice, "pause; pause; pause");

Test(svm, operands_decide_on_an_exit)
{
    const struct {
        struct program program;
        uint32_t intercept, code;
        uint64_t info1, info2;
    } rows[] = {
        {PROGRAM_OF(port_beside), 0x7b, 0x78, 0, 0},
        {PROGRAM_OF(port_overlaps), 0x7b, 0x7b, 0x7f0220, PROGRAM_AT + 3},
        {PROGRAM_OF(port_string), 0x7b, 0x7b, 0x80021d, PROGRAM_AT + 7},
        {PROGRAM_OF(msr_read), 0x7c, 0x78, 0, 0},
        {PROGRAM_OF(msr_written), 0x7c, 0x7c, 1, 0},
        {PROGRAM_OF(msr_unlisted), 0x7c, 0x7c, 0, 0},
        {PROGRAM_OF(cr0_switches_task), 0x65, 0x78, 0, 0},
        {PROGRAM_OF(cr0_unprotects), 0x65, 0x65, 0, 0},
        {PROGRAM_OF(page_fault), 0x4e, 0x4e, 2, 0x400000},
        {PROGRAM_OF(page_fault), 0x48, 0x48, 0, 0},
        {PROGRAM_OF(page_fault), 0x7f, 0x7f, 0, 0},
        {PROGRAM_OF(pauses_twice), 0x77, 0x78, 0, 0},
        {PROGRAM_OF(pauses_thrice), 0x77, 0x77, 0, 0},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct hypervisor h;
        hypervisor_open(&h, rows[i].program);
        hypervisor_intercept(&h, rows[i].intercept);
        long_machine_poke(&h.machine, HYPERVISOR_PORTS + 0x10, 1);
        long_machine_poke(&h.machine, HYPERVISOR_MSRS + 0x820, 8);
        h.vmcb.control.pause_count = 2;

        cr_expect_eq(hypervisor_run(&h), rows[i].code, "row %zu", i);
        cr_expect_eq(h.vmcb.control.exit_info1, rows[i].info1, "row %zu", i);
        cr_expect_eq(h.vmcb.control.exit_info2, rows[i].info2, "row %zu", i);
        machine_close(&h.machine);
    }
}

GUEST(halts, "");
#define FLIP(member, bits)                                                                         \
    {                                                                                              \
#member " ^ " #bits, offsetof(struct vmcb, member), bits                                   \
    }

Test(svm, an_illegal_control_block_runs_nothing)
{
    const struct {
        const char *text;
        size_t offset;
        uint64_t bits;
    } rows[] = {
        FLIP(state.efer, X86_EFER_SVME),
        FLIP(state.efer, BIT(9)),
        FLIP(state.efer, BIT(40)),
        FLIP(state.cr0, X86_CR0_NW),
        FLIP(state.cr0, BIT(32)),
        FLIP(state.cr0, X86_CR0_PE),
        FLIP(state.cr3, BIT(52)),
        FLIP(state.cr4, BIT(13)),
        FLIP(state.cr4, BIT(63)),
        FLIP(state.cr4, X86_CR4_PAE),
        FLIP(state.dr6, BIT(32)),
        FLIP(state.dr7, BIT(63)),
        FLIP(state.pat, 2),
        FLIP(state.segments[X86_CS].attributes, 0x400),
        FLIP(control.intercepts[0x10], 1),
        FLIP(control.asid, 1),
        FLIP(control.port_map, BIT(40)),
        FLIP(control.msr_map, BIT(63)),
        FLIP(control.nested_cr3, BIT(52)),
        FLIP(control.injected_event, 0x80000120),
        FLIP(control.injected_event, 0x80000302),
        FLIP(control.injected_event, 0x80000305),
        FLIP(control.injected_event, 0x80000320),
    };
    struct hypervisor h;

    OPEN(&h, halts);
    const struct vmcb legal = h.vmcb;
    for (size_t i = 0; i < COUNT(rows); i++) {
        for (uint32_t byte = 0; byte < 8; byte++) {
            ((uint8_t *)&h.vmcb)[rows[i].offset + byte] ^= (uint8_t)(rows[i].bits >> 8 * byte);
        }
        cr_expect_eq(hypervisor_run(&h), -1, "%s", rows[i].text);
        h.vmcb = legal;
        cr_expect_eq(hypervisor_run(&h), 0x78);
    }
    machine_close(&h.machine);
}

Test(svm, a_permission_map_has_to_end_below_the_last_address)
{
    const struct {
        uint64_t port_pages, msr_pages; /* before the end of the physical addresses */
        int64_t code;
    } rows[] = {{3, 3, 0x78}, {2, 3, -1}, {3, 2, -1}};
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct hypervisor h;
        OPEN(&h, halts);
        h.vmcb.control.port_map = BIT(GUEST_ADDRESS_BITS) - rows[i].port_pages * MMU_PAGE_BYTES;
        h.vmcb.control.msr_map = BIT(GUEST_ADDRESS_BITS) - rows[i].msr_pages * MMU_PAGE_BYTES;
        cr_expect_eq(hypervisor_run(&h), rows[i].code, "row %zu", i);
        machine_close(&h.machine);
    }
}

/* ---- events ---- */

GUEST(enables_interrupts, "nop; sti; nop; nop");

Test(svm, interrupts_wait_for_their_own_flag_and_priority)
{
    const struct {
        bool line, host_flag;
        uint8_t masking, v_irq, v_priority;
        uint32_t code, done; /* The guest has executed so many instructions. */
    } rows[] = {
        {true, true, 1, 0, 0, 0x60, 0},  {true, false, 1, 0, 0, 0x78, 4},
        {true, true, 0, 0, 0, 0x60, 3},  {false, true, 1, 1, 6, 0x64, 3},
        {false, true, 1, 1, 5, 0x78, 4}, {false, true, 1, 1, VMCB_IGNORES_TPR, 0x64, 3},
        {true, true, 0, 1, 6, 0x60, 3},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct hypervisor h;
        OPEN(&h, enables_interrupts);
        hypervisor_intercept(&h, SVM_INTR);
        hypervisor_intercept(&h, SVM_VINTR);
        h.vmcb.control.v_masking = rows[i].masking;
        h.vmcb.control.v_irq = rows[i].v_irq;
        h.vmcb.control.v_priority = rows[i].v_priority;
        h.vmcb.control.v_tpr = 5;
        x86_set_interrupt(h.machine.cpu, rows[i].line);
        x86_set_flags(h.machine.cpu, rows[i].host_flag ? X86_IF : 0, X86_IF);

        cr_expect_eq(hypervisor_run(&h), rows[i].code, "row %zu", i);
        cr_expect_eq(h.vmcb.state.rip, PROGRAM_AT + rows[i].done, "row %zu", i);
        cr_expect_eq(h.vmcb.control.v_irq, rows[i].v_irq, "row %zu", i);
        machine_close(&h.machine);
    }
}

Test(svm, nmi_and_init_stay_pending_after_their_exits)
{
    struct hypervisor h;
    OPEN(&h, halts);
    hypervisor_intercept(&h, SVM_NMI);
    hypervisor_intercept(&h, SVM_INIT);
    x86_raise_nmi(h.machine.cpu);
    cr_expect_eq(hypervisor_run(&h), 0x61);
    cr_expect_eq(hypervisor_run(&h), 0x61);

    cr_assert(x86_defers_init(h.machine.cpu));
    cr_expect_eq(hypervisor_run(&h), 0x63);
    cr_expect_eq(hypervisor_run(&h), 0x63);
    machine_close(&h.machine);
}

GUEST(idles, "cli; sti");

Test(svm, an_exit_shows_the_interrupt_shadow)
{
    struct hypervisor h;
    OPEN(&h, idles);
    for (uint32_t run = 0; run < 120; run++) {
        h.vmcb.state.rip = PROGRAM_AT + run % 3;
        h.vmcb.control.shadow = 0;
        cr_assert_eq(hypervisor_run(&h), 0x78);
        cr_assert_eq(h.vmcb.control.shadow, run % 3 == 0);
    }
    machine_close(&h.machine);
}

Test(svm, an_exit_names_the_event_that_it_interrupts)
{
    const uint64_t events[] = {0x80000030, 0x80000202, 0x1280000b0d, 0x80000303, 0x80000421};
    struct hypervisor h;
    OPEN(&h, halts);
    hypervisor_intercept(&h, SVM_EXCEPTION + X86_GP);
    for (size_t i = 0; i < COUNT(events); i++) {
        h.vmcb.control.injected_event = events[i];
        h.vmcb.control.next_rip = PROGRAM_AT + 2;
        cr_expect_eq(hypervisor_run(&h), 0x4d);
        cr_expect_eq(h.vmcb.control.exit_event, events[i]);
        cr_expect_eq(h.vmcb.state.rip, PROGRAM_AT);
    }
    machine_close(&h.machine);
}

/* ---- nested paging ---- */

/* These bytes mean the same in each mode. */
GUEST(stores_byte, "stosb");

/* Makes the guest one of 32 bits, with tables at 0x50000 that map its memory to itself in a large page. */
static void leave_long_mode(struct hypervisor *h, uint32_t cr0, uint32_t cr4)
{
    h->vmcb.state.efer = X86_EFER_SVME;
    h->vmcb.state.cr0 = cr0;
    h->vmcb.state.cr3 = 0x50000;
    h->vmcb.state.cr4 = cr4;
    h->vmcb.state.segments[X86_CS].attributes = 0xc9b;
    h->vmcb.state.segments[X86_ES] = h->vmcb.state.segments[X86_SS];
    long_machine_poke(&h->machine, 0x50000, cr4 == X86_CR4_PAE ? 0x51001 : 0x83);
    long_machine_poke(&h->machine, 0x51000, 0x83);
}

Test(svm, high_bits_of_cr3_are_illegal_in_each_mode)
{
    const uint32_t paged = X86_CR0_PE | X86_CR0_PG;
    const uint32_t modes[][2] = {
        {0, 0}, {X86_CR0_PE, 0}, {paged, X86_CR4_PSE}, {paged, X86_CR4_PAE}};
    for (size_t i = 0; i < COUNT(modes); i++) {
        struct hypervisor h;
        OPEN(&h, halts);
        leave_long_mode(&h, modes[i][0], modes[i][1]);
        const struct vmcb legal = h.vmcb;
        for (uint32_t bit = GUEST_ADDRESS_BITS; bit < 64; bit++) {
            h.vmcb.state.cr3 |= BIT(bit);
            cr_expect_eq(hypervisor_run(&h), -1, "mode %zu, bit %u", i, bit);
            h.vmcb = legal;
        }
        cr_expect_eq(hypervisor_run(&h), 0x78, "mode %zu", i);
        machine_close(&h.machine);
    }
}

Test(svm, nested_tables_apply_in_each_mode)
{
    const uint32_t paged = X86_CR0_PE | X86_CR0_PG;
    const uint32_t modes[][2] = {{0, 0},
                                 {X86_CR0_PE, 0},
                                 {X86_CR0_PG, X86_CR4_PSE},
                                 {paged, X86_CR4_PSE},
                                 {paged, X86_CR4_PAE}};
    for (size_t i = 0; i <= COUNT(modes); i++) {
        struct hypervisor h;
        OPEN(&h, stores_byte);
        if (i < COUNT(modes)) {
            leave_long_mode(&h, modes[i][0], modes[i][1]);
        }
        h.vmcb.state.rax = 42;
        h.machine.cpu->r[X86_EDI] = DATA + 8;

        long_machine_poke(&h.machine, HYPERVISOR_LEAF(DATA), 0x60005);
        cr_expect_eq(hypervisor_run(&h), 0x400, "mode %zu", i);
        cr_expect_eq(h.vmcb.control.exit_info1, BIT(32) | 7, "mode %zu", i);
        cr_expect_eq(h.vmcb.control.exit_info2, DATA + 8, "mode %zu", i);

        long_machine_poke(&h.machine, HYPERVISOR_LEAF(DATA), 0x60007);
        cr_expect_eq(hypervisor_run(&h), 0x78, "mode %zu", i);
        cr_expect_eq(hypervisor_peek(&h, 0x60008), 42, "mode %zu", i);
        cr_expect_eq(hypervisor_peek(&h, HYPERVISOR_LEAF(DATA)), 0x60067, "mode %zu", i);
        cr_expect_eq(hypervisor_peek(&h, HYPERVISOR_LEAF(PROGRAM_AT)), PROGRAM_AT | 0x27);
        machine_close(&h.machine);
    }
}

Test(svm, a_nested_fault_says_why)
{
    const struct {
        uint32_t page;
        uint64_t flags, info;
    } rows[] = {
        {PROGRAM_AT, 6, BIT(32) | 0x14},
        {PROGRAM_AT, 3, BIT(32) | 0x15},
        {PROGRAM_AT, BIT(63) | 7, BIT(32) | 0x15},
        {PROGRAM_AT, BIT(51) | 7, BIT(32) | 0x1d},
        {LONG_TABLES, 5, BIT(33) | 7},
        {LONG_TABLES, 0, BIT(33) | 6},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct hypervisor h;
        OPEN(&h, halts);
        long_machine_poke(&h.machine, HYPERVISOR_LEAF(rows[i].page), rows[i].page | rows[i].flags);
        cr_expect_eq(hypervisor_run(&h), 0x400, "row %zu", i);
        cr_expect_eq(h.vmcb.control.exit_info1, rows[i].info, "row %zu", i);
        cr_expect_eq(h.vmcb.control.exit_info2, rows[i].page, "row %zu", i);
        machine_close(&h.machine);
    }
}

Test(svm, the_top_level_reserves_the_global_bit)
{
    struct hypervisor h;
    OPEN(&h, halts);
    long_machine_poke(&h.machine, HYPERVISOR_TABLES,
                      hypervisor_peek(&h, HYPERVISOR_TABLES) | BIT(8));
    cr_expect_eq(hypervisor_run(&h), 0x400);
    cr_expect_eq(h.vmcb.control.exit_info1, BIT(33) | 0xf);
    machine_close(&h.machine);
}

#define SMEP BIT(20)

/* Clears the user flag of the hypervisor's code, or sets it. The guest has the same tables. */
static void give_code_to_users(struct hypervisor *h, bool is_given)
{
    const uint64_t top = hypervisor_peek(h, LONG_TABLES);
    long_machine_poke(&h->machine, LONG_TABLES, is_given ? top | 4 : top & ~UINT64_C(4));
}

Test(svm, a_nested_fault_names_a_fetch_only_if_the_host_can_forbid_one)
{
    for (uint32_t has_smep = 0; has_smep < 2; has_smep++) {
        struct hypervisor h;
        OPEN(&h, halts);
        struct x86 *cpu = h.machine.cpu;
        give_code_to_users(&h, false);
        cr_assert(x86_write_efer(cpu, cpu->msr_efer & ~(uint64_t)X86_EFER_NXE));
        cr_assert(x86_write_control(cpu, 4, cpu->cr4 | (has_smep ? SMEP : 0)));

        long_machine_poke(&h.machine, HYPERVISOR_LEAF(PROGRAM_AT), 0);
        cr_expect_eq(hypervisor_run(&h), 0x400);
        cr_expect_eq(h.vmcb.control.exit_info1, BIT(32) | (has_smep ? 0x14 : 0x04));
        machine_close(&h.machine);
    }
}

Test(svm, smep_keeps_a_supervisor_from_running_the_code_of_users)
{
    for (uint32_t row = 0; row < 8; row++) {
        const bool has_smep = row & 1, is_of_users = row & 2, has_nested_tables = row & 4;
        struct hypervisor h;
        OPEN(&h, halts);
        hypervisor_intercept(&h, SVM_EXCEPTION + X86_PAGE);
        give_code_to_users(&h, is_of_users);
        h.vmcb.state.cr4 |= has_smep ? SMEP : 0;
        h.vmcb.control.nested_paging = has_nested_tables;

        const bool faults = has_smep && is_of_users;
        cr_expect_eq(hypervisor_run(&h), faults ? 0x4e : 0x78, "row %u", row);
        cr_expect_eq(h.vmcb.control.exit_info1, faults ? 0x11 : 0, "row %u", row);
        machine_close(&h.machine);
    }
}

GUEST(counts, "incq 0x20000");

/* Migrates the guest's counter: protects and copies its page, lets the guest count again, and copies again if that was logged. */
static uint64_t migrate_counter(uint8_t tlb_control, uint32_t asid)
{
    struct hypervisor h;
    OPEN(&h, counts);
    cr_assert_eq(hypervisor_run(&h), SVM_HLT);

    long_machine_poke(&h.machine, HYPERVISOR_LEAF(DATA), DATA | 5);
    uint64_t copy = hypervisor_peek(&h, DATA);
    h.vmcb.control.tlb_control = tlb_control;
    h.vmcb.control.asid = asid;
    h.vmcb.state.rip = PROGRAM_AT;
    if (hypervisor_run(&h) == SVM_NESTED_FAULT) {
        long_machine_poke(&h.machine, HYPERVISOR_LEAF(DATA), DATA | 7);
        cr_assert_eq(hypervisor_run(&h), SVM_HLT);
        copy = hypervisor_peek(&h, DATA);
    }

    cr_assert_eq(hypervisor_peek(&h, DATA), 2);
    machine_close(&h.machine);
    return copy;
}

Test(svm, a_hypervisor_that_omits_the_flush_loses_a_write)
{
    cr_expect_eq(migrate_counter(0, 1), 1);
    cr_expect_eq(migrate_counter(VMCB_FLUSH_ALL, 1), 2);
    cr_expect_eq(migrate_counter(VMCB_FLUSH_GUEST, 1), 2);
    cr_expect_eq(migrate_counter(VMCB_FLUSH_GUEST_LOCAL, 1), 2);
    cr_expect_eq(migrate_counter(0, 2), 2);
}

GUEST(counts_across_pages, "incq 0x20ffc");

Test(svm, a_change_across_stale_pages_is_stored_or_faults)
{
    struct hypervisor h;
    OPEN(&h, counts_across_pages);
    cr_assert_eq(hypervisor_run(&h), SVM_HLT);
    long_machine_poke(&h.machine, HYPERVISOR_LEAF(DATA), DATA | 5);
    h.vmcb.state.rip = PROGRAM_AT;

    const bool has_faulted = hypervisor_run(&h) == SVM_NESTED_FAULT;
    cr_expect_eq(hypervisor_peek(&h, 0x20ffc), has_faulted ? 1 : 2);
    machine_close(&h.machine);
}
