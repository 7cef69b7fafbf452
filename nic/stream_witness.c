#include "nic/stream_witness.h"

#include "nic/stream_literals.h"

#include <stdlib.h>
#include <string.h>

#define STREAMS_AT_START 16u
#define WORD_BYTES       8u
#define GOLDEN_RATIO     UINT64_C(0x9e3779b97f4a7c15)

struct witness_stream {
    uint64_t key;
    uint32_t ends; /* that joined and have not left; 0: the place is free */
    uint32_t next; /* in the chain of its bucket, or of the free places    */
    bool finished; /* total_offset and total_sum are set                   */
    uint64_t total_offset, total_sum;
    /* Literals are compared only between the two ends that began the stream. A loaded end may repeat offsets. */
    uint32_t joins;
    bool compares_literals, has_wrong_literal;
    struct stream_literals literals;
    uint64_t written; /* checkpoints 1 to `written` were written; the ring holds the last of them */
    uint64_t first;   /* the first that was written here                    */
    uint64_t taken, taken_cause; /* up to here, and the latest cause of that */
    uint64_t last_cause;
    uint32_t cause_count;
    /* Causes of bytes that were not taken yet, oldest first: both numbers rise. */
    struct {
        uint64_t offset, cause;
    } causes[WITNESS_CAUSES];
    uint64_t sums[WITNESS_CHECKPOINTS];
};

struct stream_witness {
    struct witness_stream **streams; /* stay where they are while the table grows */
    uint32_t *buckets;               /* as many as `capacity`, a power of two     */
    uint32_t capacity, count;
    uint32_t free;
    uint32_t live;
};

static uint64_t mix(uint64_t x)
{
    x ^= x >> 32;
    x *= UINT64_C(0xd6e8feb86659fd93);
    x ^= x >> 32;
    x *= UINT64_C(0xd6e8feb86659fd93);
    x ^= x >> 32;
    return x;
}

struct stream_witness *stream_witness_new(void)
{
    struct stream_witness *witness = calloc(1, sizeof *witness);
    SIM_ASSERT(witness != NULL);
    witness->capacity = STREAMS_AT_START;
    witness->streams = calloc(witness->capacity, sizeof(struct witness_stream *));
    witness->buckets = malloc(witness->capacity * sizeof *witness->buckets);
    SIM_ASSERT(witness->streams != NULL && witness->buckets != NULL);
    memset(witness->buckets, 0xff, witness->capacity * sizeof *witness->buckets);
    witness->free = SIM_NONE;
    return witness;
}

void stream_witness_close(struct stream_witness *witness)
{
    SIM_ASSERT(witness->live == 0);
    for (uint32_t i = 0; i < witness->count; i++) {
        free(witness->streams[i]);
    }
    free(witness->streams);
    free(witness->buckets);
    free(witness);
}

uint32_t stream_witness_live(const struct stream_witness *witness)
{
    return witness->live;
}

uint64_t stream_witness_key(uint64_t sender, uint64_t receiver, uint32_t initial_sequence)
{
    return mix(mix(sender) + GOLDEN_RATIO * (mix(receiver) + initial_sequence));
}

/* ---- the table of streams --------------------------------------------------------------------------------------------- */

static uint32_t *bucket_of(const struct stream_witness *witness, uint64_t key)
{
    return &witness->buckets[key & (witness->capacity - 1)];
}

static void grow(struct stream_witness *witness)
{
    uint32_t capacity = witness->capacity * 2;
    witness->streams = realloc(witness->streams, capacity * sizeof(struct witness_stream *));
    witness->buckets = realloc(witness->buckets, capacity * sizeof *witness->buckets);
    SIM_ASSERT(witness->streams != NULL && witness->buckets != NULL);
    witness->capacity = capacity;
    memset(witness->buckets, 0xff, capacity * sizeof *witness->buckets);
    for (uint32_t i = 0; i < witness->count; i++) {
        uint32_t *bucket = bucket_of(witness, witness->streams[i]->key);
        witness->streams[i]->next = *bucket;
        *bucket = i;
    }
}

