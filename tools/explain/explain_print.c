/* tools/explain/explain_print.c - lays out stories and comparisons in lines of text. */
#include "tools/explain/explain_print.h"

#include "base/program.h"
#include "base/report_text.h"
#include "base/utf8.h"
#include "checks/oracles/oracles.h"
#include "language/load/scenario_diff.h"
#include "language/timeline/added_items.h"
#include "records/guest_records.h"
#include "records/run_records.h"
#include "testbed/run/rerun.h"
#include "tools/explain/longest_wait.h"
#include "tools/tools_plug.h"
#include "viz/captions/caption.h"
#include "viz/story/comparison.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* This limit ensures that the heading, the failure's line and the notes always fit. */
#define PARAGRAPH_LINES 4u
#define INPUTS_SHOWN    3u
#define LABEL_COLUMNS   5

/* ---- wrapping -------------------------------------------------------------------------------- */

/* Returns whether a line break at `end` would separate a figure from its unit, or minutes from
 * their seconds. */
static bool ends_with_figure(const char *text, const char *end)
{
    const char *space = memrchr(text, ' ', (size_t)(end - text));
    if (space != NULL && strncmp(space, " min ", 5) == 0) {
        return isdigit((unsigned char)end[1]);
    }
    return space != NULL && isdigit((unsigned char)space[1]) && isdigit((unsigned char)end[-1]);
}

/* Prints the words of `*text` that fit, and advances `*text` past them. Returns the columns
 * used. A recording may hold any bytes, so control characters are replaced. */
static uint32_t put_words(FILE *out, const char **text, uint32_t columns)
{
    const char *stop = *text + strlen(*text), *end = *text, *space = NULL;
    size_t taken = 0;
    for (uint32_t i = 0; i < columns && end < stop; i++) {
        (void)utf8_read(end, (size_t)(stop - end), &taken);
        end += taken;
        if (*end == ' ' && !ends_with_figure(*text, end)) {
            space = end;
        }
    }
    if (end < stop && space != NULL) {
        end = space;
    }
    uint32_t used = 0;
    for (; *text < end; *text += taken, used++) {
        char bytes[UTF8_BYTES];
        uint32_t character = utf8_read(*text, (size_t)(stop - *text), &taken);
        (void)fwrite(bytes, 1, utf8_write(character, bytes), out);
    }
    *text += strspn(*text, " ");
    return used;
}

/* Prints `text` wrapped and indented after the label `margin`, in at most PARAGRAPH_LINES lines.
 * Returns the number of lines. */
static uint32_t put_paragraph(FILE *out, const char *margin, const char *text)
{
    static const char more[] = " ...";
    uint32_t indent = (uint32_t)strlen(margin), lines = 0;
    while (*text != '\0' && lines < PARAGRAPH_LINES) {
        (void)fprintf(out, "%*s", (int)indent, lines == 0 ? margin : "");
        bool is_last = ++lines == PARAGRAPH_LINES;
        put_words(out, &text, EXPLAIN_COLUMNS - indent - (is_last ? (uint32_t)strlen(more) : 0));
        (void)fprintf(out, "%s\n", is_last && *text != '\0' ? more : "");
    }
    return lines;
}

/* Returns the column width that fits any timestamp of the run. */
static int time_columns(const struct explained *run)
{
    char widest[REPORT_FIGURE_BYTES];
    sim_time end = run->history->end;
    sim_time hours = end / (3600 * SIM_S),
             minutes = hours > 0 ? (hours * 60) + 59 : end / (60 * SIM_S);
    return (int)strlen(
        report_moment(end < 120 * SIM_S ? end : (minutes * 60 * SIM_S) + (59999 * SIM_MS), widest));
}

/* ---- one run --------------------------------------------------------------------------------- */

static void add_mark(struct report_text *text, const struct history_mark *mark)
{
    int length = (int)(mark->is_oracle ? strcspn(mark->text, ":") : strlen(mark->text));
    report_add(text, "%s '%.*s'", mark->is_oracle ? "oracle" : "expectation", length, mark->text);
}

