#include "language/schema/schema_docs.h"

#include <ctype.h>
#include <string.h>

#include "language/hosts/versions.h"
#include "language/other_words.h"
#include "language/property_table.h"
#include "language/record_names.h"
#include "language/reference/samples.h"
#include "language/schema.h"
#include "language/schema/schema_prose.h"
#include "language/timeline/action.h"
#include "records/words/value_words.h"
#include "sim/assert.h"

/* The page that is being printed. */
struct page {
    FILE *out;
    const char *name;
    /* What links to other pages begin with; NULL if all pages form one document. */
    const char *folder;
};

/* ---- links ----------------------------------------------------------------------------------- */

/* The top-level key whose value is this map, or NULL. */
static const char *top_key_of(const struct schema_map *map)
{
    for (uint32_t i = 0; i < schema_key_count(&schema_scenario); i++) {
        const struct schema_key *key = schema_key_at(&schema_scenario, i);
        if (key->map == map) {
            return key->name;
        }
    }
    return NULL;
}

static bool contains(const struct schema_map *outer, const struct schema_map *map)
{
    bool found = outer == map;
    for (uint32_t i = 0; outer != NULL && i < schema_key_count(outer) && !found; i++) {
        found = contains(schema_key_at(outer, i)->map, map);
    }
    return found;
}

/* A map that several top-level keys share is described on the page of the first. */
static const char *page_of(const struct schema_map *map)
{
    const char *name = top_key_of(map);
    for (uint32_t i = 0; name == NULL; i++) {
        const struct schema_key *key = schema_key_at(&schema_scenario, i);
        name = contains(key->map, map) ? key->name : NULL;
    }
    return name;
}

static void print_page_link(const struct page *page, const char *name)
{
    if (page->folder == NULL) {
        fprintf(page->out, "[%s](#%s)", name, name);
    } else {
        fprintf(page->out, "[%s](%s%s.md)", name, page->folder, name);
    }
}

/* Code-hosting sites make an anchor from a heading in lower case, without its punctuation. */
static void print_map_link(const struct page *page, const struct schema_map *map)
{
    if (top_key_of(map) != NULL) {
        print_page_link(page, top_key_of(map));
        return;
    }
    fprintf(page->out, "[%s](", map->name);
    if (page->folder != NULL && strcmp(page->name, page_of(map)) != 0) {
        fprintf(page->out, "%s%s.md", page->folder, page_of(map));
    }
    fputc('#', page->out);
    for (const char *at = map->name; *at != '\0'; at++) {
        if (*at != '.') {
            fputc(tolower((unsigned char)*at), page->out);
        }
    }
    fputc(')', page->out);
}

/* ---- tables -------------------------------------------------------------------------------------------------------- */

static void print_value(const struct page *page, const struct schema_key *key)
{
    FILE *out = page->out;
    char text[256], low[QUANTITY_TEXT_BYTES], high[QUANTITY_TEXT_BYTES];
    switch (key->type) {
    case SCHEMA_QUANTITY:
        fputs(quantity_kind_name(key->unit), out);
        if ((key->min != 0 || key->max != 0) && key->max != INT64_MAX) {
            fprintf(out, ", %s to %s", quantity_print(key->unit, key->min, low),
                    quantity_print(key->unit, key->max, high));
        }
        fputs(key->clock != SCHEMA_NO_CLOCK ? ", or a time of day such as `'22:00'`" : "", out);
        break;
    case SCHEMA_CHOICE:
        for (const struct schema_choice *choice = key->choices; choice->word != NULL; choice++) {
            fprintf(out, "%s`%s`", choice == key->choices ? "" : " ", choice->word);
        }
        break;
    case SCHEMA_MAP:
    case SCHEMA_MAP_LIST:
    case SCHEMA_PARTS:
        fputs(key->type == SCHEMA_MAP        ? "map: "
              : key->type == SCHEMA_MAP_LIST ? "list: "
                                             : "map by name: ",
              out);
        print_map_link(page, key->map);
        break;
    case SCHEMA_STEP:
        fputs("see ", out);
        print_page_link(page, key->name);
        break;
    default:
        fputs(schema_expected(key, text, sizeof(text)), out);
        break;
    }
}

