/* cpu/x86/x86.h - an x86 processor: executes guest instructions out of resident memory, to the bit and to the cycle.
 *
 *     cpu/x86_*        the processor: decoding, blocks, integer instructions, segments, gates, tasks
 *     cpu/x87*         its floating-point unit
 *     mmu/guest_mmu.h  paging and TLB                          all of them chips on a board: cpu/board/board.h
 *
 *  P1. Same state, same inputs at the same cycles, same run: nothing depends on the host, the compiler, or where a run is cut into slices.
 *  P2. Interrupts are taken at the first instruction boundary (or iteration of a string instruction) at or after the cycle in which they are raised,
 *      where the architecture allows it there. x86_run never goes more than one instruction beyond its limit.
 *  P3. Faults are restartable: an instruction that faults has changed nothing but accessed and dirty flags, and what the SDM says it may.
 *  P4. A processor touches its own VM's memory and the bus, and nothing else but the cache of cpu/x86/translator, which all share.
 *  P5. Whatever bytes it executes, it ends in a state that hardware could be in.
 *
 * docs/internals/cpu.md says how the interpreter works and how to add an instruction. Undefined flags are as the named processors leave them.
 *
 * Spec: Intel SDM Vol. 1 to 3 (instruction set, system programming); for the order of faults Vol. 3, "Priority Among Simultaneous Exceptions and
 * Interrupts". */
#ifndef ORRERY_CPU_X86_H
#define ORRERY_CPU_X86_H

#include "mmu/guest_mmu.h"
#include "sim/chance.h"
#include "sim/pages/state.h"

struct x86;
struct x86_model; /* cpu/x86/x86_model.h: what a named processor is and has */

/* What the pins lead to; the board's. Callbacks run between two instructions' memory accesses, may read x86_cycles, and may call x86_set_interrupt,
 * x86_raise_nmi, x86_limit and x86_stop, nothing else of the processor. `bytes` is 1, 2 or 4. */
struct x86_bus {
    uint32_t (*port_read)(void *context, uint16_t port, uint32_t bytes);
    void (*port_write)(void *context, uint16_t port, uint32_t bytes, uint32_t value);
    /* Physical addresses where there is no RAM: devices, ROM under 4 GiB. What nobody answers reads as ones. */
    uint32_t (*memory_read)(void *context, struct gpa gpa, uint32_t bytes);
    void (*memory_write)(void *context, struct gpa gpa, uint32_t bytes, uint32_t value);
    /* The processor takes the interrupt that the line announces: its vector. */
    uint8_t (*acknowledge)(void *context);
    /* FERR#: an x87 exception that CR0.NE sends this way; a PC's board makes IRQ 13 of it. May be NULL. */
    void (*float_error)(void *context);
};

struct x86_cpuid; /* cpu/x86/x86_model.h */
enum x86_msr_answer {
    X86_MSR_UNKNOWN, /* the processor looks among its own */
    X86_MSR_DONE,    /* at the cost of an exit */
    X86_MSR_REFUSED, /* #GP */
};
/* The operands of VMCALL, whichever registers the processor's mode takes them from. */
struct x86_hypercall {
    uint64_t control, input, output;
};
/* What a processor with a local APIC has around it: a hypervisor that answers, and other
 * processors. Callbacks get the context of the bus, and obey its rules. */
struct x86_platform {
    /* Changes what the model says. */
    void (*cpuid)(void *context, uint32_t leaf, struct x86_cpuid *answer);
    enum x86_msr_answer (*read_msr)(void *context, uint32_t number, uint64_t *out);
    enum x86_msr_answer (*write_msr)(void *context, uint32_t number, uint64_t value);
    uint64_t (*hypercall)(void *context, const struct x86_hypercall *call);
    /* The cycle that RDTSC counts from, for the processor's own. */
    uint64_t (*stamp)(void *context, uint64_t cycle);
    /* PAUSE. True: another processor waits for its turn, and this one spins until its limit. */
    bool (*is_awaited)(void *context);
    /* CR8: the upper four bits of the local APIC's task priority. */
    uint8_t (*priority)(void *context);
    void (*set_priority)(void *context, uint8_t priority);
    /* The processor takes the INIT that it has deferred. */
    void (*init)(void *context);
};

