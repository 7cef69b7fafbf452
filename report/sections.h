/* report/sections.h - how a feature adds to the report, in text, HTML and JSON.
 *
 * A feature provides a file report_NAME.c with a `struct report_section`, and a row in
 * section_list.h. report_disks.c is an example. A section adds nothing to a run that does not use
 * its feature. The feature's properties are in the JSON metrics anyway (checks/judge/facts.h). */
#ifndef ORRERY_REPORT_SECTIONS_H
#define ORRERY_REPORT_SECTIONS_H

#include "report/summary/teller.h"

/* A field of a JSON document, for docs/reference/metrics.md and docs/report.schema.json. */
enum report_field_type {
    FIELD_TEXT,
    FIELD_TEXT_OR_NULL,
    FIELD_INTEGER,
    FIELD_FLAG,
    FIELD_VERDICT,
    FIELD_OUTCOME_LIMIT,
    FIELD_TEXTS,
    FIELD_INTEGERS,
    FIELD_METRICS,
    FIELD_OBJECT,
    FIELD_OBJECTS,
    FIELD_NUMBER,
    FIELD_RUN_VERDICT,
    FIELD_WORDS,
    FIELD_ANYTHING,
    FIELD_REPORT
};

struct report_field {
    const char *name;
    enum report_field_type type;
    const char *meaning;
    /* The fields of an object, or of each object in a list. A NULL name ends them. */
    const struct report_field *fields;
    bool may_miss;
};

/* The row limit of a table in the text report, unless that is verbose. */
#define SECTION_ROWS 10u

/* Where a section goes: the terminal or the HTML page. */
struct report_page {
    const struct run_result *result;
    uint32_t rows_max; /* The most rows that a table should have. */
    /* Shows a table whose first row is its headings, and frees it. NULL shows nothing. */
    void (*table)(struct report_page *page, struct report_table *table);
    /* Shows a paragraph. An empty text shows nothing. */
    void (*paragraph)(struct report_page *page, const struct report_text *text);
};

struct display; /* viz/paint/display.h */
struct json_t;

/* A section of the report. All members but the title are optional. */
struct report_section {
    const char *title; /* The heading in HTML, which appears if the section shows anything. */
    /* Adds sentences beside the verdict, after the sentences about migrations. */
    void (*tell)(const struct teller *teller);
    void (*show)(struct report_page *page);
    /* Returns whether the section is relevant to the scenario's expectations or to what
     * happened. If it is not, and the run has something else to report, the text report calls
     * `show` only with --verbose. NULL means always relevant. */
    bool (*concerns)(const struct run_result *result);
    /* Called after `show`, even if `show` is left out. */
    void (*show_always)(struct report_page *page);
    bool leads; /* The section is shown before the migrations. */
    /* Draws the next picture for the HTML page, or returns false if none is left. `*next` starts
     * at 0. The pictures precede the output of `show`. */
    bool (*draw)(const struct run_result *result, uint32_t *next, struct display *display);
    /* Sets members of the JSON document; `fields` describes them and ends with {0}. */
    void (*json)(struct json_t *document, const struct run_result *result);
    const struct report_field *fields;
};

/* All sections, in the order of the report. The list ends with NULL. */
extern const struct report_section *const report_sections[];
/* The table of migrations. Only the text report has this section, after the leading sections. */
extern const struct report_section report_section_migrations;
/* The maintenance window, and what differs from an earlier report. The HTML page begins with them. */
extern const struct report_section report_section_window, report_section_since;
/* `--since` compares its JSON. */
extern const struct report_section report_section_gaps;

#endif
