/* cluster/replica/wire/replica_line.h - one connection between two sites, at either end.
 *
 * All calls block. They fail with the errors of the stream, with TIMED_OUT if nothing has moved
 * for a minute, and with INVALID if what arrives is garbled. The line is of no use after that. */
#ifndef ORRERY_CLUSTER_REPLICA_LINE_H
#define ORRERY_CLUSTER_REPLICA_LINE_H

#include "cluster/replica/wire/replica_wire.h"

#define REPLICA_LINE_TIMEOUT_NS INT64_C(60000000000)

struct replica_line {
    struct rt *rt;
    struct rt_stream *stream;
    const char *host;
    bool compress;
    uint64_t rate_bps; /* The rate limit for chunks, or 0 for none. */
    uint64_t bytes;    /* The bytes written, plus those read as digests. The caller may reset it. */
    /* The last chunk that was read or written. */
    struct replica_chunk chunk;

    /* The remaining fields are private. */
    rt_time paced_until;
    uint32_t incompressible; /* The number of consecutive pages that did not compress. */
    char head[REPLICA_HEAD_BYTES];
    uint32_t extra_at, extra_end; /* bytes in `head` that belong to the body */
    uint8_t table[REPLICA_CHUNK_HEAD + BATCH_PAGES * REPLICA_CHUNK_ENTRY + REPLICA_CRC_BYTES];
    struct rt_slice slices[BATCH_PAGES + 3];
    struct rt_slices received;
};

/* Creates a line. It takes ownership of the stream, even if it returns NULL for lack of memory. */
struct replica_line *replica_line_new(struct rt *rt, struct rt_stream *stream, const char *host);
/* Frees the line and its stream. Accepts NULL. */
void replica_line_free(struct replica_line *line);

/* Sends a message with a `body` of message->length bytes. */
RT_CHECKED enum rt_error replica_line_write(struct replica_line *line,
                                            const struct replica_message *message,
                                            const void *body);
RT_CHECKED enum rt_error replica_line_read(struct replica_line *line, struct replica_message *out);
RT_CHECKED enum rt_error replica_line_read_body(struct replica_line *line, uint8_t *bytes,
                                                uint32_t length);

RT_CHECKED enum rt_error replica_line_write_chunk(struct replica_line *line,
                                                  const struct batch *batch, uint64_t from,
                                                  uint64_t to);
RT_CHECKED enum rt_error replica_line_end_chunks(struct replica_line *line);
/* Reads a chunk and checks its CRCs, replacing the content of `out`. Returns NOT_FOUND at the
 * end of the body. */
RT_CHECKED enum rt_error replica_line_read_chunk(struct replica_line *line, struct batch *out);
/* Discards what arrives until the peer closes, so that no reset destroys an early answer. */
void replica_line_drain(struct replica_line *line);

#endif
