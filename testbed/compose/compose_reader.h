/* testbed/compose/compose_reader.h - the files of a Compose project become one JSON value.
 *
 *  R1. Every single value is a string, or null.
 *  R2. Until the project is whole, a map has `"!KEY": true` for each key with !reset or !override.
 *  R3. After the first error, calls still return usable values, and read no more files.
 *  R4. Values that the calls return belong to the reader. */
#ifndef ORRERY_TESTBED_COMPOSE_READER_H
#define ORRERY_TESTBED_COMPOSE_READER_H

#include "testbed/compose/compose.h"
#include "words/text_decoder.h"

#include <jansson.h>

#define COMPOSE_DEPTH_MAX 32U
#define COMPOSE_LETTERS   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

struct compose_reader {
    struct arena *arena;
    json_t *owned;
    json_t *files;      /* as keys: those that were read */
    json_t *asked;      /* as keys: variables that were used */
    json_t *left_out;   /* what, and why */
    const char *folder; /* of the project; absolute */
    const char *home;   /* The user's home folder. */
    const char *place;  /* for an error */
    const char *error;
    size_t bytes; /* that were read, copied and filled in */
};

/* Where a variable is looked for, in this order. Each may be NULL. */
struct compose_scope {
    json_t *maps[3];
};

/* A text that grows. */
struct compose_text {
    FILE *out;
    char *bytes;
    size_t length;
};

/* ---- compose_reader.c ---- */

void compose_reader_init(struct compose_reader *reader, struct arena *arena);
void compose_reader_close(struct compose_reader *reader);
json_t *compose_own(struct compose_reader *reader, json_t *value);
void compose_fail(struct compose_reader *reader, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* False after an error, as when the project has grown too large. */
bool compose_spend(struct compose_reader *reader, size_t bytes);
/* "" after an error. */
const char *compose_read_file(struct compose_reader *reader, const char *path, enum text_mode mode);
/* Returns the absolute form of a path that is relative to `folder` or begins with `~`. */
const char *compose_host_path(struct compose_reader *reader, const char *folder, const char *path);
void compose_text_open(struct compose_text *text);
const char *compose_text_close(struct arena *arena, struct compose_text *text);
/* These two give "" for what is no string. */
const char *compose_string(const json_t *value);
const char *compose_member(const json_t *map, const char *key);
bool compose_is_true(const json_t *value);
/* Whether a map says `required: false`. */
bool compose_is_optional(const json_t *map);
/* A single value is a list of one. */
json_t *compose_list(struct compose_reader *reader, json_t *value);
/* Removes a key, and returns its value; NULL also for null. */
json_t *compose_take(struct compose_reader *reader, json_t *map, const char *key);

/* ---- compose_variables.c ---- */

/* NULL if it is not set. */
const char *compose_variable(struct compose_reader *reader, const struct compose_scope *scope,
                             const char *name);
const char *compose_interpolate(struct compose_reader *reader, const struct compose_scope *scope,
                                const char *text);
/* Sets the variables of the file in the last map of the scope. */
void compose_read_env_file(struct compose_reader *reader, const struct compose_scope *scope,
                           const char *path, bool is_raw);

/* ---- compose_tree.c ---- */

/* The list of a file's documents, with aliases and `<<` resolved, and with `variables` filled in unless that is NULL. */
json_t *compose_read_documents(struct compose_reader *reader, const char *path, json_t *variables);

/* ---- compose_forms.c ---- */

/* Gives each key of a service its long form, in which paths are absolute, and lists of named things are maps. */
void compose_normalize(struct compose_reader *reader, json_t *service, const char *folder);

/* ---- compose_project.c ---- */

/* It has a `name`, and only the services of active profiles, each with its whole `environment`. */
json_t *compose_read_project(struct compose_reader *reader, const struct compose_request *request,
                             const char *working_directory);

#endif
