#include "report/report.h"

#include "base/terminal.h"
#include "checks/judge/cluster/skip_reasons.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/caveat.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/state.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/exact_run.h"
#include "report/caveats/model_notes.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/report_versions.h"
#include "report/caveats/scale_note.h"
#include "report/caveats/settling.h"
#include "report/report_plug.h"
#include "report/report_private.h"
#include "report/report_script.h"
#include "report/sections.h"
#include "report/summary/account.h"
#include "report/summary/leading_failure.h"
#include "report/summary/opening.h"
#include "report/text_tables.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

/* Verdicts of expectations stand in one column where the texts are not longer than this. */
#define EXPECT_COLUMNS 60u
#define BLEMISHES_TOLD 8U
#define DEFAULTS_TOLD  3u
#define EXPECT_INDENT  8u /* behind "expect" */

/* ---- colors --------------------------------------------------------------------------------------------------------------------- */

struct text_page {
    FILE *out;
    bool color;
    const struct run_result *result;
    uint32_t indent; /* behind the verdict */
    bool begun;      /* the verdict stands */
};

/* Prints a word; the color says no more than the word. */
static void print_word(const struct text_page *page, const char *sgr, const char *word)
{
    if (page->color) {
        fprintf(page->out, "\033[%sm%s\033[0m", sgr, word);
    } else {
        fputs(word, page->out);
    }
}

static const char *const good = "1;32", *const bad = "1;31", *const doubtful = "1;33";

static const char *color_of(enum truth truth)
{
    return truth == TRUTH_TRUE ? good : truth == TRUTH_FALSE ? bad : doubtful;
}

/* ---- what happened ---------------------------------------------------------------------------------------------------------------- */

static void print_sentence(struct text_page *page, const char *text)
{
    static const enum truth truths[] = {
        [RUN_PASS] = TRUTH_TRUE, [RUN_FAIL] = TRUTH_FALSE, [RUN_UNKNOWN] = TRUTH_UNKNOWN};
    if (!page->begun) {
        const char *word = report_verdict_word(page->result->verdict);
        page->begun = true;
        page->indent = (uint32_t)strlen(word) + 2;
        print_word(page, color_of(truths[page->result->verdict]), word);
        fputs("  ", page->out);
    } else {
        fprintf(page->out, "%*s", (int)page->indent, "");
    }
    report_wrap(page->out, page->indent, page->indent + 2, text);
}

static void print_opening(struct text_page page, const struct opening *opening)
{
    for (uint32_t i = 0; i < opening->paragraph.count; i++) {
        print_sentence(&page, opening->paragraph.texts[i]);
        if (i == 0 && opening->acceptance != NULL) {
            terminal_print(page.out, "%*s%s\n", (int)page.indent + 2, "", opening->acceptance);
        }
    }
}

static void print_labelled_lines(FILE *out, const char *label, const struct opening_lines *lines)
{
    for (uint32_t i = 0; i < lines->count; i++) {
        fprintf(out, "%-*s", EXPECT_INDENT, i == 0 ? label : "");
        report_wrap(out, EXPECT_INDENT, EXPECT_INDENT + 2, lines->texts[i]);
    }
}

static void print_suggestions(FILE *out, const struct suggestions *suggestions)
{
    if (suggestions->count > 0) {
        fprintf(out, "%-*s", EXPECT_INDENT, "suggest");
        report_wrap(out, EXPECT_INDENT, EXPECT_INDENT, suggestions->sentence.bytes);
    }
    for (uint32_t i = 0; i < suggestions->count; i++) { /* indented as in a scenario */
        terminal_print(out, "  - %s\n", suggestions->conditions[i].bytes);
    }
}

static void print_settling(FILE *out, const struct run_result *result)
{
    struct settling settling = settling_open(result);
    for (uint32_t i = 0; i < settling.count; i++) {
        const struct settling_line *line = &settling.lines[i];
        const char *heading = settling_heading(&settling, i);
        if (heading != NULL) {
            fprintf(out, "%-*s", EXPECT_INDENT, i == 0 ? "settle" : "");
            report_wrap(out, EXPECT_INDENT, EXPECT_INDENT, heading);
        }
        terminal_print(out, "%*s%s%s%s\n", EXPECT_INDENT + 2, "", line->text,
                       line->place[0] != '\0' ? "    # in " : "", line->place);
    }
    settling_close(&settling);
}

