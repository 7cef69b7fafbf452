/* cpu/x86/x86_table.h - the instruction set as a table: for each opcode what follows it, what it does, and what it asks for.
 *
 * To add an instruction: a function (cpu/x86/x86_functions.h) and a row here. A faster form for flat segments can follow (cpu/x86/x86_fast.h). */
#ifndef ORRERY_CPU_X86_TABLE_H
#define ORRERY_CPU_X86_TABLE_H

#include "cpu/x86/x86_functions.h"

/* What comes after the opcode. */
enum x86_format {
    X86_NOTHING,
    X86_MODRM,
    X86_IMM8, /* immediates are sign-extended */
    X86_IMM16,
    X86_IMM, /* of the operand's size */
    X86_MODRM_IMM8,
    X86_MODRM_IMM16,
    X86_MODRM_IMM,
    X86_OFFSET, /* an address without ModRM, of the address's size */
    X86_FAR,    /* offset and selector */
    X86_ENTER,  /* 16 bits and 8 bits */
};

#define X86_ROW_BYTE      0x01u  /* operand size 8 */
#define X86_ROW_LOCK      0x02u  /* LOCK is allowed where the destination is memory */
#define X86_ROW_JUMP      0x04u  /* goes on at cpu->eip */
#define X86_ROW_SYSTEM    0x08u  /* the same, and may change mode or translations */
#define X86_ROW_MEMORY    0x10u  /* there is no form with a register */
#define X86_ROW_REGISTER  0x20u  /* ModRM.mod is ignored: a register is meant */
#define X86_ROW_OPCODE    0x40u  /* the lowest 3 bits of the opcode are a register */
#define X86_ROW_TIME      0x80u  /* charges its time itself */
#define X86_ROW_LEGACY    0x100u /* #UD in 64-bit mode */
#define X86_ROW_STACK     0x200u /* in 64-bit mode its operand size is 64, or 16 */
#define X86_ROW_NEAR      0x400u /* in 64-bit mode its operand size is 64, whatever prefixes say */
#define X86_ROW_NO_MEMORY 0x800u /* there is no form with memory */

#define X86_ROW_VECTOR_INDEX 0x1000u /* it needs a SIB byte, whose index is a YMM register */

/* Bits of an opcode, above its map. */
#define X86_OPCODE_VEX 0x400u
#define X86_OPCODE_W   0x800u

struct x86_row {
    x86_execute *execute;        /* NULL: there is no such instruction */
    const struct x86_row *group; /* by ModRM.reg, instead */
    uint16_t flags;
    uint8_t format;   /* enum x86_format */
    uint8_t variant;  /* below 16 */
    uint8_t cycles;   /* docs/concepts/models.md */
    uint64_t feature; /* X86_HAS_*, 0: every processor has it */
};

/* As cpu->budget counts: cycles, and one instruction. String instructions charge themselves. */
static inline uint32_t x86_row_cost(const struct x86_row *row)
{
    return (row->flags & X86_ROW_TIME) != 0 ? 0 : (uint32_t)row->cycles << X86_BUDGET_SHIFT | 1;
}

/* 0 to 0xff: one byte; 0x100 to 0x1ff: behind 0F. NULL: #UD. */
const struct x86_row *x86_row(uint32_t opcode);
/* Returns the row of an instruction of X86_EPYC_FEATURES, or NULL if it is none of those in `features`.
 * `prefix` is 0, 66, F2 or F3; `opcode` has its map in bits 9:8. */
const struct x86_row *x86_epyc_row(uint64_t features, uint8_t prefix, uint32_t opcode,
                                   uint8_t modrm);
/* 0F 38 F0 and F1 */
extern const struct x86_row x86_row_movbe[2];
/* F3 0F B8 */
extern const struct x86_row x86_row_popcnt;
/* F3 90, where it is more than a NOP; 0F 01 C1 and D9 */
extern const struct x86_row x86_row_pause, x86_row_vmcall;
/* With SVM: 0F 01 D8 to DF, and 0F AA */
extern const struct x86_row x86_row_svm, x86_row_rsm;
/* 0F AE E8 to FF. Software for several processors uses them without asking for SSE2. */
extern const struct x86_row x86_row_fence;
/* 63, 0F 01 F8 and REX.W 0F C7 /1 in 64-bit mode */
extern const struct x86_row x86_row_movsxd, x86_row_swapgs, x86_row_cmpxchg16b;
/* 0F 01 F9 */
extern const struct x86_row x86_row_rdtscp;
/* 0F 01 D0 and D1 */
extern const struct x86_row x86_row_xcr[2];
/* F2 0F 38 F0 and F1 */
extern const struct x86_row x86_row_crc32[2];

/* ---- vector/x86_vector_table.c: MMX and SSE ---- */
/* `prefix` is 0, 66, F2 or F3; `opcode` has its map in bits 9:8; `digit` is ModRM.reg. NULL: there is none. */
const struct x86_row *x86_vector_find(uint8_t prefix, uint32_t opcode, uint32_t digit);
/* An operation has the number of its row in bits 19:8 of the immediate. */
void x86_vector_note(const struct x86_row *row, struct x86_op *op);

#endif
