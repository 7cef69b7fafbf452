/* base/text_decoder.c - encodings, byte order marks, line ends and control characters. */
#include "base/text_decoder.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "sim/assert.h"
#include "sim/basics.h"

enum { CTRL_Z = 0x1A, ESCAPE = 0x1B, NEXT_LINE = 0x85, BYTE_ORDER_MARK = 0xFEFF };

#define FAIL(decoder, ...)                                                                         \
    snprintf((decoder)->error.cause, sizeof(decoder)->error.cause, __VA_ARGS__)

static bool has_failed(const struct text_decoder *decoder)
{
    return decoder->error.cause[0] != '\0';
}

void text_decoder_init(struct text_decoder *decoder, enum text_mode mode)
{
    *decoder = (struct text_decoder){.mode = mode, .error = {.line = 1, .column = 1}};
}

/* ---- the first four bytes ---- */

/* Fails the decoder if the input starts with the signature of a known format that is not plain
 * text, such as gzip or PDF. */
static void refuse_other_formats(struct text_decoder *decoder)
{
    static const struct {
        const char *magic, *cause;
    } formats[] = {
        {"\x1f\x8b", "is compressed with gzip; unpack it first"},
        {"PK\x03\x04", "is a ZIP archive or an office document; save it as plain text"},
        {"{\\rt", "is rich text (RTF); save it as plain text"},
        {"%PDF", "is a PDF document, not plain text"},
        {"\177ELF", "is a program, not text"},
        {"ORRC", "is a recording, not text; a recording cannot be read from a pipe"},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(formats); i++) {
        if (memcmp(decoder->pending, formats[i].magic, strlen(formats[i].magic)) == 0) {
            decoder->error.line = 0;
            FAIL(decoder, "%s", formats[i].cause);
        }
    }
}

static uint32_t unit_at(const struct text_decoder *decoder, uint32_t offset)
{
    uint32_t unit = 0;
    for (uint32_t i = 0; i < decoder->unit_bytes; i++) {
        unit = unit << 8 |
               decoder->pending[offset + (decoder->big_endian ? i : decoder->unit_bytes - 1 - i)];
    }
    return unit;
}

/* Chooses the widest encoding in which the text starts with a byte order mark or with ASCII
 * (D1). */
static void detect_encoding(struct text_decoder *decoder)
{
    for (decoder->unit_bytes = 4; decoder->unit_bytes > 1; decoder->unit_bytes /= 2) {
        for (int order = 0; order < 2 && decoder->unit_bytes <= decoder->pending_count; order++) {
            decoder->big_endian = order == 1;
            uint32_t first = unit_at(decoder, 0);
            if (first == BYTE_ORDER_MARK || (first >= '\t' && first <= '~')) {
                return;
            }
        }
    }
    if (decoder->mode == TEXT_STRICT) {
        refuse_other_formats(decoder);
    }
}

/* ---- characters ---- */

static bool is_control(uint32_t character)
{
    return (character < ' ' && character != '\t') ||
           (character >= 0x7F && character < 0xA0 && character != NEXT_LINE) ||
           character == 0xFFFE || character == 0xFFFF;
}

static void refuse_control(struct text_decoder *decoder, uint32_t character)
{
    const char *advice = "remove it";
    if (character == 0) {
        advice = "the file is binary, damaged, or partly UTF-16";
    } else if (character == ESCAPE) {
        advice = "it starts a colour code of a terminal; remove the code";
    }
    FAIL(decoder, "the control character U+%04X is not allowed in text; %s", character, advice);
}

/* Writes one character as UTF-8, normalizing line ends and dropping marks (D2). Returns the
 * number of bytes written. */
static size_t put_character(struct text_decoder *decoder, uint32_t character, char *out)
{
    bool completes_crlf = character == '\n' && decoder->after_cr;
    bool is_mark =
        decoder->error.column == 1 && (character == BYTE_ORDER_MARK || character == '\f');
    decoder->after_cr = character == '\r';
    if (completes_crlf || is_mark) {
        return 0;
    }
    if (character == '\r' || character == '\n') {
        decoder->error.line++;
        decoder->error.column = 1;
        *out = '\n';
        return 1;
    }
    if (decoder->mode == TEXT_STRICT && is_control(character)) {
        refuse_control(decoder, character);
        return 0;
    }
    decoder->error.column++;
    return utf8_write(character, out);
}

/* Handles input that cannot be decoded. Fails the decoder and returns 0 in strict mode, UTF-16 or
 * UTF-32; otherwise copies one byte to `out` and returns 1. */
