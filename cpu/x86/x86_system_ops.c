/* cpu/x86/x86_system_ops.c - operands of what cpu/x86/x86_system.h carries out: ports, descriptor tables, control registers. */
#include "cpu/x86/x86_channel.h"
#include "cpu/x86/x86_functions.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_system.h"

/* ---- ports ------------------------------------------------------------------------------------------------------------------------ */

uint32_t x86_port_read(struct x86 *cpu, uint16_t port, uint32_t bytes)
{
    cpu->statistics.port_accesses++;
    x86_charge(cpu, cpu->costs.port_exit_cycles);
    return cpu->bus->port_read(cpu->bus_context, port, bytes);
}

void x86_port_write(struct x86 *cpu, uint16_t port, uint32_t bytes, uint32_t value)
{
    cpu->statistics.port_accesses++;
    x86_charge(cpu, cpu->costs.port_exit_cycles);
    cpu->bus->port_write(cpu->bus_context, port, bytes, value);
}

static bool in(struct x86 *cpu, const struct x86_op *op, uint16_t port)
{
    uint32_t bytes = x86_port_bytes(op);
    if (!x86_port_allowed(cpu, port, bytes) || !svm_allows_port(cpu, op, port, SVM_PORT_IN)) {
        return false;
    }
    x86_put(cpu, X86_EAX, bytes, x86_port_read(cpu, port, bytes));
    return true;
}

static bool out(struct x86 *cpu, const struct x86_op *op, uint16_t port)
{
    uint32_t bytes = x86_port_bytes(op);
    if (!x86_port_allowed(cpu, port, bytes) || !svm_allows_port(cpu, op, port, SVM_PORT_OUT)) {
        return false;
    }
    x86_port_write(cpu, port, bytes, (uint32_t)x86_get(cpu, X86_EAX, bytes));
    return true;
}

bool x86_in_imm(struct x86 *cpu, const struct x86_op *op)
{
    return in(cpu, op, (uint8_t)op->immediate);
}

bool x86_out_imm(struct x86 *cpu, const struct x86_op *op)
{
    return out(cpu, op, (uint8_t)op->immediate);
}

bool x86_in_dx(struct x86 *cpu, const struct x86_op *op)
{
    return in(cpu, op, (uint16_t)cpu->r[X86_EDX]);
}

bool x86_out_dx(struct x86 *cpu, const struct x86_op *op)
{
    return out(cpu, op, (uint16_t)cpu->r[X86_EDX]);
}

/* ---- without operands --------------------------------------------------------------------------------------------------------------- */

#define WITHOUT_OPERANDS(name, call)                                                               \
    bool name(struct x86 *cpu, const struct x86_op *op)                                            \
    {                                                                                              \
        (void)op;                                                                                  \
        return call(cpu);                                                                          \
    }
WITHOUT_OPERANDS(x86_cli_op, x86_cli)
WITHOUT_OPERANDS(x86_clts_op, x86_clts)
WITHOUT_OPERANDS(x86_rdmsr_op, x86_rdmsr)
WITHOUT_OPERANDS(x86_wrmsr_op, x86_wrmsr)
WITHOUT_OPERANDS(x86_rdtsc_op, x86_rdtsc)
WITHOUT_OPERANDS(x86_rdpmc_op, x86_rdpmc)
WITHOUT_OPERANDS(x86_sysenter_op, x86_sysenter)

/* The variant is 1 for WBINVD. */
bool x86_invd(struct x86 *cpu, const struct x86_op *op)
{
    return x86_wbinvd(cpu) && svm_allows(cpu, x86_variant(op) != 0 ? SVM_WBINVD : SVM_INVD);
}

bool x86_sysexit_op(struct x86 *cpu, const struct x86_op *op)
{
    return x86_sysexit(cpu, (op->form & X86_FORM_QUAD) != 0);
}

bool x86_cpuid_op(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    if (!svm_allows(cpu, SVM_CPUID)) {
        return false;
    }
    x86_cpuid(cpu);
    return true;
}

/* After these an interrupt may come that could not before, or the processor stops. */
bool x86_sti_op(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    cpu->attention = true;
    return x86_sti(cpu);
}

bool x86_hlt(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    cpu->attention = true;
    return x86_halt(cpu);
}

/* ---- with a platform ---- */

bool x86_pause(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    uint64_t now = x86_cycles(cpu);
    if (!svm_allows_pause(cpu)) {
        return false;
    }
    if (now < cpu->limit && cpu->platform != NULL && cpu->platform->is_awaited(cpu->bus_context)) {
        x86_charge(cpu, cpu->limit - now);
        cpu->attention = true;
    }
    return true;
}

static uint64_t pair(const struct x86 *cpu, enum x86_register high, enum x86_register low)
{
    return cpu->r[high] << 32 | X86_R32(low);
}

