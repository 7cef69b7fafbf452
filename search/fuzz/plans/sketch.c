/* search/fuzz/plans/sketch.c - reads, edits and prints the tree of a scenario. */
#include "search/fuzz/plans/sketch.h"

#include "base/terminal.h"
#include "language/load/portable.h"
#include "language/load/scenario_divided.h"
#include "language/load/scenario_tree.h"
#include "language/scenario_load.h"
#include "language/time_of_day.h"
#include "language/timeline/added_items.h"
#include "language/yaml/yaml_flow.h"
#include "language/yaml/yaml_print.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define WHY_BYTES 1024U

struct yaml_node *sketch_parse(struct sketch *sketch, const char *text)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct yaml_node *node =
        yaml_tree_read(&sketch->arena, diagnostics, "plan", text, strlen(text), NULL);
    diagnostics_free(diagnostics);
    SIM_ASSERT(node != NULL);
    return node;
}

/* Returns whether the text contains "sweep." other than at the end of a longer name. */
static bool refers_to_sweep(const char *text)
{
    for (const char *at = strstr(text, "sweep."); at != NULL; at = strstr(at + 1, "sweep.")) {
        if (at == text || (!isalnum((unsigned char)at[-1]) && strchr("-_/", at[-1]) == NULL)) {
            return true;
        }
    }
    return false;
}

/* Removes from the list under `key` the entries that refer to the fault of `sweep`. */
static void remove_users_of_sweep(struct sketch *sketch, const char *key)
{
    for (const struct yaml_node *each = sketch_first(sketch->root, key); each != NULL;
         each = each->next) {
        if (refers_to_sweep(yaml_flow_text(&sketch->arena, each))) {
            sketch_remove(sketch, each);
        }
    }
}

void sketch_from_scenario(struct sketch *sketch, const struct scenario *scenario)
{
    *sketch = (struct sketch){0};
    arena_init(&sketch->arena);
    sketch->root = portable_tree(&sketch->arena, scenario, NULL);
    time_of_day_pin(&sketch->arena, sketch->root, scenario); /* Plans add and remove drains. */
    bool had_sweep = yaml_tree_remove(sketch->root, "sweep") != NULL;
    yaml_tree_remove(sketch->root, "report");
    yaml_tree_remove(sketch->root, "best");
    yaml_tree_remove(sketch->root, "finding");
    yaml_tree_remove(sketch->root, "strict"); /* It applies to the search, and not to each plan. */
    /* A plan goes on after a known failure, which must not hide a new one. */
    yaml_tree_remove(yaml_tree_get(sketch->root, "end"), "after-failure");
    sketch->root = sketch_parse(sketch, portable_text(&sketch->arena, sketch->root));
    if (had_sweep) {
        remove_users_of_sweep(sketch, "timeline");
        remove_users_of_sweep(sketch, "expect");
    }
}

void sketch_from_text(struct sketch *sketch, const char *text, uint32_t injected)
{
    *sketch = (struct sketch){.injected = injected};
    arena_init(&sketch->arena);
    sketch->root = sketch_parse(sketch, text);
}

void sketch_close(struct sketch *sketch)
{
    arena_close(&sketch->arena);
}

struct yaml_node *sketch_first(const struct yaml_node *map, const char *key)
{
    const struct yaml_node *value = yaml_tree_get(map, key);
    return value != NULL ? value->first_child : NULL;
}

int64_t sketch_quantity(const struct yaml_node *node, enum quantity_kind kind, int64_t otherwise)
{
    char error[QUANTITY_ERROR_BYTES];
    int64_t value = 0;
    const bool is_plain = node != NULL && node->kind == YAML_NODE_SCALAR &&
                          quantity_parse(kind, node->text, &value, error);
    return is_plain ? value : otherwise;
}

void sketch_put(struct sketch *sketch, struct yaml_node *map, const char *key, const char *yaml)
{
    yaml_tree_put(map, key, (struct source_place){0}, sketch_parse(sketch, yaml));
}

void sketch_set(struct sketch *sketch, const char *key, const char *yaml)
{
    sketch_put(sketch, sketch->root, key, yaml);
}

