/* The sheet of keys (viz/views/control.h). */
#include "sim/basics.h"
#include "viz/panels/view_parts.h"
#include "viz/views/views.h"

struct key_line {
    const char *keys;
    const char *what;
};

static const struct {
    const char *title;
    struct key_line lines[8];
} groups[] = {
    {"Time",
     {{"Space", "play, stop"},
      {"Left, Right", "previous, next event"},
      {"Shift + Left, Right", "previous, next round"},
      {"PgUp, PgDn", "previous, next fault"},
      {"Home, End", "the start, the end"},
      {"+, -", "faster, slower"},
      {"M", "mark this instant, and measure from it"}}},
    {"View",
     {{"O, L, F", "overview, live migration, failover"},
      {"S, R, H", "storage, replica, hosts in a patch"},
      {"A", "automatic: follow what happens"},
      {"N, Z", "the next VM; zoom to its node"},
      {"1 to 5", "world, memory, rounds, strips, events"},
      {"Ctrl + F", "filter the events; Esc leaves it"},
      {"Ctrl and +, -", "larger, smaller text"},
      {"F11", "full screen"}}},
    {"Mouse",
     {{"click, drag", "on an axis: go to that instant"},
      {"click", "a VM, a round, an event: select it"},
      {"click", "a page: how it is translated (T)"},
      {"wheel", "on a node, memory or an axis: zoom"},
      {"rest", "on anything: more about it"},
      {"right click", "a host, link or array: its faults"},
      {"drag", "a VM to a host: migrate it"},
      {"E, arrows, Enter", "the same without a mouse"}}},
    {"Else",
     {{"Ctrl + S, Ctrl + Z", "save the scenario; undo an order"},
      {"B", "both runs: before and after an order"},
      {"C, Shift + C", "next, previous cell of the file"},
      {"P", "a picture (PNG) of this instant"},
      {"6", "strips of speed and send queue"},
      {"V", "hide or show the verdict"},
      {"F1", "this sheet"},
      {"Q", "quit"}}},
};
#define GROUPS (sizeof groups / sizeof groups[0])

/* Draws a group into `box` and returns the height it takes. */
static int32_t draw_group(struct display *display, const struct view *view, struct box box,
                          uint32_t group)
{
    struct text_style title = parts_style(view, PARTS_BOLD, INK_ACCENT);
    struct text_style keys = parts_aligned(view, PARTS_SMALL_BOLD, INK_TEXT, DISPLAY_START);
    struct text_style what = parts_style(view, PARTS_PLAIN, INK_TEXT);
    int32_t before = box.height, line = parts_em(view, 20);
    parts_write(display, parts_cut_top(&box, parts_em(view, 22)), &title, groups[group].title);
    for (uint32_t i = 0; i < 8 && groups[group].lines[i].keys != NULL; i++) {
        struct box row = parts_cut_top(&box, line), cap = parts_cut_left(&row, parts_em(view, 125));
        cap.width = parts_width(view, PARTS_SMALL_BOLD, groups[group].lines[i].keys) +
                    2 * parts_em(view, 5);
        display_outline(display, parts_inset(cap, 0, parts_em(view, 2)), parts_em(view, 3),
                        parts_em(view, 1), INK_EDGE);
        parts_write(display, parts_inset(cap, parts_em(view, 5), 0), &keys,
                    groups[group].lines[i].keys);
        parts_write(display, row, &what, groups[group].lines[i].what);
    }
    return before - box.height;
}

/* The sizes of the sheet with two columns and with one, in tenths of an em. */
enum { WIDE_WIDTH = 780, WIDE_HEIGHT = 404, NARROW_WIDTH = 400, NARROW_HEIGHT = 770 };

void view_help(struct display *display, const struct view *window, struct box box)
{
    /* The text is as large as lets all keys be seen. */
    struct view own = *window;
    const struct view *view = &own;
    const int32_t text_of_two = min_i32(box.width * 10 / WIDE_WIDTH, box.height * 10 / WIDE_HEIGHT);
    const int32_t text_of_one =
        min_i32(box.width * 10 / NARROW_WIDTH, box.height * 10 / NARROW_HEIGHT);
    const bool two = text_of_two >= min_i32(text_of_one, window->text);
    own.text = max_i32(min_i32(window->text, two ? text_of_two : text_of_one), 1);
    const int32_t wide = min_i32(parts_em(view, two ? WIDE_WIDTH : NARROW_WIDTH), box.width);
    const int32_t high = min_i32(parts_em(view, two ? WIDE_HEIGHT : NARROW_HEIGHT), box.height);
    struct box sheet = {box.x + (box.width - wide) / 2, box.y + (box.height - high) / 2, wide,
                        high};
    display_fill(display, sheet, parts_em(view, 6), INK_PANEL);
    display_outline(display, sheet, parts_em(view, 6), parts_em(view, 1), INK_ACCENT);
    display_zone(display, &(struct display_zone){.kind = ZONE_KEY, .box = sheet, .value = KEY_F1},
                 NULL);
    struct box inner = parts_inset(sheet, parts_em(view, 18), parts_em(view, 12));
    struct box right = inner;
    if (two) {
        inner = parts_cut_left(&right, inner.width / 2);
        parts_cut_left(&right, parts_em(view, 10));
    }
    for (uint32_t i = 0; i < GROUPS; i++) {
        struct box *column = two && i % 2 == 1 ? &right : &inner;
        if (column->height < parts_em(view, 44))
            continue;
        parts_cut_top(column, draw_group(display, view, *column, i));
        parts_cut_top(column, parts_em(view, 8));
    }
}
