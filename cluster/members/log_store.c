/* cluster/members/log_store.c - keeps Raft's durable state in rt_store.
 *
 * No write has a deadline, for Raft must not go on before it knows the result. Only the store's answer
 * ends such a wait. Meanwhile the others remove this member, as one that hangs. */
#include "cluster/members/log_store.h"

#include "cluster/base/format.h"
#include "rt/wire_bytes.h"

#include <string.h>

#define BOOT_KEY   "boot"
#define VOTE_KEY   "vote"
#define BASE_KEY   "base"
#define LOG_PREFIX "log/"
#define KEY_BYTES  64u
#define VOTE_BYTES 12u
#define BASE_BYTES (21u + RAFT_SET_BYTES_MAX) /* at most */

static const char *key_in(char key[KEY_BYTES], const char *folder, const char *name)
{
    return format_text(key, KEY_BYTES, "%s/%s", folder, name);
}

static const char *entry_key(char key[KEY_BYTES], const char *folder, uint64_t index)
{
    return format_text(key, KEY_BYTES, "%s/" LOG_PREFIX "%016" PRIx64, folder, index);
}

/* Names the part of a snapshot that begins at `offset`, and returns its length. */
static uint32_t part_at(char key[KEY_BYTES], const char *folder, uint32_t slot, uint32_t offset,
                        uint32_t total)
{
    format_text(key, KEY_BYTES, "%s/state/%u/%u", folder, slot, offset / RT_STORE_BYTES_MAX);
    return total - offset < RT_STORE_BYTES_MAX ? total - offset : RT_STORE_BYTES_MAX;
}

static enum rt_error get_exact(struct rt *rt, const char *key, uint8_t *bytes, uint32_t length)
{
    uint32_t found = 0;
    enum rt_error err = rt_store_get(rt, key, bytes, length, &found);
    return err == RT_OK && found != length ? RT_INVALID : err;
}

enum rt_error log_store_count_boot(struct rt *rt, const char *folder, uint32_t *boot)
{
    char key[KEY_BYTES];
    uint8_t bytes[4] = {0};
    enum rt_error err = get_exact(rt, key_in(key, folder, BOOT_KEY), bytes, sizeof bytes);
    if (err != RT_OK && err != RT_NOT_FOUND) {
        return err;
    }
    *boot = get_be32(bytes) + 1;
    put_be32(bytes, *boot);
    return rt_store_put(rt, key, bytes, sizeof bytes, RT_FOREVER);
}

static enum rt_error load_vote(struct rt *rt, struct log_store *store)
{
    char key[KEY_BYTES];
    uint8_t bytes[VOTE_BYTES];
    enum rt_error err = get_exact(rt, key_in(key, store->folder, VOTE_KEY), bytes, sizeof bytes);
    if (err == RT_OK) {
        struct decoder in = {.bytes = bytes, .length = sizeof bytes};
        store->term = decode_u64(&in);
        store->vote = RT_PLANTED(vote_forgotten_at_restart) ? RAFT_NOBODY : decode_u32(&in);
    }
    return err == RT_NOT_FOUND ? RT_OK : err;
}

static enum rt_error load_snapshot(struct rt *rt, struct log_store *store, struct raft_log *log)
{
    char key[KEY_BYTES];
    uint8_t bytes[BASE_BYTES];
    struct decoder in = {.bytes = bytes};
    enum rt_error err =
        rt_store_get(rt, key_in(key, store->folder, BASE_KEY), bytes, sizeof bytes, &in.length);
    if (err != RT_OK) {
        return err == RT_NOT_FOUND ? RT_OK : err;
    }
    struct raft_position base = {.term = decode_u64(&in)};
    base.index = decode_u64(&in);
    raft_set voters = raft_set_decode(&in);
    uint32_t total = decode_u32(&in);
    store->slot = decode_u8(&in);
    if (!decode_finished(&in)) {
        return RT_INVALID;
    }
    struct raft_buffer state = {.bytes = log->memory.alloc(log->memory.context, total),
                                .capacity = total};
    err = state.bytes == NULL ? RT_NO_MEMORY : RT_OK;
    while (err == RT_OK && state.length < total) {
        uint32_t length = part_at(key, store->folder, store->slot, state.length, total);
        err = get_exact(rt, key, state.bytes + state.length, length);
        state.length += length;
    }
    if (err == RT_OK) {
        raft_log_rebase(log, base, voters, &state);
    }
    raft_buffer_close(&log->memory, &state);
    return err;
}

static enum rt_error load_entries(struct rt *rt, const char *folder, struct raft_log *log)
{
    uint32_t capacity = RAFT_ENTRY_HEADER_BYTES_MAX + RAFT_ENTRY_BYTES_MAX;
    uint8_t *bytes = rt_alloc(rt, capacity);
    enum rt_error err = bytes == NULL ? RT_NO_MEMORY : RT_OK;
    for (uint64_t index = log->base.index + 1; err == RT_OK; index++) {
        char key[KEY_BYTES];
        struct raft_entry entry;
        struct decoder in = {.bytes = bytes};
        err = rt_store_get(rt, entry_key(key, folder, index), bytes, capacity, &in.length);
        if (err == RT_OK && !raft_entry_decode(&in, &entry)) {
            err = RT_INVALID;
        }
        if (err == RT_OK && !raft_log_append(log, &entry)) {
            err = RT_NO_MEMORY;
        }
    }
    rt_free(rt, bytes);
    return err == RT_NOT_FOUND ? RT_OK : err;
}

