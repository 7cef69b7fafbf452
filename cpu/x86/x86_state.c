/* cpu/x86/x86_state.c - a processor's state as a whole: after a reset, for loaders and tests, and as saved bytes. */
#include "cpu/x86/x86_system.h"

#include "cpu/x86/x86_svm.h"
#include "sim/assert.h"
#include "sim/planted.h"

#include <string.h>

#define STATE_TAG UINT32_C(0x58383653) /* "X86S" */
/* Version 2 is that of models with 64-bit mode. It adds the upper halves, and the registers that only they have.
 * Version 3 is that of models with XSAVE. It adds XCR0 and the upper halves of the YMM registers.
 * Version 4 is that of models with SVM. It adds the state of that, with the nested guest that runs.
 * Version 5 is that of "amd/epyc". It adds the TSC ratio and all of MXCSR. */
#define VERSION_32   1u
#define VERSION_64   2u
#define VERSION_AVX  3u
#define VERSION_SVM  4u
#define VERSION_EPYC 5u

#define EFLAGS_FIXED 2u /* bit 1 is always set */

/* ---- reset ------------------------------------------------------------------------------------------------------------------- */

/* SDM Vol. 3, table "IA-32 and Intel 64 Processor States Following Power-up, Reset, or INIT". */
static struct x86_registers reset_registers(const struct x86 *cpu)
{
    uint32_t data =
        X86_SEGMENT_PRESENT | X86_SEGMENT_MEMORY | X86_SEGMENT_WRITABLE | X86_SEGMENT_ACCESSED;
    struct x86_registers registers = {
        .eip = 0xfff0,
        .eflags = EFLAGS_FIXED,
        .gdt = {.limit = 0xffff},
        .idt = {.limit = 0xffff},
        .cr0 = X86_CR0_CD | X86_CR0_NW | X86_CR0_ET,
    };
    for (uint32_t i = X86_ES; i <= X86_GS; i++) {
        registers.segments[i] = (struct x86_segment){0, 0xffff, 0, (uint16_t)data};
    }
    registers.segments[X86_CS].selector = 0xf000;
    registers.segments[X86_CS].base = 0xffff0000;
    registers.segments[X86_LDTR] = (struct x86_segment){0, 0xffff, 0, X86_SEGMENT_PRESENT | 2};
    registers.segments[X86_TR] = (struct x86_segment){0, 0xffff, 0, X86_SEGMENT_PRESENT | 11};
    registers.general[X86_EDX] = cpu->model->signature;
    return registers;
}

static void reset_avx(struct x86 *cpu)
{
    cpu->xcr0 = X86_XCR0_X87;
    memset(cpu->ymm_upper, 0, sizeof cpu->ymm_upper);
}

void x86_reset(struct x86 *cpu)
{
    struct x86_registers registers = reset_registers(cpu);
    cpu->interrupt = cpu->nmi = cpu->second_nmi = cpu->nmi_blocked = false;
    cpu->shadow = cpu->stack_loaded = cpu->stepping = false;
    cpu->halted = cpu->shutdown = cpu->asked = false;
    cpu->breakpoints = 0;
    cpu->sysenter_cs = cpu->sysenter_esp = cpu->sysenter_eip = 0;
    cpu->msr_apic_base = 0xfee00100; /* the boot processor; no local APIC */
    cpu->msr_pat = UINT64_C(0x0007040600070406);
    cpu->msr_mtrr_default = 0;
    cpu->msr_misc_enable = 1; /* fast strings */
    memset(cpu->msr_mtrr_variable, 0, sizeof cpu->msr_mtrr_variable);
    memset(cpu->msr_mtrr_fixed, 0, sizeof cpu->msr_mtrr_fixed);
    cpu->tsc_offset = 0 - x86_cycles(cpu);
    cpu->tsc_ratio = X86_TSC_RATIO_ONE;
    x87_init(&cpu->x87);
    memset(cpu->msr_long, 0, sizeof cpu->msr_long);
    memset(cpu->xmm, 0, sizeof cpu->xmm);
    cpu->mxcsr = X86_MXCSR_RESET;
    reset_avx(cpu);
    cpu->cr8 = 0;
    svm_reset(cpu);
    x86_set_registers(cpu, &registers);
}

void x86_await_start_up(struct x86 *cpu)
{
    struct x86_registers registers = reset_registers(cpu);
    SIM_ASSERT(cpu->current == NULL);
    cpu->interrupt = cpu->nmi = cpu->second_nmi = cpu->nmi_blocked = false;
    cpu->shadow = cpu->stack_loaded = cpu->stepping = cpu->repeating = false;
    cpu->shutdown = false;
    cpu->halted = true;
    cpu->breakpoints = 0;

    svm_reset(cpu);
    x86_set_registers(cpu, &registers);
}

