#include "report/summary/harms.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/lack_caveats.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "report/summary/harm_causes.h"
#include "report/summary/harm_list.h"
#include "report/summary/name_list.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* Downtimes that begin within this time have begun together. */
#define TOGETHER_NS (2 * SIM_S)

struct harms {
    struct run_evidence run;
    struct uncovered uncovered;
    uint32_t *told_by; /* For each interval of the record: its sentence (H5), or SIM_NONE. */
};

struct incident {
    struct lack_record lacks; /* In the order of the record. */
    const struct lack_interval *worst;
    uint32_t sentence;    /* The index of its own sentence, or SIM_NONE. */
    const char *likeness; /* What its intervals have in common, in words. */
    bool is_claimed;
};

struct harms *harms_open(const struct run_result *result)
{
    struct harms *harms = checked_calloc(1, sizeof *harms);
    harms->run =
        (struct run_evidence){result->scenario, result->judge, result->oracles, result->ending};
    harms->uncovered = uncovered_open(&harms->run);
    harms->told_by = checked_calloc((size_t)harms->uncovered.record.count + 1, sizeof(uint32_t));
    for (uint32_t i = 0; i < harms->uncovered.record.count; i++) {
        harms->told_by[i] = SIM_NONE;
    }
    return harms;
}

void harms_close(struct harms *harms)
{
    uncovered_close(&harms->uncovered);
    free(harms->told_by);
    free(harms);
}

struct lack_record harms_of_vm(const struct harms *harms, uint32_t vm)
{
    return lack_record_of(&harms->uncovered.record, (struct lack_subject){SUBJECT_VM, vm});
}

int64_t harms_sum(const struct harms *harms, struct lack_subject subject, enum lack_reason reason)
{
    const struct lack_record own = lack_record_of(&harms->uncovered.record, subject);
    int64_t sum = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        sum += own.items[i].cause.reason == reason ? own.items[i].amount : 0;
    }
    return sum;
}

static const char *name_of(const struct teller *teller, const struct lack_interval *lack)
{
    return teller_part(teller, run_service_part(lack->subject));
}

static bool is_downtime(const struct lack_interval *lack)
{
    return lack->lack == LACK_RUNNING && lack->subject.kind == SUBJECT_VM;
}

static bool is_harm(const struct harms *harms, const struct lack_interval *lack)
{
    const struct lack_record own = lack_record_of(&harms->uncovered.record, lack->subject);
    return uncovered_is_harm(&harms->uncovered, &own, lack);
}

/* ---- news and caveats (H3) ---- */

/* Marks the last sentence as that of a lack. */
static void mark(const struct teller *teller, const struct lack_interval *lack)
{
    struct sentence *last = sentences_last(teller->sentences);
    if (is_harm(teller->harms, lack)) {
        const char *subject = scenario_part_name(teller->scenario, run_service_part(lack->subject));
        last->is_news = last->is_recorded = true;
        last->is_caveat |=
            harm_is_uncovered(&teller->harms->uncovered, lack) &&
            !caveat_is_accepted(teller->scenario,
                                uncovered_kind_in_record(&teller->harms->uncovered, lack), subject);
    }
    if (last->total == TOTAL_NONE && harm_of_lack(lack) == last->traits.harm) {
        last->total = vm_total_kind_of(lack);
    }
}

/* Marks the first sentence of each order that has caused harm, even if the order went well. */
static void mark_orders(const struct teller *teller)
{
    const struct lack_record *record = &teller->harms->uncovered.record;
    bool *has_harmed = checked_calloc((size_t)teller->scenario->item_count + 1, sizeof(bool));
    for (uint32_t j = 0; j < record->count; j++) {
        const struct lack_interval *each = &record->items[j];
        if (each->cause.item != SIM_NONE && is_harm(teller->harms, each)) {
            has_harmed[each->cause.item] = true;
        }
    }

    for (uint32_t i = 0; i < teller->sentences->count; i++) {
        struct sentence *each = &teller->sentences->items[i];
        if (each->topic == TOPIC_ORDER && each->item != NULL && has_harmed[each->item_index]) {
            each->is_news = true;
            has_harmed[each->item_index] = false;
        }
    }
    free(has_harmed);
}

/* ---- claims (H2) ---- */

