#include "mmu/vm_memory.h"

#include "mmu/last_handle.h"
#include "mmu/missing_pages.h"

#include <stdlib.h>

#define WORD_BITS    64u
#define RANGE_WORDS  (MMU_LARGE_PAGES / WORD_BITS)
#define POSTED_MAX   256u
#define POSTED_AHEAD 12u /* so many stores before one is made, its place is prefetched */

/* Stores that are yet to be made. They are not part of vm_memory, for reading makes them, too. */
struct posted_stores {
    struct second_level *tables;
    const struct vm_memory_debtor *debtor; /* NULL: nothing is owed */
    uint32_t count;
    struct {
        uint64_t index;
        struct page page;
    } stores[POSTED_MAX];
};

struct vm_memory {
    struct host_memory *host;
    struct dirty_log *log;
    uint64_t page_count;
    uint64_t stores;
    struct posted_stores *posted; /* NULL until the first */
    uint32_t *regions;            /* by 2 MiB range: number of the host's region behind it */
    uint32_t range_count;
    int64_t unbacked; /* frames of its regions that the host does not pay for */
    bool watched, resident;
    vm_memory_listener *listener;
    void *listener_context;
    vm_memory_observer *observer;
    void *observer_context;
    const uint16_t *observer_notes;
    vm_memory_pager *pager; /* NULL unless pages are missing */
    void *pager_context;
    struct second_level tables;
};

/* ---- life --------------------------------------------------------------------------------------------------------------- */

static struct spa range_spa(const struct vm_memory *memory, uint64_t range)
{
    return (struct spa){(uint64_t)memory->regions[range] << MMU_LARGE_SHIFT};
}

static struct gpa page_gpa(uint64_t index)
{
    return (struct gpa){index << MMU_PAGE_SHIFT};
}

static struct spa page_spa(const struct vm_memory *memory, uint64_t index)
{
    SIM_ASSERT(index < memory->page_count);
    uint64_t offset = index % MMU_LARGE_PAGES << MMU_PAGE_SHIFT;
    return (struct spa){range_spa(memory, index / MMU_LARGE_PAGES).v | offset};
}

static void make_posted(const struct vm_memory *memory)
{
    struct posted_stores *posted = memory->posted;
    bool powered = memory->tables.incarnation == host_memory_incarnation(memory->host);
    for (uint32_t i = 0; powered && i < posted->count; i++) {
        struct spa spa;
        if (i + POSTED_AHEAD < posted->count) {
            host_memory_prefetch(memory->host,
                                 page_spa(memory, posted->stores[i + POSTED_AHEAD].index));
        }
        enum mmu_fault fault = second_level_translate(
            posted->tables, page_gpa(posted->stores[i].index), MMU_WRITE, &spa);
        SIM_ASSERT(fault == MMU_OK);
        host_memory_put(memory->host, spa, posted->stores[i].page);
    }
    posted->count = 0;
}

void vm_memory_settle(const struct vm_memory *memory)
{
    struct posted_stores *posted = memory->posted;
    if (posted == NULL) {
        return;
    }
    if (posted->debtor != NULL) {
        posted->debtor->pay(posted->debtor->context);
        posted->debtor = NULL;
    }
    make_posted(memory);
}

/* Comes before anything that could tell whether posted and owed stores have been made. */
static inline void settle(const struct vm_memory *memory)
{
    const struct posted_stores *posted = memory->posted;
    if (SIM_UNLIKELY(posted != NULL && (posted->count > 0 || posted->debtor != NULL))) {
        vm_memory_settle(memory);
    }
}

/* Pages of a range: fewer for a last one that is short. */
static uint32_t range_pages(const struct vm_memory *memory, uint64_t range)
{
    uint64_t left = memory->page_count - range * MMU_LARGE_PAGES;
    return left < MMU_LARGE_PAGES ? (uint32_t)left : MMU_LARGE_PAGES;
}

/* Gives back the regions of the first `ranges` ranges. */
static void give_regions(struct vm_memory *memory, uint32_t ranges)
{
    for (uint32_t range = 0; range < ranges; range++) {
        host_memory_give_region(memory->host, range_spa(memory, range));
    }
}

