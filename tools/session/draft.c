#include "tools/session/draft.h"

#include "base/clock_time.h"
#include "base/text_file.h"
#include "base/whole_file.h"
#include "language/load/portable.h"
#include "language/load/resolved.h"
#include "language/load/scenario_tree.h"
#include "language/load/setting_changes.h"
#include "language/load/short_forms.h"
#include "language/load/yaml_set.h"
#include "language/scenario_load.h"
#include "language/time_of_day.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/crc32c.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define SAVED_MARK "# Saved by Orrery, with the orders that were given to it."
/* The first line of a saved file. Its checksum covers all other lines. */
#define SAVED_LINE       SAVED_MARK " Checksum: %08x\n"
#define SAVED_LINE_BYTES (sizeof SAVED_LINE + 8)

struct draft {
    struct scenario_tree tree;
    struct diagnostics *sources; /* the text that the tree's places point into */
    json_t *orders;
    /* For each amendment, an array of edits. An edit is an assignment for yaml_set, or the keys that
     * lead to an entry which is removed. */
    json_t *amendments;
    int64_t scale; /* Replaces the scale of the file, unless it is 0. */
    /* Indexes for excerpts: all orders by name, the kept orders by name, and each VM's first
     * migration by the VM's name. */
    json_t *named, *kept, *first_moves;
    uint32_t indexed_count; /* The number of orders that have been indexed. */
    /* The number of items of each kind among the first `counted` items of the present scenario. */
    uint32_t kind_counts[SCENARIO_ACTIONS_MAX], counted;
};

/* ---- JSON as YAML ----------------------------------------------------------------------------- */

/* Returns whether the text is a quantity such as "90s", which begins like a number but which no
 * YAML reader takes for a number. */
static bool is_quantity(const char *text)
{
    size_t digits = strspn(text, "0123456789.");
    size_t letters = strspn(text + digits, "BGKMTbhikmnstu/");
    return digits > 0 && letters > 0 && text[digits + letters] == '\0' &&
           yaml_plain_ambiguity(text) == NULL;
}

static struct yaml_node *scalar_of(struct arena *arena, const char *text, bool is_string)
{
    struct yaml_node *node = arena_alloc(arena, sizeof *node);
    node->length = (uint32_t)strlen(text);
    node->text = arena_copy(arena, text, node->length);
    bool is_quoted = is_string && yaml_needs_quotes(text) && !is_quantity(text);
    node->style = is_quoted ? YAML_STYLE_QUOTED : YAML_STYLE_PLAIN;
    return node;
}

/* Converts a JSON value to a YAML tree in the arena. */
static struct yaml_node *node_of(struct arena *arena, json_t *value)
{
    if (json_is_string(value)) {
        return scalar_of(arena, json_string_value(value), true);
    }
    if (!json_is_object(value) && !json_is_array(value)) {
        char text[64] = "";
        (void)json_dumpb(value, text, sizeof text - 1, JSON_ENCODE_ANY | JSON_REAL_PRECISION(15));
        return scalar_of(arena, text, false);
    }
    struct yaml_node *node = scalar_of(arena, "", false);
    node->kind = json_is_array(value) ? YAML_NODE_SEQUENCE : YAML_NODE_MAPPING;
    for (size_t i = 0; i < json_array_size(value); i++) {
        yaml_tree_append(node, node_of(arena, json_array_get(value, i)));
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        const char *key = json_object_iter_key(at);
        struct yaml_node *child = node_of(arena, json_object_iter_value(at));
        child->key = arena_copy(arena, key, strlen(key));
        yaml_tree_append(node, child);
    }
    return node;
}

/* Sets a key of the YAML mapping `root` to a JSON value, and releases the reference to `value`. */
static void put(struct arena *arena, struct yaml_node *root, const char *key, json_t *value)
{
    yaml_tree_put(root, key, (struct source_place){0}, node_of(arena, value));
    json_decref(value);
}

static json_t *time_of(sim_time time)
{
    char text[QUANTITY_TEXT_BYTES];
    if (time < SIM_MS || time % SIM_MS == 0) {
        return json_string(quantity_print(QUANTITY_TIME, time, text));
    }
    return json_sprintf("%lld.%09llds", (long long)(time / SIM_S), (long long)(time % SIM_S));
}

/* ---- loading ---------------------------------------------------------------------------------- */

