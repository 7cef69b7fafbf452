/* search/campaign/metric_moves.c - finds, ranks and prints the metrics that moved. */
#include "search/campaign/metric_moves.h"

#include "base/report_text.h"
#include "base/terminal.h"
#include "base/text_ends.h"
#include "language/property_table.h"
#include "language/yaml/name_range.h"
#include "report/report_docs.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define NAME_BYTES         256U
#define VALUE_BYTES        128U
#define ROWS_SHOWN         10U  /* Rows printed per run, unless more moves exceed a tolerance. */
#define OUTCOME_CHANGE_MIN 0.01 /* The least relative change that ranks as an outcome. */

enum rank { RANK_OUTCOME, RANK_OTHER };

struct move {
    char *metric;
    json_t *old_value, *new_value; /* The old and the new value; NULL where the metric is absent. */
    const struct tolerance *exceeded; /* NULL if the move exceeds no tolerance. */
    enum rank rank;
    double relative_change; /* The size of the change, relative to the old value. */
};

struct moved_run {
    char *name;
    struct move *moves;
    size_t count;
};

/* ---- tolerances ---- */

/* Returns the kind of quantity that the metric's name implies, and writes the name without its
 * unit suffix to `base_name`. */
static enum quantity_kind split_unit(const char *metric, char base_name[NAME_BYTES])
{
    (void)snprintf(base_name, NAME_BYTES, "%s", metric);
    for (enum quantity_kind kind = 0; kind < QUANTITY_KINDS; kind++) {
        const char *suffix = report_unit_suffix(kind);
        if (suffix[0] != '\0' && text_ends_with(base_name, suffix)) {
            base_name[strlen(base_name) - strlen(suffix)] = '\0';
            return kind;
        }
    }
    return strstr(metric, ".bytes") != NULL ? QUANTITY_SIZE : QUANTITY_COUNT;
}

/* Returns whether a parsed limit is usable. A number without a unit needs a pattern, unless it is
 * 0. */
static bool is_valid_limit(const struct tolerance *tolerance, bool has_pattern)
{
    if (tolerance->limit < 0 || tolerance->kind == QUANTITY_FACTOR) {
        return false;
    }
    return has_pattern || tolerance->kind != QUANTITY_COUNT || tolerance->limit == 0;
}

bool tolerance_parse(const char *text, struct tolerance *out, char why[QUANTITY_ERROR_BYTES])
{
    const char *equals = strrchr(text, '=');
    const char *amount = equals != NULL ? equals + 1 : text;
    size_t length = 0;
    *out = (struct tolerance){.text = text,
                              .pattern_length = equals != NULL ? (size_t)(equals - text) : 0};
    if (!quantity_scan(amount, &length, &out->kind, &out->limit, why) || amount[length] != '\0' ||
        !is_valid_limit(out, equals != NULL)) {
        (void)snprintf(
            why, QUANTITY_ERROR_BYTES,
            "expected a share or an amount, as in 10%%, '*.away=5%%' or move.downtime=20ms");
        return false;
    }
    return true;
}

bool tolerance_covers(const struct tolerance *tolerance, const char *metric)
{
    char base_name[NAME_BYTES];
    char pattern[NAME_BYTES];
    enum quantity_kind kind = split_unit(metric, base_name);
    (void)snprintf(pattern, sizeof pattern, "%.*s", (int)tolerance->pattern_length,
                   tolerance->text);
    bool is_plain_zero = tolerance->kind == QUANTITY_COUNT && tolerance->limit == 0;
    bool fits_any_kind = tolerance->kind == QUANTITY_SHARE || is_plain_zero;
    if (!fits_any_kind && tolerance->kind != kind) {
        return false;
    }
    return pattern[0] == '\0' || text_glob_matches(pattern, metric) ||
           text_glob_matches(pattern, base_name);
}

static double absolute_change(const struct move *move)
{
    return fabs((double)json_integer_value(move->new_value) -
                (double)json_integer_value(move->old_value));
}

/* Returns whether the move exceeds the tolerance. A changed text value and a metric that has
 * disappeared exceed any tolerance; a new metric exceeds none. */
static bool exceeds_tolerance(const struct move *move, const struct tolerance *tolerance)
{
    if (!json_is_integer(move->old_value) || !json_is_integer(move->new_value)) {
        return move->old_value != NULL;
    }
    if (tolerance->kind != QUANTITY_SHARE) {
        return absolute_change(move) > (double)tolerance->limit;
    }
    return absolute_change(move) * (double)QUANTITY_WHOLE_PPB >
           (double)tolerance->limit * fabs((double)json_integer_value(move->old_value));
}

/* ---- ranking ---- */

/* Returns whether the users of a cluster would notice what the property measures. That is so for a
 * lack, and for the result of an order or of a vote. */
