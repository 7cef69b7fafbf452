#include "tools/import/table.h"

#include <csv.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/assert.h"
#include "sim/basics.h"
#include "tools/import/row.h"

#define DELIMITERS       ",;\t|"
#define HEADER_LINES_MAX 64u
#define HEADER_BYTES_MAX (1u << 20) /* The limit for the header together with all lines above it. */

struct reading {
    struct inventory *inventory;
    const struct inventory_table *table;
    const struct table_kind *kind;
    struct row_header header;
    char delimiter;
    uint32_t line;

    struct row *row;
    /* The number of cells in the current row, and their number without trailing empty cells. */
    uint32_t count, filled;
    bool is_comment, has_ended;
};

/* ---- the kind of a table ---- */

/* Returns the kind of table for a name such as "vInfo", "tabvInfo" or "RVTools_tabvInfo.csv", or
 * NULL. */
static const struct table_kind *kind_named(const char *name)
{
    const char *tab = strcasestr(name, "RVTools_tab");
    name = tab != NULL ? tab + strlen("RVTools_") : name + strspn(name, " ");
    if (strncasecmp(name, "tab", 3) == 0) {
        name += 3;
    }
    for (const struct table_kind *kind = rvtools_tables; kind->name != NULL; kind++) {
        size_t length = strlen(kind->name);
        if (strncasecmp(name, kind->name, length) == 0 &&
            (name[length + strspn(name + length, " ")] == '\0' ||
             strcasecmp(name + length, ".csv") == 0)) {
            return kind;
        }
    }
    return NULL;
}

bool table_is_without_bearing(const char *name)
{
    return kind_named(name) != NULL && kind_named(name)->rules == NULL;
}

static bool has_columns(const struct reading *reading, const struct table_kind *kind,
                        const char *names)
{
    return names != NULL &&
           columns_include(kind, kind->required, reading->header.reduced, reading->header.count) &&
           columns_include(kind, names, reading->header.reduced, reading->header.count);
}

/* Returns the number of different fields that the header's columns have in a table of this kind. */
static uint32_t count_fields(const struct reading *reading, const struct table_kind *kind)
{
    bool has_field[FIELDS] = {[FIELD_NONE] = true};
    uint32_t count = 0;
    for (uint32_t i = 0; i < reading->header.count; i++) {
        const struct column_rule *rule = column_match(kind, &reading->header.reduced[i]).rule;
        if (rule != NULL && !has_field[rule->field]) {
            has_field[rule->field] = true;
            count++;
        }
    }
    return count;
}

static const struct table_kind *kind_of_header(const struct reading *reading)
{
    const struct table_kind *get_vm = &hyperv_objects[0];
    if (has_columns(reading, get_vm, get_vm->telling)) {
        return get_vm;
    }
    for (const struct table_kind *kind = rvtools_tables; kind->name != NULL; kind++) {
        const bool fits = has_columns(reading, kind, kind->telling);
        /* A table with names and memory is a spreadsheet, unless vInfo gets as much out of it. */
        if (kind->lists_vms && has_columns(reading, &spreadsheet_table, "") &&
            (!fits || count_fields(reading, &spreadsheet_table) > count_fields(reading, kind))) {
            return &spreadsheet_table;
        }
        if (fits) {
            return kind;
        }
    }
    return NULL;
}

/* Initializes a CSV parser whose buffer grows by the size of the whole text. libcsv grows its
 * buffer by a fixed step, and a small step is slow for a long cell. */
static void parser_init(struct csv_parser *parser, char delimiter, size_t text_bytes)
{
    int failed = csv_init(parser, 0);
    SIM_ASSERT(failed == 0);
    csv_set_delim(parser, (unsigned char)delimiter);
    csv_set_blk_size(parser, text_bytes + 1);
}

static void on_title(void *cell, size_t length, void *header)
{
    row_header_add(header, cell, length);
}

static void split_header(struct reading *reading, const char *line, size_t length)
{
    struct csv_parser parser;
    reading->header.count = 0;
    parser_init(&parser, reading->delimiter, length);
    csv_parse(&parser, line, length, on_title, NULL, &reading->header);
    csv_fini(&parser, on_title, NULL, &reading->header);
    csv_free(&parser);
}

static size_t line_length(const char *line)
{
    size_t length = strcspn(line, "\n");
    return length + (line[length] == '\n');
}

/* Searches for a header of this kind, or of any kind if `kind` is NULL. Returns the text after
 * the header, or NULL. */
static const char *find_header(struct reading *reading, const struct table_kind *kind)
{
    const char *text = reading->table->text, *line = text;
    for (reading->line = 1; *line != '\0' && reading->line <= HEADER_LINES_MAX; reading->line++) {
        size_t length = line_length(line);
        if ((size_t)(line - text) + length > HEADER_BYTES_MAX) {
            break;
        }
        for (const char *delimiter = DELIMITERS; *delimiter != '\0'; delimiter++) {
            if (memchr(line, *delimiter, length) == NULL) {
                continue;
            }
            reading->delimiter = *delimiter;
            split_header(reading, line, length);
            if (kind == NULL) {
                reading->kind = kind_of_header(reading);
            } else if (has_columns(reading, kind, "")) {
                reading->kind = kind;
            } else {
                reading->kind = NULL;
            }
            if (reading->kind != NULL) {
                return line + length;
            }
        }
        line += length;
    }
    reading->kind = NULL;
    return NULL;
}

/* Returns whether the table's workbook has a sheet vInfo. In such a workbook, a sheet with an
 * unknown name is somebody's copy or summary. */
