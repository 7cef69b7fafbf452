#include "servers/flaky/shrink_pauses.h"

#include "language/timeline/scenario_faults.h"
#include "language/timeline/scenario_timeline.h"
#include "search/campaign/command_status.h"
#include "search/fuzz/plans/edits.h"
#include "search/fuzz/regression/plan_items.h"
#include "search/fuzz/trials/shrink.h"
#include "search/fuzz/trials/trial_child.h"
#include "servers/agents/agents.h"
#include "servers/flaky/circumstances.h"
#include "servers/flaky/pause_place.h"
#include "servers/flaky/suite_pauses.h"
#include "servers/trials/booted.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/world/world.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define LISTED_MAX   10000U /* A longer list would not fit into a scenario. */
#define REMOVAL_RUNS 100U   /* The limit of K2. */
#define EXAMINED_MAX 4U     /* With more pauses, none is shortened or given a place. */
/* A pause has begun this long after its record. It lasts at least EXAMINED_NS while it is examined. */
#define BEGUN_NS    (50 * SIM_US)
#define EXAMINED_NS SIM_MS

struct pauses {
    struct guest_pause *items;
    uint32_t count;
};

struct pause_shrinker {
    struct trial_runner *runner;
    struct sketch *sketch;
    struct yaml_node *fault;
    const char *signature;
    struct shrink_result *result;
    struct pauses kept;   /* The best list that fails. */
    struct pauses listed; /* What list_pauses has found. */
    bool has_failed;      /* The latest run has had the failure. */
    bool has_passed;
};

static void write_pauses(struct pause_shrinker *s, struct pauses pauses)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);
    fputc('[', out);
    for (const struct guest_pause *each = pauses.items; each < pauses.items + pauses.count;
         each++) {
        fprintf(out, "{thread: %u, site: %u, nth: %u, steps: %u, for: %s}, ", each->thread,
                each->site, each->nth, each->steps, sketch_time(s->sketch, each->for_ns));
    }
    fputc(']', out);
    const int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    yaml_tree_put(s->fault, "pauses", (struct source_place){0}, sketch_parse(s->sketch, text));
    free(text);
}

/* ---- runs ---- */

/* In a job, runs the sketch, and writes each of its pauses. */
static int run_and_list(void *context, uint32_t index, FILE *out)
{
    (void)index;
    const struct pause_shrinker *s = context;
    struct scenario *scenario = sketch_load(s->sketch, NULL);
    if (scenario == NULL) {
        return COMMAND_WRONG_INPUT;
    }
    const uint32_t vm = scenario_find(scenario, yaml_tree_get(s->fault, "machine")->text).index;
    struct run *run = checkpoint_branch(&s->runner->booted, scenario);
    if (run == NULL) {
        run = checkpoint_open(scenario, trial_child_run_options(&(struct trial_batch){0})).run;
    }
    if (run == NULL) {
        return COMMAND_WRONG_INPUT;
    }
    guest_threads_list_pauses(run_world(run)->agents, vm, out);
    (void)run_go(run, SIM_NEVER);
    return COMMAND_HELD;
}

static bool take_list(void *context, uint32_t index, const struct job_end *end)
{
    (void)index;
    struct pause_shrinker *s = context;
    const size_t count = end->length / sizeof(struct guest_pause);
    if (end->status == COMMAND_HELD && count <= LISTED_MAX) {
        s->listed.items = arena_alloc(&s->sketch->arena, end->length);
        s->listed.count = (uint32_t)count;
        memcpy(s->listed.items, end->output, end->length);
    }
    s->runner->cpu_seconds += end->cpu_seconds;
    return true;
}

/* Returns the pauses that take place in the sketch's run. There are none if they cannot be listed. */
static struct pauses list_pauses(struct pause_shrinker *s)
{
    s->listed = (struct pauses){0};
    const int signal_number = jobs_run(&(struct jobs_options){.count = 1,
                                                              .parallel = 1,
                                                              .cpu_limit = s->runner->cpu_limit,
                                                              .work = run_and_list,
                                                              .done = take_list,
                                                              .context = s});
    if (signal_number != 0) {
        *s->runner->signal = signal_number;
    }
    return s->listed;
}

static bool look_for_failure(void *context, uint32_t index, const struct trial *trial)
{
    (void)index;
    struct pause_shrinker *s = context;
    struct trial_verdict verdict;
    s->has_passed = trial->verdict.status == COMMAND_HELD;
    s->has_failed = trial_find_failure(trial, s->signature, &verdict);
    if (s->has_failed) {
        s->result->verdict = verdict;
    }
    return true;
}