/* The reference in one piece has no pages beside it, so a link to one is printed as its words. */
static void print_text(const struct page *page, const char *text)
{
    const char *open = strchr(text, '[');
    const char *middle = open != NULL ? strchr(open, ']') : NULL;
    const char *end = middle != NULL ? strchr(middle, ')') : NULL;
    if (page->folder == NULL && end != NULL && strstr(middle, "](../") == middle) {
        fprintf(page->out, "%.*s%.*s", (int)(open - text), text, (int)(middle - open - 1),
                open + 1);
        text = end + 1;
    }
    fputs(text, page->out);
}

static void print_default(const struct page *page, const struct schema_key *key)
{
    FILE *out = page->out;
    if (key->required) {
        fputs("**required**", out);
    } else if (key->default_text != NULL) {
        fprintf(out, "`%s`", key->default_text);
    } else if (key->derived != NULL) {
        fputs(key->derived, out);
    } else if (key->type == SCHEMA_INDEX_LIST || key->type == SCHEMA_MAP_LIST ||
               key->type == SCHEMA_PARTS) {
        fputs("none", out);
    }
    if (version_sets(key)) {
        print_text(page, ", or by [`version`](../versions.md)");
    }
}

static void print_choices(FILE *out, const struct schema_map *map)
{
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->choices == NULL) {
            continue;
        }
        fprintf(out, "\n| `%s` | Meaning |\n|---|---|\n", key->name);
        for (const struct schema_choice *choice = key->choices; choice->word != NULL; choice++) {
            fprintf(out, "| `%s` | %s |\n", choice->word, choice->meaning);
        }
    }
}

static void print_groups(FILE *out, const struct schema_map *map)
{
    for (uint32_t group = 1; group <= map->group_count; group++) {
        const struct schema_group *rule = &map->groups[group - 1];
        fprintf(out, "\nGive %s of",
                rule->exclusive ? (rule->required ? "exactly one" : "at most one") : "one or more");
        bool first = true;
        for (uint32_t i = 0; i < schema_key_count(map); i++) {
            const struct schema_key *key = schema_key_at(map, i);
            if (key->group == group) {
                fprintf(out, "%s `%s`", first ? "" : ",", key->name);
                first = false;
            }
        }
        fputs(".\n", out);
    }
}

static void print_other_words(FILE *out, const struct schema_map *map, const struct schema_key *key)
{
    uint32_t count = 0;
    for (const char *word; (word = other_words_accepted(map, key, count)) != NULL; count++) {
        fprintf(out, "%s `%s`", count == 0 ? " Also written" : " or", word);
    }
    fputs(count > 0 ? "." : "", out);
    if (other_words_when_true(map, key) != NULL) {
        fprintf(out, " `true` means %s, and `false` 0.", other_words_when_true(map, key));
    }
}

static void print_keys(const struct page *page, const struct schema_map *map)
{
    FILE *out = page->out;
    fputs("\n| Key | Value | Default | Meaning |\n|---|---|---|---|\n", out);
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->next) {
            continue;
        }
        fprintf(out, "| `%s` | ", key->name);
        print_value(page, key);
        fputs(" | ", out);
        print_default(page, key);
        fputs(" | ", out);
        print_text(page, key->meaning);
        if (key->after != NULL) {
            fprintf(out, " Requires `%s`", key->after);
            for (const struct schema_key *other = NULL;
                 (other = schema_other_companion(map, key, other)) != NULL;) {
                fprintf(out, " or `%s`", other->name);
            }
            fputc('.', out);
        }
        print_other_words(out, map, key);
        fputs(" |\n", out);
    }
    print_groups(out, map);
    print_choices(out, map);
    if (map->example != NULL) {
        fprintf(out, "\n```yaml\n%s```\n", map->example);
    }
}

