/* report/summary/account.c - puts the sentences of a run under headings, and in order. */
#include "report/summary/account.h"

#include "checks/verdict/caveats/uncovered.h"
#include "language/timeline/scenario_expect.h"
#include "report/caveats/report_caveats.h"
#include "report/report_private.h"
#include "report/report_results.h"
#include "report/report_script.h"
#include "report/summary/leading_failure.h"

#include <string.h>

/* The list of expectations has those beyond this number. */
#define UNMET_TOLD 3U
/* An account of more sentences than this leaves out those that have no news. */
#define SHORT_ACCOUNT 8U

enum account_heading account_heading_of(const struct sentence *sentence)
{
    static const enum account_heading of_topics[] = {[TOPIC_OTHER] = HEADING_OTHER,
                                                     [TOPIC_ORDER] = HEADING_ORDERS,
                                                     [TOPIC_FAULT] = HEADING_FAULTS,
                                                     [TOPIC_TRAFFIC] = HEADING_CLIENTS};
    switch (sentence->traits.harm) {
    case HARM_ORACLE:
    case HARM_RUN_INTERRUPTED:
        return HEADING_ALARM;
    case HARM_LOST_DATA:
        return HEADING_LOST_DATA;
    case HARM_STUCK:
        return HEADING_PROBLEMS;
    case HARM_STILL_DOWN:
    case HARM_INTERRUPTION:
        return sentence->topic == TOPIC_ORDER ? HEADING_ORDERS : HEADING_DOWNTIME;
    case HARM_WAIT:
        return HEADING_WAITS;
    case HARM_UNPROTECTED:
    case HARM_AT_RISK:
        return HEADING_LOST_PROTECTION;
    default:
        return of_topics[sentence->topic];
    }
}

uint32_t account_count(const struct account *account, enum account_heading heading)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < account->count; i++) {
        count += account->lines[i].heading == heading;
    }
    return count;
}

const char *account_worst(const struct account *account)
{
    const struct sentences *all = &account->sentences;
    if (account->lines[0].heading == HEADING_ALARM) {
        return account->lines[0].text;
    }
    for (uint32_t i = 0; i < all->count; i++) {
        if (all->items[i].traits.harm != HARM_NO_NEWS) {
            return all->items[i].text;
        }
    }
    return all->items[0].text;
}

/* ---- what decided the verdict ---- */

struct unmet {
    uint32_t indices[UNMET_TOLD];
    uint32_t count;
    enum truth held; /* Undecided expectations count only if none has failed. */
};

static void take_unmet(void *context, uint32_t index, const struct judge_expectation *expectation)
{
    struct unmet *unmet = context;
    if (expectation->held != TRUTH_TRUE && unmet->count < UNMET_TOLD &&
        (unmet->count == 0 || expectation->held == unmet->held)) {
        unmet->held = expectation->held;
        unmet->indices[unmet->count++] = index;
    }
}

/* Finds the expectations that decided the verdict, and marks their causes. */
static struct unmet find_unmet(struct account *account)
{
    const struct run_result *result = account->result;
    struct unmet unmet = {.held = TRUTH_TRUE};
    const uint32_t chosen = leading_failure_of(result).expectation;
    if (chosen != SIM_NONE) {
        unmet = (struct unmet){.indices = {chosen}, .count = 1, .held = TRUTH_FALSE};
    } else if (strcmp(result->failed_by, "oracle") != 0 && !result->interrupted) {
        report_each_expectation(result, take_unmet, &unmet);
    }
    for (uint32_t i = 0; i < unmet.count; i++) {
        struct judge_expectation expectation;
        judge_expectation(result->judge, unmet.indices[i], &expectation);
        if (!expectation.is_close) {
            account_mark_cause(account, unmet.indices[i], &expectation);
        }
    }
    return unmet;
}

static void add_text(struct account *account, enum account_heading heading, const char *text)
{
    account->lines[account->count++] =
        (struct account_line){arena_print(&account->sentences.arena, "%s", text), heading, NULL};
}

static void add_expectation(struct account *account, uint32_t index)
{
    struct judge_expectation expectation;
    struct report_text text = {0};
    judge_expectation(account->result->judge, index, &expectation);
    report_add(&text,
               expectation.held == TRUTH_FALSE ? "expected `%s`" REPORT_BUT_IT_WAS
                                               : "`%s` is undecided: ",
               account->result->scenario->expect[index].text);
    report_add_actual(&text, account->result, index, &expectation);
    add_text(account, HEADING_EXPECTATION, text.bytes);
}

static void add_script_alarm(void *account, const char *text)
{
    add_text(account, HEADING_ALARM, text);
}

static void add_script_remark(void *account, const char *text)
{
    add_text(account, HEADING_OTHER, text);
}

/* ---- the sentences ---- */

/* Removes the sentences of this harm, unless no others would be left. */
static void leave_out(struct account *account, enum harm harm)
{
    struct sentences *all = &account->sentences;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < all->count; i++) {
        if (all->items[i].traits.harm != harm || all->items[i].is_cause) {
            all->items[kept++] = all->items[i];
        }
    }
    if (kept > 0) {
        account->omitted += harm == HARM_NO_NEWS ? all->count - kept : 0;
        all->count = kept;
    }
}