/* ---- rounds ------------------------------------------------------------------------------------------------------------------------- */

static void print_table(const struct text_page *page, struct report_table *table)
{
    if (table != NULL) {
        fputc('\n', page->out);
        report_table_print(page->out, table);
        report_table_free(table);
    }
}

static void print_rounds(const struct text_page *page, uint32_t item)
{
    print_table(page, report_rounds(page->result, item, page->result->verbose));
}

static void print_why(const struct text_page *page, uint32_t item, const char *whose)
{
    struct report_why why;
    char lead[128] = "Why: ";
    report_explain(page->result, item, &why);
    if (why.text.length == 0) {
        return;
    }
    if (whose != NULL) {
        snprintf(lead, sizeof lead, "Why %s: ", whose);
    }
    fprintf(page->out, "\n%s", lead);
    report_wrap(page->out, (uint32_t)strlen(lead), 5, why.text.bytes);
}

/* ---- migrations --------------------------------------------------------------------------------------------------------------------- */

/* Each with its rounds; with its name above them where there are several. */
static void print_each_migration(const struct text_page *page, uint32_t begun)
{
    const struct scenario *scenario = page->result->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (!report_is_begun_migration(page->result, i)) {
            continue;
        }
        if (begun > 1 && judge_migration(page->result->judge, i)->round_count > 0) {
            fprintf(page->out, "\n%s: %s to %s", scenario->timeline[i].name,
                    report_moved_vm(page->result, i),
                    scenario->nodes[judge_migration(page->result->judge, i)->to_node].label.shown);
        }
        print_rounds(page, i);
        if (page->result->formula) {
            report_formula(page->out, page->result, i);
        }
        print_why(page, i, begun > 1 ? scenario->timeline[i].name : NULL);
    }
}

/* The paragraph on defaults then names the settings that decided how long the moves took. */
static bool names_a_version(const struct scenario *scenario)
{
    bool named = false;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        named |= scenario->clusters[i].version != SCENARIO_VERSION_NONE;
    }
    return named;
}

/* Of many, only the reasons of the one that was away longest. */
static void print_migrations(const struct text_page *page)
{
    sim_time away;
    uint32_t longest = report_longest_away(page->result, &away);
    uint32_t begun = report_migration_count(page->result);
    if (begun <= REPORT_TOLD_MIGRATIONS) {
        print_each_migration(page, begun);
    } else if (longest != SIM_NONE && (page->result->verbose || away >= SIM_S ||
                                       !names_a_version(page->result->scenario))) {
        print_why(page, longest, page->result->scenario->timeline[longest].name);
    }
}

/* ---- what was judged ------------------------------------------------------------------------------------------------------------------- */

void report_add_oracle(struct report_text *text, const struct oracle_verdict *verdict)
{
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "%s at %s: %s (rule: %s)", verdict->name, report_moment(verdict->at, figure),
               verdict->what, verdict->meaning);
}

/* The oracles that had something to judge, with what limited them. */
static void print_judged(const struct text_page *page)
{
    struct report_text text = {0};
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict verdict;
        oracles_verdict(page->result->oracles, (enum oracle)i, &verdict);
        if (verdict.held == TRUTH_UNKNOWN || verdict.part_of != NULL) {
            continue;
        }
        report_add(&text, "%s%s", text.length > 0 ? ", " : "", verdict.name);
        if (verdict.due_ms > 0) {
            report_add(&text, " for %u%% of the time",
                       (unsigned)report_percent(verdict.judged_ms, verdict.due_ms));
        }
        if (verdict.excuses != 0) {
            report_add(&text, " (excused: ");
            skip_reasons_add_names(&text, verdict.excuses);
            report_add(&text, ")");
        }
    }
    fputs("\njudged  ", page->out);
    report_wrap(page->out, EXPECT_INDENT, EXPECT_INDENT, text.bytes);
}

