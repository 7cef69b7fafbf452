/* cpu/x86/long/x86_syscall.c - SYSCALL, SYSRET, SWAPGS and RDTSCP.
 *
 * Intel's processors have the first two in 64-bit mode alone, AMD's in every mode. */
#include "cpu/x86/x86_descriptor.h"
#include "cpu/x86/x86_functions.h"
#include "cpu/x86/x86_system.h"

/* Returns whether SYSCALL and SYSRET may execute. Otherwise raises #UD. */
static bool is_enabled(struct x86 *cpu)
{
    bool has_it = x86_in_64_bit_mode(cpu) || cpu->model->maker == X86_AMD;
    return (has_it && (cpu->msr_efer & X86_EFER_SCE) != 0) || x86_fault(cpu, X86_UD);
}

/* Loads flat code and stack segments with these selectors, and continues at `eip`. */
static bool enter(struct x86 *cpu, uint32_t code, uint32_t stack, bool is_64, uint64_t eip)
{
    cpu->segments[X86_CS] =
        x86_segment_flat(code, X86_SEGMENT_CODE | (is_64 ? X86_SEGMENT_LONG : X86_SEGMENT_BIG));
    cpu->segments[X86_SS] = x86_segment_flat(stack, X86_SEGMENT_BIG);
    cpu->cpl = code & 3;
    cpu->eip = is_64 ? eip : (uint32_t)eip;
    /* The new flags say whether a single step follows, and not the old ones. */
    cpu->stepping = (cpu->eflags & X86_TF) != 0;
    x86_update_mode(cpu);
    x86_flags_loaded(cpu);
    return true;
}

bool x86_syscall(struct x86 *cpu, const struct x86_op *op)
{
    const uint64_t *msrs = cpu->msr_long;
    uint32_t code = msrs[X86_STAR] >> 32 & 0xfffc;
    (void)op;
    if (!is_enabled(cpu)) {
        return false;
    }
    if (cpu->tap != NULL && x86_tap_interrupts(cpu, X86_TAP_SYSCALL, cpu->eip_start)) {
        return true;
    }
    cpu->r[X86_ECX] = cpu->eip;
    if (!x86_in_long_mode(cpu)) {
        x86_set_flags(cpu, 0, X86_VM | X86_IF | X86_RF);
        return enter(cpu, code, code + 8, false, msrs[X86_STAR]);
    }
    cpu->r[X86_R11] = x86_flags(cpu) & ~X86_RF;
    x86_set_flags(cpu, 0, ((uint32_t)msrs[X86_FMASK] | X86_RF) & X86_FLAGS_ALL);
    return enter(cpu, code, code + 8, true, msrs[x86_in_64_bit_mode(cpu) ? X86_LSTAR : X86_CSTAR]);
}

bool x86_sysret(struct x86 *cpu, const struct x86_op *op)
{
    bool is_64 = (op->form & X86_FORM_QUAD) != 0;
    uint32_t first = (uint32_t)(cpu->msr_long[X86_STAR] >> 48) | 3;
    if (!is_enabled(cpu)) {
        return false;
    }
    bool is_astray =
        is_64 && !guest_is_canonical(cpu->r[X86_ECX]) && cpu->model->maker == X86_INTEL;
    if (cpu->cpl != 0 || (cpu->cr0 & X86_CR0_PE) == 0 || is_astray) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (x86_in_64_bit_mode(cpu)) {
        x86_set_flags(cpu, X86_R32(X86_R11) & ~(X86_RF | X86_VM), X86_FLAGS_ALL);
    } else {
        x86_set_flags(cpu, X86_IF, X86_IF);
    }
    return enter(cpu, is_64 ? first + 16 : first, first + 8, is_64, cpu->r[X86_ECX]);
}

bool x86_swapgs(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t base = cpu->msr_long[X86_KERNEL_GS_BASE];
    (void)op;
    if (cpu->cpl != 0) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    cpu->msr_long[X86_KERNEL_GS_BASE] = cpu->segments[X86_GS].base;
    cpu->r[X86_GS_BASE] = cpu->segments[X86_GS].base = base;
    return true;
}

static bool reaches_bases(struct x86 *cpu)
{
    return (x86_in_64_bit_mode(cpu) && (cpu->cr4 & X86_CR4_FSGSBASE) != 0) ||
           x86_fault(cpu, X86_UD);
}

bool x86_read_base(struct x86 *cpu, const struct x86_op *op)
{
    return reaches_bases(cpu) &&
           x86_put_rm(cpu, op, x86_operand_bytes(op), cpu->segments[x86_variant(op)].base);
}

bool x86_write_base(struct x86 *cpu, const struct x86_op *op)
{
    const uint32_t segment = x86_variant(op);
    const uint64_t base = x86_get(cpu, x86_rm(op), x86_operand_bytes(op));
    if (!reaches_bases(cpu)) {
        return false;
    }
    if (!guest_is_canonical(base)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    cpu->segments[segment].base = base;
    cpu->r[segment == X86_FS ? X86_FS_BASE : X86_GS_BASE] = base;
    return true;
}

bool x86_rdtscp(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return x86_rdtsc_with_number(cpu);
}
