/* mmu/guest_mmu_private.h - the inside of mmu/guest_mmu.h, shared by its files:
 *
 *     guest_mmu.c      accesses; registers                     guest_tlb.c      the TLB
 *     guest_dma.c      what devices and loaders call
 *     guest_transfer.c what the simulator reads and writes     guest_snapshot.c an exact copy
 *     guest_tables.h   the guest's tables: formats, and the walk of a TLB miss
 *     guest_walk.c     the same once more, step by step, for whoever looks on; and the check of all that is cached
 *     shadow_paging.c  tables that the hypervisor keeps where the host has no second level
 *     nested_paging.c  the walk of a guest that runs inside the guest
 *
 *  G1. `frames` knows of each guest-physical page whether its bytes can be reached without asking mmu/vm_memory.h again: FRAME_READ for good,
 *      FRAME_OPEN until the memory's epoch changes.
 *  G2. Siblings share `frames` and `ranges`. A frame has FRAME_CODE, or FRAME_TABLE, while at least
 *      one of them claims it. */
#ifndef ORRERY_MMU_GUEST_MMU_PRIVATE_H
#define ORRERY_MMU_GUEST_MMU_PRIVATE_H

#include "mmu/guest_mmu.h"

#define PAGE_MASK (MMU_PAGE_BYTES - 1)

#define CR0_WP        (1u << 16)
#define CR0_PG        (1u << 31)
#define CR4_PSE       (1u << 4)
#define CR4_PAE       (1u << 5)
#define CR4_PGE       (1u << 7)
#define CR4_SMEP      (1u << 20)
#define CR4_SMAP      (1u << 21)
#define CR4_OF_PAGING (CR4_PSE | CR4_PAE | CR4_PGE | CR4_SMEP | CR4_SMAP)

/* Flags of guest entries of both formats (SDM Vol. 3, "32-Bit Paging" and "PAE Paging"). */
#define ENTRY_PRESENT    (1u << 0)
#define ENTRY_WRITE      (1u << 1)
#define ENTRY_USER       (1u << 2)
#define ENTRY_ACCESSED   (1u << 5)
#define ENTRY_DIRTY      (1u << 6)
#define ENTRY_LARGE      (1u << 7) /* of a directory */
#define ENTRY_GLOBAL     (1u << 8)
#define ENTRY_NO_EXECUTE (UINT64_C(1) << 63)
#define ENTRY_ADDRESS    UINT64_C(0x000ffffffffff000)

/* Error codes of page faults (SDM Vol. 3, "Page-Fault Exceptions"). */
#define ERROR_PRESENT  (1u << 0)
#define ERROR_WRITE    (1u << 1)
#define ERROR_USER     (1u << 2)
#define ERROR_RESERVED (1u << 3)
#define ERROR_FETCH    (1u << 4)

/* What is known of a guest-physical page. */
enum {
    FRAME_ROM = 1 << 0,
    FRAME_HOLE = 1 << 1,
    FRAME_CODE = 1 << 2,  /* decoded instructions */
    FRAME_TABLE = 1 << 3, /* a page table that is shadowed */
    FRAME_READ = 1 << 4,  /* its bytes are at frame_bytes, and its second-level leaf is accessed */
    FRAME_OPEN = 1 << 5,  /* stored to in this epoch: leaf dirty, logged, truth bit set */
    FRAME_GUARDED = 1 << 6, /* mmu/guest_guard.h */
};

/* Which slots of a TLB may let its processor store to a frame; other values are a slot plus 1. */
#define WRITERS_NONE 0u
#define WRITERS_MANY UINT32_MAX

enum guest_claim { GUEST_CLAIM_CODE, GUEST_CLAIM_TABLE, GUEST_CLAIMS };

struct guest_proxy;

