#include "search/campaign/cell_columns.h"

#include "checks/judge/expectations/open_values.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/untested_limits.h"
#include "language/expression/expectation_reads.h"
#include "language/expression/expression.h"
#include "language/timeline/scenario_timeline.h"
#include "report/report_docs.h"
#include "report/report_private.h"
#include "report/summary/harms.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <string.h>

/* ---- values ---------------------------------------------------------------------------------------------------------------------- */

/* What a column holds, whether it is a property or computed of some. */
struct kind {
    enum expression_type type;
    enum quantity_kind unit;
};

static struct kind kind_of(const struct property_row *row)
{
    static const enum expression_type types[] = {
        [PROPERTY_QUANTITY] = EXPRESSION_QUANTITY, [PROPERTY_INSTANT] = EXPRESSION_INSTANT,
        [PROPERTY_WORD] = EXPRESSION_WORD,         [PROPERTY_NODE] = EXPRESSION_WORD,
        [PROPERTY_FLAG] = EXPRESSION_TRUTH,
    };
    return (struct kind){types[row->type], row->unit};
}

static const char *figure_of(struct kind kind, int64_t value, char figure[REPORT_FIGURE_BYTES])
{
    uint64_t number = value > 0 ? (uint64_t)value : 0;
    char rounded[QUANTITY_TEXT_BYTES];
    if (kind.type == EXPRESSION_TRUTH) {
        return value != 0 ? "true" : "false";
    }
    if (kind.type == EXPRESSION_INSTANT) {
        return report_time(value, figure);
    }
    if (value >= 0 && kind.unit == QUANTITY_TIME) {
        return report_time(value, figure);
    }
    if (value >= 0 && kind.unit == QUANTITY_SIZE) {
        return report_size(number, figure);
    }
    if (value >= 0 && kind.unit == QUANTITY_RATE) {
        return report_rate(number, figure);
    }
    if (value >= 0 && kind.unit == QUANTITY_COUNT) {
        return report_count(number, figure);
    }
    snprintf(figure, REPORT_FIGURE_BYTES, "%s", quantity_print_rounded(kind.unit, value, rounded));
    return figure;
}

static struct cell_value value_of(struct expression_value found, struct kind kind)
{
    char figure[REPORT_FIGURE_BYTES];
    struct cell_value value = {.text = "-", .known = found.known};
    value.is_word = kind.type == EXPRESSION_WORD;
    value.number = value.is_word ? 0 : found.number;
    if (value.known) {
        snprintf(value.text, sizeof value.text, "%s",
                 value.is_word ? found.word : figure_of(kind, value.number, figure));
    }
    return value;
}

struct marking {
    const struct judge *judge;
    struct cell_value *value;
};

/* Marks the text of a figure if this property, which it reads, is only a lower bound. */
static void mark_open(void *context, struct scenario_part part, const struct property_row *row)
{
    const struct marking *marking = context;
    struct cell_value *value = marking->value;
    if (value->known && !value->is_word && !value->is_open &&
        open_value_is_growing(marking->judge, part, row)) {
        const size_t length = strlen(value->text);
        (void)snprintf(value->text + length, sizeof value->text - length, " (open)");
        value->is_open = true;
    }
}

static void name(struct cell_value *value, const char *heading, const struct property_row *row)
{
    snprintf(value->heading, sizeof value->heading, "%s", heading);
    snprintf(value->metric, sizeof value->metric, "%s%s", heading, report_metric_suffix(row));
}

/* ---- the columns where none are named ----------------------------------------------------------------------------------------------- */

typedef bool item_test(enum scenario_action_kind kind);

static bool is_migration(enum scenario_action_kind kind)
{
    return scenario_action_moves_one(kind);
}

static bool is_patch(enum scenario_action_kind kind)
{
    return kind == SCENARIO_PATCH;
}

static bool is_drain_or_patch(enum scenario_action_kind kind)
{
    return scenario_action_moves_many(kind) || is_patch(kind);
}

/* The usual figures, each of all items of some kinds together: the largest value, or the sum. */
static const struct usual {
    item_test *test;
    const char *property;
    const char *heading; /* With only one such item, the column has the name of its property. */
    bool is_sum;
} usual[] = {
    {is_migration, "downtime", "longest-downtime", false},
    {is_migration, "total-time", "longest-time", false},
    {is_migration, "rounds", "all-rounds", true},
    {is_patch, "longest-pause", "longest-pause", false},
    {is_patch, "moved", "all-moved", true},
    {is_drain_or_patch, "duration", "longest-duration", false},
};

