/* cluster/replica/wire/replica_line.c - heads and chunks on a stream: compression and the rate limit. */
#include "cluster/replica/wire/replica_line.h"

#include "cluster/base/format.h"
#include "rt/basics.h"

#include <string.h>

#define READ_BYTES   8192u  /* A read size that any receive buffer can hold. */
#define DRAIN_BYTES  65536u /* The bytes that replica_line_drain discards at a time. */
#define PACED_SLICES 8u     /* The slices written at a time under a rate limit. */
/* After N incompressible pages in a row, compression is tried only on every Nth page. */
#define PROBE_EVERY   16u
#define PACE_SLACK_NS INT64_C(100000000)
/* Waits on the stream have no deadline. The stream's idle timeout ends them when no data moves. */
#define WHILE_IT_MOVES RT_FOREVER

struct replica_line *replica_line_new(struct rt *rt, struct rt_stream *stream, const char *host)
{
    struct replica_line *line = rt_alloc(rt, sizeof *line);
    if (line == NULL) {
        rt_close(rt, stream);
        return NULL;
    }
    line->rt = rt;
    line->stream = stream;
    line->host = host;
    rt_set_patience(rt, stream, REPLICA_LINE_TIMEOUT_NS);
    return line;
}

void replica_line_free(struct replica_line *line)
{
    if (line != NULL) {
        rt_close(line->rt, line->stream);
        rt_release_all(line->rt, &line->received);
        rt_free(line->rt, line);
    }
}

static struct rt_slice slice_of(const char *text)
{
    return (struct rt_slice){.bytes = text, .length = (uint32_t)strlen(text)};
}

/* Writes the slices to the stream without the rate limit, and on success adds their length to
 * `line->bytes`. */
RT_BLOCKS static enum rt_error put(struct replica_line *line, const struct rt_slice *slices,
                                   uint32_t count)
{
    enum rt_error err = rt_write(line->rt, line->stream, slices, count, WHILE_IT_MOVES);
    for (uint32_t i = 0; i < count && err == RT_OK; i++) {
        line->bytes += slices[i].length;
    }
    return err;
}

RT_BLOCKS static enum rt_error get(struct replica_line *line, void *bytes, uint32_t length)
{
    return rt_read_bytes(line->rt, line->stream, bytes, length, WHILE_IT_MOVES);
}

/* ---- heads ---- */

enum rt_error replica_line_write(struct replica_line *line, const struct replica_message *message,
                                 const void *body)
{
    char head[REPLICA_HEAD_BYTES];
    const struct rt_slice slices[] = {
        {.bytes = head, .length = replica_message_print(message, line->host, head)},
        {.bytes = body, .length = (uint32_t)message->length},
    };
    return put(line, slices, message->length > 0 ? 2 : 1);
}

/* Both ends take turns, so whatever has arrived behind a head is its body. */
enum rt_error replica_line_read(struct replica_line *line, struct replica_message *out)
{
    uint32_t have = 0;
    for (uint32_t end = 4; end <= sizeof line->head; end++) {
        if (have < end) {
            uint64_t wanted = have + rt_readable(line->rt, line->stream);
            wanted = wanted < end ? end : wanted;
            wanted = wanted > sizeof line->head ? sizeof line->head : wanted;
            enum rt_error err = get(line, line->head + have, (uint32_t)wanted - have);
            if (err != RT_OK) {
                return err;
            }
            have = (uint32_t)wanted;
        }
        if (memcmp(line->head + end - 4, "\r\n\r\n", 4) == 0) {
            line->extra_at = end;
            line->extra_end = have;
            bool is_valid =
                replica_message_parse(line->head, end, out) && out->version <= REPLICA_VERSION;
            return is_valid && have - end <= out->length ? RT_OK : RT_INVALID;
        }
    }
    return RT_INVALID;
}

