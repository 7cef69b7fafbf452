/* search/assess/assess_print.c - an assessment, or one finding of it, as text for a terminal. */
#include "base/program.h"
#include "base/report_text.h"
#include "base/terminal.h"
#include "language/hosts/scenario_machines.h"
#include "language/product.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/summary.h"
#include "search/assess/words.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define LINES_MAX       45U
#define VERDICT_COLUMNS 6U
#define NUMBER_COLUMNS  4U
#define REMEDY_COLUMNS  6U
#define QUESTION_COLUMNS_MAX 28U

/* What the report tells. It gives up one thing after another until it has few enough lines. */
struct extent {
    bool is_verbose;
    bool has_plan_table, has_good_answers, has_consequences, has_lesser_answers;
    uint32_t remedies; /* The number of findings that get their remedy. */
    uint32_t findings; /* The number of findings that are listed. */
};

/* Prints a label, and a text that is wrapped from column `at` on. */
static void print_item(FILE *out, const char *label, uint32_t at, const char *text)
{
    const uint32_t width = max_u32((uint32_t)strlen(label) + (*label != '\0' ? 1 : 0), at);
    terminal_print(out, "%-*s", (int)width, label);
    report_wrap(out, width, at, text);
}

static const char *joined(const struct assessment *a, text_list texts, const char *separator)
{
    const char *text = "";
    for (uint32_t i = 0; i < texts.count; i++) {
        text = SAY(a, "%s%s%s", text, i > 0 ? separator : "", texts.items[i]);
    }
    return text;
}

static const char *all_names(const struct assessment *a, index_list vms)
{
    text_list names = {};
    for (uint32_t i = 0; i < vms.count; i++) {
        LIST_ADD(a->arena, names, a->base->scenario->vms[vms.items[i]].label.shown);
    }
    return joined(a, names, ", ");
}

/* ---- what happens in each kind of event ---- */

static void print_answers(const struct assessment *a, const struct extent *extent, FILE *out)
{
    const answer_list answers = summary_answers(a);
    uint32_t at = 0;
    for (uint32_t i = 0; i < answers.count; i++) {
        const uint32_t width = (uint32_t)strlen(answers.items[i].question) + 2;
        if (width <= QUESTION_COLUMNS_MAX) {
            at = max_u32(at, width);
        }
    }
    if (!extent->has_good_answers) {
        at = 2;
    }

    text_list good = {};
    text_list guesses = {};
    for (const struct event_answer *each = answers.items; each < answers.items + answers.count;
         each++) {
        const char *rests = summary_guesses(a, each->guesses);
        if (each->grade == GRADE_GOOD && each->kind != EVENT_PATCH && !extent->has_good_answers) {
            LIST_ADD(a->arena, good, each->question);
            text_list_append(a->arena, &guesses, each->guesses);
        } else if (extent->has_lesser_answers || each->kind <= EVENT_HOST ||
                   (each->kind == EVENT_SITE && each->has_plan)) {
            print_item(out, SAY(a, "%s:", each->question), at,
                       rests != NULL ? SAY(a, "%s, %s", each->answer, rests) : each->answer);
        }
    }
    if (good.count > 0) {
        const char *rests = summary_guesses(a, guesses);
        print_item(out, "all VMs run on if:", at,
                   SAY(a, "%s%s%s", joined(a, good, ", "), rests != NULL ? "; but only " : "",
                       rests != NULL ? rests : ""));
    }
}

/* ---- findings ---- */

static const char *marks_of(const struct assessment *a, const struct assess_finding *finding)
{
    static const char *const changes[] = {
        [CHANGE_NEW] = "new", [CHANGE_WORSE] = "worse", [CHANGE_BETTER] = "partly mended"};
    text_list marks = {};
    if (finding->change != CHANGE_NONE) {
        LIST_ADD(a->arena, marks, changes[finding->change]);
    }
    if (finding->is_accepted) {
        LIST_ADD(a->arena, marks, "accepted");
    }
    if (finding->guesses.count > 0) {
        LIST_ADD(a->arena, marks, summary_guesses(a, finding->guesses));
    }
    return marks.count > 0 ? SAY(a, " (%s)", joined(a, marks, "; ")) : "";
}

