/* cpu/x86/x86_table.c - the instruction set. Opcode maps: SDM Vol. 2, appendix A. */
#include "cpu/x86/x86_table.h"

#include "cpu/x86/x86_svm.h"
#include "sim/basics.h"

#define BYTE     X86_ROW_BYTE
#define LOCK     X86_ROW_LOCK
#define JUMP     X86_ROW_JUMP
#define SYSTEM   X86_ROW_SYSTEM
#define MEMORY   X86_ROW_MEMORY
#define REGISTER X86_ROW_REGISTER
#define OPCODE   X86_ROW_OPCODE
#define TIME     X86_ROW_TIME
#define LEGACY   X86_ROW_LEGACY
#define STACK    X86_ROW_STACK
#define NEAR     X86_ROW_NEAR

/* What a row says beside its function: format, flags, variant, cycles. */
#define ROW(function, format_, flags_, variant_, cycles_)                                          \
    {                                                                                              \
        .execute = (function), .format = (format_), .flags = (flags_), .variant = (variant_),      \
        .cycles = (cycles_)                                                                        \
    }
#define GROUP(rows, format_)                                                                       \
    {                                                                                              \
        .group = (rows), .format = (format_)                                                       \
    }
#define FEATURE(function, format_, flags_, variant_, cycles_, feature_)                            \
    {                                                                                              \
        .execute = (function), .format = (format_), .flags = (flags_), .variant = (variant_),      \
        .cycles = (cycles_), .feature = (feature_)                                                 \
    }
#define EIGHT(opcode, ...)                                                                         \
    [(opcode)] = __VA_ARGS__, [(opcode) + 1] = __VA_ARGS__, [(opcode) + 2] = __VA_ARGS__,          \
    [(opcode) + 3] = __VA_ARGS__, [(opcode) + 4] = __VA_ARGS__, [(opcode) + 5] = __VA_ARGS__,      \
    [(opcode) + 6] = __VA_ARGS__, [(opcode) + 7] = __VA_ARGS__
/* Sixteen conditions. */
#define CONDITIONS(opcode, R)                                                                      \
    [(opcode)] = R(0), [(opcode) + 1] = R(1), [(opcode) + 2] = R(2), [(opcode) + 3] = R(3),        \
    [(opcode) + 4] = R(4), [(opcode) + 5] = R(5), [(opcode) + 6] = R(6), [(opcode) + 7] = R(7),    \
    [(opcode) + 8] = R(8), [(opcode) + 9] = R(9), [(opcode) + 10] = R(10),                         \
    [(opcode) + 11] = R(11), [(opcode) + 12] = R(12), [(opcode) + 13] = R(13),                     \
    [(opcode) + 14] = R(14), [(opcode) + 15] = R(15)
/* The six forms of ADD, OR, ADC, SBB, AND, SUB, XOR and CMP. */
#define ALU(opcode, lock)                                                                          \
    [(opcode)] = ROW(x86_alu_rm_reg, X86_MODRM, BYTE | (lock), (opcode) >> 3, 1),                  \
    [(opcode) + 1] = ROW(x86_alu_rm_reg, X86_MODRM, (lock), (opcode) >> 3, 1),                     \
    [(opcode) + 2] = ROW(x86_alu_reg_rm, X86_MODRM, BYTE, (opcode) >> 3, 1),                       \
    [(opcode) + 3] = ROW(x86_alu_reg_rm, X86_MODRM, 0, (opcode) >> 3, 1),                          \
    [(opcode) + 4] = ROW(x86_alu_a_imm, X86_IMM8, BYTE, (opcode) >> 3, 1),                         \
    [(opcode) + 5] = ROW(x86_alu_a_imm, X86_IMM, 0, (opcode) >> 3, 1)

#define JCC8(condition)   ROW(x86_jump_if, X86_IMM8, JUMP | NEAR, condition, 1)
#define JCC(condition)    ROW(x86_jump_if, X86_IMM, JUMP | NEAR, condition, 1)
#define SETCC(condition)  ROW(x86_set, X86_MODRM, BYTE, condition, 1)
#define CMOVCC(condition) FEATURE(x86_cmov, X86_MODRM, 0, condition, 1, X86_HAS_CMOV)

/* ---- groups, by ModRM.reg -------------------------------------------------------------------------------------------------------- */

