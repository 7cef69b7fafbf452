/* cpu/x86/long/x86_long_select.c - selects the step or fast operation for a 64-bit instruction. */
#include "cpu/x86/long/x86_long.h"

/* The instruction being selected for, identified by its plain function. */
struct choice {
    x86_execute *plain;
    struct x86_op *op;
    uint32_t bytes, size; /* The operand size in bytes, and its log2. */
    uint32_t variant, digit;
    uint8_t reg, rm;
};

/* Selects `handler` instead of a step. */
static enum x86_step runs(struct choice *c, x86_handler *handler)
{
    c->op->run = handler;
    return X86_STEP_NONE;
}

/* Whether a register of that size is AH, CH, DH or BH. */
static bool is_high(const struct choice *c, uint32_t number, uint32_t bytes)
{
    return bytes == 1 && number >= 4 && number < 8 && (c->op->form & X86_FORM_REX) == 0;
}

/* ---- between registers: these cannot miss, so they may overwrite every field ---- */

/* Sets the operands of a register operation. `from` is X86_ZERO for the immediate. */
static void set_registers(struct choice *c, uint8_t to, uint8_t from)
{
    c->op->b = to;
    c->op->a = from;
    c->op->immediate = from == X86_ZERO ? c->op->immediate : 0;
    c->op->mask = x86_mask(c->bytes);
    c->op->scale = (uint8_t)c->size;
}

static enum x86_step on_registers(struct choice *c, x86_handler *handler, uint8_t to, uint8_t from)
{
    set_registers(c, to, from);
    return runs(c, handler);
}

static enum x86_step with_constant(struct choice *c, x86_handler *handler, uint8_t to, uint8_t from,
                                   uint32_t constant)
{
    set_registers(c, to, from);
    c->op->immediate = constant;
    return runs(c, handler);
}

/* Sets up and returns the step that computes `to = (from + constant) & mask`, where `to` and `from`
 * are registers. */
static enum x86_step move(struct choice *c, uint8_t to, uint8_t from, uint32_t constant,
                          uint64_t mask)
{
    c->op->b = to;
    c->op->base = from;
    c->op->index = X86_ZERO;
    c->op->displacement = constant;
    c->op->mask = mask;
    return X86_STEP_long_move;
}

/* Selects the step for an ALU operation without a memory operand. Returns X86_STEP_NONE if there is
 * none; ADC and SBB may get a fast handler instead. */
static enum x86_step alu_registers(struct choice *c, uint32_t operation, uint8_t to, uint8_t from)
{
    struct x86_op *op = c->op;
    if ((c->bytes < 4 && operation < X86_CMP) || is_high(c, to, c->bytes) ||
        is_high(c, from, c->bytes)) {
        return X86_STEP_NONE;
    }
    if (operation == X86_TEST && to == from) { /* it sets the flags of CMP with 0 */
        operation = X86_CMP;
        from = X86_ZERO;
        op->immediate = 0;
    }
    set_registers(c, to, from);
    if (operation == X86_ADC || operation == X86_SBB) {
        return runs(c, operation == X86_ADC ? x86_long_add_carry : x86_long_subtract_borrow);
    }
    op->base = operation >= X86_CMP ? X86_SCRATCH : to;
    if (operation == X86_ADD || operation == X86_SUB || operation == X86_CMP) {
        op->displacement = operation == X86_ADD ? 1 : UINT32_MAX;
        op->scale =
            (uint8_t)x86_lazy_sized(operation == X86_ADD ? X86_LAZY_ADD8 : X86_LAZY_SUB8, c->bytes);
        return X86_STEP_long_sum;
    }
    op->displacement = operation == X86_OR || operation == X86_XOR ? UINT32_MAX : 0;
    op->index = operation == X86_XOR ? 0 : UINT8_MAX;
    op->scale = (uint8_t)x86_lazy_sized(X86_LAZY_LOGIC8, c->bytes);
    return X86_STEP_long_logic;
}

