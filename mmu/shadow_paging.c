#include "mmu/shadow_paging.h"

#include <stdlib.h>

#define ENTRIES        512u
#define BUCKETS        256u
#define TABLES_MIN     64u
#define WRITES_MAX     3u /* stores to a table that nothing is looked up in: S4 */
#define NONE           UINT32_MAX
#define PHYSICAL       0xfffff000u /* in place of a directory's page: paging is off */
#define SHADOW_ADDRESS UINT64_C(0x000ffffffffff000)

/* What the hypervisor remembers of an entry. */
struct shadow_known {
    uint32_t to; /* of a table: guest-physical page; of a directory: number of the table below */
    uint32_t serial; /* of that table when the entry was made */
    uint8_t rights;  /* the guest's */
    uint8_t state;   /* TLB_GLOBAL, TLB_LARGE */
    bool dirty;      /* the guest's leaf */
};

/* A table that the processor reads. */
struct shadow_table {
    struct spa frame;
    uint64_t *entries;
    uint32_t guest;    /* page of the guest's table; of a direct one the first page that it maps */
    uint32_t quadrant; /* which part of the guest's table */
    uint32_t serial;   /* one more each time this place is used for another table */
    uint32_t epoch;    /* of the memory, when log and entries last agreed */
    uint32_t next;     /* in its bucket, or among the free ones */
    uint8_t level;     /* 2: directory; 1: table; 0: free */
    bool
        direct; /* maps consecutive pages: of a large one, or with paging off. It belongs to one directory entry */
    uint8_t writes; /* to the guest's table since something was last looked up here */
    struct shadow_known known[ENTRIES];
};

struct shadow_paging {
    uint32_t root[4]; /* directories of the present CR3, each for 1 GiB; NONE: there is none yet */
    uint32_t buckets[BUCKETS];
    uint32_t free; /* chain of places without a table */
    uint32_t count, limit;
    struct shadow_table **tables;
};

/* ---- tables ------------------------------------------------------------------------------------------------------------------------- */

static uint32_t bucket_of(uint32_t guest)
{
    return guest % BUCKETS;
}

static void forget_roots(struct shadow_paging *shadow)
{
    for (uint32_t i = 0; i < 4; i++) {
        shadow->root[i] = NONE;
    }
}

struct shadow_paging *shadow_paging_new(struct guest_mmu *mmu)
{
    struct shadow_paging *shadow = calloc(1, sizeof *shadow);
    SIM_ASSERT(shadow != NULL);
    /* KVM's rule is a fiftieth of the guest's pages. */
    shadow->limit = (uint32_t)(mmu->frame_count / 50) + TABLES_MIN;
    shadow->tables = calloc(shadow->limit, sizeof(struct shadow_table *));
    SIM_ASSERT(shadow->tables != NULL);
    shadow->free = NONE;
    for (uint32_t i = 0; i < BUCKETS; i++) {
        shadow->buckets[i] = NONE;
    }
    forget_roots(shadow);
    return shadow;
}

/* Whether the host still has the frames of these tables: not after a loss of power. */
static bool frames_are_ours(const struct guest_mmu *mmu)
{
    return mmu->second_level->incarnation == host_memory_incarnation(mmu->second_level->memory);
}

void shadow_paging_free(struct guest_mmu *mmu)
{
    struct shadow_paging *shadow = mmu->shadow;
    for (uint32_t i = 0; i < shadow->count; i++) {
        if (shadow->tables[i]->level != 0 && frames_are_ours(mmu)) {
            host_memory_give_frame(mmu->second_level->memory, shadow->tables[i]->frame);
        }
        free(shadow->tables[i]);
    }
    free(shadow->tables);
    free(shadow);
    mmu->shadow = NULL;
}

static bool is_shadowed(const struct shadow_paging *shadow, uint32_t guest)
{
    uint32_t i = shadow->buckets[bucket_of(guest)];
    while (i != NONE && shadow->tables[i]->guest != guest) {
        i = shadow->tables[i]->next;
    }
    return i != NONE;
}

/* Whether a table's page is one that the guest could write to. */
static bool is_traced(const struct guest_mmu *mmu, const struct shadow_table *table)
{
    return !table->direct && guest_is_ram(mmu, table->guest);
}

static void drop(struct guest_mmu *mmu, uint32_t number);

/* The entry of a directory goes; a direct table below it, which is nobody else's, goes too. */
static void clear_entry(struct guest_mmu *mmu, struct shadow_table *table, uint32_t slot)
{
    const struct shadow_known *known = &table->known[slot];
    if (table->level == 2 && table->entries[slot] != 0) {
        const struct shadow_table *below = mmu->shadow->tables[known->to];
        if (below->direct && below->serial == known->serial) {
            drop(mmu, known->to);
        }
    }
    table->entries[slot] = 0;
}

