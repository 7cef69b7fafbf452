/* base/url_mask.h - keeps the tokens of URLs out of messages.
 *
 * A token may be in the user information of a URL or in its query (RFC 3986, section 3). Nothing
 * tells a token from other text, so both parts count as secret. */
#ifndef ORRERY_BASE_URL_MASK_H
#define ORRERY_BASE_URL_MASK_H

#include <stddef.h>

/* Offsets in a text. A part that the URL lacks is empty. */
struct url_secrets {
    size_t user, user_end;
    size_t query, query_end; /* The query begins behind the question mark, and ends with the URL. */
};

/* Finds the first URL in a text that has `length` bytes. Without a URL, all offsets are `length`.
 * A URL ends at a blank, a bracket of YAML or a quote, and has no comma at its end. */
struct url_secrets url_find_secrets(const char *text, size_t length);
/* Overwrites the secret parts of all URLs in a text with asterisks. No character changes its column. */
void url_mask(char *text, size_t length);

#endif
