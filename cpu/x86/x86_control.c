#include "cpu/x86/x86_descriptor.h"
#include "cpu/x86/x86_system.h"

#include "cpu/x86/x86_svm.h"
#include "sim/assert.h"

static bool has_descriptors(const struct x86 *cpu)
{
    return (cpu->cr0 & X86_CR0_PE) && !(cpu->eflags & X86_VM);
}

static bool in_ring_0(struct x86 *cpu)
{
    return cpu->cpl == 0 || x86_fault_code(cpu, X86_GP, 0);
}

static bool is_trusted(const struct x86 *cpu)
{
    return cpu->cpl <= (cpu->eflags >> 12 & 3);
}

/* ---- EFLAGS ---------------------------------------------------------------------------------------------------------------- */

/* Has an 8086 program a virtual interrupt flag in place of IF? SDM Vol. 3, "Class 2 - Maskable Hardware Interrupt Handling in Virtual-8086 Mode". */
static bool has_virtual_flag(const struct x86 *cpu)
{
    return (cpu->eflags & X86_VM) && !is_trusted(cpu) && (cpu->cr4 & X86_CR4_VME);
}

bool x86_pushf(struct x86 *cpu, bool wide, uint32_t *value)
{
    uint32_t flags = x86_flags(cpu) & ~(X86_VM | X86_RF);
    if ((cpu->eflags & X86_VM) && !is_trusted(cpu)) {
        if (wide || !has_virtual_flag(cpu)) {
            return x86_fault_code(cpu, X86_GP, 0);
        }
        flags = (flags & ~X86_IF) | X86_IOPL | (flags & X86_VIF ? X86_IF : 0);
    }
    *value = wide ? flags : flags & 0xffff;
    return true;
}

/* SDM Vol. 2, POPF, table "Effect of POPF/POPFD on the EFLAGS Register". */
bool x86_popf(struct x86 *cpu, bool wide, uint32_t value)
{
    uint32_t mask = wide ? X86_FLAGS_32 : X86_FLAGS_16;
    value &= ~X86_RF;
    if ((cpu->eflags & X86_VM) && !is_trusted(cpu)) {
        bool enable = (value & X86_IF) != 0;
        if (wide || !has_virtual_flag(cpu) || (value & X86_TF) ||
            (enable && (cpu->eflags & X86_VIP))) {
            return x86_fault_code(cpu, X86_GP, 0);
        }
        x86_set_flags(cpu, value | (enable ? X86_VIF : 0), mask | X86_VIF);
    } else {
        mask |= is_trusted(cpu) ? X86_IF : 0;
        mask |= cpu->cpl == 0 ? X86_IOPL : 0;
        x86_set_flags(cpu, value, mask);
    }
    cpu->attention = true;
    return true;
}

/* CLI and STI of those who may not touch IF: by VME in VM86 mode, by PVI in ring 3. SDM Vol. 2, CLI, table "Decision Table for CLI Results". */
static bool change_virtual_flag(struct x86 *cpu, bool enable)
{
    bool ring_3 = cpu->cpl == 3 && !(cpu->eflags & X86_VM) && (cpu->cr4 & X86_CR4_PVI);
    if (!(has_virtual_flag(cpu) || ring_3) || (enable && (cpu->eflags & X86_VIP))) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    x86_set_flags(cpu, enable ? X86_VIF : 0, X86_VIF);
    return true;
}

bool x86_cli(struct x86 *cpu)
{
    if (!is_trusted(cpu)) {
        return change_virtual_flag(cpu, false);
    }
    x86_set_flags(cpu, 0, X86_IF);
    return true;
}

bool x86_sti(struct x86 *cpu)
{
    if (!is_trusted(cpu)) {
        return change_virtual_flag(cpu, true);
    }
    cpu->shadow |= !(cpu->eflags & X86_IF);
    x86_set_flags(cpu, X86_IF, X86_IF);
    cpu->attention = true;
    return true;
}

/* ---- control registers ----------------------------------------------------------------------------------------------------- */