/* Computes a usual figure. Returns false if the scenario has no item for it. */
static bool of_items(const struct run_result *result, const struct usual *figure,
                     struct cell_value *value)
{
    const struct scenario *scenario = result->scenario;
    const struct property_row *row = NULL;
    struct expression_value all = {.known = false};
    uint32_t count = 0, last = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_part part = {SCENARIO_ACTION, i};
        if (!figure->test(scenario->timeline[i].kind)) {
            continue;
        }
        row = property_find(property_class(scenario, part), figure->property);
        SIM_ASSERT(row != NULL);
        const struct expression_value one = judge_value(result->judge, part, row);
        if (one.known) {
            all.known = true;
            all.number = figure->is_sum ? all.number + one.number : max_i64(all.number, one.number);
        }
        count++;
        last = i;
    }
    if (count == 0) {
        return false;
    }

    char own[96];
    snprintf(own, sizeof own, "%s.%s", scenario->timeline[last].name, figure->property);
    *value = value_of(all, kind_of(row));
    name(value, count == 1 ? own : figure->heading, row);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_part part = {SCENARIO_ACTION, i};
        if (figure->test(scenario->timeline[i].kind) &&
            judge_action_start(result->judge, i) != SIM_NEVER) {
            mark_open(&(struct marking){result->judge, value}, part,
                      property_find(property_class(scenario, part), figure->property));
        }
    }
    return true;
}

static uint32_t usual_columns(const struct run_result *result,
                              struct cell_value values[CELL_VALUES_MAX])
{
    const struct scenario *scenario = result->scenario;
    static const char *const properties[] = {"lost", "longest-gap"};
    uint32_t count = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(usual); i++) {
        if (of_items(result, &usual[i], &values[count])) {
            /* Without `best`, the downtime of the migrations decides between equal harms. */
            values[count].is_by_default = i == 0;
            values[count++].best = i == 0 ? -1 : 0;
        }
    }
    for (uint32_t i = 0; i < scenario->item_count && count == 0; i++) {
        struct scenario_part part = {SCENARIO_ACTION, i};
        for (size_t p = 0; p < sizeof properties / sizeof properties[0]; p++) {
            const struct property_row *row =
                property_find(property_class(scenario, part), properties[p]);
            if (row != NULL) {
                char heading[96];
                snprintf(heading, sizeof heading, "%s.%s", scenario->timeline[i].name,
                         properties[p]);
                values[count] = value_of(judge_value(result->judge, part, row), kind_of(row));
                mark_open(&(struct marking){result->judge, &values[count]}, part, row);
                name(&values[count++], heading, row);
            }
        }
    }
    return count;
}

/* Adds a value for each kind and unit of the run's harms, the worst first. Returns the number of all. */
static uint32_t add_harms(const struct harm_list *harms, enum cell_source source, uint32_t count,
                          struct cell_value values[CELL_VALUES_MAX])
{
    for (uint32_t i = 0; i < harms->count; i++) {
        const struct harm_size size = harms->items[i].size;
        if (i > 0 && harms->items[i - 1].size.kind == size.kind &&
            harms->items[i - 1].size.unit == size.unit) {
            continue;
        }

        const struct harm_size total = harm_total(harms, size.kind, size.unit);
        const char *heading = harm_units[size.unit].heading;
        struct cell_value *value = &values[count++];
        *value = (struct cell_value){.known = true,
                                     .is_word = size.unit == HARM_UNIT_NONE,
                                     .is_open = total.is_open && size.unit == HARM_UNIT_NS,
                                     .source = source,
                                     .harm = total,
                                     .number = total.amount};
        snprintf(value->text, sizeof value->text, "%.*s", (int)sizeof value->text - 1,
                 harm_figure(total).bytes);
        snprintf(value->heading, sizeof value->heading, "%s",
                 heading != NULL ? heading : harm_kinds[size.kind].heading);
        snprintf(value->metric, sizeof value->metric, "harms.%s%s%s", harm_kinds[size.kind].word,
                 value->is_word ? "" : "_", value->is_word ? "" : harm_units[size.unit].word);
    }
    return count;
}

/* ---- the columns that are named --------------------------------------------------------------------------------------------------- */

/* The name for programs: what is shown, and the unit behind it. Where the unit would seem to be that of the last piece alone, the whole
 * stands in parentheses. */
