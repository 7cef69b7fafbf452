#include "cluster/migration/migration_wire.h"

#include "cluster/base/stream_step.h"
#include "rt/wire_bytes.h"

#include <string.h>

#define MAGIC               0x4f4c4d31u /* "OLM1" */
#define CRC_AT              (MIGRATION_HEADER_BYTES - 4)
#define ANNOUNCEMENTS_MAX   100u
#define ANNOUNCE_GAP_NS_MAX 3600000000000u
#define READ_BYTES          32768u /* taken out of the stream at a time, if the receive buffer allows */
#define PAGE_PARTS_MAX      8u

const char *migration_message_name(enum migration_message_type type)
{
    static const char *const names[MIGRATION_MESSAGE_TYPES] = {
        "?",        "CONFIGURE", "RESERVED",  "REFUSED", "PAGES",  "ROUND_END",
        "ROUND_OK", "STATE",     "PREPARE",   "READY",   "GO",     "DONE",
        "FORGET",   "CANCEL",    "DISCARDED", "DISCARD", "QUERY",  "PACKED",
        "SAVED",    "DISKS",     "CONFIRM",   "JOIN",    "PASS",   "POST_COPY",
        "MISSING",  "FETCH",     "REQUEST",   "AWAIT",   "STATUS",
    };
    return type < MIGRATION_MESSAGE_TYPES ? names[type] : names[0];
}

/* The least and most content that a type may have (W2). */
static bool length_allowed(enum migration_message_type type, uint64_t argument, uint32_t length)
{
    switch (type) {
    case MIGRATION_CONFIGURE:
    case MIGRATION_DISKS:
        return length > 0 && length <= MIGRATION_CONFIGURE_BYTES_MAX + (1u << 20);
    case MIGRATION_REFUSED:
        return length <= 255;
    case MIGRATION_MISSING:
        return length > 0 && length <= 8 * MIGRATION_MISSING_WORDS && length % 8 == 0;
    case MIGRATION_STATE:
        return length > 0 && length <= MIGRATION_CONTENT_MAX;
    case MIGRATION_PAGES:
        return argument > 0 && argument <= MIGRATION_BATCH_PAGES && length >= argument * 8 &&
               length <= argument * (8 + RT_PAGE_BYTES) &&
               (length - argument * 8) % RT_PAGE_BYTES == 0;
    case MIGRATION_PACKED:
        return argument > 0 && argument <= MIGRATION_BATCH_PAGES && length >= argument * 8 &&
               length <= argument * (8 + RT_PAGE_BYTES);
    default:
        return length == 0;
    }
}

/* The least version that has a type. */
static uint32_t least_version(enum migration_message_type type)
{
    return type == MIGRATION_PACKED      ? MIGRATION_VERSION_PACKED
           : type == MIGRATION_SAVED     ? MIGRATION_VERSION_SAVED
           : type == MIGRATION_DISKS     ? MIGRATION_VERSION_DISKS
           : type == MIGRATION_CONFIRM   ? MIGRATION_VERSION_PERMIT
           : type >= MIGRATION_POST_COPY ? MIGRATION_VERSION_POST_COPY
           : type >= MIGRATION_JOIN      ? MIGRATION_VERSION_STREAMS
                                         : MIGRATION_VERSION;
}

void migration_encode_header(const struct migration_message *message,
                             uint8_t bytes[MIGRATION_HEADER_BYTES])
{
    struct encoder out = {.bytes = bytes, .capacity = MIGRATION_HEADER_BYTES};
    encode_u32(&out, MAGIC);
    encode_u16(&out,
               (uint16_t)(message->version != 0 ? message->version : least_version(message->type)));
    encode_u16(&out, (uint16_t)message->type);
    encode_u64(&out, message->id);
    encode_u64(&out, message->argument);
    encode_u32(&out, message->length);
    encode_u32(&out, message->crc);
}

