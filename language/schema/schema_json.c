#include "language/schema/schema_json.h"

#include <jansson.h>
#include <string.h>

#include "language/other_words.h"
#include "language/schema.h"
#include "sim/assert.h"

#define RANGE_PATTERN  "^[A-Za-z][A-Za-z0-9_-]*(\\.\\.[A-Za-z][A-Za-z0-9_-]*)?$"
#define GLOB_PATTERN   "^[A-Za-z0-9_-]*[*?][A-Za-z0-9_*?-]*$"
#define VARIED_PATTERN "\\$[A-Za-z{]"
#define NUMBER         "(0|[1-9][0-9]*)(\\.[0-9]+)? ?"

/* jansson frees what it is given also when it fails; memory is the only way to fail, and an answer to that is an assertion. */
static void put(json_t *object, const char *key, json_t *value)
{
    int failed = json_object_set_new(object, key, value);
    SIM_ASSERT(failed == 0);
}

static void append(json_t *array, json_t *value)
{
    int failed = json_array_append_new(array, value);
    SIM_ASSERT(failed == 0);
}

static json_t *typed(const char *type)
{
    json_t *schema = json_object();
    put(schema, "type", json_string(type));
    return schema;
}

static json_t *with_pattern(const char *pattern)
{
    json_t *schema = typed("string");
    put(schema, "pattern", json_string(pattern));
    return schema;
}

static json_t *reference_to(const struct schema_map *map)
{
    char path[96];
    snprintf(path, sizeof(path), "#/definitions/%s", map->name);
    json_t *schema = json_object();
    put(schema, "$ref", json_string(path));
    return schema;
}

static json_t *any_of(json_t *first, json_t *second)
{
    json_t *schema = json_object();
    json_t *choices = json_array();
    append(choices, first);
    append(choices, second);
    put(schema, "anyOf", choices);
    return schema;
}

/* A value, or a text with the `$name` of one. */
static json_t *or_varied(json_t *schema)
{
    json_t *varied = json_object();
    put(varied, "$ref", json_string("#/definitions/varied"));
    return any_of(schema, varied);
}

/* ---- values -------------------------------------------------------------------------------------------------------- */

static json_t *quantity_schema(const struct schema_key *key)
{
    static const char *const patterns[QUANTITY_KINDS] = {
        [QUANTITY_TIME] = "^-?(" NUMBER "(ns|us|\u00b5s|ms|s|min|h|d) ?)+$",
        [QUANTITY_SIZE] = "^" NUMBER "(B|KiB|MiB|GiB|TiB|kB|MB|GB|TB)$",
        [QUANTITY_RATE] = "^" NUMBER "([kMGT]?(bit/s|bps|b/s)|([kMG]|[KMG]i)?B/s)$",
        [QUANTITY_FREQUENCY] = "^" NUMBER "([kM]?/s|/min|/h)$",
        [QUANTITY_SHARE] = "^" NUMBER "%$",
        [QUANTITY_CLOCK] = "^" NUMBER "[kMG]?Hz$",
        [QUANTITY_DRIFT] = "^-?" NUMBER "pp[mb]$",
    };
    if (key->unit == QUANTITY_COUNT) {
        json_t *schema = typed("integer");
        put(schema, "minimum", json_integer(key->min));
        if (key->max != 0 && key->max <= INT64_C(1) << 53 /* exact in JavaScript */) {
            put(schema, "maximum", json_integer(key->max));
        }
        return schema;
    }
    if (key->unit == QUANTITY_FACTOR) {
        return typed("number");
    }
    SIM_ASSERT(patterns[key->unit] != NULL);
    if (key->clock != SCHEMA_NO_CLOCK) {
        return any_of(with_pattern(patterns[key->unit]),
                      with_pattern("^([01]?[0-9]|2[0-3]):[0-5][0-9]$"));
    }
    return with_pattern(patterns[key->unit]);
}

static json_t *choice_schema(const struct schema_key *key)
{
    json_t *schema = json_object();
    json_t *words = json_array();
    for (const struct schema_choice *choice = key->choices; choice->word != NULL; choice++) {
        append(words, json_string(choice->word));
        if (key->type == SCHEMA_CHOICE && other_words_proper_name(key, choice) != NULL) {
            append(words, json_string(choice->meaning));
        }
        if (choice->word[strspn(choice->word, "0123456789")] == 0) { /* editors read a number */
            append(words, json_loads(choice->word, JSON_DECODE_ANY, NULL));
        }
    }
    put(schema, "enum", words);
    return schema;
}

