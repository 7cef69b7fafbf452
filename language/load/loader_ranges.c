#include "language/expression/expression.h"
#include "language/load/loader_private.h"

#include <string.h>

#include "language/yaml/name_range.h"

/* The longest name of a part has three pieces, and each may be a range. */
#define RANGES_BYTES_MAX (3 * ((2 * NAME_BYTES_MAX) + 3))

/* ---- ranges in a text ---------------------------------------------------------------------------------------------- */

static bool is_of_name(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_';
}

/* The first range in a text, which may be a part of it: `node1..node4/lan`, `move1..move8.end`. NULL where there is none. */
static const char *range_in(const char *text, size_t *length)
{
    const char *start = strstr(text, ".."), *end = start;
    if (start == NULL) {
        return NULL;
    }
    while (start > text && is_of_name(start[-1])) {
        start--;
    }
    end += 2;
    while (is_of_name(*end)) {
        end++;
    }
    *length = (size_t)(end - start);
    return start;
}

/* ---- whose turn it is ---------------------------------------------------------------------------------------------- */

/* The name of a range whose turn it is; NULL after an error. */
static const char *deal_name(struct loader *loader, const struct schema_key *key,
                             const struct yaml_node *node, const char *text)
{
    struct name_range range;
    const char *error;
    char name[NAME_BYTES_MAX + 1], quoted[DIAGNOSTICS_QUOTE_BYTES];
    diagnostics_quote(text, quoted);
    if (!name_range_parse(text, &range, &error)) {
        LOADER_ERROR(loader, node->place, "%s: %s %s", key->name, quoted, error);
        return NULL;
    }
    if (!loader->turn.in_range && loader->turn.name != NULL) {
        const char *item = loader->turn.name->text;
        LOADER_ERROR(loader, node->place,
                     "%s: the range %s deals its names out to several items, and '%s' names one; "
                     "expected a range there, too, as in %s1..%s%u",
                     key->name, quoted, item, item, item, (unsigned)loader->turn.names);
        return NULL;
    }
    if (!loader->turn.in_range) {
        name_range_get(&range, 0, name);
        LOADER_ERROR(loader, node->place,
                     "%s: the range %s needs a range of parts to be assigned to, but this is a "
                     "single part; expected one name, such as %s",
                     key->name, quoted, name);
        return NULL;
    }
    name_range_get(&range, loader->turn.index % range.count, name);
    return arena_copy(&loader->scenario->arena, name, strlen(name));
}

const char *loader_deal(struct loader *loader, const struct schema_key *key,
                        const struct yaml_node *node)
{
    struct arena *arena = &loader->scenario->arena;
    const char *text = node->text, *dealt = "", *range;
    size_t length;
    if (node->length > EXPRESSION_BYTES_MAX) {
        LOADER_ERROR(loader, node->place, "%s: longer than %u characters", key->name,
                     EXPRESSION_BYTES_MAX);
        return NULL;
    }
    while ((range = range_in(text, &length)) != NULL) {
        const char *name = deal_name(loader, key, node, arena_copy(arena, range, length));
        if (name == NULL) {
            return NULL;
        }
        dealt = arena_print(arena, "%s%.*s%s", dealt, (int)(range - text), text, name);
        text = range + length;
    }
    return text == node->text ? text : arena_print(arena, "%s%s", dealt, text);
}

/* ---- how many they make -------------------------------------------------------------------------------------------- */

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* How many names the longest range in a text has; 0 where there is none. */
static uint32_t names_in(const char *text)
{
    char piece[2 * NAME_BYTES_MAX + 3]; /* a range of the longest names */
    uint32_t longest = 0;
    size_t length;
    for (const char *at; (at = range_in(text, &length)) != NULL; text = at + length) {
        struct name_range range;
        const char *error;
        if (length < sizeof(piece)) {
            memcpy(piece, at, length);
            piece[length] = '\0';
            longest = larger(longest, name_range_parse(piece, &range, &error) ? range.count : 0);
        }
    }
    return longest;
}

/* ---- ranges in a list of names ------------------------------------------------------------------------------------- */

/* Appends to `list` a copy of `element` for each name that `text` stands for. Several ranges, as in
 * `hv1..hv3/disk1..disk2`, give every combination. It stops once the list is too long, and keeps a
 * wrong range as it is; the caller reports both. */
static void append_names(struct arena *arena, struct yaml_node *list,
                         const struct yaml_node *element, const char *text)
{
    struct name_range range;
    const char *error = NULL;
    size_t length = 0;
    const bool is_name = element->kind == YAML_NODE_SCALAR && element->length <= RANGES_BYTES_MAX;
    const char *at = is_name ? range_in(text, &length) : NULL;
    if (at == NULL || !name_range_parse(arena_copy(arena, at, length), &range, &error)) {
        struct yaml_node *copy = arena_alloc(arena, sizeof *copy);
        *copy = *element;
        copy->next = NULL;
        copy->text = text;
        copy->length = is_name ? (uint32_t)strlen(text) : element->length;
        yaml_tree_append(list, copy);
        return;
    }

    for (uint32_t i = 0; i < range.count && list->child_count <= LOADER_LIST_MAX; i++) {
        char name[NAME_BYTES_MAX + 1];
        name_range_get(&range, i, name);
        append_names(arena, list, element,
                     arena_print(arena, "%.*s%s%s", (int)(at - text), text, name, at + length));
    }
}

