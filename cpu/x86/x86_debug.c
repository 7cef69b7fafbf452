#include "cpu/x86/x86_system.h"

#include "cpu/x86/x86_svm.h"
#include "sim/assert.h"

#define DR6_WRITABLE 0x0000e00fu
#define DR6_FIXED    0xffff0ff0u
#define DR7_WRITABLE 0xffff23ffu
#define DR7_FIXED    0x00000400u

static bool fault_debug(struct x86 *cpu, uint32_t dr6)
{
    bool delivered = x86_fault(cpu, X86_DB);
    cpu->fault.dr6 = dr6;
    return delivered;
}

/* ---- breakpoints ------------------------------------------------------------------------------------------------------------- */

/* The breakpoints of this kind that one of the bytes meets, as DR6 has them. SDM Vol. 3, "Breakpoint Field Recognition". */
static uint32_t met(const struct x86 *cpu, enum x86_break kind, uint64_t address, uint32_t bytes)
{
    /* Kinds that each R/W field asks for: execution, writes, ports, reads and writes. */
    static const uint32_t wanted[] = {1u << X86_BREAK_EXECUTE, 1u << X86_BREAK_WRITE,
                                      1u << X86_BREAK_PORT,
                                      1u << X86_BREAK_WRITE | 1u << X86_BREAK_READ};
    static const uint32_t lengths[] = {1, 2, 8, 4};
    uint32_t hits = 0;
    for (uint32_t i = 0; i < 4; i++) {
        bool enabled = (cpu->dr[7] >> 2 * i & 3) != 0;
        uint32_t field = (uint32_t)cpu->dr[7] >> (16 + 4 * i);
        uint64_t length = lengths[field >> 2 & 3];
        uint64_t first = cpu->dr[i] & ~(length - 1);
        bool overlap = address - first < length || first - address < bytes;
        if (enabled && overlap && (wanted[field & 3] >> kind & 1)) {
            hits |= 1u << i;
        }
    }
    return cpu->holds_events ? 0 : hits;
}

void x86_break_on(struct x86 *cpu, enum x86_break kind, uint64_t address, uint32_t bytes)
{
    cpu->breakpoints |= met(cpu, kind, address, bytes);
}

bool x86_breaks_on_data(const struct x86 *cpu)
{
    for (uint32_t i = 0; i < 4; i++) {
        if ((cpu->dr[7] >> 2 * i & 3) && (cpu->dr[7] >> (16 + 4 * i) & 1)) {
            return true;
        }
    }
    return false;
}

bool x86_break_before(struct x86 *cpu)
{
    uint32_t hits = 0;
    /* SDM Vol. 3, "Masking Exceptions and Interrupts When Switching Stacks". AMD's do not wait. */
    bool is_masked = cpu->shadow && cpu->stack_loaded && cpu->model->maker == X86_INTEL;
    if ((cpu->dr[7] & X86_DR7_ENABLED) && !(cpu->eflags & X86_RF) && !is_masked) {
        hits = met(cpu, X86_BREAK_EXECUTE, x86_linear(cpu, X86_CS, cpu->eip), 1);
    }
    if (hits != 0) {
        cpu->eip_start = cpu->eip;
        return fault_debug(cpu, hits);
    }
    cpu->stepping = (cpu->eflags & X86_TF) != 0;
    x86_set_flags(cpu, 0, X86_RF);
    return true;
}

bool x86_break_after(struct x86 *cpu)
{
    bool waits = cpu->shadow && cpu->stack_loaded;
    if (waits || !(cpu->stepping || cpu->breakpoints)) {
        return true;
    }
    uint32_t dr6 = cpu->breakpoints | (cpu->stepping ? X86_DR6_BS : 0);
    cpu->breakpoints = 0;
    cpu->stepping = false;
    cpu->eip_start = cpu->eip;
    return fault_debug(cpu, dr6);
}

/* ---- registers --------------------------------------------------------------------------------------------------------------- */

/* DR4 and DR5 are other names of DR6 and DR7, unless CR4.DE takes them away. GD guards all of them. */
static bool find_register(struct x86 *cpu, uint32_t number, uint32_t *found)
{
    *found = number;
    if (number >= 8) {
        return x86_fault(cpu, X86_UD);
    }
    if (number == 4 || number == 5) {
        if (cpu->cr4 & X86_CR4_DE) {
            return x86_fault(cpu, X86_UD);
        }
        *found = number + 2;
    }
    if (cpu->cpl != 0) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    return !(cpu->dr[7] & X86_DR7_GD) || fault_debug(cpu, X86_DR6_BD);
}

bool x86_read_debug(struct x86 *cpu, uint32_t number, uint64_t *out)
{
    uint32_t found;
    if (!find_register(cpu, number, &found) || !svm_allows(cpu, SVM_READ_DR + number)) {
        return false;
    }
    *out = cpu->dr[found];
    return true;
}

void x86_set_debug(struct x86 *cpu, uint32_t number, uint64_t value)
{
    SIM_ASSERT(number != 4 && number != 5);
    if (number == 6) {
        value = (value & DR6_WRITABLE) | DR6_FIXED;
    } else if (number == 7) {
        value = (value & DR7_WRITABLE) | DR7_FIXED;
    }
    cpu->dr[number] = value;
    x86_update_mode(cpu);
}

bool x86_write_debug(struct x86 *cpu, uint32_t number, uint64_t value)
{
    uint32_t found;
    if (!find_register(cpu, number, &found)) {
        return false;
    }
    if (found >= 6 && value > UINT32_MAX) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!svm_allows(cpu, SVM_WRITE_DR + number)) {
        return false;
    }
    x86_set_debug(cpu, found, value);
    return true;
}
