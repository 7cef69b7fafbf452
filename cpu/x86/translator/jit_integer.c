/* cpu/x86/translator/jit_integer.c - moves and arithmetic: the guest's instruction with the host's operands.
 *
 * Flags that the architecture leaves undefined are given the values of docs/internals/cpu.md, where they matter. */
#include "cpu/x86/translator/jit_builder.h"

#define AL host_direct(HOST_RAX)
#define AH host_direct(HOST_AH)
#define CL host_direct(JIT_T1)

static void emit_itself(struct jit_builder *b, const struct jit_instruction *i, uint32_t reg,
                        struct host_operand rm)
{
    emit_modrm(b->e, i->opcode, i->bytes, reg, rm);
    emit_bytes(b->e, i->op.immediate, i->immediate_bytes);
}

/* Saves the live flags in AX, before an instruction that keeps some of them but clobbers the
 * host's. */
static void keep_flags(struct jit_builder *b, const struct jit_instruction *i)
{
    if (i->flags_matter) {
        jit_save_flags(b);
    }
    jit_flags_in_ax(b);
}

/* ---- all flags are defined ---- */

void jit_nothing(struct jit_builder *b, const struct jit_instruction *i)
{
    (void)b;
    (void)i;
}

void jit_same(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand rm = jit_open_rm(b, i);
    uint32_t reg = jit_open_reg(b, i);
    if ((i->effects & (JIT_READS_FLAGS | (i->flags_matter ? JIT_KEEPS_CARRY : 0))) != 0) {
        jit_load_flags(b);
    }
    emit_itself(b, i, reg, rm);
    if ((i->effects & (JIT_SETS_FLAGS | JIT_KEEPS_CARRY)) != 0) {
        jit_flags_in_host(b, (i->effects & JIT_IS_LOGIC) != 0);
    }
    jit_close(b, i);
}

/* A move between whole registers usually takes one host instruction. */
void jit_move(struct jit_builder *b, const struct jit_instruction *i)
{
    uint32_t to = i->rm == JIT_WRITE ? i->op.b : i->op.a;
    uint32_t from = i->rm == JIT_WRITE ? i->op.a : i->op.b;
    if (!jit_has_memory(i) && i->bytes >= 4 && !jit_home(to).is_memory) {
        emit_move(b->e, i->bytes, jit_home(to).base, jit_home(from));
    } else if (!jit_has_memory(i) && i->bytes == 8) {
        emit_store(b->e, 8, jit_home(to), jit_in_register(b, from, JIT_T1));
    } else {
        jit_same(b, i);
    }
}

void jit_move_constant(struct jit_builder *b, const struct jit_instruction *i)
{
    emit_constant(b->e, jit_open_rm(b, i).base,
                  (uint64_t)i->op.displacement << 32 | i->op.immediate);
    jit_close(b, i);
}

void jit_lea(struct jit_builder *b, const struct jit_instruction *i)
{
    uint32_t to = jit_open_reg(b, i);
    if (i->op.base == X86_NEXT_EIP) {
        emit_constant(b->e, to, (i->next_eip + x86_displacement(&i->op)) & x86_mask(i->bytes));
    } else {
        emit_lea(b->e, i->bytes, to, jit_offset(b, i));
    }
    jit_close(b, i);
}

/* CDQE */
void jit_widen(struct jit_builder *b, const struct jit_instruction *i)
{
    emit_modrm(b->e, HOST_MOVSXD, i->bytes, jit_home(X86_EAX).base, jit_home(X86_EAX));
}

static void emit_sign_of_a(struct jit_builder *b, uint32_t bytes, uint32_t to)
{
    emit_move(b->e, bytes, to, jit_home(X86_EAX));
    emit_shift(b->e, HOST_SAR, bytes, to, 8 * bytes - 1);
}

/* CDQ, CQO */
void jit_spread_sign(struct jit_builder *b, const struct jit_instruction *i)
{
    keep_flags(b, i);
    emit_sign_of_a(b, i->bytes, jit_home(X86_EDX).base);
}

void jit_swap_bytes(struct jit_builder *b, const struct jit_instruction *i)
{
    emit_short(b->e, HOST_BSWAP, i->bytes, jit_open_rm(b, i).base);
    jit_close(b, i);
}

/* XCHG is done with moves, because the host's XCHG would lock its bus. */
void jit_exchange(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand rm = jit_open_rm(b, i);
    uint32_t reg = jit_open_reg(b, i);
    emit_short(b->e, HOST_PUSH, 4, HOST_RAX);
    emit_move(b->e, i->bytes, HOST_RAX, rm);
    emit_store(b->e, i->bytes, rm, reg);
    emit_move(b->e, i->bytes, reg, host_direct(HOST_RAX));
    emit_short(b->e, HOST_POP, 4, HOST_RAX);
    jit_close(b, i);
}

