/* cpu/x86/svm/vmcb.h - the virtual machine control block, as it stands in a hypervisor's memory.
 *
 * Spec: AMD APM Vol. 2, 15.5 "VMRUN Instruction"; the offsets are those of Linux's arch/x86/include/asm/svm.h. */
#ifndef ORRERY_CPU_X86_VMCB_H
#define ORRERY_CPU_X86_VMCB_H

#include "sim/types.h"

#define VMCB_PORT_MAP_BYTES 0x3000u
#define VMCB_MSR_MAP_BYTES  0x2000u

enum vmcb_tlb_control { VMCB_FLUSH_ALL = 1, VMCB_FLUSH_GUEST = 3, VMCB_FLUSH_GUEST_LOCAL = 7 };

#define VMCB_PRIORITY    0x0fu
#define VMCB_IGNORES_TPR 0x10u

struct vmcb_control {
    uint8_t intercepts[0x3c]; /* a bit for each enum svm_code */
    uint16_t pause_threshold, pause_count;
    uint64_t port_map, msr_map, tsc_offset;
    uint32_t asid;
    uint8_t tlb_control, reserved_5d[3];
    uint8_t v_tpr;
    uint8_t v_irq;      /* bit 0 */
    uint8_t v_priority; /* VMCB_PRIORITY and VMCB_IGNORES_TPR */
    uint8_t v_masking;  /* bit 0 */
    uint8_t v_vector, reserved_65[3];
    uint64_t shadow; /* bit 0 */
    int64_t exit_code;
    uint64_t exit_info1, exit_info2, exit_event;
    uint64_t nested_paging; /* bit 0 */
    uint64_t reserved_98[2];
    uint64_t injected_event, nested_cr3;
    uint64_t reserved_b8[2];
    uint64_t next_rip;
};

struct vmcb_segment {
    uint16_t selector;
    uint16_t attributes; /* bits 55:52 and 47:40 of a descriptor */
    uint32_t limit;
    uint64_t base;
};

struct vmcb_state {
    struct vmcb_segment segments[6]; /* by enum x86_segment_register */
    struct vmcb_segment gdtr, ldtr, idtr, tr;
    uint8_t reserved_a0[43], cpl, reserved_cc[4];
    uint64_t efer, reserved_d8[14];
    uint64_t cr4, cr3, cr0, dr7, dr6, rflags, rip, reserved_180[11];
    uint64_t rsp, reserved_1e0[3];
    uint64_t rax;
    uint64_t long_msrs[5]; /* X86_STAR to X86_KERNEL_GS_BASE */
    uint64_t sysenter_cs, sysenter_esp, sysenter_eip;
    uint64_t cr2, reserved_248[4];
    uint64_t pat;
};

struct vmcb {
    struct vmcb_control control;
    uint8_t reserved[0x400 - sizeof(struct vmcb_control)];
    struct vmcb_state state;
};

_Static_assert(offsetof(struct vmcb, control.v_tpr) == 0x60, "the layout");
_Static_assert(offsetof(struct vmcb, control.next_rip) == 0xc8, "the layout");
_Static_assert(offsetof(struct vmcb, state.rax) == 0x5f8, "the layout");
_Static_assert(offsetof(struct vmcb, state.pat) == 0x668, "the layout");

#endif
