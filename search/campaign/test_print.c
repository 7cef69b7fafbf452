#include "search/campaign/test_print.h"

#include "base/json_output.h"
#include "base/report_text.h"
#include "base/terminal.h"
#include "checks/verdict/caveat.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/scale_note.h"
#include "report/report.h"
#include "search/campaign/wall_clock.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define NAME_WIDTH_MAX 52
#define NOTE_BYTES     256u
#define SEEDS_NAMED    20u /* that failed as another one did */

static void erase_progress(struct test_print *print)
{
    if (print->shown) {
        fputs("\r\033[K", stderr);
        fflush(stderr);
        print->shown = false;
    }
}

static void print_word(const struct test_print *print, enum test_outcome outcome)
{
    static const char *const colors[] = {
        [TEST_PASSED] = "1;32", [TEST_FAILED] = "1;31", [TEST_UNKNOWN] = "1;33",
        [TEST_ERROR] = "1;31",  [TEST_DEFECT] = "1;31", [TEST_SKIPPED] = "2",
    };
    const char *word = test_outcome_word(outcome);
    if (print->color) {
        fprintf(print->out, "\033[%sm%s\033[0m%*s", colors[outcome], word, (int)(9 - strlen(word)),
                "");
    } else {
        fprintf(print->out, "%-9s", word);
    }
}

/* ---- lines ---------------------------------------------------------------------------------------------------------------------- */

/* What an item's runs came to, together. */
struct sum {
    enum test_outcome outcome; /* the worst */
    uint32_t worst;            /* the first run that came to it */
    uint32_t bad, runs;
    sim_time downtime_ns; /* the longest */
    double cpu_seconds, wall_seconds;
};

static struct sum sum_of(const struct test_suite *suite, uint32_t item)
{
    /* From weak to strong. */
    static const int strength[] = {[TEST_PASSED] = 0, [TEST_SKIPPED] = 1, [TEST_UNKNOWN] = 2,
                                   [TEST_ERROR] = 3,  [TEST_FAILED] = 4,  [TEST_DEFECT] = 5};
    struct sum sum = {.worst = test_suite_first(suite, item), .downtime_ns = SIM_NEVER};
    sum.outcome = suite->runs[sum.worst].outcome;
    for (uint32_t r = sum.worst; r != SIM_NONE; r = test_suite_next(suite, r)) {
        const struct test_run *run = &suite->runs[r];
        SIM_ASSERT(run->done);
        sum.runs++;
        sum.bad += run->outcome != TEST_PASSED && run->outcome != TEST_SKIPPED;
        sum.cpu_seconds += run->cpu_seconds;
        sum.wall_seconds += run->wall_seconds;
        const bool is_obstacle = strength[run->outcome] > strength[TEST_SKIPPED] && !run->known;
        const bool has_obstacle =
            strength[sum.outcome] > strength[TEST_SKIPPED] && !suite->runs[sum.worst].known;
        if (is_obstacle != has_obstacle ? is_obstacle
                                        : strength[run->outcome] > strength[sum.outcome]) {
            sum.outcome = run->outcome;
            sum.worst = r;
        }
        if (run->downtime_ns != SIM_NEVER &&
            (sum.downtime_ns == SIM_NEVER || run->downtime_ns > sum.downtime_ns)) {
            sum.downtime_ns = run->downtime_ns;
        }
    }
    return sum;
}

static void note_of(const struct test_suite *suite, uint32_t item, const struct sum *sum,
                    struct report_text *note)
{
    const struct test_item *it = &suite->items[item];
    const struct test_run *worst = &suite->runs[sum->worst];
    char figure[REPORT_FIGURE_BYTES];
    if (sum->runs > 1) {
        report_add(note, "%u seeds, ", sum->runs);
        if (sum->bad > 0) {
            report_add(note, "%u did not pass; seed %lld: ", sum->bad, (long long)worst->seed);
        }
    }
    if (sum->outcome == TEST_SKIPPED) {
        report_add(note, "no timeline and no expectations of its own");
    } else if (worst->message != NULL) {
        report_add(note, "%s", worst->message);
    } else if (sum->downtime_ns != SIM_NEVER) {
        report_add(note, "downtime %s%s", sum->runs > 1 ? "at most " : "",
                   report_time(sum->downtime_ns, figure));
    } else {
        report_add(note, "%s simulated", report_time(worst->simulated_ns, figure));
    }
    if (it->seeds_skipped > 0 && sum->outcome != TEST_SKIPPED) {
        if (worst->has_hash) {
            report_add(note, "; %llu more seeds skipped: nothing is random",
                       (unsigned long long)it->seeds_skipped);
        } else {
            report_add(note, "; %llu more seeds skipped", (unsigned long long)it->seeds_skipped);
        }
    }
}

