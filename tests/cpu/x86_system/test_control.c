/* Control, debug and machine-specific registers, flags, ports, CPUID, and saved state. */
#include "tests/cpu/x86_system/machine.h"

#include <criterion/criterion.h>
#include <stddef.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

/* ---- CR0 to CR4 ------------------------------------------------------------------------------------------------------------------------ */

static const struct {
    const char *name, *model;
    uint32_t ring, number, value;
    struct outcome outcome;
    uint32_t after;
} controls[] = {
    {"CR0: ET is fixed",
     "intel/pentium3",
     0,
     0,
     X86_CR0_PE,
     {NO_FAULT, 0},
     X86_CR0_PE | X86_CR0_ET},
    {"CR0: reserved bits", "intel/pentium3", 0, 0, 0x0ffaffc1, {NO_FAULT, 0}, 0x11},
    {"CR0: PG without PE", "intel/pentium3", 0, 0, X86_CR0_PG, {X86_GP, 0}, 0},
    {"CR0: NW without CD", "intel/pentium3", 0, 0, X86_CR0_PE | X86_CR0_NW, {X86_GP, 0}, 0},
    {"CR0 in ring 3", "intel/pentium3", 3, 0, X86_CR0_PE, {X86_GP, 0}, 0},
    {"CR1", "intel/pentium3", 0, 1, 0, {X86_UD, 0}, 0},
    {"CR5 in ring 3", "intel/pentium3", 3, 5, 0, {X86_UD, 0}, 0},
    {"CR2", "intel/pentium3", 0, 2, 0x12345678, {NO_FAULT, 0}, 0x12345678},
    {"CR4: all of it", "intel/pentium3", 0, 4, 0x3ff, {NO_FAULT, 0}, 0x3ff},
    {"CR4: reserved bit", "intel/pentium3", 0, 4, 0x800, {X86_GP, 0}, 0},
    {"CR4: PGE without it", "intel/pentium", 0, 4, X86_CR4_PGE, {X86_GP, 0}, 0},
    {"CR4 of a Pentium", "intel/pentium", 0, 4, 0x5f, {NO_FAULT, 0}, 0x5f},
};

Test(x86_control, control_registers_refuse_what_cannot_be)
{
    for (uint32_t i = 0; i < COUNT(controls); i++) {
        struct machine m;
        struct x86_registers before;
        uint64_t value;
        machine_open(&m, controls[i].model);
        machine_protect(&m, controls[i].ring);
        x86_get_registers(m.cpu, &before);
        bool done = x86_write_control(m.cpu, controls[i].number, controls[i].value);
        machine_expect(&m, controls[i].name, done, &before, controls[i].outcome);
        if (done) {
            cr_assert(x86_read_control(m.cpu, controls[i].number, &value));
            cr_assert_eq(value, controls[i].after, "%s: %#lx", controls[i].name, value);
        }
        machine_close(&m);
    }
}

Test(x86_control, lmsw_sets_pe_but_does_not_clear_it)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    cr_assert(x86_write_control(m.cpu, 0, X86_CR0_AM));
    cr_assert(x86_lmsw(m.cpu, 0xffff));
    cr_assert_eq(m.cpu->cr0, X86_CR0_AM | X86_CR0_ET | 15);
    cr_assert(x86_lmsw(m.cpu, 0));
    cr_assert_eq(m.cpu->cr0, X86_CR0_AM | X86_CR0_ET | X86_CR0_PE);
    machine_close(&m);
}

/* ---- POPF, CLI, STI in protected mode ------------------------------------------------------------------------------------------------------- */

Test(x86_control, flags_are_changed_by_those_who_may)
{
    static const struct {
        const char *name;
        uint32_t ring, iopl;
        uint32_t changed;
    } rows[] = {
        {"ring 0", 0, 0, (X86_FLAGS_32 & ~X86_RF) | X86_IF | X86_IOPL},
        {"ring 3", 3, 0, X86_FLAGS_32 & ~X86_RF},
        {"ring 3, IOPL 3", 3, 3, (X86_FLAGS_32 & ~X86_RF) | X86_IF},
        {"ring 1, IOPL 1", 1, 1, (X86_FLAGS_32 & ~X86_RF) | X86_IF},
    };
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(rows); i++) {
        machine_protect(&m, rows[i].ring);
        x86_set_flags(m.cpu, rows[i].iopl << 12, X86_FLAGS_ALL);
        uint32_t before = x86_flags(m.cpu);
        cr_assert(x86_popf(m.cpu, true, UINT32_MAX));
        cr_assert_eq(x86_flags(m.cpu), before | rows[i].changed, "%s", rows[i].name);
        bool trusted = rows[i].ring <= rows[i].iopl;
        cr_assert_eq(x86_cli(m.cpu), trusted);
        cr_assert_eq(x86_sti(m.cpu), trusted);
    }
    machine_close(&m);
}

