/* cpu/x86/svm/svm_instructions.c - the instructions and the MSRs that SVM adds. */
#include "cpu/x86/svm/svm_private.h"

#include "cpu/x86/x86_functions.h"

#define MSR_TSC_RATIO   0xc0000104u
#define MSR_VM_CR       0xc0010114u
#define MSR_VM_HSAVE_PA 0xc0010117u

/* Carries out VMLOAD or VMSAVE. */
static void move_others(struct x86 *cpu, uint64_t vmcb_at, bool loads)
{
    const uint64_t address = vmcb_at + offsetof(struct vmcb, state);
    struct vmcb_state state;
    svm_read(cpu, address, &state, sizeof state);
    if (loads) {
        svm_load_others(cpu, &state);
    } else {
        svm_store_others(cpu, &state);
        svm_write(cpu, address, &state, sizeof state);
    }
}

/* Carries out INVLPGA. The hypervisor has the ASID 0. */
static void invalidate(struct x86 *cpu, uint64_t linear, uint32_t asid)
{
    sim_time host_ns = 0;
    if (asid == 0) {
        guest_mmu_invalidate(cpu->own_memory, linear, &host_ns);
        return;
    }
    for (uint32_t i = 0; i < GUEST_MMU_NESTED_MAX; i++) {
        if (cpu->svm->tlbs[i].asid == asid) {
            guest_mmu_invalidate(svm_mmu(cpu, i), linear, &host_ns);
        }
    }
}

/* Raises the exceptions that come before the intercept of an instruction. */
static bool may_execute(struct x86 *cpu, uint32_t code, uint64_t address)
{
    const bool takes_vmcb = code == SVM_VMRUN || code == SVM_VMLOAD || code == SVM_VMSAVE;
    if ((cpu->msr_efer & X86_EFER_SVME) == 0 || (cpu->mode & X86_MODE_PROTECTED) == 0) {
        return x86_fault(cpu, X86_UD);
    }
    return (cpu->cpl == 0 && (!takes_vmcb || svm_is_page(address))) ||
           x86_fault_code(cpu, X86_GP, 0);
}

bool x86_svm(struct x86 *cpu, const struct x86_op *op)
{
    static const uint8_t codes[] = {SVM_VMRUN, SVM_VMMCALL, SVM_VMLOAD, SVM_VMSAVE,
                                    SVM_STGI,  SVM_CLGI,    SVM_SKINIT, SVM_INVLPGA};
    const uint32_t code = codes[op->b % sizeof codes];
    const uint64_t address = x86_get(cpu, X86_EAX, x86_address_bytes(cpu, op));
    if (code == SVM_VMMCALL) {
        return svm_allows(cpu, code) && x86_vmcall(cpu, op);
    }
    if (!may_execute(cpu, code, address) || !svm_allows(cpu, code)) {
        return false;
    }

    switch (code) {
    case SVM_VMRUN:
        if (cpu->svm->save_area == 0) {
            return x86_fault_code(cpu, X86_GP, 0);
        }
        svm_run(cpu, address);
        return true;
    case SVM_VMLOAD:
    case SVM_VMSAVE:
        move_others(cpu, address, code == SVM_VMLOAD);
        return true;
    case SVM_STGI:
    case SVM_CLGI:
        cpu->holds_events = code == SVM_CLGI;
        cpu->attention = true;
        return true;
    case SVM_INVLPGA:
        invalidate(cpu, address, X86_R32(X86_ECX));
        return true;
    default:
        return x86_fault(cpu, X86_UD);
    }
}

bool x86_rsm(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return svm_allows(cpu, SVM_RSM) && x86_fault(cpu, X86_UD);
}

/* ---- registers ---- */

static bool is_tsc_ratio(const struct x86 *cpu, uint32_t number)
{
    return number == MSR_TSC_RATIO && (cpu->features & X86_HAS_TSC_RATIO) != 0;
}

enum x86_msr_answer svm_read_msr(const struct x86 *cpu, uint32_t number, uint64_t *out)
{
    if (is_tsc_ratio(cpu, number)) {
        *out = cpu->tsc_ratio;
        return X86_MSR_DONE;
    }
    if (number != MSR_VM_CR && number != MSR_VM_HSAVE_PA) {
        return X86_MSR_UNKNOWN;
    }
    *out = number == MSR_VM_CR ? cpu->svm->vm_cr : cpu->svm->save_area;
    return X86_MSR_DONE;
}

enum x86_msr_answer svm_write_msr(struct x86 *cpu, uint32_t number, uint64_t value)
{
    struct svm *svm = cpu->svm;
    if (is_tsc_ratio(cpu, number)) {
        if (value > X86_TSC_RATIO_MAX) {
            return X86_MSR_REFUSED;
        }
        cpu->tsc_ratio = value;
        return X86_MSR_DONE;
    }
    if (number == MSR_VM_HSAVE_PA) {
        if (!svm_is_page(value)) {
            return X86_MSR_REFUSED;
        }
        svm->save_area = value;
        return X86_MSR_DONE;
    }
    if (number != MSR_VM_CR) {
        return X86_MSR_UNKNOWN;
    }

    const uint64_t kept = (svm->vm_cr & SVM_LOCKED) != 0 ? SVM_LOCKED | SVM_DISABLED : 0;
    if (value > SVM_VM_CR_BITS ||
        ((value & SVM_DISABLED) != 0 && (cpu->msr_efer & X86_EFER_SVME) != 0)) {
        return X86_MSR_REFUSED;
    }
    svm->vm_cr = (svm->vm_cr & kept) | (value & ~kept);
    return X86_MSR_DONE;
}

bool svm_is_disabled(const struct x86 *cpu)
{
    return (cpu->svm->vm_cr & SVM_DISABLED) != 0;
}

uint64_t svm_guest_time_stamp(const struct x86 *cpu, uint64_t stamp)
{
    __extension__ typedef unsigned __int128 wide;
    return (uint64_t)((wide)stamp * cpu->tsc_ratio / X86_TSC_RATIO_ONE) +
           cpu->svm->control.tsc_offset;
}
