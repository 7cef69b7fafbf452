/* san/share/share_wire.h - messages of SMB and NFS on a stream, and their fields.
 *
 *     | length, 4 bytes | head: bytes that are parsed | data: pages that nobody looks at | padding |
 *
 * Readers and writers remember their first failure, so a caller handles all fields and checks once.
 * After a failure a reader returns zeroes. */
#ifndef ORRERY_SAN_SHARE_SHARE_WIRE_H
#define ORRERY_SAN_SHARE_SHARE_WIRE_H

#include "san/share/share_files.h"

#define SHARE_MESSAGE_BYTES (SHARE_IO_BYTES + 4096u)
#define SHARE_SMALL_BYTES   320u

/* ---- fields ---- */

struct share_reader {
    const uint8_t *bytes;
    uint32_t length, at;
    bool is_big_endian, failed;
};
/* Reads a number of 1 to 8 bytes. */
uint64_t share_take(struct share_reader *in, uint32_t bytes);
/* Consumes `length` bytes and returns a pointer into the input, or NULL after a failure. */
const uint8_t *share_take_bytes(struct share_reader *in, uint32_t length);
void share_take_into(struct share_reader *in, void *out, uint32_t length);
/* Returns a reader for a part of the input, whose offset counts from the input's start. Both
 * readers fail if the part is out of range. */
struct share_reader share_part(struct share_reader *in, uint64_t offset, uint64_t length);

static inline uint32_t share_take32(struct share_reader *in)
{
    return (uint32_t)share_take(in, 4);
}
static inline uint16_t share_take16(struct share_reader *in)
{
    return (uint16_t)share_take(in, 2);
}

/* A message in either direction. It must not be copied or moved, because `head` may point into
 * it. */
struct share_message {
    struct rt *rt;
    uint8_t *head;
    uint32_t length, capacity; /* The used and the allocated bytes of `head`. */
    struct rt_slices data;     /* The message owns the slices, unless `borrows_data`. */
    uint32_t data_bytes;
    bool is_big_endian, borrows_data;
    bool failed; /* memory has run out */
    uint8_t small[SHARE_SMALL_BYTES];
};
void share_message_init(struct share_message *message, struct rt *rt, bool is_big_endian);
void share_message_close(struct share_message *message);
struct share_reader share_message_reader(const struct share_message *message);

/* A field of more than 8 bytes is all zeroes. */
struct share_field {
    uint32_t bytes;
    uint64_t value;
};
void share_put_fields(struct share_message *out, const struct share_field *fields, size_t count);
/* Appends fields, as in SHARE_PUT(out, {2, size}, {4, flags}). */
#define SHARE_PUT(out, ...)                                                                        \
    share_put_fields((out), (const struct share_field[]){__VA_ARGS__},                             \
                     sizeof((const struct share_field[]){__VA_ARGS__}) /                           \
                         sizeof(struct share_field))
void share_put_bytes(struct share_message *out, const void *bytes, size_t length);
/* Pads with zeroes up to the next multiple of `step`. */
void share_align(struct share_message *out, uint32_t step);
/* Replaces a field that was put before. */
void share_patch(struct share_message *out, uint32_t at, struct share_field field);
/* Appends the data to the head. */
void share_flatten(struct share_message *message);

/* ---- data ---- */

/* Appends pages with these bytes, or with zeroes if `bytes` is NULL. May return RT_NO_MEMORY. */
RT_CHECKED enum rt_error share_slices_add(struct rt *rt, struct rt_slices *out,
                                          const uint8_t *bytes, uint64_t length);
/* Appends a range of a received message to `out`, as pages. Only one range can be taken. Returns
 * RT_INVALID if the range is outside the message, or RT_NO_MEMORY. */
RT_CHECKED enum rt_error share_message_take(struct share_message *message, struct share_range range,
                                            struct rt_slices *out);

/* ---- streams ---- */

struct share_framing {
    /* RPC: the highest bit of the length marks the last fragment, and data are padded to 4 bytes. */
    bool has_fragments;
    /* Returns the length of a long message's head, as far as the bytes read so far show. It is
     * called again until it asks for no more bytes. */
    uint32_t (*measure_head)(void *context, struct share_reader head);
};

/* Receives one message. Returns RT_INVALID if it is too long or empty, RT_NO_MEMORY, or an error
 * of the stream. */
RT_CHECKED RT_BLOCKS enum rt_error share_receive(struct rt_stream *const *stream,
                                                 const struct share_framing *framing, void *context,
                                                 struct share_message *out);

/* A stream on which several tasks send. Start with {.stream}. */
struct share_line {
    struct rt_stream *stream; /* NULL once it has ended */
    bool is_sending;
    struct rt_condition sent;
    struct rt_slices pieces;
};
/* Sends a message, with `patience_ns` as the timeout. A failure closes the stream. */
RT_CHECKED RT_BLOCKS enum rt_error share_send(struct share_line *line,
                                              const struct share_framing *framing,
                                              const struct share_message *message,
                                              rt_time patience_ns);
/* Closes the stream, so that tasks that send or receive on it get an error. Repeated calls are
 * harmless. */
void share_line_end(struct rt *rt, struct share_line *line);

#endif
