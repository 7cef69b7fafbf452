/* search/fuzz/plans/edits.c - lists and applies the simplifications of a scenario's tree. */
#include "search/fuzz/plans/edits.h"

#include "language/timeline/test_template.h"
#include "language/yaml/name_range.h"
#include "language/yaml/yaml_flow.h"
#include "search/fuzz/plans/inputs.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 64U
/* The most values that are tried for one time. Each may cost a run. They are added in pairs, so
 * this must be even. */
#define TIME_CANDIDATES_MAX 8U
/* EDITS_SHORTER stops once it has shortened a duration by this factor. */
#define SHORTENING_FACTOR 100

static void add_edit(struct edits *edits, struct edit edit)
{
    if (edits->count == edits->capacity) {
        edits->capacity = 2 * edits->capacity + CAPACITY_MIN;
        edits->items = checked_realloc(edits->items, edits->capacity * sizeof *edits->items);
    }
    edits->items[edits->count++] = edit;
}

static void add_removal(struct edits *edits, struct yaml_node *node)
{
    if (node != NULL) {
        add_edit(edits, (struct edit){.kind = EDIT_REMOVE, .node = node});
    }
}

static bool is_value_of_key(const struct yaml_node *node, const char *key)
{
    return node->key != NULL && strcmp(node->key, key) == 0;
}

/* ---- times ---- */

/* Parses the node as a time. Returns 0 if the node is NULL or holds no time. */
static sim_time parse_time(const struct yaml_node *node)
{
    return sketch_quantity(node, QUANTITY_TIME, 0);
}

/* Returns the value of `key` in a timeline item or in its action, or NULL. */
static struct yaml_node *item_value(const struct yaml_node *item, const char *key)
{
    struct yaml_node *value = yaml_tree_get(item, key);
    for (const struct yaml_node *child = item->first_child; child != NULL && value == NULL;
         child = child->next) {
        value = yaml_tree_get(child, key);
    }
    return value;
}

/* Returns the largest power of ten that does not exceed `time`, and at least 1. */
static sim_time magnitude(sim_time time)
{
    sim_time unit = 1;
    while (unit <= time / 10) {
        unit *= 10;
    }
    return unit;
}

/* Returns the largest value of the series 1, 2, 5, 10, 20, ... that is below `time`. */
static sim_time step_down(sim_time time)
{
    sim_time unit = magnitude(time - 1);
    if (time > 5 * unit) {
        return 5 * unit;
    }
    return time > 2 * unit ? 2 * unit : unit;
}

/* Adds edits that simplify the time in `node`. Each candidate has fewer significant digits, or
 * one digit and a smaller value, so shrinking terminates. One second is the easiest value to
 * read, so shorter times are only rounded. */
static void add_time_edits(struct edits *edits, struct yaml_node *node)
{
    sim_time time = parse_time(node);
    sim_time candidates[TIME_CANDIDATES_MAX];
    uint32_t count = 0;
    if (time > SIM_S) {
        candidates[count++] = SIM_S;
        candidates[count++] = step_down(time);
    }
    for (sim_time unit = magnitude(time);
         unit > 1 && time % unit != 0 && count < TIME_CANDIDATES_MAX; unit /= 10) {
        candidates[count++] = time - time % unit;
        candidates[count++] = time - time % unit + unit;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (i == 0 || candidates[i] != candidates[i - 1]) {
            add_edit(edits, (struct edit){.kind = EDIT_SET_TIED,
                                          .node = node,
                                          .text = sketch_time(edits->sketch, candidates[i])});
        }
    }
}

/* Adds edits that move all injected items earlier by the same amount, because a failure may
 * depend on the intervals between its faults. */
static void add_shifts(struct edits *edits, struct yaml_node *first)
{
    sim_time earliest = SIM_NEVER;
    for (const struct yaml_node *item = first; item != NULL; item = item->next) {
        const struct yaml_node *at = yaml_tree_get(item, "at");
        if (at != NULL && parse_time(at) < earliest) {
            earliest = parse_time(at);
        }
    }
    if (earliest != SIM_NEVER && earliest > SIM_S && edits->sketch->injected > 1) {
        add_edit(edits,
                 (struct edit){.kind = EDIT_SHIFT, .node = first, .shift_ns = earliest - SIM_S});
        add_edit(edits, (struct edit){.kind = EDIT_SHIFT,
                                      .node = first,
                                      .shift_ns = earliest - step_down(earliest)});
    }
}

