/* viz/views/views.c - the table of views, and what the window has around each. */
#include "viz/views/views.h"

#include "base/report_text.h"
#include "base/text_ends.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "viz/captions/caption.h"
#include "viz/panels/view_parts.h"
#include "viz/views/view_orders.h"

#include <stdio.h>
#include <string.h>

const struct view_row *const view_rows[VIEW_KINDS] = {
    [VIEW_OVERVIEW] = &overview_row, [VIEW_MIGRATION] = &migration_row,
    [VIEW_FAILOVER] = &failover_row, [VIEW_STORAGE] = &storage_row,
    [VIEW_REPLICA] = &replica_row,   [VIEW_PATCH] = &patch_row,
};

/* A translation and a zoomed node are parts of one view each. */
static enum view_kind shown(const struct selection *selection)
{
    return selection->walk ? VIEW_MIGRATION : selection->zoomed ? VIEW_OVERVIEW : selection->view;
}

/* ---- the caption ------------------------------------------------------------------------------------------------- */

void view_speed_words(uint32_t speed, char out[64])
{
    if (speed == VIEW_SPEED_MOST)
        snprintf(out, 64, "full speed");
    else if (speed == VIEW_SPEED_REAL)
        snprintf(out, 64, "real time");
    else if (speed < VIEW_SPEED_REAL)
        snprintf(out, 64, "1/%u of real time", 1u << (VIEW_SPEED_REAL - speed));
    else
        snprintf(out, 64, "%u × real time", 1u << (speed - VIEW_SPEED_REAL));
}

/* The instant, and how fast time goes; or how far it is from the mark. */
static void draw_clock(struct display *display, const struct view *view, struct box box)
{
    const struct selection *selection = view->selection;
    char words[64], figure[REPORT_FIGURE_BYTES];
    struct text_style large = parts_aligned(view, PARTS_LARGE, INK_ACCENT, DISPLAY_END);
    struct text_style small = parts_aligned(view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_END);
    struct box top = parts_cut_top(&box, parts_em(view, 22));
    parts_write(display, top, &large, report_moment(selection->at, figure));
    if (selection->mark != SIM_NEVER) {
        sim_time span = selection->at - selection->mark;
        snprintf(words, sizeof words, "%s %s the mark",
                 report_time(span < 0 ? -span : span, figure), span < 0 ? "before" : "after");
    } else {
        view_speed_words(selection->speed, words);
    }
    struct text_style help = parts_aligned(view, PARTS_SMALL_BOLD, INK_ACCENT, DISPLAY_END);
    struct box row = parts_cut_top(&box, parts_em(view, 14));
    int32_t key = parts_write(display, row, &help, "F1 help");
    display_zone(display,
                 &(struct display_zone){.kind = ZONE_KEY,
                                        .box = {row.x + row.width - key, row.y, key, row.height},
                                        .value = KEY_F1},
                 NULL);
    parts_cut_right(&row, key + parts_em(view, 8));
    if (parts_width(view, PARTS_SMALL, words) > row.width && selection->mark == SIM_NEVER &&
        strstr(words, " real") != NULL)
        memcpy(words + strcspn(words, " "), "×", sizeof "×");
    parts_write(display, row, &small, words);
}

void view_sentence(const struct view *view, char *out, size_t capacity)
{
    const struct selection *selection = view->selection;
    char now[CAPTION_BYTES];
    uint32_t vm = selection->vm, move = selection->move;
    if (move == SIM_NONE && vm != SIM_NONE)
        move = history_move_of(view->history, vm, selection->at);
    /* Of many VMs, one that nobody chose is told of only while it moves or waits for its disks. */
    bool is_news = vm != SIM_NONE &&
                   (shown(selection) == VIEW_MIGRATION ||
                    (shown(selection) == VIEW_STORAGE &&
                     history_stalled_since(&view->history->vms[vm], selection->at) != SIM_NEVER));
    if ((selection->follows & FOLLOW_VM) != 0 && !is_news) {
        vm = view->history->vm_count == 1 ? vm : SIM_NONE;
        move = SIM_NONE;
    }
    caption_at(view->history, vm, move, selection->at, now);
    snprintf(out, capacity, "%s", now);
}