/* Prints the run's results, if it has more than the one that its message tells of. */
static void print_results(FILE *out, const struct test_run *run)
{
    for (uint32_t i = 0; i < run->results.count && run->results.count > 1 && !run->known; i++) {
        struct report_text text = {0};
        const struct verdict_result *first = &run->results.items[i];
        verdict_describe(&text, first);

        /* Many points of a sweep can end for one reason. */
        uint32_t others = 0;
        while (first->kind == VERDICT_RUN && i + 1 < run->results.count &&
               strcmp(run->results.items[i + 1].reason, first->reason) == 0) {
            others++;
            i++;
        }
        if (others > 0) {
            report_add(&text, " (likewise %u more)", others);
        }
        terminal_print(out, "         %s\n", text.bytes);
    }
}

/* Prints the open caveats of the item's runs that passed, each with the first seed that had it. */
static void print_caveats(FILE *out, const struct test_suite *suite, uint32_t item)
{
    struct verdict_list all = {0};
    for (uint32_t r = test_suite_first(suite, item); r != SIM_NONE; r = test_suite_next(suite, r)) {
        const struct test_run *run = &suite->runs[r];
        for (const struct verdict_result *each = caveats_next(&run->caveats, NULL);
             each != NULL && run->outcome == TEST_PASSED;
             each = caveats_next(&run->caveats, each)) {
            struct report_text clause = {0};
            report_add(&clause, "%s", each->reason);
            if (suite->items[item].run_count > 1) {
                report_add(&clause, " (seed %lld)", (long long)run->seed);
            }
            caveat_add(&all, caveat_kind_of(each->name), caveat_subject(each), clause.bytes);
        }
    }

    struct report_text text = {0};
    if (caveats_describe(&text, &all, REPORT_CAVEATS_TOLD) > 0) {
        terminal_print(out, "         although %s\n", text.bytes);
    }
    verdict_list_close(&all);
}

static void print_line(struct test_print *print, const struct test_suite *suite, uint32_t item)
{
    struct report_text note = {.length = 0};
    struct sum sum = sum_of(suite, item);
    note_of(suite, item, &sum, &note);
    print_word(print, sum.outcome);
    terminal_print(print->out, "%-*s  %s", print->name_width, suite->items[item].name, note.bytes);
    if (sum.outcome != TEST_SKIPPED) {
        fprintf(print->out, "  (%.2f s, CPU %.2f s)", sum.wall_seconds, sum.cpu_seconds);
    }
    fputc('\n', print->out);
    if (suite->runs[sum.worst].evidence != NULL) {
        terminal_print(print->out, "         %s\n", suite->runs[sum.worst].evidence->sentence);
    }
    print_results(print->out, &suite->runs[sum.worst]);
    print_caveats(print->out, suite, item);
}

/* ---- TAP ------------------------------------------------------------------------------------------------------------------------ */

/* TAP 14, Description: "\" and "#" are escaped. */
static void print_escaped(FILE *out, const char *text)
{
    while (*text != 0) {
        size_t length = strcspn(text, "#\\\n\r");
        terminal_write(out, text, length);
        text += length;
        if (*text == '#' || *text == '\\') {
            fprintf(out, "\\%c", *text++);
        } else if (*text != 0) {
            fputc(' ', out);
            text++;
        }
    }
}

/* A double-quoted scalar of YAML: what JSON has is in it. */
static void print_scalar(FILE *out, const char *text)
{
    json_t *string = json_output_text(text);
    (void)json_output_print(string, out, JSON_ENCODE_ANY);
    fputc('\n', out);
    json_decref(string);
}

static void print_quoted(FILE *out, const char *key, const char *text)
{
    fprintf(out, "  %s: ", key);
    print_scalar(out, text);
}

