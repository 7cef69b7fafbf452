/* cpu/x86/vector/x86_vector_table.c - the instructions of MMX, SSE and AVX. Opcode maps: SDM Vol. 2, appendix A. */
#include "cpu/x86/vector/x86_vector.h"

#include "sim/basics.h"

struct entry {
    struct x86_vector_row row; /* Must be the first member. */
    uint16_t opcode;           /* Bits 14:12 hold ModRM.reg, if that extends the opcode. */
    uint8_t prefix;
};

/* Flags of a row in this file: those of x86_vector.h, and these. */
#define STORES        X86_VECTOR_STORES
#define UNALIGNED     X86_VECTOR_UNALIGNED
#define SIZED         X86_VECTOR_SIZED
#define LOOKS         X86_VECTOR_ONLY_LOOKS
#define IMM           0x100u
#define MEMORY        0x200u
#define REGISTER      0x400u
#define CYCLES(count) (((count)-1u) << 16) /* The default is 1 cycle. */

#define TRUNCATES           X86_CONVERT_TRUNCATES
#define MERGES              X86_CONVERT_MERGES
#define SHIFT_GROUP(opcode) ((opcode) >= 0x171 && (opcode) <= 0x173)

/* clang-format off */
#define ROW(prefix, opcode, feature_, reg, rm, bytes, compute, lane, variant, flags_)                                   \
    {{{.execute = x86_vector, .format = ((flags_) & IMM) ? X86_MODRM_IMM8 : X86_MODRM,                                  \
       .flags = (((flags_) & MEMORY) ? X86_ROW_MEMORY : 0) | (((flags_) & REGISTER) ? X86_ROW_NO_MEMORY : 0),           \
       .cycles = 1 + ((flags_) >> 16), .feature = X86_HAS_##feature_},                                                  \
      x86_vector_##compute, X86_##reg, X86_##rm, bytes, lane, variant, ((flags_) & 0xff) | ((opcode) >> 12 ? X86_VECTOR_DIGIT : 0)}, opcode, prefix}
#define XMM(prefix, opcode, feature, bytes, ...) ROW(prefix, opcode, feature, XMM, XMM, bytes, __VA_ARGS__)
/* Makes two rows: one for MMX registers, and one with prefix 66 for XMM registers. */
#define TWINS(opcode, first, second, ...) ROW(0, opcode, first, MMX, MMX, 8, __VA_ARGS__), XMM(0x66, opcode, second, 16, __VA_ARGS__)
#define LANES(opcode, feature, lane, operation, flags) TWINS(opcode, feature, SSE2, lanes, lane, X86_LANE_##operation, flags)
#define SSSE3(opcode, compute, lane, operation, flags) TWINS(opcode, SSSE3, SSSE3, compute, lane, X86_LANE_##operation, flags)
#define SSE41(opcode, lane, operation, flags) XMM(0x66, opcode, SSE41, 16, lanes, lane, X86_LANE_##operation, flags)
#define UNPACK_LOW(opcode, lane) ROW(0, opcode, MMX, MMX, MMX, 4, unpack, lane, 0, 0), XMM(0x66, opcode, SSE2, 16, unpack, lane, 0, 0)
#define SHIFTS(opcode, group, digit, lane, operation) TWINS(opcode, MMX, SSE2, shift, lane, X86_LANE_##operation, 0), \
    TWINS((digit) << 12 | (group), MMX, SSE2, shift_by, lane, X86_LANE_##operation, STORES | REGISTER | IMM)
#define EXTEND(opcode, from, to) XMM(0x66, opcode, SSE41, 16 / (to) * (from), extend, to, (from) | X86_EXTEND_SIGNED, 0), \
    XMM(0x66, (opcode) + 0x10, SSE41, 16 / (to) * (from), extend, to, from, 0)
/* PACKED makes the rows for singles and doubles (66). SCALAR makes those for one single (F3) and
 * one double (F2). */
#define PACKED(opcode, bytes, compute, variant, flags) XMM(0, opcode, SSE, bytes, compute, 4, variant, flags), XMM(0x66, opcode, SSE2, bytes, compute, 8, variant, flags)
#define SCALAR(opcode, compute, variant, flags) XMM(0xf3, opcode, SSE, 4, compute, 4, variant, flags), XMM(0xf2, opcode, SSE2, 8, compute, 8, variant, flags)
#define FLOAT(opcode, operation, flags) PACKED(opcode, 16, float, X86_FLOAT_##operation, flags), SCALAR(opcode, float, X86_FLOAT_##operation, flags)
#define SSE3(opcode, compute, operation) XMM(0xf2, opcode, SSE3, 16, compute, 4, X86_FLOAT_##operation, CYCLES(3)), \
    XMM(0x66, opcode, SSE3, 16, compute, 8, X86_FLOAT_##operation, CYCLES(3))
#define TO_INTEGERS(opcode, how) \
    ROW(0, opcode, SSE, MMX, XMM, 8, convert, 4, X86_TO_INTEGER | (how), CYCLES(3)), \
    ROW(0x66, opcode, SSE2, MMX, XMM, 16, convert, 8, X86_TO_INTEGER | (how), CYCLES(3)), \
    ROW(0xf3, opcode, SSE, GENERAL, XMM, 4, convert, 4, X86_TO_SIZED_INTEGER | (how), CYCLES(3)), \
    ROW(0xf2, opcode, SSE2, GENERAL, XMM, 8, convert, 8, X86_TO_SIZED_INTEGER | (how), CYCLES(3))
/* VEX-only rows. AVX has W clear, AVX_W has W set, and in BY_W it selects 8-byte instead of
 * 4-byte lanes. */
#define AVX(opcode, ...) XMM(0x66, X86_OPCODE_VEX | (opcode), AVX, __VA_ARGS__)
#define AVX_W(opcode, ...) AVX(X86_OPCODE_W | (opcode), __VA_ARGS__)
#define BY_W(opcode, compute, variant, flags) AVX(opcode, 16, compute, 4, variant, flags), AVX_W(opcode, 16, compute, 8, variant, flags)
#define FUSED_PACKED(opcode) BY_W(opcode, fused, (opcode) & 0xff, CYCLES(4))
#define FUSED_BOTH(opcode) FUSED_PACKED(opcode), AVX((opcode) + 1, 4, fused, 4, (opcode) & 0xff, CYCLES(4)), AVX_W((opcode) + 1, 8, fused, 8, (opcode) & 0xff, CYCLES(4))
#define FUSED(opcode) FUSED_PACKED((opcode) + 6), FUSED_PACKED((opcode) + 7), \
    FUSED_BOTH((opcode) + 8), FUSED_BOTH((opcode) + 10), FUSED_BOTH((opcode) + 12), FUSED_BOTH((opcode) + 14)
#define BROADCAST(opcode, lane) AVX(opcode, lane, broadcast, lane, 0, 0)
#define AES(opcode, compute, flags) XMM(0x66, opcode, AES, 16, aes_##compute, 4, (opcode) & 3, (flags) | CYCLES(3))
#define SHA(opcode, name) XMM(0, opcode, SHA, 16, sha_message, 4, X86_##name, CYCLES(2))

/* Opcodes 1xx follow 0F, 2xx follow 0F 38, and 3xx follow 0F 3A. */
static const struct entry entries[] = {
    /* Moves. */
    PACKED(0x110, 16, move, 0, UNALIGNED), PACKED(0x111, 16, move, 0, UNALIGNED | STORES),                       /* MOVUPS */
    PACKED(0x128, 16, move, 0, 0), PACKED(0x129, 16, move, 0, STORES), PACKED(0x12b, 16, move, 0, STORES | MEMORY), /* MOVAPS, MOVNTPS */
    SCALAR(0x110, move_scalar, 0, 0), SCALAR(0x111, move_scalar, 0, STORES),
    TWINS(0x16f, MMX, SSE2, move, 8, 0, 0), TWINS(0x17f, MMX, SSE2, move, 8, 0, STORES),                         /* MOVQ, MOVDQA */
    XMM(0xf3, 0x16f, SSE2, 16, move, 8, 0, UNALIGNED), XMM(0xf3, 0x17f, SSE2, 16, move, 8, 0, UNALIGNED | STORES), /* MOVDQU */
    XMM(0xf3, 0x17e, SSE2, 8, move, 8, 0, 0), XMM(0x66, 0x1d6, SSE2, 8, move, 8, 0, STORES),                     /* MOVQ */
    ROW(0, 0x16e, MMX, MMX, GENERAL, 4, move, 4, 0, SIZED), ROW(0, 0x17e, MMX, MMX, GENERAL, 4, move, 4, 0, SIZED | STORES),
    ROW(0x66, 0x16e, SSE2, XMM, GENERAL, 4, move, 4, 0, SIZED), ROW(0x66, 0x17e, SSE2, XMM, GENERAL, 4, move, 4, 0, SIZED | STORES),
    ROW(0xf3, 0x1d6, SSE2, XMM, MMX, 8, move, 8, 0, REGISTER), ROW(0xf2, 0x1d6, SSE2, MMX, XMM, 8, move, 8, 0, REGISTER),
    TWINS(0x1e7, SSE, SSE2, move, 8, 0, STORES | MEMORY), XMM(0x66, 0x22a, SSE41, 16, move, 8, 0, MEMORY),       /* MOVNTDQ, MOVNTDQA */
    XMM(0xf2, 0x1f0, SSE3, 16, move, 8, 0, UNALIGNED | MEMORY),                                                  /* LDDQU */
    TWINS(0x1f7, SSE, SSE2, move, 1, 0, REGISTER | X86_VECTOR_MASKED | CYCLES(6)),
    XMM(0, 0x112, SSE, 8, move_low, 8, 0, 0), XMM(0x66, 0x112, SSE2, 8, move_low, 8, 0, MEMORY), PACKED(0x113, 8, move, 0, STORES | MEMORY),
    XMM(0, 0x116, SSE, 8, move_high, 8, 0, 0), XMM(0x66, 0x116, SSE2, 8, move_high, 8, 0, MEMORY), PACKED(0x117, 8, take_high, 0, STORES | MEMORY),
    XMM(0xf3, 0x112, SSE3, 16, repeat, 4, 0xa0, 0), XMM(0xf3, 0x116, SSE3, 16, repeat, 4, 0xf5, 0), XMM(0xf2, 0x112, SSE3, 8, repeat, 4, 0x44, 0),

    /* Logic and comparisons. */
    PACKED(0x154, 16, lanes, X86_LANE_AND, 0), PACKED(0x155, 16, lanes, X86_LANE_AND_NOT, 0),
    PACKED(0x156, 16, lanes, X86_LANE_OR, 0), PACKED(0x157, 16, lanes, X86_LANE_XOR, 0),
    LANES(0x1db, MMX, 8, AND, 0), LANES(0x1df, MMX, 8, AND_NOT, 0), LANES(0x1eb, MMX, 8, OR, 0), LANES(0x1ef, MMX, 8, XOR, 0),
    LANES(0x174, MMX, 1, EQUAL, 0), LANES(0x175, MMX, 2, EQUAL, 0), LANES(0x176, MMX, 4, EQUAL, 0), SSE41(0x229, 8, EQUAL, 0),
    LANES(0x164, MMX, 1, GREATER, 0), LANES(0x165, MMX, 2, GREATER, 0), LANES(0x166, MMX, 4, GREATER, 0),
    XMM(0x66, 0x237, SSE42, 16, lanes, 8, X86_LANE_GREATER, 0), XMM(0x66, 0x217, SSE41, 16, test, 8, 0, LOOKS),
    ROW(0, 0x1d7, SSE, GENERAL, MMX, 8, signs, 1, 0, REGISTER), ROW(0x66, 0x1d7, SSE2, GENERAL, XMM, 16, signs, 1, 0, REGISTER),
    ROW(0, 0x150, SSE, GENERAL, XMM, 16, signs, 4, 0, REGISTER), ROW(0x66, 0x150, SSE2, GENERAL, XMM, 16, signs, 8, 0, REGISTER),
    XMM(0x66, 0x360, SSE42, 16, strings, 1, 0, UNALIGNED | LOOKS | IMM | CYCLES(8)), XMM(0x66, 0x361, SSE42, 16, strings, 1, 1, UNALIGNED | LOOKS | IMM | CYCLES(8)),
    XMM(0x66, 0x362, SSE42, 16, strings, 1, 2, UNALIGNED | LOOKS | IMM | CYCLES(4)), XMM(0x66, 0x363, SSE42, 16, strings, 1, 3, UNALIGNED | LOOKS | IMM | CYCLES(4)),

    /* Sums and differences. */
    LANES(0x1fc, MMX, 1, ADD, 0), LANES(0x1fd, MMX, 2, ADD, 0), LANES(0x1fe, MMX, 4, ADD, 0), LANES(0x1d4, SSE2, 8, ADD, 0),
    LANES(0x1f8, MMX, 1, SUB, 0), LANES(0x1f9, MMX, 2, SUB, 0), LANES(0x1fa, MMX, 4, SUB, 0), LANES(0x1fb, SSE2, 8, SUB, 0),
    LANES(0x1ec, MMX, 1, ADD_SIGNED, 0), LANES(0x1ed, MMX, 2, ADD_SIGNED, 0), LANES(0x1dc, MMX, 1, ADD_UNSIGNED, 0), LANES(0x1dd, MMX, 2, ADD_UNSIGNED, 0),
    LANES(0x1e8, MMX, 1, SUB_SIGNED, 0), LANES(0x1e9, MMX, 2, SUB_SIGNED, 0), LANES(0x1d8, MMX, 1, SUB_UNSIGNED, 0), LANES(0x1d9, MMX, 2, SUB_UNSIGNED, 0),
    SSSE3(0x201, pairs, 2, ADD, 0), SSSE3(0x202, pairs, 4, ADD, 0), SSSE3(0x203, pairs, 2, ADD_SIGNED, 0),
    SSSE3(0x205, pairs, 2, SUB, 0), SSSE3(0x206, pairs, 4, SUB, 0), SSSE3(0x207, pairs, 2, SUB_SIGNED, 0),
    LANES(0x1e0, SSE, 1, AVERAGE, 0), LANES(0x1e3, SSE, 2, AVERAGE, 0), LANES(0x1f6, SSE, 8, DISTANCES, CYCLES(3)),
    XMM(0x66, 0x342, SSE41, 16, distances, 2, 0, IMM | CYCLES(4)), XMM(0x66, 0x241, SSE41, 16, least, 2, 0, CYCLES(3)),
    LANES(0x1da, SSE, 1, MIN_UNSIGNED, 0), SSE41(0x23a, 2, MIN_UNSIGNED, 0), SSE41(0x23b, 4, MIN_UNSIGNED, 0),
    LANES(0x1de, SSE, 1, MAX_UNSIGNED, 0), SSE41(0x23e, 2, MAX_UNSIGNED, 0), SSE41(0x23f, 4, MAX_UNSIGNED, 0),
    SSE41(0x238, 1, MIN_SIGNED, 0), LANES(0x1ea, SSE, 2, MIN_SIGNED, 0), SSE41(0x239, 4, MIN_SIGNED, 0),
    SSE41(0x23c, 1, MAX_SIGNED, 0), LANES(0x1ee, SSE, 2, MAX_SIGNED, 0), SSE41(0x23d, 4, MAX_SIGNED, 0),
    SSSE3(0x208, lanes, 1, SIGN, 0), SSSE3(0x209, lanes, 2, SIGN, 0), SSSE3(0x20a, lanes, 4, SIGN, 0),
    SSSE3(0x21c, lanes, 1, ABSOLUTE, 0), SSSE3(0x21d, lanes, 2, ABSOLUTE, 0), SSSE3(0x21e, lanes, 4, ABSOLUTE, 0),

    /* Products and shifts. */
    LANES(0x1d5, MMX, 2, MUL_LOW, CYCLES(3)), SSE41(0x240, 4, MUL_LOW, CYCLES(4)), SSSE3(0x20b, lanes, 2, MUL_ROUND, CYCLES(3)),
    LANES(0x1e5, MMX, 2, MUL_HIGH_SIGNED, CYCLES(3)), LANES(0x1e4, SSE, 2, MUL_HIGH_UNSIGNED, CYCLES(3)),
    LANES(0x1f4, SSE2, 8, MUL_WIDE_UNSIGNED, CYCLES(3)), SSE41(0x228, 8, MUL_WIDE_SIGNED, CYCLES(3)),
    LANES(0x1f5, MMX, 4, MADD_WORDS, CYCLES(3)), SSSE3(0x204, lanes, 2, MADD_BYTES, CYCLES(3)),
    SHIFTS(0x1d1, 0x171, 2, 2, RIGHT), SHIFTS(0x1d2, 0x172, 2, 4, RIGHT), SHIFTS(0x1d3, 0x173, 2, 8, RIGHT),
    SHIFTS(0x1f1, 0x171, 6, 2, LEFT), SHIFTS(0x1f2, 0x172, 6, 4, LEFT), SHIFTS(0x1f3, 0x173, 6, 8, LEFT),
    SHIFTS(0x1e1, 0x171, 4, 2, RIGHT_SIGNED), SHIFTS(0x1e2, 0x172, 4, 4, RIGHT_SIGNED),
    XMM(0x66, 0x3173, SSE2, 16, shift_bytes, 1, 0, STORES | REGISTER | IMM), XMM(0x66, 0x7173, SSE2, 16, shift_bytes, 1, 1, STORES | REGISTER | IMM),

    /* Shuffles, packs, blends, insertions and extractions. */
    UNPACK_LOW(0x160, 1), UNPACK_LOW(0x161, 2), UNPACK_LOW(0x162, 4), XMM(0x66, 0x16c, SSE2, 16, unpack, 8, 0, 0),
    TWINS(0x168, MMX, SSE2, unpack, 1, 1, 0), TWINS(0x169, MMX, SSE2, unpack, 2, 1, 0), TWINS(0x16a, MMX, SSE2, unpack, 4, 1, 0),
    XMM(0x66, 0x16d, SSE2, 16, unpack, 8, 1, 0), PACKED(0x114, 16, unpack, 0, 0), PACKED(0x115, 16, unpack, 1, 0),
    TWINS(0x163, MMX, SSE2, pack, 2, 0, 0), TWINS(0x16b, MMX, SSE2, pack, 4, 0, 0),
    TWINS(0x167, MMX, SSE2, pack, 2, 1, 0), XMM(0x66, 0x22b, SSE41, 16, pack, 4, 1, 0),
    ROW(0, 0x170, SSE, MMX, MMX, 8, shuffle, 2, 0, IMM), XMM(0x66, 0x170, SSE2, 16, shuffle, 4, 0, IMM),
    XMM(0xf2, 0x170, SSE2, 16, shuffle, 2, 0, IMM), XMM(0xf3, 0x170, SSE2, 16, shuffle, 2, 4, IMM), PACKED(0x1c6, 16, shuffle_two, 0, IMM),
    TWINS(0x200, SSSE3, SSSE3, shuffle_bytes, 1, 0, 0), TWINS(0x30f, SSSE3, SSSE3, align, 1, 0, IMM),
    EXTEND(0x220, 1, 2), EXTEND(0x221, 1, 4), EXTEND(0x222, 1, 8), EXTEND(0x223, 2, 4), EXTEND(0x224, 2, 8), EXTEND(0x225, 4, 8),
    XMM(0x66, 0x30e, SSE41, 16, blend, 2, 0, IMM), XMM(0x66, 0x30c, SSE41, 16, blend, 4, 0, IMM), XMM(0x66, 0x30d, SSE41, 16, blend, 8, 0, IMM),
    XMM(0x66, 0x210, SSE41, 16, blend, 1, 1, 0), XMM(0x66, 0x214, SSE41, 16, blend, 4, 1, 0), XMM(0x66, 0x215, SSE41, 16, blend, 8, 1, 0),
    ROW(0, 0x1c4, SSE, MMX, GENERAL, 2, insert, 2, 0, IMM), ROW(0x66, 0x1c4, SSE2, XMM, GENERAL, 2, insert, 2, 0, IMM),
    ROW(0x66, 0x320, SSE41, XMM, GENERAL, 1, insert, 1, 0, IMM), ROW(0x66, 0x322, SSE41, XMM, GENERAL, 4, insert, 4, 0, SIZED | IMM),
    XMM(0x66, 0x321, SSE41, 4, insert_single, 4, 0, IMM),
    ROW(0, 0x1c5, SSE, GENERAL, MMX, 8, extract, 2, 0, REGISTER | IMM), ROW(0x66, 0x1c5, SSE2, GENERAL, XMM, 16, extract, 2, 0, REGISTER | IMM),
    ROW(0x66, 0x314, SSE41, XMM, GENERAL, 1, extract, 1, 0, STORES | IMM), ROW(0x66, 0x315, SSE41, XMM, GENERAL, 2, extract, 2, 0, STORES | IMM),
    ROW(0x66, 0x316, SSE41, XMM, GENERAL, 4, extract, 4, 0, SIZED | STORES | IMM), ROW(0x66, 0x317, SSE41, XMM, GENERAL, 4, extract, 4, 0, STORES | IMM),

    /* Floating point. */
    FLOAT(0x158, ADD, CYCLES(3)), FLOAT(0x15c, SUB, CYCLES(3)), FLOAT(0x159, MUL, CYCLES(4)), FLOAT(0x15e, DIV, CYCLES(18)),
    FLOAT(0x15d, MIN, CYCLES(3)), FLOAT(0x15f, MAX, CYCLES(3)), FLOAT(0x151, ROOT, CYCLES(24)), FLOAT(0x1c2, COMPARE, IMM | CYCLES(3)),
    XMM(0, 0x153, SSE, 16, float, 4, X86_FLOAT_RECIPROCAL, CYCLES(3)), XMM(0xf3, 0x153, SSE, 4, float, 4, X86_FLOAT_RECIPROCAL, CYCLES(3)),
    XMM(0, 0x152, SSE, 16, float, 4, X86_FLOAT_RECIPROCAL_ROOT, CYCLES(3)), XMM(0xf3, 0x152, SSE, 4, float, 4, X86_FLOAT_RECIPROCAL_ROOT, CYCLES(3)),
    SSE3(0x1d0, float, SUB_ADD), SSE3(0x17c, float_pairs, ADD), SSE3(0x17d, float_pairs, SUB),
    XMM(0x66, 0x308, SSE41, 16, float, 4, X86_FLOAT_ROUND, IMM | CYCLES(3)), XMM(0x66, 0x309, SSE41, 16, float, 8, X86_FLOAT_ROUND, IMM | CYCLES(3)),
    XMM(0x66, 0x30a, SSE41, 4, float, 4, X86_FLOAT_ROUND, IMM | CYCLES(3)), XMM(0x66, 0x30b, SSE41, 8, float, 8, X86_FLOAT_ROUND, IMM | CYCLES(3)),
    XMM(0x66, 0x340, SSE41, 16, dot, 4, 0, IMM | CYCLES(10)), XMM(0x66, 0x341, SSE41, 16, dot, 8, 0, IMM | CYCLES(8)),
    XMM(0, 0x12e, SSE, 4, order, 4, 0, LOOKS), XMM(0x66, 0x12e, SSE2, 8, order, 8, 0, LOOKS),
    XMM(0, 0x12f, SSE, 4, order, 4, 1, LOOKS), XMM(0x66, 0x12f, SSE2, 8, order, 8, 1, LOOKS),

    /* Conversions. */
    TO_INTEGERS(0x12c, TRUNCATES), TO_INTEGERS(0x12d, 0),
    ROW(0, 0x12a, SSE, XMM, MMX, 8, convert, 4, X86_TO_SINGLE | MERGES, CYCLES(3)), ROW(0x66, 0x12a, SSE2, XMM, MMX, 8, convert, 4, X86_TO_DOUBLE, CYCLES(3)),
    ROW(0xf3, 0x12a, SSE, XMM, GENERAL, 4, convert, 4, X86_TO_SINGLE | MERGES, SIZED | CYCLES(3)),
    ROW(0xf2, 0x12a, SSE2, XMM, GENERAL, 4, convert, 4, X86_TO_DOUBLE | MERGES, SIZED | CYCLES(3)),
    XMM(0, 0x15a, SSE2, 8, convert, 4, X86_TO_OTHER_PRECISION, CYCLES(3)), XMM(0xf3, 0x15a, SSE2, 4, convert, 4, X86_TO_OTHER_PRECISION | MERGES, CYCLES(3)),
    XMM(0x66, 0x15a, SSE2, 16, convert, 8, X86_TO_OTHER_PRECISION, CYCLES(3)), XMM(0xf2, 0x15a, SSE2, 8, convert, 8, X86_TO_OTHER_PRECISION | MERGES, CYCLES(3)),
    XMM(0, 0x15b, SSE2, 16, convert, 4, X86_TO_SINGLE, CYCLES(3)), XMM(0xf3, 0x1e6, SSE2, 8, convert, 4, X86_TO_DOUBLE, CYCLES(3)),
    XMM(0x66, 0x15b, SSE2, 16, convert, 4, X86_TO_INTEGER, CYCLES(3)), XMM(0xf3, 0x15b, SSE2, 16, convert, 4, X86_TO_INTEGER | TRUNCATES, CYCLES(3)),
    XMM(0xf2, 0x1e6, SSE2, 16, convert, 8, X86_TO_INTEGER, CYCLES(3)), XMM(0x66, 0x1e6, SSE2, 16, convert, 8, X86_TO_INTEGER | TRUNCATES, CYCLES(3)),

    /* Ciphers and hashes. */
    AES(0x2dc, round, 0), AES(0x2dd, round, 0), AES(0x2de, round, 0), AES(0x2df, round, 0), AES(0x2db, unmix, 0), AES(0x3df, key, IMM),
    XMM(0x66, 0x344, PCLMUL, 16, carryless, 8, 0, IMM | CYCLES(4)),
    XMM(0, 0x3cc, SHA, 16, sha1_rounds, 4, 0, IMM | CYCLES(6)), XMM(0, 0x2cb, SHA, 16, sha256_rounds, 4, 0, CYCLES(4)),
    SHA(0x2c8, SHA1NEXTE), SHA(0x2c9, SHA1MSG1), SHA(0x2ca, SHA1MSG2), SHA(0x2cc, SHA256MSG1), SHA(0x2cd, SHA256MSG2),

    /* Instructions without an SSE form. x86_vex.c gives their mnemonics. */
    BROADCAST(0x278, 1), BROADCAST(0x279, 2), BROADCAST(0x258, 4), BROADCAST(0x259, 8), BROADCAST(0x218, 4), BROADCAST(0x219, 8),
    AVX(0x21a, 16, move, 8, 0, UNALIGNED | MEMORY), AVX(0x25a, 16, move, 8, 0, UNALIGNED | MEMORY),
    AVX(0x318, 16, insert_half, 8, 0, IMM), AVX(0x319, 16, extract_half, 8, 0, STORES | IMM), AVX(0x306, 16, permute_halves, 8, 0, IMM),
    AVX(0x338, 16, insert_half, 8, 0, IMM), AVX(0x339, 16, extract_half, 8, 0, STORES | IMM), AVX(0x346, 16, permute_halves, 8, 0, IMM),
    AVX(0x20c, 16, permute, 4, 0, 0), AVX(0x20d, 16, permute, 8, 0, 0), AVX(0x304, 16, shuffle, 4, 0, IMM), AVX(0x305, 16, shuffle_two, 8, 1, IMM),
    AVX(0x216, 16, permute_across, 4, 0, 0), AVX(0x236, 16, permute_across, 4, 0, 0),
    AVX_W(0x300, 16, permute_across, 8, 0, IMM), AVX_W(0x301, 16, permute_across, 8, 0, IMM),
    AVX(0x302, 16, blend, 4, 0, IMM), AVX(0x34a, 16, blend, 4, 1, IMM), AVX(0x34b, 16, blend, 8, 1, IMM), AVX(0x34c, 16, blend, 1, 1, IMM),
    BY_W(0x245, shift_each, X86_LANE_RIGHT, 0), AVX(0x246, 16, shift_each, 4, X86_LANE_RIGHT_SIGNED, 0), BY_W(0x247, shift_each, X86_LANE_LEFT, 0),
    AVX(0x20e, 16, test, 4, 1, LOOKS), AVX(0x20f, 16, test, 8, 1, LOOKS),
    AVX(0x213, 8, from_16, 2, 0, CYCLES(3)), AVX(0x31d, 8, to_16, 2, 0, STORES | IMM | CYCLES(3)),
    FUSED(0x290), FUSED(0x2a0), FUSED(0x2b0),
};
/* clang-format on */

#define ENTRIES ARRAY_LENGTH(entries)
#define BUCKETS 1024u

/* An index of the entries by opcode. It holds their numbers from 1, in the order of the table. */
static struct {
    bool is_built;
    uint16_t first[BUCKETS], next[ENTRIES];
} by_opcode;

static void build_index(void)
{
    for (size_t i = ENTRIES; i-- > 0;) {
        by_opcode.next[i] = by_opcode.first[entries[i].opcode % BUCKETS];
        by_opcode.first[entries[i].opcode % BUCKETS] = (uint16_t)(i + 1);
    }
    by_opcode.is_built = true;
}

const struct x86_row *x86_vector_find(uint8_t prefix, uint32_t opcode, uint32_t digit)
{
    if (!by_opcode.is_built) {
        build_index();
    }
    opcode |= SHIFT_GROUP(opcode) ? digit << 12 : 0;
    for (uint32_t at = by_opcode.first[opcode % BUCKETS]; at != 0; at = by_opcode.next[at - 1]) {
        if (entries[at - 1].opcode == opcode && entries[at - 1].prefix == prefix) {
            return &entries[at - 1].row.row;
        }
    }
    return NULL;
}

void x86_vector_note(const struct x86_row *row, struct x86_op *op)
{
    op->immediate = (uint32_t)((const struct entry *)row - entries) << 8 | (op->immediate & 0xff);
}

const struct x86_vector_row *x86_vector_row(const struct x86_op *op)
{
    return &entries[op->immediate >> 8 & 0xfff].row;
}

uint32_t x86_vector_opcode(const struct x86_vector_row *row)
{
    const struct entry *entry = (const struct entry *)row;
    return (uint32_t)entry->prefix << 16 | (entry->opcode & (X86_OPCODE_W | 0x3ffu));
}
