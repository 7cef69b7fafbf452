/* mmu/missing_pages.h - pages of a VM's memory whose second-level entries are not present.
 *
 *  X1. The entry of a missing page is a 4 KiB leaf that keeps its frame and has no rights.
 *  X2. A processor caches nothing of a missing page. So each access to it, page walks and DMA
 *      included, reaches the second level and faults there.
 *  X3. The dirty log is off while the memory has a pager. */
#ifndef ORRERY_MMU_MISSING_PAGES_H
#define ORRERY_MMU_MISSING_PAGES_H

#include "mmu/vm_memory.h"

struct guest_mmu;

/* Returns the 4 KiB leaf of a mapped page, present or not, or NULL if it has a large one. */
uint64_t *second_level_small_leaf(const struct second_level *tables, struct gpa gpa);

/* Handles an access to a missing page, and returns once the page is present. For a mere look at the
 * page (vm_memory_peek_bytes) it may return at once. */
typedef void vm_memory_pager(void *context, uint64_t index);
/* Sets the pager before the first page is dropped, and to NULL when none is missing any more. */
void vm_memory_set_pager(struct vm_memory *memory, vm_memory_pager *pager, void *context);
bool vm_memory_has_pager(const struct vm_memory *memory);

/* Makes the pages missing that a word of a bitmap names. Returns false if the host has no frame for a
 * page table. */
SIM_CHECKED bool missing_pages_drop(struct vm_memory *memory, uint64_t word, uint64_t bits);
/* Makes missing pages present, and takes references of its own. */
void missing_pages_supply(struct vm_memory *memory, uint64_t word, uint64_t bits,
                          const struct page *pages);
/* Returns those of the bits whose pages are missing. */
uint64_t missing_pages_among(struct vm_memory *memory, uint64_t word, uint64_t bits);
/* Translates a read of the page, and returns whether that faults. */
bool missing_pages_faults(struct vm_memory *memory, uint64_t index);
/* Restores the 2 MiB leaves, once no page is missing. */
void missing_pages_merge(struct vm_memory *memory);

/* Waits until the page at `gpa` is present, if that is RAM. A device calls it before it takes a
 * reference to a page, which would leak if the VM were destroyed during the wait. */
void missing_pages_await(struct guest_mmu *mmu, struct gpa gpa);
/* Returns whether the VM's processors have read the page, which then must not be dropped (X2). */
bool missing_pages_is_cached(const struct guest_mmu *mmu, uint64_t index);
/* Sets the bits of the pages that the VM's processors read when they load their registers: the
 * page-directory-pointer tables of PAE. */
void missing_pages_mark_roots(const struct guest_mmu *mmu, uint64_t *bitmap);

#endif