/* SDM Vol. 3, "MP Initialization Protocol Algorithm for MP Systems". */
void x86_start_up(struct x86 *cpu, uint32_t address)
{
    struct x86_registers registers = reset_registers(cpu);
    SIM_ASSERT(cpu->current == NULL);
    registers.segments[X86_CS].selector = (uint16_t)(address >> 4);
    registers.segments[X86_CS].base = address & 0xffff0;
    registers.eip = address & 0xf;
    cpu->halted = false;
    x86_set_registers(cpu, &registers);
}

/* ---- registers ------------------------------------------------------------------------------------------------------------- */

void x86_get_registers(const struct x86 *cpu, struct x86_registers *out)
{
    *out = (struct x86_registers){
        .eip = cpu->eip,
        .eflags = x86_flags(cpu),
        .efer = (uint32_t)cpu->msr_efer,
        .gdt = cpu->gdt,
        .idt = cpu->idt,
        .cr0 = cpu->cr0,
        .cr2 = cpu->cr2,
        .cr3 = cpu->cr3,
        .cr4 = cpu->cr4,
    };
    memcpy(out->general, cpu->r, sizeof out->general);
    memcpy(out->segments, cpu->segments, sizeof out->segments);
    memcpy(out->dr, cpu->dr, sizeof out->dr);
    if (cpu->nested != 0) {
        svm_show_host(cpu, out);
    }
}

/* The ring is SS's, whose descriptor always has it; CS may be conforming. */
static uint8_t ring_of(const struct x86_registers *registers)
{
    if (!(registers->cr0 & X86_CR0_PE)) {
        return 0;
    }
    return registers->eflags & X86_VM ? 3 : registers->segments[X86_SS].attributes >> 5 & 3;
}

/* False: there cannot be such paging, or not on this host; paging is off then. */
static bool set_registers(struct x86 *cpu, const struct x86_registers *registers)
{
    SIM_ASSERT(cpu->nested == 0);
    memcpy(cpu->r, registers->general, sizeof registers->general);
    memcpy(cpu->segments, registers->segments, sizeof cpu->segments);
    cpu->eip = cpu->eip_start = registers->eip;
    cpu->eflags = EFLAGS_FIXED;
    x86_set_flags(cpu, registers->eflags, X86_FLAGS_ALL);
    cpu->gdt = registers->gdt;
    cpu->idt = registers->idt;
    cpu->cr0 = x86_control_forced(cpu, 0, registers->cr0);
    cpu->cr2 = registers->cr2;
    cpu->cr3 = registers->cr3;
    cpu->cr4 = x86_control_forced(cpu, 4, registers->cr4);
    cpu->cpl = ring_of(registers);
    for (uint32_t i = 0; i < 8; i++) {
        if (i != 4 && i != 5) {
            x86_set_debug(cpu, i, registers->dr[i]);
        }
    }
    uint32_t efer = registers->efer & x86_efer_bits(cpu);
    bool is_long = (efer & X86_EFER_LME) && (cpu->cr0 & X86_CR0_PG);
    struct guest_paging_registers paging = {cpu->cr0, cpu->cr3, cpu->cr4,
                                            efer | (is_long ? X86_EFER_LMA : 0)};
    sim_time host_ns = 0;
    bool possible = (!is_long || ((cpu->cr4 & X86_CR4_PAE) && !(cpu->eflags & X86_VM))) &&
                    cpu->cr3 >> GUEST_ADDRESS_BITS == 0 &&
                    guest_mmu_set_registers(cpu->memory, &paging, &host_ns);
    if (!possible) {
        paging.cr0 = cpu->cr0 &= ~X86_CR0_PG;
        paging.cr3 = cpu->cr3 = (uint32_t)cpu->cr3;
        paging.efer = 0;
        bool off = guest_mmu_set_registers(cpu->memory, &paging, &host_ns);
        SIM_ASSERT(off);
    }
    cpu->msr_efer = paging.efer;
    x86_update_mode(cpu);
    if (!x86_in_64_bit_mode(cpu)) {
        cpu->eip = cpu->eip_start = (uint32_t)cpu->eip;
    }
    return possible;
}

void x86_set_registers(struct x86 *cpu, const struct x86_registers *registers)
{
    bool possible = set_registers(cpu, registers);
    (void)possible;
}

/* ---- saved state ------------------------------------------------------------------------------------------------------------- */

