/* The plain side of paging: the same translation as mmu/guest_tables.h, one reference after the other, without caches and without changing anything.
 * Written apart from it on purpose: guest_mmu_access compares both now and then. */
#include "mmu/guest_tlb.h"
#include "mmu/shadow_paging.h"

/* Bits of an EPT violation's qualification (SDM Vol. 3, "Exit Qualification for EPT Violations"). */
#define EPT_READ          (1u << 0)
#define EPT_WRITE         (1u << 1)
#define EPT_FETCH         (1u << 2)
#define EPT_ALLOWED_SHIFT 3
#define EPT_LINEAR_VALID  (1u << 7)
#define EPT_FINAL         (1u << 8)
/* Bits of a nested page fault's error code beside those of a page fault (APM Vol. 2, "Nested versus Guest Page Faults, Fault Ordering"). */
#define NPF_FINAL (UINT64_C(1) << 32)
#define NPF_TABLE (UINT64_C(1) << 33)

struct walker {
    const struct guest_mmu *mmu;             /* NULL: a model guest, which has no processor */
    const struct second_level *second_level; /* NULL: the processor knows none */
    struct guest_walk *out;
    enum guest_access access;
    bool user;
};

/* ---- reading and noting --------------------------------------------------------------------------------------------------------------- */

bool guest_read_physical(const struct guest_mmu *mmu, struct gpa gpa, void *out, uint32_t length)
{
    if (!guest_is_ram(mmu, gpa.v >> MMU_PAGE_SHIFT)) {
        return false;
    }
    vm_memory_peek_bytes(mmu->memory, gpa, length, out);
    return true;
}

static uint64_t read_entry(const struct guest_mmu *mmu, uint64_t gpa, uint32_t width)
{
    uint64_t value = 0;
    return guest_read_physical(mmu, (struct gpa){gpa}, &value, width)
               ? value
               : UINT64_MAX >> (64 - 8 * width);
}

static void add(struct walker *walker, const struct guest_walk_step *step)
{
    struct guest_walk *out = walker->out;
    SIM_ASSERT(out->count < GUEST_WALK_STEPS_MAX);
    out->steps[out->count++] = *step;
    out->references += step->reader == GUEST_WALK_PROCESSOR;
}

/* The second level refused: what the processor says of it. */
static void note_exit(struct walker *walker, uint64_t entry, bool write, bool final)
{
    bool npt = walker->second_level->format == SECOND_LEVEL_NPT;
    bool fetch = final && walker->access == GUEST_EXECUTE;
    uint64_t reason;
    if (npt) {
        reason = ERROR_USER | (write ? ERROR_WRITE : 0) | (final ? NPF_FINAL : NPF_TABLE) |
                 ((entry & SECOND_LEVEL_READ) != 0 ? ERROR_PRESENT : 0);
    } else {
        reason = (write   ? EPT_WRITE
                  : fetch ? EPT_FETCH
                          : EPT_READ) |
                 EPT_LINEAR_VALID | (final ? EPT_FINAL : 0) |
                 (entry & SECOND_LEVEL_RIGHTS) << EPT_ALLOWED_SHIFT;
    }
    walker->out->exits = true;
    walker->out->exit_reason = reason;
}

/* The references that translate a guest-physical address. Nothing is noted after an exit, nor under shadow tables. */
static void note_second_level(struct walker *walker, uint64_t gpa, bool write, bool final)
{
    if (walker->second_level == NULL || walker->out->exits) {
        return;
    }
    struct second_level_step steps[4];
    enum mmu_access access = write ? MMU_WRITE : MMU_READ;
    uint32_t count = second_level_walk(walker->second_level, (struct gpa){gpa}, access, steps);
    for (uint32_t i = 0; i < count; i++) {
        add(walker,
            &(struct guest_walk_step){.table = GUEST_WALK_SECOND,
                                      .level = steps[i].level,
                                      .gpa = {gpa},
                                      .spa = steps[i].entry_at,
                                      .index = (uint32_t)(steps[i].entry_at.v & PAGE_MASK) / 8,
                                      .before = steps[i].before,
                                      .after = steps[i].after});
    }
    uint64_t leaf = steps[count - 1].before;
    if ((leaf & SECOND_LEVEL_READ) == 0 || (write && (leaf & SECOND_LEVEL_WRITE) == 0)) {
        note_exit(walker, leaf, write, final);
    }
}

