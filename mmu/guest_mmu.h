/* mmu/guest_mmu.h - memory as a guest's processor sees it: linear addresses, through the guest's page tables and the host's, to bytes.
 *
 *     linear ──► TLB ───────────────────────────────────────────────► host address of the byte     (the processor does this by itself)
 *       │ miss
 *       ▼
 *     guest tables: 32-bit, PAE or four levels ──► GPA ──► EPT or NPT ──► resident frame
 *                          └───────── shadow tables, where the host has no second level ─────┘
 *
 * A processor has RAM in bytes: the frames of its VM are *resident* (mmu/host_memory.h). The TLB below holds their addresses, so that a load or store
 * that hits costs a compare and an addition. It is also the TLB that the model charges for: misses, and the table entries that a walk reads.
 *
 *  T1. An entry allows no more than the tables did when it was filled. As in hardware, a changed guest entry is seen after the guest has flushed it.
 *  T2. There is a write entry for a page only while a store to it needs nobody's attention: the guest's leaf is dirty, the second-level leaf is
 *      writable and dirty, so the page stands in the dirty log (mmu/dirty_log.h D1), its truth bit is set (mmu/host_memory.h H1), no decoded
 *      instruction lies in it, and it is no page table that shadow paging traces. All other stores come by guest_mmu_access, each one. Where
 *      decoded instructions are the only reason, that costs the guest nothing: what was decoded when is no concern of the hardware's.
 *  T3. Whoever changes rights, flags or content of frames behind the processor's back (harvests, snapshots, devices, the hypervisor) does it
 *      between two runs of the processor or through the functions below; guest_mmu_begin drops what has become wrong by then.
 *  T4. Strategies differ in cost alone: the same guest comes to the same memory, the same faults and the same dirty pages with EPT, NPT and
 *      shadow tables.
 *  T5. Each processor of a VM has an MMU of its own: TLB, registers, shadow tables. These siblings
 *      share what is known of frames. T2 holds for all of them together, and DMA through any of
 *      them reaches all.
 *  T6. An entry that was never filled may be all zeros, and so takes no memory. Its tags look like
 *      page 0, so compare them only for an access whose first byte has that entry's index.
 *
 * Shadow tables have neither four levels nor execute-disable.
 *
 * Spec: Intel SDM Vol. 3, chapter "Paging" (32-bit, PAE and 4-level paging, access rights, accessed and dirty flags, page-fault exceptions, caching of
 * translations) and "VMX Support for Address Translation"; AMD APM Vol. 2, "Nested Paging". */
#ifndef ORRERY_MMU_GUEST_MMU_H
#define ORRERY_MMU_GUEST_MMU_H

#include "mmu/vm_memory.h"

/* ---- the TLB, direct-mapped by linear page; one for supervisor accesses, one for user ones ------------------------------------- */

#define GUEST_TLB_ENTRIES       65536u /* Of each half of a large TLB. */
#define GUEST_TLB_SMALL_ENTRIES 4096u
#define GUEST_TLB_VICTIMS       8u /* A large TLB keeps so many evicted entries, which cost no walk. */
#define GUEST_TLB_NONE          0x800u /* equals no page address, even with alignment bits added */

/* Of a processor with 64-bit mode; others have 36. */
#define GUEST_ADDRESS_BITS 40u
#define GUEST_FRAME_BITS   (GUEST_ADDRESS_BITS - MMU_PAGE_SHIFT)
#define GUEST_PLACE_NONE   UINT64_MAX

/* A canonical linear page and its frame, in one word. */
static inline uint64_t guest_place(uint64_t linear, uint32_t frame)
{
    return linear >> MMU_PAGE_SHIFT << GUEST_FRAME_BITS | frame;
}
static inline uint32_t guest_place_frame(uint64_t place)
{
    return (uint32_t)place & ((1u << GUEST_FRAME_BITS) - 1);
}
static inline uint64_t guest_place_page(uint64_t place)
{
    return (uint64_t)((int64_t)place >> GUEST_FRAME_BITS) << MMU_PAGE_SHIFT;
}
static inline bool guest_place_holds(uint64_t place, uint64_t linear)
{
    return place != GUEST_PLACE_NONE && (guest_place_page(place) ^ linear) < MMU_PAGE_BYTES;
}
/* Bits 63:48 repeat bit 47. */
static inline bool guest_is_canonical(uint64_t linear)
{
    return (linear + (UINT64_C(1) << 47)) >> 48 == 0;
}

