/* viz/panels/view_patch.c - hosts against time:
 *
 *     prod: no spare              [no memory ]      [no memory ]       34 min
 *     hv1     ▇▇▇▇▇▇▇[drains][reboots       ][refills]▇▇▇▇▇▇▇█████▇▇   18 min
 *     hv2     ▅▅▅▅▅▅▅▅▅│▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇│▅▅[drains][reboots  ]
 *
 * The upper half of a row has the state of the host, and the lower half the memory of its VMs. A
 * line with a dot is a VM that moves to the dot. Where lines would hide the rest, a move is only a
 * tick at its target. */
#include "base/report_text.h"
#include "cluster/orders/orders_records.h"
#include "sim/basics.h"
#include "viz/history/history_patches.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_parts.h"

#include <stdlib.h>

#define TITLE "Hosts"

/* In tenths of an em. */
enum {
    ROW_LEAST = 22,
    ROW_USUAL = 33,
    ROW_MOST = 70,
    LEGEND = 15,
    AXIS = 14,
    EDGES = 29,
    ROOM_OF_MOVE = 10
};

enum look {
    LOOK_WAITS = PATCH_WAITS,
    LOOK_DRAINS = PATCH_DRAINS,
    LOOK_REBOOTS = PATCH_REBOOTS,
    LOOK_REFILLS = PATCH_REFILLS,
    LOOK_PAUSED,
    LOOK_OFF,
    LOOK_DOWN,
    LOOK_NO_COPY,
    LOOK_NO_MEMORY,
    LOOK_NO_VOTE,
    LOOK_NO_QUORUM,
    LOOKS
};

static const struct {
    const char *word;
    struct parts_sample sample;
} looks[LOOKS] = {
    [LOOK_WAITS] = {"waits", {.ink = INK_WARNING}},
    [LOOK_DRAINS] = {"drains", {.ink = INK_MIGRATION}},
    [LOOK_REBOOTS] = {"reboots", {.ink = INK_OFF}},
    [LOOK_REFILLS] = {"refills", {.ink = INK_MIGRATION, .hatched = true, .over = INK_PANEL}},
    [LOOK_PAUSED] = {"paused", {.ink = INK_OFF, .hatched = true, .over = INK_PANEL}},
    [LOOK_OFF] = {"off", {.ink = INK_OFF}},
    [LOOK_DOWN] = {"down", {.ink = INK_ALARM}},
    [LOOK_NO_COPY] = {"a copy is missing",
                      {.ink = INK_STORAGE, .hatched = true, .over = INK_PANEL}},
    [LOOK_NO_MEMORY] = {"no memory to spare",
                        {.ink = INK_WARNING, .hatched = true, .over = INK_PANEL}},
    [LOOK_NO_VOTE] = {"no vote to spare", {.ink = INK_ALARM, .hatched = true, .over = INK_PANEL}},
    [LOOK_NO_QUORUM] = {"quorum is lost", {.ink = INK_ALARM}},
};

struct chart {
    struct display *display;
    const struct view *view;
    struct parts_axis axis;
    uint32_t shown; /* a bit for each look that was drawn */
    /* For each machine, the vertical center of its memory chart, or 0 if the machine has no row. */
    int32_t *middle;
};

struct row {
    struct box label, bar, figure;
};

static int32_t x_of(const struct chart *chart, sim_time at)
{
    const struct parts_axis *axis = &chart->axis;
    return parts_axis_x(axis, at < axis->from ? axis->from : at < axis->until ? at : axis->until);
}

/* Draws a time range of a bar with a tooltip that includes `why`, and marks its look for the
 * legend. Skips a range outside the axis. */
static void draw_span(struct chart *chart, struct box bar, sim_time from, sim_time until,
                      enum look look, const char *why)
{
    const struct parts_sample *sample = &looks[look].sample;
    const struct view *view = chart->view;
    struct report_text hint = {0};
    char length[REPORT_FIGURE_BYTES], began[REPORT_FIGURE_BYTES];
    if (until <= chart->axis.from || from >= chart->axis.until) {
        return;
    }
    bar.x = x_of(chart, from);
    bar.width = x_of(chart, until) > bar.x ? x_of(chart, until) - bar.x : 1;
    chart->shown |= 1U << look;
    display_fill(chart->display, bar, 0, sample->ink);
    if (sample->hatched) {
        display_hatch(chart->display, bar, parts_em(view, 1), sample->over);
    }
    report_add(&hint, "%s for %s from %s%s%s", looks[look].word, report_time(until - from, length),
               report_moment(from, began), why[0] != '\0' ? "\n" : "", why);
    display_zone(chart->display, &(struct display_zone){.kind = ZONE_HINT, .box = bar}, hint.bytes);
}