/* Cycles of what is not plain execution; docs/concepts/models.md has the table and its sources. */
struct x86_costs {
    uint32_t walk_reference_cycles; /* each table entry that a TLB miss reads */
    uint32_t
        port_exit_cycles; /* a port or device access leaves the guest: exit, emulation, entry */
    uint32_t halt_exit_cycles;
};
extern const struct x86_costs x86_costs_default;

struct x86_options {
    const struct x86_model *model;
    uint64_t clock_hz;
    struct guest_mmu *memory; /* borrowed; its code_changed leads to x86_code_changed */
    const struct x86_bus *bus;
    void *bus_context;
    const struct x86_platform *platform; /* NULL: it is alone, and has no local APIC */
    const struct x86_costs *costs;       /* NULL: default */
    struct chance entropy;               /* what RDRAND draws from */
};
/* After power-on: x86_reset. */
struct x86 *x86_new(const struct x86_options *options);
void x86_free(struct x86 *cpu);
/* As the RESET pin does: real mode at F000:FFF0, base FFFF0000. The cycle counter goes on. */
void x86_reset(struct x86 *cpu);
/* As INIT does to a processor that is not the first: it keeps its MSRs and its x87, and is halted
 * until x86_start_up. Neither is called while it runs. */
void x86_await_start_up(struct x86 *cpu);
/* Announces an INIT. Returns true if SVM holds, intercepts or redirects it; the caller then does nothing. */
bool x86_defers_init(struct x86 *cpu);
/* It goes on in real mode, at this address of the first megabyte. */
void x86_start_up(struct x86 *cpu, uint32_t address);
/* After a triple fault: X86_SHUTDOWN. */
bool x86_is_shut_down(const struct x86 *cpu);

/* ---- running ---------------------------------------------------------------------------------------------------------------------- */

enum x86_stop {
    X86_LIMIT,  /* the cycle was reached */
    X86_HALTED, /* HLT, and no interrupt is there to end it; the caller lets time pass: x86_skip */
    X86_SHUTDOWN, /* triple fault; only a reset helps */
    X86_ASKED,    /* x86_stop was called */
};
/* Executes until the cycle `until` (P2). */
enum x86_stop x86_run(struct x86 *cpu, uint64_t until);
/* From a callback: not beyond that cycle, or not beyond this instruction. */
void x86_limit(struct x86 *cpu, uint64_t until);
void x86_stop(struct x86 *cpu);
/* Cycles since power-on, exact also in callbacks. The time-stamp counter is this plus an offset. */
uint64_t x86_cycles(const struct x86 *cpu);
uint64_t x86_time_stamp(const struct x86 *cpu);
/* A halted processor lets time pass. cycle >= x86_cycles. */
void x86_skip(struct x86 *cpu, uint64_t cycle);
/* Halted: an interrupt could end it. Not with interrupts off, for only another processor sends NMIs. */
bool x86_can_wake(const struct x86 *cpu);
/* It is halted, and its pins do not end that: x86_run would say X86_HALTED at once. */
bool x86_is_idle(const struct x86 *cpu);
void x86_set_interrupt(struct x86 *cpu, bool raised);
void x86_raise_nmi(struct x86 *cpu);
/* Memory that instructions were decoded from was changed by a device or the hypervisor. */
void x86_code_changed(struct x86 *cpu, struct gpa gpa, uint32_t bytes);

/* ---- state: of loaders, tests, reports, and migration ----------------------------------------------------------------------------- */

enum x86_register {
    X86_EAX,
    X86_ECX,
    X86_EDX,
    X86_EBX,
    X86_ESP,
    X86_EBP,
    X86_ESI,
    X86_EDI,
    X86_R8,
    X86_R11 = 11
};
#define X86_REGISTERS 16u
enum x86_segment_register { X86_ES, X86_CS, X86_SS, X86_DS, X86_FS, X86_GS, X86_LDTR, X86_TR };
#define X86_SEGMENTS 8u