static bool fits_in(struct box box, const struct text_style *style, const char *words)
{
    const struct box endless = {0, 0, box.width, INT16_MAX};
    return display_text_width(words, style->size, style->face) <= box.width ||
           (box.height >= 2 * (style->size * 14 / 10) &&
            parts_wrap(NULL, endless, style, words) <= box.height);
}

/* Drops the ends of a sentence behind the byte `kept`, each from a `separator` on, until it fits. */
static void shorten(char shown[CAPTION_BYTES + sizeof "; …"], const char *sentence, size_t kept,
                    char separator, struct box box, const struct text_style *style)
{
    for (size_t length = strnlen(sentence, CAPTION_BYTES); length-- > kept;) {
        if (sentence[length] == separator && length + 1 < strlen(shown) &&
            !fits_in(box, style, shown))
            snprintf(shown, CAPTION_BYTES + sizeof "; …", "%.*s%s", (int)length, sentence,
                     separator == ';' ? "; …" : " …");
    }
}

void view_write_clauses(struct display *display, struct box box, const struct text_style *style,
                        const char *sentence, size_t caveat_at)
{
    char shown[CAPTION_BYTES + sizeof "; …"];
    snprintf(shown, sizeof shown, "%.*s", (int)CAPTION_BYTES, sentence);
    if (!fits_in(box, style, shown)) {
        char lines[CAPTION_BYTES];
        snprintf(lines, sizeof lines, "%s", sentence);
        for (char *end = strstr(lines, "; "); end != NULL; end = strstr(end, "; "))
            end[1] = '\n';
        display_zone(display, &(struct display_zone){.kind = ZONE_HINT, .box = box}, lines);
    }

    shorten(shown, sentence, caveat_at > 0 ? caveat_at + 1 : 0, ';', box, style);
    shorten(shown, sentence, 1, ' ', box, style);
    if (box.height >= 2 * (style->size * 14 / 10))
        parts_wrap(display, box, style, shown);
    else
        parts_write(display, box, style, shown);
}

const char *view_verdict(struct display *display, const struct view *view, struct box *row,
                         const char *sentence)
{
    static const struct {
        const char *word;
        enum parts_sign sign;
        enum ink ink;
        int32_t radius; /* In tenths of an em. */
    } looks[] = {{"PASS", PARTS_CHECK, INK_GOOD, 7},
                 {"FAIL", PARTS_CROSS, INK_ALARM, 0},
                 {"UNKNOWN", PARTS_QUESTION, INK_WARNING, 3}};
    size_t i = 0;
    while (i < ARRAY_LENGTH(looks) && strcasecmp(looks[i].word, view->history->verdict) != 0)
        i++;
    if (i == ARRAY_LENGTH(looks))
        return sentence;

    char words[32];
    snprintf(words, sizeof words, "%s%s", looks[i].word,
             view->history->caveat_at > 0 ? CAPTION_WITH_CAVEAT : "");
    const struct text_style style = parts_style(view, PARTS_BOLD, INK_TEXT_ON_ACCENT);
    const int32_t side = parts_em(view, 9), gap = parts_em(view, 5);
    struct box badge = parts_cut_left(row, side + parts_width(view, PARTS_BOLD, words) + 3 * gap);
    parts_cut_left(row, gap);
    display_fill(display, badge, parts_em(view, looks[i].radius), looks[i].ink);
    parts_cut_left(&badge, gap);
    parts_sign(display, parts_inset(parts_cut_left(&badge, side), 0, (badge.height - side) / 2),
               looks[i].sign, INK_TEXT_ON_ACCENT);
    parts_cut_left(&badge, gap);
    parts_write(display, badge, &style, words);

    if (text_begins_with(sentence, words))
        sentence += strlen(words);
    else if (text_begins_with(sentence, looks[i].word))
        sentence += strlen(looks[i].word);
    return sentence + strspn(sentence, ": ");
}

