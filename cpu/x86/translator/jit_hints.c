#include "cpu/x86/translator/jit_hints.h"

#include "cpu/x86/translator/jit_block.h"
#include "cpu/x86/x86_parse.h"

#include <string.h>
#include <sys/mman.h>

#define HINTS_MAX    (1U << 23)
#define SIGHTINGS    (1U << 24)
#define PAGE_SLOTS   (1U << 18)
#define EXIT_BUCKETS (1U << 20)

/* The values of a sighting, besides the identities of forks. */
#define UNSEEN 0U
#define LOGGED UINT8_MAX

/* One jump. Its pages are indices in the log, and all bits are zero until it is written. */
union hint {
    struct {
        uint16_t from, to, offset, kind;
    };
    uint64_t bits;
};

struct logged_page {
    uint64_t linear, features;
    uint32_t digest;
    bool has_next;
    /* The start of the next page, for an instruction that crosses into it. */
    uint8_t next[X86_INSTRUCTION_BYTES];
};

/* The part that all processes share. */
struct log {
    uint32_t forks, page_count;
    uint32_t hint_count; /* At least so many hints have been written. */
    /* By the hash of a jump: UNSEEN, LOGGED, or the fork that has noted it first. A collision only
     * logs a jump sooner, or never. */
    uint8_t sightings[SIGHTINGS];
    uint16_t page_slots[PAGE_SLOTS]; /* By the hash of a page: its index, if it has been logged. */
    uint64_t hints[HINTS_MAX];
    struct logged_page pages[JIT_PAGES];
    uint8_t bytes[JIT_PAGES][MMU_PAGE_BYTES];
};

struct jit_hints {
    struct log *log;
    uint8_t identity;
    /* The cache generation for which the rest is valid. */
    uint32_t generation;
    uint32_t taken;            /* the number of hints that have been taken */
    uint16_t pages[JIT_PAGES]; /* the cache's page for each of the log's, or 0 */
    /* The first `listed_exits` of the cache, in lists by the hash of their page and target. */
    uint32_t listed_exits;
    uint32_t first_exits[EXIT_BUCKETS], next_exits[JIT_EXITS];
};

static uint32_t hash_of(uint64_t a, uint64_t b)
{
    const uint64_t odd = UINT64_C(0x9e3779b97f4a7c15);
    const uint64_t mixed = (a * odd) + b;
    return (uint32_t)(((mixed ^ (mixed >> 32)) * odd) >> 32);
}

struct jit_hints *jit_hints_new(void)
{
    const int rights = PROT_READ | PROT_WRITE, flags = MAP_ANONYMOUS | MAP_NORESERVE;
    struct jit_hints *hints = mmap(NULL, sizeof *hints, rights, flags | MAP_PRIVATE, -1, 0);
    if (hints == MAP_FAILED) {
        return NULL;
    }
    hints->log = mmap(NULL, sizeof *hints->log, rights, flags | MAP_SHARED, -1, 0);
    if (hints->log == MAP_FAILED) {
        munmap(hints, sizeof *hints);
        return NULL;
    }
    return hints;
}

/* ---- in a fork ---- */

void jit_hints_begin_fork(struct jit_hints *hints)
{
    const uint32_t number = __atomic_fetch_add(&hints->log->forks, 1, __ATOMIC_RELAXED);
    hints->identity = (uint8_t)(1 + (number % (LOGGED - 1)));
}

/* Returns a hash of a page of the cache that is the same in all processes. */
static uint32_t page_hash(const struct jit_cache *cache, uint16_t page)
{
    const struct jit_page *it = &cache->pages[page];
    return page == 0 ? 0 : hash_of(it->linear ^ it->features, cache->contents[it->content].digest);
}

/* Returns the log's index for a page of the cache, adding it if it is new. Returns 0 if the log is
 * full. */
static uint16_t log_page(struct log *log, const struct jit_cache *cache, uint16_t page)
{
    const struct jit_page *it = &cache->pages[page];
    const uint32_t digest = cache->contents[it->content].digest;
    uint16_t *slot = NULL;
    for (uint32_t probe = 0; probe < PAGE_SLOTS; probe++) {
        slot = &log->page_slots[(page_hash(cache, page) + probe) % PAGE_SLOTS];
        const uint16_t index = __atomic_load_n(slot, __ATOMIC_ACQUIRE) % JIT_PAGES;
        const struct logged_page *known = &log->pages[index];
        if (index == 0) {
            break;
        }
        if (known->digest == digest && known->linear == it->linear &&
            known->features == it->features) {
            return index;
        }
    }
    const uint32_t index = __atomic_add_fetch(&log->page_count, 1, __ATOMIC_RELAXED);
    if (index >= JIT_PAGES) {
        return 0;
    }
    log->pages[index] =
        (struct logged_page){.linear = it->linear, .features = it->features, .digest = digest};
    memcpy(log->bytes[index], cache->bytes[it->content], MMU_PAGE_BYTES);
    __atomic_store_n(slot, (uint16_t)index, __ATOMIC_RELEASE);
    return (uint16_t)index;
}

/* Writes the hint to the first free place. One step does that, so a fork that is killed leaves no
 * gap. */
static void append(struct log *log, union hint hint)
{
    for (uint32_t at = __atomic_load_n(&log->hint_count, __ATOMIC_RELAXED); at < HINTS_MAX; at++) {
        uint64_t unwritten = 0;
        if (__atomic_compare_exchange_n(&log->hints[at], &unwritten, hint.bits, false,
                                        __ATOMIC_RELEASE, __ATOMIC_RELAXED)) {
            __atomic_store_n(&log->hint_count, at + 1, __ATOMIC_RELAXED);
            return;
        }
    }
}