#define IMMEDIATES(size, format)                                                                   \
    {                                                                                              \
        ROW(x86_alu_rm_imm, format, (size) | LOCK, 0, 1),                                          \
            ROW(x86_alu_rm_imm, format, (size) | LOCK, 0, 1),                                      \
            ROW(x86_alu_rm_imm, format, (size) | LOCK, 0, 1),                                      \
            ROW(x86_alu_rm_imm, format, (size) | LOCK, 0, 1),                                      \
            ROW(x86_alu_rm_imm, format, (size) | LOCK, 0, 1),                                      \
            ROW(x86_alu_rm_imm, format, (size) | LOCK, 0, 1),                                      \
            ROW(x86_alu_rm_imm, format, (size) | LOCK, 0, 1),                                      \
            ROW(x86_alu_rm_imm, format, (size), 0, 1)                                              \
    }
static const struct x86_row group_80[8] = IMMEDIATES(BYTE, X86_MODRM_IMM8);
static const struct x86_row group_82[8] = IMMEDIATES(BYTE | LEGACY, X86_MODRM_IMM8);
static const struct x86_row group_81[8] = IMMEDIATES(0, X86_MODRM_IMM);
static const struct x86_row group_83[8] = IMMEDIATES(0, X86_MODRM_IMM8);

static const struct x86_row group_8f[8] = {ROW(x86_pop_rm, X86_MODRM, STACK, 0, 2)};
static const struct x86_row group_c6[8] = {ROW(x86_mov_rm_imm, X86_MODRM_IMM8, BYTE, 0, 1)};
static const struct x86_row group_c7[8] = {ROW(x86_mov_rm_imm, X86_MODRM_IMM, 0, 0, 1)};

#define UNARY(size, divide)                                                                        \
    {                                                                                              \
        ROW(x86_test_rm_imm, (size) ? X86_MODRM_IMM8 : X86_MODRM_IMM, size, 0, 1),                 \
            ROW(x86_test_rm_imm, (size) ? X86_MODRM_IMM8 : X86_MODRM_IMM, size, 0, 1),             \
            ROW(x86_not_rm, X86_MODRM, (size) | LOCK, 0, 1),                                       \
            ROW(x86_neg_rm, X86_MODRM, (size) | LOCK, 0, 1),                                       \
            ROW(x86_mul_rm, X86_MODRM, size, 0, 4), ROW(x86_imul_rm, X86_MODRM, size, 0, 4),       \
            ROW(x86_div_rm, X86_MODRM, size, 0, divide),                                           \
            ROW(x86_idiv_rm, X86_MODRM, size, 0, divide)                                           \
    }
static const struct x86_row group_f6[8] = UNARY(BYTE, 17);
static const struct x86_row group_f7[8] = UNARY(0, 35);

static const struct x86_row group_fe[8] = {ROW(x86_inc_rm, X86_MODRM, BYTE | LOCK, 0, 1),
                                           ROW(x86_dec_rm, X86_MODRM, BYTE | LOCK, 0, 1)};
static const struct x86_row group_ff[8] = {
    ROW(x86_inc_rm, X86_MODRM, LOCK, 0, 1),
    ROW(x86_dec_rm, X86_MODRM, LOCK, 0, 1),
    ROW(x86_call_rm, X86_MODRM, JUMP | NEAR, 0, 3),
    ROW(x86_call_far_rm, X86_MODRM, SYSTEM | MEMORY, 0, 20),
    ROW(x86_jump_rm, X86_MODRM, JUMP | NEAR, 0, 2),
    ROW(x86_jump_far_rm, X86_MODRM, SYSTEM | MEMORY, 0, 20),
    ROW(x86_push_rm, X86_MODRM, STACK, 0, 2),
};

