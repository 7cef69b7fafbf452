#include "language/yaml/yaml_tree.h"

#include <ctype.h>
#include <search.h>
#include <string.h>
#include <yaml.h>

#include "sim/assert.h"

/* A file may have YAML_TREE_BYTES_MAX. Its resolved text, which recordings and trials read again, also
 * has all defaults. That makes it about four times as long, with a node for every ten bytes. */
#define TEXT_BYTES_MAX        (4 * YAML_TREE_BYTES_MAX)
#define BYTES_OF_FURTHER_NODE 8

struct anchor {
    const char *name;
    const struct yaml_node *node; /* NULL while it is still open: an alias to it would be endless */
    struct anchor *next;
};

struct builder {
    struct arena *arena;
    struct diagnostics *diagnostics;
    uint32_t source;
    const char *text;
    size_t length;
    uint32_t nodes;
    size_t copied_bytes;
    uint32_t event_line; /* where the last good event began */
    bool broken;         /* no use going on */
    uint32_t anchor_count;
    struct anchor
        *anchors; /* newest first: a later anchor of the same name hides the earlier one */
    yaml_parser_t parser;
};

static struct source_place place_of(const struct builder *builder, yaml_mark_t start,
                                    yaml_mark_t end)
{
    size_t width =
        end.line == start.line && end.column > start.column ? end.column - start.column : 1;
    return (struct source_place){builder->source, (uint32_t)start.line + 1,
                                 (uint32_t)start.column + 1, (uint32_t)width};
}

static void give_up(struct builder *builder, struct source_place place, const char *message)
{
    diagnostics_error(builder->diagnostics, place, "%s", message);
    builder->broken = true;
}

static struct yaml_node *node_new(struct builder *builder, enum yaml_kind kind,
                                  struct source_place place)
{
    const size_t most = YAML_TREE_NODES_MAX + (builder->length / BYTES_OF_FURTHER_NODE);
    if (++builder->nodes > most) {
        give_up(builder, place,
                arena_print(builder->arena,
                            "this is larger than a scenario may be (%zu values, aliases expanded)",
                            most));
    }
    struct yaml_node *node = arena_alloc(builder->arena, sizeof(*node));
    node->kind = kind;
    node->place = place;
    node->text = "";
    return node;
}

/* In place of what an alias should have brought. */
static struct yaml_node *node_refused(struct builder *builder, struct source_place place)
{
    struct yaml_node *node = node_new(builder, YAML_NODE_SCALAR, place);
    node->refused = true;
    return node;
}

void yaml_tree_append(struct yaml_node *parent, struct yaml_node *child)
{
    SIM_ASSERT(parent->kind != YAML_NODE_SCALAR);
    SIM_ASSERT(child->next == NULL);
    if (parent->last_child == NULL) {
        parent->first_child = child;
    } else {
        parent->last_child->next = child;
    }
    parent->last_child = child;
    parent->child_count++;
}

/* Reports a line, between the last good event and the error, that comes from another language, or
 * whose key lacks the space behind its colon. */
static bool report_foreign_line(struct builder *builder, uint32_t error_line)
{
    static const struct {
        const char *start, *advice;
    } foreign[] = {
        {"```", "this is a code fence of Markdown; remove the line"},
        {"//", "a comment starts with #"},
        {"/*", "a comment starts with #"},
        {"<<<<<<<", "this is the mark of an unresolved merge conflict"},
        {"<!DOCTYPE", "this is a web page; download the raw file instead"},
    };
    const char *at = builder->text, *end = at + builder->length;
    for (uint32_t line = 1; line <= error_line && at < end; line++) {
        struct source_place place = {builder->source, line, 1, 1};
        for (; at < end && *at == ' '; at++) {
            place.column++;
        }
        for (size_t i = 0; line >= builder->event_line && i < sizeof foreign / sizeof *foreign;
             i++) {
            size_t length = strlen(foreign[i].start);
            if (length <= (size_t)(end - at) && memcmp(at, foreign[i].start, length) == 0) {
                give_up(builder, place,
                        arena_print(builder->arena, "not YAML: %s", foreign[i].advice));
                return true;
            }
        }
        if (end - at > 2 && memcmp(at, "- ", 2) == 0) {
            at += 2;
            place.column += 2;
        }
        if (line >= builder->event_line &&
            yaml_report_missing_space(at, (size_t)(end - at), place, builder->diagnostics)) {
            builder->broken = true;
            return true;
        }
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        at = newline != NULL ? newline + 1 : end;
    }
    return false;
}

