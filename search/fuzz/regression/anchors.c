#include "search/fuzz/regression/anchors.h"

#include "checks/judge/judge_item.h"
#include "checks/judge/servers/judge_resources.h"
#include "checks/judge/servers/judge_services.h"
#include "checks/judge/servers/judge_workloads.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/regression/plan_items.h"
#include "search/fuzz/trials/trial_child.h"
#include "testbed/world/world.h"

#include <stdarg.h>
#include <string.h>
#include <sys/param.h>

struct anchoring {
    struct trial_runner *runner;
    struct sketch *sketch;
    struct trial_verdict *verdict;
    sim_time times[ANCHORS_MAX]; /* 0 for an item without an absolute time. */
    struct anchors found, tried;
    bool has_kept_failure;
    /* The rest is used only in the job that watches the run. */
    struct checkpoint watched;
    struct progress {
        uint32_t invoked, acknowledged;
    } * progress; /* One for each item of the timeline. */
};

/* ---- finding the events (A1) ---- */

/* Makes an event the anchor of each later item that has no nearer one. */
__attribute__((format(printf, 3, 4))) static void offer(struct anchoring *a, sim_time at,
                                                        const char *format, ...)
{
    for (uint32_t i = 0; i < ANCHORS_MAX; i++) {
        struct anchor *anchor = &a->found.items[i];
        if (at > 0 && at < a->times[i] &&
            (anchor->condition[0] == '\0' || a->times[i] - at < anchor->delay_ns)) {
            va_list arguments;
            va_start(arguments, format);
            (void)vsnprintf(anchor->condition, sizeof anchor->condition, format, arguments);
            va_end(arguments);
            anchor->delay_ns = a->times[i] - at;
        }
    }
}

/* Offers the counters of workloads that have risen. The judge has read the record already. */
static void on_operation(void *context, const struct record *record)
{
    struct anchoring *a = context;
    const struct scenario *scenario = a->watched.scenario;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(run_judge(a->watched.run), i);
        if (workload == NULL) {
            continue;
        }
        const char *name = scenario->timeline[i].name;
        if (workload->acknowledged > a->progress[i].acknowledged) {
            offer(a, record->time, "%s.acknowledged >= %u", name, workload->acknowledged);
        }
        if (workload->invoked > a->progress[i].invoked) {
            offer(a, record->time, "%s.operations >= %u", name, workload->invoked);
        }
        a->progress[i] = (struct progress){workload->invoked, workload->acknowledged};
    }
}

/* Offers the starts and ends of items. An added item counts only if it is a fault, and one that the
 * user has put at a time says nothing about progress. */
static void offer_items(struct anchoring *a, const struct scenario *scenario,
                        const struct judge *judge)
{
    const char *first_added = plan_item_name(plan_items_next(a->sketch->root, NULL));
    bool is_added = false;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        is_added |= strcmp(item->name, first_added) == 0;
        if (is_added ? item->kind == SCENARIO_FAULT : item->trigger != SCENARIO_AT) {
            offer(a, judge_item(judge, i)->started_at, "%s.start", item->name);
            offer(a, judge_item(judge, i)->ended_at, "%s.end", item->name);
        }
    }
}

static void offer_states(struct anchoring *a, const struct scenario *scenario,
                         const struct judge *judge)
{
    for (uint32_t i = 0; i < scenario->resource_count; i++) {
        const char *name =
            scenario_part_name(scenario, (struct scenario_part){SCENARIO_RESOURCE, i});
        const struct judge_term *term = judge_resource(judge, i)->terms;
        for (uint32_t moves = 0; term != NULL; term = term->next, moves++) {
            offer(a, term->since, "%s.%s >= %u", name, moves > 0 ? "moves" : "holders",
                  MAX(moves, 1));
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].guest.image != NULL) {
            offer(a, judge_inside(judge, i)->first_ready_at, "%s.ready", scenario->vms[i].name);
        }
    }
}

static sim_time last_time(const struct anchoring *a)
{
    sim_time last = 0;
    for (uint32_t i = 0; i < ANCHORS_MAX; i++) {
        last = MAX(last, a->times[i]);
    }
    return last;
}

/* In a job, runs the finding up to its last time, and writes the anchors. */
static int watch_run(void *context, uint32_t index, FILE *out)
{
    (void)index;
    struct anchoring *a = context;
    struct scenario *scenario = sketch_load(a->sketch, NULL);
    a->watched = checkpoint_open(scenario, trial_child_run_options(&(struct trial_batch){0}));
    struct run *run = a->watched.run;
    if (run == NULL) {
        return 1;
    }

    struct recorder *recorder = run_world(run)->recorder;
    a->progress = arena_alloc(&a->sketch->arena, scenario->item_count * sizeof *a->progress);
    recorder_listen(recorder,
                    recorder_kind_find(recorder, guest_record_kinds[GUEST_OPERATION].name),
                    on_operation, a);
    recorder_listen(recorder, recorder_kind_find(recorder, guest_record_kinds[GUEST_TEST].name),
                    on_operation, a);
    state_cache_use(run, STATE_CACHE_READER);
    checkpoint_advance(&a->watched, last_time(a));

    offer_items(a, scenario, run_judge(run));
    offer_states(a, scenario, run_judge(run));
    return fwrite(&a->found, sizeof a->found, 1, out) != 1;
}