/* Takes a region for each range and maps it; how many it managed. */
static uint32_t take_regions(struct vm_memory *memory)
{
    for (uint32_t range = 0; range < memory->range_count; range++) {
        struct spa region;
        if (!(memory->resident
                  ? host_memory_take_resident(memory->host, &memory->tables.epoch, &region)
                  : host_memory_take_region(memory->host, &region))) {
            return range;
        }
        struct gpa gpa = page_gpa((uint64_t)range * MMU_LARGE_PAGES);
        memory->regions[range] = (uint32_t)(region.v >> MMU_LARGE_SHIFT);
        if (!second_level_map_large(&memory->tables, gpa, region)) {
            host_memory_give_region(memory->host, region);
            return range;
        }
    }
    return memory->range_count;
}

struct vm_memory *vm_memory_new(const struct vm_memory_options *options)
{
    SIM_ASSERT(options->page_count > 0);
    uint64_t ranges = (options->page_count + MMU_LARGE_PAGES - 1) / MMU_LARGE_PAGES;
    uint64_t grain = host_memory_grain(options->host);
    uint64_t backed = options->backed_pages > 0 ? options->backed_pages
                                                : (options->page_count + grain - 1) / grain * grain;
    if (backed * MMU_PAGE_BYTES > host_memory_free_bytes(options->host)) {
        return NULL;
    }
    SIM_ASSERT(ranges <= UINT32_MAX);
    struct vm_memory *memory = calloc(1, sizeof *memory);
    SIM_ASSERT(memory != NULL);
    memory->host = options->host;
    memory->resident = options->resident;
    memory->page_count = options->page_count;
    memory->range_count = (uint32_t)ranges;
    memory->regions = calloc(ranges, sizeof *memory->regions);
    SIM_ASSERT(memory->regions != NULL);
    memory->unbacked = (int64_t)(ranges * MMU_LARGE_PAGES - backed);
    host_memory_add_unbacked(memory->host, memory->unbacked);
    if (!second_level_init(&memory->tables, options->host, options->format)) {
        goto no_root;
    }
    uint32_t taken = take_regions(memory);
    if (taken < memory->range_count) {
        give_regions(memory, taken);
        goto no_regions;
    }
    const struct dirty_log_costs *costs = options->costs;
    memory->log = dirty_log_new(&memory->tables, options->page_count, options->mechanism,
                                costs != NULL ? costs : &dirty_log_costs_default);
    return memory;
no_regions:
    second_level_close(&memory->tables);
no_root:
    host_memory_add_unbacked(memory->host, -memory->unbacked);
    free(memory->regions);
    free(memory);
    return NULL;
}

void vm_memory_close(struct vm_memory *memory)
{
    dirty_log_free(memory->log);
    /* After a loss of power the regions are no longer ours to give. */
    if (memory->tables.incarnation == host_memory_incarnation(memory->host)) {
        give_regions(memory, memory->range_count);
        host_memory_add_unbacked(memory->host, -memory->unbacked);
    }
    second_level_close(&memory->tables);
    free(memory->regions);
    free(memory->posted);
    free(memory);
}

bool vm_memory_set_backed(struct vm_memory *memory, uint64_t pages)
{
    SIM_ASSERT(pages <= memory->page_count);
    int64_t unbacked = (int64_t)((uint64_t)memory->range_count * MMU_LARGE_PAGES - pages);
    int64_t more = memory->unbacked - unbacked;
    if (more > 0 && more > host_memory_spare(memory->host)) {
        return false;
    }
    host_memory_add_unbacked(memory->host, -more);
    memory->unbacked = unbacked;
    return true;
}

uint64_t vm_memory_page_count(const struct vm_memory *memory)
{
    return memory->page_count;
}

struct page_pool *vm_memory_pages(const struct vm_memory *memory)
{
    return host_memory_pages(memory->host);
}

struct dirty_log *vm_memory_log(struct vm_memory *memory)
{
    settle(memory);
    return memory->log;
}

