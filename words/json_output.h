/* words/json_output.h - JSON that every reader gets the same values from.
 *
 * JavaScript and jq hold numbers as doubles, and silently round integers beyond 2^53. Such an
 * integer is written as a string of its digits. Text is always valid UTF-8. */
#ifndef ORRERY_TESTBED_JSON_OUTPUT_H
#define ORRERY_TESTBED_JSON_OUTPUT_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Makes a lack of memory inside jansson end the program, instead of leaving values out. */
void json_output_init(void);

bool json_output_is_exact(int64_t value);
/* A string of any bytes, such as a file name (utf8_repair). A new reference. */
json_t *json_output_text(const char *text);
/* Replaces the integers in an object or array that are not exact by strings. */
void json_output_protect(json_t *container);
/* As json_dumpf, but it escapes every character that would steer a terminal (utf8_is_control). */
int json_output_print(const json_t *value, FILE *out, size_t flags);
/* json_output_protect, then json_output_print. */
int json_output_dump(json_t *document, FILE *out, size_t flags);

#endif
