/* cluster/members/raft/raft_log.c - Raft's log in memory. */
#include "cluster/members/raft/raft_log.h"

#include "rt/wire_bytes.h"

#include <string.h>

#define END_BYTES 4u

#define WITNESS_BIT (1u << MEMBERS_NARROW)
#define WIDE_BIT    (1u << 31)

void raft_set_encode(struct encoder *out, raft_set set)
{
    const uint32_t witness = set_has(set, RAFT_WITNESS) ? WITNESS_BIT : 0;
    if (set_nodes(set) >> MEMBERS_NARROW == 0) {
        encode_u32(out, witness | (uint32_t)set_nodes(set));
    } else {
        encode_u32(out, witness | WIDE_BIT);
        encode_u64(out, set_nodes(set));
    }
}

raft_set raft_set_decode(struct decoder *in)
{
    const uint32_t word = decode_u32(in);
    const raft_set witness = (word & WITNESS_BIT) != 0 ? set_of(RAFT_WITNESS) : 0;
    const bool is_wide = (word & ~WITNESS_BIT) == WIDE_BIT;
    const member_set nodes = is_wide ? decode_u64(in) : word & ~WITNESS_BIT;
    in->failed |= is_wide != (nodes >> MEMBERS_NARROW != 0);
    return in->failed ? 0 : witness | nodes;
}

void raft_peer_encode(struct encoder *out, uint32_t peer)
{
    const uint32_t node = peer < MEMBERS_NARROW ? peer : peer + 1;
    encode_u8(out, (uint8_t)(peer == RAFT_WITNESS ? MEMBERS_NARROW : node));
}

uint32_t raft_peer_decode(struct decoder *in)
{
    const uint32_t byte = decode_below(in, RAFT_PEERS);
    const uint32_t node = byte < MEMBERS_NARROW ? byte : byte - 1;
    return byte == MEMBERS_NARROW ? RAFT_WITNESS : node;
}

bool raft_buffer_add(const struct raft_memory *memory, struct raft_buffer *buffer,
                     const void *bytes, uint32_t length)
{
    if (length == 0) {
        return true;
    }
    if (length > RAFT_BUFFER_BYTES_MAX - buffer->length) {
        return false;
    }
    if (length > buffer->capacity - buffer->length) {
        uint32_t capacity = 2 * buffer->length + length;
        uint8_t *larger = memory->alloc(memory->context, capacity);
        if (larger == NULL) {
            return false;
        }
        if (buffer->length > 0) {
            memcpy(larger, buffer->bytes, buffer->length);
        }
        memory->release(memory->context, buffer->bytes);
        buffer->bytes = larger;
        buffer->capacity = capacity;
    }
    memcpy(buffer->bytes + buffer->length, bytes, length);
    buffer->length += length;
    return true;
}

void raft_buffer_close(const struct raft_memory *memory, struct raft_buffer *buffer)
{
    memory->release(memory->context, buffer->bytes);
    *buffer = (struct raft_buffer){0};
}

bool raft_entry_decode(struct decoder *in, struct raft_entry *out)
{
    if (in->at == in->length) {
        return false;
    }
    out->term = decode_u64(in);
    out->voters = raft_set_decode(in);
    out->length = decode_u32(in);
    out->bytes = decode_bytes(in, out->length);
    if (out->voters == 0 || out->length > RAFT_ENTRY_BYTES_MAX) {
        in->failed = true;
    }
    return !in->failed;
}

void raft_log_close(struct raft_log *log)
{
    raft_buffer_close(&log->memory, &log->snapshot);
    raft_buffer_close(&log->memory, &log->entries);
    raft_buffer_close(&log->memory, &log->ends);
}

static uint64_t last_index(const struct raft_log *log)
{
    return log->base.index + log->ends.length / END_BYTES;
}

static uint32_t end_of(const struct raft_log *log, uint64_t index)
{
    RT_REQUIRE(index >= log->base.index);
    RT_REQUIRE(index <= last_index(log));
    uint64_t count = index - log->base.index;
    return count == 0 ? 0 : get_be32(log->ends.bytes + (count - 1) * END_BYTES);
}

struct raft_entry raft_log_get(const struct raft_log *log, uint64_t index)
{
    if (index == log->base.index) {
        return (struct raft_entry){.term = log->base.term, .voters = log->base_voters};
    }
    RT_REQUIRE(index <= last_index(log));
    struct decoder in = {
        .bytes = log->entries.bytes, .length = log->entries.length, .at = end_of(log, index - 1)};
    struct raft_entry entry = {0};
    const bool is_entry = raft_entry_decode(&in, &entry);
    RT_REQUIRE(is_entry);
    return entry;
}