/* VMCALL and VMMCALL, with the registers that Hyper-V's hypercalls have. */
bool x86_vmcall(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    bool is_64 = x86_in_64_bit_mode(cpu);
    const struct x86_hypercall call =
        is_64 ? (struct x86_hypercall){cpu->r[X86_ECX], cpu->r[X86_EDX], cpu->r[X86_R8]}
              : (struct x86_hypercall){.control = pair(cpu, X86_EDX, X86_EAX),
                                       .input = pair(cpu, X86_EBX, X86_ECX),
                                       .output = pair(cpu, X86_EDI, X86_ESI)};
    if ((cpu->cpl != 0 && !x86_is_channel_call(&call)) || (cpu->mode & X86_MODE_PROTECTED) == 0 ||
        cpu->nested != 0 || cpu->platform == NULL) {
        return x86_fault(cpu, X86_UD);
    }
    cpu->statistics.hypercalls++;
    x86_charge(cpu, cpu->costs.port_exit_cycles);
    uint64_t result = cpu->platform->hypercall(cpu->bus_context, &call);
    cpu->r[X86_EAX] = is_64 ? result : (uint32_t)result;
    cpu->r[X86_EDX] = is_64 ? cpu->r[X86_EDX] : result >> 32;
    return true;
}

/* ---- control and debug registers: ModRM.mod is ignored -------------------------------------------------------------------------------- */

/* Whatever prefixes say, registers and the bases of tables have the size of the mode. */
static uint32_t native_bytes(const struct x86 *cpu)
{
    return x86_in_64_bit_mode(cpu) ? 8 : 4;
}

static bool put_native(struct x86 *cpu, const struct x86_op *op, uint64_t value)
{
    x86_put(cpu, op->b, native_bytes(cpu), value);
    return true;
}

bool x86_set_ac(struct x86 *cpu, const struct x86_op *op)
{
    if (cpu->cpl != 0) {
        return x86_fault(cpu, X86_UD);
    }
    x86_set_flags(cpu, x86_variant(op) != 0 ? X86_AC : 0, X86_AC);
    return true;
}

bool x86_mov_r_cr(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    return x86_read_control(cpu, op->a, &value) && put_native(cpu, op, value);
}

bool x86_mov_cr_r(struct x86 *cpu, const struct x86_op *op)
{
    return x86_write_control(cpu, op->a, x86_get(cpu, op->b, native_bytes(cpu)));
}

bool x86_mov_r_dr(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    return x86_read_debug(cpu, op->a, &value) && put_native(cpu, op, value);
}

bool x86_mov_dr_r(struct x86 *cpu, const struct x86_op *op)
{
    return x86_write_debug(cpu, op->a, x86_get(cpu, op->b, native_bytes(cpu)));
}

/* CR0's lower half; a register gets as much as the operand size says. */
bool x86_smsw(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = (op->form & X86_FORM_MEMORY) != 0 ? 2 : x86_operand_bytes(op);
    return svm_allows(cpu, SVM_READ_CR) && x86_put_rm(cpu, op, bytes, cpu->cr0);
}

static bool is_supervisor(struct x86 *cpu)
{
    return cpu->cpl == 0 || x86_fault_code(cpu, X86_GP, 0);
}

bool x86_lmsw_op(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    return is_supervisor(cpu) && svm_allows(cpu, SVM_WRITE_CR) &&
           svm_allows(cpu, SVM_SELECTIVE_CR0) && x86_get_rm(cpu, op, 2, &value) &&
           x86_lmsw(cpu, (uint16_t)value);
}

bool x86_invlpg_op(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t segment = op->scale >> X86_SEGMENT_SHIFT;
    return x86_invlpg(cpu, x86_linear(cpu, segment, x86_offset(cpu, op)));
}

/* ---- descriptor tables: a limit of 16 bits, then a base of 32 or 64 ---------------------------------------------------------------------------- */

static bool store_table(struct x86 *cpu, const struct x86_op *op, struct x86_table_register table)
{
    bool user = cpu->cpl == 3;
    return x86_address(cpu, op, 2 + native_bytes(cpu), GUEST_WRITE) &&
           x86_probe(cpu, cpu->linear, 2 + native_bytes(cpu), GUEST_WRITE, user) &&
           x86_write(cpu, cpu->linear, 2, user, table.limit) &&
           x86_write(cpu, cpu->linear + 2, native_bytes(cpu), user, table.base);
}

