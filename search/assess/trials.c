#include "search/assess/trials.h"

#include "base/json_output.h"
#include "search/assess/outcome.h"
#include "search/campaign/jobs.h"
#include "search/validate/validation.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* It has either an event or the name of a check. */
struct trial_of_variant {
    struct variant *variant;
    struct assess_event *event;
    const char *check;
};

struct trial_batch {
    struct assessment *a;
    const char *stage;
    LIST_OF(struct trial_of_variant) trials;
    uint32_t done;
};

void trials_ask(struct variant *variant, family_list families)
{
    for (uint32_t i = 0; i < variant->events.count; i++) {
        struct assess_event *event = &variant->events.items[i];
        event->is_asked |= family_list_has(families, event->family);
    }
}

void trials_ask_kinds(struct variant *variant, uint32_t kinds)
{
    for (uint32_t i = 0; i < variant->events.count; i++) {
        struct assess_event *event = &variant->events.items[i];
        event->is_asked |= (kinds & EVENTS_OF(event->family.kind)) != 0;
    }
}

/* ---- checks ---- */

static json_t *checked_json(const struct check *check, const struct finding *finding)
{
    struct report_text sentence = {};
    finding_add_sentence(&sentence, finding);
    json_t *parts = json_array();
    for (const struct finding_part *part = finding->parts; part != NULL; part = part->next) {
        json_array_append_new(parts, json_output_text(part->name));
    }
    return json_pack("{s:s?, s:i, s:b, s:o, s:o, s:s?, s:o}", "cluster", check->cluster, "kind",
                     (int)finding->kind, "fails", finding->result == CHECK_FAIL, "sentence",
                     json_output_text(sentence.bytes), "remedy", json_output_text(finding->remedy),
                     "instead", finding->instead, "parts", parts);
}

/* Writes the findings of a check as JSON, and returns 0 unless it could not be carried out. */
static int write_check(const struct assessment *a, const struct trial_of_variant *trial, FILE *out)
{
    const text_list sets = trial->variant->sets;
    const struct validation *validation = validation_run(
        &(struct validation_options){
            .file = a->options->name,
            .text = a->text,
            .length = strlen(a->text),
            .scenario = {.set = sets.items, .set_count = sets.count, .directory = a->directory},
            .only = trial->check,
            .jobs = 1},
        stderr);
    json_t *list = json_array();
    bool is_whole = validation != NULL;
    for (const struct check *check = is_whole ? validation->checks : NULL; check != NULL;
         check = check->next) {
        if (strcmp(check->name, trial->check) != 0) {
            continue;
        }
        is_whole &= check->result != CHECK_UNKNOWN;
        for (const struct finding *each = check->findings; each != NULL; each = each->next) {
            json_array_append_new(list, checked_json(check, each));
        }
    }
    return json_dumpf(list, out, 0) == 0 && is_whole ? 0 : 1;
}

static const char *text_at(const struct assessment *a, const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? SAY(a, "%s", text) : NULL;
}

static void read_check(const struct assessment *a, const struct trial_of_variant *trial,
                       const struct job_end *end)
{
    json_t *list = end->status == 0 ? json_loadb(end->output, end->length, 0, NULL) : NULL;
    trial->variant->has_failed_check |= list == NULL;
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *each = json_array_get(list, i);
        const json_t *parts = json_object_get(each, "parts");
        struct check_result_of checked = {
            .check = trial->check,
            .cluster = text_at(a, each, "cluster"),
            .kind = (int)json_integer_value(json_object_get(each, "kind")),
            .is_failure = json_is_true(json_object_get(each, "fails")),
            .sentence = text_at(a, each, "sentence"),
            .remedy = text_at(a, each, "remedy"),
            .instead = text_at(a, each, "instead")};
        for (size_t k = 0; k < json_array_size(parts); k++) {
            LIST_ADD(a->arena, checked.parts,
                     SAY(a, "%s", json_string_value(json_array_get(parts, k))));
        }
        LIST_ADD(a->arena, trial->variant->checked, checked);
    }
    json_decref(list);
}

/* ---- jobs ---- */