enum rt_error log_store_load(struct rt *rt, const char *folder, struct log_store *store,
                             struct raft *raft)
{
    RT_ASSERT(rt, raft->term == 0);
    RT_ASSERT(rt, raft_log_last(&raft->log).index == 0);
    *store = (struct log_store){.folder = folder, .vote = RAFT_NOBODY, .has_garbage = true};
    enum rt_error err = load_vote(rt, store);
    if (err == RT_OK) {
        err = load_snapshot(rt, store, &raft->log);
    }
    if (err == RT_OK && !RT_PLANTED(log_forgotten_at_restart)) {
        err = load_entries(rt, folder, &raft->log);
    }
    if (err != RT_OK) {
        return err;
    }
    store->base = raft->log.base.index;
    store->last = raft_log_last(&raft->log).index;
    bool vote_is_current = store->term >= raft->log.base.term;
    raft->term = vote_is_current ? store->term : raft->log.base.term;
    raft->vote = vote_is_current ? store->vote : RAFT_NOBODY;
    raft_stored(raft);
    return RT_OK;
}

RT_BLOCKS static enum rt_error save_vote(struct rt *rt, struct log_store *store,
                                         const struct raft *raft)
{
    if (store->term == raft->term && store->vote == raft->vote) {
        return RT_OK;
    }
    RT_ASSERT(rt, raft->term >= store->term);
    char key[KEY_BYTES];
    uint8_t bytes[VOTE_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u64(&out, raft->term);
    encode_u32(&out, raft->vote);
    enum rt_error err =
        rt_store_put(rt, key_in(key, store->folder, VOTE_KEY), bytes, sizeof bytes, RT_FOREVER);
    if (err == RT_OK) {
        store->term = raft->term;
        store->vote = raft->vote;
    }
    return err;
}

RT_BLOCKS static enum rt_error save_snapshot(struct rt *rt, struct log_store *store,
                                             const struct raft_log *log)
{
    RT_ASSERT(rt, store->last <= log->stored); /* L1 */
    RT_REACHED("a snapshot of the database is stored");
    char key[KEY_BYTES];
    uint32_t slot = store->slot ^ 1;
    RT_ASSERT(rt, log->base.index > store->base);

    for (uint32_t offset = 0; offset < log->snapshot.length; offset += RT_STORE_BYTES_MAX) {
        uint32_t length = part_at(key, store->folder, slot, offset, log->snapshot.length);
        enum rt_error err = rt_store_put(rt, key, log->snapshot.bytes + offset, length, RT_FOREVER);
        if (err != RT_OK) {
            return err;
        }
    }

    /* The base names the new slot only once all parts are there. Until then a crash leaves the old
     * snapshot in force. */
    uint8_t bytes[BASE_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u64(&out, log->base.term);
    encode_u64(&out, log->base.index);
    raft_set_encode(&out, log->base_voters);
    encode_u32(&out, log->snapshot.length);
    encode_u8(&out, (uint8_t)slot);
    enum rt_error err =
        rt_store_put(rt, key_in(key, store->folder, BASE_KEY), bytes, out.length, RT_FOREVER);
    if (err == RT_OK) {
        store->slot = slot;
        store->base = log->base.index;
        store->last = log->stored;
        store->has_garbage = true;
    }
    return err;
}

enum rt_error log_store_save(struct rt *rt, struct log_store *store, struct raft *raft)
{
    char key[KEY_BYTES];
    struct raft_log *log = &raft->log;

    /* The term comes first, except before the snapshot that begins a generation: a node that had
     * forced quorum and kept only the term could never stand again (raft.h A5). */
    bool new_generation = raft_generation(log->base.index) > raft_generation(store->term);
    enum rt_error err = new_generation ? RT_OK : save_vote(rt, store, raft);

    while (err == RT_OK && store->last > log->stored) {
        err = rt_store_remove(rt, entry_key(key, store->folder, store->last), RT_FOREVER);
        store->last -= err == RT_OK ? 1 : 0;
    }

    if (err == RT_OK && store->base != log->base.index) {
        err = save_snapshot(rt, store, log);
    }
    if (err == RT_OK) {
        err = save_vote(rt, store, raft);
    }

    while (err == RT_OK && store->last < raft_log_last(log).index) {
        RT_ASSERT(rt, store->last >= store->base); /* L1 */
        RT_ASSERT(rt, store->term == raft->term);
        struct decoder entry = raft_log_span(log, store->last + 1, 0);
        err = rt_store_put(rt, entry_key(key, store->folder, store->last + 1), entry.bytes,
                           entry.length, RT_FOREVER);
        store->last += err == RT_OK ? 1 : 0;
    }

    if (err == RT_OK) {
        RT_ASSERT(rt, store->base == log->base.index); /* L2 */
        RT_ASSERT(rt, store->vote == raft->vote);
        raft_stored(raft);
    }
    return err;
}

void log_store_sweep(struct rt *rt, struct log_store *store)
{
    char prefix[KEY_BYTES];
    char first[KEY_BYTES];
    char base[KEY_BYTES];
    store->has_garbage = rt_store_next(rt, key_in(prefix, store->folder, LOG_PREFIX), "", first,
                                       sizeof first) == RT_OK &&
                         strcmp(first, entry_key(base, store->folder, store->base)) <= 0 &&
                         rt_store_remove(rt, first, RT_FOREVER) == RT_OK;
}
