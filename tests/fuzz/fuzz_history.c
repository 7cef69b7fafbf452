/* Any bytes as a recording that somebody wants to see: history, maps of pages, captions and pictures (H4 of viz/history/history.h). */
#include "sim/assert.h"
#include "tests/fuzz/recording_mutator.h"
#include "viz/captions/caption.h"
#include "viz/story/story_view.h"
#include "viz/views/control.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Something to do with what was read, so that it is read. */
static volatile uint64_t sink;

static void look_at(struct history *history, struct pages *pages, uint32_t vm, sim_time at)
{
    char caption[CAPTION_BYTES];
    struct pages_view view = pages_at(pages, vm, at);
    for (uint64_t i = 0; i < view.count; i += 97) {
        SIM_ASSERT(view.source[i].state < PAGE_STATES);
        SIM_ASSERT(view.target == NULL || view.target[i].state < PAGE_STATES);
    }
    sink += pages_story(pages, vm, (uint64_t)at % 4096, at).times_sent;
    caption_at(history, vm, vm == SIM_NONE ? SIM_NONE : history_move_of(history, vm, at), at,
               caption);
    SIM_ASSERT(strlen(caption) < CAPTION_BYTES);
    sink += (uint64_t)caption[0];
}

/* The window at some instant, and with the mouse somewhere. */
static void draw(struct history *history, struct pages *pages, uint32_t vm, sim_time at)
{
    struct display display = {0};
    struct selection selection = {.at = at,
                                  .from = at / 2,
                                  .until = history->end,
                                  .vm = vm,
                                  .move = SIM_NONE,
                                  .layers = (1u << LAYERS) - 1,
                                  .page_zoom = at % 2 == 0 ? VIEW_ZOOM_FIT : 3,
                                  .mark = SIM_NEVER,
                                  .mouse = {(int32_t)(at % 1280), (int32_t)(at / 1280 % 720)}};
    if (history->event_count > 0) {
        selection.event = history->events[(uint64_t)at % history->event_count].id;
        selection.event_open = true;
    }
    struct view view = {.history = history, .pages = pages, .selection = &selection, .text = 13};
    for (selection.view = 0; selection.view < VIEW_KINDS; selection.view++) {
        view_draw(&display, &view, 1280, 720);
    }
    sink += display.item_count;
    display_free(&display);
}

/* Any run has a story, and none differs from itself. */
static void tell(struct history *history)
{
    struct display display = {0};
    struct selection selection = control_begin(history);
    struct view view = {.history = history, .selection = &selection, .text = 12};
    struct story *story = story_new(history);
    struct comparison *comparison = comparison_new(story, story);
    for (uint32_t i = 0; i < comparison->row_count; i++) {
        SIM_ASSERT(!comparison->rows[i].is_difference);
    }
    struct side_by_side both = {.comparison = comparison};
    input_titles_find(history->recording, history->recording, both.titles);
    story_view_draw_both(&display, &view, &both, 1280, 720);
    display_free(&display);
    free(comparison);
    story_free(story);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char why[256] = "", caption[CAPTION_BYTES];
    struct recording *recording = recording_open_bytes(data, size, why, sizeof why);
    if (recording == NULL) {
        return 0;
    }
    struct history *history = history_open(recording);
    history_check(history);
    struct pages *pages = pages_open(history);
    for (uint32_t i = 0; i < 5; i++) {
        sim_time at = history->end / 4 * i;
        look_at(history, pages, SIM_NONE, at);
        for (uint32_t vm = 0; vm < history->vm_count && vm < 3; vm++) {
            look_at(history, pages, vm, at);
        }
    }
    tell(history);
    caption_run(history, caption);
    sink += (uint64_t)control_begin(history).at;
    draw(history, pages, history->vm_count > 0 ? 0 : SIM_NONE, history->end / 2);
    draw(history, pages, history->vm_count > 1 ? 1 : SIM_NONE, history->end);
    for (uint32_t i = 0; i < history->event_count; i += 1 + history->event_count / 3) {
        struct record record;
        sink += history_record(history, i, &record);
    }
    sink += history_grow(history);
    history_check(history);
    pages_close(pages);
    history_close(history);
    recording_close(recording);
    return 0;
}
