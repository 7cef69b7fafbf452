#include "report/summary/told_lacks.h"

#include "checks/judge/servers/judge_services.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/lack_caveats.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"

static const char *name_of(const struct teller *teller, const struct lack_interval *lack)
{
    return teller_part(teller, run_service_part(lack->subject));
}

static bool is_downtime(const struct lack_interval *lack)
{
    return lack->lack == LACK_RUNNING && lack->subject.kind == SUBJECT_VM;
}

static bool is_caused_by_host(const struct lack_interval *lack)
{
    return lack->cause.reason == BY_HOST_OFF || lack->cause.reason == BY_HOST_FROZEN;
}

/* ---- the record's own words (L1) ---- */

/* Appends the first service of the VM that was ready before this outage, and never after it. */
static void add_lost_service(struct report_text *text, const struct teller *teller,
                             const struct lack_interval *lack)
{
    const struct scenario_guest *guest = &teller->scenario->vms[lack->subject.index].guest;
    for (uint32_t i = 0; i < guest->program_count; i++) {
        const struct judge_service *service =
            &judge_inside(teller->judge, lack->subject.index)->services[i];
        if (service->was_ready && !service->has_finished && service->state != AGENT_READY &&
            service->ready_until <= lack->until) {
            report_add(text, ", and its service %s has not been ready since",
                       guest->programs[i].name);
            return;
        }
    }
}

static void tell_downtime(const struct teller *teller, const struct lack_interval *lack)
{
    const struct scenario_vm *vm = &teller->scenario->vms[lack->subject.index];
    const bool is_pause = lack_is_pause(lack);
    const char *verb = is_pause ? "was paused for" : "was down for";
    struct report_text text = {0};
    char length[REPORT_FIGURE_BYTES];
    char began[REPORT_FIGURE_BYTES];

    report_add_subject(&text, vm->label.shown);
    report_add(&text, " %s %s from %s%s", verb, report_time(lack->amount, length),
               report_when(teller->result, lack->from, began),
               lack->has_ended ? "" : " to the end");
    if (lack->has_restarted && vm->guest.image != NULL && vm->failover.boot_ns == 0) {
        report_add(&text, ", not counting its boot");
    }
    if (lack->has_restarted && vm->guest.image != NULL) {
        add_lost_service(&text, teller, lack);
    }

    if (lack->has_ended) {
        teller_say_as(
            teller, &text,
            (struct sentence_traits){HARM_INTERRUPTION, lack->amount, verb, vm->label.shown});
        teller_set_gist(teller, vm->label.shown, verb,
                        is_pause ? "were paused for up to" : "were down for up to", lack->amount,
                        "");
    } else {
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STILL_DOWN, .size = 1});
    }
}

/* The harm of such a restart is the lost memory, and not the downtime. */
static void tell_quick_restart(const struct teller *teller, const struct lack_interval *lack)
{
    struct report_text text = {0};
    char at[REPORT_FIGURE_BYTES];
    report_add_subject(&text, name_of(teller, lack));
    report_add(&text, " restarted at %s", report_when(teller->result, lack->until, at));
    teller_say_as(teller, &text,
                  (struct sentence_traits){.harm = HARM_INTERRUPTION, .size = lack->amount});
    teller_set_predicate(teller, text.bytes + text.subject_length + 1);
}

static enum harm harm_of(const struct lack_interval *lack)
{
    switch (uncovered_caveat_of(lack)) {
    case CAVEAT_DATA_LOSS:
    case CAVEAT_SPLIT_BRAIN:
        return HARM_LOST_DATA;
    case CAVEAT_STILL_DOWN:
        return HARM_STILL_DOWN;
    case CAVEAT_UNPROTECTED:
        return HARM_UNPROTECTED;
    default:
        return HARM_WAIT;
    }
}

static struct sentence *add_sentence(const struct teller *teller, const struct lack_interval *lack)
{
    if (is_downtime(lack) && lack->has_restarted && lack->amount < LACK_NOTABLE_NS) {
        tell_quick_restart(teller, lack);
    } else if (is_downtime(lack)) {
        tell_downtime(teller, lack);
    } else {
        struct report_text text = {0};
        lack_caveats_describe(&text, teller->scenario, lack);
        teller_say_as(teller, &text,
                      (struct sentence_traits){harm_of(lack), lack->amount,
                                               lack_reasons[lack->cause.reason].name,
                                               name_of(teller, lack)});
    }
    teller_count_in(teller, vm_total_kind_of(lack));
    return sentences_last(teller->sentences);
}

/* ---- the sentence of each harm (L1, L2) ---- */

/* Returns the sentence that tells of the lack, or NULL. One that gives its cause is preferred. */
static struct sentence *find_sentence(const struct teller *teller, const struct lack_interval *lack)
{
    const struct sentences *all = teller->sentences;
    for (uint32_t index = 0; index < all->count && is_downtime(lack); index++) {
        struct sentence *each = &all->items[index];
        struct gist gist;
        if (each->explained_at == lack->from &&
            sentence_explains(each, name_of(teller, lack), "away", &gist) &&
            (each->total == TOTAL_STILL_DOWN) != lack->has_ended) {
            return each;
        }
    }
    if (is_downtime(lack) && lack->has_ended) {
        return sentences_find_downtime(all, name_of(teller, lack), lack->amount);
    }
    return sentences_find_lack(all, name_of(teller, lack), lack);
}

