/* search/assess/assess_json.c - an assessment as a JSON document, which the manual's page on formats
 * describes. It has every sentence and rounded figure that a page shows. */
#include "base/json_output.h"
#include "language/hosts/scenario_machines.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/layout_json.h"
#include "search/assess/remedies.h"
#include "search/assess/results_json.h"
#include "search/assess/since.h"
#include "search/assess/summary.h"
#include "search/assess/trials.h"
#include "search/assess/variants.h"
#include "search/assess/words.h"
#include "search/campaign/command_status.h"

#include <string.h>

static json_t *text_or_null(const char *text)
{
    return text != NULL ? json_output_text(text) : json_null();
}

static json_t *texts_json(text_list texts)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < texts.count; i++) {
        json_array_append_new(list, json_output_text(texts.items[i]));
    }
    return list;
}

static json_t *vms_json(const struct assessment *a, index_list vms)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < vms.count; i++) {
        json_array_append_new(list, json_string(a->base->scenario->vms[vms.items[i]].name));
    }
    return list;
}

static json_t *part_json(const struct assessment *a, struct scenario_part part)
{
    return text_or_null(part.kind != SCENARIO_NO_PART ? scenario_part_name(a->base->scenario, part)
                                                      : NULL);
}

static json_t *answers_json(const struct assessment *a)
{
    static const char *const grades[] = {[GRADE_GOOD] = "good",
                                         [GRADE_PASSING_HARM] = "passing-harm",
                                         [GRADE_UNKNOWN] = "unknown",
                                         [GRADE_LASTING_HARM] = "lasting-harm"};
    const answer_list answers = summary_answers(a);
    json_t *list = json_array();
    for (uint32_t i = 0; i < answers.count; i++) {
        const struct event_answer *each = &answers.items[i];
        json_array_append_new(
            list, json_pack("{s:s, s:o, s:o, s:s, s:o, s:o}", "kind", event_kinds[each->kind].name,
                            "question", json_output_text(each->question), "answer",
                            json_output_text(each->answer), "grade", grades[each->grade], "guesses",
                            texts_json(each->guesses), "rests_on",
                            text_or_null(summary_guesses(a, each->guesses))));
    }
    return list;
}

static json_t *event_json(const struct assessment *a, const struct assess_event *event)
{
    json_t *harms = json_array();
    EACH_HARM(harm, event) {
        json_array_append_new(
            harms,
            json_pack("{s:s?, s:s, s:I, s:s?}", "vm",
                      harm->vm != SIM_NONE ? a->base->scenario->vms[harm->vm].name : NULL, "effect",
                      effect_names[harm->effect], "amount_ns", (json_int_t)harm->amount, "finding",
                      harm->finding != NULL ? harm->finding->key : NULL));
    }
    return json_pack("{s:s, s:o, s:o, s:i, s:o, s:o, s:o}", "kind",
                     event_kinds[event->family.kind].name, "part", part_json(a, event->part),
                     "title", json_output_text(event->title), "stands_for", (int)event->stands_for,
                     "doubt", text_or_null(trials_doubt(a, event)), "result",
                     results_of_event(a, event), "harms", harms);
}

/* Returns the remedy's event that stands for the finding's worst one, or NULL. */
static const struct assess_event *event_with(const struct remedy *remedy,
                                             const struct assess_event *worst)
{
    if (worst != NULL && remedy != NULL && remedy->variant != NULL) {
        EACH_EVENT(event, remedy->variant) {
            if (family_is(event->family, worst->family)) {
                return event;
            }
        }
    }
    return NULL;
}

