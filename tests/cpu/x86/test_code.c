/* Code that changes, that lies across pages, and that is cut into slices: what a processor with decoded blocks could get wrong. The programs are 32-bit
 * code in flat segments, assembled with this file. */
#include "cpu/x86/x86_private.h"
#include "tests/cpu/x86/program.h"

#include <criterion/criterion.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

struct row {
    const char *name;
    struct program program;
    uint32_t eax; /* at the end */
};

/* ---- self-modifying code --------------------------------------------------------------------------------------------------------------- */

/* The store changes the immediate of the next instruction. */
PROGRAM(next_instruction, "movl $0x77, 1f-0b+AT+1\n 1: movl $0x11, %eax\n");
/* The second time round, the same instruction does something else: INC becomes DEC. */
PROGRAM(loop_body, "xorl %eax, %eax\n movl $2, %ecx\n"
                   "1: incl %eax\n movb $0x48, 1b-0b+AT\n decl %ecx\n jnz 1b\n");
/* A string instruction overwrites what comes after it with INC EAX. */
PROGRAM(by_string, "movl $0x40404040, %eax\n movl $1f-0b+AT, %edi\n movl $1, %ecx\n"
                   " rep stosl\n 1: nop\n nop\n nop\n nop\n");
/* A routine is patched between two calls: its own block and the jumps to it have to go. */
PROGRAM(called, "xorl %eax, %eax\n movl $50, %ecx\n 1: call 2f\n decl %ecx\n jnz 1b\n"
                " movb $7, 2f-0b+AT+2\n call 2f\n jmp 3f\n"
                "2: addl $1, %eax\n ret\n 3:");
/* A push onto the code: the immediate of the next instruction is on top of the stack. */
PROGRAM(by_push, "movl %esp, %ebx\n movl $1f-0b+AT+5, %esp\n pushl $0x33\n"
                 " 1: movl $0x11, %eax\n movl %ebx, %esp\n");
PROGRAM(by_modify, "addl $0x22, 1f-0b+AT+1\n 1: movl $0x11, %eax\n");
/* The bytes of the comparison behind a jump that was joined with it. */
PROGRAM(compared, "movl $3, %ecx\n xorl %eax, %eax\n"
                  "1: incl %eax\n cmpl $100, %eax\n 2: je 3f\n decl %ecx\n jnz 1b\n"
                  " movb $5, 2b-0b+AT-1\n movl $9, %ecx\n jmp 1b\n 3:");

static const struct row changing[] = {
    {"next instruction", PROGRAM_OF(next_instruction), 0x77},
    {"body of a loop", PROGRAM_OF(loop_body), 0},
    {"by a string instruction", PROGRAM_OF(by_string), 0x40404044},
    {"a called routine", PROGRAM_OF(called), 57},
    {"by a push", PROGRAM_OF(by_push), 0x33},
    {"by a read-modify-write", PROGRAM_OF(by_modify), 0x33},
    {"a comparison with its jump", PROGRAM_OF(compared), 5},
};

Test(x86_code, changed_bytes_are_what_is_executed_next)
{
    for (size_t i = 0; i < COUNT(changing); i++) {
        struct machine m;
        struct x86_registers registers;
        program_open(&m, &changing[i].program);
        cr_expect_eq(x86_run(m.cpu, 1000000), X86_HALTED, "%s: it does not end", changing[i].name);
        x86_get_registers(m.cpu, &registers);
        cr_expect_eq(registers.general[X86_EAX], changing[i].eax, "%s: eax %lx", changing[i].name,
                     registers.general[X86_EAX]);
        machine_close(&m);
    }
}

/* A device writes over code that has run. */
Test(x86_code, bytes_changed_by_a_device_are_executed_next)
{
    struct machine m;
    struct x86_registers registers;
    program_open(&m, &changing[0].program);
    cr_assert_eq(x86_run(m.cpu, 1000000), X86_HALTED);
    static const uint8_t other[] = {0xb8, 0x55, 0, 0, 0, 0xf4}; /* mov $0x55, %eax; hlt */
    machine_write(&m, PROGRAM_AT, other, sizeof other);
    x86_reset(m.cpu);
    machine_enter_flat(&m, PROGRAM_AT, PROGRAM_STACK);
    cr_assert_eq(x86_run(m.cpu, 2000000), X86_HALTED);
    x86_get_registers(m.cpu, &registers);
    cr_assert_eq(registers.general[X86_EAX], 0x55);
    machine_close(&m);
}