/* Returns how far the figure of a sentence is from that of a lack. */
static int64_t distance(const struct teller *teller, uint32_t sentence,
                        const struct lack_interval *lack)
{
    return llabs(teller->sentences->items[sentence].traits.size - harm_size_of_lack(lack).amount);
}

static void claim(const struct teller *teller, const struct lack_interval *lack)
{
    uint32_t *owner = &teller->harms->told_by[lack - teller->harms->uncovered.record.items];
    const uint32_t last = teller->sentences->count - 1;
    if (*owner == SIM_NONE ||
        (!is_downtime(lack) && distance(teller, last, lack) < distance(teller, *owner, lack))) {
        *owner = last;
    }
    mark(teller, lack);
}

void harms_claim(const struct teller *teller, struct lack_subject subject, enum lack_reason reason)
{
    const struct lack_record own = lack_record_of(&teller->harms->uncovered.record, subject);
    /* For the record, a resource without a holder is a harm only at the end. */
    sentences_last(teller->sentences)->is_recorded |= subject.kind != SUBJECT_RESOURCE;
    for (uint32_t i = 0; i < own.count; i++) {
        if (own.items[i].cause.reason == reason) {
            claim(teller, &own.items[i]);
        }
    }
}

void harms_claim_downtime(const struct teller *teller, uint32_t vm, sim_time length_ns)
{
    const struct lack_record own = harms_of_vm(teller->harms, vm);
    struct sentence *last = sentences_last(teller->sentences);
    last->is_recorded = true;
    for (uint32_t i = 0; i < own.count; i++) {
        const struct lack_interval *each = &own.items[i];
        /* Fence agents time an outage by records of their own. */
        const bool is_meant = each->has_ended ? llabs(each->amount - length_ns) <= each->amount / 50
                                              : length_ns == SIM_NEVER;
        if (!is_downtime(each) || !is_meant ||
            (each->outage != NULL && harm_is_of_cluster(teller->scenario, each->outage))) {
            continue;
        }
        claim(teller, each);
        if (is_harm(teller->harms, each)) {
            last->rank = harm_size_of_lack(each);
        }
    }
}

/* ---- incidents (H1) ---- */

/* Returns whether the record only has the total of such lacks, and not their times. */
static bool is_total(const struct lack_interval *lack)
{
    const enum vm_total_kind total = vm_total_kind_of(lack);
    return total == TOTAL_FAILED_REQUESTS || total == TOTAL_LOST_RECORDS;
}

/* Returns whether a lack has a sentence. Besides harm, those are what a cluster or a lack of storage
 * has done to a VM, and what the VM's requests have met. */
static bool is_told(const struct teller *teller, const struct lack_interval *lack)
{
    if (lack->outage != NULL && (harm_is_of_cluster(teller->scenario, lack->outage) ||
                                 harm_is_storage_pause(teller->result, lack))) {
        return true;
    }
    return lack->cause.reason == BY_STALL || is_total(lack) || is_harm(teller->harms, lack);
}

static bool is_echo(const struct harms *harms, const struct lack_interval *lack)
{
    const struct lack_record own = lack_record_of(&harms->uncovered.record, lack->subject);
    return lack->cause.reason == BY_STALL && lack_time_while_up(&own, lack) < LACK_NOTABLE_NS;
}

/* Returns what is the same for the intervals of an incident, and for incidents that can be joined. */
static struct report_text likeness_of(const struct teller *teller, const struct lack_interval *lack)
{
    struct report_text text = {0};
    if (is_total(lack)) {
        report_add(&text, "total %d", vm_total_kind_of(lack));
    } else if (lack->outage != NULL || lack->cause.reason == BY_STALL) {
        const struct harm_cause cause = harm_cause_of(teller->result, lack);
        report_add(&text, "%d %d %d %s %s", lack->lack, lack->has_ended,
                   is_echo(teller->harms, lack), cause.lead.bytes, harm_cause_of_many(&cause));
        harm_outcome_add_kind(&text, teller->scenario, lack);
        if (lack->has_restarted) {
            report_add(&text, " %d", lack->prolonged.reason);
        }
    } else {
        report_add(&text, "%s %d", lack_reasons[lack->cause.reason].name, lack->has_ended);
    }
    return text;
}

