/* viz/panels/view_failovers.c - a bar for each node that was lost and for each VM that was down:
 *
 *     hv1              [heartbeats missed][isolated          ][lease][fencing]
 *     sql2 → hv4       [heartbeats missed][isolated          ][lease][fencing][waits][boots]  6 min
 *
 * The selected VM comes first, then the VMs that were down longest, and planned failovers come
 * last. With many VMs, those with similar failovers share one bar, which shows the longest. Bars
 * that have no room for a name are drawn thin. */
#include "base/report_text.h"
#include "sim/basics.h"
#include "viz/history/failovers.h"
#include "viz/panels/view_parts.h"

#include <stdlib.h>
#include <string.h>

#define TITLE      "Failovers"
#define BARS_MAX   1024u
#define SINGLE_MAX 12u /* With more VMs than this, similar VMs share a bar. */
/* Two failovers are similar if each step differs by at most their length divided by this number. */
#define ALIKE_PARTS 50

/* In tenths of an em. */
enum { ROW_LEAST = 13, ROW_MOST = 22, LEGEND = 15, AXIS = 14, EDGES = 27 };

static const struct {
    struct parts_sample sample;
    enum ink text;
} looks[FAILOVER_STEPS] = {
    [FAILOVER_HEARTBEATS] = {{.ink = INK_ALARM}, INK_TEXT_ON_ACCENT},
    [FAILOVER_ISOLATED] = {{.ink = INK_ALARM, .hatched = true, .over = INK_PANEL},
                           INK_TEXT_ON_ACCENT},
    [FAILOVER_LEASE] = {{.ink = INK_CLUSTER, .hatched = true, .over = INK_PANEL},
                        INK_TEXT_ON_ACCENT},
    [FAILOVER_FENCING] = {{.ink = INK_CLUSTER}, INK_TEXT_ON_ACCENT},
    [FAILOVER_NO_QUORUM] = {{.ink = INK_ALARM_SOFT, .hatched = true, .over = INK_ALARM}, INK_TEXT},
    [FAILOVER_NO_POWER] = {{.ink = INK_ALARM_SOFT}, INK_TEXT},
    [FAILOVER_NODE_DOWN] = {{.ink = INK_ALARM_SOFT, .outlined = true, .over = INK_ALARM}, INK_TEXT},
    [FAILOVER_PLANNED] = {{.ink = INK_OFF}, INK_TEXT_ON_ACCENT},
    [FAILOVER_OFF] = {{.ink = INK_OFF}, INK_TEXT_ON_ACCENT},
    [FAILOVER_WAITS] = {{.ink = INK_WARNING}, INK_TEXT_ON_ACCENT},
    [FAILOVER_BOOTS] = {{.ink = INK_PANEL, .hatched = true, .outlined = true, .over = INK_RUNNING},
                        INK_TEXT},
};

struct bar {
    struct failover failover;
    uint32_t rank;   /* 0 for a node, 1 for the selected VM, and 2 for any other VM. */
    uint32_t others; /* The number of further VMs that share the bar. */
    bool is_mixed;   /* The names of the bar's VMs differ in more than their numbers. */
    /* The start and step durations of the bar's first failover, with which others are compared. */
    sim_time from, took[FAILOVER_STEPS];
};

struct bars {
    struct bar *items;
    uint32_t count, left_out;
};

/* Orders bars for qsort: unplanned before planned, then by rank, then the longest first. */
static int compare(const void *one, const void *other)
{
    const struct bar *a = one, *b = other;
    const struct failover *p = &a->failover, *q = &b->failover;
    const int64_t keys[][2] = {
        {p->planned, q->planned}, {a->rank, b->rank},     {q->until - q->from, p->until - p->from},
        {p->vm, q->vm},           {p->source, q->source}, {p->from, q->from}};
    for (size_t i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (keys[i][0] != keys[i][1]) {
            return keys[i][0] < keys[i][1] ? -1 : 1;
        }
    }
    return 0;
}

/* Returns the bar of a failover, with the time spent in each step. Its rank is 0 for a node, 1 for
 * the selected VM and 2 for other VMs. */
static struct bar bar_of(const struct view *view, const struct failover *failover)
{
    struct bar bar = {.failover = *failover, .from = failover->from};
    if (failover->vm != SIM_NONE) {
        bar.rank = failover->vm == view->selection->vm ? 1 : 2;
    }
    for (struct failover_part part = {0}; failover_next_part(view->history, failover, &part);) {
        bar.took[part.step] += part.until - part.from;
    }
    return bar;
}

/* Returns whether two failovers are similar enough to share a bar. Nodes, and a VM that the user
 * has chosen, keep bars of their own. */