Test(x86_control, sti_lets_one_instruction_pass)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    cr_assert(x86_sti(m.cpu));
    cr_assert(m.cpu->shadow);
    m.cpu->shadow = false;
    cr_assert(x86_sti(m.cpu));
    cr_assert(!m.cpu->shadow, "only where interrupts were off");
    machine_close(&m);
}

Test(x86_control, ring_3_has_a_virtual_flag_with_pvi)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 3);
    cr_assert(!x86_sti(m.cpu));
    m.cpu->cr4 = X86_CR4_PVI;
    cr_assert(x86_sti(m.cpu));
    cr_assert_eq(x86_flags(m.cpu) & (X86_IF | X86_VIF), X86_VIF);
    x86_set_flags(m.cpu, X86_VIP, X86_VIP);
    cr_assert(x86_cli(m.cpu));
    cr_assert(!x86_sti(m.cpu));
    machine_close(&m);
}

/* ---- ports ------------------------------------------------------------------------------------------------------------------------------- */

static const struct {
    const char *name;
    uint32_t ring, iopl, map, limit, bits; /* the bitmap's first two bytes */
    uint32_t port, bytes;
    bool allowed;
} ports[] = {
    {"ring 0", 0, 0, 0x68, 0x67, 0, 0x20, 1, true},
    {"ring 3 without a map", 3, 0, 0x68, 0x67, 0, 0, 1, false},
    {"IOPL 3", 3, 3, 0x68, 0x67, 0, 0, 1, true},
    {"clear bit", 3, 0, 0x68, 0x69, 0xfffe, 0, 1, true},
    {"set bit", 3, 0, 0x68, 0x69, 1, 0, 1, false},
    {"second byte of two", 3, 0, 0x68, 0x69, 2, 0, 2, false},
    {"two clear bits", 3, 0, 0x68, 0x69, 0xfffc, 0, 2, true},
    {"four across a byte", 3, 0, 0x68, 0x69, 0x200, 6, 4, false},
    {"four clear across a byte", 3, 0, 0x68, 0x69, 0xfc3f, 6, 4, true},
    {"no byte behind the last", 3, 0, 0x68, 0x68, 0, 0, 1, false},
};

Test(x86_control, ports_are_allowed_by_iopl_or_map)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(ports); i++) {
        struct x86_registers before;
        machine_protect(&m, ports[i].ring);
        x86_set_flags(m.cpu, ports[i].iopl << 12, X86_IOPL);
        machine_put16(&m, TSS_AT + 102, ports[i].map);
        machine_put16(&m, TSS_AT + 0x68, ports[i].bits);
        m.cpu->segments[X86_TR].limit = ports[i].limit;
        x86_get_registers(m.cpu, &before);
        machine_expect(&m, ports[i].name,
                       x86_port_allowed(m.cpu, (uint16_t)ports[i].port, ports[i].bytes), &before,
                       ports[i].allowed ? (struct outcome){NO_FAULT, 0}
                                        : (struct outcome){X86_GP, 0});
    }
    machine_close(&m);
}

/* ---- breakpoints -------------------------------------------------------------------------------------------------------------------------- */

#define BREAK(kind, length) ((kind) | (length) << 2) /* R/W and LEN */
static const struct {
    const char *name;
    uint32_t field, at;
    enum x86_break access;
    uint32_t address, bytes;
    bool met;
} breakpoints[] = {
    {"write", BREAK(1, 3), 0x1000, X86_BREAK_WRITE, 0x1000, 4, true},
    {"read of a write breakpoint", BREAK(1, 3), 0x1000, X86_BREAK_READ, 0x1000, 4, false},
    {"read", BREAK(3, 3), 0x1000, X86_BREAK_READ, 0x1000, 4, true},
    {"last byte", BREAK(1, 3), 0x1000, X86_BREAK_WRITE, 0x1003, 1, true},
    {"behind", BREAK(1, 3), 0x1000, X86_BREAK_WRITE, 0x1004, 1, false},
    {"into it from below", BREAK(1, 0), 0x1003, X86_BREAK_WRITE, 0x1000, 4, true},
    {"just below", BREAK(1, 0), 0x1004, X86_BREAK_WRITE, 0x1000, 4, false},
    {"addresses are aligned", BREAK(1, 1), 0x1001, X86_BREAK_WRITE, 0x1000, 1, true},
    {"port", BREAK(2, 0), 0x64, X86_BREAK_PORT, 0x64, 1, true},
    {"memory of a port breakpoint", BREAK(2, 0), 0x64, X86_BREAK_WRITE, 0x64, 1, false},
};

