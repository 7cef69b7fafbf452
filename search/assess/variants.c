#include "search/assess/variants.h"

#include "base/terminal.h"
#include "language/load/resolved.h"
#include "language/load/scale_choice.h"
#include "language/load/scenario_tree.h"
#include "language/yaml/yaml_print.h"
#include "language/yaml/yaml_tree.h"
#include "search/assess/events.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_NAME "(assessed scenario)"

/* Removes the keys that describe a run, and not the cluster. */
static void keep_cluster(const void *, struct arena *, struct yaml_node *root, struct diagnostics *)
{
    static const char *const keys[] = {
        "timeline",       "sweep",       "end",         "expect",      "accept",
        "strict",         "report",      "best",        "scale",       "finding",
        "estimate-scale", "exact-limit", "time-of-day", "window-start"};
    for (size_t i = 0; i < ARRAY_LENGTH(keys); i++) {
        (void)yaml_tree_remove(root, keys[i]);
    }
}

static const char *refusal_of(const struct scenario *scenario)
{
    if (scenario->has_servers) {
        return "it runs real software; `fuzz` searches such a scenario for faults";
    }
    return scenario->vm_count == 0 ? "it has no VM that a failure could harm" : NULL;
}

static void note_unused_keys(struct assessment *a, const struct scenario_tree *tree)
{
    const struct yaml_node *timeline = yaml_tree_get(tree->root, "timeline");
    if (timeline != NULL && timeline->child_count > 0) {
        LIST_ADD(a->arena, a->limits, "The scenario's own timeline was not run.");
    }
    if (tree->vary.cell_count > 1) {
        LIST_ADD(a->arena, a->doubts,
                 SAY(a, "Only the first of the %u cells of `vary` was assessed.",
                     tree->vary.cell_count));
    }
}

/* Returns the resolved text without the load of vCPUs. That load takes two thirds of the time of a scaled
 * run, and decides no harm that an assessment reports. */
static const char *text_without_load(struct assessment *a, const char *text, size_t length)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct yaml_node *root = yaml_tree_read(a->arena, diagnostics, TEXT_NAME, text, length, NULL);
    bool had_load = false;
    for (struct yaml_node *vm = yaml_tree_get(root, "vms")->first_child; vm != NULL;
         vm = vm->next) {
        const struct yaml_node *load = yaml_tree_remove(yaml_tree_get(vm, "guest"), "load");
        had_load |= load != NULL && strcmp(load->text, "0%") != 0;
    }
    if (had_load) {
        LIST_ADD(a->arena, a->limits,
                 "The load of processors was left out, so busy hosts may migrate more slowly than "
                 "here. --scale 1 keeps it.");
    }
    diagnostics_free(diagnostics);
    return yaml_print(a->arena, root);
}

bool variants_open(struct assessment *a, FILE *errors)
{
    const struct assess_options *options = a->options;
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario_tree tree;
    scenario_tree_read(&tree, options->is_import ? "(the imported scenario)" : options->name,
                       options->text, options->length, &options->scenario, diagnostics);
    struct scenario *scenario = scenario_tree_load_edited(
        &tree, 0, 0, &(struct scenario_edit){.change = keep_cluster}, diagnostics);
    diagnostics_print(diagnostics, errors);

    const char *refusal = scenario != NULL ? refusal_of(scenario) : NULL;
    if (refusal != NULL) {
        terminal_print(errors, "orrery: %s cannot be assessed: %s\n", options->name, refusal);
    } else if (scenario != NULL) {
        size_t length = 0;
        char *text = resolved_text(scenario, &length);
        a->text = options->scale == 1 ? arena_copy(a->arena, text, length)
                                      : text_without_load(a, text, length);
        a->directory = SAY(a, "%s", scenario->directory);
        free(text);
        note_unused_keys(a, &tree);
    }

    scenario_free(scenario);
    scenario_tree_close(&tree);
    diagnostics_free(diagnostics);
    return a->text != NULL;
}

static struct scenario_options options_with(const struct assessment *a, text_list sets)
{
    return (struct scenario_options){
        .set = sets.items, .set_count = sets.count, .directory = a->directory};
}

struct scenario *variant_load(const struct assessment *a, text_list sets, const char **refusal)
{
    const struct scenario_options options = options_with(a, sets);
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    struct scenario *scenario =
        scenario_load_text(TEXT_NAME, a->text, strlen(a->text), &options, diagnostics);
    if (scenario == NULL) {
        *refusal = SAY(a, "%s", diagnostics_first_message(diagnostics));
    }
    diagnostics_free(diagnostics);
    return scenario;
}

const char *variant_text(const struct assessment *a, text_list sets)
{
    const struct scenario_options options = options_with(a, sets);
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario_tree tree;
    scenario_tree_read(&tree, TEXT_NAME, a->text, strlen(a->text), &options, diagnostics);
    const char *text = yaml_print(a->arena, tree.root);
    scenario_tree_close(&tree);
    diagnostics_free(diagnostics);
    return text;
}

struct variant *variant_new(struct assessment *a, const struct variant *base, text_list sets,
                            struct assess_terms terms)
{
    struct variant *variant = arena_alloc(a->arena, sizeof *variant);
    variant->terms = terms;
    if (base != NULL) {
        text_list_append(a->arena, &variant->sets, base->sets);
    }
    text_list_append(a->arena, &variant->sets, sets);

    variant->scenario = variant_load(a, variant->sets, &variant->refusal);
    if (variant->scenario != NULL) {
        variant->terms.scale = scale_at_most(variant->scenario, terms.scale);
        events_list(a, variant);
    }
    LIST_ADD(a->arena, a->variants, variant);
    return variant;
}

text_list variant_event_sets(const struct assessment *a, const struct variant *variant,
                             const struct assess_event *event)
{
    text_list sets = {};
    text_list_append(a->arena, &sets, variant->sets);
    text_list_append(a->arena, &sets, event->sets);
    LIST_ADD(a->arena, sets, SAY(a, "scale=%" PRId64, variant->terms.scale));
    return sets;
}
