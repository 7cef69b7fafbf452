/* cpu/x86/x86_vex.h - instructions with a VEX prefix: AVX, AVX2, FMA, F16C, BMI1 and BMI2.
 *
 *     vector/x86_vex.c   which encodings are defined, and which row each has
 *     vector/x86_avx.c   the plain functions of those on vectors      vector/x86_bmi.c   those on general registers
 *
 *  X1. A YMM register is two halves of 16 bytes. A 256-bit instruction computes each half of its
 *      result like an SSE instruction (x86_vector.h), and usually shares that instruction's row.
 *  X2. An operation has the fields of its prefix in its immediate, above those of x86_vector_note.
 *
 * Spec: Intel SDM Vol. 2, "Intel Advanced Vector Extensions", and each instruction. */
#ifndef ORRERY_CPU_X86_VEX_H
#define ORRERY_CPU_X86_VEX_H

#include "cpu/x86/x86_table.h"

/* How the ModRM.rm operand maps to the two halves of a 256-bit instruction. */
enum x86_vex_shape {
    X86_VEX_HALVES,  /* each has its own 16 bytes */
    X86_VEX_SHARED,  /* both have the same bytes */
    X86_VEX_WIDENS,  /* each has half of a shorter source */
    X86_VEX_NARROWS, /* their results are joined in a shorter destination */
};

/* The VEX fields in an operation's immediate (X2). */
#define X86_VEX_REGISTER_SHIFT 20u
#define X86_VEX_SHAPE_SHIFT    24u
#define X86_VEX                (1u << 26)
#define X86_VEX_256            (1u << 27) /* L, unless the instruction ignores it */
#define X86_VEX_W              (1u << 28)
#define X86_VEX_HAS_REGISTER   (1u << 29) /* vvvv names an operand */

static inline uint32_t x86_vex_register(const struct x86_op *op)
{
    return op->immediate >> X86_VEX_REGISTER_SHIFT & 15;
}
static inline bool x86_vex_has(const struct x86_op *op, uint32_t field)
{
    return (op->immediate & field) != 0;
}

/* Returns the row of a VEX instruction, or NULL for #UD. `prefix` and `opcode` are as for
 * x86_vector_find. `fields` comes in with the prefix's fields, and the rest are added. */
const struct x86_row *x86_vex_find(uint8_t prefix, uint32_t opcode, uint8_t modrm,
                                   uint32_t *fields);

/* ---- x86_avx.c ---- */
/* The counterpart of x86_vector for instructions with a VEX prefix. */
x86_execute x86_avx;
/* For an x86_vector operation, these return the size of its memory operand, and whether the VEX
 * form requires alignment. */
uint32_t x86_avx_bytes(const struct x86_op *op);
bool x86_avx_is_aligned(const struct x86_op *op);

/* The variant bits of masked moves and gathers. Lanes have 8 bytes with X86_AVX_DOUBLES or W. */
enum { X86_AVX_DOUBLES = 1, X86_AVX_STORES = 2, X86_AVX_LONG_INDICES = 4 };
x86_execute x86_avx_masked_move, x86_avx_gather;
x86_execute x86_avx_zero; /* VZEROUPPER and VZEROALL */

/* Returns whether the kernel has enabled the saving of YMM registers. */
static inline bool x86_avx_is_enabled(const struct x86 *cpu)
{
    return (cpu->cr4 & X86_CR4_OSXSAVE) != 0 && (cpu->xcr0 & X86_XCR0_AVX) != 0;
}
/* Returns whether AVX instructions may execute. Otherwise raises #UD or #NM. */
SIM_CHECKED bool x86_avx_is_available(struct x86 *cpu);

/* ---- x86_bmi.c; the variant is one of these ---- */
enum x86_bmi_operation {
    X86_BLSR,
    X86_BLSMSK,
    X86_BLSI, /* up to here, vvvv is the destination */
    X86_ANDN,
    X86_BZHI,
    X86_BEXTR,
    X86_TZCNT,
    X86_LZCNT, /* up to here, flags are set; these two have no VEX prefix */
    X86_PDEP,
    X86_PEXT,
    X86_MULX,
    X86_RORX,
    X86_SARX,
    X86_SHLX,
    X86_SHRX,
};
x86_execute x86_bmi;
/* The rows of TZCNT and LZCNT (F3 0F BC and BD). */
extern const struct x86_row x86_row_count_zeros[2];

/* Returns the flags that the operation may set, while it clears the others. A result of 0 means
 * that it changes no flag. */
static inline uint32_t x86_bmi_flags(enum x86_bmi_operation operation)
{
    return operation > X86_LZCNT ? 0 : X86_CF | X86_ZF | (operation < X86_BEXTR ? X86_SF : 0);
}

#endif
