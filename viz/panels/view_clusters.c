/* viz/panels/view_clusters.c - clusters in the picture of the world. Each state has a word or a shape.
 *
 *     ┌ ✓ office has quorum   2 of 3 votes, 2 needed · leader node1 ──────┐
 *     │ ┌ node1 ─────── ✓ db ┐ ┌ node2 ──────── off ┐ ┌ node3 ────── ✗ db ┐ │
 *     │ │ ● leader           │ │ ● lease 3 s ▰▰▰▱▱  │ │ ○ up, no vote     │ │ */
#include "base/report_text.h"
#include "sim/basics.h"
#include "viz/history/history_clusters.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_scene.h"

#include <string.h>

/* Returns the box around a cluster's nodes, including heading and padding, or an empty box if none
 * of them is in the scene. */
static struct box frame_of(const struct scene *scene, const struct history_cluster *cluster)
{
    int32_t left = INT32_MAX, top = INT32_MAX, right = 0, bottom = 0;
    int32_t padding = parts_em(scene->view, SCENE_FRAME_PADDING);
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        if (cluster->members[i].cluster != NULL && cluster->members[i].machine < scene->nodes) {
            struct box box = scene->boxes[cluster->members[i].machine];
            left = min_i32(left, box.x);
            top = min_i32(top, box.y - scene->heading);
            right = max_i32(right, box.x + box.width);
            bottom = max_i32(bottom, box.y + box.height);
        }
    }
    if (left == INT32_MAX) {
        return (struct box){0};
    }
    return (struct box){left - padding, top, right - left + 2 * padding, bottom + padding - top};
}

/* ---- signs ---- */

/* Takes the square for a sign from the left of a row. */
static struct box cut_sign(const struct view *view, struct box *row)
{
    int32_t side = parts_em(view, 7);
    struct box cut = parts_cut_left(row, side + parts_em(view, 4));
    return (struct box){cut.x, cut.y + (cut.height - side) / 2, side, side};
}

static void draw_vote(struct display *display, const struct view *view, struct box *row,
                      bool has_vote)
{
    struct box dot = cut_sign(view, row);
    if (has_vote) {
        display_fill(display, dot, dot.width / 2, INK_TEXT);
    } else {
        display_outline(display, dot, dot.width / 2, parts_em(view, 1), INK_TEXT_DIM);
    }
}

/* ---- the frame ---- */

/* Appends the votes of each group of running nodes that hear each other, as in "sides with 1 and 1
 * of ". Nodes notice a cut later than they lose their quorum, so a side with a majority is not told. */
static void add_sides(struct report_text *text, const struct history *history,
                      const struct history_cluster *cluster, const struct cluster_status *status,
                      sim_time at)
{
    struct report_text sides = {0};
    member_set counted = 0;
    uint32_t count = 0;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        const member_set side =
            cluster_member_at(history, &cluster->members[i], at).view & ~counted;
        const uint32_t votes = member_set_size(side & status->votes.voters);
        if (votes > status->votes_all / 2) {
            return;
        }
        if ((side >> i & 1) != 0) {
            report_add(&sides, "%s%u", count++ > 0 ? " and " : "", votes);
            counted |= side;
        }
    }
    report_add(text, "%s%s of ", count > 1 ? "sides with " : "", count > 0 ? sides.bytes : "0");
}

static void add_votes(struct report_text *text, const struct history *history,
                      const struct history_cluster *cluster, const struct cluster_status *status,
                      sim_time at)
{
    char all[REPORT_FIGURE_BYTES];
    if (status->votes_all == 0) {
        return;
    }
    if (!status->quorum) {
        add_sides(text, history, cluster, status, at);
    } else if (status->leader != NULL && !status->is_leader_in_doubt) {
        report_add(text, "%u of ", status->votes_heard);
    }
    report_add(text, "%s, %u needed · ", report_plural(status->votes_all, "vote", "votes", all),
               status->votes_all / 2 + 1);
    if (status->leader != NULL) {
        report_add(text, "leader %s", history->machines[status->leader->machine].name);
    } else {
        report_add(text, "no leader");
    }
}

/* Appends the witness's description. Its state is shown only while there is a leader, because
 * only a leader reports on the witness. */
static void add_witness(struct report_text *text, const struct history_cluster *cluster,
                        const struct cluster_status *status)
{
    if (cluster->witness == NULL) {
        report_add(text, "%s", status->votes.witness_votes > 0 ? "witness" : "");
    } else if (status->leader == NULL || status->votes_all == 0) {
        report_add(text, "witness %s", cluster->witness);
    } else {
        report_add(text, "witness %s: %s", status->votes.witness_online ? "online" : "OFFLINE",
                   cluster->witness);
    }
}

/* Writes a part of the heading. `row` then becomes the next line if there is room for one, and
 * otherwise the rest of the current line. */