static bool takes_names(const struct schema_key *key)
{
    if (key->type == SCHEMA_MAP_LIST && key->map->shorthand != NULL) {
        const struct schema_key *inner = schema_key_find(key->map, key->map->shorthand);
        return inner->parts != 0 && inner->type != SCHEMA_PART_LIST;
    }
    return key->type == SCHEMA_INDEX_LIST || key->type == SCHEMA_PART_LIST;
}

static bool has_range(const struct yaml_node *node)
{
    bool has = node->kind == YAML_NODE_SCALAR && names_in(node->text) > 0;
    for (const struct yaml_node *each = node->first_child; each != NULL; each = each->next) {
        has |= node->kind == YAML_NODE_SEQUENCE && has_range(each);
    }
    return has;
}

const struct yaml_node *loader_expand_ranges(struct loader *loader, const struct schema_key *key,
                                             const struct yaml_node *node)
{
    if (loader->turn.in_range || !takes_names(key) || !has_range(node)) {
        return node;
    }

    struct arena *arena = &loader->scenario->arena;
    struct yaml_node *list = arena_alloc(arena, sizeof *list);
    *list = (struct yaml_node){.kind = YAML_NODE_SEQUENCE, .text = "", .place = node->place};
    if (node->kind == YAML_NODE_SCALAR) {
        append_names(arena, list, node, node->text);
    }
    for (const struct yaml_node *each = node->first_child; each != NULL; each = each->next) {
        append_names(arena, list, each, each->text);
    }

    if (list->child_count > LOADER_LIST_MAX) {
        LOADER_ERROR(loader, node->place, "%s: more names than a list may have (%u)", key->name,
                     LOADER_LIST_MAX);
        diagnostics_give_up(loader->diagnostics);
    }
    return list;
}

/* ---- lists in place of one name ------------------------------------------------------------------------------------ */

/* Returns whether `node` is a list of names, and `key` or its shorthand takes one name. */
static bool is_dealt_list(const struct schema_key *key, const struct yaml_node *node)
{
    if (node->kind != YAML_NODE_SEQUENCE || node->child_count == 0) {
        return false;
    }
    if (key->type == SCHEMA_MAP && key->map->shorthand != NULL) {
        key = schema_key_find(key->map, key->map->shorthand);
    }
    bool is_dealt = key->type == SCHEMA_INDEX || key->type == SCHEMA_PART ||
                    (key->type == SCHEMA_TEXT && key->parts != 0);
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        is_dealt &= child->kind == YAML_NODE_SCALAR && !yaml_tree_is_null(child);
    }
    return is_dealt;
}

/* Returns how many names an element of a list stands for, which is several for a range. */
static uint32_t names_of_element(const struct yaml_node *element)
{
    return larger(names_in(element->text), 1);
}

static uint32_t names_of_list(const struct yaml_node *list)
{
    uint32_t count = 0;
    for (const struct yaml_node *child = list->first_child; child != NULL; child = child->next) {
        count += names_of_element(child);
    }
    return count;
}

/* Returns the key under which `value` stands, or NULL if the map has no such key. */
static const struct schema_key *key_of(const struct schema_map *map, const struct yaml_node *value)
{
    return value->key != NULL ? schema_key_find(map, value->key) : NULL;
}

/* Returns the number of names in the longest list that the map deals out, or 0 if it has none. */
static uint32_t longest_list_in(const struct schema_map *map, const struct yaml_node *node)
{
    uint32_t longest = 0;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        const struct schema_key *key = key_of(map, child);
        if (key != NULL && is_dealt_list(key, child)) {
            longest = larger(longest, names_of_list(child));
        } else if (key != NULL && key->type == SCHEMA_MAP) {
            longest = larger(longest, longest_list_in(key->map, child));
        }
    }
    return longest;
}

/* Reports wrong ranges in a list, and names that no item would get. */
static void check_list(struct loader *loader, const struct schema_key *key,
                       const struct yaml_node *list, uint32_t item_count)
{
    const unsigned count = names_of_list(list);
    const struct yaml_node *name = loader->turn.name;
    if (count > item_count && name != NULL) {
        LOADER_ERROR(loader, list->place,
                     "%s: the list makes %u items, and '%s' names one; expected a range there, as "
                     "in %s1..%s%u",
                     key->name, count, name->text, name->text, name->text, count);
    } else if (count > item_count) {
        LOADER_ERROR(loader, list->place, "%s: the list makes %u items, and `as` names only %u",
                     key->name, count, (unsigned)item_count);
    } else {
        for (const struct yaml_node *each = list->first_child; each != NULL; each = each->next) {
            (void)loader_deal(loader, key, each);
        }
    }
}

