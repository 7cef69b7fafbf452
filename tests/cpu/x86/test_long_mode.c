/* Tests the features that a kernel uses in long mode, with small programs that end in an
 * exception. */
#include "cpu/x86/x86_tap.h"
#include "tests/cpu/x86/long_machine.h"
#include "tests/cpu/x86/program.h"

#include <criterion/criterion.h>
#include <string.h>

#define GDT          0x8000u
#define TSS          0x8100u
#define IDT          0x9000u
#define HANDLER      0xa000u
#define STACK        0xb008u
#define RING_0_STACK 0xc000u
#define OWN_STACK    0xd000u /* The IST stack for #DE. */
#define FRAME        40u     /* The size of an exception frame without an error code. */

#define LONG_PROGRAM(name, text) PROGRAM(name, ".code64\n" text "\n ud2")
#define WRMSR(number, high, low)                                                                   \
    "mov $" #number ", %ecx; mov $" #high ", %edx; mov $" #low ", %eax; wrmsr;"
#define TO_RING_3(code)                                                                            \
    "pushq $0x23; pushq $0xb008; pushq $2; pushq $" #code "; pushq $1f-0b+AT; iretq; 1:"
#define ASTRAY "movabs $0x800000000000, %rbp;"

LONG_PROGRAM(ring_3, TO_RING_3(0x2b) "mov %cs, %eax");
LONG_PROGRAM(compatibility, TO_RING_3(0x1b) ".code32; mov $6, %eax; inc %eax; .code64");
LONG_PROGRAM(own_stack, "xor %eax, %eax; div %eax");
LONG_PROGRAM(system_call,
             WRMSR(0xc0000081, 0x180008, 0) WRMSR(0xc0000082, 0, 2f - 0b + AT) TO_RING_3(
                 0x2b) "syscall; mov %cs, %ebx; add %ebx, %eax; ud2; 2: mov %ss, %eax; sysretq");
LONG_PROGRAM(return_astray, ASTRAY "mov %rbp, %rcx; sysretq");
LONG_PROGRAM(swapped_gs, WRMSR(0xc0000102, 0x2000, 0) "swapgs; movq $9, 0x20008; mov %gs:8, %rax");
LONG_PROGRAM(base_astray, WRMSR(0xc0000100, 0x8000, 0));
LONG_PROGRAM(stack_astray, ASTRAY "mov (%rbp), %rax");
LONG_PROGRAM(jump_astray, ASTRAY "push %rbp; ret");
LONG_PROGRAM(no_execute, "movabs $0x200000000000, %rbx; mov (%rbx), %rax; jmp *%rbx");
LONG_PROGRAM(paging_stays, "mov %cr0, %rbx; btr $31, %rbx; mov %rbx, %cr0");
LONG_PROGRAM(priority,
             "mov $5, %ebx; mov %rbx, %cr8; mov %cr8, %rax; mov $16, %ebx; mov %rbx, %cr8");
LONG_PROGRAM(call_gate, TO_RING_3(0x2b) "movw $0x43, 0x20004; lcall *0x20000");
LONG_PROGRAM(null_stack, "xor %eax, %eax; mov %eax, %ss; push $3; pop %rax");
LONG_PROGRAM(task_switched, "mov %cr0, %rbx; or $8, %rbx; mov %rbx, %cr0; pxor %xmm0, %xmm0");
LONG_PROGRAM(saved_units, "mov $7, %ebx; movq %rbx, %xmm15; fxsave64 0x20000; pxor %xmm15, %xmm15; "
                          "fxrstor64 0x20000; movq %xmm15, %rax");
