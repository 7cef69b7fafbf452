/* viz/panels/view_pause.h - the pause of the selected migration, enlarged.
 *
 * A pause is too short for the axis of its migration. This panel has a row for each step, with the
 * time since the pause began, in the column of the host that takes the step:
 *
 *                 node1                   node2
 *     0 s         pauses the VM
 *     64.2 ms                             is ready
 *     65.9 ms                             runs the VM */
#ifndef ORRERY_VIZ_PANELS_VIEW_PAUSE_H
#define ORRERY_VIZ_PANELS_VIEW_PAUSE_H

#include "viz/panels/view.h"

/* The width that the panel needs, in tenths of an em. */
#define VIEW_PAUSE_WIDTH 280

/* Returns the height that all steps need, or 0 if the migration has no pause. */
int32_t view_pause_height(const struct view *view);
void view_pause(struct display *display, const struct view *view, struct box box);

#endif
