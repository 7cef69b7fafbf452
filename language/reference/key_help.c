#include "language/reference/key_help.h"

#include "language/hosts/versions.h"
#include "language/other_words.h"
#include "language/reference/examples.h"
#include "language/timeline/action.h"
#include "language/word_advice.h"

#include <string.h>
#include <strings.h>

#define COLUMNS       100
#define EXPLAINED_MAX 4U /* If more things have the name, they are only listed. */
#define KEY_COLUMNS   22 /* The width of the names in a list of keys. */

/* A key or a property that has the name that was asked for. */
struct match {
    const char *path; /* The path of a key from the top, without the names of parts. */
    const struct schema_map *map;
    const struct schema_key *key;
    const struct property_row *property;
    struct match *next;
};

struct lookup {
    struct arena *arena;
    bool takes_advice; /* The words of other_words.h count even if the loader refuses them. */
    struct match *matches;
    struct match **end;
    uint32_t count;
};

/* ---- finding ---- */

static void add_match(struct lookup *lookup, struct match match)
{
    for (const struct match *other = lookup->matches; other != NULL; other = other->next) {
        if (other->key == match.key && other->property == match.property) {
            return;
        }
    }
    *lookup->end = arena_alloc(lookup->arena, sizeof match);
    **lookup->end = match;
    lookup->end = &(*lookup->end)->next;
    lookup->count++;
}

static const char *join(struct arena *arena, const char *path, const char *name)
{
    return path[0] == '\0' ? name : arena_print(arena, "%s.%s", path, name);
}

/* Returns the length of the first segment of a path. Two dots belong to a range. */
static size_t segment_length(const char *path)
{
    size_t length = strcspn(path, ".");
    while (strncmp(path + length, "..", 2) == 0) {
        length += 2 + strcspn(path + length + 2, ".");
    }
    return length;
}

static const char *after_segment(const char *path)
{
    const size_t length = segment_length(path);
    return path[length] == '.' ? path + length + 1 : "";
}

static void follow(struct lookup *lookup, const struct schema_map *map, const char *path,
                   const char *rest);

/* Follows what is left of a path after a key. The name or number of an element may come first. */
static void follow_key(struct lookup *lookup, struct match match, const char *rest)
{
    const struct schema_key *key = match.key;
    if (rest[0] == '\0' || (key->map != NULL && strcmp(rest, "keys") == 0)) {
        add_match(lookup, match);
        return;
    }
    if (key->map == NULL) {
        return;
    }

    const uint32_t before = lookup->count;
    follow(lookup, key->map, match.path, rest);
    if (lookup->count > before || key->type == SCHEMA_MAP) {
        return;
    }
    if (after_segment(rest)[0] != '\0') {
        follow(lookup, key->map, match.path, after_segment(rest));
    } else if (strcmp(rest, "NAME") == 0) {
        add_match(lookup, match);
    }
}

/* Follows the path `rest` from a map, whose own path is `path`. */
static void follow(struct lookup *lookup, const struct schema_map *map, const char *path,
                   const char *rest)
{
    const char *word = arena_copy(lookup->arena, rest, segment_length(rest));
    const struct schema_key *named = other_words_key(map, word);
    const struct other_words *row = lookup->takes_advice ? other_words_find(map, word) : NULL;
    if (named == NULL && row != NULL) {
        named = schema_key_find(map, row->key);
    }
    for (uint32_t i = 0; named != NULL && i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (!key->next && strcmp(key->name, named->name) == 0) {
            const char *key_path = join(lookup->arena, path, key->name);
            follow_key(lookup, (struct match){.path = key_path, .map = map, .key = key},
                       after_segment(rest));
        }
    }
}

/* Follows the name from every map inside this one. A map also goes by its name in the reference. */
static void follow_inside(struct lookup *lookup, const struct schema_map *map, const char *path,
                          const char *name)
{
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->map == NULL || key->next) {
            continue;
        }
        const char *key_path = join(lookup->arena, path, key->name);
        if (strcmp(key->map->name, name) == 0) {
            add_match(lookup, (struct match){.path = key_path, .map = map, .key = key});
        }
        follow(lookup, key->map, key_path, name);
        follow_inside(lookup, key->map, key_path, name);
    }
}

