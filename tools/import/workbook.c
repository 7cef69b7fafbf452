#include "tools/import/workbook.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "sim/basics.h"
#include "tools/import/xml_archive.h"

#define ROWS_MAX     1048576u /* The same limit as in Excel. */
#define COLUMNS_MAX  16384u
#define VALUE_BYTES  512u /* Longer values are truncated. */
#define EXPONENT_MAX 30
#define DECIMALS_MAX 9

struct buffer {
    char *bytes;
    size_t length, room;
};

struct relationship {
    const char *id, *type, *part;
};

struct sheet {
    const char *name, *id;
};

struct workbook {
    struct inventory *inventory;
    const char *file;
    struct xml_archive *archive;
    size_t kept_bytes;
    const char *folder; /* The folder against which the targets of relationships are resolved. */
    struct inventory_list relationships, sheets;
    /* The shared strings, each zero-terminated, and a uint32_t offset for each. */
    struct buffer strings, offsets;

    /* The sheet, and the cell or shared string, that are being read. */
    const char *place;
    struct buffer table;
    uint32_t row, column, written_column; /* All three count from 1. */
    char type[16], value[VALUE_BYTES];
    size_t value_length;
    bool in_value, in_phonetics;
};

static bool is(const char *name, const char *word)
{
    return name[0] == word[0] && strcmp(name, word) == 0;
}

/* Appends `count` bytes to a buffer, or `count` copies of `filler` if `bytes` is NULL. Records
 * an error if the workbook's size limit is exceeded. */
static void append(struct workbook *book, struct buffer *buffer, const void *bytes, size_t count,
                   char filler)
{
    book->kept_bytes += count;
    if (book->kept_bytes > WORKBOOK_TEXT_BYTES_MAX) {
        inventory_fail(book->inventory,
                       "%s: the workbook and its cells have more than %zu MiB; delete the sheets "
                       "or clusters that you do not need",
                       book->file, WORKBOOK_TEXT_BYTES_MAX >> 20);
        return;
    }
    if (buffer->length + count >= buffer->room) {
        buffer->room = 2 * (buffer->length + count) + 1;
        buffer->bytes = checked_realloc(buffer->bytes, buffer->room);
    }
    if (bytes != NULL) {
        memcpy(buffer->bytes + buffer->length, bytes, count);
    } else {
        memset(buffer->bytes + buffer->length, filler, count);
    }
    buffer->length += count;
}

static const char *kept(struct workbook *book, const char *text)
{
    return arena_copy(&book->inventory->arena, text, strnlen(text, VALUE_BYTES));
}

/* ---- which parts there are ---- */

/* Resolves a relationship's target to the name of a part in the archive. */
static const char *part_at(struct workbook *book, const char *target)
{
    const char *folder = target[0] == '/' ? "" : book->folder;
    size_t length = strlen(folder);
    while (target[0] == '/' || strncmp(target, "./", 2) == 0 || strncmp(target, "../", 3) == 0) {
        if (target[1] == '.' && length > 0) {
            const char *slash = memrchr(folder, '/', length - 1);
            length = slash != NULL ? (size_t)(slash + 1 - folder) : 0;
        }
        target = strchr(target, '/') + 1;
    }
    return arena_print(&book->inventory->arena, "%.*s%.255s", (int)length, folder, target);
}

static void on_relationship(void *context, const char *name, const char **attributes)
{
    struct workbook *book = context;
    const char *type = strrchr(xml_attribute(attributes, "Type"), '/');
    if (is(name, "Relationship") && type != NULL &&
        book->relationships.count < XML_ARCHIVE_PARTS_MAX) {
        struct relationship *new = arena_alloc(&book->inventory->arena, sizeof *new);
        *new =
            (struct relationship){kept(book, xml_attribute(attributes, "Id")), kept(book, type + 1),
                                  part_at(book, xml_attribute(attributes, "Target"))};
        inventory_append(book->inventory, &book->relationships, new);
    }
}

/* Loads the relationships of a part, replacing the current list. The part "" is the package
 * itself. */
