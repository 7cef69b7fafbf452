/* viz/views/migration.c - one migration: the memory at both ends, the rounds, and the effect on
 * clients. */
#include "viz/views/views.h"

#include "sim/basics.h"
#include "viz/panels/view_parts.h"
#include "viz/panels/view_pause.h"
#include "viz/panels/view_postcopy.h"
#include "viz/panels/view_streams.h"

/* Heights, in tenths of an em. */
enum { ROUNDS_LEAST = 190, ROUNDS_USUAL = 230, ACTIVITY_LEAST = 56 };

/* The widths that the rounds keep beside the pause, in tenths of an em: at least, and for each round. */
enum { ROUNDS_WIDTH_LEAST = 340, ROUND_WIDTH = 30 };

static const enum strip_topic topics[] = {STRIPS_GUEST,  STRIPS_LINKS, STRIPS_LINES,
                                          STRIPS_MEMORY, STRIPS_DISKS, STRIPS_END};

static bool goes_on(const struct history_move *move, sim_time at)
{
    return move->from <= at && at < move->until;
}

/* Chooses the migration to show. Among migrations in progress, that is the selected VM's, or
 * else the last to end, so that the selection stays stable. With none in progress, it is the
 * last that ended, or else the first. */
static const struct history_move *choose(const struct history *history,
                                         const struct selection *selection)
{
    const struct history_move *found = &history->moves[0];
    for (uint32_t i = 0; i < history->move_count; i++) {
        const struct history_move *move = &history->moves[i];
        if (move->vm == selection->vm && goes_on(move, selection->at)) {
            return move;
        }
        if (move->from <= selection->at &&
            (found->from > selection->at || move->until > found->until)) {
            found = move;
        }
    }
    return found;
}

/* Returns how relevant the migration view is at the selected time, and the VM and time range that
 * it would show. A migration of the VM that the user chose is preferred. */
static struct view_claim claim(const struct history *history, const struct selection *selection)
{
    if (history->move_count == 0) {
        return (struct view_claim){.weight = WEIGHT_EMPTY, .vm = SIM_NONE};
    }
    uint32_t own = (selection->follows & FOLLOW_VM) == 0 && selection->vm != SIM_NONE
                       ? history_move_of(history, selection->vm, selection->at)
                       : SIM_NONE;
    const struct history_move *move =
        own != SIM_NONE ? &history->moves[own] : choose(history, selection);
    sim_time from = move->from < move->until ? move->from : move->ordered;
    struct view_claim made = arrange_claim(
        history, selection->at, (struct view_claim){WEIGHT_BUSY, move->vm, from, move->until});
    for (uint32_t i = 0; own == SIM_NONE && i < history->move_count; i++) {
        const struct history_move *other = &history->moves[i];
        if (other->ordered <= selection->at && selection->at < other->until) {
            made.weight = WEIGHT_BUSY;
        }
    }
    if (made.weight == WEIGHT_IDLE && history->vm_count == 1 && history->cluster_count == 0) {
        made.weight = WEIGHT_SUBJECT;
    }
    return made;
}

void view_migration_activity(struct display *display, const struct view *view, struct box rest)
{
    const int32_t postcopy = arrange_shows(view, LAYER_STRIPS) ? view_postcopy_height(view) : 0;
    if (postcopy > 0 && rest.width > 0 && rest.height >= parts_em(view, ACTIVITY_LEAST)) {
        const bool shares = rest.height - postcopy >= parts_em(view, ACTIVITY_LEAST + 5);
        view_postcopy(display, view, arrange_cut_top(view, &rest, shares ? postcopy : rest.height));
    }

    const int32_t streams = arrange_shows(view, LAYER_STRIPS) ? view_streams_height(view) : 0;
    if (streams > 0 && rest.width > 0 && rest.height >= parts_em(view, ACTIVITY_LEAST)) {
        const bool shares = rest.height - streams >= parts_em(view, ACTIVITY_LEAST + 5);
        view_streams(display, view, arrange_cut_top(view, &rest, shares ? streams : rest.height));
    }
    arrange_strips(display, view, rest, topics);
}

