/* cli/run/viz_cells.h - lets the window step through the *cells* of a scenario, which are the
 * combinations of its `vary` values.
 *
 * The window usually offers all cells, and a `--cell` that matches just one chooses the first to show.
 * A choice that matches several, such as `--cell rate=1Gbit/s`, limits the window to the matching
 * cells. */
#ifndef ORRERY_CLI_RUN_VIZ_CELLS_H
#define ORRERY_CLI_RUN_VIZ_CELLS_H

#include "base/report_text.h"
#include "language/load/cells.h"

struct viz_cells {
    struct scenario_cells *all; /* NULL if the file does not vary, or has an error. */
    uint32_t *offered;
    uint32_t offered_count; /* 0 if the choice matches no cell. */
    uint32_t chosen_count;  /* How many cells the choice matches. */
    uint32_t shown;         /* An index into `offered`. */
};

/* Finds the cells. `choices` are the values of --cell. Errors are left for the run to report. */
struct viz_cells viz_cells_find(const char *file, const struct scenario_options *options,
                                const char *const *choices, uint32_t choice_count);
void viz_cells_close(struct viz_cells *cells);

/* The following functions need at least one offered cell. */
void viz_cells_step(struct viz_cells *cells, bool forward);
/* Returns the shown cell as --cell takes it. */
const char *viz_cells_text(const struct viz_cells *cells);
/* Returns the shown cell's name for the window, such as "Cell 1 of 3: remedy=throttle". */
struct report_text viz_cells_title(const struct viz_cells *cells);

#endif
