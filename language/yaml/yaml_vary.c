#include "language/yaml/yaml_vary.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "language/yaml/name_range.h"
#include "language/yaml/value_range.h"
#include "language/yaml/yaml_flow.h"
#include "language/yaml/yaml_pieces.h"
#include "sim/assert.h"

static struct yaml_vary_name *name_find(struct yaml_vary *vary, const char *text, size_t length)
{
    for (uint32_t i = 0; i < vary->name_count; i++) {
        struct yaml_vary_name *name = &vary->names[i];
        if (strlen(name->name) == length && memcmp(name->name, text, length) == 0) {
            return name;
        }
    }
    return NULL;
}

/* ---- reading `vary` ------------------------------------------------------------------------------------------------ */

struct taking {
    struct arena *arena;
    struct diagnostics *diagnostics;
    struct yaml_vary *vary;
    const struct yaml_node *expect; /* what expectations alone use is told apart */
    bool judging;
    bool is_row;           /* Values of cells in step are read, which may repeat. */
    bool ranges;           /* `vary` is done, and `ranges` is or was read */
    bool has_refused_name; /* A name had an error, so its uses get no second one. */
};

static const char *key_of(const struct taking *taking)
{
    return taking->ranges ? "ranges" : "vary";
}

/* A2: the first `$name` in a value, wherever it stands. */
static const char *dollar_in(const struct yaml_node *node)
{
    const char *texts[] = {node->key, node->kind == YAML_NODE_SCALAR ? node->text : NULL};
    for (size_t i = 0; i < 2; i++) {
        const char *at = texts[i] == NULL ? "" : texts[i], *start;
        size_t length;
        for (enum yaml_piece piece;
             (piece = yaml_piece_next(&at, &start, &length)) != YAML_PIECE_END;) {
            if (piece != YAML_PIECE_TEXT) {
                return texts[i];
            }
        }
    }
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        const char *found = dollar_in(child);
        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

static void add_value(struct taking *taking, struct yaml_vary_name *name,
                      const struct yaml_node *node, bool labelled)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    const struct yaml_node key = {.kind = YAML_NODE_SCALAR, .text = node->key};
    const char *label = yaml_flow_text(taking->arena, labelled ? &key : node);
    const char *dollar = dollar_in(node);
    if (node->refused) {
        return;
    }
    if (dollar != NULL) {
        diagnostics_error(taking->diagnostics, node->place,
                          "the value %s of '%s' cannot hold a '$' of its own ('$$' is a dollar)",
                          diagnostics_quote(dollar, quoted), key_of(taking));
        return;
    }
    for (uint32_t i = 0; i < name->value_count && !taking->is_row; i++) {
        if (strcmp(name->values[i].label, label) == 0) {
            diagnostics_error(taking->diagnostics, node->place, "%s stands here already",
                              diagnostics_quote(label, quoted));
            return;
        }
    }
    name->values[name->value_count++] = (struct yaml_vary_value){label, node};
}

/* NULL after an error. */
static struct yaml_vary_name *add_name(struct taking *taking, const struct yaml_node *node,
                                       uint32_t room)
{
    struct yaml_vary *vary = taking->vary;
    struct name_range range;
    const char *error = NULL;
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    diagnostics_quote(node->key, quoted);
    if (node->key_refused) {
        taking->has_refused_name = true;
        return NULL;
    }
    size_t length = yaml_piece_name_length(node->key);
    if (!name_range_parse(node->key, &range, &error)) {
        diagnostics_error(taking->diagnostics, node->key_place, "%s %s", quoted, error);
        return NULL;
    }
    if (node->key[length] != '\0') {
        diagnostics_error(taking->diagnostics, node->key_place,
                          "%s is not a name that '$' can call: letters, digits, '_', and '-' "
                          "within",
                          quoted);
        return NULL;
    }
    if (vary->name_count == YAML_VARY_NAMES_MAX) {
        diagnostics_error(taking->diagnostics, node->key_place,
                          "more names than '%s' may have (%u)", key_of(taking),
                          YAML_VARY_NAMES_MAX);
        return NULL;
    }
    if (taking->ranges && name_find(vary, node->key, length) != NULL) {
        diagnostics_error(taking->diagnostics, node->key_place, "%s is a name of 'vary' already",
                          quoted);
        return NULL;
    }
    struct yaml_vary_name *name = &vary->names[vary->name_count++];
    *name =
        (struct yaml_vary_name){.name = node->key, .title = node->key, .place = node->key_place};
    name->values = arena_alloc(taking->arena, room * sizeof(*name->values));
    return name;
}

