/* cpu/x86/x86_blocks.h - decoded blocks, found by physical address, and dropped when their bytes change.
 *
 *  B1. A block stands for the bytes that are in memory now: whoever changes bytes of a page that holds blocks comes by x86_code_changed (mmu/guest_mmu.h
 *      T2), which drops those that hold one of them, the running one too. That one ends behind its present operation.
 *  B2. Blocks take their room from one arena and give none back. When it is full all of them are dropped; nothing that the guest can see
 *      depends on it.
 *  B3. A block is identified by frame, offset, linear page, eip and mode: so its operations hold whole addresses.
 *  B4. An operation has 32 bits for an address. One of 64 bits is a displacement from an *anchor*: a multiple of 4 GiB that stands in cpu->r
 *      like a register, until all blocks are dropped.
 *  B5. A call of 64-bit mode remembers the block that it came back to last, in `next` of the operation behind it. A return finds that place
 *      by the address of the stack, and checks the block as any indirect jump does.
 *  B6. Large programs wait for decoded instructions to reach the host's caches. So a block of 64-bit mode remembers which block came second
 *      after it last time, and has the host fetch that one. It is only ever fetched by this, never entered. */
#ifndef ORRERY_CPU_X86_BLOCKS_H
#define ORRERY_CPU_X86_BLOCKS_H

#include "cpu/x86/x86_op.h"

/* Bits of a block's mode beside those of cpu->mode: */
#define X86_MODE_SINGLE (1u << 15) /* one instruction, never linked */

/* No page: the next instruction is fetched through the TLB. */
#define X86_FETCH_NONE GUEST_PLACE_NONE

/* One budget; blocks and instructions fit in its halves. */
#define X86_ARMED_CYCLES 60000u

#define X86_RETURNS 512u

struct x86_blocks {
    struct x86_block *jumps[X86_JUMPS];      /* first, for X86_GOTO; never NULL */
    struct x86_block *none;                  /* costs more than anybody has */
    struct x86_block **returns[X86_RETURNS]; /* B5; never NULL */
    struct x86_block *no_return;
    bool has_loose; /* a block that was not kept may stand in `returns` */
    struct x86_block **buckets;
    uint32_t bucket_bits, count;
    struct x86_code_page **pages; /* by frame, in two levels */
    char *arena;
    size_t used;
    uint32_t anchors_end;
    struct x86 *cpu;
};

struct x86_blocks *x86_blocks_new(struct x86 *cpu);
void x86_blocks_free(struct x86_blocks *blocks);
void x86_blocks_check(const struct x86_blocks *blocks);

/* Where a block begins. */
struct x86_code {
    uint64_t page; /* as struct x86_block has it: linear page and frame */
    uint64_t linear, eip;
    uint32_t mode;
};
/* NULL: there is none yet. */
struct x86_block *x86_blocks_find(struct x86_blocks *blocks, const struct x86_code *at);
/* How many operations a block of this frame had better have: few where code goes on changing itself. */
uint32_t x86_blocks_length(struct x86_blocks *blocks, uint32_t frame);
/* Room for a block of at most X86_BLOCK_OPS operations; may drop all others. Filled in by the decoder, then kept (or not, then the room is free again). */
struct x86_block *x86_blocks_room(struct x86_blocks *blocks);
/* Gives the operation of the block in that room a base and a displacement for an address within 2 GiB of it (B4). */
void x86_blocks_anchor(struct x86_blocks *blocks, struct x86_op *op, uint64_t address);
void x86_blocks_keep(struct x86_blocks *blocks, struct x86_block *block);

/* What the translator knows of a frame. While that has a content, any change to it comes to jit_frame_changed. */
struct x86_frame_note {
    uint64_t not_before; /* the cycle from which it may get a content again */
    uint32_t generation; /* of the cache that has the content */
    uint16_t content;    /* 0: none */
    uint8_t versions;    /* contents so far */
};
struct x86_frame_note *x86_blocks_note(struct x86_blocks *blocks, uint32_t frame);

/* Makes the budget anew, for as long as the limit allows. */
void x86_arm(struct x86 *cpu);

#endif