/* Returns how much of `height` the rounds take. The rest is for the streams and the strips. */
static int32_t rounds_height(const struct view *view, int32_t height)
{
    const int32_t streams = view_streams_height(view) + view_postcopy_height(view),
                  least = parts_em(view, streams > 0 ? ROUNDS_LEAST : ROUNDS_USUAL);
    int32_t high = height * (streams > 0 ? 48 : 58) / 100;
    high = min_i32(high, height - streams);
    high = max_i32(high, least);
    return arrange_strips_height(view, topics) > 0 &&
                   height - high >= parts_em(view, ACTIVITY_LEAST + 5)
               ? high
               : height;
}

/* Draws the rounds, and the pause beside them. Where both do not fit, the pause shows only while it lasts. */
static void draw_rounds_and_pause(struct display *display, const struct view *view, struct box box)
{
    if (view_pause_height(view) == 0) {
        view_rounds(display, view, box);
        return;
    }

    const struct history_move *move = view_move(view);
    const bool is_paused = move->paused < view->selection->at &&
                           view->selection->at < min_i64(move->resumed, move->until);
    const int32_t left_width = box.width - parts_em(view, VIEW_PAUSE_WIDTH);
    const bool is_wide = left_width >= parts_em(view, ROUNDS_WIDTH_LEAST);
    const bool rounds_fit = left_width >= (int64_t)move->round_count * parts_em(view, ROUND_WIDTH);
    if (is_wide && (rounds_fit || is_paused || view->selection->at == move->paused)) {
        view_pause(display, view, parts_cut_right(&box, parts_em(view, VIEW_PAUSE_WIDTH)));
        parts_cut_right(&box, parts_em(view, 5));
        view_rounds(display, view, box);
    } else if (is_paused) {
        view_pause(display, view, box);
    } else {
        view_rounds(display, view, box);
    }
}

static void draw(struct display *display, const struct view *view, struct room *room)
{
    struct box *rest = &room->rest;
    const bool walks = view->selection->walk, rounds = arrange_shows(view, LAYER_ROUNDS);
    const bool middle = walks || rounds || arrange_strips_height(view, topics) > 0;
    const struct history_move *move = view_move(view);
    const bool pages = arrange_shows(view, LAYER_PAGES) && view->pages != NULL &&
                       pages_recorded(view->pages) && (move == NULL || move->vm != SIM_NONE);
    const int32_t width = rest->width,
                  kept = middle || pages ? parts_em(view, pages ? 660 : 500) : 0;

    if (walks) {
        arrange_world(display, view, rest, rest->height * 2 / 3);
    } else if (rounds && arrange_is_low(display, view) &&
               rest->height - view_world_height(view, width, true) < parts_em(view, ROUNDS_LEAST)) {
        arrange_events(display, view, room,
                       kept); /* A low window leaves the hosts to the overview. */
    } else {
        arrange_world_and_events(display, view, room, kept, rest->height * 3 / 4);
    }
    if (rest->height < parts_em(view, 60)) {
        return;
    }

    if (pages && (width >= parts_em(view, 500) || !middle)) {
        const int32_t wide = width * 24 / 100,
                      least = parts_em(view, width >= parts_em(view, 620) ? 220 : 170);
        view_pages(display, view,
                   arrange_cut_side(view, room,
                                    !middle        ? rest->width
                                    : wide > least ? wide
                                                   : least,
                                    false));
    }

    if (walks) {
        view_walk(display, view, *rest);
        return;
    }
    if (rounds && rest->width > 0) {
        draw_rounds_and_pause(display, view,
                              arrange_cut_top(view, rest, rounds_height(view, rest->height)));
    }
    view_migration_activity(display, view, *rest);
}

const struct view_row migration_row = {"migration", "Live migration", 'L', KEY_L, claim, draw, 0};
