/* viz/views/patch.c - hosts against time, for a night in which they are patched in turn. */
#include "viz/views/views.h"

#include "viz/history/history_patches.h"
#include "viz/panels/view_parts.h"

/* Returns how relevant the patch view is at the selected time, and the time range that it would
 * show. */
static struct view_claim claim(const struct history *history, const struct selection *selection)
{
    const struct patch_night night = patch_night_of(history);
    if (night.until == 0) {
        return (struct view_claim){.weight = WEIGHT_EMPTY, .vm = SIM_NONE};
    }
    /* The moves of a patch are too many to follow one by one. A failover still comes first. */
    return arrange_claim(history, selection->at,
                         (struct view_claim){night.is_ordered ? WEIGHT_OUTAGE : WEIGHT_SUBJECT,
                                             SIM_NONE, night.from, night.until});
}

static void draw(struct display *display, const struct view *view, struct room *room)
{
    struct box *rest = &room->rest;
    arrange_events(display, view, room, rest->width); /* Only a story gets room here. */
    int32_t wanted = view_patch_height(view, rest->width);
    if (rest->height - wanted > view_world_height(view, rest->width, true)) {
        arrange_world(display, view, rest, wanted);
    }
    if (rest->height > 0) {
        view_patch(display, view, *rest);
    }
}

const struct view_row patch_row = {
    "patch", "Hosts", 'H', KEY_H, claim, draw, VIEW_FAILOVERS_MARGIN};