static size_t put_invalid(struct text_decoder *decoder, char *out)
{
    if (decoder->unit_bytes > 1) {
        FAIL(decoder, "the file starts as UTF-%u, but is cut off or damaged here; save it as UTF-8",
             8 * decoder->unit_bytes);
        return 0;
    }
    if (decoder->mode == TEXT_STRICT) {
        FAIL(decoder,
             "not UTF-8: the byte 0x%02X belongs to another encoding, such as Windows-1252; save "
             "the file as UTF-8",
             decoder->pending[0]);
        return 0;
    }
    decoder->after_cr = false;
    decoder->error.column++;
    *out = (char)decoder->pending[0];
    return 1;
}

/* Returns the first pending character, or UTF8_INVALID if it is invalid or incomplete. */
static uint32_t peek(const struct text_decoder *decoder, size_t *taken)
{
    if (decoder->unit_bytes == 1) {
        return utf8_decode((const char *)decoder->pending, decoder->pending_count, taken);
    }
    *taken = 1;
    if (decoder->pending_count < decoder->unit_bytes) {
        return UTF8_INVALID;
    }
    uint32_t unit = unit_at(decoder, 0);
    if (utf8_is_character(unit)) {
        *taken = decoder->unit_bytes;
        return unit;
    }
    if (decoder->unit_bytes == 2 && decoder->pending_count == 4) {
        *taken = 4;
        return utf8_join_surrogates(unit, unit_at(decoder, 2));
    }
    return UTF8_INVALID;
}

/* Decodes the pending bytes, except those whose meaning depends on what follows. */
static size_t drain(struct text_decoder *decoder, bool at_end, char *out)
{
    size_t written = 0;
    if (decoder->unit_bytes == 0 && (at_end || decoder->pending_count == sizeof decoder->pending)) {
        detect_encoding(decoder);
    }
    while (decoder->unit_bytes != 0 && decoder->pending_count > 0 && !has_failed(decoder)) {
        size_t taken = 0;
        uint32_t character = peek(decoder, &taken);
        if (decoder->after_ctrl_z) { /* The Ctrl-Z was not the last character. */
            decoder->after_ctrl_z = false;
            written += put_character(decoder, CTRL_Z, out + written);
            continue;
        }
        if (character == CTRL_Z) {
            decoder->after_ctrl_z = true;
        } else if (character != UTF8_INVALID) {
            written += put_character(decoder, character, out + written);
        } else if (at_end || decoder->pending_count == sizeof decoder->pending) {
            written += put_invalid(decoder, out + written);
        } else {
            break;
        }
        decoder->pending_count -= (uint32_t)taken;
        memmove(decoder->pending, decoder->pending + taken, decoder->pending_count);
    }
    return written;
}

/* The fast path: copies a run of printable ASCII, and returns its length. */
static size_t copy_ascii(struct text_decoder *decoder, const uint8_t *bytes, size_t length,
                         char *out)
{
    size_t count = 0;
    if (decoder->unit_bytes != 1 || decoder->pending_count > 0 || decoder->after_cr ||
        decoder->after_ctrl_z) {
        return 0;
    }
    while (count < length && bytes[count] >= ' ' && bytes[count] <= '~') {
        count++;
    }
    memcpy(out, bytes, count);
    decoder->error.column += (uint32_t)count;
    return count;
}

size_t text_decoder_feed(struct text_decoder *decoder, const uint8_t *bytes, size_t length,
                         bool is_last, char *out)
{
    size_t written = 0;
    for (size_t at = 0; at < length && !has_failed(decoder);) {
        size_t copied = copy_ascii(decoder, bytes + at, length - at, out + written);
        at += copied;
        written += copied;
        if (at < length) {
            SIM_ASSERT(decoder->pending_count < sizeof decoder->pending);
            decoder->pending[decoder->pending_count++] = bytes[at++];
            written += drain(decoder, false, out + written);
        }
    }
    if (is_last) {
        written += drain(decoder, true, out + written);
    }
    SIM_ASSERT(written < TEXT_DECODED_BYTES(length));
    return written;
}

char *text_decode(const void *bytes, size_t *length, enum text_mode mode, struct text_error *error)
{
    struct text_decoder decoder;
    char *text = checked_malloc(TEXT_DECODED_BYTES(*length));
    text_decoder_init(&decoder, mode);
    *length = text_decoder_feed(&decoder, bytes, *length, true, text);
    text[*length] = '\0';
    *error = decoder.error;
    return text;
}
