/* search/validate/validation_print.c - a validation as text, as JSON and as a page. */
#include "search/validate/validation.h"

#include "base/json_output.h"
#include "base/terminal.h"
#include "checks/verdict/caveat.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/scale_note.h"
#include "report/html/report_html.h"
#include "report/report.h"
#include "sim/basics.h"
#include "viz/paint/xml_text.h"

#include <ctype.h>
#include <string.h>

#define PART_NAMES_MAX     8u  /* A finding only counts the parts beyond these. */
#define INVENTORY_ROWS_MAX 20u /* Longer inventory tables are printed only in verbose output. */
#define INDENT             6u
#define CHANGE_INDENT      10u

static const struct {
    const char *word, *label, *style;
} results[CHECK_RESULTS] = {
    [CHECK_SKIPPED] = {"skipped", "-", "skipped"},    [CHECK_PASS] = {"pass", "pass", "pass"},
    [CHECK_WARNING] = {"warning", "WARN", "unknown"}, [CHECK_UNKNOWN] = {"unknown", "?", "unknown"},
    [CHECK_FAIL] = {"fail", "FAIL", "fail"},
};

void finding_add_sentence(struct report_text *text, const struct finding *finding)
{
    uint32_t count = 0;
    for (const struct finding_part *part = finding->parts; part != NULL; part = part->next) {
        const char *separator = part->next != NULL ? ", " : " and ";
        if (count++ < PART_NAMES_MAX) {
            report_add(text, "%s%s", count > 1 ? separator : "", part->name);
        }
    }
    if (count > PART_NAMES_MAX) {
        report_add(text, " and %u more", count - PART_NAMES_MAX);
    }
    report_add(text, "%s%s.", count > 0 ? " " : "", finding->problem);
}

/* Returns the product's command that mends a finding, or NULL. */
static const char *command_of(const struct finding *finding)
{
    return finding->blemish != NULL ? finding->blemish->command : NULL;
}

/* Returns the first word of the report. Warnings qualify a PASS. */
static const char *verdict_word_of(const struct validation *validation)
{
    const enum run_verdict verdict = verdict_of(&validation->results);
    if (verdict == RUN_PASS) {
        return validation->result == CHECK_WARNING ? "WARN" : "PASS";
    }
    return verdict == RUN_FAIL ? "FAIL" : "UNKNOWN";
}

static struct report_text counts_of(const struct validation *validation)
{
    static const char *const verbs[CHECK_RESULTS] = {"skipped", "passed", "with warnings",
                                                     "could not run", "failed"};
    struct report_text text = {0};
    uint32_t counts[CHECK_RESULTS] = {0}, total = 0, failures = 0;
    const char *separator = ": ";
    for (const struct check *check = validation->checks; check != NULL; check = check->next) {
        counts[check->result]++;
        total++;
        for (const struct finding *entry = check->findings; entry != NULL; entry = entry->next) {
            failures += entry->result == CHECK_FAIL;
        }
    }
    report_add(&text, "%s%u check%s", validation->was_interrupted ? "Interrupted. " : "", total,
               total == 1 ? "" : "s");
    for (uint32_t i = CHECK_RESULTS; i-- > 0;) {
        if (counts[i] > 0) {
            report_add(&text, "%s%u %s", separator, counts[i],
                       i == CHECK_UNKNOWN && validation->was_interrupted ? "not finished"
                                                                         : verbs[i]);
            if (i == CHECK_FAIL && failures > counts[i]) {
                report_add(&text, " (with %u findings)", failures);
            }
            separator = ", ";
        }
    }
    return text;
}

/* Returns the worst result in one short sentence, for the top of the page. */
static struct report_text short_headline_of(const struct validation *validation)
{
    static const char *const verbs[CHECK_RESULTS] = {"did not apply", "passed", "warned",
                                                     "could not run", "failed"};
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0;
    for (const struct check *check = validation->checks; check != NULL; check = check->next) {
        count += check->result == validation->result;
    }
    if (validation->was_interrupted) {
        report_add(&text, "The validation was interrupted.");
    } else if (validation->nothing_checked != NULL) {
        report_add(&text, "The chosen checks do not apply.");
    } else if (validation->result <= CHECK_WARNING && validation->failures.critical_parts != NULL) {
        report_add(&text, "%s", validation->failures.lead);
    } else {
        report_add(&text, "%s %s.", report_plural(count, "check", "checks", figure),
                   verbs[validation->result]);
    }
    return text;
}

