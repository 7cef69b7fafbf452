#include "language/load/yaml_set.h"

#include <string.h>

#include "base/text_ends.h"
#include "language/load/short_forms.h"
#include "language/other_words.h"
#include "language/yaml/name_range.h"
#include "sim/assert.h"

#define SEGMENTS_MAX 32u

struct path {
    const char *segments[SEGMENTS_MAX];
    uint32_t count;
};

/* A dot separates unless it stands beside another one (`node1..node4`). */
static bool path_split(struct arena *arena, const char *text, size_t length, struct path *out)
{
    out->count = 0;
    size_t start = 0;
    for (size_t at = 0; at <= length; at++) {
        bool dot = at < length && text[at] == '.';
        bool doubled =
            dot && ((at > 0 && text[at - 1] == '.') || (at + 1 < length && text[at + 1] == '.'));
        if (at < length && (!dot || doubled)) {
            continue;
        }
        if (at == start || out->count == SEGMENTS_MAX) {
            return false;
        }
        out->segments[out->count++] = arena_copy(arena, text + start, at - start);
        start = at + 1;
    }
    return true;
}

/* What an element of a map or list is called in a path; NULL where it has no name. */
static const char *name_of(const struct yaml_node *element)
{
    const struct yaml_node *as = element->key == NULL ? yaml_tree_get(element, "as") : NULL;
    return as != NULL && as->kind == YAML_NODE_SCALAR ? as->text : element->key;
}

/* The element that `segment` names: a number from 0, or the `as` of an item. */
static struct yaml_node **sequence_slot(struct yaml_node *sequence, const char *segment)
{
    bool number = segment[strspn(segment, "0123456789")] == '\0' && strlen(segment) < 9;
    uint32_t wanted = 0;
    for (const char *at = segment; number && *at != '\0'; at++) {
        wanted = wanted * 10 + (uint32_t)(*at - '0');
    }
    uint32_t index = 0;
    for (struct yaml_node **slot = &sequence->first_child; *slot != NULL;
         slot = &(*slot)->next, index++) {
        const char *name = name_of(*slot);
        if (number ? index == wanted : name != NULL && strcmp(name, segment) == 0) {
            return slot;
        }
    }
    return NULL;
}

static struct yaml_node *map_new(struct arena *arena, struct source_place place)
{
    struct yaml_node *node = arena_alloc(arena, sizeof(*node));
    node->kind = YAML_NODE_MAPPING;
    node->text = "";
    node->place = place;
    return node;
}

struct assignment {
    struct arena *arena;
    struct diagnostics *diagnostics;
    struct source_place place;
    struct yaml_node *value;
};

static void sequence_replace(struct yaml_node *sequence, struct yaml_node **slot,
                             struct yaml_node *value)
{
    struct yaml_node *old = *slot;
    value->next = old->next;
    *slot = value;
    if (sequence->last_child == old) {
        sequence->last_child = value;
    }
}

/* One name of a range cannot be set alone: `nodes.node1` beside `node1..node2` would be a second node1. True if that is so. */
static bool stands_in_range(struct assignment *assignment, const struct yaml_node *parent,
                            const char *segment)
{
    struct name_range range;
    const char *error;
    char name[NAME_BYTES_MAX + 1], quoted[DIAGNOSTICS_QUOTE_BYTES], whole[DIAGNOSTICS_QUOTE_BYTES];
    for (const struct yaml_node *child = parent->first_child; child != NULL; child = child->next) {
        const char *names = name_of(child);
        if (names == NULL || strstr(names, "..") == NULL ||
            !name_range_parse(names, &range, &error)) {
            continue;
        }
        for (uint32_t i = 0; i < range.count; i++) {
            name_range_get(&range, i, name);
            if (strcmp(name, segment) == 0) {
                diagnostics_error(assignment->diagnostics, assignment->place,
                                  "%s is one of %s, which can only be set together: put the range "
                                  "into the path",
                                  diagnostics_quote(segment, quoted),
                                  diagnostics_quote(names, whole));
                return true;
            }
        }
    }
    return false;
}

