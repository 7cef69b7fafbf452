/* tools/import/row.h - reads a table into the inventory row by row, following the rules of columns.h.
 * For example, a row of RVTools' vInfo becomes a VM.
 *
 *     row_new ──► row_put for each cell ──► row_take ──► ... ──► row_close
 *
 *  R1. A row with a value that cannot be read is left out as a whole, with a warning.
 *  R2. If that happens to most rows of a table of VMs, the table is wrong, and the first complaint
 *      is an error of the inventory.
 *  R3. A lone cell, or a label with a colon and one value, is a remark and names no part. In a
 *      table of VMs it is a bad row, because it may be a VM whose cells have run together.
 *  R4. In a table that a person has made, a cell that cannot be read is left out alone, with a
 *      warning, if the VM can do without it. */
#ifndef ORRERY_TOOLS_ROW_H
#define ORRERY_TOOLS_ROW_H

#include "tools/import/columns.h"

#define ROW_COLUMNS_MAX 1024u

/* Copies a cell without the blanks around it. Excel's no-break spaces count as blanks. */
void row_trim(const char *cell, size_t length, char *out, size_t capacity);

/* Returns whether a cell is empty, or has one of the rule's usual values. */
bool row_is_usual(const struct column_rule *rule, const char *cell);

struct row_header {
    uint32_t count;
    char titles[ROW_COLUMNS_MAX][COLUMN_TITLE_BYTES];
    struct column_title reduced[ROW_COLUMNS_MAX];
};
/* Appends a column's title. Titles beyond ROW_COLUMNS_MAX are dropped. */
void row_header_add(struct row_header *header, const char *title, size_t length);

/* Creates a reader for the rows of one table. `file` and `header` are borrowed until row_close. */
struct row *row_new(struct inventory *inventory, const struct table_kind *kind, const char *file,
                    const struct row_header *header);
void row_put(struct row *row, uint32_t position, const char *cell, size_t length);
/* Reads the current cells into the inventory, and clears them. `subject` is the part that the
 * row is about. If it is NULL, the kind's `read` function finds the part; without that function
 * the row is about the whole inventory. */
void row_take(struct row *row, uint32_t line, struct inventory_part *subject);
/* Clears the current cells without reading them. With a complaint, the row counts as a bad row. */
void row_drop(struct row *row, uint32_t line, const char *complaint);
/* Adds the notes about the table as a whole, and frees the reader. */
void row_close(struct row *row);

/* ---- for the function that reads a row ---- */

/* Returns whether the table has a column for the field. */
bool row_has(const struct row *row, enum field field);
/* Returns the field's cell, or "" if it is empty or missing. The text is valid only while the
 * current row is being read. */
const char *row_text(const struct row *row, enum field field);
/* Returns a copy of the field's cell in the inventory's arena, or NULL if the cell is empty. */
const char *row_kept(const struct row *row, enum field field);
/* Returns whether the cell equals `word`, ignoring case. "True" and "False" also match their
 * translations in a localized spreadsheet. */
bool row_says(const struct row *row, enum field field, const char *word);
/* Returns the field as a number, a size in bytes, or 1 for true. An empty cell gives 0. */
int64_t row_value(const struct row *row, enum field field);
/* Marks the row as bad, with the message "FILE:LINE: COLUMN: 'VALUE' complaint". Returns NULL. */
void *row_refuse(struct row *row, enum field field, const char *complaint);

#endif
