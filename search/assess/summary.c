#include "search/assess/summary.h"

#include "base/report_text.h"
#include "language/hosts/scenario_clusters.h"
#include "language/part_labels.h"
#include "language/state.h"
#include "language/vms/scenario_vms.h"
#include "report/summary/name_list.h"
#include "search/assess/questions.h"
#include "search/assess/trials.h"
#include "search/assess/words.h"
#include "search/campaign/command_status.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define CLAUSES_OF_ANSWER 2

static bool is_open(const struct assess_finding *finding)
{
    return finding->needs_person && !finding->is_accepted;
}

static uint32_t open_count(const struct assessment *a)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < a->findings.count; i++) {
        count += is_open(a->findings.items[i]);
    }
    return count;
}

static int status_of(const struct assessment *a)
{
    if (open_count(a) > 0) {
        return COMMAND_FAILED;
    }
    return a->doubts.count > 0 || a->signal != 0 ? COMMAND_UNKNOWN : COMMAND_HELD;
}

int assess_exit_status(const struct assessment *assessment)
{
    return assessment->signal != 0 ? COMMAND_SIGNAL_BASE + assessment->signal
                                   : status_of(assessment);
}

const char *summary_verdict(const struct assessment *a)
{
    const int status = status_of(a);
    if (status == COMMAND_FAILED) {
        return "FAIL";
    }
    return status == COMMAND_HELD ? "PASS" : "UNKNOWN";
}

const char *summary_headline(const struct assessment *a)
{
    const uint32_t open = open_count(a);
    uint32_t accepted = 0;
    const struct assess_finding *first = NULL;
    for (uint32_t i = a->findings.count; i-- > 0;) {
        if (is_open(a->findings.items[i])) {
            first = a->findings.items[i];
        }
        accepted += a->findings.items[i]->is_accepted;
    }

    const char *stopped = a->signal != 0 ? "The assessment was interrupted. " : "";
    if (first != NULL) {
        const char *rests = summary_guesses(a, first->guesses);
        return SAY(a, "%s%s%s. %u of %u findings %s a person.", stopped, first->title,
                   rests != NULL ? SAY(a, " (%s)", rests) : "", open, a->findings.count,
                   open == 1 ? "needs" : "need");
    }
    if (a->doubts.count > 0 || a->signal != 0) {
        return a->signal != 0 ? "The assessment was interrupted." : a->doubts.items[0];
    }
    return accepted > 0 ? SAY(a, "No finding needs a person, apart from %u that you have accepted.",
                              accepted)
                        : "No event that was tried leaves harm that needs a person.";
}

const char *summary_basis(const struct assessment *a)
{
    const struct scenario *scenario = a->base->scenario;
    char hosts[REPORT_FIGURE_BYTES];
    char vms[REPORT_FIGURE_BYTES];
    uint32_t running = 0;
    uint32_t events = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        running += scenario->vms[i].running;
    }
    EACH_EVENT(event, a->base) {
        events += event->outcome != NULL;
    }
    const char *exported = state_export_words(a->arena, scenario);
    return SAY(
        a, "%u events were run on %s with %s%s%s%s.", events,
        report_plural(scenario->node_count, "host", "hosts", hosts),
        report_plural(running, "running VM", "running VMs", vms),
        a->base->terms.scale > 1
            ? SAY(a, ", at the scale %" PRId64 ", so times are estimates", a->base->terms.scale)
            : ", at full size",
        exported != NULL ? "; " : "", exported != NULL ? exported : "");
}

/* ---- the answers ---- */

/* Returns the gravest harm of a site's loss, and what its recovery plan achieves. */
static const char *site_words(const struct assessment *a, struct tally *tally)
{
    const struct effect_tally back = tally->of[EFFECT_RETURNS];
    const sim_time lost =
        max_i64(tally->of[EFFECT_LOSES_WRITES].most, tally->of[EFFECT_LOSES_DATA].most);
    for (enum assess_effect effect = 0; effect <= EFFECT_LOSES_WRITES; effect++) {
        tally->of[effect].events = 0;
    }
    const char *worst = words_tally(a, tally, 1);
    if (back.vms.count == 0) {
        return worst;
    }
    return SAY(a, "%s%s%s %s back after %s, without up to %s of writes", worst != NULL ? worst : "",
               worst != NULL ? "; " : "", words_vms(a, back.vms),
               back.vms.count == 1 ? "is" : "are", words_time(a, back.most), words_time(a, lost));
}