/* Goes one segment down; NULL after an error. */
static struct yaml_node *descend(struct assignment *assignment, struct yaml_node *node,
                                 const char *segment)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    diagnostics_quote(segment, quoted);
    if (node->kind == YAML_NODE_SEQUENCE) {
        struct yaml_node **slot = sequence_slot(node, segment);
        if (slot == NULL && !stands_in_range(assignment, node, segment)) {
            diagnostics_error(assignment->diagnostics, assignment->place,
                              "the list has no element %s: it has %u, numbered from 0", quoted,
                              (unsigned)node->child_count);
        }
        return slot == NULL ? NULL : *slot;
    }
    if (node->kind == YAML_NODE_SCALAR && !yaml_tree_is_null(node)) {
        diagnostics_error(
            assignment->diagnostics, assignment->place,
            "%s cannot be looked up: the path before it is a single value; set that instead",
            quoted);
        return NULL;
    }
    if (node->kind == YAML_NODE_SCALAR) {
        node->kind = YAML_NODE_MAPPING;
    }
    struct yaml_node *child = yaml_tree_get(node, segment);
    if (child == NULL && stands_in_range(assignment, node, segment)) {
        return NULL;
    }
    if (child == NULL) {
        child = map_new(assignment->arena, assignment->place);
        yaml_tree_put(node, segment, assignment->place, child);
    }
    return child;
}

/* The user chooses the names of parts and variables, so the schema cannot refuse a mistyped one: it
 * would add a part and leave the intended one as it is. Returns the warning for that, or NULL. */
static const char *new_name_warning(struct arena *arena, const struct yaml_node *node,
                                    const struct path *path)
{
    const struct schema_map *map = &schema_scenario;
    for (uint32_t i = 0; i + 1 < path->count && map != NULL; i++) {
        const struct schema_key *key = other_words_key(map, path->segments[i]);
        node = key != NULL ? yaml_tree_get(node, key->name) : NULL;
        if (node == NULL) {
            return NULL;
        }
        map = key->map;
        if (key->type != SCHEMA_PARTS && key->type != SCHEMA_STEP) {
            continue;
        }
        const char *name = path->segments[++i];
        if (node->kind == YAML_NODE_MAPPING && yaml_tree_get(node, name) == NULL) {
            char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
            struct nearest_word nearest;
            nearest_word_init(&nearest, name);
            for (const struct yaml_node *child = node->first_child; child != NULL;
                 child = child->next) {
                nearest_word_offer(&nearest, child->key);
            }
            return arena_print(arena, "'%s' has no %s, so this adds one%s", key->name,
                               diagnostics_quote(name, quoted), nearest_word_hint(&nearest, hint));
        }
        node = yaml_tree_get(node, name);
    }
    return NULL;
}

static void assign(struct assignment *assignment, struct yaml_node *root, const struct path *path)
{
    struct yaml_node *node = root;
    struct schema_position position = {0};
    for (uint32_t i = 0; i + 1 < path->count; i++) {
        const char *segment =
            short_forms_enter(assignment->arena, &position, &node, path->segments[i]);
        node = descend(assignment, node, segment);
        if (node == NULL) {
            return;
        }
    }
    const char *last =
        short_forms_enter(assignment->arena, &position, &node, path->segments[path->count - 1]);
    if (node->kind == YAML_NODE_SEQUENCE) {
        if (descend(assignment, node, last) != NULL) {
            sequence_replace(node, sequence_slot(node, last), assignment->value);
        }
        return;
    }
    if (node->kind == YAML_NODE_SCALAR && !yaml_tree_is_null(node)) {
        descend(assignment, node, last);
        return;
    }
    node->kind = YAML_NODE_MAPPING;
    if (yaml_tree_get(node, last) == NULL && stands_in_range(assignment, node, last)) {
        return;
    }
    if (yaml_tree_is_null(assignment->value) && strcmp(assignment->value->text, "null") == 0 &&
        yaml_tree_remove(node, last) != NULL) {
        return;
    }
    yaml_tree_put(node, last, assignment->place, assignment->value);
}

/* Splits the "PATH=..." of an option. Returns false after an error, which shows `expected`. */
static bool read_path(const struct assignment *assignment, const struct yaml_node *root,
                      const char *text, const char *expected, struct path *path)
{
    const size_t length = strcspn(text, "=");
    if (text[length] != '=' || length == 0 || !path_split(assignment->arena, text, length, path)) {
        diagnostics_error(assignment->diagnostics, assignment->place, "expected %s", expected);
        return false;
    }
    if (root->kind != YAML_NODE_MAPPING) {
        diagnostics_error(assignment->diagnostics, assignment->place, "the scenario is not a map");
        return false;
    }
    return true;
}