/* libyaml's own words, at the place it names. */
static void report_parser(struct builder *builder)
{
    const yaml_parser_t *parser = &builder->parser;
    struct source_place place = {builder->source, (uint32_t)parser->problem_mark.line + 1,
                                 (uint32_t)parser->problem_mark.column + 1, 1};
    const char *problem = parser->problem != NULL ? parser->problem : "not readable";
    if (strcmp(problem, "found character that cannot start any token") == 0) {
        problem = "nothing begins with this character; if it is a tab, indent with spaces";
    }
    if (strcmp(problem, "found unexpected ':'") == 0) {
        problem = "a space must follow the colon";
    }
    if (strcmp(problem, "mapping values are not allowed in this context") == 0) {
        problem = "a key cannot stand here; check the indentation of this line and the one above, "
                  "or put a value with a colon in quotes";
    }
    if (strstr(problem, "unknown escape") != NULL || strstr(problem, "hexdecimal") != NULL) {
        problem =
            "in double quotes a backslash starts an escape; use single quotes, and / in paths";
    }
    if (report_foreign_line(builder, place.line)) {
        return;
    }
    if (parser->error == YAML_MEMORY_ERROR) {
        sim_out_of_memory("the YAML reader");
    }
    if (parser->error == YAML_READER_ERROR) {
        diagnostics_error(builder->diagnostics, (struct source_place){.source = builder->source},
                          "not UTF-8 text: %s at byte %zu", problem, parser->problem_offset);
    } else if (parser->context != NULL && parser->context_mark.line + 1 != place.line) {
        diagnostics_syntax_error(builder->diagnostics, place, builder->event_line,
                                 "not YAML: %s, %s that began in line %zu", problem,
                                 parser->context, parser->context_mark.line + 1);
    } else {
        diagnostics_syntax_error(builder->diagnostics, place, builder->event_line, "not YAML: %s",
                                 problem);
    }
    builder->broken = true;
}

static bool next_event(struct builder *builder, yaml_event_t *event)
{
    if (builder->broken) {
        return false;
    }
    if (!yaml_parser_parse(&builder->parser, event)) {
        report_parser(builder);
        return false;
    }
    builder->event_line = (uint32_t)event->start_mark.line + 1;
    return true;
}

static void refuse_tag(struct builder *builder, const yaml_char_t *tag, struct source_place place)
{
    if (tag != NULL) {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        diagnostics_error(builder->diagnostics, place,
                          "the tag %s has no meaning in a scenario; leave it out",
                          diagnostics_quote((const char *)tag, quoted));
    }
}

static struct anchor *anchor_add(struct builder *builder, const yaml_char_t *name,
                                 struct source_place place)
{
    if (name == NULL) {
        return NULL;
    }
    if (++builder->anchor_count > YAML_TREE_ANCHORS_MAX) {
        give_up(builder, place, "more anchors than a scenario may have (1000)");
    }
    struct anchor *anchor = arena_alloc(builder->arena, sizeof(*anchor));
    anchor->name = arena_copy(builder->arena, (const char *)name, strlen((const char *)name));
    anchor->next = builder->anchors;
    builder->anchors = anchor;
    return anchor;
}

static struct yaml_node *node_copy(struct builder *builder, const struct yaml_node *node)
{
    struct yaml_node *copy = node_new(builder, node->kind, node->place);
    struct yaml_node blank = *node;
    blank.first_child = NULL;
    blank.last_child = NULL;
    blank.next = NULL;
    blank.child_count = 0;
    *copy = blank;
    builder->copied_bytes += node->length + (node->key != NULL ? strlen(node->key) : 0);
    if (builder->copied_bytes > YAML_TREE_COPIED_BYTES_MAX) {
        give_up(builder, node->place, "aliases repeat more text than a scenario may have (16 MiB)");
    }
    for (const struct yaml_node *child = node->first_child; child != NULL && !builder->broken;
         child = child->next) {
        yaml_tree_append(copy, node_copy(builder, child));
    }
    return copy;
}

/* The depth of a copy is bounded with the rest: it was within bounds where it stood, and is checked again here. */
static uint32_t node_depth(const struct yaml_node *node)
{
    uint32_t deepest = 0;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        uint32_t depth = node_depth(child);
        deepest = depth > deepest ? depth : deepest;
    }
    return deepest + 1;
}