static void name_metric(const struct expression *shown, struct cell_value *value)
{
    const struct expression_node *root = shown->root;
    const struct expression_node *of =
        root->op == EXPRESSION_MIN || root->op == EXPRESSION_MAX || root->op == EXPRESSION_SUM
            ? root->left
            : root;
    struct kind kind = {root->type, root->unit};
    const char *suffix = kind.type == EXPRESSION_INSTANT    ? report_unit_suffix(QUANTITY_TIME)
                         : kind.type == EXPRESSION_QUANTITY ? report_unit_suffix(kind.unit)
                                                            : "";
    if (of->op == EXPRESSION_REFERENCE) {
        suffix = report_metric_suffix(shown->references[of->reference].property);
    }
    bool several = (root->right != NULL || root->op == EXPRESSION_NEGATE) && *suffix != '\0';
    snprintf(value->metric, sizeof value->metric, several ? "(%s)%s" : "%s%s", shown->text, suffix);
}

static struct cell_value compute(const struct run_result *result, const struct expression *shown,
                                 const char *heading)
{
    struct kind kind = {shown->root->type, shown->root->unit};
    struct cell_value value = value_of(judge_compute(result->judge, shown), kind);
    snprintf(value.heading, sizeof value.heading, "%s", heading != NULL ? heading : shown->text);
    name_metric(shown, &value);
    expression_each_read(shown, mark_open, &(struct marking){result->judge, &value});
    return value;
}

static uint32_t named_columns(const struct run_result *result,
                              struct cell_value values[CELL_VALUES_MAX])
{
    const struct scenario *scenario = result->scenario;
    _Static_assert(SCENARIO_COLUMNS_MAX < CELL_COLUMNS_MAX, "and one more for the best");
    SIM_ASSERT(scenario->report_count <= SCENARIO_COLUMNS_MAX);
    for (uint32_t i = 0; i < scenario->report_count; i++) {
        const struct scenario_column *column = &scenario->report[i];
        values[i] = compute(result, column->show, column->heading);
    }
    return scenario->report_count;
}

/* ---- the figures that expectations compare ---- */

#define EXPECTED_COLUMNS_MAX 6U

struct expected {
    const struct run_result *result;
    const struct expression *holds;
    struct cell_value *values;
    uint32_t count, count_max;
};

/* Adds a column for a property, such as db.away, or for a quantifier of one, such as max(*.away). */
static void add_expected(struct expected *expected, const struct expression_node *node)
{
    static const char *const quantifiers[EXPRESSION_OPERATORS] = {
        [EXPRESSION_MIN] = "min", [EXPRESSION_MAX] = "max", [EXPRESSION_SUM] = "sum"};
    const char *quantifier = quantifiers[node->op];
    const struct expression_node *read = quantifier != NULL ? node->left : node;
    if (read->op != EXPRESSION_REFERENCE || expected->count == expected->count_max) {
        return;
    }

    const struct expression_reference *reference = &expected->holds->references[read->reference];
    struct report_text text = {0};
    if (quantifier != NULL) {
        report_add(&text, "%s(%s.%s)", quantifier, reference->part_text, reference->property_text);
    } else {
        report_add(&text, "%s.%s", reference->part_text, reference->property_text);
    }
    struct expression_node root = *node, operand = *read;
    struct expression figure = *expected->holds;
    operand.reference = 0;
    root.left = &operand;
    figure.text = text.bytes;
    figure.root = quantifier != NULL ? &root : &operand;
    figure.references += read->reference;
    figure.reference_count = 1;
    struct cell_value value = compute(expected->result, &figure, NULL);
    for (uint32_t i = 0; i < expected->count; i++) {
        if (strcmp(expected->values[i].metric, value.metric) == 0) {
            return;
        }
    }
    value.source = CELL_EXPECTED;
    expected->values[expected->count++] = value;
}

static void find_expected(struct expected *expected, const struct expression_node *node)
{
    if (node == NULL) {
        return;
    }
    add_expected(expected, node);
    if (node->op < EXPRESSION_CONSTANT) {
        find_expected(expected, node->left);
        find_expected(expected, node->right);
    }
}

/* Adds the figures that are judged at the end of the run, and returns the number of all columns. */
static uint32_t add_expected_columns(const struct run_result *result, uint32_t count,
                                     struct cell_value values[CELL_VALUES_MAX])
{
    struct expected expected = {.result = result,
                                .values = values,
                                .count = count,
                                .count_max = count + EXPECTED_COLUMNS_MAX};
    SIM_ASSERT(expected.count_max <= CELL_VALUES_MAX);
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        const struct scenario_expect *expect = &result->scenario->expect[i];
        if (expect->kind == SCENARIO_EXPECT_THAT) {
            expected.holds = expect->holds;
            find_expected(&expected, expect->holds->root);
        }
    }
    return expected.count;
}

