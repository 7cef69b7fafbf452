/* mmu/guest_transfer.h - the reads and writes of guest memory by which the simulator looks into a
 * guest and answers it, as data. A proxy can take them over. */
#ifndef ORRERY_MMU_GUEST_TRANSFER_H
#define ORRERY_MMU_GUEST_TRANSFER_H

#include "mmu/guest_peek.h"

struct guest_transfer {
    enum guest_transfer_kind {
        GUEST_PEEK, /* These four are the functions of guest_peek.h. */
        GUEST_PEEK_CACHED,
        GUEST_PEEK_THROUGH,
        GUEST_PEEK_PHYSICAL,
        GUEST_COPY_OUT, /* These two move bytes as a device does, at a linear address. */
        GUEST_COPY_IN,
        GUEST_HASH_PAGES, /* guest_hash_pages, whose output has `length` bytes. */
    } kind;
    bool is_user; /* A copy has the rights of user mode. */
    struct gpa tables;
    uint64_t address;
    size_t length;
    void *to;         /* The destination, unless the kind is GUEST_COPY_IN. */
    const void *from; /* The source of GUEST_COPY_IN. */
};

/* Returns how many bytes were moved before the first that is out of reach. */
size_t guest_transfer(const struct guest_mmu *mmu, const struct guest_transfer *transfer);

/* What guest_hash_pages returns instead of a hash. */
enum {
    GUEST_PAGE_UNMAPPED,   /* Its entry in the page tables is empty. */
    GUEST_PAGE_UNREADABLE, /* Its entry is not empty, but leads to no RAM, as for a page in swap. */
    GUEST_PAGE_ZERO
};
/* Writes a hash for each of `count` pages from a linear address on, and changes nothing. The processor
 * has to be in 64-bit mode. A proxy gets only the hashes, and not the bytes of the pages. */
void guest_hash_pages(const struct guest_mmu *mmu, uint64_t linear, uint64_t *out, size_t count);

struct guest_proxy {
    size_t (*transfer)(void *context, const struct guest_mmu *mmu,
                       const struct guest_transfer *transfer);
    void *context;
};
/* Passes all transfers of this MMU and its siblings to the borrowed proxy. NULL ends that. */
void guest_transfer_redirect(struct guest_mmu *mmu, const struct guest_proxy *proxy);

#endif