#define CR0_DEFINED                                                                                \
    (X86_CR0_PE | X86_CR0_MP | X86_CR0_EM | X86_CR0_TS | X86_CR0_ET | X86_CR0_NE | X86_CR0_WP |    \
     X86_CR0_AM | X86_CR0_NW | X86_CR0_CD | X86_CR0_PG)

#define CR4_SMEP      (1u << 20)
#define CR4_OF_PAGING (X86_CR4_PAE | X86_CR4_PSE | X86_CR4_PGE | CR4_SMEP | X86_CR4_SMAP)

/* CR4's bits come with the features that they switch on. */
static uint32_t cr4_defined(const struct x86 *cpu)
{
    static const struct {
        uint64_t feature;
        uint32_t bits;
    } bits[] = {
        {X86_HAS_VME, X86_CR4_VME | X86_CR4_PVI},
        {X86_HAS_TSC, X86_CR4_TSD},
        {X86_HAS_DE, X86_CR4_DE},
        {X86_HAS_PSE, X86_CR4_PSE},
        {X86_HAS_PAE, X86_CR4_PAE | X86_CR4_PCE},
        {X86_HAS_MCE, X86_CR4_MCE},
        {X86_HAS_PGE, X86_CR4_PGE},
        {X86_HAS_FXSR, X86_CR4_OSFXSR},
        {X86_HAS_SSE, X86_CR4_OSXMMEXCPT},
        {X86_HAS_XSAVE, X86_CR4_OSXSAVE},
        {X86_HAS_SVM, CR4_SMEP},
        {X86_HAS_SMAP, X86_CR4_SMAP},
        {X86_HAS_FSGSBASE, X86_CR4_FSGSBASE},
    };
    uint32_t defined = 0;
    for (uint32_t i = 0; i < sizeof bits / sizeof *bits; i++) {
        defined |= cpu->model->features & bits[i].feature ? bits[i].bits : 0;
    }
    return defined;
}

