/* viz/views/view_controls.c - the buttons for time, and the hint at what the mouse can do. */
#include "sim/basics.h"
#include "viz/panels/view_parts.h"
#include "viz/views/views.h"

/* In tenths of an em. */
enum { PADDING = 6, GAP = 3, SIGN = 8, WORDS_LEAST = 620, WORDS_WIDTH = 370 };

struct button {
    const char *words, *brief; /* `brief` is NULL if a narrow window does without the button. */
    const char *hint;
    enum control_key key;
    bool shift;
};

static const struct button buttons[] = {
    {"← round", NULL, "Previous round (Shift + Left)", KEY_LEFT, true},
    {"← event", "←", "Previous event (Left)", KEY_LEFT, false},
    {"Pause", "", "Play or pause (Space)", KEY_SPACE, false},
    {"event →", "→", "Next event (Right)", KEY_RIGHT, false},
    {"round →", NULL, "Next round (Shift + Right)", KEY_RIGHT, true},
    {"slower", "-", "Half the speed (-)", KEY_MINUS, false},
    {"faster", "+", "Twice the speed (+)", KEY_PLUS, false},
};

static void draw_button(struct display *display, const struct view *view,
                        const struct button *button, const char *words, struct box *row)
{
    const bool is_play = button->key == KEY_SPACE, playing = view->selection->playing,
               has_words = words[0] != '\0';
    const int32_t side = parts_em(view, SIGN), padding = parts_em(view, PADDING);
    const int32_t wide = parts_width(view, PARTS_SMALL, words) + 2 * padding +
                         (is_play ? side + has_words * padding : 0);
    const struct text_style style = parts_aligned(view, PARTS_SMALL, INK_TEXT, DISPLAY_MIDDLE);
    if (wide > row->width || row->height < side) {
        return;
    }
    const struct box box = parts_cut_right(row, wide);
    struct box inner = parts_inset(box, padding, 0);
    parts_cut_right(row, parts_em(view, button->key == KEY_MINUS ? 3 * GAP : GAP));
    display_fill(display, box, parts_em(view, 3), INK_RAISED);
    display_outline(display, box, parts_em(view, 3), parts_em(view, 1),
                    is_play ? INK_ACCENT : INK_EDGE);
    if (is_play) {
        parts_sign(display, parts_inset(parts_cut_left(&inner, side), 0, (box.height - side) / 2),
                   playing ? PARTS_STOP : PARTS_PLAY, INK_ACCENT);
    }
    parts_write(display, inner, &style, is_play && has_words && !playing ? "Play" : words);
    display_zone(display,
                 &(struct display_zone){
                     .kind = ZONE_KEY, .box = box, .value = button->key, .from = button->shift},
                 button->hint);
}

void view_buttons(struct display *display, const struct view *view, struct box *row, int32_t kept)
{
    const bool is_narrow =
        row->width < parts_em(view, WORDS_LEAST) || row->width - kept < parts_em(view, WORDS_WIDTH);
    for (size_t i = ARRAY_LENGTH(buttons); i-- > 0;) {
        const char *words = is_narrow ? buttons[i].brief : buttons[i].words;
        if (words != NULL && (!buttons[i].shift || view->history->move_count > 0)) {
            draw_button(display, view, &buttons[i], words, row);
        }
    }
}

void view_mouse_hint(struct display *display, const struct view *view, struct box row)
{
    static const char *const with_orders[] = {
        "Right-click a host or a cable for a fault · Drag a VM to migrate it · Click a chart to go "
        "there · The wheel zooms",
        "Right-click a host or a cable for a fault · Drag a VM to migrate it",
        "Right-click: faults · Drag a VM: migrate", NULL};
    static const char *const without[] = {
        "Click a chart to go there · The wheel zooms · Point at anything for its values",
        "Click a chart to go there · The wheel zooms", NULL};
    const struct text_style style = parts_style(view, PARTS_SMALL, INK_TEXT_DIM);
    parts_write(
        display, row, &style,
        parts_fitting(view, PARTS_SMALL, row.width, view->takes_orders ? with_orders : without));
}