LONG_PROGRAM(before_page_0, "mov 0, %rbx; xor %ebx, %ebx; mov -1(%rbx), %ax");
LONG_PROGRAM(needs_avx, "vpxor %ymm0, %ymm0, %ymm0");
LONG_PROGRAM(random_bits, "rdrand %rbx; rdrand %rcx; setc %al; cmp %rbx, %rcx; setne %ah");
LONG_PROGRAM(stamp_with_number, WRMSR(0xc0000103, 0, 7) "rdtscp; mov %ecx, %eax");
LONG_PROGRAM(number_too_long, WRMSR(0xc0000103, 1, 9));
/* IRET clears a selector that the new ring may not use, but keeps the segment's base. */
LONG_PROGRAM(base_stays,
             "mov $0x10, %eax; mov %eax, %gs; movq $4, 0x20008;" WRMSR(0xc0000101, 0, 0x20000)
                 TO_RING_3(0x2b) "mov %gs, %eax; add %gs:8, %rax");
LONG_PROGRAM(null_stack_of_ring_3, "mov $3, %eax; mov %eax, %ss");
LONG_PROGRAM(
    returns_to_null_stack,
    "pushq $0; pushq $0xb800; pushq $2; pushq $8; pushq $1f-0b+AT; iretq; 1: mov %ss, %eax");
LONG_PROGRAM(far_jump_of_64_bits,
             "movq $1f-0b+AT, 0x20000; movw $8, 0x20008; rex64 ljmp *0x20000; hlt; 1: inc %eax");
/* An instruction fills the last three bytes below the non-canonical addresses. It completes, and
 * the next instruction faults. */
LONG_PROGRAM(runs_over_the_edge,
             "movq $0x30003, 0x1000 + 255 * 8; movq $0x31003, 0x30ff8; movq $0x32003, 0x31ff8; "
             "movq $0x33003, 0x32ff8;"
             "movl $0xc0ff4800, 0x33ffc; movabs $0x7ffffffffffd, %rbx; jmp *%rbx");
LONG_PROGRAM(huge_page, "movq $0x83, 0x2008; movq $6, 0x20000; mov 0x40020000, %rax");
/* A single-step trap is delayed by one instruction after MOV SS, but not after STI. */
#define STEPS "mov %ss, %ebx; pushf; orl $0x100, (%rsp); popf;"
LONG_PROGRAM(step_after_stack, STEPS "mov %ebx, %ss; inc %eax; inc %eax");
LONG_PROGRAM(step_after_sti, STEPS "sti; inc %eax");
LONG_PROGRAM(watched_quadword, "mov $0x20000, %ebx; mov %rbx, %dr1; mov $0x900004, %ebx; mov %rbx, "
                               "%dr7; movb $1, 0x20008; inc %eax; movb $1, 0x20007; inc %eax");
LONG_PROGRAM(no_pcid, "mov %cr4, %rbx; bts $17, %rbx; mov %rbx, %cr4");
LONG_PROGRAM(no_xsave, "xgetbv; inc %eax");
LONG_PROGRAM(no_invpcid, "invpcid 0x20000, %rbx; inc %eax");
LONG_PROGRAM(no_clflushopt,
             "clflush 0x20000; sfence; lfence; mfence; inc %eax; clflushopt 0x20000; inc %eax");
LONG_PROGRAM(no_clwb, "clwb 0x20000; inc %eax");
LONG_PROGRAM(no_pcommit, ".byte 0x66, 0x0f, 0xae, 0xf8; inc %eax");
LONG_PROGRAM(indirect_astray, ASTRAY "mov %rbp, 0x20000; jmp *0x20000");
LONG_PROGRAM(table_astray, ASTRAY "mov %rbp, 0x20002; lidt 0x20000");
LONG_PROGRAM(flush_astray, ASTRAY "invlpg (%rbp); inc %eax");
LONG_PROGRAM(whole_status_word, "dec %rax; smsw %rax; mov %cr0, %rbx; sub %rbx, %rax");
LONG_PROGRAM(tzcnt_is_bsf, "mov $5, %eax; xor %ebx, %ebx; tzcnt %ebx, %eax");
LONG_PROGRAM(pause_ignores_rex, "mov $5, %eax; mov $6, %r8d; .byte 0xf3, 0x41, 0x90");
LONG_PROGRAM(nop_with_rex_exchanges, "mov $5, %eax; mov $6, %r8d; .byte 0x41, 0x90");