static bool is_noticed(const struct property_row *row)
{
    static const char *const properties[] = {"outcome", "failed", "total-time", "quorum",
                                             "without-quorum"};
    bool is = row->lack != LACK_NONE && row->gauge != GAUGE_EVENTS && row->gauge != GAUGE_LATENCY;
    for (size_t i = 0; i < ARRAY_LENGTH(properties); i++) {
        is |= strcmp(row->name, properties[i]) == 0;
    }
    return is;
}

/* Returns whether the metric ends with the name of such a property. A baseline does not say to which
 * class its part belongs. */
static bool is_outcome(const char *metric)
{
    char base_name[NAME_BYTES];
    (void)split_unit(metric, base_name);
    for (const char *point = strchr(base_name, '.'); point != NULL;
         point = strchr(point + 1, '.')) {
        for (uint32_t i = 0; i < property_count(); i++) {
            if (strcmp(property_at(i)->name, point + 1) == 0 && is_noticed(property_at(i))) {
                return true;
            }
        }
    }
    return false;
}

/* Builds the move of one metric, with its size, its rank and the tolerance that it exceeds, if
 * any. */
static struct move make_move(const struct metric_moves *moves, const char *metric,
                             json_t *old_value, json_t *new_value)
{
    struct move move = {checked_strdup(metric), json_incref(old_value), json_incref(new_value),
                        .relative_change = INFINITY};
    if (old_value == NULL) {
        move.relative_change = 0;
    } else if (json_is_integer(new_value) && json_integer_value(old_value) != 0) {
        move.relative_change = absolute_change(&move) / fabs((double)json_integer_value(old_value));
    }
    for (uint32_t i = 0; i < moves->tolerance_count; i++) {
        if (tolerance_covers(&moves->tolerances[i], metric)) {
            move.exceeded =
                exceeds_tolerance(&move, &moves->tolerances[i]) ? &moves->tolerances[i] : NULL;
        }
    }
    move.rank = is_outcome(metric) && move.relative_change >= OUTCOME_CHANGE_MIN ? RANK_OUTCOME
                                                                                 : RANK_OTHER;
    return move;
}

/* Compares moves for qsort, the most important first. */
static int compare_moves(const void *first, const void *second)
{
    const struct move *a = first;
    const struct move *b = second;
    if ((a->exceeded != NULL) != (b->exceeded != NULL)) {
        return a->exceeded != NULL ? -1 : 1;
    }
    if (a->rank != b->rank) {
        return a->rank < b->rank ? -1 : 1;
    }
    if (a->relative_change != b->relative_change) {
        return a->relative_change > b->relative_change ? -1 : 1;
    }
    return strcmp(a->metric, b->metric);
}

/* Compares runs for qsort by their most important move, and then by name. */
static int compare_runs(const void *first, const void *second)
{
    const struct moved_run *a = first;
    const struct moved_run *b = second;
    int order = compare_moves(a->moves, b->moves);
    return order != 0 ? order : strcmp(a->name, b->name);
}

void metric_moves_sort(struct metric_moves *moves)
{
    if (moves->run_count > 0) {
        qsort(moves->runs, moves->run_count, sizeof *moves->runs, compare_runs);
    }
}

/* ---- formatting ---- */

/* Formats a metric's value as the report does, or as a plain integer if `is_exact` is set. */
static void format_value(const char *metric, const json_t *value, bool is_exact,
                         char out[VALUE_BYTES])
{
    char base_name[NAME_BYTES];
    int64_t number = json_integer_value(value);
    enum quantity_kind kind = split_unit(metric, base_name);
    if (!json_is_integer(value)) {
        (void)snprintf(out, VALUE_BYTES, "%s",
                       json_is_string(value) ? json_string_value(value) : "none");
    } else if (is_exact || number < 0) {
        (void)snprintf(out, VALUE_BYTES, "%" PRId64, number);
    } else if (kind == QUANTITY_TIME || kind == QUANTITY_SIZE || kind == QUANTITY_RATE) {
        quantity_print_rounded(kind, number, out);
    } else {
        report_count((uint64_t)number, out);
    }
}

struct formatted_move {
    char old_value[VALUE_BYTES], new_value[VALUE_BYTES], change[VALUE_BYTES];
};

/* Formats the old value, the new value and the change in percent. */
static struct formatted_move format_move(const struct move *move)
{
    struct formatted_move formatted = {0};
    format_value(move->metric, move->old_value, false, formatted.old_value);
    format_value(move->metric, move->new_value, false, formatted.new_value);
    if (strcmp(formatted.old_value, formatted.new_value) == 0) {
        /* Rounding hides the change, so print the exact values. */
        format_value(move->metric, move->old_value, true, formatted.old_value);
        format_value(move->metric, move->new_value, true, formatted.new_value);
    }
    if (move->old_value != NULL && isfinite(move->relative_change)) {
        bool grew = json_integer_value(move->new_value) > json_integer_value(move->old_value);
        (void)snprintf(formatted.change, sizeof formatted.change, "%c%.1f %%", grew ? '+' : '-',
                       move->relative_change * 100);
    }
    return formatted;
}

/* Returns a sentence about the run's moves beyond a tolerance, of which there must be at least
 * one. The caller frees the sentence. */