static const struct x86_row group_0f00[8] = {
    ROW(x86_sldt, X86_MODRM, 0, 0, 4),          ROW(x86_str, X86_MODRM, 0, 0, 4),
    ROW(x86_lldt_op, X86_MODRM, SYSTEM, 0, 20), ROW(x86_ltr_op, X86_MODRM, SYSTEM, 0, 20),
    ROW(x86_verr, X86_MODRM, 0, 0, 10),         ROW(x86_verw, X86_MODRM, 0, 0, 10),
};
static const struct x86_row group_0f01[8] = {
    ROW(x86_sgdt, X86_MODRM, MEMORY, 0, 4),
    ROW(x86_sidt, X86_MODRM, MEMORY, 0, 4),
    ROW(x86_lgdt, X86_MODRM, SYSTEM | MEMORY, 0, 12),
    ROW(x86_lidt, X86_MODRM, SYSTEM | MEMORY, 0, 12),
    ROW(x86_smsw, X86_MODRM, 0, 0, 4),
    {0},
    ROW(x86_lmsw_op, X86_MODRM, SYSTEM, 0, 20),
    ROW(x86_invlpg_op, X86_MODRM, SYSTEM | MEMORY, 0, 30),
};
static const struct x86_row group_0fae[8] = {
    FEATURE(x86_save_area, X86_MODRM, MEMORY, 0, 60, X86_HAS_FXSR),
    FEATURE(x86_restore_area, X86_MODRM, MEMORY, 0, 60, X86_HAS_FXSR),
    FEATURE(x86_ldmxcsr, X86_MODRM, MEMORY, 0, 4, X86_HAS_SSE),
    FEATURE(x86_stmxcsr, X86_MODRM, MEMORY, 0, 2, X86_HAS_SSE),
    FEATURE(x86_save_area, X86_MODRM, MEMORY, 1, 80, X86_HAS_XSAVE),
    FEATURE(x86_restore_area, X86_MODRM, MEMORY, 1, 80, X86_HAS_XSAVE),
    {0},
    FEATURE(x86_flush_line, X86_MODRM, MEMORY, 0, 10, X86_HAS_CLFLUSH),
};
static const struct x86_row group_0fba[8] = {
    [4] = ROW(x86_bit_rm_imm, X86_MODRM_IMM8, 0, 0, 1),
    [5] = ROW(x86_bit_rm_imm, X86_MODRM_IMM8, LOCK, 1, 1),
    [6] = ROW(x86_bit_rm_imm, X86_MODRM_IMM8, LOCK, 2, 1),
    [7] = ROW(x86_bit_rm_imm, X86_MODRM_IMM8, LOCK, 3, 1),
};
static const struct x86_row group_0fc7[8] = {
    [1] = FEATURE(x86_cmpxchg8b, X86_MODRM, LOCK | MEMORY, 0, 6, X86_HAS_CX8),
    [6] = FEATURE(x86_rdrand, X86_MODRM, X86_ROW_NO_MEMORY, 0, 200, X86_HAS_RDRAND),
};

/* ---- one byte ---------------------------------------------------------------------------------------------------------------------- */