Test(x86_control, breakpoints_are_met_by_their_kind)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    for (uint32_t i = 0; i < COUNT(breakpoints); i++) {
        x86_set_debug(m.cpu, 2, breakpoints[i].at);
        x86_set_debug(m.cpu, 7, breakpoints[i].field << 24 | 1 << 4);
        m.cpu->breakpoints = 0;
        x86_break_on(m.cpu, breakpoints[i].access, breakpoints[i].address, breakpoints[i].bytes);
        cr_assert_eq(m.cpu->breakpoints, breakpoints[i].met ? 4 : 0, "%s", breakpoints[i].name);
        cr_assert_eq(x86_breaks_on_data(m.cpu), (breakpoints[i].field & 1) != 0);
    }
    machine_close(&m);
}

Test(x86_control, instructions_stop_before_breakpoints_and_after_steps)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    x86_set_debug(m.cpu, 0, CODE_AT);
    x86_set_debug(m.cpu, 7, 1);
    cr_assert(!x86_break_before(m.cpu));
    cr_assert_eq(m.cpu->fault.dr6, 1);
    x86_set_flags(m.cpu, X86_RF | X86_TF, X86_RF | X86_TF);
    cr_assert(x86_break_before(m.cpu), "RF lets it pass");
    cr_assert_eq(x86_flags(m.cpu) & X86_RF, 0, "once");
    m.cpu->eip++;
    x86_set_flags(m.cpu, 0, X86_TF);
    cr_assert(!x86_break_after(m.cpu), "TF counts as it was before the instruction");
    cr_assert_eq(m.cpu->fault.dr6, X86_DR6_BS);
    cr_assert_eq(m.cpu->eip_start, CODE_AT + 1);
    cr_assert(x86_break_before(m.cpu));
    cr_assert(x86_break_after(m.cpu));
    machine_close(&m);
}

Test(x86_control, a_load_of_ss_masks_the_next_breakpoint_on_intel_processors)
{
    for (uint32_t is_intel = 0; is_intel < 2; is_intel++) {
        static const uint8_t code[] = {0x16, 0x17, 0x90, 0xf4}; /* PUSH SS; POP SS; NOP; HLT */
        struct machine m;
        machine_open(&m, is_intel ? "intel/pentium3" : "amd/k8");
        machine_protect(&m, 0);
        machine_put(&m, CODE_AT, code, sizeof code);
        machine_vector(&m, X86_DB, 0x8e, CODE0, CODE_AT + 3);
        x86_set_debug(m.cpu, 0, CODE_AT + 2);
        x86_set_debug(m.cpu, 7, 1);
        cr_expect_eq(x86_run(m.cpu, 100000), X86_HALTED);
        cr_expect_eq(m.cpu->statistics.exceptions[X86_DB], !is_intel);
        machine_close(&m);
    }
}

Test(x86_control, debug_registers_have_two_names_without_de)
{
    struct machine m;
    uint64_t value;
    machine_open(&m, "intel/pentium3");
    cr_assert(x86_write_debug(m.cpu, 4, 0));
    cr_assert(x86_read_debug(m.cpu, 6, &value));
    cr_assert_eq(value, 0xffff0ff0);
    m.cpu->cr4 = X86_CR4_DE;
    cr_assert(!x86_read_debug(m.cpu, 5, &value));
    cr_assert_eq(m.cpu->fault.vector, X86_UD);
    machine_close(&m);
}

/* ---- machine-specific registers --------------------------------------------------------------------------------------------------------------- */

