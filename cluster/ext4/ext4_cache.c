/* cluster/ext4/ext4_cache.c - metadata blocks in memory, and what a transaction did to them.
 *
 *      clean ── change ──► changed ── commit ──► logged ── checkpoint ──► clean
 *                             ▲                    │
 *                             └────── change ──────┘  keeps a copy of the committed content
 *
 * Only clean blocks are evicted, so the cache and the home locations together always hold the
 * committed state, and the journal is never read while the file system is mounted. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/thresholds.h"

static struct ext4_block **slot_of(struct ext4 *fs, uint64_t number)
{
    uint64_t hash = number * UINT64_C(0x9e3779b97f4a7c15) >> 40;
    struct ext4_block **slot = &fs->cache.buckets[hash % CACHE_BUCKETS];
    while (*slot != NULL && (*slot)->number != number) {
        slot = &(*slot)->next_in_bucket;
    }
    return slot;
}

static struct ext4_block *find_or_add(struct ext4 *fs, uint64_t number)
{
    struct ext4_block **slot = slot_of(fs, number);
    if (*slot == NULL) {
        *slot = ext4_alloc(fs, sizeof **slot + fs->block_bytes);
        if (*slot != NULL) {
            (*slot)->number = number;
            fs->cache.count++;
        }
    }
    return *slot;
}

static void evict(struct ext4 *fs, struct ext4_block **slot)
{
    struct ext4_block *block = *slot;
    if (block != NULL) {
        RT_ASSERT(fs->rt, fs->cache.count > 0);
        *slot = block->next_in_bucket;
        fs->cache.count--;
        rt_free(fs->rt, block->committed);
        rt_free(fs->rt, block);
    }
}

/* Returns a block from the cache, or NULL on failure. On a miss, reads `count` blocks from
 * `number` on. */
static struct ext4_block *load(struct ext4 *fs, uint64_t number, uint32_t count)
{
    struct ext4_block *block = *slot_of(fs, number);
    if (block != NULL) {
        return block;
    }
    RT_ASSERT(fs->rt, count > 0);
    uint32_t length = count * fs->block_bytes;
    uint8_t *bytes = ext4_alloc(fs, length);
    bool ok = bytes != NULL && ext4_read(fs, number * fs->block_bytes, bytes, length);
    for (size_t i = 0; ok && i < count; i++) {
        if (*slot_of(fs, number + i) == NULL) {
            block = find_or_add(fs, number + i);
            ok = block != NULL;
            if (ok) {
                memcpy(block->bytes, bytes + i * fs->block_bytes, fs->block_bytes);
            }
        }
    }
    rt_free(fs->rt, bytes);
    return ok ? *slot_of(fs, number) : NULL;
}

const uint8_t *ext4_block_read_ahead(struct ext4 *fs, uint64_t number, uint32_t count)
{
    const struct ext4_block *block = load(fs, number, count);
    return block != NULL ? block->bytes : NULL;
}

const uint8_t *ext4_block_read(struct ext4 *fs, uint64_t number)
{
    return ext4_block_read_ahead(fs, number, 1);
}

/* Adds a block to the running transaction and returns its bytes for changing, or NULL on
 * failure. */
static uint8_t *join_transaction(struct ext4 *fs, struct ext4_block *block, bool unreferenced)
{
    if (block == NULL) {
        return NULL;
    }
    if (block->changed) {
        return block->bytes;
    }
    RT_ASSERT(fs->rt, block->committed == NULL);
    if (block->logged) {
        block->committed = ext4_alloc(fs, fs->block_bytes);
        if (block->committed == NULL) {
            return NULL;
        }
        memcpy(block->committed, block->bytes, fs->block_bytes);
    }
    block->changed = true;
    block->unreferenced = unreferenced && !block->logged;
    block->next_changed = fs->transaction.changed;
    fs->transaction.changed = block;
    fs->transaction.unreferenced_count += block->unreferenced;
    fs->transaction.journaled_count += !block->unreferenced;
    return block->bytes;
}

uint8_t *ext4_block_change(struct ext4 *fs, uint64_t number)
{
    return join_transaction(fs, load(fs, number, 1), false);
}

/* Adds a block to the transaction without reading it, and returns its zeroed bytes. */
static uint8_t *renew(struct ext4 *fs, uint64_t number, bool unreferenced)
{
    uint8_t *bytes = join_transaction(fs, find_or_add(fs, number), unreferenced);
    return bytes != NULL ? memset(bytes, 0, fs->block_bytes) : NULL;
}

uint8_t *ext4_block_new(struct ext4 *fs, uint64_t number)
{
    return renew(fs, number, false);
}

uint8_t *ext4_block_new_unreferenced(struct ext4 *fs, uint64_t number)
{
    return renew(fs, number, true);
}

/* A block that is not in the cache is not in the log either, and needs no revoke record. */
bool ext4_block_revoke(struct ext4 *fs, uint64_t number)
{
    RT_REACHED("a block of metadata is freed");
    return *slot_of(fs, number) == NULL ||
           ext4_runs_add(fs, &fs->transaction.revoked,
                         (struct ext4_run){.start = number, .count = 1});
}

