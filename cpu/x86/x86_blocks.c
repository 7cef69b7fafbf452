/* cpu/x86/x86_blocks.c - the cache of decoded blocks: by place, and by page for those whose bytes change. */
#include "cpu/x86/x86_blocks.h"

#include "cpu/x86/x86_translated.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <sys/mman.h>

#define ARENA_BYTES    ((size_t)48 << 20)
#define BUCKET_BITS    12u /* at first */
#define LEVEL_BITS     13u /* two levels hold the frames of 256 GiB */
#define LEVEL_SIZE     (1u << LEVEL_BITS)
#define DROPPED_OFTEN  256u
#define BLOCK_ALIGN    64u
#define FIRST_BLOCK_AT 96u /* behind `none`; see struct x86_block */
#define BLOCK_ANCHORS  3u  /* that one block can need */
#define OPS_MAX_SIZE   (X86_BLOCK_OPS * (sizeof(struct x86_op) + sizeof(struct x86_op_place)))

/* The blocks that hold bytes of one frame. */
struct x86_code_page {
    struct x86_block *first;
    uint64_t *held;   /* a bit for each byte that a block may hold; NULL before the first block */
    uint32_t dropped; /* blocks of it, so far */
    struct x86_frame_note note;
};

static size_t size_of(const struct x86_block *block)
{
    size_t size =
        sizeof *block + block->count * (sizeof(struct x86_op) + sizeof(struct x86_op_place));
    return (size + BLOCK_ALIGN - 1) & ~(size_t)(BLOCK_ALIGN - 1);
}

static size_t bucket_count(const struct x86_blocks *blocks)
{
    return (size_t)1 << blocks->bucket_bits;
}

/* Neighbors in a page get neighboring buckets, which the host's caches mostly have already. */
static struct x86_block **bucket_of(struct x86_blocks *blocks, uint64_t page, uint32_t offset,
                                    uint32_t mode)
{
    uint64_t mixed = ((page ^ page >> 29) + ((uint64_t)mode << 32)) * UINT64_C(0x9e3779b97f4a7c15);
    return &blocks->buckets[((mixed >> (64 - blocks->bucket_bits)) + offset / 8) &
                            (bucket_count(blocks) - 1)];
}

/* ---- life ------------------------------------------------------------------------------------------------------------------------- */

static void forget_returns(struct x86_blocks *blocks)
{
    blocks->has_loose = false;
    blocks->no_return = blocks->none;
    for (uint32_t i = 0; i < X86_RETURNS; i++) {
        blocks->returns[i] = &blocks->no_return;
    }
}

static void forget_jumps(struct x86_blocks *blocks)
{
    forget_returns(blocks);
    for (uint32_t i = 0; i < X86_JUMPS; i++) {
        blocks->jumps[i] = blocks->none;
    }
}

struct x86_blocks *x86_blocks_new(struct x86 *cpu)
{
    struct x86_blocks *blocks = calloc(1, sizeof *blocks);
    SIM_ASSERT(blocks != NULL);
    blocks->cpu = cpu;
    blocks->bucket_bits = BUCKET_BITS;
    blocks->buckets = calloc(bucket_count(blocks), sizeof(struct x86_block *));
    blocks->pages = calloc(LEVEL_SIZE, sizeof(struct x86_code_page *));
    blocks->arena = aligned_alloc(MMU_LARGE_BYTES, ARENA_BYTES);
    SIM_ASSERT(blocks->buckets != NULL && blocks->pages != NULL && blocks->arena != NULL);
    /* Only speed depends on it. A small guest stays within the first part, and takes no huge page. */
    (void)madvise(blocks->arena + MMU_LARGE_BYTES, ARENA_BYTES - MMU_LARGE_BYTES, MADV_HUGEPAGE);
    blocks->none = (struct x86_block *)(void *)blocks->arena;
    *blocks->none = (struct x86_block){.cost = X86_COST_NEVER, .place = GUEST_PLACE_NONE};
    blocks->used = FIRST_BLOCK_AT;
    blocks->anchors_end = X86_ANCHORS;
    forget_jumps(blocks);
    return blocks;
}

void x86_blocks_free(struct x86_blocks *blocks)
{
    for (uint32_t i = 0; i < LEVEL_SIZE; i++) {
        for (uint32_t j = 0; blocks->pages[i] != NULL && j < LEVEL_SIZE; j++) {
            free(blocks->pages[i][j].held);
        }
        free(blocks->pages[i]);
    }
    free(blocks->pages);
    free(blocks->buckets);
    free(blocks->arena);
    free(blocks);
}

static struct x86_code_page *page_of(struct x86_blocks *blocks, uint32_t frame)
{
    SIM_ASSERT(frame >> LEVEL_BITS < LEVEL_SIZE);
    struct x86_code_page **level = &blocks->pages[frame >> LEVEL_BITS];
    if (*level == NULL) {
        *level = calloc(LEVEL_SIZE, sizeof **level);
        SIM_ASSERT(*level != NULL);
    }
    return &(*level)[frame & (LEVEL_SIZE - 1)];
}

