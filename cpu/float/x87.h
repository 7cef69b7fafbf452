/* cpu/float/x87.h - the floating-point unit: its registers, and what each of the opcodes D8 to DF does with them.
 *
 * The processor decodes addresses and moves operands between memory and this module; so a page fault never leaves half an operation behind:
 *
 *     x87_memory_operand says how many bytes, and which way ──► read them ──► x87_execute_memory ──► write what it stored ──► x87_commit
 *
 *  X1. An operation with an unmasked exception that is found before anything is computed (invalid, denormal, division by zero) changes no operand;
 *      the exception waits in the status word, and the next waiting instruction is #MF (or FERR# where CR0.NE is clear: IRQ 13).
 *  X2. Tags are kept as FXSAVE has them, one bit a register: empty or not. FSTENV works out the rest.
 *
 * Spec: Intel SDM Vol. 1, "Programming with the x87 FPU"; Vol. 2, the instructions F*; FXSAVE area: Vol. 2, FXSAVE, table "Non-64-Bit-Mode Layout". */
#ifndef ORRERY_CPU_X87_H
#define ORRERY_CPU_X87_H

#include "cpu/float/float80.h"
#include "sim/pages/state.h"

struct x87 {
    struct float80 registers[8]; /* physical: R0 to R7 */
    uint16_t control, status;    /* TOP is in the status word */
    uint8_t valid;               /* a bit for each physical register that is not empty */
    uint16_t opcode;             /* of the last operation: 11 bits */
    uint16_t code_selector, data_selector;
    uint64_t code_offset, data_offset; /* only FXSAVE64 and FXRSTOR64 have the upper halves */
    uint16_t
        status_after; /* between x87_execute_memory and x87_commit: the status word that the store leaves */
};

void x87_init(struct x87 *unit); /* FNINIT; registers keep their contents */

/* Pointers to the last operation that was not one of control. The processor notes them before each for which x87_is_noted holds; `data` only where
 * there is an operand in memory. */
bool x87_is_noted(uint8_t opcode, uint8_t modrm);
static inline void x87_note_code(struct x87 *unit, uint8_t opcode, uint8_t modrm, uint16_t selector,
                                 uint64_t offset)
{
    unit->opcode = (uint16_t)((opcode & 7) << 8 | modrm);
    unit->code_selector = selector;
    unit->code_offset = offset;
}
static inline void x87_note_data(struct x87 *unit, uint16_t selector, uint64_t offset)
{
    unit->data_selector = selector;
    unit->data_offset = offset;
}

/* An exception waits that is not masked. */
static inline bool x87_pending(const struct x87 *unit)
{
    return (unit->status & 0x80) != 0;
}
/* Is there such an instruction? FISTTP is not among them: the processor makes an FISTP of it. */
bool x87_is_defined(uint8_t opcode, uint8_t modrm);
/* Does the instruction look for one before it runs? FNINIT, FNSTSW, FNCLEX and such do not. `modrm` >= 0xc0: register forms. */
bool x87_waits(uint8_t opcode, uint8_t modrm);
/* `wide`: operand size, for environments and states. */
struct x87_operand {
    uint8_t bytes; /* 2, 4, 8, 10, 14, 28, 94, 108 */
    bool stored;
};
struct x87_operand x87_memory_operand(uint8_t opcode, uint8_t modrm, bool wide);
/* FSTENV and FSAVE lay out pointers by mode. */
struct x87_mode {
    bool wide, protected_mode;
};
/* `operand` holds what was read, or receives what is to be stored; it may lie in the guest's memory, and is written only if it is to be. True: it is to be stored, and x87_commit follows once it is in memory; until then the
 * unit is unchanged, so that a page fault repeats the instruction. False: that was all, for the operation reads, or an unmasked exception forbids the store. */
SIM_CHECKED bool x87_execute_memory(struct x87 *unit, uint8_t opcode, uint8_t modrm,
                                    struct x87_mode mode, uint8_t *operand);
void x87_commit(struct x87 *unit, uint8_t opcode, uint8_t modrm);

/* Register forms. What they do beside the unit itself. */
enum x87_effect {
    X87_DONE,
    X87_STATUS_AX, /* FNSTSW AX: `value` goes there */
    X87_FLAGS, /* FCOMI and such: `value` is ZF, PF and CF in the places of EFLAGS; OF, SF and AF are cleared */
    X87_MOVE_IF, /* FCMOVcc: the processor asks x87_move with the condition's truth; `value` is the condition: 0 B, 1 E, 2 BE, 3 U, +4: not */
};
enum x87_effect x87_execute_register(struct x87 *unit, uint8_t opcode, uint8_t modrm,
                                     uint32_t *value);
/* It always returns X87_DONE, and `value` may be NULL. */
bool x87_is_alone(uint8_t opcode, uint8_t modrm);
void x87_move(struct x87 *unit, uint8_t modrm);

/* FXSAVE and FXRSTOR: the 512 bytes without SSE's part, which is left alone. */
void x87_fxsave(const struct x87 *unit, uint8_t area[512]);
void x87_fxrstor(struct x87 *unit, const uint8_t area[512]);

void x87_save(const struct x87 *unit, struct state_writer *writer);
SIM_CHECKED bool x87_load(struct x87 *unit, struct state_reader *reader);

#endif