static json_t *list_of(json_t *items)
{
    json_t *schema = typed("array");
    put(schema, "items", or_varied(items));
    return schema;
}

static json_t *parts_schema(const struct schema_key *key)
{
    json_t *schema = typed("object");
    json_t *patterns = json_object();
    put(patterns, RANGE_PATTERN, or_varied(reference_to(key->map)));
    put(patterns, GLOB_PATTERN, or_varied(reference_to(key->map)));
    put(patterns, VARIED_PATTERN, or_varied(reference_to(key->map)));
    put(schema, "patternProperties", patterns);
    put(schema, "additionalProperties", json_false());
    return schema;
}

/* `globs`: a name may hold `*`. */
static const char *part_pattern(const struct schema_key *key, bool globs)
{
    const uint32_t within_others = UINT32_C(1) << SCENARIO_LINK | UINT32_C(1) << SCENARIO_DISK |
                                   UINT32_C(1) << SCENARIO_LUN | UINT32_C(1) << SCENARIO_VOLUME |
                                   UINT32_C(1) << SCENARIO_SHARE;
    const uint32_t may_be_bare = UINT32_C(1) << SCENARIO_LUN | UINT32_C(1) << SCENARIO_VOLUME |
                                 UINT32_C(1) << SCENARIO_SHARE;
    if ((key->parts & ~within_others) == 0 && (key->parts & may_be_bare) == 0) {
        return globs ? "^[A-Za-z*][A-Za-z0-9_*.-]*(/[A-Za-z*][A-Za-z0-9_*.-]*)+(/[0-9]+)?$"
                     : "^[A-Za-z][A-Za-z0-9_.-]*(/[A-Za-z][A-Za-z0-9_.-]*)+(/[0-9]+)?$";
    }
    if (!globs &&
        (key->parts & (UINT32_C(1) << SCENARIO_ONE_SWITCH | UINT32_C(1) << SCENARIO_LINE)) != 0) {
        return "^[A-Za-z][A-Za-z0-9_.-]*(/[A-Za-z0-9][A-Za-z0-9_.-]*)*$";
    }
    if ((key->parts & (within_others | UINT32_C(1) << SCENARIO_CONTROLLER)) != 0) {
        return globs ? "^[A-Za-z*][A-Za-z0-9_*.-]*(/[A-Za-z*][A-Za-z0-9_*.-]*)?$"
                     : "^[A-Za-z][A-Za-z0-9_.-]*(/[A-Za-z][A-Za-z0-9_.-]*)?$";
    }
    return globs ? "^[A-Za-z*][A-Za-z0-9_*.-]*$" : RANGE_PATTERN;
}

/* `extends` is one path or map, or several; `vary` a map, or a list of them in step. */
static json_t *step_schema(const struct schema_key *key)
{
    if (strcmp(key->name, "ranges") == 0 || strcmp(key->name, "parameters") == 0) {
        return typed("object");
    }
    bool extends = strcmp(key->name, "extends") == 0;
    SIM_ASSERT(extends || strcmp(key->name, "vary") == 0);
    json_t *one = extends ? any_of(typed("string"), typed("object")) : typed("object");
    json_t *several = typed("array");
    put(several, "items", json_deep_copy(one));
    return any_of(one, several);
}

static bool takes_any_text(const struct schema_key *key)
{
    return key->type == SCHEMA_TEXT || key->type == SCHEMA_PATH || key->type == SCHEMA_CONDITION ||
           key->type == SCHEMA_VALUE || key->type == SCHEMA_STEP;
}

/* One element may stand in place of its list. */
static json_t *lone_element_schema(const struct schema_key *key)
{
    if (other_words_take_lone_value(key)) {
        return reference_to(key->map);
    }
    return json_pack("{s:[oo]}", "allOf", typed("object"), reference_to(key->map));
}