static void print_oracles(const struct text_page *page)
{
    bool judged = false, space = false;
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict verdict;
        oracles_verdict(page->result->oracles, (enum oracle)i, &verdict);
        judged = judged || verdict.held != TRUTH_UNKNOWN;
        if (verdict.held != TRUTH_FALSE || verdict.is_told_by_part) {
            continue;
        }
        if (!space) {
            fputc('\n', page->out);
            space = true;
        }
        struct report_text text = {0};
        report_add_oracle(&text, &verdict);
        fputs("oracle  ", page->out);
        print_word(page, bad, "fail");
        fputs("  ", page->out);
        report_wrap(page->out, 14, 14, text.bytes);
    }
    if (!judged) {
        fputs("\noracle  ", page->out);
        print_word(page, doubtful, "unknown");
        fputs("  none of them had anything to check\n", page->out);
    } else if (page->result->verbose) {
        print_judged(page);
    }
}

static uint32_t expect_width(const struct scenario *scenario)
{
    uint32_t width = 0;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        uint32_t length = (uint32_t)strlen(scenario->expect[i].text);
        width = length > width && length <= EXPECT_COLUMNS ? length : width;
    }
    return width;
}

void report_add_actual(struct report_text *text, const struct run_result *result, uint32_t index,
                       const struct judge_expectation *expectation)
{
    char figure[REPORT_FIGURE_BYTES];
    if (expectation->waived_by != NULL) {
        run_results_add_waiver(text, expectation);
    } else if (expectation->is_close) {
        report_add(text, "%s", expectation->actual);
    } else if (expectation->held == TRUTH_UNKNOWN) {
        run_results_add_doubt(text, result->judge, index, result->ending);
    } else if (expectation->held == TRUTH_TRUE &&
               result->scenario->expect[index].kind == SCENARIO_EXPECT_NEVER) {
        report_add(text, "never happened"); /* its last value says nothing about the run */
    } else if (expectation->held == TRUTH_TRUE && strcmp(expectation->actual, "false") == 0) {
        report_add(text, "false, as expected");
    } else {
        report_add(text, "%s", expectation->actual);
    }
    if (expectation->held == TRUTH_FALSE && expectation->decided_at != SIM_NEVER) {
        report_add(text, ", at %s", report_when(result, expectation->decided_at, figure));
    }
}

void report_each_expectation(const struct run_result *result,
                             void (*each)(void *context, uint32_t index,
                                          const struct judge_expectation *expectation),
                             void *context)
{
    static const enum truth order[] = {TRUTH_FALSE, TRUTH_UNKNOWN, TRUTH_TRUE};
    for (uint32_t pass = 0; pass < 3; pass++) {
        for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
            struct judge_expectation expectation;
            judge_expectation(result->judge, i, &expectation);
            if (expectation.held == order[pass]) {
                each(context, i, &expectation);
            }
        }
    }
}

/* How wide the columns of expectations are. */
struct expectations {
    const struct text_page *page;
    uint32_t width, verdict_width;
};

static void print_expectation(void *context, uint32_t index,
                              const struct judge_expectation *expectation)
{
    const struct expectations *all = context;
    const struct text_page *page = all->page;
    const char *expected = page->result->scenario->expect[index].text;
    struct report_text actual = {0};
    if (strlen(expected) > EXPECT_COLUMNS) { /* on lines of its own */
        fputs("expect  ", page->out);
        report_wrap(page->out, EXPECT_INDENT, EXPECT_INDENT + 2, expected);
        fprintf(page->out, "%*s    ", (int)(EXPECT_INDENT + all->width), "");
    } else {
        terminal_print(page->out, "expect  %-*s    ", (int)all->width, expected);
    }
    const char *word = report_expectation_word(expectation);
    print_word(page, expectation->waived_by != NULL ? doubtful : color_of(expectation->held), word);
    fprintf(page->out, "%*s", (int)(all->verdict_width - (uint32_t)strlen(word)), "");
    report_add_actual(&actual, page->result, index, expectation);
    terminal_print(page->out, "   %s\n", actual.bytes);
}

