/* testbed/import/row.h - the rows of a table, one at a time, under the rules of its columns.
 *
 *     row_new ──► row_put for each cell ──► row_take ──► ... ──► row_close
 *
 *  R1. A row with a value that cannot be read is left out as a whole, with a warning.
 *  R2. If that happens to most rows of a table of VMs, the table is wrong, and the first complaint
 *      is an error of the inventory.
 *  R3. A lone cell, or a label with a colon and one value, is a remark and names no part. In a
 *      table of VMs it is a bad row, for it may be a VM whose cells have run together. */
#ifndef ORRERY_TESTBED_ROW_H
#define ORRERY_TESTBED_ROW_H

#include "testbed/import/columns.h"

#define ROW_COLUMNS_MAX 1024u

/* Copies a cell without the blanks around it. Excel's no-break spaces count as blanks. */
void row_trim(const char *cell, size_t length, char *out, size_t capacity);

struct row_header {
    uint32_t count;
    char titles[ROW_COLUMNS_MAX][COLUMN_TITLE_BYTES];
    struct column_title reduced[ROW_COLUMNS_MAX];
};
/* Titles beyond the limit are dropped. */
void row_header_add(struct row_header *header, const char *title, size_t length);

/* `file` and `header` are borrowed until it is closed. */
struct row *row_new(struct inventory *inventory, const struct table_kind *kind, const char *file,
                    const struct row_header *header);
void row_put(struct row *row, uint32_t position, const char *cell, size_t length);
/* Reads the cells that were put, and empties them. `subject` is the part that the row is about if
 * its kind cannot tell; NULL is the whole inventory. */
void row_take(struct row *row, uint32_t line, struct inventory_part *subject);
/* Empties them without reading. With a complaint, the row counts as a bad one. */
void row_drop(struct row *row, uint32_t line, const char *complaint);
/* Writes the notes on the table as a whole. */
void row_close(struct row *row);

/* ---- for the function that reads a row ---- */

bool row_has(const struct row *row, enum field field);
/* "" if it is empty. Borrowed until that function returns. */
const char *row_text(const struct row *row, enum field field);
/* A lasting copy; NULL if it is empty. */
const char *row_kept(const struct row *row, enum field field);
/* Without regard to case; True and False may be in the language of a spreadsheet. */
bool row_says(const struct row *row, enum field field, const char *word);
/* A number, a size in bytes, or 1 for true; 0 if it is empty. */
int64_t row_value(const struct row *row, enum field field);
/* Makes it a bad row: "FILE:LINE: COLUMN: 'VALUE' complaint". Returns NULL. */
void *row_refuse(struct row *row, enum field field, const char *complaint);

#endif
