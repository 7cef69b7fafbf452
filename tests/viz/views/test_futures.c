/* Tests the run from before an order beside the run after it, and that a comparison names what differs. */
#include "tests/viz/views/seen.h"
#include "viz/viewer/viewer_loop.h"

#include <criterion/criterion.h>
#include <string.h>

#define WORLD                                                                                      \
    "networks: {lan: 1Gbit/s}\n"                                                                   \
    "nodes: {node1..node2: {memory: 256MiB, nics: [lan]}}\n"                                       \
    "vms: {web: {node: node1, memory: 2MiB, nics: [lan]}}\n"                                       \
    "expect: [web.away < 3s]\n"
#define HANG(length, end)                                                                          \
    WORLD "timeline: [{at: 1s, fault: {machine: web, freeze: true, for: " length "}}]\n"           \
          "end: {at: " end "}\n"

static struct recording *record(const char *scenario)
{
    char why[256];
    struct output_run run;
    output_run(&run, &(struct output_run_options){
                         .scenario = "text", .text = scenario, .record = true, .pages = "all"});
    struct recording *recording = recording_open(run.recording, why, sizeof why);
    cr_assert_not_null(recording, "%s", why);
    output_run_close(&run);
    return recording;
}

static bool shows(struct viewer *viewer, const struct selection *selection, const char *words)
{
    viewer_draw(viewer, selection, 1400, 900);
    return seen_says(&viewer->display, words);
}