struct draft *draft_new(const struct scenario *scenario, bool ignore_files, struct report_text *why)
{
    if (scenario->sweep.source != NULL) {
        report_add(why, "%s has a sweep, which is many runs; orders go to one", scenario->file);
        return NULL;
    }
    struct draft *draft = checked_calloc(1, sizeof *draft);
    draft->sources = diagnostics_new();
    draft->orders = json_array();
    draft->amendments = json_array();
    draft->named = json_object();
    draft->kept = json_object();
    draft->first_moves = json_object();
    struct arena arena;
    arena_init(&arena);
    struct yaml_node *root = portable_tree_with_queries(&arena, scenario, scenario->directory);
    /* The name may have come from the file's name. */
    put(&arena, root, "name", json_string(scenario->name));
    /* An order for a drain must not become the start of the window, and so shift the past. */
    time_of_day_pin(&arena, root, scenario);
    const char *text = portable_text(&arena, root);
    const struct scenario_options options = {.directory = scenario->directory,
                                             .ignore_files = ignore_files};
    scenario_tree_read(&draft->tree, scenario->file, text, strlen(text), &options, draft->sources);
    arena_close(&arena);
    if (!draft->tree.good) {
        report_add(why, "%s: %s", scenario->file, diagnostics_first_message(draft->sources));
        draft_free(draft);
        return NULL;
    }
    return draft;
}

void draft_free(struct draft *draft)
{
    if (draft != NULL) {
        scenario_tree_close(&draft->tree);
        diagnostics_free(draft->sources);
        json_decref(draft->orders);
        json_decref(draft->amendments);
        json_decref(draft->named);
        json_decref(draft->kept);
        json_decref(draft->first_moves);
        free(draft);
    }
}

void draft_set_scale(struct draft *draft, int64_t scale)
{
    draft->scale = scale;
}

static void apply_edit(const json_t *edit, struct arena *arena, struct yaml_node *root,
                       struct diagnostics *diagnostics)
{
    if (json_is_string(edit)) {
        yaml_set(arena, diagnostics, root, json_string_value(edit));
        short_forms_normalise(arena, root);
        return;
    }
    const size_t last = json_array_size(edit) - 1;
    for (size_t i = 0; i < last; i++) {
        root = yaml_tree_get(root, json_string_value(json_array_get(edit, i)));
    }
    (void)yaml_tree_remove(root, json_string_value(json_array_get(edit, last)));
}

struct additions {
    json_t *amendments, *orders;
    sim_time end;
    int64_t scale;
};

static void add_to_tree(const void *context, struct arena *arena, struct yaml_node *root,
                        struct diagnostics *diagnostics)
{
    const struct additions *additions = context;
    for (size_t i = 0; i < json_array_size(additions->amendments); i++) {
        const json_t *edits = json_array_get(additions->amendments, i);
        for (size_t j = 0; j < json_array_size(edits); j++) {
            apply_edit(json_array_get(edits, j), arena, root, diagnostics);
        }
    }
    for (size_t i = 0; i < json_array_size(additions->orders); i++) {
        const struct yaml_node *timeline = yaml_tree_get(root, "timeline");
        if (timeline == NULL || timeline->kind != YAML_NODE_SEQUENCE) {
            put(arena, root, "timeline", json_array());
        }
        yaml_tree_append(yaml_tree_get(root, "timeline"),
                         node_of(arena, json_array_get(additions->orders, i)));
    }
    if (additions->scale != 0) {
        put(arena, root, "scale", json_integer(additions->scale));
    }
    if (additions->end == DRAFT_CALM_END) {
        put(arena, root, "end", json_pack("{ss}", "after-last", "calm"));
    } else if (additions->end != DRAFT_OWN_END) {
        put(arena, root, "end", json_pack("{so}", "at", time_of(additions->end)));
    }
}

/* Loads the draft's scenario with `orders` appended to its timeline, ending at `end` unless that is
 * DRAFT_OWN_END. Returns NULL, with the first error in `why`, if it is invalid. */
static struct scenario *load(const struct draft *draft, json_t *orders, sim_time end,
                             struct report_text *why)
{
    const struct additions additions = {draft->amendments, orders, end, draft->scale};
    const struct scenario_edit edit = {.change = add_to_tree, .context = &additions};
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    uint32_t offset = diagnostics_adopt(diagnostics, draft->sources);
    struct scenario *scenario =
        scenario_tree_load_edited(&draft->tree, 0, offset, &edit, diagnostics);
    if (scenario == NULL) {
        report_add(why, "%s", diagnostics_first_message(diagnostics));
    }
    diagnostics_free(diagnostics);
    return scenario;
}

