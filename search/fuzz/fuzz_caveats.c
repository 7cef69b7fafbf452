/* search/fuzz/fuzz_caveats.c - collects, weighs and prints the caveats of a search. */
#include "search/fuzz/fuzz_caveats.h"

#include "checks/verdict/caveat.h"
#include "language/accepted_caveats.h"
#include "report/caveats/report_caveats.h"
#include "search/fuzz/finding.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

/* ---- from runs ---- */

static struct verdict_list caveats_of(const struct trial *trial)
{
    return run_summary_caveats(
        &(struct run_summary){.results = trial->results, .result_count = trial->result_count});
}

void fuzz_caveats_note_written(struct fuzz_subject *subject, const struct trial *trial)
{
    struct verdict_list caveats = caveats_of(trial);
    for (uint32_t i = 0; i < caveats.count; i++) {
        /* Plans add the faults and draw the values that the written run lacks. A harm is a finding,
         * and the plans show whether a disturbed order ever succeeds. */
        const enum caveat_kind kind = caveat_kind_of(caveats.items[i].name);
        if (kind != CAVEAT_UNEXPOSED && kind != CAVEAT_OTHER_CELLS &&
            kind != CAVEAT_DISTURBED_ORDER && caveats.items[i].state != VERDICT_FAILED) {
            fuzz_premises_add_caveat(&subject->premises, &caveats.items[i]);
        }
    }
    verdict_list_close(&caveats);

    if (trial->verdict.window.is_replicated) {
        subject->premises.possible_groups |= 1U << FAULT_GROUP_PARTITION;
    }
}

/* Returns whether a caveat of a plan is one of the search (K2). */
static bool concerns_search(enum caveat_kind kind)
{
    switch (kind) {
    case CAVEAT_OPTIMISTIC_LIMIT:
    case CAVEAT_MISSING_INPUT:
    case CAVEAT_EXCUSED_CRASH:
    case CAVEAT_EXCUSED_LOSS:
    case CAVEAT_EMPTY_ANSWER:
    case CAVEAT_UNREAD_MEMBER:
    case CAVEAT_DISABLED_UNIT:
    case CAVEAT_REVIVED_UNIT:
    case CAVEAT_EMPTY_UNIT:
    case CAVEAT_EARLY_NETWORK:
    case CAVEAT_DROPPED_FRAMES:
    case CAVEAT_MISSING_MODULE:
    case CAVEAT_UNREAD_KERNEL:
    case CAVEAT_SKIPPED_CHECKUP:
    case CAVEAT_NEEDS_RESTART:
        return true;
    default:
        return false;
    }
}

/* Returns whether a caveat says that a checkup has left something out. */
static bool lacks_full_checkup(const struct verdict_list *list)
{
    for (uint32_t i = 0; i < list->count; i++) {
        const enum caveat_kind kind = caveat_kind_of(list->items[i].name);
        if (list->items[i].kind == VERDICT_CAVEAT &&
            (kind == CAVEAT_SKIPPED_CHECKUP || kind == CAVEAT_PARTIAL_CHECKUP ||
             kind == CAVEAT_UNREAD_MEMBER)) {
            return true;
        }
    }
    return false;
}

/* Counts the expectations that a plan has waived. Only those are not required. */
static void count_waived(struct fuzz_premises *premises, const struct trial *trial)
{
    const struct run_summary summary = {.results = trial->results,
                                        .result_count = trial->result_count};
    uint32_t number = 0;
    for (uint32_t i = 0; i < trial->result_count; i++) {
        const struct verdict_result result = run_summary_result(&summary, i);
        number += result.kind == VERDICT_EXPECTATION;
        if (result.kind == VERDICT_EXPECTATION && !result.is_required) {
            struct verdict_result waived = {
                .kind = VERDICT_EXPECTATION, .state = VERDICT_NOT_JUDGED, .seen = 1};
            (void)snprintf(waived.name, sizeof waived.name, "%" PRIu32, number);
            (void)snprintf(waived.reason, sizeof waived.reason, "%s", result.name);
            fuzz_premises_count_waived(premises, &waived);
        }
    }
}

static bool is_new(const struct verdict_list *known, const struct verdict_result *caveat)
{
    for (uint32_t i = 0; i < known->count; i++) {
        if (strcmp(known->items[i].name, caveat->name) == 0) {
            return false;
        }
    }
    return true;
}

