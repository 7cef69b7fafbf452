#include "viz/panels/view_postcopy.h"

#include "base/report_text.h"
#include "sim/basics.h"
#include "viz/history/move_rounds.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_strip.h"

#define TITLE  "Post-copy"
#define HEIGHT 86 /* in tenths of an em */

int32_t view_postcopy_height(const struct view *view)
{
    const struct history_move *move = view_move(view);
    return move != NULL && move->missing_count > 0 ? parts_em(view, HEIGHT) : 0;
}

static uint64_t missing_permille(const struct history_move *move, sim_time at)
{
    const struct history_missing state = move_missing_at(move, at);
    return state.is_lost ? 0 : facts_scale(state.pages, 1000, move->missing[0].pages);
}

/* Returns the share of the time between the two records around `at` in which the guest waited. */
static uint64_t waiting_permille(const struct history_move *move, sim_time at)
{
    const uint32_t last = facts_last(move->missing, move->missing_count, sizeof *move->missing, at);
    if (last == SIM_NONE) {
        return 0;
    }
    const struct history_missing from = move_missing_at(move, move->missing[last].at);
    const struct history_missing until =
        move_missing_at(move, last + 1 < move->missing_count ? move->missing[last + 1].at : at);
    return facts_scale((uint64_t)max_i64(until.waited_ns - from.waited_ns, 0), 1000,
                       (uint64_t)max_i64(until.at - from.at, 1));
}

static void draw_curve(const struct strip *strip,
                       uint64_t (*permille)(const struct history_move *, sim_time), enum ink ink)
{
    const struct history_move *move = view_move(strip->view);
    int16_t high[STRIP_WIDTH_MAX];
    for (int32_t pixel = 0; pixel < strip->axis.width; pixel++) {
        high[pixel] = (int16_t)min_u64(
            permille(move, parts_axis_at(&strip->axis, strip->axis.x + pixel)), 1000);
    }
    strip_fill(strip, high, ink);
}

/* Returns the words that follow a total which is still growing. */
static const char *so_far(struct history_missing now)
{
    return now.pages > 0 && !now.is_lost ? " so far" : "";
}

static void write_summary(struct display *display, const struct view *view, struct box box,
                          struct history_missing now)
{
    const struct text_style style = parts_aligned(view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_END);
    char risk[REPORT_FIGURE_BYTES], waits[REPORT_FIGURE_BYTES], longest[REPORT_FIGURE_BYTES];
    parts_print(display, parts_beside_title(view, box, TITLE), &style,
                "needed both hosts for %s%s · %s, the longest %s",
                report_time(now.at - view_move(view)->missing[0].at, risk), so_far(now),
                report_plural(now.waits, "wait", "waits", waits),
                report_time(now.longest_ns, longest));
}

void view_postcopy(struct display *display, const struct view *view, struct box box)
{
    const struct history_missing now = move_missing_at(view_move(view), view->selection->at);
    char figure[REPORT_FIGURE_BYTES];
    struct box labels;
    struct box inner = parts_panel(display, view, box, TITLE);
    struct strip strip = {.display = display,
                          .view = view,
                          .history = view->history,
                          .axis = parts_axis_place(view, &inner, &labels)};
    strip.axis.width = min_i32(strip.axis.width, STRIP_WIDTH_MAX);
    const int32_t height = inner.height / 2;
    if (height < 2 || strip.axis.width <= 0) {
        return;
    }
    if (now.at > 0) {
        write_summary(display, view, box, now);
    }
    parts_axis_zone(display, &strip.axis, inner.y, inner.y + inner.height);

    strip.labels = parts_cut_top(&labels, height);
    strip.box = (struct box){inner.x, inner.y, inner.width, height - 1 - (height / 8)};
    draw_curve(&strip, missing_permille, INK_PAGE_DIRTY);
    strip_label(&strip, "missing", report_plural(now.pages, "page", "pages", figure));

    strip.labels = labels;
    strip.box.y += height;
    draw_curve(&strip, waiting_permille, INK_WARNING);
    struct report_text waited = {0};
    report_add(&waited, "%s%s", report_time(now.waited_ns, figure), so_far(now));
    strip_label(&strip, "guest waits", waited.bytes);
    parts_axis_now(display, view, &strip.axis, inner.y, inner.y + inner.height);
}