static void take_names(struct taking *taking, const struct yaml_node *map)
{
    for (const struct yaml_node *child = map->first_child; child != NULL; child = child->next) {
        bool one = child->kind == YAML_NODE_SCALAR;
        struct yaml_vary_name *name = add_name(taking, child, one ? 1 : child->child_count);
        if (name == NULL) {
            continue;
        }
        if (one ? yaml_tree_is_null(child) : child->child_count == 0) {
            diagnostics_error(taking->diagnostics, child->place,
                              "%s: no value is given; expected a list of values, as in "
                              "[100Mbit/s, 1Gbit/s]",
                              child->key);
            continue;
        }
        uint64_t cells = taking->ranges ? 1 : taking->vary->cell_count;
        if (cells * child->child_count > YAML_VARY_CELLS_MAX) {
            diagnostics_error(taking->diagnostics, child->key_place,
                              "more cells than a scenario may have (%u)", YAML_VARY_CELLS_MAX);
            diagnostics_give_up(taking->diagnostics);
            return;
        }
        if (one) {
            add_value(taking, name, child, false);
        }
        for (const struct yaml_node *value = child->first_child; value != NULL;
             value = value->next) {
            add_value(taking, name, value, child->kind == YAML_NODE_MAPPING);
        }
        taking->vary->cell_count *=
            name->value_count > 0 && !taking->ranges ? name->value_count : 1;
    }
}

/* A8 */
static void take_option(struct taking *taking, const struct yaml_vary_option *option)
{
    struct yaml_vary *vary = taking->vary;
    const uint32_t index = vary->name_count;
    struct yaml_node values = *option->values;
    values.key = option->name;
    values.key_place = values.place;
    take_names(taking, &(struct yaml_node){.first_child = &values});
    if (vary->name_count > index) {
        vary->names[index].title = option->path;
    }
    if (vary->place.line == 0) {
        vary->place = values.place;
    }
}

static void take_ranges(struct taking *taking, const struct yaml_node *ranges)
{
    if (ranges == NULL || ranges->refused || yaml_tree_is_null(ranges)) {
        return;
    }
    taking->ranges = true;
    if (ranges->kind != YAML_NODE_MAPPING) {
        diagnostics_error(taking->diagnostics, ranges->place,
                          "ranges: expected a map from names to ranges or lists of values, as in "
                          "{count: 2..16}");
        return;
    }
    for (struct yaml_node *child = ranges->first_child; child != NULL; child = child->next) {
        value_range_expand(taking->arena, taking->diagnostics, child);
    }
    uint32_t before = taking->vary->name_count;
    take_names(taking, ranges);
    taking->vary->range_count = taking->vary->name_count - before;
}

