/* cpu/x86/translator/jit_vector.c - SSE and AVX. MMX is left to its plain function.
 *
 * The guest's registers stay in struct x86, and an instruction works on copies in the host's. It leaves the host's upper halves
 * clear, because SSE is slow otherwise. */
#include "cpu/x86/translator/jit_builder.h"

#include "cpu/x86/translator/jit_float.h"
#include "cpu/x86/vector/x86_vector.h"
#include "cpu/x86/x86_vex.h"
#include "sim/basics.h"

#define VZEROUPPER 0x77f8c5u

enum { XMM_THIRD, XMM_REG, XMM_RM, XMM_VEX };
enum { MOVNTPS = 0x12b, MOVNTDQ = 0x1e7, MOVNTDQA = 0x22a, LDDQU = 0x1f0, PCMPISTRI = 0x660363 };

/* The operations that are translated, beside those of jit_float.h. None of them depends on MXCSR. */
static x86_vector_compute *const listed[] = {
    x86_vector_move,           x86_vector_move_scalar,   x86_vector_move_low,
    x86_vector_move_high,      x86_vector_take_high,     x86_vector_lanes,
    x86_vector_pairs,          x86_vector_shift,         x86_vector_shift_by,
    x86_vector_shift_bytes,    x86_vector_pack,          x86_vector_unpack,
    x86_vector_shuffle,        x86_vector_shuffle_two,   x86_vector_shuffle_bytes,
    x86_vector_repeat,         x86_vector_align,         x86_vector_signs,
    x86_vector_extend,         x86_vector_extract,       x86_vector_insert,
    x86_vector_test,           x86_vector_blend,         x86_vector_shift_each,
    x86_vector_broadcast,      x86_vector_permute,       x86_vector_permute_across,
    x86_vector_permute_halves, x86_vector_insert_half,   x86_vector_extract_half,
    x86_vector_aes_round,      x86_vector_aes_unmix,     x86_vector_aes_key,
    x86_vector_carryless,      x86_vector_sha1_rounds,   x86_vector_sha256_rounds,
    x86_vector_sha_message,    x86_vector_insert_single,
};

static struct host_operand xmm_of(uint32_t number)
{
    return jit_field_at(offsetof(struct x86, xmm) + number * sizeof(union x86_vector_value));
}

static struct host_operand upper_of(uint32_t number)
{
    return jit_field_at(offsetof(struct x86, ymm_upper) + number * sizeof(union x86_vector_value));
}

static bool has_vex(const struct jit_instruction *i)
{
    return x86_vex_has(&i->op, X86_VEX);
}

static bool is_256(const struct jit_instruction *i)
{
    return x86_vex_has(&i->op, X86_VEX_256);
}

/* Emits an exit for when SSE or AVX is disabled, once per block. */
static void check_unit(struct jit_builder *b, const struct jit_instruction *i)
{
    bool *is_checked = has_vex(i) ? &b->has_avx : &b->has_sse;
    if (!*is_checked) {
        jit_free_flags(b);
        emit_test_byte(b->e, has_vex(i) ? JIT_FIELD(lacks_avx) : JIT_FIELD(lacks_sse), 1);
        jit_exit_to_plain(b, i, HOST_IF_NE);
        *is_checked = true;
    }
}

/* Loads the guest's vector register `number` into `host`, and returns `host`. */
static uint32_t load(struct jit_builder *b, const struct jit_instruction *i, uint32_t host,
                     uint32_t number)
{
    if (is_256(i)) {
        emit_vex(b->e, HOST_LOAD_XMM, (struct host_vex){0}, host, xmm_of(number));
        emit_vex(b->e, HOST_INSERT_HALF, (struct host_vex){.reg = host, .is_256 = true}, host,
                 upper_of(number));
        emit_bytes(b->e, 1, 1);
    } else {
        emit_modrm(b->e, HOST_LOAD_XMM, 4, host, xmm_of(number));
    }
    return host;
}

static void clear_upper(struct jit_builder *b, uint32_t first, uint32_t count)
{
    emit_modrm(b->e, HOST_XOR_XMM, 4, XMM_THIRD, host_direct(XMM_THIRD));
    for (uint32_t number = first; number < first + count; number++) {
        emit_modrm(b->e, HOST_STORE_XMM, 4, XMM_THIRD, upper_of(number));
    }
}

/* Emits code that copies host vector register `host` to the guest's vector register `number`. A
 * 128-bit VEX instruction also clears the upper half. */
static void store(struct jit_builder *b, const struct jit_instruction *i, uint32_t host,
                  uint32_t number)
{
    if (is_256(i)) {
        emit_vex(b->e, HOST_STORE_XMM, (struct host_vex){0}, host, xmm_of(number));
        emit_vex(b->e, HOST_EXTRACT_HALF, (struct host_vex){.is_256 = true}, host,
                 upper_of(number));
        emit_bytes(b->e, 1, 1);
        return;
    }
    emit_modrm(b->e, HOST_STORE_XMM, 4, host, xmm_of(number));
    if (has_vex(i)) {
        clear_upper(b, number, 1);
    }
}

