/* viz/views/overview.c - all machines, VMs and networks, as large as the window allows. */
#include "viz/views/views.h"

#include "sim/basics.h"
#include "viz/panels/view_parts.h"

/* Returns the overview's relevance, which is always WEIGHT_DEFAULT, and the VM that it would
 * select, if any. */
static struct view_claim claim(const struct history *history, const struct selection *selection)
{
    /* Prefer a VM that migrates at some time to the VM that was selected only for being first. */
    bool has_better = selection->vm == 0 && history->move_count > 0 &&
                      history_move_of(history, 0, selection->at) == SIM_NONE;
    return (struct view_claim){.weight = WEIGHT_DEFAULT,
                               .vm = has_better ? history->moves[0].vm : SIM_NONE};
}

static void draw(struct display *display, const struct view *view, struct room *room)
{
    struct box *rest = &room->rest;
    if (view->selection->zoomed) {
        view_world(display, view, *rest);
        return;
    }
    arrange_events(display, view, room, arrange_world_width(view));
    int32_t pool = view_pool_height(view, rest->width);
    pool = min_i32(pool, rest->height / 3);
    const int32_t spare = rest->height - pool - view_world_height(view, rest->width, false);
    const bool has_strips = spare >= parts_em(view, 100) && arrange_strips_height(view, NULL) > 0;
    arrange_world(display, view, rest, pool + has_strips);
    arrange_pool(display, view, rest);
    arrange_strips(display, view, *rest, NULL);
}

const struct view_row overview_row = {"overview", "Overview", 'O', KEY_O, claim, draw, 0};
