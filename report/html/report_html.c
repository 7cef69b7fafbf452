#include "report/html/report_html.h"

#include "base/utf8.h"
#include "checks/judge/judge_pcs.h"
#include "checks/verdict/caveat.h"
#include "language/rules/intent_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/report_differences.h"
#include "report/caveats/report_validated.h"
#include "report/caveats/report_versions.h"
#include "report/caveats/scale_note.h"
#include "report/caveats/settling.h"
#include "report/cluster/maintenance_window.h"
#include "report/html/report_html_private.h"
#include "report/report_plug.h"
#include "report/sections.h"
#include "report/summary/account.h"
#include "report/summary/leading_failure.h"
#include "report/summary/order_totals.h"
#include "sim/assert.h"
#include "viz/paint/svg.h"
#include "viz/paint/xml_text.h"

#include <stdlib.h>
#include <string.h>

/* ---- texts and tables --------------------------------------------------------------------------------------------------------------- */

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* Whether the blank at `at` stands between a figure and its unit, or what it counts. */
static bool joins_figure(const char *text, size_t at)
{
    size_t begin = at;
    while (begin > 0 && text[begin - 1] != ' ' && text[begin - 1] != '(') {
        begin--;
    }
    return at > begin && is_digit(text[begin]) && is_digit(text[at - 1]);
}

static void print_plain(FILE *out, const char *text, size_t length)
{
    static const char arrow[] = "->";
    for (size_t at = 0, taken = 1; at < length; at += taken) {
        uint32_t character = utf8_read(text + at, length - at, &taken);
        if (character == ' ' && joins_figure(text, at)) {
            fputs("&#160;", out);
        } else if (strncmp(text + at, arrow, 2) == 0) {
            fputs("→", out);
            taken = 2;
        } else {
            xml_put(out, character);
        }
    }
}

/* Returns the backtick that closes the code which begins at text[at], or NULL if none begins there. Guests write backticks for other ends. */
static const char *end_of_code(const char *text, size_t at)
{
    const bool opens = text[at] == '`' && (at == 0 || text[at - 1] == ' ' || text[at - 1] == '(');
    const char *close = opens ? strchr(text + at + 1, '`') : NULL;
    return close != NULL && close > text + at + 1 && close[-1] != ' ' ? close : NULL;
}

void html_text(FILE *out, const char *text)
{
    for (size_t at = 0; text[at] != '\0';) {
        const char *close = end_of_code(text, at);
        if (close == NULL) {
            at++;
            continue;
        }
        print_plain(out, text, at);
        fputs("<code>", out);
        for (size_t taken = 1; text + (at += taken) < close;) {
            xml_put(out, utf8_read(text + at, (size_t)(close - text) - at, &taken));
        }
        fputs("</code>", out);
        text = close + 1;
        at = 0;
    }
    print_plain(out, text, strlen(text));
}

/* A table with more columns does not fit a phone, which shows each of its rows as a card. */
#define PHONE_COLUMNS 6u
#define OTHERS_SHOWN  3u
#define SCREEN_ROWS   40u

struct table_printer {
    FILE *out;
    const char *alignment;
    const char *headings[REPORT_TABLE_COLUMNS];
};

static void print_row(void *context, uint32_t number, const char *const *cells, uint32_t count,
                      const char *note)
{
    struct table_printer *printer = context;
    const char *cell = number == 0 ? "th" : "td";
    fputs(number == 0 ? "<thead><tr>" : "<tr>", printer->out);
    for (uint32_t i = 0; i < count; i++) {
        fprintf(printer->out, "<%s%s", cell,
                printer->alignment[i] == 'r' ? " class=\"figure\"" : "");
        if (number == 0) {
            printer->headings[i] = cells[i];
        } else if (strlen(printer->alignment) > PHONE_COLUMNS && printer->headings[i] != NULL) {
            fputs(" data-heading=\"", printer->out);
            xml_print(printer->out, printer->headings[i]);
            fputc('"', printer->out);
        }
        fputc('>', printer->out);
        html_text(printer->out, cells[i]);
        fprintf(printer->out, "</%s>", cell);
    }
    uint32_t missing = (uint32_t)strlen(printer->alignment) - count;
    if (missing > 0) {
        fprintf(printer->out, "<td class=\"note\" colspan=\"%u\">", missing);
        xml_print(printer->out, note != NULL ? note : "");
        fputs("</td>", printer->out);
    }
    fputs(number == 0 ? "</tr></thead>\n<tbody>" : "</tr>\n", printer->out);
}

