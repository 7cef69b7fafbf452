/* testbed/real/compare.c - a simulated and a real run of one scenario, side by side. */
#include "base/report_text.h"
#include "checks/judge/values.h"
#include "language/expression/expectation_reads.h"
#include "language/part_names.h"
#include "sim/basics.h"
#include "testbed/real/real.h"

#include <stdlib.h>
#include <string.h>

#define TOLERANCE_PERCENT 10

struct comparison {
    const struct run_result *simulated, *real;
    bool verbose;
    struct report_table *table;
    uint32_t outcomes, other_outcomes, times, other_times;
};

/* The counts that describe an outcome, rather than an amount that depends on timing. */
static const char *const outcome_counts[] = {
    "moved",           "failed",          "restarts",       "failovers", "moves",
    "removals",        "votes",           "witness.votes",  "io.failed", "ledger.missing",
    "ledger.damaged",  "problems",        "exit-value",     "vm-disks",  "scsi-disks",
    "snapshots.count", "snapshots.depth", "replica.resyncs"};

static bool is_word(const struct property_row *row)
{
    return row->type == PROPERTY_WORD || row->type == PROPERTY_NODE;
}

/* Returns whether a race decides the property. That is true of the leader, because the first
 * node to ask for votes wins an election. */
static bool is_race(const struct property_row *row)
{
    return property_is(row, "leader");
}

static bool is_outcome(const struct property_row *row)
{
    bool is = is_word(row) || row->type == PROPERTY_FLAG;
    for (size_t i = 0; i < ARRAY_LENGTH(outcome_counts); i++) {
        is = is || property_is(row, outcome_counts[i]);
    }
    return is && !is_race(row);
}

static bool is_time(const struct property_row *row)
{
    return row->type == PROPERTY_QUANTITY && row->unit == QUANTITY_TIME;
}

static void add_value(struct report_table *table, const struct property_row *row,
                      struct expression_value value)
{
    char text[QUANTITY_TEXT_BYTES + REPORT_FIGURE_BYTES];
    const char *shown;
    if (!value.known) {
        shown = "-";
    } else if (row->type == PROPERTY_FLAG) {
        shown = value.number != 0 ? "true" : "false";
    } else if (is_word(row)) {
        shown = value.word;
    } else if (is_time(row) || row->type == PROPERTY_INSTANT) {
        shown = report_time(value.number, text);
    } else if (row->unit == QUANTITY_COUNT) {
        shown = report_count((uint64_t)value.number, text);
    } else {
        shown = quantity_print_rounded(row->unit, value.number, text);
    }
    report_cell(table, "%s", shown);
}

static bool are_equal(const struct property_row *row, struct expression_value a,
                      struct expression_value b)
{
    return a.known == b.known &&
           (!a.known || (is_word(row) ? strcmp(a.word, b.word) == 0 : a.number == b.number));
}

/* Returns whether the property gets a row. Shown are the properties that the scenario asks for,
 * `outcome` and `state`, other outcomes that differ, and times of at least 1 ms that are not
 * percentiles. */
static bool is_shown(const struct comparison *comparison, const struct property_row *row,
                     struct expression_value a, struct expression_value b)
{
    if (comparison->verbose ||
        any_expectation_reads(comparison->real->scenario, ANY_PART, row->name)) {
        return a.known || b.known;
    }
    if (is_outcome(row) || is_race(row)) {
        return (a.known || b.known) &&
               (!are_equal(row, a, b) || property_is(row, "outcome") || property_is(row, "state"));
    }
    return is_time(row) && a.known && b.known && row->percentile_ppm == 0 &&
           (a.number >= SIM_MS || b.number >= SIM_MS);
}

/* Compares one property between the two runs and updates the counts of differences. Adds a row to
 * the table only if the property is to be shown. */
