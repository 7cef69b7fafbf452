#include "report/text_tables.h"

#include "report/report_private.h"

#include <ctype.h>
#include <string.h>

struct text_section {
    /* Must be first, so that a pointer to it can be cast to this struct. */
    struct report_page page;
    FILE *out; /* NULL if nothing is to be printed. */
    bool has_content;
};

/* Returns the stream, after an empty line has been printed on it, or NULL. */
static FILE *begin_block(struct report_page *page)
{
    struct text_section *section = (struct text_section *)page;
    section->has_content = true;
    if (section->out != NULL) {
        (void)fputc('\n', section->out);
    }
    return section->out;
}

static void show_table(struct report_page *page, struct report_table *table)
{
    if (table != NULL) {
        FILE *out = begin_block(page);
        if (out != NULL) {
            report_table_print(out, table);
        }
        report_table_free(table);
    }
}

static void show_paragraph(struct report_page *page, const struct report_text *text)
{
    FILE *out = text->length > 0 ? begin_block(page) : NULL;
    if (out != NULL) {
        report_wrap(out, 0, 0, text->bytes);
    }
}

/* Prints the tables and paragraphs of `show`, which may be NULL. Returns whether it has any. */
static bool print(FILE *out, const struct run_result *result,
                  void (*show)(struct report_page *page))
{
    struct text_section section = {
        .page = {result, result->verbose ? UINT32_MAX : SECTION_ROWS, show_table, show_paragraph},
        .out = out};
    if (show != NULL) {
        show(&section.page);
    }
    return section.has_content;
}

static bool is_shown(const struct run_result *result, const struct report_section *section)
{
    return result->verbose || section->concerns == NULL || section->concerns(result) ||
           !report_has_story(result);
}

void text_tables_print(FILE *out, const struct run_result *result, bool leading)
{
    for (const struct report_section *const *each = report_sections; *each != NULL; each++) {
        if ((*each)->leads == leading) {
            (void)print(out, result, is_shown(result, *each) ? (*each)->show : NULL);
            (void)print(out, result, (*each)->show_always);
        }
    }
    if (leading) {
        (void)print(out, result, report_section_migrations.show);
    }
}

void text_tables_add_omitted(struct report_text *list, const struct run_result *result,
                             size_t bytes_max)
{
    for (const struct report_section *const *each = report_sections; *each != NULL; each++) {
        const char *title = (*each)->title;
        if (is_shown(result, *each) || !print(NULL, result, (*each)->show)) {
            continue;
        }
        if (list->length + strlen(title) + strlen(", , ...") > bytes_max) {
            report_add(list, ", ...");
            return;
        }
        report_add(list, "%s%c%s", list->length > 0 ? ", " : "", tolower((unsigned char)title[0]),
                   title + 1);
    }
}