static const struct x86_row rows[256] = {
    ALU(0x00, LOCK),
    ALU(0x08, LOCK),
    ALU(0x10, LOCK),
    ALU(0x18, LOCK),
    ALU(0x20, LOCK),
    ALU(0x28, LOCK),
    ALU(0x30, LOCK),
    ALU(0x38, 0),
    [0x06] = ROW(x86_push_segment, X86_NOTHING, LEGACY, X86_ES, 2),
    [0x07] = ROW(x86_pop_segment, X86_NOTHING, LEGACY, X86_ES, 5),
    [0x0e] = ROW(x86_push_segment, X86_NOTHING, LEGACY, X86_CS, 2),
    [0x16] = ROW(x86_push_segment, X86_NOTHING, LEGACY, X86_SS, 2),
    [0x17] = ROW(x86_pop_segment, X86_NOTHING, LEGACY, X86_SS, 5),
    [0x1e] = ROW(x86_push_segment, X86_NOTHING, LEGACY, X86_DS, 2),
    [0x1f] = ROW(x86_pop_segment, X86_NOTHING, LEGACY, X86_DS, 5),
    [0x27] = ROW(x86_daa, X86_NOTHING, LEGACY, 0, 3),
    [0x2f] = ROW(x86_das, X86_NOTHING, LEGACY, 0, 3),
    [0x37] = ROW(x86_aaa, X86_NOTHING, LEGACY, 0, 3),
    [0x3f] = ROW(x86_aas, X86_NOTHING, LEGACY, 0, 3),

    EIGHT(0x40, ROW(x86_inc_reg, X86_NOTHING, OPCODE, 0, 1)),
    EIGHT(0x48, ROW(x86_dec_reg, X86_NOTHING, OPCODE, 0, 1)),
    EIGHT(0x50, ROW(x86_push_reg, X86_NOTHING, OPCODE | STACK, 0, 1)),
    EIGHT(0x58, ROW(x86_pop_reg, X86_NOTHING, OPCODE | STACK, 0, 1)),

    [0x60] = ROW(x86_pusha, X86_NOTHING, LEGACY, 0, 8),
    [0x61] = ROW(x86_popa, X86_NOTHING, LEGACY, 0, 8),
    [0x62] = ROW(x86_bound, X86_MODRM, MEMORY | LEGACY, 0, 6),
    [0x63] = ROW(x86_arpl, X86_MODRM, 0, 0, 7),
    [0x68] = ROW(x86_push_imm, X86_IMM, STACK, 0, 1),
    [0x69] = ROW(x86_imul_reg_rm_imm, X86_MODRM_IMM, 0, 0, 4),
    [0x6a] = ROW(x86_push_imm, X86_IMM8, STACK, 0, 1),
    [0x6b] = ROW(x86_imul_reg_rm_imm, X86_MODRM_IMM8, 0, 0, 4),
    [0x6c] = ROW(x86_ins, X86_NOTHING, BYTE | JUMP | TIME, 0, 0),
    [0x6d] = ROW(x86_ins, X86_NOTHING, JUMP | TIME, 0, 0),
    [0x6e] = ROW(x86_outs, X86_NOTHING, BYTE | JUMP | TIME, 0, 0),
    [0x6f] = ROW(x86_outs, X86_NOTHING, JUMP | TIME, 0, 0),

    CONDITIONS(0x70, JCC8),

    [0x80] = GROUP(group_80, X86_MODRM),
    [0x81] = GROUP(group_81, X86_MODRM),
    [0x82] = GROUP(group_82, X86_MODRM),
    [0x83] = GROUP(group_83, X86_MODRM),
    [0x84] = ROW(x86_test_rm_reg, X86_MODRM, BYTE, 0, 1),
    [0x85] = ROW(x86_test_rm_reg, X86_MODRM, 0, 0, 1),
    [0x86] = ROW(x86_xchg_rm_reg, X86_MODRM, BYTE | LOCK, 0, 2),
    [0x87] = ROW(x86_xchg_rm_reg, X86_MODRM, LOCK, 0, 2),
    [0x88] = ROW(x86_mov_rm_reg, X86_MODRM, BYTE, 0, 1),
    [0x89] = ROW(x86_mov_rm_reg, X86_MODRM, 0, 0, 1),
    [0x8a] = ROW(x86_mov_reg_rm, X86_MODRM, BYTE, 0, 1),
    [0x8b] = ROW(x86_mov_reg_rm, X86_MODRM, 0, 0, 1),
    [0x8c] = ROW(x86_mov_rm_segment, X86_MODRM, 0, 0, 1),
    [0x8d] = ROW(x86_lea, X86_MODRM, MEMORY, 0, 1),
    [0x8e] = ROW(x86_mov_segment_rm, X86_MODRM, 0, 0, 5),
    [0x8f] = GROUP(group_8f, X86_MODRM),

    EIGHT(0x90, ROW(x86_xchg_a, X86_NOTHING, OPCODE, 0, 1)),
    [0x98] = ROW(x86_cbw, X86_NOTHING, 0, 0, 1),
    [0x99] = ROW(x86_cwd, X86_NOTHING, 0, 0, 1),
    [0x9a] = ROW(x86_call_far_imm, X86_FAR, SYSTEM | LEGACY, 0, 20),
    [0x9b] = ROW(x86_fwait, X86_NOTHING, 0, 0, 1),
    [0x9c] = ROW(x86_pushf_op, X86_NOTHING, STACK, 0, 4),
    [0x9d] = ROW(x86_popf_op, X86_NOTHING, STACK, 0, 6),
    [0x9e] = ROW(x86_sahf, X86_NOTHING, 0, 0, 1),
    [0x9f] = ROW(x86_lahf, X86_NOTHING, 0, 0, 1),

    [0xa0] = ROW(x86_mov_a_offset, X86_OFFSET, BYTE, 0, 1),
    [0xa1] = ROW(x86_mov_a_offset, X86_OFFSET, 0, 0, 1),
    [0xa2] = ROW(x86_mov_offset_a, X86_OFFSET, BYTE, 0, 1),
    [0xa3] = ROW(x86_mov_offset_a, X86_OFFSET, 0, 0, 1),
    [0xa4] = ROW(x86_movs, X86_NOTHING, BYTE | JUMP | TIME, 0, 0),
    [0xa5] = ROW(x86_movs, X86_NOTHING, JUMP | TIME, 0, 0),
    [0xa6] = ROW(x86_cmps, X86_NOTHING, BYTE | JUMP | TIME, 0, 0),
    [0xa7] = ROW(x86_cmps, X86_NOTHING, JUMP | TIME, 0, 0),
    [0xa8] = ROW(x86_test_a_imm, X86_IMM8, BYTE, 0, 1),
    [0xa9] = ROW(x86_test_a_imm, X86_IMM, 0, 0, 1),
    [0xaa] = ROW(x86_stos, X86_NOTHING, BYTE | JUMP | TIME, 0, 0),
    [0xab] = ROW(x86_stos, X86_NOTHING, JUMP | TIME, 0, 0),
    [0xac] = ROW(x86_lods, X86_NOTHING, BYTE | JUMP | TIME, 0, 0),
    [0xad] = ROW(x86_lods, X86_NOTHING, JUMP | TIME, 0, 0),
    [0xae] = ROW(x86_scas, X86_NOTHING, BYTE | JUMP | TIME, 0, 0),
    [0xaf] = ROW(x86_scas, X86_NOTHING, JUMP | TIME, 0, 0),
    EIGHT(0xb0, ROW(x86_mov_reg_imm, X86_IMM8, BYTE | OPCODE, 0, 1)),
    EIGHT(0xb8, ROW(x86_mov_reg_imm, X86_IMM, OPCODE, 0, 1)),

    [0xc0] = ROW(x86_shift_rm, X86_MODRM_IMM8, BYTE, 0, 1),
    [0xc1] = ROW(x86_shift_rm, X86_MODRM_IMM8, 0, 0, 1),
    [0xc2] = ROW(x86_return_near, X86_IMM16, JUMP | NEAR, 0, 3),
    [0xc3] = ROW(x86_return_near, X86_NOTHING, JUMP | NEAR, 0, 3),
    [0xc4] = ROW(x86_load_far, X86_MODRM, MEMORY | LEGACY, X86_ES, 6),
    [0xc5] = ROW(x86_load_far, X86_MODRM, MEMORY | LEGACY, X86_DS, 6),
    [0xc6] = GROUP(group_c6, X86_MODRM),
    [0xc7] = GROUP(group_c7, X86_MODRM),
    [0xc8] = ROW(x86_enter, X86_ENTER, STACK, 0, 8),
    [0xc9] = ROW(x86_leave_op, X86_NOTHING, STACK, 0, 3),
    [0xca] = ROW(x86_return_far_op, X86_IMM16, SYSTEM, 0, 20),
    [0xcb] = ROW(x86_return_far_op, X86_NOTHING, SYSTEM, 0, 20),
    [0xcc] = ROW(x86_int3, X86_NOTHING, SYSTEM, 0, 50),
    [0xcd] = ROW(x86_int_imm, X86_IMM8, SYSTEM, 0, 50),
    [0xce] = ROW(x86_into, X86_NOTHING, SYSTEM | LEGACY, 0, 4),
    [0xcf] = ROW(x86_iret_op, X86_NOTHING, SYSTEM, 0, 30),

    [0xd0] = ROW(x86_shift_rm, X86_MODRM, BYTE, 1, 1),
    [0xd1] = ROW(x86_shift_rm, X86_MODRM, 0, 1, 1),
    [0xd2] = ROW(x86_shift_rm, X86_MODRM, BYTE, 2, 1),
    [0xd3] = ROW(x86_shift_rm, X86_MODRM, 0, 2, 1),
    [0xd4] = ROW(x86_aam, X86_IMM8, LEGACY, 0, 15),
    [0xd5] = ROW(x86_aad, X86_IMM8, LEGACY, 0, 4),
    [0xd6] = ROW(x86_salc, X86_NOTHING, LEGACY, 0, 1),
    [0xd7] = ROW(x86_xlat, X86_NOTHING, 0, 0, 2),
    EIGHT(0xd8, FEATURE(x86_float, X86_MODRM, 0, 0, 3, X86_HAS_FPU)),

    [0xe0] = ROW(x86_loop, X86_IMM8, JUMP | NEAR, 0, 4),
    [0xe1] = ROW(x86_loop, X86_IMM8, JUMP | NEAR, 1, 4),
    [0xe2] = ROW(x86_loop, X86_IMM8, JUMP | NEAR, 2, 4),
    [0xe3] = ROW(x86_jump_if_cx_zero, X86_IMM8, JUMP | NEAR, 0, 2),
    [0xe4] = ROW(x86_in_imm, X86_IMM8, BYTE, 0, 1),
    [0xe5] = ROW(x86_in_imm, X86_IMM8, 0, 0, 1),
    [0xe6] = ROW(x86_out_imm, X86_IMM8, BYTE, 0, 1),
    [0xe7] = ROW(x86_out_imm, X86_IMM8, 0, 0, 1),
    [0xe8] = ROW(x86_call_near, X86_IMM, JUMP | NEAR, 0, 2),
    [0xe9] = ROW(x86_jump_near, X86_IMM, JUMP | NEAR, 0, 1),
    [0xea] = ROW(x86_jump_far_imm, X86_FAR, SYSTEM | LEGACY, 0, 20),
    [0xeb] = ROW(x86_jump_near, X86_IMM8, JUMP | NEAR, 0, 1),
    [0xec] = ROW(x86_in_dx, X86_NOTHING, BYTE, 0, 1),
    [0xed] = ROW(x86_in_dx, X86_NOTHING, 0, 0, 1),
    [0xee] = ROW(x86_out_dx, X86_NOTHING, BYTE, 0, 1),
    [0xef] = ROW(x86_out_dx, X86_NOTHING, 0, 0, 1),

    [0xf1] = ROW(x86_int1, X86_NOTHING, SYSTEM, 0, 50),
    [0xf4] = ROW(x86_hlt, X86_NOTHING, SYSTEM, 0, 1),
    [0xf5] = ROW(x86_cmc, X86_NOTHING, 0, 0, 1),
    [0xf6] = GROUP(group_f6, X86_MODRM),
    [0xf7] = GROUP(group_f7, X86_MODRM),
    [0xf8] = ROW(x86_clc, X86_NOTHING, 0, 0, 1),
    [0xf9] = ROW(x86_stc, X86_NOTHING, 0, 0, 1),
    [0xfa] = ROW(x86_cli_op, X86_NOTHING, 0, 0, 3),
    [0xfb] = ROW(x86_sti_op, X86_NOTHING, 0, 0, 3),
    [0xfc] = ROW(x86_cld, X86_NOTHING, 0, 0, 1),
    [0xfd] = ROW(x86_std, X86_NOTHING, 0, 0, 1),
    [0xfe] = GROUP(group_fe, X86_MODRM),
    [0xff] = GROUP(group_ff, X86_MODRM),
};

