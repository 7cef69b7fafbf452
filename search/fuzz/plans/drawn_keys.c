/* search/fuzz/plans/drawn_keys.c - walks a tree beside the schema, and adds keys to its maps. */
#include "search/fuzz/plans/drawn_keys.h"

#include "language/yaml/yaml_flow.h"
#include "search/fuzz/plans/safe_values.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/chance.h"

#include <string.h>

#define DRAWN_KEYS_MAX 256U
/* A world has one in this many of the rows that are `drawn_often`. */
#define FREQUENT_ODDS 2U
/* An injected item has one in this many of the keys of its action. */
#define ITEM_ODDS 5U
/* One in this many keys of a world alternates. */
#define ALTERNATING_ODDS 4U

enum { DRAW_IS_CHOSEN, DRAW_VALUE, DRAW_ALTERNATES };

/* ---- choosing ---- */

struct chooser {
    struct arena *arena;
    const struct scenario *world;
    uint32_t seed;
    uint32_t odds; /* One in this many of the usual rows is chosen. */
    struct drawn_keys keys;
};

static void choose_in_map(void *context, const struct schema_map *map)
{
    struct chooser *chooser = context;
    for (uint32_t i = 0, count = schema_key_count(map); i < count; i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->safe == NULL || key->required || key->group != 0) {
            continue;
        }
        const struct chance chance = chance_key(chooser->seed, map->name, key->name);
        if (!chance_hit(chance, DRAW_IS_CHOSEN, 1,
                        key->drawn_often ? FREQUENT_ODDS : chooser->odds)) {
            continue;
        }
        uint32_t values = safe_value_count(key, chooser->world);
        if (values > 0 && chooser->keys.count < DRAWN_KEYS_MAX) {
            uint32_t index = (uint32_t)chance_below(chance, DRAW_VALUE, values);
            chooser->keys.items[chooser->keys.count++] = (struct drawn_key){
                .map = map,
                .key = key,
                .value = safe_value(chooser->arena, key, chooser->world, index),
                .alternates = chance_hit(chance, DRAW_ALTERNATES, 1, ALTERNATING_ODDS)};
        }
    }
}

struct drawn_keys drawn_keys_choose(struct sketch *sketch, const struct scenario *world,
                                    uint32_t seed)
{
    /* Sparse worlds let each key have its effect, and dense ones combine keys. */
    static const uint32_t odds[] = {20, 10, 5};
    uint64_t density = chance_below(chance_key(seed, "fuzz.density", ""), 0, ARRAY_LENGTH(odds));
    struct chooser chooser = {&sketch->arena, world, seed, odds[density], {NULL, 0}};
    chooser.keys.items = arena_alloc(chooser.arena, DRAWN_KEYS_MAX * sizeof *chooser.keys.items);
    schema_each_map(choose_in_map, &chooser);
    return chooser.keys;
}

/* ---- writing ---- */

struct key_writer {
    struct sketch *sketch;
    struct drawn_keys keys;
    bool has_written;
};

static struct yaml_node *new_map(struct sketch *sketch)
{
    struct yaml_node *map = arena_alloc(&sketch->arena, sizeof *map);
    *map = (struct yaml_node){.kind = YAML_NODE_MAPPING};
    return map;
}

/* Returns the value of a key in `node`, which may be the short form of its map. */
static const struct yaml_node *value_of(const struct schema_map *map, const struct yaml_node *node,
                                        const char *name)
{
    if (node->kind == YAML_NODE_MAPPING) {
        return yaml_tree_get(node, name);
    }
    return strcmp(map->shorthand, name) == 0 ? node : NULL;
}

/* Returns whether the node has the keys that `safe_beside` and `after` ask for, and none of those
 * that `safe_beside` rules out. */
static bool fits_other_keys(struct key_writer *writer, const struct schema_map *map,
                            const struct schema_key *key, const struct yaml_node *node)
{
    for (const char *at = key->safe_beside; at != NULL && *at != '\0'; at += strspn(at, " ")) {
        bool must_lack = *at == '!';
        if (must_lack) {
            at++;
        }
        size_t length = strcspn(at, " ");
        if ((value_of(map, node, arena_copy(&writer->sketch->arena, at, length)) == NULL) !=
            must_lack) {
            return false;
        }
        at += length;
    }
    return key->after == NULL || value_of(map, node, key->after) != NULL;
}

void drawn_keys_expand_short_form(struct sketch *sketch, const struct schema_map *map,
                                  struct yaml_node *node)
{
    if (node->kind != YAML_NODE_MAPPING) {
        struct yaml_node *value = new_map(sketch);
        *value = *node;
        value->next = NULL;
        *node = (struct yaml_node){.kind = YAML_NODE_MAPPING,
                                   .key = value->key,
                                   .key_place = value->key_place,
                                   .place = value->place,
                                   .next = node->next};
        yaml_tree_put(node, map->shorthand, value->place, value);
    }
}

/* Returns whether a draw of `key` may set the key `name` of the node (D2). */
static bool may_set(const struct drawn_key *drawn, const struct yaml_node *node, const char *name)
{
    const char *beside = drawn->key->safe_beside;
    return value_of(drawn->map, node, name) == NULL ||
           (beside != NULL && strcmp(beside, name) == 0);
}

