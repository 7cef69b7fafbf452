#include "cpu/x86/translator/jit_gates.h"

#include "cpu/x86/translator/jit_float.h"

#define FIRST_GATE_AT 64u /* sanitizers read the bytes before a function */

struct host_operand jit_home(uint32_t name)
{
    static const uint8_t homes[X86_REGISTERS] = {
        [X86_EAX] = HOST_R8,  [X86_ECX] = HOST_R9,  [X86_EDX] = HOST_R10,
        [X86_EBX] = HOST_R11, [X86_ESP] = HOST_RDI, [X86_EBP] = HOST_R13,
        [X86_ESI] = HOST_R14, [X86_EDI] = HOST_R15, [X86_R8] = HOST_R12};
    return name < X86_REGISTERS && homes[name] != 0 ? host_direct(homes[name]) : jit_slot(name);
}

void jit_emit_load_flags(struct emitter *e)
{
    /* Of the values that AL can have, only 1 overflows. */
    emit_alu_constant(e, HOST_CMP, 1, host_direct(HOST_RAX), -INT8_MAX);
    emit_bytes(e, HOST_SAHF, 1);
}

/* guest_tlb_index, times the size of an entry. */
void jit_emit_tlb_offset(struct emitter *e, bool is_large, uint32_t linear)
{
    _Static_assert(sizeof(struct guest_tlb_entry) == 1 << 5, "the shift below");
    if (linear != JIT_T1) {
        emit_move(e, 4, JIT_T1, host_direct(linear));
    }
    if (!is_large) {
        emit_shift(e, HOST_SHR, 4, JIT_T1, 12);
        emit_alu(e, HOST_XOR, 4, JIT_T1, host_direct(linear));
    }
    emit_shift(e, HOST_SHR, 4, JIT_T1, MMU_PAGE_SHIFT - 5);
    emit_alu_constant(e, HOST_AND, 4, host_direct(JIT_T1),
                      (int32_t)guest_tlb_shape(is_large).index_mask << 5);
}

void jit_emit_look_up(struct emitter *e, enum host_condition how)
{
    struct host_operand target = host_indexed(JIT_CPU, JIT_T1, 3, JIT_FIELD(targets).displacement);
    emit_move(e, 4, JIT_T1, host_direct(JIT_T0));
    emit_shift(e, HOST_SHR, 4, JIT_T1, 12);
    emit_alu(e, HOST_XOR, 4, JIT_T1, host_direct(JIT_T0));
    emit_alu_constant(e, HOST_AND, 4, host_direct(JIT_T1), JIT_TARGETS - 1);
    emit_alu(e, HOST_ADD, 4, JIT_T1, host_direct(JIT_T1));
    emit_alu(e, HOST_CMP, 8, JIT_T0, target);
    target.displacement += (int32_t)offsetof(struct jit_target, code);
    /* The call is made even on a miss, so that the matching return finds its address. */
    emit_move(e, 8, JIT_T1, target);
    emit_modrm(e, HOST_CMOV + HOST_IF_NE, 8, JIT_T1, JIT_FIELD(not_found));
    emit_jump_through(e, how, host_direct(JIT_T1));
}

/* ---- the gates ---- */

/* The callee-saved registers of the System V ABI. */
static const uint8_t preserved[] = {HOST_RBX, HOST_RBP, HOST_R12, HOST_R13, HOST_R14, HOST_R15};

/* Emits the routine that returns from translated code to C, restoring the host's stack and
 * callee-saved registers. Returns its address. */
static const uint8_t *emit_leave(struct emitter *e)
{
    const uint8_t *start = e->at;
    emit_move(e, 8, HOST_RSP, JIT_FIELD(host_stack));
    for (size_t i = sizeof preserved; i-- > 0;) {
        emit_short(e, HOST_POP, 4, preserved[i]);
    }
    emit_bytes(e, HOST_RET, 1);
    return start;
}

/* Emits the gate that spills the guest's registers and calls the handler. The exit's number is
 * on the stack. The handler's result is left in RAX and RDX. */
static void emit_exit(struct emitter *e, jit_exit_handler *handler, const uint8_t *leave)
{
    for (uint32_t name = 0; name < X86_REGISTERS; name++) {
        if (!jit_home(name).is_memory) {
            emit_store(e, 8, jit_slot(name), jit_home(name).base);
        }
    }
    emit_store(e, 8, JIT_FIELD(cpu.budget), JIT_BUDGET);
    jit_emit_unload_mxcsr(e);
    emit_lea(e, 8, HOST_RDI, JIT_FIELD(cpu));
    emit_short(e, HOST_POP, 4, HOST_RSI);
    emit_move(e, 4, HOST_RDX, host_direct(HOST_RAX));
    emit_move(e, 8, HOST_RBX, host_direct(HOST_RSP));
    emit_alu_constant(e, HOST_AND, 8, host_direct(HOST_RSP), -16);
    emit_constant(e, HOST_RAX, (uintptr_t)handler);
    emit_jump_through(e, HOST_BY_CALL, host_direct(HOST_RAX));
    emit_move(e, 8, HOST_RSP, host_direct(HOST_RBX));
    emit_modrm(e, HOST_TEST, 8, HOST_RAX, host_direct(HOST_RAX));
    (void)emit_jump(e, HOST_IF_E, leave);
}

