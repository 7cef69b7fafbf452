#include "language/load/resolved.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "language/expression/expression.h"
#include "language/files/hidden_query.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/versions.h"
#include "language/schema.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"

/* Prints by the schema: whatever a row can load, the same row prints. */
struct printer {
    const struct scenario *scenario;
    FILE *out;
    bool shows_versions; /* It also prints the omitted maps that a version of Windows fills. */
    bool shows_queries;  /* It prints URLs as they are written. */
    bool same_line;      /* behind the dash of a list: the next key goes there */
};

static const void *member_of(const struct schema_key *key, const void *object)
{
    return (const char *)object + key->offset;
}

static uint32_t count_of(const struct schema_key *key, const void *object)
{
    return *(const uint32_t *)(const void *)((const char *)object + key->count_offset);
}

/* Returns the first item of a list that the file has. The faults of a state stand for other keys. */
static uint32_t first_printed(const struct schema_key *key, const void *object)
{
    return key->map == &schema_item ? ((const struct scenario *)object)->state_item_count : 0;
}

/* ---- whether a key is there ---------------------------------------------------------------------------------------- */

static bool has_value(const struct schema_key *key, const void *object)
{
    const void *member = member_of(key, object);
    switch (key->type) {
    case SCHEMA_TEXT:
    case SCHEMA_NAME:
    case SCHEMA_PATH:
        return *(const char *const *)member != NULL;
    case SCHEMA_FLAG: /* One that is simply false when it is left out stays left out. */
        return *(const bool *)member || key->derived == NULL || strcmp(key->derived, "false") != 0;
    case SCHEMA_MARK:
    case SCHEMA_QUANTITY:
        return *(const int64_t *)member != QUANTITY_ABSENT;
    case SCHEMA_CHOICE: /* one without a default may be none of its words */
        return schema_choice_word(key->choices, *(const int *)member) != NULL;
    case SCHEMA_INDEX:
        return *(const uint32_t *)member != SIM_NONE;
    case SCHEMA_PART:
        return ((const struct scenario_part *)member)->kind != SCENARIO_NO_PART;
    case SCHEMA_PART_LIST:
        return ((const struct scenario_parts *)member)->count > 0;
    case SCHEMA_INDEX_LIST: /* One that may not be written empty stays left out. */
        return ((const struct scenario_indices *)member)->count >= key->min;
    case SCHEMA_TEXT_MAP:
        return *(const struct yaml_node *const *)member != NULL;
    case SCHEMA_STEP:
        return false;
    case SCHEMA_CONDITION:
    case SCHEMA_VALUE:
        return *(const struct expression *const *)member != NULL;
    case SCHEMA_MAP_LIST:
    case SCHEMA_PARTS:
        return count_of(key, object) > first_printed(key, object);
    case SCHEMA_MAP:
        return !key->map->source_marks || *(const struct yaml_node *const *)member != NULL;
    default:
        return true;
    }
}

/* Of keys that exclude each other the one that was chosen, and beside it only those that go with it. */
static bool is_chosen(const struct schema_map *map, const struct schema_key *key,
                      const void *object)
{
    if (key->next || key->repeats) {
        return false;
    }
    if (key->group != 0 && map->groups[key->group - 1].stored) {
        const struct schema_group *group = &map->groups[key->group - 1];
        int chosen = *(const int *)(const void *)((const char *)object + group->offset);
        if (chosen != key->group_value) {
            return false;
        }
    }
    return has_value(key, object);
}

bool resolved_has(const struct schema_map *map, const struct schema_key *key, const void *object)
{
    const struct schema_key *companion =
        key->after == NULL ? NULL : schema_key_find(map, key->after);
    bool beside_other = false;
    for (const struct schema_key *other = NULL;
         (other = schema_other_companion(map, key, other)) != NULL;) {
        /* The two groups of a fault at a site are decided, and are no part of the file. */
        beside_other |= is_chosen(map, other, object) && key->type != SCHEMA_PART_LIST;
    }
    return is_chosen(map, key, object) &&
           (companion == NULL || is_chosen(map, companion, object) || beside_other);
}

static bool is_section(const struct schema_map *map, const char *name)
{
    return map == schema_key_find(&schema_scenario, name)->map;
}

/* Returns the version of a cluster or a VM. */
static enum scenario_version version_of(const struct scenario *scenario,
                                        const struct schema_map *map, const void *object)
{
    if (is_section(map, "clusters")) {
        return ((const struct scenario_cluster *)object)->version;
    }
    return version_of_vm(scenario, object);
}

