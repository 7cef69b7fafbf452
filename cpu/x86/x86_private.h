/* cpu/x86/x86_private.h - the processor's inside, shared by the files cpu/x86_*.
 *
 *     x86_decode.c   bytes to operations          x86_blocks.c   decoded blocks by physical address; self-modifying code
 *     x86_run.c      from block to block          x86_memory.c   what misses the TLB; page-crossing and device accesses
 *     x86_string.c   MOVS, STOS, ... by page      x86_flags.h    flags that are worked out when somebody looks
 *     x86_op.h       what an operation is, and the list of the files that execute them
 *     ───────────────────────────────── above: cpu/x86_run's side; below: cpu/x86/x86_system.h ─────────────────────────────────
 *     x86_segment.c  descriptors, segment loads   x86_transfer.c far jumps, calls, returns, SYSENTER
 *     x86_event.c    interrupts, exceptions, IRET x86_task.c     task switches
 *     x86_control.c  control registers, flags, ports
 *     x86_debug.c    breakpoints, single steps
 *     x86_msr.c      machine-specific registers, CPUID, counters
 *     x86_state.c    reset, registers for loaders and tests, saved state
 *
 *  C1. Within an instruction `eip` is that of the next instruction and `eip_start` its own; both are offsets in CS. What faults returns false with
 *      `fault` filled in, and has changed nothing else (x86.h P3); the loop then puts eip back and delivers it.
 *  C2. Flags are read and written through x86_flags and x86_set_flags alone.
 *  C3. `mode` says all that decoding depends on; x86_update_mode works it out after segments, CR0, or CPL and EFLAGS.VM have changed, and ends the block.
 *  C4. Time is charged by block, before its instructions run: x86_cycles alone knows what time it is. */
#ifndef ORRERY_CPU_X86_PRIVATE_H
#define ORRERY_CPU_X86_PRIVATE_H

#include "cpu/float/x87.h"
#include "cpu/x86/x86.h"
#include "cpu/x86/x86_model.h"
#include "cpu/x86/x86_tap.h"

/* ---- EFLAGS, CR0, CR4 ---- */
#define X86_CF         (1u << 0)
#define X86_PF         (1u << 2)
#define X86_AF         (1u << 4)
#define X86_ZF         (1u << 6)
#define X86_SF         (1u << 7)
#define X86_TF         (1u << 8)
#define X86_IF         (1u << 9)
#define X86_DF         (1u << 10)
#define X86_OF         (1u << 11)
#define X86_IOPL       (3u << 12)
#define X86_NT         (1u << 14)
#define X86_RF         (1u << 16)
#define X86_VM         (1u << 17)
#define X86_AC         (1u << 18)
#define X86_VIF        (1u << 19)
#define X86_VIP        (1u << 20)
#define X86_ID         (1u << 21)
#define X86_ARITHMETIC (X86_CF | X86_PF | X86_AF | X86_ZF | X86_SF | X86_OF)
/* What POPF, IRET and a task's state set, by operand size; beside IF, IOPL, VM, VIF and VIP, which have rules of their own. */
#define X86_FLAGS_16  (X86_ARITHMETIC | X86_TF | X86_DF | X86_NT)
#define X86_FLAGS_32  (X86_FLAGS_16 | X86_RF | X86_AC | X86_ID)
#define X86_FLAGS_ALL (X86_FLAGS_32 | X86_IF | X86_IOPL | X86_VM | X86_VIF | X86_VIP)

#define X86_CR0_PE (1u << 0)
#define X86_CR0_MP (1u << 1)
#define X86_CR0_EM (1u << 2)
#define X86_CR0_TS (1u << 3)
#define X86_CR0_ET (1u << 4)
#define X86_CR0_NE (1u << 5)
#define X86_CR0_WP (1u << 16)
#define X86_CR0_AM (1u << 18)
#define X86_CR0_NW (1u << 29)
#define X86_CR0_CD (1u << 30)
#define X86_CR0_PG (1u << 31)

#define X86_CR4_VME        (1u << 0)
#define X86_CR4_PVI        (1u << 1)
#define X86_CR4_TSD        (1u << 2)
#define X86_CR4_DE         (1u << 3)
#define X86_CR4_PSE        (1u << 4)
#define X86_CR4_PAE        (1u << 5)
#define X86_CR4_MCE        (1u << 6)
#define X86_CR4_PGE        (1u << 7)
#define X86_CR4_PCE        (1u << 8)
#define X86_CR4_OSFXSR     (1u << 9)
#define X86_CR4_OSXMMEXCPT (1u << 10)
#define X86_CR4_FSGSBASE   (1u << 16)
#define X86_CR4_OSXSAVE    (1u << 18)
#define X86_CR4_SMAP       (1u << 21)