/* Calls `print` for each sentence that follows the headline. */
static void each_sentence(const struct validation *validation, FILE *out,
                          void (*print)(FILE *, const char *))
{
    if (validation->nothing_checked != NULL) {
        print(out, validation->nothing_checked);
    }
    if (validation->stand_in_words != NULL) {
        print(out, validation->stand_in_words);
    }
    if (validation->export_words != NULL) {
        struct report_text text = {0};
        report_add(&text, "T%s.", validation->export_words + 1);
        print(out, text.bytes);
    }
    struct report_text clauses = {0};
    const uint32_t caveats = caveats_describe(&clauses, &validation->caveats, REPORT_CAVEATS_TOLD);
    if (caveats > 0) {
        struct report_text text = {0};
        report_add(&text, "%s: %s.", caveats == 1 ? "Caveat" : "Caveats", clauses.bytes);
        print(out, text.bytes);
    }
    for (uint32_t i = 0; i < validation->failures.sentences.count; i++) {
        print(out, validation->failures.sentences.items[i]);
    }
    if (validation->has_proposal) {
        print(out, "The nodes are no cluster yet, and were tested as if they formed one.");
    }
    if (validation->scale > 1) {
        struct report_text text = {0};
        report_add(
            &text,
            "The tests of failures are scaled by %lld; confirm a narrow margin with --scale 1.",
            (long long)validation->scale);
        print(out, text.bytes);
    }
}

/* Calls `print` for each finding, the worst results first. */
static void each_finding(const struct validation *validation, FILE *out,
                         void (*print)(FILE *, const struct check *, const struct finding *))
{
    for (enum check_result result = CHECK_FAIL; result > CHECK_PASS; result--) {
        for (const struct check *check = validation->checks; check != NULL; check = check->next) {
            for (const struct finding *entry = check->findings; entry != NULL;
                 entry = entry->next) {
                if (entry->result == result) {
                    print(out, check, entry);
                }
            }
        }
    }
}

static void count_row(void *count, uint32_t number, const char *const *cells, uint32_t cell_count,
                      const char *note)
{
    (void)cells, (void)cell_count, (void)note;
    *(uint32_t *)count = number;
}

/* For the whole file and for each cluster, prints a heading, the table of checks, and the
 * inventory tables that have at most `rows_max` rows. */
static void each_table(const struct validation *validation, uint32_t rows_max, FILE *out,
                       void (*heading)(FILE *, const char *),
                       void (*print)(FILE *, const struct report_table *))
{
    const struct listing *listing = validation->listings;
    for (const struct check *check = validation->checks; check != NULL;) {
        const char *cluster = check->cluster;
        struct report_table *table = report_table_new("lll");
        struct report_text title = {0};
        report_add(&title, "%s%s", cluster != NULL ? "Cluster " : "Whole file",
                   cluster != NULL ? cluster : "");
        heading(out, title.bytes);

        report_cell(table, "check");
        report_cell(table, "result");
        report_cell(table, "what was done");
        report_row(table, NULL);
        for (; check != NULL && check->cluster == cluster; check = check->next) {
            report_cell(table, "%s", check->name);
            report_cell(table, "%s", results[check->result].label);
            report_cell(table, "%s", check->summary);
            report_row(table, NULL);
        }
        print(out, table);
        report_table_free(table);

        for (; listing != NULL && listing->cluster == cluster; listing = listing->next) {
            uint32_t rows = 0;
            report_table_each(listing->table, count_row, &rows);
            if (rows <= rows_max && listing->table != validation->failures.table) {
                print(out, listing->table);
            }
        }
    }
}

/* Prints the heading and the table of the headrooms, if there are any. */
static void print_headrooms(const struct headroom *headroom, FILE *out,
                            void (*heading)(FILE *, const char *),
                            void (*print)(FILE *, const struct report_table *))
{
    static const char *const headings[] = {"part", "room for", "headroom", "note"};
    static const char *const growths[HEADROOM_KINDS] = {[HEADROOM_VMS] = "more VMs",
                                                        [HEADROOM_MEMORY] = "or larger VMs",
                                                        [HEADROOM_SPACE] = "data",
                                                        [HEADROOM_REPLICATION] = "replication",
                                                        [HEADROOM_POOL] = "pool data"};
    if (headroom == NULL) {
        return;
    }
    struct report_table *table = report_table_new("llll");
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    for (; headroom != NULL; headroom = headroom->next) {
        report_cell(table, "%s", headroom->part);
        report_cell(table, "%s", growths[headroom->kind]);
        report_cell(table, "%s", headroom->amount);
        report_cell(table, "%s", headroom->note);
        report_row(table, NULL);
    }
    heading(out, "Margins");
    print(out, table);
    report_table_free(table);
}

