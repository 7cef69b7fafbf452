/* The axis of time of viz/panels/view_parts.h. */
#include "base/clock_time.h"
#include "base/report_text.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_parts.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define MINUTE (60 * SIM_S)
#define HOUR   (60 * MINUTE)

/* As wide as the longest name of a VM or a node needs with a word or two behind it, within bounds. */
static int32_t labels_width(const struct view *view)
{
    const struct history *history = view->history;
    const char *longest = "";
    for (uint32_t i = 0; i < history->vm_count + history->machine_count; i++) {
        const char *name = i < history->vm_count ? history->vms[i].name
                                                 : history->machines[i - history->vm_count].name;
        bool has_row = i < history->vm_count || !history->machines[i - history->vm_count].is_client;
        longest = has_row && strlen(name) > strlen(longest) ? name : longest;
    }
    int32_t wide = parts_width(view, PARTS_SMALL_BOLD, longest) + parts_em(view, 70);
    return wide < parts_em(view, 110)   ? parts_em(view, 110)
           : wide < parts_em(view, 240) ? wide
                                        : parts_em(view, 240);
}

struct parts_axis parts_axis_place(const struct view *view, struct box *rest, struct box *labels)
{
    const struct selection *selection = view->selection;
    int32_t wide = labels_width(view);
    parts_cut_right(rest, view->margin);
    *labels = parts_cut_left(rest, wide < rest->width / 3 ? wide : rest->width / 3);
    sim_time until = selection->until > selection->from ? selection->until : selection->from + 1;
    return (struct parts_axis){rest->x, rest->width > 0 ? rest->width : 1, selection->from, until};
}

int32_t parts_axis_x(const struct parts_axis *axis, sim_time at)
{
    SIM_ASSERT(axis->until > axis->from);
    if (at < axis->from)
        return axis->x - 1;
    if (at > axis->until)
        return axis->x + axis->width + 1;
    return axis->x + (int32_t)facts_scale((uint64_t)(at - axis->from), (uint64_t)axis->width,
                                          (uint64_t)(axis->until - axis->from));
}

sim_time parts_axis_at(const struct parts_axis *axis, int32_t x)
{
    SIM_ASSERT(axis->width > 0);
    uint64_t span = (uint64_t)(axis->until - axis->from), width = (uint64_t)axis->width;
    uint64_t pixel = x > axis->x ? (uint64_t)(x - axis->x) : 0;
    /* Rounded up, so that parts_axis_x of it is `x` again. */
    sim_time at = axis->from + (sim_time)facts_scale(pixel, span, width);
    return at + (pixel > 0 && facts_scale((uint64_t)(at - axis->from), width, span) < pixel);
}

/* An instant in the unit of `step`: hours, minutes, or seconds with the decimals that it needs. */
static void tick_text(const struct view *view, sim_time at, sim_time step,
                      char out[REPORT_FIGURE_BYTES])
{
    if (view->clock != 0) {
        clock_time_text((view->clock + at) % SIM_DAY, step % MINUTE != 0, out);
        return;
    }
    if (step % MINUTE == 0) {
        bool hours = step % HOUR == 0;
        snprintf(out, REPORT_FIGURE_BYTES, "%" PRId64 " %s", at / (hours ? HOUR : MINUTE),
                 hours ? "h" : "min");
        return;
    }
    int decimals = 0;
    for (sim_time unit = SIM_S; unit > 1 && step % unit != 0; unit /= 10)
        decimals++;
    char fraction[16];
    snprintf(fraction, sizeof fraction, "%09u", (unsigned)(at % SIM_S));
    snprintf(out, REPORT_FIGURE_BYTES, "%" PRId64 "%s%.*s s", at / SIM_S, decimals > 0 ? "." : "",
             decimals, fraction);
}

/* 1, 2 or 5 of a power of ten, but for the steps of a clock. */
static sim_time next_step(sim_time step)
{
    if (step == 10 * SIM_S || step == 10 * MINUTE)
        return step * 3;
    if (step == 30 * SIM_S || step == 30 * MINUTE)
        return step * 2;
    sim_time digit = step / (step >= HOUR ? HOUR : step >= MINUTE ? MINUTE : 1);
    while (digit >= 10)
        digit /= 10;
    return digit == 2 ? step / 2 * 5 : step * 2;
}

