/* cpu/x86/x86_system.h - what instructions do beyond registers and plain memory: segments, gates, tasks, control registers.
 *
 * The loop (x86_run.c) decodes, works out operands, and calls these. All obey cpu/x86/x86_private.h C1: false means a fault that is in cpu->fault, with nothing
 * changed. After each that returns true the loop goes on at cpu->eip in cpu->mode. `wide` is the operand size: 32 bits instead of 16; so is `bytes`: 2, 4 or 8.
 *
 * Spec: Intel SDM Vol. 2, the pseudo-code of each instruction; Vol. 3, "Protection", "Interrupt and Exception Handling", "Task Management",
 * "8086 Emulation". */
#ifndef ORRERY_CPU_X86_SYSTEM_H
#define ORRERY_CPU_X86_SYSTEM_H

#include "cpu/x86/x86_private.h"

/* ---- segments (x86_segment.c) ---- */
/* MOV, POP, LDS ... into ES, SS, DS, FS or GS; in real and VM86 mode too. */
SIM_CHECKED bool x86_load_segment(struct x86 *cpu, enum x86_segment_register segment,
                                  uint16_t selector);
SIM_CHECKED bool x86_lldt(struct x86 *cpu, uint16_t selector);
SIM_CHECKED bool x86_ltr(struct x86 *cpu, uint16_t selector);
/* LAR, LSL, VERR, VERW: whether ZF is to be set; `out` as LAR and LSL return it. False as a result is a fault. */
enum x86_query { X86_LAR, X86_LSL, X86_VERR, X86_VERW };
SIM_CHECKED bool x86_query_selector(struct x86 *cpu, enum x86_query query, uint16_t selector,
                                    bool *found, uint32_t *out);

/* ---- far transfers (x86_transfer.c) ---- */
SIM_CHECKED bool x86_jump_far(struct x86 *cpu, uint16_t selector, uint64_t offset, uint32_t bytes);
SIM_CHECKED bool x86_call_far(struct x86 *cpu, uint16_t selector, uint64_t offset, uint32_t bytes);
SIM_CHECKED bool x86_return_far(struct x86 *cpu, uint32_t bytes, uint16_t release_bytes);
SIM_CHECKED bool x86_sysenter(struct x86 *cpu);
SIM_CHECKED bool x86_sysexit(struct x86 *cpu, bool to_64_bits);

/* ---- interrupts and exceptions (x86_event.c) ---- */
enum x86_event {
    X86_EXTERNAL,      /* a vector from the interrupt controller, or an NMI */
    X86_EXCEPTION,     /* what cpu->fault says */
    X86_INT_N,         /* INT n: privilege and VM86 checks apply */
    X86_INT_3_OR_INTO, /* INT3, INTO: gate privilege is checked, IOPL is not */
    X86_INT_1,         /* ICEBP */
};
/* Goes through the IDT, or the table of real mode. A fault on the way becomes a double fault by the rules of SDM Vol. 3, "Interrupt 8"; one more is a
 * shutdown. So it always succeeds, as hardware does. cpu->eip is what the handler returns to. */
void x86_deliver(struct x86 *cpu, enum x86_event event, uint8_t vector);
/* The same for a legal event in SVM's encoding (x86_svm.h). The handler of a software interrupt returns to `next_rip`. */
void x86_inject(struct x86 *cpu, uint64_t event, uint64_t next_rip);
SIM_CHECKED bool x86_iret(struct x86 *cpu, uint32_t bytes);

/* ---- tasks (x86_task.c) ---- */
enum x86_task_switch {
    X86_TASK_JUMP,
    X86_TASK_CALL,
    X86_TASK_RETURN,
    X86_TASK_SOFTWARE, /* a call by INT n, INT3 or INTO */
    X86_TASK_EVENT     /* a call by any other interrupt or exception */
};
/* From the moment in which the new task's registers are loaded, a fault is the new task's: then false comes with all of that task loaded that could be, and
 * eip_start on its first instruction. So does the debug trap that the T flag asks for. `has_code`: `code` is pushed on the new stack. */