static bool are_alike(const struct view *view, const struct bar *a, const struct bar *b)
{
    uint32_t least_rank = (view->selection->follows & FOLLOW_VM) != 0 ? 1 : 2;
    sim_time slack = (b->failover.until - b->from) / ALIKE_PARTS;
    bool are = a->rank >= least_rank && b->rank >= least_rank &&
               llabs(a->from - b->from) <= slack &&
               (a->failover.target == SIM_NONE) == (b->failover.target == SIM_NONE);
    for (enum failover_step step = 0; step < FAILOVER_STEPS && are; step++) {
        are = llabs(a->took[step] - b->took[step]) <= slack;
    }
    return are;
}

/* Merges `other` into `bar`, which then shows the longer of the two failovers. */
static void share(const struct history *history, struct bar *bar, const struct bar *other)
{
    const struct failover *own = &bar->failover, *next = &other->failover;
    const char *name = history->vms[own->vm].name, *next_name = history->vms[next->vm].name;
    bar->is_mixed |= parts_family_length(name) != parts_family_length(next_name) ||
                     strncmp(name, next_name, parts_family_length(name)) != 0;
    bar->others++;
    bar->rank = min_u32(bar->rank, other->rank);
    if (next->until - next->from > own->until - own->from) {
        bar->failover = *next;
    }
}

static bool next_shown(const struct view *view, struct failover *one)
{
    while (failover_next(view->history, one)) {
        if (one->until > view->selection->from && one->from <= view->selection->until) {
            return true;
        }
    }
    return false;
}

/* Returns the sorted bars of the failovers in the visible time range. `items` must have room for
 * BARS_MAX. */
static struct bars find_bars(const struct view *view, struct bar *items)
{
    struct bars bars = {.items = items};
    uint32_t vms = 0;
    for (struct failover one = {0}; vms <= SINGLE_MAX && next_shown(view, &one);) {
        vms += one.vm != SIM_NONE;
    }
    for (struct failover one = {0}; next_shown(view, &one);) {
        if (bars.count == BARS_MAX) {
            bars.left_out++;
            continue;
        }
        const struct bar bar = bar_of(view, &one);
        uint32_t like = vms > SINGLE_MAX ? 0 : bars.count;
        while (like < bars.count && !are_alike(view, &items[like], &bar)) {
            like++;
        }
        if (like < bars.count) {
            share(view->history, &items[like], &bar);
        } else {
            items[bars.count++] = bar;
        }
    }
    qsort(items, bars.count, sizeof *items, compare);
    return bars;
}

/* ---- one bar ---- */

/* Appends the name of the failover's node or VM. A VM that came back on another node is followed by
 * that node's name. */
static void add_name(struct report_text *text, const struct history *history,
                     const struct failover *failover)
{
    if (failover->vm == SIM_NONE) {
        report_add(text, "%s", history->machines[failover->source].name);
        return;
    }
    report_add(text, "%s", history->vms[failover->vm].name);
    if (failover->target != SIM_NONE && failover->target != failover->source) {
        report_add(text, " → %s", history->machines[failover->target].name);
    }
}

/* Draws the segment of a bar for one failover step, with the step's name if it fits. */
static void draw_part(struct display *display, const struct view *view, struct box box,
                      enum failover_step step)
{
    const struct parts_sample *sample = &looks[step].sample;
    const char *word = failover_step_words[step];
    int32_t thin = parts_em(view, 1), wide = parts_width(view, PARTS_SMALL, word) + 6 * thin;
    display_fill(display, box, 0, sample->ink);
    if (sample->hatched) {
        display_hatch(display, box, thin, sample->over);
    }
    if (wide <= box.width && box.height >= parts_em(view, 11)) {
        struct text_style style =
            parts_aligned(view, PARTS_SMALL, looks[step].text, DISPLAY_MIDDLE);
        struct box plate = parts_inset(box, (box.width - wide) / 2, 0);
        display_fill(display, plate, 0, sample->ink);
        parts_write(display, plate, &style, word);
    }
    if (sample->outlined && box.height > 4 * thin) {
        display_outline(display, box, 0, thin, sample->over);
    }
}

/* Draws the steps of one bar. Each step has a minimum width, so that even a millisecond is
 * visible, and the next step is shifted accordingly. */
