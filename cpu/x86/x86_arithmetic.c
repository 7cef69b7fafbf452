/* cpu/x86/x86_arithmetic.c - sums, products and quotients, whatever their size and place. */
#include "cpu/x86/x86_functions.h"

__extension__ typedef unsigned __int128 wide;
__extension__ typedef __int128 signed_wide;

/* ADC and SBB with a carry: the flags of the three-part sum. */
static uint64_t with_carry(struct x86 *cpu, uint64_t a, uint64_t b, uint32_t bytes, bool difference)
{
    uint64_t mask = x86_mask(bytes), sign = (mask >> 1) + 1;
    uint64_t result = (difference ? a - b - 1 : a + b + 1) & mask;
    bool carry = difference ? a <= b : result <= a;
    uint32_t flags = (carry ? X86_CF : 0) | ((uint32_t)(a ^ b ^ result) & X86_AF) |
                     (x86_overflow_of(a, b, result, difference, sign) ? X86_OF : 0);
    x86_lazy_set(cpu, x86_lazy_sized(X86_LAZY_SET8, bytes), result, flags);
    return result;
}

uint64_t x86_alu(struct x86 *cpu, uint32_t operation, uint64_t a, uint64_t b, uint32_t bytes)
{
    uint64_t result;
    bool carry = (operation == 2 || operation == 3) && x86_carry(cpu);
    switch (operation) {
    case 1:
    case 4:
    case 6:
        result = operation == 1 ? a | b : operation == 4 ? a & b : a ^ b;
        x86_lazy_set(cpu, x86_lazy_sized(X86_LAZY_LOGIC8, bytes), result, 0);
        return result;
    case 0:
    case 2:
        if (carry) {
            return with_carry(cpu, a, b, bytes, false);
        }
        result = a + b;
        x86_lazy_set(cpu, x86_lazy_sized(X86_LAZY_ADD8, bytes), result & x86_mask(bytes), a);
        break;
    default:
        if (carry) {
            return with_carry(cpu, a, b, bytes, true);
        }
        result = a - b;
        x86_lazy_set(cpu, x86_lazy_sized(X86_LAZY_SUB8, bytes), result & x86_mask(bytes), a);
        break;
    }
    return result & x86_mask(bytes);
}

/* On a register or memory; CMP (7) writes nothing back. */
static bool alu_on_rm(struct x86 *cpu, const struct x86_op *op, uint32_t operation, uint64_t b)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t a;
    if (operation == 7) {
        if (!x86_get_rm(cpu, op, bytes, &a)) {
            return false;
        }
        (void)x86_alu(cpu, operation, a, b, bytes);
        return true;
    }
    if (!x86_modify_rm(cpu, op, bytes, &a)) {
        return false;
    }
    x86_put_modified(cpu, op, bytes, x86_alu(cpu, operation, a, b, bytes));
    return true;
}

bool x86_alu_rm_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t b = x86_get(cpu, x86_reg(op), x86_operand_bytes(op));
    return alu_on_rm(cpu, op, x86_variant(op), b);
}

bool x86_alu_reg_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t b;
    if (!x86_get_rm(cpu, op, bytes, &b)) {
        return false;
    }
    uint32_t operation = x86_variant(op);
    uint64_t result = x86_alu(cpu, operation, x86_get(cpu, x86_reg(op), bytes), b, bytes);
    if (operation != 7) {
        x86_put(cpu, x86_reg(op), bytes, result);
    }
    return true;
}

bool x86_alu_a_imm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t operation = x86_variant(op), bytes = x86_operand_bytes(op);
    uint64_t result = x86_alu(cpu, operation, x86_get(cpu, X86_EAX, bytes),
                              x86_immediate(op) & x86_mask(bytes), bytes);
    if (operation != 7) {
        x86_put(cpu, X86_EAX, bytes, result);
    }
    return true;
}

bool x86_alu_rm_imm(struct x86 *cpu, const struct x86_op *op)
{
    return alu_on_rm(cpu, op, x86_digit(op), x86_immediate(op) & x86_mask(x86_operand_bytes(op)));
}

/* ---- TEST ----------------------------------------------------------------------------------------------------------------------------- */

bool x86_test_rm_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t a;
    if (!x86_get_rm(cpu, op, bytes, &a)) {
        return false;
    }
    (void)x86_alu(cpu, 4, a, x86_get(cpu, x86_reg(op), bytes), bytes);
    return true;
}

bool x86_test_a_imm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    (void)x86_alu(cpu, 4, x86_get(cpu, X86_EAX, bytes), x86_immediate(op) & x86_mask(bytes), bytes);
    return true;
}