/* ---- pages -------------------------------------------------------------------------------------------------------------------------------- */

/* Relative addresses alone, so it can lie anywhere. */
PROGRAM(movable, "movl $0x12345678, %eax\n movl $5, %ecx\n"
                 "1: addl $0x01020304, %eax\n rorl $3, %eax\n xorl $0x55aa55aa, %eax\n"
                 " pushl %eax\n imull $0x10001, (%esp), %edx\n popl %ebx\n addl %edx, %eax\n"
                 " cmpl $0x7fffffff, %eax\n ja 2f\n notl %eax\n 2: decl %ecx\n jnz 1b\n");

Test(x86_code, instructions_may_cross_into_the_next_page)
{
    uint32_t expected = 0, length = (uint32_t)(movable_end - movable_start);
    for (uint32_t before = 0; before <= length; before++) {
        struct machine m;
        struct x86_registers registers;
        machine_open(&m, 4, NULL);
        machine_write(&m, 0x20000 - before, movable_start, length);
        machine_enter_flat(&m, 0x20000 - before, PROGRAM_STACK);
        cr_assert_eq(x86_run(m.cpu, 1000000), X86_HALTED);
        x86_get_registers(m.cpu, &registers);
        expected = before == 0 ? (uint32_t)registers.general[X86_EAX] : expected;
        cr_assert_eq(registers.general[X86_EAX], expected, "%u bytes before the page", before);
        machine_close(&m);
    }
}

/* ---- slices (cpu/x86/x86.h P1) ------------------------------------------------------------------------------------------------------------------ */

/* All of the machine that a cut could change. */
struct outcome {
    struct x86_registers registers;
    uint64_t cycles, instructions;
    uint32_t digest;
};

static struct outcome run_in_slices(const struct program *program, uint64_t slice)
{
    struct machine m;
    struct outcome outcome = {0};
    program_open(&m, program);
    enum x86_stop stop = X86_LIMIT;
    while (stop == X86_LIMIT) {
        uint64_t until = x86_cycles(m.cpu) + slice;
        stop = x86_run(m.cpu, until);
        /* P2: at most one instruction beyond the limit; HLT, an exit, takes longest. */
        cr_assert(stop != X86_LIMIT ||
                  x86_cycles(m.cpu) - until <= x86_costs_default.halt_exit_cycles);
        x86_check(m.cpu);
    }
    struct x86_statistics statistics;
    x86_statistics(m.cpu, &statistics);
    x86_get_registers(m.cpu, &outcome.registers);
    outcome.cycles = x86_cycles(m.cpu);
    outcome.instructions = statistics.instructions;
    outcome.digest = program_digest(&m, 0, 0x40000);
    machine_close(&m);
    return outcome;
}

/* Strings that overlap, cross pages and are interrupted; divisions and products, which take several cycles. */
PROGRAM(strings,
        "movl $0x1ff0, %ecx\n movl $0x20003, %edi\n movl $0x9b, %eax\n rep stosb\n"
        " movl $0x20001, %esi\n movl $0x20005, %edi\n movl $0x900, %ecx\n movb $1, (%esi)\n"
        " rep movsl\n std\n movl $77, %ecx\n rep movsb\n cld\n"
        " movl $0x20000, %edi\n movl $0x3000, %ecx\n movb $0x9b, %al\n repne scasb\n"
        " movl %ecx, %ebx\n movl $7, %ecx\n 1: xorl %edx, %edx\n divl %ecx\n mull %ebx\n"
        " loop 1b\n");