bool resolved_is_implied(const struct scenario *scenario, const struct schema_map *map,
                         const struct schema_key *key, const void *object)
{
    if (key->type != SCHEMA_MAP || !(is_section(map, "clusters") || is_section(map, "vms"))) {
        return false;
    }

    const bool is_clustered =
        is_section(map, "clusters") || ((const struct scenario_vm *)object)->cluster != SIM_NONE;
    if (strcmp(key->name, "ha") == 0) {
        return is_clustered && version_of(scenario, map, object) == SCENARIO_VERSION_PROXMOX;
    }
    return strcmp(key->name, "balance") == 0 || strcmp(key->name, "snapshots") == 0 ||
           (strcmp(key->name, "failover") == 0 && is_clustered);
}

static bool is_filled_by_windows(const struct scenario *scenario, const struct schema_map *map,
                                 const struct schema_key *key, const void *object)
{
    return resolved_is_implied(scenario, map, key, object) &&
           version_of(scenario, map, object) != SCENARIO_VERSION_NONE &&
           version_of(scenario, map, object) != SCENARIO_VERSION_PROXMOX;
}

/* ---- values -------------------------------------------------------------------------------------------------------- */

/* Returns whether YAML allows a character in a quoted text (YAML 1.2.2 section 5.1, "Character Set"),
 * and a terminal would show it. */
static bool stands_unescaped(uint32_t code)
{
    const bool is_allowed = code <= 0xfffd || code >= 0x10000;
    return is_allowed && !utf8_is_control(code) && code != 0xfeff && code != '"' && code != '\\';
}

/* A dollar that would call a name of `vary` is written twice. */
static bool is_doubled(const char *at)
{
    bool letter = (at[1] >= 'a' && at[1] <= 'z') || (at[1] >= 'A' && at[1] <= 'Z');
    return at[0] == '$' && (letter || at[1] == '{' || at[1] == '$');
}

static void print_styled(FILE *out, const char *text, bool quoted)
{
    const char *end = text + strlen(text);
    size_t length = 0;
    fputs(quoted ? "\"" : "", out);
    for (const char *at = text; at < end; at += length) {
        const uint32_t code = utf8_decode(at, (size_t)(end - at), &length);
        if (is_doubled(at)) {
            fputs("$$", out);
        } else if (!quoted || stands_unescaped(code)) {
            fwrite(at, 1, length, out);
        } else if (code == '"' || code == '\\') {
            fprintf(out, "\\%c", (int)code);
        } else if (code == '\n') {
            fputs("\\n", out);
        } else {
            fprintf(out, code < 0x100 ? "\\x%02x" : "\\u%04x", (unsigned)code);
        }
    }
    fputs(quoted ? "\"" : "", out);
}

static void print_text(FILE *out, const char *text)
{
    print_styled(out, text, yaml_needs_quotes(text));
}

/* Prints any YAML on one line. A plain word stays plain, so that a number stays a number. */
static void print_nested(FILE *out, const struct yaml_node *node)
{
    if (node->kind == YAML_NODE_SCALAR) {
        const char *text = yaml_tree_is_null(node) ? "null" : node->text;
        print_styled(out, text,
                     node->style != YAML_STYLE_PLAIN ||
                         fnmatch("?([-+])+([A-Za-z0-9_.])", text, FNM_EXTMATCH) != 0);
        return;
    }
    fputc(node->kind == YAML_NODE_MAPPING ? '{' : '[', out);
    for (const struct yaml_node *each = node->first_child; each != NULL; each = each->next) {
        if (node->kind == YAML_NODE_MAPPING) {
            print_styled(out, each->key, true);
            fputs(": ", out);
        }
        print_nested(out, each);
        fputs(each->next != NULL ? ", " : "", out);
    }
    fputc(node->kind == YAML_NODE_MAPPING ? '}' : ']', out);
}

static struct scenario_part part_of_index(const struct schema_key *key, uint32_t index)
{
    enum scenario_part_kind kind = SCENARIO_NO_PART;
    while ((key->parts & UINT32_C(1) << kind) == 0) {
        kind++;
        SIM_ASSERT(kind < SCENARIO_PART_KINDS);
    }
    return (struct scenario_part){kind, index};
}

