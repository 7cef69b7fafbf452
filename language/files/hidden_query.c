#include "language/files/hidden_query.h"

#include "base/url_mask.h"

#include <ctype.h>
#include <fnmatch.h>
#include <sha2.h>
#include <stdlib.h>
#include <string.h>

#define HIDDEN        "hidden-" /* packaging/image/downloads.sh knows this form. */
#define DIGEST_DIGITS 32

static bool is_hidden(const char *query)
{
    return strlen(query) == strlen(HIDDEN) + DIGEST_DIGITS &&
           strncmp(query, HIDDEN, strlen(HIDDEN)) == 0 &&
           strspn(query + strlen(HIDDEN), "0123456789abcdef") == DIGEST_DIGITS;
}

/* The digest covers the decoded query, because a guest may encode other characters than the scenario. */
static void digest_query(const char *query, char digest[SHA256_DIGEST_STRING_LENGTH])
{
    SHA2_CTX context;
    SHA256Init(&context);
    for (const char *at = query; *at != '\0'; at++) {
        uint8_t byte = (uint8_t)*at;
        if (at[0] == '%' && isxdigit((uint8_t)at[1]) && isxdigit((uint8_t)at[2])) {
            byte = (uint8_t)strtol((const char[]){at[1], at[2], '\0'}, NULL, 16);
            at += 2;
        }
        SHA256Update(&context, &byte, 1);
    }
    SHA256End(&context, digest);
}

const char *hidden_query_url(struct arena *arena, const char *url)
{
    char digest[SHA256_DIGEST_STRING_LENGTH];
    const char *mark = strchr(url, '?');
    if (mark == NULL || mark[1] == '\0' || is_hidden(mark + 1)) {
        return url;
    }

    digest_query(mark + 1, digest);
    return arena_print(arena, "%.*s?" HIDDEN "%.*s", (int)(mark - url), url, DIGEST_DIGITS, digest);
}

const char *hidden_query_assignment(struct arena *arena, const char *assignment)
{
    if (fnmatch("@(images|prepare)*@(debs|downloads|repositories)*", assignment, FNM_EXTMATCH) !=
        0) {
        return assignment;
    }

    const char *hidden = "";
    for (const char *text = assignment; *text != '\0';) {
        const struct url_secrets found = url_find_secrets(text, strlen(text));
        const char *url = arena_copy(arena, text + found.user, found.query_end - found.user);
        hidden = arena_print(arena, "%s%.*s%s", hidden, (int)found.user, text,
                             hidden_query_url(arena, url));
        text += found.query_end;
    }
    return hidden;
}
