/* testbed/report/text_tables.h - chooses the sections of the text report and their rows, and prints them.
 *
 * If they need more lines than there are, they get room in the order of their rank (sections.h):
 * first each for a few rows, then for more. */
#ifndef ORRERY_TESTBED_TEXT_TABLES_H
#define ORRERY_TESTBED_TEXT_TABLES_H

#include "testbed/report/sections.h"

#define TEXT_TABLES_MAX 32U

struct text_tables {
    const struct run_result *result;
    struct text_table {
        const struct report_section *section;
        uint32_t rows, lines; /* as chosen; both 0 if it is left out */
        uint32_t usual_lines;
    } items[TEXT_TABLES_MAX];
    uint32_t count;
};

/* Chooses all that concern the run. */
void text_tables_init(struct text_tables *tables, const struct run_result *result);
/* The lines that are printed however few there are. */
uint32_t text_tables_least(const struct text_tables *tables);
void text_tables_fit(struct text_tables *tables, uint32_t lines);
void text_tables_print(FILE *out, const struct text_tables *tables, bool leading);
/* Continues a list with what was left out: ", more rows, disks, replicas". */
void text_tables_add_omitted(struct report_text *list, const struct text_tables *tables);

/* Counts the lines that are written to `out`. */
struct line_counter {
    FILE *out;
    char *bytes;
    size_t length;
};
void line_counter_init(struct line_counter *counter);
uint32_t line_counter_close(struct line_counter *counter);

#endif