/* Draws the caption at the top of `rest`. The verdict gets a second line if one would end within its
 * first clause or its caveat. */
static void draw_caption(struct display *display, const struct view *view, struct box *rest)
{
    char now[CAPTION_BYTES], run[CAPTION_BYTES];
    view_sentence(view, now, sizeof now);
    size_t caveat_at = caption_run(view->history, run);
    struct box inner = parts_inset(parts_cut_top(rest, parts_em(view, 39)), parts_em(view, 8), 0);
    draw_clock(display, view,
               parts_cut_right(&inner, parts_em(view, view->history->end >= 120 * SIM_S ||
                                                              view->selection->mark != SIM_NEVER
                                                          ? 200
                                                      : inner.width < parts_em(view, 600) ? 90
                                                                                          : 140)));
    parts_cut_right(&inner, parts_em(view, 10));
    /* As large as it fits. */
    struct text_style style = parts_style(view, PARTS_LARGE, INK_TEXT);
    while (style.size > view->text && display_text_width(now, style.size, style.face) > inner.width)
        style.size--;
    view_write_clauses(display, parts_cut_top(&inner, parts_em(view, 22)), &style, now, 0);
    struct text_style dim = parts_style(view, PARTS_PLAIN, INK_TEXT_DIM);
    struct box row = parts_cut_top(&inner, parts_em(view, 14));
    const char *sentence = "V shows the verdict.";
    if (view->selection->hides_verdict) {
        caveat_at = 0;
    } else {
        sentence = view_verdict(display, view, &row, run);
        const size_t skipped = (size_t)(sentence - run);
        caveat_at = caveat_at > skipped ? caveat_at - skipped : 0;
    }
    char needed[CAPTION_BYTES];
    const size_t kept = caveat_at > 0 ? caveat_at + 1 : 0;
    snprintf(needed, sizeof needed, "%.*s; …", (int)(kept + strcspn(sentence + kept, ";")),
             sentence);
    if (!fits_in(row, &dim, sentence) && !fits_in(row, &dim, needed) &&
        rest->height >= parts_em(view, 300))
        row.height += parts_cut_top(rest, parts_em(view, 14)).height;
    view_write_clauses(display, row, &dim, sentence, caveat_at);
}

/* ---- the window -------------------------------------------------------------------------------------------------- */

/* "F Failover"; the letter is its key. */
static void draw_tab(struct display *display, const struct view *view, struct box *row,
                     const struct view_row *tab, bool is_on, bool is_brief)
{
    const char *title = is_brief && !is_on ? "" : tab->title;
    const char letter[] = {tab->letter, '\0'};
    int32_t pad = parts_em(view, 7), key = parts_width(view, PARTS_SMALL_BOLD, letter) +
                                           (title[0] != '\0' ? parts_em(view, 5) : 0);
    int32_t wide = key + parts_width(view, PARTS_SMALL, title) + 2 * pad;
    struct text_style bold =
        parts_style(view, PARTS_SMALL_BOLD, is_on ? INK_TEXT_ON_ACCENT : INK_ACCENT);
    struct text_style plain = parts_style(view, PARTS_SMALL, is_on ? INK_TEXT_ON_ACCENT : INK_TEXT);
    if (wide > row->width)
        return;
    struct box box = parts_cut_left(row, wide), inner = parts_inset(box, pad, 0);
    parts_cut_left(row, parts_em(view, 4));
    display_fill(display, box, parts_em(view, 3), is_on ? INK_ACCENT : INK_PANEL);
    parts_write(display, parts_cut_left(&inner, key), &bold, letter);
    parts_write(display, inner, &plain, title);
    display_zone(display, &(struct display_zone){.kind = ZONE_KEY, .box = box, .value = tab->key},
                 is_brief ? tab->title : NULL);
}

