/* viz/story/story_view.h - the window with the story of a failure, and with two runs side by side.
 *
 *     +--------------------+-------+        +-------------+-------------+
 *     |                    |       |        | A: world    | B: world    |
 *     | the window of      | story |        +-------------+-------------+
 *     | viz/views/views.h  |       |        | steps of A  | steps of B  |
 *     |                    |       |        +-------------+-------------+
 *     +--------------------+-------+        | timeline    | timeline    |
 *                                           +-------------+-------------+
 *
 * A click on a line goes to its instant. */
#ifndef ORRERY_VIZ_STORY_STORY_VIEW_H
#define ORRERY_VIZ_STORY_STORY_VIEW_H

#include "viz/story/comparison.h"
#include "viz/views/views.h"

/* Draws the window as view_draw does, with the story at its side. The story is left out of a
 * narrow window, and is hidden together with the list of events. */
void story_view_draw(struct display *display, const struct view *view, const struct story *story,
                     int32_t width, int32_t height);
/* Draws two runs side by side. `view` belongs to the first run, and the second run is shown at
 * the same instant. */
void story_view_draw_both(struct display *display, const struct view *view,
                          const struct comparison *comparison, int32_t width, int32_t height);

#endif