struct x86_frame_note *x86_blocks_note(struct x86_blocks *blocks, uint32_t frame)
{
    return &page_of(blocks, frame)->note;
}

static void forget_if_unused(struct x86_blocks *blocks, uint32_t frame)
{
    const struct x86_code_page *page = page_of(blocks, frame);
    if (page->first == NULL && page->note.content == 0) {
        guest_mmu_forget_code(blocks->cpu->memory, frame);
    }
}

/* ---- finding and keeping ----------------------------------------------------------------------------------------------------------- */

struct x86_block *x86_blocks_find(struct x86_blocks *blocks, const struct x86_code *at)
{

    uint32_t offset = at->linear & ~X86_PAGE_MASK;
    struct x86_block *block = *bucket_of(blocks, at->page, offset, at->mode);
    while (block != NULL && (block->eip != at->eip || block->mode != at->mode ||
                             block->place != at->page || block->offset != offset)) {
        block = block->hash_next;
    }
    return block;
}

void x86_drop_blocks(struct x86 *cpu)
{
    struct x86_blocks *blocks = cpu->blocks;
    SIM_ASSERT(cpu->current == NULL);
    for (uint32_t i = 0; i < LEVEL_SIZE; i++) {
        for (uint32_t j = 0; blocks->pages[i] != NULL && j < LEVEL_SIZE; j++) {
            struct x86_code_page *page = &blocks->pages[i][j];
            if (page->first != NULL) {
                page->first = NULL;
                forget_if_unused(blocks, i << LEVEL_BITS | j);
            }
        }
    }
    memset(blocks->buckets, 0, bucket_count(blocks) * sizeof(struct x86_block *));
    forget_jumps(blocks);
    blocks->used = FIRST_BLOCK_AT;
    blocks->anchors_end = X86_ANCHORS;
    blocks->count = 0;
    cpu->link = NULL;
}

uint32_t x86_blocks_length(struct x86_blocks *blocks, uint32_t frame)
{
    return page_of(blocks, frame)->dropped < DROPPED_OFTEN ? X86_BLOCK_OPS - 1 : 4;
}

struct x86_block *x86_blocks_room(struct x86_blocks *blocks)
{
    if (blocks->used + sizeof(struct x86_block) + OPS_MAX_SIZE + BLOCK_ALIGN > ARENA_BYTES ||
        blocks->anchors_end + BLOCK_ANCHORS > X86_NAMES) {
        x86_drop_blocks(blocks->cpu);
    }
    if (blocks->has_loose) {
        forget_returns(blocks);
    }
    return (struct x86_block *)(void *)(blocks->arena + blocks->used);
}

void x86_blocks_anchor(struct x86_blocks *blocks, struct x86_op *op, uint64_t address)
{
    uint64_t *names = blocks->cpu->r;
    op->displacement = (uint32_t)address;
    uint64_t anchor = address - x86_displacement(op);
    uint32_t name = anchor == 0 ? X86_ZERO : blocks->anchors_end - 1;
    while (name >= X86_ANCHORS && names[name] != anchor) {
        name--;
    }
    if (anchor != 0 && name < X86_ANCHORS) {
        SIM_ASSERT(blocks->anchors_end < X86_NAMES);
        name = blocks->anchors_end++;
        names[name] = anchor;
    }
    op->base = (uint8_t)name;
}

/* The bytes of a frame that belong to a block: [from, to). */
static void bytes_in(const struct x86_block *block, uint32_t part, uint32_t *from, uint32_t *to)
{
    uint32_t end = block->offset + block->bytes;
    *from = part == 0 ? block->offset : 0;
    *to = part == 0 ? (end < MMU_PAGE_BYTES ? end : MMU_PAGE_BYTES) : end - MMU_PAGE_BYTES;
}

/* Sets or clears the bits of the bytes [from, to). Returns whether any of them was set. */
static inline bool set_held(uint64_t *held, uint32_t from, uint32_t to, bool value)
{
    uint64_t before = 0, mask = UINT64_MAX << from % 64;
    for (uint32_t word = from / 64, last = (to - 1) / 64; word <= last; word++, mask = UINT64_MAX) {
        mask &= word == last ? UINT64_MAX >> (63 - (to - 1) % 64) : UINT64_MAX;
        before |= held[word] & mask;
        held[word] = value ? held[word] | mask : held[word] & ~mask;
    }
    return before != 0;
}

static void add_to_bucket(struct x86_blocks *blocks, struct x86_block *block)
{
    struct x86_block **bucket = bucket_of(blocks, block->place, block->offset, block->mode);
    block->hash_next = *bucket;
    *bucket = block;
}