/* Runs the sketch as it is, and returns whether it has the failure. */
static bool fails(struct pause_shrinker *s)
{
    s->has_failed = s->has_passed = false;
    (void)trial_run(s->runner,
                    &(struct trial_batch){
                        .sketch = s->sketch, .count = 1, .done = look_for_failure, .context = s});
    return s->has_failed;
}

/* Keeps a list that is not empty if its run has the failure (K1), and returns whether it did. */
static bool try_list(struct pause_shrinker *s, struct pauses pauses)
{
    write_pauses(s, pauses);
    if (fails(s)) {
        s->kept = pauses;
    }
    return s->has_failed;
}

/* Returns a copy of the kept list without `count` pauses from `first` on. */
static struct pauses kept_without(struct pause_shrinker *s, uint32_t first, uint32_t count)
{
    struct pauses rest = {arena_alloc(&s->sketch->arena, s->kept.count * sizeof *rest.items), 0};
    for (uint32_t i = 0; i < s->kept.count; i++) {
        if (i < first || i >= first + count) {
            rest.items[rest.count++] = s->kept.items[i];
        }
    }
    return rest;
}

/* ---- fewer pauses (K2) ---- */

static void remove_later_pauses(struct pause_shrinker *s)
{
    for (uint32_t too_few = 0; too_few + 1 < s->kept.count;) {
        const uint32_t count = (too_few + s->kept.count) / 2;
        if (!try_list(s, (struct pauses){s->kept.items, count})) {
            too_few = count;
        }
    }
}

/* Returns whether each pause that remains has been shown to be needed. */
static bool remove_earlier_pauses(struct pause_shrinker *s)
{
    const uint64_t runs_max = s->runner->runs + REMOVAL_RUNS;
    for (uint32_t part = s->kept.count - 1; s->kept.count > 1;) {
        const uint32_t before = s->kept.count;
        /* Larger parts spare the last pause, which was needed. */
        const uint32_t spared = part > 1 ? 1 : 0;
        for (uint32_t first = 0; first + spared < s->kept.count && s->kept.count > 1;) {
            if (s->runner->runs >= runs_max || *s->runner->signal != 0) {
                return false;
            }
            const uint32_t count = min_u32(part, s->kept.count - spared - first);
            if (!try_list(s, kept_without(s, first, count))) {
                first += count;
            }
        }
        if (part == 1 && s->kept.count == before) {
            break;
        }
        part = (min_u32(part, s->kept.count) + 1) / 2;
    }
    return true;
}

/* Tries the last pause alone, with the length of all. One run then spares the removal of many. */
static void join_all_pauses(struct pause_shrinker *s)
{
    if (s->kept.count == 1) {
        return;
    }
    const struct pauses last = kept_without(s, 0, s->kept.count - 1);
    for (uint32_t i = 0; i + 1 < s->kept.count; i++) {
        last.items[0].for_ns =
            min_i64(last.items[0].for_ns + s->kept.items[i].for_ns, SCENARIO_PAUSE_NS_MAX);
    }
    (void)try_list(s, last);
}

/* Adds each pause to the next one of the list, as far as the run still fails. Returns whether the list is shorter. */
static bool join_pauses(struct pause_shrinker *s)
{
    const uint32_t before = s->kept.count;
    for (uint32_t i = 0; i + 1 < s->kept.count && *s->runner->signal == 0;) {
        const struct pauses joined = kept_without(s, i, 1);
        joined.items[i].for_ns =
            min_i64(joined.items[i].for_ns + s->kept.items[i].for_ns, SCENARIO_PAUSE_NS_MAX);
        if (!try_list(s, joined)) {
            i++;
        }
    }
    return s->kept.count < before;
}

/* ---- shorter pauses (K3) ---- */

/* Returns the length with this number in the series 0, 1, ... 99, 100, 110, ... 990, 1000, 1100, ... us. */
static sim_time length_of(uint32_t number)
{
    sim_time unit = SIM_US;
    for (; number >= 100; number -= 90) {
        unit *= 10;
    }
    return number * unit;
}