void fuzz_caveats_note_plan(struct fuzz *fuzz, struct fuzz_subject *subject, uint64_t number,
                            const struct trial *trial)
{
    struct verdict_list caveats = caveats_of(trial);
    if (plan_kind(&subject->rules)->tests_guests && !trial_failed(&trial->verdict) &&
        !trial->is_sequel && lacks_full_checkup(&caveats)) {
        subject->premises.partly_checked_plans++;
    }

    if (trial->verdict.status == COMMAND_HELD && !trial->is_sequel) {
        count_waived(&subject->premises, trial);
    }

    const struct curing_restart *restart = &trial->verdict.restart;
    if (restart->subject[0] != '\0') {
        struct report_text clause = {0};
        report_add(&clause, "%s until the server was restarted", restart->clause);
        caveat_add(&caveats, CAVEAT_NEEDS_RESTART, restart->subject, clause.bytes);
    }

    for (uint32_t i = 0; i < caveats.count; i++) {
        struct verdict_result caveat = caveats.items[i];
        const enum caveat_kind kind = caveat_kind_of(caveat.name);
        const bool is_crash = kind == CAVEAT_EXCUSED_CRASH;
        if (!concerns_search(kind) || (trial->is_sequel && !is_crash)) {
            continue;
        }

        struct report_text clause = {0};
        if (is_crash && is_new(&subject->premises.caveats, &caveat)) {
            const char *name = arena_print(&fuzz->arena, "crash-plan%" PRIu64 "%s", number,
                                           trial->is_sequel ? "-ending" : "");
            report_add(&clause, "%s (see %s)", caveat.reason,
                       finding_keep_unjudged(fuzz, subject, name, trial->text));
        } else {
            report_add(&clause, "%s (see --plan %" PRIu64 ")", caveat.reason, number);
        }
        if (clause.length < sizeof caveat.reason) {
            memcpy(caveat.reason, clause.bytes, clause.length + 1);
        }
        fuzz_premises_add_caveat(&subject->premises, &caveat);
    }
    verdict_list_close(&caveats);
}

/* ---- the search's own ---- */

/* Adds a caveat about `count` of the subject's plans, unless that is 0. */
static void add_plans(struct verdict_list *list, const struct fuzz_subject *subject,
                      enum caveat_kind kind, uint64_t count, const char *predicate)
{
    if (count > 0) {
        struct report_text clause = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&clause, "%" PRIu64 " of %s %s", count,
                   report_plural(subject->plans, "plan", "plans", figure), predicate);
        caveat_add(list, kind, "", clause.bytes);
    }
}

static void add_weak_plans(struct verdict_list *list, const struct fuzz_subject *subject)
{
    const struct fuzz_premises *premises = &subject->premises;
    add_plans(list, subject, CAVEAT_EDITED_SCENARIO,
              fuzz_premises_other_plans(premises, premises->version),
              "ran another version of the scenario");
    add_plans(list, subject, CAVEAT_UNJUDGED_PLANS, subject->unknown, "had no verdict");

    /* Some plans of each search have stress settings, which only the oracles judge. */
    const bool is_all =
        premises->ignores_expectations || subject->without_expectations == subject->plans;
    add_plans(list, subject, CAVEAT_WITHOUT_EXPECTATIONS,
              is_all ? subject->plans : premises->oracles_only_plans,
              "ran without the scenario's expectations");
}

/* Adds a caveat if each plan that did not fail had only a part of its checkup, unless another caveat
 * already says what the checkups lacked. */
static void add_partial_checkups(struct verdict_list *list, const struct fuzz_subject *subject)
{
    const uint64_t of_servers = subject->premises.partly_checked_plans;
    const bool has_none = (subject->checked > 0 && subject->fully_checked == 0) ||
                          (of_servers > 0 && of_servers + subject->failed >= subject->plans);
    if (has_none && !lacks_full_checkup(&subject->premises.caveats)) {
        caveat_add(list, CAVEAT_PARTIAL_CHECKUP, "", "no plan had a full checkup");
    }
}

/* Adds a caveat for each expectation that all plans have waived, apart from those that have not
 * judged it for another reason. */
static void add_waived(struct verdict_list *list, const struct fuzz_subject *subject)
{
    const uint64_t unjudging = subject->unknown + subject->without_expectations;
    for (uint32_t i = 0; i < subject->premises.waived.count; i++) {
        const struct verdict_result *each = &subject->premises.waived.items[i];
        if (each->seen + unjudging >= subject->plans) {
            struct report_text clause = {0};
            char figure[REPORT_FIGURE_BYTES];
            report_add(&clause, "no plan tested the expectation `%s`: %" PRIu64 " of %s waived it",
                       each->reason, each->seen,
                       report_plural(subject->plans, "plan", "plans", figure));
            caveat_add(list, CAVEAT_UNTESTED_LIMIT, each->name, clause.bytes);
        }
    }
}