static bool belongs_to(const struct incident *incident, const struct lack_interval *lack,
                       const char *likeness)
{
    const struct lack_interval *first = &incident->lacks.items[0];
    const struct lack_interval *last = &incident->lacks.items[incident->lacks.count - 1];
    const bool is_same_subject =
        last->subject.kind == lack->subject.kind && last->subject.index == lack->subject.index;
    bool is_near = is_same_subject;
    if (is_total(lack)) {
        is_near = true;
    } else if (lack->outage != NULL) {
        is_near = !is_same_subject && llabs(lack->from - first->from) <= TOGETHER_NS;
    } else if (lack->cause.reason == BY_STALL) {
        is_near = !is_same_subject && lack_overlap(lack, incident->worst) > 0;
    }
    return is_near && strcmp(incident->likeness, likeness) == 0;
}

/* Groups the intervals that are told, and returns the number of incidents. `incident_of` gets the
 * incident of each such interval. */
static uint32_t gather(const struct teller *teller, struct incident *incidents,
                       const struct incident **incident_of)
{
    const struct lack_record *record = &teller->harms->uncovered.record;
    uint32_t count = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        const struct lack_interval *lack = &record->items[i];
        if (!is_told(teller, lack)) {
            continue;
        }
        const struct report_text likeness = likeness_of(teller, lack);
        struct incident *own = incidents;
        while (own < incidents + count && !belongs_to(own, lack, likeness.bytes)) {
            own++;
        }
        if (own == incidents + count) {
            const char *copy = arena_print(&teller->sentences->arena, "%s", likeness.bytes);
            incidents[count++] = (struct incident){
                .worst = lack, .sentence = SIM_NONE, .likeness = copy, .is_claimed = true};
        }

        lack_record_add(&own->lacks, *lack);
        incident_of[i] = own;
        own->is_claimed &= teller->harms->told_by[i] != SIM_NONE;
        if (lack->amount > own->worst->amount) {
            own->worst = lack;
        }
    }
    return count;
}

/* ---- the sentence of an incident ---- */

/* Appends the names of the incident's subjects, or their number. */
static void add_subjects(struct report_text *text, const struct teller *teller,
                         const struct incident *incident)
{
    const char **names = (const char **)checked_calloc(incident->lacks.count, sizeof *names);
    for (uint32_t i = 0; i < incident->lacks.count; i++) {
        names[i] = name_of(teller, &incident->lacks.items[i]);
    }
    name_list_add_few(text, names, incident->lacks.count, "VMs");
    free((void *)names);
}

/* Appends when the downtimes of an incident began. The longest one has begun first, if they all last. */
static void add_starts(struct report_text *text, const struct teller *teller,
                       const struct incident *incident)
{
    const sim_time first = incident->worst->from;
    sim_time last = first;
    for (uint32_t i = 0; i < incident->lacks.count; i++) {
        last = max_i64(last, incident->lacks.items[i].from);
    }

    char figure[REPORT_FIGURE_BYTES];
    if (last - first >= LACK_NOTABLE_NS) {
        report_add(text, "between %s and ", report_when(teller->result, first, figure));
        report_add(text, "%s", report_when(teller->result, last, figure));
    } else {
        report_add(text, "%s", report_when(teller->result, first, figure));
    }
}

/* Returns a predicate such as "was down for 5 s from 10 s". Its gist ends before the start. */
static struct report_text predicate_of(const struct teller *teller, const struct incident *incident,
                                       bool is_plural)
{
    const struct lack_interval *lack = incident->worst;
    const char *state = harm_is_paused(teller->result, lack) ? "paused" : "down";
    struct report_text text = {0};
    char length[REPORT_FIGURE_BYTES];
    char from[REPORT_FIGURE_BYTES];
    (void)report_time(lack->amount, length);
    (void)report_when(teller->result, lack->from, from);

    if (lack->cause.reason == BY_STALL) {
        report_add(&text, "had no disk for %s%s", is_plural ? "up to " : "", length);
        report_end_gist(&text);
        report_add(&text, ", from %s%s", from, lack->has_ended ? "" : " to the end of the run");
    } else if (!lack->has_ended) {
        report_add(&text, "%s been %s since ", is_plural ? "have" : "has", state);
        add_starts(&text, teller, incident);
    } else if (lack->has_restarted && lack->amount < LACK_NOTABLE_NS &&
               !harm_is_of_cluster(teller->scenario, lack->outage)) {
        /* The harm of such a restart is the lost memory, and not the downtime. */
        report_add(&text, "restarted at %s", report_when(teller->result, lack->until, from));
    } else {
        report_add(&text, "%s %s for %s%s", is_plural ? "were" : "was", state,
                   is_plural ? "up to " : "", length);
        report_end_gist(&text);
        report_add(&text, " from %s", from);
    }
    report_end_gist(&text);
    return text;
}