static void add_row(struct comparison *comparison, struct scenario_part part,
                    const struct property_row *row)
{
    struct expression_value a = judge_value(comparison->simulated->judge, part, row);
    struct expression_value b = judge_value(comparison->real->judge, part, row);
    char note[32] = "";

    if (is_outcome(row) && (a.known || b.known)) {
        comparison->outcomes++;
        comparison->other_outcomes += !are_equal(row, a, b);
    }
    if (!is_shown(comparison, row, a, b)) {
        return;
    }

    report_cell(comparison->table, "%s.%s", scenario_part_name(comparison->real->scenario, part),
                row->name);
    add_value(comparison->table, row, a);
    add_value(comparison->table, row, b);

    if (is_outcome(row) || is_race(row)) {
        const char *word = is_race(row) ? "a race" : "differs";
        (void)snprintf(note, sizeof note, "%s", are_equal(row, a, b) ? "" : word);
    } else if (a.known && b.known) {
        uint64_t apart = (uint64_t)llabs(b.number - a.number);
        bool is_far = apart > (uint64_t)llabs(a.number) * TOLERANCE_PERCENT / 100;
        comparison->times += is_time(row);
        comparison->other_times += is_time(row) && is_far;
        if (is_far && a.number > 0) {
            (void)snprintf(note, sizeof note, "%c%llu %%", b.number > a.number ? '+' : '-',
                           (unsigned long long)report_percent(apart, (uint64_t)a.number));
        }
    }

    report_cell(comparison->table, "%s", note);
    report_row(comparison->table, NULL);
}

/* ---- verdicts ---- */

/* Returns whether the expression refers to a measured quantity rather than only to outcomes. */
static bool reads_figures(const struct expression *expression)
{
    for (uint32_t i = 0; expression != NULL && i < expression->reference_count; i++) {
        const struct property_row *row = expression->references[i].property;
        if (!is_outcome(row) && !property_is(row, "start") && !property_is(row, "end")) {
            return true;
        }
    }
    return false;
}

/* Returns whether the expectation's result may depend on the speed of the host or on a race. */
static bool rests_on_figures(const struct scenario_expect *expect)
{
    bool rests = expect->kind == SCENARIO_EXPECT_WITHIN || reads_figures(expect->holds) ||
                 (expect->kind == SCENARIO_EXPECT_SEQUENCE && expect->within_ns != QUANTITY_ABSENT);
    for (uint32_t i = 0; i < expect->step_count; i++) {
        rests = rests || reads_figures(expect->steps[i].holds);
    }
    return rests;
}

/* Adds a row that compares a result of both runs, and counts it as an outcome. With
 * `is_by_figures`, a difference is labelled "by figures" instead of "differs". */
static void add_judgement(struct comparison *comparison, const char *name, const char *simulated,
                          const char *real, bool is_by_figures)
{
    bool differs = strcmp(simulated, real) != 0;
    comparison->outcomes++;
    comparison->other_outcomes += differs;
    report_cell(comparison->table, "%s", name);
    report_cell(comparison->table, "%s", simulated);
    report_cell(comparison->table, "%s", real);
    const char *mark = "differs";
    if (!differs) {
        mark = "";
    } else if (is_by_figures) {
        mark = "by figures";
    }
    report_cell(comparison->table, "%s", mark);
    report_row(comparison->table, NULL);
}

static const char *word_of(enum truth held)
{
    if (held == TRUTH_TRUE) {
        return "pass";
    }
    if (held == TRUTH_FALSE) {
        return "fail";
    }
    return "unknown";
}

/* Adds a row for each expectation whose result differs between the runs. Returns whether any of
 * them is independent of timing. */