static void print_result_list(FILE *out, const struct verdict_list *results)
{
    fputs("  results:\n", out);
    for (uint32_t i = 0; i < results->count; i++) {
        struct report_text text = {0};
        verdict_describe(&text, &results->items[i]);
        fputs("    - ", out);
        print_scalar(out, text.bytes);
    }
}

/* Prints the open caveats as comments, which harnesses show also for a point that is ok. */
static void print_comments(FILE *out, const struct verdict_list *caveats)
{
    for (const struct verdict_result *each = caveats_next(caveats, NULL); each != NULL;
         each = caveats_next(caveats, each)) {
        struct report_text text = {0};
        verdict_describe(&text, each);
        fputs("# ", out);
        print_escaped(out, text.bytes);
        fputc('\n', out);
    }
}

static void print_points(struct test_print *print, const struct test_suite *suite, uint32_t item)
{
    for (uint32_t r = test_suite_first(suite, item); r != SIM_NONE; r = test_suite_next(suite, r)) {
        const struct test_run *run = &suite->runs[r];
        bool good = run->outcome == TEST_PASSED || run->outcome == TEST_SKIPPED;
        char *name = test_suite_run_name(suite, r);
        fprintf(print->out, "%s %u - ", good ? "ok" : "not ok", ++print->points);
        print_escaped(print->out, name);
        free(name);
        if (run->outcome == TEST_SKIPPED) {
            fputs(" # SKIP not a scenario of its own", print->out);
        } else if (run->known) {
            fputs(" # TODO known failure", print->out);
        }
        fputc('\n', print->out);
        if (!good) {
            char *repeat = test_suite_repeat(suite, r);
            fputs("  ---\n", print->out);
            print_quoted(print->out, "message", run->message);
            print_quoted(print->out, "outcome", test_outcome_word(run->outcome));
            print_quoted(print->out, "repeat", repeat);
            if (run->artifacts != NULL) {
                print_quoted(print->out, "artifacts", run->artifacts);
            }
            print_result_list(print->out, &run->results);
            fputs("  ...\n", print->out);
            free(repeat);
        }
        if (run->evidence != NULL) {
            fputs("# ", print->out);
            print_escaped(print->out, run->evidence->sentence);
            fputc('\n', print->out);
        }
        print_comments(print->out, &run->caveats);
    }
    if (suite->items[item].seeds_skipped > 0) {
        fprintf(print->out, "# %llu more seeds skipped: nothing is random\n",
                (unsigned long long)suite->items[item].seeds_skipped);
    }
}

/* ---- as it goes ------------------------------------------------------------------------------------------------------------------ */

/* Prints a line if shipped examples run in the place of the user's files; in TAP, a comment. */
static void print_shipped(const struct test_print *print)
{
    if (print->shipped == NULL) {
        return;
    }
    struct report_text text = {0};
    report_add(&text, TEST_PRINT_SHIPPED, print->shipped);
    if (print->tap) {
        fputs("# ", print->out);
        print_escaped(print->out, text.bytes);
        fputc('\n', print->out);
    } else {
        terminal_print(print->out, "%-9s%s\n", "NOTE", text.bytes);
    }
}

void test_print_begin(struct test_print *print, const struct test_suite *suite)
{
    print->began = wall_clock_seconds();
    for (uint32_t i = 0; i < suite->item_count; i++) {
        int length = (int)strlen(suite->items[i].name);
        if (length > print->name_width && length <= NAME_WIDTH_MAX) {
            print->name_width = length;
        }
    }
    if (print->tap) {
        /* Harnesses for version 14 accept 13, but prove fails a stream that says 14. */
        fputs("TAP version 13\n", print->out);
    }
    print_shipped(print);
}

void test_print_item(void *context, struct test_suite *suite, uint32_t item)
{
    struct test_print *print = context;
    erase_progress(print);
    if (print->tap) {
        print_points(print, suite, item);
    } else {
        print_line(print, suite, item);
    }
    /* Who watches a pipe wants to see it as it happens. */
    fflush(print->out);
    /* Warnings. Those of a run that did not pass are printed with its failure. */
    const struct test_run *first = &suite->runs[test_suite_first(suite, item)];
    if (first->outcome == TEST_PASSED && first->said != NULL) {
        fputs(first->said, stderr);
    }
}

