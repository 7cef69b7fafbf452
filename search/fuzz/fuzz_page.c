/* search/fuzz/fuzz_page.c - writes the HTML page that shows what a campaign found, covered, and
 * never reached. */
#include "search/fuzz/fuzz_output.h"

#include "base/report_text.h"
#include "checks/verdict/caveat.h"
#include "language/record_names.h"
#include "report/caveats/scale_note.h"
#include "report/html/report_html.h"
#include "search/fuzz/finding.h"
#include "search/fuzz/fuzz_caveats.h"
#include "search/fuzz/fuzz_verdict.h"
#include "viz/paint/xml_text.h"

#include <ctype.h>
#include <string.h>

#define FINDINGS_SHOWN 3U /* The number of new findings shown beside the verdict. */

struct section {
    const char *title, *caption;
    enum feature_kind kind;
    /* Features are grouped by the part of their name before this character. For '/', the last
     * occurrence counts. */
    char separator;
    bool has_total;     /* Unreached features are known too, so "N of M" can be shown. */
    bool is_open;       /* The groups are expanded from the start. */
    const char *prefix; /* The name prefix of the section's features, or NULL for all. */
};

/* Writes escaped text between two pieces of raw HTML. */
static void put_text(FILE *out, const char *before, const char *text, const char *after)
{
    fputs(before, out);
    xml_print(out, text);
    fputs(after, out);
}

static void put_count(FILE *out, const char *before, uint64_t count, const char *after)
{
    char figure[REPORT_FIGURE_BYTES];
    put_text(out, before, report_count(count, figure), after);
}

/* ---- coverage ---- */

static bool is_in_section(const struct section *section, const struct feature *feature)
{
    return feature->kind == section->kind &&
           (section->prefix == NULL ||
            strncmp(feature->name, section->prefix, strlen(section->prefix)) == 0);
}

static void tally_feature(struct coverage_tally *tally, const struct feature *feature)
{
    tally->known++;
    if (feature->plans > 0) {
        tally->reached++;
    }
}

static struct coverage_tally tally_section(const struct section *section,
                                           const struct coverage *coverage)
{
    struct coverage_tally tally = {0};
    for (uint32_t i = 0; i < coverage->count; i++) {
        const struct feature *each = &coverage->features[i];
        if (is_in_section(section, each)) {
            tally_feature(&tally, each);
        }
    }
    return tally;
}

/* Returns the length of the prefix of `name` that names the feature's group. */
static size_t group_length(const struct section *section, const char *name)
{
    size_t head = strcspn(name, ":");
    const char *end = section->separator == '/' ? memrchr(name, '/', head)
                                                : memchr(name, section->separator, head);
    return end != NULL ? (size_t)(end - name) : head;
}

static bool is_in_group(const struct section *section, const struct feature *feature,
                        const char *group)
{
    return feature->kind == section->kind &&
           group_length(section, feature->name) == strlen(group) &&
           strncmp(feature->name, group, strlen(group)) == 0;
}

/* Writes the description of the record kind `name`, if such a kind exists. */
static void put_record_description(FILE *out, const char *before, const char *name,
                                   const char *after)
{
    struct record_name record;
    if (record_names_find(name, &record)) {
        put_text(out, before, record.meaning, after);
    }
}

/* Writes a list item with the feature's plan count, and its name without the group and the
 * separator. */
static void put_feature(FILE *out, const struct feature *feature, const char *group)
{
    const char *rest = feature->name + strlen(group);
    if (feature->plans > 0) {
        put_count(out, "<li><b>", feature->plans, "</b>");
    } else {
        fputs("<li class=\"never\"><b>never</b>", out);
    }
    put_text(out, "<span>", *rest != '\0' ? rest + 1 : rest, "");
    put_record_description(out, " <i>", feature->name, "</i>");
    fputs("</span></li>\n", out);
}

/* Writes one group of features as an expandable line with a bar. If some coverage marks of the
 * group were reached, the missed marks stay visible while the line is collapsed. */
