/* san/share/share_wire.c - reads and writes fields, and frames messages. */
#include "san/share/share_wire.h"

#include "rt/basics.h"
#include "rt/wire_bytes.h"
#include "san/iscsi/iscsi_pdu.h"

#include <string.h>

#define LAST_FRAGMENT 0x80000000u /* RFC 5531 11, Record Marking Standard */
#define SHORT_BYTES   512u        /* A message up to this size is read entirely into its head. */

/* ---- reading fields ---- */

const uint8_t *share_take_bytes(struct share_reader *in, uint32_t length)
{
    in->failed |= length > in->length - in->at;
    if (in->failed) {
        return NULL;
    }
    in->at += length;
    return in->bytes + in->at - length;
}

uint64_t share_take(struct share_reader *in, uint32_t bytes)
{
    const uint8_t *at = share_take_bytes(in, bytes);
    uint64_t value = 0;
    if (at != NULL && in->is_big_endian && bytes == 4) {
        return get_be32(at);
    }
    for (uint32_t i = 0; at != NULL && i < bytes; i++) {
        value = value << 8 | at[in->is_big_endian ? i : bytes - 1 - i];
    }
    return value;
}

void share_take_into(struct share_reader *in, void *out, uint32_t length)
{
    const uint8_t *at = share_take_bytes(in, length);
    if (at != NULL) {
        memcpy(out, at, length);
    } else {
        memset(out, 0, length);
    }
}

struct share_reader share_part(struct share_reader *in, uint64_t offset, uint64_t length)
{
    offset = length > 0 ? offset : 0;
    in->failed |= offset > in->length || length > in->length - offset;
    return (struct share_reader){.bytes = in->bytes + (in->failed ? 0 : offset),
                                 .length = in->failed ? 0 : (uint32_t)length,
                                 .is_big_endian = in->is_big_endian,
                                 .failed = in->failed};
}

/* ---- writing fields ---- */

void share_message_init(struct share_message *message, struct rt *rt, bool is_big_endian)
{
    memset(message, 0, offsetof(struct share_message, small));
    message->rt = rt;
    message->head = message->small;
    message->capacity = sizeof message->small;
    message->is_big_endian = is_big_endian;
}

void share_message_close(struct share_message *message)
{
    if (message->head != message->small) {
        rt_free(message->rt, message->head);
    }
    if (!message->borrows_data && message->data.items != NULL) {
        rt_release_all(message->rt, &message->data);
    }
    share_message_init(message, message->rt, message->is_big_endian);
}

struct share_reader share_message_reader(const struct share_message *message)
{
    return (struct share_reader){
        .bytes = message->head, .length = message->length, .is_big_endian = message->is_big_endian};
}

/* Grows the head by `bytes` and returns the new space, or NULL after a failure. */
static uint8_t *extend(struct share_message *out, size_t bytes)
{
    if (!out->failed && bytes > out->capacity - out->length) {
        size_t capacity = 2 * (size_t)out->length + bytes;
        uint8_t *head = capacity <= UINT32_MAX ? rt_alloc(out->rt, capacity) : NULL;
        out->failed = head == NULL;
        if (head != NULL) {
            memcpy(head, out->head, out->length);
            rt_free(out->rt, out->head != out->small ? out->head : NULL);
            out->head = head;
            out->capacity = (uint32_t)capacity;
        }
    }
    if (out->failed) {
        return NULL;
    }
    out->length += (uint32_t)bytes;
    return out->head + out->length - bytes;
}

/* Encodes an integer field at `at` in the given byte order. A field of more than 8 bytes is filled
 * with zeroes. */
static void store(uint8_t *at, struct share_field field, bool is_big_endian)
{
    if (field.bytes > 8) {
        memset(at, 0, field.bytes);
    } else if (is_big_endian && field.bytes == 4) {
        put_be32(at, (uint32_t)field.value);
    } else {
        for (uint32_t i = 0; i < field.bytes; i++, field.value >>= 8) {
            at[is_big_endian ? field.bytes - 1 - i : i] = (uint8_t)field.value;
        }
    }
}

