/* report/account_reservation.c - says which harm a PASS leaves uncovered. */
#include "language/expression/expectation_reads.h"
#include "report/account.h"

#include "checks/judge/judge_item.h"
#include "language/scenario_timeline.h"
#include "language/scenario_vms.h"
#include "report/order_totals.h"

#define CLAUSES_TOLD 3U

struct reservation {
    struct report_text clauses[CLAUSES_TOLD];
    uint32_t count;
    bool is_first_line; /* The first line of the account says what the last clause does. */
};

static void add_clause(struct reservation *all, const struct report_text *clause,
                       bool is_first_line)
{
    if (all->count < CLAUSES_TOLD) {
        all->clauses[all->count] = *clause;
    }
    all->count++;
    all->is_first_line = is_first_line;
}

static void add_total(struct reservation *all, const struct account *account,
                      enum vm_total_kind kind)
{
    const struct vm_total *total = &account->unasked.totals[kind];
    const struct sentence *first = account->lines[0].sentence;
    struct report_text clause = {0};
    if (total->count == 0) {
        return;
    }
    const char *worst = account->result->scenario->vms[total->worst].label.shown;
    const bool is_outage = kind == TOTAL_DOWN || kind == TOTAL_PAUSED;
    vm_total_add(&clause, account->result, total);
    if (total->count > 1 && total->count < vm_total_of(account->result, kind, NULL).count) {
        report_add(&clause, " (not counting those that the scenario covers)");
    }
    add_clause(all, &clause,
               total->count == 1 && first != NULL &&
                   (is_outage ? sentence_states_downtime(first, worst, total->most)
                              : first->total == kind));
}

static void add_orders(struct reservation *all, const struct account *account)
{
    const struct run_result *result = account->result;
    const struct unasked *unasked = &account->unasked;
    const struct sentence *first = account->lines[0].sentence;
    struct report_text clause = {0};
    char figure[REPORT_FIGURE_BYTES];
    if (unasked->order_count > 1) {
        report_add(&clause, "%s orders failed or did not end",
                   report_count(unasked->order_count, figure));
        add_clause(all, &clause, false);
    } else if (unasked->order_count == 1) {
        const struct judge_item *facts = judge_item(result->judge, unasked->first_order);
        order_add_name(&clause, result->scenario, unasked->first_order);
        report_add(&clause, " %s",
                   facts->ended_at == SIM_NEVER        ? "did not end"
                   : facts->outcome == OUTCOME_REFUSED ? "was refused"
                                                       : "failed");
        add_clause(all, &clause,
                   first != NULL && first->item != NULL && first->traits.harm == HARM_MISSED_MOVE &&
                       first->item_index == unasked->first_order);
    }
}

/* Adds the worst sentence of this harm that nothing asks about, unless a total covers it. */
static void add_sentence(struct reservation *all, const struct account *account, enum harm harm)
{
    const struct sentences *sentences = &account->sentences;
    for (uint32_t i = 0; i < sentences->count; i++) {
        const struct sentence *each = &sentences->items[i];
        if (each->traits.harm == harm && each->topic != TOPIC_TRAFFIC &&
            (each->total == TOTAL_NONE || harm == HARM_UNPROTECTED) &&
            !account_is_asked_about(account, each)) {
            const struct report_text clause = account_gist_of(account, each, false);
            add_clause(all, &clause, each == account->lines[0].sentence);
            return;
        }
    }
}

/* Returns whether an expectation reads what clients noticed, which covers the times in which a
 * running VM could not be reached. */
static bool asks_about_clients(const struct scenario *scenario)
{
    static const char *const properties[] = {"longest-gap", "lost*", "failed", "latency.max",
                                             "stall*"};
    bool asks = false;
    for (size_t i = 0; i < sizeof properties / sizeof *properties; i++) {
        asks |= any_expectation_reads(scenario, ANY_PART, properties[i]);
    }
    return asks;
}

struct report_text account_reservation(const struct account *account, bool *is_first_line)
{
    struct reservation all = {0};
    struct report_text text = {0};
    *is_first_line = false;
    if (account->result->verdict != RUN_PASS) {
        return text;
    }
    add_total(&all, account, TOTAL_LOST_WRITES);
    add_total(&all, account, TOTAL_LOST_RECORDS);
    add_sentence(&all, account, HARM_LOST_DATA);
    add_total(&all, account, TOTAL_STILL_DOWN);
    add_orders(&all, account);
    add_sentence(&all, account, HARM_STILL_DOWN);
    for (enum vm_total_kind kind = TOTAL_DOWN; kind <= TOTAL_STALLS; kind++) {
        add_total(&all, account, kind);
    }
    if (all.count == 0 && !asks_about_clients(account->result->scenario)) {
        add_sentence(&all, account, HARM_WAIT);
    }
    add_sentence(&all, account, HARM_UNPROTECTED);
    for (uint32_t i = 0; i < all.count && i < CLAUSES_TOLD; i++) {
        report_add(&text, "%s%s",
                   i == 0              ? "although "
                   : i + 1 < all.count ? ", "
                                       : ", and ",
                   all.clauses[i].bytes);
    }
    if (all.count > CLAUSES_TOLD) {
        report_add(&text, ", and there was more harm");
    }
    *is_first_line = all.count == 1 && all.is_first_line;
    return text;
}