static struct event_answer answer_for(const struct assessment *a, family_list families,
                                      const struct assess_event *first)
{
    const enum event_kind kind = first->family.kind;
    struct tally tally = tally_of(a, a->base, (struct harm_filter){.families = &families});
    struct event_answer answer = {.kind = kind,
                                  .question = event_kinds[kind].clause,
                                  .guesses = questions_behind(a, families)};
    if (kind == EVENT_NOTHING) { /* A replica that has stopped is a finding of today's state. */
        tally.of[EFFECT_STOPS_REPLICA].events = 0;
    }
    for (enum assess_effect effect = 0; effect < EFFECTS; effect++) {
        if (tally.of[effect].events > 0) {
            answer.grade = effect >= FIRST_LASTING_EFFECT ? GRADE_LASTING_HARM : GRADE_PASSING_HARM;
        }
    }

    const char *harms = words_tally(a, &tally, kind == EVENT_PATCH ? 1 : CLAUSES_OF_ANSWER);
    if (kind == EVENT_SITE && first->outcome != NULL && first->outcome->head.step_count > 0) {
        harms = site_words(a, &tally);
        answer.has_plan = true;
    }
    answer.answer = harms != NULL ? harms : "all VMs run on";
    if (kind == EVENT_PATCH && first->outcome != NULL && first->outcome->head.hosts > 0) {
        answer.answer = SAY(a, "%s; %s", words_patch(a, &first->outcome->head), answer.answer);
    }
    if (kind == EVENT_ARRAY || kind == EVENT_SITE ||
        (kind == EVENT_PATCH && a->base->scenario->cluster_count > 1)) {
        answer.question = first->title;
    }

    EACH_EVENT(event, a->base) {
        if (family_list_has(families, event->family) && trials_doubt(a, event) != NULL &&
            answer.grade < GRADE_UNKNOWN) {
            answer.grade = GRADE_UNKNOWN;
            const bool is_to_come = event->outcome == NULL && a->signal == 0;
            const char *nothing = is_to_come ? "not run yet" : "not known";
            answer.answer = harms != NULL ? SAY(a, "not fully known; %s", harms) : nothing;
        }
    }
    return answer;
}

answer_list summary_answers(const struct assessment *a)
{
    answer_list answers = {};
    for (enum event_kind kind = 0; kind < FIRST_PAIR; kind++) {
        const bool is_told_by_part =
            kind == EVENT_PATCH || kind == EVENT_ARRAY || kind == EVENT_SITE;
        const struct assess_event *first = NULL;
        family_list families = {};
        EACH_EVENT(event, a->base) {
            if (event->family.kind != kind) {
                continue;
            }
            if (first == NULL) {
                first = event;
            }
            family_list_add_once(a->arena, &families, event->family);
            if (is_told_by_part) {
                LIST_ADD(a->arena, answers, answer_for(a, families, event));
                families = (family_list){};
            }
        }
        if (families.count > 0) {
            const struct event_answer answer = answer_for(a, families, first);
            if (kind != EVENT_NOTHING || answer.grade != GRADE_GOOD) {
                LIST_ADD(a->arena, answers, answer);
            }
        }
    }
    return answers;
}

/* ---- remedies, guesses and plans ---- */

const char *summary_result(const struct remedy *remedy)
{
    const bool is_proved = remedy->has_all_events && remedy->has_full_size;
    switch (remedy->result) {
    case REMEDY_HARMS:
        return "does new harm";
    case REMEDY_NO_EFFECT:
        return "does not help";
    case REMEDY_NOT_SHOWN:
        return "changes no event that was tried";
    case REMEDY_REDUCES:
        return "helps in part";
    case REMEDY_CURES:
        return is_proved ? "cured in the simulation" : "works";
    default:
        return "not simulated";
    }
}

const char *summary_guesses(const struct assessment *a, text_list letters)
{
    const char *names = "";
    for (uint32_t i = 0; i < letters.count; i++) {
        names = SAY(a, "%s%s%s", names, name_list_separator(i, letters.count), letters.items[i]);
    }
    if (letters.count == 0) {
        return NULL;
    }
    return letters.count == 1 ? SAY(a, "if guess %s is right", names)
                              : SAY(a, "if guesses %s are right", names);
}

static int by_start(const void *left, const void *right)
{
    const struct rescue_step *one = left;
    const struct rescue_step *other = right;
    if (one->began / SIM_S != other->began / SIM_S) {
        return one->began < other->began ? -1 : 1;
    }
    return one->vm < other->vm ? -1 : 1;
}

struct rescue_step *summary_steps(const struct assessment *a, const struct assess_event *event)
{
    const uint32_t count = event->outcome->head.step_count;
    struct rescue_step *steps = arena_alloc(a->arena, count * sizeof *steps);
    memcpy(steps, event->outcome->steps, count * sizeof *steps);
    qsort(steps, count, sizeof *steps, by_start);
    return steps;
}

const char *summary_plan_gaps(const struct assessment *a, const struct assess_event *event)
{
    family_list families = {};
    LIST_ADD(a->arena, families, event->family);
    const struct tally tally = tally_of(a, a->base, (struct harm_filter){.families = &families});
    const struct effect_tally *lame = &tally.of[EFFECT_LOSES_DISK];
    return lame->events > 0 ? words_clause(a, EFFECT_LOSES_DISK, lame) : NULL;
}

index_list summary_left_down(const struct assessment *a, const struct assess_event *event)
{
    index_list vms = {};
    EACH_HARM(harm, event) {
        if (harm->effect >= EFFECT_CUT_OFF) {
            LIST_ADD(a->arena, vms, harm->vm);
        }
    }
    return vms;
}