enum rt_error migration_decode_header(const uint8_t bytes[MIGRATION_HEADER_BYTES],
                                      struct migration_message *message)
{
    struct decoder in = {.bytes = bytes, .length = MIGRATION_HEADER_BYTES};
    uint32_t magic = decode_u32(&in);
    uint32_t version = decode_u16(&in);
    uint32_t type = decode_u16(&in);
    if (magic != MAGIC || type == 0 || type >= MIGRATION_MESSAGE_TYPES ||
        version < least_version((enum migration_message_type)type) ||
        version > MIGRATION_VERSION_POST_COPY) {
        return RT_INVALID;
    }
    struct migration_message decoded = {.type = (enum migration_message_type)type,
                                        .version = version};
    decoded.id = decode_u64(&in);
    decoded.argument = decode_u64(&in);
    decoded.length = decode_u32(&in);
    decoded.crc = decode_u32(&in);
    if (!length_allowed(decoded.type, decoded.argument, decoded.length)) {
        return RT_INVALID;
    }
    *message = decoded;
    return RT_OK;
}

/* ---- CONFIGURE ---------------------------------------------------------------------------------------------------- */

void migration_encode_peer(struct encoder *out, const struct migration_peer *peer)
{
    encode_bytes(out, peer->name, MIGRATION_NAME_MAX);
    encode_u32(out, peer->address_count);
    for (uint32_t i = 0; i < peer->address_count; i++) {
        encode_u32(out, peer->addresses[i].ip4);
        encode_u16(out, peer->addresses[i].port);
    }
}

void migration_decode_peer(struct decoder *in, struct migration_peer *peer)
{
    decode_into(in, peer->name, MIGRATION_NAME_MAX);
    peer->address_count = decode_u32(in);
    in->failed |=
        peer->name[MIGRATION_NAME_MAX - 1] != 0 || peer->address_count > MIGRATION_ADDRESSES_MAX;
    for (uint32_t i = 0; i < peer->address_count && !in->failed; i++) {
        peer->addresses[i].ip4 = decode_u32(in);
        peer->addresses[i].port = decode_u16(in);
    }
}

uint32_t migration_encode_configure(const struct migration_configure *configure, uint8_t *bytes)
{
    struct encoder out = {.bytes = bytes,
                          .capacity = MIGRATION_CONFIGURE_BYTES_MAX + configure->config_length};
    encode_u64(&out, configure->request);
    encode_bytes(&out, configure->vm, MIGRATION_NAME_MAX);
    migration_encode_peer(&out, &configure->source);
    encode_u32(&out, configure->announcement.count);
    encode_u64(&out, (uint64_t)configure->announcement.spacing_ns);
    encode_u64(&out, (uint64_t)configure->announcement.step_ns);
    encode_u64(&out, (uint64_t)configure->announcement.spacing_ns_max);
    encode_u32(&out, configure->config_length);
    encode_bytes(&out, configure->config, configure->config_length);
    return out.length;
}

enum rt_error migration_decode_configure(const uint8_t *bytes, uint32_t length,
                                         struct migration_configure *configure)
{
    struct decoder in = {.bytes = bytes, .length = length};
    struct migration_configure c = {.request = decode_u64(&in)};
    decode_into(&in, c.vm, MIGRATION_NAME_MAX);
    migration_decode_peer(&in, &c.source);
    uint32_t count = decode_u32(&in);
    uint64_t spacing = decode_u64(&in);
    uint64_t step = decode_u64(&in);
    uint64_t spacing_max = decode_u64(&in);
    c.config_length = decode_u32(&in);
    c.config = decode_bytes(&in, c.config_length);
    if (!decode_finished(&in) || c.vm[0] == 0 || c.vm[MIGRATION_NAME_MAX - 1] != 0 ||
        c.source.address_count == 0 || count > ANNOUNCEMENTS_MAX || spacing > spacing_max ||
        step > ANNOUNCE_GAP_NS_MAX || spacing_max > ANNOUNCE_GAP_NS_MAX) {
        return RT_INVALID;
    }
    c.announcement =
        (struct rt_announcement){count, (rt_time)spacing, (rt_time)step, (rt_time)spacing_max};
    *configure = c;
    return RT_OK;
}

/* CONFIGURE's argument: 28 bits for each time-out, above 8 bits of flags. */
#define TIMEOUT_MASK  ((UINT64_C(1) << 28) - 1)
#define SILENCE_SHIFT 36u
#define DISKS_SHIFT   8u
#define NS_PER_MS     1000000

