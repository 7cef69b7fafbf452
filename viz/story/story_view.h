/* viz/story/story_view.h - the window with the story of a failure, and with two runs side by side.
 *
 * A click on a line goes to its instant. */
#ifndef ORRERY_VIZ_STORY_STORY_VIEW_H
#define ORRERY_VIZ_STORY_STORY_VIEW_H

#include "viz/story/comparison.h"
#include "viz/story/input_titles.h"
#include "viz/views/views.h"

/* Draws the window as view_draw does, with the story above the list of events. The story is left
 * out of a narrow window, and is hidden together with that list. */
void story_view_draw(struct display *display, const struct view *view, const struct story *story,
                     int32_t width, int32_t height);

struct side_by_side {
    const struct comparison *comparison;
    struct pages *other_pages; /* The pages of the run that the view does not belong to, or NULL. */
    struct input_title titles[COMPARISON_SIDES];
};
/* Draws two runs side by side. `view` belongs to either run, and the other one is shown at the same
 * instant and on the same scales. */
void story_view_draw_both(struct display *display, const struct view *view,
                          const struct side_by_side *both, int32_t width, int32_t height);

#endif