static void write_row(const struct chart *chart, const struct row *row, const char *name,
                      const char *figure, enum ink ink)
{
    struct text_style bold = parts_style(chart->view, PARTS_SMALL_BOLD, INK_TEXT);
    struct text_style right = parts_aligned(chart->view, PARTS_SMALL, ink, DISPLAY_END);
    parts_write(chart->display, row->label, &bold, name);
    parts_write(chart->display, row->figure, &right, figure);
}

/* ---- a host ---- */

/* Draws the periods in which the host was paused, in a step of patching, off or down. */
static void draw_states(struct chart *chart, const struct history_machine *host, struct box bar)
{
    const struct history_member *member = host->member;
    sim_time end = chart->view->history->end;

    for (uint32_t i = 0; i < member->state_count; i++) {
        uint32_t first = i;
        while (i < member->state_count && member->states[i].paused) {
            i++;
        }
        sim_time from = member->states[first].at;
        uint32_t step =
            facts_last(host->patch_steps, host->patch_step_count, sizeof *host->patch_steps,
                       i < member->state_count ? member->states[i].at - 1 : end);
        if (i > first && (step == SIM_NONE || host->patch_steps[step].step >= PATCH_DONE)) {
            draw_span(chart, bar, from, i < member->state_count ? member->states[i].at : end,
                      LOOK_PAUSED, "");
        }
    }

    for (uint32_t i = 0; i < host->patch_step_count; i++) {
        const struct history_patch_step *step = &host->patch_steps[i];
        if (step->step < PATCH_DONE) {
            draw_span(chart, bar, step->at, i + 1 < host->patch_step_count ? step[1].at : end,
                      (enum look)step->step, step->why);
        }
    }

    for (uint32_t i = 0; i < host->power_count; i++) {
        const struct history_power_change *change = &host->power[i];
        uint32_t step = facts_last(host->patch_steps, host->patch_step_count,
                                   sizeof *host->patch_steps, change->at);
        bool reboots = step != SIM_NONE && host->patch_steps[step].step == PATCH_REBOOTS;
        bool is_meant = change->in_order ||
                        cluster_member_at(chart->view->history, member, change->at - 1).paused;
        if (change->power != HISTORY_ON && !reboots) {
            draw_span(chart, bar, change->at, i + 1 < host->power_count ? change[1].at : end,
                      is_meant ? LOOK_OFF : LOOK_DOWN, "");
        }
    }
}

/* Draws the memory of a host's VMs over time. The full height of the box stands for all of the
 * host's memory. */
static void draw_memory(const struct chart *chart, uint32_t machine, struct box box)
{
    const struct history *history = chart->view->history;
    uint64_t *gains = checked_calloc((size_t)box.width + 2, sizeof *gains), bytes = 0;

    /* Each column first gets the change in memory there; the running sum is then drawn. */
    for (uint32_t number = 0; number < history->vm_count; number++) {
        const struct history_vm *vm = &history->vms[number];
        for (uint32_t nth = 0; nth < vm->stay_count; nth++) {
            const struct history_stay *stay = &vm->stays[nth];
            if (stay->machine == machine && stay->kind != HISTORY_LEFT) {
                gains[x_of(chart, stay->from) - box.x] += vm->pages * RT_PAGE_BYTES;
                gains[x_of(chart, stay->until) - box.x] -= vm->pages * RT_PAGE_BYTES;
            }
        }
    }

    for (int32_t x = 0, next = 0; x < box.width; x = next) {
        bytes += gains[x];
        for (next = x + 1; next < box.width && gains[next] == 0; next++) {
        }
        uint64_t high =
            facts_scale(bytes, (uint64_t)box.height, history->machines[machine].memory_bytes);
        struct box part = {box.x + x, box.y, next - x, box.height};
        if (bytes > 0) {
            display_fill(chart->display,
                         parts_cut_bottom(&part, high < (uint64_t)box.height ? (int32_t)high + 1
                                                                             : box.height),
                         0, INK_RUNNING);
        }
    }

    free(gains);
}

/* Writes the host's name, and how long its patch took or that it failed or was skipped. */
static void draw_outcome(const struct chart *chart, const struct history_machine *host,
                         const struct row *row)
{
    char figure[REPORT_FIGURE_BYTES] = "";
    const struct history_patch_step *last =
        host->patch_step_count > 0 ? &host->patch_steps[host->patch_step_count - 1] : NULL;
    if (last == NULL || last->step <= PATCH_DONE) {
        bool is_done = last != NULL && last->step == PATCH_DONE;
        write_row(chart, row, host->name,
                  is_done ? report_time(last->at - host->patch_steps[0].at, figure) : "", INK_TEXT);
        return;
    }
    write_row(chart, row, host->name, last->step == PATCH_FAILED ? "failed" : "skipped", INK_ALARM);
    display_zone(chart->display, &(struct display_zone){.kind = ZONE_HINT, .box = row->figure},
                 last->why);
}