/* Returns the fault that the sentence of a downtime tells in full, or SIM_NONE. */
static uint32_t fault_named_by(const struct scenario *scenario, const struct lack_interval *lack)
{
    const struct lack_cause cause = harm_has_later_stop(lack) ? lack->prolonged : lack->cause;
    if ((cause.reason != BY_HOST_OFF && cause.reason != BY_HOST_FROZEN) || cause.item == SIM_NONE) {
        return SIM_NONE;
    }
    const struct scenario_item *item = &scenario->timeline[cause.item];
    const bool has_one_target =
        item->kind == SCENARIO_FAULT && fault_targets(&item->action.fault).count == 1;
    return has_one_target ? cause.item : SIM_NONE;
}

/* Returns whether some interval of the incident is at least a tenth shorter than the worst. */
static bool stands_out(const struct incident *incident)
{
    bool has_shorter = false;
    for (uint32_t i = 0; i < incident->lacks.count; i++) {
        has_shorter |= incident->lacks.items[i].amount < incident->worst->amount / 10 * 9;
    }
    return has_shorter;
}

/* Tells an incident of downtimes or of stalls. */
static void tell_times(const struct teller *teller, const struct incident *incident)
{
    const struct lack_interval *worst = incident->worst;
    const uint32_t count = incident->lacks.count;
    const struct report_text predicate = predicate_of(teller, incident, count > 1);
    const enum harm harm = harm_of_lack(worst);
    struct report_text subjects = {0};
    struct report_text text = {0};
    add_subjects(&subjects, teller, incident);

    report_add(&text, "%s %s", subjects.bytes, predicate.bytes);
    harm_cause_add(&text, teller->result, &incident->lacks, worst);
    harm_outcome_add(&text, teller->result, &incident->lacks, worst);
    if (harm != HARM_STILL_DOWN && (count > NAME_LIST_FEW || stands_out(incident))) {
        const char *verb = harm_is_paused(teller->result, worst) ? "was paused" : "was down";
        report_add(&text, "; %s %s longest", name_of(teller, worst),
                   worst->outage != NULL ? verb : "waited");
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){harm, harm == HARM_STILL_DOWN ? count : worst->amount,
                                           harm == HARM_STILL_DOWN ? NULL : incident->likeness,
                                           ""});

    struct report_text gist = {0};
    if (harm == HARM_STILL_DOWN) {
        report_add(&gist, "%s %s still down at the end", subjects.bytes,
                   count > 1 ? "were" : "was");
    } else {
        report_add(&gist, "%s %.*s", subjects.bytes, (int)predicate.gist_length, predicate.bytes);
    }
    struct report_text of_many = predicate_of(teller, incident, true);
    of_many.bytes[of_many.gist_length] = '\0';
    sentences_set_gist(teller->sentences, gist.bytes, of_many.bytes);
    teller_set_predicate(teller, predicate.bytes);

    struct sentence *sentence = sentences_last(teller->sentences);
    sentence->began_at = worst->from;
    sentence->named_fault = fault_named_by(teller->scenario, worst);
    if (sentence->named_fault != SIM_NONE) {
        sentence->fault_words = arena_print(&teller->sentences->arena, "%s",
                                            harm_reason_text(teller->result, worst).bytes);
    }
    sentence->is_echo = is_echo(teller->harms, worst);
    sentence->is_ordered = worst->cause.reason == BY_SWITCHING_OFF;
}

/* Tells the failed requests or the lost records of all VMs. */
static void tell_total(const struct teller *teller, const struct incident *incident)
{
    const struct vm_total total = vm_total_of(&incident->lacks, vm_total_kind_of(incident->worst));
    const char *worst = teller->scenario->vms[total.worst].label.shown;
    struct report_text text = {0};
    vm_total_add(&text, teller->scenario, &total);
    const size_t gist_length = text.length;
    if (total.count > 1) {
        report_add(&text, "; %s had the most", worst);
    }
    teller_say_as(
        teller, &text,
        (struct sentence_traits){.harm = harm_of_lack(incident->worst), .size = total.sum});

    text.bytes[gist_length] = '\0';
    sentences_set_gist(teller->sentences, text.bytes, NULL);
    if (total.count == 1) {
        teller_set_predicate(teller, text.bytes + strlen(worst) + 1);
    }
}