/* Returns the word for the n-th kind of part or action, if that kind has the property, or else NULL. */
static const char *owner_word(const struct property_row *property, uint32_t n)
{
    if (n < SCENARIO_PART_KINDS) {
        const bool has_it = n > 0 && property_belongs(property, PROPERTY_CLASS(n));
        return has_it ? scenario_part_kind_name((enum scenario_part_kind)n) : NULL;
    }
    const uint32_t kind = n - SCENARIO_PART_KINDS;
    const bool has_it = kind > 0 && property_belongs(property, PROPERTY_OF(kind));
    return has_it ? scenario_action_word((enum scenario_action_kind)kind) : NULL;
}

static bool has_owner(const struct property_row *property, const char *word)
{
    for (uint32_t n = 0; n < SCENARIO_PART_KINDS + action_count; n++) {
        const char *owner = owner_word(property, n);
        if (owner != NULL && strcasecmp(owner, word) == 0) {
            return true;
        }
    }
    return false;
}

/* Finds the properties of a name. `owner` is the word for a kind of part, or NULL for any kind. */
static void find_properties(struct lookup *lookup, const char *owner, const char *name)
{
    name = other_words_property(lookup->arena, name);
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        const bool has_name = strcmp(row->name, name) == 0 ||
                              (lookup->takes_advice && other_words_mean_property(name, row));
        if (has_name && (owner == NULL || has_owner(row, owner))) {
            add_match(lookup, (struct match){.property = row});
        }
    }
}

static void find(struct lookup *lookup, const char *name)
{
    const char *first = arena_copy(lookup->arena, name, segment_length(name));
    follow(lookup, &schema_scenario, "", name);
    if (lookup->count > 0) {
        return;
    }
    follow_inside(lookup, &schema_scenario, "", name);
    find_properties(lookup, NULL, name);
    find_properties(lookup, first, after_segment(name));
    if (lookup->count == 0) {
        find_properties(lookup, NULL, after_segment(name));
    }
}

/* ---- printing ---- */

/* Returns a text in which each link of Markdown is replaced by its words. */
static const char *without_links(struct arena *arena, const char *text)
{
    const char *middle = strstr(text, "](");
    const char *end = middle != NULL ? strchr(middle, ')') : NULL;
    if (end == NULL) {
        return text;
    }
    const char *open = middle;
    while (open > text && *open != '[') {
        open--;
    }
    return arena_print(arena, "%.*s%.*s%s", (int)(open - text), text, (int)(middle - open - 1),
                       open + 1, without_links(arena, end + 1));
}

/* Prints a heading that is padded to `indent` columns, and then a text in lines of that indentation. */
static void print_wrapped(FILE *out, const char *heading, int indent, const char *text)
{
    int column = fprintf(out, "%-*s", indent, heading);
    bool is_first = true;
    while (*text != '\0') {
        const int length = (int)strcspn(text, " \n");
        if (!is_first && column + 1 + length > COLUMNS) {
            column = fprintf(out, "\n%*s", indent, "") - 1;
        } else if (!is_first || column > indent) {
            column += fprintf(out, " ");
        }
        column += fprintf(out, "%.*s", length, text);
        is_first = false;
        text += length;
        text += strspn(text, " \n");
    }
    fputc('\n', out);
}

/* Prints a text whose paragraphs are separated by blank lines, and keeps these lines. */
static void print_paragraphs(FILE *out, struct arena *arena, const char *text)
{
    for (const char *end = strstr(text, "\n\n"); end != NULL; end = strstr(text, "\n\n")) {
        print_wrapped(out, "", 2, arena_copy(arena, text, (size_t)(end - text)));
        fputc('\n', out);
        text = end + 2;
    }
    print_wrapped(out, "", 2, text);
}

static void print_entry(FILE *out, struct arena *arena, const char *name, const char *text)
{
    print_wrapped(out, arena_print(arena, "  %s ", name), KEY_COLUMNS + 2,
                  without_links(arena, text));
}

static const char *first_sentence(struct arena *arena, const char *text)
{
    const char *end = strstr(text, ". ");
    return end != NULL ? arena_copy(arena, text, (size_t)(end + 1 - text)) : text;
}

static void print_keys(FILE *out, struct arena *arena, const struct schema_map *map)
{
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (!key->next) {
            print_entry(out, arena, key->name,
                        arena_print(arena, "%s%s", key->required ? "Required. " : "",
                                    first_sentence(arena, key->meaning)));
        }
    }
}