static void draw_host(struct chart *chart, uint32_t machine, const struct row *row)
{
    const struct history_machine *host = &chart->view->history->machines[machine];
    struct box box = parts_inset(row->bar, 0, row->bar.height >= 12 ? parts_em(chart->view, 1) : 0);
    display_fill(chart->display, box, 0, INK_RAISED);
    draw_states(chart, host, parts_cut_top(&box, box.height * 2 / 5));
    draw_memory(chart, machine, box);
    chart->middle[machine] = box.y + box.height / 2;
    draw_outcome(chart, host, row);
}

/* ---- the cluster ---- */

/* Draws the row that shows when the cluster had no headroom for another crash. */
static void draw_reserve(struct chart *chart, const struct history_cluster *cluster,
                         const struct row *row)
{
    static const enum look look_of[SPARE_LACKS] = {[SPARE_NO_COPY] = LOOK_NO_COPY,
                                                   [SPARE_NO_MEMORY] = LOOK_NO_MEMORY,
                                                   [SPARE_NO_VOTE] = LOOK_NO_VOTE,
                                                   [SPARE_NO_QUORUM] = LOOK_NO_QUORUM};

    struct report_text name = {0};
    char figure[REPORT_FIGURE_BYTES];
    sim_time all = 0;
    const struct history *history = chart->view->history;
    enum spare_lack lacks[SPARE_LACKS];
    int32_t count = 0;

    for (struct spare_span span = {0}; spare_next_lack(history, cluster, &span);) {
        all += span.until - span.from;
    }
    for (enum spare_lack lack = SPARE_ENOUGH + 1; all > 0 && lack < SPARE_LACKS; lack++) {
        lacks[count] = lack;
        count += spare_next_of(history, cluster, lack, &(struct spare_span){0});
    }

    /* Each kind of lack has its own lane, so that none hides another. */
    for (int32_t i = 0; i < count; i++) {
        struct box lane = parts_inset(row->bar, 0, row->bar.height / (5 * count));
        struct report_text why = {0};
        lane.height /= count;
        lane.y += i * lane.height;
        if (lacks[i] == SPARE_NO_QUORUM) {
            report_add(&why, "The cluster had stopped.");
        } else {
            report_add(&why, "One more crash could have %s.", spare_costs[lacks[i]]);
        }
        for (struct spare_span span = {0}; spare_next_of(history, cluster, lacks[i], &span);) {
            draw_span(chart, lane, span.from, span.until, look_of[lacks[i]], why.bytes);
        }
    }

    /* A picture knows neither caveats nor placement rules, so it cannot say "never". */
    if (all == 0) {
        const struct text_style dim = parts_style(chart->view, PARTS_SMALL, INK_TEXT_DIM);
        write_row(chart, row, cluster->name, "", INK_TEXT);
        parts_write(chart->display, parts_inset(row->bar, parts_em(chart->view, 3), 0), &dim,
                    "no time at risk was seen");
        return;
    }
    report_add(&name, "%s: no spare", cluster->name);
    write_row(chart, row,
              parts_fitting(chart->view, PARTS_SMALL_BOLD, row->label.width,
                            PARTS_WORDINGS(name.bytes, "no spare")),
              report_time(all, figure), INK_WARNING);
}

static bool shows_move(const struct chart *chart, const struct history_move *move)
{
    return move->resumed >= chart->axis.from && move->resumed <= chart->axis.until &&
           move->completed && move->source != SIM_NONE && move->target != SIM_NONE &&
           chart->middle[move->source] != 0 && chart->middle[move->target] != 0;
}

static void draw_moves(const struct chart *chart)
{
    const struct history *history = chart->view->history;
    int32_t dot = parts_em(chart->view, 2), count = 0;
    for (uint32_t nth = 0; nth < history->move_count; nth++) {
        count += shows_move(chart, &history->moves[nth]);
    }
    bool has_lines = count <= chart->axis.width / parts_em(chart->view, ROOM_OF_MOVE);

    for (uint32_t nth = 0; nth < history->move_count; nth++) {
        const struct history_move *move = &history->moves[nth];
        if (!shows_move(chart, move)) {
            continue;
        }
        const struct point ends[] = {{x_of(chart, move->resumed), chart->middle[move->source]},
                                     {x_of(chart, move->resumed), chart->middle[move->target]}};
        const struct box spot = {ends[1].x - dot, ends[1].y - dot, 2 * dot + 1, 2 * dot + 1};
        struct report_text hint = {0};
        char figure[REPORT_FIGURE_BYTES];

        if (has_lines) {
            display_line(chart->display, ends, 2, 1, 0, INK_TEXT_DIM);
            display_fill(chart->display, spot, dot, INK_TEXT);
        } else {
            display_fill(chart->display, parts_inset(spot, dot, 0), 0, INK_TEXT);
        }

        report_add(&hint, "%s: %s → %s at %s", history->vms[move->vm].name,
                   history->machines[move->source].name, history->machines[move->target].name,
                   report_moment(move->resumed, figure));
        display_zone(
            chart->display,
            &(struct display_zone){.kind = ZONE_MOVE, .box = spot, .value = move - history->moves},
            hint.bytes);
    }
}

