/* cpu/x86/x86_compare.c - a comparison and the conditional jump behind it as one operation (cpu/x86/x86_fast.h).
 *
 * The jump keeps its own operation, which runs if the comparison has missed the TLB. */
#include "cpu/x86/x86_fast.h"

/* Conditions from operands and result, for what sets the flags of a difference; the others by x86_condition. */
#define CMP(bits)                                                                                  \
    uint##bits##_t result = (uint##bits##_t)(a - b);                                               \
    x86_lazy_set(cpu, X86_LAZY_SUB##bits, result, a)
#define CMP_HOLDS(bits, code)                                                                      \
    ((code) >> 1 == 1   ? (a < b) != ((code)&1)                                                    \
     : (code) >> 1 == 2 ? (a == b) != ((code)&1)                                                   \
     : (code) >> 1 == 3 ? (a <= b) != ((code)&1)                                                   \
     : (code) >> 1 == 6 ? ((int##bits##_t)a < (int##bits##_t)b) != ((code)&1)                      \
     : (code) >> 1 == 7 ? ((int##bits##_t)a <= (int##bits##_t)b) != ((code)&1)                     \
                        : x86_condition(cpu, (code)))
#define TEST(bits)                                                                                 \
    uint##bits##_t result = (uint##bits##_t)(a & b);                                               \
    cpu->lazy_result = result;                                                                     \
    cpu->lazy_kind = X86_LAZY_LOGIC##bits
#define TEST_HOLDS(bits, code) x86_condition(cpu, (code))

#define BRANCH(kind, bits, code)                                                                   \
    kind(bits);                                                                                    \
    op++;                                                                                          \
    if (kind##_HOLDS(bits, code)) {                                                                \
        X86_JUMP;                                                                                  \
    }                                                                                              \
    X86_NEXT

#define REGISTERS(kind, bits, code)                                                                \
    static X86_OP(kind##bits##_reg_reg_##code)                                                     \
    {                                                                                              \
        uint##bits##_t a = X86_GET(bits, b), b = X86_GET(bits, a);                                 \
        BRANCH(kind, bits, code);                                                                  \
    }                                                                                              \
    static X86_OP(kind##bits##_reg_imm_##code)                                                     \
    {                                                                                              \
        uint##bits##_t a = X86_GET(bits, b), b = (uint##bits##_t)op->immediate;                    \
        BRANCH(kind, bits, code);                                                                  \
    }
#define MEMORY(kind, bits, code, by)                                                               \
    static X86_OP(kind##bits##_reg_##by##_##code)                                                  \
    {                                                                                              \
        X86_READ(bits, by);                                                                        \
        uint##bits##_t b = X86_RM(bits);                                                           \
        uint##bits##_t a = X86_GET(bits, b);                                                       \
        BRANCH(kind, bits, code);                                                                  \
    }                                                                                              \
    static X86_OP(kind##bits##_##by##_reg_##code)                                                  \
    {                                                                                              \
        X86_READ(bits, by);                                                                        \
        uint##bits##_t a = X86_RM(bits);                                                           \
        uint##bits##_t b = X86_GET(bits, b);                                                       \
        BRANCH(kind, bits, code);                                                                  \
    }                                                                                              \
    static X86_OP(kind##bits##_##by##_imm_##code)                                                  \
    {                                                                                              \
        X86_READ(bits, by);                                                                        \
        uint##bits##_t a = X86_RM(bits);                                                           \
        uint##bits##_t b = (uint##bits##_t)op->immediate;                                          \
        BRANCH(kind, bits, code);                                                                  \
    }
#define ALL_FORMS(kind, bits, code) REGISTERS(kind, bits, code) MEMORY(kind, bits, code, flat)

/* The conditions that compilers put behind each. */
/* clang-format off */
#define CMP_CONDITIONS(X, p, q) \
    X(p, q, 2) X(p, q, 3) X(p, q, 4) X(p, q, 5) X(p, q, 6) X(p, q, 7) \
    X(p, q, 12) X(p, q, 13) X(p, q, 14) X(p, q, 15)
#define TEST_CONDITIONS(X, p, q) X(p, q, 4) X(p, q, 5) X(p, q, 8) X(p, q, 9)
/* clang-format on */

CMP_CONDITIONS(ALL_FORMS, CMP, 8)
CMP_CONDITIONS(ALL_FORMS, CMP, 32)
TEST_CONDITIONS(ALL_FORMS, TEST, 8)
TEST_CONDITIONS(ALL_FORMS, TEST, 32)

#define ENTRY(name, form, code) [code] = name##_##form##_##code,
#define ROWS(kind, bits)                                                                           \
    {                                                                                              \
        [X86_REG_REG] = {kind##_CONDITIONS(ENTRY, kind##bits, reg_reg)},                           \
        [X86_REG_IMM] = {kind##_CONDITIONS(ENTRY, kind##bits, reg_imm)},                           \
        [X86_REG_MEM] = {kind##_CONDITIONS(ENTRY, kind##bits, reg_flat)},                          \
        [X86_MEM_REG] = {kind##_CONDITIONS(ENTRY, kind##bits, flat_reg)},                          \
        [X86_MEM_IMM] = {kind##_CONDITIONS(ENTRY, kind##bits, flat_imm)},                          \
    }
/* 16-bit comparisons stay two operations. */
x86_handler *const x86_compare_handlers[2][X86_SIZES][X86_FORM_KINDS][16] = {
    {[X86_SIZE8] = ROWS(CMP, 8), [X86_SIZE32] = ROWS(CMP, 32)},
    {[X86_SIZE8] = ROWS(TEST, 8), [X86_SIZE32] = ROWS(TEST, 32)},
};