static void draw_bar(struct display *display, const struct view *view,
                     const struct parts_axis *axis, const struct bar *bar, struct box row)
{
    const struct failover *failover = &bar->failover;
    struct report_text hint = {0};
    char figure[REPORT_FIGURE_BYTES];
    int32_t end = axis->x, right = axis->x + axis->width;
    add_name(&hint, view->history, failover);
    for (struct failover_part part = {0}; failover_next_part(view->history, failover, &part);) {
        report_add(&hint, "\n%s: %s", failover_step_words[part.step],
                   report_time(part.until - part.from, figure));
        int32_t from = parts_axis_x(axis, part.from), until = parts_axis_x(axis, part.until);
        from = max_i32(from, end);
        until = max_i32(until, from + parts_em(view, 2));
        until = min_i32(until, right);
        if (part.until >= axis->from && from < until) {
            draw_part(display, view, (struct box){from, row.y, until - from, row.height},
                      part.step);
            end = until;
        }
    }
    if (bar->others > 0) {
        report_add(&hint, "\nthe longest of %u VMs that fared alike", bar->others + 1);
    }
    display_zone(display, &(struct display_zone){.kind = ZONE_HINT, .box = row}, hint.bytes);
}

/* Draws a bar's name in `left` and, for a VM, its downtime or "not back" in `right`. */
static void draw_labels(struct display *display, const struct view *view, const struct bar *bar,
                        struct box left, struct box right)
{
    const struct failover *failover = &bar->failover;
    const struct history *history = view->history;
    bool is_vm = failover->vm != SIM_NONE, selected = bar->rank == 1;
    enum parts_text face = selected || !is_vm ? PARTS_SMALL_BOLD : PARTS_SMALL;
    struct text_style style = parts_style(view, face, selected ? INK_ACCENT : INK_TEXT);
    struct report_text name = {0};
    char figure[REPORT_FIGURE_BYTES];
    const char *brief = is_vm ? history->vms[failover->vm].name : name.bytes;

    if (bar->others == 0) {
        add_name(&name, history, failover);
    } else {
        report_add(&name, "%.*s ×%u", (int)parts_family_length(brief), brief, bar->others + 1);
        brief = report_plural(bar->others + 1, "VM", "VMs", figure);
    }

    parts_cut_right(&left, parts_em(view, 4));
    bool fits = !bar->is_mixed && parts_width(view, face, name.bytes) <= left.width;
    parts_write(display, left, &style, fits ? name.bytes : brief);

    if (is_vm) {
        style = parts_aligned(view, PARTS_SMALL, INK_TEXT, DISPLAY_END);
        parts_write(display, right, &style,
                    failover->target == SIM_NONE
                        ? "not back"
                        : report_time(failover->until - failover->from, figure));
        display_zone(display,
                     &(struct display_zone){.kind = ZONE_VM, .box = left, .value = failover->vm},
                     NULL);
    }
}

/* ---- the panel ---- */

struct legend {
    /* The VM or node whose durations are shown: the first VM, or a node if there is no VM. */
    const char *name;
    sim_time took[FAILOVER_STEPS]; /* The duration of each step for `name`. */
    bool occurs[FAILOVER_STEPS];   /* Whether the step occurs in any bar. */
};

/* Returns a legend of the steps that occur in any bar, with the durations of one bar. That is the
 * first VM's, or else that of a node failing over at `at`, or else the first. */
static struct legend make_legend(const struct history *history, const struct bars *bars,
                                 sim_time at)
{
    struct legend legend = {0};
    uint32_t first = 0;
    for (uint32_t i = 0; i < bars->count && bars->items[first].rank == 0; i++) {
        const struct bar *bar = &bars->items[i];
        if (bar->rank > 0 || (bar->failover.from <= at && at < bar->failover.until)) {
            first = i;
        }
    }
    for (uint32_t i = 0; i < bars->count; i++) {
        const struct failover *failover = &bars->items[i].failover;
        for (struct failover_part part = {0}; failover_next_part(history, failover, &part);) {
            if (i == first) {
                legend.took[part.step] += part.until - part.from;
            }
            legend.occurs[part.step] = true;
        }
    }
    const struct failover *told = &bars->items[first].failover;
    legend.name =
        told->vm != SIM_NONE ? history->vms[told->vm].name : history->machines[told->source].name;
    return legend;
}