/* Writes the listed blocks to their home locations, in ascending order so that neighbours share
 * a request. */
static bool write_home(struct ext4 *fs, struct ext4_runs *numbers)
{
    ext4_runs_sort(numbers);
    for (uint32_t i = 0; i < numbers->count; i++) {
        const struct ext4_block *block = *slot_of(fs, numbers->items[i].start);
        if (block != NULL &&
            !ext4_queue(fs, block->number,
                        block->committed != NULL ? block->committed : block->bytes)) {
            return false;
        }
    }
    return ext4_send(fs);
}

bool ext4_cache_write_unreferenced(struct ext4 *fs)
{
    struct ext4_runs numbers = {0};
    bool ok = true;
    for (struct ext4_block *at = fs->transaction.changed; ok && at != NULL; at = at->next_changed) {
        ok = !at->unreferenced ||
             ext4_runs_add(fs, &numbers, (struct ext4_run){.start = at->number});
    }
    ok = ok && write_home(fs, &numbers);
    ext4_runs_free(fs, &numbers);
    return ok;
}

bool ext4_cache_write_logged(struct ext4 *fs)
{
    struct ext4_runs numbers = {0};
    bool ok = true;
    for (uint32_t i = 0; i < CACHE_BUCKETS; i++) {
        for (struct ext4_block *at = fs->cache.buckets[i]; ok && at != NULL;
             at = at->next_in_bucket) {
            ok = !at->logged || ext4_runs_add(fs, &numbers, (struct ext4_run){.start = at->number});
        }
    }
    ok = ok && write_home(fs, &numbers);
    for (uint32_t i = 0; ok && i < CACHE_BUCKETS; i++) {
        for (struct ext4_block *at = fs->cache.buckets[i]; at != NULL; at = at->next_in_bucket) {
            at->logged = false;
        }
    }
    ext4_runs_free(fs, &numbers);
    return ok;
}

static void leave_transaction(struct ext4 *fs, struct ext4_block *block)
{
    RT_ASSERT(fs->rt, block->changed);
    fs->transaction.changed = block->next_changed;
    rt_free(fs->rt, block->committed);
    block->committed = NULL;
    block->changed = false;
}

static void end_transaction(struct ext4 *fs)
{
    ext4_runs_free(fs, &fs->transaction.freed);
    ext4_runs_free(fs, &fs->transaction.revoked);
    fs->transaction = (struct ext4_transaction){0};
}

void ext4_cache_commit(struct ext4 *fs)
{
    RT_ASSERT(fs->rt, fs->queue.count == 0);
    while (fs->transaction.changed != NULL) {
        struct ext4_block *block = fs->transaction.changed;
        leave_transaction(fs, block);
        block->logged = !block->unreferenced;
        /* The bitmap of a full group will not be needed again soon. */
        if (block->unreferenced && ext4_is_filled(block->bytes, fs->block_bytes, 0xff)) {
            evict(fs, slot_of(fs, block->number));
        }
    }
    /* E3: no checkpoint writes to a block that has been freed. */
    for (uint32_t i = 0; i < fs->transaction.revoked.count; i++) {
        evict(fs, slot_of(fs, fs->transaction.revoked.items[i].start));
    }
    end_transaction(fs);
}

void ext4_cache_abort(struct ext4 *fs)
{
    fs->queue.count = 0;
    while (fs->transaction.changed != NULL) {
        struct ext4_block *block = fs->transaction.changed;
        if (block->logged) {
            RT_ASSERT(fs->rt, block->committed != NULL);
            memcpy(block->bytes, block->committed, fs->block_bytes);
        }
        leave_transaction(fs, block);
        if (!block->logged) {
            evict(fs, slot_of(fs, block->number));
        }
    }
    end_transaction(fs);
}

void ext4_cache_drop_clean(struct ext4 *fs)
{
    RT_ASSERT(fs->rt, fs->queue.count == 0);
    for (uint32_t i = 0; i < CACHE_BUCKETS; i++) {
        for (struct ext4_block **slot = &fs->cache.buckets[i]; *slot != NULL;) {
            if ((*slot)->changed || (*slot)->logged) {
                slot = &(*slot)->next_in_bucket;
            } else {
                evict(fs, slot);
            }
        }
    }
    fs->cache.count_after_trim = fs->cache.count;
}

void ext4_cache_trim(struct ext4 *fs)
{
    if (fs->cache.count >
        fs->cache.count_after_trim + rt_threshold(fs->rt, RT_THRESHOLD_CACHED_BLOCKS)) {
        ext4_cache_drop_clean(fs);
    }
}

void ext4_cache_free(struct ext4 *fs)
{
    end_transaction(fs);
    for (uint32_t i = 0; i < CACHE_BUCKETS; i++) {
        while (fs->cache.buckets[i] != NULL) {
            evict(fs, &fs->cache.buckets[i]);
        }
    }
    RT_ASSERT(fs->rt, fs->cache.count == 0);
}