/* One row of cells in step: the same names as the first row, in whatever order. */
static void take_row(struct taking *taking, const struct yaml_node *row, uint32_t row_number)
{
    struct yaml_vary *vary = taking->vary;
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    for (const struct yaml_node *child = row->first_child; child != NULL; child = child->next) {
        struct yaml_vary_name *name = name_find(vary, child->key, strlen(child->key));
        if (name != NULL) {
            if (name->value_count <= row_number) {
                add_value(taking, name, child, false);
            }
            continue;
        }
        struct nearest_word nearest;
        nearest_word_init(&nearest, child->key);
        for (uint32_t i = 0; i < vary->name_count; i++) {
            nearest_word_offer(&nearest, vary->names[i].name);
        }
        diagnostics_error(taking->diagnostics, child->key_place,
                          "%s is not varied by the first of these%s",
                          diagnostics_quote(child->key, quoted), nearest_word_hint(&nearest, hint));
    }
    for (uint32_t i = 0; i < vary->name_count; i++) {
        struct yaml_vary_name *name = &vary->names[i];
        if (yaml_tree_get(row, name->name) == NULL) {
            diagnostics_error(taking->diagnostics, row->place, "'%s' has no value here",
                              name->name);
        }
        /* A value that is missing or refused is an error by now: the rows stay in step by taking its place with another. */
        if (name->value_count == row_number && name->value_count > 0) {
            name->values[name->value_count] = name->values[name->value_count - 1];
            name->value_count++;
        }
    }
}

/* In all names, or in those that do not stand aside. */
static bool rows_equal(const struct yaml_vary *vary, uint32_t a, uint32_t b, bool all)
{
    for (uint32_t i = 0; i < vary->file_name_count; i++) {
        const struct yaml_vary_name *name = &vary->names[i];
        if ((all || !name->aside) && (a >= name->value_count || b >= name->value_count ||
                                      strcmp(name->values[a].label, name->values[b].label) != 0)) {
            return false;
        }
    }
    return vary->file_name_count > 0;
}

static void take_rows(struct taking *taking, const struct yaml_node *list)
{
    struct yaml_vary *vary = taking->vary;
    if (list->child_count > YAML_VARY_CELLS_MAX) {
        diagnostics_error(taking->diagnostics, list->place,
                          "more cells than a scenario may have (%u)", YAML_VARY_CELLS_MAX);
        diagnostics_give_up(taking->diagnostics);
        return;
    }
    vary->in_step = true;
    uint32_t row_number = 0;
    for (const struct yaml_node *row = list->first_child; row != NULL; row = row->next) {
        if (row->kind != YAML_NODE_MAPPING || row->child_count == 0) {
            diagnostics_error(taking->diagnostics, row->place,
                              "expected a map from names to values, as in {rate: 1Gbit/s}");
            return;
        }
        for (const struct yaml_node *child = row->first_child; row_number == 0 && child != NULL;
             child = child->next) {
            struct yaml_vary_name *unused = add_name(taking, child, list->child_count);
            (void)unused;
        }
        uint32_t errors = diagnostics_count(taking->diagnostics);
        vary->file_name_count = vary->name_count;
        taking->is_row = true;
        take_row(taking, row, row_number);
        taking->is_row = false;
        for (uint32_t i = 0; i < row_number && errors == diagnostics_count(taking->diagnostics);
             i++) {
            if (rows_equal(vary, i, row_number, true)) {
                diagnostics_error(taking->diagnostics, row->place,
                                  "the same values as those of element %u", (unsigned)i);
            }
        }
        row_number++;
    }
    vary->cell_count = row_number > 0 ? row_number : 1;
}

/* ---- uses ---------------------------------------------------------------------------------------------------------- */

static void report_unvaried(struct taking *taking, const char *text, size_t length,
                            struct source_place place)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    const char *name = arena_copy(taking->arena, text, length);
    struct nearest_word nearest;
    nearest_word_init(&nearest, name);
    for (uint32_t i = 0; i < taking->vary->name_count; i++) {
        nearest_word_offer(&nearest, taking->vary->names[i].name);
    }
    if (taking->vary->place.line == 0 && !taking->ranges) {
        diagnostics_error(taking->diagnostics, place,
                          "$%s: there is no 'vary' that would give it a value ('$$' is a dollar)",
                          name);
        return;
    }
    diagnostics_quote(name, quoted);
    const char *advice = nearest_word_hint(&nearest, hint);
    diagnostics_error(taking->diagnostics, place, "%s is not among the names of '%s'%s", quoted,
                      key_of(taking),
                      advice[0] != '\0' && length > 2 ? advice : " ('$$' is a dollar)");
}

