/* Tests those features of "amd/epyc" that only a kernel can use, and its saved state. test_host_64.c compares the others with the host. */
#include "cpu/x86/translator/translator.h"
#include "sim/basics.h"
#include "tests/cpu/x86/hypervisor.h"

#include <criterion/criterion.h>
#include <stdio.h>

#define GUEST(name, text) PROGRAM(name, ".code64\n" text)
#define OPEN(h, name)     hypervisor_open_on(h, "amd/epyc", (struct program)PROGRAM_OF(name))
#define DATA              0x20000u
#define PAGE_FAULT        (SVM_EXCEPTION + X86_PAGE)

/* RBX points to 20 pages of users, which is more than the MMU lists. */
#define TOUCH_ALL "mov $20 * 4096, %ecx; 1: incq -4096(%rbx, %rcx); sub $4096, %ecx; jnz 1b;"
GUEST(reads_unasked, "mov (%rbx), %rax");
GUEST(asks_first, "stac;" TOUCH_ALL "clac");
GUEST(reads_last_again, "stac;" TOUCH_ALL "clac; mov (%rbx), %rax");
GUEST(writes_first_again, "stac;" TOUCH_ALL "clac; mov %rax, 19 * 4096(%rbx)");
GUEST(pops_flags, "pushf; stac; mov (%rbx), %rax; popf; mov (%rbx), %rax");
GUEST(pushes_again, "lea 64(%rbx), %rsp; stac; push %rax; push %rax; clac; push %rax");

static void open_with_user_pages(struct hypervisor *h, struct program guest)
{
    hypervisor_open_on(h, "amd/epyc", guest);
    hypervisor_intercept(h, PAGE_FAULT);
    long_machine_poke(&h->machine, LONG_TABLES, (LONG_TABLES + MMU_PAGE_BYTES) | 3);
    for (uint32_t page = 0; page < 20; page++) {
        long_machine_map(&h->machine, page, DATA | 7);
    }
    h->machine.cpu->r[X86_EBX] = LONG_WINDOW;
}

Test(epyc, smap_admits_the_supervisor_only_while_ac_is_set)
{
    const struct {
        struct program guest;
        uint32_t error; /* Of the page fault, or 0 if there is none. */
    } rows[] = {{PROGRAM_OF(reads_unasked), 1},    {PROGRAM_OF(asks_first), 0},
                {PROGRAM_OF(reads_last_again), 1}, {PROGRAM_OF(writes_first_again), 3},
                {PROGRAM_OF(pops_flags), 1},       {PROGRAM_OF(pushes_again), 3}};

    for (uint32_t n = 0; n < 8 * ARRAY_LENGTH(rows); n++) {
        const bool has_smap = n & 1, has_nested_tables = n & 2, translates = n & 4;
        const uint32_t error = has_smap ? rows[n / 8].error : 0;
        struct hypervisor h;
        x86_translator_choose(translates ? X86_TRANSLATE_SCRAMBLED : X86_TRANSLATE_NOTHING);
        open_with_user_pages(&h, rows[n / 8].guest);
        h.vmcb.state.cr4 |= has_smap ? X86_CR4_SMAP : 0;
        h.vmcb.control.nested_paging = has_nested_tables;

        cr_expect_eq(hypervisor_run(&h), error != 0 ? PAGE_FAULT : SVM_HLT, "case %u", n);
        cr_expect_eq(h.vmcb.control.exit_info1, error, "case %u", n);
        guest_mmu_check(h.machine.cpu->svm->tlbs[0].mmu);
        machine_close(&h.machine);
    }
}

GUEST(reads_time, "rdtsc");

Test(epyc, the_tsc_of_a_guest_is_scaled_and_then_shifted)
{
    struct hypervisor h;
    OPEN(&h, reads_time);
    struct x86 *cpu = h.machine.cpu;
    cr_expect_eq(svm_write_msr(cpu, 0xc0000104, UINT64_C(1) << 40), X86_MSR_REFUSED);
    cr_assert_eq(svm_write_msr(cpu, 0xc0000104, UINT64_C(0x280000000)), X86_MSR_DONE);
    cpu->tsc_offset = UINT64_C(1000) << 32;
    h.vmcb.control.tsc_offset = UINT64_C(7) << 32;

    cr_assert_eq(hypervisor_run(&h), SVM_HLT);
    cr_expect_eq(cpu->r[X86_EDX], 2507);
    cr_assert(x86_rdtsc(cpu));
    cr_expect_eq(cpu->r[X86_EDX], 1000);
    machine_close(&h.machine);
}