static struct yaml_node *build_alias(struct builder *builder, const yaml_event_t *event,
                                     uint32_t depth)
{
    struct source_place place = place_of(builder, event->start_mark, event->end_mark);
    const char *name = (const char *)event->data.alias.anchor;
    const struct anchor *anchor = builder->anchors;
    while (anchor != NULL && strcmp(anchor->name, name) != 0) {
        anchor = anchor->next;
    }
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    diagnostics_quote(name, quoted);
    if (anchor == NULL) {
        diagnostics_error(builder->diagnostics, place, "the alias %s has no anchor before it",
                          quoted);
        return node_refused(builder, place);
    }
    if (anchor->node == NULL) {
        diagnostics_error(builder->diagnostics, place, "the alias %s is inside its own anchor",
                          quoted);
        return node_refused(builder, place);
    }
    if (depth + node_depth(anchor->node) > YAML_TREE_DEPTH_MAX) {
        give_up(builder, place, "nested too deeply (64 levels)");
        return node_new(builder, YAML_NODE_SCALAR, place);
    }
    struct yaml_node *copy = node_copy(builder, anchor->node);
    copy->key = NULL;
    return copy;
}

static struct yaml_node *build_scalar(struct builder *builder, const yaml_event_t *event)
{
    struct source_place place = place_of(builder, event->start_mark, event->end_mark);
    struct yaml_node *node = node_new(builder, YAML_NODE_SCALAR, place);
    const char *text = (const char *)event->data.scalar.value;
    size_t length = event->data.scalar.length;
    refuse_tag(builder, event->data.scalar.tag, place);
    if (memchr(text, '\0', length) != NULL) {
        diagnostics_error(builder->diagnostics, place, "a zero byte has no place in a text");
        length = strlen(text);
    }
    node->text = arena_copy(builder->arena, text, length);
    node->length = (uint32_t)length;
    switch (event->data.scalar.style) {
    case YAML_SINGLE_QUOTED_SCALAR_STYLE:
    case YAML_DOUBLE_QUOTED_SCALAR_STYLE:
        node->style = YAML_STYLE_QUOTED;
        break;
    case YAML_LITERAL_SCALAR_STYLE:
    case YAML_FOLDED_SCALAR_STYLE:
        node->style = YAML_STYLE_BLOCK;
        break;
    default:
        node->style = YAML_STYLE_PLAIN;
        break;
    }
    const char *ambiguity =
        node->style == YAML_STYLE_PLAIN ? yaml_plain_ambiguity(node->text) : NULL;
    node->refused = ambiguity != NULL;
    if (ambiguity != NULL) {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        diagnostics_error(builder->diagnostics, place, "%s %s",
                          diagnostics_quote(node->text, quoted), ambiguity);
    }
    return node;
}

static struct yaml_node *build_node(struct builder *builder, yaml_event_t *event, uint32_t depth);

static void build_sequence(struct builder *builder, struct yaml_node *node, uint32_t depth)
{
    yaml_event_t event;
    while (next_event(builder, &event)) {
        if (event.type == YAML_SEQUENCE_END_EVENT) {
            yaml_event_delete(&event);
            return;
        }
        yaml_tree_append(node, build_node(builder, &event, depth + 1));
    }
}

static int compare_keys(const void *a, const void *b)
{
    return strcmp(((const struct yaml_node *)a)->text, ((const struct yaml_node *)b)->text);
}

static void keep_key(void *key)
{
    (void)key; /* it belongs to the arena */
}

/* `keys` is the tsearch tree of the mapping's keys so far. */
static void check_duplicate(struct builder *builder, void **keys, const struct yaml_node *key)
{
    const struct yaml_node **first = tsearch(key, keys, compare_keys);
    SIM_ASSERT(first != NULL);
    if (*first != key) {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        diagnostics_error(builder->diagnostics, key->place,
                          "duplicate key %s; the first is in line %u",
                          diagnostics_quote(key->text, quoted), (unsigned)(*first)->place.line);
    }
}