void jit_zero_upper(struct jit_builder *b, const struct jit_instruction *i)
{
    check_unit(b, i);
    clear_upper(b, 0, X86_REGISTERS);
}

void jit_store_mxcsr(struct jit_builder *b, const struct jit_instruction *i)
{
    check_unit(b, i);
    jit_need_mxcsr(b, i);
    emit_store_mxcsr(b->e, jit_open_rm(b, i));
}

/* Emits the instruction, after loading the sources that ModRM does not name. */
static void emit_itself(struct jit_builder *b, const struct jit_instruction *i, uint32_t reg,
                        struct host_operand rm)
{
    const struct x86_vector_row *row = x86_vector_row(&i->op);
    struct host_vex vex = {.is_256 = is_256(i),
                           .has_w = i->bytes == 8 || (i->opcode & X86_OPCODE_W) != 0};
    uint32_t immediate = i->op.immediate & UINT8_MAX;
    if (row->compute == x86_vector_sha256_rounds ||
        (row->compute == x86_vector_blend && row->variant != 0)) {
        immediate = load(b, i, XMM_THIRD, has_vex(i) ? immediate >> 4 : 0) << 4;
    }
    if (x86_vex_has(&i->op, X86_VEX_HAS_REGISTER)) {
        vex.reg =
            x86_vector_has_digit(row) ? XMM_RM : load(b, i, XMM_VEX, x86_vex_register(&i->op));
    }
    if (has_vex(i)) {
        emit_vex(b->e, i->opcode, vex, reg, rm);
    } else {
        emit_modrm(b->e, i->opcode, i->bytes, reg, rm);
    }
    emit_bytes(b->e, immediate, i->immediate_bytes);
}

static void emit_vector(struct jit_builder *b, const struct jit_instruction *i)
{
    const struct x86_vector_row *row = x86_vector_row(&i->op);
    bool stores = (row->flags & X86_VECTOR_STORES) != 0, looks = (i->effects & JIT_SETS_FLAGS) != 0;
    bool has_xmm = row->reg == X86_XMM && !x86_vector_has_digit(row);
    bool merges = has_vex(i) ? row->compute == x86_vector_fused : row->compute != x86_vector_move;
    check_unit(b, i);
    if (jit_is_float(i)) {
        jit_begin_float(b, i);
    }

    struct host_operand rm =
        i->rm == JIT_UNUSED ? host_direct(load(b, i, XMM_RM, i->op.b)) : jit_open_rm(b, i);
    if (has_xmm && (stores || looks || merges)) {
        (void)load(b, i, XMM_REG, i->op.a);
    }
    emit_itself(b, i, has_xmm ? XMM_REG : jit_open_reg(b, i), rm);

    if (looks) {
        jit_flags_in_host(b, false);
    } else if (has_xmm && !stores) {
        store(b, i, XMM_REG, i->op.a);
    } else if (stores && i->rm == JIT_UNUSED) {
        store(b, i, XMM_RM, has_vex(i) && !has_xmm ? x86_vex_register(&i->op) : i->op.b);
    }
    if (is_256(i)) {
        emit_bytes(b->e, VZEROUPPER, 3);
    }
    if (i->opcode == PCMPISTRI) {
        emit_move(b->e, 4, jit_home(X86_ECX).base, host_direct(HOST_RCX));
    }
    jit_close(b, i);
}

static bool is_listed(const struct x86_vector_row *row, const struct jit_instruction *i)
{
    bool found = i->opcode == PCMPISTRI || jit_is_float(i);
    for (size_t k = 0; k < ARRAY_LENGTH(listed); k++) {
        found |= row->compute == listed[k];
    }
    return found && row->reg != X86_MMX && row->rm != X86_MMX &&
           (row->flags & X86_VECTOR_MASKED) == 0;
}

/* Replaces non-temporal moves with plain moves. LDDQU is replaced too, because it may read
 * beyond its operand. */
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
    i->emit = is_listed(row, i) && jit_host_has(row->row.feature | (has_vex(i) ? X86_HAS_AVX : 0))
                  ? emit_vector
                  : NULL;
    i->bytes = x86_vector_is_doubled(row, &i->op) ? 8 : 4;
    i->rm_bytes = in_memory && i->bytes == 4 ? (uint8_t)x86_avx_bytes(&i->op) : i->bytes;
    if (row->compute == x86_vector_convert && row->reg == X86_GENERAL) {
        i->bytes = (i->op.form & X86_FORM_QUAD) != 0 ? 8 : 4; /* REX.W widens only the result */
    }
    i->is_aligned = has_vex(i) ? x86_avx_is_aligned(&i->op) : x86_vector_is_aligned(row);
    i->reg = row->reg == X86_GENERAL ? JIT_WRITE : JIT_UNUSED;
    if (in_memory || row->rm == X86_GENERAL) {
        i->rm = (row->flags & X86_VECTOR_STORES) != 0 ? JIT_WRITE : JIT_READ;
    }
    i->effects = JIT_MAY_EXIT | ((row->flags & X86_VECTOR_ONLY_LOOKS) != 0 ? JIT_SETS_FLAGS : 0);
}
