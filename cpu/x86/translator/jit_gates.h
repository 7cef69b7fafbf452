/* cpu/x86/translator/jit_gates.h - the use of host registers in translated code, and the
 * transitions between that code and C.
 *
 *  A1. Nine of the guest's registers live in registers of the host. All others stay in struct x86.
 *  A2. Between blocks and at exits, the guest's arithmetic flags are in AX. AH is as LAHF gives it. AL is OF, or JIT_AFTER_LOGIC.
 *  A3. An exit calls C, which returns where to resume. So the host's stack keeps a return
 *      address for each guest call, and the host predicts returns. These addresses are only
 *      guesses, which each return verifies. A call costs at least two cycles, so one budget
 *      bounds the stack to 240 kB more than it had. */
#ifndef ORRERY_CPU_X86_JIT_GATES_H
#define ORRERY_CPU_X86_JIT_GATES_H

#include "cpu/x86/translator/jit_run.h"

#define JIT_T0       HOST_RDX /* temporary: addresses, and operands of ModRM.rm */
#define JIT_T1       HOST_RCX /* temporary: counts, and operands of ModRM.reg */
#define JIT_TLB      HOST_RBX /* cpu->tlb */
#define JIT_BUDGET   HOST_RSI /* cpu->budget, which fits 32 bits */
#define JIT_CPU      HOST_RBP /* cpu + JIT_CPU_BIAS, so that most offsets take one byte */
#define JIT_CPU_BIAS 128

#define JIT_AFTER_LOGIC 0x80u /* OF and AF are clear, whatever AH says */

/* One cycle, in the units of cpu->budget. */
#define JIT_CYCLE (1u << X86_BUDGET_SHIFT)

static inline struct host_operand jit_field_at(size_t offset)
{
    return host_at(JIT_CPU, (int32_t)offset - JIT_CPU_BIAS);
}
#define JIT_FIELD(member) jit_field_at(offsetof(struct jit_processor, member))
/* Returns cpu->r[name] as a memory operand. */
static inline struct host_operand jit_slot(uint32_t name)
{
    return jit_field_at(name * sizeof(uint64_t));
}
/* Returns where translated code keeps a guest register: a host register or its slot (A1). */
struct host_operand jit_home(uint32_t name);

/* Where translated code resumes, and its AX. A NULL `code` leaves translated code. */
struct jit_resumption {
    const uint8_t *code;
    uint64_t flags;
};
typedef struct jit_resumption jit_exit_handler(struct x86 *cpu, uint32_t exit, uint32_t flags);

void jit_gates_emit(struct jit_cache *cache, jit_exit_handler *handler);
/* Runs translated code until the handler leaves it. At each entry and resumption the host's
 * flags also hold the guest's, and T0 holds the stack window's host address. */
void jit_gates_enter(const struct jit_cache *cache, struct x86 *cpu, struct jit_resumption at);

/* Emits code that loads the host's flags from AX. */
void jit_emit_load_flags(struct emitter *e);
/* Emits code that sets T1 to the offset of the TLB entry for the address in register `linear`.
 * With a large TLB that may be T1 itself. */
void jit_emit_tlb_offset(struct emitter *e, bool is_large, uint32_t linear);
#define JIT_TLB_FIELD(member)                                                                      \
    host_indexed(JIT_TLB, JIT_T1, 0, offsetof(struct guest_tlb_entry, member))
/* Jumps to, or calls, the guest's address in T0. */
void jit_emit_look_up(struct emitter *e, enum host_condition how);

#endif