static void save_registers(const struct x86_registers *registers, struct state_writer *writer)
{
    for (uint32_t i = 0; i < 8; i++) {
        state_put_u32(writer, (uint32_t)registers->general[i]);
        state_put_u32(writer, (uint32_t)registers->dr[i]);
    }
    state_put_u32(writer, (uint32_t)registers->eip);
    state_put_u32(writer, registers->eflags);
    for (uint32_t i = 0; i < X86_SEGMENTS; i++) {
        const struct x86_segment *segment = &registers->segments[i];
        state_put_u32(writer, (uint32_t)segment->base);
        state_put_u32(writer, segment->limit);
        state_put_u16(writer, segment->selector);
        state_put_u16(writer, segment->attributes);
    }
    state_put_u32(writer, (uint32_t)registers->gdt.base);
    state_put_u16(writer, registers->gdt.limit);
    state_put_u32(writer, (uint32_t)registers->idt.base);
    state_put_u16(writer, registers->idt.limit);
    state_put_u32(writer, registers->cr0);
    state_put_u32(writer, (uint32_t)registers->cr2);
    state_put_u32(writer, (uint32_t)registers->cr3);
    state_put_u32(writer, registers->cr4);
}

static void load_registers(struct x86_registers *registers, struct state_reader *reader)
{
    for (uint32_t i = 0; i < 8; i++) {
        registers->general[i] = state_get_u32(reader);
        registers->dr[i] = state_get_u32(reader);
    }
    registers->eip = state_get_u32(reader);
    registers->eflags = state_get_u32(reader);
    for (uint32_t i = 0; i < X86_SEGMENTS; i++) {
        struct x86_segment *segment = &registers->segments[i];
        segment->base = state_get_u32(reader);
        segment->limit = state_get_u32(reader);
        segment->selector = state_get_u16(reader);
        segment->attributes = state_get_u16(reader);
    }
    registers->gdt.base = state_get_u32(reader);
    registers->gdt.limit = state_get_u16(reader);
    registers->idt.base = state_get_u32(reader);
    registers->idt.limit = state_get_u16(reader);
    registers->cr0 = state_get_u32(reader);
    registers->cr2 = state_get_u32(reader);
    registers->cr3 = state_get_u32(reader);
    registers->cr4 = state_get_u32(reader);
}

static void save_msrs(const struct x86 *cpu, struct state_writer *writer)
{
    state_put_u32(writer, (uint32_t)cpu->sysenter_cs);
    state_put_u32(writer, (uint32_t)cpu->sysenter_esp);
    state_put_u32(writer, (uint32_t)cpu->sysenter_eip);
    state_put_u64(writer, cpu->tsc_offset);
    state_put_u64(writer, cpu->msr_apic_base);
    state_put_u64(writer, cpu->msr_pat);
    state_put_u64(writer, cpu->msr_mtrr_default);
    for (uint32_t i = 0; i < X86_MTRR_VARIABLE; i++) {
        state_put_u64(writer, cpu->msr_mtrr_variable[i]);
    }
    for (uint32_t i = 0; i < X86_MTRR_FIXED; i++) {
        state_put_u64(writer, cpu->msr_mtrr_fixed[i]);
    }
    if (cpu->platform != NULL) {
        state_put_u64(writer, cpu->msr_misc_enable);
        state_put_u64(writer, cpu->msr_efer);
    }
}

static void load_msrs(struct x86 *cpu, struct x86_registers *registers, struct state_reader *reader)
{
    cpu->sysenter_cs = state_get_u32(reader);
    cpu->sysenter_esp = state_get_u32(reader);
    cpu->sysenter_eip = state_get_u32(reader);
    cpu->tsc_offset = state_get_u64(reader);
    cpu->msr_apic_base = state_get_u64(reader);
    cpu->msr_pat = state_get_u64(reader);
    cpu->msr_mtrr_default = state_get_u64(reader);
    for (uint32_t i = 0; i < X86_MTRR_VARIABLE; i++) {
        cpu->msr_mtrr_variable[i] = state_get_u64(reader);
    }
    for (uint32_t i = 0; i < X86_MTRR_FIXED; i++) {
        cpu->msr_mtrr_fixed[i] = state_get_u64(reader);
    }
    if (cpu->platform != NULL) {
        cpu->msr_misc_enable = state_get_u64(reader);
        registers->efer = (uint32_t)state_get_u64(reader);
    }
}