static void drop(struct guest_mmu *mmu, uint32_t number)
{
    struct shadow_paging *shadow = mmu->shadow;
    struct shadow_table *table = shadow->tables[number];
    SIM_ASSERT(table->level != 0);
    for (uint32_t i = 0; i < 4; i++) {
        shadow->root[i] = shadow->root[i] == number ? NONE : shadow->root[i];
    }
    for (uint32_t slot = 0; slot < ENTRIES && table->level == 2; slot++) {
        clear_entry(mmu, table, slot);
    }
    if (!table->direct) {
        uint32_t *link = &shadow->buckets[bucket_of(table->guest)];
        while (*link != number) {
            link = &shadow->tables[*link]->next;
        }
        *link = table->next;
        if (is_traced(mmu, table) && !is_shadowed(shadow, table->guest)) {
            guest_frame_release(mmu, table->guest, GUEST_CLAIM_TABLE);
        }
    }
    host_memory_give_frame(mmu->second_level->memory, table->frame);
    table->level = 0;
    table->serial++; /* what pointed to it points to nothing now (S3) */
    table->next = shadow->free;
    shadow->free = number;
}

static void drop_all(struct guest_mmu *mmu)
{
    for (uint32_t i = 0; i < mmu->shadow->count; i++) {
        if (mmu->shadow->tables[i]->level != 0) {
            drop(mmu, i);
        }
    }
    forget_roots(mmu->shadow);
}

/* A place for one more table; NONE when the guest has its share. */
static uint32_t take_place(struct shadow_paging *shadow)
{
    uint32_t number = shadow->free;
    if (number != NONE) {
        shadow->free = shadow->tables[number]->next;
        return number;
    }
    if (shadow->count == shadow->limit) {
        return NONE;
    }
    struct shadow_table *table = calloc(1, sizeof *table);
    SIM_ASSERT(table != NULL);
    shadow->tables[shadow->count] = table;
    return shadow->count++;
}

/* A new, empty table; NONE: there is no room (S5). */
static uint32_t make(struct guest_mmu *mmu, uint8_t level, bool direct, uint32_t guest,
                     uint32_t quadrant)
{
    struct shadow_paging *shadow = mmu->shadow;
    struct host_memory *memory = mmu->second_level->memory;
    uint32_t number = take_place(shadow);
    if (number == NONE) {
        return NONE;
    }
    struct shadow_table *table = shadow->tables[number];
    if (!host_memory_take_frame(memory, &table->frame)) {
        table->next = shadow->free;
        shadow->free = number;
        return NONE;
    }
    table->entries = host_memory_frame(memory, table->frame);
    table->level = level;
    table->direct = direct;
    table->guest = guest;
    table->quadrant = quadrant;
    table->epoch = mmu->epoch;
    table->writes = 0;
    if (!direct) {
        table->next = shadow->buckets[bucket_of(guest)];
        shadow->buckets[bucket_of(guest)] = number;
    }
    if (is_traced(mmu, table)) {
        guest_frame_claim(mmu, guest, GUEST_CLAIM_TABLE);
    }
    return number;
}

static uint32_t find(const struct shadow_paging *shadow, uint8_t level, uint32_t guest,
                     uint32_t quadrant)
{
    uint32_t i = shadow->buckets[bucket_of(guest)];
    while (i != NONE && (shadow->tables[i]->guest != guest || shadow->tables[i]->level != level ||
                         shadow->tables[i]->quadrant != quadrant)) {
        i = shadow->tables[i]->next;
    }
    return i;
}

static uint32_t find_or_make(struct guest_mmu *mmu, uint8_t level, uint32_t guest,
                             uint32_t quadrant)
{
    uint32_t found = find(mmu->shadow, level, guest, quadrant);
    return found != NONE ? found : make(mmu, level, false, guest, quadrant);
}

/* ---- entries ------------------------------------------------------------------------------------------------------------------------ */

/* What an entry of a directory is now: nothing, if the table below was given up (S3). */
static uint64_t directory_entry(const struct shadow_paging *shadow,
                                const struct shadow_table *directory, uint32_t slot)
{
    const struct shadow_known *known = &directory->known[slot];
    uint64_t entry = directory->entries[slot];
    return entry != 0 && shadow->tables[known->to]->serial == known->serial ? entry : 0;
}

