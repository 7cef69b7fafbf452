/* viz/story/story_view.c - draws the lines of a story, alone or beside those of another run. */
#include "viz/story/story_view.h"

#include "base/report_text.h"
#include "sim/basics.h"
#include "viz/captions/caption.h"
#include "viz/panels/view_parts.h"

#include <string.h>

/* In tenths of an em. */
enum {
    GAP = 5,
    ROW = 15,
    LABEL_WIDTH = 48,
    FRAME = 28, /* The edges and the title of a panel. */
    ROUNDS_HEIGHT = 240,
    ACTIVITY_HEIGHT = 92,
    HEADING_HEIGHT = 54,
    WORLD_LEAST = 60,
    ROWS_LEAST = 2, /* So many rows of a comparison have room in a low window. */
};

static struct text_style style_of(const struct view *view, const struct story_line *line)
{
    return parts_style(view, line->step == SIM_NONE ? PARTS_SMALL_BOLD : PARTS_SMALL,
                       line->at > view->selection->at ? INK_TEXT_DIM : INK_TEXT);
}

/* Draws a line's time and label, cutting their room from the left of `row`. Returns the style
 * for the sentence, which is dim if the line is later than the selected instant. */
static struct text_style draw_margin(struct display *display, const struct view *view,
                                     const struct story *story, const struct story_line *line,
                                     struct box *row)
{
    char at[REPORT_FIGURE_BYTES];
    const char *label = story_label(story, line);
    bool is_wrong = line->step == SIM_NONE;
    bool is_alarm = is_wrong || story->steps.items[line->step].role == STEP_FAULT;
    struct text_style time = parts_aligned(view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_END);
    struct text_style tag =
        parts_aligned(view, PARTS_SMALL_BOLD, is_alarm ? INK_ALARM : INK_ACCENT, DISPLAY_MIDDLE);
    parts_write(display, parts_cut_left(row, parts_moment_width(view)), &time,
                report_moment(line->at, at));
    parts_write(display, parts_cut_left(row, parts_em(view, LABEL_WIDTH)), &tag,
                strcmp(label, "->") == 0 ? "→" : label);
    return style_of(view, line);
}

static void add_zone(struct display *display, const struct story_line *line, struct box box,
                     const char *hint)
{
    display_zone(display,
                 &(struct display_zone){.kind = ZONE_INSTANT, .box = box, .from = line->at}, hint);
}

/* ---- one run --------------------------------------------------------------------------------- */

/* Writes the expectation that failed, and returns its height. Without a display it only measures. */
static int32_t draw_expectation(struct display *display, const struct view *view,
                                const struct story *story, struct box box)
{
    const struct text_style style = parts_style(view, PARTS_MONO, INK_TEXT);
    return story->failure != NULL && !story->failure->is_oracle
               ? parts_wrap(display, box, &style, story->failure->text) + parts_em(view, GAP)
               : 0;
}

/* Returns the height of a line in a panel whose inside has this width. */
static int32_t line_height(const struct view *view, const struct story_line *line, int32_t width)
{
    const struct text_style style = style_of(view, line);
    struct box box = {0, 0, width, INT16_MAX};
    parts_cut_left(&box, parts_moment_width(view) + parts_em(view, LABEL_WIDTH));
    return parts_wrap(NULL, box, &style, line->text) + parts_em(view, 3);
}

static int32_t story_height(const struct view *view, int32_t width)
{
    const struct story *story = view->aside->content;
    const struct box inner =
        parts_inset((struct box){0, 0, width, INT16_MAX}, parts_em(view, 8), 0);
    int32_t height = parts_em(view, FRAME + 2) + draw_expectation(NULL, view, story, inner);
    for (uint32_t i = 0; i < story->line_count; i++) {
        height += line_height(view, &story->lines[i], inner.width);
    }
    return height;
}

/* Draws the story. In a low panel, lines are shortened or left out so that the failure stays whole. */
static void draw_story(struct display *display, const struct view *view, struct box box)
{
    const struct story *story = view->aside->content;
    const int32_t least = parts_em(view, ROW);
    struct box rest = parts_panel(display, view, box, "How it went wrong");
    uint32_t wrong = 0;
    parts_cut_top(&rest, draw_expectation(display, view, story, rest));
    while (wrong + 1 < story->line_count && story->lines[wrong].step != SIM_NONE) {
        wrong++;
    }
    const int32_t failure = line_height(view, &story->lines[wrong], rest.width);
    for (uint32_t i = 0; i < story->line_count; i++) {
        const struct story_line *line = &story->lines[i];
        const int32_t room =
            rest.height - (i < wrong ? failure + (int32_t)(wrong - 1 - i) * least : 0);
        const int32_t wanted = line_height(view, line, rest.width);
        if (room < least) {
            continue;
        }
        const struct box whole = parts_cut_top(&rest, wanted < room ? wanted : room);
        struct box row = {whole.x, whole.y, whole.width, parts_em(view, 12)};
        const struct text_style style = draw_margin(display, view, story, line, &row);
        row.height = whole.height;
        parts_wrap(display, row, &style, line->text);
        add_zone(display, line, whole, wanted > room ? line->text : NULL);
    }
}

