#include "search/assess/results_json.h"

#include "base/json_output.h"
#include "language/vms/scenario_vms.h"
#include "report/summary/name_list.h"
#include "search/assess/summary.h"
#include "search/assess/trials.h"
#include "search/assess/words.h"
#include "sim/basics.h"

#define CLAUSES_MAX 2U

/* Returns a variant that has only the events of one family. */
static struct variant family_of(const struct assessment *a, const struct variant *variant,
                                struct family family)
{
    struct variant some = {};
    EACH_EVENT(event, variant) {
        if (family_is(event->family, family)) {
            LIST_ADD(a->arena, some.events, *event);
        }
    }
    return some;
}

static json_t *effects_json(const struct assessment *a, const struct tally *tally)
{
    json_t *effects = json_object();
    for (enum assess_effect effect = 0; effect < EFFECTS; effect++) {
        const index_list vms = tally->of[effect].vms;
        for (uint32_t i = 0; i < vms.count; i++) {
            json_object_set_new(effects, a->base->scenario->vms[vms.items[i]].name,
                                json_string(effect_names[effect]));
        }
    }
    return effects;
}

/* Returns what the events of a variant do to some VMs, or to all if `vms` is NULL. */
static json_t *result_json(const struct assessment *a, const struct variant *some,
                           const index_list *vms)
{
    bool has_run = some->events.count > 0;
    bool has_doubt = false;
    EACH_EVENT(event, some) {
        has_run &= event->outcome != NULL;
        has_doubt |= trials_doubt(a, event) != NULL;
    }
    if (!has_run) {
        return json_null();
    }

    const struct tally tally = tally_of(a, some, (struct harm_filter){.vms = vms});
    const char *words = words_tally(a, &tally, CLAUSES_MAX);
    const char *grade = words != NULL ? "passing-harm" : "good";
    if (has_doubt) {
        words = words != NULL ? SAY(a, "not fully known; %s", words) : "not known";
        grade = "unknown";
    } else if (words == NULL) {
        words = vms != NULL ? SAY(a, "no harm to %s", words_vms(a, *vms)) : "all VMs run on";
    }
    for (enum assess_effect effect = FIRST_LASTING_EFFECT; effect < EFFECTS; effect++) {
        if (tally.of[effect].events > 0) {
            grade = "lasting-harm";
        }
    }

    const struct outcome_head *head = &some->events.items[0].outcome->head;
    if (head->hosts > 0) {
        words = SAY(a, "%s; %s", words_patch(a, head), words);
    }
    return json_pack("{s:o, s:s, s:o*}", "words", json_output_text(words), "grade", grade,
                     "effects", vms != NULL ? effects_json(a, &tally) : NULL);
}

json_t *results_of_event(const struct assessment *a, const struct assess_event *event)
{
    struct variant one = {};
    LIST_ADD(a->arena, one.events, *event);
    return result_json(a, &one, NULL);
}

json_t *results_of_finding(const struct assessment *a, const struct assess_finding *finding)
{
    const index_list *vms = finding->vms.count > 0 ? &finding->vms : NULL;
    const struct variant *mended = finding->remedy != NULL ? finding->remedy->variant : NULL;
    json_t *rows = json_array();
    uint32_t kinds = 0;
    for (uint32_t i = 0; i < finding->families.count; i++) {
        const struct family family = finding->families.items[i];
        const struct variant today = family_of(a, a->base, family);
        if ((kinds & EVENTS_OF(family.kind)) != 0 || today.events.count == 0) {
            continue;
        }
        kinds |= EVENTS_OF(family.kind);

        const struct variant then =
            mended != NULL ? family_of(a, mended, family) : (struct variant){};
        const char *title =
            today.events.count == 1 ? today.events.items[0].title : event_kinds[family.kind].clause;
        const bool has_part = family.part.kind != SCENARIO_NO_PART;
        json_array_append_new(
            rows,
            json_pack("{s:s, s:s?, s:o, s:o, s:o}", "kind", event_kinds[family.kind].name, "part",
                      has_part ? scenario_part_name(a->base->scenario, family.part) : NULL, "title",
                      json_output_text(title), "today", result_json(a, &today, vms), "with_remedy",
                      result_json(a, &then, vms)));
    }
    return rows;
}

const char *results_evidence(const struct assessment *a, const struct remedy *remedy)
{
    if (remedy->result == REMEDY_NOT_RUN) {
        return NULL;
    }
    const char *size = remedy->has_full_size ? "Its faults were also run at full size."
                                             : "It rests on scaled runs.";
    return SAY(a, "The remedy was run on %s. %s",
               remedy->has_all_events ? "all events" : "the finding's own events only",
               remedy->full_size_doubt != NULL ? remedy->full_size_doubt : size);
}

const char *results_of_plan(const struct assessment *a, const struct assess_event *event)
{
    index_list back = {};
    sim_time latest = 0;
    sim_time lost = 0;
    for (uint32_t i = 0; i < event->outcome->head.step_count; i++) {
        const struct rescue_step *step = &event->outcome->steps[i];
        if (step->back != SIM_NEVER) {
            LIST_ADD(a->arena, back, step->vm);
            latest = max_i64(latest, step->back);
            lost = max_i64(lost, step->lost);
        }
    }

    const index_list left = summary_left_down(a, event);
    const char *returning =
        back.count == 0
            ? "no VM is failed over"
            : SAY(a, "%s %s back after %s, without up to %s of writes", words_vms(a, back),
                  back.count == 1 ? "is" : "are", words_time(a, latest), words_time(a, lost));
    const char *staying = left.count == 0 ? ""
                                          : SAY(a, "; %s %s down", words_vms(a, left),
                                                left.count == 1 ? "stays" : "stay");
    if (summary_plan_gaps(a, event) != NULL) {
        returning = SAY(a, "%s, but %s", returning, summary_plan_gaps(a, event));
    }
    const char *waiting = back.count == 0 ? ""
                                          : SAY(a, " The times include %s until someone decides.",
                                                words_time(a, a->base->terms.decision_ns));
    return SAY(a, "If %s, %s%s.%s%s", event->title, returning, staying, waiting,
               trials_doubt(a, event) != NULL ? " That is not fully known." : "");
}

const char *results_of_changes(const struct assessment *a)
{
    static const char *const words[] = {[CHANGE_NEW] = "new",
                                        [CHANGE_WORSE] = "worse",
                                        [CHANGE_BETTER] = "partly mended",
                                        [CHANGE_GONE] = "gone"};
    if (a->options->earlier == NULL) {
        return NULL;
    }
    uint32_t counts[ARRAY_LENGTH(words)] = {[CHANGE_GONE] = a->gone.count};
    for (uint32_t i = 0; i < a->findings.count; i++) {
        counts[a->findings.items[i]->change]++;
    }

    text_list clauses = {};
    for (enum finding_change change = CHANGE_NEW; change <= CHANGE_GONE; change++) {
        const bool is_one = counts[change] == 1;
        const char *noun = is_one ? " finding" : " findings";
        if (counts[change] > 0) {
            LIST_ADD(a->arena, clauses,
                     SAY(a, "%u%s %s %s", counts[change], clauses.count == 0 ? noun : "",
                         is_one ? "is" : "are", words[change]));
        }
    }
    const char *text = clauses.count == 0 ? "no finding is new or worse" : "";
    for (uint32_t i = 0; i < clauses.count; i++) {
        text = SAY(a, "%s%s%s", text, name_list_separator(i, clauses.count), clauses.items[i]);
    }
    return SAY(a, "Since the earlier assessment, %s.", text);
}