static const char *result_words(const struct assessment *a, const struct remedy *remedy)
{
    const char *text = summary_result(remedy);
    if (remedy->result == REMEDY_HARMS) {
        return SAY(a, "%s: %s", text, remedy->side_effects.items[0]);
    }
    if (remedy->after != NULL && remedy->result != REMEDY_NOT_RUN) {
        text = SAY(a, "%s: %s", text, remedy->after);
    }
    return remedy->side_effects.count > 0 && remedy->result != REMEDY_NOT_RUN
               ? SAY(a, "%s; but %s", text, remedy->side_effects.items[0])
               : text;
}

static void print_finding(const struct assessment *a, const struct assess_finding *finding,
                          const struct extent *extent, FILE *out)
{
    const struct remedy *remedy = finding->remedy;
    const bool has_both = finding->brief != NULL && finding->before != NULL;
    print_item(out, SAY(a, "%2u", finding->number), NUMBER_COLUMNS,
               SAY(a, "%s%s%s%s", finding->title, has_both ? ": " : "",
                   has_both ? finding->before : "", marks_of(a, finding)));
    if (finding->number > extent->remedies) {
        return;
    }
    if (finding->why != NULL &&
        (extent->is_verbose || (remedy == NULL && extent->has_consequences))) {
        print_item(out, "", REMEDY_COLUMNS, finding->why);
    }
    if (remedy != NULL) {
        print_item(out, "", REMEDY_COLUMNS,
                   SAY(a, "%s [%s]", remedy->sentence, result_words(a, remedy)));
    }
    if (extent->is_verbose && finding->earlier_title != NULL) {
        print_item(out, "", REMEDY_COLUMNS, SAY(a, "Before: %s.", finding->earlier_title));
    }
}

static void print_findings(const struct assessment *a, const struct extent *extent, FILE *out)
{
    for (uint32_t i = 0; i < extent->findings; i++) {
        const struct assess_finding *finding = a->findings.items[i];
        if (i == 0 || finding->needs_person != a->findings.items[i - 1]->needs_person) {
            (void)fputs(i == 0 ? "\n" : "", out);
            (void)fprintf(out, "%s%s\n", finding->needs_person ? "Needs a person" : "Advice",
                          i == 0 ? ", with each remedy [and what a run with it has shown]" : "");
        }
        print_finding(a, finding, extent, out);
    }
    if (extent->findings < a->findings.count) {
        (void)fprintf(out, "    --verbose has the findings %u to %u.\n", extent->findings + 1,
                      a->findings.count);
    }

    for (uint32_t i = 0; i < a->gone.count && (i == 0 || extent->is_verbose); i++) {
        const uint32_t more = extent->is_verbose ? 0 : a->gone.count - 1;
        print_item(
            out, "Gone:", REMEDY_COLUMNS,
            SAY(a, "%s%s.", a->gone.items[i].title, more > 0 ? SAY(a, ", and %u more", more) : ""));
    }
}

/* ---- the recovery plan ---- */

static void print_group(const struct assessment *a, const struct rescue_step *steps, uint32_t count,
                        FILE *out)
{
    index_list vms = {};
    sim_time back = 0;
    sim_time lost = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (steps[i].back != SIM_NEVER) {
            LIST_ADD(a->arena, vms, steps[i].vm);
            back = max_i64(back, steps[i].back);
            lost = max_i64(lost, steps[i].lost);
        }
    }
    if (vms.count > 0) {
        print_item(out, SAY(a, "  at %s", words_time(a, steps[0].began)), 16,
                   SAY(a, "%s: back after %s, without up to %s of writes", all_names(a, vms),
                       words_time(a, back), words_time(a, lost)));
    }
}