/* Sets a fast handler for a shift or rotation of a register, if there is one. Always returns
 * X86_STEP_NONE. */
static enum x86_step shift(struct choice *c)
{
    uint32_t bits = 8 * c->bytes, count = c->variant == 1 ? 1 : c->op->immediate % bits;
    if (x86_long_shifts[c->digit] != NULL) {
        bool by_cl = c->variant == 2;
        return with_constant(c, x86_long_shifts[c->digit], c->rm, by_cl ? X86_ECX : X86_ZERO,
                             by_cl ? 0 : count);
    }
    if (c->digit > 1 || c->variant != 0 || count < 2) {
        return X86_STEP_NONE;
    }
    c->op->displacement = c->digit == 0 ? 0 : bits - 1;
    return with_constant(c, x86_long_rotate, c->rm, X86_ZERO, c->digit == 0 ? count : bits - count);
}

/* Selects for a register move or extension of 32 or 64 bits. */
static enum x86_step move_registers(struct choice *c)
{
    struct x86_op *op = c->op;
    uint64_t mask = x86_mask(c->bytes);

    if (c->plain == x86_mov_rm_reg || c->plain == x86_mov_reg_rm) {
        bool to_rm = c->plain == x86_mov_rm_reg;
        return move(c, to_rm ? c->rm : c->reg, to_rm ? c->reg : c->rm, 0, mask);
    }
    if (c->plain == x86_mov_rm_imm) {
        return move(c, c->rm, X86_ZERO, op->immediate, mask);
    }
    if (c->plain == x86_mov_reg_imm) { /* all ones, masked */
        return move(c, c->rm, X86_ZERO, UINT32_MAX,
                    (uint64_t)op->displacement << 32 | op->immediate);
    }

    if (c->plain == x86_cbw) {
        return with_constant(c, x86_long_sign_extend, X86_EAX, X86_EAX, 64 - 4 * c->bytes);
    }
    if (c->plain == x86_cmov) {
        return with_constant(c, x86_long_cmovs[c->variant / 2], c->reg, c->rm, c->variant % 2);
    }

    if (is_high(c, c->rm, c->variant)) {
        return X86_STEP_NONE;
    }
    if (c->plain == x86_movzx) {
        return move(c, c->reg, c->rm, 0, x86_mask(c->variant));
    }
    return c->plain == x86_movsx || c->plain == x86_movsxd
               ? with_constant(c, x86_long_sign_extend, c->reg, c->rm, 64 - 8 * c->variant)
               : X86_STEP_NONE;
}

/* Selects for the instructions whose fast form needs 64-bit operands, and then for moves. */
static enum x86_step of_64_bits(struct choice *c)
{
    if (c->plain == x86_push_reg || c->plain == x86_push_imm) {
        c->op->b = c->plain == x86_push_imm ? X86_ZERO : c->rm;
        return X86_STEP_long_push;
    }
    if (c->plain == x86_imul_reg_rm || c->plain == x86_imul_reg_rm_imm) {
        c->op->base = c->rm;
        return on_registers(c, x86_long_multiply, c->reg,
                            c->plain == x86_imul_reg_rm ? c->reg : X86_ZERO);
    }
    if (c->plain == x86_return_near) {
        return c->op->immediate == 0 ? X86_STEP_long_ret : X86_STEP_NONE;
    }
    return c->plain == x86_pop_reg    ? X86_STEP_long_pop
           : c->plain == x86_leave_op ? runs(c, x86_long_leave)
           : c->plain == x86_jump_rm  ? runs(c, x86_long_jump_register)
           : c->plain == x86_call_rm  ? runs(c, x86_long_call_register)
           : c->plain == x86_mul_rm   ? runs(c, x86_long_multiply_wide)
                                      : move_registers(c);
}

/* Selects the step for an instruction without a memory operand. Returns X86_STEP_NONE if there is
 * none, in which case it may have set a fast handler. */