/* The smallest round step whose labels do not touch. */
static sim_time tick_step(const struct view *view, const struct parts_axis *axis)
{
    sim_time span = axis->until - axis->from;
    for (sim_time step = view->clock != 0 ? SIM_S : 1; step <= span; step = next_step(step)) {
        char label[REPORT_FIGURE_BYTES];
        if (step == 30 * SIM_S && span > 4 * MINUTE)
            continue;
        tick_text(view, axis->until, step, label);
        int32_t room = parts_width(view, PARTS_SMALL, label) + parts_em(view, 18);
        if (facts_scale((uint64_t)step, (uint64_t)axis->width, (uint64_t)span) >= (uint64_t)room)
            return step;
    }
    return span + 1;
}

static sim_time tick_first(const struct view *view, const struct parts_axis *axis, sim_time step)
{
    return (view->clock + axis->from + step - 1) / step * step - view->clock;
}

void parts_axis_grid(struct display *display, const struct view *view,
                     const struct parts_axis *axis, int32_t top, int32_t bottom)
{
    sim_time step = tick_step(view, axis);
    for (sim_time at = tick_first(view, axis, step); at <= axis->until; at += step) {
        int32_t x = parts_axis_x(axis, at);
        display_line(display, (struct point[]){{x, top}, {x, bottom}}, 2, 1, 0, INK_GRID);
    }
}

void parts_axis_labels(struct display *display, const struct view *view,
                       const struct parts_axis *axis, struct box row)
{
    struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    sim_time step = tick_step(view, axis);
    int32_t taken = row.x;
    for (sim_time at = tick_first(view, axis, step); at <= axis->until; at += step) {
        char label[REPORT_FIGURE_BYTES];
        tick_text(view, at, step, label);
        int32_t width = display_text_width(label, style.size, style.face);
        int32_t x = parts_axis_x(axis, at) - width / 2, last = row.x + row.width - width;
        /* The first and the last one stay inside, beside their lines. */
        x = x > last ? last : x < row.x ? row.x : x;
        if (x < taken)
            continue;
        parts_write(display, (struct box){x, row.y, width, row.height}, &style, label);
        taken = x + width + parts_em(view, 4);
    }
}

/* Returns the box of the highest text that the column of pixels meets, or an empty box at the column's bottom. */
static struct box first_text_in(const struct display *display, struct box column)
{
    struct box first = {.y = column.y + column.height};
    for (uint32_t i = 0; i < display->item_count; i++) {
        const struct display_item *item = &display->items[i];
        if (item->kind != DISPLAY_TEXT)
            continue;
        const int32_t wide = item->box.width;
        const int32_t before = item->align == DISPLAY_END      ? wide
                               : item->align == DISPLAY_MIDDLE ? wide / 2
                                                               : 0;
        const struct box text = {item->box.x - before, item->box.y - item->size, wide,
                                 item->size * 13 / 10};
        first = parts_meet(text, column) && text.y < first.y ? text : first;
    }
    return first;
}

static void draw_cursor(struct display *display, const struct view *view,
                        const struct parts_axis *axis, sim_time at, int32_t top, int32_t bottom,
                        int32_t dash)
{
    const int32_t x = parts_axis_x(axis, at);
    while (x >= axis->x && x <= axis->x + axis->width && top < bottom) {
        const struct box text = first_text_in(display, (struct box){x, top, 1, bottom - top});
        if (text.y > top)
            display_line(display, (struct point[]){{x, top}, {x, text.y}}, 2, parts_em(view, 1),
                         dash, INK_ACCENT);
        top = text.y + text.height;
    }
}

void parts_axis_now(struct display *display, const struct view *view, const struct parts_axis *axis,
                    int32_t top, int32_t bottom)
{
    draw_cursor(display, view, axis, view->selection->mark, top, bottom, parts_em(view, 3));
    draw_cursor(display, view, axis, view->selection->at, top, bottom, 0);
}

void parts_axis_zone(struct display *display, const struct parts_axis *axis, int32_t top,
                     int32_t bottom)
{
    display_zone(display,
                 &(struct display_zone){.kind = ZONE_TIME,
                                        .box = {axis->x, top, axis->width, bottom - top},
                                        .from = axis->from,
                                        .until = axis->until},
                 NULL);
}