/* Adds edits that cut the power without a write-back, or fail a single call. */
static void add_milder_faults(struct edits *edits, struct yaml_node *item)
{
    struct yaml_node *fault = yaml_tree_get(item, "fault");
    const struct yaml_node *times = yaml_tree_get(fault, "times");
    if (yaml_tree_get(fault, "write-back") != NULL && sketch_is_undo(item->next) &&
        yaml_tree_get(item->next, "fault") != NULL) {
        add_edit(edits, (struct edit){.kind = EDIT_SKIP, .node = item});
    }
    if (yaml_tree_get(fault, "error") != NULL && yaml_tree_get(fault, "disk-full") == NULL &&
        (times == NULL || strcmp(times->text, "1") != 0)) {
        add_edit(edits, (struct edit){.kind = EDIT_ONCE, .node = fault});
    }
}

/* Adds the group's edits for one injected item. */
static void add_item_edits(struct edits *edits, struct yaml_node *item, enum edit_group group)
{
    struct yaml_node *duration = item_value(item, "for");
    if (group == EDITS_FAULTS && !sketch_is_undo(item)) {
        add_removal(edits, item);
    } else if (group == EDITS_TIMES && !inputs_is_item(item)) {
        add_removal(edits, yaml_tree_get(item, "delay"));
        add_removal(edits, yaml_tree_get(item, "nth"));
        add_removal(edits, item_value(item, "direction"));
        add_removal(edits, item_value(item, "one-way"));
        /* Later checkups may then become removable. */
        add_removal(edits, item_value(item, "new-order"));
        /* The start of a preemption seeds all its draws. */
        if (item_value(item, "preempt") == NULL) {
            add_time_edits(edits, yaml_tree_get(item, "at"));
        }
        add_time_edits(edits, yaml_tree_get(item, "delay"));
        add_time_edits(edits, duration);
    } else if (group == EDITS_MILDER) {
        add_milder_faults(edits, item);
    } else if (group == EDITS_SHORTER) {
        sim_time time = parse_time(duration);
        sim_time limit = max_i64(SIM_MS, time / SHORTENING_FACTOR);
        while (time > limit) {
            time = step_down(time);
            add_edit(edits, (struct edit){.kind = EDIT_SET,
                                          .node = duration,
                                          .text = sketch_time(edits->sketch, time)});
        }
    }
}

/* Adds edits that remove each half of the commands, then each quarter, and at last each single one.
 * An `eventually` or `finally` command is only removed alone. */
static void add_command_removals(struct edits *edits, const struct yaml_node *commands)
{
    bool has_last = commands->last_child != NULL &&
                    test_is_last(test_kind_of(yaml_tree_get(commands->last_child, "run")->text));
    uint32_t count = commands->child_count - has_last, length = count;
    while (length > 0) {
        length = (length + 1) / 2;
        struct yaml_node *node = commands->first_child;
        for (uint32_t i = 0; i < count; i++, node = node->next) {
            if (i % length == 0) {
                uint32_t further = (uint32_t)min_u64(length, count - i) - 1;
                add_edit(edits,
                         (struct edit){.kind = EDIT_REMOVE, .node = node, .further = further});
            }
        }
        if (length <= 1) {
            length = 0;
        }
    }
    add_removal(edits, has_last ? commands->last_child : NULL);
}

/* ---- the world ---- */

/* Adds an edit that narrows the node's range of names to those from `first` to `last`. */
static void add_subrange(struct edits *edits, struct yaml_node *node,
                         const struct name_range *range, uint32_t first, uint32_t last)
{
    char from[NAME_BYTES_MAX + 1];
    char to[NAME_BYTES_MAX + 1];
    name_range_get(range, first, from);
    name_range_get(range, last, to);
    struct arena *arena = &edits->sketch->arena;
    const char *text =
        first == last ? arena_print(arena, "%s", from) : arena_print(arena, "%s..%s", from, to);
    add_edit(edits, (struct edit){.kind = EDIT_RENAME, .node = node, .text = text});
}

/* Adds edits that shorten the node's key, if it is a range of names, to no fewer than
 * `count_min` names. */
