#include "language/load/template_choice.h"

#include "language/load/cells.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/yaml/yaml_flow.h"

#include <string.h>

/* Returns the path for `--set` of the scenario's only workload with a template, or NULL. */
static const char *path_of_workload(struct arena *arena, const struct scenario *scenario)
{
    const char *path = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0, listed = 0; i < scenario->item_count;
         i = scenario_next_listed(scenario, i), listed++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct scenario_workload *workload = scenario_workload_of(item);
        if (workload != NULL && workload->template != NULL) {
            path = yaml_tree_get(item->source, "as") != NULL
                       ? arena_print(arena, "timeline.%s.workload", item->name)
                       : arena_print(arena, "timeline.%u.workload", listed);
            count++;
        }
    }
    return count == 1 ? path : NULL;
}

/* Loads a file, and returns path_of_workload for its first cell. Returns NULL if the file has an error,
 * or if its `vary` has a name `template`. */
static const char *find_workload(struct arena *arena, const char *file,
                                 const struct scenario_options *options)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario_cells *cells = scenario_cells_load_file(file, options, diagnostics);
    bool may_choose = cells != NULL;
    for (uint32_t i = 0; may_choose && i < scenario_cells_name_count(cells); i++) {
        may_choose = strcmp(scenario_cells_name(cells, i), "template") != 0;
    }
    struct scenario *scenario = may_choose ? scenario_cell_load(cells, 0, diagnostics) : NULL;
    const char *path = scenario != NULL ? path_of_workload(arena, scenario) : NULL;
    scenario_free(scenario);
    scenario_cells_free(cells);
    diagnostics_free(diagnostics);
    return path;
}

static void add_assignments(struct arena *arena, struct template_choice *choice, const char *path)
{
    struct scenario_options *options = &choice->options;
    const char **set = (const char **)arena_alloc(arena, (options->set_count + 2) * sizeof *set);
    const char *slash = strchrnul(choice->name, '/');
    for (uint32_t i = 0; i < options->set_count; i++) {
        set[i] = options->set[i];
    }
    set[options->set_count++] =
        arena_print(arena, "%s.template='%.*s'", path, (int)(slash - choice->name), choice->name);
    if (*slash != '\0') {
        set[options->set_count++] = arena_print(arena, "%s.first='%s'", path, slash + 1);
    }
    options->set = set;
}

struct template_choice template_choice_split(struct arena *arena, const char *path,
                                             const struct scenario_options *options,
                                             const char *cell)
{
    const size_t prefix = strlen(TEMPLATE_CHOICE_PREFIX);
    const struct template_choice given = {
        .cell = cell, .options = options != NULL ? *options : (struct scenario_options){0}};
    struct template_choice choice = {.options = given.options};
    for (const char *at = cell; at != NULL && *at != '\0';) {
        const size_t length = yaml_flow_piece(at);
        const char *piece = arena_copy(arena, at, length);
        if (choice.name == NULL && strncmp(piece, TEMPLATE_CHOICE_PREFIX, prefix) == 0) {
            choice.name = piece + prefix;
        } else {
            choice.cell =
                choice.cell != NULL ? arena_print(arena, "%s,%s", choice.cell, piece) : piece;
        }
        at += length + (at[length] == ',');
    }
    const char *workload = choice.name != NULL ? find_workload(arena, path, options) : NULL;
    if (workload == NULL) {
        return given;
    }
    add_assignments(arena, &choice, workload);
    return choice;
}
