/* cpu/x86/x86_op.h - decoded instructions: what an operation is, and how one leads to the next.
 *
 *     struct x86_block                 op 0          op 1          op 2                  end
 *     ┌──────────────────────────┐    ┌──────────┐  ┌──────────┐  ┌──────────────┐     ┌───────────┐
 *     │ where, mode, cost        │───►│ run ─────┼─►│ run ─────┼─►│ jnz: next ───┼──┐  │ next ─────┼──► the block behind
 *     └──────────────────────────┘    └──────────┘  └──────────┘  └──────────────┘  │  └───────────┘
 *                    ▲ taken: one comparison charges the block and says that it may be entered │
 *                    └───────────────────────────────────────────────────────────────────────────┘
 *
 * Each operation is a function that ends by calling the next one (X86_NEXT). Compilers make a jump of that call; where they do not (-O0, sanitizers)
 * the function returns the next operation, and the loop in x86_run.c calls it.
 *
 *  O1. A block lies in one page, but for the one instruction that crosses into the next. It ends at jumps, at what may change the mode, and at the
 *      page's end; a conditional jump that is not taken goes on in the block.
 *  O2. A block is charged when it is entered (cost); whoever leaves early gives back the rest (x86_cost_from).
 *  O3. `next` of a jump is a block whose cost cannot be paid until it is known. So is a block whose bytes have changed: nobody needs to look for
 *      jumps to it.
 *  O4. Operations keep no address of a local variable: compilers would make no jump of the call. What needs one is a plain function (x86_execute).
 *  O5. A fast operation has no slow path. If it misses the TLB it changes nothing, and x86_op_miss
 *      runs the instruction's plain function instead.
 *  O6. A hint is the TLB entry that an access used last. Its tag is compared at each use, so hints
 *      need no invalidation. They stay within the TLB half of the block's mode.
 *
 * cpu/x86/x86_functions.h: the plain function of each instruction. cpu/x86/x86_fast.h: operations that stand in for frequent ones. */
#ifndef ORRERY_CPU_X86_OP_H
#define ORRERY_CPU_X86_OP_H

#include "cpu/x86/x86_flags.h"

#include <string.h>

struct x86_op;
struct x86_block;

/* The next operation, or NULL: back to the loop. */
typedef struct x86_op *x86_handler(struct x86 *cpu, struct x86_op *op);
/* cpu/x86/x86_private.h C1. */
typedef bool x86_execute(struct x86 *cpu, const struct x86_op *op);

#define X86_FORM_MEMORY    0x01u /* the operand of ModRM.rm is in memory */
#define X86_FORM_WIDE      0x02u /* operand size 32 or 64 */
#define X86_FORM_BYTE      0x04u /* operand size 8 */
#define X86_FORM_ADDRESS32 0x08u /* otherwise 16, or 64 in 64-bit mode */
#define X86_FORM_REX       0x10u /* there are SPL to DIL in the places of AH to BH */
#define X86_FORM_REP       0x20u /* F3 */
#define X86_FORM_REPNE     0x40u /* F2 */
#define X86_FORM_QUAD      0x80u /* operand size 64 */

struct x86_op {
    x86_handler *run;
    union {
        x86_execute *execute;               /* x86_op_call and such */
        struct x86_block *next;             /* jumps (O3) */
        const struct guest_tlb_entry *hint; /* fast operations with an operand in memory (O6) */
        uint64_t mask; /* those of 64-bit mode between registers: the operand size */
    };
    uint32_t immediate;    /* this and the next one are sign-extended */
    uint32_t displacement; /* of jumps: what is given back when one is taken (O2) */
    uint8_t a,
        b; /* ModRM.reg and ModRM.rm; of bytes: their offset in cpu->r. For functions: x86_reg, x86_variant */
    uint8_t base, index; /* X86_ZERO: none */
    uint8_t scale;       /* shift of the index; segment register in bits 7:5 */
    uint8_t form;
    uint8_t number; /* in the block */
    uint8_t start;  /* of the instruction, from the block's first byte */
};
_Static_assert(sizeof(struct x86_op) == 32, "two operations a cache line");
#define X86_SEGMENT_SHIFT 5u

