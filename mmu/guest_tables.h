/* mmu/guest_tables.h - the guest's own page tables: what a TLB miss reads, checks and marks.
 *
 *                31          22 21          12 11         0
 *     two-level ┌──────────────┬──────────────┬────────────┐   entries of 4 bytes; a directory entry can be a page of 4 MiB
 *               │  PD index    │  PT index    │  offset    │
 *                31 30 29     21 20        12 11          0
 *     PAE       ┌────┬──────────┬────────────┬────────────┐    entries of 8 bytes; a directory entry can be a page of 2 MiB; the four
 *               │PDPT│ PD index │  PT index  │  offset    │    entries of the pointer table are loaded with CR3
 *
 * Four levels are as PAE, with nine bits of index for each of PML4, PDPT, PD and PT. An entry of the PDPT can be a page of 1 GiB, also
 * where CPUID does not say so: a hypervisor that hides them cannot keep the processor from walking them either.
 *
 *  W1. Entries are marked accessed only if the access is allowed, and the leaf dirty if it is a
 *      write. A walk that ends in a page fault changes nothing.
 *  W2. Tables that lie where there is no RAM read as ones, and take no marks.
 *
 * Everything here is inline, for a miss is to cost some nanoseconds: mmu/guest_mmu.c and mmu/shadow_paging.c make a function of it for each format.
 *
 * Spec: Intel SDM Vol. 3, "32-Bit Paging", "PAE Paging", "4-Level Paging", "Access Rights", "Page-Fault Exceptions", "Accessed and Dirty Flags". */
#ifndef ORRERY_MMU_GUEST_TABLES_H
#define ORRERY_MMU_GUEST_TABLES_H

#include "mmu/guest_mmu_private.h"

#include <string.h>

/* What a walk came to. */
struct guest_leaf {
    uint64_t frame;     /* guest-physical page number of the 4 KiB that were asked for */
    uint32_t rights;    /* ENTRY_WRITE and ENTRY_USER where all entries have them */
    uint32_t way, own;  /* the same of the directory entry and of the leaf */
    uint32_t state;     /* TLB_GLOBAL, TLB_LARGE, TLB_HUGE, TLB_NO_EXECUTE */
    bool dirty;         /* the leaf is: a store need not come here */
    uint8_t count;      /* tables that were read */
    uint64_t tables[4]; /* their page numbers */
    uint32_t index[4];  /* and the entries */
};

static inline struct guest_reserved guest_reserved_bits(const struct guest_mmu *mmu, bool pae)
{
    uint64_t pat_large = mmu->pat ? 0 : 1u << 12, pat_small = mmu->pat ? 0 : 1u << 7;
    if (pae) {
        uint64_t high = UINT64_MAX << (mmu->wide ? GUEST_ADDRESS_BITS : 36);
        if (mmu->format == GUEST_FORMAT_FOUR_LEVEL) {
            high &= ENTRY_ADDRESS | ENTRY_NO_EXECUTE;
        }
        if ((mmu->registers.efer & GUEST_EFER_NXE) != 0) {
            high &= ~ENTRY_NO_EXECUTE;
        }
        return (struct guest_reserved){high, high | 0x1fe000 | pat_large, high | pat_small,
                                       high | 0x3fffe000 | pat_large};
    }
    if ((mmu->registers.cr4 & CR4_PSE) == 0) {
        return (struct guest_reserved){0};
    }
    /* PSE-36 has the address bits from 32 on in the bits from 13 on. */
    uint64_t unused = !mmu->pse36 ? 0x3fe000 : mmu->wide ? 0x200000 : 0x3e0000;
    return (struct guest_reserved){.large = unused | pat_large, .small = pat_small};
}

static inline const uint8_t *guest_table(struct guest_mmu *mmu, uint64_t frame)
{
    return SIM_LIKELY(guest_is_ram(mmu, frame)) ? guest_frame_read(mmu, frame) : mmu->ones;
}

static inline uint64_t guest_entry(const uint8_t *table, uint32_t index, bool pae)
{
    uint64_t wide;
    uint32_t narrow;
    if (pae) {
        memcpy(&wide, table + (size_t)index * sizeof wide, sizeof wide);
        return wide;
    }
    memcpy(&narrow, table + (size_t)index * sizeof narrow, sizeof narrow);
    return narrow;
}

/* Sets accessed and dirty flags, which are in the first byte of an entry. It is a store like any other: logged, and of a table. */
static inline void guest_mark(struct guest_mmu *mmu, uint64_t frame, uint32_t index, bool pae,
                              uint32_t flags, sim_time *host_ns)
{
    if (guest_is_ram(mmu, frame) && (mmu->frames[frame] & FRAME_ROM) == 0) {
        guest_frame_write(mmu, frame, host_ns)[index * (pae ? 8 : 4)] |= (uint8_t)flags;
        guest_code_changed(mmu, (struct gpa){frame << MMU_PAGE_SHIFT | index * (pae ? 8 : 4)}, 1);
    }
}