/* YAML reads `{at: 1,5s}` as `at: 1` and a key `5s`. True if that has happened, and is reported. */
static bool refuse_split_number(struct builder *builder, struct yaml_node *before,
                                const struct yaml_node *key, const struct yaml_node *value)
{
    if (before == NULL || before->length == 0 || !yaml_tree_is_null(value) ||
        !isdigit((unsigned char)before->text[before->length - 1]) ||
        !isdigit((unsigned char)key->text[0]) || key->place.line != before->place.line ||
        key->place.column != before->place.column + before->place.width + 1) {
        return false;
    }
    before->refused = true;
    before->place.width += 1 + key->place.width;
    diagnostics_error(builder->diagnostics, before->place,
                      "inside { }, a comma ends the value; write a fraction with a point (1.5) and "
                      "thousands without a mark (1500)");
    return true;
}

/* `{at:1s}` is a key without a value, and `end:{at: 1s}` has the key `end:{at`. */
static bool may_lack_space(const struct yaml_node *key, const struct yaml_node *value)
{
    return key->style == YAML_STYLE_PLAIN && !key->refused &&
           (yaml_tree_is_null(value) || strstr(key->text, ":{") != NULL ||
            strstr(key->text, ":[") != NULL);
}

static void build_mapping(struct builder *builder, struct yaml_node *node, uint32_t depth)
{
    yaml_event_t event;
    void *keys = NULL;
    while (next_event(builder, &event)) {
        if (event.type == YAML_MAPPING_END_EVENT) {
            yaml_event_delete(&event);
            break;
        }
        struct yaml_node *key = build_node(builder, &event, depth + 1);
        if (!next_event(builder, &event)) {
            break;
        }
        struct yaml_node *value = build_node(builder, &event, depth + 1);
        if (key->kind != YAML_NODE_SCALAR) {
            diagnostics_error(builder->diagnostics, key->place,
                              "a key must be a word, not a list or a map");
            continue;
        }
        if (refuse_split_number(builder, node->last_child, key, value)) {
            continue;
        }
        if (may_lack_space(key, value) &&
            yaml_report_missing_space(key->text, key->length, key->place, builder->diagnostics)) {
            /* The key that was meant stands in, so that it is not reported as missing too. */
            key->text = arena_copy(builder->arena, key->text, strcspn(key->text, ":"));
            value->refused = true;
        }
        check_duplicate(builder, &keys, key);
        value->key = key->text;
        value->key_refused = key->refused;
        value->key_place = key->place;
        yaml_tree_append(node, value);
        if (node->child_count > YAML_TREE_KEYS_MAX) {
            give_up(builder, key->place, "more keys than a map may have (10000)");
        }
    }
    tdestroy(keys, keep_key);
}

/* Consumes the event, and all that belongs to the node it opens. */
static struct yaml_node *build_node(struct builder *builder, yaml_event_t *event, uint32_t depth)
{
    struct source_place place = place_of(builder, event->start_mark, event->end_mark);
    struct yaml_node *node;
    struct anchor *anchor = NULL;
    if (depth > YAML_TREE_DEPTH_MAX) {
        give_up(builder, place, "nested too deeply (64 levels)");
        yaml_event_delete(event);
        return node_new(builder, YAML_NODE_SCALAR, place);
    }
    switch (event->type) {
    case YAML_ALIAS_EVENT:
        node = build_alias(builder, event, depth);
        break;
    case YAML_SEQUENCE_START_EVENT:
        node = node_new(builder, YAML_NODE_SEQUENCE, place);
        refuse_tag(builder, event->data.sequence_start.tag, place);
        anchor = anchor_add(builder, event->data.sequence_start.anchor, place);
        build_sequence(builder, node, depth);
        break;
    case YAML_MAPPING_START_EVENT:
        node = node_new(builder, YAML_NODE_MAPPING, place);
        refuse_tag(builder, event->data.mapping_start.tag, place);
        anchor = anchor_add(builder, event->data.mapping_start.anchor, place);
        build_mapping(builder, node, depth);
        break;
    default:
        SIM_ASSERT(event->type == YAML_SCALAR_EVENT);
        node = build_scalar(builder, event);
        anchor = anchor_add(builder, event->data.scalar.anchor, place);
        break;
    }
    if (anchor != NULL) {
        anchor->node = node;
    }
    yaml_event_delete(event);
    return node;
}

