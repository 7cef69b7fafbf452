/* tests/viz/views/test_clusters.c - the views of clusters show what happened, and are legible. */
#include "base/report_text.h"
#include "tests/viz/views/seen.h"
#include "viz/history/history_clusters.h"
#include "viz/panels/view_scene.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static void open_cluster(struct seen *seen, uint32_t nodes, const char *clusters,
                         const char *action)
{
    char text[1024];
    (void)snprintf(text, sizeof text,
                   "networks: {lan: 1Gbit/s, heartbeat: 1Gbit/s}\n"
                   "nodes: {node1..node%u: {memory: 1GiB, nics: [lan, heartbeat]}}\n"
                   "clients: {files: {nics: [lan]}}\n"
                   "clusters: {%s}\n"
                   "vms:\n"
                   "  db: {cluster: office, node: node2, memory: 1MiB, failover: {boot-time: 5s,\n"
                   "       possible-owners: [node1, node2], preferred-owners: [node2]}}\n"
                   "  web1..web9: {cluster: office, memory: 1MiB}\n"
                   "timeline: [{at: 20s, %s}]\n"
                   "end: {at: 45s}\n",
                   nodes, clusters, action);
    seen_open(seen, text);
}

/* Returns whether the words appear in any text or hint of the display. */
static bool shows(const struct display *display, const char *words)
{
    return memmem(display->text, display->text_length, words, strlen(words)) != NULL;
}

#define CRASH(what) "fault: {machine: " what ", crash: true}"
#define CUT         "fault: {link: node2/*, down: true}"

static const struct {
    const char *action;
    int second;
    const char *shown[4], *absent;
} moments[] = {
    {CRASH("node2"),
     10,
     {"office has quorum", "5 of 5 votes, 3 needed · leader node1", "witness online: files"},
     "lease"},
    {CRASH("node2"),
     10,
     {"can take db", "cannot take db", "preferred by db", "may run on node1, node2"},
     "out,"},
    {CRASH("node2"), 22, {"lease < 3", "the lease of node2 expires within 3"}, "fenced"},
    {CRASH("node2"),
     28,
     {"4 of 5 votes", "out, fenced", "db is booting on node1", "db: boots"},
     "preferred by"},
    {CRASH("node2"),
     40,
     {"db runs on node1; node2 has no power; office runs without node2"},
     "boots"},
    {"fault: {link: [node1/*, node2/*, node3/*], down: true}",
     40,
     {"office: NO QUORUM", "sides with 1 and 1 and 1 and 1 of 5 votes, 3 needed"},
     "leader node"},
    {CRASH("node1"), 20, {"no leader"}, "leader node"},
    {CRASH("files"), 40, {"4 of 5 votes", "witness OFFLINE"}, "NO QUORUM"},
    {CRASH("[node1, node3, node4]"),
     40,
     {"office: NO QUORUM", "office has no quorum"},
     "leader node"},
    {CRASH("[node1, node2]"), 44, {"db cannot start because no node is suitable"}, "can take"},
    {CUT, 22, {"the lease of node2 expires"}, "lease <"},
    {"drain: node3", 40, {"up, paused"}, "lease"},
};

Test(clusters, the_picture_says_what_happens)
{
    for (size_t i = 0; i < sizeof moments / sizeof *moments; i++) {
        struct seen seen;
        open_cluster(&seen, 4, "office: {nodes: node*, witness: files}", moments[i].action);
        seen.selection.at = moments[i].second * SIM_S;
        seen.selection.layers = 1u << LAYER_WORLD;
        seen_draw(&seen, 1920, 1080, 13);
        for (size_t j = 0; j < 4 && moments[i].shown[j] != NULL; j++) {
            cr_expect(shows(&seen.display, moments[i].shown[j]), "%zu: %s", i, moments[i].shown[j]);
        }
        display_begin(&seen.display, 1920, 500);
        view_world(&seen.display, &seen.view, seen.display.whole);
        cr_expect_not(shows(&seen.display, moments[i].absent), "%zu: %s", i, moments[i].absent);
        seen_close(&seen);
    }
}

