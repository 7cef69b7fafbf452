/* cluster/base/codec.h - writes and reads the fields of messages and stored objects, big-endian and with checked bounds.
 *
 * Both directions remember their first failure, so a caller handles all fields and checks once, at the end.
 * After a failure a decoder returns zeroes and empty strings. */
#ifndef ORRERY_CLUSTER_BASE_CODEC_H
#define ORRERY_CLUSTER_BASE_CODEC_H

#include <stdbool.h>
#include <stdint.h>

/* Start with {.bytes, .capacity}. Without `bytes` it only measures: `length` is then the space that the fields need. */
struct encoder {
    uint8_t *bytes;
    uint32_t capacity, length;
    bool failed;
};
void encode_u8(struct encoder *out, uint8_t value);
void encode_u16(struct encoder *out, uint16_t value);
void encode_u32(struct encoder *out, uint32_t value);
void encode_u64(struct encoder *out, uint64_t value);
void encode_bytes(struct encoder *out, const void *bytes, uint32_t length);
/* Writes a string as a 16-bit length followed by the characters. */
void encode_string(struct encoder *out, const char *string);

/* Start with {.bytes, .length}. */
struct decoder {
    const uint8_t *bytes;
    uint32_t length, at;
    bool failed;
};
uint8_t decode_u8(struct decoder *in);
/* Reads one byte. The decoder fails unless the value is less than `limit`. */
uint32_t decode_below(struct decoder *in, uint32_t limit);
uint16_t decode_u16(struct decoder *in);
uint32_t decode_u32(struct decoder *in);
uint64_t decode_u64(struct decoder *in);
/* Consumes `length` bytes and returns a pointer to them in the input, or NULL after a failure. */
const uint8_t *decode_bytes(struct decoder *in, uint32_t length);
/* Copies the next `length` bytes to `out`. After a failure, fills `out` with zeroes. */
void decode_into(struct decoder *in, void *out, uint32_t length);
/* Reads a string into `out`. Fails if the string holds a zero byte, or does not fit together
 * with its terminator. */
void decode_string(struct decoder *in, char *out, uint32_t capacity);
/* Whether nothing failed and nothing is left over. */
bool decode_finished(const struct decoder *in);

#endif