static void print_plan(const struct assessment *a, const struct assess_event *event,
                       bool is_verbose, FILE *out)
{
    const struct scenario *scenario = a->base->scenario;
    const struct rescue_step *steps = summary_steps(a, event);
    const uint32_t count = event->outcome->head.step_count;
    const index_list left = summary_left_down(a, event);
    terminal_print(out, "\nIf %s, fail over\n", event->title);
    for (uint32_t first = 0, end = 0; first < count && !is_verbose; first = end) {
        while (end < count && steps[end].began / SIM_S == steps[first].began / SIM_S) {
            end++;
        }
        print_group(a, steps + first, end - first, out);
    }

    if (is_verbose) {
        struct report_table *table = report_table_new("lllrr");
        const char *const headings[] = {"at", "VM", "to", "back after", "writes lost"};
        for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
            report_cell(table, "%s", headings[i]);
        }
        report_row(table, NULL);
        for (const struct rescue_step *step = steps; step < steps + count; step++) {
            report_cell(table, "%s", words_time(a, step->began));
            report_cell(table, "%s", scenario->vms[step->vm].label.shown);
            report_cell(table, "%s", scenario->nodes[step->node].label.shown);
            report_cell(table, "%s", step->back != SIM_NEVER ? words_time(a, step->back) : "never");
            report_cell(table, "%s", words_time(a, step->lost));
            report_row(table, NULL);
        }
        report_table_print(out, table);
        report_table_free(table);
    }
    if (summary_plan_gaps(a, event) != NULL) {
        print_item(out, "  but", 16, summary_plan_gaps(a, event));
    }
    if (left.count > 0 && is_verbose) {
        print_item(out, "These stay down:", 2, all_names(a, left));
    }
}

/* ---- guesses and limits ---- */

static void print_questions(const struct assessment *a, const struct extent *extent, FILE *out)
{
    text_list statements = {};
    for (const struct question *each = a->questions.items;
         each != NULL && each < a->questions.items + a->questions.count; each++) {
        if (each->consequence == NULL && !(each->is_answered && extent->is_verbose)) {
            continue;
        }
        if (statements.count == 0) {
            terminal_print(out,
                           "\nGuesses that change this report; correct one with --answer %s=%s\n",
                           each->letter, each->other);
        }
        LIST_ADD(a->arena, statements, SAY(a, "%s: %s", each->letter, each->statement));
        if (extent->has_consequences) {
            print_item(out, SAY(a, "  %s", each->letter), 5,
                       SAY(a, "%s; %s", each->statement,
                           each->is_answered ? "that is your answer" : each->consequence));
        }
    }
    if (statements.count > 0 && !extent->has_consequences) {
        print_item(out, "", 2, joined(a, statements, "; "));
    }
}

static void print_limits(const struct assessment *a, const struct extent *extent, FILE *out)
{
    for (uint32_t i = 0; i < a->doubts.count && (i == 0 || extent->is_verbose); i++) {
        const uint32_t more = extent->is_verbose ? 0 : a->doubts.count - 1;
        print_item(out, "Unknown:", 2,
                   SAY(a, "%.*s%s", extent->is_verbose ? OUTCOME_TEXT_BYTES * 2 : 150,
                       a->doubts.items[i], more > 0 ? SAY(a, " (and %u more)", more) : ""));
    }
    for (uint32_t i = 0; i < a->limits.count && extent->is_verbose; i++) {
        print_item(out, "", 0, a->limits.items[i]);
    }
    const char *stand_in = product_stand_in_words(a->arena, a->base->scenario);
    if (stand_in != NULL && !extent->is_verbose) {
        print_item(out, "", 0, stand_in);
    }
    if (!extent->is_verbose) {
        (void)fprintf(out, "%s--verbose has all, and %u limits of this report.\n",
                      a->findings.count > 0 ? "--finding 1 has its commands; " : "",
                      a->limits.count);
    }
}

static void print_report(const struct assessment *a, const struct extent *extent, FILE *out)
{
    const char *verdict = summary_verdict(a);
    print_item(out, verdict, max_u32(VERDICT_COLUMNS, (uint32_t)strlen(verdict) + 2),
               SAY(a, "%s %s", summary_headline(a), summary_basis(a)));
    (void)fputc('\n', out);
    print_answers(a, extent, out);
    print_findings(a, extent, out);
    EACH_EVENT(event, a->base) {
        if (extent->has_plan_table && event->outcome != NULL &&
            event->outcome->head.step_count > 0) {
            print_plan(a, event, extent->is_verbose, out);
        }
    }
    print_questions(a, extent, out);
    print_limits(a, extent, out);
}

/* Gives up the least important thing that is left. Returns false if there is none. */
static bool shorten(const struct assessment *a, struct extent *extent)
{
    const bool is_advice =
        extent->remedies > 0 && !a->findings.items[extent->remedies - 1]->needs_person;
    if (extent->has_good_answers) {
        extent->has_good_answers = false;
    } else if (extent->has_plan_table) {
        extent->has_plan_table = false;
    } else if (extent->has_consequences) {
        extent->has_consequences = false;
    } else if (extent->has_lesser_answers) {
        extent->has_lesser_answers = false;
    } else if (!is_advice && extent->findings > 0 &&
               (!a->findings.items[extent->findings - 1]->needs_person || extent->remedies == 0)) {
        extent->findings--;
    } else if (extent->remedies > 0) {
        extent->remedies--;
    } else {
        return false;
    }
    return true;
}