/* Moves downwards that cross pages, with an overlap in each direction and with elements that straddle a page. */
PROGRAM(downwards,
        "movl $0x20000, %edi\n movl $0x1000, %ecx\n 1: imull $0x1234567, %ecx, %eax\n stosl\n"
        " loop 1b\n std\n"
        " movl $0x22345, %esi\n movl $0x22400, %edi\n movl $0x1800, %ecx\n rep movsb\n"
        " movl $0x23ff0, %esi\n movl $0x27123, %edi\n movl $0x900, %ecx\n rep movsl\n"
        " movl $0x23107, %esi\n movl $0x23101, %edi\n movl $0x200, %ecx\n rep movsl\n"
        " movl $0x21002, %esi\n movl $0x21003, %edi\n movl $0x100, %ecx\n rep movsw\n cld\n");

Test(x86_code, slices_change_nothing)
{
    struct program programs[COUNT(changing) + 3] = {PROGRAM_OF(movable), PROGRAM_OF(strings),
                                                    PROGRAM_OF(downwards)};
    for (size_t i = 0; i < COUNT(changing); i++) {
        programs[i + 3] = changing[i].program;
    }
    static const uint64_t slices[] = {1, 2, 3, 5, 7, 11, 64, 1001};
    for (size_t i = 0; i < COUNT(programs); i++) {
        struct outcome whole = run_in_slices(&programs[i], 1000000);
        for (size_t j = 0; j < COUNT(slices); j++) {
            struct outcome cut = run_in_slices(&programs[i], slices[j]);
            cr_expect_eq(cut.cycles, whole.cycles, "program %zu in slices of %lu: %lu cycles, %lu",
                         i, slices[j], cut.cycles, whole.cycles);
            cr_expect_eq(cut.instructions, whole.instructions);
            cr_expect_eq(cut.digest, whole.digest);
            cr_expect_arr_eq(&cut.registers, &whole.registers, sizeof whole.registers,
                             "program %zu in slices of %lu: registers", i, slices[j]);
        }
    }
}

/* ---- interrupts ----------------------------------------------------------------------------------------------------------------------------- */

/* Sums in a loop whose jumps are taken and not taken in turns; with interrupts on. The handler at 2 counts in EBP. */
PROGRAM(interrupted, "lidt 3f-0b+AT\n lgdt 4f-0b+AT\n xorl %eax, %eax\n xorl %ebp, %ebp\n sti\n"
                     " movl $200, %ecx\n 1: testb $1, %cl\n jz 5f\n addl $3, %eax\n jmp 6f\n"
                     "5: addl $5, %eax\n 6: decl %ecx\n jnz 1b\n cli\n hlt\n"
                     "2: incl %ebp\n iret\n"
                     "3: .word 0x7ff\n .long 0x1000\n 4: .word 0x1f\n .long 0x2000\n");

Test(x86_code, interrupts_leave_jumps_as_they_are)
{
    struct program program = PROGRAM_OF(interrupted);
    const uint32_t segments[] = {0, 0, 0xffff, 0x00cf9b00, 0xffff, 0x00cf9300};
    uint32_t handler = PROGRAM_AT;
    while (memcmp(program.start + (handler - PROGRAM_AT), "\x45\xcf", 2) != 0) {
        handler++; /* INC EBP, IRET */
    }
    const uint32_t gate[] = {0x00080000 | (handler & 0xffff), (handler & 0xffff0000) | 0x8e00};
    for (uint64_t slice = 1; slice < 90; slice++) {
        struct machine m;
        struct x86_registers registers;
        uint32_t raised = 0, last = 0;
        program_open(&m, &program);
        machine_write(&m, 0x1000 + 0x20 * 8, gate, sizeof gate);
        machine_write(&m, 0x2000, segments, sizeof segments);
        while (x86_run(m.cpu, x86_cycles(m.cpu) + slice) == X86_LIMIT) {
            x86_get_registers(m.cpu, &registers);
            /* Not again where the last one returned to, or the loop would never get on. */
            if ((registers.eflags & X86_IF) != 0 && registers.eip != last) {
                last = (uint32_t)registers.eip;
                x86_set_interrupt(m.cpu, true);
                raised++;
            }
        }
        x86_get_registers(m.cpu, &registers);
        cr_assert_eq(registers.general[X86_EAX], 800, "slices of %lu: eax %lu", slice,
                     registers.general[X86_EAX]);
        /* The last one may have come too late. */
        cr_assert(registers.general[X86_EBP] + 1 >= raised && registers.general[X86_EBP] <= raised);
        machine_close(&m);
    }
}