static json_t *remedy_json(const struct assessment *a, const struct assess_finding *finding,
                           const struct remedy *remedy)
{
    static const char *const results[] = {
        [REMEDY_NOT_RUN] = "not-run",     [REMEDY_HARMS] = "harms",
        [REMEDY_NO_EFFECT] = "no-effect", [REMEDY_NOT_SHOWN] = "not-shown",
        [REMEDY_REDUCES] = "reduces",     [REMEDY_CURES] = "cures"};
    const struct assess_event *event = event_with(remedy, finding->worst);
    return json_pack(
        "{s:o, s:s, s:s, s:o, s:o, s:b, s:b, s:o, s:o, s:o, s:o, s:o}", "sentence",
        json_output_text(remedy->sentence), "result", results[remedy->result], "result_words",
        summary_result(remedy), "after", text_or_null(remedy->after), "side_effects",
        texts_json(remedy->side_effects), "all_events", remedy->has_all_events, "full_size",
        remedy->has_full_size, "full_size_doubt", text_or_null(remedy->full_size_doubt), "evidence",
        text_or_null(results_evidence(a, remedy)), "commands", texts_json(remedy->commands), "sets",
        texts_json(remedy->sets), "repeat",
        event != NULL ? texts_json(variant_event_sets(a, remedy->variant, event)) : json_null());
}

static json_t *finding_json(const struct assessment *a, const struct assess_finding *finding)
{
    static const char *const changes[] = {[CHANGE_NONE] = NULL,
                                          [CHANGE_NEW] = "new",
                                          [CHANGE_WORSE] = "worse",
                                          [CHANGE_BETTER] = "mended"};
    json_t *others = json_array();
    for (uint32_t i = 0; i < finding->remedies.count; i++) {
        const struct remedy *other = &finding->remedies.items[i];
        if (other != finding->remedy && other->result != REMEDY_NOT_RUN) {
            json_array_append_new(others, remedy_json(a, finding, other));
        }
    }

    json_t *accepted_as = json_null();
    if (finding->is_accepted) {
        accepted_as = finding->accepted_as != NULL ? json_deep_copy(finding->accepted_as)
                                                   : since_measure(a, finding);
    }
    return json_pack(
        "{s:i, s:s, s:s, s:o, s:o, s:o, s:o, s:b, s:b, s:o, s:o, s:o, s:s?, s:o, s:o, s:o, s:o, "
        "s:o, s:o, s:o}",
        "number", (int)finding->number, "key", finding->key, "cause",
        assess_causes[finding->blame.cause].name, "part", part_json(a, finding->blame.part),
        "title", json_output_text(finding->title), "why", text_or_null(finding->why), "before",
        text_or_null(finding->before), "needs_person", finding->needs_person, "accepted",
        finding->is_accepted, "vms", vms_json(a, finding->vms), "guesses",
        texts_json(finding->guesses), "rests_on",
        text_or_null(summary_guesses(a, finding->guesses)), "change", changes[finding->change],
        "earlier_title", text_or_null(finding->earlier_title), "remedy",
        finding->remedy != NULL ? remedy_json(a, finding, finding->remedy) : json_null(),
        "also_tried", others, "repeat",
        finding->worst != NULL ? texts_json(variant_event_sets(a, a->base, finding->worst))
                               : json_null(),
        "results", results_of_finding(a, finding), "measure", since_measure(a, finding),
        "accepted_as", accepted_as);
}

static json_t *plan_json(const struct assessment *a, const struct assess_event *event)
{
    const struct scenario *scenario = a->base->scenario;
    const struct rescue_step *steps = summary_steps(a, event);
    json_t *list = json_array();
    for (const struct rescue_step *step = steps; step < steps + event->outcome->head.step_count;
         step++) {
        const bool is_back = step->back != SIM_NEVER;
        json_array_append_new(
            list,
            json_pack("{s:s, s:s, s:I, s:s, s:o, s:s?, s:I, s:s}", "vm",
                      scenario->vms[step->vm].name, "host", scenario->nodes[step->node].name,
                      "began_ns", (json_int_t)step->began, "began", words_time(a, step->began),
                      "back_ns", is_back ? json_integer(step->back) : json_null(), "back",
                      is_back ? words_time(a, step->back) : NULL, "lost_ns", (json_int_t)step->lost,
                      "lost", words_time(a, step->lost)));
    }
    return json_pack("{s:o, s:o, s:o, s:o, s:o}", "site", part_json(a, event->part), "title",
                     json_output_text(event->title), "headline",
                     json_output_text(results_of_plan(a, event)), "steps", list, "stay_down",
                     vms_json(a, summary_left_down(a, event)));
}