/* False where the text cannot be replaced. */
static bool check_text(struct taking *taking, const char *text, struct source_place place)
{
    const char *at = text, *start;
    size_t length;
    bool good = true;
    for (enum yaml_piece piece;
         (piece = yaml_piece_next(&at, &start, &length)) != YAML_PIECE_END;) {
        struct yaml_vary_name *name =
            piece == YAML_PIECE_NAME ? name_find(taking->vary, start, length) : NULL;
        if (piece == YAML_PIECE_BROKEN) {
            diagnostics_error(taking->diagnostics, place,
                              "'${' without a name and '}' behind it ('$$' is a dollar)");
        } else if (piece == YAML_PIECE_NAME && name == NULL && !taking->has_refused_name) {
            report_unvaried(taking, start, length, place);
        }
        if (name != NULL) {
            name->used = true;
            name->acts = name->acts || !taking->judging;
        }
        good = good && (piece == YAML_PIECE_TEXT || (name != NULL && name->value_count > 0));
    }
    return good;
}

static void check_uses(struct taking *taking, struct yaml_node *node)
{
    bool judging = taking->judging;
    taking->judging = judging || node == taking->expect;
    if (node->kind == YAML_NODE_SCALAR && strchr(node->text, '$') != NULL &&
        !check_text(taking, node->text, node->place)) {
        node->refused = true;
    }
    for (struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        if (child->key != NULL && strchr(child->key, '$') != NULL &&
            !check_text(taking, child->key, child->key_place)) {
            child->key_refused = true;
        }
        check_uses(taking, child);
    }
    taking->judging = judging;
}

/* Returns whether the name stands alone as an item of the timeline, which may be NULL. */
static bool is_timeline_item(const struct yaml_node *timeline, const char *name)
{
    for (const struct yaml_node *item = timeline != NULL ? timeline->first_child : NULL;
         item != NULL; item = item->next) {
        const char *at = item->text, *start;
        size_t length;
        if (item->kind == YAML_NODE_SCALAR &&
            yaml_piece_next(&at, &start, &length) == YAML_PIECE_NAME && *at == '\0' &&
            length == strlen(name) && memcmp(start, name, length) == 0) {
            return true;
        }
    }
    return false;
}

/* A5 */
static void set_aside(struct yaml_vary *vary, const struct yaml_node *timeline)
{
    bool apart = vary->in_step;
    for (uint32_t i = 0; i < vary->file_name_count; i++) {
        struct yaml_vary_name *name = &vary->names[i];
        name->aside = !name->acts || is_timeline_item(timeline, name->name);
        for (uint32_t value = 0; value < name->value_count; value++) {
            name->aside = name->aside || name->values[value].node->kind == YAML_NODE_MAPPING;
        }
    }
    for (uint32_t a = 0; a < vary->file_cell_count && apart; a++) {
        for (uint32_t b = a + 1; b < vary->file_cell_count && apart; b++) {
            apart = !rows_equal(vary, a, b, false);
        }
    }
    for (uint32_t i = 0; i < vary->name_count; i++) {
        vary->names[i].aside = vary->names[i].aside && apart;
    }
}