/* Half a cache line. */
struct guest_tlb_entry {
    /* The linear address of the page where that is allowed, or GUEST_TLB_NONE. */
    _Alignas(32) uint64_t read;
    uint64_t write;
    /* Its place. If it may not be executed, the place names a page that belongs to another entry. */
    uint64_t execute;
    /* What to add to a linear address of the page for the host's address of that byte. */
    uintptr_t host;
};

/* How a TLB is indexed. A small one mixes high bits in, so that a copy between addresses that lie a
 * power of two apart does not evict its own source. A large one leaves that to its victims. It spans
 * 256 MiB, since Linux without randomization puts the stack 128 MiB above the libraries. */
struct guest_tlb_shape {
    uint32_t index_mask, mixed_mask;
};
static inline struct guest_tlb_shape guest_tlb_shape(bool is_large)
{
    return is_large ? (struct guest_tlb_shape){GUEST_TLB_ENTRIES - 1, 0}
                    : (struct guest_tlb_shape){GUEST_TLB_SMALL_ENTRIES - 1, UINT8_MAX};
}
static inline bool guest_tlb_is_large(struct guest_tlb_shape shape)
{
    return shape.mixed_mask == 0;
}
/* Neighbouring pages never share an entry, so the tag of an access's last byte also tells that it stays in its page. */
static inline uint32_t guest_tlb_index(struct guest_tlb_shape shape, uint64_t linear)
{
    return ((uint32_t)linear >> MMU_PAGE_SHIFT & shape.index_mask) ^
           ((uint32_t)linear >> 24 & shape.mixed_mask);
}

/* First member of struct guest_mmu, so that the processor reaches it without a call. */
struct guest_tlb {
    union {
        struct {
            struct guest_tlb_entry supervisor[GUEST_TLB_ENTRIES];
            struct guest_tlb_entry user[GUEST_TLB_ENTRIES];
        };
        struct guest_tlb_entry slots[2 * GUEST_TLB_ENTRIES];
    };
    struct guest_tlb_shape shape;
};

struct guest_mmu;

#define GUEST_MMU_SIBLINGS_MAX 32u
#define GUEST_MMU_NESTED_MAX   4u /* further ones for each of them (mmu/nested_paging.h) */

enum guest_access { GUEST_READ, GUEST_WRITE, GUEST_EXECUTE };
enum guest_paging { GUEST_PAGING_SECOND_LEVEL, GUEST_PAGING_SHADOW };

/* What the processor's registers say about paging. */
struct guest_paging_registers {
    uint32_t cr0;
    uint64_t cr3;
    uint32_t cr4, efer;
};
#define GUEST_EFER_LMA (1u << 10) /* long mode is active */
#define GUEST_EFER_NXE (1u << 11)

/* What an exit costs where tables are shadowed; docs/concepts/models.md cites the sources. */
struct guest_mmu_costs {
    sim_time shadow_fault_ns; /* exit, walk of the guest's tables, a new shadow entry, entry */
    sim_time
        traced_write_ns; /* exit for a store to a page table of the guest, carried out by the hypervisor */
    sim_time switch_ns; /* exit for a load of CR3, and for INVLPG */
};
extern const struct guest_mmu_costs guest_mmu_costs_default;

struct guest_mmu_options {
    struct vm_memory *memory; /* resident; borrowed */
    struct guest_mmu *first;  /* of the VM's first processor; NULL: this is it */
    struct guest_mmu *host;   /* of the hypervisor, if this one is for nested guests */
    enum guest_paging paging;
    const struct guest_mmu_costs *costs; /* NULL: default */
    /* What the processor's pages can have: 4 MiB pages above 4 GiB, and bit 12 or 7 of a leaf for PAT. Elsewhere these bits are reserved. */
    bool pse36, pat;
    bool wide;          /* physical addresses have GUEST_ADDRESS_BITS */
    bool has_large_tlb; /* Later siblings ignore it, and get the shape of the first. */
    /* Bytes in which decoded instructions may lie have been changed by somebody else than the processor. */
    void (*code_changed)(void *context, struct gpa gpa, uint32_t bytes);
    void *context;
};