static void put_group(FILE *out, const struct section *section, const struct coverage *coverage,
                      const char *group)
{
    const struct feature *end = coverage->features + coverage->count;
    struct coverage_tally tally = {0};
    for (const struct feature *each = coverage->features; each < end; each++) {
        if (is_in_group(section, each, group)) {
            tally_feature(&tally, each);
        }
    }

    fputs(section->is_open ? "<details open=\"\">" : "<details>", out);
    put_text(out, "<summary><span>", group, "</span>");
    if (section->has_total) {
        fprintf(out, "<meter max=\"%u\" value=\"%u\"></meter>%u of ", tally.known, tally.reached,
                tally.reached);
    }
    fprintf(out, "%u</summary>\n", tally.known);
    put_record_description(out, "<p class=\"caption\">", group, "</p>");

    fputs("<ul>", out);
    for (const struct feature *each = coverage->features; each < end; each++) {
        if (is_in_group(section, each, group)) {
            put_feature(out, each, group);
        }
    }

    fputs("</ul></details>\n<ul>", out);
    for (const struct feature *each = coverage->features; each < end; each++) {
        bool is_missed_mark = each->kind == FEATURE_MARK && each->plans == 0;
        if (is_missed_mark && tally.reached > 0 && !section->is_open &&
            is_in_group(section, each, group)) {
            put_feature(out, each, group);
        }
    }
    fputs("</ul>\n", out);
}

static void put_section(FILE *out, const struct section *section, const struct coverage *coverage)
{
    if (tally_section(section, coverage).known == 0) {
        return;
    }
    struct arena arena = {0};
    struct coverage groups = {0};
    for (uint32_t i = 0; i < coverage->count; i++) {
        const char *name = coverage->features[i].name;
        if (is_in_section(section, &coverage->features[i])) {
            coverage_feature(&groups, section->kind,
                             arena_copy(&arena, name, group_length(section, name)));
        }
    }
    put_text(out, "<section class=\"coverage\"><h2>", section->title, "</h2>\n");
    put_text(out, "<p class=\"caption\">", section->caption, "</p>\n");
    for (uint32_t i = 0; i < groups.count; i++) {
        put_group(out, section, coverage, groups.features[i].name);
    }
    fputs("</section>\n", out);
    coverage_close(&groups);
    arena_close(&arena);
}

/* Returns whether all subjects run server images. The software under test is then the user's, so
 * the coverage of Orrery's own code is irrelevant. */
static bool has_only_servers(const struct fuzz *fuzz)
{
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        if (!fuzz_output_tests_guests(each)) {
            return false;
        }
    }
    return fuzz->subjects != NULL;
}

/* Writes the sections that count the plans by fault kind, by oracle and by range value. */
static void put_plan_counts(FILE *out, const struct fuzz *fuzz)
{
    static const struct section sections[] = {
        {"Faults",
         "How often each kind was planned. The others were not drawn yet, fit no scenario, or are "
         "ruled out by "
         "--faults or --max-down.",
         FEATURE_WORLD, ':', .has_total = true},
        {"Oracles", "In how many plans each had something to judge.", FEATURE_WORLD, ':',
         .has_total = true},
        {"Worlds", "How many plans had each value of the scenario's ranges.", FEATURE_WORLD, ':',
         .has_total = true},
    };

    enum { FAULTS, JUDGED, WORLDS, TABLES };
    struct coverage tables[TABLES] = {0};
    struct arena arena = {0};

    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        for (uint32_t i = 0; i < catalog_count; i++) {
            if (fuzz_output_tests_guests(each) && each->injected[i] == 0 &&
                !catalog_has(&catalog[i], CATALOG_NEEDS_IMAGE)) {
                continue;
            }
            const char *name = arena_print(
                &arena, "%s: %s", catalog_family_names[catalog[i].family], catalog[i].name);
            coverage_feature(&tables[FAULTS], FEATURE_WORLD, name)->plans += each->injected[i];
        }

        for (uint32_t i = 0; i < ORACLES; i++) {
            if (fuzz_output_tests_guests(each) && each->judged[i] == 0 && i != ORACLE_SERVICES) {
                continue;
            }
            const char *name = arena_print(&arena, "all oracles: %s", oracle_name((enum oracle)i));
            coverage_feature(&tables[JUDGED], FEATURE_WORLD, name)->plans += each->judged[i];
        }

        for (uint32_t i = 0; i < each->coverage.count; i++) {
            const struct feature *value = &each->coverage.features[i];
            if (value->kind == FEATURE_WORLD) {
                const char *name = arena_print(&arena, "%s: %s", each->file, value->name);
                coverage_feature(&tables[WORLDS], FEATURE_WORLD, name)->plans += value->plans;
            }
        }
    }

    for (uint32_t i = 0; i < TABLES; i++) {
        put_section(out, &sections[i], &tables[i]);
        coverage_close(&tables[i]);
    }
    arena_close(&arena);
}