/* The registers whose lower halves version 1 has. */
#define WIDENED (8 + 8 + X86_SEGMENTS + 5)
static void list_widened(struct x86_registers *r, uint64_t *out[WIDENED])
{
    uint64_t *const single[] = {&r->eip, &r->gdt.base, &r->idt.base, &r->cr2, &r->cr3};
    for (uint32_t i = 0; i < 8; i++) {
        out[i] = &r->general[i];
        out[8 + i] = &r->dr[i];
        out[16 + i] = &r->segments[i].base;
    }
    memcpy(out + 16 + X86_SEGMENTS, single, sizeof single);
}

static void save_64(const struct x86 *cpu, struct x86_registers *registers,
                    struct state_writer *writer)
{
    uint64_t *widened[WIDENED];
    const uint64_t others[] = {cpu->features,        cpu->sysenter_esp,    cpu->sysenter_eip,
                               cpu->msr_misc_enable, cpu->x87.code_offset, cpu->x87.data_offset};
    list_widened(registers, widened);
    for (uint32_t i = 0; i < sizeof others / sizeof *others; i++) {
        state_put_u64(writer, others[i]);
    }
    for (uint32_t i = 0; i < WIDENED; i++) {
        state_put_u32(writer, (uint32_t)(*widened[i] >> 32));
    }
    for (uint32_t i = X86_R8; i < X86_REGISTERS; i++) {
        state_put_u64(writer, registers->general[i]);
    }
    for (uint32_t i = 0; i < X86_LONG_MSRS; i++) {
        state_put_u64(writer, cpu->msr_long[i]);
    }
    for (uint32_t i = 0; i < 2 * X86_REGISTERS; i++) {
        state_put_u64(writer, cpu->xmm[i / 2].halves[i % 2]);
    }
    state_put_u32(writer, registers->efer);
    state_put_u16(writer, (uint16_t)cpu->mxcsr);
    state_put_u8(writer, cpu->cr8);
}

/* Returns the features that the guest was shown. */
static uint64_t load_64(struct x86 *cpu, struct x86_registers *registers,
                        struct state_reader *reader)
{
    uint64_t *widened[WIDENED], features;
    uint64_t *const others[] = {&features,
                                &cpu->sysenter_esp,
                                &cpu->sysenter_eip,
                                &cpu->msr_misc_enable,
                                &cpu->x87.code_offset,
                                &cpu->x87.data_offset};
    list_widened(registers, widened);
    for (uint32_t i = 0; i < sizeof others / sizeof *others; i++) {
        *others[i] = state_get_u64(reader);
    }
    for (uint32_t i = 0; i < WIDENED; i++) {
        *widened[i] |= (uint64_t)state_get_u32(reader) << 32;
    }
    for (uint32_t i = X86_R8; i < X86_REGISTERS; i++) {
        registers->general[i] = state_get_u64(reader);
    }
    for (uint32_t i = 0; i < X86_LONG_MSRS; i++) {
        cpu->msr_long[i] = state_get_u64(reader);
    }
    for (uint32_t i = 0; i < 2 * X86_REGISTERS; i++) {
        cpu->xmm[i / 2].halves[i % 2] = state_get_u64(reader);
    }
    registers->efer = state_get_u32(reader);
    cpu->mxcsr = state_get_u16(reader);
    cpu->cr8 = state_get_u8(reader) & 15;
    return features | X86_HAS_64;
}

static void save_avx(const struct x86 *cpu, struct state_writer *writer)
{
    state_put_u32(writer, cpu->xcr0);
    for (uint32_t i = 0; i < 2 * X86_REGISTERS; i++) {
        state_put_u64(writer, cpu->ymm_upper[i / 2].halves[i % 2]);
    }
}

static bool load_avx(struct x86 *cpu, struct state_reader *reader)
{
    cpu->xcr0 = state_get_u32(reader);
    for (uint32_t i = 0; i < 2 * X86_REGISTERS; i++) {
        cpu->ymm_upper[i / 2].halves[i % 2] = state_get_u64(reader);
    }
    return x86_is_xcr0(cpu->xcr0);
}

static void save_epyc(const struct x86 *cpu, struct state_writer *writer)
{
    state_put_u64(writer, cpu->tsc_ratio);
    state_put_u32(writer, cpu->mxcsr);
}

static bool load_epyc(struct x86 *cpu, struct state_reader *reader)
{
    cpu->tsc_ratio = state_get_u64(reader);
    cpu->mxcsr = state_get_u32(reader);
    return cpu->tsc_ratio <= X86_TSC_RATIO_MAX && (cpu->mxcsr & ~x86_mxcsr_bits(cpu)) == 0;
}