/* ---- behind 0F ------------------------------------------------------------------------------------------------------------------------- */

static const struct x86_row rows_0f[256] = {
    [0x00] = GROUP(group_0f00, X86_MODRM),
    [0x01] = GROUP(group_0f01, X86_MODRM),
    [0x02] = ROW(x86_lar, X86_MODRM, 0, 0, 10),
    [0x03] = ROW(x86_lsl, X86_MODRM, 0, 0, 10),
    [0x05] = FEATURE(x86_syscall, X86_NOTHING, SYSTEM, 0, 20, X86_HAS_64),
    [0x06] = ROW(x86_clts_op, X86_NOTHING, SYSTEM, 0, 5),
    [0x07] = FEATURE(x86_sysret, X86_NOTHING, SYSTEM, 0, 20, X86_HAS_64),
    [0x08] = ROW(x86_invd, X86_NOTHING, SYSTEM, 0, 250),
    [0x09] = ROW(x86_invd, X86_NOTHING, SYSTEM, 1, 250),
    /* Hints, and the long NOP. */
    [0x0d] = FEATURE(x86_nop, X86_MODRM, MEMORY, 0, 1, X86_HAS_64),
    EIGHT(0x18, ROW(x86_nop, X86_MODRM, 0, 0, 1)),
    [0x20] = ROW(x86_mov_r_cr, X86_MODRM, REGISTER, 0, 5),
    [0x21] = ROW(x86_mov_r_dr, X86_MODRM, REGISTER, 0, 5),
    [0x22] = ROW(x86_mov_cr_r, X86_MODRM, SYSTEM | REGISTER, 0, 30),
    [0x23] = ROW(x86_mov_dr_r, X86_MODRM, SYSTEM | REGISTER, 0, 15),
    [0x30] = FEATURE(x86_wrmsr_op, X86_NOTHING, SYSTEM, 0, 60, X86_HAS_MSR),
    [0x31] = FEATURE(x86_rdtsc_op, X86_NOTHING, 0, 0, 20, X86_HAS_TSC),
    [0x32] = FEATURE(x86_rdmsr_op, X86_NOTHING, 0, 0, 60, X86_HAS_MSR),
    [0x33] = ROW(x86_rdpmc_op, X86_NOTHING, 0, 0, 20),
    [0x34] = FEATURE(x86_sysenter_op, X86_NOTHING, SYSTEM, 0, 20, X86_HAS_SEP),
    [0x35] = FEATURE(x86_sysexit_op, X86_NOTHING, SYSTEM, 0, 20, X86_HAS_SEP),
    CONDITIONS(0x40, CMOVCC),
    [0x77] = FEATURE(x86_emms, X86_NOTHING, 0, 0, 6, X86_HAS_MMX),
    CONDITIONS(0x80, JCC),
    CONDITIONS(0x90, SETCC),
    [0xa0] = ROW(x86_push_segment, X86_NOTHING, STACK, X86_FS, 2),
    [0xa1] = ROW(x86_pop_segment, X86_NOTHING, STACK, X86_FS, 5),
    [0xa2] = ROW(x86_cpuid_op, X86_NOTHING, 0, 0, 100),
    [0xa3] = ROW(x86_bit_rm_reg, X86_MODRM, 0, 0, 1),
    [0xa4] = ROW(x86_shld, X86_MODRM_IMM8, 0, 0, 2),
    [0xa5] = ROW(x86_shld, X86_MODRM, 0, 2, 2),
    [0xa8] = ROW(x86_push_segment, X86_NOTHING, STACK, X86_GS, 2),
    [0xa9] = ROW(x86_pop_segment, X86_NOTHING, STACK, X86_GS, 5),
    [0xab] = ROW(x86_bit_rm_reg, X86_MODRM, LOCK, 1, 1),
    [0xac] = ROW(x86_shrd, X86_MODRM_IMM8, 0, 0, 2),
    [0xad] = ROW(x86_shrd, X86_MODRM, 0, 2, 2),
    [0xae] = GROUP(group_0fae, X86_MODRM),
    [0xaf] = ROW(x86_imul_reg_rm, X86_MODRM, 0, 0, 4),
    [0xb0] = ROW(x86_cmpxchg, X86_MODRM, BYTE | LOCK, 0, 4),
    [0xb1] = ROW(x86_cmpxchg, X86_MODRM, LOCK, 0, 4),
    [0xb2] = ROW(x86_load_far, X86_MODRM, MEMORY, X86_SS, 6),
    [0xb3] = ROW(x86_bit_rm_reg, X86_MODRM, LOCK, 2, 1),
    [0xb4] = ROW(x86_load_far, X86_MODRM, MEMORY, X86_FS, 6),
    [0xb5] = ROW(x86_load_far, X86_MODRM, MEMORY, X86_GS, 6),
    [0xb6] = ROW(x86_movzx, X86_MODRM, 0, 1, 1),
    [0xb7] = ROW(x86_movzx, X86_MODRM, 0, 2, 1),
    [0xba] = GROUP(group_0fba, X86_MODRM),
    [0xbb] = ROW(x86_bit_rm_reg, X86_MODRM, LOCK, 3, 1),
    [0xbc] = ROW(x86_bsf, X86_MODRM, 0, 0, 2),
    [0xbd] = ROW(x86_bsr, X86_MODRM, 0, 0, 2),
    [0xbe] = ROW(x86_movsx, X86_MODRM, 0, 1, 1),
    [0xbf] = ROW(x86_movsx, X86_MODRM, 0, 2, 1),
    [0xc0] = ROW(x86_xadd, X86_MODRM, BYTE | LOCK, 0, 3),
    [0xc1] = ROW(x86_xadd, X86_MODRM, LOCK, 0, 3),
    [0xc3] = FEATURE(x86_mov_rm_reg, X86_MODRM, MEMORY, 0, 1, X86_HAS_SSE2), /* MOVNTI */
    [0xc7] = GROUP(group_0fc7, X86_MODRM),
    EIGHT(0xc8, ROW(x86_bswap, X86_NOTHING, OPCODE, 0, 1)),
};