/* ---- the panel ---- */

static bool has_rows(const struct history *history, const struct history_cluster *cluster)
{
    return patch_touches(history, cluster) || patch_night_of(history).until == 0;
}

static int32_t row_count(const struct history *history)
{
    int32_t count = 0;
    for (uint32_t i = 0; i < history->cluster_count; i++) {
        const struct history_cluster *cluster = &history->clusters[i];
        if (has_rows(history, cluster)) {
            count += 1 + (int32_t)member_set_size(cluster->present);
        }
    }
    return count;
}

static void draw_legend(const struct chart *chart, struct box box)
{
    struct box row = parts_cut_top(&box, parts_em(chart->view, LEGEND));
    parts_legend(chart->display, chart->view, &row, &(struct parts_sample){.ink = INK_RUNNING},
                 "memory of VMs");
    parts_legend(chart->display, chart->view, &row, &(struct parts_sample){.ink = INK_TEXT},
                 "a VM arrives");
    for (enum look look = 0; look < LOOKS; look++) {
        while ((chart->shown >> look & 1) != 0 && row.height > 0 &&
               !parts_legend(chart->display, chart->view, &row, &looks[look].sample,
                             looks[look].word)) {
            row = parts_cut_top(&box, parts_em(chart->view, LEGEND));
        }
    }
}

static int32_t legend_height(const struct view *view, int32_t width)
{
    return parts_em(view, LEGEND) * (width < parts_em(view, 400)   ? 3
                                     : width < parts_em(view, 800) ? 2
                                                                   : 1);
}

static struct row next_row(struct row *rest, int32_t pitch)
{
    return (struct row){parts_cut_top(&rest->label, pitch), parts_cut_top(&rest->bar, pitch),
                        parts_cut_top(&rest->figure, pitch)};
}

void view_patch(struct display *display, const struct view *view, struct box box)
{
    const struct history *history = view->history;
    struct row rest = {.bar = parts_panel(display, view, box, TITLE)};
    int32_t rows = row_count(history);
    if (rows == 0) {
        parts_nothing(display, view, rest.bar, "There is no cluster.");
        return;
    }

    struct box legend = parts_cut_bottom(&rest.bar, legend_height(view, box.width));
    struct box below = parts_cut_bottom(&rest.bar, parts_em(view, AXIS));
    rest.figure = parts_cut_right(&rest.bar, parts_em(view, VIEW_FAILOVERS_MARGIN));
    struct chart chart = {display, view, parts_axis_place(view, &rest.bar, &rest.label), 0,
                          checked_calloc(history->machine_count, sizeof *chart.middle)};
    int32_t top = rest.bar.y, pitch = rest.bar.height / rows;
    pitch = min_i32(pitch, parts_em(view, ROW_MOST));

    parts_axis_labels(display, view, &chart.axis,
                      (struct box){chart.axis.x, below.y, chart.axis.width, below.height});
    parts_axis_grid(display, view, &chart.axis, top, below.y);
    parts_axis_zone(display, &chart.axis, top, below.y);

    for (uint32_t i = 0; i < history->cluster_count && pitch > 0 && rest.bar.width > 0; i++) {
        const struct history_cluster *cluster = &history->clusters[i];
        if (!has_rows(history, cluster)) {
            continue;
        }
        struct row row = next_row(&rest, pitch);
        draw_reserve(&chart, cluster, &row);
        for (member_set set = cluster->present; set != 0; set &= set - 1) {
            row = next_row(&rest, pitch);
            draw_host(&chart, cluster->members[member_set_first(set)].machine, &row);
        }
    }

    draw_moves(&chart);
    parts_axis_now(display, view, &chart.axis, top, below.y);
    draw_legend(&chart, legend);
    free(chart.middle);
}

int32_t view_patch_height(const struct view *view, int32_t width)
{
    int32_t rows = row_count(view->history);
    return parts_em(view, EDGES + AXIS) + legend_height(view, width) +
           rows * parts_em(view, rows <= 9 ? ROW_USUAL : ROW_LEAST);
}