static void add_untried_faults(struct verdict_list *list, const struct fuzz_subject *subject)
{
    uint32_t untried = subject->rules.only_pauses ? 0 : subject->premises.possible_groups;
    for (uint32_t i = 0; i < catalog_count; i++) {
        untried &= subject->injected[i] > 0 ? ~fault_groups_of(&catalog[i]) : UINT32_MAX;
    }

    for (uint32_t group = 0; group < FAULT_GROUPS; group++) {
        if ((untried >> group & 1U) != 0) {
            struct report_text clause = {0};
            report_add(&clause, "no plan had a %s%s",
                       group < FAMILIES ? "fault of the family " : "", fault_group_name(group));
            caveat_add(list, CAVEAT_UNTRIED_FAULTS, fault_group_name(group), clause.bytes);
        }
    }
}

static void add_unsuccessful_orders(struct verdict_list *list, const struct coverage *coverage)
{
    for (uint32_t i = 0; i < coverage->count; i++) {
        const struct feature *each = &coverage->features[i];
        if (each->kind == FEATURE_ORDER && each->plans == 0) {
            struct report_text clause = {0};
            report_add(&clause, "the order %s succeeded in no plan", each->name);
            caveat_add(list, CAVEAT_DISTURBED_ORDER, each->name, clause.bytes);
        }
    }
}

static void mark_accepted(struct verdict_list *list, const json_t *entries)
{
    for (uint32_t i = 0; i < list->count; i++) {
        struct verdict_result *each = &list->items[i];
        for (size_t k = 0; k < json_array_size(entries) && caveat_is_open(each); k++) {
            if (accepted_caveats_match(json_string_value(json_array_get(entries, k)), each->name)) {
                each->state = VERDICT_KNOWN;
            }
        }
    }
}

void fuzz_caveats_add_results(struct verdict_list *list, const struct fuzz *fuzz,
                              const struct fuzz_subject *subject)
{
    const struct fuzz_premises *premises = &subject->premises;
    const bool is_strict = fuzz->options.is_strict || premises->is_strict;
    if (subject->faults == 0) {
        return; /* Nothing was searched, and another result says so. */
    }

    for (uint32_t i = 0; i < premises->caveats.count; i++) {
        const struct verdict_result *each = &premises->caveats.items[i];
        verdict_add(list, *each, each->name, each->reason);
    }
    add_weak_plans(list, subject);
    caveats_weigh(list, NULL, is_strict);

    add_partial_checkups(list, subject);
    add_waived(list, subject);
    add_untried_faults(list, subject);
    add_unsuccessful_orders(list, &subject->coverage);
    caveats_weigh(list, NULL, is_strict && fuzz->options.shard_count == 1); /* K3 */

    mark_accepted(list, premises->accept);
}

/* ---- text ---- */

/* Returns the beginning of the line that lists the subjects of this kind, or NULL if each has a line. */
static const char *list_title(enum caveat_kind kind)
{
    if (kind == CAVEAT_UNTRIED_FAULTS) {
        return "faults that no plan had";
    }
    return kind == CAVEAT_DISTURBED_ORDER ? "orders that succeeded in no plan" : NULL;
}

void fuzz_caveats_print(const struct verdict_list *list, FILE *out,
                        void (*print)(FILE *out, const char *text))
{
    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;) {
        const enum caveat_kind kind = caveat_kind_of(each->name);
        const char *title = list_title(kind);
        struct report_text line = {0};
        report_add(&line, "caveat: %s", title != NULL ? title : each->reason);
        if (title == NULL) {
            each = caveats_next(list, each);
        }
        for (const char *before = ": ";
             title != NULL && each != NULL && caveat_kind_of(each->name) == kind; before = ", ") {
            report_add(&line, "%s%s", before, caveat_subject(each));
            each = caveats_next(list, each);
        }
        print(out, line.bytes);
    }

    if (caveats_decide(list)) {
        struct report_text line = {0};
        report_add(&line, "`strict` allows no caveat, unless the scenario has `%s`",
                   report_caveats_acceptance(list).bytes);
        print(out, line.bytes);
    }
}

void fuzz_caveats_print_symptoms(const struct verdict_list *list, FILE *out,
                                 void (*print)(FILE *out, const char *text))
{
    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;
         each = caveats_next(list, each)) {
        const enum caveat_kind kind = caveat_kind_of(each->name);
        if (kind == CAVEAT_NEEDS_RESTART || kind == CAVEAT_EXCUSED_CRASH ||
            kind == CAVEAT_EXCUSED_LOSS) {
            struct report_text line = {0};
            report_add(&line, "caveat: %s", each->reason);
            print(out, line.bytes);
        }
    }
}