static void count_row(void *context, uint32_t number, const char *const *cells, uint32_t count,
                      const char *note)
{
    (void)cells, (void)count, (void)note;
    *(uint32_t *)context = number;
}

/* A long table scrolls by itself, so that what follows it is not screens away. */
void html_table(FILE *out, const struct report_table *table)
{
    uint32_t rows = 0;
    report_table_each(table, count_row, &rows);
    struct table_printer printer = {.out = out, .alignment = report_table_alignment(table)};
    fprintf(out, "<div class=\"sideways%s\"><table class=\"%s\">",
            rows > SCREEN_ROWS ? " long\" tabindex=\"0" : "",
            strlen(printer.alignment) > PHONE_COLUMNS ? "cards" : "compact");
    report_table_each(table, print_row, &printer);
    fputs("</tbody></table></div>\n", out);
}

/* ---- the verdict ----------------------------------------------------------------------------------------------------------------------- */

static const char *class_of(enum truth truth)
{
    return report_truth_word(truth);
}

static const char *sign_of(enum truth truth)
{
    return truth == TRUTH_TRUE ? "✓" : truth == TRUTH_FALSE ? "✗" : "?";
}

static enum truth truth_of(const struct run_result *result)
{
    return result->verdict == RUN_PASS   ? TRUTH_TRUE
           : result->verdict == RUN_FAIL ? TRUTH_FALSE
                                         : TRUTH_UNKNOWN;
}

static void print_failed(void *context, uint32_t index, const struct judge_expectation *expectation)
{
    const struct html_page *page = context;
    struct report_text actual = {0};
    if (expectation->held != TRUTH_TRUE) {
        report_add_actual(&actual, page->result, index, expectation);
        fprintf(page->out, "<p class=\"judged %s\"><b>%s %s</b> <code>",
                class_of(expectation->held), sign_of(expectation->held),
                report_expectation_word(expectation));
        xml_print(page->out, page->result->scenario->expect[index].text);
        fputs(expectation->held == TRUTH_FALSE ? "</code>" REPORT_BUT_IT_WAS : "</code>: ",
              page->out);
        html_text(page->out, actual.bytes);
        fputs("</p>\n", page->out);
    }
}

static void print_finding(const struct html_page *page)
{
    const char *finding = leading_failure_of(page->result).finding;
    if (finding != NULL) {
        fprintf(page->out, "<p class=\"judged fail\"><b>%s finding</b> ", sign_of(TRUTH_FALSE));
        html_text(page->out, finding);
        fputs("</p>\n<p>The run has several failures:</p>\n", page->out);
    }
}

static void print_oracles(const struct html_page *page)
{
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict verdict;
        struct report_text text = {0};
        oracles_verdict(page->result->oracles, (enum oracle)i, &verdict);
        if (verdict.held == TRUTH_FALSE && !verdict.is_told_by_part) {
            report_add_oracle(&text, &verdict);
            fprintf(page->out, "<p class=\"judged fail\"><b>%s oracle</b> ", sign_of(TRUTH_FALSE));
            html_text(page->out, text.bytes);
            fputs("</p>\n", page->out);
        }
    }
}

static void print_list_item(void *context, const char *text)
{
    fputs("<li>", context);
    html_text(context, text);
    fputs("</li>\n", context);
}