void share_put_fields(struct share_message *out, const struct share_field *fields, size_t count)
{
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++) {
        bytes += fields[i].bytes;
    }
    uint8_t *at = extend(out, bytes);
    for (size_t i = 0; at != NULL && i < count; at += fields[i++].bytes) {
        store(at, fields[i], out->is_big_endian);
    }
}

void share_put_bytes(struct share_message *out, const void *bytes, size_t length)
{
    uint8_t *at = extend(out, length);
    if (at != NULL && length > 0) {
        memcpy(at, bytes, length);
    }
}

void share_align(struct share_message *out, uint32_t step)
{
    SHARE_PUT(out, {(step - out->length % step) % step, 0});
}

void share_patch(struct share_message *out, uint32_t at, struct share_field field)
{
    if (!out->failed) {
        RT_ASSERT(out->rt, at + field.bytes <= out->length);
        store(out->head + at, field, out->is_big_endian);
    }
}

void share_flatten(struct share_message *message)
{
    uint8_t *at = extend(message, message->data_bytes);
    if (at != NULL) {
        (void)iscsi_slices_copy(message->rt, &message->data, at, message->data_bytes);
    }
    rt_release(message->rt, &message->data);
    message->data_bytes = 0;
}

/* ---- data ---- */

enum rt_error share_slices_add(struct rt *rt, struct rt_slices *out, const uint8_t *bytes,
                               uint64_t length)
{
    static const uint8_t zeroes[RT_PAGE_BYTES];
    if (!iscsi_slices_reserve(rt, out, (uint32_t)(length / RT_PAGE_BYTES) + 1)) {
        return RT_NO_MEMORY;
    }
    for (uint64_t at = 0; at < length; at += RT_PAGE_BYTES) {
        struct rt_slice slice = {.length = (uint32_t)min_u64(length - at, RT_PAGE_BYTES)};
        const struct rt_slice parts[] = {
            {.bytes = bytes != NULL ? bytes + at : zeroes, .length = slice.length},
            {.bytes = zeroes, .length = RT_PAGE_BYTES - slice.length}};
        if (bytes == NULL && at > 0) {
            slice.page = rt_page_ref(rt, out->items[out->count - 1].page);
        } else if (rt_page_make(rt, parts, parts[1].length > 0 ? 2 : 1, &slice.page) != RT_OK) {
            return RT_NO_MEMORY;
        }
        out->items[out->count++] = slice;
    }
    return RT_OK;
}

enum rt_error share_message_take(struct share_message *message, struct share_range range,
                                 struct rt_slices *out)
{
    if (range.bytes == 0) {
        return RT_OK;
    }
    if (range.offset == message->length && range.bytes <= message->data_bytes) {
        if (range.bytes < message->data_bytes) {
            iscsi_slices_cut(message->rt, &message->data, range.bytes);
        }
        message->data_bytes = 0;
        if (out->items == NULL) {
            *out = message->data;
            message->data = (struct rt_slices){0};
            return RT_OK;
        }
        return iscsi_slices_move(message->rt, out, &message->data) ? RT_OK : RT_NO_MEMORY;
    }
    struct share_reader all = share_message_reader(message);
    struct share_reader part = share_part(&all, range.offset, range.bytes);
    return part.failed ? RT_INVALID : share_slices_add(message->rt, out, part.bytes, part.length);
}

/* ---- streams ---- */

/* Reads `length` more bytes into the head, in pieces that fit any receive buffer. Another task
 * may close the stream between two reads. */
RT_BLOCKS static enum rt_error read_head(struct rt_stream *const *stream, struct share_message *out,
                                         uint32_t length)
{
    uint8_t *at = extend(out, length);
    enum rt_error err = at != NULL ? RT_OK : RT_NO_MEMORY;
    for (uint32_t done = 0; done < length && err == RT_OK; done += RT_PAGE_BYTES) {
        err = *stream == NULL
                  ? RT_CANCELLED
                  : rt_read_bytes(out->rt, *stream, at + done,
                                  (uint32_t)min_u64(length - done, RT_PAGE_BYTES), RT_FOREVER);
    }
    return err;
}

/* Reads from the stream until the message has `length` bytes of data. Returns RT_CANCELLED if
 * `*stream` has become NULL. */