/* Takes over new values if the tables of PAE paging allow it. Long mode is active while it is enabled and paging is on. */
static bool set_paging(struct x86 *cpu, uint32_t cr0, uint64_t cr3, uint32_t cr4, uint64_t efer)
{
    bool is_long = (efer & X86_EFER_LME) && (cr0 & X86_CR0_PG);
    if (is_long ? !(cr4 & X86_CR4_PAE) : x86_in_64_bit_mode(cpu)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    efer = (efer & ~X86_EFER_LMA) | (is_long ? X86_EFER_LMA : 0);
    struct guest_paging_registers registers = {cr0, cr3, cr4, (uint32_t)efer};
    sim_time host_ns = 0;
    if (!guest_mmu_set_registers(cpu->memory, &registers, &host_ns)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    x86_charge_ns(cpu, host_ns);
    cpu->msr_efer = efer;
    cpu->cr0 = cr0;
    cpu->cr3 = cr3;
    cpu->cr4 = cr4;
    x86_update_mode(cpu);
    return true;
}

uint32_t x86_control_forced(const struct x86 *cpu, uint32_t number, uint32_t value)
{
    SIM_ASSERT(number == 0 || number == 4);
    if (number == 4) {
        return value & cr4_defined(cpu);
    }
    value = (value & CR0_DEFINED) | X86_CR0_ET;
    return value & X86_CR0_PE ? value : value & ~X86_CR0_PG;
}

static bool write_cr0(struct x86 *cpu, uint32_t value)
{
    value = (value & CR0_DEFINED) | X86_CR0_ET;
    bool paging_alone = (value & X86_CR0_PG) && !(value & X86_CR0_PE);
    bool write_through_alone = (value & X86_CR0_NW) && !(value & X86_CR0_CD);
    /* SDM Vol. 3, "Initializing IA-32e Mode": it begins in compatibility mode, without a TSS of 16 bits. KVM starts its guests with one. */
    bool begins_long = (value & ~cpu->cr0 & X86_CR0_PG) && (cpu->msr_efer & X86_EFER_LME);
    bool is_unfit = (cpu->segments[X86_CS].attributes & X86_SEGMENT_LONG) ||
                    (!(cpu->segments[X86_TR].attributes & X86_TYPE_32) && cpu->svm == NULL);
    if (paging_alone || write_through_alone || (begins_long && is_unfit)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    bool is_selected = ((value ^ cpu->cr0) & ~(X86_CR0_TS | X86_CR0_MP)) != 0;
    if (!svm_allows(cpu, SVM_WRITE_CR) || (is_selected && !svm_allows(cpu, SVM_SELECTIVE_CR0))) {
        return false;
    }
    if ((value ^ cpu->cr0) & (X86_CR0_PE | X86_CR0_PG | X86_CR0_WP)) {
        return set_paging(cpu, value, cpu->cr3, cpu->cr4, cpu->msr_efer);
    }
    cpu->cr0 = value;
    x86_update_mode(cpu);
    return true;
}

static bool write_cr4(struct x86 *cpu, uint32_t value)
{
    if (value & ~cr4_defined(cpu)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!svm_allows(cpu, SVM_WRITE_CR + 4)) {
        return false;
    }
    if ((value ^ cpu->cr4) & CR4_OF_PAGING) {
        return set_paging(cpu, cpu->cr0, cpu->cr3, value, cpu->msr_efer);
    }
    cpu->cr4 = value;
    x86_update_mode(cpu);
    return true;
}

static bool reaches_control(struct x86 *cpu, uint32_t number)
{
    return (number != 1 && number <= 4) || number == 8 ? in_ring_0(cpu) : x86_fault(cpu, X86_UD);
}

bool x86_read_control(struct x86 *cpu, uint32_t number, uint64_t *out)
{
    if (!reaches_control(cpu, number) || !svm_allows(cpu, SVM_READ_CR + number)) {
        return false;
    }
    if (number == 8 && cpu->nested != 0 && svm_read_priority(cpu, out)) {
        return true;
    }
    const uint64_t values[] = {cpu->cr0, 0, cpu->cr2, cpu->cr3, cpu->cr4, [8] = cpu->cr8};
    *out = number == 8 && cpu->platform != NULL ? cpu->platform->priority(cpu->bus_context)
                                                : values[number];
    return true;
}

bool x86_write_control(struct x86 *cpu, uint32_t number, uint64_t value)
{
    static const uint64_t most[] = {
        UINT32_MAX, 0, UINT64_MAX, (UINT64_C(1) << GUEST_ADDRESS_BITS) - 1, UINT32_MAX, [8] = 15};
    if (!reaches_control(cpu, number)) {
        return false;
    }
    if (value > most[number]) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    /* CR0 and CR4 have further checks, which come before their intercepts. */
    if (number != 0 && number != 4 && !svm_allows(cpu, SVM_WRITE_CR + number)) {
        return false;
    }
    switch (number) {
    case 0:
        return write_cr0(cpu, (uint32_t)value);
    case 2:
        cpu->cr2 = value;
        return true;
    case 3:
        return set_paging(cpu, cpu->cr0, value, cpu->cr4, cpu->msr_efer);
    case 4:
        return write_cr4(cpu, (uint32_t)value);
    default:
        if (cpu->nested != 0 && svm_write_priority(cpu, (uint8_t)value)) {
            return true;
        }
        if (cpu->platform != NULL) {
            cpu->platform->set_priority(cpu->bus_context, (uint8_t)value);
        } else {
            cpu->cr8 = (uint8_t)value;
        }
        return true;
    }
}

uint32_t x86_efer_bits(const struct x86 *cpu)
{
    return X86_EFER_SCE | (cpu->features & X86_HAS_64 ? X86_EFER_LME | X86_EFER_NXE : 0) |
           (cpu->svm != NULL ? X86_EFER_SVME : 0) |
           (cpu->features & X86_HAS_FAST_FXSAVE ? X86_EFER_FFXSR : 0);
}

bool x86_write_efer(struct x86 *cpu, uint64_t value)
{
    uint64_t ignored = cpu->features & X86_HAS_64 ? X86_EFER_LMA : 0;
    uint64_t changed = (value ^ cpu->msr_efer) & ~ignored;
    if ((changed & ~(uint64_t)x86_efer_bits(cpu)) ||
        ((value & X86_EFER_SVME) && svm_is_disabled(cpu)) ||
        ((changed & X86_EFER_LME) && (cpu->cr0 & X86_CR0_PG))) {
        return false;
    }
    if (changed & X86_EFER_NXE) {
        return set_paging(cpu, cpu->cr0, cpu->cr3, cpu->cr4, value);
    }
    cpu->msr_efer ^= changed;
    return true;
}

/* LMSW reaches PE, MP, EM and TS, and can set PE but not clear it. */
bool x86_lmsw(struct x86 *cpu, uint16_t value)
{
    uint32_t low = X86_CR0_MP | X86_CR0_EM | X86_CR0_TS;
    return in_ring_0(cpu) && write_cr0(cpu, (cpu->cr0 & ~low) | (value & (low | X86_CR0_PE)));
}

bool x86_clts(struct x86 *cpu)
{
    if (!in_ring_0(cpu) || !svm_allows(cpu, SVM_WRITE_CR)) {
        return false;
    }
    cpu->cr0 &= ~X86_CR0_TS;
    x86_update_mode(cpu);
    return true;
}

bool x86_invlpg(struct x86 *cpu, uint64_t linear)
{
    if (!in_ring_0(cpu) || !svm_allows(cpu, SVM_INVLPG)) {
        return false;
    }
    sim_time host_ns = 0;
    guest_mmu_invalidate(cpu->memory, linear, &host_ns);
    x86_charge_ns(cpu, host_ns);
    x86_update_mode(cpu);
    return true;
}

/* Caches hold nothing that memory does not. */
bool x86_wbinvd(struct x86 *cpu)
{
    return in_ring_0(cpu);
}

bool x86_halt(struct x86 *cpu)
{
    if (!in_ring_0(cpu) || !svm_allows(cpu, SVM_HLT)) {
        return false;
    }
    cpu->halted = true;
    cpu->attention = true;
    cpu->statistics.halts++;
    x86_charge(cpu, cpu->costs.halt_exit_cycles);
    return true;
}

bool x86_load_table(struct x86 *cpu, bool interrupts, struct x86_table_register value)
{
    if (!in_ring_0(cpu)) {
        return false;
    }
    *(interrupts ? &cpu->idt : &cpu->gdt) = value;
    return true;
}

/* ---- ports ----------------------------------------------------------------------------------------------------------------- */

/* SDM Vol. 1, "I/O Permission Bit Map": a bit for each port; the byte behind the last one is read, too, and has to be within the limit. */
static bool map_allows(struct x86 *cpu, uint16_t port, uint32_t bytes)
{
    const struct x86_segment *task = &cpu->segments[X86_TR];
    uint32_t map, low, high;
    uint32_t usable = X86_SEGMENT_PRESENT | X86_TYPE_32;
    if ((task->attributes & usable) != usable || task->limit < 103) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!x86_read32(cpu, task->base + 102, 2, false, &map)) {
        return false;
    }
    uint32_t offset = map + port / 8u;
    if (offset + 1 > task->limit) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!x86_read32(cpu, task->base + offset, 1, false, &low) ||
        !x86_read32(cpu, task->base + offset + 1, 1, false, &high)) {
        return false;
    }
    uint32_t denied = (low | high << 8) >> (port & 7) & ((1u << bytes) - 1);
    return denied == 0 || x86_fault_code(cpu, X86_GP, 0);
}

bool x86_port_allowed(struct x86 *cpu, uint16_t port, uint32_t bytes)
{
    bool asks_map = (cpu->eflags & X86_VM) || (has_descriptors(cpu) && !is_trusted(cpu));
    if (asks_map && !map_allows(cpu, port, bytes)) {
        return false;
    }
    if ((cpu->dr[7] & X86_DR7_ENABLED) && (cpu->cr4 & X86_CR4_DE)) {
        x86_break_on(cpu, X86_BREAK_PORT, port, bytes);
    }
    return true;
}