/* Appends a sentence that says which check failed and, for an oracle, another with its rule. */
static void add_failure(struct report_text *text, const struct history_mark *failure)
{
    report_add(text, "The ");
    add_mark(text, failure);
    report_add(text, " failed.");
    for (uint32_t i = 0; i < ORACLES && failure->is_oracle; i++) {
        const char *name = oracle_name((enum oracle)i);
        if (strncmp(failure->text, name, strlen(name)) == 0 && failure->text[strlen(name)] == ':') {
            report_add(text, " Its rule: %s.", oracle_meaning((enum oracle)i));
        }
    }
}

/* Appends the opening of a story: what failed, or else that the run was interrupted, or else the
 * first expectation that could not be judged, or else that nothing failed or there are no
 * results. */
static void add_heading(struct report_text *text, const struct explained *run)
{
    const struct history *history = run->history;
    if (run->story->failure != NULL) {
        add_failure(text, run->story->failure);
        return;
    }
    if (history->complete && rerun_was_interrupted(history->recording)) {
        report_add(text, "The run was interrupted, so its recording ends early.");
        return;
    }
    if (history->complete && strcmp(story_verdict(run->story), "FAIL") == 0) {
        report_add(text, "The run did harm that no expectation allows.");
        return;
    }
    for (uint32_t i = 0; i < history->mark_count; i++) {
        if (history->marks[i].verdict == HISTORY_UNKNOWN && !history->marks[i].is_oracle) {
            report_add(text, "The ");
            add_mark(text, &history->marks[i]);
            report_add(text, " could not be judged.");
            return;
        }
    }
    const char *lack = history->complete && history->mark_count > 0
                           ? "Nothing failed, but something was not judged or not accepted."
                           : "The recording holds no results.";
    report_add(
        text, "%s %s", strcmp(story_verdict(run->story), "PASS") == 0 ? "Nothing failed." : lack,
        run->story->line_count > 0 ? "These are its main events." : "It has no events to tell.");
}

static bool follows_fault(const struct story *story)
{
    bool follows = false;
    for (uint32_t i = 0; i < story->steps.count && !follows; i++) {
        const struct step *step = &story->steps.items[i];
        follows = step->role == STEP_FAULT && step->at <= story->failure->at;
    }
    return follows;
}

/* Appends the closing remarks of a story, about an incomplete recording, further failures and
 * faults that are not shown. */
static void add_notes(struct report_text *text, const struct explained *run)
{
    const struct history *history = run->history;
    char notice[CAPTION_BYTES], figure[REPORT_FIGURE_BYTES];
    uint32_t others = 0;
    caption_notice(history, notice);
    report_add(text, "%s", notice);
    if (!history->complete && !history->running) {
        report_add(text, " '%s run' on it repeats the whole run.", program_name());
    }
    for (uint32_t i = 0; i < history->mark_count; i++) {
        const struct history_mark *mark = &history->marks[i];
        if (mark->verdict == HISTORY_FAILED && mark != run->story->failure && others++ == 0) {
            report_add(text, " Also failed: the ");
            add_mark(text, mark);
        }
    }
    if (others > 1) {
        report_add(text, " and %u more", others - 1);
    }
    report_add(text, "%s", others > 0 ? "." : "");
    if (run->story->faults_untold > 0) {
        report_add(
            text, " %s not shown.",
            report_plural(run->story->faults_untold, "other fault is", "other faults are", figure));
    } else if (run->story->failure != NULL && !follows_fault(run->story)) {
        report_add(text, " No fault came before.");
    }
}

/* Prints a whole sentence as an item of a list. */
static void put_cause_sentence(FILE *out, const char *text)
{
    for (const char *margin = "    - "; *text != '\0'; margin = "      ") {
        (void)fputs(margin, out);
        put_words(out, &text, EXPLAIN_COLUMNS - (uint32_t)strlen(margin));
        (void)fputc('\n', out);
    }
}