static void print_facts(FILE *out, struct arena *arena, const struct match *match)
{
    const struct schema_key *key = match->key;
    char expected[256];
    print_entry(out, arena, "Value:",
                key->type == SCHEMA_CHOICE ? "one of the words below"
                                           : schema_expected(key, expected, sizeof expected));
    if (key->map != NULL && key->map->shorthand != NULL) {
        print_entry(out, arena, "Short form:",
                    arena_print(arena, "the value of `%s` in place of a map", key->map->shorthand));
    }

    const char *usual = key->default_text != NULL ? key->default_text : key->derived;
    if (key->required) {
        print_entry(out, arena, "Default:", "none; the key is required");
    } else if (usual != NULL) {
        print_entry(
            out, arena, "Default:",
            arena_print(arena, "%s%s", usual, version_sets(key) ? ", or by `version`" : ""));
    }

    const char *needed = key->after;
    for (const struct schema_key *other = schema_other_companion(match->map, key, NULL);
         other != NULL; other = schema_other_companion(match->map, key, other)) {
        needed = arena_print(arena, "%s or %s", needed, other->name);
    }
    if (needed != NULL) {
        print_entry(out, arena, "Requires:", needed);
    }

    const char *words = other_words_accepted(match->map, key, 0);
    for (uint32_t i = 1; other_words_accepted(match->map, key, i) != NULL; i++) {
        words = arena_print(arena, "%s, %s", words, other_words_accepted(match->map, key, i));
    }
    if (words != NULL) {
        print_entry(out, arena, "Also written:", words);
    }
    const char *when_true = other_words_when_true(match->map, key);
    if (when_true != NULL) {
        print_entry(out, arena,
                    "As a flag:", arena_print(arena, "`true` means %s, and `false` 0", when_true));
    }
}

static void print_example(FILE *out, const char *text)
{
    if (text == NULL) {
        return;
    }
    fputs("\nExample:\n", out);
    while (*text != '\0') {
        const int length = (int)strcspn(text, "\n");
        fprintf(out, "  %.*s\n", length, text);
        text += length;
        text += strspn(text, "\n");
    }
}

static void explain_key(FILE *out, struct arena *arena, struct examples *examples,
                        const struct match *match)
{
    const struct schema_key *key = match->key;
    fprintf(out, "%s\n", match->path);
    print_wrapped(out, "", 2, without_links(arena, key->meaning));
    if (key->map != NULL && strcmp(key->map->meaning, key->meaning) != 0) {
        print_paragraphs(out, arena, without_links(arena, key->map->meaning));
    }
    fputc('\n', out);
    print_facts(out, arena, match);

    if (key->choices != NULL) {
        fputs("\nWords:\n", out);
        for (const struct schema_choice *choice = key->choices; choice->word != NULL; choice++) {
            print_entry(out, arena, choice->word, choice->meaning);
        }
    }
    if (key->map != NULL) {
        fputs("\nKeys:\n", out);
        print_keys(out, arena, key->map);
    }
    print_example(out, example_of_key(examples, match->map, key));
}

/* Returns the kinds of parts that have a property, with commas between them. */
static const char *owners_of(struct arena *arena, const struct property_row *property)
{
    if (property->classes == PROPERTY_OF_ANY_ACTION) {
        return "any timeline item";
    }
    const char *text = "";
    for (uint32_t n = 0; n < SCENARIO_PART_KINDS + action_count; n++) {
        const char *owner = owner_word(property, n);
        if (owner != NULL) {
            text = arena_print(arena, "%s%s%s", text, text[0] != '\0' ? ", " : "", owner);
        }
    }
    return text;
}

static const char *values_of(struct arena *arena, const struct property_row *property)
{
    switch (property->type) {
    case PROPERTY_QUANTITY:
        return quantity_kind_name(property->unit);
    case PROPERTY_INSTANT:
        return "an instant";
    case PROPERTY_NODE:
        return property->names_vm ? "the name of a VM" : "the name of a node";
    case PROPERTY_FLAG:
        return "true or false";
    default:
        break;
    }
    const char *text = arena_print(arena, "one of %s", property->words[0]);
    for (uint32_t i = 1; property->words[i] != NULL; i++) {
        text = arena_print(arena, "%s, %s", text, property->words[i]);
    }
    return text;
}

