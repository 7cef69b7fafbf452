#include "base/shell_word.h"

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