/* What an entry of a table is now (S3). */
static uint64_t table_entry(const struct guest_mmu *mmu, const struct shadow_table *table,
                            uint32_t slot)
{
    uint64_t entry = table->entries[slot];
    if (entry == 0) {
        return 0;
    }
    if (table->epoch != mmu->epoch) {
        entry &= ~(uint64_t)ENTRY_DIRTY;
        if (vm_memory_is_protected(mmu->memory, table->known[slot].to)) {
            entry &= ~(uint64_t)ENTRY_WRITE;
        }
    }
    if ((mmu->frames[table->known[slot].to] & FRAME_TABLE) != 0) {
        entry &= ~(uint64_t)ENTRY_WRITE;
    }
    return entry;
}

/* Makes all entries of a table what they are now. */
static void make_good(const struct guest_mmu *mmu, struct shadow_table *table)
{
    for (uint32_t slot = 0; slot < ENTRIES; slot++) {
        table->entries[slot] = table_entry(mmu, table, slot);
    }
    table->epoch = mmu->epoch;
}

static uint32_t directory_slot(uint32_t linear)
{
    return linear >> MMU_LARGE_SHIFT & (ENTRIES - 1);
}

static uint32_t table_slot(uint32_t linear)
{
    return linear >> MMU_PAGE_SHIFT & (ENTRIES - 1);
}

void shadow_paging_find(const struct guest_mmu *mmu, uint32_t linear, struct shadow_found *out)
{
    const struct shadow_paging *shadow = mmu->shadow;
    uint32_t root = shadow->root[linear >> 30];
    *out = (struct shadow_found){0};
    if (root == NONE) {
        return;
    }
    const struct shadow_table *directory = shadow->tables[root];
    uint32_t slot = directory_slot(linear);
    out->index[0] = slot;
    out->at[0] = (struct spa){directory->frame.v + slot * sizeof(uint64_t)};
    out->entries[0] = directory_entry(shadow, directory, slot);
    out->count = 1;
    if (out->entries[0] != 0) {
        const struct shadow_table *table = shadow->tables[directory->known[slot].to];
        slot = table_slot(linear);
        out->index[1] = slot;
        out->at[1] = (struct spa){table->frame.v + slot * sizeof(uint64_t)};
        out->entries[1] = table_entry(mmu, table, slot);
        out->count = 2;
    }
}

/* ---- the hypervisor's side of a fault ----------------------------------------------------------------------------------------------- */

/* Which of the guest's tables, and which part of it, is behind the directory of a GiB. */
static uint32_t directory_behind(const struct guest_mmu *mmu, uint32_t gib, uint32_t *quadrant)
{
    *quadrant = mmu->format == GUEST_FORMAT_PAE ? 0 : gib;
    switch (mmu->format) {
    case GUEST_FORMAT_TWO_LEVEL:
        return (uint32_t)mmu->registers.cr3 >> MMU_PAGE_SHIFT;
    case GUEST_FORMAT_PAE:
        return (uint32_t)(mmu->pdpte[gib] >> MMU_PAGE_SHIFT);
    case GUEST_FORMAT_FOUR_LEVEL: /* guest_mmu_set_registers refuses it */
    case GUEST_FORMAT_OFF:
        break;
    }
    return PHYSICAL;
}

/* The directory of an address; NONE: no room. */
static uint32_t root_for(struct guest_mmu *mmu, uint32_t linear)
{
    uint32_t *root = &mmu->shadow->root[linear >> 30];
    if (*root == NONE) {
        uint32_t quadrant;
        uint32_t guest = directory_behind(mmu, linear >> 30, &quadrant);
        *root = find_or_make(mmu, 2, guest, quadrant);
    }
    return *root;
}

/* The table below a directory entry that is not there yet. */
static uint32_t table_for(struct guest_mmu *mmu, uint32_t linear, const struct guest_leaf *leaf)
{
    if (leaf->count < 2) {
        return make(mmu, 1, true, (uint32_t)leaf->frame - table_slot(linear), 0);
    }
    uint32_t quadrant = mmu->format == GUEST_FORMAT_PAE ? 0 : linear >> MMU_LARGE_SHIFT & 1;
    return find_or_make(mmu, 1, (uint32_t)leaf->tables[1], quadrant);
}

