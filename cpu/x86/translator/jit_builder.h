/* cpu/x86/translator/jit_builder.h - a block in the making: what is known of the host's state, and what the rows of the table emit with.
 *
 *  W1. The guest's flags are in the host's, in AX (jit_gates.h A2), or in both. They may be nowhere while nobody can see them: from
 *      an instruction whose flags do not matter up to the next one that sets them all. An exit sees them.
 *  W2. An instruction takes its last exit before it changes anything of the guest's (translator.h J3).
 *  W3. A block is entered only if its whole cost fits the budget with a cycle to spare. So the instruction behind it belongs to the
 *      same run, and nothing can happen in between. The cost so far is charged before each jump.
 *  W4. The stack window is one page that the TLB lets the guest store to. One check says that all accesses at RSP of a stretch of
 *      instructions lie in it. If that fails, the careful form of the block takes over, which asks the TLB for each. */
#ifndef ORRERY_CPU_X86_JIT_BUILDER_H
#define ORRERY_CPU_X86_JIT_BUILDER_H

#include "cpu/x86/translator/jit_gates.h"
#include "cpu/x86/translator/jit_instructions.h"

struct jit_builder {
    struct jit_cache *cache;
    struct emitter *e;
    uint16_t page;
    uint32_t unpaid; /* the cost of instructions up to this one that has not been charged (W3) */
    uint32_t exit;   /* to this instruction's plain function; 0: it has none yet */
    bool flags_in_host, flags_in_ax;
    bool after_logic;      /* the host's AF is undefined, and the guest's is clear */
    bool has_window;       /* T0 holds the host address of the stack window */
    bool has_sse, has_avx; /* that has been checked */
};

/* ---- flags (jit_operands.c) ---- */
void jit_save_flags(struct jit_builder *b);
/* Before code that changes the host's flags. */
void jit_free_flags(struct jit_builder *b);
void jit_load_flags(struct jit_builder *b);
/* Makes AH say the truth about AF, and AL no more than OF. Changes the host's flags. */
void jit_settle_adjust_flag(struct jit_builder *b);
/* The guest has new flags, and they are only there. */
void jit_flags_in_host(struct jit_builder *b, bool after_logic);
void jit_flags_in_ax(struct jit_builder *b);
/* Follows each instruction of the host that leaves flags undefined, and inverts some of these in X86_TRANSLATE_SCRAMBLED. */
void jit_undefined(struct jit_builder *b, uint32_t flags);

/* ---- operands (jit_operands.c) ---- */
/* Returns T0, for a use other than the stack window's. */
uint32_t jit_take_t0(struct jit_builder *b);
/* The host's register with that register of the guest: its own, or `spare`. */
uint32_t jit_in_register(struct jit_builder *b, uint32_t name, uint32_t spare);
/* The offset of the instruction's operand, for LEA. May use both temporaries, and keeps the flags. */
struct host_operand jit_offset(struct jit_builder *b, const struct jit_instruction *i);
/* The operand of ModRM.rm, which may use T0. Finding one in memory may also change T1 and the host's flags, and exit. */
struct host_operand jit_open_rm(struct jit_builder *b, const struct jit_instruction *i);
/* The same for 8 bytes at a register plus a constant. */
struct host_operand jit_open_stack(struct jit_builder *b, const struct jit_instruction *i,
                                   uint32_t name, int32_t displacement, enum jit_use use);
/* The operand of ModRM.reg, which may be T1; or its digit. It comes second. */
uint32_t jit_open_reg(struct jit_builder *b, const struct jit_instruction *i);
/* Puts back what the instruction has written to temporaries, and keeps the flags. */
void jit_close(struct jit_builder *b, const struct jit_instruction *i);

/* ---- ways out (jit_block.c); the flags are in AX ---- */
void jit_exit_to_plain(struct jit_builder *b, const struct jit_instruction *i,
                       enum host_condition when);
/* Charges what is unpaid, and keeps the flags. */
void jit_charge(struct jit_builder *b);
/* Saves the flags and charges first. */
void jit_go_to(struct jit_builder *b, enum host_condition when, uint64_t eip);

#endif