/* Each further block of a bucket would cost a miss of the host's caches. */
static void grow_buckets(struct x86_blocks *blocks)
{
    struct x86_block **old = blocks->buckets, *next;
    size_t count = bucket_count(blocks);
    blocks->bucket_bits += 2;
    blocks->buckets = calloc(bucket_count(blocks), sizeof(struct x86_block *));
    SIM_ASSERT(blocks->buckets != NULL);
    for (size_t i = 0; i < count; i++) {
        for (struct x86_block *block = old[i]; block != NULL; block = next) {
            next = block->hash_next;
            add_to_bucket(blocks, block);
        }
    }
    free(old);
}

void x86_blocks_keep(struct x86_blocks *blocks, struct x86_block *block)
{
    SIM_ASSERT((char *)block == blocks->arena + blocks->used);
    SIM_ASSERT(block->count >= 1 && block->count <= X86_BLOCK_OPS);
    blocks->used += size_of(block);
    blocks->cpu->statistics.blocks_decoded++;
    if (++blocks->count > bucket_count(blocks) / 2) {
        grow_buckets(blocks);
    }
    add_to_bucket(blocks, block);
    for (uint32_t part = 0; part < 2 && x86_block_frame(block, part) != SIM_NONE; part++) {
        struct x86_code_page *page = page_of(blocks, x86_block_frame(block, part));
        uint32_t from, to;
        if (page->first == NULL) {
            guest_mmu_watch_code(blocks->cpu->memory, x86_block_frame(block, part));
        }
        bytes_in(block, part, &from, &to);
        if (page->held == NULL) {
            page->held = calloc(MMU_PAGE_BYTES / 64, sizeof *page->held);
            SIM_ASSERT(page->held != NULL);
        }
        if (from < to) {
            (void)set_held(page->held, from, to, true);
        }
        block->page_next[part] = page->first;
        page->first = block;
    }
}

/* ---- changed bytes ------------------------------------------------------------------------------------------------------------------ */

static void unlink_page(struct x86_code_page *page, const struct x86_block *block, uint32_t frame)
{
    struct x86_block **at = &page->first;
    while (*at != block) {
        SIM_ASSERT(*at != NULL);
        at = &(*at)->page_next[x86_block_frame(*at, 0) == frame ? 0 : 1];
    }
    *at = block->page_next[x86_block_frame(block, 0) == frame ? 0 : 1];
}

/* Jumps to it find that it cannot be paid (x86_op.h O3). Its eip and operations stay, for it may be running. */
static void drop(struct x86_blocks *blocks, struct x86_block *block)
{
    struct x86_block **at = bucket_of(blocks, block->place, block->offset, block->mode);
    while (*at != block) {
        SIM_ASSERT(*at != NULL);
        at = &(*at)->hash_next;
    }
    *at = block->hash_next;
    for (uint32_t part = 0; part < 2 && x86_block_frame(block, part) != SIM_NONE; part++) {
        struct x86_code_page *page = page_of(blocks, x86_block_frame(block, part));
        unlink_page(page, block, x86_block_frame(block, part));
        page->dropped++;
        forget_if_unused(blocks, x86_block_frame(block, part));
    }
    block->cost = X86_COST_NEVER;

    blocks->cpu->statistics.blocks_dropped++;
    blocks->cpu->attention = true;
}

static void drop_in_page(struct x86_blocks *blocks, uint32_t frame, uint32_t from, uint32_t to)
{
    struct x86_code_page *page = page_of(blocks, frame);
    if (page->note.content != 0) {
        jit_frame_changed(blocks->cpu, frame, &page->note);
        forget_if_unused(blocks, frame);
    }
    if (page->first == NULL || !set_held(page->held, from, to, false)) {
        return;
    }
    struct x86_block *next;
    for (struct x86_block *block = page->first; block != NULL; block = next) {
        uint32_t part = x86_block_frame(block, 0) == frame ? 0 : 1, first, end;
        next = block->page_next[part];
        bytes_in(block, part, &first, &end);
        if (first < to && from < end) {
            drop(blocks, block);
        }
    }
}

void x86_code_changed(struct x86 *cpu, struct gpa gpa, uint32_t bytes)
{
    uint64_t at = gpa.v, end = gpa.v + bytes;
    while (at < end) {
        uint64_t page_end = (at | (MMU_PAGE_BYTES - 1)) + 1;
        uint64_t to = page_end < end ? page_end : end;
        uint32_t from = (uint32_t)(at & (MMU_PAGE_BYTES - 1));
        drop_in_page(cpu->blocks, (uint32_t)(at >> MMU_PAGE_SHIFT), from,
                     from + (uint32_t)(to - at));
        at = to;
    }
}

void x86_blocks_check(const struct x86_blocks *blocks)
{
    for (uint32_t i = 0; i < bucket_count(blocks); i++) {
        for (const struct x86_block *block = blocks->buckets[i]; block != NULL;
             block = block->hash_next) {
            SIM_ASSERT(block->cost >= 0 && block->cost < X86_COST_NEVER);
        }
    }
}
