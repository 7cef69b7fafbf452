/* viz/panels/view_postcopy.h - the post-copy of the selected migration: its missing pages and the
 * guest's waits over time. */
#ifndef ORRERY_VIZ_VIEW_POSTCOPY_H
#define ORRERY_VIZ_VIEW_POSTCOPY_H

#include "viz/panels/view.h"

/* Returns the panel's preferred height, or 0 if the migration has no post-copy. */
int32_t view_postcopy_height(const struct view *view);
void view_postcopy(struct display *display, const struct view *view, struct box box);

#endif