enum rt_error replica_line_read_body(struct replica_line *line, uint8_t *bytes, uint32_t length)
{
    uint32_t have = line->extra_end - line->extra_at;
    enum rt_error err = RT_OK;
    RT_ASSERT(line->rt, have <= length);
    memcpy(bytes, line->head + line->extra_at, have);
    for (; have < length && err == RT_OK; have += READ_BYTES) {
        err = get(line, bytes + have, length - have < READ_BYTES ? length - have : READ_BYTES);
    }
    line->bytes += length;
    return err;
}

/* ---- writing chunks ---- */

/* Returns the page in its wire form, compressed if possible. The caller owns the reference. */
static struct rt_slice pack(struct replica_line *line, struct rt_page page)
{
    struct rt_slice packed;
    bool tries = line->incompressible < PROBE_EVERY || line->incompressible % PROBE_EVERY == 0;
    if (line->compress && tries && rt_page_compress(line->rt, page, &packed) == RT_OK) {
        line->incompressible = 0;
        return packed;
    }
    line->incompressible++;
    return (struct rt_slice){.page = rt_page_ref(line->rt, page), .length = RT_PAGE_BYTES};
}

/* Writes the first `count` of `line->slices`, sleeping as needed to keep to `rate_bps`. */
RT_BLOCKS static enum rt_error put_paced(struct replica_line *line, uint32_t count)
{
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < count && err == RT_OK; i += PACED_SLICES) {
        uint64_t before = line->bytes;
        rt_time earliest = rt_now(line->rt) - PACE_SLACK_NS;
        line->paced_until = line->paced_until > earliest ? line->paced_until : earliest;
        err = put(line, line->slices + i, count - i < PACED_SLICES ? count - i : PACED_SLICES);
        line->paced_until += (rt_time)((line->bytes - before) * 8 * RT_S / line->rate_bps);
        if (err == RT_OK) {
            err = rt_sleep_until(line->rt, line->paced_until);
        }
    }
    return err;
}

enum rt_error replica_line_write_chunk(struct replica_line *line, const struct batch *batch,
                                       uint64_t from, uint64_t to)
{
    struct replica_chunk *chunk = &line->chunk;
    struct encoder table = {.bytes = line->table, .capacity = sizeof line->table};
    uint32_t count = 2, bytes = 0;
    char size[16];
    chunk->from = from;
    chunk->to = to;
    chunk->count = batch->count;
    for (uint32_t i = 0; i < batch->count; i++) {
        chunk->pages[i] = (struct replica_chunk_page){batch->numbers[i], batch->crcs[i], 0};
        if (!rt_page_is_zero(line->rt, batch->data[i].page)) {
            line->slices[count] = pack(line, batch->data[i].page);
            chunk->pages[i].length = (uint16_t)line->slices[count++].length;
            bytes += chunk->pages[i].length;
        }
    }
    replica_chunk_encode(chunk, &table);
    line->slices[0] = slice_of(format_text(size, sizeof size, "%x\r\n", table.length + bytes));
    line->slices[1] = (struct rt_slice){.bytes = line->table, .length = table.length};
    line->slices[count] = slice_of("\r\n");
    enum rt_error err =
        line->rate_bps > 0 ? put_paced(line, count + 1) : put(line, line->slices, count + 1);
    for (uint32_t i = 2; i < count; i++) {
        rt_page_unref(line->rt, line->slices[i].page);
    }
    return err;
}

enum rt_error replica_line_end_chunks(struct replica_line *line)
{
    const struct rt_slice last = slice_of("0\r\n\r\n");
    return put(line, &last, 1);
}

/* ---- reading chunks ---- */

/* Reads the line that gives the size of an HTTP chunk. Returns INVALID if it is malformed or too
 * long. */
RT_BLOCKS static enum rt_error read_size(struct replica_line *line, uint64_t *out)
{
    char text[16];
    for (uint32_t length = 1; length <= sizeof text; length++) {
        enum rt_error err = get(line, &text[length - 1], 1);
        if (err != RT_OK) {
            return err;
        }
        if (text[length - 1] == '\n') {
            return replica_chunk_size_parse(text, length, out) ? RT_OK : RT_INVALID;
        }
    }
    return RT_INVALID;
}

