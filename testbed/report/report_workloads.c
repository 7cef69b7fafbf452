/* testbed/report/report_workloads.c - what workloads did, and what their histories show. */
#include "testbed/judge/judge_item.h"
#include "testbed/language/scenario_images.h"
#include "testbed/language/scenario_timeline.h"
#include "testbed/report/contradiction.h"
#include "testbed/report/report_services.h"
#include "testbed/report/sections.h"

#include <inttypes.h>
#include <sys/param.h>

#define RUNS_SHOWN 12U

/* "3, 21 to 50 and 7 more" */
static void add_values(struct report_text *text, const struct set_values *all)
{
    uint32_t known = MIN(all->count, SET_CHECK_SHOWN), first = 0;
    for (uint32_t runs = 0; first < known && runs < RUNS_SHOWN; runs++) {
        uint32_t last = first;
        while (last + 1 < known && all->values[last] != INT64_MAX &&
               all->values[last + 1] == all->values[last] + 1) {
            last++;
        }
        report_add(text, "%s%" PRId64, first > 0 ? ", " : "", all->values[first]);
        if (last > first + 1) {
            report_add(text, " to %" PRId64, all->values[last]);
            first = last;
        }
        first++;
    }
    if (first < all->count) {
        report_add(text, " and %u more", all->count - first);
    }
}

static void say_harm(const struct teller *teller, const struct report_text *text, uint32_t size)
{
    teller_say_as(teller, text, (struct sentence_traits){.harm = HARM_LOST_DATA, .size = size});
}

static void tell_set(const struct teller *teller, const char *name, const struct set_check *set)
{
    const struct set_values *const extras[] = {&set->invented, &set->duplicated};
    char figure[REPORT_FIGURE_BYTES], owed[REPORT_FIGURE_BYTES];
    if (set->lost.count > 0) {
        struct report_text text = {0};
        report_add(&text, "%s lost %s of %s: ", name, report_count(set->lost.count, figure),
                   report_plural(set->owed, "acknowledged value", "acknowledged values", owed));
        add_values(&text, &set->lost);
        say_harm(teller, &text, set->lost.count);
    }
    if (set->stale.count > 0) {
        struct report_text text = {0};
        report_add(
            &text, "lists of %s lacked %s that came back later: ", name,
            report_plural(set->stale.count, "acknowledged value", "acknowledged values", figure));
        add_values(&text, &set->stale);
        say_harm(teller, &text, 0);
    }
    for (size_t i = 0; i < 2; i++) {
        struct report_text text = {0};
        if (extras[i]->count > 0) {
            report_add(&text,
                       set->list_count > 1 ? "the lists of %s have %s %s: "
                                           : "the list of %s has %s %s: ",
                       name, report_plural(extras[i]->count, "value", "values", figure),
                       i == 0 ? "that nobody added" : "more often than added");
            add_values(&text, extras[i]);
            say_harm(teller, &text, 0);
        }
    }
}

static void tell_registers(const struct teller *teller, const char *name,
                           const struct judge_workload *workload)
{
    const struct register_check *check = &workload->registers;
    struct report_text text = {0};
    char at[REPORT_FIGURE_BYTES];
    if (check->verdict != REGISTER_NOT_LINEARIZABLE) {
        return;
    }
    report_add(&text, "%s is not linearizable: ", name);
    if (check->witness_count > 4) {
        report_add(&text, "no order explains %u of its operations", check->witness_count);
    }
    for (uint32_t i = 0; check->witness_count <= 4 && i < check->witness_count; i++) {
        const struct operation *operation = &workload->history.operations[check->witness[i]];
        report_add(&text, "%s", i > 0 ? ", then " : "");
        contradiction_add_operation(&text, operation);
        report_add(&text, " at %s", report_moment(operation->is.at, at));
    }
    if (check->witness_count == 1) {
        report_add(&text, ", which nobody wrote");
    }
    say_harm(teller, &text, 1);
}