/* ---- results ---- */

static void put_new_findings(FILE *out, const struct fuzz *fuzz)
{
    uint32_t count = 0;
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        for (const struct fuzz_finding *finding = each->findings; finding != NULL;
             finding = finding->next) {
            if (!finding->known && finding_leader(each, finding) == NULL &&
                count++ < FINDINGS_SHOWN) {
                put_text(out, "<p><b>", each->name, ":</b> ");
                const struct failure_parts parts = failure_told(&finding->verdict.failure);
                put_text(out, "", finding->verdict.failure.message, "");
                if (parts.cause[0] != '\0') {
                    put_text(out, "<br/>Likely cause: <code>", parts.cause, "</code>");
                }
                fputs("</p>\n", out);
            }
        }
    }
}

static void put_doubt(FILE *out, const char *text)
{
    put_text(out, "<li>", text, "</li>\n");
}

/* Writes a list of what was not judged or not met, for each subject that has any. */
static void put_doubts(FILE *out, const struct fuzz *fuzz)
{
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        struct command_results results = fuzz_verdict_of_subject(fuzz, each);
        bool has_doubt = false;
        for (uint32_t i = 0; i < results.list.count; i++) {
            has_doubt |= fuzz_output_is_doubt(&results.list.items[i]);
        }
        if (has_doubt) {
            put_text(out, "<section class=\"findings\"><h2>Not judged or not met in ", each->name,
                     "</h2>\n<ul>\n");
            fuzz_output_doubts(&results.list, NULL, out, put_doubt);
            fputs("</ul></section>\n", out);
        }
        verdict_list_close(&results.list);
    }
}

static void put_caveats(FILE *out, const struct fuzz *fuzz)
{
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        struct command_results results = fuzz_verdict_of_subject(fuzz, each);
        if (caveats_next(&results.list, NULL) != NULL) {
            put_text(out, "<p><b>", each->name, "</b></p>\n<ul>\n");
            fuzz_caveats_print(&results.list, out, put_doubt);
            fputs("</ul>\n", out);
        }
        verdict_list_close(&results.list);
    }
}

