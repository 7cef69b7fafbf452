#include "testbed/import/compose_tree.h"

#include "sim/assert.h"
#include "words/text_file.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#define BYTES_MAX ((size_t)1 << 20)
#define COPIED_MAX                                                                                 \
    (16 * BYTES_MAX) /* with what aliases copy; a value counts for VALUE_BYTES more */
#define VALUE_BYTES 64U
#define DEPTH_MAX   32U

struct reader {
    yaml_parser_t parser;
    yaml_event_t event;
    json_t *anchors; /* by name: the value, and its size */
    size_t size;
    const char *trouble;
};

static bool advance(struct reader *reader)
{
    yaml_event_delete(&reader->event);
    if (reader->trouble == NULL && !yaml_parser_parse(&reader->parser, &reader->event)) {
        reader->trouble = reader->parser.problem;
    }
    return reader->trouble == NULL;
}

static json_t *read_value(struct reader *reader, uint32_t depth);

/* Keys of the map itself win over merged ones, and earlier merges over later ones. */
static void read_map(struct reader *reader, json_t *map, uint32_t depth)
{
    while (advance(reader) && reader->event.type != YAML_MAPPING_END_EVENT) {
        json_t *key = read_value(reader, depth);
        json_t *value = advance(reader) ? read_value(reader, depth) : NULL;
        const char *name = json_is_string(key) ? json_string_value(key) : "";
        if (strcmp(name, "<<") != 0) {
            json_object_set(map, name, value);
        } else if (json_is_object(value)) {
            json_object_update_missing(map, value);
        } else {
            for (size_t i = 0; i < json_array_size(value); i++) {
                json_object_update_missing(map, json_array_get(value, i));
            }
        }
        json_decref(key);
        json_decref(value);
    }
}

static json_t *read_scalar(const yaml_event_t *event)
{
    const char *text = (const char *)event->data.scalar.value;
    bool is_null = event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
                   (text[0] == '\0' || strcmp(text, "~") == 0 || strcmp(text, "null") == 0);
    return is_null ? json_null() : json_string(text);
}

static json_t *read_alias(struct reader *reader)
{
    const json_t *entry =
        json_object_get(reader->anchors, (const char *)reader->event.data.alias.anchor);
    reader->trouble = entry == NULL ? "this alias has no anchor before it" : NULL;
    reader->size += (size_t)json_integer_value(json_array_get(entry, 1));
    return json_incref(json_array_get(entry, 0));
}

/* The present event begins it. */
static json_t *read_value(struct reader *reader, uint32_t depth)
{
    const yaml_event_t *event = &reader->event;
    yaml_event_type_t type = event->type;
    if (depth > DEPTH_MAX || reader->size > COPIED_MAX) {
        reader->trouble = "it is nested too deeply, or its aliases make it too large";
        return NULL;
    }
    if (type == YAML_ALIAS_EVENT) {
        return read_alias(reader);
    }
    json_t *anchor = json_string(
        (const char *)(type == YAML_SCALAR_EVENT          ? event->data.scalar.anchor
                       : type == YAML_MAPPING_START_EVENT ? event->data.mapping_start.anchor
                                                          : event->data.sequence_start.anchor));
    size_t before = reader->size;
    reader->size += VALUE_BYTES + (type == YAML_SCALAR_EVENT ? event->data.scalar.length : 0);
    json_t *value = type == YAML_SCALAR_EVENT          ? read_scalar(event)
                    : type == YAML_MAPPING_START_EVENT ? json_object()
                                                       : json_array();
    if (type == YAML_MAPPING_START_EVENT) {
        read_map(reader, value, depth + 1);
    }
    while (type == YAML_SEQUENCE_START_EVENT && advance(reader) &&
           event->type != YAML_SEQUENCE_END_EVENT) {
        json_array_append_new(value, read_value(reader, depth + 1));
    }
    if (anchor != NULL) {
        json_object_set_new(reader->anchors, json_string_value(anchor),
                            json_pack("[OI]", value, (json_int_t)(reader->size - before)));
    }
    json_decref(anchor);
    return value;
}

json_t *compose_tree_read(struct arena *arena, const struct import_file *file, const char **error)
{
    struct text_error cause = {.cause = "a Compose file has at most 1 MiB"};
    size_t length = file->length;
    char *text =
        file->length <= BYTES_MAX ? text_decode(file->bytes, &length, TEXT_STRICT, &cause) : NULL;
    if (text == NULL) {
        *error = text_file_explain(file->name, &cause, arena_alloc(arena, PATH_MAX), PATH_MAX);
        return NULL;
    }
    struct reader reader = {.anchors = json_object()};
    int is_ready = yaml_parser_initialize(&reader.parser);
    SIM_ASSERT(is_ready);
    yaml_parser_set_input_string(&reader.parser, (const unsigned char *)text, length);
    bool has_document = advance(&reader) && advance(&reader) &&
                        reader.event.type == YAML_DOCUMENT_START_EVENT && advance(&reader);
    json_t *root = has_document ? read_value(&reader, 0) : json_null();
    if (has_document && advance(&reader) && advance(&reader) &&
        reader.event.type == YAML_DOCUMENT_START_EVENT) {
        reader.trouble = "a second document begins; merge them with `docker compose config`";
    }
    if (reader.trouble != NULL) {
        yaml_mark_t at =
            reader.parser.problem != NULL ? reader.parser.problem_mark : reader.parser.mark;
        *error = arena_print(arena, "%s:%zu:%zu: %s", file->name, at.line + 1, at.column + 1,
                             reader.trouble);
        json_decref(root);
        root = NULL;
    }
    yaml_event_delete(&reader.event);
    yaml_parser_delete(&reader.parser);
    json_decref(reader.anchors);
    free(text);
    return root;
}