void jit_compare_exchange(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand rm = jit_open_rm(b, i);
    emit_move(b->e, 8, HOST_RAX, jit_home(X86_EAX));
    emit_itself(b, i, jit_open_reg(b, i), rm);
    emit_modrm(b->e, HOST_CMOV + HOST_IF_NE, 8, jit_home(X86_EAX).base, host_direct(HOST_RAX));
    jit_flags_in_host(b, false);
}

/* ---- shifts and bits ---- */

static bool is_by_cl(const struct jit_instruction *i)
{
    return x86_variant(&i->op) == 2;
}

/* Loads the count of a shift by CL. Returns the skip that preserves the flags for a count of 0,
 * or NULL if none is needed. */
static uint8_t *open_count(struct jit_builder *b, const struct jit_instruction *i,
                           struct host_operand rm)
{
    if (!is_by_cl(i)) {
        return NULL;
    }
    keep_flags(b, i);
    emit_move(b->e, 4, JIT_T1, jit_home(X86_ECX));
    if (i->bytes == 4) { /* the upper half is cleared with any count */
        emit_move(b->e, 4, rm.base, rm);
    }
    if (!i->flags_matter) {
        return NULL;
    }
    emit_test_byte(b->e, CL, 8u * i->bytes - 1);
    return emit_skip(b->e, HOST_IF_E);
}

static void close_count(struct jit_builder *b, const struct jit_instruction *i, uint8_t *skip)
{
    if (skip != NULL) {
        emit_end_skip(b->e, skip);
    }
    jit_flags_in_ax(b);
    jit_close(b, i);
}

/* Sets the host's OF as a shift by 1 would. Clobbers RAX. */
static void try_one_place(struct jit_builder *b, const struct jit_instruction *i,
                          struct host_operand rm)
{
    emit_move(b->e, i->bytes, HOST_RAX, rm);
    emit_shift(b->e, x86_digit(&i->op), i->bytes, HOST_RAX, 1);
}

void jit_shift(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand rm = jit_open_rm(b, i);
    uint8_t *skip = open_count(b, i, rm);
    if (i->flags_matter) {
        try_one_place(b, i, rm);
        emit_modrm(b->e, HOST_SET + HOST_IF_O, 1, 0, AL);
    }
    emit_itself(b, i, x86_digit(&i->op), rm);
    jit_undefined(b, X86_OF | X86_AF);
    if (i->flags_matter) {
        emit_bytes(b->e, HOST_LAHF, 1);
        emit_alu_constant(b->e, HOST_AND, 1, AH, ~(int32_t)X86_AF);
    }
    close_count(b, i, skip);
}

/* Copies the host's CF into bit 0 of AH, if the flags are live. */
static void take_carry(struct jit_builder *b, const struct jit_instruction *i)
{
    if (i->flags_matter) {
        emit_modrm(b->e, HOST_SET + HOST_IF_B, 1, 0, CL);
        emit_alu_constant(b->e, HOST_AND, 1, AH, ~(int32_t)X86_CF);
        emit_alu(b->e, HOST_OR, 1, HOST_AH, CL);
    }
}

void jit_rotate(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand rm = jit_open_rm(b, i);
    keep_flags(b, i);
    uint8_t *skip = open_count(b, i, rm);
    if (i->flags_matter && (is_by_cl(i) || i->op.immediate == 1)) {
        jit_settle_adjust_flag(b);
        emit_short(b->e, HOST_PUSH, 4, HOST_RAX);
        try_one_place(b, i, rm);
        emit_short(b->e, HOST_POP, 4, HOST_RAX);
        emit_modrm(b->e, HOST_SET + HOST_IF_O, 1, 0, AL);
    }
    emit_itself(b, i, x86_digit(&i->op), rm);
    jit_undefined(b, X86_OF);
    take_carry(b, i);
    close_count(b, i, skip);
}

void jit_bit(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand rm = jit_open_rm(b, i);
    uint32_t reg = jit_open_reg(b, i);
    /* A bit offset in a register can reach beyond a memory operand, on the host too (J2). */
    if (i->reg != JIT_UNUSED && jit_has_memory(i)) {
        jit_free_flags(b);
        emit_alu_constant(b->e, HOST_CMP, i->bytes, host_direct(reg), 8 * i->bytes);
        jit_exit_to_plain(b, i, HOST_IF_AE);
    } else if (rm.is_memory && !jit_has_memory(i)) {
        rm = host_direct(jit_in_register(b, i->op.b, JIT_T0));
    }
    keep_flags(b, i);
    emit_modrm(b->e, i->opcode, i->bytes, reg, rm);
    emit_bytes(b->e, i->op.immediate % (8u * i->bytes), i->immediate_bytes);
    jit_undefined(b, X86_OF | X86_SF | X86_AF | X86_PF | X86_ZF);
    take_carry(b, i);
    jit_close(b, i);
}