/* The following programs need x86-64-v3. */
#define XCR0(value) "xor %ecx, %ecx; xor %edx, %edx; mov $" #value ", %eax; xsetbv;"
#define ONES        "vpcmpeqb %ymm1, %ymm1, %ymm1;"
LONG_PROGRAM(upper_half_stays, ONES "pxor %xmm1, %xmm1; vpmovmskb %ymm1, %eax");
LONG_PROGRAM(avx_is_off, XCR0(3) "andn %eax, %ecx, %ebx; xgetbv; add %ebx, %eax;" ONES "inc %eax");
LONG_PROGRAM(xsave_is_off, "mov %cr4, %rbx; btr $18, %rbx; mov %rbx, %cr4;" ONES "inc %eax");
LONG_PROGRAM(avx_without_sse, XCR0(5));
LONG_PROGRAM(xcr0_in_ring_3, TO_RING_3(0x2b) XCR0(7));
LONG_PROGRAM(avx_task_switched, "mov %cr0, %rbx; or $8, %rbx; mov %rbx, %cr0; vzeroupper");
LONG_PROGRAM(size_of_area, XCR0(3) "mov $13, %eax; cpuid; lea (%rbx,%rcx), %eax");
LONG_PROGRAM(compacted_area, "movb $0x80, 0x2020f; xrstor 0x20000");
LONG_PROGRAM(unknown_part, "movb $8, 0x20200; xrstor 0x20000");
LONG_PROGRAM(avx_in_32_bits,
             TO_RING_3(0x1b) ".code32;" ONES "vpsrlq $62, %ymm1, %ymm2; vpsrlvq %ymm2, %ymm1, "
                             "%ymm1; vpmovmskb %ymm1, %eax; .code64");
/* Mapped memory ends at 2 MiB. Only the first lane of the gather is below that, and the fault
 * handler reads the mask. */
LONG_PROGRAM(masked_store_faults,
             ONES "movw $1f-0b, 0x90e0; movw $AT >> 16, 0x90e6; vpmaskmovd %ymm1, %ymm1, "
                  "0x1ffff0; 1: mov 0x1ffff0, %eax; push $0xa000; ret");
LONG_PROGRAM(gather_faults, ONES "movw $1f-0b, 0x90e0; movw $AT >> 16, 0x90e6; movl $0x500, "
                                 "0x1ffffc; vmovss %xmm1, %xmm2, %xmm2;"
                                 "vpgatherdd %ymm1, 0x200000(,%ymm2,4), %ymm3; 1: vmovmskps %ymm1, "
                                 "%eax; vmovd %xmm3, %ebx; add %ebx, %eax; push $0xa000; ret");

