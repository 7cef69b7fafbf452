#include "cpu/x86/translator/jit_cache.h"

#include "sim/assert.h"
#include "sim/crc32c.h"
#include "sim/kernel/large_pages.h"

#include <string.h>
#include <sys/mman.h>

#define BLOCKS_AT        (418u << 20)
#define SMALL_CODE_BYTES (8u << 20) /* The code space with X86_TRANSLATE_SCRAMBLED. */

/* Far more than one block can take. */
#define BLOCK_BYTES_MAX (512u * JIT_BLOCK_INSTRUCTIONS)
#define BLOCK_EXITS_MAX (4u * JIT_BLOCK_INSTRUCTIONS)

#define HOT_RUNS 6u

/* Running so many cycles takes more than ten times as long as copying a byte of code. */
#define COLLAPSE_CYCLES_PER_BYTE 2U

_Static_assert(JIT_GATE_BYTES + JIT_EXITS * sizeof(struct jit_exit) < BLOCKS_AT,
               "exits end before blocks");
_Static_assert(JIT_PAGES <= UINT16_MAX && JIT_CONTENTS <= UINT16_MAX, "their indices have 16 bits");
_Static_assert(sizeof(struct jit_cache) + BLOCKS_AT + JIT_CODE_BYTES <= JIT_CACHE_BYTES, "K2");

static void *reserve(size_t bytes, int rights)
{
    return mmap(NULL, bytes, rights, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
}

struct jit_cache *jit_cache_new(void)
{
    struct jit_cache *cache = reserve(sizeof *cache, PROT_READ | PROT_WRITE);
    if (cache == MAP_FAILED) {
        return NULL;
    }
    cache->code = reserve(BLOCKS_AT + JIT_CODE_BYTES, PROT_READ | PROT_WRITE | PROT_EXEC);
    if (cache->code == MAP_FAILED) {
        munmap(cache, sizeof *cache);
        return NULL;
    }
    cache->exits = (struct jit_exit *)(void *)(cache->code + JIT_GATE_BYTES);
    /* Only speed depends on these. */
    (void)madvise(cache->code, BLOCKS_AT + JIT_CODE_BYTES, MADV_HUGEPAGE);
    (void)madvise(cache, sizeof *cache, MADV_HUGEPAGE);
    jit_cache_clear(cache);
    return cache;
}

bool jit_cache_has_room(const struct jit_cache *cache)
{
    return cache->content_count < JIT_CONTENTS && cache->page_count < JIT_PAGES &&
           cache->entry_count + 2 <= JIT_ENTRIES &&
           cache->exit_count + BLOCK_EXITS_MAX <= JIT_EXITS &&
           cache->free.end - cache->free.at >= BLOCK_BYTES_MAX;
}

bool jit_cache_has_third_free(const struct jit_cache *cache)
{
    const uint8_t *blocks = cache->code + BLOCKS_AT;
    return cache->content_count <= JIT_CONTENTS / 3 * 2 && cache->page_count <= JIT_PAGES / 3 * 2 &&
           cache->entry_count <= JIT_ENTRIES / 3 * 2 && cache->exit_count <= JIT_EXITS / 3 * 2 &&
           cache->free.at - blocks <= (cache->free.end - blocks) / 3 * 2;
}

void jit_cache_clear(struct jit_cache *cache)
{
    uint8_t *blocks = cache->code + BLOCKS_AT;
    cache->generation++;
    cache->free =
        (struct emitter){blocks, blocks + (cache->scrambles ? SMALL_CODE_BYTES : JIT_CODE_BYTES)};
    cache->content_count = cache->page_count = cache->entry_count = cache->exit_count = 1;
    cache->exits[0].kind = JIT_EXIT_INDIRECT;
    memset(cache->buckets, 0, sizeof cache->buckets);
}

void jit_cache_count_cycles(struct jit_cache *cache, uint64_t cycles)
{
    uint8_t *blocks = cache->code + BLOCKS_AT;
    cache->cycles += cycles;
    if (cache->cycles > COLLAPSE_CYCLES_PER_BYTE * (uint64_t)(cache->free.at - blocks)) {
        cache->cycles = 0;
        large_pages_collapse(blocks, cache->free.at);
    }
}

uint32_t jit_cache_content(struct jit_cache *cache, const uint8_t bytes[MMU_PAGE_BYTES])
{
    uint32_t digest = crc32c(0, bytes, MMU_PAGE_BYTES);
    uint16_t *bucket = &cache->buckets[digest % JIT_CONTENT_BUCKETS];
    for (uint32_t at = *bucket; at != 0; at = cache->contents[at].next) {
        if (cache->contents[at].digest == digest &&
            memcmp(cache->bytes[at], bytes, MMU_PAGE_BYTES) == 0) {
            return at;
        }
    }
    SIM_ASSERT(cache->content_count < JIT_CONTENTS);
    cache->contents[cache->content_count] = (struct jit_content){.digest = digest, .next = *bucket};
    memcpy(cache->bytes[cache->content_count], bytes, MMU_PAGE_BYTES);
    return *bucket = (uint16_t)cache->content_count++;
}

uint32_t jit_cache_page(struct jit_cache *cache, uint32_t content, uint64_t linear,
                        uint64_t features)
{
    uint16_t *first = &cache->contents[content].first_page;
    for (uint32_t at = *first; at != 0; at = cache->pages[at].next) {
        if (cache->pages[at].linear == linear && cache->pages[at].features == features) {
            return at;
        }
    }
    SIM_ASSERT(cache->page_count < JIT_PAGES);
    cache->pages[cache->page_count] = (struct jit_page){
        .linear = linear, .features = features, .content = (uint16_t)content, .next = *first};
    return *first = (uint16_t)cache->page_count++;
}

struct jit_entry *jit_cache_add_entry(struct jit_cache *cache, struct jit_key key)
{
    SIM_ASSERT(cache->entry_count < JIT_ENTRIES && key.offset < MMU_PAGE_BYTES);
    uint32_t *bucket =
        &cache->pages[key.page].entries[key.offset / (MMU_PAGE_BYTES / JIT_PAGE_BUCKETS)];
    cache->entries[cache->entry_count] = (struct jit_entry){.next = *bucket,
                                                            .code = jit_cache_position(cache),
                                                            .offset = key.offset,
                                                            .kind = (uint8_t)key.kind};
    *bucket = cache->entry_count++;
    return &cache->entries[*bucket];
}

/* A counter collision is harmless: the keys are only translated sooner. */
bool jit_cache_count_run(struct jit_cache *cache, struct jit_key key)
{
    uint8_t *counter = &cache->counters[(key.page * 40503u + key.offset / 2u) % JIT_COUNTERS];
    bool is_hot = cache->scrambles || ++*counter >= HOT_RUNS;
    *counter = is_hot ? 0 : *counter;
    return is_hot;
}

uint32_t jit_cache_add_exit(struct jit_cache *cache, struct jit_exit exit)
{
    SIM_ASSERT(cache->exit_count < JIT_EXITS);
    uint32_t number = cache->exit_count++;
    struct emitter stub = {cache->exits[number].stub, cache->code + BLOCKS_AT};
    cache->exits[number] = exit;
    emit_bytes(&stub, HOST_PUSH_IMMEDIATE | (uint64_t)number << 8, 5);
    (void)emit_jump(&stub, HOST_ALWAYS, cache->gates.exit);
    return number;
}
