#include "language/loader.h"

#include <stdlib.h>
#include <string.h>

#include "base/follow_on_errors.h"
#include "base/native_only.h"
#include "language/expression/expression.h"
#include "language/language_plug.h"
#include "language/load/loader_private.h"
#include "language/load/state_items.h"
#include "language/part_names.h"
#include "language/rules/policy_rules.h"
#include "language/scale/scale.h"
#include "language/timeline/timeline_expand.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/name_range.h"
#include "sim/assert.h"

struct source_place loader_place(const struct yaml_node *source, const char *key)
{
    const struct yaml_node *value = source == NULL ? NULL : yaml_tree_get(source, key);
    if (value != NULL) {
        return value->place;
    }
    return source == NULL ? (struct source_place){0} : source->place;
}

/* Whether so many more values are within the limit. */
static bool has_room(struct loader *loader, uint64_t values, struct source_place place)
{
    if (loader->values + values > LOADER_VALUES_MAX && !diagnostics_gave_up(loader->diagnostics)) {
        diagnostics_error(loader->diagnostics, place,
                          "larger than a scenario may be (1000000 values, ranges expanded)");
        diagnostics_give_up(loader->diagnostics);
    }
    return !diagnostics_gave_up(loader->diagnostics);
}

static bool count_value(struct loader *loader, struct source_place place)
{
    loader->values++;
    return has_room(loader, 0, place);
}

/* For refusing what a range would make before it takes time and memory. */
static uint64_t values_below(const struct yaml_node *node)
{
    uint64_t count = node->child_count;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        count += values_below(child);
    }
    return count;
}

/* ---- lists and maps ------------------------------------------------------------------------------------------------ */

static void fill_map(struct loader *loader, const struct schema_map *map,
                     const struct yaml_node *node, void *out);

static bool expect_kind(struct loader *loader, const struct schema_key *key,
                        const struct yaml_node *node, enum yaml_kind kind)
{
    static const char *const found[] = {"a single value", "a list", "a map"};
    char expected[256];
    if (node->kind == kind) {
        return true;
    }
    if (kind == YAML_NODE_MAPPING &&
        yaml_report_missing_space(node->text, node->length, node->place, loader->diagnostics)) {
        return false;
    }
    LOADER_ERROR(loader, node->place, "%s: found %s; expected %s", key->name, found[node->kind],
                 schema_expected(key, expected, sizeof(expected)));
    return false;
}

static void fill_index_list(struct loader *loader, const struct schema_key *key,
                            const struct yaml_node *node, struct scenario_indices *out)
{
    if (!expect_kind(loader, key, node, YAML_NODE_SEQUENCE)) {
        /* A list whose one name is not known, so that nothing is concluded from it. */
        out->items = arena_alloc(&loader->scenario->arena, sizeof(out->items[0]));
        out->items[0] = SIM_NONE;
        out->count = 1;
        return;
    }
    if (node->child_count > LOADER_LIST_MAX) {
        LOADER_ERROR(loader, node->place, "%s: more names than a list may have (%u)", key->name,
                     LOADER_LIST_MAX);
        return;
    }
    out->items = arena_alloc(&loader->scenario->arena, node->child_count * sizeof(out->items[0]));
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        if (!count_value(loader, child->place)) {
            return;
        }
        if (child->kind != YAML_NODE_SCALAR) {
            LOADER_ERROR(loader, child->place, "%s: expected a name", key->name);
        }
        out->items[out->count] = SIM_NONE;
        struct loader_reference *reference =
            child->kind == YAML_NODE_SCALAR ? loader_add_reference(loader, key, child) : NULL;
        if (reference != NULL) {
            reference->index = &out->items[out->count];
            reference->list = out;
        }
        out->count++;
    }
}

/* One name or a list of them; patterns are expanded when all names are known. */
static void fill_part_list(struct loader *loader, const struct schema_key *key,
                           const struct yaml_node *node, struct scenario_parts *out)
{
    char expected[256];
    bool list = node->kind == YAML_NODE_SEQUENCE;
    if (node->kind == YAML_NODE_MAPPING || yaml_tree_is_null(node) ||
        (list && (node->child_count == 0 || node->child_count > LOADER_LIST_MAX))) {
        LOADER_ERROR(loader, node->place, "%s: %s; expected %s", key->name,
                     node->kind == YAML_NODE_MAPPING       ? "found a map"
                     : node->child_count > LOADER_LIST_MAX ? "more names than a list may have"
                                                           : "no name is given",
                     schema_expected(key, expected, sizeof(expected)));
        return;
    }
    for (const struct yaml_node *child = list ? node->first_child : node; child != NULL;
         child = list ? child->next : NULL) {
        if (!count_value(loader, child->place)) {
            return;
        }
        if (child->kind != YAML_NODE_SCALAR || yaml_tree_is_null(child)) {
            LOADER_ERROR(loader, child->place, "%s: expected a name", key->name);
            continue;
        }
        struct loader_reference *reference = loader_add_reference(loader, key, child);
        if (reference != NULL) {
            reference->parts = out;
        }
    }
}