Test(clusters, the_lease_runs_out_when_the_hypervisor_stops_the_vm)
{
    struct seen seen;
    open_cluster(&seen, 3, "office: {nodes: node*}", CUT);
    const struct history_vm *db = &seen.history->vms[0];
    sim_time at = cluster_first_trouble(seen.history);
    struct history_member_state state =
        cluster_member_at(seen.history, seen.history->machines[1].member, at);
    cr_expect_gt(cluster_lease_left(&state, at), 0);
    cr_expect_lt(llabs(state.lease_until - db->stays[history_stay_at(db, at)].until), SIM_MS);
    seen_close(&seen);
}

Test(clusters, the_downtime_of_a_failover_has_its_block)
{
    struct seen seen;
    char figure[REPORT_FIGURE_BYTES];
    open_cluster(&seen, 3, "office: {nodes: node*}", CRASH("node2"));
    const struct history_vm *db = &seen.history->vms[0];
    sim_time back = db->stays[history_stay_at(db, 40 * SIM_S)].from;
    display_begin(&seen.display, 900, 300);
    view_strips(&seen.display, &seen.view, seen.display.whole);
    cr_expect(shows(&seen.display, report_time(back - 20 * SIM_S, figure)));
    seen_close(&seen);
}

/* Checks that each cluster's frame overlaps the nodes of that cluster and no other machine. */
static void check_frames(struct seen *seen, struct box box)
{
    struct scene scene = scene_place(&seen->view, box);
    uint32_t cluster = 0;
    display_begin(&seen->display, box.width, box.height);
    scene_draw_clusters(&seen->display, &scene);
    for (uint32_t i = 0; i < seen->display.item_count; i++) {
        const struct display_item *frame = &seen->display.items[i];
        if (frame->kind != DISPLAY_OUTLINE || frame->box.width <= seen->view.text) {
            continue;
        }
        for (uint32_t j = 0; j < seen->history->machine_count; j++) {
            const struct history_member *member = seen->history->machines[j].member;
            cr_expect_eq(parts_meet(frame->box, scene.boxes[j]),
                         member != NULL && member->cluster->index == cluster);
        }
        cluster++;
    }
    cr_expect_eq(cluster, seen->history->cluster_count);
}

/* Checks that the cluster is drawn legibly at several window sizes and times. */
static void check_pictures(uint32_t nodes, const char *clusters)
{
    static const int32_t sizes[][3] = {
        {800, 500, 12}, {880, 900, 13}, {1280, 720, 13}, {1920, 1080, 22}, {3840, 2160, 9}};
    struct seen seen;
    char why[512];
    open_cluster(&seen, nodes, clusters, nodes % 2 == 0 ? CRASH("node2") : CUT);
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        for (sim_time at = 0; at < seen.history->end; at += 7400 * SIM_MS) {
            seen.selection.at = at;
            seen_draw(&seen, sizes[i][0], sizes[i][1], sizes[i][2]);
            cr_expect_not(seen_illegible(&seen.display, why, sizeof why), "%u nodes, size %zu: %s",
                          nodes, i, why);
        }
        check_frames(&seen, seen.display.whole);
    }
    seen_close(&seen);
}

Test(clusters, of_any_size_can_be_read)
{
    for (uint32_t nodes = 2; nodes <= MEMBERS_NARROW; nodes++) {
        check_pictures(nodes, "office: {nodes: node*, witness: files}");
    }
    check_pictures(3, "office: {nodes: [node1, node2]}");
    check_pictures(7, "office: {nodes: [node1, node2, node5]}, lab: {nodes: [node3, node7]}");
    check_pictures(32, "office: {nodes: [node1*, node2], witness: files}, lab: {nodes: node3*}");
}
