/* cpu/x86/svm/svm_events.c - which event a processor with SVM takes between two instructions.
 *
 * Spec: AMD APM Vol. 2, 15.17 "Global Interrupt Flag" and 15.21 "Interrupt and Local APIC Support". */
#include "cpu/x86/svm/svm_private.h"

/* The error code of #SX for a redirected INIT. */
#define REDIRECTED_INIT 1u

/* Returns whether a nested guest runs whose IF and CR8 concern only virtual interrupts. */
static bool masks_virtually(const struct x86 *cpu)
{
    return cpu->nested != 0 && (cpu->svm->control.v_masking & 1) != 0;
}

bool svm_read_priority(const struct x86 *cpu, uint64_t *out)
{
    *out = cpu->svm->control.v_tpr & VMCB_PRIORITY;
    return masks_virtually(cpu);
}

bool svm_write_priority(struct x86 *cpu, uint8_t priority)
{
    cpu->svm->control.v_tpr = priority;
    cpu->attention = true;
    return masks_virtually(cpu);
}

bool svm_hears_line(const struct x86 *cpu)
{
    const uint64_t flags = masks_virtually(cpu) ? cpu->svm->host.rflags : cpu->eflags;
    return !cpu->holds_events && (flags & X86_IF) != 0;
}

static bool has_virtual_interrupt(const struct x86 *cpu)
{
    const struct vmcb_control *control = &cpu->svm->control;
    return cpu->nested != 0 && (control->v_irq & 1) != 0 && (cpu->eflags & X86_IF) != 0 &&
           ((control->v_priority & VMCB_IGNORES_TPR) != 0 ||
            (control->v_priority & VMCB_PRIORITY) > (control->v_tpr & VMCB_PRIORITY));
}

enum x86_due svm_due(const struct x86 *cpu)
{
    return cpu->holds_events                       ? X86_DUE_NOTHING
           : cpu->svm->init                        ? X86_DUE_INIT
           : cpu->nmi && !cpu->nmi_blocked         ? X86_DUE_NMI
           : cpu->interrupt && svm_hears_line(cpu) ? X86_DUE_INTERRUPT
           : has_virtual_interrupt(cpu)            ? X86_DUE_VIRTUAL
                                                   : X86_DUE_NOTHING;
}

bool x86_defers_init(struct x86 *cpu)
{
    if (cpu->svm == NULL || !(cpu->holds_events || svm_intercepts(cpu, SVM_INIT) ||
                              (cpu->svm->vm_cr & SVM_REDIRECTS_INIT) != 0)) {
        return false;
    }
    cpu->svm->init = cpu->attention = true;
    return true;
}

static void take_init(struct x86 *cpu)
{
    cpu->svm->init = false;
    if ((cpu->svm->vm_cr & SVM_REDIRECTS_INIT) != 0) {
        cpu->fault =
            (struct x86_fault){.vector = X86_SX, .has_code = true, .code = REDIRECTED_INIT};
        x86_deliver(cpu, X86_EXCEPTION, X86_SX);
    } else if (cpu->platform != NULL) {
        cpu->platform->init(cpu->bus_context);
    }
}

bool svm_takes(struct x86 *cpu, enum x86_due due)
{
    static const uint8_t codes[] = {[X86_DUE_INIT] = SVM_INIT,
                                    [X86_DUE_NMI] = SVM_NMI,
                                    [X86_DUE_INTERRUPT] = SVM_INTR,
                                    [X86_DUE_VIRTUAL] = SVM_VINTR};
    struct vmcb_control *control = &cpu->svm->control;
    if (svm_exits_for(cpu, codes[due], 0)) {
        return true; /* The event stays pending. */
    }

    if (due == X86_DUE_INIT) {
        take_init(cpu);
    } else if (due == X86_DUE_VIRTUAL) {
        control->v_irq &= UINT8_MAX - 1;
        x86_inject(cpu, SVM_EVENT_VALID | SVM_EVENT_INTERRUPT | control->v_vector, 0);
    }
    return due == X86_DUE_INIT || due == X86_DUE_VIRTUAL;
}
