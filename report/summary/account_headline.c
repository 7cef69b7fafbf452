/* report/summary/account_headline.c - sums up a run in one short sentence for the top of its page, such
 * as "3 VMs were down for up to 40 s". The headline is usually the short form, or *gist*, of the
 * report's most important sentence. */
#include "report/summary/account.h"

#include "checks/service/run_service.h"
#include "checks/verdict/caveat.h"
#include "report/caveats/settling.h"
#include "report/report_script.h"
#include "report/summary/leading_failure.h"
#include "report/summary/order_totals.h"

#include <ctype.h>

/* A shorter wait or pause matters less than the result of an order. */
#define MINOR_NS (10 * SIM_S)

static bool is_minor(const struct sentence *sentence)
{
    const struct sentence_traits *traits = &sentence->traits;
    return traits->harm <= HARM_AT_RISK ||
           ((traits->harm == HARM_WAIT || traits->harm == HARM_INTERRUPTION) &&
            traits->size < MINOR_NS);
}

/* Returns the line that the headline shortens: what decided the verdict, or else the worst harm,
 * or else the first line. */
static const struct account_line *main_line(const struct account *account)
{
    const struct account_line *first = NULL;
    const struct account_line *worst = NULL;
    for (const struct account_line *line = account->lines; line < account->lines + account->count;
         line++) {
        if ((line->heading == HEADING_ALARM && line == account->lines) ||
            line->heading == HEADING_CAUSE) {
            return line;
        }
        if (line->sentence != NULL && !is_minor(line->sentence) &&
            (worst == NULL || line->sentence < worst->sentence)) {
            worst = line;
        }
        if (first == NULL && line->sentence != NULL) {
            first = line;
        }
    }
    if (account->result->verdict == RUN_FAIL) {
        return account->lines;
    }
    return worst != NULL ? worst : first;
}

/* Appends the total of the orders like the one that the sentence is about, if there are several. */
static void add_orders(struct report_text *text, const struct account *account,
                       const struct sentence *sentence)
{
    const struct run_result *result = account->result;
    const uint32_t item = sentence->item_index;
    uint32_t begun = 0, failed = 0;
    if (sentence->item == NULL || sentence->topic != TOPIC_ORDER ||
        !order_has_begun(result->judge, item)) {
        return;
    }
    if (!order_has_failed(result->judge, item)) {
        const struct order_total total = order_total_of(result, item);
        if (total.count > 1) {
            order_total_add(text, result->scenario, &total);
        }
        return;
    }
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        begun += order_has_begun(result->judge, i);
        failed += order_has_failed(result->judge, i);
    }
    if (failed > 1) {
        report_add(text, "%u of %u orders did not succeed", failed, begun);
    }
}

static void add_gist(struct report_text *text, struct gist gist)
{
    report_add(text, "%s", gist.text);
    if (gist.takes_capital) {
        text->bytes[0] = (char)toupper((unsigned char)text->bytes[0]);
    }
}

/* Returns the gist of a sentence. If the sentence is about one of several like VMs or orders, returns
 * their total instead (account.h, A4). */
static struct report_text gist_of(const struct account *account, const struct sentence *sentence)
{
    const enum harm harm = sentence->traits.harm;
    struct report_text text = {0};
    if (sentence->total != TOTAL_NONE) {
        struct lack_record record = run_service_record(account->result->judge);
        const struct vm_total total = vm_total_of(&record, sentence->total);
        lack_record_close(&record);
        if (total.count > 1) {
            vm_total_add(&text, account->result->scenario, &total);
        }
    } else if (harm <= HARM_NONE || harm == HARM_MISSED_MOVE) {
        add_orders(&text, account, sentence);
    }
    if (text.length == 0) {
        add_gist(&text, sentence->gist);
    }
    return text;
}

/* Appends the result that keeps the run from passing, without its reason. */
static void add_decider(struct report_text *text, const struct account *account,
                        const struct account_line *line)
{
    const struct verdict_result *decider = verdict_decider(&account->result->results);
    if (decider == NULL || leading_failure_of(account->result).finding != NULL) {
        report_add(text, "%s", line->text);
        return;
    }
    struct verdict_result brief = *decider;
    struct report_text clause = {0};
    brief.reason[0] = '\0';
    verdict_describe(&clause, &brief);
    add_gist(text, (struct gist){clause.bytes, true});
}

struct report_text account_headline(const struct account *account)
{
    const struct account_line *line = main_line(account);
    const struct sentence *sentence = line->sentence;
    struct report_text text = {0};
    if (caveats_object(&account->result->results)) {
        add_gist(&text, (struct gist){settling_reason(account->result).bytes,
                                      account->result->verdict == RUN_UNKNOWN});
    } else if (line->heading == HEADING_CAUSE && account->result->verdict == RUN_FAIL &&
               sentence->traits.harm == HARM_NONE) {
        /* The gist of a harmless cause might tell of a success. */
        if (sentence->cause_gist.text != NULL) {
            add_gist(&text, sentence->cause_gist);
        }
    } else if (sentence != NULL) {
        text = gist_of(account, sentence);
    } else if (report_script_has_failed(account->result)) {
        report_add(&text, "%s ended with exit status %d", account->result->script->name,
                   account->result->script->status);
    } else if (line->heading != HEADING_EXPECTATION) {
        add_decider(&text, account, line);
    }
    report_add(&text, "%s.", text.length == 0 ? "An expectation was not met" : "");
    return text;
}