void story_view_draw(struct display *display, const struct view *view, const struct story *story,
                     int32_t width, int32_t height)
{
    const struct view_aside aside = {story_height, draw_story, story};
    struct view with_story = *view;
    with_story.aside = &aside;
    view_draw(display, &with_story, width, height);
}

/* ---- two runs -------------------------------------------------------------------------------- */

static struct box half_of(const struct view *view, struct box box, uint32_t side)
{
    int32_t width = (box.width - parts_em(view, GAP)) / 2;
    width = max_i32(width, 0);
    return side == 0 ? parts_cut_left(&box, width) : parts_cut_right(&box, width);
}

/* Returns whether the row has the difference or the failure, and so stays in a low panel. */
static bool is_essential(const struct comparison_row *row)
{
    return row->is_difference || (row->lines[0].text[0] != '\0' && row->lines[0].step == SIM_NONE);
}

static bool is_shared(const struct comparison_row *row)
{
    return !is_essential(row) && strcmp(row->lines[0].text, row->lines[1].text) == 0;
}

/* Draws the rows of a comparison. A low panel first leaves out the start that both runs share. */
static void draw_rows(struct display *display, const struct view *view,
                      const struct comparison *comparison, struct box box)
{
    struct box rest = parts_panel(display, view, box, comparison->summary);
    int32_t spare = rest.height / parts_em(view, ROW);
    uint32_t first = 0;
    while ((int32_t)(comparison->row_count - first) > max_i32(spare, 0) &&
           is_shared(&comparison->rows[first])) {
        first++;
    }
    for (uint32_t i = 0; i < comparison->row_count; i++) {
        spare -= is_essential(&comparison->rows[i]);
    }
    for (uint32_t i = first; i < comparison->row_count && rest.height > 0; i++) {
        if (!is_essential(&comparison->rows[i]) && spare-- <= 0) {
            continue;
        }
        struct box row = parts_cut_top(&rest, parts_em(view, ROW));
        if (comparison->rows[i].is_difference) {
            display_outline(display, row, parts_em(view, 3), parts_em(view, 1), INK_WARNING);
        }
        for (uint32_t side = 0; side < COMPARISON_SIDES; side++) {
            const struct story_line *line = &comparison->rows[i].lines[side];
            struct box cell = half_of(view, row, side);
            if (line->text[0] != '\0') {
                add_zone(display, line, cell, line->text);
                struct text_style style =
                    draw_margin(display, view, comparison->stories[side], line, &cell);
                parts_write(display, cell, &style, line->text);
            }
        }
    }
}

/* Draws a run's heading: the inputs that set it apart, its verdict, and what happens at the instant. */
static void draw_heading(struct display *display, const struct view *view,
                         const struct side_by_side *both, uint32_t side, struct box box)
{
    const struct story *story = both->comparison->stories[side];
    struct text_style large = parts_style(view, PARTS_LARGE, INK_TEXT);
    const struct text_style verdict =
        parts_style(view, PARTS_SMALL, story->failure != NULL ? INK_ALARM : INK_TEXT_DIM);
    const struct text_style plain = parts_style(view, PARTS_PLAIN, INK_TEXT);
    const struct box top = parts_cut_top(&box, parts_em(view, 22));
    struct box middle = parts_cut_top(&box, parts_em(view, 13));
    struct report_text title = {0};
    char words[CAPTION_BYTES];

    report_add(&title, "%s · %s", side == 0 ? "A" : "B", both->titles[side].brief.bytes);
    while (large.size > view->text &&
           display_text_width(title.bytes, large.size, large.face) > top.width) {
        large.size--;
    }
    parts_write(display, top, &large, title.bytes);
    display_zone(display, &(struct display_zone){.kind = ZONE_HINT, .box = top},
                 both->titles[side].whole.bytes);

    struct report_text sentence = {0};
    caption_notice(view->history, words);
    if (story->failure != NULL || words[0] != '\0') {
        report_add(&sentence, "%s: %s", story_verdict(story),
                   story->failure != NULL ? story->failure->text : words);
    } else {
        caption_run(view->history, words);
        report_add(&sentence, "%s", words);
    }
    const char *reason = view_verdict(display, view, &middle, sentence.bytes);
    view_write_clauses(display, middle, &verdict, reason, 0);

    view_sentence(view, words, sizeof words);
    view_write_clauses(display, box, &plain, words, 0);
}