/* Begins the HTML page, and writes the campaign's verdict, totals and new findings. */
static void put_verdict(FILE *out, const struct fuzz *fuzz)
{
    static const char *const styles[] = {
        [RUN_PASS] = "pass", [RUN_FAIL] = "fail", [RUN_UNKNOWN] = "unknown"};
    struct fuzz_totals totals = fuzz_output_count(fuzz);
    struct command_results results = fuzz_verdict_of(fuzz);
    const enum run_verdict verdict = verdict_of(&results.list);
    const bool is_skipped = fuzz_verdict_is_skipped(&results.list);
    const char *style = styles[is_skipped ? RUN_UNKNOWN : verdict];
    const char *word = test_outcome_word(
        is_skipped ? TEST_SKIPPED : test_outcome_of(command_results_status(&results)));

    html_begin(out, word, "Fuzzing campaign");
    fprintf(out, "<div class=\"verdict %s\"><p class=\"word\">%s</p>", style, word);
    put_count(out, "<p class=\"lead\">", totals.findings,
              totals.findings == 1 ? " finding" : " findings");
    if (totals.known > 0) {
        put_count(out, " (", totals.known, " known)");
    }
    put_count(out, " in ", totals.plans, totals.plans == 1 ? " plan</p>" : " plans</p>");
    put_new_findings(out, fuzz);

    const struct verdict_result *decider = verdict_decider(&results.list);
    if (decider != NULL && fuzz_output_is_doubt(decider)) {
        struct report_text text = {0};
        verdict_describe(&text, decider);
        text.bytes[0] = (char)toupper((unsigned char)text.bytes[0]);
        put_text(out, "<p>", text.bytes, ".</p>\n");
    }

    put_caveats(out, fuzz);
    fprintf(out, "%.1f s of CPU time.%s</div>\n", fuzz->runner.cpu_seconds,
            *fuzz->runner.signal != 0 ? " A signal stopped the campaign." : "");
    verdict_list_close(&results.list);
}

/* Writes the section's headline figure: the number of its features that were reached. */
static void put_figure(FILE *out, const struct section *section, const struct coverage *coverage)
{
    struct coverage_tally tally = tally_section(section, coverage);
    if (tally.known == 0) {
        return;
    }
    fprintf(out, "<div><dt>%s</dt><dd>%u", section->title, tally.reached);
    if (section->has_total) {
        fprintf(out, " of %u", tally.known);
    }
    fputs("</dd></div>\n", out);
}

static void put_scenarios(FILE *out, const struct fuzz *fuzz)
{
    static const char *const headings[] = {"plans",      "faults", "failed",
                                           "not judged", "bred",   "probes"};
    const char *alignment = has_only_servers(fuzz) ? "lrrrr" : "lrrrrrr";
    const size_t columns = strlen(alignment) - 1;
    struct report_table *table = report_table_new(alignment);
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "scenario");
    for (size_t i = 0; i < columns; i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        const uint64_t counts[] = {
            each->plans,   each->faults,  each->failed,
            each->unknown, each->mutated, coverage_tally(&each->coverage, FEATURE_MARK).reached};
        report_cell(table, "%s", each->name);
        for (size_t i = 0; i < columns; i++) {
            report_cell(table, "%s", report_count(counts[i], figure));
        }
        report_row(table, NULL);
    }
    /* Long paths wrap, instead of pushing the last column off the page. */
    fputs("<style>table.cards td:first-child { white-space: normal; overflow-wrap: anywhere; }"
          "</style>\n",
          out);
    html_table(out, table);
    report_table_free(table);
}

/* Writes each line of a failure's account as an item of a list. */
static void put_account(FILE *out, const char *account)
{
    fputs(*account != '\0' ? "<ul>\n" : "", out);
    for (const char *line = account; *line != '\0';) {
        struct report_text text = {0};
        const size_t length = strcspn(line, "\n");
        report_add(&text, "%.*s", (int)length, line);
        put_text(out, "<li>", text.bytes, "</li>\n");
        line += length + (line[length] == '\n');
    }
    fputs(*account != '\0' ? "</ul>\n" : "", out);
}

static void put_finding(FILE *out, const struct fuzz_subject *subject,
                        const struct fuzz_finding *finding)
{
    put_text(out, finding->known ? "<p><b>known: " : "<p><b>", finding->verdict.failure.message,
             "</b>");
    put_count(out, ", in ", finding->count, finding->count == 1 ? " plan</p>\n" : " plans</p>\n");
    put_account(out, fuzz_output_precursors(subject, finding).bytes);
    put_account(out, finding->verdict.failure.account);
    put_text(out, "<pre>", finding->items != NULL ? finding->items : "", "");
    put_text(out, "$ ", finding->repeat, "");
    if (finding->explain != NULL) {
        put_text(out, "\n$ ", finding->explain, "");
    }
    put_text(out, "</pre>\n<details class=\"aside\"><summary>Its scenario</summary><pre>",
             finding->text != NULL ? finding->text : finding->file, "</pre></details>\n");
}

