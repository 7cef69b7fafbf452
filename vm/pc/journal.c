#include "vm/pc/journal.h"

#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define INTEGER_BYTES_MAX 10U
#define HEAD_BYTES_MAX    (1 + ((size_t)INTEGER_BYTES_MAX * (MESSAGE_NUMBERS + 2)))
#define MORE              0x80U /* In a byte of an integer: another byte follows. */

bool message_equal(const struct message *a, const struct message *b)
{
    return a->kind == b->kind && a->length == b->length &&
           memcmp(a->numbers, b->numbers, sizeof a->numbers) == 0 &&
           (a->length == 0 || memcmp(a->bytes, b->bytes, a->length) == 0);
}

static uint8_t *put_integer(uint8_t *at, uint64_t value)
{
    for (; value >= MORE; value >>= 7) {
        *at++ = (uint8_t)(value | MORE);
    }
    *at++ = (uint8_t)value;
    return at;
}

static uint64_t get_integer(struct journal_reader *reader)
{
    uint64_t value = 0;
    for (uint32_t shift = 0, byte = MORE; (byte & MORE) != 0; shift += 7) {
        byte = *reader->next++;
        value |= (uint64_t)(byte & ~MORE) << shift;
    }
    return value;
}

void journal_add(struct journal *journal, const struct message *message)
{
    SIM_ASSERT(message->kind < MESSAGE_KINDS);
    const size_t needed = journal->length + HEAD_BYTES_MAX + message->length;
    if (needed > journal->capacity) {
        journal->capacity = 2 * needed;
        journal->bytes = checked_realloc(journal->bytes, journal->capacity);
    }
    uint64_t *last = journal->last[message->kind];
    uint8_t *at = journal->bytes + journal->length;
    uint32_t mask = 0;
    for (uint32_t i = 0; i < MESSAGE_NUMBERS; i++) {
        mask |= (uint32_t)(message->numbers[i] != last[i]) << i;
    }
    *at++ = (uint8_t)message->kind;
    at = put_integer(at, mask);
    for (; mask != 0; mask &= mask - 1) {
        const int i = __builtin_ctz(mask);
        const uint64_t step = message->numbers[i] - last[i];
        at = put_integer(at, step << 1 ^ (0 - (step >> 63))); /* The sign is the lowest bit. */
        last[i] = message->numbers[i];
    }
    at = put_integer(at, message->length);
    if (message->length > 0) {
        memcpy(at, message->bytes, message->length);
    }
    journal->length = (size_t)(at - journal->bytes) + message->length;
}

void journal_clear(struct journal *journal)
{
    free(journal->bytes);
    memset(journal, 0, sizeof *journal);
}

void journal_read(struct journal_reader *reader, struct message *out)
{
    SIM_ASSERT(reader->next < reader->end);
    out->kind = *reader->next++;
    uint64_t *last = reader->last[out->kind];
    for (uint32_t mask = (uint32_t)get_integer(reader); mask != 0; mask &= mask - 1) {
        const uint64_t step = get_integer(reader);
        last[__builtin_ctz(mask)] += step >> 1 ^ (0 - (step & 1));
    }
    memcpy(out->numbers, last, sizeof out->numbers);
    out->length = (uint32_t)get_integer(reader);
    out->bytes = reader->next;
    reader->next += out->length;
    reader->count++;
}
