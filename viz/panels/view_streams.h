/* viz/panels/view_streams.h - the streams of the selected migration. Each stream has a row with
 * its network, its present rate, and its rate over time. */
#ifndef ORRERY_VIZ_VIEW_STREAMS_H
#define ORRERY_VIZ_VIEW_STREAMS_H

#include "viz/panels/view.h"

/* Returns the panel's preferred height, or 0 if no stream is recorded. */
int32_t view_streams_height(const struct view *view);
void view_streams(struct display *display, const struct view *view, struct box box);

#endif