/* How many structs the list is: elements, and what ranges make of them. 0 after an error. */
static uint32_t items_count(struct loader *loader, const struct schema_map *map,
                            const struct yaml_node *node)
{
    uint32_t total = 0, by_ranges = 0, count;
    uint64_t values = 0;
    if (node->child_count > LOADER_ITEMS_MAX) {
        LOADER_ERROR(loader, node->place, "more items than a list may have (%u)", LOADER_ITEMS_MAX);
        return 0;
    }
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        loader_first_turn(loader, map, child, &count);
        total += count;
        by_ranges += count - 1;
        values += count * values_below(child);
        if (by_ranges > LOADER_PARTS_MAX) {
            LOADER_ERROR(loader, child->place, "more items than ranges may make of a list (%u)",
                         LOADER_PARTS_MAX);
            return 0;
        }
    }
    return has_room(loader, values, node->place) ? total : 0;
}

static void fill_map_list(struct loader *loader, const struct schema_key *key,
                          const struct yaml_node *node, void *out)
{
    const struct schema_map *map = key->map;
    const struct loader_turn before = loader->turn;
    uint32_t total = 0, count = 0, turns;
    if (expect_kind(loader, key, node, YAML_NODE_SEQUENCE)) {
        total = items_count(loader, map, node);
    }
    if (total == 0) {
        return;
    }
    unsigned char *items = arena_alloc(&loader->scenario->arena, total * map->bytes);
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        loader->turn = loader_first_turn(loader, map, child, &turns);
        for (uint32_t i = 0; i < turns && count_value(loader, child->place); i++) {
            fill_map(loader, map, loader_deal_lists(loader, map, child, turns),
                     items + count++ * map->bytes);
            loader->turn.index++;
        }
        loader->turn = before;
    }
    SIM_ASSERT(count <= total);
    *(void **)(void *)((char *)out + key->offset) = items;
    *(uint32_t *)(void *)((char *)out + key->count_offset) = count;
}

/* One name of a map of parts, with the range that it came from. */
struct named_part {
    const char *name;
    const struct yaml_node *node;
    uint32_t range_index;
    bool in_range;
};

static int named_part_compare(const void *a, const void *b)
{
    const struct named_part *x = a, *y = b;
    int order = name_compare(x->name, y->name);
    if (order == 0 && x->node->key_place.source != y->node->key_place.source) {
        order = x->node->key_place.source > y->node->key_place.source ? -1 : 1;
    }
    if (order == 0 && x->node->key_place.line != y->node->key_place.line) {
        order = x->node->key_place.line < y->node->key_place.line ? -1 : 1;
    }
    if (order == 0 && x->node->key_place.column != y->node->key_place.column) {
        order = x->node->key_place.column < y->node->key_place.column ? -1 : 1;
    }
    return order;
}

static uint32_t parts_count(struct loader *loader, const struct yaml_node *node)
{
    uint32_t total = 0;
    uint64_t values = 0;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        struct name_range range;
        const char *error;
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        diagnostics_quote(child->key, quoted);
        if (child->key_refused) {
            continue; /* said already */
        }
        if (!name_range_parse(child->key, &range, &error)) {
            diagnostics_error(loader->diagnostics, child->key_place, "%s %s", quoted, error);
        } else if (name_is_reserved(child->key)) {
            diagnostics_error(loader->diagnostics, child->key_place,
                              "%s is a word of the language and cannot be a name", quoted);
        } else {
            total += range.count;
            values += range.count * values_below(child);
            if (total > LOADER_PARTS_MAX) {
                diagnostics_error(loader->diagnostics, child->key_place,
                                  "more names than a map of parts may have (%u)", LOADER_PARTS_MAX);
                return 0;
            }
        }
    }
    return has_room(loader, values, node->place) ? total : 0;
}

