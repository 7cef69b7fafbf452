/* cluster/members/database_state.c - objects, transactions and snapshots of the cluster database. */
#include "cluster/members/database_state.h"

#include <string.h>

struct db_item {
    struct db_object object;
    struct db_item *next; /* links items that are prepared but not yet inserted */
    uint32_t digest;
    char data[]; /* the value, then the key */
};

/* A decoded change, with room for its key. */
struct parsed_change {
    struct db_change change;
    char key[DB_KEY_BYTES];
};

/* ---- objects ---- */

/* The place of the first object whose key is not below `key`. */
static uint32_t place_of(const struct database *db, const char *key)
{
    uint32_t low = 0;
    for (uint32_t high = db->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (strcmp(db->items[middle]->object.key, key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool is_at(const struct database *db, uint32_t place, const char *key)
{
    return place < db->count && strcmp(db->items[place]->object.key, key) == 0;
}

static bool has_prefix(const char *key, const char *prefix)
{
    return strncmp(key, prefix, strlen(prefix)) == 0;
}

const struct db_object *db_get(const struct database *db, const char *key)
{
    uint32_t place = place_of(db, key);
    return is_at(db, place, key) ? &db->items[place]->object : NULL;
}

const struct db_object *db_next(const struct database *db, const char *prefix, const char *after)
{
    uint32_t place = place_of(db, strcmp(after, prefix) < 0 ? prefix : after);
    if (is_at(db, place, after)) {
        place++;
    }
    return place < db->count && has_prefix(db->items[place]->object.key, prefix)
               ? &db->items[place]->object
               : NULL;
}

static uint64_t version_of(const struct database *db, const char *key)
{
    const struct db_object *object = db_get(db, key);
    return object == NULL ? 0 : object->version;
}

void db_watch(struct database *db, struct db_watch *watch)
{
    struct db_watch **link = &db->watches;
    while (*link != NULL) {
        RT_ASSERT(db->rt, *link != watch);
        link = &(*link)->next;
    }
    watch->next = NULL;
    *link = watch;
}

/* Calls each watch whose prefix matches `key`. */
static void notify(const struct database *db, const char *key)
{
    for (const struct db_watch *watch = db->watches; watch != NULL; watch = watch->next) {
        if (has_prefix(key, watch->prefix)) {
            watch->changed(watch->context, key);
        }
    }
}

static struct db_item *item_new(struct rt *rt, const struct db_change *change, uint64_t version)
{
    size_t key_bytes = strlen(change->key) + 1;
    struct db_item *item = rt_alloc(rt, sizeof *item + change->length + key_bytes);
    if (item != NULL) {
        memcpy(item->data, change->bytes, change->length);
        memcpy(item->data + change->length, change->key, key_bytes);
        item->object = (struct db_object){item->data + change->length, version,
                                          (const uint8_t *)item->data, change->length};
        item->digest = rt_crc32c(rt, (uint32_t)version, item->data, change->length + key_bytes);
    }
    return item;
}

/* Makes room for `more` further items. Returns false if out of memory. */
static bool reserve(struct database *db, uint32_t more)
{
    if (db->count + more <= db->capacity) {
        return true;
    }
    uint32_t capacity = 2 * db->count + more;
    struct db_item **items =
        (struct db_item **)rt_alloc(db->rt, capacity * sizeof(struct db_item *));
    if (items == NULL) {
        return false;
    }
    for (uint32_t i = 0; i < db->count; i++) {
        items[i] = db->items[i];
    }
    rt_free(db->rt, (void *)db->items);
    db->items = items;
    db->capacity = capacity;
    return true;
}

/* Makes `item` the object with that key, in room that is reserved. NULL removes the object. */
static void replace(struct database *db, const char *key, struct db_item *item)
{
    uint32_t place = place_of(db, key);
    uint32_t old_end = place;
    uint32_t new_end = item != NULL ? place + 1 : place;
    if (is_at(db, place, key)) {
        db->digest -= db->items[place]->digest;
        rt_free(db->rt, db->items[place]);
        old_end++;
    }
    if (old_end != new_end) {
        memmove((void *)&db->items[new_end], (void *)&db->items[old_end],
                (db->count - old_end) * sizeof(struct db_item *));
        db->count = db->count + new_end - old_end;
    }
    RT_ASSERT(db->rt, db->count <= db->capacity);
    if (item != NULL) {
        RT_ASSERT(db->rt, place == 0 || strcmp(db->items[place - 1]->object.key, key) < 0);
        db->items[place] = item;
        db->digest += item->digest;
    }
}

void db_close(struct database *db)
{
    for (uint32_t i = 0; i < db->count; i++) {
        rt_free(db->rt, db->items[i]);
    }
    rt_free(db->rt, (void *)db->items);
}

/* ---- transactions ---- */

static void encode_change(struct encoder *out, const struct db_change *change)
{
    uint32_t length = change->operation == DB_PUT ? change->length : 0;
    encode_u8(out, (uint8_t)change->operation);
    encode_string(out, change->key);
    encode_u64(out, change->expected);
    encode_u32(out, length);
    encode_bytes(out, change->bytes, length);
}

static const struct db_change *decode_change(struct decoder *in, struct parsed_change *out)
{
    uint8_t operation = decode_u8(in);
    decode_string(in, out->key, sizeof out->key);
    in->failed |= operation > DB_REMOVE || out->key[0] == 0;
    out->change.key = out->key;
    out->change.expected = decode_u64(in);
    out->change.length = decode_u32(in);
    out->change.bytes = decode_bytes(in, out->change.length);
    out->change.operation = in->failed ? DB_CHECK : (enum db_operation)operation;
    return &out->change;
}

void db_encode_batch(struct encoder *out, struct db_batch batch)
{
    raft_peer_encode(out, batch.member);
    encode_u64(out, batch.number);
}

void db_encode_transaction(struct encoder *out, const struct db_change *changes, uint32_t count)
{
    encode_u16(out, (uint16_t)count);
    for (uint32_t i = 0; i < count; i++) {
        encode_change(out, &changes[i]);
    }
}

bool db_check_batch(struct decoder in, struct db_batch *out)
{
    struct parsed_change parsed;
    out->member = raft_peer_decode(&in);
    out->number = decode_u64(&in);
    for (uint32_t i = 0; i < DB_BATCH_TRANSACTIONS_MAX && in.at < in.length; i++) {
        for (uint32_t left = decode_u16(&in); left > 0 && !in.failed; left--) {
            decode_change(&in, &parsed);
        }
    }
    return decode_finished(&in);
}

/* Allocates all that the transactions may need: a list with an item for each PUT. */
static bool prepare(struct database *db, uint64_t index, struct decoder in, struct db_item **list)
{
    struct parsed_change parsed;
    uint32_t count = 0;
    while (in.at < in.length) {
        for (uint32_t left = decode_u16(&in); left > 0; left--) {
            if (decode_change(&in, &parsed)->operation != DB_PUT) {
                continue;
            }
            *list = item_new(db->rt, &parsed.change, index);
            if (*list == NULL) {
                return false;
            }
            list = &(*list)->next;
            count++;
        }
    }
    return reserve(db, count);
}

static bool versions_match(const struct database *db, struct decoder in)
{
    struct parsed_change parsed;
    for (uint32_t left = decode_u16(&in); left > 0; left--) {
        const struct db_change *change = decode_change(&in, &parsed);
        if (change->expected != DB_ANY_VERSION && change->expected != version_of(db, change->key)) {
            return false;
        }
    }
    return true;
}

/* Applies the next transaction and notifies the watches if all expected versions match, and returns
 * whether they do. Either way it consumes the transaction and its items in `prepared`. */
static bool apply_transaction(struct database *db, struct decoder *in, struct db_item **prepared)
{
    struct parsed_change parsed;
    struct decoder again = *in;
    bool succeeds = versions_match(db, *in);
    for (uint32_t left = decode_u16(in); left > 0; left--) {
        const struct db_change *change = decode_change(in, &parsed);
        struct db_item *item = change->operation == DB_PUT ? *prepared : NULL;
        RT_ASSERT(db->rt, !in->failed); /* db_check_batch has read it */
        if (item != NULL) {
            RT_ASSERT(db->rt, item->object.version == db->applied); /* D1 */
            RT_ASSERT(db->rt, strcmp(item->object.key, change->key) == 0);
            *prepared = item->next;
        }
        if (succeeds && change->operation != DB_CHECK) {
            replace(db, change->key, item);
        } else {
            rt_free(db->rt, item);
        }
    }
    for (uint32_t left = decode_u16(&again); succeeds && left > 0; left--) {
        if (decode_change(&again, &parsed)->operation != DB_CHECK) {
            notify(db, parsed.key);
        }
    }
    return succeeds;
}

bool db_apply(struct database *db, uint64_t index, struct decoder in)
{
    struct db_batch batch;
    RT_ASSERT(db->rt, index > db->applied);
    if (!db_check_batch(in, &batch) ||
        (batch.member != DB_FROM_LEADER && batch.number <= db->sessions[batch.member].number)) {
        db->applied = index;
        return true;
    }
    in.at += DB_BATCH_HEADER_BYTES;
    struct db_item *prepared = NULL;
    if (!prepare(db, index, in, &prepared)) {
        while (prepared != NULL) {
            struct db_item *item = prepared;
            prepared = item->next;
            rt_free(db->rt, item);
        }
        return false;
    }
    db->applied = index;
    struct db_session session = {.number = batch.number};
    for (uint64_t bit = 1; in.at < in.length; bit <<= 1) {
        session.succeeded |= apply_transaction(db, &in, &prepared) ? bit : 0;
    }
    RT_ASSERT(db->rt, prepared == NULL);
    if (batch.member != DB_FROM_LEADER) {
        db->sessions[batch.member] = session;
    }
    return true;
}

/* ---- snapshots: the sessions, then a PUT for each object with its version ---- */

/* In the wide format (member_set.h S2) this byte, which is no operation, and the sessions of the other
 * members follow those of the narrow one. */
#define MORE_SESSIONS UINT8_MAX

static void encode_sessions(const struct database *db, struct encoder *out)
{
    uint32_t count = MEMBERS_NARROW;
    for (uint32_t i = MEMBERS_NARROW; i < MEMBERS_MAX; i++) {
        count = db->sessions[i].number != 0 ? MEMBERS_MAX : count;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (i == MEMBERS_NARROW) {
            encode_u8(out, MORE_SESSIONS);
        }
        encode_u64(out, db->sessions[i].number);
        encode_u64(out, db->sessions[i].succeeded);
    }
}

static void decode_sessions(struct database *db, struct decoder *in)
{
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        if (i == MEMBERS_NARROW) {
            struct decoder ahead = *in;
            if (decode_u8(&ahead) != MORE_SESSIONS) {
                return;
            }
            *in = ahead;
        }
        db->sessions[i].number = decode_u64(in);
        db->sessions[i].succeeded = decode_u64(in);
    }
}

static void encode_state(const struct database *db, struct encoder *out)
{
    encode_sessions(db, out);
    for (uint32_t i = 0; i < db->count; i++) {
        const struct db_object *object = &db->items[i]->object;
        encode_change(out, &(struct db_change){DB_PUT, object->key, object->version, object->bytes,
                                               object->length});
    }
}

bool db_snapshot(const struct database *db, struct raft_buffer *out)
{
    struct encoder measure = {0};
    encode_state(db, &measure);
    struct encoder state = {.bytes = rt_alloc(db->rt, measure.length), .capacity = measure.length};
    if (state.bytes == NULL) {
        return false;
    }
    encode_state(db, &state);
    RT_ASSERT(db->rt, !state.failed);
    *out = (struct raft_buffer){state.bytes, state.length, state.capacity};
    return true;
}

/* Loads the sessions and objects of a snapshot. Returns false, leaving it partly loaded, if it is
 * malformed or memory runs out. */
static bool decode_state(struct database *db, struct decoder in)
{
    struct parsed_change parsed;
    decode_sessions(db, &in);
    while (!decode_finished(&in)) {
        const struct db_change *change = decode_change(&in, &parsed);
        struct db_item *item = change->operation == DB_PUT && reserve(db, 1)
                                   ? item_new(db->rt, change, change->expected)
                                   : NULL;
        if (item == NULL) {
            return false;
        }
        replace(db, change->key, item);
    }
    return true;
}

bool db_restore(struct database *db, uint64_t index, struct decoder in)
{
    RT_ASSERT(db->rt, index > db->applied);
    struct database old = *db;
    struct database fresh = {
        .rt = db->rt, .applied = index, .watches = db->watches, .members = db->members};
    if (!decode_state(&fresh, in)) {
        db_close(&fresh);
        return false;
    }
    *db = fresh;
    for (uint32_t i = 0; i < old.count; i++) {
        if (db_get(db, old.items[i]->object.key) == NULL) {
            notify(db, old.items[i]->object.key);
        }
    }
    for (uint32_t i = 0; i < db->count; i++) {
        const struct db_object *object = &db->items[i]->object;
        if (version_of(&old, object->key) != object->version) {
            notify(db, object->key);
        }
    }
    db_close(&old);
    return true;
}