/* A segment register with what the descriptor said. */
struct x86_segment {
    uint64_t base;
    uint32_t limit; /* in bytes: granularity is in it */
    uint16_t selector;
    uint16_t
        attributes; /* bits 23:8 of the descriptor's second doubleword: type 3:0, S 4, DPL 6:5, P 7, AVL 12, L 13, D/B 14, G 15 */
};
struct x86_table_register {
    uint64_t base;
    uint16_t limit;
};
/* All that software can see, without x87, SSE and most MSRs. Registers have the names of their 32-bit parts. */
struct x86_registers {
    uint64_t general[X86_REGISTERS];
    uint64_t eip;
    uint32_t eflags, efer;
    struct x86_segment segments[X86_SEGMENTS];
    struct x86_table_register gdt, idt;
    uint32_t cr0, cr4;
    uint64_t cr2, cr3;
    uint64_t dr[8];
};
/* While a nested guest runs, they are those with which its hypervisor would go on. */
void x86_get_registers(const struct x86 *cpu, struct x86_registers *out);
/* Taken as they are, unchecked by privilege; reserved bits are forced. For loaders (the state in which a boot protocol hands over) and tests. */
void x86_set_registers(struct x86 *cpu, const struct x86_registers *registers);

void x86_save(const struct x86 *cpu, struct state_writer *writer);
/* Into a processor of the same or a richer model. False: not such a state; then it is as after a reset. */
SIM_CHECKED bool x86_load(struct x86 *cpu, struct state_reader *reader);

/* The last exceptions, newest first: what led to a guest's death (cpu/boot/post_mortem.h). Returns how many there are, at most `max`. No part of the
 * saved state. */
#define X86_TRAIL 8u
struct x86_trail {
    uint8_t vector;
    uint16_t selector; /* of CS */
    uint64_t eip;      /* with CS, where the instruction is */
    uint32_t code;     /* error code, or 0 */
    uint64_t cr2;      /* of a page fault: the address asked for */
};
uint32_t x86_trail(const struct x86 *cpu, struct x86_trail *out, uint32_t max);

/* The last instruction that was #UD because it belongs to an extension that this processor lacks. No part of the saved state. */
struct x86_missed {
    const char *extension; /* "AVX"; NULL: there was none */
    uint64_t eip, count;
};
struct x86_missed x86_missed(const struct x86 *cpu);

/* Has a processor with SVM report the page of each nested write fault. No part of the saved state. */
typedef void x86_nested_observer(void *context, uint64_t page);
void x86_observe_nested_stores(struct x86 *cpu, x86_nested_observer *observer, void *context);

/* What takes the processor from its guest, and for how long. */
enum x86_exit {
    X86_EXIT_PORT,
    X86_EXIT_DEVICE, /* memory of devices */
    X86_EXIT_HALT,
    X86_EXIT_MEMORY, /* pages that are logged, and shadow tables */
    X86_EXIT_MSR,    /* of the local APIC and the hypervisor */
    X86_EXIT_HYPERCALL,
    X86_EXITS
};
struct x86_exit_statistics {
    uint64_t count;
    sim_time ns;
};

struct x86_statistics {
    uint64_t
        instructions; /* a string instruction counts once for each iteration, and once where it has none */
    uint64_t blocks_decoded, blocks_dropped;
    uint64_t interrupts, exceptions[32];
    uint64_t port_accesses, device_accesses, halts, memory_exits, msr_exits, hypercalls;
    sim_time exit_ns; /* lost to dirty logging and shadow paging */
};
void x86_statistics(const struct x86 *cpu, struct x86_statistics *out);
void x86_exits(const struct x86 *cpu, struct x86_exit_statistics out[X86_EXITS]);
void x86_check(const struct x86 *cpu);

#endif
