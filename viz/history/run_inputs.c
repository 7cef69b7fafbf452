/* viz/history/run_inputs.c - flattens a recording's scenario into paths and values. */
#include "viz/history/run_inputs.h"

#include "base/report_text.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#define PATH_BYTES 256u
#define DEPTH_MAX  16u
#define VALUES_MAX (1u << 20)

struct reader {
    yaml_parser_t parser;
    yaml_event_t event;
    struct run_inputs *inputs;
    bool has_failed;
};

/* Reads the next event. Returns false at the end of a list, a map or the text, and after an error. */
static bool advance(struct reader *reader)
{
    yaml_event_delete(&reader->event);
    reader->has_failed = reader->has_failed || !yaml_parser_parse(&reader->parser, &reader->event);
    const yaml_event_type_t type = reader->event.type;
    return !reader->has_failed && type != YAML_NO_EVENT && type != YAML_SEQUENCE_END_EVENT &&
           type != YAML_MAPPING_END_EVENT;
}

static const char *scalar_of(const struct reader *reader)
{
    return reader->event.type == YAML_SCALAR_EVENT ? (const char *)reader->event.data.scalar.value
                                                   : NULL;
}

static void add_value(struct reader *reader, const char *path, const char *text)
{
    struct run_inputs *inputs = reader->inputs;
    const size_t path_bytes = strlen(path) + 1, text_bytes = strlen(text) + 1;
    if ((inputs->count & (inputs->count - 1)) == 0) {
        void *grown =
            checked_realloc(inputs->values, (2 * inputs->count + 1) * sizeof *inputs->values);
        inputs->values = grown;
    }
    char *both = checked_malloc(path_bytes + text_bytes);
    memcpy(both, path, path_bytes);
    memcpy(both + path_bytes, text, text_bytes);
    inputs->values[inputs->count++] = (struct run_value){both, both + path_bytes};
    reader->has_failed |= inputs->count >= VALUES_MAX;
}

static void read_node(struct reader *reader, const char *path, uint32_t depth);

static void read_list(struct reader *reader, const char *path, uint32_t depth)
{
    const bool is_one_line = reader->event.data.sequence_start.style == YAML_FLOW_SEQUENCE_STYLE;
    struct report_text line = {0};
    for (uint32_t i = 0; advance(reader); i++) {
        if (is_one_line && scalar_of(reader) != NULL) {
            report_add(&line, "%s%s", line.length > 0 ? ", " : "[", scalar_of(reader));
        } else {
            char below[PATH_BYTES];
            snprintf(below, sizeof below, "%.200s.%u", path, i);
            read_node(reader, below, depth + 1);
        }
    }
    if (line.length > 0) {
        report_add(&line, "]");
        add_value(reader, path, line.bytes);
    }
}

/* Adds the values of the node that begins with the present event. */
static void read_node(struct reader *reader, const char *path, uint32_t depth)
{
    reader->has_failed |= depth > DEPTH_MAX;
    if (scalar_of(reader) != NULL) {
        add_value(reader, path, scalar_of(reader));
    } else if (reader->event.type == YAML_SEQUENCE_START_EVENT) {
        read_list(reader, path, depth);
    } else if (reader->event.type == YAML_MAPPING_START_EVENT) {
        while (advance(reader)) {
            char below[PATH_BYTES];
            const char *key = scalar_of(reader);
            reader->has_failed |= key == NULL;
            snprintf(below, sizeof below, "%.170s%s%.80s", path, depth > 0 ? "." : "",
                     key != NULL ? key : "");
            if (advance(reader)) {
                read_node(reader, below, depth + 1);
            }
        }
    }
}

static int compare_paths(const void *one, const void *other)
{
    return strcmp(((const struct run_value *)one)->path, ((const struct run_value *)other)->path);
}

void run_inputs_read(struct run_inputs *inputs, const struct recording *recording)
{
    if (inputs->sorted != NULL) {
        return;
    }
    const char *text = recording_scenario(recording);
    struct reader reader = {.inputs = inputs};
    const int is_ready = yaml_parser_initialize(&reader.parser);
    SIM_ASSERT(is_ready);
    yaml_parser_set_input_string(&reader.parser, (const unsigned char *)text, strlen(text));
    while (advance(&reader)) {
        read_node(&reader, "", 0);
    }
    yaml_event_delete(&reader.event);
    yaml_parser_delete(&reader.parser);
    inputs->sorted = checked_calloc(inputs->count + 1, sizeof *inputs->sorted);
    for (uint32_t i = 0; i < inputs->count; i++) {
        inputs->sorted[i] = inputs->values[i];
    }
    qsort(inputs->sorted, inputs->count, sizeof *inputs->sorted, compare_paths);
}

void run_inputs_close(struct run_inputs *inputs)
{
    for (uint32_t i = 0; i < inputs->count; i++) {
        free(inputs->values[i].path);
    }
    free(inputs->values);
    free(inputs->sorted);
}

const char *run_inputs_find(const struct run_inputs *inputs, const char *format, ...)
{
    char path[PATH_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(path, sizeof path, format, arguments);
    va_end(arguments);
    const struct run_value *found = bsearch(&(struct run_value){.path = path}, inputs->sorted,
                                            inputs->count, sizeof *inputs->sorted, compare_paths);
    return found != NULL ? found->text : NULL;
}