GUEST(saves_floats, "pcmpeqb %xmm0, %xmm0; fxsave 0x20000");

Test(epyc, fast_fxsave_leaves_out_the_xmm_registers)
{
    for (uint32_t is_fast = 0; is_fast < 2; is_fast++) {
        struct hypervisor h;
        OPEN(&h, saves_floats);
        h.vmcb.state.efer |= is_fast << 14;
        cr_assert_eq(hypervisor_run(&h), SVM_HLT);
        cr_expect_eq(hypervisor_peek(&h, DATA + 24), UINT64_C(0x2ffff00001f80));
        cr_expect_eq(hypervisor_peek(&h, DATA + 160), is_fast ? 0 : UINT64_MAX);
        machine_close(&h.machine);
    }
}

GUEST(locks_cr0, ".byte 0xf0; mov %cr0, %rbx");

Test(epyc, lock_turns_cr0_into_cr8)
{
    struct hypervisor h;
    OPEN(&h, locks_cr0);
    hypervisor_intercept(&h, SVM_READ_CR + 8);
    cr_expect_eq(hypervisor_run(&h), SVM_READ_CR + 8);
    machine_close(&h.machine);
}

GUEST(adds_carry, "adcx %rax, %rbx");

Test(epyc, an_instruction_is_undefined_without_its_feature)
{
    for (uint32_t has_adx = 0; has_adx < 2; has_adx++) {
        struct hypervisor h;
        OPEN(&h, adds_carry);
        h.machine.cpu->features ^= has_adx ? 0 : X86_HAS_ADX;
        hypervisor_intercept(&h, SVM_EXCEPTION + X86_UD);
        cr_expect_eq(hypervisor_run(&h), has_adx ? SVM_HLT : SVM_EXCEPTION + X86_UD);
        machine_close(&h.machine);
    }
}

/* ---- saved state ---- */

Test(epyc, its_state_loads_whole_but_not_into_a_poorer_processor)
{
    struct machine from, to, poorer;
    struct state_writer writer;
    struct state_reader reader;
    long_machine_open(&from, "amd/epyc", 0);
    long_machine_open(&to, "amd/epyc", 0);
    long_machine_open(&poorer, "amd/zen-svm", 0);
    from.cpu->tsc_ratio = 12345;
    from.cpu->mxcsr |= X86_MXCSR_MISALIGNED;
    state_writer_init(&writer);
    x86_save(from.cpu, &writer);

    state_reader_init(&reader, writer.bytes, writer.length);
    cr_assert(x86_load(to.cpu, &reader));
    cr_expect_eq(to.cpu->tsc_ratio, 12345);
    cr_expect_eq(to.cpu->mxcsr, from.cpu->mxcsr);
    state_reader_init(&reader, writer.bytes, writer.length);
    cr_expect_not(x86_load(poorer.cpu, &reader));

    state_writer_close(&writer);
    machine_close(&from);
    machine_close(&to);
    machine_close(&poorer);
}

/* The file has a state of each version from 1 to 4, whose EBX is that version. */
Test(epyc, older_states_load_and_their_models_still_write_the_same_bytes)
{
    static const char *const models[] = {"amd/zen", "amd/zen-64", "amd/zen-v3", "amd/zen-svm"};
    static uint8_t bytes[16384];
    FILE *file = fopen("tests/data/released/x86-states-0.7.0.bin", "rb");
    cr_assert_not_null(file);
    const size_t length = fread(bytes, 1, sizeof bytes, file);
    fclose(file);

    struct state_reader reader;
    struct state_writer again;
    state_reader_init(&reader, bytes, length);
    state_writer_init(&again);
    for (uint32_t i = 0; i < ARRAY_LENGTH(models); i++) {
        struct machine same, epyc;
        struct state_reader copy = reader;
        machine_open(&same, 2, models[i]);
        machine_open(&epyc, 2, "amd/epyc");
        epyc.cpu->tsc_ratio = 1;
        cr_assert(x86_load(epyc.cpu, &copy));
        cr_expect_eq(epyc.cpu->r[X86_EBX], i + 1);
        cr_expect_eq(epyc.cpu->tsc_ratio, X86_TSC_RATIO_ONE);
        cr_assert(x86_load(same.cpu, &reader));
        x86_save(same.cpu, &again);
        machine_close(&same);
        machine_close(&epyc);
    }
    cr_assert_eq(again.length, length);
    cr_expect_arr_eq(again.bytes, bytes, length);
    state_writer_close(&again);
}