RT_BLOCKS static enum rt_error read_data(struct rt_stream *const *stream, struct share_message *out,
                                         uint32_t length)
{
    for (uint32_t step = length; out->data_bytes < length;) {
        uint32_t piece = (uint32_t)min_u64(length - out->data_bytes, step);
        enum rt_error err = *stream == NULL
                                ? RT_CANCELLED
                                : rt_read_exact(out->rt, *stream, piece, &out->data, RT_FOREVER);
        if (err == RT_INVALID && step > RT_PAGE_BYTES) {
            step = RT_PAGE_BYTES; /* the receive buffer is smaller */
        } else if (err != RT_OK) {
            return err;
        } else {
            out->data_bytes += piece;
        }
    }
    return RT_OK;
}

enum rt_error share_receive(struct rt_stream *const *stream, const struct share_framing *framing,
                            void *context, struct share_message *out)
{
    for (;;) {
        uint8_t mark[4];
        enum rt_error err = *stream == NULL
                                ? RT_CANCELLED
                                : rt_read_bytes(out->rt, *stream, mark, sizeof mark, RT_FOREVER);
        if (err != RT_OK) {
            return err;
        }

        uint32_t length = get_be32(mark) & (framing->has_fragments ? ~LAST_FRAGMENT : UINT32_MAX);
        bool is_last = !framing->has_fragments || length != get_be32(mark);
        if (length > SHARE_MESSAGE_BYTES - out->length || length + out->length == 0) {
            return RT_INVALID;
        }

        if (!is_last || out->length > 0 || length <= SHORT_BYTES) {
            err = read_head(stream, out, length);
            if (err != RT_OK || is_last) {
                return err;
            }
            continue;
        }

        for (uint32_t wanted; err == RT_OK;) {
            wanted = (uint32_t)min_u64(framing->measure_head(context, share_message_reader(out)),
                                       length);
            if (wanted <= out->length) {
                return read_data(stream, out, length - out->length);
            }
            err = read_head(stream, out, wanted - out->length);
        }
        return err;
    }
}

void share_line_end(struct rt *rt, struct share_line *line)
{
    if (line->stream != NULL) {
        struct rt_stream *stream = line->stream;
        line->stream = NULL;
        rt_close(rt, stream);
        rt_signal_all(rt, &line->sent);
    }
}

RT_BLOCKS static enum rt_error write_message(struct share_line *line,
                                             const struct share_framing *framing,
                                             const struct share_message *message, rt_time deadline)
{
    static const uint8_t zeroes[4];
    uint32_t padding = framing->has_fragments ? (4 - message->data_bytes % 4) % 4 : 0;
    uint32_t length = message->length + message->data_bytes + padding, count = 0;
    uint8_t mark[4];
    if (message->failed ||
        !iscsi_slices_reserve(message->rt, &line->pieces, message->data.count + 3)) {
        return RT_NO_MEMORY;
    }
    struct rt_slice *pieces = line->pieces.items;
    put_be32(mark, length | (framing->has_fragments ? LAST_FRAGMENT : 0));
    pieces[count++] = (struct rt_slice){.bytes = mark, .length = sizeof mark};
    pieces[count++] = (struct rt_slice){.bytes = message->head, .length = message->length};
    for (uint32_t i = 0; i < message->data.count; i++) {
        pieces[count++] = message->data.items[i];
    }
    if (padding > 0) {
        pieces[count++] = (struct rt_slice){.bytes = zeroes, .length = padding};
    }
    return rt_write(message->rt, line->stream, pieces, count, deadline);
}

enum rt_error share_send(struct share_line *line, const struct share_framing *framing,
                         const struct share_message *message, rt_time patience_ns)
{
    struct rt *rt = message->rt;
    enum rt_error err = RT_OK;
    while (line->is_sending && line->stream != NULL && err == RT_OK) {
        err = rt_wait(rt, &line->sent, RT_FOREVER);
    }
    err = err == RT_OK && line->stream == NULL ? RT_RESET : err;
    if (err == RT_OK) {
        line->is_sending = true;
        err = write_message(line, framing, message, rt_now(rt) + patience_ns);
        line->is_sending = false;
        rt_signal(rt, &line->sent);
    }
    if (err != RT_OK) {
        share_line_end(rt, line);
    }
    return err;
}