static void write_part(struct display *display, const struct view *view, struct box *row,
                       struct box *rest, const struct text_style *style, const char *words)
{
    parts_cut_left(row, parts_write(display, *row, style, words) + parts_em(view, 14));
    if (rest->height >= style->size) {
        *row = parts_cut_top(rest, row->height);
    }
}

/* Returns the text with trailing clauses removed until it fits `width`. The hint still shows all
 * clauses. */
static struct report_text clauses_fitting(const struct view *view, struct report_text text,
                                          int32_t width)
{
    for (size_t end = text.length; end > 0 && parts_width(view, PARTS_SMALL, text.bytes) > width;) {
        const char *at = &text.bytes[--end];
        if (end == 0 || *at == ',' || *at == ':' || strncmp(at, " ·", strlen(" ·")) == 0) {
            text.bytes[end] = '\0';
        }
    }
    return text;
}

/* Draws the outline around a cluster's nodes, with a heading that shows its quorum, votes, leader
 * and witness. */
static void draw_frame(struct display *display, const struct scene *scene,
                       const struct history_cluster *cluster)
{
    const struct view *view = scene->view;
    struct cluster_status status = cluster_status_at(scene->history, cluster, view->selection->at);
    struct report_text title = {0}, votes = {0}, witness = {0}, hint = {0};
    bool forming = view->selection->at < cluster->formed, lost = !status.quorum && !forming;
    report_add(&title, "%s%s", cluster->name,
               forming               ? " is forming"
               : lost                ? ": NO QUORUM"
               : status.votes.forced ? " has a forced quorum"
                                     : " has quorum");
    add_votes(&votes, scene->history, cluster, &status, view->selection->at);
    add_witness(&witness, cluster, &status);

    struct box frame = frame_of(scene, cluster);
    if (frame.width == 0) {
        return;
    }
    struct box heading = {frame.x, frame.y, frame.width, scene->heading};
    struct box rest =
        parts_inset(heading, parts_em(view, SCENE_FRAME_PADDING + 2), parts_em(view, 4));
    struct box row = parts_cut_top(&rest, parts_em(view, SCENE_HEADING_LINE));
    enum ink ink = lost ? INK_ALARM : INK_CLUSTER;
    struct text_style bold = parts_style(view, PARTS_BOLD, lost ? INK_ALARM : INK_TEXT);
    struct text_style small = parts_style(view, PARTS_SMALL, INK_TEXT);
    if (scene->site_count > 0) {
        /* The frames of sites would cross the words of a cluster that spans them. */
        display_fill(display, heading, parts_em(view, 8), INK_PANEL);
    }
    display_outline(display, frame, parts_em(view, 8), parts_em(view, lost ? 2 : 1), ink);
    parts_sign(display, cut_sign(view, &row),
               forming ? PARTS_QUESTION : (lost ? PARTS_CROSS : PARTS_CHECK), ink);
    bool is_whole = parts_width(view, PARTS_BOLD, title.bytes) <= row.width;
    write_part(display, view, &row, &rest, &bold, is_whole ? title.bytes : cluster->name);
    write_part(display, view, &row, &rest, &small, clauses_fitting(view, votes, row.width).bytes);
    if (witness.length > 0 && row.width > parts_em(view, 40)) {
        draw_vote(display, view, &row, status.votes.witness_votes > 0);
        const struct report_text fits = clauses_fitting(view, witness, row.width);
        parts_write(display, row, &small, fits.bytes[0] != '\0' ? fits.bytes : "witness");
    }
    report_add(&hint, "%s\n%s\n%s\na filled dot is a vote", title.bytes, votes.bytes,
               witness.length > 0 ? witness.bytes : "no witness");
    display_zone(display, &(struct display_zone){.kind = ZONE_HINT, .box = heading}, hint.bytes);
}

void scene_draw_clusters(struct display *display, const struct scene *scene)
{
    for (uint32_t i = 0; i < scene->history->cluster_count; i++) {
        draw_frame(display, scene, &scene->history->clusters[i]);
    }
}

/* ---- a member ---- */

static const char *member_word(const struct history_member_state *state, bool leads)
{
    static const char *const phases[HISTORY_PHASES] = {
        "not a member", "up",          "isolated",    "out",
        "out, fencing", "out, fenced", "quarantined", "evicted"};
    if (state->left) {
        return "left in order";
    }
    if (state->phase != HISTORY_UP) {
        return phases[state->phase];
    }
    if (!state->quorum) {
        return "no quorum";
    }
    return leads ? "leader" : phases[HISTORY_UP];
}