/* ---- text ---- */

static void print_finding(FILE *out, const struct check *check, const struct finding *finding)
{
    struct report_text text = {0};
    finding_add_sentence(&text, finding);
    fprintf(out, "\n%-*s%s%s%s\n%*s", INDENT, results[finding->result].label, check->name,
            check->cluster != NULL ? " of " : "", check->cluster != NULL ? check->cluster : "",
            INDENT, "");
    report_wrap(out, INDENT, INDENT, text.bytes);
    for (const char *line = finding->detail; line != NULL && *line != 0;) {
        int length = (int)strcspn(line, "\n");
        fprintf(out, "%*s%.*s\n", INDENT + 2, "", length, line);
        line += length + (line[length] == '\n');
    }
    fprintf(out, "%*s-> ", INDENT, "");
    report_wrap(out, INDENT + 3, INDENT + 3, finding->remedy);
    if (command_of(finding) != NULL) {
        terminal_print(out, "%*s%s\n", INDENT + 3, "", command_of(finding));
    }
}

static void print_heading(FILE *out, const char *title)
{
    fprintf(out, "\n== %s ==\n", title);
}

static void print_table(FILE *out, const struct report_table *table)
{
    fputc('\n', out);
    report_table_print(out, table);
}

static void print_sentence(FILE *out, const char *sentence)
{
    fprintf(out, "%*s", INDENT, "");
    report_wrap(out, INDENT, INDENT, sentence);
}

/* Returns the number of rows above which an inventory table is left out. */
static uint32_t inventory_rows_max(enum validation_detail detail)
{
    if (detail == VALIDATION_VERBOSE) {
        return UINT32_MAX;
    }
    return detail == VALIDATION_SHORT ? 0 : INVENTORY_ROWS_MAX;
}

static struct report_text headline_of(const struct validation *validation)
{
    struct report_text headline = counts_of(validation);
    if (validation->failures.lead != NULL) {
        report_add(&headline, ". %s", validation->failures.lead);
    }
    return headline;
}

bool validation_print(const struct validation *validation, enum validation_detail detail, FILE *out)
{
    const struct failure_report *failures = &validation->failures;
    const bool is_verbose = detail == VALIDATION_VERBOSE;
    const struct report_text headline = headline_of(validation);
    fprintf(out, "%s  ", verdict_word_of(validation));
    report_wrap(out, (uint32_t)strlen(verdict_word_of(validation)) + 2, INDENT, headline.bytes);
    if (validation->changes.count > 0) {
        fputc('\n', out);
        for (uint32_t i = 0; i < validation->changes.count; i++) {
            report_wrap(out, 0, CHANGE_INDENT, validation->changes.items[i]);
        }
        fputc('\n', out);
    }
    each_sentence(validation, out, print_sentence);
    each_finding(validation, out, print_finding);
    if (failures->table != NULL) {
        print_heading(out, "Single failures");
        print_table(out, is_verbose ? failures->table : failures->short_table);
        fputc('\n', out);
        report_wrap(out, 0, 0, failures->note);
    }
    print_headrooms(validation->headrooms, out, print_heading, print_table);
    if (detail != VALIDATION_SHORT || validation->was_interrupted) {
        each_table(validation, inventory_rows_max(detail), out, print_heading, print_table);
    }
    if (!is_verbose) {
        fputs("\n--verbose and --html have each check, each failure and the whole inventory.\n",
              out);
    }
    return ferror(out) == 0;
}

/* ---- HTML ---- */

static void html_element(FILE *out, const char *tag, const char *text)
{
    fprintf(out, "<%s>", tag);
    xml_print(out, text);
    fprintf(out, "</%s>\n", tag);
}

/* Prints a remedy as a paragraph. Text between backquotes is scenario syntax, and becomes a
 * <code> element. */