struct scenario *draft_scenario(const struct draft *draft, sim_time end, struct report_text *why)
{
    return load(draft, draft->orders, end, why);
}

/* ---- amendments ------------------------------------------------------------------------------- */

/* If the VM is one of a range, appends edits that give each VM of the range an entry of its own. */
static void split_range(const struct scenario *present, const struct scenario_vm *vm, json_t *edits)
{
    const char *range = vm->source->key;
    if (range == NULL || strcmp(range, vm->name) == 0) {
        return;
    }
    json_array_append_new(edits, json_pack("[ss]", "vms", range));
    for (uint32_t i = 0; i < present->vm_count; i++) {
        const char *key = present->vms[i].source->key;
        if (key == NULL || strcmp(key, range) != 0) {
            continue;
        }
        char *text = NULL;
        size_t length = 0;
        FILE *out = open_memstream(&text, &length);
        SIM_ASSERT(out != NULL);
        fprintf(out, "vms.%s=", present->vms[i].name);
        resolved_print_vm(present, i, 0, out);
        const bool is_printed = fclose(out) == 0;
        SIM_ASSERT(is_printed);
        json_array_append_new(edits, json_string(text));
        free(text);
    }
}

void draft_amend(struct draft *draft, const struct scenario *present, struct scenario_part part,
                 json_t *values)
{
    const char *section = setting_section(part.kind);
    const char *name = scenario_part_name(present, part);
    json_t *edits = json_array();
    if (part.kind == SCENARIO_VM) {
        split_range(present, &present->vms[part.index], edits);
    }

    for (void *at = json_object_iter(values); at != NULL; at = json_object_iter_next(values, at)) {
        const char *path = json_object_iter_key(at);
        if (!json_is_null(json_object_iter_value(at))) {
            char *value = json_dumps(json_object_iter_value(at), JSON_ENCODE_ANY);
            json_array_append_new(edits, json_sprintf("%s.%s.%s=%s", section, name, path, value));
            free(value);
            continue;
        }
        json_t *keys = json_pack("[ss]", section, name);
        do {
            const size_t length = strcspn(path, ".");
            json_array_append_new(keys, json_stringn(path, length));
            path += length;
        } while (*path++ == '.');
        json_array_append_new(edits, keys);
    }
    json_array_append_new(draft->amendments, edits);
}

void draft_drop_amendment(struct draft *draft)
{
    json_array_remove(draft->amendments, json_array_size(draft->amendments) - 1);
}

/* ---- excerpts --------------------------------------------------------------------------------- */

static const char *name_of(const json_t *order)
{
    const char *name = json_string_value(json_object_get(order, "as"));
    return name != NULL ? name : "";
}

static json_t *last_order(const struct draft *draft)
{
    return json_array_get(draft->orders, json_array_size(draft->orders) - 1);
}

/* Returns the VM that an order migrates, or NULL for another kind of order. Excerpts need this
 * because the loader checks the destination of a VM's first migration. */
static const char *moved_vm(const json_t *order)
{
    const json_t *live = json_object_get(order, scenario_action_word(SCENARIO_MIGRATE));
    const json_t *quick = json_object_get(order, scenario_action_word(SCENARIO_QUICK_MIGRATE));
    return json_string_value(json_object_get(live != NULL ? live : quick, "vm"));
}

/* Indexes all orders but the last, which may still be dropped. */
static void index_orders(struct draft *draft)
{
    while (draft->indexed_count + 1 < json_array_size(draft->orders)) {
        json_t *order = json_array_get(draft->orders, draft->indexed_count++);
        json_object_set(draft->named, name_of(order), order);
        if (moved_vm(order) != NULL &&
            json_object_get(draft->first_moves, moved_vm(order)) == NULL) {
            json_object_set(draft->first_moves, moved_vm(order), order);
        }
    }
}

static void pick(const struct draft *draft, json_t *order, json_t *picked);

/* Adds to `picked` each order whose name occurs as a string in `value`. */
static void pick_named(const struct draft *draft, json_t *value, json_t *picked)
{
    if (json_is_string(value)) {
        pick(draft, json_object_get(draft->named, json_string_value(value)), picked);
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        if (strcmp(json_object_iter_key(at), "as") != 0) {
            pick_named(draft, json_object_iter_value(at), picked);
        }
    }
}