static void read_relationships(struct workbook *book, const char *part)
{
    const char *slash = strrchr(part, '/'), *name = slash != NULL ? slash + 1 : part;
    book->folder = arena_copy(&book->inventory->arena, part, (size_t)(name - part));
    book->relationships = (struct inventory_list){0};
    xml_archive_read(book->archive,
                     arena_print(&book->inventory->arena, "%s_rels/%s.rels", book->folder, name),
                     (struct xml_reader){.begin = on_relationship, .context = book});
}

/* Returns the first relationship with this ID and this type, or NULL. A NULL argument matches
 * anything. */
static const struct relationship *related(const struct workbook *book, const char *id,
                                          const char *type)
{
    for (uint32_t i = 0; i < book->relationships.count; i++) {
        const struct relationship *one = book->relationships.items[i];
        if ((id == NULL || is(one->id, id)) && (type == NULL || is(one->type, type))) {
            return one;
        }
    }
    return NULL;
}

/* Adds the name and relationship ID of a `sheet` element to the workbook's list of sheets, and
 * ignores other elements. */
static void on_sheet(void *context, const char *name, const char **attributes)
{
    struct workbook *book = context;
    if (!is(name, "sheet")) {
        return;
    }
    if (book->sheets.count == WORKBOOK_SHEETS_MAX) {
        inventory_fail(book->inventory, "%s: the workbook has more than %u sheets", book->file,
                       WORKBOOK_SHEETS_MAX);
    }
    struct sheet *sheet = arena_alloc(&book->inventory->arena, sizeof *sheet);
    *sheet = (struct sheet){kept(book, xml_attribute(attributes, "name")),
                            kept(book, xml_attribute(attributes, "id"))};
    inventory_append(book->inventory, &book->sheets, sheet);
}

/* ---- values: the text of <v> and of each <t>, but not the reading aids of <rPh> ---- */

static void mark_value(struct workbook *book, const char *name, bool begins)
{
    if (is(name, "rPh")) {
        book->in_phonetics = begins;
    }
    book->in_value = begins && !book->in_phonetics && (is(name, "t") || is(name, "v"));
}

static void on_text(void *context, const char *text, size_t length)
{
    struct workbook *book = context;
    if (book->in_value) {
        size_t room = VALUE_BYTES - 1 - book->value_length;
        memcpy(book->value + book->value_length, text, length < room ? length : room);
        book->value_length += length < room ? length : room;
    }
}

/* Returns the collected value, and starts a new one. Escapes such as "_x000D_" are decoded, and
 * control characters become blanks. */
static const char *take_value(struct workbook *book)
{
    char *out = book->value;
    book->value[book->value_length] = '\0';
    book->value_length = 0;
    for (const char *at = book->value; *at != '\0'; at++) {
        if (at[0] == '_' && at[1] == 'x' && strspn(at + 2, "0123456789abcdefABCDEF") == 4 &&
            at[6] == '_') {
            uint32_t code = (uint32_t)strtoul(at + 2, NULL, 16);
            bool is_surrogate = code >= 0xd800 && code < 0xe000;
            uint32_t printable = code;
            if (code < ' ') {
                printable = ' ';
            } else if (is_surrogate) {
                printable = UTF8_REPLACEMENT;
            }
            out += utf8_write(printable, out);
            at += 6;
        } else {
            *out++ = (char)((unsigned char)*at < ' ' ? ' ' : *at);
        }
    }
    *out = '\0';
    return book->value;
}

static void on_string_begin(void *context, const char *name, const char **attributes)
{
    (void)attributes;
    mark_value(context, name, true);
}

static void on_string_end(void *context, const char *name)
{
    struct workbook *book = context;
    mark_value(book, name, false);
    if (is(name, "si")) {
        uint32_t offset = (uint32_t)book->strings.length;
        const char *value = take_value(book);
        append(book, &book->offsets, &offset, sizeof offset, 0);
        append(book, &book->strings, value, strlen(value) + 1, 0);
    }
}

/* Returns the shared string whose decimal index is in `value`. Fails the import and returns "" if
 * there is none. */