static json_t *value_schema(const struct schema_key *key)
{
    json_t *schema;
    switch (key->type) {
    case SCHEMA_TEXT:
    case SCHEMA_PATH:
        return any_of(typed("string"), typed("number"));
    case SCHEMA_TEXT_MAP:
        schema = typed("object");
        put(schema, "additionalProperties",
            key->nests ? json_true()
                       : json_pack("{s[sss]}", "type", "string", "number", "boolean"));
        return schema;
    case SCHEMA_STEP:
        return step_schema(key);
    case SCHEMA_VALUE:
        return typed("string");
    case SCHEMA_CONDITION:
        return any_of(typed("string"), typed("boolean"));
    case SCHEMA_NAME:
        return with_pattern(RANGE_PATTERN);
    case SCHEMA_FLAG:
        return typed("boolean");
    case SCHEMA_MARK:
        schema = json_object();
        put(schema, "const", json_true());
        return schema;
    case SCHEMA_CHOICE:
        return choice_schema(key);
    case SCHEMA_QUANTITY:
        return key->choices != NULL ? any_of(quantity_schema(key), choice_schema(key))
                                    : quantity_schema(key);
    case SCHEMA_SUBNET:
        return with_pattern("^[0-9]{1,3}(\\.[0-9]{1,3}){3}/[0-9]{1,2}$");
    case SCHEMA_INDEX:
    case SCHEMA_PART:
        return with_pattern(part_pattern(key, false));
    case SCHEMA_PART_LIST:
        return any_of(with_pattern(part_pattern(key, true)),
                      list_of(with_pattern(part_pattern(key, true))));
    case SCHEMA_MAP:
        return reference_to(key->map);
    case SCHEMA_INDEX_LIST:
        return any_of(list_of(with_pattern(RANGE_PATTERN)), with_pattern(RANGE_PATTERN));
    case SCHEMA_MAP_LIST:
        return any_of(list_of(reference_to(key->map)), lone_element_schema(key));
    default:
        SIM_ASSERT(key->type == SCHEMA_PARTS);
        return parts_schema(key);
    }
}

/* ---- maps ---------------------------------------------------------------------------------------------------------- */

/* In an action of the timeline, a list may stand for one name, and makes several items. */
static json_t *value_schema_in(const struct schema_map *map, const struct schema_key *key)
{
    const bool takes_one_name = key->type == SCHEMA_INDEX || key->type == SCHEMA_PART ||
                                (key->type == SCHEMA_TEXT && key->parts != 0);
    if (other_words_when_true(map, key) != NULL) {
        return any_of(value_schema(key), typed("boolean"));
    }
    return takes_one_name && strncmp(map->name, "timeline", strlen("timeline")) == 0
               ? any_of(value_schema(key), list_of(value_schema(key)))
               : value_schema(key);
}

/* Draft-07 ignores what stands beside a $ref, so no value is a reference alone. */
static json_t *described(const struct schema_map *map, const struct schema_key *key)
{
    json_t *schema = value_schema_in(map, key);
    if (!takes_any_text(key)) {
        schema = or_varied(schema);
    }
    put(schema, "description", json_string(key->meaning));
    if (key->default_text != NULL && key->type == SCHEMA_FLAG) {
        put(schema, "default", json_boolean(strcmp(key->default_text, "true") == 0));
    } else if (key->default_text != NULL && key->type == SCHEMA_QUANTITY &&
               quantity_kind_units(key->unit)[0] == '\0') {
        put(schema, "default", json_loads(key->default_text, JSON_DECODE_ANY, NULL));
    } else if (key->default_text != NULL) {
        put(schema, "default", json_string(key->default_text));
    }
    return schema;
}

/* Another word for a frequency also takes a bare number. */
static json_t *other_word_schema(const struct schema_map *map, const struct schema_key *key)
{
    const bool is_frequency = key->type == SCHEMA_QUANTITY && key->unit == QUANTITY_FREQUENCY;
    return is_frequency ? any_of(described(map, key), typed("integer")) : described(map, key);
}

/* An object has the key, or another word for it. */
static json_t *has_key(const struct schema_map *map, const struct schema_key *key)
{
    json_t *schema = json_pack("{s:[s]}", "required", key->name);
    const char *word;
    for (uint32_t i = 0; (word = other_words_accepted(map, key, i)) != NULL; i++) {
        schema = any_of(schema, json_pack("{s:[s]}", "required", word));
    }
    return schema;
}

/* One key of the group: exactly, or at least. */
static json_t *group_schema(const struct schema_map *map, uint32_t group_number)
{
    json_t *schema = json_object();
    json_t *alternatives = json_array();
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->group == group_number && !key->next) {
            append(alternatives, has_key(map, key));
        }
    }
    const struct schema_group *group = &map->groups[group_number - 1];
    if (!group->required) {
        json_t *none = json_object();
        json_t *any = json_object();
        put(any, "anyOf", json_deep_copy(alternatives));
        put(none, "not", any);
        append(alternatives, none);
    }
    put(schema, group->exclusive ? "oneOf" : "anyOf", alternatives);
    return schema;
}