/* Returns whether a line belongs under a heading, and says more than the page's headline. */
static bool is_told_under(const struct account_line *line, enum account_heading heading,
                          const char *headline)
{
    const size_t length = strlen(line->text);
    const bool is_headline =
        strncasecmp(headline, line->text, length) == 0 && strcmp(headline + length, ".") == 0;
    return line->heading == heading && !is_headline;
}

/* The sentences of one heading, beside its title. */
static void print_heading(FILE *out, const struct account *account, enum account_heading heading,
                          const char *headline)
{
    static const char *const titles[HEADINGS] = {
        [HEADING_ALARM] = "The run",       [HEADING_CAUSE] = "Cause",
        [HEADING_PROBLEMS] = "Problems",   [HEADING_ORDERS] = "Orders",
        [HEADING_LOST_DATA] = "Lost data", [HEADING_LOST_PROTECTION] = "Lost protection",
        [HEADING_DOWNTIME] = "Downtime",   [HEADING_WAITS] = "Waiting requests",
        [HEADING_CLIENTS] = "Clients",     [HEADING_FAULTS] = "What broke",
        [HEADING_OTHER] = "Also"};
    bool has_lines = false;
    for (uint32_t i = 0; i < account->count; i++) {
        has_lines |= is_told_under(&account->lines[i], heading, headline);
    }
    if (!has_lines) {
        return;
    }

    fprintf(out, "<div class=\"told\"><h3>%s</h3><ul>\n", titles[heading]);
    for (uint32_t i = 0; i < account->count; i++) {
        if (is_told_under(&account->lines[i], heading, headline)) {
            print_list_item(out, account->lines[i].text);
        }
    }
    fputs("</ul></div>\n", out);
}

/* A few faults stand near the top. What is neither harm nor the result of an order is left to the
 * folded list if there is much of it, and a failed oracle has its own paragraph. */
static uint32_t print_account(const struct html_page *page, const struct account *account,
                              const char *headline)
{
    const bool faults_lead = account_count(account, HEADING_FAULTS) <= ACCOUNT_FEW_FAULTS;
    const uint32_t others = account_count(account, HEADING_OTHER);
    const bool folds_others = others > OTHERS_SHOWN && others < account->count;
    if (strcmp(page->result->failed_by, "oracle") != 0) {
        print_heading(page->out, account, HEADING_ALARM, headline);
    }
    print_heading(page->out, account, HEADING_CAUSE, headline);
    if (faults_lead) {
        print_heading(page->out, account, HEADING_FAULTS, headline);
    }
    for (enum account_heading heading = HEADING_PROBLEMS; heading < HEADINGS; heading++) {
        if (heading == HEADING_FAULTS ? !faults_lead : heading != HEADING_OTHER || !folds_others) {
            print_heading(page->out, account, heading, headline);
        }
    }
    return account->count - account_count(account, HEADING_EXPECTATION) -
           (folds_others ? others : 0);
}

static void print_suggestions(FILE *out, const struct suggestions *suggestions)
{
    fputs("<p class=\"unasked\">", out);
    html_text(out, suggestions->sentence.bytes);
    fputs("</p>\n<pre><code>", out);
    for (uint32_t i = 0; i < suggestions->count; i++) {
        fputs(i > 0 ? "\n  - " : "  - ", out);
        xml_print(out, suggestions->conditions[i].bytes);
    }
    fputs("</code></pre>\n", out);
}

static void print_settling(FILE *out, const struct run_result *result)
{
    struct settling settling = settling_open(result);
    for (uint32_t i = 0; i < settling.count; i++) {
        const struct settling_line *line = &settling.lines[i];
        const char *heading = settling_heading(&settling, i);
        if (heading != NULL) {
            fputs(i > 0 ? "</code></pre>\n<p>And " : "<p>To settle that, ", out);
            html_text(out, heading);
            fputs("</p>\n<pre><code>", out);
        }
        fputs(heading == NULL ? "\n" : "", out);
        xml_print(out, line->text);
        fputs(line->place[0] != '\0' ? "    # in " : "", out);
        xml_print(out, line->place);
    }
    fputs(settling.count > 0 ? "</code></pre>\n" : "", out);
    settling_close(&settling);
}

