#include "base/url_mask.h"

#include <stdbool.h>
#include <string.h>

#define SCHEME_END "://"

static bool ends_url(char letter)
{
    return (unsigned char)letter <= ' ' || strchr("\"'`<>]}", letter) != NULL;
}

struct url_secrets url_find_secrets(const char *text, size_t length)
{
    const char *slashes = memmem(text, length, SCHEME_END, strlen(SCHEME_END));
    if (slashes == NULL) {
        return (struct url_secrets){length, length, length, length};
    }

    const size_t start = (size_t)(slashes - text) + strlen(SCHEME_END);
    size_t end = start;
    for (size_t open = 0; end < length; end++) { /* A URL may hold a variable, as in ${name}. */
        if (text[end] == '{' || text[end] == '[') {
            open++;
        } else if (open > 0 && (text[end] == '}' || text[end] == ']')) {
            open--;
        } else if (ends_url(text[end])) {
            break;
        }
    }
    if (text[end - 1] == ',') {
        end--;
    }

    struct url_secrets found = {start, start, end, end};
    for (size_t at = start; at < end && text[at] != '/' && text[at] != '?'; at++) {
        if (text[at] == '@') {
            found.user_end = at;
        }
    }
    const char *mark = memchr(text + start, '?', end - start);
    if (mark != NULL) {
        found.query = (size_t)(mark - text) + 1;
    }
    return found;
}

static void overwrite(char *from, const char *to)
{
    for (; from < to; from++) {
        if ((unsigned char)*from < 0x80) {
            *from = '*';
        }
    }
}

void url_mask(char *text, size_t length)
{
    while (length > 0) {
        const struct url_secrets found = url_find_secrets(text, length);
        overwrite(text + found.user, text + found.user_end);
        overwrite(text + found.query, text + found.query_end);
        text += found.query_end;
        length -= found.query_end;
    }
}