static bool is_beside_vinfo(const struct inventory_table *table, struct inventory_list tables)
{
    INVENTORY_EACH(table, other, tables) {
        if (table->workbook != NULL && other->workbook == table->workbook &&
            kind_named(other->name) != NULL && kind_named(other->name)->lists_vms) {
            return true;
        }
    }
    return false;
}

/* Determines the current table's kind. Returns NULL if the table is skipped or is in error. */
static const struct table_kind *kind_of(struct reading *reading, struct inventory_list tables)
{
    const struct inventory_table *table = reading->table;
    const struct table_kind *named = kind_named(table->name);
    struct inventory *inventory = reading->inventory;
    bool is_empty = table->text[strspn(table->text, " \n")] == '\0';
    bool may_be_left = table->workbook != NULL ||
                       (tables.count > 1 && strcasestr(table->name, "RVTools_tab") != NULL);
    if (named != NULL && named->rules == NULL) {
        return NULL;
    }
    if ((named != NULL && find_header(reading, named) != NULL) ||
        ((named != NULL || !is_beside_vinfo(table, tables)) &&
         find_header(reading, NULL) != NULL)) {
        return reading->kind;
    }
    if (!may_be_left && fnmatch("*.json", table->file, FNM_CASEFOLD) == 0) {
        inventory_fail(inventory,
                       "%s:1: it %s; save nothing but the command's output, in the format json",
                       table->file, is_empty ? "is empty" : "does not begin as JSON does");
    } else if (!may_be_left || (named != NULL && named->lists_vms)) {
        inventory_fail(inventory, "%s: " INVENTORY_NO_HEADER, table->file);
    } else if (!is_empty && named != NULL) {
        inventory_warn(inventory, TOPIC_UNREAD, "the table %s, which lacks one of the columns %s",
                       table->name, named->required);
    } else if (!is_empty) {
        inventory_note(inventory, &inventory->whole, TOPIC_UNKNOWN,
                       "the table %s, which Orrery does not know", table->name);
    }
    return NULL;
}

/* ---- rows ---- */

static void on_cell(void *cell, size_t length, void *context)
{
    struct reading *reading = context;
    if (reading->count == 0) {
        reading->is_comment = length > 5 && memcmp(cell, "#TYPE ", 6) == 0;
    }
    row_put(reading->row, reading->count++, cell, length);
    if (length > 0) {
        reading->filled = reading->count;
    }
}

/* Imports the CSV row that has just ended, or drops it if it is a comment or has too many values.
 * Fails the import if the file ends in the middle of the row. */
static void on_row(int terminator, void *context)
{
    struct reading *reading = context;
    uint32_t width = reading->header.count;
    char complaint[128];
    if (reading->filled > width && width < ROW_COLUMNS_MAX && reading->table->workbook == NULL) {
        snprintf(complaint, sizeof complaint,
                 "the row has %u values, but the header has %u; a value that holds '%c' needs "
                 "double quotes",
                 reading->filled, width, reading->delimiter);
        row_drop(reading->row, reading->line, complaint);
    } else if (terminator < 0 && reading->count < width && reading->count > 1) {
        inventory_fail(reading->inventory, "%s:%u: the file ends in the middle of a row",
                       reading->table->file, reading->line);
    } else if (reading->is_comment) {
        row_drop(reading->row, reading->line, NULL);
    } else {
        row_take(reading->row, reading->line, NULL);
    }
    reading->count = reading->filled = 0;
    reading->has_ended = true;
}

static void read_rows(struct reading *reading, const struct table_kind *kind)
{
    struct inventory *inventory = reading->inventory;
    struct csv_parser parser;
    const char *line = find_header(reading, kind);
    SIM_ASSERT(line != NULL);
    reading->row = row_new(inventory, kind, reading->table->file, &reading->header);
    reading->has_ended = true;
    parser_init(&parser, reading->delimiter, strlen(line));
    for (uint32_t number = reading->line + 1; *line != '\0' && !inventory_failed(inventory);
         number++) {
        size_t length = line_length(line);
        if (reading->has_ended) { /* Otherwise this line continues a quoted value. */
            reading->line = number;
            reading->has_ended = line[strspn(line, " \t")] == '\n';
        }
        csv_parse(&parser, line, length, on_cell, on_row, reading);
        line += length;
    }
    csv_set_opts(&parser, CSV_STRICT | CSV_STRICT_FINI);
    if (!inventory_failed(inventory) && csv_fini(&parser, on_cell, on_row, reading) != 0) {
        inventory_fail(inventory, "%s:%u: a double quote in this row is never closed",
                       reading->table->file, reading->line);
    }
    csv_free(&parser);
    row_close(reading->row);
}

static void read_those_of(struct reading *reading, struct inventory_list tables,
                          const struct table_kind *kind)
{
    INVENTORY_EACH(table, table, tables) {
        if (table->kind == kind && !inventory_failed(reading->inventory)) {
            reading->table = table;
            read_rows(reading, kind);
        }
    }
}

void table_read_all(struct inventory *inventory, struct inventory_list tables)
{
    struct reading *reading = checked_calloc(1, sizeof *reading);
    reading->inventory = inventory;
    INVENTORY_EACH(table, table, tables) {
        reading->table = table;
        table->kind = inventory_failed(inventory) ? NULL : kind_of(reading, tables);
    }
    read_those_of(reading, tables, &hyperv_objects[0]);
    for (const struct table_kind *kind = rvtools_tables; kind->name != NULL; kind++) {
        read_those_of(reading, tables, kind);
        if (kind->lists_vms) {
            read_those_of(reading, tables, &spreadsheet_table);
        }
    }
    free(reading);
}