static uint32_t take_place(struct stream_witness *witness, uint64_t key)
{
    uint32_t place = witness->free;
    if (place != SIM_NONE) {
        witness->free = witness->streams[place]->next;
    } else {
        if (witness->count == witness->capacity) {
            grow(witness);
        }
        place = witness->count++;
        witness->streams[place] = malloc(sizeof(struct witness_stream));
        SIM_ASSERT(witness->streams[place] != NULL);
    }
    struct witness_stream *stream = witness->streams[place];
    uint32_t *bucket = bucket_of(witness, key);
    stream->key = key;
    stream->ends = 0;
    stream->joins = 0;
    stream->compares_literals = true;
    stream->has_wrong_literal = false;
    stream->literals = (struct stream_literals){0};
    stream->finished = false;
    stream->written = 0;
    stream->first = 0;
    stream->cause_count = 0;
    stream->taken = 0;
    stream->taken_cause = 0;
    stream->last_cause = 0;
    stream->next = *bucket;
    *bucket = place;
    witness->live++;
    return place;
}

void stream_witness_join(struct stream_witness *witness, struct stream_witness_end *end,
                         uint64_t key)
{
    SIM_ASSERT(end->key == 0 || end->key == key);
    uint32_t place = *bucket_of(witness, key);
    while (place != SIM_NONE && witness->streams[place]->key != key) {
        place = witness->streams[place]->next;
    }
    if (place == SIM_NONE) {
        place = take_place(witness, key);
    }
    struct witness_stream *stream = witness->streams[place];
    stream->ends++;
    if (++stream->joins > 2 || end->offset > 0) {
        stream->compares_literals = stream->has_wrong_literal = false;
        stream_literals_close(&stream->literals);
    }
    end->key = key;
    end->stream = place;
}

void stream_witness_leave(struct stream_witness *witness, struct stream_witness_end *end)
{
    SIM_ASSERT(end->stream < witness->count);
    struct witness_stream *stream = witness->streams[end->stream];
    SIM_ASSERT(stream->key == end->key);
    SIM_ASSERT(stream->ends > 0);
    if (--stream->ends == 0) {
        uint32_t *link = bucket_of(witness, stream->key);
        while (*link != end->stream) {
            SIM_ASSERT(*link != SIM_NONE);
            link = &witness->streams[*link]->next;
        }
        *link = stream->next;
        stream_literals_close(&stream->literals);
        stream->next = witness->free;
        witness->free = end->stream;
        witness->live--;
    }
    end->stream = SIM_NONE;
}

/* ---- sums ------------------------------------------------------------------------------------------------------------- */

static inline uint64_t word_at(const uint8_t *bytes)
{
    _Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "words are read as they lie");
    uint64_t word;
    memcpy(&word, bytes, sizeof word);
    return word;
}

