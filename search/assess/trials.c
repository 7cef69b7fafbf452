#include "search/assess/trials.h"

#include "base/json_output.h"
#include "search/assess/outcome.h"
#include "search/campaign/command_status.h"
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

/* The trials of one job. If there are several, they are faults of one variant, and fork from one world
 * that has been started. */
typedef LIST_OF(struct trial_of_variant) trial_list;

/* More would save little, and leave processors idle at the end. */
#define FAULTS_OF_JOB_MAX 12U

struct trial_batch {
    struct assessment *a;
    const char *stage;
    LIST_OF(trial_list) jobs;
    uint32_t done, count; /* Of trials. */
};

struct fork_of_faults {
    const struct assessment *a;
    trial_list trials;
    struct checkpoint start;
    FILE *out;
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

static int run_fault(void *context, uint32_t index, FILE *out)
{
    const struct fork_of_faults *faults = context;
    const struct trial_of_variant *trial = &faults->trials.items[index];
    event_outcome_write(faults->a, trial->variant, trial->event, &faults->start, out);
    return 0;
}

static bool forward_fault(void *context, uint32_t, const struct job_end *end)
{
    checkpoint_write_end(end, ((const struct fork_of_faults *)context)->out);
    return true;
}

static int run_job(void *context, uint32_t index, FILE *out)
{
    const struct trial_batch *batch = context;
    struct fork_of_faults faults = {.a = batch->a, .trials = batch->jobs.items[index], .out = out};
    const struct trial_of_variant *first = &faults.trials.items[0];
    if (faults.trials.count == 1) {
        return first->event != NULL ? run_fault(&faults, 0, out)
                                    : write_check(batch->a, first, out);
    }

    faults.start = event_start_world(batch->a, first->variant, first->event);
    const int signal = jobs_run(&(struct jobs_options){.count = faults.trials.count,
                                                       .parallel = 1,
                                                       .work = run_fault,
                                                       .done = forward_fault,
                                                       .context = &faults});
    return signal != 0 ? COMMAND_SIGNAL_BASE + signal : 0;
}

static void show_batch(const struct trial_batch *batch)
{
    const struct assess_options *options = batch->a->options;
    if (options->on_progress != NULL) {
        options->on_progress(options->context, batch->stage, batch->done, batch->count);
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

static void take_trial(const struct trial_batch *batch, const struct trial_of_variant *trial,
                       const struct job_end *end)
{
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
}

static bool take_job(void *context, uint32_t index, const struct job_end *end)
{
    struct trial_batch *batch = context;
    const trial_list trials = batch->jobs.items[index];
    size_t taken = 0;
    for (uint32_t i = 0; i < trials.count; i++) {
        struct job_end own = *end;
        if (trials.count > 1) {
            own.length = 0; /* A fault without a result of its own has that of the job. */
            taken += checkpoint_read_end(end->output + taken, end->length - taken, &own);
        }
        take_trial(batch, &trials.items[i], &own);
    }
    batch->done += trials.count;
    show_batch(batch);
    return true;
}

static bool is_due(const struct assess_event *event, uint32_t kinds)
{
    return event->is_asked && event->outcome == NULL &&
           (kinds & EVENTS_OF(event->family.kind)) != 0;
}

static void add_job(struct trial_batch *batch, struct trial_of_variant trial)
{
    trial_list job = {};
    LIST_ADD(batch->a->arena, job, trial);
    LIST_ADD(batch->a->arena, batch->jobs, job);
    batch->count++;
}

/* Deals the variant's faults out to as few jobs as keep all processors busy. */
static void add_faults(struct trial_batch *batch, struct variant *variant, uint32_t kinds,
                       uint32_t faults_of_job)
{
    trial_list faults = {};
    EACH_EVENT(event, variant) {
        if (is_due(event, kinds) && event->at > 0) {
            LIST_ADD(batch->a->arena, faults, (struct trial_of_variant){variant, event, NULL});
        }
    }

    const uint32_t first = batch->jobs.count;
    const uint32_t jobs = (faults.count + faults_of_job - 1) / faults_of_job;
    for (uint32_t i = 0; i < faults.count; i++) {
        if (i < jobs) {
            add_job(batch, faults.items[i]);
        } else {
            LIST_ADD(batch->a->arena, batch->jobs.items[first + (i % jobs)], faults.items[i]);
            batch->count++;
        }
    }
}

static uint32_t faults_of_job(const struct assessment *a, uint32_t kinds)
{
    const uint32_t processors = a->options->jobs > 0 ? a->options->jobs : jobs_processors();
    uint32_t faults = 0;
    for (uint32_t i = 0; i < a->variants.count; i++) {
        EACH_EVENT(event, a->variants.items[i]) {
            faults += is_due(event, kinds) && event->at > 0;
        }
    }
    return (uint32_t)min_i64(max_i64((faults + processors - 1) / processors, 1), FAULTS_OF_JOB_MAX);
}

static bool run_batch(struct assessment *a, const char *stage, uint32_t kinds, bool has_checks)
{
    struct trial_batch batch = {.a = a, .stage = stage};
    const uint32_t most = faults_of_job(a, kinds);
    for (uint32_t i = 0; i < a->variants.count; i++) {
        struct variant *variant = a->variants.items[i];
        EACH_EVENT(event, variant) {
            if (is_due(event, kinds) && event->at == 0) {
                add_job(&batch, (struct trial_of_variant){variant, event, NULL});
            }
        }
        add_faults(&batch, variant, kinds, most);
        for (uint32_t k = 0; has_checks && k < variant->asked_checks.count; k++) {
            add_job(&batch,
                    (struct trial_of_variant){variant, NULL, variant->asked_checks.items[k]});
        }
        if (has_checks) {
            variant->asked_checks = (text_list){};
        }
    }

    if (a->signal == 0 && batch.count > 0) {
        show_batch(&batch);
        a->signal = jobs_run(&(struct jobs_options){.count = batch.jobs.count,
                                                    .parallel = a->options->jobs,
                                                    .work = run_job,
                                                    .done = take_job,
                                                    .context = &batch});
    }
    return a->signal == 0;
}

bool trials_run(struct assessment *a, const char *stage)
{
    return run_batch(a, stage, UINT32_MAX, true);
}

bool trials_run_kinds(struct assessment *a, const char *stage, uint32_t kinds)
{
    return run_batch(a, stage, kinds | EVENTS_OF(EVENT_NOTHING), false);
}

const char *trials_doubt(const struct assessment *a, const struct assess_event *event)
{
    if (!event->is_asked || (event->outcome != NULL && event->outcome->head.doubt[0] == '\0')) {
        return NULL;
    }
    const char *unrun = a->signal != 0 ? "the run was interrupted" : "it has not been run yet";
    return SAY(a, "It is not known what happens if %s: %s.", event->title,
               event->outcome != NULL ? event->outcome->head.doubt : unrun);
}