static enum x86_step without_memory(struct choice *c)
{
    x86_execute *plain = c->plain;
    if (plain == x86_alu_rm_reg || plain == x86_test_rm_reg) {
        return alu_registers(c, plain == x86_alu_rm_reg ? c->variant : X86_TEST, c->rm, c->reg);
    }
    if (plain == x86_alu_reg_rm) {
        return alu_registers(c, c->variant, c->reg, c->rm);
    }
    if (plain == x86_alu_rm_imm || plain == x86_test_rm_imm) {
        return alu_registers(c, plain == x86_alu_rm_imm ? c->digit : X86_TEST, c->rm, X86_ZERO);
    }
    if (plain == x86_alu_a_imm || plain == x86_test_a_imm) {
        return alu_registers(c, plain == x86_alu_a_imm ? c->variant : X86_TEST, X86_EAX, X86_ZERO);
    }

    if (plain == x86_sti_op) {
        return runs(c, x86_long_enable_interrupts);
    }

    if (c->bytes < 4) {
        return X86_STEP_NONE;
    }
    if (plain == x86_inc_rm || plain == x86_dec_rm) {
        return with_constant(c, x86_long_count, c->rm, X86_ZERO,
                             plain == x86_inc_rm ? 1 : UINT32_MAX);
    }
    if ((plain == x86_bit_rm_reg || plain == x86_bit_rm_imm) && c->variant == 0) {
        return on_registers(c, x86_long_bit_test, c->rm,
                            plain == x86_bit_rm_reg ? c->reg : X86_ZERO);
    }

    x86_handler *alone = plain == x86_not_rm   ? x86_long_not
                         : plain == x86_neg_rm ? x86_long_negate
                         : plain == x86_bswap  ? x86_long_swap_bytes
                                               : NULL;
    return alone != NULL           ? on_registers(c, alone, c->rm, X86_ZERO)
           : plain == x86_shift_rm ? shift(c)
           : c->bytes == 8         ? of_64_bits(c)
                                   : move_registers(c);
}

/* Returns the 32-bit fast handler of a register-only instruction, which also works in 64-bit
 * mode, or NULL. */
static x86_handler *borrowed(const struct x86_instruction *instruction, struct x86_op *op)
{
    struct x86_comparison unused;
    const struct x86_row *row = instruction->row;
    bool is_quad = (op->form & (X86_FORM_QUAD | X86_FORM_BYTE)) == X86_FORM_QUAD;
    if (is_quad || (row->flags & X86_ROW_TIME) != 0 || row->format == X86_OFFSET ||
        row->execute == x86_float) {
        return NULL;
    }
    op->form |= X86_FORM_ADDRESS32;
    return x86_select_fast(instruction, op, &unused) ? op->run : NULL;
}

/* ---- with memory: `a` and the address stay as the plain function needs them ---- */

/* Folds the FS or GS base into the address (G3). Returns false if the address has no fast form. */
static bool flatten(struct x86_op *op)
{
    uint32_t segment = op->scale >> X86_SEGMENT_SHIFT;
    if ((op->form & X86_FORM_ADDRESS32) != 0 || segment < X86_FS) {
        return (op->form & X86_FORM_ADDRESS32) == 0;
    }
    uint8_t *unused = op->base == X86_ZERO ? &op->base : &op->index;
    if (*unused != X86_ZERO) {
        return false;
    }
    *unused = segment == X86_FS ? X86_FS_BASE : X86_GS_BASE;
    op->scale = (uint8_t)((op->scale & 3) | X86_DS << X86_SEGMENT_SHIFT);
    return true;
}

/* Returns the step for a load of `bytes` bytes. For 2 bytes, sets a fast handler and returns
 * X86_STEP_NONE. */
static enum x86_step load(struct choice *c, uint32_t bytes)
{
    return bytes == 8   ? X86_STEP_long_load
           : bytes == 4 ? X86_STEP_long_load32
           : bytes == 1 ? X86_STEP_long_load8
                        : runs(c, x86_long_load16);
}

/* Returns the step for a store of the operand size. For 2 bytes, sets a fast handler and returns
 * X86_STEP_NONE. */
