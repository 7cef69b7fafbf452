#include "language/load/finding_origin.h"

#include "base/finding_files.h"
#include "base/text_file.h"
#include "language/loader.h"
#include "language/timeline/added_items.h"
#include "language/yaml/yaml_extends.h"

#include <stdlib.h>
#include <string.h>

/* Returns whether the file can be read, and names no origin itself (O1). */
static bool is_origin(const char *path)
{
    struct text_error error;
    size_t length = 0;
    char *text = text_file_is_pipe(path)
                     ? NULL
                     : text_file_bytes(path, YAML_TREE_BYTES_MAX, &length, &error);
    if (text == NULL) {
        return false;
    }

    struct arena arena = {0};
    struct diagnostics *ignored = diagnostics_new();
    const struct yaml_node *root = yaml_tree_read(&arena, ignored, path, text, length, NULL);
    const bool is_finding = yaml_tree_get(yaml_tree_get(root, "finding"), "scenario") != NULL;
    diagnostics_free(ignored);
    arena_close(&arena);
    free(text);
    return !is_finding;
}

/* Returns the folder of the scenario if it lies below `folder` (O1), or NULL. */
static const char *find_below(struct arena *arena, const char *folder, const char *scenario)
{
    for (const char *rest = scenario; *rest != '\0'; rest += strcspn(rest, "/")) {
        rest += strspn(rest, "/");
        const char *path = arena_print(arena, "%s/%s", folder, rest);
        if (is_origin(path)) {
            return arena_copy(arena, path, (size_t)(strrchr(path, '/') - path) + 1);
        }
    }
    return NULL;
}

/* Returns the absolute path of the origin's folder, or NULL if the origin is not found (O1). */
static const char *find_project(struct scenario_tree *tree, const struct yaml_node *scenario,
                                struct diagnostics *diagnostics)
{
    char folder[PATH_MAX];
    const char *finding_folder = yaml_extends_join(
        &tree->arena, tree->directory, scenario->directory != NULL ? scenario->directory : ".");
    const char *found = NULL;
    for (char *end = realpath(finding_folder, folder) != NULL ? strchr(folder, '\0') : NULL;
         end != NULL && found == NULL; end = strrchr(folder, '/')) {
        *end = '\0';
        found = find_below(&tree->arena, folder, scenario->text);
    }

    if (found == NULL && realpath(".", folder) != NULL) {
        found = find_below(&tree->arena, folder, scenario->text);
        if (found != NULL) {
            diagnostics_warning(diagnostics, scenario->place,
                                "this scenario is not in the finding's folder or above it, so the "
                                "finding tests the files of the current folder");
        }
    }
    return found != NULL && realpath(found, folder) != NULL
               ? arena_print(&tree->arena, "%s", folder)
               : NULL;
}

/* Sets the directory of all nodes that come from one file. */
static void set_directory(struct yaml_node *node, uint32_t source, const char *directory)
{
    if (node->place.source == source) {
        node->directory = directory;
    }
    for (struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        set_directory(child, source, directory);
    }
}

static void apply_scenario(struct scenario_tree *tree, const struct yaml_node *scenario,
                           struct diagnostics *diagnostics)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    if (scenario->kind != YAML_NODE_SCALAR || yaml_tree_is_null(scenario)) {
        diagnostics_error(diagnostics, scenario->place, "scenario: expected the path of a file");
        return;
    }

    const char *project = find_project(tree, scenario, diagnostics);
    if (project != NULL) {
        set_directory(tree->root, scenario->place.source, project);
        return;
    }
    /* A finding can still be packed from the cache, so this is no error. */
    diagnostics_warning(
        diagnostics, scenario->place,
        "the finding's paths begin beside %s, which is not in its folder, above it or in the "
        "current one; move the finding into its project, or correct this name",
        diagnostics_quote(scenario->text, quoted));
}

/* Returns whether a line of the text begins with `heading`. The user may have put comments before it. */
static bool has_heading(const char *text, size_t length, const char *heading)
{
    const size_t mark_bytes = sizeof "\xef\xbb\xbf" - 1;
    const char *lead = memmem(text, length, heading, strlen(heading));
    return lead != NULL && (lead <= text + mark_bytes || lead[-1] == '\n');
}

void finding_origin_apply(struct scenario_tree *tree, const char *text, size_t length,
                          struct diagnostics *diagnostics)
{
    struct yaml_node *finding = yaml_tree_get(tree->root, "finding");
    const bool tells_failure = has_heading(text, length, FINDING_FAILURE_LEAD);
    if (finding != NULL || tells_failure || has_heading(text, length, FINDING_PASSING_LEAD)) {
        added_items_mark(&tree->arena, tree->root);
    }

    const struct yaml_node *scenario =
        finding != NULL ? yaml_tree_remove(finding, "scenario") : NULL;
    if (scenario != NULL && !tree->ignore_files) {
        apply_scenario(tree, scenario, diagnostics);
    }
    if (scenario != NULL && finding->child_count == 0) {
        yaml_tree_remove(tree->root, "finding");
    }

    if (finding == NULL && yaml_tree_get(tree->root, "images") != NULL && tells_failure) {
        finding = arena_alloc(&tree->arena, sizeof *finding);
        *finding = (struct yaml_node){.kind = YAML_NODE_MAPPING, .place = tree->root->place};
        yaml_tree_put(tree->root, "finding", finding->place, finding);
    }
}

void finding_origin_check(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    const struct scenario_finding *finding = &scenario->finding;
    if (finding->scenario != NULL) {
        diagnostics_error(diagnostics, loader_place(finding->source, "scenario"),
                          "'scenario' cannot be changed with --set; put it in the file");
    }
    if (finding->source != NULL && finding->failed > finding->neighbours) {
        diagnostics_error(diagnostics, loader_place(finding->source, "failed"),
                          "failed: is more than the finding's 'neighbours'");
    }
}