/* Records that this fork has seen a jump. Returns true once, when it is the second to do so (H2). */
static bool is_second_sighting(const struct jit_hints *hints, uint32_t hash)
{
    uint8_t *sighting = &hints->log->sightings[hash % SIGHTINGS];
    const uint8_t first = __atomic_load_n(sighting, __ATOMIC_RELAXED);
    if (first == LOGGED || first == hints->identity) {
        return false;
    }
    __atomic_store_n(sighting, first == UNSEEN ? hints->identity : LOGGED, __ATOMIC_RELAXED);
    return first != UNSEEN;
}

void jit_hints_note(struct jit_hints *hints, const struct jit_cache *cache, uint16_t from,
                    struct jit_key to, const uint8_t *next_page)
{
    const uint64_t pages = (uint64_t)page_hash(cache, from) << 32 | page_hash(cache, to.page);
    if (hints->identity == UNSEEN ||
        !is_second_sighting(hints, hash_of(pages, (uint64_t)to.kind << 16 | to.offset))) {
        return;
    }
    const union hint hint = {.from = from != 0 ? log_page(hints->log, cache, from) : 0,
                             .to = log_page(hints->log, cache, to.page),
                             .offset = to.offset,
                             .kind = (uint16_t)to.kind};
    if (hint.to == 0) {
        return;
    }
    struct logged_page *page = &hints->log->pages[hint.to];
    if (next_page != NULL && !page->has_next) {
        memcpy(page->next, next_page, sizeof page->next);
        page->has_next = true;
    }
    append(hints->log, hint);
}

/* ---- in the process that forks ---- */

/* Returns the cache's page for one of the log, adding it if it is new. */
static uint16_t take_page(struct jit_hints *hints, struct jit_cache *cache, uint16_t index)
{
    if (hints->pages[index] == 0) {
        const struct logged_page *page = &hints->log->pages[index];
        const uint32_t content = jit_cache_content(cache, hints->log->bytes[index]);
        hints->pages[index] = (uint16_t)jit_cache_page(
            cache, content, page->linear / MMU_PAGE_BYTES * MMU_PAGE_BYTES, page->features);
    }
    return hints->pages[index];
}

static uint32_t *exit_list(struct jit_hints *hints, uint16_t page, uint64_t target)
{
    return &hints->first_exits[hash_of(target, page) % EXIT_BUCKETS];
}

/* Enters the direct jumps that the cache has gained into the lists. */
static void list_new_exits(struct jit_hints *hints, const struct jit_cache *cache)
{
    for (; hints->listed_exits < cache->exit_count; hints->listed_exits++) {
        const struct jit_exit *exit = &cache->exits[hints->listed_exits];
        if (exit->kind <= JIT_EXIT_CAREFUL) {
            uint32_t *first = exit_list(hints, exit->page, exit->eip);
            hints->next_exits[hints->listed_exits] = *first;
            *first = hints->listed_exits;
        }
    }
}

/* Links all jumps from the page `from` that lead to `entry`, whose key is `to`. */
static void link_jumps(struct jit_hints *hints, struct jit_cache *cache, uint16_t from,
                       struct jit_key to, struct jit_entry *entry)
{
    const uint64_t target = cache->pages[to.page].linear + to.offset;
    if (to.kind != JIT_FAR && from != to.page) {
        return; /* jit_block.h L2 */
    }
    list_new_exits(hints, cache);
    for (uint32_t at = *exit_list(hints, from, target); at != 0; at = hints->next_exits[at]) {
        struct jit_exit *exit = &cache->exits[at];
        if (exit->page == from && exit->eip == target && exit->kind == to.kind &&
            !jit_block_is_linked(cache, exit) && jit_cache_has_room(cache)) {
            jit_block_link(cache, exit, entry);
        }
    }
}

static bool is_valid(union hint hint)
{
    return hint.from < JIT_PAGES && hint.to > 0 && hint.to < JIT_PAGES &&
           hint.offset < MMU_PAGE_BYTES && hint.kind <= JIT_CAREFUL;
}

static void take_hint(struct jit_hints *hints, struct jit_cache *cache, union hint hint)
{
    const struct logged_page page = hints->log->pages[hint.to];
    const struct jit_key to = {take_page(hints, cache, hint.to), hint.offset,
                               (enum jit_entry_kind)hint.kind};
    struct jit_entry *entry = jit_cache_find(cache, to);
    if (entry == NULL) {
        entry = jit_block_translate(cache, to, page.has_next ? page.next : NULL);
    }
    if (entry != NULL && hint.from != 0) {
        link_jumps(hints, cache, take_page(hints, cache, hint.from), to, entry);
    }
}

bool jit_hints_take(struct jit_hints *hints, struct jit_cache *cache)
{
    if (hints->generation != cache->generation) {
        hints->generation = cache->generation;
        hints->taken = 0;
        hints->listed_exits = 1;
        memset(hints->pages, 0, sizeof hints->pages);
        memset(hints->first_exits, 0, sizeof hints->first_exits);
    }
    for (; hints->taken < HINTS_MAX; hints->taken++) {
        const union hint hint = {
            .bits = __atomic_load_n(&hints->log->hints[hints->taken], __ATOMIC_ACQUIRE)};
        if (hint.bits == 0) {
            break;
        }
        if (!jit_cache_has_third_free(cache)) {
            return false;
        }
        if (is_valid(hint)) {
            take_hint(hints, cache, hint);
        }
    }
    return true;
}