/* "VM", "live-migrate", ...: whose property it is. */
static void print_classes(FILE *out, const struct property_row *row)
{
    bool first = true;
    if (row->classes == PROPERTY_OF_ANY_ACTION) {
        fputs("any timeline item", out);
        return;
    }
    for (uint32_t kind = 1; kind < SCENARIO_PART_KINDS; kind++) {
        if (property_belongs(row, PROPERTY_CLASS(kind))) {
            fprintf(out, "%s%s", first ? "" : ", ",
                    scenario_part_kind_name((enum scenario_part_kind)kind));
            first = false;
        }
    }
    for (uint32_t kind = 1; kind < action_count; kind++) {
        if (property_belongs(row, PROPERTY_OF(kind))) {
            fprintf(out, "%s`%s`", first ? "" : ", ",
                    scenario_action_word((enum scenario_action_kind)kind));
            first = false;
        }
    }
}

static void print_value_words(FILE *out)
{
    const struct value_words *row;
    fputs("\n## Numbers that stand for words\n\n| Record | Field | Values |\n|---|---|---|\n", out);
    for (uint32_t i = 0; (row = value_words_at(i)) != NULL; i++) {
        const char *before = "";
        fprintf(out, "| `%s` | `%s` | ", row->kind, row->field);
        for (uint32_t value = 0; row->words[value] != NULL; value++) {
            if (row->words[value][0] != '\0') {
                fprintf(out, "%s%u: %s", before, value, row->words[value]);
                before = "; ";
            }
        }
        fputs(" |\n", out);
    }
}

static void print_records(FILE *out)
{
    struct record_name name;
    fputs("A run writes these records. `record:` in a sequence of `expect`, `sweep` and\n"
          "`orrery export --what` select them by name.\n\n"
          "| Record | Meaning | Text |\n|---|---|---|\n",
          out);
    for (uint32_t i = 0; record_names_get(i, &name); i++) {
        fprintf(out, "| `%s` | %s | %s |\n", name.name, name.meaning,
                name.text != NULL ? name.text : "");
    }
    print_value_words(out);
}

#define OPEN_WORDS(constant, words) [constant] = (words),
static const char *const open_words[] = {FINALITY_LIST(OPEN_WORDS)};

static void print_properties(FILE *out)
{
    fputs(
        "Conditions name a property as `PART.PROPERTY`, for example `move.downtime`.\n"
        "`host`, `ram`, `median` and `average` may stand for `node`, `memory`, `p50` and `mean`.\n"
        "An open value is only a lower bound; docs/concepts/verdicts.md says more.\n\n"
        "| Part | Property | Value | Meaning | Open |\n|---|---|---|---|---|\n",
        out);
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        fputs("| ", out);
        print_classes(out, row);
        fprintf(out, " | `%s` | ", row->name);
        if (row->type == PROPERTY_QUANTITY) {
            fputs(quantity_kind_name(row->unit), out);
        } else if (row->type == PROPERTY_WORD) {
            for (uint32_t word = 0; row->words[word] != NULL; word++) {
                fprintf(out, "%s`%s`", word == 0 ? "" : " ", row->words[word]);
            }
        } else {
            static const char *const types[] = {[PROPERTY_INSTANT] = "an instant",
                                                [PROPERTY_NODE] = "the name of a node",
                                                [PROPERTY_FLAG] = "true or false"};
            fputs(row->names_vm ? "the name of a VM" : types[row->type], out);
        }
        fprintf(out, " | %s | %s |\n", row->meaning, open_words[row->finality]);
    }
}

static void print_limits(FILE *out)
{
    for (size_t i = 0; schema_prose_limits[i] != NULL; i++) {
        fprintf(out, "%s\n", schema_prose_limits[i]);
    }
}

/* ---- pages ----------------------------------------------------------------------------------- */

/* Pages that describe no map. */
static const struct {
    const char *name;
    const char *prose;
    void (*print)(FILE *out);
} topics[] = {
    {"extends", schema_prose_extends, NULL},
    {"parameters", schema_prose_parameters, NULL},
    {"vary", schema_prose_vary, NULL},
    {"ranges", schema_prose_ranges, NULL},
    {"conditions", schema_prose_conditions, NULL},
    {"properties", NULL, print_properties},
    {"records", NULL, print_records},
    {"limits", NULL, print_limits},
};
#define TOPIC_COUNT (sizeof topics / sizeof topics[0])

