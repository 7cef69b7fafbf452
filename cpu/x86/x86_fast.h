/* cpu/x86/x86_fast.h - operations for what programs do all the time, in flat segments with 32-bit addresses: one function for each form of operands.
 *
 * Each leaves the same state behind as the plain function of its row (cpu/x86/x86_table.h), which stays the definition; tests/cpu/x86 compares them.
 * Registers are numbers in cpu->r, and of bytes offsets (x86_byte_offset).
 * `b` is the destination, or the only register; `a` is the source between registers. An operation
 * that can miss keeps all fields that its plain function reads (x86_op.h O5).
 * The most frequent instructions are steps instead: cpu/x86/x86_sequences.h. */
#ifndef ORRERY_CPU_X86_FAST_H
#define ORRERY_CPU_X86_FAST_H

#include "cpu/x86/x86_parse.h"

enum x86_size { X86_SIZE8, X86_SIZE16, X86_SIZE32, X86_SIZES };
enum x86_form_kind {
    X86_REG_REG,
    X86_REG_IMM,
    X86_REG_MEM, /* and, behind it, in FS or GS */
    X86_MEM_REG = X86_REG_MEM + 2,
    X86_MEM_IMM = X86_MEM_REG + 2,
    X86_FORM_KINDS = X86_MEM_IMM + 2,
};

/* A CMP or TEST, as a conditional jump behind it needs to know it. */
struct x86_comparison {
    x86_handler *const *with_jump; /* a row of x86_compare_handlers; NULL: it is no comparison */
    bool test;
    enum x86_size size;
    enum x86_form_kind form;
};

/* Gives the operation what it runs and where its operands are. False: there is no fast form. */
bool x86_select_fast(const struct x86_instruction *instruction, struct x86_op *op,
                     struct x86_comparison *comparison);

/* Is the address one of 32 bits in DS, ES or SS? CS is flat too, but nothing can be stored by it. */
static inline bool x86_has_flat_address(const struct x86_op *op)
{
    uint32_t segment = op->scale >> X86_SEGMENT_SHIFT;
    return segment < X86_FS && segment != X86_CS && (op->form & X86_FORM_ADDRESS32) != 0;
}

/* Where the operand of ModRM.rm is. */
enum x86_rm { X86_RM_REG, X86_RM_FLAT, X86_RM_SEGMENT, X86_RM_KINDS };

/* x86_alu.c; by the number of the operation (8: TEST), size and form. NULL: none. */
#define X86_CMP  7u
#define X86_TEST 8u
extern x86_handler *const x86_alu_handlers[9][X86_SIZES][X86_FORM_KINDS];
/* x86_compare.c: CMP and TEST with Jcc; by size, form and condition. */
extern x86_handler *const x86_compare_handlers[2][X86_SIZES][X86_FORM_KINDS][16];

/* x86_move.c */
extern x86_handler *const x86_mov_handlers[X86_SIZES][X86_FORM_KINDS];
/* MOVZX and MOVSX to 32 bits, from 8 and 16. */
extern x86_handler *const x86_extend_handlers[2][2][X86_RM_KINDS];
extern x86_handler *const x86_push_handlers[X86_RM_KINDS];
extern x86_handler *const x86_inc_handlers[X86_RM_KINDS], *const x86_dec_handlers[X86_RM_KINDS];
extern x86_handler *const x86_mul_handlers[X86_RM_KINDS],
    *const x86_imul_handlers[X86_RM_KINDS], *const x86_imul_imm_handlers[X86_RM_KINDS];
extern x86_handler *const x86_set_handlers[16], *const x86_cmov_handlers[16][X86_RM_KINDS];
x86_handler x86_push32_imm, x86_leave32, x86_neg32, x86_not32, x86_cdq, x86_bswap32;
x86_handler x86_sar32, x86_rol32_once, x86_ror32_once;
/* Shifts of 32-bit registers by CL; by ModRM.reg. */
extern x86_handler *const x86_shift_cl_handlers[8];
/* String instructions of bytes without REP. */
x86_handler x86_lods8, x86_scas8, x86_stos8;

/* x86_branch.c; `across`: into another page. */
extern x86_handler *const x86_jcc_handlers[16], *const x86_jcc_across_handlers[16];
extern x86_handler *const x86_jump_handlers[X86_RM_KINDS], *const x86_call_handlers[X86_RM_KINDS];
x86_handler x86_jump_across;

/* x86_float.c; NULL: none. */
x86_handler *x86_select_float(struct x86_op *op);

/* ---- registers by size ---- */
#define X86_REG8(field)      (*x86_byte(cpu, op->field))
#define X86_REG16(field)     (*(uint16_t *)(void *)&cpu->r[op->field])
#define X86_REG32(field)     (cpu->r[op->field]) /* whole, so that writing it clears the upper half */
#define X86_GET(bits, field) ((uint##bits##_t)X86_REG##bits(field))

#define X86_SIGNED(bits, value) ((uint64_t)x86_signed(value, (bits) / 8) & UINT32_MAX)

#define X86_EACH_CONDITION(X)                                                                      \
    X(0) X(1) X(2) X(3) X(4) X(5) X(6) X(7) X(8) X(9) X(10) X(11) X(12) X(13) X(14) X(15)

/* ---- memory ---- */

/* Does `*hint` allow the access (x86_op.h O6)? If it does not, or the operand is not aligned, and
 * `search` is set, the entry of the address decides, and becomes the hint if it hits. */