/* The MMUs of one VM. */
struct guest_siblings {
    uint32_t count;
    struct guest_mmu
        *all[GUEST_MMU_SIBLINGS_MAX * (1 + GUEST_MMU_NESTED_MAX)]; /* nested ones last */
    uint32_t (*claims)[GUEST_CLAIMS]; /* by guest-physical page: a bit for each sibling */
    uint64_t guarded; /* a page, which may lie beyond `frames`; or GUEST_GUARD_NONE */
    bool *was_put;    /* by guest-physical page: guest_mmu_dma_put has stored to it */
    const struct guest_proxy *proxy; /* mmu/guest_transfer.h; or NULL */
};

/* States of TLB entries. */
enum {
    TLB_GLOBAL = 1 << 0,
    TLB_LARGE = 1 << 1, /* part of a 2 or 4 MiB page: INVLPG of any address in it takes it away */
    TLB_NO_EXECUTE = 1 << 2,
    TLB_STORES =
        1 << 3, /* only decoded instructions in the page can keep `write` from allowing it */
    TLB_LISTED = 1 << 4, /* stands in used[0]; the next bit: in used[1] */
    TLB_LISTS = 3 * TLB_LISTED,
    TLB_HUGE = 1 << 6, /* as TLB_LARGE, of a page of 1 GiB */
    TLB_VALID = 1 << 7,
};

/* What a TLB entry says, apart from where the host has the bytes. */
struct guest_translation {
    uint64_t page; /* Its linear address. */
    uint32_t frame;
    uint8_t state; /* Without TLB_LISTS. */
    bool user;
};

#define ADMITTED_PAGES 8u
#define LARGE_REGIONS  4096u
#define HUGE_SHIFT     30u

enum guest_format {
    GUEST_FORMAT_OFF,
    GUEST_FORMAT_TWO_LEVEL,
    GUEST_FORMAT_PAE,
    GUEST_FORMAT_FOUR_LEVEL
};

struct shadow_paging;

struct guest_mmu {
    struct guest_tlb tlb; /* first: the processor reaches it without a call */
    struct guest_paging_registers registers;
    enum guest_format format;
    uint32_t epoch; /* of the memory, when the TLB was last seen to be right */
    uint64_t frame_count;
    uint8_t *frames; /* by guest-physical page */
    uint8_t *
        *ranges; /* by 2 MiB of guest-physical memory: where the bytes are, if any were touched */
    uint8_t *depths;      /* by 2 MiB: second-level entries that a walk reads there; 0: not known */
    uint32_t shape;       /* of the second level, when `depths` was last right */
    uint32_t *writers[2]; /* for each list of `used`, by guest-physical page */
    struct guest_siblings *siblings;
    uint32_t bit;                 /* its own among them, or that of `host` */
    const struct guest_mmu *host; /* NULL unless it is for nested guests */
    bool has_nested_tables;
    uint64_t nested_tables;
    struct second_level *second_level;
    struct vm_memory *memory;
    uint64_t pdpte[4]; /* PAE: loaded with CR3 */
    bool pse36, pat, wide;
    /* What follows from the registers: bits that entries must not have, and those that mean something now. */
    struct guest_reserved {
        uint64_t table, large, small, huge;
    } reserved;
    uint32_t large_bit, global_bit;
    uint32_t smep_bit;    /* ENTRY_USER with SMEP, else 0 */
    uint32_t fetch_error; /* ERROR_FETCH with execute-disable or SMEP, else 0 */
    const uint32_t
        *directory; /* of two-level tables, once a walk has found it in RAM; NULL: not yet */
    /* By a hash of 4 MiB of linear addresses: the TLB may hold parts of a large page there. */
    uint64_t large_regions[LARGE_REGIONS / 64];
    uint64_t huge_regions[LARGE_REGIONS / 64]; /* the same by 1 GiB */
    struct shadow_paging *shadow;              /* NULL: the host has a second level */
    struct guest_mmu_statistics statistics;
    /* mmu/guest_smap.h: whether the supervisor is admitted, and the pages of users that its half of the TLB may hold. */
    bool is_admitted;
    uint32_t admitted_count;
    uint64_t admitted_pages[ADMITTED_PAGES];
    struct guest_mmu_costs costs;
    void (*code_changed)(void *context, struct gpa gpa, uint32_t bytes);
    void *context;
    guest_mmu_observer *observer;
    void *observer_context;
    uint32_t victim_count;
    struct guest_translation victims[GUEST_TLB_VICTIMS]; /* The oldest comes first. */
    uint8_t states[2 * GUEST_TLB_ENTRIES];               /* by slot */
    /* What a flush looks at: slots that were filled with a page of one address space, and with a global one. */
    struct guest_slots {
        uint32_t count;
        uint32_t slots[2 * GUEST_TLB_ENTRIES];
    } used[2];
    uint8_t ones[MMU_PAGE_BYTES];    /* what tables outside of RAM read as */
    uint8_t ignored[MMU_PAGE_BYTES]; /* where stores to ROM go */
};