#define X86_BLOCK_OPS   64u
#define X86_BLOCK_BYTES 240u

/* What is behind the operations, for each of them. */
struct x86_op_place {
    uint32_t cost_from; /* of it and all behind it, as cpu->budget counts */
    uint64_t target;    /* of a jump */
    x86_execute *plain; /* O5 */
};

/* What a jump needs is in the second half, which shares a cache line with the first operation. */
struct x86_block {
    struct x86_block *hash_next, *page_next[2];
    uint32_t second_frame; /* of the instruction that crosses pages, or SIM_NONE */
    uint16_t offset;       /* in its page */
    uint8_t bytes;
    uint8_t count;  /* operations, the end included */
    int64_t cost;   /* as cpu->budget counts; X86_COST_NEVER: not to be entered (O3) */
    uint64_t place; /* linear page and frame, as a TLB entry has them */
    uint64_t eip;
    uint16_t mode;
    uint16_t tlb_index; /* of its linear page */
    int32_t ahead;      /* bytes from here to a block that may run soon (x86_blocks.h B6) */
    struct x86_op ops[];
};
#define X86_COST_NEVER (INT64_C(1) << 61)

static inline struct x86_block *x86_block_of(struct x86_op *op)
{
    return (struct x86_block *)(void *)((char *)(op - op->number) -
                                        offsetof(struct x86_block, ops));
}
/* `part` is 0 or 1. */
static inline uint32_t x86_block_frame(const struct x86_block *block, uint32_t part)
{
    return part == 0 ? guest_place_frame(block->place) : block->second_frame;
}
static inline struct x86_op_place *x86_place(struct x86_block *block, uint32_t number)
{
    return (struct x86_op_place *)(void *)&block->ops[block->count] + number;
}
/* The eip that lies so far behind the block's first byte. */
static inline uint64_t x86_eip_in(const struct x86_block *block, uint64_t distance)
{
    uint64_t eip = block->eip + distance;
    return (block->mode & X86_MODE_64) != 0 ? eip : (uint32_t)eip;
}
/* Cost of all that follows an operation. */
static inline uint32_t x86_cost_behind(struct x86_op *op)
{
    struct x86_block *block = x86_block_of(op);
    const struct x86_op_place *place = x86_place(block, op->number);
    return op->number + 1u < block->count ? place[1].cost_from : 0;
}

/* ---- from one operation to the next ------------------------------------------------------------------------------------------------ */

#if defined(__clang__)
#if __has_feature(address_sanitizer) || !defined(__OPTIMIZE__)
#define X86_TAIL_CALLS 0
#else
#define X86_TAIL_CALLS 1
#define X86_TAIL       __attribute__((musttail))
#endif
#elif defined(__OPTIMIZE__) && !defined(__SANITIZE_ADDRESS__)
#define X86_TAIL_CALLS 1
#define X86_TAIL
#else
#define X86_TAIL_CALLS 0
#endif

#if X86_TAIL_CALLS
#define X86_GO(to) X86_TAIL return (to)->run(cpu, (to))
#else
#define X86_TAIL
#define X86_GO(to) return (void)cpu, (to)
#endif
#define X86_NEXT X86_GO(op + 1)

#define X86_OP(name) struct x86_op *name(__attribute__((unused)) struct x86 *cpu, struct x86_op *op)

/* ---- leaving a block (x86_run.c); all return NULL ---- */
struct x86_op *x86_leave(struct x86 *cpu, struct x86_op *op, uint64_t eip); /* behind op, to eip */
X86_OP(
    x86_leave_jump); /* op, a taken direct jump, has no block to enter: the loop finds it and links them */

/* A taken direct jump; `rest`: what is given back of its block (O2). */
#define X86_JUMP_REST(rest)                                                                        \
    do {                                                                                           \
        struct x86_block *next_ = op->next;                                                        \
        int64_t left_ = cpu->budget + (rest)-next_->cost;                                          \
        if (SIM_UNLIKELY(left_ < 0)) {                                                             \
            return x86_leave_jump(cpu, op);                                                        \
        }                                                                                          \
        cpu->budget = left_;                                                                       \
        X86_GO(next_->ops);                                                                        \
    } while (0)
