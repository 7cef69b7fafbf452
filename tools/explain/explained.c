/* tools/explain/explained.c - opens or makes a recording, and describes the orders in its
 * story. */
#include "tools/explain/explained.h"

#include "base/report_text.h"
#include "base/terminal.h"
#include "language/scenario_load.h"
#include "language/timeline/scenario_timeline.h"
#include "report/summary/item_words.h"
#include "testbed/run/run.h"
#include "testbed/run/run_auto.h"
#include "testbed/run/run_input.h"
#include "testbed/run/timeline/default_end.h"

#include <stdlib.h>
#include <string.h>

#define WHY_BYTES 1024u

/* ---- orders ---------------------------------------------------------------------------------- */

/* Returns the timeline item of an order's step, or NULL if the scenario has no matching item. */
static const struct scenario_item *item_of(const struct explained *run, const struct step *order)
{
    const struct history_action *action = &run->history->actions[order->action];
    if (action->number == 0 || action->number > run->scenario->item_count) {
        return NULL;
    }
    const struct scenario_item *item = &run->scenario->timeline[action->number - 1];
    return strcmp(item->name, action->name) == 0 ? item : NULL;
}

/* Rewrites the sentence of each order's step from its timeline item, and marks the items that
 * act as faults. */
static void word_orders(struct explained *run)
{
    const struct steps *steps = &run->story->steps;
    for (uint32_t i = 0; i < steps->count; i++) {
        struct step *step = &steps->items[i];
        const struct scenario_item *item = step->role == STEP_ORDER ? item_of(run, step) : NULL;
        if (item == NULL) {
            continue;
        }
        struct report_text text = {0};
        if (item_role_of(item) == ITEM_ORDERS) {
            report_add(&text, "Action '%s' starts: ", item->name);
        }
        item_words_add(&text, run->scenario, item);
        step_reword(step, run->history, arena_copy(&run->arena, text.bytes, text.length));
        step->role = item_role_of(item) == ITEM_BREAKS ? STEP_FAULT : STEP_ORDER;
    }
    story_score(run->story);
}

/* ---- opening --------------------------------------------------------------------------------- */

/* Runs the scenario and returns its in-memory recording. On failure it returns NULL, with the
 * reason in `why`. */
static struct recording *record(struct explained *explained, const struct scenario *scenario,
                                const char *version, char why[WHY_BYTES])
{
    struct run_auto exact = {0};
    struct run_options options = {.scenario = scenario,
                                  .record_memory = &explained->memory,
                                  .until = SIM_NEVER,
                                  .until_text = "",
                                  .version = version};
    (void)run_auto_settle(&exact, &options);
    struct run *run = run_new(&options, why, WHY_BYTES);
    if (run == NULL) {
        return NULL;
    }
    run_use_cache_for(run, explained->path);
    (void)run_go(run, SIM_NEVER);
    run_examine_end(run);
    bool is_whole = run_finish(run, why, WHY_BYTES);
    run_free(run);
    return is_whole ? recording_open_bytes(explained->memory.bytes, explained->memory.length, why,
                                           WHY_BYTES)
                    : NULL;
}

/* Loads the scenario stored in a recording. Returns NULL without a message if that fails,
 * because a story does not need the scenario. */
static struct scenario *load_recorded(const struct recording *recording)
{
    const char *text = recording_scenario(recording);
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario =
        scenario_load_text(recording_scenario_path(recording), text, strlen(text),
                           &(struct scenario_options){.ignore_files = true}, diagnostics);
    diagnostics_free(diagnostics);
    return scenario;
}

bool explained_open(struct explained *run, const char *path, const char *version, FILE *errors)
{
    char why[WHY_BYTES];
    const char *dot = strrchr(path, '.');
    *run = (struct explained){.path = path};
    arena_init(&run->arena);
    if (run_input_is_recording(path) || (dot != NULL && strcmp(dot, ".orr") == 0)) {
        run->recording = recording_open(path, why, sizeof why);
    } else {
        struct run_input input;
        if (!run_input_open(&input, path, NULL, errors)) {
            return false;
        }
        run->recording = record(run, input.scenario, version, why);
        run_input_close(&input);
    }
    if (run->recording == NULL) {
        terminal_print(errors, "orrery: %s\n", why);
        return false;
    }
    run->history = history_open(run->recording);
    run->story = story_new(run->history);
    run->scenario = load_recorded(run->recording);
    if (run->scenario != NULL) {
        word_orders(run);
    }
    return true;
}

bool explained_choose_failure(struct explained *run, const char *message)
{
    const struct history_mark *chosen = story_find_failure(run->history, message);
    if (chosen != NULL && chosen != run->story->failure) {
        story_free(run->story);
        run->story = story_of_failure(run->history, chosen);
        if (run->scenario != NULL) {
            word_orders(run);
        }
    }
    return chosen != NULL;
}

void explained_close(struct explained *run)
{
    if (run->recording != NULL) {
        story_free(run->story);
        history_close(run->history);
        recording_close(run->recording);
    }
    scenario_free(run->scenario);
    free(run->memory.bytes);
    arena_close(&run->arena);
}