/* An entry of the guest's, with the references that lead to it. A mark that it gets makes a store of the read. */
static void note_entry(struct walker *walker, uint32_t level, uint64_t gpa, uint64_t before,
                       uint64_t after)
{
    static const enum guest_walk_table tables[] = {GUEST_WALK_PT, GUEST_WALK_PD, GUEST_WALK_PDPT,
                                                   GUEST_WALK_PML4};
    const struct guest_mmu *mmu = walker->mmu;
    uint32_t width = mmu->format == GUEST_FORMAT_TWO_LEVEL ? 4 : 8;
    bool ram = guest_is_ram(mmu, gpa >> MMU_PAGE_SHIFT);
    if (ram) {
        note_second_level(walker, gpa, before != after, false);
    }
    if (walker->out->exits && walker->second_level != NULL) {
        return;
    }
    add(walker,
        &(struct guest_walk_step){
            .table = tables[level - 1],
            .level = (uint8_t)level,
            .gpa = {gpa},
            .spa = {ram ? vm_memory_frame(mmu->memory, gpa >> MMU_PAGE_SHIFT).v + (gpa & PAGE_MASK)
                        : 0},
            .index = (uint32_t)(gpa & PAGE_MASK) / width,
            .reader = mmu->shadow == NULL ? GUEST_WALK_PROCESSOR : GUEST_WALK_HYPERVISOR,
            .before = before,
            .after = after});
}

/* ---- the guest's tables ------------------------------------------------------------------------------------------------------------------ */

static bool refuse(struct walker *walker, uint32_t error)
{
    walker->out->error_code = error | (walker->access == GUEST_WRITE ? ERROR_WRITE : 0) |
                              (walker->user ? ERROR_USER : 0) |
                              (walker->access == GUEST_EXECUTE ? walker->mmu->fetch_error : 0);
    return false;
}

/* The entries that lead to a page, from the top. */
struct way {
    uint32_t count;
    uint64_t at[4], entries[4];
};

/* Whether the rights of all entries allow the access. */
static bool judge_rights(struct walker *walker, const struct way *way)
{
    bool checks_write = walker->access == GUEST_WRITE &&
                        (walker->user || (walker->mmu->registers.cr0 & CR0_WP) != 0);
    bool meets_smep = walker->access == GUEST_EXECUTE && !walker->user &&
                      (walker->mmu->registers.cr4 & CR4_SMEP) != 0;
    for (uint32_t i = 0; i < way->count; i++) {
        uint64_t entry = way->entries[i];
        meets_smep &= (entry & ENTRY_USER) != 0;
        if ((walker->user && (entry & ENTRY_USER) == 0) ||
            (checks_write && (entry & ENTRY_WRITE) == 0) ||
            (walker->access == GUEST_EXECUTE && (entry & ENTRY_NO_EXECUTE) != 0)) {
            return refuse(walker, ERROR_PRESENT);
        }
    }
    return !meets_smep || refuse(walker, ERROR_PRESENT);
}