/* Returns the dependency of a key that makes sense only beside certain others. */
static json_t *companions_schema(const struct schema_map *map, const struct schema_key *key)
{
    const struct schema_key *leader = schema_key_find(map, key->after);
    if (schema_other_companion(map, key, NULL) == NULL) {
        return other_words_accepted(map, leader, 0) == NULL ? json_pack("[s]", key->after)
                                                            : has_key(map, leader);
    }
    json_t *choices = json_pack("[o]", has_key(map, leader));
    for (const struct schema_key *other = NULL;
         (other = schema_other_companion(map, key, other)) != NULL;) {
        append(choices, has_key(map, other));
    }
    return json_pack("{s:o}", "anyOf", choices);
}

static json_t *map_schema(const struct schema_map *map)
{
    json_t *schema = typed("object");
    json_t *properties = json_object(), *required = json_array(), *dependencies = json_object(),
           *groups = json_array();
    put(schema, "description", json_string(map->meaning));
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->next) {
            continue;
        }
        json_t *twin = json_incref(json_object_get(properties, key->name));
        put(properties, key->name,
            twin != NULL ? any_of(twin, described(map, key)) : described(map, key));
        const char *word;
        for (uint32_t n = 0; (word = other_words_accepted(map, key, n)) != NULL; n++) {
            put(properties, word, other_word_schema(map, key));
        }
        if (key->required && other_words_accepted(map, key, 0) != NULL) {
            append(groups, has_key(map, key));
        } else if (key->required) {
            append(required, json_string(key->name));
        }
        if (key->after != NULL) {
            put(dependencies, key->name, companions_schema(map, key));
        }
    }
    for (uint32_t i = 1; i <= map->group_count; i++) {
        append(groups, group_schema(map, i));
    }
    put(schema, "properties", properties);
    put(schema, "additionalProperties", json_false());
    if (json_array_size(required) > 0) {
        put(schema, "required", json_incref(required));
    }
    if (json_object_size(dependencies) > 0) {
        put(schema, "dependencies", json_incref(dependencies));
    }
    if (json_array_size(groups) > 0) {
        put(schema, "allOf", json_incref(groups));
    }
    json_decref(required);
    json_decref(dependencies);
    json_decref(groups);
    if (map->in_words) {
        return any_of(with_pattern("^[a-z-]+ +[^ ]"), schema);
    }
    const struct schema_key *shorthand =
        map->shorthand == NULL ? NULL : schema_key_find(map, map->shorthand);
    return shorthand == NULL ? schema : any_of(value_schema_in(map, shorthand), schema);
}

static void add_definition(void *context, const struct schema_map *map)
{
    if (map != &schema_scenario) {
        put(context, map->name, map_schema(map));
    }
}

/* A file that extends another one, or has parameters, may say anything but a key that there is not: what is missing, and what `null` removes, stands in
 * the other one. */
static json_t *extending_schema(void)
{
    json_t *schema = typed("object"), *properties = json_object();
    for (uint32_t i = 0; i < schema_key_count(&schema_scenario); i++) {
        const struct schema_key *key = schema_key_at(&schema_scenario, i);
        if (!key->next) {
            json_t *any = json_object();
            put(any, "description", json_string(key->meaning));
            put(properties, key->name, any);
            const char *word;
            for (uint32_t n = 0; (word = other_words_accepted(&schema_scenario, key, n)) != NULL;
                 n++) {
                put(properties, word, json_incref(any));
            }
        }
    }
    put(schema, "properties", properties);
    put(schema, "additionalProperties", json_false());
    return schema;
}

void schema_json_print(FILE *out)
{
    json_t *schema = json_object();
    put(schema, "$schema", json_string("http://json-schema.org/draft-07/schema#"));
    put(schema, "title", json_string("Orrery scenario"));
    put(schema, "if",
        any_of(json_pack("{s[s]}", "required", "extends"),
               json_pack("{s[s]}", "required", "parameters")));
    put(schema, "then", extending_schema());
    put(schema, "else", map_schema(&schema_scenario));
    json_t *definitions = json_object();
    schema_each_map(add_definition, definitions);
    put(definitions, "varied", with_pattern(VARIED_PATTERN));
    put(schema, "definitions", definitions);
    json_dumpf(schema, out, JSON_INDENT(2) | JSON_REAL_PRECISION(15));
    fputc('\n', out);
    json_decref(schema);
}