void migration_put_timeouts(struct migration_message *configure, struct migration_timeouts timeouts,
                            rt_time default_ns)
{
    if (timeouts.silence_ns != default_ns || timeouts.disks_ns != default_ns) {
        configure->version = MIGRATION_VERSION_TIMED;
        configure->argument |= (uint64_t)(timeouts.silence_ns / NS_PER_MS) << SILENCE_SHIFT |
                               (uint64_t)(timeouts.disks_ns / NS_PER_MS) << DISKS_SHIFT;
    }
}

struct migration_timeouts migration_get_timeouts(const struct migration_message *configure,
                                                 rt_time default_ns)
{
    rt_time silence_ns = (rt_time)(configure->argument >> SILENCE_SHIFT) * NS_PER_MS;
    rt_time disks_ns = (rt_time)(configure->argument >> DISKS_SHIFT & TIMEOUT_MASK) * NS_PER_MS;
    return (struct migration_timeouts){silence_ns > 0 ? silence_ns : default_ns,
                                       disks_ns > 0 ? disks_ns : default_ns};
}

/* ---- sending -------------------------------------------------------------------------------------------------------- */

/* Sets the CRC of header and of the content that it covers, and writes the header's bytes. */
static void seal(struct rt *rt, struct migration_message message, uint32_t content_crc,
                 uint32_t content_length, uint8_t bytes[MIGRATION_HEADER_BYTES])
{
    message.crc = 0;
    migration_encode_header(&message, bytes);
    uint32_t crc = rt_crc32c(rt, 0, bytes, MIGRATION_HEADER_BYTES);
    put_be32(bytes + CRC_AT, rt_crc32c_concat(rt, crc, content_crc, content_length));
}

static void seal_header(struct rt *rt, struct migration_message message, uint32_t content_crc,
                        uint8_t bytes[MIGRATION_HEADER_BYTES])
{
    seal(rt, message, content_crc, message.length, bytes);
}

/* The CRC of PACKED covers its entries and its pages as they were. */
static uint32_t covered_bytes(const struct migration_message *message, uint32_t page_count)
{
    return message->type == MIGRATION_PACKED
               ? 8 * (uint32_t)message->argument + RT_PAGE_BYTES * page_count
               : message->length;
}

enum rt_error migration_send(struct rt *rt, struct rt_stream *stream,
                             const struct migration_message *message, const void *content,
                             rt_time deadline)
{
    uint8_t header[MIGRATION_HEADER_BYTES];
    seal_header(rt, *message, rt_crc32c(rt, 0, content, message->length), header);
    const struct rt_slice slices[2] = {
        {.bytes = header, .length = MIGRATION_HEADER_BYTES},
        {.bytes = content, .length = message->length},
    };
    return rt_write(rt, stream, slices, message->length > 0 ? 2 : 1, deadline);
}

RT_BLOCKS static enum rt_error write_pages(struct rt *rt, struct rt_stream *stream, uint64_t id,
                                           const struct migration_batch *batch, rt_time deadline)
{
    uint8_t head[MIGRATION_HEADER_BYTES + 8 * MIGRATION_BATCH_PAGES];
    struct rt_slice slices[1 + MIGRATION_BATCH_PAGES];
    RT_ASSERT(rt, batch->count > 0 && batch->count <= MIGRATION_BATCH_PAGES);
    RT_ASSERT(rt, batch->page_count <= batch->count);
#pragma GCC unroll 8
    for (size_t i = 0, count = batch->count; i < count; i++) {
        put_be64(head + MIGRATION_HEADER_BYTES + 8 * i, batch->entries[i]);
    }
    uint32_t crc = rt_crc32c(rt, 0, head + MIGRATION_HEADER_BYTES, 8 * (size_t)batch->count);
    crc = rt_pages_crc32c(rt, crc, batch->pages, batch->page_count);
#pragma GCC unroll 4
    for (size_t i = 0, count = batch->page_count; i < count; i++) {
        slices[1 + i] = (struct rt_slice){.page = batch->pages[i], .length = RT_PAGE_BYTES};
    }
    struct migration_message message = {
        .type = MIGRATION_PAGES,
        .id = id,
        .argument = batch->count,
        .length = 8 * batch->count + RT_PAGE_BYTES * batch->page_count,
    };
    seal_header(rt, message, crc, head);
    slices[0] =
        (struct rt_slice){.bytes = head, .length = MIGRATION_HEADER_BYTES + 8 * batch->count};
    return rt_write(rt, stream, slices, 1 + batch->page_count, deadline);
}

