#include "mmu/missing_pages.h"

#include "mmu/guest_mmu_private.h"

#define WORD_BITS 64U

static struct gpa gpa_of(uint64_t index)
{
    return (struct gpa){index << MMU_PAGE_SHIFT};
}

bool missing_pages_drop(struct vm_memory *memory, uint64_t index)
{
    SIM_ASSERT(vm_memory_has_pager(memory));
    return second_level_set_present(vm_memory_tables(memory), gpa_of(index), false);
}

void missing_pages_supply(struct vm_memory *memory, uint64_t index, struct page page)
{
    const bool has_table = second_level_set_present(vm_memory_tables(memory), gpa_of(index), true);
    SIM_ASSERT(has_table); /* X1 */
    vm_memory_put(memory, index, page);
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