/* guest_mmu_set_registers without a flush. */
SIM_CHECKED bool guest_load_registers(struct guest_mmu *mmu,
                                      const struct guest_paging_registers *registers);

/* ---- frames ------------------------------------------------------------------------------------------------------------------------- */

static inline bool guest_is_ram(const struct guest_mmu *mmu, uint64_t frame)
{
    return frame < mmu->frame_count && (mmu->frames[frame] & FRAME_HOLE) == 0;
}
/* Whether RAM takes the access. */
static inline bool guest_reaches_ram(const struct guest_mmu *mmu, uint64_t frame, bool write)
{
    return guest_is_ram(mmu, frame) && !(write && (mmu->frames[frame] & FRAME_GUARDED) != 0);
}
static inline uint8_t *guest_frame_bytes(const struct guest_mmu *mmu, uint64_t frame)
{
    return mmu->ranges[frame / MMU_LARGE_PAGES] + frame % MMU_LARGE_PAGES * MMU_PAGE_BYTES;
}
const uint8_t *guest_frame_first_read(struct guest_mmu *mmu, uint64_t frame);
uint8_t *guest_frame_first_write(struct guest_mmu *mmu, uint64_t frame, sim_time *host_ns);
/* The bytes of a page of RAM, for reading and for writing (G1). */
static inline const uint8_t *guest_frame_read(struct guest_mmu *mmu, uint64_t frame)
{
    return SIM_LIKELY((mmu->frames[frame] & FRAME_READ) != 0) ? guest_frame_bytes(mmu, frame)
                                                              : guest_frame_first_read(mmu, frame);
}
static inline uint8_t *guest_frame_write(struct guest_mmu *mmu, uint64_t frame, sim_time *host_ns)
{
    return SIM_LIKELY((mmu->frames[frame] & FRAME_OPEN) != 0)
               ? guest_frame_bytes(mmu, frame)
               : guest_frame_first_write(mmu, frame, host_ns);
}
/* guest_peek_physical and guest_peek_through, without a proxy. */
bool guest_read_physical(const struct guest_mmu *mmu, struct gpa gpa, void *out, uint32_t length);
size_t guest_read_linear(const struct guest_mmu *mmu, struct gpa tables, uint64_t linear, void *out,
                         size_t length);
/* Somebody else than the processor has changed bytes: who decoded or shadowed them hears of it. */
void guest_frame_changed(struct guest_mmu *mmu, struct gpa gpa, uint32_t bytes);
/* Only those who decoded them hear of it. */
void guest_code_changed(struct guest_mmu *mmu, struct gpa gpa, uint32_t bytes);

/* Stores to the page, by any sibling, come by guest_mmu_access until all have released it (G2). */
void guest_frame_claim(struct guest_mmu *mmu, uint32_t frame, enum guest_claim claim);
void guest_frame_release(struct guest_mmu *mmu, uint32_t frame, enum guest_claim claim);

#endif