static void print_names(const struct printer *printer, const struct schema_key *key,
                        const struct scenario_indices *list)
{
    fputc('[', printer->out);
    for (uint32_t i = 0; i < list->count; i++) {
        fprintf(printer->out, "%s%s", i == 0 ? "" : ", ",
                scenario_given_name(printer->scenario, part_of_index(key, list->items[i])));
    }
    fputc(']', printer->out);
}

static void print_parts_list(const struct printer *printer, const struct scenario_parts *list)
{
    if (list->count != 1) {
        fputc('[', printer->out);
    }
    for (uint32_t i = 0; i < list->count; i++) {
        fprintf(printer->out, "%s%s", i == 0 ? "" : ", ",
                scenario_part_name(printer->scenario, list->items[i]));
    }
    if (list->count != 1) {
        fputc(']', printer->out);
    }
}

static void print_hidden_url(FILE *out, const char *url)
{
    struct arena arena;
    arena_init(&arena);
    print_text(out, hidden_query_url(&arena, url));
    arena_close(&arena);
}

static void print_scalar(const struct printer *printer, const struct schema_key *key,
                         const void *member)
{
    char text[QUANTITY_TEXT_BYTES];
    const struct scenario_subnet *subnet;
    switch (key->type) {
    case SCHEMA_TEXT:
    case SCHEMA_NAME:
    case SCHEMA_PATH:
        if (key->is_url && !printer->shows_queries) {
            print_hidden_url(printer->out, *(const char *const *)member);
        } else {
            print_text(printer->out, *(const char *const *)member);
        }
        break;
    case SCHEMA_FLAG:
        fputs(*(const bool *)member ? "true" : "false", printer->out);
        break;
    case SCHEMA_MARK:
        fputs("true", printer->out);
        break;
    case SCHEMA_CHOICE:
        fputs(schema_choice_word(key->choices, *(const int *)member), printer->out);
        break;
    case SCHEMA_QUANTITY:
        fputs(key->choices != NULL && *(const int64_t *)member == key->choices->value
                  ? key->choices->word
                  : quantity_print(key->unit, *(const int64_t *)member, text),
              printer->out);
        break;
    case SCHEMA_SUBNET:
        subnet = member;
        fprintf(printer->out, "%u.%u.%u.%u/%u", subnet->address >> 24, subnet->address >> 16 & 255,
                subnet->address >> 8 & 255, subnet->address & 255, subnet->prefix);
        break;
    case SCHEMA_INDEX:
        fputs(scenario_given_name(printer->scenario, part_of_index(key, *(const uint32_t *)member)),
              printer->out);
        break;
    case SCHEMA_PART:
        fputs(scenario_given_name(printer->scenario, *(const struct scenario_part *)member),
              printer->out);
        break;
    case SCHEMA_PART_LIST:
        print_parts_list(printer, member);
        break;
    case SCHEMA_INDEX_LIST:
        print_names(printer, key, member);
        break;
    default:
        SIM_ASSERT(key->type == SCHEMA_CONDITION || key->type == SCHEMA_VALUE);
        print_text(printer->out, (*(const struct expression *const *)member)->text);
        break;
    }
}

/* ---- maps ---------------------------------------------------------------------------------------------------------- */

static void print_map(struct printer *printer, const struct schema_map *map, const void *object,
                      uint32_t indent);

static void start_line(struct printer *printer, uint32_t indent)
{
    if (!printer->same_line) {
        fprintf(printer->out, "%*s", (int)(indent * 2), "");
    }
    printer->same_line = false;
}

/* The one key that a map would be printed with, if the map may be written as its value alone. */
static const struct schema_key *shorthand_of(const struct schema_map *map, const void *object)
{
    const struct schema_key *only = NULL;
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (resolved_has(map, key, object)) {
            if (only != NULL) {
                return NULL;
            }
            only = key;
        }
    }
    return only != NULL && map->shorthand != NULL && strcmp(map->shorthand, only->name) == 0 ? only
                                                                                             : NULL;
}

static void print_list(struct printer *printer, const struct schema_key *key, const void *object,
                       uint32_t indent)
{
    const char *items = *(const char *const *)member_of(key, object);
    for (uint32_t i = first_printed(key, object); i < count_of(key, object); i++) {
        const void *item = items + i * key->map->bytes;
        const struct schema_key *shorthand = shorthand_of(key->map, item);
        fprintf(printer->out, "%*s- ", (int)(indent * 2), "");
        if (shorthand != NULL) {
            print_scalar(printer, shorthand, member_of(shorthand, item));
            fputc('\n', printer->out);
            continue;
        }
        printer->same_line = true;
        print_map(printer, key->map, item, indent + 1);
    }
}