/* Returns whether the comparison is about migrations at the selected instant. */
static bool shows_rounds(const struct view *view)
{
    const struct selection *selection = view->selection;
    return (view_move(view) != NULL || view->compared != NULL) &&
           (selection->view == VIEW_MIGRATION ||
            ((selection->follows & FOLLOW_VIEW) != 0 && selection->view != VIEW_FAILOVER));
}

/* Draws a run's memory and rounds and, as far as there is room, its activity and its world. */
static void draw_migration(struct display *display, const struct view *view, struct box box,
                           int32_t world)
{
    const int32_t rounds = parts_em(view, ROUNDS_HEIGHT),
                  activity = parts_em(view, ACTIVITY_HEIGHT);
    if (box.height >= world + rounds + activity) {
        view_world(display, view, arrange_cut_top(view, &box, world));
    }
    const int32_t spare = box.height - rounds - activity;
    struct box row = arrange_cut_top(
        view, &box, spare < -activity / 3 ? box.height : rounds + (spare > 0 ? spare / 2 : 0));
    if (view->pages != NULL && pages_recorded(view->pages) && row.width >= parts_em(view, 320)) {
        const int32_t wide = row.width * 30 / 100, least = parts_em(view, 135);
        view_pages(display, view, parts_cut_left(&row, wide > least ? wide : least));
        parts_cut_left(&row, parts_em(view, GAP));
    }
    view_rounds(display, view, row);
    view_migration_activity(display, view, box);
}

static void draw_world(struct display *display, const struct view *view, struct box box)
{
    const int32_t high = view_world_height(view, box.width, false);
    const bool has_strips =
        box.height - high >= parts_em(view, 100) && view_strips_height(view) > 0;
    view_world(display, view, arrange_cut_top(view, &box, has_strips ? high : box.height));
    arrange_strips(display, view, box, NULL);
}

/* Returns the most height that the rows of a comparison may take from `box`. They leave room for the
 * headings and timelines of both runs, and for the hosts unless the window is too low for that. */
static int32_t room_for_rows(const struct view views[COMPARISON_SIDES], struct box box)
{
    const struct view *view = &views[0];
    const int32_t width = half_of(view, box, 0).width;
    const int32_t least = parts_em(view, FRAME + 2) + (ROWS_LEAST * parts_em(view, ROW));
    int32_t lanes = 0;
    int32_t world = 0;
    for (uint32_t i = 0; i < COMPARISON_SIDES && width > 0; i++) {
        lanes = max_i32(lanes, view_timeline_height(&views[i]));
        world = max_i32(world, view_world_height(&views[i], width, true));
    }

    const int32_t room = box.height - lanes - parts_em(view, HEADING_HEIGHT + (2 * GAP));
    return room - world >= least ? room - world : max_i32(room, least);
}

/* Draws one run in its half of `box`. Both runs get the same layout. */
static void draw_run(struct display *display, const struct view views[COMPARISON_SIDES],
                     const struct side_by_side *both, uint32_t side, struct box box)
{
    const struct view *view = &views[side];
    int32_t lanes = 0, world = 0;
    box = half_of(view, box, side);
    draw_heading(
        display, view, both, side,
        parts_inset(parts_cut_top(&box, parts_em(view, HEADING_HEIGHT)), parts_em(view, 8), 0));
    for (uint32_t i = 0; i < COMPARISON_SIDES && box.width > 0; i++) {
        const int32_t own_lanes = view_timeline_height(&views[i]),
                      own_world = view_world_height(&views[i], box.width, true);
        lanes = max_i32(lanes, own_lanes);
        world = max_i32(world, own_world);
    }
    const struct box timeline = parts_cut_bottom(&box, lanes);
    parts_cut_bottom(&box, parts_em(view, GAP));
    if (timeline.width <= 0 || timeline.height <= 0) {
        return;
    }
    if (box.height > 0 && shows_rounds(view)) {
        draw_migration(display, view, box, world);
    } else if (box.height >= parts_em(view, WORLD_LEAST)) {
        draw_world(display, view, box);
    }
    view_timeline(display, view, timeline);
}

/* Returns a selection for another run, with the same instant and the VM of the same name. A run
 * without that VM shows the VM of its first migration, or else its first VM. */