void yaml_vary_take(struct arena *arena, struct diagnostics *diagnostics, struct yaml_node *root,
                    const struct yaml_vary_option *options, struct yaml_vary *out)
{
    *out = (struct yaml_vary){.cell_count = 1};
    struct taking taking = {.arena = arena, .diagnostics = diagnostics, .vary = out};
    struct yaml_node *vary = yaml_tree_remove(root, "vary");
    taking.expect = yaml_tree_get(root, "expect");
    if (vary != NULL) {
        out->place = vary->key_place;
    }
    if (vary != NULL && vary->kind == YAML_NODE_MAPPING) {
        take_names(&taking, vary);
    } else if (vary != NULL && vary->kind == YAML_NODE_SEQUENCE) {
        take_rows(&taking, vary);
    } else if (vary != NULL && !vary->refused && !yaml_tree_is_null(vary)) {
        diagnostics_error(diagnostics, vary->place,
                          "vary: found a single value; expected a map from names to lists of "
                          "values, as in {rate: [100Mbit/s, 1Gbit/s]}");
    }
    out->file_name_count = out->name_count;
    out->file_cell_count = out->cell_count;
    for (; options != NULL && !diagnostics_gave_up(diagnostics); options = options->next) {
        take_option(&taking, options);
    }
    take_ranges(&taking, yaml_tree_remove(root, "ranges"));
    if (diagnostics_gave_up(diagnostics)) {
        return;
    }
    check_uses(&taking, root);
    for (uint32_t i = 0; i < out->name_count; i++) {
        if (!out->names[i].used && out->names[i].title != out->names[i].name) {
            diagnostics_error(diagnostics, out->names[i].place,
                              "a later --vary replaces these values");
        } else if (!out->names[i].used) {
            diagnostics_error(diagnostics, out->names[i].place,
                              "'%s' is varied, and '$%s' is never used", out->names[i].name,
                              out->names[i].name);
        }
    }
    out->name_count -= out->range_count;
    set_aside(out, yaml_tree_get(root, "timeline"));
    SIM_ASSERT(out->cell_count > 0);
}

/* ---- cells --------------------------------------------------------------------------------------------------------- */

const struct yaml_vary_value *yaml_vary_value(const struct yaml_vary *vary, uint32_t cell,
                                              uint32_t name)
{
    SIM_ASSERT(cell < vary->cell_count);
    SIM_ASSERT(name < vary->name_count + vary->range_count);
    if (name >= vary->name_count) {
        uint32_t pick = vary->picks[name - vary->name_count];
        return pick < vary->names[name].value_count ? &vary->names[name].values[pick] : NULL;
    }
    uint32_t index = cell;
    const uint32_t stepping = vary->in_step ? vary->file_name_count : 0;
    for (uint32_t i = vary->name_count; i-- > name + 1 && i >= stepping;) {
        index /= vary->names[i].value_count > 0 ? vary->names[i].value_count : 1;
    }
    uint32_t count = vary->names[name].value_count;
    if (count == 0) {
        return NULL;
    }
    /* After an error a name in step may have fewer values than there are rows. */
    uint32_t in_step = index < count ? index : count - 1;
    return &vary->names[name].values[name < stepping ? in_step : index % count];
}

/* A directory of the original tree, and its copy in the arena. */
struct copied_directory {
    const char *original, *copy;
    const struct copied_directory *next;
};

struct applying {
    struct arena *arena;
    struct diagnostics *diagnostics;
    const struct yaml_vary *vary;
    uint32_t cell;
    uint32_t source_offset;
    const struct copied_directory *directories;
    const struct yaml_node *timeline; /* Of the original tree; may be NULL. */
    uint32_t nodes;                   /* That `$` has brought in. */
    bool is_in_value;
    size_t bytes;   /* of texts and keys */
    bool too_large; /* A4: said, and no further copy is made */
};

static const struct yaml_vary_value *value_of(const struct applying *applying, const char *text,
                                              size_t length)
{
    for (uint32_t i = 0; i < applying->vary->name_count + applying->vary->range_count; i++) {
        const char *name = applying->vary->names[i].name;
        if (strlen(name) == length && memcmp(name, text, length) == 0) {
            return yaml_vary_value(applying->vary, applying->cell, i);
        }
    }
    return NULL;
}

/* The value that is the whole of a text; NULL if the text is none, or more than that. */
static const struct yaml_node *whole_value(const struct applying *applying, const char *text)
{
    const char *at = text, *start;
    size_t length;
    if (yaml_piece_next(&at, &start, &length) != YAML_PIECE_NAME || *at != '\0') {
        return NULL;
    }
    const struct yaml_vary_value *value = value_of(applying, start, length);
    return value == NULL ? NULL : value->node;
}