static bool add_expectations(struct comparison *comparison)
{
    const struct scenario *scenario = comparison->real->scenario;
    bool differs = false;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        struct judge_expectation a, b;
        char name[32];
        judge_expectation(comparison->simulated->judge, i, &a);
        judge_expectation(comparison->real->judge, i, &b);
        if (a.held == b.held) {
            comparison->outcomes++;
            continue;
        }
        (void)snprintf(name, sizeof name, "expectation %u", i + 1);
        add_judgement(comparison, name, word_of(a.held), word_of(b.held),
                      rests_on_figures(&scenario->expect[i]));
        differs = differs || !rests_on_figures(&scenario->expect[i]);
    }
    return differs;
}

/* Adds a row for each oracle that failed in only one of the runs. Returns whether there was any. */
static bool add_oracles(struct comparison *comparison)
{
    bool differs = false;
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict a, b;
        char name[64];
        oracles_verdict(comparison->simulated->oracles, (enum oracle)i, &a);
        oracles_verdict(comparison->real->oracles, (enum oracle)i, &b);
        if ((a.held == TRUTH_FALSE) != (b.held == TRUTH_FALSE)) {
            (void)snprintf(name, sizeof name, "oracle %s", a.name);
            add_judgement(comparison, name, word_of(a.held), word_of(b.held), false);
            differs = true;
        }
    }
    return differs;
}

/* Adds the rows that compare the expectations, the oracles and the overall verdict of the two
 * runs. */
static void add_verdicts(struct comparison *comparison)
{
    static const char *const verdicts[] = {
        [RUN_PASS] = "pass", [RUN_FAIL] = "fail", [RUN_UNKNOWN] = "unknown"};
    bool differs = add_expectations(comparison);
    bool has_figures = comparison->other_outcomes > 0;
    differs = add_oracles(comparison) || differs;
    add_judgement(comparison, "verdict", verdicts[comparison->simulated->verdict],
                  verdicts[comparison->real->verdict], has_figures && !differs);
}

/* Prints what was not compared, including the oracles that judged only the simulated run. */
static void print_not_compared(FILE *out, const struct comparison *comparison)
{
    struct report_text text = {0};
    const char *between = "; the oracles ";
    report_add(&text, "not compared: %scounts of requests, packets and pages",
               comparison->real->scenario->cluster_count > 0 ? "who is leader; " : "");
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict a, b;
        oracles_verdict(comparison->simulated->oracles, (enum oracle)i, &a);
        oracles_verdict(comparison->real->oracles, (enum oracle)i, &b);
        if (a.held != TRUTH_UNKNOWN && b.held == TRUTH_UNKNOWN) {
            report_add(&text, "%s%s", between, a.name);
            between = ", ";
        }
    }
    (void)fputs("        ", out);
    report_wrap(out, 8, 8, text.bytes);
}

void real_compare(FILE *out, const struct run_result *simulated, const struct run_result *real,
                  bool verbose)
{
    const struct scenario *scenario = real->scenario;
    struct comparison comparison = {.simulated = simulated,
                                    .real = real,
                                    .verbose = verbose,
                                    .table = report_table_new("lrrr")};

    report_cell(comparison.table, "%s", "");
    report_cell(comparison.table, "simulated");
    report_cell(comparison.table, "real");
    report_row(comparison.table, NULL);

    add_verdicts(&comparison);
    for (const struct scenario_name *name = scenario->names;
         name < scenario->names + scenario->name_count; name++) {
        uint64_t class_bit = property_class(scenario, name->part);
        for (uint32_t i = 0; i < property_count() && part_names_repetitions(scenario, name) == 1;
             i++) {
            if (property_belongs(property_at(i), class_bit)) {
                add_row(&comparison, name->part, property_at(i));
            }
        }
    }

    (void)fputc('\n', out);
    report_table_print(out, comparison.table);
    report_table_free(comparison.table);
    (void)fprintf(out,
                  "\ncompare %u of %u outcomes are the same; %u of %u times are within %d %%\n",
                  comparison.outcomes - comparison.other_outcomes, comparison.outcomes,
                  comparison.times - comparison.other_times, comparison.times, TOLERANCE_PERCENT);
    print_not_compared(out, &comparison);
}