/* Shortens one pause, and notes the nearest plan that passes. */
static void shorten(struct pause_shrinker *s, uint32_t index)
{
    uint32_t too_short = 0, enough = 1;
    while (length_of(enough) < s->kept.items[index].for_ns) {
        enough++;
    }

    while (too_short + 1 < enough) {
        const uint32_t middle = (too_short + enough) / 2;
        const struct pauses shorter = kept_without(s, 0, 0);
        shorter.items[index].for_ns = length_of(middle);
        if (try_list(s, shorter)) {
            enough = middle;
            continue;
        }
        too_short = middle;
        if (s->has_passed && index + 1 == s->kept.count) {
            s->result->passing = sketch_text(s->sketch);
            s->result->difference = arena_print(&s->sketch->arena, "the last pause lasts %s",
                                                sketch_time(s->sketch, length_of(middle)));
        }
    }
}

/* ---- the account ---- */

/* Adds a sentence to the comments of the finding's file, and to the account of its failure if that has room. */
static void tell(const struct pause_shrinker *s, const char *sentence)
{
    s->result->removal_notes =
        arena_print(&s->sketch->arena, "%s# %s\n", s->result->removal_notes, sentence);
    failure_add_to_account(&s->result->verdict.failure, sentence);
}

/* Tells of a pause that has taken place, with its place in the program. */
static void tell_pause(struct pause_shrinker *s, struct guest_pause pause, const char *folder)
{
    const struct pauses longer = kept_without(s, 0, 0);
    for (struct guest_pause *each = longer.items; each < longer.items + longer.count; each++) {
        if (each->thread == pause.thread && each->site == pause.site && each->nth == pause.nth &&
            each->steps == pause.steps) {
            each->for_ns = max_i64(each->for_ns, EXAMINED_NS);
        }
    }
    write_pauses(s, longer);

    const struct pause_question question = {.scenario = sketch_text(s->sketch),
                                            .folder = folder,
                                            .vm = yaml_tree_get(s->fault, "machine")->text,
                                            .at = pause.at + BEGUN_NS,
                                            .pause = &pause};
    char length[QUANTITY_TEXT_BYTES], program[RECORD_TEXT_MAX + 1];
    tell(s, arena_print(
                &s->sketch->arena, "  thread %u of %s (process %u) pauses for %s, from %s on, %s",
                pause.thread, agent_clean(pause.program, strlen(pause.program), program),
                pause.process, quantity_print(QUANTITY_TIME, pause.for_ns, length),
                sketch_time(s->sketch, pause.at), pause_place_find(&s->sketch->arena, &question)));
}

static void tell_pauses(struct pause_shrinker *s, bool are_needed, const char *folder)
{
    struct arena *arena = &s->sketch->arena;
    const uint32_t count = s->kept.count;
    if (!are_needed || count > EXAMINED_MAX) {
        tell(s, arena_print(arena, "it fails with %u pauses of threads%s", count,
                            are_needed ? ", and needs each" : "; fewer may be enough"));
        return;
    }

    tell(s, count == 1 ? "it needs one pause, which is as short as it was found to fail with:"
                       : arena_print(arena,
                                     "it needs %u pauses, each as short as it was found to "
                                     "fail with:",
                                     count));
    write_pauses(s, s->kept);
    const struct pauses taken = list_pauses(s);
    for (uint32_t i = 0; i < taken.count && *s->runner->signal == 0; i++) {
        tell_pause(s, taken.items[i], folder);
    }
}

/* Returns the sketch's injected item with this name, or NULL. */
static struct yaml_node *item_named(const struct sketch *sketch, const char *name)
{
    struct yaml_node *item = sketch_injected(sketch);
    while (item != NULL && strcmp(plan_item_name(item), name) != 0) {
        item = item->next;
    }
    return item;
}

/* Removes the item with this name if the run fails without it, and returns whether the item is gone. */
static bool remove_item(struct pause_shrinker *s, const char *name)
{
    struct sketch without;
    struct sketch *whole = s->sketch;
    if (item_named(whole, name) == NULL) {
        return true;
    }
    sketch_from_text(&without, sketch_text(whole), whole->injected);
    sketch_remove(&without, item_named(&without, name));
    s->sketch = &without;
    (void)fails(s);
    s->sketch = whole;
    sketch_close(&without);

    if (s->has_failed) {
        sketch_remove(whole, item_named(whole, name));
    }
    return s->has_failed;
}

/* ---- circumstances (K4) ---- */

