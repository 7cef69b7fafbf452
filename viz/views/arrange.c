/* viz/views/arrange.c - the layout helpers that all views share. */
#include "viz/views/views.h"

#include "viz/panels/view_parts.h"

/* In tenths of an em. */
enum { GAP = 5, EVENTS_LEAST = 260, STRIPS_LEAST = 70 };

bool arrange_shows(const struct view *view, enum view_layer layer)
{
    return (view->selection->layers >> layer & 1) != 0;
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
    high = high < least ? least : high > most ? most : high;
    bool alone = wanted == 0 || view->selection->layers == 1u << LAYER_WORLD;
    view_world(display, view, arrange_cut_top(view, rest, alone ? rest->height : high));
}

void arrange_events(struct display *display, const struct view *view, struct box *rest,
                    int32_t wanted)
{
    int32_t wide = rest->width * 26 / 100, least = parts_em(view, EVENTS_LEAST);
    wide = wanted == 0 ? rest->width : wide > least ? wide : least;
    if (arrange_shows(view, LAYER_EVENTS) && rest->width - wide >= wanted &&
        rest->height >= parts_em(view, STRIPS_LEAST)) {
        view_events(display, view, parts_cut_right(rest, wide));
        parts_cut_right(rest, parts_em(view, GAP));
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