#define X86_EFER_SCE   (1u << 0)
#define X86_EFER_LME   (1u << 8)
#define X86_EFER_LMA   GUEST_EFER_LMA
#define X86_EFER_NXE   GUEST_EFER_NXE
#define X86_EFER_SVME  (1u << 12)
#define X86_EFER_FFXSR (1u << 14)

/* ---- DR6, DR7 ---- */
#define X86_DR6_BD      (1u << 13) /* debug registers were touched */
#define X86_DR6_BS      (1u << 14) /* single step */
#define X86_DR6_BT      (1u << 15) /* the new task's T flag */
#define X86_DR7_GD      (1u << 13)
#define X86_DR7_ENABLED 0xffu /* any of L0 to L3, G0 to G3 */

/* ---- attributes of a segment register (x86.h); a null or otherwise unusable one has PRESENT clear ---- */
#define X86_SEGMENT_ACCESSED    (1u << 0)
#define X86_SEGMENT_WRITABLE    (1u << 1) /* data */
#define X86_SEGMENT_READABLE    (1u << 1) /* code */
#define X86_SEGMENT_EXPAND_DOWN (1u << 2) /* data */
#define X86_SEGMENT_CONFORMING  (1u << 2) /* code */
#define X86_SEGMENT_CODE        (1u << 3)
#define X86_SEGMENT_MEMORY      (1u << 4) /* S: code or data, no system segment */
#define X86_SEGMENT_DPL         (3u << 5)
#define X86_SEGMENT_PRESENT     (1u << 7)
#define X86_SEGMENT_LONG        (1u << 13) /* L */
#define X86_SEGMENT_BIG         (1u << 14) /* D/B */
#define X86_SEGMENT_GRANULAR    (1u << 15)

/* ---- exceptions ---- */
enum x86_vector {
    X86_DE = 0,
    X86_DB = 1,
    X86_NMI = 2,
    X86_BP = 3,
    X86_OF_TRAP = 4,
    X86_BR = 5,
    X86_UD = 6,
    X86_NM = 7,
    X86_DF_FAULT = 8,
    X86_TS = 10,
    X86_NP = 11,
    X86_SS_FAULT = 12,
    X86_GP = 13,
    X86_PAGE = 14,
    X86_MF = 16,
    X86_AC_FAULT = 17,
    X86_XM = 19,
    X86_SX = 30,
    X86_VMEXIT = 255, /* no exception: x86_svm.h G2 */
};
struct x86_fault {
    uint8_t vector;
    bool has_code;
    uint32_t code;
    uint64_t cr2; /* of a page fault */
    uint32_t dr6; /* of a debug exception: bits to set */
};

/* ---- what decoding depends on, beside the bytes ---- */
#define X86_MODE_CODE32    (1u << 0) /* CS.D */
#define X86_MODE_STACK32   (1u << 1) /* SS.B */
#define X86_MODE_PROTECTED (1u << 2) /* CR0.PE and not VM86 */
#define X86_MODE_VM86      (1u << 3)
#define X86_MODE_USER      (1u << 4) /* CPL 3: the TLB's user half */
#define X86_MODE_FLAT                                                                              \
    (1u << 5) /* CS, DS, ES and SS have base 0 and end at 4 GiB: no segment checks */
#define X86_MODE_CS_ZERO      (1u << 6) /* CS has base 0: linear address and offset are one */
#define X86_MODE_64           (1u << 7) /* 64-bit mode; it has CODE32, STACK32, FLAT and CS_ZERO too */
#define X86_MODE_NESTED_SHIFT 8u /* cpu->nested, because a block belongs to one TLB (x86_op.h O6) */

#define X86_MTRR_VARIABLE 16u /* bases and masks */
#define X86_MTRR_FIXED    11u

struct x86_blocks; /* x86_blocks.c */
struct x86_block;  /* x86_op.h */
struct x86_op;
struct svm; /* svm/svm_private.h */

