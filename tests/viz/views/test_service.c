/* The window shows post-copy, the pause, the end of a failed migration, lacks and the verdict. */
#include "tests/viz/views/seen.h"

#include "viz/history/history_lacks.h"
#include "viz/pagemap/page_census.h"
#include "viz/panels/view_lacks.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>
#include <string.h>

#define PAIR                                                                                       \
    "networks: {lan: 1Gbit/s}\n"                                                                   \
    "nodes: {node1..node2: {memory: 4GiB, nics: [lan]}}\n"                                         \
    "vms: {web: {node: node1, memory: 32MiB, guest: {writers: [{pages: 24MiB, touch: 90000/s, "    \
    "order: uniform}]}}}\n"                                                                        \
    "timeline:\n"                                                                                  \
    "  - {at: 100ms, live-migrate: {vm: web, to: node2}, as: move}\n"

static const char post_copy[] =
    PAIR "policy: {rounds: 1, threshold: 1ms, when-not-converging: post-copy}\n"
         "end: {at: 1s}\n"
         "expect: [move.post-copy.duration > 10ms]\n";

static const char ceph[] =
    "networks: {lan: 10Gbit/s}\n"
    "nodes: {pve1..pve3: {memory: 256MiB, nics: [lan], disks: [{size: 128MiB, model: nvme}]}}\n"
    "clusters:\n"
    "  lab:\n"
    "    nodes: pve*\n"
    "    version: proxmox\n"
    "    pool: {disks: pve*/disk*, slab: 1MiB, region: 64KiB, ceph: {network: lan}}\n"
    "    volumes: {rbd: {size: 64MiB, mirror: 3}}\n"
    "vms:\n"
    "  db1..db2: {cluster: lab, node: pve1, memory: 1MiB, disks: [{size: 16MiB, place: lab/rbd}],\n"
    "             guest: {ledgers: [{every: 1s}]}}\n"
    "timeline: [{at: 10s, fault: {machine: pve2, crash: true}}]\n"
    "end: {at: 40s}\n";

/* Draws a view at an instant in three sizes, of which the default comes last, and checks its texts. */
static void look(struct seen *seen, enum view_kind view, sim_time at)
{
    static const int32_t sizes[][3] = {{640, 400, 12}, {2560, 1440, 20}, {1600, 1000, 12}};
    seen->selection.view = view;
    seen->selection.at = at;
    for (size_t i = 0; i < 3; i++) {
        char why[512];
        seen_draw(seen, sizes[i][0], sizes[i][1], sizes[i][2]);
        cr_expect_not(seen_illegible(&seen->display, why, sizeof why), "%d: %s", sizes[i][0], why);
    }
}

#define EXPECT_SAYS(seen, words) cr_expect(seen_says(&(seen).display, words), "%s", words)

static struct page_census target_at(struct seen *seen, sim_time at)
{
    const struct pages_view pages = pages_at(seen->pages, 0, at);
    cr_assert_not_null(pages.target);
    return page_census_of(pages.target, pages.count);
}

Test(service, the_map_of_post_copy_agrees_with_the_counts_of_the_hardware)
{
    struct seen seen;
    seen_open(&seen, post_copy);
    const struct history_move *move = &seen.history->moves[0];
    cr_assert_gt(move->missing_count, 2);
    const uint64_t missing = move->missing[0].pages;
    const uint64_t waits = move->missing[move->missing_count - 1].waits;

    const struct page_census first = target_at(&seen, move->resumed);
    const struct page_census last = target_at(&seen, seen.history->end);
    cr_expect_eq(first.in[PAGE_MISSING] + first.in[PAGE_AWAITED], missing);
    cr_expect_gt(waits, 0);
    cr_expect_eq(last.in[PAGE_REQUESTED], waits);
    cr_expect_eq(last.in[PAGE_PUSHED], missing - waits);
    cr_expect_eq(last.in[PAGE_FINAL] + last.in[PAGE_MISSING] + last.in[PAGE_AWAITED], 0);
    seen_close(&seen);
}

Test(service, a_vm_in_post_copy_lies_on_two_hosts)
{
    struct seen seen;
    seen_open(&seen, post_copy);
    look(&seen, VIEW_MIGRATION, seen.history->moves[0].resumed + (20 * SIM_MS));
    EXPECT_SAYS(seen, "its missing pages are here");
    EXPECT_SAYS(seen, "runs, and fetches pages");
    EXPECT_SAYS(seen, "web: slowed");
    EXPECT_SAYS(seen, "gives the VM up");
    EXPECT_SAYS(seen, "takes the VM over");
    EXPECT_SAYS(seen, "1 held");
    EXPECT_SAYS(seen, "so far");
    cr_expect_not(seen_says(&seen.display, "web lacks"));

    strcpy(seen.selection.filter, "*");
    look(&seen, VIEW_MIGRATION, seen.selection.at);
    EXPECT_SAYS(seen, "web lacks");

    look(&seen, VIEW_MIGRATION, seen.history->end);
    EXPECT_SAYS(seen, "All pages have arrived");
    cr_expect_not(seen_says(&seen.display, "so far"));
    cr_expect_not(seen_says(&seen.display, "its missing pages are here"));
    seen_close(&seen);
}