/* A4. False if there is too much text. */
static bool count_text(struct applying *applying, size_t bytes, struct source_place place)
{
    applying->bytes += bytes;
    if (applying->bytes > YAML_TREE_COPIED_BYTES_MAX && !applying->too_large) {
        applying->too_large = true;
        diagnostics_error(
            applying->diagnostics, place,
            "this is larger than a scenario may be once '$' is replaced (%u MiB of text)",
            YAML_TREE_COPIED_BYTES_MAX >> 20);
        diagnostics_give_up(applying->diagnostics);
    }
    return !applying->too_large;
}

/* The text of a single value, which holds no names (A2). */
static void write_value(FILE *out, const char *text)
{
    const char *start;
    size_t length;
    while (yaml_piece_next(&text, &start, &length) == YAML_PIECE_TEXT) {
        fwrite(start, 1, length, out);
    }
}

/* `text` with its names replaced, a new text in the arena. NULL after an error. */
static const char *replace_text(struct applying *applying, const char *text,
                                struct source_place place)
{
    if (strchr(text, '$') == NULL) {
        return arena_copy(applying->arena, text, strlen(text));
    }
    char *joined = NULL;
    size_t joined_length = 0;
    FILE *out = open_memstream(&joined, &joined_length);
    SIM_ASSERT(out != NULL);
    const char *at = text, *start;
    size_t length;
    bool good = true;
    for (enum yaml_piece piece;
         (piece = yaml_piece_next(&at, &start, &length)) != YAML_PIECE_END;) {
        const struct yaml_vary_value *value =
            piece == YAML_PIECE_NAME ? value_of(applying, start, length) : NULL;
        if (value != NULL && value->node->kind != YAML_NODE_SCALAR) {
            diagnostics_error(applying->diagnostics, place,
                              "$%.*s is used inside a text, but its value is a %s", (int)length,
                              start, value->node->kind == YAML_NODE_MAPPING ? "map" : "list");
            good = false;
        } else if (value != NULL && !count_text(applying, value->node->length, place)) {
            good = false;
        } else if (value != NULL) {
            write_value(out, value->node->text);
        } else {
            fwrite(start, 1, length, out);
        }
    }
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    const char *copy = good ? arena_copy(applying->arena, joined, joined_length) : NULL;
    free(joined);
    return copy;
}

static struct source_place shifted(const struct applying *applying, struct source_place place)
{
    place.source += applying->source_offset;
    return place;
}

/* Returns a copy of the directory of a node. All nodes of one file share that copy. */
static const char *copy_directory(struct applying *applying, const char *directory)
{
    if (directory == NULL) {
        return NULL;
    }
    for (const struct copied_directory *each = applying->directories; each != NULL;
         each = each->next) {
        if (each->original == directory) {
            return each->copy;
        }
    }
    struct copied_directory *added = arena_alloc(applying->arena, sizeof *added);
    *added = (struct copied_directory){directory,
                                       arena_copy(applying->arena, directory, strlen(directory)),
                                       applying->directories};
    applying->directories = added;
    return added->copy;
}

static struct yaml_node *apply_node(struct applying *applying, const struct yaml_node *node);

static void apply_text(struct applying *applying, struct yaml_node *copy)
{
    bool changes = strchr(copy->text, '$') != NULL && !copy->refused;
    const char *text = changes ? replace_text(applying, copy->text, copy->place)
                               : arena_copy(applying->arena, copy->text, copy->length);
    copy->refused = copy->refused || text == NULL;
    copy->text = text == NULL ? "" : text;
    copy->length = (uint32_t)strlen(copy->text);
    /* An error within the text is shown at its beginning: columns of what was written do not count in what it became. */
    copy->place.width = changes ? 1 : copy->place.width;
}