bool x86_test_rm_imm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t a;
    if (!x86_get_rm(cpu, op, bytes, &a)) {
        return false;
    }
    (void)x86_alu(cpu, 4, a, x86_immediate(op) & x86_mask(bytes), bytes);
    return true;
}

/* ---- one operand ------------------------------------------------------------------------------------------------------------------------ */

/* INC and DEC leave CF alone. */
static uint64_t step(struct x86 *cpu, uint64_t value, uint32_t bytes, bool down)
{
    uint64_t result = down ? value - 1 : value + 1;
    x86_lazy_set(cpu, x86_lazy_sized(down ? X86_LAZY_DEC8 : X86_LAZY_INC8, bytes),
                 result & x86_mask(bytes), x86_carry(cpu) ? X86_CF : 0);
    return result;
}

bool x86_inc_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    x86_put(cpu, x86_rm(op), bytes, step(cpu, x86_get(cpu, x86_rm(op), bytes), bytes, false));
    return true;
}

bool x86_dec_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    x86_put(cpu, x86_rm(op), bytes, step(cpu, x86_get(cpu, x86_rm(op), bytes), bytes, true));
    return true;
}

bool x86_inc_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put_modified(cpu, op, bytes, step(cpu, value, bytes, false));
    return true;
}

bool x86_dec_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put_modified(cpu, op, bytes, step(cpu, value, bytes, true));
    return true;
}

bool x86_not_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put_modified(cpu, op, bytes, ~value);
    return true;
}

bool x86_neg_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put_modified(cpu, op, bytes, x86_alu(cpu, 5, 0, value, bytes));
    return true;
}

/* ---- products ----------------------------------------------------------------------------------------------------------------------------- */

/* CF and OF: the upper half says something that the lower one does not. SF, ZF, AF and PF are undefined; see docs/internals/cpu.md. */
static bool put_product(struct x86 *cpu, wide product, uint32_t bytes, bool too_long)
{
    x86_put(cpu, X86_EAX, bytes == 1 ? 2 : bytes, (uint64_t)product);
    if (bytes > 1) {
        x86_put(cpu, X86_EDX, bytes, (uint64_t)(product >> bytes * 8));
    }
    x86_set_product_flags(cpu, (uint64_t)product, bytes, too_long);
    return true;
}

bool x86_mul_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_get_rm(cpu, op, bytes, &value)) {
        return false;
    }
    wide product = (wide)value * x86_get(cpu, X86_EAX, bytes);
    return put_product(cpu, product, bytes, product > x86_mask(bytes));
}

static bool is_too_long(signed_wide product, uint32_t bytes)
{
    return x86_signed((uint64_t)product, bytes) != product;
}

bool x86_imul_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_get_rm(cpu, op, bytes, &value)) {
        return false;
    }
    signed_wide product =
        (signed_wide)x86_signed(value, bytes) * x86_signed(cpu->r[X86_EAX], bytes);
    return put_product(cpu, (wide)product, bytes, is_too_long(product, bytes));
}

static bool multiply_into(struct x86 *cpu, const struct x86_op *op, uint64_t a, uint64_t b)
{
    uint32_t bytes = x86_operand_bytes(op);
    signed_wide product = (signed_wide)x86_signed(a, bytes) * x86_signed(b, bytes);
    x86_put(cpu, x86_reg(op), bytes, (uint64_t)product);
    x86_set_product_flags(cpu, (uint64_t)product, bytes, is_too_long(product, bytes));
    return true;
}

bool x86_imul_reg_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    return x86_get_rm(cpu, op, bytes, &value) &&
           multiply_into(cpu, op, x86_get(cpu, x86_reg(op), bytes), value);
}

bool x86_imul_reg_rm_imm(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    return x86_get_rm(cpu, op, x86_operand_bytes(op), &value) &&
           multiply_into(cpu, op, value, x86_immediate(op));
}

/* ---- quotients ------------------------------------------------------------------------------------------------------------------------------ */

/* Signed numbers are divided as their magnitudes. */
static bool divide(struct x86 *cpu, const struct x86_op *op, bool is_signed)
{
    uint32_t bytes = x86_operand_bytes(op), high = bytes == 1 ? 4 /* AH */ : X86_EDX;
    uint64_t divisor, most = x86_mask(bytes);
    if (!x86_get_rm(cpu, op, bytes, &divisor)) {
        return false;
    }
    uint64_t upper = x86_get(cpu, high, bytes);
    bool negative = is_signed && x86_signed(upper, bytes) < 0, flips = negative;
    wide dividend = (negative ? (wide)x86_signed(upper, bytes) : upper) << bytes * 8 |
                    x86_get(cpu, X86_EAX, bytes);
    dividend = negative ? 0 - dividend : dividend;
    if (is_signed && x86_signed(divisor, bytes) < 0) {
        divisor = (0 - divisor) & most;
        flips = !flips;
    }
    wide quotient = divisor != 0 ? dividend / divisor : 0;
    if (divisor == 0 || quotient > (is_signed ? most / 2 + flips : most)) {
        return x86_fault(cpu, X86_DE);
    }
    uint64_t remainder = (uint64_t)dividend - (uint64_t)quotient * divisor;
    x86_put(cpu, X86_EAX, bytes, (uint64_t)(flips ? 0 - quotient : quotient));
    x86_put(cpu, high, bytes, negative ? 0 - remainder : remainder);
    return true;
}

