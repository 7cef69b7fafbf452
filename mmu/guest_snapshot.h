/* mmu/guest_snapshot.h - an exact copy of the RAM and the MMUs of a VM, for the same executable.
 *
 * The saved state of a migration leaves out what a new host would not have. A snapshot keeps all
 * that decides what the guest's next instructions cost, or which handles its pages yield: the
 * TLBs, the statistics, and for each frame whether it has been stored to.
 *
 *  N1. Taking a snapshot changes nothing.
 *  N2. A snapshot is loaded onto an earlier state of the same run, in the same epoch of the memory.
 *  N3. It leaves out each page that is known to be as in that earlier state, the *base*: by its bytes
 *      if the frame had a handle then, and else by its content_hash. Saving and loading update the base.
 *  N4. After a load, the memory's observer has heard of each frame that got a store in between. */
#ifndef ORRERY_MMU_GUEST_SNAPSHOT_H
#define ORRERY_MMU_GUEST_SNAPSHOT_H

#include "mmu/guest_mmu.h"
#include "sim/pages/state.h"

struct guest_snapshot_base;

/* Returns the present state as the base of the next snapshot. It reads no page. */
struct guest_snapshot_base *guest_snapshot_base_new(struct guest_mmu *mmu);
/* Call it before the pool of pages is closed. It does nothing with NULL. */
void guest_snapshot_base_free(struct guest_snapshot_base *base);

/* Describes all frames in `out`, and lists the pages whose bytes belong to the snapshot. `pages`
 * has room for all frames, and its entries are valid until the memory changes. Returns their number. */
size_t guest_snapshot_save_ram(const struct guest_mmu *mmu, struct guest_snapshot_base *base,
                               struct state_writer *out, const uint8_t **pages);
/* `pages` has the bytes of the listed pages, one after another. */
void guest_snapshot_load_ram(struct guest_mmu *mmu, struct guest_snapshot_base *base,
                             struct state_reader *in, const uint8_t *pages);

/* The MMU must not have shadow tables. */
void guest_snapshot_save_tlb(const struct guest_mmu *mmu, struct state_writer *out);
/* Call it after the RAM and the registers have been loaded. */
void guest_snapshot_load_tlb(struct guest_mmu *mmu, struct state_reader *in);

/* Copies the next field of `in`, which has exactly `bytes` bytes. */
void guest_snapshot_get(struct state_reader *in, void *out, size_t bytes);

#endif