/* What operations can name in cpu->r, behind the guest's registers. */
enum {
    X86_ZERO = X86_REGISTERS,
    X86_FS_BASE, /* copies, for 64-bit mode */
    X86_GS_BASE,
    X86_SCRATCH,  /* x86_operand_at */
    X86_NEXT_EIP, /* the translator's base of addresses relative to RIP */
    /* Its stack window: the linear page, what the TLB adds to that, and all ones if there is none. */
    X86_WINDOW_PAGE,
    X86_WINDOW_HOST,
    X86_WINDOW_CLOSED,
    X86_ANCHORS, /* and all from here on: x86_blocks.h B4 */
    X86_NAMES = 256,
};

/* An XMM register, or in its lower half an MMX register. */
union x86_vector_value {
    uint8_t bytes[16];
    uint16_t words[8];
    uint32_t doublewords[4];
    uint64_t halves[2];
};
#define X86_MXCSR_RESET 0x1f80u
#define X86_MXCSR_BITS  0xffffu
#define X86_MXCSR_MISALIGNED                                                                       \
    (1u << 17) /* With X86_HAS_MISALIGNED_SSE, only moves need alignment. */

#define X86_TSC_RATIO_ONE (UINT64_C(1) << 32)
#define X86_TSC_RATIO_MAX ((UINT64_C(1) << 40) - 1)

/* The registers of SYSCALL, SWAPGS and RDTSCP. */
enum { X86_STAR, X86_LSTAR, X86_CSTAR, X86_FMASK, X86_KERNEL_GS_BASE, X86_TSC_AUX, X86_LONG_MSRS };

#define X86_BUDGET_SHIFT        16u
#define X86_BUDGET_INSTRUCTIONS 0xffffu

struct x86 {
    uint64_t r[X86_NAMES]; /* first, so that the host finds one without adding an offset */
    uint64_t eip, eip_start;
    uint32_t mode;
    /* Arithmetic flags as x86_flags.h keeps them: the last result and what else is needed to work them out. */
    uint32_t lazy_kind;
    uint64_t lazy_result, lazy_a;
    /* Time (C4). Bits 63:16 are cycles until `armed`; bits 15:0 count instructions down from X86_BUDGET_INSTRUCTIONS, so that one subtraction charges
     * both. A block that does not fit makes it negative. */
    int64_t budget;
    uint64_t armed;         /* the cycle at which the budget is used up */
    uint64_t limit;         /* the cycle at which the run ends */
    struct x86_op *current; /* the operation that has called out; its block is charged beyond it */
    struct x86_block *entered[2]; /* last, and before that (x86_blocks.h B6) */
    struct x86_op *link;          /* the jump that found no block; NULL: none */
    uint64_t fetch;    /* the page that instructions come from, as struct x86_block has it */
    uint64_t linear;   /* the result of x86_address */
    uint16_t run_mode; /* of the blocks that run */
    bool
        attention; /* something has happened that the loop must look at before the next instruction */
    bool faulted;                /* the last instruction ended in `fault` */
    struct guest_tlb_entry *tlb; /* the half that data accesses of the present CPL use */
    const struct guest_tlb_entry *stack_hint; /* within `tlb` (x86_op.h O6) */
    struct guest_tlb_shape tlb_shape;         /* that of `memory` and its siblings */
    uint32_t eflags;                          /* all but arithmetic ones */
    uint8_t cpl;
    bool interrupt; /* the line */
    bool nmi, second_nmi, nmi_blocked;
    bool shadow; /* STI, MOV SS or POP SS: the next instruction comes first */
    bool halted, shutdown, asked;
    bool stack_loaded; /* `shadow` is by MOV SS or POP SS: debug traps wait as well */
    bool repeating;    /* a string instruction was left before its last iteration */
    bool stepping;     /* TF was set before the instruction: a trap follows it */
    uint32_t
        breakpoints; /* DR6's B0 to B3 of data and I/O breakpoints that the instruction has met */
    struct x86_fault fault;
    uint64_t linear_mask; /* linear addresses have 32 bits, but in long mode */
    struct x86_blocks *blocks;
    struct x86_watch *watch; /* x86_watch.h; NULL unless a debugger looks on */
    uint32_t watch_edition;  /* that blocks and TLB are fit for */
    bool translates;         /* translator/jit_run.h */
    bool is_stepped;         /* by the watch: a string instruction does one iteration */

