#include "base/shell_word.h"

#include "base/arena.h"
#include "base/utf8.h"
#include "sim/assert.h"

#include <string.h>

/* Characters that no shell gives a meaning to, wherever they stand in a word. */
static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                            "_-./:=@%+,";

/* Prints an escape for a control character, a noncharacter or a stray byte, which neither a
 * terminal nor JSON, XML or the clipboard may get. $(...) drops line feeds at its end, so it takes
 * in what follows them. Returns the bytes taken. */
static size_t put_unreadable(FILE *out, const char *text, size_t taken)
{
    size_t feeds = strspn(text, "\n");
    if (text[feeds] == 0) {
        fputs("'$'\\n''", out);
        return 1;
    }
    if (feeds > 0) {
        (void)utf8_decode(text + feeds, strlen(text + feeds), &taken);
    }
    fputs("'\"$(printf '", out);
    for (size_t i = 0; i < feeds + taken; i++) {
        fprintf(out, "\\%03o", (unsigned char)text[i]);
    }
    fputs("')\"'", out);
    return feeds + taken;
}

/* POSIX Shell Command Language, 2.2.2 Single-Quotes: all is literal up to the next quote, so a quote itself stands outside, escaped. */
void shell_word_put(FILE *out, const char *word)
{
    if (word[0] != 0 && word[strspn(word, plain)] == 0) {
        fputs(word, out);
        return;
    }
    fputc('\'', out);
    size_t length = strlen(word);
    for (size_t at = 0, taken; at < length; at += taken) {
        uint32_t character = utf8_decode(word + at, length - at, &taken);
        if (character == '\'') {
            fputs("'\\''", out);
        } else if (character == UTF8_INVALID || utf8_is_control(character) ||
                   (character & 0xFFFE) == 0xFFFE) {
            taken = put_unreadable(out, word + at, taken);
        } else {
            fwrite(word + at, 1, taken, out);
        }
    }
    fputc('\'', out);
}

void shell_word_put_path(FILE *out, const char *path)
{
    if (path[0] == '-' && path[1] != 0) {
        fputs("./", out);
    }
    shell_word_put(out, path);
}

static const char *text_of(void (*put)(FILE *, const char *), const char *word,
                           char out[SHELL_WORD_BYTES])
{
    FILE *text = fmemopen(out, SHELL_WORD_BYTES, "w");
    SIM_ASSERT(text != NULL);
    put(text, word);
    fclose(text);
    out[SHELL_WORD_BYTES - 1] = 0;
    return out;
}

const char *shell_word(const char *word, char out[SHELL_WORD_BYTES])
{
    return text_of(shell_word_put, word, out);
}

const char *shell_word_of_path(const char *path, char out[SHELL_WORD_BYTES])
{
    return text_of(shell_word_put_path, path, out);
}

/* ---- PowerShell ---- */

/* Returns the length of the single quote at which the text begins, or 0. PowerShell also ends a string
 * at the typographic marks U+2018 to U+201B. */
static size_t quote_length(const char *text)
{
    if (text[0] == '\'') {
        return 1;
    }
    const bool is_typographic = strncmp(text, "\xE2\x80", 2) == 0 &&
                                (unsigned char)text[2] >= 0x98 && (unsigned char)text[2] <= 0x9B;
    return is_typographic ? 3 : 0;
}

/* Writes each quote twice, and a backtick before each of the characters `escaped`. */
static const char *powershell_string(struct arena *arena, const char *text, const char *escaped)
{
    char *word = arena_alloc(arena, (2 * strlen(text)) + sizeof "''");
    char *end = word;
    *end++ = '\'';
    for (; *text != '\0'; text++) {
        end = mempcpy(end, text, quote_length(text));
        if (strchr(escaped, *text) != NULL) {
            *end++ = '`';
        }
        *end++ = *text;
    }
    *end = '\'';
    return word;
}

const char *shell_word_powershell(struct arena *arena, const char *text)
{
    return powershell_string(arena, text, "");
}

const char *shell_word_powershell_exact(struct arena *arena, const char *name)
{
    return powershell_string(arena, name, "*?[]`");
}
