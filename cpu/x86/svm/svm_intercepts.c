/* cpu/x86/svm/svm_intercepts.c - the intercepts that depend on more than one bit.
 *
 * Spec: AMD APM Vol. 2, 15.10 "IOIO Intercepts", 15.11 "MSR Intercepts", 15.14.4 "Pause Intercept Filtering" and 15.25.6. */
#include "cpu/x86/svm/svm_private.h"

#include "cpu/x86/x86_functions.h"
#include "sim/assert.h"
#include "sim/basics.h"

/* EXITINFO1 of a port access. Sizes have one bit each, so they are numbers of bytes. */
#define PORT_REPEATED      8u
#define PORT_SIZE_SHIFT    4u
#define PORT_ADDRESS_SHIFT 6u
#define PORT_SEGMENT_SHIFT 10u
#define PORT_NUMBER_SHIFT  16u

#define MSRS_OF_RANGE 0x2000u

/* EXITINFO1 of a nested page fault has these bits. */
#define FAULT_OF_WRITE 2u
#define FAULT_OF_PAGE  (UINT64_C(1) << 32)
#define FAULT_OF_TABLE (UINT64_C(1) << 33)

bool svm_begin_exit(struct x86 *cpu, struct svm_reason reason)
{
    SIM_ASSERT(cpu->nested != 0);
    cpu->svm->exit = reason;
    return x86_fault(cpu, X86_VMEXIT);
}

/* Returns whether a permission map has any of `count` bits set, from the bit `first` on. */
static bool map_has(struct x86 *cpu, uint64_t map, uint32_t first, uint32_t count)
{
    uint16_t bits;
    svm_read(cpu, (map & X86_PAGE_MASK) + (first / 8), &bits, sizeof bits);
    return ((uint32_t)bits >> first % 8) % (1u << count) != 0;
}

bool svm_allows_port(struct x86 *cpu, const struct x86_op *op, uint16_t port, uint32_t kind)
{
    const uint32_t bytes = x86_port_bytes(op);
    if (!svm_intercepts(cpu, SVM_IOIO) || !map_has(cpu, cpu->svm->control.port_map, port, bytes)) {
        return true;
    }

    uint32_t info = (uint32_t)port << PORT_NUMBER_SHIFT | bytes << PORT_SIZE_SHIFT |
                    x86_address_bytes(cpu, op) << PORT_ADDRESS_SHIFT | kind;
    if ((kind & SVM_PORT_STRING) != 0) {
        const uint32_t segment =
            (kind & SVM_PORT_IN) != 0 ? X86_ES : (uint32_t)op->scale >> X86_SEGMENT_SHIFT;
        info |= segment << PORT_SEGMENT_SHIFT;
        info |= (op->form & (X86_FORM_REP | X86_FORM_REPNE)) != 0 ? PORT_REPEATED : 0;
    }
    return svm_begin_exit(cpu, (struct svm_reason){SVM_IOIO, info, cpu->eip, cpu->eip});
}

bool svm_allows_msr(struct x86 *cpu, bool writes)
{
    static const uint32_t ranges[] = {0, 0xc0000000, 0xc0010000};
    if (!svm_intercepts(cpu, SVM_MSR)) {
        return true;
    }

    /* A register outside of the map is always intercepted. */
    for (uint32_t i = 0; i < ARRAY_LENGTH(ranges); i++) {
        const uint32_t offset = X86_R32(X86_ECX) - ranges[i];
        if (offset < MSRS_OF_RANGE && !map_has(cpu, cpu->svm->control.msr_map,
                                               (2 * (i * MSRS_OF_RANGE + offset)) + writes, 1)) {
            return true;
        }
    }
    return svm_begin_exit(cpu, (struct svm_reason){SVM_MSR, writes, .next_rip = cpu->eip});
}

bool svm_allows_pause(struct x86 *cpu)
{
    struct svm *svm = cpu->svm;
    if (!svm_intercepts(cpu, SVM_PAUSE)) {
        return true;
    }

    /* A long time since the last PAUSE means that another loop has begun. */
    const struct vmcb_control *control = &svm->control;
    const uint64_t since = x86_cycles(cpu) - svm->paused_at;
    svm->paused_at += since;
    if (control->pause_count != 0 && control->pause_threshold != 0 &&
        since > control->pause_threshold) {
        svm->pauses_left = control->pause_count;
        return true;
    }
    return svm->pauses_left-- > 0 || svm_allows(cpu, SVM_PAUSE);
}

void x86_observe_nested_stores(struct x86 *cpu, x86_nested_observer *observer, void *context)
{
    cpu->svm->observer = observer;
    cpu->svm->observer_context = context;
}

bool svm_nested_fault(struct x86 *cpu, const struct guest_mmu_result *fault)
{
    if (cpu->svm->observer != NULL && (fault->error_code & FAULT_OF_WRITE) != 0) {
        cpu->svm->observer(cpu->svm->observer_context, fault->gpa.v >> MMU_PAGE_SHIFT);
    }

    const uint64_t info = fault->error_code | (fault->table ? FAULT_OF_TABLE : FAULT_OF_PAGE);
    return svm_begin_exit(
        cpu, (struct svm_reason){.code = SVM_NESTED_FAULT, .info1 = info, .info2 = fault->gpa.v});
}
