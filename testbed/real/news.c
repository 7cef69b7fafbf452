/* testbed/real/news.c - splits messages into pieces that a pipe writes atomically, and
 * reassembles them. */
#include "testbed/real/news.h"

#include "sim/basics.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define READ_BYTES (64u << 10)

struct piece {
    sim_time time;
    uint16_t machine, kind, length;
    uint16_t goes_on; /* another piece follows */
};
#define PIECE_BYTES_MAX (PIPE_BUF - sizeof(struct piece))

struct news_reader {
    int pipe;
    uint8_t *bytes;
    size_t first, end, capacity;
    struct joined {
        uint8_t *bytes;
        size_t length, capacity;
    } joined[PLAN_MACHINES_MAX];
    struct news news;
    bool has_news;
};

void news_send(const struct plan *plan, uint32_t machine, enum news_kind kind, const void *bytes,
               size_t length)
{
    size_t sent = 0;
    do {
        size_t part = length - sent < PIECE_BYTES_MAX ? length - sent : PIECE_BYTES_MAX;
        struct piece piece = {plan_now(plan), (uint16_t)machine, (uint16_t)kind, (uint16_t)part,
                              sent + part < length};
        const struct iovec places[] = {{&piece, sizeof piece}, {(char *)bytes + sent, part}};
        while (writev(plan->news[1], places, 2) < 0) {
            SIM_ASSERT(errno == EINTR);
        }
        sent += part;
    } while (sent < length);
}

void news_send_record(const struct plan *plan, uint32_t machine, struct news_record *record,
                      const char *text)
{
    (void)snprintf(record->text, sizeof record->text, "%s", text != NULL ? text : "");
    news_send(plan, machine, NEWS_RECORD, record,
              offsetof(struct news_record, text) + strlen(record->text) + 1);
}

struct news_reader *news_reader_new(const struct plan *plan)
{
    struct news_reader *reader = checked_calloc(1, sizeof *reader);
    reader->pipe = plan->news[0];
    return reader;
}

void news_reader_free(struct news_reader *reader)
{
    for (uint32_t i = 0; i < PLAN_MACHINES_MAX; i++) {
        free(reader->joined[i].bytes);
    }
    free(reader->bytes);
    free(reader);
}

/* Reads from the pipe into the buffer. Returns false if the pipe was empty. */
static bool read_more(struct news_reader *reader)
{
    if (reader->first > 0) {
        memmove(reader->bytes, reader->bytes + reader->first, reader->end - reader->first);
        reader->end -= reader->first;
        reader->first = 0;
    }
    if (reader->capacity - reader->end < READ_BYTES) {
        reader->capacity = (2 * reader->capacity) + READ_BYTES;
        uint8_t *bytes = checked_realloc(reader->bytes, reader->capacity);
        reader->bytes = bytes;
    }
    ssize_t count = read(reader->pipe, reader->bytes + reader->end, READ_BYTES);
    if (count > 0) {
        reader->end += (size_t)count;
    }
    return count > 0;
}

void news_gather(struct news_reader *reader)
{
    while (read_more(reader)) {
    }
}

/* Returns whether `length` bytes are buffered, after reading from the pipe if necessary. */
static bool has_bytes(struct news_reader *reader, size_t length)
{
    if (reader->end - reader->first < length) {
        (void)read_more(reader);
    }
    return reader->end - reader->first >= length;
}

static void join(struct joined *joined, const uint8_t *bytes, size_t length)
{
    if (joined->length + length >= joined->capacity) {
        joined->capacity = 2 * joined->capacity + PIPE_BUF;
        joined->bytes = checked_realloc(joined->bytes, joined->capacity);
    }
    memcpy(joined->bytes + joined->length, bytes, length);
    joined->length += length;
}

const struct news *news_peek(struct news_reader *reader)
{
    struct piece piece;
    while (!reader->has_news && has_bytes(reader, sizeof piece)) {
        memcpy(&piece, reader->bytes + reader->first, sizeof piece);
        bool is_whole = has_bytes(reader, sizeof piece + piece.length);
        SIM_ASSERT(is_whole); /* A piece is written atomically (N2). */
        struct joined *joined = &reader->joined[piece.machine];
        if (piece.kind == NEWS_DIED) {
            joined->length = 0;
        }
        join(joined, reader->bytes + reader->first + sizeof piece, piece.length);
        reader->first += sizeof piece + piece.length;
        if (piece.goes_on == 0) {
            reader->news = (struct news){(enum news_kind)piece.kind, piece.machine, piece.time,
                                         joined->bytes, joined->length};
            reader->has_news = true;
            joined->length = 0;
        }
    }
    return reader->has_news ? &reader->news : NULL;
}

void news_drop(struct news_reader *reader)
{
    SIM_ASSERT(reader->has_news);
    reader->has_news = false;
}

void news_wait(const struct news_reader *reader, sim_time longest)
{
    struct pollfd pipe = {.fd = reader->pipe, .events = POLLIN};
    const struct timespec time = {longest / SIM_S, longest % SIM_S};
    (void)ppoll(&pipe, 1, &time, NULL);
}

void news_forget(struct news_reader *reader, uint32_t machine)
{
    reader->joined[machine].length = 0;
}