/* What the colours of the wires mean, for the traffic that this run can have. */
static void draw_traffic_legend(struct display *display, const struct view *view, struct box *line)
{
    const struct history *history = view->history;
    const bool occurs[HISTORY_CLASSES] = {history->move_count > 0, history->disk_count > 0,
                                          history->cluster_count > 0, true,
                                          parts_class_ink(history, HISTORY_HTTP) == INK_REPLICA};
    int32_t wide = 0;
    for (enum history_class class = 0; class < HISTORY_CLASSES; class ++)
        wide += occurs[class] ? parts_width(view, PARTS_SMALL, parts_class_word(history, class)) +
                                    parts_em(view, 26)
                              : 0;
    struct box row = parts_cut_right(line, wide <= line->width / 2 ? wide : 0);
    for (enum history_class class = 0; class < HISTORY_CLASSES; class ++) {
        if (occurs[class])
            parts_legend(display, view, &row,
                         &(struct parts_sample){.ink = parts_class_ink(history, class)},
                         parts_class_word(history, class));
    }
}

static void draw_tabs(struct display *display, const struct view *view, struct box row)
{
    static const struct view_row automatic = {.title = "Automatic", .letter = 'A', .key = KEY_A};
    const struct view_row cell = {.title = view->selection->cell, .letter = 'C', .key = KEY_C};
    const struct view_row *tabs[VIEW_KINDS + 2], *present = view_rows[shown(view->selection)];
    uint32_t count = 0;
    int32_t wide = 0;
    for (enum view_kind kind = 0; kind < VIEW_KINDS; kind++) {
        if (view_rows[kind] == present ||
            view_rows[kind]->claim(view->history, view->selection).weight != WEIGHT_EMPTY)
            tabs[count++] = view_rows[kind];
    }
    if ((view->selection->follows | FOLLOW_SPEED) != FOLLOW_ALL)
        tabs[count++] = &automatic;
    if (cell.title[0] != '\0')
        tabs[count++] = &cell;
    for (uint32_t i = 0; i < count; i++)
        wide += parts_width(view, PARTS_SMALL, tabs[i]->title) + parts_em(view, 31);
    view_buttons(display, view, &row, wide);
    const bool is_brief = wide > row.width;
    for (uint32_t i = 0; i < count; i++)
        draw_tab(display, view, &row, tabs[i], tabs[i] == present,
                 is_brief &&
                     (tabs[i] != &cell ||
                      parts_width(view, PARTS_SMALL, cell.title) + parts_em(view, 31) > row.width));
}

static void draw_notice(struct display *display, const struct view *view, struct box box)
{
    struct text_style style = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT);
    display_fill(display, box, parts_em(view, 3), INK_ALARM_SOFT);
    parts_write(display, parts_inset(box, parts_em(view, 8), 0), &style, view->notice);
}

void view_change(struct display *display, const struct view *view, struct box *rest,
                 const char *action)
{
    if (view->change == NULL) {
        return;
    }
    const struct box box = parts_cut_bottom(rest, parts_em(view, VIEW_CHANGE_HEIGHT));
    parts_cut_bottom(rest, parts_em(view, 5));
    const struct text_style style = parts_style(view, PARTS_SMALL_BOLD, INK_TEXT_ON_ACCENT);
    const struct text_style key =
        parts_aligned(view, PARTS_SMALL_BOLD, INK_TEXT_ON_ACCENT, DISPLAY_END);
    const char *change = view->selection->hides_verdict ? "" : view->change;
    struct box row = parts_inset(box, parts_em(view, 8), 0);
    const int32_t wide = parts_width(view, PARTS_SMALL_BOLD, action) + parts_em(view, 10);
    const bool fits = parts_width(view, PARTS_SMALL_BOLD, change) + wide <= row.width;
    display_fill(display, box, parts_em(view, 3), INK_ACCENT);
    parts_write(display, parts_cut_right(&row, fits ? wide : parts_em(view, 15)), &key,
                fits ? action : "B");
    parts_write(display, row, &style, change);
    display_zone(display, &(struct display_zone){.kind = ZONE_KEY, .box = box, .value = KEY_B},
                 fits ? NULL : change);
}

