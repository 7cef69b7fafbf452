/* cpu/x86/x86_alu.c - ADD, OR, ADC, SBB, AND, SUB, XOR, CMP and TEST with each form of operands (cpu/x86/x86_fast.h). */
#include "cpu/x86/x86_fast.h"

/* Each makes `result` of `a` and `b`, and leaves the flags. */
#define SUM(bits)                                                                                  \
    uint##bits##_t result = (uint##bits##_t)(a + b);                                               \
    x86_lazy_set(cpu, X86_LAZY_ADD##bits, result, a)
#define DIFFERENCE(bits)                                                                           \
    uint##bits##_t result = (uint##bits##_t)(a - b);                                               \
    x86_lazy_set(cpu, X86_LAZY_SUB##bits, result, a)
#define LOGIC(bits, expression)                                                                    \
    uint##bits##_t result = (uint##bits##_t)(expression);                                          \
    cpu->lazy_result = result;                                                                     \
    cpu->lazy_kind = X86_LAZY_LOGIC##bits
#define DISJUNCTION(bits) LOGIC(bits, a | b)
#define CONJUNCTION(bits) LOGIC(bits, a &b)
#define EXCLUSIVE(bits)   LOGIC(bits, a ^ b)
/* No branch depends on the carry, which is unpredictable in multi-word arithmetic. */
#define WITH_CARRY(bits, expression, difference)                                                   \
    uint64_t wide = (expression);                                                                  \
    uint##bits##_t result = (uint##bits##_t)wide;                                                  \
    bool overflow = x86_overflow_of(a, b, result, difference, 1u << ((bits)-1));                   \
    x86_lazy_set(cpu, X86_LAZY_SET##bits, result,                                                  \
                 (uint32_t)(wide >> (bits)&X86_CF) | ((uint32_t)(a ^ b ^ result) & X86_AF) |       \
                     overflow * X86_OF)
#define SUM_CARRY(bits)        WITH_CARRY(bits, (uint64_t)a + b + x86_carry(cpu), false)
#define DIFFERENCE_CARRY(bits) WITH_CARRY(bits, (uint64_t)a - b - x86_carry(cpu), true)

/* ---- forms; WRITE, or READ for what only compares ----------------------------------------------------------------------------------- */

#define WRITE_REG(bits) X86_REG##bits(b) = result
#define READ_REG(bits)  (void)result
#define WRITE_END(bits) X86_RM(bits) = result
#define READ_END(bits)  (void)result

#define REGISTER_FORMS(name, bits, operation, access)                                              \
    static X86_OP(name##bits##_reg_reg)                                                            \
    {                                                                                              \
        uint##bits##_t a = X86_GET(bits, b), b = X86_GET(bits, a);                                 \
        operation(bits);                                                                           \
        access##_REG(bits);                                                                        \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    static X86_OP(name##bits##_reg_imm)                                                            \
    {                                                                                              \
        uint##bits##_t a = X86_GET(bits, b), b = (uint##bits##_t)op->immediate;                    \
        operation(bits);                                                                           \
        access##_REG(bits);                                                                        \
        X86_NEXT;                                                                                  \
    }
#define MEMORY_FORMS(name, bits, operation, access, by)                                            \
    static X86_OP(name##bits##_reg_##by)                                                           \
    {                                                                                              \
        X86_READ(bits, by);                                                                        \
        uint##bits##_t b = X86_RM(bits);                                                           \
        uint##bits##_t a = X86_GET(bits, b);                                                       \
        operation(bits);                                                                           \
        access##_REG(bits);                                                                        \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    static X86_OP(name##bits##_##by##_reg)                                                         \
    {                                                                                              \
        X86_##access(bits, by);                                                                    \
        uint##bits##_t a = X86_RM(bits);                                                           \
        uint##bits##_t b = X86_GET(bits, b);                                                       \
        operation(bits);                                                                           \
        access##_END(bits);                                                                        \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    static X86_OP(name##bits##_##by##_imm)                                                         \
    {                                                                                              \
        X86_##access(bits, by);                                                                    \
        uint##bits##_t a = X86_RM(bits);                                                           \
        uint##bits##_t b = (uint##bits##_t)op->immediate;                                          \
        operation(bits);                                                                           \
        access##_END(bits);                                                                        \
        X86_NEXT;                                                                                  \
    }
#define FORMS(name, bits, operation, access)                                                       \
    REGISTER_FORMS(name, bits, operation, access)                                                  \
    MEMORY_FORMS(name, bits, operation, access, flat)                                              \
    MEMORY_FORMS(name, bits, operation, access, segment)
#define SIZES(name, operation, access)                                                             \
    FORMS(name, 8, operation, access)                                                              \
    FORMS(name, 16, operation, access)                                                             \
    FORMS(name, 32, operation, access)

SIZES(add, SUM, WRITE)
SIZES(or, DISJUNCTION, WRITE)
SIZES(adc, SUM_CARRY, WRITE)
SIZES(sbb, DIFFERENCE_CARRY, WRITE)
SIZES(and, CONJUNCTION, WRITE)
SIZES(sub, DIFFERENCE, WRITE)
SIZES(xor, EXCLUSIVE, WRITE)
SIZES(cmp, DIFFERENCE, READ)
SIZES(test, CONJUNCTION, READ)

#define ROW(name, bits)                                                                            \
    {                                                                                              \
        name##bits##_reg_reg, name##bits##_reg_imm, name##bits##_reg_flat,                         \
            name##bits##_reg_segment, name##bits##_flat_reg, name##bits##_segment_reg,             \
            name##bits##_flat_imm, name##bits##_segment_imm                                        \
    }
#define ROWS(name)                                                                                 \
    {                                                                                              \
        ROW(name, 8), ROW(name, 16), ROW(name, 32)                                                 \
    }
x86_handler *const x86_alu_handlers[9][X86_SIZES][X86_FORM_KINDS] = {
    ROWS(add), ROWS(or),  ROWS(adc), ROWS(sbb), ROWS(and),
    ROWS(sub), ROWS(xor), ROWS(cmp), ROWS(test)};
