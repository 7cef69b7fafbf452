#include "checks/verdict/caveats/untested_limits.h"

#include "checks/judge/expectations/judge_within.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/caveats/caveat_cases.h"
#include "checks/verdict/caveats/limit_questions.h"
#include "checks/verdict/caveats/outlook.h"
#include "language/expression/expectation_reads.h"
#include "language/timeline/item.h"
#include "sim/basics.h"

#include <stdlib.h>

struct limit limit_of(const struct uncovered *uncovered, struct cover cover)
{
    const struct run_evidence *run = uncovered->run;
    struct limit limit = {.uncovered = uncovered,
                          .scenario = run->scenario,
                          .judge = run->judge,
                          .cover = cover,
                          .value = judge_value(run->judge, cover.part, cover.property).number,
                          .vm = uncovered_vm_of(run->scenario, cover.part)};
    if (cover.part.kind == SCENARIO_ACTION) {
        limit.item = &run->scenario->timeline[cover.part.index];
    }
    return limit;
}

bool limit_has_figure(const struct limit *limit)
{
    return limit->cover.property->type == PROPERTY_QUANTITY &&
           judge_value(limit->judge, limit->cover.part, limit->cover.property).known;
}

/* Returns why the limit is untested (L1), or a doubt without a reason if it was tested. A missing
 * observer comes first if it would be missing in every run of a sweep. */
static struct limit_doubt doubt_about(const struct limit *limit)
{
    if (!limit_has_figure(limit)) {
        return (struct limit_doubt){0};
    }

    const struct limit_doubt occasion = limit_lacks_occasion(limit);
    const struct limit_doubt observer = limit_lacks_observer(limit);
    if (occasion.reason != NULL && !observer.is_in_each_run) {
        return occasion;
    }
    return observer.reason != NULL ? observer : limit_lacks_load(limit);
}

/* ---- limits on figures ---- */

/* The covers of one reference in an expectation: one for a name, and several for a pattern. */
struct reference {
    const struct cover *first, *end;
};

static struct reference reference_at(const struct covers *covers, const struct cover *first)
{
    const struct cover *end = first + 1;
    while (end < covers->items + covers->count && !first->is_named && !end->is_named &&
           end->expectation == first->expectation && end->property == first->property) {
        end++;
    }
    return (struct reference){.first = first, .end = end};
}

/* Adds the limit to `cases` if it is untested, and returns whether it is. */
static bool take_untested(struct caveat_cases *cases, const struct uncovered *uncovered,
                          struct reference reference)
{
    /* Of the lower limits, only those on the work of disks are easier to meet without a test. */
    const struct cover *cover = reference.first;
    if (uncovered->is_swept || (cover->expects && !cover_is_about(cover, "io.@(done|read)"))) {
        return false;
    }

    const struct limit limit = limit_of(uncovered, *cover);
    const struct limit_doubt doubt = doubt_about(&limit);
    if (doubt.reason == NULL || limit_is_meant_idle(&limit) ||
        (limit.scenario->sweep.source != NULL && !doubt.is_in_each_run)) {
        return false;
    }
    for (const struct cover *each = cover + 1; each < reference.end; each++) { /* L2 */
        const struct limit other = limit_of(uncovered, *each);
        if (doubt_about(&other).reason == NULL) {
            return false;
        }
    }

    const char *name = scenario_part_name(limit.scenario, cover->part);
    struct report_text clause = {0};
    report_add(&clause, "the limit on `%s.%s` tested nothing: %s", name, cover->property->name,
               doubt.reason);
    caveat_cases_take(cases, name, clause.bytes);
    return true;
}

bool limit_awaits_recovery(const struct limit *limit)
{
    const struct cover *cover = &limit->cover;
    return cover->property->type == PROPERTY_WORD &&
           property_measures(cover->property, MEASURE(LACK_RUNNING, GAUGE_STATE)) &&
           limit->scenario->expect[cover->expectation].kind == SCENARIO_EXPECT_WITHIN;
}

static struct worst_case worst_case_of(const struct uncovered *uncovered, const struct cover *cover)
{
    const struct limit limit = limit_of(uncovered, *cover);
    return !cover->expects && limit_has_figure(&limit) && cover->property->lack == LACK_DATA
               ? limit_without_luck(&limit)
               : (struct worst_case){0};
}

