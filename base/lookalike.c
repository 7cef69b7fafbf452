/* base/lookalike.c - the table of look-alike characters, and the search for them. */
#include "base/lookalike.h"

#include <stdio.h>
#include <string.h>

#include "base/utf8.h"
#include "sim/basics.h"

#define TYPE_SPACE "type an ordinary space"

static const struct lookalike {
    uint32_t first, last;
    bool is_visible;
    const char *name, *advice;
} lookalikes[] = {
    {0x00A0, 0x00A0, false, "a no-break space", TYPE_SPACE},
    {0x00AB, 0x00AB, true, "a typographic quotation mark", "type \""},
    {0x00AD, 0x00AD, false, "a soft hyphen", "remove it"},
    {0x00D7, 0x00D7, true, "a multiplication sign", "type *"},
    {0x2000, 0x200A, false, "a typographic space", TYPE_SPACE},
    {0x200B, 0x200D, false, "a zero-width space or joiner", "remove it"},
    {0x200E, 0x200F, false, "an invisible direction mark", "remove it"},
    {0x2010, 0x2015, true, "a typographic dash", "type -"},
    {0x2018, 0x201B, true, "a typographic quotation mark", "type '"},
    {0x201C, 0x201F, true, "a typographic quotation mark", "type \""},
    {0x2022, 0x2022, true, "a bullet", "type -"},
    {0x2025, 0x2026, true, "an ellipsis", "type .. for a range"},
    {0x2028, 0x2029, false, "a Unicode line separator", "type a line break"},
    {0x202A, 0x202E, false, "an invisible direction mark", "remove it"},
    {0x202F, 0x202F, false, "a narrow no-break space", TYPE_SPACE},
    {0x2060, 0x2069, false, "an invisible formatting character", "remove it"},
    {0x2212, 0x2212, true, "a typographic minus sign", "type -"},
    {0x3000, 0x3000, false, "a full-width space", TYPE_SPACE},
    {0xFEFF, 0xFEFF, false, "a byte order mark", "remove it"},
    {0xFF01, 0xFF5E, true, "a full-width character", "type its ASCII form"},
};

static const struct lookalike *lookalike_of(uint32_t character)
{
    for (size_t i = 0; i < ARRAY_LENGTH(lookalikes) && character >= lookalikes[i].first; i++) {
        if (character <= lookalikes[i].last) {
            return &lookalikes[i];
        }
    }
    return NULL;
}

const char *lookalike_name(const char *text, size_t length)
{
    size_t taken = 0;
    const struct lookalike *found = lookalike_of(utf8_decode(text, length, &taken));
    return found != NULL ? found->name : NULL;
}

/* Writes to `out` a hint about the line's first look-alike character that is invisible or within
 * the columns of `area`. Ignores comments, and leaves `out` unchanged if there is no such
 * character. */
static void search_line(const char *at, const char *end, uint32_t line, struct lookalike_area area,
                        char out[LOOKALIKE_HINT_BYTES])
{
    for (uint32_t column = 1; at < end; column++) {
        size_t taken = 1;
        if (*at == '#' && (column == 1 || at[-1] == ' ')) {
            return;
        }
        if ((unsigned char)*at >= 0x80) {
            uint32_t character = utf8_decode(at, (size_t)(end - at), &taken);
            const struct lookalike *found = lookalike_of(character);
            bool is_marked = column >= area.first_column && column <= area.last_column;
            if (found != NULL && (is_marked || !found->is_visible)) {
                snprintf(out, LOOKALIKE_HINT_BYTES, "; line %u, column %u has %s (U+%04X): %s",
                         line, column, found->name, character, found->advice);
                return;
            }
        }
        at += taken;
    }
}

const char *lookalike_hint(const char *text, size_t length, struct lookalike_area area,
                           char out[LOOKALIKE_HINT_BYTES])
{
    const char *end = text + length;
    out[0] = '\0';
    for (uint32_t line = 1; line <= area.last_line && text < end && out[0] == '\0'; line++) {
        const char *newline = memchr(text, '\n', (size_t)(end - text));
        const char *next = newline != NULL ? newline + 1 : end;
        if (line >= area.first_line) {
            search_line(text, next, line, area, out);
        }
        text = next;
    }
    return out;
}