static void html_remedy(FILE *out, const char *text)
{
    fputs("<p><b>What to change:</b> ", out);
    for (bool is_code = false; *text != 0; is_code = !is_code) {
        struct report_text piece = {0};
        size_t length = strcspn(text, "`");
        report_add(&piece, "%.*s", (int)length, text);
        fputs(is_code ? "<code>" : "", out);
        xml_print(out, piece.bytes);
        fputs(is_code ? "</code>" : "", out);
        text += length + (text[length] == '`');
    }
    fputs("</p>\n", out);
}

static void html_finding(FILE *out, const struct check *check, const struct finding *finding)
{
    struct report_text text = {0};
    finding_add_sentence(&text, finding);
    fprintf(out, "<section class=\"verdict %s\"><p class=\"word\">%s %s%s",
            results[finding->result].style, results[finding->result].label, check->name,
            check->cluster != NULL ? " of " : "");
    xml_print(out, check->cluster != NULL ? check->cluster : "");
    fputs("</p>\n", out);
    html_element(out, "p", text.bytes);
    if (finding->detail != NULL) {
        html_element(out, "pre", finding->detail);
    }
    html_remedy(out, finding->remedy);
    if (command_of(finding) != NULL) {
        html_element(out, "pre", command_of(finding));
    }
    fputs("</section>\n", out);
}

static void html_heading(FILE *out, const char *title)
{
    fputs("</section>\n<section>", out);
    html_element(out, "h2", title);
}

static void html_sentence(FILE *out, const char *sentence)
{
    html_element(out, "p", sentence);
}

bool validation_html(const struct validation *validation, FILE *out)
{
    struct report_text counts = counts_of(validation), title = {0};
    report_add(&title, "Validation of %s", validation->file);
    html_begin(out, verdict_word_of(validation), title.bytes);

    const enum run_verdict verdict = verdict_of(&validation->results);
    enum check_result shown = verdict == RUN_FAIL ? CHECK_FAIL : CHECK_UNKNOWN;
    if (verdict == RUN_PASS) {
        shown = validation->failures.critical_parts != NULL ? CHECK_WARNING : validation->result;
    }
    fprintf(out, "<section><div class=\"verdict %s\"><p class=\"word\">%s</p><p class=\"lead\">",
            results[shown].style, verdict_word_of(validation));
    const struct report_text lead = short_headline_of(validation);
    xml_print(out, lead.bytes);
    fputs("</p>\n", out);

    const char *failures = validation->failures.lead;
    if (failures != NULL && strcmp(failures, lead.bytes) != 0) {
        html_sentence(out, failures);
    }
    each_sentence(validation, out, html_sentence);
    report_add(&counts, ".");
    html_sentence(out, counts.bytes);
    fputs("</div>\n", out);

    for (uint32_t i = 0; i < validation->changes.count; i++) {
        html_sentence(out, validation->changes.items[i]);
    }
    each_finding(validation, out, html_finding);
    if (validation->failures.table != NULL) {
        html_heading(out, "Single failures");
        fputs("<div class=\"failures\">", out);
        html_table(out, validation->failures.table);
        fputs("</div>\n", out);
        html_sentence(out, validation->failures.note);
    }

    print_headrooms(validation->headrooms, out, html_heading, html_table);
    each_table(validation, UINT32_MAX, out, html_heading, html_table);
    fputs("</section>\n</main>\n</body>\n</html>\n", out);
    return ferror(out) == 0;
}

/* ---- JSON ---- */

static json_t *json_check(const struct check *check)
{
    json_t *findings = json_array();
    for (const struct finding *entry = check->findings; entry != NULL; entry = entry->next) {
        struct report_text text = {0};
        json_t *parts = json_array();
        finding_add_sentence(&text, entry);
        for (const struct finding_part *part = entry->parts; part != NULL; part = part->next) {
            json_array_append_new(parts, json_output_text(part->name));
        }
        json_array_append_new(
            findings,
            json_pack("{ss so so so so}", "result", results[entry->result].word, "parts", parts,
                      "problem", json_output_text(text.bytes), "remedy",
                      json_output_text(entry->remedy), "detail",
                      entry->detail != NULL ? json_output_text(entry->detail) : json_null()));
        if (entry->blemish != NULL) {
            json_object_set_new(json_array_get(findings, json_array_size(findings) - 1), "blemish",
                                json_output_text(entry->blemish->key));
        }
    }
    return json_pack("{ss ss? ss ss so}", "name", check->name, "cluster", check->cluster, "result",
                     results[check->result].word, "summary", check->summary, "findings", findings);
}