/* Emits the routine that loads the guest's registers and continues at the jit_resumption in RAX and
 * RDX. Returns its address. */
static const uint8_t *emit_resume(struct emitter *e)
{
    const uint8_t *start = e->at;
    emit_move(e, 8, JIT_T1, host_direct(HOST_RAX));
    emit_move(e, 4, HOST_RAX, host_direct(HOST_RDX));
    for (uint32_t name = 0; name < X86_REGISTERS; name++) {
        if (!jit_home(name).is_memory) {
            emit_move(e, 8, jit_home(name).base, jit_slot(name));
        }
    }
    emit_move(e, 4, JIT_BUDGET, JIT_FIELD(cpu.budget));
    emit_move(e, 8, JIT_TLB, JIT_FIELD(cpu.tlb));
    emit_move(e, 8, JIT_T0, jit_slot(X86_WINDOW_HOST));
    jit_emit_load_flags(e);
    emit_jump_through(e, HOST_ALWAYS, host_direct(JIT_T1));
    return start;
}

/* Emits the routine by which C enters translated code. It saves the host's callee-saved registers
 * and stack pointer, and calls `resume`. */
static void emit_enter(struct emitter *e, const uint8_t *resume, const uint8_t *look_up)
{
    for (size_t i = 0; i < sizeof preserved; i++) {
        emit_short(e, HOST_PUSH, 4, preserved[i]);
    }
    emit_lea(e, 8, JIT_CPU, host_at(HOST_RDI, JIT_CPU_BIAS));
    emit_store(e, 8, JIT_FIELD(host_stack), HOST_RSP);
    emit_move(e, 8, HOST_RAX, host_direct(HOST_RSI));
    /* An unmatched return lands after one of these calls, and the second call pushes a new
     * return address (A3). */
    const uint8_t *bottom = emit_jump(e, HOST_BY_CALL, resume);
    (void)emit_jump(e, HOST_BY_CALL, look_up);
    (void)emit_jump(e, HOST_ALWAYS, bottom);
}

/* Emits the gate that moves the stack window to the page of the guest's RSP, if the TLB allows
 * stores to that page. */
static void emit_move_window(struct emitter *e, bool is_large)
{
    jit_emit_tlb_offset(e, is_large, jit_home(X86_ESP).base);
    emit_move(e, 8, JIT_T0, jit_home(X86_ESP));
    emit_alu_constant(e, HOST_AND, 8, host_direct(JIT_T0), -(int32_t)MMU_PAGE_BYTES);
    emit_alu(e, HOST_CMP, 8, JIT_T0, JIT_TLB_FIELD(write));
    uint8_t *missed = emit_skip(e, HOST_IF_NE);
    emit_store(e, 8, jit_slot(X86_WINDOW_PAGE), JIT_T0);
    emit_move(e, 8, JIT_T0, JIT_TLB_FIELD(host));
    emit_store(e, 8, jit_slot(X86_WINDOW_HOST), JIT_T0);
    emit_alu_constant(e, HOST_AND, 8, jit_slot(X86_WINDOW_CLOSED), 0);
    emit_end_skip(e, missed);
    emit_bytes(e, HOST_RET, 1);
}

void jit_gates_emit(struct jit_cache *cache, jit_exit_handler *handler)
{
    struct emitter e = {cache->code + FIRST_GATE_AT, cache->code + JIT_GATE_BYTES};
    struct jit_gates *gates = &cache->gates;
    const uint8_t *leave = emit_leave(&e);
    /* The next three gates fall through into each other. */
    gates->not_found = e.at;
    emit_store(&e, 8, JIT_FIELD(cpu.eip), JIT_T0);
    emit_bytes(&e, HOST_PUSH_IMMEDIATE, 5); /* exit 0 */
    gates->exit = e.at;
    emit_exit(&e, handler, leave);
    const uint8_t *resume = emit_resume(&e);

    gates->look_up = e.at;
    jit_emit_look_up(&e, HOST_ALWAYS);
    gates->enter = e.at;
    emit_enter(&e, resume, gates->look_up);
    gates->load_mxcsr = e.at;
    jit_emit_load_mxcsr(&e);
    for (uint32_t shape = 0; shape < 2; shape++) {
        gates->move_window[shape] = e.at;
        emit_move_window(&e, shape != 0);
    }
}

void jit_gates_enter(const struct jit_cache *cache, struct x86 *cpu, struct jit_resumption at)
{
    void (*enter)(struct x86 *, const uint8_t *, uint64_t);
    memcpy((void *)&enter, (const void *)&cache->gates.enter, sizeof enter);
    enter(cpu, at.code, at.flags);
}
