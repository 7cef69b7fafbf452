/* search/campaign/cell_columns.h - the columns of a table of cells: what a scenario's `report:` names, or sensible ones.
 *
 * `best:` has a column too: one of those, or one more behind them. Without `report:`, a scenario has
 * the figures of its migrations, and the duration of its drains and patches; one without these has what
 * its first ping or request lost, and its longest gap. A column for each kind of harm follows, and then
 * the figures that its expectations compare. */
#ifndef ORRERY_CLI_CELL_COLUMNS_H
#define ORRERY_CLI_CELL_COLUMNS_H

#include "records/harm.h"
#include "report/report.h"

#include <stdio.h>

#define CELL_COLUMNS_MAX 20u
/* A cell sends the totals of its harms even if the table does not show them. */
#define CELL_VALUES_MAX (CELL_COLUMNS_MAX + (HARM_KINDS * HARM_UNITS))

/* Why a cell has a value. Columns stand in this order. */
enum cell_source {
    CELL_OWN,      /* `report:` or `best:` names it, or it is a usual figure. */
    CELL_HARM,     /* It is the total of one kind and unit of the list of harms. */
    CELL_EXPECTED, /* An expectation compares it. */
    CELL_UNSHOWN,  /* It is the total of a harm, but `report:` chooses the columns. */
};

struct cell_value {
    bool known, is_word;
    bool is_open; /* The number is only a lower bound. */
    enum cell_source source;
    struct harm_size harm; /* The total, if it is one of harms. The worst of those comes first. */
    bool is_unranked; /* `best:` skips it: it is not final, or of an order that did not succeed */
    int best; /* which value of the column is the best: -1 the smallest, 1 the largest, 0 `best:` does not name it */
    bool is_by_default; /* No `best:` names the column, so the harms of the cells decide first. */
    int64_t number;
    /* For the column of `best`: by how much luck has lowered the number, and whether the run has left
     * a harm that the file neither covers nor accepts. */
    int64_t luck;
    bool has_lasting_harm;
    char text[96];                               /* for people; "-" where it is not known */
    char heading[SCENARIO_COLUMN_BYTES_MAX + 1]; /* of its column */
    char metric
        [SCENARIO_COLUMN_BYTES_MAX +
         16]; /* the same for programs, with its unit: "move.downtime_ns", "max(move*.downtime)_ns" */
};

/* Writes a column that is a count. */
void cell_columns_count(const char *heading, uint64_t count, FILE *out);
/* Writes the values of a run's columns: what the child sends. */
void cell_columns_write(const struct run_result *result, FILE *out);
/* Reads them into `values`, which has room for `length` bytes. Returns how many there are. */
uint32_t cell_columns_read(const char *bytes, size_t length, struct cell_value *values);

#endif