static int run_trial(void *context, uint32_t index, FILE *out)
{
    const struct trial_batch *batch = context;
    const struct trial_of_variant *trial = &batch->trials.items[index];
    if (trial->event == NULL) {
        return write_check(batch->a, trial, out);
    }
    event_outcome_write(batch->a, trial->variant, trial->event, out);
    return 0;
}

static void show_batch(const struct trial_batch *batch)
{
    const struct assess_options *options = batch->a->options;
    if (options->on_progress != NULL) {
        options->on_progress(options->context, batch->stage, batch->done, batch->trials.count);
    }
}

/* Returns the base's outcome whose harms are none of this event's doing, or NULL. That is the ordinary
 * patch night for a night with a backup, and the minute without a fault for all others. */
static const struct assess_outcome *reference_of(const struct assessment *a,
                                                 const struct assess_event *event)
{
    const struct family wanted = event->family.kind == EVENT_BUSY_PATCH
                                     ? (struct family){EVENT_PATCH, event->family.part}
                                     : (struct family){.kind = EVENT_NOTHING};
    for (uint32_t i = 0; i < a->base->events.count && event->family.kind != EVENT_NOTHING; i++) {
        if (family_is(a->base->events.items[i].family, wanted)) {
            return a->base->events.items[i].outcome;
        }
    }
    return NULL;
}

static void drop_harms_of(struct assess_outcome *outcome, const struct assess_outcome *reference)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < outcome->head.harm_count; i++) {
        bool is_standing = false;
        for (uint32_t k = 0; reference != NULL && k < reference->head.harm_count; k++) {
            is_standing |= reference->harms[k].vm == outcome->harms[i].vm &&
                           reference->harms[k].effect == outcome->harms[i].effect;
        }
        if (!is_standing) {
            outcome->harms[kept++] = outcome->harms[i];
        }
    }
    outcome->head.harm_count = kept;
}

static bool take_trial(void *context, uint32_t index, const struct job_end *end)
{
    struct trial_batch *batch = context;
    const struct trial_of_variant *trial = &batch->trials.items[index];
    struct arena *arena = batch->a->arena;
    if (trial->event == NULL) {
        read_check(batch->a, trial, end);
    } else {
        struct assess_outcome *outcome =
            end->status == 0 ? event_outcome_read(arena, end->output, end->length) : NULL;
        if (outcome == NULL) {
            outcome = arena_alloc(arena, sizeof *outcome);
            (void)snprintf(outcome->head.doubt, sizeof outcome->head.doubt,
                           "its run ended with the status %d%s%.*s", end->status,
                           end->said[0] != '\0' ? ": " : "", (int)strcspn(end->said, "\n"),
                           end->said);
        }
        drop_harms_of(outcome, reference_of(batch->a, trial->event));
        trial->event->outcome = outcome;
    }
    batch->done++;
    show_batch(batch);
    return true;
}

bool trials_run(struct assessment *a, const char *stage)
{
    struct trial_batch batch = {.a = a, .stage = stage};
    for (uint32_t i = 0; i < a->variants.count; i++) {
        struct variant *variant = a->variants.items[i];
        for (uint32_t k = 0; k < variant->events.count; k++) {
            struct assess_event *event = &variant->events.items[k];
            if (event->is_asked && event->outcome == NULL) {
                LIST_ADD(a->arena, batch.trials, (struct trial_of_variant){variant, event, NULL});
            }
        }
        for (uint32_t k = 0; k < variant->asked_checks.count; k++) {
            LIST_ADD(a->arena, batch.trials,
                     (struct trial_of_variant){variant, NULL, variant->asked_checks.items[k]});
        }
        variant->asked_checks = (text_list){};
    }

    if (a->signal == 0 && batch.trials.count > 0) {
        show_batch(&batch);
        a->signal = jobs_run(&(struct jobs_options){.count = batch.trials.count,
                                                    .parallel = a->options->jobs,
                                                    .work = run_trial,
                                                    .done = take_trial,
                                                    .context = &batch});
    }
    return a->signal == 0;
}

const char *trials_doubt(const struct assessment *a, const struct assess_event *event)
{
    if (!event->is_asked || (event->outcome != NULL && event->outcome->head.doubt[0] == '\0')) {
        return NULL;
    }
    return SAY(a, "It is not known what happens if %s: %s.", event->title,
               event->outcome != NULL ? event->outcome->head.doubt : "the run was interrupted");
}