/* Reads from the table of level `top` down to the leaf. False: an entry ends the walk. */
static bool descend(struct walker *walker, uint64_t linear, uint32_t top, uint64_t table,
                    struct way *way)
{
    const struct guest_mmu *mmu = walker->mmu;
    bool narrow = mmu->format == GUEST_FORMAT_TWO_LEVEL;
    uint32_t width = narrow ? 4 : 8, bits = narrow ? 10 : 9;
    for (uint32_t level = top;; level--) {
        uint32_t shift = MMU_PAGE_SHIFT + bits * (level - 1);
        uint64_t at = (table & ENTRY_ADDRESS) + (linear >> shift & ((1u << bits) - 1)) * width;
        uint64_t entry = read_entry(mmu, at, width), page_bytes = UINT64_C(1) << shift;
        bool large = (level == 2 || level == 3) && (entry & mmu->large_bit) != 0;
        uint64_t reserved = level == 1 ? mmu->reserved.small
                            : large    ? (level == 2 ? mmu->reserved.large : mmu->reserved.huge)
                                       : mmu->reserved.table | (level > 2 ? ENTRY_LARGE : 0);
        way->at[way->count] = at;
        way->entries[way->count++] = table = entry;
        if (large || level == 1) {
            uint64_t high = large && narrow ? (entry >> 13 & 0xff) << 32 : 0;
            walker->out->page_bytes = page_bytes;
            walker->out->gpa.v =
                high | (entry & ENTRY_ADDRESS & ~(page_bytes - 1)) | (linear & (page_bytes - 1));
        }
        if ((entry & ENTRY_PRESENT) == 0 || (entry & reserved) != 0) {
            return refuse(walker,
                          (entry & ENTRY_PRESENT) != 0 ? ERROR_PRESENT | ERROR_RESERVED : 0);
        }
        if (large || level == 1) {
            return true;
        }
    }
}

static bool walk_tables(struct walker *walker, uint64_t cr3, uint64_t linear)
{
    const struct guest_mmu *mmu = walker->mmu;
    uint32_t top = mmu->format == GUEST_FORMAT_FOUR_LEVEL ? 4 : 2;
    uint64_t table = top == 4 ? cr3 : (uint32_t)cr3;
    if (mmu->format == GUEST_FORMAT_PAE) {
        uint32_t index = linear >> 30 & 3;
        uint64_t at = (table & ~31u) + index * 8;
        table = mmu->pdpte[index];
        add(walker, &(struct guest_walk_step){.table = GUEST_WALK_PDPT,
                                              .level = 3,
                                              .gpa = {at},
                                              .index = index,
                                              .reader = GUEST_WALK_KEPT,
                                              .before = table,
                                              .after = table});
        if ((table & ENTRY_PRESENT) == 0) {
            return refuse(walker, 0);
        }
    }
    struct way way = {0};
    bool allowed = descend(walker, linear, top, table, &way) && judge_rights(walker, &way);
    for (uint32_t i = 0; i < way.count; i++) {
        bool dirties = i + 1 == way.count && walker->access == GUEST_WRITE;
        uint32_t marks = allowed ? ENTRY_ACCESSED | (dirties ? ENTRY_DIRTY : 0) : 0;
        note_entry(walker, top - i, way.at[i], way.entries[i], way.entries[i] | marks);
    }
    return allowed;
}

/* ---- shadow tables ------------------------------------------------------------------------------------------------------------------------ */

/* What the processor reads; false: it leaves the guest. */
static bool note_shadow(struct walker *walker, uint32_t linear)
{
    bool write = walker->access == GUEST_WRITE;
    uint64_t needed = ENTRY_PRESENT | (walker->user ? ENTRY_USER : 0) | (write ? ENTRY_WRITE : 0);
    uint64_t allowed = needed;
    struct shadow_found found;
    shadow_paging_find(walker->mmu, linear, &found);
    for (uint32_t i = 0; i < found.count; i++) {
        allowed &= found.entries[i];
        bool marked = i == 1 && allowed == needed;
        add(walker, &(struct guest_walk_step){
                        .table = GUEST_WALK_SHADOW,
                        .level = (uint8_t)(2 - i),
                        .gpa = {linear},
                        .spa = found.at[i],
                        .index = found.index[i],
                        .before = found.entries[i],
                        .after = found.entries[i] |
                                 (marked ? ENTRY_ACCESSED | (write ? ENTRY_DIRTY : 0) : 0)});
    }
    bool reached = found.count == 2 && allowed == needed;
    if (!reached) {
        walker->out->exits = true;
        walker->out->exit_reason =
            (write ? ERROR_WRITE : 0) | (walker->user ? ERROR_USER : 0) |
            (found.count == 2 && (found.entries[1] & ENTRY_PRESENT) != 0 ? ERROR_PRESENT : 0);
    }
    return reached;
}

