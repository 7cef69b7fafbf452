#include "cluster/migration/migration_journal.h"

#include "rt/wire_bytes.h"

#include <string.h>

#define PREFIX           "migration/"
#define COUNTER          "migration-ids"
#define KEY_BYTES        (sizeof PREFIX + 16)
#define STORE_TIMEOUT_NS 10000000000

/* The entry's layout on the store: id 8, request 8, stage 4, vm 64, peer name 64, address count 4, addresses 8 x 6. */
#define ENTRY_BYTES (8 + 8 + 4 + 64 + 64 + 4 + 8 * 6)

static void key_of(uint64_t id, char key[KEY_BYTES])
{
    memcpy(key, PREFIX, sizeof PREFIX - 1);
    for (uint32_t i = 0; i < 16; i++) {
        key[sizeof PREFIX - 1 + i] = "0123456789abcdef"[id >> (60 - 4 * i) & 15];
    }
    key[KEY_BYTES - 1] = 0;
}

enum rt_error migration_journal_new_id(struct rt *rt, uint64_t *id)
{
    uint8_t bytes[8];
    uint32_t length = 0;
    uint64_t count = 0;
    enum rt_error err = rt_store_get(rt, COUNTER, bytes, sizeof bytes, &length);
    if (err != RT_OK && err != RT_NOT_FOUND) {
        return err; /* to count from 0 again would repeat an id */
    }
    if (err == RT_OK && length == sizeof bytes) {
        count = get_be64(bytes);
    }
    count++;
    put_be64(bytes, count);
    err = rt_store_put(rt, COUNTER, bytes, sizeof bytes, rt_now(rt) + STORE_TIMEOUT_NS);
    if (err != RT_OK) {
        return err;
    }
    /* The upper half tells nodes apart, the lower half the migrations of one. */
    const char *name = rt_id(rt);
    uint32_t node = rt_crc32c(rt, 0, name, strlen(name));
    *id = (uint64_t)node << 32 | (count & 0xffffffffu);
    return RT_OK;
}

enum rt_error migration_journal_put(struct rt *rt, const struct migration_entry *entry)
{
    uint8_t bytes[ENTRY_BYTES] = {0};
    char key[KEY_BYTES];
    RT_ASSERT(rt, entry->stage != MIGRATION_STAGE_NONE);
    RT_ASSERT(rt, entry->peer.address_count <= MIGRATION_ADDRESSES_MAX);
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u64(&out, entry->id);
    encode_u64(&out, entry->request);
    encode_u32(&out, (uint32_t)entry->stage);
    encode_bytes(&out, entry->vm, MIGRATION_NAME_MAX);
    migration_encode_peer(&out, &entry->peer);
    RT_ASSERT(rt, !out.failed);
    key_of(entry->id, key);
    return rt_store_put(rt, key, bytes, sizeof bytes, rt_now(rt) + STORE_TIMEOUT_NS);
}

enum rt_error migration_journal_remove(struct rt *rt, uint64_t id)
{
    char key[KEY_BYTES];
    key_of(id, key);
    return rt_store_remove(rt, key, rt_now(rt) + STORE_TIMEOUT_NS);
}

bool migration_journal_purge(struct rt *rt, uint64_t id, rt_time retry_ns)
{
    while (migration_journal_remove(rt, id) != RT_OK) {
        if (rt_sleep_until(rt, rt_now(rt) + retry_ns) != RT_OK) {
            return false;
        }
    }
    return true;
}

static enum rt_error read_entry(struct rt *rt, const char *key, struct migration_entry *entry)
{
    uint8_t bytes[ENTRY_BYTES];
    uint32_t length = 0;
    enum rt_error err = rt_store_get(rt, key, bytes, sizeof bytes, &length);
    if (err != RT_OK) {
        return err;
    }
    if (length != ENTRY_BYTES) {
        return RT_INVALID;
    }
    struct decoder in = {.bytes = bytes, .length = length};
    *entry = (struct migration_entry){.id = decode_u64(&in)};
    entry->request = decode_u64(&in);
    uint32_t stage = decode_u32(&in);
    decode_into(&in, entry->vm, MIGRATION_NAME_MAX);
    migration_decode_peer(&in, &entry->peer);
    if (in.failed || stage == MIGRATION_STAGE_NONE || stage > MIGRATION_STAGE_SAVED ||
        entry->vm[MIGRATION_NAME_MAX - 1] != 0) {
        return RT_INVALID;
    }
    entry->stage = (enum migration_stage)stage;
    return RT_OK;
}

enum rt_error migration_journal_get(struct rt *rt, uint64_t id, struct migration_entry *entry)
{
    char key[KEY_BYTES];
    key_of(id, key);
    return read_entry(rt, key, entry);
}

/* False for a key that key_of does not make. */
static bool id_of(const char key[KEY_BYTES], uint64_t *id)
{
    char again[KEY_BYTES];
    *id = 0;
    for (const char *digit = key + sizeof PREFIX - 1; *digit != 0; digit++) {
        *id = *id << 4 | ((uint64_t)(*digit <= '9' ? *digit - '0' : *digit - 'a' + 10) & 15);
    }
    key_of(*id, again);
    return strcmp(key, again) == 0;
}

enum rt_error migration_journal_next(struct rt *rt, uint64_t after, struct migration_entry *entry)
{
    char key[KEY_BYTES], next[KEY_BYTES];
    uint64_t id = 0;
    key_of(after, key);
    do {
        enum rt_error err = rt_store_next(rt, PREFIX, key, next, sizeof next);
        if (err != RT_OK) {
            *entry = (struct migration_entry){.id = after};
            return err;
        }
        memcpy(key, next, sizeof key);
    } while (!id_of(key, &id));
    enum rt_error err = read_entry(rt, key, entry);
    if (err == RT_OK && entry->id == id) {
        return RT_OK;
    }
    *entry = (struct migration_entry){.id = id};
    return err == RT_MEDIUM ? RT_MEDIUM : RT_INVALID;
}