/* All names of the map in the order S1, ranges expanded. */
static struct named_part *parts_collect(struct loader *loader, const struct yaml_node *node,
                                        uint32_t total)
{
    struct arena *arena = &loader->scenario->arena;
    struct named_part *parts = arena_alloc(arena, total * sizeof(*parts));
    uint32_t count = 0;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        struct name_range range;
        const char *error;
        if (child->key_refused || !name_range_parse(child->key, &range, &error) ||
            name_is_reserved(child->key)) {
            continue;
        }
        for (uint32_t i = 0; i < range.count; i++) {
            char name[NAME_BYTES_MAX + 1];
            name_range_get(&range, i, name);
            SIM_ASSERT(count < total);
            parts[count++] = (struct named_part){arena_copy(arena, name, strlen(name)), child, i,
                                                 range.numbered};
        }
    }
    SIM_ASSERT(count == total);
    if (total > 0) {
        qsort(parts, total, sizeof(*parts), named_part_compare);
    }
    return parts;
}

const char *loader_base_hint(struct loader *loader, const struct yaml_node *node)
{
    const struct loader_siblings siblings = loader->siblings;
    const uint32_t source = node->key_place.source;
    struct nearest_word nearest;
    char hint[DIAGNOSTICS_QUOTE_BYTES];
    bool has_base = false, is_in_base = false;
    if (siblings.own == NULL || siblings.own->node->key != node->key ||
        diagnostics_count(loader->diagnostics) >= DIAGNOSTICS_KEPT) {
        return "";
    }
    loader->siblings.own = NULL;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        is_in_base |= diagnostics_is_base(loader->diagnostics, child->key_place.source, source);
    }
    nearest_word_init(&nearest, siblings.own->name);
    for (const struct named_part *each = siblings.all; each < siblings.all + siblings.count;
         each++) {
        if (diagnostics_is_base(loader->diagnostics, each->node->key_place.source, source)) {
            has_base = true;
            is_in_base |= strcmp(each->name, siblings.own->name) == 0;
            nearest_word_offer(&nearest, each->name);
        }
    }
    if (!has_base || is_in_base) {
        return "";
    }
    return arena_print(&loader->scenario->arena, "; the base has no '%s' under '%s'%s",
                       siblings.own->name, siblings.key, nearest_word_hint(&nearest, hint));
}

static void fill_parts(struct loader *loader, const struct schema_key *key,
                       const struct yaml_node *node, void *out)
{
    if (!expect_kind(loader, key, node, YAML_NODE_MAPPING)) {
        return;
    }
    const struct schema_map *map = key->map;
    struct arena *arena = &loader->scenario->arena;
    uint32_t total = parts_count(loader, node);
    if (total == 0) {
        return;
    }
    struct named_part *parts = parts_collect(loader, node, total);
    unsigned char *items = arena_alloc(arena, total * map->bytes);
    struct scenario_name *names = arena_alloc(arena, total * sizeof(*names));
    const struct loader_turn before = loader->turn;
    const struct loader_siblings outer = loader->siblings;
    SIM_ASSERT(key->within || !before.in_range);
    for (uint32_t i = 0; i < total; i++) {
        unsigned char *item = items + i * map->bytes;
        loader->turn =
            (struct loader_turn){.in_range = parts[i].in_range, .index = parts[i].range_index};
        loader->siblings = (struct loader_siblings){key->name, parts, &parts[i], total};
        fill_map(loader, map, parts[i].node, item);
        loader->siblings = outer;
        *(const char **)(void *)(item + map->name_offset) = parts[i].name;
        enum scenario_part_kind kind = SCENARIO_NO_PART;
        while ((key->parts & UINT32_C(1) << kind) == 0) {
            kind++;
        }
        names[i] = (struct scenario_name){parts[i].name, {kind, i}, parts[i].node->key_place};
    }
    loader->turn = before;
    *(void **)(void *)((char *)out + key->offset) = items;
    *(uint32_t *)(void *)((char *)out + key->count_offset) = total;
    if (!key->within) { /* else loader_names.c makes their names */
        part_names_add(loader->scenario, names, total, loader->diagnostics);
    }
}

static void fill_text_map(struct loader *loader, const struct schema_key *key,
                          const struct yaml_node *node, const struct yaml_node **out)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    if (!expect_kind(loader, key, node, YAML_NODE_MAPPING) || node->child_count == 0) {
        return;
    }
    for (const struct yaml_node *each = node->first_child; each != NULL; each = each->next) {
        if (!key->nests && (each->kind != YAML_NODE_SCALAR || yaml_tree_is_null(each))) {
            LOADER_ERROR(loader, each->key_place, "%s: expected a text for %s, which may be \"\"",
                         key->name, diagnostics_quote(each->key, quoted));
            return;
        }
    }
    *out = node;
}