static void add_subranges(struct edits *edits, struct yaml_node *node, uint32_t count_min)
{
    struct name_range range;
    const char *error = NULL;
    if (node->key == NULL || !name_range_parse(node->key, &range, &error) ||
        range.count <= count_min) {
        return;
    }
    uint32_t last = range.count - 1;
    if (range.count > 3 && range.count / 2 >= count_min) {
        add_subrange(edits, node, &range, 0, last / 2);
        add_subrange(edits, node, &range, (last / 2) + 1, last);
    }
    add_subrange(edits, node, &range, 0, last - 1);
    add_subrange(edits, node, &range, 1, last);
}

/* Adds a removal for each map, list and list element below `parent`. A single setting is not
 * removed, because its default is no simpler and may be far more expensive to simulate. */
static void add_nested_removals(struct edits *edits, const struct yaml_node *parent)
{
    for (struct yaml_node *node = parent->first_child; node != NULL; node = node->next) {
        if (node->kind != YAML_NODE_SCALAR || parent->kind == YAML_NODE_SEQUENCE) {
            add_removal(edits, node);
            add_nested_removals(edits, node);
        }
    }
}

/* Adds edits that remove a top-level section or its entries, except injected items. With
 * `is_thorough`, nested values are removed too. */
static void add_section_edits(struct edits *edits, struct yaml_node *section, bool is_thorough)
{
    const struct yaml_node *injected = sketch_injected(edits->sketch);
    if (!is_value_of_key(section, "timeline") || injected == NULL) {
        add_removal(edits, section);
    }
    bool is_original = true;
    for (struct yaml_node *node = section->first_child; node != NULL; node = node->next) {
        is_original &= node != injected;
        if (is_original) {
            add_removal(edits, node);
            add_subranges(edits, node, 1);
        }
        if (is_thorough) {
            add_nested_removals(edits, node);
        }
    }
}

/* Adds edits that shorten ranges of nodes, leaving enough nodes for a majority even if each
 * fault takes down a different node. */
static void add_spare_node_removals(struct edits *edits, const struct yaml_node *nodes)
{
    for (struct yaml_node *node = nodes->first_child; node != NULL; node = node->next) {
        add_subranges(edits, node, (2 * edits->sketch->injected) + 1);
    }
}

/* Adds the edits that shrink the world. Sections that refer to parts come before the sections
 * that define them, so that one pass can remove both. Without `is_thorough`, clusters keep their
 * redundancy. */
static void add_world_edits(struct edits *edits, bool is_thorough)
{
    static const struct {
        const char *key;
        bool is_redundancy; /* The section provides the redundancy of a cluster. */
    } sections[] = {
        {"expect", false},      {"timeline", false}, {"vms", false},     {"clients", false},
        {"clusters", true},     {"sites", true},     {"lines", true},    {"sans", true},
        {"file-servers", true}, {"nodes", true},     {"networks", true}, {"seed", false},
        {"thresholds", false},
    };
    bool has_clusters = yaml_tree_get(edits->sketch->root, "clusters") != NULL;
    for (size_t i = 0; i < ARRAY_LENGTH(sections); i++) {
        struct yaml_node *section = yaml_tree_get(edits->sketch->root, sections[i].key);
        if (section == NULL) {
            continue;
        }
        if (is_thorough || !has_clusters || !sections[i].is_redundancy) {
            add_section_edits(edits, section, is_thorough);
        } else if (is_value_of_key(section, "nodes")) {
            add_spare_node_removals(edits, section);
        }
    }
}

struct edits edits_list(struct sketch *sketch, enum edit_group group)
{
    struct edits edits = {.sketch = sketch};
    if (group == EDITS_END) {
        add_time_edits(&edits, yaml_tree_get(yaml_tree_get(sketch->root, "end"), "at"));
    } else if (group == EDITS_PARTS || group == EDITS_WORLD) {
        add_world_edits(&edits, group == EDITS_WORLD);
        for (uint32_t i = 0; i < edits.count; i++) {
            edits.items[i].changes_world = true;
        }
    } else if (group == EDITS_TIMES) {
        add_shifts(&edits, sketch_injected(sketch));
    } else if (group == EDITS_COMMANDS && sketch_schedule(sketch) != NULL) {
        add_command_removals(&edits, sketch_scheduled_commands(sketch));
    }
    for (struct yaml_node *item = sketch_injected(sketch); item != NULL; item = item->next) {
        const struct yaml_node *commands = yaml_tree_get(yaml_tree_get(item, "burst"), "commands");
        if (group == EDITS_COMMANDS && commands != NULL) {
            add_command_removals(&edits, commands);
        }
        add_item_edits(&edits, item, group);
    }
    return edits;
}