/* The page may be passed on without the warnings of the terminal. */
static void print_stray_networks(FILE *out, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct report_text text = intent_rules_stray_network(scenario, i);
        if (text.length > 0) {
            fputs("<p><b>Warning:</b> ", out);
            html_text(out, text.bytes);
            fputs("</p>\n", out);
        }
    }
}

/* Prints the gravest caveats. The table of results has all. */
static void print_caveats(FILE *out, const struct verdict_list *results)
{
    struct report_text text = {0};
    const uint32_t count = caveats_describe(&text, results, REPORT_CAVEATS_TOLD);
    if (count > 0) {
        fprintf(out, "<p class=\"caveats\"><b>%s:</b> ", count == 1 ? "Caveat" : "Caveats");
        html_text(out, text.bytes);
        fputs(".</p>\n", out);
    }
}

/* Prints the verdict. A PASS is not green if it has a caveat, or a VM did not move.
 * Returns the number of sentences. With a `window`, it tells only of that and of lost data. */
static uint32_t print_verdict(const struct html_page *page, const struct maintenance_window *window)
{
    struct account account;
    const struct suggestions *suggestions = &account.suggestions;
    enum truth truth = truth_of(page->result);
    const struct verdict_list *results = &page->result->results;
    const bool has_caveats = report_caveats_lead(results) && !caveats_object(results) &&
                             caveats_next(results, NULL) != NULL;
    const bool is_harmed = truth == TRUTH_FALSE && caveats_decide(results);
    const bool is_qualified =
        truth == TRUTH_TRUE && (has_caveats || order_count_unmoved(page->result) > 0);
    account_open(&account, page->result, true);
    fprintf(page->out, "<section class=\"verdict %s\">\n<p class=\"word\">%s %s%s</p>\n",
            is_qualified ? "qualified" : class_of(truth), sign_of(truth),
            report_verdict_word(page->result->verdict),
            has_caveats ? ": no expectation failed, but there are caveats" : "");
    fputs("<p class=\"lead\">", page->out);
    const struct report_text headline =
        window != NULL && !is_harmed ? window_headline(window) : account_headline(&account);
    html_text(page->out, headline.bytes);
    fputs("</p>\n", page->out);
    if (window != NULL) {
        html_window_summary(page->out, window);
    } else {
        print_caveats(page->out, results);
    }
    print_settling(page->out, page->result);
    print_stray_networks(page->out, page->result->scenario);
    print_finding(page);
    print_oracles(page);
    report_each_expectation(page->result, print_failed, (void *)(uintptr_t)page);
    const uint32_t told = window == NULL ? print_account(page, &account, headline.bytes) : 0;
    if (window != NULL) {
        print_heading(page->out, &account, HEADING_ALARM, headline.bytes);
        print_heading(page->out, &account, HEADING_LOST_DATA, headline.bytes);
    } else if (suggestions->count > 0) {
        print_suggestions(page->out, suggestions);
    }
    account_close(&account);
    fputs("</section>\n", page->out);
    return told;
}

static void count_sentence(void *context, const char *text)
{
    (void)text;
    ++*(uint32_t *)context;
}

/* What a reader can unfold below the verdict, which had `told` sentences. */
static void print_folded(const struct html_page *page, uint32_t told)
{
    uint32_t all = 0;
    report_happened(page->result, count_sentence, &all);
    const struct report_text notice =
        scale_note_text(scale_note_of(page->result->scenario), page->result->scenario);
    if (notice.length > 0) {
        fputs("<details class=\"aside\"><summary>This run is scaled. Its figures are "
              "estimates.</summary><p>",
              page->out);
        html_text(page->out, scale_note_basis(page->result->judge).bytes);
        fputs("</p><p>", page->out);
        html_text(page->out, notice.bytes);
        fputs("</p></details>\n", page->out);
    }
    if (all > told) {
        fprintf(
            page->out,
            "<details class=\"aside\"><summary>All that happened, in %u sentences</summary><ul>\n",
            all);
        report_happened(page->result, print_list_item, page->out);
        fputs("</ul></details>\n", page->out);
    }
}