static enum x86_step store(struct choice *c)
{
    return c->bytes == 8   ? X86_STEP_long_store
           : c->bytes == 4 ? X86_STEP_long_store32
           : c->bytes == 1 ? X86_STEP_long_store8
                           : runs(c, x86_long_store16);
}

/* Selects the step for an instruction with a memory and a register operand. Returns X86_STEP_NONE
 * if there is none, in which case it may have set a fast handler. */
static enum x86_step memory_and_register(struct choice *c)
{
    x86_execute *plain = c->plain;
    c->op->b = c->reg;
    c->op->immediate = 0;
    if (is_high(c, c->reg, c->bytes)) {
        return X86_STEP_NONE;
    }
    if (plain == x86_mov_rm_reg) {
        return store(c);
    }
    if (c->bytes >= 4 && (plain == x86_mov_reg_rm || plain == x86_movzx)) {
        return load(c, plain == x86_movzx ? c->variant : c->bytes);
    }
    if (c->bytes >= 4 && (plain == x86_movsx || plain == x86_movsxd)) {
        return runs(c, x86_long_signed_loads[c->variant / 2]);
    }
    x86_handler *const *row = plain == x86_alu_reg_rm    ? x86_long_alu_from_memory[c->variant]
                              : plain == x86_alu_rm_reg  ? x86_long_alu_to_memory[c->variant]
                              : plain == x86_test_rm_reg ? x86_long_alu_to_memory[X86_TEST]
                              : plain == x86_xchg_rm_reg ? x86_long_exchanges
                              : plain == x86_xadd        ? x86_long_exchange_adds
                              : plain == x86_cmpxchg     ? x86_long_compare_exchanges
                                                         : NULL;
    return runs(c, row != NULL ? row[c->size] : NULL);
}

/* Selects the step for an instruction with a memory operand. Returns X86_STEP_NONE if there is
 * none, in which case it may have set a fast handler. */
static enum x86_step with_memory(struct choice *c)
{
    x86_execute *plain = c->plain;
    c->op->b = X86_ZERO;
    if (plain == x86_mov_rm_imm) {
        return store(c);
    }
    if (plain == x86_alu_rm_imm || plain == x86_test_rm_imm) {
        return runs(c,
                    x86_long_alu_to_memory[plain == x86_alu_rm_imm ? c->digit : X86_TEST][c->size]);
    }
    if (plain == x86_inc_rm || plain == x86_dec_rm) {
        c->op->immediate = plain == x86_inc_rm ? 1 : UINT32_MAX;
        return runs(c, x86_long_counts[c->size]);
    }
    return plain == x86_jump_rm                    ? runs(c, x86_long_jump_memory)
           : plain == x86_call_rm                  ? runs(c, x86_long_call_memory)
           : plain == x86_push_rm && c->bytes == 8 ? runs(c, x86_long_push_memory)
                                                   : memory_and_register(c);
}

enum x86_step x86_long_select(const struct x86_instruction *instruction, struct x86_op *op)
{
    struct choice c = {.plain = instruction->row->execute,
                       .op = op,
                       .bytes = x86_operand_bytes(op),
                       .variant = x86_variant(op),
                       .digit = x86_digit(op),
                       .reg = op->a % X86_REGISTERS,
                       .rm = op->b};
    bool memory = (op->form & X86_FORM_MEMORY) != 0;
    c.size = (uint32_t)__builtin_ctz(c.bytes);

    if (c.plain == x86_nop || (c.plain == x86_xchg_a && c.rm == X86_EAX)) {
        return move(&c, X86_SCRATCH, X86_ZERO, 0, 0);
    }
    if (c.plain == x86_lea && c.bytes >= 4) {
        op->b = c.reg;
        op->mask = x86_mask((op->form & X86_FORM_ADDRESS32) != 0 ? 4 : c.bytes);
        return X86_STEP_long_move;
    }