void migration_pack(struct rt *rt, struct migration_batch *batch)
{
    batch->is_packed = true;
    for (uint32_t i = 0; i < batch->page_count; i++) {
        if (rt_page_compress(rt, batch->pages[i], &batch->packed[i]) != RT_OK) {
            batch->packed[i] = (struct rt_slice){0}; /* it goes as it is */
        }
        RT_ASSERT(rt, batch->packed[i].length < RT_PAGE_BYTES);
    }
}

RT_BLOCKS static enum rt_error write_packed(struct rt *rt, struct rt_stream *stream, uint64_t id,
                                            const struct migration_batch *batch, rt_time deadline)
{
    uint8_t head[MIGRATION_HEADER_BYTES + 8 * MIGRATION_BATCH_PAGES];
    struct rt_slice slices[1 + MIGRATION_BATCH_PAGES];
    uint32_t page = 0, length = 8 * batch->count;
    RT_ASSERT(rt, batch->count > 0 && batch->count <= MIGRATION_BATCH_PAGES);
    RT_ASSERT(rt, batch->page_count <= batch->count);
    for (uint32_t i = 0; i < batch->count; i++) {
        uint32_t wire = 0;
        if ((batch->entries[i] & 1) == 0) {
            slices[1 + page] =
                batch->packed[page].length > 0
                    ? batch->packed[page]
                    : (struct rt_slice){.page = batch->pages[page], .length = RT_PAGE_BYTES};
            wire = slices[1 + page++].length;
        }
        length += wire;
        put_be64(head + MIGRATION_HEADER_BYTES + 8 * i, batch->entries[i] >> 1 << 16 | wire);
    }
    uint32_t crc = rt_crc32c(rt, 0, head + MIGRATION_HEADER_BYTES, 8 * (size_t)batch->count);
    crc = rt_pages_crc32c(rt, crc, batch->pages, batch->page_count);
    struct migration_message message = {
        .type = MIGRATION_PACKED, .id = id, .argument = batch->count, .length = length};
    seal(rt, message, crc, covered_bytes(&message, batch->page_count), head);
    slices[0] =
        (struct rt_slice){.bytes = head, .length = MIGRATION_HEADER_BYTES + 8 * batch->count};
    return rt_write(rt, stream, slices, 1 + batch->page_count, deadline);
}

uint64_t migration_batch_bytes(const struct migration_batch *batch)
{
    uint64_t bytes = MIGRATION_HEADER_BYTES + 8 * batch->count + RT_PAGE_BYTES * batch->page_count;
    for (uint32_t i = 0; batch->is_packed && i < batch->page_count; i++) {
        bytes -= batch->packed[i].length > 0 ? RT_PAGE_BYTES - batch->packed[i].length : 0;
    }
    return bytes;
}

enum rt_error migration_write_batch(struct rt *rt, struct rt_stream *stream, uint64_t id,
                                    const struct migration_batch *batch, rt_time deadline)
{
    return batch->is_packed ? write_packed(rt, stream, id, batch, deadline)
                            : write_pages(rt, stream, id, batch, deadline);
}

enum rt_error migration_send_pages(struct rt *rt, struct rt_stream *stream, uint64_t id,
                                   struct migration_batch *batch, rt_time deadline)
{
    enum rt_error err = migration_write_batch(rt, stream, id, batch, deadline);
    migration_release_batch(rt, batch);
    return err;
}

/* ---- receiving ------------------------------------------------------------------------------------------------------ */

