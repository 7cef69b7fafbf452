/* mmu/guest_guard.h - one guest-physical page that the processors of a VM may not store to.
 *
 * The page may be at any address. guest_mmu_access answers a store to it with GUEST_MMU_DEVICE,
 * even if it is RAM, and the processor raises #GP. Loads and DMA are not affected. */
#ifndef ORRERY_MMU_GUEST_GUARD_H
#define ORRERY_MMU_GUEST_GUARD_H

#include "mmu/guest_mmu.h"

#define GUEST_GUARD_NONE UINT64_MAX

/* Moves the guard to this page. No other translation is dropped, so it costs the guest nothing. */
void guest_guard_set(struct guest_mmu *mmu, uint64_t frame);
bool guest_guard_covers(const struct guest_mmu *mmu, struct gpa gpa);

#endif