static void explain_property(FILE *out, struct arena *arena, struct examples *examples,
                             const struct property_row *property)
{
    fprintf(out, "PART.%s\n", property->name);
    print_wrapped(out, "", 2, without_links(arena, property->meaning));
    fputc('\n', out);
    print_entry(out, arena, "A property of:", owners_of(arena, property));
    print_entry(out, arena, "Value:", values_of(arena, property));

    const char *condition = example_of_property(examples, property, NULL);
    if (condition != NULL) {
        print_example(out, arena_print(arena, "expect: [%s]", condition));
    }
}

/* Returns a name that finds only this property. */
static const char *path_of_property(struct arena *arena, const struct property_row *property)
{
    const char *owner = NULL;
    for (uint32_t n = 0; owner == NULL && n < SCENARIO_PART_KINDS + action_count; n++) {
        owner = owner_word(property, n);
    }
    return arena_print(arena, "%s.%s", owner != NULL ? owner : "PART", property->name);
}

static void list_matches(FILE *out, const struct lookup *lookup)
{
    fputs("Several keys and properties have this name. 'orrery docs' explains each of them:\n",
          out);
    for (const struct match *match = lookup->matches; match != NULL; match = match->next) {
        const char *path = match->path;
        const char *meaning = match->key != NULL ? match->key->meaning : match->property->meaning;
        if (match->key == NULL) {
            path = path_of_property(lookup->arena, match->property);
        }
        print_wrapped(out, arena_print(lookup->arena, "  %s ", path), 2 * KEY_COLUMNS,
                      first_sentence(lookup->arena, without_links(lookup->arena, meaning)));
    }
}

static void explain_matches(FILE *out, const struct lookup *lookup)
{
    struct examples *examples = examples_new(lookup->arena);
    for (const struct match *match = lookup->matches; match != NULL; match = match->next) {
        if (match->key != NULL) {
            explain_key(out, lookup->arena, examples, match);
        } else {
            explain_property(out, lookup->arena, examples, match->property);
        }
        if (match->next != NULL) {
            fputc('\n', out);
        }
    }
}

/* ---- advice ---- */

static void offer_keys(void *context, const struct schema_map *map)
{
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        if (!schema_key_at(map, i)->next) {
            nearest_word_offer(context, schema_key_at(map, i)->name);
        }
    }
}

/* Returns the end of the message about a name that nothing has. */
static const char *advice_for(struct arena *arena, const char *name)
{
    const char *dot = strrchr(name, '.');
    if (dot != NULL) {
        struct lookup outer = {.arena = arena, .end = &outer.matches};
        find(&outer, arena_copy(arena, name, (size_t)(dot - name)));
        if (outer.count > 0 && outer.matches->key != NULL && outer.matches->key->map != NULL) {
            return word_advice_for_key(arena, outer.matches->key->map, dot + 1).text;
        }
    }

    struct nearest_word nearest;
    nearest_word_init(&nearest, dot != NULL ? dot + 1 : name);
    schema_each_map(offer_keys, &nearest);
    for (uint32_t i = 0; i < property_count(); i++) {
        nearest_word_offer(&nearest, property_at(i)->name);
    }
    return nearest.best != NULL ? arena_print(arena, "did you mean '%s'?", nearest.best)
                                : "'orrery docs --help' says what it takes";
}

bool key_help_print(FILE *out, FILE *errors, const char *name)
{
    struct arena arena;
    arena_init(&arena);
    struct lookup lookup = {.arena = &arena, .end = &lookup.matches};
    find(&lookup, name);
    if (lookup.count == 0) {
        lookup.takes_advice = true;
        find(&lookup, name);
    }

    const bool is_top = strcmp(name, "keys") == 0;
    if (is_top) {
        fputs("The top-level keys of a scenario:\n", out);
        print_keys(out, &arena, &schema_scenario);
    } else if (lookup.count > EXPLAINED_MAX) {
        list_matches(out, &lookup);
    } else if (lookup.count > 0) {
        explain_matches(out, &lookup);
    } else {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        fprintf(errors, "orrery docs: no page, key or property is named %s; %s\n",
                diagnostics_quote(name, quoted), advice_for(&arena, name));
    }
    arena_close(&arena);
    return is_top || lookup.count > 0;
}