/* ---- the whole ---------------------------------------------------------------------------------------------------------------------------- */

void guest_mmu_walk(const struct guest_mmu *mmu, uint64_t linear, enum guest_access access,
                    bool user, struct guest_walk *out)
{
    *out = (struct guest_walk){.page_bytes = MMU_PAGE_BYTES, .gpa = {linear}};
    struct walker walker = {.mmu = mmu,
                            .second_level = mmu->shadow == NULL ? mmu->second_level : NULL,
                            .out = out,
                            .access = access,
                            .user = user};
    out->in_tlb = guest_tlb_holds(mmu, linear, access, user);
    uint32_t hardware = 0;
    bool shadowed = mmu->shadow != NULL && note_shadow(&walker, (uint32_t)linear);
    hardware = out->count;
    out->answer = GUEST_MMU_FAULT;
    if (mmu->format != GUEST_FORMAT_OFF && !walk_tables(&walker, mmu->registers.cr3, linear)) {
        return;
    }
    if (shadowed) {
        out->count = hardware; /* the hypervisor has no part in it */
    }
    out->answer = GUEST_MMU_DEVICE;
    uint64_t frame = out->gpa.v >> MMU_PAGE_SHIFT;
    if (guest_reaches_ram(mmu, frame, access == GUEST_WRITE)) {
        uint8_t known = mmu->frames[frame];
        bool write = access == GUEST_WRITE;
        note_second_level(&walker, out->gpa.v, write && (known & FRAME_ROM) == 0, true);
        out->spa.v = vm_memory_frame(mmu->memory, frame).v + (linear & PAGE_MASK);
        out->answer = write && (known & (FRAME_ROM | FRAME_CODE | FRAME_TABLE)) != 0
                          ? GUEST_MMU_ONCE
                          : GUEST_MMU_READY;
    }
}

size_t guest_read_linear(const struct guest_mmu *mmu, struct gpa tables, uint64_t linear, void *out,
                         size_t length)
{
    size_t done = 0;
    while (done < length) {
        uint64_t at = linear + done, room = MMU_PAGE_BYTES - (at & PAGE_MASK);
        uint32_t piece = (uint32_t)(length - done < room ? length - done : room);
        if (mmu->format == GUEST_FORMAT_FOUR_LEVEL ? !guest_is_canonical(at) : at > UINT32_MAX) {
            break;
        }
        struct guest_walk walk = {.page_bytes = MMU_PAGE_BYTES, .gpa = {at}};
        struct walker walker = {.mmu = mmu, .out = &walk, .access = GUEST_READ};
        if ((mmu->format != GUEST_FORMAT_OFF && !walk_tables(&walker, tables.v, at)) ||
            !guest_read_physical(mmu, walk.gpa, (uint8_t *)out + done, piece)) {
            break;
        }
        done += piece;
    }
    return done;
}

void guest_mmu_walk_physical(struct vm_memory *memory, struct gpa gpa, enum guest_access access,
                             struct guest_walk *out)
{
    *out =
        (struct guest_walk){.page_bytes = MMU_PAGE_BYTES, .gpa = gpa, .answer = GUEST_MMU_DEVICE};
    struct walker walker = {.second_level = vm_memory_tables(memory), .out = out, .access = access};
    if (gpa.v >> MMU_PAGE_SHIFT < vm_memory_page_count(memory)) {
        note_second_level(&walker, gpa.v, access == GUEST_WRITE, true);
        out->spa.v = vm_memory_frame(memory, gpa.v >> MMU_PAGE_SHIFT).v + (gpa.v & PAGE_MASK);
        out->answer = GUEST_MMU_READY;
    }
}

/* ---- check -------------------------------------------------------------------------------------------------------------------------------- */

void guest_mmu_check(const struct guest_mmu *mmu)
{
    if (mmu->epoch != vm_memory_epoch(mmu->memory)) {
        return; /* guest_mmu_begin has to come first */
    }
    guest_tlb_check(mmu);
    if (mmu->shadow != NULL) {
        shadow_paging_check(mmu);
    }
}
