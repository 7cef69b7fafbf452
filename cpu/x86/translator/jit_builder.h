/* cpu/x86/translator/jit_builder.h - the state of a block during translation, and the helpers
 * that the instruction emitters use.
 *
 *  W1. The guest's flags are in the host's flags, in AX (jit_gates.h A2), or in both. They may
 *      be in neither while they are dead: from an instruction whose flags do not matter up to
 *      the next one that sets them all. They are live at every exit.
 *  W2. An instruction takes its last exit before it changes anything of the guest's (translator.h J3).
 *  W3. A block is entered only if its whole cost fits the budget with a cycle to spare. So the
 *      instruction after the block belongs to the same run, and nothing can happen in between.
 *      The cost so far is charged before each jump.
 *  W4. The stack window is one page that the TLB lets the guest store to. A single check proves
 *      that all RSP-relative accesses of several instructions are inside it. If the check fails,
 *      the careful form of the block takes over, which looks up each access in the TLB. */
#ifndef ORRERY_CPU_X86_JIT_BUILDER_H
#define ORRERY_CPU_X86_JIT_BUILDER_H

#include "cpu/x86/translator/jit_gates.h"
#include "cpu/x86/translator/jit_instructions.h"

struct jit_builder {
    struct jit_cache *cache;
    struct emitter *e;
    uint16_t page;
    uint32_t unpaid; /* the cost of instructions up to this one that has not been charged (W3) */
    uint32_t exit;   /* The exit to this instruction's plain function, or 0 if none yet. */
    bool flags_in_host, flags_in_ax;
    bool after_logic;      /* the host's AF is undefined, and the guest's is clear */
    bool has_window;       /* T0 holds the host address of the stack window */
    bool has_sse, has_avx; /* The block has already checked that SSE or AVX is usable. */
};

static inline bool jit_has_large_tlb(const struct jit_builder *b)
{
    return (b->cache->pages[b->page].features & JIT_LARGE_TLB) != 0;
}
/* Returns the offset of the TLB entry for a constant address. */
static inline size_t jit_tlb_offset(const struct jit_builder *b, uint64_t linear)
{
    return guest_tlb_index(guest_tlb_shape(jit_has_large_tlb(b)), linear) *
           sizeof(struct guest_tlb_entry);
}

/* ---- flags (jit_operands.c) ---- */
void jit_save_flags(struct jit_builder *b);
/* Saves the guest's flags in AX. Call it before emitting code that clobbers the host's flags. */
void jit_free_flags(struct jit_builder *b);
/* Makes sure that the host's flags hold the guest's flags. */
void jit_load_flags(struct jit_builder *b);
/* Resolves JIT_AFTER_LOGIC, so that AH has the correct AF and AL only OF. Clobbers the host's
 * flags. */
void jit_settle_adjust_flag(struct jit_builder *b);
/* These record that the guest has new flags, which are only in the host's flags or only in AX. */
void jit_flags_in_host(struct jit_builder *b, bool after_logic);
void jit_flags_in_ax(struct jit_builder *b);
/* Call it after each host instruction that leaves `flags` undefined. With
 * X86_TRANSLATE_SCRAMBLED it inverts some of them. */
void jit_undefined(struct jit_builder *b, uint32_t flags);

/* ---- operands (jit_operands.c) ---- */
/* Returns T0, for a use other than the stack window's. */
uint32_t jit_take_t0(struct jit_builder *b);
/* Returns the host register that holds a guest register, loading it into `spare` if it lives in
 * memory. */
uint32_t jit_in_register(struct jit_builder *b, uint32_t name, uint32_t spare);
/* Returns the operand's effective address, for LEA. It may use both temporaries, and preserves
 * the flags. */
struct host_operand jit_offset(struct jit_builder *b, const struct jit_instruction *i);
/* Returns the ModRM.rm operand, which may use T0. For a memory operand, the emitted code may
 * also exit and clobber T1 and the host's flags. */
struct host_operand jit_open_rm(struct jit_builder *b, const struct jit_instruction *i);
/* Returns the 8 bytes at a register plus a constant as an operand, like jit_open_rm. */
struct host_operand jit_open_stack(struct jit_builder *b, const struct jit_instruction *i,
                                   uint32_t name, int32_t displacement, enum jit_use use);
/* Returns the host register for ModRM.reg, which may be T1, or the opcode digit. Call it after
 * jit_open_rm. */
uint32_t jit_open_reg(struct jit_builder *b, const struct jit_instruction *i);
/* Writes results from the temporaries back to the guest's registers, preserving the flags. */
void jit_close(struct jit_builder *b, const struct jit_instruction *i);

/* ---- exits (jit_block.c); the flags are in AX ---- */
void jit_exit_to_plain(struct jit_builder *b, const struct jit_instruction *i,
                       enum host_condition when);
/* Subtracts the uncharged cost from the budget, preserving the flags. */
void jit_charge(struct jit_builder *b);
/* Emits a jump to the guest address `eip`, after saving the flags and charging the budget. */
void jit_go_to(struct jit_builder *b, enum host_condition when, uint64_t eip);

#endif