/* Gives the item another command, keeps that if the run has the failure, and returns whether it did. */
static bool try_command(struct pause_shrinker *s, const struct yaml_node *item, const char *command)
{
    struct yaml_node *run = yaml_tree_get(yaml_tree_get(item, "exec"), "run");
    const struct yaml_node before = *run;
    run->text = command;
    run->length = (uint32_t)strlen(command);
    if (strcmp(command, before.text) == 0 || fails(s)) {
        return true;
    }
    *run = before;
    return false;
}

/* Makes the plan's date and time as usual and as round as they can be. Returns words for those that the
 * failure needs, or NULL. */
static const char *shrink_clock(struct pause_shrinker *s)
{
    static const int64_t units_s[] = {3600, 1800, 60};
    struct arena *arena = &s->sketch->arena;
    const struct yaml_node *item = item_named(s->sketch, CIRCUMSTANCES_CLOCK);
    if (item == NULL) {
        return NULL;
    }

    const int64_t usual = circumstances_usual_time(s->sketch, item);
    const int64_t drawn = circumstances_time_of(item);
    const bool needs_fraction = !remove_item(s, CIRCUMSTANCES_FRACTION);
    if (try_command(s, item, circumstances_set_time(arena, usual))) {
        (void)remove_item(s, CIRCUMSTANCES_CLOCK);
        return needs_fraction ? "a certain fraction of a second" : NULL;
    }

    const int64_t usual_second = usual % DAY_SECONDS, second = drawn % DAY_SECONDS;
    const bool needs_date =
        !try_command(s, item, circumstances_set_time(arena, usual - usual_second + second));
    const int64_t day = circumstances_time_of(item) - second;
    const bool needs_time =
        !try_command(s, item, circumstances_set_time(arena, day + usual_second));
    for (size_t i = 0; i < ARRAY_LENGTH(units_s) && needs_time; i++) {
        if (try_command(s, item,
                        circumstances_set_time(arena, day + second - (second % units_s[i])))) {
            break;
        }
    }
    return circumstances_describe(arena, circumstances_time_of(item), needs_date, needs_time);
}

static void shrink_circumstances(struct pause_shrinker *s)
{
    const struct yaml_node *addresses = item_named(s->sketch, CIRCUMSTANCES_ADDRESSES);
    const bool needs_addresses =
        addresses != NULL && !try_command(s, addresses, CIRCUMSTANCES_SET_ADDRESSES("0"));
    if (!needs_addresses) {
        (void)remove_item(s, CIRCUMSTANCES_ADDRESSES);
    }
    const char *clock = shrink_clock(s);

    if (clock != NULL) {
        tell(s, arena_print(&s->sketch->arena, "it needs %s%s", clock,
                            needs_addresses ? ", and random addresses (ASLR)" : ""));
    } else {
        tell(s, needs_addresses ? "it needs random addresses (ASLR)"
                                : "it needs no pause, but only other random numbers");
    }
}

bool shrink_pauses(struct trial_runner *runner, struct sketch *sketch,
                   const struct fuzz_finding *finding, struct shrink_result *result)
{
    const struct yaml_node *item = item_named(sketch, SUITE_PAUSES_ITEM);
    if ((item == NULL && item_named(sketch, CIRCUMSTANCES_CLOCK) == NULL) ||
        finding->verdict.timed_out) {
        return false;
    }
    *result = (struct shrink_result){.verdict = finding->verdict, .removal_notes = ""};
    struct pause_shrinker s = {.runner = runner,
                               .sketch = sketch,
                               .fault = yaml_tree_get(item, "fault"),
                               .signature = finding->verdict.failure.signature,
                               .result = result};
    booted_park(runner, sketch, edits_first_start(sketch));
    if (remove_item(&s, SUITE_PAUSES_ITEM)) {
        shrink_circumstances(&s);
        result->complete = *runner->signal == 0;
        return true;
    }

    const struct pauses all = list_pauses(&s);
    if (all.count == 0 || !try_list(&s, all)) {
        yaml_tree_remove(s.fault, "pauses");
        tell(&s, "its pauses could not be listed");
        return true;
    }
    remove_later_pauses(&s);
    join_all_pauses(&s);
    bool are_needed = remove_earlier_pauses(&s);
    if (are_needed && join_pauses(&s)) {
        are_needed = remove_earlier_pauses(&s);
    }
    for (uint32_t i = 0; are_needed && s.kept.count <= EXAMINED_MAX && i < s.kept.count; i++) {
        shorten(&s, i);
    }

    result->complete = are_needed && *runner->signal == 0;
    tell_pauses(&s, result->complete, finding->folder);
    write_pauses(&s, s.kept);
    return true;
}