SIM_CHECKED bool x86_switch_task(struct x86 *cpu, uint16_t selector, enum x86_task_switch how,
                                 bool has_code, uint32_t code);

/* ---- flags and privileged registers (x86_control.c) ---- */
SIM_CHECKED bool x86_pushf(
    struct x86 *cpu, bool wide,
    uint32_t *value); /* what PUSHF pushes; #GP in VM86 mode by IOPL and VME */
SIM_CHECKED bool x86_popf(struct x86 *cpu, bool wide, uint32_t value);
SIM_CHECKED bool x86_cli(struct x86 *cpu);
SIM_CHECKED bool x86_sti(struct x86 *cpu);
SIM_CHECKED bool x86_port_allowed(struct x86 *cpu, uint16_t port,
                                  uint32_t bytes); /* IOPL, or the TSS's bitmap */
SIM_CHECKED bool x86_read_control(struct x86 *cpu, uint32_t number, uint64_t *out);
SIM_CHECKED bool x86_write_control(struct x86 *cpu, uint32_t number, uint64_t value);
/* What CR0 or CR4 holds where `value` is set from outside: reserved bits are as they have to be. */
uint32_t x86_control_forced(const struct x86 *cpu, uint32_t number, uint32_t value);
/* False: #GP, which the caller raises. */
SIM_CHECKED bool x86_write_efer(struct x86 *cpu, uint64_t value);
/* The bits of EFER that software can change. */
uint32_t x86_efer_bits(const struct x86 *cpu);
SIM_CHECKED bool x86_lmsw(struct x86 *cpu, uint16_t value);
SIM_CHECKED bool x86_clts(struct x86 *cpu);
SIM_CHECKED bool x86_invlpg(struct x86 *cpu, uint64_t linear);
SIM_CHECKED bool x86_wbinvd(struct x86 *cpu);
SIM_CHECKED bool x86_halt(struct x86 *cpu);
SIM_CHECKED bool x86_load_table(struct x86 *cpu, bool interrupts,
                                struct x86_table_register value); /* LGDT, LIDT */

/* ---- machine-specific registers, counters, CPUID (x86_msr.c) ---- */
SIM_CHECKED bool x86_rdmsr(struct x86 *cpu);
SIM_CHECKED bool x86_wrmsr(struct x86 *cpu);
SIM_CHECKED bool x86_rdtsc(struct x86 *cpu);
SIM_CHECKED bool x86_rdtsc_with_number(struct x86 *cpu); /* RDTSCP */
SIM_CHECKED bool x86_rdpmc(struct x86 *cpu);
bool x86_is_pat(uint64_t value);
void x86_cpuid(struct x86 *cpu);

/* ---- debug registers and single steps (x86_debug.c) ---- */
/* Before and after each instruction while DR7 enables anything, or TF or RF is set. Before: breakpoints on instructions; `eip` is the instruction's.
 * After: single steps and what x86_break_on has met; eip_start is then the next instruction's, which the trap returns to. */
SIM_CHECKED bool x86_break_before(struct x86 *cpu);
SIM_CHECKED bool x86_break_after(struct x86 *cpu);
/* An instruction touches memory or ports. While x86_breaks_on_data, every access has to say so. */
enum x86_break { X86_BREAK_EXECUTE, X86_BREAK_WRITE, X86_BREAK_PORT, X86_BREAK_READ };
void x86_break_on(struct x86 *cpu, enum x86_break kind, uint64_t address, uint32_t bytes);
bool x86_breaks_on_data(const struct x86 *cpu);
SIM_CHECKED bool x86_read_debug(struct x86 *cpu, uint32_t number, uint64_t *out);
SIM_CHECKED bool x86_write_debug(struct x86 *cpu, uint32_t number, uint64_t value);
/* Without checks, reserved bits forced. Not 4 and 5, which are names of 6 and 7. */
void x86_set_debug(struct x86 *cpu, uint32_t number, uint64_t value);

#endif