static struct yaml_node *build_document(struct builder *builder)
{
    yaml_event_t event;
    struct yaml_node *root = NULL;
    struct source_place whole = {.source = builder->source};
    while (next_event(builder, &event)) {
        yaml_event_type_t type = event.type;
        struct source_place place = place_of(builder, event.start_mark, event.end_mark);
        if (type == YAML_STREAM_START_EVENT || type == YAML_DOCUMENT_START_EVENT ||
            type == YAML_DOCUMENT_END_EVENT) {
            yaml_event_delete(&event);
            if (type == YAML_DOCUMENT_START_EVENT && root != NULL) {
                give_up(builder, place,
                        "a scenario is one YAML document, and here a second one begins");
            }
        } else if (type == YAML_STREAM_END_EVENT) {
            yaml_event_delete(&event);
            if (root == NULL) {
                give_up(builder, whole, "the file is empty");
            }
            break;
        } else {
            root = build_node(builder, &event, 1);
        }
    }
    return builder->broken ? NULL : root;
}

/* libyaml compares each of them with all earlier ones. */
static uint32_t count_directives(const char *text, size_t length)
{
    uint32_t count = 0;
    for (const char *at = text;
         (at = memmem(at, length - (size_t)(at - text), "\n%TAG", 5)) != NULL; at++) {
        count++;
    }
    return count;
}

struct yaml_node *yaml_tree_parse(struct arena *arena, struct diagnostics *diagnostics,
                                  uint32_t source, const char *text, size_t length)
{
    struct builder builder = {.arena = arena,
                              .diagnostics = diagnostics,
                              .source = source,
                              .text = text,
                              .length = length};
    struct source_place whole = {.source = source};
    if (length > TEXT_BYTES_MAX) {
        diagnostics_error(diagnostics, whole, "larger than a scenario may be (16 MiB)");
        return NULL;
    }
    if (count_directives(text, length) > YAML_TREE_DIRECTIVES_MAX) {
        diagnostics_error(diagnostics, whole, "%%TAG has no meaning in a scenario; leave it out");
        return NULL;
    }
    if (!yaml_parser_initialize(&builder.parser)) {
        diagnostics_error(diagnostics, whole, "no memory for the YAML reader");
        return NULL;
    }
    yaml_parser_set_encoding(&builder.parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&builder.parser, (const unsigned char *)text, length);
    struct yaml_node *root = build_document(&builder);
    yaml_parser_delete(&builder.parser);
    SIM_ASSERT(root != NULL || diagnostics_count(diagnostics) > 0);
    return root;
}

struct yaml_node *yaml_tree_get(const struct yaml_node *mapping, const char *key)
{
    if (mapping == NULL || mapping->kind != YAML_NODE_MAPPING) {
        return NULL;
    }
    for (struct yaml_node *child = mapping->first_child; child != NULL; child = child->next) {
        if (child->key[0] == key[0] && strcmp(child->key, key) == 0) {
            return child;
        }
    }
    return NULL;
}

void yaml_tree_put(struct yaml_node *mapping, const char *key, struct source_place key_place,
                   struct yaml_node *value)
{
    SIM_ASSERT(mapping->kind == YAML_NODE_MAPPING);
    SIM_ASSERT(value->next == NULL);
    value->key = key;
    value->key_place = key_place;
    struct yaml_node *previous = NULL;
    for (struct yaml_node *child = mapping->first_child; child != NULL; child = child->next) {
        if (strcmp(child->key, key) == 0) {
            value->next = child->next;
            if (previous == NULL) {
                mapping->first_child = value;
            } else {
                previous->next = value;
            }
            if (mapping->last_child == child) {
                mapping->last_child = value;
            }
            return;
        }
        previous = child;
    }
    yaml_tree_append(mapping, value);
}

struct yaml_node *yaml_tree_remove(struct yaml_node *mapping, const char *key)
{
    if (mapping == NULL || mapping->kind != YAML_NODE_MAPPING) {
        return NULL;
    }
    struct yaml_node *previous = NULL, *child = mapping->first_child;
    while (child != NULL && strcmp(child->key, key) != 0) {
        previous = child;
        child = child->next;
    }
    if (child == NULL) {
        return NULL;
    }
    if (previous == NULL) {
        mapping->first_child = child->next;
    } else {
        previous->next = child->next;
    }
    if (mapping->last_child == child) {
        mapping->last_child = previous;
    }
    child->next = NULL;
    mapping->child_count--;
    return child;
}

bool yaml_tree_is_null(const struct yaml_node *node)
{
    return node->kind == YAML_NODE_SCALAR && node->style == YAML_STYLE_PLAIN &&
           (node->length == 0 || strcmp(node->text, "~") == 0 || strcmp(node->text, "null") == 0 ||
            strcmp(node->text, "Null") == 0 || strcmp(node->text, "NULL") == 0);
}
