/* cpu/x86/translator/jit_vector.c - SSE that computes in integers. Floating point and MMX are left to their plain function.
 *
 * The guest's XMM registers stay in struct x86. An instruction works on the host's XMM0 for ModRM.reg, and XMM1 for ModRM.rm. */
#include "cpu/x86/translator/jit_builder.h"

#include "cpu/x86/vector/x86_vector.h"

enum { XMM_REG, XMM_RM };
enum { MOVNTPS = 0x12b, MOVNTDQ = 0x1e7, MOVNTDQA = 0x22a, LDDQU = 0x1f0, PCMPISTRI = 0x660363 };

/* None of these has an implicit operand, or depends on MXCSR. */
static x86_vector_compute *const listed[] = {
    x86_vector_move,      x86_vector_move_scalar, x86_vector_move_low,      x86_vector_move_high,
    x86_vector_take_high, x86_vector_lanes,       x86_vector_pairs,         x86_vector_shift,
    x86_vector_shift_by,  x86_vector_shift_bytes, x86_vector_pack,          x86_vector_unpack,
    x86_vector_shuffle,   x86_vector_shuffle_two, x86_vector_shuffle_bytes, x86_vector_repeat,
    x86_vector_align,     x86_vector_signs,       x86_vector_extend,        x86_vector_extract,
    x86_vector_insert,    x86_vector_test,
};

static struct host_operand xmm_of(uint32_t number)
{
    return jit_field_at(offsetof(struct x86, xmm) + number * sizeof(union x86_vector_value));
}

static struct host_operand open_rm(struct jit_builder *b, const struct jit_instruction *i)
{
    if (i->rm == JIT_UNUSED) {
        emit_modrm(b->e, HOST_LOAD_XMM, 4, XMM_RM, xmm_of(i->op.b));
        return host_direct(XMM_RM);
    }
    return jit_open_rm(b, i);
}

static void emit_vector(struct jit_builder *b, const struct jit_instruction *i)
{
    const struct x86_vector_row *row = x86_vector_row(&i->op);
    bool stores = (row->flags & X86_VECTOR_STORES) != 0;
    bool has_digit = row->compute == x86_vector_shift_by || row->compute == x86_vector_shift_bytes;
    bool has_xmm = row->reg == X86_XMM && !has_digit;
    if (!b->has_sse) {
        jit_free_flags(b);
        emit_test_byte(b->e, JIT_FIELD(lacks_sse), 1);
        jit_exit_to_plain(b, i, HOST_IF_NE);
        b->has_sse = true;
    }
    struct host_operand rm = open_rm(b, i);
    if (has_xmm && (stores || row->compute != x86_vector_move)) {
        emit_modrm(b->e, HOST_LOAD_XMM, 4, XMM_REG, xmm_of(i->op.a));
    }
    emit_modrm(b->e, i->opcode, i->bytes, has_xmm ? XMM_REG : jit_open_reg(b, i), rm);
    emit_bytes(b->e, i->op.immediate, i->immediate_bytes);
    if ((i->effects & JIT_SETS_FLAGS) != 0) {
        jit_flags_in_host(b, false);
    } else if (has_xmm && !stores) {
        emit_modrm(b->e, HOST_STORE_XMM, 4, XMM_REG, xmm_of(i->op.a));
    } else if (stores && i->rm == JIT_UNUSED) {
        emit_modrm(b->e, HOST_STORE_XMM, 4, XMM_RM, xmm_of(i->op.b));
    }
    if (i->opcode == PCMPISTRI) {
        emit_move(b->e, 4, jit_home(X86_ECX).base, host_direct(HOST_RCX));
    }
    jit_close(b, i);
}

static bool is_listed(const struct x86_vector_row *row, uint32_t opcode)
{
    bool found = opcode == PCMPISTRI;
    for (size_t k = 0; k < sizeof listed / sizeof *listed; k++) {
        found |= row->compute == listed[k];
    }
    return found && row->reg != X86_MMX && row->rm != X86_MMX &&
           (row->flags & X86_VECTOR_MASKED) == 0;
}

/* Hints to the host's caches are left out, and LDDQU may read more than its operand. */
static uint32_t without_hint(uint32_t opcode)
{
    uint32_t bare = opcode & UINT16_MAX;
    return bare == MOVNTPS || bare == MOVNTDQ  ? HOST_STORE_XMM
           : bare == MOVNTDQA || bare == LDDQU ? HOST_LOAD_XMM
                                               : opcode;
}

void jit_describe_vector(struct jit_instruction *i)
{
    const struct x86_vector_row *row = x86_vector_row(&i->op);
    bool in_memory = (i->op.form & X86_FORM_MEMORY) != 0;
    i->opcode = without_hint(x86_vector_opcode(row));
    i->emit = is_listed(row, i->opcode) ? emit_vector : NULL;
    i->bytes = i->bytes == 8 && (row->flags & X86_VECTOR_SIZED) != 0 ? 8 : 4;
    i->rm_bytes = in_memory && i->bytes == 4 ? row->bytes : i->bytes;
    i->is_aligned = x86_vector_is_aligned(row);
    i->reg = row->reg == X86_GENERAL ? JIT_WRITE : JIT_UNUSED;
    if (in_memory || row->rm == X86_GENERAL) {
        i->rm = (row->flags & X86_VECTOR_STORES) != 0 ? JIT_WRITE : JIT_READ;
    }
    i->effects = JIT_MAY_EXIT | ((row->flags & X86_VECTOR_ONLY_LOOKS) != 0 ? JIT_SETS_FLAGS : 0);
}
