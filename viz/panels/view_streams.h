/* viz/panels/view_streams.h - the streams of the selected migration: a row for each, with a bar for each
 * of its connections that says what held it back. */
#ifndef ORRERY_VIZ_VIEW_STREAMS_H
#define ORRERY_VIZ_VIEW_STREAMS_H

#include "viz/panels/view.h"

/* The height that it wants; 0 if no stream is recorded. */
int32_t view_streams_height(const struct view *view);
void view_streams(struct display *display, const struct view *view, struct box box);

#endif