static const struct row {
    const char *name;
    struct program program;
    int vector; /* The expected exception, or -1 if the handler is reached without an exception. */
    uint32_t code;
    uint64_t rax, rsp;
    const char *model;
} rows[] = {
/* clang-format off */
#define ROW(name, ...) {#name, PROGRAM_OF(name), __VA_ARGS__, "intel/haswell-64"}
#define V3(name, ...)  {#name, PROGRAM_OF(name), __VA_ARGS__, "intel/haswell-v3"}
    /* clang-format on */
    ROW(ring_3, X86_UD, 0, 0x2b, RING_0_STACK - FRAME),
    ROW(compatibility, X86_UD, 0, 7, RING_0_STACK - FRAME),
    ROW(own_stack, X86_DE, 0, 0, OWN_STACK - FRAME),
    ROW(system_call, X86_UD, 0, 0x10 + 0x2b, RING_0_STACK - FRAME),
    ROW(return_astray, X86_GP, 0, 0, STACK - 16 - FRAME),
    ROW(swapped_gs, X86_UD, 0, 9, STACK - 8 - FRAME),
    ROW(base_astray, X86_GP, 0, 0, STACK - 16 - FRAME),
    ROW(stack_astray, X86_SS_FAULT, 0, 0, STACK - 16 - FRAME),
    ROW(jump_astray, X86_GP, 0, 0, STACK - 16 - FRAME),
    ROW(no_execute, X86_PAGE, 0x11, 0, STACK - 16 - FRAME),
    ROW(paging_stays, X86_GP, 0, 0, STACK - 16 - FRAME),
    ROW(priority, X86_GP, 0, 5, STACK - 16 - FRAME),
    ROW(call_gate, -1, 0, 0, RING_0_STACK - 32),
    ROW(null_stack, X86_UD, 0, 3, STACK - 8 - FRAME),
    ROW(task_switched, X86_NM, 0, 0, STACK - 8 - FRAME),
    ROW(saved_units, X86_UD, 0, 7, STACK - 8 - FRAME),
    ROW(before_page_0, X86_PAGE, 0, 0, STACK - 16 - FRAME),
    ROW(needs_avx, X86_UD, 0, 0, STACK - 8 - FRAME),
    ROW(random_bits, X86_UD, 0, 0x101, STACK - 8 - FRAME),
    ROW(stamp_with_number, X86_UD, 0, 7, STACK - 8 - FRAME),
    ROW(number_too_long, X86_GP, 0, 9, STACK - 16 - FRAME),
    ROW(base_stays, X86_UD, 0, 4, RING_0_STACK - FRAME),
    ROW(null_stack_of_ring_3, X86_GP, 0, 3, STACK - 16 - FRAME),
    ROW(returns_to_null_stack, X86_UD, 0, 0, 0xb800 - FRAME),
    ROW(far_jump_of_64_bits, X86_UD, 0, 1, STACK - 8 - FRAME),
    ROW(runs_over_the_edge, X86_GP, 0, 1, STACK - 16 - FRAME),
    ROW(huge_page, X86_UD, 0, 6, STACK - 8 - FRAME),
    ROW(step_after_stack, X86_DB, 0, 1, STACK - 8 - FRAME),
    ROW(step_after_sti, X86_DB, 0, 0, STACK - 8 - FRAME),
    ROW(watched_quadword, X86_DB, 0, 1, STACK - 8 - FRAME),
    ROW(no_pcid, X86_GP, 0, 0, STACK - 16 - FRAME),
    ROW(no_xsave, X86_UD, 0, 0, STACK - 8 - FRAME),
    ROW(no_invpcid, X86_UD, 0, 0, STACK - 8 - FRAME),
    ROW(no_clflushopt, X86_UD, 0, 1, STACK - 8 - FRAME),
    ROW(no_clwb, X86_UD, 0, 0, STACK - 8 - FRAME),
    ROW(no_pcommit, X86_UD, 0, 0, STACK - 8 - FRAME),
    ROW(indirect_astray, X86_GP, 0, 0, STACK - 16 - FRAME),
    ROW(table_astray, X86_GP, 0, 0, STACK - 16 - FRAME),
    ROW(flush_astray, X86_UD, 0, 1, STACK - 8 - FRAME),
    ROW(whole_status_word, X86_UD, 0, 0, STACK - 8 - FRAME),
    ROW(tzcnt_is_bsf, X86_UD, 0, 5, STACK - 8 - FRAME),
    ROW(pause_ignores_rex, X86_UD, 0, 5, STACK - 8 - FRAME),
    ROW(nop_with_rex_exchanges, X86_UD, 0, 6, STACK - 8 - FRAME),
    V3(upper_half_stays, X86_UD, 0, 0xffff0000, STACK - 8 - FRAME),
    V3(avx_is_off, X86_UD, 0, 6, STACK - 8 - FRAME),
    V3(xsave_is_off, X86_UD, 0, 0, STACK - 8 - FRAME),
    V3(avx_without_sse, X86_GP, 0, 5, STACK - 16 - FRAME),
    V3(xcr0_in_ring_3, X86_GP, 0, 7, RING_0_STACK - 8 - FRAME),
    V3(avx_task_switched, X86_NM, 0, 0, STACK - 8 - FRAME),
    V3(size_of_area, X86_UD, 0, 576 + 832, STACK - 8 - FRAME),
    V3(compacted_area, X86_GP, 0, 0, STACK - 16 - FRAME),
    V3(unknown_part, X86_GP, 0, 0, STACK - 16 - FRAME),
    V3(avx_in_32_bits, X86_UD, 0, 0x7f7f7f7f, RING_0_STACK - FRAME),
    V3(masked_store_faults, X86_PAGE, 2, 0, STACK - 16 - FRAME),
    V3(gather_faults, X86_PAGE, 0, 0x5fe, STACK - 16 - FRAME),
};

