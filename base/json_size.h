/* base/json_size.h - measures JSON text before it is parsed, since jansson's tree takes up to 200
 * bytes for a value. The text need not be valid. */
#ifndef ORRERY_BASE_JSON_SIZE_H
#define ORRERY_BASE_JSON_SIZE_H

#include <stddef.h>

struct json_size {
    size_t values; /* An empty list or object counts twice. */
    /* The most items in one list or object that lies directly in the outermost value. */
    size_t longest_member;
    size_t matches; /* How many strings, keys included, equal the one that was asked for. */
};

struct json_size json_size_of(const char *text, const char *string);

#endif