static bool take_anchors(void *context, uint32_t index, const struct job_end *end)
{
    (void)index;
    struct anchoring *a = context;
    if (end->length == sizeof a->found) {
        memcpy(&a->found, end->output, sizeof a->found);
    }
    a->runner->cpu_seconds += end->cpu_seconds;
    return true;
}

/* ---- trying them (A2) ---- */

void anchors_write(const struct anchors *anchors, struct yaml_patch *patch)
{
    struct yaml_node *item = NULL;
    for (uint32_t i = 0; i < ANCHORS_MAX && (item = plan_items_next(patch->root, item)) != NULL;
         i++) {
        const struct anchor *anchor = &anchors->items[i];
        const struct plan_trigger trigger = plan_item_trigger(item);
        if (anchor->condition[0] == '\0' || trigger.time == NULL) {
            continue;
        }

        const char *delay = quantity_print(QUANTITY_TIME, anchor->delay_ns,
                                           arena_alloc(patch->arena, QUANTITY_TEXT_BYTES));
        yaml_patch_set(patch, trigger.map, trigger.map == item ? "when" : "once", anchor->condition,
                       trigger.time);
        yaml_patch_set(patch, trigger.map, trigger.time->key, delay, NULL);
        if (trigger.map == item) {
            yaml_patch_rename(patch, trigger.time, "delay");
        }
    }
}

static void apply_tried(void *context, uint32_t index, struct plan *plan)
{
    (void)index, (void)plan;
    const struct anchoring *a = context;
    struct yaml_patch patch = yaml_patch_begin(&a->sketch->arena, sketch_text(a->sketch));
    anchors_write(&a->tried, &patch);
    const char *text = yaml_patch_end(&patch);
    if (text != NULL) {
        a->sketch->root = sketch_parse(a->sketch, text);
    }
}

static bool look_for_message(void *context, uint32_t index, const struct trial *trial)
{
    (void)index;
    struct anchoring *a = context;
    struct trial_verdict each;
    for (uint32_t cursor = 0; trial_next_failure(trial, &cursor, &each);) {
        if (strcmp(each.failure.message, a->verdict->failure.message) == 0) {
            a->has_kept_failure = true;
            a->verdict->run_hash = each.run_hash;
        }
    }
    return true;
}

static bool keeps_failure(struct anchoring *a)
{
    a->has_kept_failure = false;
    (void)trial_run(a->runner, &(struct trial_batch){.sketch = a->sketch,
                                                     .count = 1,
                                                     .edit = apply_tried,
                                                     .done = look_for_message,
                                                     .context = a});
    return a->has_kept_failure;
}

static void try_one_by_one(struct anchoring *a)
{
    a->tried = (struct anchors){0};
    for (uint32_t i = 0, tries = 0; i < ANCHORS_MAX && tries < ANCHORS_TRIED_ALONE; i++) {
        if (a->found.items[i].condition[0] != '\0') {
            tries++;
            a->tried.items[i] = a->found.items[i];
            a->tried.items[i] = keeps_failure(a) ? a->found.items[i] : (struct anchor){0};
        }
    }
}

struct anchors anchors_add(struct trial_runner *runner, struct sketch *sketch,
                           struct trial_verdict *verdict)
{
    struct anchoring a = {.runner = runner, .sketch = sketch, .verdict = verdict};
    struct yaml_node *item = NULL;
    for (uint32_t i = 0; i < ANCHORS_MAX && (item = plan_items_next(sketch->root, item)) != NULL;
         i++) {
        const struct plan_trigger trigger = plan_item_trigger(item);
        a.times[i] = trigger.condition == NULL ? trigger.time_ns : 0;
    }
    if (last_time(&a) == 0 || *runner->signal != 0) {
        return a.tried;
    }

    const int signal_number = jobs_run(&(struct jobs_options){.count = 1,
                                                              .parallel = 1,
                                                              .cpu_limit = runner->cpu_limit,
                                                              .work = watch_run,
                                                              .done = take_anchors,
                                                              .context = &a});
    if (signal_number != 0) {
        *runner->signal = signal_number;
    }

    a.tried = a.found;
    if (!keeps_failure(&a)) {
        try_one_by_one(&a);
    }
    apply_tried(&a, 0, NULL);
    return a.tried;
}
