/* mmu/nested_paging.h - the MMU of a nested guest, which a hypervisor runs inside a VM.
 *
 *     linear ──► the nested guest's tables ──► its physical address ──► nested tables ──► a frame of the VM
 *
 *  E1. A nested MMU is a sibling (mmu/guest_mmu.h T5) with a TLB of its own, whose entries lead straight to the VM's frames. So nested code
 *      runs as fast as other code, and neither an entry nor an exit flushes anything.
 *  E2. An entry stays until it is flushed or evicted, whatever happens to the nested tables. A hypervisor that omits a flush loses writes.
 *  E3. Nested tables have the format of the hypervisor's own. Each access through them is a user's, and the read of a guest's table is a write.
 *
 * Spec: AMD APM Vol. 2, 15.16 "TLB Control" and 15.25 "Nested Paging". */
#ifndef ORRERY_MMU_NESTED_PAGING_H
#define ORRERY_MMU_NESTED_PAGING_H

#include "mmu/guest_mmu.h"

#define NESTED_TABLES_NONE UINT64_MAX

/* Returns an MMU for the guests of the processor that owns `host`. Release it with guest_mmu_free, before the host's. */
struct guest_mmu *nested_mmu_new(struct guest_mmu *host);

/* Takes over a guest's registers without a flush. `tables` is the root of the nested tables, or NESTED_TABLES_NONE if the guest's physical
 * addresses are the VM's. Returns false as guest_mmu_set_registers does. */
SIM_CHECKED bool nested_mmu_enter(struct guest_mmu *mmu,
                                  const struct guest_paging_registers *registers, uint64_t tables);

struct guest_leaf; /* mmu/guest_tables.h */

/* Translates through both kinds of tables, for guest_mmu_access. With GUEST_MMU_READY, `leaf` has a frame of the VM. */
enum guest_mmu_answer nested_mmu_walk(struct guest_mmu *mmu, uint64_t linear,
                                      enum guest_access access, bool user, struct guest_leaf *leaf,
                                      struct guest_mmu_result *out);

#endif