/* The table that an address needs, below its directory; NULL: no room. */
static struct shadow_table *reach_table(struct guest_mmu *mmu, uint32_t linear,
                                        const struct guest_leaf *leaf)
{
    struct shadow_paging *shadow = mmu->shadow;
    uint32_t root = root_for(mmu, linear);
    if (root == NONE) {
        return NULL;
    }
    struct shadow_table *directory = shadow->tables[root];
    uint32_t slot = directory_slot(linear);
    if (directory_entry(shadow, directory, slot) == 0) {
        uint32_t below = table_for(mmu, linear, leaf);
        if (below == NONE) {
            return NULL;
        }
        uint32_t rights = leaf->count < 2 ? ENTRY_WRITE | ENTRY_USER : leaf->way;
        directory->known[slot] = (struct shadow_known){
            .to = below, .serial = shadow->tables[below]->serial, .rights = (uint8_t)rights};
        directory->entries[slot] =
            shadow->tables[below]->frame.v | ENTRY_PRESENT | rights | ENTRY_ACCESSED;
        directory->writes = 0;
    }
    return shadow->tables[directory->known[slot].to];
}

/* Shadows a translation of a page of RAM (S1, S2). */
static void install(struct guest_mmu *mmu, uint32_t linear, bool write,
                    const struct guest_leaf *leaf)
{
    struct shadow_table *table = reach_table(mmu, linear, leaf);
    if (table == NULL) {
        drop_all(mmu);
        table = reach_table(mmu, linear, leaf);
        if (table == NULL) {
            return;
        }
    }
    if (table->epoch != mmu->epoch) {
        make_good(mmu, table);
    }
    uint32_t slot = table_slot(linear);
    uint32_t frame = (uint32_t)leaf->frame;
    bool writable = (leaf->own & ENTRY_WRITE) != 0 && leaf->dirty &&
                    (mmu->frames[frame] & (FRAME_TABLE | FRAME_ROM)) == 0 &&
                    (write || !vm_memory_is_protected(mmu->memory, frame));
    table->known[slot] = (struct shadow_known){.to = frame,
                                               .rights = (uint8_t)leaf->own,
                                               .state = (uint8_t)leaf->state,
                                               .dirty = leaf->dirty};
    table->entries[slot] = vm_memory_frame(mmu->memory, frame).v | ENTRY_PRESENT | ENTRY_ACCESSED |
                           (leaf->own & ENTRY_USER) | (writable ? ENTRY_WRITE : 0) |
                           (writable && write ? ENTRY_DIRTY : 0);
    table->writes = 0;
}

static bool walk_guest(struct guest_mmu *mmu, uint32_t linear, enum guest_access access, bool user,
                       struct guest_leaf *leaf, struct guest_mmu_result *out)
{
    switch (mmu->format) {
    case GUEST_FORMAT_TWO_LEVEL:
        return guest_tables_walk(mmu, false, linear, access, user, leaf, out);
    case GUEST_FORMAT_PAE:
        return guest_tables_walk(mmu, true, linear, access, user, leaf, out);
    case GUEST_FORMAT_FOUR_LEVEL: /* guest_mmu_set_registers refuses it */
    case GUEST_FORMAT_OFF:
        break;
    }
    *leaf = guest_leaf_physical(linear);
    return true;
}

/* An exit: the guest's tables are read, and either its own fault is handed on, or the shadow follows them. `present`: there was an entry, which did
 * not allow the access. */
static bool take_fault(struct guest_mmu *mmu, uint32_t linear, enum guest_access access, bool user,
                       bool present, struct guest_leaf *leaf, struct guest_mmu_result *out)
{
    bool write = access == GUEST_WRITE;
    bool found = walk_guest(mmu, linear, access, user, leaf, out);
    if (found && !guest_is_ram(mmu, leaf->frame)) {
        return true; /* the exit is that of the device */
    }
    if (found && write && present && (mmu->frames[leaf->frame] & FRAME_TABLE) != 0) {
        mmu->statistics.traced_writes++;
        out->host_ns += mmu->costs.traced_write_ns;
        return true;
    }
    mmu->statistics.shadow_faults++;
    out->host_ns += mmu->costs.shadow_fault_ns;
    if (!found) {
        mmu->statistics.faults++;
        return false;
    }
    install(mmu, linear, write, leaf);
    return true;
}

/* ---- the processor's side ----------------------------------------------------------------------------------------------------------- */

