#include "cpu/x86/translator/jit_float.h"

#include "cpu/x86/vector/x86_vector.h"
#include "cpu/x86/x86_vex.h"

#define MXCSR_FLAGS 0x3f
#define MXCSR_MASKS (MXCSR_FLAGS << IEEE_MASKS_SHIFT)

#define ROWS       4096u /* as many as x86_vector_note can number */
#define IMMEDIATES 32u

/* ---- what is translated ---- */

static uint32_t immediate_of(const struct jit_instruction *i)
{
    return i->immediate_bytes > 0 ? i->op.immediate & UINT8_MAX : 0;
}

bool jit_is_float(const struct jit_instruction *i)
{
    const struct x86_vector_row *row = x86_vector_row(&i->op);
    if (row->compute != x86_vector_float) {
        return row->compute == x86_vector_float_pairs || row->compute == x86_vector_order ||
               row->compute == x86_vector_convert || row->compute == x86_vector_fused ||
               row->compute == x86_vector_from_16 ||
               (row->compute == x86_vector_to_16 && immediate_of(i) < 16);
    }

    /* Higher bits of the immediates are reserved. */
    switch (row->variant) {
    case X86_FLOAT_COMPARE:
        return immediate_of(i) < (x86_vex_has(&i->op, X86_VEX) ? IMMEDIATES : 8);
    case X86_FLOAT_ROUND:
        return immediate_of(i) < 16;
    default:
        return row->variant != X86_FLOAT_RECIPROCAL && row->variant != X86_FLOAT_RECIPROCAL_ROOT;
    }
}

/* Returns whether the host passes the check of F4, which runs once for each form. */
static bool host_is_exact(const struct jit_builder *b, const struct jit_instruction *i)
{
    /* By row, VEX prefix and operand size, with a bit for each immediate. */
    static struct answers {
        uint32_t probed, passed;
    } forms[ROWS][2][2];
    struct answers *form =
        &forms[(i->op.immediate >> 8) % ROWS][x86_vex_has(&i->op, X86_VEX)][i->bytes == 8];
    uint32_t bit = 1u << immediate_of(i);

    if ((form->probed & bit) == 0) {
        form->probed |= bit;
        form->passed |= jit_float_probe(*b->e, i) ? bit : 0;
    }
    return (form->passed & bit) != 0;
}

void jit_begin_float(struct jit_builder *b, const struct jit_instruction *i)
{
    if (host_is_exact(b, i)) {
        jit_need_mxcsr(b, i);
    } else {
        jit_save_flags(b);
        jit_exit_to_plain(b, i, HOST_ALWAYS);
    }
}

/* ---- MXCSR ---- */

/* Each instruction checks, because a block may resume after any exit. */
void jit_need_mxcsr(struct jit_builder *b, const struct jit_instruction *i)
{
    jit_free_flags(b);
    emit_test_byte(b->e, JIT_FIELD(is_mxcsr_loaded), 1);
    uint8_t *loaded = emit_skip(b->e, HOST_IF_NE);
    (void)emit_jump(b->e, HOST_BY_CALL, b->cache->gates.load_mxcsr);
    jit_exit_to_plain(b, i, HOST_IF_NE);
    emit_end_skip(b->e, loaded);
}

/* Emits an LDMXCSR of `value`, which runs only if guest and host differ in `bits`. It is slow, and
 * they seldom do. */
static void emit_switch(struct emitter *e, struct host_operand value, int32_t bits)
{
    emit_move(e, 4, JIT_T1, JIT_FIELD(cpu.mxcsr));
    emit_alu(e, HOST_XOR, 4, JIT_T1, JIT_FIELD(host_mxcsr));
    emit_alu_constant(e, HOST_AND, 4, host_direct(JIT_T1), bits);
    uint8_t *equal = emit_skip(e, HOST_IF_E);
    emit_load_mxcsr(e, value);
    emit_end_skip(e, equal);
}

void jit_emit_load_mxcsr(struct emitter *e)
{
    emit_move(e, 4, JIT_T1, JIT_FIELD(cpu.mxcsr));
    /* A host without misaligned SSE would fault on that bit. */
    emit_alu_constant(e, HOST_AND, 4, host_direct(JIT_T1), MXCSR_MASKS | X86_MXCSR_MISALIGNED);
    emit_alu_constant(e, HOST_CMP, 4, host_direct(JIT_T1), MXCSR_MASKS);
    uint8_t *unmasked = emit_skip(e, HOST_IF_NE);

    emit_store_mxcsr(e, JIT_FIELD(host_mxcsr));
    emit_switch(e, JIT_FIELD(cpu.mxcsr), ~0);
    emit_alu_constant(e, HOST_OR, 1, JIT_FIELD(is_mxcsr_loaded), 1);
    emit_alu(e, HOST_XOR, 4, JIT_T1, host_direct(JIT_T1)); /* sets ZF */

    emit_end_skip(e, unmasked);
    emit_bytes(e, HOST_RET, 1);
}

/* The guest's exception flags may stay in the host, since no caller relies on those. */
void jit_emit_unload_mxcsr(struct emitter *e)
{
    emit_test_byte(e, JIT_FIELD(is_mxcsr_loaded), 1);
    uint8_t *unloaded = emit_skip(e, HOST_IF_E);
    emit_store_mxcsr(e, JIT_FIELD(cpu.mxcsr));
    emit_switch(e, JIT_FIELD(host_mxcsr), ~MXCSR_FLAGS);
    emit_alu_constant(e, HOST_AND, 1, JIT_FIELD(is_mxcsr_loaded), 0);
    emit_end_skip(e, unloaded);
}