enum rt_error migration_receive(struct rt *rt, struct rt_stream *stream,
                                struct migration_message *message, rt_time deadline)
{
    uint8_t bytes[MIGRATION_HEADER_BYTES];
    enum rt_error err = rt_read_bytes(rt, stream, bytes, sizeof bytes, deadline);
    if (err != RT_OK) {
        return err;
    }
    err = migration_decode_header(bytes, message);
    if (err != RT_OK) {
        return err;
    }
    if (message->length == 0) { /* nothing follows that would be checked later */
        struct migration_message sealed = *message;
        uint8_t again[MIGRATION_HEADER_BYTES];
        seal_header(rt, sealed, 0, again);
        return memcmp(bytes, again, sizeof bytes) == 0 ? RT_OK : RT_INVALID;
    }
    return RT_OK;
}

/* Compares the CRC that came with the header with that of what came. */
static enum rt_error check_crc(struct rt *rt, const struct migration_message *message,
                               uint32_t content_crc, uint32_t covered)
{
    uint8_t sealed[MIGRATION_HEADER_BYTES];
    seal(rt, *message, content_crc, covered, sealed);
    return get_be32(sealed + CRC_AT) == message->crc ? RT_OK : RT_INVALID;
}

enum rt_error migration_receive_content(struct rt *rt, struct rt_stream *stream,
                                        const struct migration_message *message, uint8_t **content,
                                        rt_time deadline)
{
    RT_ASSERT(rt, length_allowed(message->type, message->argument, message->length)); /* W2 */
    *content = NULL;
    if (message->length == 0) {
        return RT_OK;
    }
    uint8_t *bytes = rt_alloc(rt, message->length);
    if (bytes == NULL) {
        return RT_NO_MEMORY;
    }
    enum rt_error err = RT_OK;
    for (uint32_t at = 0, step = 65536; at < message->length && err == RT_OK;) {
        uint32_t piece = message->length - at < step ? message->length - at : step;
        err = rt_read_bytes(rt, stream, bytes + at, piece, deadline);
        at += stream_step_shrinks(&step, &err) ? 0 : piece;
    }
    if (err == RT_OK) {
        err = check_crc(rt, message, rt_crc32c(rt, 0, bytes, message->length), message->length);
    }
    if (err != RT_OK) {
        rt_free(rt, bytes);
        return err;
    }
    *content = bytes;
    return RT_OK;
}

/* Takes the next `length` bytes of the slices, whatever the cuts; `at` and `into` say where they begin and are moved on. As many parts as were
 * made of them, 0 where there would be too many. */
static uint32_t take_parts(const struct rt_slices *slices, uint32_t length, uint32_t *at,
                           uint32_t *into, struct rt_slice parts[PAGE_PARTS_MAX])
{
    uint32_t bytes = 0, count = 0;
    while (bytes < length && count < PAGE_PARTS_MAX && *at < slices->count) {
        struct rt_slice part = slices->items[*at];
        part.offset += *into;
        part.length -= *into;
        if (part.length > length - bytes) {
            part.length = length - bytes;
            *into += part.length;
        } else {
            (*at)++;
            *into = 0;
        }
        bytes += part.length;
        parts[count++] = part;
    }
    return bytes == length ? count : 0;
}

/* Makes `count` pages from slices that hold exactly their bytes on the wire; hands them to the batch. */
static enum rt_error take_pages(struct rt *rt, const struct rt_slices *slices,
                                const uint16_t *lengths, uint32_t count,
                                struct migration_batch *batch)
{
    struct rt_slice parts[PAGE_PARTS_MAX];
    uint32_t at = 0, into = 0; /* slice, and bytes of it already used */
    for (uint32_t page = 0; page < count; page++) {
        struct rt_page *out = &batch->pages[batch->page_count];
        uint32_t part_count = take_parts(slices, lengths[page], &at, &into, parts);
        if (part_count == 0) {
            return RT_INVALID;
        }
        enum rt_error err = lengths[page] == RT_PAGE_BYTES
                                ? rt_page_make(rt, parts, part_count, out)
                                : rt_page_expand(rt, parts, part_count, out);
        if (err != RT_OK) {
            return err;
        }
        batch->page_count++;
    }
    return RT_OK;
}