    /* SVM (x86_svm.h): */
    uint8_t nested;    /* 0, or while a nested guest runs the number of its TLB, from 1 */
    bool holds_events; /* GIF is clear */
    bool began_in_shadow, began_resumed; /* `shadow` and RF before the present instruction */
    uint8_t intercepts[18];              /* a bit for each enum svm_code */
    struct svm *svm;                     /* NULL: the model has none */

    struct x86_segment segments[X86_SEGMENTS];
    struct x86_table_register gdt, idt;
    uint32_t cr0, cr4;
    uint64_t cr2, cr3;
    uint8_t cr8; /* without a platform */
    uint64_t dr[8];
    uint64_t tsc_offset; /* time-stamp counter minus cycles */
    uint64_t sysenter_cs, sysenter_esp, sysenter_eip;
    uint64_t msr_apic_base, msr_pat, msr_mtrr_default;
    uint64_t msr_mtrr_variable[X86_MTRR_VARIABLE],
        msr_mtrr_fixed[X86_MTRR_FIXED]; /* kept, without effect on caching */

    uint64_t msr_misc_enable, msr_efer; /* with a platform, or with 64-bit mode */
    uint64_t msr_long[X86_LONG_MSRS];

    struct x87 x87;
    _Alignas(max_align_t) union x86_vector_value xmm[X86_REGISTERS];
    uint32_t mxcsr;

    uint64_t features; /* the model's, and X86_HAS_APIC with a platform */
    const struct x86_platform *platform;
    const struct x86_model *model;
    const struct x86_bus *bus;
    void *bus_context;
    struct guest_mmu *memory, *own_memory; /* The first may be a nested guest's. */
    struct x86_costs costs;
    uint64_t clock_hz;
    struct chance entropy;
    struct x86_missed missed;
    /* Host address of a code descriptor in ROM, whose accessed bit stays clear (x86_same_ring.c); NULL: none was met. */
    const uint8_t *fixed_descriptor;
    struct x86_statistics statistics;
    struct x86_trail trail[X86_TRAIL]; /* exception n is at n modulo their number */
    uint64_t trail_count;
    uint64_t long_mode_asked; /* instructions before it last looked for 64-bit mode, plus 1; or 0 */

    uint64_t tsc_ratio; /* The rate of a nested guest's time-stamp counter, in units of 2^-32. */
    uint32_t xcr0;
    _Alignas(max_align_t) union x86_vector_value ymm_upper[X86_REGISTERS];

    const struct x86_tap *tap; /* or NULL */
    struct x86_tap_orders tap_orders;
    uint64_t tapped_eip; /* as at the last x86_tap_look */
    uint8_t tapped_cpl;
};

/* ---- flags (x86_flags.h) ---- */
uint32_t x86_flags(const struct x86 *cpu);                          /* all of EFLAGS */
void x86_set_flags(struct x86 *cpu, uint32_t value, uint32_t mask); /* those in `mask` */

/* ---- faults: fill in cpu->fault and return false ---- */
SIM_CHECKED bool x86_fault(struct x86 *cpu, enum x86_vector vector); /* without an error code */
SIM_CHECKED bool x86_fault_code(struct x86 *cpu, enum x86_vector vector, uint32_t code);

/* ---- memory by linear address, for all but the fastest paths; `bytes` is 1, 2, 4 or 8; may cross a page; page faults and devices included. `user` is the
 * privilege: descriptor tables and TSS are read as supervisor, whatever the CPL ---- */
SIM_CHECKED bool x86_read(struct x86 *cpu, uint64_t linear, uint32_t bytes, bool user,
                          uint64_t *out);
SIM_CHECKED bool x86_write(struct x86 *cpu, uint64_t linear, uint32_t bytes, bool user,
                           uint64_t value);
SIM_CHECKED bool x86_read32(struct x86 *cpu, uint64_t linear, uint32_t bytes, bool user,
                            uint32_t *out);
/* Up to a page of bytes, with the present privilege. Nothing is written unless all can be. */
SIM_CHECKED bool x86_read_bytes(struct x86 *cpu, uint64_t linear, void *out, uint32_t bytes);
SIM_CHECKED bool x86_write_bytes(struct x86 *cpu, uint64_t linear, const void *from,
                                 uint32_t bytes);
/* Would an access to these bytes fault? Nothing is read or written, accessed and dirty flags are set. Before several writes of which none may be
 * done alone. */
SIM_CHECKED bool x86_probe(struct x86 *cpu, uint64_t linear, uint32_t bytes,
                           enum guest_access access, bool user);