static const char *shared_string(struct workbook *book, const char *value)
{
    char *end = NULL;
    uint32_t offset = 0;
    unsigned long index = strtoul(value, &end, 10);
    if (end == value || index >= book->offsets.length / sizeof offset) {
        inventory_fail(book->inventory,
                       "%s:%u: the workbook is damaged: it has no shared string '%.20s'",
                       book->place, book->row, value);
        return "";
    }
    memcpy(&offset, book->offsets.bytes + index * sizeof offset, sizeof offset);
    return book->strings.bytes + offset;
}

/* Rewrites a number as X2 requires: "1.5E+3" gives "1500", and "4.096" gives "4.0960". Other
 * text is returned unchanged. */
static const char *plain_number(const char *value, char out[2 * VALUE_BYTES])
{
    const char *whole = value + (value[0] == '-');
    long whole_count = (long)strspn(whole, "0123456789"), exponent = 0;
    const char *fraction = whole + whole_count + (whole[whole_count] == '.');
    long count = whole_count + (long)strspn(fraction, "0123456789");
    char *end = (char *)fraction + (count - whole_count), *at = out;
    if (*end == 'e' || *end == 'E') {
        exponent = strtol(end + 1, &end, 10);
    }
    if (count == 0 || *end != '\0' || exponent > EXPONENT_MAX || exponent < -EXPONENT_MAX) {
        return value;
    }
    long point = whole_count + exponent;
    at = stpcpy(at, value[0] == '-' ? "-" : "");
    for (long i = point > 0 ? 0 : point - 1; i < point + DECIMALS_MAX; i++) {
        at = stpcpy(at, i == point ? "." : "");
        char digit;
        if (i < 0 || i >= count) {
            digit = '0';
        } else if (i < whole_count) {
            digit = whole[i];
        } else {
            digit = fraction[i - whole_count];
        }
        *at++ = digit;
    }
    while (at[-1] == '0') {
        at--;
    }
    at -= at[-1] == '.';
    stpcpy(at, at - out > 4 && at[-4] == '.' ? "0" : "");
    return out;
}

/* ---- sheets ---- */

static void fail_at_reference(struct workbook *book, const char *reference)
{
    inventory_fail(book->inventory,
                   "%s:%u: the workbook is damaged: a row or cell '%.20s' is out of order or range",
                   book->place, book->row, reference);
}

/* Starts the row that `reference` names, adding empty lines for skipped rows. Without a
 * reference, a row or a cell follows its predecessor. */
static void begin_row(struct workbook *book, const char *reference)
{
    unsigned long row = *reference != '\0' ? strtoul(reference, NULL, 10) : book->row + 1;
    if (row <= book->row || row > ROWS_MAX) {
        fail_at_reference(book, reference);
        return;
    }
    append(book, &book->table, NULL, row - (book->row > 0 ? book->row : 1), '\n');
    book->row = (uint32_t)row;
    book->column = 0;
    book->written_column = 1;
}

/* Starts a cell in the column of a reference such as "C7", or in the next column if none is given.
 * Fails the import if the cell is out of order or out of range. */
static void begin_cell(struct workbook *book, const char *reference, const char *type)
{
    uint32_t column = 0;
    for (const char *at = reference; isalpha((unsigned char)*at) && column <= COLUMNS_MAX; at++) {
        column = 26 * column + (uint32_t)(toupper((unsigned char)*at) - 'A' + 1);
    }
    if (column == 0) {
        column = book->column + 1;
    }
    if (column <= book->column || column > COLUMNS_MAX || book->row == 0) {
        fail_at_reference(book, reference);
    }
    book->column = column;
    book->value_length = 0;
    *stpncpy(book->type, type, sizeof book->type - 1) = '\0';
}

/* Appends the cell's value to the sheet's CSV text, quoted and in its column. An empty cell adds
 * nothing. */
