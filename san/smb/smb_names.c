#include "san/smb/smb_names.h"

#include "san/smb/smb_wire.h"

#include <string.h>

#define SUBSTITUTE_BYTES 3u
#define SUBSTITUTE_LEAD  0xeeu /* U+EF00 is EE BC 80 */
#define SUBSTITUTE_NEXT  0xbcu

static bool is_reserved(uint8_t byte)
{
    return byte != 0 && strchr("\\:*?\"<>|", byte) != NULL;
}

/* Returns the length of the UTF-8 character at `at`, or 0 if it is invalid, overlong or a
 * surrogate. */
static uint32_t character_bytes(const uint8_t *at)
{
    if (at[0] < 0xc2 || at[0] > 0xf4) {
        return at[0] < 0x80;
    }
    const uint32_t bytes = at[0] < 0xe0 ? 2 : at[0] < 0xf0 ? 3 : 4;
    for (uint32_t i = 1; i < bytes; i++) {
        if ((at[i] & 0xc0) != 0x80) {
            return 0;
        }
    }
    const uint8_t least = at[0] == 0xe0 ? 0xa0 : at[0] == 0xf0 ? 0x90 : 0x80;
    const uint8_t most = at[0] == 0xed ? 0x9f : at[0] == 0xf4 ? 0x8f : 0xbf;
    return at[1] >= least && at[1] <= most ? bytes : 0;
}

/* Returns the byte whose substitute begins at `at`, or 0. */
static uint8_t substituted_byte(const uint8_t *at)
{
    if (at[0] != SUBSTITUTE_LEAD || character_bytes(at) == 0 || at[1] < SUBSTITUTE_NEXT) {
        return 0;
    }
    const uint8_t byte = (uint8_t)((at[1] & 3) << 6 | (at[2] & 63));
    return byte >= 0x80 || is_reserved(byte) ? byte : 0;
}

const char *smb_show_path(const char *stored, char out[SMB_SHOWN_BYTES])
{
    char *end = out;
    for (const uint8_t *at = (const uint8_t *)stored; *at != 0;) {
        const uint32_t bytes = character_bytes(at);
        if (bytes == 0 || is_reserved(*at) || substituted_byte(at) != 0) {
            *end++ = (char)SUBSTITUTE_LEAD;
            *end++ = (char)(SUBSTITUTE_NEXT | *at >> 6);
            *end++ = (char)(0x80 | (*at++ & 63));
        } else {
            memcpy(end, at, bytes);
            end += bytes;
            at += bytes;
        }
    }
    *end = 0;
    return out;
}

static bool add_shown_name(char path[SHARE_PATH_BYTES], const char *shown)
{
    char stored[SHARE_NAME_BYTES], again[SMB_SHOWN_BYTES];
    size_t length = 0;
    for (const uint8_t *at = (const uint8_t *)shown; *at != 0 && length + 1 < sizeof stored;) {
        const uint8_t byte = substituted_byte(at);
        stored[length++] = (char)(byte != 0 ? byte : *at);
        at += byte != 0 ? SUBSTITUTE_BYTES : 1;
    }
    stored[length] = 0;
    /* The round trip enforces N1. It also rejects reserved characters and overlong names. */
    return strcmp(smb_show_path(stored, again), shown) == 0 && share_path_add(path, stored, length);
}

bool smb_take_path(struct share_reader sent, char out[SHARE_PATH_BYTES])
{
    char text[SMB_SHOWN_BYTES];
    out[0] = 0;
    if (!smb_take_text(sent, text, sizeof text)) {
        return false;
    }
    for (char *name = text, *next = NULL; name != NULL && *name != 0; name = next) {
        next = strchr(name, '\\');
        if (next != NULL) {
            *next++ = 0;
        }
        if (!add_shown_name(out, name)) {
            return false;
        }
    }
    return true;
}