/* Reads the next record of `kind` about the story's failure (J2 of testbed/run/observers/run_judgements.h).
 * `marks` counts the judgements that were read. What precedes them all is about the first failure. */
static bool next_about_failure(const struct explained *run, enum guest_record kind, uint32_t *marks,
                               struct record *record)
{
    const struct history *history = run->history;
    while (recording_next(run->recording, record)) {
        const char *name = recording_kind(run->recording, record->kind)->name;
        *marks += strcmp(name, run_record_kinds[RUN_JUDGED_EXPECTATION].name) == 0 ||
                  strcmp(name, run_record_kinds[RUN_JUDGED_ORACLE].name) == 0;
        if (strcmp(name, guest_record_kinds[kind].name) == 0 && *marks <= history->mark_count &&
            run->story->failure ==
                (*marks > 0 ? &history->marks[*marks - 1] : history_first_failure(history))) {
            return true;
        }
    }
    return false;
}

/* Prints the recorded sentences about why servers failed. */
static void put_cause(FILE *out, const struct explained *run)
{
    uint32_t marks = 0;
    struct report_text sentence = {0};
    struct record record;
    int64_t number = 0;
    recording_seek(run->recording, run->history->end);
    while (next_about_failure(run, GUEST_CAUSE, &marks, &record)) {
        const struct guest_cause_fields *said = record_fields(&record);
        if (said->sentence != number) {
            put_cause_sentence(out, sentence.bytes);
            sentence = (struct report_text){0};
            number = said->sentence;
        }
        report_add(&sentence, "%s", record.text);
    }
    put_cause_sentence(out, sentence.bytes);
}

/* Prints the gravest recorded caveat, shortened to one line. Returns the number of lines printed. */
static uint32_t put_caveat(FILE *out, const struct explained *run)
{
    struct report_text gravest = {0};
    struct record record;
    uint32_t count = 0;
    recording_seek(run->recording, run->history->end);
    while (recording_next(run->recording, &record)) {
        const char *name = recording_kind(run->recording, record.kind)->name;
        if (strcmp(name, run_record_kinds[RUN_JUDGED_CAVEAT].name) == 0 && count++ == 0) {
            report_add(&gravest, "%s", record.text);
        }
    }

    struct report_text line = {0};
    if (count > 1) {
        report_add(&line, "Caveat 1 of %u: %s", count, gravest.bytes);
    } else if (count == 1) {
        report_add(&line, "Caveat: %s", gravest.bytes);
    }
    if (line.length > EXPLAIN_COLUMNS) {
        static const char more[] = " ...";
        line.bytes[EXPLAIN_COLUMNS - strlen(more)] = '\0';
        memcpy(strrchr(line.bytes, ' '), more, sizeof more);
    }
    return put_paragraph(out, "", line.bytes);
}

/* Prints the verdict, the lines of the story, the paragraph `wait` and the closing notes. Returns
 * the number of lines printed. */
static uint32_t put_story(FILE *out, const struct explained *run, const char *wait)
{
    const struct story *story = run->story;
    struct report_text heading = {0}, notes = {0};
    char margin[2 * REPORT_FIGURE_BYTES], at[REPORT_FIGURE_BYTES];
    add_heading(&heading, run);
    add_notes(&notes, run);
    (void)snprintf(margin, sizeof margin, "%s  ", story_verdict(story));
    uint32_t lines = put_paragraph(out, margin, heading.bytes);
    put_cause(out, run); /* These lines do not count towards the story's limit. */
    lines += put_caveat(out, run);
    for (uint32_t i = 0; i < story->line_count; i++) {
        const struct story_line *line = &story->lines[i];
        (void)snprintf(margin, sizeof margin, "%*s  %*s  ", time_columns(run),
                       report_moment(line->at, at), LABEL_COLUMNS, story_label(story, line));
        lines += put_paragraph(out, margin, line->text);
    }
    lines += put_paragraph(out, "", wait);
    return lines + put_paragraph(out, "", notes.bytes + strspn(notes.bytes, " "));
}

