/* mmu/guest_peek.h - reads a guest's memory for a debugger. Nothing changes: no flag, no TLB entry, no frame. */
#ifndef ORRERY_MMU_GUEST_PEEK_H
#define ORRERY_MMU_GUEST_PEEK_H

#include "mmu/guest_mmu.h"

/* By linear addresses, with the kernel's rights. Returns how many of the bytes, from the first on, are in RAM. */
size_t guest_peek(const struct guest_mmu *mmu, uint64_t linear, void *out, size_t length);
/* The same through other tables than those of CR3. */
size_t guest_peek_through(const struct guest_mmu *mmu, struct gpa tables, uint64_t linear,
                          void *out, size_t length);
/* Within one page. False where there is no RAM. */
bool guest_peek_physical(const struct guest_mmu *mmu, struct gpa gpa, void *out, uint32_t length);

#endif