static struct selection selection_in(const struct history *other, const struct view *view)
{
    struct selection selection = *view->selection;
    const char *name = selection.vm != SIM_NONE ? view->history->vms[selection.vm].name : "";
    selection.at = min_i64(selection.at, other->end);
    selection.vm = selection.move = SIM_NONE;
    selection.event = 0;
    for (uint32_t i = 0; i < other->vm_count; i++) {
        if (strcmp(other->vms[i].name, name) == 0) {
            selection.vm = i;
        }
    }
    if (selection.vm == SIM_NONE && other->vm_count > 0) {
        const bool has_moved = other->move_count > 0 && other->moves[0].vm != SIM_NONE;
        selection.vm = has_moved ? other->moves[0].vm : 0;
    }
    return selection;
}

/* Widens the axes, unless the user has chosen them, so that they show the migrations of both runs. */
static void share_axes(struct selection *own, struct selection *other,
                       const struct view *other_view)
{
    const struct history_move *move = view_move(other_view);
    if ((own->follows & FOLLOW_AXES) != 0 && move != NULL && shows_rounds(other_view)) {
        const sim_time end =
            move->until < other_view->history->end ? move->until : other_view->history->end;
        other->from = own->from = move->ordered < own->from ? move->ordered : own->from;
        other->until = own->until = end > own->until ? end : own->until;
    }
}

static void draw_controls(struct display *display, const struct view *view, struct box row)
{
    const struct text_style clock = parts_aligned(view, PARTS_LARGE, INK_ACCENT, DISPLAY_END);
    char at[REPORT_FIGURE_BYTES];
    parts_write(display, parts_cut_right(&row, 2 * parts_moment_width(view)), &clock,
                report_moment(view->selection->at, at));
    view_buttons(display, view, &row, 0);
    const struct text_style dim = parts_aligned(view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_MIDDLE);
    char speed[64];
    view_speed_words(view->selection->speed, speed);
    parts_write(display, parts_cut_right(&row, parts_em(view, 100)), &dim, speed);
    view_mouse_hint(display, view, row);
}

void story_view_draw_both(struct display *display, const struct view *view,
                          const struct side_by_side *both, int32_t width, int32_t height)
{
    const struct comparison *comparison = both->comparison;
    const uint32_t own = comparison->stories[0]->steps.history == view->history ? 0 : 1,
                   other = 1 - own;
    struct history *history = comparison->stories[other]->steps.history;
    struct selection own_selection = *view->selection,
                     other_selection = selection_in(history, view);

    struct view views[COMPARISON_SIDES] = {*view, *view};
    views[own].selection = &own_selection;
    views[other] = (struct view){.history = history,
                                 .pages = both->other_pages,
                                 .selection = &other_selection,
                                 .text = view->text,
                                 .compared = view_move(view)};
    views[own].compared = view_move(&views[other]);
    struct view_scales scales = {0};
    views[own].scales = views[other].scales = &scales;
    share_axes(&own_selection, &other_selection, &views[other]);

    const int32_t gap = parts_em(view, GAP);
    struct box rest = parts_inset(view_begin(display, width, height), gap, gap);
    /* The bar is drawn after the other run, whose zones are changed below. */
    struct box change = rest;
    if (view->change != NULL) {
        parts_cut_bottom(&rest, parts_em(view, VIEW_CHANGE_HEIGHT) + gap);
    }
    const struct box controls =
        parts_inset(arrange_cut_top(view, &rest, parts_em(view, 17)), parts_em(view, 8), 0);
    const int32_t wanted =
        parts_em(view, FRAME + 2) + (int32_t)comparison->row_count * parts_em(view, ROW);
    int32_t most;
    if (!shows_rounds(&views[own])) {
        most = room_for_rows(views, rest);
    } else {
        most = rest.height / (comparison->stories[0]->failure != NULL ? 3 : 6);
    }
    const struct box rows = parts_cut_bottom(&rest, wanted < most ? wanted : most);
    parts_cut_bottom(&rest, gap);

    /* The charts of the run that is drawn last are measured first, and then cleared away. */
    draw_run(display, views, both, own, rest);
    (void)view_begin(display, width, height);
    draw_run(display, views, both, other, rest);
    /* Clicks act on the view's run, in which the other run's numbers of VMs and events mean nothing. */
    for (uint32_t i = 0; i < display->zone_count; i++) {
        struct display_zone *zone = &display->zones[i];
        if (zone->kind == ZONE_TIME) {
            zone->kind = ZONE_TIME;
        } else if (zone->kind == ZONE_ROUND) {
            zone->kind = ZONE_INSTANT;
        } else {
            zone->kind = ZONE_HINT;
        }
        zone->part.kind = PART_NONE;
    }

    draw_run(display, views, both, own, rest);
    view_change(display, view, &change, "Key B shows the new run alone");
    draw_controls(display, view, controls);
    if (rows.width > 0 && rows.height > 0) {
        draw_rows(display, view, comparison, rows);
    }
    view_overlays(display, view);
}