static void print_parts(struct printer *printer, const struct schema_key *key, const void *object,
                        uint32_t indent)
{
    const char *items = *(const char *const *)member_of(key, object);
    for (uint32_t i = 0; i < count_of(key, object); i++) {
        const char *item = items + i * key->map->bytes;
        const char *name = *(const char *const *)(const void *)(item + key->map->name_offset);
        fprintf(printer->out, "%*s%s:\n", (int)(indent * 2), "", name);
        print_map(printer, key->map, item, indent + 1);
    }
}

static void print_texts(struct printer *printer, const struct yaml_node *map, bool nests,
                        uint32_t indent)
{
    for (const struct yaml_node *each = map->first_child; each != NULL; each = each->next) {
        start_line(printer, indent);
        print_text(printer->out, each->key);
        fputs(": ", printer->out);
        if (nests) {
            print_nested(printer->out, each);
        } else {
            print_text(printer->out, each->text);
        }
        fputc('\n', printer->out);
    }
}

static void print_key(struct printer *printer, const struct schema_key *key, const void *object,
                      uint32_t indent)
{
    const void *member = member_of(key, object);
    const struct schema_key *shorthand;
    start_line(printer, indent);
    fprintf(printer->out, "%s:", key->name);
    switch (key->type) {
    case SCHEMA_MAP:
        shorthand = shorthand_of(key->map, member);
        /* The search edits the keys of `end` in this text, and stored findings compare it. */
        if (shorthand != NULL && member != &printer->scenario->end) {
            fputc(' ', printer->out);
            print_scalar(printer, shorthand, member_of(shorthand, member));
            fputc('\n', printer->out);
        } else {
            fputc('\n', printer->out);
            print_map(printer, key->map, member, indent + 1);
        }
        break;
    case SCHEMA_MAP_LIST:
        fputc('\n', printer->out);
        print_list(printer, key, object, indent + 1);
        break;
    case SCHEMA_TEXT_MAP:
        fputc('\n', printer->out);
        print_texts(printer, *(const struct yaml_node *const *)member, key->nests, indent + 1);
        break;
    case SCHEMA_PARTS:
        fputc('\n', printer->out);
        print_parts(printer, key, object, indent + 1);
        break;
    default:
        fputc(' ', printer->out);
        print_scalar(printer, key, member);
        fputc('\n', printer->out);
        break;
    }
}

/* A lock overrules `migration`. The text keeps the given value, which holds again without the lock. */
static void print_overruled(struct printer *printer, const struct schema_key *key,
                            const struct scenario_vm *vm, uint32_t indent)
{
    const struct yaml_node *given = yaml_tree_get(vm->source, key->name);
    start_line(printer, indent);
    fprintf(printer->out, "%s: %s\n", key->name, given != NULL ? given->text : key->default_text);
}

static void print_map(struct printer *printer, const struct schema_map *map, const void *object,
                      uint32_t indent)
{
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (map == &schema_vm && strcmp(key->name, "migration") == 0 &&
            scenario_vm_is_locked(object)) {
            print_overruled(printer, key, object, indent);
        } else if (resolved_has(map, key, object) ||
                   (printer->shows_versions &&
                    is_filled_by_windows(printer->scenario, map, key, object))) {
            print_key(printer, key, object, indent);
        }
    }
}

void resolved_print(const struct scenario *scenario, FILE *out)
{
    struct printer printer = {
        .scenario = scenario, .out = out, .shows_versions = true, .shows_queries = true};
    print_map(&printer, &schema_scenario, scenario, 0);
}

void resolved_print_vm(const struct scenario *scenario, uint32_t vm, uint32_t indent, FILE *out)
{
    struct printer printer = {.scenario = scenario, .out = out};
    print_map(&printer, schema_key_find(&schema_scenario, "vms")->map, &scenario->vms[vm], indent);
}

char *resolved_text(const struct scenario *scenario, size_t *length)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    SIM_ASSERT(out != NULL);
    print_map(&(struct printer){.scenario = scenario, .out = out}, &schema_scenario, scenario, 0);
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    if (length != NULL) {
        *length = size;
    }
    return text;
}