/* Reads and checks a chunk's table, and subtracts its length from `*size`. */
RT_BLOCKS static enum rt_error read_table(struct replica_line *line, uint64_t *size)
{
    enum rt_error err = get(line, line->table, REPLICA_CHUNK_HEAD);
    if (err != RT_OK) {
        return err;
    }
    struct decoder in = {.bytes = line->table, .length = replica_chunk_table_bytes(line->table)};
    if (in.length == 0 || in.length > *size) {
        return RT_INVALID;
    }
    *size -= in.length;
    err = get(line, line->table + REPLICA_CHUNK_HEAD, in.length - REPLICA_CHUNK_HEAD);
    if (err != RT_OK || !replica_chunk_decode(&in, &line->chunk)) {
        return err != RT_OK ? err : RT_INVALID;
    }
    uint64_t named = 0;
    for (uint32_t i = 0; i < line->chunk.count; i++) {
        named += line->chunk.pages[i].length;
    }
    return named == *size ? RT_OK : RT_INVALID;
}

/* Reads a chunk's pages, as many at a time as the receive buffer holds, and never part of a page
 * (rt.h R2). */
RT_BLOCKS static enum rt_error read_pages(struct replica_line *line, uint64_t size)
{
    const struct replica_chunk *chunk = &line->chunk;
    for (uint32_t first = 0; first < chunk->count && size > 0;) {
        uint32_t end = first;
        uint64_t bytes = 0;
        while (end < chunk->count && bytes + chunk->pages[end].length <= size) {
            bytes += chunk->pages[end++].length;
        }
        enum rt_error err =
            rt_read_exact(line->rt, line->stream, bytes, &line->received, WHILE_IT_MOVES);
        if (err == RT_INVALID && size > READ_BYTES) {
            size /= 2;
        } else if (err != RT_OK) {
            return err;
        } else {
            first = end;
        }
    }
    return RT_OK;
}

/* Adds the pages of the received chunk to the empty batch `out`. Returns INVALID if a page's CRC is
 * wrong. */
static enum rt_error unpack(struct replica_line *line, struct batch *out)
{
    struct batch_reader reader = {.slices = &line->received};
    for (uint32_t i = 0; i < line->chunk.count; i++) {
        const struct replica_chunk_page *entry = &line->chunk.pages[i];
        struct rt_page page = {0};
        enum rt_error err =
            entry->length > 0 ? batch_reader_next(line->rt, &reader, entry->length, &page) : RT_OK;
        if (err != RT_OK) {
            return err;
        }
        batch_add(line->rt, out, entry->number, page, rt_page_crc32c(line->rt, page));
        rt_page_unref(line->rt, page);
        if (out->crcs[i] != entry->crc) {
            return RT_INVALID;
        }
    }
    return RT_OK;
}

enum rt_error replica_line_read_chunk(struct replica_line *line, struct batch *out)
{
    uint64_t size = 0;
    char end[2];
    batch_clear(line->rt, out);
    enum rt_error err = read_size(line, &size);
    bool is_last = size == 0;
    if (err == RT_OK && !is_last) {
        err = read_table(line, &size);
        err = err == RT_OK ? read_pages(line, size) : err;
        err = err == RT_OK ? unpack(line, out) : err;
        rt_release(line->rt, &line->received);
    }
    err = err == RT_OK ? get(line, end, sizeof end) : err;
    if (err == RT_OK && memcmp(end, "\r\n", sizeof end) != 0) {
        return RT_INVALID;
    }
    return err == RT_OK && is_last ? RT_NOT_FOUND : err;
}

void replica_line_drain(struct replica_line *line)
{
    while (rt_read_some(line->rt, line->stream, DRAIN_BYTES, &line->received, WHILE_IT_MOVES) ==
           RT_OK) {
        rt_release(line->rt, &line->received);
    }
}