static void apply_key(struct applying *applying, struct yaml_node *copy,
                      const struct yaml_node *mapping)
{
    bool changes = strchr(copy->key, '$') != NULL && !copy->key_refused;
    const char *key = changes ? replace_text(applying, copy->key, copy->key_place)
                              : arena_copy(applying->arena, copy->key, strlen(copy->key));
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    copy->key_refused = copy->key_refused || key == NULL;
    copy->key = key == NULL ? "" : key;
    if (changes && yaml_tree_get(mapping, copy->key) != NULL) {
        diagnostics_error(applying->diagnostics, copy->key_place,
                          "duplicate key %s after '$' was replaced",
                          diagnostics_quote(copy->key, quoted));
        copy->key_refused = true;
    }
}

/* Appends the elements of one list to another (A7). */
static void move_children(const struct yaml_node *from, struct yaml_node *to)
{
    struct yaml_node *next = NULL;
    for (struct yaml_node *child = from->first_child; child != NULL; child = next) {
        next = child->next;
        child->next = NULL;
        yaml_tree_append(to, child);
    }
}

static void apply_children(struct applying *applying, const struct yaml_node *node,
                           struct yaml_node *copy)
{
    for (const struct yaml_node *child = node->first_child; child != NULL && !applying->too_large;
         child = child->next) {
        struct yaml_node *child_copy = apply_node(applying, child);
        if (node == applying->timeline && node->kind == YAML_NODE_SEQUENCE &&
            child->kind == YAML_NODE_SCALAR && child_copy->kind == YAML_NODE_SEQUENCE) {
            move_children(child_copy, copy);
            continue;
        }
        child_copy->key = child->key;
        child_copy->key_refused = child->key_refused;
        child_copy->key_place = shifted(applying, child->key_place);
        if (child->key != NULL) {
            apply_key(applying, child_copy, copy);
        }
        yaml_tree_append(copy, child_copy);
    }
}

static struct yaml_node *apply_node(struct applying *applying, const struct yaml_node *node)
{
    const struct yaml_node *value =
        node->kind == YAML_NODE_SCALAR && !node->refused ? whole_value(applying, node->text) : NULL;
    const struct yaml_node *from = value != NULL ? value : node;
    struct yaml_node *copy = arena_alloc(applying->arena, sizeof(*copy));
    *copy = *from;
    copy->directory = copy_directory(applying, from->directory);
    copy->key = NULL;
    copy->first_child = NULL;
    copy->last_child = NULL;
    copy->next = NULL;
    copy->child_count = 0;
    copy->place = shifted(applying, from->place);
    const bool was_in_value = applying->is_in_value;
    applying->is_in_value |= value != NULL;
    if (applying->is_in_value && ++applying->nodes > YAML_TREE_NODES_MAX && !applying->too_large) {
        applying->too_large = true;
        diagnostics_error(applying->diagnostics, copy->place,
                          "this is larger than a scenario may be once '$' is replaced (%u values)",
                          YAML_TREE_NODES_MAX);
        diagnostics_give_up(applying->diagnostics);
    }
    count_text(applying, from->length + (node->key != NULL ? strlen(node->key) : 0), copy->place);
    if (copy->kind == YAML_NODE_SCALAR) {
        apply_text(applying, copy);
    } else {
        copy->text = "";
        apply_children(applying, from, copy);
    }
    applying->is_in_value = was_in_value;
    return copy;
}

struct yaml_node *yaml_vary_apply(struct arena *arena, struct diagnostics *diagnostics,
                                  const struct yaml_node *root, const struct yaml_vary *vary,
                                  uint32_t cell, uint32_t source_offset)
{
    struct applying applying = {.arena = arena,
                                .diagnostics = diagnostics,
                                .vary = vary,
                                .cell = cell,
                                .timeline = yaml_tree_get(root, "timeline"),
                                .source_offset = source_offset};
    SIM_ASSERT(cell < vary->cell_count);
    return apply_node(&applying, root);
}