/* Adds an order, which may be NULL, to `picked`, and then the orders that it may refer to. */
static void pick(const struct draft *draft, json_t *order, json_t *picked)
{
    if (order != NULL && json_object_get(picked, name_of(order)) == NULL) {
        json_object_set(picked, name_of(order), order);
        pick_named(draft, order, picked);
    }
}

void draft_keep_last(struct draft *draft)
{
    index_orders(draft);
    bool reads_others = json_object_get(last_order(draft), "when") != NULL;
    for (uint32_t i = reads_others ? 0 : draft->indexed_count; i <= draft->indexed_count; i++) {
        pick(draft, json_array_get(draft->orders, i), draft->kept);
    }
}

struct scenario *draft_excerpt(struct draft *draft, sim_time end, uint32_t *first_new)
{
    json_t *order = last_order(draft);
    struct report_text ignored = {0};
    index_orders(draft);
    json_t *picked = json_copy(draft->kept);
    pick_named(draft, order, picked);
    if (moved_vm(order) != NULL) {
        pick(draft, json_object_get(draft->first_moves, moved_vm(order)), picked);
    }
    json_t *orders = json_array();
    for (void *at = json_object_iter(picked); at != NULL; at = json_object_iter_next(picked, at)) {
        json_array_append(orders, json_object_iter_value(at));
    }
    json_array_append(orders, order);
    bool is_shorter = json_array_size(orders) < json_array_size(draft->orders);
    struct scenario *excerpt = is_shorter ? load(draft, orders, end, &ignored) : NULL;
    json_decref(orders);
    json_decref(picked);
    *first_new = excerpt != NULL ? scenario_find(excerpt, name_of(order)).index : SIM_NONE;
    if (*first_new == SIM_NONE) { /* The order's name is a range. */
        scenario_free(excerpt);
        return NULL;
    }
    return excerpt;
}

/* ---- orders ----------------------------------------------------------------------------------- */

/* Returns the name that the loader would give the item, or the next unused name if that is
 * taken. Returns NULL for an item without an action. */
static json_t *free_name(struct draft *draft, const json_t *item, const struct scenario *present)
{
    uint32_t kind = 1;
    while (kind < action_count && json_object_get(item, action_table[kind]->word) == NULL) {
        kind++;
    }
    if (kind == action_count) {
        return NULL;
    }
    for (; draft->counted < present->item_count; draft->counted++) {
        const struct scenario_item *earlier = &present->timeline[draft->counted];
        draft->kind_counts[earlier->kind] +=
            !earlier->of_drain && !earlier->of_plan && earlier->repetition == 1;
    }
    uint32_t number = draft->kind_counts[kind];
    char name[64];
    do {
        snprintf(name, sizeof name, "%s%u", action_table[kind]->word, ++number);
    } while (scenario_find(present, name).kind != SCENARIO_NO_PART);
    return json_string(name);
}

/* Returns false, with the reason in `why`, if the time `at` has passed. A time that cannot be
 * parsed is left for the loader to reject. */
static bool is_ahead(const json_t *at, sim_time now, struct report_text *why)
{
    char error[QUANTITY_ERROR_BYTES];
    char present[QUANTITY_TEXT_BYTES];
    int64_t due = 0;
    if (json_is_string(at) && quantity_parse(QUANTITY_TIME, json_string_value(at), &due, error) &&
        due <= now) {
        report_add(why, "at: that time has passed; it is %s now",
                   quantity_print(QUANTITY_TIME, now, present));
        return false;
    }
    return true;
}

/* Returns a copy of the item's `at`, in which a time of day has become a duration, or NULL. */
static json_t *start_of(const json_t *item, const struct scenario *scenario)
{
    const json_t *at = json_object_get(item, "at");
    const sim_time clock_ns = json_is_string(at) ? clock_time_parse(json_string_value(at)) : -1;
    return clock_ns >= 0 && time_of_day_is_set(scenario)
               ? time_of(time_of_day_first_instant(scenario, clock_ns))
               : json_deep_copy(at);
}

bool draft_add(struct draft *draft, const json_t *item, sim_time now,
               const struct scenario *present, struct report_text *why)
{
    json_t *at = start_of(item, present);
    if (!is_ahead(at, now, why)) {
        json_decref(at);
        return false;
    }
    json_t *order = json_object();
    if (at == NULL && json_object_get(item, "when") == NULL) {
        json_object_set_new(order, "at", time_of(now + 1));
    }
    json_object_update_new(order, json_deep_copy(item));
    if (at != NULL) {
        json_object_set_new(order, "at", at);
    }
    json_t *name = json_object_get(item, "as") == NULL ? free_name(draft, item, present) : NULL;
    if (name != NULL) {
        json_object_set_new(order, "as", name);
    }
    json_array_append_new(draft->orders, order);
    return true;
}

