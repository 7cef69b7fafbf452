/* language/yaml/yaml_print.c - chooses the layout; libyaml's emitter does the quoting. */
#include "language/yaml/yaml_print.h"

#include "base/utf8.h"
#include "sim/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#define COLUMNS 100U

/* Returns the approximate width of the node and its key when printed on one line. */
static size_t width_of(const struct yaml_node *node)
{
    size_t width = node->key != NULL ? strlen(node->key) + 2 : 0;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        width += width_of(child) + 2;
    }
    return width + (node->kind == YAML_NODE_SCALAR ? strlen(node->text) : 0);
}

static bool is_one_line(const struct yaml_node *node, size_t depth)
{
    if (node->key == NULL || depth == 0) {
        return depth > 0;
    }
    if (depth == 1 && node->first_child != NULL &&
        (node->kind == YAML_NODE_SEQUENCE || node->first_child->kind != YAML_NODE_SCALAR)) {
        return false;
    }
    return (2 * depth) + width_of(node) <= COLUMNS;
}

/* Returns whether a character is one of those controls that libyaml does not escape. */
static bool is_unescaped_control(uint32_t character)
{
    return character > 0xa0 && utf8_is_control(character);
}

static bool has_unescaped_control(const char *text)
{
    for (size_t length = strlen(text), taken = 0; length > 0; text += taken, length -= taken) {
        if (is_unescaped_control(utf8_decode(text, length, &taken))) {
            return true;
        }
    }
    return false;
}

/* Writes libyaml's output, which has whole characters, and escapes those controls. add_scalar has put
 * them into double quotes. */
static int write_escaped(void *out, unsigned char *bytes, size_t length)
{
    for (size_t at = 0, taken = 0; at < length; at += taken) {
        const uint32_t character = utf8_decode((const char *)bytes + at, length - at, &taken);
        if (is_unescaped_control(character)) {
            fprintf(out, "\\u%04X", character);
        } else {
            fwrite(bytes + at, 1, taken, out);
        }
    }
    return 1;
}

static int add_scalar(yaml_document_t *document, const char *text, bool plain)
{
    plain = plain && !has_unescaped_control(text);
    return yaml_document_add_scalar(document, NULL, (const yaml_char_t *)text, -1,
                                    plain ? YAML_PLAIN_SCALAR_STYLE
                                          : YAML_DOUBLE_QUOTED_SCALAR_STYLE);
}

/* Adds a node and its descendants to a libyaml document, and returns the node's ID there. */
static int add_node(yaml_document_t *document, const struct yaml_node *node, size_t depth)
{
    if (node->kind == YAML_NODE_SCALAR) {
        return add_scalar(document, yaml_tree_is_null(node) ? "null" : node->text,
                          node->style == YAML_STYLE_PLAIN);
    }
    bool list = node->kind == YAML_NODE_SEQUENCE;
    bool flow = is_one_line(node, depth);
    yaml_sequence_style_t list_style = flow ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE;
    yaml_mapping_style_t map_style = flow ? YAML_FLOW_MAPPING_STYLE : YAML_BLOCK_MAPPING_STYLE;
    int id = list ? yaml_document_add_sequence(document, NULL, list_style)
                  : yaml_document_add_mapping(document, NULL, map_style);
    SIM_ASSERT(id != 0);
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        int key =
            list ? 0 : add_scalar(document, child->key, yaml_plain_ambiguity(child->key) == NULL);
        int value = add_node(document, child, depth + 1);
        int added = list ? yaml_document_append_sequence_item(document, id, value)
                         : yaml_document_append_mapping_pair(document, id, key, value);
        SIM_ASSERT(added);
    }
    return id;
}

const char *yaml_print(struct arena *arena, const struct yaml_node *root)
{
    char *text = NULL;
    size_t length = 0;
    yaml_document_t document;
    yaml_emitter_t emitter;
    FILE *out = open_memstream(&text, &length);
    bool good = out != NULL && yaml_document_initialize(&document, NULL, NULL, NULL, 1, 1) &&
                yaml_emitter_initialize(&emitter);
    SIM_ASSERT(good);
    add_node(&document, root, 0);
    yaml_emitter_set_output(&emitter, write_escaped, out);
    yaml_emitter_set_unicode(&emitter, 1);
    yaml_emitter_set_width(&emitter, -1);
    good = yaml_emitter_dump(&emitter, &document) && yaml_emitter_close(&emitter);
    yaml_emitter_delete(&emitter);
    good = fclose(out) == 0 && good;
    SIM_ASSERT(good);
    const char *copy = arena_copy(arena, text, length);
    free(text);
    return copy;
}
