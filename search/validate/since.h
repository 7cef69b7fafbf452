/* search/validate/since.h - tells what has changed since an earlier validation, from its JSON.
 *
 * Blemishes are compared by language/state_changes.h. Any other finding is known by its check and its
 * parts, or by its text if it names no part. It is new if its check had no finding, worse if it names a
 * further part, and mended if its check has run again and names none of its parts. */
#ifndef ORRERY_SEARCH_VALIDATE_SINCE_H
#define ORRERY_SEARCH_VALIDATE_SINCE_H

#include "search/validate/checks.h"

#include <jansson.h>

/* Returns whether a document is the JSON of a validation. */
bool since_is_validation(const json_t *document);
/* Returns the member "state" of a validation's JSON, which a later validation compares. */
json_t *since_state_json(const struct validator *v);
/* Sets the `changes` of the validation, whose checks have ended. */
void since_compare(struct validator *v, const json_t *earlier);

#endif