Test(futures, say_what_changed_and_stand_side_by_side)
{
    static const struct {
        const char *before, *now, *change;
    } rows[] = {
        {WORLD "end: {at: 9s}\n", HANG("5s", "9s"),
         "Before: PASS with a caveat, there was no outage. Now: FAIL, web was paused for 5.00 s."},
        {HANG("5s", "20s"), HANG("2s", "9s"),
         "Before: FAIL, web was paused for 5.00 s. Now: PASS, web was paused for 2.00 s."},
        {HANG("2s", "9s"), HANG("50s", "9s"), "Now: FAIL, web was still down at the end."},
        {HANG("2s", "9s"), HANG("2s", "10s"), "Before: PASS. Now: PASS, with the same harms"},
        {WORLD "end: {at: 8s}\n", WORLD "end: {at: 9s}\n", "still without harm"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct viewer viewer;
        struct viewer_loop loop;
        viewer_open(&viewer, record(rows[i].before), NULL);
        struct selection selection = viewer_first_selection(&viewer);
        viewer_loop_open(&loop, &viewer, &selection, &(struct viewer_system){0});
        viewer_loop_text(&loop, "b");
        cr_expect(viewer.neighbour == NULL && selection.orders.said[0] != '\0', "row %zu", i);

        struct history *now = history_open(record(rows[i].now));
        const sim_time later_end = now->end > viewer.history->end ? now->end : viewer.history->end;
        viewer_show_after_order(&viewer, now);
        viewer_carry_selection(&viewer, &selection);
        cr_expect(shows(&viewer, &selection, rows[i].change), "row %zu: %s", i,
                  viewer.change.bytes);
        cr_expect_not(shows(&viewer, &selection, "B · before"), "row %zu", i);

        viewer_loop_text(&loop, "b");
        viewer_loop_key(&loop, KEY_END, false);
        cr_expect(shows(&viewer, &selection, "A · now") && shows(&viewer, &selection, "B · before"),
                  "row %zu", i);
        cr_expect_eq(selection.at, later_end, "row %zu", i);

        viewer_loop_text(&loop, "b");
        cr_expect(viewer.history == now && selection.at <= now->end, "row %zu", i);
        viewer_loop_text(&loop, "v");
        cr_expect_not(shows(&viewer, &selection, "Before:"), "row %zu", i);

        /* The next order may come while both runs are shown. */
        viewer_loop_text(&loop, "b");
        viewer_show_after_order(&viewer, history_open(record(rows[i].before)));
        cr_expect(viewer.earlier == now && viewer.neighbour == NULL, "row %zu", i);
        viewer_close(&viewer);
    }
}

Test(futures, a_comparison_names_a_recovery_after_the_first_wrong_moment)
{
    struct viewer viewer;
    viewer_open(&viewer, record(HANG("40s", "60s")), NULL);
    viewer_add_neighbour(&viewer, record(HANG("2s", "60s")));
    const char *summary = viewer.comparison->summary;
    cr_expect(strstr(summary, "40.0 s") != NULL || strstr(summary, "38.0 s") != NULL, "%s",
              summary);
    viewer_close(&viewer);
}

#define SITE_LOST(every, failover)                                                                 \
    "networks: {wan: {rate: 100Mbit/s}}\n"                                                         \
    "nodes: {main: {memory: 1GiB, nics: [wan], disks: [9GiB]},\n"                                  \
    "        dr: {memory: 1GiB, nics: [wan], disks: [9GiB]}}\n"                                    \
    "vms: {db: {node: main, memory: 2MiB, disks: [64MiB], guest: {ledgers: [{every: 1s}]},\n"      \
    "           replica: {to: dr, every: " every "}}}\n"                                           \
    "timeline: [{at: 100s, fault: {machine: main, crash: true}},\n"                                \
    "           {at: " failover ", fail-over: {vm: db, how: unplanned}}]\n"                        \
    "end: {at: 130s}\n"

Test(futures, lost_data_comes_before_downtime_and_both_charts_have_one_scale)
{
    struct viewer viewer;
    viewer_open(&viewer, record(SITE_LOST("5min", "101s")), NULL);
    viewer_add_neighbour(&viewer, record(SITE_LOST("30s", "105s")));
    const char *summary = viewer.comparison->summary;
    cr_expect(strstr(summary, "In A, db lost 100.0 s") != NULL &&
                  strstr(summary, "In B, db lost 10.00 s"),
              "%s", summary);

    const struct selection selection = viewer_first_selection(&viewer);
    viewer_draw(&viewer, &selection, 1600, 1000);
    const char *const end = viewer.display.text + viewer.display.text_length;
    uint32_t count = 0;
    for (const char *at = viewer.display.text; at < end; at++) {
        count += end - at >= 13 && memcmp(at, "age, 0 to 100", 13) == 0;
    }
    cr_expect_eq(count, 2);
    viewer_close(&viewer);
}

Test(futures, a_run_of_an_older_release_is_not_said_to_be_unharmed)
{
    char why[256];
    struct viewer viewer;
    viewer_open(&viewer, record(HANG("5s", "9s")), NULL);
    viewer_set_earlier(&viewer,
                       recording_open("tests/data/released/0.2.0/cluster.orr", why, sizeof why));
    cr_expect(strstr(viewer.change.bytes, "Now: FAIL.") != NULL, "%s", viewer.change.bytes);
    viewer_close(&viewer);
}

Test(futures, a_small_window_shows_both_timelines_and_says_a_caveat_once)
{
#define CLUSTER                                                                                    \
    "networks: {lan: 1Gbit/s}\n"                                                                   \
    "nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}\n"                                         \
    "clusters: {office: {nodes: node*}}\n"                                                         \
    "vms: {db: {cluster: office, node: node2, memory: 1MiB}}\n"                                    \
    "end: {at: 30s}\n"
    struct viewer viewer;
    char why[512];
    viewer_open(&viewer, record(CLUSTER), NULL);
    struct selection selection = viewer_first_selection(&viewer);
    viewer_show_after_order(
        &viewer, history_open(record(
                     CLUSTER "timeline: [{at: 5s, fault: {machine: node2, crash: true}}]\n")));
    viewer_carry_selection(&viewer, &selection);
    cr_expect(shows(&viewer, &selection, "Now: PASS with a caveat"), "%s", viewer.change.bytes);
    cr_expect_not(shows(&viewer, &selection, "caveat: "));

    viewer_toggle_earlier(&viewer, &selection);
    viewer_draw(&viewer, &selection, 640, 400);
    cr_expect_not(seen_illegible(&viewer.display, why, sizeof why), "%s", why);
    cr_expect(seen_says(&viewer.display, "db: down") && seen_says(&viewer.display, "Whole run"));
    cr_expect(seen_says(&viewer.display, "The first difference"));
    viewer_close(&viewer);
}