bool vm_memory_is_logged(const struct vm_memory *memory)
{
    return dirty_log_is_on(memory->log);
}

struct second_level *vm_memory_tables(struct vm_memory *memory)
{
    settle(memory);
    return &memory->tables;
}

uint64_t vm_memory_stores(const struct vm_memory *memory)
{
    if (memory->posted != NULL && memory->posted->debtor != NULL) {
        memory->posted->debtor->count(memory->posted->debtor->context);
    }
    return memory->stores;
}

void vm_memory_statistics(const struct vm_memory *memory, struct vm_memory_statistics *out)
{
    struct dirty_log_statistics log;
    dirty_log_statistics(memory->log, &log);
    *out = (struct vm_memory_statistics){
        .stores = vm_memory_stores(memory),
        .write_faults = log.write_faults,
        .splits = log.splits,
        .pml_exits = log.pml_exits,
        .unsplit = log.unsplit,
        .table_frames = memory->tables.tables,
        .large_leaves = memory->tables.large_leaves,
        .small_leaves = memory->tables.small_leaves,
    };
}

/* Whether the page's bit of truth is yet to be set. */
static bool is_first_store(const struct vm_memory *memory, uint64_t index)
{
    if (!memory->watched) {
        return false;
    }
    const uint64_t *truth =
        host_memory_truth(memory->host, range_spa(memory, index / MMU_LARGE_PAGES));
    uint64_t slot = index % MMU_LARGE_PAGES;
    SIM_ASSERT(truth != NULL);
    return (truth[slot / WORD_BITS] >> slot % WORD_BITS & 1) == 0;
}

static __attribute__((noinline)) void tell_observer(const struct vm_memory *memory, uint64_t index)
{
    memory->observer(memory->observer_context, index, is_first_store(memory, index));
}

/* ---- missing pages ---- */

void vm_memory_set_pager(struct vm_memory *memory, vm_memory_pager *pager, void *context)
{
    SIM_ASSERT(!dirty_log_is_on(memory->log)); /* missing_pages.h X3 */
    memory->pager = pager;
    memory->pager_context = context;
}

bool vm_memory_has_pager(const struct vm_memory *memory)
{
    return memory->pager != NULL;
}

static bool is_missing(const struct vm_memory *memory, uint64_t index)
{
    bool large;
    return SIM_UNLIKELY(memory->pager != NULL) &&
           second_level_leaf(&memory->tables, page_gpa(index), &large) == NULL;
}

/* Translates an access of the guest. If the page is missing, it waits for the pager and tries again. */
static inline enum mmu_fault translate(struct vm_memory *memory, uint64_t index,
                                       enum mmu_access access, struct spa *out)
{
    enum mmu_fault fault = second_level_translate(&memory->tables, page_gpa(index), access, out);
    if (SIM_UNLIKELY(fault == MMU_NOT_PRESENT)) {
        SIM_ASSERT(memory->pager != NULL);
        memory->pager(memory->pager_context, index);
        fault = second_level_translate(&memory->tables, page_gpa(index), access, out);
    }
    return fault;
}

/* ---- the guest ---------------------------------------------------------------------------------------------------------- */

/* Somebody else than the processor has changed pages of a processor's memory. */
static void tell_listener(const struct vm_memory *memory, uint64_t first, uint64_t count)
{
    if (SIM_UNLIKELY(memory->listener != NULL)) {
        memory->listener(memory->listener_context, first, count);
    }
}

/* The way of each store to its frame: flags in the second level, the log, the observer. */
static inline struct spa store_to(struct vm_memory *memory, uint64_t index, sim_time *guest_ns)
{
    SIM_ASSERT(index < memory->page_count);
    struct gpa gpa = page_gpa(index);
    struct spa spa;
    if (!dirty_log_store(memory->log, gpa, &spa, guest_ns)) {
        enum mmu_fault fault = translate(memory, index, MMU_WRITE, &spa);
        if (SIM_UNLIKELY(fault != MMU_OK)) {
            SIM_ASSERT(fault == MMU_PROTECTED);
            dirty_log_fault(memory->log, gpa, guest_ns);
            fault = second_level_translate(&memory->tables, gpa, MMU_WRITE, &spa);
            SIM_ASSERT(fault == MMU_OK);
        }
        if (memory->tables.set_dirty) {
            dirty_log_note(memory->log, gpa, guest_ns);
        }
    }
    if (SIM_UNLIKELY(memory->observer != NULL)) {
        tell_observer(memory, index);
    }
    memory->stores++;
    return spa;
}

