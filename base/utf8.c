#include "base/utf8.h"

#include "sim/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool utf8_is_control(uint32_t character)
{
    return character < 0x20 || (character >= 0x7F && character < 0xA0) || character == 0x061C ||
           character == 0x200E || character == 0x200F ||
           (character >= 0x2028 && character <= 0x202E) ||
           (character >= 0x2066 && character <= 0x2069);
}

static uint32_t shown(uint32_t character)
{
    return utf8_is_control(character) || (character & 0xFFFE) == 0xFFFE ? UTF8_REPLACEMENT
                                                                        : character;
}

bool utf8_is_character(uint32_t code)
{
    return code <= 0x10FFFF && (code < 0xD800 || code >= 0xE000);
}

uint32_t utf8_join_surrogates(uint32_t high, uint32_t low)
{
    bool is_pair = (high & ~0x3FFu) == 0xD800 && (low & ~0x3FFu) == 0xDC00;
    return is_pair ? 0x10000 + ((high & 0x3FF) << 10 | (low & 0x3FF)) : UTF8_INVALID;
}

uint32_t utf8_decode(const char *text, size_t length, size_t *taken)
{
    /* The least character that needs so many bytes: a shorter one in as many is an overlong form. */
    static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    SIM_ASSERT(length > 0);
    uint8_t lead = (uint8_t)text[0];
    *taken = 1;
    if (lead < 0x80) {
        return lead;
    }
    size_t bytes = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
    if (lead < 0xC0 || lead >= 0xF8 || length < bytes) {
        return UTF8_INVALID;
    }
    uint32_t character = lead & (0x7Fu >> bytes);
    for (size_t i = 1; i < bytes; i++) {
        uint8_t next = (uint8_t)text[i];
        if ((next & 0xC0) != 0x80) {
            return UTF8_INVALID;
        }
        character = character << 6 | (next & 0x3F);
    }
    if (character < least[bytes] || !utf8_is_character(character)) {
        return UTF8_INVALID;
    }
    *taken = bytes;
    return character;
}

uint32_t utf8_read(const char *text, size_t length, size_t *taken)
{
    uint32_t character = utf8_decode(text, length, taken);
    return character == UTF8_INVALID ? UTF8_REPLACEMENT : shown(character);
}

size_t utf8_write(uint32_t character, char out[UTF8_BYTES])
{
    SIM_ASSERT(character <= 0x10FFFF);
    if (character < 0x80) {
        out[0] = (char)character;
        return 1;
    }
    size_t bytes = character < 0x800 ? 2 : character < 0x10000 ? 3 : 4;
    for (size_t i = bytes - 1; i > 0; i--) {
        out[i] = (char)(0x80 | (character & 0x3F));
        character >>= 6;
    }
    out[0] = (char)(0xF00u >> bytes | character);
    return bytes;
}

char *utf8_repair(const char *text)
{
    size_t length = strlen(text), used = 0;
    char *copy = malloc(UTF8_BYTES * length + 1);
    SIM_ASSERT(copy != NULL);
    for (size_t at = 0, taken; at < length; at += taken) {
        uint32_t character = utf8_decode(text + at, length - at, &taken);
        if (character == UTF8_INVALID) {
            used += (size_t)sprintf(copy + used, "\\x%02X", (unsigned char)text[at]);
        } else {
            used += utf8_write(character, copy + used);
        }
    }
    copy[used] = '\0';
    return copy;
}