/* Draws the legend and returns its height. If `display` is NULL, only measures. */
static int32_t draw_legend(struct display *display, const struct view *view,
                           const struct legend *legend, struct box box)
{
    struct text_style bold = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT);
    struct box row = {box.x, box.y, box.width, parts_em(view, LEGEND)};
    struct box name = parts_cut_left(&row, parts_width(view, PARTS_SMALL_BOLD, legend->name) +
                                               parts_em(view, 10));
    if (display != NULL) {
        parts_write(display, name, &bold, legend->name);
    }

    for (enum failover_step step = 0; step < FAILOVER_STEPS; step++) {
        struct report_text words = {0};
        char figure[REPORT_FIGURE_BYTES];
        if (!legend->occurs[step]) {
            continue;
        }
        report_add(&words, "%s", failover_step_words[step]);
        if (legend->took[step] > 0) {
            report_add(&words, " %s", report_time(legend->took[step], figure));
        }

        int32_t wide = parts_width(view, PARTS_SMALL, words.bytes) + parts_em(view, 22);
        if (wide > row.width) {
            row = (struct box){box.x, row.y + row.height, box.width, row.height};
        }
        struct box place = parts_cut_left(&row, wide);
        if (display != NULL && row.y + row.height <= box.y + box.height) {
            parts_legend(display, view, &place, &looks[step].sample, words.bytes);
        }
    }
    return row.y + row.height - box.y;
}

/* Draws the bars from number `first` on, thin and without names. If there are more bars than
 * rows of pixels, some are left out. */
static void draw_thin(struct display *display, const struct view *view,
                      const struct parts_axis *axis, const struct bars *bars, uint32_t first,
                      struct box labels)
{
    struct text_style dim = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    int32_t count = (int32_t)(bars->count - first), last = -1;
    uint32_t more = bars->left_out;
    for (uint32_t i = first; i < bars->count; i++) {
        more += bars->items[i].others + 1;
    }
    parts_print(display, labels, &dim, "%u more", more);
    for (int32_t i = 0; i < count; i++) {
        int32_t y = labels.y + labels.height * i / count, high = labels.height / count;
        if (y != last) {
            draw_bar(display, view, axis, &bars->items[first + (uint32_t)i],
                     (struct box){axis->x, y, axis->width,
                                  high > 2   ? high - 1
                                  : high > 0 ? high
                                             : 1});
        }
        last = y;
    }
}

static void draw_bars(struct display *display, const struct view *view, const struct bars *bars,
                      struct box inner)
{
    struct box labels;
    const struct legend legend = make_legend(view->history, bars, view->selection->at);
    draw_legend(display, view, &legend,
                parts_cut_bottom(&inner, draw_legend(NULL, view, &legend, inner)));

    struct box below = parts_cut_bottom(&inner, parts_em(view, AXIS));
    struct box figures = parts_cut_right(&inner, parts_em(view, VIEW_FAILOVERS_MARGIN));
    const struct parts_axis axis = parts_axis_place(view, &inner, &labels);
    parts_axis_labels(display, view, &axis,
                      (struct box){axis.x, below.y, axis.width, below.height});
    parts_axis_grid(display, view, &axis, inner.y, below.y);
    parts_axis_zone(display, &axis, inner.y, below.y);

    int32_t least = parts_em(view, ROW_LEAST), pitch = inner.height / (int32_t)bars->count;
    uint32_t named = pitch >= least ? bars->count : (uint32_t)(inner.height * 3 / 5 / least);
    if (pitch < least) {
        pitch = least;
    } else if (pitch > parts_em(view, ROW_MOST)) {
        pitch = parts_em(view, ROW_MOST);
    }

    struct box rows = inner;
    for (uint32_t i = 0; i < named; i++) {
        draw_bar(display, view, &axis, &bars->items[i],
                 parts_inset(parts_cut_top(&rows, pitch), 0, parts_em(view, 1)));
        draw_labels(display, view, &bars->items[i], parts_cut_top(&labels, pitch),
                    parts_cut_top(&figures, pitch));
    }
    if (named < bars->count && labels.height > 0) {
        draw_thin(display, view, &axis, bars, named, labels);
    }

    parts_axis_now(display, view, &axis, inner.y, below.y);
}

void view_failovers(struct display *display, const struct view *view, struct box box)
{
    struct bar items[BARS_MAX];
    struct box inner = parts_panel(display, view, box, TITLE);
    const struct bars bars = find_bars(view, items);
    if (bars.count == 0) {
        parts_nothing(display, view, inner, "No node or VM is down in this time.");
        return;
    }
    draw_bars(display, view, &bars, inner);
}

int32_t view_failovers_height(const struct view *view, int32_t width)
{
    struct bar items[BARS_MAX];
    const struct bars bars = find_bars(view, items);
    if (bars.count == 0) {
        return parts_em(view, EDGES + 2 * ROW_MOST);
    }
    const struct legend legend = make_legend(view->history, &bars, view->selection->at);
    return parts_em(view, EDGES + AXIS + 2) +
           draw_legend(NULL, view, &legend, (struct box){.width = width - 2 * parts_em(view, 8)}) +
           (int32_t)bars.count * parts_em(view, bars.count <= 8 ? ROW_MOST : ROW_LEAST + 2);
}