/* Replaces a list by the name whose turn it is. */
static void deal_list(struct loader *loader, const struct schema_key *key, struct yaml_node *list)
{
    const uint32_t turn = loader->turn.index;
    const struct yaml_node *element = list->first_child;
    uint32_t index = turn % names_of_list(list);
    for (; index >= names_of_element(element); element = element->next) {
        index -= names_of_element(element);
    }
    loader->turn.index = index;
    const char *name = names_in(element->text) > 0 ? loader_deal(loader, key, element) : NULL;
    loader->turn.index = turn;
    struct yaml_node dealt = *element;
    dealt.text = name != NULL ? name : element->text;
    dealt.length = (uint32_t)strlen(dealt.text);
    dealt.key = list->key;
    dealt.key_place = list->key_place;
    dealt.next = list->next;
    *list = dealt;
}

/* Returns a copy of the map in which each list is dealt. It shares all other values with `node`. */
static struct yaml_node dealt_map(struct loader *loader, const struct schema_map *map,
                                  const struct yaml_node *node, uint32_t item_count)
{
    struct yaml_node copy = *node;
    struct yaml_node **link = &copy.first_child;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        const struct schema_key *key = key_of(map, child);
        struct yaml_node *own = arena_alloc(&loader->scenario->arena, sizeof *own);
        *own = *child;
        if (key != NULL && is_dealt_list(key, child)) {
            if (loader->turn.index == 0) {
                check_list(loader, key, child, item_count);
            }
            deal_list(loader, key, own);
        } else if (key != NULL && key->type == SCHEMA_MAP) {
            *own = dealt_map(loader, key->map, child, item_count);
        }
        *link = copy.last_child = own;
        link = &own->next;
    }
    return copy;
}

/* ---- the items of an element --------------------------------------------------------------------------------------- */

/* The names of the longest range that is dealt out in a value of `key`; 0 where there is none. */
static uint32_t longest_in(const struct schema_key *key, const struct yaml_node *node)
{
    uint32_t longest = 0;
    if (node->kind == YAML_NODE_SCALAR && key->map == NULL) {
        return key->parts != 0 || key->type == SCHEMA_CONDITION ? names_in(node->text) : 0;
    }
    if (node->kind == YAML_NODE_SCALAR) {
        const char *shorthand = key->map->shorthand;
        return shorthand == NULL ? 0 : longest_in(schema_key_find(key->map, shorthand), node);
    }
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        const struct schema_key *inner = key;
        if (node->kind == YAML_NODE_MAPPING) {
            inner = key->map == NULL ? NULL : schema_key_find(key->map, child->key);
        }
        longest = inner == NULL ? longest : larger(longest, longest_in(inner, child));
    }
    return longest;
}

/* The key that gives an element its name, if the map has one. */
static const struct schema_key *naming_key(const struct schema_map *map)
{
    for (uint32_t i = 0, count = schema_key_count(map); i < count; i++) {
        if (schema_key_at(map, i)->type == SCHEMA_NAME) {
            return schema_key_at(map, i);
        }
    }
    return NULL;
}

/* A wrong count is reported when the item is filled. */
static uint32_t repeats_of(const struct schema_map *map, const struct yaml_node *node)
{
    const struct yaml_node *given =
        node->kind == YAML_NODE_MAPPING ? yaml_tree_get(node, "count") : NULL;
    const struct schema_key *key =
        given != NULL && given->kind == YAML_NODE_SCALAR ? schema_key_find(map, "count") : NULL;
    char error[QUANTITY_ERROR_BYTES];
    int64_t count = 0;
    return key != NULL && key->repeats && quantity_parse(key->unit, given->text, &count, error) &&
                   count >= key->min && count <= key->max
               ? (uint32_t)count
               : 1;
}

struct loader_turn loader_first_turn(const struct loader *loader, const struct schema_map *map,
                                     const struct yaml_node *node, uint32_t *count)
{
    const struct schema_key *naming = naming_key(map);
    const struct schema_key element = {.map = map};
    *count = repeats_of(map, node);
    if (naming == NULL || node->kind != YAML_NODE_MAPPING) {
        return loader->turn;
    }
    const struct yaml_node *name = yaml_tree_get(node, naming->name);
    bool named = name != NULL && name->kind == YAML_NODE_SCALAR && !yaml_tree_is_null(name);
    const uint32_t listed = longest_list_in(map, node);
    const uint32_t longest = larger(listed, longest_in(&element, node));
    if (named && strstr(name->text, "..") == NULL) {
        return (struct loader_turn){.name = name, .names = longest, .has_lists = listed > 0};
    }
    uint32_t names = named ? names_in(name->text) : 0;
    names = names > 0 ? names : longest;
    *count = names > 0 ? names : 1;
    return (struct loader_turn){.in_range = names > 0, .has_lists = listed > 0};
}

const struct yaml_node *loader_deal_lists(struct loader *loader, const struct schema_map *map,
                                          const struct yaml_node *node, uint32_t count)
{
    if (!loader->turn.has_lists || naming_key(map) == NULL) {
        return node;
    }
    struct yaml_node *dealt = arena_alloc(&loader->scenario->arena, sizeof *dealt);
    *dealt = dealt_map(loader, map, node, count);
    return dealt;
}
