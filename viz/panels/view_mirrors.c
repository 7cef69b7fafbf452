/* viz/panels/view_mirrors.c - the health of mirrored volumes: a cell in the table of volumes, and a strip over time. */
#include "viz/history/history_mirrors.h"
#include "viz/panels/view_strip.h"

#include <string.h>

/* Draws a mirror's health as a bar, with the longest wording that fits. */
static void draw_health(struct display *display, const struct view *view, struct box box,
                        const struct history_health *health)
{
    static const enum ink inks[POOL_HEALTHS] = {INK_GRID,  INK_STORAGE, INK_WARNING, INK_ALARM,
                                                INK_ALARM, INK_ALARM,   INK_ALARM,   INK_ALARM};
    const bool is_healthy = health->health == POOL_HEALTHY;
    const struct text_style style =
        parts_style(view, PARTS_SMALL, is_healthy ? INK_TEXT : INK_TEXT_ON_ACCENT);
    const struct box inner = parts_inset(box, parts_em(view, 3), 0);
    display_fill(display, box, 0, inks[health->health]);
    const struct history_health without_rest = {
        .health = health->health, .copies = health->copies, .of = health->of};
    for (int brief = 0; brief < 3; brief++) {
        struct report_text text = {0};
        history_add_health(&text, brief == 0 ? health : &without_rest, brief == 2);
        if (parts_width(view, PARTS_SMALL, text.bytes) <= inner.width &&
            box.height >= parts_em(view, 12)) {
            parts_write(display, inner, &style, text.bytes);
            return;
        }
    }
    if (!is_healthy) {
        display_hatch(display, box, parts_em(view, 1), INK_PANEL);
    }
}

void view_mirror_health(struct display *display, const struct view *view, struct box box,
                        uint32_t number)
{
    draw_health(display, view, box,
                history_health_at(&view->history->mirrors[number], view->selection->at));
}

void view_mirror_cell(struct display *display, const struct view *view, struct box box,
                      const char *volume)
{
    const struct history *history = view->history;
    for (uint32_t i = 0; i < history->mirror_count; i++) {
        if (strcmp(history->mirrors[i].volume, volume) == 0) {
            view_mirror_health(display, view, box, i);
        }
    }
}

/* Returns the worst health within the time of pixel `x`, so that a short outage stays visible.
 * Returns NULL beyond the end of the history. */
static const struct history_health *health_of_pixel(const struct strip *strip,
                                                    const struct history_mirror *mirror, int32_t x)
{
    const sim_time from = parts_axis_at(&strip->axis, x),
                   until = parts_axis_at(&strip->axis, x + 1);
    const struct history_health *worst =
        from <= strip->history->end ? history_health_at(mirror, from) : NULL;
    uint32_t first = 0;
    const uint32_t count = strip_samples(strip, mirror->changes, mirror->change_count,
                                         sizeof *mirror->changes, x, &first);
    for (uint32_t i = 0; worst != NULL && i < count; i += strip_stride(count)) {
        const struct history_health *health = &mirror->changes[first + i];
        if (health->at < until && health->health > worst->health) {
            worst = health;
        }
    }
    return worst;
}

static bool are_one_span(const struct history_health *a, const struct history_health *b)
{
    return a == NULL || b == NULL ? a == b : a->health == b->health;
}

void strip_draw_mirror(const struct strip *strip, uint32_t number)
{
    const struct history_mirror *mirror = &strip->history->mirrors[number];
    struct report_text name = {0};
    report_add(&name, "%s copies", mirror->volume);
    strip_label(strip, name.bytes, "");
    struct box bar =
        parts_inset(strip->box, 0, (strip->box.height - parts_em(strip->view, 16)) / 2);
    for (int32_t x = strip->axis.x, end = x + strip->axis.width; x < end;) {
        const struct history_health *health = health_of_pixel(strip, mirror, x);
        bar.x = x;
        while (x < end && are_one_span(health_of_pixel(strip, mirror, x), health)) {
            x++;
        }
        bar.width = x - bar.x - (x - bar.x > 2); /* Leave a gap before the next bar. */
        if (health != NULL) {
            draw_health(strip->display, strip->view, bar,
                        &(struct history_health){.health = health->health});
        }
    }
}