/* Paging is off: linear addresses are physical ones. */
struct guest_mmu *guest_mmu_new(const struct guest_mmu_options *options);
/* Siblings go in reverse order. */
void guest_mmu_free(struct guest_mmu *mmu);
struct guest_tlb *guest_mmu_tlb(struct guest_mmu *mmu);

/* ---- what instructions do ----------------------------------------------------------------------------------------------------------- */

/* Takes over changed control registers and drops what the processor would drop: with CR3 all but global pages, with PG, WP, PSE, PGE, PAE and NXE
 * everything. False, and nothing has changed: reserved bits in the PAE pointer table, or what shadow tables do not have (#GP). Adds what the exit costs. */
SIM_CHECKED bool guest_mmu_set_registers(struct guest_mmu *mmu,
                                         const struct guest_paging_registers *registers,
                                         sim_time *host_ns);
void guest_tlb_flush(struct guest_mmu *mmu, bool keep_global);
/* INVLPG. */
void guest_mmu_invalidate(struct guest_mmu *mmu, uint64_t linear, sim_time *host_ns);

enum guest_mmu_answer {
    GUEST_MMU_READY, /* the TLB has it now: `host` is the byte */
    GUEST_MMU_ONCE, /* `host` is good for this one access, within the page; the next one comes here again */
    GUEST_MMU_DEVICE, /* no RAM lies at `gpa` */
    GUEST_MMU_FAULT,  /* #PF with `error_code`; CR2 is the address asked for */
    /* Nested tables refuse `gpa` with `error_code`. With `table`, it is an entry of the nested guest's tables. */
    GUEST_MMU_NESTED_FAULT,
};
struct guest_mmu_result {
    uint8_t *host;
    struct gpa gpa;
    uint32_t error_code;
    uint32_t references; /* table entries that the walk read, of both levels */
    sim_time host_ns;    /* time that the guest lost to exits: dirty logging, shadow paging */
    bool code;  /* write: decoded instructions lie in this page; the processor sees to its own */
    bool table; /* write: a traced page table: call guest_mmu_table_written after the store */
};
/* Translates one canonical address as the processor does: sets accessed and dirty flags in both levels, logs, fills the TLB. */
enum guest_mmu_answer guest_mmu_access(struct guest_mmu *mmu, uint64_t linear,
                                       enum guest_access access, bool user,
                                       struct guest_mmu_result *out);
void guest_mmu_table_written(struct guest_mmu *mmu, struct gpa gpa, uint32_t bytes);
/* Makes the next store to each linear page that the caller `wants` come by guest_mmu_access. That
 * costs the guest nothing. */
void guest_mmu_intercept_stores(struct guest_mmu *mmu, bool (*wants)(void *context, uint64_t page),
                                void *context);

/* ---- decoded instructions ------------------------------------------------------------------------------------------------------------- */

/* Instructions were decoded from this page: from now on every store to it is told of (T2). */
void guest_mmu_watch_code(struct guest_mmu *mmu, uint32_t frame);
/* None are left. */
void guest_mmu_forget_code(struct guest_mmu *mmu, uint32_t frame);
/* After a store with `code`: the other processors that have decoded from that page hear of it. */
void guest_mmu_code_written(struct guest_mmu *mmu, struct gpa gpa, uint32_t bytes);

/* ---- devices, loaders, the hypervisor --------------------------------------------------------------------------------------------------- */

/* Before the processor runs again after anything else could have happened: drops translations that a harvest or snapshot made wrong (T3). */
void guest_mmu_begin(struct guest_mmu *mmu);
/* All these bytes are RAM. Of 0 bytes: yes. */
bool guest_mmu_is_ram(const struct guest_mmu *mmu, struct gpa gpa, uint64_t bytes);
/* DMA. Bytes beyond RAM are not there: false, and nothing was moved. A write is logged and dirties pages like a store. */
SIM_CHECKED bool guest_mmu_dma_read(struct guest_mmu *mmu, struct gpa from, void *to,
                                    uint64_t bytes);
SIM_CHECKED bool guest_mmu_dma_write(struct guest_mmu *mmu, struct gpa to, const void *from,
                                     uint64_t bytes);
/* How much memory there is, holes and ROM included. */
uint64_t guest_mmu_ram_bytes(const struct guest_mmu *mmu);
/* Whole pages as handles: a disk's block becomes a page of the guest, and the other way round. */
struct page_pool *guest_mmu_pages(const struct guest_mmu *mmu); /* what handles belong to */
struct page guest_mmu_dma_take(struct guest_mmu *mmu,
                               uint32_t frame); /* a reference of the caller's */
