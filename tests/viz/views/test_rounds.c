/* Tests that the window shows whether a migration converges, alone and beside another. */
#include "tests/viz/views/seen.h"
#include "viz/history/move_rounds.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_parts.h"
#include "viz/story/story_view.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define MOVE(touch, options)                                                                       \
    "networks: {lan: 1Gbit/s}\n"                                                                   \
    "nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}\n"                                         \
    "vms: {web: {node: node1, memory: 32MiB, guest: {content: {zero: 0%},\n"                       \
    "      writers: [{pages: 32MiB, touch: " touch ", order: uniform}]}}}\n"                       \
    "timeline:\n"                                                                                  \
    "  - {at: 1s, live-migrate: {vm: web, to: node2, " options "}}\n"
#define CONVERGES MOVE("15000/s", "threshold: 5ms")
#define DIVERGES  MOVE("90000/s", "threshold: 5ms")
#define CUT       CONVERGES "  - {at: 1340ms, fault: {link: node2/lan, down: true}}\n"

#define EXPECT_SAYS(seen, words) cr_expect(seen_says(&(seen).display, words), "not said: %s", words)

static void show(struct seen *seen, sim_time at)
{
    char why[256];
    seen->selection.view = VIEW_MIGRATION;
    seen->selection.at = at;
    for (int32_t width = 400; width <= 2000; width += 400) {
        seen_draw(seen, width, width * 5 / 8, 12);
        cr_expect_not(seen_illegible(&seen->display, why, sizeof why), "%d: %s", width, why);
    }
}

/* Returns the mean shade of a small map, in percent of the strongest. */
static int64_t redness(struct seen *seen, sim_time at)
{
    int64_t sum = 0, cells = 0;
    seen->selection.at = at;
    cr_assert_gt(view_pages_small(&seen->display, &seen->view, view_begin(&seen->display, 50, 50)),
                 16);
    for (uint32_t i = 0; i < seen->display.cell_count; i++) {
        sum += seen->display.cells[i] > INK_SHADE ? seen->display.cells[i] - INK_SHADE : 0;
        cells += seen->display.cells[i] != INK_NONE;
    }
    return cells > 0 ? 100 * sum / cells / (INK_SHADE_STEPS - 1) : 0;
}

Test(rounds, the_map_is_as_red_as_the_memory_is_dirty)
{
    static const char *const cases[][2] = {{CONVERGES, "fell below the threshold"},
                                           {DIVERGES, "is still above"}};
    for (size_t i = 0; i < 2; i++) {
        struct seen seen;
        seen_open(&seen, cases[i][0]);
        const struct history_move *move = seen.history->moves;
        cr_assert_gt(move->round_count, 4);
        for (const struct history_round *round = move->rounds; !round->last; round++) {
            const int64_t dirty = (int64_t)(100 * round->dirtied_pages / move->pages_all);
            cr_expect_leq(llabs(redness(&seen, round->until - 1) - dirty),
                          100 / (INK_SHADE_STEPS - 1), "round %u", round->number);
        }
        show(&seen, move->paused);
        EXPECT_SAYS(seen, cases[i][1]);
        EXPECT_SAYS(seen, "threshold 5.00 ms");
        EXPECT_SAYS(seen, "The final round of web ends");
        seen_close(&seen);
    }
}

Test(rounds, a_round_that_is_cut_short_has_a_bar)
{
    struct seen seen;
    char why[256];
    seen_open(&seen, CUT);
    cr_assert_eq(seen.history->moves[0].round_count, 1);
    cr_expect(control_go_by_name(&seen.selection, seen.history, "round:2", why, sizeof why));
    show(&seen, 2 * SIM_S);
    EXPECT_SAYS(seen, "Round 2 is cut short after sending");
    EXPECT_SAYS(seen, "The link node2/lan goes down.");
    cr_expect_not(seen_says(&seen.display, "lan<"));
    seen_close(&seen);
}

/* QEMU's policy ends a round early, so its rounds are smaller than what is dirty. */
Test(rounds, pages_left_for_the_next_round_are_not_up_to_date)
{
    struct seen seen;
    seen_open(&seen, MOVE("400000/s", "policy: qemu, threshold: 200ms") "end: {at: 2s}\n");
    const struct history_move *move = seen.history->moves;
    cr_assert_gt(move->round_count, 3);
    cr_expect_lt(move->rounds[2].pages, move->pages_all / 2);
    cr_expect_lt(facts_share(move, move->rounds[2].from + SIM_MS), 200);
    seen_close(&seen);
}

Test(rounds, a_move_needs_no_vm_prediction_or_threshold)
{
    struct seen seen;
    seen_open(&seen, CONVERGES);
    struct history_move *move = seen.history->moves;
    move->vm = move->source = seen.selection.vm = SIM_NONE;
    seen.selection.move = 0;
    for (uint32_t i = 0; i < move->round_count; i++) {
        move->rounds[i].pause_if_stopped_ns = move->rounds[i].threshold_ns = 0;
    }
    view_rounds(&seen.display, &seen.view, view_begin(&seen.display, 800, 400));
    EXPECT_SAYS(seen, "8,192");
    cr_expect_not(seen_says(&seen.display, "Predicted"));
    seen_close(&seen);
}

