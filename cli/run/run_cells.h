/* cli/run/run_cells.h - several cells of one scenario, run and told as one table.
 *
 *           rate        memory   move.downtime   move.total-time   move.rounds   verdict
 *           100Mbit/s   1GiB            15.5 s        1 min 36 s            10   fail
 *     best  1Gbit/s     1GiB           65.9 ms            9.31 s             3   pass
 *
 *  C1. Rows are in the order of the cells, whichever ended first.
 *  C2. The best cell is marked: the one with the least (or the most, if the scenario's `best` says so) of a column among those that passed,
 *      the first of equal ones. Without `best` and `report`, it is the cell with the least harm, and
 *      of those the one with the shortest downtime of its migrations. An order must not have failed in it.
 *      A column is there where any cell has it. Of a cell that sweeps the columns say at how many points what came of it.
 *  C3. Below it stand the commands that repeat what did not pass; where all did, one to go by.
 *  C4. Outputs of single runs get the cell into their names: OUT.orr becomes OUT-CELL.orr, a folder of captures gets a folder for each.
 *      OUT.html itself is the page that compares the cells (cells_page.h). */
#ifndef ORRERY_CLI_RUN_CELLS_H
#define ORRERY_CLI_RUN_CELLS_H

#include "language/load/cells.h"
#include "testbed/run/run.h"

struct run_cells_options {
    const char *file;
    const struct scenario_cells *cells;
    const uint32_t *chosen; /* cells, ascending */
    uint32_t count;
    struct run_options run; /* for each; scenario and repeat are filled in here */
    const char *const *set; /* for the repeat commands */
    uint32_t set_count;
    const char *until;
    const char *json, *csv; /* NULL; "-" is standard output, in place of the table */
    const char *html;       /* NULL; a page for each cell, with the cell in its name */
    const char *player;     /* The same for the pages of the player. */
    bool quiet;
    bool shows_expected; /* The figures that expectations compare are columns, as on the page. */
    uint32_t parallel;
    bool sweeps; /* the cells have a sweep each: points are spread over jobs, too */
};

/* Runs all; the exit status of the command. Blocks. */
int run_cells(const struct run_cells_options *options);

#endif