void draft_drop_last(struct draft *draft)
{
    json_array_remove(draft->orders, json_array_size(draft->orders) - 1);
}

json_t *draft_orders(const struct draft *draft)
{
    return json_copy(draft->orders);
}

void draft_set_orders(struct draft *draft, json_t *orders)
{
    json_decref(draft->orders);
    draft->orders = json_copy(orders);
    json_object_clear(draft->named);
    json_object_clear(draft->kept);
    json_object_clear(draft->first_moves);
    memset(draft->kind_counts, 0, sizeof draft->kind_counts);
    draft->indexed_count = draft->counted = 0;
}

/* ---- saving ----------------------------------------------------------------------------------- */

/* Returns whether a saved file no longer matches its checksum. A file whose first line has no
 * checksum counts as unedited. */
static bool is_edited(const char *text)
{
    char line[SAVED_LINE_BYTES];
    const char *rest = text + strcspn(text, "\n");
    rest += *rest == '\n';
    snprintf(line, sizeof line, SAVED_LINE, crc32c(0, rest, strlen(rest)));
    return text[strlen(SAVED_MARK)] != '\n' && strncmp(text, line, strlen(line)) != 0;
}

bool draft_may_save(const char *path, struct report_text *why)
{
    struct stat status;
    if (stat(path, &status) != 0 || (S_ISREG(status.st_mode) && status.st_size == 0)) {
        return true;
    }
    size_t length;
    struct text_error error;
    char *text = S_ISREG(status.st_mode)
                     ? text_file_bytes(path, YAML_TREE_BYTES_MAX, &length, &error)
                     : NULL;
    const char *obstacle = NULL;
    if (text == NULL || strncmp(text, SAVED_MARK, strlen(SAVED_MARK)) != 0) {
        obstacle = "exists, and Orrery did not save it";
    } else if (is_edited(text)) {
        obstacle = "was edited after Orrery saved it";
    }
    free(text);
    if (obstacle != NULL) {
        report_add(why, "%s %s; choose another name", path, obstacle);
    }
    return obstacle == NULL;
}

static bool print_saved(const void *text, FILE *out)
{
    return fprintf(out, SAVED_LINE, crc32c(0, text, strlen(text))) > 0 && fputs(text, out) != EOF;
}

/* Returns whether the text would load from `folder`, where it is to be saved. */
static bool is_loadable(const char *path, const char *folder, const char *text,
                        struct report_text *why)
{
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    struct scenario *scenario = scenario_load_text(
        path, text, strlen(text), &(struct scenario_options){.directory = folder}, diagnostics);
    bool loads = scenario != NULL;
    if (!loads) {
        report_add(why, "%s would not load: %s", path, diagnostics_first_message(diagnostics));
    }
    scenario_free(scenario);
    diagnostics_free(diagnostics);
    return loads;
}

/* Returns whether `path` is a regular file or does not exist yet. Standard output, pipes and
 * devices are refused, because they could not be run again and a write to them may block
 * forever. */
static bool is_file(const char *path, struct report_text *why)
{
    struct stat status;
    if (path[0] == '\0' || strcmp(path, "-") == 0 ||
        (stat(path, &status) == 0 && !S_ISREG(status.st_mode))) {
        report_add(why, "'%s' is not a regular file", path);
        return false;
    }
    return true;
}

bool draft_save(const struct draft *draft, sim_time end, const char *path, bool replaces,
                struct report_text *why)
{
    if (!is_file(path, why) || (!replaces && !draft_may_save(path, why))) {
        return false;
    }
    struct scenario *scenario = draft_scenario(draft, end, why);
    if (scenario == NULL) {
        return false;
    }
    char *folder = scenario_tree_directory(path);
    const char *text = portable_text(
        &scenario->arena, portable_tree_with_queries(&scenario->arena, scenario, folder));
    bool good = is_loadable(path, folder, text, why);
    int error = good ? whole_file_write(path, true, print_saved, text) : 0;
    if (error != 0) {
        report_add(why, "%s cannot be written: %s", path, strerror(error));
    }
    free(folder);
    scenario_free(scenario);
    return good && error == 0;
}