static bool load_table(struct x86 *cpu, const struct x86_op *op, bool interrupts)
{
    uint64_t limit, base;
    if (!is_supervisor(cpu) || !svm_allows(cpu, interrupts ? SVM_LIDT : SVM_LGDT) ||
        !x86_address(cpu, op, 2 + native_bytes(cpu), GUEST_READ) ||
        !x86_read(cpu, cpu->linear, 2, false, &limit) ||
        !x86_read(cpu, cpu->linear + 2, native_bytes(cpu), false, &base)) {
        return false;
    }
    if (!guest_is_canonical(base)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if ((op->form & X86_FORM_WIDE) == 0 && !x86_in_64_bit_mode(cpu)) {
        base &= 0xffffff;
    }
    return x86_load_table(cpu, interrupts, (struct x86_table_register){base, (uint16_t)limit});
}

bool x86_sgdt(struct x86 *cpu, const struct x86_op *op)
{
    return svm_allows(cpu, SVM_SGDT) && store_table(cpu, op, cpu->gdt);
}

bool x86_sidt(struct x86 *cpu, const struct x86_op *op)
{
    return svm_allows(cpu, SVM_SIDT) && store_table(cpu, op, cpu->idt);
}

bool x86_lgdt(struct x86 *cpu, const struct x86_op *op)
{
    return load_table(cpu, op, false);
}

bool x86_lidt(struct x86 *cpu, const struct x86_op *op)
{
    return load_table(cpu, op, true);
}

/* ---- selectors: protected mode alone ------------------------------------------------------------------------------------------------------- */

static bool is_protected(struct x86 *cpu)
{
    return (cpu->mode & X86_MODE_PROTECTED) != 0 || x86_fault(cpu, X86_UD);
}

static bool store_selector(struct x86 *cpu, const struct x86_op *op,
                           enum x86_segment_register segment)
{
    uint32_t bytes = (op->form & X86_FORM_MEMORY) != 0 ? 2 : x86_operand_bytes(op);
    return is_protected(cpu) && svm_allows(cpu, segment == X86_TR ? SVM_STR : SVM_SLDT) &&
           x86_put_rm(cpu, op, bytes, cpu->segments[segment].selector);
}

bool x86_sldt(struct x86 *cpu, const struct x86_op *op)
{
    return store_selector(cpu, op, X86_LDTR);
}

bool x86_str(struct x86 *cpu, const struct x86_op *op)
{
    return store_selector(cpu, op, X86_TR);
}

bool x86_lldt_op(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t selector;
    return is_protected(cpu) && is_supervisor(cpu) && svm_allows(cpu, SVM_LLDT) &&
           x86_get_rm(cpu, op, 2, &selector) && x86_lldt(cpu, (uint16_t)selector);
}

bool x86_ltr_op(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t selector;
    return is_protected(cpu) && is_supervisor(cpu) && svm_allows(cpu, SVM_LTR) &&
           x86_get_rm(cpu, op, 2, &selector) && x86_ltr(cpu, (uint16_t)selector);
}

static bool query(struct x86 *cpu, const struct x86_op *op, enum x86_query kind, bool *found,
                  uint32_t *out)
{
    uint64_t selector;
    if (!is_protected(cpu) || !x86_get_rm(cpu, op, 2, &selector) ||
        !x86_query_selector(cpu, kind, (uint16_t)selector, found, out)) {
        return false;
    }
    x86_set_flags(cpu, *found ? X86_ZF : 0, X86_ZF);
    return true;
}

static bool query_into(struct x86 *cpu, const struct x86_op *op, enum x86_query kind)
{
    bool found;
    uint32_t value = 0;
    if (!query(cpu, op, kind, &found, &value)) {
        return false;
    }
    if (found) {
        x86_put(cpu, x86_reg(op), x86_operand_bytes(op), value);
    }
    return true;
}

bool x86_verr(struct x86 *cpu, const struct x86_op *op)
{
    bool found;
    uint32_t unused;
    return query(cpu, op, X86_VERR, &found, &unused);
}

bool x86_verw(struct x86 *cpu, const struct x86_op *op)
{
    bool found;
    uint32_t unused;
    return query(cpu, op, X86_VERW, &found, &unused);
}

bool x86_lar(struct x86 *cpu, const struct x86_op *op)
{
    return query_into(cpu, op, X86_LAR);
}

bool x86_lsl(struct x86 *cpu, const struct x86_op *op)
{
    return query_into(cpu, op, X86_LSL);
}

/* The destination's RPL becomes at least the source's. */
bool x86_arpl(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t selector, ring = x86_get(cpu, x86_reg(op), 2) & 3;
    if (!is_protected(cpu) || !x86_get_rm(cpu, op, 2, &selector)) {
        return false;
    }
    bool lower = (selector & 3) < ring;
    if (lower && !x86_put_rm(cpu, op, 2, (selector & ~3u) | ring)) {
        return false;
    }
    x86_set_flags(cpu, lower ? X86_ZF : 0, X86_ZF);
    return true;
}