static void end_cell(struct workbook *book)
{
    char number[2 * VALUE_BYTES], quoted[4 * VALUE_BYTES + 2], *out = quoted;
    const char *value = take_value(book);
    if (*value == '\0' || book->column < book->written_column) {
        return;
    }
    if (is(book->type, "s")) {
        value = shared_string(book, value);
    } else if (is(book->type, "b")) {
        value = is(value, "1") || is(value, "true") ? "True" : "False";
    } else if (is(book->type, "n") || is(book->type, "")) {
        value = plain_number(value, number);
    }
    *out++ = '"';
    for (; *value != '\0'; value++) {
        *out++ = *value;
        if (*value == '"') {
            out = stpcpy(out, "\"");
        }
    }
    *out++ = '"';
    append(book, &book->table, NULL, book->column - book->written_column, ',');
    append(book, &book->table, quoted, (size_t)(out - quoted), 0);
    book->written_column = book->column;
}

static void on_sheet_begin(void *context, const char *name, const char **attributes)
{
    mark_value(context, name, true);
    if (is(name, "c")) {
        begin_cell(context, xml_attribute(attributes, "r"), xml_attribute(attributes, "t"));
    } else if (is(name, "row")) {
        begin_row(context, xml_attribute(attributes, "r"));
    }
}

static void on_sheet_end(void *context, const char *name)
{
    mark_value(context, name, false);
    if (is(name, "c")) {
        end_cell(context);
    }
}

/* Converts a worksheet to CSV text, and appends it to `tables`. */
static void read_sheet(struct workbook *book, const struct sheet *sheet,
                       struct inventory_list *tables)
{
    const struct relationship *relationship = related(book, sheet->id, NULL);
    book->place = arena_print(&book->inventory->arena, "%s[%s]", book->file, sheet->name);
    if (relationship == NULL) {
        inventory_fail(book->inventory, "%s: the workbook is damaged: the sheet has no content",
                       book->place);
    }
    /* Skip sheets of charts or macros. */
    if (relationship == NULL || !is(relationship->type, "worksheet")) {
        return;
    }
    book->table = (struct buffer){0};
    book->row = book->column = 0;
    xml_archive_read(book->archive, relationship->part,
                     (struct xml_reader){on_sheet_begin, on_sheet_end, on_text, book});
    append(book, &book->table, "\n", 2, 0);
    struct inventory_table *table = arena_alloc(&book->inventory->arena, sizeof *table);
    *table = (struct inventory_table){.file = book->place,
                                      .name = sheet->name,
                                      .workbook = book->file,
                                      .text = book->table.bytes};
    inventory_append(book->inventory, tables, table);
}

/* Reads the workbook's list of sheets, its relationships and its shared strings. */
static void read_outline(struct workbook *book)
{
    if (xml_archive_has(book->archive, "_rels/.rels")) {
        read_relationships(book, "");
    }
    const struct relationship *document = related(book, NULL, "officeDocument");
    if (document != NULL && strcasestr(document->part, ".bin") == NULL) {
        xml_archive_read(book->archive, document->part,
                         (struct xml_reader){.begin = on_sheet, .context = book});
    }
    if (document == NULL || book->sheets.count == 0) {
        inventory_fail(
            book->inventory,
            "%s: it is an archive, but no .xlsx workbook; unpack it, or save it as .xlsx",
            book->file);
        return;
    }
    read_relationships(book, document->part);
    const struct relationship *strings = related(book, NULL, "sharedStrings");
    if (strings != NULL && xml_archive_has(book->archive, strings->part)) {
        xml_archive_read(book->archive, strings->part,
                         (struct xml_reader){on_string_begin, on_string_end, on_text, book});
    }
}

void workbook_read(struct inventory *inventory, const char *file, const char *bytes, size_t length,
                   bool (*skips)(const char *name), struct inventory_list *tables)
{
    struct workbook book = {.inventory = inventory,
                            .file = file,
                            .archive = xml_archive_open(inventory, file, bytes, length),
                            .kept_bytes = length};
    if (book.archive == NULL) {
        return;
    }
    read_outline(&book);
    for (uint32_t i = 0; i < book.sheets.count && !inventory_failed(inventory); i++) {
        const struct sheet *sheet = book.sheets.items[i];
        if (!skips(sheet->name)) {
            read_sheet(&book, sheet, tables);
        }
    }
    free(book.strings.bytes);
    free(book.offsets.bytes);
    xml_archive_close(book.archive);
}