void test_print_progress(void *context, struct test_suite *suite)
{
    struct test_print *print = context;
    if (print->progress) {
        fprintf(stderr, "\r\033[K%u of %u runs (%u%%), %u did not pass", suite->runs_done,
                suite->run_count, (unsigned)report_percent(suite->runs_done, suite->run_count),
                suite->runs_bad);
        fflush(stderr);
        print->shown = true;
    }
}

/* ---- failures and the sum --------------------------------------------------------------------------------------------------------- */

static void print_indented(FILE *out, const char *text)
{
    while (*text != 0) {
        size_t length = strcspn(text, "\n");
        terminal_print(out, "%s%.*s\n", length > 0 ? "    " : "", (int)length, text);
        text += length + (text[length] == '\n');
    }
}

static void print_failure(const struct test_print *print, const struct test_suite *suite,
                          uint32_t index)
{
    const struct test_run *run = &suite->runs[index];
    char *name = test_suite_run_name(suite, index), *repeat = test_suite_repeat(suite, index);
    fputc('\n', print->out);
    print_word(print, run->outcome);
    terminal_print(print->out, "%s\n", name);
    if (run->report == NULL || run->outcome == TEST_DEFECT) {
        print_indented(print->out, run->message);
    }
    if (run->report != NULL) {
        print_indented(print->out, run->report);
    }
    /* The line that stands above already is not said again. */
    const char *said = run->said != NULL ? strstr(run->said, run->message) : NULL;
    if (said != NULL && memchr(run->said, '\n', (size_t)(said - run->said)) == NULL) {
        const char *rest = said + strlen(run->message);
        print_indented(print->out, rest + (*rest == '\n'));
    } else if (run->said != NULL) {
        print_indented(print->out, run->said);
    }
    if (run->report == NULL) {
        terminal_print(print->out, "    repeat  %s\n", repeat);
    }
    if (run->artifacts != NULL) {
        terminal_print(print->out, "    artifacts  %s\n", run->artifacts);
    }
    free(repeat);
    free(name);
}

/* Whether the same expectation, or whatever it was, failed: what it came to may differ. */
static bool is_alike(const struct test_run *a, const struct test_run *b)
{
    const char *end = a->message != NULL ? strstr(a->message, REPORT_BUT_IT_WAS) : NULL;
    size_t length = end != NULL ? (size_t)(end - a->message) : 0;
    bool is_same = a->results.count == b->results.count;
    for (uint32_t i = 0; i < a->results.count && is_same; i++) {
        is_same = strcmp(a->results.items[i].name, b->results.items[i].name) == 0;
    }
    return is_same && a->outcome == TEST_FAILED && b->outcome == TEST_FAILED && length > 0 &&
           b->message != NULL &&
           strncmp(a->message, b->message, length + strlen(REPORT_BUT_IT_WAS)) == 0;
}

/* An earlier seed of its scenario failed in the same way: that one is shown. */
static bool is_told(const struct test_suite *suite, uint32_t item, uint32_t index)
{
    uint32_t r = test_suite_first(suite, item);
    while (r != index && !(suite->runs[r].done && is_alike(&suite->runs[r], &suite->runs[index]))) {
        r = test_suite_next(suite, r);
    }
    return r != index;
}

static void print_alike(const struct test_print *print, const struct test_suite *suite,
                        uint32_t index)
{
    uint32_t count = 0;
    for (uint32_t r = test_suite_next(suite, index); r != SIM_NONE; r = test_suite_next(suite, r)) {
        if (suite->runs[r].done && is_alike(&suite->runs[index], &suite->runs[r]) &&
            count++ < SEEDS_NAMED) {
            fprintf(print->out, "%s%lld", count == 1 ? "    the same with --seed  " : ", ",
                    (long long)suite->runs[r].seed);
        }
    }
    if (count > SEEDS_NAMED) {
        fprintf(print->out, " and %u more", count - SEEDS_NAMED);
    }
    fputs(count > 0 ? "\n" : "", print->out);
}