static const struct {
    uint32_t number;
    const char *model;
    enum { ABSENT, READ_ONLY, THERE } kind;
    uint64_t written, read;
} msrs[] = {
    {0x174, "intel/pentium3", THERE, 0x1234, 0x1234},
    {0x174, "intel/pentium-pro", ABSENT, 0, 0},
    {0x277, "intel/pentium3", THERE, 0x0007040600070405, 0x0007040600070405},
    {0x2ff, "intel/pentium3", THERE, 0xc06, 0xc06},
    {0x20f, "intel/pentium3", THERE, 0xf000000800, 0xf000000800},
    {0x210, "intel/pentium3", ABSENT, 0, 0},
    {0x26f, "intel/pentium3", THERE, 0x0505050505050505, 0x0505050505050505},
    {0xfe, "intel/pentium3", READ_ONLY, 0, 0x508},
    {0x2ff, "intel/pentium", ABSENT, 0, 0},
    {0xc0010010, "amd/k8", THERE, 5, 0},
    {0xc0010010, "intel/core2", ABSENT, 0, 0},
    {0xc0000080, "intel/haswell", ABSENT, 0, 0},
};

Test(x86_control, machine_specific_registers_are_the_model_s)
{
    for (uint32_t i = 0; i < COUNT(msrs); i++) {
        struct machine m;
        machine_open(&m, msrs[i].model);
        m.cpu->r[X86_ECX] = msrs[i].number;
        m.cpu->r[X86_EAX] = (uint32_t)msrs[i].written;
        m.cpu->r[X86_EDX] = (uint32_t)(msrs[i].written >> 32);
        cr_assert_eq(x86_wrmsr(m.cpu), msrs[i].kind == THERE, "%#x", msrs[i].number);
        cr_assert_eq(x86_rdmsr(m.cpu), msrs[i].kind != ABSENT, "%#x", msrs[i].number);
        uint64_t read = m.cpu->r[X86_EAX] | (uint64_t)m.cpu->r[X86_EDX] << 32;
        cr_assert(msrs[i].kind == ABSENT || read == msrs[i].read, "%#x", msrs[i].number);
        machine_close(&m);
    }
}

Test(x86_control, time_stamp_counts_cycles_from_what_is_written)
{
    struct machine m;
    machine_open(&m, "intel/pentium3");
    machine_protect(&m, 0);
    m.cpu->r[X86_ECX] = 0x10;
    m.cpu->r[X86_EAX] = 1000;
    m.cpu->r[X86_EDX] = 1;
    cr_assert(x86_wrmsr(m.cpu));
    x86_skip(m.cpu, x86_cycles(m.cpu) + 500);
    cr_assert(x86_rdtsc(m.cpu));
    cr_assert_eq(m.cpu->r[X86_EAX], 1500);
    cr_assert_eq(m.cpu->r[X86_EDX], 1);
    machine_protect(&m, 3);
    cr_assert(x86_rdtsc(m.cpu));
    cr_assert(!x86_rdmsr(m.cpu));
    m.cpu->cr4 = X86_CR4_TSD;
    cr_assert(!x86_rdtsc(m.cpu));
    machine_close(&m);
}

/* ---- models ------------------------------------------------------------------------------------------------------------------------------------- */

Test(x86_control, cpuid_names_the_processor)
{
    const struct x86_model *pentium3 = x86_model_find("intel/pentium3");
    struct x86_cpuid leaf = x86_model_cpuid(pentium3, (struct x86_cpuid_question){0});
    cr_assert_eq(leaf.eax, 2);
    cr_assert(memcmp(&leaf.ebx, "Genu", 4) == 0 && memcmp(&leaf.edx, "ineI", 4) == 0 &&
              memcmp(&leaf.ecx, "ntel", 4) == 0);
    leaf = x86_model_cpuid(pentium3, (struct x86_cpuid_question){.leaf = 1});
    cr_assert_eq(leaf.eax >> 8 & 15, 6);
    cr_assert(leaf.edx & X86_HAS_CMOV);
    leaf =
        x86_model_cpuid(x86_model_find("amd/zen"), (struct x86_cpuid_question){.leaf = 0x80000002});
    cr_assert(memcmp(&leaf.eax, "AMD ", 4) == 0);
    cr_assert_eq(x86_model_find("intel/8086"), NULL);
}