static inline uint64_t guest_large_frame(uint64_t entry, uint64_t linear, bool pae)
{
    if (pae) {
        return (entry & ENTRY_ADDRESS) >> 21 << 9 | (linear >> MMU_PAGE_SHIFT & 511);
    }
    return (entry & 0xffc00000u) >> MMU_PAGE_SHIFT | (entry >> 13 & 0xff) << 20 |
           (linear >> MMU_PAGE_SHIFT & 1023);
}

/* Whether a page's rights allow the access. With WP off a supervisor may write to everything. */
static inline bool guest_allows(const struct guest_mmu *mmu, uint32_t rights, bool write, bool user)
{
    uint32_t needed = user ? ENTRY_USER : 0;
    if (write && (user || (mmu->registers.cr0 & CR0_WP) != 0)) {
        needed |= ENTRY_WRITE;
    }
    return (rights & needed) == needed;
}

/* Whether execute-disable or SMEP forbids a fetch from a page. `all` and `any` are its entries, combined by AND and by OR. */
static inline bool guest_forbids_fetch(const struct guest_mmu *mmu, uint64_t all, uint64_t any,
                                       bool user)
{
    return (any & ENTRY_NO_EXECUTE) != 0 || ((all & mmu->smep_bit) != 0 && !user);
}

/* Whether SMAP applies to accesses with this privilege to a page with these rights. */
static inline bool guest_meets_smap(const struct guest_mmu *mmu, uint64_t rights, bool user)
{
    return SIM_UNLIKELY((mmu->registers.cr4 & CR4_SMAP) != 0) && !user &&
           (rights & ENTRY_USER) != 0;
}

static inline bool guest_smap_forbids(const struct guest_mmu *mmu, uint64_t rights,
                                      enum guest_access access, bool user)
{
    return guest_meets_smap(mmu, rights, user) && access != GUEST_EXECUTE && !mmu->is_admitted;
}

/* The bits of a page fault's error code that describe the access. */
static inline uint32_t guest_error(const struct guest_mmu *mmu, enum guest_access access, bool user)
{
    return (access == GUEST_WRITE     ? ERROR_WRITE
            : access == GUEST_EXECUTE ? mmu->fetch_error
                                      : 0) |
           (user ? ERROR_USER : 0);
}

/* With paging off a linear address is a physical one, and all is allowed. */
static inline struct guest_leaf guest_leaf_physical(uint32_t linear)
{
    uint32_t all = ENTRY_WRITE | ENTRY_USER;
    return (struct guest_leaf){
        .frame = linear >> MMU_PAGE_SHIFT, .rights = all, .way = all, .own = all, .dirty = true};
}

/* Translates with tables of one format. False: a page fault with `error_code`. */
static inline __attribute__((always_inline)) bool guest_tables_walk(
    struct guest_mmu *mmu, bool pae, uint32_t linear, enum guest_access access, bool user,
    struct guest_leaf *leaf, struct guest_mmu_result *out)
{
    bool write = access == GUEST_WRITE;
    uint64_t directory =
        (pae ? mmu->pdpte[linear >> 30] : (uint32_t)mmu->registers.cr3) >> MMU_PAGE_SHIFT;
    uint32_t index = pae ? linear >> 21 & 511 : linear >> 22;
    uint32_t error = guest_error(mmu, access, user);
    leaf->count = 0;
    if (pae && (mmu->pdpte[linear >> 30] & ENTRY_PRESENT) == 0) {
        out->error_code = error;
        return false;
    }
    uint64_t entry = guest_entry(guest_table(mmu, directory), index, pae);
    uint64_t reserved = mmu->reserved.table, above = entry;
    leaf->way = (uint32_t)entry & (ENTRY_WRITE | ENTRY_USER);
    leaf->tables[0] = directory;
    leaf->index[0] = index;
    leaf->count = 1;
    bool large = (entry & mmu->large_bit) != 0;
    bool marks_directory = false;
    leaf->state = 0;
    if (SIM_LIKELY((entry & ENTRY_PRESENT) != 0 && !large && (entry & reserved) == 0)) {
        uint64_t table = (entry & ENTRY_ADDRESS) >> MMU_PAGE_SHIFT;
        marks_directory = (entry & ENTRY_ACCESSED) == 0;
        index = linear >> MMU_PAGE_SHIFT & (pae ? 511 : 1023);
        entry = guest_entry(guest_table(mmu, table), index, pae);
        reserved = mmu->reserved.small;
        leaf->frame = (entry & ENTRY_ADDRESS) >> MMU_PAGE_SHIFT;
        leaf->tables[1] = directory = table;
        leaf->index[1] = index;
        leaf->count = 2;
    } else if (large) {
        reserved = mmu->reserved.large;
        leaf->frame = guest_large_frame(entry, linear, pae);
        leaf->state = TLB_LARGE;
    }
    if (SIM_UNLIKELY((entry & ENTRY_PRESENT) == 0 || (entry & reserved) != 0)) {
        out->error_code =
            error | ((entry & ENTRY_PRESENT) != 0 ? ERROR_PRESENT | ERROR_RESERVED : 0);
        return false;
    }
    leaf->own = (uint32_t)entry & (ENTRY_WRITE | ENTRY_USER);
    leaf->rights = leaf->way & leaf->own;
    bool no_execute = guest_forbids_fetch(mmu, leaf->rights, above | entry, user);
    leaf->state |= no_execute ? TLB_NO_EXECUTE : 0;
    if (SIM_UNLIKELY(!guest_allows(mmu, leaf->rights, write, user) ||
                     guest_smap_forbids(mmu, leaf->rights, access, user) ||
                     (no_execute && access == GUEST_EXECUTE))) {
        out->error_code = error | ERROR_PRESENT;
        return false;
    }
    if (SIM_UNLIKELY(marks_directory)) {
        guest_mark(mmu, leaf->tables[0], leaf->index[0], pae, ENTRY_ACCESSED, &out->host_ns);
    }
    uint32_t marks = ENTRY_ACCESSED | (write ? ENTRY_DIRTY : 0);
    if ((entry & marks) != marks) {
        guest_mark(mmu, directory, index, pae, marks, &out->host_ns);
    }
    leaf->state |= (entry & mmu->global_bit) != 0 ? TLB_GLOBAL : 0;
    leaf->dirty = write || (entry & ENTRY_DIRTY) != 0;
    return true;
}

