/* cluster/base/codec.c - fields of messages and stored objects. */
#include "cluster/base/codec.h"

#include "rt/wire_bytes.h"

#include <string.h>

/* Reserves the next `length` bytes and returns their address. Returns NULL if the encoder only
 * measures, or if the bytes do not fit. */
static uint8_t *reserve(struct encoder *out, uint32_t length)
{
    uint32_t capacity = out->bytes != NULL ? out->capacity : UINT32_MAX;
    if (out->failed || length > capacity - out->length) {
        out->failed = true;
        return NULL;
    }
    out->length += length;
    return out->bytes != NULL ? out->bytes + (out->length - length) : NULL;
}

void encode_u8(struct encoder *out, uint8_t value)
{
    uint8_t *at = reserve(out, 1);
    if (at != NULL) {
        *at = value;
    }
}

void encode_u16(struct encoder *out, uint16_t value)
{
    uint8_t *at = reserve(out, 2);
    if (at != NULL) {
        put_be16(at, value);
    }
}

void encode_u32(struct encoder *out, uint32_t value)
{
    uint8_t *at = reserve(out, 4);
    if (at != NULL) {
        put_be32(at, value);
    }
}

void encode_u64(struct encoder *out, uint64_t value)
{
    uint8_t *at = reserve(out, 8);
    if (at != NULL) {
        put_be64(at, value);
    }
}

void encode_bytes(struct encoder *out, const void *bytes, uint32_t length)
{
    uint8_t *at = reserve(out, length);
    if (at != NULL && length > 0) {
        memcpy(at, bytes, length);
    }
}

void encode_string(struct encoder *out, const char *string)
{
    size_t length = strlen(string);
    out->failed = out->failed || length > UINT16_MAX;
    encode_u16(out, (uint16_t)length);
    encode_bytes(out, string, (uint32_t)length);
}

const uint8_t *decode_bytes(struct decoder *in, uint32_t length)
{
    if (in->failed || in->bytes == NULL || length > in->length - in->at) {
        in->failed = true;
        return NULL;
    }
    in->at += length;
    return in->bytes + (in->at - length);
}

uint8_t decode_u8(struct decoder *in)
{
    const uint8_t *at = decode_bytes(in, 1);
    return at != NULL ? *at : 0;
}

uint32_t decode_below(struct decoder *in, uint32_t limit)
{
    uint32_t value = decode_u8(in);
    in->failed = in->failed || value >= limit;
    return in->failed ? 0 : value;
}

uint16_t decode_u16(struct decoder *in)
{
    const uint8_t *at = decode_bytes(in, 2);
    return at != NULL ? get_be16(at) : 0;
}

uint32_t decode_u32(struct decoder *in)
{
    const uint8_t *at = decode_bytes(in, 4);
    return at != NULL ? get_be32(at) : 0;
}

uint64_t decode_u64(struct decoder *in)
{
    const uint8_t *at = decode_bytes(in, 8);
    return at != NULL ? get_be64(at) : 0;
}

void decode_into(struct decoder *in, void *out, uint32_t length)
{
    const uint8_t *at = decode_bytes(in, length);
    if (at != NULL) {
        memcpy(out, at, length);
    } else {
        memset(out, 0, length);
    }
}

void decode_string(struct decoder *in, char *out, uint32_t capacity)
{
    uint16_t length = decode_u16(in);
    const uint8_t *at = decode_bytes(in, length);
    if (at == NULL || length >= capacity || memchr(at, 0, length) != NULL) {
        in->failed = true;
        out[0] = '\0';
        return;
    }
    memcpy(out, at, length);
    out[length] = '\0';
}

bool decode_finished(const struct decoder *in)
{
    return !in->failed && in->at == in->length;
}
