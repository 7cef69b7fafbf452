/* Tests that a small window, as in a browser, hides nothing that its user needs, and that keys can do
 * what the mouse does. */
#include "tests/viz/views/seen.h"
#include "viz/captions/caption.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>
#include <string.h>

#define PAIR                                                                                       \
    "networks: {lan: 1Gbit/s}\n"                                                                   \
    "nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}\n"                                         \
    "vms: {web: {node: node1, memory: 32MiB, nics: [lan]}}\n"                                      \
    "end: {at: 9s}\n"                                                                              \
    "timeline:\n"                                                                                  \
    "  - {at: 1s, live-migrate: {vm: web, to: node2}}\n"

/* The player has this size in a browser of 1366x650. */
enum { WIDTH = 846, HEIGHT = 490, TEXT = 12 };

static enum control_wish take(struct seen *seen, struct control_input input)
{
    const enum control_wish wish =
        control_take(&seen->selection, seen->history, &seen->display, &input);
    seen_draw(seen, WIDTH, HEIGHT, TEXT);
    return wish;
}

static enum control_wish press(struct seen *seen, enum control_key key)
{
    return take(seen, (struct control_input){.kind = CONTROL_KEY, .key = key});
}

static void open_at(struct seen *seen, const char *scenario, sim_time at)
{
    seen_open(seen, scenario);
    seen->view.takes_orders = true;
    control_go(&seen->selection, seen->history, at);
    seen_draw(seen, WIDTH, HEIGHT, TEXT);
}

static const struct display_zone *zone_of(const struct seen *seen, struct display_part part)
{
    for (uint32_t i = 0; i < seen->display.zone_count; i++) {
        const struct display_zone *zone = &seen->display.zones[i];
        if (zone->part.kind == part.kind && zone->part.number == part.number) {
            return zone;
        }
    }
    return NULL;
}

static bool has_zone(const struct seen *seen, enum display_zone_kind kind)
{
    bool found = false;
    for (uint32_t i = 0; i < seen->display.zone_count; i++) {
        found |= seen->display.zones[i].kind == kind;
    }
    return found;
}

Test(low_windows, hosts_that_take_orders_and_a_typed_filter_are_in_every_view)
{
    struct seen seen;
    open_at(&seen, PAIR, 1100 * SIM_MS);
    for (enum view_kind view = 0; view < VIEW_KINDS; view++) {
        seen.selection.view = view;
        seen.selection.filter_typed = false;
        seen_draw(&seen, WIDTH, HEIGHT, TEXT);
        cr_expect_not_null(zone_of(&seen, (struct display_part){PART_MACHINE, 1}), "view %d", view);

        seen.selection.filter_typed = true;
        for (uint32_t is_zoomed = 0; is_zoomed < 2; is_zoomed++) {
            seen.selection.zoomed = is_zoomed != 0;
            seen_draw(&seen, 600, HEIGHT, TEXT);
            cr_expect(has_zone(&seen, ZONE_FILTER), "view %d", view);
        }
        seen.selection.zoomed = false;
    }
    seen_close(&seen);
}

Test(low_windows, the_help_is_whole_in_any_shape)
{
    static const int32_t sizes[][2] = {{WIDTH, HEIGHT}, {740, 600}, {480, 900}, {1366, 380}};
    struct seen seen;
    open_at(&seen, PAIR, 0);
    seen.selection.help = true;
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        seen_draw(&seen, sizes[i][0], sizes[i][1], TEXT);
        cr_expect(seen_says(&seen.display, "mark this instant, and measure from it") &&
                      seen_says(&seen.display, "the same without a mouse") &&
                      seen_says(&seen.display, "full screen") && seen_says(&seen.display, "quit"),
                  "size %zu", i);
    }
    seen_close(&seen);
}