struct json_rows {
    const char *cluster;
    json_t *rows;
    char keys[REPORT_TABLE_COLUMNS][REPORT_FIGURE_BYTES];
};

/* Appends a table row as a JSON object. Row 0 holds the headings, which become the keys. */
static void json_row(void *context, uint32_t number, const char *const *cells, uint32_t count,
                     const char *note)
{
    struct json_rows *table = context;
    (void)note;
    if (number == 0) {
        for (uint32_t i = 0; i < count; i++) {
            for (size_t j = 0; cells[i][j] != 0 && j + 1 < sizeof table->keys[i]; j++) {
                table->keys[i][j] = (char)(cells[i][j] == ' ' ? '_' : tolower(cells[i][j]));
            }
        }
        return;
    }
    json_t *row = json_pack("{ss?}", "cluster", table->cluster);
    for (uint32_t i = 0; i < count; i++) {
        json_object_set_new(row, table->keys[i], json_output_text(cells[i]));
    }
    json_array_append_new(table->rows, row);
}

static json_t *json_headrooms(const struct headroom *headroom)
{
    static const char *const words[HEADROOM_KINDS][2] = {
        [HEADROOM_VMS] = {"vms", "count"},     [HEADROOM_MEMORY] = {"memory", "percent"},
        [HEADROOM_SPACE] = {"space", "bytes"}, [HEADROOM_REPLICATION] = {"replication", "bps"},
        [HEADROOM_POOL] = {"pool", "bytes"},
    };
    json_t *array = json_array();
    for (; headroom != NULL; headroom = headroom->next) {
        json_array_append_new(array, json_pack("{ss so sI ss so}", "name", words[headroom->kind][0],
                                               "part", json_output_text(headroom->part), "value",
                                               (json_int_t)headroom->value, "unit",
                                               words[headroom->kind][1], "sentence",
                                               json_output_text(headroom->sentence)));
    }
    return array;
}

/* Returns the names of the single points of failure as an array, or JSON null if the search for
 * them was skipped or inconclusive. */
static json_t *json_critical_parts(const struct failure_report *failures)
{
    if (failures->lead == NULL || failures->check->result == CHECK_SKIPPED) {
        return json_null();
    }
    json_t *array = json_array();
    for (const struct critical_part *part = failures->critical_parts; part != NULL;
         part = part->next) {
        json_array_append_new(array, json_output_text(part->name));
    }
    return array;
}

bool validation_json(const struct validation *validation, FILE *out)
{
    json_t *checks = json_array(), *inventory = json_object();
    for (const struct check *check = validation->checks; check != NULL; check = check->next) {
        json_array_append_new(checks, json_check(check));
    }
    for (const struct listing *entry = validation->listings; entry != NULL; entry = entry->next) {
        if (json_object_get(inventory, entry->name) == NULL) {
            json_object_set_new(inventory, entry->name, json_array());
        }
        struct json_rows rows = {.cluster = entry->cluster,
                                 .rows = json_object_get(inventory, entry->name)};
        report_table_each(entry->table, json_row, &rows);
    }
    json_t *document =
        json_pack("{si so ss so so so}", "schema", 1, "file", json_output_text(validation->file),
                  "result", results[validation->result].word, "checks", checks, "inventory",
                  inventory, "margins", json_headrooms(validation->headrooms));
    struct report_text headline = {0};
    report_add(&headline, "%s %s", verdict_word_of(validation), headline_of(validation).bytes);
    json_object_set_new(document, "headline", json_output_text(headline.bytes));
    json_object_set_new(document, "single_points_of_failure",
                        json_critical_parts(&validation->failures));
    json_object_set(document, "state", validation->state);
    if (validation->changes.count > 0) {
        json_t *changes = json_array();
        for (uint32_t i = 0; i < validation->changes.count; i++) {
            json_array_append_new(changes, json_output_text(validation->changes.items[i]));
        }
        json_object_set_new(document, "changes", changes);
    }
    json_object_set_new(document, "results", verdict_list_json(&validation->results));
    report_caveats_json(document, &validation->caveats);
    json_object_set_new(document, "interrupted", json_boolean(validation->was_interrupted));
    scale_note_json(document, (struct scale_note){.divisor = validation->scale}, NULL);
    bool written = json_output_dump(document, out, JSON_INDENT(2)) == 0 && fputc('\n', out) != EOF;
    json_decref(document);
    return written;
}
