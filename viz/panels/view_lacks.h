/* viz/panels/view_lacks.h - the lanes of the timeline that show the record of service.
 *
 *     db: no disk      ███████ 21.0 s: requests without an answer
 *
 * Each lack of each subject has a lane. With less room each kind of lack has one lane for all its
 * subjects, and with still less the last lane takes all remaining kinds. 
 * The reasons come from the recording, and a new reason needs no change here. */
#ifndef ORRERY_VIZ_PANELS_VIEW_LACKS_H
#define ORRERY_VIZ_PANELS_VIEW_LACKS_H

#include "viz/panels/view_parts.h"

#define VIEW_LACK_LANES_MAX 6U

struct lack_lanes {
    struct lack_lane {
        uint32_t lacks;   /* A bit for each enum lack. */
        uint32_t subject; /* An origin, or SIM_NONE if the lane has several subjects. */
    } items[VIEW_LACK_LANES_MAX];
    uint32_t count;
};

/* Returns at most `room` lanes for the lacks between two instants. */
struct lack_lanes view_lack_lanes(const struct history *history, sim_time from, sim_time until,
                                  uint32_t room);
/* Draws a lane into `row`. The part of the row before the axis gets its name. */
void view_lack_lane(struct display *display, const struct view *view, const struct parts_axis *axis,
                    struct lack_lane lane, struct box row);

#endif