void sketch_accept_harms_and_gaps(struct sketch *sketch, enum caveat_kind spared)
{
    if (sketch_first(sketch->root, "accept") == NULL) {
        sketch_set(sketch, "accept", "[]");
    }
    for (enum caveat_kind kind = 0; kind < CAVEAT_KINDS; kind++) {
        if (caveat_rows[kind].class != CAVEAT_REMARK && kind != spared) {
            yaml_tree_append(yaml_tree_get(sketch->root, "accept"),
                             sketch_parse(sketch, caveat_rows[kind].word));
        }
    }
}

struct yaml_node *sketch_inject(struct sketch *sketch, const char *yaml)
{
    const struct yaml_node *timeline = yaml_tree_get(sketch->root, "timeline");
    if (timeline == NULL || timeline->kind != YAML_NODE_SEQUENCE) {
        sketch_set(sketch, "timeline", "[]");
    }
    struct yaml_node *first =
        sketch_parse(sketch, arena_print(&sketch->arena, "[%s]", yaml))->first_child;
    for (struct yaml_node *item = first, *next = NULL; item != NULL; item = next) {
        next = item->next;
        item->next = NULL;
        yaml_tree_append(yaml_tree_get(sketch->root, "timeline"), item);
        sketch->injected += !sketch_is_undo(item);
    }
    added_items_mark(&sketch->arena, sketch->root);
    return first;
}

bool sketch_is_undo(const struct yaml_node *item)
{
    const struct yaml_node *name = item != NULL ? yaml_tree_get(item, "as") : NULL;
    return name != NULL && strstr(name->text, SKETCH_UNDO) != NULL;
}

void sketch_copy_plan(struct sketch *sketch, const struct sketch *from)
{
    static const char *const keys[] = {"seed", "end"};
    for (size_t i = 0; i < ARRAY_LENGTH(keys); i++) {
        const struct yaml_node *value = yaml_tree_get(from->root, keys[i]);
        if (value != NULL) {
            sketch_set(sketch, keys[i], yaml_flow_text(&sketch->arena, value));
        }
    }
    for (const struct yaml_node *item = sketch_injected(from); item != NULL; item = item->next) {
        sketch_inject(sketch, yaml_flow_text(&sketch->arena, item));
    }
}

void sketch_open_outcomes(struct sketch *sketch)
{
    for (const struct yaml_node *item = sketch_first(sketch->root, "timeline"); item != NULL;
         item = item->next) {
        struct yaml_node *outcome = yaml_tree_get(item, "outcome");
        if (outcome != NULL) {
            outcome->text = "any";
            outcome->length = (uint32_t)strlen(outcome->text);
        }
    }
}

struct yaml_node *sketch_injected(const struct sketch *sketch)
{
    if (sketch->injected == 0) {
        return NULL;
    }
    const struct yaml_node *timeline = yaml_tree_get(sketch->root, "timeline");
    uint32_t remaining = 0;
    for (const struct yaml_node *item = timeline->first_child; item != NULL; item = item->next) {
        remaining += !sketch_is_undo(item);
    }
    SIM_ASSERT(remaining >= sketch->injected);
    struct yaml_node *item = timeline->first_child;
    for (; item != NULL && (remaining > sketch->injected || sketch_is_undo(item));
         item = item->next) {
        remaining -= !sketch_is_undo(item);
    }
    return item;
}

/* Unlinks `node` from the tree below `parent`. */
static void remove_below(struct yaml_node *parent, const struct yaml_node *node)
{
    parent->last_child = NULL;
    for (struct yaml_node **link = &parent->first_child; *link != NULL;) {
        if (*link == node) {
            *link = node->next;
            parent->child_count--;
        } else {
            remove_below(*link, node);
            parent->last_child = *link;
            link = &(*link)->next;
        }
    }
}

void sketch_remove(struct sketch *sketch, const struct yaml_node *node)
{
    for (const struct yaml_node *item = sketch_injected(sketch); item != NULL; item = item->next) {
        if (item != node || sketch_is_undo(item)) {
            continue;
        }
        sketch->injected--;
        while (sketch_is_undo(item->next)) {
            remove_below(sketch->root, item->next);
        }
    }
    remove_below(sketch->root, node);
    added_items_unmark(sketch->root);
}