/* Prints the recorded account of what the servers did. Its first line is a headline. */
static void put_servers(FILE *out, const struct explained *run)
{
    uint32_t marks = 0;
    struct record record;
    recording_seek(run->recording, run->history->end);
    for (bool is_first = true; next_about_failure(run, GUEST_ACCOUNT, &marks, &record);) {
        const struct guest_account_fields *said = record_fields(&record);
        char margin[2 * REPORT_FIGURE_BYTES], at[REPORT_FIGURE_BYTES];
        if (said->at >= 0 && said->at <= run->history->end) {
            (void)snprintf(margin, sizeof margin, "%*s  ", time_columns(run),
                           report_moment(said->at, at));
            (void)fputs(is_first ? "\n" : "", out);
            put_paragraph(out, is_first ? "" : margin, record.text);
            is_first = false;
        }
    }
}

void explain_print_story(FILE *out, struct explained *run)
{
    struct report_text wait = {0};
    bool fits = false;
    longest_wait_add(&wait, run);
    for (uint32_t room = STORY_LINES_MAX; !fits; room--) {
        char *text = NULL;
        size_t length = 0;
        FILE *draft = open_memstream(&text, &length);
        SIM_ASSERT(draft != NULL);
        story_choose(run->story, room);
        fits = put_story(draft, run, wait.bytes) <= EXPLAIN_LINES;
        if (fclose(draft) == 0 && fits) {
            (void)fputs(text, out);
        }
        free(text);
    }
    put_servers(out, run);

    struct report_text build = {0};
    if (run->scenario != NULL && run->scenario->has_servers) {
        tools_plug()->describe_builds(&build, run->recording, run->scenario);
    }
    put_paragraph(out, "", build.bytes);
}

/* ---- two runs -------------------------------------------------------------------------------- */

struct inputs {
    struct report_text text;
    uint32_t count;
    /* Set if the timelines differ in length: items are compared by position, which would then
     * mislead. */
    bool skips_timeline;
};

/* Returns whether a value of one scenario has the mark of a plan. The value may be NULL. */
static bool has_mark_of_plan(const char *value)
{
    return value != NULL && strstr(value, ADDED_ITEMS_MARK) != NULL;
}

/* Counts one difference between the scenarios, and describes it if it is among the first
 * INPUTS_SHOWN. Ignores the name, `finding`, the mark of a plan and, with `skips_timeline`, the
 * timeline. */
static void add_input(void *context, const char *path, const char *a, const char *b)
{
    struct inputs *inputs = context;
    if (strcmp(path, "name") == 0 || strncmp(path, "finding", strlen("finding")) == 0 ||
        has_mark_of_plan(a) != has_mark_of_plan(b) ||
        (inputs->skips_timeline && strncmp(path, "timeline", 8) == 0)) {
        return;
    }
    if (inputs->count++ < INPUTS_SHOWN) {
        report_add(&inputs->text, "%s%s is %s in A and %s in B", inputs->count > 1 ? "; " : "",
                   path, a != NULL ? a : "absent", b != NULL ? b : "absent");
    }
}

/* Prints a paragraph that says how the two scenarios differ. */
static void put_inputs(FILE *out, const struct scenario *a, const struct scenario *b)
{
    struct inputs inputs = {.skips_timeline = a->item_count != b->item_count};
    if (inputs.skips_timeline) {
        report_add(&inputs.text, "the timeline of B is %s",
                   b->item_count < a->item_count ? "shorter" : "longer");
        inputs.count++;
    }
    scenario_diff(a, b, UINT32_MAX, add_input, &inputs);
    if (inputs.count > INPUTS_SHOWN) {
        report_add(&inputs.text, "; and %u more", inputs.count - INPUTS_SHOWN);
    }
    report_add(&inputs.text, "%s.", inputs.count == 0 ? "the same scenario and seed" : "");
    put_paragraph(out, "Inputs: ", inputs.text.bytes);
}

struct cell {
    char margin[REPORT_FIGURE_BYTES];
    struct report_text text;
};

