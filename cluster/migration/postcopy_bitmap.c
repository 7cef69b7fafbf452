/* cluster/migration/postcopy_bitmap.c - sends and receives the bitmap of missing pages. */
#include "cluster/migration/postcopy.h"

#include "rt/wire_bytes.h"

enum rt_error postcopy_send_bitmap(struct rt *rt, struct rt_stream *stream, uint64_t id,
                                   const uint64_t *bitmap, uint64_t pages)
{
    const uint64_t words = postcopy_words(pages);
    enum rt_error err = RT_OK;
    for (uint64_t first = 0; first < words && err == RT_OK; first += MIGRATION_MISSING_WORDS) {
        struct migration_message message = {.type = MIGRATION_MISSING, .id = id, .argument = first};
        uint8_t content[8 * MIGRATION_MISSING_WORDS];
        for (size_t i = 0; i < MIGRATION_MISSING_WORDS && first + i < words; i++) {
            put_be64(content + (8 * i), bitmap[first + i]);
            message.length = bitmap[first + i] != 0 ? 8 * ((uint32_t)i + 1) : message.length;
        }
        if (message.length > 0) { /* The stream's patience ends this wait. */
            err = migration_send(rt, stream, &message, content, RT_FOREVER);
        }
    }
    return err;
}

enum rt_error postcopy_receive_piece(struct rt *rt, struct rt_stream *stream,
                                     const struct migration_message *message, uint64_t pages,
                                     struct postcopy_piece *out)
{
    const uint64_t words = postcopy_words(pages);
    out->first_word = message->argument;
    out->count = message->length / 8;
    if (out->first_word >= words || out->count > words - out->first_word) {
        return RT_INVALID;
    }

    uint8_t *content = NULL;
    /* The stream's patience ends this wait. */
    enum rt_error err = migration_receive_content(rt, stream, message, &content, RT_FOREVER);
    for (size_t i = 0; i < out->count && err == RT_OK; i++) {
        const uint64_t pages_left = pages - ((out->first_word + i) * POSTCOPY_WORD_BITS);
        out->words[i] = get_be64(content + (8 * i));
        if (pages_left < POSTCOPY_WORD_BITS && out->words[i] >> pages_left != 0) {
            err = RT_INVALID;
        }
    }
    rt_free(rt, content);
    return err;
}