const struct x86_row x86_row_movbe[2] = {
    FEATURE(x86_movbe, X86_MODRM, MEMORY, 0, 1, X86_HAS_MOVBE),
    FEATURE(x86_movbe, X86_MODRM, MEMORY, 1, 1, X86_HAS_MOVBE),
};
const struct x86_row x86_row_popcnt = FEATURE(x86_popcnt, X86_MODRM, 0, 0, 3, X86_HAS_POPCNT);
const struct x86_row x86_row_pause = ROW(x86_pause, X86_NOTHING, 0, 0, 40);
const struct x86_row x86_row_fence = ROW(x86_nop, X86_MODRM, 0, 0, 4);
const struct x86_row x86_row_vmcall = FEATURE(x86_vmcall, X86_MODRM, SYSTEM, 0, 1, X86_HAS_APIC);
const struct x86_row x86_row_svm = ROW(x86_svm, X86_MODRM, SYSTEM, 0, 60);
const struct x86_row x86_row_rsm = ROW(x86_rsm, X86_NOTHING, SYSTEM, 0, 1);

const struct x86_row x86_row_movsxd = ROW(x86_movsxd, X86_MODRM, 0, 4, 1);
const struct x86_row x86_row_swapgs = ROW(x86_swapgs, X86_MODRM, 0, 0, 6);
const struct x86_row x86_row_rdtscp = FEATURE(x86_rdtscp, X86_MODRM, 0, 0, 24, X86_HAS_64);
const struct x86_row x86_row_cmpxchg16b =
    FEATURE(x86_cmpxchg8b, X86_MODRM, LOCK | MEMORY, 0, 12, X86_HAS_CX16);