void scene_draw_member(struct display *display, const struct view *view, uint32_t machine,
                       struct box row)
{
    const struct history *history = view->history;
    const struct history_member *member = history->machines[machine].member;
    sim_time at = view->selection->at;
    struct history_member_state state = cluster_member_at(history, member, at);
    struct cluster_status status = cluster_status_at(history, member->cluster, at);
    bool leads = status.leader == member, formed = at >= member->cluster->formed;
    bool is_on = history_power_at(&history->machines[machine], at) == HISTORY_ON;
    bool in_order = state.left || history_is_shut_down(&history->machines[machine], at);
    sim_time left = in_order ? 0 : cluster_lease_left(&state, at);

    const char *word;
    if (!formed) {
        word = "joining";
    } else if (state.phase == HISTORY_UP && !is_on) {
        word = "silent";
    } else if (state.phase == HISTORY_UP && state.quorum && left > 0 && !leads) {
        word = "no contact";
    } else {
        word = member_word(&state, leads);
    }
    struct report_text whole = {0}, lease = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&whole, "%s%s", word, state.paused && is_on ? ", paused" : "");
    report_add(&lease, "%s", whole.bytes);
    if (left > 0) {
        report_add(&lease, ", lease %s%s", is_on ? "" : "< ", report_time(left, figure));
    }

    bool bad = formed && !in_order && (left > 0 || !state.quorum);
    enum parts_text face = bad || leads ? PARTS_SMALL_BOLD : PARTS_SMALL;
    struct text_style style = parts_style(view, face, bad ? INK_ALARM : INK_TEXT);
    draw_vote(display, view, &row, (status.votes.voters >> member->number & 1) != 0);

    struct report_text brief = {0};
    report_add(&brief, "%.*s", (int)strcspn(word, state.left ? " " : ","), word);
    const char *said =
        parts_fitting(view, face, row.width, PARTS_WORDINGS(lease.bytes, whole.bytes, word));
    parts_cut_left(&row, parts_write(display, row, &style, said[0] != '\0' ? said : brief.bytes) +
                             parts_em(view, 5));

    if (left > 0 && row.width >= parts_em(view, 15)) {
        uint64_t share = facts_scale((uint64_t)left, 1000, (uint64_t)member->cluster->lease_ns);
        parts_meter(display, parts_inset(row, 0, parts_em(view, 4)),
                    share < 1000 ? (uint32_t)share : 1000, INK_ALARM);
    }
}

/* ---- where a VM may go ---- */

void scene_draw_owner_mark(struct display *display, const struct view *view, uint32_t machine,
                           struct box head)
{
    const struct history_member *member = view->history->machines[machine].member;
    if (member == NULL ||
        cluster_of_vm(view->history, view->selection->vm, view->selection->at) != member->cluster ||
        (view->selection->follows & FOLLOW_VM) != 0 || head.width < parts_em(view, 11)) {
        return;
    }

    const struct history_vm *vm = &view->history->vms[view->selection->vm];
    struct history_member_state state =
        cluster_member_at(view->history, member, view->selection->at);
    const struct history_group *group =
        cluster_group_on(view->history, view->selection->vm, machine);
    bool open = (group->possible >> member->number & 1) != 0 && !state.paused &&
                (state.quorum || view->selection->at < member->cluster->formed);
    bool preferred = open && (group->preferred >> member->number & 1) != 0;

    struct report_text full = {0};
    report_add(&full, "%s %s", preferred ? "preferred by" : (open ? "can take" : "cannot take"),
               vm->name);
    int32_t room = head.width - parts_em(view, 12);
    const char *words = "";
    if (parts_width(view, PARTS_SMALL, full.bytes) <= room) {
        words = full.bytes;
    } else if (parts_width(view, PARTS_SMALL, vm->name) <= room) {
        words = vm->name;
    }

    struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    struct box row =
        parts_cut_right(&head, parts_width(view, PARTS_SMALL, words) + parts_em(view, 12));
    parts_sign(display, cut_sign(view, &row),
               preferred ? PARTS_FLAG : (open ? PARTS_CHECK : PARTS_CROSS),
               open ? INK_ACCENT : INK_TEXT_DIM);
    parts_write(display, row, &style, words);
}

static void add_members(struct report_text *text, const struct history *history,
                        const struct history_cluster *cluster, const char *before, member_set set)
{
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        if (((set & cluster->present) >> i & 1) != 0) {
            report_add(text, "%s%s", before, history->machines[cluster->members[i].machine].name);
            before = ", ";
        }
    }
}

void scene_add_owners(struct report_text *hint, const struct history *history, uint32_t vm,
                      sim_time at)
{
    const struct history_group *group = cluster_group_of(history, vm, at);
    const struct history_cluster *cluster = cluster_of_vm(history, vm, at);
    if (cluster == NULL) {
        return;
    }
    if (group->possible == cluster->present) {
        report_add(hint, "\nmay run on any node of %s", cluster->name);
    } else {
        add_members(hint, history, cluster, "\nmay run on ", group->possible);
    }
    add_members(hint, history, cluster, "\nprefers ", group->preferred);
}