/* Returns whether something kept it from a verdict. */
static bool add_verdicts(struct report_text *text, const struct scenario_workload *as,
                         const struct judge_workload *workload)
{
    const struct set_check *set = &workload->set;
    enum register_verdict verdict = workload->registers.verdict;
    const char *lack = NULL;
    if (workload->holes > 0) {
        lack = as->run != NULL ? "its client reported operations wrongly, so nothing was checked"
                               : "nothing was checked";
    } else if (verdict == REGISTER_UNKNOWN) {
        lack = "`check-steps` did not suffice to tell whether they are linearizable";
    } else if (as->list != NULL && set->list == HISTORY_NEVER) {
        lack = "no list succeeded, so nothing was checked";
    } else if (set->owed == 0 && verdict == REGISTER_NOTHING_READ) {
        lack = "there was nothing to check";
    }
    if (lack != NULL) {
        report_add(text, "; %s", lack);
    }
    if (set->owed > 0 && set->lost.count == 0) {
        report_add(text, "; no acknowledged value was lost");
    }
    if (set->owed > 0 && set->later > 0) {
        report_add(text, "; %u more came after the last list began, and %s not checked", set->later,
                   set->later == 1 ? "was" : "were");
    }
    if (verdict == REGISTER_LINEARIZABLE) {
        report_add(text, "; they are linearizable");
    }
    return lack != NULL;
}

static void tell_course(const struct teller *teller, uint32_t index,
                        const struct judge_workload *workload)
{
    const struct scenario_item *item = &teller->scenario->timeline[index];
    const struct judge_command *command = judge_command(teller->judge, index);
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES], at[REPORT_FIGURE_BYTES];
    const char *how = "";
    bool has_ended = judge_action_end(teller->judge, index, &how) != SIM_NEVER;
    report_add(&text, "%s began %s from %s on", item->name,
               report_plural(workload->invoked, "operation", "operations", figure),
               report_moment(judge_action_start(teller->judge, index), at));
    report_add(&text, ", of which %s succeeded",
               report_count(workload->acknowledged + workload->reads, figure));
    bool is_stuck = add_verdicts(&text, scenario_workload_of(item), workload);
    if (!has_ended || judge_result(teller->judge, index).outcome != OUTCOME_SUCCEEDED) {
        is_stuck = true;
        report_add(&text, "; it %s", has_ended ? how : "had not ended when the run did");
    }
    if (command != NULL && command->has_exited && command->exit.status != 0) {
        is_stuck = true;
        report_add(&text, "; its client ended with status %" PRId64, command->exit.status);
    }
    if (command != NULL && is_stuck) {
        report_add_last_lines(&text, &command->output);
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){.harm = is_stuck ? HARM_STUCK : HARM_NONE});
}

static void tell(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(teller->judge, i);
        if (workload != NULL) {
            tell_set(teller, teller->scenario->timeline[i].name, &workload->set);
            tell_registers(teller, teller->scenario->timeline[i].name, workload);
            tell_course(teller, i, workload);
        }
    }
}

static void show(struct report_page *page)
{
    struct contradiction contradiction;
    char figure[REPORT_FIGURE_BYTES];
    for (uint32_t i = 0; i < page->result->scenario->item_count; i++) {
        contradiction_of(page->result, i, &contradiction);
        if (contradiction.count == 0) {
            continue;
        }
        struct report_table *table = report_table_new("rrl");
        report_cell(table, "from");
        report_cell(table, "until");
        report_cell(table, "what contradicts itself in %s",
                    page->result->scenario->timeline[i].name);
        report_row(table, NULL);
        for (const struct contradiction_span *span = contradiction.spans;
             span < contradiction.spans + contradiction.count; span++) {
            report_cell(table, "%s", report_moment(span->from, figure));
            report_cell(table, "%s",
                        span->until != SIM_NEVER ? report_moment(span->until, figure) : "-");
            report_cell(table, span->kind < SPAN_FAULT ? "%s" : "  [%s]", span->text);
            report_row(table, NULL);
        }
        page->table(page, table);
    }
}

static bool draw(const struct run_result *result, uint32_t *next, struct display *display)
{
    struct contradiction contradiction = {0};
    while (contradiction.count == 0 && *next < result->scenario->item_count) {
        contradiction_of(result, (*next)++, &contradiction);
    }
    if (contradiction.count > 0) {
        contradiction_draw(&contradiction, display);
    }
    return contradiction.count > 0;
}

const struct report_section report_section_workloads = {
    .title = "Operations that contradict each other",
    .tell = tell,
    .show = show,
    .draw = draw,
    .leads = true,
};