static void print_failures(const struct test_print *print, const struct test_suite *suite)
{
    uint32_t printed = 0;
    for (uint32_t item = 0; item < suite->item_count; item++) {
        uint32_t r = test_suite_first(suite, item);
        for (; r != SIM_NONE; r = test_suite_next(suite, r)) {
            enum test_outcome outcome = suite->runs[r].outcome;
            if (!suite->runs[r].done || outcome == TEST_PASSED || outcome == TEST_SKIPPED ||
                suite->runs[r].known || is_told(suite, item, r)) {
                continue;
            }
            if (printed++ < TEST_PRINT_WHOLE) {
                print_failure(print, suite, r);
                print_alike(print, suite, r);
            }
        }
    }
    if (printed > TEST_PRINT_WHOLE) {
        fprintf(print->out, "\n... and %u more; --json and --junit have all of them\n",
                printed - TEST_PRINT_WHOLE);
    }
}

static void add_count(struct report_text *text, uint64_t count, const char *what)
{
    if (count > 0) {
        report_add(text, ", %llu %s", (unsigned long long)count, what);
    }
}

static void print_sum(const struct test_print *print, const struct test_suite *suite,
                      int signal_number)
{
    uint32_t counts[TEST_SKIPPED + 1] = {0};
    uint64_t known = 0, not_run = 0, seeds_skipped = 0, with_caveats = 0;
    struct report_text text = {.length = 0};
    double cpu_seconds = 0;
    for (uint32_t r = 0; r < suite->run_count; r++) {
        if (suite->runs[r].done) {
            counts[suite->runs[r].outcome]++;
            with_caveats += suite->runs[r].outcome == TEST_PASSED &&
                            caveats_next(&suite->runs[r].caveats, NULL) != NULL;
            known += suite->runs[r].known;
            cpu_seconds += suite->runs[r].cpu_seconds;
        } else {
            not_run++;
        }
    }
    for (uint32_t i = 0; i < suite->item_count; i++) {
        /* What is no scenario has no seeds. */
        bool is_none = suite->runs[test_suite_first(suite, i)].outcome == TEST_SKIPPED;
        seeds_skipped += is_none ? 0 : suite->items[i].seeds_skipped;
    }
    report_add(&text, "%u passed, %u failed", counts[TEST_PASSED], counts[TEST_FAILED]);
    add_count(&text, known, "of them known");
    add_count(&text, counts[TEST_UNKNOWN], "unknown");
    add_count(&text, counts[TEST_ERROR], "wrong");
    add_count(&text, counts[TEST_DEFECT], "defects of Orrery");
    add_count(&text, counts[TEST_SKIPPED], "without a scenario");
    add_count(&text, seeds_skipped, "seeds skipped");
    add_count(&text, not_run, "not run");
    add_count(&text, with_caveats, "with caveats");
    if (signal_number != 0) {
        report_add(&text, "; stopped by a signal");
    }
    fprintf(print->out, "\n%s  (%.2f s, CPU %.2f s)\n", text.bytes,
            wall_clock_seconds() - print->began, cpu_seconds);
}

/* Prints each obstacle that is about the command and no run; in TAP, as a test point. */
static void print_command_results(struct test_print *print, const struct verdict_list *results)
{
    for (uint32_t i = 0; i < results->count; i++) {
        struct report_text text = {0};
        if (results->items[i].kind != VERDICT_COMMAND) {
            continue;
        }
        verdict_describe(&text, &results->items[i]);
        if (print->tap) {
            fprintf(print->out, "not ok %u - ", ++print->points);
            print_escaped(print->out, text.bytes);
            fputc('\n', print->out);
        } else {
            print_word(print, TEST_UNKNOWN);
            terminal_print(print->out, "%s\n", text.bytes);
        }
    }
}

void test_print_end(struct test_print *print, const struct test_suite *suite,
                    const struct verdict_list *results, int signal_number)
{
    erase_progress(print);
    print_command_results(print, results);
    if (print->tap) {
        if (signal_number != 0) {
            fputs("Bail out! stopped by a signal\n", print->out);
        } else if (print->points == 0) {
            fputs("1..0 # SKIP nothing in this shard\n", print->out);
        } else {
            fprintf(print->out, "1..%u\n", print->points);
        }
        print_shipped(print);
        return;
    }
    print_failures(print, suite);
    print_sum(print, suite, signal_number);
    scale_note_print(print->out, suite->scale, NULL);
    print_shipped(print);
}
