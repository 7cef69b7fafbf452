/* viz/views/arrange.c - the layout helpers that all views share. */
#include "viz/views/views.h"

#include "viz/panels/view_parts.h"

#define SMALL_WORLD_MACHINES 8u

/* In tenths of an em. */
enum {
    GAP = 5,
    EVENTS_LEAST = 250,
    STRIPS_LEAST = 56,
    OWN_PANEL_LEAST = 65,
    NODE_WIDTH = 140,
    LOW_WINDOW = 550,
    STORY_WINDOW_LEAST = 1190
};

bool arrange_shows(const struct view *view, enum view_layer layer)
{
    return (view->selection->layers >> layer & 1) != 0;
}

bool arrange_is_low(const struct display *display, const struct view *view)
{
    return !view->takes_orders && display->whole.height < parts_em(view, LOW_WINDOW);
}

struct box arrange_cut_top(const struct view *view, struct box *rest, int32_t height)
{
    struct box taken = parts_cut_top(rest, height);
    parts_cut_top(rest, parts_em(view, GAP));
    return taken;
}

void arrange_world(struct display *display, const struct view *view, struct box *rest,
                   int32_t wanted)
{
    if (!arrange_shows(view, LAYER_WORLD)) {
        return;
    }
    int32_t least = view_world_height(view, rest->width, true);
    int32_t most = view_world_height(view, rest->width, false);
    int32_t high = rest->height - wanted - parts_em(view, GAP);
    if (high < least) {
        high = least;
    } else if (high > most) {
        high = most;
    }
    bool alone = wanted == 0 || view->selection->layers == 1u << LAYER_WORLD;
    view_world(display, view, arrange_cut_top(view, rest, alone ? rest->height : high));
}

struct box arrange_cut_side(const struct view *view, struct room *room, int32_t width,
                            bool at_right)
{
    struct box (*const cut)(struct box *, int32_t) = at_right ? parts_cut_right : parts_cut_left;
    struct box side = cut(&room->rest, width);
    cut(&room->rest, parts_em(view, GAP));
    if (room->rest.width > 0) {
        side.height = room->timeline.y + room->timeline.height - side.y;
        room->timeline.x = room->rest.x;
        room->timeline.width = room->rest.width;
    }
    return side;
}

static int32_t events_width(const struct view *view, const struct room *room)
{
    const int32_t wide = room->rest.width * 25 / 100, least = parts_em(view, EVENTS_LEAST);
    return wide > least ? wide : least;
}

void arrange_events(struct display *display, const struct view *view, struct room *room,
                    int32_t wanted)
{
    const int32_t wide = wanted == 0 ? room->rest.width : events_width(view, room),
                  least = parts_em(view, STRIPS_LEAST);
    const bool is_searching = view->selection->filter_typed || view->selection->filter[0] != '\0';
    const bool must_tell =
        is_searching ||
        (view->aside != NULL && display->whole.width >= parts_em(view, STORY_WINDOW_LEAST));
    if (room->has_events || !arrange_shows(view, LAYER_EVENTS) ||
        (!must_tell && (room->rest.width - wide < wanted || room->rest.height < least))) {
        return;
    }
    struct box side = arrange_cut_side(view, room, wide, true);
    room->has_events = true;
    if (view->aside != NULL) {
        int32_t high = view->aside->height(view, wide);
        if (is_searching && high > side.height / 2) {
            high = side.height / 2;
        } else if (high + 2 * least > side.height) {
            high = side.height;
        }
        view->aside->draw(display, view, arrange_cut_top(view, &side, high));
    }
    if (side.height >= least) {
        view_events(display, view, side);
    }
}

int32_t arrange_world_width(const struct view *view)
{
    int32_t nodes = 0;
    for (uint32_t i = 0; i < view->history->machine_count; i++) {
        nodes += !view->history->machines[i].is_client;
    }
    if (nodes > 8) {
        nodes = (nodes + 1) / 2;
    } else if (nodes < 3) {
        nodes = 3;
    }
    const int32_t wanted = (nodes + 1) * parts_em(view, NODE_WIDTH), least = view_world_width(view);
    return wanted > least ? wanted : least;
}

void arrange_world_and_events(struct display *display, const struct view *view, struct room *room,
                              int32_t width, int32_t height)
{
    if (width > 0 && view->history->machine_count <= SMALL_WORLD_MACHINES &&
        room->rest.width - events_width(view, room) >= arrange_world_width(view)) {
        arrange_events(display, view, room, width);
    }

    /* A low window leaves the hosts to the overview, so that the view's own panel has room. */
    const int32_t left = room->rest.height - view_world_height(view, room->rest.width, true);
    if (view->selection->layers == 1U << LAYER_WORLD || !arrange_is_low(display, view) ||
        left >= parts_em(view, OWN_PANEL_LEAST)) {
        arrange_world(display, view, &room->rest, height);
    }
    arrange_events(display, view, room, width);
}

void arrange_pool(struct display *display, const struct view *view, struct box *rest)
{
    const int32_t high = view_pool_height(view, rest->width);
    if (high > 0 && rest->width > 0 && rest->height >= parts_em(view, 45)) {
        view_pool(display, view, arrange_cut_top(view, rest, high));
    }
}

int32_t arrange_strips_height(const struct view *view, const enum strip_topic *topics)
{
    struct view own = *view;
    own.topics = topics;
    return arrange_shows(view, LAYER_STRIPS) ? view_strips_height(&own) : 0;
}

void arrange_strips(struct display *display, const struct view *view, struct box rest,
                    const enum strip_topic *topics)
{
    struct view own = *view;
    own.topics = topics;
    own.above_timeline = true;
    if (rest.width > 0 && rest.height >= parts_em(view, STRIPS_LEAST) &&
        arrange_strips_height(view, topics) > 0) {
        view_strips(display, &own, rest);
    }
}

struct view_claim arrange_claim(const struct history *history, sim_time at, struct view_claim span)
{
    sim_time end = span.until < history->end ? span.until : history->end;
    sim_time margin = end > span.from ? (end - span.from) / 10 : 0;
    return (struct view_claim){.weight = span.from <= at && at <= end + margin ? span.weight
                                                                               : WEIGHT_IDLE,
                               .vm = span.vm,
                               .from = span.from > margin ? span.from - margin : 0,
                               .until = end + margin < history->end ? end + margin : history->end};
}