sim_time vm_memory_store(struct vm_memory *memory, uint64_t index, struct page page)
{
    settle(memory);
    sim_time guest_ns = 0;
    host_memory_put(memory->host, store_to(memory, index, &guest_ns), page);
    tell_listener(memory, index, 1);
    return guest_ns;
}

bool vm_memory_can_post(const struct vm_memory *memory)
{
    return !memory->watched && !memory->resident && memory->observer == NULL &&
           memory->pager == NULL && !dirty_log_is_on(memory->log);
}

static struct posted_stores *posted_of(struct vm_memory *memory)
{
    if (SIM_UNLIKELY(memory->posted == NULL)) {
        memory->posted = calloc(1, sizeof *memory->posted);
        SIM_ASSERT(memory->posted != NULL);
        memory->posted->tables = &memory->tables;
    }
    return memory->posted;
}

void vm_memory_repay(struct vm_memory *memory, uint64_t index, struct page pattern)
{
    SIM_ASSERT(index < memory->page_count);
    SIM_ASSERT(page_is_pattern(pattern));
    struct posted_stores *posted = posted_of(memory);
    posted->stores[posted->count].index = index;
    posted->stores[posted->count].page = pattern;
    if (++posted->count == POSTED_MAX) {
        make_posted(memory);
    }
}

void vm_memory_post(struct vm_memory *memory, uint64_t index, struct page pattern)
{
    memory->stores++;
    vm_memory_repay(memory, index, pattern);
}

void vm_memory_owe(struct vm_memory *memory, const struct vm_memory_debtor *debtor, uint64_t stores)
{
    posted_of(memory)->debtor = debtor;
    memory->stores += stores;
}

struct page vm_memory_load(struct vm_memory *memory, uint64_t index)
{
    settle(memory);
    SIM_ASSERT(index < memory->page_count);
    struct spa spa;
    enum mmu_fault fault = translate(memory, index, MMU_READ, &spa);
    SIM_ASSERT(fault == MMU_OK);
    return host_memory_get(memory->host, spa);
}

const uint8_t *vm_memory_read_address(struct vm_memory *memory, uint64_t index)
{
    SIM_ASSERT(index < memory->page_count);
    struct spa spa;
    enum mmu_fault fault = translate(memory, index, MMU_READ, &spa);
    SIM_ASSERT(fault == MMU_OK);
    return host_memory_read_address(memory->host, spa);
}

uint8_t *vm_memory_write_address(struct vm_memory *memory, uint64_t index, sim_time *guest_ns)
{
    return host_memory_write_address(memory->host, store_to(memory, index, guest_ns));
}

uint32_t vm_memory_epoch(const struct vm_memory *memory)
{
    return memory->tables.epoch;
}

void vm_memory_listen(struct vm_memory *memory, vm_memory_listener *listener, void *context)
{
    SIM_ASSERT(memory->resident);
    memory->listener = listener;
    memory->listener_context = context;
}

/* ---- the hypervisor ------------------------------------------------------------------------------------------------------- */

struct spa vm_memory_frame(const struct vm_memory *memory, uint64_t index)
{
    settle(memory);
    return page_spa(memory, index);
}

bool vm_memory_is_protected(const struct vm_memory *memory, uint64_t index)
{
    bool large;
    SIM_ASSERT(index < memory->page_count);
    const uint64_t *leaf = second_level_leaf(&memory->tables, page_gpa(index), &large);
    return leaf == NULL || !second_level_leaf_writable(&memory->tables, *leaf);
}

struct page vm_memory_last_handle(const struct vm_memory *memory, uint64_t index)
{
    SIM_ASSERT(memory->resident);
    return host_memory_last_handle(memory->host, page_spa(memory, index));
}