static json_t *question_json(const struct assessment *a, const struct question *question)
{
    return json_pack("{s:s, s:s, s:o, s:o, s:s, s:s, s:b, s:o}", "letter", question->letter, "key",
                     question->key, "part", part_json(a, question->part), "statement",
                     json_output_text(question->statement), "value", question->value, "other",
                     question->other, "answered", question->is_answered, "consequence",
                     text_or_null(question->consequence));
}

static void add_lists(const struct assessment *a, json_t *document)
{
    json_t *findings = json_array();
    json_t *questions = json_array();
    json_t *plans = json_array();
    json_t *gone = json_array();
    json_t *events = json_array();
    for (uint32_t i = 0; i < a->findings.count; i++) {
        json_array_append_new(findings, finding_json(a, a->findings.items[i]));
    }
    for (uint32_t i = 0; i < a->questions.count; i++) {
        json_array_append_new(questions, question_json(a, &a->questions.items[i]));
    }
    for (uint32_t i = 0; i < a->gone.count; i++) {
        json_array_append_new(gone, json_pack("{s:s, s:s}", "key", a->gone.items[i].key, "title",
                                              a->gone.items[i].title));
    }
    EACH_EVENT(event, a->base) {
        json_array_append_new(events, event_json(a, event));
        if (event->family.kind == EVENT_SITE && event->outcome != NULL) {
            json_array_append_new(plans, plan_json(a, event));
        }
    }
    json_object_update_new(document,
                           json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "answers",
                                     answers_json(a), "findings", findings, "gone", gone,
                                     "questions", questions, "plans", plans, "doubts",
                                     texts_json(a->doubts), "limits", texts_json(a->limits),
                                     "layout", layout_json(a->base->scenario), "events", events));
}

json_t *assess_json(const struct assessment *assessment, bool is_stored)
{
    const struct assessment *a = assessment;
    const struct scenario *scenario = a->base->scenario;
    if (strcmp(a->stage, "layout") == 0) {
        /* Nothing has run yet, so there is no verdict. */
        return json_pack("{s:s, s:o}", "stage", a->stage, "layout", layout_json(scenario));
    }
    json_t *document = json_pack(
        "{s:s, s:i, s:s, s:o, s:o, s:s, s:o, s:o, s:s, s:b, s:b, s:I}", "format",
        "orrery-assessment", "version", ASSESS_FORMAT, "orrery", ORRERY_VERSION, "name",
        json_output_text(a->options->name), "organisation", text_or_null(scenario->organisation),
        "verdict", summary_verdict(a), "headline", json_output_text(summary_headline(a)), "basis",
        json_output_text(summary_basis(a)), "stage", a->stage, "interrupted", a->signal != 0,
        "compared", a->options->earlier != NULL, "scale", (json_int_t)a->base->terms.scale);
    json_object_set_new(document, "changes", text_or_null(results_of_changes(a)));
    add_lists(a, document);
    if (is_stored) {
        json_object_set_new(document, "scenario", json_output_text(a->text));
    }
    return document;
}

bool assess_each_scenario(const struct assessment *assessment,
                          bool (*write)(void *context, const char *name, const char *text),
                          void *context)
{
    const struct assessment *a = assessment;
    bool is_written = true;
    for (uint32_t i = 0; i < a->findings.count && is_written; i++) {
        const struct assess_finding *finding = a->findings.items[i];
        const struct assess_event *worst = finding->worst;
        EACH_EVENT(event, a->base) {
            if (worst == NULL && family_list_has(finding->families, event->family)) {
                worst = event;
            }
        }
        if (a->opened != NULL && a->opened != finding) {
            continue;
        }

        if (worst == NULL) {
            worst = &a->base->events.items[0];
        }
        const struct assess_event *mended = event_with(finding->remedy, worst);
        is_written = write(context, SAY(a, "finding-%u.yaml", finding->number),
                           SAY(a, "# %s\n%s", finding->title,
                               variant_text(a, variant_event_sets(a, a->base, worst))));
        if (is_written && mended != NULL) {
            is_written = write(
                context, SAY(a, "finding-%u-mended.yaml", finding->number),
                SAY(a, "# %s\n%s", finding->remedy->sentence,
                    variant_text(a, variant_event_sets(a, finding->remedy->variant, mended))));
        }
    }
    return is_written;
}
