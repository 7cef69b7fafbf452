#include "mmu/missing_pages.h"

#include "mmu/guest_mmu_private.h"

#define WORD_BITS 64U

static struct gpa gpa_of(uint64_t index)
{
    return (struct gpa){index << MMU_PAGE_SHIFT};
}

static uint64_t *leaves_of(struct vm_memory *memory, uint64_t word)
{
    return second_level_small_leaf(vm_memory_tables(memory), gpa_of(word * WORD_BITS));
}

bool missing_pages_drop(struct vm_memory *memory, uint64_t word, uint64_t bits)
{
    SIM_ASSERT(vm_memory_has_pager(memory));
    if (!second_level_split(vm_memory_tables(memory), gpa_of(word * WORD_BITS))) {
        return false;
    }
    for (uint64_t *leaves = leaves_of(memory, word); bits != 0; bits &= bits - 1) {
        leaves[__builtin_ctzll(bits)] &= ~SECOND_LEVEL_RIGHTS;
    }
    return true;
}

void missing_pages_supply(struct vm_memory *memory, uint64_t word, uint64_t bits,
                          const struct page *pages)
{
    struct page_pool *pool = vm_memory_pages(memory);
    uint64_t *leaves = leaves_of(memory, word);
    const bool is_plain = vm_memory_word_is_plain(memory, word);
    SIM_ASSERT(leaves != NULL); /* X1 */

    const struct page *next = pages;
    for (uint64_t left = bits; left != 0; left &= left - 1) {
        const uint64_t bit = (uint64_t)__builtin_ctzll(left);
        leaves[bit] |= SECOND_LEVEL_RIGHTS;
        if (!is_plain) {
            vm_memory_put(memory, (word * WORD_BITS) + bit, page_ref(pool, *next++));
        }
    }
    if (is_plain) {
        vm_memory_put_word(memory, word, bits, pages);
    }
}

uint64_t missing_pages_among(struct vm_memory *memory, uint64_t word, uint64_t bits)
{
    const uint64_t *leaves = leaves_of(memory, word);
    uint64_t missing = 0;
    for (; leaves != NULL && bits != 0; bits &= bits - 1) {
        missing |= (leaves[__builtin_ctzll(bits)] & SECOND_LEVEL_RIGHTS) == 0 ? bits & -bits : 0;
    }
    return missing;
}

bool missing_pages_faults(struct vm_memory *memory, uint64_t index)
{
    const uint64_t *leaf = second_level_cached_leaf(vm_memory_tables(memory), gpa_of(index));
    if (leaf != NULL) {
        return (*leaf & SECOND_LEVEL_RIGHTS) == 0;
    }

    struct spa frame;
    return second_level_translate(vm_memory_tables(memory), gpa_of(index), MMU_READ, &frame) ==
           MMU_NOT_PRESENT;
}

void missing_pages_merge(struct vm_memory *memory)
{
    for (uint64_t index = 0; index < vm_memory_page_count(memory); index += MMU_LARGE_PAGES) {
        second_level_merge(vm_memory_tables(memory), gpa_of(index));
    }
}

void missing_pages_await(struct guest_mmu *mmu, struct gpa gpa)
{
    if (vm_memory_has_pager(mmu->memory) && guest_is_ram(mmu, gpa.v >> MMU_PAGE_SHIFT)) {
        (void)vm_memory_load(mmu->memory, gpa.v >> MMU_PAGE_SHIFT);
    }
}

bool missing_pages_is_cached(const struct guest_mmu *mmu, uint64_t index)
{
    return (mmu->frames[index] & FRAME_READ) != 0;
}

void missing_pages_mark_roots(const struct guest_mmu *mmu, uint64_t *bitmap)
{
    for (uint32_t i = 0; i < mmu->siblings->count; i++) {
        const struct guest_mmu *sibling = mmu->siblings->all[i];
        const uint64_t index = (uint32_t)sibling->registers.cr3 >> MMU_PAGE_SHIFT;
        if (sibling->format == GUEST_FORMAT_PAE && guest_is_ram(sibling, index)) {
            bitmap[index / WORD_BITS] |= UINT64_C(1) << index % WORD_BITS;
        }
    }
}
