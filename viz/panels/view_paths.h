/* viz/panels/view_paths.h - a row for each guest that logs in to an array itself, with a cell for each path. */
#ifndef ORRERY_VIZ_VIEW_PATHS_H
#define ORRERY_VIZ_VIEW_PATHS_H

#include "viz/panels/view.h"

/* Returns the height that shows all rows, or 0 if no guest has a path. */
int32_t view_paths_height(const struct view *view);
void view_paths(struct display *display, const struct view *view, struct box box);

#endif
