/* report/summary/account.c - puts the sentences of a run under headings, and in order. */
#include "report/summary/account.h"

#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/lack_caveats.h"
#include "checks/verdict/caveats/uncovered.h"
#include "language/part_labels.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/scenario_expect.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "report/caveats/report_caveats.h"
#include "report/report_private.h"
#include "report/report_results.h"
#include "report/report_script.h"
#include "report/summary/leading_failure.h"
#include "report/summary/remedy.h"

#include <string.h>

/* The list of expectations has those beyond this number. */
#define UNMET_TOLD 3U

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
    account->lines[account->count++] = (struct account_line){
        .text = arena_print(&account->sentences.arena, "%s", text), .heading = heading};
}

/* Appends the label of a part, if it has one. Conditions use its name, and sentences its label. */
static void add_label(struct report_text *text, const struct scenario *scenario,
                      struct scenario_part part)
{
    const char *name = scenario_part_name(scenario, part);
    const char *label = part_shown(scenario, part);
    if (strcmp(name, label) != 0) {
        report_add(text, " (%s is %s)", name, label);
    }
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
    if (expectation.named.kind != SCENARIO_NO_PART) {
        add_label(&text, account->result->scenario, expectation.named);
    }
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

/* Removes the echoes and the sentences of this harm, unless no others would be left. */
static void leave_out(struct account *account, enum harm harm)
{
    struct sentences *all = &account->sentences;
    uint32_t kept = 0;
    for (uint32_t index = 0; index < all->count; index++) {
        const struct sentence *each = &all->items[index];
        if ((each->traits.harm != harm && !each->is_echo) || each->is_cause || each->is_news) {
            all->items[kept++] = *each;
        }
    }
    if (kept > 0) {
        account->omitted += all->count - kept;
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
    own->line = account->count;
    account->lines[account->count++] = (struct account_line){
        .text = sentence->text, .heading = heading_here(sentence), .sentence = sentence};
}

/* Adds the sentences of a heading that are not yet in the account, those without news last. */
static void add_heading(struct account *account, enum account_heading heading)
{
    const struct sentences *all = &account->sentences;
    for (uint32_t pass = 0; pass < 2; pass++) {
        for (uint32_t index = 0; index < all->count; index++) {
            const struct sentence *each = &all->items[index];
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

/* Adds the remedy, the results that were not judged, and the unmet expectations with their causes. */
static void add_unmet(struct account *account, const struct unmet *unmet)
{
    const struct sentences *all = &account->sentences;
    const struct remedy remedy = remedy_of(account->result);
    if (remedy.text.length > 0) {
        add_text(account, HEADING_ALARM, remedy.text.bytes);
    }

    const uint32_t first = account->count;
    if (account->result->verdict == RUN_UNKNOWN) {
        report_results_tell(account->result, remedy.told, add_script_alarm, account);
    }
    for (uint32_t i = 0; i < unmet->count; i++) {
        if (remedy.text.length == 0) {
            add_expectation(account, unmet->indices[i]);
        }
        for (uint32_t index = 0; index < all->count; index++) {
            const struct sentence *each = &all->items[index];
            if (each->is_cause && each->expectation == unmet->indices[i]) {
                add_sentence(account, each);
            }
        }
    }

    for (uint32_t i = first; i < account->count && remedy.text.length > 0; i++) {
        account->lines[i].is_consequence = account->lines[i].sentence == NULL;
    }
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
    add_unmet(account, unmet);

    add_heading(account, HEADING_ALARM);
    if (result->verdict == RUN_FAIL && has_few_faults(all)) {
        add_heading(account, HEADING_FAULTS);
    }
    if (result->scenario->expect_count == 0 && all->items[0].traits.harm >= HARM_STUCK) {
        add_sentence(account, &all->items[0]);
    }
    add_heading(account, HEADING_PROBLEMS);

    /* A failover that lost data is the first result of the orders. */
    for (uint32_t index = 0; index < all->count; index++) {
        const struct sentence *each = &all->items[index];
        if (each->topic == TOPIC_ORDER && each->traits.harm == HARM_LOST_DATA) {
            add_sentence(account, each);
        }
    }
    for (enum account_heading heading = HEADING_ORDERS; heading < HEADINGS; heading++) {
        add_heading(account, heading);
    }

    if (result->verdict == RUN_FAIL) {
        report_results_tell(result, NULL, add_script_remark, account);
    }
    report_script_tell(result, false, add_script_remark, account);
}

/* ---- caveats that sentences tell ---- */

static bool has_open_caveat(const struct account *account, enum caveat_kind kind)
{
    const struct verdict_list *list = &account->result->results;
    const struct verdict_result *each = caveats_next(list, NULL);
    while (each != NULL && caveat_kind_of(each->name) != kind) {
        each = caveats_next(list, each);
    }
    return each != NULL;
}

/* Marks the first sentence about each failed order that nothing asks about, and ranks it like a
 * missed move. Returns whether each such order has a sentence. */
static bool mark_failed_orders(struct account *account, bool *is_untold)
{
    const struct scenario *scenario = account->result->scenario;
    struct sentences *all = &account->sentences;
    for (uint32_t index = 0; index < all->count; index++) {
        struct sentence *each = &all->items[index];
        if (each->item == NULL || !is_untold[each->item_index]) {
            continue;
        }
        is_untold[each->item_index] = false;
        each->is_news = true;
        each->is_caveat |= (has_open_caveat(account, CAVEAT_FAILED_ORDER) ||
                            has_open_caveat(account, CAVEAT_DISTURBED_ORDER)) &&
                           !caveat_is_accepted(scenario, CAVEAT_FAILED_ORDER, each->item) &&
                           !caveat_is_accepted(scenario, CAVEAT_DISTURBED_ORDER, each->item);
        if (each->traits.harm == HARM_NONE) {
            each->traits.harm = HARM_MISSED_MOVE;
        }
    }
    return memchr(is_untold, true, scenario->item_count) == NULL;
}

/* Marks the sentences about a cluster's lost quorum, and returns whether there are any. */
static bool mark_lost_quorum(struct account *account, const char *cluster)
{
    struct sentences *all = &account->sentences;
    bool is_told = false;
    for (uint32_t index = 0; index < all->count; index++) {
        struct sentence *each = &all->items[index];
        struct gist gist;
        if (each->is_news && sentence_explains(each, cluster, "quorum", &gist)) {
            each->is_caveat = true;
            is_told = true;
        }
    }
    return is_told;
}

/* Marks the sentence about the outcome of a command, and returns whether there is one. */
static bool mark_failed_command(struct account *account, const char *command)
{
    struct sentences *all = &account->sentences;
    for (uint32_t index = 0; index < all->count; index++) {
        struct sentence *each = &all->items[index];
        struct gist gist;
        if (sentence_explains(each, command, "status", &gist) && gist.text != NULL) {
            each->is_news = true;
            each->is_caveat = true;
            return true;
        }
    }
    return false;
}

/* Returns whether a fault has let only some frames through. The record of service has only the
 * worst of what that does to a VM. */
static bool has_lossy_link(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const struct scenario_item *item = &result->scenario->timeline[i];
        if (item->kind == SCENARIO_FAULT && judge_action_start(result->judge, i) != SIM_NEVER &&
            (item->action.fault.value[FAULT_LOSS] != QUANTITY_ABSENT ||
             item->action.fault.value[FAULT_FLAP] != QUANTITY_ABSENT)) {
            return true;
        }
    }
    return false;
}

static bool is_undisturbed(const struct run_result *result, const struct lack_record *record)
{
    for (uint32_t i = 0; i < record->count; i++) {
        if (uncovered_caveat_of(&record->items[i]) != CAVEAT_KINDS) {
            return false;
        }
    }
    for (uint32_t i = 0; i < result->results.count; i++) {
        if (result->results.items[i].kind == VERDICT_CAVEAT) {
            return false;
        }
    }
    return result->scenario->vm_count > 0 && result->real == NULL &&
           !scenario_boots_images(result->scenario) && !has_lossy_link(result);
}

/* Finds the suggestions of a run in which nothing has failed, and the caveats that it tells. */
static void compare_with_caveats(struct account *account)
{
    const struct run_result *result = account->result;
    const struct run_evidence run = {result->scenario, result->judge, result->oracles,
                                     result->ending};
    struct uncovered uncovered = uncovered_open(&run);
    if (!caveats_object(&result->results)) {
        suggestions_find(&uncovered, &account->suggestions);
    }
    account->is_undisturbed = is_undisturbed(result, &uncovered.record);
    lack_caveats_add(&account->told_caveats, &uncovered);
    const bool tells_orders = mark_failed_orders(account, uncovered.is_failed_order);
    uncovered_close(&uncovered);

    for (const struct verdict_result *each = caveats_next(&result->results, NULL); each != NULL;
         each = caveats_next(&result->results, each)) {
        const enum caveat_kind kind = caveat_kind_of(each->name);
        if (((kind == CAVEAT_FAILED_ORDER || kind == CAVEAT_DISTURBED_ORDER) && tells_orders) ||
            (kind == CAVEAT_FAILED_COMMAND && mark_failed_command(account, caveat_subject(each))) ||
            (kind == CAVEAT_QUORUM_LOSS && mark_lost_quorum(account, caveat_subject(each)))) {
            verdict_add(&account->told_caveats, *each, each->name, each->reason);
        }
    }
}

bool account_tells_caveat(const struct account *account, const struct verdict_result *caveat)
{
    for (uint32_t i = 0; i < account->told_caveats.count; i++) {
        if (strcmp(account->told_caveats.items[i].reason, caveat->reason) == 0) {
            return true;
        }
    }
    return false;
}

/* ---- the whole ---- */

void account_open(struct account *account, const struct run_result *result, bool is_brief)
{
    *account = (struct account){.result = result, .sentences = {.will_be_joined = is_brief}};
    struct sentences *all = &account->sentences;
    report_gather(result, all);
    if (report_caveats_lead(&result->results)) {
        compare_with_caveats(account);
    }
    sentences_sort(all);
    const struct unmet unmet = find_unmet(account);
    if (is_brief) {
        leave_out(account, HARM_ROUTINE);
        leave_out(account, HARM_NO_NEWS);
        sentences_join(all);
    }
    const size_t of_script = report_script_sentence_count(result->script);
    const size_t of_finding_and_remedy = 2;
    account->lines = arena_alloc(&all->arena, (all->count + unmet.count + of_script +
                                               of_finding_and_remedy + REPORT_RESULTS_LINES) *
                                                  sizeof *account->lines);
    arrange(account, &unmet);
}

void account_close(struct account *account)
{
    sentences_close(&account->sentences);
    verdict_list_close(&account->told_caveats);
}