static void print_expectations(const struct text_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    struct expectations all = {page, expect_width(scenario), 4};
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(page->result->judge, i, &expectation);
        const uint32_t length = (uint32_t)strlen(report_expectation_word(&expectation));
        all.verdict_width = length > all.verdict_width ? length : all.verdict_width;
    }
    fputc('\n', page->out);
    report_each_expectation(page->result, print_expectation, &all);
}

static void print_early_end(const struct text_page *page)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    if (page->result->ending == RUN_ENDS_AFTER_FAILURE) {
        report_add(
            &text,
            "at %s, because the failure was certain. Figures count only so far, and the "
            "checks of the end were not made. `--set end.after-failure=1h` lets the run go on.",
            report_moment(page->result->simulated_ns, figure));
        fprintf(page->out, "%-*s", EXPECT_INDENT, "ended");
        report_wrap(page->out, EXPECT_INDENT, EXPECT_INDENT, text.bytes);
    }
}

struct default_lines {
    FILE *out;
    bool begun;
};

static void print_default(void *context, const char *text)
{
    struct default_lines *lines = context;
    fprintf(lines->out, lines->begun ? "%-*s" : "\n%-*s", EXPECT_INDENT,
            lines->begun ? "" : "default");
    report_wrap(lines->out, EXPECT_INDENT, EXPECT_INDENT + 2, text);
    lines->begun = true;
}

/* ---- the whole ------------------------------------------------------------------------------------------------------------------------------ */

/* Copies a text of several words, and shortens it between two of them if it does not fit. */
static void copy_shortened(char *out, size_t capacity, const char *text)
{
    static const char more[] = " ...";
    const size_t room = capacity - strlen(more);
    if ((size_t)snprintf(out, room, "%s", text) >= room) {
        memcpy(strrchr(out, ' '), more, sizeof more);
    }
}

size_t report_headline(const struct run_result *result, char *out, size_t capacity)
{
    struct account account;
    struct report_text text = {0};
    account_open(&account, result, true);
    report_add(&text, "%s%s: ", report_verdict_word(result->verdict),
               scale_note_of(result->scenario).divisor > 1 ? " (scaled)" : "");
    if (caveats_object(&result->results)) {
        report_add(&text, "%s; ", settling_reason(result).bytes);
    }
    report_add(&text, "%s", opening_lead(&account));
    account_close(&account);

    /* The gravest caveat gets at least half of the room. */
    struct report_text caveat = {0};
    report_add(&caveat, "; caveat: ");
    const bool has_caveat = !caveats_object(&result->results) &&
                            report_caveats_lead(&result->results) &&
                            caveats_describe(&caveat, &result->results, 1) > 0;
    copy_shortened(out, has_caveat ? capacity / 2 : capacity, text.bytes);
    if (!has_caveat) {
        return 0;
    }
    const size_t length = strlen(out);
    copy_shortened(out + length, capacity - length, caveat.bytes);
    return length;
}

/* The first moment at which something was wrong for good; SIM_NEVER: only the end. */
static sim_time failed_at(const struct run_result *result)
{
    const struct leading_failure lead = leading_failure_of(result);
    sim_time at = lead.at;
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        if (lead.finding != NULL && i != lead.expectation) {
            continue;
        }
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        at = expectation.held == TRUTH_FALSE && expectation.decided_at < at ? expectation.decided_at
                                                                            : at;
    }
    return at < result->simulated_ns ? at : SIM_NEVER;
}

/* `orrery debug` takes the words that `orrery run` does. */
static void print_debug_command(FILE *out, const struct run_result *result)
{
    const char *verb = strstr(result->repeat, " run ");
    if (result->verdict != RUN_FAIL || result->real != NULL || result->script != NULL ||
        verb == NULL) {
        return;
    }
    sim_time at = failed_at(result);
    fprintf(out, "debug   %.*s debug%s", (int)(verb - result->repeat), result->repeat,
            verb + strlen(" run"));
    if (at != SIM_NEVER) {
        fprintf(out, " --at %lld.%09llds", (long long)(at / SIM_S), (long long)(at % SIM_S));
    }
    if (result->scenario->has_servers) {
        report_plug()->print_debug_options(out, result);
    }
    fputc('\n', out);
}