bool x86_div_rm(struct x86 *cpu, const struct x86_op *op)
{
    return divide(cpu, op, false);
}

bool x86_idiv_rm(struct x86 *cpu, const struct x86_op *op)
{
    return divide(cpu, op, true);
}

/* ---- exchange and add, compare and exchange ----------------------------------------------------------------------------------------------------- */

bool x86_xadd(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t a, b = x86_get(cpu, x86_reg(op), bytes);
    if (!x86_modify_rm(cpu, op, bytes, &a)) {
        return false;
    }
    uint64_t sum = x86_alu(cpu, 0, a, b, bytes);
    x86_put(cpu, x86_reg(op), bytes, a);
    x86_put_modified(cpu, op, bytes, sum);
    return true;
}

bool x86_cmpxchg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t found;
    if (!x86_modify_rm(cpu, op, bytes, &found)) {
        return false;
    }
    uint64_t expected = x86_get(cpu, X86_EAX, bytes);
    (void)x86_alu(cpu, 7, expected, found, bytes);
    if (expected == found) {
        x86_put_modified(cpu, op, bytes, x86_get(cpu, x86_reg(op), bytes));
    } else {
        /* Memory is written whatever the outcome (SDM Vol. 2, CMPXCHG). */
        if ((op->form & X86_FORM_MEMORY) != 0) {
            x86_put_modified(cpu, op, bytes, found);
        }
        x86_put(cpu, X86_EAX, bytes, found);
    }
    return true;
}

/* And CMPXCHG16B. */
bool x86_cmpxchg8b(struct x86 *cpu, const struct x86_op *op)
{
    bool user = cpu->cpl == 3;
    uint32_t half = (op->form & X86_FORM_QUAD) != 0 ? 8 : 4;
    uint64_t low, high;
    if (!x86_address(cpu, op, 2 * half, GUEST_WRITE)) {
        return false;
    }
    if (half == 8 && cpu->linear % 16 != 0) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!x86_probe(cpu, cpu->linear, 2 * half, GUEST_WRITE, user) ||
        !x86_read(cpu, cpu->linear, half, user, &low) ||
        !x86_read(cpu, cpu->linear + half, half, user, &high)) {
        return false;
    }
    bool equal = low == x86_get(cpu, X86_EAX, half) && high == x86_get(cpu, X86_EDX, half);
    if (!x86_write(cpu, cpu->linear, half, user, equal ? cpu->r[X86_EBX] : low) ||
        !x86_write(cpu, cpu->linear + half, half, user, equal ? cpu->r[X86_ECX] : high)) {
        return false;
    }
    cpu->r[X86_EAX] = equal ? cpu->r[X86_EAX] : low;
    cpu->r[X86_EDX] = equal ? cpu->r[X86_EDX] : high;
    x86_set_flags(cpu, equal ? X86_ZF : 0, X86_ZF);
    return true;
}

/* Adds with one flag as the carry, and changes no other flag. The prefix 66 belongs to the opcode. */
static bool add_with_flag(struct x86 *cpu, const struct x86_op *op, uint32_t flag)
{
    const uint32_t bytes = (op->form & X86_FORM_QUAD) != 0 ? 8 : 4;
    uint64_t addend;
    if (!x86_get_rm(cpu, op, bytes, &addend)) {
        return false;
    }

    const bool carry = (x86_flags(cpu) & flag) != 0;
    const uint64_t sum = (x86_get(cpu, x86_reg(op), bytes) + addend + carry) & x86_mask(bytes);
    const bool wraps = carry ? sum <= addend : sum < addend;
    x86_put(cpu, x86_reg(op), bytes, sum);
    x86_set_flags(cpu, wraps ? flag : 0, flag);
    return true;
}

bool x86_adcx(struct x86 *cpu, const struct x86_op *op)
{
    return add_with_flag(cpu, op, X86_CF);
}

bool x86_adox(struct x86 *cpu, const struct x86_op *op)
{
    return add_with_flag(cpu, op, X86_OF);
}