void sketch_remove_last(struct sketch *sketch, uint32_t count)
{
    const uint32_t kept = sketch->injected - count;
    for (sketch->injected = count; sketch->injected > 0;) {
        sketch_remove(sketch, sketch_injected(sketch));
    }
    sketch->injected = kept;
}

void sketch_remove_injected(struct sketch *sketch)
{
    sketch_remove_last(sketch, sketch->injected);
    if (sketch_schedule(sketch) != NULL) {
        sketch_remove(sketch, sketch_schedule(sketch));
    }
}

struct yaml_node *sketch_schedule(const struct sketch *sketch)
{
    for (struct yaml_node *item = sketch_first(sketch->root, "timeline"); item != NULL;
         item = item->next) {
        const struct yaml_node *name = yaml_tree_get(item, "as");
        if (name != NULL && strcmp(name->text, SKETCH_SCHEDULE) == 0) {
            return item;
        }
    }
    return NULL;
}

struct yaml_node *sketch_scheduled_commands(const struct sketch *sketch)
{
    return yaml_tree_get(yaml_tree_get(sketch_schedule(sketch), "burst"), "commands");
}

void sketch_set_schedule(struct sketch *sketch, const char *yaml)
{
    if (sketch_schedule(sketch) != NULL) {
        sketch_remove(sketch, sketch_schedule(sketch));
    }
    struct yaml_node *timeline = yaml_tree_get(sketch->root, "timeline");
    struct yaml_node *item = sketch_parse(sketch, yaml), **link = &timeline->first_child;
    item->next = sketch_injected(sketch);
    while (*link != item->next) {
        link = &(*link)->next;
    }
    *link = item;
    if (item->next == NULL) {
        timeline->last_child = item;
    }
    timeline->child_count++;
    added_items_mark(&sketch->arena, sketch->root);
}

const char *sketch_text(struct sketch *sketch)
{
    /* These keys are printed last and in this order, whenever they were added. */
    static const char *const last_keys[] = {"accept", "timeline", "end", "expect"};
    for (size_t i = 0; i < ARRAY_LENGTH(last_keys); i++) {
        struct yaml_node *node = yaml_tree_remove(sketch->root, last_keys[i]);
        if (node != NULL) {
            yaml_tree_put(sketch->root, last_keys[i], node->key_place, node);
        }
    }
    return yaml_print(&sketch->arena, sketch->root);
}

const char *sketch_time(struct sketch *sketch, sim_time time)
{
    return quantity_print(QUANTITY_TIME, time, arena_alloc(&sketch->arena, QUANTITY_TEXT_BYTES));
}

struct scenario *sketch_keep_if_scalable(struct scenario *scenario, FILE *errors)
{
    char why[WHY_BYTES];
    if (scenario == NULL || scenario_fits_its_scale(scenario, why, sizeof why)) {
        return scenario;
    }
    if (errors != NULL) {
        terminal_print(errors, "orrery: %s\n", why);
    }
    scenario_free(scenario);
    return NULL;
}

struct scenario *sketch_load(struct sketch *sketch, FILE *errors)
{
    const char *text = sketch_text(sketch);
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    struct scenario *scenario = scenario_load_text("plan", text, strlen(text), NULL, diagnostics);
    if (errors != NULL) {
        diagnostics_print(diagnostics, errors);
    }
    diagnostics_free(diagnostics);
    return scenario;
}

struct scenario *sketch_load_tree(const struct sketch *sketch)
{
    const struct scenario_tree tree = {
        .file = "plan", .directory = ".", .good = true, .root = sketch->root, .vary.cell_count = 1};
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    (void)diagnostics_add_source(diagnostics, SOURCE_FILE, tree.file, "", 0);
    struct scenario *scenario = scenario_tree_load(&tree, 0, 0, diagnostics);
    diagnostics_free(diagnostics);
    return sketch_keep_if_scalable(scenario, NULL);
}

static struct yaml_node *copy_tree(struct arena *arena, const struct yaml_node *node)
{
    struct yaml_node *copy = arena_alloc(arena, sizeof *copy);
    *copy = *node;
    copy->first_child = copy->last_child = copy->next = NULL;
    copy->child_count = 0;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        yaml_tree_append(copy, copy_tree(arena, child));
    }
    return copy;
}

struct yaml_node *sketch_save(struct sketch *sketch)
{
    return copy_tree(&sketch->arena, sketch->root);
}