/* Tells the other lacks of one subject and reason, in the words of their caveat. */
static void tell_other(const struct teller *teller, const struct incident *incident)
{
    const struct lack_interval *worst = incident->worst;
    struct report_text text = {0};
    uint32_t times = 1;
    for (uint32_t i = 1; i < incident->lacks.count; i++) {
        times += incident->lacks.items[i].from != incident->lacks.items[i - 1].from;
    }

    if (worst->cause.reason == BY_FAILED_START) {
        harm_add_failed_start(&text, teller->result, worst);
    } else {
        lack_caveats_describe(&text, teller->scenario, worst);
    }
    if (times > 1) {
        report_end_gist(&text);
        report_add(&text, "; this is the worst of %u such events", times);
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){harm_of_lack(worst),
                                           is_downtime(worst) ? 1 : worst->amount,
                                           incident->likeness, name_of(teller, worst)});
    /* The gist may begin with a name. */
    sentences_last(teller->sentences)->gist.takes_capital = false;
}

static void tell_incident(const struct teller *teller, const struct incident *incident)
{
    const struct lack_interval *worst = incident->worst;
    const bool has_times = worst->outage != NULL || worst->cause.reason == BY_STALL;
    if (has_times) {
        tell_times(teller, incident);
    } else if (is_total(worst)) {
        tell_total(teller, incident);
    } else {
        tell_other(teller, incident);
    }
    sentences_last(teller->sentences)->is_recorded = true;

    for (uint32_t i = 0; i < incident->lacks.count; i++) {
        const struct lack_interval *each = &incident->lacks.items[i];
        const char *name = name_of(teller, each);
        mark(teller, each);
        if (has_times || is_total(each)) {
            sentences_add_subject(teller->sentences, name);
        }
        if (each->outage != NULL && !harm_is_paused(teller->result, each)) {
            teller_explain(teller, teller_node(teller, each->node), "state");
        } else if (each->cause.reason == BY_STALL) {
            teller_explain(teller, name, "io.@(longest-stall|latency.*)");
        } else if (each->cause.reason == BY_FAILED_REQUESTS) {
            teller_explain(teller, name, "io.failed");
        }
    }
}

void harms_tell(const struct teller *teller)
{
    const struct lack_record *record = &teller->harms->uncovered.record;
    struct incident *incidents = checked_calloc((size_t)record->count + 1, sizeof *incidents);
    const struct incident **incident_of = (const struct incident **)checked_calloc(
        (size_t)record->count + 1, sizeof(const struct incident *));
    const uint32_t count = gather(teller, incidents, incident_of);
    for (uint32_t i = 0; i < count; i++) {
        /* The sentences of many failovers are joined, and keep the downtime of only one. */
        const bool are_many_restarts =
            incidents[i].worst->has_restarted && incidents[i].lacks.count >= SENTENCES_JOINED_LEAST;
        if (!incidents[i].is_claimed || are_many_restarts) {
            incidents[i].sentence = teller->sentences->count;
            tell_incident(teller, &incidents[i]);
        }
        lack_record_close(&incidents[i].lacks);
    }

    for (uint32_t i = 0; i < record->count; i++) {
        if (!is_harm(teller->harms, &record->items[i])) {
            teller->harms->told_by[i] = SIM_NONE;
        } else if (incident_of[i]->sentence != SIM_NONE) {
            teller->harms->told_by[i] = incident_of[i]->sentence;
        }
    }
    free((void *)incident_of);
    free(incidents);
    mark_orders(teller);
}

void harms_rank(const struct teller *teller)
{
    harm_list_build(teller, &teller->harms->uncovered, teller->harms->told_by);
}

struct harm_list harms_of_run(const struct run_result *result)
{
    struct sentences sentences = {0};
    report_gather(result, &sentences);
    const struct harm_list list = sentences.harms;
    sentences.harms = (struct harm_list){0};
    sentences_close(&sentences);
    return list;
}
