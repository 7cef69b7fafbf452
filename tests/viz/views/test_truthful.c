/* Tests that the window does not mislead about a run in progress, a verdict, an event or a
 * network. */
#include "sim/recording/recording_output.h"
#include "tests/viz/views/seen.h"
#include "viz/captions/caption.h"
#include "viz/panels/view_scene.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

/* The VM `web` migrates over network d, while node1's link to network c is down. */
static const char four_networks[] =
    "networks: {a: 1Gbit/s, b: 1Gbit/s, c: 1Gbit/s, d: 1Gbit/s}\n"
    "nodes: {node1..node3: {memory: 1GiB, nics: [a, b, c, d]}}\n"
    "clients: {alice: {nics: [a]}}\n"
    "vms:\n"
    "  idle: {node: node2, memory: 4MiB}\n"
    "  web: {node: node1, memory: 16MiB, nics: [a],\n"
    "        guest: {writers: [{pages: 1MiB, touch: 9000/s}]}}\n"
    "timeline:\n"
    "  - {at: 0s, ping: {from: alice, to: web, every: 2ms}}\n"
    "  - {at: 0s, fault: {link: node1/c, down: true}}\n"
    "  - {at: 1s, live-migrate: {vm: web, to: node3, over: [d]}}\n"
    "  - {at: 1100ms, fault: {link: node3/d, loss: 100%, for: 100ms}}\n"
    "end: {at: 2s}\n";
enum { NETWORK_C = 2, NETWORK_D = 3, VM_WEB = 1 };

/* Writes a recording again in small pieces, leaving out its last `missing` bytes, and follows it
 * as the window does. Stores in `notice` what the window shows after the writer has closed the
 * file. */
static void follow(size_t missing, char notice[CAPTION_BYTES])
{
    struct output_run run;
    struct selection selection = {0};
    struct history *history = NULL;
    struct recording *recording = NULL;
    size_t length;

    output_run(&run, &(struct output_run_options){
                         .scenario = "text", .text = four_networks, .record = true});
    char *bytes = output_run_read(run.recording, &length), why[256];
    struct recording_output *writer = recording_output_file(run.recording);
    FILE *file = fopen(run.recording, "a");

    for (size_t left = length - missing, at = 0, piece; left > 0; at += piece, left -= piece) {
        piece = left < 500 ? left : 500;
        cr_assert(fwrite(bytes + at, 1, piece, file) == piece && fflush(file) == 0);
        if (history == NULL &&
            (recording = recording_open(run.recording, why, sizeof why)) != NULL) {
            history = history_open(recording);
            selection = control_begin(history);
            cr_assert_eq(selection.vm, SIM_NONE);
        } else if (history != NULL) {
            (void)history_grow(history);
            control_go(&selection, history, history->end);
            caption_notice(history, notice);
            cr_assert_str_empty(notice, "at byte %zu: %s", at, notice);
            caption_run(history, notice);
            cr_assert(history->complete || strstr(notice, "Still running") != NULL);
        }
    }

    cr_expect_eq(selection.vm, VM_WEB);
    fclose(file);
    cr_assert_eq(recording_output_close(writer), 0);
    (void)history_grow(history);
    caption_notice(history, notice);

    history_close(history);
    recording_close(recording);
    output_run_close(&run);
    free(bytes);
}

Test(truthful, a_run_in_progress_is_not_damaged_and_its_migration_is_selected)
{
    char notice[CAPTION_BYTES];
    follow(0, notice);
    cr_expect_str_empty(notice);
    follow(30, notice);
    cr_expect_not_null(strstr(notice, "ends early"), "%s", notice);
}

Test(truthful, a_drain_that_leaves_a_vm_behind_says_so)
{
    struct seen seen;
    char caption[CAPTION_BYTES];
    seen_open(&seen, "networks: {lan: 1Gbit/s}\n"
                     "nodes: {a: {memory: 4GiB, nics: [lan]}, b: {memory: 1GiB, nics: [lan]}}\n"
                     "vms: {s1..s2: {node: a, memory: 4MiB}, big: {node: a, memory: 2GiB}}\n"
                     "timeline: [{at: 1s, drain: a}]\n");
    caption_run(seen.history, caption);
    cr_expect_not_null(strstr(caption, "2 of 3 VMs"), "%s", caption);
    seen.history->headline = NULL; /* Recordings of the first release have no headline. */
    caption_run(seen.history, caption);
    cr_expect_not_null(strstr(caption, "1 VM could not be moved"), "%s", caption);
    seen_close(&seen);
}

static uint32_t count_events(const char *scenario, const char *words)
{
    struct seen seen;
    uint32_t count = 0;
    seen_open(&seen, scenario);
    for (uint32_t i = 0; i < seen.history->event_count; i++) {
        count += strstr(seen.history->events[i].words, words) != NULL;
    }
    seen_close(&seen);
    return count;
}