/* Adds the limit to `cases` if it is optimistic (L4). For a pattern, the caveat names the part with the
 * highest worst case. `values` has an entry for each cover of the run. It keeps the worst cases that
 * have broken nothing yet, because a later reference may be added to them. */
static void take_optimistic(struct caveat_cases *cases, const struct uncovered *uncovered,
                            struct reference reference, int64_t *values)
{
    const struct cover *all = uncovered->covers.items;
    const struct cover *cover = NULL;
    struct worst_case worst = {0};
    for (const struct cover *each = reference.first; each < reference.end; each++) {
        const struct worst_case own = worst_case_of(uncovered, each);
        if (own.reason.length == 0) {
            continue;
        }
        values[each - all] = own.value;
        if (own.value > worst.value) {
            cover = each;
            worst = own;
        }
    }
    if (cover == NULL) {
        return;
    }

    const struct scenario *scenario = uncovered->run->scenario;
    const struct scenario_expect *expect = &scenario->expect[cover->expectation];
    const struct covers covers = covers_of_expectation(&uncovered->covers, cover->expectation);
    if (!covers_break_at(uncovered->run->judge, expect, &covers, &values[covers.items - all])) {
        return;
    }

    const char *name = scenario_part_name(scenario, cover->part);
    struct report_text clause = {0};
    report_add(&clause, "the limit on `%s.%s` is optimistic: %s", name, cover->property->name,
               worst.reason.bytes);
    caveat_cases_take(cases, name, clause.bytes);
    for (const struct cover *each = reference.first; each < reference.end; each++) {
        values[each - all] = 0;
    }
}

/* ---- periods and round trips ---- */

/* Takes each `within` whose fault or order did not make its condition false during the period. It
 * would hold with any shorter period too. A period of up to 1 ms only asks about an instant. */
static void take_empty_periods(const struct uncovered *uncovered, struct caveat_cases *cases)
{
    const struct judge *judge = uncovered->run->judge;
    for (uint32_t i = 0; i < uncovered->run->scenario->expect_count; i++) {
        const uint32_t trigger =
            judge_within_never_waited(judge, i) ? judge_within_trigger(judge, i) : SIM_NONE;
        if (trigger != SIM_NONE && uncovered->run->scenario->expect[i].within_ns > SIM_MS) {
            const char *name = uncovered->run->scenario->timeline[trigger].given;
            struct report_text clause = {0};
            report_add(&clause,
                       "`%s` tested no recovery: %s did not make the condition false in that time",
                       uncovered->run->scenario->expect[i].text, name);
            caveat_cases_take(cases, name, clause.bytes);
        }
    }
}

/* Adds to `cases` each limit on latency for which more than 5 % of the requests got no answer, and so
 * have no latency. That is no caveat if another expectation limits the losses. */
static void take_partial_latencies(const struct uncovered *uncovered, struct caveat_cases *cases)
{
    const struct covers *covers = &uncovered->covers;
    for (uint32_t i = 0; i < covers->count; i++) {
        const struct cover *cover = &covers->items[i];
        if (cover->part.kind != SCENARIO_ACTION || cover->expects ||
            !cover_is_about(cover, "@(rtt|latency).*")) {
            continue;
        }

        const struct judge_ping *ping = &judge_item(uncovered->run->judge, cover->part.index)->ping;
        if (20 * ping->lost > ping->sent &&
            !covers_measure(covers, cover->part, MEASURE(LACK_REACHABILITY, GAUGE_LOSS)) &&
            !covers_have(covers, cover->part, "longest-gap")) {
            const char *name = scenario_part_name(uncovered->run->scenario, cover->part);
            struct report_text clause = {0};
            report_add(&clause, "`%s.%s` leaves out the %llu of %llu that got no answer", name,
                       cover->property->name, (unsigned long long)ping->lost,
                       (unsigned long long)ping->sent);
            caveat_cases_take(cases, name, clause.bytes);
        }
    }
}

/* ---- conditions that cannot fail ---- */

/* Returns whether the form of a condition allows this value. An instant such as `move.end` is unknown
 * until it happens and true from then on, so it is never false. */
