/* base/utf8.h - reads and writes UTF-8 characters, tolerating invalid bytes.
 *
 *  U1. utf8_read turns any bytes into characters that XML 1.0 allows and that fit on one line.
 *      Invalid UTF-8 (RFC 3629: overlong forms, surrogates, truncated sequences), control
 *      characters, U+FFFE and U+FFFF become U+FFFD. */
#ifndef ORRERY_BASE_UTF8_H
#define ORRERY_BASE_UTF8_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define UTF8_REPLACEMENT      0xFFFDu
#define UTF8_REPLACEMENT_TEXT "\ufffd"
#define UTF8_INVALID          UINT32_MAX
#define UTF8_BYTES            4u /* The most bytes of one character. */

/* Returns the character that `text` starts with (U1), and sets `taken` to its length in bytes,
 * which is at least 1. `length` must be at least 1. */
uint32_t utf8_read(const char *text, size_t length, size_t *taken);
/* Works like utf8_read without U1: control characters are returned unchanged, and an invalid
 * byte gives UTF8_INVALID. */
uint32_t utf8_decode(const char *text, size_t length, size_t *taken);
/* Returns whether UTF-8 can encode `code`, which must be within Unicode and not a surrogate. */
bool utf8_is_character(uint32_t code);
/* Returns whether a character controls the display instead of being shown: C0, DEL, C1, and the
 * characters that break the line or steer the direction of writing (Bidi_Control). */
bool utf8_is_control(uint32_t character);
/* Returns the character of a UTF-16 surrogate pair, or UTF8_INVALID. */
uint32_t utf8_join_surrogates(uint32_t high, uint32_t low);
/* Encodes a character into `out`, and returns the number of bytes. */
size_t utf8_write(uint32_t character, char out[UTF8_BYTES]);
/* Returns a copy of the text that is valid UTF-8, which the caller frees. An invalid byte, as
 * file names may have, becomes four characters such as \xF6, so that different names stay
 * different. */
char *utf8_repair(const char *text);

#endif