const struct x86_row x86_row_xcr[2] = {
    FEATURE(x86_move_xcr, X86_MODRM, 0, 0, 8, X86_HAS_XSAVE),
    FEATURE(x86_move_xcr, X86_MODRM, SYSTEM, 1, 60, X86_HAS_XSAVE),
};
const struct x86_row x86_row_crc32[2] = {
    FEATURE(x86_crc32, X86_MODRM, BYTE, 0, 3, X86_HAS_SSE42),
    FEATURE(x86_crc32, X86_MODRM, 0, 0, 3, X86_HAS_SSE42),
};

const struct x86_row *x86_row(uint32_t opcode)
{
    return (opcode & 0x100) != 0 ? &rows_0f[opcode & 0xff] : &rows[opcode & 0xff];
}

/* ---- what "amd/epyc" adds ---- */

#define NO_MEMORY X86_ROW_NO_MEMORY
#define ANY_DIGIT 8u

/* clang-format off */
static const struct extension {
    uint8_t prefix;
    uint16_t opcode;
    uint8_t digit, first_modrm, last_modrm;
    struct x86_row row;
} extensions[] = {
    {0,    0x101, 1,         0xca, 0xca, FEATURE(x86_set_ac, X86_MODRM, 0, 0, 2, X86_HAS_SMAP)},
    {0,    0x101, 1,         0xcb, 0xcb, FEATURE(x86_set_ac, X86_MODRM, 0, 1, 2, X86_HAS_SMAP)},
    {0xf3, 0x12b, ANY_DIGIT, 0,    0xff, FEATURE(x86_store_scalar, X86_MODRM, MEMORY, 4, 1, X86_HAS_SSE4A)},
    {0xf2, 0x12b, ANY_DIGIT, 0,    0xff, FEATURE(x86_store_scalar, X86_MODRM, MEMORY, 8, 1, X86_HAS_SSE4A)},
    {0x66, 0x178, ANY_DIGIT, 0,    0xff, FEATURE(x86_extrq, X86_MODRM_IMM16, NO_MEMORY, 1, 2, X86_HAS_SSE4A)},
    {0x66, 0x179, ANY_DIGIT, 0,    0xff, FEATURE(x86_extrq, X86_MODRM, NO_MEMORY, 0, 2, X86_HAS_SSE4A)},
    {0xf2, 0x178, ANY_DIGIT, 0,    0xff, FEATURE(x86_insertq, X86_MODRM_IMM16, NO_MEMORY, 1, 2, X86_HAS_SSE4A)},
    {0xf2, 0x179, ANY_DIGIT, 0,    0xff, FEATURE(x86_insertq, X86_MODRM, NO_MEMORY, 0, 2, X86_HAS_SSE4A)},
    {0xf3, 0x1ae, 0,         0xc0, 0xff, FEATURE(x86_read_base, X86_MODRM, 0, X86_FS, 4, X86_HAS_FSGSBASE)},
    {0xf3, 0x1ae, 1,         0xc0, 0xff, FEATURE(x86_read_base, X86_MODRM, 0, X86_GS, 4, X86_HAS_FSGSBASE)},
    {0xf3, 0x1ae, 2,         0xc0, 0xff, FEATURE(x86_write_base, X86_MODRM, 0, X86_FS, 20, X86_HAS_FSGSBASE)},
    {0xf3, 0x1ae, 3,         0xc0, 0xff, FEATURE(x86_write_base, X86_MODRM, 0, X86_GS, 20, X86_HAS_FSGSBASE)},
    {0,    0x1ae, 6,         0,    0xbf, FEATURE(x86_save_area, X86_MODRM, 0, 1, 80, X86_HAS_XSAVEOPT)},
    {0x66, 0x1ae, 7,         0,    0xbf, FEATURE(x86_flush_line, X86_MODRM, 0, 0, 10, X86_HAS_CLFLUSHOPT)},
    {0,    0x1c7, 4,         0,    0xbf, FEATURE(x86_save_compacted, X86_MODRM, 0, 1, 80, X86_HAS_XSAVEC)},
    {0,    0x1c7, 7,         0xc0, 0xff, FEATURE(x86_rdrand, X86_MODRM, 0, 0, 200, X86_HAS_RDSEED)},
    {0x66, 0x1c7, 7,         0xc0, 0xff, FEATURE(x86_rdrand, X86_MODRM, 0, 0, 200, X86_HAS_RDSEED)},
    {0x66, 0x2f6, ANY_DIGIT, 0,    0xff, FEATURE(x86_adcx, X86_MODRM, 0, 0, 1, X86_HAS_ADX)},
    {0xf3, 0x2f6, ANY_DIGIT, 0,    0xff, FEATURE(x86_adox, X86_MODRM, 0, 0, 1, X86_HAS_ADX)},
};
/* clang-format on */

const struct x86_row *x86_epyc_row(uint64_t features, uint8_t prefix, uint32_t opcode,
                                   uint8_t modrm)
{
    for (const struct extension *it = extensions; it < extensions + ARRAY_LENGTH(extensions);
         it++) {
        if (it->opcode == opcode && it->prefix == prefix && (features & it->row.feature) != 0 &&
            (it->digit == ANY_DIGIT || it->digit == (modrm >> 3 & 7)) && modrm >= it->first_modrm &&
            modrm <= it->last_modrm) {
            return &it->row;
        }
    }
    return NULL;
}