Test(rounds, all_charts_share_one_axis_and_buttons_step)
{
    struct seen seen;
    seen_open(&seen, CONVERGES);
    const struct history_round *rounds = seen.history->moves[0].rounds;
    struct box axis = {0}, button = {0};
    uint32_t axes = 0;
    show(&seen, rounds[1].from);
    for (uint32_t i = 0; i < seen.display.zone_count; i++) {
        const struct display_zone *zone = &seen.display.zones[i];
        /* The thin bar of the whole run has an axis of its own. */
        if (zone->kind == ZONE_TIME && zone->box.height > 2 * seen.view.text) {
            cr_expect(axes++ == 0 || (zone->box.x == axis.x && zone->box.width == axis.width));
            axis = zone->box;
        }
        button = zone->kind == ZONE_KEY && zone->value == KEY_RIGHT && zone->from == 1 ? zone->box
                                                                                       : button;
    }
    cr_expect_geq(axes, 2);
    control_take(&seen.selection, seen.history, &seen.display,
                 &(struct control_input){.kind = CONTROL_PRESS, .at = {button.x, button.y}});
    cr_expect_eq(seen.selection.at, rounds[2].from);
    seen_close(&seen);
}

Test(rounds, streams_on_a_dead_link_have_no_rate)
{
    struct seen seen;
    seen_open(&seen, "networks: {smb1..smb2: 100Mbit/s}\n"
                     "nodes: {node1..node2: {memory: 1GiB, cores: 8, nics: [smb1, smb2],\n"
                     "                       migration: {transport: smb, streams: 4}}}\n"
                     "vms: {web: {node: node1, memory: 48MiB, guest: {content: {zero: 0%}}}}\n"
                     "timeline: [{at: 1s, live-migrate: {vm: web, to: node2}},\n"
                     "           {at: 1500ms, fault: {link: node2/smb2, down: true}}]\n");
    show(&seen, 1400 * SIM_MS);
    EXPECT_SAYS(seen, "smb2 9");
    show(&seen, 1800 * SIM_MS);
    EXPECT_SAYS(seen, "smb1 9");
    EXPECT_SAYS(seen, "smb2 0 bit/s");
    seen_close(&seen);
}

Test(rounds, two_runs_are_named_by_what_differs)
{
    static const char *const cases[][2] = {
        {DIVERGES, "B · writers.0.touch: 90000/s"},
        {CUT, "A · without: at 1340ms fault link node2/lan down"}};
    struct seen a, b;
    seen_open(&a, CONVERGES);
    a.selection = control_begin(a.history);
    for (size_t i = 0; i < 2; i++) {
        char why[256];
        seen_open(&b, cases[i][0]);
        struct story *stories[] = {story_new(a.history), story_new(b.history)};
        struct comparison *comparison = comparison_new(stories[0], stories[1]);
        struct side_by_side both = {.comparison = comparison, .other_pages = b.pages};
        input_titles_find(a.recording, b.recording, both.titles);
        for (int32_t width = 100; width <= 1900; width += 300) {
            story_view_draw_both(&a.display, &a.view, &both, width, width * 5 / 8);
            cr_expect_not(seen_illegible(&a.display, why, sizeof why), "%d: %s", width, why);
        }
        cr_expect(seen_says(&a.display, cases[i][1]), "%s", both.titles[1].brief.bytes);
        EXPECT_SAYS(a, "dirty pages");
        EXPECT_SAYS(a, i == 0 ? "after round 10" : "Round 2 is cut short");
        free(comparison);
        story_free(stories[0]);
        story_free(stories[1]);
        seen_close(&b);
    }
    seen_close(&a);
}

Test(rounds, a_run_without_the_selected_vm_shows_its_own)
{
    struct seen first;
    struct seen second;
    seen_open(&first, CONVERGES);
    seen_open(&second,
              "networks: {lan: 1Gbit/s}\n"
              "nodes: {node1..node2: {memory: 4GiB, nics: [lan]}}\n"
              "vms: {idle: {node: node1, memory: 1MiB}, shop: {node: node1, memory: 1MiB}}\n"
              "timeline: [{at: 1s, live-migrate: {vm: shop, to: node2}}]\n");
    first.selection = control_begin(first.history);
    struct story *stories[] = {story_new(first.history), story_new(second.history)};
    struct comparison *comparison = comparison_new(stories[0], stories[1]);
    struct side_by_side both = {.comparison = comparison, .other_pages = second.pages};

    story_view_draw_both(&first.display, &first.view, &both, 1600, 1000);
    EXPECT_SAYS(first, "Rounds of shop");

    free(comparison);
    story_free(stories[0]);
    story_free(stories[1]);
    seen_close(&second);
    seen_close(&first);
}
