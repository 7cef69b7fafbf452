#include "cli/run/viz_cells.h"

#include "base/diagnostics.h"
#include "language/scenario_load.h"
#include "search/campaign/varying.h"
#include "sim/basics.h"

/* The title of a cell with a longer text has only its first value. */
#define TITLE_TEXT_MAX 44U

struct viz_cells viz_cells_find(const char *file, const struct scenario_options *options,
                                const char *const *choices, uint32_t choice_count)
{
    struct viz_cells cells = {0};
    if (varying_is_possible(file, options->set, options->set_count)) {
        struct diagnostics *diagnostics = diagnostics_new();
        cells.all = scenario_cells_load_file(file, options, diagnostics);
        diagnostics_free(diagnostics);
    }
    if (cells.all == NULL) {
        return cells;
    }
    for (uint32_t i = 0; i < choice_count; i++) {
        if (scenario_cells_refuse(cells.all, choices[i]) != NULL) {
            return cells;
        }
    }

    const uint32_t count = scenario_cells_count(cells.all);
    cells.offered = checked_calloc(count, sizeof *cells.offered);
    for (uint32_t cell = 0; cell < count; cell++) {
        bool is_chosen = choice_count == 0;
        for (uint32_t i = 0; i < choice_count; i++) {
            is_chosen |= scenario_cell_matches(cells.all, cell, choices[i]);
        }
        if (is_chosen) {
            cells.offered[cells.chosen_count++] = cell;
        }
    }
    cells.offered_count = cells.chosen_count;

    if (cells.chosen_count == 1) {
        cells.shown = cells.offered[0];
        cells.offered_count = count;
        for (uint32_t cell = 0; cell < count; cell++) {
            cells.offered[cell] = cell;
        }
    }
    return cells;
}

void viz_cells_close(struct viz_cells *cells)
{
    scenario_cells_free(cells->all);
    free(cells->offered);
}

void viz_cells_step(struct viz_cells *cells, bool forward)
{
    cells->shown = (cells->shown + (forward ? 1 : cells->offered_count - 1)) % cells->offered_count;
}

const char *viz_cells_text(const struct viz_cells *cells)
{
    return scenario_cell_text(cells->all, cells->offered[cells->shown]);
}

struct report_text viz_cells_title(const struct viz_cells *cells)
{
    struct report_text title = {0};
    const char *text = viz_cells_text(cells);
    const size_t length = strlen(text) <= TITLE_TEXT_MAX ? strlen(text) : strcspn(text, ",");
    report_add(&title, "Cell %u of %u: %.*s%s", cells->shown + 1, cells->offered_count, (int)length,
               text, text[length] != '\0' ? ", ..." : "");
    return title;
}