/* BSF and BSR, also where F3 would make TZCNT and LZCNT of them on the host. For a source of 0 the host's result is undefined. */
void jit_scan(struct jit_builder *b, const struct jit_instruction *i)
{
    emit_itself(b, i, JIT_T1, jit_open_rm(b, i));
    jit_undefined(b, X86_ARITHMETIC & ~X86_ZF);
    if (b->cache->scrambles) {
        emit_modrm(b->e, HOST_CMOV + HOST_IF_E, 8, JIT_T1, host_direct(JIT_BUDGET));
    }
    emit_constant(b->e, HOST_RAX, (X86_ZF | X86_PF) << 8);
    uint8_t *none = emit_skip(b->e, HOST_IF_E);
    emit_store(b->e, 8, jit_home(i->op.a), JIT_T1);
    if (i->flags_matter) {
        emit_modrm(b->e, HOST_TEST8, 1, JIT_T1, CL);
        jit_undefined(b, X86_AF);
        emit_bytes(b->e, HOST_LAHF, 1);
        emit_alu_constant(b->e, HOST_AND, 4, host_direct(HOST_RAX), X86_PF << 8);
    }
    emit_end_skip(b->e, none);
    jit_flags_in_ax(b);
}

/* ---- products and quotients ---- */

static void set_product_flags(struct jit_builder *b, const struct jit_instruction *i, uint32_t low)
{
    jit_undefined(b, X86_SF | X86_ZF | X86_AF | X86_PF);
    if (i->flags_matter) {
        emit_modrm(b->e, HOST_SET + HOST_IF_O, 1, 0, AL);
        emit_modrm(b->e, HOST_TEST, i->bytes, low, host_direct(low));
        jit_undefined(b, X86_AF);
        emit_bytes(b->e, HOST_LAHF, 1);
        emit_alu_constant(b->e, HOST_AND, 1, AH, X86_SF | X86_PF);
        emit_alu(b->e, HOST_OR, 1, HOST_AH, AL); /* CF is OF */
    }
    jit_flags_in_ax(b);
}

void jit_multiply(struct jit_builder *b, const struct jit_instruction *i)
{
    struct host_operand rm = jit_open_rm(b, i);
    uint32_t reg = jit_open_reg(b, i);
    emit_itself(b, i, reg, rm);
    jit_close(b, i);
    set_product_flags(b, i, reg);
}

/* Emits a multiplication or division on the host's RAX and RDX (T0), and stores both as the
 * guest's. */
static void emit_on_pair(struct jit_builder *b, const struct jit_instruction *i,
                         struct host_operand rm)
{
    emit_move(b->e, 8, HOST_RAX, jit_home(X86_EAX));
    emit_itself(b, i, x86_digit(&i->op), rm);
    emit_store(b->e, 8, jit_home(X86_EAX), HOST_RAX);
    emit_store(b->e, 8, jit_home(X86_EDX), jit_take_t0(b));
}

void jit_multiply_wide(struct jit_builder *b, const struct jit_instruction *i)
{
    emit_on_pair(b, i, jit_open_rm(b, i));
    set_product_flags(b, i, jit_home(X86_EAX).base);
}

/* The host divides only where it cannot fault (J3). For IDIV, the dividend must fit in its lower
 * half and the divisor must be positive. */
void jit_divide(struct jit_builder *b, const struct jit_instruction *i)
{
    emit_move(b->e, i->bytes, JIT_T1, jit_open_rm(b, i));
    jit_free_flags(b);
    if (i->row->execute == x86_idiv_rm) {
        emit_sign_of_a(b, i->bytes, JIT_T0);
        emit_alu(b->e, HOST_CMP, i->bytes, JIT_T0, jit_home(X86_EDX));
        jit_exit_to_plain(b, i, HOST_IF_NE);
        emit_alu_constant(b->e, HOST_CMP, i->bytes, host_direct(JIT_T1), 0);
        jit_exit_to_plain(b, i, HOST_IF_LE);
    } else {
        emit_move(b->e, i->bytes, JIT_T0, jit_home(X86_EDX));
        emit_alu(b->e, HOST_CMP, i->bytes, JIT_T0, host_direct(JIT_T1));
        jit_exit_to_plain(b, i, HOST_IF_AE);
    }
    emit_short(b->e, HOST_PUSH, 4, HOST_RAX);
    emit_on_pair(b, i, host_direct(JIT_T1));
    jit_undefined(b, X86_ARITHMETIC);
    emit_short(b->e, HOST_POP, 4, HOST_RAX);
}