/* Returns whether the edit would set a start time that is earlier than `time`. */
static bool starts_item_before(const struct sketch *sketch, const struct edit *edit, sim_time time)
{
    if (edit->kind == EDIT_SHIFT) {
        return time > 0 && edits_first_start(sketch) - edit->shift_ns < time;
    }
    const struct yaml_node value = {.kind = YAML_NODE_SCALAR, .text = edit->text};
    return edit->text != NULL && is_value_of_key(edit->node, "at") && parse_time(&value) < time;
}

void edits_keep_from(struct edits *edits, sim_time time)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < edits->count; i++) {
        const struct edit *edit = &edits->items[i];
        if (!starts_item_before(edits->sketch, edit, time)) {
            edits->items[kept++] = *edit;
        }
    }
    edits->count = kept;
}

sim_time edits_item_start(const struct yaml_node *item)
{
    const struct yaml_node *from = yaml_tree_get(yaml_tree_get(item, "call"), "from");
    if (from == NULL) {
        from = yaml_tree_get(yaml_tree_get(item, "segment"), "since");
    }
    if (from == NULL) {
        from = yaml_tree_get(item, "at");
    }
    return parse_time(from);
}

sim_time edits_first_start(const struct sketch *sketch)
{
    sim_time first = SIM_NEVER;
    for (const struct yaml_node *item = sketch_injected(sketch); item != NULL; item = item->next) {
        if (!sketch_is_undo(item)) {
            first = min_i64(first, edits_item_start(item));
        }
    }
    return first != SIM_NEVER ? first : 0;
}

/* ---- applying ---- */

/* Replaces each key and scalar that equals `from`, in `node` and below it. */
static void rename_below(struct yaml_node *node, const char *from, const char *to)
{
    if (is_value_of_key(node, from)) {
        node->key = to;
    }
    if (node->kind == YAML_NODE_SCALAR && strcmp(node->text, from) == 0) {
        node->text = to;
    }
    for (struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        rename_below(child, from, to);
    }
}

/* Applies EDIT_SET_TIED: sets the node, and the equal values under the same key in all injected
 * items. */
static void set_tied(struct sketch *sketch, const struct edit *edit)
{
    const char *old = edit->node->text;
    for (const struct yaml_node *item = sketch_injected(sketch); item != NULL; item = item->next) {
        struct yaml_node *value = item_value(item, edit->node->key);
        if (value != NULL && strcmp(value->text, old) == 0) {
            value->text = edit->text;
        }
    }
    edit->node->text = edit->text;
}

static void skip_first_step(struct sketch *sketch, struct yaml_node *item)
{
    const char *next = yaml_flow_text(&sketch->arena, yaml_tree_get(item->next, "fault"));
    sketch_put(sketch, item, "fault", next);
    sketch_remove(sketch, item->next);
}

void edit_apply(struct sketch *sketch, const struct edit *edit)
{
    if (edit->changes_world) {
        sketch_open_outcomes(sketch);
    }

    switch (edit->kind) {
    case EDIT_REMOVE:
        for (uint32_t i = 0; i < edit->further; i++) {
            sketch_remove(sketch, edit->node->next);
        }
        sketch_remove(sketch, edit->node);
        break;
    case EDIT_SET:
        edit->node->text = edit->text;
        break;
    case EDIT_SET_TIED:
        set_tied(sketch, edit);
        break;
    case EDIT_RENAME:
        rename_below(sketch->root, edit->node->key, edit->text);
        break;
    case EDIT_ONCE:
        sketch_put(sketch, edit->node, "times", "1");
        break;
    case EDIT_SKIP:
        skip_first_step(sketch, edit->node);
        break;
    case EDIT_SHIFT:
        for (const struct yaml_node *item = edit->node; item != NULL; item = item->next) {
            struct yaml_node *at = yaml_tree_get(item, "at");
            if (at != NULL) {
                at->text = sketch_time(sketch, parse_time(at) - edit->shift_ns);
            }
        }
        break;
    }
}