/* ---- why ------------------------------------------------------------------------------------------------------------------------------------ */

/* `whose` is NULL where there is one migration. */
static void print_why(const struct html_page *page, uint32_t item, const char *whose)
{
    struct report_why why;
    report_explain(page->result, item, &why);
    if (why.text.length > 0) {
        fputs("<div class=\"why\"><h2>Why", page->out);
        fputs(whose != NULL ? " " : "", page->out);
        xml_print(page->out, whose != NULL ? whose : "");
        fputs(":</h2> <p>", page->out);
        html_text(page->out, why.text.bytes);
        fputs("</p></div>\n", page->out);
    }
}

static void print_migration(const struct html_page *page, uint32_t item, const char *whose)
{
    uint32_t move =
        report_pictures_move(page->pictures, page->result->scenario->timeline[item].name);
    struct report_table *rounds = report_rounds(page->result, item, true);
    fputs("<section>\n", page->out);
    print_why(page, item, whose);
    (void)report_picture_rounds(page->out, page->pictures, move);
    if (rounds != NULL) {
        html_table(page->out, rounds);
        report_table_free(rounds);
    }
    (void)report_picture_memory(page->out, page->pictures, move);
    report_picture_hand_over(page->out, page->pictures, move);
    fputs("</section>\n", page->out);
}

static void print_migrations(const struct html_page *page)
{
    const struct run_result *result = page->result;
    const struct scenario *scenario = result->scenario;
    uint32_t begun = report_migration_count(result);
    sim_time away;
    uint32_t longest = report_longest_away(result, &away);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (report_is_begun_migration(result, i) &&
            (begun <= REPORT_TOLD_MIGRATIONS || i == longest)) {
            print_migration(page, i, begun > 1 ? scenario->timeline[i].name : NULL);
        }
    }
    if (begun > REPORT_TOLD_MIGRATIONS) {
        struct report_table *table = report_migrations(result, UINT32_MAX);
        fputs("<section><h2>All migrations</h2>\n", page->out);
        html_table(page->out, table);
        fputs("</section>\n", page->out);
        report_table_free(table);
    }
}

/* ---- disks ------------------------------------------------------------------------------------------------------------------------------------ */

struct html_section {
    struct report_page page; /* first, so that its address is that of the whole */
    FILE *out;
    const char *title;
    bool begun;
};

/* The heading is printed with the first thing that a section shows. */
static FILE *begin_section(struct report_page *page)
{
    struct html_section *section = (struct html_section *)page;
    if (!section->begun) {
        section->begun = true;
        fprintf(section->out, "<section><h2>%s</h2>\n", section->title);
    }
    return section->out;
}

static void show_table(struct report_page *page, struct report_table *table)
{
    if (table != NULL) {
        html_table(begin_section(page), table);
        report_table_free(table);
    }
}

static void show_paragraph(struct report_page *page, const struct report_text *text)
{
    if (text->length > 0) {
        FILE *out = begin_section(page);
        fputs("<p>", out);
        html_text(out, text->bytes);
        fputs("</p>\n", out);
    }
}

static void show_default(void *page, const char *sentence)
{
    FILE *out = begin_section(page);
    fputs("<p>", out);
    html_text(out, sentence);
    fputs(".</p>\n", out);
}

static void print_defaults(const struct html_page *page)
{
    struct html_section section = {.out = page->out, .title = "Defaults that decided"};
    report_versions_tell(page->result, UINT32_MAX, show_default, &section.page);
    fputs(section.begun ? "</section>\n" : "", page->out);
}