static void assign_and_warn(struct assignment *assignment, struct yaml_node *root,
                            const struct path *path)
{
    SIM_ASSERT(assignment->value->next == NULL);
    const char *warning = new_name_warning(assignment->arena, root, path);
    uint64_t errors = diagnostics_reports(assignment->diagnostics);
    assign(assignment, root, path);
    if (warning != NULL && diagnostics_reports(assignment->diagnostics) == errors) {
        diagnostics_warning(assignment->diagnostics, assignment->place, "%s", warning);
    }
}

/* Errors are printed as those of the option, whatever node they stand at. */
void yaml_set(struct arena *arena, struct diagnostics *diagnostics, struct yaml_node *root,
              const char *assignment)
{
    const char *equals = strchr(assignment, '=');
    const char *name = arena_print(arena, "--set %s", assignment);
    const char *value_text = equals == NULL ? "" : equals + 1;
    uint32_t source =
        diagnostics_add_source(diagnostics, SOURCE_OPTION, name, value_text, strlen(value_text));
    struct assignment state = {arena, diagnostics, {source, 1, 1, 1}, NULL};
    struct path path;
    if (!read_path(&state, root, assignment, "path=value, as in vms.web.memory=2GiB", &path)) {
        return;
    }
    if (*value_text == '\0') {
        state.value = map_new(arena, state.place);
        state.value->kind = YAML_NODE_SCALAR;
        state.value->style = YAML_STYLE_QUOTED;
    } else {
        state.value = yaml_tree_parse(arena, diagnostics, source, value_text, strlen(value_text));
    }
    if (state.value != NULL) {
        assign_and_warn(&state, root, &path);
    }
}

const char *yaml_set_varied_text(const char *assignment)
{
    return text_begins_with(assignment, YAML_SET_VARIED) ? assignment + strlen(YAML_SET_VARIED)
                                                         : NULL;
}

struct yaml_vary_option *yaml_set_varied(struct arena *arena, struct diagnostics *diagnostics,
                                         struct yaml_node *root, const char *text, uint32_t number)
{
    const char *equals = strchr(text, '=');
    const char *list = arena_print(arena, "[%s]", equals == NULL ? "" : equals + 1);
    const uint32_t source = diagnostics_add_source(
        diagnostics, SOURCE_OPTION, arena_print(arena, "--vary %s", text), list, strlen(list));
    struct assignment state = {arena, diagnostics, {source, 1, 1, 1}, NULL};
    const char *expected = "a path and its values, as in vms.web.memory=1GiB,2GiB";
    struct path path;
    if (!read_path(&state, root, text, expected, &path)) {
        return NULL;
    }
    struct yaml_node *values = yaml_tree_parse(arena, diagnostics, source, list, strlen(list));
    if (values == NULL) {
        return NULL;
    }
    /* A single list would compare nothing, so its elements are the values. */
    if (values->child_count == 1 && values->first_child->kind == YAML_NODE_SEQUENCE) {
        values = values->first_child;
    }
    if (values->kind != YAML_NODE_SEQUENCE || values->child_count == 0) {
        diagnostics_error(diagnostics, state.place, "expected %s", expected);
        return NULL;
    }

    struct yaml_node *vary = yaml_tree_get(root, "vary");
    const char *last = path.segments[path.count - 1];
    if (yaml_tree_get(vary, last) != NULL &&
        (path.count == 1 || (path.count == 2 && strcmp(path.segments[0], "vary") == 0))) {
        yaml_tree_put(vary, last, state.place, values);
        return NULL;
    }

    struct yaml_vary_option *option = arena_alloc(arena, sizeof *option);
    *option = (struct yaml_vary_option){.name = arena_print(arena, "vary-option-%u", number),
                                        .path = arena_copy(arena, text, strcspn(text, "=")),
                                        .values = values};
    state.value = map_new(arena, state.place);
    state.value->kind = YAML_NODE_SCALAR;
    state.value->text = arena_print(arena, "$%s", option->name);
    state.value->length = (uint32_t)strlen(state.value->text);
    const uint64_t errors = diagnostics_reports(diagnostics);
    assign_and_warn(&state, root, &path);
    return diagnostics_reports(diagnostics) == errors ? option : NULL;
}