static uint32_t line_count(const struct assessment *a, const struct extent *extent)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);
    print_report(a, extent, out);
    (void)fclose(out);

    uint32_t lines = 0;
    for (size_t i = 0; i < length; i++) {
        lines += text[i] == '\n';
    }
    free(text);
    return lines;
}

/* ---- one finding ---- */

#define FIELD_COLUMNS 14U

static void print_remedy(const struct assessment *a, const struct remedy *remedy, FILE *out)
{
    const bool has_run = remedy->result != REMEDY_NOT_RUN;
    print_item(out, "remedy", FIELD_COLUMNS, remedy->sentence);
    print_item(out, "with it", FIELD_COLUMNS,
               SAY(a, "%s%s%s", summary_result(remedy), remedy->after != NULL ? ": " : "",
                   remedy->after != NULL ? remedy->after : ""));
    if (has_run) {
        print_item(out, "side effects", FIELD_COLUMNS,
                   remedy->side_effects.count > 0 ? joined(a, remedy->side_effects, "; ") : "none");
        const char *size = remedy->has_full_size ? "Its faults were also run at full size."
                                                 : "It rests on scaled runs.";
        print_item(out, "evidence", FIELD_COLUMNS,
                   SAY(a, "It was run on %s. %s",
                       remedy->has_all_events ? "all events" : "its own events",
                       remedy->full_size_doubt != NULL ? remedy->full_size_doubt : size));
    }
    if (remedy->commands.count > 0) {
        (void)fputs("\nOrrery has not run these commands. Replace any word in capitals.\n", out);
    }
    for (uint32_t i = 0; i < remedy->commands.count; i++) {
        terminal_print(out, "  %s\n", remedy->commands.items[i]);
    }
}

static void print_opened(const struct assessment *a, const struct assess_finding *finding,
                         FILE *out)
{
    print_item(out, SAY(a, "Finding %u:", finding->number), 2,
               SAY(a, "%s%s", finding->title, marks_of(a, finding)));
    (void)fputc('\n', out);
    print_item(out, "key", FIELD_COLUMNS, finding->key);
    if (finding->vms.count > 0) {
        print_item(out, "VMs", FIELD_COLUMNS, all_names(a, finding->vms));
    }
    if (finding->why != NULL) {
        print_item(out, "cause", FIELD_COLUMNS, finding->why);
    }
    if (finding->earlier_title != NULL) {
        print_item(out, "last time", FIELD_COLUMNS, finding->earlier_title);
    }
    print_item(out, "today", FIELD_COLUMNS,
               finding->before != NULL ? finding->before
                                       : "no event that was tried harms a VM by it");
    for (uint32_t i = 0; i < finding->remedies.count; i++) {
        const struct remedy *other = &finding->remedies.items[i];
        if (other != finding->remedy && other->result != REMEDY_NOT_RUN) {
            print_item(out, "also tried", FIELD_COLUMNS,
                       SAY(a, "%s [%s]", other->sentence, result_words(a, other)));
        }
    }
    if (finding->remedy != NULL) {
        print_remedy(a, finding->remedy, out);
    }
    (void)fprintf(out, "\n`--scenarios FOLDER` writes the files with which `%s run` repeats it.\n",
                  program_name());
}

bool assess_print(const struct assessment *assessment, bool is_verbose, FILE *out)
{
    struct extent extent = {.is_verbose = is_verbose,
                            .has_plan_table = true,
                            .has_good_answers = true,
                            .has_consequences = true,
                            .has_lesser_answers = true,
                            .remedies = assessment->findings.count,
                            .findings = assessment->findings.count};
    if (assessment->opened != NULL) {
        print_opened(assessment, assessment->opened, out);
        return ferror(out) == 0;
    }

    bool is_long = !is_verbose;
    while (is_long) {
        is_long = line_count(assessment, &extent) > LINES_MAX && shorten(assessment, &extent);
    }
    print_report(assessment, &extent, out);
    return ferror(out) == 0;
}
