/* cpu/x86/translator/jit_instructions.h - the table of the instructions that are translated, and what each does to operands and flags.
 *
 *  I1. An instruction that has no row, or that its row does not accept, is left to its plain function.
 *  I2. The host's opcode, operand size and immediate come from the row and from parsed fields. Prefixes of the guest never reach the host.
 *
 * To translate another instruction, add a row in jit_instructions.c.
 * tests/cpu/x86/test_translator.c draws from all rows. */
#ifndef ORRERY_CPU_X86_JIT_INSTRUCTIONS_H
#define ORRERY_CPU_X86_JIT_INSTRUCTIONS_H

#include "cpu/x86/x86_parse.h"

enum jit_use { JIT_UNUSED, JIT_READ, JIT_WRITE, JIT_MODIFY };

/* What an instruction does beside using its operands. */
enum {
    JIT_READS_FLAGS = 1 << 0,
    JIT_SETS_FLAGS = 1 << 1, /* sets all six flags, whatever the operands are */
    JIT_IS_LOGIC = 1 << 2,   /* clears OF, and AF is undefined */
    JIT_MAY_EXIT = 1 << 3,   /* may exit even without a memory operand */
    JIT_PUSHES = 1 << 4,
    JIT_POPS = 1 << 5,
    JIT_SETS_RSP = 1 << 6, /* changes RSP other than by a push or a pop */
    JIT_KEEPS_CARRY = 1 << 7,
};

struct jit_builder;
struct jit_instruction;
typedef void jit_emit(struct jit_builder *b, const struct jit_instruction *i);

struct jit_instruction {
    struct x86_op op; /* an address relative to RIP has X86_NEXT_EIP as its base */
    const struct x86_row *row;
    uint64_t eip, next_eip;
    uint32_t cost; /* in the units of cpu->budget */

    /* From the table: */
    jit_emit *emit;  /* NULL if the plain function runs the instruction (I1) */
    uint32_t opcode; /* the host's opcode */
    uint8_t reg, rm; /* enum jit_use, of general registers and memory */
    uint8_t bytes, rm_bytes, immediate_bytes;
    bool is_aligned; /* the memory operand must be aligned */
    uint32_t effects;
    /* The entry stands for several instructions. Its exit runs only the first, and leaves the block. */
    bool is_sequence;

    /* From its place in the block: */
    bool flags_matter;   /* the flags are live after the instruction */
    bool is_in_window;   /* a check covers its pushes, pops and operands at RSP */
    int32_t window_from; /* where its own window check begins, relative to RSP */
    uint32_t window_bytes;
};

/* Parses a 64-bit instruction. Returns false if the available bytes hold no defined instruction. */
bool jit_parse(const uint8_t *code, uint32_t available, uint64_t features,
               struct x86_instruction *out);
void jit_describe(const struct x86_instruction *parsed, uint64_t eip, struct jit_instruction *out);

static inline bool jit_has_memory(const struct jit_instruction *i)
{
    return (i->op.form & X86_FORM_MEMORY) != 0 && i->rm != JIT_UNUSED;
}
static inline uint32_t jit_segment(const struct jit_instruction *i)
{
    return i->op.scale >> X86_SEGMENT_SHIFT;
}
/* Returns whether the memory operand is at RSP plus a constant, and needs no alignment. */
static inline bool jit_is_on_stack(const struct jit_instruction *i)
{
    return jit_has_memory(i) && i->op.base == X86_ESP && i->op.index == X86_ZERO &&
           jit_segment(i) < X86_FS && !i->is_aligned;
}

/* jit_integer.c */
jit_emit jit_nothing, jit_same, jit_move, jit_move_constant, jit_lea, jit_widen, jit_spread_sign,
    jit_swap_bytes, jit_exchange, jit_compare_exchange, jit_shift, jit_rotate, jit_bit, jit_scan,
    jit_multiply, jit_multiply_wide, jit_divide;
/* jit_control.c */
jit_emit jit_push, jit_push_flags, jit_pop, jit_leave, jit_branch, jit_jump, jit_call,
    jit_jump_indirect, jit_return, jit_set_interrupts, jit_clear_direction, jit_swap_gs,
    jit_read_selector;
/* jit_vector.c: the rows of SSE and AVX are those of vector/x86_vector_table.c. */
void jit_describe_vector(struct jit_instruction *i);
jit_emit jit_zero_upper, jit_store_mxcsr;
/* jit_x87.c: extends a described instruction to the sequence that clears the x87, if that begins at
 * `code`. */
void jit_join_x87_clearing(struct jit_instruction *i, const uint8_t *code, uint32_t available);
/* jit_bmi.c */
void jit_describe_bmi(struct jit_instruction *i);

/* Returns whether the host has these X86_HAS_* features beyond x86-64-v2. An instruction that
 * the host lacks is left to its plain function. */
bool jit_host_has(uint64_t features);
/* For tests: from now on the host seems to lack these. */
void jit_host_hide(uint64_t features);

#endif
