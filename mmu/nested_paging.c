#include "mmu/nested_paging.h"

#include "mmu/guest_tables.h"

#define LEVELS_MAX 4u
/* The low bits that an entry of PAE's pointer table reserves. */
#define POINTER_RESERVED 0x1e6u
/* The low bits that AMD reserves in an entry of the fourth level. */
#define TOP_RESERVED (ENTRY_LARGE | ENTRY_GLOBAL)

/* A walk through tables of any format, one entry at a time. */
struct descent {
    const struct guest_mmu *mode; /* Its registers give the format. */
    uint64_t address;
    uint32_t level;    /* Of the next table, or 0 once the page is found. */
    uint64_t next;     /* The address of that table, or the translated address. */
    uint32_t error;    /* Why it has failed, without the bits that describe the access. */
    uint32_t size;     /* TLB_LARGE, TLB_HUGE or 0 */
    uint64_t all, any; /* The entries so far, combined by AND and by OR. */
    uint32_t count;
    struct {
        uint64_t frame, entry;
        uint32_t index;
    } way[LEVELS_MAX];
};

struct guest_mmu *nested_mmu_new(struct guest_mmu *host)
{
    return guest_mmu_new(&(struct guest_mmu_options){.memory = host->memory,
                                                     .first = host,
                                                     .host = host,
                                                     .pse36 = host->pse36,
                                                     .pat = host->pat,
                                                     .wide = host->wide});
}

bool nested_mmu_enter(struct guest_mmu *mmu, const struct guest_paging_registers *registers,
                      uint64_t tables)
{
    SIM_ASSERT(mmu->host != NULL);
    mmu->has_nested_tables = tables != NESTED_TABLES_NONE;
    mmu->nested_tables = tables;
    return guest_load_registers(mmu, registers);
}

static SIM_INLINE void begin(struct descent *descent, const struct guest_mmu *mode, uint64_t root,
                             uint64_t address)
{
    const bool has_four = mode->format == GUEST_FORMAT_FOUR_LEVEL;
    const bool is_pae = mode->format == GUEST_FORMAT_PAE;
    descent->mode = mode;
    descent->address = address;
    descent->level = has_four ? 4 : is_pae ? 3 : 2;
    descent->next = root & (has_four ? ENTRY_ADDRESS : is_pae ? 0xffffffe0u : 0xfffff000u);
    descent->error = descent->size = descent->count = 0;
    descent->all = UINT64_MAX;
    descent->any = 0;
}

/* Returns the lowest bit of the address that selects an entry of the next table. */
static SIM_INLINE uint32_t index_shift(const struct descent *descent)
{
    const uint32_t bits = descent->mode->format == GUEST_FORMAT_TWO_LEVEL ? 10 : 9;
    return MMU_PAGE_SHIFT + (bits * (descent->level - 1));
}

static SIM_INLINE uint64_t entry_address(const struct descent *descent)
{
    const uint32_t bytes = descent->mode->format == GUEST_FORMAT_TWO_LEVEL ? 4 : 8;
    return descent->next + ((descent->address >> index_shift(descent)) * bytes & PAGE_MASK);
}

/* Reads the entry of the next table, which lies in `frame` of the VM. Returns false if that ends the walk in a fault. */
static SIM_INLINE bool step(struct guest_mmu *mmu, struct descent *descent, uint64_t frame)
{
    const struct guest_mmu *mode = descent->mode;
    const bool is_wide = mode->format != GUEST_FORMAT_TWO_LEVEL;
    const uint32_t index = (uint32_t)(entry_address(descent) & PAGE_MASK) >> (is_wide ? 3 : 2);
    const uint32_t shift = index_shift(descent), level = descent->level--;
    const uint64_t entry = guest_entry(guest_table(mmu, frame), index, is_wide);

    const bool is_pointer = level == 3 && mode->format == GUEST_FORMAT_PAE;
    const bool is_large = (level == 2 || level == 3) && (entry & mode->large_bit) != 0;
    const uint64_t reserved = level == 1   ? mode->reserved.small
                              : level == 4 ? mode->reserved.table | TOP_RESERVED
                              : is_pointer
                                  ? mode->reserved.table | ENTRY_NO_EXECUTE | POINTER_RESERVED
                              : !is_large  ? mode->reserved.table | mode->large_bit
                              : level == 2 ? mode->reserved.large
                                           : mode->reserved.huge;
    if ((entry & (ENTRY_PRESENT | reserved)) != ENTRY_PRESENT) {
        descent->error = (entry & ENTRY_PRESENT) != 0 ? ERROR_PRESENT | ERROR_RESERVED : 0;
        return false;
    }

    /* An entry of the pointer table has neither rights nor flags. */
    descent->next = entry & ENTRY_ADDRESS;
    if (!is_pointer) {
        descent->all &= entry;
        descent->any |= entry;
        descent->way[descent->count].frame = frame;
        descent->way[descent->count].index = index;
        descent->way[descent->count++].entry = entry;
    }

    if (is_large || level == 1) {
        const uint64_t within = (UINT64_C(1) << shift) - 1;
        if (is_large && !is_wide) {
            descent->next = guest_large_frame(entry, 0, false) << MMU_PAGE_SHIFT;
        }
        descent->next = (descent->next & ~within) | (descent->address & within);
        descent->size = !is_large ? 0 : level == 2 ? TLB_LARGE : TLB_HUGE;
        descent->level = 0;
    }
    return true;
}

