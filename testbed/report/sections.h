/* testbed/report/sections.h - how a feature adds to the report, in text, HTML and JSON.
 *
 * It brings a file report_NAME.c with a `struct report_section`, and a row in sections.c.
 * report_disks.c is an example. A section adds nothing to a run that does not use its feature.
 * Its properties are in the JSON metrics anyway (testbed/judge/facts.h). */
#ifndef ORRERY_TESTBED_SECTIONS_H
#define ORRERY_TESTBED_SECTIONS_H

#include "testbed/report/teller.h"

/* A field of a JSON document, for docs/metrics.md and docs/report.schema.json. */
enum report_field_type {
    FIELD_TEXT,
    FIELD_TEXT_OR_NULL,
    FIELD_INTEGER,
    FIELD_FLAG,
    FIELD_VERDICT,
    FIELD_OUTCOME_LIMIT,
    FIELD_TEXTS,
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
    const struct report_field
        *fields; /* of an object, or of each of a list; ends with a NULL name */
    bool may_miss;
};

/* The rows of a table in the text, unless that is verbose or short of lines. */
#define SECTION_ROWS 10u

/* What a text that is short of lines keeps. */
enum section_rank { SECTION_STAYS, SECTION_ANSWERS, SECTION_EXPLAINS, SECTION_BACKGROUND };

/* Where a section goes: the terminal or the HTML page. */
struct report_page {
    const struct run_result *result;
    uint32_t rows_max; /* that a table should have */
    /* Shows a table whose first row is its headings, and frees it. NULL shows nothing. */
    void (*table)(struct report_page *page, struct report_table *table);
    /* An empty text shows nothing. */
    void (*paragraph)(struct report_page *page, const struct report_text *text);
};

struct display; /* viz/paint/display.h */
struct json_t;

/* All but the title is optional. */
struct report_section {
    const char *title; /* its heading in HTML, if it shows anything */
    /* Sentences beside the verdict, after those about migrations. */
    void (*tell)(const struct teller *teller);
    void (*show)(struct report_page *page);
    /* Whether the scenario's question or what happened concerns the section. If not, and the run has
     * another story, the text has `show` only with --verbose. NULL: it always does. */
    bool (*concerns)(const struct run_result *result);
    void (*show_always)(struct report_page *page); /* follows `show`, in any case */
    bool leads;                                    /* it is shown before the migrations */
    /* Pictures for the HTML page, before `show`. Draws the next one, or returns false. `next` starts at 0. */
    bool (*draw)(const struct run_result *result, uint32_t *next, struct display *display);
    /* Sets members of the JSON document; `fields` describes them and ends with {0}. */
    void (*json)(struct json_t *document, const struct run_result *result);
    const struct report_field *fields;
    enum section_rank rank; /* of `show` */
};

/* In the order of the report; ends with NULL. */
extern const struct report_section *const report_sections[];
/* Only the text has this one, behind the leading sections. */
extern const struct report_section report_section_migrations;

#endif