/* The usual case: each slice is one whole page. Their references then move to the batch. */
static bool take_whole_pages(struct rt_slices *slices, uint32_t count, uint64_t bytes,
                             struct migration_batch *batch)
{
    struct rt_page *out = &batch->pages[batch->page_count];
    const struct rt_slice *items = slices->items;
    if (slices->count != count || bytes != (uint64_t)count * RT_PAGE_BYTES) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (items[i].bytes != NULL || items[i].offset != 0 || items[i].length != RT_PAGE_BYTES) {
            return false;
        }
        out[i] = items[i].page;
    }
    batch->page_count += count;
    slices->count = 0;
    return true;
}

/* The entries of PAGES. Returns how many pages follow them. */
static uint32_t decode_entries(const uint8_t *bytes, size_t count, uint64_t *entries,
                               uint16_t lengths[MIGRATION_BATCH_PAGES])
{
    uint64_t zeroes = 0;
#pragma GCC unroll 8
    for (size_t i = 0; i < count; i++) {
        zeroes += bytes[8 * i + 7] & 1u;
        entries[i] = get_be64(bytes + 8 * i);
    }
    for (size_t i = 0; i < MIGRATION_BATCH_PAGES; i++) {
        lengths[i] = RT_PAGE_BYTES;
    }
    return (uint32_t)(count - zeroes);
}

/* Reads the entries of PAGES or PACKED, the latter's turned into the former's, and how many bytes each page has on the wire. INVALID where
 * they name other content than the length has room for. */
RT_BLOCKS static enum rt_error receive_entries(struct rt *rt, struct rt_stream *stream,
                                               const struct migration_message *message,
                                               struct migration_batch *batch,
                                               uint16_t lengths[MIGRATION_BATCH_PAGES],
                                               uint32_t *pages, uint32_t *crc, rt_time deadline)
{
    uint8_t bytes[8 * MIGRATION_BATCH_PAGES];
    bool packed = message->type == MIGRATION_PACKED;
    uint32_t content = 0;
    batch->count = (uint32_t)message->argument;
    enum rt_error err = rt_read_bytes(rt, stream, bytes, 8 * (size_t)batch->count, deadline);
    if (err != RT_OK) {
        return err;
    }
    *crc = rt_crc32c(rt, 0, bytes, 8 * (size_t)batch->count);
    *pages = 0;
    if (!packed) {
        *pages = decode_entries(bytes, batch->count, batch->entries, lengths);
        content = *pages * RT_PAGE_BYTES;
    }
    for (uint32_t i = 0; packed && i < batch->count; i++) {
        uint64_t entry = get_be64(bytes + 8 * i);
        uint32_t wire = (uint32_t)(entry & 0xffff);
        if (wire > RT_PAGE_BYTES) {
            return RT_INVALID;
        }
        batch->entries[i] = entry >> 16 << 1 | (wire == 0);
        if (wire > 0) {
            lengths[(*pages)++] = (uint16_t)wire;
            content += wire;
        }
    }
    return content == message->length - 8 * batch->count ? RT_OK : RT_INVALID;
}

/* As many of the pages that are left as fit a read. */
static uint32_t pages_of_read(const uint16_t *lengths, uint32_t left, uint32_t step,
                              uint64_t *bytes)
{
    uint32_t count = 0;
    *bytes = 0;
    while (count < left && *bytes + lengths[count] <= step) {
        *bytes += lengths[count++];
    }
    return count;
}