static void put_findings(FILE *out, const struct fuzz_subject *subject)
{
    put_text(out, "<section class=\"findings\"><h2>Findings in ", subject->name, "</h2>\n");
    fuzz_output_each_finding(subject, out, put_finding);
    fputs("</section>\n", out);
}

/* The coverage sections for cluster scenarios, for server scenarios, and for both. Each list
 * ends with an entry that has no title. */
static const struct section cluster_sections[] = {
    {"Probes",
     "The rare paths that node software marks with RT_SOMETIMES. Open a line to see how many "
     "plans reached each.",
     FEATURE_MARK, '/', .has_total = true},
    {"Points",
     "The kinds of calls that node software was seen to make, and how many plans struck each.",
     FEATURE_INJECTION_POINT, ':', .has_total = true},
    {"Kinds of records", "Some report a bug, and should never be reached.", FEATURE_RECORD, '.',
     .has_total = true},
    {"States", "The states, steps, reasons and flags in records, without names and figures.",
     FEATURE_STATE, '.', .has_total = false},
    {"Transitions", "Two different states that one machine recorded in a row.", FEATURE_TRANSITION,
     ':', .has_total = false},
    {"Depths of recovery", "How many plans had one kind of recovery at least 2, 4, 8 or 16 times.",
     FEATURE_DEPTH, ':', .has_total = false},
    {0},
};
static const struct section server_sections[] = {
    {"Assertions reached", "In how many plans each was reached and true.", FEATURE_MARK, ':',
     .has_total = true, .is_open = true, .prefix = FEATURE_GUEST_PREFIX},
    {"Single faults", "For each kind of fault, the servers and instants at which it struck alone.",
     FEATURE_SINGLE_FAULT, ':', .has_total = true},
    {"Kinds of calls that met a fault",
     "The writes, syncs and messages of the servers, and how many plans aimed a fault at each.",
     FEATURE_INJECTION_POINT, ':', .has_total = true},
    {"Pairs of an event and a fault", "For each event, how many plans added each fault to it.",
     FEATURE_PAIR, ':', .has_total = true},
    {0},
};
static const struct section common_sections[] = {
    {"Expectations that were never reached",
     "In so many plans each spoke of something that did not happen.", FEATURE_UNREACHED, ':',
     .is_open = true},
    {"Remarks on workloads", "In how many plans each was made.", FEATURE_REMARK, ':',
     .is_open = true},
    {0},
};

bool fuzz_output_html(const void *context, FILE *out)
{
    const struct fuzz *fuzz = context;
    const struct section *sections = has_only_servers(fuzz) ? server_sections : cluster_sections;

    put_verdict(out, fuzz);
    const struct report_text notice = scale_note_text(fuzz_output_count(fuzz).scale, NULL);
    if (notice.length > 0) {
        fputs("<p><b>These runs are scaled.</b> ", out);
        xml_print(out, notice.bytes);
        fputs("</p>\n", out);
    }

    fputs("<style>.findings p, .findings li { overflow-wrap: anywhere; }"
          ".findings pre { white-space: pre-wrap; }"
          ".findings details + p { margin-top: 28px; }</style>\n",
          out);
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        if (each->findings != NULL) {
            put_findings(out, each);
        }
    }
    put_doubts(out, fuzz);

    fputs("<dl class=\"figures\">\n", out);
    for (const struct section *each = sections; each->title != NULL && each->kind != FEATURE_DEPTH;
         each++) {
        put_figure(out, each, &fuzz->coverage);
    }
    fputs("</dl>\n", out);

    put_scenarios(out, fuzz);
    for (const struct section *each = common_sections; each->title != NULL; each++) {
        put_section(out, each, &fuzz->coverage);
    }
    for (const struct section *each = sections; each->title != NULL; each++) {
        put_section(out, each, &fuzz->coverage);
    }
    put_plan_counts(out, fuzz);
    return fputs("</main>\n</body>\n</html>\n", out) >= 0;
}