struct page vm_memory_peek(const struct vm_memory *memory, uint64_t index)
{
    settle(memory);
    return host_memory_get(memory->host, page_spa(memory, index));
}

void vm_memory_peek_bytes(const struct vm_memory *memory, struct gpa at, uint32_t length, void *out)
{
    settle(memory);
    if (is_missing(memory, at.v >> MMU_PAGE_SHIFT)) {
        memory->pager(memory->pager_context, at.v >> MMU_PAGE_SHIFT);
    }
    const struct spa frame = page_spa(memory, at.v >> MMU_PAGE_SHIFT);
    host_memory_copy_out(memory->host, (struct spa){frame.v + (at.v % MMU_PAGE_BYTES)}, length,
                         out);
}

void vm_memory_prefetch(const struct vm_memory *memory, uint64_t index)
{
    dirty_log_prefetch(memory->log, index);
    const uint64_t *leaf = second_level_cached_leaf(&memory->tables, page_gpa(index));
    if (leaf != NULL) {
        __builtin_prefetch(leaf, 1);
    }
    host_memory_prefetch(memory->host, page_spa(memory, index));
    if (SIM_UNLIKELY(memory->observer_notes != NULL)) {
        __builtin_prefetch(&memory->observer_notes[index], 1);
    }
}

static __attribute__((noinline, cold)) void put_and_tell(struct vm_memory *memory, uint64_t index,
                                                         struct spa spa, struct page page)
{
    host_memory_put(memory->host, spa, page);
    tell_listener(memory, index, 1);
}

void vm_memory_put(struct vm_memory *memory, uint64_t index, struct page page)
{
    settle(memory);
    struct spa spa = page_spa(memory, index);
    if (SIM_UNLIKELY(memory->listener != NULL)) {
        put_and_tell(memory, index, spa, page);
        return;
    }
    host_memory_put(memory->host, spa, page);
}

bool vm_memory_word_is_plain(const struct vm_memory *memory, uint64_t word)
{
    return !memory->resident && word < memory->page_count / WORD_BITS;
}

uint32_t vm_memory_peek_word(const struct vm_memory *memory, uint64_t word, uint64_t bits,
                             struct page *out)
{
    settle(memory);
    return host_memory_get_word(memory->host, page_spa(memory, word * WORD_BITS), bits, out);
}

void vm_memory_put_word(struct vm_memory *memory, uint64_t word, uint64_t bits,
                        const struct page *pages)
{
    settle(memory);
    host_memory_put_word(memory->host, page_spa(memory, word * WORD_BITS), bits, pages);
}

void vm_memory_fill(struct vm_memory *memory, uint64_t first, uint64_t count,
                    enum page_class page_class, uint64_t base)
{
    settle(memory);
    SIM_ASSERT(first <= memory->page_count);
    SIM_ASSERT(count <= memory->page_count - first);
    uint64_t end = first + count;
    uint32_t frames;
    for (uint64_t index = first; index < end; index += frames) {
        uint64_t left = MMU_LARGE_PAGES - index % MMU_LARGE_PAGES;
        frames = (uint32_t)(end - index < left ? end - index : left);
        host_memory_fill(memory->host, page_spa(memory, index), frames, page_class,
                         base + (index - first));
    }
    tell_listener(memory, first, count);
}

void vm_memory_clear(struct vm_memory *memory, uint64_t first, uint64_t count)
{
    settle(memory);
    while (count > 0) {
        uint64_t left = MMU_LARGE_PAGES - first % MMU_LARGE_PAGES;
        uint32_t frames = (uint32_t)(count < left ? count : left);
        host_memory_clear(memory->host, page_spa(memory, first), frames);
        first += frames;
        count -= frames;
    }
}

/* ---- the hardware's own witness --------------------------------------------------------------------------------------------- */

/* A frame whose truth is forgotten must come by host_memory_write_address again. */
static void void_addresses(struct vm_memory *memory)
{
    memory->tables.epoch += memory->resident;
}