enum rt_error migration_receive_pages(struct rt *rt, struct rt_stream *stream,
                                      const struct migration_message *message,
                                      struct migration_batch *batch, struct rt_slices *slices,
                                      rt_time deadline)
{
    uint32_t pages = 0, crc = 0, step = READ_BYTES;
    uint16_t lengths[MIGRATION_BATCH_PAGES];
    RT_ASSERT(rt, message->type == MIGRATION_PAGES || message->type == MIGRATION_PACKED);
    RT_ASSERT(rt, message->argument > 0 && message->argument <= MIGRATION_BATCH_PAGES); /* W2 */
    batch->page_count = 0;
    batch->is_packed = false;
    enum rt_error err =
        receive_entries(rt, stream, message, batch, lengths, &pages, &crc, deadline);
    bool all_whole = message->length == 8 * batch->count + RT_PAGE_BYTES * pages;
    while (err == RT_OK && batch->page_count < pages) {
        const uint16_t *next = &lengths[batch->page_count];
        uint32_t left = pages - batch->page_count;
        uint32_t count = left < step / RT_PAGE_BYTES ? left : step / RT_PAGE_BYTES;
        uint64_t bytes = (uint64_t)count * RT_PAGE_BYTES;
        if (all_whole) {
            struct rt_page_reads reads = {.piece_pages = count,
                                          .pieces = left / count,
                                          .pages = &batch->pages[batch->page_count],
                                          .crc = crc};
            err = rt_read_pages(rt, stream, &reads, slices, deadline);
            batch->page_count += reads.page_count;
            crc = reads.crc;
        } else {
            count = pages_of_read(next, left, step, &bytes);
            err = rt_read_exact(rt, stream, bytes, slices, deadline);
        }
        if (stream_step_shrinks(&step, &err)) {
            continue;
        }
        uint32_t first = batch->page_count;
        if (err == RT_OK && !take_whole_pages(slices, count, bytes, batch)) {
            err = take_pages(rt, slices, next, count, batch);
        }
        crc = rt_pages_crc32c(rt, crc, &batch->pages[first], batch->page_count - first);
        rt_release(rt, slices);
    }
    if (err == RT_OK) {
        RT_ASSERT(rt, batch->page_count == pages); /* W1 */
        err = check_crc(rt, message, crc, covered_bytes(message, pages));
    }
    if (err != RT_OK) {
        migration_release_batch(rt, batch);
    }
    return err;
}

enum rt_error migration_receive_packed(struct rt *rt, struct rt_stream *stream,
                                       const struct migration_message *message,
                                       struct migration_batch *batch, rt_time deadline)
{
    struct migration_unexpanded *wire = &batch->unexpanded;
    RT_ASSERT(rt, message->type == MIGRATION_PACKED && batch->page_count == 0);
    wire->message = *message;
    enum rt_error err = receive_entries(rt, stream, message, batch, wire->lengths, &wire->pages,
                                        &wire->crc, deadline);
    for (uint32_t at = 0, step = READ_BYTES; err == RT_OK && at < wire->pages;) {
        uint64_t bytes = 0;
        uint32_t count = pages_of_read(&wire->lengths[at], wire->pages - at, step, &bytes);
        err = rt_read_exact(rt, stream, bytes, &wire->slices, deadline);
        at += stream_step_shrinks(&step, &err) ? 0 : count;
    }
    if (err != RT_OK) {
        migration_release_batch(rt, batch);
    }
    return err;
}

enum rt_error migration_expand(struct rt *rt, struct migration_batch *batch)
{
    const struct migration_unexpanded *wire = &batch->unexpanded;
    enum rt_error err = take_pages(rt, &wire->slices, wire->lengths, wire->pages, batch);
    if (err == RT_OK) {
        err =
            check_crc(rt, &wire->message, rt_pages_crc32c(rt, wire->crc, batch->pages, wire->pages),
                      covered_bytes(&wire->message, wire->pages));
    }
    if (err != RT_OK) {
        migration_release_batch(rt, batch);
    }
    return err;
}

void migration_move_batch(struct migration_batch *to, struct migration_batch *from)
{
    size_t packed_bytes = from->is_packed ? from->page_count * sizeof from->packed[0] : 0;
    memcpy(to, from, offsetof(struct migration_batch, packed) + packed_bytes);
    to->unexpanded = from->unexpanded;
    from->count = from->page_count = 0;
    from->is_packed = false;
    from->unexpanded.slices = (struct rt_slices){0};
}

void migration_release_batch(struct rt *rt, struct migration_batch *batch)
{
    if (batch->unexpanded.slices.items != NULL) {
        rt_release_all(rt, &batch->unexpanded.slices);
    }
    rt_pages_unref(rt, batch->pages, batch->page_count);
    for (uint32_t i = 0; batch->is_packed && i < batch->page_count; i++) {
        if (batch->packed[i].length > 0) {
            rt_page_unref(rt, batch->packed[i].page);
            batch->packed[i] = (struct rt_slice){0};
        }
    }
    batch->is_packed = false;
    batch->page_count = 0;
    batch->count = 0;
}