/* The page of an instruction, as guest_place has it. */
SIM_CHECKED bool x86_fetch(struct x86 *cpu, uint64_t linear, uint64_t *page);
/* Within a segment: limit, type and presence are checked first (#GP, or #SS for the stack segment), alignment where AC asks for it. */
SIM_CHECKED bool x86_segment_address(struct x86 *cpu, enum x86_segment_register segment,
                                     uint64_t offset, uint32_t bytes, enum guest_access access,
                                     uint64_t *linear);

/* Long mode is 64-bit mode or compatibility mode. */
static inline bool x86_in_long_mode(const struct x86 *cpu)
{
    return (cpu->msr_efer & X86_EFER_LMA) != 0;
}
static inline bool x86_in_64_bit_mode(const struct x86 *cpu)
{
    return (cpu->mode & X86_MODE_64) != 0;
}
/* Returns the bits of MXCSR that software may set. */
static inline uint32_t x86_mxcsr_bits(const struct x86 *cpu)
{
    return X86_MXCSR_BITS |
           ((cpu->features & X86_HAS_MISALIGNED_SSE) != 0 ? X86_MXCSR_MISALIGNED : 0);
}
/* Of all XMM registers that the mode has. */
static inline size_t x86_xmm_bytes(const struct x86 *cpu)
{
    return x86_in_64_bit_mode(cpu) ? sizeof cpu->xmm : sizeof cpu->xmm / 2;
}
/* An offset in a segment as a linear address. In 64-bit mode only FS and GS have a base. */
static inline uint64_t x86_linear(const struct x86 *cpu, uint32_t segment, uint64_t offset)
{
    uint64_t linear = cpu->segments[segment].base + offset;
    return !x86_in_64_bit_mode(cpu) ? (uint32_t)linear : segment >= X86_FS ? linear : offset;
}
/* The lowest 1 to 8 bytes of a value: which bits they are, and as a signed number. */
static inline uint64_t x86_mask(uint32_t bytes)
{
    return UINT64_MAX >> (64 - 8 * bytes);
}
static inline int64_t x86_signed(uint64_t value, uint32_t bytes)
{
    return (int64_t)(value << (64 - 8 * bytes)) >> (64 - 8 * bytes);
}

/* SDM Vol. 3, "Interrupt 17": only at privilege level 3, with both AC and AM. */
static inline bool x86_checks_alignment(const struct x86 *cpu)
{
    return cpu->cpl == 3 && (cpu->eflags & X86_AC) != 0 && (cpu->cr0 & X86_CR0_AM) != 0;
}
static inline bool x86_is_debugged(const struct x86 *cpu)
{
    return (cpu->eflags & (X86_TF | X86_RF)) != 0 || (cpu->dr[7] & X86_DR7_ENABLED) != 0;
}
/* Whether the next instruction is one for the translator. */
static inline bool x86_may_translate(const struct x86 *cpu)
{
    return cpu->translates && x86_in_64_bit_mode(cpu) && !cpu->shadow && cpu->watch == NULL &&
           !x86_is_debugged(cpu) && !x86_checks_alignment(cpu);
}
/* With a tap: before a stretch of instructions. A stretch ends where the privilege changes. */
enum x86_tap_pace { X86_TAP_RUNS, X86_TAP_STEPS, X86_TAP_INTERRUPTED };
enum x86_tap_pace x86_tap_look(struct x86 *cpu);
/* Shows it an event. True: a detour has begun instead of the instruction at `eip`. */
bool x86_tap_interrupts(struct x86 *cpu, enum x86_tap_event event, uint64_t eip);
/* Reports an exception that is about to be delivered, if a 64-bit user program has caused it. */
void x86_tap_faults(struct x86 *cpu, uint8_t vector);
/* Reports a return to user mode with which the run has ended. */
void x86_tap_end_run(struct x86 *cpu);
void x86_update_mode(struct x86 *cpu);
/* Drops all decoded instructions. */
void x86_drop_blocks(struct x86 *cpu);
/* Charges time beside that of the instruction itself. */
static inline void x86_charge(struct x86 *cpu, uint64_t cycles)
{
    cpu->budget -= (int64_t)(cycles << X86_BUDGET_SHIFT);
}
void x86_set_cycles(struct x86 *cpu, uint64_t cycles); /* of saved state: it is this cycle now */
void x86_charge_ns(struct x86 *cpu, sim_time host_ns); /* an exit of so much time */

#endif