static enum account_heading heading_here(const struct sentence *sentence)
{
    return sentence->is_cause ? HEADING_CAUSE : account_heading_of(sentence);
}

static void add_sentence(struct account *account, const struct sentence *sentence)
{
    struct sentence *own = &account->sentences.items[sentence - account->sentences.items];
    if (own->is_listed) {
        return;
    }
    own->is_listed = true;
    account->lines[account->count++] =
        (struct account_line){sentence->text, heading_here(sentence), sentence};
}

/* Adds the sentences of a heading that are not yet in the account, those without news last. */
static void add_heading(struct account *account, enum account_heading heading)
{
    const struct sentences *all = &account->sentences;
    for (uint32_t pass = 0; pass < 2; pass++) {
        for (const struct sentence *each = all->items; each < all->items + all->count; each++) {
            if (heading_here(each) == heading &&
                (each->traits.harm == HARM_NO_NEWS) == (pass > 0)) {
                add_sentence(account, each);
            }
        }
    }
}

static bool has_few_faults(const struct sentences *all)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < all->count; i++) {
        count += heading_here(&all->items[i]) == HEADING_FAULTS;
    }
    return count <= ACCOUNT_FEW_FAULTS;
}

static void arrange(struct account *account, const struct unmet *unmet)
{
    const struct run_result *result = account->result;
    const struct sentences *all = &account->sentences;
    const struct leading_failure lead = leading_failure_of(result);

    if (lead.finding != NULL && lead.oracle == ORACLES && lead.expectation == SIM_NONE) {
        add_text(account, HEADING_ALARM, lead.finding);
    }
    report_script_tell(result, true, add_script_alarm, account);
    if (lead.expectation == SIM_NONE) {
        add_heading(account, HEADING_ALARM);
    }
    if (result->verdict == RUN_UNKNOWN) {
        report_results_tell(result, add_script_alarm, account);
    }

    for (uint32_t i = 0; i < unmet->count; i++) {
        add_expectation(account, unmet->indices[i]);
        for (const struct sentence *each = all->items; each < all->items + all->count; each++) {
            if (each->is_cause && each->expectation == unmet->indices[i]) {
                add_sentence(account, each);
            }
        }
    }

    add_heading(account, HEADING_ALARM);
    if (result->verdict == RUN_FAIL && has_few_faults(all)) {
        add_heading(account, HEADING_FAULTS);
    }
    if (result->scenario->expect_count == 0 && all->items[0].traits.harm >= HARM_STUCK) {
        add_sentence(account, &all->items[0]);
    }
    add_heading(account, HEADING_PROBLEMS);

    /* A failover that lost data is the first result of the orders. */
    for (const struct sentence *each = all->items; each < all->items + all->count; each++) {
        if (each->topic == TOPIC_ORDER && each->traits.harm == HARM_LOST_DATA) {
            add_sentence(account, each);
        }
    }
    for (enum account_heading heading = HEADING_ORDERS; heading < HEADINGS; heading++) {
        add_heading(account, heading);
    }

    if (result->verdict == RUN_FAIL) {
        report_results_tell(result, add_script_remark, account);
    }
    report_script_tell(result, false, add_script_remark, account);
}

/* Ranks the first sentence about each failed order that nothing asks about like a missed move. */
static void raise_failed_orders(struct account *account, bool *is_uncovered)
{
    struct sentences *all = &account->sentences;
    for (struct sentence *each = all->items; each < all->items + all->count; each++) {
        if (each->item != NULL && is_uncovered[each->item_index]) {
            is_uncovered[each->item_index] = false;
            each->traits.harm =
                each->traits.harm == HARM_NONE ? HARM_MISSED_MOVE : each->traits.harm;
        }
    }
}

void account_open(struct account *account, const struct run_result *result, bool is_brief)
{
    *account = (struct account){.result = result, .sentences = {.will_be_joined = is_brief}};
    struct sentences *all = &account->sentences;
    report_gather(result, all);
    if (report_caveats_lead(&result->results)) {
        const struct run_evidence run = {result->scenario, result->judge, result->oracles,
                                         result->ending};
        struct uncovered uncovered = uncovered_open(&run);
        suggestions_find(&uncovered, &account->suggestions);
        raise_failed_orders(account, uncovered.is_failed_order);
        uncovered_close(&uncovered);
    }
    sentences_sort(all);
    const struct unmet unmet = find_unmet(account);
    if (is_brief) {
        leave_out(account, HARM_ROUTINE);
        sentences_join(all);
        if (all->count > SHORT_ACCOUNT) {
            leave_out(account, HARM_NO_NEWS);
        }
    }
    const size_t of_script = report_script_sentence_count(result->script);
    const size_t of_finding = 1;
    account->lines = arena_alloc(
        &all->arena, (all->count + unmet.count + of_script + of_finding + REPORT_RESULTS_LINES) *
                         sizeof *account->lines);
    arrange(account, &unmet);
}

void account_close(struct account *account)
{
    sentences_close(&account->sentences);
}