static X86_INLINE bool x86_hits(const struct x86 *cpu, const struct guest_tlb_entry **hint,
                                uint64_t linear, uint32_t bytes, enum guest_access access,
                                bool search)
{
    uint64_t tag = access == GUEST_WRITE ? (*hint)->write : (*hint)->read;
    if (SIM_LIKELY(tag == (linear & (X86_PAGE_MASK | (bytes - 1))))) {
        return true;
    }
    if (!search) {
        return false;
    }

    /* An entry that misses may be zeroed, and must not become a hint (mmu/guest_mmu.h T6). */
    const struct guest_tlb_entry *entry = &cpu->tlb[guest_tlb_index(cpu->tlb_shape, linear)];
    if (!X86_HIT(access == GUEST_WRITE ? entry->write : entry->read, linear, bytes)) {
        return false;
    }
    *hint = entry;
    return true;
}

/* The guest's operands need not be aligned. */
union __attribute__((packed, may_alias)) x86_cell {
    uint8_t bits8;
    uint16_t bits16;
    uint32_t bits32;
    uint64_t bits64;
};
static X86_INLINE union x86_cell *x86_cell_at(const struct guest_tlb_entry *entry, uint64_t linear)
{
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): `host` alone is no valid pointer. */
    return (union x86_cell *)(entry->host + linear);
}
#define X86_AT(size, hint, linear) (x86_cell_at(hint, linear)->bits##size)

/* Can every offset be read and written? Systems set up FS and GS so, with a base of their own. */
static X86_INLINE bool x86_is_unlimited(const struct x86_segment *segment)
{
    uint32_t wanted = X86_SEGMENT_PRESENT | X86_SEGMENT_MEMORY | X86_SEGMENT_WRITABLE;
    return segment->limit == UINT32_MAX &&
           (segment->attributes & (wanted | X86_SEGMENT_CODE | X86_SEGMENT_EXPAND_DOWN)) == wanted;
}

#define X86_UNLESS(condition, handler)                                                             \
    do {                                                                                           \
        if (SIM_UNLIKELY(!(condition))) {                                                          \
            X86_TAIL return handler(cpu, op);                                                      \
        }                                                                                          \
    } while (0)

/* Each declares `cell`, the operand of ModRM.rm, or leaves the instruction to `miss`. */
#define X86_CELL(bits, access, miss)                                                               \
    X86_UNLESS(x86_hits(cpu, &op->hint, linear, (bits) / 8, access, true), miss);                  \
    union x86_cell *cell = x86_cell_at(op->hint, linear)
#define X86_CELL_reg(bits, access, miss) union x86_cell *cell = (union x86_cell *)&X86_REG##bits(a)
#define X86_CELL_flat(bits, access, miss)                                                          \
    X86_LINEAR_INDEX;                                                                              \
    X86_CELL(bits, access, miss)
#define X86_CELL_segment(bits, access, miss)                                                       \
    const struct x86_segment *segment = &cpu->segments[op->scale >> X86_SEGMENT_SHIFT];            \
    X86_UNLESS(x86_is_unlimited(segment), miss);                                                   \
    X86_LINEAR_INDEX;                                                                              \
    linear += (uint32_t)segment->base;                                                             \
    X86_CELL(bits, access, miss)
#define X86_READ(bits, by)  X86_CELL_##by(bits, GUEST_READ, x86_op_miss)
#define X86_WRITE(bits, by) X86_CELL_##by(bits, GUEST_WRITE, x86_op_miss)
#define X86_RM(size)        (cell->bits##size)
#define X86_RM_ROW(name)                                                                           \
    {                                                                                              \
        name##_reg, name##_flat, name##_segment                                                    \
    }

static X86_INLINE bool x86_try_push(struct x86 *cpu, uint32_t value, bool search)
{
    uint32_t top = X86_R32(X86_ESP) - 4;
    if (!x86_hits(cpu, &cpu->stack_hint, top, 4, GUEST_WRITE, search)) {
        return false;
    }
    X86_AT(32, cpu->stack_hint, top) = value;
    cpu->r[X86_ESP] = top;
    return true;
}

/* ---- arithmetic, as x86_shift.c and x86_arithmetic.c have it; counts are 1 to 31 ---- */

static X86_INLINE uint32_t x86_shifted_left(struct x86 *cpu, uint32_t value, uint32_t count,
                                            bool flags)
{
    uint64_t wide = (uint64_t)value << count;
    if (flags) {
        x86_lazy_set(cpu, X86_LAZY_SET32, (uint32_t)wide,
                     (uint32_t)(wide >> 32 & X86_CF) | ((value ^ value << 1) >> 20 & X86_OF));
    }
    return (uint32_t)wide;
}

static X86_INLINE uint32_t x86_shifted_right(struct x86 *cpu, uint32_t value, uint32_t count,
                                             bool flags)
{
    uint32_t last = value >> (count - 1);
    if (flags) {
        x86_lazy_set(cpu, X86_LAZY_SET32, last >> 1, (last & X86_CF) | (value >> 20 & X86_OF));
    }
    return last >> 1;
}

static X86_INLINE uint32_t x86_multiplied(struct x86 *cpu, uint32_t a, uint32_t b, bool flags)
{
    int64_t product = (int64_t)(int32_t)a * (int32_t)b;
    if (flags) {
        x86_set_product_flags(cpu, (uint32_t)product, 4, (int32_t)product != product);
    }
    return (uint32_t)product;
}

#endif