/* From the middle of a block, and from its end. */
#define X86_JUMP     X86_JUMP_REST(op->displacement)
#define X86_JUMP_END X86_JUMP_REST(0)

/* Does the TLB map the block's linear page to the frame that it was decoded from? */
static X86_INLINE bool x86_is_mapped(const struct x86 *cpu, const struct x86_block *block)
{
    return cpu->tlb[block->tlb_index].execute == block->place;
}

/* A taken direct jump that may lead into another page. */
#define X86_JUMP_ACROSS(rest)                                                                      \
    do {                                                                                           \
        if (SIM_UNLIKELY(!x86_is_mapped(cpu, op->next))) {                                         \
            return x86_leave_jump(cpu, op);                                                        \
        }                                                                                          \
        X86_JUMP_REST(rest);                                                                       \
    } while (0)

/* An indirect jump, to `block` if that is the right one. */
static X86_INLINE bool x86_may_enter(const struct x86 *cpu, const struct x86_block *block,
                                     uint64_t eip)
{
    return block->eip == eip && block->mode == cpu->run_mode && x86_is_mapped(cpu, block) &&
           block->cost <= cpu->budget;
}
#define X86_ENTER_BLOCK(block)                                                                     \
    do {                                                                                           \
        cpu->budget -= (block)->cost;                                                              \
        X86_GO((block)->ops);                                                                      \
    } while (0)
/* Blocks that were come to by the loop are found by their eip. */
#define X86_RECALL(eip) (((struct x86_block **)(void *)cpu->blocks)[x86_jump_index(eip)])
#define X86_GOTO(target)                                                                           \
    do {                                                                                           \
        uint64_t target_ = (target);                                                               \
        struct x86_block *next_ = X86_RECALL(target_);                                             \
        if (SIM_UNLIKELY(!x86_may_enter(cpu, next_, target_))) {                                   \
            return x86_leave(cpu, op, target_);                                                    \
        }                                                                                          \
        X86_ENTER_BLOCK(next_);                                                                    \
    } while (0)

/* By eip, which is the linear address where blocks can be found so. */
#define X86_JUMPS 16384u
static inline uint32_t x86_jump_index(uint64_t eip)
{
    return ((uint32_t)eip ^ (uint32_t)eip >> 14) & (X86_JUMPS - 1);
}

/* ---- operands ------------------------------------------------------------------------------------------------------------------------ */

#define X86_PAGE_MASK (~(uint64_t)(MMU_PAGE_BYTES - 1))

static inline uint8_t *x86_byte(struct x86 *cpu, uint8_t offset)
{
    return (uint8_t *)cpu->r + offset;
}
/* Where AL, CL, DL, BL, AH, CH, DH and BH are; with X86_FORM_REX in the number, the lowest byte of any register. */
static inline uint8_t x86_byte_offset(uint32_t number)
{
    return (uint8_t)(number >= 8 ? (number & 15) * 8 : (number & 3) * 8 + (number >> 2));
}

/* Segment register and offset to cpu->linear, all checks included. */
SIM_CHECKED bool x86_address(struct x86 *cpu, const struct x86_op *op, uint32_t bytes,
                             enum guest_access access);
uint64_t x86_offset(const struct x86 *cpu, const struct x86_op *op); /* the effective address */
/* The same instruction with its operand at another offset; good until the next call. */
struct x86_op x86_operand_at(struct x86 *cpu, const struct x86_op *op, uint64_t offset);

/* Addresses in flat segments: [base + displacement], and [base + index * scale + displacement]. */
#define X86_LINEAR_BASE uint32_t linear = X86_R32(op->base) + op->displacement
#define X86_LINEAR_INDEX                                                                           \
    uint32_t linear =                                                                              \
        X86_R32(op->base) + (X86_R32(op->index) << (op->scale & 31)) + op->displacement
#define X86_R32(number) ((uint32_t)cpu->r[number])

/* Is an access to the whole operand allowed by this tag? One that crosses into the next page is not. */
#define X86_HIT(tag, linear, bytes) ((tag) == (((uint64_t)(linear) + ((bytes)-1)) & X86_PAGE_MASK))