static void start(struct machine *m, const struct program *program, const char *model)
{
    static const uint64_t gdt[] = {0,
                                   0x00af9b000000ffff,
                                   0x00cf93000000ffff,
                                   0x00cffb000000ffff,
                                   0x00cff3000000ffff,
                                   0x00affb000000ffff,
                                   0,
                                   0,
                                   0x0000ec0000080000 | HANDLER,
                                   0};

    struct x86_registers r;
    long_machine_open(m, model, 0);
    long_machine_map(m, 0, UINT64_C(1) << 63 | 0x20003);
    machine_write(m, GDT, gdt, sizeof gdt);
    long_machine_poke(m, TSS + 4, RING_0_STACK);
    long_machine_poke(m, TSS + 36, OWN_STACK);
    long_machine_poke(m, HANDLER, 0xf4);

    for (uint32_t vector = 0; vector < 32; vector++) {
        long_machine_poke(m, IDT + 16 * vector,
                          0x8e0000080000 | HANDLER | (uint64_t)(vector == X86_DE) << 32);
    }

    machine_write(m, PROGRAM_AT, program->start, (uint32_t)(program->end - program->start));
    x86_get_registers(m->cpu, &r);
    r.gdt = (struct x86_table_register){GDT, sizeof gdt - 1};
    r.idt = (struct x86_table_register){IDT, 32 * 16 - 1};
    r.segments[X86_TR] = (struct x86_segment){TSS, 103, 0x30, 0x8b};
    r.eip = PROGRAM_AT;
    r.general[X86_ESP] = STACK;
    x86_set_registers(m->cpu, &r);
}

/* Saves the processor's state, resets the processor, and loads the state again. */
static void save_and_load(struct x86 *cpu)
{
    struct state_writer writer;
    struct state_reader reader;
    state_writer_init(&writer);
    x86_save(cpu, &writer);
    x86_reset(cpu);
    state_reader_init(&reader, writer.bytes, writer.length);
    cr_assert(x86_load(cpu, &reader));
    state_writer_close(&writer);
}

Test(x86_long_mode, programs_end_as_the_manual_says_also_when_saved_after_each_instruction)
{
    for (size_t i = 0; i < 2 * sizeof rows / sizeof *rows; i++) {
        const struct row *row = &rows[i / 2];
        struct machine m;
        struct x86_trail trail[2];
        start(&m, &row->program, row->model);
        while (x86_run(m.cpu, x86_cycles(m.cpu) + (i % 2 == 0 ? 100000 : 1)) == X86_LIMIT &&
               x86_cycles(m.cpu) < 100000) {
            save_and_load(m.cpu);
        }
        cr_expect_eq(m.cpu->eip, HANDLER + 1, "%s", row->name);
        cr_assert_eq(x86_trail(m.cpu, trail, 2), row->vector >= 0, "%s", row->name);
        cr_expect(row->vector < 0 || (trail[0].vector == row->vector && trail[0].code == row->code),
                  "%s: exception %u", row->name, trail[0].vector);
        cr_expect_eq(m.cpu->r[X86_EAX], row->rax, "%s", row->name);
        cr_expect_eq(m.cpu->r[X86_ESP], row->rsp, "%s", row->name);
        const char *missed = x86_missed(m.cpu).extension;
        cr_expect_str_eq(missed != NULL ? missed : "", row->program.start == needs_avx_start ? "AVX"
                                                       : row->program.start == no_xsave_start
                                                           ? "XSAVE"
                                                           : "");
        machine_close(&m);
    }
}