static void draw_section(struct report_page *page, const struct report_section *section)
{
    struct display display = {0};
    for (uint32_t next = 0; section->draw(page->result, &next, &display);) {
        FILE *out = begin_section(page);
        fputs("<div class=\"sideways\">", out);
        svg_print(out, &display,
                  &(struct svg_options){.within_page = true, .title = section->title});
        fputs("</div>\n", out);
    }
    display_free(&display);
}

static void print_sections(const struct html_page *page, bool leading)
{
    for (const struct report_section *const *section = report_sections; *section != NULL;
         section++) {
        struct html_section shown = {.page = {page->result, UINT32_MAX, show_table, show_paragraph},
                                     .out = page->out,
                                     .title = (*section)->title};
        if (*section == &report_section_window || *section == &report_section_since) {
            continue;
        }
        if ((*section)->leads == leading && (*section)->draw != NULL) {
            draw_section(&shown.page, *section);
        }
        if ((*section)->leads == leading && (*section)->show != NULL) {
            (*section)->show(&shown.page);
        }
        if ((*section)->leads == leading && (*section)->show_always != NULL) {
            (*section)->show_always(&shown.page);
        }
        if (shown.begun) {
            fputs("</section>\n", page->out);
        }
    }
}

/* ---- guests that are machines ---------------------------------------------------------------------------------------------------------------- */

static void print_ends(const struct html_page *page)
{
    for (uint32_t i = 0; i < page->result->scenario->vm_count; i++) {
        const struct judge_pc *pc = judge_pc(page->result->judge, i);
        char figure[REPORT_FIGURE_BYTES];
        if (pc->stopped_at == SIM_NEVER) {
            continue;
        }
        fputs("<p>", page->out);
        html_text(page->out, page->result->scenario->vms[i].label.shown);
        fprintf(page->out, " ended at %s: ", report_moment(pc->stopped_at, figure));
        html_text(page->out, pc->why);
        fputs("</p>\n", page->out);
        for (uint32_t line = 0; line < pc->state_count; line++) {
            fputs(line == 0 ? "<pre><code>" : "\n", page->out);
            html_text(page->out, pc->state[line]);
        }
        fputs(pc->state_count > 0 ? "</code></pre>\n" : "", page->out);
    }
}

static void print_pcs(const struct html_page *page)
{
    if (!page->result->scenario->has_servers) {
        return;
    }
    struct report_table *tables[] = {report_plug()->pc_counters(page->result),
                                     report_plug()->pc_exits(page->result)};
    if (tables[0] == NULL) {
        return;
    }
    fputs("<section><h2>PCs</h2>\n", page->out);
    print_ends(page);
    bool folds = scenario_boots_images(page->result->scenario);
    fputs(folds ? "<details><summary>Counters of the processors</summary>\n" : "", page->out);
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        if (tables[i] != NULL) {
            html_table(page->out, tables[i]);
            report_table_free(tables[i]);
        }
    }
    fputs(folds ? "</details>\n" : "", page->out);
    fputs("</section>\n", page->out);
}

/* ---- what was expected ------------------------------------------------------------------------------------------------------------------------ */

static void print_expectation(void *context, uint32_t index,
                              const struct judge_expectation *expectation)
{
    const struct html_page *page = context;
    struct report_text actual = {0};
    report_add_actual(&actual, page->result, index, expectation);
    fprintf(page->out, "<tr class=\"%s\"><td class=\"judged\">%s %s</td><td><code>",
            class_of(expectation->held), sign_of(expectation->held),
            report_expectation_word(expectation));
    xml_print(page->out, page->result->scenario->expect[index].text);
    fputs("</code></td><td>", page->out);
    html_text(page->out, actual.bytes);
    fputs("</td></tr>\n", page->out);
}

static void print_expectations(const struct html_page *page)
{
    if (page->result->scenario->expect_count == 0) {
        return;
    }
    fputs("<section><h2>Expectations</h2>\n<div class=\"sideways\"><table class=\"expected\">"
          "<thead><tr><th></th><th>expected</th><th>actual</th></tr></thead>\n<tbody>",
          page->out);
    report_each_expectation(page->result, print_expectation, (void *)(uintptr_t)page);
    fputs("</tbody></table></div></section>\n", page->out);
}