/* Returns whether the run has a caveat of this kind that the file does not accept. */
static bool has_caveat(const struct run_result *result, enum caveat_kind kind)
{
    const struct verdict_result *caveat = caveats_next(&result->results, NULL);
    while (caveat != NULL && caveat_kind_of(caveat->name) != kind) {
        caveat = caveats_next(&result->results, caveat);
    }
    return caveat != NULL;
}

/* Notes what `best` has to know about a figure besides its number. */
static void review_figure(const struct run_result *result, const struct expression *figure,
                          struct cell_value *value)
{
    const struct run_evidence run = {.scenario = result->scenario,
                                     .judge = result->judge,
                                     .oracles = result->oracles,
                                     .ending = result->ending};
    const struct figure_review review = untested_limits_review(&run, figure);
    value->is_unranked = !open_values_allow_ranking(result->judge, figure) || review.is_premature;
    value->has_lasting_harm = review.has_lasting_lack || has_caveat(result, CAVEAT_SPLIT_BRAIN);

    if (value->known && !value->is_word && review.without_luck != value->number) {
        const struct kind kind = {figure->root->type, figure->root->unit};
        const size_t length = strlen(value->text);
        char worst[REPORT_FIGURE_BYTES];
        value->luck = review.without_luck - value->number;
        (void)snprintf(value->text + length, sizeof value->text - length, " (at worst %s)",
                       figure_of(kind, review.without_luck, worst));
    }
}

/* The column of `best:`, which is added where no other shows the same. How many columns there are then. */
static uint32_t mark_best(const struct run_result *result, uint32_t count,
                          struct cell_value values[CELL_VALUES_MAX])
{
    const struct scenario_best *best = &result->scenario->best;
    uint32_t column = 0;
    if (best->source == NULL) {
        return count;
    }
    struct cell_value value = compute(result, best->of, NULL);
    while (column < count && strcmp(values[column].metric, value.metric) != 0) {
        column++;
    }
    if (column == count) {
        SIM_ASSERT(count < CELL_VALUES_MAX);
        values[count++] = value;
    }
    for (uint32_t i = 0; i < count; i++) {
        values[i].best = 0;
        values[i].is_by_default = false;
    }
    values[column].best = best->kind == SCENARIO_BEST_MIN ? -1 : 1;
    review_figure(result, best->of, &values[column]);
    return count;
}

/* Keeps a cell whose order has failed from being the best. With `best`, an expectation may ask for
 * that failure. */
static void unrank_failure(const struct harm_list *harms, struct cell_value *value)
{
    for (uint32_t i = 0; i < harms->count; i++) {
        value->is_unranked |= harms->items[i].size.kind == HARM_KIND_FAILED_ORDER &&
                              (value->is_by_default || harms->items[i].caveat != NULL);
    }
}

/* ---- from child to parent --------------------------------------------------------------------------------------------------------- */

void cell_columns_count(const char *heading, uint64_t count, FILE *out)
{
    struct cell_value value =
        value_of((struct expression_value){.known = true, .number = (int64_t)count},
                 (struct kind){EXPRESSION_QUANTITY, QUANTITY_COUNT});
    snprintf(value.heading, sizeof value.heading, "%s", heading);
    snprintf(value.metric, sizeof value.metric, "%s", heading);
    fwrite(&value, sizeof value, 1, out);
}

void cell_columns_write(const struct run_result *result, FILE *out)
{
    struct cell_value values[CELL_VALUES_MAX];
    uint32_t count = result->scenario->report_count > 0 ? named_columns(result, values)
                                                        : usual_columns(result, values);
    count = mark_best(result, count, values);

    struct harm_list harms = harms_of_run(result);
    for (uint32_t i = 0; i < count; i++) {
        unrank_failure(&harms, &values[i]);
    }
    count = add_harms(&harms, result->scenario->report_count > 0 ? CELL_UNSHOWN : CELL_HARM, count,
                      values);
    arena_close(&harms.arena);
    if (result->scenario->report_count == 0) {
        count = add_expected_columns(result, count, values);
    }
    fwrite(values, sizeof values[0], count, out);
}

uint32_t cell_columns_read(const char *bytes, size_t length, struct cell_value *values)
{
    size_t count = length / sizeof values[0];
    SIM_ASSERT(length % sizeof values[0] == 0);
    SIM_ASSERT(count <= CELL_VALUES_MAX);
    memcpy(values, bytes, length);
    return (uint32_t)count;
}