static const char generated[] = "\n<!-- Generated by `make docs` from language/. -->\n";

const char *schema_docs_page_name(unsigned index)
{
    for (uint32_t i = 0; i < schema_key_count(&schema_scenario); i++) {
        const struct schema_key *key = schema_key_at(&schema_scenario, i);
        if (key->map != NULL && index-- == 0) {
            return key->name;
        }
    }
    return index < TOPIC_COUNT ? topics[index].name : NULL;
}

/* Prints the samples of the action that this map belongs to, as items of a timeline. */
static void print_items(FILE *out, const struct schema_map *map)
{
    const struct schema_map *item = schema_key_find(&schema_scenario, "timeline")->map;
    const uint32_t triggers = schema_key_find(item, "at")->group;
    for (uint32_t i = 0; map->example == NULL && i < schema_key_count(item); i++) {
        const struct schema_key *key = schema_key_at(item, i);
        if (key->map != map || key->group == triggers || sample_of_key(item, key, 0) == NULL) {
            continue;
        }
        fputs("\n```yaml\n", out);
        for (uint32_t n = 0; sample_of_key(item, key, n) != NULL; n++) {
            fprintf(out, "- {at: 1min, %s}\n", sample_of_key(item, key, n));
        }
        fputs("```\n", out);
    }
}

static void print_section(void *context, const struct schema_map *map)
{
    const struct page *page = context;
    if (map == &schema_scenario || strcmp(page_of(map), page->name) != 0) {
        return;
    }
    if (top_key_of(map) == NULL) {
        fprintf(page->out, "\n## %s\n\n", map->name);
    }
    fprintf(page->out, "%s\n", map->meaning);
    print_keys(page, map);
    print_items(page->out, map);
}

static void print_page(struct page *page)
{
    fprintf(page->out, "# %s\n\n", page->name);
    schema_each_map(print_section, page);
    for (size_t i = 0; i < TOPIC_COUNT; i++) {
        if (strcmp(topics[i].name, page->name) != 0) {
            continue;
        }
        if (topics[i].prose != NULL) {
            fputs(topics[i].prose, page->out);
        } else {
            topics[i].print(page->out);
        }
    }
}

static void print_index(const struct page *page)
{
    fprintf(page->out, "# Scenario reference\n\n%s\n```yaml\n%s```\n\n## Top-level keys\n",
            schema_prose_introduction, schema_prose_example);
    print_keys(page, &schema_scenario);
    const char *separator = "\nSee also: ";
    for (size_t i = 0; i < TOPIC_COUNT; i++) {
        if (schema_key_find(&schema_scenario, topics[i].name) == NULL) {
            fputs(separator, page->out);
            print_page_link(page, topics[i].name);
            separator = ", ";
        }
    }
    fprintf(page->out, ".\n\n%s", schema_prose_syntax);
}

void schema_docs_print_index(FILE *out)
{
    print_index(&(struct page){.out = out, .name = "", .folder = "scenario/"});
    fputs(generated, out);
}

void schema_docs_print_page(FILE *out, const char *name)
{
    print_page(&(struct page){.out = out, .name = name, .folder = ""});
    fprintf(out, "\nPart of the [scenario reference](../scenario.md).\n%s", generated);
}

void schema_docs_print(FILE *out)
{
    print_index(&(struct page){.out = out, .name = ""});
    for (unsigned i = 0; schema_docs_page_name(i) != NULL; i++) {
        fputc('\n', out);
        print_page(&(struct page){.out = out, .name = schema_docs_page_name(i)});
    }
}

/* ---- examples ------------------------------------------------------------------------------------------------------ */

struct example_search {
    unsigned wanted;
    const char *found;
};

static void find_example(void *context, const struct schema_map *map)
{
    struct example_search *search = context;
    if (map->example != NULL && search->wanted > 0) {
        search->wanted--;
        search->found = search->wanted == 0 ? map->example : NULL;
    }
}

const char *schema_docs_example(unsigned index)
{
    if (index == 0) {
        return schema_prose_example;
    }
    struct example_search search = {.wanted = index};
    schema_each_map(find_example, &search);
    return search.found;
}