static char *describe_violation(const struct moved_run *run)
{
    const struct move *first = run->moves;
    struct formatted_move formatted = format_move(first);
    struct report_text text = {0};
    size_t more = 0;
    for (size_t i = 1; i < run->count; i++) {
        more += run->moves[i].exceeded != NULL;
    }
    report_add(&text, "%s moved from %s to %s, beyond the tolerance %s", first->metric,
               formatted.old_value, formatted.new_value, first->exceeded->text);
    if (more > 0) {
        report_add(&text, "; %zu more moved too far", more);
    }
    char *sentence = checked_strdup(text.bytes);
    return sentence;
}

/* ---- collecting and printing runs ---- */

char *metric_moves_add(struct metric_moves *moves, const char *run, json_t *old_metrics,
                       json_t *new_metrics)
{
    struct moved_run moved = {
        .moves = calloc(json_object_size(old_metrics) + json_object_size(new_metrics) + 1,
                        sizeof *moved.moves)};
    const char *metric = NULL;
    json_t *value = NULL;
    SIM_ASSERT(moved.moves != NULL);

    json_object_foreach(new_metrics, metric, value)
    {
        if (!json_equal(json_object_get(old_metrics, metric), value)) {
            moved.moves[moved.count++] =
                make_move(moves, metric, json_object_get(old_metrics, metric), value);
        }
    }
    json_object_foreach(old_metrics, metric, value)
    {
        if (json_object_get(new_metrics, metric) == NULL) {
            moved.moves[moved.count++] = make_move(moves, metric, value, NULL);
        }
    }

    if (moved.count == 0) {
        free(moved.moves);
        moves->same_count++;
        return NULL;
    }

    qsort(moved.moves, moved.count, sizeof *moved.moves, compare_moves);
    if (moves->run_count == moves->run_capacity) {
        moves->run_capacity = (2 * moves->run_capacity) + 16;
        struct moved_run *runs = checked_realloc(moves->runs, moves->run_capacity * sizeof *runs);
        moves->runs = runs;
    }
    moved.name = checked_strdup(run);
    moves->runs[moves->run_count++] = moved;
    return moved.moves[0].exceeded != NULL ? describe_violation(&moved) : NULL;
}

json_t *metric_moves_json(const struct metric_moves *moves)
{
    json_t *rows = json_array();
    for (uint32_t i = 0; i < moves->run_count; i++) {
        const struct moved_run *run = &moves->runs[i];
        for (const struct move *move = run->moves; move < run->moves + run->count; move++) {
            json_array_append_new(rows, json_pack("{s:s, s:s, s:O?, s:O?, s:b}", "name", run->name,
                                                  "metric", move->metric, "was", move->old_value,
                                                  "is", move->new_value, "beyond_tolerance",
                                                  move->exceeded != NULL));
        }
    }
    return rows;
}

/* Prints a table of a run's changed metrics. After ROWS_SHOWN rows it continues only while the
 * changes exceed their limits. */
static void print_run(const struct moved_run *run, FILE *out)
{
    struct report_table *table = report_table_new("lrrr");
    size_t shown = 0;
    report_cell(table, "%s", run->name);
    report_cell(table, "was");
    report_cell(table, "is");
    report_row(table, NULL);
    for (; shown < run->count && (shown < ROWS_SHOWN || run->moves[shown].exceeded != NULL);
         shown++) {
        struct formatted_move formatted = format_move(&run->moves[shown]);
        report_cell(table, "  %s", run->moves[shown].metric);
        report_cell(table, "%s", formatted.old_value);
        report_cell(table, "%s", formatted.new_value);
        report_cell(table, "%s", formatted.change);
        report_row(table, run->moves[shown].exceeded != NULL ? "too far" : NULL);
    }
    report_table_print(out, table);
    report_table_free(table);
    if (shown < run->count) {
        terminal_print(out, "  and %zu more, which --json lists\n", run->count - shown);
    }
}

void metric_moves_print(const struct metric_moves *moves, FILE *out)
{
    char runs[REPORT_FIGURE_BYTES];
    char metrics[REPORT_FIGURE_BYTES];
    uint64_t count = 0;
    for (uint32_t i = 0; i < moves->run_count; i++) {
        count += moves->runs[i].count;
    }
    terminal_print(out, "%s as before, %s moved\n",
                   report_plural(moves->same_count, "run", "runs", runs),
                   report_plural(count, "metric", "metrics", metrics));
    for (uint32_t i = 0; i < moves->run_count; i++) {
        print_run(&moves->runs[i], out);
    }
}

void metric_moves_close(struct metric_moves *moves)
{
    for (uint32_t i = 0; i < moves->run_count; i++) {
        struct moved_run *run = &moves->runs[i];
        for (struct move *move = run->moves; move < run->moves + run->count; move++) {
            free(move->metric);
            json_decref(move->old_value);
            json_decref(move->new_value);
        }
        free(run->moves);
        free(run->name);
    }
    free(moves->runs);
}