/* What stands for "not given", also after a value that was refused. */
static void clear(const struct schema_key *key, void *out)
{
    void *member = (char *)out + key->offset;
    if (key->type == SCHEMA_QUANTITY || key->type == SCHEMA_MARK) {
        *(int64_t *)member = QUANTITY_ABSENT;
    } else if (key->type == SCHEMA_INDEX) {
        *(uint32_t *)member = SIM_NONE;
    }
}

static void take_servers(struct scenario *scenario)
{
    native_only(SERVERS_FEATURE);
    scenario->has_servers = true;
}

static void fill_value(struct loader *loader, const struct schema_key *key,
                       const struct yaml_node *node, void *out)
{
    void *member = (char *)out + key->offset;
    if (!count_value(loader, node->place)) {
        return;
    }
    if (key->map != NULL && key->map->is_of_servers) {
        take_servers(loader->scenario);
    }
    switch (key->type) {
    case SCHEMA_MAP:
        fill_map(loader, key->map, node, member);
        break;
    case SCHEMA_INDEX_LIST:
        fill_index_list(loader, key, node, member);
        break;
    case SCHEMA_PART_LIST:
        fill_part_list(loader, key, node, member);
        break;
    case SCHEMA_MAP_LIST:
        fill_map_list(loader, key, node, out);
        break;
    case SCHEMA_PARTS:
        fill_parts(loader, key, node, out);
        break;
    case SCHEMA_TEXT_MAP:
        fill_text_map(loader, key, node, member);
        break;
    case SCHEMA_STEP:
        LOADER_ERROR(loader, node->place, "'%s' cannot be changed with --set; put it in the file",
                     key->name);
        break;
    default:
        clear(key, out);
        if (yaml_tree_is_null(node)) {
            char expected[256];
            LOADER_ERROR(loader, node->place, "%s: nothing is given; expected %s", key->name,
                         schema_expected(key, expected, sizeof(expected)));
        } else if (expect_kind(loader, key, node, YAML_NODE_SCALAR)) {
            loader_fill_scalar(loader, key, node, member);
        }
        break;
    }
}

/* A key that the map does not have: its default, or what stands for "absent". */
static void fill_absent(struct loader *loader, const struct schema_key *key, void *out)
{
    void *member = (char *)out + key->offset;
    if (key->default_text != NULL) {
        loader_fill_default(loader, key, member);
    } else if (key->type == SCHEMA_MAP && key->group == 0) {
        fill_map(loader, key->map, NULL, member);
    } else {
        clear(key, out);
    }
}

/* `value` is what the map has under the key, or NULL. */
static void fill_key(struct loader *loader, const struct schema_map *map,
                     const struct schema_key *key, const struct yaml_node *node,
                     const struct yaml_node *value, void *out)
{
    bool several =
        key->map != NULL || key->type == SCHEMA_INDEX_LIST || key->type == SCHEMA_TEXT_MAP;
    if (value != NULL && several && key->group == 0 && yaml_tree_is_null(value)) {
        value = NULL; /* `vms:` with nothing below it has no VMs */
    }
    if (value == NULL) {
        fill_absent(loader, key, out);
        loader_report_missing(loader, map, key, node);
    } else if (value->refused && key->type == SCHEMA_MAP) {
        /* Its group says that it is there. */
        fill_map(loader, key->map, NULL, (char *)out + key->offset);
    } else if (value->refused) {
        fill_absent(loader, key, out);
    } else {
        fill_value(loader, key, loader_expand_ranges(loader, key, value), out);
    }
    if (key->type == SCHEMA_QUANTITY && loader->scenario->divisor > 1) {
        int64_t *member = (int64_t *)(void *)((char *)out + key->offset);
        *member = scale_value(map, key, *member, loader->scenario->divisor);
    }
}

static bool is_shorthand(const struct schema_map *map, const struct yaml_node *node)
{
    return map->shorthand != NULL &&
           (node->kind == YAML_NODE_SCALAR ||
            (node->kind == YAML_NODE_SEQUENCE &&
             schema_key_find(map, map->shorthand)->type == SCHEMA_PART_LIST));
}

/* Most keys of a schema are not written. A bit for their first two letters saves the search for them. */
static uint64_t key_bit(const char *key)
{
    return key[0] != '\0'
               ? UINT64_C(1) << (((unsigned char)key[0] * 7U + (unsigned char)key[1]) % 64)
               : 0;
}

