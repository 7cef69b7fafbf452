/* cpu/x86/vector/x86_vector.h - MMX, SSE up to 4.2, and what AVX computes (x86_vex.h).
 *
 *     x86_vector_table.c    a row for each instruction: where its operands are, and what computes it
 *     x86_vector.c          their one plain function: checks, fetches, computes, raises exceptions, stores
 *     x86_vector_lanes.c    integer arithmetic       x86_vector_moves.c     what rearranges lanes
 *     x86_vector_float.c    floating point           x86_vector_strings.c   PCMPxSTRx
 *     x86_vector_crypto.c   AES, PCLMULQDQ and SHA
 *
 *  V1. Compute functions see values, never registers or memory. So they serve both MMX and XMM
 *      registers, and a fault changes nothing.
 *
 * Spec: Intel SDM Vol. 2, each instruction; Vol. 3, "Intel MMX Technology System Programming". */
#ifndef ORRERY_CPU_X86_VECTOR_H
#define ORRERY_CPU_X86_VECTOR_H

#include "cpu/float/ieee.h"
#include "cpu/x86/x86_table.h"

struct x86_vector_work {
    union x86_vector_value a; /* the destination as it was, and the result */
    union x86_vector_value b; /* the source; what memory or a general register does not fill is 0 */
    uint32_t width;           /* the register size: 8 for MMX, else 16 */
    uint32_t bytes;           /* the size that the ModRM.rm operand has in memory */
    uint32_t lane, variant, immediate;
    bool memory, quad; /* ModRM.rm is in memory; there is REX.W */
    struct ieee ieee;
    struct x86 *cpu;                 /* for the few that set flags or have implicit operands */
    const union x86_vector_value *c; /* a third source; without VEX it is XMM0 */
    /* With VEX, `a` begins as the first source. */
    bool has_vex;
    uint32_t half; /* 0 for the lower half, then 1 for the upper half */
    const union x86_vector_value *whole_a, *whole_b; /* both halves of each source */
};
typedef void x86_vector_compute(struct x86_vector_work *w);

enum x86_vector_place { X86_XMM, X86_MMX, X86_GENERAL };

#define X86_VECTOR_STORES     0x01u /* ModRM.rm is the destination */
#define X86_VECTOR_UNALIGNED  0x02u /* a 16-byte operand needs no alignment */
#define X86_VECTOR_SIZED      0x04u /* with REX.W the operand of ModRM.rm has 8 bytes instead of 4 */
#define X86_VECTOR_ONLY_LOOKS 0x08u /* the destination stays as it is */
#define X86_VECTOR_MASKED     0x10u /* MASKMOVQ and MASKMOVDQU */
#define X86_VECTOR_DIGIT      0x20u /* ModRM.reg belongs to the opcode */

struct x86_vector_row {
    struct x86_row row;
    x86_vector_compute *compute;
    uint8_t reg, rm; /* enum x86_vector_place */
    uint8_t bytes, lane, variant, flags;
};

/* Returns the row of an operation that has been passed to x86_vector_note. */
const struct x86_vector_row *x86_vector_row(const struct x86_op *op);
/* Returns a row's opcode, with its map in bits 9:8, X86_OPCODE_W if required, and its prefix in
 * bits 23:16. */
uint32_t x86_vector_opcode(const struct x86_vector_row *row);

static inline bool x86_vector_is_aligned(const struct x86_vector_row *row)
{
    return row->bytes == 16 && (row->flags & X86_VECTOR_UNALIGNED) == 0;
}

/* Returns whether REX.W widens the ModRM.rm operand to 8 bytes. */
static inline bool x86_vector_is_doubled(const struct x86_vector_row *row, const struct x86_op *op)
{
    return (op->form & X86_FORM_QUAD) != 0 && (row->flags & X86_VECTOR_SIZED) != 0;
}
static inline bool x86_vector_has_digit(const struct x86_vector_row *row)
{
    return (row->flags & X86_VECTOR_DIGIT) != 0;
}

/* ---- the steps that x86_vector and x86_avx share ---- */

/* Initializes `w` for an SSE instruction with a source of 0. It sets members one by one, because
 * compilers clear a whole struct of this size slowly. */
static inline void x86_vector_begin(struct x86_vector_work *w, struct x86 *cpu,
                                    const struct x86_op *op, const struct x86_vector_row *row)
{
    w->b = (union x86_vector_value){0};
    w->width = row->reg == X86_XMM || row->rm == X86_XMM ? 16 : 8;
    w->bytes = x86_vector_is_doubled(row, op) ? 8 : row->bytes;
    w->lane = x86_vector_is_doubled(row, op) ? 8 : row->lane;
    w->variant = row->variant;
    w->immediate = op->immediate & 0xff;
    w->memory = (op->form & X86_FORM_MEMORY) != 0;
    w->quad = (op->form & X86_FORM_QUAD) != 0;
    w->ieee = (struct ieee){.control = cpu->mxcsr};
    w->cpu = cpu;
    w->c = cpu->xmm;
    w->has_vex = false;
    w->half = 0;
}
/* Computes the operand's address like x86_address, and raises #GP if required alignment is
 * missing. */
SIM_CHECKED bool x86_vector_locate(struct x86 *cpu, const struct x86_op *op, uint32_t bytes,
                                   bool is_aligned, enum guest_access access);
/* Stores at DS:rDI those bytes of `a` whose byte in `b` is negative. */
SIM_CHECKED bool x86_vector_store_masked(struct x86 *cpu, const struct x86_op *op,
                                         const struct x86_vector_work *w);
/* Raises #UD or #NM, and returns false, if the control registers forbid SSE. */
SIM_CHECKED bool x86_sse_is_available(struct x86 *cpu);
/* Records exceptions in MXCSR. If any is unmasked, raises a fault and returns false. */
SIM_CHECKED bool x86_vector_conclude(struct x86 *cpu, uint32_t raised);