/* ---- the page ----------------------------------------------------------------------------------------------------------------------------------- */

/* Markup that a browser reads as HTML and an XML parser as XML: the script is hidden from the latter as character data. The browser is told to
 * refuse whatever the page might ask the network for. */
void html_begin(FILE *out, const char *verdict, const char *title)
{
    fputs("<!DOCTYPE html>\n<html xmlns=\"http://www.w3.org/1999/xhtml\" lang=\"en\">\n<head>\n"
          "<meta charset=\"utf-8\"/>\n"
          "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
          "style-src 'unsafe-inline'; script-src 'unsafe-inline'\"/>\n"
          "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
          "<meta name=\"color-scheme\" content=\"light dark\"/>\n<title>",
          out);
    fprintf(out, "%s: ", verdict);
    xml_print(out, title);
    fputs("</title>\n<style>\n", out);
    svg_print_style(out);
    fputs(report_html_css, out);
    fputs("</style>\n</head>\n<body>\n<header><h1>", out);
    xml_print(out, title);
    fputs("</h1></header>\n<main>\n", out);
}

static void print_difference(void *context, bool is_proxmox, const char *text)
{
    fprintf(context, "<p><b>Unlike %s:</b> ", is_proxmox ? "Proxmox VE" : "Windows");
    html_text(context, text);
    fputs(".</p>\n", context);
}

static void print_repeat(const struct html_page *page)
{
    const struct run_result *result = page->result;
    struct report_validated validated;
    struct report_text trust = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_validate(result, &validated);
    report_validated_text(&validated, &trust);
    fputs("<section class=\"repeat\"><h2>Repeat this run</h2>\n<pre><code>", page->out);
    xml_print(page->out, result->repeat);
    fputs("</code></pre>\n<p>", page->out);
    if (result->real == NULL) {
        fprintf(page->out, "hash <code>%s</code>, ", result->hash_text);
    }
    fprintf(page->out, "seed %lld, Orrery ", (long long)result->scenario->seed);
    xml_print(page->out, result->version);
    fprintf(page->out,
            ". The run ended at %s: ", report_when(result, result->simulated_ns, figure));
    xml_print(page->out, result->ended);
    fputs(".</p>\n", page->out);
    const struct report_text versions = report_versions_text(result);
    if (versions.length > 0) {
        fputs("<p><b>Version:</b> ", page->out);
        html_text(page->out, versions.bytes);
        fputs(".</p>\n", page->out);
    }
    differences_tell(result, print_difference, page->out);
    fprintf(page->out, "<p><b>%s:</b> ", result->real != NULL ? "Real" : "Model");
    html_text(page->out, result->real != NULL ? result->real : trust.bytes);
    fputs(".</p></section>\n", page->out);
}

/* A section that is left out if its picture shows nothing. */
static void print_pictured(const struct html_page *page, const char *heading,
                           bool (*draw)(FILE *out, struct report_pictures *pictures))
{
    char *picture = NULL;
    size_t length = 0;
    FILE *memory = open_memstream(&picture, &length);
    SIM_ASSERT(memory != NULL);
    bool shows = draw(memory, page->pictures);
    int closed = fclose(memory);
    SIM_ASSERT(closed == 0);
    if (shows) {
        fprintf(page->out, "<section><h2>%s</h2>\n", heading);
        fwrite(picture, 1, length, page->out);
        fputs("</section>\n", page->out);
    }
    free(picture);
}

/* Draws the rounds of the last migration of each nested guest. */
static bool draw_nested_rounds(FILE *out, struct report_pictures *pictures)
{
    const struct history *history = report_pictures_history(pictures);
    bool shows = false;
    for (uint32_t vm = 0; vm < history->vm_count; vm++) {
        if (history->vms[vm].is_nested) {
            const uint32_t move = history_move_of(history, vm, history->end);
            shows |= report_picture_rounds(out, pictures, move);
            report_picture_hand_over(out, pictures, move);
        }
    }
    return shows;
}