/* Pins, and what stands between two instructions. */
#define CONDITIONS 8u
#define SECOND_NMI (1u << (CONDITIONS + 4)) /* above the four breakpoints */
static uint32_t save_conditions(const struct x86 *cpu)
{
    const bool conditions[CONDITIONS] = {cpu->interrupt, cpu->nmi,         cpu->nmi_blocked,
                                         cpu->shadow,    cpu->halted,      cpu->shutdown,
                                         cpu->stepping,  cpu->stack_loaded};
    uint32_t bits = cpu->breakpoints << CONDITIONS | (cpu->second_nmi ? SECOND_NMI : 0);
    for (uint32_t i = 0; i < CONDITIONS; i++) {
        bits |= (uint32_t)conditions[i] << i;
    }
    return bits;
}

static void load_conditions(struct x86 *cpu, uint32_t bits)
{
    bool *const conditions[CONDITIONS] = {&cpu->interrupt, &cpu->nmi,         &cpu->nmi_blocked,
                                          &cpu->shadow,    &cpu->halted,      &cpu->shutdown,
                                          &cpu->stepping,  &cpu->stack_loaded};
    for (uint32_t i = 0; i < CONDITIONS; i++) {
        *conditions[i] = (bits >> i & 1) != 0;
    }
    cpu->breakpoints = bits >> CONDITIONS & 15;
    cpu->second_nmi = (bits & SECOND_NMI) != 0;
}

/* Returns the oldest version that has room for all the state of a processor. */
static uint32_t version_for(const struct x86 *cpu)
{
    static const uint64_t added[] = {[VERSION_64] = X86_HAS_64,
                                     [VERSION_AVX] = X86_HAS_XSAVE,
                                     [VERSION_SVM] = X86_HAS_SVM,
                                     [VERSION_EPYC] = X86_EPYC_FEATURES};
    uint32_t version = VERSION_EPYC;
    while (version > VERSION_32 && (cpu->features & added[version]) == 0) {
        version--;
    }
    return version;
}

void x86_save(const struct x86 *cpu, struct state_writer *writer)
{
    struct x86_registers registers;
    x86_get_registers(cpu, &registers);
    uint32_t version = version_for(cpu);
    size_t section = state_begin_section(writer, STATE_TAG, version);
    state_put_u32(writer, (uint32_t)cpu->features);
    state_put_u64(writer, SIM_PLANTED(cycles_go_back) ? x86_cycles(cpu) & ~UINT64_C(1023)
                                                      : x86_cycles(cpu));
    state_put_u32(writer, save_conditions(cpu));
    save_registers(&registers, writer);
    save_msrs(cpu, writer);
    x87_save(&cpu->x87, writer);
    if (version >= VERSION_64) {
        save_64(cpu, &registers, writer);
    }
    if (version >= VERSION_AVX) {
        save_avx(cpu, writer);
    }
    if (version >= VERSION_EPYC) {
        save_epyc(cpu, writer);
    }
    if (version >= VERSION_SVM) {
        svm_save(cpu, writer);
    }
    state_end_section(writer, section);
}

static bool has_version(struct state_reader reader, uint32_t version)
{
    return !state_get_section(&reader, STATE_TAG, version).failed;
}

bool x86_load(struct x86 *cpu, struct state_reader *reader)
{
    struct x86_registers registers = {0};
    uint32_t version = VERSION_EPYC;
    while (version > VERSION_32 && !has_version(*reader, version)) {
        version--;
    }
    struct state_reader section = state_get_section(reader, STATE_TAG, version);
    uint64_t features = state_get_u32(&section);
    uint64_t cycles = state_get_u64(&section);
    uint32_t conditions = state_get_u32(&section);
    load_registers(&registers, &section);
    load_msrs(cpu, &registers, &section);
    bool loaded = x87_load(&cpu->x87, &section);
    features |= version >= VERSION_64 ? load_64(cpu, &registers, &section) : 0;
    reset_avx(cpu);
    loaded = loaded && (version < VERSION_AVX || load_avx(cpu, &section));
    cpu->tsc_ratio = X86_TSC_RATIO_ONE;
    loaded = loaded && (version < VERSION_EPYC || load_epyc(cpu, &section));
    features |= version >= VERSION_SVM ? X86_HAS_SVM : 0;
    loaded = loaded && state_reader_ok(&section) && (features & ~cpu->features) == 0;
    if (loaded) {
        svm_reset(cpu);
        load_conditions(cpu, conditions);
        loaded = set_registers(cpu, &registers) &&
                 (version < VERSION_SVM || svm_load(cpu, &section)) && state_reader_done(&section);
    }
    if (loaded) {
        x86_set_cycles(cpu, cycles);
    } else {
        x86_reset(cpu);
    }
    return loaded;
}