Test(truthful, frames_to_the_old_port_are_no_crash)
{
    cr_expect_gt(count_events(four_networks, "frame to web's old port dropped"), 0);
    cr_expect_eq(count_events(four_networks, "power"), 0);
    cr_expect_eq(count_events("source-crash", "old port"), 0);
}

static uint32_t nearest_network(const struct scene *scene, struct box box)
{
    const struct scene_lane *nearest = scene->lanes;
    int32_t y = box.y + box.height / 2;
    for (uint32_t i = 1; i < scene->lane_count; i++) {
        nearest = abs(scene->lanes[i].y - y) < abs(nearest->y - y) ? &scene->lanes[i] : nearest;
    }
    return nearest->network;
}

Test(truthful, faults_and_migrations_are_drawn_on_their_own_network)
{
    struct seen seen;
    uint32_t crosses = 0, tiles = 0;
    seen_open(&seen, four_networks);
    struct display *display = &seen.display;
    for (seen.selection.at = SIM_S; seen.selection.at < 2 * SIM_S;
         seen.selection.at += 5 * SIM_MS) {
        display_begin(display, 1200, scene_height(&seen.view, 1200, false));
        struct scene scene = scene_place(&seen.view, display->whole);
        scene_draw_networks(display, &scene);
        scene_draw_moves(display, &scene);
        for (uint32_t i = 0; i < display->item_count; i++) {
            if (display->items[i].ink == INK_ALARM && display->items[i].dash == 0) {
                cr_assert_eq(nearest_network(&scene, display->items[i].box), NETWORK_C);
                crosses++;
            }
        }
        for (uint32_t i = 0; i < display->zone_count; i++) {
            if (display->zones[i].kind == ZONE_MOVE) {
                cr_assert_eq(nearest_network(&scene, display->zones[i].box), NETWORK_D);
                tiles++;
            }
        }
    }
    cr_expect(crosses > 0 && tiles > 0);
    seen_close(&seen);
}

Test(truthful, single_dirty_pages_are_striped)
{
    struct seen seen;
    seen_open(&seen, four_networks);
    const struct display *display = &seen.display;
    seen.selection.vm = VM_WEB;
    seen.selection.at = 1100 * SIM_MS;
    for (int32_t side = 800; side <= 1600; side *= 2) {
        uint32_t maps = 0;
        display_begin(&seen.display, side, side);
        view_pages(&seen.display, &seen.view, display->whole);
        (void)view_pages_small(&seen.display, &seen.view, display->whole);
        for (uint32_t i = 0; i < display->item_count; i++) {
            const struct display_item *item = &display->items[i];
            if (item->kind == DISPLAY_CELLS &&
                memchr(display->cells + item->first, INK_PAGE_DIRTY, item->count) != NULL) {
                cr_assert(i + 1 < display->item_count && item[1].kind == DISPLAY_HATCH);
                maps++;
            }
        }
        cr_expect_eq(maps, 2);
    }
    seen_close(&seen);
}

/* The first VM alone is large enough to fill the store of page states. */
Test(truthful, the_memory_map_is_there_for_the_selected_vm)
{
    struct seen seen;
    seen_open(&seen, "networks: {lan: 1Gbit/s}\n"
                     "nodes: {a: {memory: 64GiB, nics: [lan]}, b: {memory: 1GiB, nics: [lan]}}\n"
                     "vms: {big: {node: a, memory: 32GiB}, small: {node: a, memory: 4MiB}}\n"
                     "timeline: [{at: 1s, live-migrate: {vm: small, to: b}}]\n");
    seen.selection.view = VIEW_MIGRATION;
    seen.selection.at = seen.history->end;
    for (uint32_t vm = 0; vm < 2; vm++) {
        seen.selection.vm = vm;
        seen_draw(&seen, 1280, 720, 12);
        cr_expect_not(seen_says(&seen.display, "run again"));
    }
    cr_expect(seen_says(&seen.display, "target: b"));
    seen_close(&seen);
}

Test(truthful, the_memory_map_of_a_scaled_run_has_the_pages_that_were_simulated)
{
    struct seen seen;
    seen_open(&seen, "scale: 16\n"
                     "networks: {lan: 10Gbit/s}\n"
                     "nodes: {a: {memory: 4GiB, nics: [lan]}, b: {memory: 4GiB, nics: [lan]}}\n"
                     "vms: {web: {node: a, memory: 256MiB}}\n"
                     "timeline: [{at: 1s, live-migrate: {vm: web, to: b}}]\n");
    struct pages_view pages = pages_at(seen.pages, 0, seen.history->moves[0].paused);
    cr_assert_eq(pages.count, 4096);
    cr_expect_neq(pages.source[pages.count - 1].state, PAGE_UNSENT);
    seen_close(&seen);
}