/* Writes the drawn key, and the keys that come with its value, unless the node has one of them. */
static void write_key(struct key_writer *writer, struct drawn_key *drawn, struct yaml_node *node)
{
    const struct schema_key *key = drawn->key;
    if (!may_set(drawn, node, key->name) || !fits_other_keys(writer, drawn->map, key, node)) {
        return;
    }
    if (drawn->visits++ % 2 == 1 && drawn->alternates) {
        return;
    }
    const char *text = arena_print(&writer->sketch->arena, "{%s: %s}", key->name, drawn->value);
    struct yaml_node *first = sketch_parse(writer->sketch, text)->first_child;
    for (const struct yaml_node *each = first; each != NULL; each = each->next) {
        if (!may_set(drawn, node, each->key)) {
            return;
        }
    }
    drawn_keys_expand_short_form(writer->sketch, drawn->map, node);
    for (struct yaml_node *each = first, *next = NULL; each != NULL; each = next) {
        next = each->next;
        each->next = NULL;
        yaml_tree_put(node, each->key, (struct source_place){0}, each);
    }
    writer->has_written = true;
}

static void write_below(struct key_writer *writer, const struct schema_map *map,
                        struct yaml_node *node);

/* Writes into the maps that `key` holds in `node`. A missing map is created if its row allows that,
 * and kept if it gets a key. */
static void write_into_value(struct key_writer *writer, const struct schema_map *map,
                             const struct schema_key *key, struct yaml_node *node)
{
    struct yaml_node *value = yaml_tree_get(node, key->name);
    if (value != NULL && key->type == SCHEMA_MAP) {
        write_below(writer, key->map, value);
    } else if (value != NULL) {
        for (struct yaml_node *each = value->first_child; each != NULL; each = each->next) {
            write_below(writer, key->map, each);
        }
    } else if (safe_values_are(key, SCHEMA_ANY) && fits_other_keys(writer, map, key, node)) {
        value = new_map(writer->sketch);
        write_below(writer, key->map, value);
        if (value->child_count > 0) {
            drawn_keys_expand_short_form(writer->sketch, map, node);
            yaml_tree_put(node, key->name, (struct source_place){0}, value);
        }
    }
}

/* Writes the drawn keys of `map` into `node`, and those of other maps below it. */
static void write_below(struct key_writer *writer, const struct schema_map *map,
                        struct yaml_node *node)
{
    bool is_short_form =
        node->kind == YAML_NODE_SCALAR && !yaml_tree_is_null(node) && map->shorthand != NULL;
    if (map->undrawn != NULL || (node->kind != YAML_NODE_MAPPING && !is_short_form)) {
        return;
    }
    for (uint32_t i = 0; i < writer->keys.count; i++) {
        if (writer->keys.items[i].map == map) {
            write_key(writer, &writer->keys.items[i], node);
        }
    }
    for (uint32_t i = 0, count = schema_key_count(map); i < count; i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->map != NULL && (key->undrawn == NULL || key->safe != NULL)) {
            write_into_value(writer, map, key, node);
        }
    }
}

bool drawn_keys_write(struct sketch *sketch, struct drawn_keys keys)
{
    struct key_writer writer = {sketch, keys, false};
    for (uint32_t i = 0; i < keys.count; i++) {
        keys.items[i].visits = 0;
    }
    write_below(&writer, &schema_scenario, sketch->root);
    return writer.has_written;
}

/* ---- injected items ---- */

/* Draws keys for the maps among the values of `node`, which fills `map`, and writes them. The maps
 * of faults are followed further, and those of policies are not. */
static bool draw_below(struct sketch *sketch, struct chooser *chooser, const struct schema_map *map,
                       struct yaml_node *node)
{
    bool has_written = false;
    for (struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        const struct schema_key *key = schema_key_find(map, child->key);
        SIM_ASSERT(key != NULL);
        if (key->type != SCHEMA_MAP || key->group == 0 || key->undrawn != NULL) {
            continue;
        }
        has_written |= draw_below(sketch, chooser, key->map, child);
        chooser->keys.count = 0;
        choose_in_map(chooser, key->map);
        struct key_writer writer = {sketch, chooser->keys, false};
        write_below(&writer, key->map, child);
        has_written |= writer.has_written;
    }
    return has_written;
}

const char *drawn_keys_of_items(struct sketch *sketch, const struct scenario *world,
                                const char *text, uint32_t seed)
{
    struct drawn_key room[DRAWN_KEYS_MAX];
    struct chooser chooser = {&sketch->arena, world, seed, ITEM_ODDS, {room, 0}};
    const struct schema_map *map = schema_key_find(&schema_scenario, "timeline")->map;
    struct yaml_node *items = sketch_parse(sketch, arena_print(chooser.arena, "[%s]", text));
    bool has_written = false;
    for (struct yaml_node *item = items->first_child; item != NULL; item = item->next) {
        has_written |= draw_below(sketch, &chooser, map, item);
    }
    if (!has_written) {
        return NULL;
    }
    const char *list = yaml_flow_text(chooser.arena, items);
    return arena_copy(chooser.arena, list + 1, strlen(list) - 2);
}