struct box view_begin(struct display *display, int32_t width, int32_t height)
{
    display_begin(display, width, height);
    display_fill(display, display->whole, 0, INK_BACKGROUND);
    return display->whole;
}

void view_panels(struct display *display, const struct view *view, struct box box)
{
    SIM_ASSERT(view->text > 0);
    SIM_ASSERT(view->selection->view < VIEW_KINDS);
    int32_t gap = parts_em(view, 5);
    struct box rest = parts_inset(box, gap, gap);
    if (view->notice != NULL && view->notice[0] != '\0')
        draw_notice(display, view, arrange_cut_top(view, &rest, parts_em(view, 20)));
    view_change(display, view, &rest, "Key B shows both runs");
    draw_caption(display, view, &rest);
    draw_tabs(display, view, arrange_cut_top(view, &rest, parts_em(view, 16)));
    if (rest.height >= parts_em(view, 300)) {
        struct box line =
            parts_inset(parts_cut_bottom(&rest, parts_em(view, 10)), parts_em(view, 8), 0);
        parts_cut_bottom(&rest, parts_em(view, 4));
        draw_traffic_legend(display, view, &line);
        view_mouse_hint(display, view, line);
    }
    /* A small window has fewer lanes, but keeps them down to the one for what a fault has caused. */
    int32_t high = view_timeline_height(view);
    int32_t least = parts_em(view, 62);
    if (view->history->lack_count > 0 && view->history->fault_count > 0)
        least += parts_em(view, view->history->move_count > 0 ? 2 * 18 : 18);
    while (high > least && high > rest.height / 5)
        high -= parts_em(view, 18);
    const struct view_row *row = view_rows[shown(view->selection)];
    struct room room = {.timeline = parts_cut_bottom(&rest, high)};
    struct view below = *view;
    parts_cut_bottom(&rest, gap);
    room.rest = rest;
    below.margin = row->margin > 0 ? parts_em(view, row->margin) : 0;
    if (rest.width > 0 && rest.height > 0)
        row->draw(display, view, &room);
    if (room.timeline.width > 0 && room.timeline.height > 0)
        view_timeline(display, &below, room.timeline);
}

/* Draws the events over the right of a window that does not have them, while a filter is typed. */
static void draw_missing_filter(struct display *display, const struct view *view)
{
    for (uint32_t i = 0; i < display->zone_count; i++) {
        if (display->zones[i].kind == ZONE_FILTER)
            return;
    }
    struct box rest = parts_inset(display->whole, parts_em(view, 5), parts_em(view, 5));
    parts_cut_top(&rest, parts_em(view, 60));
    const struct box box = parts_cut_right(&rest, parts_em(view, 300));
    view_events(display, view, box);
    display_outline(display, box, parts_em(view, 4), parts_em(view, 1), INK_ACCENT);
}

void view_overlays(struct display *display, const struct view *view)
{
    struct box whole = display->whole;
    if (view->selection->help) {
        view_help(display, view, whole);
        return;
    }
    if (view->selection->filter_typed)
        draw_missing_filter(display, view);
    if (view_orders_draw(display, view))
        return;
    const struct display_zone *zone = display_zone_at(display, view->selection->mouse, UINT32_MAX);
    if (zone != NULL && zone->hint_count > 0) {
        char hint[1024];
        snprintf(hint, sizeof hint, "%.*s", (int)zone->hint_count,
                 display->text + zone->hint_first);
        parts_tip(display, view, whole, view->selection->mouse, hint);
    }
}

void view_draw(struct display *display, const struct view *view, int32_t width, int32_t height)
{
    view_panels(display, view, view_begin(display, width, height));
    view_overlays(display, view);
}