void guest_mmu_dma_put(struct guest_mmu *mmu, uint32_t frame,
                       struct page page); /* takes over the reference */
/* Pages [first, last] are read-only memory from now on: stores are ignored. A ROM's shadow below 1 MiB. */
void guest_mmu_set_rom(struct guest_mmu *mmu, uint32_t first, uint32_t last);
/* There is no RAM in pages [first, last], whatever the VM has: a device answers. */
void guest_mmu_set_hole(struct guest_mmu *mmu, uint32_t first, uint32_t last);

/* ---- looking on --------------------------------------------------------------------------------------------------------------------------- */

/* One memory reference of a translation. */
struct guest_walk_step {
    enum guest_walk_table {
        GUEST_WALK_PDPT, /* the guest's; that of PAE is kept in the processor since CR3 was loaded, so no reference */
        GUEST_WALK_PD,     /* the guest's */
        GUEST_WALK_PT,     /* the guest's */
        GUEST_WALK_SECOND, /* EPT or NPT; `level` says which */
        GUEST_WALK_SHADOW, /* shadow directory or table; `level` 2 or 1 */
        GUEST_WALK_PML4,   /* the guest's */
    } table;
    uint8_t level;
    /* Of a guest entry; of a second-level one the address that is being translated. */
    struct gpa gpa;
    struct spa spa; /* of the entry itself */
    uint32_t index; /* of the entry in its table */
    enum guest_walk_reader {
        GUEST_WALK_PROCESSOR,  /* a memory reference */
        GUEST_WALK_KEPT,       /* the processor has it since CR3 was loaded */
        GUEST_WALK_HYPERVISOR, /* to fill a shadow table */
    } reader;
    uint64_t before, after;
};
#define GUEST_WALK_STEPS_MAX 24u
struct guest_walk {
    struct guest_walk_step steps[GUEST_WALK_STEPS_MAX];
    uint32_t count;
    uint32_t
        references; /* under four-level EPT, 14 for a guest with two levels and 24 for one with four */
    /* The processor leaves the guest at the last reference, for the hypervisor to log a page or to fill a shadow table, and then tries again;
     * `exit_reason` is the EPT violation's qualification, or the error code of the nested or shadow page fault. */
    bool exits;
    uint64_t exit_reason;
    /* What comes of it in the end. */
    enum guest_mmu_answer answer;
    uint32_t error_code;
    struct gpa gpa;
    struct spa spa;
    uint64_t page_bytes; /* of the guest's page */
    bool in_tlb;
};
/* What the hardware would do for this access with an empty TLB; changes nothing. */
void guest_mmu_walk(const struct guest_mmu *mmu, uint64_t linear, enum guest_access access,
                    bool user, struct guest_walk *out);

/* Shows one TLB miss in GUEST_MMU_SHOWN of each sibling, as it is about to be seen to; NULL ends it. Changes nothing. */
#define GUEST_MMU_SHOWN 4096u
typedef void guest_mmu_observer(void *context, uint64_t linear, enum guest_access access, bool user,
                                const struct guest_walk *walk);
void guest_mmu_observe(struct guest_mmu *mmu, guest_mmu_observer *observer, void *context);
/* guest_mmu_walk for a guest without a processor, whose addresses are physical ones. */
void guest_mmu_walk_physical(struct vm_memory *memory, struct gpa gpa, enum guest_access access,
                             struct guest_walk *out);
/* Another MMU with the same registers, over memory that holds the same: what translations would be like on another host. */
struct guest_mmu *guest_mmu_copy(const struct guest_mmu *mmu, struct vm_memory *memory,
                                 enum guest_paging paging);
void guest_mmu_get_registers(const struct guest_mmu *mmu, struct guest_paging_registers *out);

struct guest_mmu_statistics {
    uint64_t misses[3]; /* by enum guest_access */
    uint64_t references, faults;
    uint64_t shadow_faults, traced_writes, switches;
    uint64_t flushes;
};
void guest_mmu_statistics(const struct guest_mmu *mmu, struct guest_mmu_statistics *out);
/* Asserts T2 for all entries, and that what they and the shadow tables lead to is where it should be. */
void guest_mmu_check(const struct guest_mmu *mmu);

#endif