/* Prints two cells side by side, wrapping their text, with `mark` between them. `margin` is the
 * width of each side's time column. */
static void put_cells(FILE *out, const struct cell cells[COMPARISON_SIDES], int margin, char mark)
{
    uint32_t columns = (EXPLAIN_COLUMNS - 2) / 2 - 2 - (uint32_t)margin;
    const char *left = cells[0].text.bytes, *right = cells[1].text.bytes;
    for (bool is_first = true; *left != '\0' || *right != '\0'; is_first = false) {
        (void)fprintf(out, "%*s ", margin, is_first ? cells[0].margin : "");
        uint32_t used = put_words(out, &left, columns);
        (void)fprintf(out, "%*s %c", (int)(columns - used), "", mark);
        if (*right != '\0') {
            (void)fprintf(out, " %*s ", margin, is_first ? cells[1].margin : "");
            put_words(out, &right, columns);
        }
        (void)fputc('\n', out);
    }
}

static void put_row(FILE *out, const struct comparison *comparison,
                    const struct comparison_row *row, int margin)
{
    struct cell cells[COMPARISON_SIDES] = {0};
    for (uint32_t side = 0; side < COMPARISON_SIDES; side++) {
        const struct story_line *line = &row->lines[side];
        if (line->text[0] != '\0') {
            const char *label = story_label(comparison->stories[side], line);
            report_moment(line->at, cells[side].margin);
            report_add(&cells[side].text, "%s%s%s", label, label[0] != '\0' ? ": " : "",
                       line->text);
        }
    }
    put_cells(out, cells, margin, row->is_difference ? '*' : '|');
}

/* Returns how many consecutive rows from `first` on are identical for both runs. The count stops
 * at a fault, because faults are always shown for orientation. */
static uint32_t count_alike(const struct comparison *comparison, uint32_t first)
{
    uint32_t end = first;
    for (; end < comparison->row_count; end++) {
        const struct comparison_row *row = &comparison->rows[end];
        if (row->is_difference || strcmp(row->lines[0].text, row->lines[1].text) != 0 ||
            row->lines[0].step == SIM_NONE ||
            comparison->stories[0]->steps.items[row->lines[0].step].role == STEP_FAULT) {
            break;
        }
    }
    return end - first;
}

/* Prints the rows of a comparison, collapsing two or more consecutive rows that are alike in both
 * runs into a count. */
static void put_rows(FILE *out, const struct comparison *comparison, int margin)
{
    for (uint32_t i = 0; i < comparison->row_count;) {
        uint32_t alike = count_alike(comparison, i);
        if (alike < 2) {
            put_row(out, comparison, &comparison->rows[i++], margin);
            continue;
        }
        struct cell cells[COMPARISON_SIDES] = {{.margin = "..."}, {.margin = "..."}};
        report_add(&cells[0].text, "%u steps of the story", alike);
        report_add(&cells[1].text, "the same steps");
        put_cells(out, cells, margin, '|');
        i += alike;
    }
}

void explain_print_comparison(FILE *out, const struct explained *a, const struct explained *b)
{
    struct comparison *comparison = comparison_new(a->story, b->story);
    struct cell titles[COMPARISON_SIDES] = {{.margin = "A"}, {.margin = "B"}};
    int margin = time_columns(a) > time_columns(b) ? time_columns(a) : time_columns(b);
    report_add(&titles[0].text, "%s %s", story_verdict(a->story), basename(a->path));
    report_add(&titles[1].text, "%s %s", story_verdict(b->story), basename(b->path));
    put_cells(out, titles, margin, '|');
    put_rows(out, comparison, margin);
    (void)fputc('\n', out);
    if (a->scenario != NULL && b->scenario != NULL) {
        put_inputs(out, a->scenario, b->scenario);
    }
    put_paragraph(out, "", comparison->summary);
    struct report_text wait = {0};
    longest_wait_add(&wait, a);
    put_paragraph(out, "A: ", wait.bytes);
    free(comparison);
}