static bool are_alike(const struct lack_interval *a, const struct lack_interval *b)
{
    return a->cause.reason == b->cause.reason && a->has_ended == b->has_ended;
}

/* Returns whether the lack, or a shorter one like it, gives a caveat that is not accepted. */
static bool is_caveat(const struct uncovered *uncovered, const struct lack_interval *lack)
{
    const struct scenario *scenario = uncovered->run->scenario;
    const struct lack_record open = lack_record_of(&uncovered->open, lack->subject);
    const char *subject = scenario_part_name(scenario, run_service_part(lack->subject));
    for (uint32_t i = 0; i < open.count; i++) {
        if (are_alike(&open.items[i], lack)) {
            return !caveat_is_accepted(scenario, uncovered_caveat_of(&open.items[i]), subject);
        }
    }
    return false;
}

/* Returns whether the lack's fault did nothing but stop the VM's host. */
static bool is_whole_fault(const struct scenario *scenario, const struct lack_interval *lack)
{
    if (!is_caused_by_host(lack) || lack->cause.item == SIM_NONE) {
        return false;
    }
    const struct scenario_item *item = &scenario->timeline[lack->cause.item];
    return item->kind == SCENARIO_FAULT && fault_targets(&item->action.fault).count == 1;
}

static void tell_lack(const struct teller *teller, const struct uncovered *uncovered,
                      const struct lack_interval *lack)
{
    struct sentence *sentence = find_sentence(teller, lack);
    if (sentence == NULL) {
        sentence = add_sentence(teller, lack);
    }

    sentence->is_news = true;
    sentence->is_caveat |= is_caveat(uncovered, lack);
    if (sentence->explained_at == lack->from && is_whole_fault(teller->scenario, lack)) {
        sentence->named_fault = lack->cause.item;
    }

    /* An order that has caused harm is a part of the answer, even if it went well. */
    const struct sentences *all = teller->sentences;
    for (uint32_t index = 0; index < all->count; index++) {
        struct sentence *each = &all->items[index];
        if (each->topic == TOPIC_ORDER && each->item != NULL &&
            each->item_index == lack->cause.item) {
            each->is_news = true;
            break;
        }
    }
}

/* Tells the harm of one subject. The greatest lack comes first, so that its sentence can stand for
 * smaller ones. */
static void tell_subject(const struct teller *teller, const struct uncovered *uncovered,
                         const struct lack_record *own)
{
    struct lack_record untold = {0};
    for (uint32_t i = 0; i < own->count; i++) {
        if (uncovered_is_harm(uncovered, own, &own->items[i])) {
            lack_record_add(&untold, own->items[i]);
        }
    }

    while (untold.count > 0) {
        struct lack_interval greatest = untold.items[0];
        for (uint32_t i = 1; i < untold.count; i++) {
            if (untold.items[i].amount > greatest.amount) {
                greatest = untold.items[i];
            }
        }
        tell_lack(teller, uncovered, &greatest);

        uint32_t kept = 0;
        for (uint32_t i = 0; i < untold.count; i++) {
            if (!are_alike(&untold.items[i], &greatest)) {
                untold.items[kept++] = untold.items[i];
            }
        }
        untold.count = kept;
    }
    lack_record_close(&untold);
}

/* ---- echoes (L3) ---- */

static bool is_echo(const struct sentences *all, const struct sentence *sentence)
{
    const bool is_wait = sentence->total == TOTAL_STALLS || sentence->total == TOTAL_PAUSED ||
                         sentence->total == TOTAL_SLOW_REQUESTS;
    if (!is_wait || sentence->is_news || sentence->item != NULL ||
        sentence->traits.size < LACK_NOTABLE_NS) {
        return false;
    }

    const struct sentence_subject only = {.name = sentence->traits.name};
    for (const struct sentence_subject *vm = sentence->subjects != NULL ? sentence->subjects
                                                                        : &only;
         vm != NULL; vm = vm->next) {
        const struct sentence *down = sentences_find_downtime(all, vm->name, sentence->traits.size);
        if (down == NULL || !down->is_news) {
            return false;
        }
    }
    return true;
}

void told_lacks_complete(const struct teller *teller)
{
    const struct run_result *result = teller->result;
    const struct run_evidence run = {result->scenario, result->judge, result->oracles,
                                     result->ending};
    struct uncovered uncovered = uncovered_open(&run);
    const struct lack_record *record = &uncovered.record;
    for (uint32_t first = 0; first < record->count;) {
        const struct lack_record own = lack_record_of(record, record->items[first].subject);
        tell_subject(teller, &uncovered, &own);
        first += own.count;
    }
    uncovered_close(&uncovered);

    const struct sentences *all = teller->sentences;
    for (uint32_t index = 0; index < all->count; index++) {
        struct sentence *each = &all->items[index];
        if (is_echo(all, each)) {
            each->is_echo = true;
        }
    }
}