Test(x86_control, guests_miss_what_an_older_processor_lacks)
{
    static const struct {
        const char *shown, *target, *lacks;
    } rows[] = {
        {"intel/haswell", "intel/nehalem", "MOVBE"},
        {"intel/haswell", "intel/core2", "POPCNT"},
        {"intel/core2", "intel/haswell", NULL},
        {"intel/haswell/compatible", "intel/core2", NULL},
        {"amd/zen/compatible", "amd/k8", NULL},
        {"intel/haswell-v3", "intel/haswell-64", "AVX"},
        {"intel/icelake-v3", "intel/haswell-v3", "SHA"},
        {"intel/icelake-v3/compatible", "intel/nehalem-64", NULL},
        {"amd/zen-v3/compatible", "amd/k10-64", NULL},
        {"intel/pentium2", "intel/pentium-pro", "SYSENTER"},
        {"intel/pentium-pro", "intel/pentium", "PAE"},
    };
    for (uint32_t i = 0; i < COUNT(rows); i++) {
        const char *lacks =
            x86_model_lacks(x86_model_find(rows[i].shown), x86_model_find(rows[i].target));
        cr_assert(lacks == rows[i].lacks ||
                      (lacks != NULL && rows[i].lacks != NULL && strcmp(lacks, rows[i].lacks) == 0),
                  "%s to %s: %s", rows[i].shown, rows[i].target, lacks);
    }
    for (uint32_t i = 0; i < x86_model_count(); i++) {
        const struct x86_model *model = x86_model_at(i), *less = x86_model_compatible(model);
        cr_assert_eq(x86_model_find(model->name), model);
        cr_assert_eq(x86_model_lacks(less, model), NULL);
        cr_assert(strncmp(less->name, model->name, strlen(model->name)) == 0);
        cr_assert_eq(x86_model_compatible(less), less);
    }
}

/* ---- saved state --------------------------------------------------------------------------------------------------------------------------------- */

static bool are_equal(const struct x86_registers *a, const struct x86_registers *b)
{
    const struct x86_table_register *of_a[] = {&a->gdt, &a->idt}, *of_b[] = {&b->gdt, &b->idt};
    bool equal = memcmp(a, b, offsetof(struct x86_registers, gdt)) == 0 &&
                 memcmp(&a->cr0, &b->cr0, sizeof *a - offsetof(struct x86_registers, cr0)) == 0;
    for (uint32_t i = 0; i < 2; i++) { /* with bytes between that say nothing */
        equal = equal && of_a[i]->base == of_b[i]->base && of_a[i]->limit == of_b[i]->limit;
    }
    return equal;
}

Test(x86_control, saved_state_makes_an_equal_processor)
{
    struct machine a, b;
    struct x86_registers before, after;
    struct state_writer first, second;
    struct state_reader reader;
    machine_open(&a, "intel/core2");
    machine_open(&b, "intel/haswell");
    machine_protect(&a, 3);
    x86_skip(a.cpu, 123456);
    a.cpu->sysenter_eip = 0xc0001000;
    a.cpu->msr_mtrr_fixed[10] = 6;
    a.cpu->nmi_blocked = true;
    a.cpu->breakpoints = 4;
    x86_set_flags(a.cpu, X86_IF | X86_CF | X86_PF, X86_FLAGS_ALL);
    state_writer_init(&first);
    x86_save(a.cpu, &first);
    state_reader_init(&reader, first.bytes, first.length);
    cr_assert(x86_load(b.cpu, &reader));
    x86_get_registers(a.cpu, &before);
    x86_get_registers(b.cpu, &after);
    cr_assert(are_equal(&before, &after));
    cr_assert_eq(b.cpu->cpl, 3);
    cr_assert_eq(x86_cycles(b.cpu), 123456);

    /* Saved again it has the same bytes, but for the features. Cut anywhere it is refused. */
    state_writer_init(&second);
    x86_save(b.cpu, &second);
    cr_assert_eq(first.length, second.length);
    cr_assert(memcmp(first.bytes + 20, second.bytes + 20, first.length - 20) == 0);
    for (size_t length = 0; length < first.length; length += 13) {
        state_reader_init(&reader, first.bytes, length);
        cr_assert(!x86_load(b.cpu, &reader));
        cr_assert_eq(b.cpu->eip, 0xfff0);
    }
    state_reader_init(&reader, second.bytes, second.length);
    cr_assert(!x86_load(a.cpu, &reader), "Haswell's features are more than Core 2 has");
    state_writer_close(&first);
    state_writer_close(&second);
    machine_close(&a);
    machine_close(&b);
}