static uint64_t leaf_entry(const struct descent *descent)
{
    return descent->way[descent->count - 1].entry;
}

/* Checks the rights of the page that was found, and sets its accessed and dirty flags. Returns false if the access is refused. */
static SIM_INLINE bool finish(struct guest_mmu *mmu, struct descent *descent,
                              enum guest_access access, bool user, sim_time *host_ns)
{
    const bool writes = access == GUEST_WRITE;
    if (!guest_allows(descent->mode, (uint32_t)descent->all, writes, user) ||
        guest_smap_forbids(descent->mode, descent->all, access, user) ||
        (access == GUEST_EXECUTE &&
         guest_forbids_fetch(descent->mode, descent->all, descent->any, user))) {
        descent->error = ERROR_PRESENT;
        return false;
    }
    if ((descent->all & ENTRY_ACCESSED) != 0 &&
        (!writes || (leaf_entry(descent) & ENTRY_DIRTY) != 0)) {
        return true;
    }

    for (uint32_t i = 0; i < descent->count; i++) {
        const uint32_t flags =
            ENTRY_ACCESSED | (writes && i + 1 == descent->count ? ENTRY_DIRTY : 0);
        if ((descent->way[i].entry & flags) != flags) {
            descent->way[i].entry |= flags;
            guest_mark(mmu, descent->way[i].frame, descent->way[i].index,
                       descent->mode->format != GUEST_FORMAT_TWO_LEVEL, flags, host_ns);
        }
    }
    return true;
}

/* Translates a physical address of the nested guest (E3). Returns false after describing a nested page fault in `out`. */
static bool walk_nested_tables(struct guest_mmu *mmu, uint64_t address, enum guest_access access,
                               struct descent *nested, struct guest_mmu_result *out)
{
    bool is_mapped = mmu->host->format == GUEST_FORMAT_FOUR_LEVEL || address <= UINT32_MAX;
    begin(nested, mmu->host, mmu->nested_tables, address);
    while (is_mapped && nested->level > 0) {
        out->references++;
        is_mapped = step(mmu, nested, nested->next >> MMU_PAGE_SHIFT);
    }
    if (is_mapped && finish(mmu, nested, access, true, &out->host_ns)) {
        return true;
    }

    out->gpa.v = address;
    out->error_code = nested->error | guest_error(mmu->host, access, true);
    return false;
}

/* Translates with the nested guest's own tables. With GUEST_MMU_READY, `leaf` has a frame of that guest. */
static enum guest_mmu_answer walk_guest_tables(struct guest_mmu *mmu, uint64_t linear,
                                               enum guest_access access, bool user,
                                               struct guest_leaf *leaf,
                                               struct guest_mmu_result *out)
{
    struct descent guest, nested;
    bool is_mapped = true;
    begin(&guest, mmu, mmu->registers.cr3, linear);
    while (is_mapped && guest.level > 0) {
        if (!walk_nested_tables(mmu, entry_address(&guest), GUEST_WRITE, &nested, out)) {
            out->table = true;
            return GUEST_MMU_NESTED_FAULT;
        }
        out->references++;
        is_mapped = step(mmu, &guest, nested.next >> MMU_PAGE_SHIFT);
    }
    if (!is_mapped || !finish(mmu, &guest, access, user, &out->host_ns)) {
        out->error_code = guest.error | guest_error(mmu, access, user);
        return GUEST_MMU_FAULT;
    }

    leaf->frame = guest.next >> MMU_PAGE_SHIFT;
    leaf->rights = (uint32_t)guest.all & (ENTRY_WRITE | ENTRY_USER);
    leaf->dirty = (leaf_entry(&guest) & ENTRY_DIRTY) != 0;
    leaf->state = guest.size |
                  (guest_forbids_fetch(mmu, guest.all, guest.any, user) ? TLB_NO_EXECUTE : 0) |
                  ((leaf_entry(&guest) & mmu->global_bit) != 0 ? TLB_GLOBAL : 0);
    return GUEST_MMU_READY;
}

enum guest_mmu_answer nested_mmu_walk(struct guest_mmu *mmu, uint64_t linear,
                                      enum guest_access access, bool user, struct guest_leaf *leaf,
                                      struct guest_mmu_result *out)
{
    SIM_ASSERT(mmu->host->format != GUEST_FORMAT_OFF);
    if (mmu->format == GUEST_FORMAT_OFF) {
        *leaf = guest_leaf_physical((uint32_t)linear);
    } else {
        const enum guest_mmu_answer answer =
            walk_guest_tables(mmu, linear, access, user, leaf, out);
        if (answer != GUEST_MMU_READY) {
            return answer;
        }
    }

    struct descent nested;
    const uint64_t address = leaf->frame << MMU_PAGE_SHIFT | (linear & PAGE_MASK);
    if (!walk_nested_tables(mmu, address, access, &nested, out)) {
        return GUEST_MMU_NESTED_FAULT;
    }

    /* A store has to come here again unless the nested leaf is writable and dirty, too. */
    leaf->frame = nested.next >> MMU_PAGE_SHIFT;
    leaf->dirty &= (nested.all & ENTRY_WRITE) != 0 && (leaf_entry(&nested) & ENTRY_DIRTY) != 0;
    leaf->state |= (nested.any & ENTRY_NO_EXECUTE) != 0 ? TLB_NO_EXECUTE : 0;
    return GUEST_MMU_READY;
}
