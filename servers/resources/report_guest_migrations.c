/* servers/resources/report_guest_migrations.c - the last migration that guests reported for each resource. */
#include "language/vms/scenario_resources.h"
#include "language/vms/scenario_vms.h"
#include "records/guest_records.h"
#include "records/service.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "servers/resources/judge_reported.h"

#include <inttypes.h>

#define CONSOLE_ROWS 20U

static void tell_move(const struct teller *teller, const char *name,
                      const struct judge_reported *move)
{
    const struct scenario_vm *vms = teller->scenario->vms;
    struct sentence_traits traits = {.harm = HARM_STUCK};
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];

    const char *from = vms[move->from_vm].label.shown;
    const char *to = vms[move->to_vm].label.shown;
    if (move->count > 1) {
        report_add(&text, "the last of %u migrations of %s, this one from %s to %s, ", move->count,
                   name, from, to);
    } else {
        report_add(&text, "the migration of %s from %s to %s ", name, from, to);
    }

    if (move->step != REPORTED_DONE) {
        report_add(&text, "was last reported in the step %s", reported_step_words[move->step]);
    } else if (move->outcome != OUTCOME_SUCCEEDED) {
        report_add(&text, "%s",
                   move->outcome == OUTCOME_IN_DOUBT ? "ended in doubt" : "did not succeed");
        report_end_gist(&text);
        report_add(&text, ": %s", move->how);
    } else {
        report_add(&text, "took %s", report_time(move->ended_at - move->began_at, figure));
        traits = (struct sentence_traits){.harm = HARM_INTERRUPTION};
        if (move->resumed_at != SIM_NEVER) {
            traits.size = move->resumed_at - move->paused_at;
            report_add(&text, ", with %s of downtime", report_time(traits.size, figure));
        }
    }

    report_end_gist(&text);
    if (move->recoveries > 0) {
        report_add(&text, "; it made %s to recover",
                   report_plural(move->recoveries, "attempt", "attempts", figure));
    }

    teller_say_as(teller, &text, traits);
    teller_explain(teller, name, "*");
    sentences_last(teller->sentences)->is_brief =
        traits.harm == HARM_INTERRUPTION && traits.size < LACK_NOTABLE_NS;
}

/* Reports each migration as the result of an order, so that it comes before the command that
 * started it. */
static void tell(const struct teller *teller)
{
    const enum sentence_topic topic = teller->sentences->topic;
    teller->sentences->topic = TOPIC_ORDER;
    for (uint32_t i = 0; i < teller->scenario->resource_count; i++) {
        const struct judge_reported *move = judge_reported(teller->judge, i);
        if (move->count > 0) {
            tell_move(teller, teller->scenario->resources[i].name, move);
        }
    }
    teller->sentences->topic = topic;
}

/* Says what the oracle `memory` has and has not compared in the last migration, if that has succeeded. */
static void show_comparison(struct report_page *page, const char *name,
                            const struct judge_comparison *comparison)
{
    struct report_text text = {0};
    if (comparison == NULL || !comparison->has_succeeded) {
        return;
    }
    if (comparison->pages == 0 && comparison->handed_fields == 0) {
        report_add(&text,
                   "Orrery has compared neither the memory nor the processors of %s at the "
                   "hand-over. It does so only for a guest of KVM that goes on at its destination.",
                   name);
        page->paragraph(page, &text);
        return;
    }

    report_add(&text,
               "At the hand-over of %s, Orrery compared %" PRIu64 " pages, %" PRIu64
               " fields that the hypervisor read from KVM, and %" PRIu64
               " in the processors themselves. It did not compare ",
               name, comparison->pages, comparison->handed_fields, comparison->loaded_fields);
    if ((comparison->clocks & GUEST_COMPARED_TSC) == 0) {
        report_add(&text, "the TSC that the guest reads, ");
    }
    if ((comparison->clocks & GUEST_COMPARED_KVMCLOCK) == 0) {
        report_add(&text, "kvmclock, ");
    }
    report_add(&text, "CPUID, the rate of the TSC, the guest's own guests, registers that the "
                      "hypervisor never read, the devices that it emulates, or whether KVM's own "
                      "MSRs, interrupt controllers and timers hold what KVM reported and was "
                      "given. Only the scenario's own checks can notice a loss there.");
    page->paragraph(page, &text);
}

/* Shows the last lines of a nested guest's console. They matter only if something went wrong. */
static void show_console(struct report_page *page, uint32_t resource)
{
    const struct run_result *result = page->result;
    const struct judge_nested_console *console = judge_nested_console(result->judge, resource);
    if (console == NULL || (result->verdict == RUN_PASS && !result->verbose)) {
        return;
    }

    char at[REPORT_FIGURE_BYTES];
    const uint64_t most = page->rows_max > SECTION_ROWS ? JUDGE_CONSOLE_LINES : CONSOLE_ROWS;
    struct report_table *table = report_table_new("l");
    report_cell(table, "the last lines of the console of %s, until %s",
                result->scenario->resources[resource].name, report_moment(console->last_at, at));
    report_row(table, NULL);
    for (uint64_t i = console->count > most ? console->count - most : 0; i < console->count; i++) {
        report_cell(table, "  | %s", console->lines[i % JUDGE_CONSOLE_LINES]);
        report_row(table, NULL);
    }
    page->table(page, table);
}

static void show(struct report_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    for (uint32_t i = 0; i < scenario->resource_count; i++) {
        const struct judge_reported *move = judge_reported(page->result->judge, i);
        struct report_text text = {0};
        show_console(page, i);
        show_comparison(page, scenario->resources[i].name, move->comparison);
        if (move->pages == 0 && move->bytes == 0) {
            continue;
        }
        struct report_table *table = report_pre_copy_rounds(
            page->result, SIM_NONE, move->rounds, move->round_count, page->rows_max > SECTION_ROWS);
        if (move->stop_copy.round != 0) {
            report_add_late_round(table, "final", &move->stop_copy, NULL);
        }
        if (move->post_copy.round != 0) {
            report_add_late_round(table, "post-copy", &move->post_copy, NULL);
        }
        report_add(&text,
                   "These are the rounds of %s as %s reported them. Which pages they sent is not "
                   "known, nor is a figure that is shown as '-'.",
                   scenario->resources[i].name, scenario->vms[move->from_vm].label.shown);
        page->table(page, table);
        page->paragraph(page, &text);
    }
}

const struct report_section report_section_guest_migrations = {
    .title = "Migrations in guests", .tell = tell, .show = show};