static bool can_be(const struct expression_node *node, bool value)
{
    switch (node->op) {
    case EXPRESSION_NOT:
        return can_be(node->left, !value);
    case EXPRESSION_EACH:
    case EXPRESSION_ANY:
        return can_be(node->left, value);
    case EXPRESSION_AND:
    case EXPRESSION_OR: {
        const bool needs_both = value == (node->op == EXPRESSION_AND);
        const bool left = can_be(node->left, value), right = can_be(node->right, value);
        return needs_both ? left && right : left || right;
    }
    default:
        return value || node->type != EXPRESSION_INSTANT;
    }
}

/* Takes each `never` that cannot become true, and each `always` that cannot become false. */
static void take_unbreakable(const struct scenario *scenario, struct caveat_cases *cases)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct scenario_expect *expect = &scenario->expect[i];
        const bool is_never = expect->kind == SCENARIO_EXPECT_NEVER;
        if ((is_never || expect->kind == SCENARIO_EXPECT_ALWAYS) &&
            !can_be(expect->holds->root, is_never)) {
            struct report_text clause = {0};
            report_add(
                &clause,
                "`%s` cannot fail: an instant that has not happened is unknown, and not false",
                expect->text);
            caveat_cases_take(cases,
                              scenario_part_name(scenario, expect->holds->references[0].part),
                              clause.bytes);
        }
    }
}

void untested_limits_add(struct verdict_list *list, const struct uncovered *uncovered)
{
    const struct scenario *scenario = uncovered->run->scenario;
    struct caveat_cases untested = {
        .list = list, .scenario = scenario, .kind = CAVEAT_UNTESTED_LIMIT};
    struct caveat_cases optimistic = {
        .list = list, .scenario = scenario, .kind = CAVEAT_OPTIMISTIC_LIMIT};
    take_unbreakable(scenario, &untested);
    if (scenario->sweep.source == NULL) {
        take_empty_periods(uncovered, &untested);
        take_partial_latencies(uncovered, &untested);
    }

    const struct covers *covers = &uncovered->covers;
    int64_t *worst_values = checked_calloc((size_t)covers->count + 1, sizeof *worst_values);
    for (uint32_t i = 0; i < covers->count;) {
        const struct reference reference = reference_at(covers, &covers->items[i]);
        struct judge_expectation judged;
        judge_expectation(uncovered->run->judge, reference.first->expectation, &judged);
        if (judged.held == TRUTH_TRUE && !take_untested(&untested, uncovered, reference)) {
            take_optimistic(&optimistic, uncovered, reference, worst_values);
        }
        i = (uint32_t)(reference.end - covers->items);
    }
    free(worst_values);
    caveat_cases_add(&untested);
    caveat_cases_add(&optimistic);
}

/* ---- the figure of `best` ---- */

struct survey {
    struct uncovered uncovered;
    bool is_premature;
};

static void note_read(void *context, struct scenario_part part, const struct property_row *property)
{
    struct survey *survey = context;
    const struct limit limit =
        limit_of(&survey->uncovered, (struct cover){.part = part, .property = property});
    survey->is_premature |= doubt_about(&limit).is_premature;
}

static struct expression_value resolve_without_luck(void *uncovered,
                                                    const struct expression_reference *reference)
{
    const struct limit limit = limit_of(
        uncovered, (struct cover){.part = reference->part, .property = reference->property});
    struct expression_value value = judge_value(limit.judge, reference->part, reference->property);
    if (limit_has_figure(&limit)) {
        value.number = limit_without_luck(&limit).value;
    }
    return value;
}

struct figure_review untested_limits_review(const struct run_evidence *run,
                                            const struct expression *figure)
{
    struct survey survey = {.uncovered = uncovered_open(run)};
    expression_each_read(figure, note_read, &survey);
    struct expression_value worst =
        expression_compute(figure, resolve_without_luck, &survey.uncovered);
    if (!worst.known) {
        worst = judge_compute(run->judge, figure);
    }

    bool has_lasting_lack = false;
    for (uint32_t i = 0; i < survey.uncovered.open.count; i++) {
        const struct lack_interval *lack = &survey.uncovered.open.items[i];
        const char *name = scenario_part_name(run->scenario, run_service_part(lack->subject));
        has_lasting_lack |= outlook_is_lasting(lack) &&
                            !caveat_is_accepted(run->scenario, survey.uncovered.kinds[i], name);
    }
    uncovered_close(&survey.uncovered);
    return (struct figure_review){.is_premature = survey.is_premature,
                                  .has_lasting_lack = has_lasting_lack,
                                  .without_luck = worst.number};
}