bool shadow_paging_access(struct guest_mmu *mmu, uint32_t linear, enum guest_access access,
                          bool user, struct guest_leaf *leaf, struct guest_mmu_result *out)
{
    const struct shadow_paging *shadow = mmu->shadow;
    uint32_t root = shadow->root[linear >> 30];
    uint64_t above = 0, entry = 0;
    struct shadow_table *table = NULL;
    uint32_t slot = table_slot(linear);
    if (root != NONE) {
        const struct shadow_table *directory = shadow->tables[root];
        above = directory_entry(shadow, directory, directory_slot(linear));
        out->references = 1;
        if (above != 0) {
            table = shadow->tables[directory->known[directory_slot(linear)].to];
            if (table->epoch != mmu->epoch) {
                make_good(mmu, table);
            }
            entry = table_entry(mmu, table, slot);
            out->references = 2;
        }
    }
    mmu->statistics.references += out->references;
    bool write = access == GUEST_WRITE;
    if (entry == 0) {
        return take_fault(mmu, linear, access, user, false, leaf, out);
    }
    /* The processor runs with WP on, whatever the guest believes. */
    const struct shadow_known *known = &table->known[slot];
    uint64_t needed = (user ? ENTRY_USER : 0) | (write ? ENTRY_WRITE : 0);
    if ((above & entry & needed) != needed) {
        /* A page that only the log has protected: the log counts the exit, and charges for it. */
        bool logged = write && known->dirty && (known->rights & above & needed) == needed &&
                      (mmu->frames[known->to] & (FRAME_TABLE | FRAME_ROM)) == 0;
        if (!logged) {
            return take_fault(mmu, linear, access, user, true, leaf, out);
        }
        entry |= ENTRY_WRITE;
    }
    table->entries[slot] = entry | ENTRY_ACCESSED | (write ? ENTRY_DIRTY : 0);
    *leaf = (struct guest_leaf){.frame = known->to,
                                .rights = (uint32_t)above & known->rights,
                                .state = known->state,
                                .dirty = known->dirty};
    return true;
}

void shadow_paging_switch(struct guest_mmu *mmu, bool all, sim_time *host_ns)
{
    mmu->statistics.switches++;
    *host_ns += mmu->costs.switch_ns;
    if (all) {
        drop_all(mmu);
    }
    for (uint32_t gib = 0; gib < 4; gib++) {
        uint32_t quadrant;
        uint32_t guest = directory_behind(mmu, gib, &quadrant);
        mmu->shadow->root[gib] = find(mmu->shadow, 2, guest, quadrant);
    }
}

/* ---- traced tables ------------------------------------------------------------------------------------------------------------------ */

/* Entries of a shadow table that were made from entry `index` of the guest's: first and number; 0: none of this table. */
static uint32_t slots_of(const struct guest_mmu *mmu, const struct shadow_table *table,
                         uint32_t index, uint32_t *first)
{
    uint32_t each = mmu->format == GUEST_FORMAT_TWO_LEVEL && table->level == 2 ? 2 : 1;
    *first = index * each % ENTRIES;
    return index * each / ENTRIES == table->quadrant ? each : 0;
}

void shadow_paging_written(struct guest_mmu *mmu, struct gpa gpa, uint32_t bytes)
{
    struct shadow_paging *shadow = mmu->shadow;
    uint32_t guest = (uint32_t)(gpa.v >> MMU_PAGE_SHIFT);
    uint32_t width = mmu->format == GUEST_FORMAT_PAE ? 8 : 4;
    uint32_t offset = (uint32_t)gpa.v & PAGE_MASK;
    SIM_ASSERT(bytes > 0 && offset + bytes <= MMU_PAGE_BYTES);
    uint32_t next;
    for (uint32_t number = shadow->buckets[bucket_of(guest)]; number != NONE; number = next) {
        struct shadow_table *table = shadow->tables[number];
        next = table->next;
        if (table->guest != guest) {
            continue;
        }
        if (++table->writes > WRITES_MAX) {
            drop(mmu, number);
            continue;
        }
        for (uint32_t i = offset / width; i <= (offset + bytes - 1) / width; i++) {
            uint32_t first;
            for (uint32_t count = slots_of(mmu, table, i, &first); count > 0; count--) {
                clear_entry(mmu, table, first + count - 1);
            }
        }
    }
}

/* ---- check -------------------------------------------------------------------------------------------------------------------------- */

void shadow_paging_check(const struct guest_mmu *mmu)
{
    const struct shadow_paging *shadow = mmu->shadow;
    for (uint32_t i = 0; i < shadow->count; i++) {
        const struct shadow_table *table = shadow->tables[i];
        for (uint32_t slot = 0; slot < ENTRIES && table->level == 1; slot++) {
            uint64_t entry = table_entry(mmu, table, slot);
            const struct shadow_known *known = &table->known[slot];
            if (entry == 0) {
                continue;
            }
            SIM_ASSERT((entry & SHADOW_ADDRESS) == vm_memory_frame(mmu->memory, known->to).v);
            SIM_ASSERT((entry & ENTRY_WRITE) == 0 ||
                       (known->dirty && (known->rights & ENTRY_WRITE) != 0));
        }
        SIM_ASSERT(table->level == 0 || !is_traced(mmu, table) ||
                   (mmu->frames[table->guest] & FRAME_TABLE) != 0);
    }
}