struct returns {
    uint32_t count, at_ends;
    uint64_t result;
};

static void count_return(void *context, enum x86_tap_event event, const struct x86_thread *thread)
{
    struct returns *returns = context;
    if (event == X86_TAP_RETURN || event == X86_TAP_RETURNED) {
        returns->count++;
        returns->at_ends += event == X86_TAP_RETURNED;
        returns->result = thread->general[X86_EAX];
    }
}

/* The program returns to ring 3 with IRET and with SYSRET. A PC sets its tap before each slice. */
Test(x86_long_mode, a_tap_sees_each_return_once_wherever_the_slices_end)
{
    uint32_t at_ends = 0;
    for (uint32_t slice = 1; slice <= 4096; slice += 1 + (slice / 16)) {
        struct machine m;
        struct returns returns = {0};
        const struct x86_tap tap = {count_return, &returns};
        start(&m, &(struct program)PROGRAM_OF(system_call), "intel/haswell-64");
        do {
            x86_set_tap(m.cpu, &tap);
        } while (x86_run(m.cpu, x86_cycles(m.cpu) + slice) == X86_LIMIT);
        cr_expect_eq(returns.count, 2, "%u returns in slices of %u cycles", returns.count, slice);
        cr_expect_eq(returns.result, 0x10, "slices of %u cycles", slice);
        at_ends += returns.at_ends;
        machine_close(&m);
    }
    cr_expect_gt(at_ends, 0);
}

/* The fast operation for STI must keep the next instruction in the interrupt shadow, whenever
 * the interrupt arrives. */
LONG_PROGRAM(shadowed, "1: mov $1, %eax; sti; mov $2, %eax; cli; mov $3, %eax; jmp 1b");

static uint8_t first_vector(void *context)
{
    (void)context;
    return 31;
}

Test(x86_long_mode, an_interrupt_waits_for_the_instruction_behind_sti)
{
    for (uint64_t cycle = 1000; cycle < 1020; cycle++) {
        struct machine m;
        start(&m, &(struct program)PROGRAM_OF(shadowed), "intel/haswell-64");
        m.bus.acknowledge = first_vector;
        (void)x86_run(m.cpu, cycle);
        x86_set_interrupt(m.cpu, true);
        cr_assert_eq(x86_run(m.cpu, 10000), X86_HALTED);
        cr_expect_eq(m.cpu->r[X86_EAX], 2);
        machine_close(&m);
    }
}

Test(x86_long_mode, saved_state_goes_to_a_processor_with_avx_but_not_back)
{
    struct machine machines[2];
    long_machine_open(&machines[0], "intel/haswell-64", 0);
    long_machine_open(&machines[1], "intel/haswell-v3", 0);
    machines[0].cpu->xmm[9].halves[1] = machines[1].cpu->ymm_upper[9].halves[1] = 5;
    for (uint32_t from = 0; from < 2; from++) {
        struct state_writer writer;
        struct state_reader reader;
        state_writer_init(&writer);
        x86_save(machines[from].cpu, &writer);
        state_reader_init(&reader, writer.bytes, writer.length);
        cr_expect_eq(x86_load(machines[1 - from].cpu, &reader), from == 0);
        state_writer_close(&writer);
    }
    const struct x86 *cpu = machines[1].cpu;
    cr_expect(cpu->xmm[9].halves[1] == 5 && cpu->ymm_upper[9].halves[1] == 0 &&
              cpu->xcr0 == X86_XCR0_X87);
    machine_close(&machines[0]);
    machine_close(&machines[1]);
}