Test(low_windows, a_long_sentence_is_cut_between_words)
{
    static const char sentence[] = "web has been down since 5 s because node2 lost power";
    const struct text_style style = {.size = TEXT, .ink = INK_TEXT};
    struct display display = {0};
    for (int32_t width = 60; width < 300; width += 7) {
        display_begin(&display, width, 20);
        view_write_clauses(&display, display.whole, &style, sentence, 0);
        const struct display_item *item = &display.items[display.item_count - 1];
        const size_t kept = item->count - strlen("…");
        cr_expect(sentence[kept - 1] == ' ' &&
                      strncmp(display.text + item->first, sentence, kept) == 0,
                  "%d: %.*s", width, (int)item->count, display.text + item->first);
    }
    display_free(&display);
}

Test(low_windows, keys_give_faults_and_migrations)
{
    struct seen seen;
    open_at(&seen, PAIR, 0);
    (void)take(&seen, (struct control_input){.kind = CONTROL_TEXT, .text = "e"});
    (void)press(&seen, KEY_RIGHT);
    (void)press(&seen, KEY_DOWN);
    cr_expect_eq(press(&seen, KEY_ENTER), WISH_ORDER);
    cr_expect_str_eq(seen.selection.orders.item,
                     "{\"fault\":{\"machine\":\"node2\",\"crash\":true}}");

    (void)take(&seen, (struct control_input){.kind = CONTROL_TEXT, .text = "e"});
    (void)press(&seen, KEY_RIGHT);
    (void)press(&seen, KEY_UP);
    cr_expect_eq(press(&seen, KEY_ENTER), WISH_ORDER);
    cr_expect_str_eq(seen.selection.orders.item,
                     "{\"live-migrate\":{\"vm\":\"web\",\"to\":\"node2\"}}");
    seen_close(&seen);
}

Test(low_windows, a_vm_that_is_migrating_cannot_be_dragged)
{
    struct seen seen;
    open_at(&seen, PAIR, 1001 * SIM_MS);
    const struct box vm = zone_of(&seen, (struct display_part){PART_VM, 0})->seen;
    const struct box node = zone_of(&seen, (struct display_part){PART_MACHINE, 1})->seen;
    const struct point from = {vm.x + 3, vm.y + 3}, to = {node.x + 3, node.y + 3};
    (void)take(&seen, (struct control_input){.kind = CONTROL_PRESS, .at = from, .pressed = from});
    (void)take(&seen, (struct control_input){.kind = CONTROL_DRAG, .at = to, .pressed = from});
    cr_expect_eq(take(&seen, (struct control_input){.kind = CONTROL_RELEASE, .at = to}),
                 WISH_NOTHING);
    cr_expect(seen_says(&seen.display, "web is already migrating"));
    seen_close(&seen);
}

Test(low_windows, an_order_that_only_waited_does_not_stand_for_the_migration)
{
    struct seen seen;
    char caption[CAPTION_BYTES];
    open_at(&seen, PAIR "  - {at: 1100ms, live-migrate: {vm: web, to: node2}}\n", 1150 * SIM_MS);
    cr_expect_not(seen_says(&seen.display, "boots"));
    caption_at(seen.history, 0, history_move_of(seen.history, 0, 5 * SIM_S), 5 * SIM_S, caption);
    cr_expect(strstr(caption, "web moved") != NULL, "%s", caption);
    seen_close(&seen);
}

Test(low_windows, the_caption_of_a_migration_gives_way_to_later_harm)
{
    static const struct {
        const char *scenario, *words;
    } rows[] = {
        {PAIR "  - {at: 4s, fault: {machine: node2, crash: true}}\n", "web is down"},
        {PAIR "  - {at: 4s, fault: {machine: node2, freeze: true}}\n", "web hangs"},
        {PAIR "  - {at: 4s, fault: {machine: web, freeze: true}}\n", "web hangs"},
        {PAIR "  - {at: 4s, fault: {machine: node1, crash: true}}\n", "web moved"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct seen seen;
        char caption[CAPTION_BYTES];
        seen_open(&seen, rows[i].scenario);
        caption_at(seen.history, 0, 0, 5 * SIM_S, caption);
        cr_expect(strstr(caption, rows[i].words) == caption, "row %zu: %s", i, caption);
        seen_close(&seen);
    }
}