struct raft_position raft_log_last(const struct raft_log *log)
{
    uint64_t index = last_index(log);
    if (index == log->base.index) {
        return log->base;
    }
    return (struct raft_position){get_be64(log->entries.bytes + end_of(log, index - 1)), index};
}

bool raft_log_has(const struct raft_log *log, struct raft_position position)
{
    return position.index >= log->base.index && position.index <= last_index(log) &&
           raft_log_get(log, position.index).term == position.term;
}

struct decoder raft_log_span(const struct raft_log *log, uint64_t first, uint32_t bytes_max)
{
    uint32_t start = end_of(log, first - 1);
    uint64_t last = first;
    while (last < last_index(log) && end_of(log, last + 1) - start <= bytes_max) {
        last++;
    }
    return (struct decoder){.bytes = log->entries.bytes + start,
                            .length = end_of(log, last) - start};
}

bool raft_log_append(struct raft_log *log, const struct raft_entry *entry)
{
    RT_REQUIRE(entry->length <= RAFT_ENTRY_BYTES_MAX);
    uint8_t header[RAFT_ENTRY_HEADER_BYTES_MAX];
    uint8_t end[END_BYTES];
    uint32_t start = log->entries.length;
    struct encoder out = {.bytes = header, .capacity = sizeof header};
    encode_u64(&out, entry->term);
    raft_set_encode(&out, entry->voters);
    encode_u32(&out, entry->length);
    put_be32(end, start + out.length + entry->length);
    if (raft_buffer_add(&log->memory, &log->entries, header, out.length) &&
        raft_buffer_add(&log->memory, &log->entries, entry->bytes, entry->length) &&
        raft_buffer_add(&log->memory, &log->ends, end, sizeof end)) {
        return true;
    }
    log->entries.length = start;
    return false;
}

void raft_log_truncate(struct raft_log *log, uint64_t last_kept)
{
    log->entries.length = end_of(log, last_kept);
    log->ends.length = (uint32_t)(last_kept - log->base.index) * END_BYTES;
    if (log->stored > last_kept) {
        log->stored = last_kept;
    }
}

static void drop_up_to(struct raft_log *log, uint64_t index)
{
    uint32_t dropped_bytes = end_of(log, index);
    uint64_t kept = last_index(log) - index;
    for (uint64_t i = 0; i < kept; i++) {
        put_be32(log->ends.bytes + i * END_BYTES, end_of(log, index + 1 + i) - dropped_bytes);
    }
    log->ends.length = (uint32_t)kept * END_BYTES;
    log->entries.length -= dropped_bytes;
    if (kept > 0) {
        memmove(log->entries.bytes, log->entries.bytes + dropped_bytes, log->entries.length);
    }
}

void raft_log_rebase(struct raft_log *log, struct raft_position base, raft_set voters,
                     struct raft_buffer *snapshot)
{
    RT_REQUIRE(base.index > log->base.index);
    if (raft_log_has(log, base)) {
        drop_up_to(log, base.index);
    } else {
        raft_log_truncate(log, log->base.index);
    }
    raft_buffer_close(&log->memory, &log->snapshot);
    log->snapshot = *snapshot;
    *snapshot = (struct raft_buffer){0};
    log->base = base;
    log->base_voters = voters;
    if (log->stored < base.index) {
        log->stored = base.index;
    }
}

void raft_log_encode(const struct raft_log *log, struct encoder *out)
{
    encode_u64(out, log->base.term);
    encode_u64(out, log->base.index);
    raft_set_encode(out, log->base_voters);
    encode_u32(out, log->snapshot.length);
    encode_bytes(out, log->snapshot.bytes, log->snapshot.length);
    encode_bytes(out, log->entries.bytes, log->entries.length);
}

bool raft_log_decode(struct raft_log *log, struct decoder *in)
{
    RT_REQUIRE(log->ends.length == 0);
    RT_REQUIRE(log->snapshot.length == 0);
    log->base.term = decode_u64(in);
    log->base.index = decode_u64(in);
    log->base_voters = raft_set_decode(in);
    uint32_t length = decode_u32(in);
    const uint8_t *snapshot = decode_bytes(in, length);
    bool good = !in->failed && log->base.index <= INT64_MAX &&
                raft_buffer_add(&log->memory, &log->snapshot, snapshot, length);
    for (struct raft_entry entry; good && raft_entry_decode(in, &entry);) {
        good = raft_log_append(log, &entry);
    }
    return good && decode_finished(in);
}