/* The same with four levels. */
static inline bool guest_tables_walk_four(struct guest_mmu *mmu, uint64_t linear,
                                          enum guest_access access, bool user,
                                          struct guest_leaf *leaf, struct guest_mmu_result *out)
{
    bool write = access == GUEST_WRITE, large = false;
    uint64_t entry = mmu->registers.cr3, all = UINT64_MAX, any = 0, entries[4];
    uint32_t count = 0;
    for (; count < 4 && !large; count++) {
        leaf->count = (uint8_t)(count + 1);
        leaf->tables[count] = (entry & ENTRY_ADDRESS) >> MMU_PAGE_SHIFT;
        leaf->index[count] = linear >> (39 - 9 * count) & 511;
        entries[count] = entry =
            guest_entry(guest_table(mmu, leaf->tables[count]), leaf->index[count], true);
        large = (count == 1 || count == 2) && (entry & ENTRY_LARGE) != 0;
        uint64_t reserved = count == 3   ? mmu->reserved.small
                            : !large     ? mmu->reserved.table | ENTRY_LARGE
                            : count == 2 ? mmu->reserved.large
                                         : mmu->reserved.huge;
        if (SIM_UNLIKELY((entry & (ENTRY_PRESENT | reserved)) != ENTRY_PRESENT)) {
            out->error_code = guest_error(mmu, access, user) |
                              ((entry & ENTRY_PRESENT) != 0 ? ERROR_PRESENT | ERROR_RESERVED : 0);
            return false;
        }
        all &= entry;
        any |= entry;
    }
    bool no_execute = guest_forbids_fetch(mmu, all, any, user);
    leaf->rights = (uint32_t)all & (ENTRY_WRITE | ENTRY_USER);
    if (SIM_UNLIKELY(!guest_allows(mmu, leaf->rights, write, user) ||
                     guest_smap_forbids(mmu, leaf->rights, access, user) ||
                     (no_execute && access == GUEST_EXECUTE))) {
        out->error_code = guest_error(mmu, access, user) | ERROR_PRESENT;
        return false;
    }
    bool is_marked = (all & ENTRY_ACCESSED) != 0 && (!write || (entry & ENTRY_DIRTY) != 0);
    for (uint32_t i = 0; SIM_UNLIKELY(!is_marked) && i < count; i++) {
        uint32_t marks = ENTRY_ACCESSED | (write && i + 1 == count ? ENTRY_DIRTY : 0);
        if ((entries[i] & marks) != marks) {
            guest_mark(mmu, leaf->tables[i], leaf->index[i], true, marks, &out->host_ns);
        }
    }
    uint64_t within = (UINT64_C(1) << (48 - 9 * count)) - 1;
    leaf->frame = ((entry & ENTRY_ADDRESS & ~within) | (linear & within)) >> MMU_PAGE_SHIFT;
    leaf->state = (!large       ? 0
                   : count == 3 ? TLB_LARGE
                                : TLB_HUGE) |
                  (no_execute ? TLB_NO_EXECUTE : 0) |
                  ((entry & mmu->global_bit) != 0 ? TLB_GLOBAL : 0);
    leaf->dirty = write || (entry & ENTRY_DIRTY) != 0;
    return true;
}

#endif