static void print_since(const struct html_page *page)
{
    struct html_section shown = {.page = {page->result, UINT32_MAX, show_table, show_paragraph},
                                 .out = page->out,
                                 .title = report_section_since.title};
    report_section_since.show(&shown.page);
    fputs(shown.begun ? "</section>\n" : "", page->out);
}

/* With more steps, the picture of the hosts would take a sheet, and so goes into the appendix. */
#define PICTURED_STEPS_MAX 16U

static bool picture_fits_request(const struct maintenance_window *window)
{
    uint32_t steps = 0;
    for (const struct window_period *step = window->steps; step != NULL; step = step->next) {
        steps++;
    }
    return steps <= PICTURED_STEPS_MAX;
}

/* Prints the part for a change request, in clock times, and begins the appendix, which the caller
 * ends. Returns false if the run has no window. */
static bool print_request(const struct html_page *page)
{
    struct maintenance_window window;
    char begin[REPORT_FIGURE_BYTES];
    if (!window_open(&window, page->result, report_pictures_history(page->pictures),
                     WINDOW_PLAIN_WORDS)) {
        return false;
    }

    const bool has_picture = picture_fits_request(&window);
    fputs("<div class=\"request\">\n", page->out);
    (void)print_verdict(page, &window);
    html_window(page, &window);
    print_since(page);
    if (has_picture) {
        report_pictures_set_clock(page->pictures, window_clock_of_run(&window));
        print_pictured(page, "The hosts in turn", report_picture_patch);
        report_pictures_set_clock(page->pictures, 0);
    }
    html_window_steps(page, &window);
    html_window_premises(page);

    fprintf(
        page->out,
        "<p class=\"caption\">The appendix of this page has the run in detail. It is printed "
        "only while it is unfolded.</p>\n</div>\n<details class=\"appendix\"><summary>Appendix: "
        "the run in detail</summary>\n<p>From here on, times count from the start of the "
        "simulation. The window begins at %s.</p>\n",
        report_when(page->result, window.from, begin));
    if (!has_picture) {
        print_pictured(page, "The hosts in turn", report_picture_patch);
    }
    window_close(&window);
    return true;
}

bool report_html(FILE *out, const struct run_result *result, struct recording *recording)
{
    struct html_page page = {.out = out,
                             .result = result,
                             .recording = recording,
                             .pictures = result->history != NULL
                                             ? report_pictures_of(result->history)
                                             : report_pictures_open(recording)};
    html_begin(out, report_verdict_word(result->verdict), result->scenario->name);
    const bool has_request = print_request(&page);
    const uint32_t told = print_verdict(&page, NULL);
    html_tiles(&page);
    print_folded(&page, told);
    if (!has_request) {
        print_since(&page);
        print_pictured(&page, "The hosts in turn", report_picture_patch);
    }
    print_sections(&page, true);
    print_defaults(&page);
    print_pictured(&page, "The longest interruption", report_picture_hurt);
    print_migrations(&page);
    print_pictured(&page, "Rounds that guests reported", draw_nested_rounds);
    print_sections(&page, false);
    print_pcs(&page);
    print_expectations(&page);
    fprintf(out, "<section><h2>The %s</h2>\n",
            result->scenario->cluster_count > 0 ? "cluster" : "hosts");
    (void)report_picture_world(out, page.pictures);
    fputs("</section>\n<section><h2>The whole run</h2>\n", out);
    (void)report_picture_run(out, page.pictures);
    html_links(&page);
    fputs("</section>\n", out);
    print_repeat(&page);
    html_events(&page);
    html_scenario(&page);
    fputs(has_request ? "</details>\n" : "", out);
    fputs("</main>\n<script>//<![CDATA[\n", out);
    fputs(report_html_js, out);
    fputs("//]]></script>\n</body>\n</html>\n", out);
    report_pictures_close(page.pictures);
    return ferror(out) == 0;
}