/* As mix, in one multiplication, for it is done for each word and page of a stream. */
static inline uint64_t scatter(uint64_t x)
{
    __extension__ unsigned __int128 product = (unsigned __int128)x * UINT64_C(0xd6e8feb86659fd93);
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

/* Of the word with that byte. The next word's is GOLDEN_RATIO more. */
static inline uint64_t place_of(uint64_t offset)
{
    return (offset / WORD_BYTES + 1) * GOLDEN_RATIO;
}

static inline uint64_t term_of(uint64_t word, uint64_t place)
{
    return word * (scatter(place) | 1);
}

/* Bytes of a short literal by their content: words of the stream, absent bytes as zero, each times an odd factor. The sum is linear
 * in the bytes, so it does not depend on cuts. */
static uint64_t sum_bytes(const uint8_t *bytes, uint32_t length, uint64_t offset)
{
    uint64_t sum = 0;
    if (SIM_UNLIKELY(length < WORD_BYTES)) {
        for (uint64_t at = offset; at < offset + length; at++) {
            sum += term_of((uint64_t)*bytes++ << 8 * (at % WORD_BYTES), place_of(at));
        }
        return sum;
    }
    uint64_t place = place_of(offset);
    size_t before = offset % WORD_BYTES, done = WORD_BYTES - before;
    sum = term_of(word_at(bytes) << 8 * before, place);
#pragma GCC unroll 4
    for (size_t words = (length - done) / WORD_BYTES; words > 0; words--, done += WORD_BYTES) {
        place += GOLDEN_RATIO;
        sum += term_of(word_at(bytes + done), place);
    }
    if (done < length) {
        uint64_t last = word_at(bytes + length - WORD_BYTES);
        sum += term_of(last >> 8 * (done + WORD_BYTES - length), place + GOLDEN_RATIO);
    }
    return sum;
}

/* What follows the first page of a run, whose key is given. */
static uint64_t sum_further_pages(uint64_t key, uint32_t length)
{
    const uint64_t step = 1 + PAGE_BYTES * GOLDEN_RATIO;
    uint64_t sum = 0;
#pragma GCC unroll 4
    for (uint32_t pages = length / PAGE_BYTES; pages > 0; pages--) {
        key += step;
        sum += scatter(key);
    }
    return sum * PAGE_BYTES + length % PAGE_BYTES * scatter(key + step);
}

static inline uint64_t sum_slice(const struct page_pool *pages, struct slice run, uint64_t offset)
{
    struct slice first = slice_first_page(run);
    uint64_t key = first.page.v;
    if (SIM_UNLIKELY(page_is_literal(run.page))) {
        if (page_length(pages, run.page) < PAGE_BYTES) {
            return sum_bytes(page_literal_bytes(pages, run.page) + run.offset, run.length, offset);
        }
        key = page_identity(pages, run.page);
    }
    key += (offset - first.offset) * GOLDEN_RATIO;
    return first.length * scatter(key) +
           (run.length > first.length ? sum_further_pages(key, run.length - first.length) : 0);
}

/* ---- both ends -------------------------------------------------------------------------------------------------------- */

static void write_checkpoint(struct stream_witness *witness, const struct stream_witness_end *end)
{
    struct witness_stream *stream = witness->streams[end->stream];
    uint64_t checkpoint = end->offset / WITNESS_STRIDE_BYTES;
    if (checkpoint != stream->written + 1 || stream->written == 0) {
        /* The first of all, or of an end that was loaded: others do not count. */
        stream->first = checkpoint;
    }
    stream->sums[checkpoint % WITNESS_CHECKPOINTS] = end->sum;
    stream->written = checkpoint;
}

/* Compares at a checkpoint; false if the sums differ. */
static bool compare(const struct stream_witness *witness, struct stream_witness_end *end)
{
    const struct witness_stream *stream = witness->streams[end->stream];
    uint64_t checkpoint = end->offset / WITNESS_STRIDE_BYTES;
    bool known = stream->written != 0 && checkpoint >= stream->first &&
                 checkpoint <= stream->written &&
                 checkpoint + WITNESS_CHECKPOINTS > stream->written;
    if (!known) {
        return true;
    }
    if (stream->sums[checkpoint % WITNESS_CHECKPOINTS] != end->sum || stream->has_wrong_literal) {
        end->wrong = true;
        return false;
    }
    end->verified = end->offset;
    return true;
}

static void add_literal(struct witness_stream *stream, const struct page_pool *pages,
                        struct slice slice, uint64_t offset, bool sends)
{
    if (!sends) {
        stream->has_wrong_literal |= !stream_literals_match(&stream->literals, slice, offset);
    } else if (stream->compares_literals) { /* A further reference changes no page. */
        stream_literals_sent(&stream->literals, (struct page_pool *)pages, slice, offset);
    }
}

/* Adds a slice for either end. False if a comparison has failed. */
static inline __attribute__((always_inline)) bool add(struct stream_witness *witness,
                                                      struct stream_witness_end *end,
                                                      const struct page_pool *pages,
                                                      struct slice rest, bool sends)
{
    bool right = true;
    while (rest.length > 0) {
        uint32_t room = WITNESS_STRIDE_BYTES - (uint32_t)(end->offset % WITNESS_STRIDE_BYTES);
        struct slice part = {rest.page, rest.offset, rest.length < room ? rest.length : room};
        end->sum += sum_slice(pages, part, end->offset);
        if (page_is_literal(part.page)) {
            add_literal(witness->streams[end->stream], pages, part, end->offset, sends);
        }
        end->offset += part.length;
        if (part.length < room) {
            break;
        }
        if (sends) {
            write_checkpoint(witness, end);
        } else if (!end->wrong) {
            right = compare(witness, end);
        }
        rest.offset += part.length;
        rest.length -= part.length;
    }
    return right;
}

/* Adds single pages that are no literals, as long as none reaches a checkpoint. Returns the next slice. */
static inline const struct slice *add_single_pages(struct stream_witness_end *end,
                                                   const struct slice *slice,
                                                   const struct slice *last)
{
    uint64_t offset = end->offset, sum = 0;
    const uint64_t checkpoint = (offset | (WITNESS_STRIDE_BYTES - 1)) + 1;
    for (; slice < last && slice->length == PAGE_BYTES && slice->offset == 0 &&
           !page_is_literal(slice->page) && offset + PAGE_BYTES < checkpoint;
         slice++, offset += PAGE_BYTES) {
        sum += scatter(slice->page.v + offset * GOLDEN_RATIO);
    }
    end->offset = offset;
    end->sum += sum * PAGE_BYTES;
    return slice;
}

void stream_witness_sent(struct stream_witness *witness, struct stream_witness_end *end,
                         const struct page_pool *pages, const struct slice *slices, uint32_t count)
{
    for (const struct slice *last = slices + count; slices < last;) {
        (void)add(witness, end, pages, *slices++, true);
        slices = slices < last ? add_single_pages(end, slices, last) : last;
    }
}

bool stream_witness_received(struct stream_witness *witness, struct stream_witness_end *end,
                             const struct page_pool *pages, const struct slice *slices,
                             uint32_t count)
{
    bool right = true;
    for (const struct slice *last = slices + count; slices < last;) {
        right = add(witness, end, pages, *slices++, false) && right;
        slices = slices < last ? add_single_pages(end, slices, last) : last;
    }
    return right;
}

/* ---- causes ----------------------------------------------------------------------------------------------------------- */

void stream_witness_because(struct stream_witness *witness, const struct stream_witness_end *end,
                            uint64_t offset, uint64_t cause)
{
    struct witness_stream *stream = witness->streams[end->stream];
    if (cause <= stream->last_cause) {
        return;
    }
    offset = offset > stream->taken ? offset : stream->taken;
    /* The latest counts: what stood behind that offset says nothing any more. */
    while (stream->cause_count > 0 && stream->causes[stream->cause_count - 1].offset >= offset) {
        stream->cause_count--;
    }
    if (stream->cause_count == WITNESS_CAUSES) {
        stream->cause_count--;
        memmove(&stream->causes[0], &stream->causes[1],
                stream->cause_count * sizeof stream->causes[0]);
    }
    stream->causes[stream->cause_count].offset = offset;
    stream->causes[stream->cause_count].cause = cause;
    stream->cause_count++;
    stream->last_cause = cause;
}

uint64_t stream_witness_cause(struct stream_witness *witness, const struct stream_witness_end *end)
{
    struct witness_stream *stream = witness->streams[end->stream];
    uint32_t passed = 0;
    while (passed < stream->cause_count && stream->causes[passed].offset < end->offset) {
        stream->taken_cause = stream->causes[passed++].cause;
    }
    if (SIM_UNLIKELY(passed > 0)) {
        stream->cause_count -= passed;
        memmove(&stream->causes[0], &stream->causes[passed],
                stream->cause_count * sizeof stream->causes[0]);
    }
    stream->taken = end->offset;
    return stream->taken_cause;
}

/* ---- the end ---------------------------------------------------------------------------------------------------------- */

void stream_witness_sent_all(struct stream_witness *witness, const struct stream_witness_end *end)
{
    struct witness_stream *stream = witness->streams[end->stream];
    SIM_ASSERT(stream->key == end->key);
    stream->finished = true;
    stream->total_offset = end->offset;
    stream->total_sum = end->sum;
}

bool stream_witness_received_all(struct stream_witness *witness, struct stream_witness_end *end)
{
    const struct witness_stream *stream = witness->streams[end->stream];
    if (!stream->finished || end->wrong) {
        return true;
    }
    if (stream->total_offset != end->offset || stream->total_sum != end->sum ||
        stream->has_wrong_literal) {
        end->wrong = true;
        return false;
    }
    end->verified = end->offset;
    return true;
}