/* ---- lanes of 1, 2, 4 or 8 bytes ---- */

uint64_t x86_lane(const union x86_vector_value *value, uint32_t bytes, uint32_t index);
void x86_set_lane(union x86_vector_value *value, uint32_t bytes, uint32_t index, uint64_t bits);

/* ---- x86_vector_lanes.c; the variant is one of these ---- */
enum x86_lane_operation {
    X86_LANE_ADD,
    X86_LANE_SUB,
    X86_LANE_ADD_SIGNED,
    X86_LANE_SUB_SIGNED,
    X86_LANE_ADD_UNSIGNED,
    X86_LANE_SUB_UNSIGNED,
    X86_LANE_AND,
    X86_LANE_AND_NOT,
    X86_LANE_OR,
    X86_LANE_XOR,
    X86_LANE_EQUAL,
    X86_LANE_GREATER,
    X86_LANE_MIN_SIGNED,
    X86_LANE_MAX_SIGNED,
    X86_LANE_MIN_UNSIGNED,
    X86_LANE_MAX_UNSIGNED,
    X86_LANE_AVERAGE,
    X86_LANE_MUL_LOW,
    X86_LANE_MUL_HIGH_SIGNED,
    X86_LANE_MUL_HIGH_UNSIGNED,
    X86_LANE_MUL_ROUND,
    X86_LANE_MUL_WIDE_SIGNED,
    X86_LANE_MUL_WIDE_UNSIGNED,
    X86_LANE_MADD_WORDS,
    X86_LANE_MADD_BYTES,
    X86_LANE_DISTANCES,
    X86_LANE_SIGN,
    X86_LANE_ABSOLUTE,
    X86_LANE_LEFT,
    X86_LANE_RIGHT,
    X86_LANE_RIGHT_SIGNED,
};
/* In order, these combine corresponding lanes, combine adjacent lanes, shift all lanes by the
 * source, and shift all lanes by the immediate. */
x86_vector_compute x86_vector_lanes, x86_vector_pairs, x86_vector_shift, x86_vector_shift_by;
x86_vector_compute x86_vector_shift_each; /* shifts each lane by the matching source lane */
/* The variant of packing is 1 for unsigned results, and that of a test 1 if only signs count. */
x86_vector_compute x86_vector_pack, x86_vector_distances, x86_vector_least, x86_vector_test;
/* Moves the first lane of each pair of neighbours, of both operands, to `a`, and the second one to `b`. */
void x86_vector_split_pairs(struct x86_vector_work *w);

/* ---- x86_vector_moves.c, which says what their variants are ---- */
x86_vector_compute x86_vector_move, x86_vector_move_scalar, x86_vector_move_low,
    x86_vector_move_high, x86_vector_take_high, x86_vector_unpack, x86_vector_shuffle,
    x86_vector_repeat, x86_vector_shuffle_two, x86_vector_shuffle_bytes, x86_vector_align,
    x86_vector_shift_bytes, x86_vector_signs, x86_vector_extend, x86_vector_blend,
    x86_vector_extract, x86_vector_insert, x86_vector_insert_single, x86_vector_broadcast,
    x86_vector_permute, x86_vector_permute_across, x86_vector_permute_halves,
    x86_vector_insert_half, x86_vector_extract_half;
#define X86_EXTEND_SIGNED 0x10u

/* ---- x86_vector_float.c ---- */
enum x86_float_operation {
    X86_FLOAT_ADD,
    X86_FLOAT_SUB,
    X86_FLOAT_MUL,
    X86_FLOAT_DIV,
    X86_FLOAT_MIN,
    X86_FLOAT_MAX,
    X86_FLOAT_ROOT,
    X86_FLOAT_RECIPROCAL,
    X86_FLOAT_RECIPROCAL_ROOT,
    X86_FLOAT_COMPARE,
    X86_FLOAT_ROUND,
    X86_FLOAT_SUB_ADD,
};
/* x86_vector_float computes as many lanes as the source has, and x86_vector_float_pairs combines
 * adjacent lanes. The variant of x86_vector_order is 1 if a quiet NaN is invalid. */
x86_vector_compute x86_vector_float, x86_vector_float_pairs, x86_vector_order, x86_vector_dot;
/* The variant of a conversion is the target type of each lane, ORed with the flags below. */
enum x86_conversion {
    X86_TO_OTHER_PRECISION,
    X86_TO_SINGLE,
    X86_TO_DOUBLE,
    X86_TO_INTEGER,
    X86_TO_SIZED_INTEGER
};
#define X86_CONVERT_TRUNCATES 0x10u
#define X86_CONVERT_MERGES    0x20u /* the other lanes stay, instead of becoming 0 */
x86_vector_compute x86_vector_convert;
/* From and to half precision. */
x86_vector_compute x86_vector_from_16, x86_vector_to_16;
/* FMA; the variant is the last byte of the opcode. */
x86_vector_compute x86_vector_fused;

/* ---- x86_vector_strings.c; the variant is the opcode's lowest two bits ---- */
x86_vector_compute x86_vector_strings;

/* ---- x86_vector_crypto.c; the variant of an AES round is the opcode's lowest two bits ---- */
enum x86_sha_message { X86_SHA1NEXTE, X86_SHA1MSG1, X86_SHA1MSG2, X86_SHA256MSG1, X86_SHA256MSG2 };
x86_vector_compute x86_vector_aes_round, x86_vector_aes_unmix, x86_vector_aes_key,
    x86_vector_carryless, x86_vector_sha1_rounds, x86_vector_sha256_rounds, x86_vector_sha_message;

#endif