static uint64_t key_bits_of(const struct yaml_node *node)
{
    uint64_t bits = 0;
    bool is_map = node != NULL && node->kind == YAML_NODE_MAPPING;
    for (const struct yaml_node *each = is_map ? node->first_child : NULL; each != NULL;
         each = each->next) {
        bits |= key_bit(each->key);
    }
    return bits;
}

/* Fills one struct. `node` NULL: defaults only. */
static void fill_map(struct loader *loader, const struct schema_map *map,
                     const struct yaml_node *node, void *out)
{
    node = node != NULL && node->refused ? NULL : node;
    node = map->in_words ? loader_read_words(loader, map, node) : node;
    bool empty = node == NULL || yaml_tree_is_null(node);
    bool shorthand = !empty && is_shorthand(map, node);
    if (!empty && node->kind != YAML_NODE_MAPPING && !shorthand) {
        loader_report_no_map(loader, map, node);
        node = NULL;
        empty = true;
    }
    *(const struct yaml_node **)out = empty ? NULL : node;
    if (!empty && !shorthand && !diagnostics_gave_up(loader->diagnostics)) {
        node = loader_check_keys(loader, map, node);
        *(const struct yaml_node **)out = node;
    }
    uint32_t groups_given = 0;
    const uint64_t written = key_bits_of(node);
    for (uint32_t i = 0, count = schema_key_count(map); i < count; i++) {
        const struct schema_key *key = schema_key_at(map, i);
        const struct yaml_node *value =
            (written & key_bit(key->name)) != 0 ? yaml_tree_get(node, key->name) : NULL;
        if (shorthand && strcmp(key->name, map->shorthand) == 0) {
            value = node;
        }
        if (key->has_twin && value != NULL &&
            (value->kind == YAML_NODE_MAPPING) != (key->type == SCHEMA_PARTS)) {
            value = NULL;
        }
        uint32_t group = UINT32_C(1) << key->group;
        bool exclusive = key->group != 0 && map->groups[key->group - 1].exclusive;
        bool second = value != NULL && exclusive && (groups_given & group) != 0;
        groups_given |= value != NULL ? group : 0;
        /* Alternatives may share their memory; that there are two of them, check_group says. */
        if (map == &schema_scenario) {
            loader->is_in_hardware = key->type == SCHEMA_PARTS && key->parts != UINT32_C(1)
                                                                                    << SCENARIO_VM;
        }
        if (map == &schema_scenario && key->offset == offsetof(struct scenario, written)) {
            value = state_items_prepend(loader->scenario, value);
        }
        if (!key->next && !second) {
            fill_key(loader, map, key, node, value, out);
        }
    }
    for (uint32_t i = 1; i <= map->group_count; i++) {
        loader_check_group(loader, map, i, node, out);
    }
}

/* ---- the whole ----------------------------------------------------------------------------------------------------- */

bool loader_load(struct scenario *scenario, const struct yaml_node *root,
                 struct diagnostics *diagnostics)
{
    struct loader loader = {.scenario = scenario, .diagnostics = diagnostics};
    loader.last_reference = &loader.references;
    loader.last_condition = &loader.conditions;
    uint64_t errors_before = diagnostics_reports(diagnostics);
    diagnostics_set_basis(diagnostics, BASIS_TEXT);
    fill_map(&loader, &schema_scenario, root, scenario);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        if (guest->machine == SCENARIO_PC || guest->image_name != NULL) {
            take_servers(scenario);
        }
    }
    if (!diagnostics_gave_up(diagnostics)) {
        loader_set_clock(&loader);
        timeline_expand(scenario, diagnostics);
    }
    if (diagnostics_gave_up(diagnostics)) {
        return false;
    }
    bool understood = diagnostics_reports(diagnostics) == errors_before;
    loader_look_up_names(&loader);
    loader_apply_versions(&loader);
    timeline_expand_actions(scenario);
    if (scenario->sweep.source != NULL) {
        scenario->timeline[scenario->sweep.item].action.fault = scenario->sweep.fault;
    }
    policy_rules_add_moves(scenario, diagnostics);
    for (struct loader_condition *condition = loader.conditions; condition != NULL;
         condition = condition->next) {
        if (condition->value) {
            expression_check_value(condition->expression, scenario, diagnostics);
        } else {
            expression_check(condition->expression, scenario, diagnostics);
        }
    }
    return understood;
}