    if (memory && !flatten(op)) {
        return X86_STEP_NONE;
    }
    if (c.plain == x86_vector) {
        return runs(&c, x86_long_select_vector(instruction, op));
    }
    if (memory) {
        return with_memory(&c);
    }

    enum x86_step step = without_memory(&c);
    return step == X86_STEP_NONE && op->run == NULL ? runs(&c, borrowed(instruction, op)) : step;
}

/* ---- conditional jumps ---- */

/* Conditions, by their x86 encodings. Bit 0 negates a condition. */
enum { BELOW = 2, EQUAL = 4, BELOW_OR_EQUAL = 6, SIGN = 8, LESS = 12, LESS_OR_EQUAL = 14 };

/* Returns a bitmap of the comparison outcomes that satisfy a condition, for x86_long_is_taken. */
static uint32_t orders_of(uint32_t condition)
{
    uint32_t relation = condition & ~1u, orders = 0;
    for (uint32_t order = 0; order < 8; order++) {
        bool differ = relation >= LESS && (order & X86_LONG_SIGNS_DIFFER) != 0;
        bool before = relation != EQUAL && ((order & X86_LONG_BELOW) != 0) != differ;
        bool same = relation != BELOW && relation != LESS && (order & X86_LONG_EQUAL) != 0;
        orders |= ((before || same) ^ (condition & 1)) << order;
    }
    return orders;
}

/* Returns the fused step if `op` is a comparison with memory, and otherwise X86_STEP_NONE. */
static enum x86_step memory_with_jump(struct x86_op *op)
{
    static const uint8_t steps[4] = {X86_STEP_long_if_memory8, X86_STEP_NONE,
                                     X86_STEP_long_if_memory32, X86_STEP_long_if_memory};
    uint32_t size = (uint32_t)__builtin_ctz(x86_operand_bytes(op));
    bool tests = op->run == x86_long_alu_to_memory[X86_TEST][size];
    bool is_second = op->run == x86_long_alu_from_memory[X86_CMP][size];
    op[1].index = tests ? 0 : UINT8_MAX;
    op[1].a = is_second ? UINT8_MAX : 0;
    return tests || is_second || op->run == x86_long_alu_to_memory[X86_CMP][size] ? steps[size]
                                                                                  : X86_STEP_NONE;
}

/* Returns the step that fuses `op` with the jump after it, or `step` if they cannot be fused. */
static enum x86_step with_jump(struct x86_op *op, enum x86_step step, uint32_t condition)
{
    bool in_registers =
        (step == X86_STEP_long_sum || step == X86_STEP_long_logic) && op->base == X86_SCRATCH;
    enum x86_step joined = in_registers ? X86_STEP_long_if_order : memory_with_jump(op);
    if (in_registers) {
        op[1].index = step == X86_STEP_long_logic ? 0 : UINT8_MAX;
    }
    bool with_zero = op[1].index == 0 || (in_registers && op->a == X86_ZERO && op->immediate == 0);
    condition += with_zero && (condition & ~1u) == SIGN ? LESS - SIGN : 0;
    if (joined == X86_STEP_NONE || condition < BELOW || (condition >= SIGN && condition < LESS)) {
        return step;
    }
    op[1].immediate = orders_of(condition);
    if (step == X86_STEP_long_logic) {
        op->scale += X86_LAZY_SUB8 - X86_LAZY_LOGIC8;
    }
    return step == X86_STEP_long_sum && (condition & ~1u) == EQUAL ? X86_STEP_long_if_equal
                                                                   : joined;
}

void x86_long_branch(struct x86_op *ops, uint8_t *steps, uint32_t count, uint32_t condition)
{
    struct x86_op *jump = &ops[count - 1];
    jump->run = x86_long_branches[condition / 2];
    jump->base = condition % 2;
    steps[count - 1] = (condition & ~1u) == EQUAL ? X86_STEP_long_if_zero : X86_STEP_NONE;
    if (count > 1) {
        steps[count - 2] = (uint8_t)with_jump(jump - 1, steps[count - 2], condition);
    }
}
