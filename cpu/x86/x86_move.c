/* cpu/x86/x86_move.c - what moves data, and arithmetic with one operand, in flat segments (cpu/x86/x86_fast.h). */
#include "cpu/x86/x86_fast.h"

/* ---- MOV ---------------------------------------------------------------------------------------------------------------------------- */

#define MOV_REGISTERS(bits)                                                                        \
    static X86_OP(mov##bits##_reg_reg)                                                             \
    {                                                                                              \
        X86_REG##bits(b) = X86_GET(bits, a);                                                       \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    static X86_OP(mov##bits##_reg_imm)                                                             \
    {                                                                                              \
        X86_REG##bits(b) = (uint##bits##_t)op->immediate;                                          \
        X86_NEXT;                                                                                  \
    }
#define MOV_MEMORY(bits, by)                                                                       \
    static X86_OP(mov##bits##_reg_##by)                                                            \
    {                                                                                              \
        X86_READ(bits, by);                                                                        \
        X86_REG##bits(b) = X86_RM(bits);                                                           \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    static X86_OP(mov##bits##_##by##_reg)                                                          \
    {                                                                                              \
        X86_WRITE(bits, by);                                                                       \
        X86_RM(bits) = X86_GET(bits, b);                                                           \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    static X86_OP(mov##bits##_##by##_imm)                                                          \
    {                                                                                              \
        X86_WRITE(bits, by);                                                                       \
        X86_RM(bits) = (uint##bits##_t)op->immediate;                                              \
        X86_NEXT;                                                                                  \
    }
#define MOV(bits)                                                                                  \
    MOV_REGISTERS(bits)                                                                            \
    MOV_MEMORY(bits, flat)                                                                         \
    MOV_MEMORY(bits, segment)
MOV(8)
MOV(16)
MOV(32)

#define MOV_ROW(bits)                                                                              \
    {                                                                                              \
        mov##bits##_reg_reg, mov##bits##_reg_imm, mov##bits##_reg_flat, mov##bits##_reg_segment,   \
            mov##bits##_flat_reg, mov##bits##_segment_reg, mov##bits##_flat_imm,                   \
            mov##bits##_segment_imm                                                                \
    }
x86_handler *const x86_mov_handlers[X86_SIZES][X86_FORM_KINDS] = {MOV_ROW(8), MOV_ROW(16),
                                                                  MOV_ROW(32)};

/* ---- with an operand in a register or in memory ---- */

#define IS_REGISTER_reg     true
#define IS_REGISTER_flat    false
#define IS_REGISTER_segment false
#define PUT(value)          (is_register ? (void)(cell->bits64 = (value)) : (void)(cell->bits32 = (value)))
#define RM_FORM(name, bits, access, by, statement)                                                 \
    static X86_OP(name##_##by)                                                                     \
    {                                                                                              \
        X86_##access(bits, by);                                                                    \
        __attribute__((unused)) const bool is_register = IS_REGISTER_##by;                         \
        statement;                                                                                 \
        X86_NEXT;                                                                                  \
    }
#define RM_FORMS(name, bits, access, statement)                                                    \
    RM_FORM(name, bits, access, reg, statement)                                                    \
    RM_FORM(name, bits, access, flat, statement)                                                   \
    RM_FORM(name, bits, access, segment, statement)

static X86_INLINE uint32_t counted(struct x86 *cpu, enum x86_lazy kind, uint32_t result)
{
    x86_lazy_set(cpu, kind, result, x86_carry(cpu) ? X86_CF : 0);
    return result;
}

static X86_INLINE void multiply_eax(struct x86 *cpu, uint32_t factor)
{
    uint64_t product = (uint64_t)X86_R32(X86_EAX) * factor;
    cpu->r[X86_EAX] = (uint32_t)product;
    cpu->r[X86_EDX] = (uint32_t)(product >> 32);
    x86_set_product_flags(cpu, (uint32_t)product, 4, product >> 32 != 0);
}

RM_FORMS(movzx8, 8, READ, cpu->r[op->b] = X86_RM(8))
RM_FORMS(movzx16, 16, READ, cpu->r[op->b] = X86_RM(16))
RM_FORMS(movsx8, 8, READ, cpu->r[op->b] = X86_SIGNED(8, X86_RM(8)))
RM_FORMS(movsx16, 16, READ, cpu->r[op->b] = X86_SIGNED(16, X86_RM(16)))
RM_FORMS(push, 32, READ, X86_UNLESS(x86_try_push(cpu, X86_RM(32), true), x86_op_miss))
RM_FORMS(inc, 32, WRITE, PUT(counted(cpu, X86_LAZY_INC32, X86_RM(32) + 1)))
RM_FORMS(dec, 32, WRITE, PUT(counted(cpu, X86_LAZY_DEC32, X86_RM(32) - 1)))
RM_FORMS(mul, 32, READ, multiply_eax(cpu, X86_RM(32)))
RM_FORMS(imul, 32, READ, cpu->r[op->b] = x86_multiplied(cpu, X86_R32(op->b), X86_RM(32), true))
RM_FORMS(imul_imm, 32, READ, cpu->r[op->b] = x86_multiplied(cpu, X86_RM(32), op->immediate, true))

x86_handler *const x86_extend_handlers[2][2][X86_RM_KINDS] = {
    {X86_RM_ROW(movzx8), X86_RM_ROW(movzx16)},
    {X86_RM_ROW(movsx8), X86_RM_ROW(movsx16)},
};
x86_handler *const x86_push_handlers[X86_RM_KINDS] = X86_RM_ROW(push);
x86_handler *const x86_inc_handlers[X86_RM_KINDS] = X86_RM_ROW(inc);
x86_handler *const x86_dec_handlers[X86_RM_KINDS] = X86_RM_ROW(dec);
x86_handler *const x86_mul_handlers[X86_RM_KINDS] = X86_RM_ROW(mul);
x86_handler *const x86_imul_handlers[X86_RM_KINDS] = X86_RM_ROW(imul);
x86_handler *const x86_imul_imm_handlers[X86_RM_KINDS] = X86_RM_ROW(imul_imm);

/* ---- the stack ---- */

X86_OP(x86_push32_imm)
{
    X86_UNLESS(x86_try_push(cpu, op->immediate, true), x86_op_miss);
    X86_NEXT;
}

X86_OP(x86_leave32)
{
    uint32_t linear = X86_R32(X86_EBP);
    X86_CELL(32, GUEST_READ, x86_op_miss);
    cpu->r[X86_EBP] = X86_RM(32);
    cpu->r[X86_ESP] = linear + 4;
    X86_NEXT;
}

/* ---- one register ---- */

X86_OP(x86_neg32)
{
    uint32_t result = 0 - X86_R32(op->b);
    cpu->r[op->b] = result;
    x86_lazy_set(cpu, X86_LAZY_SUB32, result, 0);
    X86_NEXT;
}

X86_OP(x86_not32)
{
    cpu->r[op->b] = ~X86_R32(op->b);
    X86_NEXT;
}

X86_OP(x86_cdq)
{
    cpu->r[X86_EDX] = 0 - (X86_R32(X86_EAX) >> 31);
    X86_NEXT;
}

X86_OP(x86_bswap32)
{
    cpu->r[op->b] = __builtin_bswap32(X86_R32(op->b));
    X86_NEXT;
}

/* ---- SETcc, CMOVcc ---- */

/* By a mask: programs use CMOVcc where a branch would be mispredicted. */
static X86_INLINE void move_if(uint64_t *to, uint32_t value, bool holds)
{
    *to = (uint32_t)*to ^ (((uint32_t)*to ^ value) & (0u - holds));
}

#define CONDITIONAL(code)                                                                          \
    static X86_OP(set_##code)                                                                      \
    {                                                                                              \
        X86_REG8(b) = x86_condition(cpu, code);                                                    \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    RM_FORMS(cmov_##code, 32, READ, move_if(&cpu->r[op->b], X86_RM(32), x86_condition(cpu, code)))
X86_EACH_CONDITION(CONDITIONAL)
#define SET(code)  set_##code,
#define CMOV(code) X86_RM_ROW(cmov_##code),
x86_handler *const x86_set_handlers[16] = {X86_EACH_CONDITION(SET)};
x86_handler *const x86_cmov_handlers[16][X86_RM_KINDS] = {X86_EACH_CONDITION(CMOV)};

/* ---- shifts, as x86_shift.c has them ---- */

static X86_INLINE uint32_t shifted_signed(struct x86 *cpu, uint32_t value, uint32_t count)
{
    int32_t last = (int32_t)value >> (count - 1);
    x86_lazy_set(cpu, X86_LAZY_SET32, (uint32_t)(last >> 1), (uint32_t)last & X86_CF);
    return (uint32_t)(last >> 1);
}

#define SHIFT(name, shifted, by)                                                                   \
    X86_OP(name)                                                                                   \
    {                                                                                              \
        uint32_t value = X86_R32(op->b), count = (by) % 32;                                        \
        if (count != 0) {                                                                          \
            cpu->r[op->b] = (shifted);                                                             \
        }                                                                                          \
        X86_NEXT;                                                                                  \
    }
#define SHIFT_BY_CL(name, shifted) static SHIFT(name, shifted, X86_R32(X86_ECX))
SHIFT(x86_sar32, shifted_signed(cpu, value, count), op->immediate)
SHIFT_BY_CL(shl_cl, x86_shifted_left(cpu, value, count, true))
SHIFT_BY_CL(shr_cl, x86_shifted_right(cpu, value, count, true))
SHIFT_BY_CL(sar_cl, shifted_signed(cpu, value, count))
x86_handler *const x86_shift_cl_handlers[8] = {[4] = shl_cl, shr_cl, shl_cl, sar_cl};

X86_OP(x86_rol32_once)
{
    uint32_t value = X86_R32(op->b);
    cpu->r[op->b] = value << 1 | value >> 31;
    x86_set_rotated(cpu, value >> 31, (value >> 31) ^ (value >> 30 & 1));
    X86_NEXT;
}

X86_OP(x86_ror32_once)
{
    uint32_t value = X86_R32(op->b);
    cpu->r[op->b] = value >> 1 | value << 31;
    x86_set_rotated(cpu, value & 1, (value >> 31) ^ (value & 1));
    X86_NEXT;
}

/* ---- string instructions without REP ---- */

static X86_INLINE void compare_al(struct x86 *cpu, uint8_t value)
{
    uint8_t al = *x86_byte(cpu, 0);
    x86_lazy_set(cpu, X86_LAZY_SUB8, (uint8_t)(al - value), al);
}

/* Each charges its own cycle, and then takes the jump that ends its block. The budget's last cycle
 * is left to the plain function, which returns to the loop. */
#define STRING(name, pointer, access, statement)                                                   \
    X86_OP(name)                                                                                   \
    {                                                                                              \
        uint32_t linear = X86_R32(pointer);                                                        \
        X86_UNLESS((cpu->eflags & X86_DF) == 0 && cpu->budget >= 2 << X86_BUDGET_SHIFT,            \
                   x86_op_miss_string);                                                            \
        X86_CELL(8, access, x86_op_miss_string);                                                   \
        statement;                                                                                 \
        cpu->r[pointer] = linear + 1;                                                              \
        cpu->budget -= 1 << X86_BUDGET_SHIFT | 1;                                                  \
        op++;                                                                                      \
        X86_JUMP_ACROSS(0);                                                                        \
    }
STRING(x86_lods8, X86_ESI, GUEST_READ, *x86_byte(cpu, 0) = X86_RM(8))
STRING(x86_scas8, X86_EDI, GUEST_READ, compare_al(cpu, X86_RM(8)))
STRING(x86_stos8, X86_EDI, GUEST_WRITE, X86_RM(8) = *x86_byte(cpu, 0))