/* Where an estimate leaves an expectation open. */
static void print_exact_command(FILE *out, const struct run_result *result)
{
    struct judge_expectation expectation = {0};
    for (uint32_t i = 0; i < result->scenario->expect_count && !expectation.is_close; i++) {
        judge_expectation(result->judge, i, &expectation);
    }
    const bool is_open = expectation.is_close || exact_run_after(result).is_needed;
    if (is_open && result->repeat[0] != '#') { /* an unsaved session has no command */
        char *command = exact_run_command(result->repeat);
        fprintf(out, "exact   %s\n", command);
        free(command);
    }
}

/* Says in one line what --verbose adds. */
static void print_omitted(const struct text_page *page, uint32_t sentences, bool has_notes)
{
    static const char lead[] = "more    --verbose adds ";
    struct report_text list = {0};
    char figure[REPORT_FIGURE_BYTES];
    if (has_notes) {
        report_add(&list, "notes");
    }
    if (sentences > 0) {
        report_add(&list, "%s%s", has_notes ? ", " : "",
                   report_plural(sentences, "sentence", "sentences", figure));
    }
    text_tables_add_omitted(&list, page->result, REPORT_COLUMNS - strlen(lead));
    if (list.length > 0) {
        fprintf(page->out, "%s%s\n", lead, list.bytes);
    }
}

static void print_commands(const struct text_page *page)
{
    const struct run_result *result = page->result;
    if (scale_note_of(result->scenario).divisor > 1) {
        fprintf(page->out, "basis   %s\n", scale_note_basis(result->judge).bytes);
    }
    print_exact_command(page->out, result);
    print_debug_command(page->out, result);
    if (result->real != NULL) {
        fprintf(page->out, "repeat  %s\n", result->repeat);
    } else {
        fprintf(page->out, "repeat  %s     hash %s\n", result->repeat, result->hash_text);
    }
}

static void print_state(FILE *out, const struct run_result *result)
{
    struct arena arena;
    arena_init(&arena);
    const char *state =
        state_at_start(&arena, result->scenario, result->verbose ? UINT32_MAX : BLEMISHES_TOLD);
    if (state != NULL) {
        fputc('\n', out);
        report_wrap(out, 0, 2, state);
    }
    arena_close(&arena);
}

bool report_print(FILE *out, const struct run_result *result, bool color)
{
    const struct text_page page = {.out = out, .color = color, .result = result};
    struct account account;
    account_open(&account, result, !result->verbose);
    const struct opening opening = opening_of(&account);

    print_opening(page, &opening);
    print_state(out, result);
    text_tables_print(out, result, true);
    if (opening.details.count > 0) {
        fputc('\n', out);
        print_labelled_lines(out, "details", &opening.details);
    }
    report_versions_tell(result, result->verbose ? UINT32_MAX : DEFAULTS_TOLD, print_default,
                         &(struct default_lines){.out = out});
    print_migrations(&page);
    text_tables_print(out, result, false);
    if (result->scenario->has_servers) {
        report_plug()->print_consoles(out, result);
        if (result->verbose || !scenario_boots_images(result->scenario)) {
            print_table(&page, report_plug()->pc_counters(result));
            print_table(&page, report_plug()->pc_exits(result));
        }
    }
    print_oracles(&page);
    print_expectations(&page);
    print_early_end(&page);
    print_suggestions(out, &account.suggestions);
    print_settling(out, result);
    const char *caveats = opening.model.count > 0 ? opening.model.texts[0] : NULL;
    print_omitted(&page, account.omitted, model_notes_print(out, result, caveats));
    print_commands(&page);
    account_close(&account);
    return ferror(out) == 0;
}