Test(service, a_failed_migration_has_nothing_on_the_wire)
{
    struct seen seen;
    seen_open(&seen, PAIR "  - {at: 250ms, fault: {machine: node1, crash: true}}\n"
                          "end: {at: 5s}\n");
    look(&seen, VIEW_MIGRATION, 240 * SIM_MS);
    EXPECT_SAYS(seen, "on the wire");
    look(&seen, VIEW_MIGRATION, 5 * SIM_S);
    EXPECT_SAYS(seen, "The migration did not complete");
    EXPECT_SAYS(seen, "4.75 s and not over: a host without power");
    cr_expect_not(seen_says(&seen.display, "on the wire"));
    seen_close(&seen);
}

Test(service, the_window_opens_at_the_end_of_a_failed_pre_copy)
{
    struct seen seen;
    seen_open(&seen, PAIR "  - {at: 250ms, fault: {machine: node2, crash: true}}\n"
                          "end: {at: 8s}\n");
    cr_expect_eq(control_begin(seen.history).at, seen.history->moves[0].until);
    look(&seen, VIEW_MIGRATION, seen.history->moves[0].until);
    EXPECT_SAYS(seen, "node2 has no power; web did not");
    seen_close(&seen);
}

Test(service, a_vm_that_is_lost_in_post_copy_does_not_look_shut_down)
{
    struct seen seen;
    seen_open(
        &seen, PAIR
        "  - {at: 500ms, fault: {machine: node1, crash: true}}\n"
        "policy: {rounds: 1, threshold: 1ms, when-not-converging: post-copy, recovery-limit: 10s}\n"
        "end: {at: 20s}\n");
    look(&seen, VIEW_MIGRATION, 20 * SIM_S);
    EXPECT_SAYS(seen, "The migration ended without them.");
    EXPECT_SAYS(seen, "does not run");
    seen_close(&seen);
}

Test(service, ceph_has_its_stall_and_its_monitors_and_no_coordinator)
{
    struct seen seen;
    seen_open(&seen, ceph);
    look(&seen, VIEW_STORAGE, 20 * SIM_S);
    EXPECT_SAYS(seen, "db2: no disk");
    EXPECT_SAYS(seen, "waits for its disks");
    EXPECT_SAYS(seen, "pve2 is down");
    cr_expect_not(seen_says(&seen.display, "coordinator"));
    cr_expect_not(seen_says(&seen.display, "direct"));
    cr_expect_not(seen_says(&seen.display, "or monitors"));

    /* However few lanes there are, each lack is in exactly one. */
    cr_assert_geq(seen.history->lack_count, 3);
    for (uint32_t room = 1; room <= VIEW_LACK_LANES_MAX; room++) {
        const struct lack_lanes lanes = view_lack_lanes(seen.history, 0, seen.history->end, room);
        cr_expect_leq(lanes.count, room);
        for (uint32_t i = 0; i < seen.history->lack_count; i++) {
            const struct history_lack *lack = &seen.history->lacks[i];
            uint32_t found = 0;
            for (uint32_t k = 0; k < lanes.count; k++) {
                const struct lack_lane lane = lanes.items[k];
                found += (lane.lacks >> lack->lack & 1) != 0 &&
                         (lane.subject == SIM_NONE || lane.subject == lack->subject);
            }
            cr_expect_eq(found, 1, "lack %u with %u lanes", i, room);
        }
    }
    seen_close(&seen);
}

static bool has_badge(const struct display *display, enum ink ink)
{
    enum { CAPTION_HEIGHT = 50 };
    for (uint32_t i = 0; i < display->item_count; i++) {
        const struct display_item *item = &display->items[i];
        if (item->kind == DISPLAY_FILL && item->ink == ink && item->box.y < CAPTION_HEIGHT) {
            return true;
        }
    }
    return false;
}

Test(service, the_verdict_has_a_colour_unless_it_is_hidden)
{
    struct seen seen;
    seen_open(&seen, post_copy);
    look(&seen, VIEW_OVERVIEW, 0);
    cr_expect(has_badge(&seen.display, INK_GOOD));
    seen.selection.hides_verdict = true;
    look(&seen, VIEW_OVERVIEW, 0);
    cr_expect_not(has_badge(&seen.display, INK_GOOD));
    seen_close(&seen);

    seen_open(&seen, PAIR "end: {at: 150ms}\n"
                          "expect: [web.node == node2]\n");
    look(&seen, VIEW_OVERVIEW, 0);
    cr_expect(has_badge(&seen.display, INK_ALARM));
    seen_close(&seen);
}