void vm_memory_watch(struct vm_memory *memory, bool watched)
{
    settle(memory);
    void_addresses(memory);
    for (uint32_t range = 0; range < memory->range_count; range++) {
        host_memory_watch(memory->host, range_spa(memory, range), watched);
    }
    memory->watched = watched;
}

void vm_memory_observe(struct vm_memory *memory, vm_memory_observer *observer, void *context)
{
    settle(memory);
    memory->observer = observer;
    memory->observer_context = context;
}

void vm_memory_observe_into(struct vm_memory *memory, const uint16_t *notes)
{
    memory->observer_notes = notes;
}

uint64_t vm_memory_witness(struct vm_memory *memory, const uint64_t *reported, uint64_t *first_out)
{
    SIM_ASSERT(memory->watched);
    uint64_t unreported = 0;
    void_addresses(memory);
    for (uint32_t range = 0; range < memory->range_count; range++) {
        uint64_t *truth = host_memory_truth(memory->host, range_spa(memory, range));
        SIM_ASSERT(truth != NULL);
        uint32_t words = (range_pages(memory, range) + WORD_BITS - 1) / WORD_BITS;
        for (uint32_t i = 0; i < words; i++) {
            uint64_t word = (uint64_t)range * RANGE_WORDS + i;
            if (truth[i] == 0) {
                continue;
            }
            uint64_t missing = truth[i] & ~reported[word];
            truth[i] = 0;
            if (missing != 0 && unreported == 0) {
                *first_out = word * WORD_BITS + (uint64_t)__builtin_ctzll(missing);
            }
            unreported += (uint64_t)__builtin_popcountll(missing);
        }
    }
    return unreported;
}

uint64_t vm_memory_compare(const struct vm_memory *a, const struct vm_memory *b,
                           uint64_t *first_out)
{
    settle(a);
    settle(b);
    SIM_ASSERT(a->page_count == b->page_count);
    uint64_t different = 0;
    for (uint32_t range = 0; range < a->range_count; range++) {
        if (host_memory_region_equal(a->host, range_spa(a, range), b->host, range_spa(b, range))) {
            continue;
        }
        for (uint32_t slot = 0; slot < range_pages(a, range); slot++) {
            uint64_t index = (uint64_t)range * MMU_LARGE_PAGES + slot;
            if (is_missing(a, index) ||
                host_memory_frame_equal(a->host, page_spa(a, index), b->host, page_spa(b, index))) {
                continue;
            }
            if (different == 0) {
                *first_out = index;
            }
            different++;
        }
    }
    return different;
}

/* ---- check ------------------------------------------------------------------------------------------------------------------ */

void vm_memory_check(const struct vm_memory *memory)
{
    second_level_check(&memory->tables);
    dirty_log_check(memory->log);
    if (memory->pager != NULL) {
        return; /* The leaves are compared with the regions once all are present. */
    }
    uint64_t small_ranges = 0;
    for (uint32_t range = 0; range < memory->range_count; range++) {
        bool large;
        struct gpa gpa = page_gpa((uint64_t)range * MMU_LARGE_PAGES);
        const uint64_t *leaf = second_level_leaf(&memory->tables, gpa, &large);
        SIM_ASSERT(leaf != NULL);
        for (uint32_t i = 0; i < (large ? 1 : MMU_LARGE_PAGES); i++) {
            uint64_t frame = range_spa(memory, range).v + (uint64_t)i * MMU_PAGE_BYTES;
            SIM_ASSERT((leaf[i] & SECOND_LEVEL_ADDRESS) == frame);
            SIM_ASSERT(dirty_log_is_on(memory->log) ||
                       second_level_leaf_writable(&memory->tables, leaf[i]));
        }
        small_ranges += !large;
        bool watched = host_memory_truth(memory->host, range_spa(memory, range)) != NULL;
        SIM_ASSERT(watched == memory->watched);
    }
    SIM_ASSERT(memory->tables.small_leaves == small_ranges * MMU_LARGE_PAGES);
    SIM_ASSERT(memory->tables.large_leaves == memory->range_count - small_ranges);
}