/* ---- operands of plain functions ---- */
/* The registers of ModRM.reg and ModRM.rm, for x86_get and x86_put. */
static inline uint32_t x86_reg(const struct x86_op *op)
{
    return (op->a & 15u) | (op->form & X86_FORM_REX);
}
static inline uint32_t x86_rm(const struct x86_op *op)
{
    return op->b | (op->form & X86_FORM_REX);
}
/* ModRM.reg where it extends the opcode, or names a segment register. */
static inline uint32_t x86_digit(const struct x86_op *op)
{
    return op->a & 7u;
}
/* What the instruction's row in the table says beside the function (x86_table.c). */
#define X86_VARIANT_SHIFT 4u
static inline uint32_t x86_variant(const struct x86_op *op)
{
    return op->a >> X86_VARIANT_SHIFT;
}
static inline uint32_t x86_operand_bytes(const struct x86_op *op)
{
    return (op->form & X86_FORM_BYTE) != 0   ? 1
           : (op->form & X86_FORM_QUAD) != 0 ? 8
           : (op->form & X86_FORM_WIDE) != 0 ? 4
                                             : 2;
}
static inline uint32_t x86_address_bytes(const struct x86 *cpu, const struct x86_op *op)
{
    return (op->form & X86_FORM_ADDRESS32) != 0 ? 4 : x86_in_64_bit_mode(cpu) ? 8 : 2;
}
static inline uint32_t x86_stack_bytes(const struct x86 *cpu)
{
    return x86_in_64_bit_mode(cpu) ? 8 : (cpu->mode & X86_MODE_STACK32) != 0 ? 4 : 2;
}
static inline uint64_t x86_immediate(const struct x86_op *op)
{
    return (uint64_t)(int32_t)op->immediate;
}
static inline uint64_t x86_displacement(const struct x86_op *op)
{
    return (uint64_t)(int32_t)op->displacement;
}
/* Register `number` as 1, 2, 4 or 8 bytes. Putting 4 clears the upper half. */
uint64_t x86_get(const struct x86 *cpu, uint32_t number, uint32_t bytes);
void x86_put(struct x86 *cpu, uint32_t number, uint32_t bytes, uint64_t value);
/* ModRM.rm, a register or memory. After x86_modify_rm, x86_put_modified writes back what was read. */
SIM_CHECKED bool x86_get_rm(struct x86 *cpu, const struct x86_op *op, uint32_t bytes,
                            uint64_t *out);
/* The second part of an operand in memory, behind `first` bytes. Each part is checked by itself. */
SIM_CHECKED bool x86_get_behind(struct x86 *cpu, const struct x86_op *op, uint32_t first,
                                uint32_t bytes, uint64_t *out);
SIM_CHECKED bool x86_put_rm(struct x86 *cpu, const struct x86_op *op, uint32_t bytes,
                            uint64_t value);
SIM_CHECKED bool x86_modify_rm(struct x86 *cpu, const struct x86_op *op, uint32_t bytes,
                               uint64_t *out);
void x86_put_modified(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint64_t value);
/* The stack in all its sizes; `bytes` is 2, 4 or 8. x86_pop leaves ESP alone; x86_release moves it. */
SIM_CHECKED bool x86_push(struct x86 *cpu, uint32_t bytes, uint64_t value);
SIM_CHECKED bool x86_pop(struct x86 *cpu, uint32_t at, uint32_t bytes, uint64_t *out);
void x86_release(struct x86 *cpu, uint64_t bytes);

/* Calls op->execute, and goes on behind it: in the block; at cpu->eip; at cpu->eip after something that may have changed mode or paging. */
X86_OP(x86_op_call);
X86_OP(x86_op_call_jump);
X86_OP(x86_op_call_system);
/* The same for a string instruction, which ends its block and charges its own time. */
X86_OP(x86_op_call_string);
/* The same in place of a fast operation (O5): behind it in the block, or at cpu->eip. */
X86_OP(x86_op_miss);
X86_OP(x86_op_miss_jump);
X86_OP(x86_op_miss_string);

#endif
